{{/* A ServiceAccount with its Role. Takes `chart` and `name`, and either `hook` as a Job does, or the `hash` of the Job. */}}
{{- define "etcdctl-stack.identity" -}}
{{- range list "ServiceAccount" "Role" "RoleBinding" }}
---
apiVersion: {{ ternary "v1" "rbac.authorization.k8s.io/v1" (eq . "ServiceAccount") }}
kind: {{ . }}
metadata:
  name: {{ $.name }}
  namespace: {{ $.chart.Release.Namespace }}
  labels: {{- include "etcdctl-stack.labels" $.chart | nindent 4 }}
  {{- with $.hook }}
  annotations:
    helm.sh/hook: {{ . }}
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  {{- else }}
  annotations:
    # Without pruning, the Job of earlier values is still there, and Argo CD would see nothing to sync in a revert.
    etcdctl-stack/job: {{ quote $.hash }}
  {{- end }}
{{- if eq . "Role" }}
rules:
  {{- $.chart.Files.Get "rules.yaml" | trim | nindent 2 }}
  {{- if and $.hook (hasKey $.chart.Values "monitoring") }}
  - { apiGroups: [monitoring.coreos.com], resources: [podmonitors, prometheusrules], verbs: [get, create, patch, delete] }
  {{- end }}
{{- else if eq . "RoleBinding" }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $.name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $.name }}, namespace: {{ $.chart.Release.Namespace }} }
{{- end }}
{{- end }}
{{- end -}}
