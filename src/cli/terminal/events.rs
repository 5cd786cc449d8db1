//! Prints a run's `--json` events to standard output, one per line.

use serde_json::Value;

use super::output::Output;
use crate::{
    cli::{arguments::Apply, exit::Exit},
    clients::kubernetes,
    output::render,
    value::message::Message,
};

/// Prints JSON events if `--json` was given.
#[derive(Clone, Copy, Debug)]
pub struct Events<'a> {
    output: &'a Output,
    json: bool,
}

impl<'a> Events<'a> {
    /// Creates the event printer for an `apply` command.
    pub fn of(arguments: &Apply, output: &'a Output) -> Self {
        Events { output, json: arguments.how.json }
    }

    /// Prints one JSON event. Does nothing without `--json`.
    pub fn print_event(&self, line: &Value) {
        if self.json {
            self.output.print_result(&format!("{line}\n"));
        }
    }

    /// Reports an error that stops the run before its first step, both on standard error and as a JSON event.
    pub fn report_stop(&self, code: &str, what: impl Into<Message>, help: Option<Message>) -> Exit {
        let what = what.into();
        let exit = self.output.error(&what, help.clone());
        self.print_stop_event(code, what, help);
        exit
    }

    /// Prints only the JSON event for an error that stops the run. Use this when the error has already been shown
    /// to the user.
    pub fn print_stop_event(&self, code: &str, what: impl Into<Message>, help: Option<Message>) {
        let what = self.output.with_target(what);
        let help = help.map(|help| self.output.with_target(help));
        self.print_event(&render::stopped_json(code, what, help, self.output.now()));
    }

    /// Reports a Kubernetes API or connection error that stops the run, on standard error and as a JSON event.
    pub fn report_cluster_error(&self, error: &kubernetes::Error) -> Exit {
        let exit = self.output.report_cluster_error(error);
        self.print_stop_event("apply::cluster", error.message(), error.help());
        exit
    }
}
