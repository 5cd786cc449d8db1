//! Validates `[ports]` and `[service]`.

use crate::stack::{
    Advertised, Ports, Service,
    file::{PortsSection, ServiceSection},
    finding::Finder,
    syntax,
};

use super::{check_annotations, check_item_syntax, check_optional_syntax, check_syntax};

pub(super) fn check_ports_section(section: PortsSection, f: &mut Finder) -> Ports {
    let PortsSection { client, peer, metrics } = section;
    let ports = Ports {
        client: client.unwrap_or(2379),
        peer: peer.unwrap_or(2380),
        metrics: metrics.unwrap_or(2381),
    };
    let named =
        [("ports.client", ports.client), ("ports.peer", ports.peer), ("ports.metrics", ports.metrics)];
    for (index, (key, port)) in named.iter().enumerate() {
        for (other, _) in named[..index].iter().filter(|(_, earlier)| earlier == port) {
            // One of the two ports might be a default, so report the error on a key that the file sets.
            let (blamed, conflicting) = if f.is_key_set(key) { (key, other) } else { (other, key) };
            if f.has_no_errors_at(&[key, other]) {
                f.report_conflicting_value(blamed, format!("`{key}` and `{other}` are both {port}"))
                    .label(format!("already used by `{conflicting}`"))
                    .help("use a different port for each");
            }
        }
    }
    ports
}

pub(super) fn check_service_section(section: ServiceSection, ports: Ports, f: &mut Finder) -> Service {
    let kind = section.kind.unwrap_or_else(|| "ClusterIP".to_owned());
    let outside_port = if kind == "NodePort" { section.node_port } else { Some(ports.client) };
    let service = Service {
        kind,
        node_port: section.node_port,
        annotations: section.annotations.unwrap_or_default(),
        load_balancer_class: section.load_balancer_class,
        source_ranges: section.source_ranges.unwrap_or_default(),
        ip_family_policy: section.ip_family_policy,
        advertised: section
            .advertised_address
            .and_then(|address| parse_advertised_address(f, &address, outside_port)),
    };
    check_annotations(f, "service.annotations", &service.annotations);
    check_key_fits_service_type(f, &service.kind, "service.node_port", &["NodePort", "LoadBalancer"]);
    check_key_fits_service_type(f, &service.kind, "service.load_balancer_class", &["LoadBalancer"]);
    check_key_fits_service_type(f, &service.kind, "service.source_ranges", &["LoadBalancer"]);
    let class = &service.load_balancer_class;
    check_optional_syntax(
        f,
        "service.load_balancer_class",
        class,
        "a valid load balancer class",
        syntax::validate_label_key,
    );
    check_item_syntax(
        f,
        "service.source_ranges",
        &service.source_ranges,
        "a valid CIDR block",
        syntax::validate_cidr,
    );
    service
}

fn parse_advertised_address(f: &mut Finder, address: &str, default_port: Option<u16>) -> Option<Advertised> {
    let parse = |address: &str| Advertised::parse(address, default_port);
    check_syntax(f, "service.advertised_address", address, "an address that clients can use", parse)
}

fn check_key_fits_service_type(f: &mut Finder, kind: &str, key: &str, kinds: &[&str]) {
    if !f.is_key_set(key) || kinds.contains(&kind) || !f.has_no_errors_at(&["service.type"]) {
        return;
    }
    let wanted = kinds.iter().map(|kind| format!("{kind:?}")).collect::<Vec<_>>().join(" or ");
    f.report_disallowed_key(key, format!("`{key}` is not valid for a Service of type `{kind}`"))
        .label(format!("only with {wanted}"))
        .help(format!("set `service.type` to {wanted}, or remove `{key}`"));
}
