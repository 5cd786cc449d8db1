//! Runs a second Kubernetes API server for one test.

use std::{
    env,
    io::{BufRead as _, BufReader},
    process::{Child, Command, Stdio},
};

use crate::harness::kubernetes::{Ended, Place, kubectl};

/// `tests/cluster/second` and its kubeconfig, until it is dropped.
pub struct Second(Child, pub String);

impl Second {
    /// With a store of its own.
    pub fn start() -> Self {
        Second::of(&mut Command::new(script()))
    }

    /// One that keeps its objects in a stack.
    pub fn upon(place: &Place) -> Self {
        Second::of(&mut place.command("connect", &["--", &script()]))
    }

    /// One that keeps them in the etcd that these variables of etcdctl name.
    pub fn with_store(variables: Vec<(&str, String)>) -> Self {
        Second::of(Command::new(script()).env("PORT", "26445").envs(variables))
    }

    fn of(script: &mut Command) -> Self {
        let child = script.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("the script starts");
        let mut second = Second(child, String::new());
        let first = BufReader::new(second.0.stdout.take().expect("piped")).lines().next();
        second.1 = first.and_then(Result::ok).expect("its kubeconfig");
        second
    }

    pub fn kubectl(&self, arguments: &[&str]) -> Ended {
        kubectl(&[&["--kubeconfig", &self.1], arguments].concat())
    }
}

impl Drop for Second {
    fn drop(&mut self) {
        // Waiting closes its input, which ends it.
        self.0.wait().expect("our own child");
    }
}

fn script() -> String {
    env::var("CLUSTER_SECOND").expect("tests/cluster/enter sets it")
}
