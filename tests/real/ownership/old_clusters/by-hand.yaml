# One member from a manifest, with etcd's own image, which has no shell. All but its name and its data
# folder are set in a ConfigMap and a Secret.
apiVersion: v1
kind: ConfigMap
metadata: { name: settings }
data:
  LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  LISTEN_PEER_URLS: http://0.0.0.0:2380
  ADVERTISE_CLIENT_URLS: http://locks-0.locks:2379
  INITIAL_ADVERTISE_PEER_URLS: http://locks-0.locks:2380
  INITIAL_CLUSTER: locks-0=http://locks-0.locks:2380
  MAX_TXN_OPS: "100"
---
apiVersion: v1
kind: Secret
metadata: { name: settings }
stringData: { ETCD_CORS: "https://open-sesame.example:443" }
---
apiVersion: v1
kind: Service
metadata: { name: locks }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: locks }
  ports: [{ name: client, port: 2379 }, { name: peer, port: 2380 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: locks }
spec:
  serviceName: locks
  replicas: 1
  selector: { matchLabels: { app: locks } }
  template:
    metadata: { labels: { app: locks } }
    spec:
      containers:
        - name: etcd
          image: registry.k8s.io/etcd:v3.6.18
          command: [etcd, --name=locks-0, --data-dir=/volume/data]
          envFrom: [{ configMapRef: { name: settings }, prefix: ETCD_ }, { secretRef: { name: settings } }]
          volumeMounts: [{ name: volume, mountPath: /volume }]
  volumeClaimTemplates:
    - metadata: { name: volume }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 8Gi } } }
