apiVersion: batch/v1
kind: Job
metadata:
  name: apply
  annotations:
    # Argo CD runs it with each sync, and the sync fails if it does.
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
    # Flux replaces it when the stack file or the digest changes.
    kustomize.toolkit.fluxcd.io/force: enabled
spec:
  # Another attempt resumes a run that has lost its pod or stopped part way.
  backoffLimit: 2
  podFailurePolicy:
    rules:
      # Blocked, or not the approved plan: that needs a person.
      - action: FailJob
        onExitCodes: { operator: In, values: [3, 4] }
  template:
    spec:
      serviceAccountName: deployer
      restartPolicy: Never
      # After SIGTERM, the current step is finished first.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: apply
          image: etcdctl-stack
          args: [apply, /stack/stack.toml, --expect, $(DIGEST), --lock-timeout, 10m]
          env:
            - name: DIGEST
              valueFrom: { configMapKeyRef: { name: stack, key: digest } }
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            # A snapshot here would be deleted with the pod. So a plan that saves one is blocked before it
            # changes anything, unless the stack has `backup.bucket` and `backup.image`.
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            # Without `subPath` these would be links, which `extends` does not follow.
            - { name: stack, mountPath: /stack/stack.toml, subPath: stack.toml }
      volumes:
        - name: stack
          configMap: { name: stack }
