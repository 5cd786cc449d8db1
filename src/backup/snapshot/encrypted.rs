//! Encrypts a snapshot that has to stay on this machine, and decrypts such a file for a restore.
//!
//! The files are the same as in a bucket: `NAME.db.age`, and `NAME.about.json`, which identifies the snapshot without
//! a private key.

use std::{
    fs::{self, File},
    io::{self, BufReader, Read},
    path::{self, Path, PathBuf},
};

use age::{DecryptError, Decryptor, Identity};

use super::{
    BUFFER, Decryption, Error,
    described::Described,
    directory,
    foreign::{self, Checksum},
    listing::{DESCRIPTION, metadata_name},
    marks::names_after,
    on_blocking_thread,
    partial::{self, parent_dir},
    proof_of, record_decryption, scratch,
};
use crate::{
    clients::input,
    value::{
        limit,
        recipient::{self, ENCRYPTED, VARIABLE},
        snapshot_name::{self, is_compressed, stem},
    },
};

/// Saves an encrypted copy of `plain` in `dir`, with its marks and its proof, and returns the copy's absolute path.
/// Replaces an earlier copy, which may be encrypted to other keys. A snapshot's name identifies its data.
pub(crate) async fn save(plain: &Path, dir: &Path, public_keys: &[String]) -> Result<PathBuf, Error> {
    let dir_error = |reason| Error::Directory { dir: dir.to_owned(), reason };
    let name = plain.file_name().unwrap_or_default().to_string_lossy();
    let to = path::absolute(dir).map_err(dir_error)?.join(format!("{name}{ENCRYPTED}"));
    // The metadata comes first, so that the snapshot is never listed without it.
    write_metadata(plain, &Described::from_file(plain)?, &to).map_err(dir_error)?;
    let plain = plain.to_owned();
    let public_keys = public_keys.to_vec();
    on_blocking_thread(move || {
        let dir_error = |reason| Error::from_failed_write(&to, reason);
        let partial = partial::open(&to).map_err(dir_error)?;
        encrypt(&plain, partial.as_file(), &public_keys).map_err(dir_error)?;
        partial::replace_with(partial, &to).map_err(dir_error)?;
        Ok(to)
    })
    .await
}

fn write_metadata(plain: &Path, described: &Described, to: &Path) -> io::Result<()> {
    let dir = parent_dir(to);
    partial::create_private_dir(dir)?;
    if proof_of(plain).exists() {
        record_decryption(plain, Decryption::NotTested)?;
    }
    let name = plain.file_name().unwrap_or_default().to_string_lossy();
    let prefix = format!("{}.", stem(&name));
    let files = directory::files_in(parent_dir(plain))?;
    let beside = names_after(prefix.clone(), &files).map(|rest| format!("{prefix}{rest}"));
    for other in beside.filter(|other| *other != name) {
        fs::copy(plain.with_file_name(&other), dir.join(other))?;
    }
    partial::replace(&description_path(to), &serde_json::json!(described).to_string())
}

fn encrypt(plain: &Path, to: &File, public_keys: &[String]) -> io::Result<()> {
    let mut encrypting = recipient::encryptor(public_keys).map_err(io::Error::other)?.wrap_output(to)?;
    io::copy(&mut BufReader::with_capacity(BUFFER, File::open(plain)?), &mut encrypting)?;
    encrypting.finish()?.sync_all()
}

/// Decrypts and verifies a snapshot, and returns the path of the plain copy in the directory `scratch`.
/// `private_keys` has the format of [`VARIABLE`].
pub(crate) async fn open(file: &Path, scratch: &Path, private_keys: String) -> Result<PathBuf, Error> {
    let scratch = scratch.to_owned();
    let file = file.to_owned();
    on_blocking_thread(move || {
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        let mut decrypted = decrypt(&file, &private_keys)?;
        if is_compressed(&name) {
            let unpacking = zstd::Decoder::new(decrypted);
            decrypted = Box::new(unpacking.map_err(|reason| Error::File { path: file.clone(), reason })?);
        }
        let unpacked = foreign::save_unpacked(&mut decrypted, &scratch, None, Checksum::Required);
        let unpacked = unpacked.map_err(|why| match why {
            foreign::Unfit::Disk(reason) => Error::from_failed_write(&scratch, reason),
            why => damaged_file_error(&file, format!("it {why}")),
        })?;
        let copy = scratch.join(snapshot_name::plain(&name));
        fs::rename(unpacked, &copy).map_err(|reason| Error::Directory { dir: scratch, reason })?;
        Ok(copy)
    })
    .await
}

fn decrypt(file: &Path, private_keys: &str) -> Result<Box<dyn Read>, Error> {
    let shown = file.display();
    let encrypted = BufReader::with_capacity(BUFFER, super::open_regular_file(file)?);
    let keys = recipient::identities(private_keys)
        .map_err(|why| Error::Key(format!("`{shown}` is encrypted, but {VARIABLE} {why}")))?;
    let keys = keys.iter().map(|key| key.as_ref() as &dyn Identity);
    match Decryptor::new_buffered(encrypted).and_then(|header| header.decrypt(keys)) {
        Ok(decrypted) => Ok(Box::new(decrypted)),
        Err(DecryptError::NoMatchingKeys) => {
            Err(Error::Key(format!("`{shown}` was not encrypted to any of the keys in {VARIABLE}")))
        }
        Err(_) => {
            Err(damaged_file_error(file, "it is damaged or truncated, and cannot be decrypted".to_owned()))
        }
    }
}

fn damaged_file_error(file: &Path, why: String) -> Error {
    Error::File { path: file.to_owned(), reason: io::Error::new(io::ErrorKind::InvalidData, why) }
}

/// Describes an encrypted snapshot without a private key. Returns `None` if the file is missing or too short, or if
/// neither its description nor a plain copy exists.
pub(crate) fn describe(file: &Path) -> Option<Described> {
    let size = fs::metadata(file).ok()?.len();
    let described = match scratch::copy_of(file) {
        Some(copy) => Described::from_file(&copy).ok()?,
        None => Described::from_json(&input::file(description_path(file), limit::PROOF).ok()?).ok()?,
    };
    (size > described.bytes || is_compressed(&file.to_string_lossy())).then_some(described)
}

fn description_path(file: &Path) -> PathBuf {
    metadata_name(&file.to_string_lossy(), DESCRIPTION).into()
}

#[expect(deprecated, reason = "`age-keygen` makes classic keys by default")]
#[cfg(test)]
mod tests {
    use crate::value::kubernetes_cluster::KubernetesCluster;
    use age::{secrecy::ExposeSecret as _, x25519};
    use tempfile::TempDir;

    use super::{
        super::{Place, is_there, sha256},
        *,
    };

    const COMPRESSED: &str = "tests/fixtures/snapshots/1.db.zst";

    /// A snapshot that an earlier process has left in `dir`.
    struct Left {
        dir: TempDir,
        file: PathBuf,
        sha256: String,
        key: x25519::Identity,
    }

    impl Left {
        /// Each test needs its own `revision`, because plain copies are found by name in the whole process.
        async fn new(revision: u8) -> Self {
            let [elsewhere, dir] = [(); 2].map(|()| tempfile::tempdir().unwrap());
            let plain = elsewhere.path().join(format!("shop_orders-9f1e-{revision}-20261220T030000Z.db"));
            fs::write(&plain, database()).unwrap();
            super::super::marks::record_kubernetes_cluster(&plain, &KubernetesCluster::new("uid", "prod"))
                .unwrap();
            let key = x25519::Identity::generate();
            let file = save(&plain, dir.path(), &[key.to_public().to_string()]).await.unwrap();
            Left { dir, file, sha256: sha256(&plain).unwrap(), key }
        }

        async fn open_with(&self, key: &x25519::Identity) -> Result<PathBuf, Error> {
            let scratch = scratch::directory_in(self.dir.path())?;
            open(&self.file, &scratch, key.to_string().expose_secret().to_owned()).await
        }
    }

    fn database() -> Vec<u8> {
        zstd::decode_all(File::open(COMPRESSED).unwrap()).unwrap()
    }

    #[tokio::test]
    async fn encrypted_snapshot_is_found_and_listed_without_a_key_and_opens_with_it() {
        let left = Left::new(1).await;
        assert!(fs::read(&left.file).unwrap().starts_with(b"age-encryption.org/v1"));
        assert!(is_there(&left.file, &left.sha256) && !is_there(&left.file, "5a"));
        let listing = directory::list(Place { dir: left.dir.path(), namespace: "shop", stack: "orders" });
        let listed = listing
            .unwrap()
            .snapshots
            .into_iter()
            .map(|snapshot| (snapshot.path, snapshot.kubernetes_cluster));
        assert_eq!(
            Vec::from_iter(listed),
            [(left.file.clone(), Some(KubernetesCluster::new("uid", "prod")))]
        );

        // The user has copied only the snapshot itself.
        fs::remove_file(description_path(&left.file)).unwrap();
        let copy = left.open_with(&left.key).await.unwrap();
        assert!(fs::read(copy).unwrap() == database() && is_there(&left.file, &left.sha256));
    }

    #[tokio::test]
    async fn missing_key_wrong_key_and_truncated_file_get_their_own_errors() {
        let left = Left::new(2).await;
        let missing = open(&left.file, left.dir.path(), String::new()).await.unwrap_err();
        assert!(missing.to_string().ends_with("is encrypted, but ESTACK_AGE_KEY is not set"), "{missing}");
        let wrong = left.open_with(&x25519::Identity::generate()).await.unwrap_err();
        assert!(wrong.to_string().contains("was not encrypted to any of the keys"), "{wrong}");

        File::options().write(true).open(&left.file).unwrap().set_len(5000).unwrap();
        assert!(left.open_with(&left.key).await.unwrap_err().is_damage());
        assert!(!is_there(&left.file, &left.sha256));
    }

    #[tokio::test]
    async fn compressed_snapshot_from_a_bucket_is_unpacked_too() {
        let mut left = Left::new(3).await;
        left.file.set_extension("zst.age");
        let public_keys = [left.key.to_public().to_string()];
        encrypt(Path::new(COMPRESSED), &File::create(&left.file).unwrap(), &public_keys).unwrap();
        assert!(fs::read(left.open_with(&left.key).await.unwrap()).unwrap() == database());
    }
}
