# Generated from the types in crds/src/main/java by
#   mvn -q -Dfast -pl :synod-crds -am test -Dsynod.regenerate=true
# kubectl apply --server-side --field-manager=helm -f crds/
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  annotations:
    helm.sh/resource-policy: "keep"
    meta.helm.sh/release-name: "synod"
    meta.helm.sh/release-namespace: "synod-system"
  labels:
    app.kubernetes.io/managed-by: "Helm"
  name: "coordinationclusters.synod.dev"
spec:
  group: "synod.dev"
  names:
    kind: "CoordinationCluster"
    categories:
    - "synod"
    plural: "coordinationclusters"
    shortNames:
    - "cc"
    singular: "coordinationcluster"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".status.voters"
      name: "Voters"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: "Ready"
      type: "string"
    - jsonPath: ".status.leader"
      name: "Leader"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Available\")].status"
      name: "Available"
      type: "string"
    - jsonPath: ".status.epoch"
      name: "Epoch"
      type: "integer"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        description: "A coordination service: one Paxos group of members on persistent\
          \ volumes, used by applications through a sidecar on localhost."
        properties:
          spec:
            default: {}
            description: "The desired cluster. Every field has a default."
            properties:
              access:
                description: "Access rules for clients. If not set, every client may\
                  \ do everything."
                properties:
                  mode:
                    description: "Enforce: requests that no rule allows are refused.\
                      \ Audit: they are served, and the audit log says that they would\
                      \ be refused. Teams stay separate in both modes. If not set,\
                      \ Enforce."
                    enum:
                    - "Audit"
                    - "Enforce"
                    type: "string"
                  rules:
                    default: []
                    description: "What clients are allowed to do. A team always has\
                      \ its own Synod namespace, and needs a rule for anything else.\
                      \ Other clients may do everything until the first rule exists.\
                      \ From then on, each port denies what no rule allows. Changes\
                      \ apply without a restart, except that adding the first rule\
                      \ and removing the last one restart the pods one by one. synodctl\
                      \ in the sidecar's container may always do everything."
                    items:
                      properties:
                        clients:
                          description: "Clients to which the rule applies: container:NAME\
                            \ for a container of the template, agent:NAME for agents\
                            \ with the certificate of that name, agent:default for\
                            \ other agents, user:NAME-OR-UID for a process on a Unix\
                            \ socket, application for synodctl in the sidecar's container,\
                            \ * for all clients."
                          items:
                            maxLength: 73
                            type: "string"
                            x-kubernetes-validations:
                            - message: "spec.access.rules[].clients must be container:NAME,\
                                \ agent:NAME, user:NAME-OR-UID, application or *"
                              messageExpression: "\"spec.access.rules[].clients must\
                                \ be container:NAME, agent:NAME, user:NAME-OR-UID,\
                                \ application or * (\" + 'given: ' + self + \")\""
                              reason: "FieldValueInvalid"
                              rule: "self.matches('^(container:[a-z0-9]([-a-z0-9]*[a-z0-9])?|agent:[a-z0-9]([-a-z0-9]{0,38}[a-z0-9])?|user:[A-Za-z0-9._-]{1,32}|application|[*])$')"
                          maxItems: 16
                          minItems: 1
                          type: "array"
                        namespace:
                          default: "default"
                          description: "Synod namespace of the names, * for all namespaces."
                          maxLength: 63
                          minLength: 1
                          type: "string"
                          x-kubernetes-validations:
                          - message: "spec.access.rules[].namespace must be made of\
                              \ A-Z, a-z, 0-9, '.', '_' and '-', or be * for all namespaces"
                            messageExpression: "\"spec.access.rules[].namespace must\
                              \ be made of A-Z, a-z, 0-9, '.', '_' and '-', or be\
                              \ * for all namespaces (\" + 'given: ' + self + \")\""
                            reason: "FieldValueInvalid"
                            rule: "self.matches('^([A-Za-z0-9._-]+|[*])$')"
                        prefixes:
                          default: []
                          description: "Prefixes of the names, such as config/. If\
                            \ empty, the rule applies to all names of the namespace."
                          items:
                            maxLength: 192
                            type: "string"
                            x-kubernetes-validations:
                            - message: "spec.access.rules[].prefixes must be made\
                                \ of A-Z, a-z, 0-9, '.', '_', '/' and '-': no name\
                                \ has other characters"
                              messageExpression: "\"spec.access.rules[].prefixes must\
                                \ be made of A-Z, a-z, 0-9, '.', '_', '/' and '-':\
                                \ no name has other characters (\" + 'given: ' + self\
                                \ + \")\""
                              reason: "FieldValueInvalid"
                              rule: "self.matches('^[A-Za-z0-9._/-]+$')"
                          maxItems: 16
                          type: "array"
                        verbs:
                          description: "What the clients may do: read, write, hold\
                            \ (locks and elections), break (locks and sessions of\
                            \ others), administer, or * for everything."
                          items:
                            maxLength: 10
                            type: "string"
                            x-kubernetes-validations:
                            - message: "spec.access.rules[].verbs must be read, write,\
                                \ hold, break, administer or *"
                              messageExpression: "\"spec.access.rules[].verbs must\
                                \ be read, write, hold, break, administer or * (\"\
                                \ + 'given: ' + self + \")\""
                              reason: "FieldValueInvalid"
                              rule: "self in ['read', 'write', 'hold', 'break', 'administer',\
                                \ '*']"
                          maxItems: 6
                          minItems: 1
                          type: "array"
                      required:
                      - "clients"
                      - "verbs"
                      type: "object"
                      x-kubernetes-validations:
                      - message: "spec.access.rules[].prefixes must be empty when\
                          \ the namespace is *: name one namespace for each prefix"
                        messageExpression: "\"spec.access.rules[].prefixes must be\
                          \ empty when the namespace is *: name one namespace for\
                          \ each prefix (\" + 'given: ' + self.prefixes[0] + \")\""
                        reason: "FieldValueInvalid"
                        rule: "self.namespace != '*' || size(self.prefixes) == 0"
                    maxItems: 320
                    type: "array"
                  zookeeper:
                    description: "Rules for ZooKeeper's port. Once this is set or\
                      \ spec.access.rules has a rule, each port denies what no rule\
                      \ allows. A team with its own Synod namespace always has the\
                      \ nodes below /teams/SYNOD-NAMESPACE, and needs a rule for any\
                      \ other."
                    properties:
                      mode:
                        description: "Enforce or Audit, for this port only. If not\
                          \ set, spec.access.mode applies."
                        enum:
                        - "Audit"
                        - "Enforce"
                        type: "string"
                      rules:
                        default: []
                        description: "What clients of ZooKeeper are allowed to do.\
                          \ Everything else is denied, also if the list is empty."
                        items:
                          properties:
                            clients:
                              description: "Clients to which the rule applies: agent:NAME\
                                \ for all containers beside that agent, container:NAME\
                                \ for a container of the template that sends its token,\
                                \ * for all of these, anonymous for containers of\
                                \ the template that send no token."
                              items:
                                maxLength: 73
                                type: "string"
                                x-kubernetes-validations:
                                - message: "spec.access.zookeeper.rules[].clients\
                                    \ must be container:NAME, agent:NAME, anonymous\
                                    \ or *"
                                  messageExpression: "\"spec.access.zookeeper.rules[].clients\
                                    \ must be container:NAME, agent:NAME, anonymous\
                                    \ or * (\" + 'given: ' + self + \")\""
                                  reason: "FieldValueInvalid"
                                  rule: "self.matches('^(container:[a-z0-9]([-a-z0-9]*[a-z0-9])?|agent:[a-z0-9]([-a-z0-9]{0,38}[a-z0-9])?|anonymous|[*])$')"
                              maxItems: 16
                              minItems: 1
                              type: "array"
                            paths:
                              description: "Paths of nodes, such as /orders. The rule\
                                \ also applies to all nodes below them."
                              items:
                                maxLength: 192
                                type: "string"
                                x-kubernetes-validations:
                                - message: "spec.access.zookeeper.rules[].paths must\
                                    \ be / or a path such as /orders/locks, made of\
                                    \ A-Z, a-z, 0-9, '.', '_' and '-', without / at\
                                    \ its end"
                                  messageExpression: "\"spec.access.zookeeper.rules[].paths\
                                    \ must be / or a path such as /orders/locks, made\
                                    \ of A-Z, a-z, 0-9, '.', '_' and '-', without\
                                    \ / at its end (\" + 'given: ' + self + \")\""
                                  reason: "FieldValueInvalid"
                                  rule: "self.matches('^(/|(/[A-Za-z0-9._-]+)+)$')"
                              maxItems: 16
                              minItems: 1
                              type: "array"
                            verbs:
                              description: "What the clients may do: read (also list\
                                \ and watch), write (create, change and delete), or\
                                \ * for both."
                              items:
                                maxLength: 10
                                type: "string"
                                x-kubernetes-validations:
                                - message: "spec.access.zookeeper.rules[].verbs must\
                                    \ be read, write or *"
                                  messageExpression: "\"spec.access.zookeeper.rules[].verbs\
                                    \ must be read, write or * (\" + 'given: ' + self\
                                    \ + \")\""
                                  reason: "FieldValueInvalid"
                                  rule: "self in ['read', 'write', '*']"
                              maxItems: 3
                              minItems: 1
                              type: "array"
                          required:
                          - "clients"
                          - "paths"
                          - "verbs"
                          type: "object"
                        maxItems: 320
                        type: "array"
                    type: "object"
                type: "object"
              agents:
                description: "Agents, also those in other namespaces. If not set,\
                  \ only pods in the namespace of the cluster can use it."
                properties:
                  allow:
                    default: []
                    description: "Namespaces (teams) that may use this cluster through\
                      \ a CoordinationBinding. When you remove one, the members refuse\
                      \ its agents and close their connections. No change restarts\
                      \ a pod."
                    items:
                      properties:
                        name:
                          description: "Name of its agents: they are the client agent:NAME\
                            \ in spec.access.rules. If not set, the name of the namespace."
                          maxLength: 40
                          minLength: 1
                          pattern: "^([a-z0-9][-a-z0-9]*)?[a-z0-9]$"
                          type: "string"
                        namespace:
                          description: "Namespace of Kubernetes."
                          maxLength: 63
                          minLength: 1
                          pattern: "^([a-z0-9][-a-z0-9]*)?[a-z0-9]$"
                          type: "string"
                        synodNamespace:
                          description: "Synod namespace of the team. It may read,\
                            \ write, hold and break all names there, and otherwise\
                            \ only what spec.access.rules allow. Entries with the\
                            \ same value share their names. If not set, the team keeps\
                            \ what it has, and a new team gets the name of its namespace,\
                            \ or team.NAME if others use that name. See status.teams.\
                            \ After a change, the team gets no new pods until all\
                            \ its pods have stopped."
                          maxLength: 63
                          minLength: 1
                          pattern: "^[A-Za-z0-9._-]+$"
                          type: "string"
                      required:
                      - "namespace"
                      type: "object"
                      x-kubernetes-validations:
                      - message: "spec.agents.allow[].name must be set for a namespace\
                          \ of more than 40 characters, and for the namespace default,\
                          \ whose agents would get the rights of agent:default"
                        messageExpression: "\"spec.agents.allow[].name must be set\
                          \ for a namespace of more than 40 characters, and for the\
                          \ namespace default, whose agents would get the rights of\
                          \ agent:default (\" + 'given: ' + (self.namespace == 'default'\
                          \ ? 'default' : 'a namespace of more than 40 characters')\
                          \ + \")\""
                        reason: "FieldValueRequired"
                        rule: "has(self.name) || size(self.namespace) <= 40 && self.namespace\
                          \ != 'default'"
                    maxItems: 256
                    type: "array"
                    x-kubernetes-list-map-keys:
                    - "namespace"
                    x-kubernetes-list-type: "map"
                  max:
                    description: "Number of agents of all namespaces that the cluster\
                      \ must serve, also when a voter has failed. Members get more\
                      \ memory for it, and refuse new agents that would not fit. If\
                      \ not set, each member serves 2048 agents, so three voters serve\
                      \ 4096. A change restarts the pods one by one."
                    maximum: 30000.0
                    minimum: 100.0
                    type: "integer"
                  wait:
                    description: "Default of the annotation synod.dev/wait for new\
                      \ pods with an agent, also through bindings. With readiness,\
                      \ the application starts at once, and the pod becomes ready\
                      \ when its agent has connected. No change restarts a pod."
                    pattern: "^(member|readiness|none)$"
                    type: "string"
                type: "object"
              backup:
                description: "Scheduled backups to a bucket or a claim, from which\
                  \ bootstrap.restore also reads. If not set, the operator takes no\
                  \ backups."
                properties:
                  encryptionKeySecret:
                    description: "Name of a Secret whose entry \"key\" contains the\
                      \ key that encrypts the backups: 32 bytes in Base64, as printed\
                      \ by openssl rand -base64 32. If not set, the key of the volumes\
                      \ is used, if they have one."
                    maxLength: 253
                    minLength: 1
                    type: "string"
                  keep:
                    default: 48
                    description: "How many backups of this cluster are kept. Older\
                      \ ones are deleted after a new one was read back and verified.\
                      \ Backups of earlier clusters are never deleted."
                    maximum: 10000.0
                    minimum: 1.0
                    type: "integer"
                  maxAge:
                    default: "25h"
                    description: "The condition BackupFresh is False if the newest\
                      \ backup is older than this. Choose more than the interval of\
                      \ the schedule."
                    maxLength: 20
                    type: "string"
                  persistentVolumeClaim:
                    description: "Name of an existing claim in the namespace of the\
                      \ cluster, for the backups. It is lost with the namespace."
                    maxLength: 253
                    minLength: 1
                    type: "string"
                  s3:
                    description: "A bucket of Amazon S3 or of a compatible store,\
                      \ for the backups."
                    properties:
                      bucket:
                        description: "Name of an existing bucket."
                        maxLength: 255
                        minLength: 3
                        pattern: "^[A-Za-z0-9._-]+$"
                        type: "string"
                      caConfigMap:
                        description: "Name of a ConfigMap whose entry ca.crt contains\
                          \ the certificate authorities of the endpoint. If not set,\
                          \ the public ones are trusted."
                        maxLength: 253
                        minLength: 1
                        type: "string"
                      credentialsSecret:
                        description: "Name of a Secret with the entries AWS_ACCESS_KEY_ID\
                          \ and AWS_SECRET_ACCESS_KEY. If not set, the identity of\
                          \ the pod is used."
                        maxLength: 253
                        minLength: 1
                        type: "string"
                      endpoint:
                        description: "URL of the store, such as https://s3.example.com.\
                          \ If not set, Amazon S3 is used."
                        maxLength: 512
                        pattern: "^https?://[^ @$]+$"
                        type: "string"
                      kmsKey:
                        description: "Id or ARN of the KMS key with which the store\
                          \ encrypts new backups. If not set, the default of the bucket\
                          \ is used."
                        maxLength: 2048
                        pattern: "^[A-Za-z0-9:._/-]+$"
                        type: "string"
                      prefix:
                        description: "Folder in the bucket. Backups are stored as\
                          \ PREFIX/NAME/CLUSTER-ID/FILE. If not set, the namespace\
                          \ of the cluster is used. Clusters with the same name need\
                          \ different prefixes."
                        maxLength: 512
                        pattern: "^[A-Za-z0-9._/=-]*$"
                        type: "string"
                      proxy:
                        description: "HTTP proxy for requests to the store, such as\
                          \ http://proxy.example.com:3128."
                        maxLength: 512
                        pattern: "^http://[^ @$/]+:[0-9]+$"
                        type: "string"
                      region:
                        default: "us-east-1"
                        description: "Region of the bucket."
                        maxLength: 64
                        pattern: "^[A-Za-z0-9_-]+$"
                        type: "string"
                      virtualHosted:
                        description: "If true, the bucket is put before the host name\
                          \ of the endpoint, and not into the path."
                        type: "boolean"
                    required:
                    - "bucket"
                    type: "object"
                  schedule:
                    default: "15 * * * *"
                    description: "When backups are taken, in the format of a CronJob,\
                      \ in UTC."
                    maxLength: 128
                    type: "string"
                  serviceAccountName:
                    description: "ServiceAccount of the pods that back up and restore,\
                      \ for workload identity. It needs no permissions in Kubernetes."
                    maxLength: 253
                    minLength: 1
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "spec.backup must have either s3 or persistentVolumeClaim"
                  messageExpression: "\"spec.backup must have either s3 or persistentVolumeClaim\
                    \ (\" + 'given: ' + (has(self.s3) ? 'both' : 'neither') + \")\""
                  reason: "FieldValueInvalid"
                  rule: "has(self.s3) != has(self.persistentVolumeClaim)"
                - fieldPath: ".maxAge"
                  message: "spec.backup.maxAge must be at least 1m, written as 90m\
                    \ or 25h"
                  messageExpression: "\"spec.backup.maxAge must be at least 1m, written\
                    \ as 90m or 25h (\" + 'given: ' + self.maxAge + \")\""
                  reason: "FieldValueInvalid"
                  rule: "self.maxAge.matches('^(0|(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+)$')\
                    \ && duration(self.maxAge) >= duration('1m')"
                - fieldPath: ".schedule"
                  message: "spec.backup.schedule must have the five fields of cron,\
                    \ such as 15 * * * *, or be @daily"
                  messageExpression: "\"spec.backup.schedule must have the five fields\
                    \ of cron, such as 15 * * * *, or be @daily (\" + 'given: ' +\
                    \ self.schedule + \")\""
                  reason: "FieldValueInvalid"
                  rule: "self.schedule.matches('^(@[a-z]+|[0-9*/,-]+ [0-9*/,-]+( [0-9A-Za-z*?/,-]+){3})$')"
              bootstrap:
                description: "How a new cluster starts. A change has no effect on\
                  \ a cluster that runs."
                properties:
                  firstRevision:
                    description: "Revision at which a new or recovered cluster starts;\
                      \ its fencing tokens are greater. Time, or a number from 1 to\
                      \ 8999999999999999. Time is the clock in microseconds, so tokens\
                      \ are greater than those of earlier clusters. If not set, Time\
                      \ is used."
                    pattern: "^(Time|[1-9][0-9]{0,14}|[1-8][0-9]{15})$"
                    x-kubernetes-int-or-string: true
                  restore:
                    description: "Creates the cluster from a backup. This has no effect\
                      \ if volumes of the cluster exist, so it can stay in the manifest."
                    properties:
                      allowPlainText:
                        description: "Accepts an unencrypted backup although the backups\
                          \ or the volumes have a key. Anybody who can write to the\
                          \ store can create such a backup, so remove this field after\
                          \ the restore."
                        type: "boolean"
                      backup:
                        default: "Latest"
                        description: "Latest for the newest backup of a cluster with\
                          \ this name, or the name of a backup, as in status.backup.lastName."
                        maxLength: 512
                        pattern: "^[A-Za-z0-9][A-Za-z0-9._/-]*$"
                        type: "string"
                      ifMissing:
                        default: "Fail"
                        description: "What to do if the store certainly has no backup\
                          \ of a cluster with this name: Fail waits for one, Empty\
                          \ creates an empty cluster. An error never creates an empty\
                          \ cluster."
                        enum:
                        - "Empty"
                        - "Fail"
                        type: "string"
                      source:
                        description: "The store from which the backup is read, for\
                          \ a drill or a copy. Nothing is written to it. If not set,\
                          \ the store of spec.backup is used."
                        properties:
                          encryptionKeySecret:
                            description: "Name of a Secret whose entry \"key\" contains\
                              \ the key of the backups."
                            maxLength: 253
                            minLength: 1
                            type: "string"
                          name:
                            description: "Name of the cluster that wrote the backups.\
                              \ If not set, the name of this cluster is used."
                            maxLength: 63
                            pattern: "^[a-z0-9][-a-z0-9]*$"
                            type: "string"
                          persistentVolumeClaim:
                            description: "Name of a claim in the namespace of this\
                              \ cluster that has the backups."
                            maxLength: 253
                            minLength: 1
                            type: "string"
                          s3:
                            description: "The bucket that has the backups."
                            properties:
                              bucket:
                                description: "Name of an existing bucket."
                                maxLength: 255
                                minLength: 3
                                pattern: "^[A-Za-z0-9._-]+$"
                                type: "string"
                              caConfigMap:
                                description: "Name of a ConfigMap whose entry ca.crt\
                                  \ contains the certificate authorities of the endpoint.\
                                  \ If not set, the public ones are trusted."
                                maxLength: 253
                                minLength: 1
                                type: "string"
                              credentialsSecret:
                                description: "Name of a Secret with the entries AWS_ACCESS_KEY_ID\
                                  \ and AWS_SECRET_ACCESS_KEY. If not set, the identity\
                                  \ of the pod is used."
                                maxLength: 253
                                minLength: 1
                                type: "string"
                              endpoint:
                                description: "URL of the store, such as https://s3.example.com.\
                                  \ If not set, Amazon S3 is used."
                                maxLength: 512
                                pattern: "^https?://[^ @$]+$"
                                type: "string"
                              kmsKey:
                                description: "Id or ARN of the KMS key with which\
                                  \ the store encrypts new backups. If not set, the\
                                  \ default of the bucket is used."
                                maxLength: 2048
                                pattern: "^[A-Za-z0-9:._/-]+$"
                                type: "string"
                              prefix:
                                description: "Folder in the bucket. Backups are stored\
                                  \ as PREFIX/NAME/CLUSTER-ID/FILE. If not set, the\
                                  \ namespace of the cluster is used. Clusters with\
                                  \ the same name need different prefixes."
                                maxLength: 512
                                pattern: "^[A-Za-z0-9._/=-]*$"
                                type: "string"
                              proxy:
                                description: "HTTP proxy for requests to the store,\
                                  \ such as http://proxy.example.com:3128."
                                maxLength: 512
                                pattern: "^http://[^ @$/]+:[0-9]+$"
                                type: "string"
                              region:
                                default: "us-east-1"
                                description: "Region of the bucket."
                                maxLength: 64
                                pattern: "^[A-Za-z0-9_-]+$"
                                type: "string"
                              virtualHosted:
                                description: "If true, the bucket is put before the\
                                  \ host name of the endpoint, and not into the path."
                                type: "boolean"
                            required:
                            - "bucket"
                            type: "object"
                          serviceAccountName:
                            description: "ServiceAccount of the pod that restores,\
                              \ for workload identity."
                            maxLength: 253
                            minLength: 1
                            type: "string"
                        type: "object"
                        x-kubernetes-validations:
                        - message: "spec.bootstrap.restore.source must have either\
                            \ s3 or persistentVolumeClaim"
                          messageExpression: "\"spec.bootstrap.restore.source must\
                            \ have either s3 or persistentVolumeClaim (\" + 'given:\
                            \ ' + (has(self.s3) ? 'both' : 'neither') + \")\""
                          reason: "FieldValueInvalid"
                          rule: "has(self.s3) != has(self.persistentVolumeClaim)"
                    type: "object"
                    x-kubernetes-validations:
                    - fieldPath: ".ifMissing"
                      message: "spec.bootstrap.restore.ifMissing must be Fail with\
                        \ the name of a backup, so that a wrong name does not create\
                        \ an empty cluster"
                      messageExpression: "\"spec.bootstrap.restore.ifMissing must\
                        \ be Fail with the name of a backup, so that a wrong name\
                        \ does not create an empty cluster (\" + 'given: Empty' +\
                        \ \")\""
                      reason: "FieldValueInvalid"
                      rule: "self.backup == 'Latest' || self.ifMissing == 'Fail'"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".firstRevision"
                  message: "spec.bootstrap.firstRevision must be Time or a number\
                    \ from 1 to 8999999999999999"
                  messageExpression: "\"spec.bootstrap.firstRevision must be Time\
                    \ or a number from 1 to 8999999999999999 (\" + 'given: a number\
                    \ outside this range' + \")\""
                  reason: "FieldValueInvalid"
                  rule: "!has(self.firstRevision) || type(self.firstRevision) == string\
                    \ || self.firstRevision >= 1 && self.firstRevision <= 8999999999999999"
              hibernate:
                description: "If true, all pods are stopped, also those of the application\
                  \ in template. The volumes are kept, and certificates are still\
                  \ renewed. A change of the voters is completed first."
                type: "boolean"
              image:
                description: "Image of the sidecar. If not set, the cluster uses the\
                  \ image of the operator's release at the time when the cluster is\
                  \ created, and keeps it when the operator is upgraded. When all\
                  \ members run an image that is set here, the operator records it,\
                  \ and the members keep it if you remove the field. If you remove\
                  \ the field earlier, they return to the recorded image."
                maxLength: 512
                minLength: 1
                type: "string"
              observers:
                default:
                  replicas: 0
                description: "Members without a vote, which have a copy of all data\
                  \ and serve reads, watches and sessions. The scale subresource changes\
                  \ their number."
                properties:
                  replicas:
                    default: 0
                    description: "Number of observers, 0 to 64. kubectl scale and\
                      \ autoscalers change only this number, so scaling to 0 does\
                      \ not stop the voters."
                    type: "integer"
                    x-kubernetes-validations:
                    - message: "spec.observers.replicas must be 0 to 64: for more\
                        \ application pods than that, use agents"
                      messageExpression: "\"spec.observers.replicas must be 0 to 64:\
                        \ for more application pods than that, use agents (\" + 'given:\
                        \ ' + (self < -999 ? 'less than -999' : self > 999 ? 'more\
                        \ than 999' : (self < 0 ? '-' : '') + ((self < 0 ? -self :\
                        \ self) < 100 ? '' : '0123456789'.substring((self < 0 ? -self\
                        \ : self) / 100, (self < 0 ? -self : self) / 100 + 1)) + ((self\
                        \ < 0 ? -self : self) < 10 ? '' : '0123456789'.substring((self\
                        \ < 0 ? -self : self) / 10 % 10, (self < 0 ? -self : self)\
                        \ / 10 % 10 + 1)) + '0123456789'.substring((self < 0 ? -self\
                        \ : self) % 10, (self < 0 ? -self : self) % 10 + 1)) + \"\
                        )\""
                      reason: "FieldValueInvalid"
                      rule: "self >= 0 && self <= 64"
                type: "object"
              pods:
                description: "Labels, annotations, ServiceAccount and pull Secrets\
                  \ for the pods of all members, with or without an application. Values\
                  \ set here replace those in template."
                properties:
                  annotations:
                    additionalProperties:
                      type: "string"
                    description: "Additional annotations. Running pods get a change\
                      \ without a restart."
                    maxProperties: 64
                    type: "object"
                  imagePullSecrets:
                    description: "Secrets for pulling images, in addition to those\
                      \ in template. A change restarts the pods one by one."
                    items:
                      properties:
                        name:
                          description: "Name of a Secret in the namespace of the cluster."
                          maxLength: 253
                          minLength: 1
                          type: "string"
                      required:
                      - "name"
                      type: "object"
                    maxItems: 16
                    type: "array"
                  labels:
                    additionalProperties:
                      type: "string"
                    description: "Additional labels. Running pods get a change without\
                      \ a restart."
                    maxProperties: 64
                    type: "object"
                  serviceAccountName:
                    description: "ServiceAccount of the pods. Members need no permissions.\
                      \ A change restarts the pods one by one."
                    maxLength: 253
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".labels"
                  message: "spec.pods.labels must not contain labels that the operator\
                    \ or the StatefulSet sets: those that begin with synod.dev/, and\
                    \ name, instance, part-of, component and managed-by of app.kubernetes.io/"
                  messageExpression: "\"spec.pods.labels must not contain labels that\
                    \ the operator or the StatefulSet sets: those that begin with\
                    \ synod.dev/, and name, instance, part-of, component and managed-by\
                    \ of app.kubernetes.io/ (\" + 'given: such a label' + \")\""
                  reason: "FieldValueInvalid"
                  rule: "!has(self.labels) || self.labels.all(k, !k.startsWith('synod.dev/')\
                    \ && !(k in ['app.kubernetes.io/name', 'app.kubernetes.io/instance',\
                    \ 'app.kubernetes.io/part-of', 'app.kubernetes.io/component',\
                    \ 'app.kubernetes.io/managed-by', 'controller-revision-hash',\
                    \ 'statefulset.kubernetes.io/pod-name', 'apps.kubernetes.io/pod-index']))"
                - fieldPath: ".annotations"
                  message: "spec.pods.annotations must not contain annotations that\
                    \ begin with synod.dev/: requests to the operator belong in metadata.annotations"
                  messageExpression: "\"spec.pods.annotations must not contain annotations\
                    \ that begin with synod.dev/: requests to the operator belong\
                    \ in metadata.annotations (\" + 'given: such an annotation' +\
                    \ \")\""
                  reason: "FieldValueInvalid"
                  rule: "!has(self.annotations) || self.annotations.all(k, !k.startsWith('synod.dev/'))"
              scheduling:
                default:
                  nodeSelector: {}
                  tolerations: []
                description: "Where the pods may run. By default, they prefer different\
                  \ nodes and zones. Values set here or in template replace this default."
                properties:
                  affinity:
                    description: "Affinity, as in a pod. If not set, a pod prefers\
                      \ a node without another pod of this cluster."
                    type: "object"
                    x-kubernetes-preserve-unknown-fields: true
                  nodeSelector:
                    additionalProperties:
                      type: "string"
                    default: {}
                    description: "Labels that a node must have."
                    maxProperties: 32
                    type: "object"
                  priorityClassName:
                    description: "Priority class of the pods. If not set, members\
                      \ without spec.template get that of the chart."
                    maxLength: 253
                    minLength: 1
                    type: "string"
                  spread:
                    description: "Whether the voters must run on different nodes or\
                      \ in different zones. A change restarts the voters one by one,\
                      \ but moves no volume."
                    properties:
                      nodes:
                        default: "Preferred"
                        description: "With Required, no two voters run on the same\
                          \ node, and a voter stays Pending if no other node is free."
                        enum:
                        - "Preferred"
                        - "Required"
                        type: "string"
                      zones:
                        default: "Preferred"
                        description: "With Required, the voters are spread evenly\
                          \ over at least three zones, and a voter stays Pending if\
                          \ that is not possible."
                        enum:
                        - "Preferred"
                        - "Required"
                        type: "string"
                    type: "object"
                  tolerations:
                    default: []
                    description: "Tolerations, as in a pod."
                    items:
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                    maxItems: 32
                    type: "array"
                  topologySpreadConstraints:
                    description: "Topology spread constraints, as in a pod. If not\
                      \ set, the pods of this cluster prefer different zones."
                    items:
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                    maxItems: 16
                    type: "array"
                type: "object"
              sidecar:
                default:
                  stateSize: "16Mi"
                  resources:
                    requests:
                      cpu: "100m"
                      memory: "128Mi"
                    limits:
                      memory: "256Mi"
                  ports:
                    api: 7400
                    http: 7404
                    peers: 7401
                    admin: 7402
                    probes: 7403
                  namespace: "default"
                description: "The sidecar's container in each pod."
                properties:
                  agentNamespace:
                    description: "Synod namespace of applications behind agents, and\
                      \ of synodctl in the sidecar's container. If not set, they keep\
                      \ the one in status.agentNamespace. A pod gets a change when\
                      \ it is recreated, so stop these applications first."
                    maxLength: 63
                    minLength: 1
                    pattern: "^[A-Za-z0-9._-]+$"
                    type: "string"
                  logFormat:
                    description: "Format of the members' log; logfmt if not set. A\
                      \ change restarts the pods one by one."
                    enum:
                    - "json"
                    - "logfmt"
                    type: "string"
                  logLevel:
                    description: "Lowest level that members log; info if not set.\
                      \ With error, there is no audit log. A change restarts the pods\
                      \ one by one."
                    enum:
                    - "debug"
                    - "error"
                    - "info"
                    - "warn"
                    type: "string"
                  namespace:
                    default: "default"
                    description: "Synod namespace of the application's containers,\
                      \ a prefix of all their names. They get it as SYNOD_NAMESPACE.\
                      \ In a new cluster, it is also that of applications behind agents."
                    maxLength: 63
                    minLength: 1
                    pattern: "^[A-Za-z0-9._-]+$"
                    type: "string"
                  ports:
                    default:
                      api: 7400
                      http: 7404
                      peers: 7401
                      admin: 7402
                      probes: 7403
                    description: "Ports of the sidecar. Except for zookeeper, they\
                      \ cannot be changed, because members connect to each other with\
                      \ them."
                    properties:
                      admin:
                        default: 7402
                        description: "Port for the operator and for administration."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                        x-kubernetes-validations:
                        - message: "spec.sidecar.ports.admin must stay as it was when\
                            \ the cluster was created: members connect through these\
                            \ ports"
                          messageExpression: "\"spec.sidecar.ports.admin must stay\
                            \ as it was when the cluster was created: members connect\
                            \ through these ports (\" + 'was: ' + (oldSelf < 10000\
                            \ ? '' : '0123456789'.substring(oldSelf / 10000, oldSelf\
                            \ / 10000 + 1)) + '0123456789'.substring(oldSelf / 1000\
                            \ % 10, oldSelf / 1000 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ / 100 % 10, oldSelf / 100 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ / 10 % 10, oldSelf / 10 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ % 10, oldSelf % 10 + 1) + ', given: ' + (self < 10000\
                            \ ? '' : '0123456789'.substring(self / 10000, self / 10000\
                            \ + 1)) + '0123456789'.substring(self / 1000 % 10, self\
                            \ / 1000 % 10 + 1) + '0123456789'.substring(self / 100\
                            \ % 10, self / 100 % 10 + 1) + '0123456789'.substring(self\
                            \ / 10 % 10, self / 10 % 10 + 1) + '0123456789'.substring(self\
                            \ % 10, self % 10 + 1) + \")\""
                          reason: "FieldValueInvalid"
                          rule: "self == oldSelf"
                      api:
                        default: 7400
                        description: "Port of the native gRPC API for the containers\
                          \ of the pod, on loopback."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                        x-kubernetes-validations:
                        - message: "spec.sidecar.ports.api must stay as it was when\
                            \ the cluster was created: members connect through these\
                            \ ports"
                          messageExpression: "\"spec.sidecar.ports.api must stay as\
                            \ it was when the cluster was created: members connect\
                            \ through these ports (\" + 'was: ' + (oldSelf < 10000\
                            \ ? '' : '0123456789'.substring(oldSelf / 10000, oldSelf\
                            \ / 10000 + 1)) + '0123456789'.substring(oldSelf / 1000\
                            \ % 10, oldSelf / 1000 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ / 100 % 10, oldSelf / 100 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ / 10 % 10, oldSelf / 10 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ % 10, oldSelf % 10 + 1) + ', given: ' + (self < 10000\
                            \ ? '' : '0123456789'.substring(self / 10000, self / 10000\
                            \ + 1)) + '0123456789'.substring(self / 1000 % 10, self\
                            \ / 1000 % 10 + 1) + '0123456789'.substring(self / 100\
                            \ % 10, self / 100 % 10 + 1) + '0123456789'.substring(self\
                            \ / 10 % 10, self / 10 % 10 + 1) + '0123456789'.substring(self\
                            \ % 10, self % 10 + 1) + \")\""
                          reason: "FieldValueInvalid"
                          rule: "self == oldSelf"
                      http:
                        default: 7404
                        description: "Port of the HTTP/JSON API for the containers\
                          \ of the pod, on loopback."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                        x-kubernetes-validations:
                        - message: "spec.sidecar.ports.http must stay as it was when\
                            \ the cluster was created: members connect through these\
                            \ ports"
                          messageExpression: "\"spec.sidecar.ports.http must stay\
                            \ as it was when the cluster was created: members connect\
                            \ through these ports (\" + 'was: ' + (oldSelf < 10000\
                            \ ? '' : '0123456789'.substring(oldSelf / 10000, oldSelf\
                            \ / 10000 + 1)) + '0123456789'.substring(oldSelf / 1000\
                            \ % 10, oldSelf / 1000 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ / 100 % 10, oldSelf / 100 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ / 10 % 10, oldSelf / 10 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ % 10, oldSelf % 10 + 1) + ', given: ' + (self < 10000\
                            \ ? '' : '0123456789'.substring(self / 10000, self / 10000\
                            \ + 1)) + '0123456789'.substring(self / 1000 % 10, self\
                            \ / 1000 % 10 + 1) + '0123456789'.substring(self / 100\
                            \ % 10, self / 100 % 10 + 1) + '0123456789'.substring(self\
                            \ / 10 % 10, self / 10 % 10 + 1) + '0123456789'.substring(self\
                            \ % 10, self % 10 + 1) + \")\""
                          reason: "FieldValueInvalid"
                          rule: "self == oldSelf"
                      peers:
                        default: 7401
                        description: "Port for members and agents."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                        x-kubernetes-validations:
                        - message: "spec.sidecar.ports.peers must stay as it was when\
                            \ the cluster was created: members connect through these\
                            \ ports"
                          messageExpression: "\"spec.sidecar.ports.peers must stay\
                            \ as it was when the cluster was created: members connect\
                            \ through these ports (\" + 'was: ' + (oldSelf < 10000\
                            \ ? '' : '0123456789'.substring(oldSelf / 10000, oldSelf\
                            \ / 10000 + 1)) + '0123456789'.substring(oldSelf / 1000\
                            \ % 10, oldSelf / 1000 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ / 100 % 10, oldSelf / 100 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ / 10 % 10, oldSelf / 10 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ % 10, oldSelf % 10 + 1) + ', given: ' + (self < 10000\
                            \ ? '' : '0123456789'.substring(self / 10000, self / 10000\
                            \ + 1)) + '0123456789'.substring(self / 1000 % 10, self\
                            \ / 1000 % 10 + 1) + '0123456789'.substring(self / 100\
                            \ % 10, self / 100 % 10 + 1) + '0123456789'.substring(self\
                            \ / 10 % 10, self / 10 % 10 + 1) + '0123456789'.substring(self\
                            \ % 10, self % 10 + 1) + \")\""
                          reason: "FieldValueInvalid"
                          rule: "self == oldSelf"
                      probes:
                        default: 7403
                        description: "Port for metrics and probes."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                        x-kubernetes-validations:
                        - message: "spec.sidecar.ports.probes must stay as it was\
                            \ when the cluster was created: members connect through\
                            \ these ports"
                          messageExpression: "\"spec.sidecar.ports.probes must stay\
                            \ as it was when the cluster was created: members connect\
                            \ through these ports (\" + 'was: ' + (oldSelf < 10000\
                            \ ? '' : '0123456789'.substring(oldSelf / 10000, oldSelf\
                            \ / 10000 + 1)) + '0123456789'.substring(oldSelf / 1000\
                            \ % 10, oldSelf / 1000 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ / 100 % 10, oldSelf / 100 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ / 10 % 10, oldSelf / 10 % 10 + 1) + '0123456789'.substring(oldSelf\
                            \ % 10, oldSelf % 10 + 1) + ', given: ' + (self < 10000\
                            \ ? '' : '0123456789'.substring(self / 10000, self / 10000\
                            \ + 1)) + '0123456789'.substring(self / 1000 % 10, self\
                            \ / 1000 % 10 + 1) + '0123456789'.substring(self / 100\
                            \ % 10, self / 100 % 10 + 1) + '0123456789'.substring(self\
                            \ / 10 % 10, self / 10 % 10 + 1) + '0123456789'.substring(self\
                            \ % 10, self % 10 + 1) + \")\""
                          reason: "FieldValueInvalid"
                          rule: "self == oldSelf"
                      zookeeper:
                        description: "Port of ZooKeeper's protocol for the containers\
                          \ of the pod, on loopback, such as 2181. They get the address\
                          \ as SYNOD_ZOOKEEPER. If not set, members do not serve the\
                          \ protocol. A change restarts the pods one by one."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "spec.sidecar.ports must be five different ports, each\
                        \ 1024 to 65535"
                      messageExpression: "\"spec.sidecar.ports must be five different\
                        \ ports, each 1024 to 65535 (\" + 'given: api ' + (self.api\
                        \ < 10000 ? '' : '0123456789'.substring(self.api / 10000,\
                        \ self.api / 10000 + 1)) + '0123456789'.substring(self.api\
                        \ / 1000 % 10, self.api / 1000 % 10 + 1) + '0123456789'.substring(self.api\
                        \ / 100 % 10, self.api / 100 % 10 + 1) + '0123456789'.substring(self.api\
                        \ / 10 % 10, self.api / 10 % 10 + 1) + '0123456789'.substring(self.api\
                        \ % 10, self.api % 10 + 1) + ', http ' + (self.http < 10000\
                        \ ? '' : '0123456789'.substring(self.http / 10000, self.http\
                        \ / 10000 + 1)) + '0123456789'.substring(self.http / 1000\
                        \ % 10, self.http / 1000 % 10 + 1) + '0123456789'.substring(self.http\
                        \ / 100 % 10, self.http / 100 % 10 + 1) + '0123456789'.substring(self.http\
                        \ / 10 % 10, self.http / 10 % 10 + 1) + '0123456789'.substring(self.http\
                        \ % 10, self.http % 10 + 1) + ', peers ' + (self.peers < 10000\
                        \ ? '' : '0123456789'.substring(self.peers / 10000, self.peers\
                        \ / 10000 + 1)) + '0123456789'.substring(self.peers / 1000\
                        \ % 10, self.peers / 1000 % 10 + 1) + '0123456789'.substring(self.peers\
                        \ / 100 % 10, self.peers / 100 % 10 + 1) + '0123456789'.substring(self.peers\
                        \ / 10 % 10, self.peers / 10 % 10 + 1) + '0123456789'.substring(self.peers\
                        \ % 10, self.peers % 10 + 1) + ', admin ' + (self.admin <\
                        \ 10000 ? '' : '0123456789'.substring(self.admin / 10000,\
                        \ self.admin / 10000 + 1)) + '0123456789'.substring(self.admin\
                        \ / 1000 % 10, self.admin / 1000 % 10 + 1) + '0123456789'.substring(self.admin\
                        \ / 100 % 10, self.admin / 100 % 10 + 1) + '0123456789'.substring(self.admin\
                        \ / 10 % 10, self.admin / 10 % 10 + 1) + '0123456789'.substring(self.admin\
                        \ % 10, self.admin % 10 + 1) + ', probes ' + (self.probes\
                        \ < 10000 ? '' : '0123456789'.substring(self.probes / 10000,\
                        \ self.probes / 10000 + 1)) + '0123456789'.substring(self.probes\
                        \ / 1000 % 10, self.probes / 1000 % 10 + 1) + '0123456789'.substring(self.probes\
                        \ / 100 % 10, self.probes / 100 % 10 + 1) + '0123456789'.substring(self.probes\
                        \ / 10 % 10, self.probes / 10 % 10 + 1) + '0123456789'.substring(self.probes\
                        \ % 10, self.probes % 10 + 1) + \")\""
                      reason: "FieldValueInvalid"
                      rule: "[self.api, self.http, self.peers, self.admin, self.probes].all(p,\
                        \ [self.api, self.http, self.peers, self.admin, self.probes].filter(q,\
                        \ q == p).size() == 1)"
                    - fieldPath: ".zookeeper"
                      message: "spec.sidecar.ports.zookeeper must be another port\
                        \ than the other ports of the sidecar, such as 2181"
                      messageExpression: "\"spec.sidecar.ports.zookeeper must be another\
                        \ port than the other ports of the sidecar, such as 2181 (\"\
                        \ + 'given: ' + (self.zookeeper < 10000 ? '' : '0123456789'.substring(self.zookeeper\
                        \ / 10000, self.zookeeper / 10000 + 1)) + '0123456789'.substring(self.zookeeper\
                        \ / 1000 % 10, self.zookeeper / 1000 % 10 + 1) + '0123456789'.substring(self.zookeeper\
                        \ / 100 % 10, self.zookeeper / 100 % 10 + 1) + '0123456789'.substring(self.zookeeper\
                        \ / 10 % 10, self.zookeeper / 10 % 10 + 1) + '0123456789'.substring(self.zookeeper\
                        \ % 10, self.zookeeper % 10 + 1) + \")\""
                      reason: "FieldValueInvalid"
                      rule: "!has(self.zookeeper) || !(self.zookeeper in [self.api,\
                        \ self.http, self.peers, self.admin, self.probes])"
                  resources:
                    default:
                      requests:
                        cpu: "100m"
                        memory: "128Mi"
                      limits:
                        memory: "256Mi"
                    description: "Resources of the sidecar's container. Do not set\
                      \ a CPU limit: a throttled leader may miss its heartbeats and\
                      \ lose its leadership."
                    properties:
                      limits:
                        default:
                          memory: "256Mi"
                        description: "Resource limits of the container. The default\
                          \ for memory, 256Mi, is raised to what stateSize needs and\
                          \ an eighth more. Any other memory limit must be large enough\
                          \ for stateSize."
                        maxProperties: 16
                        properties:
                          cpu:
                            description: "Processor time, such as 0.5 or 500m."
                            pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$"
                            x-kubernetes-preserve-unknown-fields: true
                          memory:
                            description: "Memory, such as 256Mi."
                            pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$"
                            x-kubernetes-int-or-string: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                      requests:
                        default:
                          cpu: "100m"
                          memory: "128Mi"
                        description: "Resource requests of the container. The default\
                          \ for memory, 128Mi, grows with stateSize."
                        maxProperties: 16
                        properties:
                          cpu:
                            description: "Processor time, such as 0.5 or 500m."
                            pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$"
                            x-kubernetes-preserve-unknown-fields: true
                          memory:
                            description: "Memory, such as 256Mi."
                            pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$"
                            x-kubernetes-int-or-string: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                    type: "object"
                    x-kubernetes-validations:
                    - fieldPath: ".limits"
                      message: "spec.sidecar.resources.limits.memory must be at least\
                        \ 64Mi, which a member needs to run"
                      messageExpression: "\"spec.sidecar.resources.limits.memory must\
                        \ be at least 64Mi, which a member needs to run (\" + 'given:\
                        \ ' + (type(self.limits.memory) == string ? self.limits.memory\
                        \ : (self.limits.memory < -999 ? 'less than -999' : self.limits.memory\
                        \ > 999 ? 'more than 999' : (self.limits.memory < 0 ? '-'\
                        \ : '') + ((self.limits.memory < 0 ? -self.limits.memory :\
                        \ self.limits.memory) < 100 ? '' : '0123456789'.substring((self.limits.memory\
                        \ < 0 ? -self.limits.memory : self.limits.memory) / 100, (self.limits.memory\
                        \ < 0 ? -self.limits.memory : self.limits.memory) / 100 +\
                        \ 1)) + ((self.limits.memory < 0 ? -self.limits.memory : self.limits.memory)\
                        \ < 10 ? '' : '0123456789'.substring((self.limits.memory <\
                        \ 0 ? -self.limits.memory : self.limits.memory) / 10 % 10,\
                        \ (self.limits.memory < 0 ? -self.limits.memory : self.limits.memory)\
                        \ / 10 % 10 + 1)) + '0123456789'.substring((self.limits.memory\
                        \ < 0 ? -self.limits.memory : self.limits.memory) % 10, (self.limits.memory\
                        \ < 0 ? -self.limits.memory : self.limits.memory) % 10 + 1)))\
                        \ + \")\""
                      reason: "FieldValueInvalid"
                      rule: "!has(self.limits.memory) || !(type(self.limits.memory)\
                        \ != string || isQuantity(self.limits.memory)) || (type(self.limits.memory)\
                        \ == string ? quantity(self.limits.memory) : quantity('0').add(self.limits.memory)).compareTo(quantity('64Mi'))\
                        \ >= 0"
                    - fieldPath: ".requests"
                      message: "spec.sidecar.resources.requests.memory must not be\
                        \ above spec.sidecar.resources.limits.memory. By default,\
                        \ the request is 128Mi and the limit is 256Mi, so set both"
                      messageExpression: "\"spec.sidecar.resources.requests.memory\
                        \ must not be above spec.sidecar.resources.limits.memory.\
                        \ By default, the request is 128Mi and the limit is 256Mi,\
                        \ so set both (\" + 'given: ' + (type(self.requests.memory)\
                        \ == string ? self.requests.memory : (self.requests.memory\
                        \ < -999 ? 'less than -999' : self.requests.memory > 999 ?\
                        \ 'more than 999' : (self.requests.memory < 0 ? '-' : '')\
                        \ + ((self.requests.memory < 0 ? -self.requests.memory : self.requests.memory)\
                        \ < 100 ? '' : '0123456789'.substring((self.requests.memory\
                        \ < 0 ? -self.requests.memory : self.requests.memory) / 100,\
                        \ (self.requests.memory < 0 ? -self.requests.memory : self.requests.memory)\
                        \ / 100 + 1)) + ((self.requests.memory < 0 ? -self.requests.memory\
                        \ : self.requests.memory) < 10 ? '' : '0123456789'.substring((self.requests.memory\
                        \ < 0 ? -self.requests.memory : self.requests.memory) / 10\
                        \ % 10, (self.requests.memory < 0 ? -self.requests.memory\
                        \ : self.requests.memory) / 10 % 10 + 1)) + '0123456789'.substring((self.requests.memory\
                        \ < 0 ? -self.requests.memory : self.requests.memory) % 10,\
                        \ (self.requests.memory < 0 ? -self.requests.memory : self.requests.memory)\
                        \ % 10 + 1))) + ' with a limit of ' + (type(self.limits.memory)\
                        \ == string ? self.limits.memory : (self.limits.memory < -999\
                        \ ? 'less than -999' : self.limits.memory > 999 ? 'more than\
                        \ 999' : (self.limits.memory < 0 ? '-' : '') + ((self.limits.memory\
                        \ < 0 ? -self.limits.memory : self.limits.memory) < 100 ?\
                        \ '' : '0123456789'.substring((self.limits.memory < 0 ? -self.limits.memory\
                        \ : self.limits.memory) / 100, (self.limits.memory < 0 ? -self.limits.memory\
                        \ : self.limits.memory) / 100 + 1)) + ((self.limits.memory\
                        \ < 0 ? -self.limits.memory : self.limits.memory) < 10 ? ''\
                        \ : '0123456789'.substring((self.limits.memory < 0 ? -self.limits.memory\
                        \ : self.limits.memory) / 10 % 10, (self.limits.memory < 0\
                        \ ? -self.limits.memory : self.limits.memory) / 10 % 10 +\
                        \ 1)) + '0123456789'.substring((self.limits.memory < 0 ? -self.limits.memory\
                        \ : self.limits.memory) % 10, (self.limits.memory < 0 ? -self.limits.memory\
                        \ : self.limits.memory) % 10 + 1))) + \")\""
                      reason: "FieldValueInvalid"
                      rule: "!has(self.requests.memory) || !has(self.limits.memory)\
                        \ || !(type(self.requests.memory) != string || isQuantity(self.requests.memory))\
                        \ || !(type(self.limits.memory) != string || isQuantity(self.limits.memory))\
                        \ || (type(self.requests.memory) == string ? quantity(self.requests.memory)\
                        \ : quantity('0').add(self.requests.memory)).compareTo((type(self.limits.memory)\
                        \ == string ? quantity(self.limits.memory) : quantity('0').add(self.limits.memory)))\
                        \ <= 0"
                  stateSize:
                    default: "16Mi"
                    description: "Maximum size of the replicated state, 16Mi to 1024Mi.\
                      \ It determines the heap of the members and the memory of their\
                      \ containers. A change restarts the pods one by one. If more\
                      \ than the new size is in use, the state stops growing, and\
                      \ the members keep their memory until less is in use."
                    maxLength: 20
                    minLength: 1
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".stateSize"
                  message: "spec.sidecar.stateSize must be 16Mi to 1024Mi, such as\
                    \ 64Mi"
                  messageExpression: "\"spec.sidecar.stateSize must be 16Mi to 1024Mi,\
                    \ such as 64Mi (\" + 'given: ' + self.stateSize + \")\""
                  reason: "FieldValueInvalid"
                  rule: "isQuantity(self.stateSize) && quantity(self.stateSize).compareTo(quantity('16Mi'))\
                    \ >= 0 && quantity(self.stateSize).compareTo(quantity('1024Mi'))\
                    \ <= 0"
              storage:
                default:
                  size: "1Gi"
                  retention: "Retain"
                  existing: "Refuse"
                description: "The volume of each member."
                properties:
                  encryptionKeySecret:
                    description: "Name of a Secret in the namespace of the cluster,\
                      \ whose entry \"key\" contains the key that encrypts the data\
                      \ on the volumes: 32 bytes in Base64, as printed by openssl\
                      \ rand -base64 32. If not set, the data is not encrypted by\
                      \ Synod."
                    maxLength: 253
                    minLength: 1
                    type: "string"
                  existing:
                    default: "Refuse"
                    description: "What to do if volumes of an earlier cluster with\
                      \ the same name exist when this cluster is created: Refuse reports\
                      \ an error, Adopt continues the cluster on these volumes. A\
                      \ change has no effect on a cluster that runs."
                    enum:
                    - "Adopt"
                    - "Refuse"
                    type: "string"
                  replaceLostAfter:
                    description: "If the Node of a local volume has been deleted for\
                      \ this long, 1m to 168h, the operator deletes the claim and\
                      \ replaces the member. If not set, it does that only on request."
                    maxLength: 20
                    type: "string"
                  retention:
                    default: "Retain"
                    description: "What happens to the volumes when the cluster is\
                      \ deleted: Retain keeps them, Delete deletes them. The volume\
                      \ of a member that is removed from the cluster is always deleted."
                    enum:
                    - "Delete"
                    - "Retain"
                    type: "string"
                  size:
                    default: "1Gi"
                    description: "Size of each volume, 256Mi to 1Ti. It can be raised\
                      \ if the storage class allows it, but never lowered."
                    maxLength: 20
                    minLength: 1
                    type: "string"
                  storageClassName:
                    description: "Storage class of the volumes. If not set, the default\
                      \ class of Kubernetes is used. Cannot be changed."
                    maxLength: 253
                    minLength: 1
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".size"
                  message: "spec.storage.size must be 256Mi to 1Ti, such as 1Gi"
                  messageExpression: "\"spec.storage.size must be 256Mi to 1Ti, such\
                    \ as 1Gi (\" + 'given: ' + self.size + \")\""
                  reason: "FieldValueInvalid"
                  rule: "isQuantity(self.size) && quantity(self.size).compareTo(quantity('256Mi'))\
                    \ >= 0 && quantity(self.size).compareTo(quantity('1Ti')) <= 0"
                - fieldPath: ".size"
                  message: "spec.storage.size must not be lowered, because volumes\
                    \ cannot shrink"
                  messageExpression: "\"spec.storage.size must not be lowered, because\
                    \ volumes cannot shrink (\" + 'was: ' + oldSelf.size + ', given:\
                    \ ' + self.size + \")\""
                  reason: "FieldValueInvalid"
                  rule: "!isQuantity(self.size) || !isQuantity(oldSelf.size) || quantity(self.size).compareTo(quantity(oldSelf.size))\
                    \ >= 0"
                - fieldPath: ".storageClassName"
                  message: "spec.storage.storageClassName must stay as it was when\
                    \ the cluster was created: to use another class, create another\
                    \ cluster"
                  messageExpression: "\"spec.storage.storageClassName must stay as\
                    \ it was when the cluster was created: to use another class, create\
                    \ another cluster (\" + 'was: ' + (has(oldSelf.storageClassName)\
                    \ ? oldSelf.storageClassName : 'not set') + ', given: ' + (has(self.storageClassName)\
                    \ ? self.storageClassName : 'not set') + \")\""
                  reason: "FieldValueForbidden"
                  rule: "has(self.storageClassName) == has(oldSelf.storageClassName)\
                    \ && (!has(self.storageClassName) || self.storageClassName ==\
                    \ oldSelf.storageClassName)"
                - fieldPath: ".replaceLostAfter"
                  message: "spec.storage.replaceLostAfter must be 1m to 168h, written\
                    \ as 10m or 1h30m"
                  messageExpression: "\"spec.storage.replaceLostAfter must be 1m to\
                    \ 168h, written as 10m or 1h30m (\" + 'given: ' + self.replaceLostAfter\
                    \ + \")\""
                  reason: "FieldValueInvalid"
                  rule: "!has(self.replaceLostAfter) || self.replaceLostAfter.matches('^(0|(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+)$')\
                    \ && duration(self.replaceLostAfter) >= duration('1m') && duration(self.replaceLostAfter)\
                    \ <= duration('168h')"
              template:
                description: "Pod template of the application. Its containers run\
                  \ in the pods of voters and observers, beside the sidecar. If not\
                  \ set, the pods contain only members, and applications connect through\
                  \ agents. For labels and annotations without an application, use\
                  \ pods."
                properties:
                  metadata:
                    default: {}
                    description: "Additional labels and annotations of each pod."
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        description: "Annotations."
                        maxProperties: 64
                        type: "object"
                      labels:
                        additionalProperties:
                          type: "string"
                        description: "Labels. The operator overwrites labels that\
                          \ begin with synod.dev/ or app.kubernetes.io/."
                        maxProperties: 64
                        type: "object"
                    type: "object"
                  spec:
                    description: "Specification of the pods, as in a Deployment. The\
                      \ operator adds the sidecar, and sets SYNOD_ENDPOINT, SYNOD_NAMESPACE\
                      \ and SYNOD_TOKEN_FILE in each container. The API server accepts\
                      \ unknown fields; the operator refuses them and reports this\
                      \ in the condition Progressing."
                    properties:
                      containers:
                        description: "Containers of the application, at least one.\
                          \ The name synod is reserved."
                        items:
                          properties:
                            name:
                              description: "Name of the container. The name synod\
                                \ is reserved."
                              maxLength: 63
                              minLength: 1
                              type: "string"
                          required:
                          - "name"
                          type: "object"
                          x-kubernetes-preserve-unknown-fields: true
                        maxItems: 32
                        minItems: 1
                        type: "array"
                      hostIPC:
                        description: "Must be false or not set."
                        type: "boolean"
                      hostNetwork:
                        description: "Must be false or not set."
                        type: "boolean"
                      hostPID:
                        description: "Must be false or not set."
                        type: "boolean"
                      initContainers:
                        description: "Containers that run before the application,\
                          \ while the sidecar already runs. The name synod is reserved."
                        items:
                          properties:
                            name:
                              description: "Name of the container. The name synod\
                                \ is reserved."
                              maxLength: 63
                              minLength: 1
                              type: "string"
                          required:
                          - "name"
                          type: "object"
                          x-kubernetes-preserve-unknown-fields: true
                        maxItems: 32
                        type: "array"
                      shareProcessNamespace:
                        description: "Must be false or not set."
                        type: "boolean"
                      volumes:
                        description: "Volumes of the application. The names synod,\
                          \ synod-tls and synod-token are reserved."
                        items:
                          properties:
                            name:
                              description: "Name of the volume. The names synod, synod-tls\
                                \ and synod-token are reserved."
                              maxLength: 63
                              minLength: 1
                              type: "string"
                          required:
                          - "name"
                          type: "object"
                          x-kubernetes-preserve-unknown-fields: true
                        maxItems: 128
                        type: "array"
                    required:
                    - "containers"
                    type: "object"
                    x-kubernetes-preserve-unknown-fields: true
                    x-kubernetes-validations:
                    - fieldPath: ".hostNetwork"
                      message: "spec.template.spec.hostNetwork must be false or left\
                        \ out: otherwise every process of the host could reach the\
                        \ sidecar's loopback ports"
                      messageExpression: "\"spec.template.spec.hostNetwork must be\
                        \ false or left out: otherwise every process of the host could\
                        \ reach the sidecar's loopback ports (\" + 'given: true' +\
                        \ \")\""
                      reason: "FieldValueForbidden"
                      rule: "!has(self.hostNetwork) || !self.hostNetwork"
                    - fieldPath: ".hostPID"
                      message: "spec.template.spec.hostPID must be false or left out:\
                        \ otherwise processes of the host and the sidecar could access\
                        \ each other"
                      messageExpression: "\"spec.template.spec.hostPID must be false\
                        \ or left out: otherwise processes of the host and the sidecar\
                        \ could access each other (\" + 'given: true' + \")\""
                      reason: "FieldValueForbidden"
                      rule: "!has(self.hostPID) || !self.hostPID"
                    - fieldPath: ".hostIPC"
                      message: "spec.template.spec.hostIPC must be false or left out:\
                        \ a member must not share memory with its host"
                      messageExpression: "\"spec.template.spec.hostIPC must be false\
                        \ or left out: a member must not share memory with its host\
                        \ (\" + 'given: true' + \")\""
                      reason: "FieldValueForbidden"
                      rule: "!has(self.hostIPC) || !self.hostIPC"
                    - fieldPath: ".shareProcessNamespace"
                      message: "spec.template.spec.shareProcessNamespace must be false\
                        \ or left out: otherwise the application could read the sidecar's\
                        \ keys in /proc"
                      messageExpression: "\"spec.template.spec.shareProcessNamespace\
                        \ must be false or left out: otherwise the application could\
                        \ read the sidecar's keys in /proc (\" + 'given: true' + \"\
                        )\""
                      reason: "FieldValueForbidden"
                      rule: "!has(self.shareProcessNamespace) || !self.shareProcessNamespace"
                    - fieldPath: ".containers"
                      message: "spec.template.spec.containers must not name a container\
                        \ synod, which is reserved for the sidecar: choose another\
                        \ name"
                      messageExpression: "\"spec.template.spec.containers must not\
                        \ name a container synod, which is reserved for the sidecar:\
                        \ choose another name (\" + 'given: synod' + \")\""
                      reason: "FieldValueInvalid"
                      rule: "self.containers.all(c, c.name != 'synod')"
                    - fieldPath: ".initContainers"
                      message: "spec.template.spec.initContainers must not name a\
                        \ container synod, which is reserved for the sidecar: choose\
                        \ another name"
                      messageExpression: "\"spec.template.spec.initContainers must\
                        \ not name a container synod, which is reserved for the sidecar:\
                        \ choose another name (\" + 'given: synod' + \")\""
                      reason: "FieldValueInvalid"
                      rule: "!has(self.initContainers) || self.initContainers.all(c,\
                        \ c.name != 'synod')"
                    - fieldPath: ".volumes"
                      message: "spec.template.spec.volumes must not name a volume\
                        \ synod, synod-tls or synod-token, which are reserved for\
                        \ the member: choose another name"
                      messageExpression: "\"spec.template.spec.volumes must not name\
                        \ a volume synod, synod-tls or synod-token, which are reserved\
                        \ for the member: choose another name (\" + 'given: ' + (self.volumes.exists(v,\
                        \ v.name == 'synod') ? 'synod' : self.volumes.exists(v, v.name\
                        \ == 'synod-tls') ? 'synod-tls' : 'synod-token') + \")\""
                      reason: "FieldValueInvalid"
                      rule: "!has(self.volumes) || self.volumes.all(v, !(v.name in\
                        \ ['synod', 'synod-tls', 'synod-token']))"
                required:
                - "spec"
                type: "object"
              tls:
                default:
                  provider: "Auto"
                description: "Source of the certificates of members, agents and the\
                  \ operator."
                properties:
                  issuerRef:
                    description: "The issuer that signs the certificates, with provider:\
                      \ CertManager. Use an issuer for this cluster alone, because\
                      \ everybody who can get a certificate from it can become a member.\
                      \ If you change the issuer, all certificates are replaced."
                    properties:
                      group:
                        default: "cert-manager.io"
                        description: "API group of the issuer."
                        maxLength: 253
                        minLength: 1
                        type: "string"
                      kind:
                        default: "Issuer"
                        description: "Kind of the issuer: Issuer, in the namespace\
                          \ of this cluster, ClusterIssuer, or the kind of an external\
                          \ issuer."
                        maxLength: 63
                        minLength: 1
                        type: "string"
                      name:
                        description: "Name of the issuer."
                        maxLength: 253
                        minLength: 1
                        type: "string"
                    required:
                    - "name"
                    type: "object"
                  provider:
                    default: "Auto"
                    description: "Auto: the operator creates a certificate authority\
                      \ for this cluster and issues the certificates. CertManager:\
                      \ the operator requests the certificates from the cert-manager\
                      \ issuer in issuerRef. Secret: you or another tool provide the\
                      \ Secrets NAME-member-tls, NAME-operator-tls and NAME-client,\
                      \ each with tls.crt, tls.key (PKCS#8) and ca.crt, and NAME-client-AGENT\
                      \ for each agent:AGENT in spec.access.rules. Cannot be changed."
                    enum:
                    - "Auto"
                    - "CertManager"
                    - "Secret"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".provider"
                  message: "spec.tls.provider must stay as it was when the cluster\
                    \ was created: members with certificates of two authorities cannot\
                    \ connect to each other"
                  messageExpression: "\"spec.tls.provider must stay as it was when\
                    \ the cluster was created: members with certificates of two authorities\
                    \ cannot connect to each other (\" + 'was: ' + oldSelf.provider\
                    \ + ', given: ' + self.provider + \")\""
                  reason: "FieldValueForbidden"
                  rule: "self.provider == oldSelf.provider"
                - fieldPath: ".issuerRef"
                  message: "spec.tls.issuerRef must be set with spec.tls.provider:\
                    \ CertManager, and only then"
                  messageExpression: "\"spec.tls.issuerRef must be set with spec.tls.provider:\
                    \ CertManager, and only then (\" + 'given: provider ' + self.provider\
                    \ + (has(self.issuerRef) ? ' with issuerRef ' + self.issuerRef.name\
                    \ : ' without issuerRef') + \")\""
                  reason: "FieldValueInvalid"
                  rule: "has(self.issuerRef) == (self.provider == 'CertManager')"
              tuning:
                default:
                  heartbeat: "100ms"
                  electionTimeout: "1s"
                description: "Timing of the members. The defaults are suitable for\
                  \ one region."
                properties:
                  electionTimeout:
                    default: "1s"
                    description: "Longest time without a message from the leader before\
                      \ a member starts an election, 50ms to 60s and at least five\
                      \ heartbeats. Members notice the end of the leader's process\
                      \ at once. A disk counts as stuck after this time, but slow\
                      \ disks need no longer value."
                    maxLength: 20
                    type: "string"
                  heartbeat:
                    default: "100ms"
                    description: "Time between two heartbeats of the leader, 10ms\
                      \ to 10s."
                    maxLength: 20
                    type: "string"
                  optimizingCompiler:
                    description: "Whether members use the optimizing compiler of the\
                      \ JVM. Under a steady load, this saves processor time and shortens\
                      \ requests. Members then need more memory, which the default\
                      \ limit provides, and are slower after each start. If not set,\
                      \ they do not use it. Remove this field before you go back to\
                      \ an operator that does not have it."
                    type: "boolean"
                  polling:
                    description: "Whether a busy member polls briefly for its next\
                      \ event instead of sleeping. This shortens requests but takes\
                      \ more processor time. If not set, members sleep. Remove this\
                      \ field before you go back to an operator that does not have\
                      \ it."
                    type: "boolean"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".heartbeat"
                  message: "spec.tuning.heartbeat must be 10ms to 10s, written as\
                    \ 250ms or 1.5s"
                  messageExpression: "\"spec.tuning.heartbeat must be 10ms to 10s,\
                    \ written as 250ms or 1.5s (\" + 'given: ' + self.heartbeat +\
                    \ \")\""
                  reason: "FieldValueInvalid"
                  rule: "self.heartbeat.matches('^(0|(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+)$')\
                    \ && duration(self.heartbeat) >= duration('10ms') && duration(self.heartbeat)\
                    \ <= duration('10s')"
                - fieldPath: ".electionTimeout"
                  message: "spec.tuning.electionTimeout must be 50ms to 60s, written\
                    \ as 250ms, 1.5s or 1m"
                  messageExpression: "\"spec.tuning.electionTimeout must be 50ms to\
                    \ 60s, written as 250ms, 1.5s or 1m (\" + 'given: ' + self.electionTimeout\
                    \ + \")\""
                  reason: "FieldValueInvalid"
                  rule: "self.electionTimeout.matches('^(0|(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+)$')\
                    \ && duration(self.electionTimeout) >= duration('50ms') && duration(self.electionTimeout)\
                    \ <= duration('60s')"
                - fieldPath: ".electionTimeout"
                  message: "spec.tuning.electionTimeout must be at least five heartbeats,\
                    \ so that one late heartbeat causes no election: raise it, or\
                    \ lower spec.tuning.heartbeat"
                  messageExpression: "\"spec.tuning.electionTimeout must be at least\
                    \ five heartbeats, so that one late heartbeat causes no election:\
                    \ raise it, or lower spec.tuning.heartbeat (\" + 'given: ' + self.electionTimeout\
                    \ + ' with a heartbeat of ' + self.heartbeat + \")\""
                  reason: "FieldValueInvalid"
                  rule: "!self.heartbeat.matches('^(0|(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+)$')\
                    \ || !self.electionTimeout.matches('^(0|(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+)$')\
                    \ || duration(self.heartbeat) > duration('10s') || duration(self.electionTimeout)\
                    \ >= duration(self.heartbeat) + duration(self.heartbeat) + duration(self.heartbeat)\
                    \ + duration(self.heartbeat) + duration(self.heartbeat)"
              upgrade:
                description: "When the members start to use the data formats of a\
                  \ new release. After that, the cluster cannot go back to the previous\
                  \ release."
                properties:
                  after:
                    default: "10m"
                    description: "How long the cluster must be Ready on the new release\
                      \ before its members begin to use the new data formats, 0s to\
                      \ 168h. Until then the cluster can go back to the previous release."
                    maxLength: 20
                    type: "string"
                  level:
                    description: "Highest level of the data formats that the members\
                      \ may use. The operator raises the level to this value as soon\
                      \ as all members support it, and never above it. Set it to status.upgrade.level\
                      \ to be able to go back, or to status.upgrade.supported to finish\
                      \ the upgrade now. A level is never lowered, and a new cluster\
                      \ starts at the highest level of its image."
                    maximum: 1000.0
                    minimum: 1.0
                    type: "integer"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".after"
                  message: "spec.upgrade.after must be 0s to 168h, written as 30s,\
                    \ 10m or 1h30m"
                  messageExpression: "\"spec.upgrade.after must be 0s to 168h, written\
                    \ as 30s, 10m or 1h30m (\" + 'given: ' + self.after + \")\""
                  reason: "FieldValueInvalid"
                  rule: "self.after.matches('^(0|(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+)$')\
                    \ && duration(self.after) <= duration('168h')"
              voters:
                default:
                  replicas: 3
                description: "The members that vote. A majority of them must be available."
                properties:
                  replicas:
                    default: 3
                    description: "Number of voters: 1, 3, 5 or 7. A cluster of three\
                      \ tolerates the failure of one voter, a cluster of five tolerates\
                      \ two. Use one voter only for tests, because the cluster is\
                      \ unavailable when it fails. Voters are added and removed two\
                      \ at a time, and new ones catch up first."
                    type: "integer"
                    x-kubernetes-validations:
                    - message: "spec.voters.replicas must be 1, 3, 5 or 7: an even\
                        \ number survives no more failures than one voter less"
                      messageExpression: "\"spec.voters.replicas must be 1, 3, 5 or\
                        \ 7: an even number survives no more failures than one voter\
                        \ less (\" + 'given: ' + (self < -999 ? 'less than -999' :\
                        \ self > 999 ? 'more than 999' : (self < 0 ? '-' : '') + ((self\
                        \ < 0 ? -self : self) < 100 ? '' : '0123456789'.substring((self\
                        \ < 0 ? -self : self) / 100, (self < 0 ? -self : self) / 100\
                        \ + 1)) + ((self < 0 ? -self : self) < 10 ? '' : '0123456789'.substring((self\
                        \ < 0 ? -self : self) / 10 % 10, (self < 0 ? -self : self)\
                        \ / 10 % 10 + 1)) + '0123456789'.substring((self < 0 ? -self\
                        \ : self) % 10, (self < 0 ? -self : self) % 10 + 1)) + \"\
                        )\""
                      reason: "FieldValueInvalid"
                      rule: "self in [0, 1, 3, 5, 7]"
                    - message: "spec.voters.replicas must be 1, 3, 5 or 7: a cluster\
                        \ cannot be stopped by scaling. To remove its pods and keep\
                        \ its data, see docs/operate/scale.md"
                      messageExpression: "\"spec.voters.replicas must be 1, 3, 5 or\
                        \ 7: a cluster cannot be stopped by scaling. To remove its\
                        \ pods and keep its data, see docs/operate/scale.md (\" +\
                        \ 'given: 0' + \")\""
                      reason: "FieldValueInvalid"
                      rule: "self != 0"
                type: "object"
            type: "object"
            x-kubernetes-validations:
            - fieldPath: ".access.rules"
              message: "spec.access.rules must name containers and initContainers\
                \ of spec.template"
              messageExpression: "\"spec.access.rules must name containers and initContainers\
                \ of spec.template (\" + 'given: a container that is not there' +\
                \ \")\""
              reason: "FieldValueInvalid"
              rule: "!has(self.access) || !self.access.rules.exists(r, r.clients.exists(c,\
                \ c.startsWith('container:') && !(has(self.template) && [c.substring(10,\
                \ size(c))].exists(n, self.template.spec.containers.exists(t, t.name\
                \ in [n]) || has(self.template.spec.initContainers) && self.template.spec.initContainers.exists(t,\
                \ t.name in [n])))))"
            - fieldPath: ".access.zookeeper.rules"
              message: "spec.access.zookeeper.rules must name containers and initContainers\
                \ of spec.template"
              messageExpression: "\"spec.access.zookeeper.rules must name containers\
                \ and initContainers of spec.template (\" + 'given: a container that\
                \ is not there' + \")\""
              reason: "FieldValueInvalid"
              rule: "!has(self.access) || !has(self.access.zookeeper) || !self.access.zookeeper.rules.exists(r,\
                \ r.clients.exists(c, c.startsWith('container:') && !(has(self.template)\
                \ && [c.substring(10, size(c))].exists(n, self.template.spec.containers.exists(t,\
                \ t.name in [n]) || has(self.template.spec.initContainers) && self.template.spec.initContainers.exists(t,\
                \ t.name in [n])))))"
            - fieldPath: ".access.rules"
              message: "spec.access.rules must be empty while spec.template has a\
                \ volume that begins with synod-, which is reserved for the volumes\
                \ of tokens: choose another name for the volume"
              messageExpression: "\"spec.access.rules must be empty while spec.template\
                \ has a volume that begins with synod-, which is reserved for the\
                \ volumes of tokens: choose another name for the volume (\" + 'given:\
                \ such a volume' + \")\""
              reason: "FieldValueInvalid"
              rule: "!has(self.access) || size(self.access.rules) == 0 || !has(self.template)\
                \ || !has(self.template.spec.volumes) || self.template.spec.volumes.all(v,\
                \ !v.name.startsWith('synod-'))"
            - fieldPath: ".access.zookeeper"
              message: "spec.access.zookeeper must not be set while spec.template\
                \ has a volume that begins with synod-, which is reserved for the\
                \ volumes of tokens: choose another name for the volume"
              messageExpression: "\"spec.access.zookeeper must not be set while spec.template\
                \ has a volume that begins with synod-, which is reserved for the\
                \ volumes of tokens: choose another name for the volume (\" + 'given:\
                \ such a volume' + \")\""
              reason: "FieldValueInvalid"
              rule: "!has(self.access) || !has(self.access.zookeeper) || !has(self.template)\
                \ || !has(self.template.spec.volumes) || self.template.spec.volumes.all(v,\
                \ !v.name.startsWith('synod-'))"
            - fieldPath: ".agents.allow"
              message: "spec.agents.allow must be empty while you provide the certificates,\
                \ because the operator then cannot issue those of bindings"
              messageExpression: "\"spec.agents.allow must be empty while you provide\
                \ the certificates, because the operator then cannot issue those of\
                \ bindings (\" + 'given: spec.tls.provider Secret' + \")\""
              reason: "FieldValueInvalid"
              rule: "!has(self.agents) || size(self.agents.allow) == 0 || self.tls.provider\
                \ != 'Secret'"
            - fieldPath: ".backup"
              message: "spec.backup must be set with spec.bootstrap.restore, unless\
                \ that has a source"
              messageExpression: "\"spec.backup must be set with spec.bootstrap.restore,\
                \ unless that has a source (\" + 'given: no spec.backup' + \")\""
              reason: "FieldValueRequired"
              rule: "!has(self.bootstrap) || !has(self.bootstrap.restore) || has(self.backup)\
                \ || has(self.bootstrap.restore.source)"
          status:
            default:
              observedGeneration: -1
            description: "The observed cluster. Only the operator writes it."
            properties:
              agentNamespace:
                description: "Synod namespace that applications behind agents get\
                  \ when they start."
                type: "string"
              backup:
                description: "The backups, if spec.backup is set."
                properties:
                  lastName:
                    description: "Name of that backup, as spec.bootstrap.restore.backup\
                      \ accepts it."
                    type: "string"
                  lastSuccessTime:
                    description: "Time at which the newest backup was complete and\
                      \ verified."
                    type: "string"
                  lastWarning:
                    description: "What should be corrected, although that backup is\
                      \ good."
                    type: "string"
                  request:
                    description: "The backup that the annotation synod.dev/backup-now\
                      \ requests."
                    properties:
                      id:
                        description: "Value of the annotation."
                        type: "string"
                      message:
                        description: "Name of the backup, or why it failed or waits."
                        type: "string"
                      state:
                        description: "Whether the backup has ended, and how."
                        enum:
                        - "Failed"
                        - "Running"
                        - "Succeeded"
                        type: "string"
                    required:
                    - "id"
                    - "message"
                    - "state"
                    type: "object"
                type: "object"
              checkedAt:
                description: "Time at which the operator last wrote this status. It\
                  \ does so at least every ten minutes, so a much older status is\
                  \ no longer maintained."
                format: "date-time"
                type: "string"
              clusterId:
                description: "UUID of the cluster. It is stored in its volumes, messages\
                  \ and backups."
                type: "string"
              conditions:
                description: "The conditions, which docs/operate/read-the-status.md\
                  \ describes."
                items:
                  properties:
                    lastTransitionTime:
                      description: "Time of the last change of the status."
                      format: "date-time"
                      type: "string"
                    message:
                      description: "Explanation for people, and what to do."
                      maxLength: 4096
                      type: "string"
                    observedGeneration:
                      description: "Generation of the spec to which the condition\
                        \ applies."
                      type: "integer"
                    reason:
                      description: "Reason of the status, as one word for programs."
                      maxLength: 128
                      type: "string"
                    status:
                      description: "Status of the condition."
                      enum:
                      - "False"
                      - "True"
                      - "Unknown"
                      type: "string"
                    type:
                      description: "Type of the condition, such as Ready."
                      maxLength: 64
                      minLength: 1
                      type: "string"
                  required:
                  - "lastTransitionTime"
                  - "message"
                  - "reason"
                  - "status"
                  - "type"
                  type: "object"
                maxItems: 16
                type: "array"
                x-kubernetes-list-map-keys:
                - "type"
                x-kubernetes-list-type: "map"
              epoch:
                description: "Number that increases with each change of the voters."
                type: "integer"
              image:
                description: "Desired image of the sidecar."
                type: "string"
              leader:
                description: "Pod of the leader, if a quorum confirmed it."
                type: "string"
              members:
                description: "The pods of the members, and the state of the member\
                  \ in each pod."
                items:
                  properties:
                    health:
                      description: "Health of the member, as it reports it."
                      enum:
                      - "Behind"
                      - "Empty"
                      - "Faulty"
                      - "Healthy"
                      - "Unreachable"
                      type: "string"
                    id:
                      description: "UUID of the member, which is stored on its volume."
                      type: "string"
                    lostNode:
                      description: "Node of the member's local volume, if it was deleted."
                      type: "string"
                    message:
                      description: "Problem of the member or its pod, and what to\
                        \ do."
                      type: "string"
                    name:
                      description: "Name of the pod."
                      type: "string"
                    node:
                      description: "Node of the pod."
                      type: "string"
                    role:
                      description: "Role of the member in the configuration of the\
                        \ cluster."
                      enum:
                      - "None"
                      - "Observer"
                      - "Voter"
                      type: "string"
                    version:
                      description: "Version of the sidecar."
                      type: "string"
                    zone:
                      description: "Zone of that node, if the operator knows it."
                      type: "string"
                  required:
                  - "health"
                  - "name"
                  - "role"
                  type: "object"
                maxItems: 128
                type: "array"
                x-kubernetes-list-map-keys:
                - "name"
                x-kubernetes-list-type: "map"
              observedGeneration:
                description: "Generation of the spec to which this status applies.\
                  \ It is -1 until an operator has seen the cluster."
                type: "integer"
              observerReplicas:
                description: "Number of existing observer pods."
                type: "integer"
              observerSelector:
                description: "Label selector of the observers' pods, for autoscalers."
                type: "string"
              restoreResult:
                description: "The backup from which spec.bootstrap.restore has created\
                  \ this cluster, or why it started empty."
                type: "string"
              state:
                description: "Size of the replicated state."
                properties:
                  provisioned:
                    description: "Size of the state for which the members have memory.\
                      \ It is larger than spec.sidecar.stateSize while more is in\
                      \ use."
                    type: "string"
                  size:
                    description: "Current maximum size. It changes to spec.sidecar.stateSize\
                      \ when all members run with that value."
                    type: "string"
                  used:
                    description: "How much of the state is in use, accurate to an\
                      \ eighth of the size. Metrics have the exact value."
                    type: "string"
                type: "object"
              teams:
                description: "The namespaces of spec.agents.allow that the members\
                  \ accept."
                items:
                  properties:
                    namespace:
                      description: "Namespace of Kubernetes."
                      type: "string"
                    synodNamespace:
                      description: "Synod namespace of the team. If not set, it has\
                        \ none of its own, and the cluster has the condition NamesShared."
                      type: "string"
                  required:
                  - "namespace"
                  type: "object"
                maxItems: 256
                type: "array"
              upgrade:
                description: "Which data formats the members use, and whether the\
                  \ cluster can go back to its previous release."
                properties:
                  level:
                    description: "Level of the data formats in use. It is never lowered."
                    type: "integer"
                  message:
                    description: "Whether the cluster can go back to its previous\
                      \ release, and until when."
                    type: "string"
                  raisesAt:
                    description: "Time at which the operator raises the level automatically."
                    type: "string"
                  supported:
                    description: "Highest level that all members support. While it\
                      \ is above level, the cluster can go back to its previous release."
                    type: "integer"
                type: "object"
              voters:
                description: "Number of ready voters and desired voters, such as 3/3."
                type: "string"
            type: "object"
        type: "object"
        x-kubernetes-validations:
        - message: "metadata.name must be 1 to 40 of a-z, 0-9 and '-', begin with\
            \ a letter and end with a letter or digit: pods, Services and labels are\
            \ named after it"
          messageExpression: "\"metadata.name must be 1 to 40 of a-z, 0-9 and '-',\
            \ begin with a letter and end with a letter or digit: pods, Services and\
            \ labels are named after it (\" + 'given: ' + self.metadata.name + \"\
            )\""
          reason: "FieldValueInvalid"
          rule: "size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')"
        - message: "metadata.name must not end with -observers, which is reserved\
            \ for the observers of a cluster: choose another name"
          messageExpression: "\"metadata.name must not end with -observers, which\
            \ is reserved for the observers of a cluster: choose another name (\"\
            \ + 'given: ' + self.metadata.name + \")\""
          reason: "FieldValueInvalid"
          rule: "!self.metadata.name.endsWith('-observers')"
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: ".status.observerSelector"
        specReplicasPath: ".spec.observers.replicas"
        statusReplicasPath: ".status.observerReplicas"
      status: {}
