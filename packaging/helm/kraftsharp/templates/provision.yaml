{{- include "kraftsharp.completeValues" . }}
{{- /*
Applies the value provisioning. Its pod is ready only while the cluster matches the values, so 'helm upgrade --wait',
'kubectl get' and GitOps tools all see the outcome. Unlike a Job, a Deployment can be patched and rolled back.
*/}}
{{- $name := include "kraftsharp.fullname" . }}
{{- range .Values.provisioning.topics }}{{ range $key, $value := .configs }}
  {{- include "kraftsharp.requireExact" (list "provisioning" $key $value) }}
{{- end }}{{ end }}
{{- $file := include "kraftsharp.merged" (list (pick .Values.provisioning "topics" "acls" "quotas")) }}
{{- if or (fromYaml $file) .Values.provisioning.users }}
{{- $pod := include "kraftsharp.jobPod" (list . "provision" .Values.serviceAccountName) | fromYaml }}
{{- /* A new file, and each Helm upgrade, replace the pod at once. So the old pod's readiness does not count for them. */}}
{{- $triggers := dict "kraftsharp/checksum" (sha256sum $file) "kraftsharp/revision" (toString .Release.Revision) }}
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
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-provision
  labels: {{- include "kraftsharp.labels" (list . "provision") | nindent 4 }}
spec:
  {{- /* A restore refuses a topic that exists, so none may be created while it is prepared. */}}
  replicas: {{ if or .Values.backup.restore .Values.paused }}0{{ else }}1{{ end }}
  strategy: {type: Recreate} # two pods would undo each other's changes
  progressDeadlineSeconds: 1800 # ACLs can need an update of all nodes first
  revisionHistoryLimit: 2
  selector: {{- include "kraftsharp.deploymentSelector" (list . "provision") | nindent 4 }}
  template:
    metadata: {{- merge (dict "annotations" $triggers) $pod.metadata | toYaml | nindent 6 }}
    spec:
      {{- toYaml $pod.spec | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: provision
          {{- include "kraftsharp.container" . | nindent 10 }}
          resources: {{- include "kraftsharp.jobResources" . | nindent 12 }}
          {{- include "kraftsharp.script" (list . "security" "provision") | nindent 10 }}
          env:
            - {name: BROKERS, value: "{{ .Values.replicas }}"}
            {{- if include "kraftsharp.isLive" . }}
            - {name: WRITTEN_AT, value: {{ now | unixEpoch | quote }}}
            {{- end }}
            {{- if .Values.provisioning.allowDestructive }}
            - {name: ALLOW_DESTRUCTIVE, value: "true"}
            {{- end }}
            {{- range $index, $user := .Values.provisioning.users }}
            - {name: SCRAM_USER_{{ $index }}, value: {{ replace "$" "$$" .name | quote }}}
            {{- end }}
            {{- include "kraftsharp.clientEnv" (list . $name) | nindent 12 }}
          readinessProbe:
            exec: {command: [test, -e, /tmp/ready]}
            periodSeconds: 5
            timeoutSeconds: 10
            failureThreshold: 1
          volumeMounts:
            - {name: provisioning, mountPath: /etc/kafka/provisioning}
            {{- include "kraftsharp.mounts" (list . nil) | nindent 12 }}
      volumes:
        - name: provisioning
          projected:
            sources:
              - configMap: {name: {{ $name }}-provision}
              {{- /* A missing Secret must hold back only its user. The kubelet adds the file when the Secret appears. */}}
              {{- range $index, $user := .Values.provisioning.users }}
              - secret:
                  name: {{ quote .secret }}
                  optional: true
                  items: [{key: {{ .key | default "password" | quote }}, path: SCRAM_USER_{{ $index }}}]
              {{- end }}
        {{- include "kraftsharp.volumes" (list . nil) | nindent 8 }}
{{- end }}
