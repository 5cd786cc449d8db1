//! Arguments of the commands that make or show a plan.

use std::path::PathBuf;

use clap::{
    Args, ValueEnum,
    builder::{PathBufValueParser, TypedValueParser},
};

use super::{Against, Depth, End, Intents, intents::operations};

#[derive(Debug, Args)]
pub struct Plan {
    /// Stack files, or folders of stack files
    ///
    /// Defaults to stack.toml or the folder stacks/, whichever exists. With `-`, reads the output of `helm
    /// template` from standard input and plans the stack in it.
    #[arg(value_name = "FILE")]
    pub files: Vec<PathBuf>,
    #[command(flatten)]
    pub depth: Depth,
    /// Plan only the stacks that differ from the merge base with this Git commit or branch
    ///
    /// A stack differs if its own file has changed, or if an edit to a shared file changes its values. Git
    /// cannot detect drift, expiring certificates or a failed apply, so use this on pull requests, and plan
    /// everything after the merge.
    #[arg(long, value_name = "REF", conflicts_with = "drift")]
    pub changed_since: Option<String>,
    /// Exit with 2 if there are changes or an unfinished apply
    #[arg(long)]
    pub detailed_exitcode: bool,
    #[command(flatten)]
    pub against: Against,
    /// Show what others changed since the last apply, and who changed it; exit with 2 if anything changed
    ///
    /// Compares the cluster with the stack file that was applied last, ignoring later edits of
    /// the file. Finds changed fields, missing objects, members that were added or removed
    /// by hand, and changed or added etcd users and roles. Also exits with 2 if `apply` would
    /// renew a certificate.
    #[arg(
        long,
        alias = "refresh-only",
        conflicts_with_all = ["against", "detailed_exitcode", "destroy", "release", "delete"],
        conflicts_with_all = operations(),
        conflicts_with_all = ["skip_snapshot", "skip_hash_check", "stop_first", "abandon", "verify", "keys"],
        conflicts_with_all = ["allow_data_loss", "allow_delete", "allow_downtime", "allow_rollback"]
    )]
    pub drift: bool,
    /// Plan stack files that nobody has reviewed yet, such as those of a pull request
    ///
    /// Contacts no bucket, because a stack file could name a server that collects this machine's cloud
    /// credentials. Also starts no pod, and does not search this machine for snapshots. The plan can still be
    /// approved, and `apply` checks the backups before it changes anything.
    #[arg(long, conflicts_with = "drift")]
    pub untrusted: bool,
    /// Save the plan for `apply`, `show` and `comment`
    ///
    /// For several stack files or a folder, name a folder: the plan for orders.toml is saved there as
    /// orders.json, and the plan for eu/orders.toml as eu/orders.json. A saved plan holds the text of the stack
    /// file and the requested one-time operations, but no secrets. It can be applied once, and only if the plan
    /// has not changed.
    #[arg(long, short, value_name = "FILE", conflicts_with = "drift", value_parser = PathBufValueParser::new().try_map(reject_format_name))]
    pub out: Option<PathBuf>,
    #[command(flatten)]
    pub printed: Printed,
    /// How many stacks to plan in parallel in each context
    #[arg(long, env = "ESTACK_PARALLELISM", default_value_t = 10, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub parallelism: u16,
    #[command(flatten)]
    pub end: End,
    #[command(flatten)]
    pub intents: Intents,
}

/// Rejects a format name as the value of `--out`. A kubectl user who types `-o json` does not want a file named `json`.
fn reject_format_name(path: PathBuf) -> Result<PathBuf, String> {
    match path.to_str().filter(|typed| ["json", "yaml", "markdown", "html", "text", "wide"].contains(typed)) {
        None => Ok(path),
        Some(format) => {
            let how = match format {
                "markdown" | "html" => format!("--format {format}"),
                _ => "--json".to_owned(),
            };
            let file = format!("--out ./{format}");
            Err(format!("--out takes a file name: use {how} to print the plan, or {file} to save it"))
        }
    }
}

/// How a plan is printed.
#[derive(Clone, Copy, Debug, Args)]
pub struct Printed {
    /// The output format
    ///
    /// Standard output contains only the plan. Markdown is meant for job summaries and comments: details are
    /// collapsed, and it never exceeds 1 MB. HTML output is a single self-contained page.
    #[arg(long, value_enum, default_value_t = Format::Text, value_name = "FORMAT", conflicts_with = "json")]
    pub format: Format,
    /// The same as --format json
    ///
    /// Prints an object if you name a single file. For a folder or several files, prints an
    /// array with one object per file, even if there is only one.
    #[arg(long)]
    pub json: bool,
}

impl Printed {
    /// The requested format.
    pub fn format(self) -> Format {
        if self.json { Format::Json } else { self.format }
    }
}

/// How a plan is printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// Human-readable text.
    Text,
    /// Machine-readable JSON.
    Json,
    /// For a comment or a job summary.
    Markdown,
    /// A page for a browser.
    Html,
}

#[derive(Debug, Args)]
pub struct Show {
    /// The saved plan
    #[arg(value_name = "PLAN")]
    pub plan: PathBuf,
    #[command(flatten)]
    pub printed: Printed,
}
