# docs/operate/kubernetes.md has the procedures. NAME is the name of the release.

# One, or three and more. The first three pods vote, and the others are only brokers.
replicas: 3

image:
  repository: kraftsharp
  tag: latest
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Kafka's settings, such as "log.retention.hours: 72". A change restarts the pods.
config: {}

# A Secret with admin-token and reader-token for the console and the metrics, and optionally cluster-id.
# By default it is NAME, which a Job creates if it is missing.
secret: ""

tls:
  # A Secret with tls.crt and tls.key, and with ca.crt unless the certificate is self-signed.
  secret: ""

auth:
  # A Secret with node-password and admin-password. It turns on SASL and ACLs.
  secret: ""

# Adds tls or auth to a running cluster, in three upgrades: with step 1, with step 2, and with step 0.
transition:
  from: PLAINTEXT
  step: 0

# A Service for each pod, for clients outside Kubernetes.
external:
  type: "" # NodePort or LoadBalancer
  # The name or address under which clients reach each pod. For NodePort, one can serve all pods.
  hosts: []
  # For NodePort, pod N has this port plus N. All load balancers have this port.
  port: 30090
  # The node ports that your Kubernetes allows.
  nodePortRange: [30000, 32767]
  # In a value, {host} stands for the pod's host.
  annotations: {}
  loadBalancerSourceRanges: []

storage:
  size: 20Gi
  className: ""

resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

# A stopping pod waits until the others can take over, and at most until two minutes before this time is over.
terminationGracePeriodSeconds: 3600

# For the Prometheus Operator. The labels must match the podMonitorSelector of your Prometheus.
podMonitor:
  enabled: false
  labels: {}

backup:
  # A Secret with BACKUP_URL and the store's variables, such as AWS_REGION. It turns on both CronJobs.
  # If its keys may not delete, put keys that may into the Secret NAME-backup-prune.
  secret: ""
  schedule: "*/5 * * * *"
  pruneSchedule: "32 3 * * *"
  keep: 14d
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 512Mi}
  serviceAccountName: ""
  volumes: []
  volumeMounts: []

# These go to all pods as they are.
nodeSelector: {}
tolerations: []
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# These go to the pods of the nodes.
affinity: {}
topologySpreadConstraints: [] # by default, evenly over the machines
priorityClassName: ""
serviceAccountName: ""
podAnnotations: {}
podLabels: {}
env: []
volumes: []
volumeMounts: []
