# Sourced by zkServer.sh: reads the limits that a container or a systemd unit has, under cgroup v1 and v2.
# shellcheck shell=bash

# cgroup_directories CONTROLLER PROCESS_DIRECTORY: prints the process's cgroup and its visible ancestors, whose limits apply too.
cgroup_directories() {
    local controllers group path='' type='cgroup2 ' root mount
    while IFS=: read -r _ controllers group; do
        if [[ ,$controllers, == *,$1,* ]]; then
            path=$group type="cgroup .*[ ,]$1(,|\$)"
            break
        fi
        [[ -n $controllers ]] || path=$group
    done <"$2/cgroup"
    [[ $path == /* && $path != /..* ]] || return 0
    grep -E " - $type" "$2/mountinfo" | while read -r _ _ _ root mount _; do
        # Spaces and backslashes are escaped in octal.
        printf -v root %b "${root//\\/\\0}"
        printf -v mount %b "${mount//\\/\\0}"
        # A container may have only its own subtree mounted.
        root=${root%/} group=${path%/}
        [[ $group/ == "$root"/* ]] || continue
        group=${group#"$root"}
        while [[ -n $group ]]; do
            echo "$mount$group"
            group=${group%/*}
        done
        echo "$mount"
    done
}

# Prints the least positive number among the lines of its input, if any. "No limit" is a word, -1, or a number of 19 digits.
lowest_limit() {
    local value lowest=''
    while read -r value; do
        [[ $value =~ ^[1-9][0-9]{0,17}$ ]] || continue
        if [[ -z $lowest ]] || ((value < lowest)); then lowest=$value; fi
    done
    echo "$lowest"
}

# memory_limit_bytes PROCESS_DIRECTORY [hard]: prints an empty line if there is no limit. Only a hard limit gets a process killed.
memory_limit_bytes() {
    local directory
    cgroup_directories memory "$1" | while IFS= read -r directory; do
        # In v1, memory.stat also covers ancestors that are not mounted.
        sed -n 's/^hierarchical_memory_limit //; /^[0-9]/p' "$directory"/memory.{max,limit_in_bytes,stat}
        [[ ${2:-} == hard ]] || cat "$directory/memory.high"
    done | lowest_limit
} 2>/dev/null

# memory_and_swap_limit_bytes PROCESS_DIRECTORY: prints how much the process can use before it is killed, or an empty line.
memory_and_swap_limit_bytes() {
    local directory memory swap
    memory=$(memory_limit_bytes "$1" hard)
    if [[ -z $memory ]] || ! grep -q ^/ "$1/../swaps"; then
        echo "$memory"
        return
    fi
    cgroup_directories memory "$1" | while IFS= read -r directory; do
        # v1 limits the sum, and v2 the swap alone.
        sed -n 's/^hierarchical_memsw_limit //p' "$directory/memory.stat"
        if read -r swap <"$directory/memory.swap.max" && [[ $swap != max ]]; then echo $((memory + swap)); fi
    done | lowest_limit
} 2>/dev/null

# cpu_limit_millicores PROCESS_DIRECTORY: prints an empty line if there is no limit.
cpu_limit_millicores() {
    local directory quota period
    cgroup_directories cpu "$1" | while IFS= read -r directory; do
        read -r quota period <"$directory/cpu.max" ||
            { read -r quota <"$directory/cpu.cfs_quota_us" && read -r period <"$directory/cpu.cfs_period_us"; } || continue
        [[ $quota != [1-9]* ]] || echo $((quota * 1000 / period))
    done | lowest_limit
} 2>/dev/null
