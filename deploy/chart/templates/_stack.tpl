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
{{- /* `destroy --of-release` looks for this line. */ -}}
# Applied by the Helm release {{ .Release.Name }}.
{{ toToml $file -}}
{{- end -}}

{{/* The name of the claim for snapshots; empty if there is none. */}}
{{- define "etcdctl-stack.snapshots" -}}
{{- $inPods := has (dig "storage" "kind" "" .Values.AsMap) (list "memory" "node") -}}
{{- $size := .Values.tool.snapshots.size -}}
{{- if and (not .Values.backup) (ne $size "none") (or $size (not $inPods)) -}}
{{- include "etcdctl-stack.name" . }}-snapshots
{{- end -}}
{{- end -}}

{{- define "etcdctl-stack.labels" -}}
app.kubernetes.io/name: etcdctl-stack
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}
