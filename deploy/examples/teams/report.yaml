# A Deployment whose replicas share a scheduled job (docs/use/jobs.md). It needs platform.yaml and billing.yaml.
#
#   kubectl -n billing logs -l app=report -c app --prefix
#   kubectl -n billing exec deployment/report -c app -- synodctl job show billing/report
apiVersion: apps/v1
kind: Deployment
metadata:
  name: report
  namespace: billing
spec:
  replicas: 2
  selector:
    matchLabels:
      app: report
  template:
    metadata:
      labels:
        app: report
        synod.dev/inject: shared
    spec:
      terminationGracePeriodSeconds: 90 # longer than --finish-within, so that a rollout lets a run end
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: app
          image: synod/sidecar:0.12.0-SNAPSHOT # replace this by the image of your application, with synodctl
          command: [synodctl, job, run, billing/report, --schedule, "@every 5s", --finish-within, 1m, --]
          args: [synodctl, kv, put, billing/reported, "yes"]
          resources:
            requests:
              cpu: 50m
              memory: 128Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
