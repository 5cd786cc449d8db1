//! Keeps a process that plans untrusted stack files away from every bucket.
//!
//! A stack file chooses the bucket's server, and the image of the pod that reads the bucket. Its author could therefore
//! collect this machine's cloud token, or have requests sent to any address that this machine can reach.
//!
//! The switch covers the whole process, as the credentials in the environment do. No caller has to pass it on, so a new
//! read cannot forget to.

use std::sync::atomic::{AtomicBool, Ordering};

use super::Error;

static IS_ACCESS_FORBIDDEN: AtomicBool = AtomicBool::new(false);

/// Makes every later attempt to open a bucket fail, whether directly or through a pod. This cannot be undone.
pub(crate) fn forbid_access() {
    IS_ACCESS_FORBIDDEN.store(true, Ordering::SeqCst);
}

/// Fails if [`forbid_access`] has been called.
pub(crate) fn require_access_allowed() -> Result<(), Error> {
    if IS_ACCESS_FORBIDDEN.load(Ordering::SeqCst) { Err(Error::Untrusted) } else { Ok(()) }
}
