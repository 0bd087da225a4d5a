#!/usr/bin/env bash
# kubernetes.sh SCENARIO...: tests the chart and the manifest on a real Kubernetes, while clients write through the Service.
# .ci/kubernetes runs this under isolate.sh, and sets these variables:
#   IMAGE, LAST_IMAGE    archives of this build's image and the last release's; only some scenarios need the latter
#   DIST, LAST_DIST      the same for tools/dist
#   KEPT_LOGS            a directory that gets the logs of Kubernetes and of all pods
set -eu
scripts=$(dirname "$(readlink -f "$0")")
# shellcheck source=common.sh
. "$scripts/common.sh"
# shellcheck source=kubernetes-node.sh
. "$scripts/kubernetes-node.sh"

readonly CHART=$DIST/src/helm/lockstep MANIFEST=$DIST/src/kubernetes/lockstep.yaml
# The name of the StatefulSet and its Service. Each scenario has a namespace.
name='' namespace=''

# The kubelet deletes a pod's log with the pod.
keep_logs() { cp -al --no-clobber /var/log/pods/. /var/log/kept 2>/dev/null || :; }

# logged POD PATTERN: searches the logs of all present and past pods whose names match.
logged() {
    keep_logs
    # shellcheck disable=SC2086
    grep -hs -- "$2" "/var/log/kept/$namespace"_$1_*/*/*.log
}

save_logs() {
    local status=$?
    ((status == 0)) || { kubectl get pods && kubectl events --types=Warning; } || :
    keep_logs
    cp -r /var/log/kept /var/log/*.log "$KEPT_LOGS"
}

address() { echo "$name.$namespace.svc.cluster.local:${1:-2181}"; }

pod_field() { kubectl get pod "$name-$1" --output "jsonpath={$2}"; }

# is_settled REPLICAS: whether there are exactly that many pods, all ready and up to date, and none is terminating.
is_settled() {
    local generation observed revision
    read -r generation observed revision < <(kubectl get statefulset "$name" \
        --output 'jsonpath={.metadata.generation} {.status.observedGeneration} {.status.updateRevision}{"\n"}')
    [[ $generation == "$observed" ]] || return 1
    kubectl get pods --selector statefulset.kubernetes.io/pod-name --output 'jsonpath={range .items[*]}
{.metadata.deletionTimestamp}{.status.containerStatuses[0].ready} {.metadata.labels.controller-revision-hash}{end}' >states
    (($(grep -c . states) == $1 && $(grep -cx "true $revision" states) == $1))
}

has_voters() { (($(zk_cli config 2>/dev/null | grep -c '^server\..*:participant') == $1)); }

# settle REPLICAS: waits for the pods and the clients.
settle() {
    PATIENCE=400 await "$1 pods are ready and up to date" is_settled "$1"
    await_writes
}

zk_cli() { CLIENT_JVMFLAGS=${CLIENT_FLAGS:-} "$INSTALLATION/bin/zkCli.sh" -server "$(address "${port:-}")" "$@"; }

# A server logs this if it serves while the others cannot form a majority with it.
assert_quorum_was_kept() {
    if logged "$name-*" 'Lost contact with a majority'; then fail "the ensemble has lost its quorum"; fi
}

assert_no_restarts() {
    [[ $(kubectl get pods --output 'jsonpath={..restartCount}') != *[1-9]* ]] || fail "a container was restarted"
}

# connect REPLICAS: waits for a new ensemble, and starts the clients.
connect() {
    await "$1 pods are ready" is_settled "$1"
    await "the Service resolves" quietly getent hosts "$(address | cut -d : -f 1)"
    start_clients "$(address "${port:-}")"
}

# install_chart REPLICAS [CHART [HELM_FLAG...]]
install_chart() {
    name=zk-lockstep
    helm install zk "${2:-$CHART}" --set "replicas=$1" "${@:3}" >/dev/null
    connect "$1"
}

upgrade() { helm upgrade zk "$CHART" --reset-then-reuse-values "$@" >/dev/null; }

no_pod_is_left() { [[ -z $(kubectl get pods --output name) ]]; }

# uninstall COMMAND...
uninstall() {
    say uninstall
    stop_clients
    "$@"
    PATIENCE=60 await "the pods are gone" no_pod_is_left
}

# Makes the first pod fail at every start, until repair_first_pod.
break_first_pod() {
    kubectl exec "$name-0" -- bash -c 'echo broken >/data/myid && kill 1' || :
    await "the first pod fails" quietly logged "$name-0" 'myid.*broken'
    await "the first pod is not ready" quietly kubectl wait --for=condition=Ready=false "pod/$name-0"
    await_writes
}

# volume_of ORDINAL [KUBECTL_FLAG...]: prints the directory of that pod's volume.
volume_of() {
    local volume
    volume=$(kubectl get pvc "data-$name-$1" --output 'jsonpath={.spec.volumeName}' "${@:2}")
    echo "$STATE/volumes/${volume#volume-}"
}

repair_first_pod() {
    echo 1 >"$(volume_of 0)/data/myid"
    kubectl delete pod "$name-0"
}

# update_while_a_pod_is_down COMMAND...
update_while_a_pod_is_down() {
    local uid
    say a rolling update while a pod is down
    break_first_pod
    uid=$(pod_field 2 .metadata.uid)
    "$@"
    await "the last pod waits" grep -qs 'preStop: waiting.*Writes would stop' "/var/log/pods/${namespace}_$name-2_$uid/lockstep/0.log"
    await_writes
    [[ $(pod_field 2 .metadata.uid) == "$uid" && -z $(pod_field 1 .metadata.deletionTimestamp) ]]
    repair_first_pod
    settle 3
}

delete_together() {
    say "delete $# pods together"
    kubectl delete pod "${@/#/$name-}"
    settle 3
    assert_quorum_was_kept
}

scenario_rolling() {
    install_chart 3
    zk_cli create /hello world 2>&1 | grep Created
    say a rolling update
    upgrade --set config.maxClientCnxns=100
    settle 3
    zk_cli get /hello 2>/dev/null | grep world
    kubectl exec "$name-0" -- grep -x maxClientCnxns=100 /conf/zoo.cfg
    if logged "$name-*" ' ERROR '; then fail "a server has logged an error"; fi
    assert_quorum_was_kept
    assert_no_restarts
    kubectl apply --dry-run=server --validate=strict --filename "$MANIFEST"
    stop_clients
}

evict() {
    echo "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$name-$1\"}}" |
        kubectl create --raw "/api/v1/namespaces/$namespace/pods/$name-$1/eviction" --filename -
}

scenario_disruptions() {
    install_chart 3
    zk_cli create /hello world 2>&1 | grep Created
    delete_together 0 1
    delete_together 0 1 2

    say delete all pods while no node can take them
    kubectl cordon node
    kubectl delete pods --all --wait=false
    sleep 65
    kubectl uncordon node
    settle 3
    assert_quorum_was_kept

    say evictions, as in a drain
    await "the first pod is evicted" evict 0
    evict 1 2>&1 | grep 'disruption budget'
    await "the second pod is evicted" quietly evict 1
    settle 3

    say a lost volume
    kubectl delete --wait=false pvc "data-$name-1"
    kubectl delete pod "$name-1"
    settle 3
    kubectl exec "$name-1" -- zkCli.sh get /hello 2>/dev/null | grep world
    assert_no_restarts

    update_while_a_pod_is_down upgrade --set config.maxClientCnxns=100
    assert_quorum_was_kept
    uninstall helm uninstall zk
}

# Every fsync hangs. After two thirds of their session timeout the clients hang up, and need the Service to come back.
scenario_hung_disks() {
    local CLIENT_FLAGS=-DsessionMillis=20000 shim=$PWD/shim
    mkdir -m 755 "$shim"
    make -s -C "$DIST/../../compat-tests/src/test/native" "OUT=$shim"
    cat >shim.yaml <<EOF
extraVolumes: [{name: shim, hostPath: {path: $shim}}]
extraVolumeMounts: [{name: shim, mountPath: /shim, readOnly: true}]
extraEnv:
  - {name: LD_PRELOAD, value: /shim/libiotrace.so}
  - {name: LOCKSTEP_SHIM_DIR, value: /datalog}
  - {name: LOCKSTEP_SHIM_DELAY_US, value: "1000000000"}
  - {name: LOCKSTEP_SHIM_ARM, value: /shim/hangs}
EOF
    install_chart 3 "$CHART" --values shim.yaml
    say all disks hang
    touch "$shim/hangs"
    (sleep 40 && rm "$shim/hangs") &
    sleep 32
    is_settled 3 || fail "a pod has left the Service"
    await_writes
    ((DISCONNECTIONS > 0 && GAP_MILLIS > 32000)) || fail "the clients did not have to reconnect"
    logged "$name-*" 'no write can commit'
    assert_no_restarts
    stop_clients
}

scenario_scaling() {
    local replicas
    install_chart 1
    for replicas in 3 5 3 1; do
        say "scale to $replicas"
        upgrade --set replicas=$replicas
        settle $replicas
        await "there are $replicas voters" has_voters $replicas
        assert_no_restarts
    done
    if logged "$name-*" 'Server [45] is restarting'; then fail "a removed server has taken a turn"; fi
    uninstall helm uninstall zk
}

# clone_volume ORDINAL NAMESPACE: creates the same claim there. SIGSTOP stands in for an atomic snapshot.
clone_volume() {
    local container pid
    kubectl create --namespace "$2" --filename - <<EOF
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data-$name-$1}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
EOF
    kubectl wait --namespace "$2" --for 'jsonpath={.status.phase}=Bound' --timeout 2m "pvc/data-$name-$1"
    container=$(pod_field "$1" '.status.containerStatuses[0].containerID')
    pid=$(pgrep --full lockstep.home= | while read -r pid; do
        ! grep -qs "${container#*//}" "/proc/$pid/cgroup" || echo "$pid"
    done)
    [[ -n $container && -n $pid ]] || fail "pod $1 runs no server"
    kill -STOP "$pid"
    cp -aT "$(volume_of "$1")" "$(volume_of "$1" --namespace "$2")"
    kill -CONT "$pid"
}

# An ensemble that has grown has the names of its pods in its data.
scenario_clone() {
    local ordinal
    install_chart 1 "$CHART" --set resources.requests.cpu=100m
    upgrade --set replicas=3
    settle 3
    await "there are 3 voters" has_voters 3
    zk_cli create /old 2>&1 | grep Created

    say clone the volumes into another namespace
    kubectl create namespace staging
    for ordinal in 0 1 2; do clone_volume $ordinal staging; done
    helm install zk "$CHART" --namespace staging --set resources.requests.cpu=100m >/dev/null
    kubectl rollout status --namespace staging --timeout 5m "statefulset/$name"
    kubectl delete pod "$name-2"
    settle 3

    say each ensemble has only its own writes
    namespace=staging zk_cli delete /old
    namespace=staging zk_cli create /staging 2>&1 | grep Created
    zk_cli create /production 2>&1 | grep Created
    zk_cli ls / 2>/dev/null | grep '^\[.*old, production' | grep -v staging
    namespace=staging zk_cli ls / 2>/dev/null | grep '^\[.*staging' | grep -vE 'old|production'
    (($(namespace=staging zk_cli config 2>/dev/null | grep -c '^server.*\.staging\.svc') == 3))
    if logged "$name-*" 'claims to be server'; then fail "the clone has contacted the original"; fi
    helm uninstall zk --namespace staging
    uninstall helm uninstall zk
}

# issue_certificate: creates or renews the Secret "certificate", and the files of its CA and of a client.
issue_certificate() {
    local key=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2) domain=$namespace.svc.cluster.local
    [[ -e ca.crt ]] || openssl req -x509 "${key[@]}" -subj /CN=ca -keyout ca.key -out ca.crt 2>/dev/null
    openssl req -x509 "${key[@]}" -subj /CN=zk -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE \
        -addext "subjectAltName=DNS:zk-lockstep.$domain,DNS:*.zk-lockstep-servers.$domain" -keyout tls.key -out tls.crt 2>/dev/null
    [[ -e client.pem ]] || cat tls.key tls.crt >client.pem
    kubectl create secret generic certificate --from-file tls.key,tls.crt,ca.crt --dry-run=client --output yaml |
        kubectl apply --filename -
}

presents_certificate() {
    openssl s_client -connect "$(address 2281)" -cert client.pem </dev/null 2>/dev/null | openssl x509 | cmp -s - tls.crt
}

scenario_tls() {
    local port=2281 CLIENT_FLAGS="-Dzookeeper.client.secure=true -Dzookeeper.ssl.keyStore.location=$PWD/client.pem
        -Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty -Dzookeeper.ssl.trustStore.location=$PWD/ca.crt
        -Dzookeeper.ssl.trustStore.type=PEM"
    issue_certificate
    install_chart 3 "$CHART" --set tls.enabled=true,tls.existingSecret=certificate
    say scale to 1
    upgrade --set replicas=1
    settle 1
    await "there is one voter" has_voters 1
    curl --silent "http://$(pod_field 0 .status.podIP):7000/metrics" | grep '^lockstep_serving 1'
    say renew the certificate
    issue_certificate
    # Otherwise the kubelet updates the volume only after a minute or so.
    kubectl annotate pod "$name-0" renewed=yes
    await "the server has the new certificate" presents_certificate
    assert_no_restarts
    uninstall helm uninstall zk
}

scenario_upgrade() {
    install_chart 3 "$LAST_DIST/src/helm/lockstep" --set image.tag=last
    say upgrade from the last chart and image
    upgrade --set image.tag=
    settle 3
    [[ $(pod_field 0 .spec.terminationGracePeriodSeconds) == 3600 ]]
    say roll back
    helm rollback zk
    settle 3
    assert_quorum_was_kept
    assert_no_restarts
    upgrade --set image.tag=
    settle 3
    uninstall helm uninstall zk
}

scenario_manifest() {
    name=lockstep
    kubectl create secret generic lockstep-super --from-literal=password="$(openssl rand -base64 24)"
    kubectl apply --filename "$MANIFEST"
    connect 3
    delete_together 0 2
    update_while_a_pod_is_down kubectl set env statefulset/lockstep ZK_SERVER_HEAP=900
    say scale as its comment says
    kubectl scale statefulset lockstep --replicas=5
    settle 5
    await "there are 5 voters" has_voters 5
    kubectl exec lockstep-0 -- zkMembers.sh remove 4 5 --to localhost:2181
    kubectl scale statefulset lockstep --replicas=3
    settle 3
    has_voters 3
    uninstall kubectl delete --filename "$MANIFEST" --wait=false
}

# replace_statefulset SED_SCRIPT: edits zookeeper.yaml, and takes the steps of docs/tasks/clickhouse.md.
replace_statefulset() {
    sed -i "$1" zookeeper.yaml
    kubectl delete statefulset zookeeper --cascade=foreground
    kubectl apply -f zookeeper.yaml
}

scenario_weights() {
    name=zookeeper
    sed "s/IMAGE/$(sed -n 's/^ *image: //p' "$MANIFEST")/; s/NAMESPACE/$namespace/" "$scripts/weighted.yaml" >zookeeper.yaml
    kubectl apply -f zookeeper.yaml
    await "ZooKeeper is ready" is_settled 3
    zk_cli create /hello world 2>&1 | grep Created

    say only the server is replaced
    replace_statefulset 's/value: apache/value: lockstep/'
    await "the first pod refuses the weights" logged "$name-0" 'weight.N cannot be obeyed'

    say the weights are removed
    replace_statefulset 's/ group.1=1:2:3 weight.1=10//'
    await "the first pod names the remedy" logged "$name-0" 'podManagementPolicy: Parallel'
    kubectl exec "$name-0" -- zkServer.sh doctor >diagnosis || :
    grep '^ok *limits *384 MiB; JVM flags added: -Xms96m' diagnosis

    say the pods start together
    replace_statefulset 's/OrderedReady/Parallel/; s/publishNotReadyAddresses: false/publishNotReadyAddresses: true/'
    connect 3
    zk_cli get /hello 2>/dev/null | grep world
    assert_no_restarts
    stop_clients
}

# leads_to SERVICE STATEFULSET: whether the Service lists those three pods, and no others.
leads_to() {
    [[ $(kubectl get endpointslices --selector "kubernetes.io/service-name=$1" --output 'jsonpath={..targetRef.name}' |
        xargs -n 1 | sort | xargs) == "$2-0 $2-1 $2-2" ]]
}

selects_role() { [[ $(kubectl get service "$name" --output 'jsonpath={.spec.selector}') == *lockstep/role* ]]; }

migrate() { kubectl exec -i zookeeper-0 -- env JVMFLAGS=-Xmx256m lockstep migrate "$@" --server localhost:2191; }

# Takes the steps of docs/tasks/migrate-live.md.
scenario_migration() {
    local service ordinal followers=() gone=''
    name=zookeeper
    cp -r "$scripts/parent-chart" .
    mkdir parent-chart/charts
    cp -r "$CHART" parent-chart/charts
    helm install app parent-chart --set "zookeeper.image=$(sed -n 's/^ *image: //p' "$MANIFEST")" >/dev/null
    helm upgrade app parent-chart --reset-then-reuse-values --set lockstep.enabled=true,lockstep.config.clientPortUntilTakeover=2191 >/dev/null
    kubectl rollout status --timeout 3m statefulset/app-zookeeper statefulset/zookeeper
    for service in zookeeper{,-servers,-ready}; do await "$service leads only to Lockstep" leads_to "$service" zookeeper; done
    leads_to app-zookeeper app-zookeeper
    start_clients "app-$(address),$(address)"
    name=app-zookeeper zk_cli create /hello world 2>&1 | grep Created

    say copy
    migrate --from app-zookeeper:2181 </dev/null &
    await "the trees are equal" migrate status </dev/null

    say cut over
    kubectl delete statefulset app-zookeeper --cascade=orphan
    for ordinal in 0 1 2; do
        if kubectl exec "app-zookeeper-$ordinal" -- zkServer.sh status | grep follower; then
            followers+=("app-zookeeper-$ordinal")
            gone+=,$((ordinal + 1))
        fi
    done
    ((${#followers[@]} == 2))
    # shellcheck disable=SC2094
    {
        await "the cutover waits" grep -qs 'Stopping the old servers' cutover.log
        kubectl delete pod "${followers[@]}" >&2
        echo
    } | migrate cutover --without-logs --gone "${gone#,}" --stop 'read line' | tee cutover.log
    grep -q 'Cutover completed' cutover.log
    await_writes

    say remove ZooKeeper
    kubectl delete pod --selector app.kubernetes.io/instance=app,app.kubernetes.io/component=zookeeper
    helm upgrade app parent-chart --reset-values --set zookeeper.enabled=false,lockstep.enabled=true >/dev/null
    settle 3
    zk_cli get /hello 2>/dev/null | grep world
    assert_no_restarts
    stop_clients
}

# With a name override, a third label tells the pods from ZooKeeper's.
scenario_selectors() {
    local uid
    name=zookeeper
    git -C "$DIST/../.." archive --prefix=lockstep/ --output "$PWD/0.9.0.tgz" 4c27eff24:tools/dist/src/helm/lockstep
    helm install zk 0.9.0.tgz --set "fullnameOverride=zookeeper,image.tag=$(sed -n 's/^appVersion: //p' "$CHART/Chart.yaml")" >/dev/null
    connect 3
    say upgrade from the last chart
    helm upgrade zk "$CHART" --reuse-values --set backup.enabled=true >/dev/null
    selects_role
    settle 3
    kubectl rollout status --timeout 3m "statefulset/$name"
    await "the backup has found the new pods" is_backed_up "$(date +%s)"
    restore --verify

    say a change to the Service restarts nothing
    uid=$(pod_field 2 .metadata.uid)
    helm upgrade zk "$CHART" --reuse-values --set service.trafficDistribution=PreferClose >/dev/null
    settle 3
    leads_to "$name" "$name"
    [[ $(pod_field 2 .metadata.uid) == "$uid" ]]

    say resize a pod in place
    if logged "$name-*" 'limits have changed'; then fail "no limit has changed yet"; fi
    kubectl patch pod "$name-0" --subresource resize \
        --patch '{"spec": {"containers": [{"name": "lockstep", "resources": {"limits": {"memory": "3Gi"}}}]}}'
    await "the server warns" logged "$name-0" 'limits have changed from 2048 MiB to 3072 MiB'
    assert_quorum_was_kept
    assert_no_restarts
    stop_clients
}

restore() { kubectl exec "deployment/$name-backup" -- lockstep restore "$@" /backups; }

# is_backed_up SECONDS: whether the backup's metric has passed that time.
is_backed_up() {
    curl --silent --max-time 5 "http://$name-backup.$namespace.svc.cluster.local:7001/metrics" |
        awk -v time="$1" '/^lockstep_backup_restorable/ && $2 > time + 1 { found = 1 } END { exit !found }'
}

# undo_a_delete PORT
undo_a_delete() {
    say undo a delete
    printf '%s\n' 'create /app' 'create /app/'{1..50}' precious' 'deleteall /app' | zk_cli &>/dev/null
    await "the backup has the delete" is_backed_up "$(date +%s)"
    restore --undelete /app --server "$(address "$1")" --dry-run | grep '51 znodes differ '
    restore --undelete /app --server "$(address "$1")" | grep '51 znodes differed'
    zk_cli get /app/50 2>/dev/null | grep precious
}

scenario_backup() {
    install_chart 3 "$CHART" --set backup.enabled=true
    await "the backup runs" is_backed_up 0
    undo_a_delete 2181

    say a new pod continues the backup, and rotates it
    upgrade --set backup.rotate=5s,backup.keep=2
    await "the backup continues" logged "$name-backup-*" Resuming
    await "an old backup is deleted" logged "$name-backup-*" 'Deleted /backups/state'
    assert_no_restarts

    say the backups outlive their workload
    upgrade --set backup.enabled=false
    await "the backup has stopped" quietly kubectl wait --for=delete pod --selector app.kubernetes.io/name=lockstep-backup
    [[ $(kubectl get pvc "$name-backup" --output 'jsonpath={.metadata.deletionTimestamp}{.status.phase}') == Bound ]]
    upgrade --set backup.enabled=true,backup.rotate=24h
    kubectl rollout status --timeout 3m "deployment/$name-backup"
    restore --verify
    stop_clients
}

scenario_backup_tls() {
    issue_certificate
    install_chart 1 "$CHART" --set backup.enabled=true,tls.enabled=true,tls.existingSecret=certificate,tls.allowPlaintext=true
    await "the backup runs" is_backed_up 0
    undo_a_delete 2281
    say renew the certificate
    issue_certificate
    kubectl annotate pods --all renewed=yes
    await "the backup restarts" logged "$name-backup-*" Resuming
    stop_clients
}

tar -xzf "$DIST"/target/lockstep-*.tar.gz
INSTALLATION=$(echo "$PWD"/lockstep-*)
CLIENT_CLASSPATH="$DIST/target/test-classes:$INSTALLATION/lib/*:$INSTALLATION/lib/cli/*"

# With the default weight, the whole node would compete as one process, and its pods would starve beside other load.
echo 10240 | tee /sys/fs/cgroup/cpu*/cpu.shares >/dev/null

trap save_logs EXIT
say start Kubernetes
start_kubernetes "${IMAGE:?}" ${LAST_IMAGE:+"$LAST_IMAGE"}
create_volumes $((10 * $#))
while sleep 1; do keep_logs; done &
for scenario; do
    say "scenario $scenario"
    namespace=${scenario//_/-}
    kubectl create namespace "$namespace"
    kubectl config set-context --current --namespace "$namespace"
    "scenario_$scenario"
    # Nothing is left of most scenarios, and the others need no orderly end.
    kubectl delete statefulsets,deployments,services --all --wait=false 2>/dev/null || :
    kubectl delete pods --all --now --wait=false 2>/dev/null || :
done
say "passed: $*"
