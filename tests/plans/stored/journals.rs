//! Journals with entries that no run of this stack wrote, because the journal was copied from
//! another namespace or edited by hand.

use etcdctl_stack::{
    plan::{Intent, Plan},
    value::object::{Kind, Object, ObjectKey},
    world::observed::journal::Ending,
};
use serde_json::json;

use crate::harness::{
    warnings::WarningTexts,
    worlds::{World, reasons, titles, uid},
};

/// Records an existing object with the stack's labels in the journal.
fn written_down(world: &mut World, key: &ObjectKey) {
    let labels = world.desired.client_service.body["metadata"]["labels"].clone();
    world.store(Object { key: key.clone(), body: json!({ "metadata": { "labels": labels } }) });
    world.journal().inventory.record(key, &uid(key));
}

fn touched(plan: &Plan, place: &str) -> bool {
    let changed = plan.changes.iter().any(|change| change.key.to_string().contains(place));
    changed || titles(plan).iter().any(|title| title.contains(place))
}

#[test]
fn journal_copied_from_another_namespace_blocks_apply_and_destroy_and_release() {
    for end in [None, Some(Ending::Destroy), Some(Ending::Release)] {
        let mut world = World::bootstrapped();
        world.intent = Intent { end, ..Intent::default() };
        for kind in [Kind::Service, Kind::StatefulSet] {
            written_down(&mut world, &ObjectKey::new(kind, "etcd-live", "orders"));
        }
        let plan = world.plan();
        assert_eq!(
            reasons(&plan),
            [(
                "plan::foreign_journal",
                "`ConfigMap/etcd-orders/orders-journal` was copied from namespace `etcd-live`: it lists \
                 `Service/etcd-live/orders` and 1 more from there"
            )],
            "{end:?}"
        );
        assert!(!touched(&plan, "etcd-live"), "{end:?}: {:?}", titles(&plan));
        assert!(plan.inventory.keys().all(|key| key.namespace.as_deref() != Some("etcd-live")));
    }
}

#[test]
fn journal_entries_for_objects_that_apply_cannot_create_are_ignored_with_a_warning() {
    let pvc = World::bootstrapped().desired.names.pvc(0);
    let journal = World::bootstrapped().desired.names.journal();
    for end in [None, Some(Ending::Destroy), Some(Ending::Release)] {
        let mut world = World::bootstrapped();
        world.intent = Intent { end, ..Intent::default() };
        for key in [&pvc, &journal] {
            written_down(&mut world, key);
        }
        let plan = world.applicable_plan();
        assert!(plan.changes.iter().all(|change| change.key != journal), "{end:?}");
        if end != Some(Ending::Release) {
            assert!(!touched(&plan, "data-orders-0"), "{end:?}: {:?}", titles(&plan));
        }
        let warnings: Vec<String> =
            plan.warning_texts().into_iter().filter(|warning| warning.contains("ignored")).collect();
        assert_eq!(
            warnings,
            [
                "`ConfigMap/etcd-orders/orders-journal` lists objects that `apply` cannot have created for this stack. These entries are ignored: \
              `ConfigMap/etcd-orders/orders-journal`, `PersistentVolumeClaim/etcd-orders/data-orders-0`"
            ],
            "{end:?}"
        );
    }
}
