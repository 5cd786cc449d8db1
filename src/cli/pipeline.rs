//! Asks the CI system which job this is, and who has approved it.

use crate::{value::url::without_logins, world::observed::audit::Pipeline};

/// The variables with a job's address in GitLab, Buildkite, CircleCI and Jenkins.
const JOB_VARIABLES: [&str; 4] = ["CI_JOB_URL", "BUILDKITE_BUILD_URL", "CIRCLE_BUILD_URL", "BUILD_URL"];

/// Returns what the environment says. `reviewer` has approved the pull request, if the run comes from one.
pub fn from_environment(reviewer: Option<String>) -> Pipeline {
    read(reviewer, super::non_empty_env)
}

fn read(reviewer: Option<String>, variable: impl Fn(&str) -> Option<String>) -> Pipeline {
    let on_github = || {
        let server = variable("GITHUB_SERVER_URL")?;
        Some(format!(
            "{server}/{}/actions/runs/{}",
            variable("GITHUB_REPOSITORY")?,
            variable("GITHUB_RUN_ID")?
        ))
    };
    // In a manual job, GitLab names whoever has started the job instead of the pipeline.
    let on_gitlab = || variable("CI_JOB_MANUAL").and(variable("GITLAB_USER_LOGIN"));
    Pipeline {
        approver: reviewer.or_else(on_gitlab).or_else(|| variable("BUILDKITE_UNBLOCKER")),
        job: on_github()
            .or_else(|| JOB_VARIABLES.into_iter().find_map(&variable))
            .map(|job| without_logins(&job)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with(variables: &[(&str, &str)]) -> (Option<String>, Option<String>) {
        let variable = |name: &str| Some(variables.iter().find(|pair| pair.0 == name)?.1.to_owned());
        let Pipeline { approver, job } = read(None, variable);
        (approver, job)
    }

    #[test]
    fn gitlab_user_is_the_approver_only_of_a_manual_job() {
        let user = ("GITLAB_USER_LOGIN", "ann");
        assert_eq!(with(&[user, ("CI_JOB_URL", "https://a/7")]), (None, Some("https://a/7".to_owned())));
        assert_eq!(with(&[user, ("CI_JOB_MANUAL", "true")]), (Some("ann".to_owned()), None));
    }

    #[test]
    fn address_of_a_github_job_is_built_from_three_variables() {
        let variables =
            [("GITHUB_SERVER_URL", "https://a"), ("GITHUB_REPOSITORY", "b/c"), ("GITHUB_RUN_ID", "7")];
        assert_eq!(with(&variables).1.as_deref(), Some("https://a/b/c/actions/runs/7"));
    }
}
