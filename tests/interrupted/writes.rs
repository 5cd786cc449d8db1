//! Simulates the writes that only a few plans make: patching PVC metadata, writing application Secrets,
//! editing Helm releases, and recording next to the backups which data the user chose. Also tests some of
//! these writes, and that the simulator implements every write the executor can make.

use std::{collections::BTreeSet, path::Path};

use etcdctl_stack::{
    desired::{STACK_LABEL, missing_protection},
    engine::execute::Failure,
    plan::Intent,
    value::{
        binding::{Binding, Binds, Bound},
        object::{Kind, ObjectKey},
    },
    world::observed::{Effort, HelmRelease, KnownSnapshot, PartOfRelease, PreviousOwner, Snapshots},
};
use serde_json::{Value, json};

use crate::{
    adopting_clusters::made_by_others,
    drive::{Goal, bootstrapped, fault_stride, interrupted, nothing_wrong, stack},
    simulator::{Simulator, State},
};

/// The lines of a stack file that give an application a Secret in its own namespace.
pub const APPLICATION: &str = "[[tls.users]]\nname = \"app\"\nnamespace = \"shop\"\nsecret = \"etcd\"\n";

/// How the Secret of an application is found once it has been written.
pub fn written() -> Bound {
    Bound { exists: true, is_ours: true, is_current: true, ..Bound::default() }
}

/// Applies a merge patch to labels and annotations.
fn merge(metadata: &mut Value, patch: &Value) {
    for (field, values) in patch.as_object().into_iter().flatten() {
        for (name, value) in values.as_object().into_iter().flatten() {
            metadata[field][name] = value.clone();
        }
        if let Some(entries) = metadata[field].as_object_mut() {
            entries.retain(|_, value| !value.is_null());
        }
    }
}

impl State {
    /// Applies a merge patch. Nothing here reads the metadata of a pod.
    pub fn patch_metadata(&mut self, key: &ObjectKey, uid: &str, patch: &Value) -> Result<(), Failure> {
        if key.kind == Kind::Pod {
            return Ok(());
        }
        if let Some(object) = self.objects.get_mut(key) {
            merge(&mut object.body["metadata"], patch);
            return Ok(());
        }
        let pvc = self.ordinal_of(key).and_then(|ordinal| self.pvcs.get_mut(&ordinal));
        let pvc = pvc.filter(|pvc| pvc.uid == uid).ok_or(Failure::Stale("no such claim".into()))?;
        merge(&mut pvc.patched, patch);
        pvc.prunable &= !missing_protection(&json!({ "metadata": pvc.patched })).is_empty();
        Ok(())
    }

    pub fn bind(&mut self, binding: &Binding, binds: Binds) -> Result<(), Failure> {
        let has_certificate = self.secrets.get(&binding.original).is_some_and(|it| it.certificate.is_some());
        match binds {
            Binds::Nothing => self.bound.retain(|key| *key != binding.object.key),
            Binds::Password => {}
            Binds::Values | Binds::Renewal if has_certificate => {
                self.bound.insert(binding.object.key.clone());
            }
            Binds::Values | Binds::Renewal => {
                return Err(Failure::Refused(format!("`{}` has no certificate", binding.original).into()));
            }
        }
        Ok(())
    }

    /// Whether the StatefulSet is still that of another tool.
    pub fn is_of_others(&self) -> bool {
        self.objects.get(&self.names.stateful_set()).is_some_and(|set| set.label(STACK_LABEL).is_none())
    }

    fn part_of_release(&mut self) -> Option<&mut PartOfRelease> {
        self.previous_owner.as_mut()?.release.as_mut()?.part.as_mut()
    }

    pub fn take_out(&mut self, objects: &BTreeSet<String>) -> Result<(), Failure> {
        let part = self.part_of_release().ok_or(Failure::Refused("no such release".into()))?;
        part.objects.retain(|object| !objects.contains(object));
        part.is_current &= !part.objects.is_empty();
        Ok(())
    }

    /// The snapshots as a plan finds them.
    pub fn listed_snapshots(&self) -> Snapshots {
        let found = self.advised_snapshots();
        let places = vec!["/snapshots".into()];
        let mut listed = Snapshots { found, places, effort: Some(Effort::Thorough), ..Snapshots::default() };
        listed.ancestry.destroyed.clone_from(&self.problems.destroyed);
        listed
    }

    /// Once the chosen cluster has a snapshot of its own, those from before it are no longer advised.
    pub fn advised_snapshots(&self) -> Vec<KnownSnapshot> {
        let known = &self.problems.known;
        let first = known.iter().position(|one| Some(one.cluster_id) == self.problems.chosen);
        known[first.unwrap_or(0)..].to_vec()
    }

    pub fn mark_snapshots_destroyed(&mut self) -> Result<(), Failure> {
        assert!(self.pvcs.is_empty() && self.pods.is_empty(), "the data still exists");
        let names =
            self.problems.known.iter().filter_map(|known| Path::new(&known.path).file_stem()?.to_str());
        self.problems.destroyed = names.map(str::to_owned).collect();
        Ok(())
    }

    pub fn give_up_other_snapshots(&mut self, via: usize) -> Result<(), Failure> {
        self.served_by(via)?;
        self.problems.chosen = self.data(via).map(|data| data.cluster);
        Ok(())
    }
}

/// A method that is left to the trait would refuse every plan that needs it, or do nothing.
#[test]
fn simulator_implements_every_write_method_of_the_executor() {
    let held = include_str!("../../src/engine/execute/held.rs");
    let (_, writes) = held.split_once("    under_the_lock! {").expect("the list of writes");
    let names: Vec<&str> =
        writes.split("fn ").skip(1).filter_map(|rest| Some(rest.split_once('(')?.0)).collect();
    assert!(names.contains(&"bind") && names.contains(&"take_out"), "{names:?}");
    let is_missing = |name: &&str| !include_str!("world.rs").contains(&format!("async fn {name}("));
    assert_eq!(names.into_iter().filter(is_missing).collect::<Vec<_>>(), [""; 0]);
}

fn after_every_fault(name: &str, world: &Simulator, goal: &Goal, usual: usize) {
    nothing_wrong(&interrupted(name, world, goal, fault_stride(usual)).1);
    goal.reached_from(world).expect("without faults");
}

#[test]
fn application_secret_is_created_and_deleted_with_its_tls_user() {
    let mut world = bootstrapped(3);
    let goal = Goal { members: 3, deletes: true, ..Goal::default() };
    for (lines, secrets) in [(APPLICATION, 1), ("", 0)] {
        world.desired = stack(3, lines);
        after_every_fault("the Secret of an application", &world, &goal, 1);
        assert_eq!(world.read().bound.len(), secrets);
    }
}

#[test]
fn adopting_a_subchart_removes_its_objects_from_the_parent_helm_release() {
    let world = made_by_others(3);
    let objects = ["StatefulSet/orders".to_owned()].into();
    let part = Some(PartOfRelease { objects, is_current: true, ..PartOfRelease::default() });
    let runs = ["Deployment/web".to_owned()].into();
    let release = Some(HelmRelease { name: "shop".into(), namespace: "ns".into(), runs, part });
    world.state.borrow_mut().previous_owner = Some(PreviousOwner { release, ..PreviousOwner::default() });
    let adopt = ["StatefulSet/orders".parse().expect("an object")].into();
    let goal = Goal { members: 3, intent: Intent { adopt, ..Intent::default() }, ..Goal::default() };
    after_every_fault("a subchart", &world, &goal, 13);
    assert_eq!(world.state.borrow_mut().part_of_release().map(|part| part.objects.len()), Some(0));
}
