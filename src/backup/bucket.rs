//! Access to S3-compatible, Google Cloud and Azure buckets, and to PVCs used as buckets. Only this module uses
//! `object_store`.

mod compression;
mod connect;
mod decryptable;
mod download;
mod encryption;
mod help;
mod messages;
mod outage;
mod parts;
mod relay;
mod replies;
mod serve;
mod snapshots;
mod stored;
mod untrusted;
mod upload;

use std::{
    cell::Cell,
    path::{Path, PathBuf},
    sync::OnceLock,
    time::Duration,
};

use futures::TryStreamExt as _;
use object_store::{ObjectMeta, ObjectStoreExt as _, list::PaginatedListOptions, path::Path as Key};
use thiserror::Error;

use crate::{
    backup::snapshot,
    clients::{
        input::non_empty_env,
        new_pod::{FailedAttempt, retry_until_admitted},
    },
    stack::{Address, Backup},
    value::{
        backup_problem::full_pvc_advice,
        limit,
        message::{Message, message},
        recipient::VARIABLE,
        shell::quoted,
        snapshot_name::Encoding,
    },
};

pub(crate) use connect::has_credentials;
use connect::{Checksums, Purpose, Server, Settings};
pub(crate) use encryption::reports_missing_key;
use encryption::{Keys, is_encrypted};
pub(crate) use help::{advise_for_pod, help_for_wrong_setting};
use messages::describe_failed_request;
pub(crate) use outage::outlast_outages;
pub(crate) use relay::Relay;
pub use snapshot::described::Described;
pub(crate) use snapshots::plain_name;
pub(crate) use stored::require_safe_for_snapshots;
pub(crate) use untrusted::{forbid_access, require_access_allowed};

/// How long a new pod waits for the server's first response before it retries.
const FIRST_RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);

/// Why something in a bucket cannot be read or written.
#[derive(Debug, Error)]
pub enum Error {
    /// The connection settings are missing or invalid.
    #[error("the bucket cannot be used: {0}")]
    Settings(String),
    /// The server rejected the request or did not respond.
    #[error("{what} failed: {reason}")]
    Refused {
        /// The operation that failed.
        what: String,
        /// The server's error message.
        reason: String,
    },
    /// A write failed because the backup PVC is full.
    #[error("{what} failed: {}", describe_full_pvc().text())]
    PvcFull {
        /// The operation that failed.
        what: String,
    },
    /// The server's address comes from a stack file stored in the cluster, and the user has not confirmed it.
    #[error(
        "refusing to send {what} to `{value}`, because the address comes from the stack file stored in \
         the cluster, which other users may have edited. If you trust that server, set {variable}={}",
        quoted(value)
    )]
    Unconfirmed {
        /// What would have been sent to the server.
        what: &'static str,
        /// The environment variable that confirms the server.
        variable: &'static str,
        /// The server's URL, or a region value that could redirect requests to another host.
        value: String,
    },
    /// The process plans untrusted stack files.
    #[error("a plan with `--untrusted` does not read backups")]
    Untrusted,
    /// The snapshot is corrupt or cannot be saved.
    #[error("{0}")]
    Snapshot(#[from] snapshot::Error),
    /// An encryption key is missing, invalid or does not match.
    #[error("{0}")]
    Key(String),
    /// An object is corrupt, too large or deleted. The string gives the reason.
    #[error("{0} cannot be used: {1}")]
    Unusable(Address, String),
    /// A local file cannot be read or written.
    #[error("cannot read or write `{}`: {reason}", .path.display())]
    File {
        /// The file's path.
        path: PathBuf,
        /// The I/O error.
        reason: std::io::Error,
    },
}

impl Error {
    /// Describes the error for the user.
    pub fn message(&self) -> Message {
        match self {
            Error::PvcFull { what } => message!("{what} failed: {why}", what, why = describe_full_pvc()),
            other => other.to_string().into(),
        }
    }
}

fn describe_full_pvc() -> Message {
    message!("the PVC is full; {advice}", advice = full_pvc_advice())
}

/// A client for one bucket.
pub struct Bucket {
    settings: Settings,
    store: Box<dyn Server>,
    keys: Keys,
    /// Whether new snapshots are compressed.
    compresses: bool,
    /// A client that sends checksums. It is created when the server first rejects a write for lacking a checksum.
    with_checksums: OnceLock<Box<dyn Server>>,
    /// A client for [`Purpose::PatientRequest`]. It is created when it is first needed.
    patient: OnceLock<Box<dyn Server>>,
}

impl Bucket {
    /// Creates a client without sending any request. The credentials and the server's location come from the
    /// environment. If the stack's backup settings (`of`) give a location for this bucket, that location is used
    /// instead.
    ///
    /// # Errors
    ///
    /// Fails if a variable is missing or invalid.
    pub fn open(address: &Address, of: Option<&Backup>, ca: Option<&Path>) -> Result<Self, Error> {
        let of = of.filter(|backup| backup.bucket.shares_bucket(address));
        let from_stack = of.into_iter().flat_map(Backup::variables);
        let from_stack = from_stack.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let environment = connect::environment();
        if let Some(backup) = of {
            stored::require_safe_for_credentials(backup, &environment)?;
        }
        let encoding = of.map_or_default(Backup::encoding);
        Ok(Bucket::with(address, environment.into_iter().chain(from_stack), ca)?.with_encoding(encoding))
    }

    /// Creates a client from `variables` instead of the environment. `ca` is trusted in addition to the system CAs.
    ///
    /// # Errors
    ///
    /// Fails if a variable is missing or invalid.
    pub fn with(
        address: &Address,
        variables: impl IntoIterator<Item = (String, String)>,
        ca: Option<&Path>,
    ) -> Result<Self, Error> {
        require_access_allowed()?;
        let variables: Vec<(String, String)> = variables.into_iter().collect();
        let private = variables.iter().rfind(|(name, _)| name == VARIABLE).map(|(_, keys)| keys.clone());
        Bucket::from_settings(Settings::new(address, variables, ca)?, private.unwrap_or_default())
    }

    /// Creates a client that goes through a relay pod. The pod also decrypts, unless this machine has a private
    /// key.
    pub(crate) fn through_relay(address: &Address, relay: Relay) -> Result<Self, Error> {
        let mut settings = Settings::new(address, [], None)?;
        settings.relay = Some(relay);
        Bucket::from_settings(settings, non_empty_env(VARIABLE).unwrap_or_default())
    }

    fn from_settings(settings: Settings, private_keys: String) -> Result<Self, Error> {
        Ok(Bucket {
            store: settings.connect(outage::purpose_of_requests(), Checksums::ForAmazon)?,
            settings,
            keys: Keys { public: Vec::new(), private: private_keys },
            compresses: false,
            with_checksums: OnceLock::new(),
            patient: OnceLock::new(),
        })
    }

    /// Returns the relay if its pod has to decrypt this object for us.
    fn decrypting_relay(&self, of: &Address) -> Option<&Relay> {
        if is_encrypted(of) && self.keys.private.is_empty() { self.settings.relay.as_ref() } else { None }
    }

    /// Sets how new snapshots and segments are stored.
    #[must_use]
    pub(crate) fn with_encoding(mut self, encoding: Encoding<'_>) -> Self {
        self.keys.public = encoding.encrypt_to.to_vec();
        self.compresses = encoding.compress;
        self
    }

    /// Adds private keys to those from the environment. `keys` has the format of [`VARIABLE`].
    pub(crate) fn add_private_keys(&mut self, keys: &str) {
        self.keys.private.extend(["\n", keys]);
    }

    /// Adds the compression and encryption suffixes that a new snapshot or segment gets.
    pub(crate) fn name_with_suffixes(&self, plain: &str) -> String {
        Encoding { compress: self.compresses, encrypt_to: &self.keys.public }.encoded_name(plain)
    }

    /// Waits until this pod can reach the server. A NetworkPolicy may take a while to admit a new pod. Returns whether
    /// the server has responded, even if only with an error.
    pub(crate) async fn wait_until_reachable(&self, below: &Address, say: impl FnOnce(&str)) -> bool {
        let probe_key = object_key(&below.below("hello"));
        let what = || format!("connecting to {below}");
        let has_responded = Cell::new(false);
        let ask =
            async || match tokio::time::timeout(FIRST_RESPONSE_TIMEOUT, self.store.head(&probe_key)).await {
                Ok(response) => {
                    has_responded.set(!response.as_ref().is_err_and(outage::has_no_response));
                    response.map_err(|error| request_error(what(), &error))
                }
                Err(elapsed) => Err(Error::Refused { what: what(), reason: elapsed.to_string() }),
            };
        retry_until_admitted(async || ask().await.map_err(FailedAttempt::from_foreign), say).await;
        has_responded.get()
    }

    /// Returns the client whose requests outlast an outage.
    fn patient_store(&self) -> Result<&dyn Server, Error> {
        if let Some(store) = self.patient.get() {
            return Ok(store.as_ref());
        }
        let store = self.settings.connect(Purpose::PatientRequest, Checksums::ForAmazon)?;
        Ok(self.patient.get_or_init(|| store).as_ref())
    }

    /// Reads a small object. Returns `None` if it does not exist.
    pub async fn read(&self, from: &Address) -> Result<Option<Vec<u8>>, Error> {
        let read = async { self.store.get(&object_key(from)).await?.bytes().await };
        match read.await {
            Ok(bytes) => Ok(Some(bytes.to_vec())),
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            Err(error) => Err(read_error(from, &error)),
        }
    }

    /// Reads the first bytes of an object.
    pub(crate) async fn read_first_bytes(&self, from: &Address, bytes: u64) -> Result<Vec<u8>, Error> {
        self.read_range(from, 0..self.head(from).await?.size.min(bytes)).await
    }

    /// Reads the last bytes of an object of known size. Azure does not support suffix ranges.
    async fn read_suffix(&self, from: &Address, size: u64, bytes: usize) -> Result<Vec<u8>, Error> {
        self.read_range(from, size.saturating_sub(bytes as u64)..size).await
    }

    async fn read_range(&self, from: &Address, range: std::ops::Range<u64>) -> Result<Vec<u8>, Error> {
        if range.is_empty() {
            return Ok(Vec::new());
        }
        let read = self.store.get_range(&object_key(from), range).await;
        read.map(|bytes| bytes.to_vec()).map_err(|error| read_error(from, &error))
    }

    /// Returns an object's size, or `None` if it does not exist.
    pub async fn size(&self, of: &Address) -> Result<Option<u64>, Error> {
        match self.store.head(&object_key(of)).await {
            Ok(found) => Ok(Some(found.size)),
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            Err(error) => Err(self.explain_head_error(of, &error).await),
        }
    }

    async fn head(&self, of: &Address) -> Result<ObjectMeta, Error> {
        match self.store.head(&object_key(of)).await {
            Ok(found) => Ok(found),
            Err(error) => Err(self.explain_head_error(of, &error).await),
        }
    }

    /// Repeats a rejected `HEAD` request as a `GET` to learn the reason, since a `HEAD` response has no body.
    async fn explain_head_error(&self, of: &Address, error: &object_store::Error) -> Error {
        let get_error = match error {
            object_store::Error::Generic { .. } => None,
            _ => self.read_range(of, 0..1).await.err(),
        };
        get_error.unwrap_or_else(|| read_error(of, error))
    }

    /// Deletes an object. A missing object is not an error.
    pub async fn delete(&self, address: &Address) -> Result<(), Error> {
        match self.store.delete(&object_key(address)).await {
            Ok(()) | Err(object_store::Error::NotFound { .. }) => Ok(()),
            Err(error) => Err(request_error(format!("deleting {address}"), &error)),
        }
    }

    /// Lists the objects below an address recursively, with their sizes.
    pub async fn list(&self, below: &Address) -> Result<Vec<(Address, u64)>, Error> {
        let prefix = (!below.path.is_empty()).then(|| object_key(below));
        let what = || format!("listing {below}");
        let mut listing = self.store.list(prefix.as_ref());
        let mut found = Vec::new();
        while let Some(object) = listing.try_next().await.map_err(|error| request_error(what(), &error))? {
            found.push((Address { path: object.location.to_string(), ..below.clone() }, object.size));
            let admitted = limit::BUCKET_LIST.admit(found.len() as u64);
            admitted.map_err(|exceeded| Error::Refused { what: what(), reason: exceeded.to_string() })?;
        }
        Ok(found)
    }

    /// Searches below an address recursively. Calls `parse` on each object name, and returns the first `Some` result.
    pub(crate) async fn find_first_below<T>(
        &self,
        below: &Address,
        parse: fn(&str) -> Option<T>,
    ) -> Result<Option<T>, Error> {
        let mut listing = self.store.list(Some(&object_key(below)));
        for _ in 0..limit::BUCKET_LIST.most {
            let next = listing
                .try_next()
                .await
                .map_err(|error| request_error(format!("listing {below}"), &error))?;
            let Some(object) = next else { return Ok(None) };
            if let Some(found) = object.location.filename().and_then(parse) {
                return Ok(Some(found));
            }
        }
        Err(Error::Refused {
            what: format!("listing {below}"),
            reason: "the prefix contains too many unrelated objects".to_owned(),
        })
    }

    /// Lists one level below an address. Returns the directory names, and the object names with their sizes.
    pub(crate) async fn list_one_level(
        &self,
        below: &Address,
    ) -> Result<(Vec<String>, Vec<(String, u64)>), Error> {
        let prefix = (!below.path.is_empty()).then(|| format!("{}/", object_key(below)));
        let what = || format!("listing {below}");
        let name = |of: &Key| of.filename().map(str::to_owned);
        let mut prefixes = Vec::new();
        let mut objects = Vec::new();
        let mut page_token = None;
        // Empty pages count towards the limit too, or a server could send them forever.
        for pages in 0.. {
            let options =
                PaginatedListOptions { delimiter: Some("/".into()), page_token, ..Default::default() };
            let page = match self.store.as_paginated() {
                Some(store) => store
                    .list_paginated(prefix.as_deref(), options)
                    .await
                    .map(|page| (page.result, page.page_token)),
                None => self.store.list_with_delimiter(Some(&object_key(below))).await.map(|all| (all, None)),
            };
            let (page, next) = page.map_err(|error| request_error(what(), &error))?;
            prefixes.extend(page.common_prefixes.iter().filter_map(name));
            objects.extend(
                page.objects.iter().filter_map(|object| Some((name(&object.location)?, object.size))),
            );
            let admitted = limit::BUCKET_LIST.admit((prefixes.len() + objects.len()).max(pages * 100) as u64);
            admitted.map_err(|exceeded| Error::Refused { what: what(), reason: exceeded.to_string() })?;
            // Some servers end a listing with an empty token instead of none.
            page_token = next.filter(|token| !token.is_empty());
            if page_token.is_none() {
                break;
            }
        }
        Ok((prefixes, objects))
    }
}

fn object_key(address: &Address) -> Key {
    Key::from(address.path.as_str())
}

fn request_error(what: String, error: &object_store::Error) -> Error {
    Error::Refused { what, reason: describe_failed_request(error) }
}

fn read_error(from: &Address, error: &object_store::Error) -> Error {
    request_error(format!("reading {from}"), error)
}
