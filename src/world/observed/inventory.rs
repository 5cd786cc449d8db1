//! Tracks the objects that runs have created. These are the objects that the stack is allowed to delete.
//!
//! A run records an object before creating it, and adds the UID once the server has assigned one. An object with the
//! same name but another UID was created by another tool or user.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::value::object::ObjectKey;

/// Objects with the UIDs that the server assigned.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inventory(BTreeMap<ObjectKey, Option<String>>);

impl Inventory {
    /// Records that an object is about to be created. Does nothing if it is
    /// already recorded.
    pub fn announce(&mut self, key: &ObjectKey) {
        self.0.entry(key.clone()).or_default();
    }

    /// Records the UID of an object. Returns true if that changed the inventory.
    pub fn record(&mut self, key: &ObjectKey, uid: &str) -> bool {
        let before = self.0.insert(key.clone(), Some(uid.to_owned()));
        before.flatten().as_deref() != Some(uid)
    }

    /// Removes an object.
    pub fn forget(&mut self, key: &ObjectKey) {
        self.0.remove(key);
    }

    /// Whether the object is recorded, with or without a UID.
    pub fn has(&self, key: &ObjectKey) -> bool {
        self.0.contains_key(key)
    }

    /// The UID of the object, once it is known.
    pub fn uid(&self, key: &ObjectKey) -> Option<&str> {
        self.0.get(key)?.as_deref()
    }

    /// The objects, sorted.
    pub fn keys(&self) -> impl Iterator<Item = &ObjectKey> {
        self.0.keys()
    }
}

impl FromIterator<(ObjectKey, Option<String>)> for Inventory {
    fn from_iter<T: IntoIterator<Item = (ObjectKey, Option<String>)>>(entries: T) -> Self {
        Inventory(entries.into_iter().collect())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::value::object::Kind;

    #[test]
    fn inventory_keeps_recorded_uids_and_round_trips_through_json() {
        let secret = ObjectKey::new(Kind::Secret, "etcd", "orders-server");
        let mut inventory = Inventory::default();
        inventory.announce(&secret);
        assert_eq!((inventory.has(&secret), inventory.uid(&secret)), (true, None));
        assert_eq!([inventory.record(&secret, "a"), inventory.record(&secret, "a")], [true, false]);
        inventory.announce(&secret);
        let text = json!(inventory);
        assert_eq!(text, json!({ "Secret/etcd/orders-server": "a" }));
        assert_eq!(serde_json::from_value::<Inventory>(text).unwrap(), inventory);
        inventory.forget(&secret);
        assert_eq!(inventory, Inventory::default());
    }
}
