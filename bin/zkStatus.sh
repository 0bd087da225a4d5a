#!/usr/bin/env bash
# All servers of an ensemble, as each sees itself, and whether one may be restarted now. Works for ZooKeeper's servers as well.
set -u
export LC_ALL=C

readonly ANSWER_SECONDS=3

usage() {
    cat >&2 <<'TEXT'
Usage: zkStatus.sh [--config DIR] [-o json] [zoo.cfg | HOST:PORT[,HOST:PORT...]]
Asks every server that the configuration lists; or those given, and all that one of them lists (if its 4lw.commands.whitelist has conf).
Exit code: 0 every server serves, 1 not every one does, 2 nobody does, 3 it cannot be asked
TEXT
    exit 3
}

LOCKSTEP_HOME=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
FORMAT=table TARGET=''
while (($# > 0)); do
    case $1 in
        --config | -o)
            (($# > 1)) || usage
            if [[ $1 == -o ]]; then FORMAT=$2; else ZOOCFGDIR=$2; fi
            shift
            ;;
        -*) usage ;;
        *)
            [[ -z $TARGET ]] || usage
            TARGET=$1
            ;;
    esac
    shift
done
[[ $FORMAT == table || $FORMAT == json ]] || usage
# shellcheck source=bin/zkEnv.sh
. "$LOCKSTEP_HOME/bin/zkEnv.sh"

IDS=() ADDRESSES=() VOTERS=0 MIN_VIEW=0 TLS_PORT=''

# ask HOST:PORT WORD: prints the answer to a four-letter word; nothing when none comes in time.
ask() {
    local host=${1%:*}
    if [[ ${1##*:} == "$TLS_PORT" ]]; then
        ask_tls "${host//[][]/}" "$TLS_PORT" "$2"
        return
    fi
    # shellcheck disable=SC2016
    timeout "$ANSWER_SECONDS" bash -c 'exec 3<>"/dev/tcp/$0/$1" && printf %s "$2" >&3 && cat <&3' \
        "${host//[][]/}" "${1##*:}" "$2" 2>/dev/null
}

# Adds the servers of the server.N lines on its input. Clients find them by what follows the semicolon, else at port $1.
add_servers() {
    local id value client host port
    while read -r id value; do
        client='' port=$1
        [[ $value != *';'* ]] || client=${value#*;}
        client=${client%%;*}
        [[ $value =~ ^(\[[^]]*\]|[^:]*): ]] || continue
        host=${BASH_REMATCH[1]}
        [[ -z $client ]] || port=${client##*:}
        case ${client%:*} in
            "$client" | 0.0.0.0 | '[::]' | '[0:0:0:0:0:0:0:0]') ;;
            *) host=${client%:*} ;;
        esac
        IDS+=("$id")
        ADDRESSES+=("$host:$port")
        [[ ${value%%;*} == *:observer ]] || ((VOTERS += 1))
    done < <(sed -nE 's/^[[:space:]]*server\.([0-9]+)[[:space:]]*=[[:space:]]*([^[:space:]]+).*/\1 \2/p')
}

read_config() {
    local file=$1 dynamic host port key=clientPortAddress
    [[ -r $file ]] || die 3 "Error: $file cannot be read; name a zoo.cfg, or HOST:PORT"
    dynamic=$(cfg_value dynamicConfigFile "$file")
    port=$(cfg_value clientPort "$file")
    if [[ -z $port ]]; then
        TLS_PORT=$(cfg_value secureClientPort "$file")
        port=$TLS_PORT key=secureClientPortAddress
    fi
    MIN_VIEW=$(cfg_value minView "$file")
    add_servers "$port" < <(cat "$file" "${dynamic:-/dev/null}")
    if ((${#IDS[@]} == 0)); then
        host=$(cfg_value "$key" "$file")
        IDS=(-) ADDRESSES=("${host:-127.0.0.1}:$port") VOTERS=1
    fi
}

# Prints an address that stands for more than one server, if there is one.
shared_address() {
    printf '%s\n' "${ADDRESSES[@]}" | sort | uniq -d | head -n 1
}

# Takes the list that one of the given servers has, else those that are given.
read_addresses() {
    local address given conf
    IFS=, read -r -a given <<<"$1"
    for address in "${given[@]}"; do
        conf=$(ask "$address" conf)
        MIN_VIEW=$(sed -n 's/^minView=//p' <<<"$conf")
        add_servers "${address##*:}" <<<"$conf"
        ((${#IDS[@]} == 0)) || break
    done
    # Servers of one machine cannot be told apart by a list without client ports.
    if ((${#IDS[@]} > 0)) && [[ -z $(shared_address) || ${#given[@]} -ne $VOTERS || ${#IDS[@]} -ne $VOTERS ]]; then
        return
    fi
    IDS=() ADDRESSES=("${given[@]}") VOTERS=${#given[@]}
    for address in "${given[@]}"; do IDS+=(-); done
}

# field NAME ANSWER: what follows "NAME: " in the answer to srvr.
field() {
    sed -n "s/^$1: //p" <<<"$2"
}

# Asks all at once, so that those that are gone cost their time together. Sets MODES and ANSWERS, and counts PLACED and SERVING.
ask_all() {
    local dir i
    dir=$(mktemp -d) || die 3 "Error: no temporary directory can be made"
    for i in "${!ADDRESSES[@]}"; do ask "${ADDRESSES[i]}" srvr >"$dir/$i" & done
    wait
    MODES=() ANSWERS=() PLACED=0 SERVING=0 UNSETTLED=''
    for i in "${!ADDRESSES[@]}"; do
        ANSWERS[i]=$(<"$dir/$i")
        MODES[i]=$(field Mode "${ANSWERS[i]}")
        case ${MODES[i]} in
            leader | follower | standalone) ((PLACED += 1, SERVING += 1)) ;;
            observer) ((SERVING += 1)) ;;
            '') [[ -n ${ANSWERS[i]} ]] && MODES[i]='not serving' || MODES[i]=down ;;
        esac
        [[ ${ANSWERS[i]} != *suspected* && ${ANSWERS[i]} != *'catching up'* ]] || UNSETTLED=yes
    done
    rm -r "$dir"
}

# True when the others go on writing without any one server.
may_restart_one() {
    local needed=$((VOTERS / 2 + 1))
    ((${MIN_VIEW:-0} <= needed)) || needed=$MIN_VIEW
    [[ -z $UNSETTLED ]] && ((PLACED - 1 >= needed))
}

print_table() {
    local i row='%-3s %-24s %-12s %-12s %8s %8s %-14s %s\n'
    # shellcheck disable=SC2059
    printf "$row" id address mode zxid clients waiting 'latency ms' view
    for i in "${!ADDRESSES[@]}"; do
        # shellcheck disable=SC2059
        printf "$row" "${IDS[i]}" "${ADDRESSES[i]}" "${MODES[i]}" "$(field Zxid "${ANSWERS[i]}")" "$(field Connections "${ANSWERS[i]}")" \
            "$(field Outstanding "${ANSWERS[i]}")" "$(field 'Latency min\/avg\/max' "${ANSWERS[i]}")" "$(field View "${ANSWERS[i]}")"
    done | sed 's/ *$//'
    if [[ ${ANSWERS[*]} == *'Disk: nearly full'* ]]; then
        echo 'A disk is nearly full: what adds to the data is refused. Make room, or delete znodes.'
    fi
    if ((VOTERS == 1)); then
        return
    elif may_restart_one; then
        echo "$PLACED of $VOTERS voters are in their place: one server may be restarted."
    else
        echo "$PLACED of $VOTERS voters are in their place: restart none that serves, or writes may stop."
    fi
}

# json NAME VALUE...: pairs; a number stays one, nothing is null.
json() {
    local comma=''
    while (($# > 0)); do
        if [[ -z $2 ]]; then
            printf '%s"%s": null' "$comma" "$1"
        elif [[ $2 =~ ^(-?[0-9]+(\.[0-9]+)?|true|false)$ ]]; then
            printf '%s"%s": %s' "$comma" "$1" "$2"
        else
            printf '%s"%s": "%s"' "$comma" "$1" "$2"
        fi
        comma=', '
        shift 2
    done
}

print_json() {
    local i comma='' latency restart=false
    ! may_restart_one || restart=true
    echo '{"servers": ['
    for i in "${!ADDRESSES[@]}"; do
        latency=$(field 'Latency min\/avg\/max' "${ANSWERS[i]}")
        latency=${latency#*/}
        printf '%s  {%s}' "$comma" "$(json id "${IDS[i]#-}" address "${ADDRESSES[i]}" mode "${MODES[i]}" \
            zxid "$(field Zxid "${ANSWERS[i]}")" connections "$(field Connections "${ANSWERS[i]}")" \
            outstanding "$(field Outstanding "${ANSWERS[i]}")" latency_avg "${latency%/*}" latency_max "${latency#*/}" \
            znodes "$(field 'Node count' "${ANSWERS[i]}")" view "$(field View "${ANSWERS[i]}")")"
        comma=$',\n'
    done
    printf '\n], %s}\n' "$(json voters "$VOTERS" in_place "$PLACED" one_may_be_restarted "$restart")"
}

if [[ $TARGET == *:* && ! -e $TARGET ]]; then
    read_addresses "$TARGET"
elif [[ -n $TARGET && $TARGET != */* && ! -e $TARGET ]]; then
    read_config "$ZOOCFGDIR/$TARGET"
else
    read_config "${TARGET:-$ZOOCFG}"
fi
for address in "${ADDRESSES[@]}"; do
    [[ $address =~ :[0-9]+$ ]] || die 3 "Error: $address has no port to ask at; give clientPort in the configuration, or HOST:PORT"
    [[ ${address##*:} != "$TLS_PORT" ]] || require_cli
done
twice=$(shared_address)
[[ -z $twice ]] || die 3 "Error: several servers seem to be at $twice; end each server.N line with ;PORT"
ask_all
"print_$FORMAT"
if ((PLACED == 0)); then
    exit 2
fi
((SERVING == ${#ADDRESSES[@]}))
