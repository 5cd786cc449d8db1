//! Stores the failure of the latest backup test in an annotation on the Lease. The journal is not used, because a
//! guard from an earlier release could not parse a journal with a new field.

use serde_json::{Value, json};

use super::{Error, Writer, path};
use crate::{desired::Names, world::observed::FailedTest};

const FAILED_TEST_ANNOTATION: &str = "etcdctl-stack/backup-test-failed";

pub(super) fn parse_failed_test(lease: &Value) -> Option<FailedTest> {
    serde_json::from_str(lease["metadata"]["annotations"][FAILED_TEST_ANNOTATION].as_str()?).ok()
}

impl Writer {
    /// Stores the failure, or clears it if `failed` is `None`. The caller must hold the lock.
    pub(crate) async fn record_backup_test(
        &self,
        names: &Names,
        failed: Option<&FailedTest>,
    ) -> Result<(), Error> {
        let mut body = self.http.get(&path::object(&names.lease())).await?.body;
        let annotations = &mut body["metadata"]["annotations"];
        match failed {
            Some(failed) => annotations[FAILED_TEST_ANNOTATION] = json!(json!(failed).to_string()),
            None => {
                let removed = annotations.as_object_mut().and_then(|all| all.remove(FAILED_TEST_ANNOTATION));
                if removed.is_none() {
                    return Ok(());
                }
            }
        }
        self.replace(&names.lease(), &body).await.map(drop)
    }
}
