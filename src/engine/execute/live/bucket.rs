//! Records which data the user chose to restore or delete, and tests that backups work.

use std::{path::Path, time::Duration};

use jiff::Timestamp;
use tokio::time::{Instant, sleep, timeout};

use super::{LiveWorld, snapshots::refused};
use crate::{
    backup::{
        self,
        snapshot::destroyed::DestroyMark,
        store::{self, Store, search},
    },
    clients::progress::watched,
    desired::{Desired, backup_test_pod, choice_recording_pod, snapshot_pod_key},
    engine::execute::{Failure, StopSignal, World as _, update_journal},
    plan::backup_test::{
        UNFINISHED, Verdict, describe, describe_unready_streamer, describe_untested, egress_hint,
    },
    value::{
        message::message, object::Object, pod_start::START_TIMEOUT, policy_delay::POLICY_DELAY,
        streamer::is_rolled_out, transfer::Update,
    },
    world::{
        observed::{Effort, FailedTest, KnownSnapshot, Snapshots, ancestry::Choice},
        rules::{
            backup_choice::BackupAssessment,
            pvcs::disk_waits::describe_start_wait,
            restorer::{Progress, Task, progress},
        },
    },
};

/// How long a pod that has started may go without making progress.
const POD_IDLE_TIMEOUT: Duration = Duration::from_secs(45);
/// How long the bucket may take to answer when a run leaves an optional note there.
const NOTE_TIMEOUT: Duration = Duration::from_secs(15);
/// The timeout for the backup test, once its pod is admitted.
const TEST_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Why a task in the bucket has not succeeded.
enum Setback {
    /// The pod never started, so the bucket was not tried. The text says what the pod was waiting for.
    NotStarted(String),
    /// The test was cut short after its pod had started.
    Unfinished,
    Failed(Failure),
}

impl From<Failure> for Setback {
    fn from(failure: Failure) -> Self {
        Setback::Failed(failure)
    }
}

impl LiveWorld {
    /// Records next to the backups that the user chose the data on member `via`, so that later advice does
    /// not suggest abandoned backups. `source` is the snapshot or point in time that was restored, if any.
    ///
    /// The record is written to the bucket. If this machine cannot list the backups or write to the bucket, a pod
    /// writes the record. A stack without a bucket uses the local snapshot directory instead, but only if backups
    /// exist.
    pub(super) async fn store_data_choice(&self, via: usize, source: Option<String>) -> Result<(), Failure> {
        let stack = &self.desired.stack;
        let dir = self.snapshot_dir().ok();
        let left_to_a_pod = self.while_renewing_lock(async {
            let silence =
                || message!("the bucket did not answer within {seconds} s", seconds = NOTE_TIMEOUT.as_secs());
            let in_bucket = timeout(NOTE_TIMEOUT, search::in_bucket(stack, Effort::Quick))
                .await
                .unwrap_or_else(|_| Snapshots { unread: Some(silence()), ..Snapshots::default() });
            let backups = search::with_local_snapshots(in_bucket, stack, dir)
                .await
                .without_unrelated(self.reader.kubernetes_cluster().await.as_ref());
            // Read the revision after listing the backups, so that no listed backup of this cluster has a higher
            // revision.
            let (cluster_id, revision) = self.client(via).await?.cluster_id_and_revision().await?;
            let choice = BackupAssessment::of(&backups).fill_in_abandoned_backups(Choice {
                at: self.now(),
                cluster_id,
                revision,
                source,
                left: [].into(),
            });
            let Some(bucket) = self.writable_bucket().await else {
                if backups.found.is_empty() {
                    return Ok(None);
                }
                let Some(dir) = dir.map(|dir| Store::in_dir(stack, dir.to_owned())) else {
                    return Ok(None);
                };
                return dir.record(&choice).await.map(|()| None).map_err(|error| refused(error.message()));
            };
            let why = match backups.unread {
                Some(why) => Some(why),
                None => match timeout(NOTE_TIMEOUT, bucket.record(&choice)).await {
                    Ok(recorded) => recorded.err().map(|error| error.message()),
                    Err(_) => Some(silence()),
                },
            };
            Ok(why.map(|why| (choice, why)))
        });
        match left_to_a_pod.await? {
            None => Ok(()),
            Some((mut choice, why)) => {
                // Truncate the list, because the choice is passed to the pod as an argument of limited length. The pod
                // adds the backups that it finds in the bucket.
                choice.left = choice.left.into_iter().take(500).collect();
                let pod = choice_recording_pod(stack, &self.names, &serde_json::json!(choice));
                match self.run_bucket_pod(&pod.ok_or_else(|| refused(why))?, Task::Note).await {
                    Ok(()) => Ok(()),
                    Err(Setback::NotStarted(why)) => Err(refused(why)),
                    Err(Setback::Unfinished) => Err(refused(UNFINISHED)),
                    Err(Setback::Failed(failure)) => Err(failure),
                }
            }
        }
    }

    /// Leaves the mark of a `destroy` next to the backups on this machine and in the bucket.
    pub(super) async fn store_destroy_mark(&self) -> Result<(), Failure> {
        let stack = &self.desired.stack;
        let dir = self.snapshot_dir().ok();
        let moved = dir.map(|dir| dir.join(KnownSnapshot::MOVED)).filter(|moved| moved.is_dir());
        let dirs = dir.map(Path::to_owned).into_iter().chain(moved);
        let stores: Vec<Store<'_>> = self
            .writable_bucket()
            .await
            .into_iter()
            .chain(dirs.map(|dir| Store::in_dir(stack, dir)))
            .collect();
        let marked = self.while_renewing_lock(async {
            let journal = self.reader.object(&self.names.journal()).await;
            let install = journal.found().and_then(|journal| journal.uid().zip(journal.created()));
            let (install, since) = install.ok_or_else(|| refused("the journal cannot be read"))?;
            let kubernetes_cluster = self.reader.kubernetes_cluster().await.map(|cluster| cluster.uid);
            let mark = DestroyMark { at: self.now(), since, install: install.to_owned(), kubernetes_cluster };
            let mut failure = None;
            for store in stores {
                let error =
                    store.mark_destroyed(&mark).await.err().filter(|error| !error.is_missing_bucket());
                failure = failure.or(error);
            }
            failure.map_or(Ok(()), |error| Err(refused(error.message())))
        });
        let marked = marked.await;
        self.end_relay_pod().await;
        marked
    }

    /// Deletes the pod through which this command has read the backups, if there is one.
    pub(crate) async fn end_relay_pod(&self) {
        store::pod::end().await;
    }

    /// Tests the backup for at most six minutes, or until `stop`, and records the result for `status`.
    ///
    /// The test is inconclusive if its pod never starts. `say_waiting` is told what the test is waiting for.
    /// `failing_since` is the time to record for a failure that only repeats an earlier one.
    pub(crate) async fn test_backup(
        &self,
        must_pass: bool,
        failing_since: Option<Timestamp>,
        stop: &StopSignal,
        mut say_waiting: impl FnMut(String),
    ) -> Verdict {
        let stack = &self.desired.stack;
        // Skip the test if backups use no pods and this machine has no bucket credentials. The user might run `backup`
        // on another machine.
        if stack.bucket_for_pods().is_none()
            && Store::in_bucket(stack).is_some_and(|store| !store.has_credentials())
        {
            return Verdict::NoProblem;
        }
        let end = Instant::now() + START_TIMEOUT + TEST_TIMEOUT + POLICY_DELAY;
        let cut_short = async {
            while !stop.is_stop_requested() && Instant::now() < end {
                sleep(POLL_INTERVAL).await;
            }
        };
        let show = |update: Update| {
            if let Update::Waits(what) = update {
                say_waiting(what);
            }
        };
        let tested = tokio::select! {
            tested = watched(Box::pin(self.try_backup(end - 4 * POLL_INTERVAL)), show) => tested,
            () = cut_short => Err(self.end_unfinished_test().await),
        };
        let why = match tested {
            Ok(()) => None,
            Err(Setback::Failed(failure)) => Some(self.explain_failed_test(Some(&failure.to_string())).await),
            Err(Setback::Unfinished) => Some(self.explain_failed_test(None).await),
            Err(Setback::NotStarted(why)) => {
                return Verdict::Inconclusive(describe_untested(&self.desired, &why));
            }
        };
        let failed = why.map(|why| FailedTest {
            at: failing_since.unwrap_or_else(|| self.now()),
            why,
            has_failed_run: must_pass,
        });
        drop(update_journal(self, |journal| journal.failed_backup_test.clone_from(&failed)).await);
        failed.map_or(Verdict::NoProblem, |failed| Verdict::Failed(describe(&self.names, &failed)))
    }

    /// Returns the text to store for a failed test, with its likely cause. `error` is `None` if the test did not finish.
    async fn explain_failed_test(&self, error: Option<&str>) -> String {
        let why = error.unwrap_or(UNFINISHED);
        if let Some(help) = backup::help_for_wrong_setting(why) {
            return format!("{}; {help}", why.trim_end_matches('.'));
        }
        self.read_egress_hint(error).await.map_or_else(|| why.to_owned(), |hint| format!("{why}. {hint}"))
    }

    /// Deletes the pod of a test that was cut short, and returns how far the test got.
    async fn end_unfinished_test(&self) -> Setback {
        let key = snapshot_pod_key(&self.names);
        let pod = self.reader.object(&key).await;
        let setback = match pod.found().map(|pod| (pod, progress(pod))) {
            Some((pod, Progress::Waits(why))) => {
                let why = describe_start_wait(why, &self.reader.pod_and_pvc_events(pod).await);
                Setback::NotStarted(format!("{} had not started{why}", key.name))
            }
            _ => Setback::Unfinished,
        };
        self.helper_pod_runner().end(&key).await;
        setback
    }

    /// Names the NetworkPolicies that might explain a failed test. Returns `None` if there are no such policies, or if
    /// policies cannot be listed.
    async fn read_egress_hint(&self, error: Option<&str>) -> Option<String> {
        let pod = backup_test_pod(&self.desired)?;
        let policies = self.reader.network_policies(&self.names.namespace).await.ok()?;
        egress_hint(&self.desired, &pod, policies.found()?, error)
    }

    /// Runs the backup test. If the stack does not use pods for backups, this machine lists the bucket.
    /// Otherwise a pod runs the test with the CronJob's credentials. The streamer, if enabled, must then
    /// become Ready within `TEST_TIMEOUT` and before `end`.
    async fn try_backup(&self, end: Instant) -> Result<(), Setback> {
        let Desired { stack, streamer, names, .. } = &self.desired;
        let Some(store) = Store::in_bucket(stack) else { return Ok(()) };
        let Some(pod) = backup_test_pod(&self.desired) else {
            let listed = async { store.best_effort_catalog().await.map(drop).map_err(refused) };
            return Ok(self.while_renewing_lock(listed).await?);
        };
        self.run_test_pod(&pod).await?;
        let end = end.min(Instant::now() + TEST_TIMEOUT);
        if stack.hibernate {
            return Ok(());
        }
        let Some(key) = streamer.as_ref().map(|deployment| &deployment.key) else {
            return Ok(());
        };
        while !self.reader.object(key).await.found().is_some_and(|deployment| is_rolled_out(&deployment.body))
        {
            if Instant::now() > end {
                return Err(refused(describe_unready_streamer(names)).into());
            }
            self.require_lock().await?;
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    /// Runs the test pod. If the Secret has no private key, repeats the test without decryption, because the key may be
    /// kept offline. Only a streamer cannot work without the key.
    async fn run_test_pod(&self, pod: &Object) -> Result<(), Setback> {
        let is_key_optional = self.desired.streamer.is_none();
        match self.run_bucket_pod(pod, Task::Ask).await {
            Err(Setback::Failed(failure))
                if is_key_optional && backup::reports_missing_key(&failure.to_string()) =>
            {
                self.run_bucket_pod(&without_decryption(pod), Task::Ask).await
            }
            tested => tested,
        }
    }

    /// Runs a pod that performs one small task in the bucket. Returns the pod's error if the task fails.
    async fn run_bucket_pod(&self, pod: &Object, task: Task) -> Result<(), Setback> {
        let time = if task == Task::Note { NOTE_TIMEOUT } else { POD_IDLE_TIMEOUT };
        let done = self
            .delete_pod_then_run(&pod.key, self.helper_pod_runner().run_pod_to_completion(pod, task, time))
            .await?;
        // Waits until the pod is gone, so that `kubectl wait --all` works after `apply`.
        self.delete_pod_then_run(&pod.key, async {}).await?;
        match done {
            Err(
                backup::Error::Bad(why)
                | backup::Error::NeedsHelp(why)
                | backup::Error::Late { last: why, .. },
            ) => Err(refused(why).into()),
            Err(error @ backup::Error::NotStarted { .. }) => Err(Setback::NotStarted(error.to_string())),
            done => Ok(done.map(drop).map_err(refused)?),
        }
    }
}

/// Returns the test pod without its `--encrypt-to` arguments.
fn without_decryption(pod: &Object) -> Object {
    let mut pod = pod.clone();
    if let Some(arguments) = pod.body["spec"]["containers"][0]["args"].as_array_mut() {
        arguments.retain(|argument| !argument.as_str().is_some_and(|text| text.starts_with("--encrypt-to=")));
    }
    pod
}
