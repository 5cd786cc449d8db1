{{- include "etcdctl-stack.prepare" . -}}
{{- /*
Every revision has to describe this PVC as the first one did, or Helm could not roll back: its class cannot change
or be removed, and Helm refuses to go back to an object that exists but is not in the current revision.
*/ -}}
{{- $name := printf "%s-snapshots" (include "etcdctl-stack.name" .) -}}
{{- $there := lookup "v1" "PersistentVolumeClaim" .Release.Namespace $name | default dict -}}
{{- $marks := dig "metadata" "annotations" dict $there -}}
{{- $isUsed := include "etcdctl-stack.snapshots" . -}}
{{- if or $isUsed (eq (get $marks "meta.helm.sh/release-name") .Release.Name) -}}
{{- $class := dig "storage" "class" nil .Values.AsMap -}}
{{- /* No cluster serves that API: Helm lists it when it renders without one, and then cannot know whether the PVC is new. */ -}}
{{- if and (kindIs "invalid" $class) (not (.Capabilities.APIVersions.Has "extensions/v1beta1")) -}}
{{- $class = get (include "etcdctl-stack.defaults" . | fromJson) "storage.class" -}}
{{- end -}}
{{- with (.Values.tool.snapshots).class }}{{ $class = . }}{{ end -}}
{{- if $there }}{{ $class = $there.spec.storageClassName }}{{ end -}}
{{- $isDefault := or (kindIs "invalid" $class) (hasKey $marks "etcdctl-stack/default-class") -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcdctl-stack.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    {{- if $isDefault }}
    etcdctl-stack/default-class: "true"
    {{- end }}
spec:
  accessModes: [ReadWriteOnce]
  {{- if not $isDefault }}
  storageClassName: {{ quote $class }}
  {{- end }}
  resources:
    requests: { storage: {{ if $isUsed }}{{ (.Values.tool.snapshots).size | default "8Gi" | quote }}{{ else }}{{ quote $there.spec.resources.requests.storage }}{{ end }} }
{{- end }}
