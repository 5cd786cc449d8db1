//! Enforces `tool.require_expect`: stops an apply Job of the Helm chart that has no digest.

use crate::{
    cli::{arguments::Apply, exit::Exit, terminal::output::Output},
    engine::stack_file::StackFile,
    stack::helm::{IN_JOBS, Release},
    value::{
        command::Command,
        message::{Message, message},
    },
    world::observed::Journal,
};

pub const MISSING: &str =
    "this stack requires a reviewed plan (`tool.require_expect`), but `tool.expect` is empty";

/// Returns the help for [`MISSING`].
pub fn help() -> Message {
    message!(
        "nothing was changed. Pipe the output of `helm template` into {plan}, and upgrade with the same \
         values and the flag that it prints",
        plan = Command::fixed("etcdctl-stack plan -"),
    )
}

/// Fails if the run needs a digest and has none.
pub fn require(
    loaded: &StackFile,
    arguments: &Apply,
    journal: Option<&Journal>,
    output: &Output,
) -> Result<(), Exit> {
    if is_missing(loaded, arguments, journal) {
        output.error(MISSING, Some(help()));
        return Err(Exit::Blocked);
    }
    Ok(())
}

/// Returns true if the run has no digest, although its own Helm revision or the journal requires one.
pub fn is_missing(loaded: &StackFile, arguments: &Apply, journal: Option<&Journal>) -> bool {
    let is_apply_job = loaded.file == IN_JOBS && Release::of(&loaded.text).is_some();
    let is_recorded = journal.is_some_and(|journal| journal.expect_required_since.is_some());
    let is_required = arguments.how.require_expect || (is_apply_job && is_recorded);
    is_required && arguments.how.expect.is_none()
}

#[cfg(test)]
mod tests {
    use clap::Parser;
    use jiff::Timestamp;

    use super::*;
    use crate::cli::arguments::{Arguments, Command};

    fn is_refused(file: &str, flag: &str, journal: Option<&Journal>) -> bool {
        let text = "# Applied by the Helm release shop.\n[stack]\nname = 'orders'\nnamespace = 'shop'\n";
        let Command::Apply(arguments) = Arguments::parse_from(["etcdctl-stack", "apply", flag]).command
        else {
            panic!("it is `apply`")
        };
        is_missing(&StackFile::of(file, text).unwrap(), &arguments.into_single_apply(file.into()), journal)
    }

    #[test]
    fn recorded_requirement_stops_only_apply_jobs_without_a_digest() {
        let required = Journal { expect_required_since: Some(Timestamp::UNIX_EPOCH), ..Journal::default() };
        assert!(is_refused(IN_JOBS, "--auto-approve", Some(&required)));
        assert!(!is_refused(IN_JOBS, &format!("--expect={}", "a".repeat(64)), Some(&required)));
        assert!(!is_refused("shop/orders", "--auto-approve", Some(&required)));
        assert!(!is_refused(IN_JOBS, "--auto-approve", Some(&Journal::default())));
    }

    #[test]
    fn first_install_with_the_requirement_needs_a_digest() {
        assert!(is_refused(IN_JOBS, "--require-expect", None));
    }
}
