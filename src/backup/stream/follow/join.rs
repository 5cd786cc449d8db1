//! Decides whether the streamer continues an existing timeline or starts a new one.
//!
//! Each watch starts at the timeline's last revision instead of the next. The timeline continues only if the cluster
//! has reached that revision and sends the same changes for it. This detects restores, gaps and rolled-back disks.

use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::{Interruption, Reading};
use crate::{
    backup::{
        bucket,
        log::{
            self,
            names::{TimelineName, hour},
            notes::Note,
            recipe,
            segment::{End, fingerprint},
        },
        stream::{Streamer, spool::Position},
    },
    clients::etcd::{Client, Watch, Watched, Written},
    value::{key::Key, limit::ETCD_KEYS, member::Id},
    world::{observed::ancestry::Origin, rules::way_back::Judge},
};

/// The maximum number of revisions to catch up on. The longer the backlog, the longer the member's writes stall.
const FAR_BEHIND: i64 = 50_000;
/// How long to wait for a watch's first response.
const BEGINS_WITHIN: Duration = Duration::from_secs(10);
/// How often to check whether another cluster's streamer is writing to our timeline.
const LOOKS_EVERY: Duration = Duration::from_secs(30);

/// Why a timeline cannot continue.
#[derive(Clone, Debug, thiserror::Error)]
pub enum Break {
    /// The revisions after the end of the timeline cannot be read.
    #[error("{0}")]
    Gap(String),
    /// The cluster's history has diverged from the timeline.
    #[error("{0}")]
    Branch(String),
}

/// A newly started watch.
pub struct Begun {
    pub watch: Watch,
    /// The fingerprint of the revision that the watch started at. Empty if that revision could not be read.
    fingerprint: Vec<u8>,
    /// The changes of later revisions that arrived in the first response.
    pub later: Vec<Written>,
}

/// A timeline that the cluster may be on.
struct Candidate {
    timeline: TimelineName,
    last: i64,
    end: Result<End, Break>,
    is_abandoned: bool,
}

impl Streamer<'_> {
    /// Starts a watch that continues the spool's timeline or, if the spool has none for this cluster, a timeline in
    /// the bucket. Starts a new timeline if none can be continued.
    pub(super) async fn join(
        &self,
        client: &Client,
        gap: &mut Option<Break>,
    ) -> Result<(Id, Begun), Interruption> {
        let own = self.spool.borrow().position.clone();
        let cluster_id = self.read(client).await?.cluster_id;
        let candidates = match own.filter(|own| own.timeline.cluster_id == cluster_id) {
            Some(Position { timeline, end }) => {
                vec![Candidate {
                    timeline,
                    last: end.last,
                    end: gap.clone().map_or(Ok(end), Err),
                    is_abandoned: false,
                }]
            }
            None => self.in_bucket(cluster_id).await?,
        };
        // Read the revision after listing the bucket. Otherwise another streamer could upload a later revision in
        // between, and the cluster would appear to have been rolled back.
        let Reading { asked, revision, .. } = self.read(client).await?;
        let (mut why, mut parents) = (None, Vec::new());
        for candidate in candidates {
            match candidate.continued(client, revision).await {
                Ok((position, begun)) => {
                    self.spool.borrow_mut().resume(position);
                    *gap = None;
                    return Ok((cluster_id, begun));
                }
                Err(Interruption::Break(how)) => {
                    let may_be_parent = matches!(how, Break::Gap(_)) && !candidate.is_abandoned;
                    parents.extend(may_be_parent.then_some(candidate.timeline));
                    why.get_or_insert(how.to_string());
                }
                Err(other) => return Err(other),
            }
        }
        let (origin, why) = match (why, &parents[..]) {
            (None, _) => (Origin::First, format!("cluster {cluster_id} has none yet")),
            (Some(why), [parent]) => (Origin::Gap(parent.to_string()), why),
            (Some(why), _) => (Origin::Branch, why),
        };
        let begun = match begin(client, revision).await {
            // The revision is too large to read, and an idle cluster would never move past it. Skip it, since the
            // base snapshot will contain it.
            Err(Interruption::Break(_)) => {
                let watch = client.watch(&Key::default(), revision + 1, ETCD_KEYS).await?;
                Begun { watch, fingerprint: Vec::new(), later: Vec::new() }
            }
            begun => begun?,
        };
        let timeline = TimelineName::new(cluster_id, revision, self.clock.now());
        let (fingerprint, in_use) =
            (begun.fingerprint.clone(), client.status().await?.db_size_in_use.unsigned_abs());
        let end = End {
            cluster_id: cluster_id.0,
            last: revision,
            fingerprint,
            complete: asked,
            in_use,
            ..End::default()
        };
        self.spool.borrow().note(&timeline, &Note::Began(origin))?;
        self.spool.borrow_mut().resume(Position { timeline, end });
        self.close(&[])?;
        *gap = None;
        self.timelines.set(self.timelines.get() + 1);
        (self.say)(&format!("Timeline {timeline} begins, because {why}"));
        Ok((cluster_id, begun))
    }

    /// Returns the cluster's timelines in the bucket that no other timeline continues.
    async fn in_bucket(&self, cluster_id: Id) -> Result<Vec<Candidate>, Interruption> {
        let not_now = |error: &dyn ToString| Interruption::Member(error.to_string());
        let catalog = self.asked(self.log.outline().await).map_err(|error| not_now(&error))?;
        let (judge, mut candidates) = (Judge::of(&catalog.known), Vec::new());
        for index in judge.lineage.open_timelines(cluster_id) {
            let one = &catalog.timelines[index];
            let end = match recipe::read(self.log.bucket, &one.newest).await {
                Err(log::Error::Bucket(error @ bucket::Error::Refused { .. })) => {
                    return Err(not_now(&error));
                }
                read => read.map(|segment| segment.end).map_err(|error| Break::Gap(error.to_string())),
            };
            candidates.push(Candidate {
                timeline: one.name,
                last: one.end().0,
                end,
                is_abandoned: judge.abandoned[index],
            });
        }
        Ok(candidates)
    }

    /// Waits until our timeline in the bucket has changes that this cluster does not have.
    ///
    /// This can happen when an idle cluster is cloned. The clone matches the end of the log, so its streamer joins
    /// the same timeline.
    pub(super) async fn rival(&self, client: &Client) -> Break {
        let look = async || {
            let timeline = self.spool.borrow().timeline()?;
            let listed = self.log.hour(&timeline, &hour(self.clock.now())).await.ok()?;
            let newest = listed.into_iter().max_by_key(|one| one.name)?;
            let (last, own) = (newest.name.last, self.spool.borrow().position.clone()?.end);
            let differs = match last == own.last && !own.fingerprint.is_empty() {
                true => {
                    recipe::read(self.log.bucket, &newest).await.ok()?.fingerprint_of(last)?
                        != own.fingerprint
                }
                false => last > self.read(client).await.ok()?.revision,
            };
            differs.then_some(last)
        };
        loop {
            sleep(LOOKS_EVERY).await;
            if let Some(last) = look().await {
                return Break::Branch(format!("another cluster with this ID has stored revision {last}"));
            }
        }
    }
}

impl Candidate {
    /// Starts a watch at the end of this timeline, and checks that the cluster's changes match it. `revision` is the
    /// cluster's current revision.
    async fn continued(&self, client: &Client, revision: i64) -> Result<(Position, Begun), Interruption> {
        let Candidate { timeline, last, .. } = *self;
        Err(Interruption::Break(match self.end.clone() {
            _ if last > revision => Break::Branch(format!("the cluster is back at revision {revision}")),
            Err(how) => how,
            Ok(_) if revision - last > FAR_BEHIND => {
                Break::Gap(format!("the log is {} revisions behind", revision - last))
            }
            Ok(end) => match begin(client, last).await? {
                begun if begun.fingerprint == end.fingerprint => {
                    return Ok((Position { timeline, end }, begun));
                }
                _ if end.fingerprint.is_empty() => Break::Gap(format!("revision {last} is not in the log")),
                _ => Break::Branch(format!("the cluster has other changes at revision {last}")),
            },
        }))
    }
}

/// Watches all keys from `revision`, which the member must have reached. The initial revision of a new or restored
/// cluster has no changes.
async fn begin(client: &Client, revision: i64) -> Result<Begun, Interruption> {
    let begun = async {
        let mut watch = client.watch(&Key::default(), revision, ETCD_KEYS).await?;
        let mut changes = match watch.soon().await? {
            Watched::Changes(changes) => changes,
            Watched::Reached(_) => Vec::new(),
        };
        let later = changes.split_off(changes.partition_point(|one| one.record.revision <= revision));
        Ok(Begun { watch, fingerprint: fingerprint(&changes), later })
    };
    timeout(BEGINS_WITHIN, begun)
        .await
        .map_err(|_| Interruption::Member("its watch does not begin".to_owned()))?
}
