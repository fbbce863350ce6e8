# docs/operate/kubernetes.md has the procedures. NAME is the name of the objects.
#
# Helm must be allowed to list StatefulSets, LimitRanges and ResourceQuotas, or it fails with "error calling lookup".
# check.enabled=false with jobs.resources avoids the last two.
# In a quota, the provisioning needs room for one more pod all the time, and so do the tokens of rendered manifests.
# 'helm test' and each backup job need room while they run.
# While DNS keeps a replaced pod's old address, usually for 30 seconds, a command in that pod can fail. Try again.
#
# Rendered manifests, from 'helm template --no-hooks' or Argo CD, differ from an installation:
# - The rendering notices neither a changed name nor a skipped step of a transition.
# - They have no Job, so Kustomize can patch them. A patch of the provisioning's ConfigMap applies after up to two
#   minutes, or when you restart that Deployment.
# - Delete the objects that a new rendering lacks. A Deployment NAME-provision that is left over keeps its old values.
# - The Deployment NAME-tokens creates the tokens with a Role, and then idles. To do without both, set "secret".
# - Under a LimitRange, set jobs.resources and backup.resources.
# - A tool that compares them with an installation shows the tokens' objects as changes, unless you set "secret", and
#   also the annotation kraftsharp/revision of the provisioning's pod.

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
# Stops all pods at once, and suspends the backups and the provisioning. The volumes stay.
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
# Do not edit the generated tokens, because 'helm rollback' would restore the old ones, or fail. To rotate tokens, name
# your own Secret here.
secret: ""

tls:
  # A Secret with tls.crt and tls.key, and with ca.crt unless the certificate is self-signed.
  secret: ""

auth:
  # A Secret with node-password and admin-password. It turns on SASL and ACLs.
  secret: ""

# Adds tls or auth to a running cluster, in three upgrades: with step 1, with step 2, and with step 0.
# The brokers' port changes, so the next backup job and the plan of a restore warn that this cluster may be a clone.
# You can ignore that warning.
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
  # The Services need auth.secret, required client certificates or loadBalancerSourceRanges, unless this is true.
  allowAnonymous: false

# Sets broker.rack, in one of two ways.
rack:
  # A label of the pod. Kubernetes 1.35 copies topology.kubernetes.io/zone there from the machine.
  podLabel: ""
  # The pods take these in turn. That does not place them: create each claim data-NAME-N in its zone first.
  names: []

# The Deployment NAME-provision applies these, and is ready while the cluster matches them.
# It applies all values when they change, at each 'helm upgrade', and whenever its pod is replaced. In between, it only
# compares every 30 seconds. While something cannot be applied, it tries every 10 seconds, for half an hour.
# - It waits 20 seconds for a broker that is down. Give a later one its share with 'kraftsharp balance --execute'.
# - If a topic, an ACL or a quota is malformed, only the users are applied.
# - A topic keeps partitions beyond those stated here, and a retention that a restore has turned off.
# - A topic that an application has created after Helm got these values gets its settings without consent, if its
#   records are at most an hour old. With 'helm template', they must be newer than the pod.
# - A mirror does not copy a topic that the provisioning has created first. Leave mirrored topics out of a standby's
#   values until the promotion.
provisioning:
  # The lists topics, acls and quotas are those of 'kraftsharp apply'. "acls: []" removes all ACLs.
  # topics: [{name: orders, partitions: 6}]
  # SCRAM users, such as {name: shop, secret: shop-kafka, key: password}. A user that you remove here stays.
  # A new password in its Secret applies within about two minutes. Passwords cannot be compared, so one that you change
  # by hand stays until the values are applied again, and the Deployment stays ready.
  users: []
  # Gives --yes to 'kraftsharp apply'. That allows changes that delete records, such as a shorter retention, and ends
  # a topic's schema validation or deletion protection if these values no longer state it.
  # For one topic alone, add "allow-destructive: true" to its entry.
  # Without it, a validation or a protection that these values lack, as after a rollback, keeps the Deployment from
  # becoming ready. 'kraftsharp topics alter NAME --delete-config KEY' ends that setting too.
  allowDestructive: false

# A Job tries the image and the settings before a node is touched.
# It does not connect to object stores or identity providers. If a setting needs a missing Secret or volume, it checks
# only the values of the other settings, and no certificate or login.
# Helm prints its log from version 3.18 on. If the whole check is skipped, Helm's notes say why. For a dependency, Helm
# shows them only with --render-subchart-notes.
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
# With tls, it needs ca.crt in that Secret, also for a self-signed certificate.
podMonitor:
  enabled: false
  labels: {}

backup:
  # A Secret with BACKUP_URL and the store's variables, such as AWS_REGION. It turns on both CronJobs.
  # If its keys may not delete, put keys that may into the Secret NAME-backup-prune.
  # The alert for old backups watches the CronJob kraftsharp-backup, so change its rule for another NAME.
  secret: ""
  schedule: "*/5 * * * *"
  pruneSchedule: "32 3 * * *"
  keep: 14d
  # Suspends both CronJobs and the provisioning, and starts the Deployment NAME-restore for your commands.
  # A restored topic has at least default.replication.factor replicas. If the provisioning states fewer, it does not
  # become ready afterwards, so first run 'kraftsharp partitions reassign TOPIC --replication-factor N --execute'.
  # End a restored topic's retention.ms=-1 with the command in the provisioning's log, which also removes the settings
  # that the restore has added. If you change only the retention, the provisioning is not ready until you restart it.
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
  # Set Always in the upgrade that changes runAsUser, or the new user cannot write the existing files.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# Exceptions for the pods that are no nodes, such as to turn off a sidecar.
jobs:
  podAnnotations: {}
  podLabels: {}
  # For all but the backups. By default they request nothing, and take the nodes' amounts where the namespace needs that.
  # So on a machine without idle CPU, the check and the provisioning can take minutes unless you give them a request.
  resources: {}

# These go to the pods of the nodes.
topologySpreadConstraints: [] # by default, evenly over the machines, and over the zones where that is possible
env: []
volumes: []
volumeMounts: []
