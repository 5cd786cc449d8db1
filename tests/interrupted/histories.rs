//! Tests histories: sequences of up to eight commands from a user who does not always resume an interrupted
//! run. Clients keep writing to whichever cluster is available. Each command may be killed at any call, or
//! hit one of the failures in `hazards`. Every history must satisfy these properties:
//!
//! - Clients lose no acknowledged write, unless a plan announced the loss and was given the allowance.
//! - `--allow-rollback` is only required if there was a restore, a recovery or a move.
//! - The source and the destination of a move never both accept writes.
//! - After an interrupted restore, the tool prints a command that returns to the original data, provided
//!   that a quorum of volumes still holds it.
//! - `status` reports availability correctly, and its advice says which writes would be lost.
//! - The advice never loops. It leads to an available cluster, or to a question that only the user can
//!   answer.
//!
//! The random histories are deterministic. `HISTORIES=n` runs n of them, starting at the seed in `SEEDS`.

mod advice;
pub mod dice;
mod hazards;
mod person;
mod route_back;

use std::collections::BTreeMap;

use advice::End;
use dice::Dice;
use etcdctl_stack::plan::{Intent, Remedy};
use hazards::Caller;
use person::{Act, Person};

use crate::{
    drive::{nothing_wrong, stride},
    texts::Texts as _,
};

/// Histories that lose no write, but in which the advice fails. Each combines an interrupted restore with
/// several other mishaps.
const KNOWN_DEAD_ENDS: [(usize, &str); 4] = [
    // Only the deleted journal knew the second voter, so the route back starts the first one alone.
    (2186, "no printed command leads back"),
    // Nothing is left to show which cluster the released StatefulSet belongs to, so it cannot be adopted.
    (11088, "a dead end: plan::foreign_object"),
    (7569, "a dead end: plan::foreign_cluster"),
    // The first volume is lost during a restore that has not switched yet, so `status` wants to replace that member.
    (13067, "a dead end: plan::cannot_restore"),
];

/// The end of the history with this seed, or what went wrong in it.
fn history(seed: usize) -> Result<End, String> {
    let is_known =
        |why: &str| KNOWN_DEAD_ENDS.iter().any(|(known, reason)| *known == seed && why.contains(reason));
    match live(seed, Person::with_hazards(seed)) {
        Err(why) if is_known(&why) => Ok(End::KnownFailure),
        ended => ended,
    }
}

fn history_with_only_kills(seed: usize) -> Result<End, String> {
    live(seed, Person::new(Dice::with(seed)))
}

fn live(seed: usize, mut person: Person) -> Result<End, String> {
    let lived = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
        person.begins()?;
        for _ in 0..=person.dice.below(7) {
            let act = person.next_act();
            person.may_be_killed_in(act)?;
        }
        person.follow_advice_to_its_end()
    }));
    let lived = lived.unwrap_or_else(|_| Err("a panic".to_owned()));
    lived.map_err(|why| format!("seed {seed}: {why}\n{}", person.diary.join("\n")))
}

#[test]
fn whatever_a_person_does_no_write_is_lost_without_consent() {
    let (first, count) = (stride("SEEDS", 0), stride("HISTORIES", 60));
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let share =
        |thread| (first..first + count).skip(thread).step_by(threads).map(history).collect::<Vec<_>>();
    let (mut ends, mut wrong) = (BTreeMap::<End, usize>::new(), Vec::new());
    std::thread::scope(|scope| {
        let running: Vec<_> = (0..threads).map(|thread| scope.spawn(move || share(thread))).collect();
        for ended in running.into_iter().flat_map(|thread| thread.join().expect("no panic")) {
            match ended {
                Ok(end) => *ends.entry(end).or_default() += 1,
                Err(why) => wrong.push(why),
            }
        }
    });
    wrong.iter().for_each(|why| println!("{why}\n"));
    println!("{count} histories: {ends:?}");
    nothing_wrong(&wrong.iter().filter_map(|why| why.lines().next()).map(str::to_owned).collect::<Vec<_>>());
}

/// Kills the last act of `before` at each of its calls, and goes on with `after`.
fn killed_anywhere(start: &Person, before: &[Act], after: &[Act]) {
    let (killed, earlier) = before.split_last().expect("an act");
    let mut start = start.clone();
    earlier.iter().for_each(|act| start.does(*act, None).expect("an undisturbed act"));
    let mut whole = start.clone();
    whole.does(*killed, None).expect("an undisturbed act");
    // Once the second member joins, a restore or a move is like any other run.
    let calls = whole.world.history().split_off(start.world.calls());
    let calls = calls.iter().take_while(|call| *call != "add learner").count();
    let mut wrong = Vec::new();
    for call in (0..calls).step_by(stride("THINNER", 1)) {
        let mut person = start.clone();
        let acts = [(*killed, Some(call))].into_iter().chain(after.iter().map(|act| (*act, None)));
        let lived = acts.into_iter().try_for_each(|(act, kill)| person.does(act, kill));
        if let Err(why) = lived.and_then(|()| person.follow_advice_to_its_end()) {
            wrong.push(format!("{why}\n{}", person.diary.join("\n")));
        }
    }
    wrong.iter().for_each(|why| println!("{why}\n"));
    nothing_wrong(&wrong);
}

#[test]
fn abandon_or_destroy_during_a_restore_causes_no_unapproved_rollback() {
    for members in [1, 3] {
        let person = Person::with(members, false);
        killed_anywhere(&person, &[Act::Apply, Act::Restore], &[Act::Abandon]);
        killed_anywhere(&person, &[Act::Apply, Act::Restore], &[Act::Destroy, Act::Apply]);
    }
}

#[test]
fn deleting_the_journal_during_a_restore_causes_no_unapproved_rollback() {
    let person = Person::with(3, false);
    killed_anywhere(&person, &[Act::Apply, Act::Restore], &[Act::DeleteJournal, Act::Apply]);
    killed_anywhere(&person, &[Act::Apply, Act::Restore], &[Act::Destroy, Act::DeleteJournal, Act::Apply]);
}

#[test]
fn restore_previous_without_a_journal_starts_every_member() {
    let after = [Act::DeleteJournal, Act::Previous];
    killed_anywhere(&Person::with(3, false), &[Act::Apply, Act::Restore], &after);
}

/// Each once ended in advice that led nowhere, or in a false `status`.
#[test]
fn following_the_advice_reaches_no_dead_end_after_runs_are_killed() {
    let grown_during_an_upgrade = [2195, 8004, 17514];
    let destroyed_while_created = [2859, 12140, 12920, 16855];
    let two_volumes_lost_without_a_journal = [9039, 16230, 18208, 19401];
    let hibernating_without_a_journal = [6802, 6880, 7819, 14920];
    let seeds = [
        &grown_during_an_upgrade[..],
        &destroyed_while_created,
        &two_volumes_lost_without_a_journal,
        &hibernating_without_a_journal,
    ];
    nothing_wrong(
        &seeds
            .concat()
            .into_iter()
            .filter_map(|seed| history_with_only_kills(seed).err())
            .collect::<Vec<_>>(),
    );
}

/// Each once ended in a dead end, or without a route back.
#[test]
fn following_the_advice_reaches_no_dead_end_after_failed_steps_and_manual_edits() {
    let seeds =
        [93, 324, 1401, 1682, 2307, 6726, 7540, 8645, 8969, 9629, 10538, 11097, 11431, 14235, 17360, 19070];
    nothing_wrong(&seeds.into_iter().filter_map(|seed| history(seed).err()).collect::<Vec<_>>());
}

/// Both histories restore into a new stack, are killed, and then ask for a prefix.
#[test]
fn prefix_restore_writes_nothing_to_a_restored_cluster_that_never_started() {
    nothing_wrong(
        &[616, 3386].into_iter().filter_map(|seed| history_with_only_kills(seed).err()).collect::<Vec<_>>(),
    );
}

#[test]
fn second_move_includes_writes_made_after_returning_to_the_source() {
    let after = [Act::Destroy, Act::GoBackToSource, Act::Move];
    killed_anywhere(&Person::with(1, true), &[Act::Move], &after);
}

/// A person with a running stack, whose clients have written since a restore.
fn after_a_restore(members: usize, caller: Caller) -> Person {
    let mut person = Person::with(members, false);
    person.does(Act::Apply, None).expect("a new stack");
    person.hazards.caller = caller;
    person.does(Act::Restore, None).expect("a restore");
    person
}

#[track_caller]
fn does_all(person: &mut Person, caller: Caller, acts: &[Act]) {
    for act in acts {
        person.hazards.caller = caller;
        person.does(*act, None).unwrap_or_else(|why| panic!("{why}\n{}", person.diary.join("\n")));
    }
}

#[test]
fn stale_bootstrap_config_map_does_not_start_old_data_without_an_allowance() {
    for restorer in [Caller::Person, Caller::EarlierRelease] {
        for also in [&[][..], &[Act::Apply], &[Act::DeleteJournal]] {
            let mut person = after_a_restore(3, restorer);
            let acts = [&[Act::Hibernate, Act::RestoreConfigMap], also, &[Act::Hibernate]].concat();
            does_all(&mut person, Caller::ChartJob, &acts);
            assert_eq!(person.world.leader(), None);
            assert_eq!(person.require_route_back(), Ok(()), "{}", person.diary.join("\n"));
        }
    }
}

#[test]
fn wrong_data_directory_in_the_bootstrap_config_map_blocks_the_plan_and_suggests_a_patch() {
    let mut person = after_a_restore(3, Caller::Person);
    person
        .world
        .edit(&person.world.desired.names.bootstrap(), |body| body["data"]["data-folder"] = "data".into());
    assert_eq!(person.world.plan().blocked[0].code, "plan::other_data_folder");
    let Some(Remedy::Kubectl { arguments, .. }) = person.reads_status().unwrap().remedy else {
        panic!("no patch is advised")
    };
    assert!(arguments.last().unwrap().contains(&person.world.read().data_dirs.in_use));
}

#[test]
fn keeping_old_data_that_was_started_manually_requires_the_rollback_allowance() {
    let mut person = after_a_restore(1, Caller::Person);
    does_all(&mut person, Caller::Person, &[Act::StopByHand, Act::RestoreConfigMap]);
    person.world.scale(1);
    person.world.let_time_pass(10);
    assert!(person.world.leader().is_some());
    assert!(person.world.plan().needs().rollback);
    assert!(person.reads_status().unwrap().attention.texts().concat().contains("--restore previous"));
}

#[test]
fn pvc_annotation_overrides_a_stale_journal_and_bootstrap_config_map() {
    let mut person = Person::with(3, false);
    does_all(&mut person, Caller::Person, &[Act::Apply]);
    let old_journal = person.world.read().journal.clone();
    does_all(&mut person, Caller::Person, &[Act::Restore, Act::StopByHand, Act::RestoreConfigMap]);
    person.world.by_hand(|state| state.journal = old_journal);
    assert!(person.world.plan().needs().rollback);
    assert_eq!(person.require_route_back(), Ok(()));
}

#[test]
fn stale_pvc_annotation_from_an_earlier_release_does_not_decide_which_data_starts() {
    let mut person = after_a_restore(1, Caller::Person);
    does_all(&mut person, Caller::EarlierRelease, &[Act::Previous, Act::Destroy]);
    // The journal shows that the earlier release has gone back.
    assert!(!person.world.plan().needs().rollback);
    does_all(&mut person, Caller::ChartJob, &[Act::DeleteJournal, Act::Apply]);
    assert_eq!(person.world.leader(), None);
}

#[test]
fn restored_stack_wakes_from_hibernation_without_allow_rollback() {
    for restorer in [Caller::Person, Caller::EarlierRelease] {
        let mut person = after_a_restore(3, restorer);
        let replace = Intent { replace: ["orders-0".to_owned()].into(), ..Intent::default() };
        person.hazards.caller = Caller::ChartJob;
        assert_eq!(person.types(&replace, None), Ok(true));
        does_all(&mut person, Caller::ChartJob, &[Act::Hibernate, Act::Hibernate]);
        assert!(person.world.leader().is_some(), "{}", person.diary.join("\n"));
    }
}

#[test]
fn destroy_keeps_moved_data_that_may_have_accepted_writes() {
    let after = [Act::DisarmCopy, Act::StopByHand, Act::Destroy, Act::GoBackToSource, Act::Move];
    killed_anywhere(&Person::with(1, true), &[Act::Move], &after);
}

#[test]
fn original_data_is_recoverable_after_two_interrupted_restores() {
    let mut start = Person::with(1, false);
    does_all(&mut start, Caller::Person, &[Act::Apply]);
    let switched = (0..100).find_map(|call| {
        let mut person = start.clone();
        person.does(Act::Restore, Some(call)).expect("a restore");
        let has_switched = person.world.read().data_dirs.in_use != "data";
        has_switched.then_some(person)
    });
    killed_anywhere(&switched.expect("the restore switches folders"), &[Act::Restore], &[]);
}

#[test]
fn advice_has_no_dead_end_if_the_first_member_loses_its_pvc_during_a_restore_or_move() {
    killed_anywhere(&Person::with(3, false), &[Act::Apply, Act::Restore], &[Act::LoseFirstVolume]);
    killed_anywhere(&Person::with(1, true), &[Act::Move], &[Act::LoseFirstVolume]);
}

#[test]
fn partly_restored_in_memory_cluster_does_not_serve_clients_without_approval() {
    killed_anywhere(&Person::in_memory(), &[Act::Restore], &[Act::DeleteJournal, Act::Apply]);
    killed_anywhere(&Person::in_memory(), &[Act::Restore], &[Act::KeyRestore]);
}
