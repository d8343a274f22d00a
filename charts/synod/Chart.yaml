apiVersion: v2
name: synod
description: "The operator of Synod: locks, leader election and small shared state as a sidecar on localhost."
type: application
home: https://docs.synod.dev/
# Both are the version of the tree; a test holds them equal to pom.xml.
version: 0.12.0-SNAPSHOT
appVersion: 0.12.0-SNAPSHOT
kubeVersion: ">=1.29.0-0"
keywords:
  - coordination
  - locks
  - leader-election
  - paxos
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
