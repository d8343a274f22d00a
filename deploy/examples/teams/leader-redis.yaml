# Redis with one primary and two replicas (docs/use/leader-service.md). The Service leads to the primary, and the
# replicas copy from it through the same Service. Redis copies asynchronously, so a crash can lose the latest writes.
# This uses the binding in billing.yaml. Set a password before you store anything of value.
#
#   kubectl -n billing exec deployment/redis -c app -- redis-cli -h redis set a 1
apiVersion: v1
kind: Service
metadata:
  name: redis
  namespace: billing
spec:
  selector:
    app: redis
    synod.dev/leader: "true"
  publishNotReadyAddresses: true
  ports:
    - port: 6379
      targetPort: synod-route
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis
  namespace: billing
spec:
  replicas: 3
  minReadySeconds: 10 # a rollout continues only after the new pod has copied the data; raise it for more data
  selector:
    matchLabels:
      app: redis
  template:
    metadata:
      labels:
        app: redis
        synod.dev/inject: shared
      annotations:
        synod.dev/election: billing/redis
        synod.dev/leader-port: "6379"
        synod.dev/leader-route: "true"
        synod.dev/leader-drain: 200ms # clients keep their connections, so each handover waits this long
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: app
          image: redis:7.4-alpine
          # Every pod starts as a replica.
          command: [redis-server, --dir, /data, --save, "", --protected-mode, "no", --replicaof, redis, "6379",
                    --repl-diskless-sync-delay, "0", --repl-diskless-load, swapdb]
          readinessProbe:
            exec: {command: [redis-cli, ping]}
            periodSeconds: 3
            timeoutSeconds: 3
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          volumeMounts:
            - {name: data, mountPath: /data}
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
        # Asks the agent whether this pod leads, and gives Redis that role. Repeating a role changes nothing.
        - name: role
          image: redis:7.4-alpine
          command: [sh, -c]
          args:
            - |
              trap exit TERM
              while sleep 0.3; do
                if wget -qO /dev/null "http://127.0.0.1:7403/v1/leading"
                then redis-cli replicaof no one
                else redis-cli replicaof redis 6379
                fi >/dev/null 2>&1
              done
          securityContext: *restricted
      volumes:
        - {name: data, emptyDir: {}}
