//! The `probe` command, which writes, reads and deletes a key. With `--from`, it tests an application's
//! network path instead.

mod from;

use std::time::Instant;

use super::changes::healthy_member;
use crate::{
    cli::{
        arguments::{Global, Probe},
        exit::Exit,
        files::applied,
        terminal::output::Output,
    },
    clients::etcd::{Client, Error, KeyWrite},
    desired::desired,
    plan::applications::probes,
    value::{
        command::Command,
        key::Key,
        message::{Message, message},
    },
};

/// Runs the probe. One healthy member is enough, because both a write and a linearizable read need a quorum.
pub async fn probe(arguments: &Probe, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = applied::load(&arguments.file, global, output).await?;
    if let Some(namespace) = &arguments.from {
        return Box::pin(from::probe_from_namespace(namespace, arguments, &loaded, global, output)).await;
    }
    let failed = |why: Message| {
        output.error(
            message!("the probe failed: {why}", why),
            Some(message!("{status} shows the members", status = Command::tool("status"))),
        )
    };
    let member = healthy_member(&loaded, global).await.map_err(failed)?;
    let key = format!("/etcdctl-stack/probe/{}", output.now().as_nanosecond());
    let started_at = Instant::now();
    if !round_trip_key(&member, &key).await.map_err(|error| failed(error.message()))? {
        return Err(failed(message!("another client has changed {key}", key)));
    }
    let hint = probes::command(&desired(&loaded.checked.stack))
        .map(|command| message!(" To test the Service and the clients' network, run {command}.", command));
    output.say(message!("The probe went through a port-forward.{hint}", hint = hint.unwrap_or_default()));
    Ok(output.print_result(&format!(
        "Wrote, read and deleted {key} in {} ms.\n",
        started_at.elapsed().as_millis()
    )))
}

async fn round_trip_key(member: &Client, key: &str) -> Result<bool, Error> {
    let seen = member.put(key, key).await?;
    let read = member.get(key, true).await?;
    let deleted = member.write_keys(&[KeyWrite { key: Key(key.into()), value: None, seen }]).await?;
    Ok(read.is_some_and(|entry| entry.value == key.as_bytes()) && deleted == [true])
}
