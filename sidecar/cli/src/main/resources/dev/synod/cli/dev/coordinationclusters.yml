# Generated from the types in crds/src/main/java by
#   mvn -q -Dfast -pl :synod-crds -am test -Dsynod.regenerate=true
spec:
  versions:
  - schema:
      openAPIV3Schema:
        properties:
          spec:
            default: {}
            properties:
              access:
                properties:
                  mode:
                    enum:
                    - "Audit"
                    - "Enforce"
                    type: "string"
                  rules:
                    default: []
                    items:
                      properties:
                        clients:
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
                    properties:
                      mode:
                        enum:
                        - "Audit"
                        - "Enforce"
                        type: "string"
                      rules:
                        default: []
                        items:
                          properties:
                            clients:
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
                properties:
                  allow:
                    default: []
                    items:
                      properties:
                        name:
                          maxLength: 40
                          minLength: 1
                          pattern: "^([a-z0-9][-a-z0-9]*)?[a-z0-9]$"
                          type: "string"
                        namespace:
                          maxLength: 63
                          minLength: 1
                          pattern: "^([a-z0-9][-a-z0-9]*)?[a-z0-9]$"
                          type: "string"
                        synodNamespace:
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
                    maximum: 30000.0
                    minimum: 100.0
                    type: "integer"
                  wait:
                    pattern: "^(member|readiness|none)$"
                    type: "string"
                type: "object"
              backup:
                properties:
                  encryptionKeySecret:
                    maxLength: 253
                    minLength: 1
                    type: "string"
                  keep:
                    default: 48
                    maximum: 10000.0
                    minimum: 1.0
                    type: "integer"
                  maxAge:
                    default: "25h"
                    maxLength: 20
                    type: "string"
                  persistentVolumeClaim:
                    maxLength: 253
                    minLength: 1
                    type: "string"
                  s3:
                    properties:
                      bucket:
                        maxLength: 255
                        minLength: 3
                        pattern: "^[A-Za-z0-9._-]+$"
                        type: "string"
                      caConfigMap:
                        maxLength: 253
                        minLength: 1
                        type: "string"
                      credentialsSecret:
                        maxLength: 253
                        minLength: 1
                        type: "string"
                      endpoint:
                        maxLength: 512
                        pattern: "^https?://[^ @$]+$"
                        type: "string"
                      kmsKey:
                        maxLength: 2048
                        pattern: "^[A-Za-z0-9:._/-]+$"
                        type: "string"
                      prefix:
                        maxLength: 512
                        pattern: "^[A-Za-z0-9._/=-]*$"
                        type: "string"
                      proxy:
                        maxLength: 512
                        pattern: "^http://[^ @$/]+:[0-9]+$"
                        type: "string"
                      region:
                        default: "us-east-1"
                        maxLength: 64
                        pattern: "^[A-Za-z0-9_-]+$"
                        type: "string"
                      virtualHosted:
                        type: "boolean"
                    required:
                    - "bucket"
                    type: "object"
                  schedule:
                    default: "15 * * * *"
                    maxLength: 128
                    type: "string"
                  serviceAccountName:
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
                properties:
                  firstRevision:
                    pattern: "^(Time|[1-9][0-9]{0,14}|[1-8][0-9]{15})$"
                    x-kubernetes-int-or-string: true
                  restore:
                    properties:
                      allowPlainText:
                        type: "boolean"
                      backup:
                        default: "Latest"
                        maxLength: 512
                        pattern: "^[A-Za-z0-9][A-Za-z0-9._/-]*$"
                        type: "string"
                      ifMissing:
                        default: "Fail"
                        enum:
                        - "Empty"
                        - "Fail"
                        type: "string"
                      source:
                        properties:
                          encryptionKeySecret:
                            maxLength: 253
                            minLength: 1
                            type: "string"
                          name:
                            maxLength: 63
                            pattern: "^[a-z0-9][-a-z0-9]*$"
                            type: "string"
                          persistentVolumeClaim:
                            maxLength: 253
                            minLength: 1
                            type: "string"
                          s3:
                            properties:
                              bucket:
                                maxLength: 255
                                minLength: 3
                                pattern: "^[A-Za-z0-9._-]+$"
                                type: "string"
                              caConfigMap:
                                maxLength: 253
                                minLength: 1
                                type: "string"
                              credentialsSecret:
                                maxLength: 253
                                minLength: 1
                                type: "string"
                              endpoint:
                                maxLength: 512
                                pattern: "^https?://[^ @$]+$"
                                type: "string"
                              kmsKey:
                                maxLength: 2048
                                pattern: "^[A-Za-z0-9:._/-]+$"
                                type: "string"
                              prefix:
                                maxLength: 512
                                pattern: "^[A-Za-z0-9._/=-]*$"
                                type: "string"
                              proxy:
                                maxLength: 512
                                pattern: "^http://[^ @$/]+:[0-9]+$"
                                type: "string"
                              region:
                                default: "us-east-1"
                                maxLength: 64
                                pattern: "^[A-Za-z0-9_-]+$"
                                type: "string"
                              virtualHosted:
                                type: "boolean"
                            required:
                            - "bucket"
                            type: "object"
                          serviceAccountName:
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
                type: "boolean"
              image:
                maxLength: 512
                minLength: 1
                type: "string"
              observers:
                default:
                  replicas: 0
                properties:
                  replicas:
                    default: 0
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
                properties:
                  annotations:
                    additionalProperties:
                      type: "string"
                    maxProperties: 64
                    type: "object"
                  imagePullSecrets:
                    items:
                      properties:
                        name:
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
                    maxProperties: 64
                    type: "object"
                  serviceAccountName:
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
                properties:
                  affinity:
                    type: "object"
                    x-kubernetes-preserve-unknown-fields: true
                  nodeSelector:
                    additionalProperties:
                      type: "string"
                    default: {}
                    maxProperties: 32
                    type: "object"
                  priorityClassName:
                    maxLength: 253
                    minLength: 1
                    type: "string"
                  spread:
                    properties:
                      nodes:
                        default: "Preferred"
                        enum:
                        - "Preferred"
                        - "Required"
                        type: "string"
                      zones:
                        default: "Preferred"
                        enum:
                        - "Preferred"
                        - "Required"
                        type: "string"
                    type: "object"
                  tolerations:
                    default: []
                    items:
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                    maxItems: 32
                    type: "array"
                  topologySpreadConstraints:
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
                properties:
                  agentNamespace:
                    maxLength: 63
                    minLength: 1
                    pattern: "^[A-Za-z0-9._-]+$"
                    type: "string"
                  logFormat:
                    enum:
                    - "json"
                    - "logfmt"
                    type: "string"
                  logLevel:
                    enum:
                    - "debug"
                    - "error"
                    - "info"
                    - "warn"
                    type: "string"
                  namespace:
                    default: "default"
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
                    properties:
                      admin:
                        default: 7402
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
                    properties:
                      limits:
                        default:
                          memory: "256Mi"
                        maxProperties: 16
                        properties:
                          cpu:
                            pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$"
                            x-kubernetes-preserve-unknown-fields: true
                          memory:
                            pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$"
                            x-kubernetes-int-or-string: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                      requests:
                        default:
                          cpu: "100m"
                          memory: "128Mi"
                        maxProperties: 16
                        properties:
                          cpu:
                            pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$"
                            x-kubernetes-preserve-unknown-fields: true
                          memory:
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
                properties:
                  encryptionKeySecret:
                    maxLength: 253
                    minLength: 1
                    type: "string"
                  existing:
                    default: "Refuse"
                    enum:
                    - "Adopt"
                    - "Refuse"
                    type: "string"
                  replaceLostAfter:
                    maxLength: 20
                    type: "string"
                  retention:
                    default: "Retain"
                    enum:
                    - "Delete"
                    - "Retain"
                    type: "string"
                  size:
                    default: "1Gi"
                    maxLength: 20
                    minLength: 1
                    type: "string"
                  storageClassName:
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
                properties:
                  metadata:
                    default: {}
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        maxProperties: 64
                        type: "object"
                      labels:
                        additionalProperties:
                          type: "string"
                        maxProperties: 64
                        type: "object"
                    type: "object"
                  spec:
                    properties:
                      containers:
                        items:
                          properties:
                            name:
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
                        type: "boolean"
                      hostNetwork:
                        type: "boolean"
                      hostPID:
                        type: "boolean"
                      initContainers:
                        items:
                          properties:
                            name:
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
                        type: "boolean"
                      volumes:
                        items:
                          properties:
                            name:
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
                properties:
                  issuerRef:
                    properties:
                      group:
                        default: "cert-manager.io"
                        maxLength: 253
                        minLength: 1
                        type: "string"
                      kind:
                        default: "Issuer"
                        maxLength: 63
                        minLength: 1
                        type: "string"
                      name:
                        maxLength: 253
                        minLength: 1
                        type: "string"
                    required:
                    - "name"
                    type: "object"
                  provider:
                    default: "Auto"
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
                properties:
                  electionTimeout:
                    default: "1s"
                    maxLength: 20
                    type: "string"
                  heartbeat:
                    default: "100ms"
                    maxLength: 20
                    type: "string"
                  optimizingCompiler:
                    type: "boolean"
                  polling:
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
                properties:
                  after:
                    default: "10m"
                    maxLength: 20
                    type: "string"
                  level:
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
                properties:
                  replicas:
                    default: 3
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
