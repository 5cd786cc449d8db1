//! `bitnami/etcd`: <https://github.com/bitnami/charts/blob/main/bitnami/etcd/values.yaml>.

mod carry;

use carry::{
    choose_memory_limit, convert_annotations, convert_client_auth, convert_domain, convert_metrics_port,
    convert_network_policy, convert_placement, convert_pull_secrets, convert_service,
    convert_service_account, convert_snapshots, convert_storage, convert_user_and_group, defragment, options,
    point_out_old_names, version,
};

use super::{
    Chart,
    tls::convert_peer_tls,
    typed::{budget, convert_limits, convert_storage_class, first_list_item, seconds_to_duration, unchanged},
};

const PROBES: &str = "a stack defines its own probes; see `[probes]`";

pub const CHART: Chart = Chart {
    name: "bitnami/etcd",
    keys: &[
        ("fullnameOverride", "stack.name", unchanged),
        ("nameOverride", "stack.name", unchanged),
        ("namespaceOverride", "stack.namespace", unchanged),
        ("commonLabels", "stack.labels", unchanged),
        ("commonAnnotations", "stack.annotations", unchanged),
        ("replicaCount", "cluster.members", unchanged),
        ("image.pullPolicy", "image.pull_policy", unchanged),
        ("persistence.size", "storage.size", unchanged),
        ("global.storageClass", "storage.class", convert_storage_class),
        ("persistence.storageClass", "storage.class", convert_storage_class),
        ("global.defaultStorageClass", "storage.class", convert_storage_class),
        ("persistence.accessModes", "storage.access_mode", first_list_item),
        ("resources.requests", "resources.requests", unchanged),
        ("resources.limits", "resources.limits", convert_limits),
        ("service.ports.client", "ports.client", unchanged),
        ("containerPorts.peer", "ports.peer", unchanged),
        ("nodeSelector", "placement.node_selector", unchanged),
        ("tolerations", "placement.tolerations", unchanged),
        ("priorityClassName", "placement.priority_class", unchanged),
        ("topologySpreadConstraints", "placement.topology_spread", unchanged),
        ("podLabels", "pod.labels", unchanged),
        ("terminationGracePeriodSeconds", "pod.termination_grace", seconds_to_duration),
        ("extraVolumes", "pod.extra_volumes", unchanged),
        ("extraVolumeMounts", "pod.extra_volume_mounts", unchanged),
        ("livenessProbe.enabled", "probes.liveness", unchanged),
        ("maxProcs", "etcd.extra_env.GOMAXPROCS", unchanged),
        ("pdb.create", "disruption.budget", budget),
    ],
    converters: &[point_out_old_names, convert_service, version, convert_domain, convert_pull_secrets, choose_memory_limit, convert_storage, convert_client_auth, convert_peer_tls, convert_placement, convert_user_and_group, convert_service_account, options, convert_metrics_port, convert_annotations, convert_network_policy, defragment, convert_snapshots],
    unsupported: &[
        (&["auth.rbac", "usePasswordFiles", "auth.existingSecret"], "clients authenticate with a certificate instead of a password"),
        (&["auth.token"], "clients authenticate with a certificate instead of a token"),
        (&["configuration", "existingConfigmap"], "write its options under `[etcd]`"),
        (&["containerPorts"], "members listen on the port of the Service"),
        (&["containerSecurityContext", "podSecurityContext", "securityContext"], "members always run without privileges"),
        (&["disasterRecovery"], "see `[backup]`; you create its PVC yourself"),
        (&["extraDeploy"], "create these objects yourself"),
        (&["serviceAccount"], "a stack does not manage a ServiceAccount; set this on a ServiceAccount that you create"),
        (&["extraEnvVarsCM"], "write its variables under `[etcd.extra_env]`"),
        (&["extraEnvVarsSecret"], "a stack file cannot contain secrets; mount the Secret with `pod.extra_volumes`"),
        (&["global.imageRegistry", "image"], "members run etcd's own image; set `image.repository` to a mirror"),
        (&["initialClusterToken"], "a new cluster gets a token of its own"),
        (&["livenessProbe", "readinessProbe", "startupProbe"], PROBES),
        (&["customLivenessProbe", "customReadinessProbe", "customStartupProbe"], PROBES),
        (&["persistence.storageClassName"], "Bitnami's chart does not read this key; to choose the StorageClass, set `storage.class`"),
        (&["persistence.annotations"], "write them as `storage.annotations`"),
        (&["persistence.labels"], "write them as `storage.labels`"),
        (&["metrics"], "not converted; see `[monitoring]` for the options of a stack"),
        (&["networkPolicy"], "not converted; see `[network]` for the options of a stack"),
        (&["persistence"], "not converted; see `[storage]` for the options of a stack"),
        (&["service"], "not converted; see `[service]` for the options of a stack"),
        (&["nodeAffinityPreset", "podAffinityPreset", "nodeAffinity", "podAffinity"], "write the rule as `placement.affinity`"),
        (&["pdb"], "the stack's PodDisruptionBudget is sized to preserve quorum"),
        (&["podManagementPolicy", "updateStrategy", "statefulset"], "members start together, and restart one at a time"),
        (&["defrag.cronjob"], "a stack defines its own CronJob; see `[maintenance]`"),
        (&["preUpgradeJob"], "`apply` removes members itself, so a stack needs no such Job"),
        (&["common.exampleValue", "common.global"], ""),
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
            "a stack file has no equivalent option",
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
    etcd_specific: &[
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
    defaults_version: Some("12.0"),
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
        podSecurityContext: &pod { enabled: true, fsGroup: 1001, fsGroupChangePolicy: Always }
        containerSecurityContext: &container
          enabled: true
          runAsUser: 1001
          runAsGroup: 1001
          runAsNonRoot: true
          readOnlyRootFilesystem: true
          capabilities: { drop: [ALL] }
          seccompProfile: { type: RuntimeDefault }
        preUpgradeJob: { enabled: true, podSecurityContext: *pod, containerSecurityContext: *container }
        disasterRecovery:
          enabled: false
          cronjob:
            schedule: '*/30 * * * *'
            snapshotHistoryLimit: 1
            podSecurityContext: *pod
            containerSecurityContext: *container
        defrag:
          enabled: false
          cronjob: { schedule: 0 0 * * *, podSecurityContext: *pod, containerSecurityContext: *container }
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
