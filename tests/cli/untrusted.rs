//! `plan --untrusted` on a stack file that names its own server for backups.

use std::{
    fs,
    io::{Read as _, Write as _},
    net::TcpListener,
    sync::mpsc,
    thread,
};

use crate::{err, one_line, tool};

/// Starts a server that refuses every request. Returns its URL, and the requests that it has received.
fn refusing_server() -> (String, mpsc::Receiver<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let url = format!("http://{}", listener.local_addr().expect("an address"));
    let (sender, requests) = mpsc::channel();
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let mut request = [0; 8192];
            let length = stream.read(&mut request).unwrap_or_default();
            drop(sender.send(String::from_utf8_lossy(&request[..length]).into_owned()));
            drop(
                stream.write_all(b"HTTP/1.1 403 Forbidden\r\nconnection: close\r\ncontent-length: 0\r\n\r\n"),
            );
        }
    });
    (url, requests)
}

#[test]
fn untrusted_stack_file_gets_no_request_sent_to_its_backup_endpoint() {
    let (url, requests) = refusing_server();
    let dir = tempfile::tempdir().expect("a folder");
    let stack = "[stack]\nname = 'orders'\nnamespace = 'shop'\n[backup]\nbucket = 's3://backups'\n";
    fs::write(dir.path().join("a.toml"), format!("{stack}endpoint = '{url}'\n")).expect("written");
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/state/quickstart.json");
    // Without a cluster, only `--restore` makes a plan read the bucket.
    let plan = |flags: &[&str]| {
        let mut command =
            tool(dir.path(), &["plan", "a.toml", "--against", recording, "--restore", "latest"]);
        command.env("AWS_ACCESS_KEY_ID", "key").env("AWS_SECRET_ACCESS_KEY", "secret");
        command.env("AWS_SESSION_TOKEN", "token-of-the-runner").args(flags).output().expect("the tool starts")
    };

    let refused = one_line(&err(&plan(&["--untrusted"])));
    assert!(refused.contains("a plan with `--untrusted` does not read backups"), "{refused}");
    assert_eq!(requests.try_iter().count(), 0);

    plan(&[]);
    assert!(requests.try_iter().any(|request| request.contains("token-of-the-runner")));
}
