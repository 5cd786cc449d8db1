//! Explains errors from admission webhooks that are unresponsive or do not support dry runs, naming the webhook and
//! its configuration object.
//!
//! The server reports these with a 500 or a 400, as if the server or the object were at fault. The real cause is
//! the webhook, so a retry does not help.
//! <https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/>

use std::collections::BTreeMap;

use super::{Reader, parse::metadata_field};
use crate::{
    value::object::{ObjectKey, items},
    world::observed::DryRun,
};

/// Whether the server's message says that a webhook could not be called or does not support dry runs.
pub fn is_webhook_failure(message: &str) -> bool {
    message.contains("failed calling webhook") || message.contains("does not support dry run")
}

/// The webhook's name, as the server quotes it.
fn webhook_name(message: &str) -> Option<&str> {
    message.split_once("webhook \"")?.1.split_once('"').map(|(name, _)| name)
}

impl Reader {
    /// Adds the webhook's name and a suggested fix to each dry-run result that failed because a webhook was
    /// unresponsive or does not support dry runs.
    pub(super) async fn explain_webhook_failures(&self, dry_runs: &mut BTreeMap<ObjectKey, DryRun>) {
        let failed = dry_runs.values_mut().filter_map(|dry_run| match dry_run {
            DryRun::Failed(reason) if is_webhook_failure(reason) => Some(reason),
            _ => None,
        });
        let mut failed: Vec<&mut String> = failed.collect();
        if failed.is_empty() {
            return;
        }
        let configured = self.configurations_by_webhook().await;
        for reason in &mut failed {
            let owner = webhook_name(reason).and_then(|name| configured.get(name));
            **reason = describe_failure(reason, owner.map(String::as_str));
        }
    }

    /// Maps webhook names to their configuration objects. Omits configurations that cannot be listed.
    async fn configurations_by_webhook(&self) -> BTreeMap<String, String> {
        let mut all = BTreeMap::new();
        for kind in ["ValidatingWebhookConfiguration", "MutatingWebhookConfiguration"] {
            let path = format!("/apis/admissionregistration.k8s.io/v1/{}s", kind.to_lowercase());
            let Ok(list) = self.http.get(&path).await else { continue };
            for item in items(&list["items"]) {
                let object = format!("{kind}/{}", metadata_field(item, "name"));
                let names = items(&item["webhooks"]).filter_map(|webhook| webhook["name"].as_str());
                all.extend(names.map(|name| (name.to_owned(), object.clone())));
            }
        }
        all
    }
}

fn describe_failure(reason: &str, owner: Option<&str>) -> String {
    let owner = owner.map_or_default(|owner| format!(" of `{owner}`"));
    let webhook = webhook_name(reason).map(|name| format!("webhook `{name}`{owner}"));
    let webhook = webhook.unwrap_or_else(|| "a webhook".to_owned());
    let problem = if reason.contains("does not support dry run") {
        "does not support dry runs (`sideEffects`)"
    } else {
        "does not answer, and its `failurePolicy` makes the API server reject the request"
    };
    format!("{webhook} {problem}; fix the webhook, or exclude this object from its rules: {reason}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn webhook_error_names_the_webhook_configuration_if_known() {
        let dead = "Internal error occurred: failed calling webhook \"guard.example.test\": failed to call webhook: \
                    Post \"https://127.0.0.1:1/\": dial tcp 127.0.0.1:1: connect: connection refused";
        let old = "admission webhook \"old.example.test\" does not support dry run";
        assert!(
            is_webhook_failure(dead)
                && is_webhook_failure(old)
                && !is_webhook_failure("admission webhook \"x\" denied the request: no")
        );
        let words = describe_failure(dead, Some("ValidatingWebhookConfiguration/guard"));
        assert!(
            words.starts_with(
                "webhook `guard.example.test` of `ValidatingWebhookConfiguration/guard` does not answer"
            ),
            "{words}"
        );
        assert!(
            describe_failure(old, None).starts_with("webhook `old.example.test` does not support dry runs")
        );
    }
}
