# All objects are named after the release. deploy/README.md explains the choices.

# Built from deploy/Dockerfile.
image: rondo:0.1.0
imagePullSecrets: []

# Raise it to add nodes. Only deploy/scale-in removes nodes; lower it afterwards.
nodes: 3

# The setting node-memory. Keep it below the container's limit.
memory: 3gb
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

# Further settings of docs/SETTINGS.md, as strings: {cluster-keep-together: "yes"}
settings: {}

tls:
  # A Secret with tls.crt, tls.key and ca.crt. With it, all ports accept only TLS.
  secret: ""
  # The setting tls-auth-clients: "yes", "no" or "optional".
  authClients: "yes"
  # The setting tls-cluster. A running cluster needs one upgrade with "optional" first.
  betweenNodes: "yes"

sentinel:
  enabled: true
  # The setting sentinel-master-names; empty for mymaster.
  masterNames: []
  # The key of the Secret that has the Sentinel port's password; empty for no password.
  passwordKey: ""

# Nodes are always spread over machines where that is possible.
zones:
  # Also demands an even spread over zones, and makes a node's zone its rack.
  enabled: false
nodeSelector: {}
tolerations: []

disruptionBudget:
  enabled: true

# Lets only nodes reach the port for nodes. The lists are the "from" of a NetworkPolicy.
networkPolicy:
  enabled: false
  # May reach the ports for clients and Sentinel. The default is all pods of the namespace.
  clients: [{podSelector: {}}]
  # May reach the admin port.
  monitoring: [{podSelector: {}}]

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 15s
  # The labels by which your Prometheus selects it.
  labels: {}

# Adds nodes, and never removes one. Needs an adapter that offers rondo_capacity_scarcest_ratio.
autoscaling:
  enabled: false
  maxNodes: 12
  targetPercent: 70

backups:
  # A PersistentVolumeClaim that all nodes can mount (ReadWriteMany). With it, a CronJob makes backups.
  claim: ""
  schedule: "0 3 * * *"
  keep: 7
