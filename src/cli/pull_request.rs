//! Identifies the pull request and its forge (GitHub or GitLab), from flags and the CI job's environment.
//!
//! <https://docs.github.com/en/actions/reference/workflows-and-actions/variables>
//! <https://docs.gitlab.com/ci/variables/predefined_variables/>

use std::io::ErrorKind;

use serde_json::Value;

use super::{
    arguments::{On, PullRequest as Arguments},
    connection::machine_time,
    exit::Exit,
    non_empty_env,
    terminal::output::Output,
};
use crate::{
    clients::input,
    review::forge::{Error, Forge, GitHub, GitLab, Push, RetryBudget, Token},
    value::{
        limit,
        message::{Message, message},
        url::without_login,
    },
};

mod write;

pub use write::{Wanted, comment_limit, write_comments};

/// The details of a CI job and its pull request.
#[derive(Debug)]
pub struct CiJob {
    /// Whether the pull request is on GitHub or GitLab.
    pub on: On,
    /// The GitHub repository or GitLab project.
    repository: String,
    /// The pull request's number, if known.
    pub number: Option<u64>,
    /// The pull request's head commit, if known.
    pub head: Option<String>,
    /// The base commit that the pull request will be merged into.
    pub base: Option<String>,
    /// The commit that the job runs on, which may be a merge commit.
    pub commit: Option<String>,
    /// The URL of the CI run's web page.
    pub run_url: Option<String>,
    /// The run's attempt number, starting at 1.
    pub attempt: u32,
    /// Whether the token is expected to be read-only, as on pull requests from forks or Dependabot.
    pub is_read_only: bool,
    token: Option<Token>,
    /// The push that started the job, if it may have merged several pull requests.
    push: Option<Push>,
    /// Caches which pull request was merged as `commit`. `Some(None)` means that the lookup found no unique match.
    merged: Option<Option<u64>>,
}

type Environment<'a> = &'a dyn Fn(&str) -> Option<String>;

impl CiJob {
    /// Reads the job's details from the flags and the environment. Prints an error if a required detail is missing.
    pub fn find(arguments: &Arguments, output: &Output) -> Result<Self, Exit> {
        let event = match non_empty_env("GITHUB_EVENT_PATH").map(|path| input::text(path, limit::CI_EVENT)) {
            Some(Err(error)) if error.kind() == ErrorKind::FileTooLarge => {
                let what = format!("cannot read the file in GITHUB_EVENT_PATH: {error}");
                return Err(output.error(what, None));
            }
            // Ignore an unreadable event file, because flags can supply the same details.
            read => read.and_then(Result::ok),
        };
        let event = event.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or(Value::Null);
        CiJob::from_environment(arguments, &non_empty_env, &event)
            .map_err(|(what, help)| output.error(what, Some(help.into())))
    }

    /// Implements `find`, with the environment and the GitHub event passed in so that tests can set them.
    fn from_environment(
        arguments: &Arguments,
        env: Environment<'_>,
        event: &Value,
    ) -> Result<Self, (String, String)> {
        let on = arguments.on.map_or_else(|| detect_forge(env), Ok)?;
        let mut job = match on {
            On::Github => read_github_job(env, event),
            On::Gitlab => read_gitlab_job(env),
        }?;
        if let Some(repository) = &arguments.repository {
            job.repository.clone_from(repository);
        }
        job.number = arguments.number.or(job.number);
        validate_repository(on, &job.repository)?;
        Ok(job)
    }

    /// Returns true if the environment has an API token for the forge.
    pub fn has_token(&self) -> bool {
        self.token.is_some()
    }

    /// Prints an error about the missing API token, and returns the exit code.
    pub fn report_missing_token(&self, output: &Output) -> Exit {
        let (name, help) = match self.on {
            On::Github => ("GITHUB_TOKEN", "in a workflow, set `env: { GITHUB_TOKEN: ${{ github.token }} }`"),
            On::Gitlab => (
                "GITLAB_TOKEN",
                "use a project access token with the scope `api`; CI_JOB_TOKEN cannot write comments",
            ),
        };
        output.error(format!("{name} is not set"), Some(help.into()))
    }

    /// Creates the forge client. If the pull request's number is not known yet, `resolve` sets it later.
    pub fn connect(&self, arguments: &Arguments) -> Result<Forge, Error> {
        let retry_budget = RetryBudget::new(arguments.patience, || machine_time().as_second());
        let token = self.token.as_ref();
        let number = self.number.unwrap_or_default();
        let at = (self.repository.as_str(), number);
        Ok(match self.on {
            On::Github => {
                let (api, graphql) = github_api_urls();
                Forge::GitHub(GitHub::new((&api, &graphql), at, token, retry_budget)?)
            }
            On::Gitlab => {
                let api =
                    non_empty_env("CI_API_V4_URL").unwrap_or_else(|| "https://gitlab.com/api/v4".to_owned());
                Forge::GitLab(GitLab::new(&api, at, token, retry_budget)?)
            }
        })
    }

    /// Finds the pull request's number, and points `forge` at that pull request.
    ///
    /// A number from `--number` or the CI job takes precedence. Next comes the last pull request in the job's push
    /// that changed one of `files`, and finally the pull request that was merged as the job's commit.
    pub async fn resolve(
        &mut self,
        forge: &mut Forge,
        files: &[String],
        output: &Output,
    ) -> Result<u64, Exit> {
        let failed = |error| report_forge_error(&error, output);
        let unknown = |why: &str| {
            let what = format!("cannot tell which pull request this is{why}");
            output.error(what, Some(message!("pass its number with --number")))
        };
        let known = match (self.number, &mut self.push, &*forge) {
            (None, Some(push), Forge::GitHub(forge)) if !files.is_empty() => {
                push.changed(forge, files).await.map_err(failed)?
            }
            (number, ..) => number,
        };
        let number = match (known, &self.commit) {
            (Some(number), _) => number,
            (None, Some(commit)) => {
                if self.merged.is_none() {
                    self.merged = Some(forge.merged(commit).await.map_err(failed)?);
                }
                let none =
                    || unknown(&format!(": commit {commit} does not match exactly one merged pull request"));
                self.merged.flatten().ok_or_else(none)?
            }
            (None, None) => return Err(unknown("")),
        };
        forge.at(number);
        Ok(number)
    }
}

/// Prints a GitHub or GitLab error, and returns the exit code.
pub fn report_forge_error(error: &Error, output: &Output) -> Exit {
    output.error(error.to_string(), error.help().map(Message::from))
}

/// Detects the forge from the environment variables that each CI system sets.
fn detect_forge(env: Environment<'_>) -> Result<On, (String, String)> {
    let set = |name: &str| env(name).is_some();
    let unsupported_ci_variables =
        ["BITBUCKET_BUILD_NUMBER", "BITBUCKET_COMMIT", "TF_BUILD", "SYSTEM_PULLREQUEST_PULLREQUESTID"];
    if set("GITHUB_ACTIONS") {
        Ok(On::Github)
    } else if set("GITLAB_CI") {
        Ok(On::Gitlab)
    } else if unsupported_ci_variables.into_iter().any(set) {
        let what = "comments only work on GitHub and GitLab".to_owned();
        Err((what, "run `plan --format markdown` and post its output".to_owned()))
    } else {
        let what = "cannot tell whether the pull request is on GitHub or GitLab".to_owned();
        Err((what, "pass --on github or --on gitlab".to_owned()))
    }
}

fn read_github_job(env: Environment<'_>, event: &Value) -> Result<CiJob, (String, String)> {
    let pull = &event["pull_request"];
    let text = |value: &Value| value.as_str().map(str::to_owned);
    let on_comment = || event["issue"]["pull_request"].is_object().then(|| event["issue"]["number"].as_u64());
    let server = env("GITHUB_SERVER_URL").as_deref().map(without_login);
    let id = env("GITHUB_RUN_ID");
    let repository = env("GITHUB_REPOSITORY").unwrap_or_default();
    let is_fork = pull.is_object() && pull["head"]["repo"]["id"] != pull["base"]["repo"]["id"];
    Ok(CiJob {
        on: On::Github,
        number: pull["number"].as_u64().or_else(|| on_comment().flatten()),
        head: text(&pull["head"]["sha"]),
        base: text(&pull["base"]["sha"]),
        commit: env("GITHUB_SHA"),
        run_url: server.zip(id).map(|(server, id)| format!("{server}/{repository}/actions/runs/{id}")),
        attempt: env("GITHUB_RUN_ATTEMPT").and_then(|text| text.parse().ok()).unwrap_or(1),
        is_read_only: is_fork || env("GITHUB_ACTOR").is_some_and(|actor| actor == "dependabot[bot]"),
        token: parse_token(env("GITHUB_TOKEN").or_else(|| env("GH_TOKEN")))?,
        push: env("GITHUB_SHA").and_then(|commit| Push::of(event, &commit)),
        merged: None,
        repository,
    })
}

fn read_gitlab_job(env: Environment<'_>) -> Result<CiJob, (String, String)> {
    let source = env("CI_MERGE_REQUEST_SOURCE_PROJECT_ID");
    let target = env("CI_MERGE_REQUEST_PROJECT_ID");
    Ok(CiJob {
        on: On::Gitlab,
        is_read_only: source.is_some() && source != target,
        repository: target.or_else(|| env("CI_PROJECT_ID")).unwrap_or_default(),
        number: env("CI_MERGE_REQUEST_IID").and_then(|text| text.parse().ok()),
        // `CI_MERGE_REQUEST_SOURCE_BRANCH_SHA` is only set in merged results pipelines, where CI_COMMIT_SHA is the
        // merge commit.
        head: env("CI_MERGE_REQUEST_SOURCE_BRANCH_SHA").or_else(|| env("CI_COMMIT_SHA")),
        base: env("CI_MERGE_REQUEST_TARGET_BRANCH_SHA").or_else(|| env("CI_MERGE_REQUEST_DIFF_BASE_SHA")),
        commit: env("CI_COMMIT_SHA"),
        run_url: env("CI_JOB_URL").as_deref().map(without_login),
        attempt: 1,
        token: parse_token(env("GITLAB_TOKEN"))?,
        push: None,
        merged: None,
    })
}

fn parse_token(text: Option<String>) -> Result<Option<Token>, (String, String)> {
    let help = || "set it again without a line break".to_owned();
    text.map(|text| Token::new(&text)).transpose().map_err(|reason| (reason, help()))
}

/// Validates the repository name. A GitHub name is inserted into API URLs, so it must not allow path traversal.
fn validate_repository(on: On, repository: &str) -> Result<(), (String, String)> {
    let is_name = |name: &str| {
        let plain = |c: char| c.is_ascii_alphanumeric() || "-._".contains(c);
        !name.is_empty() && name != "." && name != ".." && name.chars().all(plain)
    };
    let is_pair = repository.split_once('/').is_some_and(|(owner, name)| is_name(owner) && is_name(name));
    match on {
        _ if repository.is_empty() => {
            Err(("cannot tell which repository this is".to_owned(), "pass --repository".to_owned()))
        }
        On::Github if !is_pair => {
            let what = format!("`{repository}` is not a GitHub repository");
            Err((what, "write it as OWNER/NAME".to_owned()))
        }
        _ => Ok(()),
    }
}

/// GitHub's REST and GraphQL endpoints. GitHub Enterprise Server has them at
/// `/api/v3` and `/api/graphql`.
fn github_api_urls() -> (String, String) {
    let api = non_empty_env("GITHUB_API_URL").unwrap_or_else(|| "https://api.github.com".to_owned());
    let default_graphql_url = || match api.strip_suffix("/api/v3") {
        Some(server) => format!("{server}/api/graphql"),
        None => format!("{api}/graphql"),
    };
    let graphql = non_empty_env("GITHUB_GRAPHQL_URL").unwrap_or_else(default_graphql_url);
    (api, graphql)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use serde_json::json;

    use super::*;

    fn find(set: &[(&str, &str)], event: &Value) -> Result<CiJob, (String, String)> {
        let no_flags = Arguments { on: None, repository: None, number: None, patience: Duration::ZERO };
        let env = |name: &str| set.iter().find(|pair| pair.0 == name).map(|pair| pair.1.to_owned());
        CiJob::from_environment(&no_flags, &env, event)
    }

    #[test]
    fn github_head_commit_comes_from_the_event_instead_of_github_sha() {
        let event = json!({ "pull_request": {
            "number": 7,
            "head": { "sha": "41d9", "repo": { "id": 1 } },
            "base": { "sha": "9be2", "repo": { "id": 1 } },
        } });
        let set = [("GITHUB_ACTIONS", "true"), ("GITHUB_REPOSITORY", "acme/etcd"), ("GITHUB_SHA", "merge")];
        let job = find(&set, &event).unwrap();
        assert_eq!((job.number, job.head.as_deref(), job.is_read_only), (Some(7), Some("41d9"), false));
        let mut fork = event;
        fork["pull_request"]["head"]["repo"]["id"] = json!(2);
        assert!(find(&set, &fork).unwrap().is_read_only);
    }

    #[test]
    fn a_merge_request_from_a_fork_belongs_to_the_target_project() {
        let set = [
            ("GITLAB_CI", "true"),
            ("CI_PROJECT_ID", "20"),
            ("CI_MERGE_REQUEST_SOURCE_PROJECT_ID", "20"),
            ("CI_MERGE_REQUEST_PROJECT_ID", "10"),
            ("CI_MERGE_REQUEST_IID", "3"),
            ("CI_COMMIT_SHA", "41d9"),
        ];
        let job = find(&set, &Value::Null).unwrap();
        assert_eq!((job.repository.as_str(), job.number, job.is_read_only), ("10", Some(3), true));
        assert_eq!(job.head.as_deref(), Some("41d9"));
    }

    #[test]
    fn incomplete_ci_environment_fails_with_a_hint() {
        let reason = |set: &[(&str, &str)]| find(set, &Value::Null).unwrap_err().1;
        assert!(reason(&[("BITBUCKET_COMMIT", "1")]).contains("--format markdown"));
        assert!(reason(&[("TF_BUILD", "True")]).contains("--format markdown"));
        assert!(reason(&[]).contains("--on"));
        assert!(reason(&[("GITHUB_ACTIONS", "true")]).contains("--repository"));
        let odd = [("GITHUB_ACTIONS", "true"), ("GITHUB_REPOSITORY", "acme/../../user")];
        assert!(reason(&odd).contains("OWNER/NAME"));
    }
}
