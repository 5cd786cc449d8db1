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
  {{- with $.Values.tool.snapshots.class | default (dig "storage" "class" "" $.Values.AsMap) }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: { storage: {{ $.Values.tool.snapshots.size | default "8Gi" | quote }} }
{{- end }}
