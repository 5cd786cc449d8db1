//! Provides ext4 volumes on loop devices, which fill up the way cloud disks do.

use std::{
    fs,
    process::Command,
    sync::atomic::{AtomicU32, Ordering},
};

use serde_json::json;

use crate::harness::kubernetes::{Ended, Place, kubectl, run};

/// A StorageClass with one volume of 1Gi on each node. Drop it after the place that uses it.
pub struct Disks {
    class: String,
    devices: Vec<String>,
    dir: tempfile::TempDir,
}

fn shell(script: &str, arguments: &[&str]) -> Ended {
    run(Command::new("sh").args(["-ec", script, "sh"]).args(arguments))
}

impl Disks {
    pub fn new() -> Self {
        static COUNTER: AtomicU32 = AtomicU32::new(0);
        let class = format!("ext4-{}-{}", std::process::id(), COUNTER.fetch_add(1, Ordering::Relaxed));
        let mut disks = Disks { class, devices: Vec::new(), dir: tempfile::tempdir().expect("a folder") };
        // The class allows a larger size, although nothing here could grow such a volume.
        let mut objects = vec![json!({
            "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": { "name": disks.class },
            "provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "WaitForFirstConsumer",
            "allowVolumeExpansion": true,
        })];
        for node in ["node-1", "node-2", "node-3"] {
            let script = r#"truncate -s 1G "$1"; mkfs.ext4 -q -m 0 -N 1024 "$1"; losetup --find --show "$1""#;
            let device = shell(script, &[&disks.path(node)]).expect(0).stdout.trim().to_owned();
            let on_node = json!({ "key": "kubernetes.io/hostname", "operator": "In", "values": [node] });
            objects.push(json!({
                "apiVersion": "v1", "kind": "PersistentVolume", "metadata": { "name": format!("{}-{node}", disks.class) },
                "spec": {
                    "storageClassName": disks.class, "capacity": { "storage": "1Gi" }, "accessModes": ["ReadWriteOnce"],
                    "local": { "path": device, "fsType": "ext4" },
                    "nodeAffinity": { "required": { "nodeSelectorTerms": [{ "matchExpressions": [on_node] }] } },
                },
            }));
            disks.devices.push(device);
        }
        let list = json!({ "apiVersion": "v1", "kind": "List", "items": objects });
        fs::write(disks.path("objects.json"), list.to_string()).expect("a writable folder");
        kubectl(&["create", "-f", &disks.path("objects.json")]).expect(0);
        disks
    }

    /// The section of a stack file for volumes of this size.
    pub fn storage(&self, size: &str) -> String {
        format!("[storage]\nclass = \"{}\"\nsize = \"{size}\"\n", self.class)
    }

    /// Leaves only so many kibibytes on the volume of a member.
    pub fn fill(&self, place: &Place, member: &str, left: u32) {
        let script = format!("fallocate -l $(($(stat -fc '%a * %S' .) - {left} * 1024 - 4096)) filler");
        self.on_volume(place, member, &script);
    }

    /// Leaves no room for another file on the volume of a member. etcd then fails at every start, whereas it may start
    /// and serve for a while on a volume that only lacks blocks.
    pub fn use_up_inodes(&self, place: &Place, member: &str) {
        self.on_volume(place, member, "mkdir filler; cd filler; seq 2048 | xargs touch 2> /dev/null || true");
    }

    pub fn free(&self, place: &Place, member: &str) {
        self.on_volume(place, member, "rm -r filler");
    }

    /// The UIDs of the members' PVCs, which stay the same unless one is deleted.
    pub fn pvcs(place: &Place) -> [String; 3] {
        [0, 1, 2].map(|ordinal| place.uid("pvc", &place.pvc(&place.member(ordinal))))
    }

    /// Runs a script in a second mount of the volume, which ends with the script.
    fn on_volume(&self, place: &Place, member: &str, script: &str) {
        let pvc = place.get("pvc", &place.pvc(member));
        let volume = place.get("pv", pvc["spec"]["volumeName"].as_str().expect("it is bound"));
        let device = volume["spec"]["local"]["path"].as_str().expect("a device");
        let mounted = format!(r#"mkdir -p "$2"; mount "$1" "$2"; cd "$2"; {script}"#);
        run(Command::new("unshare").args([
            "--mount",
            "sh",
            "-ec",
            &mounted,
            "sh",
            device,
            &self.path("mount"),
        ]))
        .expect(0);
    }

    fn path(&self, name: &str) -> String {
        self.dir.path().join(name).display().to_string()
    }
}

impl Drop for Disks {
    fn drop(&mut self) {
        kubectl(&["delete", "-f", &self.path("objects.json"), "--ignore-not-found", "--wait=false"]);
        // A device that is still mounted goes once its kubelet lets go.
        self.devices.iter().for_each(|device| drop(shell(r#"losetup --detach "$1""#, &[device])));
    }
}
