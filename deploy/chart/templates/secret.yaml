{{- if or .Values.secret.password .Values.secret.cluster }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "rondo.secret" . }}
  labels: {app: {{ .Release.Name }}}
data:
  password: {{ required "secret.cluster needs secret.password" .Values.secret.password | b64enc | quote }}
  cluster: {{ required "secret.password needs secret.cluster" .Values.secret.cluster | b64enc | quote }}
  {{- with .Values.secret.clusterPrevious }}
  cluster-previous: {{ b64enc . | quote }}
  {{- end }}
{{- end }}
