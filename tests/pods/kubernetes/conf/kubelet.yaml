apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: @NODE_ADDRESS@
port: 10250
healthzBindAddress: 127.0.0.1
healthzPort: 10248
containerRuntimeEndpoint: unix://@HOME@/containerd/run/containerd.sock
cgroupDriver: cgroupfs
cgroupRoot: @CGROUP@
failCgroupV1: false
failSwapOn: false
enforceNodeAllocatable: [pods]
# Lowering a score takes a capability that not every root has.
oomScoreAdj: 0
authentication:
  anonymous: {enabled: false}
  webhook: {enabled: true}
  x509: {clientCAFile: @HOME@/pki/ca.crt}
authorization: {mode: Webhook}
tlsCertFile: @HOME@/pki/kubelet.crt
tlsPrivateKeyFile: @HOME@/pki/kubelet.key
clusterDomain: cluster.local
clusterDNS: [@DNS@]
# Pods never see the machine's own resolver or search list.
resolvConf: @HOME@/conf/resolv.conf
podLogsDir: @HOME@/podlogs
# A log is a test's evidence, and who follows it loses what is rotated away.
containerLogMaxSize: 1Gi
volumePluginDir: @HOME@/kubelet/volumeplugins
hairpinMode: hairpin-veth
# Images cannot be pulled again: never collect them.
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi, nodefs.available: 1%, imagefs.available: 1%, nodefs.inodesFree: 1%}
serializeImagePulls: false
nodeStatusUpdateFrequency: 5s
