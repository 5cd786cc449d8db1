//! Whether a timeline continues, and where a new one comes from.
//!
//! A connection watches from the last revision of a timeline, not from the next one. The timeline continues if
//! the cluster has reached that revision, and sends the same changes for it. That covers restores, gaps, and
//! disks that were rolled back.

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

/// How many revisions are caught up at most: that stalls the member's writes for longer and longer.
const FAR_BEHIND: i64 = 50_000;
/// How long a watch may take to begin.
const BEGINS_WITHIN: Duration = Duration::from_secs(10);
/// How often a streamer looks at what others have added to its timeline.
const LOOKS_EVERY: Duration = Duration::from_secs(30);

/// Why a timeline cannot continue.
#[derive(Clone, Debug, thiserror::Error)]
pub enum Break {
    /// The revisions after its end cannot be read.
    #[error("{0}")]
    Gap(String),
    /// The cluster does not have the data that it ends with.
    #[error("{0}")]
    Branch(String),
}

/// A watch that has begun.
pub struct Begun {
    pub watch: Watch,
    /// Of the revision that it began with.
    fingerprint: Vec<u8>,
    /// The later changes that came with those.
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
    /// Begins to watch: on its own timeline, on one in the bucket, or on a new one.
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
        // After the bucket, or another streamer could have got further than this.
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
            // That revision is too large, and on an idle cluster it stays the last one. The snapshot has it.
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

    /// The timelines of a cluster that no other continues.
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

    /// Returns once its timeline has changes that this cluster has not. The copy of an idle cluster has all
    /// that the log has, so its streamer joins the same timeline.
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
    /// Watches from its end, on a cluster that is at this revision.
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

/// Watches all keys from a revision that the member has. That of a new or restored cluster has no changes.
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
