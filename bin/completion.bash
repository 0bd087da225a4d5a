# Completion in bash for the scripts beside this file: source it, in ~/.bashrc for example. The Debian package has it in place.
# shellcheck shell=bash

# What can stand where the word in COMP_CWORD stands; PREVIOUS is the one before it, FIRST the first that is no option.
_lockstep_words() {
    case $1:$PREVIOUS in
        zkEnsemble.sh:kill) echo 1 2 3 4 5 6 7 8 9 ;;
        zkStatus.sh:-o) echo json table ;;
        zkBench.sh:--op) echo create set get mix multi ls connect watch ;;
        *:-n | *:-d | *:-p | *:-s | *:-server | *:-timeout | *:--myid) ;;
        zkServer.sh:*)
            [[ -n $FIRST ]] \
                || echo --config start start-foreground stop version restart reload status doctor prepare print-cmd print-classpath
            ;;
        zkEnsemble.sh:*) [[ -n $FIRST ]] && echo -n -p -s -f || echo start stop restart status kill logs ;;
        zkStatus.sh:*) echo --config -o ;;
        zkTop.sh:*) echo --config -n -d ;;
        zkMigrate.sh:--logs | zkMigrate.sh:--password-file | zkMigrate.sh:--rate) ;;
        zkMigrate.sh:*)
            echo --from --to --password-file --rate --logs --stop --gone --unproven --foreign-acls --without-logs
            [[ -n $FIRST ]] || echo follow status cutover cancel
            ;;
        zkMembers.sh:--password-file) ;;
        zkMembers.sh:*)
            echo --to --password-file --wait
            [[ -n $FIRST ]] || echo list add remove
            ;;
        zkServer-initialize.sh:*) echo --configfile= --myid= --force ;;
        zkBench.sh:*)
            echo --compare --help --servers --op --connections --depth --size --keys --seconds --warmup --count --read-percent --batch \
                --prefix --json --heap --pid --quiet --before
            ;;
        zkCli.sh:*)
            [[ -n $FIRST ]] || echo -server -timeout -waitforconnection -r addWatch addauth create delete deleteall get getAcl \
                getAllChildrenNumber getEphemerals listquota ls removewatches set setAcl setquota stat sync version whoami
            ;;
    esac
}

_lockstep() {
    local script=${1##*/} typed=${COMP_WORDS[COMP_CWORD]} PREVIOUS=${COMP_WORDS[COMP_CWORD - 1]} FIRST='' word i
    ((COMP_CWORD > 1)) || PREVIOUS=''
    for ((i = 1; i < COMP_CWORD; i++)); do
        case ${COMP_WORDS[i]} in
            --config | -server | -timeout) ((i++)) ;;
            -*) ;;
            *)
                FIRST=${COMP_WORDS[i]}
                break
                ;;
        esac
    done
    COMPREPLY=()
    if [[ $PREVIOUS != --config ]]; then
        while IFS= read -r word; do COMPREPLY+=("$word"); done < <(compgen -W "$(_lockstep_words "$script")" -- "$typed")
    fi
}

# Where none of these words fits, it is the name of a file.
complete -o default -F _lockstep zkServer.sh zkEnsemble.sh zkStatus.sh zkTop.sh zkMigrate.sh zkMembers.sh zkServer-initialize.sh zkBench.sh zkCli.sh
