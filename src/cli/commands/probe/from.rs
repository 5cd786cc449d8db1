//! Implements `probe --from`, which starts a pod in an application's namespace and reports how far its
//! requests get.

use std::time::Instant;

use crate::{
    cli::{
        approval::can_prompt,
        arguments::{Global, Probe},
        commands::{changes::healthy_member, status},
        exit::Exit,
        terminal::{commands, consent, output::Output, signal::Signals},
    },
    clients::kubernetes::{Printed, ProbeFailure},
    desired::{
        Desired,
        probe::{self, Sender},
    },
    engine::{handle::Handle, observe::StoreCheck, stack_file::StackFile},
    output::render,
    report::probe::{
        Attempt, Probing, diagnose_attempts, notes, reason_to_skip_probe, secret_mount_refusal,
        suggest_other_probe,
    },
    stack::DEFAULT_REPOSITORY,
    value::{
        command::Command,
        key::Key,
        message::{Message, message},
        object::{Kind, Object, ObjectKey},
    },
    world::observed::{Lookup, Observed},
};

/// Tests the client path from `namespace`. Exits with 2 if a stage fails, or with 1 if a stage could not be
/// checked.
pub async fn probe_from_namespace(
    namespace: &str,
    arguments: &Probe,
    loaded: &StackFile,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let cluster = global.cluster_for(loaded).await.map_err(|error| output.report_cluster_error(&error))?;
    let planned = &status::plan_for_status(loaded, &cluster, StoreCheck::Skip)
        .await
        .map_err(|error| output.report_cluster_error(&error))?;
    let first_read_at = Instant::now();
    let desired = &planned.desired;
    let observed = &planned.observed;
    let status = &status::status_of(loaded, planned, global, output.now());
    let user = Sender::choose_user(desired, namespace, arguments.user.as_deref()).map_err(|why| {
        report_not_checked(message!("{why}{other}", why, other = suggest_other_probe(desired)), output)
    })?;
    let sender = &Sender { namespace, user, labels: arguments.label.iter().cloned().collect() };
    let labels = cluster.reader().namespace_labels([namespace].into()).await;
    let probing = Probing {
        plan: &planned.plan,
        desired,
        observed,
        status,
        sender,
        namespace_labels: labels.get(namespace),
        node: None,
        refusals: None,
        large_request: None,
    };
    if let Some(why) = find_obstacle(&cluster, probing).await {
        return Err(report_not_checked(why, output));
    }

    let ordinals = member_ordinals(desired, observed);
    let name_suffix = format!("{:x}", output.now().as_microsecond());
    let pull_secrets = existing_pull_secrets(namespace, desired, &cluster).await;
    let pod = probe::pod(desired, sender, &ordinals, &name_suffix, &pull_secrets);
    let member_targets = ordinals
        .iter()
        .map(|ordinal| (probe::member_container_name(*ordinal), Some(desired.names.member(*ordinal))));
    let targets: Vec<_> = [(probe::TO_SERVICE.to_owned(), None)].into_iter().chain(member_targets).collect();
    let mut containers: Vec<String> = targets.iter().map(|(container, _)| container.clone()).collect();
    containers.extend(sender.large_readable_key(desired).map(|_| probe::LARGE_REQUEST.to_owned()));
    confirm_and_announce(probing, &pod, global, output)?;
    let pull_help = help_for_omitted_pull_secrets(namespace, desired, &pull_secrets);
    let Printed { node, mut logs } =
        run_pod(&cluster, &pod, &containers, pull_help.as_deref(), output).await?;

    let ended_at = output.now();
    let large_request = logs.remove(probe::LARGE_REQUEST).map(|log| Attempt { member: None, log });
    let attempt = |(container, member): (String, _)| Attempt {
        member,
        log: logs.remove(&container).unwrap_or_default(),
    };
    let attempts: Vec<Attempt> = targets.into_iter().map(attempt).collect();
    // The pod may have run for half a minute. Read the status again, so that the advice is up to date.
    let planned = &status::plan_for_status(loaded, &cluster, StoreCheck::Skip)
        .await
        .map_err(|error| output.report_cluster_error(&error))?;
    let status = &status::status_of(loaded, planned, global, output.now());
    let pods = planned.observed.live.pods.found().map_or_default(Vec::as_slice);
    let logged = cluster.reader().logged_request_errors(&desired.names, pods, first_read_at.elapsed()).await;
    let readable = sender.readable_ranges(desired);
    let refusals = notes::refused_requests_note(observed, &planned.observed, &logged, &readable);
    let probing = Probing {
        plan: &planned.plan,
        observed: &planned.observed,
        status,
        node: node.as_deref(),
        refusals: refusals.as_deref(),
        large_request: large_request.as_ref(),
        ..probing
    };
    let policies = cluster.reader().network_policies(namespace).await;
    let policies = policies.unwrap_or_else(|error| Lookup::Failed(error.to_string()));
    let mut probed = diagnose_attempts(probing, &attempts, &policies, ended_at);
    if probed.has_passed() {
        probed.notes.extend(match find_empty_readable_prefixes(probing, loaded, global).await {
            Ok(prefixes) => notes::empty_prefixes_note(&prefixes),
            Err(why) => Some(message!("cannot check whether the user's keys exist: {why}", why)),
        });
    }
    let target = commands::target(loaded, global);

    let node = node.map_or_default(|node| format!(", on {node}"));
    let secret = sender.secret(desired).map_or_default(|key| format!(", with Secret {}", key.name));
    let from = format!("From a new pod in {namespace}{node}{secret}:");
    output.print_partial_result(&render::probe(&probed, &from, &target, output.stdout_style))?;
    Ok(match (probed.has_failed(), probed.has_passed()) {
        (true, _) => Exit::Changes,
        (false, true) => Exit::Success,
        (false, false) => Exit::Error,
    })
}

/// Returns the stack's pull Secrets that are known to exist in `namespace`. Listing a missing Secret would keep the pod
/// from inheriting the pull Secrets of its ServiceAccount.
async fn existing_pull_secrets<'a>(namespace: &str, desired: &'a Desired, cluster: &Handle) -> Vec<&'a str> {
    let mut existing = Vec::new();
    for name in &desired.stack.image.pull_secrets {
        let key = ObjectKey::new(Kind::Secret, namespace, name);
        if namespace == desired.names.namespace || cluster.reader().object(&key).await.found().is_some() {
            existing.push(name.as_str());
        }
    }
    existing
}

/// Returns the advice to give if the pod's image cannot be pulled. Returns `None` if the pod has all of the stack's pull
/// Secrets.
fn help_for_omitted_pull_secrets(namespace: &str, desired: &Desired, used: &[&str]) -> Option<String> {
    let omitted = desired.stack.image.pull_secrets.iter().filter(|name| !used.contains(&name.as_str()));
    let omitted: Vec<String> = omitted.map(|name| format!("`{name}`")).collect();
    if omitted.is_empty() {
        return None;
    }
    Some(format!(
        "the pod ran without {} from `image.pull_secrets`. If the registry needs a login, copy each pull Secret \
         to namespace {namespace}, and make sure that you have permission to get it there",
        omitted.join(", ")
    ))
}

/// Returns the prefixes that the etcd user can read but that contain no keys. This check uses a port-forward, so that
/// no keys appear in the probe pod's log.
async fn find_empty_readable_prefixes(
    Probing { desired, sender, .. }: Probing<'_>,
    loaded: &StackFile,
    global: &Global,
) -> Result<Vec<Key>, Message> {
    let member = healthy_member(loaded, global).await?;
    let mut empty = Vec::new();
    for prefix in sender.readable_prefixes(desired) {
        if !member.has_keys(&prefix).await.map_err(|error| error.message())? {
            empty.push(prefix);
        }
    }
    Ok(empty)
}

fn report_not_checked(why: impl Into<Message>, output: &Output) -> Exit {
    output.error(message!("not checked: {why}", why = why.into()), None)
}

/// Returns why the probe pod should not be started, or `None` if there is no known obstacle.
async fn find_obstacle(
    cluster: &Handle,
    probing @ Probing { desired, sender, .. }: Probing<'_>,
) -> Option<Message> {
    let reader = cluster.reader();
    let namespace = sender.namespace;
    if let Some(why) = reason_to_skip_probe(probing) {
        return Some(why);
    }
    let missing_permissions = reader.missing_probe_permissions(namespace).await;
    if !missing_permissions.is_empty() {
        return Some(message!(
            "the probe needs these permissions in namespace {namespace}: {permissions}",
            namespace,
            permissions = missing_permissions.join(", ")
        ));
    }
    if let Some(secret) = sender.secret(desired)
        && reader.object(&secret).await.is_absent()
    {
        return Some(message!(
            "`{secret}` does not exist. Run {plan} to see the steps that would create it",
            secret,
            plan = Command::tool("plan")
        ));
    }
    secret_mount_refusal(probing).map(Message::from)
}

/// Prints the image and Secret that the pod will use.
///
/// If a custom image comes from the journal, someone else could have chosen it. An interactive user is therefore asked
/// to confirm the image first, and a script is refused.
fn confirm_and_announce(
    Probing { desired, sender, .. }: Probing<'_>,
    pod: &Object,
    global: &Global,
    output: &Output,
) -> Result<(), Exit> {
    let secret = sender.secret(desired).map_or("no Secret".to_owned(), |key| format!("Secret {}", key.name));
    let what = format!(
        "pod {}/{} with image {} and {secret}",
        sender.namespace,
        pod.key.name,
        probe::image(desired)
    );
    let is_from_journal = global.namespace.is_some();
    if is_from_journal && desired.stack.image.repository != DEFAULT_REPOSITORY {
        if !can_prompt() {
            let why = format!(
                "not checked: no pod was started, because anyone who can apply this stack could have chosen \
                 the image of {what}"
            );
            let help = message!(
                "probe with a stack file that you trust instead of `-n`. To get the applied file for review, run \
                 {history}",
                history = Command::tool("history").arg("--print-file")
            );
            return Err(output.error(why, Some(help)));
        }
        let question = format!(
            "The image is not from {DEFAULT_REPOSITORY}. The image name was read from the journal, and \
             anyone with permission to apply this stack can edit the journal. Start {what}? Only `yes` will \
             be accepted:"
        );
        if !consent::prompt_for_answer(question, "yes", output) {
            return Err(report_not_checked("no pod was started", output));
        }
    }
    output.say(format!("Starting {what}. Detecting a failure can take half a minute."));
    Ok(())
}

/// Returns the ordinals of the members recorded in the journal, falling back to those in the stack file.
fn member_ordinals(desired: &Desired, observed: &Observed) -> Vec<usize> {
    let recorded = observed.live.journal.found().into_iter().flat_map(|journal| journal.members.keys());
    let recorded: Vec<usize> = recorded.filter_map(|name| desired.names.ordinal_named(name)).collect();
    if recorded.is_empty() { (0..desired.stack.members.into()).collect() } else { recorded }
}

/// Runs the pod and returns its logs. Deletes the pod afterwards, even on failure or interruption.
///
/// `pull_help` is added to the error if the pod's image cannot be pulled.
async fn run_pod(
    cluster: &Handle,
    pod: &Object,
    containers: &[String],
    pull_help: Option<&str>,
    output: &Output,
) -> Result<Printed, Exit> {
    let reader = cluster.reader();
    let writer = cluster.writer();
    // Only act on signals after the create request returns. Otherwise our delete request could arrive first and leave
    // the pod behind.
    let mut signals = Signals::listen();
    let say_unscheduled = |why: &str| output.say(format!("Waiting for {} to start ({why})", pod.key.name));
    let report_failure = |ProbeFailure { why, is_pull_failure }| {
        output.error(
            message!("not checked: {why}", why),
            if is_pull_failure { pull_help.map(Message::from) } else { None },
        )
    };
    let result = match writer.create(pod).await {
        Err(error) => Err(report_not_checked(
            message!("the pod cannot be created: {error}", error = error.message()),
            output,
        )),
        Ok(_) => tokio::select! {
            printed = reader.wait_for_probe_logs(&pod.key, containers, say_unscheduled) => printed.map_err(report_failure),
            signal = signals.next() => Err(Exit::Signal(signal)),
        },
    };
    if let Err(error) = writer.delete_pod_if_exists(&pod.key).await {
        let namespace = pod.key.namespace.as_deref().unwrap_or_default();
        let name = &pod.key.name;
        let delete = Command::kubectl(["-n", namespace, "delete", "pod", name]);
        let help = message!("the pod exits within two minutes; {delete} removes it", delete);
        output.warning(
            message!(
                "pod {namespace}/{name} was not deleted: {error}",
                namespace,
                name,
                error = error.message()
            ),
            help,
        );
    }
    result
}
