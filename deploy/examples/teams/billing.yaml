# The part of the team billing in docs/operate/many-teams.md: a binding to the cluster in platform.yaml, and an
# application that gets its agent from a label.
apiVersion: v1
kind: Namespace
metadata:
  name: billing
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: synod.dev/v1alpha1
kind: CoordinationBinding
metadata:
  name: shared
  namespace: billing
spec:
  cluster: {namespace: platform, name: shared}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
  namespace: billing
spec:
  selector:
    matchLabels:
      app: worker
  template:
    metadata:
      labels:
        app: worker
        synod.dev/inject: shared
    spec:
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: app
          image: synod/sidecar:0.12.0-SNAPSHOT
          # Increments the shared number @common/stock under the lock of that name, which it holds for two seconds.
          command: [synodctl, demo, "@common/stock", --work=2s, --every=100ms]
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
