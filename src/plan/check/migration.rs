//! Keeps a run from migrating the journal under a guard that could not read it afterwards, and would stop repairing.

use crate::{
    desired::Desired,
    plan::{Blocked, Code, Draft, Intent},
    value::object::{Kind, Object},
    world::observed::{Live, journal::FORMAT_VERSION},
};

/// Blocks a plan that migrates the journal, unless the guard gets another image or says that it understands the new
/// format.
pub fn check(plan: &mut Draft, desired: &Desired, live: &Live, intent: &Intent) {
    let Some(image) = image_of_remaining_guard(desired, live, intent) else { return };
    if live.guard_journal_format.found().is_some_and(|format| format == FORMAT_VERSION) {
        return;
    }
    let reason = format!(
        "`apply` would migrate the journal to format {FORMAT_VERSION}, but the guard's image `{image}` is not \
         known to understand that format. The guard would stop making repairs"
    );
    let help = "set `guard.image` to an image of this release, with a new tag. Under Helm, set `tool.image`";
    plan.blocked.push(Blocked::because(Code::GuardImage, reason, help).with_stack_key("guard.image"));
}

/// If the journal needs a migration, returns the image of the guard that would keep running.
pub fn image_of_remaining_guard<'a>(desired: &Desired, live: &'a Live, intent: &Intent) -> Option<&'a str> {
    if intent.end.is_some() || !live.journal.found()?.needs_migration {
        return None;
    }
    let wanted = desired.guard.iter().find(|object| object.key.kind == Kind::Deployment)?;
    image_of(live.object(&wanted.key)?).filter(|running| image_of(wanted) == Some(running))
}

fn image_of(deployment: &Object) -> Option<&str> {
    deployment.body["spec"]["template"]["spec"]["containers"][0]["image"].as_str()
}
