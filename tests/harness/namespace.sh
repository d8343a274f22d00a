# shellcheck shell=bash
# Runs servers in a separate network namespace that has only loopback. Source this file in a bash script.

# Sets the array "isolated" to a prefix for such commands, or exits if this user cannot create namespaces. All processes
# end with the first process of their namespace, even if that is killed.
find_namespace() {
    isolated=(unshare --net --pid --fork --kill-child --mount-proc)
    "${isolated[@]}" true 2>/dev/null || isolated+=(--map-root-user)
    if ! "${isolated[@]}" true; then
        echo "$0: cannot create a network namespace; run this as root, or allow user namespaces" >&2
        exit 1
    fi
    isolated+=(bash -c 'ip link set lo up && exec "$@"' isolated)
}
