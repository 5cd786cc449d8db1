# An addition to deploy/apply.yaml and deploy/plan-only.yaml: lets `deployer` and `planner` manage the
# streamer that `backup.continuous` creates in the namespace `etcd-orders`. The streamer itself has no
# permissions.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: etcdctl-stack-streamer, namespace: etcd-orders }
rules:
  - { apiGroups: [apps], resources: [deployments], verbs: [get, create, patch, delete] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: etcdctl-stack-streamer, namespace: etcd-orders }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcdctl-stack-streamer }
subjects:
  - { kind: ServiceAccount, name: deployer, namespace: etcdctl-stack }
  - { kind: ServiceAccount, name: planner, namespace: etcdctl-stack }
