//! Plans that move an existing cluster (the source) into a new stack.
//!
//! A move fences the source, which means that it raises a CORRUPT alarm to block writes. The plan must
//! report problems before that happens.

use etcdctl_stack::{
    plan::{Action, Plan, Restore},
    value::{
        access::{Access, Auth, Keys, User},
        binding::Bound,
        certificate::Shows,
        member::{Contents, Id},
        object::{Kind, ObjectKey},
        source::{SourceSettings, SourceState},
    },
    world::observed::Lookup,
};

use crate::harness::{
    warnings::WarningTexts,
    worlds::{World, empty, etcd_state, good, reasons, stack, titles},
};

const APPLICATION: &str = "[[tls.users]]\nname = 'app'\nnamespace = 'shop'\nsecret = 'etcd'\n";
const READER: &str = "[auth]\nenabled = true\nusers = [{ name = 'app', roles = ['r'] }]\n\
                      roles = [{ name = 'r', permissions = [{ access = 'read', prefix = '/' }] }]\n";

/// A new stack with these lines, and a healthy source of three members whose clients have certificates.
pub fn moving(rest: &str) -> World {
    let (mut world, desired) = (World::with_namespace(), stack(rest));
    let etcd = etcd_state(&desired, 3);
    let url = |name: &str| format!("https://{name}:2379");
    let members = || etcd.membership.members.iter();
    let source = SourceState {
        endpoints: etcd.statuses.iter().map(|(name, status)| (url(name), status.clone())).collect(),
        members: members().map(|member| (member.id, member.name.clone())).collect(),
        client_urls: members().map(|member| (member.id, url(&member.name))).collect(),
        settings: Some(SourceSettings {
            shows: Shows::Certificate,
            cas: Default::default(),
            takes_larger_requests: Some(false),
            takes_more_operations: Some(false),
            quota: Some(2 << 30),
            has_v2_keys: Some(false),
        }),
        ..SourceState::default()
    };
    world.live = empty(&desired).live;
    world.store(desired.namespace.clone());
    (world.desired, world.live.source, world.intent.restore) =
        (desired, Some(Ok(source)), Some(Restore::Moved));
    world
}

fn source(world: &mut World) -> &mut SourceState {
    world.live.source.as_mut().expect("a source").as_mut().expect("a reading")
}

fn settings(world: &mut World) -> &mut SourceSettings {
    source(world).settings.as_mut().expect("its habits")
}

/// Auth with the user `app`, who may read and write everything through either of two roles.
fn with_writer() -> Auth {
    let role = |name: &str| (name.to_owned(), [(Keys::prefix("/"), Access::Readwrite)].into());
    let user = User { roles: ["r", "w"].map(str::to_owned).into(), password_secret: None };
    Auth { enabled: true, roles: [role("r"), role("w")].into(), users: [("app".to_owned(), user)].into() }
}

fn warning(plan: &Plan, words: &str) -> Option<String> {
    assert_eq!(reasons(plan), []);
    plan.warning_texts().iter().find(|warning| warning.contains(words)).cloned()
}

fn refusal(world: &World) -> String {
    let plan = world.plan();
    assert_eq!(plan.blocked.len(), 1, "{:?}", reasons(&plan));
    format!("{}; {}", plan.blocked[0].reason.text(), plan.blocked[0].help_message().text())
}

fn step_with(plan: &Plan, is_it: impl Fn(&Action) -> bool) -> usize {
    plan.steps.iter().position(|step| step.actions.iter().any(&is_it)).expect("such a step")
}

#[test]
fn move_runs_a_trial_restore_before_blocking_writes_and_stopping_the_source() {
    let plan = moving("").plan();
    let at = |words: &str| titles(&plan).iter().position(|title| title.contains(words)).expect(words);
    let order = [
        "certificates",
        "run a trial restore",
        "fence the source",
        "preserving revisions",
        "wait for you to stop",
        "is the leader",
    ];
    assert!(order.map(at).is_sorted(), "{:?}", titles(&plan));
    assert_eq!((plan.needs().downtime.len(), plan.needs().rollback), (1, false));
    assert_eq!(warning(&plan, "but this stack will"), None);
}

#[test]
fn learner_in_the_source_blocks_a_move_even_without_its_endpoint() {
    let mut world = moving("");
    let source = source(&mut world);
    source.endpoints.pop();
    source.learners.insert(source.members[2].0);
    assert!(
        refusal(&world).contains("`orders-2` is a learner") && refusal(&world).contains("member promote")
    );
}

#[test]
fn move_lists_the_members_that_are_missing_from_the_given_endpoints() {
    let mut world = moving("");
    source(&mut world).endpoints.truncate(1);
    source(&mut world).endpoints[0].0 = "a-service:2379".to_owned();
    let variable = "ETCDCTL_ENDPOINTS=https://orders-0:2379,https://orders-1:2379,https://orders-2:2379";
    let said = refusal(&world).replace('\'', "");
    assert!(["`orders-1`", "`orders-2`", variable].iter().all(|words| said.contains(words)), "{said}");

    source(&mut world).client_urls.values_mut().for_each(|url| *url = "http://localhost:2379".to_owned());
    assert!(!refusal(&world).contains("export"));
    source(&mut world).members.push((Id(0xd), String::new()));
    assert!(refusal(&world).contains("has never started"));
}

#[test]
fn move_from_a_split_source_suggests_snapshots_instead_of_other_endpoints() {
    let mut world = moving("");
    let source = source(&mut world);
    source.members.truncate(1);
    source.split = source.endpoints.iter().map(|(url, _)| url.clone()).collect();
    let said = refusal(&world);
    assert!(
        said.contains("separate clusters") && said.contains("snapshot save") && !said.contains("export"),
        "{said}"
    );
}

#[test]
fn move_warns_if_the_tls_mode_would_reject_existing_clients() {
    for (file, shows, has_auth, expected) in [
        ("", Shows::Tls, true, Some("with a password must meet this requirement")),
        ("", Shows::Plain, true, Some("with a password must meet this requirement")),
        ("", Shows::Tls, false, Some("mode = \"server\"")),
        ("", Shows::Plain, false, Some("mode = \"off\"")),
        ("[tls.client]\nmode = 'server'", Shows::Plain, false, Some("each needs TLS")),
        ("[tls.client]\nmode = 'server'", Shows::Tls, false, None),
        ("[tls.client]\nmode = 'server'", Shows::Certificate, false, None),
        ("[tls.client]\nmode = 'off'", Shows::Certificate, false, Some("clients use TLS")),
        ("[tls.client]\nmode = 'off'", Shows::Plain, false, None),
    ] {
        let mut world = moving(file);
        (settings(&mut world).shows, source(&mut world).auth.enabled) = (shows, has_auth);
        let plan = world.plan();
        let said = warning(&plan, "will refuse them").or_else(|| warning(&plan, "clients use TLS"));
        assert_eq!(said.is_some(), expected.is_some(), "{file} {shows}: {said:?}");
        assert!(said.zip(expected).is_none_or(|(said, words)| said.contains(words)), "{file} {shows}");
    }
}

#[test]
fn move_warns_tls_clients_unless_the_source_already_uses_the_new_ca() {
    let says = |world: &World| warning(&world.plan(), "clients need new certificates").is_some();
    assert!(!says(&moving("[tls.client]\nmode = 'off'")));
    let mut world = moving("");
    assert!(says(&world));
    let ca = world.desired.names.client_ca();
    for secret in world.desired.secrets.clone() {
        world.live.secrets.insert(secret.object.key.clone(), good(&secret));
        world.store(secret.object);
    }
    assert!(says(&world));
    let key = world.certificate(&ca).key_sha256.clone();
    settings(&mut world).cas.insert(key);
    assert!(!says(&world));
}

#[test]
fn move_warns_if_the_source_has_higher_limits_or_v2_keys_or_unreadable_settings() {
    type Change = fn(&mut SourceSettings);
    let cases: [(Change, &str); 6] = [
        (|it| it.takes_larger_requests = Some(true), "raise `etcd.max_request`"),
        (|it| it.takes_more_operations = Some(true), "more than 128 operations, but this stack will not"),
        (|it| it.takes_more_operations = None, "could not determine whether the source allows transactions"),
        (|it| it.quota = Some(8 << 30), "raise `etcd.quota`"),
        (|it| it.has_v2_keys = Some(true), "has keys in the v2 API. They will not be moved"),
        (|it| it.has_v2_keys = None, "could not determine whether the source has keys in the v2 API"),
    ];
    let usual = moving("").plan();
    assert!(warning(&usual, "keeps 3600 s of history").is_some());
    for (change, words) in cases {
        let mut world = moving("");
        change(settings(&mut world));
        assert!(warning(&world.plan(), words).is_some() && warning(&usual, words).is_none(), "{words}");
    }
}

#[test]
fn move_warns_about_a_load_balancer_without_an_advertised_address() {
    let says = |file: &str| warning(&moving(file).plan(), "`service.advertised_address`").is_some();
    assert!(says("[service]\ntype = 'LoadBalancer'") && !says(""));
    assert!(!says("[service]\ntype = 'LoadBalancer'\nadvertised_address = 'etcd.example.com'"));
}

#[test]
fn move_and_restore_warn_about_lost_roles_and_missing_users() {
    let file = format!("[[tls.users]]\nname = 'other'\n{READER}");
    let (mut moves, mut restores) = (moving(&file), moving(&file));
    source(&mut moves).auth = with_writer();
    let contents = Contents { has_auth: true, ..Contents::default() };
    restores.intent.restore =
        Some(Restore::Snapshot { path: "/a.db".into(), sha256: "5a".into(), bytes: 9, contents });
    restores.live.source = None;
    assert!(warning(&restores.plan(), "If the user `other` is missing from that list").is_some());
    restores.live.snapshot_auth = Some(with_writer());
    for plan in [moves.plan(), restores.plan()] {
        for words in
            ["`app` loses its role `w`", "`r` loses its permission `readwrite prefix /`", "no user `other`"]
        {
            assert!(warning(&plan, words).is_some(), "{words}: {:?}", plan.warnings);
        }
        assert_eq!(warning(&plan, "role `w` loses"), None);
    }
}

#[test]
fn move_is_blocked_if_the_password_of_an_existing_user_is_missing() {
    let mut world = moving(&format!("{APPLICATION}login = 'password'\n{READER}"));
    world.live.passwords.insert("orders-user-app-generated".to_owned(), Lookup::Absent);
    assert_eq!(reasons(&world.plan()), []);
    source(&mut world).auth = with_writer();
    assert!(refusal(&world).contains("the user `app` needs a password"), "{}", refusal(&world));
}

#[test]
fn move_updates_an_existing_application_secret_only_after_the_source_stops() {
    let key = ObjectKey::new(Kind::Secret, "shop", "etcd");
    for exists in [false, true] {
        let mut world = moving(APPLICATION);
        world.live.bound.insert(key.clone(), Ok(Bound { exists, is_ours: exists, ..Bound::default() }));
        let plan = world.plan();
        let stop = titles(&plan).iter().position(|title| title.contains("wait for you to stop")).unwrap();
        let written = step_with(&plan, |action| matches!(action, Action::Bind { .. }));
        assert_eq!(written > stop, exists, "{:?}", titles(&plan));
    }
    let mut world = moving(APPLICATION);
    world.live.bound.insert(key, Ok(Bound { exists: true, is_taken: true, ..Bound::default() }));
    assert!(refusal(&world).contains("has data that this stack has not written"));
}

#[test]
fn move_warns_about_skipped_tls_verification_even_if_source_settings_are_unknown() {
    let mut world = moving("");
    (source(&mut world).is_unverified, source(&mut world).settings) = (true, None);
    assert!(warning(&world.plan(), "ETCDCTL_INSECURE_SKIP_TLS_VERIFY").is_some());
}
