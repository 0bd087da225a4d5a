{{- /* Apache ZooKeeper, from the jar in Lockstep's image, with the names and labels that Bitnami's chart gives it in the release "app". */}}
{{- $labels := "{app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: app, app.kubernetes.io/component: zookeeper}" }}
{{- if .Values.zookeeper.enabled }}
apiVersion: v1
kind: Service
metadata: {name: app-zookeeper}
spec:
  selector: {{ $labels }}
  ports: [{port: 2181}]
---
apiVersion: v1
kind: Service
metadata: {name: app-zookeeper-headless}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports: [{port: 2888}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: app-zookeeper}
spec:
  serviceName: app-zookeeper-headless
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      containers:
        - name: zookeeper
          image: {{ .Values.zookeeper.image }}
          resources:
            requests: {cpu: 100m}
          command: [bash, -ec]
          args:
            - |
              expr "${HOSTNAME##*-}" + 1 >/data/myid
              printf '%s\n' dataDir=/data clientPort=2181 tickTime=2000 initLimit=10 syncLimit=5 quorumListenOnAllIPs=true >/conf/zoo.cfg
              for id in 1 2 3; do
                  host=app-zookeeper-$((id - 1)).app-zookeeper-headless.{{ .Release.Namespace }}.svc.cluster.local
                  until getent hosts "$host"; do sleep 1; done
                  echo "server.$id=$host:2888:3888;2181" >>/conf/zoo.cfg
              done
              # The verifier would load Snappy, which the image lacks.
              exec java -Xmx128m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:TieredStopAtLevel=1 \
                  -Dzookeeper.admin.enableServer=false -Dlogback.configurationFile=/conf/logback.xml \
                  -cp "$(printf %s: lib/cli/{zookeeper,commons}-*.jar lib/{slf4j,logback,metrics-core,netty}-*.jar)" \
                  org.apache.zookeeper.server.quorum.QuorumPeerMain /conf/zoo.cfg
          ports: [{name: client, containerPort: 2181}]
          readinessProbe:
            exec:
              command: [bash, -c, 'echo srvr | nc -w 3 127.0.0.1 2181 | grep -E "Mode: (leader|follower)"']
            periodSeconds: 2
            timeoutSeconds: 5
{{- end }}
