# shellcheck shell=sh
# Starts one of the programs in this folder. This file is sourced by the scripts in bin, which set:
#   home   the folder          program   name of the options and of the cache in lib
#   main   main class          jar       start of the name of its jar; the jar names the others
#   own    another option for java, or empty
#
# Environment: SYNOD_JAVA_OPTIONS   more options for java, separated by spaces; later options override earlier ones
#              SYNOD_STATE_SIZE     size of the replicated state, such as 64MiB; it determines the heap of the sidecar
#              SYNOD_MAX_AGENTS     most agents of a member; above 2048, it raises the heap too
#              SYNOD_AOT_CACHE      an AOT cache in place of lib/<program>.aot, or "none" for no cache and no warning

set +f # if sh is bash, it inherits noglob from an exported SHELLOPTS
# shellcheck disable=SC2154 # home, jar, program, main and own come from the caller
for class_path in "$home/lib/$jar"-*.jar; do :; done
java=$home/runtime/bin/java
# shellcheck source=/dev/null # deploy/release adds it to the archive without a runtime
[ ! -f "$home/lib/find-java.sh" ] || . "$home/lib/find-java.sh"
if [ ! -f "$class_path" ] || [ ! -x "$java" ]; then
    echo "$0: '$home' is not a complete distribution, because lib/$jar-*.jar or runtime/bin/java is missing." \
        "Build one with sidecar/image/build." >&2
    exit 78
fi

# shellcheck disable=SC2154
cache=${SYNOD_AOT_CACHE:-$home/lib/$program.aot}
if [ "$cache" = none ]; then
    cache=
elif [ ! -f "$cache" ]; then
    echo "$0: there is no AOT cache '$cache', so the start takes several times as long." \
        "sidecar/image/build creates one; SYNOD_AOT_CACHE=none hides this warning." >&2
    cache=
fi

# The heap for a larger state or more agents than the default, with the formula in dev.synod.spec.SidecarMemory. The
# program itself reports invalid values.
heap=
size=${SYNOD_STATE_SIZE:-}
agent_kib=24
more_agents=0
case ${SYNOD_MAX_AGENTS:-} in
    '' | 0* | *[!0-9]* | ??????*) ;;
    *)
        more_agents=$((SYNOD_MAX_AGENTS > 2048 ? SYNOD_MAX_AGENTS - 2048 : 0))
        size=${size:-16MiB}
        ;;
esac
number=${size%[KMG]iB}
case $program:$number in
    sidecar: | sidecar:0* | sidecar:*[!0-9]* | sidecar:??????????*) ;;
    sidecar:*)
        case $size in
            *GiB) size=$((number * 1024 * 1024)) ;;
            *MiB) size=$((number * 1024)) ;;
            *KiB) size=$number ;;
            *) size=$((number / 1024)) ;;
        esac
        heap=$((76 * 1024 + size * 13 / 4 + more_agents * agent_kib))
        case "${SYNOD_OPTIMIZING_COMPILER:-} $*" in
            *--optimizing-compiler=false*) ;;
            true\ * | *--optimizing-compiler*) heap=$((heap + heap / 4)) ;;
        esac
        case ${SYNOD_LISTEN_ZOOKEEPER:+--listen-zookeeper}$* in
            *--listen-zookeeper*) heap=$((heap + size / 4 - 4 * 1024)) ;;
        esac
        heap=-Xmx${heap}k
        ;;
esac

. "$home/lib/caller.sh"
options=${SYNOD_JAVA_OPTIONS:-}
unset SYNOD_JAVA_OPTIONS SYNOD_AOT_CACHE # they must not apply to child processes
# shellcheck disable=SC2086,SC2154 # options is a list; the others come from the caller and caller.sh
exec "$java" "@$home/lib/$program.options" ${cache:+"-XX:AOTCache=$cache"} $heap $options \
    "$locale" ${own:+"$own"} -cp "$class_path" "$main" "$@"
