{{- if include "synod.priorityClass.create" . }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ include "synod.priorityClass" . }}
  annotations:
    # Clusters outlast the operator, and Kubernetes refuses a pod whose class is missing.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
  labels:
    {{- include "synod.labels" . | nindent 4 }}
value: 1000000000 # the highest below the classes of the system
description: The operator and the members of Synod, on which applications depend.
{{- end }}
