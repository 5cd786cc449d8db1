# An addition to deploy/plan-only.yaml: lets `planner` read the Secrets in the namespace
# `etcd-orders` and connect to the members. A complete plan, with a digest, needs both files.
#
# A token with these permissions cannot write to Kubernetes, but it gives root access to every etcd cluster in the
# namespace, because the Secrets contain the CA keys and the operator's certificate. Only share it with people who
# should have that access. Pull requests from forks do not need it, because they are planned with `--against`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: etcdctl-stack-plan-members, namespace: etcd-orders }
rules:
  # Reads certificates, checks that their keys match, and gets the operator's certificate and key.
  # A dry-run of a patch returns the whole Secret, so `patch` reveals as much as `get`.
  - { apiGroups: [""], resources: [secrets], verbs: [get, create, patch, delete] }
  # Connects to members.
  - { apiGroups: [""], resources: [pods/portforward], verbs: [get, create] }
  # Optional: shows why a member does not serve or is slow, who cannot reach it, and which clients it rejects.
  - { apiGroups: [""], resources: [pods/log], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: etcdctl-stack-plan-members, namespace: etcd-orders }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcdctl-stack-plan-members }
subjects: [{ kind: ServiceAccount, name: planner, namespace: etcdctl-stack }]
