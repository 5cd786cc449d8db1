//! Where the snapshots of a stack are kept, and how often one is saved.

use std::{fmt, str::FromStr};

use serde::{Serialize, Serializer};

use crate::value::object::ENDPOINT_VARIABLE;

/// Where the snapshots of a stack are kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Backup {
    /// The bucket, and what the names of snapshots begin with.
    pub bucket: Address,
    /// Its region.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub region: Option<String>,
    /// The server that has it, unless that is Amazon's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint: Option<String>,
    /// How often a snapshot is saved without anyone asking.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schedule: Option<ScheduledBackup>,
}

/// How often a snapshot is saved without anyone asking.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ScheduledBackup {
    /// When, as a cron expression in UTC.
    pub at: String,
    /// The image with this tool.
    pub image: String,
    /// How many proven snapshots are kept; all if `None`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep: Option<u32>,
    /// The Secret with the keys to the bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// The ServiceAccount that may write to the bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_account: Option<String>,
}

impl Backup {
    /// The same place as the variables that other programs know.
    pub fn variables(&self) -> impl Iterator<Item = (&'static str, &str)> {
        [("AWS_REGION", &self.region), (ENDPOINT_VARIABLE, &self.endpoint)]
            .into_iter()
            .filter_map(|(name, value)| Some((name, value.as_deref()?)))
    }
}

/// A place in a bucket: `s3://BUCKET/PREFIX`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// The bucket.
    pub bucket: String,
    /// What the names of the objects begin with; or the whole name of one.
    pub path: String,
}

impl FromStr for Address {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let rest = text.strip_prefix("s3://").ok_or("must start with `s3://`")?;
        // Servers and clients write others in different ways.
        let is_plain = |c: char| c.is_ascii_alphanumeric() || "/-_.=+,:".contains(c);
        if let Some(other) = rest.chars().find(|c| !is_plain(*c)) {
            return Err(format!("`{other}` is not allowed in it"));
        }
        let (bucket, path) = rest.split_once('/').unwrap_or((rest, ""));
        match bucket.is_empty() {
            true => Err("names no bucket".to_owned()),
            false => Ok(Address { bucket: bucket.to_owned(), path: path.trim_matches('/').to_owned() }),
        }
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.path.is_empty() { "" } else { "/" };
        write!(f, "s3://{}{separator}{}", self.bucket, self.path)
    }
}

impl Serialize for Address {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl Address {
    /// An object below this one.
    pub fn below(&self, name: &str) -> Address {
        let path = if self.path.is_empty() { name.to_owned() } else { format!("{}/{name}", self.path) };
        Address { bucket: self.bucket.clone(), path }
    }

    /// The last part of its name.
    pub fn name(&self) -> &str {
        self.path.rsplit('/').next().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_a_bucket_and_what_names_begin_with() {
        let address = |text: &str| text.parse::<Address>();
        let below = |text: &str| address(text).unwrap().below("a.db").to_string();
        assert_eq!(
            [below("s3://backups/etcd/"), below("s3://backups")],
            ["s3://backups/etcd/a.db", "s3://backups/a.db"]
        );
        assert_eq!(address("s3://backups").unwrap().to_string(), "s3://backups");
        assert_eq!(address("s3://backups/etcd/a.db").unwrap().name(), "a.db");
        assert!(
            address("s3:///etcd").is_err() && address("/backups").is_err() && address("s3://b/é").is_err()
        );
    }
}
