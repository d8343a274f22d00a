# shellcheck shell=bash
# Builds the program that delays syncs. Source this file in a bash script that sets "tree", the repository.

# Sets slowdisk to the program, or exits.
# shellcheck disable=SC2154 # tree comes from the caller
build_slowdisk() {
    local sources=$tree/tests/harness/slowdisk
    slowdisk=$tree/tests/harness/target/slowdisk
    [[ ! $slowdisk -nt $sources/main.go ]] || return 0
    command -v go >/dev/null || { echo "$0: slow disks need Go, but go is not on the PATH; install it" >&2 && exit 1; }
    CGO_ENABLED=0 GOFLAGS="${GOFLAGS:-} -trimpath -buildvcs=false" go -C "$sources" build -o "$slowdisk" . || exit 1
    touch "$slowdisk"
}
