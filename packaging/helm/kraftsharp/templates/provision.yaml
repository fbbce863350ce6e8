{{- include "kraftsharp.completeValues" . }}
{{- /*
Applies the value provisioning. The Job is no hook: Helm would start that only when all pods of the release are ready,
and an application of a parent chart may need its topics for that.
*/}}
{{- define "kraftsharp.provisionPod" }}
{{- $name := include "kraftsharp.fullname" . }}
{{- include "kraftsharp.jobPod" (list . "provision" .Values.serviceAccountName) }}
  restartPolicy: Never
  automountServiceAccountToken: false
  containers:
    - name: provision
      {{- include "kraftsharp.container" . | nindent 6 }}
      resources: {{- include "kraftsharp.jobResources" . | nindent 8 }}
      {{- include "kraftsharp.script" (list . "security" "provision") | nindent 6 }}
      env:
        - {name: BROKERS, value: "{{ .Values.replicas }}"}
        {{- if .Values.provisioning.allowDestructive }}
        - {name: ALLOW_DESTRUCTIVE, value: "true"}
        {{- end }}
        {{- range $index, $user := .Values.provisioning.users }}
        - {name: SCRAM_USER_{{ $index }}, value: {{ replace "$" "$$" .name | quote }}}
        - name: SCRAM_PASSWORD_{{ $index }}
          valueFrom: {secretKeyRef: {name: {{ quote .secret }}, key: {{ .key | default "password" | quote }}}}
        {{- end }}
        {{- include "kraftsharp.clientEnv" (list . $name) | nindent 8 }}
      volumeMounts:
        - {name: provisioning, mountPath: /etc/kafka/provisioning}
        {{- include "kraftsharp.mounts" (list . nil) | nindent 8 }}
  volumes:
    - {name: provisioning, configMap: {name: {{ $name }}-provision}}
    {{- include "kraftsharp.volumes" (list . nil) | nindent 4 }}
{{- end }}
{{- $name := include "kraftsharp.fullname" . }}
{{- range .Values.provisioning.topics }}{{ range $key, $value := .configs }}
  {{- include "kraftsharp.requireExact" (list "provisioning" $key $value) }}
{{- end }}{{ end }}
{{- $file := include "kraftsharp.merged" (list (pick .Values.provisioning "topics" "acls" "quotas")) }}
{{- /* A restore skips the topics that exist, so none is created before it. */}}
{{- if and (or (fromYaml $file) .Values.provisioning.users) (not .Values.backup.restore) }}
{{- $pod := include "kraftsharp.provisionPod" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-provision
  labels: {{- include "kraftsharp.labels" (list . "provision") | nindent 4 }}
{{- if fromYaml $file }}
data:
  cluster.yaml: | {{- $file | nindent 4 }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* With the revision, each upgrade reads the passwords again. */}}
  name: {{ $name }}-provision{{ include "kraftsharp.hash" (print $pod $file .Release.Revision) }}
  labels: {{- include "kraftsharp.labels" (list . "provision") | nindent 4 }}
spec:
  {{- /* In the first step of a transition, ACLs fail until the nodes have restarted with an authorizer. */}}
  backoffLimit: {{ eq (int .Values.transition.step) 1 | ternary 10 3 }}
  podFailurePolicy: # a malformed value fails at once
    rules: [{action: FailJob, onExitCodes: {containerName: provision, operator: In, values: [2]}}]
  template: {{- $pod | nindent 4 }}
{{- end }}
