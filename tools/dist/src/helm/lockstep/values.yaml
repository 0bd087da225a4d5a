# docs/getting-started/kubernetes.md explains installing, scaling and TLS.

# The Service and the StatefulSet are named RELEASE-lockstep. nameOverride replaces 'lockstep', and fullnameOverride the whole name.
# Set them only when you install: a new name means new, empty volumes.
nameOverride: ""
fullnameOverride: ""

# The number of servers. Change it with 'helm upgrade', never with 'kubectl scale'.
replicas: 3

image:
  repository: lockstep
  # Empty means the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# One volume per server. Kubernetes does not allow changing these after the installation.
storage:
  size: 10Gi
  # Empty means the cluster's default.
  className: ""

# The requests suit a small installation. For a busy one, see the sizes in docs/tasks/production.md.
resources:
  requests: {cpu: 200m, memory: 384Mi}
  limits: {memory: 2Gi}
# Keep this at half of the memory limit or less: the data files are read through the page cache.
heapMegabytes: 1000
jvmFlags: []

# Settings for zoo.cfg, which override the chart's own. See docs/reference/settings.md.
config: {}

# The clients' Service.
service:
  # PreferClose sends clients to a server in their own zone while one is ready. Needs Kubernetes 1.31.
  trafficDistribution: ""

superUser:
  # A Secret with the key 'password'. If empty, the chart generates one, which needs access to the cluster:
  # set this with 'helm template' and Argo CD.
  existingSecret: ""

tls:
  # TLS between the servers, and for clients on port 2281.
  enabled: false
  # A Secret with the keys tls.key, tls.crt and ca.crt.
  existingSecret: ""
  # Whether clients must present a certificate: need, want or none.
  clientAuth: need
  # Keep port 2181 open too.
  allowPlaintext: false

metrics:
  # Serves /metrics on port 7000.
  enabled: true
  # Needs the Prometheus Operator.
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}

# A pod that takes continuous backups to a volume of its own.
backup:
  enabled: false
  # How often a new backup starts: a whole number with s, m, h or d.
  rotate: 24h
  # How many backups to keep.
  keep: 7
  # The claim outlives the release. It must hold keep + 1 backups, each with the state and the writes of one period.
  storage:
    size: 20Gi
    # Empty means the cluster's default.
    className: ""
  # The limit leaves memory for a restore in the same pod.
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 1Gi}
  podAnnotations: {}
  podLabels: {}
  # Such as ZK_CLIENT_HEAP, or a trust store of your own.
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# Lets a node drain evict only one server at a time.
disruptionBudget:
  enabled: true
  maxUnavailable: 1

# Closes the servers' ports to other pods, except as listed here. Each list is the 'from' of a NetworkPolicy rule.
networkPolicy:
  enabled: false
  # Ports 2181 and 2281. Empty means everybody.
  clientsFrom: []
  # Port 7000. Empty means everybody.
  metricsFrom: []
  # Port 8080, which backups use. Empty means only the chart's own pods.
  adminFrom: []
  # Further rules, such as one for port 15008 in Istio's ambient mode.
  extraIngress: []

# How long a deleted pod waits for its turn to stop. Keep this far below the time that an autoscaler gives a node to drain:
# Karpenter deletes a pod this long before that deadline, whatever the disruption budget says.
terminationGracePeriodSeconds: 3600

# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

# Empty means that the servers prefer different nodes and zones.
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
# An existing ServiceAccount. The servers do not use the Kubernetes API.
serviceAccountName: ""

# For the servers' container, such as a JAAS file, a keytab or a provider's jar.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# The Job that runs before each upgrade and removes surplus servers.
shrinkJob:
  # With a service mesh, keep the sidecar out or make it exit: otherwise the Job never ends.
  podAnnotations: {}
  podLabels: {}
  # It must exist before the upgrade, and with Argo CD before the installation.
  serviceAccountName: ""

clusterDomain: cluster.local
