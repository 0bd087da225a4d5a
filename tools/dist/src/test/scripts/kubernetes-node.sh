#!/usr/bin/env bash
# Sourced under isolate.sh: starts a Kubernetes of one node, with containerd, kube-proxy, CoreDNS and local volumes. This
# shell's commands resolve names and reach Services as a pod does.
# KUBERNETES_TOOLS is the conda prefix that .ci/kubernetes has installed.

readonly NODE=10.77.0.1 STATE=$PWD/kubernetes
export PATH=$KUBERNETES_TOOLS/bin:$PATH KUBECONFIG=$STATE/kubeconfig CONTAINERD_NAMESPACE=k8s.io HOME=$STATE

start_daemon() { "$@" >"/var/log/$1.log" 2>&1 & }

quietly() { "$@" &>/dev/null; }

prepare_node() {
    local setting
    # The kubelet would change these for the whole machine.
    for setting in vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops kernel/keys/root_max{keys,bytes}; do
        [[ -e /proc/sys/$setting ]] || continue
        cat "/proc/sys/$setting" >"sysctl.${setting##*/}"
        mount --bind "sysctl.${setting##*/}" "/proc/sys/$setting"
    done
    ip link add cni0 type bridge
    ip address add $NODE/24 dev cni0
    ip link set cni0 up
    ip route add 10.78.0.0/24 dev cni0
    echo 1 >/proc/sys/net/ipv4/ip_forward
    echo "nameserver $NODE" >resolv.conf
    mount --bind resolv.conf /etc/resolv.conf
}

write_configuration() {
    local token
    openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=test -addext "subjectAltName=IP:$NODE,IP:10.78.0.1" \
        -keyout key.pem -out cert.pem 2>/dev/null
    token=$(openssl rand -hex 16)
    echo "$token,admin,1,system:masters" >tokens.csv
    (umask 077 && cat >kubeconfig) <<EOF
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: test}}]
users: [{name: test, user: {token: "$token"}}]
clusters: [{name: test, cluster: {server: "https://$NODE:6443", certificate-authority: $STATE/cert.pem}}]
EOF
    mkdir cni
    cat >cni/10.conflist <<EOF
{"cniVersion": "1.0.0", "name": "test", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true,
 "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "10.77.0.0/24"}}]}
EOF
    cat >containerd.toml <<EOF
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:test"
restrict_oom_score_adj = true
cni = {bin_dir = "$KUBERNETES_TOOLS/lib/cni", conf_dir = "$STATE/cni"}
[plugins."io.containerd.internal.v1.opt"]
path = "$STATE/opt"
EOF
    cat >kubelet.yaml <<EOF
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
clusterDNS: [$NODE]
clusterDomain: cluster.local
resolvConf: ""
failSwapOn: false
imageGCHighThresholdPercent: 100
oomScoreAdj: 0
volumePluginDir: $STATE/plugins
evictionHard: {nodefs.available: "0%", imagefs.available: "0%"}
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
EOF
    # Names are cached as long as in a cluster that kubeadm has set up.
    cat >Corefile <<EOF
.:53 {
    kubernetes cluster.local in-addr.arpa {
        kubeconfig $KUBECONFIG test
        ttl 30
    }
    cache 30
}
EOF
}

# A pod's sandbox needs an image with a program that sleeps.
write_pause_image() {
    mkdir pause
    cp "$(command -v busybox)" pause/
    tar -C pause -cf pause/layer.tar busybox
    cat >pause/config.json <<EOF
{"architecture": "amd64", "os": "linux",
 "config": {"Entrypoint": ["/busybox", "sleep", "inf"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <pause/layer.tar | cut -c 1-64)"]}}
EOF
    echo '[{"Config": "config.json", "RepoTags": ["pause:test"], "Layers": ["layer.tar"]}]' >pause/manifest.json
    tar -C pause -cf pause.tar manifest.json config.json layer.tar
}

# create_volumes COUNT: each can be claimed only once.
create_volumes() {
    local number
    for number in $(seq "$1"); do
        mkdir -p "$STATE/volumes/$number"
        cat <<EOF
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  capacity: {storage: 20Gi}
  accessModes: [ReadWriteOnce]
  local: {path: $STATE/volumes/$number}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
EOF
    done | kubectl create -f - >/dev/null
}

# start_kubernetes IMAGE_ARCHIVE...
start_kubernetes() {
    local archive
    mkdir "$STATE"
    pushd "$STATE" >/dev/null || exit
    prepare_node
    write_configuration
    write_pause_image
    start_daemon containerd --config containerd.toml
    start_daemon etcd --data-dir etcd --unsafe-no-fsync
    start_daemon kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$NODE \
        --service-cluster-ip-range=10.78.0.0/24 --token-auth-file=tokens.csv --authorization-mode=RBAC \
        --tls-cert-file=cert.pem --tls-private-key-file=key.pem --service-account-issuer=https://kubernetes.default.svc \
        --service-account-key-file=key.pem --service-account-signing-key-file=key.pem \
        --kubelet-preferred-address-types=InternalIP
    await "containerd runs" quietly ctr version
    for archive in pause.tar "$@"; do ctr images import "$archive" >/dev/null; done
    await "the API server is ready" quietly kubectl get --raw /readyz
    # A busy machine must not make the only node count as failed.
    start_daemon kube-controller-manager --kubeconfig=kubeconfig --leader-elect=false --root-ca-file=cert.pem \
        --service-account-private-key-file=key.pem --node-monitor-grace-period=10m
    start_daemon kube-scheduler --kubeconfig=kubeconfig --leader-elect=false
    start_daemon kubelet --config=kubelet.yaml --kubeconfig=kubeconfig --node-ip=$NODE
    start_daemon kube-proxy --kubeconfig=kubeconfig --cluster-cidr=10.77.0.0/24 --masquerade-all \
        --conntrack-max-per-core=0 --oom-score-adj=0
    start_daemon coredns -conf Corefile
    await "the node is ready" quietly kubectl wait --for=condition=Ready node/node
    await "pods can be created" quietly kubectl get serviceaccount default
    popd >/dev/null || exit
}
