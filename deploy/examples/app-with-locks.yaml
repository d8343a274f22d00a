# Three instances of an application that take turns to increment a number, with a lock and a fencing token. The
# application is synodctl demo, which uses the Java client (sidecar/cli/src/main/java/dev/synod/cli/demo), so it runs
# from the image of the sidecar. In each turn, an instance also tries to write with its previous token, like an
# application that was suspended and does not know that it lost the lock. The store rejects that.
#
#   kubectl logs -l synod.dev/cluster=stock -c app --prefix --tail 5
# The store is Synod itself, which knows whether a token is valid. Any other store must remember the greatest token
# seen:
#   UPDATE stock SET n = :n, fence = :token WHERE fence <= :token     -- no row: the token is stale
apiVersion: synod.dev/v1alpha1
kind: CoordinationCluster
metadata:
  name: stock
spec:
  voters:
    replicas: 3
  template:
    spec:
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: app
          image: synod/sidecar:0.12.0-SNAPSHOT
          # The lock and the number have the name stock. The application waits until the cluster has started.
          command: [synodctl, demo, stock, --every=1s]
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
