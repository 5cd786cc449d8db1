//! Tests of the objects that are built from a stack file.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::*;
use crate::{stack::parse_and_check, value::field::OURS};

fn stack(rest: &str) -> Stack {
    let text = format!("[stack]\nname = \"orders\"\nnamespace = \"etcd-orders\"\n{rest}");
    parse_and_check("orders.toml", &text).expect("a good file").stack
}

#[test]
fn no_empty_limits_are_sent() {
    let set = desired(&stack("[resources]\nlimits = { memory = \"none\" }\n")).stateful_set;
    let resources = &set.body["spec"]["template"]["spec"]["containers"][0]["resources"];
    assert!(resources.get("requests").is_some() && resources.get("limits").is_none(), "{resources}");
}

#[test]
fn scaling_renewing_and_labelling_change_nothing_that_would_restart_a_member() {
    let template = |rest: &str| desired(&stack(rest)).stateful_set.body["spec"]["template"].clone();
    let baseline = template("[cluster]\nmembers = 1\n");
    for other in [
        "[cluster]\nmembers = 7\n",
        "[cluster]\nmembers = 1\ntoken = \"another\"\n",
        "labels = { team = \"db\" }\nannotations = { note = \"x\" }\n[cluster]\nmembers = 1\n",
        "[cluster]\nmembers = 1\ndomain = \"example.internal\"\n[tls.validity]\nleaf_days = 30\nrenew_before_days = 10\n",
    ] {
        assert_eq!(template(other), baseline, "{other}");
    }
}

#[test]
fn on_scale_down_does_not_affect_any_object() {
    let bodies = |policy: &str| {
        let desired = desired(&stack(&format!("[storage]\non_scale_down = \"{policy}\"\n")));
        desired.objects().into_iter().cloned().collect::<Vec<_>>()
    };
    assert_eq!(bodies("delete"), bodies("retain"));
}

#[test]
fn every_ordinal_has_its_own_name_in_the_peer_certificate() {
    let desired = desired(&stack("[cluster]\ndomain = \"example.internal\"\n"));
    let peer = desired.secret(&desired.names.peer_secret());
    let names = &peer.expect("a peer certificate").request.dns_names;
    for ordinal in 0..9 {
        assert!(names.contains(&format!("orders-{ordinal}.orders-peer.etcd-orders.svc")));
        assert!(names.contains(&format!("orders-{ordinal}.orders-peer.etcd-orders.svc.example.internal")));
    }
}

#[test]
fn network_policy_allows_all_sources_unless_the_file_lists_them() {
    let ingress = |rest: &str| {
        let text = format!("[network]\npolicy = true\n{rest}");
        desired(&stack(&text)).network_policy.expect("a policy").body["spec"]["ingress"].take()
    };
    let port = |port: u16| json!([{ "protocol": "TCP", "port": port }]);
    let everyone = ingress("");
    assert_eq!(everyone[0]["from"][0]["podSelector"]["matchLabels"]["etcdctl-stack/stack"], "orders");
    assert_eq!(
        (&everyone[1], &everyone[2]),
        (&json!({ "ports": port(2379) }), &json!({ "ports": port(2381) }))
    );
    let limited = ingress("allow_clients = [{ podSelector = {} }]\nallow_metrics = []\n");
    assert_eq!(limited[1], json!({ "ports": port(2379), "from": [{ "podSelector": {} }] }));
    assert_eq!(limited.as_array().map(Vec::len), Some(2));
}

#[test]
fn bootstrap_list_round_trips_through_its_config_map() {
    let stack = stack("");
    let names = Names::of(&stack);
    for open in [
        Window::Sealed,
        Window::Bootstrapping,
        Window::Joining { ordinal: 1, members: vec![0, 1] },
        Window::Joining { ordinal: 1, members: vec![0, 1, 2] },
        Window::Joining { ordinal: 6, members: vec![0, 1, 2, 3, 4, 5, 6] },
    ] {
        assert_eq!(Window::read(&names, &window(&stack, &names, &open)), Some(open));
    }
}

#[test]
fn bootstrap_list_for_a_join_names_only_the_joining_member() {
    let stack = stack("");
    let names = Names::of(&stack);
    let open = window(&stack, &names, &Window::Joining { ordinal: 2, members: vec![0, 1, 2] });
    assert_eq!(
        open.body["data"]["initial-cluster"],
        "sealed.0=https://orders-0.orders-peer.etcd-orders.svc:2380,\
         sealed.1=https://orders-1.orders-peer.etcd-orders.svc:2380,\
         orders-2=https://orders-2.orders-peer.etcd-orders.svc:2380"
    );
    assert_eq!(open.body["data"]["initial-cluster-state"], "existing");
}

#[test]
fn bootstrap_list_admits_one_member_even_if_the_stack_name_resembles_a_placeholder() {
    for name in ["sealed", "d", "led", "e-0"] {
        let stack = Stack { name: name.to_owned(), ..stack("") };
        let names = Names::of(&stack);
        let open = Window::Joining { ordinal: 1, members: vec![0, 1, 2] };
        let object = window(&stack, &names, &open);
        let list = object.body["data"]["initial-cluster"].as_str().expect("a list");
        let named = |ordinal: usize| {
            list.split(',').any(|entry| entry.starts_with(&format!("{}=", names.member(ordinal))))
        };
        assert_eq!([named(0), named(1), named(2)], [false, true, false], "{list}");
        assert_eq!(Window::read(&names, &object), Some(open), "{name}");
    }
}

#[test]
fn bootstrap_list_written_by_another_tool_is_not_recognised() {
    let stack = stack("");
    let names = Names::of(&stack);
    let mut foreign = window(&stack, &names, &Window::Sealed);
    foreign.body["data"]["initial-cluster"] = "orders-0=https://orders-0.orders-peer.etcd-orders.svc:2380,\
         orders-1=https://orders-1.orders-peer.etcd-orders.svc:2380"
        .into();
    assert_eq!(Window::read(&names, &foreign), None);
}

#[test]
fn no_object_contains_a_secret_value() {
    for object in desired(&stack("[[tls.users]]\nname = \"app\"\n")).objects() {
        assert!(
            object.body.get("data").is_none() || object.key.kind == crate::value::object::Kind::ConfigMap
        );
        assert!(object.body.get("stringData").is_none());
    }
}

#[test]
fn all_objects_pods_and_pvcs_are_protected_from_argo_cd_pruning() {
    let stack = stack(
        "annotations = { \"argocd.argoproj.io/sync-options\" = \"Validate=false\" }\n\
         [service]\nannotations = { a = \"b\" }\n[network]\npolicy = true\n[monitoring]\nrules = true\n\
         [maintenance]\ndefragment = \"0 4 * * 0\"\n[[tls.users]]\nname = \"app\"\n",
    );
    let desired = desired(&stack);
    let names = &desired.names;
    let others = [
        desired.pod_of(4),
        desired.pvc_of(4).unwrap(),
        restore_pod(&stack, names, 0),
        drill_pod(&stack, names, "1"),
    ];
    for object in desired.objects().into_iter().chain(&others) {
        let sync = object.annotation("argocd.argoproj.io/sync-options").unwrap_or_default();
        assert!(sync.ends_with("Prune=false,Delete=false"), "{}: {sync}", object.key);
        assert_eq!(object.annotation("argocd.argoproj.io/compare-options"), Some("IgnoreExtraneous"));
    }
}

#[test]
fn memory_limit_and_gomemlimit_are_derived_from_the_quota() {
    for (rest, limit, go) in [
        ("", json!("16Gi"), json!("4608MiB")),
        ("[storage]\nsize = \"1Gi\"\n", json!("2Gi"), json!("1843MiB")),
        ("[storage]\nsize = \"100Gi\"\n", json!("34Gi"), json!("9216MiB")),
        ("[storage]\nkind = \"memory\"\n", json!("3Gi"), json!("1843MiB")),
        ("[resources]\nlimits = { memory = \"1000Mi\" }\n", json!("1000Mi"), json!("900MiB")),
        ("[resources]\nlimits = { memory = \"none\" }\n", Value::Null, Value::Null),
        ("[etcd.extra_env]\nGOMEMLIMIT = \"off\"\n", json!("16Gi"), json!("off")),
    ] {
        let set = desired(&stack(rest)).stateful_set;
        let etcd = set.etcd().unwrap();
        let go_limits =
            etcd["env"].as_array().unwrap().iter().filter(|variable| variable["name"] == "GOMEMLIMIT");
        let go_limits: Vec<&Value> = go_limits.map(|variable| &variable["value"]).collect();
        assert_eq!(etcd["resources"]["limits"]["memory"], limit, "{rest}");
        assert_eq!(go_limits, [&go][..usize::from(!go.is_null())], "{rest}");
    }
}

#[test]
fn drill_pod_sets_gomemlimit() {
    let stack = stack("[resources]\nlimits = { memory = \"2000Mi\" }\n");
    let pod = drill_pod(&stack, &Names::of(&stack), "run");
    assert_eq!(
        pod.body["spec"]["containers"][0]["env"],
        json!([{ "name": "GOMEMLIMIT", "value": "1672MiB" }])
    );
}

#[test]
fn wal_options_are_derived_from_the_quota_and_request_size() {
    for (rest, options) in [
        ("", "snapshot-count=1228"),
        ("[storage]\nsize = \"1Gi\"\n", "snapshot-count=153 max-wals=3"),
        ("[storage]\nsize = \"176Mi\"\n", "snapshot-count=40 max-wals=1"),
        ("[etcd]\nmax_request = \"10Mi\"\n", "snapshot-count=184"),
        ("[etcd]\nmax_request = \"64Ki\"\n", "snapshot-count=10000"),
        ("[etcd]\nquota = \"460Mi\"\nsnapshot_count = 7\n", "snapshot-count=7"),
        ("[etcd]\nquota = \"460Mi\"\nextra_env.ETCD_MAX_WALS = \"9\"\n", "snapshot-count=153"),
    ] {
        let desired = desired(&stack(rest));
        let arguments = desired.etcd_arguments().filter_map(|argument| argument.as_str()?.strip_prefix("--"));
        let wal_options = arguments
            .filter(|argument| argument.starts_with("snapshot-count") || argument.starts_with("max-wals"));
        assert_eq!(wal_options.collect::<Vec<_>>().join(" "), options, "{rest}");
    }
}

#[test]
fn node_storage_sets_an_ephemeral_storage_request_but_no_limit() {
    for (resources, request) in [
        ("", json!("8Gi")),
        ("requests.ephemeral-storage = \"2Gi\"", json!("2Gi")),
        ("requests.ephemeral-storage = \"none\"", Value::Null),
    ] {
        let pod = desired(&stack(&format!("[storage]\nkind = \"node\"\n[resources]\n{resources}"))).pod.body;
        let resources = &pod["spec"]["containers"][0]["resources"];
        assert_eq!(pod["spec"]["volumes"][2], json!({ "name": "data", "emptyDir": {} }));
        assert_eq!([&resources["requests"][DISK], &resources["limits"][DISK]], [&request, &Value::Null]);
    }
}

#[test]
fn the_name_of_the_field_manager_never_changes() {
    assert_eq!([FIELD_MANAGER, OURS], ["etcdctl-stack"; 2]);
}

/// Collects the path of every leaf field. List items are identified by name.
fn collect_fields(path: &str, value: &Value, found: &mut BTreeSet<String>) {
    let name = |item: &Value| {
        let name = item.pointer("/metadata/name").or_else(|| item.get("name"))?;
        Some(format!("{path}[{}]", name.as_str()?))
    };
    match value {
        Value::Object(all) => {
            all.iter().for_each(|(key, value)| collect_fields(&format!("{path}.{key}"), value, found))
        }
        Value::Array(items) if items.iter().all(|item| name(item).is_some()) => {
            items.iter().for_each(|item| collect_fields(&name(item).expect("it has one"), item, found));
        }
        _ => drop(found.insert(path.to_owned())),
    }
}

/// When an apply stops setting a field, the field either reverts to its default or stays without an owner. Only
/// remove a line from `fields.txt` if you also add code that migrates existing objects.
/// <https://kubernetes.io/docs/reference/using-api/server-side-apply/#apply-and-update>
#[test]
fn desired_objects_keep_every_field_that_was_ever_applied() {
    let all = |rest: &str| {
        let mut found = BTreeSet::new();
        for object in desired(&stack(rest)).objects() {
            let body = object.body.as_object().expect("fields");
            let named = ["apiVersion", "kind", "metadata"];
            for (name, value) in body.iter().filter(|(name, _)| !named.contains(&name.as_str())) {
                collect_fields(&format!("{}/{} {name}", object.key.kind, object.key.name), value, &mut found);
            }
        }
        found
    };
    let known: BTreeSet<String> = include_str!("fields.txt").lines().map(str::to_owned).collect();
    assert_eq!(all(""), known, "src/desired/fields.txt has other fields");
    for rest in [
        "[cluster]\nmembers = 1\n",
        "[service]\ntype = \"NodePort\"\n",
        "[pod]\nservice_account = \"etcd\"\n[probes]\nliveness = true\n",
        "[etcd.extra_args]\nmax-txn-ops = \"1024\"\n[etcd.extra_env]\nGODEBUG = \"x\"\n",
    ] {
        let left_out: Vec<String> = known.difference(&all(rest)).cloned().collect();
        assert_eq!(left_out, Vec::<String>::new(), "{rest}");
    }
}

#[test]
fn hibernation_removes_the_quorum_alert() {
    let pages = |setting: &str| {
        let wanted = desired(&stack(&format!("[cluster]\n{setting}\n[monitoring]\nrules = true\n")));
        wanted.objects().iter().any(|object| object.body.to_string().contains("EtcdNoQuorum"))
    };
    assert!(pages("hibernate = false") && !pages("hibernate = true"));
}

#[test]
fn cron_jobs_run_on_the_nodes_that_members_may_use() {
    let stack = stack(
        "[maintenance]\ndefragment = \"0 4 * * 0\"\n\
         [[placement.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms]]\n\
         matchExpressions = [{ key = \"kubernetes.io/arch\", operator = \"In\", values = [\"arm64\"] }]\n",
    );
    assert!(jobs::cron_jobs(&stack, &desired(&stack).names)[0].body.to_string().contains("arm64"));
}
