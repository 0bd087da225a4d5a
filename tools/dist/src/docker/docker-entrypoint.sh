#!/usr/bin/env bash
# Writes zoo.cfg and myid from the variables that ZooKeeper's official image knows, unless they are there already, and runs the
# command, if there is one. Wrappers also source this file. docs/getting-started/install.md lists the variables.
set -e

CONF=${ZOO_CONF_DIR:-/conf}
# The image sets it to /conf. Another value is the user's own directory.
[[ ${ZOOCFGDIR:-/conf} != /conf ]] || export ZOOCFGDIR=$CONF
DATA=${ZOO_DATA_DIR:-/data}
DATA_LOG=${ZOO_DATA_LOG_DIR:-/datalog}
LOGS=${ZOO_LOG_DIR:-/logs}

digest() {
    # shellcheck disable=SC2059
    printf "$(printf '%s' "$1" | sha1sum | cut -c 1-40 | sed 's/../\\x&/g')" | base64
}

# Whether one of the servers that are listed has the name of this one.
is_listed() {
    local server
    for server in ${ZOO_SERVERS:-}; do
        [[ ${server%%=*} != "${ZOO_SELF%%=*}" ]] || return 0
    done
    return 1
}

# The client ports of the servers that are listed.
clients() {
    local server place ports=
    for server in $ZOO_SERVERS; do
        place=${server#*=}
        [[ $server == *';'* ]] || server+=';2181'
        ports+=,${place%%:*}:${server##*[;:]}
    done
    echo "${ports#,}"
}

# Until this server belongs to the ensemble that the others are.
join() {
    local port=2181 host=${ZOO_SELF#*=}
    [[ $ZOO_SELF != *';'* ]] || port=${ZOO_SELF##*[;:]}
    # A voter that cannot start, or that nobody finds by its name, would only be one more that is missing.
    until (: <>"/dev/tcp/${host%%:*}/$port") 2>/dev/null; do
        kill -0 $$ 2>/dev/null || return
        sleep 0.5
    done
    until zkMembers.sh list --to "$1" 2>/dev/null | grep -q "^${ZOO_SELF%%=*}="; do
        zkMembers.sh add "$ZOO_SELF" --to "$1" --password-file "$ZOO_SUPER_PASSWORD_FILE" || sleep 5
    done
}

# Prints the words of ZOO_SERVERS and ZOO_CFG_EXTRA. As in the official image, either may hold any setting.
listed_settings() {
    local -a words
    read -r -d '' -a words <<<"${ZOO_SERVERS:-} ${ZOO_CFG_EXTRA:-}" || :
    ((${#words[@]} == 0)) || printf '%s\n' "${words[@]}"
}

# Whether one of those settings starts with this regular expression.
lists() {
    grep -Eiq "^($1)" <<<"$(listed_settings)"
}

# An existing myid counts, not the variable.
my_id() {
    tr -d '[:space:]' 2>/dev/null <"$DATA/myid" || echo "${ZOO_MY_ID:-1}"
}

print_config() {
    local standalone=${ZOO_STANDALONE_ENABLED:-true}
    cat <<CONFIG
dataDir=$DATA
dataLogDir=$DATA_LOG
tickTime=${ZOO_TICK_TIME:-2000}
initLimit=${ZOO_INIT_LIMIT:-5}
syncLimit=${ZOO_SYNC_LIMIT:-2}
autopurge.snapRetainCount=${ZOO_AUTOPURGE_SNAPRETAINCOUNT:-3}
autopurge.purgeInterval=${ZOO_AUTOPURGE_PURGEINTERVAL:-0}
maxClientCnxns=${ZOO_MAX_CLIENT_CNXNS:-60}
standaloneEnabled=$standalone
admin.enableServer=${ZOO_ADMINSERVER_ENABLED:-true}
CONFIG
    if ! lists 'server\.|dynamicConfigFile='; then
        if [[ $standalone == [Ff][Aa][Ll][Ss][Ee] ]] || lists standaloneEnabled=false; then
            echo "server.${ZOO_MY_ID:-1}=localhost:2888:3888"
        fi
        echo clientPort=2181
    fi
    if [[ -n ${ZOO_4LW_COMMANDS_WHITELIST:-} ]]; then
        echo "4lw.commands.whitelist=$ZOO_4LW_COMMANDS_WHITELIST"
    fi
    if [[ -r ${ZOO_SUPER_PASSWORD_FILE:-} ]]; then
        echo "DigestAuthenticationProvider.superDigest=super:$(digest "super:$(head -n 1 "$ZOO_SUPER_PASSWORD_FILE")")"
        echo reconfigEnabled=true
    fi
    if lists 'clientPort=|secureClientPort='; then
        listed_settings
    else
        # Server lines may lack the client port, as in files of ZooKeeper 3.4.
        listed_settings | sed '/^server\.[^;]*$/s/$/;2181/'
    fi
}

# Whether root runs the command as the user zookeeper. As in the official image, any other command stays root: it may be a
# wrapper that installs packages or reads secrets. That image lacks Lockstep's own tools, which write the server's files.
# Release 0.4.0 also dropped root for a path to these scripts, so data that belongs to that user stays with it.
drops_root() {
    ((EUID == 0)) && [[ ${1##*/} =~ ^(zkServer\.sh|lockstep|zk(Backup|Export|Import|Migrate|Restore)\.sh)$ ]] || return 1
    [[ $1 != */* || -n $(find "$DATA/lockstep.lock" -user zookeeper 2>/dev/null) ]]
}

# Replaces this process, so that the command gets the container's signals. BusyBox's setpriv cannot change the user, but its su
# does not fork.
exec_as_zookeeper() {
    export HOME=~zookeeper
    if setpriv --help 2>&1 | grep -q -e --reuid; then
        exec setpriv --reuid zookeeper --regid zookeeper --init-groups "$@"
    fi
    exec su -m -s /bin/sh -c 'exec "$@"' zookeeper -- sh "$@"
}

# The official image's default for ZOO_SERVERS, for when ZOO_CFG_EXTRA lists only the other servers.
if [[ -z ${ZOO_SERVERS:-}${ZOO_SELF:-} && $(my_id) == 1 ]] && lists 'server\.' && ! lists 'server\.1='; then
    ZOO_SERVERS='server.1=localhost:2888:3888'
fi
if [[ -n ${ZOO_SELF:-} ]] && ! is_listed; then
    if [[ -r ${ZOO_SUPER_PASSWORD_FILE:-} ]]; then
        join "$(clients)" &
    else
        echo "${ZOO_SELF%%=*} is not in ZOO_SERVERS and cannot join by itself, because ZOO_SUPER_PASSWORD_FILE is unset or unreadable. Add it with: zkMembers.sh add" >&2
    fi
    ZOO_SERVERS+=" $ZOO_SELF"
fi

# The server and 'zkServer.sh doctor' report a directory that is missing or not writable. Other commands may not need it.
mkdir -p "$CONF" "$DATA" "$DATA_LOG" "$LOGS" 2>/dev/null || :
if [[ ! -e $CONF/zoo.cfg ]]; then
    config=$CONF/zoo.cfg
    # zkEnv.sh looks there too. The file outlives the container, so every start writes it again.
    [[ -w $CONF ]] || config=$DATA/zoo.generated.cfg
    if [[ ! -w ${config%/*} ]]; then
        echo "Error: uid $EUID can write zoo.cfg neither to $CONF nor to $DATA. Mount a volume at $DATA and make that user its owner (in Kubernetes, set fsGroup)." >&2
        exit 3
    fi
    [[ $config == "$CONF/zoo.cfg" ]] || rm -f "$config"
    # It may hold the super user's digest and the passwords of key stores.
    (umask 077 && print_config >"$config")
    # The command may edit the file. Some volumes do not let root change the owner.
    if ((EUID == 0)) && ! chown zookeeper:zookeeper "$config" 2>/dev/null && drops_root "${1:-}"; then
        if grep -Eiq '^[^=]*(superDigest|password|secret)[^=]*=' "$config"; then
            rm -f "$config"
            echo "Error: zoo.cfg has a secret, but the volume at ${config%/*} does not let root give the file to the user zookeeper. Run the container as a user that can write there (--user, or runAsUser in Kubernetes)." >&2
            exit 3
        fi
        chmod 644 "$config" 2>/dev/null || :
    fi
fi
[[ -e $DATA/myid || ! -w $DATA ]] || echo "${ZOO_MY_ID:-1}" >"$DATA/myid"

if drops_root "${1:-}"; then
    # Earlier images gave the user another uid.
    for directory in "$DATA" "$DATA_LOG" "$LOGS"; do
        [[ ! -w $directory ]] || find "$directory/" ! -user zookeeper -exec chown -h zookeeper {} +
    done
    exec_as_zookeeper "$@"
fi
exec "$@"
