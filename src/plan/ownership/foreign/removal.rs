//! Selects the foreign fields that a plan removes because the user named them with `--take`.

use std::collections::{BTreeMap, BTreeSet};

use super::Foreign;
use crate::{
    plan::{Blocked, Code, model::removal::Removal},
    value::{
        field::{self, OURS, Owned, is_in},
        object::Object,
    },
};

/// Splits foreign fields into those to remove and those to keep.
pub fn partition_removals(found: Vec<Foreign>, take: &BTreeSet<Owned>) -> (Vec<Removal>, Vec<Foreign>) {
    let field_id = |foreign: &Foreign| (foreign.key.clone(), foreign.field.clone());
    let should_remove =
        |foreign: &Foreign| foreign.removable && !foreign.tolerated && take.contains(&foreign.owned());
    // If two managers set a field, the field is removed only if `--take` names both managers.
    let kept_ids: BTreeSet<_> =
        found.iter().filter(|foreign| !should_remove(foreign)).map(field_id).collect();
    let (kept, removed): (Vec<Foreign>, Vec<Foreign>) =
        found.into_iter().partition(|foreign| kept_ids.contains(&field_id(foreign)));
    let mut removals: BTreeMap<_, Removal> = BTreeMap::new();
    for foreign in removed {
        let Foreign { key, uid, field, manager, value, .. } = foreign;
        let managers = BTreeSet::new();
        let removal = Removal { key: key.clone(), uid, field: field.clone(), managers, value };
        removals.entry((key, field)).or_insert(removal).managers.insert(manager);
    }
    (removals.into_values().collect(), kept)
}

/// Checks that a foreign field can be removed as requested. A field that the stack also sets always passes,
/// because an apply takes it instead of removing it.
pub fn check_removal(
    found: &[Foreign],
    live: &Object,
    all_requests: &BTreeSet<Owned>,
    request: &Owned,
) -> Result<(), Blocked> {
    let refuse = |reason: &str, help: String| {
        let reason = format!("`{}` of `{}` {reason}", request.field, live.key);
        Err(Blocked::because(Code::NothingToTake, reason, help))
    };
    let is_whole = |whole: &&Foreign| whole.key == live.key && is_in(&request.field, &whole.field);
    let Some(whole) = found.iter().find(is_whole) else { return Ok(()) };
    if whole.field != request.field {
        return refuse(
            "is part of a larger field that another tool or user added",
            format!("name the whole field: {}", whole.owned().to_take_flag()),
        );
    }
    if whole.tolerated {
        return refuse(
            "is listed under `[[ownership.tolerate]]`",
            "remove it from the stack file first".to_owned(),
        );
    }
    if !whole.removable {
        return refuse("cannot be removed with `--take`", "remove it with kubectl".to_owned());
    }
    let mut others = other_managers(live, &request.field).map(|manager| Owned { manager, ..request.clone() });
    let Some(also) = others.find(|other| !all_requests.contains(other)) else { return Ok(()) };
    let help = format!("take it from both: add {}", also.to_take_flag());
    refuse(&format!("is also set by {}", also.manager), help)
}

/// Returns the other managers that own a field or any part of it.
fn other_managers(live: &Object, field: &str) -> impl Iterator<Item = String> {
    let owners = field::owners(&live.body);
    let whole = owners.iter().flat_map(|owner| &owner.fields).find(|path| path.is_shown_as(field)).cloned();
    owners.into_iter().filter_map(move |owner| {
        let whole = whole.as_ref()?;
        (owner.manager != OURS && owner.fields.iter().any(|path| path.is_within(whole)))
            .then_some(owner.manager)
    })
}
