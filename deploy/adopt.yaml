# Use with deploy/apply.yaml. Lets `deployer` adopt existing etcd clusters in the namespace `etcd-orders`. Delete
# these objects after the adoption, because `pods/exec` gives full access to every pod in the namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: etcdctl-stack-adopt, namespace: etcd-orders }
rules:
  # Reads etcd's options, and disables preStop hooks that would remove members from the cluster.
  - { apiGroups: [""], resources: [pods/exec], verbs: [get, create] }
  # Optional: reads those options if the image has no shell.
  - { apiGroups: [""], resources: [pods/log], verbs: [get] }
  # Finds the Helm release, so that the cluster can be detached from it.
  - { apiGroups: [""], resources: [secrets], verbs: [list] }
  # Optional: finds a release that Helm stores in ConfigMaps.
  - { apiGroups: [""], resources: [configmaps], verbs: [list] }
  # Optional: finds the parent chart under Argo CD, by the labels of its Services.
  - { apiGroups: [""], resources: [services], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: etcdctl-stack-adopt, namespace: etcd-orders }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcdctl-stack-adopt }
subjects: [{ kind: ServiceAccount, name: deployer, namespace: etcdctl-stack }]
