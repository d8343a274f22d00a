# shellcheck shell=bash
# Builds modules for the scripts that run their classes. Source this file in a bash script that sets "tree", the
# repository, and that calls find_jdk before it builds.
#
# After its own build, ./test sets SYNOD_BUILT to the repository, and SYNOD_BUILT_IN to the folder that it has used
# in each module. The scripts then use those classes and build nothing.

# shellcheck disable=SC2154 # tree and SYNOD_JDK come from the caller

# The folder in each module that has its classes.
output=target/fast
[[ ! ${SYNOD_BUILT:-} -ef $tree ]] || output=${SYNOD_BUILT_IN:-target}

maven() {
    # Maven runs on the same JDK, so that javac runs in its process. The option hides a warning about Maven's libraries.
    JAVA_HOME=$SYNOD_JDK MAVEN_OPTS="${MAVEN_OPTS:-} --sun-misc-unsafe-memory-access=allow" mvn -q -B "$@"
}

# Runs Maven offline, which is faster, and again online only if something is missing.
maven_twice() {
    local said status=0
    said=$(maven -o "$@" 2>&1) || status=$?
    if ((status != 0)) && [[ $said == *'offline mode'* ]]; then
        maven "$@"
    else
        [[ -z $said ]] || echo "$said"
        return "$status"
    fi
}

# with_progress TEXT COMMAND...: shows the seconds that the command has taken, if a person watches.
with_progress() {
    local text=$1 started=$SECONDS child
    shift
    [[ -t 2 ]] || { echo "$text" >&2 && "$@"; return; }
    "$@" &
    child=$!
    while kill -0 "$child" 2>/dev/null; do
        printf '\r%s: %d s ' "$text" $((SECONDS - started)) >&2
        sleep 0.5
    done
    printf '\r\033[K' >&2
    wait "$child"
}

# sources_of MODULE [TEST OF FIND]...: the files that may go into a module. synodctl uses the Java client.
sources_of() (
    folders=("$tree"/{sidecar,clients/java,clients/pom.xml})
    [[ $1 == sidecar/* ]] || folders+=("$tree"/{crds,operator,clients/testkit,tests/simulation,tests/harness} "$tree/$1")
    [[ $1 != bench ]] || folders+=("$tree/tests/floods")
    shift
    cd / || return # find wants to come back, and the caller's folder may be closed to this user
    find "$tree/pom.xml" "${folders[@]}" -name target -prune -o \
        \( -path '*/src/main/*' -o -name pom.xml -o -name '*-v1.yml' \) -type f "$@" -print | LC_ALL=C sort -u
)

# Whether no source of module $1 was added, deleted or changed since its last build.
is_built() {
    local stamp=$tree/$1/$output/sources
    [[ ${SYNOD_BUILT:-} -ef $tree ]] ||
        { [[ -f $stamp ]] && sources_of "$1" | cmp -s - "$stamp" && [[ -z $(sources_of "$1" -newer "$stamp") ]]; }
}

# build_module MODULE MAVEN-ARGUMENT...: builds the module in this folder and all that it needs, without static checks.
build_module() {
    local module=$1 folder=$tree/$1/$output started=$SECONDS
    shift
    ! is_built "$module" || return 0 # without writing anything, because the tree may belong to another user
    if ! mkdir -p "$folder" "$tree/target" 2>/dev/null || [[ ! -w $folder ]]; then
        echo "$module has to be built, but this user cannot write to $folder: run this once as its owner" >&2
        return 1
    fi
    needs_maven || return 1
    (
        # Builds share modules, so they take turns. macOS has Perl instead of flock.
        if command -v flock >/dev/null; then flock 9; else perl -e 'flock(STDOUT, 2) or die $!' >&9; fi || exit 1
        ! is_built "$module" || exit 0
        sources_of "$module" >"$folder/sources.building" # written first, so that later changes are newer
        rm -rf "${folder:?}/lib" # Maven would leave the jars of earlier versions there
        with_progress "building $module" maven_twice -Dfast -f "$tree/pom.xml" -pl "$module" -am "$@" >&2 || exit 1
        mv "$folder/sources.building" "$folder/sources"
        echo "building $module: $((SECONDS - started)) s" >&2
    ) 9>"$tree/target/build.lock"
}

# Builds synodctl and all that it can start, and sets SYNOD_CLASS_PATH.
build_cli() {
    local folder=$tree/sidecar/cli/$output library libraries
    find_jdk && build_module sidecar/cli compile || return 1
    IFS=: read -ra libraries <"$folder/class-path" || [[ ${libraries[*]:-} ]] || return 1
    for library in "${libraries[@]}"; do # Maven keeps them in the home folder of the user who built
        if [[ ! -r $library ]]; then
            echo "this user cannot read $library, which synodctl needs: make the file readable, or use a" \
                "distribution, which has everything in one folder (sidecar/image/build makes one)" >&2
            return 1
        fi
    done
    # shellcheck disable=SC2034 # for the caller
    SYNOD_CLASS_PATH=$folder/classes:$(<"$folder/class-path")
}
