//! Compares what `usage` finds in a real member's snapshot with totals that the test keeps as it writes.

use std::{collections::BTreeMap, path::PathBuf};

use etcdctl_stack::{
    backup::usage::measure,
    clients::etcd::{Client, Error},
    value::{
        key::Key,
        usage::{Entry, OtherPrefixes, Scope, Totals, Usage},
    },
};

use super::{Etcd, SERVER_NAME, Tls, World, eventually};

/// Each prefix that the test descends into, with the prefixes of its next level.
const LEVELS: [(&[u8], &[&[u8]]); 5] = [
    (b"", &[b"/app/", b"/apple/", b"/gone/", b"\xff\0/", b"big/"]),
    (b"/app", &[b"/app/jobs/", b"/app/users/", b"/apple/"]),
    (b"/app/", &[b"/app/jobs/", b"/app/users/"]),
    (b"\xff\0/", &[b"\xff\0/\x1b `\\/"]),
    (b"/none/", &[]),
];

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn usage_agrees_with_the_writes_before_and_after_a_compaction_and_during_nospace() {
    let world = World::new();
    let flags = vec![format!("--quota-backend-bytes={}", 8 << 20)];
    let etcd = Etcd { tls: Tls::Off, flags, ..world.first_member() }.start();
    let client = Client::plain(SERVER_NAME, etcd.dial(etcd.client_port), None).unwrap();
    eventually(async || client.members(true).await).await;
    let snapshot_dir = world.directory.path().join("snapshots");
    let mut ledger = Ledger { client, url: etcd.client_url(), snapshot_dir, revisions: BTreeMap::new() };
    ledger.require_agreement().await;

    for number in 0..300 {
        ledger.put(format!("/app/jobs/{}/state", number % 70).as_bytes(), number * 3).await.unwrap();
        ledger.put(format!("/app/users/{number}").as_bytes(), 20).await.unwrap();
    }
    let unusual: [&[u8]; 8] =
        [b"/app/leader", b"/app/", b"/apple/1", b"/", b"flat", b"\0", b"\xff\0/\xfe", b"\xff\0/\x1b `\\/\n"];
    for (number, key) in unusual.into_iter().enumerate() {
        ledger.put(key, 9000).await.unwrap();
        ledger.put(key, number).await.unwrap();
    }
    for key in ["/gone/1", "/gone/2", "/app/users/7", "flat"] {
        ledger.put(key.as_bytes(), 5000).await.unwrap();
        ledger.delete(key);
    }
    ledger.put(b"flat", 11).await.unwrap();
    ledger.require_agreement().await;

    // The pages that this frees still hold the old revisions.
    ledger.compact().await;
    ledger.require_agreement().await;

    let refusal = loop {
        if let Err(error) = ledger.put(b"big/value", 200_000).await {
            break error;
        }
    };
    assert_eq!(refusal, Error::NoSpace);
    ledger.recount_writes("big/value", 200_000);
    ledger.require_agreement().await;
    assert!(ledger.client.alarms().await.unwrap().iter().any(|alarm| alarm.is_of_space()));
}

/// A member, and what has been written to it.
struct Ledger {
    client: Client,
    url: String,
    snapshot_dir: PathBuf,
    /// The length of each key's values, oldest first. `None` is a deletion.
    revisions: BTreeMap<Vec<u8>, Vec<Option<usize>>>,
}

impl Ledger {
    async fn put(&mut self, key: &[u8], length: usize) -> Result<(), Error> {
        self.client.put(key, vec![b'v'; length]).await?;
        self.revisions.entry(key.to_vec()).or_default().push(Some(length));
        Ok(())
    }

    /// Asks etcd how often a key was written, all with values of this length. etcd checks the quota again when it
    /// applies a write, and stores the write even if it then reports an error.
    fn recount_writes(&mut self, key: &str, length: usize) {
        let version = self.etcdctl(&["get", key, "--keys-only"])["kvs"][0]["version"].as_u64();
        let count = usize::try_from(version.expect("a version")).expect("a small number");
        self.revisions.insert(key.into(), vec![Some(length); count]);
    }

    fn delete(&mut self, key: &str) {
        assert_eq!(self.etcdctl(&["del", key])["deleted"], 1);
        self.revisions.entry(key.into()).or_default().push(None);
    }

    async fn compact(&mut self) {
        self.client.compact().await.expect("a compaction");
        self.revisions.retain(|_, lengths| lengths.last().is_some_and(Option::is_some));
        self.revisions.values_mut().for_each(|lengths| *lengths = lengths.split_off(lengths.len() - 1));
    }

    fn etcdctl(&self, arguments: &[&str]) -> serde_json::Value {
        let server = PathBuf::from(std::env::var_os("ETCD_BIN").expect("ETCD_BIN is set"));
        let mut etcdctl = std::process::Command::new(server.with_file_name("etcdctl"));
        etcdctl.args(["--endpoints", &self.url, "--command-timeout=60s", "-w", "json"]).args(arguments);
        serde_json::from_slice(&etcdctl.output().expect("etcdctl is beside etcd").stdout).expect("JSON")
    }

    fn totals(&self, is_counted: impl Fn(&[u8]) -> bool) -> Totals {
        let mut totals = Totals::default();
        for (key, lengths) in self.revisions.iter().filter(|(key, _)| is_counted(key)) {
            for (index, length) in lengths.iter().enumerate() {
                let bytes = (key.len() + length.unwrap_or(0)) as u64;
                if index + 1 == lengths.len() && length.is_some() {
                    totals.keys += 1;
                    totals.live_bytes += bytes;
                } else {
                    totals.old_revisions += 1;
                    totals.old_bytes += bytes;
                }
            }
        }
        totals
    }

    async fn require_agreement(&self) {
        for (prefix, children) in LEVELS {
            let scope = Scope { prefix: Key(prefix.to_vec()), max_prefixes: 10, max_keys: 25 };
            let usage = measure(&self.client, &self.snapshot_dir, scope).await.expect("a snapshot");
            let entry = |name: &[u8], totals| Entry { name: Key(name.to_vec()), totals };
            let prefixes =
                children.iter().map(|child| entry(child, self.totals(|key| key.starts_with(child))));
            let keys = self.revisions.keys().filter(|key| key.starts_with(prefix));
            let keys = keys.map(|name| entry(name, self.totals(|key| key == name)));
            let is_in_child = |key: &[u8]| children.iter().any(|child| key.starts_with(child));
            let expected = Usage {
                database_bytes: usage.database_bytes,
                revision: self.client.status().await.expect("a status").revision,
                prefix: Key(prefix.to_vec()),
                total: self.totals(|key| key.starts_with(prefix)),
                prefixes: largest(prefixes, 10),
                other_prefixes: OtherPrefixes::default(),
                without_separator: self.totals(|key| key.starts_with(prefix) && !is_in_child(key)),
                largest_keys: largest(keys, 25),
            };
            assert_eq!(usage, expected);
            assert!(usage.database_bytes > usage.total.bytes());
            assert_eq!(self.snapshot_dir.read_dir().expect("a folder").count(), 0);
        }
    }
}

fn largest(entries: impl Iterator<Item = Entry>, count: usize) -> Vec<Entry> {
    let mut entries: Vec<Entry> = entries.filter(|entry| !entry.totals.is_empty()).collect();
    entries.sort_by_key(|entry| (u64::MAX - entry.totals.bytes(), entry.name.clone()));
    entries.truncate(count);
    entries
}
