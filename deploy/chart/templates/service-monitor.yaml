{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ merge (dict) .Values.serviceMonitor.labels (dict "app" .Release.Name) | toJson }}
spec:
  selector:
    matchLabels: {app: {{ .Release.Name }}}
  endpoints:
    - port: metrics
      interval: {{ .Values.serviceMonitor.interval }}
      {{- with .Values.tls.secret }}
      scheme: https
      tlsConfig:
        serverName: {{ $.Release.Name }}.{{ $.Release.Namespace }}.svc
        ca: {secret: {name: {{ . }}, key: ca.crt}}
      {{- end }}
{{- end }}
