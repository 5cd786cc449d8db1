//! The one place that prints. Standard output carries the answer, standard
//! error the progress and the errors.

use std::{
    io::{self, IsTerminal, Write},
    sync::{Arc, OnceLock},
};

use super::commands::Commands;
use crate::{
    cli::{
        arguments::{Color, Global},
        automated,
        exit::Exit,
    },
    clients::kubernetes,
    output::render::{Style, live},
};

/// Where text goes, and how it may look there.
#[derive(Clone, Debug)]
pub struct Output {
    /// Standard output.
    pub answer: Style,
    /// Standard error.
    pub progress: Style,
    /// Whether a person watches standard error, on a terminal that can redraw.
    pub live: bool,
    /// Whether standard output goes there too.
    pub redraws: bool,
    clock: kubernetes::Clock,
    /// How help names the stack, once a command has read its only one.
    commands: Arc<OnceLock<Commands>>,
}

impl Output {
    /// Decides by flags, environment and terminal.
    pub fn new(global: &Global) -> Self {
        let color = if global.no_color { Color::Never } else { global.color };
        let environment = |name: &str| std::env::var(name).ok();
        let style = |terminal: bool| Style {
            color: colored(color, terminal, environment),
            width: width(terminal, environment),
        };
        let (stdout, stderr) = (io::stdout().is_terminal(), io::stderr().is_terminal());
        let live = stderr && !automated() && environment("TERM").is_none_or(|term| term != "dumb");
        Output {
            answer: style(stdout),
            progress: style(stderr),
            live,
            redraws: stdout && live,
            clock: global.connection.clock.clone(),
            commands: Arc::default(),
        }
    }

    /// From now on, the commands in errors and warnings are those for this stack.
    pub fn is_about(&self, commands: Commands) {
        self.commands.get_or_init(|| commands);
    }

    /// A text whose commands name that stack.
    pub fn with_commands(&self, text: &str) -> String {
        self.commands.get().map_or_else(|| text.to_owned(), |commands| commands.in_text(text, None))
    }

    /// The time by which to date what is printed.
    pub fn now(&self) -> jiff::Timestamp {
        self.clock.now()
    }

    /// The same, for the width that the terminal has now.
    pub fn resized(&self) -> Self {
        let environment = |name: &str| std::env::var(name).ok();
        let mut resized = self.clone();
        resized.answer.width = width(io::stdout().is_terminal(), environment);
        resized.progress.width = width(io::stderr().is_terminal(), environment);
        resized
    }

    /// Replaces the live picture on standard error. Draw an empty one before printing anything else.
    pub fn draw(&self, picture: &str) {
        let size = terminal_size::terminal_size_of(io::stderr());
        let (columns, rows) = size.map_or((80, 24), |(width, height)| (width.0.into(), height.0.into()));
        drop(io::stderr().write_all(live::redraw(picture, columns, rows).as_bytes()));
    }

    /// Prints the answer. A reader that has gone, as in `| head`, has seen
    /// enough; a full disk is an error.
    pub fn answer(&self, text: &str) -> Exit {
        self.answer_on(text).err().unwrap_or(Exit::Success)
    }

    /// Prints one answer of many. An error ends them; if the reader has gone, the
    /// command still succeeds.
    pub fn answer_on(&self, text: &str) -> Result<(), Exit> {
        self.write(text.as_bytes())
    }

    /// The same for what is not text.
    pub fn write(&self, bytes: &[u8]) -> Result<(), Exit> {
        let mut stdout = io::stdout().lock();
        match stdout.write_all(bytes).and_then(|()| stdout.flush()) {
            Ok(()) => Ok(()),
            Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Err(Exit::Success),
            Err(error) => Err(self.error(&format!("cannot write to standard output: {error}"), None)),
        }
    }

    /// Prints progress. There is nowhere to report a failure.
    pub fn say(&self, text: &str) {
        let mut stderr = io::stderr().lock();
        if stderr.write_all(text.as_bytes()).is_ok() && !text.ends_with('\n') {
            drop(stderr.write_all(b"\n"));
        }
    }

    /// Prints an error and what to do about it.
    pub fn error(&self, what: &str, help: Option<&str>) -> Exit {
        self.say(&self.error_text(what, help));
        Exit::Error
    }

    /// Prints a warning and what to do about it.
    pub fn warning(&self, what: &str, help: &str) {
        self.say(&self.with_help(&self.progress.mind("warning: "), what, Some(help)));
    }

    /// An error as text, without a line break at its end.
    pub fn error_text(&self, what: &str, help: Option<&str>) -> String {
        self.with_help(&self.progress.bad("error: "), what, help)
    }

    fn with_help(&self, label: &str, what: &str, help: Option<&str>) -> String {
        let help =
            help.map(|help| format!("\n{}", self.progress.wrap("  help: ", 8, &self.with_commands(help))));
        self.progress.wrap(label, 2, &self.with_commands(what)) + &help.unwrap_or_default()
    }

    /// Prints an error of the API server.
    pub fn cluster_error(&self, error: &kubernetes::Error) -> Exit {
        self.error(&error.to_string(), error.help());
        match error {
            kubernetes::Error::Locked { .. } | kubernetes::Error::Unrenewed { .. } => Exit::Locked,
            _ => Exit::Error,
        }
    }
}

/// The order of decision: flag, `NO_COLOR`, `CLICOLOR_FORCE` or `FORCE_COLOR`,
/// `TERM`, `CLICOLOR`, terminal, and last the logs of CI systems that show
/// colour. <https://no-color.org>, <https://bixense.com/clicolors/>
fn colored(color: Color, terminal: bool, environment: impl Fn(&str) -> Option<String>) -> bool {
    let set = |name: &str| environment(name).is_some_and(|value| !value.is_empty());
    let is = |name: &str, wanted: &str| environment(name).is_some_and(|value| value == wanted);
    let forced = |name: &str| set(name) && !is(name, "0");
    match color {
        Color::Always => true,
        Color::Never => false,
        Color::Auto if set("NO_COLOR") => false,
        Color::Auto if forced("CLICOLOR_FORCE") || forced("FORCE_COLOR") => true,
        Color::Auto if is("TERM", "dumb") || is("CLICOLOR", "0") => false,
        Color::Auto => terminal || ["GITHUB_ACTIONS", "GITLAB_CI", "BUILDKITE"].into_iter().any(set),
    }
}

/// The terminal's columns, else `COLUMNS` if it is set, else a hundred.
fn width(terminal: bool, environment: impl Fn(&str) -> Option<String>) -> usize {
    let set = environment("COLUMNS").and_then(|text| text.parse().ok());
    let measured = if terminal { terminal_size::terminal_size() } else { None };
    measured.map(|(width, _)| usize::from(width.0)).or(set).unwrap_or(100).max(40)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decide(color: Color, terminal: bool, environment: &[(&str, &str)]) -> bool {
        let find = |name: &str| environment.iter().find(|one| one.0 == name).map(|one| one.1.to_owned());
        colored(color, terminal, find)
    }

    #[test]
    fn colour_is_decided_by_the_first_setting_that_applies() {
        let auto = |terminal, environment: &[(&str, &str)]| decide(Color::Auto, terminal, environment);
        let table = [
            (decide(Color::Always, false, &[("NO_COLOR", "1")]), true),
            (decide(Color::Never, true, &[("FORCE_COLOR", "1")]), false),
            (auto(true, &[]), true),
            (auto(false, &[]), false),
            (auto(true, &[("NO_COLOR", "1"), ("CLICOLOR_FORCE", "1")]), false),
            (auto(true, &[("NO_COLOR", "")]), true),
            (auto(false, &[("CLICOLOR_FORCE", "1"), ("TERM", "dumb")]), true),
            (auto(false, &[("CLICOLOR_FORCE", "0")]), false),
            (auto(false, &[("FORCE_COLOR", "1")]), true),
            (auto(true, &[("TERM", "dumb")]), false),
            (auto(true, &[("CLICOLOR", "0")]), false),
            (auto(false, &[("GITHUB_ACTIONS", "true")]), true),
            (auto(false, &[("GITHUB_ACTIONS", "true"), ("TERM", "dumb")]), false),
        ];
        let wrong: Vec<usize> =
            table.iter().enumerate().filter(|(_, (is, want))| is != want).map(|(row, _)| row).collect();
        assert_eq!(wrong, [0usize; 0]);
    }
}
