{{/* The fields of every pod. */}}
{{- define "kraftsharp.pod" -}}
enableServiceLinks: false # a Service named kafka would add KAFKA_* variables
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- include "kraftsharp.given" (pick .Values "imagePullSecrets" "nodeSelector" "tolerations") }}
{{- end }}

{{/* The entries of a map that are not empty, each on a new line. */}}
{{- define "kraftsharp.given" }}
{{- range $key, $value := . }}{{ if $value }}
{{ toYaml (dict $key $value) }}
{{- end }}{{ end }}
{{- end }}

{{/* The fields of every container. */}}
{{- define "kraftsharp.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}

{{/* Helm drops a null only where the chart has a default, and Kubernetes would read the others as 0. */}}
{{- define "kraftsharp.resources" }}
{{- range $amounts := . }}{{ range $kind, $amount := $amounts }}
  {{- if kindIs "invalid" $amount }}{{ $_ := unset $amounts $kind }}{{ end }}
{{- end }}{{ end }}
{{- default dict . | toYaml }}
{{- end }}

{{- define "kraftsharp.smallResources" -}}
resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 256Mi}}
{{- end }}

{{/* Takes the root and names in files/. The lines of those that the values need, each after a line break. */}}
{{- define "kraftsharp.files" }}
{{- $values := (first .).Values }}
{{- $needed := dict "external" $values.external.type "security" (or $values.tls.secret $values.auth.secret) }}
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
