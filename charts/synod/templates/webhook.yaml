{{- if include "synod.webhook.enabled" . }}
{{- if hasKey (.Values.podLabels | default dict) "synod.dev/inject" }}
{{- fail "podLabels contains synod.dev/inject; remove it, because the operator's pods could not start without a running operator" }}
{{- end }}
{{- $name := include "synod.webhook" . }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "synod.operator" . }}-webhook
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  type: ClusterIP
  ports:
    - name: https
      port: 443
      targetPort: webhook
      protocol: TCP
  selector:
    {{- include "synod.selector" . | nindent 4 }}
---
# The operator writes caBundle.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: {{ $name }}
  annotations:
    {{- include "synod.webhook.annotations" . | nindent 4 }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
webhooks:
  # Adds the agent. A pod with the label must not start without it, and no other pod depends on the operator.
  - name: inject.synod.dev
    failurePolicy: Fail
    reinvocationPolicy: IfNeeded
    timeoutSeconds: 10
    {{- include "synod.webhook.pods" . | nindent 4 }}
  # Only warns if the pods of a workload would be refused.
  - name: workloads.inject.synod.dev
    failurePolicy: Ignore
    timeoutSeconds: 3
    rules:
      - operations: [CREATE, UPDATE]
        apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments, statefulsets, daemonsets]
        scope: Namespaced
      - {operations: [CREATE, UPDATE], apiGroups: [batch], apiVersions: [v1], resources: [jobs, cronjobs], scope: Namespaced}
    matchConditions:
      - name: labelled
        expression: >-
          [object, object.kind == 'CronJob' ? object.spec.jobTemplate.spec.template : object.spec.template].exists(it,
          has(it.metadata) && has(it.metadata.labels) && 'synod.dev/inject' in it.metadata.labels)
    {{- include "synod.webhook.common" . | nindent 4 }}
---
# Configurations are called in the order of their names, and Istio redirects only the probes that exist when it is
# called. So this one adds the agent early. The one above completes it, and decides whether the pod may start.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: 0-{{ $name }}
  annotations:
    {{- include "synod.webhook.annotations" . | nindent 4 }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
webhooks:
  - name: early.inject.synod.dev
    failurePolicy: Ignore
    timeoutSeconds: 5
    {{- include "synod.webhook.pods" . | nindent 4 }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [{{ $name }}, 0-{{ $name }}]
    verbs: [get, update]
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
{{- end }}
