{{/*
A Job that runs the tool. Takes `chart` (the top-level context), `name`, `account` and `arguments`; `hook` with the
events that it is a hook of, if any; and `applies` if it gets the stack file and the place for snapshots.
*/}}
{{- define "etcdctl-stack.job" -}}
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
    {{- /* Flux's controller crashes on this annotation. Only Helm's own program knows the commit that it was built from. */}}
    {{- if and $.chart.Capabilities.HelmVersion.GitCommit (not ($.chart.Capabilities.APIVersions.Has "helm.toolkit.fluxcd.io/v2")) }}
    helm.sh/hook-output-log-policy: hook-failed
    {{- end }}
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
      # Wrong values, or a plan that is blocked, needs an allowance or differs from tool.expect.
      - action: FailJob
        onExitCodes: { operator: In, values: [1, 3] }
  template:
    metadata:
      labels: {{- include "etcdctl-stack.pod-labels" .chart | nindent 8 }}
      annotations:
        linkerd.io/inject: disabled
        {{- if .applies }}
        # Not a ConfigMap, so that each Job has the file of its own revision.
        etcdctl-stack/file: {{ include "etcdctl-stack.file" .chart | quote }}
        {{- end }}
    spec: {{- include "etcdctl-stack.pod" . | nindent 6 }}
{{- end -}}
