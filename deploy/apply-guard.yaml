# An addition to deploy/apply.yaml and deploy/plan-only.yaml: lets `deployer` and `planner` manage what
# `[guard]` creates in the namespace `etcd-orders`. `planner` needs deploy/plan-only-members.yaml too.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: etcdctl-stack-apply-guard, namespace: etcd-orders }
rules:
  - { apiGroups: [apps], resources: [deployments], verbs: [get, create, patch, delete] }
  - { apiGroups: [""], resources: [serviceaccounts], verbs: [get, create, patch, delete] }
  - { apiGroups: [rbac.authorization.k8s.io], resources: [roles, rolebindings], verbs: [get, create, patch, delete] }
  # Checks whether the guard may list nodes, which the `lost-volume` and `lost-node` repairs need.
  - { apiGroups: [authorization.k8s.io], resources: [localsubjectaccessreviews], verbs: [create] }
  # Only the guard uses these permissions, but Kubernetes requires you to hold a permission to grant it.
  - { apiGroups: [""], resources: [events], verbs: [create] }
  - { apiGroups: [""], resources: [pods], verbs: [watch] }
  - { apiGroups: [""], resources: [configmaps], verbs: [list, watch] }
  - { apiGroups: [apps], resources: [statefulsets], verbs: [list, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: etcdctl-stack-apply-guard, namespace: etcd-orders }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcdctl-stack-apply-guard }
subjects:
  - { kind: ServiceAccount, name: deployer, namespace: etcdctl-stack }
  - { kind: ServiceAccount, name: planner, namespace: etcdctl-stack }
