{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {app: {{ .Release.Name }}}
spec:
  podSelector:
    matchLabels: {app: {{ .Release.Name }}}
  policyTypes: [Ingress]
  ingress:
    # all ports, because commands such as "rondo status" in one pod ask the others
    - from:
        - podSelector:
            matchLabels: {app: {{ .Release.Name }}}
    {{- if or .Values.backups.claim .Values.backups.s3.url }}
    - from:
        - podSelector:
            matchLabels: {app: {{ .Release.Name }}-backup}
      ports: [{port: 6379}]
    {{- end }}
    {{- with .Values.networkPolicy.regions }}
    - from: {{ toJson . }}
    {{- end }}
    - from: {{ toJson .Values.networkPolicy.clients }}
      ports: [{port: 6379}, {port: 26379}{{ with include "rondo.directPort" . }}, {port: {{ . }}}{{ end }}]
    - from: {{ toJson .Values.networkPolicy.monitoring }}
      ports: [{port: 9121}]
{{- end }}
