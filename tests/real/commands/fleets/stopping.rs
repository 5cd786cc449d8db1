//! Tests interrupting and killing an `apply` of a directory of stacks.

use std::{
    fs,
    io::{BufRead, BufReader, Lines},
    os::unix::process::CommandExt as _,
    process::{Child, ChildStderr, Command, Stdio},
};

use serde_json::Value;

use super::Fleet;
use crate::harness::{
    kubernetes::{run, wait_until},
    typing::after,
};

/// A command in a process group of its own.
pub struct Running {
    child: Child,
    lines: Lines<BufReader<ChildStderr>>,
    said: String,
}

impl Running {
    pub fn start(fleet: &Fleet, line: &str) -> Self {
        let mut command = fleet.command(line);
        command.env("COLUMNS", "400").process_group(0).stdout(Stdio::null()).stderr(Stdio::piped());
        let mut child = command.spawn().expect("the tool starts");
        let lines = BufReader::new(child.stderr.take().expect("piped")).lines();
        Running { child, lines, said: String::new() }
    }

    #[track_caller]
    pub fn says(&mut self, words: &str) {
        for line in self.lines.by_ref().map_while(Result::ok) {
            self.said += &format!("{line}\n");
            if line.contains(words) {
                return;
            }
        }
        panic!("it ended without `{words}`:\n{}", self.said);
    }

    fn interrupt_group(&self) {
        run(Command::new("kill").args(["-INT", "--", &format!("-{}", self.child.id())])).expect(0);
    }

    /// Everything that it has said.
    #[track_caller]
    pub fn ends_with(mut self, code: i32) -> String {
        self.said.extend(self.lines.by_ref().map_while(Result::ok).map(|line| line + "\n"));
        assert_eq!(self.child.wait().expect("our own child").code(), Some(code), "{}", self.said);
        self.said.clone()
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // Until it is waited for, the number of its group is nobody else's.
        if matches!(self.child.try_wait(), Ok(None)) {
            run(Command::new("kill").args(["-KILL", "--", &format!("-{}", self.child.id())]));
            drop(self.child.wait());
        }
    }
}

fn last_run(fleet: &Fleet) -> Value {
    fleet.tool("history stacks/eu/orders.toml --json").expect(0).json()["runs"][0].clone()
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn child_runs_stop_after_their_step_when_the_parent_is_killed_or_interrupted() {
    let fleet = Fleet::new("stopped");
    fleet.stack("eu", "orders", "");
    let mut apply = Running::start(&fleet, "apply stacks -R --auto-approve");
    apply.says("waiting for orders-0");
    let holder =
        || fleet.place.get("lease", "orders-lock")["spec"]["holderIdentity"].as_str().map(str::to_owned);
    let who = holder().expect("a run holds the lock");
    let process = etcdctl_stack::report::short_name(&who).rsplit('/').next().unwrap_or_default();
    for (file, name) in [("comm", "etcdctl-stack\n"), ("cmdline", "etcdctl-stack\0apply\0")] {
        let text = fs::read_to_string(format!("/proc/{process}/{file}")).expect("it runs");
        assert!(text.starts_with(name), "{text:?}");
    }
    apply.child.kill().expect("our own child");
    wait_until("the run gives its lock back", 90, || holder().is_none_or(|holder| holder.is_empty()));
    let killed = last_run(&fleet);
    assert!(killed["finished_at"].is_null() && killed["steps"]["done"] != killed["steps"]["all"], "{killed}");
    fleet.tool("apply stacks -R --auto-approve").expect(0);

    let restart = || {
        let mut apply = Running::start(&fleet, "apply stacks -R --auto-approve --restart --allow-downtime");
        apply.says("waiting for");
        apply.interrupt_group();
        apply.says("Stopping after the current step");
        apply
    };
    let said = restart().ends_with(130);
    assert!(!said.contains("Not waiting") && !said.contains("in the middle of a step"), "{said}");

    let apply = restart();
    apply.interrupt_group();
    let said = apply.ends_with(130);
    // The step may have ended first.
    assert!(!said.contains("stays down"), "{said}");
    wait_until("the member is back by itself", 90, || fleet.place.is_ready("orders-0"));
    for line in after(&said, "Next: etcdctl-stack ") {
        assert!(line.ends_with(" --allow-downtime"), "{said}");
        fleet.tool(&format!("{line} --auto-approve")).expect(0);
    }
}
