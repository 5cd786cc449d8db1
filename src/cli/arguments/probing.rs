//! Arguments of `probe`.

use std::path::PathBuf;

use clap::Args;

#[derive(Debug, Args)]
pub struct Probe {
    /// The stack file
    #[arg(default_value = super::DEFAULT_STACK_FILE, value_name = "FILE")]
    pub file: PathBuf,
    /// Test an application's connection instead, from a short-lived pod in this namespace
    ///
    /// The pod mounts the application's Secret, reads one key through the Service and from each member, and is
    /// then deleted. The output shows the first stage that fails: name, connection, TLS, quorum, login or
    /// member.
    #[arg(long, value_name = "NAMESPACE")]
    pub from: Option<String>,
    /// With --from: which user from [[tls.users]] to connect as, if the namespace has several
    #[arg(long, value_name = "NAME", requires = "from")]
    pub user: Option<String>,
    /// With --from: give the pod this label, for NetworkPolicies that select by it; can be repeated
    #[arg(long, value_name = "NAME=VALUE", requires = "from", value_parser = parse_label)]
    pub label: Vec<(String, String)>,
}

fn parse_label(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or("a label is written as NAME=VALUE, such as app=shop")?;
    Ok((name.to_owned(), value.to_owned()))
}
