{{- /*
After the deletion, not before it: Helm ends the release even if this hook fails. It deletes no claim, so it saves
no snapshot. It takes the file that was last applied, because the last values may have been refused.
*/ -}}
{{- $name := include "etcdctl-stack.name" . -}}
{{- $account := printf "%s-uninstall" $name -}}
{{- $arguments := list "destroy" "-n" .Release.Namespace $name "--ignore-not-found" "--auto-approve" "--skip-snapshot" "--abandon" "--lock-timeout=4m" -}}
{{- if include "etcdctl-stack.inPods" . }}{{ $arguments = append $arguments "--allow-data-loss=all" }}{{ end -}}
{{ include "etcdctl-stack.identity" (dict "chart" . "name" $account "hook" "post-delete") }}
---
{{ include "etcdctl-stack.job" (dict "chart" . "name" "uninstall" "account" $account "arguments" $arguments "hook" "post-delete") }}
