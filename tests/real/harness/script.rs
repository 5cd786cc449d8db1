//! Runs a script of `tests/cluster` that provides a service until its standard input is closed.

use std::{
    io::{BufRead as _, BufReader},
    process::{Child, Command, Stdio},
};

/// A script that runs until this is dropped.
pub struct Script(Child);

impl Script {
    /// Starts the script, and waits for the first line that it prints.
    pub fn start(command: &mut Command) -> (Self, String) {
        let child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        let mut script = Script(child.expect("the script starts"));
        let first = BufReader::new(script.0.stdout.take().expect("piped")).lines().next();
        (script, first.and_then(Result::ok).expect("the script prints a line"))
    }
}

impl Drop for Script {
    fn drop(&mut self) {
        // Waiting closes the script's input, which ends the script.
        self.0.wait().expect("our own child");
    }
}
