# The operator for one namespace; see docs/operate/kubernetes.md.
apiVersion: v1
kind: ServiceAccount
metadata: {name: cairn-operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: cairn-operator}
rules:
  - {apiGroups: [cairn.dev], resources: [cairnclusters], verbs: [get, list, watch]}
  - {apiGroups: [cairn.dev], resources: [cairnclusters/status], verbs: [get, patch]}
  - {apiGroups: [""], resources: [pods, secrets, configmaps, services], verbs: [get, list, create, patch, delete]}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
  # It cannot delete a volume.
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, create, update]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, create, patch]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: cairn-operator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: cairn-operator}
subjects: [{kind: ServiceAccount, name: cairn-operator}]
---
# For the zone and the state of a Pod's node. Its binding names your namespace, so the manual has a command for it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: cairn-operator}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cairn-operator}
spec:
  selector: {matchLabels: {app: cairn-operator}}
  template:
    metadata:
      labels: {app: cairn-operator}
    spec:
      serviceAccountName: cairn-operator
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: operator
          image: cairn:0.6.0-SNAPSHOT
          args: [operator]
          workingDir: /tmp
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 100m}, limits: {memory: 640Mi}}
