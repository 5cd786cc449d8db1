//! Validates `[network]`, which controls who can connect to the members.

use crate::stack::{
    Network,
    file::NetworkSection,
    finding::Finder,
    kubernetes::{Source, to_canonical_json},
    syntax,
};

use super::check_syntax;

pub(super) fn check_network_section(f: &mut Finder, section: NetworkSection) -> Option<Network> {
    let NetworkSection { policy, allow_clients, allow_metrics } = section;
    for (key, given) in [("network.allow_clients", &allow_clients), ("network.allow_metrics", &allow_metrics)]
    {
        for (index, source) in given.iter().flatten().enumerate() {
            check_policy_peer(f, &format!("{key}[{index}]"), source);
        }
        if given.is_some() && policy != Some(true) {
            f.report_conflicting_value(key, format!("`{key}` has no effect without a NetworkPolicy"))
                .label("access is not restricted")
                .help("set `network.policy = true`");
        }
    }
    let sources =
        |given: Option<Vec<Source>>| given.map(|peers| peers.iter().map(to_canonical_json).collect());
    (policy == Some(true))
        .then(|| Network { clients: sources(allow_clients), metrics: sources(allow_metrics) })
}

/// Repeats the API server's validation of a NetworkPolicy peer, so that errors point to a line in the file.
fn check_policy_peer(f: &mut Finder, path: &str, source: &Source) {
    let Source { pod_selector, namespace_selector, ip_block } = source;
    let has_selector = pod_selector.is_some() || namespace_selector.is_some();
    if has_selector == ip_block.is_some() && f.has_no_errors_at(&[path]) {
        f.report_conflicting_value(path, format!("`{path}` must name either pods or addresses"))
            .label(if has_selector { "names both" } else { "names neither" })
            .help("use `podSelector` and `namespaceSelector`, or `ipBlock`");
    }
    if let Some(cidr) = ip_block.as_ref().and_then(|block| block.cidr.as_ref()) {
        check_syntax(f, &format!("{path}.ipBlock.cidr"), cidr, "a CIDR block", syntax::validate_cidr);
    }
}
