//! Tests the migration of a journal that the last release has written, and what that release does afterwards.

use serde_json::{Value, json};

use super::{LAST_RELEASE, binary, load_image};
use crate::{
    data::{continuous::Streamed, scheduled::job},
    harness::{
        changing::members,
        kubernetes::{Place, says, skip_unless_may_break, wait_until},
        s3::IMAGE,
    },
    trust::revocation::{
        API, GUARD, REMOVE_API, WEB, copy_of, give_aged_certificate, only_web_connects, renew_by_guard,
        start_clients,
    },
};

const AUTH: &str = "[auth]\nenabled = true\n";

fn file(guard_image: &str, clients: &str) -> String {
    format!("{}{AUTH}{}{clients}", members(3), GUARD.replace("etcdctl-stack", guard_image))
}

fn journal(place: &Place) -> Value {
    place.get("configmap", "orders-journal")
}

fn history(place: &Place) -> Vec<Value> {
    place.tool("history", &["--json"]).expect(0).json()["runs"].as_array().cloned().expect("a list")
}

#[test]
#[ignore = "needs a real Kubernetes and earlier releases: make soak"]
fn soak_stack_of_the_last_release_is_migrated_whole_and_that_release_then_refuses_it() {
    skip_unless_may_break!("a guard");
    let earlier_image = load_image(LAST_RELEASE);
    let web = format!("{WEB}[[auth.users]]\nname = \"web\"\nroles = [\"root\"]\n");
    let api = format!("{API}[[auth.users]]\nname = \"api\"\nroles = [\"root\"]\n");
    let mut place = Place::new("orders", &file(&earlier_image, &format!("{api}{web}")));
    let current = std::mem::replace(&mut place.program, binary(LAST_RELEASE));
    place.apply(&[]);
    start_clients(&place, &[("api", &copy_of(&place, "api")), ("web", &copy_of(&place, "web"))]);
    place.write(&file(&earlier_image, &web));
    place.apply(&REMOVE_API);
    let earlier_history = history(&place);
    let before = journal(&place);
    let pods = place.pods();

    place.program = current.clone();
    place.is_blocked_by("plan::guard_image", &[]);
    place.tool("apply", &["--auto-approve"]).expect(3);
    assert_eq!(journal(&place), before);

    place.write(&file(IMAGE, &web));
    place.apply(&[]);
    let after = journal(&place);
    assert_eq!(after["data"]["format_version"], "2.0");
    assert_eq!(after["metadata"]["uid"], before["metadata"]["uid"]);
    let stored: Value = serde_json::from_str(after["data"]["journal"].as_str().expect("text")).expect("JSON");
    assert_eq!(stored["accounts"]["deleted"], json!([{ "user": "api" }]));
    assert_eq!(history(&place)[1..], earlier_history);
    assert_eq!(place.pods().iter().filter(|pod| pods.contains(pod)).count(), 3);
    only_web_connects(&place, 3, &["api"]);
    renew_by_guard(&place, "web");

    place.write(&file(&earlier_image, &web));
    place.apply(&[]);
    earlier_guard_stops(&place);
    place.program = binary(LAST_RELEASE);
    let before = journal(&place);
    for command in ["apply", "destroy", "release"] {
        says(&place.tool(command, &["--auto-approve"]).expect(1), &["2.0"]);
    }
    assert_eq!(journal(&place), before);
    place.program = current;
    place.is_settled(3);
}

#[test]
#[ignore = "needs a real Kubernetes and earlier releases: make soak"]
fn soak_guard_that_was_updated_first_leaves_the_migration_to_apply() {
    skip_unless_may_break!("a guard");
    let mut place = Place::new("orders", &format!("{}{GUARD}", members(1)));
    let current = std::mem::replace(&mut place.program, binary(LAST_RELEASE));
    place.apply(&[]);
    let before = journal(&place);
    wait_until("the guard refuses the journal", 120, || guard_log(&place).contains("earlier format"));
    assert_eq!(journal(&place), before);

    place.program = current;
    place.apply(&[]);
    assert_eq!(journal(&place)["data"]["format_version"], "2.0");
    place
        .kubectl(&["wait", "deployment/orders-guard", "--for=condition=Available", "--timeout=120s"])
        .expect(0);
}

fn guard_log(place: &Place) -> String {
    place.kubectl(&["logs", "deployment/orders-guard"]).stdout
}

fn earlier_guard_stops(place: &Place) {
    wait_until("the earlier guard refuses the journal", 120, || guard_log(place).contains("2.0"));
    let aged = give_aged_certificate(place, "web");
    let before = journal(place);
    wait_until("`status` names the image", 300, || {
        place.tool("status", &[]).stdout.contains("`guard.image`")
    });
    says(&place.tool("plan", &[]), &["`guard.image`"]);
    assert_eq!(copy_of(place, "web"), aged);
    assert_eq!(journal(place), before);
    // The user's `apply` renews the certificate instead.
    place.apply(&[]);
}

#[test]
#[ignore = "needs a real Kubernetes and earlier releases: make soak"]
fn soak_backups_keep_running_on_the_image_of_the_last_release() {
    skip_unless_may_break!("an earlier image");
    let streamed = Streamed::new("orders", 1, "");
    streamed.edit(IMAGE, &load_image(LAST_RELEASE));
    streamed.place.apply(&[]);
    streamed.place.put(&["key", "value"]);
    streamed.is_up_to_date();
    let (has_succeeded, log) = job(&streamed.place, "scheduled");
    assert!(has_succeeded, "{log}");
}
