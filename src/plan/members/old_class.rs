//! Reports the PVCs that still have their old StorageClass after `storage.class` has changed.

use crate::{
    desired::Desired,
    plan::model::command::describe_replacing,
    value::message::{Message, message},
    world::{observed::Pvc, roster::Roster},
};

/// Lists the PVCs whose StorageClass differs from the stack file's, with one command that replaces them all. `pvcs`
/// pairs each PVC with its member's ordinal. Returns `None` if no PVC differs.
pub fn describe_old_class_pvcs<'a>(
    desired: &Desired,
    roster: &Roster<'_>,
    pvcs: impl IntoIterator<Item = (usize, &'a Pvc)>,
) -> Option<Message> {
    let wanted = desired.stack.storage.class.as_ref()?;
    let mut described = Vec::new();
    let mut ordinals = Vec::new();
    for (ordinal, pvc) in pvcs {
        if let Some(class) = &pvc.class
            && class != wanted
        {
            described.push(format!("PVC `{}` keeps its StorageClass `{class}`", pvc.name));
            ordinals.push(ordinal);
        }
    }
    if described.is_empty() {
        return None;
    }
    let help = describe_replacing(desired, roster, ordinals, "on a new PVC");
    Some(message!(
        "{pvcs}, but the stack file says `{wanted}`: {help}",
        pvcs = described.join(", "),
        wanted,
        help
    ))
}
