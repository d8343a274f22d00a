{{- if .Values.podMonitor.operator.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "synod.operator" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "synod.labelsWith" (list . (.Values.podMonitor.labels | default dict)) | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "synod.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: probes
      path: /metrics
      interval: {{ .Values.podMonitor.interval }}
{{- end }}
{{- if or .Values.podMonitor.operator.enabled (.Values.podMonitor.members).enabled }}
---
# The metrics with names, which the operator reads from all members. Prometheus sends the token only to pods in this
# namespace, because a pod in another one could copy the labels of a member.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "synod.operator" . }}-metrics
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "synod.labelsWith" (list . (.Values.podMonitor.labels | default dict)) | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "synod.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: probes
      path: /metrics/applications
      interval: {{ .Values.podMonitor.interval }}
      # The series of a member keep its namespace and its pod.
      honorLabels: true
      authorization:
        credentials:
          name: {{ include "synod.operator" . }}-metrics
          key: token
{{- end }}
{{- range $kind, $labels := dict "members" (list "synod.dev/cluster" "synod.dev/set") "agents" (list "synod.dev/agent-of" "synod.dev/leader") }}
{{- if (get $.Values.podMonitor $kind).enabled }}
{{- range $namespace := $.Values.podMonitor.namespaces | default (list $.Release.Namespace) }}
{{- with $ }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "synod.fullname" . }}-{{ $kind }}
  namespace: {{ $namespace | quote }}
  labels:
    {{- include "synod.labelsWith" (list . (.Values.podMonitor.labels | default dict)) | nindent 4 }}
spec:
  {{- if not .Values.podMonitor.namespaces }}
  namespaceSelector:
    {{- if .Values.watch.namespaces }}
    matchNames:
      {{- toYaml .Values.watch.namespaces | nindent 6 }}
    {{- else }}
    any: true
    {{- end }}
  {{- end }}
  selector:
    matchExpressions:
      - key: {{ first $labels }}
        operator: Exists
  # Adds these labels of the pod to the metrics.
  podTargetLabels: {{ toJson $labels }}
  podMetricsEndpoints:
    - port: synod-probes
      path: /metrics
      interval: {{ .Values.podMonitor.interval }}
      {{- if eq $kind "agents" }}
      relabelings:
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_annotation_synod_dev_election]
          targetLabel: synod_dev_election
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
