//! Tests compatibility with earlier releases of the tool. `tests/run soak-releases` builds their binaries
//! in the directory that `EARLIER_RELEASES` names.

mod migration;

use std::{env, path::PathBuf, process::Command};

use crate::data::{
    disagreeing::advised,
    months,
    retention::{SHORTER_HISTORY, back_up, listed},
    scheduled::job,
};
use crate::harness::{
    changing::members,
    killing::{When, apply_killed},
    kubernetes::{Place, run, says, skip_unless_may_break},
    load::Load,
    s3::{IMAGE, SECRET, server, store_keys, with_keys},
    snapshots::{ALLOWED, has, saved},
};
use crate::incidents::on_call::advised_value;

/// The releases whose pods Argo CD may prune, and those whose pod template is not today's.
const UNPROTECTED: [&str; 2] = ["4fbea02", "834a619"];
const EARLIER_TEMPLATE: [&str; 3] = ["4fbea02", "834a619", "69531b2"];
const LAST_RELEASE: &str = "7b646fe";

pub fn binary(release: &str) -> PathBuf {
    PathBuf::from(env::var_os("EARLIER_RELEASES").expect("tests/run sets it")).join(release)
}

/// Gives the nodes an image of an earlier release, and returns the image's name.
pub fn load_image(release: &str) -> String {
    let image = format!("etcdctl-stack:{release}");
    run(Command::new("tests/cluster/load-tool").arg(binary(release)).arg(&image).env_remove("KUBECONFIG"))
        .expect(0);
    image
}

#[test]
#[ignore = "needs a real Kubernetes and earlier releases: make soak"]
fn soak_stack_of_the_last_release_needs_no_restart_and_the_advised_edit_upgrades_its_etcd() {
    let mut place = Place::new("patched", "");
    let current = std::mem::replace(&mut place.program, binary(LAST_RELEASE));
    place.apply(&[]);
    place.program = current;
    place.tool("plan", &["--detailed-exitcode"]).expect(0);

    let status = place.tool("status", &["--detailed-exitcode"]).expect(2);
    says(&status, &["etcd#22867", "etcd#23097"]);
    let version = advised_value(&status.stdout, "cluster.version").expect("an edit");
    let load = Load::start(&place);
    place.write(&format!("[cluster]\nversion = \"{version}\"\n"));
    place.apply(&[]);
    load.finish("the advised patch release");
    place.is_settled(3);
    let status = place.status();
    assert_eq!([0, 1, 2].map(|ordinal| &status["members"][ordinal]["version"]), [&version; 3]);
    assert!(!status["attention"].to_string().contains("etcd#"), "{status}");
}

#[test]
#[ignore = "needs a real Kubernetes and earlier releases: make soak"]
fn soak_scale_up_started_by_an_earlier_release_resumes_without_a_restart() {
    // One release for each pod template. `tests/releases/` plans the stacks of all releases.
    for release in EARLIER_TEMPLATE.into_iter().chain([LAST_RELEASE]) {
        println!("release {release}");
        let mut place = Place::new("earlier", &members(3));
        let current = std::mem::replace(&mut place.program, binary(release));
        place.apply(&[]);
        place.etcdctl(&["put", "key", "value"]).expect(0);
        place.write(&members(5));
        assert!(apply_killed(&place, When::AfterSteps(3), &[]));
        let pods = place.pods();
        assert_eq!(pods.len(), 4);

        place.program = current;
        let names_new_defaults = |command: &str| {
            let said =
                place.tool(command, &[]).expect(0).stdout.split_whitespace().collect::<Vec<_>>().join(" ");
            assert_eq!(
                said.contains("postponed until all members restart"),
                EARLIER_TEMPLATE.contains(&release),
                "{said}"
            );
        };
        says(&place.tool("plan", &[]).expect(0), &["No restart."]);
        names_new_defaults("plan");
        place.apply(&[]);
        place.is_settled(5);
        assert_eq!(place.pods()[..3], pods[..3]);
        // With the oldest release's template, the container of a joining member may exit once.
        assert_eq!(place.uid("pod", "earlier-3"), pods[3].1);
        let pods = place.pods();
        let exposed = place.pods().into_iter().filter(|_| UNPROTECTED.contains(&release));
        assert_eq!(
            place.unprotected("all,secret,configmap,pvc,pdb"),
            exposed.map(|pod| format!("Pod/{}", pod.0)).collect::<Vec<_>>()
        );
        names_new_defaults("status");
        place.tool("plan", &["--drift"]).expect(0);

        place.kubectl(&["delete", "statefulset", &place.name, "--cascade=orphan"]).expect(0);
        place.apply(&[]);
        place.is_settled(5);
        assert_eq!(place.pods(), pods);

        place.apply(&["--restart"]);
        assert_eq!(place.unprotected("pod"), Vec::<String>::new());
        assert!(!place.tool("plan", &["--detailed-exitcode"]).expect(0).stdout.contains("new defaults"));
        says(&place.etcdctl(&["get", "key"]), &["value"]);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_data_from_a_restore_that_an_earlier_release_undid_needs_approval_to_be_served() {
    let mut place = Place::new("undone", &members(1));
    let current = std::mem::replace(&mut place.program, binary(LAST_RELEASE));
    place.apply(&[]);
    place.apply(&[&["--restore", &saved(&place)], &ALLOWED[..]].concat());
    place.etcdctl(&["put", "key", "new"]).expect(0);
    // This release does not update the record on the PVCs.
    place.program = binary("e6660dd");
    place.apply(&[&["--restore", "previous"], &ALLOWED[..]].concat());
    place.etcdctl(&["put", "key", "newest"]).expect(0);
    place.tool("destroy", &["--auto-approve"]).expect(0);
    place.program = current;
    place.tool("plan", &[]).expect(0);

    place.kubectl(&["delete", "configmap", "undone-journal"]).expect(0);
    says(
        &place.tool("apply", &["--auto-approve"]).expect(3),
        &[&format!("in the directory `{}`", place.named_directory()), "--allow-rollback"],
    );
    place.types(&advised(&place, " 1. ")).expect(0);
    assert_eq!(has(&place, "key"), "newest");
}

#[test]
#[ignore = "needs a real Kubernetes and earlier releases: make soak"]
fn soak_outdated_backup_image_rejects_new_options_and_deletes_no_snapshots() {
    skip_unless_may_break!("an earlier image");
    let earlier = &load_image("fb603f9");
    let server = server();
    let place = months::with_an_old_snapshot("outdated", &server);
    let stored = || {
        let listed = with_keys(&place, "backups", &["--json"]).expect(0).json();
        Vec::from_iter(listed.as_array().expect("a list").iter().map(|row| row["path"].clone()))
    };
    let before = stored();
    for (name, key) in [("daily", "keep_daily = 2"), ("compress", "compress = true")] {
        place.write(&months::file(&server, earlier, key));
        let applied = place.tool("apply", &[&["--auto-approve"], &SHORTER_HISTORY[..]].concat());
        says(&applied.expect(5), &["Update `backup.image`"]);
        let (succeeded, log) = job(&place, name);
        assert!(!succeeded && log.contains("unexpected argument"), "{log}");
        place.kubectl(&["delete", "job", name, "--cascade=foreground"]).expect(0);
        says(&place.tool("status", &["--detailed-exitcode"]).expect(2), &["Update `backup.image`"]);
        assert_eq!(stored(), before);
    }
    place.write(&months::file(&server, IMAGE, "compress = true"));
    says(&place.apply(&[]), &["the backup has passed its test"]);
    assert!(!place.tool("status", &[]).stdout.contains("`backup.image`"));
}

#[test]
#[ignore = "needs a real Kubernetes and earlier releases: make soak"]
fn soak_backups_from_before_install_marks_are_still_pruned_and_restored() {
    skip_unless_may_break!("an earlier image");
    let image = load_image("530aeec");
    let earlier = image.as_str();
    let server = server();
    let file = |image: &str| months::file(&server, image, "").replace("keep = 1", "keep = 3");
    let mut place = Place::new("unmarked", &file(earlier));
    let current = std::mem::replace(&mut place.program, binary("530aeec"));
    place.create_namespace();
    store_keys(&place, SECRET);
    place.apply(&[]);
    let write_and_back_up = |place: &Place, name: &str| {
        place.put(&["key", name]);
        back_up(place, name).matches("Deleted ").count()
    };
    assert_eq!(["one", "two", "three"].map(|name| write_and_back_up(&place, name)), [0, 0, 0]);
    let member = place.uid("pod", "unmarked-0");

    // Either image deletes exactly one snapshot per backup, whichever image saved that snapshot.
    place.program = current;
    for (name, image) in
        [("four", earlier), ("five", IMAGE), ("six", earlier), ("seven", IMAGE), ("eight", earlier)]
    {
        place.write(&file(image));
        says(&place.apply(&[]), &["No restart. No data is deleted."]);
        assert_eq!(write_and_back_up(&place, name), 1, "{name}");
    }
    assert_eq!(
        Vec::from_iter(listed(&place, "install").iter().map(|id| id.is_string())),
        [false, true, false]
    );
    assert_eq!(place.uid("pod", "unmarked-0"), member);

    let oldest = listed(&place, "path").remove(2);
    let refused = place.tool("backups", &["--auto-approve", "--delete", oldest.as_str().expect("a path")]);
    says(&refused.expect(1), &["earlier images cannot delete"]);
    place.write(&file(IMAGE));
    place.apply(&[&["--restore", "latest"], &ALLOWED[..]].concat());
    assert_eq!(has(&place, "key"), "eight");
}
