//! Tests what a new or lost stack takes over from the record beside the backups, and from the CA in `[tls.ca]`.

use etcdctl_stack::{
    plan::{Action, Plan, WarningCode, drift},
    value::{
        access::User,
        certificate::{Serial, Side},
        revocation::{ClientCertificate, ClientRecord},
    },
    world::observed::{
        ResolvedIntent,
        journal::{Access, Account, AuthRecord, RestoreSource, Restored, StoredCas, Upload},
        stack_record::{FoundRecord, Records, StackRecord},
    },
};

use super::{
    access::{ORDERS, after, changes, there},
    revocation::{WEB, listed, recorded, secret, wanting},
};
use crate::harness::{
    records::{run, snapshot},
    warnings::warns_of,
    worlds::{CLUSTER, NOW, World, days, titles},
};

const CA_KEY: &str = "key of Secret/etcd-orders/orders-client-ca";

fn include_cas() -> String {
    let key = age::pq::Identity::generate().to_public();
    format!("[backup]\nbucket = \"s3://backups\"\nencrypt_to = [\"{key}\"]\ninclude_cas = true\n{WEB}")
}

/// Two certificates of `api`, which are revoked, and one of `web`.
fn certificates() -> Vec<ClientCertificate> {
    let record = recorded("").live.secrets[&secret("orders-client-ca")].client_record().cloned();
    let mut certificates = record.expect("a record").certificates;
    certificates.iter_mut().for_each(|certificate| certificate.is_revoked = certificate.client() == "api");
    certificates
}

fn found_record() -> FoundRecord {
    let keys = [(Side::Client, vec![CA_KEY.to_owned()]), (Side::Peer, vec!["key of the peer CA".to_owned()])];
    let mut access = Access {
        client_cas: [CA_KEY.to_owned()].into(),
        cas: Some(StoredCas { hash: "5a".to_owned(), keys: keys.into() }),
        ..Access::default()
    };
    access.accounts.deleted = [Account::User("api".to_owned())].into();
    FoundRecord {
        record: StackRecord { access, certificates: certificates() },
        cas_file: Some("cas".to_owned()),
    }
}

/// An empty namespace, in which a snapshot is to be restored.
fn lost(records: Records) -> World {
    let mut world = World::with_namespace();
    world.intent.restore = snapshot();
    world.live.records = Some(records);
    world
}

fn with_exported_ca(mut world: World) -> World {
    let key = secret("orders-client-ca");
    let mut first_day = World::bootstrapped();
    world.live.objects.extend(first_day.live.objects.remove_entry(&key));
    world.live.secrets.extend(first_day.live.secrets.remove_entry(&key));
    world
}

fn records() -> Records {
    Records { found: vec![found_record()], ..Records::default() }
}

fn position(plan: &Plan, words: &str) -> usize {
    let titles = titles(plan);
    titles
        .iter()
        .position(|title| title.contains(words))
        .unwrap_or_else(|| panic!("no `{words}` in {titles:#?}"))
}

#[test]
fn stored_cas_are_restored_only_if_the_file_asks_for_them_and_the_namespace_has_none() {
    let restored = |world: World, file: &str| {
        let plan = wanting(world, file).unchecked_plan();
        titles(&plan).into_iter().find(|title| title.contains("from the backups")).map(str::to_owned)
    };
    assert!(
        restored(lost(records()), &include_cas()).is_some_and(|title| title.starts_with("restore 2 CAs"))
    );
    let beside_export = restored(with_exported_ca(lost(records())), &include_cas());
    assert!(beside_export.is_some_and(|title| title.starts_with("restore 1 CA ")));
    assert_eq!(restored(lost(records()), WEB), None);
}

#[test]
fn revocations_return_with_their_ca_and_need_no_consent() {
    let with_stored_ca = wanting(lost(records()), &include_cas());
    let with_export = wanting(with_exported_ca(lost(records())), WEB);
    for world in [with_stored_ca, with_export] {
        assert_eq!(listed(&world), ["01", "0a"]);
        let needs = world.unchecked_plan().needs();
        assert_eq!((needs.delete.len(), needs.rollback), (0, false));
    }
    assert_eq!(listed(&wanting(lost(records()), WEB)), [""; 0]);
}

#[test]
fn deleted_user_is_deleted_again_before_the_client_service_exists_unless_the_file_lists_it() {
    let plan = wanting(lost(records()), "[auth]\nenabled = true\n").unchecked_plan();
    let creates_service = |action: &Action| matches!(action, Action::Apply { object, .. } if object.key.to_string() == "Service/etcd-orders/orders");
    let service = plan.steps.iter().position(|step| step.actions.iter().any(creates_service));
    assert!(Some(position(&plan, "may bring back: user api")) < service, "{:#?}", titles(&plan));

    let listed_again = "[auth]\nenabled = true\nusers = [{ name = \"api\", roles = [] }]\n";
    assert!(
        !changes(&wanting(lost(records()), listed_again).unchecked_plan())
            .contains(&"delete user api".to_owned())
    );
}

#[test]
fn recovery_needs_consent_if_the_record_is_unreadable_or_has_replaced_the_exported_ca() {
    let unreadable = Records { unread: vec!["`record.v1.json` is damaged".into()], ..Records::default() };
    let mut rotated = records();
    let access = &mut rotated.found[0].record.access;
    access.former_client_cas = std::mem::take(&mut access.client_cas);
    for (records, words) in
        [(unreadable, "`record.v1.json` is damaged"), (rotated, "had replaced the client CA")]
    {
        let plan = wanting(with_exported_ca(lost(records)), WEB).unchecked_plan();
        warns_of(&plan, words);
        assert!(plan.needs().rollback);
    }
    assert!(!wanting(with_exported_ca(lost(Records::default())), WEB).unchecked_plan().needs().rollback);
}

#[test]
fn recovery_needs_consent_if_the_stored_cas_are_gone() {
    let mut records = records();
    records.found[0].cas_file = None;
    let plan = wanting(lost(records), &include_cas()).unchecked_plan();
    warns_of(&plan, "every client will need a new certificate");
    assert!(plan.needs().rollback);
}

#[test]
fn record_of_an_empty_replacement_does_not_hide_that_of_the_snapshots_cluster() {
    let mut original = found_record();
    original.record.access.clusters = [CLUSTER].into();
    let access = Access { changed_at: NOW, ..Access::default() };
    let replacement =
        FoundRecord { record: StackRecord { access, certificates: Vec::new() }, cas_file: None };
    let snapshot_cluster = original.record.access.clusters.first().copied();
    let records =
        Records { found: vec![original.clone(), replacement], snapshot_cluster, ..Records::default() };
    assert_eq!(records.newest(), Some(&original));
}

#[test]
fn later_record_without_cas_hides_the_stored_ones_only_if_it_trusts_another_ca() {
    for (trusted, is_restored) in [(None, true), (Some(CA_KEY), true), (Some("key of a new CA"), false)] {
        let client_cas = trusted.into_iter().map(str::to_owned).collect();
        let access = Access { changed_at: NOW, client_cas, ..Access::default() };
        let mut records = records();
        records
            .found
            .push(FoundRecord { record: StackRecord { access, certificates: Vec::new() }, cas_file: None });
        let plan = wanting(lost(records), &include_cas()).unchecked_plan();
        let restores_cas = titles(&plan).iter().any(|title| title.starts_with("restore 2 CAs"));
        assert_eq!(restores_cas, is_restored, "{trusted:?}");
    }
}

#[test]
fn new_stack_takes_over_the_revocations_in_the_secret_of_its_imported_ca() {
    let mut source = World::bootstrapped().live.secrets[&secret("orders-client-ca")].clone();
    source.clients = Some(Ok(ClientRecord { certificates: certificates() }));
    let mut world = World::with_namespace();
    world.live.secrets.insert(secret("old-ca"), source);
    let world = wanting(world, &format!("[tls.ca]\nsecret = \"old-ca\"\n{WEB}"));
    assert_eq!(listed(&world), ["01", "0a"]);
    let plan = world.unchecked_plan();
    let recorded = plan.steps.iter().flat_map(|step| &step.actions).flat_map(|action| match action {
        Action::RecordCertificates { certificates } => certificates.as_slice(),
        _ => &[],
    });
    assert_eq!(Vec::from_iter(recorded.map(|certificate| &certificate.serial)), [&Serial(vec![0x0b])]);
    assert!(plan.needs().delete.is_empty());
}

/// The members serve a snapshot of the lost stack, whose journal knows no account.
fn recovering() -> World {
    let mut world = after(ORDERS);
    let source = RestoreSource::Survivors;
    let restore = Restored { source, instead_of: None, old_version: None };
    let journal = world.journal();
    journal.run = Some(run(ResolvedIntent { restore: Some(restore), ..ResolvedIntent::default() }, None));
    journal.auth = AuthRecord::default();
    world
}

#[test]
fn accounts_in_the_stack_file_belong_to_a_restored_stack() {
    let adopted = recovering().unchecked_plan().adopted_accounts.clone().expect("accounts");
    assert!(
        adopted.enabled && adopted.users.contains_key("app") && adopted.roles.contains("orders"),
        "{adopted:?}"
    );
}

#[test]
fn unknown_user_of_a_recovered_stack_stays_drift_after_an_apply_has_named_it() {
    let mut world = after(ORDERS);
    there(&mut world).users.insert("billing".to_owned(), User::default());
    world.journal().accounts.kept = Some([].into());
    world.journal().undecided_accounts = [Account::User("billing".to_owned())].into();
    let plan = world.plan();
    world.journal().accounts.kept.clone_from(&plan.kept_accounts);
    assert_eq!(drift(&world.desired, &world.observed(), NOW).access.len(), 1);
}

#[test]
fn status_says_that_the_record_could_not_be_stored() {
    let mut world = World::bootstrapped();
    world.journal().record_upload =
        Some(Upload::Failed { at: days(-1), why: "access denied".to_owned(), lacks_cas: false });
    let attention = world.report().attention;
    assert!(
        attention.iter().any(|line| line.text().contains("the backups lack the stack's record")),
        "{attention:?}"
    );
}

#[test]
fn copy_that_restores_from_another_stacks_bucket_only_reads_it() {
    let world = lost(Records { shares_store: true, ..Records::default() });
    let plan = wanting(world, "[backup]\nbucket = \"s3://backups\"\n").unchecked_plan();
    assert!(plan.warnings.iter().any(|warning| warning.code == WarningCode::StoreOnlyRead));
    assert_eq!(plan.access_update.destination, None);
    assert!(titles(&plan).iter().all(|title| !title.contains("backup")), "{:#?}", titles(&plan));
}
