//! Asks the API server who we are, and stores the audit records of runs in the journal.
//!
//! An older guard or Helm Job may keep writing the journal. It rejects unknown fields, and drops unknown keys and
//! annotations of the ConfigMap. But it preserves each run's `summary` without interpreting it, so the record is stored
//! at the end of that text:
//!
//! ```text
//! 0 to create, 1 to change, 0 to delete, 1 step; audit.v1 {"kubernetes_user":"ann",...}
//! ```

use std::time::Duration;

use http::Method;
use serde_json::json;

use super::{Reader, content::Content};
use crate::world::observed::{Journal, audit::Audit};

/// Separates a summary from its audit record. A record in another format stays part of the summary.
const MARKER: &str = "; audit.v1 ";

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

/// Returns the journal in its stored form, in which each audit record is part of its run's summary.
pub(super) fn move_into_summaries(mut journal: Journal) -> Journal {
    for (summary, audit) in summaries_and_audits(&mut journal) {
        if let Some(audit) = audit.take() {
            *summary = format!("{summary}{MARKER}{}", json!(audit));
        }
    }
    journal
}

/// Reverses [`move_into_summaries`].
pub(super) fn move_out_of_summaries(mut journal: Journal) -> Journal {
    for (summary, audit) in summaries_and_audits(&mut journal) {
        let parse = |(at, _)| Some((at, serde_json::from_str(&summary[at + MARKER.len()..]).ok()?));
        if let Some((at, parsed)) = summary.match_indices(MARKER).find_map(parse) {
            summary.truncate(at);
            *audit = Some(parsed);
        }
    }
    journal
}

fn summaries_and_audits(journal: &mut Journal) -> impl Iterator<Item = (&mut String, &mut Option<Audit>)> {
    let current = journal.run.iter_mut().map(|run| (&mut run.summary, &mut run.audit));
    current.chain(journal.history.iter_mut().map(|run| (&mut run.summary, &mut run.audit)))
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;
    use crate::world::observed::journal::RunRecord;

    const STORED: &str = include_str!("../../../tests/fixtures/journals/audit.v1.txt");

    fn with_summary(summary: &str) -> Journal {
        let run =
            RunRecord { summary: summary.trim_end().to_owned(), ..RunRecord::started(Timestamp::UNIX_EPOCH) };
        Journal { run: Some(run), ..Journal::default() }
    }

    #[test]
    fn record_in_format_1_is_read_and_stored_without_a_new_field_or_format() {
        let read = move_out_of_summaries(with_summary(STORED));
        let run = read.run.clone().unwrap();
        assert_eq!(run.summary, "0 to create, 1 to change, 0 to delete, 1 step");
        assert_eq!(run.audit.unwrap().kubernetes_user.as_deref(), Some("ann@example.com"));
        assert_eq!(read.format(), "1.0");

        // An earlier release keeps only what is serialized.
        let rewritten = serde_json::from_value(json!(move_into_summaries(read.clone()))).unwrap();
        assert_eq!(move_out_of_summaries(rewritten), read);
    }

    #[test]
    fn record_that_cannot_be_read_stays_in_the_summary() {
        for summary in [STORED.replace("audit.v1", "audit.v2"), STORED.replace('}', "")] {
            assert_eq!(move_out_of_summaries(with_summary(&summary)), with_summary(&summary));
        }
    }
}
