//! Reads information about a cluster from its snapshot's bbolt database.

use std::{fs::File, os::unix::fs::FileExt as _, path::Path};

use serde_json::Value;

use super::bolt::{Database, Read};
use crate::{
    clients::etcd::{decode_stored_alarm, decode_stored_role, decode_stored_user},
    value::{
        access::Auth,
        member::{Contents, Id},
        version::Version,
    },
};

/// Reads a snapshot's storage version, downgrade target and auth state. Unreadable values get their defaults, since
/// it is up to etcd to decide whether a snapshot is usable.
pub fn contents(path: &Path) -> Contents {
    File::open(path).map_or_default(|file| contents_of(&|at, into| file.read_exact_at(into, at).ok()))
}

/// Like [`contents`], but reads through a callback.
pub fn contents_of(read: Read<'_>) -> Contents {
    let Some(database) = Database::open(read) else { return Contents::default() };
    let version = database.get("meta", "storageVersion").and_then(|text| String::from_utf8(text).ok());
    let downgrade = database.get("cluster", "downgrade").and_then(|json| {
        Some(serde_json::from_slice::<Value>(&json).ok()?["target-version"].as_str()?.to_owned())
    });
    let minor = |version: String| Some(version.parse::<Version>().ok()?.minor);
    Contents {
        format: version.and_then(minor),
        downgrade: downgrade.and_then(minor),
        has_auth: database.get("auth", "authEnabled").is_some_and(|value| value == [1]),
    }
}

/// Whether the snapshot contains a fence: the CORRUPT alarm that a move raises to block writes. Unlike a real
/// alarm, a fence names an ID that was never a member.
pub(crate) fn has_fence(path: &Path) -> bool {
    let Ok((file, size)) =
        File::open(path).and_then(|file| file.metadata().map(|metadata| (file, metadata.len())))
    else {
        return false;
    };
    let read = |at: u64, into: &mut [u8]| file.read_exact_at(into, at).ok();
    let Some(database) = Database::open(&read) else { return false };
    let is_member = |id: Id| {
        ["members", "members_removed"].iter().any(|list| database.get(list, &id.to_string()).is_some())
    };
    let alarms = database.entries(Some("alarm"), size).flatten();
    alarms.filter_map(|(key, _)| decode_stored_alarm(&key)).any(|alarm| alarm.is_fence(is_member))
}

/// Returns the snapshot's users and roles, or `None` if they cannot be read.
pub(crate) fn read_auth(path: &Path) -> Option<Auth> {
    let file = File::open(path).ok()?;
    let size = file.metadata().ok()?.len();
    let read = |at: u64, into: &mut [u8]| file.read_exact_at(into, at).ok();
    let database = Database::open(&read)?;
    let values = |bucket: &str| database.entries(Some(bucket), size).map(|entry| Some(entry?.1));
    Some(Auth {
        enabled: contents_of(&read).has_auth,
        roles: values("authRoles").map(|value| decode_stored_role(&value?)).collect::<Option<_>>()?,
        users: values("authUsers").map(|value| decode_stored_user(&value?)).collect::<Option<_>>()?,
    })
}

/// Returns the IDs in `among` that the snapshot lists as removed, or `None` if that list cannot be found.
pub fn marked_removed(file: File, among: &[Id]) -> Option<Vec<Id>> {
    let read = |at: u64, into: &mut [u8]| file.read_exact_at(into, at).ok();
    let database = Database::open(&read)?;
    database.top_page_offset("members_removed")?;
    let is_marked = |id: &Id| database.get("members_removed", &id.to_string()).is_some();
    Some(among.iter().copied().filter(is_marked).collect())
}

#[cfg(test)]
mod tests {
    use super::{
        super::bolt::{BRANCH, MAGIC},
        *,
    };

    #[test]
    fn truncated_or_cyclic_database_gives_default_contents() {
        const PAGE: usize = 512;
        let mut bytes = vec![0; 2 * PAGE];
        // The root is page 1: a branch with one entry, which has an empty key and points to page 1.
        for (at, number) in
            [(16, MAGIC), (24, PAGE as u64), (32, 1), (PAGE + 8, BRANCH | 1 << 16), (PAGE + 24, 1)]
        {
            bytes[at..at + 8].copy_from_slice(&number.to_le_bytes());
        }
        let file = tempfile::NamedTempFile::new().unwrap();
        for length in [0, 20, PAGE, PAGE + 20, 2 * PAGE] {
            std::fs::write(file.path(), &bytes[..length]).unwrap();
            assert_eq!(contents(file.path()), Contents::default());
            assert_eq!(marked_removed(file.reopen().unwrap(), &[Id(1)]), None);
        }
    }
}
