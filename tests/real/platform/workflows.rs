//! Tests the shipped workflows and `action.yml` on pull requests that add the workflows, create a stack and
//! scale it down.

use std::fs;

use super::act::Repository;
use crate::{
    github::{GitHub, HEAD, Review},
    harness::{
        identities::Identity,
        kubernetes::{Place, says, skip_unless_may_break, wait_until},
        production::{edited, filled_in},
        s3::{self, KEYS, SECRET, store_keys},
    },
    objects::monitoring::kinds,
    server::Server,
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_shipped_workflows_comment_on_a_pull_request_and_apply_the_approved_plan() {
    skip_unless_may_break!("act");
    let (mut place, bucket) = (Place::new("orders", ""), s3::server());
    place.variables.extend(KEYS.map(|(name, value)| (name, value.to_owned())));
    let mut planner = Identity::new(&place, "planner", &["plan-only.yaml", "plan-only-members.yaml"]);
    let deployer = Identity::beside(&place, "deployer", &["apply.yaml"]);
    kinds(&place);
    store_keys(&place, SECRET);
    let repository = Repository::new();

    // The pull request that adds the workflows.
    let github = Server::start(GitHub::default());
    for job in [
        repository.plan(&github, &planner),
        repository.plan_for_fork(&github),
        repository.apply(&github, &deployer),
    ] {
        says(&job.expect(0), &["stacks/ has no stack file"]);
    }
    assert_eq!(github.comments(), 0);

    // The first stack, which needs more permissions than the identities have.
    let file = edited(&filled_in(&place, &bucket), "cpu = \"500m\"", "cpu = \"50m\"");
    repository.set_stack(&file);
    says(
        &repository.plan_for_fork(&github).expect(1),
        &["create one with `etcdctl-stack record stacks/orders.toml`"],
    );
    repository.plan(&github, &planner).expect(1);
    comment_says(
        &github,
        &[
            "**blocked**",
            "18 of ",
            "deployments.apps",
            "`deploy/apply-guard.yaml`",
            "`deploy/monitoring.yaml`",
        ],
    );
    planner.add("apply-guard.yaml");
    planner.add("monitoring.yaml");
    wait_until("the permissions are known", 30, || {
        planner.kubectl(&["get", "podmonitor", "orders"]).stderr.contains("NotFound")
    });
    repository.plan(&github, &planner).expect(0);
    comment_says(
        &github,
        &["to create", "voters 0 → 3", "StatefulSet `orders`", &format!("for `{}`", &HEAD[..12])],
    );

    github.board().rules.merged = true;
    says(&repository.apply(&github, &deployer).expect(1), &["nobody with write access has approved"]);
    says(&place.kubectl(&["get", "statefulset", "orders"]).expect(1), &["NotFound"]);
    approve(&github);
    says(&repository.apply(&github, &deployer).expect(0), &["approved by bob"]);
    let comment = comment_says(&github, &["### ✅ `orders`", "applied, "]);
    assert_eq!(comment.lines().nth(1).map(|heading| heading.matches(" steps").count()), Some(1), "{comment}");
    fs::write(&place.file, &file).expect("a writable file");
    place.is_settled(3);

    // Another pull request scales down. The runner's disk is thrown away, so the snapshot has to be in the bucket.
    let github = Server::start(GitHub::default());
    // The repair `space` needs three members.
    let file = edited(&edited(&file, "members = 3", "members = 1"), ", \"space\"]", "]");
    repository.set_stack(&file);
    repository.plan(&github, &planner).expect(0);
    comment_says(&github, &["voters 3 → 1", "s3://backups/etcd"]);
    let before = snapshots(&bucket);
    approve(&github);
    github.board().rules.merged = true;
    repository.apply(&github, &deployer).expect(0);
    let saved = snapshots(&bucket).into_iter().filter(|name| !before.contains(name)).collect::<Vec<_>>();
    let comment = comment_says(&github, &["### ✅ `orders`", "applied, "]);
    assert!(
        saved.iter().any(|name| comment.contains(&format!("s3://backups/etcd/{name}"))),
        "{saved:?}\n{comment}"
    );
    fs::write(&place.file, &file).expect("a writable file");
    place.is_settled(1);
}

/// The only comment, which has all of these words.
#[track_caller]
fn comment_says(github: &Server<GitHub>, words: &[&str]) -> String {
    let comments = github.board().rules.comments.clone();
    let [only] = &comments[..] else { panic!("not one comment: {comments:#?}") };
    for word in words {
        assert!(only.body.contains(word), "`{word}` is not in:\n{}", only.body);
    }
    only.body.clone()
}

fn approve(github: &Server<GitHub>) {
    let rules = &mut github.board().rules;
    rules.now += 1;
    rules.reviews.push(Review {
        login: "bob",
        state: "APPROVED",
        commit: HEAD,
        at: rules.now,
        association: "MEMBER",
    });
}

/// The names of the snapshots in the bucket. The production stack file compresses them.
fn snapshots(bucket: &s3::Server) -> Vec<String> {
    let files = fs::read_dir(bucket.folder.path().join("backups/etcd")).into_iter().flatten().flatten();
    files
        .map(|file| file.file_name().to_string_lossy().into_owned())
        .filter(|name| name.ends_with(".db.zst"))
        .collect()
}
