//! Checks that the default memory limit is enough for a full database, and that OOM kills are reported.

use std::process::Command;

use crate::harness::{
    kubernetes::{Ended, Place, run, says, skip_unless_may_break, wait_until},
    load::Load,
};

mod disk;

impl Place {
    /// The program that fills the cluster through its first pod, with these further arguments.
    pub fn filler(&self, arguments: &[&str]) -> Command {
        let dir = self.file.with_file_name("certificates");
        std::fs::create_dir_all(&dir).expect("a writable folder");
        let copy = r#"cp "$ETCDCTL_CACERT" "$1/ca.crt" && cp "$ETCDCTL_CERT" "$1/tls.crt" && cp "$ETCDCTL_KEY" "$1/tls.key""#;
        self.tool("connect", &["--", "sh", "-c", copy, "sh", &dir.to_string_lossy()]).expect(0);
        let pod = self.get("pod", &self.member(0));
        let address = pod["status"]["podIP"].as_str().expect("a running pod");
        let mut fill = Command::new(std::env::var("CLUSTER_FILL").expect("tests/cluster/enter sets it"));
        fill.args(["-endpoint", &format!("https://{address}:2379"), "-server-name", "localhost"]);
        fill.arg("-certificates").arg(dir).args(arguments);
        fill
    }

    /// Fills the cluster, which no member may die of, and returns what that printed.
    pub fn fill(&self, arguments: &[&str]) -> Ended {
        self.without_restarts(|| run(&mut self.filler(arguments)).expect(0))
    }

    /// How many keys with this prefix a member has.
    fn keys(&self, ordinal: usize, prefix: &str) -> u64 {
        let ask =
            ["get", prefix, "--prefix", "--limit=1", "--keys-only", "--command-timeout=60s", "-w", "json"];
        self.etcdctl_in(ordinal, &ask).expect(0).json()["count"].as_u64().expect("a number")
    }

    /// Does something, and fails if a member's process has ended meanwhile.
    #[track_caller]
    fn without_restarts<T>(&self, work: impl FnOnce() -> T) -> T {
        let is_member = |pod: &str| {
            pod.rsplit_once('-').is_some_and(|(set, end)| set == self.name && end.parse::<u8>().is_ok())
        };
        let members = || self.pods().into_iter().filter(|pod| is_member(&pod.0)).collect::<Vec<_>>();
        let before = members();
        let done = work();
        assert_eq!(members(), before, "{:#}", self.status());
        done
    }

    /// A new member may exit once before it joins, so restarts alone say nothing here.
    #[track_caller]
    fn nobody_was_killed(&self) {
        let pods = self.kubectl(&["get", "pods", "-o", "json"]).expect(0).stdout;
        assert!(!pods.contains("OOMKilled") && !pods.contains("\"exitCode\": 137"), "{pods}");
    }
}

fn acknowledged(filled: &Ended) -> u64 {
    filled.stdout.lines().next().and_then(|keys| keys.parse().ok()).expect("a number of keys")
}

/// The smallest default stack whose quota a fixed limit of 2Gi could not hold.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_member_with_the_default_memory_limit_can_be_filled_to_its_quota() {
    skip_unless_may_break!("2 GB of data");
    let place = Place::applied("filled", "[cluster]\nmembers = 1\n[storage]\nsize = \"4Gi\"\n");
    let filled = place.fill(&["-size", "1000000"]);
    says(&filled, &["NOSPACE"]);
    assert!(place.keys(0, "fill/") >= acknowledged(&filled));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_reports_an_oom_kill_after_the_member_has_restarted() {
    skip_unless_may_break!("a member that runs out of memory");
    let place =
        Place::new("killed", "[cluster]\nmembers = 1\n[resources]\nlimits = { memory = \"160Mi\" }\n");
    place.apply(&[]);
    place.fill(&["-size", "1000000", "-keys", "10"]);
    // Each answer is built in memory, but leaves nothing behind that would kill the next process.
    let read = "for i in $(seq 40); do etcdctl get fill/ --prefix > /dev/null & done; wait";
    wait_until("the member is killed", 120, || {
        place.tool("connect", &["--", "sh", "-c", read]);
        place.pods()[0].2 > 0
    });
    // Its pod can be shown as ready while nothing listens, which `status` cannot judge.
    wait_until("the member is back", 120, || place.tool("status", &["--json"]).json()["healthy"] == true);
    place.tool("status", &["--detailed-exitcode"]).expect(2);
    let status = place.status();
    assert!(status["members"][0]["killed_for_memory"].is_string(), "{status:#}");
}

#[test]
#[ignore = "needs a real Kubernetes and 50 GB of disk: make soak"]
fn soak_a_default_stack_that_is_full_survives_a_backup_and_a_restart_and_a_scale_up() {
    // Five members have to share three nodes.
    let file = |members: usize, more: &str| {
        format!("[cluster]\nmembers = {members}\n[placement]\nnodes = \"preferred\"\n{more}")
    };
    let place = Place::applied("full", &file(3, ""));
    let load = Load::start(&place);
    let small = load.during("small keys", || {
        place.fill(&["-prefix", "fill/small", "-size", "200", "-batch", "128", "-keys", "140000"])
    });
    let large = load.during("large values", || place.fill(&["-prefix", "fill/large", "-size", "100000"]));
    says(&large, &["NOSPACE"]);
    says(&place.tool("status", &[]), &["NOSPACE"]);

    let backup = || place.tool("backup", &[]).expect(0);
    load.during("backup", || place.without_restarts(backup));
    let larger = "[storage]\nsize = \"10Gi\"\n";
    for (what, members, flags) in
        [("a larger quota", 3, &[][..]), ("--restart", 3, &["--restart"]), ("3 -> 5", 5, &[])]
    {
        place.write(&file(members, larger));
        load.during(what, || place.apply(flags));
        place.nobody_was_killed();
    }
    place.is_settled(5);
    load.finish("a full default stack");
    for ordinal in 0..5 {
        assert_eq!(place.keys(ordinal, "fill/small/"), acknowledged(&small));
        // A write that found the database full may still have been stored.
        assert!(place.keys(ordinal, "fill/large/") >= acknowledged(&large));
    }
}
