//! Which pull request of a push changed a file. GitHub's merge queue merges several with one push,
//! which starts a single run, for the last commit.
//! <https://docs.github.com/en/webhooks/webhook-events-and-payloads#push>

use std::path::Path;

use serde_json::Value;

use super::{Error, GitHub};

/// A push to a branch. Its commits are looked up only as far as needed, the newest first.
#[derive(Debug)]
pub struct Push {
    branch: String,
    /// Those that have not been looked up, the oldest first.
    commits: Vec<String>,
    /// The requests found so far with their files, the newest first.
    merged: Vec<(u64, Vec<String>)>,
}

impl Push {
    /// Reads the event of a job; `None` unless it is a push of several commits that ends with this one.
    pub fn of(event: &Value, last: &str) -> Option<Self> {
        let branch = event["ref"].as_str()?.strip_prefix("refs/heads/")?.to_owned();
        let ids = event["commits"].as_array()?.iter().filter_map(|commit| commit["id"].as_str());
        let commits: Vec<String> = ids.map(str::to_owned).collect();
        (commits.len() > 1 && event["after"] == last).then_some(Push { branch, commits, merged: Vec::new() })
    }

    /// The last request that changed one of these files, if any did.
    ///
    /// # Errors
    ///
    /// When the requests cannot be read.
    pub async fn changed(&mut self, forge: &GitHub, files: &[String]) -> Result<Option<u64>, Error> {
        // A job may run in a folder of the repository.
        let is_it =
            |path: &String| files.iter().any(|file| Path::new(path).ends_with(file.trim_start_matches("./")));
        loop {
            if let Some((number, _)) = self.merged.iter().find(|(_, files)| files.iter().any(is_it)) {
                return Ok(Some(*number));
            }
            let Some(commit) = self.commits.pop() else { return Ok(None) };
            if let Some(number) = forge.merged(&commit, Some(&self.branch)).await? {
                self.merged.push((number, forge.files(number).await?));
            }
        }
    }
}
