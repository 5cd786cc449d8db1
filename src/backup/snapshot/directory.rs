//! Lists and deletes the snapshots in a directory on this machine.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io,
    os::unix::fs::FileExt as _,
    path::Path,
};

use super::{
    Place, StoredSnapshot,
    listing::{Entry, Identifier, Listing, files_to_delete, find_snapshots},
    marks,
    partial::parent_dir,
};
use crate::{
    clients::input,
    value::{install::InstallMark, limit},
};

/// Lists a stack's snapshots in a directory, newest first. Also mentions the files that only look like snapshots.
///
/// # Errors
///
/// If the folder exists and cannot be read.
pub(crate) fn list(Place { dir, namespace, stack }: Place<'_>) -> io::Result<Listing<StoredSnapshot>> {
    let mut listing = find_snapshots(namespace, stack, &files_in(dir)?);
    let snapshots = listing.snapshots.drain(..).map(|entry| read_entry(dir, entry)).collect();
    Ok(listing.with_snapshots(snapshots))
}

/// Deletes a snapshot, and the files that belong to it.
pub(crate) fn delete(file: &Path) -> io::Result<()> {
    let path = file.to_string_lossy();
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let files = files_beside(file)?;
    let kubernetes_cluster = marks::find_kubernetes_cluster(&name, &files);
    let mut paths = files_to_delete(&path, &marks::find(&name, &files));
    paths.extend(kubernetes_cluster.map(|cluster| marks::kubernetes_file_name(&path, cluster)));
    for path in paths {
        match fs::remove_file(path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

/// Reads the marks of a snapshot.
pub(crate) fn read_marks(file: &Path) -> io::Result<Vec<InstallMark>> {
    Ok(marks::find(&file.file_name().unwrap_or_default().to_string_lossy(), &files_beside(file)?))
}

fn files_beside(file: &Path) -> io::Result<BTreeMap<String, u64>> {
    files_in(parent_dir(&std::path::absolute(file)?))
}

/// Returns the name and size of each file in a directory. A directory that does not exist has no files.
pub(crate) fn files_in(dir: &Path) -> io::Result<BTreeMap<String, u64>> {
    let entries = match fs::read_dir(dir) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(BTreeMap::new()),
        entries => entries?,
    };
    let mut files = BTreeMap::new();
    for entry in entries {
        let entry = entry?;
        let bytes = fs::metadata(entry.path()).map_or(0, |metadata| metadata.len());
        files.insert(entry.file_name().to_string_lossy().into_owned(), bytes);
    }
    Ok(files)
}

fn read_entry(dir: &Path, mut entry: Entry) -> StoredSnapshot {
    let path = dir.join(&entry.name);
    entry.snapshot.path.clone_from(&path);
    // Opening a pipe would block.
    if !path.is_file() {
        return entry.into_unreadable(format!("`{}` is not a regular file", path.display()));
    }
    let Some(identifier) = entry.identifier() else { return entry.snapshot };
    let read_small_file = |name: &str| match input::file(dir.join(name), limit::PROOF) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        read => read,
    };
    let identifier = match identifier {
        Identifier::File(name) => read_small_file(&name),
        Identifier::LastBytes(length) => read_last_bytes(&path, entry.snapshot.bytes, length),
    };
    let proof = entry.proof.as_deref().map_or(Ok(Vec::new()), read_small_file);
    match (identifier, proof) {
        (Ok(identifier), Ok(proof)) => entry.complete(&identifier, &proof),
        (Err(error), _) | (_, Err(error)) => {
            entry.into_unreadable(format!("`{}` or its proof cannot be read: {error}", path.display()))
        }
    }
}

fn read_last_bytes(path: &Path, size: u64, length: usize) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; length.min(usize::try_from(size).unwrap_or(usize::MAX))];
    let start = size - bytes.len() as u64;
    File::open(path)?.read_exact_at(&mut bytes, start)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::{
        super::{described::Described, record_proof},
        *,
    };

    const NAME: &str = "shop_orders-9f1e-812-20261220T030000Z";

    fn list_orders(dir: &Path) -> Listing<StoredSnapshot> {
        list(Place { dir, namespace: "shop", stack: "orders" }).unwrap()
    }

    #[test]
    fn listing_matches_snapshots_by_name_and_proofs_by_hash() {
        let home = tempfile::tempdir().unwrap();
        let file = |name: &str| {
            let path = home.path().join(name);
            fs::write(&path, [7; 544]).unwrap();
            path
        };
        let old = file(&format!("{NAME}.db"));
        let new = file("shop_orders-9f1e-2528-20261221T030000Z.db");
        for other in
            ["shop_orders-2-9f1e-1-20261222T030000Z.db", "shop_users-9f1e-1-20261222T030000Z.db", "a.db"]
        {
            file(other);
        }
        let listed = || {
            let Listing { snapshots, skipped, .. } = list_orders(home.path());
            assert_eq!(skipped, [""; 0]);
            let summary =
                |snapshot: StoredSnapshot| (snapshot.path, snapshot.revision, snapshot.proven_at.is_some());
            snapshots.into_iter().map(summary).collect::<Vec<_>>()
        };
        record_proof(&old, &"07".repeat(32), Timestamp::UNIX_EPOCH).unwrap();
        assert_eq!(listed(), [(new.clone(), 2528, false), (old.clone(), 812, true)]);
        fs::write(&old, [8; 544]).unwrap();
        assert_eq!(listed(), [(new, 2528, false), (old, 812, false)]);
        assert_eq!(list_orders(Path::new("/nowhere")).snapshots, []);
    }

    #[test]
    fn compressed_snapshot_keeps_its_proof_when_it_is_unpacked_in_place() {
        let home = tempfile::tempdir().unwrap();
        let packed = fs::read("tests/fixtures/snapshots/1.db.zst").unwrap();
        let described = Described::from_last_bytes(&packed).unwrap();
        let compressed = home.path().join(format!("{NAME}.db.zst"));
        let unpacked = home.path().join(format!("{NAME}.db"));
        fs::write(&compressed, &packed).unwrap();
        fs::write(&unpacked, zstd::decode_all(&packed[..]).unwrap()).unwrap();
        record_proof(&compressed, &described.sha256, Timestamp::UNIX_EPOCH).unwrap();
        let summary = |snapshot: StoredSnapshot| {
            (snapshot.path, snapshot.proven_at.is_some(), snapshot.uncompressed_bytes)
        };
        assert_eq!(
            Vec::from_iter(list_orders(home.path()).snapshots.into_iter().map(summary)),
            [(compressed, true, Some(described.bytes)), (unpacked, true, None)]
        );
    }

    #[test]
    fn files_that_only_look_like_snapshots_are_mentioned() {
        for (ending, words) in [
            (".db.zst", "the metadata at the end of the file is missing"),
            (".db.zst.age", "`.about.json` file is missing"),
            (".db.gz", "renamed or repacked"),
            (" (1).db", "renamed or repacked"),
        ] {
            let home = tempfile::tempdir().unwrap();
            fs::write(home.path().join(format!("{NAME}{ending}")), "half").unwrap();
            let Listing { snapshots, mut skipped, .. } = list_orders(home.path());
            skipped.extend(snapshots.into_iter().filter_map(|snapshot| snapshot.unusable));
            assert!(skipped.len() == 1 && skipped[0].contains(words), "{ending}: {skipped:?}");
        }
    }
}
