# Two replicas share four shards, with one process for each shard. Here, that process only watches some keys; your own
# finds its shard in SYNOD_SHARD. This uses the cluster in cluster.yaml.
#
#   kubectl exec shared-0 -c synod -- synodctl group show orders
#   kubectl scale deployment/orders --replicas=4
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders}
spec:
  replicas: 2
  minReadySeconds: 5 # a new pod inherits the shards of an old one
  strategy: {rollingUpdate: {maxUnavailable: 0}} # an old pod stays for shards that a new version breaks
  selector: {matchLabels: {app: orders}}
  template:
    metadata:
      labels: {app: orders, synod.dev/inject: shared}
    spec:
      containers:
        - name: app
          image: synod/sidecar:0.12.0-SNAPSHOT
          command: [synodctl, group, run, orders, --shards, "4", --]
          args: [synodctl, kv, watch, orders/, --prefix]
          # A version whose work fails stops its rollout.
          readinessProbe: {httpGet: {path: /healthz/work, port: 7403}, periodSeconds: 2}
          resources: {requests: {cpu: 100m}}
