//! Tests Azure Blob Storage and Google Cloud Storage against emulators. Every client is given a
//! loopback endpoint and explicit credentials.

use std::{fs, path::Path, process::Command, sync::Arc};

use etcdctl_stack::{
    backup::{bucket::Bucket, snapshot},
    stack::Address,
};
use http_body_util::BodyExt as _;
use hyper::{Request, Response, body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::TokioIo;
use jiff::Timestamp;
use tokio::net::TcpListener;

use crate::{SIZE, Server, large, server, started, with};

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
fn proven(dir: &Path) -> std::path::PathBuf {
    fs::create_dir_all(dir).expect("a folder");
    let file = dir.join(NAME);
    fs::rename(large(dir), &file).expect("our own file");
    snapshot::record_proof(&file, &snapshot::sha256(&file).expect("a snapshot"), Timestamp::UNIX_EPOCH)
        .expect("room");
    file
}

/// Lists, describes, reads and deletes the snapshot that is there.
async fn is_kept(bucket: &Bucket, below: &Address, sha256: &str) {
    let (home, stored) = (tempfile::tempdir().expect("a folder"), below.below(NAME));
    let snapshots = bucket.list_snapshots(below, "shop", "orders").await.expect("a list").snapshots;
    let listed: Vec<_> =
        snapshots.iter().map(|one| (one.path.display().to_string(), one.bytes, one.proven_at)).collect();
    assert_eq!(listed, [(stored.to_string(), SIZE as u64, Some(Timestamp::UNIX_EPOCH))], "{snapshots:?}");
    assert_eq!(bucket.describe(&stored).await.expect("its end").sha256, sha256);
    let copy = bucket.fetch(&stored, home.path()).await.expect("it is read");
    assert_eq!(snapshot::sha256(&copy).expect("a snapshot"), sha256);
    bucket.delete_snapshot(&stored, &[]).await.expect("it is deleted");
    assert_eq!(bucket.list(below).await.expect("a list"), []);
    assert_eq!(bucket.size(&stored).await.expect("an answer"), None);
}

#[tokio::test]
#[ignore = "needs Azurite: make test-all"]
async fn azure_bucket_stores_snapshots_and_rejects_a_wrong_key() {
    let (dir, home) = (tempfile::tempdir().expect("a folder"), tempfile::tempdir().expect("a folder"));
    let arguments = |port: u16| {
        format!("--blobHost 127.0.0.1 --blobPort {port} --disableTelemetry --skipApiVersionCheck")
    };
    let server = started("AZURITE_BIN", dir, arguments).await;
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
async fn snapshot_is_listed_and_read_from_a_gcs_bucket() {
    let dir = tempfile::tempdir().expect("a folder");
    let sha256 = snapshot::sha256(&proven(&dir.path().join("data/backups/etcd"))).expect("a snapshot");
    let arguments = |port: u16| {
        format!(
            "-scheme http -host 127.0.0.1 -port {port} -public-host 127.0.0.1:{port} -backend memory -data ."
        )
    };
    let server = started("GCS_BIN", dir, arguments).await;
    let below = "gs://backups/etcd".parse().expect("an address");
    let bucket = with(&below, &[("GOOGLE_BASE_URL", &server.url()), ("GOOGLE_BEARER_TOKEN", "a-token")]);
    is_kept(&bucket, &below, &sha256).await;
}

/// Passes a request with Google's token on to the S3 server, signed.
async fn signed(server: &Server, request: Request<Incoming>) -> Response<String> {
    assert_eq!(request.headers()["authorization"], "Bearer a-token");
    let (head, body) = request.into_parts();
    let file = tempfile::NamedTempFile::new().expect("a file");
    fs::write(&file, body.collect().await.expect("a body").to_bytes()).expect("room for it");
    // Google's client escapes characters that a signature has to have as they are.
    let escaped = [("%2F", "/"), ("%2D", "-"), ("%2E", "."), ("%5F", "_")];
    let path = escaped.iter().fold(head.uri.to_string(), |path, (code, plain)| path.replace(code, plain));
    let data = format!("@{}", file.path().display());
    let arguments =
        ["-i", "-X", head.method.as_str(), "-H", "Expect:", "-H", "Content-Type:", "--data-binary", &data];
    let response = server.curl(&path[1..], &arguments);
    let (headers, body) = response.split_once("\r\n\r\n").expect("an answer");
    let tag = headers
        .lines()
        .find_map(|line| line.split_once(": ").filter(|(name, _)| name.eq_ignore_ascii_case("etag")));
    Response::builder()
        .header("etag", tag.map_or("none", |(_, tag)| tag))
        .body(body.to_owned())
        .expect("an answer")
}

/// Google takes uploads in the protocol of S3, so a server for that can stand in.
#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn gcs_client_stores_a_snapshot_with_a_multipart_upload() {
    let (server, home) = (Arc::new(server().await), tempfile::tempdir().expect("a folder"));
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let (url, behind) = (format!("http://{}", listener.local_addr().expect("an address")), server.clone());
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let behind = behind.clone();
            let service = service_fn(move |request: Request<Incoming>| {
                let behind = behind.clone();
                async move {
                    match request.method().as_str() {
                        "HEAD" => Response::builder().status(404).body(String::new()),
                        _ => Ok(signed(&behind, request).await),
                    }
                }
            });
            tokio::spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), service));
        }
    });
    let below = "gs://backups/etcd".parse().expect("an address");
    let bucket = with(&below, &[("GOOGLE_BASE_URL", &url), ("GOOGLE_BEARER_TOKEN", "a-token")]);
    let file = proven(home.path());
    bucket.store(&file, &below).await.expect("it is stored");
    let of_s3 = crate::bucket(server.port, crate::SECRET);
    is_kept(&of_s3, &crate::below(), &snapshot::sha256(&file).expect("a snapshot")).await;
}
