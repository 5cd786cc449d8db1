//! Upgrades or downgrades a running cluster by one minor version of etcd.
//!
//! ```text
//! up     save a snapshot · prepare the data, template · restarts · wait for the new format
//! down   save a snapshot · change the format · template · restarts · wait for etcd to finish
//! ```
//!
//! Adjacent minor versions can run side by side, so restarts alone can finish or roll back an interrupted change.
//! Once all members run the new version, etcd migrates the data format, which the old version cannot read.
//! <https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/>
//! <https://etcd.io/docs/v3.6/downgrades/downgrade_3_6/>

use std::collections::BTreeSet;

use super::procedures::{Moved, State, leaves_no_restarts};
use crate::{
    plan::{
        Action, Blocked, Code, Help, Precondition, Step, Wait, Warning, WarningCode,
        compare::Comparison,
        data::snapshot::Snapshot,
        model::{
            context::PlanContext,
            facts::{current_data_dir, running_version},
        },
        objects::versions::FROM,
        ownership::adopt_cluster::missing_volume_blocker,
    },
    value::{
        command::Command,
        member::{Role, Status},
        message::message,
        object::ObjectKey,
        options::data_path,
        version::{Version, minor_of},
    },
    world::observed::Journal,
};

/// The steps that a minor version change needs in addition to the restarts.
#[derive(Debug, Default)]
pub struct Upgrade {
    /// The steps to run before the pod template is applied.
    pub first: Vec<Step>,
    /// Extra work for the step that applies the pod template.
    preparation: Option<Preparation>,
    /// The step to run right after the pod template is applied.
    pub second: Option<Step>,
    /// The step to run after the last restart.
    pub last: Option<Step>,
}

/// Older etcd versions can leave data that breaks the next version. A preparation checks for that data or removes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Preparation {
    /// etcd 3.5 can mark current members as removed when it replays a log from 3.4. etcd 3.6 rejects those members.
    CheckRemovalMarks,
    /// etcd 3.5 leaves log entries that crash the first releases of 3.7, although 3.6 can read them.
    FlushLogs,
}

/// Whether the plan saves a snapshot because the minor version changes.
pub fn needs_snapshot_first(context: PlanContext<'_>) -> bool {
    RunningVersions::of(context).is_some_and(|running| {
        running.is_starting_version_change(context.desired.stack.version)
            || can_replace_lost_snapshot(context, &running)
    })
}

/// Returns true if the snapshot of an interrupted version change was not found, and it is not too late to save another.
/// etcd keeps the older data format for as long as the members run both versions.
fn can_replace_lost_snapshot(context: PlanContext<'_>, running: &RunningVersions) -> bool {
    let live = &context.observed.live;
    let wanted = context.desired.stack.version;
    let run = live.journal.found().and_then(Journal::unfinished);
    let is_lost = run.is_some_and(|run| run.snapshot.is_some()) && !live.has_snapshot;
    let is_under_way = running.template.is_some_and(|template| template.minor == wanted.minor)
        && !running.all_run_minor_version(wanted);
    is_lost && is_under_way && context.roster.has_quorum()
}

/// Whether members have yet to change to the wanted minor version.
pub fn is_version_change_pending(context: PlanContext<'_>) -> bool {
    RunningVersions::of(context).is_some_and(|running| {
        !running.all_run_minor_version(context.desired.stack.version) || running.downgrade.is_some()
    })
}

/// Returns true if a downgrade is in progress or about to begin. New members refuse to start until the downgrade
/// finishes (see `allowedVersionRange` in etcd's `server/etcdserver/cluster_util.go`).
pub fn is_downgrade(context: PlanContext<'_>) -> bool {
    let wanted = context.desired.stack.version;
    RunningVersions::of(context).is_some_and(|running| {
        let enables = !running.has_data_format_of(wanted)
            || (running.is_starting_version_change(wanted) && !running.has_unresponsive_member);
        let continues = running.downgrade == Some(major_minor(wanted)) && !running.is_deadlocked(wanted);
        continues || (!running.is_at_or_below(wanted) && enables)
    })
}

/// Plans the version change steps before and after the moves. Adds warnings and blocking reasons to the comparison.
pub fn plan_version_change(
    context: PlanContext<'_>,
    snapshot: Snapshot,
    moves: &[Moved],
    comparison: &mut Comparison,
) -> Upgrade {
    let Some(running) = RunningVersions::of(context) else { return Upgrade::default() };
    let wanted = context.desired.stack.version;
    if let Some(reason) = block_if_version_unreachable(context, &running)
        .or_else(|| blocked_by_removing_last_old_member(context, moves))
    {
        comparison.blocked.push(reason);
        return Upgrade::default();
    }
    let begins_change = running.is_starting_version_change(wanted);
    let snapshot = (needs_snapshot_first(context) && snapshot.is_owed()).then(Step::snapshot);
    if begins_change && wanted < running.oldest && !wanted.supported() && running.oldest.supported() {
        comparison.warnings.push(rollback_warning(running.oldest, wanted));
    }
    if !running.oldest.supported() {
        // Versions before 3.5 migrate their data format automatically, and cannot be downgraded.
        if begins_change && wanted.minor == 5 {
            comparison.warnings.push(WarningCode::UpgradeNeedsWrite.warning(WRITE_A_KEY_WARNING));
        }
        return Upgrade { first: snapshot.into_iter().collect(), ..Upgrade::default() };
    }
    // Avoid reporting the same version problem twice.
    let is_version_problem =
        |reason: &Blocked| reason.is(Code::UnknownVersion) || (begins_change && reason.is(Code::Upgrade));
    if comparison.blocked.iter().any(is_version_problem) {
        return Upgrade::default();
    }
    if begins_change
        && let Some(reason) = version_change_blocker(context, &running, moves, &comparison.blocked)
    {
        comparison.blocked.push(reason);
        return Upgrade::default();
    }
    let preparation = required_preparation(context, &running);
    if preparation == Some(Preparation::CheckRemovalMarks) {
        comparison.warnings.push(v2_data_warning(context));
    }
    // Cancel an abandoned downgrade only after the template is applied. Otherwise a resumed run would see the old
    // template and no downgrade, and would mistake the rollback for a new upgrade.
    let second = running.abandons_downgrade(wanted).then(cancel_downgrade);
    let mut first: Vec<Step> = snapshot.into_iter().collect();
    if second.is_none() {
        first.extend(data_format_steps(&running, wanted, preparation));
    }
    let direction = if running.is_at_or_below(wanted) { Direction::Up } else { Direction::Down };
    let last = (leaves_no_restarts(moves) && !running.has_finished_change_to(wanted))
        .then(|| wait_for_data_format(wanted, direction));
    Upgrade { first, preparation, second, last }
}

/// Returns the preparation that the data needs, if this plan begins an upgrade.
fn required_preparation(context: PlanContext<'_>, running: &RunningVersions) -> Option<Preparation> {
    let wanted = context.desired.stack.version;
    if running.is_starting_version_change(wanted) && running.is_at_or_below(wanted) {
        preparation_for(context, wanted)
    } else {
        None
    }
}

fn preparation_for(context: PlanContext<'_>, wanted: Version) -> Option<Preparation> {
    let is_adopted = !context.desired.names.inherited.is_nothing();
    match wanted.minor {
        6 if is_adopted => Some(Preparation::CheckRemovalMarks),
        7 if wanted.crashes_on_logs_of_3_5() => Some(Preparation::FlushLogs),
        _ => None,
    }
}

/// Returns the steps that convert the data to a format that the desired version can read.
fn data_format_steps(
    running: &RunningVersions,
    wanted: Version,
    preparation: Option<Preparation>,
) -> Vec<Step> {
    let is_other_downgrade = running.downgrade.as_deref().is_some_and(|to| to != major_minor(wanted));
    match running.is_at_or_below(wanted) {
        true if running.is_deadlocked(wanted) => vec![cancel_downgrade()],
        true if is_other_downgrade && preparation != Some(Preparation::FlushLogs) => vec![cancel_downgrade()],
        // etcd 3.5 would accept a downgrade request, but no member could start afterwards.
        false if !wanted.supported() => Vec::new(),
        // All members run the newer version, so etcd is about to migrate the format. Wait for that, then downgrade.
        false
            if running.is_starting_version_change(wanted)
                && running.can_roll_back_by_restart(wanted)
                && !running.has_unresponsive_member =>
        {
            vec![wait_for_data_format(running.oldest, Direction::Up), downgrade_data_format_step(wanted)]
        }
        false if !running.has_data_format_of(wanted) => vec![downgrade_data_format_step(wanted)],
        _ => Vec::new(),
    }
}

impl Upgrade {
    /// Plans an upgrade to `wanted` that follows another upgrade in the same plan.
    pub fn for_later_version(context: PlanContext<'_>, wanted: Version, warnings: &mut Vec<Warning>) -> Self {
        let preparation = preparation_for(context, wanted);
        warnings
            .extend((preparation == Some(Preparation::CheckRemovalMarks)).then(|| v2_data_warning(context)));
        Upgrade { preparation, last: Some(wait_for_data_format(wanted, Direction::Up)), ..Upgrade::default() }
    }

    /// Adds the preparation to the first step that applies the StatefulSet while members are running. The preparation
    /// has no step of its own, because a resumed run can only tell from the changed template that the preparation was
    /// done.
    pub fn add_preparation(&self, steps: &mut [Step], set: &ObjectKey) {
        let applies = |action: &Action| matches!(action, Action::Apply { object, .. } if object.key == *set);
        let stops = |action: &Action| matches!(action, Action::StopMembers { .. });
        let mut running = steps.iter_mut().take_while(|step| !step.actions.iter().any(stops));
        let Some(step) = running.find(|step| step.actions.iter().any(applies)) else { return };
        let first = match self.preparation {
            None => return,
            Some(Preparation::CheckRemovalMarks) => {
                step.before.insert(0, Precondition::NobodyMarkedRemoved);
                "check that no member is wrongly marked as removed (3.6 would reject it)"
            }
            Some(Preparation::FlushLogs) => {
                step.before.insert(0, Precondition::VotersHealthy);
                // Record the version first, or a resumed run would mistake the temporary format switch for a
                // downgrade.
                let is_recorded = matches!(step.actions[0], Action::RecordVersion { .. });
                step.actions.insert(usize::from(is_recorded), Action::FlushLogs);
                "switch the data format to 3.5 and back, which clears log entries that 3.7 cannot read"
            }
        };
        step.title = format!("{first}, then {}", step.title);
    }
}

/// The etcd versions and data formats that the members report.
struct RunningVersions {
    has_unresponsive_member: bool,
    /// The roles of the stack's own members that do not answer; unknown members are not included.
    unresponsive_roles: Vec<Role>,
    minors: BTreeSet<u16>,
    oldest: Version,
    /// The version in the live pod template.
    template: Option<Version>,
    downgrade: Option<String>,
    formats: BTreeSet<String>,
}

impl RunningVersions {
    /// Returns `None` if no member reports a version, or if the cluster is not bootstrapped.
    fn of(context: PlanContext<'_>) -> Option<RunningVersions> {
        if !context.bootstrapped {
            return None;
        }
        let etcd_state = context.roster.etcd_state?;
        let statuses: Vec<&Status> = etcd_state.statuses.values().flatten().collect();
        let versions = etcd_state.versions();
        let oldest = *versions.first()?;
        let template = running_version(context.desired, &context.observed.live);
        let unresponsive = context.roster.members().filter(|member| member.response().is_none());
        Some(RunningVersions {
            has_unresponsive_member: etcd_state.has_unresponsive_member(),
            unresponsive_roles: unresponsive.filter_map(|member| Some(member.listed?.role)).collect(),
            minors: versions.iter().map(|version| version.minor).collect(),
            oldest,
            template,
            downgrade: statuses
                .iter()
                .find_map(|status| status.downgrade.as_deref().map(|to| minor_of(to).to_owned())),
            formats: statuses.iter().map(|status| minor_of(&status.storage_version).to_owned()).collect(),
        })
    }

    /// Whether no member runs a newer minor version than the wanted one.
    fn is_at_or_below(&self, wanted: Version) -> bool {
        self.minors.iter().all(|minor| *minor <= wanted.minor)
    }

    /// Whether every member that answers runs the wanted minor version.
    fn all_run_minor_version(&self, wanted: Version) -> bool {
        self.minors == BTreeSet::from([wanted.minor])
    }

    /// Returns true if etcd has finished changing to `wanted`. Always true before 3.5, which cannot report this.
    fn has_finished_change_to(&self, wanted: Version) -> bool {
        !wanted.supported()
            || (self.all_run_minor_version(wanted)
                && self.downgrade.is_none()
                && self.has_data_format_of(wanted))
    }

    /// Whether a downgrade is waiting only for a learner, which cannot join until the downgrade ends.
    fn is_deadlocked(&self, wanted: Version) -> bool {
        self.all_run_minor_version(wanted)
            && self.downgrade == Some(major_minor(wanted))
            && self.unresponsive_roles == [Role::Learner]
    }

    /// Returns true if this plan starts a new version change, as opposed to resuming or abandoning one.
    fn is_starting_version_change(&self, wanted: Version) -> bool {
        self.is_change_unstarted(wanted) && !self.abandons_downgrade(wanted)
    }

    /// Returns true if the change to `wanted` has not begun: all members run one other minor version, and the template
    /// is not at `wanted` either.
    fn is_change_unstarted(&self, wanted: Version) -> bool {
        let is_other = |minor: u16| minor != wanted.minor;
        self.minors.len() == 1
            && self.minors.iter().copied().all(is_other)
            && self.template.is_none_or(|template| is_other(template.minor))
    }

    /// Returns true if the user is reverting a downgrade that is stuck because its last member did not start.
    fn abandons_downgrade(&self, wanted: Version) -> bool {
        let is_stuck = self.has_unresponsive_member && self.downgrade == Some(major_minor(self.oldest));
        is_stuck && wanted > self.oldest && self.is_change_unstarted(wanted)
    }

    /// Returns true if restarts alone can roll back to `wanted`, because etcd has not migrated the data format yet.
    fn can_roll_back_by_restart(&self, wanted: Version) -> bool {
        wanted < self.oldest && self.downgrade.is_none() && self.has_data_format_of(wanted)
    }

    /// Returns true if the members have the data format of `version`. Members before 3.6 do not report their format,
    /// and count as a match.
    fn has_data_format_of(&self, version: Version) -> bool {
        self.formats.iter().all(|format| format.is_empty() || *format == major_minor(version))
    }
}

fn major_minor(version: Version) -> String {
    format!("{}.{}", version.major, version.minor)
}

/// Before 3.5, etcd only records how much of its log is in the database when a client writes a key.
const WRITE_A_KEY_WARNING: &str = "etcd 3.5 can wrongly mark the newest member as removed if no key has \
    been written since that member joined. You would then have to replace the member before an upgrade to \
    3.6. To prevent this, write any key first";

/// Warns that an adopted cluster may hold v2 API data, which prevents etcd 3.6 from starting.
fn v2_data_warning(context @ PlanContext { desired, observed, .. }: PlanContext<'_>) -> Warning {
    let path = match context.stateful_set_to_adopt() {
        Some(set) => observed.live.as_started(set).etcd().and_then(data_path),
        None => Some(
            desired.names.data_path(&desired.names.member(0), &current_data_dir(desired, &observed.live)),
        ),
    };
    let check = Command::kubectl(["exec", "-n", &desired.names.namespace, &desired.names.member(0)])
        .syntax("-- etcdutl check v2store")
        .arg(format!("--data-dir={}", path.as_deref().unwrap_or("DATA_DIR")));
    WarningCode::UpgradeNeedsV2Check.warning(message!(
        "etcd 3.6 does not start with data from the old v2 API. Check each member, for example with \
         {check}. If the check finds v2 data, see \"Before etcd 3.6\" in docs/migrating.md",
        check
    ))
}

/// Blocks a change to a third minor version while the members run mixed versions, and a downgrade to an unsupported
/// version. The limit of one minor version at a time is checked in `compare::version`.
fn block_if_version_unreachable(context: PlanContext<'_>, running: &RunningVersions) -> Option<Blocked> {
    let wanted = context.desired.stack.version;
    if running.minors.len() > 1 && !running.minors.contains(&wanted.minor) {
        return Some(blocked_by_mixed_versions(running, wanted));
    }
    // If an upgrade got stuck at its last voter, the data still has the older format, so rolling back is allowed.
    let before = context.observed.live.version_before();
    let is_stuck = running.unresponsive_roles.contains(&Role::Voter)
        && (!running.is_starting_version_change(wanted)
            || before.is_some_and(|before| before.minor <= wanted.minor));
    (wanted.minor < running.oldest.minor && !wanted.supported() && !is_stuck)
        .then(|| unsupported_downgrade(running.oldest, wanted))
}

/// Warns that a rollback may fail. We cannot know in advance, because members before 3.6 do not report their data
/// format.
fn rollback_warning(runs: Version, wanted: Version) -> Warning {
    WarningCode::VersionRollbackMayFail.warning(format!(
        "rolling back to {wanted} will fail if every member has already run {}. In that case, `apply` \
         stops at the first restart, and you have to set `cluster.version` to \"{runs}\" again",
        major_minor(runs)
    ))
}

pub fn blocked_version_change(reason: String, help: impl Into<Help>) -> Blocked {
    Blocked::because(Code::Upgrade, reason, help).with_stack_key("cluster.version")
}

/// Blocks a downgrade below 3.5. etcd 3.5 would accept the request, but no member could start afterwards.
fn unsupported_downgrade(runs: Version, wanted: Version) -> Blocked {
    blocked_version_change(
        format!(
            "etcd cannot be downgraded from {runs} to {wanted}: {} cannot read the newer data format",
            major_minor(wanted)
        ),
        format!(
            "set `cluster.version` to \"{runs}\". The only way to roll back is to create a cluster without \
             this tool, and restore the snapshot from before the upgrade into it"
        ),
    )
}

/// Blocks the rollback of a partial upgrade if the plan removes the last member that has the old version. etcd would
/// then finish the upgrade within seconds, and the old version could no longer join.
fn blocked_by_removing_last_old_member(context: PlanContext<'_>, moves: &[Moved]) -> Option<Blocked> {
    if is_downgrade(context) {
        return None;
    }
    let wanted = context.desired.stack.version;
    let newer = |ordinal: usize| {
        let version: Version = context.roster.at(ordinal)?.response()?.version.parse().ok()?;
        Some(version).filter(|version| version.minor > wanted.minor)
    };
    // An unresponsive member counts as old, because it also keeps etcd from finishing the upgrade.
    let old = |state: &State| {
        state
            .members
            .keys()
            .copied()
            .find(|ordinal| newer(*ordinal).is_none() || !state.rollout.outdated.contains(ordinal))
    };
    let leaves = |moved: &Moved| if old(&moved.after).is_none() { old(&moved.before) } else { None };
    let name = context.desired.names.member(moves.iter().find_map(leaves)?);
    let runs = context.roster.members().find_map(|member| newer(member.ordinal))?;
    let has_lost = moves.first().is_some_and(|first| !first.before.without_pvc.is_empty());
    let is_removal_optional = !has_lost
        && !context.desired.names.data_in_pods
        && missing_volume_blocker(context.desired, &context.observed.live).is_none();
    let or = if is_removal_optional {
        "; or roll back first, without replacing or removing that member"
    } else {
        ""
    };
    let reason = format!(
        "etcd cannot roll back to {wanted} now: {name} would leave the cluster, but it is the last member \
         on the old version. Without it, the other members would finish the upgrade to {}",
        major_minor(runs)
    );
    Some(blocked_version_change(reason, format!("set `cluster.version` to \"{runs}\" and apply{or}")))
}

fn blocked_by_mixed_versions(running: &RunningVersions, wanted: Version) -> Blocked {
    let minors: Vec<String> = running.minors.iter().map(|minor| format!("3.{minor}")).collect();
    let reason =
        format!("etcd cannot change to {wanted} now: some members run {}", minors.join(" and others "));
    blocked_version_change(reason, "first set `cluster.version` to one of these versions and apply")
}

/// Returns the reason why a minor version change cannot begin now, if any. Unhealthy members are not reported again
/// if they already block the plan.
fn version_change_blocker(
    context: PlanContext<'_>,
    running: &RunningVersions,
    moves: &[Moved],
    already_blocked: &[Blocked],
) -> Option<Blocked> {
    let wanted = context.desired.stack.version;
    let refuse = |why: &str, help: &str| {
        Some(blocked_version_change(
            format!("etcd cannot change from {} to {wanted} now: {why}", running.oldest),
            help,
        ))
    };
    let first = |version: Version| format!("first set `cluster.version` to \"{version}\" and apply");
    let floor =
        FROM.into_iter().find(|floor| floor.minor + 1 == wanted.minor && running.oldest.minor < wanted.minor);
    if let Some(floor) = floor.filter(|floor| running.oldest < *floor) {
        let newest = Version::newest_of_minor(floor.minor).unwrap_or(floor);
        return refuse(&format!("that needs {floor} or newer"), &first(newest));
    }
    if context.observed.live.object(&context.desired.names.stateful_set()).is_none() {
        let why = format!("`{}` does not exist", context.desired.names.stateful_set());
        return refuse(&why, &first(running.oldest));
    }
    let is_half_adopted = missing_volume_blocker(context.desired, &context.observed.live).is_some();
    if (context.desired.names.data_in_pods || is_half_adopted) && is_downgrade(context) {
        return refuse(
            "members without PVCs have to rejoin the cluster after each restart, and no member can join \
             during a downgrade",
            &format!(
                "keep version \"{}\", or restore a snapshot into a stack with volumes and downgrade that \
                 stack",
                running.oldest
            ),
        );
    }
    // Unhealthy members do not block a rollback by restarts, since the newer version may be what broke them.
    let can_roll_back_by_restart = running.can_roll_back_by_restart(wanted);
    let sick = context.roster.members().find_map(|member| {
        member.listed?;
        Some(format!("{} {}", member.name, context.roster.complaint(member)?))
    });
    let is_reported = already_blocked.iter().any(|reason| reason.is(Code::Unhealthy));
    if !is_reported
        && !can_roll_back_by_restart
        && let Some(why) = sick
    {
        return refuse(
            &why,
            &format!("{}; change the version once every member is healthy", first(running.oldest)),
        );
    }
    if moves.first().is_none_or(|moved| moved.before.size() == moved.before.wanted) {
        return None;
    }
    refuse(
        "this plan also adds or removes members",
        "apply the version change and the membership change separately",
    )
}

/// Cancels a downgrade that is no longer wanted or cannot finish. The step does not require healthy voters, because
/// a member that fails to start may be the reason for cancelling.
fn cancel_downgrade() -> Step {
    Step::new("cancel the unfinished downgrade", vec![Action::Downgrade { to: None }])
}

/// Builds the step that converts the data to the older version's format. The older version cannot start before that
/// conversion.
fn downgrade_data_format_step(wanted: Version) -> Step {
    let minor = major_minor(wanted);
    let title = format!("convert the data to the {minor} format, which both versions can read");
    Step::new(title, vec![Action::Downgrade { to: Some(minor.clone()) }])
        .requires([Precondition::VotersHealthy])
        .waits_for([Wait::DataOf { minor, settled: false }])
}

/// Whether a version change is an upgrade or a downgrade.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Direction {
    Up,
    Down,
}

fn wait_for_data_format(wanted: Version, direction: Direction) -> Step {
    let minor = major_minor(wanted);
    let title = if direction == Direction::Up {
        format!(
            "wait until the data has the format of {minor}: from then on, going back requires a downgrade"
        )
    } else {
        "wait until etcd has finished the downgrade".to_owned()
    };
    Step::new(title, Vec::new()).waits_for([Wait::DataOf { minor, settled: true }])
}
