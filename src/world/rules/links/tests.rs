//! Tests how the followers' logs add to what the metrics show.

use super::*;
use crate::{
    quickstart,
    value::vitals::Vitals,
    world::observed::{ForeignPod, Members},
};

/// Three healthy voters whose metrics show every connection, and the names and IDs of the two followers.
fn connected_voters() -> (EtcdReading, [(String, Id); 2]) {
    let Members::Read(mut reading) = quickstart::observed().members else { panic!("no members") };
    let connected = Some(reading.membership.members.iter().map(|member| member.id).collect());
    let vitals = Vitals { connected, ..Vitals::default() };
    reading.vitals = reading.statuses.keys().map(|name| (name.clone(), Ok(vitals.clone()))).collect();
    let with_id = |name: String| (name.clone(), reading.statuses[&name].as_ref().unwrap().member_id);
    let followers = Vec::from_iter(followers_to_check(&reading).into_iter().map(with_id));
    (reading, followers.try_into().unwrap())
}

fn logged(name: &str, peer: Id) -> (String, BTreeMap<Id, String>) {
    (name.to_owned(), [(peer, "i/o timeout".to_owned())].into())
}

#[test]
fn logs_of_both_followers_confirm_a_cut_that_no_metric_shows() {
    let (mut reading, [(first, first_id), (second, second_id)]) = connected_voters();
    add_mutual_failures(&mut reading, &[logged(&first, second_id), logged(&second, first_id)].into());
    let cuts = Vec::from_iter(confirmed_failures(&reading).iter().map(ToString::to_string));
    assert_eq!(cuts, [format!("{first} and {second} cannot reach each other (i/o timeout)")]);
    assert!(has_cut_that_depends_on_logs(&reading));

    reading.vitals.values_mut().flatten().for_each(|vitals| vitals.connected = Some([].into()));
    assert!(!has_cut_that_depends_on_logs(&reading));
}

#[test]
fn warning_about_a_restarted_peer_is_not_a_failure() {
    let (mut reading, [(first, _), (_, restarted)]) = connected_voters();
    add_mutual_failures(&mut reading, &[logged(&first, restarted)].into());
    assert_eq!(reported_failures(&reading), []);
}

/// The first follower has just restarted without peer TLS. It has dialled nobody, and the other follower's metrics show
/// it as disconnected. Another tool created the other pods, which use TLS on every side but `their_plain`.
fn after_first_restart_of_adoption(their_plain: &[Side]) -> (EtcdReading, [(String, Id); 2]) {
    let (mut reading, followers) = connected_voters();
    let [(restarted, _), (old, _)] = &followers;
    let mute = Vitals { connected: Some([].into()), dials_nobody: true, ..Vitals::default() };
    let stale = Vitals { connected: Some(reading.leader().into_iter().collect()), ..Vitals::default() };
    reading.vitals.extend([(restarted.clone(), Ok(mute)), (old.clone(), Ok(stale))]);
    let pod = |name: &String| {
        let pod = Pod { name: name.clone(), ..Pod::default() };
        if name == restarted {
            return Pod { plain: [Side::Peer].into(), ..pod };
        }
        let foreign = Some(ForeignPod { peer_urls: None });
        Pod { foreign, plain: their_plain.iter().copied().collect(), ..pod }
    };
    let pods = Vec::from_iter(reading.statuses.keys().map(pod));
    excuse_one_way_connections(&mut reading, &pods);
    (reading, followers)
}

#[test]
fn member_that_cannot_verify_its_adopted_peers_is_only_cut_off_if_their_logs_say_so() {
    let (mut reading, [(restarted, restarted_id), (old, old_id)]) = after_first_restart_of_adoption(&[]);
    assert_eq!(confirmed_failures(&reading), []);
    add_mutual_failures(&mut reading, &[logged(&restarted, old_id), logged(&old, restarted_id)].into());
    assert_eq!(confirmed_failures(&reading).len(), 1);
}

#[test]
fn member_that_cannot_dial_adopted_plaintext_peers_is_cut_off() {
    let (reading, _) = after_first_restart_of_adoption(&[Side::Peer]);
    assert_eq!(confirmed_failures(&reading).len(), 2);
}

#[test]
fn broken_connections_reduce_fault_tolerance_only_if_they_can_prevent_an_election() {
    let cut =
        |ends: [&str; 2]| Gap { is_one_way: false, ends: ends.map(str::to_owned), is_cut: true, error: None };
    assert_eq!(can_lose(&["a", "b", "c"], 3, &[]), 1);
    assert_eq!(can_lose(&["a", "b", "c"], 3, &[cut(["a", "c"])]), 0);
    let five = ["a", "b", "c", "d", "e"];
    assert_eq!(can_lose(&five, 5, &[cut(["a", "b"])]), 2);
    assert_eq!(can_lose(&five, 5, &[cut(["a", "b"]), cut(["a", "c"])]), 1);
    assert_eq!(can_lose(&["a"], 3, &[cut(["b", "c"])]), 0);
}
