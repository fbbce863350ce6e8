# Backups of the cluster in kraftsharp.yaml; docs/recover/backup.md describes the commands. They need this Secret:
#   kubectl create secret generic kraftsharp-backup --from-literal=BACKUP_URL=s3://backups/prod \
#     --from-literal=AWS_REGION=... --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
# If these keys may not delete, put keys that may into the Secret kraftsharp-backup-prune.
# A job has no place for --metrics-file. With kube-state-metrics, the rule KafkaBackupOld watches the CronJob instead.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: kraftsharp-backup
spec:
  schedule: "*/5 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0 # the next restore point has the records of a failed one
      activeDeadlineSeconds: 86400 # also for a pod that never starts; the CLI gives up after 15 minutes without progress
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
          containers:
            - name: create
              image: kraftsharp:latest
              imagePullPolicy: IfNotPresent
              command: [kraftsharp, backup, create, $(BACKUP_URL), --bootstrap-server, "kraftsharp:9092"]
              envFrom: [{secretRef: {name: kraftsharp-backup}}]
              resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 512Mi}}
              securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: kraftsharp-backup-prune
spec:
  schedule: "32 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      activeDeadlineSeconds: 43200
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
          containers:
            - name: prune
              image: kraftsharp:latest
              imagePullPolicy: IfNotPresent
              command: [kraftsharp, backup, prune, $(BACKUP_URL), --older-than, 14d, --execute]
              envFrom: [{secretRef: {name: kraftsharp-backup}}, {secretRef: {name: kraftsharp-backup-prune, optional: true}}]
              resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 512Mi}}
              securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
