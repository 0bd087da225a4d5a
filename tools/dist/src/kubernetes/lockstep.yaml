# A three-server ensemble with one volume per server: kubectl apply -f lockstep.yaml
# Clients connect to lockstep:2181. To be able to scale later, first create a password for the super user:
#   kubectl create secret generic lockstep-super --from-literal=password="$(openssl rand -base64 24)"
# To scale up, run 'kubectl scale statefulset lockstep --replicas=5'. New servers join by themselves.
# To scale down, first remove the servers with the highest ids:
#   kubectl exec lockstep-0 -- zkMembers.sh remove 4 5 --to localhost:2181
# Check 'zkMembers.sh list' once their pods are gone: a server that restarted in between has joined again.
apiVersion: v1
kind: Service
metadata:
  name: lockstep
  labels: {app: lockstep}
spec:
  selector: {app: lockstep}
  ports:
    - {name: client, port: 2181}
---
# DNS names for the servers. They must resolve before the pods are ready, because readiness needs a quorum.
apiVersion: v1
kind: Service
metadata:
  name: lockstep-servers
  labels: {app: lockstep}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: lockstep}
  ports:
    - {name: server, port: 2888}
    - {name: election, port: 3888}
---
# Lists the pods that are ready and not terminating, for the preStop hook.
apiVersion: v1
kind: Service
metadata:
  name: lockstep-ready
  labels: {app: lockstep}
spec:
  clusterIP: None
  selector: {app: lockstep}
  ports:
    - {name: server, port: 2888}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: lockstep
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: lockstep}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lockstep
  labels: {app: lockstep}
spec:
  serviceName: lockstep-servers
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: lockstep}
  template:
    metadata:
      labels: {app: lockstep}
    spec:
      # How long a deleted pod waits for its turn to stop.
      terminationGracePeriodSeconds: 3600
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: lockstep}
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {app: lockstep}
      containers:
        - name: lockstep
          image: lockstep:0.9.0
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          # lockstep-0 is server 1.
          command: ["/bin/bash", "-c"]
          args:
            - >-
              export ZOO_MY_ID=$((${HOSTNAME##*-} + 1));
              export ZOO_SELF="server.$ZOO_MY_ID=$HOSTNAME.lockstep-servers:2888:3888;2181";
              exec /docker-entrypoint.sh zkServer.sh start-foreground
          env:
            # The initial servers. Leave this list unchanged when you scale up.
            - name: ZOO_SERVERS
              value: >-
                server.1=lockstep-0.lockstep-servers:2888:3888;2181
                server.2=lockstep-1.lockstep-servers:2888:3888;2181
                server.3=lockstep-2.lockstep-servers:2888:3888;2181
            - {name: ZOO_SUPER_PASSWORD_FILE, value: /run/secrets/super/password}
            - {name: ZK_SUPER_PASSWORD_FILE, value: /run/secrets/super/password}
            # For a while, the name of a new or moved pod resolves to no address or to its old one.
            - {name: ZOO_CFG_EXTRA, value: quorumListenOnAllIPs=true}
            - name: ZK_SERVER_HEAP
              value: "1000"
          ports:
            - {name: client, containerPort: 2181}
            - {name: server, containerPort: 2888}
            - {name: election, containerPort: 3888}
            - {name: admin, containerPort: 8080}
          lifecycle:
            preStop:
              exec:
                command: [/wait-until-stoppable.sh, http, lockstep-ready]
          startupProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 2
            failureThreshold: 300
            terminationGracePeriodSeconds: 60
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 10
            failureThreshold: 6
            terminationGracePeriodSeconds: 60
          readinessProbe:
            httpGet: {path: "/health/ready?balancer=true", port: admin}
            periodSeconds: 2
          resources:
            requests: {cpu: 200m, memory: 384Mi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: data, mountPath: /data, subPath: data}
            - {name: data, mountPath: /datalog, subPath: log}
            - {name: super, mountPath: /run/secrets/super, readOnly: true}
            - {name: logs, mountPath: /logs}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: logs, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
        - name: super
          secret: {secretName: lockstep-super, defaultMode: 288, optional: true}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
