//! Matches the actions of a resumed plan against those that were approved before the interruption.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::{
    desired::{CLUSTER_ID, WAL_DIR, install},
    plan::{Action, ChangeSource, Draft, FieldChange, Foreign, IssueReason, Step},
    value::{
        canonical::sha256,
        certificate::Writes,
        key_restore::{KeyRestore, Origin},
        member::Id,
        object::{Kind, Named},
    },
    world::observed::{Journal, Live, ResolvedIntent, journal::RunRecord},
};

/// Returns the content hash of every action in `steps`, in order.
///
/// Consecutive restarts and defragmentations are sorted by hash, because their order depends on which member is
/// the leader.
pub fn action_hashes(steps: &[Step]) -> Vec<String> {
    let mut hashes: Vec<String> = steps.iter().flat_map(|step| &step.actions).map(action_hash).collect();
    hashes.chunk_by_mut(|a, b| is_restart_or_defrag(a) && is_restart_or_defrag(b)).for_each(<[String]>::sort);
    hashes
}

/// Returns true if the remaining action hashes, `left`, are a subsequence of `approved`.
///
/// The order of restarts and defragmentations is ignored. The order of PodDisruptionBudget updates is ignored too,
/// because those updates depend on how many voters remain.
pub fn resumes(approved: &[String], left: &[String]) -> bool {
    let snapshot = action_hash(&Action::Snapshot);
    let mut unmatched = approved.iter().filter(|hash| !is_restart_or_defrag(hash));
    left.iter().all(|hash| match hash {
        // A resumed run needs no approval to save another snapshot or to read the volumes again.
        _ if *hash == snapshot || hash == READ_VOLUMES_HASH => true,
        _ if is_restart_or_defrag(hash) || hash.starts_with(BUDGET_PREFIX) => approved.contains(hash),
        _ => unmatched.any(|approved| approved == hash),
    })
}

/// Returns true if `plan` contains only the remaining work of the approved `run`.
///
/// Every action and every removed member must have been approved. If the run has yet to save an approved snapshot,
/// the plan must not skip that snapshot. A plan skips it with `--skip-snapshot`, or if a restore has no member left
/// to take the snapshot from.
pub fn is_left_of(run: &RunRecord, plan: &Draft, skips_snapshot: bool) -> bool {
    let cannot_save = plan.resolved_intent.restore.is_some() && !plan.steps.iter().any(Step::saves_snapshot);
    !(owes_snapshot(run) && (skips_snapshot || cannot_save))
        && [&plan.steps, &without_saved_checksum(run, &plan.steps)]
            .iter()
            .any(|steps| resumes(&run.actions, &action_hashes(steps)))
        && removed(&plan.steps).all(|id| run.removed.contains(&id))
}

/// Returns the unfinished run, if `plan` contains only that run's remaining work.
pub fn resumed_run<'a>(plan: &Draft, live: &'a Live) -> Option<&'a RunRecord> {
    live.journal.found().and_then(Journal::unfinished).filter(|run| is_left_of(run, plan, false))
}

/// Returns the action hashes that a plan's digest covers.
///
/// If the plan resumes a run that has saved a snapshot, snapshot actions are left out. Whether the plan saves another
/// depends on whether the machine finds the first, and `plan` and `apply` must get the same digest.
pub fn hashes_for_digest(plan: &Draft, live: &Live) -> Vec<String> {
    let mut hashes = action_hashes(&plan.steps);
    if resumed_run(plan, live).is_some_and(|run| run.snapshot.is_some()) {
        let snapshot = action_hash(&Action::Snapshot);
        hashes.retain(|hash| *hash != snapshot);
    }
    hashes
}

/// Clears the checksum from each `RestoreKeys` action that reads the snapshot saved by `run`. The checksum was
/// not yet known when the plan was approved.
fn without_saved_checksum(run: &RunRecord, steps: &[Step]) -> Vec<Step> {
    let mut steps = steps.to_vec();
    for action in steps.iter_mut().flat_map(|step| &mut step.actions) {
        if let Action::RestoreKeys {
            keys: KeyRestore { origin: Origin::Snapshot { sha256, .. }, .. }, ..
        } = action
            && run.snapshot.as_ref().is_some_and(|saved| saved.sha256 == *sha256)
        {
            sha256.clear();
        }
    }
    steps
}

/// Returns true if the current plan removes a member or replaces a data directory that the earlier plan did not.
/// This happens when another run has completed the same request in the meantime.
pub(crate) fn destroys_different_data(
    earlier: (&[Step], &ResolvedIntent),
    now: (&[Step], &ResolvedIntent),
) -> bool {
    let replaced =
        |resolved_intent: &ResolvedIntent| Some(resolved_intent.restore.as_ref()?.instead_of.clone());
    removed(now.0).any(|id| !removed(earlier.0).any(|shown| shown == id))
        || replaced(now.1).is_some_and(|data_dir| Some(data_dir) != replaced(earlier.1))
}

/// Returns a description of every foreign field and every field that admission changes, keyed by hash.
///
/// An approval only covers a resumed run if no new entries have appeared. Entries may disappear, because a
/// completed step may have taken those fields.
pub fn fields_set_by_others(plan: &Draft) -> BTreeMap<String, String> {
    let set = plan.foreign.iter().map(|foreign| {
        let Foreign { key, field, manager, fingerprint, .. } = foreign;
        (
            json!([key.to_string(), field, manager, fingerprint]),
            format!("{} {field}, set by {manager}", Named::from(key)),
        )
    });
    let admitted = plan.changes.iter().flat_map(|change| {
        let by_admission = change.fields.iter().filter(|field| field.source == ChangeSource::Admission);
        by_admission.map(move |FieldChange { path, after, .. }| {
            let key = &change.key;
            (json!([key.to_string(), path, after]), format!("{} {path}, by admission", Named::from(key)))
        })
    });
    set.chain(admitted).map(|(field, message)| (sha256(&field), message)).collect()
}

/// Returns true if `run` was approved with a snapshot that it has not saved yet.
fn owes_snapshot(run: &RunRecord) -> bool {
    let snapshot = action_hash(&Action::Snapshot);
    run.snapshot.is_none()
        && run.actions.iter().any(|hash| *hash == snapshot || hash.starts_with(RESCUE_PREFIX))
}

/// Returns the IDs of the members that `steps` remove.
pub fn removed(steps: &[Step]) -> impl Iterator<Item = Id> {
    steps.iter().flat_map(|step| &step.actions).filter_map(|action| match action {
        Action::RemoveMember { id, .. } => *id,
        _ => None,
    })
}

/// Prefixes the hash of a restart or a defragmentation.
const RESTART_PREFIX: &str = "restart:";

/// Prefixes the hash of an action that applies the PodDisruptionBudget.
const BUDGET_PREFIX: &str = "budget:";

/// Prefixes the hash of an action that saves the data of members that have lost quorum.
const RESCUE_PREFIX: &str = "rescue:";

/// Replaces the hash of every `ReadVolumes` action, because the volumes to read depend on which members respond.
const READ_VOLUMES_HASH: &str = "rescue:volumes";

fn is_restart_or_defrag(hash: &str) -> bool {
    hash.starts_with(RESTART_PREFIX)
}

/// Hashes an action, leaving out the values that may change between the approved plan and a resumed plan.
fn action_hash(action: &Action) -> String {
    let mut value = json!(action);
    if let Some(fields) = value.as_object_mut() {
        for field in unhashed_fields(action) {
            fields.remove(*field);
        }
    }
    // The snapshot and the CAs may have different paths on another machine.
    for pointer in ["/snapshot", "/keys/origin/snapshot"] {
        value.pointer_mut(pointer).and_then(Value::as_object_mut).map(|snapshot| snapshot.remove("path"));
    }
    value.pointer_mut("/reason/stored").and_then(Value::as_object_mut).map(|stored| stored.remove("file"));
    // The revision bump depends on which backups this machine can read, so hash a fixed value instead.
    if let Some(Value::Array(arguments)) = value.pointer_mut("/pod/body/spec/containers/0/args") {
        let bump_flags = arguments
            .iter_mut()
            .filter(|argument| argument.as_str().is_some_and(|text| text.starts_with("--bump-revision=")));
        for flag in bump_flags {
            *flag = json!("--bump-revision=1000000000");
        }
    }
    for object in ["object", "claim"] {
        let Some(body) = value.get_mut(object).and_then(|object| object.get_mut("body")) else { continue };
        remove_key_and_empty_parent(body, "/metadata/annotations", CLUSTER_ID);
        remove_key_and_empty_parent(body, "/data", "initial-cluster-token");
        remove_key_and_empty_parent(body, "/data", "data-folder");
        remove_key_and_empty_parent(body, "/data", WAL_DIR);
        remove_key_and_empty_parent(body, "/spec", "minAvailable");
        install::set_id(body, None);
        install::set_service_ip(body, None);
        install::set_holds(body, None);
    }
    let hash = sha256(&value);
    match action {
        Action::Restart { .. } | Action::Defragment { .. } => format!("{RESTART_PREFIX}{hash}"),
        Action::SaveSurvivors { .. } => format!("{RESCUE_PREFIX}{hash}"),
        Action::ReadVolumes { .. } => READ_VOLUMES_HASH.to_owned(),
        Action::Apply { object, .. } if object.key.kind == Kind::PodDisruptionBudget => {
            format!("{BUDGET_PREFIX}{hash}")
        }
        _ => hash,
    }
}

/// Returns the fields of `action` that may differ between the approved plan and a resumed plan.
fn unhashed_fields(action: &Action) -> &'static [&'static str] {
    match action {
        // The approval covers which CA is restored.
        Action::Issue { reason: IssueReason::Stored { .. }, .. } => &["expects", "take"],
        // `writes` depends on whether the Secret holds a certificate, which can change during the run.
        Action::Issue { writes: Writes::First | Writes::Another, .. } => {
            &["expects", "reason", "take", "writes"]
        }
        Action::Issue { .. } => &["expects", "reason", "take"],
        // `placeholders` lists values that are only known at run time. `action_hash` also strips such values from the
        // body.
        Action::Apply { .. } => &["expects", "fill", "take"],
        Action::Adopt { .. } => &["from"],
        Action::StopMembers { .. } => &["expects", "take"],
        Action::RemoveMember { .. } => &["id", "hand_over"],
        Action::Defragment { .. } => &["hand_over"],
        Action::Restart { .. } => &["pod_uid", "why", "hand_over"],
        // The pod depends on the first member's pod and volume. A later action identifies the snapshot to restore.
        Action::StageSnapshot { .. } => &["pod"],
        // Helm revisions that the run has already edited no longer list the objects.
        Action::TakeOutOfRelease { .. } => &["objects"],
        Action::EndPods { .. } | Action::RestartTogether { .. } => &["ordinals"],
        // Once the run has lowered the request, nothing is left to lower.
        Action::Grow { .. } => &["lowers_from"],
        Action::CreateNamespace { .. }
        | Action::RemoveField { .. }
        | Action::AdoptCluster { .. }
        | Action::HideHelmRelease { .. }
        | Action::DisarmStopHook { .. }
        | Action::BeginBootstrap
        | Action::DiscardBootstrapPvc { .. }
        | Action::RecordCluster
        | Action::AddLearner { .. }
        | Action::Promote { .. }
        | Action::Snapshot
        | Action::SaveSurvivors { .. }
        | Action::ReadVolumes { .. }
        | Action::ForgetCluster
        | Action::ForgetMember { .. }
        | Action::DeletePvc { .. }
        | Action::Delete { .. }
        | Action::Restore { .. }
        | Action::RestoreKeys { .. }
        | Action::Release { .. }
        | Action::DeleteRecords
        | Action::DeleteNamespace { .. }
        | Action::Empty { .. }
        | Action::Orphan { .. }
        | Action::ProtectPvc { .. }
        | Action::LabelPvc { .. }
        | Action::Bind { .. }
        | Action::MoveIn { .. }
        | Action::GiveSourceBack
        | Action::RequireExpect
        | Action::RecordCertificates { .. }
        | Action::RevokeCertificates { .. }
        | Action::StopRequiringExpect { .. }
        | Action::RecordVersion { .. }
        | Action::RecreateUnboundPvc { .. }
        | Action::CreatePod { .. }
        | Action::StartAgain { .. }
        | Action::SetPeerUrls { .. }
        | Action::ChangeAuth { .. }
        | Action::Downgrade { .. }
        | Action::FlushLogs
        | Action::Compact
        | Action::Disarm
        | Action::RecordMember { .. } => &[],
    }
}

/// Removes `key` from the map at the JSON pointer `parent`, and removes the map too if it is then empty.
fn remove_key_and_empty_parent(body: &mut Value, parent: &str, key: &str) {
    let Some(fields) = body.pointer_mut(parent).and_then(Value::as_object_mut) else { return };
    fields.remove(key);
    if fields.is_empty()
        && let Some((grandparent, name)) = parent.rsplit_once('/')
        && let Some(fields) = body.pointer_mut(grandparent).and_then(Value::as_object_mut)
    {
        fields.remove(name);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        plan::{Expects, Placeholder},
        value::object::{Kind, Object, ObjectKey},
    };

    fn apply(
        data: Value,
        annotations: Option<Value>,
        expects: Expects,
        placeholders: Vec<Placeholder>,
    ) -> Action {
        let key = ObjectKey::new(Kind::ConfigMap, "ns", "orders-bootstrap");
        let mut body = json!({ "metadata": { "name": key.name }, "data": data });
        if let Some(annotations) = annotations {
            body["metadata"]["annotations"] = annotations;
        }
        Action::Apply { object: Object { key, body }, expects, placeholders, take: Vec::new() }
    }

    #[test]
    fn hash_ignores_values_filled_in_at_run_time() {
        let planned = apply(json!({ "a": "b" }), None, Expects::Absent, vec![Placeholder::NewToken]);
        let annotations = json!({ CLUSTER_ID: "1f" });
        let resumed = apply(
            json!({ "a": "b", "initial-cluster-token": "t" }),
            Some(annotations),
            Expects::Uid("u".into()),
            vec![],
        );
        assert_eq!(action_hash(&planned), action_hash(&resumed));
    }

    #[test]
    fn hash_changes_with_the_applied_data() {
        let original = apply(json!({ "a": "b" }), None, Expects::Absent, vec![]);
        let other = apply(json!({ "a": "c" }), None, Expects::Absent, vec![]);
        assert_ne!(action_hash(&original), action_hash(&other));
    }

    #[test]
    fn restart_hash_depends_only_on_which_member_restarts() {
        let restart = |field: &str, value: Value| {
            let mut action = json!({ "do": "restart", "ordinal": 1, "name": "orders-1", "pod_uid": "a", "why": "outdated", "hand_over": [0] });
            action[field] = value;
            action_hash(&serde_json::from_value(action).unwrap())
        };
        let approved = restart("ordinal", json!(1));
        assert_ne!(restart("ordinal", json!(2)), approved);
        assert_ne!(restart("name", json!("orders-2")), approved);
        for (field, value) in [("pod_uid", json!("b")), ("why", json!("asked")), ("hand_over", json!([]))] {
            assert_eq!(restart(field, value), approved, "{field}");
        }
    }

    #[test]
    fn pvc_deletion_hash_changes_with_the_uid() {
        let delete = |uid: &str| {
            action_hash(&Action::DeletePvc { ordinal: 3, pvc: "data-orders-3".into(), uid: uid.into() })
        };
        assert_ne!(delete("a"), delete("b"));
    }

    #[test]
    fn detects_a_new_plan_that_destroys_a_different_member_or_directory() {
        let replaces = |id: u64| {
            let name = "orders-1".into();
            let peer_url = "https://orders-1:2380".into();
            [Step::new(
                "remove",
                vec![Action::RemoveMember { name, peer_url, id: Some(Id(id)), hand_over: vec![] }],
            )]
        };
        let restores = |data_dir: &str| -> ResolvedIntent {
            serde_json::from_value(json!({ "restore": { "source": "survivors", "instead_of": data_dir } }))
                .unwrap()
        };
        let nothing = ResolvedIntent::default();
        assert!(destroys_different_data((&replaces(1), &nothing), (&replaces(2), &nothing)));
        assert!(!destroys_different_data((&replaces(1), &nothing), (&replaces(1), &nothing)));
        assert!(destroys_different_data((&[], &restores("a")), (&[], &restores("b"))));
        assert!(!destroys_different_data((&[], &restores("a")), (&[], &restores("a"))));
        assert!(!destroys_different_data((&replaces(1), &restores("a")), (&[], &nothing)));
    }

    #[test]
    fn resume_rejects_unapproved_actions_and_lets_restarts_change_order() {
        let restart = |name: &str| format!("{RESTART_PREFIX}{name}");
        let all = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
        let snapshot = action_hash(&Action::Snapshot);
        let approved = [all(&["a", "b", "c"]), vec![restart("0"), restart("1")]].concat();
        let can_resume = |left: Vec<String>| resumes(&approved, &left);
        assert!(can_resume(Vec::new()) && can_resume(all(&["c"])) && can_resume(all(&["a", "c"])));
        assert!(can_resume(vec![snapshot, "b".into(), restart("1")]));
        assert!(can_resume(vec![restart("1"), restart("0")]));
        assert!(!can_resume(all(&["b", "a"])) && !can_resume(all(&["c", "c"])) && !can_resume(all(&["d"])));
        assert!(!can_resume(vec![restart("2")]));
    }
}
