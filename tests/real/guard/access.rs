//! Tests a guard that lacks access to a bucket or Secret that its repairs need. Only the guard can detect
//! this, so `status` gets the information from the guard.

use super::{MEMORY, bucket, guarded, guarded_single_member};
use crate::harness::{
    kubernetes::{Place, says, skip_unless_may_break},
    s3::{SECRET, server, store_keys},
    typing::quoted,
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_reports_denied_bucket_access_at_startup_and_continues_other_repairs() {
    skip_unless_may_break!("a guard");
    let server = server();
    let keys =
        "repairs = ['lost-pod', 'history']\nservice_account_annotations.'example.test/role' = 'backups'";
    let place = guarded(&format!("{MEMORY}{}", bucket(&server)), keys);
    assert_eq!(
        place.get("serviceaccount", "orders-guard")["metadata"]["annotations"]["example.test/role"],
        "backups"
    );
    let log = || place.kubectl(&["logs", "deployment/orders-guard"]).stdout;
    place.until("the guard has tested the bucket", 60, || log().contains("the bucket accepts snapshots"));

    store_keys(&place, "another");
    place.restart_guard();
    place.tells("RepairBlocked", "cannot store the snapshot");
    assert_eq!(place.metric("guard_repair_blocked", "history"), Some(1.0));
    let status = place.tool("status", &["--detailed-exitcode"]).expect(2);
    println!("{}", status.stdout);
    says(&status, &["cannot store", "SignatureDoesNotMatch"]);
    place.expect_repair("lost-pod", 3, || place.delete_pods(&["orders-1"]));

    store_keys(&place, SECRET);
    place.types(&quoted(&status.stdout, "kubectl")[0]).expect(0);
    place.until("the guard has tested the bucket", 120, || log().contains("the bucket accepts snapshots"));
    assert!(!place.tool("status", &[]).expect(0).stdout.contains("cannot store"));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_prints_commands_that_let_the_guard_renew_a_secret_in_another_namespace() {
    skip_unless_may_break!("a guard");
    let shop = Place::with_namespace("shop", "");
    let user = format!("[[tls.users]]\nname = 'shop'\nsecret = 'etcd'\nnamespace = '{}'\n", shop.namespace);
    let place = guarded_single_member(&user, "repairs = ['certificates']\nwait = '3s'");
    place.tells("RepairBlocked", "create rolebinding etcdctl-stack:");
    let status = place.tool("status", &["--detailed-exitcode"]).expect(2);
    println!("{}", status.stdout);
    says(&status, &["the guard has no permission to renew"]);
    quoted(&status.stdout, "kubectl").iter().for_each(|command| drop(place.types(command).expect(0)));
    place.until("the guard may", 120, || {
        !place.tool("status", &[]).stdout.contains("has no permission to renew")
    });
}
