//! Tests clients outside Kubernetes, which reach the stack by an external name.

use crate::harness::{
    changing::members,
    kubernetes::{Place, says},
};

const SERVICE: &str = "[service]\nadvertised_address = \"etcd.example.test\"\n";

fn families(policy: &str) -> String {
    format!("{}{SERVICE}ip_family_policy = \"{policy}\"\n", members(1))
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn advertised_address_appears_in_the_member_list_and_the_server_certificate() {
    let place = Place::applied("outside", &families("PreferDualStack"));
    place.is_settled(1);
    assert_eq!(place.get("service", "outside")["spec"]["ipFamilyPolicy"], "PreferDualStack");
    let list = "curl -fsS --cacert $ETCDCTL_CACERT --cert $ETCDCTL_CERT --key $ETCDCTL_KEY -d {} \
                --connect-to ::${ETCDCTL_ENDPOINTS#https://} https://etcd.example.test:2379/v3/cluster/member/list";
    let list = place.tool("connect", &["--", "bash", "-c", list]).expect(0).json();
    assert_eq!(list["members"][0]["clientURLs"][0], "https://etcd.example.test:2379");

    if place.get("service", "outside")["spec"]["clusterIPs"][1].is_null() {
        place.write(&families("RequireDualStack"));
        says(
            &place.tool("plan", &[]).expect(3),
            &["not configured for dual-stack", "`service.ip_family_policy`"],
        );
    }
}
