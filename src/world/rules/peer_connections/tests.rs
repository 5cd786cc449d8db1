//! Tests how the followers' logs add to what the metrics show.

use super::*;
use crate::{
    quickstart,
    value::metrics::MemberMetrics,
    world::observed::{ForeignPod, Members},
};

/// Three healthy voters whose metrics show every connection, and the names and IDs of the two followers.
fn connected_voters() -> (EtcdState, [(String, Id); 2]) {
    let Members::Read(mut etcd_state) = quickstart::observed().members else { panic!("no members") };
    let connected = Some(etcd_state.membership.members.iter().map(|member| member.id).collect());
    let metrics = MemberMetrics { connected, ..MemberMetrics::default() };
    etcd_state.metrics = etcd_state.statuses.keys().map(|name| (name.clone(), Ok(metrics.clone()))).collect();
    let with_id = |name: String| (name.clone(), etcd_state.statuses[&name].as_ref().unwrap().member_id);
    let followers = Vec::from_iter(followers_to_check(&etcd_state).into_iter().map(with_id));
    (etcd_state, followers.try_into().unwrap())
}

fn logged(name: &str, peer: Id) -> (String, BTreeMap<Id, String>) {
    (name.to_owned(), [(peer, "i/o timeout".to_owned())].into())
}

#[test]
fn logs_of_both_followers_confirm_a_failure_that_no_metric_shows() {
    let (mut etcd_state, [(first, first_id), (second, second_id)]) = connected_voters();
    add_mutual_failures(&mut etcd_state, &[logged(&first, second_id), logged(&second, first_id)].into());
    let peer_failures = Vec::from_iter(confirmed_failures(&etcd_state).iter().map(ToString::to_string));
    assert_eq!(peer_failures, [format!("{first} and {second} cannot reach each other (i/o timeout)")]);
    assert!(has_failure_that_depends_on_logs(&etcd_state));

    etcd_state.metrics.values_mut().flatten().for_each(|metrics| metrics.connected = Some([].into()));
    assert!(!has_failure_that_depends_on_logs(&etcd_state));
}

#[test]
fn warning_about_a_restarted_peer_is_not_a_failure() {
    let (mut etcd_state, [(first, _), (_, restarted)]) = connected_voters();
    add_mutual_failures(&mut etcd_state, &[logged(&first, restarted)].into());
    assert_eq!(reported_failures(&etcd_state), []);
}

/// The first follower has just restarted without peer TLS. It has dialled nobody, and the other follower's metrics show
/// it as disconnected. Another tool created the other pods, which use TLS on every side but `their_plain`.
fn after_first_restart_of_adoption(their_plain: &[Side]) -> (EtcdState, [(String, Id); 2]) {
    let (mut etcd_state, followers) = connected_voters();
    let [(restarted, _), (old, _)] = &followers;
    let unable_to_dial =
        MemberMetrics { connected: Some([].into()), dials_nobody: true, ..MemberMetrics::default() };
    let stale = MemberMetrics {
        connected: Some(etcd_state.leader().into_iter().collect()),
        ..MemberMetrics::default()
    };
    etcd_state.metrics.extend([(restarted.clone(), Ok(unable_to_dial)), (old.clone(), Ok(stale))]);
    let pod = |name: &String| {
        let pod = Pod { name: name.clone(), ..Pod::default() };
        if name == restarted {
            return Pod { plain: [Side::Peer].into(), ..pod };
        }
        let foreign = Some(ForeignPod { peer_urls: None });
        Pod { foreign, plain: their_plain.iter().copied().collect(), ..pod }
    };
    let pods = Vec::from_iter(etcd_state.statuses.keys().map(pod));
    excuse_one_way_connections(&mut etcd_state, &pods);
    (etcd_state, followers)
}

#[test]
fn member_that_cannot_verify_its_adopted_peers_is_only_cut_off_if_their_logs_say_so() {
    let (mut etcd_state, [(restarted, restarted_id), (old, old_id)]) = after_first_restart_of_adoption(&[]);
    assert_eq!(confirmed_failures(&etcd_state), []);
    add_mutual_failures(&mut etcd_state, &[logged(&restarted, old_id), logged(&old, restarted_id)].into());
    assert_eq!(confirmed_failures(&etcd_state).len(), 1);
}

#[test]
fn member_that_cannot_dial_adopted_plaintext_peers_is_cut_off() {
    let (etcd_state, _) = after_first_restart_of_adoption(&[Side::Peer]);
    assert_eq!(confirmed_failures(&etcd_state).len(), 2);
}

#[test]
fn broken_connections_reduce_fault_tolerance_only_if_they_can_prevent_an_election() {
    let failure = |ends: [&str; 2]| PeerFailure {
        is_one_way: false,
        ends: ends.map(str::to_owned),
        is_confirmed: true,
        error: None,
    };
    assert_eq!(can_lose(&["a", "b", "c"], 3, &[]), 1);
    assert_eq!(can_lose(&["a", "b", "c"], 3, &[failure(["a", "c"])]), 0);
    let five = ["a", "b", "c", "d", "e"];
    assert_eq!(can_lose(&five, 5, &[failure(["a", "b"])]), 2);
    assert_eq!(can_lose(&five, 5, &[failure(["a", "b"]), failure(["a", "c"])]), 1);
    assert_eq!(can_lose(&["a"], 3, &[failure(["b", "c"])]), 0);
}
