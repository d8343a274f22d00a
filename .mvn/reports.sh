# shellcheck shell=bash
# Reads the reports of Surefire. To be sourced (bash).

# results_in FILE...: prints a line "passed|failed|skipped CLASS.METHOD" for each test. After a tab follows the
# reason why it failed or was skipped. Missing files are ignored.
results_in() {
    { cat "$@" 2>/dev/null || true; } | LC_ALL=C awk '
        function attribute(name) {
            return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : ""
        }
        function reason(text) {
            text = attribute("message")
            # Without a message, the reason stands behind the name of the exception, or on the next line.
            if (text == "" && match($0, /CDATA\[[^ ]* /)) text = substr($0, RSTART + RLENGTH)
            if (text == "" && RSTART > 0) getline text
            if (text == "") text = attribute("type")
            gsub(/(&#10;|&#9;| )+/, " ", text); gsub(/&quot;/, "\"", text); gsub(/&apos;/, "\047", text)
            gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text); gsub(/&amp;/, "\\&", text)
            sub(/^ /, "", text); sub(/ $/, "", text)
            if (result == "skipped") sub(/^([Aa]ssumption (failed|was not met due to):|.* ==>) /, "", text)
            return "\t" text
        }
        function finish() { if (test != "") print result, test why; test = why = "" }
        /<\?xml |^  <\/testcase>$/ { quoted = 0 }
        # What a test has printed stands in such a section, and may look like a report.
        quoted { quoted = !/\]\]><\//; next }
        /^ *<testcase / { finish(); result = "passed"; test = attribute("classname") "." attribute("name") }
        /^ *<(failure|error)[ >\/]/ { result = "failed"; why = reason() }
        /^ *<skipped[ >\/]/ { result = "skipped"; why = reason() }
        /<!\[CDATA\[/ { quoted = !/\]\]><\// }
        END { finish() }'
}

# Sums up the lines of results_in.
sum_of_results() {
    awk '{sum[$1]++} END {printf "%d passed, %d failed, %d skipped\n", sum["passed"], sum["failed"], sum["skipped"]}'
}
