# Three members whose two certificates are in one Secret. They accept only peers whose certificate is for `mesh`.
apiVersion: v1
kind: Service
metadata: { name: kv-peers }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: kv }
  ports: [{ name: client, port: 2379 }, { name: peer, port: 2380 }]
---
apiVersion: v1
kind: Service
metadata: { name: kv }
spec:
  selector: { app: kv }
  ports: [{ name: client, port: 2379 }, { name: metrics, port: 2381 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: kv }
spec:
  serviceName: kv-peers
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: kv } }
  template:
    metadata: { labels: { app: kv } }
    spec:
      containers:
        - name: etcd
          image: registry.k8s.io/etcd:v3.6.18
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: SPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: ZONE, value: kv-peers.$(SPACE).svc.cluster.local }
          command:
            - etcd
            - --name=$(POD)
            - --data-dir=/store/db
            - --listen-client-urls=https://0.0.0.0:2379
            - --listen-peer-urls=https://0.0.0.0:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --advertise-client-urls=https://$(POD).$(ZONE):2379
            - --initial-advertise-peer-urls=https://$(POD).$(ZONE):2380
            - --initial-cluster=kv-0=https://kv-0.$(ZONE):2380,kv-1=https://kv-1.$(ZONE):2380,kv-2=https://kv-2.$(ZONE):2380
            - --client-cert-auth
            - --trusted-ca-file=/keys/ca.crt
            - --cert-file=/keys/front.crt
            - --key-file=/keys/front.key
            - --peer-client-cert-auth
            - --peer-cert-allowed-cn=mesh
            - --peer-trusted-ca-file=/keys/ca.crt
            - --peer-cert-file=/keys/mesh.crt
            - --peer-key-file=/keys/mesh.key
          readinessProbe: { httpGet: { path: /readyz, port: 2381 }, periodSeconds: 2 }
          volumeMounts: [{ name: store, mountPath: /store }, { name: keys, mountPath: /keys }]
      volumes: [{ name: keys, secret: { secretName: kv-keys } }]
  volumeClaimTemplates:
    - metadata: { name: store }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
