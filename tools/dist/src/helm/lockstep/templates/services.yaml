apiVersion: v1
kind: Service
metadata:
  name: {{ include "lockstep.name" . }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
spec:
  selector: {{- include "lockstep.serverLabels" . | nindent 4 }}
  {{- with (.Values.service | default dict).trafficDistribution }}
  trafficDistribution: {{ quote . }}
  {{- end }}
  ports:
    {{- if include "lockstep.plaintext" . }}
    - {name: client, port: 2181}
    {{- end }}
    {{- if .Values.tls.enabled }}
    - {name: client-tls, port: 2281}
    {{- end }}
---
# DNS names for the servers. They must resolve before the pods are ready, because readiness needs a quorum.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "lockstep.name" . }}-servers
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
    app.kubernetes.io/component: servers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "lockstep.serverLabels" . | nindent 4 }}
  ports:
    - {name: server, port: 2888}
    - {name: election, port: 3888}
    {{- if .Values.metrics.enabled }}
    - {name: metrics, port: 7000}
    {{- end }}
---
# Lists the pods that are ready and not terminating, for the preStop hook.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "lockstep.name" . }}-ready
  labels: {{- include "lockstep.labels" . | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "lockstep.serverLabels" . | nindent 4 }}
  ports:
    - {name: server, port: 2888}
