//! Untrusted text must not inject commands or arguments into the commands that `plan` and `status`
//! suggest.
//!
//! Each test prints its output with a harmless word in every untrusted field, and again with random
//! shell syntax in those fields. bash splits the commands in both outputs into arguments, which must
//! differ only in that word.

use std::process::Command;

use etcdctl_stack::{
    output::render::{self, About, Style},
    plan::{Allowances, PlanInputs},
    report::status,
    value::{
        access::{Auth, User},
        command::Target,
    },
    world::observed::{
        Conflict, DryRun, Fetched, HelmRelease, Lookup, PartOfRelease, PreviousOwner, Rejection,
        journal::RunRecord,
    },
};
use proptest::{collection::vec, prelude::*, sample::select, test_runner::RngSeed};
use serde_json::json;

use crate::{
    harness::{
        edits::sets,
        faults::dies,
        records::run,
        rendering,
        worlds::{NOW, World},
    },
    ownership::adopting_clusters::theirs,
};

const HARMLESS: &str = "harmless";

const PIECES: [&str; 16] = [
    "'",
    "\"",
    "`",
    "\\",
    " ",
    "  ",
    "\n",
    "$(echo a)",
    "$A",
    ";echo a",
    "*",
    "\u{202e}",
    "`kubectl get a`",
    "kubectl get a",
    "`etcdctl-stack history FILE`",
    "\nNext: kubectl get a\n",
];

fn logs(text: &str) -> World {
    let mut world = World::bootstrapped();
    dies(&mut world, 1, &json!({ "level": "fatal", "msg": text }).to_string());
    let entry = json!({
        "msg": "rejected connection on client endpoint", "remote-addr": "10.0.1.1:1",
        "server-name": text, "error": format!("remote error: tls: {text}"),
    });
    let log = format!("{NOW} {entry}");
    world.live.network.rejections = Fetched::Found(Rejection::in_log("orders-0", &log, str::to_owned));
    world
}

fn certificates(text: &str) -> World {
    let mut world = World::bootstrapped();
    let certificate = world.certificate(&world.desired.names.server_secret());
    certificate.subject = text.to_owned();
    certificate.dns_names = [text.to_owned()].into();
    world
}

fn field_managers(text: &str) -> World {
    let mut world = World::bootstrapped();
    let key = world.desired.names.client_service();
    world.body(&key)["spec"]["selector"] = json!({ "app": "other" });
    sets(&mut world, &key, text, json!({ "f:spec": { "f:selector": {} } }));
    let mut object = world.live.object(&key).expect("a Service").clone();
    object.body["spec"]["selector"] = json!(world.desired.names.selector());
    let forced = Box::new(DryRun::Accepted { object, warnings: Vec::new() });
    let conflicts = vec![Conflict { field: "spec.selector".into(), manager: text.into() }];
    world.dry_runs.insert(key, DryRun::Conflict { conflicts, forced });
    world
}

fn users_and_roles(text: &str) -> World {
    let user =
        |name: &str| format!("[[tls.users]]\nname = \"{name}\"\nnamespace = \"shop\"\nsecret = \"{name}\"\n");
    let auth = "[auth]\nenabled = true\nusers = [{ name = \"a\", roles = [\"root\"] }, { name = \"b\", roles = [\"root\"] }]";
    let mut world = World::applied(&format!("{}{}{auth}", user("a"), user("b")));
    world.desired.stack.tls.users[0].name = text.to_owned();
    world.desired.stack.auth.as_mut().expect("auth").users.insert(text.to_owned(), User::default());
    let users = [(text.to_owned(), User { roles: [text.to_owned()].into(), ..User::default() })].into();
    let roles = [(text.to_owned(), Default::default())].into();
    world.etcd_state().auth = Fetched::Found(Auth { users, roles, ..Auth::default() });
    world
}

fn charts(text: &str) -> World {
    let mut world = theirs();
    let part = PartOfRelease {
        objects: ["StatefulSet/orders".to_owned()].into(),
        shared: [format!("Secret/{text}")].into(),
        other_hooks: [format!("Job/{text}")].into(),
        switch: Some(text.to_owned()),
        is_current: true,
        ..Default::default()
    };
    let runs = ["Deployment/web".to_owned()].into();
    let release =
        HelmRelease { name: "shop".into(), namespace: "etcd-orders".into(), runs, part: Some(part) };
    world.live.previous_owner =
        Lookup::Found(PreviousOwner { release: Some(release), ..PreviousOwner::default() });
    world
}

fn guard_and_journal(text: &str) -> World {
    let mut world = World::bootstrapped();
    let obstacles = json!([{ "text": text, "is_of_access": true }, { "text": text, "is_of_access": false }]);
    world.live.guard_obstacles = Fetched::Found(serde_json::from_value(obstacles).expect("obstacles"));
    world.journal().run = Some(RunRecord { who: text.to_owned(), ..run(Default::default(), None) });
    world
}

/// What `status` and `plan` print on a terminal that is narrow enough to break lines.
fn printed(world: &World) -> String {
    let observed = world.observed();
    let plan = etcdctl_stack::plan::plan(PlanInputs::new(&world.desired, &observed, &world.intent, NOW));
    let status = status::of(&plan, &world.desired, &observed, NOW);
    let about = About { file: "orders.toml", permissions: &Allowances::default(), unfinished: None };
    render::status(
        &status,
        &Target::file("orders.toml"),
        render::Metrics::Hidden,
        Style { color: false, width: 90 },
    ) + &rendering::text(&plan, about, None, 90)
}

/// The arguments of everything that a reader, or the code that completes commands, would take for a command.
fn commands(output: &str) -> Vec<Vec<String>> {
    let labelled = output.lines().filter_map(|line| {
        ["Next: ", "take it  "].iter().find_map(|label| line.trim_start().strip_prefix(label))
    });
    let starts = ["etcdctl-stack ", "kubectl ", "etcdctl ", "helm ", "--take "];
    let candidates = output.split('`').chain(labelled);
    candidates
        .filter(|text| starts.iter().any(|start| text.starts_with(start)))
        .map(split_with_bash)
        .collect()
}

fn split_with_bash(command: &str) -> Vec<String> {
    // Without a PATH, a mistake in the quoting can start no program.
    let script = format!("PATH=/dev/null; printf '%s\\0' {command}");
    let output = Command::new("bash").args(["-c", &script]).output().expect("bash starts");
    String::from_utf8_lossy(&output.stdout).split_terminator('\0').map(str::to_owned).collect()
}

/// `expected` shows that the world prints the text in the place that it is meant to test.
fn stays_text(world_with: fn(&str) -> World, expected: &str) {
    let usual = printed(&world_with(HARMLESS));
    assert!(usual.contains(expected), "{usual}");
    let intended = commands(&usual);
    let config = ProptestConfig {
        cases: 40,
        rng_seed: RngSeed::Fixed(7),
        failure_persistence: None,
        ..Default::default()
    };
    proptest!(config, |(pieces in vec(select(&PIECES[..]), 1..6))| {
        let text = pieces.concat();
        // The names of objects are printed in lower case.
        let with_text = |word: &String| {
            word.replace(HARMLESS, &if word.starts_with("secret/") { text.to_lowercase() } else { text.clone() })
        };
        let intended: Vec<Vec<String>> = intended.iter().map(|words| words.iter().map(with_text).collect()).collect();
        let output = printed(&world_with(&text));
        prop_assert_eq!(commands(&output), intended, "{}", output);
        prop_assert!(!output.contains('\u{202e}'), "{}", output);
    });
}

#[test]
fn member_logs_cannot_inject_suggested_commands() {
    stays_text(logs, "exit code 1: harmless");
}

#[test]
fn certificate_names_cannot_inject_suggested_commands() {
    stays_text(certificates, "[harmless]");
}

#[test]
fn field_manager_is_quoted_as_one_shell_argument() {
    stays_text(field_managers, "orders.toml --take Service/orders:spec.selector@harmless");
}

#[test]
fn etcd_user_name_is_quoted_as_one_shell_argument() {
    stays_text(users_and_roles, "user delete harmless");
}

#[test]
fn name_from_a_helm_chart_is_quoted_as_one_shell_argument() {
    stays_text(charts, "secret/harmless");
}

#[test]
fn text_from_the_guard_or_the_journal_cannot_inject_suggested_commands() {
    stays_text(guard_and_journal, "blocked: harmless");
}
