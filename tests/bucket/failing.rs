//! Tests the streamer and `backups` through an S3 proxy that injects failures or counts requests.

use std::{
    collections::BTreeSet,
    io::{self, BufRead as _, BufReader, Read as _, Write as _},
    net::{TcpListener, TcpStream},
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst},
    },
    thread,
    time::Duration,
};

use crate::{
    rig::{Rig, eventually, succeeds, versions},
    streaming::value,
};

fn http_response(status: u16, body: &str) -> Vec<u8> {
    format!("HTTP/1.1 {status} -\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}", body.len()).into()
}

/// Returns its URL. `reply` gets the first line of a request, and a way to the server's own answer.
fn proxy(rig: &Rig, mut reply: impl FnMut(&str, &dyn Fn() -> Vec<u8>) -> Vec<u8> + Send + 'static) -> String {
    let (listener, port) = (TcpListener::bind("127.0.0.1:0").expect("a port"), rig.server.port);
    let url = format!("http://{}", listener.local_addr().expect("an address"));
    let mut serve = move |client: TcpStream| -> io::Result<()> {
        let mut reader = BufReader::new(&client);
        let head: Vec<String> =
            reader.by_ref().lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
        let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
        let mut request = format!("{}\r\nconnection: close\r\n\r\n", head.join("\r\n")).into_bytes();
        reader.take(length.unwrap_or(0)).read_to_end(&mut request)?;
        let forward = || {
            let mut response = Vec::new();
            let server = TcpStream::connect(("127.0.0.1", port));
            drop(server.and_then(|mut server| {
                server.write_all(&request).and_then(|()| server.read_to_end(&mut response))
            }));
            response
        };
        (&client).write_all(&reply(head.first().ok_or(io::ErrorKind::UnexpectedEof)?, &forward))
    };
    thread::spawn(move || listener.incoming().flatten().for_each(|client| drop(serve(client))));
    url
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn streamer_continues_when_a_write_once_bucket_loses_the_response_to_an_upload() {
    let (rig, mut stored) = (Rig::new(&versions()[1], 1).await, BTreeSet::new());
    let url = proxy(&rig, move |request, forward| match request.starts_with("PUT") {
        true if stored.insert(request.to_owned()) => forward()[..0].to_vec(),
        true => http_response(403, "<Error><Code>AccessDenied</Code></Error>"),
        false => forward(),
    });
    let _streamer = rig.streamer_of("spool", &rig.members, &url);
    for value in ["1", "2", "3"] {
        rig.has_stored(1, rig.members[0].write(&["put", "key", value]));
    }
    eventually(|| rig.log(), || rig.log().contains("Stored s3://"));
    assert_eq!(value(&rig.restore("@end"), "key"), value(&rig.members[0], "key"));
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make soak"]
async fn soak_streamer_with_an_expired_token_exits_and_keeps_its_segments() {
    let (rig, has_expired) = (Rig::new(&versions()[1], 1).await, Arc::new(AtomicBool::new(false)));
    let expired = has_expired.clone();
    let url = proxy(&rig, move |_, forward| {
        if expired.load(SeqCst) {
            http_response(400, "<Error><Code>ExpiredToken</Code></Error>")
        } else {
            forward()
        }
    });
    let mut streamer = rig.streamer_of("spool", &rig.members, &url);
    rig.has_stored(1, 1);
    has_expired.store(true, SeqCst);
    let last = rig.members[0].write(&["put", "key", "1"]);
    thread::sleep(Duration::from_secs(300));
    eventually(|| rig.log(), || streamer.0.try_wait().expect("our own child").is_some());
    let _streamer = rig.streamer("spool");
    rig.has_stored(1, last);
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn listing_backups_does_not_send_a_request_per_emptied_log_directory() {
    let (rig, requests) = (Rig::new(&versions()[1], 1).await, Arc::new(AtomicUsize::new(0)));
    let (_streamer, count) = (rig.streamer("spool"), requests.clone());
    rig.has_stored(1, rig.members[0].write(&["put", "key", "1"]));
    // This server does not list an empty folder, so each gets something other than a segment.
    let log = rig.path("data/backups/etcd-quickstart_quickstart.changes");
    let timeline = log.read_dir().expect("a log").flatten().next().expect("a timeline").path();
    for year in 1000..1200 {
        let hour = timeline.join(format!("{year}0101T00"));
        std::fs::create_dir(&hour).and_then(|()| std::fs::write(hour.join("marker"), "")).expect("room");
    }
    let url = proxy(&rig, move |_, forward| {
        count.fetch_add(1, SeqCst);
        forward()
    });
    let (file, text) =
        (rig.path("proxied.toml"), std::fs::read_to_string(rig.path("stack.toml")).expect("a file"));
    std::fs::write(&file, text.replace(&rig.server.url(), &url)).expect("room");
    assert!(succeeds(rig.tool().arg("backups").arg(file)).contains("--restore @end"));
    assert!(requests.load(SeqCst) < 12, "{requests:?}");
}
