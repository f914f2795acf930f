# All objects are named after the release. deploy/README.md explains the choices.

# Built from deploy/Dockerfile.
image: rondo:0.5.0
imagePullSecrets: []

# If it is lowered, the last nodes move their data to the others before their pods end.
nodes: 3

# How long a pod may wait for the doctor, or move its data, before it stops anyway. The grace period is
# two minutes longer: ten minutes, which is what the cluster autoscaler allows for a drain.
stopWaitSeconds: 480

# For Argo CD and Flux, which revert changes of spec.replicas. With autoscaling, the chart omits that field.
# Without it, the nodes may not change it.
gitOps: false

# The setting node-memory. Keep it below the container's limit.
memory: 3gb
# A node sizes its threads and its background work by the CPUs that it requests.
resources:
  requests: {cpu: "2", memory: 4Gi}
  limits: {memory: 4Gi}

# Each node's volume. Kubernetes refuses later changes of these two.
volume:
  size: 50Gi
  storageClass: ""

# The Secret with the keys "password", for clients, and "cluster", for the nodes.
secret:
  # Empty for the release's name.
  name: ""
  # If both are given, the chart makes the Secret. Otherwise it must exist.
  password: ""
  cluster: ""
  # The key "cluster-previous", only during a rotation.
  clusterPrevious: ""

# Further settings of docs/reference/SETTINGS.md, as strings: {cluster-pipeline-order: "slot"}
settings: {}
# Further variables of the container, as in a pod's "env".
env: []
podAnnotations: {}

# These meet the restricted Pod Security Standard. Any ids work; set them to null where the platform assigns them.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 900
  runAsGroup: 900
  fsGroup: 900
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}

tls:
  # A Secret with tls.crt, tls.key and ca.crt. With it, all ports accept only TLS.
  secret: ""
  # The setting tls-auth-clients: "yes", "no" or "optional".
  authClients: "yes"
  # The setting tls-cluster. A running cluster needs one upgrade with "optional" first.
  betweenNodes: "yes"

# The setting direct-port, for cluster clients. -1 is 36379, or 26379 without Sentinel; 0 for none.
directPort: -1

sentinel:
  enabled: true
  # The setting sentinel-master-names; empty for mymaster.
  masterNames: []
  # The key of the Secret that has the Sentinel port's password; empty for no password.
  passwordKey: ""

# For a cluster in several regions, each with a release whose name contains the region's.
region:
  # The setting data-centre; empty for a single region.
  name: ""
  # HOST:PORT of three nodes in each other region. With them, this region bootstraps no cluster alone.
  seeds: []

# Each node needs a machine of its own, and its pod stays Pending without one. With true, nodes are only
# spread where that is possible, so one machine may have all replicas of a key. Use it for tests.
shareMachines: false
zones:
  # Demands an even spread over zones, and makes a node's zone its rack.
  enabled: false
nodeSelector: {}
tolerations: []
# Added to the rule that keeps the nodes apart.
affinity: {}

# An account that may read and scale this StatefulSet. Without it, only deploy/scale-in removes nodes.
serviceAccount:
  enabled: true
  # For example the role with which the nodes upload backups.
  annotations: {}

disruptionBudget:
  enabled: true

# Lets only nodes reach the port for nodes. The lists are the "from" of a NetworkPolicy.
networkPolicy:
  enabled: false
  # May reach the ports for clients and Sentinel. The default is all pods of the namespace.
  clients: [{podSelector: {}}]
  # May reach the admin port.
  monitoring: [{podSelector: {}}]
  # The nodes of other regions, such as [{ipBlock: {cidr: 10.8.0.0/16}}].
  regions: []

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 15s
  # The labels by which your Prometheus selects it.
  labels: {}

# Adds and removes nodes. Needs prometheus-adapter with deploy/monitoring/adapter-values.yaml.
autoscaling:
  enabled: false
  maxNodes: 12
  targetPercent: 70
  # The "behavior" of a HorizontalPodAutoscaler. A new node takes load only when its data has arrived.
  scaleUp:
    stabilizationWindowSeconds: 300
    policies: [{type: Percent, value: 100, periodSeconds: 900}]
  scaleDown:
    stabilizationWindowSeconds: 1800
    policies: [{type: Pods, value: 1, periodSeconds: 900}]

# With s3.url or claim, a CronJob makes backups.
backups:
  s3:
    # s3://BUCKET/PREFIX
    url: ""
    # The URL of a server other than Amazon S3.
    endpoint: ""
    region: ""
    # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Without it, the nodes use their role.
    secret: ""
  # A PersistentVolumeClaim that all nodes can mount (ReadWriteMany).
  claim: ""
  # More often than sessions expire.
  schedule: "*/15 * * * *"
  # So many of the latest backups are kept, and the last one of as many days.
  keep: 7
  # How long a node may take to store its part. The first backup copies all data.
  limitSeconds: 21600
  # The ACL user of the job; empty for "default".
  user: ""
  # The key of the chart's Secret that has this user's password.
  passwordKey: password
