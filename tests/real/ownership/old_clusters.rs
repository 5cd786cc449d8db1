//! Tests in-place adoption of clusters that older Helm charts created, while clients write.

use std::{
    fs,
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use crate::harness::{
    audit::{lines, writes},
    identities::Identity,
    killing::kill,
    kubernetes::{Ended, Place, run, says, signal, wait_until},
    load::Load,
};

mod bitnami_guide;
mod by_hand;
mod flux;
mod git_ops;
mod going_back;
mod known_parent;
mod manifests;
mod own_keys;
mod printed;
mod self_signed;
mod subcharts;
mod untrusted;

/// A cluster as an older chart makes it, which serves.
fn made_by(chart: &str, name: &str) -> Place {
    let place = Place::with_namespace(name, "");
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/real/ownership/old_clusters");
    let file = chart.trim_end_matches("-without-volumes").trim_end_matches("-with-3.3");
    let mut objects = dir.join(format!("{file}.yaml"));
    if chart.ends_with("-without-volumes") {
        objects = without_volumes(&place, &objects);
    }
    if chart.ends_with("-with-3.3") {
        let text = fs::read_to_string(&objects).expect("a file").replace("old-etcd:3.4", "old-etcd:3.3");
        objects = place.file.with_file_name("with-3.3.yaml");
        fs::write(&objects, text).expect("a writable folder");
    }
    match chart {
        "incubator-0.4" => install(&place, &objects),
        "etcd-cluster" => {
            run(Command::new("bash").args(["-c", CERTIFICATES]).env("NAMESPACE", &place.namespace)).expect(0);
            place.kubectl(&["apply", "--field-manager=helm", "-f", &objects.to_string_lossy()]).expect(0);
        }
        _ => drop(
            place.kubectl(&["apply", "--field-manager=helm", "-f", &objects.to_string_lossy()]).expect(0),
        ),
    }
    wait_until("three members are Ready", 90, || (0..3).all(|one| place.is_ready(&place.member(one))));
    // Without a probe, a pod is Ready before its member is.
    let health = match chart {
        "etcd-cluster" => ". /scripts/common.sh; etcdctl --endpoints https://localhost:32379 endpoint health",
        _ => "etcdctl endpoint health",
    };
    let serves = |one| place.kubectl(&["exec", &place.member(one), "--", "sh", "-c", health]).code == 0;
    wait_until("every member serves", 120, || (0..3).all(serves));
    place
}

/// The same objects, with folders that go with their pods.
fn without_volumes(place: &Place, objects: &Path) -> PathBuf {
    let text = fs::read_to_string(objects).expect("a file");
    let (rest, _) = text.split_once("  volumeClaimTemplates:").expect("claims come last");
    let changed = place.file.with_file_name("without-volumes.yaml");
    let text = format!("{rest}      volumes: [{{ name: datadir, emptyDir: {{}} }}]\n");
    fs::write(&changed, text).expect("a writable folder");
    changed
}

/// Installs these objects as a Helm release.
fn install(place: &Place, objects: &Path) {
    let chart = place.file.with_file_name("chart");
    fs::create_dir_all(chart.join("templates")).expect("a writable folder");
    fs::write(chart.join("Chart.yaml"), "apiVersion: v2\nname: etcd\nversion: 0.4.0\n").expect("a file");
    fs::copy(objects, chart.join("templates/all.yaml")).expect("a file");
    helm(place, &["install", "orders", &chart.to_string_lossy()]).expect(0);
}

fn helm(place: &Place, arguments: &[&str]) -> Ended {
    run(Command::new("helm").args(["--namespace", &place.namespace]).args(arguments))
}

/// The ID and the name of every member.
fn members(place: &Place) -> Vec<String> {
    members_by(place, "etcdctl")
}

fn members_by(place: &Place, program: &str) -> Vec<String> {
    let list = place.kubectl(&["exec", &place.member(0), "--", program, "member", "list"]);
    let started = list.stdout.lines().filter(|line| line.contains("started"));
    let named = started.map(|line| line.split(", ").step_by(2).take(2).collect::<Vec<_>>().join(" "));
    let mut all: Vec<String> = named.collect();
    all.sort();
    all
}

/// One CA, and one certificate for servers, members and clients.
const CERTIFICATES: &str = r#"
set -e
cd "$(mktemp -d)"
key=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes)
openssl req -x509 "${key[@]}" -days 3650 -subj /CN=etcd-cluster-ca -keyout ca.key -out ca.crt 2> /dev/null
zone=etcd-cluster.$NAMESPACE.svc
printf 'extendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=DNS:localhost,IP:127.0.0.1,DNS:%s,DNS:*.%s' $zone $zone > leaf
openssl req "${key[@]}" -subj /CN=server -keyout tls.key -out tls.csr 2> /dev/null
openssl x509 -req -in tls.csr -CA ca.crt -CAkey ca.key -days 3650 -extfile leaf -out tls.crt 2> /dev/null
kubectl -n "$NAMESPACE" create secret generic etcd-cluster-server --from-file=ca.crt --from-file=tls.crt --from-file=tls.key
"#;

/// Lets the tool write the stack file.
#[track_caller]
fn described(place: &Place) {
    fs::remove_file(&place.file).expect("a file of this test");
    let from = format!("{}/{}", place.namespace, place.name);
    // Pods of older charts are Ready before their members are.
    wait_until("the members answer", 40, || place.tool("init", &["--from", &from]).code == 0);
}

/// Writes the stack file, and checks that other PodDisruptionBudgets on the pods block the adoption before it writes
/// anything, even the lock.
#[track_caller]
fn refused_without_a_write(place: &Place) {
    let selectors =
        [("old", "app=etcd"), ("by-expression", "app in (etcd)"), ("unrelated", "app=etcd,tier in (proxy)")];
    for (name, selector) in selectors {
        place.kubectl(&["create", "pdb", name, "--selector", selector, "--min-available=2"]).expect(0);
    }
    described(place);
    let log = crate::harness::own_cluster::audit_log();
    let from = log.as_deref().map(lines);
    let set = format!("StatefulSet/{}", place.name);
    let refused = place.tool("apply", &["--auto-approve", "--adopt", &set]).expect(3);
    says(&refused, &["plan::adopt_cluster", "`old`", "`by-expression`"]);
    if let (Some(log), Some(from)) = (log, from) {
        assert_eq!(writes(&log, from, &place.namespace), [""; 0]);
    }
    // `unrelated` stays, and must not block the adoption that follows.
    place.kubectl(&["delete", "pdb", "old", "by-expression"]).expect(0);
}

/// Adopts a cluster as the tool describes it, with clients that go on writing.
#[track_caller]
fn adopted(place: &Place) -> Load {
    let set = format!("StatefulSet/{}", place.name);
    described(place);
    let has_tls = fs::read_to_string(&place.file).expect("a stack file").contains("[tls.existing]");
    let load = if has_tls { Load::start(place) } else { Load::without_tls(place) };
    place.tool("apply", &["--auto-approve", "--adopt", &set]).expect(0);
    load
}

/// Adopts a cluster until its stop hooks are disarmed, and then ends the run.
#[track_caller]
fn interrupted_before_a_restart(place: &Place) {
    let set = format!("StatefulSet/{}", place.name);
    let mut run = place.apply_command();
    let mut run = run.args(["--adopt", &set]).stdout(Stdio::null()).spawn().expect("the tool starts");
    let mut said = BufReader::new(run.stderr.take().expect("piped")).lines().map_while(Result::ok);
    assert!(said.any(|line| line.contains("preStop hook")), "it ended before");
    signal(&run, "-INT");
    said.for_each(drop);
    assert_eq!(run.wait().expect("it ran").code(), Some(130));
}

#[track_caller]
fn is_adopted(place: &Place) {
    wait_until("three members serve", 30, || members(place).len() == 3);
    let before = members(place);
    adopted(place).finish("adopting");
    wait_until("the same members serve", 30, || members(place) == before);
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_incubator_0_4_cluster_is_adopted_although_members_remove_themselves_on_stop() {
    let place = made_by("incubator-0.4", "orders-etcd");
    is_adopted(&place);
    // Helm would delete whatever its release lists.
    let pods = place.pods();
    says(&helm(&place, &["uninstall", "orders"]).expect(1), &["release: not found"]);
    let chart = place.file.with_file_name("chart");
    says(
        &helm(&place, &["upgrade", "--install", "orders", &chart.to_string_lossy()]).expect(1),
        &["cannot be imported into the current release"],
    );
    assert_eq!(place.pods(), pods);
}

/// The commands of docs/migrating.md.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_adoption_can_be_reverted_to_helm_before_the_first_restart() {
    let place = made_by("incubator-0.4", "orders-etcd");
    wait_until("three members serve", 30, || members(&place).len() == 3);
    let (pods, before) = (place.pods(), members(&place));
    described(&place);
    // Before there is any certificate.
    place.tool("connect", &["--", "etcdctl", "endpoint", "health"]).expect(0);
    interrupted_before_a_restart(&place);
    place.tool("release", &["--auto-approve"]).expect(0);
    place.kubectl(&["label", "secret", "-l", "name=orders", "owner=helm"]).expect(0);
    place.kubectl(&["delete", "statefulset", "orders-etcd", "--cascade=orphan"]).expect(0);
    let chart = place.file.with_file_name("chart");
    helm(&place, &["upgrade", "orders", &chart.to_string_lossy()]).expect(0);
    assert_eq!(place.pods(), pods);
    wait_until("the same members serve", 30, || members_by(&place, "etcdctl.real") == before);
}

/// The default of both charts of `incubator/etcd`: a member lives as long as its pod.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_adopted_members_without_volumes_get_pvcs_one_by_one_and_then_tls() {
    let place = made_by("incubator-0.7-without-volumes", "orders-etcd");
    described(&place);
    let load = Load::without_tls(&place);
    // The controller of our StatefulSet creates no pod above the first one that lacks a volume.
    // At once: the next step takes a member's data away.
    let mut adopt = place.apply_command();
    let mut child = adopt
        .args(["--adopt", "StatefulSet/orders-etcd"])
        .stdout(Stdio::null())
        .spawn()
        .expect("the tool starts");
    let mut progress = BufReader::new(child.stderr.take().expect("piped")).lines().map_while(Result::ok);
    let ours = ["the controller to observe", "replace StatefulSet/"];
    assert!(progress.any(|line| ours.iter().any(|words| line.contains(words))), "it ended before");
    kill(&mut child);
    wait_until("the first has a claim that it does not use", 60, || {
        place.kubectl(&["get", "pvc", "data-orders-etcd-0"]).code == 0
    });
    place.delete_pods(&["orders-etcd-1", "--grace-period=1"]);
    // The first member runs 3.5 and the last one 3.4, which crashes on requests that it does not know.
    let mut child = place.apply_command().stdout(Stdio::null()).spawn().expect("the tool starts");
    let mut progress = BufReader::new(child.stderr.take().expect("piped")).lines().map_while(Result::ok);
    assert!(progress.any(|line| line.contains("promote orders-etcd-0 once")), "it ended before");
    kill(&mut child);
    place.tool("plan", &[]).expect(0);
    let last = place.status()["members"][2].clone();
    assert!(last["version"].as_str().is_some_and(|version| version.starts_with("3.4")), "{last}");
    place.tool("apply", &["--auto-approve", "--lock-timeout", "60s"]).expect(0);
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
    let text = fs::read_to_string(&place.file).expect("a stack file");
    let with_tls = text.replace("mode = \"off\"", "mode = \"mutual\"");
    assert_ne!(with_tls, text);
    fs::write(&place.file, with_tls).expect("a writable file");
    place.tool("apply", &["--auto-approve"]).expect(0);
    load.finish("giving volumes and TLS");
    wait_until("three members serve", 30, || members(&place).len() == 3);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn bitnami_cluster_is_adopted_with_its_services_and_passwords() {
    let place = made_by("bitnami", "cache-etcd");
    let enable = "etcdctl user add root:$ETCD_ROOT_PASSWORD; etcdctl user grant-role root root &&
                  etcdctl auth enable";
    wait_until("auth is enabled", 30, || {
        place.kubectl(&["exec", &place.member(0), "--", "sh", "-c", enable]).code == 0
    });
    // The chart sets its options as variables.
    described(&place);
    let text = fs::read_to_string(&place.file).expect("a stack file");
    for (right, wrong, why) in [
        ("accept_plain = true", "accept_plain = false", "plan::clients_cut_off"),
        ("data_dir = \"data\"", "data_dir = \"other\"", "its data directory is `data`"),
    ] {
        fs::write(&place.file, text.replace(right, wrong)).expect("a writable file");
        says(&place.tool("plan", &["--adopt", "StatefulSet/cache-etcd"]).expect(3), &[why]);
    }
    is_adopted(&place);
    assert_eq!(place.status()["auth"], true);
    let read = ["exec", "cache-etcd-0", "--", "etcdctl", "get", "a"];
    says(&place.kubectl(&read).expect(1), &["permission denied"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_adopted_from_the_etcd_cluster_chart_keep_their_certificates_and_get_pvcs() {
    let place = made_by("etcd-cluster", "etcd-cluster");
    let load = adopted(&place);
    load.finish("giving volumes with TLS");
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
}

/// etcd is upgraded by one minor version at a time, past the two traps in docs/migrating.md.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_etcd_3_3_cluster_is_adopted_with_the_shipped_roles_and_upgrades_to_3_6() {
    let place = made_by("kubernetes-etcd-cluster-with-3.3", "etcd");
    refused_without_a_write(&place);
    let deployer = Identity::beside(&place, "deployer", &["apply.yaml", "adopt.yaml"]);
    let text = fs::read_to_string(&place.file).expect("a stack file");
    // The mark below comes from replaying a join, which a raft snapshot on 3.4 would hide.
    let here = text
        .replace("gcr.io/etcd-development/etcd\"", "localhost/old-etcd\"\ntag = \"3.4\"")
        .replace("\n[etcd]\n", "\n[etcd]\nsnapshot_count = 100000\n");
    fs::write(&place.file, here).expect("a writable file");
    let load = Load::without_tls(&place);
    deployer.tool("apply", &["--auto-approve", "--adopt", "StatefulSet/etcd"]).expect(0);
    load.finish("from 3.3 to 3.4");
    says(&place.tool("backup", &[]).expect(1), &["`etcdutl`"]);
    // It joins after the last write, so etcd 3.5 will mark it as removed.
    let replace = ["--auto-approve", "--replace", "etcd-0", "--allow-data-loss", "data-etcd-0"];
    place.tool("apply", &replace).expect(0);
    let (before, rest) = text.split_once("\n[image]\n").expect("another image");
    let (_, after) = rest.split_once("\n\n").expect("another table");
    let without_v2 = format!("{before}\n{after}")
        .replace("enable-v2", "# enable-v2")
        .replace("\n[etcd]\n", "\n[etcd]\nsnapshot_count = 1\n");
    let want = |version: &str| {
        fs::write(&place.file, without_v2.replace("3.4.35", version)).expect("a writable file");
    };
    want("3.5.37");
    place.tool("apply", &["--auto-approve"]).expect(0);
    let pods = place.pods();
    want("3.6.18");
    says(&place.tool("apply", &["--auto-approve"]).expect(5), &["etcd 3.6 would reject etcd-0,"]);
    assert_eq!(place.pods(), pods);
    want("3.5.37");
    place.tool("apply", &replace).expect(0);
    want("3.6.18");
    place.tool("apply", &["--auto-approve"]).expect(0);
    assert_eq!(place.status()["members"][0]["version"], "3.6.18");
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
}
