# shellcheck shell=bash
# The common parts of the image builds: Maven, the runtime, the root file system, and packing. Source this file in a
# bash script that sets:
#
#   self      its name in messages             tree      the repository
#   target    the folder to build in           modules   the modules of the runtime
#   only      the step of --only, or empty     built     not empty with --built

# shellcheck disable=SC2154 # self, tree, target, modules, SYNOD_JDK come from the caller
parts=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
. "$tree/.mvn/build.sh"
# The same bytes in every locale. In a Turkish one, [a-z] would not even match an i.
[[ $(uname -s) != Linux ]] || export LC_ALL=C.UTF-8

fail() {
    echo "$self: $1" >&2
    exit 1
}

# Whether this build includes the step $1.
does() { [[ ${only:-$1} == "$1" && ($1 != jars || -z $built) ]]; }

# Checks that this machine can build the folder distribution, and if $1 is not empty, also images.
check_machine() {
    [[ ${only:-jars} =~ ^(jars|layers|archive)$ ]] || fail "--only is '$only'; use jars, layers or archive"
    if [[ $(uname -s) != Linux ]] || { [[ -n $1 ]] && ! builds_images; }; then
        fail "this needs Linux, and for images Debian or Ubuntu with the package ca-certificates. On other systems,
use Docker or Podman; the commands are at the top of the Dockerfile"
    fi
    find_jdk && { [[ ${only:-} == layers ]] || needs_maven; } && needs flock=util-linux find=findutils cmp=diffutils tar gzip || exit 1
    [[ -x $SYNOD_JDK/bin/jlink ]] || fail "'$SYNOD_JDK' has no bin/jlink; set SYNOD_JDK to a complete JDK"
}

# Runs a command with its output in a log file, and shows the elapsed time.
step() {
    local what=$1 log=$target/log/$2 started=$SECONDS child status=0
    shift 2
    mkdir -p "$target/log"
    [[ -t 2 ]] || echo "$what" >&2
    "$@" >"$log" 2>&1 &
    child=$!
    while [[ -t 2 ]] && kill -0 "$child" 2>/dev/null; do
        printf '\r\033[K%s … %d s' "$what" $((SECONDS - started)) >&2
        sleep 0.5
    done
    wait "$child" || status=$?
    [[ ! -t 2 ]] || printf '\r\033[K' >&2
    if ((status != 0)); then
        tail -n 30 "$log" >&2
        fail "$what failed with status $status; the whole log is $log"
    fi
    echo "$what: $((SECONDS - started)) s" >&2
}

# ---- Runtime --------------------------------------------------------------------------------------------------------

# Links the modules that the caller lists in "modules" into $target/runtime.
link_runtime() {
    rm -rf "$target/runtime"
    # --strip-debug would need objcopy, and keep the 700 MiB of symbols that the JDK of Debian has in separate files.
    "$SYNOD_JDK/bin/jlink" --add-modules "$(IFS=, && echo "${modules[*]}")" \
        --strip-java-debug-attributes '--exclude-files=**.debuginfo,**.diz' \
        --no-header-files --no-man-pages --compress zip-6 --output "$target/runtime"
    [[ -z $zones ]] || replace_zones
    # The store of a JDK is often that of its machine, with the private authorities of a company. Other systems cannot
    # build an image or a release, so their folder keeps it.
    builds_images || return 0
    local certificates store=$target/runtime/lib/security/cacerts
    mapfile -t certificates < <(authorities)
    ((${#certificates[@]})) || fail "the package ca-certificates is missing; install it"
    rm "$store"
    "$SYNOD_JDK/bin/java" "$parts/src/main/java/dev/synod/image/Authorities.java" "$store" \
        "${certificates[@]}"
}

# Prints the version of the time zones in the runtime or JDK $1, such as 2026a.
zone_version() { head -c 16 "$1/lib/tzdb.dat" | tail -c 5; }

# Sets "zones" to the newest folder of time zones that is at least as new as those of the JDK, and "zone_source" to its
# version. It uses the package tzdata: as installed, or from the package sources of the machine.
find_zones() {
    local folder version offered=''
    zones='' zone_source=$(zone_version "$SYNOD_JDK")
    ! command -v apt-cache >/dev/null ||
        offered=$(LC_ALL=C apt-cache policy tzdata 2>/dev/null | sed -n 's/^ *Candidate: \([0-9].*\)/\1/p')
    local unpacked=$target/tzdata-$offered
    if [[ ${offered:0:5} > $zone_source && ! -d $unpacked ]]; then
        mkdir -p "$unpacked.new"
        (cd "$unpacked.new" && timeout 60 apt-get download -qq "tzdata=$offered" && dpkg-deb -x ./*.deb . &&
            mv "$unpacked.new" "$unpacked") 2>/dev/null || rm -rf "$unpacked.new"
    fi
    for folder in /usr/share/zoneinfo "$unpacked/usr/share/zoneinfo"; do
        version=$(sed -n '1s/^# version \([0-9]\{4\}[a-z]\)$/\1/p' "$folder/tzdata.zi" 2>/dev/null || true)
        [[ $version < $zone_source ]] || zones=$folder zone_source=$version
    done
    [[ -n $zones && ! ${offered:0:5} > $zone_source ]] ||
        echo "warning: the time zones have the version $zone_source, and may be outdated, which can move jobs by an" \
            "hour; update the package tzdata, or run apt-get update" >&2
}

# The runtime itself must read the new zones correctly; it has no compiler, so the JDK provides the class.
replace_zones() {
    local classes=$target/zone-classes
    "$SYNOD_JDK/bin/javac" -d "$classes" "$parts/src/main/java/dev/synod/image/ZoneData.java" &&
        "$SYNOD_JDK/bin/java" -cp "$classes" dev.synod.image.ZoneData write "$zones" "$target/runtime/lib/tzdb.dat" &&
        "$target/runtime/bin/java" -cp "$classes" dev.synod.image.ZoneData check "$zones" && return
    cp "$SYNOD_JDK/lib/tzdb.dat" "$target/runtime/lib/tzdb.dat"
}

# Prints the files of Mozilla's certificate authorities in the package ca-certificates.
authorities() { dpkg-query -L ca-certificates | grep '/mozilla/.*\.crt$' | LC_ALL=C sort; }

build_runtime() {
    local stamp=$target/runtime.made made zones zone_source
    find_zones
    made="$(cat "$SYNOD_JDK/release") $(declare -p modules) $(declare -f link_runtime)"
    made+=$(dpkg-query -W ca-certificates 2>/dev/null || true)
    made+="$zones $zone_source $(cksum <"$parts/src/main/java/dev/synod/image/ZoneData.java")"
    if [[ -f $stamp && $(<"$stamp") == "$made" ]]; then
        return
    fi
    step "linking the runtime" runtime link_runtime
    [[ $(zone_version "$target/runtime") == "$zone_source" ]] ||
        echo "warning: the time zones $zone_source could not be converted, so those of the JDK remain; see" \
            "$target/log/runtime" >&2
    echo "$made" >"$stamp"
}

# ---- Image ----------------------------------------------------------------------------------------------------------

mebibytes() { awk -v bytes="$1" 'BEGIN {printf "%.1f MiB", bytes / 1048576}'; }

# Prints the shared libraries of the system that the runtime $1 needs, one path on each line.
system_libraries() {
    find "$1" \( -name '*.so' -o -path '*/bin/*' \) -type f -exec ldd {} + |
        sed -nE 's/^.* => (\/.+) \(0x.*/\1/p' | grep -vF "$target/" | sort -u
}

# Prints the package of a file. The lines about diversions have spaces before their colon.
owner_of() {
    local file=$1 each
    for each in "$file" "/usr$file" "$(readlink -f "$file")"; do
        dpkg -S "$each" 2>/dev/null | sed -nE 's/^([^ :,]+)[:,].*/\1/p' | grep -m1 . && return
    done
    fail "no package on this machine contains '$file', so its licence is unknown; build the image on Debian or Ubuntu"
}

# Prints the start file of a program, because the images have no shell: the options in file $1 without comments, and the
# other arguments, such as the cache, the class path and the main class.
start_file() {
    sed -e '/^#/d' -e '/^$/d' "$1"
    echo -Djdk.lang.Process.launchMechanism=FORK # see stage_runtime
    shift
    printf '%s\n' "$@"
}

# Writes the licence of package $2, and its entry for vulnerability scanners, to the layers in $1.
stage_package() {
    install -D -m 644 "/usr/share/doc/$2/copyright" "$1/base/opt/synod/runtime/legal/$2/copyright"
    mkdir -p "$1/base/var/lib/dpkg/status.d"
    dpkg-query -s "$2:$(dpkg --print-architecture)" >"$1/base/var/lib/dpkg/status.d/$2" 2>/dev/null ||
        dpkg-query -s "$2" >"$1/base/var/lib/dpkg/status.d/$2"
}

# Copies the file $2 of this system to the path $3 in the layers in $1.
stage_file() {
    local package
    install -D -m 644 "$2" "$1/base$3"
    package=$(owner_of "$2") || exit 1
    stage_package "$1" "$package"
}

# Writes the layers "base" and "runtime" to $1, for the runtime $2.
#
# Applications copy /opt/synod into images whose C library may be too old for this JDK. So the libraries of the system
# are in runtime/lib, where the programs of a JDK look first, and these programs name a loader in /opt/synod. Only
# jspawnhelper does not look there, so the JVMs start their processes without it.
stage_runtime() {
    local layers=$1 runtime=$2 file loader offset own_loader=/opt/synod/lib/ld.so
    mkdir -p "$layers"/{base/tmp,runtime}
    dpkg --print-architecture >"$layers/architecture"
    cp -R "$parts/oci/rootfs/." "$layers/base/"
    cp -R "$runtime" "$layers/runtime/runtime"
    rm "$layers/runtime/runtime/lib/jspawnhelper"
    for file in "$layers"/runtime/runtime/bin/*; do
        IFS=: read -r offset loader < <(LC_ALL=C grep -abo '/lib[0-9]*/ld-linux[-a-z0-9]*\.so\.[0-9]' "$file") ||
            fail "'$file' does not use the loader of glibc; set SYNOD_JDK to a JDK for Debian or Ubuntu"
        # The new path is shorter, and the rest is filled with zeros.
        printf %s "$own_loader" | dd "of=$file" "bs=${#loader}" "seek=$offset" oflag=seek_bytes conv=sync,notrunc
    done
    stage_file "$layers" "$loader" "$own_loader"
    system_libraries "$runtime" | while read -r file; do
        stage_file "$layers" "$file" "/opt/synod/runtime/lib/${file##*/}"
    done
    # Without this locale, the JVM would treat arguments and file names as ASCII.
    find /usr/lib/locale/C.utf8 -type f | while read -r file; do stage_file "$layers" "$file" "$file"; done
    stage_package "$layers" ca-certificates
    # Without the name of their distribution, scanners find no vulnerability in these packages.
    grep -E '^(ID|VERSION_ID|VERSION_CODENAME)=' /etc/os-release >"$layers/base/etc/os-release"
}

source_commit() { git -C "$tree" rev-parse HEAD 2>/dev/null || echo "${SYNOD_COMMIT:-unknown}"; }

# Packs the folder $target/layers as the image of program $1 into the tar $2, with the ports $3. Other
# arguments go to Jib.
pack_image() {
    local program=$1 tar=$2 ports=$3
    shift 3
    mkdir -p "$parts/oci/target/classes" # empty: Jib needs this folder
    # The full name of the plugin, because with its prefix, Maven does not report that it is missing only in offline
    # mode.
    maven_twice -f "$parts/oci/pom.xml" com.google.cloud.tools:jib-maven-plugin:buildTar -Djib.console=plain \
        -Djib.useOnlyProjectCache=true -Djib.baseImageCache="$target/jib" -Djib.applicationCache="$target/jib" \
        "-Djib.container.ports=$ports" "-Dsynod.program=$program" "-Dsynod.title=Synod $program" \
        "-Dsynod.layers=$target/layers" "-Dsynod.tar=$tar" "-Dsynod.architecture=$(<"$target/layers/architecture")" \
        "-Dsynod.commit=$(source_commit)" "$@"
}

# Prints a checksum of all that an image depends on. The arguments are those of build_archive.
packed_from() {
    {
        echo "$*"
        source_commit
        cat "$tree/pom.xml" "$parts"/{parts.sh,oci/pom.xml}
        tar --sort=name --mtime=@0 -C "$target/layers" -cf - .
    } | sha256sum
}

# build_archive PROGRAM PORTS JIB-ARGUMENT...: writes the image to $target/images, unless it is already there.
build_archive() {
    local version tar made
    version=$(basename "$target"/layers/synod/opt/synod/lib/synod-spec-*.jar .jar)
    version=${version#synod-spec-}
    tar=$target/images/$1-$version.tar
    mkdir -p "$target/images"
    made=$(packed_from "$@")
    if [[ ! -f $tar || ! -f $tar.made || $(<"$tar.made") != "$made" ]]; then
        rm -f "$tar.made"
        step "packing the image" image pack_image "$1" "$tar" "${@:2}"
        echo "$made" >"$tar.made"
    fi
    echo "synod/$1:$version, $(mebibytes "$(stat -c %s "$tar")") compressed, digest $(<"$tar.digest")"
    echo "$tar"
}
