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
  name: "coordinationbindings.synod.dev"
spec:
  group: "synod.dev"
  names:
    kind: "CoordinationBinding"
    categories:
    - "synod"
    plural: "coordinationbindings"
    shortNames:
    - "cb"
    singular: "coordinationbinding"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".spec.cluster.name"
      name: "Cluster"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: "Ready"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"WorkHealthy\")].reason"
      name: "Work"
      type: "string"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      name: "Message"
      type: "string"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        description: "Lets the pods of a namespace use a CoordinationCluster through\
          \ agents."
        properties:
          spec:
            description: "The cluster to use, and the settings of the agents."
            properties:
              agent:
                default:
                  resources:
                    requests: {}
                    limits: {}
                description: "Settings of the agents. A pod gets a change when it\
                  \ is recreated."
                properties:
                  logFormat:
                    description: "Format of the agents' log. If not set, logfmt."
                    pattern: "^(logfmt|json)$"
                    type: "string"
                  logLevel:
                    description: "Lowest level that agents log. If not set, info."
                    pattern: "^(error|warn|info|debug)$"
                    type: "string"
                  resources:
                    default:
                      requests: {}
                      limits: {}
                    description: "Resources of the agent's container. Each entry replaces\
                      \ the default for that resource."
                    properties:
                      limits:
                        additionalProperties:
                          pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$"
                          x-kubernetes-preserve-unknown-fields: true
                        description: "Resource limits."
                        maxProperties: 16
                        type: "object"
                      requests:
                        additionalProperties:
                          pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$"
                          x-kubernetes-preserve-unknown-fields: true
                        description: "Resource requests."
                        maxProperties: 16
                        type: "object"
                    type: "object"
                  synodNamespace:
                    description: "Synod namespace of the applications, a prefix of\
                      \ all their names. They get it as SYNOD_NAMESPACE. If not set,\
                      \ the one that the cluster gives to this team. It gives no rights:\
                      \ another one needs an access rule of the cluster. Cannot be\
                      \ changed."
                    maxLength: 63
                    minLength: 1
                    pattern: "^[A-Za-z0-9._-]+$"
                    type: "string"
                  wait:
                    description: "Default of the annotation synod.dev/wait. With readiness,\
                      \ the application starts at once, and the pod becomes ready\
                      \ when its agent has connected. If not set, spec.agents.wait\
                      \ of the cluster."
                    pattern: "^(member|readiness|none)$"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".synodNamespace"
                  message: "spec.agent.synodNamespace must stay as it was, because\
                    \ old and new pods would hold the same locks in two places: stop\
                    \ the pods, and create the binding again"
                  messageExpression: "\"spec.agent.synodNamespace must stay as it\
                    \ was, because old and new pods would hold the same locks in two\
                    \ places: stop the pods, and create the binding again (\" + 'was:\
                    \ ' + (has(oldSelf.synodNamespace) ? oldSelf.synodNamespace :\
                    \ 'not set') + ', given: ' + (has(self.synodNamespace) ? self.synodNamespace\
                    \ : 'not set') + \")\""
                  reason: "FieldValueForbidden"
                  rule: "has(self.synodNamespace) == has(oldSelf.synodNamespace) &&\
                    \ (!has(self.synodNamespace) || self.synodNamespace == oldSelf.synodNamespace)"
              cluster:
                description: "The CoordinationCluster to use. It must list the namespace\
                  \ of this binding in spec.agents.allow. Cannot be changed."
                properties:
                  name:
                    description: "Name of the cluster."
                    maxLength: 40
                    minLength: 1
                    pattern: "^([a-z0-9][-a-z0-9]*)?[a-z0-9]$"
                    type: "string"
                    x-kubernetes-validations:
                    - message: "spec.cluster.name must stay as it was, because old\
                        \ and new pods would hold the same locks in two places: stop\
                        \ the pods, and create the binding again"
                      messageExpression: "\"spec.cluster.name must stay as it was,\
                        \ because old and new pods would hold the same locks in two\
                        \ places: stop the pods, and create the binding again (\"\
                        \ + 'was: ' + oldSelf + ', given: ' + self + \")\""
                      reason: "FieldValueInvalid"
                      rule: "self == oldSelf"
                  namespace:
                    description: "Namespace of the cluster."
                    maxLength: 63
                    minLength: 1
                    pattern: "^([a-z0-9][-a-z0-9]*)?[a-z0-9]$"
                    type: "string"
                    x-kubernetes-validations:
                    - message: "spec.cluster.namespace must stay as it was, because\
                        \ old and new pods would hold the same locks in two places:\
                        \ stop the pods, and create the binding again"
                      messageExpression: "\"spec.cluster.namespace must stay as it\
                        \ was, because old and new pods would hold the same locks\
                        \ in two places: stop the pods, and create the binding again\
                        \ (\" + 'was: ' + oldSelf + ', given: ' + self + \")\""
                      reason: "FieldValueInvalid"
                      rule: "self == oldSelf"
                required:
                - "name"
                - "namespace"
                type: "object"
            required:
            - "cluster"
            type: "object"
          status:
            default:
              observedGeneration: -1
              conditions:
              - type: "Ready"
                status: "Unknown"
                reason: "NotSeen"
                message: "no operator has seen this binding yet: if this stays, check\
                  \ that the operator runs and watches this namespace"
                lastTransitionTime: "1970-01-01T00:00:00Z"
            description: "Whether pods can use this binding. Only the operator writes\
              \ it."
            properties:
              agent:
                description: "What new pods get. Set only while the binding is ready."
                properties:
                  image:
                    description: "Image of the agent: that of the cluster."
                    type: "string"
                  members:
                    description: "Address of the members."
                    type: "string"
                  name:
                    description: "Name of the agents: they are the client agent:NAME\
                      \ in the access rules of the cluster."
                    type: "string"
                  ports:
                    description: "Ports of the agent: those of the cluster."
                    properties:
                      api:
                        description: "Port of the native gRPC API, on loopback."
                        type: "integer"
                      http:
                        description: "Port of the HTTP/JSON API, on loopback."
                        type: "integer"
                      probes:
                        description: "Port for metrics and probes."
                        type: "integer"
                      zookeeper:
                        description: "Port of ZooKeeper's protocol, on loopback, if\
                          \ the cluster serves it."
                        type: "integer"
                    required:
                    - "api"
                    - "http"
                    - "probes"
                    type: "object"
                  synodNamespace:
                    description: "Synod namespace of the applications."
                    type: "string"
                  wait:
                    description: "spec.agents.wait of the cluster, which applies unless\
                      \ this binding has spec.agent.wait."
                    type: "string"
                required:
                - "image"
                - "members"
                - "name"
                - "ports"
                - "synodNamespace"
                type: "object"
              conditions:
                description: "Allowed: the cluster allows this namespace. Ready: pods\
                  \ can use this binding. Degraded, only while it is true: the binding\
                  \ is ready, but its objects cannot be kept current. NamesShared,\
                  \ only while it is true: the team has no Synod namespace of its\
                  \ own. WorkHealthy, once the members have reported: no job or group\
                  \ of this namespace is in trouble."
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
              observedGeneration:
                description: "Generation of the spec to which this status applies."
                type: "integer"
              troubles:
                description: "The jobs and groups of this namespace that are refused,\
                  \ overdue or failing, and its stuck work. The most serious cases\
                  \ come first."
                items:
                  properties:
                    kind:
                      description: "Job or Group; for stuck work also Lock or Election."
                      type: "string"
                    name:
                      description: "The name. It begins with @NAMESPACE/ if it is\
                        \ in another Synod namespace."
                      type: "string"
                    nextStep:
                      description: "What to do, or the command that shows the error."
                      type: "string"
                    pod:
                      description: "A pod that has had this trouble, if one is known."
                      type: "string"
                    reason:
                      description: "MissingRight, NoSpace, Stuck, Failing, Overdue,\
                        \ Unserved or Missed."
                      type: "string"
                    since:
                      description: "When the operator first learned of it."
                      type: "string"
                  required:
                  - "kind"
                  - "name"
                  - "nextStep"
                  - "reason"
                  - "since"
                  type: "object"
                maxItems: 8
                type: "array"
            type: "object"
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "metadata.name must be 1 to 40 of a-z, 0-9 and '-', with a letter\
            \ or digit at both ends: pods name the binding in a label"
          messageExpression: "\"metadata.name must be 1 to 40 of a-z, 0-9 and '-',\
            \ with a letter or digit at both ends: pods name the binding in a label\
            \ (\" + 'given: ' + self.metadata.name + \")\""
          reason: "FieldValueInvalid"
          rule: "size(self.metadata.name) <= 40 && self.metadata.name.matches('^([a-z0-9][-a-z0-9]*)?[a-z0-9]$')"
    served: true
    storage: true
    subresources:
      status: {}
