//! Manages the relay pod, which reads a store when this machine lacks network access, credentials or the private
//! key.
//!
//! A command opts in with [`allowed`]. The pod starts on first use, and only requires the stack's namespace and
//! `backup.secret` to exist.

use std::sync::Arc;

use jiff::Timestamp;
use tokio::sync::Mutex;

use super::shared_pvc::beside_backup_pvc_user;
use crate::{
    backup::{
        bucket::{self, Bucket, Relay},
        error::Error,
        helper_pod::{HelperPod, PodRun},
    },
    clients::{
        input::non_empty_env,
        kubernetes::{self, Clock, Reader, Writer},
        pki,
        progress::report,
        tunnel,
    },
    desired::{Names, PROGRESS_PORT, is_job_of, relay_pod, relay_pod_keys},
    stack::{Address, Backup, BucketPods, Stack},
    value::{
        canonical::{hex, sha256},
        object::{Object, ObjectKey},
        pod_start::START_TIMEOUT,
        recipient::VARIABLE,
        transfer::Update,
    },
    world::rules::restorer::{Progress, Task, progress},
};

tokio::task_local! {
    static ALLOWED: Arc<(Pods, Mutex<State>)>;
}

/// The clients and settings needed to run a relay pod.
pub struct Pods {
    pub reader: Reader,
    pub writer: Writer,
    pub clock: Clock,
    pub stack: Stack,
    /// The image with this tool.
    pub image: String,
    /// Whether the command reads object contents, and so may need the private key.
    pub decrypts: bool,
}

#[derive(Default)]
struct State {
    /// Whether this machine reads the stack's own store directly; `None` until that is decided.
    is_direct: Option<bool>,
    running: Option<RelayPod>,
    /// Why the pod did not start, if this machine reads the store instead.
    start_failure: Option<String>,
}

struct RelayPod {
    /// The bucket that the pod reads.
    bucket: Address,
    key: ObjectKey,
    uid: String,
    relay: Relay,
}

/// Runs `work`, letting it start a relay pod if `pods` is given. The pod is deleted afterwards.
pub async fn allowed<T>(pods: Option<Pods>, work: impl Future<Output = T>) -> T {
    let Some(pods) = pods else { return work.await };
    let work = async {
        let done = work.await;
        end().await;
        done
    };
    ALLOWED.scope(Arc::new((pods, Mutex::default())), work).await
}

/// Deletes the relay pod, so that pods on other nodes can mount its PVC. The next request starts a new pod.
pub async fn end() {
    let Ok(allowed) = ALLOWED.try_with(Arc::clone) else { return };
    allowed.0.delete_relay_pod(&mut *allowed.1.lock().await).await;
}

/// Whether this command may start a relay pod.
pub fn is_allowed() -> bool {
    ALLOWED.try_with(|_| ()).is_ok()
}

/// Whether this command has read the stack's store through a pod.
pub(super) async fn has_used_relay() -> bool {
    let Ok(allowed) = ALLOWED.try_with(Arc::clone) else { return false };
    allowed.1.lock().await.is_direct == Some(false)
}

/// Returns why the relay pod did not start, if this command has tried one in vain.
pub(super) async fn start_failure() -> Option<String> {
    ALLOWED.try_with(Arc::clone).ok()?.1.lock().await.start_failure.clone()
}

/// Reads the private keys that a relay pod would have, for backups that this machine reads itself. Returns `None` if
/// this command may not start such a pod, or cannot read its Secret.
pub(super) async fn read_private_keys() -> Option<String> {
    let allowed = ALLOWED.try_with(Arc::clone).ok().filter(|allowed| allowed.0.decrypts)?;
    let Pods { reader, stack, .. } = &allowed.0;
    reader.backup_private_keys(&stack.private_key_secret()?).await.found().cloned()
}

/// Returns a relay for `address`, starting its pod if necessary, or `None` if this machine should connect directly.
pub(super) async fn relay_if_needed(address: &Address) -> Result<Option<Relay>, bucket::Error> {
    bucket::require_access_allowed()?;
    let Ok(allowed) = ALLOWED.try_with(Arc::clone) else { return Ok(None) };
    let pods = &allowed.0;
    let mut state = allowed.1.lock().await;
    let own = if pods.stack.can_fetch(address) { pods.stack.backup.clone() } else { None };
    if let Some(own) = &own
        && state.is_direct.is_none()
    {
        state.is_direct = Some(pods.can_read_directly(own).await);
    }
    let backup = match own {
        Some(own) if state.is_direct == Some(false) => own,
        None if address.pvc_name().is_some() => pods.settings_for_pvc(address),
        _ => return Ok(None),
    };
    if let Some(RelayPod { bucket, relay, .. }) = &state.running
        && bucket.shares_bucket(address)
        && relay.is_responsive().await
    {
        return Ok(Some(relay.clone()));
    }
    pods.delete_relay_pod(&mut state).await;
    let why = match pods.start_relay(&backup, &mut state).await {
        Ok(relay) => return Ok(Some(relay)),
        Err(why) => why,
    };
    pods.delete_relay_pod(&mut state).await;
    if let Some(pvc) = address.pvc_name() {
        return Err(bucket::Error::Refused { what: format!("starting a pod with PVC `{pvc}`"), reason: why });
    }
    if !bucket::has_credentials(backup.bucket.cloud) && !is_readable_from_here(&backup).await {
        return Err(bucket::Error::Settings(describe_lack_of_access(&backup, &why)));
    }
    report(Update::Note(format!(
        "cannot read {} from a pod, so trying from this machine instead: {why}",
        backup.bucket
    )));
    state.is_direct = Some(true);
    state.start_failure = Some(why);
    Ok(None)
}

/// Whether the bucket answers a request from this machine.
async fn is_readable_from_here(backup: &Backup) -> bool {
    let ask =
        async { Bucket::open(&backup.bucket, Some(backup), None)?.size(&backup.bucket.below("hello")).await };
    matches!(tokio::time::timeout(super::OPTIONAL_REQUEST_TIMEOUT, ask).await, Ok(Ok(_)))
}

fn describe_lack_of_access(backup: &Backup, why_no_pod: &str) -> String {
    let secret = backup.pods().and_then(|pods| pods.secret);
    let like = secret.map_or_default(|secret| format!(", like those in `Secret/{secret}`"));
    format!(
        "this machine has no credentials for {}, and no pod can read it, because {}. Either fix that, or set \
         environment variables with credentials that can read the bucket{like}",
        backup.bucket,
        why_no_pod.trim_end_matches('.')
    )
}

/// Whether another command's relay pod can be deleted. A running pod exits on its own. An unscheduled pod would stay
/// forever, because a pod's deadline only counts from when the pod starts.
fn is_abandoned(pod: &Object, now: Timestamp) -> bool {
    match progress(pod) {
        Progress::Moves => false,
        Progress::Waits(_) => pod.created().is_some_and(|at| at + START_TIMEOUT < now),
        _ => true,
    }
}

impl Pods {
    async fn can_read_directly(&self, backup: &Backup) -> bool {
        let has_key = non_empty_env(VARIABLE).is_some();
        let lacks_key = self.decrypts && !backup.encrypt_to.is_empty() && !has_key;
        !lacks_key && bucket::has_credentials(backup.bucket.cloud) && is_readable_from_here(backup).await
    }

    fn settings_for_pvc(&self, address: &Address) -> Backup {
        let default_pods = BucketPods { image: self.image.clone(), secret: None, service_account: None };
        Backup::on_pvc(
            address.clone(),
            self.stack.backup.as_ref().and_then(Backup::pods).unwrap_or(default_pods),
        )
    }

    async fn delete_relay_pod(&self, state: &mut State) {
        if let Some(RelayPod { key, uid, .. }) = state.running.take() {
            drop(self.writer.delete(&key, &uid).await);
        }
    }

    async fn create_relay_pod(&self, backup: &Backup, hash: &str) -> Result<Object, String> {
        let keys = relay_pod_keys(&Names::of(&self.stack));
        for pod in keys.iter().filter_map(|key| relay_pod(&self.stack, backup, key.clone(), hash)) {
            let pod = beside_backup_pvc_user(&self.reader, pod).await;
            match self.writer.create(&pod).await {
                Err(kubernetes::Error::AlreadyExists(_)) => {}
                created => return created.map_err(|error| error.to_string()),
            }
            if let Some(existing) = self.reader.object(&pod.key).await.found()
                && is_job_of(&Names::of(&self.stack), existing)
                && is_abandoned(existing, self.clock.now())
            {
                drop(self.writer.delete(&existing.key, existing.uid().unwrap_or_default()).await);
            }
        }
        Err(format!(
            "all {} pods for reading backups are in use by other commands; try again in {} s",
            keys.len(),
            START_TIMEOUT.as_secs()
        ))
    }

    async fn start_relay(&self, backup: &Backup, state: &mut State) -> Result<Relay, String> {
        let token = hex(&pki::generate_password().ok_or("cannot generate a random token")?);
        let pod = self.create_relay_pod(backup, &sha256(&token.as_str().into())).await?;
        let relay = Relay { dial: tunnel::dial(&self.reader, pod.key.clone(), PROGRESS_PORT), token };
        state.running = Some(RelayPod {
            bucket: backup.bucket.clone(),
            key: pod.key.clone(),
            uid: pod.uid().unwrap_or_default().to_owned(),
            relay: relay.clone(),
        });
        report(Update::Waits(format!(
            "pod {} to read {} with `{}`",
            pod.key.name, backup.bucket, self.image
        )));
        let run = PodRun { task: Task::Relay, pod: &pod, unsent: None, time: START_TIMEOUT };
        let mut started = HelperPod::new(&self.reader, run);
        let connected = async {
            loop {
                started.wait_for_result().await?;
                if relay.is_responsive().await {
                    return Ok(relay);
                }
                started.pause().await?;
            }
        };
        Box::pin(connected).await.map_err(|error| match error {
            Error::Bad(why) | Error::NoSecret(why) => why,
            other => other.to_string(),
        })
    }
}
