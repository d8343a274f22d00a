# The platform team's part of docs/operate/many-teams.md: one cluster for the teams in billing.yaml and shipping.yaml.
apiVersion: v1
kind: Namespace
metadata:
  name: platform
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: synod.dev/v1alpha1
kind: CoordinationCluster
metadata:
  name: shared
  namespace: platform
spec:
  agents:
    allow:
      - namespace: billing
      - namespace: shipping
  access:
    rules:
      - {clients: ["agent:billing", "agent:shipping"], verbs: [read, write, hold], namespace: common}
