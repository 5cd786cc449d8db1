//! Tests a release that is installed again after its stack was lost.

use super::{CHART, place};
use crate::harness::{
    kubernetes::{Ended, Place, skip_unless_may_break},
    s3::{IMAGE, SECRET, server, store_keys},
    snapshots::has,
    typing::quoted,
};

/// Returns the restore command of a refused install. `status` prints the Job's message with single quotes.
fn restore_command(place: &Place) -> String {
    let said = place.by_name("status", "").stderr.replace('\'', "`");
    quoted(&said, "etcdctl-stack apply").pop().expect("a restore command")
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_release_of_a_lost_stack_needs_a_restore_or_a_token_that_fits_only_this_loss() {
    skip_unless_may_break!("a bucket");
    let server = server();
    let place = place("shop");
    let install = |rest: &str| -> Ended {
        let backup = format!(
            "backup.bucket=s3://backups,backup.endpoint=http://{},backup.secret=bucket,backup.image={IMAGE}",
            server.address
        );
        let values = format!("tool.image={IMAGE},cluster.members=1,storage.size=1Gi,{backup}{rest}");
        place.helm(&format!("upgrade --install shop {CHART} --set {values}"))
    };
    let lose_the_namespace = || {
        place.deletes_its_namespace();
        place.create_namespace();
        store_keys(&place, SECRET);
    };
    store_keys(&place, SECRET);
    install("").expect(0);
    place.gets_the_applied_file();
    place.put(&["who", "first"]);
    place.tool("backup", &[]).expect(0);

    lose_the_namespace();
    install("").expect(1);
    assert!(place.is_stopped());
    let token = place.asks_for().expect("a token");
    install(&format!(",{token}")).expect(0);
    assert_eq!(has(&place, "who"), "");

    lose_the_namespace();
    install(&format!(",{token}")).expect(1);
    place.types(&restore_command(&place)).expect(0);
    assert_eq!(has(&place, "who"), "first");
    install("").expect(0);
    assert_eq!(place.by_name("status", "--json").expect(0).json()["healthy"], true);
    place.helm("uninstall shop").expect(0);
    assert!(place.is_stopped());
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_release_that_has_lost_its_members_offers_the_snapshot_on_its_pvc() {
    let place = place("shop");
    let upgrade = |rest: &str| {
        let values =
            format!("tool.image={IMAGE},cluster.members=1,storage.size=1Gi,tool.allow.downtime=true");
        place.helm(&format!("upgrade --install shop {CHART} --set {values}{rest}"))
    };
    upgrade("").expect(0);
    place.gets_the_applied_file();
    place.put(&["who", "first"]);
    upgrade(",cluster.hibernate=true").expect(0);
    place.helm("uninstall shop").expect(0);
    place.kubectl(&["delete", "pvc", "data-shop-etcd-0"]).expect(0);
    place.by_name("destroy", "--auto-approve").expect(0);

    upgrade("").expect(1);
    place.by_name("apply", "").expect(1);
    place.types(&restore_command(&place)).expect(0);
    assert_eq!(has(&place, "who"), "first");

    place.helm("uninstall shop").expect(0);
    place
        .by_name(
            "destroy",
            "--auto-approve --skip-snapshot --delete PersistentVolumeClaim/data-shop-etcd-0 --allow-data-loss all",
        )
        .expect(0);
    upgrade("").expect(0);
    assert_eq!(has(&place, "who"), "");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_upgrade_that_renames_the_stack_needs_a_token() {
    let place = place("shop");
    let upgrade = |rest: &str| {
        let values = format!("tool.image={IMAGE},cluster.members=1,tool.snapshots.size=none,{rest}");
        place.helm(&format!("upgrade --install shop {CHART} --set {values}"))
    };
    upgrade("stack.name=orders").expect(0);
    upgrade("stack.name=shop-etcd").expect(1);
    assert_eq!(place.uid("statefulset", "shop-etcd"), "");
    upgrade(&format!("stack.name=shop-etcd,{}", place.asks_for().expect("a token"))).expect(0);
    assert_ne!(place.uid("statefulset", "shop-etcd"), "");
}
