# An addition to deploy/apply.yaml: lets `deployer` adopt the clusters that other tools run in the
# namespace `etcd-orders`. Delete it once they are adopted: running commands in pods is root on
# everything in that namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: etcdctl-stack-adopt, namespace: etcd-orders }
rules:
  # Reads the options that etcd runs with, and disarms the stop hooks that take members out of the cluster.
  - { apiGroups: [""], resources: [pods/exec], verbs: [get, create] }
  # Optional: reads those options if the image has no shell.
  - { apiGroups: [""], resources: [pods/log], verbs: [get] }
  # Finds the Helm release, so that Helm can be made to let go.
  - { apiGroups: [""], resources: [secrets], verbs: [list] }
  # Optional: finds a release that Helm stores in ConfigMaps.
  - { apiGroups: [""], resources: [configmaps], verbs: [list] }
  # Finds other budgets for the same pods: Kubernetes refuses to evict a pod that has two.
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list] }
  # Optional: finds the parent chart under Argo CD, by the labels of its Services.
  - { apiGroups: [""], resources: [services], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: etcdctl-stack-adopt, namespace: etcd-orders }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcdctl-stack-adopt }
subjects: [{ kind: ServiceAccount, name: deployer, namespace: etcdctl-stack }]
