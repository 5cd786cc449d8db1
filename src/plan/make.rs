//! Turns what was observed into a plan.

use jiff::{SignedDuration, Timestamp};

use super::{
    Foreign, Intent, Plan, action_hashes,
    actions::Inputs,
    approval::resolve,
    check,
    compare::{self, Comparison},
    data::{data_place, restore},
    empty::empty,
    ending::end_of_stack,
    goes_on,
    members::{
        budget, hibernate, member_state,
        membership::{self, Moves},
        peer_urls, protect, upgrade,
    },
    model::given::Given,
    new_defaults,
    objects::changes_by_moves,
    order::{self, Around},
    ownership::{adopt, adopt_cluster, foreign, inventory, name_taken},
    recorded_cluster,
    trust::access,
};
use crate::{
    desired::Desired,
    world::{
        observed::{
            Observed, Unread,
            journal::{Ending, Snapshot},
        },
        roster::Roster,
    },
};

/// How long a run's snapshot is good for the run that resumes it.
const SNAPSHOT_HOURS: i64 = 24;

/// Makes the plan that turns what was observed into what is desired.
///
/// `desired` has been through [`settle`](super::objects::settle()), and `observed` holds an
/// answer for each of [`questions`](super::questions()).
pub fn plan(desired: &Desired, observed: &Observed, intent: &Intent, now: Timestamp) -> Plan {
    let mut plan = of_any_kind(desired, observed, intent, now);
    // A reviewer would have to notice that a step is missing.
    if intent.skip_snapshot && !plan.needs().data_loss.is_empty() {
        plan.warnings
            .insert(0, "data will be deleted without a snapshot, because of `--skip-snapshot`".to_owned());
    }
    plan
}

fn of_any_kind(desired: &Desired, observed: &Observed, intent: &Intent, now: Timestamp) -> Plan {
    let mut stops = name_taken::occupied(desired, observed, intent);
    // A release touches no data, and is the way out if the journal is wrong.
    stops.extend(data_place::moved(desired, &observed.live).filter(|_| intent.end != Some(Ending::Release)));
    if !stops.is_empty() {
        return end_of_stack::blocked(desired, observed, intent, stops);
    }
    if let Some(plan) = end_of_stack::ending(desired, observed, intent) {
        return plan;
    }
    let with = |saved: bool| made(desired, observed, intent, now, intent.skip_snapshot || saved);
    let live = &observed.live;
    let begun =
        intent.goes_on_with(live).filter(|_| live.has_snapshot && !restore::saves_again(desired, live));
    match begun.and_then(|run| Some((run, run.snapshot.as_ref()?))) {
        // A snapshot is good for the run that saved it and for what is left of that run,
        // as long as this machine has the file.
        Some((run, snapshot)) if is_recent(snapshot, now) => {
            let plan = with(true);
            if goes_on(&run.actions, &action_hashes(&plan.steps)) { plan } else { with(false) }
        }
        _ => with(false),
    }
}

fn is_recent(snapshot: &Snapshot, now: Timestamp) -> bool {
    now.duration_since(snapshot.saved_at) < SignedDuration::from_hours(SNAPSHOT_HOURS)
}

/// `saved` says whether members and data may be deleted without another snapshot.
fn made(desired: &Desired, observed: &Observed, intent: &Intent, now: Timestamp, saved: bool) -> Plan {
    let live = &observed.live;
    let roster = Roster::of(&desired.names, observed);
    let recorded = recorded_cluster(desired, live);
    let foreign = foreign::foreign(desired, live);
    let (mut intended, unknown) = resolve::resolve(desired, observed, &roster, intent, &foreign);
    let restore = restore::pending(desired, live, &intended).cloned();
    let recorded = match (&restore, recorded) {
        (Some(restored), _) => Ok(restore::cluster_id(live, restored)),
        (None, Ok(None)) => Ok(adopt_cluster::cluster(desired, observed, &intended.adopt)),
        (None, known) => known,
    };
    let founded = restore.is_none() && !matches!(recorded, Ok(None));
    // Who may do what comes with the data.
    let access = match restore.is_some() || live.is_restored() && !founded {
        true => access::Changes { later: access::is_managed(desired, live), ..access::Changes::default() },
        false => access::changes(desired, observed, intent, founded),
    };
    if access.restarts {
        intended.restart = resolve::every_pod(live);
    }
    let (removals, foreign) = foreign::split(foreign, &intended.take);
    let given = Given {
        desired,
        observed,
        roster: &roster,
        intended: &intended,
        removals: &removals,
        founded,
        recorded: recorded.ok().flatten(),
        restore: restore.as_ref(),
        now,
    };
    let mut found = compare::compare(given);
    found.warnings.extend(restore::stays_full(desired, &roster, intent).filter(|_| unknown.is_empty()));
    found.blocked.extend(unknown);
    found.blocked.extend(restore.as_ref().and_then(|_| new_defaults::needed_for_restore(desired)));
    found.unread.extend(Unread::of("the other tool's objects", &live.former));
    found.blocked.extend(access.blocked.iter().cloned());
    found.unread.extend(access.unread.iter().cloned());
    found.warnings.extend(access.warnings.iter().cloned());
    let foreign = of_others(given, foreign, &mut found);
    let inputs = Inputs { saved, ..Inputs::of(given, &found) };
    // A cluster that is adopted is saved first.
    let saved = saved || adopt_cluster::is_recorded_first(given);
    let state = member_state::state(given, &found, saved || upgrade::is_saved_first(given));
    found.blocked.extend(state.iter().filter_map(|state| hibernate::refused(given, state, &access)));
    let Moves { moves, voters, can_lose, complete } =
        membership::membership(given, state, &inputs, &mut found);
    let peer_urls = match given.restore {
        Some(_) => peer_urls::PeerUrls::default(),
        None => peer_urls::peer_urls(given, &moves, &mut found),
    };
    let upgrade = upgrade::upgrade(given, saved, &moves, &mut found);
    let budget = budget::schedule(given, &moves, &mut found);
    let steps = order::steps(&inputs, &access, Around { peer_urls, upgrade, budget }, &moves);
    let Comparison { mut changes, mut unchanged, mut blocked, unread, mut warnings, .. } = found;
    let is_idle = steps.is_empty() && changes.is_empty() && blocked.is_empty() && unread.is_empty();
    let mut checks = Vec::new();
    if !is_idle {
        let failed;
        (checks, failed) = check::checks(given, &moves, &inputs.recreated, &mut warnings);
        blocked.extend(failed);
    }
    warnings.extend(protect::exposed_pods(&inputs));
    warnings.extend(new_defaults::waiting(desired));
    changes_by_moves::tell(desired, live, &steps, &mut changes, &mut unchanged);
    let inventory = inventory::inventory(desired, live);
    let plan = Plan {
        saved: restore::already_saved(given).cloned(),
        changes,
        unchanged,
        foreign,
        access: access.shown,
        steps,
        blocked,
        warnings,
        checks,
        intended: intended.clone(),
        inventory,
        complete: complete && !access.later && (restore.is_none() || intended.rotate.is_empty()),
        voters,
        can_lose,
        unread,
        ..empty(desired, observed, &roster)
    };
    plan.sealed(desired, observed)
}

/// Reports foreign fields in this stack's objects, and objects of other stacks.
fn of_others(given: Given<'_>, mut foreign: Vec<Foreign>, found: &mut Comparison) -> Vec<Foreign> {
    let Given { desired, observed: Observed { live, .. }, intended, .. } = given;
    // An object that belongs to others, or is adopted, is reported as a whole.
    foreign.retain(|one| !adopt::is_of_others(desired, live, &intended.adopt, &one.key));
    foreign.iter_mut().for_each(|one| one.lost = found.recreated.contains_key(&one.key));
    found.blocked.extend(inventory::foreign(desired, live));
    found.warnings.extend(inventory::ignored(desired, live));
    found.warnings.extend(live.unknown_kinds.iter().map(|kind| {
        format!(
            "Kubernetes does not know the kind {kind}: install the Prometheus operator, and apply again to \
             create it"
        )
    }));
    found.blocked.extend(foreign::dangerous(&foreign));
    foreign
}
