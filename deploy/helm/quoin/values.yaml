# docs/guides/deploy.md explains how to use these values.

# The name of the objects, and the prefix of the nodes' names. Do not change it after installation.
# Empty means the release name, or RELEASE-quoin for a subchart (RELEASE-ALIAS with an alias).
fullnameOverride: ""

image:
  # Build the image from deploy/Dockerfile and push it to your registry.
  repository: quoin
  # Empty means the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # For example: [{name: my-registry}]
  pullSecrets: []

# The number of nodes. To change it, follow "Add a node" or "Remove a node" in docs/guides/deploy.md.
replicas: 3
# The number of nodes that form the initial cluster. Do not change it after installation.
founders: 3
# The number of shards in the first pool. Used only when the cluster is created.
shards: 3
# The storage engine: mmap, lmdb or rocks. rocks needs an image that includes RocksDB.
engine: mmap
clusterDomain: cluster.local

# One volume per node. The class cannot change later. For a new size, see docs/guides/deploy.md.
# It holds the data and the log; docs/guides/storage.md says how much to allow for each.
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
  # Set to true to run without that secret, if only the nodes can reach their peer port, as in a
  # service mesh. Any pod that reaches that port can read and change all data.
  trustedNetwork: false

security:
  # Set to false to run without the secret below. Any pod can then read and change all data.
  enabled: true
  # A secret with one key per user name, including "admin", whose value is the password.
  secret: ""
  # The grants of each role, for example: {clerk: ["read,write:carts"]}
  roles: {}
  # The roles of each user, for example: {ann: [clerk]}
  users: {}
  # Authentication with JSON Web Tokens. Needs secret, issuer and one source in jwks.
  tokens:
    # The required iss and aud claims.
    issuer: ""
    audience: quoin
    # The claim that lists a token's roles.
    rolesClaim: roles
    # The roles of tokens by subject, for example: {"system:serviceaccount:shop:cart": [clerk]}
    subjects: {}
    jwks:
      # Fetches the keys of this cluster's service accounts from its API server.
      kubernetes: false
      # Fetches the keys from an HTTPS URL.
      url: ""
      # For url: the optional paths of a CA file and of a bearer token, in extraVolumeMounts.
      ca: ""
      bearerFile: ""
      # Reads the keys from the entry jwks.json of a config map or a secret.
      configMap: ""
      secret: ""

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
    # Instead of secret: uses the role of serviceAccountName, through web identity or EKS Pod Identity.
    # Needs an image that includes the AWS SDK.
    sdk: false
    # Whether the SDK may fall back to the role of the EC2 instance.
    instanceRole: false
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
# Extra volumes for the nodes, and where to mount them, as in a pod spec.
extraVolumes: []
extraVolumeMounts: []
# An existing service account for all pods. It needs no permissions. Empty means the default one.
serviceAccountName: ""

networkPolicy:
  # Lets only the nodes of this cluster connect to the peer port.
  enabled: false
  # Who may connect to the client ports, as in the "from" of a network policy. Empty means anyone.
  clients: []

zones:
  # Spreads the pods over zones, and gives each node the zone of its machine (Kubernetes 1.35 or later).
  enabled: false
  # Set to false to schedule a pod even if that makes the zones uneven.
  required: true
  # For earlier versions of Kubernetes: the zone of each pod's volume, starting with pod 0.
  # Nothing checks this list; read "Zones" in docs/guides/deploy.md.
  byPod: []

antiAffinity:
  # Set to false to let nodes share a machine if there are not enough machines.
  required: true
  # Use topology.kubernetes.io/zone for one node per zone.
  topologyKey: kubernetes.io/hostname
nodeSelector: {}
tolerations: []
podAnnotations: {}
# Extra labels for all pods.
podLabels: {}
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
