# shellcheck shell=bash
# Uses the Dockerfile where the host lacks the tools for a build. Source this file after find-jdk.sh, in a bash script
# that sets "tree", the repository.
#
# Environment: SYNOD_BASE_IMAGE  another image of Debian 13, such as one that trusts the proxy of your company

# shellcheck disable=SC2154 # tree comes from the caller

# Sets "engine" to docker or podman. A client without a running engine does not count.
find_engine() {
    for engine in docker podman; do
        if "$engine" info >/dev/null 2>&1; then return 0; fi
    done
    return 1
}

# Sets "engine" to nothing if this machine has a JDK and Maven, and else to Docker or Podman. Without these, it fails.
choose_engine() {
    engine=
    if find_jdk 2>/dev/null && needs_maven 2>/dev/null; then return 0; fi
    # A wrong SYNOD_JDK is a mistake that the user wants to know about.
    [[ -z ${SYNOD_JDK:-} ]] || find_jdk || return 1
    ! find_engine || return 0
    if find_jdk; then needs_maven || true; fi
    echo "Or start Docker or Podman, and run this command again. It then uses a container." >&2
    return 1
}

# Builds the stage $1 of the Dockerfile as the image synod-build/$1.
build_stage() {
    local build=(build)
    if [[ $engine == docker ]]; then
        build=(buildx build --load)
        docker buildx version >/dev/null 2>&1 ||
            { echo "Docker needs its plugin buildx. Install it with: $(install_command docker-buildx)" >&2 && return 1; }
    fi
    "$engine" "${build[@]}" --target "$1" --tag "synod-build/$1" \
        ${SYNOD_BASE_IMAGE:+"--build-arg=BASE=$SYNOD_BASE_IMAGE"} "$tree" </dev/null >&2
}

# use_jdk_or_container SCRIPT ARGUMENT...: returns if this machine has a JDK and Maven. Otherwise, this process is
# replaced by a container that runs the script.
use_jdk_or_container() {
    local home=~ terminal=-i folder=$tree
    choose_engine || exit 1
    [[ -n $engine ]] || return 0
    echo "This machine lacks a JDK 25 or Maven 3.10, so this runs with $engine. It sees only the files in $tree." >&2
    echo "For a Synod that your own programs can use, see \"In a container\" in docs/use/local-mode.md." >&2
    build_stage tools || exit 1
    mkdir -p "$home/.m2"
    [[ ! -t 0 || ! -t 1 ]] || terminal=-it
    [[ $PWD != "$tree"/* ]] || folder=$PWD
    # The paths are those of the host, because builds store them. Engines map users in different ways, so the container
    # itself looks up the owner of the tree, who must also own all new files.
    # shellcheck disable=SC2016 # for the shell in the container
    exec "$engine" run --rm --pull=never $terminal --network host --security-opt label=disable \
        --volume "$tree:$tree" --volume "$home/.m2:$home/.m2" --workdir "$folder" \
        --env "HOME=$home" --env CI --env SYNOD_JAVA_OPTIONS synod-build/tools bash -ec '
            read -r user group < <(stat -c "%u %g" .) # this part runs on Linux
            chown "$user:$group" "$HOME"
            echo "builder:x:$user:$group::$HOME:/bin/bash" >/etc/passwd
            exec setpriv --reuid="$user" --regid="$group" --clear-groups tini -g -- "$@"' container "$@"
}
