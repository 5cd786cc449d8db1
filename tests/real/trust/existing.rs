//! Tests externally issued certificates and CAs, in the Secret format that cert-manager uses.

use std::process::Command;

use crate::harness::{
    changing::members,
    kubernetes::{Place, run, wait_until},
};

/// A root, a CA below it, and three Secrets of type `kubernetes.io/tls`: the key as
/// PKCS#1, the certificate with the CA that signed it, and the root in `ca.crt`.
const ISSUE: &str = r#"
set -e
cd "$(mktemp -d)"
request() { openssl req -newkey rsa:2048 -nodes -keyout "$1.key" -subj "$2" "${@:3}" 2> /dev/null; }
request root /CN=Example-Root-$SERIAL -x509 -days 30 -out root.crt
request below /CN=Example-Issuer -out below.csr
printf 'basicConstraints=critical,CA:true\nkeyUsage=keyCertSign\n' > ca.ext
openssl x509 -req -in below.csr -CA root.crt -CAkey root.key -days 30 -extfile ca.ext -out below.crt 2> /dev/null
names=DNS:localhost,IP:127.0.0.1
for ordinal in 0 1 2; do names=$names,DNS:existing-$ordinal.existing-peer.$NAMESPACE.svc; done
printf 'extendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=%s\n' "$names" > leaf.ext
for name in server peer root; do
    request leaf "/CN=$name" -out leaf.csr
    openssl x509 -req -in leaf.csr -CA below.crt -CAkey below.key -days 30 -extfile leaf.ext -out leaf.crt 2> /dev/null
    cat leaf.crt below.crt > tls.crt
    openssl rsa -traditional -in leaf.key -out tls.key 2> /dev/null
    kubectl -n "$NAMESPACE" create secret generic "$name-cert" --type kubernetes.io/tls --dry-run=client -o yaml \
        --from-file=tls.crt --from-file=tls.key --from-file=ca.crt=root.crt | kubectl apply -f - > /dev/null
done
"#;

/// A CA below a root, in a Secret; prints the root.
const CREATE_CA: &str = r#"
set -e
cd "$(mktemp -d)"
request() { openssl req -newkey rsa:2048 -nodes -keyout "$1.key" -subj "$2" "${@:3}" 2> /dev/null; }
request root /CN=Example-Root -x509 -days 30 -out root.crt
request tls "/O=Example/CN=Issuing" -out below.csr
printf 'basicConstraints=critical,CA:true\nkeyUsage=keyCertSign\n' > ca.ext
openssl x509 -req -in below.csr -CA root.crt -CAkey root.key -days 30 -extfile ca.ext -out tls.crt 2> /dev/null
kubectl -n "$NAMESPACE" create secret generic company-ca \
    --from-file=tls.crt --from-file=tls.key --from-file=ca.crt=root.crt > /dev/null
cat root.crt
"#;

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_clients_need_only_the_root_certificate_after_switching_to_a_company_ca() {
    let place = Place::applied("company", "[cluster]\nmembers = 1\n");
    let root = script(&place, CREATE_CA);
    place.write("[cluster]\nmembers = 1\n[tls.ca]\nsecret = \"company-ca\"\n");
    place.apply(&["--allow-downtime"]);
    place.apply(&["--allow-downtime", "--retire-ca", "client"]);
    place.is_settled(1);
    let file = place.write_file("root.crt", root);
    let curl = "curl -fsS --cacert \"$0\" --cert $ETCDCTL_CERT --key $ETCDCTL_KEY $ETCDCTL_ENDPOINTS/version";
    run(&mut place.command("connect", &["--", "bash", "-c", curl, &file.to_string_lossy()])).expect(0);
}

/// What cert-manager does at first, at each renewal, and when its CA changes.
fn issue(place: &Place, serial: &str) {
    script(place, &format!("SERIAL={serial}\n{ISSUE}"));
}

fn script(place: &Place, script: &str) -> String {
    let ended = run(Command::new("bash").args(["-c", script]).env("NAMESPACE", &place.namespace));
    ended.expect(0).stdout
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_use_external_certificates_and_a_ca_change_needs_downtime() {
    let existing = "[tls.existing]\nclient_secret = \"server-cert\"\npeer_secret = \"peer-cert\"\n\
                    operator_secret = \"root-cert\"\n[etcd.extra_args]\npeer-cert-allowed-cn = \"peer\"\n\
                    client-cert-allowed-hostname = \"localhost\"\n";
    let place = Place::with_namespace("existing", &format!("{}{existing}", members(3)));
    place.is_blocked_by("plan::existing_certificate", &[]);
    issue(&place, "1");
    place.apply(&[]);
    place.is_settled(3);
    let pods = place.pods();
    run(&mut place.command(
        "connect",
        &[
            "--",
            "bash",
            "-c",
            "curl -fs --cacert $ETCDCTL_CACERT --cert \
        $ETCDCTL_CERT --key $ETCDCTL_KEY ${ETCDCTL_ENDPOINTS%%,*}/version",
        ],
    ))
    .expect(0);
    let secrets = place.kubectl(&["get", "secrets", "-o", "name"]).expect(0).stdout;
    assert_eq!(secrets.lines().count(), 3, "{secrets}");

    // Without a bundle of both, members refuse the certificates of another CA.
    issue(&place, "2");
    wait_until("the plan sees that members refuse each other", 30, || {
        place.tool("plan", &[]).stdout.contains("together")
    });
    place.is_blocked_by("plan::needs_downtime", &[]);
    assert_eq!(place.pods(), pods, "a member restarted by itself");
    place.apply(&["--allow-downtime"]);
    place.is_settled(3);
}

/// One CA for members and for another workload, whose certificate stays in the folder. Each run
/// gives the members' certificate another common name.
const SHARED: &str = r#"
set -e
cd "$FOLDER"
request() { openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1.key" -subj "$2" "${@:3}" 2> /dev/null; }
leaf() {
    request "$1" "/CN=$1-$RANDOM" -out leaf.csr
    printf 'extendedKeyUsage=serverAuth,clientAuth\n%s\n' "$2" > leaf.ext
    openssl x509 -req -in leaf.csr -CA ca.crt -CAkey ca.key -days 30 -extfile leaf.ext -out "$1.crt" 2> /dev/null
}
[ -e ca.crt ] || request ca /CN=Shared -x509 -days 60 -out ca.crt
leaf other ''
leaf tls "subjectAltName=$(printf "DNS:shared-%s.shared-peer.$NAMESPACE.svc\n" 0 1 2 | paste -sd,)"
kubectl -n "$NAMESPACE" create secret generic peer-cert --dry-run=client -o yaml \
    --from-file=tls.crt --from-file=tls.key --from-file=ca.crt | kubectl apply -f - > /dev/null
"#;

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_peers_reject_other_certificates_from_a_shared_ca_but_accept_renewals() {
    let file = "[tls.existing]\npeer_secret = \"peer-cert\"\n[tls.peer]\ncheck_addresses = false\n";
    let place = Place::with_namespace("shared", &format!("{}{file}", members(2)));
    let dir = place.file.parent().expect("a folder");
    let issue = || script(&place, &format!("FOLDER={}\n{SHARED}", dir.display()));
    let is_accepted = |holder: &str| {
        let pod = place.get("pod", "shared-1");
        let url = format!("https://{}:2380/members", pod["status"]["podIP"].as_str().expect("an address"));
        let (certificate, key) = (format!("{holder}.crt"), format!("{holder}.key"));
        let curl = ["-fsk", "--http1.1", "--noproxy", "*", "--cert", &certificate, "--key", &key, &url];
        run(Command::new("curl").current_dir(dir).args(curl)).code == 0
    };
    issue();
    place.apply(&[]);
    let load = crate::harness::load::Load::start(&place);
    assert_eq!(["tls", "other"].map(is_accepted), [true, false]);
    issue();
    place.apply(&["--restart", "--allow-downtime"]);
    place.is_settled(2);
    assert_eq!(["tls", "other"].map(is_accepted), [true, false]);
    load.finish("a shared peer authority");
}
