//! Dispatches each action to the code that implements it.
//!
//! This file also has the helpers that most actions use: applying an object, and reading objects, pods and PVCs with
//! retries in case the API server is briefly unavailable.

use std::time::Duration;

use serde_json::{Value, json};

use super::{
    Halt, Run, World,
    until::{Deadline, Probe, SECOND, SOON},
};
use crate::{
    desired::{CLUSTER_ID, STACK_LABEL, bootstrap_data_dir, expiry, install, set_data_dir},
    plan::{Action, Expects, IssueReason, Placeholder},
    value::{
        certificate::{Usage, Writes},
        object::{Kind, Object, ObjectKey},
    },
    world::observed::{Conflict, Lookup, Pod, Pvc, SecretFacts},
};

/// How long to retry a failing read from the API server.
const READ_RETRY_TIMEOUT: Duration = Duration::from_secs(20);

impl<W: World> Run<'_, W> {
    /// Performs one action. All actions are idempotent.
    pub(super) async fn perform_action(&mut self, action: &Action) -> Result<(), Halt> {
        match action {
            Action::CreateNamespace { object } => self.create_namespace(object).await,
            Action::Issue { object, reason: IssueReason::Stored { file, key_sha256 }, expects, .. } => {
                self.retry_transient_failures(SOON, async |run| {
                    let live = run.read_expected_object(object, expects).await?;
                    let uid = live.as_ref().and_then(Object::uid);
                    Ok(run.world.restore_ca(object, uid, file, key_sha256).await)
                })
                .await
            }
            Action::Issue { object, request, ca, writes, reason: _, expects, take } => {
                if request.usage == Usage::Client && *writes != Writes::First {
                    self.record_certificate_in(&object.key).await?;
                }
                self.retry_transient_failures(SOON, async |run| {
                    let live = run.read_expected_object(object, expects).await?;
                    let uid = live.as_ref().and_then(Object::uid);
                    Ok(run.world.issue(object, request, ca.as_ref(), uid, *writes, take).await)
                })
                .await
            }
            Action::RecordCertificates { certificates } | Action::RevokeCertificates { certificates } => {
                self.record_certificates(certificates).await
            }
            Action::Apply { object, expects, placeholders, take } => {
                self.apply(object, expects, placeholders, take).await
            }
            Action::Adopt { object, uid, from } => self.adopt(object, uid, from).await,
            Action::RemoveField { key, uid, field, managers } => {
                self.remove_field(key, uid, field, managers).await
            }
            Action::AdoptCluster { cluster_id } => self.adopt_cluster(*cluster_id).await,
            Action::HideHelmRelease { namespace, release } => {
                Ok(self.world.hide_helm_release(namespace, release).await?)
            }
            Action::TakeOutOfRelease { namespace, release, objects } => {
                self.retry_transient_failures(SOON, async |run| {
                    Ok(run.world.take_out(namespace, release, objects).await)
                })
                .await
            }
            Action::DisarmStopHook { ordinal, name: _ } => self.disarm_pre_stop_hook(*ordinal).await,
            Action::BeginBootstrap => self.begin_bootstrap().await,
            Action::DiscardBootstrapPvc { pvc: _, uid, may_hold_data } => {
                self.discard_bootstrap_pvc(uid, *may_hold_data).await
            }
            Action::RecordCluster => self.record_cluster_id().await,
            Action::AddLearner { ordinal: _, name, peer_url } => self.add_learner(name, peer_url).await,
            Action::Promote { ordinal, name, peer_url } => {
                self.promote_learner(*ordinal, name, peer_url).await
            }
            Action::RecordMember { ordinal, name, peer_url, pvc } => {
                self.record_member(*ordinal, name, peer_url, pvc.as_ref()).await
            }
            Action::Snapshot => self.save_and_record_snapshot().await,
            Action::SaveSurvivors { ordinals } => self.save_survivor_snapshots(ordinals).await,
            Action::ReadVolumes { pods, after_survivors, newest } => {
                self.read_volumes(pods, *after_survivors, newest.as_ref()).await
            }
            Action::RemoveMember { name, peer_url, id, hand_over } => {
                self.remove_member(name, peer_url, *id, hand_over).await
            }
            Action::ForgetCluster => self.forget_cluster().await,
            Action::ForgetMember { name } => self.forget_member(name).await,
            Action::DeletePvc { ordinal, pvc: _, uid } => self.delete_member_pvc(*ordinal, uid).await,
            Action::Delete { key, uid } | Action::DeleteNamespace { key, uid } => {
                self.delete_if_ours(key, uid).await
            }
            Action::StopMembers { object, expects, take } => self.stop_members(object, expects, take).await,
            Action::StageSnapshot { snapshot, pod } => self.stage_snapshot(snapshot, pod).await,
            Action::Restore { snapshot, pvc, pod } => self.restore(snapshot.as_ref(), pvc, pod).await,
            Action::RestoreKeys { keys, max_request } => {
                Box::pin(self.restore_keys(keys, *max_request)).await
            }
            Action::EndPods { ordinals } => self.delete_orphaned_pods(ordinals).await,
            Action::RestartTogether { ordinals } => self.restart_together(ordinals).await,
            Action::Release { key, uid } => self.release(key, uid).await,
            Action::DeleteRecords => self.delete_journal_and_lock().await,
            Action::Empty { ordinal, name: _, pvc_uid } => self.delete_pvc_and_pod(*ordinal, pvc_uid).await,
            Action::RecreateUnboundPvc { ordinal, pvc: _, uid } => {
                self.delete_unbound_pvc_and_pod(*ordinal, uid).await
            }
            Action::Restart { ordinal, name, pod_uid, why, hand_over } => {
                self.restart(*ordinal, name, pod_uid, *why, hand_over).await
            }
            Action::Orphan { key, uid, replicas } => self.delete_keeping_pods(key, uid, *replicas).await,
            Action::Grow { ordinal, pvc: _, uid, size, lowers_from } => {
                self.request_pvc_size(*ordinal, uid, *size, *lowers_from).await
            }
            Action::ProtectPvc { ordinal, pvc: _ } => self.protect_pvc_from_pruning(*ordinal).await,
            Action::LabelPvc { key, uid, patch } => {
                self.retry_transient_failures(SOON, async |run| {
                    Ok(run.world.patch_metadata(key, uid, patch).await)
                })
                .await
            }
            Action::Downgrade { to } => self.set_downgrade_target(to.as_deref()).await,
            Action::FlushLogs => self.force_raft_snapshots().await,
            Action::SetPeerUrls { name, peer_urls } => self.set_peer_urls(name, peer_urls).await,
            Action::ChangeAuth { change, password } => self.change_auth(change, password.as_ref()).await,
            Action::Bind { binding, binds } => {
                self.retry_transient_failures(SOON, async |run| Ok(run.world.bind(binding, *binds).await))
                    .await
            }
            Action::MoveIn { part, source, pvc, pod } => {
                Box::pin(self.move_in(*part, *source, pvc, pod)).await
            }
            Action::GiveSourceBack => self.abandon_move().await,
            Action::RequireExpect => {
                self.journal.expect_required_since.get_or_insert(self.world.now());
                self.write_journal().await
            }
            Action::StopRequiringExpect { since: _ } => {
                self.journal.expect_required_since = None;
                self.write_journal().await
            }
            Action::RecordVersion { version } => {
                self.journal.from_version = self.journal.version.replace(version.clone());
                self.write_journal().await
            }
            Action::Compact => self.compact().await,
            Action::Defragment { ordinal, name, hand_over } => {
                self.defragment(*ordinal, name, hand_over).await
            }
            Action::Disarm => self.clear_nospace_alarms().await,
            Action::CreatePod { ordinal, pvc, pod } => self.ensure_pod_and_pvc(*ordinal, pvc, pod).await,
            Action::StartAgain { ordinal, name, peer_url } => {
                self.restart_joining_member(*ordinal, name, peer_url).await
            }
        }
    }

    /// Creates the namespace, unless it is known to exist.
    async fn create_namespace(&mut self, object: &Object) -> Result<(), Halt> {
        match self.world.object(&object.key).await {
            Lookup::Found(_) => Ok(()),
            Lookup::Absent | Lookup::Failed(_) => Ok(self.world.create(object).await?),
        }
    }

    /// Reads the live object that an action is about to write, and fails unless it is in the state that the plan
    /// expects. Returns `None` if the object is absent, as expected.
    ///
    /// This keeps a run from overwriting an object that someone has created or recreated since the plan was made.
    pub(super) async fn read_expected_object(
        &mut self,
        object: &Object,
        expects: &Expects,
    ) -> Result<Option<Object>, Halt> {
        let key = &object.key;
        let live = match expects {
            Expects::Uid(uid) => return self.read_planned_object(key, uid).await.map(Some),
            Expects::MadeBefore => Some(self.read_existing_object(key).await?),
            Expects::Absent => self.read_live_object(key).await?,
        };
        // An object with the stack's label is accepted. Such an object was created by an earlier step, or by a
        // request whose response was lost.
        if live.as_ref().is_some_and(|live| live.label(STACK_LABEL) != object.label(STACK_LABEL)) {
            return Err(Halt::because(format!("`{key}` exists and does not belong to this stack")));
        }
        Ok(live)
    }

    /// Reads the live object that the plan saw with this UID. Fails if it is gone or was recreated.
    pub(super) async fn read_planned_object(&mut self, key: &ObjectKey, uid: &str) -> Result<Object, Halt> {
        let live = self.read_existing_object(key).await?;
        if live.uid() != Some(uid) {
            return Err(Halt::because(format!("`{key}` was recreated after the plan was made")));
        }
        Ok(live)
    }

    /// Reads a live object. Fails if it does not exist.
    pub(super) async fn read_existing_object(&mut self, key: &ObjectKey) -> Result<Object, Halt> {
        self.read_live_object(key).await?.ok_or_else(|| Halt::because(format!("`{key}` is gone")))
    }

    /// Reads a live object. Returns `None` if it does not exist.
    pub(super) async fn read_live_object(&mut self, key: &ObjectKey) -> Result<Option<Object>, Halt> {
        self.read_with_retries(&format!("`{key}`"), async |world| world.object(key).await).await
    }

    /// Describes a certificate's Secret. Returns `None` if it does not exist.
    pub(super) async fn read_secret_facts(&mut self, key: &ObjectKey) -> Result<Option<SecretFacts>, Halt> {
        self.read_with_retries(&format!("`{key}`"), async |world| world.secret(key).await).await
    }

    /// Reads a member's PVC. Returns `None` if it does not exist.
    pub(super) async fn read_member_pvc(&mut self, ordinal: usize) -> Result<Option<Pvc>, Halt> {
        let key = self.names.pvc(ordinal);
        self.read_with_retries(&format!("`{key}`"), async |world| world.pvc(ordinal).await).await
    }

    /// Reads a member's pod. Returns `None` if it does not exist.
    pub(super) async fn pod(&mut self, ordinal: usize) -> Result<Option<Pod>, Halt> {
        let name = self.names.member(ordinal);
        self.read_with_retries(&format!("pod `{name}`"), async |world| world.pod(ordinal).await).await
    }

    /// Reads a resource from the API server, retrying for up to `READ_RETRY_TIMEOUT` after the first failure. One
    /// request can take that long to time out.
    ///
    /// Returns `None` only if the resource is known to be absent. A read that keeps failing is an error, whose message
    /// refers to the resource as `what`.
    pub(super) async fn read_with_retries<T>(
        &mut self,
        what: &str,
        lookup: impl AsyncFn(&W) -> Lookup<T>,
    ) -> Result<Option<T>, Halt> {
        let mut has_failed = false;
        let read = self.poll_until_done(Deadline::After(READ_RETRY_TIMEOUT), SECOND, async |run| {
            Ok(match lookup(&run.world).await {
                Lookup::Found(live) => Probe::Done(Some(live)),
                Lookup::Absent => Probe::Done(None),
                Lookup::Failed(reason) => {
                    run.report_waiting_for(format!("the API server to answer: {reason}"));
                    if std::mem::replace(&mut has_failed, true) {
                        Probe::NotYet(reason)
                    } else {
                        Probe::Progress(reason)
                    }
                }
            })
        });
        read.await?.or_halt(|reason| Halt::because(format!("{what} cannot be read: {reason}")))
    }

    /// Applies an object, after filling in the values that were unknown at planning time. Every attempt reads the live
    /// object again and checks it against the plan. `take` lists the fields to take from other field managers.
    ///
    /// Applying the StatefulSet may start members that serve clients, so the record on the PVCs is updated first.
    /// Applying the bootstrap ConfigMap may switch to another data directory, so the journal is updated afterwards.
    pub(super) async fn apply(
        &mut self,
        object: &Object,
        expects: &Expects,
        placeholders: &[Placeholder],
        take: &[Conflict],
    ) -> Result<(), Halt> {
        if object.key == self.names.stateful_set() {
            Box::pin(self.update_volume_record(self.volume_record_update_for(object))).await?;
        }
        self.retry_transient_failures(SOON, async |run| {
            let live = run.read_expected_object(object, expects).await?;
            let mut body = run.fill_placeholders(object, placeholders, live.as_ref())?;
            if placeholders.contains(&Placeholder::Expiry) {
                expiry::set_expiry_date(
                    &mut body,
                    run.earliest_expiry(&expiry::covered_secrets(object)).await?,
                );
            }
            if placeholders.contains(&Placeholder::Install) {
                let journal = run.read_live_object(&run.names.journal()).await?;
                install::set_id(&mut body.body, journal.as_ref().and_then(Object::uid));
                let service = run.read_live_object(&run.names.client_service()).await?;
                install::set_service_ip(&mut body.body, service.as_ref());
                let holds = run.journal.backups.as_ref().map(|backups| backups.holds.as_slice());
                install::set_holds(&mut body.body, holds);
            }
            run.require_safe_replica_change(&body, live.as_ref()).await?;
            let uid = live.as_ref().and_then(Object::uid);
            let version = if needs_version_precondition(object.key.kind) {
                live.as_ref().and_then(Object::resource_version)
            } else {
                None
            };
            Ok(run.world.apply(&body, uid, version, take).await)
        })
        .await?;
        self.narrow_replica_precondition(object);
        if object.key == self.names.bootstrap() {
            let data_dir = self.read_bootstrap_data_dir().await?;
            self.switch_journal_data_dir(data_dir);
        }
        Ok(())
    }

    /// Returns the earliest expiry time of the certificates in these Secrets, or `None` if none of them is readable.
    async fn earliest_expiry(&mut self, secrets: &[ObjectKey]) -> Result<Option<jiff::Timestamp>, Halt> {
        let mut dates = Vec::new();
        for key in secrets {
            let facts = self.read_secret_facts(key).await?;
            dates.extend(facts.and_then(|facts| Some(facts.certificate?.ok()?.not_after)));
        }
        Ok(dates.into_iter().min())
    }

    /// Returns a copy of the object with the run-time values filled in: the cluster token, the data directory and the
    /// cluster ID. If the live object already has a token, that token is kept.
    ///
    /// The certificate expiry, the install's ID and the client Service's cluster IP need further reads, so `apply` fills
    /// them in.
    pub(super) fn fill_placeholders(
        &self,
        object: &Object,
        placeholders: &[Placeholder],
        live: Option<&Object>,
    ) -> Result<Object, Halt> {
        let mut body = object.clone();
        let token =
            live.and_then(|live| live.body.pointer("/data/initial-cluster-token")).and_then(Value::as_str);
        for placeholder in placeholders {
            match (placeholder, token) {
                (Placeholder::NewToken | Placeholder::LiveToken, Some(token)) => {
                    body.body["data"]["initial-cluster-token"] = json!(token)
                }
                (Placeholder::NewToken, None) => {
                    body.body["data"]["initial-cluster-token"] = json!(self.world.token())
                }
                (Placeholder::LiveToken, None) => {
                    return Err(Halt::because(format!("`{}` has no cluster token", object.key)));
                }
                (Placeholder::Expiry | Placeholder::Install, _) => {}
                (Placeholder::DataDir, _) => {
                    let data_dir = self
                        .data_dir_to_use(live)
                        .ok_or_else(|| Halt::because("no snapshot was restored"))?;
                    set_data_dir(&mut body.body["data"], self.names, &data_dir);
                }
                (Placeholder::LiveDataDir, _) => {
                    let data_dir = live
                        .and_then(bootstrap_data_dir)
                        .ok_or_else(|| Halt::because(format!("`{}` names no data directory", object.key)))?;
                    set_data_dir(&mut body.body["data"], self.names, data_dir);
                }
                (Placeholder::ClusterId, _) => {
                    let id =
                        self.journal.cluster_id.ok_or_else(|| Halt::because("no cluster is recorded"))?;
                    let metadata = &mut body.body["metadata"];
                    if !metadata["annotations"].is_object() {
                        metadata["annotations"] = json!({});
                    }
                    metadata["annotations"][CLUSTER_ID] = json!(id.to_string());
                }
            }
        }
        Ok(body)
    }
}

/// Returns true if writes to this kind of object need a `resourceVersion` precondition. Without that precondition, a
/// run with stale data could unseal the bootstrap list or undo a scale-up.
fn needs_version_precondition(kind: Kind) -> bool {
    matches!(kind, Kind::ConfigMap | Kind::StatefulSet)
}
