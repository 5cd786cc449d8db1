//! Injects seeded random faults into two guarded stacks, one with PVCs and one without. Set `SEED` and `ROUNDS`
//! to vary the test. With their defaults, every kind of fault occurs at least once.

use std::{fs, thread, time::Duration};

use super::{Log, MEMORY, bucket, drains::Drained, guarded, guarded_in_shared_directory};
use crate::harness::{
    identities::Identity,
    kubernetes::{Place, run, skip_unless_may_break, try_fault},
    load::Load,
    nodes::nodes,
    s3::server,
};

fn number(variable: &str, usual: u64) -> u64 {
    std::env::var(variable).ok().and_then(|text| text.parse().ok()).unwrap_or(usual)
}

/// The next number below a limit.
fn draw(seed: &mut u64, below: usize) -> usize {
    *seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
    usize::try_from(*seed >> 33).expect("31 bits") % below
}

/// The resident memory of the guard's process, in KiB.
fn memory(place: &Place) -> u64 {
    let words = format!("guard run --namespace={} ", place.namespace);
    let pid = run(std::process::Command::new("pgrep").args(["-nf", "--", &words])).expect(0).stdout;
    let status = fs::read_to_string(format!("/proc/{}/status", pid.trim())).expect("a process");
    let line = status.lines().find(|line| line.starts_with("RssAnon:"));
    line.and_then(|line| line.split_whitespace().nth(1)?.parse().ok()).expect("a number")
}

fn at_rest(place: &Place) {
    place.until("all is well again", 300, || {
        let is_ready = (0..3).all(|one| place.is_ready(&place.member(one)));
        is_ready && !place.journal()["run"]["finished_at"].is_null() && place.status()["healthy"] == true
    });
}

fn is_at_work(place: &Place) -> bool {
    place.journal()["run"]["finished_at"].is_null()
}

/// One fault of a stack without volumes. Its guard is one of the victims.
fn harm_pods(place: &Place, seed: &mut u64) -> &'static str {
    let member = place.member(draw(seed, 3));
    let lose = || place.delete_pods(&[&member]);
    let (kind, delay) =
        (draw(seed, 6), Duration::from_millis(500) * u32::try_from(draw(seed, 8)).expect("few"));
    let amid = |next: &dyn Fn()| {
        place.expect_repair("lost-pod", 3, || {
            lose();
            place.until("the guard is at work", 120, || is_at_work(place));
            thread::sleep(delay);
            next();
        });
    };
    match kind {
        0 => {
            place.expect_repair("lost-pod", 3, lose);
            "a pod is deleted"
        }
        1 => {
            amid(&lose);
            "the learner is deleted too"
        }
        2 => {
            amid(&|| place.restart_guard());
            "the guard is deleted amid a repair"
        }
        3 => {
            drop(try_fault(&["kill", &place.namespace, &member, "KILL"]));
            "etcd is killed"
        }
        4 => {
            drop(Drained::only(&nodes()[draw(seed, 3)], &["--pod-selector=soak=drained"]));
            "a node is drained"
        }
        _ => {
            lose();
            place.until("the guard is at work", 120, || is_at_work(place));
            thread::sleep(delay);
            place.apply_amid_changes(&[]).expect(0);
            place.guard("resume", &[]).expect(0);
            "a person applies amid a repair"
        }
    }
}

/// One fault of a stack with volumes. A person closes the breaker when a limit is used up.
fn harm_volumes(place: &Place, seed: &mut u64) -> &'static str {
    let (member, kind) = (place.member(draw(seed, 3)), draw(seed, 4));
    let resuming = |repair: &str, harm: &dyn Fn()| {
        let started = place.journal()["run"]["started_at"].clone();
        harm();
        place.until("the guard has repaired it", 300, || {
            let journal = place.journal();
            if journal["guard"]["breakers"].is_object() {
                place.guard("resume", &[]).expect(0);
            }
            let is_it = journal["run"]["started_at"] != started
                && journal["run"]["intended"]["repairs"][repair].is_string();
            is_it && place.is_ready(&member) && place.is_ready("orders-2")
        });
    };
    let scale = |replicas: &str| drop(place.kubectl(&["scale", "statefulset", "orders", replicas]).expect(0));
    match kind {
        0 => {
            resuming("lost-volume", &|| place.empty(&member));
            "a volume is wiped"
        }
        1 => {
            resuming("replicas", &|| scale("--replicas=2"));
            "it is scaled to 2"
        }
        2 => {
            place.delete_pods(&[&member]);
            "a pod with a volume is deleted"
        }
        _ => {
            drop(try_fault(&["kill", &place.namespace, &member, "KILL"]));
            "etcd is killed on its volume"
        }
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_guarded_stacks_keep_quorum_and_all_writes_under_random_faults() {
    skip_unless_may_break!("random faults");
    let mut seed = number("SEED", 31);
    let server = server();
    let pods =
        guarded(&format!("{MEMORY}[pod]\nlabels = {{ soak = \"drained\" }}\n"), "repairs = [\"lost-pod\"]");
    let volumes = guarded_in_shared_directory(
        &bucket(&server),
        "repairs = [\"lost-volume\", \"replicas\"]\nwait = \"3s\"",
    );
    let _granted = Identity::beside(&volumes, "deployer", &["apply.yaml", "guard.yaml"]);
    // The other guard is never restarted, so it would show if its memory grew.
    let (loads, _logs) = ([&pods, &volumes].map(Load::start), [&pods, &volumes].map(Log));
    let mut sizes = Vec::new();
    for _ in 0..number("ROUNDS", 12) {
        let what = if draw(&mut seed, 2) == 0 {
            harm_pods(&pods, &mut seed)
        } else {
            harm_volumes(&volumes, &mut seed)
        };
        thread::sleep(Duration::from_secs(2));
        [&pods, &volumes].into_iter().for_each(at_rest);
        for load in &loads {
            let verdict = load.lap(what);
            assert!(verdict.longest_gap < Duration::from_secs(10), "{what}: the quorum was lost: {verdict}");
        }
        sizes.push(memory(&volumes));
    }
    println!("the guard's own memory after each fault, in KiB: {sizes:?}");
    for place in [&pods, &volumes] {
        place.ends_well(3);
        let journal = place.journal();
        let runs = journal["history"].as_array().into_iter().flatten();
        let of_guard = runs.filter(|run| run["who"].to_string().contains("-guard@"));
        assert!(
            of_guard.clone().count() > 0 && of_guard.clone().all(|run| run["repairs"].is_object()),
            "{journal}"
        );
    }
    for load in loads {
        load.finish("random faults");
    }
}
