{{- $name := include "lockstep.name" . }}
{{- $scheme := eq (include "lockstep.adminScheme" .) "https" | ternary ", scheme: HTTPS" "" }}
{{- if .Release.IsUpgrade }}
{{- include "lockstep.refuseRename" (list . (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
  annotations: {lockstep/chart: {{ quote .Chart.Name }}}
spec:
  serviceName: {{ $name }}-servers
  replicas: {{ .Values.replicas }}
  # No server of a new ensemble is ready before all of them run.
  podManagementPolicy: Parallel
  {{- if include "lockstep.hasBackup" . }}
  # For pods whose preStop hook does not pause for the backup. Before Kubernetes 1.34, Parallel makes an update ignore this.
  minReadySeconds: 20
  {{- end }}
  selector:
    matchLabels: {{- include "lockstep.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "lockstep.podLabels" (list (include "lockstep.serverLabels" .) .Values.podLabels) | nindent 8 }}
      annotations:
        checksum/config: {{ include (print .Template.BasePath "/configmap.yaml") . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "lockstep.pod" . | nindent 6 }}
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- /* With --reuse-values, a release of an earlier chart lacks the value. */}}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds | default 3600 | int }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
            - weight: 100
              podAffinityTerm:
                topologyKey: {{ . }}
                labelSelector:
                  matchLabels: {{- include "lockstep.serverLabels" $ | nindent 20 }}
            {{- end }}
        {{- end }}
      containers:
        - name: lockstep
          {{- include "lockstep.container" . | nindent 10 }}
          command: [/bin/bash, /chart/start.sh]
          env:
            - {name: ZK_SUPER_PASSWORD_FILE, value: /run/secrets/super/password}
            - {name: ZK_SERVER_HEAP, value: {{ int .Values.heapMegabytes | quote }}}
            - name: SERVER_JVMFLAGS
              value: {{ prepend .Values.jvmFlags "-Djava.security.properties=/chart/java.security" | join " " | replace "$" "$$" | quote }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- if include "lockstep.plaintext" . }}
            - {name: client, containerPort: 2181}
            {{- end }}
            {{- if .Values.tls.enabled }}
            - {name: client-tls, containerPort: 2281}
            {{- end }}
            - {name: server, containerPort: 2888}
            - {name: election, containerPort: 3888}
            - {name: admin, containerPort: 8080}
            {{- if .Values.metrics.enabled }}
            - {name: metrics, containerPort: 7000}
            {{- end }}
          lifecycle:
            preStop:
              exec:
                # The backup must find a restarted server before the last old one stops, and DNS may keep its old address for 30 s.
                # A file turns the pause on, so that enabling backups restarts no server.
                command:
                  - /bin/bash
                  - -c
                  - '[ ! -e /run/backup-pause/enabled ] || sleep 20; exec /wait-until-stoppable.sh {{ include "lockstep.adminScheme" . }} {{ $name }}-ready.{{ include "lockstep.domain" . }}'
          startupProbe:
            httpGet: {path: /health/live, port: admin{{ $scheme }}}
            periodSeconds: 2
            failureThreshold: 300
            terminationGracePeriodSeconds: 60
          livenessProbe:
            httpGet: {path: /health/live, port: admin{{ $scheme }}}
            periodSeconds: 10
            failureThreshold: 6
            terminationGracePeriodSeconds: 60
          readinessProbe:
            httpGet: {path: "/health/ready?balancer=true", port: admin{{ $scheme }}}
            periodSeconds: 2
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data, subPath: data}
            - {name: data, mountPath: /datalog, subPath: log}
            - {name: super, mountPath: /run/secrets/super, readOnly: true}
            - {name: logs, mountPath: /logs}
            - {name: tmp, mountPath: /tmp}
            - {name: conf, mountPath: /conf}
            - {name: chart, mountPath: /chart, readOnly: true}
            - {name: backup-pause, mountPath: /run/backup-pause, readOnly: true}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
            {{- if .Values.tls.enabled }}
            - {name: tls, mountPath: /run/secrets/tls, readOnly: true}
            {{- end }}
      volumes:
        - {name: logs, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
        - {name: conf, emptyDir: {}}
        - name: chart
          configMap: {name: {{ $name }}}
        - name: backup-pause
          configMap: {name: {{ $name }}-backup-pause, optional: true}
        - name: super
          secret: {secretName: {{ include "lockstep.superSecret" . | quote }}, defaultMode: 288}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if .Values.tls.enabled }}
        - name: tls
          secret: {secretName: {{ include "lockstep.tlsSecret" . }}, defaultMode: 288}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
