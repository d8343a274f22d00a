# shellcheck shell=bash
# The node: the requirements for the machine, kubelet, kube-proxy, and the add-ons of the cluster.

# A command or a file | the Debian package that contains it.
needed_by_all=("openssl|openssl" "setsid|util-linux" "flock|util-linux")
needed_by_node=(
    "containerd|containerd" "ctr|containerd" "runc|runc" "/usr/lib/cni/bridge|containernetworking-plugins"
    "iptables|iptables" "conntrack|conntrack" "ip|iproute2" "sysctl|procps" "ipset|ipset"
    "mkfs.ext4|e2fsprogs" "losetup|mount" "perl|perl-base"
)

missing_packages() {
    local needed=("${needed_by_all[@]}") line
    [[ $tier != node ]] || needed+=("${needed_by_node[@]}")
    for line in "${needed[@]}"; do
        command -v "${line%|*}" >/dev/null || echo "${line#*|}"
    done | sort -u
}

# Reports everything that is missing at once, and what to do.
check_machine() {
    local packages
    packages=$(missing_packages | xargs)
    [[ -z $packages ]] || fail "programs are missing. On Debian or Ubuntu, run apt-get install" \
        "--no-install-recommends $packages"
    [[ $tier != node || $(id -u) == 0 ]] ||
        fail "the node needs root, but the tiers apiserver and control-plane do not (tests/pods/cluster --help)"
}

# start_node_components [FLAG OF KUBELET]...
# shellcheck disable=SC2120 # added-nodes.sh passes flags
start_node_components() {
    mkdir -p "$home/kubelet" "$home/volumes"
    chmod 711 "$home/volumes"
    start kubelet "$(stored kubelet)" --config="$conf/kubelet.yaml" --kubeconfig="$home/kubeconfig/kubelet" \
        --root-dir="$home/kubelet" --cert-dir="$home/kubelet/pki" --hostname-override="$node" \
        --node-ip="$node_address" --node-labels=topology.kubernetes.io/zone=one "$@"
    start kube-proxy "$(stored kube-proxy)" --config="$conf/kube-proxy.yaml"
    start provisioner "$(stored provisioner)" -kubeconfig "$home/kubeconfig/provisioner" -root "$home/volumes" \
        -node "$node"
    await 90 "kubelet registers the node" kubelet kubectl get node "$node"
    await 90 "the node is ready" kubelet kubectl wait --for=condition=Ready "node/$node" --timeout=1s
    await 30 "kube-proxy is healthy" kube-proxy proxy_healthy
}

start_node() {
    await 30 "the API server's own roles exist" kube-apiserver \
        kubectl get clusterrole system:persistent-volume-provisioner
    kubectl apply --server-side -f "$conf/addons.yaml" >/dev/null
    start_node_components
    await 120 "CoreDNS is ready" kubelet \
        kubectl -n kube-system rollout status deployment/coredns --timeout=1s
}

proxy_healthy() {
    local answer
    exec 7<>/dev/tcp/127.0.0.1/10256 || return 1
    printf 'GET /healthz HTTP/1.0\r\n\r\n' >&7
    read -r answer <&7
    exec 7>&-
    [[ $answer == *" 200 "* ]]
}
