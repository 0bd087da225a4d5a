{{- $name := include "lockstep.name" . }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-shrink
  labels: {{- include "lockstep.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # Shorter than Helm's timeout, so that the Job does not remove servers after the upgrade has failed.
  activeDeadlineSeconds: 240
  backoffLimit: 0
  template:
    metadata:
      labels: {{- include "lockstep.podLabels" (list (include "lockstep.jobSelector" .) .Values.shrinkJob.podLabels) | nindent 8 }}
      {{- with .Values.shrinkJob.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "lockstep.pod" . | nindent 6 }}
      {{- with .Values.shrinkJob.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      restartPolicy: Never
      containers:
        - name: shrink
          {{- include "lockstep.container" . | nindent 10 }}
          command: [/bin/bash, -c]
          args:
            - |
              {{- .Files.Get "files/shrink.sh" | trim | replace "$" "$$" | nindent 14 }}
          env:
            - {name: REPLICAS, value: {{ quote .Values.replicas }}}
            - {name: SERVER, value: {{ include "lockstep.clientAddress" . | quote }}}
            - {name: ZK_SUPER_PASSWORD_FILE, value: /run/secrets/super/password}
          resources:
            requests: {cpu: 100m, memory: 384Mi}
            limits: {memory: 384Mi}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: chart, mountPath: /chart, readOnly: true}
            - {name: super, mountPath: /run/secrets/super, readOnly: true}
            {{- if .Values.tls.enabled }}
            - {name: tls, mountPath: /run/secrets/tls, readOnly: true}
            {{- end }}
      # Argo CD also runs this Job before the first installation, when no ConfigMap or Secret exists.
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: chart
          configMap: {name: {{ $name }}, optional: true}
        - name: super
          secret: {secretName: {{ include "lockstep.superSecret" . | quote }}, defaultMode: 288, optional: true}
        {{- if .Values.tls.enabled }}
        - name: tls
          secret: {secretName: {{ include "lockstep.tlsSecret" . }}, defaultMode: 288, optional: true}
        {{- end }}
