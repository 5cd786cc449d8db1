//! The values of `--restore` and `--prefix`.

use std::{
    fs,
    path::{self, Path},
};

use crate::{
    backup::snapshot,
    plan::Restore,
    stack::Cloud,
    value::{key::Key, point::Point, recipient::ENCRYPTED, shell::quoted},
};

/// What `--restore` takes for the newest proven snapshot.
pub const LATEST: &str = "latest";

/// Splits `SNAPSHOT@POINT`, where the snapshot may be left out. A file with that whole name wins.
pub fn with_point(typed: &str) -> Result<(&str, Option<Point>), String> {
    let Some((name, point)) = typed.rsplit_once('@').filter(|_| !Path::new(typed).exists()) else {
        return Ok((typed, None));
    };
    match point.parse() {
        Ok(point) => Ok((name, Some(point))),
        // A folder of a file that is missing.
        Err(_) if point.contains('/') => Ok((typed, None)),
        Err(why) => Err(why),
    }
}

/// The value of `--prefix`. An unset variable of a script must not mean all keys.
pub fn prefix(typed: &str) -> Result<Key, String> {
    if typed.is_empty() {
        Err("it is empty; for all keys, leave out --prefix".to_owned())
    } else {
        typed.parse()
    }
}

/// The data that `--restore` names. A file is read and verified at once, so that nothing begins
/// with a damaged one.
pub fn restored(typed: &str) -> Result<Restore, String> {
    if typed == "previous" {
        return Ok(Restore::Previous);
    }
    if with_point(typed)?.1.is_some() || typed == LATEST || Cloud::of(typed).is_some() {
        // Not on this machine yet: it is fetched once the stack is known.
        return Ok(Restore::unread(typed.to_owned()));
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
