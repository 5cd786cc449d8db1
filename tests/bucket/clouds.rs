//! Buckets of Azure and Google, on emulators. Every client gets a server on loopback and credentials.

use std::{fs, path::Path, process::Command};

use etcdctl_stack::{bucket::Bucket, snapshot, stack::Address};
use jiff::Timestamp;

use crate::{
    SIZE, large,
    s3::{Verdict, proxy},
    server, started, with,
};

const NAME: &str = "shop_orders-7f3a-2-20261225T094733Z.db";

/// The account that Azurite has, and its published key.
const ACCOUNT: &str = "devstoreaccount1";
const KEY: &str = "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==";

/// Creates the container `backups`, which the tool never does.
const CREATE: &str = r#"
const [url, account, key] = process.argv.slice(1), date = new Date().toUTCString();
const text = `PUT${"\n".repeat(12)}x-ms-date:${date}\nx-ms-version:2023-11-03\n/${account}/${account}/backups\nrestype:container`;
const signature = require("crypto").createHmac("sha256", Buffer.from(key, "base64")).update(text).digest("base64");
const headers = { "x-ms-date": date, "x-ms-version": "2023-11-03", authorization: `SharedKey ${account}:${signature}` };
fetch(`${url}/backups?restype=container`, { method: "PUT", headers }).then(it => process.exit(it.ok ? 0 : 1));
"#;

/// A snapshot with its proof.
fn proven(folder: &Path) -> std::path::PathBuf {
    fs::create_dir_all(folder).expect("a folder");
    let file = folder.join(NAME);
    fs::rename(large(folder), &file).expect("our own file");
    snapshot::record_proof(&file, &snapshot::sha256(&file).expect("a snapshot"), Timestamp::UNIX_EPOCH)
        .expect("room");
    file
}

/// Lists, describes, reads and deletes the snapshot that is there.
async fn is_kept(bucket: &Bucket, below: &Address, sha256: &str) {
    let (home, stored) = (tempfile::tempdir().expect("a folder"), below.below(NAME));
    let kept = bucket.kept(below, "shop", "orders").await.expect("a list");
    let told: Vec<_> =
        kept.iter().map(|one| (one.path.display().to_string(), one.bytes, one.proven_at)).collect();
    assert_eq!(told, [(stored.to_string(), SIZE as u64, Some(Timestamp::UNIX_EPOCH))], "{kept:?}");
    assert_eq!(bucket.describe(&stored).await.expect("its end").sha256, sha256);
    let copy = bucket.fetch(&stored, home.path()).await.expect("it is read");
    assert_eq!(snapshot::sha256(&copy).expect("a snapshot"), sha256);
    bucket.delete_snapshot(&stored).await.expect("it is deleted");
    assert_eq!(bucket.list(below).await.expect("a list"), []);
    assert_eq!(bucket.size(&stored).await.expect("an answer"), None);
}

#[tokio::test]
#[ignore = "needs Azurite: make test-all"]
async fn azure_keeps_snapshots() {
    let (folder, home) = (tempfile::tempdir().expect("a folder"), tempfile::tempdir().expect("a folder"));
    let arguments = |port: u16| {
        format!("--blobHost 127.0.0.1 --blobPort {port} --disableTelemetry --skipApiVersionCheck")
    };
    let server = started("AZURITE_BIN", folder, arguments).await;
    let (url, below) =
        (format!("{}/{ACCOUNT}", server.url()), "az://backups/etcd".parse().expect("an address"));
    assert!(
        Command::new("node")
            .args(["-e", CREATE, &url, ACCOUNT, KEY])
            .status()
            .expect("node starts")
            .success()
    );
    let with_key = |key: &str| {
        with(
            &below,
            &[
                ("AZURE_STORAGE_ENDPOINT", &url),
                ("AZURE_STORAGE_ACCOUNT", ACCOUNT),
                ("AZURE_STORAGE_KEY", key),
            ],
        )
    };
    let (bucket, file) = (with_key(KEY), proven(home.path()));
    bucket.store(&file, &below).await.expect("it is stored");
    let refused = with_key("d3Jvbmc=").list(&below).await.expect_err("a wrong key").to_string();
    assert!(refused.contains("AuthorizationFailure") && !refused.contains('\n'), "{refused}");
    is_kept(&bucket, &below, &snapshot::sha256(&file).expect("a snapshot")).await;
}

/// This emulator cannot take an upload as the tool makes it, so it starts with the snapshot.
#[tokio::test]
#[ignore = "needs fake-gcs-server: make test-all"]
async fn google_keeps_snapshots() {
    let folder = tempfile::tempdir().expect("a folder");
    let sha256 = snapshot::sha256(&proven(&folder.path().join("data/backups/etcd"))).expect("a snapshot");
    let arguments = |port: u16| {
        format!(
            "-scheme http -host 127.0.0.1 -port {port} -public-host 127.0.0.1:{port} -backend memory -data ."
        )
    };
    let server = started("GCS_BIN", folder, arguments).await;
    let below = "gs://backups/etcd".parse().expect("an address");
    let bucket = with(&below, &[("GOOGLE_BASE_URL", &server.url()), ("GOOGLE_BEARER_TOKEN", "a-token")]);
    is_kept(&bucket, &below, &sha256).await;
}

/// Google takes uploads in the protocol of S3, so a server for that can stand in, if it does not see
/// the token.
#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn the_client_for_google_uploads_in_parts() {
    let (server, home) = (server().await, tempfile::tempdir().expect("a folder"));
    server.curl("open", &["-X", "PUT"]);
    let everyone = r#"{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:*","Resource":["arn:aws:s3:::open","arn:aws:s3:::open/*"]}]}"#;
    server.curl("open?policy=", &["-X", "PUT", "--data", everyone]);
    let anonymous = proxy(&server, |piece, _| {
        let token = b"\r\nauthorization: Bearer a-token";
        match piece[..piece.len().min(2000)].windows(token.len()).position(|words| words == token) {
            Some(at) => Verdict::Change([&piece[..at], &piece[at + token.len()..]].concat()),
            None => Verdict::Pass,
        }
    });
    let (below, url) =
        ("gs://open/etcd".parse().expect("an address"), format!("http://127.0.0.1:{}", anonymous.await));
    let variables = [("GOOGLE_BASE_URL", &*url), ("GOOGLE_BEARER_TOKEN", "a-token")];
    let (bucket, file) = (with(&below, &variables), proven(home.path()));
    bucket.store(&file, &below).await.expect("it is stored");
    is_kept(&bucket, &below, &snapshot::sha256(&file).expect("a snapshot")).await;
}
