{{- $name := .Release.Name }}
{{- $scheme := ternary ", scheme: HTTPS" "" (not (empty .Values.tls.secret)) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {app: {{ $name }}}
spec:
  serviceName: {{ $name }}-nodes
  {{- if not (and .Values.gitOps .Values.autoscaling.enabled) }}
  replicas: {{ include "rondo.replicas" . }}
  {{- end }}
  podManagementPolicy: Parallel
  # between two pods of an update, so that the first receives what it missed
  minReadySeconds: 30
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      labels: {app: {{ $name }}}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- if .Values.serviceAccount.enabled }}
      serviceAccountName: {{ $name }}
      {{- end }}
      # after the wait, a clean stop writes changed rows to the table; after a kill the next start takes longer
      terminationGracePeriodSeconds: {{ add .Values.stopWaitSeconds 120 }}
      {{- with include "rondo.affinity" . | fromJson }}
      affinity: {{ toJson . }}
      {{- end }}
      {{- include "rondo.pod" . | nindent 6 }}
      {{- if or .Values.shareMachines .Values.zones.enabled }}
      topologySpreadConstraints:
        {{- if .Values.shareMachines }}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: {{ $name }}}
        {{- end }}
        {{- if .Values.zones.enabled }}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app: {{ $name }}}
        {{- end }}
      {{- end }}
      containers:
        - name: rondo
          image: {{ .Values.image }}
          {{- if .Values.tls.secret }}
          # not a variable, because the commands in the pod would take it for the node's port
          args: [server, --dir, /var/lib/rondo, --port, "0"]
          {{- end }}
          env:
            - name: RONDO_NODE_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            {{- if .Values.serviceAccount.enabled }}
            - {name: RONDO_KUBERNETES_STATEFULSET, value: "yes"}
            - {name: RONDO_SHUTDOWN_WAIT_TIME, value: {{ quote .Values.stopWaitSeconds }}}
            {{- end }}
            - name: RONDO_CAPACITY_MILLICORES
              valueFrom: {resourceFieldRef: {resource: requests.cpu, divisor: 1m}}
            - name: RONDO_SEEDS
              value: {{ include "rondo.seeds" . }}{{ range .Values.region.seeds }},{{ . }}{{ end }}
            {{- with .Values.region.name }}
            {{- if not (contains . $.Release.Name) }}
            {{- fail "the release's name must contain region.name, because nodes are told apart by the names of their pods" }}
            {{- end }}
            - name: RONDO_DATA_CENTRE
              value: {{ quote . }}
            {{- end }}
            - name: RONDO_CLUSTER_ANNOUNCE_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: RONDO_REQUIREPASS
              valueFrom: {secretKeyRef: {name: {{ include "rondo.secret" . }}, key: password}}
            {{- if .Values.tls.secret }}
            {{- include "rondo.certificates" . | nindent 12 }}
            {{- end }}
            - name: RONDO_CLUSTER_SECRET
              valueFrom: {secretKeyRef: {name: {{ include "rondo.secret" . }}, key: cluster}}
            - name: RONDO_CLUSTER_PREVIOUS_SECRET
              valueFrom: {secretKeyRef: {name: {{ include "rondo.secret" . }}, key: cluster-previous, optional: true}}
            - {name: RONDO_NODE_MEMORY, value: {{ quote .Values.memory }}}
            {{- if ge (int .Values.directPort) 0 }}
            - {name: RONDO_DIRECT_PORT, value: {{ quote .Values.directPort }}}
            {{- end }}
            {{- if .Values.sentinel.enabled }}
            - {name: RONDO_SENTINEL_PORT, value: "26379"}
            {{- with .Values.sentinel.masterNames }}
            - {name: RONDO_SENTINEL_MASTER_NAMES, value: {{ join " " . | quote }}}
            {{- end }}
            {{- with .Values.sentinel.passwordKey }}
            - name: RONDO_SENTINEL_PASSWORD
              valueFrom: {secretKeyRef: {name: {{ include "rondo.secret" $ }}, key: {{ . }}}}
            {{- end }}
            {{- end }}
            - {name: RONDO_ADMIN_PORT, value: "9121"}
            - {name: RONDO_ADMIN_BIND, value: 0.0.0.0}
            {{- if .Values.tls.secret }}
            - {name: RONDO_TLS_PORT, value: "6379"}
            - {name: RONDO_TLS_CLUSTER, value: {{ quote .Values.tls.betweenNodes }}}
            - {name: RONDO_TLS_AUTH_CLIENTS, value: {{ quote .Values.tls.authClients }}}
            - {name: RONDO_SENTINEL_TLS, value: "yes"}
            - {name: RONDO_ADMIN_TLS, value: "yes"}
            {{- end }}
            {{- if .Values.zones.enabled }}
            - name: RONDO_RACK
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- end }}
            {{- if .Values.autoscaling.enabled }}
            - {name: RONDO_CAPACITY_TARGET, value: {{ quote .Values.autoscaling.targetPercent }}}
            {{- end }}
            {{- if .Values.backups.claim }}
            - {name: RONDO_BACKUP_DIR, value: /backup}
            {{- end }}
            {{- with .Values.backups.s3 }}
            {{- if .url }}
            - {name: RONDO_BACKUP_DIR, value: {{ quote .url }}}
            - {name: RONDO_BACKUP_S3_ENDPOINT, value: {{ quote .endpoint }}}
            - {name: RONDO_BACKUP_S3_REGION, value: {{ quote .region }}}
            {{- if .secret }}
            - name: AWS_ACCESS_KEY_ID
              valueFrom: {secretKeyRef: {name: {{ .secret }}, key: AWS_ACCESS_KEY_ID}}
            - name: AWS_SECRET_ACCESS_KEY
              valueFrom: {secretKeyRef: {name: {{ .secret }}, key: AWS_SECRET_ACCESS_KEY}}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- range $setting, $value := .Values.settings }}
            - {name: RONDO_{{ $setting | upper | replace "-" "_" }}, value: {{ quote $value }}}
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: redis, containerPort: 6379}
            {{- with include "rondo.directPort" . }}
            - {name: direct, containerPort: {{ . }}}
            {{- end }}
            - {name: nodes, containerPort: 16379}
            {{- if .Values.sentinel.enabled }}
            - {name: sentinel, containerPort: 26379}
            {{- end }}
            - {name: metrics, containerPort: 9121}
          # a node that reads a long log after a crash may take an hour
          startupProbe:
            httpGet: {path: /live, port: metrics{{ $scheme }}}
            timeoutSeconds: 4
            periodSeconds: 5
            failureThreshold: 720
          # ready: quorums can rely on it, so the disruption budget may count it
          readinessProbe:
            httpGet: {path: /up, port: metrics{{ $scheme }}}
            timeoutSeconds: 4
            periodSeconds: 2
          # only a node that hangs is restarted
          livenessProbe:
            httpGet: {path: /live, port: metrics{{ $scheme }}}
            timeoutSeconds: 5
            periodSeconds: 10
            failureThreshold: 6
            terminationGracePeriodSeconds: 60
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          {{- include "rondo.privileges" . | nindent 10 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/rondo}
            {{- if .Values.tls.secret }}
            - {name: tls, mountPath: /etc/rondo-tls, readOnly: true}
            {{- end }}
            {{- if .Values.backups.claim }}
            - {name: backups, mountPath: /backup}
            {{- end }}
      {{- if or .Values.tls.secret .Values.backups.claim }}
      volumes:
        {{- if .Values.tls.secret }}
        {{- include "rondo.tlsVolume" . | nindent 8 }}
        {{- end }}
        {{- with .Values.backups.claim }}
        - {name: backups, persistentVolumeClaim: {claimName: {{ . }}}}
        {{- end }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.volume.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.volume.size }}}
