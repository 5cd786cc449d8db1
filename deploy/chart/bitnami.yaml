# Values of Bitnami's chart, and what this chart has instead. Each is refused with that answer.
affinity: placement.affinity
auth.client: tls.client
auth.peer: tls.peer
auth.rbac: auth.enabled
auth.token: auth.enabled
autoCompactionMode: etcd.auto_compaction
autoCompactionRetention: etcd.auto_compaction
clusterDomain: cluster.domain
commonAnnotations: stack.annotations
commonLabels: stack.labels
disasterRecovery: backup.claim and backup.schedule
extraEnvVars: etcd.extra_env
fullnameOverride: stack.name
image.pullPolicy: image.pull_policy
image.pullSecrets: image.pull_secrets
image.registry: image.repository
metrics: monitoring
nameOverride: stack.name
networkPolicy: network
nodeSelector: placement.node_selector
pdb: disruption.budget
persistence: storage.size and storage.class
podAnnotations: pod.annotations
podLabels: pod.labels
priorityClassName: placement.priority_class
replicaCount: cluster.members
resourcesPreset: resources
service.ports: ports
tolerations: placement.tolerations
