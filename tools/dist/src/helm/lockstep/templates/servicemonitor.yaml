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
  # These headless Services also list pods that are not ready. Each becomes a job of its own.
  selector:
    matchLabels: {{- include "lockstep.selector" . | nindent 6 }}
    matchExpressions:
      - {key: app.kubernetes.io/component, operator: In, values: [servers, backup]}
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ .Values.metrics.serviceMonitor.interval }}
{{- end }}
