//! Requires consent before a plan disables auth, or enables it with users that someone else created.
//!
//! For example, a revert removes `[auth]`, which would let every client read and write every key. The plan needs
//! `--allow-delete Safeguard/auth`. With `enabled = false` in the stack file, it needs nothing.

use crate::{
    desired::Desired,
    plan::{Action, Draft, model::safeguards::GivenUp},
    value::{
        access::{Auth, Change, ROOT},
        command::Command,
        message::{Message, message},
        safeguard::Safeguard,
    },
    world::observed::{Live, Members, Observed},
};

/// Adds the costs and warnings of disabling or enabling auth.
pub fn check(plan: &mut Draft, desired: &Desired, observed: &Observed) {
    check_disabling(plan, desired);
    if let Members::Read(etcd_state) = &observed.members
        && let Some(current) = etcd_state.auth.found()
    {
        check_enabling(plan, desired, &observed.live, current);
    }
}

fn check_disabling(plan: &mut Draft, desired: &Desired) {
    let Some(step) = step_that_makes(plan, &Change::Disable) else { return };
    let needs_consent = !desired.stack.disables_auth;
    let mut message = message!(
        "the stack file no longer enables auth: every client with a certificate will be able to read and \
         write everything"
    );
    if needs_consent {
        message.push(". To keep auth, restore `[auth]` with `enabled = true`");
    }
    plan.give_up(GivenUp { safeguard: Safeguard::Auth, step: Some(step), needs_consent, message });
}

/// While auth is disabled, any client can create a user with a password, even `root`. The plan recreates this tool's own
/// users, but recreating the others would destroy passwords that their clients may need.
fn check_enabling(plan: &mut Draft, desired: &Desired, live: &Live, current: &Auth) {
    let Some(step) = step_that_makes(plan, &Change::Enable) else { return };
    let is_ours =
        |name: &str| live.journal.found().is_some_and(|journal| journal.auth.users.contains_key(name));
    let is_deleted =
        |name: &str| step_that_makes(plan, &Change::DeleteUser { user: name.to_owned() }).is_some();
    let is_listed =
        |name: &str| name == ROOT || desired.stack.auth.iter().any(|auth| auth.users.contains_key(name));
    let with_access = current.users.iter().filter(|(name, user)| is_listed(name) || !user.roles.is_empty());
    let names: Vec<&str> = with_access
        .map(|(name, _)| name.as_str())
        .filter(|name| !is_ours(name) && !is_deleted(name))
        .collect();
    if names.is_empty() {
        return;
    }
    let command = |name: &&str| {
        let end_of_flags = name.starts_with('-').then_some("--");
        Command::fixed("etcdctl user delete").args(end_of_flags).arg(name)
    };
    let message = message!(
        "someone else created the {noun} {names}, and may know a password that will work once auth is \
         enabled. If you did not expect a user, first run {delete}",
        noun = if names.len() == 1 { "user" } else { "users" },
        names = Vec::from_iter(names.iter().map(|name| format!("`{name}`"))).join(", "),
        delete = Message::join(names.iter().map(command), " or ")
    );
    plan.give_up(GivenUp { safeguard: Safeguard::AuthUsers, step: Some(step), needs_consent: true, message });
}

fn step_that_makes(plan: &Draft, wanted: &Change) -> Option<usize> {
    plan.first_step_with(|action| matches!(action, Action::ChangeAuth { change, .. } if change == wanted))
}
