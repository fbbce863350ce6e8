{{- /* Runs before anything else is applied. A template cannot make the tokens, because each rendering would differ. */}}
{{- define "kraftsharp.hook" -}}
name: {{ .Release.Name }}-prepare
annotations:
  helm.sh/hook: pre-install,pre-upgrade
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- if not .Values.secret }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "kraftsharp.hook" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "kraftsharp.hook" . | nindent 2 }}
rules: [{apiGroups: [""], resources: [secrets], verbs: [create]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "kraftsharp.hook" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-prepare}
subjects: [{kind: ServiceAccount, name: {{ .Release.Name }}-prepare}]
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "kraftsharp.hook" . | nindent 2 }}
    helm.sh/hook-weight: "1"
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 300
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: {{ not .Values.secret }}
      {{- include "kraftsharp.pod" . | nindent 6 }}
      {{- if not .Values.secret }}
      serviceAccountName: {{ .Release.Name }}-prepare
      initContainers:
        - name: tokens
          {{- include "kraftsharp.container" . | nindent 10 }}
          {{- include "kraftsharp.smallResources" . | nindent 10 }}
          {{- include "kraftsharp.script" (list . "tokens") | nindent 10 }}
          env: [{name: SECRET, value: {{ .Release.Name }}}]
      {{- end }}
      containers:
        - name: check
          {{- include "kraftsharp.container" . | nindent 10 }}
          {{- include "kraftsharp.smallResources" . | nindent 10 }}
          {{- include "kraftsharp.script" (list .) | nindent 10 }}
              # The pods differ in their names and roles.
              for KAFKA_NODE_ID in {{ int .Values.replicas | until | join " " }}; do (
                KAFKA_ADVERTISED_LISTENERS=${KAFKA_ADVERTISED_LISTENERS//$ADDRESS/{{ .Release.Name }}-$KAFKA_NODE_ID.$DOMAIN}
                {{- include "kraftsharp.files" (list . "node" "external" "security" "check") | trim | nindent 16 }}
              ) done
          env:
            {{- if .Values.tls.secret }}
            - {name: TLS_SERVICE, value: {{ quote .Release.Name }}}
            {{- end }}
            - {name: KAFKA_NODE_ID, value: "0"}
            {{- include "kraftsharp.nodeEnv" . | nindent 12 }}
          volumeMounts: {{- include "kraftsharp.mounts" (list . .Values.volumeMounts) | nindent 12 }}
      volumes: {{- include "kraftsharp.volumes" (list . .Values.volumes) | nindent 8 }}
