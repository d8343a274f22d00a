# shellcheck shell=bash
# shellcheck disable=SC2154 # tree, work, first and version come from deploy/check
# The part of deploy/check that follows the pages for platform teams, on the cluster "shared" that was installed from a
# registry. The team billing writes a value, which must survive each step.

# follow PAGE HEADING: runs the first block of commands after the heading, for the cluster "shared".
follow() {
    local commands
    commands=$(sed -n "/^$2\$/,\$p" "$tree/docs/operate/$1" | sed -n '/^ *```sh$/,$p' | sed '1d; /^ *```$/,$d' |
        sed -E 's/\b(orders|ledger)\b/shared/g')
    [[ -n $commands ]] || fail "$1 has no commands after '$2'"
    bash -exc "$commands"
}

of_cluster() { kubectl get coordinationcluster shared -o "jsonpath=$1"; }

await_ready() { kubectl wait --for=condition=Ready coordinationcluster/shared --timeout=10m; }

# An agent needs some time to find a new cluster.
as_billing() {
    local end=$((SECONDS + 300))
    until kubectl -n billing exec deployment/worker -c app -- synodctl "$@"; do
        ((SECONDS < end)) || return 1
    done
}

has_the_value() { as_billing kv get billing/kept | grep -x before; }

# The same image under its tag stands for an earlier release.
follows_the_upgrade() {
    local earlier=$first/team/synod/sidecar:$version
    as_billing kv put billing/kept before
    kubectl patch coordinationcluster shared --type=merge -p '{"spec":{"image":"'"$earlier"'"}}'
    kubectl wait coordinationcluster/shared --for="jsonpath={.status.image}=$earlier" --timeout=10m
    await_ready
    follow upgrade.md '## The sidecar'
    kubectl get pod shared-{0..2} -o json | jq -r '.items[].spec | .containers + .initContainers | .[].image' |
        grep -c "^$first/team/synod/sidecar[^ ]*@sha256:" | grep -x 3
    has_the_value
}

follows_the_backup_and_the_restore() {
    as_billing kv put billing/kept before
    follow back-up-and-restore.md '## Back up now'
    as_billing kv put billing/kept after
    follow back-up-and-restore.md '### Go back to an earlier backup'
    sed 's/^spec:$/&\n  bootstrap: {restore: {backup: Latest}}/' "$work/examples/teams/platform.yaml" |
        kubectl apply -f -
    await_ready
    of_cluster '{.status.restoreResult}' | grep -F .backup
    has_the_value
}

follows_the_recovery() {
    local member
    member=$(of_cluster '{.status.members[?(@.name=="shared-1")].id}')
    kubectl annotate coordinationcluster shared synod.dev/paused=true
    kubectl delete persistentvolumeclaim synod-shared-{0,2} --wait=false
    kubectl delete pod shared-{0,2}
    kubectl annotate coordinationcluster shared synod.dev/paused-
    kubectl wait coordinationcluster/shared --timeout=5m \
        --for='jsonpath={.status.conditions[?(@.type=="Available")].reason}=QuorumLost'
    follow recovery.md '## On Kubernetes'
    kubectl annotate coordinationcluster shared "synod.dev/recover-from=$member" --overwrite
    await_ready
    has_the_value
}

check_pages() {
    kubectl config set-context --current --namespace platform >/dev/null
    it "the page for upgrades works after this installation" with_events follows_the_upgrade
    it "the page for backups and restores works after it" with_events follows_the_backup_and_the_restore
    it "the page for recovery works after it" with_events follows_the_recovery
}
