//! What people should know about a guard that does not do its work. It never blocks their plans.

use jiff::{SignedDuration, Timestamp};

use crate::{
    desired::Desired,
    value::object::{Kind, items},
    world::observed::Live,
};

/// How long a new guard may take to start.
const STARTS_WITHIN: SignedDuration = SignedDuration::from_mins(2);

/// A pause, open breakers, and a guard that does not run or has stood down.
pub fn notices(desired: &Desired, live: &Live, now: Timestamp) -> Vec<String> {
    if desired.stack.guard.is_none() || desired.stack.hibernate {
        return Vec::new();
    }
    let time = |time: Timestamp| time.strftime("%Y-%m-%d %H:%M UTC").to_string();
    let resume = "`etcdctl-stack guard resume FILE`";
    let pause = live.paused(now).map(|pause| {
        format!("the guard is paused until {}, by {}: {resume} ends that", time(pause.until), pause.by)
    });
    let breakers = live.journal.found().into_iter().flat_map(|journal| &journal.guard.breakers);
    let breakers = breakers.map(|(repair, breaker)| {
        let (at, reason) = (time(breaker.at), &breaker.reason);
        format!("the guard has stopped `{repair}` at {at}, because {reason}; {resume} allows it again")
    });
    pause.into_iter().chain(breakers).chain(not_ready(desired, live, now)).collect()
}

/// A guard that cannot use its mandate fails its readiness probe.
fn not_ready(desired: &Desired, live: &Live, now: Timestamp) -> Option<String> {
    let key = desired.names.guard(Kind::Deployment);
    let conditions = &live.object(&key)?.body["status"]["conditions"];
    let unavailable = items(conditions).find(|one| one["type"] == "Available" && one["status"] == "False")?;
    let since: Timestamp = unavailable["lastTransitionTime"].as_str()?.parse().ok()?;
    (now.duration_since(since) > STARTS_WITHIN).then(|| {
        let (namespace, name) = (&desired.names.namespace, &key.name);
        format!(
            "the guard repairs nothing: its pod does not run, or it has stood down. \
             `kubectl -n {namespace} logs deployment/{name}` says why"
        )
    })
}
