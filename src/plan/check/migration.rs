//! Keeps a run from migrating the journal under a guard that could not read it afterwards, and would stop repairing.

use crate::{
    desired::Desired,
    plan::{Blocked, Code, Draft, Intent},
    value::object::{Kind, Object},
    world::observed::{Fetched, Live, journal::FORMAT_VERSION},
};

/// Blocks a plan that migrates the journal, unless the guard gets another image or says that it understands the new
/// format.
pub fn check(plan: &mut Draft, desired: &Desired, live: &Live, intent: &Intent) {
    let Some(image) = image_of_remaining_guard(desired, live, intent) else { return };
    let evidence = match &live.guard_journal_format {
        Fetched::Found(format) if format == FORMAT_VERSION => return,
        Fetched::Found(format) => format!("only understands format {format}"),
        Fetched::Absent => "is not running".to_owned(),
        Fetched::NotRead => "was not asked".to_owned(),
        Fetched::Failed(reason) => format!("did not confirm it: {reason}"),
    };
    let reason = format!(
        "`apply` would migrate the journal to format {FORMAT_VERSION}. The guard would stop making repairs unless \
         its image `{image}` understands that format, and the guard {evidence}"
    );
    let help = "set `guard.image` to an image of this release, with a new tag. Under Helm, set `tool.image`. In \
                an emergency, remove `[guard]` for now, or use the release that last applied the stack";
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
