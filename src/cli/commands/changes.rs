//! The `changes` command, which lists puts and deletes by revision and suggests how to undo the largest
//! delete.

use std::fmt::Write as _;

use serde_json::json;

use crate::{
    backup::{self, BackupSource, Changes, Keys, Row, store::Store},
    cli::{
        arguments::{Changes as Arguments, Global},
        exit::Exit,
        files::{applied, snapshots},
        terminal::output::Output,
    },
    clients::etcd::Client,
    desired::desired,
    engine::{observe::glance, stack_file::StackFile},
    output::render::{Style, count},
    value::{
        command::Command,
        key::Key,
        member::Id,
        message::{Message, escaped, message},
        point::{Point, WATCHES_FROM, format_utc_seconds},
    },
};

/// Lists changes from the change log, if the stack has one, followed by newer revisions from etcd's history.
///
/// If only one of the two sources is readable, prints a warning and continues. However, a `--since` that is
/// not a revision requires the change log.
pub async fn changes(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let Arguments { file, prefix, deleted, since, limit, json } = arguments;
    let loaded = applied::load(file, global, output).await?;
    let stack = &loaded.checked.stack;
    let member = watchable_member(&loaded, global).await;
    let prefix = prefix.clone().unwrap_or_default();
    let most = usize::try_from(*limit).unwrap_or(usize::MAX);
    let mut found = Changes { prefix, only_deleted: *deleted, most, ..Changes::default() };
    let needs_log = !matches!(since, None | Some(Point::Revision(_)));
    if let Some(store) = stack.change_log_retention_seconds().and(Store::in_bucket(stack)) {
        let cluster = member.as_ref().ok().map(|(cluster, _)| *cluster);
        let read = store.with_log(async |log| found.read_log(log, cluster, *since, output.now()).await);
        match snapshots::with_reader_pod(&loaded, global, snapshots::Reads::Data, read).await {
            Err(error) if needs_log || member.is_err() => {
                return Err(snapshots::report_store_error(&error, output));
            }
            Err(error) => {
                output.warning(error.message(), "showing etcd's own history instead, which has no timestamps")
            }
            Ok(()) => {}
        }
    } else if needs_log {
        return Err(output.error(
            "this value of --since needs a change log, but the stack has none",
            Some(message!("pass a revision number to --since, or omit the flag")),
        ));
    }
    let revision = if let Some(Point::Revision(revision)) = since { Some(*revision) } else { None };
    let history = match member {
        Ok((_, member)) => {
            found.read_history(&member, revision).await.map_err(|error| error.to_string().into())
        }
        Err(why) => Err(why),
    };
    match history.map_err(|why| message!("etcd's history cannot be read: {why}", why)) {
        Err(what) if found.range.is_none() => {
            return Err(output.error(what, Some(message!("`status` says what is wrong"))));
        }
        Err(what) => output.warning(what, "showing only the change log, so recent changes may be missing"),
        Ok(()) => {}
    }
    found.update_largest_delete();
    if let Some((first, last)) = found.skipped {
        let what = format!(
            "revisions {first} to {last} are not shown, because they are not in the change \
                            log yet"
        );
        output.warning(what, "run `status` to check that the change log streamer is running");
    }
    if let Some((first, last)) = found.gap {
        let what = format!("the change log has a gap: it lacks revisions {first} to {last}");
        output.warning(
            what,
            format!(
                "a very large delete can cause a gap; `@{}` is the last restore point before the gap",
                first - 1
            ),
        );
    }
    let (after, up_to) = found.range.unwrap_or_default();
    if after > up_to {
        return Err(
            output.error(format!("revision {after} is in the future: the cluster is at {up_to}"), None)
        );
    }
    if *json {
        let document = json!({
            "after": after,
            "up_to": up_to,
            "skipped": found.skipped,
            "gap": found.gap,
            "count": found.count,
            "revisions": found.rows,
        });
        return Ok(output.print_result(&format!("{document:#}\n")));
    }
    output.print_partial_result(&format_table(&found, output.stdout_style))?;
    Ok(undo_hint(&found).map_or(Exit::Success, |hint| output.print_last_line(hint)))
}

/// Returns a client for a healthy member, preferring a follower.
pub async fn healthy_member(loaded: &StackFile, global: &Global) -> Result<Client, Message> {
    let cluster = global.cluster_for(loaded).await.map_err(|error| error.message())?;
    let desired = &desired(&loaded.checked.stack);
    let observed = glance(&cluster.reader(), desired).await.map_err(|error| error.message())?;
    let source =
        BackupSource { reader: cluster.reader(), writer: cluster.writer(), desired, credentials: None };
    let (_, member) = source.connect_to_follower(&observed).await.map_err(|error| match error {
        backup::Error::Nobody(why) => message!("no member is healthy: {why}", why),
        other => other.to_string().into(),
    })?;
    Ok(member)
}

async fn watchable_member(loaded: &StackFile, global: &Global) -> Result<(Id, Client), Message> {
    let member = healthy_member(loaded, global).await?;
    let status = member.status().await.map_err(|error| error.message())?;
    if status.version.parse().is_ok_and(|version| WATCHES_FROM > version) {
        return Err(message!(
            "etcd {required} or newer is required, but the member runs {running}",
            required = WATCHES_FROM,
            running = status.version
        ));
    }
    Ok((status.cluster_id, member))
}

fn format_table(found: &Changes, style: Style) -> String {
    let (after, up_to) = found.range.unwrap_or_default();
    let what = if found.only_deleted { "deleted" } else { "changed" };
    let range =
        format!("{what} keys{} after revision {after}, up to {up_to}", found.prefix.under_prefix_phrase());
    if found.rows.is_empty() {
        return style.line("", 0, format!("No revision has {range}."));
    }
    let has_times = found.rows.iter().any(|row| row.time.is_some());
    let width = up_to.to_string().len().max("revision".len());
    let time = |time: &str| if has_times { format!("{time:<23}  ") } else { String::new() };
    let mut text = format!("{}\n", style.bold(&format!("{:>width$}  {}keys", "revision", time("time"))));
    for row in &found.rows {
        let when = time(&row.time.map_or("not in the log yet".to_owned(), format_utc_seconds));
        let _infallible = writeln!(text, "{:>width$}  {when}{}", row.revision, escaped(format_keys(row)));
    }
    let hidden = found.count - found.rows.len();
    let hidden = if hidden > 0 {
        format!("; `--limit {}` also shows the first {hidden}", found.count)
    } else {
        String::new()
    };
    let have = if found.count == 1 { "has" } else { "have" };
    text + "\n" + &style.line("", 0, format!("{} {have} {range}{hidden}.", count(found.count, "revision")))
}

fn format_keys(row: &Row) -> String {
    let describe = |(Keys { count, first, .. }, verb): (&Keys, &str)| {
        let more = if *count > 1 { format!(" and {} more", count - 1) } else { String::new() };
        Some(format!("{count} {verb}: {}{more}", first.as_ref()?))
    };
    [(&row.deleted, "deleted"), (&row.put, "put")]
        .into_iter()
        .filter_map(describe)
        .collect::<Vec<_>>()
        .join("; ")
}

/// Suggests a command that undoes the largest delete.
///
/// The suggested `--prefix` is the common prefix of the deleted keys. If there are several keys, the prefix is
/// truncated at its last `/`, but never to less than the prefix that the user searched for. Returns `None` if nothing
/// was deleted or the prefix is empty.
fn undo_hint(found: &Changes) -> Option<Message> {
    let Row { revision, deleted: Keys { count: keys, prefix: Key(common_prefix), .. }, .. } =
        found.worst.as_ref()?;
    let last_slash =
        common_prefix.iter().rposition(|byte| *byte == b'/').filter(|last| *keys > 1 && *last > 0);
    let length = last_slash.map_or(common_prefix.len(), |last| last + 1).max(found.prefix.0.len());
    let prefix = Key(common_prefix[..length].to_vec()).to_string();
    let first = format!("To put back the {} of revision {revision}:", count(*keys, "deleted key"));
    (!prefix.is_empty()).then(|| {
        let plan =
            Command::tool("plan").args(["--restore", &format!("@{}", revision - 1), "--prefix", &prefix]);
        message!("{first}  {plan}", first, plan = plan.bare())
    })
}
