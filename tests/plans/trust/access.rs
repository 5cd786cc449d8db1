//! Plans that change etcd users and roles. Access is granted before any is revoked, and users and
//! roles that someone else created are kept.

use std::{
    assert_matches,
    collections::{BTreeMap, BTreeSet},
};

use etcdctl_stack::{
    plan::{AccessChange, Action, Cost, Plan, Subject, Verb, drift},
    report::status,
    value::{
        access::{Access, Auth, Change, Keys, ROOT, SecretVersion, User},
        certificate::Side,
        object::{Kind, Named},
    },
    world::observed::{
        DormantCluster, Fetched, Lookup, Members, Password,
        journal::{AuthRecord, RunRecord},
    },
};

use crate::harness::{
    warnings::{WarningTexts, first_warning_starts},
    worlds::{NOW, World, codes, reasons, stack_file, titles},
};

pub const ORDERS: &str = r#"
[[tls.users]]
name = "app"
[auth]
enabled = true
[[auth.roles]]
name = "orders"
permissions = [{ access = "readwrite", prefix = "orders/" }]
[[auth.users]]
name = "app"
roles = ["orders"]
[[auth.users]]
name = "legacy"
roles = ["orders"]
password_secret = "legacy-etcd"
"#;

pub fn password(version: &str) -> Password {
    Password {
        secret: SecretVersion { uid: "u".into(), version: version.into() },
        is_set: true,
        is_too_long: false,
    }
}

/// A running cluster that has no users yet, with a stack file that wants some.
pub fn before(rest: &str) -> World {
    let mut world = World::wanting(rest);
    world.live.passwords.insert("legacy-etcd".into(), Lookup::Found(password("1")));
    // The certificate for `app` has been issued.
    let secrets = world.desired.secrets.clone();
    for secret in secrets {
        world.live.secrets.insert(secret.object.key.clone(), crate::harness::worlds::good(&secret));
        world.store(secret.object);
    }
    world.etcd_state().auth = Fetched::Found(Auth::default());
    world
}

/// The same after an apply of [`ORDERS`], with a stack file that wants something else.
pub fn after(rest: &str) -> World {
    let mut world = before(rest);
    let applied = before(ORDERS).desired.stack.auth.expect("it has users");
    let mut there = applied.clone();
    there.roles.insert(ROOT.into(), BTreeMap::new());
    there.users.insert(ROOT.into(), User::default());
    there.users.values_mut().for_each(|user| user.password_secret = None);
    there.users.get_mut(ROOT).expect("just added").roles.insert(ROOT.into());
    let made = |name: &String| (name.clone(), (name == "legacy").then(|| password("1").secret));
    world.journal().auth = AuthRecord {
        enabled: true,
        roles: there.roles.keys().cloned().collect(),
        users: there.users.keys().map(made).collect(),
        ..AuthRecord::default()
    };
    world.etcd_state().auth = Fetched::Found(there);
    world
}

pub fn there(world: &mut World) -> &mut Auth {
    let Fetched::Found(auth) = &mut world.etcd_state().auth else { panic!("it was read") };
    auth
}

/// All changes of access, in order.
pub fn changes(plan: &Plan) -> Vec<String> {
    let actions = plan.steps.iter().flat_map(|step| &step.actions);
    let changes = actions.filter_map(|action| match action {
        Action::ChangeAuth { change, .. } => Some(change.to_string()),
        _ => None,
    });
    changes.collect()
}

fn shown(plan: &Plan) -> Vec<(String, Option<Verb>, String)> {
    let line = |AccessChange { of, verb, detail }: &AccessChange| (of.to_string(), *verb, detail.join(", "));
    plan.access.iter().map(line).collect()
}

/// Whether there is nothing to do and nothing to report.
fn is_quiet(plan: &Plan) -> bool {
    plan.is_empty() && plan.warnings.is_empty() && plan.failed_reads.is_empty()
}

#[test]
fn plan_grants_roles_then_enables_auth_then_restarts_all_members() {
    let plan = before(ORDERS).plan();
    assert_eq!(
        titles(&plan),
        [
            "grant access: role orders, role root, user app, user legacy, user root",
            "enable auth: clients without a user are refused from now on",
            "restart orders-2",
            "restart orders-1",
            "restart orders-0, which transfers leadership first",
        ]
    );
    assert_eq!(
        changes(&plan),
        [
            "add role orders",
            "grant readwrite on prefix orders/ to role orders",
            "add role root",
            "delete user app",
            "add user app",
            "give role orders to user app",
            "delete user legacy",
            "add user legacy",
            "give role orders to user legacy",
            "delete user root",
            "add user root",
            "give role root to user root",
            "enable auth",
        ]
    );
    assert!(plan.is_applicable() && plan.complete);
    assert_matches!(&plan.warning_texts()[..], [only] if only.contains("If `app` uses that API"),
        "{:?}",
        plan.warnings);
    let detail =
        "off -> on; all members restart, because etcd does not enforce auth on watches that are already open";
    assert_eq!(shown(&plan).last(), Some(&("auth".into(), Some(Verb::Update), detail.into())));
}

#[test]
fn a_new_cluster_has_auth_before_clients_can_connect() {
    let mut world = World::with_namespace();
    world.desired = crate::harness::worlds::stack(ORDERS);
    let objects = world.desired.objects();
    let others = objects.iter().filter(|object| object.key.kind != Kind::Namespace);
    world.live.objects.extend(others.map(|object| (object.key.clone(), Lookup::Absent)));
    world.live.passwords.insert("legacy-etcd".into(), Lookup::Found(password("1")));
    let plan = world.plan();
    let titles = titles(&plan);
    let enables = titles.iter().position(|title| title.starts_with("enable auth")).expect("it is enabled");
    assert!(titles[enables + 1].ends_with("clients can connect from now on"), "{titles:#?}");
    assert_eq!(plan.restarts(), Vec::<&str>::new());
}

#[test]
fn applied_users_and_roles_need_no_further_changes() {
    let plan = after(ORDERS).plan();
    assert!(is_quiet(&plan) && plan.access.is_empty(), "{:?}", plan.access);
}

#[test]
fn stack_without_auth_ignores_existing_etcd_users() {
    let mut world = World::bootstrapped();
    let strangers = [("somebody".to_owned(), User::default())];
    world.etcd_state().auth = Fetched::Found(Auth { users: strangers.into(), ..Auth::default() });
    let plan = world.plan();
    assert!(is_quiet(&plan) && plan.access.is_empty());
}

#[test]
fn role_permissions_are_granted_before_any_are_revoked() {
    let other = ORDERS.replace(
        r#"permissions = [{ access = "readwrite", prefix = "orders/" }]"#,
        r#"permissions = [
          { access = "readwrite", key = "raised" },
          { access = "read", key = "lowered" },
          { access = "write", key = "exchanged" },
          { access = "read", key = "new" },
        ]"#,
    );
    let mut world = after(&other);
    let has = [("raised", Access::Read), ("lowered", Access::Readwrite), ("exchanged", Access::Read)];
    let has = has.map(|(key, access)| (Keys::one(key), access));
    there(&mut world).roles.insert(
        "orders".into(),
        has.into_iter().chain([(Keys::prefix("orders/"), Access::Readwrite)]).collect(),
    );
    let plan = world.plan();
    assert_eq!(titles(&plan)[..2], ["grant access: role orders", "revoke access: role orders"]);
    assert_eq!(
        changes(&plan),
        [
            "grant readwrite on key exchanged to role orders",
            "grant read on key new to role orders",
            "grant readwrite on key raised to role orders",
            "grant write on key exchanged to role orders",
            "grant read on key lowered to role orders",
            "revoke prefix orders/ from role orders",
        ]
    );
    let detail = "read -> write key exchanged, readwrite -> read key lowered, + read key new, read -> readwrite key \
                  raised, - readwrite prefix orders/";
    assert_eq!(shown(&plan), [("role orders".into(), Some(Verb::Update), detail.into())]);
}

#[test]
fn new_secret_version_changes_the_password_of_the_etcd_user() {
    let mut world = after(ORDERS);
    world.live.passwords.insert("legacy-etcd".into(), Lookup::Found(password("2")));
    let plan = world.plan();
    assert_eq!(
        titles(&plan)[0],
        "change the password of user legacy: the old password stops working immediately"
    );
    let change = Change::ChangePassword { user: "legacy".into(), password_secret: "legacy-etcd".into() };
    let password = Some(password("2").secret);
    assert_eq!(plan.steps[0].actions, [Action::ChangeAuth { change, password }]);

    // The user keeps the password that it has.
    world.live.passwords.insert("legacy-etcd".into(), Lookup::Absent);
    let plan = world.plan();
    assert!(plan.is_empty() && plan.warning_texts().concat().contains("keeps its old password"));
}

#[test]
fn naming_another_password_secret_is_blocked_until_that_secret_has_a_password() {
    let mut world = after(&ORDERS.replace("legacy-etcd", "mistyped"));
    let finished = RunRecord { stack: stack_file(ORDERS), finished_at: Some(NOW), ..RunRecord::started(NOW) };
    world.journal().run = Some(finished);
    world.live.passwords.insert("mistyped".into(), Lookup::Absent);
    // A recording lacks the last stack file, so only a live plan can tell.
    assert_eq!(codes(&world.unchecked_plan()), ["plan::no_password"]);
}

#[test]
fn adding_or_removing_a_password_recreates_the_etcd_user() {
    let gets =
        ORDERS.replace("name = \"app\"\nroles", "name = \"app\"\npassword_secret = \"legacy-etcd\"\nroles");
    let loses = ORDERS.replace("password_secret = \"legacy-etcd\"\n", "");
    for (stack, user) in [(gets, "app"), (loses, "legacy")] {
        let expected = [
            format!("delete user {user}"),
            format!("add user {user}"),
            format!("give role orders to user {user}"),
        ];
        assert_eq!(changes(&after(&stack).plan()), expected);
    }
}

#[test]
fn a_restore_leaves_no_user_with_a_password_from_the_snapshot() {
    let mut world = after(ORDERS);
    let journal = world.journal();
    journal.auth.had_password.insert("app".into());
    journal
        .dormant_clusters
        .insert("new".into(), DormantCluster { is_new: true, ..DormantCluster::default() });
    let mut restored = journal.clone();
    restored.use_data_dir("new");
    (journal.auth, journal.dormant_clusters) = (restored.auth, BTreeMap::new());
    let plan = world.plan();
    let deleted: Vec<String> = changes(&plan).into_iter().filter(|one| one.starts_with("delete")).collect();
    assert_eq!(deleted, ["delete user app", "delete user legacy"]);
    assert!(shown(&plan).iter().all(|one| one.2.contains("the snapshot may have")), "{:?}", shown(&plan));
}

#[test]
fn password_over_72_bytes_never_causes_a_user_to_be_deleted() {
    let plan = |stack: &str| {
        let mut world = after(stack);
        let long = Password { is_too_long: true, ..password("2") };
        world.live.passwords.insert("legacy-etcd".into(), Lookup::Found(long));
        world.plan()
    };
    let gets =
        ORDERS.replace("name = \"app\"\nroles", "name = \"app\"\npassword_secret = \"legacy-etcd\"\nroles");
    assert_eq!(codes(&plan(&gets)), ["plan::no_password"]);
    assert!(plan(ORDERS).is_empty() && plan(ORDERS).warning_texts().concat().contains("more than 72 bytes"));
}

#[test]
fn access_is_revoked_before_auth_is_enabled() {
    let mut world = after(&ORDERS.replace("orders/", "orders/eu/"));
    there(&mut world).enabled = false;
    let plan = world.plan();
    assert_eq!(changes(&plan).last().map(String::as_str), Some("enable auth"), "{:?}", changes(&plan));
}

#[test]
fn missing_password_secret_for_a_new_user_blocks_the_plan() {
    let mut world = before(ORDERS);
    let reason =
        |lacks: &str| format!("`Secret/legacy-etcd` {lacks}, but the user `legacy` needs a password from it");
    let empty = Password { is_set: false, ..password("1") };
    for (found, lacks) in
        [(Lookup::Absent, "does not exist"), (Lookup::Found(empty), "has no key `password`")]
    {
        world.live.passwords.insert("legacy-etcd".into(), found);
        assert_eq!(reasons(&world.plan()), [("plan::no_password", reason(lacks).as_str())]);
    }
    world.live.passwords.insert("legacy-etcd".into(), Lookup::Failed("forbidden".into()));
    let plan = world.plan();
    assert!(!plan.is_applicable() && codes(&plan).is_empty(), "{:?}", plan.failed_reads);
}

#[test]
fn foreign_etcd_users_and_roles_are_kept_unless_explicitly_deleted() {
    let mut world = after(ORDERS);
    let auth = there(&mut world);
    auth.users.insert("audit".into(), User { roles: BTreeSet::from(["audits".into()]), ..User::default() });
    auth.roles.insert("audits".into(), BTreeMap::new());
    let plan = world.plan();
    assert!(is_quiet(&plan));
    let kept = "not in the stack file, and created by others: it is kept".to_owned();
    let expected = ["role audits", "user audit"].map(|of| (of.to_owned(), None, kept.clone()));
    assert_eq!(shown(&plan), expected);
    // A run may have deleted them since the snapshot was saved.
    world.journal().bootstrap.as_mut().expect("founded").snapshot = Some("5a".into());
    assert!(shown(&world.plan())[1].2.contains("restored from a snapshot or created by others"));
    world.journal().bootstrap.as_mut().expect("founded").snapshot = None;

    let audit: Named = "User/audit".parse().expect("a name");
    world.intent.delete = BTreeSet::from([audit.clone()]);
    let plan = world.plan();
    assert_eq!(
        (titles(&plan), changes(&plan)),
        (vec!["revoke access: user audit"], vec!["delete user audit".into()])
    );
    assert_eq!(plan.steps[0].costs, [Cost::Deletion { object: audit.clone() }]);
    assert_eq!(plan.needs().delete, BTreeSet::from([audit]));
}

#[test]
fn etcd_user_removed_from_the_stack_file_is_deleted_without_an_allowance() {
    let fewer = ORDERS.replace(
        "[[auth.users]]\nname = \"legacy\"\nroles = [\"orders\"]\npassword_secret = \"legacy-etcd\"\n",
        "",
    );
    let plan = after(&fewer).plan();
    assert_eq!(changes(&plan), ["delete user legacy"]);
    assert!(plan.needs().delete.is_empty());
}

#[test]
fn removing_the_auth_section_disables_auth_before_deleting_users() {
    let plan = after("[[tls.users]]\nname = \"app\"\n").plan();
    assert_eq!(
        changes(&plan),
        [
            "disable auth",
            "delete user root",
            "delete user legacy",
            "delete user app",
            "delete role root",
            "delete role orders",
        ]
    );
    assert_eq!(plan.restarts().len(), 0);
}

#[test]
fn externally_enabled_auth_is_not_disabled() {
    let mut world = before(&ORDERS.replace("enabled = true", "enabled = false"));
    there(&mut world).enabled = true;
    there(&mut world).users.insert(ROOT.into(), User::default());
    let plan = world.plan();
    assert!(!changes(&plan).contains(&"disable auth".to_owned()));
    assert!(shown(&plan).contains(&("auth".into(), None, "enabled by others: it stays enabled".into())));
}

#[test]
fn externally_disabled_auth_is_reenabled_with_a_warning() {
    let mut world = after(ORDERS);
    there(&mut world).enabled = false;
    let plan = world.plan();
    assert_eq!((changes(&plan).pop(), plan.restarts().len()), (Some("enable auth".to_owned()), 3));
    first_warning_starts(&plan, "auth was disabled since the last apply");
    let drift = drift(&world.desired, &world.observed(), NOW);
    assert_eq!(drift.access.iter().map(|one| &one.of).collect::<Vec<_>>(), [&Subject::Auth]);
    assert_eq!(drift.count(), 1);
    let report = status::of(&plan, &world.desired, &world.observed(), NOW);
    assert_eq!((report.auth, report.healthy, report.problems.len()), (Some(false), Some(false), 1));
    // The same if it was enabled before the cluster was adopted.
    let stack = format!("[stack]\nname = \"orders\"\nnamespace = \"etcd-orders\"\n{ORDERS}");
    world.journal().auth.enabled = false;
    world.journal().run = Some(RunRecord {
        stack,
        finished_at: Some(NOW),
        ..crate::harness::records::run(Default::default(), None)
    });
    let plan = world.plan();
    first_warning_starts(&plan, "auth was disabled since the last apply");
    assert_eq!(status::of(&plan, &world.desired, &world.observed(), NOW).healthy, Some(false));
}

/// Someone has put another certificate into the operator's Secret.
#[test]
fn operator_certificate_that_etcd_rejects_is_reissued_first() {
    let mut world = after(ORDERS);
    let operator = world.desired.names.operator_secret();
    world.certificate(&operator).subject = "app".into();
    world.etcd_state().auth = Fetched::Failed("refused: permission denied".into());
    let plan = world.plan();
    assert!(plan.is_applicable() && !plan.complete, "{:?}", plan.failed_reads);
    assert_eq!(
        titles(&plan),
        ["renew 1 certificate: members load them at the next TLS handshake, without a restart"]
    );
}

#[test]
fn root_role_is_created_when_a_user_is_assigned_to_it() {
    let backup = "[[tls.users]]\nname = \"backup\"\n[[auth.users]]\nname = \"backup\"\nroles = [\"root\"]\n";
    assert_eq!(
        changes(&before(backup).plan()),
        ["add role root", "add user backup", "give role root to user backup"]
    );
}

#[test]
fn user_changes_are_not_planned_while_etcd_cannot_be_queried() {
    let mut world = before(ORDERS);
    world.etcd_state().auth = Fetched::Failed("no voter could be asked".into());
    assert!(!world.plan().is_applicable());
    world.members = Members::NotRunning;
    world.pods().clear();
    let plan = world.plan();
    assert!(changes(&plan).is_empty() && !plan.complete);
}

#[test]
fn auth_is_not_enabled_until_every_member_requests_client_certificates() {
    let mut world = before(ORDERS);
    let said = world.handshakes.get_mut("orders-1").expect("it runs").get_mut(&Side::Client);
    said.expect("TLS").accepts = None;
    let mut plain = before(ORDERS);
    plain.pods()[1].plain = [Side::Client].into();
    for world in [world, plain] {
        let plan = world.plan();
        assert_eq!(changes(&plan), [""; 0]);
        assert!(!plan.complete);
    }
}

#[test]
fn recreating_an_etcd_user_shows_the_roles_it_loses() {
    let mut world = before(ORDERS);
    there(&mut world)
        .users
        .insert("legacy".into(), User { roles: ["b".to_owned()].into(), ..User::default() });
    assert!(shown(&world.plan()).iter().any(|one| one.2.contains("- role b")));
}

#[test]
fn externally_enabled_auth_blocks_turning_off_client_certificate_checks() {
    let mut world = before("[tls.client]\nmode = \"server\"\n");
    assert_eq!(reasons(&world.plan()), []);
    there(&mut world).enabled = true;
    assert_eq!(codes(&world.plan()), ["plan::clients_cut_off"]);
}
