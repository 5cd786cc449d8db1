//! Arguments of `status`, `usage`, `history`, `check` and `schema`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};

use super::{Against, Depth, intents::prefix};
use crate::value::key::Key;

#[derive(Debug, Args)]
pub struct Status {
    /// Stack files, or folders of stack files; defaults to stack.toml or stacks/
    #[arg(value_name = "FILE")]
    pub files: Vec<PathBuf>,
    #[command(flatten)]
    pub depth: Depth,
    /// Show every stack in the Kubernetes cluster; needs no stack files
    #[arg(long, short = 'A', conflicts_with_all = ["files", "recursive", "watch", "against"])]
    pub all_namespaces: bool,
    /// Exit with 2 if a cluster is not healthy, or if something needs attention
    #[arg(long)]
    pub detailed_exitcode: bool,
    #[command(flatten)]
    pub against: Against,
    /// The output format
    ///
    /// Standard output contains only the status. HTML output is a single self-contained page.
    #[arg(long, value_enum, default_value_t = StatusFormat::Text, value_name = "FORMAT", conflicts_with = "json")]
    format: StatusFormat,
    /// The same as --format json
    ///
    /// Prints an object if you name a single file. For a folder or several files, prints an
    /// array with one object per file, even if there is only one.
    #[arg(long)]
    json: bool,
    /// Refresh every two seconds until interrupted
    #[arg(long, short, conflicts_with = "against")]
    pub watch: bool,
}

impl Status {
    /// The requested format.
    pub fn format(&self) -> StatusFormat {
        if self.json { StatusFormat::Json } else { self.format }
    }
}

/// How a status is printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum StatusFormat {
    /// Human-readable text.
    Text,
    /// Machine-readable JSON.
    Json,
    /// Only supported for plans. It is parsed so that `status` can reject it with a specific message.
    #[value(hide = true)]
    Markdown,
    /// A page for a browser.
    Html,
    /// Prometheus metrics, in the format that the guard serves.
    Prometheus,
}

#[derive(Debug, Args)]
pub struct Usage {
    /// The stack file
    #[arg(default_value = super::DEFAULT_STACK_FILE, value_name = "FILE")]
    pub file: PathBuf,
    /// Only keys with this prefix, grouped by the next level; write \xNN for any byte, and \\ for a backslash
    #[arg(long, value_name = "PREFIX", allow_hyphen_values = true, value_parser = prefix)]
    pub prefix: Option<Key>,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct History {
    /// The stack file
    #[arg(default_value = super::DEFAULT_STACK_FILE, value_name = "FILE")]
    pub file: PathBuf,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
    /// Print the stack file of the last run instead
    #[arg(long, conflicts_with = "json")]
    pub print_file: bool,
}

#[derive(Debug, Args)]
pub struct Check {
    /// Stack files, or folders of stack files
    ///
    /// Defaults to stack.toml or the folder stacks/, whichever exists.
    #[arg(value_name = "FILE")]
    pub files: Vec<PathBuf>,
    #[command(flatten)]
    pub depth: Depth,
    /// Also list the production settings that each file lacks, and exit with 2 if there are any
    #[arg(long)]
    pub production: bool,
    /// Print the findings as JSON
    #[arg(long)]
    pub json: bool,
    /// Print each file merged with its shared files, and where each key is set
    ///
    /// Secret values are hidden. Findings go to standard error.
    #[arg(long, conflicts_with = "json")]
    pub print: bool,
}

#[derive(Debug, Args)]
pub struct Schema {
    /// The document to describe
    #[arg(long, value_enum, default_value_t = Document::Stack, value_name = "DOCUMENT")]
    pub of: Document,
}

/// A document that has a JSON Schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Document {
    /// A stack file.
    Stack,
    /// What `plan --json` prints.
    Plan,
    /// Each line that `apply --json` prints.
    Events,
}
