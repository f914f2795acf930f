{{- if or .Values.backups.claim .Values.backups.s3.url }}
{{- if and .Values.backups.claim .Values.backups.s3.url }}
{{- fail "set either backups.claim or backups.s3.url" }}
{{- end }}
# The job only asks for the backup. Each node writes its own part.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-backup
  labels: {app: {{ .Release.Name }}}
spec:
  schedule: {{ quote .Values.backups.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          # not the nodes' label, which would make it a member of their services
          labels: {app: {{ .Release.Name }}-backup}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          {{- include "rondo.pod" . | nindent 10 }}
          containers:
            - name: backup
              image: {{ .Values.image }}
              # other user ids may not enter the image's data directory
              workingDir: /tmp
              args:
                - backup
                - --host={{ .Release.Name }}
                {{- with .Values.backups.user }}
                - {{ printf "--user=%s" . | quote }}
                {{- end }}
                - --keep={{ .Values.backups.keep }}
                - --keep-daily
                - --limit-seconds={{ int .Values.backups.limitSeconds }}
                {{- if .Values.tls.secret }}
                - --tls
                {{- end }}
              env:
                - name: RONDO_REQUIREPASS
                  valueFrom: {secretKeyRef: {name: {{ include "rondo.secret" . }}, key: {{ .Values.backups.passwordKey }}}}
                {{- if .Values.tls.secret }}
                {{- include "rondo.certificates" . | nindent 16 }}
                {{- end }}
              resources:
                requests: {cpu: 100m, memory: 256Mi}
                limits: {memory: 256Mi}
              {{- include "rondo.privileges" . | nindent 14 }}
          {{- if .Values.tls.secret }}
              volumeMounts:
                - {name: tls, mountPath: /etc/rondo-tls, readOnly: true}
          volumes:
            {{- include "rondo.tlsVolume" . | nindent 12 }}
          {{- end }}
{{- end }}
