# A cluster as Bitnami's chart makes it up to 10.7: two Services, options as variables, neither root
# nor a root folder that can be written. A pod that stops takes its member out of the cluster, by the
# ID in a file beside its data. Members check passwords, and sign tokens with a key from a Secret.
apiVersion: v1
kind: Secret
metadata: { name: cache-etcd }
stringData: { etcd-root-password: open-sesame }
---
apiVersion: v1
kind: Secret
metadata: { name: cache-etcd-jwt-token }
stringData: { key: only-for-tests }
---
apiVersion: v1
kind: Service
metadata: { name: cache-etcd-headless, labels: { app.kubernetes.io/name: etcd, app.kubernetes.io/instance: cache, app.kubernetes.io/component: etcd, app.kubernetes.io/managed-by: Helm } }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: etcd, app.kubernetes.io/instance: cache, app.kubernetes.io/component: etcd }
  ports:
    - { name: client, port: 2379, targetPort: client }
    - { name: peer, port: 2380, targetPort: peer }
---
apiVersion: v1
kind: Service
metadata: { name: cache-etcd, labels: { app.kubernetes.io/name: etcd, app.kubernetes.io/instance: cache, app.kubernetes.io/component: etcd, app.kubernetes.io/managed-by: Helm } }
spec:
  selector: { app.kubernetes.io/name: etcd, app.kubernetes.io/instance: cache, app.kubernetes.io/component: etcd }
  ports:
    - { name: client, port: 2379, targetPort: client }
    - { name: peer, port: 2380, targetPort: peer }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: cache-etcd, labels: &labels { app.kubernetes.io/name: etcd, app.kubernetes.io/instance: cache, app.kubernetes.io/component: etcd, app.kubernetes.io/managed-by: Helm } }
spec:
  serviceName: cache-etcd-headless
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app.kubernetes.io/name: etcd, app.kubernetes.io/instance: cache, app.kubernetes.io/component: etcd } }
  template:
    metadata: { labels: *labels }
    spec:
      securityContext: { fsGroup: 1001 }
      containers:
        - name: etcd
          image: localhost/old-etcd:3.4
          resources: { requests: { cpu: 100m } }
          securityContext: { runAsUser: 1001, runAsNonRoot: true, readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: SPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: ZONE, value: cache-etcd-headless.$(SPACE).svc.cluster.local }
            - { name: ETCDCTL_API, value: "3" }
            - { name: ETCD_ROOT_PASSWORD, valueFrom: { secretKeyRef: { name: cache-etcd, key: etcd-root-password } } }
            - { name: ETCD_BCRYPT_COST, value: "4" }
            - { name: ETCD_AUTH_TOKEN, value: "jwt,priv-key=/opt/token/key,sign-method=HS256,ttl=10m" }
            - { name: ETCD_NAME, value: $(POD) }
            - { name: ETCD_DATA_DIR, value: /bitnami/etcd/data }
            - { name: ETCD_LISTEN_CLIENT_URLS, value: "http://0.0.0.0:2379" }
            - { name: ETCD_LISTEN_PEER_URLS, value: "http://0.0.0.0:2380" }
            - { name: ETCD_ADVERTISE_CLIENT_URLS, value: "http://$(POD).$(ZONE):2379,http://cache-etcd.$(SPACE).svc.cluster.local:2379" }
            - { name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: "http://$(POD).$(ZONE):2380" }
            - { name: ETCD_INITIAL_CLUSTER_TOKEN, value: etcd-cluster-k8s }
            - { name: ETCD_INITIAL_CLUSTER_STATE, value: new }
            - { name: ETCD_INITIAL_CLUSTER, value: "cache-etcd-0=http://cache-etcd-0.$(ZONE):2380,cache-etcd-1=http://cache-etcd-1.$(ZONE):2380,cache-etcd-2=http://cache-etcd-2.$(ZONE):2380" }
          command:
            - /bin/sh
            - -ec
            - |
              (until etcdctl member list > /tmp/list 2> /dev/null; do sleep 1; done
                grep "/$POD\." /tmp/list | cut -d, -f1 > "$ETCD_DATA_DIR/member_id") &
              exec etcd
          lifecycle:
            preStop:
              exec:
                command: [/bin/sh, -ec, 'etcdctl --user "root:$ETCD_ROOT_PASSWORD" --endpoints "http://cache-etcd.$SPACE.svc:2379" member remove "$(cat "$ETCD_DATA_DIR/member_id")" > /bitnami/etcd/member_removal.log']
          readinessProbe: { exec: { command: [/bin/sh, -c, etcdctl endpoint health] }, periodSeconds: 10, timeoutSeconds: 5, initialDelaySeconds: 10 }
          ports: [{ name: client, containerPort: 2379 }, { name: peer, containerPort: 2380 }]
          volumeMounts: [{ name: data, mountPath: /bitnami/etcd }, { name: tmp, mountPath: /tmp }, { name: token, mountPath: /opt/token/, readOnly: true }]
      volumes: [{ name: tmp, emptyDir: {} }, { name: token, secret: { secretName: cache-etcd-jwt-token, defaultMode: 256 } }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
