//! Simulates the storage driver that expands volumes, with the limits of real drivers.

use etcdctl_stack::{
    value::quantity::Quantity,
    world::observed::{ExpansionCause, ExpansionFailure},
};

use crate::simulator::Pvc;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Resizer {
    /// Grows a volume and its file system while they are in use.
    #[default]
    Online,
    /// Like `Online`, but refuses any larger size than this.
    UpTo(Quantity),
    /// Grows a file system only when a new pod mounts it.
    AtMount,
    /// Refuses to expand a volume that is in use.
    WhileDetached,
}

impl Resizer {
    /// What the driver does some time after a request.
    pub fn expand(self, pvc: &mut Pvc) {
        pvc.expansion_cause = match self {
            _ if pvc.requested <= pvc.capacity => None,
            Resizer::UpTo(maximum) if pvc.requested > maximum => Some(ExpansionCause::SizeRefused),
            Resizer::WhileDetached => Some(ExpansionCause::NeedsDetach),
            Resizer::AtMount => Some(ExpansionCause::NeedsRemount),
            Resizer::Online | Resizer::UpTo(_) => None,
        };
        if pvc.expansion_cause.is_none() {
            pvc.capacity = pvc.requested;
        }
    }
}

impl Pvc {
    pub fn waits_for_mount(&self) -> bool {
        self.expansion_cause == Some(ExpansionCause::NeedsRemount)
    }

    /// What the kubelet does when a new pod mounts the volume.
    pub fn mount(&mut self) {
        if self.waits_for_mount() {
            self.capacity = self.requested;
            self.expansion_cause = None;
        }
    }

    pub fn expansion_failure(&self) -> Option<ExpansionFailure> {
        Some(ExpansionFailure { cause: self.expansion_cause?, message: "the driver's error".to_owned() })
    }
}
