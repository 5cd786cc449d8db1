# Values for APISIX's chart that make it connect to etcd over TLS. docs/bitnami.md explains them.
etcd:
  enabled: false
  auth:
    tls:  # read by APISIX's chart even though the subchart is disabled
      enabled: true
      existingSecret: apisix-etcd-user-apisix
      certFilename: tls.crt
      certKeyFilename: tls.key
      verify: true
      sni: apisix-etcd.shop.svc
# Keep the other keys that you have under `externalEtcd`.
externalEtcd:
  host: ["https://apisix-etcd.shop.svc:2379"]
apisix:
  ssl:
    # The chart needs this in order to mount etcd's CA. It also adds an HTTPS port to the gateway's Service.
    enabled: true
    # If you already have such a Secret, keep it, and append etcd's ca.crt to the CA file in it.
    existingCASecret: apisix-etcd-user-apisix
    certCAFilename: ca.crt
