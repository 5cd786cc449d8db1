//! Generates the `init --production` stack file and fills in its placeholders for the test cluster.

use crate::harness::{kubernetes::Place, s3::Server};

/// The file as the tool writes it, for the namespace of a test.
pub fn starter(place: &Place) -> String {
    let init = format!("etcdctl-stack init - --production --name {} -n {}", place.name, place.namespace);
    place.types(&init).expect(0).stdout
}

/// The same without placeholders: the bucket's keys are in the Secret `bucket`, and the Helm release of
/// kube-prometheus-stack is `prometheus`.
pub fn filled_in(place: &Place, server: &Server) -> String {
    let values = [
        ("-ssd", "local"),
        ("-bucket", "backups"),
        ("-secret", "bucket"),
        ("/", ""),
        ("-tag", env!("CARGO_PKG_VERSION")),
        ("-app", "shop"),
        ("-release", "prometheus"),
    ];
    let fill = |text: String, (end, value): &(&str, &str)| text.replace(&format!("change-me{end}"), value);
    let text = values.iter().fold(starter(place), fill);
    text.replace("[backup]", &format!("[backup]\nendpoint = 'http://{}'", server.address))
}

/// A text with one part replaced, which it must have.
#[track_caller]
pub fn edited(text: &str, old: &str, new: &str) -> String {
    assert!(text.contains(old), "`{old}` is not in:\n{text}");
    text.replace(old, new)
}
