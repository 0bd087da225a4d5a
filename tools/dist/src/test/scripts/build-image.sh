#!/usr/bin/env bash
# build-image.sh DIST [TAG]: builds the Dockerfile of DIST, a built tools/dist, with Podman. Prints the path of the image's
# archive, which is reused until the packages are built again. Needs root, and Debian's packages.
# The base image is a stand-in, so that no registry is needed.
set -euo pipefail
scripts=$(dirname "$(readlink -f "$0")")
dist=$(readlink -f "$1")
base=$(sed -n 's/^FROM //p' "$dist/src/docker/Dockerfile")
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
ENV JAVA_HOME=/opt/java/openjdk PATH=/opt/java/openjdk/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8
RUN useradd --uid 1000 ubuntu
EOF
    build=("${podman[@]}" build --quiet --isolation chroot --network host --format docker --pull-never --layers=false)
    {
        "${build[@]}" -t "$base" -f "$work/Dockerfile" "$("$scripts/debian-tree.sh")"
        "${build[@]}" -t built --build-arg COMMIT=test -f "$dist/src/docker/Dockerfile" "$dist"
        rm -f "$archive.new"
        "${podman[@]}" push --quiet built "docker-archive:$archive.new:$tag"
    } >&2
    mv "$archive.new" "$archive"
fi
echo "$archive"
