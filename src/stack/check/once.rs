//! Validates `[once]`.

use std::{collections::BTreeSet, fmt::Display, str::FromStr};

use serde_json::{Value, json};

use super::check_syntax;
use crate::{
    stack::{
        Once, Stack,
        file::{CaName, OnceSection},
        finding::Finder,
    },
    value::{
        certificate::Side,
        intent::{Intent, Restore},
        object::Named,
        safeguard::Safeguard,
    },
};

pub(super) fn validate_once_section(f: &mut Finder, stack: &Stack, section: OnceSection) -> Once {
    let mut operations = json!(section).as_object().cloned().unwrap_or_default();
    // Helm values can be turned off more easily than they can be removed.
    operations.retain(|_, value| ![Value::Null, json!(false), json!([])].contains(value));
    let side = |name: CaName| match name {
        CaName::Client => Side::Client,
        CaName::Peer => Side::Peer,
    };
    let intent = Intent {
        replace: section.replace.into_iter().flatten().collect(),
        restart: section.restart == Some(true),
        rotate: section.rotate_ca.into_iter().flatten().map(side).collect(),
        retire: section.retire_ca.is_some(),
        remove: parse_items(f, "once.remove", section.remove, "a hexadecimal member ID"),
        take: parse_items(f, "once.take", section.take, "a field with its manager"),
        maintain: section.maintain == Some(true),
        restore: check_restore(f, stack, section.restore, section.recover == Some(true)),
        abandon: section.abandon == Some(true),
        delete: check_accounts(f, section.delete),
        is_from_table: true,
        ..Intent::default()
    };
    Once { token: section.allow.unwrap_or_default(), operations, intent }
}

fn parse_items<T>(f: &mut Finder, list: &str, items: Option<Vec<String>>, what: &str) -> BTreeSet<T>
where
    T: FromStr<Err: Display> + Ord,
{
    let parse = |text: &str| text.parse::<T>().map_err(|why| why.to_string());
    let items = items.into_iter().flatten().enumerate();
    items
        .filter_map(|(index, text)| check_syntax(f, &format!("{list}[{index}]"), &text, what, parse))
        .collect()
}

fn check_accounts(f: &mut Finder, items: Option<Vec<String>>) -> BTreeSet<Named> {
    let accounts: BTreeSet<Named> = parse_items(f, "once.delete", items, "an etcd user or role");
    if let Some(other) =
        accounts.iter().find(|named| !named.is_of_etcd() && **named != Safeguard::BackupHistory.allowance())
    {
        f.error("stack::bad_text", "once.delete", format!("`{other}` is not an etcd user or role"))
            .label("only `User/NAME`, `Role/NAME` and `Safeguard/backup-history` can be listed")
            .help("to delete anything else, remove it from the stack file");
    }
    accounts
}

fn check_restore(f: &mut Finder, stack: &Stack, restore: Option<String>, recovers: bool) -> Option<Restore> {
    let Some(data) = restore else { return recovers.then_some(Restore::Survivors) };
    if recovers {
        f.report_conflicting_value("once.recover", "`once.recover` cannot be combined with `once.restore`")
            .help("keep one of them");
    }
    if data == "previous" {
        return Some(Restore::Previous);
    }
    if stack.pinning_of(&data).is_none() && f.has_no_errors_at(&["backup"]) {
        f.error("stack::bad_text", "once.restore", "`once.restore` is not in the stack's backup location")
            .label("use `previous`, `@REVISION`, `@TIME`, or an address that `backups` lists")
            .help("to restore anything else, use `apply --restore`");
    }
    Some(Restore::unread_snapshot(data))
}
