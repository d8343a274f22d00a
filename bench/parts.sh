# shellcheck shell=bash
# The common parts of bench/run and bench/profile: the build, the namespace, and the cleanup. Source this file in a bash
# script after find_jdk. The script sets self, its name in messages.

# shellcheck disable=SC2034,SC2154 # self and SYNOD_JDK come from the caller, which uses java
bench=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
tree=$(cd "$bench/.." && pwd)
. "$tree/.mvn/build.sh"
. "$tree/tests/harness/namespace.sh"
target=$bench/$output
work=$bench/target/work

fail() {
    echo "$self: $1" >&2
    exit 1
}

# Builds the benchmark, and sets java to its command. Fails if another run is active.
build_bench() {
    mkdir -p "$target"
    exec 9>"$bench/target/lock"
    flock -n 9 || fail "another run is active in this checkout, and two runs would disturb each other"
    build_module bench compile
    java=("$SYNOD_JDK/bin/java" -Xmx1g -Xmn512m -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED
        --sun-misc-unsafe-memory-access=allow -Dslf4j.internal.verbosity=ERROR
        -Dio.netty.machineId=02:00:00:00:00:01 -cp "$target/classes:$(<"$target/class-path")")
}

run=
clean_up() {
    if [[ -n $run ]]; then
        kill "$run" 2>/dev/null || true
        wait "$run" || true
    fi
    rmdir /sys/fs/cgroup/{,cpu/}synod-bench-* 2>/dev/null || true # the quotas of an interrupted scenario
    # Deletes the volumes, but keeps the logs.
    find "$work" \( -type f -o -type l \) ! -name log -delete
    find "$work" -type d -empty -delete
}

# Creates an empty working folder, which is cleaned up when the script ends.
make_work() {
    rm -rf "$work"
    mkdir -p "$work"
    trap clean_up EXIT
    trap 'exit 130' INT TERM
}

# with_jdk DISTRIBUTION COPY: copies a folder distribution, with a complete JDK as its runtime.
with_jdk() {
    local shipped=$1 home=$2 options
    mkdir -p "$home/lib"
    cp -R "$shipped/bin" "$home/"
    find "$shipped/lib" -maxdepth 1 -type f ! -name '*.aot' -exec ln -s -t "$home/lib" {} +
    ln -s "$SYNOD_JDK" "$home/runtime"
    # Netty's libraries for sockets and TLS are part of the shipped runtime. Without them, the members would be slower.
    find "$shipped/runtime/lib" -name 'libnetty*' -exec ln -s -t "$home/lib" {} +
    for options in lib/{sidecar,agent}.options; do
        rm "$home/$options"
        { cat "$shipped/$options" && printf '"%s"\n' "-Djava.library.path=$home/lib"; } >"$home/$options"
    done
}

# Runs a command in a separate network namespace for at most three hours, and exits with its status.
run_apart() {
    local status
    find_namespace
    ulimit -n "$(ulimit -Hn)"
    # If this script is killed, the command gets TERM.
    setpriv --pdeathsig TERM timeout --kill-after=5 3h "${isolated[@]}" "$@" 9>&- &
    run=$!
    wait "$run" && status=0 || status=$?
    run=
    exit "$status"
}
