# An identity that can plan and apply the stacks in the namespace `etcd-orders`, and in no other:
#   kubectl create namespace etcd-orders
#   kubectl apply -f deploy/apply.yaml
#   kubectl create token deployer --namespace etcdctl-stack
# For a different namespace, replace `etcd-orders`. For an additional one, add a RoleBinding.
# To let it create and delete namespaces as well, bind both roles with a ClusterRoleBinding and
# add that permission.
#
# The ServiceAccount is in a separate namespace, so that pods in the stack's namespace cannot run as it, and so
# that `destroy` can delete the stack's namespace.
apiVersion: v1
kind: Namespace
metadata: { name: etcdctl-stack }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: deployer, namespace: etcdctl-stack }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: etcdctl-stack-apply }
rules:
  # The stack's objects: read, compared by dry-run, and applied.
  - { apiGroups: [""], resources: [secrets, services], verbs: [get, create, patch] }
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get, create, patch] }
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, create, patch] }
  - { apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, create, patch] }
  - { apiGroups: [batch], resources: [cronjobs], verbs: [get, create, patch] }
  # patch: applies the bootstrap list. update: replaces the journal, if it has not changed since it was read.
  - { apiGroups: [""], resources: [configmaps], verbs: [get, create, patch, update] }
  # create: dry-runs the next PVC, or creates one for a restore. patch: expands a PVC, or records its cluster ID.
  # delete: deletes a member's data.
  - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, create, patch, delete] }
  # create: a dry-run of the next pod, or the pod for a restore or drill. delete: restarts a member.
  - { apiGroups: [""], resources: [pods], verbs: [get, list, create, delete] }
  # Only needed by `--restore previous`, to see whether the members have shut down cleanly.
  - { apiGroups: [""], resources: [pods], verbs: [watch] }
  # Connects to members. Together with the Secrets, this is root on every etcd cluster in the namespace.
  - { apiGroups: [""], resources: [pods/portforward], verbs: [get, create] }
  # The lock that prevents concurrent runs.
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update] }
  # Only needed if a plan deletes something: `destroy`, `release`, or an object that is recreated or no longer
  # in the stack file.
  - { apiGroups: [""], resources: [secrets, services, configmaps], verbs: [delete] }
  - { apiGroups: [apps], resources: [statefulsets], verbs: [delete] }
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [delete] }
  - { apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [delete] }
  - { apiGroups: [batch], resources: [cronjobs], verbs: [delete] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [delete] }
  # Optional: shows which members need no restart when a change is reverted. A rollback needs it.
  - { apiGroups: [apps], resources: [controllerrevisions], verbs: [list] }
  # Optional: shows what the scheduler and the kubelet report if a member does not start. A rollback needs it to
  # tell a refused pod, or a missing Secret or ConfigMap, from a slow start.
  - { apiGroups: [""], resources: [events], verbs: [list] }
  # Optional: shows why a member does not serve or is slow, who cannot reach it, and which clients it rejects.
  - { apiGroups: [""], resources: [pods/log], verbs: [get] }
  # Optional: shows whether the Services route to the members, and which NetworkPolicies block applications.
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list] }
  - { apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list] }
  # Optional, except for an adoption: finds other budgets for the members. Kubernetes refuses to evict a pod that has two.
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list] }
  # Optional: tells you in advance if the members would exceed a quota.
  - { apiGroups: [""], resources: [resourcequotas], verbs: [list] }
  # Optional: raises the resource requests of helper pods to the namespace's minimum.
  - { apiGroups: [""], resources: [limitranges], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: etcdctl-stack-apply-cluster }
rules:
  # Identifies the namespace and the cluster by uid: an approval is only valid for these.
  - { apiGroups: [""], resources: [namespaces], verbs: [get] }
  # Optional: tells you in advance if there are too few nodes or volumes, or no such StorageClass.
  - { apiGroups: [""], resources: [nodes, persistentvolumes], verbs: [list] }
  - { apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [list] }
  # Optional: names the webhook that failed.
  - { apiGroups: [admissionregistration.k8s.io], resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: etcdctl-stack-apply, namespace: etcd-orders }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: etcdctl-stack-apply }
subjects: [{ kind: ServiceAccount, name: deployer, namespace: etcdctl-stack }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: etcdctl-stack-apply }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: etcdctl-stack-apply-cluster }
subjects: [{ kind: ServiceAccount, name: deployer, namespace: etcdctl-stack }]
