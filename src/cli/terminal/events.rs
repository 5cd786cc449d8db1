//! The output of a run for programs: lines of `--json` on standard output.

use serde_json::Value;

use super::output::Output;
use crate::{
    cli::{arguments::Apply, exit::Exit},
    clients::kubernetes,
    output::render,
};

/// Where the lines go.
#[derive(Clone, Copy, Debug)]
pub struct Events<'a> {
    output: &'a Output,
    json: bool,
}

impl<'a> Events<'a> {
    /// Those of an apply.
    pub fn of(arguments: &Apply, output: &'a Output) -> Self {
        Events { output, json: arguments.how.json }
    }

    /// Prints a line, if a program reads.
    pub fn line(&self, line: &Value) {
        if self.json {
            self.output.answer(&format!("{line}\n"));
        }
    }

    /// Says why the run ends before its first step, to both.
    pub fn stop(&self, code: &str, what: &str, help: Option<&str>) -> Exit {
        let exit = self.output.error(what, help);
        self.stopped(code, what, help);
        exit
    }

    /// The same for programs only, after people were told in more detail.
    pub fn stopped(&self, code: &str, what: &str, help: Option<&str>) {
        self.line(&render::stopped_json(code, what, help, self.output.now()));
    }

    /// The same for an error of the API server, or of the connection to it.
    pub fn failed(&self, error: &kubernetes::Error) -> Exit {
        let exit = self.output.cluster_error(error);
        self.stopped("apply::cluster", &error.to_string(), error.help());
        exit
    }
}
