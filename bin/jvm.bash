# Sourced by zkServer.sh and the tests' ScriptTuning: chooses the server's JVM flags for speed and memory.
# shellcheck shell=bash

# Below this CPU limit, the optimizing compiler uses up the quota, and the whole server is throttled.
readonly OPTIMIZER_MILLICORES=500
# What a server needs beside its heap and the collector's tables.
readonly NATIVE_MIB=128
readonly INITIAL_HEAP_MIB=96

readonly OTHER_COLLECTOR='\+Use(Serial|Parallel|Shenandoah|Z)GC|-UseG1GC|(\+Never|-Always)ActAsServerClassMachine'
# The launcher also takes -mx.
readonly MAX_HEAP='-X?mx|-XX:MaxHeapSize='
readonly LEAST_HEAP='-Xms|-XX:InitialHeapSize=|-XX:MinHeapSize='
readonly INITIAL_HEAP='-Xm[sn]|(Initial|Min|SoftMax)HeapSize|InitialRAM|NewSize'
# Such a file may contain any flag.
readonly FLAG_FILE='-XX:(VMOptionsFile|Flags)=|[[:space:]]@'
# In the order in which the JVM reads them.
readonly USERS_FLAGS=" ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $SERVER_JVMFLAGS ${JVMFLAGS:-} ${_JAVA_OPTIONS:-} "

# user_sets REGEX
user_sets() { [[ $USERS_FLAGS =~ $1 ]]; }

# find_tuning ZOO_CFG: sets TUNING, the flags for speed and memory. docs/internals/runtime.md says what they gain.
find_tuning() {
    # G1 never moves what takes half of a region. In smaller ones large znodes would leave no room in one piece for a large answer.
    TUNING=(-XX:+IgnoreUnrecognizedVMOptions -XX:G1HeapRegionSize=4m)
    # It can overwrite the heap (CVE-2026-114938).
    TUNING+=(-XX:-UseBASE64Intrinsics)
    # Also with one CPU, where the serial collector's pauses would look like failures. Unlike UseG1GC, this yields to a user's choice.
    # JDK 26 deprecates it, and later ones always default to G1.
    if ((JAVA_MAJOR < 26)); then
        TUNING+=(-XX:+AlwaysActAsServerClassMachine)
    elif ((JAVA_MAJOR == 26)) && ! user_sets "$OTHER_COLLECTOR|$FLAG_FILE"; then
        TUNING+=(-XX:+UseG1GC)
    fi
    # The heap starts small and grows with the load. Unlike -Xms, this suits any -Xmx.
    [[ "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" == *InitialRAM* ]] || TUNING+=(-XX:InitialRAMPercentage=0)
    # Below this size G1 leaves the young generation only one or two regions, and collects every few seconds.
    if (($(users_size "$MAX_HEAP") >= 2 * INITIAL_HEAP_MIB)) && ! user_sets "$INITIAL_HEAP|$FLAG_FILE"; then
        TUNING+=("-Xms${INITIAL_HEAP_MIB}m")
    fi
    # Otherwise loading the server's own classes starts a marking cycle.
    user_sets MetaspaceSize || TUNING+=(-XX:MetaspaceSize=64m)
    # A member that is still compiling delays everybody's writes. Less inlining halves the optimizing compiler's work.
    if grep -Eqs '^[[:space:]]*(server\.|dynamicConfigFile)' "$1"; then
        TUNING+=(-XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -XX:MaxInlineLevel=7)
        # Eight times the defaults spread that work thinly under a light load. Higher ones keep a saturated server slow for minutes.
        user_sets 'Tier4|CompileThreshold|TieredCompilation|CompilationMode' ||
            TUNING+=(-XX:Tier4InvocationThreshold=40000 -XX:Tier4MinInvocationThreshold=4800
                -XX:Tier4CompileThreshold=120000 -XX:Tier4BackEdgeThreshold=320000)
    fi
    # By default, an idle JVM wakes up four times a second to look for unused monitors.
    TUNING+=(-XX:+UnlockDiagnosticVMOptions -XX:AsyncDeflationInterval=1000)
}

# users_size REGEX: prints the size in MiB that the last such flag gives, or 0 if it is missing or not decimal.
users_size() {
    local unit=1 quote=$'["\']?' # the JVM removes quotes from its own variables
    local pattern="^0*([0-9]+)([kKmMgGtT]?)$quote\$"
    if ! { user_sets ".*[[:space:]]$quote($1)([^[:space:]]*)" && [[ ${BASH_REMATCH[2]} =~ $pattern ]]; }; then
        echo 0
        return
    fi
    case ${BASH_REMATCH[2]} in
        [kK]) unit=$((1 << 10)) ;;
        [mM]) unit=$((1 << 20)) ;;
        [gG]) unit=$((1 << 30)) ;;
        [tT]) unit=$((1 << 40)) ;;
    esac
    echo $((BASH_REMATCH[1] * unit >> 20))
}

# heap_fits HEAP_MIB LIMIT_MIB
heap_fits() { (($1 <= $2 / 2 || $1 + $1 / 16 + NATIVE_MIB <= $2)); }

# keep_heap_small LIMIT_MIB: makes the JVM collect garbage rather than grow the heap, so that only live data can reach the limit.
# -Xmx stays: the server's budgets follow it, so a lower one would refuse watches and ephemerals that fit.
keep_heap_small() {
    local initial young=-XX:MaxNewSize=
    initial=$(users_size "$LEAST_HEAP")
    if ((initial == 0)) || ! heap_fits "$initial" "$1"; then
        LIMIT_FLAGS+=("-Xms$(($1 / 4))m")
        # G1 would shrink the young generation for mixed collections, and then grow the heap because they are so frequent.
        young=-Xmn
    fi
    ! user_sets "$OTHER_COLLECTOR" || return 0
    user_sets '-Xmn|NewSize|NewRatio' || LIMIT_FLAGS+=("$young$((4 * ($1 / 32)))m") # whole regions
    user_sets GCTimeRatio || LIMIT_FLAGS+=(-XX:GCTimeRatio=1)
    # G1 counts garbage as used here, so any minimum would grow the heap a little in every cycle.
    user_sets 'HeapFreeRatio|-Xm(in|ax)f' || LIMIT_FLAGS+=(-XX:MinHeapFreeRatio=0 -XX:MaxHeapFreeRatio=30)
}

# find_limit_flags MILLICORES MEMORY_BYTES: sets LIMIT_FLAGS, which follow the user's flags. An empty argument means no limit.
# The properties are for ResourceLimits, which reports the choice.
find_limit_flags() {
    local millicores=$1 mebibytes=${2:+$(($2 >> 20))} IFS=,
    LIMIT_FLAGS=()
    if ! user_sets "$FLAG_FILE"; then
        if [[ -n $millicores ]] && ((millicores < OPTIMIZER_MILLICORES)); then
            user_sets 'TieredStopAtLevel|TieredCompilation|CompilationMode' || LIMIT_FLAGS+=(-XX:TieredStopAtLevel=1)
        fi
        if [[ -n $mebibytes ]] && ! heap_fits "$(users_size "$MAX_HEAP")" "$mebibytes"; then
            keep_heap_small "$mebibytes"
        fi
    fi
    ((${#LIMIT_FLAGS[@]} == 0)) || LIMIT_FLAGS+=("-Dlockstep.limits.flags=${LIMIT_FLAGS[*]}")
    [[ -z $millicores ]] || LIMIT_FLAGS+=("-Dlockstep.limits.millicores=$millicores")
    [[ -z $mebibytes ]] || LIMIT_FLAGS+=("-Dlockstep.limits.mebibytes=$mebibytes")
}

# False if the JVM would reject the AOT cache. It would then map no archive at all, not even its own.
flags_allow_cache() {
    # The modules must be those of the training run. Agents, JMX and Flight Recorder each add one.
    local modules='-javaagent:|-agent(lib|path):|-Xrun|-Dcom\.sun\.management|FlightRecord|--add-(modules|opens|exports|reads)'
    # Without G1, the JVM exits if the cache's objects do not fit into the initial heap.
    ((${#JMX_FLAGS[@]} == 0)) && ! user_sets "$modules|$OTHER_COLLECTOR"
}

# Sets ARCHIVE_FLAGS for the best archive that works with the user's flags. False if any archive could stop the JVM.
choose_archive() {
    ! user_sets '-X(share:on|X:(ArchiveClasses|AOT|\+AutoCreateShared))' || return 1
    # The flags for an AOT cache and those for class data sharing exclude each other.
    ! user_sets "-Xshare|-XX:(Shared|DumpLoadedClassList|\\+RecordDynamic)|$FLAG_FILE" || return 1
    if flags_allow_cache && find_archive cache; then return; fi
    find_archive server || :
}

# find_trial_flags FLAG...: sets TRIAL_FLAGS, with which a second JVM fails where the server's would, but takes none of a running
# server's ports, files or memory. They include those of the JVM's own variables. Sets TRIAL_LOGS to the files to delete afterwards.
find_trial_flags() {
    local most
    TRIAL_FLAGS=(-XX:TieredStopAtLevel=1) TRIAL_LOGS=()
    add_trial_text "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}"
    add_trial_flags "$@"
    add_trial_text "${_JAVA_OPTIONS:-}"
    TRIAL_FLAGS+=(-XX:-AlwaysPreTouch -XX:-UseLargePages)
    # An initial size above the maximum stays, for the JVM to refuse.
    most=$(users_size "$MAX_HEAP")
    ((most > 0 && $(users_size "$LEAST_HEAP") > most)) || TRIAL_FLAGS+=(-Xms16m)
}

# Splits $1 at blanks outside quotes, as the JVM does.
add_trial_text() {
    local flag
    [[ $1 == *[![:space:]]* ]] || return 0
    while IFS= read -r flag; do add_trial_flags "$flag"; done <<<"$(xargs printf '%s\n' <<<"$1")"
}

# A flag that names a missing file stays, for the JVM to refuse.
add_trial_flags() {
    local flag file log='^(-Xloggc:|-Xlog:[^:]*:(file=)?)"?([^:"]+)"?(.*)$'
    for flag; do
        case $flag in
            @* | -XX:VMOptionsFile=*)
                file=${flag#-XX:VMOptionsFile=} && file=${file#@}
                [[ ! -r $file ]] || { add_trial_text "$(sed 's/^#.*//; s/[[:space:]]#.*//' "$file")"; continue; }
                ;;
            -javaagent:* | -agentpath:*) file=${flag#*:} && [[ -r ${file%%=*} ]] && continue ;;
            -agentlib:jdwp* | -Xrunjdwp* | -XX:StartFlightRecording* | -Dcom.sun.management.config.file=*) continue ;;
            -Dcom.sun.management.jmxremote.host=*) continue ;;
            -Dcom.sun.management.jmxremote*.port=[0-9]*)
                TRIAL_FLAGS+=(-Dcom.sun.management.jmxremote.host=127.0.0.1)
                flag=${flag%%=*}=0
                ;;
            -Xlog*)
                # The JVM would rotate the server's log. Another name in its directory shows whether that is writable.
                if [[ $flag =~ $log && ${BASH_REMATCH[3]} != std??? && ${BASH_REMATCH[3]} != /dev/* ]] \
                    && [[ -d $(dirname "${BASH_REMATCH[3]}") ]]; then
                    file=$(dirname "${BASH_REMATCH[3]}")/.trial.$$.${#TRIAL_LOGS[@]}
                    flag=${BASH_REMATCH[1]}$file${BASH_REMATCH[4]}
                    TRIAL_LOGS+=("$file")
                fi
                ;;
        esac
        TRIAL_FLAGS+=("$flag")
    done
}
