# shellcheck shell=bash
# The network of the node: an address on lo, routes, and firewall rules that prevent traffic between pods and other
# machines.

# Settings that kubelet, kube-proxy and `up` change, and that `down` restores.
kernel_settings=(
    net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables net.ipv4.conf.all.route_localnet
    net.netfilter.nf_conntrack_max kernel.panic kernel.panic_on_oops kernel.keys.root_maxkeys
    kernel.keys.root_maxbytes vm.overcommit_memory vm.panic_on_oom
)

# Whether the only node of the machine belongs to this home. This is true before anything of the node exists, and until
# everything is removed, so that another home never removes parts of it.
holds_node() { [[ -f $home/sysctl ]]; }

# Created before all other rules, and removed after them.
rules_are_ours() { iptables -w -n -L SYNOD-E2E >/dev/null 2>&1; }

# The node must be the only Kubernetes on the machine. `down` removes all firewall rules of kube-proxy, kubelet and the
# CNI plug-ins by the names of their chains, because a rule does not show which cluster it belongs to.
check_claim() {
    local foreign port
    if rules_are_ours; then
        holds_node || fail "the node of this machine belongs to another SYNOD_E2E_HOME; stop that cluster first"
        return
    fi
    foreign=$({ iptables-save; ip6tables-save; } 2>/dev/null | sed -nE 's/^:((KUBE|CNI)-[^ ]+).*/\1/p' | sed 3q) ||
        true # sed ends before the list does
    [[ -z $foreign ]] ||
        fail "another Kubernetes or CNI network is on this machine; its firewall has chains such as" \
            "$(xargs <<<"$foreign"). A second node would break it. Use another machine, or set KUBECONFIG to use that" \
            "Kubernetes. If it no longer exists, remove these chains, or restart the machine"
    for port in 10248 10256; do
        ! (exec 7<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null ||
            fail "a server answers on 127.0.0.1:$port, the port of kubelet or kube-proxy, so another Kubernetes runs" \
                "on this machine. A second node would break it. Use another machine, or set KUBECONFIG"
    done
}

raise_network() {
    local chain setting value
    # There may be no modprobe if the modules are built in or loaded. Missing functions are reported below.
    modprobe -qa br_netfilter overlay 2>/dev/null || true
    if ! holds_node; then
        for setting in "${kernel_settings[@]}"; do
            ! value=$(sysctl -n "$setting" 2>/dev/null) || echo "$setting=$value"
        done >"$home/sysctl"
    fi
    sysctl -qw net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1 ||
        fail "the kernel does not filter bridged packets; load the module with modprobe br_netfilter"
    # The API server must not advertise a loopback address, so lo gets another one.
    [[ $(ip -4 addr show dev lo) == *" $node_address/32 "* ]] || ip addr add "$node_address/32" dev lo
    # Packets for services without a rule, and for pods that do not exist, stay on this machine.
    ip route replace "$services" dev lo src "$node_address"
    ip route replace unreachable "$pods" metric 9000
    if ! rules_are_ours; then
        iptables -w -N SYNOD-E2E
        iptables -w -A SYNOD-E2E -i lo -j RETURN
        iptables -w -A SYNOD-E2E -s "$network" ! -d "$network" -j REJECT
        # Accepts packets from the bridge and from added nodes, because Docker sets the policy of FORWARD to DROP.
        iptables -w -A SYNOD-E2E -i synod+ -d "$network" -j ACCEPT
        iptables -w -A SYNOD-E2E -d "$network" -j DROP
    fi
    for chain in FORWARD INPUT; do
        iptables -w -C "$chain" -j SYNOD-E2E 2>/dev/null || iptables -w -I "$chain" -j SYNOD-E2E
    done
}

lower_network() {
    local chain setting
    # After a restart of the machine, all existing rules belong to others.
    if rules_are_ours; then
        [[ ! -x $(stored kube-proxy) ]] || "$(stored kube-proxy)" --cleanup >>"$home/logs/kube-proxy.log" 2>&1
        remove_chains
        for chain in FORWARD INPUT; do iptables -w -D "$chain" -j SYNOD-E2E; done 2>/dev/null
        { iptables -w -F SYNOD-E2E && iptables -w -X SYNOD-E2E; } 2>/dev/null
    fi
    ip link del "$bridge" 2>/dev/null
    ip route flush root "$pods" type blackhole # those of added nodes
    ip route del "$services" dev lo 2>/dev/null
    ip route del unreachable "$pods" metric 9000 2>/dev/null
    ip addr del "$node_address/32" dev lo 2>/dev/null
    while read -r setting; do sysctl -qw "$setting" 2>/dev/null; done <"$home/sysctl"
    rm -f "$home/sysctl"
}

# Removes the rules of kube-proxy, kubelet and the portmap plug-in, whose chains all begin with KUBE- or CNI-.
remove_chains() {
    local family table
    for family in iptables ip6tables; do
        for table in nat filter mangle raw; do
            if "$family-save" -t "$table" 2>/dev/null | grep -qE -- '(KUBE|CNI)-'; then
                "$family-save" -t "$table" 2>/dev/null | grep -vE -- '(KUBE|CNI)-' | "$family-restore" -w -T "$table"
            fi
        done
    done
}
