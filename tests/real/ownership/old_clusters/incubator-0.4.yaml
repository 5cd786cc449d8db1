# A cluster as `incubator/etcd` 0.4 makes it: one headless Service for members and clients, plain
# HTTP, root, no probe. A pod that stops takes its member out of the cluster and empties its volume.
apiVersion: v1
kind: Service
metadata:
  name: orders-etcd
  labels: { app: etcd, release: orders, chart: etcd-0.4.0, heritage: Tiller }
spec:
  clusterIP: None
  selector: { app: etcd, release: orders }
  ports:
    - { name: etcd-server, port: 2380 }
    - { name: etcd-client, port: 2379 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: orders-etcd, labels: &labels { app: etcd, release: orders, chart: etcd-0.4.0, heritage: Tiller } }
spec:
  serviceName: orders-etcd
  replicas: 3
  # As the server filled it in then: all labels of the pods, and no rolling update.
  selector: { matchLabels: *labels }
  updateStrategy: { type: OnDelete }
  template:
    metadata: { labels: *labels }
    spec:
      containers:
        - name: orders-etcd
          image: localhost/old-etcd:3.4
          resources: { requests: { cpu: 100m } }
          env:
            - { name: ETCDCTL_API, value: "3" }
            - { name: INITIAL_CLUSTER_SIZE, value: "3" }
            - { name: SET_NAME, value: orders-etcd }
          ports:
            - { name: peer, containerPort: 2380 }
            - { name: client, containerPort: 2379 }
          command:
            - /bin/sh
            - -ec
            - |
              me=$(hostname) at=/var/run/etcd
              host() { echo "$SET_NAME-$1.$SET_NAME"; }
              own="http://$me.$SET_NAME"
              common="--name $me --data-dir $at/default.etcd --listen-peer-urls http://0.0.0.0:2380
                --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls $own:2379"
              if [ -e $at/default.etcd ]; then
                etcdctl --endpoints "http://$(host 0):2379,http://$(host 1):2379,http://$(host 2):2379" \
                  member update "$(cat $at/member_id)" --peer-urls "$own:2380"
                exec etcd $common
              fi
              list=
              for i in $(seq 0 $((INITIAL_CLUSTER_SIZE - 1))); do
                until ping -W 1 -c 1 "$(host $i)" > /dev/null 2>&1; do sleep 1; done
                list="$list${list:+,}$SET_NAME-$i=http://$(host $i):2380"
              done
              (until etcdctl member list > /list 2> /dev/null; do sleep 1; done
                grep "$own:2380" /list | cut -d, -f1 > $at/member_id) &
              exec etcd $common --initial-advertise-peer-urls "$own:2380" --initial-cluster "$list" \
                --initial-cluster-state new --initial-cluster-token etcd-cluster-1
          lifecycle:
            preStop:
              exec:
                command:
                  - /bin/sh
                  - -ec
                  - |
                    id=$(etcdctl member list | grep "http://$(hostname).$SET_NAME:2380" | cut -d, -f1)
                    etcdctl member remove "$id"
                    rm -rf /var/run/etcd/*
          volumeMounts: [{ name: datadir, mountPath: /var/run/etcd }]
  volumeClaimTemplates:
    - metadata: { name: datadir }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
