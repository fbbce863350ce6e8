{{- include "kraftsharp.completeValues" . }}
{{- define "kraftsharp.testPod" }}
{{- include "kraftsharp.jobPod" (list . "test" .Values.serviceAccountName) }}
  restartPolicy: Never
  automountServiceAccountToken: false
  containers:
    - name: test
      {{- include "kraftsharp.container" . | nindent 6 }}
      resources: {{- include "kraftsharp.jobResources" . | nindent 8 }}
      {{- include "kraftsharp.script" (list . "security" "test") | nindent 6 }}
      env:
        - {name: REPLICAS, value: "{{ .Values.replicas }}"}
        - {name: URL, value: "{{ include "kraftsharp.scheme" . }}://{{ include "kraftsharp.fullname" . }}"}
        - name: KRAFTSHARP_ADMIN_TOKEN
          valueFrom: {secretKeyRef: {name: {{ include "kraftsharp.secret" . }}, key: reader-token}}
        {{- include "kraftsharp.clientEnv" (list . (include "kraftsharp.fullname" .)) | nindent 8 }}
      volumeMounts: {{- include "kraftsharp.mounts" (list . nil) | nindent 8 }}
  volumes: {{- include "kraftsharp.volumes" (list . nil) | nindent 4 }}
{{- end }}
{{- $pod := include "kraftsharp.testPod" . | fromYaml }}
{{- $hook := dict "name" (include "kraftsharp.hookName" (list . "test" $pod)) "annotations" (dict "helm.sh/hook" "test") }}
apiVersion: v1
kind: Pod
metadata: {{- merge $hook $pod.metadata | toYaml | nindent 2 }}
spec: {{- toYaml $pod.spec | nindent 2 }}
