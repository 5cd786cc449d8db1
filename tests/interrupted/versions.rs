//! Simulates how etcd's storage format changes during upgrades and downgrades, and which versions can read
//! each format.

use std::collections::BTreeMap;

use etcdctl_stack::value::version::Version;
use serde_json::Value;

use crate::simulator::State;

/// The format of all members' data, and what it depends on.
#[derive(Clone, Debug)]
pub struct Format {
    /// The minor version that it has.
    pub minor: u16,
    /// The minor version that the cluster is being downgraded to.
    pub downgrade: Option<u16>,
    /// Whether the logs still have entries of etcd 3.5, which 3.7.0 to 3.7.3 cannot read.
    pub has_old_entries: bool,
    /// The versions that each member has started with, without repetitions in a row.
    pub started: BTreeMap<usize, Vec<Version>>,
}

impl Default for Format {
    fn default() -> Self {
        Format {
            minor: Version::DEFAULT.minor,
            downgrade: None,
            has_old_entries: false,
            started: BTreeMap::new(),
        }
    }
}

impl State {
    /// The version that a pod runs: that of the template that it was made from.
    pub fn version(&self, ordinal: usize) -> Version {
        let tag = self.image(ordinal).and_then(|image| image.rsplit_once(':'));
        tag.and_then(|(_, tag)| Version::of_tag(tag)).unwrap_or(Version::DEFAULT)
    }

    pub fn image(&self, ordinal: usize) -> Option<&str> {
        let revision = self.pods.get(&ordinal).map(|pod| &pod.revision);
        let template = self.revisions.iter().find(|(name, _)| Some(name) == revision);
        let image = template.and_then(|(_, template)| template.pointer("/spec/containers/0/image"));
        image.and_then(Value::as_str)
    }

    pub fn note_started_version(&mut self, ordinal: usize) {
        let version = self.version(ordinal);
        let started = self.format.started.entry(ordinal).or_default();
        started.push(version);
        started.dedup();
    }

    /// Checks that a member can start on its data. The error is its log tail.
    pub fn reads_its_data(&self, ordinal: usize) -> Result<(), String> {
        let Version { minor, patch, .. } = self.version(ordinal);
        match &self.format {
            format if minor < format.minor => {
                Err("invalid downgrade; server version is lower than determined cluster version".to_owned())
            }
            format if minor == 7 && patch < 4 && format.has_old_entries => {
                Err("panic: unmarshal should never fail (proto: cannot parse invalid wire-format data)"
                    .to_owned())
            }
            _ => Ok(()),
        }
    }

    /// The format follows the oldest member once all of them run, and a downgrade before that.
    pub fn change_format(&mut self) {
        let members: Vec<usize> = (0..self.urls.len()).filter(|ordinal| self.runs(*ordinal)).collect();
        let minors: Vec<u16> = members.iter().map(|ordinal| self.version(*ordinal).minor).collect();
        let listed = self.furthest().map_or(0, |log| log.members.len());
        let (Some(lowest), Some(highest)) = (minors.iter().min().copied(), minors.iter().max().copied())
        else {
            return;
        };
        if members.len() < listed {
            return;
        }
        match self.format.downgrade {
            Some(to) if highest == to => self.format.downgrade = None,
            Some(to) => {
                // Every member saves what is in its log, and starts after that.
                self.format.has_old_entries &= self.format.minor == to;
                self.format.minor = to;
            }
            None => self.format.minor = lowest,
        }
        self.format.has_old_entries |= self.format.minor == 5 && highest == 5;
    }
}
