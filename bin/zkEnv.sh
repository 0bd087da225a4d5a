#!/usr/bin/env bash
# Sourced, never run: finds the installation, the configuration and the JVM, and builds what is not built. Scripts of others
# source it as they do ZooKeeper's, and start the server by: java $ZOOMAIN $ZOOCFG
# Environment (as in ZooKeeper): ZOOCFGDIR, ZOOCFG, ZOO_LOG_DIR, JAVA_HOME, JVMFLAGS, SERVER_JVMFLAGS, CLIENT_JVMFLAGS,
# ZK_SERVER_HEAP, ZK_CLIENT_HEAP (MB, or omit); and LOCKSTEP_SERVER_JAR, to run another build. zookeeper-env.sh and java.env in the
# configuration directory are sourced when they exist.
# Sets ZOOBINDIR, ZOOKEEPER_PREFIX, ZOOCFG (the whole path), ZOOMAIN and JAVA. Exports CLASSPATH, LC_ALL, and SERVER_JVMFLAGS and
# CLIENT_JVMFLAGS with the heap size in front. Takes a leading --config DIR off the caller's arguments.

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

# Prints the absolute path of $1, without symbolic links. The file and its directories need not exist.
real_path() {
    local path=$1 link directory
    [[ $path == /* ]] || path=$PWD/$path
    while [[ -L $path && -e $path ]]; do
        link=$(readlink "$path")
        if [[ $link == /* ]]; then path=$link; else path=${path%/*}/$link; fi
    done
    if [[ -d $path ]] && (cd -P "$path" 2>/dev/null && pwd); then return; fi
    directory=${path%/*}
    directory=$(real_path "${directory:-/}")
    case ${path##*/} in
        '' | .) echo "$directory" ;;
        ..) dirname "$directory" ;;
        *) echo "${directory%/}/${path##*/}" ;;
    esac
}

LOCKSTEP_HOME=${LOCKSTEP_HOME:-$(dirname "$(dirname "$(real_path "${BASH_SOURCE[0]}")")")}
ZOOBINDIR=${ZOOBINDIR:-$LOCKSTEP_HOME/bin}
# shellcheck disable=SC2034
ZOOKEEPER_PREFIX=$ZOOBINDIR/..
if (($# > 1)) && [[ $1 == --config ]]; then
    ZOOCFGDIR=$2
    shift 2
elif [[ -z ${ZOOCFGDIR:-} ]]; then
    ZOOCFGDIR=$LOCKSTEP_HOME/conf
    [[ -d $ZOOCFGDIR || ! -d $LOCKSTEP_HOME/etc/zookeeper ]] || ZOOCFGDIR=$LOCKSTEP_HOME/etc/zookeeper
fi

# Users' files are written for ZooKeeper's scripts, which tolerate unset variables and failing commands. They are not sourced in
# a function, where 'declare' would make their variables local.
CALLERS_OPTIONS=:$SHELLOPTS:
set +eu +o pipefail
# shellcheck disable=SC1091
[[ ! -f $ZOOCFGDIR/zookeeper-env.sh ]] || . "$ZOOCFGDIR/zookeeper-env.sh"
# The image's entry point writes the configuration there if the configuration directory is read-only.
if [[ -z ${ZOOCFG:-} && ! -e $ZOOCFGDIR/zoo.cfg && -n ${ZOO_DATA_DIR:-} && -f $ZOO_DATA_DIR/zoo.generated.cfg ]]; then
    ZOOCFG=$ZOO_DATA_DIR/zoo.generated.cfg
fi
[[ ${ZOOCFG:-} == /* || ${ZOOCFG:-} == "$ZOOCFGDIR"/* ]] || ZOOCFG=$ZOOCFGDIR/${ZOOCFG:-zoo.cfg}
# shellcheck disable=SC1091
[[ ! -f $ZOOCFGDIR/java.env ]] || . "$ZOOCFGDIR/java.env"
set +eu +o pipefail
[[ $CALLERS_OPTIONS != *:errexit:* ]] || set -e
[[ $CALLERS_OPTIONS != *:nounset:* ]] || set -u
[[ $CALLERS_OPTIONS != *:pipefail:* ]] || set -o pipefail

# Earlier releases took a bare name in java.env as a file in the configuration directory.
[[ ${ZOOCFG:-} == */* ]] || ZOOCFG=$ZOOCFGDIR/${ZOOCFG:-zoo.cfg}
ZOO_LOG_DIR=${ZOO_LOG_DIR:-$LOCKSTEP_HOME/logs}
ZK_SERVER_HEAP=${ZK_SERVER_HEAP:-1000}
ZK_CLIENT_HEAP=${ZK_CLIENT_HEAP:-256}
export SERVER_JVMFLAGS=${SERVER_JVMFLAGS:-} CLIENT_JVMFLAGS=${CLIENT_JVMFLAGS:-}
[[ $ZK_SERVER_HEAP == omit ]] || SERVER_JVMFLAGS="-Xmx${ZK_SERVER_HEAP}m $SERVER_JVMFLAGS"
[[ $ZK_CLIENT_HEAP == omit ]] || CLIENT_JVMFLAGS="-Xmx${ZK_CLIENT_HEAP}m $CLIENT_JVMFLAGS"

if [[ -f $LOCKSTEP_HOME/lib/lockstep-server.jar ]]; then
    # Installed from a package: all jars lie together, the command line's own ones below them.
    SERVER_LIB=$LOCKSTEP_HOME/lib
    CLI_JAR=$SERVER_LIB/cli/lockstep-cli.jar
    CLI_CLASSPATH="$SERVER_LIB/cli/*:$SERVER_LIB/*"
else
    SERVER_LIB=$LOCKSTEP_HOME/server/main/target
    CLI_JAR=$LOCKSTEP_HOME/tools/cli/target/lockstep-cli.jar
    CLI_CLASSPATH="$LOCKSTEP_HOME/tools/cli/target/lib/*"
fi
SERVER_JAR=${LOCKSTEP_SERVER_JAR:-$SERVER_LIB/lockstep-server.jar}
SERVER_CLASSPATH=$SERVER_JAR
if [[ -z ${LOCKSTEP_SERVER_JAR:-} && $SERVER_LIB == */lib ]]; then
    SERVER_CLASSPATH+=":$SERVER_LIB/*"
fi
JAVA=${JAVA_HOME:-}/bin/java
[[ -n ${JAVA_HOME:-} && -x $JAVA ]] || JAVA=java

# The name that pgrep and jps are asked for where ZooKeeper ran. ZooKeeper's jar has a class of that name too: ours comes first.
# shellcheck disable=SC2034
ZOOMAIN=org.apache.zookeeper.server.quorum.QuorumPeerMain
# Stand-ins for ZooKeeper's other main classes. They come last, so that they shadow nothing of the user's.
ZOOKEEPER_MAINS=${CLI_JAR%/*}/mains
# The configuration directory, where Logback finds logback.xml, then the user's entries. This file may have been sourced before.
USERS_CLASSPATH=${CLASSPATH:-}
USERS_CLASSPATH=${USERS_CLASSPATH//":$ZOOKEEPER_MAINS"/}
USERS_CLASSPATH=${USERS_CLASSPATH#"$SERVER_CLASSPATH:$ZOOCFGDIR"}
USERS_CLASSPATH=${USERS_CLASSPATH#:}
USERS_CLASSPATH=$ZOOCFGDIR${USERS_CLASSPATH:+:$USERS_CLASSPATH}
export CLASSPATH=$SERVER_CLASSPATH:$USERS_CLASSPATH:$ZOOKEEPER_MAINS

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

# Sets JAVA to a whole path, and checks its version.
find_java() {
    JAVA=$(command -v "$JAVA") || die 1 "Error: JAVA_HOME is not set and java could not be found in PATH." \
        "Install a JDK 25 or later${JAVA_HOME:+: $JAVA_HOME has no bin/java}."
    java_major
    ((JAVA_MAJOR >= 25)) || die 1 "Error: $JAVA is Java $JAVA_MAJOR; Lockstep needs 25 or later. Install that, and set JAVA_HOME to it."
}

# Sets JAVA_VERSION and JAVA_MAJOR, from the release file beside the JVM where there is one: starting a JVM only to ask costs a
# tenth of a second.
java_major() {
    local home
    home=$(real_path "$JAVA")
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
        --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
}

# Sets NATIVE_DIR, where 'zkServer.sh prepare' unpacks a package's native libraries. Its name changes with the jars that contain
# them, so that an upgrade never loads old ones. False in a clone, and for another build's jars.
find_native_dir() {
    local sum
    [[ $SERVER_LIB == */lib && -z ${LOCKSTEP_SERVER_JAR:-}${LOCKSTEP_CLI_CLASSPATH:-} ]] || return 1
    sum=$(cat "$SERVER_LIB"/{jffi-,native-,netty-*-linux-,rdma-}*.jar 2>/dev/null | { cksum 2>/dev/null || md5sum; })
    NATIVE_DIR=$SERVER_LIB/native/$MACHTYPE-${sum%% *}
}

# Lets the JVM find those libraries. Unlike -Djava.library.path, this keeps the JVM's own directories.
use_native_dir() {
    find_native_dir && [[ -x $NATIVE_DIR/liblockstep-lmdb.so ]] || return 0
    export LD_LIBRARY_PATH=$NATIVE_DIR${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
}

# find_archive server|tools|cache: sets ARCHIVE to the file with those classes, already parsed and verified, and ARCHIVE_FLAGS. False if
# 'zkServer.sh prepare' has not written it for this JVM and these jars. The JVM has further checks, and starts without it if one fails.
find_archive() {
    local jar
    name_archive "$1"
    # At a random address, the JVM would copy and rewrite most pages of this archive and of its own.
    ARCHIVE_FLAGS=(-XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0)
    [[ -z ${LOCKSTEP_SERVER_JAR:-} && -r $ARCHIVE && $ARCHIVE != *:* ]] || return 1
    for jar in "$SERVER_LIB"/{,lib/}*.jar "$CLI_JAR"; do
        [[ ! $jar -nt $ARCHIVE ]] || return 1
    done
    [[ -r $ARCHIVE.sum && $(<"$ARCHIVE.sum") == "$(archive_checksums)" ]] || return 1
    if [[ $ARCHIVE == *.aot ]]; then
        ARCHIVE_FLAGS+=("-XX:AOTCache=$ARCHIVE")
    else
        ARCHIVE_FLAGS+=("-XX:SharedArchiveFile=$ARCHIVE" -Xshare:auto)
    fi
    ARCHIVE_FLAGS+=('-Xlog:cds*=off,class+path=off' '-Xlog:aot*=off')
}

# name_archive server|tools|cache: sets ARCHIVE. The cache is the server's AOT cache, which adds profiles for the JIT.
name_archive() {
    ARCHIVE=$SERVER_LIB/lockstep-$1-$JAVA_VERSION.jsa
    [[ $1 != cache ]] || ARCHIVE=$SERVER_LIB/lockstep-server-$JAVA_VERSION.aot
}

# Prints the checksum of ARCHIVE, because the JVM can crash on a damaged one. Adds those of the files it was made
# from: before 25.0.4, that JVM overlooks changed jars (JDK-8377932), and would run the old classes after an upgrade.
archive_checksums() {
    local program=cksum
    command -v cksum >/dev/null || program=md5sum
    "$program" <"$ARCHIVE"
    "$program" "$(real_path "$JAVA")" "$SERVER_LIB"/{,lib/}*.jar "$CLI_JAR" || :
} 2>/dev/null

# lock_sources -s|-x: takes a shared or exclusive lock on descriptor 9, where the system and the file system have such locks.
lock_sources() {
    local code=0
    flock -n "$1" 9 2>/dev/null || code=$? # has a fallback
    ((code == 1)) || return 0
    echo "Waiting for another build in $LOCKSTEP_HOME to finish ..." >&2
    flock "$1" 9 # has a fallback
    # shellcheck disable=SC2034
    WAITED_FOR_BUILD=true
}

# build_if_missing JAR NAME: builds the server and the command line, unless JAR exists. Two builds in one tree break each other,
# and a jar appears before the libraries that it needs, so this first waits for a build that another script has started.
build_if_missing() {
    [[ -z ${LOCKSTEP_BUILDING:-} ]] || return 0 # the build itself runs 'zkServer.sh prepare'
    {
        lock_sources -s
        [[ -f $1 ]] || lock_sources -x
        [[ -f $1 ]] || build "$2"
    } 9<"$LOCKSTEP_HOME"
}

build() {
    local name=$1 out stamp
    command -v mvn >/dev/null || die 1 "Error: $name is not built and mvn is not in PATH; install Maven, or build elsewhere."
    echo "Building $name for the first time (mvn package) ..." >&2
    # The date that the server shows is that of the source.
    stamp=$(TZ=UTC0 git -C "$LOCKSTEP_HOME" log -1 --date=format-local:%Y-%m-%dT%H:%M:%SZ --format=%cd 2>/dev/null)
    if ! out=$(cd "$LOCKSTEP_HOME" \
        && LOCKSTEP_BUILDING=true mvn -q -B -DskipTests ${stamp:+"-Dproject.build.outputTimestamp=$stamp"} package -pl tools/cli -am 2>&1); then
        echo "$out" >&2
        die 1 "Error: building $name failed; see above."
    fi
}

# Prints the command line of process $1, with a space after each word. Fails if there is no such process, or if it is hidden.
command_line() {
    local line
    if [[ -e /proc/self/cmdline ]]; then
        LC_ALL=C tr '\0' ' ' <"/proc/$1/cmdline"
    else
        line=$(ps -ww -o command= -p "$1") && echo "$line "
    fi
} 2>/dev/null

# find_user_of DIR: sets PID to the server that uses this data directory, whoever has started it; false without one.
find_user_of() {
    [[ -r $1/lockstep.lock ]] && read -r PID <"$1/lockstep.lock" && [[ $PID =~ ^[0-9]+$ ]] || return 1
    # After a reboot that number may be somebody else's.
    [[ $(command_line "$PID") == *lockstep* ]] && ! is_copy_from "$PID" "$1"
}

# is_copy_from PID DIR: whether the lock file in DIR names that process only because it was copied from its data directory.
is_copy_from() {
    local holder descriptor code=1
    [[ -r $2/lockstep.lock ]] && read -r holder <"$2/lockstep.lock" && [[ $holder == "$1" ]] || return 1
    # shellcheck disable=SC2012
    for descriptor in $(QUOTING_STYLE=literal ls -l "/proc/$1/fd" 2>/dev/null | sed -n 's,.* \([0-9][0-9]*\) -> .*/lockstep\.lock$,\1,p'); do
        [[ -e /proc/$1/fd/$descriptor && ! /proc/$1/fd/$descriptor -ef $2/lockstep.lock ]] || return 1
        code=0
    done
    return $code
}

# Builds the server if it is missing, and sets JAVA and OPENS. The command line is built with it: building that later would
# replace the jars under a running server.
require_server() {
    [[ -f $SERVER_JAR && ! -f $LOCKSTEP_HOME/pom.xml ]] || build_if_missing "$SERVER_JAR" "the server"
    find_java
    find_opens
}

# Builds the command line if it is missing, and sets JAVA and TOOLS_CLASSPATH. LOCKSTEP_CLI_CLASSPATH names other classes for it.
require_cli() {
    [[ -n ${LOCKSTEP_CLI_CLASSPATH:-} || $SERVER_LIB == */lib ]] || build_if_missing "$CLI_JAR" "the command line"
    TOOLS_CLASSPATH=${LOCKSTEP_CLI_CLASSPATH:-$CLI_JAR:$SERVER_LIB/lockstep-server.jar:$CLI_CLASSPATH}
    find_java
}

# Prints the version and ends the script.
print_version() {
    require_server
    exec "$JAVA" -cp "$SERVER_CLASSPATH" org.lockstep.server.admin.Version
}

# system_properties FLAGS: sets PROPERTIES to the -D flags among them. A heap size, an agent or a JMX port is meant for other JVMs.
system_properties() {
    local flag flags
    PROPERTIES=()
    read -rd '' -a flags <<<"$1" || :
    for flag in "${flags[@]}"; do
        [[ $flag != -D* || $flag == -Dcom.sun.management.* ]] || PROPERTIES+=("$flag")
    done
}

# warn_about_unknown_flags FLAGS: names those that the JVM does not know. The scripts tell it to ignore them, because flags
# from an old ZooKeeper installation must not stop a server. The last flag of each check ends the JVM before it has started.
warn_about_unknown_flags() (
    read -rd '' -a flags <<<"$1 ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" || :
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    checked=()
    for flag in "${flags[@]}"; do
        case $flag in
            -XX:+IgnoreUnrecognizedVMOptions) return ;;
            -Xlog*) ;; # the JVM opens a log as soon as it reads the flag
            -D* | -Xm[nsx]*) ;; # known to every JVM, and so common that most starts need no check
            --*=* | -X* | -[a-z]*[0-9=:]* | --X*) checked+=("$flag") ;; # not those whose value is the next word
        esac
    done
    check() { "$JAVA" -XX:+UnlockDiagnosticVMOptions -XX:+UnlockExperimentalVMOptions "$@" -XX:+EndOfCheck 2>&1; }
    [[ ${#checked[@]} -gt 0 && $(check "${checked[@]}") != *EndOfCheck* ]] || return 0
    for flag in "${checked[@]}"; do
        answer=$(check "$flag")
        if [[ $answer == *Unrecognized* && $answer != *EndOfCheck* ]]; then
            echo "Warning: Java $JAVA_MAJOR does not know the flag $flag, so it is ignored." >&2
        fi
    done
)

# run_java [FLAG...] CLASS ARGUMENT...: runs a short-lived class of the tools. An agent meant for the server would fail on its port.
run_java() (
    require_cli
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    find_archive tools || :
    # Callers read the standard output, where the JVM would print its own warnings.
    exec "$JAVA" "${ARCHIVE_FLAGS[@]}" -Xlog:disable '-Xlog:all=warning,cds*=off:stderr' -Xmx64m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
        -XX:-UsePerfData "-Dlockstep.home=$LOCKSTEP_HOME" -cp "$TOOLS_CLASSPATH${USERS_CLASSPATH:+:$USERS_CLASSPATH}" "$@"
)

# cfg_value KEY FILE: prints the value of a key in zoo.cfg as the server reads it; empty when absent. Fails with a message if the
# server would reject the file's encoding, or if a data directory is ambiguous.
cfg_value() {
    [[ ! -r $2 || -d $2 ]] || run_java org.lockstep.server.config.ConfigQuery value "$2" "$1"
}

# cfg_directory KEY FILE: like cfg_value, but makes a relative path absolute as the server does.
cfg_directory() {
    [[ ! -r $2 || -d $2 ]] || run_java org.lockstep.server.config.ConfigQuery directory "$2" "$1"
}
