# shellcheck shell=bash
# Progress and error messages. They go to standard error, so that other programs can read the output of a command.

say() { echo "tests/pods/cluster: $*" >&2; }

fail() {
    say "$*"
    exit 1
}

usage_error() {
    say "$* (tests/pods/cluster --help)"
    exit 64
}

# Fails with the last lines of a component's log.
fail_with_log() {
    local what=$1 log=$home/logs/$2.log
    [[ ! -s $log ]] || { tail -n 15 "$log" | cut -c1-300; } >&2
    fail "$what; see $log. To remove the cluster, run tests/pods/cluster down"
}

# await SECONDS WHAT COMPONENT COMMAND...: repeats the command until it succeeds. Fails if the component ends before.
await() {
    local seconds=$1 what=$2 component=$3 end=$((SECONDS + $1))
    shift 3
    until "$@" >/dev/null 2>&1; do
        alive "$component" || fail_with_log "$component ended before this was true: $what" "$component"
        ((SECONDS < end)) || fail_with_log "this did not happen within $seconds s: $what" "$component"
        sleep 0.2
    done
}
