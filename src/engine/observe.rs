//! Reads everything about a stack: objects, dry-runs and members,
//! concurrently where possible.

mod beside;
mod further;
mod members;
mod snapshots;
mod their_cluster;

use std::{collections::BTreeMap, path::Path};

use futures::{
    FutureExt,
    future::{OptionFuture, join},
};
use jiff::Timestamp;

use crate::{
    backup::store,
    clients::kubernetes::{self, Reader},
    desired::{Desired, ORDINALS, STACK_LABEL, data_folder, desired},
    plan::{
        Against, Intent, Plan, Remedy, adoptions, as_applied, deletes, new_defaults, offline,
        peers_are_as_mounted, plan, predict, questions, recovering_pod, remedy, settle, snapshot_pods,
    },
    stack::Stack,
    value::{
        certificate::Side,
        object::{Object, ObjectKey},
    },
    world::observed::{
        Handshakes, Live, Lookup, Members, Observed, Pod, Proposal, Target,
        journal::{Ending, Run},
    },
};

pub(crate) use beside::{Pulse, from_beside};
use members::{ask_as_client, ask_as_peer, note, read_auth};
pub(crate) use their_cluster::refused_adoption;
pub use their_cluster::stack_file_of;

/// A plan, and what it is based on.
pub struct Planned {
    /// The plan.
    pub plan: Plan,
    /// The desired state, with what the live cluster keeps.
    pub desired: Desired,
    /// The observed state.
    pub observed: Observed,
}

impl Planned {
    /// What to do instead, if this plan for this intent is blocked, or leaves the cluster unwell.
    pub fn remedy(&self, intent: &Intent, now: Timestamp) -> Option<Remedy> {
        let Planned { plan: made, desired, observed } = self;
        if *intent == Intent::default() {
            return remedy(desired, observed, made, now);
        }
        let is_stuck = !made.blocked.is_empty() && intent.end.is_none() && made.against.is_none();
        is_stuck.then(|| remedy(desired, observed, &plan(desired, observed, &Intent::default(), now), now))?
    }

    /// The desired state with the defaults of this release, if the plan restarts every member.
    fn renewed(&self, stack: &Stack, intent: &Intent) -> Option<Desired> {
        let wanted = (!self.desired.waiting.is_empty()).then(|| desired(stack))?;
        new_defaults::renewed(&wanted, &self.desired, &self.plan, &self.observed.live, intent)
    }
}

/// Reads everything and makes the plan. The clock is read only after the API server has
/// answered, because a caller may set it from that answer.
///
/// # Errors
///
/// Only if the API server cannot be asked at all. Other failures are in the plan.
pub async fn observe(
    reader: &Reader,
    stack: &Stack,
    intent: &Intent,
    clock: fn() -> Timestamp,
) -> Result<Planned, kubernetes::Error> {
    with_snapshots_in(None, reader, stack, intent, clock).await
}

/// The same on a machine that has a folder for snapshots.
pub(crate) async fn with_snapshots_in(
    folder: Option<&Path>,
    reader: &Reader,
    stack: &Stack,
    intent: &Intent,
    clock: fn() -> Timestamp,
) -> Result<Planned, kubernetes::Error> {
    let mut kept = read_and_plan(folder, reader, stack, intent, clock).await?;
    let Some(desired) = kept.renewed(stack, intent) else { return Ok(kept) };
    let mut observed = kept.observed.clone();
    observed.proposals = read_dependencies(reader, &desired, &mut observed.live, intent).await?;
    let now = reader.corrected(clock());
    let plan = plan(&desired, &observed, intent, now);
    let renewed = completed(reader, Planned { plan, desired, observed }, intent, now).await?;
    Ok(if new_defaults::choose(&mut kept.plan, &renewed.plan) { renewed } else { kept })
}

/// The same with the defaults that the members have, even if all of them restart.
///
/// # Errors
///
/// Only if the API server cannot be asked at all. Other failures are in the plan.
pub async fn with_kept_defaults(
    reader: &Reader,
    stack: &Stack,
    intent: &Intent,
    clock: fn() -> Timestamp,
) -> Result<Planned, kubernetes::Error> {
    read_and_plan(None, reader, stack, intent, clock).await
}

async fn read_and_plan(
    folder: Option<&Path>,
    reader: &Reader,
    stack: &Stack,
    intent: &Intent,
    clock: fn() -> Timestamp,
) -> Result<Planned, kubernetes::Error> {
    let wanted = desired(stack);
    // Not concurrent, so that all others reuse the connection that this one opens.
    let target = reader.target().await?;
    let now = reader.corrected(clock());
    let pods = reader.pods(&wanted.names).shared();
    let objects = async {
        let live = live(reader, stack, &wanted, target, pods.clone());
        let (live, guard_view) = join(live, reader.view_of_guard(&wanted)).await;
        let mut live = Live { guard_view, ..live? };
        live.has_snapshot = has_snapshot(&live, stack).await;
        if intent.end == Some(Ending::Destroy) {
            live.neighbours = reader.neighbours(&wanted.names, &ours(&wanted, &live)).await?;
        }
        let desired = settle(&wanted, &live);
        // If everything is as it was last applied, there may be nothing to do.
        let known = as_applied(&desired, &live).filter(|_| *intent == Intent::default());
        let is_known = known.is_some();
        let asks_peers = !is_known || !peers_are_as_mounted(&desired, &live);
        let pods = live.pods.clone();
        let peers = OptionFuture::from(asks_peers.then(|| ask_as_peer(reader, &wanted.names, &pods)));
        let proposals = async {
            match known {
                Some(known) => Ok(known),
                None => read_dependencies(reader, &desired, &mut live, intent).await,
            }
        };
        let (proposals, peers) = join(proposals, peers).await;
        Ok((desired, live, proposals?, is_known, peers))
    };
    let (objects, (mut members, said, clients)) =
        join(objects, ask_as_client(reader, &wanted, pods.clone())).await;
    let (desired, mut live, proposals, is_known, peers) = objects?;
    read_auth(&mut members, &clients, stack, &live).await;
    let has_quorum = matches!(&members, Members::Read(reading) if reading.linearizable);
    if !has_quorum && intent.end.is_none() && !stack.hibernate {
        live.snapshots = snapshots::find(stack, folder).await;
    }
    let mut observed = Observed { live, proposals, members, handshakes: Handshakes::new() };
    note(&mut observed.handshakes, said.into_iter().chain(peers.into_iter().flatten()).collect());
    let mut made = plan(&desired, &observed, intent, now);
    // A plan that changes something needs every answer, because it will be approved.
    let only_waits = made.is_empty()
        && made.unread.is_empty()
        && made.warnings.iter().all(|one| new_defaults::is_standing(&desired, one));
    if is_known && !only_waits {
        observed.proposals = read_dependencies(reader, &desired, &mut observed.live, intent).await?;
        ask_peers(reader, &desired, &mut observed).await;
        made = plan(&desired, &observed, intent, now);
    }
    completed(reader, Planned { plan: made, desired, observed }, intent, now).await
}

/// Reads what only this plan turns out to depend on, and makes it again.
async fn completed(
    reader: &Reader,
    planned: Planned,
    intent: &Intent,
    now: Timestamp,
) -> Result<Planned, kubernetes::Error> {
    let Planned { plan: mut made, desired, mut observed } = planned;
    if let Some(pod) = recovering_pod(&desired, &observed, intent) {
        observed.proposals.extend(reader.ask(&[pod]).await);
        made = plan(&desired, &observed, intent, now);
    }
    if further::read(reader, &desired, &mut observed, &made).await {
        made = plan(&desired, &observed, intent, now);
    }
    // Without a quorum, the advice may be a restore, which empties the nodes of local volumes.
    let has_quorum = matches!(&observed.members, Members::Read(reading) if reading.linearizable);
    if made.binds_volumes() || !has_quorum && !desired.stack.hibernate && desired.stack.placement.autoscaler {
        observed.live.volumes = reader.volumes(&desired).await?;
        made = plan(&desired, &observed, intent, now);
    }
    let kinds = deletes(&made);
    if !kinds.is_empty() {
        let rights = reader.permissions_to_delete(&desired.names, &kinds).await?;
        observed.live.rights.extend(rights);
        made = plan(&desired, &observed, intent, now);
    }
    Ok(Planned { plan: made, desired, observed })
}

/// Reads what `status` needs but a plan without changes skips.
///
/// # Errors
///
/// Only if the API server cannot be asked at all.
pub async fn for_status(reader: &Reader, planned: &mut Planned) -> Result<(), kubernetes::Error> {
    let Planned { desired, observed, .. } = planned;
    if observed.live.nodes.found().is_none() {
        observed.live.nodes = reader.nodes().await?;
    }
    observed.live.guard_view = reader.whole_view_of_guard(desired).await;
    ask_peers(reader, desired, observed).await;
    further::vitals(reader, &desired.names, observed).await;
    Ok(())
}

/// Checks TLS on each member's peer port, unless that was already done.
async fn ask_peers(reader: &Reader, desired: &Desired, observed: &mut Observed) {
    if !observed.handshakes.values().any(|said| said.contains_key(&Side::Peer)) {
        note(&mut observed.handshakes, ask_as_peer(reader, &desired.names, &observed.live.pods).await);
    }
}

/// Reads what a change depends on, and does a dry-run for each object.
async fn read_dependencies(
    reader: &Reader,
    desired: &Desired,
    live: &mut Live,
    intent: &Intent,
) -> Result<BTreeMap<ObjectKey, Proposal>, kubernetes::Error> {
    // Objects that will be deleted or released need no dry-run.
    let (mut questions, adoptions) = match intent.end {
        Some(_) => (Vec::new(), Vec::new()),
        None => (questions(desired, live), adoptions(desired, live, intent)),
    };
    questions.extend(snapshot_pods(desired, live, intent));
    let (read, mut proposals, adopted) = tokio::join!(
        reader.surroundings(desired, live),
        reader.ask(&questions),
        reader.ask_adopting(&adoptions),
    );
    proposals.extend(adopted);
    read?;
    if !live.former.is_absent() {
        live.rights.extend(reader.permissions_to_adopt(&desired.names).await?);
    }
    Ok(proposals)
}

/// Reads everything, without any dry-run.
///
/// # Errors
///
/// Only if the API server cannot be asked at all. Other failures are in the result.
pub async fn look(reader: &Reader, stack: &Stack) -> Result<Observed, kubernetes::Error> {
    let wanted = desired(stack);
    let target = reader.target().await?;
    let pods = reader.pods(&wanted.names).shared();
    let live = live(reader, stack, &wanted, target, pods.clone());
    let (live, (mut members, said, clients)) = join(live, ask_as_client(reader, &wanted, pods)).await;
    let mut live = live?;
    read_auth(&mut members, &clients, stack, &live).await;
    reader.surroundings(&wanted, &mut live).await?;
    live.has_snapshot = has_snapshot(&live, stack).await;
    let mut observed = Observed { live, proposals: BTreeMap::new(), members, handshakes: Handshakes::new() };
    note(&mut observed.handshakes, said);
    ask_peers(reader, &wanted, &mut observed).await;
    Ok(observed)
}

/// Reads only enough to show the members. Not for plans.
///
/// # Errors
///
/// Only if the API server cannot be asked at all.
pub async fn glance(reader: &Reader, desired: &Desired) -> Result<Observed, kubernetes::Error> {
    let target = reader.target().await?;
    let pods = reader.pods(&desired.names).shared();
    let (live, (members, ..)) =
        join(reader.live(desired, target, pods.clone()), ask_as_client(reader, desired, pods)).await;
    Ok(Observed { live: live?, proposals: BTreeMap::new(), members, handshakes: Handshakes::new() })
}

/// Reads what the stack consists of, and the Secrets that its file names.
async fn live(
    reader: &Reader,
    stack: &Stack,
    wanted: &Desired,
    target: Target,
    pods: impl Future<Output = Result<Lookup<Vec<Pod>>, kubernetes::Error>>,
) -> Result<Live, kubernetes::Error> {
    let passwords = async {
        match &stack.auth {
            Some(auth) => reader.passwords(&stack.namespace, auth).await,
            None => Ok(BTreeMap::new()),
        }
    };
    let (live, passwords, unknown_kinds) =
        tokio::join!(reader.live(wanted, target, pods), passwords, reader.unknown_kinds(wanted));
    let mut live = live?;
    let folder = live.object(&wanted.names.bootstrap()).and_then(data_folder).map(str::to_owned);
    if let (Lookup::Found(journal), Some(folder)) = (&mut live.journal, folder) {
        journal.use_folder(&folder);
    }
    // Only these say which defaults the pods have once their StatefulSet is gone.
    if live.object(&wanted.names.stateful_set()).is_none()
        && live.pods.found().is_some_and(|pods| !pods.is_empty())
    {
        live.revisions = reader.revisions(wanted).await?;
    }
    let former = match live.object(&wanted.names.stateful_set()) {
        Some(set) if can_be_adopted(wanted, set) => reader.former(&wanted.names, set).await,
        _ => Lookup::Absent,
    };
    Ok(Live { passwords: passwords?, unknown_kinds: unknown_kinds?, former, ..live })
}

/// Whether this is the StatefulSet of another tool that the stack file describes.
fn can_be_adopted(wanted: &Desired, stateful_set: &Object) -> bool {
    !wanted.names.inherited.is_nothing() && stateful_set.label(STACK_LABEL).is_none()
}

/// Makes the plan from a recording, without a cluster.
pub fn from_recording(
    stack: &Stack,
    observed: Observed,
    intent: &Intent,
    now: Timestamp,
    against: Against,
) -> Planned {
    let planned = |desired: Desired| {
        let observed = Observed { proposals: predict(&desired, &observed.live, intent), ..observed.clone() };
        let plan = offline(&desired, &observed, intent, now, against.clone());
        Planned { plan, desired, observed }
    };
    let mut kept = planned(settle(&desired(stack), &observed.live));
    match kept.renewed(stack, intent).map(planned) {
        Some(renewed) if new_defaults::choose(&mut kept.plan, &renewed.plan) => renewed,
        _ => kept,
    }
}

/// Whether the snapshot that the plan may rely on is still there: a CI runner that is gone took
/// its files with it.
async fn has_snapshot(live: &Live, stack: &Stack) -> bool {
    let run = live.journal.found().and_then(|journal| journal.run.as_ref());
    let counts = |run: &&Run| run.finished_at.is_none() || run.intended.end == Some(Ending::Destroy);
    let Some(saved) = run.filter(counts).and_then(|run| run.snapshot.clone()) else { return false };
    Box::pin(store::is_there(&saved.path, &saved.sha256, stack)).await
}

/// Objects with one of the stack's names, whoever created them. The plan judges each.
fn ours(wanted: &Desired, live: &Live) -> Vec<ObjectKey> {
    let claims = (0..ORDINALS).map(|ordinal| wanted.names.claim(ordinal));
    live.objects.keys().cloned().chain(claims).collect()
}
