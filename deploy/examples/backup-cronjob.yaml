# Writes a backup of the cluster in minimal.yaml every hour to a separate claim, and keeps the newest 48. Each backup is
# at most slightly larger than the maximum size of the state, which is 16 MiB by default.
# docs/operate/back-up-and-restore.md describes how to copy and restore a backup.
#
#   kubectl create job --from=cronjob/minimal-backup backup-now
#   kubectl logs job/backup-now
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: minimal-backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 2Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: minimal-backup
spec:
  schedule: "15 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A backup needs a quorum. The Job tries for some minutes.
      backoffLimit: 5
      activeDeadlineSeconds: 900
      template:
        metadata:
          labels:
            app: minimal-backup
            # With this label, the NetworkPolicy of the cluster allows access to the admin ports.
            synod.dev/backup: minimal
        spec:
          restartPolicy: Never # each attempt gets a new pod, so the logs of failed ones remain
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: synod/sidecar:0.3.0-SNAPSHOT
              command: [synodctl, backup, --into=/backups, --keep=48]
              env:
                # Any member can write the backup, because it confirms the revision with a quorum.
                - name: SYNOD_ADMIN
                  value: minimal-peers:7402
                - name: SYNOD_TLS_CERT
                  value: /etc/synod/tls/tls.crt
                - name: SYNOD_TLS_KEY
                  value: /etc/synod/tls/tls.key
                - name: SYNOD_TLS_CA
                  value: /etc/synod/tls/ca.crt
              volumeMounts:
                - name: backups
                  mountPath: /backups
                - name: synod-tls
                  mountPath: /etc/synod/tls
                  readOnly: true
              resources:
                requests:
                  cpu: 50m
                  memory: 64Mi
                limits:
                  memory: 256Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: minimal-backups
            # The certificate of the members is enough to read the state, but not to change the cluster.
            - name: synod-tls
              secret:
                secretName: minimal-member-tls
                defaultMode: 0440
