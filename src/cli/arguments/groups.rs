//! Groups the commands in `--help` by purpose. clap itself only supports a flat list.

use clap::{Command, CommandFactory as _};

use super::Arguments;

/// The headings and their commands. Commands that are missing here are listed under "Other".
const GROUPS: [(&str, &[&str]); 5] = [
    ("Start", &["init", "check"]),
    ("Change", &["plan", "apply", "show", "destroy", "release", "unlock"]),
    ("Look", &["status", "usage", "history", "probe", "connect"]),
    ("Back up", &["backup", "backups", "drill", "changes"]),
    ("Automate", &["guard", "comment", "approved", "record", "image"]),
];

/// Returns the clap command, with a help template that lists the subcommands in groups.
pub fn command_with_grouped_help() -> Command {
    let command = Arguments::command();
    let header = *command.get_styles().get_header();
    let literal = *command.get_styles().get_literal();
    let line = |name: &str| {
        let summary = command.find_subcommand(name).map_or("Print the help of a command".to_owned(), summary);
        format!("  {literal}{name:<11}{literal:#}  {summary}\n")
    };
    let names = command.get_subcommands().map(Command::get_name).chain(["help"]);
    let others: Vec<&str> =
        names.filter(|name| !GROUPS.iter().any(|(_, group)| group.contains(name))).collect();
    let group = |(title, names): (&str, &[&str])| {
        format!("{header}{title}:{header:#}\n{}\n", names.iter().copied().map(line).collect::<String>())
    };
    let groups: String = GROUPS.into_iter().chain([("Other", &others[..])]).map(group).collect();
    command.help_template(format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{groups}{header}Options:{header:#}\n{{options}}{{after-help}}"
    ))
}

fn summary(command: &Command) -> String {
    let aliases = command.get_visible_aliases().map(|alias| format!(" [alias: {alias}]"));
    command.get_about().map(ToString::to_string).into_iter().chain(aliases).collect()
}
