# shellcheck shell=sh
# Adds what callers such as cron, systemd or ssh leave out. This file is sourced before java starts. It sets:
#
#   locale   an option for java with the original LC_ALL, for the commands that synodctl runs

# If a standard stream is closed, the JVM would open one of its own files in its place, and read that as standard input.
# Streams that are opened in the wrong direction fail when they are used, like closed ones.
{ true 3<&0; } 2>/dev/null || exec 0>/dev/null
{ true 3>&1; } 2>/dev/null || exec 1</dev/null
true 3>&2 || exec 2</dev/null

# Java decodes arguments and file names with the encoding of the locale, and replaces all other characters. Without a
# locale, these are all characters except ASCII. The same happens if one LC_... variable names a locale that this host
# does not have, although charmap still prints UTF-8. Only a locale with another encoding is not changed.
# shellcheck disable=SC2034 # for the launcher
locale=-Dsynod.caller.locale=${LC_ALL+=$LC_ALL}
case $(locale charmap 2>/dev/null) in
    '' | UTF-8 | ANSI_X3.4-1968 | US-ASCII | 646)
        for utf8 in C.UTF-8 "${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" en_US.UTF-8 C.UTF-8; do
            [ "$(env "LC_ALL=$utf8" locale charmap 2>/dev/null)" != UTF-8 ] || break
        done
        export LC_ALL="$utf8"
        ;;
esac
