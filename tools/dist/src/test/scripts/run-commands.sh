#!/usr/bin/env bash
# On a scratch machine: runs the lines of /tmp/given/commands as a user would type them, and stops at the first failure.

# A user's name can have accents.
export HOME=/tmp/josé
mkdir "$HOME"

# What a page tells the user to install first.
[[ ! -e /tmp/given/java.deb ]] || dpkg --install /tmp/given/java.deb >/dev/null || exit

# This is root already.
sudo() { "$@"; }

# Such a command keeps its terminal, so the user goes on in another one once the server is up.
start_in_other_terminal() {
    local pid
    eval "$1" >/tmp/foreground.log 2>&1 </dev/null &
    pid=$!
    until grep -qs 'serves ZooKeeper clients' /tmp/foreground.log; do
        kill -0 "$pid" 2>/dev/null || { cat /tmp/foreground.log; return 1; }
        sleep 0.1
    done
}

mapfile -t commands </tmp/given/commands
for command in "${commands[@]}"; do
    echo "\$ $command  # after $SECONDS s"
    if [[ $command == *start-foreground* ]]; then
        start_in_other_terminal "$command"
    else
        eval "$command" </dev/null || exit
    fi
done
