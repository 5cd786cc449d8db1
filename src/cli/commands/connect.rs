//! The `connect` command, which runs another command with the stack's endpoints and credentials in its
//! environment.
//!
//! We listen on one local port for each member in the stack file. Every connection opens a new port-forward,
//! so pods can restart and members can join or leave while the command runs.

use std::sync::Arc;

use futures::FutureExt;

mod attached;
mod child;
mod credentials;
mod forward;

pub use attached::{ATTACHED, become_command};
use attached::{report_start_failure, wrap_to_exit_with_parent};
use credentials::Files;
use forward::forward;

use crate::{
    cli::{
        arguments::{Connect as Arguments, Global},
        exit::Exit,
        files::applied,
        terminal::{commands, output::Output, signal::Signals},
    },
    clients::{
        etcd::Dial,
        kubernetes::Reader,
        tunnel::{client_port, dial},
    },
    desired::{Desired, desired, is_without_clients},
    value::{
        certificate::Side,
        command::{Command, Target},
        message::message,
        object::ObjectKey,
    },
    world::observed::Lookup,
};

const CLIENTS_DISCONNECTED: &str = "`destroy` has disconnected all clients";

/// Runs the user's command and returns its exit code.
pub async fn connect(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = applied::load(&arguments.file, global, output).await?;
    let desired = desired(&loaded.checked.stack);
    let cluster = global.cluster_for(&loaded).await.map_err(|error| output.report_cluster_error(&error))?;
    let reader = cluster.reader();
    let secret = credentials_secret(arguments, &desired, output)?;
    let ordinals = selected_ordinals(arguments, &desired, output)?;
    let pods = reader.pods(&desired.names).await.ok();
    let pods = pods.as_ref().and_then(Lookup::found);
    let is_plain = pods.is_some_and(|pods| pods.iter().any(|pod| pod.plain.contains(&Side::Client)));
    let credentials = match reader.credentials_in(&desired.names, &secret).await {
        Lookup::Found(credentials) => Some(credentials),
        // Early in an adoption, no certificate has been issued yet.
        Lookup::Absent if is_plain && arguments.user.is_none() => None,
        Lookup::Absent => {
            return Err(output.error(
                format!("`{secret}` does not exist"),
                Some(message!("apply the stack first to issue the certificate")),
            ));
        }
        Lookup::Failed(reason) => return Err(output.error(reason, None)),
    };
    // Without pods, some etcdctl commands hang, and the others report a misleading TLS handshake error.
    if pods.is_some_and(Vec::is_empty) {
        let help = message!("{status} says why", status = Command::tool("status"));
        return Err(output.error("cannot connect: the stack has no pods", Some(help)));
    }
    if let Lookup::Found(pod) = reader.object(&desired.names.pod(ordinals[0])).await
        && is_without_clients(&pod)
    {
        let help = message!("to let clients connect again, run {abandon}", abandon = Command::abandon());
        return Err(output.error(CLIENTS_DISCONNECTED, Some(help)));
    }
    // From here on, forward signals to the command. This process must outlive the command to remove the credential
    // files.
    let mut signals = Signals::listen();
    let failed = |error: std::io::Error| output.error(format!("cannot prepare the command: {error}"), None);
    let verbose = global.verbose > 0;
    let endpoints = forward_endpoints(&reader, &desired, &ordinals, verbose, output).await.map_err(failed)?;
    let files = credentials.as_ref().map(Files::new).transpose().map_err(failed)?;
    let own_arguments = arguments_to_repeat(arguments, commands::target(&loaded, global));
    let mut environment =
        vec![("ETCDCTL_ENDPOINTS", endpoints.into()), commands::connect_variable(&own_arguments)];
    environment.extend(files.iter().flat_map(Files::environment));
    let command = wrap_to_exit_with_parent(&arguments.command, output);
    let result = child::run(&command, environment, async || signals.next().await).await;
    let exit = result
        .map_or_else(|error| report_start_failure(&arguments.command[0], &error, output), Exit::Command);
    files.map_or(Ok(()), Files::close).map_err(|error| {
        let what = format!("cannot remove the credentials: {error}");
        output.error(what, Some(message!("delete the folder by hand")))
    })?;
    Ok(exit)
}

/// Returns the arguments that repeat this `connect`, up to the `--`.
fn arguments_to_repeat(arguments: &Arguments, target: Target) -> Vec<String> {
    let mut words = [target.stack, target.connection].concat();
    for (flag, value) in [("--user", &arguments.user), ("--member", &arguments.member)] {
        if let Some(value) = value {
            words.extend([flag.to_owned(), value.clone()]);
        }
    }
    words
}

fn credentials_secret(arguments: &Arguments, desired: &Desired, output: &Output) -> Result<ObjectKey, Exit> {
    let Some(name) = &arguments.user else { return Ok(desired.names.operator_secret()) };
    let users = &desired.stack.tls.users;
    match users.iter().find(|user| user.name == *name) {
        Some(user) => Ok(desired.names.user_secret(user)),
        None => {
            let known: Vec<String> = users.iter().map(|user| format!("`{}`", user.name)).collect();
            let known = if known.is_empty() {
                "it has no users".to_owned()
            } else {
                format!("its users are {}", known.join(", "))
            };
            let help = if desired.stack.tls.existing.client.is_some() {
                "another program issues this stack's certificates. Leave out `--user` to connect as the admin"
            } else {
                "add it to [[tls.users]] and run `apply`"
            };
            Err(output.error(format!("the stack file has no user `{name}`; {known}"), Some(help.into())))
        }
    }
}

/// Wraps `dial` to refuse connections once `destroy` has disconnected the clients. Any later write would be
/// missing from the final snapshot.
fn refuse_during_destroy(reader: &Reader, pod: ObjectKey, dial: Dial) -> Dial {
    let reader = reader.clone();
    Arc::new(move || {
        let reader = reader.clone();
        let pod = pod.clone();
        let stream = dial();
        async move {
            match reader.object(&pod).await {
                Lookup::Found(found) if is_without_clients(&found) => {
                    Err(std::io::Error::other(CLIENTS_DISCONNECTED))
                }
                _ => stream.await,
            }
        }
        .boxed()
    })
}

fn selected_ordinals(arguments: &Arguments, desired: &Desired, output: &Output) -> Result<Vec<usize>, Exit> {
    let all = 0..usize::from(desired.stack.members);
    let Some(name) = &arguments.member else { return Ok(all.collect()) };
    match desired.names.ordinal_named(name) {
        Some(ordinal) => Ok(vec![ordinal]),
        None => {
            let names: Vec<String> =
                all.map(|ordinal| format!("`{}`", desired.names.member(ordinal))).collect();
            let help = format!("its members are {}", names.join(", "));
            Err(output.error(format!("the stack has no member `{name}`"), Some(help.into())))
        }
    }
}

/// Listens on a local port for each member in `ordinals`, and returns the comma-separated URLs.
async fn forward_endpoints(
    reader: &Reader,
    desired: &Desired,
    ordinals: &[usize],
    verbose: bool,
    output: &Output,
) -> std::io::Result<String> {
    let names = &desired.names;
    let mut endpoints = Vec::new();
    for ordinal in ordinals.iter().copied() {
        let pod = names.pod(ordinal);
        let live = reader.pod(names, ordinal).await;
        if live.is_absent() {
            output.say(format!("{} has no pod, so its endpoint is unreachable", names.member(ordinal)));
        }
        let live = live.found();
        let port = live.map_or(names.ports.client, |live| client_port(names, live));
        // If the pod does not exist yet, take its TLS setting from the stack file.
        let is_plain = live.map_or(!desired.uses_tls(), |live| live.plain.contains(&Side::Client));
        let scheme = if is_plain { "http" } else { "https" };
        let dial = refuse_during_destroy(reader, pod.clone(), dial(reader, pod, port));
        let member = names.member(ordinal);
        let output = output.clone();
        // The command reports connection failures itself, so we only print the cause with `--verbose`.
        let on_error = move |error: &std::io::Error| {
            if verbose {
                output.say(format!("cannot reach {member}: {error}"));
            }
        };
        endpoints.push(format!("{scheme}://{}", forward(dial, Arc::new(on_error)).await?));
    }
    Ok(endpoints.join(","))
}
