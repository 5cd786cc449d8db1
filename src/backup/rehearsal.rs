//! The parts of `drill --in`, which rehearses a recovery in a spare namespace, that other drills do not have.
//!
//! A rehearsal reads nothing from the stack's namespace, and writes nothing to the store.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::Serialize;
use serde_json::json;

use super::{record, store::Location};
use crate::{
    clients::{
        kubernetes::Reader,
        pki::{self, Signer},
    },
    desired::Names,
    stack::{ClientTls, Stack},
    value::{
        access::ROOT,
        certificate::{Credentials, Request, Side, Usage},
        message::{Message, message},
        object::Object,
    },
};

/// The certificates of one rehearsal's temporary etcd, from a CA that is then thrown away. A snapshot with auth can only
/// be read with a certificate for `root`.
pub struct Certificates {
    pub server: Credentials,
    pub root: Credentials,
}

impl Certificates {
    pub fn issue(names: &Names, now: Timestamp) -> Result<Self, pki::Error> {
        let issue = |subject: &str, usage: Usage, signer: Signer| {
            let request = Request {
                subject: subject.to_owned(),
                usage,
                dns_names: [names.client_host(0)].into(),
                ip_addresses: BTreeSet::new(),
                days: 2,
                ends_with_ca: false,
            };
            pki::certify(&request, signer, now)?.ok_or(pki::Error::NoCertificate)
        };
        let ca = issue("drill CA", Usage::Ca, Signer::Itself(None))?;
        Ok(Certificates {
            server: issue("etcd-server", Usage::Server, Signer::Ca(ca.clone()))?,
            root: issue(ROOT, Usage::Client, Signer::Ca(ca))?,
        })
    }
}

/// Gives a drill pod a server certificate of its own, in place of the stack's Secret.
///
/// The files come from annotations, so that no Secret has to be created. That is safe for a certificate that is only
/// used once, by a server that listens on loopback.
pub fn with_own_certificate(mut pod: Object, server: &Credentials) -> Object {
    let files =
        [("ca.crt", &server.ca_pem), ("tls.crt", &server.certificate_pem), ("tls.key", &server.key_pem)];
    let mut items = Vec::new();
    for (file, contents) in files {
        let annotation = format!("etcdctl-stack/{file}");
        items.push(json!({ "path": file, "fieldRef": { "fieldPath": format!("metadata.annotations['{annotation}']") } }));
        pod.body["metadata"]["annotations"][annotation] = json!(contents);
    }
    let volumes = pod.body["spec"]["volumes"].as_array_mut().into_iter().flatten();
    for volume in volumes.filter(|volume| volume["name"] == "tls") {
        *volume = json!({ "name": "tls", "downwardAPI": { "items": items } });
    }
    pod
}

/// Returns the stack whose pods a rehearsal runs.
pub fn spare_stack(stack: &Stack, namespace: &str) -> Stack {
    let mut spare = Stack { namespace: namespace.to_owned(), ..stack.clone() };
    spare.tls.clients = ClientTls::Mutual;
    spare.tls.existing = Default::default();
    spare
}

/// What a recovery would find beside the backups.
#[derive(Serialize)]
pub struct OpenedRecord {
    /// When the newest record was made. `None` if there is no record.
    pub recorded_at: Option<Timestamp>,
    /// The number of revoked certificates in that record.
    pub revoked_certificates: usize,
    /// The number of deleted etcd users and roles in that record.
    pub deleted_accounts: usize,
    /// The CAs that were decrypted.
    pub cas: Vec<Side>,
}

/// Opens the record and the CAs that a recovery of `stack` from this snapshot would use. The private keys come from the
/// environment, or from the bucket's Secret in the namespace of `spare`.
pub async fn open_record(
    snapshot: &Location,
    stack: &Stack,
    spare: &Stack,
    reader: &Reader,
) -> Result<OpenedRecord, Message> {
    let keys = record::private_keys(reader, spare).await;
    let records = record::read(vec![record::store_of(snapshot, stack)], &snapshot.to_string(), &keys).await;
    if !records.unread.is_empty() {
        return Err(message!(
            "the stack's record cannot be read: {why}",
            why = Message::join(records.unread, "; ")
        ));
    }
    let access = records.newest().map(|found| &found.record.access);
    let mut opened = OpenedRecord {
        recorded_at: access.map(|access| access.changed_at),
        revoked_certificates: access.map_or(0, |access| access.revoked.len()),
        deleted_accounts: access.map_or(0, |access| access.accounts.deleted.len()),
        cas: Vec::new(),
    };
    if !stack.stores_cas() {
        return Ok(opened);
    }
    let newest = records.newest_with_cas();
    let stored = newest.and_then(|found| found.cas_file.as_ref().zip(found.record.access.cas.as_ref()));
    let (file, named) = stored.ok_or("`backup.include_cas` is set, but the backups have no CAs")?;
    let cas = record::read_cas(file, stack, &keys).await?;
    for (side, hashes) in &named.keys {
        if hashes.first().and_then(|hash| cas.with_key(hash)).is_none() {
            return Err(format!("`{file}` does not hold the {side} CA that the stack's record names").into());
        }
        opened.cas.push(*side);
    }
    Ok(opened)
}
