//! Checks that the commands that the tool suggests repair expired or deleted certificates.

use std::{collections::BTreeMap, fs, thread, time::Duration};

use etcdctl_stack::{
    clients::pki,
    desired::desired,
    stack::parse_and_check,
    value::{
        certificate::{Pair, Request},
        field::OURS,
        object::ObjectKey,
    },
};
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::ByteString;
use serde_json::{Value, json};

use crate::harness::{
    changing::{bootstrapped, members},
    kubernetes::{Place, says, wait_until},
};

/// Enough for the members to start.
const VALID: SignedDuration = SignedDuration::from_secs(75);

#[expect(clippy::disallowed_methods, reason = "a real etcd looks at the real clock")]
pub fn now() -> Timestamp {
    Timestamp::now()
}

/// Gives the cluster CAs that expire soon, as if it were ten years old. Returns when
/// they do.
fn age(place: &Place, valid: SignedDuration) -> Timestamp {
    let text = fs::read_to_string(&place.file).expect("a stack file");
    let wanted = desired(&parse_and_check("stack.toml", &text).expect("a good file").stack);
    let now = now();
    let ends = now + valid;
    let mut cas: BTreeMap<ObjectKey, Pair> = BTreeMap::new();
    for secret in &wanted.secrets {
        let key = &secret.object.key;
        let (pair, ca_pem) = match secret.ca.as_ref().map(|ca| &cas[ca]) {
            Some(ca) => {
                let leaf = pki::leaf(&secret.request, ca, now).expect("a leaf");
                (leaf, ca.certificate_pem.clone())
            }
            None => {
                let day = Request { days: 1, ..secret.request.clone() };
                let issued = ends - SignedDuration::from_hours(24);
                let ca = pki::self_signed_ca(&day, issued).expect("an authority");
                cas.insert(key.clone(), ca.clone());
                (ca.clone(), ca.certificate_pem)
            }
        };
        let live = place.get("secret", &key.name);
        let value = |text: String| json!(ByteString(text.into_bytes()));
        let data = json!({
            "ca.crt": value(ca_pem), "tls.crt": value(pair.certificate_pem), "tls.key": value(pair.key_pem),
        });
        let metadata = json!({ "name": key.name, "labels": live["metadata"]["labels"] });
        apply(place, &json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data }));
    }
    ends
}

pub fn apply(place: &Place, object: &Value) {
    place.kubectl_with(object, &["apply", "--server-side", "--field-manager", OURS]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_one_apply_recovers_a_cluster_with_expired_cas() {
    let place = bootstrapped("expired", 2);
    let until = |ends: Timestamp| {
        while now() <= ends {
            thread::sleep(Duration::from_secs(1));
        }
    };
    let ends = age(&place, VALID);
    place.delete_pods(&["--all"]);
    wait_until("every member has loaded them", 70, || (0..2).all(|one| place.is_ready(&place.member(one))));
    until(ends);
    let plan = place.tool("plan", &[]).expect(3);
    says(&plan, &["expired-0, expired-1 together", "--allow-downtime"]);
    place.apply(&["--allow-downtime"]);
    place.is_settled(2);

    // The same while it sleeps.
    place.write(&members(2).replace("[cluster]", "[cluster]\nhibernate = true"));
    place.apply(&["--allow-downtime"]);
    until(age(&place, SignedDuration::from_secs(2)));
    place.write(&members(2));
    place.apply(&["--allow-downtime"]);
    place.is_settled(2);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn deleted_operator_certificate_is_reissued_by_apply() {
    let place = bootstrapped("operator", 1);
    place.kubectl(&["delete", "secret", "operator-operator"]).expect(0);
    says(&place.tool("status", &[]).expect(1), &["operator-operator`", "etcdctl-stack plan"]);

    place.apply(&[]);
    place.is_settled(1);
}
