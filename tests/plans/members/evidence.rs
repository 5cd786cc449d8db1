//! How `status` diagnoses unavailable members from logs, events and metrics, and which fix it suggests.

use etcdctl_stack::{
    output::render::{self, Style},
    plan::Restore,
    value::{
        command::Target,
        member::Alarm,
        member_log::{Line, lines, most_relevant_lines},
    },
    world::observed::{
        Event, Evidence, FailedProbe, Fetched, LastExit, Members, PodProblem, ProbeKind, journal::RunRecord,
    },
};
use jiff::SignedDuration;
use serde_json::json;

use crate::harness::{
    faults::waiting,
    records::run,
    warnings::{WarningTexts, warns_of},
    worlds::{NOW, World, reasons, titles},
};

fn logged(level: &str, message: &str, error: Option<&str>) -> Vec<Line> {
    let entry = json!({ "level": level, "msg": message, "error": error });
    most_relevant_lines(&lines(&format!("{NOW} {entry}\n"), str::to_owned))
}

/// The member has run without answering for so many seconds. Returns what is reported about it.
fn make_unresponsive(world: &mut World, ordinal: usize, seconds: i64) -> &mut Evidence {
    let name = world.desired.names.member(ordinal);
    world.etcd_state().statuses.insert(name.clone(), Err("no connection within 5 s".into()));
    let pod = &mut world.pods()[ordinal];
    (pod.ready, pod.unready_since) = (false, Some(NOW - SignedDuration::from_secs(seconds)));
    pod.created = Some(NOW - SignedDuration::from_hours(1));
    world.live.evidence.entry(name).or_default()
}

fn all_unresponsive(seconds: i64, log: &[Line]) -> World {
    let mut world = World::bootstrapped();
    (0..3).for_each(|ordinal| make_unresponsive(&mut world, ordinal, seconds).log = Some(log.to_vec()));
    world.members = Members::Failed("no connection within 5 s".into());
    world
}

#[track_caller]
fn says(world: &World, words: &[&str], never: &[&str]) {
    let status = world.report();
    let text = render::status(
        &status,
        &Target::file("orders.toml"),
        render::Metrics::Hidden,
        Style { color: false, width: 1000 },
    );
    assert!(words.iter().all(|word| text.contains(word)), "{words:?}\n{text}");
    assert!(!never.iter().any(|word| text.contains(word)), "{never:?}\n{text}");
}

#[test]
fn status_names_a_cause_only_if_the_logs_support_it() {
    let mut world = World::bootstrapped();
    make_unresponsive(&mut world, 1, 60).log =
        Some(logged("info", "db file is flocked by another process", None));
    says(
        &world,
        &[
            "cause: its database file is either locked",
            "log: 08:00:00 db file is flocked",
            "Next: stop the process",
        ],
        &["--replace"],
    );
    warns_of(&world.plan(), "log: 08:00:00 db file is flocked");

    make_unresponsive(&mut world, 1, 60).log =
        Some(logged("warn", "gremlins \u{1b}[2J", Some("in the wires")));
    let next = "Next: kubectl -n shop delete pod orders-1".replace("shop", &world.desired.names.namespace);
    says(&world, &["cause: not known", "gremlins \\u{1b}[2J: in the wires", &next], &["quorum;", "\u{1b}"]);

    let lookup = logged("warn", "prober", Some("dial tcp: lookup orders-1.orders-peer.x.svc: i/o timeout"));
    make_unresponsive(&mut world, 1, 60).reports.push(("orders-0".into(), lookup[0].clone()));
    says(
        &world,
        &["likely: the members' names do not resolve", "log of orders-0: 08:00:00 prober", "Next: fix DNS"],
        &["--replace"],
    );
    assert!(!world.plan().warning_texts().concat().contains("--replace"));
}

#[test]
fn pod_with_a_failed_mount_is_not_reported_as_starting() {
    let mut world = World::bootstrapped();
    let message = "initialization failed for volume \"a\" : path \"/disks/a\" does not exist".to_owned();
    make_unresponsive(&mut world, 1, 5).events.push(Event {
        at: None,
        pvc: None,
        reason: "FailedMount".into(),
        message,
    });
    world.pods()[1].phase = "Pending".into();
    let words = [
        "has not started",
        "event: FailedMount",
        "Next: mount the disk of orders-1",
        "only if the disk of orders-1 is lost for good:\n      etcdctl-stack apply orders.toml --replace orders-1",
    ];
    says(&world, &words, &[]);
}

#[test]
fn recovery_is_offered_after_two_minutes_of_downtime_unless_a_pod_is_ready() {
    let log = logged("warn", "failed to publish", Some("context deadline exceeded"));
    let mut world = all_unresponsive(60, &log);
    says(
        &world,
        &["UNHEALTHY", "no member answers", "same as above", "no quorum at 08:01:00 UTC"],
        &["no member is running"],
    );
    world.intent.restore = Some(Restore::Survivors);
    assert!(reasons(&world.plan())[0].1.contains("only been down since 07:59:00 UTC"));

    let mut world = all_unresponsive(120, &log);
    let recover = "cannot be fixed:\n      etcdctl-stack apply orders.toml --recover --allow-rollback\n";
    says(&world, &["Next: fix what is shown above", "Last resort: only if", recover], &[]);
    world.intent.restore = Some(Restore::Survivors);
    let plan = world.plan();
    assert!(titles(&plan)[0].starts_with("stop ") && titles(&plan)[1].starts_with("copy the database"));
    assert!(plan.is_applicable() && plan.needs().data_loss.is_empty());
    world.pods()[2].ready = true;
    assert_eq!(reasons(&world.plan())[0].1, "orders-2 may be serving clients: its pod is Ready");
}

#[test]
fn recover_is_suggested_immediately_for_data_from_another_namespace() {
    let world = all_unresponsive(
        5,
        &logged("warn", "prober", Some("lookup orders-2.orders-peer.earlier.svc: no such host")),
    );
    says(&world, &["in namespace `earlier`", "Next: etcdctl-stack apply orders.toml --recover"], &["DNS"]);
}

#[test]
fn stale_dns_error_is_not_reported_as_the_cause() {
    let mut world = World::bootstrapped();
    let mut log = logged(
        "warn",
        "failed to resolve",
        Some("lookup orders-1.orders-peer.etcd-orders.svc: no such host"),
    );
    make_unresponsive(&mut world, 1, 60).log = Some(log.clone());
    says(&world, &["likely: the members' names", "name between members"], &["cause:", "delete pod"]);
    make_unresponsive(&mut world, 1, 60).read_at = Some(NOW + SignedDuration::from_secs(13));
    says(&world, &["cause: not known", "no such host"], &["fix DNS", "likely"]);
    make_unresponsive(&mut world, 1, 60).read_at = None;
    log[0].at -= SignedDuration::from_secs(16);
    log.extend(logged("info", "serving client traffic", None));
    make_unresponsive(&mut world, 1, 60).log = Some(log);
    says(&world, &["cause: not known", "no such host"], &["fix DNS"]);
}

#[test]
fn failed_dns_lookup_of_a_peer_is_the_likely_cause_unless_that_pod_is_new() {
    let mut world = World::bootstrapped();
    let mut log = logged("warn", "prober", Some("lookup orders-2.orders-peer.etcd-orders.svc: no such host"));
    log.extend(logged("warn", "gremlins", Some("in the wires")));
    make_unresponsive(&mut world, 1, 60).log = Some(log);
    says(&world, &["likely: the members' names do not resolve"], &[]);
    world.pods()[2].created = Some(NOW - SignedDuration::from_secs(29));
    says(&world, &["cause: not known"], &["likely", "DNS"]);
}

/// The member has exited `times` times, with `words` as its log tail.
fn crashing<'a>(world: &'a mut World, ordinal: usize, times: i32, words: &str) -> &'a mut Evidence {
    let (reason, message) = ("CrashLoopBackOff".to_owned(), String::new());
    let pod = &mut world.pods()[ordinal];
    pod.problem = Some(PodProblem {
        reason: reason.as_str().into(),
        message,
        log_tail: Some(words.to_owned()),
        exit_code: Some(1),
    });
    pod.restarts = times;
    make_unresponsive(world, ordinal, 60)
}

#[test]
fn status_suggests_checking_the_network_after_repeated_join_failures() {
    let (mut world, words) = (World::bootstrapped(), "cannot fetch cluster info from peer urls");
    let lookup = Some("dial tcp: lookup orders-0.orders-peer.x.svc: i/o timeout");
    crashing(&mut world, 1, 3, words).log = Some(logged("warn", "failed to get cluster response", lookup));
    says(
        &world,
        &["likely: the members' names", "Next: fix DNS", "no NetworkPolicy blocks"],
        &["normal", "--replace"],
    );
    crashing(&mut world, 1, 2, words).log = Some(Vec::new());
    says(
        &world,
        &["keeps failing to join", "check NetworkPolicies", "docs/production.md"],
        &["normal", "--replace"],
    );
    crashing(&mut world, 1, 1, words);
    says(&world, &["the other members do not respond"], &["keeps failing"]);
}

#[test]
fn replace_is_not_suggested_for_a_member_with_an_unwritable_volume() {
    for refusal in ["no space left on device", "read-only file system", "permission denied"] {
        let mut world = World::bootstrapped();
        world.classes()[0].expandable = true;
        crashing(&mut world, 1, 3, &format!("failed to read WAL, cannot be repaired: {refusal}"));
        says(&world, &["Next: "], &["--replace", "damaged", "is lost"]);
        // Kubernetes has cut the reason off, and only the whole log has it.
        let stack = "go.etcd.io/bbolt.(*DB).grow(0x1)\n\tgo.etcd.io/bbolt@v1.4.3/db.go:1 +0x1";
        crashing(&mut world, 1, 3, stack).log =
            Some(logged("error", "growing db size failed", Some(refusal)));
        let plan = world.unchecked_plan();
        assert!(!reasons(&plan).iter().any(|(code, _)| *code == "plan::member_lost"), "{refusal}");
    }
}

#[test]
fn fatal_log_line_gives_the_cause_before_the_pod_status_shows_an_exit() {
    let mut world = World::bootstrapped();
    let refusal = Some("open /var/lib/etcd/data: permission denied");
    make_unresponsive(&mut world, 1, 60).log =
        Some(logged("fatal", "failed to list data directory", refusal));
    let words = ["cause: its volume must be writable", "Next: let orders-1 write", "delete pod orders-1`"];
    says(&world, &words, &["not known", "--replace"]);
    make_unresponsive(&mut world, 1, 60).log =
        Some(logged("fatal", "discovery failed", Some("address already in use")));
    says(&world, &["cause: another process is using its port"], &["not known"]);
    // A member that runs on has not been ended by what it warns of.
    make_unresponsive(&mut world, 1, 60).log = Some(logged("warn", "failed to list data directory", refusal));
    says(&world, &["cause: not known"], &["writable"]);
}

#[test]
fn status_shows_the_age_of_events_and_omits_resolved_ones() {
    let missing = |secret: &str| Event {
        pvc: None,
        reason: "FailedMount".into(),
        message: format!("secret \"{secret}\" not found"),
        at: Some(NOW - SignedDuration::from_mins(3)),
    };
    let mut world = World::bootstrapped();
    let evidence = make_unresponsive(&mut world, 1, 200);
    evidence.read_at = Some(NOW);
    evidence.events = vec![missing("orders-peer-tls"), missing("other")];
    says(&world, &["secret \"other\" not found (3 min ago)"], &["\"orders-peer-tls\" not found"]);
    world.pods()[1].ready = true;
    world.pods()[1].readiness_changed = Some(NOW - SignedDuration::from_mins(1));
    says(&world, &[], &["FailedMount"]);
}

#[test]
fn status_reports_lost_quorum_if_the_metrics_of_a_majority_show_no_leader() {
    let mut world = all_unresponsive(60, &[]);
    world.live.evidence.get_mut("orders-0").unwrap().has_leader = Some(false);
    says(&world, &["quorum: this tool cannot reach enough members"], &["show no leader"]);
    world.live.evidence.get_mut("orders-2").unwrap().has_leader = Some(false);
    says(
        &world,
        &["orders-0, orders-2 show no leader", "links failed  members, quorum"],
        &["cannot reach enough members"],
    );
}

#[test]
fn status_suggests_waiting_instead_of_recover_shortly_after_a_run_finishes() {
    let repaired = |seconds: i64| {
        let mut world = all_unresponsive(600, &[]);
        let finished_at = Some(NOW - SignedDuration::from_secs(seconds));
        world.journal().run = Some(RunRecord { finished_at, ..run(Default::default(), None) });
        world
    };
    says(
        &repaired(19),
        &["Next: wait", "delete pod orders-0", "no quorum at 08:02:41"],
        &["Last resort", "--recover --allow"],
    );
    says(&repaired(180), &["Last resort", "--recover --allow"], &["Next: wait"]);
}

/// Two members cannot be scheduled, and the scheduler mentions their volumes.
fn unschedulable() -> World {
    let mut world = World::bootstrapped();
    for ordinal in [1, 2] {
        make_unresponsive(&mut world, ordinal, 600);
        let message = "2 node(s) didn't match PersistentVolume's node affinity".to_owned();
        let pod = &mut world.pods()[ordinal];
        pod.problem = waiting("Unschedulable", &message);
        pod.phase = "Pending".into();
        pod.node = None;
    }
    world.etcd_state().linearizable = false;
    world
}

#[test]
fn status_json_keeps_pvc_deletion_as_the_remedy_although_it_is_a_last_resort() {
    let world = unschedulable();
    says(
        &world,
        &["Next: bring back a node", "again:\n      kubectl -n etcd-orders delete pvc data-orders-1"],
        &[],
    );
    let status = json!(world.report());
    assert_eq!(status["remedy"]["do"], "kubectl");
    assert_eq!(status["remedy"]["arguments"], status["last_resort"]["step"]["arguments"]);
    assert_eq!(status["last_resort"]["try_first"]["do"], "by_hand");
}

#[test]
fn deleting_a_pvc_is_not_suggested_while_its_node_is_ready() {
    let mut world = unschedulable();
    let term = json!({ "matchFields": [{ "key": "metadata.name", "operator": "In", "values": ["node-2"] }] });
    let volume = json!({
        "name": "local-1", "claim": "etcd-orders/data-orders-1", "free": false, "on_demand": true, "emptied": true,
        "access_modes": [], "mode": "Filesystem", "nodes": { "nodeSelectorTerms": [term] },
    });
    world.live.volumes = Fetched::Found(vec![serde_json::from_value(volume).unwrap()]);
    says(&world, &["Next: get the pod of orders-1 onto node-2"], &["delete pvc", "Last resort"]);
}

#[test]
fn database_is_called_full_only_if_its_size_says_so() {
    let mut world = World::bootstrapped();
    let member_id = world.listed()[2].id;
    world.etcd_state().alarms.push(Alarm { member_id, name: "NOSPACE".into() });
    says(
        &world,
        &["well below its quota", "apply orders.toml\n      clears the NOSPACE alarm"],
        &["is full"],
    );
    world.status("orders-2").db_size = world.desired.stack.etcd.quota.try_into().unwrap();
    says(&world, &["orders-2: the database is full"], &["below its quota"]);
}

#[test]
fn defragmenting_is_advised_if_it_frees_enough_space() {
    let mut world = World::bootstrapped();
    let member_id = world.listed()[2].id;
    world.etcd_state().alarms.push(Alarm { member_id, name: "NOSPACE".into() });
    let quota: i64 = world.desired.stack.etcd.quota.try_into().unwrap();
    world.status("orders-2").db_size = quota;
    world.status("orders-2").db_size_in_use = quota / 10 * 7;
    says(&world, &["defragmenting frees enough space"], &[]);
    world.status("orders-2").db_size_in_use = quota / 10 * 9;
    says(&world, &["100% of its quota"], &["defragmenting"]);
}

/// A healthy cluster whose database files and data take up these percentages of the quota.
fn filled(file_percent: i64, in_use_percent: i64) -> World {
    let mut world = World::bootstrapped();
    let quota = i64::try_from(world.desired.stack.etcd.quota).expect("a small quota");
    for member in ["orders-0", "orders-1", "orders-2"] {
        world.status(member).db_size = quota * file_percent / 100;
        world.status(member).db_size_in_use = quota * in_use_percent / 100;
    }
    if file_percent == 100 {
        let member_id = world.listed()[2].id;
        world.etcd_state().alarms.push(Alarm { member_id, name: "NOSPACE".into() });
    }
    world
}

#[test]
fn full_database_gets_usage_and_maintain_as_advice_before_a_larger_quota() {
    let advice = "Next: `etcdctl-stack usage orders.toml` shows what fills the database. If that is old revisions, \
                  or keys that you then delete, run `etcdctl-stack apply orders.toml --maintain`, which deletes \
                  the old values of keys (current values are kept)\n\
                  Last resort: only if values that you need fill the database:\n      \
                  in orders.toml, set `etcd.quota` to";
    says(&filled(100, 99), &[advice], &[]);
    let remedy = json!(filled(100, 99).report().remedy);
    assert!(remedy["do"] == "edit" && remedy["set"]["etcd.quota"].is_string(), "{remedy}");
}

#[test]
fn larger_quota_is_not_advised_if_defragmenting_frees_enough_space() {
    let advice = ["Next: etcdctl-stack apply orders.toml --maintain", "shows what fills the database"];
    says(&filled(100, 78), &advice, &["etcd.quota"]);
}

#[test]
fn nearly_full_database_gets_a_pointer_to_usage() {
    let advice = ["shows what fills the database", "--maintain`", "deletes the old values of keys"];
    says(&filled(85, 85), &advice, &["Next:"]);
    says(&filled(85, 40), &advice, &["etcd.quota"]);
    says(&filled(75, 75), &[], &advice);
}

#[test]
fn disabled_http_gateway_is_reported_by_the_plan_that_disables_it_and_then_by_status() {
    for off in [
        "[etcd.extra_args]\nenable-grpc-gateway = 'false'",
        "[etcd.extra_env]\nETCD_ENABLE_GRPC_GATEWAY = '0'",
    ] {
        let pending = World::wanting(off);
        assert!(pending.plan().warning_texts().concat().contains("Patroni and APISIX"), "{off}");
        says(&pending, &[], &["HTTP API"]);
        says(&World::applied(off), &["·  healthy", "HTTP API is off"], &["Next:"]);
    }
    says(&World::applied("[etcd.extra_args]\nenable-grpc-gateway = 'true'"), &[], &["HTTP API"]);
}

#[test]
fn failed_probe_replaces_the_guess_about_a_clean_exit() {
    let mut world = World::bootstrapped();
    make_unresponsive(&mut world, 1, 60).log = Some(logged("info", "closed etcd server", None));
    let pod = &mut world.pods()[1];
    let reason = "CrashLoopBackOff".to_owned();
    pod.problem = Some(PodProblem {
        reason: reason.as_str().into(),
        message: String::new(),
        log_tail: None,
        exit_code: Some(0),
    });
    let failed_probe = Some(FailedProbe { kind: ProbeKind::Liveness, message: None, is_confirmed: true });
    pod.last_exit = Some(LastExit { failed_probe, ..LastExit::default() });
    says(&world, &["is not running: the kubelet stopped etcd"], &["may have been removed"]);
    warns_of(&world.plan(), "cause: the kubelet stopped etcd");
}

#[test]
fn pod_without_routes_is_recreated_only_if_its_data_survives() {
    let error = "dial tcp: lookup orders-0.orders-peer on 10.96.0.10:53: dial udp 10.96.0.10:53: connect: network is \
                 unreachable";
    let mut world = World::bootstrapped();
    make_unresponsive(&mut world, 2, 60).log =
        Some(logged("warn", "prober detected unhealthy status", Some(error)));
    let cause = "likely: the network of its own pod is broken";
    says(&world, &[cause, "Next: kubectl -n etcd-orders delete pod orders-2"], &["--replace"]);
    // The hook of another tool's pod could remove the member.
    world.pods()[2].foreign = Some(Default::default());
    says(&world, &[cause, "Next: restore the routes"], &["delete pod"]);
}

#[test]
fn changed_peer_url_is_given_as_the_cause_of_an_otherwise_unexplained_failure() {
    let mut world = World::bootstrapped();
    make_unresponsive(&mut world, 2, 60).log = Some(Vec::new());
    world.listed()[2].peer_urls = vec!["http://10.88.0.10:2380".to_owned()];
    says(&world, &["cause: its peers cannot reach it, because etcd lists it"], &["not known"]);
}
