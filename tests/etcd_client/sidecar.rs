//! Tests peer TLS for connections that arrive from 127.0.0.6, as they do behind a service mesh sidecar.

use etcdctl_stack::{desired::desired, stack::parse_and_check};

use super::*;

/// Whether etcd answers a peer that calls from this address, with the certificate that the lines of a
/// stack file give it. `own` stands for the member's own name: with an address, etcd asks no name server.
async fn answers(rest: &str, own: &str, from: &str) -> bool {
    let text = format!("[stack]\nname = \"orders\"\nnamespace = \"shop\"\n[tls.peer]\n{rest}");
    let desired = desired(&parse_and_check("orders.toml", &text).expect("a good file").stack);
    let secret = desired.secret(&desired.names.peer_secret());
    let mut request = secret.expect("a peer certificate").request.clone();
    request.dns_names.clear();
    match own.parse() {
        Ok(address) => request.ip_addresses.insert(address),
        Err(_) => request.dns_names.insert(own.to_owned()),
    };

    let world = World::new();
    let peer = pki::leaf(&request, &world.ca, now()).expect("a leaf");
    world.write("peer.crt", &peer.certificate_pem);
    world.write("peer.key", &peer.key_pem);
    let [ca, certificate, key] = ["ca.crt", "peer.crt", "peer.key"]
        .map(|name| world.directory.path().join(name).display().to_string());
    let mut etcd = world.first_member();
    etcd.flags = vec![
        format!("--listen-peer-urls=https://127.0.0.1:{}", etcd.peer_port),
        format!("--peer-trusted-ca-file={ca}"),
        format!("--peer-cert-file={certificate}"),
        format!("--peer-key-file={key}"),
        "--peer-client-cert-auth".to_owned(),
    ];
    let etcd = etcd.start();
    let client = world.client(&etcd);
    eventually(async || client.status().await).await;
    let curl = Command::new("curl")
        .args([
            "-fs",
            "--http1.1",
            "--noproxy",
            "*",
            "--interface",
            from,
            "--cacert",
            &ca,
            "--cert",
            &certificate,
            "--key",
            &key,
        ])
        .arg(format!("https://{own}:{}/members", etcd.peer_port))
        .output();
    curl.expect("curl is installed").status.success()
}

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn peer_behind_a_sidecar_is_accepted_only_if_its_certificate_has_the_sidecar_ip() {
    let advice = "extra_ip_addresses = [\"127.0.0.6\", \"::6\"]";
    assert!(!answers("", "127.0.0.1", "127.0.0.6").await);
    assert!(answers("", "127.0.0.1", "127.0.0.1").await);
    assert!(answers(advice, "localhost", "127.0.0.6").await);
    // Members without a sidecar are still known by their names.
    assert!(answers(advice, "localhost", "127.0.0.1").await);
}
