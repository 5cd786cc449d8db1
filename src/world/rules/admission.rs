//! Checks whether the API server would admit a member's replacement pod. If not, deleting the current pod would
//! leave the member down.
//!
//! The dry run of the replacement pod happens while the current pod still exists, so some rejections can be ignored.
//!
//! For example, a ResourceQuota allows 3 pods and 3 exist, so the dry run is rejected. The replacement still counts
//! as admitted, because deleting the current pod makes room for it. If 4 pods exist, it counts as rejected.

use std::collections::BTreeMap;

use crate::{value::quantity::Quantity, world::observed::DryRun};

/// Whether the API server would admit a replacement pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Admission<'a> {
    Admitted,
    /// The pod would be rejected with this error message.
    Refused(&'a str),
    /// The dry run was inconclusive for this reason.
    Unknown(&'a str),
}

/// Resource quantities, keyed by their names in a ResourceQuota.
pub type Amounts = BTreeMap<String, Quantity>;

/// Interprets the dry run of a replacement pod. `freed` is the current pod's quota usage, which is released when
/// that pod is deleted.
pub fn of_replacement_pod<'a>(dry_run: &'a DryRun, freed: Option<&Amounts>) -> Admission<'a> {
    match dry_run {
        // The API server checks for name conflicts after admission, so a conflict means that admission passed.
        DryRun::Accepted { .. } | DryRun::Exists | DryRun::Conflict { .. } => Admission::Admitted,
        DryRun::Rejected { message, .. } if fits_quota_after_deletion(message, freed) => Admission::Admitted,
        DryRun::Rejected { message, .. } => Admission::Refused(message),
        DryRun::Failed(reason) if reason.contains("failed calling webhook") => Admission::Refused(reason),
        DryRun::Failed(reason) => Admission::Unknown(reason),
        DryRun::NamespaceMissing => Admission::Unknown("the namespace does not exist"),
    }
}

/// Whether `message` is a quota error that deleting the current pod would resolve. The message looks like this:
///
/// ```text
/// exceeded quota: team, requested: pods=1, used: pods=3, limited: pods=3
/// ```
fn fits_quota_after_deletion(message: &str, freed: Option<&Amounts>) -> bool {
    let Some((_, quota)) = message.split_once("exceeded quota: ") else { return false };
    let amounts = |label: &str| -> Amounts {
        let list = quota.split_once(label).and_then(|(_, rest)| rest.split(", ").next());
        let pairs = list.into_iter().flat_map(|list| list.split(',')).filter_map(|pair| pair.split_once('='));
        pairs.filter_map(|(name, amount)| Some((name.to_owned(), amount.trim().parse().ok()?))).collect()
    };
    let used = amounts(", used: ");
    let limited = amounts(", limited: ");
    amounts(", requested: ").iter().all(|(name, requested)| {
        // In a quota, `cpu` means `requests.cpu`.
        let released =
            freed.and_then(|freed| freed.get(name).or_else(|| freed.get(&format!("requests.{name}"))));
        let increase = released.map_or(Quantity::ZERO, |released| *requested - *released);
        used.get(name).zip(limited.get(name)).is_none_or(|(used, limited)| *used + increase <= *limited)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_admitted(requested: &str, used: &str) -> bool {
        let message = format!(
            "pods \"a-0\" is forbidden: exceeded quota: team, requested: cpu={requested},pods=1, used: {used}, \
             limited: cpu=1,pods=3"
        );
        let freed = [("requests.cpu".to_owned(), Quantity::milli(100))].into();
        of_replacement_pod(&DryRun::Rejected { message, fields: Vec::new() }, Some(&freed))
            == Admission::Admitted
    }

    #[test]
    fn replacement_pod_fits_a_full_quota_but_not_an_exceeded_quota() {
        assert!(is_admitted("100m", "cpu=950m,pods=3"));
        assert!(!is_admitted("100m", "cpu=950m,pods=4") && !is_admitted("100m", "cpu=1100m,pods=3"));
    }

    #[test]
    fn larger_replacement_pod_needs_quota_only_for_the_increase() {
        assert!(is_admitted("150m", "cpu=950m,pods=3") && !is_admitted("200m", "cpu=950m,pods=3"));
        assert!(is_admitted("50m", "cpu=1050m,pods=3"));
    }
}
