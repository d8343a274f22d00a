# shellcheck shell=bash
# Checks for programs, and prints the command that installs the missing ones on this system. To be sourced (bash).

# Prints the command that installs these packages, which have their names of Debian.
install_command() {
    local packages="$*" jdk=openjdk-25-jdk-headless
    if [[ $(uname -s) == Darwin ]]; then
        echo "brew install ${packages/$jdk/openjdk@25}"
    elif command -v dnf >/dev/null; then
        echo "sudo dnf install ${packages/$jdk/java-25-openjdk-devel}"
    elif command -v zypper >/dev/null; then
        echo "sudo zypper install ${packages/$jdk/java-25-openjdk-devel}"
    elif command -v pacman >/dev/null; then
        echo "sudo pacman -S ${packages/$jdk/jdk-openjdk}"
    elif command -v apt-get >/dev/null; then
        # Debian before 13 has no JDK 25.
        if [[ $packages == *$jdk* ]] && grep -qs '^1[012]\.' /etc/debian_version; then
            echo "sudo apt-get install ${packages/$jdk/temurin-25-jdk}    # first add its source: https://adoptium.net/installation/linux"
        else
            echo "sudo apt-get update && sudo apt-get install $packages"
        fi
    else
        echo "# with the package manager of this system; in Debian, the names are: $packages"
    fi
}

# needs PROGRAM[=PACKAGE]...: fails if a program is not on the PATH, and names all that are missing.
needs() {
    local each programs='' packages=''
    for each in "$@"; do
        command -v "${each%=*}" >/dev/null || programs+=" ${each%=*}" packages+=" ${each#*=}"
    done
    [[ -n $programs ]] || return 0
    printf '%s\n' "$0 needs programs that are not on the PATH:$programs. Install them with:" \
        "  $(install_command "${packages# }")" >&2
    return 1
}

# Fails if Maven is missing or too old. Call find_jdk first.
needs_maven() {
    local version
    needs mvn=maven || return 1
    version=$(JAVA_HOME=$SYNOD_JDK mvn -B --version 2>/dev/null | sed -n 's/.*Apache Maven \([0-9.]*\).*/\1/p')
    case $version in
        [12].* | 3.[0-9].*)
            printf '%s\n' "Maven is $version, but the build needs 3.10 or later. Install it in /usr/local with:" \
                "  sudo .mvn/install-maven" >&2
            return 1
            ;;
    esac
}

# Whether the scripts can build images here, without a container. They take the C library from packages of Debian.
builds_images() { [[ $(uname -s) == Linux ]] && dpkg-query -W libc6 ca-certificates >/dev/null 2>&1; }

# Whether the two small programs in C of the sidecar's image can be built here.
compiles_c() { gcc -E -include stdio.h -x c /dev/null >/dev/null 2>&1; }
