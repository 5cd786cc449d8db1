//! Tests the manifests in `docs/tls.md` against real cert-manager controllers.

use std::{
    env,
    io::{BufRead, BufReader},
    process::{Command, Stdio},
};

use super::block;
use crate::harness::{
    cleaning::Finally,
    kubernetes::{Place, run, wait_until},
    load::Load,
};

const ISSUER: &str = "
{ apiVersion: cert-manager.io/v1, kind: Issuer, metadata: { name: self }, spec: { selfSigned: {} } }
---
{ apiVersion: cert-manager.io/v1, kind: Issuer, metadata: { name: etcd }, spec: { ca: { secretName: ca } } }
---
{ apiVersion: cert-manager.io/v1, kind: Certificate, metadata: { name: ca },
  spec: { isCA: true, commonName: ca, secretName: ca, duration: 87600h, issuerRef: { name: self } } }
";

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_cert_manager_renews_certificates_without_restarting_members() {
    let part =
        |language| block(include_str!("../../../docs/tls.md"), "Certificates from another program", language);
    let place = Place::with_namespace("orders", part("toml"));
    let mut script = Command::new(env::var("CLUSTER_CERT_MANAGER").expect("tests/cluster/enter sets it"));
    let mut child =
        script.arg(&place.namespace).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("it starts");
    let first = BufReader::new(child.stdout.take().expect("piped")).lines().next();
    // Waiting closes its input, which ends it.
    let _end = Finally(|| drop(child.wait()));
    assert_eq!(first.and_then(Result::ok).as_deref(), Some("ready"));
    place.gets(&format!("{}---{ISSUER}", part("yaml").replace("etcd-orders", &place.namespace)));
    place.kubectl(&["wait", "certificate", "--all", "--for=condition=Ready", "--timeout=120s"]).expect(0);
    place.apply(&[]);

    let serial = || {
        let ask = format!(
            "openssl s_client -servername orders -connect {}:2379 < /dev/null 2> /dev/null | openssl x509 -noout -serial",
            place.ip_of("orders-0")
        );
        run(Command::new("sh").args(["-c", &ask])).expect(0).stdout
    };
    let (pods, before, load) = (place.pods(), serial(), Load::start(&place));
    // Of 90 days, so that each is due half a minute after it was issued.
    for name in ["orders-server-cert", "orders-peer-cert", "orders-root-cert"] {
        place
            .kubectl(&[
                "patch",
                "certificate",
                name,
                "--type=merge",
                "-p",
                r#"{"spec":{"renewBefore":"2159h59m30s"}}"#,
            ])
            .expect(0);
    }
    wait_until("a member presents a renewed certificate", 180, || serial() != before);
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
    load.finish("a renewal by cert-manager");
    assert_eq!(place.pods(), pods);
}
