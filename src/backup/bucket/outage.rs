//! Decides which requests outlast an outage of the bucket's server.
//!
//! A server that has never responded may just have the wrong address, and the user is waiting, so the first request
//! fails within seconds. Once the server has responded, giving up would waste work:
//!
//! | Work | What outlasts the outage |
//! |---|---|
//! | An upload, with a snapshot's marks and proof | The client for `Purpose::Upload` |
//! | A snapshot's download | `Download`, which resumes |
//! | Reading the segments of a change log | The client for `Purpose::PatientRequest` |
//! | Every request of a pod that stores or fetches a snapshot | [`outlast_outages`] |
//! | The streamer | Its own loops, which keep the data on disk and log the outage |

use std::{
    error::Error,
    iter,
    sync::atomic::{AtomicBool, Ordering},
};

use object_store::client::HttpError;

use super::connect::Purpose;

/// The statuses with which a proxy or a load balancer reports that the server behind it is down.
const GATEWAY_STATUSES: [u16; 3] = [502, 503, 504];

static IS_PATIENT: AtomicBool = AtomicBool::new(false);

/// Makes all requests outlast an outage, in every bucket that this process opens from now on.
pub(crate) fn outlast_outages() {
    IS_PATIENT.store(true, Ordering::SeqCst);
}

/// Returns the purpose of this process's ordinary requests.
pub fn purpose_of_requests() -> Purpose {
    if IS_PATIENT.load(Ordering::SeqCst) { Purpose::PatientRequest } else { Purpose::Request }
}

/// Whether a request has failed without a response.
pub fn has_no_response(error: &object_store::Error) -> bool {
    iter::successors(Some(error as &(dyn Error + 'static)), |&cause| cause.source())
        .any(|cause| cause.is::<HttpError>())
}

/// Whether a request has failed because the server is down or cannot be reached.
pub fn is_outage(error: &object_store::Error) -> bool {
    has_no_response(error) || statuses_in(error).iter().any(|status| GATEWAY_STATUSES.contains(status))
}

/// Whether the server itself has responded to a request with an error status, which shows that it is up.
pub fn is_rejection(error: &object_store::Error) -> bool {
    !statuses_in(error).is_empty() && !is_outage(error)
}

/// Returns the HTTP statuses in the library's message. The library does not export the error type that has the status.
fn statuses_in(error: &object_store::Error) -> Vec<u16> {
    let text = error.to_string();
    text.split("status code: ").skip(1).filter_map(|rest| rest.get(..3)?.parse().ok()).collect()
}
