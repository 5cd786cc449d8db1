//! Finds problems that can break applications even though the stack matches its file.
//!
//! They are only reported as notes, because an application may not use the affected feature, and not every network
//! plugin enforces NetworkPolicies.

pub(crate) mod probes;

use serde_json::Value;

use crate::{
    desired::Desired,
    plan::{Command, Draft, Intent, Verb, Warning, WarningCode, model::facts::certificate_in},
    value::{
        certificate::Usage,
        object::{Object, ObjectKey},
        options::option,
    },
    world::{
        observed::Live,
        rules::policies::{Client, is_client_blocked, isolates},
    },
};

/// Returns true if the plan should run these checks. A plan without changes skips them unless `verify` is set.
pub fn should_check(plan: &Draft, intent: &Intent) -> bool {
    let has_changes = !plan.changes.is_empty() || !plan.steps.is_empty();
    (has_changes || intent.verify) && intent.end.is_none() && intent.scope.is_none()
}

/// Returns the `probe` command to suggest after the plan is applied.
///
/// If the plan creates an application's Secret, the command uses the first such application's identity. Otherwise, a
/// new stack gets a probe for any allowed client, and an existing stack gets `None`. Also returns `None` if `probe`
/// might refuse the command.
pub fn suggested_probe_command(plan: &Draft, desired: &Desired) -> Option<Command> {
    let creates =
        |key: &ObjectKey| plan.changes.iter().any(|change| change.key == *key && change.verb == Verb::Create);
    let mut users = desired.stack.tls.users.iter();
    match users.find(|user| user.mounted.as_ref().is_some_and(creates)) {
        Some(user) => probes::command_for_user(desired, &user.name),
        None if plan.recorded.is_none() => probes::command(desired),
        None => None,
    }
}

/// Runs the checks, and returns a note for each problem.
pub fn notes(desired: &Desired, live: &Live) -> Vec<Warning> {
    let blocked_namespaces =
        blocked_namespaces_note(desired, live).map(|note| WarningCode::ClientNamespacesBlocked.warning(note));
    let missing_usage = missing_client_auth_note(desired, live)
        .map(|note| WarningCode::CertificateLacksClientAuth.warning(note));
    blocked_namespaces.into_iter().chain(missing_usage).collect()
}

/// The etcd option that serves the HTTP API.
pub(super) const GATEWAY_OPTION: &str = "enable-grpc-gateway";

const GATEWAY_ADVICE: &str = "Clients such as Patroni and APISIX need that API, and get 404 without it. If you have \
     any, remove the option from `etcd.extra_args` or `etcd.extra_env`, and apply";

/// Returns a note if the live StatefulSet turns etcd's HTTP gateway off.
pub(crate) fn disabled_gateway_note(desired: &Desired, live: &Live) -> Option<String> {
    disables_gateway(live.object(&desired.names.stateful_set())?)
        .then(|| format!("etcd's HTTP API is off, because `{GATEWAY_OPTION}` is false. {GATEWAY_ADVICE}"))
}

/// Returns a warning if applying the stack file turns etcd's HTTP gateway off.
pub(crate) fn disabling_gateway_warning(desired: &Desired, live: &Live) -> Option<Warning> {
    let is_off = live.object(&desired.names.stateful_set()).is_some_and(disables_gateway);
    (disables_gateway(&desired.stateful_set) && !is_off).then(|| {
        WarningCode::HttpApiDisabled.warning(format!(
            "setting `{GATEWAY_OPTION}` to false turns etcd's HTTP API off. {GATEWAY_ADVICE}"
        ))
    })
}

pub(super) fn disables_gateway(stateful_set: &Object) -> bool {
    let value = stateful_set.etcd().and_then(|etcd| option(etcd, GATEWAY_OPTION));
    // etcd parses the value with Go's `strconv.ParseBool`.
    value.is_some_and(|value| ["false", "f", "0"].contains(&value.to_lowercase().as_str()))
}

/// Returns the NetworkPolicies, other than the stack's own, that restrict the members' traffic in `direction`. The
/// list is empty if policies were not read.
pub fn foreign_policies<'a>(desired: &Desired, live: &'a Live, direction: &str) -> Vec<&'a Value> {
    let policies = live.network.policies.found().into_iter().flatten();
    let labels = &desired.stateful_set.body["spec"]["template"]["metadata"]["labels"];
    policies
        .filter(|policy| !desired.matches_desired_policy(policy) && isolates(policy, direction, labels))
        .collect()
}

/// Returns a note if foreign policies select the members and no policy admits an application's namespace.
fn blocked_namespaces_note(desired: &Desired, live: &Live) -> Option<String> {
    let foreign = foreign_policies(desired, live, "Ingress");
    let own = desired.network_policy.as_ref().map(|policy| &policy.body);
    let all: Vec<&Value> = foreign.iter().copied().chain(own).collect();
    let is_kept_out = |namespace: &&str| {
        let namespace_labels = live.network.namespaces.get(*namespace);
        is_client_blocked(
            &all,
            desired.names.ports.client,
            Client { namespace, namespace_labels, labels: None },
        )
    };
    let namespaces: Vec<&str> = desired.application_namespaces().into_iter().filter(is_kept_out).collect();
    let names: Vec<&str> = foreign.iter().filter_map(|policy| policy["metadata"]["name"].as_str()).collect();
    let enable = if own.is_some() { "" } else { "set `network.policy = true`, and " };
    (!names.is_empty() && !namespaces.is_empty()).then(|| {
        format!(
            "traffic to the members is restricted by NetworkPolicy {}, and no policy allows pods in {} to \
             connect to port {}. To allow access, {enable}add those clients to `network.allow_clients`",
            names.join(" and "),
            namespaces.join(" or "),
            desired.names.ports.client
        )
    })
}

/// Returns a note if the server certificate lacks the client auth usage. etcd's HTTP gateway presents the server
/// certificate as its client certificate when connecting to its own member.
pub(crate) fn missing_client_auth_note(desired: &Desired, live: &Live) -> Option<String> {
    let key = desired.names.server_secret();
    let facts = certificate_in(live, &key)?;
    (desired.checks_certificates() && facts.usage == Usage::Server).then(|| {
        format!(
            "the certificate in `{key}` lacks the usage `client auth`, so every request to etcd's HTTP API fails. \
             Patroni uses that API; gRPC clients are not affected. Issue the certificate with both usages"
        )
    })
}
