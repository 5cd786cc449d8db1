//! Works out which namespaces and pod labels `probe --from` can use, given `network.allow_clients`.
//!
//! The `probe` command and the messages that suggest a probe share these rules, so a suggested probe is never
//! refused.
//!
//! For example, `allow_clients` admits only pods in `shop` that have the label `app=web`. If an application has its
//! Secret there, the advised command has `--from shop --label app=web`. If not, no probe is advised.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::{
    desired::{Desired, probe::Sender},
    value::command::Command,
    world::rules::policies::{Client, NAMESPACE_NAME, is_client_blocked},
};

/// Returns true if the stack's own NetworkPolicy is certain to block this client.
pub fn is_blocked_by_policy(desired: &Desired, client: Client<'_>) -> bool {
    let own = Vec::from_iter(desired.network_policy.as_ref().map(|policy| &policy.body));
    is_client_blocked(&own, desired.names.ports.client, client)
}

/// Returns true if the stack's NetworkPolicy would block the probe's pod. The probe's failure would then say nothing
/// about applications. `namespace_labels` is `None` if the namespace was not read.
pub fn is_refused(desired: &Desired, sender: &Sender<'_>, namespace_labels: Option<&Value>) -> bool {
    let any_pod = Client { namespace: sender.namespace, namespace_labels, labels: None };
    // If the policy blocks the application's whole namespace, the probe's failure is a real finding.
    let fails_like_the_application = sender.user.is_some() && is_blocked_by_policy(desired, any_pod);
    is_blocked_by_policy(desired, Client { labels: Some(&json!(sender.labels)), ..any_pod })
        && !fails_like_the_application
}

/// Returns the first `probe` command that is sure not to be refused, or `None`. Tries each application's identity,
/// and then the stack's own namespace. Without TLS, a probe needs no Secret, so this also tries the namespaces in
/// `allow_clients`.
pub fn command(desired: &Desired) -> Option<Command> {
    let mut namespaces = vec![desired.names.namespace.as_str()];
    if !desired.uses_tls() {
        namespaces.extend(
            allowed_clients(desired)
                .filter_map(|peer| peer["namespaceSelector"]["matchLabels"][NAMESPACE_NAME].as_str()),
        );
    }
    let as_application =
        desired.stack.tls.users.iter().find_map(|user| command_for_user(desired, &user.name));
    as_application.or_else(|| {
        namespaces.into_iter().find_map(|namespace| {
            command_with_allowed_labels(desired, &Sender { namespace, user: None, labels: BTreeMap::new() })
        })
    })
}

/// Returns the command that probes with this user's identity. Returns `None` if the user has no application Secret,
/// or the probe might be refused.
pub fn command_for_user(desired: &Desired, name: &str) -> Option<Command> {
    let user = desired.stack.tls.users.iter().find(|user| user.name == name)?;
    let namespace = user.mounted.as_ref()?.namespace.as_deref()?;
    command_with_allowed_labels(desired, &Sender { namespace, user: Some(user), labels: BTreeMap::new() })
}

/// Returns the command for this sender, with the labels that its pod needs to be admitted.
fn command_with_allowed_labels(
    desired: &Desired,
    &Sender { namespace, user, .. }: &Sender<'_>,
) -> Option<Command> {
    let admitted_labels = allowed_clients(desired)
        .filter_map(|peer| serde_json::from_value(peer["podSelector"]["matchLabels"].clone()).ok());
    // The namespace's labels are unknown, so the command must work whether or not they match the policy's selectors.
    let only_name = json!({ NAMESPACE_NAME: namespace });
    let sender = [BTreeMap::new()]
        .into_iter()
        .chain(admitted_labels)
        .map(|labels| Sender { namespace, user, labels })
        .find(|sender| {
            !is_refused(desired, sender, None) && !is_refused(desired, sender, Some(&only_name))
        })?;

    let mut command = Command::tool("probe").args(["--from", namespace]);
    if let Some(user) = user
        && desired.users_with_secret_in(namespace).len() > 1
    {
        // After a space, a name that begins with a dash would be read as a flag.
        command = if user.name.starts_with('-') {
            command.arg(format!("--user={}", user.name))
        } else {
            command.args(["--user", &user.name])
        };
    }
    for (name, value) in &sender.labels {
        command = command.arg("--label").arg(format!("{name}={value}"));
    }
    Some(command)
}

fn allowed_clients(desired: &Desired) -> impl Iterator<Item = &Value> {
    desired.stack.network.iter().flat_map(|network| network.clients.iter().flatten())
}
