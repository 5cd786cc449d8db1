//! What proves that a member has lost its data.

use super::{Need, Scene, Waits, no_quorum, too_frail};
use crate::{
    plan::{
        check::placement,
        data::{lost_in_pods, restore::is_stranded},
    },
    value::repair::Repair,
    world::{
        observed::{Lookup, Pod},
        roster::Known,
        rules::claims::{Doubt, doubt},
    },
};

/// Every member that is proven to have lost its data.
pub fn lost(scene: Scene<'_>, waits: &mut Waits) -> Vec<Need> {
    let one = |known: &Known<'_>| {
        let (repair, proof, pod) = proof(scene, known)?;
        let need =
            Need { subject: known.name.clone(), ..Need::new(scene, repair, proof, &flags(scene, known)) };
        if repair == Repair::LostPod {
            return Some(Need { obstacle: no_quorum(scene), is_free: true, ..need });
        }
        let need =
            Need { identity: known.id()?.to_string(), obstacle: too_frail(scene, Some(known)), ..need };
        if repair == Repair::LostNode {
            return Some(need);
        }
        let need = Need { pod: Some(pod.uid.clone()), ..need };
        let (id, is_second_pod) = (known.id()?, waits.is_second_pod(known.id()?, &pod.uid));
        // Nothing is deleted for a member whose claim is a new one already.
        if claim_doubt(scene, known) == Some(Doubt::Another) {
            return Some(need);
        }
        if !is_second_pod {
            return Some(need.recreating(known.ordinal, "only its pod is recreated for now"));
        }
        let need = Need { proof: format!("{}, also in a second pod", need.proof), ..need };
        Some(match waits.is_fresh(id, &pod.uid, scene.now) {
            true => Need { wait: Default::default(), ..need },
            false => Need { aged: Some((known.ordinal, id)), ..need },
        })
    };
    scene.roster.members().filter_map(one).collect()
}

/// Members that are not healthy without such a proof, each in words.
pub fn unproven<'a>(scene: Scene<'a>) -> impl Iterator<Item = (&'a Known<'a>, String)> {
    scene.roster.members().filter(move |known| proof(scene, known).is_none()).filter_map(move |known| {
        let live = &scene.observed.live;
        let what = match (known.listed, known.pod.and_then(|pod| pod.trouble.as_ref())) {
            (None, _) => known.record.map(|_| "is not in etcd's member list".to_owned())?,
            (_, Some(trouble)) if known.answer().is_none() => {
                format!("does not run ({})", trouble.describe())
            }
            _ => scene.roster.complaint(known)?,
        };
        let unknown = match (&live.nodes, &live.volumes) {
            (Lookup::Failed(why), _) | (_, Lookup::Failed(why)) if is_stranded(known) => format!(" ({why})"),
            _ => String::new(),
        };
        Some((known, format!("{} {what}, but nothing proves that its data is lost{unknown}", known.name)))
    })
}

fn proof<'a>(scene: Scene<'_>, known: &Known<'a>) -> Option<(Repair, String, &'a Pod)> {
    let Scene { desired, observed, roster, .. } = scene;
    let (name, wanted) = (&known.name, usize::from(desired.stack.members));
    let is_down = |pod: &&Pod| !pod.terminating && !pod.ready && known.answer().is_none();
    let pod = known.pod.filter(is_down).filter(|_| known.ordinal < wanted)?;
    if desired.names.data_in_pods {
        lost_in_pods::lost(roster, wanted).find(|(lost, _)| lost.ordinal == known.ordinal)?;
        let is_new = pod.phase == "Running" && known.record.is_some_and(|record| record.claim_uid != pod.uid);
        let proof = match is_new {
            true => format!("{name} kept its data in its pod, and a new pod has started without it"),
            false => format!("etcd says of {name}, which keeps its data in its pod, that {}", loss(pod)?),
        };
        return Some((Repair::LostPod, proof, pod));
    }
    // The pod of a member that never started may have read an old bootstrap list.
    known.listed.filter(|member| !member.name.is_empty())?;
    if let Some(loss) = loss(pod) {
        return Some((Repair::LostVolume, format!("etcd says of {name} that {loss}"), pod));
    }
    let volume = placement::without_its_node(desired, &observed.live, known.ordinal);
    let volume = volume.filter(|_| pod.phase == "Pending" && pod.node.is_none())?;
    Some((
        Repair::LostNode,
        format!("the volume of {name}, `{}`, is on a node that was deleted", volume.name),
        pod,
    ))
}

/// What the last words of a pod prove about its data.
fn loss(pod: &Pod) -> Option<&'static str> {
    pod.trouble.as_ref().filter(|trouble| trouble.shows_loss())?.meaning()
}

fn claim_doubt(scene: Scene<'_>, known: &Known<'_>) -> Option<Doubt> {
    doubt(known.claim, known.record, scene.journal.cluster_id)
}

/// What a person would add to `apply`. At a terminal, it asks before it deletes the claim.
fn flags(scene: Scene<'_>, known: &Known<'_>) -> String {
    if scene.desired.names.data_in_pods { String::new() } else { format!("--replace {}", known.name) }
}
