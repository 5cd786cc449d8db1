//! Compares text with a committed file, or rewrites that file if `UPDATE` is set. Each suite that has such
//! files includes this module with `#[path]`.

use std::{env, fs, path::Path};

use similar::{Algorithm, DiffTag, capture_diff_slices, group_diff_ops};

/// The number of unchanged lines that are shown around a difference.
const CONTEXT: usize = 2;

/// Whether this run rewrites the expected files.
pub fn is_updating() -> bool {
    env::var_os("UPDATE").is_some()
}

/// Fails unless the file contains exactly `actual`. A relative path starts at the root of the repository.
#[track_caller]
pub fn compare(path: impl AsRef<Path>, actual: &str) {
    let name = path.as_ref().display();
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(&path);
    if is_updating() {
        fs::create_dir_all(file.parent().expect("a directory")).expect("a writable directory");
        fs::write(&file, actual).expect("a writable file");
    }
    match fs::read_to_string(&file) {
        Ok(expected) => assert!(
            expected == actual,
            "{name} differs (- expected, + actual). To accept this, run the test with UPDATE=1.\n{}",
            difference(&expected, actual)
        ),
        Err(error) => panic!("{name}: {error}. To create the file, run the test with UPDATE=1."),
    }
}

/// Returns the lines that differ, in the style of a unified diff.
fn difference(expected: &str, actual: &str) -> String {
    let old: Vec<&str> = expected.split('\n').collect();
    let new: Vec<&str> = actual.split('\n').collect();
    let mut text = String::new();
    for group in group_diff_ops(capture_diff_slices(Algorithm::Myers, &old, &new), CONTEXT) {
        text += &format!("@@ line {}\n", group[0].old_range().start + 1);
        for operation in group {
            let (tag, old_range, new_range) = operation.as_tag_tuple();
            if tag == DiffTag::Equal {
                text.extend(old[old_range].iter().map(|line| format!("  {line}\n")));
            } else {
                text.extend(old[old_range].iter().map(|line| format!("- {line}\n")));
                text.extend(new[new_range].iter().map(|line| format!("+ {line}\n")));
            }
        }
    }
    text
}
