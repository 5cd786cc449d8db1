//! What `status` reports about members that are serving, but have restarted recently.

use std::assert_matches;

use etcdctl_stack::{
    plan::Remedy,
    value::member::Alarm,
    world::observed::{FailedProbe, LastExit, ProbeKind, journal::RunRecord},
};
use jiff::{SignedDuration, Timestamp};

use crate::{
    harness::{
        records::run,
        worlds::{NOW, World, stack},
    },
    texts::Texts as _,
};

fn ago(seconds: i64) -> Option<Timestamp> {
    Some(NOW - SignedDuration::from_secs(seconds))
}

/// The third exit of a pod. The process had run for 30 seconds if it exited 20 seconds ago.
fn third_kill() -> LastExit {
    LastExit {
        count: 3,
        started_at: ago(50),
        restarted_at: ago(10),
        reason: "Error".into(),
        code: 137,
        failed_probe: None,
    }
}

fn third_kill_by(kind: ProbeKind) -> LastExit {
    LastExit { failed_probe: Some(FailedProbe { kind, message: None, is_confirmed: true }), ..third_kill() }
}

fn exited(seconds_ago: i64, exit: LastExit) -> World {
    let mut world = World::bootstrapped();
    world.journal().run = None;
    world.pods()[1].exited_at = ago(seconds_ago);
    world.pods()[1].last_exit = Some(exit);
    world
}

#[test]
fn repeated_kills_need_attention_while_the_cluster_is_healthy() {
    let probe = FailedProbe {
        kind: ProbeKind::Liveness,
        message: Some("Liveness probe failed: EOF".into()),
        is_confirmed: true,
    };
    let status = exited(20, LastExit { failed_probe: Some(probe), ..third_kill() }).report();
    let warning = "orders-1 keeps restarting (3 exits in total). At 07:59:40 UTC, the kubelet stopped etcd because \
                   its liveness probe failed. Event: Liveness probe failed: EOF";
    assert_eq!(status.attention.texts(), [warning]);
    assert_eq!(status.healthy, Some(true));
    assert!(format!("{:?}", status.remedy).contains("why the liveness probe of orders-1 fails"));
}

#[test]
fn restart_that_is_not_part_of_a_cycle_is_only_a_note() {
    for (case, seconds_ago, exit) in [
        ("a reboot and a second exit", 20, LastExit { count: 2, ..third_kill() }),
        ("the third reboot in a month", 20, LastExit { started_at: ago(900_000), ..third_kill() }),
        ("a reboot soon after a start", 20, LastExit { reason: "Unknown".into(), code: 255, ..third_kill() }),
        ("a slow start after a reboot", 20, third_kill_by(ProbeKind::Startup)),
        ("panics at startup", 20, LastExit { started_at: ago(21), code: 2, ..third_kill() }),
        (
            "a rare liveness kill",
            20,
            LastExit { started_at: ago(900_000), ..third_kill_by(ProbeKind::Liveness) },
        ),
        ("failed starts after a drain", 20, LastExit { started_at: ago(21), code: 1, ..third_kill() }),
        (
            "a cycle that has ended",
            200,
            LastExit { started_at: ago(230), restarted_at: ago(190), ..third_kill() },
        ),
    ] {
        let note = format!("orders-1 restarted recently ({} exits in total)", exit.count);
        let status = exited(seconds_ago, exit).report();
        assert!(!status.needs_attention() && status.remedy.is_none(), "{case}: {status:?}");
        assert!(status.notes.texts().concat().contains(&note), "{case}");
    }
}

#[test]
fn old_exits_and_exits_during_a_run_are_not_reported() {
    let mut during_run = exited(20, third_kill());
    during_run.journal().run = Some(RunRecord { finished_at: ago(5), ..run(Default::default(), None) });
    for world in [during_run, exited(3600, third_kill())] {
        let status = world.report();
        assert!(![status.notes, status.attention].concat().texts().concat().contains("orders-1"));
    }
}

#[test]
fn more_memory_is_advised_between_two_oom_kills() {
    let remedy = exited(20, LastExit { reason: "OOMKilled".into(), ..third_kill() }).report().remedy;
    assert_matches!(&remedy, Some(Remedy::Edit { set, .. }) if set.contains_key("resources.limits.memory"));
}

#[test]
fn raised_memory_limit_is_applied_between_two_oom_kills() {
    let mut world = exited(20, LastExit { reason: "OOMKilled".into(), ..third_kill() });
    world.desired = stack("[resources]\nlimits.memory = '32Gi'");
    let remedy = world.report().remedy;
    assert_matches!(remedy, Some(Remedy::Apply { .. }));
}

#[test]
fn member_that_keeps_crashing_gets_advice_while_it_serves() {
    let remedy = exited(20, LastExit { code: 2, ..third_kill() }).report().remedy;
    assert!(format!("{remedy:?}").contains("logs orders-1 -c etcd --previous"), "{remedy:?}");
}

#[test]
fn slow_liveness_kills_and_quick_panics_need_attention() {
    for exit in [
        LastExit { started_at: ago(900), ..third_kill_by(ProbeKind::Liveness) },
        LastExit { started_at: ago(30), code: 2, ..third_kill() },
    ] {
        let status = exited(20, exit.clone()).report();
        assert!(status.attention.texts().concat().contains("orders-1 keeps restarting"), "{exit:?}");
    }
}

#[test]
fn earlier_probe_failure_is_not_given_as_the_cause_of_the_last_exit() {
    let probe = FailedProbe { kind: ProbeKind::Liveness, message: None, is_confirmed: false };
    let text = exited(20, LastExit { failed_probe: Some(probe), ..third_kill() })
        .report()
        .attention
        .texts()
        .concat();
    assert!(
        text.contains("UTC, etcd exited with code 137 (Error). At an earlier exit, the kubelet"),
        "{text}"
    );
}

#[test]
fn pending_change_is_advised_only_if_it_may_stop_the_restarts() {
    let probes = "[probes]\nliveness_threshold = 30\n";
    let upgrade = "[cluster]\nversion = '3.7.3'\n";
    for (change, is_advised) in
        [(probes.to_owned(), true), (upgrade.to_owned(), false), (format!("{upgrade}{probes}"), false)]
    {
        for code in [137, 2] {
            let mut world = exited(20, LastExit { code, ..third_kill() });
            world.desired = stack(&change);
            let remedy = format!("{:?}", world.report().remedy);
            let wanted = if is_advised { "Apply" } else { "find out what stops etcd" };
            assert!(remedy.contains(wanted), "{change}, code {code}: {remedy}");
        }
    }
}

#[test]
fn restarts_are_reported_even_if_the_kubelet_has_lost_the_last_exit() {
    let with_pod_age = |seconds: i64| {
        let mut world = exited(20, LastExit { started_at: None, code: LastExit::NO_RECORD, ..third_kill() });
        world.pods()[1].exited_at = None;
        world.pods()[1].created = ago(seconds);
        world.report()
    };
    let young = with_pod_age(130);
    assert!(young.attention.texts().concat().contains("orders-1 keeps restarting") && young.remedy.is_some());
    let old = with_pod_age(900_000);
    assert!(old.attention.is_empty() && old.notes.texts().concat().contains("no record of why"), "{old:?}");
}

#[test]
fn earlier_probe_failure_is_not_blamed_for_a_panic() {
    let probe = FailedProbe { kind: ProbeKind::Liveness, message: None, is_confirmed: false };
    let remedy = exited(20, LastExit { failed_probe: Some(probe), code: 2, ..third_kill() }).report().remedy;
    let remedy = format!("{remedy:?}");
    assert!(remedy.contains("what stops etcd") && !remedy.contains("liveness"), "{remedy}");
}

#[test]
fn one_liveness_kill_after_two_exits_while_joining_is_only_a_note() {
    for (count, needs_attention) in [(3, false), (5, true)] {
        let mut world = exited(20, LastExit { count, ..third_kill_by(ProbeKind::Liveness) });
        world.journal().run = Some(RunRecord { finished_at: ago(40), ..run(Default::default(), None) });
        let status = world.report();
        assert_eq!(status.needs_attention(), needs_attention, "{status:?}");
        assert!([status.notes, status.attention].concat().texts().concat().contains("liveness probe failed"));
    }
}

#[test]
fn clearing_an_alarm_is_advised_before_investigating_restarts() {
    let mut world = exited(20, third_kill());
    let member_id = world.etcd_state().membership.members[0].id;
    world.etcd_state().alarms.push(Alarm { member_id, name: "NOSPACE".into() });
    let remedy = format!("{:?}", world.report().remedy);
    assert!(remedy.contains("clears the NOSPACE alarm"), "{remedy}");
}

#[test]
fn members_that_all_stopped_at_once_are_pointed_out() {
    for (seconds_ago, is_together) in [([20, 21, 20], true), ([20, 21, 60], false)] {
        let once = LastExit { count: 1, started_at: ago(5000), ..third_kill() };
        let mut world = exited(20, once.clone());
        for (pod, seconds) in world.pods().iter_mut().zip(seconds_ago) {
            pod.exited_at = ago(seconds);
            pod.last_exit = Some(once.clone());
        }
        let notes = world.report().notes.texts().concat();
        assert!(notes.contains("restarted recently"), "{notes}");
        assert_eq!(notes.contains("All members stopped together"), is_together, "{notes}");
    }
}
