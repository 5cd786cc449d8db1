//! What fails clients although every member is healthy. This tool reaches members through port-forwards, and so
//! would never notice by itself.

use jiff::Timestamp;

use crate::{
    desired::Desired,
    plan::{Drift, Remedy, arriving_users},
    value::{object::STACK_LABEL, quantity::Quantity},
    world::{
        observed::{Live, Pod},
        roster::{Known, Roster},
    },
};

/// What is wrong between the clients and the members.
pub fn problems(desired: &Desired, live: &Live, drift: Option<&Drift>, now: Timestamp) -> Vec<String> {
    let names = &desired.names;
    let service = names.client_service();
    let strays = strays(desired, live).into_iter().map(|pod| format!("pod {pod} is no member, but has their label and is Ready: clients may reach it through the Service"));
    let edits = drift.into_iter().flat_map(|drift| &drift.fields).filter(|field| {
        field.object == service
            && (field.path.starts_with("spec.selector")
                || field.path.starts_with("spec.ports") && field.applied.is_some())
    });
    let edits = edits.filter_map(|field| {
        Some(format!(
            "{} has changed `{}` of `{service}`, by which clients find the members",
            field.by.as_ref()?.manager,
            field.path
        ))
    });
    let (secret, host) = (names.server_secret(), format!("{}.{}.svc", service.name, names.namespace));
    let is_ours = desired.uses_tls() && desired.has(&secret) && live.object(&service).is_some();
    let certificate = live
        .secrets
        .get(&secret)
        .filter(|_| is_ours)
        .and_then(|facts| facts.certificate.as_ref()?.as_ref().ok());
    let unnamed = certificate.filter(|facts| facts.not_after > now && !facts.dns_names.contains(&host));
    let unnamed = unnamed.map(|_| {
        format!("the certificate in `{secret}` does not name {host}, so clients of that address refuse it")
    });
    strays.chain(edits).chain(unnamed).collect()
}

fn strays<'a>(desired: &Desired, live: &'a Live) -> Vec<&'a str> {
    let is_stray = |pod: &&Pod| {
        pod.ready
            && !pod.terminating
            && pod.client_port.is_some()
            && desired.names.ordinal_named(&pod.name).is_none()
    };
    live.pods.found().into_iter().flatten().filter(is_stray).map(|pod| pod.name.as_str()).collect()
}

/// Takes such pods out of the Service.
pub fn remedy(desired: &Desired, live: &Live) -> Option<Remedy> {
    let (pods, names) = (strays(desired, live), &desired.names);
    let label = format!("{}-", names.inherited.labels.keys().next().map_or(STACK_LABEL, String::as_str));
    let words = [&["-n", &names.namespace, "label", "pod"], &pods[..], &[&label]].concat();
    (!pods.is_empty()).then(|| Remedy::Kubectl {
        arguments: words.into_iter().map(str::to_owned).collect(),
        purpose: "keeps new connections away from that pod. Open ones stay until it ends, and what clients wrote to it is only there".to_owned(),
    })
}

/// Members whose pods have lower limits than their template, after a resize or by admission.
pub fn throttled(desired: &Desired, live: &Live, roster: &Roster<'_>) -> Vec<String> {
    let line = |known: &Known<'_>, name: &str| {
        let set = live.object(&desired.names.stateful_set())?;
        let pod = known
            .pod
            .filter(|pod| pod.revision.as_deref() == set.body["status"]["updateRevision"].as_str())?;
        let wanted: Quantity = set.etcd()?["resources"]["requests"][name].as_str()?.parse().ok()?;
        let limit = pod
            .counted
            .get(&format!("limits.{name}"))
            .filter(|limit| limit.is_positive() && **limit < wanted)?;
        // A sidecar's limit does not apply to etcd.
        (pod.counted.get(&format!("requests.{name}"))? < &wanted).then(|| {
            format!(
                "{} is limited to {limit} of {name}, less than the {wanted} that its template requests: something has resized its pod. {} undoes that",
                known.name,
                crate::plan::Command::restart()
            )
        })
    };
    ["cpu", "memory"]
        .into_iter()
        .filter_map(|name| roster.members().find_map(|known| line(known, name)))
        .collect()
}

/// Members whose pods the StatefulSet has let go of, as it does when a pod loses a label.
pub fn orphans(Desired { names, .. }: &Desired, live: &Live) -> Vec<String> {
    let counted = live.object(&names.stateful_set()).and_then(|set| set.body["status"]["replicas"].as_u64());
    let pods = live.pods.found().filter(|pods| counted.is_some_and(|counted| counted < pods.len() as u64));
    let labels =
        Vec::from_iter(names.selector().iter().map(|(name, value)| format!("{name}={value}"))).join(" ");
    let line = |Pod { name, .. }: &Pod| {
        format!(
            "pod {name} does not belong to the StatefulSet. If it has lost a label, no Service has it either: run `kubectl -n {} label pod {name} --overwrite {labels}`",
            names.namespace
        )
    };
    pods.into_iter()
        .flatten()
        .filter(|pod| pod.owner.is_none() && names.ordinal_named(&pod.name).is_some())
        .map(line)
        .collect()
}

/// The certificates that etcd refuses, because it has auth enabled and no such user.
pub fn unknown_users(desired: &Desired, roster: &Roster<'_>) -> Vec<String> {
    let Some(auth) = roster.reading.and_then(|reading| reading.auth.found()) else { return Vec::new() };
    let refused = |name: &str| {
        format!(
            "auth is on, and etcd has no user `{name}`, so it refuses that certificate: {}",
            arriving_users::LIST_IT
        )
    };
    arriving_users::unknown(desired, auth).map(refused).collect()
}
