# Values for APISIX's chart that point it at an adopted etcd with a password. docs/bitnami.md explains them.
etcd:
  enabled: false
externalEtcd:
  host: ["http://apisix-etcd.shop.svc:2379"]
  user: root
  # Take these two from `root_password` in the stack file, which has the form SECRET/KEY.
  existingSecret: apisix-etcd
  secretPasswordKey: etcd-root-password
