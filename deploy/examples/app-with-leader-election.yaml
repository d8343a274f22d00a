# Three instances of an application, each in the pod of a member. One of them leads. The application is synodctl here,
# so it runs from the image of the sidecar. Only the log of the leader shows the changes below jobs/:
#
#   kubectl exec scheduler-0 -c synod -- synodctl kv put jobs/1 nightly-report
#   kubectl logs -l synod.dev/cluster=scheduler -c app --prefix
#   kubectl delete pod LEADER             # another instance takes over, and its log continues
apiVersion: synod.dev/v1alpha1
kind: CoordinationCluster
metadata:
  name: scheduler
spec:
  voters:
    replicas: 3
  template:
    spec:
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        # The pods of members start before there is a quorum. Applications that wait for the cluster do not need this.
        - name: quorum
          image: synod/sidecar:0.12.0-SNAPSHOT
          command: [synodctl, wait, --for=leader, --timeout=10m]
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
      containers:
        - name: app
          image: synod/sidecar:0.12.0-SNAPSHOT
          # The command after -- runs while this pod leads, and is stopped before another pod can lead. If it
          # writes to another system, it must send SYNOD_FENCING_TOKEN with each write.
          command: [synodctl, election, run, scheduler, --again, --]
          args: [synodctl, kv, watch, jobs/, --prefix]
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
