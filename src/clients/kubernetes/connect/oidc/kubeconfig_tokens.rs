//! Saves a user's OIDC tokens in the kubeconfig by text replacement, which preserves comments and layout.

use std::{
    fs::{self, File, Metadata, TryLockError},
    io::{self, ErrorKind, Write as _},
    os::unix::fs::{MetadataExt as _, fchown},
    path::PathBuf,
    time::Duration,
};

use serde_json::Value;

use super::{ID_TOKEN, REFRESH_TOKEN, Settings, setting};
use crate::{clients::input, value::limit};

/// The JSON pointer to the OIDC settings within a `users` entry.
const SETTINGS_POINTER: &str = "/user/auth-provider/config";

/// How long we wait for kubectl to release its lock.
const KUBECTL_LOCK_TIMEOUT: Duration = Duration::from_secs(2);

/// The kubeconfig file that defines a user, locked so that no other run refreshes a token in it.
pub struct LockedKubeconfig {
    path: PathBuf,
    /// The lock file that kubectl creates while editing. kubectl derives its path without resolving symlinks.
    kubectl_lock: PathBuf,
    user: String,
    /// We lock the directory, because saving replaces the file.
    _lock: Option<File>,
}

impl LockedKubeconfig {
    /// Finds the first file with OIDC settings for `user`, and waits for its lock.
    pub async fn lock(files: &[PathBuf], user: &str) -> Option<Self> {
        let candidate = |path: &PathBuf| {
            let kubectl_lock = path.with_added_extension("lock");
            Some(LockedKubeconfig {
                path: fs::canonicalize(path).ok()?,
                kubectl_lock,
                user: user.into(),
                _lock: None,
            })
        };
        let kubeconfig =
            files.iter().filter_map(candidate).find(|kubeconfig| kubeconfig.settings().is_some())?;
        let directory = File::open(kubeconfig.path.parent()?).ok();
        // If the file system does not support locks, continue without one.
        while let Some(Err(TryLockError::WouldBlock)) = directory.as_ref().map(File::try_lock) {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        Some(LockedKubeconfig { _lock: directory, ..kubeconfig })
    }

    /// Reads the user's current settings from the file.
    pub fn settings(&self) -> Option<Settings> {
        let kubeconfig = parse_yaml(&self.read_text()?)?;
        let user = kubeconfig["users"].as_array()?.iter().find(|entry| entry["name"] == *self.user)?;
        serde_json::from_value(user.pointer(SETTINGS_POINTER)?.clone()).ok()
    }

    /// Replaces the tokens and reads the settings back. Returns `None` if the file cannot be written.
    pub async fn replace_tokens(&self, old: &Settings, new: &Settings) -> Option<Settings> {
        let is_locked = self.acquire_kubectl_lock().await;
        let written = self.write_tokens(old, new);
        if is_locked {
            drop(fs::remove_file(&self.kubectl_lock));
        }
        written.and_then(|()| self.settings())
    }

    /// Tries to create kubectl's lock file, and returns whether it succeeded. The wait is limited, because a stale
    /// lock must not stop us from saving the token.
    async fn acquire_kubectl_lock(&self) -> bool {
        let began = tokio::time::Instant::now();
        loop {
            match File::create_new(&self.kubectl_lock) {
                Err(error)
                    if error.kind() == ErrorKind::AlreadyExists && began.elapsed() < KUBECTL_LOCK_TIMEOUT =>
                {
                    tokio::time::sleep(Duration::from_millis(50)).await;
                }
                created => return created.is_ok(),
            }
        }
    }

    fn write_tokens(&self, old: &Settings, new: &Settings) -> Option<()> {
        let mut text = self.read_text()?;
        for key in [REFRESH_TOKEN, ID_TOKEN] {
            let tokens = setting(old, key).zip(setting(new, key));
            text = tokens.and_then(|(old, new)| replace_token(&text, key, old, new)).unwrap_or(text);
        }
        let before = fs::metadata(&self.path).ok().filter(|file| !file.permissions().readonly())?;
        // Prefer a rename, so that readers never see a partial file. A rename fails if the file is a mount point.
        // It is also wrong if the file has other hard links, because they would keep the spent token.
        let is_renamed = before.nlink() == 1 && self.write_atomically(&text, &before).is_ok();
        (is_renamed || self.write_in_place(&text).is_ok()).then_some(())
    }

    fn write_atomically(&self, text: &str, before: &Metadata) -> io::Result<()> {
        let mut file = tempfile::NamedTempFile::new_in(self.path.parent().ok_or(ErrorKind::NotFound)?)?;
        file.write_all(text.as_bytes())?;
        // Under sudo, the file would otherwise belong to root.
        drop(fchown(file.as_file(), Some(before.uid()), Some(before.gid())));
        file.as_file().set_permissions(before.permissions())?;
        file.as_file().sync_all()?;
        Ok(file.persist(&self.path).map(drop)?)
    }

    /// Overwrites the file and truncates it afterwards, so that it is never empty.
    fn write_in_place(&self, text: &str) -> io::Result<()> {
        let mut file = File::options().write(true).open(&self.path)?;
        file.write_all(text.as_bytes())?;
        file.set_len(text.len() as u64)?;
        file.sync_all()
    }

    fn read_text(&self) -> Option<String> {
        input::peek(&self.path, limit::KUBECONFIG)
    }
}

fn parse_yaml(text: &str) -> Option<Value> {
    serde_saphyr::from_str(text).ok()
}

/// Replaces the old token in every user that has it. Returns `None` if that would change anything else in the file,
/// as it might for a placeholder token like `x`.
fn replace_token(text: &str, key: &str, old: &str, new: &str) -> Option<String> {
    let mut expected = parse_yaml(text)?;
    let users = expected.get_mut("users")?.as_array_mut()?.iter_mut();
    let tokens = users.filter_map(|user| user.pointer_mut(SETTINGS_POINTER)?.get_mut(key));
    tokens.filter(|token| *token == old).for_each(|token| *token = new.into());
    Some(text.replace(old, new)).filter(|text| parse_yaml(text) == Some(expected))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replacing_an_oidc_token_changes_nothing_else_in_the_kubeconfig() {
        let text = |token: &str| {
            format!(
                "users: # mine\n- name: me\n  user: {{ auth-provider: {{ config: {{ id-token: {token} }} }} }}"
            )
        };
        assert_eq!(replace_token(&text("a.b.c"), ID_TOKEN, "a.b.c", "d.e.f"), Some(text("d.e.f")));
        assert_eq!(replace_token(&text("me"), ID_TOKEN, "me", "d.e.f"), None);
        assert_eq!(replace_token(&text("a.b.c"), ID_TOKEN, "a.b.c", "d, more: e"), None);
    }
}
