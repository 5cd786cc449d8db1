//! The bucket of a stack, and what is said if it cannot be used.

use std::path::PathBuf;

use super::{exit::Exit, output::Output};
use crate::{
    backup::bucket::{Bucket, Error},
    stack::{Address, Stack},
};

const HELP: &str =
    "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the other AWS variables for credentials";

/// Opens the bucket of an address.
pub fn open(address: &Address, stack: &Stack, output: &Output) -> Result<Bucket, Exit> {
    Bucket::open(address, stack.backup.as_ref(), None).map_err(|error| failed(&error, output))
}

/// Copies a snapshot to a folder on this machine.
pub async fn fetch(from: &Address, stack: &Stack, folder: PathBuf, output: &Output) -> Result<PathBuf, Exit> {
    let bucket = open(from, stack, output)?;
    output.say(&format!("… reading {from}"));
    bucket.fetch(from, &folder).await.map_err(|error| failed(&error, output))
}

/// Says why a request failed.
pub fn failed(error: &Error, output: &Output) -> Exit {
    let help = matches!(error, Error::Settings(_) | Error::Refused { .. }).then_some(HELP);
    output.error(&error.to_string(), help)
}
