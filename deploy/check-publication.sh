# shellcheck shell=bash
# shellcheck disable=SC2154 # tree, work, release, version and helm come from deploy/check
# The part of deploy/check that publishes a release in registries on loopback, and installs it from there.

registries=()
architecture=$(dpkg --print-architecture)

find_publication_tools() {
    command -v docker-registry >/dev/null && command -v htpasswd >/dev/null && command -v jq >/dev/null ||
        fail "programs are missing; install the packages docker-registry, apache2-utils and jq"
    find_tool crane && crane=$SYNOD_TOOL && find_tool cosign && cosign=$SYNOD_TOOL &&
        find_tool actionlint && actionlint=$SYNOD_TOOL || exit 2
}

# Starts a registry with TLS and a password, logs in, and sets "host". Tools would try HTTP for 127.0.0.1.
start_registry() {
    local folder=$work/registry-${#registries[@]} end=$((SECONDS + 120))
    mkdir "$folder" && touch "$folder/log"
    cat >"$folder/config.yaml" <<YAML
version: 0.1
storage: {filesystem: {rootdirectory: "$folder/data"}}
auth: {htpasswd: {realm: check, path: "$work/htpasswd"}}
http: {addr: "127.0.0.2:0", tls: {certificate: "$work/tls.crt", key: "$work/tls.key"}}
YAML
    docker-registry serve "$folder/config.yaml" >"$folder/log" 2>&1 &
    registries+=($!)
    until host=$(grep -m1 -oE '127\.0\.0\.2:[1-9][0-9]*' "$folder/log"); do
        ((SECONDS < end)) || fail "the registry has not started: $(<"$folder/log")"
        sleep 0.1
    done
    "$crane" auth login "$host" --username check --password-stdin <<<"$password" 2>/dev/null
}

stop_publication() {
    ((${#registries[@]} == 0)) || kill "${registries[@]}" 2>/dev/null || true
    [[ -n ${node_home:-} ]] || return 0
    if "$tree/tests/pods/cluster" down --purge 2>"$work/said"; then rm -rf "$node_home"; else cat "$work/said" >&2; fi
}

# publish PATH OPTION...: publishes in the first registry, and writes the folder $work/published.
publish() {
    local path=$1
    shift
    rm -rf "$work/published"
    "$tree/deploy/release" --publish "$first/$path" --into "$work/published" "$@"
}

publish_both() { publish team --from "$release" --from "$work/foreign" --key "$work/cosign.key"; }

# variant FOLDER ARCHITECTURE FILTER: copies the release, and changes the configuration of its images with jq.
variant() {
    local tar
    cp -R "$release" "$1"
    for tar in "$1"/images/*.tar; do
        mkdir "$work/image" && tar -xf "$tar" -C "$work/image"
        tar -xOf "$tar" config.json | jq -c ".architecture = \"$2\" | $3" >"$work/image/config.json"
        rm "$tar"
        (cd "$work/image" && tar -cf "${tar%-*}-$2.tar" -- *)
        rm -r "$work/image"
    done
    (cd "$1" && rm SHA256SUMS && find . -type f -exec sha256sum {} + >"$work/sums" && mv "$work/sums" SHA256SUMS)
}

# Prints all tags below a path with their digests.
tags_of() {
    local repository tag
    for repository in "$1"/synod{,/operator,/sidecar}; do
        for tag in $("$crane" ls "$repository" | sort); do echo "$tag $("$crane" digest "$repository:$tag")"; done
    done
}

verify() { "$cosign" "$1" --key "$work/cosign.pub" --rekor-threshold=0 "${@:2}"; }

is_signed() {
    local repository each image
    for repository in "$1"/synod{,/operator,/sidecar}; do verify verify "$repository:$version"; done
    for each in amd64 arm64; do
        image=$("$crane" digest --full-ref --platform "linux/$each" "$1/synod/sidecar:$version")
        verify verify-attestation --type cyclonedx "$image" | jq -r '.payload | @base64d' |
            jq -r '.predicate.components[].name' | grep -x ca-certificates
    done
}

# This registry cannot make tags immutable, but its log shows whether one was overwritten.
writes_each_tag_once() {
    grep -oE '"PUT /v2/team/[^ ]*/manifests/[^ :]* ' "$work/registry-0/log" | sort >"$work/written"
    grep /sha256- "$work/written"
    diff "$work/written" <(uniq "$work/written")
}

has_both_architectures() {
    local program
    variant "$work/foreign" "$foreign" .
    publish_both
    for program in operator sidecar; do
        "$crane" manifest "$first/team/synod/$program:$version" | jq -e '[.manifests[].platform.architecture] ==
            ["amd64", "arm64"]'
    done
}

has_signed_checksums() {
    cd "$work/published" || return
    local bundle=(--bundle SHA256SUMS.sigstore.json)
    verify verify-blob "${bundle[@]}" SHA256SUMS
    sha256sum --check --quiet SHA256SUMS
    refuses 'invalid signature' verify verify-blob "${bundle[@]}" "$release/SHA256SUMS"
    "$cosign" generate-key-pair --output-key-prefix "$work/another"
    refuses 'invalid signature' "$cosign" verify-blob --key "$work/another.pub" --rekor-threshold=0 "${bundle[@]}" \
        SHA256SUMS
}

# Prints the images of Synod that the input names.
images_in() { grep -hE '^ *(image|value): ' "$@" | grep -oE '[^ "]*synod/(operator|sidecar)[:@][^ "]*' | sort -u; }

# Prints both images below the path $1, with the digests of the first publication.
published_images() {
    local program
    for program in operator sidecar; do
        echo "$1/synod/$program:$version@$("$crane" digest "$first/team/synod/$program:$version")"
    done
}

names_the_images() {
    "$helm" template synod "oci://$first/team/synod" --version "$version" >"$work/rendered.yaml"
    diff <(published_images "$first/team") <(images_in "$work/rendered.yaml")
    diff <(published_images "$first/team") <(images_in -r "$work/published"/{synod.yaml,examples})
    grep 'imagePullPolicy: IfNotPresent' "$work/rendered.yaml"
    grep 'imagePullPolicy: IfNotPresent' "$work/published/synod.yaml"
    "$helm" template synod "$work/published/synod-$version.tgz" --set image.tag=own \
        --set sidecar.image.repository=own/image |
        grep -cE "\"($first/team/synod/operator:own|own/image:$version)\"" | grep -x 2
    grep -F "oci://$first/team/synod " "$work/published/README.md"
}

repeats() {
    tags_of "$first/team" >"$work/tags"
    cp "$work/published/SHA256SUMS" "$work/published-sums"
    publish_both
    diff "$work/tags" <(tags_of "$first/team")
    diff "$work/published-sums" "$work/published/SHA256SUMS"
}

keeps_a_version() {
    variant "$work/other" "$architecture" '.config.Labels.other = "bytes"'
    refuses 'already published with other content' publish team --from "$work/other" --from "$work/foreign"
    refuses 'already published with other content' publish team --from "$release"
    diff "$work/tags" <(tags_of "$first/team")
    "$helm" push "$release/synod-$version.tgz" "oci://$first/taken"
    refuses "taken/synod:$version is already published" publish taken --from "$release"
}

refuses_wrong_folders() {
    refuses 'once for each architecture' publish wrong --from "$release" --from "$work/other"
    variant "$work/later" "$foreign" '.config.Labels["org.opencontainers.image.revision"] = "later"'
    refuses 'build both from one commit' publish wrong --from "$release" --from "$work/later"
    echo >>"$work/other/synod.yaml"
    refuses 'differ from its SHA256SUMS' publish wrong --from "$work/other"
    refuses NAME_UNKNOWN "$crane" ls "$first/wrong/synod/operator"
}

# Kills the publication after its first write, then after its second one, and so on, until it ends by itself.
survives_interruptions() {
    local tool writes=0
    for tool in crane helm; do
        cat >"$work/killing-$tool" <<SH
#!/bin/bash
"${!tool}" "\$@" || exit
[[ \$1 == push || \$1 == index ]] || exit 0
echo >>"$work/writes"
((\$(wc -l <"$work/writes") < KILL_AFTER)) || kill -KILL 0
SH
        chmod +x "$work/killing-$tool"
    done
    while :; do
        writes=$((writes + 1))
        rm -rf "$work/writes" "$work/published"
        if KILL_AFTER=$writes SYNOD_CRANE=$work/killing-crane SYNOD_HELM=$work/killing-helm setsid --wait \
            "$tree/deploy/release" --publish "$first/cut-$writes" --from "$release" --into "$work/published"; then
            break
        fi
        (($(wc -l <"$work/writes") == writes))
        if "$crane" digest "$first/cut-$writes/synod:$version"; then
            "$crane" validate --fast --remote "$first/cut-$writes/synod/operator:$version"
            "$crane" validate --fast --remote "$first/cut-$writes/synod/sidecar:$version"
        fi
        publish "cut-$writes" --from "$release"
        "$crane" digest "$first/cut-$writes/synod:$version"
    done
    ((writes == 6))
}

refuses_a_wrong_password() {
    export DOCKER_CONFIG=$work/wrong-login
    "$crane" auth login "$first" --username check --password wrong
    refuses 'refuses the login' publish team --from "$release"
    COSIGN_PASSWORD=wrong refuses 'cosign cannot open' publish team --from "$release" --key "$work/cosign.key"
}

creates_a_hidden_repository() {
    cat >"$work/denied-crane" <<SH
#!/bin/bash
set -o pipefail
{ "$crane" "\$@" 2>&1 >&3 | sed -E 's/(MANIFEST|NAME)_UNKNOWN/DENIED/' >&2; } 3>&1
SH
    chmod +x "$work/denied-crane"
    refuses DENIED "$work/denied-crane" manifest "$first/hidden/synod:$version"
    SYNOD_CRANE=$work/denied-crane publish hidden --from "$release"
    "$crane" digest "$first/hidden/synod:$version"
}

copies() {
    local repository
    for repository in synod/operator synod/sidecar synod; do
        "$crane" copy --all-tags "$first/team/$repository" "$second/mirror/$repository"
    done
    is_signed "$second/mirror"
    diff <(published_images "$second/mirror") <("$helm" template synod "oci://$second/mirror/synod" --version "$version" \
        --set "image.registry=$second/mirror" --set "sidecar.image.registry=$second/mirror" | images_in)
}

notices_a_changed_image() {
    local image=$second/mirror/synod/operator:$version
    "$crane" mutate --platform "linux/$architecture" --label changed=yes --tag "$image" "$image"
    refuses 'no signatures found' verify verify "$image"
}

check_publication() {
    foreign=arm64
    [[ $architecture != arm64 ]] || foreign=amd64
    password=$(openssl rand -hex 16)
    htpasswd -iBc "$work/htpasswd" check <<<"$password" 2>/dev/null
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=check \
        -addext subjectAltName=IP:127.0.0.2 -keyout "$work/tls.key" -out "$work/tls.crt" 2>/dev/null
    export SSL_CERT_FILE=$work/tls.crt DOCKER_CONFIG=$work/login COSIGN_PASSWORD=$password
    export HELM_CONFIG_HOME=$work/helm HELM_CACHE_HOME=$work/helm
    "$cosign" generate-key-pair --output-key-prefix "$work/cosign" 2>/dev/null
    start_registry && first=$host
    start_registry && second=$host

    it "actionlint accepts the workflows" "$actionlint" "$tree"/.github/workflows/*.yml
    it "an interrupted publication leaves no chart without its images, and can be repeated" survives_interruptions
    it "a wrong password of the registry or of the key is reported" refuses_a_wrong_password
    it "a registry may deny access to a repository until it exists" creates_a_hidden_repository
    it "the folders of two architectures are published as one index" has_both_architectures
    it "the images and the chart are signed, and the list of components is attached" is_signed "$first/team"
    it "the checksums of the published folder are signed" has_signed_checksums
    it "the chart, the manifests and the examples name the images by registry and digest" names_the_images
    it "a repeated publication changes nothing" repeats
    it "no tag is overwritten, so the registry may have immutable tags" writes_each_tag_once
    cp -R "$work/published/examples" "$work/" || true
    it "other bytes under a published version are refused" keeps_a_version
    it "folders that are damaged or do not belong together are refused" refuses_wrong_folders
    it "a copy in another registry keeps its digests and signatures" copies
    it "a changed image fails the verification" notices_a_changed_image
    kill "${registries[1]}" && wait "${registries[1]}" || true
    unset 'registries[1]'
    it "an unreachable registry is reported" refuses 'cannot be reached' \
        "$tree/deploy/release" --publish "$second/team" --from "$release"
}

# ---- Nodes ----------------------------------------------------------------------------------------------------------

node_images() { ctr -a "$node_home/containerd/run/containerd.sock" -n k8s.io images "$@"; }

# Otherwise the next pod would find the image on the node, and would not need its Secret.
forget_sidecar() {
    local names
    mapfile -t names < <(node_images ls -q "target.digest==$("$crane" digest "$first/team/synod/sidecar:$version")")
    node_images rm "${names[@]}"
}

# has_pulled PATTERN: a node has pulled the image of a container. The pattern matches "NAMESPACE/POD CONTAINER".
has_pulled() {
    kubectl get events -A --field-selector reason=Pulling -o json |
        jq -r '.items[].involvedObject | "\(.namespace)/\(.name) \(.fieldPath)"' | grep -E "$1"
}

# Runs a command, and then shows warnings, pods and conditions, which explain a failure.
with_events() {
    trap 'kubectl get events -A --field-selector type=Warning --sort-by=.lastTimestamp | tail -n 8
        kubectl get pods -A
        kubectl get coordinationclusters -A -o yaml | grep "^ *message:" || true' EXIT
    "$@"
}

pulls_nothing_unpublished() {
    local chart=(synod "$release/synod-$version.tgz" --namespace unpublished --set replicas=1 --set crds.create=false)
    "$helm" template "${chart[@]}" | grep 'imagePullPolicy: Never' # otherwise the node would ask another machine
    "$helm" install "${chart[@]}" --create-namespace
    kubectl -n unpublished wait deployment/synod-operator --timeout=2m --for=jsonpath='{.status.replicas}=1'
    kubectl -n unpublished wait pod --all --timeout=5m \
        --for=jsonpath='{.status.containerStatuses[0].state.waiting.reason}=ErrImageNeverPull'
    "$helm" uninstall synod --namespace unpublished
}

# Adds pull Secrets to the example, as docs/operate/install.md describes it, and a backup.
give_secrets() {
    local space
    for space in synod-system platform billing shipping; do
        kubectl create namespace $space --save-config
        kubectl -n $space create secret docker-registry registry --docker-server="$first" --docker-username=check \
            --docker-password="$password"
    done
    for space in billing shipping; do
        kubectl -n $space wait serviceaccount/default --for=create --timeout=2m
        kubectl -n $space patch serviceaccount default -p '{"imagePullSecrets": [{"name": "registry"}]}'
    done
    cat >>"$work/examples/teams/platform.yaml" <<'YAML'
  pods: {imagePullSecrets: [{name: registry}]}
  backup: {persistentVolumeClaim: backups, schedule: "0 0 29 2 *"}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups, namespace: platform}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
YAML
}

runs_the_readme() {
    local commands command options="--set 'imagePullSecrets={registry}'"
    [[ $version != *-* ]] || options+=" --version $version" # Helm does not choose a release candidate
    give_secrets
    cd "$work" || return
    mapfile -t commands < <({ grep '^helm install .* oci:' "$tree/README.md" &&
        sed '/logs deployment/q' "$tree/docs/operate/many-teams.md" | grep '^kubectl '; } |
        sed "s/ *# .*//; s|registry.example.com|$first|")
    for command in "${commands[@]}"; do
        case $command in
            helm*) eval "\"\$helm\" ${command#helm } $options" ;;
            *billing.yaml*) forget_sidecar && eval "$command" ;;
            *' -f') grep -m1 stored < <(timeout 5m bash -c "$command") ;; # it follows a log
            *) eval "$command" ;;
        esac
    done
    has_pulled '^synod-system/synod-operator-'
    has_pulled '^platform/shared-[0-9] '
    has_pulled '^(billing|shipping)/worker-.* spec.initContainers\{synod\}'
}

runs_a_job() {
    kubectl -n shipping rollout status deployment/worker --timeout=5m
    forget_sidecar
    kubectl -n platform create job now --from=cronjob/shared-backup
    kubectl -n platform wait job/now --for=condition=Complete --timeout=5m
    has_pulled '^platform/now-'
}

# The node has its own folder, because the usual one keeps the images of earlier runs.
check_nodes() {
    node_home=$(mktemp -d /var/tmp/synod-release.XXXXXX) && chmod 755 "$node_home"
    export SYNOD_E2E_HOME=$node_home
    it "a node without images of Synod starts" "$tree/tests/pods/cluster" up
    [[ -f $node_home/kubeconfig/admin ]] || return 0
    eval "$("$tree/tests/pods/cluster" env)"
    # Without this file, containerd would use HTTP for an address on loopback.
    mkdir -p "$node_home/conf/registries/$first"
    printf 'server = "https://%s"\n[host."https://%s"]\nca = "%s"\n' "$first" "$first" "$work/tls.crt" \
        >"$node_home/conf/registries/$first/hosts.toml"
    it "the unpublished chart does not pull a missing image" with_events pulls_nothing_unpublished
    it "the README installs, and two teams run, with pull Secrets for the operator, members and agents" \
        with_events runs_the_readme
    it "a Job pulls its image with the Secret of its cluster" with_events runs_a_job
    check_pages
}
