//! Simulates an on-call engineer who relies only on the tool's output.

use crate::harness::{
    kubernetes::{Ended, Place, wait_until},
    load::Load,
    typing::last_resort,
};

impl Place {
    /// Waits until `status` calls the cluster healthy.
    #[track_caller]
    pub fn wait_until_healthy(&self) {
        wait_until("the cluster is healthy", 240, || self.health() == true);
    }
}

/// A stack that clients write to, and the commands that were typed since something went wrong.
pub struct OnCall<'a> {
    place: &'a Place,
    pub load: Load,
    typed: Vec<String>,
}

impl<'a> OnCall<'a> {
    /// Bootstraps the stack unless an earlier incident has left it running, and lets clients write for a moment.
    pub fn of(place: &'a Place) -> Self {
        place.apply(&[]);
        let load = Load::start(place);
        let first = load.newest();
        wait_until("the load has written", 60, || load.newest() > first + 50);
        OnCall { place, load, typed: Vec::new() }
    }

    /// What `status` prints once it says these words: members take a while to fail.
    #[track_caller]
    pub fn sees(&self, words: &[&str]) -> Ended {
        self.place.sees(words)
    }

    /// Waits for `status` to say these words, and types its `Next:` line.
    #[track_caller]
    pub fn follows(&mut self, words: &[&str]) -> Ended {
        let mut command = None;
        // While another member is still starting, the line says what the command waits for, or only refers to `plan`.
        wait_until("the next step is a command", 120, || {
            let status = self.sees(words).stdout;
            let next = status.lines().find_map(|line| line.strip_prefix("Next: "));
            command = next
                .filter(|it| it.starts_with("etcdctl-stack ") || it.starts_with("kubectl "))
                .filter(|it| !it.starts_with("etcdctl-stack plan "))
                .map(str::to_owned);
            command.is_some()
        });
        self.types(&command.expect("a next step"))
    }

    /// Waits for `status` to say these words, and types its last resort.
    #[track_caller]
    pub fn resorts(&mut self, words: &[&str]) -> Ended {
        let status = self.sees(&[words, &["Last resort: only if"]].concat());
        self.types(last_resort(&status.stdout))
    }

    /// Types a line, which must work.
    #[track_caller]
    pub fn types(&mut self, line: &str) -> Ended {
        let ended = self.place.types(line);
        self.typed.push(line.replace(&*self.place.file.with_file_name("").to_string_lossy(), ""));
        // A run that leaves the rest to a new plan exits with 5.
        if ended.stderr.contains("The remaining changes need a new plan") { ended } else { ended.expect(0) }
    }

    /// The value that `status` says to give a key of the stack file.
    #[track_caller]
    pub fn is_told_to_set(&self, key: &str) -> String {
        let status = self.sees(&[&format!("`{key}` to \"")]).stdout;
        advised_value(&status, key).expect("a value")
    }

    /// The cluster is healthy with so many members. Gives the number of acknowledged writes that it lacks.
    #[track_caller]
    pub fn ends(mut self, incident: &str, members: usize) -> usize {
        self.place.is_settled(members);
        self.load.restart_clients(self.place);
        let before = self.load.newest();
        wait_until("clients write again", 60, || self.load.newest() > before);
        self.load.stop();
        let (missing, all) = (self.load.verify().len(), self.load.acknowledged());
        println!(
            "incident: {incident}: {missing} of {all} acknowledged writes missing, after {:?}",
            self.typed
        );
        missing
    }
}

/// The value that this output of `status` says to give a key of the stack file.
pub fn advised_value(status: &str, key: &str) -> Option<String> {
    let unwrapped = status.split_whitespace().collect::<Vec<_>>().join(" ");
    let (_, rest) = unwrapped.split_once(&format!("`{key}` to \""))?;
    Some(rest.split_once('"')?.0.to_owned())
}
