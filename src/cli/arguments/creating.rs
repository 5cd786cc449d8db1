//! Arguments of `init`.

use std::path::PathBuf;

use clap::{Args, builder::PossibleValuesParser};

use crate::stack::CHARTS;

#[derive(Debug, Args)]
pub struct Init {
    /// The file to create; `-` prints to standard output
    #[arg(default_value = super::DEFAULT_STACK_FILE, value_name = "FILE")]
    pub file: PathBuf,
    /// The stack's name; defaults to the file's name
    #[arg(long, value_name = "NAME")]
    pub name: Option<String>,
    /// The namespace; defaults to etcd-NAME
    #[arg(long, short, value_name = "NAMESPACE")]
    pub namespace: Option<String>,
    /// Write a file with a pinned version, backups, alerts, a guard and a network policy
    #[arg(long, conflicts_with_all = ["from", "chart"])]
    pub production: bool,
    /// The StatefulSet of a running cluster to adopt, as NAMESPACE/NAME; or, with --chart, a values file
    ///
    /// With --chart, `-` reads standard input. The file may also contain the values of a parent chart, a Flux
    /// HelmRelease, an Argo CD Application or a k3s HelmChart. Repeat --from to merge several values files:
    /// later files override earlier ones, as with `helm -f`.
    #[arg(long, value_name = "SOURCE")]
    pub from: Vec<String>,
    /// The Helm chart that the values in --from were written for
    #[arg(long, value_name = "CHART", value_parser = PossibleValuesParser::new(CHARTS.map(|chart| chart.name)))]
    pub chart: Option<String>,
    /// The path of the etcd section in the values, such as `milvus.etcd`; `.` is the top level
    ///
    /// By default, the section is detected. A section that you select is read even if the values disable etcd.
    #[arg(long, value_name = "PATH", requires = "chart")]
    pub values_path: Option<String>,
    /// Which HelmRelease, Application or HelmChart to read, if several have values for etcd
    #[arg(long, value_name = "NAME", requires = "chart")]
    pub values_of: Option<String>,
}
