# shellcheck shell=bash
# shellcheck disable=SC2154 # registry, key, folders, new, fail, pack and write_checksums come from deploy/release
# Publishes the folders of a release, one for each architecture, and writes the folder that matches the publication.
# A tag that exists is never changed, and the chart is pushed after its images. So every step can be repeated.

# This configuration names no service, so cosign contacts only the registry.
signing=(--yes --signing-config "$tree/deploy/signing-config.json")

# Checks everything that can be checked before a build.
prepare_publication() {
    . "$tree/.mvn/find-tools.sh"
    find_tool crane && crane=$SYNOD_TOOL && find_tool helm && helm=$SYNOD_TOOL || exit 1
    command -v jq >/dev/null || fail "jq is not on the PATH; install the package jq"
    if [[ -n $key ]]; then
        find_tool cosign && cosign=$SYNOD_TOOL || exit 1
        "$cosign" verify --help | grep -e --rekor-threshold >/dev/null ||
            fail "$cosign is too old; install cosign 3.1.7 or later"
        public_key=$("$cosign" public-key --key "$key") ||
            fail "--key is '$key', which cosign cannot open; check the file, and its password in COSIGN_PASSWORD"
    fi
    manifest_of "synod:$version" >/dev/null
}

# Prints the manifest of $1 in the registry, or nothing if it does not exist. The patterns are error codes of registries.
manifest_of() {
    local error status=0
    { error=$("$crane" manifest "$registry/$1" 2>&1 >&3) || status=$?; } 3>&1
    ((status != 0)) || return 0
    case $error in
        # Some registries answer DENIED for a repository that the first push creates. If it exists, the push fails too.
        *MANIFEST_UNKNOWN* | *NAME_UNKNOWN* | *NOT_FOUND* | *DENIED*) ;;
        *UNAUTHORIZED*)
            fail "${registry%%/*} refuses the login; log in with crane auth login, and check that you may use
this repository: $registry/${1%:*}. Some registries need you to create it first.
$error"
            ;;
        *) fail "${registry%%/*} cannot be reached; check its name, its certificate and the network"$'\n'"$error" ;;
    esac
}

# run WHAT COMMAND...: shows the output of the command only if it fails.
run() {
    local what=$1 said
    shift
    echo "$what" >&2
    said=$("$@" 2>&1) || fail "$what failed; correct the cause, and repeat this command"$'\n'"$said"
}

other_bytes() {
    fail "$registry/$1:$version is already published with other content. A published version is never changed: use
another --version, or repeat the publication with --from and the folders of all its architectures"
}

# Copies the first folder to $new, with the images, programs and lists of components of the others.
merge_folders() {
    local folder images architecture commit first='' list=synod-$version
    for folder in "${folders[@]}"; do
        (cd "$folder" && sha256sum --check --quiet SHA256SUMS) >&2 ||
            fail "files in '$folder' differ from its SHA256SUMS; build or copy the release again"
        images=("$folder/images/operator-$version"-linux-*.tar)
        [[ ${#images[@]} == 1 && -f ${images[0]} && -f $folder/$list.cdx.json ]] ||
            fail "'$folder' is not a build of version $version; give --from the folders that deploy/release has built"
        architecture=${images[0]##*-} architecture=${architecture%.tar}
        commit=$(tar -xOf "${images[0]}" config.json | jq -r '.config.Labels["org.opencontainers.image.revision"]')
        [[ -n $first ]] || cp -R "$folder/." "$new/"
        [[ $commit == "${first:=$commit}" ]] ||
            fail "'$folder' is a build of commit $commit, but '${folders[0]}' of $first; build both from one commit"
        [[ ! -f $new/$list-linux-$architecture.cdx.json ]] ||
            fail "two folders have the architecture $architecture; give --from once for each architecture"
        cp "$folder"/images/*.tar "$new/images/"
        cp "$folder/synodctl-$version"-linux-*.tar.gz "$new/"
        cp "$folder/$list.cdx.json" "$new/$list-linux-$architecture.cdx.json"
    done
    rm "$new/$list.cdx.json" "$new/SHA256SUMS"
}

# Pushes an index of all architectures for both programs, and sets their digests.
push_images() {
    local program tar digest manifest parts
    local -A wanted=() present=()
    for program in operator sidecar; do
        for tar in "$new/images/$program"-*.tar; do
            wanted[$program]+=$("$crane" digest --tarball "$tar")$'\n'
        done
        manifest=$(manifest_of "synod/$program:$version")
        present[$program]=$manifest
        [[ -z $manifest || $(jq -r '.manifests[]?.digest' <<<"$manifest")$'\n' == "${wanted[$program]}" ]] ||
            other_bytes "synod/$program"
    done
    for program in operator sidecar; do
        if [[ -z ${present[$program]} ]]; then
            parts=()
            for tar in "$new/images/$program"-*.tar; do
                digest=$("$crane" digest --tarball "$tar")
                run "pushing ${tar##*/}" "$crane" push "$tar" "$registry/synod/$program@$digest"
                parts+=(--manifest "$registry/synod/$program@$digest")
            done
            run "pushing synod/$program:$version" "$crane" index append --docker-empty-base "${parts[@]}" \
                --tag "$registry/synod/$program:$version"
        fi
        digests[$program]=$("$crane" digest "$registry/synod/$program:$version")
    done
}

# Makes the chart, the manifests and the examples in $new name the published images.
name_images() {
    local program chart=$target/chart
    rm -rf "$chart" && mkdir "$chart"
    tar -xzf "$new/synod-$version.tgz" -C "$chart"
    sed -i "/^annotations:/a\\  synod.dev/registry: $registry" "$chart/synod/Chart.yaml"
    for program in operator sidecar; do
        sed -i "/^annotations:/a\\  synod.dev/$program-digest: ${digests[$program]}" "$chart/synod/Chart.yaml"
        find "$new/synod.yaml" "$new/examples" -name '*.yaml' -exec \
            sed -i "s|synod/$program:${version//./\\.}|$registry/&@${digests[$program]}|" {} +
    done
    sed -i 's/imagePullPolicy: Never/imagePullPolicy: IfNotPresent/' "$new/synod.yaml"
    sed -i -e "s|^First load both files .*|The images and the chart are published in \`$registry\`.|" \
        -e "s|^helm install synod [^ ]*|helm install synod oci://$registry/synod --version $version|" "$new/README.md"
    pack "$chart" synod synod "$new/synod-$version.tgz"
}

# Compares the archive and not the manifest, in which Helm writes the time.
push_chart() {
    local chart=$new/synod-$version.tgz manifest
    manifest=$(manifest_of "synod:$version")
    if [[ -z $manifest ]]; then
        run "pushing the chart" "$helm" push "$chart" "oci://$registry"
    elif [[ $(jq -r '.layers[0].digest' <<<"$manifest") != "sha256:$(sha256sum <"$chart" | cut -d' ' -f1)" ]]; then
        other_bytes synod
    fi
    digests[chart]=$("$crane" digest "$registry/synod:$version")
}

verify() { "$cosign" "$1" --key "$new/cosign.pub" --rekor-threshold=0 "${@:2}" 2>/dev/null; }

# sign WHAT REFERENCE: each call of cosign would add another signature.
sign() { verify verify "$2" >/dev/null || run "signing $1" "$cosign" sign "${signing[@]}" --key "$key" "$2"; }

# A registry without the referrers API keeps one tag for all that is attached to a digest. If its tags are immutable, it
# refuses a second attachment. So the index gets only the signature, and each image only its signed list.
sign_images() {
    local program tar architecture image list attached
    echo "$public_key" >"$new/cosign.pub"
    for program in operator sidecar; do
        sign "synod/$program" "$registry/synod/$program@${digests[$program]}"
        for tar in "$new/images/$program"-*.tar; do
            architecture=${tar##*-} architecture=${architecture%.tar}
            list=$new/synod-$version-linux-$architecture.cdx.json
            image=$registry/synod/$program@$("$crane" digest --tarball "$tar")
            attached=$(verify verify-attestation --type cyclonedx "$image") || true
            jq -se --slurpfile list "$list" 'any(.payload | @base64d | fromjson | .predicate == $list[0])' \
                <<<"$attached" >/dev/null ||
                run "attaching ${list##*/}" "$cosign" attest "${signing[@]}" --key "$key" --type cyclonedx \
                    --predicate "$list" "$image"
        done
    done
}

publish() {
    local -A digests=()
    merge_folders
    push_images
    name_images
    [[ -z $key ]] || sign_images
    push_chart
    write_checksums
    [[ -n $key ]] || return 0
    sign "the chart" "$registry/synod@${digests[chart]}"
    run "signing the checksums" "$cosign" sign-blob "${signing[@]}" --key "$key" \
        --bundle "$new/SHA256SUMS.sigstore.json" "$new/SHA256SUMS"
}
