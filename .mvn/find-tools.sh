# shellcheck shell=bash
# Finds programs that work on clusters. To be sourced (bash):
#
#   . .mvn/find-tools.sh
#   find_tool helm || exit 1      # sets SYNOD_TOOL to its path, or says what to install
#
# Asked in this order: SYNOD_HELM or SYNOD_KUBECTL (if it is set, nothing else is tried), the PATH, and what
# tests/pods/cluster has built for itself.

find_tool() {
    local name=$1 variable found
    variable=SYNOD_$(LC_ALL=C tr "[:lower:]" "[:upper:]" <<<"$name")
    local cache=${SYNOD_E2E_CACHE:-${XDG_CACHE_HOME:-~/.cache}/synod-e2e}
    if [[ -n ${!variable:-} ]]; then
        SYNOD_TOOL=${!variable}
        [[ -x $SYNOD_TOOL ]] && return 0
        echo "$variable is '$SYNOD_TOOL', which cannot be run. Point it at $name, or unset it." >&2
        return 1
    fi
    for found in "$(command -v "$name" || true)" "$cache/bin/$name"; do
        if [[ -n $found && -x $found ]]; then
            # shellcheck disable=SC2034 # for the caller
            SYNOD_TOOL=$found
            return 0
        fi
    done
    echo "No $name was found: install it, point $variable at it, or build one: tests/pods/cluster build $name" >&2
    return 1
}

# Sets "kubectl", and "context" to its current context, whose API server must answer.
find_context() {
    find_tool kubectl || return 1
    kubectl=$SYNOD_TOOL
    if ! context=$("$kubectl" config current-context 2>/dev/null); then
        echo "kubectl has no current context; select one with kubectl config use-context, or set KUBECONFIG. For a cluster
on this machine: kind create cluster, minikube start, or tests/pods/cluster up and eval \"\$(tests/pods/cluster env)\"" >&2
        return 1
    fi
    "$kubectl" get --raw /readyz >/dev/null && return 0
    echo "The API server of context '$context' does not answer; start it, or select another context." >&2
    return 1
}
