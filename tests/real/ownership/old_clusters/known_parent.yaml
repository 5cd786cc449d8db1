# An application that takes etcd's address and login from its chart's values. An etcd of its own keeps its pod running.
{{- $etcd := dict "host" (list "http://kv:2379") "user" "SUBCHART_USER" "existingSecret" "kv-root" "secretPasswordKey" "password" }}
{{- if not .Values.etcd.enabled }}
{{- $etcd = dict "host" (list "http://placeholder:2379") "user" "root" "existingSecret" "placeholder" "secretPasswordKey" "placeholder" }}
{{- range $key, $value := .Values.externalEtcd }}{{ $_ := set $etcd $key $value }}{{ end }}
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: web
  labels: { app.kubernetes.io/instance: shop, helm.sh/chart: "{{ .Chart.Name }}-{{ .Chart.Version }}" }
spec:
  selector: { app: web }
  ports: [{ port: 80 }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web }, annotations: { color: "{{ .Values.color }}" } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: web
          image: registry.k8s.io/etcd:v3.6.18
          command: [etcd, --data-dir=/tmp/idle, --listen-client-urls=http://localhost:9, --advertise-client-urls=http://localhost:9]
          env:
            - { name: ETCDCTL_ENDPOINTS, value: "{{ first $etcd.host }}" }
            {{- if $etcd.user }}
            - { name: ETCDCTL_USER, value: "{{ $etcd.user }}" }
            - name: ETCDCTL_PASSWORD
              valueFrom: { secretKeyRef: { name: "{{ $etcd.existingSecret }}", key: "{{ $etcd.secretPasswordKey }}" } }
            {{- end }}
