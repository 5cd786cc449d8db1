//! How service meshes such as Istio affect plans for the members and for the tool's own pods.

use etcdctl_stack::{
    desired::restore_pod,
    world::observed::{DryRun, Fetched},
};
use serde_json::json;

use crate::harness::{
    leaked::LeakedText as _,
    warnings::WarningTexts,
    worlds::{World, codes, stack},
};

pub const CHECKS: &str = "[tls.peer]\ncheck_addresses = true\n";

/// A new stack whose pods get a container of this name, in this list.
pub fn injected(file: &str, list: &str, name: &str) -> World {
    let mut world = World::with_namespace();
    world.desired = stack(file);
    let mut object = world.desired.pod.clone();
    let all = &mut object.body["spec"][list];
    *all = all.as_array().into_iter().flatten().cloned().chain([json!({ "name": name })]).collect();
    world.dry_runs.insert(object.key.clone(), DryRun::Accepted { object, warnings: Vec::new() });
    world
}

#[test]
fn each_suggested_fix_works_when_a_sidecar_hides_peer_addresses() {
    for (list, name) in
        [("containers", "istio-proxy"), ("initContainers", "istio-proxy"), ("containers", "kuma-sidecar")]
    {
        let plan = injected(CHECKS, list, name).plan();
        assert_eq!(codes(&plan), ["plan::sidecar"]);
        let quoted: Vec<&str> =
            plan.blocked[0].help_message().leaked_text().split('`').skip(1).step_by(2).collect();
        assert_eq!(quoted.len(), 6);
        for advice in quoted.chunks(2) {
            let file = match advice {
                [line, table] if line.starts_with("check_addresses") => format!("{table}\n{line}\n"),
                [line, "[tls.peer]"] => format!("{CHECKS}{line}\n"),
                _ => format!("{CHECKS}{}\n{}\n", advice[1], advice[0]),
            };
            let plan = injected(&file, list, name).plan();
            assert_eq!(codes(&plan), [""; 0], "{advice:?}");
        }
    }
}

#[test]
fn sidecar_blocks_the_plan_only_if_it_breaks_the_peer_address_check() {
    let istio = |name: &str, value: &str| format!("{CHECKS}[pod.annotations]\n\"{name}\" = \"{value}\"");
    for (file, is_blocked) in [
        (String::new(), false),
        (format!("{CHECKS}[cluster]\nmembers = 1"), false),
        ("[tls.peer]\nmode = \"off\"".to_owned(), false),
        (istio("sidecar.istio.io/interceptionMode", "TPROXY"), false),
        (istio("traffic.sidecar.istio.io/includeInboundPorts", "2379"), false),
        (istio("traffic.sidecar.istio.io/includeInboundPorts", "*"), true),
        (istio("traffic.sidecar.istio.io/excludeInboundPorts", "2381, 2380"), false),
        (istio("traffic.sidecar.istio.io/excludeInboundPorts", "23800"), true),
    ] {
        assert_eq!(
            !injected(&file, "containers", "istio-proxy").plan().blocked.is_empty(),
            is_blocked,
            "{file}"
        );
    }
    assert_eq!(codes(&injected(CHECKS, "containers", "log-shipper").plan()), [""; 0]);
}

/// No pod is tried then, but the next one that starts would be cut off.
#[test]
fn plan_warns_when_sidecar_injection_is_enabled_after_members_have_started() {
    let warnings = |file: &str, value: &str| {
        let mut world = World::applied(file);
        world.body(&world.desired.namespace.key.clone())["metadata"]["labels"]["istio-injection"] =
            json!(value);
        world.plan().warning_texts().concat()
    };
    assert!(warnings(CHECKS, "enabled").contains("members would reject each other"));
    assert_eq!(warnings("", "enabled"), "");
    assert_eq!(warnings(CHECKS, "disabled"), "");
    assert_eq!(
        warnings(&format!("{CHECKS}[pod.labels]\n\"sidecar.istio.io/inject\" = \"false\""), "enabled"),
        ""
    );
}

#[test]
fn job_pods_opt_out_of_sidecar_injection_by_default() {
    let marks = |rest: &str| {
        let desired = stack(&format!(
            "[maintenance]\ndefragment = \"0 3 * * *\"\n[pod]\nlabels.\"sidecar.istio.io/inject\" = \"true\"\n{rest}"
        ));
        let once = restore_pod(&desired.stack, &desired.names, 0).body;
        assert_eq!(desired.pod.label("sidecar.istio.io/inject"), Some("true"));
        [&once, &desired.schedules[0].body["spec"]["jobTemplate"]["spec"]["template"]].map(|pod| {
            json!([
                pod["metadata"]["labels"]["sidecar.istio.io/inject"],
                pod["metadata"]["annotations"]["linkerd.io/inject"]
            ])
        })
    };
    assert_eq!(marks(""), [(); 2].map(|()| json!(["false", "disabled"])));
    assert_eq!(marks("sidecars_in_jobs = true"), [(); 2].map(|()| json!(["true", null])));
}

#[test]
fn plan_warns_when_members_are_in_the_mesh_but_cron_jobs_are_not() {
    let warns = |rest: &str| {
        let file = format!("[cluster]\nmembers = 1\n[maintenance]\ndefragment = \"0 3 * * *\"\n{rest}");
        injected(&file, "containers", "istio-proxy")
            .plan()
            .warning_texts()
            .concat()
            .contains("outside the mesh")
    };
    assert_eq!(["", "[pod]\nsidecars_in_jobs = true"].map(warns), [true, false]);
}

/// The world in Istio's ambient mode, behind a network policy that opens only this port.
fn ambient(mut world: World, open_port: u16) -> World {
    let namespace = world.desired.namespace.key.clone();
    world.body(&namespace)["metadata"]["labels"]["istio.io/dataplane-mode"] = json!("ambient");
    let ingress = json!([{ "ports": [{ "port": open_port }] }]);
    let spec = json!({ "podSelector": {}, "policyTypes": ["Ingress"], "ingress": ingress });
    world.live.network.policies = Fetched::Found(vec![json!({ "spec": spec })]);
    world
}

#[test]
fn plan_warns_when_a_network_policy_blocks_the_istio_ambient_port() {
    let warns = |file: &str, open_port: u16| {
        let world = ambient(World::applied(file), open_port);
        world.unchecked_plan().warning_texts().concat().contains("port 15008")
    };
    let policy = "[network]\npolicy = true\n";
    assert!(warns(policy, 80));
    assert!(!warns("", 80) && !warns(policy, 15008));
    assert!(!warns(&format!("{policy}[pod.labels]\n'istio.io/dataplane-mode' = 'none'"), 80));
}

#[test]
fn plan_warns_until_the_probes_of_ambient_mode_may_reach_the_metrics_port() {
    let warns = |metrics: &str| {
        let world = ambient(World::applied(&format!("[network]\npolicy = true\n{metrics}")), 15008);
        world.unchecked_plan().warning_texts().concat().contains("169.254.7.127")
    };
    assert!(!warns(""));
    assert!(warns("allow_metrics = [{ podSelector = {} }]"));
    assert!(warns("allow_metrics = [{ ipBlock = { cidr = '0.0.0.0/0', except = ['169.254.0.0/16'] } }]"));
    assert!(!warns("allow_metrics = [{ ipBlock.cidr = '169.254.7.127/32' }]"));
}
