//! Writes and reads the files that hold a stack's record and its encrypted CAs.
//!
//! ```text
//! NAMESPACE_STACK.records/INSTALL.TIME.HASH.record.v1.json[.asc]
//! NAMESPACE_STACK.records/HASH.cas.v1.json.asc
//! ```
//!
//! A name is never reused for other contents, and nothing deletes these files. An empty replacement of a lost stack, or
//! a Job that finishes late, can therefore only add to them.
//!
//! A file that ends with `.asc` is encrypted, in age's text format. A relay pod passes such a file on as it is, so only
//! the command's own process ever sees a CA's private key.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use futures::future::join_all;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::json;

use super::{
    snapshot::partial::parent_dir,
    store::{self, Location, Store, files::Folder},
};
use crate::{
    clients::{input::non_empty_env, kubernetes::Reader, pki},
    desired::Desired,
    stack::Stack,
    value::{
        canonical::sha256,
        certificate::{Credentials, Pair, Side},
        message::{Message, message},
        recipient::{self, VARIABLE},
        snapshot_name::{cluster_of_snapshot, stack_of_snapshot, stem},
    },
    world::observed::{
        Lookup, SecretFacts,
        stack_record::{FoundRecord, Records, StackRecord},
    },
};

/// The end of a record's name, after its hash. `v1` is the format.
const RECORD: &str = "record.v1.json";
const ENCRYPTED: &str = ".asc";

/// The contents of a stack's CA Secrets. This is the only type that serializes a CA's private key.
#[derive(Default, Serialize, Deserialize)]
pub struct Cas(BTreeMap<Side, StoredCa>);

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredCa {
    bundle: String,
    certificate: String,
    key: String,
    /// The certificate and the key of the successor, during a rotation.
    next: Option<(String, String)>,
}

impl Cas {
    pub fn add(&mut self, side: Side, Credentials { ca_pem, certificate_pem, key_pem, next }: Credentials) {
        let next = next.map(|next| (next.certificate_pem, next.key_pem));
        self.0.insert(side, StoredCa { bundle: ca_pem, certificate: certificate_pem, key: key_pem, next });
    }

    /// Returns the CA with this public key hash, if it is there together with its private key.
    pub fn with_key(&self, key_sha256: &str) -> Option<Credentials> {
        let ca = self.0.values().find(|ca| {
            let facts = pki::facts(ca.certificate.as_bytes(), Some(ca.key.as_bytes()), None);
            facts.is_ok_and(|facts| facts.key_sha256 == key_sha256 && facts.key_matches)
        })?;
        Some(Credentials {
            ca_pem: ca.bundle.clone(),
            certificate_pem: ca.certificate.clone(),
            key_pem: ca.key.clone(),
            next: ca.next.clone().map(|(certificate_pem, key_pem)| Pair { certificate_pem, key_pem }),
        })
    }
}

fn cas_name(hash: &str) -> String {
    format!("{hash}.cas.v1.json{ENCRYPTED}")
}

/// Stores a record, unless it is empty or already there.
pub async fn store(store: &Store<'_>, install: &str, record: &StackRecord) -> Result<(), store::Error> {
    if record.is_empty() {
        return Ok(());
    }
    let keys = store.public_keys();
    let time = record.access.changed_at.as_millisecond();
    let hash = &sha256(&json!([record, keys]))[..16];
    let suffix = if keys.is_empty() { "" } else { ENCRYPTED };
    let text = json!(record).to_string();
    let text = if keys.is_empty() { text } else { encrypt(&text, keys)? };
    store.records().await?.write_if_absent(&format!("{install}.{time}.{hash}.{RECORD}{suffix}"), &text).await
}

/// Stores the CAs that a record names, if they are given, and then the record.
pub async fn store_with_cas(
    store: &Store<'_>,
    install: &str,
    record: &StackRecord,
    cas: Option<&Cas>,
) -> Result<(), store::Error> {
    if let Some((named, cas)) = record.access.cas.as_ref().zip(cas) {
        let text = encrypt(&json!(cas).to_string(), store.public_keys())?;
        store.records().await?.write_if_absent(&cas_name(&named.hash), &text).await?;
    }
    self::store(store, install, record).await
}

/// Fails without public keys, so that nothing is stored plain by mistake.
fn encrypt(text: &str, public_keys: &[String]) -> Result<String, store::Error> {
    recipient::encrypt_text(text, public_keys).map_err(store::Error::NotEncrypted)
}

/// Stores the stack's current record beside a snapshot that this machine has saved.
pub async fn store_beside(snapshot: &Location, reader: &Reader, desired: &Desired) -> Result<(), Message> {
    let names = &desired.names;
    let (journal, version) = match reader.journal(names).await.map_err(|error| error.message())? {
        Lookup::Found(found) => found,
        Lookup::Absent => return Ok(()),
        Lookup::Failed(why) => return Err(why.into()),
    };
    let ca = match reader.secret_facts(names, &names.client_ca()).await {
        Lookup::Failed(why) if names.existing.client.is_none() => return Err(why.into()),
        ca => ca,
    };
    let clients = ca.found().and_then(SecretFacts::client_record).cloned().unwrap_or_default();
    let record = StackRecord { access: journal.access, certificates: clients.certificates };
    store(&store_of(snapshot, &desired.stack), &version.uid, &record).await.map_err(|error| error.message())
}

/// Returns the store that holds a snapshot.
pub fn store_of<'a>(snapshot: &Location, stack: &'a Stack) -> Store<'a> {
    let place = match snapshot {
        Location::Local(file) => Location::Local(parent_dir(file).to_owned()),
        Location::Bucket(address) | Location::Point(address, _) => Location::Bucket(address.parent()),
    };
    Store::of(stack, place)
}

/// Returns the private keys in the environment, or else those in the bucket's Secret.
pub async fn private_keys(reader: &Reader, stack: &Stack) -> String {
    match (non_empty_env(VARIABLE), stack.private_key_secret()) {
        (Some(keys), _) => keys,
        (None, Some(secret)) => {
            reader.backup_private_keys(&secret).await.found().cloned().unwrap_or_default()
        }
        (None, None) => String::new(),
    }
}

/// Reads the records that matter for the restore of `snapshot`, which is a path or an address.
pub async fn read(stores: Vec<Store<'_>>, snapshot: &str, private_keys: &str) -> Records {
    let mut records = Records { snapshot_cluster: cluster_of_snapshot(snapshot), ..Records::default() };
    let mut searched = BTreeSet::new();
    for store in stores.iter().filter(|store| searched.insert(store.place().to_string())) {
        if let Err(error) = read_store(store, private_keys, &mut records).await {
            records.unread.push(error.message());
        }
    }
    // Of equal records, `Records::newest` takes the last. A local snapshot has the record beside it, but not the CAs.
    records.found.sort_by_key(|found| found.cas_file.is_some());
    records
}

async fn read_store(
    store: &Store<'_>,
    private_keys: &str,
    records: &mut Records,
) -> Result<(), store::Error> {
    let folder = store.records().await?;
    let names = folder.list().await?;
    let read = newest_of_each_install(&names).into_iter().map(async |name| {
        if !name.trim_end_matches(ENCRYPTED).ends_with(RECORD) {
            return Err(format!(
                "`{}` was written by a newer version of etcdctl-stack",
                folder.path_of(name)
            )
            .into());
        }
        read_json::<StackRecord>(&folder, name, private_keys).await
    });
    for read in join_all(read).await {
        match read {
            Ok(record) => {
                let cas = record
                    .access
                    .cas
                    .as_ref()
                    .map(|cas| cas_name(&cas.hash))
                    .filter(|name| names.contains(name));
                records.found.push(FoundRecord { record, cas_file: cas.map(|name| folder.path_of(&name)) });
            }
            Err(why) => records.unread.push(why),
        }
    }
    Ok(())
}

/// Returns the names of each install's latest records. They say everything that its earlier records say, which may be
/// encrypted to keys that no longer exist.
fn newest_of_each_install(names: &BTreeSet<String>) -> Vec<&str> {
    let parsed =
        Vec::from_iter(names.iter().filter_map(|name| match name.split('.').collect::<Vec<_>>()[..] {
            [install, time, _, "record", ..] => Some((install, time.parse::<i64>().ok()?, name.as_str())),
            _ => None,
        }));
    let mut newest = BTreeMap::new();
    for (install, time, _) in &parsed {
        let latest = newest.entry(install).or_insert(time);
        *latest = time.max(latest);
    }
    parsed.iter().filter(|(install, time, _)| newest[install] == time).map(|(_, _, name)| *name).collect()
}

/// Decrypts a file with CAs. `file` is its path or address.
pub async fn read_cas(file: &str, stack: &Stack, private_keys: &str) -> Result<Cas, Message> {
    let location = Location::named(file).map_err(|error| error.message())?;
    let folder = store_of(&location, stack).folder(None).await.map_err(|error| error.message())?;
    let name = Path::new(file).file_name().unwrap_or_default().to_string_lossy();
    read_json(&folder, &name, private_keys).await
}

/// The error never quotes the contents, which may be private keys.
async fn read_json<T: DeserializeOwned>(
    folder: &Folder,
    name: &str,
    private_keys: &str,
) -> Result<T, Message> {
    let file = folder.path_of(name);
    let mut bytes = folder.read(name).await.map_err(|error| error.message())?;
    if name.ends_with(ENCRYPTED) {
        bytes = recipient::decrypt_text(&bytes, private_keys)
            .map_err(|why| message!("`{file}` {why}", file, why))?;
    }
    serde_json::from_slice(&bytes).map_err(|_| message!("`{file}` is damaged", file))
}

/// Whether the name of `snapshot` says that another stack has saved it.
pub fn is_of_another_stack(snapshot: &str, stack: &Stack) -> bool {
    let name = snapshot.rsplit('/').next().unwrap_or_default();
    stack_of_snapshot(name).is_some_and(|of| of != (&stack.namespace, &stack.name))
}

/// Whether `snapshot` is another stack's, and the stack's own backup location has it.
pub async fn is_shared_store(snapshot: &str, stack: &Stack) -> bool {
    let Some(store) = Store::in_bucket(stack).filter(|_| is_of_another_stack(snapshot, stack)) else {
        return false;
    };
    let name = snapshot.rsplit('/').next().unwrap_or_default();
    let base = stem(name.split('@').next().unwrap_or_default());
    let names = async { store.folder(None).await?.list().await };
    names.await.is_ok_and(|names| names.iter().any(|name| stem(name) == base))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use age::secrecy::ExposeSecret;
    use jiff::Timestamp;

    use super::*;
    use crate::{desired::parse_applied_stack, value::certificate::Serial};

    const FIXTURES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/records");

    fn stack(rest: &str) -> Stack {
        parse_applied_stack(&format!("[stack]\nname = 'orders'\nnamespace = 'etcd-orders'\n{rest}")).unwrap()
    }

    /// Returns a stack that encrypts its backups, and the private key.
    fn encrypting() -> (Stack, String) {
        let key = age::pq::Identity::generate();
        let stack = stack(&format!("[backup]\nbucket = 's3://b'\nencrypt_to = ['{}']", key.to_public()));
        (stack, key.to_string().expose_secret().to_owned())
    }

    fn revoking(serial: u8) -> StackRecord {
        let mut record = StackRecord::default();
        record.access.revoked.insert(Serial(vec![serial]));
        record.access.changed_at = Timestamp::from_second(serial.into()).unwrap();
        record
    }

    async fn read_dir(stack: &Stack, dir: &Path, private_keys: &str) -> Records {
        read(vec![Store::in_dir(stack, dir.to_owned())], "snapshot.db", private_keys).await
    }

    #[tokio::test]
    async fn only_the_newest_record_of_each_install_has_to_be_readable() {
        let dir = tempfile::tempdir().unwrap();
        let (earlier, _) = encrypting();
        let (stack, key) = encrypting();
        for (stack, install, serial) in [(&earlier, "a", 1), (&stack, "a", 2), (&stack, "b", 3)] {
            store(&Store::in_dir(stack, dir.path().to_owned()), install, &revoking(serial)).await.unwrap();
        }
        let records = read_dir(&stack, dir.path(), &key).await;
        assert_eq!(Vec::from_iter(records.all().cloned()), [revoking(2), revoking(3)]);
        assert_eq!(records.unread.len(), 0);
        assert_eq!(read_dir(&stack, dir.path(), "").await.unread.len(), 2);
    }

    #[tokio::test]
    async fn damaged_or_newer_record_is_unread_instead_of_absent() {
        for (name, words) in
            [("a.1.5a.record.v1.json", "is damaged"), ("a.1.5a.record.v2.json", "a newer version")]
        {
            let dir = tempfile::tempdir().unwrap();
            let folder = dir.path().join("etcd-orders_orders.records");
            fs::create_dir(&folder).unwrap();
            fs::write(folder.join(name), "{").unwrap();
            let unread = read_dir(&stack(""), dir.path(), "").await.unread;
            assert!(unread[0].text().contains(words), "{unread:?}");
        }
    }

    #[tokio::test]
    async fn record_and_cas_in_format_1_are_read_without_loss() {
        let key = fs::read_to_string(Path::new(FIXTURES).join("backup.key")).unwrap();
        let records = read_dir(&stack(""), Path::new(FIXTURES), &key).await;
        let FoundRecord { record, cas_file } = records.newest().unwrap();
        let plain = fs::read_to_string(Path::new(FIXTURES).join("decrypted.v1.json")).unwrap();
        assert_eq!(json!(record), serde_json::from_str::<serde_json::Value>(&plain).unwrap());

        let cas = read_cas(cas_file.as_ref().unwrap(), &stack(""), &key).await.unwrap();
        let named = &record.access.cas.as_ref().unwrap().keys;
        assert_eq!(named.values().filter_map(|keys| cas.with_key(&keys[0])).count(), 2);
    }

    #[tokio::test]
    async fn cas_are_not_stored_without_a_public_key() {
        let dir = tempfile::tempdir().unwrap();
        let mut record = revoking(1);
        record.access.cas = serde_json::from_value(json!({ "hash": "5a", "keys": {} })).unwrap();
        let stack = stack("");
        let place = Store::in_dir(&stack, dir.path().to_owned());
        assert!(store_with_cas(&place, "a", &record, Some(&Cas::default())).await.is_err());
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 0);
    }
}
