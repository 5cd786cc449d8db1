//! Would the API server admit the pod that takes the place of a member's present one? If not, deleting the present
//! pod would leave the member down.
//!
//! The new pod is the *successor*. It is tried in a dry-run while the present pod still exists, so the answer needs
//! interpreting.
//!
//! For example, a quota allows 3 pods and 3 exist, so the dry-run is refused. The successor counts as admitted all
//! the same, because deleting the present pod frees a place. With 4 pods, it counts as refused.

use std::collections::BTreeMap;

use crate::{value::quantity::Quantity, world::observed::Proposal};

/// What the answer to a dry-run means for the successor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Admission<'a> {
    Admitted,
    /// The successor would be refused, with these words of the API server.
    Refused(&'a str),
    /// The dry-run says nothing, for this reason.
    Unknown(&'a str),
}

/// Amounts by the names that quotas have for them.
pub type Amounts = BTreeMap<String, Quantity>;

/// Judges the answer to a dry-run of a pod whose predecessor still exists. `freed` is what quotas count for the
/// predecessor, and so get back when it is deleted.
pub fn of_successor<'a>(answer: &'a Proposal, freed: Option<&Amounts>) -> Admission<'a> {
    match answer {
        // The API server checks names after admission, so a pod whose name is taken has been admitted.
        Proposal::Accepted { .. } | Proposal::Exists | Proposal::Conflict { .. } => Admission::Admitted,
        Proposal::Rejected { message, .. } if fits_once_deleted(message, freed) => Admission::Admitted,
        Proposal::Rejected { message, .. } => Admission::Refused(message),
        Proposal::Failed(reason) if reason.contains("failed calling webhook") => Admission::Refused(reason),
        Proposal::Failed(reason) => Admission::Unknown(reason),
        Proposal::NamespaceMissing => Admission::Unknown("the namespace does not exist"),
    }
}

/// Whether a quota only refuses the successor because the present pod still counts. Reads the amounts from the API
/// server's message:
///
/// ```text
/// exceeded quota: team, requested: pods=1, used: pods=3, limited: pods=3
/// ```
fn fits_once_deleted(message: &str, freed: Option<&Amounts>) -> bool {
    let Some((_, quota)) = message.split_once("exceeded quota: ") else { return false };
    let amounts = |label: &str| -> Amounts {
        let list = quota.split_once(label).and_then(|(_, rest)| rest.split(", ").next());
        let pairs = list.into_iter().flat_map(|list| list.split(',')).filter_map(|pair| pair.split_once('='));
        pairs.filter_map(|(name, amount)| Some((name.to_owned(), amount.trim().parse().ok()?))).collect()
    };
    let (used, limited) = (amounts(", used: "), amounts(", limited: "));
    amounts(", requested: ").iter().all(|(name, requested)| {
        // In a quota, `cpu` means `requests.cpu`.
        let own = freed.and_then(|freed| freed.get(name).or_else(|| freed.get(&format!("requests.{name}"))));
        let more = own.map_or(Quantity::ZERO, |own| *requested - *own);
        used.get(name).zip(limited.get(name)).is_none_or(|(used, limited)| *used + more <= *limited)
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
        of_successor(&Proposal::Rejected { message, fields: Vec::new() }, Some(&freed)) == Admission::Admitted
    }

    #[test]
    fn a_full_quota_has_room_for_a_successor_and_an_overdrawn_one_has_not() {
        assert!(is_admitted("100m", "cpu=950m,pods=3"));
        assert!(!is_admitted("100m", "cpu=950m,pods=4") && !is_admitted("100m", "cpu=1100m,pods=3"));
    }

    #[test]
    fn a_larger_successor_needs_room_for_the_difference() {
        assert!(is_admitted("150m", "cpu=950m,pods=3") && !is_admitted("200m", "cpu=950m,pods=3"));
        assert!(is_admitted("50m", "cpu=1050m,pods=3"));
    }
}
