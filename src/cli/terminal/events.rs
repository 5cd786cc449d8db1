//! Prints a run's `--json` events to standard output, one per line.

use serde_json::Value;

use super::output::Output;
use crate::{
    cli::{arguments::Apply, exit::Exit},
    clients::kubernetes,
    output::render,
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
    pub fn line(&self, line: &Value) {
        if self.json {
            self.output.answer(&format!("{line}\n"));
        }
    }

    /// Reports an error that stops the run before its first step, both on standard error and as a JSON event.
    pub fn stop(&self, code: &str, what: &str, help: Option<&str>) -> Exit {
        let exit = self.output.error(what, help);
        self.stopped(code, what, help);
        exit
    }

    /// Prints only the JSON event for an error that stops the run. Use this when the error has already been shown
    /// to the user.
    pub fn stopped(&self, code: &str, what: &str, help: Option<&str>) {
        self.line(&render::stopped_json(code, what, help, self.output.now()));
    }

    /// Reports a Kubernetes API or connection error that stops the run, on standard error and as a JSON event.
    pub fn failed(&self, error: &kubernetes::Error) -> Exit {
        let exit = self.output.cluster_error(error);
        self.stopped("apply::cluster", &error.to_string(), error.help());
        exit
    }
}
