apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-test
  annotations:
    helm.sh/hook: test
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "kraftsharp.pod" . | nindent 2 }}
  containers:
    - name: test
      {{- include "kraftsharp.container" . | nindent 6 }}
      {{- include "kraftsharp.smallResources" . | nindent 6 }}
      {{- include "kraftsharp.script" (list . "security" "test") | nindent 6 }}
      env:
        - {name: REPLICAS, value: "{{ .Values.replicas }}"}
        - {name: URL, value: "{{ include "kraftsharp.scheme" . }}://{{ .Release.Name }}"}
        - name: KRAFTSHARP_ADMIN_TOKEN
          valueFrom: {secretKeyRef: {name: {{ include "kraftsharp.secret" . }}, key: reader-token}}
        {{- include "kraftsharp.clientEnv" (list . .Release.Name) | nindent 8 }}
      volumeMounts: {{- include "kraftsharp.mounts" (list . nil) | nindent 8 }}
  volumes: {{- include "kraftsharp.volumes" (list . nil) | nindent 4 }}
