//! Compares Markdown plans and pull request comments with the golden files in
//! `tests/render/markdown`. Run with `UPDATE=1` to regenerate those files, then review the diff.

use etcdctl_stack::{
    output::{
        plan_file::{Content, PlanFile},
        render::{self, Limit, Links, PlanWithStatus},
    },
    plan::{
        Action, Against, Blocked, Change, ChangeSource, Check, CheckKind, CheckOutcome, Confidence, Cost,
        Draft, Fact, FieldChange, Foreign, Step, Verb,
    },
    report::Unfinished,
    review::comment::{self, Body, CiRun, Marker, Missing, Note, Part, State, What},
    value::object::Kind,
    world::observed::{
        FailedRead,
        journal::{Ending, StepCount},
    },
};
use jiff::Timestamp;
use serde_json::json;

use crate::{
    access::access,
    blank::content,
    judge::judge,
    worlds::{self, field, key, made, step},
};

pub const RUN_URL: &str = "https://github.com/example/etcd/actions/runs/17";
pub const PLANS_URL: &str = "https://github.com/example/etcd/actions/runs/17/artifacts/4";
pub const LINKS: Links<'_> = Links {
    head: Some("41d9e0a7c2b1f00d"),
    base: Some("9be2f10a55aa0001"),
    run: Some(RUN_URL),
    plans: Some(PLANS_URL),
};

pub fn run() -> CiRun {
    CiRun {
        head: LINKS.head.map(str::to_owned),
        base: LINKS.base.map(str::to_owned),
        url: LINKS.run.map(str::to_owned),
        artifact: LINKS.plans.map(str::to_owned),
        started_at: "2026-11-20T18:31:07Z".parse().expect("a time"),
        attempt: 1,
    }
}

pub fn saved(file: &str, plan: Draft) -> PlanFile {
    with(file, content(&plan))
}

pub fn with(file: &str, content: Content) -> PlanFile {
    PlanFile { tool_version: "0.1.0".into(), made_at: Timestamp::UNIX_EPOCH, file: file.into(), content }
}

/// The text of a comment, of which every one is harmless.
pub fn body(plans: &[(PlanFile, State)], limit: Limit) -> Body {
    let parts: Vec<Part<'_>> =
        plans.iter().map(|(saved, state)| Part { saved, state, snapshots: &[] }).collect();
    let name = if plans.len() == 1 { "orders" } else { "all" };
    let body = comment::body(&parts, &run(), name, limit);
    assert_eq!(judge(&body.text, &[RUN_URL, PLANS_URL]), Vec::<String>::new(), "{}", body.text);
    body
}

#[track_caller]
pub fn is_as_kept(name: &str, text: &str) {
    crate::expected::compare(format!("tests/render/markdown/{name}.md"), text);
}

#[track_caller]
fn comment_is(name: &str, plan: Draft, state: State) {
    let body = body(&[(saved("orders.toml", plan), state)], Limit::GITHUB);
    assert!(!body.truncated);
    is_as_kept(name, &body.text);
}

/// Another version and two members fewer, whose data goes.
fn shrink() -> Draft {
    let mut plan = worlds::shrink();
    let image = worlds::restart().changes.remove(0).fields.remove(0);
    let quota = field(
        "spec.template.spec.containers[etcd].args[--quota-backend-bytes]",
        Some("6442450944".into()),
        Some("8589934592".into()),
    );
    let team = FieldChange {
        source: ChangeSource::Admission,
        ..field("metadata.labels.team", None, Some("db".into()))
    };
    plan.changes[0].fields.extend([image, quota, team]);
    let restarts = worlds::restart().steps;
    plan.steps.extend(restarts);
    plan.checks = vec![
        Check { kind: CheckKind::Permissions, outcome: CheckOutcome::Pass, detail: "31 permissions".into() },
        Check { kind: CheckKind::Pod, outcome: CheckOutcome::Pass, detail: "Pod dry-run".into() },
    ];
    plan.foreign = vec![foreign()];
    plan
}

pub fn foreign() -> Foreign {
    Foreign {
        key: key(Kind::StatefulSet, "orders"),
        uid: "6dc1".into(),
        field: "spec.template.metadata.annotations[kubectl.kubernetes.io/restartedAt]".into(),
        path: vec!["spec".into(), "template".into(), "metadata".into(), "annotations".into()],
        manager: "kubectl-rollout".into(),
        operation: "Update".into(),
        time: Some("2026-11-17T09:12:44Z".into()),
        value: Some("2026-11-17T09:12:44Z".into()),
        fingerprint: "f00d".into(),
        removable: true,
        tolerated: false,
        lost: false,
        danger: None,
    }
}

pub fn conflict() -> Draft {
    let fact = |label: &str, text: &str| Fact { label: label.into(), text: text.into() };
    let blocked = Blocked {
        contested: None,
        code: "plan::conflict".into(),
        reason: "`spec.replicas` of `StatefulSet/etcd-orders/orders` was set by kubectl, not by this stack"
            .into(),
        facts: [
            fact("you want", "5"),
            fact("now", "4"),
            fact("set by", "kubectl (subresource scale), 2026-11-20 18:25:21 UTC"),
            fact(
                "meaning",
                "the StatefulSet was scaled by hand; etcd was not told, and still lists its old members",
            ),
            fact("take it", "--take 'StatefulSet/orders:spec.replicas@kubectl'"),
            fact("set at", "orders.toml:10:12"),
        ]
        .into(),
        help: Some("set `members = 4` in orders.toml, or take it back".into()),
        key: None,
    };
    let mut plan = Draft { blocked: vec![blocked], warnings: Vec::new(), ..worlds::grow() };
    plan.changes[0].fields[2].before = Some(4.into());
    plan
}

fn destroy() -> Draft {
    let mut plan = worlds::unchanged();
    let costs = vec![
        Cost::DataLoss { pvc: "data-orders-0".into() },
        Cost::Deletion { object: "Secret/orders-peer-ca".parse().expect("an object") },
    ];
    plan.resolved_intent.end = Some(Ending::Destroy);
    plan.voters.after = 0;
    let goes = Change { verb: Verb::Delete, ..made(key(Kind::StatefulSet, "orders"), json!(null)) };
    let steps = vec![
        Step { actions: vec![Action::Snapshot], ..step("save a snapshot and verify it", None) },
        Step { costs, ..step("delete StatefulSet/etcd-orders/orders, the PVC and the CA", None) },
    ];
    Draft { changes: vec![goes], steps, unchanged: Vec::new(), ..plan }
}

fn release() -> Draft {
    let mut plan = worlds::unchanged();
    plan.resolved_intent.end = Some(Ending::Release);
    let released = Change { verb: Verb::Release, ..made(key(Kind::StatefulSet, "orders"), json!({})) };
    let steps = vec![step("release StatefulSet/etcd-orders/orders", None)];
    Draft { changes: vec![released], steps, unchanged: Vec::new(), ..plan }
}

fn unreadable() -> Draft {
    let failed_reads = vec![FailedRead::read("pods", "the server is shutting down")];
    Draft { digest: None, failed_reads, ..worlds::grow() }
}

fn offline() -> Draft {
    let against = Against { file: "state/orders.json".into(), applied_at: Some(Timestamp::UNIX_EPOCH) };
    let mut plan = Draft { digest: None, against: Some(against), ..worlds::grow() };
    plan.changes[0].confidence = Confidence::Predicted;
    plan
}

fn no_plan() -> PlanFile {
    let finding = json!({
        "severity": "error",
        "code": "stack::unknown_key",
        "summary": "unknown key `repicas` in `[cluster]`",
        "detail": "did you mean `replicas`?",
        "file": "orders.toml",
        "range": { "start": { "line": 10, "column": 1, "byte": 120 }, "end": { "line": 10, "column": 8, "byte": 127 } },
        "snippet": "repicas = 3",
    });
    let other =
        json!({ "severity": "error", "code": "plan::no_plan", "summary": "cannot reach the API server" });
    let warning = json!({ "severity": "warning", "summary": "this is not why planning failed" });
    with("orders.toml", Content::NoPlan(vec![warning, finding, other]))
}

#[test]
fn markdown_plans_match_their_golden_files() {
    for (name, plan) in [
        ("plain-create", worlds::create()),
        ("plain-shrink", shrink()),
        ("plain-unchanged", worlds::unchanged()),
    ] {
        let saved = saved("orders.toml", plan);
        let plans = [PlanWithStatus { saved: &saved, news: None }];
        is_as_kept(name, &render::markdown(&plans, &Links::default(), Limit::STEP_SUMMARY).text);
    }
}

#[test]
fn comment_for_each_kind_of_plan_matches_its_golden_file() {
    comment_is("create", worlds::create(), State::Planned);
    comment_is("shrink", shrink(), State::Planned);
    comment_is("access", access(), State::Planned);
    comment_is("restart", worlds::restart(), State::Planned);
    comment_is("restart-alone", worlds::restart_alone(), State::Planned);
    comment_is("replace", worlds::replace(), State::Planned);
    comment_is("larger", worlds::larger(), State::Planned);
    comment_is("conflict", conflict(), State::Planned);
    comment_is("unreadable", unreadable(), State::Planned);
    comment_is("offline", offline(), State::Planned);
    comment_is("destroy", destroy(), State::Planned);
    comment_is("release", release(), State::Planned);
    comment_is("unchanged", worlds::unchanged(), State::Planned);
    let body = body(&[(no_plan(), State::Planned)], Limit::GITHUB);
    is_as_kept("no-plan", &body.text);
}

#[test]
fn comment_shows_whether_its_plan_is_running_or_applied_or_failed_or_outdated() {
    let title = "promote orders-3 once it is connected and has caught up".into();
    comment_is("applying", worlds::grow(), State::Applying { step: 2, of: 3, title });
    comment_is("applied", worlds::grow(), State::Applied { steps: 3 });
    let lines = [
        "orders-3 is not Ready after 5m00s",
        "pod orders-3: CrashLoopBackOff, exit 1, 4 restarts",
        "last log: open /etc/etcd/tls/tls.key: permission denied",
        "cluster: 3 of 4 members up, quorum 3: serving, and cannot lose another",
    ];
    let lines = lines.map(str::to_owned).to_vec();
    comment_is("failed", worlds::grow(), State::Failed { step: Some(1), lines });
    comment_is("outdated", shrink(), State::Outdated("the request has a new head, `77aa01c`".into()));
}

#[test]
fn comment_heading_shows_the_step_count_only_once() {
    let only_steps = || Draft { changes: Vec::new(), ..worlds::restart() };
    let steps = only_steps().steps.len();
    let applying = State::Applying { step: 2, of: 3, title: String::new() };
    for (plan, state, end) in [
        (
            worlds::grow(),
            State::Applied { steps: 3 },
            "applied, 3 steps: 1 to change, voters 3 → 5".to_owned(),
        ),
        (worlds::grow(), applying, "applying, step 2 of 3: 1 to change, voters 3 → 5".to_owned()),
        (only_steps(), State::Applied { steps }, format!("applied, {steps} steps")),
    ] {
        let text = body(&[(saved("orders.toml", plan), state)], Limit::GITHUB).text;
        assert!(text.contains(&format!(" — {end}\n")), "{text}");
    }
}

#[test]
fn comment_table_row_lists_identical_field_summaries_only_once() {
    let mut plan = worlds::grow();
    let args = |list: &str| field(&format!("spec.{list}[a].args"), Some(json!(["a"])), Some(json!(["b"])));
    let schedule = field("spec.schedule", Some("@daily".into()), Some("@hourly".into()));
    plan.changes[0].fields = vec![args("containers"), schedule, args("initContainers")];
    let text = body(&[(saved("orders.toml", plan), State::Planned)], Limit::GITHUB).text;
    assert!(text.contains("| `args` changed · `schedule` `@daily` → `@hourly` |"), "{text}");
}

#[test]
fn comment_identifies_the_run_being_resumed() {
    let mut saved = saved("my stack.toml", worlds::grow());
    let Content::Plan(stored) = &mut saved.content else { panic!("a plan") };
    stored.intent.replace.insert("orders-1".into());
    stored.intent.skip_snapshot = true;
    stored.unfinished = Some(Unfinished {
        who: "ci@runner/4711".into(),
        started_at: "2026-11-20T17:00:00Z".parse().expect("a time"),
        digest: "c04d".into(),
        steps: StepCount { done: 2, all: 5 },
        asked_for: vec!["replace orders-1".into()],
        holds_lock: false,
    });
    is_as_kept("goes-on", &body(&[(saved, State::Planned)], Limit::GITHUB).text);
}

/// Twenty stacks, of every kind.
fn twenty() -> Vec<(PlanFile, State)> {
    let plans = [
        shrink(),
        worlds::grow(),
        worlds::unchanged(),
        worlds::create(),
        worlds::unchanged(),
        worlds::restart(),
    ];
    let mut all: Vec<(PlanFile, State)> = (0..18)
        .map(|number: usize| {
            let mut plan = plans[number % plans.len()].clone();
            plan.stack = format!("{}-{number:02}", ["orders", "billing", "search"][number % 3]);
            plan.namespace = format!("etcd-{}", plan.stack);
            (saved(&format!("stacks/{}.toml", plan.stack), plan), State::Planned)
        })
        .collect();
    let mut blocked = conflict();
    blocked.stack = "audit".into();
    all.push((saved("stacks/audit.toml", blocked), State::Planned));
    let mut broken = no_plan();
    broken.file = "stacks/broken.toml".into();
    all.push((broken, State::Planned));
    all
}

#[test]
fn multi_stack_comment_shows_a_summary_table_then_the_plans() {
    let body = body(&twenty(), Limit::GITHUB);
    assert!(!body.truncated);
    is_as_kept("twenty", &body.text);
    let marker = Marker::read(&body.text).expect("a marker");
    assert_eq!((marker.stacks.len(), marker.truncated), (20, false));
}

#[test]
fn truncated_comment_keeps_data_loss_warnings_and_says_what_was_omitted() {
    let mut plan = shrink();
    for number in 0..60 {
        let mut change = plan.changes[0].clone();
        change.key = key(Kind::ConfigMap, &format!("made-{number:02}"));
        change.fields = (0..40)
            .map(|at| {
                field(&format!("data.key-{at:02}"), Some("a value ".repeat(9).into()), Some("b".into()))
            })
            .collect();
        plan.changes.push(change);
    }
    let stacks = [(saved("orders.toml", plan), State::Planned)];
    for (most, name) in [(60_000, "narrow"), (12_000, "narrower"), (4_000, "narrowest")] {
        let limit = Limit { most, ..Limit::GITHUB };
        let body = body(&stacks, limit);
        assert!(limit.holds(&body.text) && body.truncated, "{most}: {}", limit.length(&body.text));
        assert_eq!(Marker::read(&body.text).map(|marker| marker.truncated), Some(true));
        for line in [
            "**Deletes the data of 2 members**: `data-orders-4`, `data-orders-3`.",
            "✂️ Shortened to fit. Left out: ",
            "--allow-data-loss data-orders-4,data-orders-3 --expect 7f3a91c27f3a91c2",
        ] {
            assert!(body.text.contains(line), "`{line}` is not in {name}:\n{}", body.text);
        }
        if most < 60_000 {
            is_as_kept(name, &body.text);
        } else {
            assert!(body.text.len() > 40_000, "room is used: {}", body.text.len());
        }
    }
}

#[test]
fn markdown_does_not_truncate_a_long_list_of_role_permissions() {
    let mut plan = access();
    plan.access[0].detail = (0..15).map(|n| format!("read prefix /apps/orders/{n}/")).collect();
    let saved = saved("orders.toml", plan);
    let text = render::markdown(&[PlanWithStatus { saved: &saved, news: None }], &LINKS, Limit::GITHUB).text;
    assert!(text.contains("/apps/orders/14/"), "{text}");
}

#[test]
fn truncated_access_list_still_shows_a_grant_of_the_root_role() {
    let mut plan = access();
    let mut root = plan.access[1].clone();
    root.detail = [vec!["+ role reader".into(); 50], vec!["+ role root".into()]].concat();
    plan.access = [vec![plan.access[0].clone(); 50], vec![root]].concat();
    let text = body(&[(saved("orders.toml", plan), State::Planned)], Limit::GITHUB).text;
    assert!(text.contains("role root") && text.contains("- and 1 more"), "{text}");
}

#[test]
fn comment_table_shows_a_changed_backup_endpoint() {
    let job = |server: &str| {
        let pod = json!({ "containers": [{ "env": [{ "name": "AWS_ENDPOINT_URL", "value": server }] }] });
        json!({ "spec": { "schedule": "0 3 * * *", "jobTemplate": { "spec": { "template": { "spec": pod } } } } })
    };
    let theirs = "https://s3.eu-west-1.amazonaws.com.theirs.example";
    let new = made(key(Kind::CronJob, "orders-backup"), job(theirs));
    let changes = vec![Change { verb: Verb::Update, before: Some(job("https://ours.example")), ..new }];
    let text =
        body(&[(saved("orders.toml", Draft { changes, ..access() }), State::Planned)], Limit::GITHUB).text;
    assert!(text.contains(theirs) && !text.contains("schedule"), "{text}");
}

#[test]
fn comment_is_not_updated_for_a_new_leader_database_size_or_base_commit() {
    let render = |plan: &Draft, run: &CiRun| {
        let part =
            Part { saved: &saved("orders.toml", plan.clone()), state: &State::Planned, snapshots: &[] };
        comment::body(&[part], run, "orders", Limit::GITHUB).text
    };
    let mut plan = worlds::grow();
    let posted = [Note {
        id: 1,
        node: None,
        author: "bot".into(),
        is_edited_by_another: false,
        body: render(&plan, &run()),
        created_at: Timestamp::UNIX_EPOCH,
        updated_at: Timestamp::UNIX_EPOCH,
        is_hidden: false,
        url: None,
    }];
    let decide = |text: &str| {
        comment::decide(&posted, "bot", &Marker::read(text).unwrap(), text, Missing::Create).what
    };

    let etcd = plan.etcd.as_mut().unwrap();
    etcd.leader = Some("orders-1".into());
    etcd.db_size = 777 << 20;
    let text = render(&plan, &CiRun { base: Some("c0ffee0".into()), ..run() });
    for detail in ["orders-1", "777", "c0ffee0"] {
        assert!(text.contains(detail) && !posted[0].body.contains(detail), "{detail}: {text}");
    }
    assert_eq!(decide(&text), What::Nothing(1));

    plan.etcd.as_mut().unwrap().leader = None;
    plan.etcd.as_mut().unwrap().has_quorum = false;
    assert_eq!(decide(&render(&plan, &run())), What::Update(1));
}
