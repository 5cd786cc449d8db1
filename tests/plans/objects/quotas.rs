//! Checks that a plan's pods and PVCs fit the namespace's ResourceQuotas and LimitRanges.

use etcdctl_stack::{
    plan::{CheckKind, CheckOutcome, Plan},
    value::object::Object,
    world::observed::{DryRun, Fetched, Quota, Scope},
};
use serde_json::json;

use crate::harness::{
    leaked::LeakedText as _,
    warnings::warns_of,
    worlds::{World, codes, reasons},
};

/// A quota with these amounts: name, most, in use.
fn quota(amounts: &[(&str, &str, &str)]) -> Quota {
    let amount = |text: &str| text.parse().expect("an amount");
    Quota {
        name: "team".into(),
        hard: amounts.iter().map(|(name, hard, _)| ((*name).to_owned(), amount(hard))).collect(),
        used: amounts.iter().map(|(name, _, used)| ((*name).to_owned(), amount(used))).collect(),
        scopes: Vec::new(),
    }
}

pub fn with(mut world: World, amounts: &[(&str, &str, &str)]) -> World {
    world.live.quotas = Fetched::Found(vec![quota(amounts)]);
    world
}

fn outcome(plan: &Plan) -> Option<(CheckOutcome, &str)> {
    plan.checks
        .iter()
        .find(|check| check.kind == CheckKind::Quota)
        .map(|check| (check.outcome, check.detail.leaked_text()))
}

#[test]
fn exceeded_resource_quota_blocks_the_plan_and_shows_the_amounts() {
    let too_little = [
        (("requests.cpu", "2", "1500m"), "3 members need 750m cpu, but quota `team` has only 500m of 2 left"),
        (("memory", "4Gi", "3Gi"), "3 members need 1536Mi memory, but quota `team` has only 1Gi of 4Gi left"),
        (
            ("limits.memory", "5Gi", "0"),
            "3 members need 48Gi of `limits.memory`, but quota `team` has only 5Gi of 5Gi left",
        ),
        (("pods", "10", "8"), "3 members need 3 pods, but quota `team` has only 2 of 10 left"),
        (
            ("count/persistentvolumeclaims", "2", "3"),
            "3 members need 3 PVCs, but quota `team` has only 0 \
                                                      of 2 left",
        ),
        (
            ("requests.storage", "20Gi", "0"),
            "3 members need 24Gi storage, but quota `team` has only 20Gi of 20Gi left",
        ),
    ];
    for (amounts, reason) in too_little {
        let world = with(World::with_namespace(), &[amounts]);
        let plan = world.plan();
        assert_eq!(reasons(&plan), [("plan::quota", reason)]);
        assert_eq!(outcome(&plan), Some((CheckOutcome::Fail, "quota `team`")));
    }
    let enough = [
        ("requests.cpu", "2", "1250m"),
        ("pods", "3", "0"),
        ("requests.storage", "24Gi", "0"),
        ("limits.cpu", "1", "1"),
        ("secrets", "0", "0"),
    ];
    let plan = with(World::with_namespace(), &enough).plan();
    assert!(plan.is_applicable(), "{:?}", reasons(&plan));
    assert_eq!(outcome(&plan), Some((CheckOutcome::Pass, "quota `team`")));
}

#[test]
fn running_cluster_needs_quota_only_for_additional_resources() {
    let full = [("requests.cpu", "750m", "750m"), ("pods", "3", "3"), ("requests.storage", "24Gi", "24Gi")];
    let world = with(World::bootstrapped(), &full);
    assert!(world.plan().is_empty());
    assert_eq!(outcome(&world.plan()), None);
    // A restarting pod frees its own share.
    let mut world = with(World::wanting("[etcd]\nquota = \"1Gi\"\n"), &full);
    let exceeded = "pods \"orders-3\" is forbidden: exceeded quota: team, requested: pods=1, used: pods=3";
    let pod = world.desired.names.pod(3);
    world.dry_runs.insert(pod, DryRun::Rejected { message: exceeded.into(), fields: Vec::new() });
    assert!(world.plan().is_applicable(), "{:?}", reasons(&world.plan()));

    let world = with(World::wanting("[cluster]\nmembers = 5\n"), &full);
    let two_more = |what: &str| format!("2 more members need {what}");
    assert_eq!(
        reasons(&world.plan()).iter().map(|(_, reason)| *reason).collect::<Vec<_>>(),
        [
            two_more("2 pods, but quota `team` has only 0 of 3 left"),
            two_more("500m cpu, but quota `team` has only 0 of 750m left"),
            two_more("16Gi storage, but quota `team` has only 0 of 24Gi left"),
        ]
    );
    let more = World::wanting("[resources]\nrequests = { cpu = \"500m\", memory = \"512Mi\" }\n");
    let reason = "the members would need an additional 750m cpu, but quota `team` has only 0 of 750m left";
    assert_eq!(reasons(&with(more, &full).plan()), [("plan::quota", reason)]);
}

#[test]
fn adding_a_cpu_limit_needs_quota_for_all_existing_members() {
    let world = World::wanting("[resources]\nlimits = { cpu = \"1\" }\n");
    let reason =
        "the members would need an additional 3 of `limits.cpu`, but quota `team` has only 2 of 2 left";
    assert_eq!(reasons(&with(world, &[("limits.cpu", "2", "0")]).plan()), [("plan::quota", reason)]);
}

#[test]
fn quota_check_includes_defaults_from_limit_ranges_and_reports_a_shortage_once() {
    let mut world = with(World::with_namespace(), &[("limits.cpu", "2", "0")]);
    let mut pod: Object = world.desired.pod.clone();
    pod.body["spec"]["containers"][0]["resources"]["limits"]["cpu"] = json!("1");
    world.dry_runs.insert(pod.key.clone(), DryRun::Accepted { object: pod.clone(), warnings: Vec::new() });
    let reason = "3 members need 3 of `limits.cpu`, but quota `team` has only 2 of 2 left";
    assert_eq!(reasons(&world.plan()), [("plan::quota", reason)]);

    let mut world = with(World::with_namespace(), &[("pods", "0", "0")]);
    let message = "pods \"orders-0\" is forbidden: exceeded quota: team, requested: pods=1, used: pods=0, limited: pods=0";
    world.dry_runs.insert(pod.key, DryRun::Rejected { message: message.into(), fields: Vec::new() });
    assert_eq!(codes(&world.plan()), ["plan::quota"]);
}

#[test]
fn scoped_resource_quota_applies_only_to_matching_pods() {
    let scope = |name: &str, operator: &str| Scope {
        name: name.into(),
        operator: operator.into(),
        values: vec!["high".into()],
    };
    let table = [
        (scope("NotTerminating", "Exists"), true),
        (scope("Terminating", "Exists"), false),
        (scope("NotBestEffort", "Exists"), true),
        (scope("BestEffort", "Exists"), false),
        (scope("PriorityClass", "In"), false),
        (scope("PriorityClass", "DoesNotExist"), true),
    ];
    for (scope, counts) in table {
        let mut world = World::with_namespace();
        let what = scope.name.clone();
        world.live.quotas =
            Fetched::Found(vec![Quota { scopes: vec![scope], ..quota(&[("pods", "0", "0")]) }]);
        assert_eq!(world.plan().is_applicable(), !counts, "{what}");
    }
}

#[test]
fn quota_check_is_skipped_when_quotas_cannot_be_listed() {
    let mut world = World::with_namespace();
    world.live.quotas = Fetched::Failed("not allowed to list quotas".into());
    let plan = world.plan();
    assert!(plan.is_applicable());
    assert_eq!(outcome(&plan), Some((CheckOutcome::Unchecked, "not allowed to list quotas")));
}

#[test]
fn help_for_a_rejected_pod_names_the_stack_file_setting_to_change() {
    let table = [
        ("violates PodSecurity \"restricted:latest\": restricted volume types", "`[pod]`"),
        ("250m: must be less than or equal to cpu limit of 100m", "`[resources]`"),
        ("maximum cpu usage per Container is 100m, but request is 250m", "`[resources]`"),
        ("maximum storage usage per PersistentVolumeClaim is 1Gi, but request is 8Gi", "`storage.size`"),
        ("failed quota: team: must specify limits.cpu for: etcd", "`[resources]`"),
    ];
    for (message, words) in table {
        let mut world = World::with_namespace();
        let dry_run = DryRun::Rejected { message: format!("forbidden: {message}"), fields: Vec::new() };
        world.dry_runs.insert(world.desired.pod.key.clone(), dry_run);
        let plan = world.plan();
        assert_eq!(codes(&plan), ["plan::pod_refused"]);
        let help = plan.blocked[0].help.as_ref().expect("a help").text();
        assert!(help.contains(words), "{message}: {help}");
    }
}

#[test]
fn volume_expansion_must_fit_the_storage_quota() {
    let larger = || {
        let mut world = World::wanting("[storage]\nsize = \"16Gi\"\n");
        world.classes()[0].expandable = true;
        world
    };
    let storage = |hard| [("requests.storage", hard, "24Gi")];
    assert_eq!(reasons(&with(larger(), &storage("48Gi")).plan()), []);
    let reason = "the members would need an additional 24Gi storage, but quota `team` has only 16Gi of 40Gi \
                  left";
    let mut world = with(larger(), &storage("40Gi"));
    assert_eq!(reasons(&world.plan()), [("plan::quota", reason)]);
    // What a PVC has already requested is already counted.
    world.pvcs()[0].requested = "16Gi".parse().ok();
    assert_eq!(reasons(&world.plan()), []);
    let of_class = |class: &str| format!("{class}.storageclass.storage.k8s.io/requests.storage");
    let world = with(larger(), &[(&of_class("local"), "40Gi", "24Gi")]);
    assert_eq!(world.plan().blocked.len(), 1);
    let world = with(larger(), &[(&of_class("other"), "40Gi", "24Gi")]);
    assert_eq!(reasons(&world.plan()), []);
}

#[test]
fn replacement_is_blocked_when_the_larger_pvc_would_exceed_the_quota() {
    for (hard, is_blocked) in [("65Gi", true), ("66Gi", false)] {
        let mut world =
            with(World::wanting("[storage]\nsize = \"50Gi\"\n"), &[("requests.storage", hard, "24Gi")]);
        world.classes()[0].expandable = false;
        world.intent.replace.insert("orders-1".into());
        assert_eq!(codes(&world.plan()).contains(&"plan::quota"), is_blocked, "{:?}", world.plan().blocked);
    }
}

#[test]
fn plan_suggests_a_lower_memory_limit_when_the_default_is_rejected() {
    let line = "limits.memory = \"5Gi\"";
    let mut world = with(World::with_namespace(), &[("limits.memory", "15Gi", "0")]);
    assert!(world.plan().blocked[0].help.as_ref().is_some_and(|help| help.text().contains(line)));
    world.desired = crate::harness::worlds::stack(&format!("[resources]\n{line}\n"));
    assert!(world.plan().is_applicable());

    let mut world = World::with_namespace();
    let message = "maximum memory usage per Container is 8Gi, but limit is 16Gi".to_owned();
    let dry_run = etcdctl_stack::world::observed::DryRun::Rejected { message, fields: Vec::new() };
    world.dry_runs.insert(world.desired.pod.key.clone(), dry_run);
    warns_of(&world.plan(), line);
}

#[test]
fn rejected_pod_template_does_not_name_the_pod_of_the_dry_run() {
    let cause = "maximum cpu usage per Container is 1, but limit is 2";
    let mut world = World::wanting("[resources]\nlimits.cpu = '2'\n");
    let message = format!("pods \"orders-3\" is forbidden: {cause}");
    world.dry_runs.insert(world.desired.names.pod(3), DryRun::Rejected { message, fields: Vec::new() });
    let reason = format!("the API server would reject the members' new pods: {cause}");
    assert_eq!(reasons(&world.plan()), [("plan::pod_refused", reason.as_str())]);
}
