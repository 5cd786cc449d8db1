//! Tests stacks on CSI disks, which the driver in `tests/cluster/programs/disks` provides. Each test runs a driver of its
//! own, with the limits that the test is about.

use std::process::Command;

use serde_json::json;

use crate::harness::{
    changing::members,
    kubernetes::{Ended, Place, kubectl, wait_until},
    own_cluster::own,
    script::Script,
    typing::quoted,
};

mod growing;
mod nodes;
mod operations;
mod waiting;

/// A running driver. Start it before creating any `Place`, so that it is still there to delete the disks.
struct Driver {
    class: String,
    _script: Script,
}

impl Driver {
    /// Returns `None` on a cluster that is not the tests' own.
    fn start(flags: &[&str]) -> Option<Self> {
        let program = own("CLUSTER_DISKS", "a CSI driver")?;
        let (script, class) = Script::start(Command::new(program).args(flags));
        Some(Driver { class, _script: script })
    }

    /// A stack file with disks of this size. It ends in `[storage]`.
    fn stack(&self, count: usize, size: &str) -> String {
        format!("{}[storage]\nclass = '{}'\nsize = '{size}'\n", members(count), self.class)
    }

    /// Creates the PVC `backups`.
    fn create_backup_pvc(&self, place: &Place, size: &str) {
        let pvc = json!({
            "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "backups" },
            "spec": {
                "storageClassName": self.class, "accessModes": ["ReadWriteOnce"],
                "resources": { "requests": { "storage": size } },
            },
        });
        place.kubectl_with(&pvc, &["create"]);
    }
}

/// Returns a field of each of the first three members' PVCs.
fn of_pvcs(place: &Place, pointer: &str) -> [String; 3] {
    [0, 1, 2].map(|ordinal| {
        let pvc = place.get("pvc", &place.pvc(&place.member(ordinal)));
        pvc.pointer(pointer).and_then(|field| field.as_str()).unwrap_or_default().to_owned()
    })
}

fn volumes(place: &Place) -> [String; 3] {
    of_pvcs(place, "/spec/volumeName")
}

fn capacities(place: &Place) -> [String; 3] {
    of_pvcs(place, "/status/capacity/storage")
}

fn node_of(place: &Place, pod: &str) -> String {
    place.get("pod", pod)["spec"]["nodeName"].as_str().unwrap_or_default().to_owned()
}

#[track_caller]
fn wait_until_deleted(volume: &str) {
    wait_until("the driver has deleted the disk", 120, || {
        kubectl(&["get", "pv", volume, "--ignore-not-found"]).expect(0).stdout.is_empty()
    });
}

/// Pastes the first command in the output that begins with these words.
#[track_caller]
fn paste(place: &Place, output: &Ended, words: &str) -> Ended {
    let text = format!("{}{}", output.stdout, output.stderr);
    let commands = quoted(&text, words);
    place.types(commands.first().unwrap_or_else(|| panic!("`{words}` is not suggested in:\n{text}")))
}
