{{- define "kraftsharp.backupPod" -}}
restartPolicy: Never
automountServiceAccountToken: false
{{ include "kraftsharp.pod" . }}
{{- include "kraftsharp.given" (pick .Values.backup "serviceAccountName") }}
volumes: {{- include "kraftsharp.volumes" (list . .Values.backup.volumes) | nindent 2 }}
{{- end }}
{{- define "kraftsharp.backupContainer" -}}
{{ include "kraftsharp.container" . }}
resources: {{- include "kraftsharp.resources" .Values.backup.resources | nindent 2 }}
volumeMounts: {{- include "kraftsharp.mounts" (list . .Values.backup.volumeMounts) | nindent 2 }}
{{- end }}
{{- with .Values.backup }}{{ if .secret -}}
# A job has no place for --metrics-file. With kube-state-metrics, the rule KafkaBackupOld watches the CronJob instead.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $.Release.Name }}-backup
spec:
  schedule: {{ quote .schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0 # the next restore point has the records of a failed one
      activeDeadlineSeconds: 86400 # also for a pod that never starts; the CLI gives up after 15 minutes without progress
      template:
        spec:
          {{- include "kraftsharp.backupPod" $ | nindent 10 }}
          containers:
            - name: create
              {{- include "kraftsharp.backupContainer" $ | nindent 14 }}
              {{- include "kraftsharp.script" (list $ "security") | nindent 14 }}
                  exec kraftsharp backup create "$BACKUP_URL"
              env: {{- include "kraftsharp.clientEnv" (list $ $.Release.Name) | nindent 16 }}
              envFrom: [{secretRef: {name: {{ quote .secret }}}}]
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $.Release.Name }}-backup-prune
spec:
  schedule: {{ quote .pruneSchedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      activeDeadlineSeconds: 43200
      template:
        spec:
          {{- include "kraftsharp.backupPod" $ | nindent 10 }}
          containers:
            - name: prune
              {{- include "kraftsharp.backupContainer" $ | nindent 14 }}
              args: [kraftsharp, backup, prune, $(BACKUP_URL), --older-than, {{ .keep }}, --execute]
              envFrom:
                - secretRef: {name: {{ quote .secret }}}
                - secretRef: {name: {{ $.Release.Name }}-backup-prune, optional: true}
{{- end }}{{ end }}
