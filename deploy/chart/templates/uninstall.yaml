{{- include "etcdctl-stack.prepare" . -}}
{{- /*
After the deletion, not before it: Helm ends the release even if this hook fails. It deletes no claim, so it saves
no snapshot. It takes the file that was last applied, because the last values may have been refused, and
leaves a stack alone that this release has not created.
*/ -}}
{{- if not (include "etcdctl-stack.stays" .) -}}
{{- $name := include "etcdctl-stack.name" . -}}
{{- $account := printf "%s-uninstall" $name -}}
{{- $arguments := list "destroy" "-n" .Release.Namespace $name "--of-release" .Release.Name "--auto-approve" "--skip-snapshot" "--abandon" "--lock-timeout=4m" -}}
{{- if include "etcdctl-stack.in-pods" . }}{{ $arguments = append $arguments "--allow-data-loss=all" }}{{ end -}}
{{ include "etcdctl-stack.identity" (dict "chart" . "name" $account "hook" "post-delete") }}
---
{{ include "etcdctl-stack.job" (dict "chart" . "name" "uninstall" "account" $account "arguments" $arguments "hook" "post-delete") }}
{{- end }}
