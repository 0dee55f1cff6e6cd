# docs/guides/deploy.md explains how to use these values.

image:
  # Build the image from deploy/Dockerfile and push it to your registry.
  repository: quoin
  # Empty means the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # For example: [{name: my-registry}]
  pullSecrets: []

# The number of nodes. Read "Scaling" in docs/guides/deploy.md before you change it.
replicas: 3
# The number of nodes that form the initial cluster. Do not change it after installation.
founders: 3
# The number of shards in the first pool. Used only when the cluster is created.
shards: 12
# The storage engine: mmap, lmdb or rocks. rocks needs an image that includes RocksDB.
engine: mmap
clusterDomain: cluster.local

# One volume per node. Kubernetes does not allow these values to change later.
storage:
  size: 10Gi
  # Empty means the default storage class.
  className: ""

# There is no CPU limit, because throttling delays heartbeats and causes elections.
resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    memory: 2Gi
# The heap gets half of the memory, leaving the rest for network buffers and the page cache.
javaOptions: -XX:MaxRAMPercentage=50 -XX:+UseG1GC

tls:
  # A secret with tls.crt, tls.key and ca.crt. Turns on TLS for clients and between nodes.
  secret: ""

security:
  # A secret with one key per user name, including "admin", whose value is the password.
  # Turns on authentication.
  secret: ""
  # The grants of each role, for example: {clerk: ["read,write:carts"]}
  roles: {}
  # The roles of each user, for example: {ann: [clerk]}
  users: {}

backup:
  # s3://bucket/prefix, or a directory below /backups. Empty turns backups off.
  to: ""
  # For backups to a directory: an existing ReadWriteMany claim that all nodes mount at /backups.
  claim: ""
  s3:
    # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
    secret: ""
    # Whether the secret also has AWS_SESSION_TOKEN.
    sessionToken: false
    region: us-east-1
    # Empty means Amazon S3.
    endpoint: ""
  # The remaining values map to the quoin.backup settings. Schedules are cron expressions in UTC.
  schedule: "0 3 * * *"
  # The schedule of trial restores, which need space for another copy of the data on a node's volume.
  trialRestore: ""
  rate: 32MiB
  log:
    enabled: true
    interval: 10s
    days: 7
  keep:
    last: 7
    days: 7
    weeks: 0
    months: 0

# HOCON that is appended to the configuration, for example: quoin.cluster.heartbeat = 200ms
config: ""
# Extra environment variables for the nodes, as in a pod spec.
env: []

antiAffinity:
  # Set to false to let nodes share a machine if there are not enough machines.
  required: true
  # Use topology.kubernetes.io/zone for one node per zone.
  topologyKey: kubernetes.io/hostname
nodeSelector: {}
tolerations: []
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 7400
  runAsGroup: 7400
  fsGroup: 7400
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# How long a node may take to open its data before it is restarted.
startupSeconds: 1800
# How long a stopping node waits for in-flight requests. The pod's grace period is 30 seconds longer.
shutdownSeconds: 30

# Runs the pods without starting Quoin, so that you can restore or repair the volumes.
maintenance: false
