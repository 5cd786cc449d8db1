//! The pod for `probe --from`, which tests the network path from an application's namespace to the members.
//!
//! It has one container for the Service and one per member. Each reads a key with `etcdctl`. A read needs a quorum
//! and a valid user, and the response identifies the cluster and the member. `member list` would prove less,
//! because etcd allows it even for the certificate of an unknown user. One more container reads a very long key
//! through the Service, because a wrong MTU only drops full packets.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use serde_json::{Value, json};

use super::{
    append,
    maintenance::{self, timeout_flags},
    schedule::{self, CLIENT_TLS},
};
use crate::{
    desired::{Desired, labels, stateful_set},
    stack::{Login, User},
    value::{
        access::Keys,
        binding::OF_CERTIFICATE,
        key::Key,
        object::{Kind, Object, ObjectKey},
        policy_delay::MINIMUM_AGE,
        shell::quoted,
    },
};

/// The name of the container that connects to the Service. The others are named after their members' ordinals.
pub const TO_SERVICE: &str = "service";

/// The name of the container that sends a large request to the Service.
pub const LARGE_REQUEST: &str = "large-request";

/// The length of the key in the large request. It fills several packets, or one jumbo frame.
const LARGE_KEY_BYTES: usize = 10_000;

/// How long the pod may run, in case the tool exits without deleting it.
pub const DEADLINE: Duration = Duration::from_secs(120);

/// Longer than gRPC's 20 s connect timeout. With a shorter timeout, dropped packets cause an error that does not
/// say which stage of the connection failed.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(25);

/// The name of the container that holds the others back until the pod has reached `MINIMUM_AGE`.
pub const DELAY: &str = "delay";

/// The key to read if the user may read every key. It need not exist.
const ANY_KEY: &str = "/etcdctl-stack/probe";

/// The application that the probe imitates.
#[derive(Clone, Debug)]
pub struct Sender<'a> {
    pub namespace: &'a str,
    /// `None` if the probe uses the admin certificate, or if the stack has no TLS.
    pub user: Option<&'a User>,
    /// The pod's only labels. We never add an application's labels ourselves, because the application's controller
    /// could then adopt the pod.
    pub labels: BTreeMap<String, String>,
}

impl<'a> Sender<'a> {
    /// Chooses the probe's user among those with a Secret in `namespace`. Without `named`, there must be only one such
    /// user. Returns `Ok(None)` if the probe needs no user, and an error message if no user matches or several do.
    pub fn choose_user(
        desired: &'a Desired,
        namespace: &'a str,
        named: Option<&str>,
    ) -> Result<Option<&'a User>, String> {
        let is_stack_namespace = namespace == desired.names.namespace;
        let mut candidates = desired.users_with_secret_in(namespace);
        // In the stack's namespace, the probe can also mount a user's certificate Secret. That Secret has no password,
        // so the user must log in by certificate.
        let by_certificate =
            |user: &&User| user.login == Login::Certificate && Some(user.name.as_str()) == named;
        if is_stack_namespace {
            candidates.extend(desired.stack.tls.users.iter().filter(by_certificate));
        }
        let names = || Vec::from_iter(candidates.iter().map(|user| quoted(&user.name))).join(", ");
        match (named, candidates.as_slice()) {
            (None, []) if is_stack_namespace || !desired.uses_tls() => Ok(None),
            (None, []) if desired.stack.tls.existing.client.is_some() => Err(format!(
                "the probe has no client certificate to use in namespace {namespace}, because another program \
                 issues the certificates (`tls.existing.client_secret`). Test from the application's own pod \
                 instead"
            )),
            (Some(name), []) => {
                Err(format!("the stack file defines no Secret for user {name} in namespace {namespace}"))
            }
            (None, []) => Err(format!(
                "the stack file defines no application Secret in namespace {namespace}. Set `namespace` in an entry \
                 of `[[tls.users]]` and apply"
            )),
            (None, [only]) => Ok(Some(only)),
            (None, _) => Err(format!(
                "several users have a Secret in {namespace}. Choose one with `--user`: {}",
                names()
            )),
            (Some(name), all) => {
                all.iter().find(|user| user.name == name).map(|user| Some(*user)).ok_or_else(|| {
                    format!("user {name} has no Secret in {namespace}. These users have one: {}", names())
                })
            }
        }
    }

    /// The Secret that the pod mounts; `None` without TLS. It is always in the pod's namespace, and never copied.
    pub fn secret(&self, desired: &Desired) -> Option<ObjectKey> {
        desired.uses_tls().then(|| match self.user {
            Some(user) => self.mounted().cloned().unwrap_or_else(|| desired.names.user_secret(user)),
            None => desired.names.operator_secret(),
        })
    }

    /// The user's application Secret, which includes etcd's address. `None` if it is not in the probe's namespace.
    pub fn mounted(&self) -> Option<&ObjectKey> {
        self.user?.mounted.as_ref().filter(|key| key.namespace.as_deref() == Some(self.namespace))
    }

    /// Returns a key that the stack file lets this user read. Returns `None` if auth is on and none of the user's
    /// roles allows reading.
    pub fn readable_key(&self, desired: &Desired) -> Option<String> {
        self.readable_ranges(desired).into_iter().find_map(|keys| match keys.start.as_slice() {
            b"\0" => Some(ANY_KEY.to_owned()),
            start => String::from_utf8(start.to_vec()).ok().filter(|key| !key.contains('\0')),
        })
    }

    /// Returns a very long key that the stack file lets this user read. Returns `None` if the user may only read
    /// single keys.
    pub fn large_readable_key(&self, desired: &Desired) -> Option<String> {
        self.readable_ranges(desired).into_iter().find_map(|Keys { start, end }| {
            let start = if start == b"\0" { ANY_KEY.to_owned() } else { String::from_utf8(start).ok()? };
            let key = start + &"-".repeat(LARGE_KEY_BYTES);
            let is_in_range = end == b"\0" || key.as_bytes() < end.as_slice();
            (is_in_range && !key.contains('\0')).then_some(key)
        })
    }

    /// The prefixes that the stack file lets this user read. The empty prefix stands for all keys.
    pub fn readable_prefixes(&self, desired: &Desired) -> BTreeSet<Key> {
        let as_prefix = |Keys { start, end }| {
            let prefix = if start == b"\0" { Key::default() } else { Key(start) };
            (prefix.prefix_range().1 == end).then_some(prefix)
        };
        self.readable_ranges(desired).into_iter().filter_map(as_prefix).collect()
    }

    /// Returns the keys that the stack file lets the user read.
    pub fn readable_ranges(&self, desired: &Desired) -> Vec<Keys> {
        let auth = desired.stack.auth.as_ref().filter(|auth| auth.enabled);
        match auth.zip(self.user) {
            Some((auth, user)) => auth.readable_keys(&user.name),
            None => vec![Keys::prefix("")],
        }
    }
}

/// The name of the container that connects to the member with this ordinal.
pub fn member_container_name(ordinal: usize) -> String {
    format!("member-{ordinal}")
}

/// Builds a pod that probes the Service and the members in `ordinals`. `pull_secrets` lists the
/// stack's image pull Secrets that exist in the sender's namespace.
pub fn pod(
    desired: &Desired,
    sender: &Sender<'_>,
    ordinals: &[usize],
    name_suffix: &str,
    pull_secrets: &[&str],
) -> Object {
    let Desired { stack, names, .. } = desired;
    // Read the address from the Secret, as the application does.
    let service =
        if sender.mounted().is_some() { "$(ADDRESS)".to_owned() } else { desired.client_service_url() };
    let members = ordinals
        .iter()
        .map(|ordinal| (member_container_name(*ordinal), schedule::endpoint(stack, names, *ordinal)));
    let targets = [(TO_SERVICE.to_owned(), service.clone())].into_iter().chain(members);
    let volume = match sender.user.and(sender.secret(desired)) {
        Some(secret) => application_certificate_volume(&secret.name),
        None => schedule::operator_volume(stack, names),
    };
    let mounts = Vec::from_iter(
        desired
            .uses_tls()
            .then(|| json!({ "name": volume["name"], "mountPath": CLIENT_TLS, "readOnly": true })),
    );
    let read =
        |name: &str, url: &str, key: &str| read_key_container(desired, sender, name, url, key, &mounts);
    let key = sender.readable_key(desired).unwrap_or_else(|| ANY_KEY.to_owned());
    let mut containers: Vec<Value> = targets.map(|(name, url)| read(&name, &url, &key)).collect();
    containers.extend(sender.large_readable_key(desired).map(|key| read(LARGE_REQUEST, &service, &key)));
    let pull_secrets: Value = pull_secrets.iter().map(|name| json!({ "name": name })).collect();
    let spec = json!({
        "restartPolicy": "Never",
        "activeDeadlineSeconds": DEADLINE.as_secs(),
        "terminationGracePeriodSeconds": 1,
        "automountServiceAccountToken": false,
        "enableServiceLinks": false,
        "securityContext": stateful_set::pod_security_context(stack),
        "imagePullSecrets": pull_secrets,
        "nodeSelector": { "kubernetes.io/os": "linux" },
        "tolerations": stack.placement.tolerations,
        // This condition is never set, so no Service routes to the pod, whatever its labels.
        "readinessGates": [{ "conditionType": "etcdctl-stack/never" }],
        "initContainers": [delay_sidecar(desired)],
        "containers": containers,
        "volumes": Vec::from_iter(desired.uses_tls().then_some(volume)),
    });
    let key = ObjectKey::new(Kind::Pod, sender.namespace, &format!("{}-probe-{name_suffix}", names.stack));
    labels::named(Kind::Pod, key, json!({ "labels": sender.labels }), &spec)
}

/// A sidecar that keeps the other containers from starting until the pod has reached `MINIMUM_AGE`.
///
/// etcd's image has no shell and no `sleep`. Instead, etcdctl waits for a socket that does not exist, and the
/// startup probe's `initialDelaySeconds` provides the delay. The kubelet stops the sidecar once the other
/// containers have exited.
/// <https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/#sidecar-containers-and-pod-lifecycle>
fn delay_sidecar(desired: &Desired) -> Value {
    let [dial, command] = timeout_flags(DEADLINE);
    let mut container = etcdctl_container(desired, DELAY, &[], "");
    container["args"] = json!(["get", ANY_KEY, "--endpoints=unix:///nowhere", dial, command]);
    container["env"] = json!(Vec::from_iter(api_version_variable(desired)));
    container["volumeMounts"] = json!([]);
    container["restartPolicy"] = json!("Always");
    container["startupProbe"] = json!({
        "exec": { "command": [container["command"][0], "version"] },
        "initialDelaySeconds": MINIMUM_AGE.as_secs(),
        "periodSeconds": 1,
        "timeoutSeconds": REQUEST_TIMEOUT.as_secs(),
    });
    container
}

/// Builds an etcdctl container with a CPU limit, in case a ResourceQuota in the application's namespace requires
/// one.
fn etcdctl_container(desired: &Desired, name: &str, command: &[&str], url: &str) -> Value {
    let mut container = maintenance::etcdctl_container(&desired.stack, name, command, url);
    let limit = &mut container["resources"]["limits"]["cpu"];
    if limit.is_null() {
        *limit = json!(maintenance::CPU_LIMIT);
    }
    container
}

/// A volume with the certificate, its key and the CAs. The Secret may have other keys, which the pod must not see.
fn application_certificate_volume(secret: &str) -> Value {
    let mut volume = stateful_set::certificate_volume("application", secret, None);
    volume["secret"]["items"] = json!(OF_CERTIFICATE.map(|key| json!({ "key": key, "path": key })));
    volume
}

/// The image of all of the pod's containers.
pub fn image(desired: &Desired) -> String {
    stateful_set::image(&desired.stack)
}

fn read_key_container(
    desired: &Desired,
    sender: &Sender<'_>,
    name: &str,
    url: &str,
    key: &str,
    mounts: &[Value],
) -> Value {
    let [dial, command] = timeout_flags(REQUEST_TIMEOUT);
    let get = ["get", "--keys-only", "--write-out=json", &dial, &command];
    let mut container = etcdctl_container(desired, name, &get, url);
    // The kubelet would expand `$(NAME)` in a key.
    append(&mut container["args"], [json!("--"), json!(key.replace('$', "$$"))]);
    container["volumeMounts"] = json!(mounts);
    container["env"] = json!(environment(desired, sender));
    container
}

fn environment(desired: &Desired, sender: &Sender<'_>) -> Vec<Value> {
    let from_secret = |name: &str, key: &str| {
        let secret = &sender.mounted()?.name;
        Some(json!({ "name": name, "valueFrom": { "secretKeyRef": { "name": secret, "key": key } } }))
    };
    let mut all = Vec::from_iter(from_secret("ADDRESS", "uri"));
    if sender.user.is_some_and(|user| user.login == Login::Password) {
        all.extend(
            [from_secret("ETCDCTL_USER", "username"), from_secret("ETCDCTL_PASSWORD", "password")]
                .into_iter()
                .flatten(),
        );
    }
    all.extend(api_version_variable(desired));
    // Makes Go print a line whenever it starts to look up a name.
    all.push(json!({ "name": "GODEBUG", "value": "netdns=2" }));
    all
}

fn api_version_variable(desired: &Desired) -> Option<Value> {
    desired.stack.version.is_before_3_5().then(|| json!({ "name": "ETCDCTL_API", "value": "3" }))
}
