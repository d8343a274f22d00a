# shellcheck shell=bash
# Provides the programs of a cluster, and the images that the node needs. A program comes from conda-forge if it has a
# package there and micromamba can install it. Otherwise it is built from its Go module (programs/, with one go.mod in
# each folder). The name of each file has a checksum of its package or sources, so only changed programs are replaced.
# With micromamba, Kubernetes itself is built only if SYNOD_E2E_NEWEST is set, because its module has a later version.

go_needed=1.27
go_that_fetches=1.21 # the first version that downloads a later one automatically
store=$cache/store

# program | folder of its module | Go package | seconds of the first build on two idle cores | package of conda-forge
# Listed in the order in which the tiers need them. Each package of conda-forge is the newest one that CI can install.
# A Go package with a version needs no folder. The modules node and policies use the client-go of that Kubernetes.
programs=(
    "etcd|etcd|go.etcd.io/etcd/server/v3|60|" # the package is too old for this Kubernetes
    "kube-apiserver|kubernetes|k8s.io/kubernetes/cmd/kube-apiserver|480|kubernetes-server=1.34.3"
    "kubectl|kubernetes|k8s.io/kubernetes/cmd/kubectl|25|kubernetes-client=1.34.3"
    "kube-controller-manager|kubernetes|k8s.io/kubernetes/cmd/kube-controller-manager|120|kubernetes-server=1.34.3"
    "kube-scheduler|kubernetes|k8s.io/kubernetes/cmd/kube-scheduler|15|kubernetes-server=1.34.3"
    "kubelet|kubernetes|k8s.io/kubernetes/cmd/kubelet|40|kubernetes-node=1.34.3"
    "kube-proxy|kubernetes|k8s.io/kubernetes/cmd/kube-proxy|12|kubernetes-node=1.34.3"
    "coredns|coredns|.|60|coredns=1.8.4"
    "helm|helm|helm.sh/helm/v3/cmd/helm|80|kubernetes-helm=4.2.0"
    "helm3|helm|helm.sh/helm/v3/cmd/helm|5|kubernetes-helm=3.15.1"
    "provisioner|node|./provisioner|90|"
    "pause|node|./pause|2|"
    "probe|node|./probe|5|"
    "policies|policies|.|60|"
    "rclone||||rclone=1.73.3" # the S3 server of the tests of backups; only from conda-forge
    # These three are for deploy/check. The first two have the versions of .github/workflows/release.yml.
    "crane||github.com/google/go-containerregistry/cmd/crane@v0.22.1|30|"
    "cosign||github.com/sigstore/cosign/v3/cmd/cosign@v3.1.7|240|"
    "actionlint||||actionlint=1.7.12"
    "grype||||grype=0.110.0" # for deploy/scan
)

# A program that is built from its module has no version unless the linker sets it. Clients read the version.
linker_flags() {
    local version=k8s.io/component-base/version helm=helm.sh/helm/v3 release minor
    case $1 in
        kubernetes)
            release=$(module_version kubernetes k8s.io/kubernetes)
            IFS=. read -r _ minor _ <<<"$release"
            echo "-s -w -X $version.gitVersion=$release -X $version.gitMajor=1 -X $version.gitMinor=$minor" \
                "-X k8s.io/client-go/pkg/version.gitVersion=$release"
            ;;
        helm)
            echo "-s -w -X $helm/internal/version.version=$(module_version helm helm.sh/helm/v3)" \
                "-X $helm/pkg/lint/rules.k8sVersionMajor=1 -X $helm/pkg/lint/rules.k8sVersionMinor=34" \
                "-X $helm/pkg/chartutil.k8sVersionMajor=1 -X $helm/pkg/chartutil.k8sVersionMinor=34"
            ;;
        *) echo "-s -w" ;;
    esac
}

module_version() { sed -n "s|.*$2 \(v[^ ]*\).*|\1|p" "$kubernetes/programs/$1/go.mod" | head -n 1; }

# The programs of the tier, or all except those that few tests need.
wanted_programs() {
    case $tier in
        apiserver) echo etcd kube-apiserver kubectl ;;
        control-plane) echo etcd kube-apiserver kubectl kube-controller-manager kube-scheduler ;;
        node)
            echo etcd kube-apiserver kubectl kube-controller-manager kube-scheduler kubelet kube-proxy coredns \
                provisioner pause
            ;;
        *) printf '%s\n' "${programs[@]%%|*}" | grep -vxE 'rclone|policies|crane|cosign|actionlint|grype' ;;
    esac
}

program_line() {
    local line
    for line in "${programs[@]}"; do
        [[ $line != "$1|"* ]] || echo "$line"
    done
}

declare -A checksums=()

# Sets checksums[FOLDER], the checksum of the sources of a module and of its build options.
take_checksum() {
    [[ -z ${checksums[$1]:-} ]] || return 0
    local sum
    sum=$({
        cd "$kubernetes/programs/$1" || exit
        find . -type f | LC_ALL=C sort | xargs sha256sum
        linker_flags "$1"
        uname -m
    } | sha256sum)
    checksums[$1]=${sum:0:12}
}

# Whether program $1 must come from the newest Kubernetes, which only the Go module has.
needs_newest() { [[ -n ${SYNOD_E2E_NEWEST:-} && $1 == kube* ]]; }

conda_package() { needs_newest "$1" || program_line "$1" | cut -d'|' -f5; }

# The link to a program on the PATH. Each version of Kubernetes has its own, because both may run at the same time.
link_of() { if needs_newest "$1"; then echo "$cache/newest/$1"; else echo "$cache/bin/$1"; fi; }

# The path of a program from conda-forge, which may not be installed.
installed() { echo "$store/$1-$(conda_package "$1" | sha256sum | cut -c1-12)"; }

# The path of a program, which may not have been built yet.
stored() {
    local folder package file
    file=$(installed "$1")
    if [[ ! -x $file ]]; then
        IFS='|' read -r _ folder package _ <<<"$(program_line "$1")"
        [[ $package != *@* ]] || file=$store/$1-$(sha256sum <<<"$package" | cut -c1-12)
        [[ -z $folder ]] || { take_checksum "$folder" && file=$store/$1-${checksums[$folder]}; }
    fi
    echo "$file"
}

check_go() {
    local version
    command -v go >/dev/null || fail "the build of Kubernetes needs Go $go_needed or later, but there is no go on the" \
        "PATH. Distributions often have older versions: download Go from https://go.dev/dl/ and add its bin to PATH"
    version=$(go env GOVERSION)
    version=${version#go}
    if at_least "$version" $go_needed; then return; fi
    at_least "$version" $go_that_fetches ||
        fail "the build of Kubernetes needs Go $go_needed or later, or $go_that_fetches or later, which downloads it;" \
            "$(command -v go) is '$version'. Download a later version from https://go.dev/dl/"
    [[ $(go env GOTOOLCHAIN) != local ]] ||
        fail "the build of Kubernetes needs Go $go_needed or later; $(command -v go) is $version and may not download" \
            "another version (GOTOOLCHAIN=local). Download a later version from https://go.dev/dl/"
}

# Whether version $1 is $2 or later.
at_least() { [[ $(printf '%s\n' "$2" "$1" | sort -V | head -n 1) == "$2" ]]; }

# Sets "missing" to those of the given programs that must be built.
find_missing() {
    local name
    missing=()
    for name in "$@"; do
        [[ -x $(stored "$name") && $(link_of "$name") -ef $(stored "$name") ]] || missing+=("$name")
    done
}

# Builds those of the given programs that are missing.
build_programs() {
    local name missing folder
    for name in "$@"; do
        [[ -n $(program_line "$name") ]] ||
            usage_error "unknown program '$name'; use one of $(printf '%s\n' "${programs[@]%%|*}" | xargs)"
    done
    for folder in kubernetes etcd coredns node policies helm; do take_checksum "$folder"; done
    find_missing "$@"
    ((${#missing[@]})) || return 0
    mkdir -p "$store" "$cache"/{bin,newest}
    # If another process builds at the same time, wait for it and use its result.
    exec 9>"$cache/lock"
    flock -n 9 || { say "waiting for another build" && flock 9; }
    find_missing "$@"
    ! command -v micromamba >/dev/null || install_missing
    build_missing
    remove_the_old
    exec 9>&-
}

# Deletes programs that are older than a month and not in use. They belong to old versions and can be built again.
remove_the_old() {
    local file name
    find "$store" -maxdepth 1 -type f -mtime +30 | while read -r file; do
        name=$(basename "$file" | sed 's/-[0-9a-f]*\(\.tar\)\?$//')
        [[ ${file%.tar} -ef $cache/bin/$name || $file -ef $cache/newest/$name ]] || rm -f "$file"
    done
}

# Each package gets its own prefix, because both versions of helm have the same file name.
install_missing() {
    local name package prefix started=$SECONDS work=$cache/conda log=$cache/micromamba.log
    rm -rf "$work"
    for name in "${missing[@]}"; do
        package=$(conda_package "$name")
        prefix=$work/${package/=/-}
        [[ -n $package && ! -x $(stored "$name") ]] || continue
        if [[ -d $prefix ]] || micromamba create --yes --no-deps --root-prefix "$work/root" --prefix "$prefix" \
            --override-channels --channel conda-forge "${package/=/==}" >"$log" 2>&1 9>&-; then
            cp "$prefix/bin/${name%3}" "$work/$name"
            mv "$work/$name" "$(installed "$name")"
        else
            # The module has another version, which must not be mixed with that of the other programs.
            [[ $name != kube* ]] || fail "micromamba cannot install $package; see $log, or set SYNOD_E2E_NEWEST=yes"
            say "micromamba cannot install $package, so $name is built instead: $(tail -n 1 "$log")"
            rm -rf "$prefix"
        fi
    done
    [[ ! -d $work ]] || say "installing from conda-forge took $((SECONDS - started)) s"
    rm -rf "$work"
}

build_missing() {
    local name folder package seconds total=0 number=0 unbuilt=()
    for name in "${missing[@]}"; do
        [[ $name != rclone || -x $(stored rclone) ]] ||
            fail "rclone needs micromamba; or install rclone 1.65 or later, and set SYNOD_RCLONE to its path"
        [[ $name != @(actionlint|grype) || -x $(stored "$name") ]] ||
            fail "$name needs micromamba; or install it on the PATH"
        [[ -x $(stored "$name") ]] || unbuilt+=("$name")
    done
    if ((${#unbuilt[@]})); then
        check_go
        for name in "${unbuilt[@]}"; do
            IFS='|' read -r _ _ _ seconds _ <<<"$(program_line "$name")"
            total=$((total + seconds))
        done
        say "building ${#unbuilt[@]} programs; the first time this takes about $(((total + 59) / 60)) min"
    fi
    # Each program is linked as soon as it is built, so that other commands that need only these can use them.
    for name in "${missing[@]}"; do
        if [[ ! -x $(stored "$name") ]]; then
            number=$((number + 1))
            IFS='|' read -r _ folder package seconds _ <<<"$(program_line "$name")"
            build_program "$name" "$folder" "$package" "$number of ${#unbuilt[@]}: $name (up to $seconds s)"
        fi
        [[ $name != @(pause|coredns|probe) || -f $(stored "$name").tar ]] || make_image "$name"
        ln -sfn "$(stored "$name")" "$(link_of "$name").new"
        mv -T "$(link_of "$name")"{.new,}
    done
}

build_program() {
    local name=$1 folder=$2 package=$3 text=$4 started=$SECONDS file log=$cache/build-$1.log child
    file=$(stored "$name")
    [[ -t 2 ]] || say "$text"
    (
        cd "$kubernetes/programs/$folder" || exit
        export CGO_ENABLED=0
        if [[ $package == *@* ]]; then
            GOBIN=$store go install -ldflags "-s -w" "$package" && exec mv "$store/$name" "$file.new"
            exit 1
        fi
        GOFLAGS="${GOFLAGS:-} -mod=readonly -buildvcs=false" \
            exec go build -ldflags "$(linker_flags "$folder")" -o "$file.new" "$package"
    ) >"$log" 2>&1 9>&- &
    child=$!
    while [[ -t 2 ]] && kill -0 "$child" 2>/dev/null; do
        printf '\r\033[Ktests/pods/cluster: %s … %d s, %s' "$text" $((SECONDS - started)) \
            "$(tail -n 1 "$log" | cut -c1-60)" >&2
        sleep 0.5
    done
    [[ ! -t 2 ]] || printf '\r\033[K' >&2
    if ! wait "$child"; then
        tail -n 20 "$log" >&2
        fail "building $name failed; see $log"
    fi
    mv "$file.new" "$file"
    say "built $name in $((SECONDS - started)) s"
}

# ---- Images ---------------------------------------------------------------------------------------------------------

image_name() { basename "$(stored "$1")" | sed 's|^\(.*\)-\([0-9a-f]*\)$|synod.e2e/\1:\2|'; }

# Writes an image that contains only one program, in the format of docker save.
make_image() {
    local name=$1 file work layer
    file=$(stored "$name").tar
    work=$(mktemp -d "$cache/image.XXXXXX")
    mkdir "$work/root" "$work/image"
    chmod 755 "$work/root"
    cp "$(stored "$name")" "$work/root/$name"
    tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -C "$work/root" -cf "$work/image/layer.tar" .
    layer=$(sha256sum "$work/image/layer.tar" | cut -d' ' -f1)
    cat >"$work/image/config.json" <<TEXT
{"architecture": "$(go_architecture)", "os": "linux", "created": "1970-01-01T00:00:00Z",
 "config": {"User": "65532:65532", "Entrypoint": ["/$name"], "WorkingDir": "/"},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$layer"]}}
TEXT
    echo "[{\"Config\": \"config.json\", \"RepoTags\": [\"$(image_name "$name")\"], \"Layers\": [\"layer.tar\"]}]" \
        >"$work/image/manifest.json"
    tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -C "$work/image" -cf "$file.new" \
        manifest.json config.json layer.tar
    mv "$file.new" "$file"
    rm -r "$work"
}

go_architecture() {
    case $(uname -m) in
        x86_64) echo amd64 ;;
        aarch64) echo arm64 ;;
        *) uname -m ;;
    esac
}
