//! Checks that the example NetworkPolicy in `docs/production.md` allows the traffic of every pod in a
//! stack.

use etcdctl_stack::{desired::desired, stack::parse_and_check};
use serde_json::Value;

use crate::read;

#[test]
fn documented_network_policy_covers_the_pods_and_ports_of_a_stack() {
    let page = read("docs/production.md");
    let yaml = page.split("```yaml\n").nth(1).and_then(|rest| rest.split("```").next()).expect("a policy");
    let policy: Value = serde_saphyr::from_str(yaml).expect("YAML");
    let file = "[stack]\nname = 'orders'\nnamespace = 'shop'\n[guard]\nimage = 'tool'\n[maintenance]\ndefragment = '@daily'\n\
                [backup]\nbucket = 's3://backups'\nimage = 'tool:1'\nsecret = 'keys'\nschedule = '@daily'\ncontinuous = '1h'";
    let wanted = desired(&parse_and_check("orders.toml", file).expect("a good file").stack);
    let places = ["/spec/template", "/spec/jobTemplate/spec/template"];
    let pods = wanted
        .objects()
        .into_iter()
        .filter_map(|object| places.iter().find_map(|place| object.body.pointer(place)));
    let pods = Vec::from_iter(pods);
    assert_eq!(pods.len(), 5, "members, the guard, the streamer and two CronJobs");

    let selector = &policy["spec"]["podSelector"]["matchExpressions"][0];
    let label = selector["key"].as_str().expect("a label");
    let rules = ["ingress", "egress"].map(|direction| policy["spec"][direction].to_string()).concat();
    for pod in pods {
        assert!(
            selector["values"].as_array().expect("values").contains(&pod["metadata"]["labels"][label]),
            "{}",
            pod["metadata"]
        );
        // `network.policy` admits Prometheus to the members' own metrics.
        let ports = pod["spec"]["containers"][0]["ports"].as_array().into_iter().flatten();
        for port in
            ports.map(|port| &port["containerPort"]).filter(|port| **port != wanted.names.ports.metrics)
        {
            assert!(rules.contains(&format!("\"port\":{port}")), "{port}");
        }
    }
}
