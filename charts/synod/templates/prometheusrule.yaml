{{- if .Values.prometheusRule.enabled }}
{{- $docs := .Values.prometheusRule.docsUrl | default "docs" | trimSuffix "/" }}
{{- $age := .Values.prometheusRule.lockAgeSecondsMax | default 3600 | int64 }}
{{- $rules := .Files.Get "files/alerts.yaml" | replace "grant_seconds) > 3600" (printf "grant_seconds) > %d" $age) }}
{{- /* The name of a pod keeps only the beginning of a long name. */}}
{{- $rules = $rules | replace "synod-operator" (include "synod.operator" . | trunc 57) | replace (quote "synod-system") (quote .Release.Namespace) }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "synod.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "synod.labelsWith" (list . (.Values.prometheusRule.labels | default dict)) | nindent 4 }}
spec:
  {{- $rules | replace "runbook_url: docs/" (printf "runbook_url: %s/" $docs) | trim | nindent 2 }}
{{- end }}
