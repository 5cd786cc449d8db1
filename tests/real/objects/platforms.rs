//! Uses admission policies to simulate how platforms such as Istio, OpenShift and GKE Autopilot modify or
//! reject pods.

use serde_json::{Value, json};

use crate::{
    harness::{
        changing::members,
        kubernetes::{Place, says, wait_until},
        policies::{ClusterWide, here, rules, writing},
    },
    objects::admission::limited,
};

fn new_pods() -> Value {
    json!([{ "apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"] }])
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn injected_sidecar_blocks_the_plan_and_suggests_a_setting() {
    let checks = "[tls.peer]\ncheck_addresses = true\n";
    let place = limited("mesh", checks);
    let writes = "Object{spec: Object.spec{containers: [Object.spec.containers{name: 'istio-proxy', image: 'proxy'}]}}";
    let _policy = writing(&place, &here(&place), &new_pods(), writes);
    wait_until("the policy is asked", 60, || place.tool("plan", &[]).code == 3);
    let advice = "extra_ip_addresses = [\"127.0.0.6\", \"::6\"]";
    says(&place.tool("apply", &["--auto-approve"]).expect(3), &["plan::sidecar", advice]);
    assert_eq!(place.kubectl(&["get", "services,secrets", "-o", "name"]).expect(0).stdout, "");
    for file in [&format!("{checks}{advice}\n"), ""] {
        place.write(file);
        place.tool("plan", &[]).expect(0);
    }
}

/// A policy that rejects objects with this message unless the expression holds.
fn requiring(place: &Place, rules: &Value, expression: &str, message: &str) -> ClusterWide {
    let (group, name) = ("admissionregistration.k8s.io/v1", format!("{}.example.test", place.namespace));
    let policy = json!({
        "apiVersion": group, "kind": "ValidatingAdmissionPolicy", "metadata": { "name": name },
        "spec": {
            "matchConstraints": { "namespaceSelector": here(place), "resourceRules": rules },
            "validations": [{ "expression": expression, "message": message, "reason": "Forbidden" }],
        },
    });
    let binding = json!({
        "apiVersion": group, "kind": "ValidatingAdmissionPolicyBinding", "metadata": { "name": name },
        "spec": { "policyName": name, "validationActions": ["Deny"] },
    });
    ClusterWide::new(
        place,
        "required.json",
        &json!({ "apiVersion": "v1", "kind": "List", "items": [policy, binding] }),
    )
}

/// In the words of <https://github.com/pulp/pulp-operator/issues/1319>.
const OPENSHIFT: &str = "unable to validate against any security context constraint: [provider restricted-v2: \
                         .containers[0].runAsUser: Invalid value: 65532: must be in the ranges: [1000680000, 1000689999]]";

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn member_runs_with_platform_assigned_user_and_group_ids() {
    let assigned = format!("{}[pod]\nplatform_ids = true\n", members(1));
    let place = limited("assigned", &assigned);
    place.is_blocked_by("plan::pod_refused", &[]);

    let assigns = "has(object.spec.securityContext.runAsUser) ? Object{} : Object{spec: Object.spec{securityContext: \
                   Object.spec.securityContext{runAsUser: 1000680000, fsGroup: 1000680000}}}";
    let _assigns = writing(&place, &here(&place), &new_pods(), assigns);
    wait_until("IDs are assigned", 60, || place.tool("plan", &[]).code == 0);
    let _range =
        requiring(&place, &new_pods(), "object.spec.securityContext.runAsUser == 1000680000", OPENSHIFT);
    place.write(&members(1));
    wait_until("other IDs are rejected", 60, || place.tool("plan", &[]).code == 3);
    says(&place.tool("plan", &[]), &["`platform_ids = true`"]);

    place.write(&assigned);
    place.apply(&[]);
    place.is_settled(1);
    place.etcdctl(&["put", "order", "first"]).expect(0);
}

/// In the words of <https://github.com/GoogleCloudPlatform/click-to-deploy/issues/2504>.
const AUTOPILOT: &str = "[denied by autogke-pod-limit-constraints]: workload 'autopilot' cpu requests '250m' is lower \
                         than the Autopilot minimum required of '500m' for using pod anti affinity.";

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn autopilot_rejection_names_the_setting_to_change() {
    let place = limited("autopilot", "");
    let enough = "object.spec.template.spec.containers[0].resources.requests.cpu == '500m'";
    let _policy = requiring(&place, &rules("apps", "statefulsets"), enough, AUTOPILOT);
    wait_until("the policy is asked", 60, || place.tool("plan", &[]).code != 0);
    says(&place.tool("plan", &[]).expect(3), &["`requests.cpu = \"500m\"`"]);
    place.write("[resources]\nrequests.cpu = \"500m\"\n");
    place.tool("plan", &[]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_pod_policy_that_exempts_administrators_still_blocks_a_restart() {
    let place = crate::harness::changing::bootstrapped("exempt", 1);
    let _policy = requiring(
        &place,
        &new_pods(),
        "!request.userInfo.username.startsWith('system:serviceaccount:')",
        "only people",
    );
    wait_until("the policy is asked", 60, || {
        place.tool("plan", &["--restart"]).stdout.contains("only people")
    });
    place.write(&format!("{}[etcd]\nlog_level = \"warn\"\n", members(1)));
    says(&place.tool("plan", &["--allow-downtime"]).expect(3), &["only people"]);
}
