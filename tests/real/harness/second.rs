//! Runs a second Kubernetes API server for one test.

use std::{env, process::Command};

use crate::harness::{
    kubernetes::{Ended, Place, kubectl},
    script::Script,
};

/// `tests/cluster/second` and its kubeconfig, until it is dropped.
pub struct Second {
    _script: Script,
    pub kubeconfig: String,
}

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

    fn of(command: &mut Command) -> Self {
        let (script, kubeconfig) = Script::start(command);
        Second { _script: script, kubeconfig }
    }

    pub fn kubectl(&self, arguments: &[&str]) -> Ended {
        kubectl(&[&["--kubeconfig", &self.kubeconfig], arguments].concat())
    }
}

fn script() -> String {
    env::var("CLUSTER_SECOND").expect("tests/cluster/enter sets it")
}
