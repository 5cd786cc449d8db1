//! Finds a server certificate whose common name is also the name of an etcd user.
//!
//! etcd's HTTP API passes each request to its own gRPC server, and logs in with the server certificate. A request without
//! a password then runs as the user that the certificate is named after (etcd#23151).

use super::applications::{GATEWAY_OPTION, disables_gateway};
use crate::{
    desired::{Desired, parse_applied_stack},
    plan::{Blocked, Code, Draft, WarningCode, model::facts::certificate_in},
    value::{access::ROOT, certificate::Side, object::items},
    world::observed::{Members, Observed},
};

/// Blocks a plan that would introduce such a certificate. If the members already use it, only warns.
pub fn check(plan: &mut Draft, desired: &Desired, observed: &Observed) {
    let Some(user) = impersonated_user(desired, observed).filter(|_| plan.resolved_intent.end.is_none())
    else {
        return;
    };
    if let Some(text) = describe_running(desired, observed) {
        plan.warnings.push(WarningCode::ServerCertificateNamesUser.warning(text));
    } else {
        let blocked = Blocked::because(Code::ExistingCertificate, describe(desired, user), advice());
        plan.blocked.push(blocked.with_stack_key("tls.existing"));
    }
}

/// Describes the problem and its fix, if the members already have it.
pub fn describe_running(desired: &Desired, observed: &Observed) -> Option<String> {
    let user = impersonated_user(desired, observed)?;
    let is_running = serves_http_api_with_certificate(desired, observed) && has_user(observed, user);
    is_running.then(|| format!("{}: {}", describe(desired, user), advice()))
}

/// Returns the user that the server certificate names, if the stack file has both auth and the HTTP API on.
fn impersonated_user<'a>(desired: &Desired, observed: &'a Observed) -> Option<&'a str> {
    let auth = desired.stack.auth.as_ref().filter(|auth| auth.enabled)?;
    let name = &certificate_in(&observed.live, &desired.names.mounted(Side::Client))?.subject;
    let is_user = name == ROOT || auth.users.contains_key(name);
    (is_user && !disables_gateway(&desired.stateful_set)).then_some(name)
}

fn serves_http_api_with_certificate(desired: &Desired, observed: &Observed) -> bool {
    let Some(set) = observed.live.object(&desired.names.stateful_set()) else { return false };
    let secret = desired.names.mounted(Side::Client).name;
    let mut volumes = items(&set.body["spec"]["template"]["spec"]["volumes"]);
    let mounts_secret = volumes.any(|volume| {
        volume["secret"]["secretName"] == secret
            || items(&volume["projected"]["sources"]).any(|source| source["secret"]["name"] == secret)
    });
    mounts_secret && !disables_gateway(set)
}

/// Whether auth is enabled, and etcd has this user. While etcd cannot say, the last run's stack file decides.
fn has_user(observed: &Observed, user: &str) -> bool {
    let applied = || parse_applied_stack(&observed.live.journal.found()?.run.as_ref()?.stack)?.auth;
    let current = match &observed.members {
        Members::Read(etcd_state) => etcd_state.auth.found().cloned(),
        Members::NotRunning | Members::Failed(_) => None,
    };
    current
        .or_else(applied)
        .is_some_and(|auth| auth.enabled && (user == ROOT || auth.users.contains_key(user)))
}

fn describe(desired: &Desired, user: &str) -> String {
    format!(
        "the server certificate in `{}` has the common name `{user}`, so a request to etcd's HTTP API can run as \
         that user without a password",
        desired.names.mounted(Side::Client)
    )
}

fn advice() -> String {
    format!(
        "give the server certificate a common name that no etcd user has, and name a separate certificate for \
         `{ROOT}` in `operator_secret`. Or set `{GATEWAY_OPTION} = \"false\"` under `[etcd.extra_args]`"
    )
}
