//! The validated `[backup]` settings, and addresses in object storage.

use std::{fmt, str::FromStr};

use serde::{Serialize, Serializer};

use super::Stack;
use crate::value::{
    object::{AZURE_ACCOUNT_VARIABLE, ENDPOINT_VARIABLES, Kind, ObjectKey, is_bucket_server_variable},
    quantity::Quantity,
    retention::{Policy, StoreRetention},
    snapshot_name::Encoding,
};

/// A stack's backup location and settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Backup {
    /// The bucket and key prefix for snapshots, or the PVC in `backup.claim`.
    pub bucket: Address,
    /// The region of an S3 bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub region: Option<String>,
    /// The storage account on Azure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The URL of the storage server, if it differs from the cloud provider's default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint: Option<String>,
    /// The settings for scheduled backups, if enabled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schedule: Option<ScheduledBackup>,
    /// The settings for pods that access the bucket, used if there is no `schedule`. Otherwise `schedule` holds these
    /// settings. [`Backup::pods`] handles both cases.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unscheduled: Option<BucketPods>,
    /// The public keys that everything in the bucket is encrypted to.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub encrypt_to: Vec<String>,
    /// Whether the stack's CAs are kept beside the backups.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub include_cas: bool,
    /// Whether new snapshots are compressed.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub compress: bool,
    /// Whether these settings were read from the cluster. If so, someone other than the user might have written them.
    #[serde(skip)]
    pub is_stored: bool,
}

/// What a pod needs to move snapshots to and from the bucket.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct BucketPods {
    /// A container image that contains this tool.
    pub image: String,
    /// The Secret with the bucket's credentials.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// The ServiceAccount that may use the bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_account: Option<String>,
}

/// The settings for scheduled backups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ScheduledBackup {
    /// When to save a snapshot, as a cron expression in UTC.
    pub at: String,
    /// A container image that contains this tool.
    pub image: String,
    /// How many proven snapshots to keep. `None` keeps them all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep: Option<u32>,
    /// How many daily snapshots to keep in addition to `keep`. A daily snapshot is the last proven snapshot of a day.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep_daily: Option<u32>,
    /// The Secret with the bucket's credentials.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// The ServiceAccount that may write to the bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_account: Option<String>,
    /// The disk space that the backup pods reserve.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disk: Option<Quantity>,
    /// The retention of the change log, in seconds. `None` if continuous backup is off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub continuous: Option<u64>,
}

impl ScheduledBackup {
    /// Returns the settings that decide how long backups are kept.
    pub(crate) fn retention(&self) -> Policy {
        Policy { keep: self.keep, keep_daily: self.keep_daily, continuous: self.continuous }
    }
}

impl Backup {
    /// Returns the settings with which pods read a PVC that the stack file does not name.
    pub(crate) fn on_pvc(address: Address, pods: BucketPods) -> Self {
        Backup {
            bucket: address,
            unscheduled: Some(pods),
            region: None,
            account: None,
            endpoint: None,
            schedule: None,
            encrypt_to: Vec::new(),
            include_cas: false,
            compress: false,
            is_stored: false,
        }
    }

    /// Returns true if `self` and `other` use the same server, account, bucket and prefix. Always false for a PVC.
    pub fn is_same_place(&self, other: &Backup) -> bool {
        let prefix = |backup: &Backup| backup.bucket.path.trim_matches('/').to_owned();
        let server =
            |backup: &Backup| backup.endpoint.as_deref().map(|url| url.trim_end_matches('/').to_owned());
        self.bucket.pvc_name().is_none()
            && self.bucket.shares_bucket(&other.bucket)
            && (prefix(self), server(self), &self.account) == (prefix(other), server(other), &other.account)
    }

    /// Returns where backups are kept, and for how long. Without a schedule, they are kept forever.
    pub(crate) fn store_retention(&self) -> StoreRetention {
        let server = self.variables().filter(|(name, _)| is_bucket_server_variable(name));
        StoreRetention {
            location: self.bucket.to_string(),
            server: server.map(|(_, value)| value.to_owned()).collect(),
            schedule: self.schedule.as_ref().map(|schedule| schedule.at.clone()),
            policy: self.schedule.as_ref().map_or_default(ScheduledBackup::retention),
        }
    }

    /// Returns the address for a new snapshot, including any suffixes for compression and encryption.
    pub(crate) fn new_snapshot_address(&self, name: &str) -> Address {
        self.bucket.below(&self.encoding().encoded_name(name))
    }

    /// Returns the compression and encryption settings for new snapshots.
    pub(crate) fn encoding(&self) -> Encoding<'_> {
        Encoding { compress: self.compress, encrypt_to: &self.encrypt_to }
    }

    /// Returns the region, account and endpoint as the cloud provider's environment variables.
    pub fn variables(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let [aws_variable, s3_variable, google_variable, azure_variable] = ENDPOINT_VARIABLES;
        let variables = match self.bucket.cloud {
            // Set both endpoint variables. Otherwise an S3-specific value from elsewhere would override ours.
            Cloud::S3 => {
                vec![
                    ("AWS_REGION", &self.region),
                    (aws_variable, &self.endpoint),
                    (s3_variable, &self.endpoint),
                ]
            }
            Cloud::Pvc => Vec::new(),
            Cloud::Google => vec![(google_variable, &self.endpoint)],
            Cloud::Azure => {
                vec![(AZURE_ACCOUNT_VARIABLE, &self.account), (azure_variable, &self.endpoint)]
            }
        };
        variables.into_iter().filter_map(|(name, value)| Some((name, value.as_deref()?)))
    }

    /// Returns the settings for pods that access the bucket, or `None` if `backup.image` is not set.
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
    /// Returns the backup location, if pods can transfer snapshots to and from it directly.
    pub fn bucket_for_pods(&self) -> Option<&Address> {
        self.backup.as_ref().filter(|backup| backup.pods().is_some()).map(|backup| &backup.bucket)
    }

    /// Returns `backup.encrypt_to`, which is empty if backups are not encrypted.
    pub(crate) fn backup_public_keys(&self) -> &[String] {
        self.backup.as_ref().map_or(&[], |backup| &backup.encrypt_to)
    }

    /// Returns true if `backup.encrypt_to` has a key.
    pub(crate) fn encrypts_backups(&self) -> bool {
        !self.backup_public_keys().is_empty()
    }

    /// Returns `backup.include_cas`.
    pub(crate) fn stores_cas(&self) -> bool {
        self.backup.as_ref().is_some_and(|backup| backup.include_cas)
    }

    /// Returns the Secret in which pods look for private keys. Returns `None` without `backup.encrypt_to` or
    /// `backup.secret`.
    pub(crate) fn private_key_secret(&self) -> Option<ObjectKey> {
        let backup = self.backup.as_ref().filter(|backup| !backup.encrypt_to.is_empty())?;
        Some(ObjectKey::new(Kind::Secret, &self.namespace, &backup.pods()?.secret?))
    }

    /// Returns the name of the PVC in `backup.claim`.
    pub(crate) fn backup_pvc_name(&self) -> Option<&str> {
        self.backup.as_ref()?.bucket.pvc_name()
    }

    /// Returns true if the address is on a PVC other than `backup.claim`. Such a PVC is mounted read-only, so
    /// that the kubelet does not change the ownership of its files.
    pub(crate) fn is_on_read_only_pvc(&self, address: &Address) -> bool {
        address.pvc_name().is_some_and(|pvc| Some(pvc) != self.backup_pvc_name())
    }

    /// Returns the retention of the change log in seconds, or `None` if continuous backup is off.
    pub(crate) fn change_log_retention_seconds(&self) -> Option<u64> {
        self.backup.as_ref()?.schedule.as_ref()?.continuous
    }

    /// Returns true if a pod can download this snapshot directly from its bucket.
    pub fn can_fetch(&self, snapshot: &Address) -> bool {
        self.bucket_for_pods().is_some_and(|bucket| bucket.shares_bucket(snapshot))
    }
}

/// A kind of object storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cloud {
    /// Amazon S3, or an S3-compatible server.
    S3,
    /// Google Cloud Storage.
    Google,
    /// Azure Blob Storage.
    Azure,
    /// A PersistentVolumeClaim in the stack's namespace, which only pods can read.
    Pvc,
}

impl Cloud {
    /// Returns the URL scheme, including `://`.
    pub fn scheme(self) -> &'static str {
        match self {
            Cloud::S3 => "s3://",
            Cloud::Google => "gs://",
            Cloud::Azure => "az://",
            Cloud::Pvc => "pvc://",
        }
    }

    /// Detects the kind of storage from a URL's scheme. Returns `None` for anything else, such as a local path.
    pub fn of(name: &str) -> Option<Cloud> {
        [Cloud::S3, Cloud::Google, Cloud::Azure, Cloud::Pvc]
            .into_iter()
            .find(|cloud| name.starts_with(cloud.scheme()))
    }
}

/// A location in a bucket or on a PVC, such as `s3://BUCKET/PREFIX`. See [`Cloud::scheme`] for the other
/// schemes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// The kind of storage.
    pub cloud: Cloud,
    /// The name of the bucket, Azure container or PVC.
    pub bucket: String,
    /// A key prefix, or the full key of one object.
    pub path: String,
}

impl FromStr for Address {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let cloud = Cloud::of(text).ok_or("must start with `s3://`, `gs://` or `az://`")?;
        let rest = &text[cloud.scheme().len()..];
        // Reject other characters, because servers and clients encode them inconsistently.
        let is_plain = |c: char| c.is_ascii_alphanumeric() || "/-_.=+,:".contains(c);
        if let Some(other) = rest.chars().find(|c| !is_plain(*c)) {
            return Err(format!("`{other}` is not allowed in a bucket URL"));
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
    /// Returns the name of the PVC, or `None` if the address is in a bucket.
    pub(crate) fn pvc_name(&self) -> Option<&str> {
        (self.cloud == Cloud::Pvc).then_some(&self.bucket)
    }

    /// Returns "the PVC" or "the bucket", for use in messages.
    pub(crate) fn describe_storage_kind(&self) -> &'static str {
        if self.pvc_name().is_some() { "the PVC" } else { "the bucket" }
    }

    /// Returns the path at which pods mount the PVC.
    pub(crate) fn pvc_mount_path(&self) -> String {
        format!("/claims/{}", self.bucket)
    }

    /// Returns the address of `name` under this prefix.
    pub fn below(&self, name: &str) -> Address {
        let path = if self.path.is_empty() { name.to_owned() } else { format!("{}/{name}", self.path) };
        Address { path, ..self.clone() }
    }

    /// Returns the prefix that this object is directly below.
    pub(crate) fn parent(&self) -> Address {
        Address {
            path: self.path.rsplit_once('/').map_or_default(|(prefix, _)| prefix.to_owned()),
            ..self.clone()
        }
    }

    /// Returns true if both addresses are in the same bucket.
    pub fn shares_bucket(&self, other: &Address) -> bool {
        self.cloud == other.cloud && self.bucket == other.bucket
    }

    /// Returns the last segment of the path.
    pub fn name(&self) -> &str {
        self.path.rsplit('/').next().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn address_parses_into_bucket_and_prefix() {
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
