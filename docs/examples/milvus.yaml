# Values for Milvus's chart that point it at an adopted etcd. docs/bitnami.md explains them.
# Keep any password that you have set in `extraConfigFiles`.
etcd:
  enabled: false
externalEtcd:
  enabled: true
  endpoints: ["milvus-etcd.shop.svc:2379"]
