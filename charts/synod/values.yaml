# Values of the chart. Helm refuses unknown values (values.schema.json), so that a typing error is noticed.
# README.md has the same texts in a table, which is generated from this file.

# -- Replaces the name of the chart in the names of the objects.
nameOverride: ""
# -- Name of the objects. By default, it is the name of the release, followed by the name of the chart unless it contains that.
fullnameOverride: ""

image:
  # -- Registry of the operator's image, such as registry.example.com. If empty, the registry in which the chart is published, or none.
  registry: ""
  # -- Repository of the image.
  repository: synod/operator
  # -- Tag of the image. If empty, the version of the chart, with its digest if the chart is published.
  tag: ""
  # -- Digest of the image, sha256:…. It is used instead of the tag.
  digest: ""
  # -- When the nodes pull the image: Always, IfNotPresent or Never. If empty, IfNotPresent, but synod/operator and synod/sidecar are never pulled without a registry or a digest.
  pullPolicy: ""
# -- Names of the Secrets for pulling the operator's image. For the sidecar's image, set spec.pods.imagePullSecrets in each cluster.
imagePullSecrets: []

sidecar:
  # The sidecar for a CoordinationCluster that is created without spec.image. Existing clusters keep their image after a
  # change of this value and after an upgrade of the operator.
  image:
    # -- Registry of the sidecar's image. If empty, the registry in which the chart is published, or none.
    registry: ""
    # -- Repository of the image.
    repository: synod/sidecar
    # -- Tag of the image. If empty, the version of the chart, with its digest if the chart is published.
    tag: ""
    # -- Digest of the image, sha256:…. It is used instead of the tag.
    digest: ""

watch:
  # -- Existing namespaces whose CoordinationClusters the operator manages. If empty, it manages all namespaces, and may read and change every Secret of the Kubernetes cluster.
  namespaces: []

# -- Number of pods of the operator. One is active; another one takes over within 20 s if it fails.
replicas: 2
# -- Lowest level of the log: error, warn, info or debug.
logLevel: info
# -- Run the operator and the sidecars as user 65532. Set it to false on OpenShift, which assigns user ids. A change restarts all members, one by one.
fixedUser: true

# -- Resources of the operator's container. Its heap follows the memory limit. Do not set a CPU limit: a throttled operator may lose its Lease.
resources:
  requests:
    cpu: 100m
    memory: 256Mi
  limits:
    memory: 384Mi

crds:
  # -- Create and upgrade the CustomResourceDefinition. It is kept when the chart is uninstalled, and so are all clusters.
  create: true

rbac:
  # -- Create the roles that the operator needs. Without them, it cannot work.
  create: true
  # -- Add permissions for CoordinationClusters to the roles view, edit and admin of Kubernetes.
  aggregate: true
  # -- Let the operator read nodes and PersistentVolumes, for the condition FaultTolerant and to replace members whose node was deleted: true, false or auto. With auto, it may if watch.namespaces is empty.
  readNodes: auto

webhook:
  # -- Install the webhook that gives an agent to pods with the label synod.dev/inject: true, false or auto. With auto, it is installed if watch.namespaces is empty and rbac.create is true.
  enabled: auto
  # -- Port of the webhook in the operator's pods, from 1024, and not 8080. The firewall of a private GKE cluster admits 10250.
  port: 9443

priorityClass:
  # -- Create a PriorityClass that applications cannot outrank: true, false or auto. With auto, it is created if name and watch.namespaces are empty and rbac.create is true. It is kept when the chart is uninstalled.
  create: auto
  # -- Priority class of the operator, and of members without spec.template. If empty, the one that the chart creates, or none.
  name: ""

certManager:
  # -- Let the operator request certificates from cert-manager, for clusters with spec.tls.provider: CertManager.
  enabled: false

serviceAccount:
  # -- Create the ServiceAccount of the operator.
  create: true
  # -- Name of the ServiceAccount. If empty, the name of the other objects, or default if create is false.
  name: ""
  # -- Annotations of the ServiceAccount.
  annotations: {}

podDisruptionBudget:
  # -- Keep one pod of the operator running while nodes are drained. This needs at least two replicas.
  enabled: true

networkPolicy:
  # -- Allow connections to the operator's pods only on the port for probes and metrics, on that of the webhook, and on those of Linkerd and Istio ambient.
  enabled: true
  # -- Sources that may connect to the port for probes and metrics, as in a NetworkPolicy. If empty, all. Probes of the kubelet always work.
  from: []
  # -- Sources that may connect to the port of the webhook, as in a NetworkPolicy. If empty, all. They must include the source of the calls of the API server, which on GKE and AKS are pods: see docs/operate/rbac.md.
  webhookFrom: []

podMonitor:
  operator:
    # -- Create a PodMonitor for the operator. This needs the CRDs of the Prometheus operator.
    enabled: false
  members:
    # -- Create a PodMonitor for all members in the watched namespaces.
    enabled: false
  agents:
    # -- Create a PodMonitor for all agents in the watched namespaces.
    enabled: false
  # -- Create the PodMonitors for members and agents in each of these namespaces, for a Prometheus that ignores namespace selectors, as on OpenShift.
  namespaces: []
  # -- Interval between two scrapes.
  interval: 30s
  # -- Labels of the PodMonitors, with which Prometheus selects them.
  labels: {}

prometheusRule:
  # -- Create a PrometheusRule with the alerts of Synod. They need the three PodMonitors.
  enabled: false
  # -- Labels of the PrometheusRule, with which Prometheus selects it.
  labels: {}
  # -- Address of your copy of Synod's site, or of its folder docs, for the links of alerts. If empty, a link is the path of the page.
  docsUrl: ""
  # -- The alert SynodLockHeldTooLong fires when a client has held a lock for more than this many seconds.
  lockAgeSecondsMax: 3600

grafanaDashboard:
  # -- Create a ConfigMap with the dashboard of Synod. It needs the three PodMonitors.
  enabled: false
  # -- Namespace of the ConfigMap. If empty, that of the release.
  namespace: ""
  # -- Labels of the ConfigMap, with which Grafana finds it. If empty, the label grafana_dashboard is 1.
  labels: {}

service:
  # -- Annotations of the Service for the operator's metrics.
  annotations: {}

# -- Additional labels of the operator's pods.
podLabels: {}
# -- Annotations of the operator's pods.
podAnnotations: {}
# -- Another priority class for the operator's pods only.
priorityClassName: ""
# -- Labels that a node for the operator must have.
nodeSelector: {}
# -- Tolerations of the operator's pods.
tolerations: []
# -- Affinity, as in a pod. If empty, the operator's pods prefer different nodes.
affinity: {}
# -- Topology spread constraints, as in a pod. If empty, the operator's pods prefer different zones.
topologySpreadConstraints: []
