//! Reports clients whose TLS handshakes with members failed recently. These are only notes, because one
//! misconfigured client does not make the stack unhealthy.

use std::collections::BTreeSet;

use crate::{
    desired::Desired,
    world::observed::{Live, Rejection},
};

const MAX_CLIENT_NOTES: usize = 3;

/// Groups failed handshakes by client and error, and returns a note for each of the most recent groups.
pub fn notes(desired: &Desired, live: &Live) -> Vec<String> {
    notes_for_matching_rejections(desired, live, |_| true)
}

/// Like [`notes`], but only for clients that are known to be pods in this namespace.
pub fn notes_for_namespace(desired: &Desired, live: &Live, namespace: &str) -> Vec<String> {
    let prefix = format!("{namespace}/");
    notes_for_matching_rejections(desired, live, |rejection| {
        rejection.pod.as_ref().is_some_and(|pod| pod.starts_with(&prefix))
    })
}

fn notes_for_matching_rejections(
    desired: &Desired,
    live: &Live,
    is_wanted: impl Fn(&Rejection) -> bool,
) -> Vec<String> {
    let Some(rejections) = live.network.rejections.found() else { return Vec::new() };
    // Ignore digits when grouping, because the error for an expired certificate includes the current time.
    let kind = |rejection: &Rejection| (rejection.address, rejection.error.replace(char::is_numeric, ""));
    let mut seen = BTreeSet::new();
    let latest: Vec<&Rejection> =
        rejections.iter().filter(|rejection| is_wanted(rejection) && seen.insert(kind(rejection))).collect();
    let note = |last: &&Rejection| {
        let Rejection { member, at, address, error, .. } = last;
        let client = last.pod.as_ref().map_or(address.to_string(), |pod| format!("pod {pod} ({address})"));
        let times = match rejections.iter().filter(|other| kind(other) == kind(last)).count() {
            1 => "once".to_owned(),
            count => format!("{count} times"),
        };
        let help = suggest_fix(desired, live, last).map_or_default(|help| format!(". {help}"));
        format!(
            "TLS with {client} has failed {times} lately; {member} logged at {}: {error}{help}",
            at.strftime("%H:%M:%S")
        )
    };
    let mut notes: Vec<String> = latest.iter().take(MAX_CLIENT_NOTES).map(note).collect();
    if latest.len() > MAX_CLIENT_NOTES {
        notes.push("for more TLS failures, search the members' logs for \"rejected connection\"".to_owned());
    }
    notes
}

/// Suggests a fix if etcd's error message points to one.
fn suggest_fix(
    desired: &Desired,
    live: &Live,
    Rejection { error, server_name, .. }: &Rejection,
) -> Option<String> {
    let secret = desired.names.server_secret();
    let served = live.secrets.get(&secret).and_then(|held| held.readable_certificate());
    let lacks_server_name =
        !server_name.is_empty() && served.is_some_and(|facts| !facts.covers_host(server_name));
    if error.contains("does not look like a TLS handshake") {
        Some("That client must use https://".to_owned())
    } else if error.contains("remote error") && lacks_server_name {
        let add = if desired.has(&secret) { "`tls.server.extra_dns_names`" } else { "that certificate" };
        Some(format!(
            "The client connected to {server_name}, but the server certificate is not valid for that name: \
             add the name to {add}"
        ))
    } else if error.contains("remote error") {
        Some("The client has refused the server certificate: check its ca.crt, the address that it uses, and its clock".to_owned())
    } else {
        error.contains("certificate").then(|| {
            "Mount a certificate Secret managed by this stack in the client's pod. Restart the client if it \
             does not reload certificates"
                .to_owned()
        })
    }
}
