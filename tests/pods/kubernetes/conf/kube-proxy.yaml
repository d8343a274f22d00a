apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: {kubeconfig: @HOME@/kubeconfig/kube-proxy}
mode: iptables
hostnameOverride: @NODE@
bindAddress: @NODE_ADDRESS@
healthzBindAddress: 127.0.0.1:10256
metricsBindAddress: 127.0.0.1:10249
clusterCIDR: @PODS@
detectLocalMode: ClusterCIDR
nodePortAddresses: [@NODE_ADDRESS@/32]
oomScoreAdj: 0
iptables: {localhostNodePorts: false, minSyncPeriod: 0s, syncPeriod: 30s}
# The machine's connection tracking stays as it is.
conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
