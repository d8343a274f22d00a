{{- if .Values.rbac.create }}
{{- $name := include "synod.operator" . }}
{{- range .Values.watch.namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels:
    {{- include "synod.labels" $ | nindent 4 }}
rules:
  {{- include "synod.rules" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels:
    {{- include "synod.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "synod.serviceAccount" $ }}
    namespace: {{ $.Release.Namespace }}
{{- else }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
rules:
  {{- include "synod.rules" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "synod.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- $readNodes := toString .Values.rbac.readNodes }}
{{- if or (eq $readNodes "true") (and (ne $readNodes "false") (not .Values.watch.namespaces)) }}
---
# The zones of the members' nodes, and whether the node of a volume exists.
# Releases in different namespaces may have the same name.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "synod.fullname" . }}-nodes-{{ .Release.Namespace }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list]
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "synod.fullname" . }}-nodes-{{ .Release.Namespace }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "synod.fullname" . }}-nodes-{{ .Release.Namespace }}
subjects:
  - kind: ServiceAccount
    name: {{ include "synod.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
---
# The Lease, which determines the active pod of the operator, and the token for the metrics with names.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-lease
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
rules:
  # The permission to create cannot be limited to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ $name }}]
    verbs: [get, update, patch]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ $name }}-metrics]
    verbs: [get, update]
  - apiGroups: [monitoring.coreos.com]
    resources: [podmonitors]
    resourceNames: [{{ $name }}-metrics]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-lease
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-lease
subjects:
  - kind: ServiceAccount
    name: {{ include "synod.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
