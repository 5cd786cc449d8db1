//! Compares the tool with `etcdctl` and `kubectl` on various TLS setups of move sources and API servers.

use std::process::Command;

use super::Company;
use crate::harness::{
    kubernetes::{Place, run, says, wait_until},
    second::Second,
};

/// Beside the company's CA and its `tls.crt`. `openssl x509 -req` without extensions issues version 1.
const CERTIFICATES: &str = "set -e
    key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
    signed() { openssl x509 -req -CA ca.crt -CAkey ca.key -days 9 -out $1.crt; }
    openssl req -new $key -keyout v1.key -subj /O=system:masters/CN=root | signed v1
    openssl x509 -in v1.crt -text | grep -q 'Version: 1'
    openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-521 -nodes -keyout p521.key -subj /CN=root | signed p521
    openssl req -x509 $key -keyout self.key -out self.crt -subj /CN=etcd -addext subjectAltName=IP:127.0.0.1
    openssl req -x509 $key -keyout bare.key -out bare.crt -subj /CN=etcd -CA ca.crt -CAkey ca.key \\
      -addext basicConstraints=CA:FALSE";

const SIGNED: &str = "--cert-file=tls.crt --key-file=tls.key";
const MUTUAL: &str = "--cert-file=tls.crt --key-file=tls.key --trusted-ca-file=ca.crt --client-cert-auth";
const SELF_SIGNED: &str = "--cert-file=self.crt --key-file=self.key";
const WITHOUT_NAMES: &str = "--cert-file=bare.crt --key-file=bare.key";
const SKIP: &str = "ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true";
const BY_SYSTEM: &str = "SSL_CERT_FILE=ca.crt ETCDCTL_CERT=tls.crt ETCDCTL_KEY=tls.key";
const MOVABLE: &str = "fence the source";

/// The source's flags, the endpoint's scheme, the variables, whether `etcdctl` reads it, and what the plan says.
const SETUPS: [(&str, &str, &str, bool, &str); 16] = [
    (MUTUAL, "https://", "ETCDCTL_CACERT=ca.crt ETCDCTL_CERT=tls.crt ETCDCTL_KEY=tls.key", true, MOVABLE),
    (MUTUAL, "https://", "ETCDCTL_CACERT=ca.crt ETCDCTL_CERT=v1.crt ETCDCTL_KEY=v1.key", true, MOVABLE),
    (MUTUAL, "https://", BY_SYSTEM, true, MOVABLE),
    (MUTUAL, "", BY_SYSTEM, true, MOVABLE),
    (
        SIGNED,
        "",
        "SSL_CERT_FILE=ca.crt ETCDCTL_INSECURE_TRANSPORT=false",
        true,
        "clients without a certificate",
    ),
    (SELF_SIGNED, "https://", "ETCDCTL_CACERT=self.crt", true, MOVABLE),
    ("--auto-tls", "https://", SKIP, true, "SKIP_TLS_VERIFY is set"),
    ("--auto-tls", "", "ETCDCTL_INSECURE_SKIP_TLS_VERIFY=1 ETCDCTL_INSECURE_TRANSPORT=false", true, MOVABLE),
    (WITHOUT_NAMES, "https://", SKIP, true, MOVABLE),
    ("--cert-file=v1.crt --key-file=v1.key", "https://", SKIP, true, MOVABLE),
    // These two use ECDSA P-521.
    ("--auto-tls", "https://", "ETCDCTL_CACERT=PORT/fixtures/client/cert.pem", true, MOVABLE),
    (MUTUAL, "https://", "ETCDCTL_CACERT=ca.crt ETCDCTL_CERT=p521.crt ETCDCTL_KEY=p521.key", true, MOVABLE),
    // What nobody should accept.
    (SELF_SIGNED, "https://", "ETCDCTL_CACERT=ca.crt", false, "the source cannot be read"),
    (SIGNED, "https://", "ETCDCTL_CACERT=self.crt", false, "a CA that is not trusted"),
    (SIGNED, "https://", "ETCDCTL_INSECURE_SKIP_TLS_VERIFY=false", false, "a CA that is not trusted"),
    (WITHOUT_NAMES, "https://", "ETCDCTL_CACERT=ca.crt", false, "no subject alternative name"),
];

fn with_certificates(place: &Place) -> Company {
    let company = Company::beside(place);
    run(Command::new("sh").args(["-c", CERTIFICATES]).current_dir(&company.dir)).expect(0);
    company
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_move_in_reaches_the_source_with_etcdctl_settings_or_reports_why_it_cannot() {
    let place = Place::new("reached", "");
    let company = with_certificates(&place);
    for (flags, scheme, variables, is_readable, words) in SETUPS {
        let (_source, address) = company.runs_one("https", flags);
        let variables = format!("ETCDCTL_ENDPOINTS={scheme}{address} {variables}");
        let variables =
            variables.replace("PORT/", &format!("{}/", address.rsplit(':').next().expect("a port")));
        let set = || variables.split(' ').filter_map(|variable| variable.split_once('='));
        let reads = || {
            run(Command::new("etcdctl").args(["get", "a"]).envs(set()).current_dir(&company.dir)).code == 0
        };
        wait_until("etcdctl agrees", 30, || reads() == is_readable);
        let plan = run(place.command("plan", &["--move-in", "--allow-downtime"]).envs(set()));
        println!("etcdctl reads: {is_readable:5}  plan exits: {}  {flags}  {variables}", plan.code);
        plan.stdout
            .lines()
            .skip_while(|line| !line.contains('✗'))
            .take(3)
            .for_each(|line| println!("{line}"));
        says(&plan, &[words]);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_kubeconfig_with_an_x509_v1_certificate_works_as_with_kubectl() {
    let place = Place::new("microk8s", "");
    let company = with_certificates(&place);
    let (_store, endpoints) = company.runs_etcd(1);
    let mut variables = company.variables(&endpoints[0]);
    variables.extend([("CLIENT_CA", company.file("ca.crt")), ("PORT", "26446".to_owned())]);
    let server = Second::with_store(variables);
    let [certificate, key] = ["v1.crt", "v1.key"].map(|file| company.file(file));
    server.kubectl(&["config", "set-context", "--current", "--user=v1"]).expect(0);
    for embedded in ["--embed-certs=false", "--embed-certs=true"] {
        let files = ["--client-certificate", &certificate, "--client-key", &key];
        server.kubectl(&[&["config", "set-credentials", "v1", embedded], &files[..]].concat()).expect(0);
        server.kubectl(&["get", "namespace", "default"]).expect(0);
        says(&place.tool("plan", &["--kubeconfig", &server.kubeconfig]), &["permissions ok"]);
    }
    server.kubectl(&["config", "set-credentials", "v1", "--client-key", &company.file("tls.key")]).expect(0);
    says(
        &place.tool("plan", &["--kubeconfig", &server.kubeconfig]).expect(1),
        &["belongs to another certificate"],
    );
}
