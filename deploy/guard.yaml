# Lets the guard of the stack `orders` in the namespace `etcd-orders` see whether a node is gone, and
# whether a new member would have somewhere to run. Only the repairs `lost-volume` and `lost-node` need it.
# These permissions are cluster-wide, so a stack cannot grant them itself:
#   kubectl apply -f deploy/guard.yaml
# For another stack, add its ServiceAccount `STACK-guard` to `subjects`, or run the two commands that `plan`
# prints.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: etcdctl-stack-guard }
rules:
  - { apiGroups: [""], resources: [nodes, persistentvolumes], verbs: [list] }
  - { apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: etcdctl-stack-guard }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: etcdctl-stack-guard }
subjects:
  - { kind: ServiceAccount, name: orders-guard, namespace: etcd-orders }
