{{/* Removes every null from a table. Helm passes on those that a parent sets, and they mean "left out". */}}
{{- define "etcdctl-stack.without-nulls" -}}
{{- range $key, $value := . -}}
{{- if kindIs "invalid" $value }}{{ $_ := unset $ $key }}
{{- else if kindIs "map" $value }}{{ include "etcdctl-stack.without-nulls" $value }}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* What comes before this chart's values in `--set`: nothing, or `etcd.` in a parent. */}}
{{- define "etcdctl-stack.prefix" -}}
{{- range .Template.BasePath | trimSuffix "/templates" | splitList "/charts/" | rest }}{{ . }}.{{ end -}}
{{- end -}}

{{/* Brings the values into the shape of a stack file, or fails. Every template begins with it. */}}
{{- define "etcdctl-stack.prepare" -}}
{{- $values := .Values.AsMap -}}
{{- include "etcdctl-stack.without-nulls" $values -}}
{{- range $table := list (dig "resources" "requests" dict $values) (dig "resources" "limits" dict $values) (dig "etcd" "extra_args" dict $values) (dig "etcd" "extra_env" dict $values) -}}
{{- range $key, $value := $table }}{{ if not (kindIs "string" $value) }}{{ $_ := set $table $key (toJson $value) }}{{ end }}{{ end -}}
{{- end -}}
{{- $answers := "" -}}
{{- range $theirs, $ours := .Files.Get "bitnami.yaml" | fromYaml -}}
{{- $path := splitList "." $theirs -}}
{{- if hasKey (ternary $values (get $values (first $path) | default dict) (eq (len $path) 1)) (last $path) -}}
{{- $answers = printf "%s\n  %s: use %s" $answers $theirs $ours -}}
{{- end -}}
{{- end -}}
{{- with $answers -}}
{{- fail (printf "these are values of Bitnami's chart:%s\nIf that chart's etcd is running, adopt it: see \"From Bitnami's subchart\" in docs/helm.md.\nTo convert the values that you used with it, run: etcdctl-stack init - --chart bitnami/etcd --from OLD-VALUES --name %s -n %s | yq -p toml -o json" . (include "etcdctl-stack.name" $) $.Release.Namespace) -}}
{{- end -}}
{{- end -}}

{{/* What `global` says about each key that the values leave out, as JSON. The Job takes it only for a new stack. */}}
{{- define "etcdctl-stack.defaults" -}}
{{- $global := .Values.global | default dict -}}
{{- $all := dict "storage.class" nil "image.repository" nil "image.pull_secrets" nil -}}
{{- if not (include "etcdctl-stack.in-pods" .) -}}
{{- with or $global.storageClass $global.defaultStorageClass }}{{ if kindIs "string" . }}{{ $_ := set $all "storage.class" (ternary "" . (eq . "-")) }}{{ end }}{{ end -}}
{{- end -}}
{{- with $global.imageRegistry }}{{ if kindIs "string" . }}{{ $_ := set $all "image.repository" (printf "%s/etcd" (trimSuffix "/" .)) }}{{ end }}{{ end -}}
{{- if kindIs "slice" $global.imagePullSecrets -}}
{{- $names := list -}}
{{- range $global.imagePullSecrets }}{{ if kindIs "map" . }}{{ $names = append $names .name }}{{ else }}{{ $names = append $names . }}{{ end }}{{ end -}}
{{- with compact $names }}{{ $_ := set $all "image.pull_secrets" . }}{{ end -}}
{{- end -}}
{{- range keys $all -}}
{{- $path := splitList "." . -}}
{{- if hasKey (get $.Values.AsMap (first $path) | default dict) (last $path) }}{{ $_ := unset $all . }}{{ end -}}
{{- end -}}
{{- toJson $all -}}
{{- end -}}
