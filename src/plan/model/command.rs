//! Builds the `plan` and `apply` commands that messages suggest, from the operations that they ask for.

use super::intent::{Intent, Restore};
use crate::{
    desired::Desired,
    value::{
        command::Command,
        intent::Ending,
        message::{Message, message},
        shell::quoted,
    },
    world::roster::Roster,
};

/// Says how to move members to new volumes by replacing them, or why that is impossible. `place` says where they
/// rejoin, such as "on a new PVC".
pub fn describe_replacing(
    desired: &Desired,
    roster: &Roster<'_>,
    ordinals: impl IntoIterator<Item = usize>,
    place: &str,
) -> Message {
    if roster.has_one_member(desired.stack.members.into()) {
        return "the only member cannot be replaced, because no other member has a copy of its data. Grow the \
                cluster first"
            .into();
    }
    let replace = ordinals.into_iter().filter_map(|ordinal| Some(roster.at(ordinal)?.name.clone())).collect();
    let intent = Intent { replace, ..Intent::default() };
    let effect = match intent.replace.len() {
        1 => "deletes the PVC and its data, and lets the member rejoin",
        _ => "deletes these PVCs and their data one at a time, and lets each member rejoin",
    };
    message!("{command} {effect} {place}", command = Command::apply(intent), effect, place)
}

/// Returns the subcommand that carries out a plan: `apply`, or the `destroy` or `release` that `end` specifies.
pub fn subcommand(end: Option<Ending>) -> &'static str {
    match end {
        None => "apply",
        Some(Ending::Destroy) => "destroy",
        Some(Ending::Release) => "release",
    }
}

impl Command {
    /// Returns the command that plans these operations.
    pub(crate) fn plan(intent: Intent) -> Self {
        let ending = intent.end.map(|ending| format!("--{}", subcommand(Some(ending))));
        Command::tool("plan").args(ending).quoted_args(intent.flags()).with_intent(intent)
    }

    /// Returns the command that applies these operations. Its verb is `destroy` or `release` if `Intent::end` is set.
    pub(crate) fn apply(intent: Intent) -> Self {
        Command::tool(subcommand(intent.end)).quoted_args(intent.flags()).with_intent(intent)
    }

    /// Returns `apply` without any one-time operation.
    pub(crate) fn plain_apply() -> Self {
        Command::apply(Intent::default())
    }

    pub(crate) fn replace(member: &str) -> Self {
        Command::apply(Intent { replace: [member.to_owned()].into(), ..Intent::default() })
    }

    pub(crate) fn restart() -> Self {
        Command::apply(Intent { restart: true, ..Intent::default() })
    }

    pub(crate) fn maintain() -> Self {
        Command::apply(Intent { maintain: true, ..Intent::default() })
    }

    pub(crate) fn abandon() -> Self {
        Command::apply(Intent { abandon: true, ..Intent::default() })
    }

    pub(crate) fn recover() -> Self {
        Command::apply(Intent { restore: Some(Restore::Survivors), ..Intent::default() })
    }

    /// Returns the command that restores the whole cluster from `snapshot`.
    pub(crate) fn restore(snapshot: &str) -> Self {
        Command::apply(Intent {
            restore: Some(Restore::unread_snapshot(snapshot.to_owned())),
            ..Intent::default()
        })
    }

    /// Returns a restore command with the placeholder `SNAPSHOT` for the user to fill in.
    pub(crate) fn restore_with_placeholder() -> Self {
        Command::restore("SNAPSHOT")
    }

    /// Adds `--allow-data-loss` for this PVC. Only use this in Events, where allowances are not filled in
    /// automatically.
    pub(crate) fn with_data_loss_allowance(self, pvc: Option<String>) -> Self {
        let flags = pvc.map(|pvc| format!("--allow-data-loss {}", quoted(&pvc)));
        self.with_allowances(Vec::from_iter(flags), None)
    }

    /// Returns the command that saves a snapshot of one member. The command works without a quorum.
    pub(crate) fn save_member_snapshot(member: &str) -> Self {
        let connect = Command::tool("connect").args(["--member", member]);
        connect.syntax("-- etcdctl snapshot save").arg(format!("{member}.db"))
    }
}
