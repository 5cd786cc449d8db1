//! Converts the simulator's state into the observed state that the planner reads, and provides accessors
//! for test assertions.

use std::collections::BTreeMap;

use etcdctl_stack::{
    desired::ORDINALS,
    plan::{
        Intent, Plan, PlanInputs, adoptions, backup_to_restore, objects_to_dry_run, plan, to_compare,
        with_reconciled_journal,
    },
    value::source::SourceError,
    value::{
        certificate::{Handshake, Refused, Side},
        member::{Alarm, Id, Member, Membership, Role, Status},
        metrics::MemberMetrics,
        object::Object,
    },
    world::observed::{
        Damage, DryRun, EtcdState, Fetched, Handshakes, IdentityMismatch, Live, Lookup, Members, Needs, Node,
        Observed, Permission, Pod, PodProblem, Pvc, Revision, StopHook, StorageClass, Target, Traits,
    },
    world::rules::damage,
};

use serde_json::Value;

use crate::{
    obstacles::finalizers,
    simulator::{Log, Phase, Simulator, State},
    writes::written,
};

impl Simulator {
    /// The plan for the current world.
    pub fn plan(&self) -> Plan {
        self.plan_with(&Intent::default())
    }

    /// The plan for the current world, with these one-time operations.
    pub fn plan_with(&self, intent: &Intent) -> Plan {
        if self.desired.stack.version.minor == 7 {
            let desired = etcdctl_stack::plan::adjust_to_live(&self.desired, &self.live());
            if !desired.later_versions.is_empty() {
                return Simulator { desired, ..self.clone() }.plan_with(intent);
            }
        }
        let has_clients = self.read().has_recorded_clients() || !self.read().backups.records.is_empty();
        if self.desired.revocation_list.is_none() && has_clients {
            let desired = etcdctl_stack::plan::adjust_to_live(&self.desired, &self.live_for(intent));
            if desired.revocation_list.is_some() {
                return Simulator { desired, ..self.clone() }.plan_with(intent);
            }
        }
        plan(PlanInputs::new(&self.desired, &self.observed(intent), intent, self.read().now))
    }

    /// What such a plan is made from.
    pub fn observed(&self, intent: &Intent) -> Observed {
        let live = self.live_for(intent);
        let adopted: Vec<_> =
            adoptions(&self.desired, &live, intent).into_iter().map(|object| object.key).collect();
        let state = self.read();
        let dry_runs = objects_to_dry_run(&self.desired, &live)
            .into_iter()
            .map(|mut object| {
                let conflicts = state.conflicts(&object);
                let key = object.key.clone();
                state.keep_edit(&mut object);
                state.keep_patched_annotation(&mut object);
                let dry_run = match conflicts.is_empty() || adopted.contains(&key) {
                    _ if state.forbids(&object) => DryRun::Rejected {
                        message: "updates to statefulset spec are forbidden".into(),
                        fields: vec!["spec".into()],
                    },
                    true => DryRun::Accepted { object, warnings: Vec::new() },
                    false => {
                        let forced = Box::new(DryRun::Accepted { object, warnings: Vec::new() });
                        DryRun::Conflict { conflicts, forced }
                    }
                };
                (key, dry_run)
            })
            .chain(state.pods.keys().map(|ordinal| (state.names.pod(*ordinal), state.admission())))
            .collect();
        let (members, handshakes) = (state.members_read(), state.handshakes());
        let mut observed = Observed { live, dry_runs, members, handshakes };
        let asked = to_compare(&self.desired, &observed, intent);
        observed.live.keys = asked.map(|(asked, _)| Ok(state.history.compare(&asked)));
        observed
    }

    /// The live state, with the stack's records if this is a restore.
    fn live_for(&self, intent: &Intent) -> Live {
        let live = self.live();
        let records =
            backup_to_restore(&self.desired, &live, intent).map(|path| self.read().records_for(path));
        Live { records, ..live }
    }

    fn live(&self) -> Live {
        let state = self.read();
        let lookup = |key| state.objects.get(key).cloned().map_or(Lookup::Absent, Lookup::Found);
        let made = state.journal.iter().flat_map(|journal| journal.inventory.keys());
        let wanted = self.desired.objects().into_iter().map(|object| &object.key);
        let objects = wanted.chain(made).map(|key| (key.clone(), lookup(key))).collect();
        let class = StorageClass {
            name: "local".into(),
            is_default: true,
            expandable: !state.problems.are_full,
            binding_mode: "Immediate".into(),
            provisioner: None,
        };
        let right = Permission {
            verb: "patch".into(),
            group: "apps".into(),
            resource: "statefulsets".into(),
            namespace: None,
            allowed: true,
        };
        let live = Live {
            bound: state.bound.iter().map(|key| (key.clone(), Ok(written()))).collect(),
            source: state.source.as_ref().map(|source| source.source_state().map_err(SourceError::Failed)),
            identity_mismatches: (state.pods.keys().filter(|ordinal| state.serves_foreign_data(**ordinal)))
                .map(|ordinal| (state.names.member(*ordinal), IdentityMismatch::Foreign(Id(0xf0))))
                .collect(),
            evidence: (state.pods.keys().filter(|ordinal| !state.is_ready(**ordinal)))
                .map(|ordinal| (state.names.member(*ordinal), state.evidence(*ordinal)))
                .collect(),
            target: Target { context: "simulator".into(), cluster_uid: Lookup::Found("c".into()) },
            objects,
            secrets: state.secrets.clone(),
            passwords: self.passwords(),
            pods: Lookup::Found((0..ORDINALS).filter_map(|ordinal| state.pod(ordinal)).collect()),
            revisions: Fetched::Found(state.revisions()),
            pvcs: Lookup::Found((0..ORDINALS).filter_map(|ordinal| state.pvc(ordinal)).collect()),
            storage_classes: Fetched::Found(
                state.platform.as_ref().map_or(vec![class], |platform| platform.classes()),
            ),
            nodes: Fetched::Found((0..ORDINALS).map(|i| state.node(&format!("node-{i}"))).collect()),
            volumes: Fetched::Absent,
            quotas: Fetched::Found(Vec::new()),
            rights: vec![right],
            lease: Lookup::Absent,
            has_snapshot: self.has_snapshot(),
            snapshots: state.listed_snapshots(),
            previous_owner: state
                .previous_owner
                .clone()
                .filter(|_| state.is_of_others())
                .map_or(Lookup::Absent, Lookup::Found),
            neighbours: Fetched::Found(state.neighbours.clone()),
            journal: state.read_journal().map_or(Lookup::Absent, Lookup::Found),
            ..Live::default()
        };
        with_reconciled_journal(&self.desired, live)
    }

    fn has_snapshot(&self) -> bool {
        let state = self.read();
        let run = state.journal.as_ref().and_then(|journal| journal.run.as_ref());
        let saved = run.and_then(|run| run.snapshot.as_ref());
        saved.is_some_and(|saved| state.snapshots.contains_key(&saved.path))
    }

    pub fn pod_of(&self, ordinal: usize) -> Option<Pod> {
        self.read().pod(ordinal)
    }

    pub fn pvc_of(&self, ordinal: usize) -> Option<Pvc> {
        self.read().pvc(ordinal)
    }

    pub fn status_of(&self, ordinal: usize) -> Option<Status> {
        self.read().status(ordinal)
    }

    pub fn violations(&self) -> Vec<String> {
        self.read().rules.violations.clone()
    }

    pub fn bootstraps(&self) -> usize {
        self.read().bootstraps
    }

    pub fn runs(&self, ordinal: usize) -> bool {
        self.read().runs(ordinal)
    }

    pub fn voters(&self) -> usize {
        self.read().furthest().map_or(0, |log| log.voters().count())
    }

    pub fn lost_keys(&self) -> Vec<u64> {
        self.read().lost_keys()
    }

    pub fn is_sealed(&self) -> bool {
        let state = self.read();
        let bootstrap = state.objects.get(&self.desired.names.bootstrap());
        bootstrap.is_some_and(|object| {
            object.body["data"]["initial-cluster"] == "sealed=https://sealed.invalid:2380"
        })
    }
}

impl State {
    /// A log's members as one of them reports them, sorted by peer URL.
    pub fn membership(&self, log: &Log, via: usize) -> Membership {
        let mut members: Vec<Member> = log
            .members
            .iter()
            .map(|member| Member {
                id: member.id,
                name: member.name.clone(),
                peer_urls: member.urls.clone(),
                client_urls: Vec::new(),
                role: member.role,
            })
            .collect();
        members.sort_by(|a, b| a.peer_urls.cmp(&b.peer_urls));
        Membership { cluster_id: self.data(via).map_or(Id(0), |data| data.cluster), members }
    }

    fn members_read(&self) -> Members {
        if self.pods.is_empty() {
            return Members::NotRunning;
        }
        let statuses: BTreeMap<String, Result<Status, String>> = self
            .pods
            .keys()
            .map(|ordinal| {
                let status = self.status(*ordinal).filter(|_| self.lets_the_tool_in(*ordinal).is_ok());
                let status = status.ok_or_else(|| "connection refused".to_owned());
                (self.names.member(*ordinal), status)
            })
            .collect();
        let asked = || self.pods.keys().filter(|via| self.lets_the_tool_in(**via).is_ok());
        let confirmed = asked().find_map(|via| Some((*via, self.served_by(*via).ok()?)));
        let unconfirmed = || {
            let via = asked().find(|ordinal| self.pods[ordinal].served)?;
            Some((*via, self.data(*via)?.log.clone()))
        };
        let metrics = |ordinal| MemberMetrics { unreached: self.unreached(ordinal), ..self.metrics(ordinal) };
        let linearizable = confirmed.is_some();
        match confirmed.or_else(unconfirmed) {
            Some((via, log)) => Members::Read(EtcdState {
                membership: self.membership(&log, via),
                linearizable,
                statuses,
                metrics: asked()
                    .map(|ordinal| (self.names.member(*ordinal), Ok(metrics(*ordinal))))
                    .collect(),
                alarms: if linearizable { self.alarms.clone() } else { Vec::new() },
                damage: if linearizable { self.compare_hashes(&log) } else { Damage::NotCompared },
                due: 0,
                auth: if linearizable { Fetched::Found(self.auth()) } else { Fetched::NotRead },
            }),
            None => Members::Failed("nobody answers".into()),
        }
    }

    fn compare_hashes(&self, log: &Log) -> Damage {
        if !self.alarms.iter().any(Alarm::is_of_corruption) {
            return Damage::NotCompared;
        }
        let asked =
            self.pods.keys().filter(|via| self.lets_the_tool_in(**via).and(self.served_by(**via)).is_ok());
        let responders = asked.filter_map(|via| {
            let leader = self.leader.as_ref()?.id;
            Some(damage::Responder { id: self.data(*via)?.id, leader, hash: Some(self.hash_of(*via)) })
        });
        damage::compare(&Vec::from_iter(responders), log.voters().count())
    }

    /// What running members say in TLS handshakes.
    pub fn handshakes(&self) -> Handshakes {
        let said = |pod: &crate::simulator::Pod, side: Side| {
            let loaded = pod.loaded.get(&side)?;
            let accepts = Some(loaded.iter().map(|one| one.name.clone()).collect());
            let refused = self.refuses(pod, side).map(|_| Refused::Ca);
            Some((side, Handshake { issuer: pod.presents.get(&side).cloned(), accepts, refused }))
        };
        let running = self.pods.iter().filter(|(ordinal, _)| self.runs(**ordinal));
        running
            .map(|(ordinal, pod)| {
                let said = Side::BOTH.into_iter().filter_map(|side| said(pod, side)).collect();
                (self.names.member(*ordinal), said)
            })
            .collect()
    }

    fn status(&self, ordinal: usize) -> Option<Status> {
        let data = self.data(ordinal).filter(|_| self.answers(ordinal))?;
        let role = data.log.member(data.id).map_or(Role::Learner, |member| member.role);
        // A learner that is cut off still reports the last leader it knew.
        let reached = |other: usize| {
            role == Role::Learner
                || ordinal == other
                || !(self.cut.contains(&ordinal)
                    || self.cut.contains(&other)
                    || self.obstacles.is_severed(ordinal, other))
        };
        let leader = self.leader.as_ref().filter(|leader| reached(leader.ordinal)).map(|leader| leader.id);
        let minor = |minor: u16| format!("3.{minor}.0");
        let says = self.version(ordinal).minor >= 6;
        let alarms =
            self.alarms.iter().map(|alarm| format!("memberID:{} alarm:{}", alarm.member_id.0, alarm.name));
        let errors =
            leader.is_none().then(|| "etcdserver: no leader".to_owned()).into_iter().chain(alarms).collect();
        Some(Status {
            cluster_id: data.cluster,
            member_id: data.id,
            leader: leader.unwrap_or(Id(0)),
            role,
            version: self.version(ordinal).to_string(),
            storage_version: if says { minor(self.format.minor) } else { String::new() },
            downgrade: self.format.downgrade.filter(|_| says).map(minor),
            db_size: self.problems.size.0,
            db_size_in_use: self.problems.size.1,
            db_size_quota: self.quota(ordinal),
            raft_index: data.log.index,
            raft_applied_index: data.log.index,
            raft_term: data.log.term,
            revision: i64::try_from(data.log.keys.len()).expect("few"),
            errors,
        })
    }

    pub fn is_ready(&self, ordinal: usize) -> bool {
        let Some(data) = self.data(ordinal).filter(|_| self.answers(ordinal)) else { return false };
        let is_cut = |other: usize| {
            self.cut.contains(&ordinal)
                || self.cut.contains(&other)
                || self.obstacles.is_severed(ordinal, other)
        };
        data.log.member(data.id).is_some_and(|member| member.role == Role::Voter)
            && self.leader.as_ref().is_some_and(|leader| leader.ordinal == ordinal || !is_cut(leader.ordinal))
    }

    pub fn pod(&self, ordinal: usize) -> Option<Pod> {
        let pod = self.pods.get(&ordinal)?;
        let ready =
            self.is_ready(ordinal) || self.is_only_ready(ordinal) || self.serves_foreign_data(ordinal);
        let held = self.held.contains(&ordinal) && !self.runs(ordinal) || self.is_unschedulable(ordinal);
        let problem = match &pod.words {
            _ if held => Some(("Unschedulable", "no node is available", None)),
            Some(words) if !self.runs(ordinal) && !self.hangs(ordinal) => {
                Some(("CrashLoopBackOff", "back-off restarting failed container", Some(words.clone())))
            }
            _ => None,
        };
        let begun = !held && (pod.restarts > 0 || !matches!(pod.phase, Phase::Waiting(_)));
        Some(Pod {
            ip: Some([10, 0, 0, u8::try_from(ordinal).expect("few")].into()),
            name: self.names.member(ordinal),
            uid: pod.uid.clone(),
            created: Some(pod.created),
            node: (!held).then(|| format!("node-{ordinal}")),
            phase: if begun { "Running".into() } else { "Pending".into() },
            ready,
            terminating: pod.leaves.is_some(),
            image: self
                .problems
                .images
                .get(&pod.uid)
                .cloned()
                .or(self.is_foreign(ordinal).then(|| "etcd:own".into()))
                .or(self.image(ordinal).map(str::to_owned)),
            plain: [(Side::Peer, pod.plain), (Side::Client, pod.revision == "theirs")]
                .into_iter()
                .filter_map(|(side, is_plain)| is_plain.then_some(side))
                .collect(),
            unready_since: pod.unready_since,
            exited_at: pod.last_exit.as_ref().map(|(at, _)| *at),
            last_exit: self.last_exit(ordinal),
            finalizers: finalizers(&self.obstacles.held_pods, ordinal),
            stop_hook: pod.armed.then(|| StopHook {
                container: "etcd".to_owned(),
                command: "etcdctl member remove".to_owned(),
                needs: Some(Needs::Etcdctl),
            }),
            restarts: pod.restarts,
            revision: Some(pod.revision.clone()),
            owner: pod.owner.clone(),
            problem: self.pod_problem(ordinal).or_else(|| {
                problem.map(|(reason, message, log_tail)| PodProblem {
                    reason: reason.into(),
                    message: message.to_owned(),
                    log_tail,
                    exit_code: pod.words.is_some().then_some(1),
                })
            }),
            ..Pod::default()
        })
    }

    pub fn node(&self, name: &str) -> Node {
        Node {
            name: name.to_owned(),
            ready: !self.problems.on_not_ready_nodes.iter().any(|ordinal| name == format!("node-{ordinal}")),
            schedulable: true,
            traits: Some(Traits::default()),
            zone: None,
        }
    }

    fn revisions(&self) -> Vec<Revision> {
        let set = self.objects.get(&self.names.stateful_set());
        let owner = set.and_then(Object::uid);
        let revision = |(number, (name, template)): (i64, &(String, Value))| Revision {
            name: name.clone(),
            number,
            owner: owner.map(str::to_owned),
            template: template.clone(),
        };
        (1..).zip(&self.revisions).map(revision).collect()
    }

    fn pvc(&self, ordinal: usize) -> Option<Pvc> {
        if self.names.data_in_pods {
            return self.pod(ordinal).map(|pod| Pvc::of_pod(&pod));
        }
        if self.pods.get(&ordinal).is_some_and(|pod| pod.without_volume) {
            return None;
        }
        let pvc = self.pvcs.get(&ordinal)?;
        Some(Pvc {
            name: self.names.pvc(ordinal).name,
            uid: pvc.uid.clone(),
            version: pvc.version().into(),
            phase: if pvc.is_bound { "Bound".into() } else { "Pending".into() },
            cluster_id: pvc.recorded,
            data_dir_prefix: pvc.data_dir_prefix.clone(),
            record: if self.hides_record {
                None
            } else {
                pvc.patched["annotations"][crate::data_dirs::RECORD].as_str().map(str::to_owned)
            },
            data_dir: pvc.data_dir.clone(),
            terminating: pvc.terminating,
            owners: self.takes_pvcs_along().then(|| "StatefulSet/orders".to_owned()).into_iter().collect(),
            class: Some(pvc.class.clone()),
            requested: Some(pvc.requested),
            capacity: pvc.is_bound.then_some(pvc.capacity),
            growing: pvc.waits_for_mount().then(|| "FileSystemResizePending".to_owned()),
            expansion_failure: pvc.expansion_failure(),
            prunable: pvc.prunable,
            finalizers: finalizers(&self.obstacles.held_pvcs, ordinal),
            ..Pvc::default()
        })
    }
}
