#!/usr/bin/env bash
# build-image.sh DIST [TAG]: builds the Dockerfile of DIST, a built tools/dist, with Podman. Prints the path of the image's
# archive, which is reused until the packages are built again. Needs root, and Debian's packages.
# The base image is a stand-in, so that no registry is needed. It gets this machine's JDK of the version that the Dockerfile names.
set -euo pipefail
scripts=$(dirname "$(readlink -f "$0")")
# shellcheck source=/dev/null
. "$scripts/../../../../../.ci/common.sh"
dist=$(readlink -f "$1")
base=$(sed -n 's/^FROM //p' "$dist/src/docker/Dockerfile")
java_version=${base//[!0-9]/}
tag=${2:-lockstep:$(sed -n 's/^appVersion: //p' "$dist/src/helm/lockstep/Chart.yaml")}
archive=$dist/target/image-${tag//[:\/]/-}.tar

exec 9>"$archive.lock"
flock 9
if [[ ! -e $archive || -n $(find "$dist/src/docker" "$dist"/target/*.tar.gz -newer "$archive") ]]; then
    work=$(mktemp -d)
    trap 'umount -q "$work/storage/overlay" || :; rm -rf --one-file-system "$work"' EXIT
    podman=(podman --root "$work/storage" --runroot "$work/run" --tmpdir "$work/tmp" --storage-driver overlay
        --cgroup-manager cgroupfs --events-backend none)
    # Like the real base image, the stand-in has a user with uid 1000.
    cat >"$work/Dockerfile" <<EOF
FROM scratch
COPY . /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8
RUN useradd --uid 1000 ubuntu
EOF
    mkdir "$work/jre"
    # The Debian system already has Java 17.
    if ((java_version != 17)); then
        jdk=$(jdk_home "$java_version") || fail "the image needs JDK $java_version. Run: .ci/stage --install platform-install"
        tar -c --dereference --ignore-failed-read --exclude={src.zip,ct.sym,'classes_*.jsa'} -C "$jdk" bin/java conf lib release |
            tar -x -C "$work/jre"
        cat >>"$work/Dockerfile" <<'EOF'
RUN mkdir /opt/java && cp -a /mnt /opt/java/openjdk && chmod 755 /opt/java/openjdk
ENV JAVA_HOME=/opt/java/openjdk PATH=/opt/java/openjdk/bin:$PATH
EOF
    fi
    build=("${podman[@]}" build --quiet --isolation chroot --network host --format docker --pull-never --layers=false)
    {
        "${build[@]}" -t "$base" --volume "$work/jre:/mnt:ro" -f "$work/Dockerfile" "$("$scripts/debian-tree.sh")"
        "${build[@]}" -t built --build-arg COMMIT=test -f "$dist/src/docker/Dockerfile" "$dist"
        rm -f "$archive.new"
        "${podman[@]}" push --quiet built "docker-archive:$archive.new:$tag"
    } >&2
    mv "$archive.new" "$archive"
fi
echo "$archive"
