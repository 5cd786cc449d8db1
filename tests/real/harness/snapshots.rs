//! Helpers for restore tests: save a snapshot, simulate lost volumes and read a key back.

use crate::harness::kubernetes::Place;

pub const ALLOWED: [&str; 2] = ["--allow-downtime", "--allow-rollback"];

/// Saves a snapshot, and returns its file.
pub fn saved(place: &Place) -> String {
    place.tool("backup", &[]).expect(0).stdout.trim().to_owned()
}

/// Deletes the PVCs of these members, and waits until their new pods say that they have no data.
pub fn lose_volumes(place: &Place, ordinals: &[usize]) {
    let lost = || ordinals.iter().map(|ordinal| place.member(*ordinal));
    for member in lost() {
        place.kubectl(&["delete", "pvc", &place.pvc(&member), "--wait=false"]).expect(0);
        place.delete_pods(&[&member]);
    }
    lost().for_each(|member| place.stays_out(&member));
}

pub fn has(place: &Place, key: &str) -> String {
    place.etcdctl(&["get", key, "--print-value-only"]).expect(0).stdout.trim().to_owned()
}
