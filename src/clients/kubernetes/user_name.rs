//! Asks the API server who we are, for the audit record of a run.

use std::time::Duration;

use http::Method;
use serde_json::json;

use super::{Reader, content::Content};

/// How long a run waits for its user name. The run holds the lock meanwhile, and does not renew it.
const REVIEW_TIMEOUT: Duration = Duration::from_secs(5);
/// User names are cut off here, to bound the size of the journal.
const MAX_USER_BYTES: usize = 512;

impl Reader {
    /// Returns our user name, or `None` if the API server cannot say, as before Kubernetes 1.28. Every authenticated
    /// user may ask. <https://kubernetes.io/docs/reference/access-authn-authz/authentication/#self-subject-review>
    pub(crate) async fn own_user_name(&self) -> Option<String> {
        let review = json!({ "apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview" });
        let path = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
        let request = self.http.ask(Method::POST, path, Content::Json(&review));
        let response = tokio::time::timeout(REVIEW_TIMEOUT, request).await.ok()?.ok()?;
        let name = response.body["status"]["userInfo"]["username"].as_str()?;
        Some(name[..name.floor_char_boundary(MAX_USER_BYTES)].to_owned())
    }
}
