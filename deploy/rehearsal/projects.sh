# shellcheck shell=bash
# shellcheck disable=SC2154 # here, tree, work, release and version come from deploy/rehearsal/run
# The new projects of the rehearsal. Each installs a client by its name, and takes a lock at a member of the release.

old_grpc=1.68.1 old_netty=4.1.110.Final old_protobuf=3.25.9 new_protobuf=4.37.1

# example LANGUAGE PAGE: prints the first block of this language.
example() { awk -v fence='```'"$1" 'inside && /^ *```$/ {exit} inside; $1 == fence {inside = 1}' "$2"; }

# Starts a member on the default ports, and an agent with a Unix socket.
start_sidecars() {
    mkdir "$work/synod"
    tar -xzf "$release/synodctl-$version-linux-$(uname -m).tar.gz" -C "$work/synod" --strip-components=1
    unset SYNOD_ENDPOINT SYNOD_HTTP_ENDPOINT SYNOD_NAMESPACE SYNOD_TOKEN_FILE
    sed 's/replicas: 3/replicas: 1/' "$release/examples/minimal.yaml" >"$work/one.yaml"
    serve member http://127.0.0.1:7404 "$work/synod/bin/synodctl" dev -f "$work/one.yaml" --keep-data "$work/data"
    serve agent http://127.0.0.1:7504 "$work/synod/bin/synod" --form agent --members 127.0.0.1:7401 --insecure-peers \
        --native-socket "$work/agent.sock" --listen-native 127.0.0.1:7500 --listen-peers 127.0.0.1:7501 \
        --listen-admin 127.0.0.1:7502 --listen-probes 127.0.0.1:7503 --listen-http 127.0.0.1:7504
}

takes_a_lock() { "$@" 2>&1 | tee "$work/printed" && grep -q 'fencing token [0-9]' "$work/printed"; }

python_project() {
    python3 -m venv "$work/python"
    "$work/python/bin/pip" install --no-cache-dir synod-client
    takes_a_lock "$work/python/bin/python" -c "$(example python "$tree/clients/python/README.md")"
}

node_project() {
    mkdir "$work/node" && cd "$work/node" || return
    npm init --yes
    npm install @synod/client
    example js node_modules/@synod/client/README.md >app.mjs
    takes_a_lock node app.mjs
}

# new_go_project NAME: it has its own cache of modules, and gets the other libraries from that of the user.
new_go_project() {
    mkdir "$work/$1" && cd "$work/$1" || return
    PATH=$(go -C "$tree/clients/go" env GOROOT)/bin:$PATH # an older Go would download this toolchain again
    GOPROXY=file://$(go env GOMODCACHE)/cache/download
    export GOPROXY GOMODCACHE=$work/$1.modules GOSUMDB=off GOFLAGS="${GOFLAGS:-} -trimpath" CGO_ENABLED=0
    go mod init example.com/app
}

go_project() {
    new_go_project go
    # Go then asks git itself, as the public proxy does.
    GOPRIVATE=synod.dev/synod.git go get synod.dev/synod.git/clients/go
    grep -F "synod.dev/synod.git/clients/go v$version" go.mod
    example go "$tree/docs/use/go-client.md" >app.go
    takes_a_lock go run .
}

go_checksums_agree() {
    new_go_project go-from-folder
    GOPROXY=file://$release/go,$GOPROXY go get "synod.dev/synod.git/clients/go@v$version"
    diff <(grep ^synod.dev go.sum) <(grep ^synod.dev "$work/go/go.sum")
}

# ---- Java -----------------------------------------------------------------------------------------------------------

# dependencies GROUP:ARTIFACT[:VERSION]...
dependencies() {
    local coordinates group artifact number
    for coordinates; do
        IFS=: read -r group artifact number <<<"$coordinates"
        echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId>${number:+<version>$number</version>}"
        [[ $artifact != *-bom ]] || echo '<type>pom</type><scope>import</scope>'
        echo '</dependency>'
    done
}

# write_java_project NAME BOMS DEPENDENCY...
write_java_project() {
    local boms
    read -ra boms <<<"$2"
    modules+="<module>$1</module>"
    mkdir -p "$work/java/$1/src/main/java"
    cp "$here/Shop.java" "$work/java/$1/src/main/java"
    cat >"$work/java/$1/pom.xml" <<XML
<project><modelVersion>4.0.0</modelVersion><groupId>org.example</groupId><artifactId>$1</artifactId><version>1</version>
<properties>
<maven.compiler.release>25</maven.compiler.release><project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
</properties>
<repositories><repository><id>synod</id><url>\${synod.repository}</url>
<releases><checksumPolicy>fail</checksumPolicy></releases></repository></repositories>
<dependencyManagement>
<dependencies>$(dependencies "${boms[@]}" "dev.synod:synod-bom:$version")</dependencies>
</dependencyManagement>
<dependencies>$(dependencies "${@:3}" dev.synod:synod-client)</dependencies></project>
XML
}

# build_java_projects URL: Synod comes from this repository.
build_java_projects() {
    local plugins=org.apache.maven.plugins
    rm -rf "$work"/java/{repository/dev/synod,*/target,*/class-path}
    maven_twice -Daether.offline.protocols=file -Daether.offline.hosts=127.0.0.1 "-Dsynod.repository=$1" \
        "-Dmaven.repo.local=$work/java/repository" -f "$work/java/pom.xml" -Dmdep.outputFile=class-path \
        "$plugins:maven-compiler-plugin:$(plugin_version compiler):compile" \
        "$plugins:maven-dependency-plugin:$(plugin_version dependency):build-classpath"
}

plugin_version() { sed -n "s:.*<version.plugin.$1>\(.*\)</.*:\1:p" "$tree/pom.xml"; }

# The local repository links to the user's one, except for dev/synod. So downloads are shared, but Synod is not installed.
download_java_libraries() {
    local entry link modules='' older="io.grpc:grpc-bom:$old_grpc com.google.protobuf:protobuf-bom:$old_protobuf"
    mkdir -p "$work/java/repository/dev/synod"
    for entry in ~/.m2/repository/* ~/.m2/repository/dev/*; do
        link=$work/java/repository/${entry#*/.m2/repository/}
        [[ ! -d $entry || -e $link ]] || ln -s "$entry" "$link"
    done
    write_java_project alone ''
    write_java_project older "$older"
    write_java_project netty "$older io.netty:netty-bom:$old_netty"
    write_java_project direct '' io.grpc:grpc-{netty-shaded,protobuf,stub}:$old_grpc \
        com.google.protobuf:protobuf-java:$old_protobuf
    write_java_project newer "com.google.protobuf:protobuf-bom:$new_protobuf"
    echo "<project><modelVersion>4.0.0</modelVersion><groupId>org.example</groupId><artifactId>all</artifactId>
        <version>1</version><packaging>pom</packaging><modules>$modules</modules></project>" >"$work/java/pom.xml"
    build_java_projects "file://${release// /%20}/maven"
}

# java_project NAME [ENDPOINT]
java_project() {
    cd "$work/java/$1" || return
    SYNOD_ENDPOINT=${2:-127.0.0.1:7400} takes_a_lock "$SYNOD_JDK/bin/java" -XX:TieredStopAtLevel=1 \
        -cp "target/classes:$(<class-path)" Shop
}
