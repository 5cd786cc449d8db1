# Values for Milvus's chart that make it connect to etcd over TLS. docs/bitnami.md explains them.
# The endpoints do not change. Keep any volumes and `user.yaml` settings that you already have.
volumes:
  - name: etcd-tls
    secret:
      secretName: milvus-etcd-user-milvus
volumeMounts:
  - name: etcd-tls
    mountPath: /etcd-tls
    readOnly: true
extraConfigFiles:
  user.yaml: |
    etcd:
      ssl:
        enabled: true
        tlsCert: /etcd-tls/tls.crt
        tlsKey: /etcd-tls/tls.key
        tlsCACert: /etcd-tls/ca.crt
