# docs/deploy.md shows how these are used.

image:
  # Build it from deploy/Dockerfile and push it to a registry of your own.
  repository: quoin
  # Empty means the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # For example: [{name: my-registry}]
  pullSecrets: []

# The number of nodes. Read "Scaling" in docs/deploy.md before you change it.
replicas: 3
# How many of them found the cluster. Leave it unchanged after the first installation.
founders: 3
# The shards of the first pool; used only when the cluster is founded.
shards: 12
# mmap, lmdb, or rocks with an image that includes RocksDB.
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
# The other half of the memory is for network buffers and the page cache.
javaOptions: -XX:MaxRAMPercentage=50 -XX:+UseG1GC

tls:
  # A secret with tls.crt, tls.key and ca.crt. Turns on TLS for clients and between nodes.
  secret: ""

security:
  # A secret with one password per user, under the user's name, including "admin".
  # Turns on authentication.
  secret: ""
  # The grants of each role, for example: {clerk: ["read,write:carts"]}
  roles: {}
  # The roles of each user, for example: {ann: [clerk]}
  users: {}

backup:
  # s3://bucket/prefix, or a directory below /backups. Empty turns backups off.
  to: ""
  # For a directory: an existing ReadWriteMany claim, which every node mounts at /backups.
  claim: ""
  s3:
    # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
    secret: ""
    # Whether it also has AWS_SESSION_TOKEN.
    sessionToken: false
    region: us-east-1
    # Empty means Amazon S3.
    endpoint: ""
  # The rest are the settings of quoin.backup. Schedules are in cron form, in UTC.
  schedule: "0 3 * * *"
  # A trial needs room for one more copy of the data on the volume of a node.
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
# Further environment variables of the nodes, as in a pod spec.
env: []

antiAffinity:
  # Set it to false to let nodes share a machine when there are too few.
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
# How long a stopping node waits for requests. The pod's grace period is 30 seconds longer.
shutdownSeconds: 30

# Runs the pods without their nodes, so that you can restore or repair the volumes.
maintenance: false
