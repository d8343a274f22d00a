# Writes the newest backup of backup-cronjob.yaml to the volume for the first member of a new cluster "minimal". First
# delete the old cluster and all its claims. Create the new cluster only after this Job, with spec.storage.existing:
# Adopt. docs/operate/back-up-and-restore.md describes all steps.
#
#   kubectl wait --for=condition=Complete job/minimal-restore
#   kubectl logs job/minimal-restore
#   kubectl delete job minimal-restore    # not with -f: the claim in this file is now the volume of a member
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: synod-minimal-0 # synod-NAME-0; the operator finds the claim by this name and the label
  labels:
    synod.dev/cluster: minimal
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi # as in spec.storage, including storageClassName if it is set
---
apiVersion: batch/v1
kind: Job
metadata:
  name: minimal-restore
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        app: minimal-restore
    spec:
      restartPolicy: Never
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
        - name: restore
          image: synod/sidecar:0.3.0-SNAPSHOT
          command: [synodctl, volume, restore]
          args:
            # The newest backup in this folder, if all are of one cluster, or a file:
            # /backups/20261123T031500Z-7d4cbe29.backup
            - /backups
            - --into=/var/lib/synod
            - --address=minimal-0.minimal-peers.$(NAMESPACE).svc:7401
            # Fencing tokens start from the clock, above those of all earlier clusters.
            - --first-revision=Time
            - --yes
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # For a cluster with spec.storage.encryptionKeySecret, remove "# " from these lines and the ones below.
            # - name: SYNOD_VOLUME_KEY
            #   value: /etc/synod/volume-key/key
          volumeMounts:
            - name: backups
              mountPath: /backups
              readOnly: true
            - name: synod
              mountPath: /var/lib/synod
            # - name: volume-key
            #   mountPath: /etc/synod/volume-key
            #   readOnly: true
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
        - name: synod
          persistentVolumeClaim:
            claimName: synod-minimal-0
        # - name: volume-key
        #   secret:
        #     secretName: minimal-volume-key # as in spec.storage.encryptionKeySecret
        #     defaultMode: 0440
