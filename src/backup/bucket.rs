//! Snapshots in a bucket: of S3, or of anything that speaks its protocol.
//!
//! Where the bucket is and who asks comes from the same variables as for other programs:
//! `AWS_REGION`, `AWS_ENDPOINT_URL`, `AWS_ACCESS_KEY_ID` and the others, or from the machine's own
//! identity. This is the only user of `object_store`.

mod replies;
mod snapshots;

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use bytes::Bytes;
use futures::{Stream, TryStreamExt as _};
use object_store::{
    BackoffConfig, Certificate, ClientOptions, GetOptions, GetRange, ObjectStore, ObjectStoreExt as _,
    RetryConfig, WriteMultipart,
    aws::{AmazonS3, AmazonS3Builder},
    path::Path as Key,
};
use thiserror::Error;
use tokio::io::AsyncReadExt as _;

use crate::{
    backup::snapshot,
    clients::input,
    stack::{Address, Backup},
    value::limit,
};

/// How much is sent at a time, and how many pieces are on their way at once.
const PIECE: usize = 8 << 20;
const AT_ONCE: usize = 4;
/// How long the server may be silent. That includes the time to send it a piece.
const SILENCE: Duration = Duration::from_secs(180);

/// Why something in a bucket cannot be read or written.
#[derive(Debug, Error)]
pub enum Error {
    /// The variables do not say where the bucket is.
    #[error("the bucket cannot be used: {0}")]
    Settings(String),
    /// The server refused it, or does not answer.
    #[error("{what} failed: {reason}")]
    Refused {
        /// What was tried.
        what: String,
        /// The server's words.
        reason: String,
    },
    /// It is damaged, or cannot be saved.
    #[error("{0}")]
    Snapshot(#[from] snapshot::Error),
    /// A file on this machine.
    #[error("cannot read or write `{}`: {reason}", .path.display())]
    File {
        /// Which one.
        path: PathBuf,
        /// The system's words.
        reason: std::io::Error,
    },
}

/// One bucket.
pub struct Bucket {
    store: AmazonS3,
}

impl Bucket {
    /// Where the stack says that it is, or else the environment. Who asks comes from there too.
    /// Nothing is sent yet.
    ///
    /// # Errors
    ///
    /// If a variable is missing or wrong.
    pub fn open(address: &Address, of: Option<&Backup>, ca: Option<&Path>) -> Result<Self, Error> {
        let of = of.filter(|backup| backup.bucket.bucket == address.bucket);
        let given = of.into_iter().flat_map(Backup::variables);
        let given = given.map(|(name, value)| (name.to_owned(), value.to_owned()));
        Bucket::with(address, std::env::vars().chain(given), ca)
    }

    /// Uses these variables, and trusts this authority besides those of the machine.
    ///
    /// # Errors
    ///
    /// If one is missing or wrong.
    pub fn with(
        address: &Address,
        variables: impl IntoIterator<Item = (String, String)>,
        ca: Option<&Path>,
    ) -> Result<Self, Error> {
        // `reqwest` asks for one; this fails only if it is there.
        let _already = rustls::crypto::ring::default_provider().install_default();
        let retry = RetryConfig {
            backoff: BackoffConfig::default(),
            max_retries: 4,
            retry_timeout: Duration::from_secs(60),
        };
        // By default, a whole transfer must end within half a minute.
        let mut options =
            ClientOptions::new().with_allow_http(true).with_timeout_disabled().with_read_timeout(SILENCE);
        for path in ca.into_iter().filter(|path| path.exists()) {
            let pem = input::file(path, limit::CREDENTIAL)
                .map_err(|reason| Error::File { path: path.to_owned(), reason })?;
            let authorities = Certificate::from_pem_bundle(&pem)
                .map_err(|error| Error::Settings(server_message(&error)))?;
            options = authorities.into_iter().fold(options, ClientOptions::with_root_certificate);
        }
        let known = variables.into_iter().filter(|(name, _)| name.starts_with("AWS_"));
        let known = known.filter_map(|(name, value)| Some((name.to_ascii_lowercase().parse().ok()?, value)));
        let builder =
            AmazonS3Builder::new().with_client_options(options).with_http_connector(replies::Connector);
        let builder = known.fold(builder, |builder, (key, value)| builder.with_config(key, value));
        let builder = builder.with_bucket_name(&address.bucket).with_retry(retry);
        let store = builder.build().map_err(|error| Error::Settings(server_message(&error)))?;
        Ok(Bucket { store })
    }

    /// Stores a file. The object is there once all of it has arrived, or not at all.
    ///
    /// # Errors
    ///
    /// If the file cannot be read, or the server refuses it.
    pub async fn put(&self, file: &Path, to: &Address) -> Result<(), Error> {
        let refused = |error: object_store::Error| refused(format!("writing {to}"), &error);
        let in_file = |reason| Error::File { path: file.to_owned(), reason };
        let mut from = tokio::fs::File::open(file).await.map_err(in_file)?;
        let upload = self.store.put_multipart(&Key::from(to.path.as_str())).await.map_err(refused)?;
        let mut upload = WriteMultipart::new_with_chunk_size(upload, PIECE);
        let mut piece = vec![0; PIECE];
        loop {
            let read = from.read(&mut piece).await.map_err(in_file)?;
            if read == 0 {
                break;
            }
            upload.wait_for_capacity(AT_ONCE).await.map_err(refused)?;
            upload.write(&piece[..read]);
        }
        upload.finish().await.map(drop).map_err(refused)
    }

    /// Reads a small object; `None` if there is none.
    ///
    /// # Errors
    ///
    /// If the server refuses it.
    pub async fn read(&self, from: &Address) -> Result<Option<Vec<u8>>, Error> {
        let read = async { self.store.get(&Key::from(from.path.as_str())).await?.bytes().await };
        match read.await {
            Ok(bytes) => Ok(Some(bytes.to_vec())),
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            Err(error) => Err(refused(format!("reading {from}"), &error)),
        }
    }

    /// Reads the last bytes of an object.
    ///
    /// # Errors
    ///
    /// If there is none.
    pub async fn tail(&self, from: &Address, bytes: usize) -> Result<Vec<u8>, Error> {
        let range = GetRange::Suffix(u64::try_from(bytes).unwrap_or_default());
        let options = GetOptions { range: Some(range), ..GetOptions::default() };
        let read =
            async { self.store.get_opts(&Key::from(from.path.as_str()), options).await?.bytes().await };
        read.await.map(|bytes| bytes.to_vec()).map_err(|error| refused(format!("reading {from}"), &error))
    }

    /// Reads an object piece by piece.
    ///
    /// # Errors
    ///
    /// If there is none.
    pub async fn get(
        &self,
        from: &Address,
    ) -> Result<impl Stream<Item = Result<Bytes, Error>> + Unpin, Error> {
        let what = format!("reading {from}");
        let mut options = GetOptions::default();
        options.extensions.insert(replies::Streamed);
        let found = self.store.get_opts(&Key::from(from.path.as_str()), options).await;
        let found = found.map_err(|error| refused(what.clone(), &error))?;
        Ok(found.into_stream().map_err(move |error| refused(what.clone(), &error)))
    }

    /// Deletes an object. If there is none, that is as good.
    ///
    /// # Errors
    ///
    /// If the server refuses to delete it.
    pub async fn delete(&self, address: &Address) -> Result<(), Error> {
        match self.store.delete(&Key::from(address.path.as_str())).await {
            Ok(()) | Err(object_store::Error::NotFound { .. }) => Ok(()),
            Err(error) => Err(refused(format!("deleting {address}"), &error)),
        }
    }

    /// The objects below an address, with their sizes.
    ///
    /// # Errors
    ///
    /// If the server refuses to list them.
    pub async fn list(&self, below: &Address) -> Result<Vec<(Address, u64)>, Error> {
        let prefix = (!below.path.is_empty()).then(|| Key::from(below.path.as_str()));
        let what = || format!("listing {below}");
        let (mut listing, mut found) = (self.store.list(prefix.as_ref()), Vec::new());
        while let Some(one) = listing.try_next().await.map_err(|error| refused(what(), &error))? {
            found.push((Address { bucket: below.bucket.clone(), path: one.location.to_string() }, one.size));
            let admitted = limit::BUCKET_LIST.admit(found.len() as u64);
            admitted.map_err(|exceeded| Error::Refused { what: what(), reason: exceeded.to_string() })?;
        }
        Ok(found)
    }
}

fn refused(what: String, error: &object_store::Error) -> Error {
    Error::Refused { what, reason: server_message(error) }
}

/// The server's code and message. The rest of its answer holds the string that was signed.
fn server_message(error: &(dyn std::error::Error + 'static)) -> String {
    let mut innermost = error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    let text = format!("{error} {innermost}");
    let part = |name: &str| {
        let (_, rest) = text.split_once(&format!("<{name}>"))?;
        rest.split_once(&format!("</{name}>")).map(|(inner, _)| inner.to_owned())
    };
    match (part("Code"), part("Message")) {
        (Some(code), Some(message)) => format!("{code}: {message}"),
        (Some(code), None) => code,
        _ => innermost.to_string().lines().next().unwrap_or_default().to_owned(),
    }
}
