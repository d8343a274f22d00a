# shellcheck shell=bash
# shellcheck disable=SC2154,SC2016 # work, tree and name come from tests/systems/run; commands are for other shells
# What a user does with only Docker or Podman.

version=$(sed -n 's/^appVersion: //p' "$tree/charts/synod/Chart.yaml")
source="$work/my projects/synod"
compose_program=$work/compose/bin/docker-compose

unpack_source() { rm -rf "$source" && mkdir -p "$source" && tar -xf "$work/source.tar" -C "$source"; }

# Prints a PATH in which these programs fail.
path_without() {
    local folder program
    folder=$(mktemp -d -p "$work")
    for program in "$@"; do ln -s /bin/false "$folder/$program"; done
    echo "$folder:$PATH"
}

# ---- Without a JDK --------------------------------------------------------------------------------------------------

without_jdk() {
    cd "$source" || return
    unshare --mount bash -ec 'mount -t tmpfs empty /usr/lib/jvm; exec "$@"' hidden \
        env -u SYNOD_JDK "HOME=$work/home" "PATH=$(path_without docker java)" "$@"
}

names_the_jdk() {
    ! PATH=$(path_without podman) without_jdk "$@" 2>"$work/advice" || return 1
    grep 'apt-get install .*25.* maven' "$work/advice"
}

has_one_owner() { [[ -d $source/target && -z $(find "$source" "$work/home" ! -uid 1234 -print -quit) ]]; }

check_no_jdk() {
    unpack_source
    mkdir -p "$work/home/.m2"
    chown -R 1234:1234 "$source" "$work/home"
    it "without an engine, ./quickstart prints the command that installs a JDK" names_the_jdk ./quickstart
    it "so does ./test --quick" names_the_jdk ./test --quick
    slowly "./quickstart passes in a container" without_jdk ./quickstart
    slowly "./test --quick passes in a container" without_jdk ./test --quick
    it "all new files belong to the owner of the sources" has_one_owner
}

# ---- The images -----------------------------------------------------------------------------------------------------

build_target() { podman build --pull-never --build-arg "BASE=$SYNOD_BASE_IMAGE" --target "$@" "$source"; }

build_images() {
    local program
    unpack_source
    for program in archives sidecar operator; do build_target $program --tag "synod/$program:$version"; done
}

# Compares the image of program $1 with the archive that the script has built in the container.
equals_the_archive() {
    local settings='{User, Entrypoint, ExposedPorts, Env: (.Env | sort), Volumes: (.Volumes // {}),
        labels: [.Labels["org.opencontainers.image." + ("title", "version", "revision", "vendor", "licenses")]]}' config
    config=$(podman run --rm "synod/archives:$version" tar -xOf "$1/image/target/images/$1-$version.tar" config.json)
    diff <(jq -S "(.config | $settings), (.rootfs.diff_ids | length - 1)" <<<"$config") \
        <(podman image inspect "synod/$1:$version" | jq -S ".[0] | (.Config | $settings), (.RootFS.Layers | length)")
}

# is_small PROGRAM MEBIBYTES: the image is at most a tenth larger than this size, which a build with Temurin had.
is_small() {
    local bytes
    bytes=$(podman image inspect --format '{{.Size}}' "synod/$1:$version")
    echo "        synod/$1 has $((bytes >> 20)) MiB, and had $2 MiB with Temurin" >>"$work/sizes"
    ((bytes <= ($2 << 20) * 11 / 10))
}

uses_its_caches() {
    local program
    for program in sidecar agent 'synodctl script'; do
        # shellcheck disable=SC2086 # the second word is an argument
        set -- $program
        podman run --rm --entrypoint /opt/synod/runtime/bin/java "synod/sidecar:$version" -XX:AOTMode=on \
            "@/opt/synod/lib/$1.start" "${@:2}" --version
    done
}

# Builds an image from the base $1 with the lines of the manual, and runs a command under a lock in it.
copies_synodctl() {
    mkdir -p "$work/application"
    { echo "FROM $1" && grep -E '^(COPY|ENV) ' "$source/docs/use/install-synodctl.md"; } |
        sed "s|--from=[^ ]*|--from=synod/sidecar:$version|" >"$work/application/Dockerfile"
    podman build --pull-never --tag synod-build/application "$work/application"
    takes_a_lock --tmpfs /tmp synod-build/application
}

takes_a_lock() {
    "${engine:-podman}" run --rm -i --pull=never --network none --entrypoint synodctl "$@" dev --quiet -f - -- \
        synodctl lock run test --timeout 2m -- synodctl --version <"$source/deploy/examples/minimal.yaml" |
        grep -Fx "synodctl $version"
}

builds_offline() {
    echo "// $work" >>"$source/sidecar/bytes/src/main/java/dev/synod/bytes/package-info.java"
    build_target sidecar --network none
}

writes_a_release() {
    build_target release --output "$work/release"
    cd "$work/release/synod-${version%-SNAPSHOT}" || return
    sha256sum --check --quiet SHA256SUMS
    ls images/{sidecar,operator}-*.tar python/*.whl node/*.tgz
}

# Runs the function $1 in a network namespace, which is then the host of its containers.
on_own_host() {
    sed /^netns/d "$work/containers.conf" >"$work/bridge.conf"
    env "$settings_variable=$work/bridge.conf" timeout 10m unshare --net bash -ec \
        "$(declare -p work source name compose_program; declare -f "$1"); ip link set lo up; $1"
}

serves_the_host() {
    local line
    line=$(grep -m1 '^docker run ' "$source/docs/use/local-mode.md")
    trap 'podman logs "$name"; podman rm --force --volumes "$name"' EXIT
    eval "podman run --detach --replace --name $name ${line#docker run}"
    until curl -fsS -X PUT --data hello 127.0.0.1:7404/v1/values/greeting; do podman top "$name" >/dev/null; sleep 1; done
    podman run --rm --network host --entrypoint synodctl "$(podman inspect --format '{{.Image}}' "$name")" \
        kv get greeting --timeout 2m | grep -x hello
}

# When the replica that has run the job stops, the other one continues, and no number is stored twice.
shares_a_job() {
    compose() { "$compose_program" --project-name "$name" --file "$source/deploy/examples/compose/compose.yaml" "$@"; }
    stored() { podman logs "$name-replica-$1-1" | grep -o 'stored [0-9]*'; }
    local first=1 before
    export DOCKER_HOST=unix://$work/podman.sock
    podman system service --time 600 "$DOCKER_HOST" &
    service=$!
    trap 'compose down --volumes || true; kill $service' EXIT
    until [[ -S $work/podman.sock ]]; do kill -0 $service; sleep 0.1; done
    compose up --detach
    until stored $first; do first=$((3 - first)) && podman top "$name-replica-$first-1" >/dev/null; sleep 1; done
    compose stop replica-$first
    before=$(stored $((3 - first))) || true
    while [[ $(stored $((3 - first))) == "$before" ]]; do sleep 1; done
    [[ -z $({ stored 1 && stored 2; } | sort | uniq -d) ]]
}

check_dockerfile() {
    # The podman-compose of Debian 12 cannot share the network of a service.
    micromamba create --quiet --yes --no-deps --prefix "$work/compose" --override-channels --channel conda-forge \
        docker-compose==5.5.1
    slowly "the Dockerfile builds both images" build_images
    it "the sidecar has the settings and layers of its archive" equals_the_archive sidecar
    it "so has the operator" equals_the_archive operator
    it "the sidecar is at most a tenth larger than with Temurin" is_small sidecar 251
    it "so is the operator" is_small operator 95
    cat "$work/sizes" || true
    it "members, agents and synodctl start with their AOT caches" uses_its_caches
    it "the image takes a lock, as in the workflows" takes_a_lock "synod/sidecar:$version"
    it "the operator starts" podman run --rm --network none "synod/operator:$version" --version
    it "COPY --from gives synodctl to an image of Debian" copies_synodctl "$SYNOD_BASE_IMAGE"
    it "it needs no library of that image" copies_synodctl scratch
    it "the line with docker run serves HTTP and gRPC on the loopback of the host" on_own_host serves_the_host
    it "the replicas of the Compose file share their job" on_own_host shares_a_job
    slowly "a build of changed sources needs no network" builds_offline
    slowly "the target release writes the folder of a release" writes_a_release
}

# ---- On pods --------------------------------------------------------------------------------------------------------

runs_the_readme() {
    local program
    build_images
    for program in sidecar operator; do
        mkdir -p "$work/images/$program"
        podman save "synod/$program:$version" | tar -x -C "$work/images/$program"
        sed -i 's|"localhost/|"|' "$work/images/$program/manifest.json"
        (cd "$work/images/$program" && tar -cf "../$program-$version.tar" -- *.json *.tar) # Jib refuses an entry "./"
    done
    env -u KUBECONFIG "$tree/tests/pods/run" --scenario Readme --full --images "$work/images"
}

check_pods() {
    slowly "the images of the Dockerfile run the examples of the README" runs_the_readme
    slowly "on a system without dpkg, ./quickstart --kubernetes builds in a container" env -u KUBECONFIG \
        "$source/tests/pods/cluster" run -- env "PATH=$(path_without dpkg-query docker)" "$source/quickstart" --kubernetes
}
