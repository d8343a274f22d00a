# shellcheck shell=bash
# Nodes that are added to the first one. Each has its own namespaces for network, mounts and processes, so that it can
# fail alone. Node N has the folder nodeN, the address 198.18.N.1, and the rest of that /24 for its pods. This machine
# routes between the nodes.

added_nodes() { find "$home" -maxdepth 1 -name 'node[1-9]' | sed 's/.*node//' | sort; }

# change_nodes ACTION NUMBER...
change_nodes() {
    local action=${1:-} number
    [[ $action == @(start|cut|isolate|connect|remove) && $# -gt 1 ]] ||
        usage_error "node needs an action (start, cut, isolate, connect or remove) and the numbers of nodes"
    alive containerd || fail "no node runs at $home; start one with tests/pods/cluster up"
    shift
    for number in "$@"; do
        [[ $number == [1-9] ]] || usage_error "the number of a node is '$number'; allowed: 1 to 9"
        [[ $action == @(start|remove) ]] || alive "node$number" || fail "node$number does not run"
    done
    case $action in
        start)
            [[ -z $policies ]] || build_programs policies
            for number in "$@"; do alive "node$number" || switch_on "$number"; done
            for number in "$@"; do
                await 180 "node$number has started" "node$number" test -f "$home/node$number/started"
            done
            ;;
        cut)
            for number in "$@"; do isolate_node "$number"; done # all fall silent before the first one ends
            for number in "$@"; do switch_off "$number"; done
            ;;
        *) for number in "$@"; do "${action}_node" "$number"; done ;;
    esac
}

# Nobody gets an error for the dropped packets, as after a real failure.
isolate_node() {
    ip route replace blackhole "198.18.$1.0/24"
    iptables -w -C SYNOD-E2E -i "synod-node$1" -j DROP 2>/dev/null || iptables -w -I SYNOD-E2E -i "synod-node$1" -j DROP
}

connect_node() {
    ip route replace "198.18.$1.0/24" via "198.18.$1.1" dev "synod-node$1" onlink src "$machine_address"
    iptables -w -D SYNOD-E2E -i "synod-node$1" -j DROP 2>/dev/null || true
}

switch_on() {
    local folder=$home/node$1
    if [[ ! -f $folder/disk ]]; then
        mkdir -p "$folder"/{logs,pids,kubeconfig,pki,volumes}
        chmod 700 "$folder"/{kubeconfig,pki}
        cp "$pki"/ca.{crt,key} "$folder/pki"
        truncate -s 8G "$folder/disk.new"
        mkfs.ext4 -q -E lazy_itable_init=1,lazy_journal_init=1 "$folder/disk.new"
        mv "$folder/disk.new" "$folder/disk"
    fi
    rm -f "$folder/started"
    start "node$1" unshare --net --mount --propagation slave --pid --mount-proc --kill-child \
        "$here/cluster" boot "$1" ${policies:+"$policies"}
    await 30 "node$1 has its namespaces" "node$1" first_process "$1"
    ip link add "synod-node$1" up type veth peer name uplink netns "$(first_process "$1")"
    connect_node "$1"
}

# The first process in the namespaces of a node. When it ends, the kernel kills all others.
first_process() { pgrep -P "$(pid_of "node$1")"; }

switch_off() {
    local folder=$home/node$1 first end=$((SECONDS + 60))
    if alive "node$1" && first=$(first_process "$1"); then
        # Killing processes loses nothing in the page cache. So the file system of the volumes is stopped first, without
        # a flush (EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH). The test keeps this away from any other one.
        if [[ $(findmnt -N "$first" -no SOURCE -M "$folder/volumes") == /dev/loop* ]]; then
            perl -e 'open F, "<", shift and ioctl F, 0x8004587D, $flags = pack "L", 2 or die "cannot stop the disk: $!\n"' \
                "/proc/$first/root$folder/volumes"
        fi
        kill -KILL "$first"
    fi
    while alive "node$1" || [[ -n $(losetup -j "$folder/disk") ]]; do
        ((SECONDS < end)) || { say "node$1 has not ended within 60 s" && return 1; }
        sleep 0.1
    done
    ip link del "synod-node$1" 2>/dev/null || true # the kernel may have been faster
}

remove_node() {
    isolate_node "$1"
    switch_off "$1"
    rm -rf "${home:?}/node$1"
}

# Runs as the first process of a node. It starts the components as `up` does, with the folder of the node as its home.
# shellcheck disable=SC2034 # the other files read these variables
boot_node() {
    (($$ == 1)) || usage_error "unknown command 'boot'"
    local path
    node=node$1 node_address=198.18.$1.1 node_pods=198.18.$1.0/24 api_address=$machine_address api_port=6443
    home=$home/$node cgroup=$cgroup/$node dns_address=$added_dns_address
    conf=$home/conf pki=$home/pki containerd_socket=$home/containerd/run/containerd.sock
    rm -rf "$home"/{pids/*,cni,containerd/{run,runc}} # a machine loses these when it restarts
    for path in /var/lib/{kubelet,cni} /var/log/containers /run/containerd; do # all nodes would share these
        mkdir -p "$path"
        mount -t tmpfs tmpfs "$path"
    done
    mount -o loop,noinit_itable "$home/disk" "$home/volumes"
    mount --make-rshared /
    until ip link set uplink up 2>/dev/null; do sleep 0.1; done
    ip link set lo up
    ip addr add "$node_address/32" dev uplink
    ip route add default via "$machine_address" dev uplink onlink
    sysctl -qw net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1
    [[ -f $home/kubeconfig/provisioner ]] || certify_node
    configure_node
    start_containers pause coredns
    start_node_components --node-labels=synod.e2e/added=true --register-with-taints=synod.e2e/added:NoSchedule
    if [[ -n $policies ]]; then
        start policies "$(stored policies)" -kubeconfig "$KUBECONFIG" -node "$node" -services "$services"
        await 30 "NetworkPolicies are enforced" policies iptables -w -n -L KUBE-ROUTER-FORWARD
    fi
    touch "$home/started"
    sleep infinity # meanwhile, bash collects the processes that end
}
