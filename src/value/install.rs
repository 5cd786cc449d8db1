//! Tells the backups of different installs apart.
//!
//! An *install* is a stack from its first `apply` until its journal is deleted, which `destroy` only does together
//! with the last PVC. The UID of the journal's ConfigMap identifies the install.
//!
//! The cluster ID cannot do that. etcd derives it from the peer URLs and the cluster token, so a chart with a fixed
//! token gives the same ID wherever it is installed under the same names.

use std::fmt;

use super::member::Id;

/// The first part of a mark's text, before the format version.
const PREFIX: &str = "install.";
/// The version of the format that `Display` writes.
const VERSION: &str = "v1.";
const RANDOM_SUFFIX: &str = ".random";
/// Ends the ID of an unadopted copy. To readers of marks, it is just another install.
const UNADOPTED_SUFFIX: &str = "-unadopted";

/// Says which install saved a backup. It is stored as part of a file name: `install.v1.ID[.random]`.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct InstallMark {
    /// The install's ID.
    pub install: String,
    /// Whether the install knew that the backup's cluster ID came from a random token.
    pub has_random_cluster_id: bool,
}

impl InstallMark {
    /// Parses a mark. A mark in a later format is read as that of an unknown install, so its backup is kept.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let versioned = text.strip_prefix(PREFIX).filter(|rest| rest.chars().all(is_plain))?;
        let Some(rest) = versioned.strip_prefix(VERSION) else {
            return Some(InstallMark { install: versioned.to_owned(), has_random_cluster_id: false });
        };
        let install = rest.strip_suffix(RANDOM_SUFFIX);
        Some(InstallMark {
            install: install.unwrap_or(rest).to_owned(),
            has_random_cluster_id: install.is_some(),
        })
    }
}

impl fmt::Display for InstallMark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let suffix = if self.has_random_cluster_id { RANDOM_SUFFIX } else { "" };
        write!(f, "{PREFIX}{VERSION}{}{suffix}", self.install)
    }
}

fn is_plain(character: char) -> bool {
    character.is_ascii_alphanumeric() || "-.".contains(character)
}

/// What an install knows about itself. The default knows nothing, and so owns no backup.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Install {
    /// The install's ID, if it could be read.
    pub id: Option<String>,
    /// The IDs of the install's clusters that are known to come from a random token.
    pub random_cluster_ids: Vec<Id>,
}

impl Install {
    /// Returns the install of a restored or cloned namespace that has not been adopted, given the original's install.
    ///
    /// Such a copy owns no backup, so it deletes none. Its snapshots get a mark of their own, so that the original does
    /// not count them towards `keep`.
    pub fn into_unadopted_copy(self) -> Self {
        Install { id: self.id.map(|id| id + UNADOPTED_SUFFIX), ..self }
    }

    /// Whether this install comes from [`Install::into_unadopted_copy`].
    pub fn is_unadopted_copy(&self) -> bool {
        self.id.as_ref().is_some_and(|id| id.ends_with(UNADOPTED_SUFFIX))
    }

    /// Returns the mark for a new backup of this cluster, or `None` if the install's ID is unknown.
    pub fn mark(&self, cluster: Id) -> Option<InstallMark> {
        let has_random_cluster_id = self.random_cluster_ids.contains(&cluster);
        Some(InstallMark { install: self.id.clone()?, has_random_cluster_id })
    }

    /// Whether the mark is this install's.
    pub fn made(&self, mark: &InstallMark) -> bool {
        self.id.as_ref() == Some(&mark.install)
    }

    /// Whether a snapshot with these marks is known to belong to this install. A snapshot without a mark does if no
    /// other install can have had its cluster ID.
    ///
    /// A snapshot has several marks if two installs saved under the same name. It then belongs to neither.
    pub fn owns_snapshot(&self, cluster: Id, marks: &[InstallMark]) -> bool {
        match marks {
            _ if self.is_unadopted_copy() => false,
            [] => self.random_cluster_ids.contains(&cluster),
            marks => marks.iter().all(|mark| self.made(mark)),
        }
    }

    /// Like [`Install::owns_snapshot`], but for a timeline of the change log. A timeline has the mark of every install
    /// that has continued it, and belongs to each of them.
    pub fn owns_timeline(&self, cluster: Id, marks: &[InstallMark]) -> bool {
        self.owns_snapshot(cluster, marks) || marks.iter().any(|mark| self.made(mark))
    }

    /// Whether this install's streamer may continue a timeline with these marks, provided that the data matches. With
    /// a fixed token, matching data proves little: two new clusters are both empty.
    pub fn may_continue_timeline(&self, cluster: Id, marks: &[InstallMark]) -> bool {
        self.id.is_none()
            || marks.is_empty()
            || self.owns_timeline(cluster, marks)
            || marks.iter().any(|mark| mark.has_random_cluster_id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mark_in_a_later_format_belongs_to_no_install_of_this_release() {
        let install = Install { id: Some("a-1".into()), random_cluster_ids: vec![Id(7)] };
        for (text, is_owned) in
            [("install.v1.a-1", true), ("install.v1.a-1.random", true), ("install.v2.a-1", false)]
        {
            assert_eq!(
                install.owns_snapshot(Id(7), &[InstallMark::parse(text).unwrap()]),
                is_owned,
                "{text}"
            );
        }
        assert_eq!(install.mark(Id(7)).unwrap().to_string(), "install.v1.a-1.random");
        assert_eq!(install.mark(Id(8)).unwrap().to_string(), "install.v1.a-1");
    }
}
