{{- with include "etcdctl-stack.snapshots" . -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ . }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "etcdctl-stack.labels" $ | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  accessModes: [ReadWriteOnce]
  {{- /* The class of a claim cannot change, although `storage.class` can. */}}
  {{- $there := (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace .).spec | default dict }}
  {{- if hasKey $there "storageClassName" }}
  storageClassName: {{ quote $there.storageClassName }}
  {{- else if $.Values.tool.snapshots.class }}
  storageClassName: {{ quote $.Values.tool.snapshots.class }}
  {{- else if hasKey ($.Values.storage | default dict) "class" }}
  storageClassName: {{ quote $.Values.storage.class }}
  {{- end }}
  resources:
    requests: { storage: {{ $.Values.tool.snapshots.size | default "8Gi" | quote }} }
{{- end }}
