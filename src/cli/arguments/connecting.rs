//! Arguments of `connect`.

use std::path::PathBuf;

use clap::{Args, Parser};

use super::Global;

#[derive(Debug, Args)]
pub struct Connect {
    /// The stack file
    #[arg(default_value = super::DEFAULT_STACK_FILE, value_name = "FILE")]
    pub file: PathBuf,
    /// Connect as this user from [[tls.users]]; defaults to the admin certificate
    #[arg(long, value_name = "NAME")]
    pub user: Option<String>,
    /// Connect to this member only, such as `orders-0`
    ///
    /// Use this for `etcdctl snapshot save`, which accepts only one endpoint and works without a quorum.
    #[arg(long, value_name = "NAME")]
    pub member: Option<String>,
    /// The command and its arguments, after --
    #[arg(last = true, required = true, value_name = "CMD")]
    pub command: Vec<std::ffi::OsString>,
}

/// Internal arguments with which `connect` runs this binary again. This is not a hidden subcommand, because
/// shell completion would offer it.
#[derive(Debug, Parser)]
pub struct Attached {
    #[command(flatten)]
    pub global: Global,
    /// Send SIGHUP to the command when this parent process exits
    #[arg(long, value_name = "PID")]
    pub to: u32,
    /// The command and its arguments, after --
    #[arg(last = true, required = true, value_name = "CMD")]
    pub command: Vec<std::ffi::OsString>,
}
