{{- if .Values.autoscaling.enabled }}
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}
  labels: {app: {{ .Release.Name }}}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: {{ .Release.Name }}}
  minReplicas: {{ .Values.nodes }}
  maxReplicas: {{ .Values.autoscaling.maxNodes }}
  metrics:
    - type: Pods
      pods:
        metric: {name: rondo_capacity_scarcest_ratio}
        target: {type: AverageValue, averageValue: {{ mul 10 .Values.autoscaling.targetPercent }}m}
  behavior:
    scaleUp: {{ toJson .Values.autoscaling.scaleUp }}
    {{- if .Values.serviceAccount.enabled }}
    scaleDown: {{ toJson .Values.autoscaling.scaleDown }}
    {{- else }}
    # a node could not tell its removal from a restart
    scaleDown: {selectPolicy: Disabled}
    {{- end }}
{{- end }}
