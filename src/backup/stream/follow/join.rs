//! Decides whether the streamer continues an existing timeline or starts a new one.
//!
//! Each watch starts by reading the timeline's last revision again. The timeline continues only if the cluster has
//! reached that revision and sends the same changes for it. This detects restores, gaps and rolled-back disks.

use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::{Interruption, RevisionRead};
use crate::{
    backup::{
        bucket,
        log::{
            self,
            names::{TimelineName, hour_dir_name},
            notes::Note,
            recipe,
            segment::{End, fingerprint},
        },
        stream::{Streamer, spool::Position},
    },
    clients::etcd::{Client, Watch, Watched, Written},
    value::{key::Key, limit::ETCD_KEYS, member::Id},
    world::{observed::ancestry::Origin, rules::backup_choice::BackupAssessment},
};

/// The maximum number of revisions to catch up on. The longer the backlog, the longer the member's writes stall.
const MAX_CATCH_UP_REVISIONS: i64 = 50_000;
/// How long to wait for a watch's first response.
const WATCH_START_TIMEOUT: Duration = Duration::from_secs(10);
/// How often to check whether another cluster's streamer is writing to our timeline.
const DIVERGENCE_CHECK_INTERVAL: Duration = Duration::from_secs(30);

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
    /// The changes in the watch's first response that are newer than its start revision.
    pub later: Vec<Written>,
}

/// A timeline that the streamer might be able to continue.
struct Candidate {
    timeline: TimelineName,
    last: i64,
    end: Result<End, Break>,
    is_abandoned: bool,
}

impl Streamer<'_> {
    /// Starts a watch that continues the spool's timeline. If the spool has no timeline for this cluster, tries the
    /// timelines in the bucket. If no timeline can be continued, starts a new timeline.
    pub(super) async fn join_or_start_timeline(
        &self,
        client: &Client,
        pending_break: &mut Option<Break>,
    ) -> Result<(Id, Begun), Interruption> {
        let own = self.spool.borrow().position.clone();
        let cluster_id = self.read_revision(client).await?.cluster_id;
        let own = own.filter(|own| own.timeline.cluster_id == cluster_id);
        let is_reconnecting = own.is_some();
        let candidates = match own {
            Some(Position { timeline, end }) => {
                vec![Candidate {
                    timeline,
                    last: end.last,
                    end: pending_break.clone().map_or(Ok(end), Err),
                    is_abandoned: false,
                }]
            }
            None => self.candidates_in_bucket(cluster_id).await?,
        };
        // Read the revision after listing the bucket. Otherwise another streamer could upload a later revision in
        // between, and the cluster would appear to have been rolled back.
        let RevisionRead { sent_at, revision, .. } = self.read_revision(client).await?;
        let mut why = None;
        let mut parents = Vec::new();
        for candidate in candidates {
            match candidate.try_continue(client, revision).await {
                Ok((position, begun)) => {
                    if !is_reconnecting {
                        self.queue_install_mark(&position.timeline)?;
                    }
                    self.spool.borrow_mut().resume(position);
                    *pending_break = None;
                    return Ok((cluster_id, begun));
                }
                Err(Interruption::Break(how)) => {
                    let may_be_parent = matches!(how, Break::Gap(_)) && !candidate.is_abandoned;
                    if may_be_parent {
                        parents.push(candidate.timeline);
                    }
                    why.get_or_insert(how.to_string());
                }
                Err(other) => return Err(other),
            }
        }
        let (origin, why) = match (why, &parents[..]) {
            (None, _) => (Origin::First, format!("cluster {cluster_id} has no timeline yet")),
            (Some(why), [parent]) => (Origin::Gap(parent.to_string()), why),
            (Some(why), _) => (Origin::Branch, why),
        };
        let begun = match start_watch(client, revision).await {
            // The current revision is too large to read, and on an idle cluster every retry would hit the same
            // revision. Skip it, since the base snapshot will contain it.
            Err(Interruption::Break(_)) => {
                let watch = client.watch(&Key::default(), revision + 1, ETCD_KEYS).await?;
                Begun { watch, fingerprint: Vec::new(), later: Vec::new() }
            }
            begun => begun?,
        };
        let timeline = TimelineName::new(cluster_id, revision, self.clock.now());
        let fingerprint = begun.fingerprint.clone();
        let in_use = client.status().await?.db_size_in_use.unsigned_abs();
        let end = End {
            cluster_id: cluster_id.0,
            last: revision,
            fingerprint,
            complete: sent_at,
            in_use,
            ..End::default()
        };
        self.spool.borrow().queue_note(&timeline, &Note::Began(origin))?;
        self.queue_install_mark(&timeline)?;
        self.spool.borrow_mut().resume(Position { timeline, end });
        self.close_segment(&[])?;
        *pending_break = None;
        self.timelines.set(self.timelines.get() + 1);
        (self.say)(&format!("Timeline {timeline} begins, because {why}"));
        Ok((cluster_id, begun))
    }

    fn queue_install_mark(&self, timeline: &TimelineName) -> std::io::Result<()> {
        let Some(mark) = self.install.mark(timeline.cluster_id) else { return Ok(()) };
        self.spool.borrow().queue_note(timeline, &Note::Install(mark))
    }

    /// Returns the cluster's timelines in the bucket, except those that already have a successor.
    async fn candidates_in_bucket(&self, cluster_id: Id) -> Result<Vec<Candidate>, Interruption> {
        let retry_later = |error: &dyn ToString| Interruption::Member(error.to_string());
        let catalog = self
            .track_bucket_failures(self.log.catalog_without_proofs().await)
            .map_err(|error| retry_later(&error))?;
        let assessment = BackupAssessment::of(&catalog.known);
        let mut candidates = Vec::new();
        for index in assessment.lineage.open_timelines(cluster_id) {
            let timeline = &catalog.timelines[index];
            let end = match recipe::read(self.log.bucket, &timeline.newest).await {
                Err(log::Error::Bucket(error @ bucket::Error::Refused { .. })) => {
                    return Err(retry_later(&error));
                }
                _ if !self.install.may_continue_timeline(cluster_id, &timeline.marks()) => {
                    Err(Break::Branch("another install has the same cluster ID".to_owned()))
                }
                read => read.map(|segment| segment.end).map_err(|error| Break::Gap(error.to_string())),
            };
            candidates.push(Candidate {
                timeline: timeline.name,
                last: timeline.end().0,
                end,
                is_abandoned: assessment.abandoned[index],
            });
        }
        Ok(candidates)
    }

    /// Waits until our timeline in the bucket has changes that this cluster does not have.
    ///
    /// This can happen when an idle cluster is cloned. The clone matches the end of the log, so its streamer joins
    /// the same timeline.
    pub(super) async fn wait_for_divergence(&self, client: &Client) -> Break {
        let find_divergence = async || {
            let timeline = self.spool.borrow().timeline()?;
            let listed =
                self.log.list_segments_in_hour(&timeline, &hour_dir_name(self.clock.now())).await.ok()?;
            let newest = listed.into_iter().max_by_key(|segment| segment.name)?;
            let last = newest.name.last;
            let own = self.spool.borrow().position.clone()?.end;
            let differs = if last == own.last && !own.fingerprint.is_empty() {
                recipe::read(self.log.bucket, &newest).await.ok()?.fingerprint_of(last)? != own.fingerprint
            } else {
                last > self.read_revision(client).await.ok()?.revision
            };
            differs.then_some(last)
        };
        loop {
            sleep(DIVERGENCE_CHECK_INTERVAL).await;
            if let Some(last) = find_divergence().await {
                return Break::Branch(format!("another cluster with this ID has stored revision {last}"));
            }
        }
    }
}

impl Candidate {
    /// Starts a watch at the end of this timeline, and checks that the cluster's changes match it. `revision` is the
    /// cluster's current revision.
    async fn try_continue(&self, client: &Client, revision: i64) -> Result<(Position, Begun), Interruption> {
        let Candidate { timeline, last, .. } = *self;
        Err(Interruption::Break(match self.end.clone() {
            _ if last > revision => {
                Break::Branch(format!("the cluster was rolled back to revision {revision}"))
            }
            Err(how) => how,
            Ok(_) if revision - last > MAX_CATCH_UP_REVISIONS => {
                Break::Gap(format!("the log is {} revisions behind", revision - last))
            }
            Ok(end) => match start_watch(client, last).await? {
                begun if begun.fingerprint == end.fingerprint => {
                    return Ok((Position { timeline, end }, begun));
                }
                _ if end.fingerprint.is_empty() => Break::Gap(format!("revision {last} is not in the log")),
                _ => Break::Branch(format!("the cluster differs from the change log at revision {last}")),
            },
        }))
    }
}

/// Watches all keys from `revision`, which the member must have reached. The initial revision of a new or restored
/// cluster has no changes.
async fn start_watch(client: &Client, revision: i64) -> Result<Begun, Interruption> {
    let begun = async {
        let mut watch = client.watch(&Key::default(), revision, ETCD_KEYS).await?;
        let mut changes = match watch.next_or_progress().await? {
            Watched::Changes(changes) => changes,
            Watched::Reached(_) => Vec::new(),
        };
        let later = changes.split_off(changes.partition_point(|change| change.record.revision <= revision));
        Ok(Begun { watch, fingerprint: fingerprint(&changes), later })
    };
    timeout(WATCH_START_TIMEOUT, begun)
        .await
        .map_err(|_| Interruption::Member("the watch on the member did not start in time".to_owned()))?
}
