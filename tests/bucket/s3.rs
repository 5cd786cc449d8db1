//! Tests how the S3 client handles broken connections and differences between S3 implementations.

use std::{
    fs,
    process::Command,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::SeqCst},
    },
    time::Duration,
};

use etcdctl_stack::stack::Address;
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::{TcpListener, TcpStream},
};

use crate::{SECRET, SIZE, Server, below, bucket, free_port, large, server};

/// What a proxy does with a piece of a connection.
pub enum Verdict {
    Pass,
    Cut,
    Refuse(&'static str),
    /// Responds as a load balancer does while its server is down.
    Unavailable,
}

/// A way to the server. `judge` sees each piece, and whether it comes from the server.
pub async fn proxy(server: &Server, judge: impl Fn(&[u8], bool) -> Verdict + Send + Sync + 'static) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let (port, to, judge) = (listener.local_addr().expect("an address").port(), server.port, Arc::new(judge));
    tokio::spawn(async move {
        while let Ok((mut client, _)) = listener.accept().await {
            let judge = judge.clone();
            tokio::spawn(async move {
                let mut server = TcpStream::connect(("127.0.0.1", to)).await.ok()?;
                let (mut request, mut response) = (vec![0; 65536], vec![0; 65536]);
                loop {
                    let (piece, is_response) = tokio::select! {
                        read = client.read(&mut request) => (&request[..read.ok()?], false),
                        read = server.read(&mut response) => (&response[..read.ok()?], true),
                    };
                    match judge(piece, is_response) {
                        _ if piece.is_empty() => return None,
                        Verdict::Pass if is_response => client.write_all(piece).await.ok()?,
                        Verdict::Pass => server.write_all(piece).await.ok()?,
                        Verdict::Cut => return None,
                        Verdict::Unavailable => {
                            let head = "HTTP/1.1 503 Service Unavailable\r\ncontent-length: 0\r\n\r\n";
                            client.write_all(head.as_bytes()).await.ok()?;
                        }
                        Verdict::Refuse(words) => {
                            let body = format!(
                                "<Error><Code>InvalidRequest</Code><Message>{words}</Message></Error>"
                            );
                            let head = format!(
                                "HTTP/1.1 400 Bad Request\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}",
                                body.len()
                            );
                            client.write_all(head.as_bytes()).await.ok()?;
                            return tokio::io::copy(&mut client, &mut tokio::io::sink()).await.ok();
                        }
                    }
                }
            });
        }
    });
    port
}

pub fn first_line(piece: &[u8]) -> String {
    String::from_utf8_lossy(&piece[..piece.len().min(300)]).lines().next().unwrap_or_default().to_owned()
}

pub fn has_parts(server: &Server) -> bool {
    server.curl("backups?uploads=", &[]).contains("<UploadId>")
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs an S3 server: make test-all"]
async fn rejected_or_cancelled_upload_leaves_no_object_or_parts() {
    let (server, home) = (server().await, tempfile::tempdir().expect("a folder"));
    let (file, to) = (large(home.path()), below().below("large.db"));
    let third = |piece: &[u8]| first_line(piece).contains("partNumber=3");
    let refusing =
        proxy(&server, move |piece, _| if third(piece) { Verdict::Refuse("no") } else { Verdict::Pass })
            .await;
    bucket(refusing, SECRET).put(&file, &to).await.expect_err("a part is refused");
    assert!(!has_parts(&server));

    let cutting = bucket(
        proxy(&server, move |piece, _| if third(piece) { Verdict::Cut } else { Verdict::Pass }).await,
        SECRET,
    );
    let begun = async {
        while !has_parts(&server) {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        tokio::time::sleep(Duration::from_secs(2)).await;
    };
    tokio::select! {
        stored = cutting.put(&file, &to) => panic!("{stored:?}"),
        () = begun => {}
    }
    assert!(!has_parts(&server));
    assert_eq!(bucket(server.port, SECRET).list(&below()).await.expect("a list"), []);
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn s3_upload_and_download_resume_after_broken_connections() {
    let (server, home) = (server().await, tempfile::tempdir().expect("a folder"));
    let passed = Arc::new([AtomicUsize::new(0), AtomicUsize::new(0)]);
    let counted = passed.clone();
    let breaking = proxy(&server, move |piece, is_response| {
        let (every, before) = (
            if is_response { 3 << 20 } else { 20 << 20 },
            counted[usize::from(is_response)].fetch_add(piece.len(), SeqCst),
        );
        if before / every == (before + piece.len()) / every { Verdict::Pass } else { Verdict::Cut }
    });
    let (bucket, file, to) = (bucket(breaking.await, SECRET), large(home.path()), below().below("large.db"));
    bucket.put(&file, &to).await.expect("it is stored");
    let copy = bucket.fetch(&to, &home.path().join("copies")).await.expect("it is read");
    assert!(fs::read(copy).expect("the copy") == fs::read(file).expect("the file"), "other bytes came back");
    assert!(passed[1].load(SeqCst) < SIZE * 3 / 2, "it was read from the start again");
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn upload_to_an_unreachable_s3_server_reports_connection_refused() {
    let home = tempfile::tempdir().expect("a folder");
    let (bucket, to) = (bucket(free_port(), SECRET), below().below("large.db"));
    let error = bucket.put(&large(home.path()), &to).await.expect_err("nobody listens").to_string();
    assert!(error.contains("refused"), "{error}");
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn snapshot_upload_sends_the_checksum_that_object_lock_requires() {
    let (server, home) = (server().await, tempfile::tempdir().expect("a folder"));
    server.curl("locked", &["-X", "PUT", "-H", "x-amz-bucket-object-lock-enabled: true"]);
    // This server locks objects, but does not insist on checksums as Amazon does.
    let amazon = proxy(&server, |piece, _| {
        let head = String::from_utf8_lossy(&piece[..piece.len().min(2000)]).to_lowercase();
        match head.starts_with("put /") && !head.contains("x-amz-checksum-sha256") {
            true => Verdict::Refuse("Content-MD5 OR x-amz-checksum- HTTP header is required"),
            false => Verdict::Pass,
        }
    });
    let (url, locked) =
        (format!("http://127.0.0.1:{}", amazon.await), "s3://locked".parse::<Address>().expect("an address"));
    let bucket = crate::with(
        &locked,
        &[("AWS_ENDPOINT_URL", &url), ("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", SECRET)],
    );
    let file = large(home.path());
    fs::write(file.with_extension("proof.json"), "{}").expect("room for it");
    bucket.store(&file, &locked).await.expect("it is stored");
    assert_eq!(bucket.list(&locked).await.expect("a list").len(), 2);
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn snapshot_is_deleted_on_an_s3_server_without_bulk_delete() {
    let (server, home) = (server().await, tempfile::tempdir().expect("a folder"));
    let simple = proxy(&server, |piece, _| match first_line(piece).contains("?delete") {
        true => Verdict::Refuse("not implemented"),
        false => Verdict::Pass,
    });
    let (bucket, file) = (bucket(simple.await, SECRET), home.path().join("small.db"));
    fs::write(&file, "small").expect("room for it");
    let stored = bucket.store(&file, &below()).await.expect("it is stored");
    bucket.delete_snapshot(&stored, &[]).await.expect("it is deleted");
    assert_eq!(bucket.list(&below()).await.expect("a list"), []);
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn s3_endpoint_in_the_stack_file_overrides_the_environment() {
    let (server, home) = (server().await, tempfile::tempdir().expect("a folder"));
    let file = home.path().join("stack.toml");
    let backup = format!("[backup]\nbucket = \"s3://backups\"\nendpoint = \"{}\"\n", server.url());
    fs::write(&file, format!("[stack]\nname = \"orders\"\nnamespace = \"shop\"\n{backup}"))
        .expect("room for it");
    let backups = |variable: &str, value: String| {
        let mut tool = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
        tool.arg("backups")
            .arg(&file)
            .envs([("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", SECRET)]);
        tool.env(variable, value).output().expect("it starts")
    };
    let listed = backups("AWS_ENDPOINT_URL_S3", format!("http://127.0.0.1:{}", free_port()));
    assert!(listed.status.success(), "{listed:?}");
    let refused = backups("AWS_CA_BUNDLE", "no-such-bundle.pem".to_owned());
    assert!(String::from_utf8_lossy(&refused.stderr).contains("AWS_CA_BUNDLE must be"), "{refused:?}");
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn gzipped_snapshot_is_detected_by_content_regardless_of_its_name() {
    let (server, home) = (server().await, tempfile::tempdir().expect("a folder"));
    let root = env!("CARGO_MANIFEST_DIR");
    let plain = format!("{root}/tests/fixtures/log/1/shop_orders-cdf818194e3a8c32-5-20261230T053942Z.db");
    let packed = Command::new("gzip").args(["--stdout", &plain]).output().expect("gzip is there").stdout;
    let plain = fs::read(plain).expect("a snapshot");
    let stack = fs::read_to_string(format!("{root}/stacks/quickstart.toml")).expect("a stack file");
    let backup = format!("[backup]\nbucket = \"s3://backups\"\nendpoint = \"{}\"\n", server.url());
    fs::write(home.path().join("stack.toml"), stack + &backup).expect("room for it");
    for (name, bytes) in
        [("Full-0-5-1.gz.final", &packed), ("nightly", &packed), ("Full-0-5-1.final", &plain)]
    {
        fs::write(server.dir.path().join("data/backups").join(name), bytes).expect("room for it");
        let mut tool = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
        tool.args(["plan", "stack.toml", "--json", "--against", &format!("{root}/state/quickstart.json")]);
        tool.args(["--restore", &format!("s3://backups/{name}")]).env("ESTACK_SNAPSHOT_DIR", "copies");
        tool.current_dir(home.path())
            .envs([("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", SECRET)]);
        let ended = tool.output().expect("it starts");
        let plan = String::from_utf8_lossy(&ended.stdout);
        // A restore needs allowances.
        assert_eq!(ended.status.code(), Some(3), "{name}: {}", String::from_utf8_lossy(&ended.stderr));
        assert_eq!(plan.contains("was converted to the snapshot"), *bytes == packed, "{name}: {plan}");
    }
}
