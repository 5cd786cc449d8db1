//! Tests the stack file that `init --production` writes, and the certificate expiry alert of a stack
//! without a guard.

use std::fs;

use crate::{
    harness::{
        kubernetes::{Place, says},
        production::{filled_in, starter},
        s3::{KEYS, SECRET, server, store_keys},
    },
    objects::monitoring::kinds,
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_production_stack_file_passes_check_and_applies_once_it_is_filled_in() {
    let (mut place, server) = (Place::new("orders", ""), server());
    place.variables.extend(KEYS.map(|(name, value)| (name, value.to_owned())));
    says(
        &place.tool("check", &["--production"]).expect(2),
        &["`backup.schedule`", "16Gi but request only 512Mi"],
    );
    fs::write(&place.file, starter(&place)).expect("a writable file");
    says(&place.tool("check", &["--production"]).expect(2), &["placeholders"]);
    fs::write(&place.file, filled_in(&place, &server)).expect("a writable file");
    assert_eq!(place.tool("check", &["--production"]).expect(0).stdout.lines().count(), 1);
    place.create_namespace();
    kinds(&place);
    store_keys(&place, SECRET);
    place.apply(&[]);
    place.kubectl(&["rollout", "status", "deployment/orders-guard", "--timeout=120s"]).expect(0);
    place.tool("status", &["--detailed-exitcode"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_certificate_alert_uses_the_earliest_expiry_date_when_there_is_no_guard() {
    let place = Place::new("dated", "");
    kinds(&place);
    for validity in ["", "[tls.validity]\nleaf_days = 400\nrenew_before_days = 380\n"] {
        place.write(&format!(
            "[cluster]\nmembers = 1\n[monitoring]\npod_monitor = true\nrules = true\n{validity}"
        ));
        place.apply(&[]);
        let status = place.status();
        let ends = status["certificates"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|one| one["not_after"].as_str()?.parse::<jiff::Timestamp>().ok());
        let rule = format!("vector({}) - time()", ends.min().expect("certificates").as_second());
        assert!(place.get("prometheusrule", "dated")["spec"].to_string().contains(&rule));
    }
}
