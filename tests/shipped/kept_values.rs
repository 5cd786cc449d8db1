//! Tests how `init` finds chart values under a parent chart's key, inside a Kubernetes resource, or
//! across several files. Ambiguous input must be rejected, and the flags that the error suggests must
//! work.

use etcdctl_stack::stack::{
    CHARTS, FromValues, StackNames, UnusableValues, ValuesChoice, ValuesFile, from_values, parse_and_check,
};
use serde_json::{Value, json};

use crate::{charts::settings, texts::Texts as _};

/// The values of etcd in most of these tests.
const ETCD: &str = "{replicaCount: 5, persistence: {size: 30Gi}, auth: {rbac: {create: false}}}";

/// What a parent has under the same names.
const PARENT: &str = "replicaCount: 2\nimage: {tag: 2.9.0}\nservice: {type: NodePort}\n";

fn names() -> StackNames {
    StackNames { name: None, namespace: None, default_name: "orders".to_owned() }
}

/// What `init` makes of files named a, b, c, with flags as they are typed.
fn init(texts: &[&str], flags: &str) -> Result<FromValues, UnusableValues> {
    let flag = |name: &str| {
        let value = flags.split(' ').skip_while(|word| *word != name).nth(1);
        value.map(|value| value.trim_matches('\'').to_owned())
    };
    let name = flag("--chart").unwrap_or("bitnami/etcd".to_owned());
    let chart = CHARTS.into_iter().find(|chart| chart.name == name).expect("a known chart");
    let file =
        |(name, text): (char, &&str)| ValuesFile { name: name.into(), text: text.replace("ETCD", ETCD) };
    let files: Vec<ValuesFile> = ('a'..).zip(texts).map(file).collect();
    let choice = ValuesChoice { resource: flag("--values-of"), path: flag("--values-path") };
    from_values(chart, &files, &choice, names())
}

#[track_caller]
fn made(texts: &[&str], flags: &str) -> FromValues {
    init(texts, flags).unwrap_or_else(|error| panic!("{texts:?} {flags}: {error:?}"))
}

#[track_caller]
fn same_stack(texts: &[&str], plain: &str) {
    assert_eq!(settings(&made(texts, "").text), settings(&made(&[plain], "").text), "{texts:?}");
}

fn object(kind: &str, name: &str, rest: &str) -> String {
    format!("---\n{{apiVersion: v1, kind: {kind}, metadata: {{name: {name}}}, {rest}}}\n")
}

fn flux(name: &str, chart: &str, spec: &str) -> String {
    object("HelmRelease", name, &format!("spec: {{chart: {{spec: {{chart: {chart}}}}}, {spec}}}"))
}

fn argo_cd(chart: &str, helm: &str) -> String {
    object("Application", "shop", &format!("spec: {{source: {{chart: {chart}, helm: {helm}}}}}"))
}

#[test]
fn chart_values_are_found_under_parent_keys_and_inside_resources() {
    let others = flux("web", "nginx", "values: {replicaCount: 2}") + &object("Namespace", "shop", "spec: {}");
    let parameters = "[{name: etcd.replicaCount, value: '5'}, {name: etcd.auth.rbac.create, value: 'false'}]";
    let sources = "[{ref: git}, {chart: web, helm: {values: 'replicaCount: 2'}}, \
                   {chart: etcd, helm: {values: 'ETCD'}}]";
    let rows = [
        ("USER-SUPPLIED VALUES:\nETCD".to_owned(), "at the top level"),
        (format!("{PARENT}etcd: ETCD"), "under `etcd`"),
        (format!("{PARENT}metadata-store: ETCD\nminio: {{replicaCount: 4}}"), "under `metadata-store`"),
        (format!("{PARENT}milvus: {{replicaCount: 4, etcd: ETCD}}"), "under `milvus.etcd`"),
        ("{etcd: {etcd: ETCD}}".to_owned(), "under `etcd.etcd`"),
        ("{etcd: ETCD, etcdBackup: {replicaCount: 1}, kubeEtcd: {enabled: true}}".to_owned(), "under `etcd`"),
        ("{etcd: ETCD, web: {etcd: {endpoints: [a], auth: {user: b}}}}".to_owned(), "under `etcd`"),
        ("{etcd: {enabled: false}, store: ETCD}".to_owned(), "under `store`"),
        ("{etcd: ETCD, externalEtcd: {enabled: false, endpoints: [a]}}".to_owned(), "under `etcd`"),
        ("{x-store: &store ETCD, etcd: *store}".to_owned(), "under `etcd`"),
        (flux("shop", "etcd", "values: ETCD"), "at the top level of HelmRelease `shop`"),
        (others + &flux("shop", "apisix", "values: {etcd: ETCD}"), "under `etcd` of HelmRelease `shop`"),
        (
            object("List", "all", &format!("items: [{}]", &flux("shop", "etcd", "values: ETCD")[4..])),
            "at the top level of HelmRelease `shop`",
        ),
        (
            flux("shop", "etcd", "valuesFrom: [{kind: ConfigMap, name: base}], values: {replicaCount: 5}")
                + &object(
                    "ConfigMap",
                    "base",
                    &format!("data: {{values.yaml: '{}'}}", ETCD.replace('5', "1")),
                ),
            "at the top level of HelmRelease `shop`",
        ),
        (object("ConfigMap", "base", "data: {values.yaml: 'ETCD'}"), "at the top level of ConfigMap `base`"),
        (argo_cd("etcd", "{values: 'ETCD'}"), "at the top level of Application `shop`"),
        (
            argo_cd("milvus", "{valuesObject: {etcd: ETCD}, values: 'etcd: {logLevel: warn}'}"),
            "under `etcd` of Application `shop`",
        ),
        (
            argo_cd(
                "milvus",
                &format!(
                    "{{parameters: {parameters}, values: 'etcd: {{replicaCount: 1, persistence: {{size: 30Gi}}}}'}}"
                ),
            ),
            "under `etcd` of Application `shop`",
        ),
        (
            object("Application", "shop", &format!("spec: {{sources: {sources}}}")),
            "at the top level of Application `shop`",
        ),
        (
            object("HelmChartConfig", "shop", "spec: {valuesContent: 'persistence: {size: 30Gi}'}")
                + &object(
                    "HelmChart",
                    "shop",
                    "spec: {chart: 'oci://example.com/etcd', valuesContent: '{persistence: {size: 1Gi}}', \
                     set: {replicaCount: 5, auth.rbac.create: 'false'}}",
                ),
            "at the top level of HelmChart `shop`",
        ),
    ];
    for (text, place) in rows {
        same_stack(&[&text], "ETCD");
        let head = format!("\n# The values were found {place} in a.\n");
        assert!(made(&[&text], "").text.contains(&head), "{text}: {:?}", made(&[&text], "").notes);
    }
}

#[test]
fn chart_of_a_helm_release_is_identified_through_its_chart_ref() {
    let release = "spec: {chartRef: {kind: OCIRepository, name: kv}, values: {replicaCount: 5}}";
    let source = object("OCIRepository", "kv", "spec: {url: 'oci://example.com/charts/etcd'}");
    same_stack(&[&(object("HelmRelease", "kv", release) + &source)], "replicaCount: 5");
}

#[test]
fn later_values_files_override_earlier_ones_as_in_helm() {
    let base = "{replicaCount: 3, persistence: {size: 30Gi, storageClass: slow}, tolerations: [{key: a, operator: Exists}]}";
    let later =
        "{replicaCount: 5, persistence: {storageClass: null}, tolerations: [], auth: {rbac: {create: null}}}";
    same_stack(&[base, later], "ETCD");
    same_stack(&[&format!("{base}\n---\n{later}")], "ETCD");
    same_stack(&[&format!("{PARENT}etcd: {base}"), &format!("etcd: {later}")], "ETCD");
    same_stack(&[base, &flux("shop", "etcd", &format!("values: {later}"))], "ETCD");
    let patch = object("HelmRelease", "shop", &format!("spec: {{values: {later}}}"));
    same_stack(&[&flux("shop", "etcd", &format!("values: {base}")), &patch], "ETCD");
}

#[test]
fn helm_parameters_of_an_application_are_parsed_like_the_set_flag_of_helm() {
    let parameters = json!([
        { "name": r"podAnnotations.example\.com/owner", "value": r"a\,b" },
        { "name": "image.pullSecrets", "value": "{one,two}" },
        { "name": "extraEnvVars[0].value", "value": "UTC" },
        { "name": "priorityClassName", "value": "null" },
        { "name": "podLabels.tier", "value": "null", "forceString": true },
    ]);
    let values = "{extraEnvVars: [{name: TZ, value: CET}], priorityClassName: high}";
    same_stack(
        &[&argo_cd("etcd", &format!("{{parameters: {parameters}, valuesObject: {values}}}"))],
        "{podAnnotations: {example.com/owner: 'a,b'}, image: {pullSecrets: [one, two]}, \
         extraEnvVars: [{name: TZ, value: UTC}], podLabels: {tier: 'null'}}",
    );
}

#[test]
fn a_subchart_gets_the_global_values_of_its_parents() {
    let nested = "{global: {storageClass: fast, password: hunter2}, milvus: {global: {storageClass: slow, \
                  imagePullSecrets: [one]}, etcd: {image: {pullSecrets: [two]}}}}";
    same_stack(&[nested], "{persistence: {storageClass: fast}, image: {pullSecrets: [one, two]}}");
    let other = made(&["{global: {storageClass: fast}, etcd: {replicas: 5}}"], "--chart incubator/etcd");
    assert!(!other.text.contains("fast"), "{}", other.text);
}

#[test]
fn keys_of_older_chart_versions_convert_like_their_replacements() {
    let rows = [
        ("{statefulset: {replicaCount: 5}, etcd: {initialClusterState: new}}", "replicaCount: 5"),
        (
            "service: {type: NodePort, port: 12379, peerPort: 12380, nodePorts: {clientPort: 31379}}",
            "{service: {type: NodePort, ports: {client: 12379}, nodePorts: {client: 31379}}, \
             containerPorts: {peer: 12380}}",
        ),
        ("service: {dnsBase: svc.example}", "clusterDomain: example"),
        (
            "{pdb: {enabled: false}, podAntiAffinity: hard}",
            "{pdb: {create: false}, podAntiAffinityPreset: hard}",
        ),
        (
            "securityContext: {runAsUser: 7, fsGroup: 8}",
            "{containerSecurityContext: {runAsUser: 7}, podSecurityContext: {fsGroup: 8}}",
        ),
        ("metrics: {serviceMonitor: {enabled: true}}", "metrics: {podMonitor: {enabled: true}}"),
        ("auth: {rbac: {enabled: false}}", "auth: {rbac: {create: false}}"),
        ("auth: {rbac: {enabled: false, create: true}}", "auth: {rbac: {create: true}}"),
        ("auth: {rbac: {enabled: true, create: false}}", "auth: {rbac: {create: true}}"),
    ];
    for (older, newer) in rows {
        same_stack(&[older], newer);
    }
    let text = made(&["{Replicas: 5, Cpu: 200m, Memory: 1Gi, Storage: 30Gi}"], "--chart incubator/etcd").text;
    for line in ["members = 5", "{ cpu = \"200m\", memory = \"1Gi\" }  # Cpu, Memory", "size = \"30Gi\""] {
        assert!(text.contains(line), "{line}:\n{text}");
    }
}

#[test]
fn chart_conversion_explains_values_that_it_changes_or_drops() {
    let secret = object("Secret", "more", "stringData: {values.yaml: 'podLabels: {a: hunter2}'}");
    let rows = [
        ("statefulset: {replicaCount: 5}", "members = 5 # statefulset.replicaCount"),
        ("{statefulset: {replicaCount: 5}, replicaCount: 3}", "`replicaCount` replaces it in newer releases"),
        ("envVarsConfigMap: more", "envVarsConfigMap: write its variables under"),
        ("removeMemberOnContainerTermination: false", "Termination: only used by older chart versions"),
        ("auth: {rbac: {enabled: false}}", "Check this if you use chart 6.13 or later"),
        ("replicaCount: 3", "nodes = \"preferred\" # podAntiAffinityPreset"),
        ("podAntiAffinityPreset: ''", "nodes = \"off\""),
        ("replicaCount: 3", "the chart's default (no compaction): a stack keeps 1h"),
        (
            "podAnnotations: {a/scrape-url: 'http://pod:2379/metrics'}",
            "on port 2381 now, without TLS; change `a/",
        ),
        ("auth: {rbac: {create: '${AUTH}'}}", "auth.rbac.create: it is neither true nor false"),
        ("extraEnvVars: {TZ: UTC}", "extraEnvVars: the chart expects a different type"),
        ("podAnnotations: owner", "podAnnotations: the chart expects a different type"),
        ("{replicaCount: 3, service.type: NodePort}", "service.type: the chart ignores a key with dots"),
        ("replicaCount: 3\nreplicaCount: 5", "Line 2 of a repeats a key"),
        ("extraVolumes: [{name: key, secret: {secretName: key, defaultMode: 0400}}]", "defaultMode = 256"),
        ("etcd: {replicaCount: 3, prefix: /a}", "prefix: the chart has no such value; the parent chart may"),
        ("etcd: {enabled: true}", "The number of members is not set at that path"),
        ("USER-SUPPLIED VALUES:\nnull\n", "No values are set at that path"),
        (
            &(flux("shop", "etcd", "values: ETCD, valuesFrom: [{kind: Secret, name: more}]") + &secret),
            "The values in Secret `more` (`valuesFrom`) were not read",
        ),
        (
            &argo_cd("etcd", "{values: 'ETCD', valueFiles: [prod.yaml]}"),
            "`prod.yaml` (`valueFiles`) were not read",
        ),
        (&argo_cd("etcd", "{valuesObject: ETCD, values: 'logLevel: warn'}"), "`values` was not read"),
    ];
    for (values, says) in rows {
        let text =
            made(&[values], "").text.split(' ').filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
        assert!(text.contains(says) && !text.contains("hunter2"), "{values}: {says}:\n{text}");
    }
    assert_eq!(made(&["ETCD", &secret], "").notes[1].text(), "No values were taken from b.");
}

#[test]
fn error_about_chart_values_names_the_cause_and_suggests_flags_that_work() {
    let two = flux("one", "etcd", "values: ETCD") + &flux("two", "milvus", "values: {etcd: ETCD}");
    let rows: [(&str, &str, &[&str]); 24] = [
        ("{replicaCount: 2, global: {etcd: {port: 1}}}", "bitnami/etcd has no `global.etcd`", &["."]),
        ("{etcd: ETCD, global: {etcd: {enabled: false}}}", "`global.etcd.enabled` is false", &["etcd"]),
        (
            &argo_cd("etcd", "{valuesObject: {replicaCount: 2, kv: {replicaCount: 3}}}"),
            "has no `kv`",
            &["kv", "."],
        ),
        (
            "etcd: {replicas: 5, nodeSelector: {disk: ssd}}",
            "`replicas` sets the number of members under `etcd`, but bitnami/etcd does not use that key",
            &["--chart incubator/etcd"],
        ),
        ("containerPorts.client: 12379", "Helm does not expand dotted keys", &[]),
        (
            &argo_cd("apisix", "{values: 'dashboard: {service: {type: NodePort}}'}"),
            "top-level values are for the chart `apisix`",
            &[],
        ),
        ("web: {auth: {rbac: {admins: [a]}}, theme: a, locale: b, title: c}", "it has no `web`", &[]),
        (
            "{a: {etcd: ETCD}, b: {etcd: ETCD}}",
            "could be under `a.etcd` or under `b.etcd`",
            &["a.etcd", "b.etcd"],
        ),
        ("{etcd: ETCD, etcd-events: {replicaCount: 1}}", "could be under", &["etcd", "etcd-events"]),
        ("{auth: {rbac: {create: false}}, etcd: ETCD}", "could be at the top level or", &[".", "etcd"]),
        (
            "{replicaCount: 2, etcd: {initialClusterState: new}}",
            "could be at the top level or",
            &[".", "etcd"],
        ),
        ("{replicaCount: 2, etcd: {enabled: false}}", "switched off: `etcd.enabled` is false", &["etcd"]),
        ("{a.b: {enabled: false, etcd: ETCD}}", r"`a\.b.enabled` is false", &[r"'a\.b.etcd'"]),
        ("{use: {a: {enabled: false}}, a: {etcd: ETCD}}", "`use.a.enabled` is false", &["a.etcd"]),
        ("{etcd: ETCD, externalEtcd: {enabled: true}}", "`externalEtcd.enabled` is true", &["etcd"]),
        ("{replicaCount: 2, externalEtcd: {host: [a], password: hunter2}}", "names another cluster", &[]),
        ("{replicaCount: 2, store: {replicaCount: 3}}", "bitnami/etcd has no `store`", &["store", "."]),
        ("{replicaCount: 2, image: {repository: apache/apisix}}", "an image other than etcd", &["."]),
        ("{replicas: 5, clientPort: 1}", "none of the keys at the top level", &["--chart incubator/etcd"]),
        (
            "etcd: {host: a, prefix: b}",
            "recognises none of the keys under `etcd`: it has no `host` or `prefix`",
            &[],
        ),
        (
            &flux("web", "nginx", "values: {replicaCount: 2}"),
            "top-level values are for the chart `nginx`",
            &["."],
        ),
        (&two, "2 releases have values for etcd", &["--values-of one", "--values-of two"]),
        (&flux("a", "etcd", "values: ETCD").repeat(2), "2 releases", &["--values-of a:1", "--values-of a:2"]),
        (&object("Milvus", "a", "spec: {store: ETCD}"), "only Milvus `a`", &["spec.store"]),
    ];
    for (values, cause, offers) in rows {
        let UnusableValues { reason, help, .. } = init(&[values], "").expect_err(values);
        assert!(reason.text().contains(cause) && !reason.text().contains("hunter2"), "{values}: {reason:?}");
        assert!(
            help.text().contains("--values-") || help.text().contains("without --chart"),
            "{values}: {help:?}"
        );
        let is_flag = |part: &&str| part.starts_with("--") && !part.starts_with("--from");
        let text = help.text();
        let offered: Vec<&str> = text.split('`').filter(is_flag).collect();
        let short: Vec<&str> =
            offered.iter().map(|flags| flags.trim_start_matches("--values-path ")).collect();
        assert_eq!(short, offers, "{values}: {help:?}");
        offered.into_iter().for_each(|flags| drop(made(&[values], flags)));
    }
}

#[test]
fn chart_conversion_explains_why_a_manifest_or_a_values_flag_cannot_be_used() {
    let rows: [(&str, &str, &str); 8] = [
        (
            &argo_cd("etcd", "{valueFiles: [prod.yaml]}"),
            "",
            "has no values of its own. The values in `prod.yaml`",
        ),
        (
            &argo_cd("etcd", "{values: '- hunter2'}"),
            "",
            "Application `shop`: in the text of `values`, it is a list",
        ),
        (&argo_cd("etcd", "{parameters: [{name: 'a[99999999999]'}]}"), "", "is not the path of a value"),
        (&object("StatefulSet", "etcd", "spec: {}"), "", "use `--from NAMESPACE/NAME`"),
        (
            "etcd: ETCD",
            "--values-path store",
            "no `store`; specify the path of etcd's values, perhaps with `--values-path etcd`",
        ),
        ("etcd: ETCD", "--values-path etcd.replicaCount", "`etcd.replicaCount` is not a table"),
        ("etcd: ETCD", "--values-path a..b", "`a..b` is not a path"),
        ("etcd: ETCD", "--values-of shop", "no resource is named `shop`; remove --values-of"),
    ];
    for (values, flags, says) in rows {
        let UnusableValues { reason, help, .. } = init(&[values], flags).expect_err(values);
        let said = format!("{}; {}", reason.text(), help.text());
        assert!(said.contains(says) && !said.contains("hunter2"), "{values}: {said}");
    }
}

#[test]
fn init_finds_nested_etcd_values_and_rejects_a_disabled_subchart() {
    let made = |values: Value| init(&[&values.to_string()], "");
    assert!(
        made(json!({ "etcd": { "replicaCount": 5 } })).expect("a stack file").text.contains("members = 5")
    );
    let UnusableValues { reason, .. } =
        made(json!({ "etcd": { "enabled": false } })).expect_err("switched off");
    assert!(reason.text().contains("`etcd.enabled` is false"), "{reason:?}");
}

#[test]
fn values_that_would_convert_incorrectly_are_rejected_even_with_values_path() {
    let kustomize = "{apiVersion: v1, kind: Kustomization, helmCharts: [{name: etcd, valuesInline: ETCD}]}";
    let operator =
        object("Milvus", "a", "spec: {dependencies: {etcd: {inCluster: {values: {replicaCount: 5}}}}}");
    let options = "{replicaCount: 3, auth: {peer: {enabled: true}}, config: {autoCompactionMode: periodic}}";
    let helper = "{replicas: 3, autoCompactionMode: periodic, jobs: {etcd: {image: etcd, tag: v3.5.21}}}";
    let vcluster = "controlPlane: {backingStore: {etcd: {deploy: {enabled: true, statefulSet: {highAvailability: {replicas: 3}}}}}}";
    let rows: [(&str, &[&str], &str); 12] = [
        (
            vcluster,
            &["controlPlane.backingStore.etcd", "controlPlane.backingStore.etcd.deploy"],
            "a different etcd chart: `deploy.statefulSet.highAvailability.replicas`",
        ),
        (
            "services: {etcd: {image: 'etcd:v3.5.21', ports: ['2379:2379']}}",
            &["services.etcd"],
            "a Compose file",
        ),
        ("releases: [{chart: bitnami/etcd, values: [etcd.yaml]}]", &["."], "the values are in `etcd.yaml`"),
        ("{resources: [a], helmCharts: [{name: etcd, valuesFile: etcd.yaml}]}", &["."], "are in `etcd.yaml`"),
        (kustomize, &["."], "`--values-path 'helmCharts[0].valuesInline'`"),
        (&operator, &["spec.dependencies.etcd"], "`--values-path spec.dependencies.etcd.inCluster.values`"),
        (options, &[".", "config"], "a different etcd chart: `config` has options"),
        (helper, &[".", "jobs.etcd"], "a different etcd chart: `replicas`"),
        (
            "etcd: {replicas: 3, storage: {requestedSize: 30Gi}, service: {type: ClusterIP}}",
            &["etcd"],
            "without --chart",
        ),
        ("{global: {etcd: {install: false}}, etcd: ETCD}", &[], "`global.etcd.install` is false"),
        ("resource \"helm_release\" \"a\" {\n  chart = \"etcd\"\n}\n", &[], "line 1 is Terraform"),
        ("persistence:\n  storageClass: {{ class }}\n", &[], "line 2 has a template"),
    ];
    for (text, paths, words) in rows {
        for flags in paths.iter().map(|path| format!("--values-path {path}")).chain([String::new()]) {
            let UnusableValues { reason, help, .. } =
                init(&[text], &flags).expect_err(&format!("{text} {flags}"));
            assert!(
                format!("{} {}", reason.text(), help.text()).contains(words),
                "{text} {flags}: {reason:?}; {help:?}"
            );
        }
    }
    assert!(made(&[kustomize], "--values-path helmCharts[0].valuesInline").text.contains("members = 5"));
    let of_operator = made(&[&operator], "--values-path spec.dependencies.etcd.inCluster.values");
    assert!(of_operator.notes.texts().concat().contains("its own defaults"));
}

#[test]
fn chart_conversion_parses_image_tags_with_digests_and_reports_a_bad_compaction_mode() {
    for (values, words) in [
        ("image: {tag: 'v3.7.1@sha256:00'}", "version = \"3.7."),
        ("image: {tag: '3.5.21@sha256:00'}", "version = \"3.5."),
        ("image: {tag: 3.5}", "version = \"3.5."),
        ("autoCompactionMode: Periodic", "must be `periodic` or `revision`"),
    ] {
        let text = made(&[&format!("replicaCount: 3\n{values}")], "").text;
        assert!(text.contains(words), "{text}");
    }
}

#[test]
fn values_path_flag_is_not_suggested_if_the_input_is_not_values_for_this_chart() {
    let druid = object("Etcd", "store", "spec: {replicas: 3, sharedConfig: {autoCompactionMode: periodic}}");
    let cases = [
        ("name: a\ndata-dir: /var/lib/etcd\nmetrics: basic\n", ".", "etcd's own configuration"),
        (&druid, "spec.sharedConfig", "the resource of an etcd operator"),
        ("etcd: {replicaCount: 3, storage: {size: 2Gi}}", "etcd", "`storage` configures the volumes"),
        ("{replicaCount: 3, persistentVolume: {storage: 2Gi}}", ".", "`persistentVolume` configures"),
        (
            "etcd: {replicas: 3, sharedConfig: {autoCompactionMode: periodic}}",
            "etcd.sharedConfig",
            "`replicas` sets",
        ),
        ("etcd: {size: 3, volumeSize: 20Gi, resources: {limits: {cpu: 1}}}", "etcd", "`size`"),
        ("nodes: 3\ndisk: 20Gi\nmetrics: basic\n", ".", "it has no `nodes` or `disk`"),
    ];
    for (text, path, cause) in cases {
        for flags in [String::new(), format!("--values-path {path}")] {
            let UnusableValues { reason, help, .. } = init(&[text], &flags).unwrap_err();
            assert!(
                reason.text().contains(cause) && !help.text().contains("`--values-path"),
                "{text}: {reason:?}; {help:?}"
            );
        }
    }
    let file = ValuesFile { name: "a".to_owned(), text: "ETCD_NAME=a\n".to_owned() };
    let error = from_values(CHARTS[3], &[file], &ValuesChoice::default(), names()).unwrap_err();
    assert!(error.reason.text().contains("the environment of an etcd member"));
}

#[test]
fn chart_conversion_says_which_chart_version_its_assumed_defaults_come_from() {
    let converted = made(&["{replicaCount: 3, image: {name: 'etcd:3.5.16'}}"], "");
    assert!(
        converted.notes.texts().concat().contains("version is unknown (ignored: image.name"),
        "{:?}",
        converted.notes
    );
    let text = converted.text;
    assert!(text.contains("networkPolicy.enabled: assumed, as the default of chart 12.0"), "{text}");
    assert!(!text.contains("it was") && !text.contains("resourcesPreset"), "{text}");
}

#[test]
fn chart_conversion_with_a_memory_limit_keeps_the_default_etcd_quota() {
    let text = made(&["{replicaCount: 3, resources: {limits: {memory: 1Gi}}}"], "").text;
    assert!(text.contains("quota = \"2Gi\""), "{text}");
}

#[test]
fn user_is_told_to_create_the_service_account_only_if_the_chart_created_it() {
    for is_created in [true, false] {
        let text =
            made(&[&format!("{{replicaCount: 3, serviceAccount: {{create: {is_created}, name: kv}}}}")], "")
                .text;
        assert!(text.contains("service_account = \"kv\""), "{text}");
        assert_eq!(text.contains("create this ServiceAccount yourself"), is_created, "{text}");
    }
}

#[test]
fn stray_key_is_listed_by_its_full_name() {
    for (stray, name) in [
        ("tls: {enabled: false}", "tls.enabled"),
        ("tls: {peer: {enabled: true}}", "tls.peer.enabled"),
        ("storage: {size: 2Gi}", "storage.size"),
    ] {
        let values = format!(
            "replicaCount: 5\npersistence: {{size: 30Gi}}\nauth: {{rbac: {{create: false}}}}\n{stray}"
        );
        same_stack(&[&values], "ETCD");
        let text = made(&[&values], "").text;
        assert!(text.contains(&format!("#   {name}: the chart has no such value")), "{text}");
    }
}

#[test]
fn disabled_storage_table_of_another_chart_is_only_listed() {
    let values = "{replicaCount: 5, auth: {rbac: {create: false}}, storage: {enabled: false}}";
    let text = made(&[values], "").text;
    assert!(text.contains("#   storage.enabled: the chart has no such value"), "{text}");
}

#[test]
fn unused_storage_table_is_refused_even_without_a_member_count() {
    let table = "{storage: {requestedSize: 40Gi, className: fast}, resources: {requests: {cpu: 1}}}";
    for (values, path) in [(table.to_owned(), "."), (format!("etcd: {table}"), "etcd")] {
        for flags in [String::new(), format!("--values-path {path}")] {
            let flags = format!("--chart incubator/etcd {flags}");
            let UnusableValues { reason, help, .. } = init(&[&values], &flags).expect_err(&flags);
            assert!(
                reason.text().starts_with("`storage` configures the volumes"),
                "{values} {flags}: {reason:?}"
            );
            assert!(help.text().starts_with("to generate a stack file from the running cluster"), "{help:?}");
        }
    }
}

#[test]
fn no_chart_is_suggested_or_accepted_if_it_would_lose_the_volume_settings() {
    let values = "etcd: {replicas: 3, storage: {requestedSize: 40Gi, className: fast}}";
    for chart in ["bitnami/etcd", "incubator/etcd", "kubernetes-etcd-cluster"] {
        let UnusableValues { help, .. } = init(&[values], &format!("--chart {chart}")).expect_err(chart);
        assert!(
            help.text().starts_with("to generate a stack file from the running cluster"),
            "{chart}: {help:?}"
        );
    }
}

#[test]
fn automatic_tls_overrides_an_existing_secret() {
    for (side, create) in [("peer", false), ("client", false), ("client", true)] {
        let values = |secret: &str| {
            let tls = format!("{{secureTransport: true, useAutoTLS: true, existingSecret: '{secret}'}}");
            format!("{{replicaCount: 3, auth: {{rbac: {{create: {create}}}, {side}: {tls}}}}}")
        };
        same_stack(&[&values("old-certs")], &values(""));
        let text = made(&[&values("old-certs")], "").text;
        assert!(
            text.contains(&format!("auth.{side}.existingSecret: `auth.{side}.useAutoTLS` overrides")),
            "{text}"
        );
    }
}

#[test]
fn defaults_of_a_wrapped_chart_are_reported_as_ignored_until_they_are_nested() {
    let defaults = "etcd: {replicaCount: 3, auth: {rbac: {create: false}}}";
    let values = "gateway: {etcd: {persistence: {storageClass: fast}}}";
    let advice = "nest its contents under `gateway`";
    assert!(init(&[defaults, values], "").unwrap_err().help.text().contains(advice));
    let notes = made(&[defaults, values], "--values-path gateway.etcd").notes.texts().concat();
    for text in ["found under `gateway.etcd` in b.", "no values under `gateway.etcd` in a.", advice] {
        assert!(notes.contains(text), "{notes}");
    }
    same_stack(
        &[&format!("gateway: {{{defaults}}}"), values],
        "{replicaCount: 3, auth: {rbac: {create: false}}, persistence: {storageClass: fast}}",
    );
}

#[test]
fn stated_chart_version_is_pointed_out_unless_its_defaults_are_used() {
    let mentions = |text: String| made(&[&text], "").notes.texts().concat().contains("The chart version is");
    assert!(mentions(flux("a", "etcd, version: 8.5.0", "values: ETCD")));
    assert!(mentions(argo_cd("etcd, targetRevision: 8.5.0", "{valuesObject: ETCD}")));
    assert!(mentions(object("HelmChart", "a", "spec: {chart: etcd, version: 8.5.0, values: ETCD}")));
    assert!(!mentions(flux("a", "etcd, version: 12.0.18", "values: ETCD")));
    assert!(!mentions(flux("a", "apisix, version: 2.14.0", "values: {etcd: ETCD}")));
}

#[test]
fn value_that_the_stated_chart_version_ignores_is_pointed_out() {
    let text = |version: &str, values: &str| {
        made(&[&flux("a", &format!("etcd, version: '{version}'"), &format!("values: {values}"))], "").text
    };
    for (version, is_ignored) in [("5.6.2", false), (">=5.0.0", false), ("6.7.0", true), ("12.x", true)] {
        let text = text(version, "{statefulset: {replicaCount: 3}}");
        assert_eq!(text.contains("does not read `statefulset.replicaCount`"), is_ignored, "{text}");
    }
    for (version, has_auth, is_unsure) in
        [("6.7.0", false, false), ("^6.7", false, true), ("12.0.18", true, false)]
    {
        let text = text(version, "{auth: {rbac: {enabled: false}}}");
        assert_eq!(
            (text.contains("\n[auth]"), text.contains("Check this if")),
            (has_auth, is_unsure),
            "{text}"
        );
    }
}

#[test]
fn storage_class_under_a_key_that_the_chart_ignores_is_pointed_out() {
    let text = made(&["etcd: {replicaCount: 3, persistence: {storageClassName: fast}}"], "").text;
    assert!(
        text.contains("does not read this key; to choose the StorageClass, set `storage.class`"),
        "{text}"
    );
}

#[test]
fn values_that_are_named_after_an_unsupported_chart_are_rejected() {
    let values = "{tolerations: [{key: dedicated, operator: Exists}], datastore: {enabled: true}}";
    for (text, flags) in [
        (format!("kamaji-etcd: {values}"), ""),
        (format!("kamaji-etcd: {values}"), "--values-path kamaji-etcd"),
        (flux("a", "kamaji-etcd", &format!("values: {values}")), ""),
        (flux("a", "cloudpirates/etcd", "values: {replicaCount: 3}"), ""),
    ] {
        let UnusableValues { reason, help, .. } = init(&[&text], flags).expect_err(&text);
        assert!(
            reason.text().contains("a different etcd chart") && help.text().contains("running cluster"),
            "{text}: {reason:?}"
        );
    }
}

/// Converts the values of a Service of type `LoadBalancer`, and returns the settings and the list of omissions.
fn load_balancer(mut service: Value) -> (String, String) {
    service["type"] = json!("LoadBalancer");
    let text = made(&[&json!({ "service": service }).to_string()], "").text;
    let (settings, omissions) = text.split_once("# Not carried over:").expect("omissions");
    (settings.to_owned(), omissions.to_owned())
}

#[test]
fn only_the_annotation_that_cannot_be_copied_is_left_out() {
    for (name, value) in [
        ("a8r.io/repository", "ssh://git:hunter2@git.example.invalid/infra"),
        ("ad.datadoghq.com/etcd.instances", r#"[{"password":"hunter2"}]"#),
        ("example.com/api-key", "hunter2"),
        ("example.com/basic-auth", "bob:hunter2"),
        ("example.com/hook", "https://chat.example.invalid/T0/hunter2abcdefghijklmnopqrstu"),
        ("example.com/owner", "{{ .Release.Name }}"),
        ("not a name", "hunter2"),
    ] {
        let annotations = json!({ "networking.gke.io/load-balancer-type": "Internal", name: value });
        let (settings, omissions) = load_balancer(json!({ "annotations": annotations }));
        assert!(settings.contains("\"LoadBalancer\"") && settings.contains("\"Internal\""), "{settings}");
        assert!(omissions.contains(&format!("service.annotations.{name}: ")), "{omissions}");
        assert!(!(settings + &omissions).contains("hunter2"), "{name}");
    }
}

#[test]
fn load_balancer_is_left_out_with_any_setting_that_may_keep_it_private() {
    for service in [
        json!({ "annotations": { "networking.gke.io/load-balancer-type": "{{ .Values.scheme }}", "a": "b" } }),
        json!({ "annotations": "networking.gke.io/load-balancer-type: Internal" }),
        json!({ "annotations": { "loadbalancer.example.com/api-token": "hunter2" } }),
        json!({ "annotations": { "example.com/network-security-groups": "ocid1.aaaaaaaa4x7dq2mzkr5vbn3hwt6y" } }),
        json!({ "loadBalancerSourceRanges": ["${OFFICE}"] }),
    ] {
        let (settings, omissions) = load_balancer(service);
        assert!(
            !settings.contains("LoadBalancer") && omissions.contains("could be public"),
            "{settings}{omissions}"
        );
    }
}

#[test]
fn unused_password_is_not_said_to_be_replaced_by_a_certificate() {
    for switch in ["create", "enabled"] {
        let values =
            format!("auth: {{rbac: {{{switch}: false, rootPassword: hunter2}}, token: {{ttl: 1h}}}}");
        let text = made(&[&values], "").text;
        for path in ["auth.rbac.rootPassword", "auth.token.ttl"] {
            let note = format!("{path}: has no effect, because `auth.rbac.{switch}` is false");
            assert!(text.contains(&note) && !text.contains("hunter2"), "{text}");
        }
    }
    let text = made(&["auth: {rbac: {rootPassword: hunter2}}"], "").text;
    assert!(text.contains("rootPassword: clients authenticate with a certificate"), "{text}");
}

#[test]
fn parent_values_without_etcd_lead_to_the_defaults_of_the_parent() {
    let values = "{apisix: {ssl: {enabled: true}}, metrics: {serviceMonitor: {enabled: true}}}";
    for flags in ["", "--values-path etcd", "--values-path .", "--values-path apisix"] {
        let UnusableValues { help, .. } = init(&[values], flags).expect_err(flags);
        assert!(
            help.text().contains("`helm show values`, and pass that file as the first --from"),
            "{flags}: {help:?}"
        );
    }
    same_stack(&["{apisix: {ssl: {enabled: false}}, etcd: ETCD}", values], "ETCD");
}

#[test]
fn default_quota_that_does_not_fit_the_volume_is_reported_with_the_real_quota() {
    let convert = |size: &str| {
        made(&[&format!("{{persistence: {{size: {size}}}, resources: {{limits: {{memory: 1Gi}}}}}}")], "")
            .text
    };
    let text = convert("2Gi");
    let note = "#   the chart's default (a quota of 2Gi): with a volume of 2Gi, this stack's quota is 921Mi; raise \
                `storage.size` to 5Gi to keep at least 2Gi\n";
    assert!(text.contains(note) && !text.contains("quota ="), "{text}");
    assert_eq!(parse_and_check("a", &text).expect("valid").stack.etcd.quota, 921 << 20);
    assert!(convert("5Gi").contains("quota = \"2Gi\""));
}

#[test]
fn wrapper_that_is_named_after_etcd_is_not_mistaken_for_etcd() {
    for etcd in [ETCD, "{persistence: {size: 20Gi}}"] {
        let values = format!("orders-etcd-base: {{nameOverride: orders, etcd: {etcd}}}");
        same_stack(&[&values], etcd);
        let notes = made(&[&values], "--values-path orders-etcd-base").notes.texts().concat();
        assert!(notes.contains("use `--values-path orders-etcd-base.etcd`"), "{notes}");
    }
    let both = "orders-etcd: {replicaCount: 3, etcd: ETCD}";
    assert!(init(&[both], "").expect_err(both).reason.text().contains("could be under"));
}
