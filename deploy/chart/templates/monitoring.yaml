{{- include "etcdctl-stack.prepare" . -}}
{{- /*
The Jobs' permissions for the Prometheus operator. These are hooks, so that they outlast this revision: a rollback
to one without `monitoring` has to delete what this one has created.
*/ -}}
{{- if hasKey .Values "monitoring" -}}
{{- $name := include "etcdctl-stack.name" . -}}
{{- range list "Role" "RoleBinding" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ . }}
metadata:
  name: {{ $name }}-chart-monitoring
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "etcdctl-stack.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation
{{- if eq . "Role" }}
rules:
  - { apiGroups: [monitoring.coreos.com], resources: [podmonitors, prometheusrules], verbs: [get, create, patch, delete] }
{{- else }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-chart-monitoring }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-chart, namespace: {{ $.Release.Namespace }} }
{{- end }}
{{- end }}
{{- end }}
