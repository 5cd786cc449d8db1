//! Tests taking a snapshot from a lagging member, which responds and knows a leader but lacks
//! acknowledged writes.
//!
//! Members receive Raft entries over connections that they open to their peers, so the test makes the
//! third member lag by withholding the responses to its requests. A long election timeout keeps that
//! member from giving up on its leader.

use etcdctl_stack::backup::snapshot::{Confirmed, Place, save};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt, copy},
    net::{TcpListener, TcpStream},
    sync::watch,
};

use super::{Etcd, World, eventually, now};

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn a_lagging_member_returns_no_snapshot_that_lacks_acknowledged_writes() {
    let world = World::new();
    let (hold, held) = watch::channel(None);
    let mut members = ["m0", "m1", "m2"].map(|name| Etcd::new(name, world.directory.path()));
    for member in &mut members {
        member.advertised_port = relay(member.peer_port, held.clone()).await;
    }
    let urls: Vec<String> = members.iter().map(|one| format!("{}={}", one.name, one.peer_url())).collect();
    let [first, second, third] = members.map(|member| Etcd { list: urls.join(","), state: "new", ..member });
    let patient = vec!["--election-timeout=20000".to_owned()];
    let (first, _second, third) = (first.start(), second.start(), Etcd { flags: patient, ..third }.start());
    let (writer, lagging) = (world.client(&first), world.client(&third));
    eventually(async || writer.put("colour", "green").await).await;
    let id = eventually(async || lagging.members(true).await.and(lagging.status().await)).await.member_id;

    hold.send(Some(id.to_string())).expect("the relays listen");
    let acknowledged = writer.put("colour", "red").await.expect("two of three are enough");
    let status = lagging.status().await.expect("it answers");
    assert!(status.revision < acknowledged && status.leader.0 != 0, "{status:?}");
    let dir = world.directory.path().join("snapshots");
    let place = Place { dir: &dir, namespace: "shop", stack: "orders" };
    let refused = save(&lagging, Confirmed::ByQuorum, place, now()).await.expect_err("it cannot have all");
    assert!(refused.to_string().starts_with("the member did not send a snapshot: "), "{refused}");

    hold.send(None).expect("the relays listen");
    let saved = eventually(async || match save(&lagging, Confirmed::ByQuorum, place, now()).await {
        Err(etcdctl_stack::backup::snapshot::Error::Member(error)) => Err(error),
        saved => Ok(saved.expect("a folder")),
    });
    assert!(saved.await.revision >= acknowledged);
    // Data that both have is equal, but further data is not.
    let hashes = [writer.hash(acknowledged).await, lagging.hash(acknowledged).await].map(Result::unwrap);
    assert_eq!(hashes[0], hashes[1]);
    assert_ne!(writer.hash(acknowledged - 1).await.unwrap(), hashes[0]);
}

/// Listens for a member, and holds back its answers to the member whose ID is in
/// `held`. Returns the port.
async fn relay(to: u16, held: watch::Receiver<Option<String>>) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let port = listener.local_addr().expect("a bound port").port();
    tokio::spawn(async move {
        while let Ok((asker, _)) = listener.accept().await {
            let held = held.clone();
            tokio::spawn(async move { pass(asker, to, held).await });
        }
    });
    port
}

async fn pass(
    mut asker: TcpStream,
    to: u16,
    mut held: watch::Receiver<Option<String>>,
) -> std::io::Result<()> {
    let mut member = TcpStream::connect(("127.0.0.1", to)).await?;
    let mut head = vec![0; 4 << 10];
    let length = asker.read(&mut head).await?;
    member.write_all(&head[..length]).await?;
    let head = String::from_utf8_lossy(&head[..length]).to_lowercase();
    let ((mut requests, mut responses), (mut from, mut into)) = (asker.split(), member.split());
    let up = copy(&mut requests, &mut into);
    let down = async {
        let mut piece = vec![0; 64 << 10];
        loop {
            let length = from.read(&mut piece).await?;
            let by = |id: &Option<String>| {
                id.as_ref().is_none_or(|id| !head.contains(&format!("x-server-from: {id}")))
            };
            if length == 0 || held.wait_for(by).await.is_err() {
                return std::io::Result::Ok(());
            }
            responses.write_all(&piece[..length]).await?;
        }
    };
    tokio::select! { _ = up => Ok(()), ended = down => ended }
}
