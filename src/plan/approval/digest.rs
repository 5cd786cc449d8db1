//! The digest that ties an approval to a plan.

use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::{plan::Basis, value::canonical::sha256};

/// A plan's fingerprint, as 64 hexadecimal digits.
///
/// The first 32 digits (128 bits) bind the approval. They come from the SHA-256 of the plan's [`Basis`] as
/// canonical JSON. They are followed by four digits from the SHA-256 of each of the eight [`Part`]s, so that two
/// digests are enough to tell which parts of their plans differ.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Digest(pub String);

/// A part of a plan that has its own digits in the digest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Part {
    /// The version of the plan format.
    Semantics,
    /// The validated stack file.
    Stack,
    /// The requested one-time operations.
    AskedFor,
    /// The identity of the namespace or, if it does not exist yet, of the Kubernetes cluster.
    Cluster,
    /// The live and proposed objects, and the members' PVCs.
    Objects,
    /// The fields set by other field managers.
    Foreign,
    /// The etcd members.
    Members,
    /// The plan's steps.
    Steps,
}

impl Part {
    /// All parts, in the order in which they appear in a digest.
    pub const ALL: [Part; 8] = [
        Part::Semantics,
        Part::Stack,
        Part::AskedFor,
        Part::Cluster,
        Part::Objects,
        Part::Foreign,
        Part::Members,
        Part::Steps,
    ];

    fn value_in(self, basis: &Basis) -> Value {
        match self {
            Part::Semantics => json!(basis.semantics),
            Part::Stack => json!(basis.stack),
            Part::AskedFor => json!(basis.asked_for),
            Part::Cluster => json!(basis.cluster),
            Part::Objects => json!([basis.objects, basis.pvcs]),
            Part::Foreign => json!(basis.foreign),
            Part::Members => json!(basis.members),
            Part::Steps => json!(basis.steps),
        }
    }
}

impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Part::Semantics => "the plan format of this version",
            Part::Stack => "the stack file",
            Part::AskedFor => "one-time operations",
            Part::Cluster => "the cluster, or its namespace",
            Part::Objects => "the objects",
            Part::Foreign => "foreign fields",
            Part::Members => "the etcd members",
            Part::Steps => "the steps",
        })
    }
}

/// The number of leading digits that bind an approval.
const BINDING_DIGITS: usize = 32;

const DIGITS_PER_PART: usize = 4;

impl Digest {
    /// Computes the digest of a plan from its basis.
    pub fn of(basis: &Basis) -> Self {
        let parts = Part::ALL.iter().map(|part| sha256(&part.value_in(basis))[..DIGITS_PER_PART].to_owned());
        Digest(sha256(&json!(basis))[..BINDING_DIGITS].to_owned() + &parts.collect::<String>())
    }

    /// Formats the first eight digits for display, as in `7f3a-91c2`. This is too short to bind an approval in
    /// automation.
    pub fn short(&self) -> String {
        let hex = &self.0;
        match (hex.get(..4), hex.get(4..8)) {
            (Some(first), Some(second)) => format!("{first}-{second}"),
            _ => hex.clone(),
        }
    }

    /// Returns the parts in which `other` differs from this digest. If `other` is abbreviated, only the parts that it
    /// has digits for are compared.
    pub fn differs(&self, other: &str) -> Vec<Part> {
        let part = |digest: &str, index: usize| {
            let from = BINDING_DIGITS + index * DIGITS_PER_PART;
            digest.get(from..from + DIGITS_PER_PART).map(str::to_owned)
        };
        let differs =
            |index: usize| matches!((part(&self.0, index), part(other, index)), (Some(a), Some(b)) if a != b);
        (0..).zip(Part::ALL).filter(|(index, _)| differs(*index)).map(|(_, part)| part).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comparing_digests_reports_the_changed_parts() {
        let approved = Basis { stack: "a".into(), ..Basis::default() };
        let changed = Basis { stack: "b".into(), members: "c".into(), ..Basis::default() };
        let approved = Digest::of(&approved);
        let changed = Digest::of(&changed);
        assert_eq!((approved.0.len(), approved.differs(&approved.0)), (64, Vec::new()));
        assert_ne!(approved.0[..32], changed.0[..32]);
        assert_eq!(approved.differs(&changed.0), [Part::Stack, Part::Members]);
        assert_eq!(approved.differs(&changed.0[..40]), [Part::Stack]);
        assert_eq!(approved.differs("7f3a91c2"), Vec::new());
    }
}
