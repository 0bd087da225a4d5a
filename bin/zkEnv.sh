#!/usr/bin/env bash
# Sourced, never run: finds the installation, the configuration and the JVM, and builds what is not built. Scripts of others
# source it as they do ZooKeeper's, and start the server by: java $ZOOMAIN $ZOOCFG
# Environment (as in ZooKeeper): ZOOCFGDIR, ZOOCFG, ZOO_LOG_DIR, JAVA_HOME, JVMFLAGS, SERVER_JVMFLAGS, CLIENT_JVMFLAGS,
# ZK_SERVER_HEAP, ZK_CLIENT_HEAP (MB); and LOCKSTEP_SERVER_JAR, to run another build. zookeeper-env.sh and java.env in the
# configuration directory are sourced when they exist.
# Sets, besides: ZOOCFG (the whole path), ZOOMAIN, CLASSPATH, JAVA, LC_ALL. The other scripts here have taken a --config DIR
# off their command line and put it into ZOOCFGDIR.

# A JVM takes the encoding of file names from the locale, and systemd and containers set none. Prefers a locale that sorts and
# formats like C. zookeeper-env.sh may choose another.
utf8_locale() {
    local installed name
    installed=$(locale -a 2>/dev/null | LC_ALL=C grep -aiE '\.utf-?8$') || :
    for name in C.UTF-8 C.utf8 en_US.UTF-8 en_US.utf8; do
        [[ $'\n'$installed$'\n' != *$'\n'$name$'\n'* ]] || installed=$name
    done
    name=${installed%%$'\n'*}
    echo "${name:-C.UTF-8}"
}
LC_ALL=$(utf8_locale)
export LC_ALL

LOCKSTEP_HOME=${LOCKSTEP_HOME:-$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)}
if [[ -z ${ZOOCFGDIR:-} ]]; then
    if [[ ! -d $LOCKSTEP_HOME/conf && -d $LOCKSTEP_HOME/etc/zookeeper ]]; then
        ZOOCFGDIR=$LOCKSTEP_HOME/etc/zookeeper
    else
        ZOOCFGDIR=$LOCKSTEP_HOME/conf
    fi
fi
if [[ -f $ZOOCFGDIR/zookeeper-env.sh ]]; then
    # shellcheck disable=SC1091
    . "$ZOOCFGDIR/zookeeper-env.sh"
fi
if [[ -f $ZOOCFGDIR/java.env ]]; then
    # shellcheck disable=SC1091
    . "$ZOOCFGDIR/java.env"
fi
ZOO_LOG_DIR=${ZOO_LOG_DIR:-$LOCKSTEP_HOME/logs}

# The image's entry point writes the configuration there if the configuration directory is read-only.
if [[ -z ${ZOOCFG:-} && ! -e $ZOOCFGDIR/zoo.cfg && -n ${ZOO_DATA_DIR:-} && -f $ZOO_DATA_DIR/zoo.generated.cfg ]]; then
    ZOOCFG=$ZOO_DATA_DIR/zoo.generated.cfg
fi
[[ ${ZOOCFG:-} == /* ]] || ZOOCFG=$ZOOCFGDIR/${ZOOCFG:-zoo.cfg}

if [[ -f $LOCKSTEP_HOME/lib/lockstep-server.jar ]]; then
    # Installed from a package: all jars lie together, the command line's own ones below them.
    SERVER_LIB=$LOCKSTEP_HOME/lib
    CLI_JAR=$SERVER_LIB/cli/lockstep-cli.jar
    CLI_CLASSPATH="$SERVER_LIB/cli/*:$SERVER_LIB/*"
else
    SERVER_LIB=$LOCKSTEP_HOME/server/target
    CLI_JAR=$LOCKSTEP_HOME/cli/target/lockstep-cli.jar
    CLI_CLASSPATH="$LOCKSTEP_HOME/cli/target/lib/*"
fi
SERVER_JAR=${LOCKSTEP_SERVER_JAR:-$SERVER_LIB/lockstep-server.jar}
SERVER_CLASSPATH=$SERVER_JAR
if [[ -z ${LOCKSTEP_SERVER_JAR:-} && $SERVER_LIB == */lib ]]; then
    SERVER_CLASSPATH+=":$SERVER_LIB/*"
fi
JAVA=${JAVA_HOME:+$JAVA_HOME/bin/}java

# The name that pgrep and jps are asked for where ZooKeeper ran. ZooKeeper's jar has a class of that name too: ours comes first.
# shellcheck disable=SC2034
ZOOMAIN=org.apache.zookeeper.server.quorum.QuorumPeerMain
# What the caller has put on the class path: this file may have been sourced before.
USERS_CLASSPATH=${CLASSPATH:-}
USERS_CLASSPATH=${USERS_CLASSPATH#"$SERVER_CLASSPATH"}
USERS_CLASSPATH=${USERS_CLASSPATH#:}
export CLASSPATH=$SERVER_CLASSPATH${USERS_CLASSPATH:+:$USERS_CLASSPATH}

# Prints one line for the operator and ends the script.
die() {
    local code=$1
    shift
    echo "$*" >&2
    exit "$code"
}

# unknown KIND WORD CANDIDATE...: ends the script over a mistyped command or option, and suggests the closest candidate.
unknown() {
    local kind=$1 word=$2 closest
    shift 2
    closest=$(printf '%s\n' "$@" | WORD=$word LC_ALL=C awk '
        function min(a, b) { return a < b ? a : b }
        # Edit distance, where swapping two neighbours is one edit.
        function distance(a, b,    d, i, j) {
            for (i = 0; i <= length(a); i++) for (j = 0; j <= length(b); j++) {
                if (i == 0 || j == 0) { d[i, j] = i + j; continue }
                d[i, j] = min(min(d[i - 1, j], d[i, j - 1]) + 1, d[i - 1, j - 1] + (substr(a, i, 1) != substr(b, j, 1)))
                if (i > 1 && j > 1 && substr(a, i - 1, 2) == (substr(b, j, 1) substr(b, j - 1, 1)))
                    d[i, j] = min(d[i, j], d[i - 2, j - 2] + 1)
            }
            return d[length(a), length(b)]
        }
        BEGIN { word = tolower(ENVIRON["WORD"]); best = min(3, length(word) / 2) }
        { edits = distance(word, $0); if (edits < best) { best = edits; closest = $0 } }
        END { print closest }')
    die 1 "Error: unknown $kind $word.${closest:+ Did you mean $closest?} See ${0##*/} --help."
}

# Sets JAVA. Exit code 1 as ZooKeeper's scripts have it when there is no JVM.
find_java() {
    if [[ -n ${JAVA_HOME:-} ]]; then
        JAVA=$JAVA_HOME/bin/java
        [[ -x $JAVA ]] || die 1 "Error: JAVA_HOME=$JAVA_HOME has no executable bin/java; point it at a JDK 17 or later."
    elif JAVA=$(command -v java); then
        :
    else
        die 1 "Error: JAVA_HOME is not set and java could not be found in PATH; install a JDK 17 or later."
    fi
    java_major
    ((JAVA_MAJOR >= 17)) || die 1 "Error: $JAVA is Java $JAVA_MAJOR; Lockstep needs 17 or later."
}

# Sets JAVA_VERSION and JAVA_MAJOR, from the release file beside the JVM where there is one: starting a JVM only to ask costs a
# tenth of a second.
java_major() {
    local home
    home=$(readlink -f "$JAVA" 2>/dev/null || echo "$JAVA")
    home=${home%/bin/java}
    if [[ -r $home/release ]]; then
        JAVA_VERSION=$(sed -n 's/^JAVA_VERSION="\([^"]*\)".*/\1/p' "$home/release")
    else
        JAVA_VERSION=$("$JAVA" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p' | head -n 1)
    fi
    JAVA_MAJOR=${JAVA_VERSION#1.}
    JAVA_MAJOR=${JAVA_MAJOR%%[!0-9]*}
    JAVA_MAJOR=${JAVA_MAJOR:-0}
}

# Sets OPENS: what LMDB's Java binding and Netty need of the JDK. The server jar's manifest carries the same for java -jar.
find_opens() {
    OPENS=(--add-opens java.base/java.nio=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED
        --enable-native-access=ALL-UNNAMED)
    if ((JAVA_MAJOR >= 23)); then
        OPENS+=(--sun-misc-unsafe-memory-access=allow)
    fi
}

# Sets NATIVE_DIR, where 'zkServer.sh prepare' unpacks a package's native libraries. Its name changes with the jars that contain
# them, so that an upgrade never loads old ones. False in a clone, and for another build's jars.
find_native_dir() {
    local sum
    [[ $SERVER_LIB == */lib && -z ${LOCKSTEP_SERVER_JAR:-}${LOCKSTEP_CLI_CLASSPATH:-} ]] || return 1
    sum=$(cat "$SERVER_LIB"/{jffi-,native-,netty-*-linux-,rdma-}*.jar 2>/dev/null | cksum)
    NATIVE_DIR=$SERVER_LIB/native/$MACHTYPE-${sum%% *}
}

# Lets the JVM find those libraries. Unlike -Djava.library.path, this keeps the JVM's own directories.
use_native_dir() {
    find_native_dir && [[ -x $NATIVE_DIR/liblockstep-lmdb.so ]] || return 0
    export LD_LIBRARY_PATH=$NATIVE_DIR${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
}

# build NAME MAVEN_ARGUMENT...: builds a part of the source tree that is not built yet.
build() {
    local name=$1 out stamp
    shift
    command -v mvn >/dev/null || die 1 "Error: $name is not built and mvn is not in PATH; install Maven, or build elsewhere."
    echo "Building $name for the first time (mvn package) ..." >&2
    # The date that the server shows is that of the source.
    stamp=$(TZ=UTC0 git -C "$LOCKSTEP_HOME" log -1 --date=format-local:%Y-%m-%dT%H:%M:%SZ --format=%cd 2>/dev/null)
    if ! out=$(cd "$LOCKSTEP_HOME" \
        && mvn -q -B -DskipTests ${stamp:+"-Dproject.build.outputTimestamp=$stamp"} package "$@" 2>&1); then
        echo "$out" >&2
        die 1 "Error: building $name failed; see above."
    fi
}

# find_user_of DIR: sets PID to the server that uses this data directory, whoever has started it; false without one.
find_user_of() {
    [[ -r $1/lockstep.lock ]] && read -r PID <"$1/lockstep.lock" && [[ $PID =~ ^[0-9]+$ && -r /proc/$PID/cmdline ]] || return 1
    # After a reboot that number may be somebody else's.
    grep -q lockstep "/proc/$PID/cmdline"
}

# Builds the server if it is missing, and sets JAVA and OPENS. The command line is built with it: building that later would
# replace the jars under a running server.
require_server() {
    [[ -f $SERVER_JAR ]] || build "the server" -pl server,cli -am
    find_java
    find_opens
}

# Builds the command line if it is missing, and sets JAVA.
require_cli() {
    [[ -f $CLI_JAR || $SERVER_LIB == */lib ]] || build "the command line" -pl server,cli -am
    find_java
}

# Prints the version and ends the script.
print_version() {
    require_server
    exec "$JAVA" -cp "$SERVER_CLASSPATH" org.lockstep.server.admin.Version
}

# ask_tls HOST PORT WORD: prints the answer to a four-letter word of a server that takes TLS there. CLIENT_JVMFLAGS says whom to
# trust, as for zkCli.sh. Needs require_cli.
ask_tls() {
    # shellcheck disable=SC2206
    local -a users=(${CLIENT_JVMFLAGS:-} ${JVMFLAGS:-})
    "$JAVA" -Xmx64m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "-Dlogback.configurationFile=$LOCKSTEP_HOME/conf/logback-cli.xml" \
        "${users[@]}" -cp "$CLI_CLASSPATH" org.apache.zookeeper.client.FourLetterWordMain "$1" "$2" "$3" true 2>/dev/null
}

# cfg_value KEY FILE: prints the value of a key in zoo.cfg as the server reads it; empty when absent. Fails with a message if the
# server would reject the file's encoding, or if a data directory is ambiguous.
cfg_value() {
    [[ -r $2 && ! -d $2 ]] || return 0
    cfg_plain "$1" "$2" || cfg_query value "$2" "$1"
}

# cfg_servers FILE: prints the server.N=... lines of zoo.cfg or of a dynamic configuration file as the server reads them.
cfg_servers() {
    [[ -r $1 && ! -d $1 ]] || return 0
    cfg_plain server. "$1" || cfg_query servers "$1"
}

# cfg_directory KEY FILE: like cfg_value, but makes a relative path absolute as the server does.
cfg_directory() {
    local directory
    directory=$(cfg_value "$1" "$2") || return 1
    [[ -z $directory || $directory == /* ]] || directory=$LOCKSTEP_HOME/${directory#./}
    printf '%s\n' "$directory"
}

# read_myid DATA_DIR: prints the server id in myid; nothing if there is no valid one.
read_myid() {
    local id number='^[[:space:]]*(-?)([0-9]{1,19})[[:space:]]*$'
    [[ -f $1/myid && -r $1/myid ]] || return 0
    id=$(LC_ALL=C tr '\0' '?' <"$1/myid")
    [[ $id =~ $number ]] || id=$(cfg_query myid "$1/myid") || return 1
    [[ ! $id =~ $number ]] || echo "${BASH_REMATCH[1]}$((10#${BASH_REMATCH[2]}))"
}

# cfg_plain KEY FILE: the common case, without a JVM. A KEY that ends in a dot selects all lines with that prefix. Prints nothing
# and fails unless the answer is certain: the file is in an ASCII-based encoding, and the lines asked for have the exact key and
# a value in printable ASCII without quotes, escapes or comments.
cfg_plain() {
    LC_ALL=C tr '\0' '\1' <"$2" | LC_ALL=C awk -v want="$1" '
        BEGIN { prefix = want ~ /\.$/ }
        { sub(/\r$/, ""); sub(/^[ \t]+/, ""); sub(/[ \t]+$/, "") }
        /[\001-\010\013-\037]/ { unsure = 1 }
        $0 == "" || /^[#!]/ { next }
        {
            key = value = $0
            sub(/[=: \t].*/, "", key)
            sub(/^[^=: \t]*[ \t]*[=:]?[ \t]*/, "", value)
            if (key ~ /[^!-~]|\\/ || /\\$/) unsure = 1
            start = prefix ? substr(key, 1, length(want)) : key
            if (tolower(start) != tolower(want)) next
            if (start != want || value ~ /[^ -~]|[\\"\047#]|^;| ;/) unsure = 1
            if (prefix && (key in found)) unsure = 1
            found[key] = value
            if (prefix) lines = lines key "=" value "\n"
        }
        END {
            if (unsure) exit 1
            if (prefix) printf "%s", lines; else print found[want]
        }'
}

# Runs the server's own reader (ConfigQuery) for everything that cfg_plain leaves open.
cfg_query() (
    require_server
    exec "$JAVA" -Xmx32m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "-Dlockstep.home=$LOCKSTEP_HOME" -cp "$SERVER_CLASSPATH" \
        org.lockstep.server.config.ConfigQuery "$@"
)
