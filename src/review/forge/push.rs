//! Finds the pull request that changed a file, among all the pull requests in one push. GitHub's merge queue can merge
//! several pull requests in one push, which starts a single CI run for the last commit.
//! <https://docs.github.com/en/webhooks/webhook-events-and-payloads#push>

use std::path::Path;

use serde_json::Value;

use super::{Error, GitHub};

/// A push to a branch. The pull requests behind its commits are looked up lazily, newest first.
#[derive(Debug)]
pub struct Push {
    branch: String,
    /// The commits that have not been looked up yet, oldest first.
    commits: Vec<String>,
    /// The number and changed files of each pull request found so far, newest first.
    merged: Vec<(u64, Vec<String>)>,
}

impl Push {
    /// Parses a GitHub Actions event. Returns `None` unless the event pushes several commits and `last` is the newest.
    pub fn of(event: &Value, last: &str) -> Option<Self> {
        let branch = event["ref"].as_str()?.strip_prefix("refs/heads/")?.to_owned();
        let ids = event["commits"].as_array()?.iter().filter_map(|commit| commit["id"].as_str());
        let commits: Vec<String> = ids.map(str::to_owned).collect();
        (commits.len() > 1 && event["after"] == last).then_some(Push { branch, commits, merged: Vec::new() })
    }

    /// Returns the number of the newest pull request in the push that changed any of `files`.
    pub async fn changed(&mut self, forge: &GitHub, files: &[String]) -> Result<Option<u64>, Error> {
        // Match by suffix, because the CI job may run in a subdirectory of the repository.
        let is_wanted =
            |path: &String| files.iter().any(|file| Path::new(path).ends_with(file.trim_start_matches("./")));
        loop {
            if let Some((number, _)) = self.merged.iter().find(|(_, files)| files.iter().any(is_wanted)) {
                return Ok(Some(*number));
            }
            let Some(commit) = self.commits.pop() else { return Ok(None) };
            if let Some(number) = forge.find_merged_pull_request(&commit, Some(&self.branch)).await? {
                self.merged.push((number, forge.fetch_changed_files(number).await?));
            }
        }
    }
}
