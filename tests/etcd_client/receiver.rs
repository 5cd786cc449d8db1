//! Tests sending a snapshot to a member's peer port, as a Raft leader would.

use std::{fs, io::Cursor};

use etcdctl_stack::clients::etcd::send_snapshot;
use http_body_util::BodyExt as _;
use hyper::{Request, Response, body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;

use super::{Etcd, World, eventually};

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn interrupted_snapshot_transfer_leaves_no_file_and_a_retry_succeeds() {
    let world = World::new();
    let etcd = Etcd { flags: vec!["--max-snapshots=0".to_owned()], ..world.first_member() }.start();
    let client = world.client(&etcd);
    eventually(async || client.status().await).await;
    let bytes: Vec<u8> = (0..1_000_000_u32).flat_map(u32::to_le_bytes).collect();
    let (dial, all) = (etcd.dial(etcd.peer_port), bytes.len() as u64);
    let file = etcd.directory.join(etcd.name).join("member/snap/7fffffffffffffff.snap.db");

    send_snapshot(&dial, Cursor::new(bytes[..bytes.len() / 2].to_vec()), all).await.unwrap_err();
    let arrived = file.with_file_name("7ffffffffffffffe.snap.db");
    assert!(!file.exists() && !arrived.exists());
    send_snapshot(&dial, Cursor::new(bytes.clone()), all).await.unwrap();
    assert!(fs::read(file).unwrap() == bytes, "other bytes arrived");
    assert!(arrived.exists());
}

/// Answers that a healthy etcd does not give. Without one, the connection breaks off.
#[tokio::test]
async fn snapshot_transfer_succeeds_only_if_the_response_shows_that_etcd_kept_the_file() {
    let etcd = World::new().first_member();
    for (response, is_kept) in [
        (Some((204, "")), true),
        (Some((500, "cannot process message to mismatch member")), true),
        (Some((500, "no space left on device")), false),
        (Some((403, "cannot process message from removed member")), false),
        (Some((412, "cluster ID mismatch")), false),
        (None, false),
    ] {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let dial = etcd.dial(listener.local_addr().unwrap().port());
        let serve = async {
            // The mark of its arrival takes two requests as well.
            for response in [Some((200, "[]")), response].repeat(1 + usize::from(is_kept)) {
                let reply = service_fn(|request: Request<Incoming>| async move {
                    request.into_body().collect().await.unwrap();
                    let (status, words) = response.ok_or("broken off")?;
                    let head = Response::builder().status(status).header("x-etcd-cluster-id", "c1");
                    Ok::<_, &str>(head.body(words.to_owned()).unwrap())
                });
                let stream = TokioIo::new(listener.accept().await.unwrap().0);
                let served = http1::Builder::new().keep_alive(false).serve_connection(stream, reply).await;
                assert_eq!(served.is_ok(), response.is_some());
            }
        };
        let (sent, ()) = tokio::join!(send_snapshot(&dial, &b"data"[..], 4), serve);
        assert_eq!(sent.is_ok(), is_kept, "{response:?}: {sent:?}");
    }
}
