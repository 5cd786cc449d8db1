{{/* The name of the stack, and of its Service for clients. Bitnami's chart has the same rule. */}}
{{- define "etcdctl-stack.name" -}}
{{- $usual := ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) (contains .Chart.Name .Release.Name) -}}
{{- dig "stack" "name" $usual .Values.AsMap -}}
{{- end -}}

{{- define "etcdctl-stack.image" -}}
{{- required "set tool.image to an image with etcdctl-stack in it: `etcdctl-stack image` writes one" .Values.tool.image -}}
{{- end -}}

{{/* The stack file. `global` and `enabled` come from a parent chart. */}}
{{- define "etcdctl-stack.file" -}}
{{- $file := omit (deepCopy .Values.AsMap) "tool" "global" "enabled" -}}
{{- if ne (dig "stack" "namespace" .Release.Namespace $file) .Release.Namespace -}}
{{- fail "stack.namespace is not the namespace of this release: leave it out" -}}
{{- end -}}
{{- $fixed := dict "name" (include "etcdctl-stack.name" .) "namespace" .Release.Namespace -}}
{{- $_ := set $file "stack" (set (merge $fixed ($file.stack | default dict)) "create_namespace" false) -}}
{{- range list "guard" "backup" -}}
{{- if hasKey $file . -}}
{{- $_ := merge (get $file .) (dict "image" (include "etcdctl-stack.image" $)) -}}
{{- end -}}
{{- end -}}
{{- $settings := dict "values" (include "etcdctl-stack.prefix" .) "revision" .Release.Revision "image" (include "etcdctl-stack.image" .) "allow" (.Values.tool.allow | default dict) "defaults" (include "etcdctl-stack.defaults" . | fromJson) -}}
{{- if .Values.tool.require_expect }}{{ $_ := set $settings "require_expect" true }}{{ end -}}
{{- if not .Values.backup }}{{ $_ := set $settings "snapshot_pvc" (include "etcdctl-stack.snapshots" .) }}{{ end -}}
{{- /* The tool reads these two lines: see src/stack/helm.rs. */ -}}
# {{ if include "etcdctl-stack.found" . }}Taken over{{ else }}Applied{{ end }} by the Helm release {{ .Release.Name }}.
# {{ toJson $settings }}
{{ toToml $file -}}
{{- end -}}

{{/* Not empty if this is a first install, and the stack is running already. */}}
{{- define "etcdctl-stack.found" -}}
{{- if and .Release.IsInstall (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "etcdctl-stack.name" .)) }}yes{{ end -}}
{{- end -}}

{{/* Not empty if the members have no volumes. */}}
{{- define "etcdctl-stack.in-pods" -}}
{{- if has (dig "storage" "kind" "" .Values.AsMap) (list "memory" "node") }}yes{{ end -}}
{{- end -}}

{{/* Not empty if an uninstall leaves the stack running, as far as the chart can tell. The hook checks more. */}}
{{- define "etcdctl-stack.stays" -}}
{{- if include "etcdctl-stack.found" . }}it was there before this release
{{- else if and (include "etcdctl-stack.in-pods" .) (not .Values.tool.uninstall_deletes_data) }}its members have no volumes, and tool.uninstall_deletes_data is not set
{{- end -}}
{{- end -}}

{{/* The name of the claim for snapshots; empty if there is none. */}}
{{- define "etcdctl-stack.snapshots" -}}
{{- $inPods := include "etcdctl-stack.in-pods" . -}}
{{- $size := (.Values.tool.snapshots).size | default "" -}}
{{- if and (not .Values.backup) (ne $size "none") (or $size (not $inPods)) -}}
{{- include "etcdctl-stack.name" . }}-snapshots
{{- end -}}
{{- end -}}

{{- define "etcdctl-stack.labels" -}}
{{- $ours := dict "app.kubernetes.io/name" "etcdctl-stack" "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/managed-by" .Release.Service -}}
{{- merge $ours (dig "stack" "labels" dict .Values.AsMap) | toYaml -}}
{{- end -}}
