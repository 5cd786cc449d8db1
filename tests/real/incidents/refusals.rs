//! Tests what `status` and `probe` report when running members refuse some requests or connections.

use std::{fs, process::Command};

use super::clients::{probe, serving};
use crate::{
    applications::shop,
    harness::{
        changing::steady,
        cleaning::Finally,
        kubernetes::{Place, fault, run, says, skip_unless_may_break, wait_until},
    },
};

/// After <https://github.com/apache/apisix/issues/2912>.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_disabled_http_gateway_is_mentioned_by_plan_status_and_probe() {
    let place = Place::applied("s", &steady(1));
    let read = || place.post("kv/range", r#"{"key":"YQ=="}"#);
    says(&read(), &["cluster_id"]);
    place.write(&format!("{}extra_args.enable-grpc-gateway = \"false\"\n", steady(1)));
    says(&place.apply(&["--allow-downtime"]), &["HTTP API off"]);
    says(&read(), &["404"]);
    says(&place.tool("status", &["--detailed-exitcode"]).expect(0), &["HTTP API is off"]);
    says(&probe(&place, &place, 0), &["HTTP API is off"]);
}

/// After <https://github.com/bitnami/charts/issues/18073>.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_nospace_alarm_on_an_emptied_database_is_not_called_full() {
    let place = Place::applied("s", &format!("{}quota = \"64Mi\"\n", steady(1)));
    place.fill_database();
    place.sees(&["the database is full, and etcd refuses every write"]);
    place.empty_database(1);
    let status = place.sees(&["well below its quota", "clears the NOSPACE alarm"]);
    assert!(!status.stdout.contains("is full"), "{}", status.stdout);
    says(&probe(&place, &place, 0), &["NOSPACE alarm on"]);
    place.follows(&status, "Next:").expect(0);
    place.etcdctl(&["put", "key", "value"]).expect(0);
}

/// Logs in once through the HTTP API, and then writes every second until the file `stop` exists.
const HTTP_CLIENT: &str = r#"
    for key in tls.crt tls.key password; do
      kubectl -n "$1" get secret etcd -o "go-template={{index .data \"$key\" | base64decode}}" > $key
    done
    post() { curl -sS --cacert $ETCDCTL_CACERT --cert tls.crt --key tls.key "$@"; }
    token=$(post -d "{\"name\":\"app\",\"password\":\"$(cat password)\"}" $ETCDCTL_ENDPOINTS/v3/auth/authenticate | jq -r .token)
    until [ -e stop ]; do
      post -H "Authorization: $token" -d '{"key":"L2FwcC9h"}' $ETCDCTL_ENDPOINTS/v3/kv/put >> responses
      sleep 1
    done"#;

/// After <https://github.com/patroni/patroni/pull/2911>.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_probe_quotes_the_error_that_members_log_for_an_outdated_token() {
    let shop = shop();
    let (place, _) = serving(&shop, 1, "login = \"password\"\n", "");
    // The stack file does not allow JWT tokens together with passwords.
    let jwt = "ETCD_AUTH_TOKEN=jwt,priv-key=/etc/etcd/tls/peer/tls.key,sign-method=HS256,ttl=1h";
    place.kubectl(&["set", "env", "statefulset/s", jwt]).expect(0);
    place.delete_pods(&["s-0"]);
    wait_until("the member is back", 120, || place.is_ready("s-0"));
    let has_received = |words: &str| {
        fs::read_to_string(place.file.with_file_name("responses")).is_ok_and(|text| text.contains(words))
    };
    let mut client = place.command("connect", &["--", "sh", "-ec", HTTP_CLIENT, "sh", &shop.namespace]);
    std::thread::scope(|scope| {
        let _stop = Finally(|| drop(fs::write(place.file.with_file_name("stop"), "")));
        scope.spawn(move || run(&mut client).expect(0));
        wait_until("the client writes", 60, || has_received("cluster_id"));
        place.tool("connect", &["--", "etcdctl", "user", "add", "newcomer", "--no-password"]).expect(0);
        wait_until("the client is refused", 60, || has_received("revision of auth store is old"));
        says(
            &probe(&place, &shop, 0),
            &["Put with InvalidArgument", "auth: revision in header is old", "log in again"],
        );
    });
}

/// Writes a peer certificate that is valid for `$2` days into the Secret `peer` of namespace `$1`.
const ISSUE_PEER_CERTIFICATE: &str = r#"
    key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
    [ -e ca.crt ] || openssl req -x509 $key -keyout ca.key -out ca.crt -subj /CN=ca -days 90
    names=$(for i in 0 1 2; do printf 'DNS:s-%s.s-peer.%s.svc,' $i "$1"; done)
    printf 'extendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=%sDNS:localhost\n' "$names" > extensions
    openssl req $key -keyout tls.key -subj /CN=peer |
      openssl x509 -req -CA ca.crt -CAkey ca.key -days "$2" -extfile extensions -out tls.crt
    kubectl -n "$1" create secret generic peer --from-file=ca.crt --from-file=tls.crt --from-file=tls.key \
      --dry-run=client -o yaml | kubectl apply -f -"#;

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_expired_external_peer_certificate_is_named_with_a_warning_against_restarts() {
    let place = Place::new("s", &format!("{}[tls.existing]\npeer_secret = \"peer\"\n", steady(3)));
    let issue = |days: &str| {
        let arguments = ["-ec", ISSUE_PEER_CERTIFICATE, "sh", &place.namespace, days];
        run(Command::new("sh").args(arguments).current_dir(place.file.with_file_name(""))).expect(0);
    };
    place.create_namespace();
    issue("60");
    place.apply(&[]);
    issue("0");
    place.delete_pods(&["s-2"]);
    let next = "Next: renew the expired certificate in Secret peer";
    let status = place.sees(&["x509", next, "do not restart s-0 or s-1:"]);
    assert!(!status.stdout.contains("run `apply`"), "{}", status.stdout);
    issue("60");
    wait_until("the members have loaded the new certificate", 300, || place.health() == true);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_probe_says_that_only_the_member_on_its_own_node_answers() {
    skip_unless_may_break!("a packet filter");
    let place = Place::applied("s", &steady(3).replace("preferred", "required"));
    for member in ["s-0", "s-1", "s-2"] {
        fault(&["drop-remote", &place.namespace, member]);
    }
    says(&probe(&place, &place, 2), &["Next: check the network between the nodes", "on its own node (node-"]);
}
