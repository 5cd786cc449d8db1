//! Converts other tools' backups to plain etcd snapshots, so that the rest of the code handles only one format.
//! Supports gzip, zstd, zip, and a database without a checksum.

use std::{
    fs::{self, File},
    io::{self, Read, Seek as _, Write as _},
    os::unix::fs::FileExt as _,
    path::{self, Path, PathBuf},
};

use sha2::{Digest as _, Sha256};
use thiserror::Error;

use super::{BUFFER, TRAILER, bolt::Database, partial, require_trailer, size_limit::SizeLimit};
use crate::value::snapshot_name::{is_compressed, plain};

/// Why a file cannot be converted. Each message is printed after the file's name.
#[derive(Debug, Error)]
pub enum Unfit {
    #[error("is truncated: it has {has} bytes, but at least {needs} were expected")]
    Cut { has: u64, needs: u64 },
    #[error("is a complete etcd database, but has no snapshot checksum")]
    Bare,
    #[error("has {0} files, but an archive must contain exactly one snapshot")]
    Files(usize),
    #[error("has no etcd database in it")]
    Other,
    #[error("is truncated or damaged: {0}")]
    Broken(String),
    #[error("cannot be unpacked: {0}")]
    Disk(#[from] io::Error),
}

impl Unfit {
    pub fn help(&self) -> &'static str {
        match self {
            Unfit::Cut { .. } | Unfit::Broken(_) => "copy it again, or choose another snapshot",
            Unfit::Bare => {
                "if the file was copied from a stopped member, add `--skip-hash-check`. Without a \
                 checksum, corruption may go undetected"
            }
            Unfit::Files(_) | Unfit::Other | Unfit::Disk(_) => {
                "unpack the archive yourself, and pass the extracted snapshot instead"
            }
        }
    }
}

const GZIP: [u8; 2] = [0x1f, 0x8b];
const ZSTD: [u8; 2] = [0x28, 0xb5];
const ZIP: [u8; 2] = *b"PK";

/// Whether a file that starts with these bytes has to be unpacked.
pub(crate) fn is_packed(start: &[u8]) -> bool {
    [GZIP, ZSTD, ZIP].iter().any(|magic| start.starts_with(magic))
}

/// Whether a database must end with its SHA-256, as a snapshot does.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Checksum {
    Required,
    /// A database without a checksum is accepted, and the checksum is appended to a copy.
    Optional,
}

/// Converts a file to a plain snapshot in `dir`, and returns the new path. Returns `path` unchanged if the file
/// needs no conversion or is not recognised. `dir` is only called for a conversion, because it may create a directory.
pub fn convert_to_snapshot(
    path: &Path,
    dir: impl Fn() -> io::Result<PathBuf>,
    checksum: Checksum,
) -> Result<PathBuf, Unfit> {
    // An unreadable file is reported later, when it is verified.
    let Some(file) = path.is_file().then(|| File::open(path).ok()).flatten() else {
        return Ok(path.to_owned());
    };
    let mut start = [0; 2];
    let name = path.file_name().and_then(|name| name.to_str()).filter(|name| is_compressed(name)).map(plain);
    let save_unpacked = |from: &mut dyn Read| save_unpacked(from, &dir()?, name, checksum);
    match file.read_exact_at(&mut start, 0).map(|()| start) {
        Ok(GZIP) => save_unpacked(&mut flate2::read::MultiGzDecoder::new(file)),
        Ok(ZSTD) => save_unpacked(&mut zstd::Decoder::new(file)?),
        Ok(ZIP) => {
            let mut archive = zip::ZipArchive::new(file).map_err(unpack_error)?;
            // RKE adds its cluster state to the archive, and macOS adds metadata files.
            let is_extra = |name: &str| {
                name.ends_with('/') || name.ends_with(".rkestate") || name.starts_with("__MACOSX/")
            };
            let files = (0..archive.len()).filter(|index| {
                !archive
                    .by_index_raw(*index)
                    .is_ok_and(|entry| is_extra(&String::from_utf8_lossy(entry.name_raw())))
            });
            match files.collect::<Vec<_>>()[..] {
                [only] => save_unpacked(&mut archive.by_index(only).map_err(unpack_error)?),
                ref several => Err(Unfit::Files(several.len())),
            }
        }
        _ => match check_length(&file) {
            Err(Unfit::Bare) if checksum == Checksum::Optional => save_unpacked(&mut &file),
            Ok(()) | Err(Unfit::Other) => Ok(path.to_owned()),
            Err(unfit) => Err(unfit),
        },
    }
}

fn unpack_error(why: impl ToString) -> Unfit {
    Unfit::Broken(why.to_string())
}

/// Compares the file's length with the database size in its meta page.
fn check_length(file: &File) -> Result<(), Unfit> {
    let has = file.metadata()?.len();
    let size = Database::open(&|at, into| file.read_exact_at(into, at).ok()).ok_or(Unfit::Other)?.size;
    match has {
        _ if has >= size && has % 512 == 0 => Err(Unfit::Bare),
        _ if has < size.saturating_add(TRAILER as u64) => {
            Err(Unfit::Cut { has, needs: size.saturating_add(TRAILER as u64) })
        }
        _ => require_trailer(has).map_err(unpack_error),
    }
}

/// Saves the unpacked snapshot. Its path comes from its checksum, so that `plan` and `apply` use the same path.
///
/// One of our own compressed snapshots keeps its `name`, by which a plan recognises it among the stack's backups. The
/// file goes into a subdirectory, so that the snapshot is not listed twice.
pub(super) fn save_unpacked(
    from: &mut dyn Read,
    dir: &Path,
    name: Option<&str>,
    checksum: Checksum,
) -> Result<PathBuf, Unfit> {
    let dir = path::absolute(dir)?;
    let mut file = partial::open(&dir.join("unpacked.db"))?;
    let mut piece = vec![0; BUFFER];
    let mut hash = Sha256::new();
    let mut size_limit = SizeLimit::default();
    while let length @ 1.. = from.read(&mut piece).map_err(unpack_error)? {
        if file.stream_position()? == 0 {
            partial::require_free_space(file.as_file(), &piece[..length])?;
        }
        size_limit.admit(&piece[..length]).map_err(unpack_error)?;
        file.write_all(&piece[..length])?;
        hash.update(&piece[..length]);
        if file.stream_position()? > 4096 && matches!(check_length(file.as_file()), Err(Unfit::Other)) {
            return Err(Unfit::Other);
        }
    }
    match check_length(file.as_file()) {
        Err(Unfit::Bare) if checksum == Checksum::Optional => file.write_all(&hash.finalize())?,
        checked => checked?,
    }
    // Verify the file while it is still temporary, so that a damaged snapshot leaves nothing behind.
    let sha256 = super::sha256(file.path()).map_err(unpack_error)?;
    let unpacked = dir.join(format!("unpacked-{}", &sha256[..16]));
    let path = name.map_or_else(|| unpacked.with_extension("db"), |name| unpacked.join(name));
    fs::create_dir_all(partial::parent_dir(&path))?;
    fs::rename(file.path(), &path)?;
    Ok(path)
}

#[cfg(test)]
mod tests {
    use super::{super::bolt::Writer, *};

    fn gzip(bytes: &[u8]) -> Vec<u8> {
        let mut packed = flate2::write::GzEncoder::new(Vec::new(), Default::default());
        packed.write_all(bytes).and_then(|()| packed.finish()).unwrap()
    }

    fn zip(names: &[&str], bytes: &[u8]) -> Vec<u8> {
        let mut packed = zip::ZipWriter::new(io::Cursor::new(Vec::new()));
        for name in names {
            packed.start_file(*name, zip::write::SimpleFileOptions::default()).unwrap();
            packed.write_all(bytes).unwrap();
        }
        packed.finish().unwrap().into_inner()
    }

    #[test]
    fn padded_snapshot_is_refused_early_and_leaves_no_file() {
        let whole = zstd::decode_all(File::open("tests/fixtures/snapshots/1.db.zst").unwrap()).unwrap();
        for (padding, words) in
            [(1 << 20, "but the checksum stored in it"), (1 << 30, "its database declares")]
        {
            let dir = tempfile::tempdir().unwrap();
            let mut padded = whole.chain(io::repeat(0).take(padding));
            let error = save_unpacked(&mut padded, dir.path(), None, Checksum::Required).unwrap_err();
            assert!(error.to_string().contains(words), "{error}");
            assert!(padding - padded.get_ref().1.limit() < 20 << 20);
            assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 0);
        }
    }

    #[test]
    fn supported_formats_unpack_and_invalid_files_get_specific_errors() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("x");
        let file = File::create_new(&path).unwrap();
        let mut writer = Writer::new(&file).unwrap();
        writer.add("key".into(), vec![7; 30_000].into()).and_then(|()| writer.end_bucket("key")).unwrap();
        writer.finish().unwrap();
        let whole = fs::read(&path).unwrap();
        let bare = &whole[..whole.len() - TRAILER];
        let read = |bytes: &[u8], checksum| {
            fs::write(&path, bytes).unwrap();
            convert_to_snapshot(&path, || Ok(dir.path().to_owned()), checksum)
                .map(|made| fs::read(made).unwrap() == whole)
        };
        let zstd = zstd::encode_all(&whole[..], 1).unwrap();
        for good in [whole.clone(), gzip(&whole), zstd.clone(), zip(&["backup/x", "x.rkestate"], &whole)] {
            assert!(read(&good, Checksum::Required).unwrap());
        }
        for bare in [bare.to_vec(), gzip(bare)] {
            assert!(
                matches!(read(&bare, Checksum::Required), Err(Unfit::Bare))
                    && read(&bare, Checksum::Optional).unwrap()
            );
        }
        for (bad, words) in [
            (&whole[..30_000], "truncated"),
            (&whole[..16_384], "truncated"),
            (&whole[..whole.len() - 1], "truncated"),
            (&zstd[..zstd.len() - 1], "truncated"),
            (&gzip(&whole)[..99], "truncated"),
            (&zip(&["x"], &whole)[..99], "truncated"),
            (&zip(&["x", "y"], &whole), "has 2 files"),
            (&gzip(&[0; 9000]), "no etcd database"),
        ] {
            assert!(read(bad, Checksum::Optional).unwrap_err().to_string().contains(words), "{words}");
        }
    }
}
