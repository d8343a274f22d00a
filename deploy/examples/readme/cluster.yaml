# The three members for the other files of this folder, which are the examples of the README.
#
#   kubectl wait --for=condition=Ready coordinationcluster/shared --timeout=5m
apiVersion: synod.dev/v1alpha1
kind: CoordinationCluster
metadata: {name: shared}
spec: {voters: {replicas: 3}, agents: {wait: readiness}}
