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

use std::{collections::BTreeMap, path::Path};

use futures::{
    FutureExt as _,
    future::{join, join_all, try_join, try_join_all},
};
use jiff::Timestamp;

use super::{
    members::{self, Asked, Clients, note},
    setbacks::{evidence, setbacks},
    snapshots, vitals,
};
use crate::{
    backup::{keys::Sources, snapshot, store},
    clients::{
        etcd,
        kubernetes::{Error, Reader},
    },
    desired::{Desired, ORDINALS, holder, restorer, saver, volume_reader},
    plan::{
        Intent, Plan, Restore, adoptions, in_its_folder, plan, questions,
        reads::{self, Milestone, Read, Reads},
        recovering_pod, settle, snapshot_pods, to_compare,
    },
    value::object::{Kind, ObjectKey},
    world::observed::{Live, Members, Observed},
};

/// The state of a single observation of a stack.
pub struct Survey<'a> {
    reader: &'a Reader,
    intent: &'a Intent,
    /// Where this machine keeps snapshots.
    pub folder: Option<&'a Path>,
    /// Used to work out how long a pod has been unready. Only set when planning.
    pub clock: fn() -> Timestamp,
    /// The members' clients, kept so that later reads reuse their connections.
    pub clients: Clients,
    /// What has been read.
    pub done: Reads,
}

/// Selects further reads once the Kubernetes objects are known, while the members are still being queried.
pub type Meanwhile = fn(&Desired, &mut Observed, &Intent) -> Reads;

/// A closure that stores the result of a read in `Observed`.
type Answer = Box<dyn FnOnce(&mut Observed) + Send>;

impl<'a> Survey<'a> {
    pub fn new(reader: &'a Reader, intent: &'a Intent) -> Self {
        Survey {
            reader,
            intent,
            folder: None,
            clock: Timestamp::default,
            clients: Clients::new(),
            done: Reads::new(),
        }
    }

    /// Identifies the Kubernetes cluster and reads the [stack](Self::stack) in it.
    pub async fn begin(
        &mut self,
        wanted: &Desired,
        set: &[Read],
        meanwhile: Meanwhile,
    ) -> Result<(Desired, Observed), Error> {
        let reader = self.reader;
        // Without boxing, every caller would embed copies of this large future and overflow the thread's
        // stack.
        let stack = Box::pin(self.stack(wanted, set, meanwhile));
        let (target, (desired, mut observed)) = reader.on_one_connection(reader.target(), stack).await?;
        observed.live.target = target;
        Ok((desired, observed))
    }

    /// Reads the objects and members, and performs the reads in `set`. Also returns the desired state,
    /// adjusted to the live objects.
    pub async fn stack(
        &mut self,
        wanted: &Desired,
        set: &[Read],
        meanwhile: Meanwhile,
    ) -> Result<(Desired, Observed), Error> {
        let (reader, intent) = (self.reader, self.intent);
        let running = if wanted.stack.hibernate { 0 } else { wanted.stack.members.into() };
        let pods = reader.pods_of_members(&wanted.names, running).shared();
        let (is_read, journal) = tokio::sync::oneshot::channel();
        let objects = async {
            let mut observed = Observed {
                live: Live::unread(),
                proposals: BTreeMap::new(),
                members: Members::Failed("they were not asked".to_owned()),
                handshakes: BTreeMap::new(),
            };
            let first = reads::due(set, Milestone::File, wanted, &observed, intent);
            let live = reader.live(wanted, observed.live.target.clone(), pods.clone());
            let (live, answers) = try_join(live, self.answers(first, wanted, &observed)).await?;
            observed.live = in_its_folder(wanted, live);
            drop(is_read.send(observed.live.journal.found().cloned()));
            answers.into_iter().for_each(|answer| answer(&mut observed));
            self.read(reads::due(set, Milestone::Objects, wanted, &observed, intent), wanted, &mut observed)
                .await?;
            let desired = settle(wanted, &observed.live);
            self.read(meanwhile(&desired, &mut observed, intent), &desired, &mut observed).await?;
            Ok((desired, observed))
        };
        let (objects, Asked { members, said, clients, mixups }) = join(
            objects,
            members::ask_as_client(reader, wanted, pods.clone(), async { journal.await.ok()? }),
        )
        .await;
        let (desired, mut observed) = objects?;
        (observed.members, observed.live.mixups, self.clients) = (members, mixups, clients);
        note(&mut observed.handshakes, said);
        self.read(reads::due(set, Milestone::Members, &desired, &observed, intent), &desired, &mut observed)
            .await?;
        Ok((desired, observed))
    }

    /// Computes the plan, fetching more data and replanning until the plan has everything it depends on.
    pub async fn plan(
        &mut self,
        desired: &Desired,
        observed: &mut Observed,
        now: Timestamp,
    ) -> Result<Plan, Error> {
        loop {
            let made = plan(desired, observed, self.intent, now);
            let lacking = reads::lacking(&made, self.intent, desired, observed, &self.done);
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
        self.answers(reads, desired, observed).await?.into_iter().for_each(|answer| answer(observed));
        Ok(())
    }

    async fn answers(
        &mut self,
        reads: Reads,
        desired: &Desired,
        observed: &Observed,
    ) -> Result<Vec<Answer>, Error> {
        self.done.extend(&reads);
        let asked: Vec<_> = reads.into_iter().map(|read| self.ask(read, desired, observed).boxed()).collect();
        try_join_all(asked).await
    }

    async fn ask(&self, read: Read, desired: &Desired, observed: &Observed) -> Result<Answer, Error> {
        let Survey { reader, intent, folder, clock, ref clients, .. } = *self;
        let (Desired { stack, names, .. }, live) = (desired, &observed.live);
        Ok(match read {
            Read::Passwords => {
                let Some(auth) = &stack.auth else { return Ok(nothing()) };
                answer(reader.passwords(&stack.namespace, auth).await?, |to, it| to.live.passwords = it)
            }
            Read::Bindings => {
                let read = crate::plan::bindings::all(desired, live).into_iter().map(|binding| async move {
                    match reader.bound(&binding).await {
                        Err(error) if error.is_fatal() => Err(error),
                        found => Ok((binding.object.key, found.map_err(|error| error.to_string()))),
                    }
                });
                answer(try_join_all(read).await?, |to, it| to.live.bound = it.into_iter().collect())
            }
            Read::Kinds => answer(reader.unknown_kinds(desired).await?, |to, it| to.live.unknown_kinds = it),
            Read::LimitRanges => answer(reader.limit_ranges(&names.namespace).await?, |to, ranges| {
                to.live.limit_ranges = ranges
            }),
            Read::GuardView => answer(reader.view_of_guard(desired).await, |to, it| to.live.guard_view = it),
            Read::WholeGuardView => {
                answer(reader.whole_view_of_guard(desired).await, |to, it| to.live.guard_view = it)
            }
            Read::GuardObstacles => {
                answer(super::guard::obstacles(reader, names).await, |to, it| to.live.guard_obstacles = it)
            }
            Read::Prometheuses => answer(reader.prometheuses().await, |to, it| to.live.prometheuses = it),
            Read::Slices => answer(reader.slices(names).await?, |to, it| to.live.network.slices = it),
            Read::Policies => {
                let policies = reader.policies(&names.namespace).await?;
                let has_foreign =
                    policies.found().into_iter().flatten().any(|policy| !desired.is_own_policy(policy));
                let asked = if has_foreign { desired.application_namespaces() } else { [].into() };
                answer((policies, reader.namespace_labels(asked).await), |to, it| {
                    (to.live.network.policies, to.live.network.namespaces) = it
                })
            }
            Read::Rejections => {
                let Some(pods) = live.pods.found() else { return Ok(nothing()) };
                answer(reader.rejections(desired, pods).await, |to, it| to.live.network.rejections = it)
            }
            Read::Revisions => answer(reader.revisions(desired).await?, |to, it| to.live.revisions = it),
            Read::Former => {
                let Some(set) = live.object(&names.stateful_set()) else { return Ok(nothing()) };
                answer(reader.former(names, set).await, |to, it| to.live.former = it)
            }
            Read::SavedSnapshot => {
                answer(snapshots::has_saved(live, stack).await, |to, it| to.live.has_snapshot = it)
            }
            Read::Snapshots => {
                answer(store::everywhere(stack, folder).await, |to, it| to.live.snapshots = it)
            }
            Read::Source => {
                let (journal, target) = (names.journal(), reader.target().await?);
                let read = async {
                    let limits = Some(stack.etcd.request_limits());
                    etcd::Source::from_environment()?.read(&journal, target.cluster_uid.found(), limits).await
                };
                answer(read.await, |to, it| to.live.source = Some(it))
            }
            Read::SnapshotAuth => {
                let Some(Restore::Snapshot { path, .. }) = &intent.restore else { return Ok(nothing()) };
                answer(snapshot::auth(Path::new(path)), |to, it| to.live.snapshot_auth = it)
            }
            Read::BackupClaim => {
                let Some(name) = stack.backup_claim() else { return Ok(nothing()) };
                let found =
                    reader.object(&ObjectKey::new(Kind::PersistentVolumeClaim, &names.namespace, name)).await;
                answer(found.is_absent(), |to, it| to.live.lacks_backup_claim = it)
            }
            Read::FreeSpace => {
                // Skip unready pods, whose nodes may be unresponsive.
                let ready = live.pods.found().into_iter().flatten().filter(|pod| pod.ready);
                let asked =
                    ready.filter_map(|pod| names.ordinal_named(&pod.name)).map(|ordinal| async move {
                        (names.member(ordinal), reader.free_bytes(names, ordinal).await)
                    });
                answer(join_all(asked).await, |to, it| to.live.free_bytes = it.into_iter().collect())
            }
            Read::Keys => {
                let Some(asked) = to_compare(desired, observed, intent) else { return Ok(nothing()) };
                let member = members::follower(observed, clients);
                answer(snapshots::compare(asked, Sources { member, stack, folder }).await, |to, it| {
                    to.live.keys = Some(it)
                })
            }
            Read::Neighbours => {
                // An object with one of the stack's names is not a neighbour, whoever created it. The plan
                // checks those separately.
                let claims = (0..ORDINALS).map(|ordinal| names.claim(ordinal));
                // Helper pods left by an unfinished run do not count either, because the next run deletes
                // them first.
                let is_unfinished =
                    live.journal.found().is_some_and(|journal| journal.unfinished().is_some());
                let left =
                    is_unfinished.then(|| [restorer, holder, saver, volume_reader].map(|pod| pod(names)));
                let ours: Vec<_> =
                    live.objects.keys().cloned().chain(claims).chain(left.into_iter().flatten()).collect();
                answer(reader.neighbours(names, &ours).await?, |to, it| to.live.neighbours = it)
            }
            Read::AdoptedStacks => {
                let adopted = reader.adopted_stacks(&names.namespace, &live.neighbours).await;
                answer(adopted, |to, it| to.live.neighbours.adopted = it)
            }
            Read::Setbacks => answer(setbacks(reader, names, live).await, |to, (pods, refusals)| {
                to.live.pods = pods;
                to.proposals.extend(refusals);
            }),
            Read::Evidence => {
                answer(evidence(reader, names, observed, reader.corrected(clock())).await, |to, it| {
                    to.live.evidence = it
                })
            }
            Read::Surroundings => {
                answer(reader.read_surroundings(desired).await?, |to, note| note(&mut to.live))
            }
            Read::PermissionsToAdopt => {
                answer(reader.permissions_to_adopt(names).await?, |to, it| to.live.rights.extend(it))
            }
            Read::PermissionToDelete(kind) => {
                answer(reader.permissions_to_delete(names, &[kind].into()).await?, |to, it| {
                    to.live.rights.extend(it)
                })
            }
            Read::DryRuns => {
                // Objects that will be deleted or released need no dry-run.
                let (mut questions, adoptions) = match intent.end {
                    Some(_) => (Vec::new(), Vec::new()),
                    None => (questions(desired, live), adoptions(desired, live, intent)),
                };
                questions.extend(snapshot_pods(desired, live, intent));
                let both = join(reader.ask(&questions), reader.ask_adopting(&adoptions)).await;
                answer(both, |to, (asked, adopted)| to.proposals.extend(asked.into_iter().chain(adopted)))
            }
            Read::RecoveringPod => {
                let pod = Vec::from_iter(recovering_pod(desired, observed, intent));
                answer(reader.ask(&pod).await, |to, it| to.proposals.extend(it))
            }
            Read::Successor(ordinal) => {
                let proposal = (names.pod(ordinal), reader.ask_for_successor(names, ordinal).await);
                answer(proposal, |to, it| to.proposals.extend([it]))
            }
            Read::Nodes => answer(reader.nodes().await?, |to, it| to.live.nodes = it),
            Read::Volumes => answer(reader.volumes(desired).await?, |to, it| to.live.volumes = it),
            Read::Peers => answer(members::ask_as_peer(reader, names, &live.pods).await, |to, it| {
                note(&mut to.handshakes, it)
            }),
            Read::Auth => answer(members::auth(observed, clients, stack).await, |to, auth| {
                if let Members::Read(reading) = &mut to.members {
                    reading.auth = auth;
                }
            }),
            Read::Vitals => answer(vitals::read(reader, desired, observed, clients).await, |to, vitals| {
                if let Members::Read(reading) = &mut to.members {
                    reading.vitals = vitals;
                }
            }),
        })
    }
}

fn answer<T: Send + 'static>(found: T, note: fn(&mut Observed, T)) -> Answer {
    Box::new(move |observed| note(observed, found))
}

fn nothing() -> Answer {
    Box::new(|_| {})
}
