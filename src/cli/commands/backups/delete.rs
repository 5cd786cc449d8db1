//! `backups --delete`, which deletes snapshots that retention would keep.

use std::path::absolute;

use super::{SnapshotRow, cluster, format_snapshots, policy_of};
use crate::{
    backup::{
        log::{
            catalog::{Catalog, name},
            needed::{Deleter, Needed},
            retention::Retention,
        },
        snapshot::StoredSnapshot,
        store::Store,
    },
    cli::{
        approval::can_prompt,
        arguments::{Backups, Global},
        exit::Exit,
        files::snapshots::{finder, report_store_error},
        terminal::{
            consent::{name_prompt, prompt_for_answer},
            output::Output,
            transfers::with_progress,
        },
    },
    engine::stack_file::StackFile,
    value::{
        command::Command,
        message::{Message, message},
        quantity::count,
    },
    world::rules::backup_choice::snapshot_base_name,
};

const CHECK_IMAGE: &str = "check that `backup.image` is from this release, because earlier images cannot delete. Under Helm, it \
     defaults to `tool.image`";

/// Shows the named snapshots, asks for approval, and deletes them. If any of them is needed, none is deleted.
pub async fn delete(
    arguments: &Backups,
    loaded: &StackFile,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let stack = &loaded.checked.stack;
    if !arguments.auto_approve && !can_prompt() {
        let what = "deleting asks for approval, but there is no terminal for the prompt";
        return Err(output.error(what, Some(message!("pass --auto-approve"))));
    }
    let store = finder(stack, arguments.local.snapshot_dir.as_deref(), output).store();
    let store = store.map_err(|error| report_store_error(&error, output))?;
    let selection = Selection { typed: &arguments.delete, store: &store, loaded, global, output };
    let mut snapshots = selection.list_and_check().await?;
    let rows = Vec::from_iter(snapshots.iter().map(|snapshot| SnapshotRow::new(snapshot, None, None)));
    let list = format_snapshots(&rows, &store.place().to_string(), output.now(), output.stdout_style);
    output.print_partial_result(&format!("To delete: {list}"))?;
    if !arguments.auto_approve {
        let what = format!("This permanently deletes {}.", count(snapshots.len(), "snapshot"));
        if !prompt_for_answer(name_prompt(&what, &stack.name), &stack.name, output) {
            output.say("Nothing was deleted.");
            return Err(Exit::Error);
        }
        // Other snapshots may have been deleted while the prompt was open.
        snapshots = selection.list_and_check().await?;
    }
    for snapshot in &snapshots {
        with_progress(store.delete(snapshot), output).await.map_err(|error| {
            let check_image = stack.bucket_for_pods().map(|_| Message::from(CHECK_IMAGE));
            let help = check_image
                .into_iter()
                .chain(error.help())
                .reduce(|first, next| message!("{first}; {next}", first, next));
            output.error(error.message(), help)
        })?;
        output.print_line(format!("Deleted {}", snapshot.path.display()))?;
    }
    Ok(Exit::Success)
}

/// The snapshots that the user has named.
struct Selection<'a> {
    typed: &'a [String],
    store: &'a Store<'a>,
    loaded: &'a StackFile,
    global: &'a Global,
    output: &'a Output,
}

impl Selection<'_> {
    /// Returns the named snapshots. Fails if one of them does not exist or is needed.
    async fn list_and_check(&self) -> Result<Vec<StoredSnapshot>, Exit> {
        let Selection { typed, store, loaded, global, output } = *self;
        let listed = with_progress(store.catalog(), output).await;
        let listed = listed.map_err(|error| report_store_error(&error, output))?;
        let (install, in_use) = tokio::join!(
            cluster::install(loaded, global),
            cluster::snapshots_of_unfinished_run(loaded, global)
        );
        let in_use = in_use.unwrap_or_else(|| {
            let note =
                "the stack's journal cannot be read, so an unfinished run might still need these snapshots";
            output.note(note);
            Vec::new()
        });
        let now = output.now();
        let since = policy_of(&loaded.checked.stack).and_then(|policy| Retention::of(policy, &[], now).since);
        let deleter = Deleter { install: install.as_ref(), since, now };
        let mut names = Vec::new();
        for typed in typed {
            let snapshot = self.find(&listed, typed)?;
            // Each check assumes that the snapshots before it are gone, or two bases could vouch for each other.
            let needed = deleter.why_needed(&listed.without(&names), snapshot).map(describe);
            let is_in_use = in_use.iter().any(|path| path.contains(name(snapshot)));
            let in_use = is_in_use
                .then(|| ("an unfinished run uses it", message!("first finish or abandon that run")));
            if let Some((why, help)) = needed.or(in_use) {
                let what = format!("`{}` cannot be deleted, because {why}", name(snapshot));
                output.error(what, Some(message!("nothing was deleted; {help}", help)));
                return Err(Exit::Blocked);
            }
            names.push(name(snapshot));
        }
        Ok(listed.snapshots.iter().filter(|snapshot| names.contains(&name(snapshot))).cloned().collect())
    }

    /// Finds a snapshot by its path, its file name, or its name without extensions. A path must be in this store, because
    /// a copy elsewhere has the same name.
    ///
    /// The forms of a snapshot, such as `NAME.db` and `NAME.db.zst`, share their proof and their mark, so they are only
    /// deleted together.
    fn find<'c>(&self, catalog: &'c Catalog, typed: &str) -> Result<&'c StoredSnapshot, Exit> {
        let forms = catalog.snapshots.iter().filter(|snapshot| name(snapshot) == snapshot_base_name(typed));
        let forms = Vec::from_iter(forms);
        let is_named = |snapshot: &StoredSnapshot| match typed.contains('/') {
            true => absolute(&snapshot.path).ok() == absolute(typed).ok(),
            false => name(snapshot) == typed || snapshot.path.ends_with(typed),
        };
        let (what, help) =
            match (forms.iter().find(|form| is_named(form)), forms.iter().find(|form| !is_named(form))) {
                (Some(snapshot), None) => return Ok(snapshot),
                (Some(snapshot), Some(other)) => (
                    format!("the same snapshot is also stored as `{}`", other.path.display()),
                    format!("to delete both files, pass `--delete {}`", name(snapshot)),
                ),
                (None, _) => (
                    format!("there is no snapshot `{typed}` in `{}`", self.store.place()),
                    "run this command without `--delete` to list the snapshots".to_owned(),
                ),
            };
        Err(self.output.error(what, Some(format!("nothing was deleted; {help}").into())))
    }
}

/// Returns the reason for a refusal, and the advice.
fn describe(needed: Needed) -> (&'static str, Message) {
    let save_first = message!("first save a newer snapshot with {backup}", backup = Command::tool("backup"));
    match needed {
        Needed::NewestProven => ("it is the newest proven snapshot", save_first),
        Needed::LastRestored => ("the stack was restored from it, and has no newer backup", save_first),
        Needed::ByChangeLog => (
            "the change log needs it",
            message!("you can delete it once a newer proven snapshot is older than `backup.continuous`"),
        ),
        Needed::OnlyBase => (
            "it is the only base of a change log with writes that no other backup has",
            message!(
                "{timelines} shows that log. If you do not need its writes, first delete its directory from \
                 the bucket",
                timelines = Command::tool("backups").arg("--timelines")
            ),
        ),
        Needed::PossiblyByChangeLog => (
            "the change log in this directory may need it",
            message!("if you do not need that copy of the change log, first delete its `.changes` directory"),
        ),
    }
}
