//! Tests that `history` says who changed what.

use std::process::Command;

use serde_json::json;

use crate::harness::{
    identities::Identity,
    kubernetes::{Place, run, says},
};

const ONE_MEMBER: &str = "[cluster]\nmembers = 1\n";

fn git(place: &Place, arguments: &[&str]) -> String {
    let mut git = Command::new("git");
    git.current_dir(place.file.with_file_name("")).args([
        "-c",
        "user.name=a",
        "-c",
        "user.email=a@example.com",
    ]);
    run(git.args(arguments)).expect(0).stdout.trim().to_owned()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_history_names_the_identity_the_commit_and_what_changed_but_no_values() {
    let place = Place::new("audited", ONE_MEMBER);
    let deployer = Identity::new(&place, "deployer", &["apply.yaml"]);
    git(&place, &["init"]);
    git(&place, &["add", &place.file.to_string_lossy()]);
    git(&place, &["commit", "-m", "add the stack"]);
    deployer.tool("apply", &["--auto-approve"]).expect(0);

    place.write(&format!(
        "{ONE_MEMBER}[etcd.extra_env]\nNOTE = 'a-value'\n[[tls.users]]\nname = 'app'\n[auth]\nenabled = true\n\
         roles = [{{ name = 'reader', permissions = [{{ access = 'read', prefix = 'a-value' }}] }}]\n\
         users = [{{ name = 'app', roles = ['reader'] }}]"
    ));
    place.apply(&["--allow-downtime"]);
    place.apply(&[]);

    let text = place.tool("history", &[]).expect(0);
    println!("{}", text.stdout);
    says(&text, &[&deployer.user, "etcd.extra_env.NOTE", "reader"]);
    let history = place.tool("history", &["--json"]).expect(0);
    assert!(!history.stdout.contains("a-value"));
    let history = history.json();
    let [unchanged, second, first] = [0, 1, 2].map(|index| &history["runs"][index]["audit"]);
    let admin = place.kubectl(&["auth", "whoami", "-o", "json"]).expect(0).json();
    assert!(unchanged.is_null());
    assert_eq!(second["kubernetes_user"], admin["status"]["userInfo"]["username"]);
    assert_eq!(second["commit"]["has_uncommitted_changes"], true);
    assert_eq!(first["kubernetes_user"], deployer.user);
    assert_eq!(
        first["commit"],
        json!({ "id": git(&place, &["rev-parse", "HEAD"]), "has_uncommitted_changes": false })
    );
}
