# A cluster as the chart `etcd-cluster` makes it: one authority for everybody, ports of its own, no
# volume. A pod that starts takes its old member out and joins as a new one; a pod that stops takes
# its member out. Needs the Secret `etcd-cluster-server`.
apiVersion: v1
kind: Service
metadata: { name: etcd-cluster, labels: { app.kubernetes.io/name: etcd-cluster, app.kubernetes.io/managed-by: Helm } }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: etcd-cluster, app.kubernetes.io/instance: my-etcd }
  ports:
    - { name: client, port: 32379 }
    - { name: server, port: 32380 }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: etcd-cluster-scripts }
data:
  common.sh: |
    me=$(hostname) zone=etcd-cluster.$NAMESPACE.svc
    export ETCDCTL_API=3 ETCDCTL_CACERT=/var/lib/etcd-secrets/ca.crt ETCDCTL_CERT=/var/lib/etcd-secrets/tls.crt ETCDCTL_KEY=/var/lib/etcd-secrets/tls.key
    others=
    for i in 0 1 2; do
      [ "etcd-cluster-$i" = "$me" ] || others="$others${others:+,}https://etcd-cluster-$i.$zone:32379"
    done
    leave() { # what etcd lists at this pod's address
      id=$(etcdctl --endpoints "$others" member list | grep "//$me\." | cut -d, -f1)
      [ -z "$id" ] || etcdctl --endpoints "$others" member remove "$id"
    }
  etcd-prestart.sh: |
    . /scripts/common.sh
    if etcdctl --endpoints "$others" --command-timeout 3s member list > /dev/null 2>&1; then
      leave
      until etcdctl --endpoints "$others" member add "$me" --peer-urls "https://$me.$zone:32380" > /added; do sleep 1; done
      state=existing list=$(sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"$/\1/p' /added)
    else
      state=new list=
      for i in 0 1 2; do list="$list${list:+,}etcd-cluster-$i=https://etcd-cluster-$i.$zone:32380"; done
    fi
    tls=/var/lib/etcd-secrets
    exec etcd --name "$me" --data-dir /var/lib/etcd/data --initial-cluster "$list" --initial-cluster-state $state \
      --listen-client-urls https://0.0.0.0:32379 --advertise-client-urls "https://$me.$zone:32379" \
      --listen-peer-urls https://0.0.0.0:32380 --initial-advertise-peer-urls "https://$me.$zone:32380" \
      --listen-metrics-urls http://0.0.0.0:9963 --metrics basic \
      --cert-file $tls/tls.crt --key-file $tls/tls.key --trusted-ca-file $tls/ca.crt --client-cert-auth \
      --peer-cert-file $tls/tls.crt --peer-key-file $tls/tls.key --peer-trusted-ca-file $tls/ca.crt --peer-client-cert-auth
  etcd-prestop.sh: |
    . /scripts/common.sh
    leave
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: etcd-cluster, labels: { app.kubernetes.io/name: etcd-cluster, app.kubernetes.io/managed-by: Helm } }
spec:
  serviceName: etcd-cluster
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: &labels { app.kubernetes.io/name: etcd-cluster, app.kubernetes.io/instance: my-etcd } }
  template:
    metadata: { labels: *labels }
    spec:
      containers:
        - name: etcd
          image: localhost/old-etcd:3.4
          resources: { requests: { cpu: 100m } }
          env: [{ name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }]
          command: [/bin/sh, /scripts/etcd-prestart.sh]
          lifecycle: { preStop: { exec: { command: [/bin/sh, /scripts/etcd-prestop.sh] } } }
          volumeMounts:
            - { name: scripts, mountPath: /scripts }
            - { name: etcd-secrets, mountPath: /var/lib/etcd-secrets, readOnly: true }
            - { name: data, mountPath: /var/lib/etcd }
      volumes:
        - { name: scripts, configMap: { name: etcd-cluster-scripts } }
        - { name: etcd-secrets, secret: { secretName: etcd-cluster-server } }
        - { name: data, emptyDir: {} }
