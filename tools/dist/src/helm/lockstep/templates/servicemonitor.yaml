{{- if .Values.metrics.serviceMonitor.enabled }}
{{- if not .Values.metrics.enabled }}
{{- fail "metrics.serviceMonitor.enabled needs metrics.enabled" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "lockstep.name" . }}
  labels: {{- merge (dict) .Values.metrics.serviceMonitor.labels (include "lockstep.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  # The headless Service also lists servers that are not ready.
  selector:
    matchLabels:
      {{- include "lockstep.selector" . | nindent 6 }}
      app.kubernetes.io/component: servers
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ .Values.metrics.serviceMonitor.interval }}
{{- end }}
