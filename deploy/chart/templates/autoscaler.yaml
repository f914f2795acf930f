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
    # a new node takes load only when its data have arrived
    scaleUp:
      stabilizationWindowSeconds: 300
      policies: [{type: Pods, value: 1, periodSeconds: 900}]
    # a node must leave the ring before its pod is removed
    scaleDown: {selectPolicy: Disabled}
{{- end }}
