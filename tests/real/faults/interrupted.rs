//! Kills `apply` during bootstrap, and then resumes it.
//!
//! `KILLS` sets the minimum number of random kills (60 in the soak). The tests print the actual number.

use std::{
    collections::BTreeMap,
    io::{BufRead, BufReader},
    iter,
    process::Stdio,
};

use serde_json::Value;

use crate::harness::{
    killing::{Chance, When, apply_killed, kill, kills_wanted},
    kubernetes::Place,
};

/// What a second bootstrap would change: the PVC, and an index that only grows.
fn first_member_identity(place: &Place) -> Option<(String, u64)> {
    let pvc =
        place.kubectl(&["get", "pvc", &format!("data-{}-0", place.name), "-o", "jsonpath={.metadata.uid}"]);
    let status = place.etcdctl(&["endpoint", "status", "-w", "json", "--command-timeout=3s"]);
    let parsed: Value = serde_json::from_str(&status.stdout).ok()?;
    Some((pvc.stdout, parsed[0]["Status"]["raftIndex"].as_u64()?))
}

/// One cluster, brought up through kills until a run gets through.
fn campaign(place: &Place, moments: impl Iterator<Item = When>) -> usize {
    let mut kills = 0;
    let mut acknowledged: BTreeMap<String, String> = BTreeMap::new();
    let mut last: Option<(String, u64)> = None;
    for when in moments {
        if !apply_killed(place, when, &[]) {
            break;
        }
        kills += 1;
        if let Some((pvc, index)) = first_member_identity(place) {
            if let Some((old_pvc, old_index)) = &last {
                assert_eq!(&pvc, old_pvc, "founded again, on another volume");
                assert!(index >= *old_index, "the log of ordinal 0 shrank from {old_index} to {index}");
            }
            last = Some((pvc, index));
        }
        let (key, value) = (format!("key-{kills}"), format!("{when:?}"));
        if last.is_some() && place.etcdctl(&["put", &key, &value, "--command-timeout=3s"]).code == 0 {
            acknowledged.insert(key, value);
        }
    }
    place.tool("apply", &["--auto-approve", "--lock-timeout", "60s"]).expect(0);
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
    for (key, value) in &acknowledged {
        let read = place.etcdctl(&["get", key, "--print-value-only"]).expect(0);
        assert_eq!(read.stdout.trim(), value, "{key} was acknowledged and is gone");
    }
    kills
}

#[test]
#[ignore = "needs a real Kubernetes: make test"]
fn apply_killed_at_any_moment_resumes_and_bootstraps_only_once() {
    let wanted = kills_wanted(8);
    let mut chance = Chance(0x5eed);
    let (mut kills, mut bootstraps) = (0, 0);
    while kills < wanted {
        let place = Place::new("kill", "[cluster]\nmembers = 3\n");
        kills += campaign(&place, iter::repeat_with(|| When::After(200 + chance.below(6_000))).take(8));
        bootstraps += 1;
    }
    println!("{kills} kills with SIGKILL at random moments of {bootstraps} bootstraps");
}

#[test]
#[ignore = "needs a real Kubernetes: make test"]
fn approved_plan_digest_covers_the_resumed_run_but_no_later_change() {
    let place = Place::new("approved", "[cluster]\nmembers = 1\n");
    let digest = place.tool("plan", &["--json"]).expect(0).json()["digest"].clone();
    let digest = digest.as_str().expect("a digest").to_owned();
    let mut command = place.command("apply", &["--expect", &digest]);
    let mut child = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("the tool starts");
    let progress = BufReader::new(child.stderr.take().expect("piped")).lines().map_while(Result::ok);
    let shown: Vec<String> = progress.filter(|line| line.contains('\u{2713}')).take(3).collect();
    kill(&mut child);
    // Numbers are those of the plan, whose first step makes the namespace.
    for (number, line) in (1..).zip(&shown) {
        assert!(line.contains(&format!("{number} ")), "{shown:?}");
    }
    place.tool("apply", &["--expect", &digest, "--lock-timeout", "60s"]).expect(0);
    place.tool("apply", &["--expect", &digest]).expect(0);
    // A finished run's last action is not approved forever.
    place.kubectl(&["delete", "service", "approved"]).expect(0);
    place.tool("apply", &["--expect", &digest]).expect(4);
    place.tool("apply", &["--auto-approve"]).expect(0);

    place.write("[cluster]\nmembers = 1\n[service.annotations]\nowner = \"payments\"\n");
    place.tool("apply", &["--expect", &digest]).expect(4);
    let plan = place.tool("plan", &["--detailed-exitcode"]).expect(2);
    assert!(plan.stdout.contains("owner"), "{}", plan.stdout);
}
