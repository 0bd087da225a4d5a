#!/usr/bin/env bash
# wait-until-stoppable.sh http|https SERVICE: a pod's preStop hook. A StatefulSet with parallel pod management replaces
# a pod even while another is down, and ignores the disruption budget. So the server keeps running until the others can
# serve without it. SERVICE is a headless Service, whose name resolves only while a pod is ready and not terminating.
set -u

readonly URL=$1://127.0.0.1:8080/health/stoppable SERVICE=$2
# A server that does not serve for this long is of no use to the others. A view change is shorter.
readonly IDLE_SECONDS=10

# Kubernetes discards a hook's own output.
log() {
    { echo "preStop: $*" >>/proc/1/fd/1; } 2>/dev/null
}

# After 'helm uninstall' or scaling to zero, the last pods would wait for each other. The second name shows that DNS works.
no_pod_stays() {
    ! getent hosts "$SERVICE" >/dev/null && getent hosts kubernetes.default.svc >/dev/null
}

last_needed=$SECONDS
logged=
while ((SECONDS - last_needed < IDLE_SECONDS)); do
    answer=$(curl --silent --insecure --noproxy '*' --max-time 5 --write-out ' %{http_code}' "$URL")
    case ${answer##* } in
        409)
            last_needed=$SECONDS
            [[ $logged ]] || log "waiting until the ensemble can do without this server: $(tr -s ' \n' ' ' <<<"${answer% *}")"
            logged=yes
            ;;
        503 | 000) ;;
        *) break ;;
    esac
    if no_pod_stays; then
        log "no other pod is ready and staying, so this server stops"
        break
    fi
    sleep 0.5
done
exit 0
