//! Tests how a running member behaves when its CA is renewed with the same key.

use std::{assert_matches, time::Duration};

use etcdctl_stack::{
    clients::{
        etcd::{Client, Error, hello},
        pki,
    },
    value::certificate::{Credentials, Pair, Request, Usage},
};
use jiff::SignedDuration;

use super::{SERVER_NAME, World, eventually, now, request};

/// A member certificate signed by this CA.
fn server(ca: &Pair) -> Pair {
    let request = Request {
        dns_names: [SERVER_NAME.to_owned()].into(),
        ip_addresses: [[127, 0, 0, 1].into()].into(),
        ..request("etcd-server", Usage::ServerAndClient)
    };
    pki::leaf(&request, ca, now()).expect("a leaf")
}

/// The credentials of a client with a certificate from this CA.
fn operator(ca: &Pair, ca_pem: &str) -> Credentials {
    let leaf = pki::leaf(&request("root", Usage::Client), ca, now()).expect("a leaf");
    Credentials {
        ca_pem: ca_pem.to_owned(),
        certificate_pem: leaf.certificate_pem,
        key_pem: leaf.key_pem,
        next: None,
    }
}

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn member_needs_a_restart_after_ca_renewal_only_when_the_old_ca_expires() {
    let world = World::new();
    let left = SignedDuration::from_secs(15);
    let day = SignedDuration::from_hours(24);
    let old = pki::self_signed_ca(&request("ca", Usage::Ca), now() - day + left).expect("an authority");
    let ends = now() + left;
    let put = |ca: &Pair, ca_pem: &str| {
        let leaf = server(ca);
        world.write("ca.crt", ca_pem);
        world.write("server.crt", &leaf.certificate_pem);
        world.write("server.key", &leaf.key_pem);
    };
    put(&old, &old.certificate_pem);
    let mut etcd = world.bootstrap();
    let before = operator(&old, &old.certificate_pem);
    let ask = async |credentials: &Credentials| {
        let client = Client::new(SERVER_NAME, etcd.dial(etcd.client_port), credentials)?;
        client.status().await
    };
    eventually(async || ask(&before).await).await;

    let new = pki::renew(&old, &request("ca", Usage::Ca), now()).expect("the next certificate");
    let both = [new.certificate_pem.as_str(), &old.certificate_pem].concat();
    let after = operator(&new, &both);
    // The member only has the old one at first, and later presents a leaf of the
    // new one.
    ask(&after).await.expect("the old authority accepts new leaves");
    put(&new, &after.ca_pem);
    for credentials in [&before, &after] {
        ask(credentials).await.expect("with either certificate, the other's leaf is accepted");
    }

    while now() <= ends {
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    let refused = ask(&after).await.expect_err("the certificates of the member have expired");
    assert_matches!(refused, Error::Refused(_) | Error::Ambiguous(_));
    let said = hello(&etcd.dial(etcd.client_port), Some(&after)).await.expect("reachable");
    assert!(said.refused.is_some(), "{said:?}");
    etcd.stop();
    etcd.run();
    let client = Client::new(SERVER_NAME, etcd.dial(etcd.client_port), &after).expect("a client");
    eventually(async || client.status().await).await;
}
