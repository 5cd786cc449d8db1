//! Tests Helm upgrades and rollbacks that change the backups, or meet a failing bucket.

use super::{CHART, ONE_MEMBER, place, required::wait_for_jobs};
use crate::harness::{
    kubernetes::skip_unless_may_break,
    s3::{IMAGE, SECRET, server, store_keys},
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_ending_backups_needs_a_token_and_a_failing_bucket_only_fails_the_upgrade_that_changes_them() {
    skip_unless_may_break!("scheduled backups");
    let server = server();
    let place = place("shop");
    store_keys(&place, SECRET);
    let helm = |verb: &str, values: &str| {
        let ended =
            place.helm(&format!("{verb} shop {CHART} --set tool.image={IMAGE},{ONE_MEMBER} {values}"));
        wait_for_jobs(&place);
        ended
    };
    let backup = format!(
        "--set backup.bucket=s3://backups,backup.endpoint=http://{},backup.image={IMAGE} \
         --set 'backup.secret=bucket,backup.schedule=0 0 29 2 *,backup.keep=2'",
        server.address
    );
    let has_cron_job = || place.names_of("cronjob").iter().any(|name| name.ends_with("shop-etcd-backup"));
    helm("install", &backup).expect(0);

    helm("upgrade", "").expect(1);
    assert!(has_cron_job());
    let token = format!("--set {}", place.asks_for().expect("a token"));
    helm("upgrade", &token).expect(0);
    assert!(!has_cron_job());
    place.helm("rollback shop 1").expect(0);
    wait_for_jobs(&place);
    assert!(!place.get("cronjob", "shop-etcd-backup").to_string().contains("--holds"));

    // The token does not approve the same change a second time.
    helm("upgrade", &token).expect(1);
    assert!(has_cron_job());

    store_keys(&place, "wrong");
    helm("upgrade", &format!("{backup},backup.compress=true")).expect(1);
    helm("upgrade", &backup).expect(0);
    place.helm("rollback shop 1").expect(0);
    place.by_name("status", "--detailed-exitcode").expect(2);
}
