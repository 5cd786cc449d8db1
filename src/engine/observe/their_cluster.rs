//! Generates a stack file for a running etcd cluster that another tool manages.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde_json::json;

use super::{Backups, Purpose, gather, look};
use crate::{
    clients::kubernetes::{Reader, TheirCluster},
    desired::{Names, STACK_LABEL},
    plan::{Blocked, Code, Intent},
    stack::{Generated, HostNames, Theirs, from_cluster, parse_and_check, selector},
    value::{
        message::{Message, message},
        object::{Kind, Named, Object, selects},
        options::{Refusal, Starts, unseen},
        version::Version,
    },
    world::observed::{Members, Observed},
};

/// Returns a stack file that describes the cluster. It uses the oldest etcd version that a member reports, or
/// the image tag if no member responds.
///
/// # Errors
///
/// Returns the reason if the cluster cannot be adopted.
pub async fn stack_file_of(reader: &Reader, found: TheirCluster) -> Result<Generated, Message> {
    let TheirCluster { stateful_set, services, pods, pvcs } = found;
    let pod_labels = &stateful_set.body["spec"]["template"]["metadata"]["labels"];
    if pod_labels.get(STACK_LABEL).is_some() {
        return Err("the cluster was created by this tool, so it already has a stack file".into());
    }
    let starts = reader.their_options(&stateful_set).await.map_err(|error| error.message())?;
    let stateful_set = with_running_options(stateful_set, &starts)?;
    let named = |name: &str| services.iter().find(|service| service.key.name == name);
    let peers = stateful_set.body["spec"]["serviceName"].as_str().and_then(named);
    let selector = selector(&stateful_set, peers);
    let is_client_service = |service: &&Object| {
        let wanted = &service.body["spec"]["selector"];
        service.body["spec"]["clusterIP"] != "None" && *wanted != json!({}) && selects(wanted, &selector)
    };
    let nodes: BTreeSet<_> = pods.iter().filter_map(|pod| pod.node.as_ref()).collect();
    let tag = pods.iter().find_map(|pod| Version::of_image(pod.image.as_deref()?));
    let theirs = Theirs {
        peer_service: peers.cloned(),
        client_service: services.iter().find(is_client_service).cloned(),
        services: services.iter().map(|service| service.key.name.clone()).collect(),
        selector,
        volumes: pvcs.iter().filter_map(|pvc| pvc.requested).min(),
        share_a_node: nodes.len() < pods.len(),
        version: tag.unwrap_or(Version::DEFAULT),
        asks_for_certificates: false,
        stateful_set,
    };
    let observe_draft = async |host_names: HostNames| {
        let file = from_cluster(&theirs, host_names)?.text;
        let stack = parse_and_check("the new file", &file).map_err(|findings| findings.count())?.stack;
        let observed = look(reader, &stack).await.map_err(|error| error.message())?;
        Ok::<_, Message>((Names::of(&stack), observed))
    };
    let (names, observed) = observe_draft(HostNames::Short).await?;
    let host_names =
        if needs_qualified_host_names(&names, &observed) { HostNames::Qualified } else { HostNames::Short };
    let observed = match host_names {
        HostNames::Qualified => observe_draft(host_names).await?.1,
        HostNames::Short => observed,
    };
    let theirs = Theirs { asks_for_certificates: observed.client_cas().is_some(), ..theirs };
    let why = match observed.members {
        Members::Read(etcd_state) => match etcd_state.versions().first() {
            Some(oldest) => {
                return Ok(from_cluster(&Theirs { version: *oldest, ..theirs }, host_names)?);
            }
            None => "no member answers".to_owned(),
        },
        Members::NotRunning => "it has no pods".to_owned(),
        Members::Failed(reason) => reason,
    };
    if tag.is_some() {
        Ok(from_cluster(&theirs, host_names)?)
    } else {
        Err(message!("cannot determine which etcd version its members run: {why}", why))
    }
}

/// Returns true if the server certificate covers the first pod's fully qualified host name, but not the same name
/// without the cluster domain.
fn needs_qualified_host_names(names: &Names, observed: &Observed) -> bool {
    let certificate =
        observed.live.secrets.get(&names.server_secret()).and_then(|secret| secret.certificate.as_ref());
    let Some(Ok(facts)) = certificate else { return false };
    !facts.covers_host(&names.host(0)) && facts.covers_host(&format!("{}.{}", names.host(0), names.domain))
}

/// Plans the adoption with this stack file and returns what blocks it, so that `init` can report that early. Returns
/// `None` if there is no plan.
pub(crate) async fn adoption_blockers(
    reader: &Reader,
    file: &str,
    clock: fn() -> Timestamp,
) -> Option<Vec<Blocked>> {
    let stack = parse_and_check("the new file", file).ok()?.stack;
    let adopt = [Named { kind: Kind::StatefulSet, name: stack.name.clone() }].into();
    let intent = Intent { adopt, ..Intent::default() };
    let gathered = gather(Backups::default(), Purpose::Run, reader, &stack, &intent, clock).await.ok()?;
    let plan = gathered.plan_without_file(&intent, reader.to_server_time(clock())).plan;
    // Ignore missing permissions, because another user may apply the plan.
    Some(plan.blocked.iter().filter(|blocked| !blocked.is(Code::MissingPermissions)).cloned().collect())
}

/// Returns the StatefulSet with the options that its members actually run with. If no member is running, returns
/// `declared` unchanged, and the generated stack file lists what could not be read.
fn with_running_options(declared: Object, starts: &Starts) -> Result<Object, Message> {
    let namespace = declared.key.namespace.as_deref().unwrap_or_default();
    if let Some(Refusal { why, help }) = unseen(namespace, starts).into_iter().next() {
        return Err(message!("{why}\nhelp: {help}", why, help));
    }
    Ok(starts.values().flatten().next().map(|first| first.stateful_set(&declared)).unwrap_or(declared))
}
