{{/* A ServiceAccount with its Role. Takes `chart` and `name`, and `hook` as a Job does. */}}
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
  {{- end }}
{{- if eq . "Role" }}
rules:
  {{- $.chart.Files.Get "rules.yaml" | trim | nindent 2 }}
  {{- if hasKey $.chart.Values "monitoring" }}
  - { apiGroups: [monitoring.coreos.com], resources: [podmonitors, prometheusrules], verbs: [get, create, patch, delete] }
  {{- end }}
{{- else if eq . "RoleBinding" }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $.name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $.name }}, namespace: {{ $.chart.Release.Namespace }} }
{{- end }}
{{- end }}
{{- end -}}
