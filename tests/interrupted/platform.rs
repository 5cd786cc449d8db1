//! Simulates a platform on which a stack file can be wrong: its PVCs start out Pending, and some classes, sizes,
//! images, placements and resource requests never work.

use etcdctl_stack::{
    value::{object::items, quantity::Quantity},
    world::observed::{Event, StorageClass},
};
use jiff::SignedDuration;
use serde_json::Value;

use crate::{
    problems::OUT_OF_MEMORY,
    simulator::{Pvc, State},
};

/// The provisioner fails to create a larger volume.
const LARGEST_VOLUME: Quantity = Quantity::mebi(100 * 1024);
/// The API server refuses a larger PVC.
const STORAGE_QUOTA: Quantity = Quantity::mebi(1000 * 1024);

/// The member whose node has fewer than 32 CPUs.
const SMALL_NODE: usize = 1;

#[derive(Clone, Debug)]
pub struct Platform {
    pub default_class: &'static str,
    /// Whether the provisioner of the class `gp2` is installed. The class `local` always works.
    pub has_add_on: bool,
}

impl Platform {
    pub fn classes(&self) -> Vec<StorageClass> {
        let class = |name: &str| StorageClass {
            name: name.to_owned(),
            is_default: name == self.default_class,
            expandable: false,
            binding_mode: "WaitForFirstConsumer".into(),
            provisioner: None,
        };
        vec![class("gp2"), class("local")]
    }

    /// Returns the Pending PVC that the API server stores, or `None` if it refuses the PVC.
    pub fn admit(&self, pvc: Pvc, template: &Value) -> Option<Pvc> {
        let class = template["spec"]["storageClassName"].as_str().unwrap_or(self.default_class).to_owned();
        (pvc.requested <= STORAGE_QUOTA).then_some(Pvc { class, is_bound: false, ..pvc })
    }
}

impl Pvc {
    /// The `resourceVersion`, which changes when the PVC is bound.
    pub fn version(&self) -> &'static str {
        if self.is_bound { "1" } else { "0" }
    }
}

impl State {
    /// The provisioners: bind each PVC whose pod has a node.
    pub fn provision(&mut self) {
        let can_bind = |ordinal: &usize| {
            self.platform_problem(*ordinal).is_none_or(|(reason, _)| reason != "Unschedulable")
                && self.provisioning_event(*ordinal).is_none()
        };
        for ordinal in Vec::from_iter(self.pods.keys().copied().filter(can_bind)) {
            self.pvcs.entry(ordinal).and_modify(|pvc| pvc.is_bound = true);
        }
    }

    /// The Event that says why a PVC gets no volume.
    pub fn provisioning_event(&self, ordinal: usize) -> Option<Event> {
        let platform = self.platform.as_ref()?;
        let pvc = self.pvcs.get(&ordinal).filter(|pvc| !pvc.is_bound)?;
        let (reason, message) = if pvc.class == "gp2" && !platform.has_add_on {
            let message = "Waiting for a volume to be created either by the external provisioner \
                           'ebs.csi.aws.com' or manually by the system administrator.";
            ("ExternalProvisioning", message)
        } else if pvc.requested > LARGEST_VOLUME {
            ("ProvisioningFailed", "failed to provision volume: it is too large")
        } else {
            return None;
        };
        let pvc = Some(self.names.pvc(ordinal).name);
        Some(Event { pvc, reason: reason.into(), message: message.to_owned(), at: None })
    }

    /// The reason and the message for a pod whose template does not work on the platform.
    pub fn platform_problem(&self, ordinal: usize) -> Option<(&'static str, &'static str)> {
        self.platform.as_ref()?;
        let pod = self.pods.get(&ordinal)?;
        let (_, template) = self.revisions.iter().find(|(name, _)| *name == pod.revision)?;
        let container = &template["spec"]["containers"][0];
        let cpu = &container["resources"]["requests"]["cpu"];
        let image = container["image"].as_str()?;
        if template["spec"]["nodeSelector"]["pool"] == "missing" {
            Some(("Unschedulable", "3 node(s) didn't match Pod's node affinity/selector"))
        } else if cpu == "64" || cpu == "32" && ordinal == SMALL_NODE {
            Some(("Unschedulable", "3 Insufficient cpu"))
        } else if image.starts_with("missing.invalid/")
            || image.ends_with(".99") && !self.problems.has_late_image
        {
            Some(("ImagePullBackOff", "Back-off pulling image"))
        } else {
            None
        }
    }

    /// How much longer than usual etcd takes to start, as set by the variable `SLOW_START` in its template.
    pub fn start_delay(&self, ordinal: usize) -> SignedDuration {
        let mut variables =
            self.container(ordinal).into_iter().flat_map(|container| items(&container["env"]));
        let slow = variables.find(|variable| variable["name"] == "SLOW_START");
        SignedDuration::from_secs(slow.and_then(|slow| slow["value"].as_str()?.parse().ok()).unwrap_or(0))
    }

    /// Whether the template has a value that etcd rejects.
    pub fn has_rejected_flag(&self, ordinal: usize) -> bool {
        let mut arguments =
            self.container(ordinal).into_iter().flat_map(|container| items(&container["args"]));
        arguments.any(|argument| argument == "--cipher-suites=unknown")
    }

    /// The Event of a pod that mounts the Secret `nope`, which never exists.
    pub fn mount_event(&self, ordinal: usize) -> Option<Event> {
        self.platform.as_ref()?;
        let pod = self.pods.get(&ordinal)?;
        let (_, template) = self.revisions.iter().find(|(name, _)| *name == pod.revision)?;
        items(&template["spec"]["volumes"]).find(|volume| volume["secret"]["secretName"] == "nope")?;
        let message = "MountVolume.SetUp failed for volume \"x\" : secret \"nope\" not found".to_owned();
        Some(Event { pvc: None, reason: "FailedMount".into(), message, at: Some(self.now) })
    }

    /// Kills each etcd that has run for as many seconds as the variable `CRASH_AFTER` in its template says.
    pub fn kill_short_lived(&mut self) {
        for ordinal in Vec::from_iter(self.pods.keys().copied().filter(|_| self.platform.is_some())) {
            let is_lifetime = |variable: &&Value| variable["name"] == "CRASH_AFTER";
            let variable = self.container(ordinal).and_then(|etcd| items(&etcd["env"]).find(is_lifetime));
            let lifetime = variable.and_then(|variable| variable["value"].as_str()?.parse().ok());
            let end = self.pods[&ordinal].started_at.zip(lifetime);
            if self.runs(ordinal)
                && end.is_some_and(|(start, seconds)| start + SignedDuration::from_secs(seconds) <= self.now)
            {
                self.excuse();
                self.die(ordinal, OUT_OF_MEMORY);
            }
        }
    }

    pub fn is_held_by_platform(&self, ordinal: usize) -> bool {
        self.platform_problem(ordinal).is_some()
            || self.mount_event(ordinal).is_some()
            || self.pvcs.get(&ordinal).is_some_and(|pvc| !pvc.is_bound)
    }
}
