# shellcheck shell=bash
# shellcheck disable=SC2154,SC2016 # the variables come from run and dockerfile.sh; commands are for other shells
# What a user does with Docker itself. Its daemon has a socket and folders of its own.

docker_home=${XDG_CACHE_HOME:-~/.cache}/synod-docker
registry=127.0.0.1:7499
docker_daemon='' registry_server=''

# start_docker [own]: builds need the network of this machine, and published ports need one of their own.
start_docker() {
    local command=(dockerd --bridge=none --iptables=false --ip-forward=false)
    [[ -z ${1:-} ]] || command=(unshare --net bash -ec 'ip link set lo up; exec dockerd "$@"' dockerd)
    stop_docker
    mkdir -p "$docker_home/programs" "$work/docker"
    [[ -x $docker_home/programs/usr/sbin/dockerd ]] ||
        podman run --rm --volume "$docker_home/programs:/programs" "$SYNOD_BASE_IMAGE" bash -ec 'cd /tmp; apt-get update
            apt-get download containerd docker-buildx docker-cli docker-compose docker.io
            for file in *.deb; do dpkg-deb -x "$file" /programs; done' >"$work/docker/packages.log"
    export DOCKER_HOST=unix://$work/docker/socket DOCKER_CONFIG=$work/docker
    PATH=$docker_home/programs/usr/sbin:$docker_home/programs/usr/bin:$PATH
    ln -sfn "$docker_home/programs/usr/libexec/docker/cli-plugins" "$work/docker/cli-plugins"
    echo {} >"$work/docker/config.json" # Podman needs it
    "${command[@]}" --host "$DOCKER_HOST" --data-root "$docker_home/data" --exec-root "$work/docker/run" \
        --pidfile "$work/docker/pid" >"$work/docker/log" 2>&1 &
    docker_daemon=$!
    until docker info >/dev/null 2>&1; do
        kill -0 $docker_daemon || { tail "$work/docker/log" >&2 && exit 1; }
        sleep 0.5
    done
}

stop_docker() {
    local process
    for process in $docker_daemon $registry_server; do
        ! kill "$process" || wait "$process" || true
    done
    docker_daemon='' registry_server=''
    ! mountpoint -q "$work/docker/run/netns/default" || umount "$work/docker/run/netns/default"
}

# Starts a registry whose image "debian" has these architectures.
start_registry() {
    local architecture image images=()
    [[ -x $docker_home/registry/usr/bin/docker-registry ]] ||
        (cd "$work" && apt-get download -qq docker-registry && dpkg-deb -x docker-registry*.deb "$docker_home/registry")
    echo "{version: 0.1, http: {addr: '$registry'}, storage: {filesystem: {rootdirectory: '$work/registry'}}}" \
        >"$work/registry.yaml"
    "$docker_home/registry/usr/bin/docker-registry" serve "$work/registry.yaml" >"$work/registry.log" 2>&1 &
    registry_server=$!
    until curl -fs "http://$registry/v2/" >/dev/null; do kill -0 $registry_server && sleep 0.2 || exit 1; done
    for architecture in "$@"; do
        image=$(debian_image "$architecture")
        images+=("$registry/debian:$architecture")
        podman push --quiet --tls-verify=false "$image" "${images[-1]}"
    done
    docker buildx imagetools create --progress quiet --tag "$registry/debian" "${images[@]}"
}

# As the program, but builds use the base image and the network of this test.
docker() {
    [[ "$1 ${2:-}" != 'buildx build' ]] ||
        set -- buildx build --network host --build-arg "BASE=$registry/debian" "${@:3}"
    command docker "$@"
}

# Runs a command until it succeeds, for at most five minutes.
eventually() {
    local end=$((SECONDS + 300))
    until "$@"; do ((SECONDS < end)) && sleep 1 || return 1; done
}

builds_with_docker() {
    local program
    for program in sidecar operator; do
        docker buildx build --target $program --tag "synod/$program:$version" "$source"
    done
}

docker_serves_the_host() {
    local line
    line=$(grep -m1 '^docker run ' "$source/docs/use/local-mode.md")
    trap 'docker rm --force --volumes "$name"' EXIT
    eval "docker run --detach --name $name ${line#docker run}"
    eventually nsenter --net --target "$docker_daemon" curl -fsS -X PUT --data hello 127.0.0.1:7404/v1/values/greeting
}

compose() { docker compose --project-name "$name" --file "$source/deploy/examples/compose/compose.yaml" "$@"; }

has_stored_since() { [[ $(compose logs --since "$1") == *stored* ]]; }

job_survives_a_restart() {
    trap 'compose logs; compose down --volumes' EXIT
    compose up --detach
    eventually has_stored_since 1h
    compose restart synod
    eventually has_stored_since $(($(date +%s) + 1))
}

# A desktop's Kubernetes, whose node runs pods with this Docker. With "profile", the node is one of minikube.
desktop_kubectl() {
    local image
    case $* in
        'config current-context') echo desktop ;;
        *containerRuntimeVersion*) echo docker://26.1.5 ;;
        *minikube*) echo "${profile:-}" ;;
        *metadata.name*) echo node ;;
        --kubeconfig*) echo "the test cluster" ;;
        create*) grep -o 'synod/[a-z]*:[-a-z0-9]*' >"$work/pod" && echo pod/check ;;
        'get pod/check'*)
            while read -r image; do
                docker run --rm --pull=never --network none "$image" --version >&2 && echo Completed ||
                    echo ErrImageNeverPull
            done <"$work/pod"
            ;;
    esac
}

# Its minikube reports success, and loads nothing.
load_images() {
    mkdir -p "$work/desktop"
    printf '#!/bin/bash\ndesktop_kubectl "$@"\n' >"$work/desktop/kubectl"
    ln -sf /bin/true "$work/desktop/minikube"
    chmod +x "$work/desktop/kubectl"
    export -f docker desktop_kubectl
    env -u SYNOD_KUBECTL "work=$work" "registry=$registry" "SYNOD_BASE_IMAGE=$registry/debian" \
        "PATH=$work/desktop:$(path_without dpkg-query)" "$source/deploy/load-images"
}

notices_a_failed_load() {
    local image
    docker images --format '{{.Repository}}:{{.Tag}}' 'synod/*:build-*' | while read -r image; do
        docker rmi "$image"
    done
    ! profile=second load_images 2>"$work/advice" || return 1
    grep "did not get the images from 'minikube --profile second" "$work/advice"
}

check_docker() {
    # shellcheck disable=SC2034 # takes_a_lock reads it
    local engine=docker
    unpack_source
    start_docker
    start_registry "$(dpkg --print-architecture)"
    slowly "Docker builds both images" builds_with_docker
    it "the image takes a lock" takes_a_lock "synod/sidecar:$version"
    slowly "deploy/load-images fails if a node has only earlier images" notices_a_failed_load
    slowly "it serves a Kubernetes that uses the images of Docker" load_images
    start_docker own
    it "the line with docker run serves the host" docker_serves_the_host
    it "the job of the Compose file continues after a restart of Synod" job_survives_a_restart
    stop_docker
}

# ---- Another processor ----------------------------------------------------------------------------------------------

pushes_as_in_the_manual() {
    cd "$source" || return
    # shellcheck disable=SC2317 # the lines of the manual call them
    {
        kubectl() { printf 'arm64 amd64 arm64'; }
        helm() { "$SYNOD_TOOL" template "${@:2}" --kube-version 1.34.0 >"$work/installed"; }
    }
    eval "$(sed -n '/^registry=/,/^```/p' docs/operate/install.md |
        sed "\$d; s|^registry=.* tag=|prefix=synod- tag=|")"
    grep -F "$registry/synod-operator:$1" "$work/installed"
    grep -F "$registry/synod-sidecar:$1" "$work/installed"
    grep "^COPY --from=.*sidecar:$1 " README.md
}

# has_both_architectures IMAGE: it leaves the one for arm64 in Docker.
has_both_architectures() {
    local pair
    for pair in amd64=amd64 arm64=aarch64; do
        docker pull --platform "linux/${pair%=*}" "$1"
        docker run --rm --network none --entrypoint /opt/synod/runtime/bin/java "$1" -XshowSettings:properties \
            -version 2>&1 | grep "os.arch = ${pair#*=}"
    done
}

# With one member and no agent, because each emulated JVM needs most of a minute to start. The Dockerfile explains
# QEMU_CPU.
serves_a_lock() {
    sed 's/replicas: 3/replicas: 1/' "$source/deploy/examples/minimal.yaml" >"$work/one.yaml"
    trap 'docker logs "$name"; docker rm --force --volumes "$name"' EXIT
    docker run --detach --name "$name" --pull=never --env QEMU_CPU=cortex-a72 --network none --entrypoint synodctl \
        --volume "$work/one.yaml:/one.yaml:ro" "$1" dev -f /one.yaml
    docker exec "$name" synodctl lock run test --timeout 10m -- /opt/synod/runtime/bin/java -version
}

# The operator is ready only when it has read its objects from an API server.
starts_the_operator() {
    trap 'docker logs "$name"; docker rm --force "$name"' EXIT
    export -f eventually
    env -u KUBECONFIG "SYNOD_E2E_HOME=$work/api" "$tree/tests/pods/cluster" run --tier apiserver -- bash -ec '
        . "$1/.mvn/find-tools.sh" && find_context
        for file in "$1"/crds/*-v1.yml; do "$kubectl" apply --server-side -f "$file"; done
        "$kubectl" config view --flatten >"$2" && chmod 644 "$2"
        docker run --detach --name "$3" --network host --env QEMU_CPU=cortex-a72 \
            --volume "$2:/kubeconfig:ro" --env KUBECONFIG=/kubeconfig \
            --env SYNOD_OPERATOR_SIDECAR_IMAGE=synod/sidecar --env SYNOD_OPERATOR_LISTEN=127.0.0.1:7498 "$4"
        eventually curl -fsS 127.0.0.1:7498/healthz/ready' \
        operator "$tree" "$work/kubeconfig" "$name" "$1"
}

check_arm64() {
    local tag=${version%-SNAPSHOT}
    grep -qsx enabled /proc/sys/fs/binfmt_misc/qemu-aarch64 ||
        { echo "this kernel does not start programs for arm64; install qemu-user-static" >&2 && exit 1; }
    . "$tree/.mvn/find-tools.sh"
    find_tool helm || exit 1
    unpack_source
    start_docker
    start_registry amd64 arm64
    slowly "the lines of the manual push both images with flat names, for the chart" pushes_as_in_the_manual "$tag"
    it "the sidecar runs on both processors" has_both_architectures "$registry/synod-sidecar:$tag"
    it "so does the operator" has_both_architectures "$registry/synod-operator:$tag"
    slowly "the sidecar for arm64 serves a lock" serves_a_lock "$registry/synod-sidecar:$tag"
    slowly "the operator for arm64 becomes ready" starts_the_operator "$registry/synod-operator:$tag"
    stop_docker
}
