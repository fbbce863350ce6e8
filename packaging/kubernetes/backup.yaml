# Rendered from packaging/helm by 'scripts/publish.sh manifests'. docs/operate/kubernetes.md names the Secrets.
# A job has no place for --metrics-file. With kube-state-metrics, the rule KafkaBackupOld watches the CronJob instead.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: kraftsharp-backup
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/instance: kraftsharp
    app.kubernetes.io/name: kraftsharp
spec:
  schedule: "*/5 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0 # the next restore point has the records of a failed one
      activeDeadlineSeconds: 86400 # also for a pod that never starts; the CLI gives up after 15 minutes without progress
      template:
        metadata:
          labels:
            app.kubernetes.io/component: backup
            app.kubernetes.io/instance: kraftsharp
            app.kubernetes.io/name: kraftsharp-backup
        spec:
          enableServiceLinks: false # a Service named kafka would add KAFKA_* variables
          securityContext:
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 1000
            runAsNonRoot: true
            runAsUser: 1000
            seccompProfile:
              type: RuntimeDefault
          automountServiceAccountToken: false
          volumes:
            - {name: tmp, emptyDir: {}}
          restartPolicy: Never
          containers:
            - name: create
              image: kraftsharp:1.0.0
              imagePullPolicy: IfNotPresent
              terminationMessagePolicy: FallbackToLogsOnError
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                  - ALL
                readOnlyRootFilesystem: true
              resources:
                limits:
                  memory: 512Mi
                requests:
                  cpu: 100m
                  memory: 256Mi
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
              args:
                - bash
                - -euc
                - |
                  exec kraftsharp backup create "$BACKUP_URL"
              env:
                - {name: KRAFTSHARP_BOOTSTRAP, value: "kraftsharp:9092"}
              envFrom: [{secretRef: {name: "kraftsharp-backup"}}]
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: kraftsharp-backup-prune
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/instance: kraftsharp
    app.kubernetes.io/name: kraftsharp
spec:
  schedule: "32 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      activeDeadlineSeconds: 43200
      template:
        metadata:
          labels:
            app.kubernetes.io/component: backup
            app.kubernetes.io/instance: kraftsharp
            app.kubernetes.io/name: kraftsharp-backup
        spec:
          enableServiceLinks: false # a Service named kafka would add KAFKA_* variables
          securityContext:
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 1000
            runAsNonRoot: true
            runAsUser: 1000
            seccompProfile:
              type: RuntimeDefault
          automountServiceAccountToken: false
          volumes:
            - {name: tmp, emptyDir: {}}
          restartPolicy: Never
          containers:
            - name: prune
              image: kraftsharp:1.0.0
              imagePullPolicy: IfNotPresent
              terminationMessagePolicy: FallbackToLogsOnError
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                  - ALL
                readOnlyRootFilesystem: true
              resources:
                limits:
                  memory: 512Mi
                requests:
                  cpu: 100m
                  memory: 256Mi
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
              args: [kraftsharp, backup, prune, $(BACKUP_URL), --older-than, 14d, --execute]
              envFrom:
                - secretRef: {name: "kraftsharp-backup"}
                - secretRef: {name: kraftsharp-backup-prune, optional: true}
