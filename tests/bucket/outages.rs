//! Kills the S3 server during a transfer, and starts it again later.

use std::{
    fs,
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst},
    },
    time::Duration,
};

use etcdctl_stack::{backup::Recipe, stack::Address};
use futures::future::join_all;
use tokio::{process::Command, sync::Notify, time::sleep};

use crate::{
    SECRET, SIZE, Server, below, bucket, free_port, large,
    s3::{Verdict, first_line, has_parts, proxy},
    server,
};

/// Just under the two minutes that the manual promises.
const OUTAGE: Duration = Duration::from_secs(110);

const SNAPSHOT: &str = "shop_orders-cdf818194e3a8c32-5-20261230T053942Z.db";
/// The extension of the file that says which install has saved a snapshot.
const MARK: &str = "install.v1.0a1b2c";

#[tokio::test]
#[ignore = "needs an S3 server: make soak"]
async fn soak_transfers_outlast_an_outage_at_any_request() {
    let requests = [
        ("PUT", MARK),
        ("POST", "?uploads"),
        ("PUT", "partNumber=3"),
        ("POST", "uploadId"),
        ("PUT", ".proof"),
    ];
    tokio::join!(
        join_all(requests.map(|(method, text)| store_with_outage_at(method, text))),
        upload_with_refused_connections(),
        download_with_outage(),
        replay_with_outage(),
        run_pod_command_with_outage(),
    );
}

/// Stores a snapshot with its mark and its proof.
async fn store_with_outage_at(method: &'static str, text: &'static str) {
    let mut server = server().await;
    let home = tempfile::tempdir().expect("a folder");
    let file = home.path().join(SNAPSHOT);
    fs::rename(large(home.path()), &file).expect("a new name");
    fs::write(file.with_extension("proof.json"), "{}").expect("room for it");
    fs::write(file.with_extension(MARK), "{}").expect("room for it");
    let trap = Trap::at_request(&server, method, text).await;
    let bucket = bucket(trap.port, SECRET);
    let below = below();
    let stored = trap.spring(&mut server, bucket.store(&file, &below)).await;
    let stored = stored.unwrap_or_else(|error| panic!("{method} {text}: {error}"));
    assert_eq!(bucket.list(&below).await.expect("a list").len(), 3);
    bucket.fetch(&stored, &home.path().join("copies")).await.expect("it is intact");
}

/// Uses no proxy, so the client sees the server's port close.
async fn upload_with_refused_connections() {
    let mut server = server().await;
    let home = tempfile::tempdir().expect("a folder");
    let bucket = bucket(server.port, SECRET);
    let file = large(home.path());
    let to = below().below("large.db");
    let outage = async {
        while !has_parts(&server) {
            sleep(Duration::from_millis(5)).await;
        }
        server.restart_after(OUTAGE).await;
    };
    let (stored, ()) = tokio::join!(bucket.put(&file, &to), outage);
    stored.expect("it is stored");
    bucket.fetch(&to, &home.path().join("copies")).await.expect("it is intact");
}

async fn download_with_outage() {
    let mut server = server().await;
    let home = tempfile::tempdir().expect("a folder");
    let from = below().below("large.db");
    bucket(server.port, SECRET).put(&large(home.path()), &from).await.expect("it is stored");
    let received = AtomicUsize::new(0);
    let is_halfway = move |piece: &[u8]| received.fetch_add(piece.len(), SeqCst) > SIZE / 2;
    let trap = Trap::new(&server, is_halfway).await;
    let bucket = bucket(trap.port, SECRET);
    trap.spring(&mut server, bucket.fetch(&from, &home.path().join("copies"))).await.expect("it is intact");
}

/// Builds a snapshot from the change log in `tests/fixtures`.
async fn replay_with_outage() {
    let mut server = server().await;
    let home = tempfile::tempdir().expect("a folder");
    let fixture = format!("{}/tests/fixtures/log/1", env!("CARGO_MANIFEST_DIR"));
    let mut copy = Command::new("cp");
    copy.arg("-r").arg(&fixture).arg(server.dir.path().join("data/backups/etcd"));
    assert!(copy.status().await.expect("cp starts").success());
    let base: Address = below().below(SNAPSHOT);
    let recipe = Recipe::of(&bucket(server.port, SECRET), &base, 11).await.expect("a recipe");
    let trap = Trap::at_request(&server, "GET", ".v1.gz").await;
    let bucket = bucket(trap.port, SECRET);
    let snapshot = std::path::Path::new(&fixture).join(SNAPSHOT);
    let built = home.path().join("built.db");
    trap.spring(&mut server, recipe.build(&bucket, &snapshot, &built)).await.expect("the log is replayed");
}

/// The outage begins after the pod has reached the bucket, and before it has read or written anything.
async fn run_pod_command_with_outage() {
    let mut server = server().await;
    let trap = Trap::at_request(&server, "GET", "list-type").await;
    let choice = r#"{"at":"2026-12-30T05:40:00Z","cluster_id":"7f3a","revision":5,"source":null,"left":{}}"#;
    let mut tool = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
    tool.args([
        "scheduled",
        "record",
        "--namespace=a",
        "--stack=b",
        "--bucket=s3://backups",
        "--choice",
        choice,
    ]);
    tool.envs([("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", SECRET)]);
    tool.env("AWS_ENDPOINT_URL", format!("http://127.0.0.1:{}", trap.port)).kill_on_drop(true);
    let ended = trap.spring(&mut server, tool.output()).await.expect("it starts");
    assert!(ended.status.success(), "{ended:?}");
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn upload_to_a_server_that_is_down_at_the_start_gives_up_after_one_probe() {
    let server = server().await;
    let home = tempfile::tempdir().expect("a folder");
    let file = home.path().join(SNAPSHOT);
    fs::write(&file, "small").expect("room for it");
    fs::write(file.with_extension(MARK), "{}").expect("room for it");
    let methods = Arc::new(Mutex::new(Vec::new()));
    let seen = methods.clone();
    let gateway = proxy(&server, move |piece, _| {
        seen.lock().expect("no panic").extend(first_line(piece).split(' ').next().map(str::to_owned));
        Verdict::Unavailable
    });
    let error = bucket(gateway.await, SECRET).store(&file, &below()).await.expect_err("it is down");
    assert!(error.to_string().contains("503"), "{error}");
    assert_eq!(*methods.lock().expect("no panic"), ["HEAD"; 5]);

    let error = bucket(free_port(), SECRET).store(&file, &below()).await.expect_err("nobody listens");
    assert!(error.to_string().contains("refused"), "{error}");
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn upload_succeeds_if_the_response_to_its_completion_is_lost() {
    let server = server().await;
    let home = tempfile::tempdir().expect("a folder");
    let is_lost = AtomicBool::new(false);
    // Some servers accept a second completion, but others no longer know the upload.
    let forgetful = proxy(&server, move |piece, _| {
        let is_completion = first_line(piece).starts_with("POST") && is_lost.load(SeqCst);
        if is_completion {
            Verdict::Refuse("NoSuchUpload")
        } else if piece.len() < 2000
            && String::from_utf8_lossy(piece).contains("<CompleteMultipartUploadResult")
        {
            is_lost.store(true, SeqCst);
            Verdict::Cut
        } else {
            Verdict::Pass
        }
    });
    let bucket = bucket(forgetful.await, SECRET);
    let to = below().below("large.db");
    bucket.put(&large(home.path()), &to).await.expect("it is stored");
    assert_eq!(bucket.list(&below()).await.expect("a list"), [(to, SIZE as u64)]);
}

/// A proxy that cuts every connection from a chosen moment until the server has been killed and has started again.
struct Trap {
    port: u16,
    is_reached: Arc<Notify>,
    is_over: Arc<AtomicBool>,
}

impl Trap {
    async fn at_request(server: &Server, method: &'static str, text: &'static str) -> Trap {
        let is_request =
            move |piece: &[u8]| piece.starts_with(method.as_bytes()) && first_line(piece).contains(text);
        Trap::new(server, is_request).await
    }

    /// The outage begins with the first piece, in either direction, for which `is_moment` holds.
    async fn new(server: &Server, is_moment: impl Fn(&[u8]) -> bool + Send + Sync + 'static) -> Trap {
        let is_reached = Arc::new(Notify::new());
        let is_over = Arc::new(AtomicBool::new(false));
        let notify = is_reached.clone();
        let passes = is_over.clone();
        let judge = move |piece: &[u8], _| {
            if passes.load(SeqCst) || !is_moment(piece) {
                return Verdict::Pass;
            }
            notify.notify_one();
            Verdict::Cut
        };
        Trap { port: proxy(server, judge).await, is_reached, is_over }
    }

    /// Runs `work` through the outage. Fails if the work ends before the outage does.
    async fn spring<T: std::fmt::Debug>(&self, server: &mut Server, work: impl Future<Output = T>) -> T {
        let mut work = std::pin::pin!(work);
        let outage = async {
            self.is_reached.notified().await;
            server.restart_after(OUTAGE).await;
        };
        tokio::select! {
            result = &mut work => panic!("it has ended before the outage did: {result:?}"),
            () = outage => self.is_over.store(true, SeqCst),
        }
        work.await
    }
}
