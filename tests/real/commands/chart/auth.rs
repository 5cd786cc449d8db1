//! Tests Helm upgrades and rollbacks that disable auth or revoke a client.

use super::{CHART, IMAGE, ONE_MEMBER, place, required::wait_for_jobs};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_dropping_auth_needs_a_token_but_the_rollback_of_the_upgrade_that_enabled_it_does_not() {
    let place = place("shop");
    let helm = |verb: &str, values: &str| {
        let ended =
            place.helm(&format!("{verb} shop {CHART} --set tool.image={IMAGE},{ONE_MEMBER} {values}"));
        wait_for_jobs(&place);
        ended
    };
    let has_auth = || {
        let status = place.by_name("connect", "-- etcdctl auth status").expect(0);
        status.stdout.contains("Authentication Status: true")
    };
    helm("install", "--set auth.enabled=true").expect(0);

    helm("upgrade", "").expect(1);
    assert!(has_auth());
    let token = place.asks_for().expect("a token");
    helm("upgrade", &format!("--set {token}")).expect(0);
    assert!(!has_auth());

    helm("upgrade", "--set 'auth.enabled=true,tls.users[0].name=api' --set tool.allow.downtime=true")
        .expect(0);
    assert!(has_auth());
    place.helm("rollback shop 3").expect(0);
    wait_for_jobs(&place);
    assert!(!has_auth());
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_chart_job_revokes_a_renamed_client_and_an_uninstall_keeps_the_revocation() {
    let place = place("shop");
    let helm_with_client = |verb: &str, name: &str| {
        let values = format!("tool.image={IMAGE},{ONE_MEMBER}");
        let client = format!("tls.users[0].name={name},tls.users[0].secret=client");
        place.helm(&format!("{verb} shop {CHART} --set {values} --set '{client}' --timeout 10m")).expect(0);
        wait_for_jobs(&place);
    };
    let revoked = || place.get("configmap", "shop-etcd-revoked-clients")["data"]["serial-numbers"].take();
    helm_with_client("install", "api");
    helm_with_client("upgrade --set 'tool.allow.delete[0]=Client/api'", "api-2");
    let serials = revoked();
    assert_eq!(serials.as_str().map(|text| text.lines().count()), Some(1));

    place.helm("uninstall shop").expect(0);
    helm_with_client("install", "api-2");
    assert_eq!(revoked(), serials);
    assert!(place.get("pod", "shop-etcd-0").to_string().contains("--client-crl-file="));
}
