//! Handles all printing. Results go to standard output, and progress and errors go to standard error.
//!
//! Methods that take a [`Message`] escape its foreign text, and point its commands at the user's stack.
//! Methods that take a `&str` print it unchanged, so they are only for documents and for a renderer's output.

use std::{
    io::{self, IsTerminal, Write},
    path::Path,
    sync::{Arc, OnceLock},
};

use crate::{
    cli::{
        arguments::{Color, Global},
        exit::Exit,
        is_automated,
        terminal::commands::target_of_file,
    },
    clients::kubernetes,
    output::render::{Style, live},
    value::{
        command::{FILE, Target},
        message::Message,
        transfer::ERROR_PREFIX,
        url::without_logins,
    },
};

/// Prints to standard output and standard error, with the right colour and width settings for each.
#[derive(Clone, Debug)]
pub struct Output {
    /// The style for standard output.
    pub stdout_style: Style,
    /// The style for standard error.
    pub progress: Style,
    /// Whether standard error is an interactive terminal that supports redrawing.
    pub live: bool,
    /// Whether `live` is true and standard output is also a terminal.
    pub redraws: bool,
    clock: kubernetes::Clock,
    /// The stack that suggested commands refer to. Set once a single-stack command has loaded its stack.
    target: Arc<OnceLock<Target>>,
    /// For commands that have no target while `target` is not set. It has the user's connection flags, but no stack.
    default_target: Option<Target>,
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
            stdout_style: style(stdout),
            progress: style(stderr),
            live,
            redraws: stdout && live,
            clock: global.connection.clock.clone(),
            target: Arc::default(),
            default_target: None,
        }
    }

    /// Returns a copy whose suggested commands repeat the user's connection flags even if no stack has been set.
    pub fn with_connection(&self, global: &Global) -> Self {
        Output { default_target: Some(target_of_file(Path::new(FILE), global)), ..self.clone() }
    }

    /// Sets the stack that suggested commands refer to. Only the first call has an effect.
    pub fn set_target(&self, target: Target) {
        self.target.get_or_init(|| target);
    }

    /// Returns the stack that suggested commands refer to, if one has been set.
    pub fn target(&self) -> Option<&Target> {
        self.target.get()
    }

    /// Points the message's commands at the stack if one has been set, and otherwise at the user's cluster.
    pub fn with_target(&self, message: impl Into<Message>) -> Message {
        let mut message = message.into();
        if let Some(target) = self.target() {
            message.set_target(target);
        } else if let Some(target) = &self.default_target {
            message.commands_mut().for_each(|command| command.set_default_target(target));
        }
        message
    }

    /// Returns the current time, for timestamps in the output.
    pub fn now(&self) -> jiff::Timestamp {
        self.clock.now()
    }

    /// Returns a copy that uses the terminal's current width.
    pub fn resized(&self) -> Self {
        let environment = |name: &str| std::env::var(name).ok();
        let mut resized = self.clone();
        resized.stdout_style.width = output_width(io::stdout().is_terminal(), environment);
        resized.progress.width = output_width(io::stderr().is_terminal(), environment);
        resized
    }

    /// Redraws the live display on standard error. Clear it with an empty string before printing anything else.
    pub fn draw(&self, picture: &str) {
        let size = terminal_size::terminal_size_of(io::stderr());
        let (columns, rows) = size.map_or((80, 24), |(width, height)| (width.0.into(), height.0.into()));
        drop(io::stderr().write_all(live::redraw(picture, columns, rows).as_bytes()));
    }

    /// Prints a line of a command's result to standard output. `Err` is as for
    /// [`print_partial_result`](Self::print_partial_result).
    pub fn print_line(&self, message: impl Into<Message>) -> Result<(), Exit> {
        self.print_partial_result(&(self.with_target(message).text() + "\n"))
    }

    /// Like [`print_line`](Self::print_line), for the last line of the result.
    pub fn print_last_line(&self, message: impl Into<Message>) -> Exit {
        self.print_line(message).err().unwrap_or(Exit::Success)
    }

    /// Prints a rendered result to standard output, without escaping it. A closed pipe, as with `| head`,
    /// counts as success, but other write errors do not.
    pub fn print_result(&self, text: &str) -> Exit {
        self.print_partial_result(text).err().unwrap_or(Exit::Success)
    }

    /// Prints part of a rendered result. `Err` tells the caller to stop, and holds `Exit::Success` if the
    /// pipe was closed.
    pub fn print_partial_result(&self, text: &str) -> Result<(), Exit> {
        self.write(text.as_bytes())
    }

    /// Writes bytes to standard output. Returns `Err(Exit::Success)` if the pipe was closed.
    pub fn write(&self, bytes: &[u8]) -> Result<(), Exit> {
        let mut stdout = io::stdout().lock();
        match stdout.write_all(bytes).and_then(|()| stdout.flush()) {
            Ok(()) => Ok(()),
            Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Err(Exit::Success),
            Err(error) => Err(self.error(format!("cannot write to standard output: {error}"), None)),
        }
    }

    /// Prints a message to standard error.
    pub fn say(&self, message: impl Into<Message>) {
        self.say_rendered(&self.with_target(message).text());
    }

    /// Prints a message to standard error, wrapped as by [`Style::wrap`].
    pub fn say_wrapped(&self, first: &str, indent: usize, message: impl Into<Message>) {
        self.say_rendered(&self.progress.wrap(first, indent, self.with_target(message)));
    }

    /// Prints a side note to standard error.
    pub fn note(&self, message: impl Into<Message>) {
        self.say_wrapped("! ", 2, message);
    }

    /// Prints rendered text to standard error, without escaping it. The logins of any URLs are left out.
    /// Write errors are ignored, because there is nowhere to report them.
    pub fn say_rendered(&self, text: &str) {
        let text = without_logins(text);
        let mut stderr = io::stderr().lock();
        if stderr.write_all(text.as_bytes()).is_ok() && !text.ends_with('\n') {
            drop(stderr.write_all(b"\n"));
        }
    }

    /// Prints an error and what to do about it.
    pub fn error(&self, message: impl Into<Message>, help: Option<Message>) -> Exit {
        self.say_rendered(&self.error_text(message, help));
        Exit::Error
    }

    /// Prints a warning and what to do about it.
    pub fn warning(&self, message: impl Into<Message>, help: impl Into<Message>) {
        let label = self.progress.mind("warning: ");
        self.say_rendered(&self.format_with_help(&label, message.into(), Some(help.into())));
    }

    /// Formats an error and its help text, without a trailing newline.
    pub fn error_text(&self, message: impl Into<Message>, help: Option<Message>) -> String {
        self.format_with_help(&self.progress.bad(ERROR_PREFIX), message.into(), help)
    }

    fn format_with_help(&self, label: &str, message: Message, help: Option<Message>) -> String {
        let help =
            help.map(|help| format!("\n{}", self.progress.wrap("  help: ", 8, self.with_target(help))));
        self.progress.wrap(label, 2, self.with_target(message)) + &help.unwrap_or_default()
    }

    /// Prints a Kubernetes error and returns the matching exit code.
    pub fn report_cluster_error(&self, error: &kubernetes::Error) -> Exit {
        self.error(error.message(), error.help());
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
