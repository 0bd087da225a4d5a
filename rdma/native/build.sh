#!/bin/sh
# Builds the RDMA bridge, unless it is up to date. Maven and the Makefile call this.
#
#   build.sh JAVA_HOME optional|required [DIRECTORY]
#
# If the bridge cannot be built, it says why. That is an error only with "required". CC and CFLAGS are passed on.
set -eu
cd "$(dirname "$0")"

java_home=$1
need=$2
directory=${3:-build/linux-$(uname -m)}
library=$directory/liblockstep-rdma.so
compiler=${CC:-gcc}

give_up() {
    rm -f "$library"
    if [ "$need" = required ]; then
        echo "[ERROR] The RDMA bridge cannot be built: $1" >&2
        exit 1
    fi
    echo "[WARNING] Building without the RDMA bridge, so servers of this build can use only TCP: $1"
    exit 0
}

compile() {
    # shellcheck disable=SC2086 # both variables may hold several words
    $compiler ${CFLAGS:--O2 -g} -std=gnu11 -D_GNU_SOURCE -I"$java_home/include" -I"$java_home/include/linux" "$@"
}

case $need in
    optional | required) ;;
    *)
        echo "[ERROR] rdma.bridge must be optional or required, not $need" >&2
        exit 2
        ;;
esac
if [ -f "$library" ] && [ -z "$(find bridge.c build.sh -newer "$library")" ]; then
    exit 0
fi
[ "$(uname -s)" = Linux ] || give_up "RDMA needs Linux."
command -v "${compiler%% *}" >/dev/null || give_up "$compiler is not installed."
[ -f "$java_home/include/jni.h" ] || give_up "$java_home has no include/jni.h. Build with a full JDK."
printf '#include <%s>\n' infiniband/verbs.h rdma/rdma_cma.h | compile -E -x c - >/dev/null 2>&1 ||
    give_up "the RDMA headers are missing. Install librdmacm-dev and libibverbs-dev, or rdma-core-devel."
mkdir -p "$directory"
# The debug information must not depend on where the sources and the JDK are, or two builds of a release would differ.
compile -fdebug-prefix-map="$PWD"=. -fdebug-prefix-map="$java_home"=jdk \
    -fPIC -shared -Wl,-z,defs -o "$library" bridge.c -lrdmacm -libverbs -ldl ||
    give_up "$compiler failed; see its messages above."
