# Bash completion for lockstep and the scripts beside this file. Source it, for example in ~/.bashrc. The Debian package installs it.
# shellcheck shell=bash

# Prints the candidates for lockstep's command $1. PREVIOUS is the word before the cursor, FIRST the first that is not an option.
_lockstep_words() {
    case $1:$PREVIOUS in
        ensemble:kill) echo 1 2 3 4 5 6 7 8 9 ;;
        status:-o | status:--output) echo json roles table ;;
        history:-o | history:--output | events:-o | events:--output | sessions:-o | sessions:--output) echo json table ;;
        rdma-test:--polling) echo busy adaptive event ;;
        rdma-test:--port | rdma-test:--seconds | *:--device | *:--address | *:--ring-bytes | *:--traffic-class) ;;
        bench:--op) echo create set get mix multi ls connect watch ;;
        *:-n | *:-d | *:-p | *:-s | *:-server | *:-timeout | *:-client-configuration | *:--myid | *:--iterations | *:--delay) ;;
        *:--to | *:--from | *:--server | *:--rate | *:--password-file | *:--logs | *:--stop | *:--gone) ;;
        *:--subtree | *:--to-time | *:--to-zxid | *:--limit | *:--log-dir | *:--id | *:--feature-level | *:--join | *:--zoo-cfg) ;;
        *:--since | *:--client | *:--path | *:--after) ;;
        :* | help:*) echo server ensemble cli status top events sessions history doctor rdma-test members backup restore recover migrate import export version help ;;
        server:*)
            [[ $FIRST != restart || ${COMP_WORDS[COMP_CWORD]} != -* ]] || echo --keep-clients --when-safe --timeout
            [[ $FIRST != recover ]] || _lockstep_words recover
            [[ -n $FIRST ]] || echo --config start start-foreground stop version restart reload status doctor recover prepare \
                print-cmd print-classpath
            ;;
        ensemble:*) [[ -n $FIRST ]] && echo -n -p -s -f || echo start stop restart status kill logs ;;
        status:*) echo --server --config -o --output ;;
        top:*) echo --server --config --password-file -n -d --iterations --delay ;;
        events:*) echo --server --config --since -f --follow -o --output ;;
        sessions:*) echo --server --config --password-file --id --client --path -n --limit --after -o --output ;;
        history:*) echo --server --config --password-file -n --limit -o --output ;;
        doctor:*) echo --config ;;
        rdma-test:*) echo --listen --port --seconds --device --address --polling --ring-bytes --traffic-class ;;
        backup:*) echo --to --server --password-file --timeout --rate --follow --rotate --keep --metrics ;;
        restore:*) echo --subtree --undelete --deletion --overwrite --server --password-file --dry-run --delete --to-time --to-zxid --verify ;;
        import:*) echo --log-dir --id --feature-level --check --trust-empty-snapshot ;;
        export:*) echo --log-dir --zoo-cfg --yes ;;
        recover:*) echo --config --dry-run --yes --join ;;
        migrate:*)
            echo --from --server --to --password-file --rate --logs --stop --gone --unproven --foreign-acls --over-limits --without-logs
            [[ -n $FIRST ]] || echo follow status cutover cancel
            ;;
        members:*)
            echo --server --to --config --password-file --wait
            [[ -n $FIRST ]] || echo list add remove
            ;;
        server-initialize:*) echo --configfile= --myid= --force ;;
        bench:*)
            echo --compare --server --servers --op --connections --depth --size --keys --seconds --warmup --count --read-percent --batch \
                --prefix --json --heap --pid --quiet --before
            ;;
        cli:*)
            [[ -n $FIRST ]] || echo --server -server -timeout -waitforconnection -r -client-configuration --password-file addWatch addauth \
                create delete deleteall get getAcl getAllChildrenNumber getEphemerals listquota ls removewatches set setAcl \
                setquota stat sync version whoami
            ;;
    esac
}

_lockstep() {
    local command=${1##*/} typed=${COMP_WORDS[COMP_CWORD]} PREVIOUS=${COMP_WORDS[COMP_CWORD - 1]} FIRST='' word words i
    ((COMP_CWORD > 1)) || PREVIOUS=''
    # zkStatus.sh is "lockstep status".
    command=${command#lockstep}
    command=${command#zk}
    command=${command%.sh}
    command=$(LC_ALL=C tr '[:upper:]' '[:lower:]' <<<"$command")
    for ((i = 1; i < COMP_CWORD; i++)); do
        case ${COMP_WORDS[i]} in
            --config | --server | --to | --from | --password-file | -server | -timeout | -client-configuration) ((i++)) ;;
            -*) ;;
            *)
                if [[ -n $command ]]; then
                    FIRST=${COMP_WORDS[i]}
                    break
                fi
                command=${COMP_WORDS[i]}
                ;;
        esac
    done
    COMPREPLY=()
    [[ $PREVIOUS != --config ]] || return 0
    words=$(_lockstep_words "$command")
    if [[ $typed == -* ]]; then
        words+=' --help'
    elif [[ $command =~ ^(restore|import|export|doctor|recover)$ || $command:$FIRST == server:recover ]]; then
        return 0 # their arguments are files
    fi
    while IFS= read -r word; do [[ -z $word ]] || COMPREPLY+=("$word"); done <<<"$(compgen -W "$words" -- "$typed")"
}

# Where no word fits, bash completes file names.
complete -o default -F _lockstep lockstep zkServer.sh zkEnsemble.sh zkStatus.sh zkTop.sh zkMigrate.sh zkMembers.sh zkBackup.sh \
    zkRestore.sh zkImport.sh zkExport.sh zkServer-initialize.sh zkBench.sh zkCli.sh
