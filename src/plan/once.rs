//! Decides what the stack file's `[once]` table requests and allows.
//!
//! For example, the table has `replace = ["orders-1"]`:
//!
//! 1. The plain plan reports that the table is waiting, so the command plans again with that operation.
//! 2. The second plan is blocked, and prints a token. With the token in the table, the plan has its allowances.
//! 3. The run's first write to the journal spends the table. If the run is killed, the journal resumes the operation,
//!    and the table still gives the allowances.
//! 4. Once the run has finished, the table does nothing.

use serde_json::json;

use super::{Blocked, Code, Draft, Flag, Grant, Intent, NeededTable, Restore, WarningCode};
use crate::{
    stack::{Checked, Once, Pinning},
    value::canonical::sha256,
    world::observed::{
        Journal, Live, Lookup,
        journal::{RunRecord, SpentToken},
    },
};

mod token;

use token::Install;

/// Whether a table still has an effect.
enum Standing<'a> {
    /// No run has spent the table.
    Open,
    /// The unfinished run has spent it.
    Resumed(&'a SpentToken, &'a RunRecord),
    Spent,
    /// The token was made for another install, such as the one before a disaster.
    OfOtherInstall,
}

/// What the command that applies a stack file may do with its table.
#[derive(Clone, Copy)]
pub struct Limits {
    /// Whether clients may get older data. A Job that runs on every sync must never decide that.
    pub may_roll_back: bool,
    /// Whether to offer a token for a plan that could also get its allowances from flags.
    pub offers_token: bool,
}

fn standing<'a>(Checked { stack, once, .. }: &Checked, live: &'a Live) -> Standing<'a> {
    let table = hash_of_table(once);
    let journal = live.journal.found();
    let unfinished = journal.and_then(Journal::unfinished).and_then(|run| Some((run.token.as_ref()?, run)));
    match unfinished.filter(|(token, _)| token.table == table && token.stack == sha256(&json!(stack))) {
        Some((token, run)) => Standing::Resumed(token, run),
        None if journal.is_some_and(|journal| journal.spent_tables.contains(&table)) => Standing::Spent,
        None if token::is_of_other_install(&once.token, stack, live) => Standing::OfOtherInstall,
        None => Standing::Open,
    }
}

fn hash_of_table(once: &Once) -> String {
    sha256(&json!([once.token, once.operations]))[..16].to_owned()
}

/// Returns `intent` without the table's operations, if another run has spent the table since they were requested.
pub fn without_spent_operations(intent: &Intent, checked: &Checked, live: &Live) -> Option<Intent> {
    let is_outdated = intent.is_from_table && !matches!(standing(checked, live), Standing::Open);
    is_outdated.then(|| intent.with_operations(Intent::default()))
}

/// Gives the plan the allowances of a valid token, or says which table the plan needs.
pub(super) fn add_to_plan(plan: &mut Draft, checked: &Checked, live: &Live, intent: &Intent, limits: Limits) {
    let once = &checked.once;
    let standing = standing(checked, live);
    if let Standing::Resumed(token, run) = standing
        && intent.end.is_none()
        && !intent.abandon
        && intent.repeats(&run.resolved_intent)
    {
        plan.once.spent = Some(token.clone());
        // The journal resumes every operation but the deletions.
        plan.once.is_waiting = !once.intent.delete.is_subset(&intent.delete);
    }
    // A token only covers what the file says, so a command with operations of its own needs flags.
    if intent.has_operations() && !intent.is_from_table || matches!(live.journal, Lookup::Failed(_)) {
        return;
    }
    let grants = &grantable(plan, once, intent, limits);
    match standing {
        Standing::Open if once.operations.is_empty() => {
            allow_or_ask(plan, checked, live, once, grants, limits)
        }
        Standing::Open => request_operations(plan, checked, live, intent, grants, limits),
        Standing::Resumed(..) | Standing::Spent | Standing::OfOtherInstall => {
            allow_or_ask(plan, checked, live, &Once::default(), grants, limits);
            if let Some(needed) = &mut plan.once.needed {
                needed.drops_operations = !once.operations.is_empty();
            }
        }
    }
    if matches!(standing, Standing::OfOtherInstall) {
        plan.warnings.push(WarningCode::TokenOfOtherInstall.warning(format!(
            "the token `{}` is from another install of this stack, so it does nothing. Delete it, together with \
             the rest of `[once]`",
            once.token
        )));
    }
}

/// Spends the token of a table without operations, if it covers the plan.
fn allow_or_ask(
    plan: &mut Draft,
    checked: &Checked,
    live: &Live,
    once: &Once,
    grants: &[Grant],
    limits: Limits,
) {
    if grants.iter().all(|grant| plan.once.gives(grant)) {
        return;
    }
    let Some(install) = Install::of(&checked.stack, live) else { return };
    let token = install.token_for(once, grants, plan);
    if token::covers(&once.token, &token) {
        plan.once.spent = Some(spend(checked, grants));
    } else if limits.offers_token && plan.is_applicable() {
        plan.once.needed = Some(needed_table(once, token));
    }
}

/// Blocks a plan with the table's operations, unless the table has its token.
fn request_operations(
    plan: &mut Draft,
    checked: &Checked,
    live: &Live,
    intent: &Intent,
    grants: &[Grant],
    limits: Limits,
) {
    let Checked { stack, once, .. } = checked;
    if once.intent.restore.is_some() && !limits.may_roll_back {
        let reason =
            "`[once]` requests a restore or a recovery, which a Helm release or a sync Job never makes";
        return block(plan, reason, "remove that key, and use `apply --restore` or `apply --recover`");
    }
    if !intent.is_from_table {
        plan.once.is_waiting = true;
        return;
    }
    plan.once.operations = once.lines();
    if !plan.is_applicable() {
        return;
    }
    let abandons =
        intent.abandon && live.journal.found().is_some_and(|journal| journal.unfinished().is_some());
    if plan.is_empty() && !abandons {
        return block(plan, "the operations in `[once]` have nothing to do", "delete the table");
    }
    let Some(install) = Install::of(stack, live).filter(Install::can_remember_operations) else {
        let reason =
            "the stack has no journal, which would remember that the operations in `[once]` are done";
        return block(
            plan,
            reason,
            "create the namespace if it is missing. Otherwise, apply the file without the table first",
        );
    };
    let mut pinned = once.clone();
    let moving = once.data_to_restore().filter(|data| stack.pinning_of(data) == Some(Pinning::Moving));
    if let (Some(_), Some(Restore::Snapshot { path, .. })) = (moving, &intent.restore) {
        pinned
            .operations
            .insert("restore".to_owned(), intent.copied_from.as_ref().unwrap_or(path).as_str().into());
    }
    let token = install.token_for(&pinned, grants, plan);
    let reason = match moving {
        Some(data) => {
            format!("`once.restore` is `{data}`, which may name other data by the time that it is applied")
        }
        None if token::covers(&once.token, &token) => return plan.once.spent = Some(spend(checked, grants)),
        None if once.token.is_empty() => "the operations in `[once]` need a token".to_owned(),
        None => "the token in `[once]` was made for another change".to_owned(),
    };
    plan.once.needed = Some(needed_table(&pinned, token));
    block(plan, reason, "review the plan, and use the token that it prints");
}

/// Returns the plan's grants that are the token's to give. A deletion that a flag has requested is allowed by that flag.
fn grantable(plan: &Draft, once: &Once, intent: &Intent, limits: Limits) -> Vec<Grant> {
    let by_flag = Vec::from_iter((&intent.delete - &once.intent.delete).into_iter().map(Flag::Delete));
    let mut grants = plan.grants().0;
    grants.retain(|grant| {
        !by_flag.contains(&grant.flag()) && (limits.may_roll_back || *grant != Grant::Rollback)
    });
    grants
}

fn spend(Checked { stack, once, .. }: &Checked, grants: &[Grant]) -> SpentToken {
    SpentToken {
        table: hash_of_table(once),
        stack: sha256(&json!(stack)),
        allowances: grants.iter().map(|grant| grant.flag().to_string()).collect(),
    }
}

fn needed_table(once: &Once, token: String) -> NeededTable {
    let operations = String::from_iter(once.lines().iter().map(|line| format!("{line}\n")));
    let toml = format!("[once]\n{operations}allow = \"{token}\"\n");
    NeededTable { token, toml, drops_operations: false }
}

fn block(plan: &mut Draft, reason: impl Into<String>, help: &str) {
    plan.blocked.push(Blocked::because(Code::Once, reason.into(), help).with_stack_key("once"));
}
