# shellcheck shell=sh
# Only the archive without a runtime has this file. launch.sh sources it, and it sets java to a JDK 25 or later: that
# of SYNOD_JDK, or else the first one of JAVA_HOME, the PATH and the JDKs that macOS knows.

is_new_enough() {
    feature=$("$1" -fullversion 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p')
    [ "${feature:-0}" -ge 25 ]
}

find_java() {
    if [ -n "${SYNOD_JDK:-}" ]; then
        java=$SYNOD_JDK/bin/java
        is_new_enough "$java"
        return
    fi
    for java in ${JAVA_HOME:+"$JAVA_HOME/bin/java"} "$(command -v java)"; do
        if is_new_enough "$java"; then return; fi
    done
    java=$(/usr/libexec/java_home -v 25+ 2>/dev/null)/bin/java && is_new_enough "$java"
}

if ! find_java; then
    echo "$0: found no JDK 25 or later${SYNOD_JDK:+ in $SYNOD_JDK}. Install one, and set SYNOD_JDK to its folder." >&2
    exit 78
fi
: "${SYNOD_AOT_CACHE:=none}" # a cache is valid only for the JDK that has written it
