{{- if .Values.rbac.aggregate }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "synod.fullname" . }}-coordinationclusters-view
  labels:
    {{- include "synod.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [synod.dev]
    resources: [coordinationclusters, coordinationclusters/status, coordinationclusters/scale]
    verbs: [get, list, watch]
  - apiGroups: [synod.dev]
    resources: [coordinationbindings, coordinationbindings/status]
    verbs: [get, list, watch]
---
# A user who may create a CoordinationCluster can run pods in its namespace. The roles edit and admin allow that already.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "synod.fullname" . }}-coordinationclusters-edit
  labels:
    {{- include "synod.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [synod.dev]
    resources: [coordinationclusters, coordinationbindings]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [synod.dev]
    resources: [coordinationclusters/scale]
    verbs: [update, patch]
{{- end }}
