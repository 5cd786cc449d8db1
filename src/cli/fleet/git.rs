//! Runs `git` to read files as they were in a commit: the current branch's merge base, or `HEAD`.

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
    ffi::OsStr,
    fs, io,
    os::unix::ffi::OsStrExt as _,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use super::Refusal;
use crate::{
    clients::input,
    engine::stack_file::{StackFile, parent_directory, shared::normalized},
    stack::{Shared, Unusable, parse_extended},
    value::limit,
    world::observed::audit::Commit,
};

/// The merge base of `HEAD` and another commit. All paths are absolute.
pub struct Base {
    root: PathBuf,
    commit: String,
    text_cache: RefCell<BTreeMap<PathBuf, Option<String>>>,
}

impl Base {
    /// Finds the merge base of `HEAD` and `other`, in the repository that contains `dir`.
    pub fn find(dir: &Path, other: &str) -> Result<Self, Refusal> {
        let refusal =
            |help| move |why: String| Refusal { what: format!("cannot compare with `{other}`: {why}"), help };
        let no_repository = refusal("--changed-since needs `git`, and stack files in a Git repository");
        let root = git_output_line(dir, &["rev-parse", "--show-toplevel"]).map_err(no_repository)?;
        let root = fs::canonicalize(root).map_err(|error| no_repository(error.to_string()))?;
        if git_output_line(&root, &["rev-parse", "--is-shallow-repository"]).map_err(no_repository)? == "true"
        {
            let help = "run `git fetch --unshallow`; in CI, set `fetch-depth: 0` or `GIT_DEPTH: 0`";
            return Err(refusal(help)("this is a shallow clone".to_owned()));
        }
        let commit = git_output_line(
            &root,
            &["rev-parse", "--verify", "--quiet", "--end-of-options", &format!("{other}^{{commit}}")],
        )
        .map_err(|_| "there is no such commit or branch".to_owned())
        .map_err(refusal(
            "fetch the commit or branch first. For a remote branch, include the remote's \
                          name, as in `origin/main`",
        ))?;
        let commit = git_output_line(&root, &["merge-base", &commit, "HEAD"])
            .map_err(|_| "it has no history in common with HEAD".to_owned())
            .map_err(refusal("specify the base branch that your changes will be merged into"))?;
        Ok(Base { root, commit, text_cache: RefCell::default() })
    }

    /// Lists the tracked files that were changed or deleted between the merge base and the working tree.
    pub fn changed_files(&self) -> Result<BTreeSet<PathBuf>, Refusal> {
        self.list_paths(&["diff", "--name-only", "--no-renames", "-z", &self.commit, "--"].map(OsStr::new))
    }

    /// Lists the merge base's files at or under the given paths.
    pub fn files(&self, within: &[PathBuf]) -> Result<BTreeSet<PathBuf>, Refusal> {
        let options = ["ls-tree", "-r", "--name-only", "-z", &self.commit, "--"].map(OsStr::new);
        self.list_paths(
            &options.into_iter().chain(within.iter().map(|path| path.as_os_str())).collect::<Vec<_>>(),
        )
    }

    /// Returns a file's text in the merge base, or `None` if it did not exist or cannot be read.
    pub fn read_file(&self, file: &Path) -> Option<String> {
        let read = || {
            let name = format!("{}:{}", self.commit, file.strip_prefix(&self.root).ok()?.to_str()?);
            input::decode(&run_git(&self.root, &["cat-file", "blob", &name]).ok()?).ok()
        };
        self.text_cache.borrow_mut().entry(file.to_owned()).or_insert_with(read).clone()
    }

    fn list_paths(&self, arguments: &[&OsStr]) -> Result<BTreeSet<PathBuf>, Refusal> {
        let help = "all stack files must be in one Git repository";
        let names = run_git(&self.root, arguments).map_err(|what| Refusal { what, help })?;
        let names = names.split(|byte| *byte == 0).filter(|name| !name.is_empty());
        Ok(names.map(|name| self.root.join(OsStr::from_bytes(name))).collect())
    }
}

/// Returns the commit that is checked out where the stack file is. Returns `None` if that commit does not have the
/// file, or if `git` is missing or fails.
///
/// The commit is compared with the text that is applied, and not with the working tree, because a saved plan has its
/// own copy of the file.
pub fn commit_of(loaded: &StackFile) -> Option<Commit> {
    let path = fs::canonicalize(&loaded.file).ok()?;
    let dir = path.parent()?;
    dir.ancestors().find(|above| above.join(".git").exists())?;
    let id = git_output_line(dir, &["rev-parse", "--verify", "--quiet", "HEAD"]).ok()?;
    let read = |path: &str| {
        input::decode(&run_git(dir, &["cat-file", "blob", &format!("{id}:./{path}")]).ok()?).ok()
    };
    let read_shared = |path: &str| {
        let name = normalized(&parent_directory(Path::new(&loaded.file)).join(path)).display().to_string();
        let text = read(path).ok_or_else(|| Unusable::new("it is not committed", "commit the file"))?;
        Ok(Shared { name, text })
    };
    let committed = parse_extended(&loaded.file, &read(path.file_name()?.to_str()?)?, read_shared);
    // Compare lines, because Git may convert line endings on checkout.
    let is_committed = committed.is_ok_and(|committed| committed.text.lines().eq(loaded.text.lines()));
    Some(Commit { id, has_uncommitted_changes: !is_committed })
}

fn git_output_line(dir: &Path, arguments: &[&str]) -> Result<String, String> {
    run_git(dir, arguments).map(|line| String::from_utf8_lossy(&line).trim_end_matches('\n').to_owned())
}

/// Runs `git` and returns its standard output. On failure, the error quotes the first line of standard error.
fn run_git(dir: &Path, arguments: &[impl AsRef<OsStr>]) -> Result<Vec<u8>, String> {
    let cannot_run = |error: io::Error| format!("cannot run `git`: {error}");
    // Send standard error to a file. A pipe could fill up and block Git while we read standard output.
    let errors = tempfile::NamedTempFile::new().map_err(cannot_run)?;
    let mut command = Command::new("git");
    command.arg("--literal-pathspecs").args(arguments).current_dir(dir);
    let mut child = command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(errors.reopen().map_err(cannot_run)?)
        .spawn()
        .map_err(cannot_run)?;
    let bytes = child.stdout.take().map_or(Ok(Vec::new()), |from| input::all(from, limit::GIT_OUTPUT));
    let status = child.wait().map_err(cannot_run)?;
    let bytes = bytes.map_err(cannot_run)?;
    if status.success() {
        return Ok(bytes);
    }
    let error_text = input::text(errors.path(), limit::GIT_OUTPUT).map_err(cannot_run)?;
    Err(format!("git says: {}", error_text.lines().next().unwrap_or("nothing")))
}

#[cfg(test)]
mod tests {
    use super::*;

    const STACK: &str = "extends = ['../_shared.toml']\n[stack]\nname = 'a'\nnamespace = 'b'\n";

    #[test]
    fn commit_is_found_only_for_a_tracked_file_and_says_whether_the_applied_text_differs() {
        let repository = tempfile::tempdir().unwrap();
        let git = |arguments: &[&str]| git_output_line(repository.path(), arguments).unwrap();
        let file = repository.path().join("stacks/a.toml");
        let share = |members: u8| {
            fs::write(repository.path().join("_shared.toml"), format!("[cluster]\nmembers = {members}\n"))
                .unwrap()
        };
        let commit = || {
            let author =
                ["-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "commit.gpgsign=false"];
            git(&[&author[..], &["commit", "--no-verify", "--allow-empty", "-m", "a"]].concat());
        };
        let load = || StackFile::try_load(&file).unwrap();
        git(&["init"]);
        fs::create_dir(file.parent().unwrap()).unwrap();
        fs::write(&file, STACK).unwrap();
        share(3);
        assert_eq!(commit_of(&load()), None);
        commit();
        assert_eq!(commit_of(&load()), None);

        git(&["add", "."]);
        commit();
        let head = |has_uncommitted_changes| {
            Some(Commit { id: git(&["rev-parse", "HEAD"]), has_uncommitted_changes })
        };
        assert_eq!(commit_of(&load()), head(false));

        share(5);
        let in_saved_plan = load();
        assert_eq!(commit_of(&in_saved_plan), head(true));
        share(3);
        assert_eq!(commit_of(&in_saved_plan), head(true));
    }
}
