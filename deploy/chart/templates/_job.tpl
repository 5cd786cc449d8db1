{{/*
A Job that runs the tool. Takes `chart` (the top-level context), `name`, `account` and `arguments`; `hook` with the
events that it is a hook of, if any; and `applies` if it gets the stack file and the place for snapshots.
*/}}
{{- define "etcdctl-stack.job" -}}
{{- $values := .chart.Values.AsMap -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "etcdctl-stack.name" .chart | trunc 40 | trimSuffix "-" }}-{{ .name }}
  namespace: {{ .chart.Release.Namespace }}
  labels: {{- include "etcdctl-stack.labels" .chart | nindent 4 }}
  {{- with .hook }}
  annotations:
    helm.sh/hook: {{ . }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    # Helm's own error only says that the Job has failed.
    helm.sh/hook-output-log-policy: hook-failed
  {{- end }}
spec:
  {{- if .hook }}
  ttlSecondsAfterFinished: 86400
  # Another attempt resumes a run that has lost its pod, or carries out what needed a second plan.
  backoffLimit: 4
  {{- else }}
  # Helm leaves the Job of a failed upgrade behind. Another attempt could undo the upgrade after it.
  backoffLimit: 0
  {{- end }}
  podFailurePolicy:
    rules:
      # Wrong values, or a plan that is blocked or needs an allowance.
      - action: FailJob
        onExitCodes: { operator: In, values: [1, 3] }
  template:
    metadata:
      labels:
        {{- include "etcdctl-stack.labels" .chart | nindent 8 }}
        # A sidecar would keep the Job from ending.
        sidecar.istio.io/inject: "false"
        kuma.io/sidecar-injection: disabled
      annotations:
        linkerd.io/inject: disabled
        {{- if .applies }}
        # Not a ConfigMap, so that each Job has the file of its own revision.
        etcdctl-stack/file: {{ include "etcdctl-stack.file" .chart | quote }}
        {{- end }}
    spec:
      serviceAccountName: {{ .account }}
      restartPolicy: Never
      enableServiceLinks: false
      # After SIGTERM, the current step is finished first.
      terminationGracePeriodSeconds: 120
      {{- with dig "image" "pull_secrets" list $values }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . | quote }}
        {{- end }}
      {{- end }}
      {{- with dig "placement" "tolerations" list $values }}
      tolerations: {{ toJson . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
        {{- with $values.tool.fs_group }}
        fsGroup: {{ int64 . }}
        {{- end }}
      containers:
        - name: etcdctl-stack
          image: {{ include "etcdctl-stack.image" .chart | quote }}
          args: {{ toJson .arguments }}
          resources: {{ toJson $values.tool.resources }}
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          {{- if .applies }}
          {{- with dig "backup" "secret" "" $values }}
          envFrom:
            - secretRef: { name: {{ quote . }} }
          {{- end }}
          {{- if not $values.backup }}
          env:
            - { name: ESTACK_SNAPSHOT_DIR, value: /snapshots }
          {{- end }}
          volumeMounts:
            - { name: stack, mountPath: /values }
            {{- if not $values.backup }}
            - { name: snapshots, mountPath: /snapshots }
            {{- end }}
      volumes:
        - name: stack
          downwardAPI:
            items:
              - { path: stack.toml, fieldRef: { fieldPath: "metadata.annotations['etcdctl-stack/file']" } }
        - name: snapshots
          {{- with include "etcdctl-stack.snapshots" .chart }}
          persistentVolumeClaim: { claimName: {{ . }} }
          {{- else }}
          emptyDir: {}
          {{- end }}
          {{- end }}
{{- end -}}
