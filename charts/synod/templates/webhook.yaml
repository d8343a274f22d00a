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
# The operator writes caBundle, and a secret path.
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
  # Only warns: if the pods of a workload would be refused, or if a key of Synod is misplaced or unknown.
  - name: workloads.inject.synod.dev
    failurePolicy: Ignore
    timeoutSeconds: 3
    rules:
      - operations: [CREATE, UPDATE]
        apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments, statefulsets, daemonsets, replicasets]
        scope: Namespaced
      - {operations: [CREATE, UPDATE], apiGroups: [batch], apiVersions: [v1], resources: [jobs, cronjobs], scope: Namespaced}
      - {operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods], scope: Namespaced}
      - {operations: [CREATE, UPDATE], apiGroups: [""], apiVersions: [v1], resources: [namespaces], scope: Cluster}
      - operations: [CREATE, UPDATE]
        apiGroups: [synod.dev]
        apiVersions: [v1alpha1]
        resources: [coordinationclusters, coordinationbindings]
        scope: Namespaced
    # The objects of the operator never wait for it.
    objectSelector:
      matchExpressions:
        - {key: app.kubernetes.io/managed-by, operator: NotIn, values: [synod-operator]}
        - {key: synod.dev/owner-uid, operator: DoesNotExist}
        - {key: synod.dev/set, operator: DoesNotExist}
    # The API server evaluates these itself, so an object without a key of Synod never waits either.
    matchConditions:
      - name: not-from-a-workload
        expression: "!(object.kind in ['Pod', 'ReplicaSet'] && has(object.metadata.ownerReferences))"
      - name: not-injected
        expression: object.kind != 'Pod' || !object.metadata.?labels[?'synod.dev/inject'].hasValue()
      - name: has-a-key
        expression: >-
          [object.?metadata, object.?spec.template.metadata, object.?spec.jobTemplate.metadata,
          object.?spec.jobTemplate.spec.template.metadata].exists(it, [it.?labels, it.?annotations].exists(keys,
          keys.hasValue() && keys.value().exists(key, key.matches('(?i)(^|[.])synod[.](dev|io)/'))))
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
