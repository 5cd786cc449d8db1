//! Explains how to switch the etcd subchart off without cutting off the application.
//!
//! A parent chart usually derives etcd's address from the subchart. Without the subchart, it renders a placeholder
//! or a broken address, and reports no error. So the same change must also configure an external etcd, and each
//! chart has its own values for that.

use std::ops::RangeInclusive;

use serde_json::{Value, json};

use crate::{
    desired::Desired,
    value::{
        certificate::Side,
        command::Command,
        message::{Message, message},
    },
    world::observed::{HelmRelease, Members, Observed},
};

/// The values that point one chart's application at an external etcd.
struct KnownChart {
    name: &'static str,
    /// The chart versions, as `(major, minor)`, on which these values were checked by rendering the chart.
    checked: RangeInclusive<(u32, u32)>,
    always: &'static [(&'static str, Setting)],
    with_password: &'static [(&'static str, Setting)],
    without_password: &'static [(&'static str, Setting)],
}

#[derive(Clone, Copy)]
enum Setting {
    Switch(bool),
    Text(&'static str),
    /// A list with the Service's URL.
    Urls,
    /// A list with the Service's `HOST:PORT`.
    Endpoints,
    /// The name of the Secret with the password of `root`.
    PasswordSecret,
    /// The key of the password in that Secret.
    PasswordKey,
}

static KNOWN_CHARTS: [KnownChart; 2] = [
    KnownChart {
        name: "apisix",
        checked: (2, 6)..=(2, 14),
        always: &[("etcd.enabled", Setting::Switch(false)), ("externalEtcd.host", Setting::Urls)],
        with_password: &[
            ("externalEtcd.user", Setting::Text("root")),
            ("externalEtcd.existingSecret", Setting::PasswordSecret),
            ("externalEtcd.secretPasswordKey", Setting::PasswordKey),
        ],
        // The chart logs in as `root` by default, but etcd rejects a login while authentication is disabled.
        without_password: &[("externalEtcd.user", Setting::Text(""))],
    },
    KnownChart {
        name: "milvus",
        checked: (4, 0)..=(5, 0),
        always: &[
            ("etcd.enabled", Setting::Switch(false)),
            ("externalEtcd.enabled", Setting::Switch(true)),
            ("externalEtcd.endpoints", Setting::Endpoints),
        ],
        // Milvus reads a password from `extraConfigFiles`, with or without the subchart.
        with_password: &[],
        without_password: &[],
    },
];

/// The complete values for the parent chart of one cluster.
struct ParentValues<'a> {
    chart: &'static str,
    version: &'a str,
    values: Vec<(&'static str, Value)>,
    /// The last version on which the values were checked, if `version` is later than that.
    last_checked: Option<(u32, u32)>,
}

impl<'a> ParentValues<'a> {
    /// Returns `None` unless we know the chart, its version, and how clients connect and authenticate.
    fn of(desired: &Desired, observed: &'a Observed) -> Option<Self> {
        let owner = observed.live.previous_owner.found()?;
        let [(chart, version, minor)] =
            Vec::from_iter(owner.charts.iter().filter_map(|chart| known_chart(chart)))[..]
        else {
            return None;
        };
        // A wrapper chart can have the same name and version as a known chart. Its values are nested under another key,
        // so our values would have no effect.
        if let Some(release) = &owner.release
            && release.part.as_ref()?.switch.as_deref() != Some("etcd.enabled")
        {
            return None;
        }
        // With TLS, the address would also have to match the members' certificate.
        if observed.live.pods.found()?.iter().any(|pod| !pod.plain.contains(&Side::Client)) {
            return None;
        }
        let Members::Read(etcd_state) = &observed.members else { return None };
        let login =
            if etcd_state.auth.found()?.enabled { chart.with_password } else { chart.without_password };
        let address = stable_service_address(desired, observed);
        let mut values = Vec::new();
        for (key, setting) in chart.always.iter().chain(login) {
            let value = match setting {
                Setting::Switch(is_on) => json!(is_on),
                Setting::Text(text) => json!(text),
                Setting::Urls => json!([format!("http://{address}")]),
                Setting::Endpoints => json!([address]),
                Setting::PasswordSecret => json!(desired.names.root_password()?.0.name),
                Setting::PasswordKey => json!(desired.names.root_password()?.1),
            };
            values.push((*key, value));
        }
        let last_checked = Some(*chart.checked.end()).filter(|last| minor > *last);
        Some(ParentValues { chart: chart.name, version, values, last_checked })
    }

    /// Returns a line that ends with the advice `compare`, or nothing if the values were checked on this version.
    fn unchecked_version_note(&self, compare: &Message) -> Message {
        self.last_checked.map_or_default(|(major, minor)| {
            message!(
                "\nThese values were last checked on version {major}.{minor} of the chart. {compare}",
                major,
                minor,
                compare
            )
        })
    }

    /// Formats the values as one line of JSON, which is also a valid values file.
    fn to_values_json(&self) -> String {
        let mut document = json!({});
        for (key, value) in &self.values {
            *key.split('.').fold(&mut document, |table, name| &mut table[name]) = value.clone();
        }
        document.to_string()
    }

    fn helm_flags(&self) -> impl Iterator<Item = String> {
        self.values.iter().flat_map(|(key, value)| ["--set-json".to_owned(), format!("{key}={value}")])
    }
}

/// Looks up a chart such as `apisix-2.14.0`, and also returns its version, both as text and as `(major, minor)`.
/// Later minor versions than the checked ones are included, because only a major version should change the values.
fn known_chart(name_and_version: &str) -> Option<(&'static KnownChart, &str, (u32, u32))> {
    KNOWN_CHARTS.iter().find_map(|chart| {
        let version = name_and_version.strip_prefix(chart.name)?.strip_prefix('-')?;
        let mut numbers = version.split('.').map(|number| number.parse::<u32>().ok());
        let major = numbers.next()??;
        let minor = numbers.next()??;
        let is_known = *chart.checked.start() <= (major, minor) && major <= chart.checked.end().0;
        is_known.then_some((chart, version, (major, minor)))
    })
}

/// Returns the `HOST:PORT` of a Service that exists both before and after the adoption.
fn stable_service_address(desired: &Desired, observed: &Observed) -> String {
    let names = &desired.names;
    let has_client_service = observed.live.object(&names.client_service()).is_some();
    let service = if has_client_service { names.client_service() } else { names.peer_service() };
    format!("{}.{}.svc:{}", service.name, names.namespace, names.ports.client)
}

/// Explains how to upgrade a Helm release after the adoption. `switch` is the value that disables the subchart.
pub fn describe_helm_upgrade(
    desired: &Desired,
    observed: &Observed,
    release: &HelmRelease,
    switch: Option<&str>,
) -> Message {
    let helm = || Command::helm(["--namespace", &release.namespace]);
    let name = &release.name;
    let rule = format!(
        "after the adoption, Helm refuses to upgrade release `{}` until you switch etcd off",
        release.name
    );
    let compare = message!(
        "Before you upgrade, compare the application's settings in {current} with those in \
         {new}",
        current = helm().args(["get", "manifest", name]),
        new = helm().args(["template", name, "CHART", "--values", "NEW-VALUES"])
    );
    match ParentValues::of(desired, observed) {
        Some(parent) => message!(
            "{rule}. This command does that, and keeps the application connected (replace CHART): {upgrade}\n\
             For later upgrades, merge the same values into your values file: {values}{note}",
            rule,
            upgrade = helm()
                .args(["upgrade", name, "CHART", "--version", &parent.version.replace('_', "+")])
                .arg("--reuse-values")
                .args(parent.helm_flags()),
            values = parent.to_values_json(),
            note = parent.unchecked_version_note(&compare)
        ),
        None => message!(
            "{rule}{switch}. {addresses} {compare}",
            rule,
            switch = format_switch_suffix(switch),
            addresses = address_warning(desired, observed),
            compare
        ),
    }
}

/// Describes the commit that makes Argo CD or Flux stop applying etcd.
pub fn describe_git_ops_commit(desired: &Desired, observed: &Observed, switch: Option<&str>) -> Message {
    let compare = message!(
        "Before you commit, render the chart with the old and the new values, and compare the application's \
         settings: {template}",
        template = Command::fixed("helm template RELEASE CHART --values VALUES")
    );
    match ParentValues::of(desired, observed) {
        Some(parent) => message!(
            "in a single commit, switch etcd off in the chart and give the application the cluster's \
             address. Merge this into the values of chart {chart} (under the key `{chart}`, if your own \
             chart wraps it): {values}{note}",
            chart = parent.chart,
            values = parent.to_values_json(),
            note = parent.unchecked_version_note(&compare)
        ),
        None => message!(
            "remove etcd from Git, or switch it off in the chart's values{switch}. {addresses} {compare}",
            switch = format_switch_suffix(switch),
            addresses = address_warning(desired, observed),
            compare
        ),
    }
}

fn format_switch_suffix(switch: Option<&str>) -> String {
    switch.map_or_default(|key| format!(" (with `{key}`)"))
}

fn address_warning(desired: &Desired, observed: &Observed) -> String {
    format!(
        "If you change nothing else, the chart usually gives its application the wrong etcd address and \
         reports no error. In the same change, set the application's external etcd to {}, with the \
         credentials that it uses today.",
        stable_service_address(desired, observed)
    )
}
