//! Decides when a run tests the backup, whether a failed test fails the run, and how long `status` reports a failed test.
//!
//! For example, an `apply` changes the bucket, and its test fails at 10:00. `status` reports that failure, and the
//! next `apply` tests again. Once the CronJob has saved a backup at 11:00, `status` no longer reports it.

use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{
    desired::{Desired, Names, parse_applied_stack},
    plan::{
        Command, Draft,
        model::backups::{backups_in_force, hash_of_table},
    },
    value::{
        message::{Message, message},
        object::{Kind, Object, items},
        point::format_utc_seconds,
        policy_delay::stored_error_may_be_filtered,
        streamer::is_rolled_out,
    },
    world::{
        observed::{FailedTest, Live, ResolvedIntent},
        rules::{policies::isolates, restorer::OLDER_IMAGE},
    },
};

/// Returns true if the backup should be tested after this plan, because `[backup]` has changed since the last run or
/// the last test failed.
///
/// The last run's `[backup]` is ignored if that run was interrupted or was a `destroy` or `release`. Any `[backup]`
/// then counts as changed. A plan that destroys or releases the stack never tests the backup, and neither does
/// a stack that only reads its bucket.
pub fn is_due(desired: &Desired, live: &Live, plan: &Draft) -> bool {
    let last_run = live.journal.found().and_then(|journal| journal.run.as_ref());
    let last_run = last_run.filter(|run| run.finished_at.is_some() && run.resolved_intent.end.is_none());
    let applied = last_run.and_then(|run| parse_applied_stack(&run.stack)?.backup);
    plan.resolved_intent.end.is_none()
        && plan.access_update.read_only_store.is_none()
        && (json!(applied) != json!(desired.stack.backup) || live.failed_backup_test().is_some())
}

/// What a backup test has shown. The text is a warning for the user.
pub enum Verdict {
    /// The test passed, or this machine has nothing to test.
    NoProblem,
    /// The test could not run in full, so it says nothing about the settings.
    Inconclusive(Message),
    /// Backups do not work.
    Failed(Message),
}

/// Returns true if a failed test also fails the run, because nobody would see the scheduled backups fail.
///
/// Only the run that changes `[backup]` to new settings fails. Otherwise, a failing bucket would block every change to
/// the stack, including the revert. A restore succeeds too, since a recovery may only have permission to read the bucket.
///
/// A key that is known to be wrong always fails the test. It does not fail the run, because the plans that rely on the
/// key need consent, and all others must go ahead.
pub fn must_pass(desired: &Desired, live: &Live, resolved_intent: &ResolvedIntent) -> bool {
    let Some(backup) = &desired.stack.backup else { return false };
    let keys = live.backup_keys.found();
    let has_wrong_key = keys.is_some_and(|keys| keys.contradicts(&backup.encrypt_to));
    let before = backups_in_force(desired, live);
    backup.schedule.is_some()
        && ![before.table, before.earlier_table].contains(&hash_of_table(&desired.stack))
        && !has_wrong_key
        && resolved_intent.restore.is_none()
        && resolved_intent.key_restore.is_none()
}

/// Returns the last backup test's failure, unless the CronJob has since saved a backup or the streamer has since
/// become Ready.
///
/// A streamer that was already Ready does not prove that a new pod could connect, because a new NetworkPolicy does
/// not close existing connections.
pub fn unresolved_failure<'a>(
    desired: &Desired,
    live: &'a Live,
    last_backup: Option<Timestamp>,
) -> Option<&'a FailedTest> {
    let failed = live.failed_backup_test()?;
    // The streamer has fewer flags than the CronJob, so it can become Ready on an image that is too old.
    if failed.why.starts_with(OLDER_IMAGE) {
        return (last_backup < Some(failed.at)).then_some(failed);
    }
    let streamer = live.object(&desired.names.streamer(Kind::Deployment)).map(|deployment| &deployment.body);
    let conditions =
        streamer.filter(|body| is_rolled_out(body)).map(|body| items(&body["status"]["conditions"]));
    let changes = conditions
        .into_iter()
        .flatten()
        .filter_map(|condition| condition["lastUpdateTime"].as_str()?.parse().ok());
    let last_worked = changes.chain(last_backup).max();
    (last_worked < Some(failed.at)).then_some(failed)
}

/// Says why the test fails if the streamer does not become Ready.
pub fn describe_unready_streamer(names: &Names) -> Message {
    let streamer = format!("deployment/{}", names.streamer(Kind::Deployment).name);
    let logs = Command::kubectl(["-n", &names.namespace, "logs", &streamer, "--all-pods"]);
    message!("snapshots work, but the streamer is not Ready: run {logs} to see why", logs)
}

/// Describes when and why the backup test failed, and how to repeat it.
///
/// The journal stores the reason only as text, which is foreign. If it starts with our own advice about the
/// streamer, we show our own copy of that advice, whose command can be pointed at the reader's cluster.
pub fn describe(names: &Names, FailedTest { at, why, .. }: &FailedTest) -> Message {
    let advice = describe_unready_streamer(names);
    let why = match why.strip_prefix(&advice.text()) {
        Some(rest) => message!("{advice}{rest}", advice, rest),
        None => why.into(),
    };
    message!(
        "the backup has failed its test on {at}: {why}. Run {again} to repeat the test",
        at = format_utc_seconds(*at),
        why = why.without_final_period(),
        again = Command::plain_apply(),
    )
}

/// Describes a test whose pod never started. Such a test says nothing about the settings, so no failure is recorded.
///
/// With a schedule, the advice is to run the CronJob. `backup` could succeed through the user's machine even though
/// the CronJob's pods cannot reach the bucket.
pub fn describe_untested(desired: &Desired, why: &str) -> Message {
    let has_schedule = desired.stack.backup.as_ref().is_some_and(|backup| backup.schedule.is_some());
    let advice = if has_schedule {
        let create = Command::kubectl(["-n", &desired.names.namespace, "create", "job", "backup-test"])
            .arg(format!("--from=cronjob/{}", desired.names.backup().name));
        message!("To test it, run {create}, and check that the Job completes", create)
    } else {
        message!("Run {backup} to test it", backup = Command::tool("backup"))
    };
    message!("the backup was not tested: {why}. {advice}", why, advice)
}

/// The error message for a backup test that was interrupted or timed out.
pub const UNFINISHED: &str = "the test did not finish";

/// Returns a hint that lists the NetworkPolicies that might block the test pod's connection to the bucket. Returns
/// `None` if `error` points to another cause, or if no policy restricts the pod's egress.
///
/// `error` is `None` if the test did not finish. Otherwise it is the pod's termination message, which is only text and
/// may come from an older image.
pub fn egress_hint(
    desired: &Desired,
    pod: &Object,
    policies: &[Value],
    error: Option<&str>,
) -> Option<String> {
    let backup = desired.stack.backup.as_ref().filter(|backup| backup.bucket.pvc_name().is_none())?;
    // The test pod has printed the error, and may run an older image.
    let may_be_blocked = error.is_none_or(|error| {
        error.contains(&backup.bucket.to_string()) && stored_error_may_be_filtered(error)
    });
    let selecting =
        policies.iter().filter(|policy| isolates(policy, "Egress", &pod.body["metadata"]["labels"]));
    let names = Vec::from_iter(selecting.filter_map(|policy| policy["metadata"]["name"].as_str()));
    if !may_be_blocked || names.is_empty() {
        return None;
    }
    let server = backup.endpoint.as_deref().map_or("usually on port 443".to_owned(), host_and_port);
    Some(format!(
        "The pod's egress is restricted by NetworkPolicy `{}`: check that a rule allows the bucket's server, {server}",
        names.join("`, `")
    ))
}

fn host_and_port(url: &str) -> String {
    let authority = url.split('/').nth(2).unwrap_or(url);
    if authority.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok()) {
        return authority.to_owned();
    }
    format!("{authority}:{}", if url.starts_with("https:") { 443 } else { 80 })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{
        desired::{backup_test_pod, desired},
        plan::PlannedBackups,
        value::object::Object,
        world::observed::{
            Journal, Lookup,
            journal::{RestoreSource, Restored},
        },
    };

    fn with_backup(keys: &str) -> Desired {
        let file = format!(
            "[stack]\nname = 'a'\nnamespace = 'b'\n[backup]\nbucket = 's3://c'\nimage = 'd:1'\nschedule = '@daily'\n\
             keep = 2\n{keys}"
        );
        desired(&parse_applied_stack(&file).unwrap())
    }

    #[test]
    fn hint_for_a_refused_bucket_connection_names_the_egress_policy_and_port() {
        let desired = with_backup("endpoint = 'https://minio.invalid/'");
        let pod = backup_test_pod(&desired).unwrap();
        let hint = |direction: &str, error: Option<&str>| {
            let spec = json!({ "podSelector": {}, "policyTypes": [direction] });
            egress_hint(&desired, &pod, &[json!({ "metadata": { "name": "deny" }, "spec": spec })], error)
        };
        let refused = Some("listing s3://c failed: Connection refused");
        let expected = "`deny`: check that a rule allows the bucket's server, minio.invalid:443";
        assert!(hint("Egress", refused).unwrap().ends_with(expected));
        assert!(hint("Egress", None).unwrap().ends_with(expected));
        assert_eq!(hint("Ingress", refused), None);
        assert_eq!(hint("Egress", Some("listing s3://c failed: AccessDenied")), None);
        assert_eq!(hint("Egress", Some("a-0: cannot be reached: Connection refused")), None);
    }

    #[test]
    fn failed_test_fails_the_run_only_with_a_schedule_and_without_a_restore() {
        let mut desired = with_backup("");
        assert!(must_pass(&desired, &Live::default(), &ResolvedIntent::default()));
        let restore =
            Some(Restored { source: RestoreSource::Survivors, instead_of: None, old_version: None });
        assert!(!must_pass(
            &desired,
            &Live::default(),
            &ResolvedIntent { restore, ..ResolvedIntent::default() }
        ));
        desired.stack.backup.as_mut().unwrap().schedule = None;
        assert!(!must_pass(&desired, &Live::default(), &ResolvedIntent::default()));
    }

    #[test]
    fn failed_test_only_fails_the_run_that_brings_new_settings() {
        let mut live = Live::default();
        let mut fails_run = |keys: &str, has_failed: bool| {
            let desired = with_backup(keys);
            let must_pass = must_pass(&desired, &live, &ResolvedIntent::default());
            let backups = Some(PlannedBackups::after_applying(&desired, &live).record);
            let failed_backup_test = has_failed.then(|| FailedTest {
                at: Timestamp::UNIX_EPOCH,
                why: String::new(),
                has_failed_run: true,
            });
            live.journal = Lookup::Found(Journal { backups, failed_backup_test, ..Journal::default() });
            must_pass
        };
        assert!(fails_run("", false));
        assert!(fails_run("compress = true", true));
        assert!(!fails_run("compress = true", true), "the settings are unchanged");
        assert!(fails_run("keep_daily = 2", true));
        assert!(!fails_run("", true), "this is a revert");
    }

    #[test]
    fn ready_streamer_resolves_a_failed_test_unless_the_image_is_too_old() {
        let desired = with_backup("");
        let key = desired.names.streamer(Kind::Deployment);
        let conditions = json!([{ "lastUpdateTime": "2027-01-01T00:00:00Z" }]);
        let body = json!({ "status": { "readyReplicas": 1, "conditions": conditions } });
        let persists = |why: &str| {
            let failed_backup_test =
                Some(FailedTest { at: Timestamp::UNIX_EPOCH, why: why.to_owned(), has_failed_run: false });
            let live = Live {
                objects: [(key.clone(), Lookup::Found(Object { key: key.clone(), body: body.clone() }))]
                    .into(),
                journal: Lookup::Found(Journal { failed_backup_test, ..Journal::default() }),
                ..Live::default()
            };
            unresolved_failure(&desired, &live, None).is_some()
        };
        assert!(!persists("AccessDenied"));
        assert!(persists(
            "`backup.image` is from an earlier release, which does not support `backup.compress`"
        ));
    }

    #[test]
    fn advice_for_an_untested_backup_runs_the_cron_job_if_there_is_one() {
        let mut desired = with_backup("");
        let advice = describe_untested(&desired, "no node").text();
        assert!(advice.contains("`kubectl -n b create job backup-test --from=cronjob/a-backup`"), "{advice}");
        desired.stack.backup.as_mut().unwrap().schedule = None;
        assert!(describe_untested(&desired, "no node").text().contains("`etcdctl-stack backup FILE`"));
    }
}
