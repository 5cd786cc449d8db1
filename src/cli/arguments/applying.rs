//! Arguments of `apply`, `destroy`, `release` and `unlock`. `destroy` and `release` are converted to `Apply`, so
//! that they share its approval, locking, journal and signal handling.

use std::{
    ffi::OsString,
    path::{Path, PathBuf},
    time::Duration,
};

use clap::{
    Args,
    builder::{PathBufValueParser, TypedValueParser as _},
};

use super::{
    Depth, PullRequest,
    intents::{Allowed, Deletion, Intents},
};
use crate::{
    value::{object::Named, shell},
    world::observed::journal::Ending,
};

/// The arguments of `apply`, which may name one stack or several.
#[derive(Debug, Args)]
pub struct Applies {
    /// Stack files, saved plans, or folders of either
    ///
    /// Defaults to stack.toml or the folder stacks/, whichever exists.
    #[arg(value_name = "FILE")]
    pub files: Vec<PathBuf>,
    #[command(flatten)]
    pub depth: Depth,
    /// How many stacks to plan and apply in parallel in each context
    #[arg(long, env = "ESTACK_PARALLELISM", default_value_t = 4, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub parallelism: u16,
    /// How long a wave must stay healthy before the next one starts
    ///
    /// A wave consists of the stacks that have the same `stack.wave`. Lower waves are applied first.
    #[arg(long, default_value = "0s", value_name = "TIME", value_parser = parse_duration)]
    pub soak: Duration,
    /// Start later waves even if a stack has failed, is blocked or is unhealthy
    #[arg(long, conflicts_with = "soak")]
    pub keep_going: bool,
    /// Carry out only the plans that were approved on the pull request, without asking
    #[arg(long, conflicts_with_all = ["auto_approve", "expect"])]
    pub approved: bool,
    #[command(flatten)]
    pub how: RunFlags,
    /// Record the live state in this file afterwards; defaults to `state/NAME.json` if that exists
    ///
    /// When you apply several files or a folder, name a folder instead, such as state/. Each stack is recorded
    /// there as NAME.json.
    #[arg(long, value_name = "FILE", value_parser = PathBufValueParser::new().try_map(reject_stdout))]
    pub record: Option<PathBuf>,
    /// With --move-in: a shell command that permanently stops the source cluster
    ///
    /// The command must exit with 0 only after every source member has stopped.
    #[arg(long, value_name = "COMMAND")]
    pub stop_source: Option<String>,
    #[command(flatten)]
    pub intents: Intents,
    #[command(flatten)]
    pub place: PullRequest,
}

/// Rejects `--record -`, because the recording would be mixed up with the run's own output.
fn reject_stdout(path: PathBuf) -> Result<PathBuf, &'static str> {
    if path == Path::new("-") {
        return Err(
            "--record needs a file name; to print the live state, use `etcdctl-stack record --out -`",
        );
    }
    Ok(path)
}

impl Applies {
    /// Converts these arguments into those for applying a single file.
    pub fn into_single_apply(self, file: PathBuf) -> Apply {
        let Applies { how, record, stop_source, intents, .. } = self;
        Apply { file, how, record, stop_source, intents }
    }

    /// Returns the flags to pass on to the child process that applies each stack.
    pub fn child_process_flags(&self) -> Vec<OsString> {
        // Destructure without `..`, so that whoever adds a flag has to decide whether to pass it on.
        let Applies {
            how,
            intents,
            files: _,
            depth: _,
            parallelism: _,
            soak: _,
            keep_going: _,
            approved: _,
            record: _,
            stop_source: _,
            place: _,
        } = self;
        let RunFlags {
            step_timeout,
            lock_timeout,
            snapshot_dir,
            strict_snapshot,
            json,
            auto_approve: _,
            expect: _,
            require_expect: _,
            warned: _,
            child: _,
            shown: _,
            subject: _,
            reviewer: _,
        } = how;
        let Allowed { deletion: Deletion { allow_data_loss, allow_delete }, allow_downtime, allow_rollback } =
            &intents.allowed;
        let mut flags = vec![
            format!("--step-timeout={}ms", step_timeout.as_millis()),
            format!("--lock-timeout={}ms", lock_timeout.as_millis()),
        ];
        flags.extend(allow_data_loss.iter().map(|pvc| format!("--allow-data-loss={pvc}")));
        flags.extend(allow_delete.iter().map(|object| format!("--allow-delete={object}")));
        flags.extend(allow_downtime.then(|| "--allow-downtime".to_owned()));
        flags.extend(allow_rollback.then(|| "--allow-rollback".to_owned()));
        flags.extend(strict_snapshot.then(|| "--strict-snapshot".to_owned()));
        flags.extend(json.then(|| "--json".to_owned()));
        // `flags()` returns shell-quoted strings. Turn `--prefix 'a b'` into the single argument `--prefix=a b`.
        flags.extend(
            intents
                .flags()
                .iter()
                .map(|flag| shell::split(flag).expect("`quoted` closes its quotes").join("=")),
        );
        let dir = snapshot_dir.iter().flat_map(|dir| ["--snapshot-dir".into(), dir.into()]);
        flags.into_iter().map(OsString::from).chain(dir).collect()
    }
}

/// The arguments for applying, destroying or releasing a single stack.
#[derive(Debug)]
pub struct Apply {
    /// The stack file, or a saved plan.
    pub file: PathBuf,
    pub how: RunFlags,
    pub record: Option<PathBuf>,
    pub stop_source: Option<String>,
    pub intents: Intents,
}

/// How a plan is approved and carried out.
#[derive(Clone, Debug, Args)]
pub struct RunFlags {
    /// Do not ask for approval, even if the plan changes before the lock is taken
    #[arg(long)]
    pub auto_approve: bool,
    /// Apply only the plan with this digest, without asking; scripts must pass at least 32 digits
    #[arg(long, value_name = "DIGEST")]
    pub expect: Option<String>,
    /// The timeout for each wait within a step, such as 90s, 10m or 1h
    #[arg(long, env = "ESTACK_STEP_TIMEOUT", default_value = "10m", value_name = "TIME", value_parser = parse_nonzero_duration)]
    pub step_timeout: Duration,
    /// How long to wait if another run holds the lock
    #[arg(long, env = "ESTACK_LOCK_TIMEOUT", default_value = "0s", value_name = "TIME", value_parser = parse_duration)]
    pub lock_timeout: Duration,
    /// Where to save snapshots; defaults to ESTACK_SNAPSHOT_DIR, then to the bucket or ~/.local/state
    ///
    /// In CI or in a container, ~/.local/state does not last. A plan that deletes data or changes the etcd version is
    /// therefore blocked there, unless its snapshot goes to a bucket or to a folder that you name.
    #[arg(long, value_name = "DIR")]
    pub snapshot_dir: Option<PathBuf>,
    /// Stop if a snapshot cannot be uploaded to the bucket, instead of continuing with a local copy
    ///
    /// This does not hold back the recovery of a cluster that is down, unless the plan also deletes a PVC.
    #[arg(long)]
    pub strict_snapshot: bool,
    /// Print events to standard output as JSON, one per line
    #[arg(long)]
    pub json: bool,
    /// Refuse to run without --expect. The Helm chart passes this flag for `tool.require_expect`, so that an image
    /// that cannot record the requirement fails.
    #[arg(long, hide = true)]
    pub require_expect: bool,
    /// Skip the stack file's warnings and an unchanged plan, because the parent process has already printed them.
    #[arg(long, hide = true)]
    pub warned: bool,
    /// Run as a child of a multi-stack apply, which sends stop requests on standard input.
    #[arg(long, hide = true)]
    pub child: bool,
    /// The digest of the plan that the parent process showed. If the plan differs, it is printed again.
    #[arg(long, hide = true, value_name = "DIGEST")]
    pub shown: Option<String>,
    /// A hash of the stack and Kubernetes cluster that the parent process planned for. The run fails if they
    /// differ.
    #[arg(long, hide = true, value_name = "HASH")]
    pub subject: Option<String>,
    /// Who has approved the pull request, as the parent process has found.
    #[arg(long, hide = true, value_name = "NAME")]
    pub reviewer: Option<String>,
}

#[derive(Debug, Args)]
pub struct Destroy {
    /// The stack file
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    #[command(flatten)]
    pub how: RunFlags,
    /// Also delete these PVCs, Secrets or the namespace, which are kept otherwise
    ///
    /// Each one needs an allowance as well: --allow-data-loss for a PVC, --allow-delete for
    /// anything else, or the stack's name typed at a terminal.
    #[arg(long, value_name = "KIND/NAME,...", value_delimiter = ',')]
    pub delete: Vec<Named>,
    /// Do not save a snapshot before the members are deleted
    #[arg(long)]
    pub skip_snapshot: bool,
    /// Do not resume an unfinished run; drop its one-time operations
    #[arg(long)]
    pub abandon: bool,
    /// For `helm uninstall`: destroy the stack only if this Helm release created it and has been removed
    ///
    /// Needs --namespace. Deletes no PVCs. A stack without PVCs loses its data when it is destroyed, so it is
    /// left running unless you pass --allow-data-loss.
    #[arg(long, value_name = "RELEASE")]
    pub of_release: Option<String>,
    #[command(flatten)]
    pub allowed: Deletion,
}

#[derive(Debug, Args)]
pub struct Release {
    /// The stack file
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    #[command(flatten)]
    pub how: RunFlags,
    /// Release the stack as it is, even if an unfinished restore or move has left it unavailable
    #[arg(long)]
    pub abandon: bool,
}

impl From<Destroy> for Apply {
    fn from(typed: Destroy) -> Self {
        let Destroy { file, how, delete, skip_snapshot, abandon, allowed, of_release: _ } = typed;
        let allowed = Allowed { deletion: allowed, ..Allowed::default() };
        let end = Some(Ending::Destroy);
        let intents = Intents { end, delete, skip_snapshot, abandon, allowed, ..Intents::default() };
        Apply { file, how, record: None, stop_source: None, intents }
    }
}

impl From<Release> for Apply {
    fn from(Release { file, how, abandon }: Release) -> Self {
        let end = Some(Ending::Release);
        Apply {
            file,
            how,
            record: None,
            stop_source: None,
            intents: Intents { end, abandon, ..Intents::default() },
        }
    }
}

/// Parses a non-zero duration, such as `90s`, `10m` or `1h30m`.
pub(super) fn parse_nonzero_duration(text: &str) -> Result<Duration, String> {
    parse_duration(text).and_then(|time| {
        if time.is_zero() { Err(format!("`{text}` must be greater than zero")) } else { Ok(time) }
    })
}

/// Parses a duration that may be zero, such as `0s` or `10m`.
pub(super) fn parse_duration(text: &str) -> Result<Duration, String> {
    let parsed: Option<jiff::SignedDuration> = text.parse().ok();
    let time = parsed.and_then(|parsed| Duration::try_from(parsed).ok());
    time.ok_or_else(|| format!("`{text}` is not a time such as 90s, 10m or 1h"))
}

#[derive(Debug, Args)]
pub struct Unlock {
    /// The stack file
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Do not ask, and free the lock only if exactly this run holds it
    #[arg(long, value_name = "HOLDER")]
    pub force_unlock_of: Option<String>,
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use crate::cli::arguments::{Arguments, Command};

    #[test]
    fn child_process_flags_are_not_shell_quoted() {
        let typed = ["etcdctl-stack", "apply", "--restore", "my file.db", "--prefix", "it's"];
        let Command::Apply(arguments) = Arguments::parse_from(typed).command else { panic!("it is `apply`") };
        assert_eq!(arguments.child_process_flags()[2..], ["--restore=my file.db", "--prefix=it's"]);
    }
}
