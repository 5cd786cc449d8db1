//! What proves that a member has lost its data.

use super::{Need, GuardContext, Waits, no_quorum, too_frail};
use crate::{
    plan::{Command, data::lost_in_pods},
    value::repair::Repair,
    world::{
        observed::Lookup,
        roster::{Known, Proof},
    },
};

/// Every member that is proven to have lost its data.
pub fn lost(context: GuardContext<'_>, waits: &mut Waits) -> Vec<Need> {
    context.roster.members().filter_map(|known| need(context, waits, known)).collect()
}

fn need(context: GuardContext<'_>, waits: &mut Waits, known: &Known<'_>) -> Option<Need> {
    let ((repair, proof), subject) = (proof(context, known)?, known.name.clone());
    if repair == Repair::LostPod {
        let need = Need::new(context, repair, proof);
        return Some(Need { subject, obstacle: no_quorum(context), is_free: true, ..need });
    }
    let claim = known.claim.filter(|claim| !claim.terminating && !context.desired.names.data_in_pods);
    let (id, command) =
        (known.id()?, Command::replace(&subject).losing(claim.map(|claim| claim.name.clone())));
    let obstacle = too_frail(context, Some(known));
    let need =
        Need { subject, identity: id.to_string(), command, obstacle, ..Need::new(context, repair, proof) };
    if repair == Repair::LostNode {
        return Some(need);
    }
    let pod = &known.pod?.uid;
    let (need, is_second_pod) = (Need { pod: Some(pod.clone()), ..need }, waits.is_second_pod(id, pod));
    // Nothing is deleted for a member whose claim is a new one already.
    if known.has_another_claim() {
        return Some(need);
    }
    if !is_second_pod {
        return Some(need.recreating(known.ordinal, "only its pod is recreated for now"));
    }
    let need = Need { proof: format!("{}, also in a second pod", need.proof), ..need };
    if waits.is_fresh(id, pod, context.now) {
        return Some(Need { wait: Default::default(), ..need });
    }
    Some(Need { aged: Some((known.ordinal, id)), ..need })
}

/// Members that are not healthy without such a proof, each in words.
pub fn unproven<'a>(context: GuardContext<'a>) -> impl Iterator<Item = (&'a Known<'a>, String)> {
    context.roster.members().filter(move |known| proof(context, known).is_none()).filter_map(move |known| {
        let live = &context.observed.live;
        let what = match (known.listed, known.trouble()) {
            (None, _) => known.record.map(|_| "is not in etcd's member list".to_owned())?,
            (_, Some(trouble)) if known.answer().is_none() => {
                format!("does not run ({})", trouble.describe())
            }
            _ => context.roster.complaint(known)?,
        };
        let unknown = match (&live.nodes, &live.volumes) {
            (Lookup::Failed(why), _) | (_, Lookup::Failed(why)) if known.is_stranded() => {
                format!(" ({why})")
            }
            _ => String::new(),
        };
        Some((known, format!("{} {what}, but nothing proves that its data is lost{unknown}", known.name)))
    })
}

/// The repair that a member needs, and its proof in words.
fn proof(GuardContext { desired, roster, .. }: GuardContext<'_>, known: &Known<'_>) -> Option<(Repair, String)> {
    let (name, wanted, in_pods) = (&known.name, desired.stack.members.into(), desired.names.data_in_pods);
    let can_be_replaced = if in_pods {
        lost_in_pods::lost(roster, wanted).any(|(lost, _)| lost.ordinal == known.ordinal)
    } else {
        // The pod of a member that never started may have read an old bootstrap list.
        known.ordinal < wanted && known.has_started()
    };
    Some(match known.proof_of_loss()? {
        _ if !can_be_replaced => return None,
        Proof::NewPod => (
            Repair::LostPod,
            format!("{name} kept its data in its pod, and a new pod has started without it"),
        ),
        Proof::Exit(loss) if in_pods => {
            (Repair::LostPod, format!("etcd says of {name}, which keeps its data in its pod, that {loss}"))
        }
        Proof::Exit(loss) => (Repair::LostVolume, format!("etcd says of {name} that {loss}")),
        Proof::NodeDeleted(volume) => {
            (Repair::LostNode, format!("the volume of {name}, `{volume}`, is on a node that was deleted"))
        }
    })
}
