#!/usr/bin/env bash
# Prepares an empty data directory, as ZooKeeper's script of that name does.
# zkServer-initialize.sh [--config DIR] [--configfile=FILE] [--myid=N] [--force]
self=${BASH_SOURCE[0]}
while [[ -L $self ]]; do link=$(readlink "$self") && [[ $link == /* ]] && self=$link || self=$(dirname "$self")/$link; done
# shellcheck source=bin/common.bash
. "$(dirname "$self")/common.bash"
# shellcheck source=bin/zkEnv.sh
. "$LOCKSTEP_HOME/bin/zkEnv.sh"

usage() {
    cat <<TEXT
Usage: ${0##*/} [OPTION...]
Creates a server's data directories and its myid file, and makes it forget its previous ensemble.

  --configfile=FILE  the zoo.cfg that names the directories (default $ZOOCFG)
  --myid=N           this server's id in its server.N line
  --force            reset a stopped server: delete its znodes, sessions, snapshots and votes
  -h, --help         show this help
  --version          print the version
TEXT
    exit 0
}

# Sets MYID, FORCE and ZOOCFG.
parse_arguments() {
    MYID='' FORCE=''
    while (($# > 0)); do
        case $1 in
            --configfile=?*) ZOOCFG=${1#*=} ;;
            --myid=?*) MYID=${1#*=} ;;
            --configfile | --myid)
                (($# > 1)) || die 1 "Error: $1 needs a value."
                if [[ $1 == --myid ]]; then MYID=$2; else ZOOCFG=$2; fi
                shift
                ;;
            --force) FORCE=yes ;;
            -h | --help) usage ;;
            --version) print_version ;;
            --configfile= | --myid=) die 1 "Error: ${1%=} needs a value." ;;
            --force=*) die 1 "Error: --force takes no value." ;;
            *) unknown option "${1%%=*}" --configfile --myid --force --help --version ;;
        esac
        shift
    done
    # A number of more than 64 bits wraps around, and so differs from its text.
    [[ -z $MYID ]] || [[ $MYID =~ ^(0|-?[1-9][0-9]*)$ && $MYID != -1 && $((MYID)) == "$MYID" ]] \
        || die 1 "Error: --myid=$MYID is not a server id; give a 64-bit integer other than -1."
}

# An empty server beside quarantined data waits for the ensemble that the data came from, so that data is moved.
move_quarantined_data() {
    local folder kept
    kept=$1/before-reset-$(date +%Y%m%d-%H%M%S)
    for folder in "$1"/damaged-* "$1"/other-history-* "$1"/server-*; do
        [[ -e $folder/lockstep-3 || -e $folder/REPLACES-DAMAGED ]] || continue
        { mkdir -p "$kept" && mv "$folder" "$kept/"; } || die 1 "Error: cannot move $folder to $kept."
        echo "Moved $folder to $kept. Delete it when you no longer need it." >&2
    done
}

# Whether this version-2 has snapshots of Lockstep, whose header says so, and no data of ZooKeeper.
has_only_own_snapshots() {
    local file own=''
    for file in "$1"/snapshot.* "$1"/log.* "$1"/*/log.*; do
        [[ -e $file ]] || continue
        [[ $file == "$1"/snapshot.* && $(head -c 10 "$file" | tail -c 2) == LS ]] || return 1
        own=yes
    done
    [[ -n $own ]]
}

parse_arguments "$@"
# The lines on standard output are ZooKeeper's, because playbooks match on them.
[[ -e $ZOOCFG ]] || echo "Unable to find config file at $ZOOCFG"
[[ -r $ZOOCFG ]] || die 1 "Error: $ZOOCFG cannot be read; give another file with --configfile=FILE."
data=$(cfg_directory dataDir "$ZOOCFG") || exit 1
[[ -n $data ]] || echo "Unable to determine dataDir from $ZOOCFG"
[[ -n $data ]] || die 1 "Error: $ZOOCFG does not set dataDir; add dataDir=/path."
log=$(cfg_directory dataLogDir "$ZOOCFG") || exit 1
for directory in "$data" "${log:-$data}"; do
    for old in "$directory/lockstep-3" "$directory/version-2"; do
        [[ -e $old ]] || continue
        [[ -n $FORCE ]] || echo "ZooKeeper $([[ $directory == "$data" ]] && echo data || echo txnlog) directory already exists at" \
            "$directory (or use --force to force re-initialization)"
        # What ZooKeeper has written is never deleted here: it may be the only copy of what is to be taken over.
        [[ $old != */version-2 ]] || has_only_own_snapshots "$old" \
            || die 1 "Error: data already exists in $old; choose another directory, or move it away."
        [[ -n $FORCE ]] || die 1 "Error: data already exists in $old; choose another directory, or use --force to delete it."
    done
done
if [[ -n $FORCE ]]; then
    ! find_user_of "$data" || die 1 "Error: a server is using $data as process $PID; stop it first."
    echo "Force enabled, data/txnlog directories will be re-initialized"
    rm -rf "$data/version-2" "$data"/lockstep-{[0-9],[1-9][0-9]} "$data/zookeeper-takeover" "${log:-$data}/lockstep-3" \
        || die 1 "Error: cannot delete the old data in $data."
    move_quarantined_data "$data"
fi
# Otherwise the empty server would wait for the ensemble that it remembers.
members=$ZOOCFG.members
if [[ -L $members ]]; then
    members=$(readlink "$members")
    [[ $members == /* ]] || members=$(dirname "$ZOOCFG")/$members
fi
rm -f "$members" || echo "Warning: cannot delete $members; the server may wait for its previous ensemble." >&2
# shellcheck disable=SC2174  # only these are private, not their parents
mkdir -p -m 700 "$data" "${log:-$data}" || die 1 "Error: cannot create the directories that $ZOOCFG names."
touch "$data/initialize" || die 1 "Error: cannot create $data/initialize."
if [[ -n $MYID ]]; then
    echo "$MYID" >"$data/myid" || die 1 "Error: cannot write $data/myid."
    echo "Using myid of $MYID"
else
    echo "No myid provided, be sure to specify it in $data/myid if using non-standalone"
fi
