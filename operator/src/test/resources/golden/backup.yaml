---
- apiVersion: "batch/v1"
  kind: "CronJob"
  metadata:
    labels:
      app.kubernetes.io/component: "coordination"
      app.kubernetes.io/instance: "orders"
      app.kubernetes.io/managed-by: "synod-operator"
      app.kubernetes.io/name: "synod"
      app.kubernetes.io/part-of: "orders"
      synod.dev/cluster: "orders"
    name: "orders-backup"
    namespace: "shop"
    ownerReferences:
    - apiVersion: "synod.dev/v1alpha1"
      kind: "CoordinationCluster"
      blockOwnerDeletion: true
      controller: true
      name: "orders"
      uid: "5e1f1c1e-0000-4000-8000-000000000001"
  spec:
    concurrencyPolicy: "Forbid"
    failedJobsHistoryLimit: 1
    jobTemplate:
      metadata:
        labels:
          synod.dev/backup: "orders"
          synod.dev/owner-uid: "5e1f1c1e-0000-4000-8000-000000000001"
      spec:
        activeDeadlineSeconds: 3600
        backoffLimit: 4
        template:
          metadata:
            annotations:
              linkerd.io/inject: "disabled"
              sidecar.istio.io/inject: "false"
            labels:
              app.kubernetes.io/component: "backup"
              app.kubernetes.io/instance: "orders"
              app.kubernetes.io/managed-by: "synod-operator"
              app.kubernetes.io/name: "synod"
              app.kubernetes.io/part-of: "orders"
              sidecar.istio.io/inject: "false"
              synod.dev/backup: "orders"
              synod.dev/owner-uid: "5e1f1c1e-0000-4000-8000-000000000001"
          spec:
            automountServiceAccountToken: false
            containers:
            - args:
              - "create"
              - "--keep=48"
              - "--admin=orders-peers.shop.svc:7402"
              - "--name=orders"
              - "--report=/dev/termination-log"
              - "--store=s3://backups/shop"
              - "--s3-endpoint=https://s3.example.com"
              - "--s3-ca=/etc/synod/s3-ca/ca.crt"
              - "--key=/etc/synod/backup-key/key"
              command:
              - "/usr/bin/synod-backup"
              env:
              - name: "SYNOD_TLS_CERT"
                value: "/etc/synod/tls/tls.crt"
              - name: "SYNOD_TLS_KEY"
                value: "/etc/synod/tls/tls.key"
              - name: "SYNOD_TLS_CA"
                value: "/etc/synod/tls/ca.crt"
              - name: "SYNOD_TLS_SERVER_NAME"
                value: "orders-peers"
              - name: "SYNOD_REPORT_FORMAT"
                value: "fields"
              - name: "AWS_REGION"
                value: "us-east-1"
              - name: "AWS_ACCESS_KEY_ID"
                valueFrom:
                  secretKeyRef:
                    key: "AWS_ACCESS_KEY_ID"
                    name: "s3"
              - name: "AWS_SECRET_ACCESS_KEY"
                valueFrom:
                  secretKeyRef:
                    key: "AWS_SECRET_ACCESS_KEY"
                    name: "s3"
              image: "synod/sidecar:0.1.0"
              imagePullPolicy: "IfNotPresent"
              name: "backup"
              resources:
                limits:
                  memory: "256Mi"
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
              - mountPath: "/etc/synod/tls"
                name: "synod-tls"
                readOnly: true
              - mountPath: "/etc/synod/s3-ca"
                name: "s3-ca"
                readOnly: true
              - mountPath: "/etc/synod/backup-key"
                name: "backup-key"
                readOnly: true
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
            serviceAccountName: "backups"
            volumes:
            - name: "synod-tls"
              secret:
                defaultMode: 288
                secretName: "orders-member-tls"
            - configMap:
                name: "ca"
                optional: true
              name: "s3-ca"
            - name: "backup-key"
              secret:
                defaultMode: 288
                optional: true
                secretName: "key"
    schedule: "15 * * * *"
    successfulJobsHistoryLimit: 1
    suspend: false
    timeZone: "Etc/UTC"
- apiVersion: "batch/v1"
  kind: "Job"
  metadata:
    annotations:
      synod.dev/recovery-cluster: "00000000-0000-0001-0000-000000000001"
      synod.dev/restore-generation: "7"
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
    backoffLimit: 2147483647
    template:
      metadata:
        annotations:
          linkerd.io/inject: "disabled"
          sidecar.istio.io/inject: "false"
        labels:
          app.kubernetes.io/component: "restore"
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
          - "restore"
          - "Latest"
          - "--into=/var/lib/synod"
          - "--cluster-id=00000000-0000-0001-0000-000000000001"
          - "--member-id=00000000-0000-0002-0000-000000000002"
          - "--address=orders-0.orders-peers.shop.svc:7401"
          - "--first-revision=Time"
          - "--yes"
          - "--name=orders"
          - "--report=/dev/termination-log"
          - "--store=/backups"
          - "--key=/etc/synod/volume-key/key"
          command:
          - "/usr/bin/synod-backup"
          env:
          - name: "SYNOD_VOLUME_KEY"
            value: "/etc/synod/volume-key/key"
          - name: "SYNOD_REPORT_FORMAT"
            value: "fields"
          image: "synod/sidecar:0.1.0"
          imagePullPolicy: "IfNotPresent"
          name: "restore"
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
          - mountPath: "/etc/synod/volume-key"
            name: "synod-volume-key"
            readOnly: true
          - mountPath: "/backups"
            name: "backups"
            readOnly: true
        enableServiceLinks: false
        restartPolicy: "OnFailure"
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
            claimName: "synod-orders-0"
        - name: "synod-volume-key"
          secret:
            defaultMode: 288
            secretName: "volume-key"
        - name: "backups"
          persistentVolumeClaim:
            claimName: "backups"
