//! Tests Helm upgrades and rollbacks that shorten the history of backups.

use super::{CHART, ONE_MEMBER, place, required::wait_for_jobs};
use crate::{
    data::retention::back_up,
    harness::{
        kubernetes::skip_unless_may_break,
        s3::{IMAGE, SECRET, server, store_keys},
    },
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_lower_keep_needs_a_token_but_a_rollback_after_a_failed_run_does_not() {
    skip_unless_may_break!("scheduled backups");
    let server = server();
    let place = place("shop");
    store_keys(&place, SECRET);
    let helm = |verb: &str, values: &str| {
        let ended = place.helm(&format!(
            "{verb} shop {CHART} --set tool.image={IMAGE},{ONE_MEMBER} \
             --set backup.bucket=s3://backups,backup.endpoint=http://{},backup.image={IMAGE} \
             --set 'backup.secret=bucket,backup.schedule=0 0 29 2 *' --set {values}",
            server.address
        ));
        wait_for_jobs(&place);
        ended
    };
    let keeps = |keep: u8| {
        place.get("cronjob", "shop-etcd-backup")["spec"].to_string().contains(&format!("\"--keep={keep}\""))
    };
    helm("install", "backup.keep=28").expect(0);
    for name in ["one", "two"] {
        place.by_name("connect", &format!("-- etcdctl put key {name}")).expect(0);
        back_up(&place, name);
    }

    helm("upgrade", "backup.keep=2").expect(1);
    assert!(keeps(28));
    let token = place.asks_for().expect("a token");
    helm("upgrade", &format!("backup.keep=2,{token}")).expect(0);
    assert!(keeps(2));

    // No node accepts the restarted member, so the run takes back the `keep` that it has raised.
    let unschedulable = "placement.node_selector.pool=nope --set-json 'tool.node_selector={}' --timeout 10m";
    helm("upgrade", &format!("backup.keep=28,{unschedulable}")).expect(1);
    assert!(keeps(2));
    place.helm("rollback shop 3").expect(0);
    wait_for_jobs(&place);
    assert!(keeps(2));

    // The token does not approve the same change a second time.
    helm("upgrade", "backup.keep=28").expect(0);
    helm("upgrade", &format!("backup.keep=2,{token}")).expect(1);
    assert!(keeps(28));
}
