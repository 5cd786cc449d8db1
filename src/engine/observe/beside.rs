//! Reads a stack as its guard does: from a pod beside the members, without a dry-run, the peer port or
//! anything outside the namespace that it does not need.

use std::collections::BTreeMap;

use futures::future::join_all;

use super::{members::Clients, survey::Survey};
use crate::{
    clients::kubernetes::{Error, Reader},
    desired::{Desired, desired},
    plan::{Intent, predict, reads},
    stack::Stack,
    value::member::Status,
    world::{
        observed::{Members, Observed},
        rules::links,
    },
};

/// Open connections to the members, to ask them again without the API server.
#[derive(Default)]
pub struct Pulse(Clients);

/// The stack adjusted to the cluster, and everything that is observed of it.
pub async fn from_beside(reader: &Reader, stack: &Stack) -> Result<(Desired, Observed, Pulse), Error> {
    let (wanted, intent) = (desired(stack), Intent::default());
    let mut survey = Survey::new(reader, &intent);
    let read = survey
        .stack(&wanted, reads::GUARD, |desired, observed, _| reads::for_repairs(desired, &observed.live));
    let (desired, mut observed) = read.await?;
    observed.proposals = predict(&desired, &observed.live, &intent);
    Ok((desired, observed, Pulse(survey.clients)))
}

impl Pulse {
    /// What the members say now, with their latest numbers; `None` unless all else is as it was.
    pub async fn if_steady(&self, before: &Members) -> Option<Members> {
        let asked = self.0.iter().map(async |(name, client)| (name.clone(), client.status().await.ok()));
        let answers: BTreeMap<String, Option<Status>> = join_all(asked).await.into_iter().collect();
        let Members::Read(mut reading) = before.clone() else {
            return answers.values().all(Option::is_none).then(|| before.clone());
        };
        // No status shows that a cut has ended.
        if !links::cuts(&reading).is_empty() {
            return None;
        }
        let shape = |status: &Status| (status.member_id, status.role, status.leader, status.errors.clone());
        let earlier = |name: &String| reading.statuses.get(name)?.as_ref().ok().map(shape);
        if answers.iter().any(|(name, now)| now.as_ref().map(shape) != earlier(name)) {
            return None;
        }
        reading.statuses.extend(answers.into_iter().filter_map(|(name, now)| Some((name, Ok(now?)))));
        Some(Members::Read(reading))
    }
}
