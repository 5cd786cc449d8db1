//! The effects of a plan that need the user's consent, because they cannot be undone or make the cluster unavailable.
//!
//! A plan [needs](Draft::grants) a list of grants. The user gives a set of flags, and the grants without their flag are
//! [missing](super::allowances::Allowances::missing).

use std::fmt::{self, Display};

use crate::{
    plan::{Cost, Draft},
    value::{
        object::{Kind, Named},
        safeguard::Safeguard,
    },
};

/// One effect that needs consent. Each grant has a flag and a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Grant {
    /// The data of this PVC is deleted.
    DataLoss(String),
    /// The data of this PVC is lost if an autoscaler removes its node.
    DataAtRisk(String),
    /// This object is deleted, and cannot be created again as it is. For a `Client`, its certificates are revoked.
    Delete(Named),
    /// This safeguard is given up.
    GiveUp(Safeguard),
    /// The cluster is unavailable while this member restarts or stops.
    Downtime(String),
    /// Clients may see older data.
    Rollback,
    /// Clients get an empty cluster in place of a lost one.
    EmptyCluster,
}

/// An `--allow-…` flag, with one of its values.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Flag {
    /// `--allow-data-loss`, with the name of a PVC or `all`.
    DataLoss(String),
    /// `--allow-delete`.
    Delete(Named),
    /// `--allow-downtime`.
    Downtime,
    /// `--allow-rollback`.
    Rollback,
}

impl Grant {
    /// Returns the flag that gives this grant.
    pub fn flag(&self) -> Flag {
        match self {
            Grant::DataLoss(pvc) | Grant::DataAtRisk(pvc) => Flag::DataLoss(pvc.clone()),
            Grant::Delete(object) => Flag::Delete(object.clone()),
            Grant::GiveUp(safeguard) => Flag::Delete(safeguard.allowance()),
            Grant::Downtime(_) => Flag::Downtime,
            Grant::Rollback | Grant::EmptyCluster => Flag::Rollback,
        }
    }

    /// Says what `plan` does that needs this grant.
    pub fn sentence(&self, plan: &Draft) -> String {
        match self {
            Grant::DataLoss(pvc) => format!("the plan deletes the data of PVC `{pvc}`"),
            Grant::DataAtRisk(pvc) => format!(
                "the autoscaler may delete the data of PVC `{pvc}` when it removes the PVC's node for being empty"
            ),
            Grant::Delete(Named { kind: Kind::Client, name }) => {
                format!("the plan permanently revokes the certificates of `{name}`")
            }
            Grant::Delete(object) => format!("the plan permanently deletes `{object}`"),
            Grant::GiveUp(safeguard) => format!("the plan {}", safeguard.effect()),
            Grant::Downtime(member) => match plan.pause() {
                Some(when) => format!("the cluster will be unavailable {when}"),
                None => format!("the cluster will be unavailable while `{member}` restarts"),
            },
            Grant::Rollback => "clients may see older data".to_owned(),
            Grant::EmptyCluster => "clients get an empty cluster".to_owned(),
        }
    }
}

impl Flag {
    /// Returns the flag without its value, such as `--allow-delete`.
    fn name(&self) -> &'static str {
        match self {
            Flag::DataLoss(_) => "--allow-data-loss",
            Flag::Delete(_) => "--allow-delete",
            Flag::Downtime => "--allow-downtime",
            Flag::Rollback => "--allow-rollback",
        }
    }

    fn value(&self) -> Option<String> {
        match self {
            Flag::DataLoss(pvc) => Some(pvc.clone()),
            Flag::Delete(object) => Some(object.to_string()),
            Flag::Downtime | Flag::Rollback => None,
        }
    }

    /// Returns the diagnostic code for a plan that lacks this flag.
    pub(crate) fn code(&self) -> &'static str {
        match self {
            Flag::DataLoss(_) => "plan::needs_data_loss",
            Flag::Delete(_) => "plan::needs_delete",
            Flag::Downtime => "plan::needs_downtime",
            Flag::Rollback => "plan::needs_rollback",
        }
    }
}

impl Display for Flag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value() {
            Some(value) => write!(f, "{} {value}", self.name()),
            None => f.write_str(self.name()),
        }
    }
}

/// Grants, grouped by their flag.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Grants(pub Vec<Grant>);

impl Draft {
    /// Returns the grants that the plan needs. Those of one kind are in the order of the steps.
    pub fn grants(&self) -> Grants {
        let mut grants = Vec::new();
        for cost in self.steps.iter().flat_map(|step| &step.costs) {
            let grant = match cost {
                Cost::DataLoss { pvc } => Grant::DataLoss(pvc.clone()),
                Cost::EmptiedNode { pvc, in_bucket: false } => Grant::DataAtRisk(pvc.clone()),
                Cost::Deletion { object } => Grant::Delete(object.clone()),
                Cost::Safeguard { safeguard, needs_consent: true } => Grant::GiveUp(*safeguard),
                Cost::Downtime { member } => Grant::Downtime(member.clone()),
                Cost::Rollback if self.replaces_lost_cluster() => Grant::EmptyCluster,
                Cost::Rollback => Grant::Rollback,
                Cost::Restart { .. }
                | Cost::EmptiedNode { in_bucket: true, .. }
                | Cost::Safeguard { needs_consent: false, .. } => continue,
            };
            if !grants.contains(&grant) {
                grants.push(grant);
            }
        }
        grants.sort_by_key(|grant| (grant.flag().name(), matches!(grant, Grant::DataAtRisk(_))));
        Grants(grants)
    }
}

impl Grants {
    /// Whether nothing needs consent.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether any grant has a lasting effect, which all but downtime have.
    pub fn has_lasting_effect(&self) -> bool {
        self.0.iter().any(|grant| !matches!(grant, Grant::Downtime(_)))
    }

    /// Whether clients may see older data, or none.
    pub fn rolls_back(&self) -> bool {
        self.0.iter().any(|grant| grant.flag() == Flag::Rollback)
    }

    /// Returns the PVCs whose data is deleted.
    pub fn deleted_pvcs(&self) -> Vec<String> {
        self.select(|grant| if let Grant::DataLoss(pvc) = grant { Some(pvc) } else { None })
    }

    /// Returns the PVCs whose data an autoscaler may delete.
    pub fn pvcs_at_risk(&self) -> Vec<String> {
        self.select(|grant| if let Grant::DataAtRisk(pvc) = grant { Some(pvc) } else { None })
    }

    /// Returns the objects that are deleted permanently.
    pub fn deleted_objects(&self) -> Vec<Named> {
        self.select(|grant| if let Grant::Delete(object) = grant { Some(object) } else { None })
    }

    /// Returns [`Grants::deleted_objects`] as the object of a sentence, such as "This deletes …".
    pub fn describe_deleted_objects(&self) -> Vec<String> {
        let describe = |object: Named| match object.kind {
            Kind::Client => format!("the current certificates of {}", object.name),
            _ => object.to_string(),
        };
        self.deleted_objects().into_iter().map(describe).collect()
    }

    /// Returns the safeguards that are given up.
    pub fn safeguards(&self) -> Vec<Safeguard> {
        self.select(|grant| if let Grant::GiveUp(safeguard) = grant { Some(safeguard) } else { None })
    }

    /// Returns the members whose restart or stop makes the cluster unavailable.
    pub fn downtime(&self) -> Vec<String> {
        self.select(|grant| if let Grant::Downtime(member) = grant { Some(member) } else { None })
    }

    fn select<T: Clone>(&self, subject: fn(&Grant) -> Option<&T>) -> Vec<T> {
        self.0.iter().filter_map(subject).cloned().collect()
    }

    /// Returns the flags that give exactly these grants, as a user types them.
    pub fn flags(&self) -> Vec<String> {
        let flags = Vec::from_iter(self.0.iter().map(Grant::flag));
        let join = |same: &[Flag]| {
            let more_values = same[1..].iter().filter_map(Flag::value).map(|value| format!(",{value}"));
            format!("{}{}", same[0], String::from_iter(more_values))
        };
        flags.chunk_by(|first, second| first.name() == second.name()).map(join).collect()
    }
}
