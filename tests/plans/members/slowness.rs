//! How `status` uses metrics and logs to report slow disks, slow peer connections, memory pressure and
//! frequent leader elections.

use etcdctl_stack::{
    report::status::ClusterStatus,
    value::{
        metrics::{MemberMetrics, Recent},
        quantity::Quantity,
    },
};

use crate::{
    harness::worlds::{NOW, World},
    texts::Texts as _,
};

const FSYNC: &str = "etcd_disk_wal_fsync_duration_seconds_bucket{";
const TRIP: &str = "etcd_network_peer_round_trip_time_seconds_bucket{To=\"a2\",";

/// A histogram with so many fast samples, and so many slow ones that took just over this many seconds.
fn histogram(name: &str, fast: u32, slow: u32, over: f64) -> String {
    let all = fast + slow;
    format!("{name}le=\"{over}\"}} {fast}\n{name}le=\"{}\"}} {all}\n{name}le=\"+Inf\"}} {all}\n", over * 2.0)
}

fn status(page: &str, recent: Option<Recent>) -> ClusterStatus {
    status_in(World::bootstrapped(), page, recent)
}

fn status_in(mut world: World, page: &str, recent: Option<Recent>) -> ClusterStatus {
    let mut metrics = MemberMetrics::of_metrics(page);
    metrics.performance.recent = recent;
    world.etcd_state().metrics.insert("orders-1".into(), Ok(metrics));
    world.pods()[1].counted.insert("limits.memory".into(), Quantity::mebi(100));
    world.report()
}

#[test]
fn status_reports_latency_and_memory_metrics_only_above_their_thresholds() {
    let memory =
        |bytes: f64| format!("go_memstats_sys_bytes {bytes}\ngo_memstats_heap_released_bytes 5e+07\n");
    for (page, note, attention) in [
        (histogram(FSYNC, 900, 100, 0.008), "", ""),
        (histogram(FSYNC, 99_900, 100, 0.016), "", ""),
        (histogram(FSYNC, 20, 5, 0.016), "", ""),
        (histogram(FSYNC, 900, 100, 0.016), "the disk of orders-1 is slow", ""),
        (histogram(FSYNC, 900, 100, 0.512), "", "took over 512 ms"),
        (histogram(TRIP, 10, 50, 0.1024), "", ""),
        (histogram(TRIP, 10, 50, 0.2048), "the peer connection from orders-1 to orders-2 is slow", ""),
        (memory(1.4e8), "", ""),
        (memory(1.5e8), "", "orders-1 is using 95% of its 100Mi"),
    ] {
        let report = status(&page, None);
        for (lines, wanted) in [(report.notes, note), (report.attention, attention)] {
            assert!(
                lines.texts().concat().contains(wanted) && lines.len() == usize::from(!wanted.is_empty()),
                "{page}{lines:?}"
            );
        }
    }
}

#[test]
fn status_reports_frequent_elections_only_if_the_log_shows_that_they_are_recent() {
    let after = |elections| {
        let recent = Recent { elections, ..Recent::default() };
        status("etcd_server_leader_changes_seen_total 40\n", Some(recent)).attention.texts().concat()
    };
    assert_eq!(after(3), "");
    assert!(after(4).starts_with("the leader has changed 4 times in the last 15 minutes"));
}

#[test]
fn member_that_keeps_losing_the_same_leader_is_named_instead_of_a_longer_election_timeout() {
    let recent = Recent { elections: 1, leader_losses: 27, ..Recent::default() };
    let warning =
        status("etcd_server_leader_changes_seen_total 30\n", Some(recent)).attention.texts().concat();
    assert!(
        warning.contains("has lost its leader 27 times") && !warning.contains("election_timeout"),
        "{warning}"
    );
}

#[test]
fn neither_disk_nor_network_is_blamed_for_a_member_that_lacks_memory_or_is_down() {
    let slow = histogram(TRIP, 10, 50, 0.2048) + &histogram(FSYNC, 900, 100, 0.016);
    let blamed = |world: World, more: &str| {
        let said = status_in(world, &format!("{slow}{more}"), None).notes.texts().concat();
        ["the disk of", "the peer connection from"].map(|words| said.contains(words))
    };
    assert_eq!(blamed(World::bootstrapped(), ""), [true, true]);
    let full = "go_memstats_sys_bytes 1e8\ngo_memstats_heap_released_bytes 0\n";
    assert_eq!(blamed(World::bootstrapped(), full), [false, false]);
    let mut killed = World::bootstrapped();
    killed.pods()[2].killed_for_memory = Some(NOW);
    assert_eq!(blamed(killed, ""), [false, false]);
    let mut down = World::bootstrapped();
    down.etcd_state().statuses.insert("orders-2".into(), Err("connection refused".into()));
    assert_eq!(blamed(down, ""), [true, false]);
}

#[test]
fn warnings_about_elections_and_stalls_are_suppressed_for_15_minutes_after_an_oom_kill() {
    for (minutes, is_named) in [(14, false), (16, true)] {
        let mut world = World::bootstrapped();
        let recent = Recent { elections: 4, stalled_writes: 3, ..Recent::default() };
        world.pods()[2].killed_for_memory = Some(NOW - jiff::SignedDuration::from_mins(minutes));
        let said = status_in(world, "", Some(recent)).attention.texts().concat();
        assert_eq!(
            ["the leader has changed", "is slow"].map(|words| said.contains(words)),
            [is_named; 2],
            "{said}"
        );
    }
}

#[test]
fn status_falls_back_to_the_leader_change_metric_if_the_log_is_partial() {
    let notes = |is_partial| {
        let recent = Recent { is_partial, ..Recent::default() };
        status_in(World::bootstrapped(), "etcd_server_leader_changes_seen_total 9\n", Some(recent))
            .notes
            .texts()
            .concat()
    };
    assert!(notes(true).ends_with("Leader changes since the member started: 9") && notes(false).is_empty());
}
