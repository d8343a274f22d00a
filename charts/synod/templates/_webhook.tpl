{{/*
Not empty if the webhook is installed. By default, a release with limited permissions gets no permission outside its
namespaces.
*/}}
{{- define "synod.webhook.enabled" -}}
{{- $asked := toString .Values.webhook.enabled }}
{{- if or (eq $asked "true") (and (ne $asked "false") .Values.rbac.create (not .Values.watch.namespaces)) }}true{{ end }}
{{- end }}

{{/* Name of the webhook's objects that have no namespace. Releases in different namespaces may have the same name. */}}
{{- define "synod.webhook" -}}
{{- include "synod.fullname" . }}-inject-{{ .Release.Namespace }}
{{- end }}

{{/*
Without this annotation, AKS changes namespaceSelector and becomes its owner, so that the next server-side apply fails.
The webhooks ignore the pods of AKS anyway, because these lack the label.
*/}}
{{- define "synod.webhook.annotations" -}}
admissions.enforcer/disabled: "true"
{{- end }}

{{- define "synod.webhook.pods" -}}
rules:
  - {operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods], scope: Namespaced}
objectSelector:
  matchExpressions:
    - {key: synod.dev/inject, operator: Exists}
    - {key: synod.dev/set, operator: DoesNotExist} # the pods of members
{{ include "synod.webhook.common" . }}
{{- end }}

{{- define "synod.webhook.common" -}}
namespaceSelector:
  matchExpressions:
    - key: kubernetes.io/metadata.name
      {{- if .Values.watch.namespaces }}
      operator: In
      values: {{ toJson .Values.watch.namespaces }}
      {{- else }}
      operator: NotIn
      values: [kube-system]
      {{- end }}
clientConfig:
  service:
    namespace: {{ .Release.Namespace }}
    name: {{ include "synod.operator" . }}-webhook
admissionReviewVersions: [v1]
sideEffects: None
{{- end }}
