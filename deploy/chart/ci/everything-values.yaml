# Turns everything on, for scripts/dev/chart validate.
imagePullSecrets: [{name: registry}]
nodes: 4
volume: {size: 100Gi, storageClass: fast}
secret: {name: credentials, password: for-clients, cluster: for-nodes}
settings: {cluster-pipeline-order: "slot", maxclients: "1000000"}
tls: {secret: certificate}
directPort: 6381
sentinel: {masterNames: [sessions, cache], passwordKey: password}
zones: {enabled: true}
nodeSelector: {disk: ssd}
tolerations: [{key: database, operator: Exists}]
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: database}}}
env: [{name: TZ, value: UTC}]
podAnnotations: {team: accounts}
networkPolicy:
  enabled: true
  monitoring: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
serviceMonitor: {enabled: true, labels: {release: prometheus}}
autoscaling: {enabled: true}
backups: {claim: backups, user: backup}
podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}
