# Sourced by zkServer.sh: chooses the server's JVM flags for speed and memory.
# shellcheck shell=bash

readonly OTHER_COLLECTOR='\+Use(Serial|Parallel|Shenandoah|Z)GC|-UseG1GC|(\+Never|-Always)ActAsServerClassMachine'
# Such a file may contain any flag.
readonly FLAG_FILE='-XX:(VMOptionsFile|Flags)=|[[:space:]]@'
# In the order in which the JVM reads them.
readonly USERS_FLAGS=" ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $SERVER_JVMFLAGS ${JVMFLAGS:-} ${_JAVA_OPTIONS:-} "

# user_sets REGEX
user_sets() { [[ $USERS_FLAGS =~ $1 ]]; }

# Sets TUNING, the flags for speed and memory. docs/production.md says what they gain. LockstepProcess has a copy.
find_tuning() {
    # G1 never moves what takes half of a region. In smaller ones large znodes would leave no room in one piece for a large answer.
    TUNING=(-XX:+IgnoreUnrecognizedVMOptions -XX:G1HeapRegionSize=4m)
    # Also with one CPU, where the serial collector's pauses would look like failures. Unlike UseG1GC, this yields to a user's choice.
    # JDK 26 deprecates it, and later ones always default to G1.
    if ((JAVA_MAJOR < 26)); then
        TUNING+=(-XX:+AlwaysActAsServerClassMachine)
    elif ((JAVA_MAJOR == 26)) && ! user_sets "$OTHER_COLLECTOR|$FLAG_FILE"; then
        TUNING+=(-XX:+UseG1GC)
    fi
    # The heap starts small and grows with the load. Unlike -Xms, this suits any -Xmx.
    [[ "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" == *InitialRAM* ]] || TUNING+=(-XX:InitialRAMPercentage=0)
    # A member that is still compiling delays everybody's writes. Less inlining halves the optimizing compiler's work.
    if grep -Eqs '^[[:space:]]*(server\.|dynamicConfigFile)' "$CFG"; then
        TUNING+=(-XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -XX:MaxInlineLevel=7)
    fi
    # By default, an idle JVM wakes up 24 times a second to update jstat's counters and to look for unused monitors.
    TUNING+=(-XX:+UnlockDiagnosticVMOptions -XX:AsyncDeflationInterval=1000)
    ((JAVA_MAJOR >= 25)) || TUNING+=(-XX:PerfDataSamplingInterval=1000)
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
    if ((JAVA_MAJOR >= 25)); then
        # The flags for an AOT cache and those for class data sharing exclude each other.
        ! user_sets "-Xshare|-XX:(Shared|DumpLoadedClassList|\\+RecordDynamic)|$FLAG_FILE" || return 1
        if flags_allow_cache && find_archive cache; then return; fi
    fi
    find_archive server || :
}
