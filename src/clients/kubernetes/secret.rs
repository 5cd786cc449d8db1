//! Decodes and describes Secrets, and redacts sensitive values from objects before they leave the client.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use k8s_openapi::ByteString;
use serde_json::{Value, json};

use crate::{
    clients::pki,
    desired::{CLUSTER_ID, DATA_DIR, KEPT_FROM_HELM, MISSING_KEYS, PROTECTION, STACK_LABEL},
    value::{
        access::SecretVersion,
        certificate::{Ca, Credentials, Pair, Usage},
        field::{self, OURS},
        git_ops::{KEPT_FROM_FLUX, TRACKING_ID},
        hook,
        object::{Kind, NOT_SHOWN, Object, ObjectKey, items},
        options,
        recipient::{self, PrivateKeyFacts},
        revocation::{ClientRecord, RECORD_KEY},
        url::without_logins,
    },
    world::observed::{Password, SecretFacts},
};

/// The values of a Secret's `data`, decoded.
pub fn decode_data(body: &Value) -> BTreeMap<String, Vec<u8>> {
    let data = body.get("data").cloned().unwrap_or_default();
    let decoded: BTreeMap<String, ByteString> = serde_json::from_value(data).unwrap_or_default();
    decoded.into_iter().map(|(key, value)| (key, value.0)).collect()
}

/// Encodes values in base64 for a Secret's `data`.
pub fn encode_data(values: BTreeMap<String, Vec<u8>>) -> Value {
    json!(values.into_iter().map(|(key, value)| (key, ByteString(value))).collect::<BTreeMap<_, _>>())
}

/// Converts an externally managed Secret to our keys: `ca.crt`, `tls.crt` and `tls.key`. If `trust` is given, the
/// CA certificates come from that ConfigMap or Secret instead.
pub fn to_standard_layout(
    body: &Value,
    [ca, certificate, key]: &[String; 3],
    trust: Option<&Value>,
) -> Value {
    let mut their_values = decode_data(body);
    let ca_pem = match trust {
        None => their_values.remove(ca),
        // The values of a ConfigMap are plain text.
        Some(trust) if trust["kind"] == "ConfigMap" => {
            trust["data"]["ca.crt"].as_str().map(|text| text.as_bytes().to_vec())
        }
        Some(trust) => decode_data(trust).remove("ca.crt"),
    };
    let [certificate, key] = [certificate, key].map(|name| their_values.remove(name));
    let all = [("ca.crt", ca_pem), ("tls.crt", certificate), ("tls.key", key)];
    let all = all.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?)));
    json!({ "data": encode_data(all.collect()) })
}

/// Describes a Secret's keys and certificates, without any secret values.
pub fn facts(body: &Value) -> SecretFacts {
    let values = decode_data(body);
    let ca_pem = values.get("ca.crt").map(Vec::as_slice);
    let trusts = ca_pem.map_or_default(pki::parse_cas);
    let key = values.get("tls.key").map(Vec::as_slice);
    let certificate = values
        .get("tls.crt")
        .map(|certificate| pki::facts(certificate, key, ca_pem).map_err(|error| error.to_string()));
    SecretFacts {
        keys: values.keys().cloned().collect(),
        // An imported CA need not include its own certificate in `ca.crt`.
        trusts: match &certificate {
            Some(Ok(facts)) if facts.usage == Usage::Ca => trusted_cas(&values, trusts),
            _ => trusts,
        },
        certificate,
        next: next_ca(&values),
        clients: values.get(RECORD_KEY).map(|json| ClientRecord::parse(json)),
    }
}

/// Returns the CAs that a CA's Secret trusts, starting with that CA itself.
fn trusted_cas(values: &BTreeMap<String, Vec<u8>>, trusts: Vec<Ca>) -> Vec<Ca> {
    let own = values.get("tls.crt").and_then(|pem| pki::parse_cas(pem).into_iter().next());
    let others = trusts.into_iter().filter(|ca| own.as_ref() != Some(ca)).collect::<Vec<_>>();
    own.into_iter().chain(others).collect()
}

/// Returns the CA in `next.crt`, which is about to replace the current CA, if `next.key` matches it.
fn next_ca(values: &BTreeMap<String, Vec<u8>>) -> Option<Ca> {
    let [certificate, key] = ["next.crt", "next.key"].map(|key| values.get(key).map(Vec::as_slice));
    let facts = pki::facts(certificate?, key, None).ok()?;
    if facts.key_matches { pki::parse_cas(certificate?).into_iter().next() } else { None }
}

/// The credentials in an operator's or user's Secret.
pub fn credentials(body: &Value) -> Option<Credentials> {
    let mut values = decode_data(body);
    let mut text = |key: &str| String::from_utf8(values.remove(key)?).ok();
    Some(Credentials {
        ca_pem: text("ca.crt")?,
        certificate_pem: text("tls.crt")?,
        key_pem: text("tls.key")?,
        next: None,
    })
}

/// Returns the certificate and key in a CA's Secret, where `ca.crt` is optional.
pub fn ca_credentials(body: &Value) -> Option<Credentials> {
    let mut values = decode_data(body);
    let mut text = |key: &str| String::from_utf8(values.remove(key)?).ok();
    let ca_pem = text("ca.crt").unwrap_or_default();
    let next = text("next.crt").zip(text("next.key"));
    let next = next.map(|(certificate_pem, key_pem)| Pair { certificate_pem, key_pem });
    Some(Credentials { ca_pem, certificate_pem: text("tls.crt")?, key_pem: text("tls.key")?, next })
}

/// Returns a description of an etcd user's password Secret, and the password if one is set.
pub fn password(body: &Value) -> (Password, Option<String>) {
    let metadata = |field: &str| body["metadata"][field].as_str().unwrap_or_default().to_owned();
    let password = decode_data(body).remove("password").and_then(|password| String::from_utf8(password).ok());
    let password = password.filter(|password| !password.is_empty());
    let secret = SecretVersion { uid: metadata("uid"), version: metadata("resourceVersion") };
    let is_too_long = password.as_ref().is_some_and(|password| password.len() > Password::LONGEST);
    (Password { secret, is_set: password.is_some(), is_too_long }, password)
}

/// Describes the private keys for backups in the bucket's Secret, without any secret values.
pub fn backup_keys(body: &Value) -> PrivateKeyFacts {
    PrivateKeyFacts::of(&backup_private_keys(body))
}

/// Returns the private keys for backups in the bucket's Secret.
pub fn backup_private_keys(body: &Value) -> String {
    String::from_utf8_lossy(&decode_data(body).remove(recipient::VARIABLE).unwrap_or_default()).into_owned()
}

/// Builds an apply body with the UID and resource version of `live` as preconditions. A Secret's current values are
/// included, because server-side apply deletes the fields that their manager omits.
pub fn apply_body(wanted: &Object, live: &Value) -> Value {
    let mut body = wanted.body.clone();
    if wanted.key.kind == Kind::Secret
        && let Some(data) = live.get("data")
    {
        body["data"] = data.clone();
    }
    for field in ["uid", "resourceVersion"] {
        body["metadata"][field] = live["metadata"][field].clone();
    }
    body
}

/// Returns an object that is safe to show. Removes a Secret's values, and redacts the annotations and environment
/// variables that are not known to be harmless. `sent` is the desired object, or null.
pub fn object(key: &ObjectKey, mut body: Value, sent: &Value) -> Object {
    strip_data_and_last_applied(&mut body);
    hide(&mut body, sent);
    Object { key: key.clone(), body }
}

/// Like [`object`], for a pod in the list of a namespace's pods.
pub fn listed_pod(namespace: &str, body: Value) -> Object {
    let key = ObjectKey::new(Kind::Pod, namespace, body["metadata"]["name"].as_str().unwrap_or_default());
    object(&key, body, &Value::Null)
}

/// Redacts the values of annotations and environment variables that the stack did not set, and the arguments of
/// hooks, probes and other people's containers. This covers the object itself and any Job or pod templates in it.
///
/// Annotations in `volumeClaimTemplates` are kept. They are immutable, so an apply must send them back unchanged.
/// No tool stores a copy of an object in them.
pub fn hide(body: &mut Value, sent: &Value) {
    let applied = applied_fields(body);
    for part in ["", "/spec/template", "/spec/jobTemplate", "/spec/jobTemplate/spec/template"] {
        hide_annotations(body, sent, &applied, &format!("{part}/metadata/annotations"));
        for list in ["containers", "initContainers"] {
            hide_env_values(body, sent, &applied, &format!("{part}/spec/{list}"));
            body.pointer_mut(&format!("{part}/spec/{list}")).into_iter().for_each(hide_passwords);
        }
        body.pointer_mut(&format!("{part}/spec")).into_iter().for_each(hook::hide_arguments);
        hide_foreign_command_lines(body, sent, &applied, &format!("{part}/spec"));
    }
    body.get_mut("status").into_iter().for_each(hook::redact_pod_status);
}

/// Hides the command lines of the containers that someone else has added to the pod spec at `place`.
fn hide_foreign_command_lines(body: &mut Value, sent: &Value, applied: &BTreeSet<String>, place: &str) {
    // A ControllerRevision's data has no kind, and is compared with the StatefulSet that is sent.
    if body["kind"] == "StatefulSet" || sent["kind"] == "StatefulSet" {
        return body.pointer_mut(place).into_iter().for_each(hook::hide_sidecar_command_lines);
    }
    // A helper pod is created instead of applied, so nothing shows which containers are ours. A run reads their
    // arguments, and never prints them.
    if body["kind"] == "Pod" && sent.is_null() {
        return;
    }
    for list in ["containers", "initContainers"].map(|list| format!("{place}/{list}")) {
        let wanted = sent.pointer(&list).unwrap_or(&Value::Null);
        let containers = body.pointer_mut(&list).and_then(Value::as_array_mut);
        for (number, container) in containers.into_iter().flatten().enumerate() {
            let is_ours = applied.contains(&format!("{list}/{number}/name"))
                || items(wanted).any(|candidate| candidate["name"] == container["name"]);
            if !is_ours {
                hook::hide_command_line(container);
            }
        }
    }
}

/// Recursively redacts passwords in the command lines of containers, and all HTTP header values.
fn hide_passwords(value: &mut Value) {
    match value {
        Value::Array(words) if !words.is_empty() && words.iter().all(Value::is_string) => {
            let mut previous_word = String::new();
            for value in words {
                let word = value.as_str().unwrap_or_default().to_owned();
                *value = if is_credential(&previous_word, &word) {
                    NOT_SHOWN.into()
                } else {
                    redact_command_line(&word).into()
                };
                previous_word = word;
            }
        }
        Value::Array(all) => all.iter_mut().for_each(hide_passwords),
        Value::Object(all) => {
            let headers = all.get_mut("httpHeaders").and_then(Value::as_array_mut);
            headers.into_iter().flatten().for_each(|header| header["value"] = NOT_SHOWN.into());
            all.values_mut().for_each(hide_passwords);
        }
        _ => {}
    }
}

/// Whether this flag or variable passes credentials. Shells also have a `-u` flag, so `-u` only counts if its value
/// looks like `user:password`.
fn is_credential(name: &str, value: &str) -> bool {
    let name = name.trim_matches(['"', '\'']);
    ["--user", "--password", "ETCDCTL_USER", "ETCDCTL_PASSWORD"].contains(&name)
        || name == "-u" && value.contains(':')
}

/// Redacts the logins of URLs and etcdctl's credentials, such as the value of `--password`, from a command line.
pub fn redact_command_line(command: &str) -> String {
    let mut shown = String::new();
    let mut previous_word = "";
    // The opening quote character, while we are inside a quoted secret.
    let mut open_quote = None;
    for piece in command.split_inclusive(char::is_whitespace) {
        let word = piece.trim_end();
        if word.is_empty() || word == "\\" {
            shown.push_str(piece);
            continue;
        }
        let is_secret = open_quote.is_some()
            || is_credential(previous_word, word)
            || word.strip_prefix("-u").is_some_and(|value| is_credential("-u", value))
            || word.split_once('=').is_some_and(|(name, value)| is_credential(name, value));
        if is_secret {
            open_quote = word.chars().fold(open_quote, |open, character| match open {
                Some(quote) if quote == character => None,
                None if matches!(character, '"' | '\'') => Some(character),
                _ => open,
            });
        }
        shown.extend([if is_secret { NOT_SHOWN } else { word }, &piece[word.len()..]]);
        previous_word = word;
    }
    without_logins(&shown)
}

/// Annotations that are never secret, each with the reason. Any other annotation may contain a copy of the object
/// or of a Secret that the object uses. For example, kubectl and kapp store such copies. Annotations from the stack
/// file need no entry, because that file is meant to be committed.
///
/// If a plan depends on the value of someone else's annotation, list it here. Otherwise the plan only sees
/// [`NOT_SHOWN`].
const HARMLESS_ANNOTATIONS: [(&str, &str); 13] = [
    (crate::value::binding::COPY, "a name"),
    (CLUSTER_ID, "a number that etcd tells every client"),
    (DATA_DIR, "a name"),
    (crate::desired::EDITION_ANNOTATION, "a number"),
    (MISSING_KEYS, "the place of a snapshot"),
    (crate::world::observed::journal::earlier::TEMPLATE_ANNOTATION, "hashes, names and a time"),
    (crate::desired::revocation::STAMP, "a hash"),
    ("kubectl.kubernetes.io/restartedAt", "a time"),
    (KEPT_FROM_HELM.0, "one word"),
    (KEPT_FROM_FLUX.0, "one word"),
    ("meta.helm.sh/release-name", "a name"),
    ("meta.helm.sh/release-namespace", "a name"),
    (TRACKING_ID, "the names of an application and this object"),
];

/// Returns JSON pointers to the fields that earlier applies of the stack have set.
///
/// Field ownership only counts if the object has the stack label. Right after an adoption, we also own fields that
/// the previous tool set. The next apply removes those fields and adds the label. Ownership never counts for a
/// Secret, because restoring a Secret from a backup restores the label too.
fn applied_fields(body: &Value) -> BTreeSet<String> {
    let is_labelled = body["kind"] != "Secret"
        && body.pointer("/metadata/labels").is_some_and(|labels| labels[STACK_LABEL].is_string());
    let owners = field::owners(body);
    let applied = owners.iter().filter(|owner| is_labelled && owner.manager == OURS);
    applied.flat_map(field::Owner::leaves).filter_map(|path| path.pointer(body)).collect()
}

fn hide_annotations(body: &mut Value, sent: &Value, applied: &BTreeSet<String>, place: &str) {
    let wanted = sent.pointer(place);
    let all = body.pointer_mut(place).and_then(Value::as_object_mut);
    for (name, value) in all.into_iter().flatten() {
        let pointer = format!("{place}/{}", field::token(name));
        // The value must match too. Otherwise a pull request could reveal someone else's annotation, just by adding
        // its name to the stack file.
        let is_wanted = wanted.and_then(|wanted| wanted.get(name)) == Some(value);
        let is_known = HARMLESS_ANNOTATIONS.iter().chain(&PROTECTION).any(|(harmless, _)| harmless == name)
            || is_wanted
            || applied.contains(&pointer);
        if !is_known {
            *value = json!(NOT_SHOWN);
        }
    }
}

fn hide_env_values(body: &mut Value, sent: &Value, applied: &BTreeSet<String>, list: &str) {
    let sent = sent.pointer(list).unwrap_or(&Value::Null);
    let containers = body.pointer_mut(list).and_then(Value::as_array_mut);
    for (number, container) in containers.into_iter().flatten().enumerate() {
        let wanted =
            items(sent).find(|candidate| candidate["name"] == container["name"]).unwrap_or(&Value::Null);
        let wanted: HashSet<&Value> = items(&wanted["env"]).collect();
        let harmless = options::read_by_plans(container);
        let variables = container.get_mut("env").and_then(Value::as_array_mut);
        for (index, variable) in variables.into_iter().flatten().enumerate() {
            let is_ours = applied.contains(&format!("{list}/{number}/env/{index}/value"))
                || wanted.contains(&*variable);
            let is_harmless = variable["name"].as_str().is_some_and(|name| harmless.contains(name));
            if !is_ours
                && !is_harmless
                && let Some(text) = variable.get_mut("value")
            {
                *text = json!(NOT_SHOWN);
            }
        }
    }
}

/// Removes a Secret's values and kubectl's `last-applied-configuration` annotation. That annotation is a copy of
/// the object, not a field that a user added.
fn strip_data_and_last_applied(body: &mut Value) {
    if let Some(annotations) = body.pointer_mut("/metadata/annotations").and_then(Value::as_object_mut) {
        annotations.remove("kubectl.kubernetes.io/last-applied-configuration");
        if annotations.is_empty()
            && let Some(metadata) = body.get_mut("metadata").and_then(Value::as_object_mut)
        {
            metadata.remove("annotations");
        }
    }
    if body["kind"] == "Secret"
        && let Some(fields) = body.as_object_mut()
    {
        fields.remove("stringData");
        fields.remove("data");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[expect(deprecated, reason = "`age-keygen` makes classic keys by default")]
    fn backup_keys_are_described_by_their_public_keys() {
        use age::secrecy::ExposeSecret as _;
        let classic = age::x25519::Identity::generate();
        let post_quantum = age::pq::Identity::generate();
        let text = format!(
            "# public key: age1other\n{}\n{},AGE-SECRET-KEY-1TRUNCATED",
            classic.to_string().expose_secret(),
            post_quantum.to_string().expose_secret()
        );
        let secret =
            json!({ "data": encode_data([(recipient::VARIABLE.to_owned(), text.into_bytes())].into()) });
        let public = vec![classic.to_public().to_string(), post_quantum.to_public().to_string()];
        assert_eq!(backup_keys(&secret), PrivateKeyFacts { count: 3, public });
        assert_eq!(backup_keys(&json!({ "data": {} })), PrivateKeyFacts::default());
    }

    #[test]
    fn error_about_malformed_pem_does_not_depend_on_the_text() {
        let certificate = include_str!("../pki/fixtures/p256.crt");
        let errors = |malformed: &str| {
            let as_fact = |key: &str| {
                let mut values = BTreeMap::from([("tls.crt".to_owned(), certificate.into())]);
                values.insert(key.to_owned(), malformed.into());
                facts(&json!({ "data": encode_data(values) })).certificate.unwrap().unwrap_err()
            };
            let as_login =
                pki::load_client_identity(certificate.as_bytes(), malformed.as_bytes()).unwrap_err();
            (["ca.crt", "tls.crt", "tls.key"].map(as_fact), as_login)
        };
        let on_one_line = errors("-----BEGIN PRIVATE KEY----- hunter2 -----END PRIVATE KEY----- ");
        assert_eq!(on_one_line, errors("-----BEGIN PRIVATE KEY----- swordfish -----END PRIVATE KEY-----"));
        assert_eq!(on_one_line, errors("-----BEGIN PRIVATE KEY-----\nhunter2!\n-----END PRIVATE KEY-----\n"));
    }

    #[test]
    fn quoted_and_attached_passwords_are_redacted_completely() {
        for login in ["--password 'hunter2 hunter2'", "--user=\"root:a hunter2\"", "-uroot:hunter2"] {
            let shown = redact_command_line(&format!("etcdctl {login} member list"));
            assert!(!shown.contains("hunter2") && shown.ends_with(" member list"), "{shown}");
        }
    }

    #[test]
    fn foreign_values_in_a_cron_job_are_redacted() {
        let metadata = json!({ "annotations": { "copy": "hunter2" } });
        let containers =
            json!([{ "name": "store", "env": [{ "name": "AWS_SECRET_ACCESS_KEY", "value": "hunter2" }] }]);
        let pod = json!({ "metadata": metadata, "spec": { "initContainers": containers, "containers": containers } });
        let live =
            json!({ "spec": { "jobTemplate": { "metadata": metadata, "spec": { "template": pod } } } });
        let seen = object(&ObjectKey::new(Kind::CronJob, "ns", "orders-backup"), live, &Value::Null).body;
        assert!(!seen.to_string().contains("hunter2"), "{seen:#}");
    }

    #[test]
    fn options_needed_for_adoption_are_not_redacted() {
        let seen = |name: &str| {
            let env = json!([{ "name": name, "value": "/theirs" }]);
            let containers = json!([{ "name": "etcd", "args": ["--data-dir=$(BASE)/data"], "env": env }]);
            let live = json!({ "spec": { "template": { "spec": { "containers": containers } } } });
            let seen = object(&ObjectKey::new(Kind::StatefulSet, "ns", "orders"), live, &Value::Null);
            seen.body.to_string().contains("theirs")
        };
        assert!(["ETCD_DATA_DIR", "ETCD_LISTEN_CLIENT_URLS", "BASE"].into_iter().all(seen));
        assert!(!seen("ETCD_ROOT_PASSWORD"));
    }

    #[test]
    fn annotations_that_prevent_pruning_are_not_redacted() {
        let live = json!({ "kind": "StatefulSet", "metadata": { "annotations": {
            "argocd.argoproj.io/sync-options": "Prune=false",
            "helm.sh/resource-policy": "keep",
            "kustomize.toolkit.fluxcd.io/prune": "disabled",
        } } });
        let seen = object(&ObjectKey::new(Kind::StatefulSet, "ns", "orders"), live.clone(), &Value::Null);
        assert_eq!(seen.body, live);
    }

    #[test]
    fn passwords_on_command_lines_are_hidden() {
        let pod = |login: &str, flag: &str| {
            json!({ "spec": { "containers": [{
                "command": ["sh", "-u", "-c", format!("etcdctl {flag}\netcdctl -u  {login} get a")],
                "args": ["etcdctl", "--user", login, format!("--endpoints=https://{login}@host")],
            }] } })
        };
        let mut seen = pod("root:hunter2", "--password=hunter2");
        hide(&mut seen, &pod("", ""));
        assert_eq!(seen, pod(NOT_SHOWN, NOT_SHOWN));
        let mut others = json!([
            ["ETCDCTL_USER=root:hunter2 etcdctl '--user=root:hunter2'", "--password", "a hunter2"],
            { "httpHeaders": [{ "name": "Authorization", "value": "hunter2" }] },
        ]);
        hide_passwords(&mut others);
        assert!(!others.to_string().contains("hunter2"), "{others}");
    }

    #[test]
    fn only_the_program_of_a_foreign_container_is_kept() {
        let ours = json!({ "name": "etcd", "args": ["--name=a"] });
        let theirs = |command: Value, argument: &str| json!({ "name": "save", "image": "etcd-backup", "command": command, "args": [argument] });
        for kind in ["StatefulSet", "Deployment"] {
            let with = |spec: Value| json!({ "kind": kind, "spec": { "template": { "spec": spec } } });
            let beside =
                |other: Value| with(json!({ "initContainers": [other], "containers": [other, ours] }));
            let mut seen = beside(theirs(json!(["sh", "-c", "save hunter2"]), "--secret-key=hunter2"));
            hide(&mut seen, &with(json!({ "containers": [ours] })));
            assert_eq!(seen, beside(theirs(json!(["sh", NOT_SHOWN]), NOT_SHOWN)), "{kind}");
        }
    }

    #[test]
    fn values_of_foreign_environment_variables_are_redacted() {
        let key = ObjectKey::new(Kind::StatefulSet, "ns", "orders");
        let template =
            |containers: Value| json!({ "spec": { "template": { "spec": { "containers": containers } } } });
        let variables = json!([
            { "name": "SENT", "value": "a" },
            { "name": "OURS_BEFORE", "value": "b" },
            { "name": "TOKEN", "value": "hunter2" },
            { "name": "NODE", "valueFrom": { "fieldRef": { "fieldPath": "spec.nodeName" } } },
        ]);
        let theirs = json!([{ "name": "PASSWORD", "value": "hunter2" }]);
        let mut live = template(json!([
            { "name": "proxy", "env": theirs },
            { "name": "etcd", "env": variables },
        ]));
        let applied = json!({ "f:spec": { "f:template": { "f:spec": { "f:containers": { "k:{\"name\":\"etcd\"}": {
            "f:env": { "k:{\"name\":\"OURS_BEFORE\"}": { ".": {}, "f:name": {}, "f:value": {} } }
        } } } } } });
        live["metadata"]["managedFields"] =
            json!([{ "manager": OURS, "operation": "Apply", "fieldsV1": applied }]);
        live["metadata"]["labels"] = json!({ STACK_LABEL: "orders" });
        let sent = template(
            json!([{ "name": "etcd", "env": [{ "name": "SENT", "value": "a" }, { "name": "TOKEN", "value": "x" }] }]),
        );
        let seen = object(&key, live.clone(), &sent).body;
        assert!(!seen.to_string().contains("hunter2"), "{seen:#}");
        let value =
            |index: usize| seen.pointer(&format!("/spec/template/spec/containers/1/env/{index}/value"));
        assert_eq!(
            [value(0), value(1), value(2), value(3)],
            [Some(&json!("a")), Some(&json!("b")), Some(&json!(NOT_SHOWN)), None]
        );
        // Without a desired object, only the values that the stack owns are shown.
        let seen = object(&key, live.clone(), &Value::Null).body.to_string();
        assert!(!seen.contains("hunter2") && seen.contains("\"b\""), "{seen}");
        // An object without the label has been adopted but not yet applied, so all its values are foreign.
        live["metadata"]["labels"] = Value::Null;
        let seen = object(&key, live, &Value::Null).body.to_string();
        assert!(!seen.contains("\"b\""), "{seen}");
    }

    #[test]
    fn desired_annotation_with_a_foreign_value_is_redacted() {
        for kind in ["Secret", "Service", "ServiceAccount", "Deployment", "StatefulSet", "CronJob"] {
            let with = |value: &str| {
                let metadata = json!({ "annotations": { "copy": value, "team": "shop" } });
                let pod = json!({ "metadata": metadata });
                let job = json!({ "metadata": metadata, "spec": { "template": pod } });
                json!({ "kind": kind, "metadata": metadata, "spec": { "template": pod, "jobTemplate": job } })
            };
            let mut seen = with("hunter2");
            hide(&mut seen, &with("x"));
            assert_eq!(seen, with(NOT_SHOWN));
        }
    }

    #[test]
    fn edition_of_an_earlier_pod_template_is_not_redacted() {
        let with = |edition: &str| {
            let annotations = json!({ crate::desired::EDITION_ANNOTATION: edition });
            json!({ "spec": { "template": { "metadata": { "annotations": annotations } } } })
        };
        let mut revision = with("1");
        hide(&mut revision, &with("2"));
        assert_eq!(revision, with("1"));
    }
}
