# Every option of etcd-cluster.
replicaCount: 5
clusterDomain: cluster.example
baseDomain: "*.mesh.example"
image: { registry: registry.example, repo: mirror, image: etcd, tag: 3.5.21-0, imagePullPolicy: Always }
tls:
  ca: { cert: LS0tCERT, key: LS0tKEY }
  server: { extraIpAddresses: [10.0.0.10], extraDnsNames: [server.mesh.example] }
  client: { extraIpAddresses: [10.0.0.12], extraDnsNames: [client.mesh.example] }
  certValidityDuration: 1095
service: { name: mesh, type: LoadBalancer, clientPort: 32379, serverPort: 32380 }
nodeSelector: { disk: ssd }
tolerations:
  - { key: dedicated, operator: Exists }
nameOverride: other
fullnameOverride: another
