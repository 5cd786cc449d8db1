//! Tests `status` and `connect` while members restart.

use std::{
    io::{BufRead, BufReader},
    path::Path,
    process::{Child, Command, Stdio},
};

use serde_json::Value;

use crate::harness::{
    kubernetes::{Ended, Place, wait_until},
    terminal,
};

fn signal(child: &Child, name: &str) {
    let status = Command::new("kill").args([name, &child.id().to_string()]).status();
    assert!(status.expect("kill is there").success());
}

fn started(mut command: Command) -> Child {
    command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the tool starts")
}

/// Standard output, line by line.
fn lines(child: &mut Child) -> impl Iterator<Item = String> + use<> {
    BufReader::new(child.stdout.take().expect("piped")).lines().map_while(Result::ok)
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn status_and_connect_survive_member_restarts_and_exit_cleanly() {
    let place = Place::new("looking", "[cluster]\nmembers = 3\n");
    terminal::apply_shows_members_and_leaves_a_clean_transcript(&place);
    terminal::status_follows_the_size_of_the_window(&place);
    watched(&place);
    connected(&place);
    signalled(&place);
    scaled_away(&place);
}

fn scaled_away(place: &Place) {
    place.kubectl(&["scale", "statefulset", "looking", "--replicas=0"]).expect(0);
    wait_until("the pods are gone", 120, || place.pods().is_empty());
    place.tool("connect", &["--", "true"]).expect(1);
    let plan = place.tool("plan", &[]).stdout;
    assert!(plan.contains("spec.replicas: 0 -> 3") && !plan.contains("set by the cluster"), "{plan}");
}

/// `status --watch` tells that a member is gone, and that it is back.
fn watched(place: &Place) {
    let mut watch = started(place.command("status", &["--watch", "--json"]));
    let mut looks = lines(&mut watch).filter_map(|line| serde_json::from_str::<Value>(&line).ok());
    let mut until = |what: &str, holds: fn(&Value) -> bool| {
        assert!(looks.by_ref().take(60).any(|look| holds(&look)), "never seen: {what}");
    };
    until("healthy", |look| look["healthy"] == true);
    // Otherwise its next pod could be up between two looks.
    let hold = |finalizers: &str| {
        let patch = format!(r#"{{"metadata":{{"finalizers":{finalizers}}}}}"#);
        place.kubectl(&["patch", "pod", "looking-2", "--type=merge", "-p", &patch]).expect(0);
    };
    hold(r#"["example.test/hold"]"#);
    place.kubectl(&["delete", "pod", "looking-2", "--wait=false"]).expect(0);
    until("a member is down", |look| look["members"][2]["healthy"] == false);
    hold("null");
    until("healthy again", |look| look["healthy"] == true);
    signal(&watch, "-INT");
    assert_eq!(watch.wait().expect("our own child").code(), Some(130));
}

/// A command writes through each restart, and its end is ours.
fn connected(place: &Place) {
    let script = "for i in $(seq 12); do until etcdctl put key-$i $i > /dev/null 2>&1; do sleep 0.2; done; sleep 0.5; done
        echo $ETCDCTL_KEY; exit 7";
    let mut connect = started(place.command("connect", &["--", "sh", "-c", script]));
    for ordinal in [0, 1] {
        let pod = format!("looking-{ordinal}");
        place.delete_pods(&[&pod]);
        wait_until("the pod is back", 60, || {
            place.kubectl(&["wait", "pod", &pod, "--for=condition=Ready", "--timeout=1s"]).code == 0
        });
    }
    let key = lines(&mut connect).last().expect("the script's word");
    assert_eq!(Ended::of(connect.wait_with_output().expect("our own child")).code, 7);
    assert!(!Path::new(&key).exists(), "{key} is still there");
    let count = place.etcdctl(&["get", "key-", "--prefix", "--count-only", "--write-out=fields"]).expect(0);
    assert!(count.stdout.contains("\"Count\" : 12"), "{}", count.stdout);
}

/// A signal reaches the command. One that `connect` never hears of ends the
/// command all the same, and no key is left.
fn signalled(place: &Place) {
    let script = "echo $ETCDCTL_KEY; cat $ETCDCTL_KEY | head -1; echo $$; exec sleep 60";
    for (name, code) in [("-TERM", Some(143)), ("-KILL", None)] {
        let mut connect = started(place.command("connect", &["--", "sh", "-c", script]));
        let said: Vec<String> = lines(&mut connect).take(3).collect();
        let [key, first, command] = said.as_slice() else { panic!("{said:?}") };
        assert!(first.contains("PRIVATE KEY"), "{first}");
        signal(&connect, name);
        assert_eq!(connect.wait().expect("our own child").code(), code);
        assert!(!Path::new(key).exists(), "{key} is still there");
        wait_until("the command ended", 10, || is_over(command));
    }
}

/// Also one whose end nobody has asked for yet.
fn is_over(process: &str) -> bool {
    let stat = std::fs::read_to_string(format!("/proc/{process}/stat"));
    stat.map_or(true, |stat| stat.contains(") Z "))
}
