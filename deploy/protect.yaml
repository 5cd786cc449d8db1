# Optional: refuses to scale a stack's StatefulSet below a quorum of its present replicas, unless
# etcdctl-stack does it. 5 to 3 passes; 3 to 1 does not. Needs Kubernetes 1.30 or newer.
#   kubectl apply -f deploy/protect.yaml
#
# It covers every namespace. For adopted clusters, edit the binding at the end. It prevents accidents,
# and is not access control: any client can call itself `etcdctl-stack`.
apiVersion: v1
kind: List
items:
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: { name: etcdctl-stack-protect }
    spec:
      failurePolicy: Fail
      matchConstraints: &updates
        resourceRules:
          - { apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [statefulsets, statefulsets/scale] }
      matchConditions:
        # `kubectl scale` sends a Scale, which has no labels, only the selector as text.
        - name: of-a-stack
          expression: >-
            request.kind.kind == "Scale"
              ? dyn(oldObject).?status.?selector.orValue("").split(",").exists(term, term.startsWith("etcdctl-stack/stack="))
              : oldObject.metadata.?labels[?"etcdctl-stack/stack"].hasValue()
      variables: &numbers
        # A Scale omits `replicas` when it is zero.
        - { name: before, expression: "oldObject.?spec.?replicas.orValue(0)" }
        - { name: after, expression: "object.?spec.?replicas.orValue(0)" }
        - { name: quorum, expression: "variables.before / 2 + 1" }
      validations: &keeps-quorum
        - expression: >-
            variables.after >= variables.before || variables.after >= variables.quorum ||
            request.?options.?fieldManager.orValue("") == "etcdctl-stack"
          messageExpression: >-
            "scaling from " + string(variables.before) + " to " + string(variables.after) +
            " would stop etcd, which needs " + string(variables.quorum) + " of these members for a quorum. " +
            "To shrink it, set `members` under [cluster] in the stack file and run `etcdctl-stack apply FILE`. " +
            "To stop it, set `hibernate = true` there and run `etcdctl-stack apply FILE --allow-downtime`"
          reason: Forbidden

  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: { name: etcdctl-stack-protect }
    spec: { policyName: etcdctl-stack-protect, validationActions: [Deny] }

  # An adopted cluster keeps its original selector, so the policy above cannot recognise its Scale. This policy
  # applies the same rule to the StatefulSets that a binding lists. Never bind it without `resourceNames`.
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: { name: etcdctl-stack-protect-named }
    spec:
      failurePolicy: Fail
      matchConstraints: *updates
      variables: *numbers
      validations: *keeps-quorum

  # Replace `etcd-orders` and `my-adopted-etcd` with the namespace and the name of the StatefulSet.
  # For another namespace, copy this binding and give it a different name.
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: { name: etcdctl-stack-protect-etcd-orders }
    spec:
      policyName: etcdctl-stack-protect-named
      validationActions: [Deny]
      matchResources:
        namespaceSelector:
          matchLabels: { kubernetes.io/metadata.name: etcd-orders }
        resourceRules:
          - apiGroups: [apps]
            apiVersions: [v1]
            operations: [UPDATE]
            resources: [statefulsets/scale]
            resourceNames: [my-adopted-etcd]
