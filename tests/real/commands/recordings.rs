//! Checks that recordings of an idle cluster are identical, that planning against a recording gives the
//! same result as planning against the cluster, and that a recording does not quote a failed hook.

use std::{
    fs,
    process::Command,
    time::{Duration, Instant},
};

use serde_json::{Value, json};

use crate::harness::{
    changing::steady,
    kubernetes::{Place, run, says, wait_until},
};

/// A stack file with further lines. The leader must stay, because the order of steps depends on it.
fn file(count: usize, rest: &str) -> String {
    format!("{}{rest}", steady(count))
}

/// Where nothing tells of a cluster.
fn offline(place: &Place, command: &str, rest: &[&str]) -> Command {
    let mut program = place.command(command, rest);
    program.env_clear().env("HOME", "/nonexistent").env("KUBECONFIG", "/nonexistent/config");
    program
}

/// What a plan against a recording has in common with one from the cluster:
/// what the stack changes, each step with its actions, and each reason.
fn essence(plan: &Value) -> Value {
    let all = |list: &Value, part: &dyn Fn(&Value) -> Value| {
        list.as_array().into_iter().flatten().map(part).collect::<Value>()
    };
    let field = |field: &Value| json!([field["path"], field["before"], field["after"]]);
    let change = |change: &Value| {
        let fields = change["change"]["fields"].as_array().cloned().unwrap_or_default();
        let ours: Vec<Value> = fields.into_iter().filter(|field| field["source"] == "stack").collect();
        json!([change["address"], change["change"]["actions"], all(&json!(ours), &field), change["notes"]])
    };
    json!({
        "changes": all(&plan["resource_changes"], &change),
        "steps": all(&plan["steps"], &|step| json!([step["title"], step["actions"]])),
        "reasons": all(&plan["diagnostics"], &|one| json!([one["code"], one["summary"]])),
        "foreign": plan["foreign_fields"],
        "members": plan["summary"]["members"],
        "needs": plan["summary"]["needs"],
    })
}

/// Plans from the cluster and from a fresh recording of it, and compares. Gives
/// the plan from the recording.
#[track_caller]
fn agree(place: &Place, what: &str, flags: &[&str]) -> Value {
    let state = place.file.with_file_name("now.json");
    let state = state.to_string_lossy();
    place.tool("record", &["--out", &state]).expect(0);
    let online = place.tool("plan", &[&["--json"], flags].concat());
    let recorded = run(&mut offline(place, "plan", &[&["--json", "--against", &state], flags].concat()));
    assert_eq!(recorded.code, online.code, "{what}: {}", recorded.stderr);
    let (online, recorded) = (online.json(), recorded.json());
    assert_eq!(essence(&recorded), essence(&online), "{what}");
    assert_eq!((&recorded["digest"], &recorded["summary"]["verified"]), (&Value::Null, &json!(0)), "{what}");
    recorded
}

fn steps(plan: &Value) -> usize {
    plan["steps"].as_array().map_or(0, Vec::len)
}

fn codes(plan: &Value) -> Vec<&str> {
    plan["diagnostics"].as_array().into_iter().flatten().filter_map(|one| one["code"].as_str()).collect()
}

/// Only plans, so the cluster stays idle.
fn plans_agree_on_what_the_user_asks_for(place: &Place) {
    assert_eq!(steps(&agree(place, "nothing to do", &[])), 0);

    // What the file asks for.
    let files = [
        ("an image", file(3, "[image]\nrepository = \"localhost/etcd\"\n")),
        ("more members", steady(5)),
        ("fewer members", steady(1)),
        (
            "labels",
            file(3, "").replace("[cluster]", "labels = { team = \"db\", \"a.b/c\" = \"d\" }\n[cluster]"),
        ),
        ("a larger volume", file(3, "[storage]\nsize = \"9Gi\"\n")),
        (
            "a certificate that ends too soon",
            file(3, "[tls.validity]\nca_days = 9000\nleaf_days = 5000\nrenew_before_days = 4000\n"),
        ),
        ("arguments", file(3, "quota = \"1Gi\"\n")),
        (
            "resources",
            steady(3).replace("requests.cpu = \"50m\"", "requests = { cpu = \"60m\", memory = \"300Mi\" }"),
        ),
        (
            "a load balancer",
            file(3, "[service]\ntype = \"LoadBalancer\"\nsource_ranges = [\"10.0.0.0/8\"]\n"),
        ),
        (
            "a volume and a variable",
            file(
                3,
                "[etcd.extra_env]\nGODEBUG = \"x\"\n[[pod.extra_volumes]]\nname = \"more\"\nconfigMap = { name = \"more\", optional = true }\n[[pod.extra_volume_mounts]]\nname = \"more\"\nmountPath = \"/more\"\n",
            ),
        ),
        ("a user", file(3, "[[tls.users]]\nname = \"app\"\n")),
        ("no budget", file(3, "[disruption]\nbudget = \"off\"\n")),
        ("another minor version", file(3, "").replace("[cluster]", "[cluster]\nversion = \"3.7.5\"")),
    ];
    for (what, text) in &files {
        place.write(text);
        let plan = agree(place, what, &[]);
        assert!(steps(&plan) > 0 || !codes(&plan).is_empty(), "{what}: {}", plan["diagnostics"]);
    }

    // What is asked for beside it.
    place.write(&steady(3));
    for flags in [&["--restart"][..], &["--replace", "offline-1"], &["--destroy"], &["--release"]] {
        assert!(steps(&agree(place, &flags.join(" "), flags)) > 0, "{flags:?}");
    }
}

/// Leaves the StatefulSet scaled down to two pods.
fn plans_agree_on_what_others_have_done(place: &Place) {
    let name = place.name.clone();
    let label = "app.kubernetes.io/component=queue";
    place.kubectl(&["label", "service", &name, label, "--overwrite"]).expect(0);
    assert_eq!(codes(&agree(place, "a field of others", &[])), ["plan::conflict"]);
    let take = format!("Service/{name}:metadata.labels.app.kubernetes.io/component@kubectl-label");
    assert!(steps(&agree(place, "a field that is taken", &["--take", &take])) > 0);
    place.apply(&["--take", &take]);
    let variable = json!({ "name": "ETCD_FORCE_NEW_CLUSTER", "value": "true" });
    let patch = json!([{ "op": "add", "path": "/spec/template/spec/containers/0/env/-", "value": variable }]);
    place.kubectl(&["patch", "statefulset", &name, "--type=json", "-p", &patch.to_string()]).expect(0);
    assert_eq!(codes(&agree(place, "a dangerous field", &[])), ["plan::dangerous_field"]);
    place.kubectl(&["delete", "statefulset", &name, "--cascade=orphan"]).expect(0);
    assert!(steps(&agree(place, "no StatefulSet", &[])) > 0);
    place.apply(&[]);

    place.kubectl(&["delete", "service", &name]).expect(0);
    place.kubectl(&["create", "service", "clusterip", &name, "--tcp=2379:2379"]).expect(0);
    assert!(!codes(&agree(place, "a Service of others", &[])).is_empty());
    let adopt = format!("Service/{name}");
    assert!(steps(&agree(place, "a Service that is adopted", &["--adopt", &adopt])) > 0);
    place.apply(&["--adopt", &adopt]);

    // What was asked for, and no longer is.
    place.write(
        &file(3, "[service]\nannotations = { a = \"b\" }\n")
            .replace("[cluster]", "labels = { team = \"db\" }\n[cluster]"),
    );
    place.apply(&[]);
    place.write(&steady(3));
    let plan = agree(place, "labels that go", &[]);
    assert!(plan.to_string().contains("metadata.labels.team"), "{plan:#}");
    place.kubectl(&["scale", "statefulset", &name, "--replicas=2"]).expect(0);
    wait_until("its pod is gone", 120, || place.pods().len() == 2);
    place.leader();
    agree(place, "scaled by hand", &[]);
}

fn apply_updates_the_recording(place: &Place) {
    let state = place.file.with_file_name("state/offline.json");
    let has_label = || fs::read_to_string(&state).expect("a recording").contains("\"team\": \"db\"");
    assert!(!has_label());
    place.write(&steady(3).replace("[cluster]", "labels = { team = \"db\" }\n[cluster]"));
    place.apply(&[]);
    assert!(has_label());
    let status = run(&mut offline(place, "status", &["--against", "state"])).expect(0);
    says(&status, &["state/offline.json", "quorum 2"]);

    // An apply succeeds even if it cannot write the recording.
    fs::remove_file(&state).expect("a file");
    fs::create_dir(&state).expect("a folder");
    place.write(&steady(3));
    says(&place.apply(&[]), &["warning:", "state/offline.json"]);
    fs::remove_dir(&state).expect("an empty folder");
}

/// Brings the third pod back with a hook that fails.
fn recording_keeps_only_the_reason_of_a_failed_hook(place: &Place) {
    let hook = json!({ "postStart": { "exec": { "command": ["sh", "-c", "PASSWORD=hunter2; exit 1"] } } });
    let template = json!({ "spec": { "containers": [{ "name": "etcd", "lifecycle": hook }] } });
    let patch = json!({ "spec": { "replicas": 3, "template": template } });
    place.kubectl(&["patch", "statefulset", &place.name, "-p", &patch.to_string()]).expect(0);
    // The pod only has this state for some seconds after each restart.
    wait_until("a recording has the failed hook", 180, || {
        let recording = place.tool("record", &["--out", "-"]).expect(0).stdout;
        assert!(!recording.contains("hunter2"), "{recording}");
        recording.contains("PostStartHookError")
    });
    for command in ["status", "plan"] {
        let shown = place.tool(command, &[]);
        assert!(!shown.stdout.contains("hunter2") && !shown.stderr.contains("hunter2"), "{shown:?}");
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_recordings_are_stable_and_give_the_same_plans_as_the_live_cluster() {
    let place = Place::applied("offline", &steady(3));
    place.tool("record", &[]).expect(0);
    let recorded_at = Instant::now();
    let first = fs::read_to_string(place.file.with_file_name("state/offline.json")).expect("a recording");
    println!("a recording of three members has {} bytes", first.len());
    assert!(first.len() < 60_000, "{}", first.len());
    assert!(!first.contains("-----BEGIN") && !first.contains("\"tls.key\":"), "{first}");

    plans_agree_on_what_the_user_asks_for(&place);
    std::thread::sleep(Duration::from_secs(60).saturating_sub(recorded_at.elapsed()));
    assert_eq!(place.tool("record", &["--out", "-"]).expect(0).stdout, first);

    apply_updates_the_recording(&place);
    plans_agree_on_what_others_have_done(&place);
    recording_keeps_only_the_reason_of_a_failed_hook(&place);
}
