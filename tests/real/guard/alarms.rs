//! Tests the alerts for etcd's alarms and for restarts in a real Prometheus. The stack has no guard, so the alerts
//! rely on etcd's own metrics.

use super::prometheus::{MONITORING, Prometheus};
use crate::{
    harness::{
        changing::steady,
        kubernetes::{Place, fault, says, skip_unless_may_break, wait_until},
    },
    objects::monitoring::kinds,
};

/// Waits until the alert is firing, or until it is neither firing nor pending. During NOSPACE, a client keeps trying
/// to write. During CORRUPT, the Service has no endpoints, so no request may reach etcd.
#[track_caller]
fn wait_for(place: &Place, prometheus: &Prometheus, alert: &str, state: Alert) {
    let query = match state {
        Alert::Firing => format!("ALERTS{{alertname='{alert}',alertstate='firing'}}"),
        Alert::Over => format!("absent(ALERTS{{alertname='{alert}'}})"),
    };
    wait_until(&query, 300, || {
        if alert == "EtcdNoSpace" {
            place.etcdctl(&["put", "key", "value"]);
        }
        std::thread::sleep(std::time::Duration::from_secs(2));
        prometheus.values(&query).is_some_and(|values| !values.is_empty())
    });
}

#[derive(Clone, Copy)]
enum Alert {
    Firing,
    Over,
}

/// Kills etcd, and waits until Prometheus has scraped the next process.
fn restart_member(place: &Place, prometheus: &Prometheus) {
    let started =
        || prometheus.values("process_start_time_seconds{pod='orders-0'}").unwrap_or_default().pop();
    let before = started();
    fault(&["kill", &place.namespace, "orders-0"]);
    wait_until("etcd has restarted", 180, || started().is_some_and(|now| Some(now) != before));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alarm_alerts_outlast_restarts_and_end_after_a_disarm_without_a_guard() {
    skip_unless_may_break!("a full database");
    let place = Place::new("orders", &format!("{}quota = \"64Mi\"\n{MONITORING}", steady(1)));
    kinds(&place);
    place.apply(&[]);
    place.fill_database();
    let prometheus = Prometheus::scraping(&place, &["orders"]);
    wait_for(&place, &prometheus, "EtcdNoSpace", Alert::Firing);
    for _ in 0..3 {
        restart_member(&place, &prometheus);
        wait_until("the member is Ready", 180, || place.is_ready("orders-0"));
        wait_for(&place, &prometheus, "EtcdNoSpace", Alert::Firing);
    }
    // This server has seen nothing from before the restarts.
    let restarts_seen = prometheus;
    let prometheus = Prometheus::scraping(&place, &["orders"]);
    wait_for(&place, &prometheus, "EtcdNoSpace", Alert::Firing);
    wait_for(&place, &restarts_seen, "EtcdMemberRestarting", Alert::Firing);
    assert_eq!(prometheus.values("count(ALERTS{severity='critical'})"), Some(vec!["1".to_owned()]));

    place.empty_database(1);
    place.etcdctl(&["alarm", "disarm"]).expect(0);
    wait_for(&place, &prometheus, "EtcdNoSpace", Alert::Over);

    let member = place.etcdctl(&["member", "list", "-w", "json"]).json()["members"][0]["ID"].take();
    let raise = format!(r#"{{"action":"ACTIVATE","alarm":"CORRUPT","memberID":"{member}"}}"#);
    says(&place.post("maintenance/alarm", &raise), &["CORRUPT"]);
    wait_for(&place, &prometheus, "EtcdCorrupt", Alert::Firing);
    restart_member(&place, &prometheus);
    let prometheus = Prometheus::scraping(&place, &["orders"]);
    wait_for(&place, &prometheus, "EtcdCorrupt", Alert::Firing);
    place.etcdctl(&["alarm", "disarm"]).expect(0);
    wait_for(&place, &prometheus, "EtcdCorrupt", Alert::Over);
}
