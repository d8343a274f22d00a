# shellcheck shell=bash
# Locks of a cluster. Runs share a node that a user started. A run that starts a node uses it alone.

# shellcheck disable=SC2034,SC2154 # home comes from the script that reads this file, which uses the other variables

# Held by `up` and `down`, so that only one of them changes the cluster.
changing=${home%/}.lock
# Held by `run` until its command has ended, shared or exclusive.
using=${home%/}.users

# lock DESCRIPTOR FILE TEXT [OPTION]: holds the lock until the descriptor is closed. Prints the text if it has to wait.
lock() {
    local descriptor=$1 file=$2 text=$3
    shift 3
    mkdir -p "$(dirname "$file")"
    while :; do
        { eval "exec $descriptor>\"\$file\""; } 2>/dev/null ||
            fail "$file cannot be written, because the cluster at $home belongs to another user; set SYNOD_E2E_HOME"
        flock -n "$@" "$descriptor" || { say "$text" && flock "$@" "$descriptor"; }
        # The previous owner may have deleted the file. Then this lock protects nothing.
        [[ ! $file -ef /proc/self/fd/$descriptor ]] || return 0
    done
}

# Whether this process belongs to the run that uses the cluster alone, and that holds the lock for all its processes.
is_part_of_run() { [[ ${SYNOD_E2E_OWN:-} == "$home" ]]; }

# Created by `up` for a run. A run holds its lock until its node has stopped, so a node with this file but without a
# lock belongs to a run that was killed.
of_a_run=$home/of-a-run

# Reserves the node for a command. If there is none, sets own to yes: the caller must then start a node, may use it
# alone, and must stop it. A node that a user started is never repaired or stopped here.
use_node() {
    local there cluster
    cluster=$(dirname "${BASH_SOURCE[0]}")/../../cluster
    while :; do
        lock 6 "$using" "waiting for the run that uses the node at $home" --shared
        if [[ -f $home/tier && ! -f $of_a_run ]]; then
            there=$(<"$home/tier")
            [[ $there == node ]] ||
                fail "the cluster at $home has no node (tier $there); run tests/pods/cluster down, or set SYNOD_E2E_HOME"
            "$cluster" status >/dev/null 2>&1 ||
                fail "some components of the node at $home do not run (tests/pods/cluster status); start them again with" \
                    "tests/pods/cluster up, or remove the node with tests/pods/cluster down"
            return
        fi
        lock 6 "$using" "waiting for other runs at $home" --exclusive
        if [[ -f $of_a_run ]]; then
            say "removing the node that a killed run left at $home"
            SYNOD_E2E_OWN=$home "$cluster" down || exit 1
        fi
        if [[ ! -f $home/tier ]]; then
            # shellcheck disable=SC2034 # for the caller
            own=yes
            export SYNOD_E2E_OWN=$home
            return
        fi
    done
}

# Fails if a run uses the cluster.
check_unused() {
    ! is_part_of_run || return 0
    [[ -f $using ]] || return 0
    local file process users=()
    { exec 6>"$using"; } 2>/dev/null || return 0
    ! flock -n 6 || return 0
    for file in /proc/[0-9]*/fd/6; do
        process=${file#/proc/}
        [[ ! $file -ef $using || ${process%%/*} == "$$" ]] || users+=("${process%%/*}")
    done
    fail "a run uses the cluster at $home; wait until it has ended, or stop it (processes: ${users[*]})"
}
