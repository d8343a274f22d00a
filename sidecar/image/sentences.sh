# shellcheck shell=bash
# shellcheck disable=SC2154 # work comes from the caller
# Checks with a sentence as their name. Source this file in a bash script that sets work, a temporary folder, and that
# calls tell_sum at the end.
passed=0 failed=0

# it SENTENCE COMMAND...: the check passes if the command succeeds.
it() {
    local what=$1 status
    shift
    set +e # with || after the subshell, -e would have no effect inside
    (
        set -e
        "$@"
    ) >"$work/said" 2>&1
    status=$?
    set -e
    if ((status == 0)); then
        passed=$((passed + 1))
        echo "ok      $what"
    else
        failed=$((failed + 1))
        echo "FAILED  $what (status $status)"
        sed 's/^/        /' "$work/said" | tail -n 60
    fi
}

# refuses TEXT COMMAND...: the command fails, and its output contains the text.
refuses() {
    if "${@:2}" >"$work/refused" 2>&1; then echo "'${*:2}' did not fail" && return 1; fi
    cat "$work/refused"
    grep -qF "$1" "$work/refused"
}

# Prints the last line, and exits.
tell_sum() {
    echo
    echo "$passed passed, $failed failed"
    exit $((failed > 0))
}
