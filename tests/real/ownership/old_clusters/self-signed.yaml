# Five members that generate their own peer certificates.
apiVersion: v1
kind: Service
metadata: { name: old }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: old }
  ports: [{ name: client, port: 2379 }, { name: peer, port: 2380 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: old }
spec:
  serviceName: old
  replicas: 5
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: old } }
  template:
    metadata: { labels: { app: old } }
    spec:
      containers:
        - name: etcd
          image: registry.k8s.io/etcd:v3.6.18
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          command:
            - etcd
            - --name=$(POD)
            - --data-dir=/volume/data
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD).old:2379
            - --listen-peer-urls=https://0.0.0.0:2380
            - --initial-advertise-peer-urls=https://$(POD).old:2380
            - --initial-cluster=old-0=https://old-0.old:2380,old-1=https://old-1.old:2380,old-2=https://old-2.old:2380,old-3=https://old-3.old:2380,old-4=https://old-4.old:2380
            - --peer-auto-tls
          readinessProbe: { httpGet: { path: /readyz, port: 2379 }, periodSeconds: 1 }
          volumeMounts: [{ name: volume, mountPath: /volume }]
  volumeClaimTemplates:
    - metadata: { name: volume }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 8Gi } } }
