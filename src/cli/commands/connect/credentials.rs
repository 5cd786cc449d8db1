//! Provides TLS credentials to the user's command as temporary files.
//!
//! On Linux these are anonymous in-memory files that belong to this process, so they disappear even if it is
//! killed. The command and its children can read them any number of times.
//!
//! On other systems the files are in a private directory. A killed process leaves its directory behind, so
//! each `connect` removes the directories that are no longer in use.

use std::{
    ffi::OsString,
    fs::{self, File},
    io::{self, Write as _},
    os::unix::fs::{OpenOptionsExt, PermissionsExt},
    path::{Path, PathBuf},
};

use tempfile::TempDir;

use crate::{cli::process, value::certificate::Credentials};

const DIRECTORY_PREFIX: &str = "etcdctl-stack-";
const NAMES: [&str; 3] = [KEY_FILE, "client.crt", "ca.crt"];
const KEY_FILE: &str = "client.key";

/// Credential files, which are removed when this value is dropped.
pub struct Files {
    /// The paths of the files, in the order of [`NAMES`].
    paths: [PathBuf; 3],
    _open: Vec<File>,
    dir: Option<TempDir>,
}

impl Files {
    /// Creates private files for the key, the certificate and the CA.
    pub fn new(credentials: &Credentials) -> io::Result<Self> {
        remove_abandoned_directories(&std::env::temp_dir());
        Files::in_memory(credentials).map_or_else(|| Files::in_dir(credentials), Ok)
    }

    /// Creates the files in memory. Returns `None` if in-memory files are unavailable.
    fn in_memory(credentials: &Credentials) -> Option<Self> {
        let open: Vec<_> =
            file_contents(credentials).into_iter().map(process::file_in_memory).collect::<Option<_>>()?;
        let (open, paths): (Vec<File>, Vec<PathBuf>) = open.into_iter().unzip();
        Some(Files { paths: paths.try_into().ok()?, _open: open, dir: None })
    }

    /// Writes the files to a private directory. Each file is locked before it is written, so a non-empty key
    /// file without a lock must have been abandoned.
    fn in_dir(credentials: &Credentials) -> io::Result<Self> {
        let private = fs::Permissions::from_mode(0o700);
        let dir = tempfile::Builder::new().prefix(DIRECTORY_PREFIX).permissions(private).tempdir()?;
        let mut open = Vec::new();
        for (name, text) in NAMES.into_iter().zip(file_contents(credentials)) {
            let mut options = fs::OpenOptions::new();
            let mut file = options.write(true).create_new(true).mode(0o600).open(dir.path().join(name))?;
            file.lock()?;
            file.write_all(text.as_bytes())?;
            open.push(file);
        }
        Ok(Files { paths: NAMES.map(|name| dir.path().join(name)), _open: open, dir: Some(dir) })
    }

    /// Returns the variables that point etcdctl to the files.
    ///
    /// Only add variables that etcdctl knows. It warns about unknown `ETCDCTL_*` variables and prints their
    /// values.
    pub fn environment(&self) -> Vec<(&'static str, OsString)> {
        let [key, certificate, ca] = self.paths.clone().map(OsString::from);
        vec![("ETCDCTL_CACERT", ca), ("ETCDCTL_CERT", certificate), ("ETCDCTL_KEY", key)]
    }

    /// Removes the files and reports any error. Dropping `Files` also removes them, but ignores errors.
    pub fn close(self) -> io::Result<()> {
        let Some(dir) = self.dir else { return Ok(()) };
        let path = dir.path().to_owned();
        dir.close().map_err(|error| io::Error::new(error.kind(), format!("{}: {error}", path.display())))
    }
}

/// Returns the file contents in the order of [`NAMES`].
fn file_contents(credentials: &Credentials) -> [&str; 3] {
    let Credentials { ca_pem, certificate_pem, key_pem, next: _ } = credentials;
    [key_pem, certificate_pem, ca_pem]
}

/// Removes the directories left by killed `connect` processes. Ignores errors, since the next `connect`
/// retries.
fn remove_abandoned_directories(dir: &Path) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let is_ours = entry.file_name().as_encoded_bytes().starts_with(DIRECTORY_PREFIX.as_bytes());
        let is_dir = entry.file_type().is_ok_and(|kind| kind.is_dir());
        if is_ours && is_dir && is_abandoned(&entry.path()) {
            for name in NAMES {
                drop(fs::remove_file(entry.path().join(name)));
            }
            drop(fs::remove_dir(entry.path()));
        }
    }
}

fn is_abandoned(dir: &Path) -> bool {
    let key = File::open(dir.join(KEY_FILE));
    key.is_ok_and(|key| key.metadata().is_ok_and(|metadata| metadata.len() > 0) && key.try_lock().is_ok())
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::MetadataExt as _;

    use super::*;

    fn credentials() -> Credentials {
        Credentials {
            ca_pem: "ca".into(),
            certificate_pem: "certificate".into(),
            key_pem: "key".into(),
            next: None,
        }
    }

    fn read(files: &Files) -> Vec<(&'static str, String)> {
        files
            .environment()
            .into_iter()
            .map(|(name, file)| (name, fs::read_to_string(file).unwrap()))
            .collect()
    }

    fn expected_contents() -> Vec<(&'static str, String)> {
        [("ETCDCTL_CACERT", "ca"), ("ETCDCTL_CERT", "certificate"), ("ETCDCTL_KEY", "key")]
            .map(|(name, text)| (name, text.to_owned()))
            .to_vec()
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn files_in_memory_can_be_read_more_than_once_and_by_grandchildren() {
        let files = Files::in_memory(&credentials()).unwrap();
        assert_eq!([read(&files), read(&files)], [expected_contents(), expected_contents()]);
        let script = "sh -c 'cat \"$1\" \"$1\"' - \"$0\"";
        let mut shell = std::process::Command::new("sh");
        let output = shell.args(["-c", script]).arg(&files.paths[0]).output().unwrap();
        assert_eq!(String::from_utf8_lossy(&output.stdout), "keykey");
        // Compare inodes, because another thread may reuse the closed file descriptor.
        let path = files.paths[0].clone();
        let file = || fs::metadata(&path).ok().map(|metadata| (metadata.dev(), metadata.ino()));
        let open = file();
        files.close().unwrap();
        assert_ne!(file(), open);
    }

    #[test]
    fn credentials_directory_is_private_and_is_deleted_on_close() {
        let files = Files::in_dir(&credentials()).unwrap();
        let path = files.dir.as_ref().unwrap().path().to_owned();
        let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
        assert_eq!((mode(&path), files.paths.each_ref().map(|file| mode(file))), (0o700, [0o600; 3]));
        assert_eq!(read(&files), expected_contents());
        files.close().unwrap();
        assert!(!path.exists());
    }

    #[test]
    fn cleanup_removes_only_credentials_directories_left_by_killed_processes() {
        let parent = tempfile::tempdir().unwrap();
        let dir = |name: &str, key: &str| {
            let path = parent.path().join(name);
            fs::create_dir(&path).unwrap();
            fs::write(path.join(KEY_FILE), key).unwrap();
            path
        };
        let killed = dir("etcdctl-stack-a", "key");
        let in_use = dir("etcdctl-stack-b", "key");
        let lock = File::open(in_use.join(KEY_FILE)).unwrap();
        lock.lock().unwrap();
        let just_made = dir("etcdctl-stack-c", "");
        let unrelated = dir("etcd", "key");
        remove_abandoned_directories(parent.path());
        let left = [killed, in_use, just_made, unrelated].map(|path| path.exists());
        assert_eq!(left, [false, true, true, true]);
    }
}
