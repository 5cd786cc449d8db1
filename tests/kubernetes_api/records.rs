//! Tests the journal's ConfigMap, the Lease that locks a stack, port-forward errors and pod Events.

use std::{assert_matches, process::Command, time::Duration};

use etcdctl_stack::{
    clients::kubernetes::Error,
    value::object::Kind,
    world::observed::{Journal, Lookup},
};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use crate::space::{Space, cluster, eventually, kubectl, refused, says, stale};

const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);

/// No holder is known to be dead.
fn unknown(_: &str) -> bool {
    false
}

fn later(seconds: i64) -> Timestamp {
    NOW + SignedDuration::from_secs(seconds)
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn a_journal_is_only_replaced_if_it_has_not_changed_since_it_was_read() {
    let space = Space::new("journal");
    let (cluster, names) = (cluster().await, space.stack().names);
    let (reader, writer) = (cluster.reader(), cluster.writer());
    assert!(reader.journal(&names).await.unwrap().is_absent());
    let journal = |name: &str| {
        let made = (space.key(Kind::Secret, name), Some("uid".to_owned()));
        Journal { inventory: [made].into_iter().collect(), ..Journal::default() }
    };
    let first = writer.write_journal(&names, &journal("one"), None).await.unwrap();
    stale(writer.write_journal(&names, &journal("two"), None).await);
    let second = writer.write_journal(&names, &journal("two"), Some(&first)).await.unwrap();
    stale(writer.write_journal(&names, &journal("three"), Some(&first)).await);
    let read = reader.journal(&names).await.unwrap();
    assert_eq!(read, Lookup::Found((journal("two"), second.clone())));

    // If it was deleted, a run that has read it does not recreate it.
    space.kubectl(&["delete", "configmap", &names.journal().name]);
    stale(writer.write_journal(&names, &journal("three"), Some(&second)).await);
    space.kubectl(&["create", "configmap", &names.journal().name, "--from-literal=journal=scribble"]);
    let Lookup::Failed(reason) = reader.journal(&names).await.unwrap() else { panic!("no journal") };
    says(&reason, &["orders-journal", "not a valid journal", "delete that ConfigMap"]);
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn journal_of_an_earlier_format_is_migrated_in_place_with_the_records_beside_it() {
    let space = Space::new("migrated");
    let names = space.stack().names;
    let cluster = cluster().await;
    let reader = cluster.reader();
    let writer = cluster.writer();
    let name = names.journal().name;
    let service = names.peer_service().name;
    space.kubectl(&["create", "configmap", &name, "--from-file=journal=tests/fixtures/journals/1.3.json"]);
    space.kubectl(&["create", "service", "clusterip", &service, "--clusterip=None"]);
    let record = include_str!("../fixtures/template_records/2.json");
    space.kubectl(&["annotate", "service", &service, &format!("etcdctl-stack/template-change={record}")]);
    writer.lock(&names, "me", NOW, 30, unknown).await.unwrap();
    let failed = r#"etcdctl-stack/backup-test-failed={"at":"2027-01-04T13:00:00Z","why":"no bucket"}"#;
    space.kubectl(&["annotate", "lease", &names.lease().name, failed]);
    let uid = space.get(&names.journal())["metadata"]["uid"].take();

    let Lookup::Found((mut journal, version)) = reader.whole_journal(&names).await.unwrap() else {
        panic!("no journal")
    };
    assert!(journal.template_change.trial.is_some() && journal.failed_backup_test.is_some());
    let refusal = refused(writer.write_journal(&names, &journal, Some(&version)).await);
    assert_eq!(refusal, Error::EarlierJournal(names.journal()));

    journal.needs_migration = false;
    let version = writer.write_journal(&names, &journal, Some(&version)).await.unwrap();
    assert_eq!(reader.journal(&names).await.unwrap(), Lookup::Found((journal, version)));
    assert_eq!(space.get(&names.journal())["metadata"]["uid"], uid);
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test"]
async fn no_command_writes_to_a_stack_whose_journal_has_a_newer_format() {
    let space = Space::new("newer");
    let (cluster, names) = (cluster().await, space.stack().names);
    let (reader, writer) = (cluster.reader(), cluster.writer());
    let set_format = |format: Value| {
        let patch = json!({ "data": { "format_version": format } }).to_string();
        space.kubectl(&["patch", "configmap", &names.journal().name, "--type=merge", "-p", &patch]);
    };
    writer.write_journal(&names, &Journal::default(), None).await.unwrap();
    assert_eq!(space.get(&names.journal())["data"]["format_version"], "2.0");
    set_format(Value::Null);
    assert!(reader.journal(&names).await.unwrap().found().is_some(), "no version is the first format");

    // The newer tool writes the journal while this one waits for its lock.
    writer.lock(&names, "newer", NOW, 3600, unknown).await.unwrap();
    let held = reader.held(&names).await.unwrap().expect("it is held");
    set_format(json!("2.99"));
    let everything =
        || space.kubectl(&["get", "leases,configmaps,secrets,services,statefulsets,pods", "-o", "json"]);
    eventually("the namespace has its ConfigMap", async || {
        everything().contains("kube-root-ca").then_some(())
    })
    .await;
    let before = everything();
    let evidence = "has format 2.99, but this version only reads formats up to 2.0".to_owned();
    let newer = Error::NewerJournal { journal: names.journal(), evidence };
    assert_eq!(refused(writer.lock(&names, "me", NOW, 30, |_| true).await), newer);
    assert_eq!(refused(writer.break_lock(&names, &held, "me", NOW, 30).await), newer);

    let text = format!("[stack]\nname = \"{}\"\nnamespace = \"{}\"\n", names.stack, names.namespace);
    let file = space.file("stack.toml", &text);
    let commands: [&[&str]; 8] = [
        &["apply", "--auto-approve"],
        &["destroy", "--auto-approve"],
        &["release", "--auto-approve"],
        &["unlock", "--force-unlock-of", "newer"],
        &["backup"],
        &["record"],
        &["plan"],
        &["status"],
    ];
    for command in commands {
        let mut tool = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
        let dir = file.parent().expect("a folder");
        let ended =
            tool.args(command).arg(&file).current_dir(dir).env("XDG_STATE_HOME", dir).output().unwrap();
        let said = String::from_utf8_lossy(&ended.stderr).split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(ended.status.code(), Some(1), "{command:?}: {said}");
        says(&said, &["a newer version of etcdctl-stack", "has format 2.99", "upgrade etcdctl-stack"]);
        assert!(!said.contains("delete"), "{command:?}: {said}");
    }
    assert_eq!(everything(), before);
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn lock_is_exclusive_until_it_is_released_or_its_holder_is_known_to_be_dead() {
    let space = Space::new("lock");
    let (cluster, names) = (cluster().await, space.stack().names);
    let writer = cluster.writer();
    let mut mine = writer.lock(&names, "me", NOW, 30, unknown).await.unwrap();
    let locked = |holder: &str, until| Error::Locked { holder: holder.to_owned(), until };
    assert_eq!(refused(writer.lock(&names, "you", later(29), 30, unknown).await), locked("me", later(30)));
    writer.renew(&mut mine, later(20)).await.unwrap();
    assert_eq!(refused(writer.lock(&names, "you", later(49), 30, unknown).await), locked("me", later(50)));
    // According to the clocks it has expired, but it was just renewed.
    let refusal = refused(writer.lock(&names, "you", later(51), 30, unknown).await);
    assert_matches!(refusal, Error::Locked { .. });
    let yours = writer.lock(&names, "you", later(51), 30, |held| held == "me").await.unwrap();
    stale(writer.renew(&mut mine, later(52)).await);
    stale(writer.unlock(mine).await);
    writer.unlock(yours).await.unwrap();
    writer.lock(&names, "me", later(53), 30, unknown).await.unwrap();

    // The answer to a renewal was lost: the version has changed, but not the
    // holder.
    let mut mine = writer.lock(&names, "me", later(200), 30, |held| held == "me").await.unwrap();
    let mut twin = mine.clone();
    writer.renew(&mut twin, later(210)).await.unwrap();
    writer.renew(&mut mine, later(220)).await.unwrap();
    writer.unlock(mine).await.unwrap();
    writer.lock(&names, "me", later(53), 30, unknown).await.unwrap();

    // The lock of a holder that is known to be dead is taken immediately.
    assert_eq!(
        refused(writer.lock(&names, "you", later(54), 30, |held| held == "they").await),
        locked("me", later(83))
    );
    writer.lock(&names, "you", later(54), 30, |held| held == "me").await.unwrap();
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn force_unlock_fails_if_the_lock_was_released_or_reacquired() {
    let space = Space::new("broken");
    let (cluster, names) = (cluster().await, space.stack().names);
    let (reader, writer) = (cluster.reader(), cluster.writer());
    let held = async || reader.held(&names).await.unwrap();
    assert_eq!(held().await, None);
    let mut mine = writer.lock(&names, "me", NOW, 30, unknown).await.unwrap();
    let shown = held().await.expect("it is held");
    assert_eq!((shown.identity.as_str(), shown.since, shown.until), ("me", Some(NOW), later(30)));

    // A renewal does not change the holder.
    writer.renew(&mut mine, later(10)).await.unwrap();
    let taken = writer.break_lock(&names, &shown, "breaker", later(11), 20).await.unwrap();
    stale(writer.renew(&mut mine, later(12)).await);
    let locked = Error::Locked { holder: "breaker".to_owned(), until: later(31) };
    assert_eq!(refused(writer.lock(&names, "you", later(30), 30, unknown).await), locked);
    stale(writer.break_lock(&names, &shown, "again", later(13), 20).await);
    writer.unlock(taken).await.unwrap();
    assert_eq!(held().await, None);
    stale(writer.break_lock(&names, &shown, "again", later(14), 20).await);

    // If the same holder has taken it again, that counts as a change.
    writer.lock(&names, "me", later(40), 30, unknown).await.unwrap();
    stale(writer.break_lock(&names, &shown, "again", later(41), 20).await);
    assert_eq!(held().await.map(|held| held.identity), Some("me".to_owned()));

    space.kubectl(&["label", "lease", &names.lease().name, "etcdctl-stack/stack-"]);
    let refusal = refused(reader.held(&names).await).to_string();
    says(&refusal, &["not the lock of this stack"]);
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn one_concurrent_run_gets_the_lock_and_the_rest_see_it_held() {
    let space = Space::new("race");
    let (cluster, names) = (cluster().await, space.stack().names);
    for round in 0..4 {
        let now = later(round * 100);
        let runs = ["a", "b", "c", "d", "e", "f"].map(|name| {
            let (writer, names) = (cluster.writer(), names.clone());
            async move { writer.lock(&names, name, now, 30, unknown).await }
        });
        let ended = futures::future::join_all(runs).await;
        assert_eq!(ended.iter().filter(|taken| taken.is_ok()).count(), 1, "{ended:?}");
        let heard = ended.iter().filter(|taken| matches!(taken, Err(Error::Locked { .. }))).count();
        assert_eq!(heard, 5, "{ended:?}");
        for lock in ended.into_iter().flatten() {
            cluster.writer().unlock(lock).await.unwrap();
        }
    }
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn released_lease_is_acquired_only_if_it_has_the_stack_label() {
    let space = Space::new("released");
    let (cluster, names) = (cluster().await, space.stack().names);
    let given_back = serde_json::json!({ "holderIdentity": "", "renewTime": "2027-01-15T08:00:00.000000Z", "leaseDurationSeconds": 1 });
    let name = names.lease().name;
    let foreign = space.object(Kind::Lease, &name, serde_json::json!({ "spec": given_back }));
    space.kubectl_with(&foreign.body, &["create"]);
    let refusal = refused(cluster.writer().lock(&names, "me", NOW, 30, unknown).await);
    says(&refusal.to_string(), &[&name, "not the lock of this stack"]);
    space.kubectl(&["label", "lease", &name, &format!("etcdctl-stack/stack={}", names.stack)]);
    cluster.writer().lock(&names, "me", NOW, 30, unknown).await.unwrap();
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn port_forward_to_a_closed_port_reports_the_error_from_the_kubelet() {
    let space = Space::new("forward");
    let reader = cluster().await.reader();
    let pod = space.key(Kind::Pod, "orders-0");
    let missing = reader.forward(&pod, 2379).await.err().expect("no such pod").to_string();
    says(&missing, &["does not exist", "orders-0"]);

    eventually("the service account", async || {
        cluster().await.writer().create(&space.pod("orders-0")).await.ok()
    })
    .await;
    let running = async || {
        let found = reader.pod(&space.stack().names, 0).await;
        found.found().filter(|pod| pod.ready).map(|pod| pod.uid.clone())
    };
    eventually("the pod runs", running).await;
    let mut stream = reader.forward(&pod, 2379).await.unwrap();
    let mut response = Vec::new();
    let said = async {
        stream.write_all(b"hello").await?;
        stream.read_to_end(&mut response).await
    };
    let said = tokio::time::timeout(Duration::from_secs(10), said).await.expect("it ends by itself");
    let error = said.expect_err("nobody listens").to_string();
    says(&error, &["2379", "refused", "orders-0"]);
    kubectl(&["-n", &space.namespace, "delete", "pod", "orders-0", "--force", "--grace-period=0"]);
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn image_pull_failure_is_read_from_pod_events_and_status() {
    let space = Space::new("events");
    let reader = cluster().await.reader();
    let mut pod = space.pod("orders-0");
    let container = &mut pod.body["spec"]["containers"][0];
    container["name"] = "etcd".into();
    container["image"] = "localhost/nobody-made-this:1".into();
    eventually("the service account", async || cluster().await.writer().create(&pod).await.ok()).await;
    let warning_events = async || {
        let uid = reader.pod(&space.stack().names, 0).await.found()?.uid.clone();
        let events = reader.events(&pod.key, &uid).await;
        events.iter().any(|event| event.message.contains("nobody-made-this")).then_some(events)
    };
    let events = eventually("a warning", warning_events).await;
    assert!(events.len() <= 3, "{events:?}");
    let problem = async || {
        let found = reader.pod(&space.stack().names, 0).await;
        found.found().and_then(|pod| pod.problem.clone())
    };
    let problem = eventually("trouble", problem).await;
    assert!(problem.reason.to_string().contains("Image"), "{problem:?}");
}
