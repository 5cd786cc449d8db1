//! Performs the reads that `plan::reads` requests, starting each as early as possible.
//!
//! ```text
//! round trip   API server                              each member
//! 1, 2         TCP, TLS                                TCP, TLS to the API server, ahead of time
//! 3            objects, pods, what the file names
//! 4            what the objects call for               port-forward
//! 5            dry-runs, if anything may change        TLS
//! 6                                                    status and member list
//! ```

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use futures::{
    FutureExt as _,
    future::{join, join_all, try_join, try_join_all},
};
use jiff::Timestamp;

use super::{
    members::{self, ClientResponses, Clients, add_handshakes},
    metrics,
    pod_failures::{evidence, read_pod_failures},
    snapshots::{self, Backups},
};
use crate::{
    backup::{keys::Sources, snapshot},
    clients::{
        etcd,
        kubernetes::{Error, Reader},
    },
    desired::{
        Desired, ORDINALS, holder_pod_key, relay_pod_keys, restorer, snapshot_pod_key, volume_reader_key,
    },
    plan::{
        Draft, Intent, Restore, adjust_to_live, adoptions, draft, objects_to_dry_run,
        reads::{self, Milestone, Read, Reads},
        recovering_pod, snapshot_objects_to_dry_run, to_compare, with_reconciled_journal,
        without_ended_holds,
    },
    value::{
        metrics::MemberMetrics,
        object::{Kind, ObjectKey},
        source::SourceError,
    },
    world::observed::{Effort, Fetched, Live, Lookup, Members, Observed, PreviousOwner},
};

/// The state of a single observation of a stack.
pub struct Survey<'a> {
    reader: Reader,
    pub(super) intent: &'a Intent,
    /// Where to find the stack's backups.
    pub backups: Backups<'a>,
    /// Used to work out how long a pod has been unready. Only set when planning.
    pub clock: fn() -> Timestamp,
    /// Adjusts the desired state to the live objects.
    pub adjust_to_live: fn(&Desired, &Live) -> Desired,
    /// The members' clients, kept so that later reads reuse their connections.
    pub clients: Clients,
    /// Whether the plan is only shown. Such a plan starts no pod to look for a snapshot, and says what it has not checked.
    pub is_preview: bool,
    /// What has been read.
    pub done: Reads,
}

/// Selects further reads once the Kubernetes objects are known, while the members are still being queried.
pub type SelectReads = fn(&Desired, &mut Observed, &Intent) -> Reads;

/// A closure that stores the result of a read.
type Update = Box<dyn FnOnce(&mut Observed) + Send>;

/// Returns the [`Update`] that stores a value in a field of [`Live`].
macro_rules! store {
    ($($field:ident).+, $value:expr) => {
        deferred_update($value, |observed, value| observed.live.$($field).+ = value.into())
    };
}

impl<'a> Survey<'a> {
    pub fn new(reader: &Reader, intent: &'a Intent) -> Self {
        Survey {
            reader: reader.with_secret_cache(),
            intent,
            backups: Backups::default(),
            clock: Timestamp::default,
            adjust_to_live,
            clients: Clients::new(),
            is_preview: false,
            done: Reads::new(),
        }
    }

    /// Identifies the Kubernetes cluster and reads the [stack](Self::read_stack) in it.
    pub async fn begin(
        &mut self,
        wanted: &Desired,
        set: &[Read],
        select_reads: SelectReads,
    ) -> Result<(Desired, Observed), Error> {
        let reader = &self.reader.clone();
        // Without boxing, every caller would embed copies of this large future and overflow the thread's
        // stack.
        let stack = Box::pin(self.read_stack(wanted, set, select_reads));
        let (target, (desired, mut observed)) =
            Box::pin(reader.join_on_one_connection(reader.target(), stack)).await?;
        observed.live.target = target;
        Ok((desired, observed))
    }

    /// Reads the objects and members, and performs the reads in `set`. Also returns the desired state,
    /// adjusted to the live objects.
    pub async fn read_stack(
        &mut self,
        wanted: &Desired,
        set: &[Read],
        select_reads: SelectReads,
    ) -> Result<(Desired, Observed), Error> {
        let reader = &self.reader.clone();
        let intent = self.intent;
        let running = if wanted.stack.hibernate { 0 } else { wanted.stack.members.into() };
        let pods = reader.pods_of_members(&wanted.names, running).shared();
        let (journal_sender, journal) = tokio::sync::oneshot::channel();
        let objects = async {
            let mut observed = Observed {
                live: Live::default(),
                dry_runs: BTreeMap::new(),
                members: Members::Failed("they were not asked".to_owned()),
                handshakes: BTreeMap::new(),
            };
            let first = reads::reads_due_at(set, Milestone::File, wanted, &observed, intent);
            let live = reader.live(wanted, observed.live.target.clone(), pods.clone());
            let (live, updates) = try_join(live, self.fetch_all(first, wanted, &observed)).await?;
            observed.live = with_reconciled_journal(wanted, live);
            drop(journal_sender.send(observed.live.journal.found().cloned()));
            updates.into_iter().for_each(|update| update(&mut observed));
            self.read(
                reads::reads_due_at(set, Milestone::Objects, wanted, &observed, intent),
                wanted,
                &mut observed,
            )
            .await?;
            let desired = without_ended_holds((self.adjust_to_live)(wanted, &observed.live), intent);
            self.read(select_reads(&desired, &mut observed, intent), &desired, &mut observed).await?;
            Ok((desired, observed))
        };
        let (objects, ClientResponses { members, said, clients, identity_mismatches }) = join(
            Box::pin(objects),
            Box::pin(members::query_client_ports(reader, wanted, pods.clone(), async {
                journal.await.ok()?
            })),
        )
        .await;
        let (desired, mut observed) = objects?;
        observed.members = members;
        observed.live.identity_mismatches = identity_mismatches;
        self.clients = clients;
        add_handshakes(&mut observed.handshakes, said);
        self.read(
            reads::reads_due_at(set, Milestone::Members, &desired, &observed, intent),
            &desired,
            &mut observed,
        )
        .await?;
        Ok((desired, observed))
    }

    /// Drafts the plan, and reads more and drafts again until the draft has everything that it depends on.
    pub async fn read_for_draft(
        &mut self,
        desired: &Desired,
        observed: &mut Observed,
    ) -> Result<Draft, Error> {
        let now = self.reader.to_server_time((self.clock)());
        loop {
            let made = draft(desired, observed, self.intent, now);
            let mut lacking = reads::missing_reads(&made, self.intent, desired, observed, &self.done);
            if self.is_preview {
                lacking.remove(&Read::SavedSnapshotThoroughly);
                lacking.remove(&Read::SnapshotsThoroughly);
            }
            if lacking.is_empty() {
                return Ok(made);
            }
            self.read(lacking, desired, observed).await?;
        }
    }

    /// Performs the reads concurrently and stores their results in `observed`.
    pub async fn read(
        &mut self,
        reads: Reads,
        desired: &Desired,
        observed: &mut Observed,
    ) -> Result<(), Error> {
        for update in self.fetch_all(reads, desired, observed).await? {
            update(observed);
        }
        Ok(())
    }

    async fn fetch_all(
        &mut self,
        reads: Reads,
        desired: &Desired,
        observed: &Observed,
    ) -> Result<Vec<Update>, Error> {
        self.done.extend(&reads);
        let asked: Vec<_> =
            reads.into_iter().map(|read| self.fetch(read, desired, observed).boxed()).collect();
        try_join_all(asked).await
    }

    async fn fetch(&self, read: Read, desired: &Desired, observed: &Observed) -> Result<Update, Error> {
        let Survey { ref reader, intent, ref backups, clock, ref clients, .. } = *self;
        let Desired { stack, names, .. } = desired;
        let live = &observed.live;
        Ok(match read {
            Read::Passwords => {
                let Some(auth) = &stack.auth else { return Ok(no_update()) };
                store!(passwords, reader.passwords(&stack.namespace, auth).await?)
            }
            Read::Bindings => {
                let read = crate::plan::bindings::all(desired, live).into_iter().map(|binding| async move {
                    match reader.inspect_binding(&binding).await {
                        Err(error) if error.is_fatal() => Err(error),
                        found => Ok((binding.object.key, found.map_err(|error| error.to_string()))),
                    }
                });
                store!(bound, BTreeMap::from_iter(try_join_all(read).await?))
            }
            Read::Kinds => store!(unknown_kinds, reader.unknown_kinds(desired).await?),
            Read::LimitRanges => {
                store!(limit_ranges, reader.limit_ranges(&names.namespace).await?)
            }
            Read::Budgets => {
                store!(budgets, reader.disruption_budgets(&names.namespace).await?)
            }
            Read::GuardView => store!(guard_view, reader.guard_node_access(desired).await),
            Read::WholeGuardView => {
                store!(guard_view, reader.guard_cluster_access(desired).await)
            }
            Read::GuardObstacles => {
                store!(guard_obstacles, super::guard::fetch_obstacles(reader, names).await)
            }
            Read::GuardJournalFormat => {
                store!(guard_journal_format, super::guard::fetch_journal_format(reader, names).await)
            }
            Read::Jobs => {
                let (jobs, problem) = reader.scheduled_jobs(names).await;
                Box::new(move |observed: &mut Observed| {
                    observed.live.backup_problem = problem;
                    observed.live.jobs = jobs;
                })
            }
            Read::LogGaps => {
                store!(log_gaps, super::streamer::fetch_gaps(reader, desired).await)
            }
            Read::Prometheuses => store!(prometheuses, reader.list_prometheus_instances().await),
            Read::Slices => store!(network.slices, reader.endpoint_slices(names).await?),
            Read::Policies => {
                let policies = reader.network_policies(&names.namespace).await?;
                let has_foreign = policies
                    .found()
                    .into_iter()
                    .flatten()
                    .any(|policy| !desired.matches_desired_policy(policy));
                let asked = if has_foreign { desired.application_namespaces() } else { [].into() };
                deferred_update((policies.into(), reader.namespace_labels(asked).await), |to, value| {
                    (to.live.network.policies, to.live.network.namespaces) = value
                })
            }
            Read::Rejections => {
                let Some(pods) = live.pods.found() else { return Ok(no_update()) };
                store!(network.rejections, reader.rejected_clients(desired, pods).await)
            }
            Read::Revisions => store!(revisions, reader.controller_revisions(desired).await?),
            Read::PreviousOwner => {
                let Some(set) = live.object(&names.stateful_set()) else { return Ok(no_update()) };
                store!(previous_owner, reader.previous_owner(names, set).await)
            }
            Read::ReleaseBeforeAdoption => {
                deferred_update(reader.release_before_adoption(names, live).await, |to, value| {
                    let Some((release, chart)) = value else { return };
                    let known = to.live.previous_owner.found().cloned().unwrap_or_default();
                    to.live.previous_owner = Lookup::Found(PreviousOwner {
                        release: Some(release),
                        charts: [chart].into(),
                        ..known
                    })
                })
            }
            Read::SavedSnapshot | Read::SavedSnapshotThoroughly => {
                let effort = if read == Read::SavedSnapshot { Effort::Quick } else { Effort::Thorough };
                let found = snapshots::look_for_saved_snapshot(live, stack, intent, effort).await;
                let needs_proof = reads::must_find_snapshot(read, intent, desired, live);
                let has_snapshot = if needs_proof { found.found().is_some() } else { !found.is_absent() };
                Box::new(move |observed: &mut Observed| {
                    observed.live.has_snapshot = has_snapshot;
                    observed.live.saved_snapshot = found.into();
                })
            }
            Read::Snapshots | Read::SnapshotsThoroughly => {
                let effort = if read == Read::Snapshots { Effort::Quick } else { Effort::Thorough };
                store!(snapshots, backups.list(live, stack, effort).await)
            }
            Read::Records => {
                store!(records, Box::pin(backups.read_records(reader, desired, live, intent)).await)
            }
            Read::Source => {
                let journal = names.journal();
                let target = reader.target().await?;
                let read = async {
                    let limits = Some(stack.etcd.request_limits());
                    let source = etcd::SourceCluster::from_environment().map_err(SourceError::Failed)?;
                    source.read(&journal, target.cluster_uid.found(), limits).await
                };
                deferred_update(read.await, |to, value| to.live.source = Some(value))
            }
            Read::SnapshotAuth => {
                let Some(Restore::Snapshot { path, .. }) = &intent.restore else { return Ok(no_update()) };
                let file = snapshot::scratch::copy_of(Path::new(path)).unwrap_or_else(|| path.into());
                store!(snapshot_auth, snapshot::read_auth(&file))
            }
            Read::BackupPvc => {
                let Some(name) = stack.backup_pvc_name() else { return Ok(no_update()) };
                let found =
                    reader.object(&ObjectKey::new(Kind::PersistentVolumeClaim, &names.namespace, name)).await;
                store!(backup_pvc, found.map(drop))
            }
            Read::BackupVolume => {
                let Some(name) = stack.backup_pvc_name() else { return Ok(no_update()) };
                let pvc = ObjectKey::new(Kind::PersistentVolumeClaim, &names.namespace, name);
                let found = (reader.volume_of_pvc(&pvc).await?, reader.host_path_volumes().await?);
                deferred_update(found, |to, (volume, host_paths)| {
                    to.live.backup_volume = volume.into();
                    to.live.host_path_volumes = host_paths;
                })
            }
            Read::BackupKeys => {
                let Some(secret) = stack.private_key_secret() else { return Ok(no_update()) };
                store!(backup_keys, reader.backup_keys(&secret).await)
            }
            Read::FreeSpace => {
                // Skip unready pods, whose nodes may be unresponsive.
                let ready = live.pods.found().into_iter().flatten().filter(|pod| pod.ready);
                let asked =
                    ready.filter_map(|pod| names.ordinal_named(&pod.name)).map(|ordinal| async move {
                        (names.member(ordinal), reader.free_bytes(names, ordinal).await)
                    });
                store!(free_bytes, BTreeMap::from_iter(join_all(asked).await))
            }
            Read::Keys => {
                let Some(asked) = to_compare(desired, observed, intent) else { return Ok(no_update()) };
                let member = members::preferred_voter_client(observed, clients);
                deferred_update(
                    snapshots::compare_restored_keys(
                        asked,
                        Sources { member, stack, dir: backups.snapshot_dir },
                    )
                    .await,
                    |to, value| to.live.keys = Some(value),
                )
            }
            Read::Neighbours => {
                // An object whose name the stack uses is not a neighbour, even if someone else created it. The plan
                // checks such objects separately.
                let pvcs = (0..ORDINALS).map(|ordinal| names.pvc(ordinal));
                // Helper pods left by an unfinished run do not count either, because the next run deletes
                // them first.
                let is_unfinished =
                    live.journal.found().is_some_and(|journal| journal.unfinished().is_some());
                let left = is_unfinished.then(|| {
                    [restorer, holder_pod_key, snapshot_pod_key, volume_reader_key].map(|pod| pod(names))
                });
                // The pod that has looked for the final snapshot may still be terminating.
                let pods = left.into_iter().flatten().chain(relay_pod_keys(names));
                let ours: Vec<_> = live.objects.keys().cloned().chain(pvcs).chain(pods).collect();
                store!(neighbours, Fetched::Found(reader.neighbours(names, &ours).await?))
            }
            Read::OtherStacks => {
                store!(runs_of_other_stacks, reader.runs_of_other_stacks(names, &live.other_stacks).await)
            }
            Read::ReleasedVolumes => {
                store!(released_volumes, reader.released_volumes(&names.namespace).await?)
            }
            Read::Setbacks => {
                let now = reader.to_server_time(clock());
                deferred_update(read_pod_failures(reader, names, live, now).await, |to, (pods, refusals)| {
                    to.live.pods = pods;
                    to.dry_runs.extend(refusals);
                })
            }
            Read::Evidence => {
                store!(evidence, evidence(reader, names, observed, reader.to_server_time(clock())).await)
            }
            Read::Surroundings => {
                deferred_update(reader.surroundings(desired).await?, |to, apply| apply(&mut to.live))
            }
            Read::PermissionsToAdopt => {
                deferred_update(reader.permissions_to_adopt(names).await?, |to, value| {
                    to.live.rights.extend(value)
                })
            }
            Read::PermissionToDelete(kind) => {
                deferred_update(reader.permissions_to_delete(names, &[kind].into()).await?, |to, value| {
                    to.live.rights.extend(value)
                })
            }
            Read::DryRuns => {
                // Objects that will be deleted or released need no dry-run.
                let (mut objects, adoptions) = match intent.end {
                    Some(_) => (Vec::new(), Vec::new()),
                    None => (objects_to_dry_run(desired, live), adoptions(desired, live, intent)),
                };
                objects.extend(snapshot_objects_to_dry_run(desired, live, intent));
                let both = join(reader.ask(&objects), reader.ask_adopting(&adoptions)).await;
                deferred_update(both, |to, (asked, adopted)| {
                    to.dry_runs.extend(asked.into_iter().chain(adopted))
                })
            }
            Read::RecoveringPod => {
                let pod = Vec::from_iter(recovering_pod(desired, observed, intent));
                deferred_update(reader.ask(&pod).await, |to, value| to.dry_runs.extend(value))
            }
            Read::Successor(ordinal) => {
                let entry = (names.pod(ordinal), reader.dry_run_replacement_pod(names, ordinal).await);
                deferred_update(entry, |to, value| to.dry_runs.extend([value]))
            }
            Read::Nodes => store!(nodes, reader.nodes().await?),
            Read::Volumes => {
                let volumes = reader.volumes(desired).await?;
                let host_paths = match volumes {
                    Lookup::Found(_) => reader.host_path_volumes().await?,
                    Lookup::Absent | Lookup::Failed(_) => BTreeSet::new(),
                };
                Box::new(move |observed: &mut Observed| {
                    observed.live.volumes = volumes.into();
                    observed.live.host_path_volumes.extend(host_paths);
                })
            }
            Read::Peers => {
                deferred_update(members::probe_peer_ports(reader, names, &live.pods).await, |to, value| {
                    add_handshakes(&mut to.handshakes, value)
                })
            }
            Read::Auth => deferred_update(members::auth(observed, clients, stack).await, |to, auth| {
                if let Members::Read(etcd_state) = &mut to.members {
                    etcd_state.auth = auth;
                }
            }),
            Read::Metrics => {
                deferred_update(metrics::read(reader, desired, observed, clients).await, store_metrics)
            }
            Read::PeerConnections => deferred_update(
                Box::pin(metrics::read_with_follower_logs(reader, desired, observed, clients)).await,
                store_metrics,
            ),
        })
    }
}

fn store_metrics(observed: &mut Observed, metrics: BTreeMap<String, Result<MemberMetrics, String>>) {
    if let Members::Read(etcd_state) = &mut observed.members {
        etcd_state.metrics = metrics;
    }
}

fn deferred_update<T: Send + 'static>(found: T, apply: fn(&mut Observed, T)) -> Update {
    Box::new(move |observed| apply(observed, found))
}

fn no_update() -> Update {
    Box::new(|_| {})
}
