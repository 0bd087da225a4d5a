# Installs what the stages need besides Debian packages, in target. Each function returns at once if that is there already.
# shellcheck shell=bash

install_actionlint() { require_conda_packages actionlint actionlint=1.7.12; }

install_helm() { require_conda_packages helm kubernetes-helm=4.2.0; }

install_kubernetes() {
    require_conda_packages kubernetes kubernetes-{server,node,client}=1.34.3 kubernetes-helm=4.2.0 coredns=1.8.4 cni-plugins=1.3.0 etcd=3.4.16
}

# ClickHouse as a library (570 MB), and the dependencies that it does not pin itself.
install_chdb() { require_npm_packages chdb chdb@3.4.0 @clickhouse/client-common@1.23.0 node-addon-api@6.1.0 node-gyp-build@4.8.4; }

# DebianScriptsTest needs only the scripts. Installing the package would add 44 others, and a user that the image's tests create.
install_zookeeper-scripts() {
    [[ ! -d target/tools/debian-zookeeper ]] || return 0
    mkdir -p target/tools
    (cd target/tools && rm -f zookeeper_*.deb &&
        { apt-get download -q zookeeper || { apt-get update -q && apt-get download -q zookeeper; }; } &&
        dpkg -x zookeeper_*.deb debian-zookeeper) >>target/ci-apt.log 2>&1 ||
        fail "could not unpack Debian's zookeeper package; see target/ci-apt.log. Try: sudo apt-get update"
}

install_debian-tree() { require_packages mmdebstrap && tools/dist/src/test/scripts/debian-tree.sh >/dev/null; }

install_other-platforms() { .ci/install-other-platforms; }

install_rdma-guest() { rdma/guest/prepare.sh; }

# Otherwise a test would build it within its time limit.
install_last-release() { .ci/build-releases >/dev/null; }

# install_needs NEED...: the Debian packages come first, in one call of apt-get.
install_needs() {
    local need
    local -a packages=() others=()
    for need in $(printf '%s\n' "$@" | sort -u); do
        if declare -F "install_$need" >/dev/null; then
            others+=("$need")
        elif [[ $need != root && $need != cgroup-v1 ]]; then
            packages+=("$need")
        fi
    done
    require_packages "${packages[@]}"
    for need in "${others[@]}"; do
        "install_$need" || fail "could not install $need"
    done
}
