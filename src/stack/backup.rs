//! Where the snapshots of a stack are kept, and how often one is saved.

use std::{fmt, str::FromStr};

use serde::{Serialize, Serializer};

use super::Stack;
use crate::value::{object::ENDPOINT_VARIABLES, quantity::Quantity, snapshot_name::Encoding};

/// Where the snapshots of a stack are kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Backup {
    /// The bucket, and what the names of snapshots begin with.
    pub bucket: Address,
    /// Its region.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub region: Option<String>,
    /// The storage account on Azure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The server that has it, unless that is the cloud's own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint: Option<String>,
    /// How often a snapshot is saved without anyone asking.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schedule: Option<ScheduledBackup>,
    /// How pods reach the bucket if there is no schedule, which has its own fields for that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unscheduled: Option<BucketPods>,
    /// The public keys that everything in the bucket is encrypted to.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub encrypt_to: Vec<String>,
    /// Whether new snapshots are compressed.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub compress: bool,
    /// Whether this was read from the cluster, where someone other than the user may have written it.
    #[serde(skip)]
    pub is_stored: bool,
}

/// What a pod needs to move snapshots to and from the bucket.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct BucketPods {
    /// The image with this tool.
    pub image: String,
    /// The Secret with the keys to the bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// The ServiceAccount that may use the bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_account: Option<String>,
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
    /// For how many days the last proven snapshot of each day is kept as well.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep_daily: Option<u32>,
    /// The Secret with the keys to the bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// The ServiceAccount that may write to the bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_account: Option<String>,
    /// The disk that its pods reserve.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disk: Option<Quantity>,
    /// For how many seconds every change is kept; `None` without a streamer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub continuous: Option<u64>,
}

impl Backup {
    /// Whether another stack has the same bucket and prefix, on the same server.
    pub fn is_same_place(&self, other: &Backup) -> bool {
        let prefix = |backup: &Backup| backup.bucket.path.trim_matches('/').to_owned();
        let server =
            |backup: &Backup| backup.endpoint.as_deref().map(|url| url.trim_end_matches('/').to_owned());
        self.bucket.claim().is_none()
            && self.bucket.shares_bucket(&other.bucket)
            && (prefix(self), server(self), &self.account) == (prefix(other), server(other), &other.account)
    }

    /// Where a new snapshot with this name is kept.
    pub(crate) fn address_of(&self, name: &str) -> Address {
        self.bucket.below(&self.encoding().name_for(name))
    }

    /// How new snapshots are stored.
    pub(crate) fn encoding(&self) -> Encoding<'_> {
        Encoding { compress: self.compress, encrypt_to: &self.encrypt_to }
    }

    /// The same place as the variables that other programs know.
    pub fn variables(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let [of_aws, of_s3, of_google, of_azure] = ENDPOINT_VARIABLES;
        let all = match self.bucket.cloud {
            // The second variable for the server overrides the first, wherever it is set.
            Cloud::S3 => {
                vec![("AWS_REGION", &self.region), (of_aws, &self.endpoint), (of_s3, &self.endpoint)]
            }
            Cloud::Claim => Vec::new(),
            Cloud::Google => vec![(of_google, &self.endpoint)],
            Cloud::Azure => vec![("AZURE_STORAGE_ACCOUNT_NAME", &self.account), (of_azure, &self.endpoint)],
        };
        all.into_iter().filter_map(|(name, value)| Some((name, value.as_deref()?)))
    }

    /// How pods reach the bucket; `None` without an image of this tool.
    pub fn pods(&self) -> Option<BucketPods> {
        let scheduled =
            self.schedule.clone().map(|ScheduledBackup { image, secret, service_account, .. }| BucketPods {
                image,
                secret,
                service_account,
            });
        scheduled.or_else(|| self.unscheduled.clone())
    }
}

impl Stack {
    /// The bucket, if pods can move snapshots to and from it by themselves.
    pub fn bucket_for_pods(&self) -> Option<&Address> {
        self.backup.as_ref().filter(|backup| backup.pods().is_some()).map(|backup| &backup.bucket)
    }

    /// The claim in `backup.claim`.
    pub(crate) fn backup_claim(&self) -> Option<&str> {
        self.backup.as_ref()?.bucket.claim()
    }

    /// Whether an address is on another claim. That is mounted read-only, so that the kubelet does not change who
    /// owns its files.
    pub(crate) fn only_reads(&self, address: &Address) -> bool {
        address.claim().is_some_and(|claim| Some(claim) != self.backup_claim())
    }

    /// For how many seconds the change log is kept, if there is one.
    pub(crate) fn continuous(&self) -> Option<u64> {
        self.backup.as_ref()?.schedule.as_ref()?.continuous
    }

    /// Whether a pod can read this snapshot from its bucket by itself.
    pub fn can_fetch(&self, snapshot: &Address) -> bool {
        self.bucket_for_pods().is_some_and(|bucket| bucket.shares_bucket(snapshot))
    }
}

/// A kind of object storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cloud {
    /// Amazon S3, or a server that speaks its protocol.
    S3,
    /// Google Cloud Storage.
    Google,
    /// Azure Blob Storage.
    Azure,
    /// A PersistentVolumeClaim in the stack's namespace, which only pods can read.
    Claim,
}

impl Cloud {
    /// What its addresses start with.
    pub fn scheme(self) -> &'static str {
        match self {
            Cloud::S3 => "s3://",
            Cloud::Google => "gs://",
            Cloud::Azure => "az://",
            Cloud::Claim => "pvc://",
        }
    }

    /// The one that a name is an address of; `None` for a path.
    pub fn of(name: &str) -> Option<Cloud> {
        [Cloud::S3, Cloud::Google, Cloud::Azure, Cloud::Claim]
            .into_iter()
            .find(|cloud| name.starts_with(cloud.scheme()))
    }
}

/// A place in a bucket: `s3://BUCKET/PREFIX`, or the same with `gs://` or `az://`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// The kind of storage.
    pub cloud: Cloud,
    /// The bucket; on Azure, the container.
    pub bucket: String,
    /// What the names of the objects begin with; or the whole name of one.
    pub path: String,
}

impl FromStr for Address {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let cloud = Cloud::of(text).ok_or("must start with `s3://`, `gs://` or `az://`")?;
        let rest = &text[cloud.scheme().len()..];
        // Servers and clients write others in different ways.
        let is_plain = |c: char| c.is_ascii_alphanumeric() || "/-_.=+,:".contains(c);
        if let Some(other) = rest.chars().find(|c| !is_plain(*c)) {
            return Err(format!("`{other}` is not allowed in it"));
        }
        let (bucket, path) = rest.split_once('/').unwrap_or((rest, ""));
        match bucket.is_empty() {
            true => Err("names no bucket".to_owned()),
            false => {
                Ok(Address { cloud, bucket: bucket.to_owned(), path: path.trim_matches('/').to_owned() })
            }
        }
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.path.is_empty() { "" } else { "/" };
        write!(f, "{}{}{separator}{}", self.cloud.scheme(), self.bucket, self.path)
    }
}

impl Serialize for Address {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl Address {
    /// The claim that it is on, unless it is in a bucket.
    pub(crate) fn claim(&self) -> Option<&str> {
        (self.cloud == Cloud::Claim).then_some(&self.bucket)
    }

    /// What holds it, for messages.
    pub(crate) fn holder(&self) -> &'static str {
        if self.claim().is_some() { "the PVC" } else { "the bucket" }
    }

    /// Where pods mount that claim.
    pub(crate) fn mount(&self) -> String {
        format!("/claims/{}", self.bucket)
    }

    /// An object below this one.
    pub fn below(&self, name: &str) -> Address {
        let path = if self.path.is_empty() { name.to_owned() } else { format!("{}/{name}", self.path) };
        Address { path, ..self.clone() }
    }

    /// Whether both are in the same bucket.
    pub fn shares_bucket(&self, other: &Address) -> bool {
        self.cloud == other.cloud && self.bucket == other.bucket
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
        for text in ["s3://backups", "gs://backups/etcd", "az://backups/etcd"] {
            assert_eq!(address(text).unwrap().to_string(), text);
        }
        assert!(!address("s3://backups").unwrap().shares_bucket(&address("gs://backups").unwrap()));
        assert_eq!(address("s3://backups/etcd/a.db").unwrap().name(), "a.db");
        assert!(
            address("s3:///etcd").is_err() && address("/backups").is_err() && address("s3://b/é").is_err()
        );
    }
}
