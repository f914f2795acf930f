# A cluster of three nodes, which needs three machines. First make the secrets, then apply this file:
#
#   kubectl create secret generic rondo \
#     --from-literal=password="$(openssl rand -hex 24)" --from-literal=cluster="$(openssl rand -hex 24)"
#   kubectl apply -f deploy/kubernetes.yaml
#
# Applications connect to the service "rondo", port 6379, or use the sentinels rondo-0.rondo-nodes:26379,
# rondo-1.rondo-nodes:26379 and rondo-2.rondo-nodes:26379. A pod that is restarted stops cleanly and
# catches up afterwards. If the replicas are lowered, the data of the last pods move to the others first.
---
# With three replicas of each key, one node may be missing.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rondo
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: rondo}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rondo
  labels: {app: rondo}
---
# A node reads the number of pods to tell its removal from a restart, and raises it if the ring misses a pod.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rondo
  labels: {app: rondo}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [rondo], verbs: [get]}
  - {apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [rondo], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rondo
  labels: {app: rondo}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: rondo}
subjects: [{kind: ServiceAccount, name: rondo}]
---
apiVersion: v1
kind: Service
metadata:
  name: rondo
  labels: {app: rondo}
spec:
  selector: {app: rondo}
  ports:
    - {name: redis, port: 6379}
---
# Gives each pod a name. Nodes must find each other before they serve clients.
apiVersion: v1
kind: Service
metadata:
  name: rondo-nodes
  labels: {app: rondo}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: rondo}
  ports:
    - {name: redis, port: 6379}
    - {name: direct, port: 36379}
    - {name: nodes, port: 16379}
    - {name: sentinel, port: 26379}
    - {name: metrics, port: 9121}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rondo
  labels: {app: rondo}
spec:
  serviceName: rondo-nodes
  replicas: 3
  podManagementPolicy: Parallel
  # between two pods of an update, so that the first receives what it missed
  minReadySeconds: 30
  selector:
    matchLabels: {app: rondo}
  template:
    metadata:
      labels: {app: rondo}
    spec:
      serviceAccountName: rondo
      # after the wait, a clean stop writes changed rows to the table; after a kill the next start takes longer
      terminationGracePeriodSeconds: 600
      affinity: {"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"labelSelector":{"matchLabels":{"app":"rondo"}},"topologyKey":"kubernetes.io/hostname"}]}}
      # otherwise a service "rondo" sets RONDO_PORT to a URL, and commands in the pod fail
      enableServiceLinks: false
      securityContext:
        fsGroup: 900
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 900
        runAsNonRoot: true
        runAsUser: 900
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: rondo
          image: rondo:0.5.0
          env:
            - name: RONDO_NODE_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: RONDO_KUBERNETES_STATEFULSET, value: "yes"}
            - {name: RONDO_SHUTDOWN_WAIT_TIME, value: "480"}
            - name: RONDO_CAPACITY_MILLICORES
              valueFrom: {resourceFieldRef: {resource: requests.cpu, divisor: 1m}}
            - name: RONDO_SEEDS
              value: rondo-0.rondo-nodes:6379,rondo-1.rondo-nodes:6379,rondo-2.rondo-nodes:6379
            - name: RONDO_CLUSTER_ANNOUNCE_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: RONDO_REQUIREPASS
              valueFrom: {secretKeyRef: {name: rondo, key: password}}
            - name: RONDO_CLUSTER_SECRET
              valueFrom: {secretKeyRef: {name: rondo, key: cluster}}
            - name: RONDO_CLUSTER_PREVIOUS_SECRET
              valueFrom: {secretKeyRef: {name: rondo, key: cluster-previous, optional: true}}
            - {name: RONDO_NODE_MEMORY, value: "3gb"}
            - {name: RONDO_SENTINEL_PORT, value: "26379"}
            - {name: RONDO_ADMIN_PORT, value: "9121"}
            - {name: RONDO_ADMIN_BIND, value: 0.0.0.0}
          ports:
            - {name: redis, containerPort: 6379}
            - {name: direct, containerPort: 36379}
            - {name: nodes, containerPort: 16379}
            - {name: sentinel, containerPort: 26379}
            - {name: metrics, containerPort: 9121}
          # a node that reads a long log after a crash may take an hour
          startupProbe:
            httpGet: {path: /live, port: metrics}
            timeoutSeconds: 4
            periodSeconds: 5
            failureThreshold: 720
          # ready: quorums can rely on it, so the disruption budget may count it
          readinessProbe:
            httpGet: {path: /up, port: metrics}
            timeoutSeconds: 4
            periodSeconds: 2
          # only a node that hangs is restarted
          livenessProbe:
            httpGet: {path: /live, port: metrics}
            timeoutSeconds: 5
            periodSeconds: 10
            failureThreshold: 6
            terminationGracePeriodSeconds: 60
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: "2"
              memory: 4Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
          volumeMounts:
            - {name: data, mountPath: /var/lib/rondo}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}
# Written by "scripts/dev/chart generate" from deploy/chart: ce87b984bd68f24c
