# The operator, for all namespaces, as charts/synod renders it, with its own PriorityClass.
# Written by  charts/check --regenerate  and held equal by charts/check.
#
#   kubectl apply --server-side -f crds/ -f deploy/priority-class.yaml -f deploy/synod.yaml
apiVersion: v1
kind: Namespace
metadata:
  name: synod-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
# The members have another class, so that they outlast the deletion of this file's objects.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: synod-operator
  labels:
    app.kubernetes.io/part-of: synod
value: 1000000000
description: The operator of Synod.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: synod-operator
  namespace: synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: synod
      app.kubernetes.io/instance: synod
      app.kubernetes.io/component: operator
  # Outgoing connections are not restricted, because the chart does not know the address of the API server.
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: probes
          protocol: TCP
        # Linkerd and Istio ambient send all traffic between their pods to these ports.
        - port: 4143
          protocol: TCP
        - port: 15008
          protocol: TCP
    # Open to all by default, for the same reason.
    - ports:
        - port: webhook
          protocol: TCP
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: synod-operator
  namespace: synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
spec:
  maxUnavailable: 1
  # A pod that does not start must not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: synod
      app.kubernetes.io/instance: synod
      app.kubernetes.io/component: operator
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: synod-operator
  namespace: synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
# The operator's pods request the token themselves.
automountServiceAccountToken: false
---
# The operator writes the token for the metrics with names into this Secret. It has no data here, so that the token
# stays the same when the chart is rendered and applied again.
apiVersion: v1
kind: Secret
metadata:
  name: synod-operator-metrics
  namespace: synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
type: Opaque
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: synod-coordinationclusters-view
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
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
  name: synod-coordinationclusters-edit
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [synod.dev]
    resources: [coordinationclusters, coordinationbindings]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [synod.dev]
    resources: [coordinationclusters/scale]
    verbs: [update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: synod-operator
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
rules:
  - apiGroups: [synod.dev]
    resources: [coordinationclusters]
    verbs: [get, list, watch]
  - apiGroups: [synod.dev]
    resources: [coordinationclusters/status]
    verbs: [get, patch]
  - apiGroups: [synod.dev]
    resources: [coordinationclusters/finalizers]
    verbs: [update]
  - apiGroups: [synod.dev]
    resources: [coordinationbindings]
    verbs: [get, list, watch]
  - apiGroups: [synod.dev]
    resources: [coordinationbindings/status]
    verbs: [update]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [""]
    resources: [configmaps, secrets]
    verbs: [get, create, update, delete]
  - apiGroups: [""]
    resources: [services]
    verbs: [get, create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, create, patch, delete]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, create, delete]
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get, create, patch, delete]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [get, list, create, patch]
---
# The zones of the members' nodes, and whether the node of a volume exists.
# Releases in different namespaces may have the same name.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: synod-nodes-synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list]
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: synod-inject-synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [synod-inject-synod-system, 0-synod-inject-synod-system]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: synod-operator
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: synod-operator
subjects:
  - kind: ServiceAccount
    name: synod-operator
    namespace: synod-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: synod-nodes-synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: synod-nodes-synod-system
subjects:
  - kind: ServiceAccount
    name: synod-operator
    namespace: synod-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: synod-inject-synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: synod-inject-synod-system
subjects:
  - kind: ServiceAccount
    name: synod-operator
    namespace: synod-system
---
# The Lease, which determines the active pod of the operator, and the token for the metrics with names.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: synod-operator-lease
  namespace: synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
rules:
  # The permission to create cannot be limited to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [synod-operator]
    verbs: [get, update, patch]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [synod-operator-metrics]
    verbs: [get, update]
  - apiGroups: [monitoring.coreos.com]
    resources: [podmonitors]
    resourceNames: [synod-operator-metrics]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: synod-operator-lease
  namespace: synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: synod-operator-lease
subjects:
  - kind: ServiceAccount
    name: synod-operator
    namespace: synod-system
---
# Only for metrics. Applications and members do not use it.
apiVersion: v1
kind: Service
metadata:
  name: synod-operator-metrics
  namespace: synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
spec:
  type: ClusterIP
  ports:
    - name: metrics
      port: 8080
      targetPort: probes
      protocol: TCP
  selector:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
---
apiVersion: v1
kind: Service
metadata:
  name: synod-operator-webhook
  namespace: synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
spec:
  type: ClusterIP
  ports:
    - name: https
      port: 443
      targetPort: webhook
      protocol: TCP
  selector:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: synod-operator
  namespace: synod-system
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: synod
      app.kubernetes.io/instance: synod
      app.kubernetes.io/component: operator
  template:
    metadata:
      labels:
        app.kubernetes.io/component: operator
        app.kubernetes.io/instance: synod
        app.kubernetes.io/managed-by: kubectl
        app.kubernetes.io/name: synod
        app.kubernetes.io/part-of: synod
        app.kubernetes.io/version: 0.12.0-SNAPSHOT
    spec:
      serviceAccountName: synod-operator
      automountServiceAccountToken: true
      # Otherwise, variables of a Service called synod-operator-something would be read as settings.
      enableServiceLinks: false
      priorityClassName: synod-operator
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: "synod/operator:0.12.0-SNAPSHOT"
          imagePullPolicy: Never
          env:
            - name: SYNOD_OPERATOR_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: SYNOD_OPERATOR_POD
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: SYNOD_OPERATOR_POD_LABELS
              value: "app.kubernetes.io/component=operator,app.kubernetes.io/instance=synod,app.kubernetes.io/name=synod"
            - name: SYNOD_OPERATOR_SIDECAR_IMAGE
              value: "synod/sidecar:0.12.0-SNAPSHOT"
            - name: SYNOD_OPERATOR_LEASE
              value: synod-operator
            - name: SYNOD_OPERATOR_LISTEN
              value: 0.0.0.0:8080
            - name: SYNOD_OPERATOR_LOG_LEVEL
              value: info
            - name: SYNOD_METRICS_SECRET
              value: synod-operator-metrics
            - name: SYNOD_PULL_WITHOUT_REGISTRY
              value: "false"
            - name: SYNOD_PRIORITY_CLASS
              value: "synod-synod-system"
            - name: SYNOD_WEBHOOK_CONFIGURATION
              value: synod-inject-synod-system
            - name: SYNOD_WEBHOOK_LISTEN
              value: 0.0.0.0:9443
          ports:
            - name: probes
              containerPort: 8080
            - name: webhook
              containerPort: 9443
          startupProbe:
            httpGet:
              path: /healthz/live
              port: probes
            periodSeconds: 1
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /healthz/live
              port: probes
            periodSeconds: 10
            timeoutSeconds: 3
          readinessProbe:
            httpGet:
              path: /healthz/ready
              port: probes
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            limits:
              memory: 384Mi
            requests:
              cpu: 100m
              memory: 256Mi
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: synod
                    app.kubernetes.io/instance: synod
                    app.kubernetes.io/component: operator
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: synod
              app.kubernetes.io/instance: synod
              app.kubernetes.io/component: operator
---
# The operator writes caBundle, and a secret path.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: synod-inject-synod-system
  annotations:
    admissions.enforcer/disabled: "true"
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
webhooks:
  # Adds the agent. A pod with the label must not start without it, and no other pod depends on the operator.
  - name: inject.synod.dev
    failurePolicy: Fail
    reinvocationPolicy: IfNeeded
    timeoutSeconds: 10
    rules:
      - {operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods], scope: Namespaced}
    objectSelector:
      matchExpressions:
        - {key: synod.dev/inject, operator: Exists}
        - {key: synod.dev/set, operator: DoesNotExist} # the pods of members
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system]
    clientConfig:
      service:
        namespace: synod-system
        name: synod-operator-webhook
    admissionReviewVersions: [v1]
    sideEffects: None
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
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system]
    clientConfig:
      service:
        namespace: synod-system
        name: synod-operator-webhook
    admissionReviewVersions: [v1]
    sideEffects: None
---
# Configurations are called in the order of their names, and Istio redirects only the probes that exist when it is
# called. So this one adds the agent early. The one above completes it, and decides whether the pod may start.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: 0-synod-inject-synod-system
  annotations:
    admissions.enforcer/disabled: "true"
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: synod
    app.kubernetes.io/component: operator
    app.kubernetes.io/version: "0.12.0-SNAPSHOT"
    app.kubernetes.io/part-of: synod
    app.kubernetes.io/managed-by: kubectl
webhooks:
  - name: early.inject.synod.dev
    failurePolicy: Ignore
    timeoutSeconds: 5
    rules:
      - {operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods], scope: Namespaced}
    objectSelector:
      matchExpressions:
        - {key: synod.dev/inject, operator: Exists}
        - {key: synod.dev/set, operator: DoesNotExist} # the pods of members
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system]
    clientConfig:
      service:
        namespace: synod-system
        name: synod-operator-webhook
    admissionReviewVersions: [v1]
    sideEffects: None
