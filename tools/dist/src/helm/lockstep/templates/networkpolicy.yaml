{{- /* With --reuse-values, a release of an earlier chart lacks the value. */}}
{{- $policy := .Values.networkPolicy | default dict }}
{{- if $policy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "lockstep.name" . }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "lockstep.serverLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "lockstep.serverLabels" . | nindent 14 }}
        - podSelector:
            matchLabels: {{- include "lockstep.jobSelector" . | nindent 14 }}
    {{- if include "lockstep.hasBackup" . }}
    - ports: [{port: 2181}, {port: 2281}, {port: 8080}]
      from:
        - podSelector:
            matchLabels: {{- include "lockstep.backupSelector" . | nindent 14 }}
    {{- end }}
    # Both ports, because old pods still use the other one while an upgrade turns TLS on or off.
    - ports: [{port: 2181}, {port: 2281}]
      {{- with $policy.clientsFrom }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if .Values.metrics.enabled }}
    - ports: [{port: 7000}]
      {{- with $policy.metricsFrom }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- with $policy.adminFrom }}
    - ports: [{port: 8080}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- with $policy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
