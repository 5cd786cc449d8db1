//! Simulates the record of client certificates, and tests removing a client with a fault injected at each call.

use std::collections::BTreeSet;

use etcdctl_stack::{
    desired::revocation::{STAMP, is_intact, serials_in, stamp_for},
    engine::execute::Failure,
    plan::{Ending, Intent},
    value::{
        certificate::{Serial, Side, Usage},
        object::{Kind, ObjectKey},
        revocation::{ClientCertificate, ClientRecord},
    },
};
use jiff::SignedDuration;

use crate::{
    drive::{Goal, fault_stride, goal, nothing_wrong, stack},
    operations::wanting,
    simulator::{Fault, Simulator, State},
};

const REMAINING: &str = "[tls.validity]\nleaf_days = 365\n[[tls.users]]\nname = \"remaining\"\n";
const FIRST: &str = "[[tls.users]]\nname = \"first\"\n";
const SECOND: &str = "[[tls.users]]\nname = \"second\"\n";

impl State {
    pub fn has_recorded_clients(&self) -> bool {
        self.secrets.get(&self.names.client_ca()).is_some_and(|ca| ca.clients.is_some())
    }

    /// Records the certificate that was just written to an application's Secret.
    pub fn record_issued(&mut self, key: &ObjectKey) -> Result<(), Failure> {
        let facts = self.secrets.get(key).and_then(|secret| secret.certificate.clone()?.ok());
        let facts =
            facts.filter(|facts| facts.usage == Usage::Client && self.names.is_application_secret(key));
        match facts.and_then(|facts| ClientCertificate::issued(&key.name, &facts)) {
            Some(certificate) => self.record_certificates(&[certificate]),
            None => Ok(()),
        }
    }

    pub fn record_certificates(&mut self, certificates: &[ClientCertificate]) -> Result<(), Failure> {
        let ca = self.secrets.get_mut(&self.names.client_ca());
        let ca = ca.ok_or_else(|| Failure::Refused("there is no client CA".into()))?;
        let record = ca.clients.get_or_insert(Ok(ClientRecord::default()));
        record.as_mut().expect("a readable record").add(certificates, self.now);
        Ok(())
    }

    /// While a pod or the template uses the list, the list must exist and must let the remaining clients in.
    pub fn judge_revocation_list(&mut self) {
        let set = self.objects.get(&self.names.stateful_set());
        let is_in_template = set.is_some_and(|set| stamp_of(&set.body["spec"]["template"]).is_some());
        if !is_in_template && self.stamps_of_pods().iter().all(Option::is_none) {
            return;
        }
        let list = self.objects.get(&self.names.revocation_list()).filter(|list| is_intact(list));
        let Some(revoked) = list.map(serials_in) else {
            return self.against(format!("every client is locked out after {}", self.last_call()));
        };
        let remaining = [self.serial_in("orders-operator"), self.serial_in("orders-user-remaining")];
        if remaining.iter().flatten().any(|serial| revoked.contains(serial)) {
            self.against(format!("a remaining client is revoked after {}", self.last_call()));
        }
    }

    pub fn stamps_of_pods(&self) -> Vec<Option<String>> {
        let stamp =
            |revision: &String| stamp_of(&self.revisions.iter().find(|(name, _)| name == revision)?.1);
        self.pods.values().map(|pod| stamp(&pod.revision)).collect()
    }

    fn serial_in(&self, secret: &str) -> Option<Serial> {
        let key = ObjectKey::new(Kind::Secret, &self.names.namespace, secret);
        self.secrets.get(&key)?.certificate.clone()?.ok()?.serial
    }

    /// Fails unless exactly these certificates are on the list, and every member has restarted since.
    fn enforces(&self, serials: &BTreeSet<Serial>) -> Result<(), String> {
        let listed = self.objects.get(&self.names.revocation_list()).map(serials_in);
        let stamps = self.stamps_of_pods();
        if listed.as_ref() != Some(serials) || stamps.iter().any(|stamp| *stamp != Some(stamp_for(serials))) {
            return Err(format!(
                "{listed:?} are revoked instead of {serials:?}, and the pods have {stamps:?}"
            ));
        }
        Ok(())
    }
}

fn stamp_of(template: &serde_json::Value) -> Option<String> {
    template["metadata"]["annotations"][STAMP].as_str().map(str::to_owned)
}

/// Returns a cluster with three clients whose certificates were renewed once, and the serial numbers of the clients
/// `first` and `second`.
fn renewed_once(members: usize, more: &str) -> (Simulator, [BTreeSet<Serial>; 2]) {
    let world = Simulator::new(stack(members, &format!("{more}{REMAINING}{FIRST}{SECOND}")));
    let serials = || ["orders-user-first", "orders-user-second"].map(|secret| world.read().serial_in(secret));
    goal(members).reached_from(&world).expect("the goal is reached");
    let [first, second] = serials();
    world.state.borrow_mut().now += SignedDuration::from_hours(24 * 300);
    goal(members).reached_from(&world).expect("the goal is reached");
    let [first_renewed, second_renewed] = serials();
    let both = [[first, first_renewed], [second, second_renewed]];
    let both = both.map(|serials| serials.into_iter().flatten().collect::<BTreeSet<_>>());
    assert_eq!(both.each_ref().map(BTreeSet::len), [2, 2]);
    (world, both)
}

fn removal(members: usize) -> Goal {
    Goal { members, deletes: true, downtime: members < 3, ..Goal::default() }
}

/// Injects a fault at each call of the run, and checks that the next runs finish the revocation under the same approval.
fn revokes_despite_faults(name: &str, world: &Simulator, goal: &Goal, serials: &BTreeSet<Serial>) {
    world.begin();
    let goal = Goal { undisturbed: true, ..goal.clone() };
    let finish = |world: &Simulator| goal.reached_from(world).and_then(|()| world.read().enforces(serials));
    let whole = world.clone();
    finish(&whole).expect("the run finishes");
    let faults = (0..whole.calls()).flat_map(|call| Fault::ALL.map(|fault| (call, fault)));
    let is_kill = |fault: Fault| matches!(fault, Fault::CrashBefore | Fault::CrashAfter);
    let sample =
        faults.enumerate().filter(|(index, (_, fault))| is_kill(*fault) || index % fault_stride(7) == 0);
    let wrong = sample.filter_map(|(_, (call, fault))| {
        let copy = world.clone();
        copy.fault(call, fault);
        finish(&copy).err().map(|why| format!("{name}, {fault:?} at call {call}: {why}"))
    });
    nothing_wrong(&wrong.collect::<Vec<_>>());
}

#[test]
fn killed_revocation_locks_out_no_remaining_client_and_is_finished_by_the_next_run() {
    for members in [1, 3] {
        let (world, [first, second]) = renewed_once(members, "");
        let without_first = wanting(&world, members, &format!("{REMAINING}{SECOND}"));
        revokes_despite_faults("the first revocation", &without_first, &removal(members), &first);
        removal(members).reached_from(&without_first).unwrap();
        let without_both = wanting(&without_first, members, REMAINING);
        revokes_despite_faults(
            "the second revocation",
            &without_both,
            &removal(members),
            &(&first | &second),
        );
    }
}

#[test]
fn members_without_volumes_keep_their_data_through_a_revocation() {
    let in_memory = "[storage]\nkind = \"memory\"\n";
    let (world, [first, _]) = renewed_once(3, in_memory);
    let world = wanting(&world, 3, &format!("{in_memory}{REMAINING}{SECOND}"));
    removal(3).reached_from(&world).unwrap();
    world.read().enforces(&first).unwrap();
}

#[test]
fn client_that_returns_after_a_killed_revocation_has_a_certificate_that_works() {
    let (world, _) = renewed_once(3, "");
    let world = wanting(&world, 3, &format!("{REMAINING}{SECOND}"));
    world.begin();
    let whole = world.clone();
    removal(3).reached_from(&whole).unwrap();
    for call in 0..whole.calls() {
        let killed = world.clone();
        killed.fault(call, Fault::CrashAfter);
        killed.run(&killed.plan());
        let reverted = wanting(&killed, 3, &format!("{REMAINING}{FIRST}{SECOND}"));
        goal(3).reached_from(&reverted).unwrap();
        let state = reverted.read();
        let revoked = state.objects.get(&state.names.revocation_list()).map_or_default(serials_in);
        assert!(!revoked.contains(&state.serial_in("orders-user-first").unwrap()), "killed at call {call}");
    }
}

#[test]
fn certificates_of_an_earlier_release_are_recorded_before_a_destroy_deletes_them() {
    let (world, _) = renewed_once(3, "");
    let current = world.read().serial_in("orders-user-first").unwrap();
    let ca = world.desired.names.client_ca();
    world.state.borrow_mut().secrets.get_mut(&ca).unwrap().clients = None;
    world.state.borrow_mut().rules.ends = true;
    world.state.borrow_mut().rules.downtime = true;
    world.run(&world.plan_with(&Intent { end: Some(Ending::Destroy), ..Intent::default() }));
    assert_eq!(world.read().serial_in("orders-user-first"), None);
    world.state.borrow_mut().rules.ends = false;

    let again = wanting(&world, 3, &format!("{REMAINING}{SECOND}"));
    removal(3).reached_from(&again).unwrap();
    again.read().enforces(&[current].into()).unwrap();
}

#[test]
fn revocation_lasts_through_a_rotation_of_the_client_ca() {
    let (world, [first, _]) = renewed_once(3, "");
    let world = wanting(&world, 3, &format!("{REMAINING}{SECOND}"));
    removal(3).reached_from(&world).unwrap();
    let intent = Intent { rotate: [Side::Client].into(), ..Intent::default() };
    Goal { intent, ..goal(3) }.reached_from(&world).unwrap();
    world.read().enforces(&first).unwrap();
}
