//! Simulates the record beside the backups, and tests that access which has ended does not return with a recovery.

use std::collections::BTreeMap;

use etcdctl_stack::{
    engine::execute::Failure,
    value::{
        access::Auth,
        certificate::Side,
        object::{Object, ObjectKey},
        snapshot_name::cluster_of_snapshot,
    },
    world::observed::{
        SecretFacts,
        stack_record::{FoundRecord, Records, StackRecord},
    },
};

use crate::simulator::State;

mod property;

/// What the store has, apart from the snapshots' keys.
#[derive(Clone, Default)]
pub struct Backups {
    pub records: Vec<StackRecord>,
    /// The CA Secrets in each file of CAs.
    cas: BTreeMap<String, BTreeMap<ObjectKey, SecretFacts>>,
    /// The users and roles in each snapshot, by path.
    pub auth: BTreeMap<String, Auth>,
}

impl State {
    pub fn store_record(&mut self, record: &StackRecord) -> Result<(), Failure> {
        if self.problems.bucket_is_down {
            return Err(Failure::Refused("the bucket does not answer".into()));
        }
        if let Some(cas) = &record.access.cas {
            let without_record = |side: &Side| {
                let key = self.names.ca(*side);
                (key.clone(), SecretFacts { clients: None, ..self.secrets[&key].clone() })
            };
            self.backups.cas.insert(cas.hash.clone(), cas.keys.keys().map(without_record).collect());
        }
        self.backups.records.push(record.clone());
        Ok(())
    }

    /// Stores the record as a backup pod does, from the journal and the CA's Secret.
    pub fn store_record_from_pod(&mut self) {
        let access = self.journal.as_ref().map(|journal| journal.access.clone()).unwrap_or_default();
        let clients = self.secrets.get(&self.names.client_ca()).and_then(SecretFacts::client_record);
        let certificates = clients.cloned().unwrap_or_default().certificates;
        self.backups.records.push(StackRecord { access, certificates });
    }

    pub fn restore_ca(&mut self, object: &Object, uid: Option<&str>, file: &str) -> Result<(), Failure> {
        if self.secrets.get(&object.key).is_none_or(|secret| secret.certificate.is_none()) {
            self.store(object, uid, None)?;
            self.secrets.insert(object.key.clone(), self.backups.cas[file][&object.key].clone());
        }
        Ok(())
    }

    pub fn records_for(&self, snapshot: &str) -> Records {
        let found = |record: &StackRecord| {
            let file = record.access.cas.as_ref().map(|cas| cas.hash.clone());
            FoundRecord {
                record: record.clone(),
                cas_file: file.filter(|file| self.backups.cas.contains_key(file)),
            }
        };
        Records {
            found: self.backups.records.iter().map(found).collect(),
            snapshot_cluster: cluster_of_snapshot(snapshot),
            ..Records::default()
        }
    }
}
