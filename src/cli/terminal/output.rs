//! Handles all printing. Results go to standard output, and progress and errors go to standard error.

use std::{
    io::{self, IsTerminal, Write},
    sync::{Arc, OnceLock},
};

use crate::{
    cli::{
        arguments::{Color, Global},
        exit::Exit,
        is_automated,
    },
    clients::kubernetes,
    output::render::{Style, live},
    plan::commands::Commands,
    value::{transfer::ERROR_PREFIX, url::without_logins},
};

/// Prints to standard output and standard error, with the right colour and width settings for each.
#[derive(Clone, Debug)]
pub struct Output {
    /// The style for standard output.
    pub answer: Style,
    /// The style for standard error.
    pub progress: Style,
    /// Whether standard error is an interactive terminal that supports redrawing.
    pub live: bool,
    /// Whether `live` is true and standard output is also a terminal.
    pub redraws: bool,
    clock: kubernetes::Clock,
    /// Completes the commands suggested in messages. Set once a single-stack command has loaded its stack.
    commands: Arc<OnceLock<Commands>>,
}

impl Output {
    /// Chooses the output settings from the flags, the environment and the terminal.
    pub fn new(global: &Global) -> Self {
        let color = if global.no_color { Color::Never } else { global.color };
        let environment = |name: &str| std::env::var(name).ok();
        let style = |is_terminal: bool| Style {
            color: should_use_color(color, is_terminal, environment),
            width: output_width(is_terminal, environment),
        };
        let stdout = io::stdout().is_terminal();
        let stderr = io::stderr().is_terminal();
        let live = stderr && !is_automated() && environment("TERM").is_none_or(|term| term != "dumb");
        Output {
            answer: style(stdout),
            progress: style(stderr),
            live,
            redraws: stdout && live,
            clock: global.connection.clock.clone(),
            commands: Arc::default(),
        }
    }

    /// Sets the stack that suggested commands in errors and warnings refer to. Only the first call has an effect.
    pub fn set_commands(&self, commands: Commands) {
        self.commands.get_or_init(|| commands);
    }

    /// Completes the suggested commands in `text`. Returns the text unchanged if no stack has been set.
    pub fn complete_commands(&self, text: &str) -> String {
        self.commands.get().map_or_else(|| text.to_owned(), |commands| commands.complete_in_text(text, None))
    }

    /// Returns the current time, for timestamps in the output.
    pub fn now(&self) -> jiff::Timestamp {
        self.clock.now()
    }

    /// Returns a copy that uses the terminal's current width.
    pub fn resized(&self) -> Self {
        let environment = |name: &str| std::env::var(name).ok();
        let mut resized = self.clone();
        resized.answer.width = output_width(io::stdout().is_terminal(), environment);
        resized.progress.width = output_width(io::stderr().is_terminal(), environment);
        resized
    }

    /// Redraws the live display on standard error. Clear it with an empty string before printing anything else.
    pub fn draw(&self, picture: &str) {
        let size = terminal_size::terminal_size_of(io::stderr());
        let (columns, rows) = size.map_or((80, 24), |(width, height)| (width.0.into(), height.0.into()));
        drop(io::stderr().write_all(live::redraw(picture, columns, rows).as_bytes()));
    }

    /// Prints a command's result to standard output. A closed pipe, as with `| head`, counts as success, but other
    /// write errors do not.
    pub fn print_result(&self, text: &str) -> Exit {
        self.print_partial_result(text).err().unwrap_or(Exit::Success)
    }

    /// Prints part of a command's result. `Err` tells the caller to stop, and holds `Exit::Success` if the pipe was
    /// closed.
    pub fn print_partial_result(&self, text: &str) -> Result<(), Exit> {
        self.write(text.as_bytes())
    }

    /// Writes bytes to standard output. Returns `Err(Exit::Success)` if the pipe was closed.
    pub fn write(&self, bytes: &[u8]) -> Result<(), Exit> {
        let mut stdout = io::stdout().lock();
        match stdout.write_all(bytes).and_then(|()| stdout.flush()) {
            Ok(()) => Ok(()),
            Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Err(Exit::Success),
            Err(error) => Err(self.error(&format!("cannot write to standard output: {error}"), None)),
        }
    }

    /// Prints a line to standard error, without the logins of any URLs that it quotes. Write errors are ignored,
    /// because there is nowhere to report them.
    pub fn say(&self, text: &str) {
        let text = without_logins(text);
        let mut stderr = io::stderr().lock();
        if stderr.write_all(text.as_bytes()).is_ok() && !text.ends_with('\n') {
            drop(stderr.write_all(b"\n"));
        }
    }

    /// Prints an error and what to do about it.
    pub fn error(&self, message: &str, help: Option<&str>) -> Exit {
        self.say(&self.error_text(message, help));
        Exit::Error
    }

    /// Prints a warning and what to do about it.
    pub fn warning(&self, message: &str, help: &str) {
        self.say(&self.format_with_help(&self.progress.mind("warning: "), message, Some(help)));
    }

    /// Formats an error and its help text, without a trailing newline.
    pub fn error_text(&self, message: &str, help: Option<&str>) -> String {
        self.format_with_help(&self.progress.bad(ERROR_PREFIX), message, help)
    }

    fn format_with_help(&self, label: &str, message: &str, help: Option<&str>) -> String {
        let help = help
            .map(|help| format!("\n{}", self.progress.wrap("  help: ", 8, &self.complete_commands(help))));
        self.progress.wrap(label, 2, &self.complete_commands(message)) + &help.unwrap_or_default()
    }

    /// Prints a Kubernetes error and returns the matching exit code.
    pub fn report_cluster_error(&self, error: &kubernetes::Error) -> Exit {
        self.error(&error.to_string(), error.help());
        match error {
            kubernetes::Error::Locked { .. } | kubernetes::Error::Unrenewed { .. } => Exit::Locked,
            _ => Exit::Error,
        }
    }
}

/// Decides whether to use colour.
///
/// In order of precedence, this checks the flag, `NO_COLOR`, `CLICOLOR_FORCE` or `FORCE_COLOR`, `TERM` and
/// `CLICOLOR`. The default is to use colour on terminals and in CI systems that display it. <https://no-color.org>,
/// <https://bixense.com/clicolors/>
fn should_use_color(color: Color, is_terminal: bool, environment: impl Fn(&str) -> Option<String>) -> bool {
    let is_set = |name: &str| environment(name).is_some_and(|value| !value.is_empty());
    let equals = |name: &str, wanted: &str| environment(name).is_some_and(|value| value == wanted);
    let is_forced = |name: &str| is_set(name) && !equals(name, "0");
    match color {
        Color::Always => true,
        Color::Never => false,
        Color::Auto if is_set("NO_COLOR") => false,
        Color::Auto if is_forced("CLICOLOR_FORCE") || is_forced("FORCE_COLOR") => true,
        Color::Auto if equals("TERM", "dumb") || equals("CLICOLOR", "0") => false,
        Color::Auto => is_terminal || ["GITHUB_ACTIONS", "GITLAB_CI", "BUILDKITE"].into_iter().any(is_set),
    }
}

/// Returns the terminal's width, falling back to `COLUMNS` and then to 100. The minimum is 40.
fn output_width(is_terminal: bool, environment: impl Fn(&str) -> Option<String>) -> usize {
    let configured = environment("COLUMNS").and_then(|text| text.parse().ok());
    let measured = if is_terminal { terminal_size::terminal_size() } else { None };
    measured.map(|(width, _)| usize::from(width.0)).or(configured).unwrap_or(100).max(40)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Clone, Copy, PartialEq, Eq)]
    enum Sink {
        Terminal,
        Pipe,
    }

    fn decide(color: Color, sink: Sink, environment: &[(&str, &str)]) -> bool {
        let find = |name: &str| {
            environment.iter().find(|variable| variable.0 == name).map(|variable| variable.1.to_owned())
        };
        should_use_color(color, sink == Sink::Terminal, find)
    }

    #[test]
    fn colour_is_decided_by_the_first_setting_that_applies() {
        let auto = |sink, environment: &[(&str, &str)]| decide(Color::Auto, sink, environment);
        let table = [
            (decide(Color::Always, Sink::Pipe, &[("NO_COLOR", "1")]), true),
            (decide(Color::Never, Sink::Terminal, &[("FORCE_COLOR", "1")]), false),
            (auto(Sink::Terminal, &[]), true),
            (auto(Sink::Pipe, &[]), false),
            (auto(Sink::Terminal, &[("NO_COLOR", "1"), ("CLICOLOR_FORCE", "1")]), false),
            (auto(Sink::Terminal, &[("NO_COLOR", "")]), true),
            (auto(Sink::Pipe, &[("CLICOLOR_FORCE", "1"), ("TERM", "dumb")]), true),
            (auto(Sink::Pipe, &[("CLICOLOR_FORCE", "0")]), false),
            (auto(Sink::Pipe, &[("FORCE_COLOR", "1")]), true),
            (auto(Sink::Terminal, &[("TERM", "dumb")]), false),
            (auto(Sink::Terminal, &[("CLICOLOR", "0")]), false),
            (auto(Sink::Pipe, &[("GITHUB_ACTIONS", "true")]), true),
            (auto(Sink::Pipe, &[("GITHUB_ACTIONS", "true"), ("TERM", "dumb")]), false),
        ];
        let wrong: Vec<usize> =
            table.iter().enumerate().filter(|(_, (is, want))| is != want).map(|(row, _)| row).collect();
        assert_eq!(wrong, [0usize; 0]);
    }
}
