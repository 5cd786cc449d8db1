//! Implements `init --chart`, which converts the Helm values in the `--from` files to a stack file.

use std::io;

use super::{default_name, write_stack_file};
use crate::{
    cli::{arguments::Init, exit::Exit, files::stacks::describe_read_error, terminal::output::Output},
    clients::input,
    stack::{self, CHARTS, FromValues, Generated, StackNames, UnusableValues, ValuesChoice, ValuesFile},
    value::{command::Command, limit, message::message},
};

/// Creates a stack file from a chart's values, and prints the importer's notes.
pub fn init(arguments: &Init, chart: &str, output: &Output) -> Result<Exit, Exit> {
    let Init { file, name, namespace, from, chart: _, production: _, values_path, values_of } = arguments;
    let chart = CHARTS.into_iter().find(|known| known.name == chart).expect("one of the possible values");
    if from.iter().filter(|from| *from == "-").count() > 1 {
        return Err(
            output.error("standard input can only be read once", Some(message!("remove one `--from -`")))
        );
    }
    let files = from.iter().map(|from| read_values_file(from, output)).collect::<Result<Vec<_>, _>>()?;
    let choice = ValuesChoice { resource: values_of.clone(), path: values_path.clone() };
    let names =
        StackNames { name: name.clone(), namespace: namespace.clone(), default_name: default_name(file) };
    let FromValues { text, has_omissions, notes } = stack::from_values(chart, &files, &choice, names)
        .map_err(|UnusableValues { file, reason, help }| {
            let all_names = || files.iter().map(|file| file.name.as_str()).collect::<Vec<_>>().join(", ");
            output.error(
                message!("cannot use {file}: {reason}", file = file.unwrap_or_else(all_names), reason),
                Some(help),
            )
        })?;
    notes.iter().for_each(|note| output.say(note));
    write_stack_file(file, &Generated { text, has_omissions }, Command::tool("plan"), output)
}

/// Fails if `from` is a file with something other than Helm values. Suggesting `--chart` for such a file would mislead
/// the user.
pub fn reject_non_values_file(from: &str, output: &Output) -> Result<(), Exit> {
    if !std::path::Path::new(from).is_file() {
        return Ok(());
    }
    let file = read_values_file(from, output)?;
    stack::not_values(&file).map_or(Ok(()), |UnusableValues { reason, help, .. }| {
        Err(output.error(message!("cannot use {file}: {reason}", file = file.name, reason), Some(help)))
    })
}

fn read_values_file(from: &str, output: &Output) -> Result<ValuesFile, Exit> {
    let (name, bytes) = match from {
        "-" => ("standard input".to_owned(), input::all(io::stdin(), limit::VALUES)),
        _ => (format!("`{from}`"), input::file(from, limit::VALUES)),
    };
    let text = bytes.and_then(|bytes| input::decode(&bytes)).map_err(|error| {
        let help = match error.kind() {
            io::ErrorKind::InvalidData => message!("save the values as UTF-8 text"),
            _ => message!(
                "write the values to a file: {get_values}",
                get_values = Command::helm(["get", "values", "RELEASE"]).syntax("> values.yaml")
            ),
        };
        output.error(format!("cannot read {name}: {}", describe_read_error(&error)), Some(help))
    })?;
    Ok(ValuesFile { name, text })
}
