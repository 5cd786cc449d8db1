{{- $name := include "etcdctl-stack.name" . -}}
{{- $arguments := list "probe" "-n" .Release.Namespace $name -}}
{{ include "etcdctl-stack.job" (dict "chart" . "name" "test" "account" (printf "%s-chart" $name) "arguments" $arguments "hook" "test") }}
