//! Keeps bindings up to date. A binding is the Secret that an application mounts to get etcd's address and the
//! application's credentials. A binding in another namespace is a *copy* of the user's certificate Secret, which is
//! called the *original*.
//!
//! If a new binding cannot be written, the plan is blocked. A problem with an existing binding is only a
//! warning, so that it cannot hold up a repair.

use serde_json::Value;

use super::{applications, rotation};
use crate::{
    desired::{Desired, bindings::binding_for_annotated_copy},
    plan::{
        Action, Blocked, Change, Code, Cost, Draft, Step, Verb, Warning, WarningCode,
        model::facts::certificate_in,
    },
    value::{
        access::ROOT,
        binding::{Binding, Binds, Bound, COPY_OF, secret_copy_key_from_annotation},
        command::Command,
        message::{Message, message},
        object::{Kind, Named, ObjectKey},
    },
    world::observed::{FailedRead, Live, Lookup},
};

/// Returns the bindings in the stack file, plus the copies left over from earlier versions of the file.
pub fn all(desired: &Desired, live: &Live) -> Vec<Binding> {
    let wanted = desired.bindings().into_iter().map(|(_, binding)| binding);
    wanted.chain(leftover_copies(desired, live)).collect()
}

fn bindings_from_secret_annotations(desired: &Desired, live: &Live) -> impl Iterator<Item = Binding> {
    live.objects.values().filter_map(|found| binding_for_annotated_copy(&desired.names, found.found()?))
}

/// Returns the copies that earlier runs have written, and that no user in the stack file mounts.
fn leftover_copies(desired: &Desired, live: &Live) -> impl Iterator<Item = Binding> {
    let users = &desired.stack.tls.users;
    bindings_from_secret_annotations(desired, live)
        .filter(move |old| users.iter().all(|user| user.mounted.as_ref() != Some(&old.object.key)))
}

fn was_written(binding: &Binding, live: &Live) -> bool {
    live.object(&binding.original).and_then(secret_copy_key_from_annotation).as_ref()
        == Some(&binding.object.key)
}

/// Returns the state of the binding's Secret, or the reason why the Secret cannot be written. A recording does not
/// include this state. In that case, the state is inferred from the annotation on the original Secret.
fn require_writable(binding: &Binding, live: &Live) -> Result<Bound, String> {
    let key = &binding.object.key;
    let is_written = was_written(binding, live);
    match live.bound.get(key) {
        None => {
            Ok(Bound { exists: is_written, is_ours: is_written, is_current: is_written, ..Bound::default() })
        }
        Some(Err(why)) => Err(format!("`{key}` cannot be read: {why}")),
        Some(Ok(bound)) if bound.is_taken && binding.targets_secret_copy() => Err(match &bound.other_stack {
            Some(other) => format!("`{key}` was written by the stack `{other}`"),
            None => format!("`{key}` has data that this stack has not written"),
        }),
        Some(Ok(Bound { refusal: Some(why), .. })) => Err(format!("`{key}` cannot be written: {why}")),
        Some(Ok(bound)) => Ok(bound.clone()),
    }
}

/// Returns each binding Secret that was written earlier, with a description of its problem if it has one.
pub fn written_secret_states(desired: &Desired, live: &Live) -> Vec<(ObjectKey, Option<Message>)> {
    let state = |binding: Binding| {
        let stale = |bound: Bound| {
            (!bound.is_current).then(|| {
                message!(
                    "`{key}` was edited, deleted or not updated: run {apply} to rewrite it",
                    key = binding.object.key,
                    apply = Command::plain_apply()
                )
            })
        };
        let problem = require_writable(&binding, live).map_or_else(|why| Some(why.into()), stale);
        (binding.object.key.clone(), problem)
    };
    let all = desired.bindings().into_iter().map(|(_, binding)| binding);
    all.filter(|binding| was_written(binding, live) && live.bound.contains_key(&binding.object.key))
        .map(state)
        .collect()
}

/// Returns true if a missing permission is what keeps this tool from reading or writing a binding's Secret.
pub(crate) fn lacks_permission(live: &Live, key: &ObjectKey) -> bool {
    match live.bound.get(key) {
        Some(Err(why) | Ok(Bound { refusal: Some(why), is_taken: false, .. })) => {
            FailedRead::read(key, why).is_forbidden()
        }
        Some(Ok(_)) | None => false,
    }
}

/// Returns whether a missing generated password can be recovered from the Secret that the application mounts.
///
/// Returns `None` if `secret` is not a generated password, if it is not missing, or if a previously written
/// binding is no longer accessible.
pub fn can_recover_password(desired: &Desired, live: &Live, secret: &str) -> Option<bool> {
    let (_, binding) =
        desired.bindings().into_iter().find(|(user, _)| user.generated.as_deref() == Some(secret))?;
    let bound = require_writable(&binding, live)
        .ok()
        .or_else(|| (!was_written(&binding, live)).then(Bound::default))?;
    live.passwords.get(secret).is_none_or(Lookup::is_absent).then_some(bound.has_password)
}

/// Adds the actions that write or empty bindings. Call this after all other steps have been planned.
pub fn add(plan: &mut Draft, desired: &Desired, live: &Live) {
    let mut first = steps_to_empty_secret_copies(plan, leftover_copies(desired, live), live);
    // During a move, updates to existing Secrets are delayed until the source cluster has stopped.
    let stop = applications::index_after_source_stops(&plan.steps);
    let mut delayed = Vec::new();
    // Never block a restore or an unfinished move: the cluster may be down, or the source may be rejecting writes.
    let is_urgent = plan.resolved_intent.restore.is_some() && !applications::starts_move_in(&plan.steps);
    for (user, binding) in desired.bindings() {
        let found = require_writable(&binding, live);
        plan.blocked.extend(premature_ca_retirement(plan, desired, live, &binding));
        let generates = user
            .generated
            .as_ref()
            .is_some_and(|secret| prepare_generated_password(plan, desired, live, secret));
        let bound = match found {
            Ok(bound) => bound,
            Err(why) if was_written(&binding, live) || is_urgent => {
                plan.warnings.push(WarningCode::BindingNotUpdated.warning(message!(
                    "{why}. It stays as it is: {help}",
                    why,
                    help = unwritable_secret_help(desired, live, &binding)
                )));
                continue;
            }
            Err(why) => {
                let index = desired.stack.tls.users.iter().position(|other| other.name == user.name);
                let key = format!("tls.users[{}]", index.unwrap_or_default());
                plan.blocked.push(
                    Blocked::because(Code::CopyRefused, why, unwritable_secret_help(desired, live, &binding))
                        .with_stack_key(&key),
                );
                continue;
            }
        };
        if !generates && lacks_password(&binding, &bound, live) {
            continue;
        }
        let mut due = Vec::new();
        if generates {
            due.push(bind_action(&binding, Binds::Password));
        }
        due.push(bind_action(&binding, Binds::Values));
        let mut before_auth = plan
            .steps
            .iter()
            .flat_map(|step| &step.actions)
            .take_while(|action| !matches!(action, Action::ChangeAuth { .. }));
        let needs_separate_write = (generates || !bound.is_current)
            && !before_auth.any(|action| issues_original_certificate(action, &binding))
            && certificate_in(live, &binding.original).is_some();
        if needs_separate_write {
            let actions = std::mem::replace(&mut due, vec![bind_action(&binding, Binds::Values)]);
            let adopts = |action: &Action| matches!(action, Action::Adopt { object, .. } if object.key == binding.object.key);
            match plan.steps.iter_mut().find(|step| step.actions.iter().any(adopts)) {
                Some(step) => step.actions.extend(actions),
                None if bound.exists && stop.is_some() => {
                    delayed.push(Step::new(binding.describe(Binds::Values), actions))
                }
                None => first.push(Step::new(binding.describe(Binds::Values), actions)),
            }
        }
        plan.warnings.extend(guard_permission_warning(desired, live, &binding, &bound));
        if insert_after_issuing(plan, &binding, due) || needs_separate_write {
            let password = if generates && !bound.has_password {
                ", generated password"
            } else if binding.password.is_some() {
                ", password"
            } else {
                ""
            };
            let note = format!(
                "address, certificate{password} of user {}: anyone who can read this Secret gets {}",
                user.name,
                describe_access(desired, &user.name)
            );
            let verb = if bound.exists { Verb::Update } else { Verb::Create };
            add_change_note(plan, &binding, verb, note);
        }
    }
    if let Some(at) = stop {
        plan.steps.splice(at..at, delayed);
    }
    plan.steps.splice(..0, first);
}

/// Extends a guard's repair plan to update the binding of each certificate that it renews.
pub fn add_to_repair(plan: &mut Draft, desired: &Desired, live: &Live) {
    for (_, binding) in desired.bindings() {
        if require_writable(&binding, live).is_ok_and(|bound| !lacks_password(&binding, &bound, live)) {
            insert_after_issuing(plan, &binding, vec![bind_action(&binding, Binds::Renewal)]);
        }
    }
}

/// Extends a `destroy` plan to empty the copied Secrets. This happens before the originals are deleted, because
/// only the originals record where the copies are.
pub fn add_to_destroy(plan: &mut Draft, desired: &Desired, live: &Live) {
    let deletes_secret =
        |action: &Action| matches!(action, Action::Delete { key, .. } if key.kind == Kind::Secret);
    let at = plan.first_step_with(deletes_secret).unwrap_or(0);
    let mut steps = steps_to_empty_secret_copies(plan, bindings_from_secret_annotations(desired, live), live);
    // Approving a `destroy` already allows deleting the originals, so the copies need no extra allowance.
    steps.iter_mut().for_each(|step| step.costs.clear());
    plan.steps.splice(at..at, steps);
    for name in desired.stack.tls.users.iter().filter_map(|user| user.generated.as_ref()) {
        if !live.passwords.get(name).is_some_and(Lookup::is_absent) {
            let namespace = &desired.names.namespace;
            plan.warnings.push(WarningCode::GeneratedPasswordKept.warning(message!(
                "a generated password is kept in its Secret. To delete it, run {delete}",
                delete = Command::kubectl(["-n", namespace, "delete", "secret", name])
            )));
        }
    }
}

fn steps_to_empty_secret_copies(
    plan: &mut Draft,
    old: impl Iterator<Item = Binding>,
    live: &Live,
) -> Vec<Step> {
    let mut steps = Vec::new();
    for binding in old {
        match require_writable(&binding, live) {
            Ok(bound) if !bound.is_ours => {}
            Ok(_) => {
                add_change_note(
                    plan,
                    &binding,
                    Verb::Update,
                    "is emptied: pods that mount it lose their credentials".to_owned(),
                );
                let cost = Cost::Deletion { object: Named::from(&binding.object.key) };
                steps.push(
                    Step::new(binding.describe(Binds::Nothing), vec![bind_action(&binding, Binds::Nothing)])
                        .costing([cost]),
                );
            }
            Err(why) => plan.warnings.push(
                WarningCode::BindingNotEmptied
                    .warning(format!("{why}. This stack no longer manages it, so any credentials in it stay there until you delete them")),
            ),
        }
    }
    steps
}

/// Returns true if the plan must create the Secret for a generated password.
///
/// Also removes the expected Secret version from the actions that set this password, so that they use whichever
/// version exists when they run.
fn prepare_generated_password(plan: &mut Draft, desired: &Desired, live: &Live, secret: &str) -> bool {
    let mut is_set = false;
    for action in plan.steps.iter_mut().flat_map(|step| &mut step.actions) {
        if let Action::ChangeAuth { change, password } = action
            && change.password_secret().is_some_and(|name| name == secret)
        {
            *password = None;
            is_set = true;
        }
    }
    can_recover_password(desired, live, secret).is_some_and(|is_recoverable| is_recoverable || is_set)
}

fn lacks_password(binding: &Binding, bound: &Bound, live: &Live) -> bool {
    let has_usable_password = |key: &ObjectKey| {
        live.passwords
            .get(&key.name)
            .and_then(Lookup::found)
            .is_some_and(|password| password.is_set && !password.is_too_long)
    };
    !bound.has_password && !binding.password.as_ref().is_none_or(has_usable_password)
}

/// Inserts `due` after the first action that issues the binding's certificate. If later steps reissue the certificate,
/// inserts a binding update there too. Returns true if anything was inserted.
fn insert_after_issuing(plan: &mut Draft, binding: &Binding, mut due: Vec<Action>) -> bool {
    let mut was_inserted = false;
    for step in &mut plan.steps {
        if let Some(at) = step.actions.iter().position(|action| issues_original_certificate(action, binding))
        {
            step.actions.splice(
                at + 1..at + 1,
                std::mem::replace(&mut due, vec![bind_action(binding, Binds::Values)]),
            );
            was_inserted = true;
        }
    }
    was_inserted
}

fn issues_original_certificate(action: &Action, binding: &Binding) -> bool {
    matches!(action, Action::Issue { object, .. } if object.key == binding.original)
}

fn bind_action(binding: &Binding, binds: Binds) -> Action {
    Action::Bind { binding: binding.clone(), binds }
}

fn add_change_note(plan: &mut Draft, Binding { object, .. }: &Binding, verb: Verb, note: String) {
    plan.unchanged.retain(|key| *key != object.key);
    if let Some(change) = plan.changes.iter_mut().find(|change| change.key == object.key) {
        return change.notes.push(note);
    }
    let body: &Value = &object.body;
    let before = (verb == Verb::Update).then(|| body.clone());
    let after = body.clone();
    let wanted = body.clone();
    plan.changes.push(Change { before, after, wanted, notes: vec![note], ..Change::new(&object.key, verb) });
}

fn describe_access(desired: &Desired, user: &str) -> String {
    let auth = desired.stack.auth.as_ref().filter(|auth| auth.enabled);
    let roles = || auth.and_then(|auth| auth.users.get(user)).into_iter().flat_map(|user| &user.roles);
    let auth = match auth {
        Some(auth) if roles().all(|role| role != ROOT) => auth,
        _ => return "access to every key".to_owned(),
    };
    let all = roles()
        .filter_map(|role| auth.roles.get(role))
        .flatten()
        .map(|(keys, access)| format!("{access} access to {keys}"));
    all.reduce(|list, permission| format!("{list}, {permission}")).unwrap_or_else(|| "no access".to_owned())
}

fn premature_ca_retirement(
    plan: &Draft,
    desired: &Desired,
    live: &Live,
    binding: &Binding,
) -> Option<Blocked> {
    let key = &binding.object.key;
    let next = rotation::incoming_ca(live, &desired.names.client_ca())?;
    let has_new_ca =
        live.bound.get(key)?.as_ref().is_ok_and(|bound| bound.signed_by.as_ref() == Some(&next.key_sha256));
    (rotation::is_retiring_client_ca(desired, live, &plan.resolved_intent) && !has_new_ca).then(|| {
        Blocked::because(
            Code::ClientsHaveNotMoved,
            format!(
                "`--retire-ca client` could cut off the clients of `{key}`, because that Secret may not \
                 have the new CA yet"
            ),
            "apply the stack without `--retire-ca` to update that Secret, restart its clients, \
             and then retire the old CA",
        )
    })
}

/// Returns advice, including kubectl commands, for a binding that cannot be written.
fn unwritable_secret_help(desired: &Desired, live: &Live, binding: &Binding) -> Message {
    let ObjectKey { namespace, name, .. } = &binding.object.key;
    let namespace = namespace.as_deref().unwrap_or_default();
    let stack = binding.object.annotation(COPY_OF).unwrap_or_default();
    let kubectl = Command::kubectl(["-n", namespace]);
    let annotate =
        kubectl.clone().args(["annotate", "secret", name, "--overwrite", &format!("{COPY_OF}={stack}")]);
    match live.bound.get(&binding.object.key) {
        Some(Ok(Bound { is_taken: true, other_stack: Some(other), .. })) => message!(
            "remove this entry from `[[tls.users]]`, or choose another `secret`. Only if the application should \
             switch from the cluster of `{other}` to this one, run {annotate}",
            other,
            annotate
        ),
        Some(Ok(bound)) if bound.is_taken => message!(
            "choose another `secret`, or let this stack overwrite the existing Secret's keys by running \
             {annotate}",
            annotate
        ),
        Some(Ok(Bound { refusal: Some(why), .. })) if why.contains("not found") => {
            message!(
                "create its namespace with {create}",
                create = Command::kubectl(["create", "namespace", namespace])
            )
        }
        Some(Ok(_)) if !lacks_permission(live, &binding.object.key) => message!(
            "if an admission policy refuses the write, ask an administrator to allow it. Otherwise fix the cause, \
             or choose another `secret`"
        ),
        Some(Err(_)) if !lacks_permission(live, &binding.object.key) => {
            message!("fix the cause, and plan again")
        }
        _ => message!(
            "the owner of that namespace can grant access to just this Secret with {create}, {grant}, where \
             USER is the user who runs this tool. Repeat `--user` for each such user. A pipeline has two: \
             `system:serviceaccount:etcdctl-stack:planner` and `system:serviceaccount:etcdctl-stack:deployer`",
            create = kubectl.args(["create", "secret", "generic", name]),
            grant = rbac_commands(desired, binding, &["--user=USER"])
        ),
    }
}

/// Warns that the guard needs permission to update a copied Secret. Planning only tests the current user's
/// permissions, so the warning appears once, when the copy is created or gets a guard. Whoever has prepared a Secret for
/// this tool has had advice that includes the guard. If the guard still lacks the permission, `status` says so.
fn guard_permission_warning(
    desired: &Desired,
    live: &Live,
    binding: &Binding,
    bound: &Bound,
) -> Option<Warning> {
    let is_new = !bound.exists
        || was_written(binding, live) && live.object(&desired.names.guard(Kind::ServiceAccount)).is_none();
    (desired.stack.guard.is_some() && binding.targets_secret_copy() && is_new).then(|| {
        WarningCode::GuardNeedsBindingPermission.warning(message!(
            "the guard needs permission to renew `{key}`: if you have not granted it yet, run {grant}",
            key = binding.object.key,
            grant = rbac_commands(desired, binding, &[])
        ))
    })
}

/// Returns the commands that allow the guard to renew this Secret, or `None` if it is not in another namespace.
pub fn guard_rbac_commands(desired: &Desired, key: &ObjectKey) -> Option<Message> {
    let (_, binding) = desired.bindings().into_iter().find(|(_, binding)| binding.object.key == *key)?;
    binding.targets_secret_copy().then(|| rbac_commands(desired, &binding, &[]))
}

fn rbac_commands(Desired { names, .. }: &Desired, binding: &Binding, other_subjects: &[&str]) -> Message {
    let ObjectKey { namespace, name, .. } = &binding.object.key;
    let namespace = namespace.as_deref().unwrap_or_default();
    // Another stack may already have access to a Secret with this name, as when the application moves to a new stack.
    let role_name = format!("etcdctl-stack:{}:{}:{name}", names.namespace, names.stack);
    let create = |kind: &str| Command::kubectl(["-n", namespace, "create", kind, &role_name]);
    let role =
        create("role").syntax("--verb=get,patch --resource=secrets").arg(format!("--resource-name={name}"));
    let role_binding = create("rolebinding")
        .arg(format!("--role={role_name}"))
        .arg(format!("--serviceaccount={}:{}", names.namespace, names.guard(Kind::ServiceAccount).name))
        .args(other_subjects);
    message!("{role} and {role_binding}", role, role_binding)
}
