{{- include "kraftsharp.completeValues" . }}
{{- /* Takes the root and a component. */}}
{{- define "kraftsharp.backupPod" -}}
{{- $backup := (first .).Values.backup }}
{{- include "kraftsharp.jobPod" (append . $backup.serviceAccountName) }}
  automountServiceAccountToken: false
  volumes: {{- include "kraftsharp.volumes" (list (first .) $backup.volumes) | nindent 4 }}
{{- end }}
{{- define "kraftsharp.backupContainer" -}}
{{ include "kraftsharp.container" . }}
resources: {{- include "kraftsharp.admittedResources" (list . .Values.backup.resources) | nindent 2 }}
volumeMounts: {{- include "kraftsharp.mounts" (list . .Values.backup.volumeMounts) | nindent 2 }}
{{- end }}
{{- $name := include "kraftsharp.fullname" . }}
{{- with .Values.backup }}{{ if .secret -}}
# A job has no place for --metrics-file. With kube-state-metrics, the rule KafkaBackupOld watches the CronJob instead.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
  labels: {{- include "kraftsharp.labels" (list $ "backup") | nindent 4 }}
spec:
  {{- if or .restore $.Values.paused }}
  suspend: true
  {{- end }}
  schedule: {{ quote .schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0 # the next restore point has the records of a failed one
      activeDeadlineSeconds: 86400 # also for a pod that never starts; the CLI gives up after 15 minutes without progress
      template:
        {{- include "kraftsharp.backupPod" (list $ "backup") | nindent 8 }}
          restartPolicy: Never
          containers:
            - name: create
              {{- include "kraftsharp.backupContainer" $ | nindent 14 }}
              {{- include "kraftsharp.script" (list $ "security") | nindent 14 }}
                  exec kraftsharp backup create "$BACKUP_URL"
              env: {{- include "kraftsharp.clientEnv" (list $ $name) | nindent 16 }}
              envFrom: [{secretRef: {name: {{ quote .secret }}}}]
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup-prune
  labels: {{- include "kraftsharp.labels" (list $ "backup") | nindent 4 }}
spec:
  {{- if or .restore $.Values.paused }}
  suspend: true
  {{- end }}
  schedule: {{ quote .pruneSchedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      activeDeadlineSeconds: 43200
      template:
        {{- include "kraftsharp.backupPod" (list $ "backup") | nindent 8 }}
          restartPolicy: Never
          containers:
            - name: prune
              {{- include "kraftsharp.backupContainer" $ | nindent 14 }}
              args: [kraftsharp, backup, prune, $(BACKUP_URL), --older-than, {{ .keep }}, --execute]
              envFrom:
                - secretRef: {name: {{ quote .secret }}}
                - secretRef: {name: {{ $name }}-backup-prune, optional: true}
{{- if .restore }}
---
# An idle pod that reaches both the store and the brokers, for 'kubectl exec'.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-restore
  labels: {{- include "kraftsharp.labels" (list $ "restore") | nindent 4 }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}-restore}
  template:
    {{- include "kraftsharp.backupPod" (list $ "restore") | nindent 4 }}
      containers:
        - name: restore
          {{- include "kraftsharp.backupContainer" $ | nindent 10 }}
          {{- include "kraftsharp.script" (list $ "security") | nindent 10 }}
              exec tail -f /dev/null
          env: {{- include "kraftsharp.clientEnv" (list $ $name) | nindent 12 }}
          envFrom: [{secretRef: {name: {{ quote .secret }}}}]
{{- end }}
{{- end }}{{ end }}
