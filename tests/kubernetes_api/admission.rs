//! Tests that a plan attributes the fields added by a mutating admission policy to admission.

use etcdctl_stack::{
    clients::kubernetes::Expect,
    plan::{ChangeSource, Intent, Plan},
    value::object::Kind,
};
use serde_json::json;

use crate::space::{ClusterWide, Space, cluster, eventually, planned};

/// The fields of both Services that the stack did not set.
fn added(plan: &Plan) -> Vec<(String, ChangeSource)> {
    let services = plan.changes.iter().filter(|change| change.key.kind == Kind::Service);
    let fields =
        services.flat_map(|change| &change.fields).filter(|field| field.source != ChangeSource::Stack);
    fields.map(|field| (field.path.clone(), field.source)).collect()
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn fields_added_by_an_admission_policy_are_attributed_to_it_and_change_the_plan_digest() {
    let space = Space::new("admission");
    let desired = space.stack();
    cluster().await.writer().apply(&desired.peer_service, &Expect::Absent).await.expect("a new Service");
    let account = async || space.kubectl(&["get", "serviceaccounts", "-o", "name"]).contains("default");
    eventually("the service account", async || account().await.then_some(())).await;
    let before = planned(&desired, &Intent::default()).await;
    assert_eq!(added(&before), []);
    assert_eq!(planned(&desired, &Intent::default()).await.digest, before.digest);

    let expression = "Object{metadata: Object.metadata{labels: {\"team\": \"db\"}}}";
    let mutation =
        json!({ "patchType": "ApplyConfiguration", "applyConfiguration": { "expression": expression } });
    let _policy = ClusterWide::policy(&space, "", "services", &mutation);
    // The existing Service, and the one to create.
    let team = ("metadata.labels.team".to_owned(), ChangeSource::Admission);
    let both = [team.clone(), team];
    let obeyed = async || (added(&planned(&desired, &Intent::default()).await) == both).then_some(());
    eventually("the policy is obeyed", obeyed).await;
    // The plan that was approved before has changed.
    let after = planned(&desired, &Intent::default()).await;
    assert!(before.digest.is_some() && before.digest != after.digest, "{:?}", before.digest);
}
