# Members need this class. Delete it only after you have deleted all clusters.
# Written by  charts/check --regenerate  and held equal by charts/check.
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: synod-synod-system
  annotations:
    # Clusters outlast the operator, and Kubernetes refuses a pod whose class is missing.
    helm.sh/resource-policy: keep
    meta.helm.sh/release-name: synod
    meta.helm.sh/release-namespace: synod-system
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: Helm
value: 1000000000 # the highest below the classes of the system
description: The operator and the members of Synod, on which applications depend.
