# Two pods that write a value under a lock, one after the other. This uses the cluster in cluster.yaml.
#
#   kubectl wait --for=condition=Complete job/publish --timeout=5m
#   kubectl exec shared-0 -c synod -- synodctl kv get published
apiVersion: batch/v1
kind: Job
metadata: {name: publish}
spec:
  parallelism: 2
  completions: 2
  template:
    metadata:
      labels: {synod.dev/inject: shared}
    spec:
      restartPolicy: Never
      containers:
        - name: app
          image: synod/sidecar:0.12.0-SNAPSHOT
          command: [synodctl, lock, run, site, --, synodctl, kv, put, published, "yes"]
          resources: {requests: {cpu: 100m}}
