//! Reports the PVCs that still have their old StorageClass after `storage.class` has changed.

use crate::{
    desired::Desired,
    plan::Intent,
    value::{
        command::Command,
        message::{Message, message},
    },
    world::observed::Pvc,
};

/// Lists the PVCs whose StorageClass differs from the stack file's, with one command that replaces them all. `pvcs`
/// pairs each PVC with its member's ordinal. Returns `None` if no PVC differs.
pub fn describe_old_class_pvcs<'a>(
    desired: &Desired,
    pvcs: impl IntoIterator<Item = (usize, &'a Pvc)>,
) -> Option<Message> {
    let wanted = desired.stack.storage.class.as_ref()?;
    let mut described = Vec::new();
    let mut intent = Intent::default();
    for (ordinal, pvc) in pvcs {
        if let Some(class) = &pvc.class
            && class != wanted
        {
            described.push(format!("PVC `{}` keeps its StorageClass `{class}`", pvc.name));
            intent.replace.insert(desired.names.member(ordinal));
        }
    }
    let command = Command::apply(intent);
    let help = match described.len() {
        0 => return None,
        _ if desired.stack.members < 2 => {
            "the only member cannot be replaced, because no other member has a copy of its data. Grow the \
             cluster first"
                .into()
        }
        1 => message!(
            "{command} deletes the PVC and its data, and lets the member rejoin on a new PVC",
            command
        ),
        _ => message!(
            "{command} deletes these PVCs and their data one at a time, and lets each member rejoin on a \
             new PVC",
            command
        ),
    };
    Some(message!(
        "{pvcs}, but the stack file says `{wanted}`: {help}",
        pvcs = described.join(", "),
        wanted,
        help
    ))
}
