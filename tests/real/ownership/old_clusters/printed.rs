//! Helpers that adopt a cluster using only the commands that the tool prints.

use std::fs;

use crate::harness::{
    kubernetes::{Ended, Place, wait_until},
    load::Load,
    typing::after,
};

/// A namespace for a cluster named `kv`.
pub fn place() -> Place {
    Place::with_namespace("kv", "")
}

/// The manifest of three members, with these replacements.
pub fn plain(changes: &[(&str, &str)]) -> String {
    changes.iter().fold(include_str!("plain.yaml").to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "{old}");
        text.replace(old, new)
    })
}

/// The replacements for a single member.
pub const ALONE: [(&str, &str); 2] =
    [("replicas: 3", "replicas: 1"), (",kv-1=http://kv-1.kv:2380,kv-2=http://kv-2.kv:2380", "")];

/// Waits until this many members serve clients, and their pods are Ready.
///
/// `kubectl exec` can succeed while the pod's status still says `ContainerCreating`. `init --from` would then treat
/// the member as not running, and would not read its options.
#[track_caller]
pub fn serves(place: &Place, members: usize) {
    let is_healthy = |ordinal| place.etcdctl_in(ordinal, &["endpoint", "health"]).code == 0;
    let is_serving = |ordinal| place.is_ready(&place.member(ordinal)) && is_healthy(ordinal);
    wait_until("every member serves", 180, || (0..members).all(is_serving));
}

/// An adoption under way, with clients writing.
pub struct Adoption<'a> {
    place: &'a Place,
    pub load: Load,
    /// What `init` has printed.
    pub init: Ended,
}

impl<'a> Adoption<'a> {
    #[track_caller]
    pub fn begin(place: &'a Place) -> Self {
        fs::remove_file(&place.file).expect("a file of this test");
        let line = format!("etcdctl-stack init {} --from {}/kv", place.file.display(), place.namespace);
        let init = place.types(&line).expect(0);
        Adoption { place, load: Load::without_tls(place), init }
    }

    /// Runs the plan that `init` has printed.
    pub fn plan(&self) -> Ended {
        self.place.types(after(&self.init.stdout, "then run: ")[0])
    }

    /// Whether the plan prints a command that applies it. With one member, that command adds `--allow-downtime`, so
    /// the exit code cannot tell.
    pub fn is_applicable(&self) -> bool {
        self.plan().stdout.contains("Apply it:")
    }

    /// Runs the command that the plan prints, and gives that plan.
    #[track_caller]
    pub fn apply(&self) -> Ended {
        let plan = self.plan();
        self.place
            .types(after(&plan.stdout, "Apply it:").first().expect("a plan that is not blocked"))
            .expect(0);
        plan
    }

    /// Nothing is left to do, and no acknowledged write is missing.
    #[track_caller]
    pub fn end(self, what: &str) {
        self.place.tool("plan", &["--detailed-exitcode"]).expect(0);
        self.load.finish(what);
    }
}
