{{/*
"helm upgrade --reuse-values" renders this chart with the values of the previous release. So a template must work
without a value that this release has added.
*/}}

{{/* The name of the chart, or nameOverride. */}}
{{- define "synod.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 36 | trimSuffix "-" }}
{{- end }}

{{/* The name of the release, followed by the name of the chart unless it contains that. Short enough for suffixes. */}}
{{- define "synod.fullname" -}}
{{- if .Values.fullnameOverride }}
{{- .Values.fullnameOverride | trunc 36 | trimSuffix "-" }}
{{- else if contains (include "synod.name" .) .Release.Name }}
{{- .Release.Name | trunc 36 | trimSuffix "-" }}
{{- else }}
{{- printf "%s-%s" .Release.Name (include "synod.name" .) | trunc 36 | trimSuffix "-" }}
{{- end }}
{{- end }}

{{/* Name of the operator's objects. The suffix avoids conflicts with a CoordinationCluster that has the name of the release. */}}
{{- define "synod.operator" -}}
{{- include "synod.fullname" . }}-operator
{{- end }}

{{- define "synod.serviceAccount" -}}
{{- if .Values.serviceAccount.create }}
{{- .Values.serviceAccount.name | default (include "synod.operator" .) }}
{{- else }}
{{- .Values.serviceAccount.name | default "default" }}
{{- end }}
{{- end }}

{{/* Selects the operator's pods. The component distinguishes them from members' pods, whose other labels may be equal. */}}
{{- define "synod.selector" -}}
app.kubernetes.io/name: {{ include "synod.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: operator
{{- end }}

{{- define "synod.labels" -}}
{{ include "synod.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/part-of: synod
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* The labels of an object, from the chart's context and the labels in its values, which replace all but the selector. */}}
{{- define "synod.labelsWith" -}}
{{- $chart := index . 0 }}
{{- toYaml (merge (include "synod.selector" $chart | fromYaml) (index . 1) (include "synod.labels" $chart | fromYaml)) }}
{{- end }}

{{/*
The reference of an image, from a list of the chart's context, the program and the values of its image. A published
chart has its registry and digests as annotations and not as values, because "helm upgrade --reuse-values" would keep the
digests of the previous release.
*/}}
{{- define "synod.image" -}}
{{- $chart := (index . 0).Chart }}
{{- $program := index . 1 }}
{{- $image := index . 2 }}
{{- $published := ternary $chart.Annotations dict (eq $image.repository (print "synod/" $program)) }}
{{- with $image.registry | default (index $published "synod.dev/registry") }}{{ trimSuffix "/" . }}/{{ end }}
{{- $image.repository }}
{{- if $image.digest }}@{{ $image.digest }}
{{- else if $image.tag }}:{{ $image.tag }}
{{- else }}:{{ $chart.AppVersion }}{{ with index $published (printf "synod.dev/%s-digest" $program) }}@{{ . }}{{ end }}
{{- end }}
{{- end }}

{{- define "synod.operatorImage" -}}
{{- include "synod.image" (list . "operator" .Values.image) }}
{{- end }}

{{- define "synod.sidecarImage" -}}
{{- include "synod.image" (list . "sidecar" .Values.sidecar.image) }}
{{- end }}

{{/* Without a registry, a node would ask its default registry, where this name does not belong to the project. */}}
{{- define "synod.pullPolicy" -}}
{{- $isLoaded := hasPrefix "synod/operator:" (include "synod.operatorImage" .) }}
{{- .Values.image.pullPolicy | default (ternary "Never" "IfNotPresent" $isLoaded) }}
{{- end }}

{{/* The selector labels in the format of the operator's setting: k=v,k=v. */}}
{{- define "synod.podLabels" -}}
{{- $pairs := list }}
{{- range $key, $value := include "synod.selector" . | fromYaml }}
{{- $pairs = append $pairs (printf "%s=%s" $key $value) }}
{{- end }}
{{- join "," $pairs }}
{{- end }}

{{/* Not empty if the PriorityClass is created. A release with limited permissions may not be allowed to do that. */}}
{{- define "synod.priorityClass.create" -}}
{{- $asked := toString .Values.priorityClass.create }}
{{- $usual := and .Values.rbac.create (not .Values.watch.namespaces) (not .Values.priorityClass.name) }}
{{- if or (eq $asked "true") (and (ne $asked "false") $usual) }}true{{ end }}
{{- end }}

{{/* Its name; empty if there is none. Releases in different namespaces may have the same name. */}}
{{- define "synod.priorityClass" -}}
{{- if .Values.priorityClass.name }}
{{- .Values.priorityClass.name }}
{{- else if include "synod.priorityClass.create" . }}
{{- /* Kubernetes reserves this prefix. */}}
{{- include "synod.fullname" . | trimPrefix "system-" }}-{{ .Release.Namespace }}
{{- end }}
{{- end }}
