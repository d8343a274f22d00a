# shellcheck shell=bash

# Writes the image in the tar $1 under the tag $3 into the tar $2. Changing a cluster to this tag causes a rolling
# update.
rename_image() {
    local folder
    [[ ! $2 -nt $1 ]] || return 0
    folder=$(mktemp -d)
    tar -xf "$1" -C "$folder"
    sed -i -E "s#\"RepoTags\":\[\"([^\":]+):[^\"]+\"#\"RepoTags\":[\"\1:$3\"#" "$folder/manifest.json"
    tar -cf "$2" -C "$folder" .
    rm -rf "$folder"
}
