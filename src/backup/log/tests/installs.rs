//! What is deleted and what is restored when several installs have the same cluster ID.

use std::assert_matches;

use super::choosing::{at, install, saved_by, snapshot, timeline, unproven};
use crate::{
    backup::{
        log::{
            Error,
            catalog::{Catalog, name},
            notes::Note,
            retention::{Reason, Retention},
            timeline::Timeline,
            upkeep::own_timelines,
        },
        snapshot::StoredSnapshot,
    },
    value::{install::Install, member::Id},
    world::observed::ancestry::Origin,
};

const KEEP_ONE: Retention = Retention { keep: Some(1), keep_daily: None, since: None, held: Vec::new() };

fn streamed_by(install: &Install, from: i64, to: i64) -> Timeline {
    let notes = vec![Note::Began(Origin::First), Note::Install(install.mark(Id(1)).unwrap())];
    Timeline { notes, ..timeline(1, from, to) }
}

/// Takes the snapshots oldest first.
fn catalog(snapshots: &[StoredSnapshot], timelines: &[Timeline]) -> Catalog {
    Catalog::new(snapshots.iter().rev().cloned().collect(), timelines.to_vec(), None)
}

/// Returns the snapshot that `latest` picks, or the snapshots that it offers.
fn latest(snapshots: &[StoredSnapshot]) -> Vec<String> {
    match catalog(snapshots, &[]).resolve_latest() {
        Ok(chosen) => Vec::from_iter(chosen.map(|snapshot| snapshot.path)),
        Err(Error::Undecided { choices, .. }) => choices.into_iter().map(|(path, _)| path).collect(),
        Err(other) => panic!("{other}"),
    }
}

#[test]
fn install_with_a_fixed_token_keeps_unmarked_snapshots_and_those_of_other_installs() {
    use Reason::{Keep, OtherHistory, OtherInstall, Unmarked};
    let own = install("a", &[]);
    let all = [snapshot(1, 1), saved_by(&install("b", &[]), 2), saved_by(&own, 3), saved_by(&own, 4)];
    assert_eq!(
        KEEP_ONE.reasons(&catalog(&all, &[]), "1-4", &own),
        [vec![Keep], vec![], vec![OtherHistory, OtherInstall], vec![OtherHistory, Unmarked]]
    );
}

#[test]
fn install_with_a_random_id_prunes_unmarked_snapshots_even_after_its_token_is_gone() {
    let all = [snapshot(1, 1), saved_by(&install("a", &[1]), 2), saved_by(&install("a", &[]), 3)];
    let deleted = KEEP_ONE.outdated(&catalog(&all, &[]), "1-3", &install("a", &[]));
    assert_eq!(Vec::from_iter(deleted.iter().map(name)), ["1-2", "1-1"]);
}

#[test]
fn latest_offers_a_choice_only_if_installs_compete() {
    let [fixed_a, fixed_b] = ["a", "b"].map(|id| install(id, &[]));
    let [random_a, random_b] = ["a", "b"].map(|id| install(id, &[1]));
    let unmarked = Install::default();
    for (savers, expected) in [
        (&[&unmarked, &fixed_a, &unmarked, &fixed_a][..], &["1-4"][..]),
        (&[&fixed_a, &fixed_b], &["1-2", "1-1"]),
        (&[&unmarked, &fixed_a, &unmarked, &fixed_b], &["1-4", "1-3"]),
        // The journal was deleted, or a backup tool restored the namespace.
        (&[&random_a, &random_a, &random_b], &["1-3"]),
        // A clone runs beside the original.
        (&[&random_a, &random_b, &random_a, &random_b], &["1-4", "1-3"]),
    ] {
        let all = Vec::from_iter(savers.iter().zip(1..).map(|(saver, hours)| saved_by(saver, hours)));
        assert_eq!(latest(&all), expected, "{savers:?}");
    }
}

#[test]
fn refusal_to_choose_between_installs_names_them_and_claims_no_lost_writes() {
    let [first, restored] = ["a", "b"].map(|id| install(id, &[]));
    let refusal = |snapshots: &[StoredSnapshot]| match catalog(snapshots, &[]).resolve_latest() {
        Err(Error::Undecided { what, choices }) => format!("{what} {choices:?}"),
        _ => panic!("a snapshot was chosen"),
    };
    let conflict = refusal(&[saved_by(&first, 1), saved_by(&restored, 2)]);
    for words in ["two installations", "installation a:", "installation b:"] {
        assert!(conflict.contains(words) && !conflict.contains("every write"), "{conflict}");
    }
    assert!(
        refusal(&[saved_by(&first, 1), snapshot(1, 2), saved_by(&restored, 3)]).contains("two installations")
    );
    assert!(
        refusal(&[saved_by(&first, 1), snapshot(2, 2)]).contains("no single snapshot contains every write")
    );

    let streamed = catalog(&[saved_by(&first, 2), saved_by(&restored, 4)], &[streamed_by(&first, 1, 5)]);
    let Err(Error::Undecided { what, choices }) = streamed.end() else { panic!("an end was chosen") };
    assert!(what.contains("two installations"), "{what}");
    assert!(choices.iter().all(|(_, choice)| choice.contains("It may leave out")), "{choices:?}");
}

#[test]
fn end_is_chosen_across_the_first_mark_but_not_between_two_installs() {
    let own = install("a", &[]);
    let other = install("b", &[]);
    let upgraded = catalog(&[snapshot(1, 2), saved_by(&own, 4)], &[streamed_by(&own, 1, 5)]);
    assert_eq!(upgraded.end().unwrap().1.saved_at, at(5));

    let shared = catalog(&[saved_by(&own, 2), saved_by(&other, 4)], &[streamed_by(&own, 1, 5)]);
    assert_eq!(Vec::from_iter(shared.timelines[0].bases.iter().map(name)), ["1-2"]);
    assert_matches!(shared.end(), Err(Error::Undecided { choices, .. }) if choices.len() == 2);
}

#[test]
fn install_prunes_only_its_own_timelines() {
    let timelines =
        [streamed_by(&install("a", &[]), 7, 8), streamed_by(&install("b", &[]), 4, 5), timeline(1, 1, 2)];
    let all = catalog(&[], &timelines);
    let starts = |pruner| Vec::from_iter(own_timelines(&all, &pruner).iter().map(|log| log.name.start));
    assert_eq!([starts(install("a", &[])), starts(install("a", &[1]))], [vec![700], vec![700, 100]]);
}

#[test]
fn latest_mentions_a_newer_unusable_file_and_an_install_that_it_takes_for_a_predecessor() {
    let truncated = StoredSnapshot { unusable: Some("truncated".into()), ..unproven(1, 3) };
    let all = catalog(&[saved_by(&install("a", &[1]), 1), saved_by(&install("b", &[1]), 2), truncated], &[]);
    let latest = all.resolve_latest().unwrap().unwrap();
    let notes = all.describe_skipped_backups(Some(&latest));
    assert_eq!((latest.path.as_str(), notes[0].as_str()), ("1-2", "truncated"));
    let other = all.describe_other_install(&latest).unwrap();
    assert!(other.contains("most recently `1-1`"), "{other}");
}
