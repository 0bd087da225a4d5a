apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "lockstep.name" . }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
data:
  zoo.cfg: |
    {{- include "lockstep.zooCfg" . | trim | nindent 4 }}
  start.sh: |
    {{- .Files.Get "files/start.sh" | trim | nindent 4 }}
  java.security: |
    # Pods change their addresses, and the cluster's DNS has a cache of its own.
    networkaddress.cache.ttl=1
    networkaddress.cache.negative.ttl=1
