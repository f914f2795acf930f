{{- define "rondo.secret" -}}
{{ .Values.secret.name | default .Release.Name }}
{{- end }}

{{/* The first three pods. */}}
{{- define "rondo.seeds" -}}
{{- range $i := until (int (min 3 .Values.nodes)) -}}
{{ if $i }},{{ end }}{{ $.Release.Name }}-{{ $i }}.{{ $.Release.Name }}-nodes:6379
{{- end -}}
{{- end }}

{{/* The autoscaler's number stays. Only pods with the account leave the ring when they are removed. */}}
{{- define "rondo.replicas" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name -}}
{{- $present := dig "spec" "replicas" 0 $set | int -}}
{{- $wanted := ternary (max $present .Values.nodes) .Values.nodes .Values.autoscaling.enabled | int -}}
{{- $mayShrink := and .Values.serviceAccount.enabled (dig "spec" "template" "spec" "serviceAccountName" "" $set) -}}
{{- if and (gt $present $wanted) (not $mayShrink) -}}
{{- fail (printf "there are %d nodes: set nodes to that, or remove some with deploy/scale-in first" $present) -}}
{{- end -}}
{{ $wanted }}
{{- end }}

{{/* The value "affinity" as JSON, and a machine for each node: any two nodes may have replicas of one key. */}}
{{- define "rondo.affinity" -}}
{{- $affinity := .Values.affinity | default dict | deepCopy -}}
{{- if not .Values.shareMachines -}}
{{- $field := "requiredDuringSchedulingIgnoredDuringExecution" -}}
{{- $anti := $affinity.podAntiAffinity | default dict -}}
{{- $apart := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (dict "app" .Release.Name)) -}}
{{- $_ := set $affinity "podAntiAffinity" (set $anti $field (append (get $anti $field | default list) $apart)) -}}
{{- end -}}
{{ toJson $affinity }}
{{- end }}

{{/* What the pods of nodes and of backups have in common. */}}
{{- define "rondo.pod" -}}
# otherwise a service "rondo" sets RONDO_PORT to a URL, and commands in the pod fail
enableServiceLinks: false
securityContext:
  {{- required "podSecurityContext is missing: upgrade with --reset-then-reuse-values" .Values.podSecurityContext | toYaml | nindent 2 }}
{{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- with index $.Values $field }}
{{ $field }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "rondo.privileges" -}}
securityContext:
  {{- toYaml .Values.securityContext | nindent 2 }}
{{- end }}

{{/* Both a node and the command line read these. */}}
{{- define "rondo.certificates" -}}
- {name: RONDO_TLS_CERT_FILE, value: /etc/rondo-tls/tls.crt}
- {name: RONDO_TLS_KEY_FILE, value: /etc/rondo-tls/tls.key}
- {name: RONDO_TLS_CA_CERT_FILE, value: /etc/rondo-tls/ca.crt}
{{- end }}

{{- define "rondo.tlsVolume" -}}
- {name: tls, secret: {secretName: {{ .Values.tls.secret }}, defaultMode: 0440}}
{{- end }}

{{/* The port on which the nodes listen for cluster clients; empty for none. */}}
{{- define "rondo.directPort" -}}
{{- if lt (int .Values.directPort) 0 }}{{ ternary 36379 26379 .Values.sentinel.enabled }}
{{- else if .Values.directPort }}{{ .Values.directPort }}{{ end }}
{{- end }}
