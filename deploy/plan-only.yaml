# An identity that can plan the stacks in the namespace `etcd-orders`, and write nothing:
#   kubectl create namespace etcd-orders
#   kubectl apply -f deploy/plan-only.yaml
#   kubectl create token planner --namespace etcdctl-stack
# For a different namespace, replace `etcd-orders`. For an additional one, add a RoleBinding.
# To let it plan the creation and deletion of namespaces as well, bind both roles with a
# ClusterRoleBinding and add that permission.
#
# `plan` checks whether its plan could be applied, so this identity has the permissions of
# deploy/apply.yaml. It also needs them for dry-runs, which RBAC cannot tell from real writes.
# The policy at the top of this file therefore rejects everything that `planner` sends, except
# dry-runs. It needs Kubernetes 1.30 or newer. Without it, `planner` can write, so check that the
# policy rejects this:
#   kubectl create configmap probe --namespace etcd-orders --as system:serviceaccount:etcdctl-stack:planner
#
# Reading Secrets and connecting to members needs deploy/plan-only-members.yaml as well. Without
# it, `plan` lists these permissions as missing, exits with 1, and has no digest to approve.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: etcdctl-stack-plan-only }
spec:
  failurePolicy: Fail
  matchConditions:
    # Limits the policy to `planner`. If you plan with another identity, put its user name here.
    - name: planner
      expression: request.userInfo.username == "system:serviceaccount:etcdctl-stack:planner"
  matchConstraints:
    resourceRules:
      # Every write, including subresources, whatever other Roles the identity is given.
      - { apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"] }
    excludeResourceRules:
      # Checking your own permissions is a `create` as well. (Kubernetes exempts it anyway.)
      - { apiGroups: [authorization.k8s.io], apiVersions: ["*"], operations: [CREATE], resources: [selfsubjectaccessreviews] }
      # Connects to members.
      - { apiGroups: [""], apiVersions: ["*"], operations: [CONNECT], resources: [pods/portforward] }
  validations:
    - expression: request.dryRun == true
      messageExpression: >-
        "etcdctl-stack-plan-only: " + request.userInfo.username + " may plan and not write: only dry-runs are let through"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: etcdctl-stack-plan-only }
spec: { policyName: etcdctl-stack-plan-only, validationActions: [Deny] }
---
apiVersion: v1
kind: Namespace
metadata: { name: etcdctl-stack }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: planner, namespace: etcdctl-stack }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: etcdctl-stack-plan }
rules:
  # The stack's objects: read, and compared by dry-run.
  - { apiGroups: [""], resources: [services], verbs: [get, create, patch] }
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get, create, patch] }
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, create, patch] }
  - { apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, create, patch] }
  - { apiGroups: [batch], resources: [cronjobs], verbs: [get, create, patch] }
  # get: also reads the journal. update: `plan` only checks for it, because `apply` needs it to write the journal.
  - { apiGroups: [""], resources: [configmaps], verbs: [get, create, patch, update] }
  # create: dry-runs the next PVC and pod. patch, delete: `plan` only checks for them, because `apply` needs them.
  - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, create, patch, delete] }
  - { apiGroups: [""], resources: [pods], verbs: [get, list, create, delete] }
  # get: shows who holds the lock. create, update: `plan` only checks for them, because `apply` needs them.
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update] }
  # `plan` checks for these permissions if the plan deletes something, as with `plan --destroy`.
  - { apiGroups: [""], resources: [services, configmaps], verbs: [delete] }
  - { apiGroups: [apps], resources: [statefulsets], verbs: [delete] }
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [delete] }
  - { apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [delete] }
  - { apiGroups: [batch], resources: [cronjobs], verbs: [delete] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [delete] }
  # Optional: shows which members need no restart when a change is reverted. A rollback needs it.
  - { apiGroups: [apps], resources: [controllerrevisions], verbs: [list] }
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
metadata: { name: etcdctl-stack-plan-cluster }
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
metadata: { name: etcdctl-stack-plan, namespace: etcd-orders }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: etcdctl-stack-plan }
subjects: [{ kind: ServiceAccount, name: planner, namespace: etcdctl-stack }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: etcdctl-stack-plan }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: etcdctl-stack-plan-cluster }
subjects: [{ kind: ServiceAccount, name: planner, namespace: etcdctl-stack }]
