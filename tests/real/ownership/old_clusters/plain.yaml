# Members from a manifest, with etcd's own image and without TLS.
apiVersion: v1
kind: ServiceAccount
metadata: { name: kv }
---
apiVersion: v1
kind: Service
metadata: { name: kv }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: kv }
  ports: [{ name: client, port: 2379 }, { name: peer, port: 2380 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: kv }
spec:
  serviceName: kv
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: kv } }
  template:
    metadata: { labels: { app: kv } }
    spec:
      serviceAccountName: kv
      containers:
        - name: etcd
          image: registry.k8s.io/etcd:v3.6.18
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          command:
            - etcd
            - --name=$(POD)
            - --data-dir=/store/db
            - --listen-client-urls=http://0.0.0.0:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --advertise-client-urls=http://$(POD).kv:2379
            - --initial-advertise-peer-urls=http://$(POD).kv:2380
            - --initial-cluster=kv-0=http://kv-0.kv:2380,kv-1=http://kv-1.kv:2380,kv-2=http://kv-2.kv:2380
          volumeMounts: [{ name: store, mountPath: /store }]
  volumeClaimTemplates:
    - metadata: { name: store }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 8Gi } } }
