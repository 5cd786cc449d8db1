//! Adoption checks the etcd options that members actually run with. The StatefulSet may not show
//! them all, because options can also come from a ConfigMap, a Secret or a config file.

use etcdctl_stack::{
    plan::adjust_to_live,
    value::options::{Started, Unseen},
    world::{
        observed::{Lookup, PreviousOwner},
        recording::Recording,
    },
};
use serde_json::json;

use super::{INHERITED, etcd, interrupted, theirs};
use crate::harness::{
    warnings::WarningTexts,
    worlds::{World, reasons, stack},
};

/// A member as the StatefulSet describes it, but for these options.
fn started(options: &[(&str, &str)]) -> Result<Started, Unseen> {
    let usual = [("data-dir", "/var/run/etcd/default.etcd")];
    let options = usual.iter().chain(options).map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
    Ok(Started { options: options.collect(), ..Started::default() }.for_plans())
}

/// A cluster with options in a ConfigMap, whose members have answered this.
fn asked(mut world: World, responses: [Result<Started, Unseen>; 3]) -> World {
    etcd(&mut world)["envFrom"] = json!([{ "configMapRef": { "name": "tuning" } }]);
    let starts = (0..).map(|ordinal| format!("orders-{ordinal}")).zip(responses).collect();
    world.live.previous_owner = Lookup::Found(PreviousOwner { starts, ..PreviousOwner::default() });
    world
}

fn all_with(options: &[(&str, &str)]) -> World {
    asked(theirs(), [(); 3].map(|()| started(options)))
}

fn unasked() -> Result<Started, Unseen> {
    let [container, source, reason] =
        ["orders", "`ConfigMap/tuning`", "its image has no shell"].map(str::to_owned);
    Err(Unseen::Unasked { container, source, reason })
}

/// The only reason against the adoption, with its help.
#[track_caller]
fn refusal(world: &World) -> String {
    let plan = world.plan();
    assert_eq!((plan.blocked.len(), plan.steps.len()), (1, 0), "{:?}", reasons(&plan));
    format!("{}; {}", plan.blocked[0].reason.text(), plan.blocked[0].help_message().text())
}

#[test]
fn adoption_is_blocked_if_a_source_of_etcd_options_was_not_read() {
    let from = json!({ "secretKeyRef": { "name": "tuning", "key": "log" } });
    for (field, value, source) in [
        ("envFrom", json!([{ "configMapRef": { "name": "tuning" } }]), "envFrom"),
        ("env", json!([{ "name": "ETCD_WAL_DIR", "valueFrom": from }]), "ETCD_WAL_DIR"),
        ("args", json!(["--config-file=/etc/etcd.yaml"]), "--config-file"),
    ] {
        let mut world = theirs();
        etcd(&mut world)[field] = value;
        assert!(refusal(&world).contains(&format!("`{source}` may set etcd options")), "{source}");
    }
}

#[test]
fn separate_wal_directory_on_any_member_blocks_adoption() {
    assert_eq!(reasons(&all_with(&[]).plan()), []);
    assert_eq!(reasons(&all_with(&[("wal-dir", "/var/run/etcd/default.etcd/member/wal/")]).plan()), []);
    let world = asked(theirs(), [started(&[]), started(&[]), started(&[("wal-dir", "/store/log")])]);
    assert!(refusal(&world).contains("its write-ahead log is in a separate folder, `/store/log`"));
}

#[test]
fn inherited_wal_directory_cannot_change_and_is_dropped_by_a_restore() {
    let mut world = all_with(&[("wal-dir", "/var/run/etcd/log")]);
    assert!(refusal(&world).contains("set `inherited.wal_dir` to \"log\""));
    let file = format!("{INHERITED}wal_dir = \"log\"\n");
    world.desired = adjust_to_live(&stack(&file), &world.live);
    let steps = |world: &World| {
        assert_eq!(reasons(&world.plan()), []);
        serde_json::to_string(&world.plan().steps).expect("JSON")
    };
    assert!(
        steps(&world).contains(r#""wal-dir":"/var/lib/etcd/log""#) && steps(&world).contains("ETCD_WAL_DIR")
    );

    let mut adopted = World::applied(&file);
    adopted.etcd_state().statuses.values_mut().flatten().for_each(|status| status.version = "3.5.37".into());
    adopted.intent.restore = crate::harness::records::snapshot();
    assert!(!steps(&adopted).contains("/var/lib/etcd/log"));
    (adopted.intent.restore, adopted.journal().place) = (None, None);
    adopted.desired = adjust_to_live(&stack(INHERITED), &adopted.live);
    assert!(
        reasons(&adopted.plan())[0].1.starts_with("the write-ahead log would move from `/var/lib/etcd/log`")
    );
}

/// Format 1.2 added that.
#[test]
fn journal_remembers_the_wal_directory_after_the_config_map_is_deleted() {
    let mut world = World::applied(INHERITED);
    *world.journal() =
        serde_json::from_str(include_str!("../../../fixtures/journals/1.2.json")).expect("a journal");
    world.delete(&world.desired.names.bootstrap());
    assert!(refusal(&world).contains("set `inherited.wal_dir` back to \"log\""));
}

#[test]
fn adoption_checks_the_data_directory_that_each_member_reports() {
    let other = [("data-dir", "/var/run/etcd/other")];
    assert!(refusal(&all_with(&other)).contains("its data directory is `other`, not `default.etcd`"));
    let world = asked(theirs(), [started(&[]), started(&other), started(&[])]);
    assert!(refusal(&world).contains("but orders-1 uses `/var/run/etcd/other`"));
}

#[test]
fn adoption_suggests_kubectl_debug_for_each_member_with_unknown_options() {
    let said = refusal(&asked(theirs(), [unasked(), started(&[]), unasked()]));
    assert!(said.contains("the options of orders-0, orders-2 are unknown: `ConfigMap/tuning` may"), "{said}");
    let has_command =
        |pod: &str| said.contains(&format!("--namespace etcd-orders debug {pod} --target=orders"));
    assert_eq!(["orders-0", "orders-1", "orders-2"].map(has_command), [true, false, true]);
}

#[test]
fn interrupted_adoption_resumes_even_if_member_options_are_unknown() {
    let plan = asked(interrupted(), [unasked(), unasked(), unasked()]).plan();
    assert_eq!((reasons(&plan), plan.restarts().len()), (vec![], 3));
}

#[test]
fn resumed_adoption_is_blocked_if_a_member_would_lose_its_wal() {
    let world = asked(interrupted(), [unasked(), started(&[("wal-dir", "/store/log")]), unasked()]);
    assert!(refusal(&world).contains("its write-ahead log is in a separate folder"));
}

#[test]
fn adoption_warns_about_dropped_options_set_outside_the_stateful_set() {
    let warnings = all_with(&[("peer-cert-allowed-cn", "member")]).plan().warning_texts().concat();
    assert!(warnings.contains("no longer have `--peer-cert-allowed-cn`"), "{warnings}");
}

#[test]
fn adoption_is_blocked_until_the_stack_file_says_what_becomes_of_a_revocation_list() {
    let mut world = all_with(&[("client-crl-file", "/crl/revoked.pem")]);
    let said = refusal(&world);
    assert!(said.contains("`--client-crl-file`") && said.contains("`[etcd.extra_args]`"), "{said}");
    for value in ["/crl/revoked.pem", ""] {
        let file = format!("{INHERITED}[etcd.extra_args]\nclient-crl-file = '{value}'\n");
        world.desired = adjust_to_live(&stack(&file), &world.live);
        assert_eq!(reasons(&world.plan()), [], "{value}");
    }
}

#[test]
fn adoption_is_blocked_by_a_dropped_peer_restriction_if_the_peer_ca_stays() {
    let mut world = all_with(&[("peer-cert-allowed-cn", "member")]);
    let file = format!("{INHERITED}[tls.existing]\npeer_secret = 'peers'\n");
    world.desired = adjust_to_live(&stack(&file), &world.live);
    assert!(refusal(&world).contains("`--peer-cert-allowed-cn`"));
}

#[test]
fn recording_keeps_only_the_etcd_options_that_planning_needs() {
    let world = all_with(&[("wal-dir", "/store/log"), ("initial-cluster-token", "hunter2")]);
    let text = Recording::of("orders", "etcd-orders", &world.observed()).expect("a recording").text();
    assert!(text.contains("/store/log") && !text.contains("hunter2"), "{text}");
    assert_eq!(
        Recording::read(&text).expect("readable").observed().live.previous_owner,
        world.live.previous_owner
    );
}

#[test]
fn older_recording_without_member_options_blocks_adoption() {
    let previous_owner = serde_json::from_value(json!({ "release": null, "budgets": [] })).expect("readable");
    let mut world = all_with(&[]);
    world.live.previous_owner = Lookup::Found(previous_owner);
    assert!(refusal(&world).contains("the running members, and it was not read"));
}

#[test]
fn adoption_suggests_move_in_when_data_may_be_outside_the_volume() {
    for (path, why) in [
        ("/orders-0.etcd", "its data is in `/orders-0.etcd`, which is not on the volume"),
        (
            "orders-0.etcd",
            "orders-0 writes to the relative path `orders-0.etcd` and its working directory cannot be read",
        ),
    ] {
        let said = refusal(&asked(theirs(), [started(&[("data-dir", path)]), started(&[]), started(&[])]));
        assert!([why, "do not delete", "--move-in"].iter().all(|words| said.contains(words)), "{said}");
        assert!(!said.contains("inherited.data_dir"), "{said}");
    }
}

/// Someone has corrected the template, and the pods are still the old ones.
#[test]
fn adoption_checks_the_volume_mounts_of_pods_instead_of_the_template() {
    let unmounted = || started(&[]).map(|it| Started { data_mounts: Some(Vec::new()), ..it });
    assert!(
        refusal(&asked(theirs(), [started(&[]), unmounted(), started(&[])])).contains("not on the volume")
    );
}
