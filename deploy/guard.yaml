# Lets the guard of the stack `orders` in the namespace `etcd-orders` see whether a node is gone, and
# whether a new member would have somewhere to run. Only the repairs `lost-volume` and `lost-node` need it.
# A stack cannot grant this itself, because it is about the whole Kubernetes cluster:
#   kubectl apply -f deploy/guard.yaml
# For another stack, add a subject, whose ServiceAccount is the stack's name with `-guard`, or run the
# two commands that `plan` prints.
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
