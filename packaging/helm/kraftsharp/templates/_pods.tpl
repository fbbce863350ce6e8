{{/* The fields of every pod. */}}
{{- define "kraftsharp.pod" -}}
{{- $secrets := .Values.imagePullSecrets | default list }}
{{- range .Values.global.imagePullSecrets }}
  {{- $secrets = kindIs "string" . | ternary (dict "name" .) . | append $secrets | uniq }}
{{- end -}}
enableServiceLinks: false # a Service named kafka would add KAFKA_* variables
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- include "kraftsharp.given" (set (pick .Values "nodeSelector" "tolerations" "priorityClassName") "imagePullSecrets" $secrets) }}
{{- end }}

{{/*
Takes the root, a component and a service account. Begins a pod that is no node; more fields of its spec follow.
The pod has a name label of its own, because older Services select the nodes by that label alone. It takes no affinity
to pods: a rule that keeps the nodes apart could leave no machine for it.
*/}}
{{- define "kraftsharp.jobPod" -}}
{{- $root := first . }}{{ $values := $root.Values }}
{{- $name := dict "app.kubernetes.io/name" (print (include "kraftsharp.fullname" $root) "-" (index . 1)) -}}
metadata:
  labels: {{- include "kraftsharp.labels" (list $root (index . 1) $values.podLabels $values.jobs.podLabels $name) | nindent 4 }}
  {{- with include "kraftsharp.merged" (list $values.podAnnotations $values.jobs.podAnnotations) | fromYaml }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "kraftsharp.pod" $root | nindent 2 }}
  {{- with ($values.affinity).nodeAffinity }}
  affinity: {nodeAffinity: {{ toJson . }}}
  {{- end }}
  {{- with last . }}
  serviceAccountName: {{ quote . }}
  {{- end }}
{{- end }}

{{/*
Takes the root and a component. The finished Jobs of an older chart can have left pods with the same name label, and
'kubectl logs' would show one of them while the Deployment's own pod is not ready.
*/}}
{{- define "kraftsharp.deploymentSelector" -}}
matchLabels: {app.kubernetes.io/name: {{ include "kraftsharp.fullname" (first .) }}-{{ last . }}}
matchExpressions: [{key: job-name, operator: DoesNotExist}]
{{- end }}

{{/* The entries of a map that are not empty, each on a new line. */}}
{{- define "kraftsharp.given" }}
{{- range $key, $value := . }}{{ if $value }}
{{ toYaml (dict $key $value) }}
{{- end }}{{ end }}
{{- end }}

{{/* The fields of every container. */}}
{{- define "kraftsharp.container" -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
image: {{ include "kraftsharp.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {{- include "kraftsharp.merged" (list $context .Values.securityContext) | nindent 2 }}
{{- end }}

{{/* global.imageRegistry replaces the repository's registry. As for Docker, that is a first part with a dot or a port. */}}
{{- define "kraftsharp.image" }}
{{- $repository := .Values.image.repository }}
{{- with .Values.global.imageRegistry }}
  {{- $prefix := print (trimSuffix "/" .) "/" }}
  {{- $repository = regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" (trimPrefix $prefix $repository) "" | print $prefix }}
{{- end }}
{{- $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* Takes the root and names in files/. The lines of those that the values need, each after a line break. */}}
{{- define "kraftsharp.files" }}
{{- $values := (first .).Values }}
{{- $needed := dict "rack" (or $values.rack.names $values.rack.podLabel) "external" $values.external.type "security" (or $values.tls.secret $values.auth.secret) }}
{{- range rest . }}{{ if dig . true $needed }}
{{ (first $).Files.Lines (printf "files/%s.sh" .) | rest | join "\n" | trim }}
{{- end }}{{ end }}
{{- end }}

{{/* Runs such files in one shell; more lines may follow. */}}
{{- define "kraftsharp.script" -}}
args:
  - bash
  - -euc
  - |
    {{- include "kraftsharp.files" . | replace "\n" "\n    " }}
{{- end }}

{{/* Takes the root and a host. The variables with which the CLI reaches the brokers there. */}}
{{- define "kraftsharp.clientEnv" -}}
{{- $values := (first .).Values }}
{{- $protocol := include "kraftsharp.protocols" (first .) | splitList "," | first -}}
- {name: KRAFTSHARP_BOOTSTRAP, value: "{{ last . }}:{{ include "kraftsharp.port" $protocol }}"}
{{- if or $values.tls.secret $values.auth.secret }}
- {name: KRAFTSHARP_COMMAND_CONFIG, value: /tmp/client.properties}
- {name: PROTOCOL, value: {{ $protocol }}}
{{- end }}
{{- with $values.auth.secret }}
- name: NODE_PASSWORD
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: node-password}}
- name: ADMIN_PASSWORD
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: admin-password}}
{{- end }}
{{- end }}

{{/* These two take the root and further entries. */}}
{{- define "kraftsharp.volumes" -}}
- {name: tmp, emptyDir: {}}
{{- with (first .).Values.tls.secret }}
- {name: tls, secret: {secretName: {{ quote . }}}}
{{- end }}
{{- with last . }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}

{{- define "kraftsharp.mounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if (first .).Values.tls.secret }}
- {name: tls, mountPath: /etc/kafka/tls, readOnly: true}
{{- end }}
{{- with last . }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}
