# shellcheck shell=bash
# shellcheck disable=SC2154,SC2016 # work, tree and name come from tests/systems/run; commands are for other shells
# What an ordinary user does on a new Debian 13.

checkout="/home/user/my projects/synod"

# Prints the name of an image of Debian 13 for the architecture $1, and creates it if it is missing.
debian_image() (
    set -e
    image=localhost/synod-debian:$1 root=$work/debian-$1
    if ! podman image exists "$image"; then
        debootstrap --variant=minbase --include=ca-certificates "--arch=$1" trixie "$root"
        # It must trust the same proxies as this machine.
        cp -R /usr/local/share/ca-certificates "$root/usr/local/share/"
        chroot "$root" sh -ec 'update-ca-certificates; apt-get clean'
        tar -C "$root" -c . | podman import --arch "$1" - "$image"
    fi >&2
    echo "$image"
)

as_root() { podman exec --env DEBIAN_FRONTEND=noninteractive "$name" bash -ec "$1"; }

as_user() { podman exec --user user --workdir "$checkout" "$name" bash -ec "$1"; }

# new_system IMAGE PACKAGE...: starts a system with a JDK, Maven, these packages, and a user who has the sources.
new_system() {
    # Python and Node have their own lists of authorities. The shell reaps orphaned processes.
    podman run --detach --rm --replace --stop-timeout 0 --name "$name" --volume "$work/source.tar:/source.tar:ro" \
        --env={PIP_CERT,NODE_EXTRA_CA_CERTS}=/etc/ssl/certs/ca-certificates.crt "$1" bash -c 'sleep 3h & wait'
    as_root "apt-get update -q; apt-get install -y -q --no-install-recommends openjdk-25-jdk-headless maven ${*:2}
        useradd --create-home user; su - user -c 'mkdir -p \"my projects/synod\"'"
    as_user 'tar -xf /source.tar'
    as_root "'$checkout/.mvn/install-maven'"
}

# Gives the user what a runner of GitHub has before .ci/install.
prepare_workflow() {
    as_root 'apt-get install -y -q --no-install-recommends git sudo; echo "user ALL=NOPASSWD: ALL" >/etc/sudoers.d/user'
    podman cp "$(readlink -f "$(command -v micromamba)")" "$name:/usr/local/bin/micromamba"
    as_user 'git init -q && git add . && git -c user.name=user -c user.email=user@example.com commit -qm Import'
    as_user .ci/install
}

check_debian() {
    slowly "a new Debian 13 has a JDK 25, Maven and gcc" new_system "$SYNOD_BASE_IMAGE" gcc libc6-dev
    slowly "they are enough to build the image, with a runtime of at most 80 MiB" as_user \
        'sidecar/image/build --images; (($(du -sm sidecar/image/target/synod/runtime | cut -f1) <= 80))'
    it "deploy/release names the missing programs before it builds" as_user \
        'deploy/release 2>&1 | grep "apt-get install npm"; [[ ! -e target/release/source ]]'
    slowly ".ci/install installs the other programs" prepare_workflow
    slowly "./test passes without unexpected skips" as_user 'CI=true LANG=C.UTF-8 ./test'
    slowly "deploy/release builds a release" as_user deploy/release
}

# Fills /mac with only such programs as macOS has: its awk, a sed without extensions, and else those of BusyBox. Debian
# has no bash 3.2, so .ci/check-scripts looks for what that lacks.
imitate_a_mac() {
    new_system "$SYNOD_BASE_IMAGE" busybox locales original-awk procps
    as_root 'localedef -i tr_TR -f UTF-8 tr_TR.UTF-8; mkdir /mac; cd /mac
        for program in basename cat chmod cmp cp cut date dirname echo env expr false find grep head hostname id ln ls \
            mkdir mkfifo mktemp mv od paste printf readlink rm sleep sort tail tee test touch tr true uname wc which xargs; do
            ln -s /usr/bin/busybox $program
        done
        ln -s /usr/bin/{bash,kill,locale,nice,nohup,openssl,perl,ps} .
        ln -s /usr/bin/bash sh
        ln -s /usr/bin/original-awk awk
        printf "#!/bin/sh\nexec /usr/bin/sed --posix \"\$@\"\n" >sed
        # Java knows that this is Linux, so it also runs the tests that need these programs.
        mkdir /linux; ln -s /usr/bin/{env,setsid} /linux
        printf "#!/bin/sh\nPATH=/linux:/mac exec /usr/local/bin/mvn \"\$@\"\n" >mvn
        chmod +x sed mvn'
}

check_mac() {
    local mac='PATH=/mac BASH_COMPAT=3.2 LANG=tr_TR.UTF-8'
    slowly "a new Debian 13 has tools like those of a Mac" imitate_a_mac
    slowly "./quickstart passes with them" as_user "$mac ./quickstart"
    slowly "./test --quick passes with them" as_user "$mac ./test --quick"
}
