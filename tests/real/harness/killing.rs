//! Kills, freezes or interrupts `apply` at a chosen step or a random moment.

use std::{
    io::{BufRead, BufReader},
    os::unix::process::ExitStatusExt,
    process::Child,
    thread,
    time::{Duration, Instant},
};

use crate::harness::kubernetes::{Ended, Place, signal, wait_until};

/// A generator whose runs can be repeated.
pub struct Chance(pub u64);

impl Chance {
    pub fn below(&mut self, limit: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % limit
    }
}

/// When to kill.
#[derive(Clone, Copy, Debug)]
pub enum When {
    /// As soon as this many steps are reported done.
    AfterSteps(usize),
    /// This many milliseconds after the start.
    After(u64),
}

pub fn kills_wanted(default: usize) -> usize {
    std::env::var("KILLS").ok().and_then(|text| text.parse().ok()).unwrap_or(default)
}

pub fn kill(child: &mut Child) {
    // SIGKILL: the process has no chance to clean up.
    child.kill().expect("our own child");
    child.wait().expect("our own child");
}

/// Starts `apply` with these further flags and kills it. An error if it had ended by itself.
/// Otherwise returns the steps that were waited for.
fn killed(place: &Place, when: When, flags: &[&str]) -> Result<Vec<String>, Ended> {
    let mut child = place.apply_command().args(flags).spawn().expect("the tool starts");
    let mut progress = BufReader::new(child.stderr.take().expect("piped")).lines().map_while(Result::ok);
    let (mut said, mut done) = (Vec::new(), Vec::new());
    match when {
        When::After(milliseconds) => thread::sleep(Duration::from_millis(milliseconds)),
        When::AfterSteps(steps) => {
            let lines = progress.by_ref().inspect(|line| said.push(line.clone()));
            // Ends early when the run does.
            done.extend(lines.filter(|line| line.contains('\u{2713}')).take(steps));
        }
    }
    kill(&mut child);
    let output = child.wait_with_output().expect("our own child");
    // Only its status says why it ended: a process closes its pipes before it can be waited for.
    match output.status.signal() {
        Some(_) => Ok(done),
        None => Err(Ended { stderr: said.join("\n"), ..Ended::of(output) }),
    }
}

/// Starts `apply` with these further flags and kills it; says whether it was still running by then.
/// A run that is refused does not count, because it records none of its flags.
#[track_caller]
pub fn apply_killed(place: &Place, when: When, flags: &[&str]) -> bool {
    let mut run = killed(place, when, flags);
    // The member that was just stopped or started may not be back yet.
    wait_until("apply is not refused", 120, || {
        let is_refused = matches!(run, Err(Ended { code: 3, .. }));
        if is_refused {
            run = killed(place, when, flags);
        }
        !is_refused
    });
    run.is_ok()
}

/// Applies until nothing is left, and kills each run after one step. Only the first run gets
/// `once`. Returns the number of kills, which must stay below `limit`.
#[track_caller]
pub fn killed_after_each_step(place: &Place, once: &[&str], always: &[&str], limit: usize) -> usize {
    let mut done = Vec::new();
    let mut last_step = Instant::now();
    loop {
        let flags = [if done.is_empty() { once } else { &[] }, always].concat();
        match killed(place, When::AfterSteps(1), &flags) {
            Ok(step) => {
                done.extend(step);
                last_step = Instant::now();
            }
            Err(Ended { code: 0, .. }) => return done.len(),
            // The member that was just stopped or started may not be back yet.
            Err(Ended { code: 3, .. }) if last_step.elapsed() < Duration::from_secs(180) => {
                thread::sleep(Duration::from_secs(2));
            }
            Err(ended) => panic!("after {done:#?}\n{}\n{}", ended.stdout, ended.stderr),
        }
        assert!(done.len() < limit, "it never ends: {done:#?}");
    }
}

/// Runs `apply` with these further flags to its end, and calls `act` as the first step whose title has these words
/// begins.
fn disturbed_in(place: &Place, flags: &[&str], words: &str, act: impl FnOnce(&Child)) -> Ended {
    let mut child = place.apply_command().args(flags).arg("--json").spawn().expect("the tool starts");
    let mut events = BufReader::new(child.stdout.take().expect("piped")).lines().map_while(Result::ok);
    if events.any(|event| event.contains("\"step_start\"") && event.contains(words)) {
        act(&child);
    }
    let stdout = events.collect::<Vec<_>>().join("\n");
    Ended { stdout, ..Ended::of(child.wait_with_output().expect("our own child")) }
}

/// Starts `apply` with these further flags, and asks it to stop during the first step whose title has these words.
/// That step still ends.
#[track_caller]
pub fn interrupted_in(place: &Place, flags: &[&str], words: &str) -> Ended {
    disturbed_in(place, flags, words, |child| signal(child, "-TERM")).expect(143)
}

/// Runs `apply`, and freezes it for `meanwhile` as the first step whose title has these words begins.
pub fn frozen_in(place: &Place, words: &str, meanwhile: impl FnOnce()) -> Ended {
    disturbed_in(place, &[], words, |child| {
        signal(child, "-STOP");
        meanwhile();
        signal(child, "-CONT");
    })
}

/// Starts `apply` with these further flags, and kills it as the first step whose title has these words begins.
#[track_caller]
pub fn killed_in(place: &Place, flags: &[&str], words: &str) {
    let mut child = place.apply_command().args(flags).arg("--json").spawn().expect("the tool starts");
    let mut events = BufReader::new(child.stdout.take().expect("piped")).lines().map_while(Result::ok);
    let has_begun = events.any(|event| event.contains("\"step_start\"") && event.contains(words));
    kill(&mut child);
    assert!(has_begun, "no step has `{words}` in its title");
}
