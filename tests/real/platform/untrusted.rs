//! Tests that the plan job of a pull request contacts no server that its stack files name, and reveals no Secret,
//! foreign annotation or etcd key.

use std::fs;

use super::act::Repository;
use crate::harness::{
    changing::members,
    identities::Identity,
    killing::interrupted_in,
    kubernetes::{Place, says, skip_unless_may_break},
    s3::{self, with_keys},
};

const MARKER: &str = "hunter2marker";

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_plan_job_reveals_no_secret_annotation_or_key_and_contacts_no_backup_endpoint() {
    skip_unless_may_break!("act");
    let place = Place::new("orders", &members(1));
    let planner = Identity::new(&place, "planner", &["plan-only.yaml", "plan-only-members.yaml"]);
    place.apply(&[]);
    interrupt_restore_of_a_marked_key(&place);
    place.kubectl(&["annotate", "service", "orders", &format!("example.com/token={MARKER}")]).expect(0);
    let on_one_line = format!("-----BEGIN PRIVATE KEY----- {MARKER} -----END PRIVATE KEY-----");
    let keys = ["ca.crt", "tls.crt", "tls.key"].map(|key| format!("--from-literal={key}={on_one_line}"));
    place.kubectl(&["create", "secret", "generic", "theirs", &keys[0], &keys[1], &keys[2]]).expect(0);

    let server = s3::server();
    let backup = format!("[backup]\nbucket = 's3://backups'\nendpoint = 'http://{}'\n", server.address);
    let with_bucket = place.beside("bucket", &(members(1) + &backup));
    let with_secret = place.beside("secret", &(members(1) + "[tls.existing]\nclient_secret = 'theirs'\n"));
    place.write(&format!("{}{backup}[service]\nannotations.'example.com/token' = 'mine'\n", members(1)));
    let text = |place: &Place| fs::read_to_string(&place.file).expect("a file");
    let repository = Repository::new();
    let request = repository.open_pull_request(&[
        ("stacks/orders.toml", &text(&place)),
        ("stacks/bucket.toml", &text(&with_bucket)),
        ("stacks/secret.toml", &text(&with_secret)),
    ]);

    // The log begins with a line that is no request.
    let log_before = server.requests();
    let job = request.plan(&planner).expect(1);
    says(
        &job,
        &["put back 1 key", "example.com/token", "the PEM text is malformed", "does not read backups"],
    );
    assert_eq!(server.requests(), log_before);
    assert_eq!(request.github.comments(), 3);
    let comments = format!("{:?}", request.github.board().rules.comments);
    // The PEM parser quotes text as a list of byte values.
    let as_bytes = format!("{:?}", MARKER.as_bytes()).replace(['[', ']'], "");
    for published in [job.stdout, job.stderr, comments, repository.artifacts()] {
        assert!(!published.contains(MARKER) && !published.contains(&as_bytes), "{published}");
    }

    // A trusted plan reads the bucket, and is still the plan that the comment offers for approval.
    let trusted = with_keys(&with_bucket, "plan", &["--json"]).expect(0).json();
    assert_ne!(server.requests(), log_before);
    let digest = trusted["digest"].as_str().expect("a digest");
    assert!(request.github.board().rules.comments.iter().any(|comment| comment.body.contains(digest)));
}

/// Leaves an unfinished run that would restore a key with the marker in its name and value.
fn interrupt_restore_of_a_marked_key(place: &Place) {
    let key = format!("/app/{MARKER}");
    let written = place.etcdctl(&["put", &key, MARKER, "--write-out=json"]).expect(0).json();
    place.etcdctl(&["del", &key]).expect(0);
    let revision = format!("@{}", written["header"]["revision"]);
    let restore = ["--restore", &revision, "--prefix", "/app/"];
    says(&place.tool("plan", &restore).expect(0), &[MARKER]);
    interrupted_in(place, &restore, "snapshot");
}
