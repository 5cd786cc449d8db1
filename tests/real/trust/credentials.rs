//! Tests a run during which its Kubernetes client certificates expire.
//!
//! The test cluster accepts only tokens, so a proxy verifies the certificates and forwards the requests, as
//! the Pinniped and Teleport proxies do.

use std::{
    fs,
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering::SeqCst},
    },
};

use bytes::Bytes;
use http::{Request, Response, StatusCode, header};
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper_util::rt::TokioIo;
use jiff::{SignedDuration, Timestamp};
use serde_json::json;

use crate::harness::kubernetes::{Place, kubeconfig, run};

#[path = "../../kubernetes_api/ca.rs"]
mod ca;

use ca::{TestCa, refusal, reply};

use super::healed::now;

/// Shorter than the time between two renewals of the lock.
const LIFETIME: SignedDuration = SignedDuration::from_secs(5);

struct Proxy {
    ca: TestCa,
    cluster: kube::Client,
    logins: AtomicU32,
}

impl Proxy {
    /// The name in a certificate is the time when it expires.
    async fn answer(&self, request: Request<Incoming>, name: Option<String>) -> Response<Full<Bytes>> {
        if request.uri().path() == "/login" {
            self.logins.fetch_add(1, SeqCst);
            let until = Timestamp::from_second((now() + LIFETIME).as_second()).expect("a time");
            let mut status = self.ca.issue(&until.to_string(), until);
            status["expirationTimestamp"] = json!(until);
            return reply(200, &json!({ "status": status }));
        }
        match name.and_then(|name| name.parse::<Timestamp>().ok()) {
            Some(until) if now() < until => self.pass_on(request).await,
            _ => refusal(401, "Unauthorized"),
        }
    }

    async fn pass_on(&self, mut request: Request<Incoming>) -> Response<Full<Bytes>> {
        let near = hyper::upgrade::on(&mut request);
        let (mut head, body) = request.into_parts();
        head.headers.remove(header::HOST);
        let body = body.collect().await.expect("a body").to_bytes();
        let mut response =
            self.cluster.send(Request::from_parts(head, body.into())).await.expect("an answer");
        if response.status() == StatusCode::SWITCHING_PROTOCOLS {
            let far = hyper::upgrade::on(&mut response);
            tokio::spawn(async {
                let (near, far) = tokio::try_join!(near, far).ok()?;
                tokio::io::copy_bidirectional(&mut TokioIo::new(near), &mut TokioIo::new(far)).await.ok()
            });
        }
        let (mut head, body) = response.into_parts();
        head.headers.remove(header::TRANSFER_ENCODING);
        Response::from_parts(head, body.collect_bytes().await.expect("a body").into())
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_rolling_restart_refreshes_expiring_kubernetes_client_certificates() {
    let place = Place::new("credentials", "");
    place.tool("apply", &["--auto-approve"]).expect(0);
    let before = place.pods();

    let runtime = tokio::runtime::Runtime::new().unwrap();
    let cluster = runtime.block_on(kube::Client::try_default()).unwrap();
    let proxy = Arc::new(Proxy { ca: TestCa::new(), cluster, logins: AtomicU32::new(0) });
    let shared = proxy.clone();
    let url = runtime.block_on(proxy.ca.serve(move |request, name| {
        let proxy = shared.clone();
        async move { proxy.answer(request, name).await }
    }));
    let ca_file = place.file.with_file_name("ca.crt");
    fs::write(&ca_file, proxy.ca.pem()).unwrap();
    let path = kubeconfig(&place, |config| {
        let arguments = json!(["-fsS", "--noproxy", "*", "--cacert", ca_file, format!("{url}/login")]);
        config["clusters"][0]["cluster"] = json!({ "server": url, "certificate-authority": ca_file });
        config["users"][0]["user"] = json!({ "exec": { "command": "curl", "args": arguments } });
    });

    let began = now();
    run(place.command("apply", &["--auto-approve", "--restart"]).env("KUBECONFIG", path)).expect(0);
    let logins = proxy.logins.load(SeqCst);
    println!("{logins} certificates in {} s", now().duration_since(began).as_secs());
    assert!(logins > 1 && before.len() == 3 && place.pods().iter().all(|pod| !before.contains(pod)));
}
