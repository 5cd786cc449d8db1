# Values for APISIX's chart that point it at an adopted etcd without a password. docs/bitnami.md explains them.
etcd:
  enabled: false
externalEtcd:
  host: ["http://apisix-etcd.shop.svc:2379"]
  user: ""  # defaults to root, but etcd rejects logins while auth is disabled
