# ZooKeeper as it is often deployed for ClickHouse: the pods start in order, and the first one's weight lets it serve alone.
# SERVER stands in for the choice of image, because Lockstep's has ZooKeeper's jar too.
apiVersion: v1
kind: Service
metadata: {name: zookeeper}
spec:
  selector: {app: zookeeper}
  ports: [{port: 2181}]
---
apiVersion: v1
kind: Service
metadata: {name: peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: false
  selector: {app: zookeeper}
  ports: [{port: 2888}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zookeeper}
spec:
  serviceName: peers
  replicas: 3
  podManagementPolicy: OrderedReady
  selector:
    matchLabels: {app: zookeeper}
  template:
    metadata:
      labels: {app: zookeeper}
    spec:
      terminationGracePeriodSeconds: 5
      containers:
        - name: server
          image: IMAGE
          env: [{name: SERVER, value: apache}]
          resources:
            requests: {cpu: 100m}
            limits: {memory: 384Mi}
          command: [bash, -ec]
          args:
            - |
              expr "${HOSTNAME##*-}" + 1 >/data/myid
              printf '%s\n' dataDir=/data clientPort=2181 initLimit=10 syncLimit=5 group.1=1:2:3 weight.1=10 >/conf/zoo.cfg
              for id in 1 2 3; do
                  echo "server.$id=zookeeper-$((id - 1)).peers.NAMESPACE.svc.cluster.local:2888:3888" >>/conf/zoo.cfg
              done
              [[ $SERVER == apache ]] || exec zkServer.sh start-foreground
              # The verifier would load Snappy, which the image lacks.
              exec java -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:TieredStopAtLevel=1 \
                  -Dzookeeper.admin.enableServer=false -Dlogback.configurationFile=/conf/logback.xml \
                  -cp "$(printf %s: lib/cli/{zookeeper,commons}-*.jar lib/{slf4j,logback,metrics-core,netty}-*.jar)" \
                  org.apache.zookeeper.server.quorum.QuorumPeerMain /conf/zoo.cfg
          readinessProbe:
            exec:
              command: [bash, -c, 'echo srvr | nc -w 3 127.0.0.1 2181 | grep -E "Mode: (leader|follower)"']
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
