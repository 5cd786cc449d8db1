{{- include "etcdctl-stack.prepare" . -}}
{{- /* A pod that stays, because `helm test --logs` reads the pod with the hook's name afterwards. */ -}}
{{- $name := include "etcdctl-stack.name" . -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcdctl-stack.pod-labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
    linkerd.io/inject: disabled
spec: {{- include "etcdctl-stack.pod" (dict "chart" . "account" (printf "%s-chart" $name) "arguments" (list "probe" "-n" .Release.Namespace $name)) | nindent 2 }}
