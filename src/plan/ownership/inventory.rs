//! Builds the journal's inventory, which lists the stack's objects and their UIDs.

use crate::{
    desired::Desired,
    plan::{Blocked, Code, Command, Warning, WarningCode, model::object_owner::others},
    value::{
        message::message,
        object::{Kind, Object, ObjectKey},
    },
    world::observed::{Inventory, Journal, Live, Lookup},
};

/// Returns the inventory to record. It lists the stack's existing objects with their UIDs, objects that are
/// yet to be created without a UID, and objects from earlier stack files that still exist.
pub fn inventory(desired: &Desired, live: &Live) -> Inventory {
    let known = recorded_inventory(desired, live);
    let wanted: Vec<&ObjectKey> = desired.objects().into_iter().map(|object| &object.key).collect();
    let own_entry = |key: &ObjectKey| match live.objects.get(key) {
        Some(Lookup::Found(found)) if is_ours(found, &desired.stack.name) => {
            Some((key.clone(), found.uid().map(str::to_owned)))
        }
        Some(Lookup::Found(_)) => None,
        Some(Lookup::Failed(_)) => Some(entry(&known, key)),
        Some(Lookup::Absent) | None => Some((key.clone(), None)),
    };
    let left_over = known.keys().filter(|key| !wanted.contains(key) && may_still_exist(&known, live, key));
    wanted.iter().filter_map(|key| own_entry(key)).chain(left_over.map(|key| entry(&known, key))).collect()
}

/// Returns the entries of `known` whose objects still exist or could not be checked.
pub fn still_existing(known: &Inventory, live: &Live) -> Inventory {
    known.keys().filter(|key| may_still_exist(known, live, key)).map(|key| entry(known, key)).collect()
}

/// Returns the inventory that earlier runs recorded. Entries that this stack could never have created are
/// ignored, since they come from a journal that was copied or edited by hand.
pub fn recorded_inventory(desired: &Desired, live: &Live) -> Inventory {
    let Some(Journal { inventory, .. }) = live.journal.found() else { return Inventory::default() };
    inventory.keys().filter(|key| desired.names.may_make(key)).map(|key| entry(inventory, key)).collect()
}

fn entry(inventory: &Inventory, key: &ObjectKey) -> (ObjectKey, Option<String>) {
    (key.clone(), inventory.uid(key).map(str::to_owned))
}

fn invalid_entries<'a>(desired: &'a Desired, live: &'a Live) -> impl Iterator<Item = &'a ObjectKey> {
    let keys = live.journal.found().into_iter().flat_map(|journal| journal.inventory.keys());
    keys.filter(|key| !desired.names.may_make(key))
}

/// Returns an object's namespace, or its own name if it is a Namespace.
fn namespace_of(key: &ObjectKey) -> Option<&str> {
    match (&key.namespace, key.kind) {
        (Some(namespace), _) => Some(namespace),
        (None, Kind::Namespace) => Some(&key.name),
        (None, _) => None,
    }
}

/// Blocks the plan if the journal was copied from another namespace. Such a journal lists another stack's
/// objects.
pub fn copied_journal_blocker(desired: &Desired, live: &Live) -> Option<Blocked> {
    let names = &desired.names;
    let is_elsewhere =
        |key: &&ObjectKey| namespace_of(key).is_some_and(|namespace| namespace != names.namespace);
    let mut keys = invalid_entries(desired, live).filter(is_elsewhere);
    let first = keys.next()?;
    let more = keys.count();
    let from = namespace_of(first).unwrap_or_default();
    let more = if more == 0 { String::new() } else { format!(" and {more} more from there") };
    Some(Blocked::because(
        Code::ForeignJournal,
        format!("`{}` was copied from namespace `{from}`: it lists `{first}`{more}", names.journal()),
        message!(
            "to change the original stack in `{from}`, use its stack file. If the members' volumes were \
             copied to this namespace too, {recover} starts a cluster here with their data. Otherwise delete \
             this journal with kubectl. Without a journal, this tool finds the stack's objects by their \
             labels",
            from,
            recover = Command::recover()
        ),
    ))
}

/// Warns about inventory entries that no run would record. Entries from other namespaces are reported by
/// `copied_journal_blocker`.
pub fn ignored_entries_warning(desired: &Desired, live: &Live) -> Option<Warning> {
    let names = &desired.names;
    let is_local = |key: &&ObjectKey| namespace_of(key).is_none_or(|namespace| namespace == names.namespace);
    let keys: Vec<String> =
        invalid_entries(desired, live).filter(is_local).map(|key| format!("`{key}`")).collect();
    (!keys.is_empty()).then(|| {
        WarningCode::JournalEntriesIgnored.warning(format!(
            "`{}` lists objects that `apply` cannot have created for this stack. These entries are \
             ignored: {}",
            names.journal(),
            keys.join(", ")
        ))
    })
}

/// Returns true unless a recorded object is known to be deleted, or recreated with another UID.
fn may_still_exist(known: &Inventory, live: &Live, key: &ObjectKey) -> bool {
    match live.objects.get(key) {
        Some(Lookup::Found(found)) => known.uid(key).is_none_or(|uid| found.uid() == Some(uid)),
        Some(Lookup::Absent) => false,
        Some(Lookup::Failed(_)) | None => true,
    }
}

/// Returns true if the object has this stack's labels. A namespace always counts, because stacks can share it
/// and it has no stack label.
fn is_ours(found: &Object, stack: &str) -> bool {
    found.key.kind == Kind::Namespace || others(found, stack).is_none()
}
