//! Compares the etcd version that the members run with the one the stack wants.
//!
//! A version change is a rolling restart. The `upgrade` module adds the extra steps for a new minor version.
//!
//! ```text
//! runs v3.6.15   wants v3.6.16                         restart
//! runs v3.6.15   wants v3.7.3                          restart, with more steps
//! runs v3.6.15   wants latest, or only a digest        blocked: unknown version
//! runs latest    wants latest                          nothing changes, if that is the default minor
//! ```

use super::Comparison;
use crate::{
    desired::Desired,
    plan::{
        Code, Warning, WarningCode,
        data::restore::{changes_version, old_version},
        model::{
            context::PlanContext,
            facts::{configured_version, reported_version},
        },
    },
    value::{object::Object, version::Version},
    world::observed::{Members, Observed},
};

impl Comparison {
    pub(super) fn check_version(&mut self, context: PlanContext<'_>) {
        let PlanContext { desired, observed, .. } = context;
        let runs = reported_version(observed).or_else(|| old_version(context));
        let Some(runs) = runs.or_else(|| configured_version(desired, &observed.live)) else { return };
        let usable = runs.usable();
        let wanted = desired.stack.version;
        match unversioned_image_setting(desired) {
            Some(what) if is_image_changing(desired, observed) => self.block(
                Code::UnknownVersion,
                format!(
                    "the members run etcd {runs}, but {what} does not say which version is in the new image"
                ),
                "set `cluster.version` to the etcd version in that image",
            ),
            // Without this check, the plan would assume that the user wants to change to the default version.
            Some(what) if runs.minor != wanted.minor => self.block(
                Code::UnknownVersion,
                format!("the members run etcd {runs}, but {what} does not name an etcd version and `cluster.version` is \
                 not set"),
                format!("set `cluster.version` to \"{usable}\""),
            ),
            Some(_) => {}
            None if changes_version(context) => {
                let message = format!("the restored cluster will run etcd {wanted}, not {runs}");
                self.warnings.push(WarningCode::RestoreChangesVersion.warning(message));
            }
            None if let Some((when, help)) = minor_change_obstacle(context, runs) => {
                self.block(Code::Upgrade, format!("etcd cannot change from {runs} to {wanted} {when}"), &help);
            }
            None => {
                self.check_version_step(runs, wanted);
                self.warnings.extend(unfinished_upgrade_warning(context));
            }
        }
    }

    fn check_version_step(&mut self, runs: Version, wanted: Version) {
        if runs.minor.abs_diff(wanted.minor) > 1 {
            let between = if runs < wanted { runs.minor + 1 } else { runs.minor - 1 };
            let next = Version::newest_of_minor(between);
            let next =
                next.or_else(|| Version::INTERMEDIATE.into_iter().find(|version| version.minor == between));
            self.block(
                Code::Upgrade,
                format!(
                    "the members run etcd {runs}, and {wanted} is more than one minor version away: etcd can \
                     only change by one minor version at a time"
                ),
                next.map_or_default(|next| {
                    format!("first set `cluster.version` to \"{next}\" and apply, then to \"{wanted}\"")
                }),
            );
        } else if runs.minor < wanted.minor {
            self.warnings.push(WarningCode::MinorUpgrade.warning(format!(
                "etcd will be upgraded from {runs} to {wanted}. Once every member runs 3.{}, the data \
                 can no longer be used with 3.{}{}",
                wanted.minor,
                runs.minor,
                if runs.supported() { " without a downgrade" } else { "" }
            )));
        } else if wanted < runs {
            let mut warning = format!("etcd will be downgraded from {runs} to {wanted}");
            // An upgrade only flushes the logs for a release that needs it.
            if wanted.crashes_on_logs_of_3_5() && !runs.crashes_on_logs_of_3_5() {
                warning += ". If this cluster has run etcd 3.5, the first member may then crash on its old log \
                    entries (etcd#22804). In that case, revert the edit";
            }
            self.warnings.push(WarningCode::Downgrade.warning(warning));
        }
    }
}

/// Checks whether the cluster's current state prevents a change of minor version. If so, returns a phrase that
/// describes the state, and the help text.
fn minor_change_obstacle(context: PlanContext<'_>, runs: Version) -> Option<(&'static str, String)> {
    let usable = runs.usable();
    if runs.minor == context.desired.stack.version.minor {
        None
    } else if is_newly_restored(context) {
        let help = format!(
            "first finish the restore: set `cluster.version` to \"{usable}\", undo any change to `[image]` since the restore began, and apply"
        );
        Some(("now: the members have already switched to the restored data", help))
    } else if context.bootstrapped && context.observed.members == Members::NotRunning {
        let flag = if old_version(context).is_some() { " with `--abandon`" } else { "" };
        let help = format!(
            "first set `cluster.version` to \"{usable}\" and apply{flag}, so that the members start with their data"
        );
        Some(("while no member is running", help))
    } else {
        let help = format!(
            "first fix what `status` reports. If you need to run `apply` for that, leave `cluster.version` \
             at \"{usable}\" until the members respond"
        );
        would_skip_upgrade_checks(context).then_some(("while no member answers", help))
    }
}

/// Returns true if a restore has switched data directories but has not recorded the new cluster yet.
fn is_newly_restored(context: PlanContext<'_>) -> bool {
    let journal = context.observed.live.journal.found();
    !context.bootstrapped
        && journal.is_some_and(|journal| journal.cluster_id.is_none() && journal.previous().is_some())
}

/// Warns that removing `cluster.version` from the stack file does not roll back an unfinished version change.
fn unfinished_upgrade_warning(
    PlanContext { desired, observed, restore, .. }: PlanContext<'_>,
) -> Option<Warning> {
    let before = observed.live.version_before()?;
    let kept = desired.stack.version;
    let is_half_done = match &observed.members {
        Members::Read(etcd_state) => etcd_state.versions().contains(&before),
        members => matches!(members, Members::Failed(_)),
    };
    let can_go_back = before != kept && !before.lacks_probes();
    (can_go_back && is_half_done && restore.is_none() && !desired.stack.version_pinned).then(|| {
        WarningCode::UnfinishedUpgrade.warning(format!(
            "`cluster.version` is not set, so members start with etcd {kept}, the version in their current \
             pod template. To go back to the previous version, set `cluster.version` to \"{before}\""
        ))
    })
}

/// Returns true if a version change would skip its checks and snapshot because no member responds. Returns false if
/// the plan rolls back the version change that brought every member down.
fn would_skip_upgrade_checks(
    PlanContext { desired, observed, roster, bootstrapped, .. }: PlanContext<'_>,
) -> bool {
    let fails_since = |start| {
        let mut pods = roster.members().filter_map(|member| member.pod);
        pods.any(|pod| pod.problem.is_some() || pod.created > Some(start))
    };
    let is_rollback = observed.live.journal.found().is_some_and(|journal| {
        let applied = journal.version.as_deref().and_then(|version| version.parse::<Version>().ok());
        journal.unfinished().is_some_and(|run| fails_since(run.changing_since()))
            || applied.is_some_and(|version| version.minor == desired.stack.version.minor)
    });
    bootstrapped && roster.etcd_state.is_none() && (roster.serves_unseen() || !is_rollback)
}

/// If the stack file does not reveal the image's etcd version, returns the setting that selects the image.
fn unversioned_image_setting(desired: &Desired) -> Option<String> {
    let image = &desired.stack.image;
    let is_version_known =
        desired.stack.version_pinned || (image.digest.is_none() && Version::of_tag(&image.tag).is_some());
    let what = if image.digest.is_some() {
        "`image.digest`".to_owned()
    } else {
        format!("`image.tag` {:?}", image.tag)
    };
    (!is_version_known).then_some(what)
}

/// Returns true if the desired etcd image differs from the current image.
fn is_image_changing(desired: &Desired, observed: &Observed) -> bool {
    let live = &observed.live;
    let image = |object: &Object| object.etcd()?.get("image")?.as_str().map(str::to_owned);
    let Some(wanted) = image(&desired.stateful_set) else { return false };
    let mut pod_images = live.pods.found().into_iter().flatten().filter_map(|pod| pod.image.as_ref());
    match live.object(&desired.names.stateful_set()) {
        Some(found) => image(found).is_some_and(|current| current != wanted),
        None => pod_images.any(|current| *current != wanted),
    }
}
