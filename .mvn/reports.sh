# shellcheck shell=bash
# Reads the reports of Surefire. To be sourced (bash).

# results_in FILE...: prints a line "passed|failed|skipped CLASS.METHOD" for each test. Missing files are ignored.
results_in() {
    { cat "$@" 2>/dev/null || true; } | awk '
        function attribute(name) {
            return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : ""
        }
        function finish() { if (test != "") print result, test; test = "" }
        /^ *<testcase / { finish(); result = "passed"; test = attribute("classname") "." attribute("name") }
        /^ *<(failure|error)[ >\/]/ { result = "failed" }
        /^ *<skipped[ >\/]/ { result = "skipped" }
        END { finish() }'
}

# Sums up the lines of results_in.
sum_of_results() {
    awk '{sum[$1]++} END {printf "%d passed, %d failed, %d skipped\n", sum["passed"], sum["failed"], sum["skipped"]}'
}
