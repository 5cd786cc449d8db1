//! Tests `service.advertised_address`, which members advertise to clients outside Kubernetes.

use etcdctl_stack::{
    desired::Desired,
    value::{certificate::Request, object::items},
};

use crate::harness::worlds::stack;

fn advertised(desired: &Desired) -> &str {
    let arguments = items(&desired.pod.body["spec"]["containers"][0]["args"]);
    let mut urls = arguments.filter_map(|one| one.as_str()?.strip_prefix("--advertise-client-urls="));
    urls.next().expect("members advertise a URL")
}

fn server(desired: &Desired) -> &Request {
    &desired.secret(&desired.names.server_secret()).expect("a server certificate").request
}

#[test]
fn advertised_client_url_has_the_scheme_and_port_that_external_clients_use() {
    for (rest, url) in [
        ("", "https://etcd.example.com:2379"),
        (
            "type = \"LoadBalancer\"\nnode_port = 30001\n[ports]\nclient = 4001",
            "https://etcd.example.com:4001",
        ),
        ("type = \"NodePort\"\nnode_port = 30001", "https://etcd.example.com:30001"),
        ("[tls.client]\nmode = \"off\"", "http://etcd.example.com:2379"),
    ] {
        let desired = stack(&format!("[service]\nadvertised_address = \"etcd.example.com\"\n{rest}"));
        assert_eq!(advertised(&desired), url);
        assert!(server(&desired).dns_names.contains("etcd.example.com"));
    }
    let desired = stack("[service]\nadvertised_address = \"[2001:db8::1]:443\"");
    assert_eq!(advertised(&desired), "https://[2001:db8::1]:443");
    assert!(server(&desired).ip_addresses.contains(&"2001:db8::1".parse().unwrap()));
}
