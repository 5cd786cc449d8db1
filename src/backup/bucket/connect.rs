//! Creates the client for each cloud.
//!
//! Endpoints and credentials come from the standard `AWS_`, `GOOGLE_` and `AZURE_` variables. If no variable
//! provides credentials, the machine's or the pod's own identity is used.

use std::{collections::BTreeSet, io, path::Path, str::FromStr, time::Duration};

use object_store::{
    BackoffConfig, Certificate, ClientOptions, ObjectStore, RetryConfig,
    aws::{AmazonS3Builder, AmazonS3ConfigKey, Checksum},
    azure::MicrosoftAzureBuilder,
    gcp::GoogleCloudStorageBuilder,
    list::PaginatedListStore,
    local::LocalFileSystem,
};

use super::{
    Error,
    messages::{describe_incomplete_settings, describe_required_form, is_sent_as_header},
    replies,
};
use crate::{
    clients::input,
    stack::{Address, Cloud},
    value::{limit, transfer::SILENCE},
};

/// The timeout for uploading one part and receiving the response. It is long because we cannot observe a part's
/// progress. A broken connection fails much sooner.
const PART_TIMEOUT: Duration = Duration::from_secs(3600);

/// How long a request of an upload is retried, counted from its first attempt. A slow part uses up some of this before
/// an outage begins. It must stay below five minutes, because retries reuse a signature whose token can expire by then.
const UPLOAD_RETRY_TIMEOUT: Duration = Duration::from_secs(240);

/// Maps the Azure CLI's variable names to those of `object_store`.
const ALIASES: [(&str, &str); 2] = [
    ("AZURE_STORAGE_ACCOUNT", "AZURE_STORAGE_ACCOUNT_NAME"),
    ("AZURE_STORAGE_KEY", "AZURE_STORAGE_ACCOUNT_KEY"),
];

/// Returns the environment variables that are valid UTF-8.
pub fn environment() -> Vec<(String, String)> {
    let all = std::env::vars_os();
    all.filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?))).collect()
}

/// Whether an environment variable provides credentials for this cloud.
pub(crate) fn has_credentials(cloud: Cloud) -> bool {
    let names: &[&str] = match cloud {
        Cloud::S3 => &["AWS_ACCESS_KEY_ID", "AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_CREDENTIALS_"],
        Cloud::Pvc => &[],
        Cloud::Google => &["GOOGLE_APPLICATION_CREDENTIALS", "GOOGLE_SERVICE_ACCOUNT", "GOOGLE_BEARER_TOKEN"],
        Cloud::Azure => &[
            "AZURE_STORAGE_KEY",
            "AZURE_STORAGE_ACCOUNT_KEY",
            "AZURE_STORAGE_SAS",
            "AZURE_CLIENT_SECRET",
            "AZURE_FEDERATED_TOKEN_FILE",
        ],
    };
    let is_credential = |name: &str| names.iter().any(|start| name.starts_with(start));
    environment().iter().any(|(name, value)| !value.is_empty() && is_credential(name))
}

/// A connection to a bucket.
pub trait Server: ObjectStore {
    /// Returns the paginated listing API, or `None` if this store lists everything at once.
    fn as_paginated(&self) -> Option<&dyn PaginatedListStore> {
        None
    }
}

impl Server for LocalFileSystem {}

macro_rules! impl_paginated_server {
    ($($cloud:ty),*) => {$(
        impl Server for $cloud {
            fn as_paginated(&self) -> Option<&dyn PaginatedListStore> {
                Some(self)
            }
        }
    )*};
}
impl_paginated_server!(
    object_store::aws::AmazonS3,
    object_store::azure::MicrosoftAzure,
    object_store::gcp::GoogleCloudStorage
);

/// What a connection is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// Short requests, which should fail quickly because the user is waiting.
    Request,
    /// Short requests and downloads that outlast an outage, because giving up would waste earlier work.
    PatientRequest,
    /// Uploads, which outlast an outage and may take long to get a response.
    Upload,
}

impl Purpose {
    fn retry_config(self) -> RetryConfig {
        // The library draws each pause at random, and the pauses hardly grow. Only a time limit can therefore promise
        // to outlast an outage.
        let for_time = |retry_timeout| RetryConfig {
            backoff: BackoffConfig {
                init_backoff: Duration::from_millis(500),
                max_backoff: Duration::from_secs(5),
                ..BackoffConfig::default()
            },
            max_retries: usize::MAX,
            retry_timeout,
        };
        match self {
            Purpose::Request => RetryConfig {
                backoff: BackoffConfig::default(),
                max_retries: 4,
                retry_timeout: Duration::from_secs(60),
            },
            Purpose::PatientRequest => for_time(SILENCE),
            Purpose::Upload => for_time(UPLOAD_RETRY_TIMEOUT),
        }
    }
}

/// Which S3 servers get a checksum with each write. Object Lock requires checksums, but some S3-compatible servers
/// reject them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Checksums {
    /// Only Amazon's.
    ForAmazon,
    /// Any server. This is for a server that has asked for a checksum.
    Always,
}

/// The connection settings of a bucket.
pub struct Settings {
    bucket: Address,
    /// If two variables set the same option, the later one wins.
    variables: Vec<(String, String)>,
    options: ClientOptions,
    /// The pod that connects in place of this machine.
    pub relay: Option<super::Relay>,
}

impl Settings {
    pub fn new(
        bucket: &Address,
        variables: impl IntoIterator<Item = (String, String)>,
        ca: Option<&Path>,
    ) -> Result<Self, Error> {
        let variables: Vec<(String, String)> = variables.into_iter().collect();
        let bundle = variables
            .iter()
            .rfind(|(name, path)| name == "AWS_CA_BUNDLE" && !path.is_empty() && bucket.cloud == Cloud::S3);
        // The default timeout would limit a whole transfer to 30 seconds.
        let mut options = ClientOptions::new().with_allow_http(true).with_timeout_disabled();
        if let Some(path) = ca.filter(|path| path.exists()) {
            options = trust_ca_file(options, path)
                .map_err(|reason| Error::File { path: path.to_owned(), reason })?;
        }
        if let Some((name, path)) = bundle {
            options = trust_ca_file(options, Path::new(path))
                .map_err(|reason| Error::Settings(format!("{}: {reason}", describe_required_form(name))))?;
        }
        Ok(Settings { bucket: bucket.clone(), variables, options, relay: None })
    }

    pub fn cloud(&self) -> Cloud {
        self.bucket.cloud
    }

    /// Creates a client without sending any request.
    pub fn connect(&self, purpose: Purpose, checksums: Checksums) -> Result<Box<dyn Server>, Error> {
        if let Some(relay) = &self.relay {
            return Ok(Box::new(relay.clone()));
        }
        // The library panics if it cannot put a value into a header.
        let is_invalid_header =
            |(name, value): &&(String, String)| is_sent_as_header(name) && value.contains(char::is_control);
        if let Some((name, _)) = self.cloud_variables().find(is_invalid_header) {
            return Err(Error::Settings(describe_required_form(name)));
        }
        self.build(purpose, checksums, None)
            .map_err(|error| Error::Settings(self.describe_invalid_settings(&error)))
    }

    /// Explains why no client could be built, without repeating any value. The library does not say which variable it
    /// has rejected, so we look for one without which it builds a client.
    fn describe_invalid_settings(&self, error: &object_store::Error) -> String {
        if self.bucket.cloud == Cloud::Pvc {
            return format!("only a pod can read PVC `{}`", self.bucket.bucket);
        }
        if let Some(message) = describe_incomplete_settings(error) {
            return message.to_owned();
        }
        let names: BTreeSet<&str> = self.cloud_variables().map(|(name, _)| name.as_str()).collect();
        if let Some(name) =
            names.iter().find(|name| self.build(Purpose::Request, Checksums::ForAmazon, Some(name)).is_ok())
        {
            return describe_required_form(name);
        }
        if names.is_empty() {
            return "this machine's default credentials are invalid".to_owned();
        }
        let forms = Vec::from_iter(names.into_iter().map(describe_required_form));
        format!("the credentials or one of these variables are invalid: {}", forms.join("; "))
    }

    /// Builds a client, ignoring the variable `left_out`.
    fn build(
        &self,
        purpose: Purpose,
        checksums: Checksums,
        left_out: Option<&str>,
    ) -> object_store::Result<Box<dyn Server>> {
        let read_timeout = if purpose == Purpose::Upload { PART_TIMEOUT } else { SILENCE };
        let retry = purpose.retry_config();
        let name = &self.bucket.bucket;
        let options = self.options.clone().with_read_timeout(read_timeout);
        macro_rules! builder {
            ($of:ident) => {{
                let builder = $of::new().with_client_options(options).with_http_connector(replies::Connector);
                self.config_entries(left_out)
                    .fold(builder, |all, (key, value)| all.with_config(key, value))
                    .with_retry(retry)
            }};
        }
        Ok(match self.bucket.cloud {
            Cloud::S3 => {
                // We only delete one object at a time, and some servers do not support bulk deletion.
                let mut builder =
                    builder!(AmazonS3Builder).with_bucket_name(name).with_disable_bulk_delete(true);
                let is_set = |key: AmazonS3ConfigKey| builder.get_config_value(&key).is_some();
                let is_amazon =
                    !is_set(AmazonS3ConfigKey::Endpoint) && !is_set(AmazonS3ConfigKey::S3Endpoint);
                if !is_set(AmazonS3ConfigKey::Checksum) && (is_amazon || checksums == Checksums::Always) {
                    builder = builder.with_checksum_algorithm(Checksum::SHA256);
                }
                Box::new(builder.build()?)
            }
            Cloud::Pvc => {
                Box::new(LocalFileSystem::new_with_prefix(self.bucket.pvc_mount_path())?.with_fsync(true))
            }
            Cloud::Google => {
                let builder = builder!(GoogleCloudStorageBuilder).with_bucket_name(name);
                Box::new(builder.build()?)
            }
            Cloud::Azure => {
                let builder = builder!(MicrosoftAzureBuilder).with_container_name(name);
                Box::new(builder.build()?)
            }
        })
    }

    /// Returns the variables that are meant for the bucket's cloud.
    fn cloud_variables(&self) -> impl Iterator<Item = &(String, String)> {
        let prefix = match self.bucket.cloud {
            Cloud::S3 => Some("AWS_"),
            Cloud::Google => Some("GOOGLE_"),
            Cloud::Azure => Some("AZURE_"),
            Cloud::Pvc => None,
        };
        self.variables.iter().filter(move |(name, _)| prefix.is_some_and(|prefix| name.starts_with(prefix)))
    }

    /// Returns the cloud's variables that are valid configuration keys, except for `left_out`.
    fn config_entries<K: FromStr>(&self, left_out: Option<&str>) -> impl Iterator<Item = (K, &str)> {
        let kept = self.cloud_variables().filter(move |(name, _)| Some(name.as_str()) != left_out);
        kept.filter_map(|(name, value)| {
            let alias = ALIASES.iter().find(|(alias, _)| alias == name);
            let name = alias.map_or(name.as_str(), |(_, known)| known);
            Some((name.to_ascii_lowercase().parse().ok()?, value.as_str()))
        })
    }
}

/// Adds the certificates in a PEM file to the trusted CAs. The error repeats neither the path nor the file's content.
fn trust_ca_file(options: ClientOptions, path: &Path) -> io::Result<ClientOptions> {
    let pem = input::file(path, limit::CREDENTIAL)?;
    let certificates =
        Certificate::from_pem_bundle(&pem).map_err(|_| io::Error::other("it has an invalid certificate"))?;
    Ok(certificates.into_iter().fold(options, ClientOptions::with_root_certificate))
}
