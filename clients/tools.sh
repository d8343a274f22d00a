# shellcheck shell=bash
# Installs the pinned tools that build and check the clients, unless they are installed. Source this file.

clients=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
export npm_config_fund=false npm_config_audit=false npm_config_update_notifier=false

# python_environment FOLDER REQUIREMENTS [PYTHON]: an environment keeps its interpreter, so another Python recreates it.
python_environment() {
    local wanted python=${3:-python3}
    wanted=$("$python" --version && cat "$2")
    if [[ $wanted != "$(cat "$1/installed" 2>/dev/null)" ]]; then
        "$python" -m venv --clear "$1"
        "$1/bin/pip" install -q -r "$2"
        echo "$wanted" >"$1/installed"
    fi
}

# The client is tested on this version. python3 has that of .python-version, the oldest that the client supports.
newest_python=python3.15
has_newest_python() { "$newest_python" --version >/dev/null 2>&1; }

# Sets tools to the virtual environment. A release can also be built without the newest Python.
python_tools() {
    local python=python3
    ! has_newest_python || python=$newest_python
    tools=$clients/target/python-tools
    python_environment "$tools" "$clients/python/requirements-dev.txt" "$python"
}

# node_packages FOLDER
node_packages() {
    if ! cmp -s "$1/package-lock.json" "$1/node_modules/installed"; then
        (cd "$1" && npm ci)
        cp "$1/package-lock.json" "$1/node_modules/installed"
    fi
}

node_tools() { node_packages "$clients/node"; }

# go_tool PACKAGE@VERSION: prints the path of the program.
go_tool() {
    local name=${1##*/}
    local program=$clients/target/go-tools/$name/${name%@*}
    [[ -x $program ]] || GOBIN=${program%/*} GOFLAGS="${GOFLAGS:-} -trimpath" CGO_ENABLED=0 go install "$1" || return
    echo "$program"
}

# lint_go FOLDER...: runs go vet and staticcheck on these modules.
lint_go() {
    local staticcheck folder
    staticcheck=$(go_tool honnef.co/go/tools/cmd/staticcheck@v0.8.2) || return
    for folder in "$@"; do
        (cd "$folder" && go mod download && go vet ./... && "$staticcheck" ./...) || return
    done
}
