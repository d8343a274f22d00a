# Three applications that share a lock of the cluster in ../minimal.yaml (docs/use/three-languages.md).
apiVersion: apps/v1
kind: Deployment
metadata:
  name: counter-python
spec:
  selector:
    matchLabels: {app: counter, language: python}
  template:
    metadata:
      labels:
        app: counter
        language: python
        synod.dev/inject: minimal # adds the agent, and the variables that the client reads
    spec:
      containers:
        - name: app
          image: counter-python:1
          resources: {requests: {cpu: 100m}}
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: counter-node
spec:
  selector:
    matchLabels: {app: counter, language: node}
  template:
    metadata:
      labels:
        app: counter
        language: node
        synod.dev/inject: minimal # adds the agent, and the variables that the client reads
    spec:
      containers:
        - name: app
          image: counter-node:1
          resources: {requests: {cpu: 100m}}
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: counter-go
spec:
  selector:
    matchLabels: {app: counter, language: go}
  template:
    metadata:
      labels:
        app: counter
        language: go
        synod.dev/inject: minimal # adds the agent, and the variables that the client reads
    spec:
      containers:
        - name: app
          image: counter-go:1
          resources: {requests: {cpu: 100m}}
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
