//! The guard's decisions over a series of observations. The tests in `tests/interrupted/guard/` also
//! execute the resulting tasks.

use etcdctl_stack::{
    plan::{
        adjust_to_live,
        guard::{Decision, Inactive, Reason, Task, Waits, decide},
    },
    value::{
        binding::Bound,
        object::{Kind, ObjectKey},
    },
    world::observed::{LeaseHolder, Lookup, ResolvedIntent, guard::Pause, journal::RunRecord},
};
use jiff::SignedDuration;

use crate::harness::{
    faults::dies,
    records::run,
    worlds::{Change, NOW, World, days, titles},
};

pub mod cluster;
pub mod members;
mod vetting;

const EMPTY: &str = "couldn't find local name";
pub const LOST_VOLUME: &str = "repairs = [\"lost-volume\"]";

/// A stack file with a bucket, and these lines under `[guard]`.
fn file(guard: &str) -> String {
    format!("[backup]\nbucket = \"s3://backups\"\n[guard]\nimage = \"tool\"\n{guard}\n")
}

/// A world, and a guard that watches it.
pub struct Guard {
    pub world: World,
    waits: Waits,
}

impl Guard {
    /// Three healthy members, and these lines under `[guard]`.
    fn with(guard: &str) -> Guard {
        Guard::of(World::applied(&file(guard)))
    }

    fn of(mut world: World) -> Guard {
        world.journal().run =
            Some(RunRecord { finished_at: Some(NOW), ..run(ResolvedIntent::default(), None) });
        Guard { world, waits: Waits::default() }
    }

    /// Looks at the world, this many seconds after `NOW`.
    pub fn decides(&mut self, seconds: i64) -> Decision {
        let world = &mut self.world;
        world.desired = adjust_to_live(&world.desired, &world.live);
        decide(&world.desired, &world.observed(), &mut self.waits, NOW + SignedDuration::from_secs(seconds))
    }

    /// The steps that the guard takes then.
    fn steps(&mut self, seconds: i64) -> Vec<String> {
        match self.decides(seconds).task {
            None => Vec::new(),
            Some(Task::Repair(_, plan)) => titles(&plan).into_iter().map(str::to_owned).collect(),
            Some(other) => panic!("{other:?}"),
        }
    }

    /// Fails unless the guard has such a step then.
    #[track_caller]
    fn does(&mut self, seconds: i64, step: &str) {
        let steps = self.steps(seconds);
        assert!(
            steps.iter().any(|one| one.contains(step)),
            "{steps:#?}\n{:#?}",
            self.decides(seconds).notices
        );
    }

    /// Fails unless the guard does nothing then, and gives such a notice.
    #[track_caller]
    fn only_says(&mut self, seconds: i64, reason: Reason, message: &str) {
        let Decision { task, notices, .. } = self.decides(seconds);
        assert!(task.is_none(), "{:#?}", self.steps(seconds));
        assert!(
            notices.iter().any(|one| one.reason == reason && one.message.text().contains(message)),
            "{notices:#?}"
        );
    }

    /// Fails unless the guard does nothing within an hour, for this reason.
    #[track_caller]
    fn is_blocked(&mut self, message: &str) {
        assert!(self.steps(0).is_empty());
        self.only_says(3600, Reason::RepairBlocked, message);
    }
}

/// The volume of orders-1 looks empty.
pub fn wiped(guard: &str) -> Guard {
    let mut guard = Guard::with(guard);
    dies(&mut guard.world, 1, EMPTY);
    guard
}

#[test]
fn guard_does_nothing_for_a_healthy_cluster() {
    let decision = Guard::with(LOST_VOLUME).decides(0);
    assert!(decision.is_calm && decision.task.is_none() && decision.inactive.is_none(), "{decision:?}");
    assert_eq!((decision.notices, decision.again_at), ([].into(), None));
}

#[test]
fn guard_is_inactive_if_paused_or_a_run_is_unfinished_or_no_cluster_can_be_read() {
    let interrupted = |world: &mut World| world.journal().run = Some(run(ResolvedIntent::default(), None));
    let running = |world: &mut World| {
        interrupted(world);
        world.live.lease = Lookup::Found(LeaseHolder { identity: "ada@laptop".into(), until: days(1) });
    };
    let cases: [(Change, Inactive); 5] = [
        (&|world| world.live.pvcs = Lookup::Failed("forbidden".into()), Inactive::Unreadable),
        (&interrupted, Inactive::RunUnfinished),
        (&running, Inactive::RunInProgress),
        (&|world| world.journal().run = None, Inactive::NoCluster),
        (&|world| world.live.pause = Some(Pause { until: days(1), by: "ada".into() }), Inactive::Paused),
    ];
    for (change, expected) in cases {
        let mut guard = wiped(LOST_VOLUME);
        change(&mut guard.world);
        let decision = guard.decides(0);
        assert_eq!((decision.inactive, decision.task.is_none()), (Some(expected), true));
    }
}

#[test]
fn guard_only_reports_repairs_that_are_not_enabled() {
    wiped("repairs = [\"certificates\"]").only_says(
        0,
        Reason::RepairNeeded,
        "the repair is not listed in `guard.repairs`",
    );
    wiped(&format!("{LOST_VOLUME}\nmode = \"report\"")).only_says(0, Reason::RepairNeeded, "`guard.mode`");
}

#[test]
fn guard_asks_for_a_permission_only_if_the_api_server_says_that_it_is_missing() {
    let asks_for_permission = |refusal: &str| {
        let mut guard = Guard::with(
            "repairs = ['certificates']\n[[tls.users]]\nname = 'app'\nnamespace = 'shop'\nsecret = 'etcd'",
        );
        let bound = Bound { exists: true, is_ours: true, refusal: Some(refusal.into()), ..Bound::default() };
        guard.world.live.bound.insert(ObjectKey::new(Kind::Secret, "shop", "etcd"), Ok(bound));
        guard.decides(0);
        let notices = guard.decides(3600).notices;
        assert_eq!(notices.len(), 1, "{notices:#?}");
        notices.iter().any(|notice| notice.message.text().contains("create rolebinding"))
    };
    assert!(asks_for_permission(
        r#"secrets "etcd" is forbidden: User "guard" cannot patch resource "secrets""#
    ));
    assert!(!asks_for_permission(
        r#"secrets "etcd" is forbidden: ValidatingAdmissionPolicy 'frozen' denied request"#
    ));
}
