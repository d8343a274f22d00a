---
apiVersion: "batch/v1"
kind: "Job"
metadata:
  annotations:
    synod.dev/recovery-cluster: "00000000-0000-0002-0000-000000000002"
  labels:
    app.kubernetes.io/component: "coordination"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "synod-operator"
    app.kubernetes.io/name: "synod"
    app.kubernetes.io/part-of: "orders"
    synod.dev/cluster: "orders"
  name: "orders-recovery"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "synod.dev/v1alpha1"
    kind: "CoordinationCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "5e1f1c1e-0000-4000-8000-000000000001"
spec:
  activeDeadlineSeconds: 3600
  backoffLimit: 3
  template:
    metadata:
      annotations:
        linkerd.io/inject: "disabled"
        sidecar.istio.io/inject: "false"
      labels:
        app.kubernetes.io/component: "recovery"
        app.kubernetes.io/instance: "orders"
        app.kubernetes.io/managed-by: "synod-operator"
        app.kubernetes.io/name: "synod"
        app.kubernetes.io/part-of: "orders"
        sidecar.istio.io/inject: "false"
        synod.dev/recovery: "orders"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  synod.dev/cluster: "orders"
                  synod.dev/set: "voter"
              topologyKey: "kubernetes.io/hostname"
            weight: 100
      automountServiceAccountToken: false
      containers:
      - args:
        - "volume"
        - "recover"
        - "/var/lib/synod"
        - "--in-place"
        - "--cluster-id=00000000-0000-0002-0000-000000000002"
        - "--member-id=00000000-0000-0002-0000-000000000003"
        - "--address=orders-2.orders-peers.shop.svc:7401"
        - "--yes"
        command:
        - "/usr/bin/synodctl"
        env:
        - name: "SYNOD_FIRST_REVISION"
          value: "Time"
        image: "synod/sidecar:0.1.0"
        imagePullPolicy: "IfNotPresent"
        name: "recover"
        resources:
          limits:
            memory: "288Mi"
          requests:
            cpu: "100m"
            memory: "128Mi"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          privileged: false
          readOnlyRootFilesystem: true
          runAsGroup: 65532
          runAsNonRoot: true
          runAsUser: 65532
          seccompProfile:
            type: "RuntimeDefault"
        terminationMessagePath: "/dev/termination-log"
        terminationMessagePolicy: "FallbackToLogsOnError"
        volumeMounts:
        - mountPath: "/var/lib/synod"
          name: "synod"
      enableServiceLinks: false
      restartPolicy: "Never"
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: "OnRootMismatch"
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: "RuntimeDefault"
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            synod.dev/cluster: "orders"
            synod.dev/set: "voter"
        maxSkew: 1
        topologyKey: "topology.kubernetes.io/zone"
        whenUnsatisfiable: "ScheduleAnyway"
      volumes:
      - name: "synod"
        persistentVolumeClaim:
          claimName: "synod-orders-2"
