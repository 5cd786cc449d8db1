//! Lists, reads and writes small files in one folder of a store.

use std::{collections::BTreeSet, path::PathBuf};

use super::{Error, Location, Store, file_error};
use crate::{
    backup::{
        bucket::{self, Bucket},
        snapshot::{directory, partial},
    },
    clients::input,
    stack::Address,
    value::limit,
};

/// A directory on this machine, or a prefix in a bucket. It need not exist.
pub enum Folder {
    Local(PathBuf),
    Bucket(Box<Bucket>, Address),
}

impl Store<'_> {
    /// Opens the folder with the stack's records.
    pub async fn records(&self) -> Result<Folder, Error> {
        self.folder(Some(&format!("{}_{}.records", self.namespace, self.stack))).await
    }

    /// Opens the folder with this name in the store, or else the store itself.
    pub async fn folder(&self, name: Option<&str>) -> Result<Folder, Error> {
        Ok(match &self.place {
            Location::Local(dir) => Folder::Local(name.map_or_else(|| dir.clone(), |name| dir.join(name))),
            Location::Bucket(below) | Location::Point(below, _) => {
                let address = name.map_or_else(|| below.clone(), |name| below.below(name));
                Folder::Bucket(Box::new(self.open(below).await?), address)
            }
        })
    }

    /// Returns the public keys that new files are encrypted to.
    pub fn public_keys(&self) -> &[String] {
        self.encoding.encrypt_to
    }
}

impl Folder {
    /// Returns the path or address of a file.
    pub fn path_of(&self, name: &str) -> String {
        match self {
            Folder::Local(dir) => dir.join(name).display().to_string(),
            Folder::Bucket(_, below) => below.below(name).to_string(),
        }
    }

    /// Returns the names of the files.
    pub async fn list(&self) -> Result<BTreeSet<String>, Error> {
        match self {
            Folder::Local(dir) => {
                let files =
                    directory::files_in(dir).map_err(|error| Error::Directory { dir: dir.clone(), error });
                Ok(files?.into_keys().collect())
            }
            Folder::Bucket(bucket, below) => {
                let listed =
                    bucket.list_one_level(below).await.map_err(|error| Error::Bucket(below.cloud, error));
                Ok(listed?.1.into_iter().map(|(name, _)| name).collect())
            }
        }
    }

    /// Reads a file.
    pub async fn read(&self, name: &str) -> Result<Vec<u8>, Error> {
        match self {
            Folder::Local(dir) => {
                let path = dir.join(name);
                input::file(&path, limit::BUCKET_REPLY).map_err(|reason| file_error(path, reason))
            }
            Folder::Bucket(bucket, below) => {
                let address = below.below(name);
                let gone = || bucket::Error::Unusable(address.clone(), "it does not exist".to_owned());
                let read = bucket.read(&address).await.and_then(|bytes| bytes.ok_or_else(gone));
                read.map_err(|error| Error::Bucket(below.cloud, error))
            }
        }
    }

    /// Writes a file, unless it exists.
    pub async fn write_if_absent(&self, name: &str, text: &str) -> Result<(), Error> {
        match self {
            Folder::Local(dir) if dir.join(name).exists() => Ok(()),
            Folder::Local(dir) => {
                let path = dir.join(name);
                let written = partial::create_private_dir(dir).and_then(|()| partial::replace(&path, text));
                written.map_err(|reason| file_error(path, reason))
            }
            Folder::Bucket(bucket, below) => {
                let address = below.below(name);
                // Without permission to list, a missing object gives an error.
                if matches!(bucket.size(&address).await, Ok(Some(_))) {
                    return Ok(());
                }
                bucket
                    .write(text.as_bytes(), &address)
                    .await
                    .map_err(|error| Error::Bucket(below.cloud, error))
            }
        }
    }
}
