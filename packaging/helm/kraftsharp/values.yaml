# docs/operate/kubernetes.md has the procedures. NAME is the name of the objects.

# NAME is the release's name, or RELEASE-nameOverride, or fullnameOverride. Set one of the two in a parent chart.
# The claims are named after it, so never change it for an existing installation.
nameOverride: ""
fullnameOverride: ""
commonLabels: {}

global:
  imageRegistry: "" # replaces the registry in image.repository
  imagePullSecrets: []

# One, or three and more. The first three pods vote, and the others are only brokers.
replicas: 3
# Stops all pods and suspends the backups. The volumes stay.
paused: false

image:
  repository: kraftsharp
  tag: "" # by default, the chart's appVersion
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Kafka's settings, such as "log.retention.hours: 72". A change restarts the pods.
config: {}

# A Secret with admin-token and reader-token for the console and the metrics, and optionally cluster-id.
# By default it is NAME, which the chart creates if it is missing.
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

# Sets broker.rack, in one of two ways.
rack:
  # A label of the pod. Kubernetes 1.35 copies topology.kubernetes.io/zone there from the machine.
  podLabel: ""
  # The pods take these in turn. That does not place them: create each claim data-NAME-N in its zone first.
  names: []

# The Deployment NAME-provision applies these, and is ready while the cluster matches them.
provisioning:
  # The lists topics, acls and quotas are those of 'kraftsharp apply'. "acls: []" removes all ACLs.
  # topics: [{name: orders, partitions: 6}]
  # SCRAM users, such as {name: shop, secret: shop-kafka, key: password}. A user that you remove here stays.
  users: []
  # Gives --yes to 'kraftsharp apply'. That allows changes that delete records, such as a shorter retention, and ends
  # a topic's schema validation or deletion protection if these values no longer state it.
  # For one topic alone, add "allow-destructive: true" to its entry.
  allowDestructive: false

# A Job tries the image and the settings before a node is touched.
check:
  enabled: true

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
  # Suspends both CronJobs and the provisioning, and starts the Deployment NAME-restore for your commands.
  restore: false
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 512Mi}
  serviceAccountName: ""
  volumes: []
  volumeMounts: []

# These go to all pods.
podAnnotations: {}
podLabels: {}
priorityClassName: ""
serviceAccountName: "" # backups have their own, because it is their identity at the store
affinity: {} # pods that are no nodes take only nodeAffinity
securityContext: {} # of the containers, which by default have a read-only root and no capabilities
nodeSelector: {}
tolerations: []
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# Exceptions for the pods that are no nodes, such as to turn off a sidecar.
jobs:
  podAnnotations: {}
  podLabels: {}
  # For all but the backups. By default they request nothing, and take the nodes' amounts where the namespace needs that.
  resources: {}

# These go to the pods of the nodes.
topologySpreadConstraints: [] # by default, evenly over the machines, and over the zones where that is possible
env: []
volumes: []
volumeMounts: []
