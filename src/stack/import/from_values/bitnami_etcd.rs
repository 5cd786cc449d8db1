//! `bitnami/etcd`: <https://github.com/bitnami/charts/blob/main/bitnami/etcd/values.yaml>.

mod carry;

use carry::{
    access, annotations, defragment, domain, ids, memory, metrics_port, network, options, placement,
    pull_secrets, service_account, snapshots, storage, version,
};

use super::{
    Chart,
    tls::peers,
    typed::{budget, class, first, limits, same, seconds},
};

const PROBES: &str = "members have probes of their own; see `[probes]`";

pub const CHART: Chart = Chart {
    name: "bitnami/etcd",
    keys: &[
        ("fullnameOverride", "stack.name", same),
        ("nameOverride", "stack.name", same),
        ("namespaceOverride", "stack.namespace", same),
        ("commonLabels", "stack.labels", same),
        ("commonAnnotations", "stack.annotations", same),
        ("replicaCount", "cluster.members", same),
        ("image.pullPolicy", "image.pull_policy", same),
        ("persistence.size", "storage.size", same),
        ("global.storageClass", "storage.class", class),
        ("persistence.storageClass", "storage.class", class),
        ("global.defaultStorageClass", "storage.class", class),
        ("persistence.accessModes", "storage.access_mode", first),
        ("resources.requests", "resources.requests", same),
        ("resources.limits", "resources.limits", limits),
        ("service.ports.client", "ports.client", same),
        ("containerPorts.peer", "ports.peer", same),
        ("service.type", "service.type", same),
        ("service.nodePorts.client", "service.node_port", same),
        ("service.loadBalancerClass", "service.load_balancer_class", same),
        ("service.loadBalancerSourceRanges", "service.source_ranges", same),
        ("nodeSelector", "placement.node_selector", same),
        ("tolerations", "placement.tolerations", same),
        ("priorityClassName", "placement.priority_class", same),
        ("topologySpreadConstraints", "placement.topology_spread", same),
        ("podLabels", "pod.labels", same),
        ("terminationGracePeriodSeconds", "pod.termination_grace", seconds),
        ("extraVolumes", "pod.extra_volumes", same),
        ("extraVolumeMounts", "pod.extra_volume_mounts", same),
        ("livenessProbe.enabled", "probes.liveness", same),
        ("maxProcs", "etcd.extra_env.GOMAXPROCS", same),
        ("pdb.create", "disruption.budget", budget),
        ("metrics.podMonitor.enabled", "monitoring.pod_monitor", same),
        ("metrics.podMonitor.additionalLabels", "monitoring.labels", same),
        ("metrics.prometheusRule.enabled", "monitoring.rules", same),
        ("metrics.prometheusRule.additionalLabels", "monitoring.labels", same),
    ],
    others: &[version, domain, pull_secrets, memory, storage, access, peers, placement, ids, service_account, options, metrics_port, annotations, network, defragment, snapshots],
    no_place: &[
        (&["auth.rbac", "usePasswordFiles", "auth.existingSecret"], "clients have a certificate instead of a password"),
        (&["auth.token"], "clients have a certificate, and need no token"),
        (&["configuration", "existingConfigmap"], "write its options under `[etcd]`"),
        (&["containerPorts"], "members listen on the port of the Service"),
        (&["containerSecurityContext", "podSecurityContext", "securityContext"], "members always run without privileges"),
        (&["disasterRecovery"], "see `[backup]`; you create its PVC yourself"),
        (&["extraDeploy"], "create these objects yourself"),
        (&["serviceAccount"], "a stack does not manage a ServiceAccount; set this on your own"),
        (&["extraEnvVarsCM"], "write its variables under `[etcd.extra_env]`"),
        (&["extraEnvVarsSecret"], "a stack file holds no secrets; mount it with `pod.extra_volumes`"),
        (&["global.imageRegistry", "image"], "members run etcd's own image; set `image.repository` to a mirror"),
        (&["initialClusterToken"], "a new cluster gets a token of its own"),
        (&["livenessProbe", "readinessProbe", "startupProbe"], PROBES),
        (&["customLivenessProbe", "customReadinessProbe", "customStartupProbe"], PROBES),
        (&["metrics", "networkPolicy", "persistence", "service"], "there is no such option here"),
        (&["nodeAffinityPreset", "podAffinityPreset", "nodeAffinity", "podAffinity"], "write the rule as `placement.affinity`"),
        (&["pdb"], "the budget always keeps a quorum running"),
        (&["podManagementPolicy", "updateStrategy", "statefulset"], "members start together, and restart one at a time"),
        (&["common.exampleValue", "common.global", "defrag.cronjob", "preUpgradeJob"], ""),
        (&["statefulsetLabels"], "`stack.labels` labels the StatefulSet, along with the other objects"),
        (&["resources"], "only `requests` and `limits` are possible"),
        (&["startFromSnapshot"], "use `apply --restore SNAPSHOT` when you create the cluster"),
        (&["volumePermissions"], "if new volumes belong to root, set `pod.run_as_user` to 0"),
        (
            &[
                "args",
                "automountServiceAccountToken",
                "command",
                "diagnosticMode",
                "extraVolumeClaimTemplates",
                "global",
                "hostAliases",
                "initContainers",
                "kubeVersion",
                "lifecycleHooks",
                "runtimeClassName",
                "schedulerName",
                "shareProcessNamespace",
                "sidecars",
            ],
            "there is no such option here",
        ),
    ],
    // The most recent of these renames happened in chart version 6.13.
    renamed: &[
        ("allowNoneAuthentication", "auth.rbac.allowNoneAuthentication"),
        ("configFileConfigMap", "existingConfigmap"),
        ("envVarsConfigMap", "extraEnvVarsCM"),
        ("metrics.serviceMonitor.enabled", "metrics.podMonitor.enabled"),
        ("metrics.serviceMonitor.selector", "metrics.podMonitor.additionalLabels"),
        ("pdb.enabled", "pdb.create"),
        ("podAntiAffinity", "podAntiAffinityPreset"),
        ("securityContext.fsGroup", "podSecurityContext.fsGroup"),
        ("securityContext.runAsUser", "containerSecurityContext.runAsUser"),
        ("dnsBase", "service.dnsBase"),
        ("service.nodePorts.clientPort", "service.nodePorts.client"),
        ("service.nodePort", "service.nodePorts.client"),
        ("service.peerPort", "containerPorts.peer"),
        ("service.port", "service.ports.client"),
        ("statefulset.podManagementPolicy", "podManagementPolicy"),
        ("statefulset.replicaCount", "replicaCount"),
        ("statefulset.updateStrategy", "updateStrategy.type"),
    ],
    retired: &[
        "etcd.initialClusterState",
        "initialClusterState",
        "removeMemberOnContainerTermination",
        "useConfigmap",
    ],
    marks: &[
        "auth.client.secureTransport",
        "auth.peer",
        "auth.rbac",
        "autoCompactionMode",
        "autoCompactionRetention",
        "containerPorts.peer",
        "initialClusterState",
        "initialClusterToken",
        "removeMemberOnContainerTermination",
        "service.peerPort",
        "startFromSnapshot",
    ],
    default_label: "assumed, as the default of chart 12.0",
    defaults: "
        replicaCount: 1
        clusterDomain: cluster.local
        auth:
          rbac: { create: true, allowNoneAuthentication: true }
          token:
            { enabled: true, type: jwt, signMethod: RS256, ttl: 10m, privateKey: { filename: jwt-token.pem } }
          client: &tls
            secureTransport: false
            useAutoTLS: false
            enableAuthentication: false
            existingSecret: ''
            caFilename: ''
            certFilename: cert.pem
            certKeyFilename: key.pem
          peer: *tls
        affinity: {}
        podAntiAffinityPreset: soft
        podAnnotations: {}
        autoCompactionMode: ''
        autoCompactionRetention: ''
        logLevel: info
        extraEnvVars: []
        containerPorts: { client: 2379, peer: 2380, metrics: 9090 }
        containerSecurityContext:
          enabled: true
          runAsUser: 1001
          runAsGroup: 1001
          runAsNonRoot: true
          readOnlyRootFilesystem: true
          capabilities: { drop: [ALL] }
          seccompProfile: { type: RuntimeDefault }
        disasterRecovery: { enabled: false, cronjob: { schedule: '*/30 * * * *', snapshotHistoryLimit: 1 } }
        defrag: { enabled: false, cronjob: { schedule: 0 0 * * * } }
        global:
          compatibility: { openshift: { adaptSecurityContext: auto } }
          defaultStorageClass: ''
          imagePullSecrets: []
          imageRegistry: ''
          storageClass: ''
        image:
          registry: docker.io
          repository: bitnami/etcd
          tag: 3.6.4-debian-12-r3
          pullPolicy: IfNotPresent
          pullSecrets: []
          debug: false
        initialClusterToken: etcd-cluster-k8s
        persistence: { enabled: true, size: 8Gi, accessModes: [ReadWriteOnce] }
        persistentVolumeClaimRetentionPolicy: { enabled: false, whenScaled: Retain, whenDeleted: Retain }
        livenessProbe: &probe
          enabled: true
          initialDelaySeconds: 60
          periodSeconds: 30
          timeoutSeconds: 5
          successThreshold: 1
          failureThreshold: 5
        readinessProbe: { <<: *probe, periodSeconds: 10 }
        metrics:
          enabled: false
          useSeparateEndpoint: false
          podMonitor: { enabled: false, namespace: monitoring, interval: 30s, scrapeTimeout: 30s, scheme: http }
          prometheusRule: { enabled: false }
        networkPolicy: { enabled: true, allowExternal: true, allowExternalEgress: true }
        pdb: { create: true, minAvailable: 51% }
        podManagementPolicy: Parallel
        podSecurityContext: { enabled: true, fsGroup: 1001, fsGroupChangePolicy: Always }
        resourcesPreset: micro
        service:
          enabled: true
          type: ClusterIP
          externalTrafficPolicy: Cluster
          sessionAffinity: None
          ports: { client: 2379, peer: 2380, metrics: 9090 }
        serviceAccount: { create: true, name: '' }
        updateStrategy: { type: RollingUpdate }
        usePasswordFiles: true
    ",
};
