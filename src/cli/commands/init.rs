//! The `init` command, which creates a stack file from a template, from a running etcd cluster, or from a
//! Helm chart's values.

mod chart_values;

use std::{fs, io::Write, path::Path};

use crate::{
    cli::{
        arguments::{Global, Init},
        exit::Exit,
        terminal::output::Output,
    },
    engine::observe,
    stack::{self, CHARTS, Finding, parse_and_check},
    value::object::{Kind, ObjectKey},
};

/// The running cluster to describe, if one is named. With a chart, `--from` is a file.
pub fn running_cluster(arguments: &Init, output: &Output) -> Result<Option<ObjectKey>, Exit> {
    let Init { name, namespace, from, chart, .. } = arguments;
    let add_chart = || {
        let charts = CHARTS.map(|chart| chart.name).join(", ");
        format!("for the values of a Helm chart, add --chart with one of: {charts}")
    };
    let refuse = |what: &str, help: &str| Err(output.error(what, Some(help)));
    match (from.as_slice(), chart) {
        ([], None) | ([_, ..], Some(_)) => Ok(None),
        ([], Some(_)) => refuse("--chart needs the values of the chart", "add `--from values.yaml`"),
        ([_, _, ..], None) => refuse("--from can only be repeated for files with values", &add_chart()),
        ([from], None) => {
            match chart_values::refuse_other_files(from, output).map(|()| parse_stateful_set(from))? {
                Some(key) if name.is_none() && namespace.is_none() => Ok(Some(key)),
                Some(_) => refuse(
                    "a running cluster keeps its name and its namespace",
                    "remove --name and --namespace",
                ),
                None => refuse(&format!("`{from}` is not the NAMESPACE/NAME of a StatefulSet"), &add_chart()),
            }
        }
    }
}

/// Creates a stack file; never overwrites an existing one.
pub fn init(arguments: &Init, output: &Output) -> Result<Exit, Exit> {
    if let Some(chart) = &arguments.chart {
        return chart_values::init(arguments, chart, output);
    }
    let text = render_template(arguments).map_err(|reason| {
        let help = "choose other names with --name and --namespace";
        output.error(&format!("cannot create a stack file: {reason}"), Some(help))
    })?;
    let next = if arguments.production { "check FILE --production" } else { "plan FILE" };
    write(&arguments.file, &text, next, output)
}

/// The same for a cluster that another tool runs.
pub async fn adopt_cluster(
    arguments: &Init,
    from: &ObjectKey,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let cluster = global.cluster().await.map_err(|error| output.cluster_error(&error))?;
    let reader = cluster.reader();
    let found = reader.their_cluster(from).await.map_err(|error| output.cluster_error(&error))?;
    let Some(found) = found else {
        return Err(output.error(
            &format!("`{from}` does not exist"),
            Some("name the StatefulSet of the cluster: `kubectl get statefulsets -A` lists all of them"),
        ));
    };
    let text = observe::stack_file_of(&reader, found)
        .await
        .map_err(|reason| output.error(&format!("`{from}` cannot be adopted: {reason}"), None))?;
    if let Some(plan) = observe::refused_adoption(&reader, &text, crate::cli::connection::machine_time).await
    {
        let reasons = crate::output::render::blocked(&plan, output.progress);
        output.say(&format!("The cluster cannot be adopted as it is:\n\n{reasons}"));
    }
    write(&arguments.file, &text, &format!("plan FILE --adopt {}/{}", from.kind, from.name), output)
}

fn write(path: &Path, text: &str, next: &str, output: &Output) -> Result<Exit, Exit> {
    if is_stdout(path) {
        return Ok(output.answer(text));
    }
    let file = path.display();
    fs::File::create_new(path).and_then(|mut new| new.write_all(text.as_bytes())).map_err(|error| {
        if error.kind() == std::io::ErrorKind::AlreadyExists {
            let help = "choose another file name; the existing file was left alone";
            return output.error(&format!("`{file}` already exists"), Some(help));
        }
        output.error(&format!("cannot write `{file}`: {error}"), None)
    })?;
    let next = next.replace("FILE", &crate::value::shell::quoted(&file.to_string()));
    let is_partial = text.contains("\n# Not carried over:\n");
    let end = if is_partial { ", including what could not be carried over" } else { "" };
    Ok(output.answer(&format!("Created `{file}`. Review it{end}, then run: etcdctl-stack {next}\n")))
}

fn is_stdout(path: &Path) -> bool {
    path == Path::new("-")
}

/// What is wrong with the names. A default namespace is derived from the name, so
/// it is only wrong if the name is. The data folder is named after the namespace.
fn describe_invalid_names(findings: &[Finding], name: &str, namespace_given: bool) -> String {
    let meant = |finding: &&Finding| {
        finding.key != "cluster.data_folder" && (namespace_given || finding.key != "stack.namespace")
    };
    let one = |finding: &Finding| match finding.key.as_str() {
        "stack.name" => format!("{name:?} is not a valid stack name: {}", finding.label),
        _ => format!("{finding}: {}", finding.label),
    };
    let about_names: Vec<String> = findings.iter().filter(meant).map(one).collect();
    about_names.join("; ")
}

/// A stack file with the requested names, or what is wrong with them.
fn render_template(arguments: &Init) -> Result<String, String> {
    let Init { file, name, namespace, production, from: _, chart: _, values_path: _, values_of: _ } =
        arguments;
    let name = name.clone().unwrap_or_else(|| default_name(file));
    let mut text = if *production { stack::production::starter(&name) } else { stack::starter(&name) };
    if let Some(namespace) = namespace {
        text = text.replace(&format!("\"etcd-{name}\""), &format!("{namespace:?}"));
    }
    match parse_and_check("the new file", &text) {
        Ok(_) => Ok(text),
        Err(findings) => Err(describe_invalid_names(&findings.all, &name, namespace.is_some())),
    }
}

/// The name of a stack whose file has this name.
fn default_name(file: &Path) -> String {
    match file.file_stem() {
        Some(stem) if !is_stdout(file) => stem.to_string_lossy().into_owned(),
        _ => "orders".to_owned(),
    }
}

/// The StatefulSet that `NAMESPACE/NAME` names. The path of a file may look like that, too.
fn parse_stateful_set(typed: &str) -> Option<ObjectKey> {
    let is_file = [".yaml", ".yml"].iter().any(|ending| typed.ends_with(ending));
    match typed.split('/').collect::<Vec<_>>().as_slice() {
        [namespace, name] if !namespace.is_empty() && !name.is_empty() && !is_file => {
            Some(ObjectKey::new(Kind::StatefulSet, namespace, name))
        }
        _ => None,
    }
}
