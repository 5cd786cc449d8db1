//! Tests stacks whose backups outlive them: a lost stack never comes back empty unasked, and another cluster's
//! snapshots never pass for the stack's own.

use std::{fs, ops::Range};

use jiff::{SignedDuration, civil::DateTime};

use crate::harness::{
    kubernetes::{Place, kubectl, run, says, skip_unless_may_break},
    s3::{IMAGE, KEYS, SECRET, Server, place_with_keys, server, store_keys},
    snapshots::{has, saved},
    typing::quoted,
};

/// The format of the time in a snapshot's name.
const TIME: &str = "%Y%m%dT%H%M%SZ";
const ONE_MEMBER: &str = "[cluster]\nmembers = 1\n[storage]\nsize = '1Gi'\non_destroy = 'delete'\n";

fn with_bucket(server: &Server, rest: &str) -> String {
    format!("{ONE_MEMBER}[backup]\nbucket = 's3://backups'\nendpoint = 'http://{}'\n{rest}", server.address)
}

impl Place {
    pub fn deletes_its_namespace(&self) {
        kubectl(&["delete", "namespace", &self.namespace]).expect(0);
    }

    /// Expects `apply` to refuse an empty cluster, and returns the restore command that it prints.
    #[track_caller]
    fn refuses_to_start_empty(&self) -> Option<String> {
        let refused = self.types(&format!("etcdctl-stack apply {}", self.file.display())).expect(3);
        says(&refused, &["--allow-rollback"]);
        quoted(&refused.stderr, "etcdctl-stack apply").pop()
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn lost_stack_starts_empty_only_with_consent_and_does_not_count_the_old_snapshot() {
    let place = Place::new("lost", ONE_MEMBER);
    place.apply(&[]);
    place.put(&["who", "first"]);
    saved(&place);
    place.deletes_its_namespace();
    place.refuses_to_start_empty().expect("a restore command");

    place.apply(&["--allow-rollback"]);
    let listed = place.types(&format!("etcdctl-stack backups {} --max-age 1h", place.file.display()));
    listed.expect(2);
    let latest =
        place.types(&format!("etcdctl-stack plan {} --restore latest", place.file.display())).expect(1);
    let restore = quoted(&latest.stderr, "etcdctl-stack apply").pop().expect("a restore command");
    place.types(&restore).expect(0);
    assert_eq!(has(&place, "who"), "first");

    place.tool("destroy", &["--auto-approve", "--allow-data-loss", "all"]).expect(0);
    let after_destroy = place.types(&format!("etcdctl-stack plan {}", place.file.display())).expect(0);
    says(&after_destroy, &["was destroyed"]);
}

/// Changes the files that say which Kubernetes cluster the local snapshots came from, by their last two parts.
fn move_snapshots_to(place: &Place, change: impl Fn([&str; 2]) -> String) {
    let files =
        fs::read_dir(place.file.with_file_name("etcdctl-stack/snapshots")).expect("snapshots").flatten();
    for file in Vec::from_iter(files) {
        let path = file.path().display().to_string();
        let Some((start, cluster)) = path.split_once(".kubernetes.v2.") else { continue };
        let cluster = change(cluster.split_once('.').expect("a UID and a context").into());
        fs::rename(&path, format!("{start}.kubernetes.v2.{cluster}")).expect("our own file");
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_latest_finds_a_final_snapshot_but_does_not_choose_between_kubernetes_clusters() {
    let place = Place::applied("fleet", ONE_MEMBER);
    place.put(&["who", "production"]);
    place.tool("destroy", &["--auto-approve", "--allow-data-loss", "all"]).expect(0);
    place.apply(&["--restore", "latest"]);
    assert_eq!(has(&place, "who"), "production");

    // The restore has brought back what the `destroy` gave up, and a rebuilt cluster keeps its context.
    place.deletes_its_namespace();
    place.refuses_to_start_empty().expect("a restore command");
    move_snapshots_to(&place, |[_, context]| format!("before-the-disaster.{context}"));
    let restore = place.refuses_to_start_empty().expect("a restore command");
    move_snapshots_to(&place, |_| "production.elsewhere".to_owned());
    place.tool("plan", &[]).expect(0);

    place.types(&restore).expect(0);
    place.put(&["who", "staging"]);
    saved(&place);
    place.deletes_its_namespace();
    says(&place.tool("plan", &["--restore", "latest"]).expect(1), &["in Kubernetes cluster production"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_bucket_that_only_a_pod_can_read_is_searched_before_an_empty_bootstrap() {
    skip_unless_may_break!("a bucket");
    let server = server();
    let place = place_with_keys(
        "vanished",
        &with_bucket(&server, &format!("image = '{IMAGE}'\nsecret = 'bucket'\n")),
    );
    place.apply(&[]);
    place.put(&["who", "first"]);
    saved(&place);
    place.deletes_its_namespace();
    assert_eq!(place.refuses_to_start_empty(), None, "there is no namespace for a pod");
    place.create_namespace();
    assert_eq!(place.refuses_to_start_empty(), None, "the pod lacks its Secret");
    store_keys(&place, SECRET);
    place.types(&place.refuses_to_start_empty().expect("a restore command")).expect(0);
    assert_eq!(has(&place, "who"), "first");

    place.tool("destroy", &["--auto-approve", "--allow-data-loss", "all"]).expect(0);
    place.apply(&[]);
    assert_eq!(has(&place, "who"), "");
}

/// Copies a snapshot, with its proof and its mark, under the names of so many hours earlier.
pub fn add_older_copies(server: &Server, snapshot: &str, ages: Range<i64>) {
    let bucket = server.dir.path().join("backups");
    let stem = snapshot.trim_start_matches("s3://backups/").trim_end_matches(".db");
    let (start, time) = stem.rsplit_once('-').expect("a time");
    let names = fs::read_dir(&bucket).expect("a bucket").flatten().map(|file| file.file_name());
    let endings: Vec<String> =
        names.filter_map(|name| Some(name.to_str()?.strip_prefix(stem)?.to_owned())).collect();
    let saved_at = DateTime::strptime(TIME, time).expect("a time");
    for hours in ages {
        let time = (saved_at - SignedDuration::from_hours(hours)).strftime(TIME);
        for ending in &endings {
            let copy = bucket.join(format!("{start}-{time}{ending}"));
            fs::hard_link(bucket.join(format!("{stem}{ending}")), copy).expect("a new name");
        }
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_missing_bucket_stops_an_empty_cluster_and_requests_do_not_grow_with_the_number_of_snapshots() {
    skip_unless_may_break!("a bucket");
    let server = server();
    let bucket = server.dir.path().join("backups");
    fs::remove_dir(&bucket).expect("an empty bucket");
    let mut place = Place::new("many", &with_bucket(&server, ""));
    place.variables.extend(KEYS.map(|(name, value)| (name, value.to_owned())));
    says(&place.tool("apply", &["--auto-approve"]).expect(3), &["NoSuchBucket"]);

    fs::create_dir(&bucket).expect("a writable folder");
    place.apply(&[]);
    place.put(&["who", "first"]);
    let snapshot = saved(&place);
    let [few, many] = [1..50, 50..5000].map(|ages| {
        let count = ages.end;
        add_older_copies(&server, &snapshot, ages);
        let before = server.requests().len();
        let began = std::time::Instant::now();
        let planned = run(&mut place.command("plan", &["--restore", "latest"])).expect(3);
        assert!(!planned.stdout.contains("was not searched"), "{}", planned.stdout);
        let requests = server.requests().split_off(before);
        let pages = requests.iter().filter(|line| line.contains("list-type=2")).count();
        println!(
            "{count} snapshots: {} requests, {pages} of them pages, in {:?}",
            requests.len(),
            began.elapsed()
        );
        // Each snapshot has three files, a page has 1,000, and two folders are listed too: changes and records.
        let most = (usize::try_from(count).expect("few") * 3).div_ceil(1000) + 2;
        assert!((3..=most).contains(&pages), "listed twice");
        requests.len() - pages
    });
    assert!(many <= 2 * few, "{many} requests with 5,000 snapshots, and {few} with 50");

    place.deletes_its_namespace();
    place.sees(&["GONE", "--restore"]);
}
