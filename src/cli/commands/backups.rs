//! The `backups` command, which lists a stack's snapshots and the timelines of its change log.

mod chart_pvc;
mod cluster;
mod delete;

use std::{cmp::Reverse, collections::BTreeSet, fmt::Write as _};

use jiff::{SignedDuration, Timestamp};
use serde::Serialize;
use serde_json::json;

pub(super) use self::chart_pvc::ChartPvc;
use crate::{
    backup::{
        log::{
            catalog::{Catalog, is_own, name},
            retention::{Reason, Retention, newest_proven},
            timeline::Timeline,
        },
        snapshot::{Decryption, StoredSnapshot},
    },
    cli::{
        arguments::{Backups, Global},
        exit::Exit,
        files::{applied, snapshots},
        terminal::output::Output,
    },
    output::render::{Style, count, size, when},
    stack::{Cloud, Stack},
    value::{
        install::Install,
        member::Id,
        message::{escaped, message},
        point::format_utc_seconds,
        retention::Policy,
    },
    world::{
        observed::{
            Lookup,
            ancestry::{KnownTimeline, Origin},
        },
        rules::backup_choice::{BackupAssessment, OwnClusters},
    },
};

/// Lists a stack's backups. With `--max-age`, exits with 2 unless a recent enough snapshot has passed a
/// drill. With `--delete`, deletes snapshots instead.
pub async fn backups(arguments: &Backups, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = applied::load(&arguments.file, global, output).await?;
    let is_restricted = arguments.local.snapshot_dir.is_some() || arguments.timelines;
    let chart_pvc = if is_restricted { None } else { ChartPvc::find(&loaded, global, output).await };
    if !arguments.delete.is_empty() {
        let loaded = match chart_pvc {
            Some(pvc) if chart_pvc::is_named_for_deletion(arguments, &loaded, output).await => {
                pvc.as_backup_pvc
            }
            _ => loaded,
        };
        let deleted = delete::delete(arguments, &loaded, global, output);
        return snapshots::with_reader_pod(&loaded, global, snapshots::Reads::Names, deleted).await;
    }
    let all = snapshots::list_backups(&loaded.checked.stack, arguments.local.snapshot_dir.as_deref(), output);
    let (mut catalog, mut place) =
        snapshots::with_reader_pod(&loaded, global, snapshots::Reads::Names, all).await?;
    if let Some(pvc) = chart_pvc
        && let Some(on_pvc) = pvc.list(global, output).await
    {
        let address = pvc.address;
        place =
            if catalog.snapshots.is_empty() { address.to_string() } else { format!("{address} and {place}") };
        catalog.snapshots.extend(on_pvc.snapshots);
        catalog.snapshots.sort_by_key(|snapshot| Reverse(snapshot.saved_at));
        catalog.skipped.extend(on_pvc.skipped);
    }
    let now = output.now();
    // Retention only applies to buckets. Local snapshots are never deleted.
    let is_in_bucket = Cloud::of(&place).is_some();
    let reasons = match policy_of(&loaded.checked.stack) {
        Some(policy) if is_in_bucket && policy.keep.is_some() => {
            let retention = Retention::of(policy, &cluster::holds(&loaded, global).await, now);
            reasons_to_keep(&retention, &catalog, cluster::install(&loaded, global).await, now)
        }
        _ => None,
    };
    let mut reasons = reasons.into_iter().flatten();
    let Catalog { snapshots, timelines, known, skipped, .. } = catalog;
    let own = cluster::own_clusters(&loaded, global).await;
    let row = |snapshot| SnapshotRow::new(snapshot, own.found(), reasons.next());
    let all = Vec::from_iter(snapshots.iter().map(row));
    let judged = timelines.iter().zip(&known.ancestry.timelines).zip(BackupAssessment::of(&known).abandoned);
    let timelines: Vec<TimelineSummary> = judged
        .map(|((timeline, known), abandoned)| TimelineSummary::of(timeline, known, abandoned))
        .collect();
    let timelines_text = || format_timelines(&timelines, output.stdout_style);
    let text = match (arguments.json, arguments.timelines) {
        (true, true) => format!("{:#}\n", json!(timelines)),
        (true, false) => format!("{:#}\n", json!(all)),
        (false, true) => timelines_text(),
        (false, false) if timelines.is_empty() => format_snapshots(&all, &place, now, output.stdout_style),
        (false, false) => {
            format!("{}\n{}", format_snapshots(&all, &place, now, output.stdout_style), timelines_text())
        }
    };
    let printed = output.print_result(&text);
    for note in &skipped {
        output.note(note);
    }
    if let (Lookup::Failed(reason), Some(_)) = (&own, arguments.max_age) {
        let note = format!(
            "`--max-age` counts every cluster's snapshots, because the journal cannot be read: {reason}"
        );
        output.note(note);
    }
    let is_recent_and_tested = |SnapshotRow { snapshot, other_cluster, .. }: &SnapshotRow<'_>| {
        let age =
            SignedDuration::try_from(arguments.max_age.unwrap_or_default()).unwrap_or(SignedDuration::MAX);
        !other_cluster && snapshot.proven_at.is_some() && now.duration_since(snapshot.saved_at) <= age
    };
    let is_overdue = arguments.max_age.is_some() && !all.iter().any(is_recent_and_tested);
    Ok(if is_overdue { Exit::Changes } else { Exit::Success }.worse(printed))
}

/// One snapshot in the list.
#[derive(Serialize)]
struct SnapshotRow<'a> {
    #[serde(flatten)]
    snapshot: &'a StoredSnapshot,
    /// The install that saved the snapshot. `None` if the snapshot has no mark.
    #[serde(skip_serializing_if = "Option::is_none")]
    install: Option<&'a str>,
    /// Whether the stack exists, and the snapshot was taken from a cluster that its journal does not know.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    other_cluster: bool,
    /// Why the snapshot is kept. Empty if it is due to be deleted, and `None` if no retention policy applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    kept_for: Option<Vec<Reason>>,
}

impl<'a> SnapshotRow<'a> {
    fn new(snapshot: &'a StoredSnapshot, own: Option<&OwnClusters>, kept_for: Option<Vec<Reason>>) -> Self {
        SnapshotRow {
            snapshot,
            install: snapshot.marks.first().map(|mark| mark.install.as_str()),
            other_cluster: own.is_some_and(|own| !is_own(snapshot, own)),
            kept_for,
        }
    }
}

/// Returns the retention of the stack's scheduled backups, or `None` if it has no schedule.
fn policy_of(stack: &Stack) -> Option<Policy> {
    Some(stack.backup.as_ref()?.schedule.as_ref()?.retention())
}

/// Returns why each snapshot is kept, or `None` if no snapshot has passed a drill. Without an `install`, the reasons are
/// those of the install that saved the newest proven snapshot.
fn reasons_to_keep(
    retention: &Retention,
    catalog: &Catalog,
    install: Option<Install>,
    now: Timestamp,
) -> Option<Vec<Vec<Reason>>> {
    let newest = catalog.snapshots.iter().find(|snapshot| snapshot.proven_at.is_some())?;
    let install = install.unwrap_or_else(|| match newest.marks.first() {
        Some(mark) => Install { id: Some(mark.install.clone()), random_cluster_ids: Vec::new() },
        // Earlier releases take every cluster ID for random.
        None => Install { id: None, random_cluster_ids: newest.cluster_id.parse().into_iter().collect() },
    });
    let own_newest = newest_proven(catalog, &install, now).map_or("", name);
    Some(retention.reasons(catalog, own_newest, &install))
}

fn describe_reasons(reasons: &[Reason]) -> String {
    let describe = |reason: &Reason| match reason {
        Reason::Keep => "among the newest (`keep`)",
        Reason::KeepDaily => "the last of its day (`keep_daily`)",
        Reason::Continuous => "needed by the change log (`continuous`)",
        Reason::Held => "it was saved under a longer retention",
        Reason::KnownToOpen => "no newer snapshot has been decrypted",
        Reason::OtherHistory => "it may have writes that the newest proven snapshot lacks",
        Reason::OtherInstall => "another install of this stack saved it",
        Reason::Unmarked => "an earlier release saved it, possibly for another install of this stack",
        Reason::Unreadable => "it cannot be read",
    };
    match reasons {
        [] => "expired: the next scheduled backup deletes it".to_owned(),
        [Reason::OtherHistory, more_specific] => format!("kept: {}", describe(more_specific)),
        reasons => format!("kept: {}", Vec::from_iter(reasons.iter().map(describe)).join(", ")),
    }
}

/// The `origin` of a cluster's first timeline in the JSON output.
const FIRST_ORIGIN: &str = "first";

/// The range of revisions that can be restored from one timeline.
#[derive(Serialize)]
struct TimelineSummary {
    cluster_id: Id,
    /// The earliest restorable point. `None` if the timeline has no base snapshot.
    from: Option<Moment>,
    to: Moment,
    /// The timeline has been verified without a gap from its start up to this point.
    proven: Option<Moment>,
    /// The revision ranges that failed verification.
    broken: Vec<(i64, i64)>,
    /// Why the timeline began. Log format 1 does not record this.
    origin: Option<&'static str>,
    /// Whether the user has abandoned this timeline by choosing to continue with other data.
    abandoned: bool,
    /// The `--restore` argument that selects the end of the timeline.
    end: Option<String>,
}

#[derive(Clone, Copy, Serialize)]
struct Moment {
    revision: i64,
    time: Timestamp,
}

impl TimelineSummary {
    fn of(timeline: &Timeline, known: &KnownTimeline, abandoned: bool) -> Self {
        let moment = |(revision, time)| Moment { revision, time };
        let origin = known.origin.as_ref().map(|origin| match origin {
            Origin::First => FIRST_ORIGIN,
            Origin::Gap(_) => "gap",
            Origin::Branch => "branch",
        });
        TimelineSummary {
            cluster_id: timeline.name.cluster_id,
            from: timeline.earliest_restorable().map(moment),
            to: moment(timeline.end()),
            proven: timeline.proven_up_to().map(moment),
            broken: timeline.failed_ranges(),
            origin,
            abandoned,
            end: known.typed.clone(),
        }
    }
}

fn format_timelines(all: &[TimelineSummary], style: Style) -> String {
    let mut text =
        format!("{}\n", style.bold(&format!("{} in the change log", count(all.len(), "timeline"))));
    for TimelineSummary { cluster_id, from, to, proven, broken, origin, abandoned, end } in all {
        let until = format_utc_seconds(to.time);
        let mut first = match from {
            Some(from) => vec![
                style.bold(&format!("{} to {until}", format_utc_seconds(from.time))),
                format!("revisions {} to {}", from.revision, to.revision),
                proven.map_or(style.mind("not proven yet"), |moment| {
                    style.good(&format!("proven up to {}", moment.revision))
                }),
            ],
            None => vec![style.bold(&format!("until {until}")), style.bad("no base snapshot")],
        };
        first.extend(
            broken.iter().map(|(from, to)| {
                style.bad(&format!("failed verification between revisions {from} and {to}"))
            }),
        );
        let second = [format!("  cluster {cluster_id}")]
            .into_iter()
            .chain(
                origin
                    .filter(|origin| *origin != FIRST_ORIGIN)
                    .map(|origin| format!("begins with a {origin}")),
            )
            .chain(abandoned.then(|| "abandoned".to_owned()))
            .chain(end.iter().map(|end| message!("--restore {end}", end).text()));
        let _infallible =
            writeln!(text, "\n{}\n{}", style.join(2, &first), style.join(4, &second.collect::<Vec<_>>()));
    }
    text
}

/// Formats a heading, followed by one paragraph per snapshot.
fn format_snapshots(all: &[SnapshotRow<'_>], location: &str, now: Timestamp, style: Style) -> String {
    let parts = [style.bold(&count(all.len(), "snapshot")), escaped(location)];
    let mut text = format!("{}\n", style.join(2, &parts));
    let installs: BTreeSet<&str> = all.iter().filter_map(|row| row.install).collect();
    for SnapshotRow { snapshot, install, other_cluster, kept_for } in all {
        let proven = match snapshot.proven_at {
            Some(at) => style.good(&format!("restore tested {}", when(at))),
            None if snapshot.unreadable.is_some() => style.bad("cannot be read"),
            None if snapshot.unusable.is_some() => style.bad("cannot be used"),
            None => style.mind("no drill has tested it"),
        };
        let mut first = vec![
            style.bold(&when(snapshot.saved_at)),
            format_age(now.duration_since(snapshot.saved_at)),
            format!("revision {}", snapshot.revision),
            size(snapshot.bytes),
            proven,
        ];
        first.extend(snapshot.decryption.and_then(describe_decryption).map(|doubt| style.mind(doubt)));
        if *other_cluster {
            first.push(style.bad("of another cluster"));
        }
        if installs.len() > 1 {
            first.extend(install.map(|id| message!("install {id}", id).text()));
        }
        let path = snapshot.path.display().to_string();
        let _infallible = writeln!(text, "\n{}\n{}", style.join(2, &first), style.wrap("  ", 4, path));
        if let Some(why) = snapshot.unreadable.as_ref().or(snapshot.unusable.as_ref()) {
            text += &style.line("  ", 4, why);
        }
        if let Some(reasons) = kept_for {
            text += &style.line("  ", 4, describe_reasons(reasons));
        }
    }
    if all.is_empty() && Cloud::of(location).is_none() {
        let help = "Snapshots are stored on the machine that saved them. Run this command on that machine, \
                    or choose another folder with --snapshot-dir.";
        let _infallible = writeln!(text, "\n{}", style.wrap("", 0, help));
    }
    text
}

/// Returns `None` if there is no doubt that the snapshot decrypts.
fn describe_decryption(decryption: Decryption) -> Option<&'static str> {
    match decryption {
        Decryption::Tested => None,
        Decryption::NotTested => Some("decryption not tested"),
        Decryption::NotRecorded => Some("no record that decryption was tested"),
        Decryption::Failed => Some("cannot be decrypted"),
    }
}

fn format_age(age: SignedDuration) -> String {
    let hours = usize::try_from(age.as_hours()).unwrap_or(0);
    match hours {
        0 => "less than an hour old".to_owned(),
        1..48 => format!("{} old", count(hours, "hour")),
        _ => format!("{} old", count(hours / 24, "day")),
    }
}
