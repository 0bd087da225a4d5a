#!/usr/bin/env bash
# Checks the model of the ensemble with spin: sound in each configuration, searched to the end; and each planted error is found.
# check.sh [NAME...]: only these configurations, planted errors or goals. Needs spin and gcc. Exit code 1 when anything is not as
# it must be. With CHANGED_SINCE=COMMIT, it checks only the rows and models that differ from that commit, comments aside.
set -uo pipefail

MODELS=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
readonly MODELS
readonly MEGABYTES=${MODEL_MEGABYTES:-4000}
# These passes of -O2 double the compile time of a verifier and do not make it faster.
readonly FAST="-O2 -fno-tree-pre -fno-gcse -fno-tree-vrp -fno-code-hoisting -fno-schedule-insns2 -fno-thread-jumps -fno-tree-vectorize"
# Partial-order reduction and state compression slow a full search down, and save next to nothing in these models.
readonly FULL_SEARCH=(-DNOREDUCE -DNOCOMP)

# What is searched to the end. VIEWS, MEMBERS and so on are explained in the models; -DMODEL names one other than lockstep.pml.
readonly SOUND=(
    "steady   -DSLOTS=2 -DINDEXES=2 -DBALLOTS=1 -DCRASHES=1"
    "rivals   -DSLOTS=1 -DINDEXES=2 -DBALLOTS=2 -DCRASHES=2 -DAT_ONCE"
    "pair     -DSLOTS=2 -DINDEXES=2 -DBALLOTS=2 -DCRASHES=2 -DAT_ONCE -DMEMBERS=3"
    "first    -DSLOTS=1 -DINDEXES=1 -DBALLOTS=2 -DCRASHES=2 -DAT_ONCE -DFIRST_ROUND=2 -DLATE_COORDINATOR=1"
    "rebuilt  -DSLOTS=1 -DINDEXES=1 -DBALLOTS=2 -DCRASHES=2 -DAT_ONCE -DFIRST_ROUND=1 -DLATE_COORDINATOR=1 -DFLUSHED_LATER -DMEMBERS=3"
    "chain    -DSLOTS=1 -DINDEXES=1 -DBALLOTS=1 -DCRASHES=1 -DAT_ONCE -DVIEWS=2"
    "power    -DSLOTS=2 -DINDEXES=1 -DBALLOTS=1 -DCRASHES=3 -DAT_ONCE -DFLUSHED_LATER"
    "damage   -DSLOTS=1 -DINDEXES=1 -DBALLOTS=1 -DCRASHES=3 -DAT_ONCE -DFLUSHED_LATER -DDAMAGE=SEEN"
    "torn     -DSLOTS=1 -DINDEXES=1 -DBALLOTS=1 -DCRASHES=3 -DAT_ONCE -DFLUSHED_LATER -DDAMAGE=UNSEEN -DSPARE=1"
    "five     -DSLOTS=1 -DINDEXES=1 -DBALLOTS=1 -DCRASHES=3 -DAT_ONCE -DFLUSHED_LATER -DVOTERS=5"
    "voters   -DMODEL=membership -DWIPES=1"
    "changes  -DMODEL=membership -DWIPES=1 -DVIEWS=2 -DBALLOTS=1 -DLEASE=1"
    "grown    -DMODEL=membership -DSERVERS=5 -DVIEWS=2 -DBALLOTS=1 -DLEASE=1"
    "standby  -DMODEL=cut"
    "restored -DMODEL=history"
    "copies   -DMODEL=history -DBALLOTS=2 -DRESTORES=3"
    "holes    -DMODEL=holes"
    "senders  -DMODEL=holes -DMEMBERS=3 -DINDEXES=1"
)

# Each planted error, the configuration in which it shows, and what it breaks.
readonly BUGS=(
    "CLAIM_BEFORE_DATA            steady skipped"
    "SENDS_BELOW_CLAIM            steady lost"
    "STABLE_BY_MAJORITY           rivals lost"
    "COUNTS_OWN_BEFORE_LOG        pair   lost"
    "SECURES_AFTER_REPORT         rivals lost"
    "TRIM_FROM_ROWS               rivals lost"
    "TRIM_MAX_WITHOUT_SHIPPING    rivals base"
    "TRIM_AT_FIRST_HOLE           steady lost"
    "ACCEPTED_IGNORED             rivals successors"
    "PROMISE_NOT_STORED           rivals successors"
    "FIRST_ROUND_NOT_REFUSED      first  successors"
    "REPORT_NOT_FLUSHED           rebuilt base"
    "LATE_COORDINATOR_IS_SOURCE   rebuilt base"
    "ACCEPT_NOT_STORED            rivals successors"
    "VOTES_FORGOTTEN              rivals successors"
    "DECIDES_BY_ONE               rivals successors"
    "DECIDES_BEFORE_JOINER_READY  rivals base"
    "STAGING_REPLACES             rivals base -DBALLOTS=3"
    "TRANSFERS_DELIVERED_PART     rivals base"
    "SOURCE_FROM_OUTSIDE          pair   base"
    "KEEPS_SLOTS_ABOVE_TRIM       chain  extra"
    "FIRST_DISK_BELIEVED          power  lost"
    "HOLE_SHIPPED_AS_EMPTY        power  base"
    "DAMAGE_TAKEN_FOR_END         damage lost"
    "SECURED_COUNTED_AS_FLUSHED   damage lost"
    "NONE_TO_SPARE                torn   lost -DSPARE=0"
    "DELIVERS_BY_VIEW_MAJORITY    five   lost"
    "FLUSHES_COUNTED_IN_VIEW      five   stuck"
    "ABSENT_VOTER_COUNTED         voters stuck"
    "OLD_VOTERS_NOT_ASKED         voters successors"
    "GUEST_VOTES                  voters uncovered"
    "LEASE_NOT_INHERITED          changes stale"
    "GRANTS_AFTER_ACCEPTANCE      changes stale"
    "GRANTS_TO_OLD_MAJORITY       changes stale"
    "GRANTS_TO_OUTDATED_MEMBER    grown  stale"
    "STANDBY_IGNORED              standby dropped -DBALLOTS=1"
    "LATE_PROMISE_IGNORED         standby dropped -DBALLOTS=1"
    "ONLY_LIVE_MEMBER_HEARD       standby dropped -DBALLOTS=1"
    "CUT_BELOW_EVERY_MARK         standby dropped"
    "STAGED_CUT_NO_SOURCE         standby stuck -DSTART=2"
    "FOLLOWS_PAST_CUT             standby passed -DBALLOTS=1"
    "COPIES_PAST_CUT              standby passed -DCRASHES=0 -DSTART=1"
    "OTHERS_ACCEPT_FIRST          standby passed -DBALLOTS=1"
    "SOURCE_STATE_UNCHECKED       standby passed -DBALLOTS=1"
    "SOURCE_BASE_UNCHECKED        standby passed -DCRASHES=0 -DSTART=1"
    "CONFLICTS_IGNORED            copies strayed"
    "ONE_SURVIVOR_KEEPS_HISTORY   copies strayed"
    "RIVALS_SHARE_HISTORY         copies strayed"
    "YIELDS_TO_ONE_SERVER         copies overruled"
    "REPROPOSAL_BEGINS_HISTORY    copies divided"
    "CHOOSES_BY_LAST_SLOT         holes  dropped"
    "JOINS_BY_LAST_SLOT           holes  diverged"
    "RESTORE_IGNORES_PROMISE      holes  dropped"
)

# What the sound model must be able to reach: else its soundness says nothing.
readonly GOALS=(
    "JOINER                       rivals reached"
    "RESTART                      pair   reached"
    "WITHOUT_COORDINATOR          rebuilt reached"
    "REPORT_REBUILT               rebuilt reached"
    "PROPOSED_AGAIN               rivals reached"
    "CUT                          steady reached"
    "LAST_VIEW                    chain  reached"
    "SPREAD                       power  reached"
    "LATE_VOTER                   changes reached"
    "CHANGE_PROPOSED_AGAIN        voters reached"
    "CUT_FROM_COPY                standby reached -DBALLOTS=1"
    "NEWER_VIEW_MOVED_ASIDE       restored reached"
    "HOLE_FILLED                  holes  reached"
    "PROMISE_OUTDATES_RESTORE     holes  reached"
    "HOLE_MOVES_DATA_ASIDE        holes  reached"
)

# What the assertions say, as spin repeats them.
declare -rA BROKEN=(
    [skipped]='^!\(+data\[[^d]*$'
    [lost]='data.*delivered.*trim|decided.*==0\).*<=trim'
    [successors]='value\[.*==value\['
    [base]='staged(Part)?\[|logged\[.*>=trim'
    [stuck]='^ *\(stuck==0\)'
    [uncovered]='^ *\(uncovered==0\)'
    [stale]='^ *\(stale==0\)'
    [dropped]='^ *\(dropped==0\)'
    [passed]='^ *\(passed==0\)'
    [strayed]='^ *\(strayed==0\)'
    [overruled]='^ *\(overruled==0\)'
    [divided]='^ *\(divided==0\)'
    [diverged]='^ *\(diverged==0\)'
    [reached]='^ *\(goal==0\)'
    [extra]='logged\[.*<=trim'
)

work=
trap '[[ -n $work ]] && rm -rf "$work"' EXIT

fail() {
    printf 'FAILED: %s\n' "$*" >&2
    exit 1
}

# flags_of CONFIGURATION: leaves its flags in $flags.
flags_of() {
    local row
    for row in "${SOUND[@]}"; do
        if [[ ${row%% *} == "$1" ]]; then
            read -ra flags <<<"${row#* }"
            return
        fi
    done
    fail "no configuration is called $1"
}

# search NAME OPTIMISE FLAG...: leaves the verifier's words in $work/NAME/out. The last of two equal flags counts.
search() {
    local name=$1 optimise flag
    read -ra optimise <<<"$2"
    shift 2
    local -A last=()
    for flag in "$@"; do
        last[${flag%%=*}]=$flag
    done
    local model=${last[-DMODEL]:-lockstep}
    mkdir -p "$work/$name"
    cd "$work/$name" || exit 1
    spin -a "${last[@]}" "$MODELS/${model#*=}.pml" >spin 2>&1 || fail "$name: spin does not take the model: $(head -n 3 spin)"
    gcc "${optimise[@]}" -w -DSAFETY -DNOFAIR -DMEMLIM="$MEGABYTES" -o pan pan.c || fail "$name: the verifier does not compile"
    ./pan -m10000 -w23 >out 2>&1
    cd "$OLDPWD" || exit 1
}

must_be_sound() {
    local name=$1 out=$work/$1/out begun=$SECONDS found flags
    flags_of "$name"
    local level=$FAST
    [[ $name =~ ^(voters|first|grown|copies)$ ]] && level=-O0 # so small that optimizing takes longer than searching
    search "$name" "$level ${FULL_SEARCH[*]}" "${flags[@]}"
    grep -q 'errors: 0' "$out" || fail "$name: $(grep -m1 'pan:1:' "$out" || tail -n 5 "$out")"
    ! grep -qE 'Search not completed|max search depth too small|out of memory' "$out" || fail "$name: not searched to the end"
    found=$(awk '/states, stored/ { print $1 }' "$out")
    printf '%-30s sound: %9d states, %4d s, %s MB\n' "$name" "$found" $((SECONDS - begun)) \
        "$(awk '/total actual memory|memory usage \(Mbyte\)/ { printf "%d", $1 }' "$out")"
    states=$((states + found))
    configurations=$((configurations + 1))
}

must_be_found() {
    local what=$1 bug=$2 configuration=$3 property=$4 out=$work/$2/out broken flags
    flags_of "$configuration"
    search "$bug" -O0 "${flags[@]}" "${@:5}" -D"$what"_"$bug"
    broken=$(sed -n 's/^pan:1: assertion violated *\(.*\) (at depth.*/\1/p' "$out")
    [[ -n $broken ]] || fail "$bug: not found"
    [[ $broken =~ ${BROKEN[$property]} ]] || fail "$bug: breaks something else than \"$property\": $broken"
    printf '%-30s found: %9d states, %s\n' "$bug" "$(awk '/states, stored/ { print int($1) }' "$out")" "$property"
}

# Prints the model on standard input without its comments and blank lines. Macros and conditionals stay as they are.
without_comments() {
    # Every line gets a prefix, or gcc would interpret the directives.
    sed 's/^/@/' | gcc -fpreprocessed -E -P -w -x c - | sed 's/^@//; s/ *$//; /^$/d'
}

# differs FILE: whether its code differs from $CHANGED_SINCE, or cannot be compared.
differs() {
    local before after
    before=$(git -C "$MODELS" show "$CHANGED_SINCE:./$1" | without_comments) || return 0
    after=$(without_comments <"$MODELS/$1") || return 0
    [[ $before != "$after" ]]
}

# has_changed NAME CONFIGURATION: whether either row, or a file of its model, differs from $CHANGED_SINCE.
has_changed() {
    local flags model=lockstep included file
    flags_of "$2"
    [[ ${flags[0]} != -DMODEL=* ]] || model=${flags[0]#*=}
    mapfile -t included < <(sed -n 's/^#include "\(.*\)"/\1/p' "$MODELS/$model.pml")
    for file in "$model.pml" "${included[@]}"; do
        [[ -z ${changed[$file]:-} ]] || return 0
    done
    grep -qE "^\+ +\"($1|$2) " < <(git -C "$MODELS" diff "$CHANGED_SINCE" -- check.sh)
}

# wanted ROW
wanted() {
    local name configuration one
    read -r name configuration _ <<<"$1"
    [[ $configuration != -D* ]] || configuration=$name
    [[ -z ${CHANGED_SINCE:-} ]] || has_changed "$name" "$configuration" || return 1
    ((${#only[@]} == 0)) && return 0
    for one in "${only[@]}"; do
        [[ $one == "$name" ]] && return 0
    done
    return 1
}

command -v spin >/dev/null || fail "spin is not installed (apt-get install spin)"
command -v gcc >/dev/null || fail "gcc is not installed (apt-get install gcc libc6-dev)"
only=("$@")
states=0 configurations=0 bugs=0 goals=0
work=$(mktemp -d)
declare -A changed=()
for file in "$MODELS"/*.pml; do
    [[ -n ${CHANGED_SINCE:-} ]] && differs "${file##*/}" && changed[${file##*/}]=1
done
for row in "${SOUND[@]}"; do
    wanted "$row" && must_be_sound "${row%% *}"
done
for row in "${BUGS[@]}"; do
    # shellcheck disable=SC2086
    wanted "$row" && must_be_found BUG $row && bugs=$((bugs + 1))
done
for row in "${GOALS[@]}"; do
    # shellcheck disable=SC2086
    wanted "$row" && must_be_found GOAL $row && goals=$((goals + 1))
done
((configurations + bugs + goals > 0 || ${#only[@]} == 0)) || fail "nothing is called ${only[*]}"
printf 'model: %d configurations sound in all their %d states, %d planted errors found, %d goals reached; %d s\n' \
    "$configurations" "$states" "$bugs" "$goals" "$SECONDS"
