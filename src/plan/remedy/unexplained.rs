//! The way out of a fault that no other remedy knows: fix what the evidence shows, or else do what needs no
//! diagnosis. With a quorum, that is a new pod or a new member. Without one, it is a recovery.

use super::{Remedy, Tried};
use crate::{
    plan::{Intent, Plan, Restore, data::restore::stalled, model::given::Given},
    world::{observed::Pod, roster::Known},
};

const SHOWN: &str = "fix what is shown above";

/// `None` while members may only be starting, and if a plain `apply` has something to try.
pub fn way_out(given: Given<'_>, plain: &Plan) -> Option<Remedy> {
    if !given.bootstrapped || plain.is_applicable() && !plain.is_empty() {
        return None;
    }
    let is_stuck = |known: &&Known<'_>| {
        let has_waited = known.pod.is_none_or(|pod| pod.stays_unready(given.now));
        known.shown_cause().is_some() || known.evidence().is_some() && has_waited
    };
    let stuck = || given.roster.members().filter(is_stuck);
    let explained = stuck().find(|known| known.shown_cause().is_some());
    let cure = explained.and_then(|known| Some(known.shown_cause()?.cure(&known.name)));
    if given.roster.has_quorum() {
        Some(of_a_member(given, explained.or_else(|| stuck().next())?, cure))
    } else {
        of_the_cluster(given, cure)
    }
}

fn of_a_member(given: Given<'_>, known: &Known<'_>, cure: Option<String>) -> Remedy {
    let (name, names) = (&known.name, &given.desired.names);
    let runs = known.pod.is_some_and(Pod::runs);
    let is_down = given.roster.complaint(known).is_some() && known.pod.is_some_and(|pod| !pod.ready);
    if cure.is_none() && runs && is_down && !names.data_in_pods {
        return Remedy::Kubectl {
            arguments: ["-n", &names.namespace, "delete", "pod", name].map(str::to_owned).into(),
            purpose: format!("starts {name} again with its data. If that does not help, {SHOWN}"),
        };
    }
    let mut what = cure.unwrap_or_else(|| format!("{SHOWN} for {name}"));
    // A member that runs has its data, and a new one would meet the same fault.
    let replace = Tried::with(given, Intent { replace: [name.clone()].into(), ..Intent::default() });
    if !runs && known.pod.is_some() && replace.plan.is_applicable() {
        what +=
            &format!(". Only if its volume or its data is lost, `apply FILE --replace {name}` rebuilds it");
    }
    Remedy::ByHand { what }
}

fn of_the_cluster(given: Given<'_>, cure: Option<String>) -> Option<Remedy> {
    let from = stalled::recoverable_from(given.roster)?;
    let recover = Tried::with(given, Intent { restore: Some(Restore::Survivors), ..Intent::default() });
    if cure.is_none() && recover.plan.is_applicable() {
        return Some(recover.advise(&format!(
            "continues with the newest data that the members have, as a new cluster. Only run it if you cannot \
             {SHOWN}: the cluster would then recover by itself"
        )));
    }
    let fix = format!("{}. The cluster then recovers by itself", cure.as_deref().unwrap_or(SHOWN));
    Some(Remedy::ByHand { what: fix + &otherwise(given, from, &recover) })
}

/// The sentence that offers a recovery after advice that may not work.
fn otherwise(given: Given<'_>, from: jiff::Timestamp, recover: &Tried) -> String {
    let flags = recover.intent.operation_flags().join(" ");
    if recover.plan.is_applicable() {
        format!(
            ". If that cannot be done, `apply FILE {flags}` continues with the newest data that the members have"
        )
    } else if from > given.now {
        format!(
            ". If it has not by {}, `status` offers a recovery from the members' data",
            stalled::time(from)
        )
    } else {
        String::new()
    }
}

/// Advice for the fault of a cluster, followed by that offer if it has no quorum.
pub fn or_recover(given: Given<'_>, remedy: Remedy) -> Remedy {
    let from = stalled::recoverable_from(given.roster).filter(|_| !given.roster.has_quorum());
    let (Remedy::ByHand { what }, Some(from)) = (&remedy, from) else { return remedy };
    let recover = Tried::with(given, Intent { restore: Some(Restore::Survivors), ..Intent::default() });
    Remedy::ByHand { what: format!("{what}{}", otherwise(given, from, &recover)) }
}
