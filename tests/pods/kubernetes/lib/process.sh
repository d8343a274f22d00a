# shellcheck shell=bash
# Processes of a cluster. Each has a file with its id and its start time, so that another process that later gets the
# same id is never stopped.

# The fields $2 in the stat file of a process, counted after its name, which may contain any character: 1 is the state,
# 20 the start time.
stat_field() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d' ' -f"$2"; }

pid_of() { cut -d' ' -f1 "$home/pids/$1"; }

resident() { awk '/^VmRSS/ {kib = $2} END {print int(kib / 1024)}' "/proc/$1/status" 2>/dev/null || echo 0; }

alive() {
    local pid since
    read -r pid since 2>/dev/null <"$home/pids/$1" || return 1
    # One read for both fields, because a process that has ended can disappear between two.
    [[ $(stat_field "$pid" 1,20) == [!ZX]" $since" ]]
}

# start NAME COMMAND...: starts the component if it does not run.
start() {
    local name=$1 pid
    shift
    ! alive "$name" || return 0
    # In its own session, so that it does not receive a Ctrl-C, and without the locks of this script.
    setsid "$@" </dev/null >>"$home/logs/$name.log" 2>&1 6>&- 8>&- 9>&- &
    pid=$!
    echo "$pid $(stat_field "$pid" 20)" >"$home/pids/$name"
}

# stop NAME: sends TERM, and after ten seconds KILL.
stop() {
    local name=$1 pid i
    if alive "$name"; then
        pid=$(pid_of "$name")
        kill "$pid" 2>/dev/null || true # it may have ended by itself
        for ((i = 0; i < 100; i++)); do
            alive "$name" || break
            sleep 0.1
        done
        ! alive "$name" || kill -KILL "$pid" 2>/dev/null || true
    fi
    rm -f "$home/pids/$name"
}
