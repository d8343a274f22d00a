# A cluster that is backed up to S3 every hour. If it is lost with all its volumes, this manifest brings it back from
# its latest backup. Create the bucket and two Secrets first (docs/operate/back-up-and-restore.md):
#
#   kubectl create secret generic ledger-s3 --from-literal=AWS_ACCESS_KEY_ID=... \
#       --from-literal=AWS_SECRET_ACCESS_KEY=...
#   openssl rand -base64 32 > key && kubectl create secret generic ledger-backup-key --from-file=key
apiVersion: synod.dev/v1alpha1
kind: CoordinationCluster
metadata:
  name: ledger
spec:
  backup:
    schedule: "15 * * * *"
    keep: 48
    maxAge: 3h
    encryptionKeySecret: ledger-backup-key
    s3:
      bucket: backups
      prefix: production
      endpoint: https://s3.example.com
      credentialsSecret: ledger-s3
  bootstrap:
    restore:
      backup: Latest
      ifMissing: Empty # for the first start, when there is no backup yet
