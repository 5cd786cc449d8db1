//! The value of `--restore`.

use std::{fs, path};

use crate::{
    backup::snapshot,
    plan::Restore,
    stack::Cloud,
    value::{member::Contents, recipient::ENCRYPTED, shell::quoted},
};

/// The data that `--restore` names. A file is read and verified at once, so that nothing begins
/// with a damaged one.
pub fn restored(typed: &str) -> Result<Restore, String> {
    if typed == "previous" {
        return Ok(Restore::Previous);
    }
    if typed == "latest" || Cloud::of(typed).is_some() {
        // Not on this machine yet: it is fetched once the stack is known.
        return Ok(Restore::Snapshot {
            path: typed.to_owned(),
            sha256: String::new(),
            bytes: 0,
            contents: Contents::default(),
        });
    }
    if typed.ends_with(ENCRYPTED) {
        let (file, plain) = (quoted(typed), quoted(typed.trim_end_matches(ENCRYPTED)));
        return Err(format!("a file has to be decrypted first: `age -d -i KEY_FILE -o {plain} {file}`"));
    }
    let path = path::absolute(typed).map_err(|error| error.to_string())?;
    let sha256 = snapshot::sha256(&path).map_err(|error| error.to_string())?;
    let bytes = fs::metadata(&path).map_err(|error| error.to_string())?.len();
    Ok(Restore::Snapshot {
        path: path.display().to_string(),
        sha256,
        bytes,
        contents: snapshot::contents(&path),
    })
}
