apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {app: {{ .Release.Name }}}
spec:
  selector: {app: {{ .Release.Name }}}
  ports:
    - {name: redis, port: 6379}
---
# Gives each pod a name. Nodes must find each other before they serve clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {app: {{ .Release.Name }}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ .Release.Name }}}
  ports:
    - {name: redis, port: 6379}
    {{- with include "rondo.directPort" . }}
    - {name: direct, port: {{ . }}}
    {{- end }}
    - {name: nodes, port: 16379}
    {{- if .Values.sentinel.enabled }}
    - {name: sentinel, port: 26379}
    {{- end }}
    - {name: metrics, port: 9121}
