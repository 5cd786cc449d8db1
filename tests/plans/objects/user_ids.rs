//! The user and group IDs that the members and the tool's own pods run with.

use etcdctl_stack::{desired::restore_pod, world::observed::DryRun};
use serde_json::{Value, json};

use crate::harness::{
    warnings::WarningTexts,
    worlds::{World, codes, stack},
};

const ROOT: &str = "[pod]\nrun_as_user = 0\n";

#[test]
fn pods_that_run_as_root_get_only_the_dac_override_capability() {
    let desired = stack(ROOT);
    for pod in [desired.pod.clone(), restore_pod(&desired.stack, &desired.names, 0)] {
        let spec = &pod.body["spec"];
        let who = ["runAsNonRoot", "runAsUser", "fsGroup"].map(|field| &spec["securityContext"][field]);
        assert_eq!(json!(who), json!([false, 0, 0]));
        let capabilities = &spec["containers"][0]["securityContext"]["capabilities"];
        assert_eq!(*capabilities, json!({ "drop": ["ALL"], "add": ["DAC_OVERRIDE"] }));
    }
}

#[test]
fn plan_warns_when_members_stop_running_as_root() {
    let warns = |before: &str, after: &str| {
        let mut world = World::applied(before);
        world.desired = stack(after);
        world.plan().warning_texts().concat().contains("members will no longer run as root")
    };
    assert_eq!([warns(ROOT, ""), warns("", ROOT), warns(ROOT, ROOT)], [true, false, false]);
}

const PLATFORM: &str = "[pod]\nplatform_ids = true\n";

#[test]
fn pods_have_no_user_or_group_id_when_the_platform_assigns_ids() {
    let desired = stack(&format!("{PLATFORM}[maintenance]\ndefragment = \"0 3 * * *\"\n"));
    for object in [&desired.pod, &desired.schedules[0], &restore_pod(&desired.stack, &desired.names, 0)] {
        let text = object.body.to_string();
        assert!(text.contains("\"runAsNonRoot\":true"), "{text}");
        assert!(["runAsUser", "runAsGroup", "fsGroup\""].iter().all(|field| !text.contains(field)), "{text}");
    }
}

/// A new stack whose first pod is changed like this at admission.
fn admitted(file: &str, change: fn(&mut Value)) -> World {
    let mut world = World::with_namespace();
    world.desired = stack(file);
    let mut object = world.desired.pod.clone();
    change(&mut object.body);
    world.dry_runs.insert(object.key.clone(), DryRun::Accepted { object, warnings: Vec::new() });
    world
}

#[test]
fn platform_ids_setting_blocks_the_plan_unless_admission_assigns_a_user_id() {
    assert_eq!(codes(&admitted(PLATFORM, |_| {}).plan()), ["plan::pod_refused"]);
    let assigns =
        |pod: &mut Value| pod["spec"]["containers"][0]["securityContext"]["runAsUser"] = json!(1_000_680_000);
    assert_eq!(codes(&admitted(PLATFORM, assigns).plan()), [""; 0]);
}

#[test]
fn plan_suggests_platform_ids_on_openshift_even_if_the_dry_run_passes() {
    let warns = |file: &str| {
        let world =
            admitted(file, |pod| pod["metadata"]["annotations"]["openshift.io/scc"] = json!("nonroot-v2"));
        world.plan().warning_texts().concat().contains("set `platform_ids = true`")
    };
    assert_eq!(["", PLATFORM, "[pod]\nrun_as_user = 1000680000"].map(warns), [true, false, false]);
}
