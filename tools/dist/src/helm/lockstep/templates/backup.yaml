{{- if include "lockstep.hasBackup" . }}
{{- $name := include "lockstep.name" . }}
{{- /* With --reuse-values, a release of an earlier chart lacks the defaults of values.yaml, so they are repeated here. */}}
{{- $backup := .Values.backup }}
{{- $storage := $backup.storage | default dict }}
{{- $resources := $backup.resources | default (fromYaml "{requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 1Gi}}") }}
{{- $scheme := empty (include "lockstep.plaintext" .) | ternary "https" (include "lockstep.adminScheme" .) }}
{{- $servers := list }}
{{- range until (int .Values.replicas) }}
  {{- $host := printf "%s-%d.%s-servers.%s" $name . $name (include "lockstep.domain" $) }}
  {{- $servers = append $servers (printf "%s://%s:8080" $scheme $host) }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-backup
  labels: {{- include "lockstep.labels" . | nindent 4 }}
spec:
  replicas: 1
  # Only one process can write to the volume.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "lockstep.backupSelector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "lockstep.podLabels" (list (include "lockstep.backupSelector" .) $backup.podLabels) | nindent 8 }}
      {{- with $backup.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "lockstep.pod" . | nindent 6 }}
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      containers:
        - name: backup
          {{- include "lockstep.container" . | nindent 10 }}
          command:
            - /bin/bash
            - -c
            - |
              {{- .Files.Get "files/backup.sh" | trim | replace "$" "$$" | nindent 14 }}
            - backup.sh
          args:
            - --follow
            - --server={{ join "," $servers }}
            - --to=/backups
            - --rotate={{ $backup.rotate | default "24h" }}
            - --keep={{ $backup.keep | default 7 | int }}
            {{- if .Values.metrics.enabled }}
            - --metrics=0.0.0.0:7001
          ports:
            - {name: metrics, containerPort: 7001}
            {{- end }}
          env:
            - {name: ZK_SUPER_PASSWORD_FILE, value: /run/secrets/super/password}
            {{- if .Values.tls.enabled }}
            - {name: ZK_CLIENT_CONFIG, value: /tmp/client.properties}
            {{- end }}
            {{- with $backup.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- if .Values.tls.enabled }}
          # The tool loads its certificates once, so a renewal restarts it.
          livenessProbe:
            exec:
              command: [sha256sum, --check, /tmp/certificates.sha256]
            timeoutSeconds: 10
            failureThreshold: 2
          {{- end }}
          resources: {{- toYaml $resources | nindent 12 }}
          volumeMounts:
            - {name: backups, mountPath: /backups, subPath: backups}
            - {name: tmp, mountPath: /tmp}
            - {name: super, mountPath: /run/secrets/super, readOnly: true}
            {{- if .Values.tls.enabled }}
            - {name: tls, mountPath: /run/secrets/tls, readOnly: true}
            {{- end }}
            {{- with $backup.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: backups
          persistentVolumeClaim: {claimName: {{ $name }}-backup}
        - {name: tmp, emptyDir: {}}
        - name: super
          secret: {secretName: {{ include "lockstep.superSecret" . | quote }}, defaultMode: 288}
        {{- if .Values.tls.enabled }}
        - name: tls
          secret: {secretName: {{ include "lockstep.tlsSecret" . }}, defaultMode: 288}
        {{- end }}
        {{- with $backup.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backup
  labels: {{- include "lockstep.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  accessModes: [ReadWriteOnce]
  {{- with $storage.className }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: {{ $storage.size | default "20Gi" }}}
{{- /* A single server's restart causes no gap, and a short grace period is needed for the restart itself. */}}
{{- if and (gt (int .Values.replicas) 1) (ge (.Values.terminationGracePeriodSeconds | default 3600 | int) 60) }}
---
# Makes the servers' preStop hook pause.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-backup-pause
  labels: {{- include "lockstep.labels" . | nindent 4 }}
data:
  enabled: "true"
{{- end }}
{{- if .Values.metrics.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-backup
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
    app.kubernetes.io/component: backup
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "lockstep.backupSelector" . | nindent 4 }}
  ports:
    - {name: metrics, port: 7001}
{{- end }}
{{- end }}
