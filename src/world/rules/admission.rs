//! Whether the API server would admit the pod that takes the place of a member's present one.

use crate::{value::quantity::Quantity, world::observed::Proposal};

/// What the answer to a dry-run means for that pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Admission<'a> {
    Admitted,
    /// With the server's words.
    Refused(&'a str),
    /// With the reason why the dry-run says nothing.
    Unknown(&'a str),
}

/// Judges the answer to a dry-run of a pod that exists.
pub fn of_successor(answer: &Proposal) -> Admission<'_> {
    match answer {
        // Names are checked after admission.
        Proposal::Accepted { .. } | Proposal::Exists | Proposal::Conflict { .. } => Admission::Admitted,
        Proposal::Rejected { message, .. } if fits_once_deleted(message) => Admission::Admitted,
        Proposal::Rejected { message, .. } => Admission::Refused(message),
        Proposal::Failed(reason) if reason.contains("failed calling webhook") => Admission::Refused(reason),
        Proposal::Failed(reason) => Admission::Unknown(reason),
        Proposal::NamespaceMissing => Admission::Unknown("the namespace does not exist"),
    }
}

/// Whether a quota only refuses the pod because the present one still counts:
///
/// ```text
/// exceeded quota: team, requested: pods=1, used: pods=3, limited: pods=3
/// ```
fn fits_once_deleted(message: &str) -> bool {
    let amounts = |list: &str| -> Vec<Option<Quantity>> {
        list.split(',').map(|one| one.split_once('=')?.1.trim().parse().ok()).collect()
    };
    let Some((_, quota)) = message.split_once("exceeded quota: ") else { return false };
    let lists = quota.split_once(", used: ").and_then(|(_, rest)| rest.split_once(", limited: "));
    lists.is_none_or(|(used, limited)| {
        let mut pairs = amounts(used).into_iter().zip(amounts(limited));
        pairs.all(|(used, limited)| used.zip(limited).is_none_or(|(used, limited)| used <= limited))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_quota_has_room_for_a_successor_and_an_overdrawn_one_has_not() {
        let is_admitted = |used: &str| {
            let message = format!(
                "pods \"a-0\" is forbidden: exceeded quota: team, requested: pods=1,requests.cpu=100m, used: {used}, \
                 limited: pods=3,requests.cpu=1"
            );
            of_successor(&Proposal::Rejected { message, fields: Vec::new() }) == Admission::Admitted
        };
        assert!(is_admitted("pods=3,requests.cpu=950m"));
        assert!(!is_admitted("pods=4,requests.cpu=950m") && !is_admitted("pods=3,requests.cpu=1100m"));
    }
}
