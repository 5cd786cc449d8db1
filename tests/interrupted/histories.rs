//! Whole histories of a person who does not always resume: up to eight commands, each of which may be killed
//! at any call, while clients write to whatever serves. In every history:
//!
//! - no acknowledged write is missing from what is served, unless a plan said so and got its allowance;
//! - the source of a move and its copy never both accept writes;
//! - what `status` says about serving is true, and its advice ends in a serving cluster or in a question.
//!
//! The histories are the same each time. `HISTORIES=n` takes that many, from the seed in `SEEDS` on.

mod advice;
mod dice;
mod person;

use std::collections::BTreeMap;

use advice::End;
use dice::Dice;
use person::{Act, Person};

use crate::drive::{nothing_wrong, stride};

/// The end of the history with this seed, or what went wrong in it.
fn history(seed: usize) -> Result<End, String> {
    let mut person = Person::new(Dice::with(seed));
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
fn an_interrupted_restore_is_never_served_by_a_command_that_gives_it_up() {
    for members in [1, 3] {
        let person = Person::with(members, false);
        killed_anywhere(&person, &[Act::Apply, Act::Restore], &[Act::Abandon]);
        killed_anywhere(&person, &[Act::Apply, Act::Restore], &[Act::Destroy, Act::Apply]);
    }
}

#[test]
fn that_also_holds_without_the_journal() {
    let person = Person::with(3, false);
    killed_anywhere(&person, &[Act::Apply, Act::Restore], &[Act::DeleteJournal, Act::Apply]);
    killed_anywhere(&person, &[Act::Apply, Act::Restore], &[Act::Destroy, Act::DeleteJournal, Act::Apply]);
}

#[test]
fn the_way_back_without_the_journal_starts_every_member() {
    let after = [Act::DeleteJournal, Act::Previous];
    killed_anywhere(&Person::with(3, false), &[Act::Apply, Act::Restore], &after);
}

/// Each once ended in advice that led nowhere, or in a false `status`.
#[test]
fn the_advice_ends_after_rare_histories() {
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
    nothing_wrong(&seeds.concat().into_iter().filter_map(|seed| history(seed).err()).collect::<Vec<_>>());
}

/// Both histories restore into a new stack, are killed, and then ask for a prefix.
#[test]
fn keys_are_not_put_back_into_a_restore_that_has_not_started() {
    nothing_wrong(&[616, 3386].into_iter().filter_map(|seed| history(seed).err()).collect::<Vec<_>>());
}

#[test]
fn a_move_after_the_advised_way_back_has_the_writes_since() {
    let after = [Act::Destroy, Act::GoBackToSource, Act::Move];
    killed_anywhere(&Person::with(1, true), &[Act::Move], &after);
}
