//! Warnings that several plans share are shown once, with the stacks that they concern.

use etcdctl_stack::{
    output::render::{self, SharedWarnings, View},
    plan::{Warning, WarningCode},
};

use crate::{WIDE, finished, fits, plans::usual_view, shows, worlds};

fn risk(message: &str) -> Warning {
    WarningCode::TooFewNodes.warning(message)
}

/// Renders the shared warnings of the stacks `0.toml`, `1.toml` and so on.
fn rendered(plans: &[Vec<Warning>]) -> String {
    let files: Vec<String> = (0..plans.len()).map(|number| format!("{number}.toml")).collect();
    let groups = SharedWarnings::find(plans.iter().map(Vec::as_slice));
    render::shared_warnings(&groups, &Vec::from_iter(files.iter().map(String::as_str)), WIDE)
}

/// Renders a fleet of 500 stacks, of which those that `is_concerned` selects have a warning.
fn large_fleet(is_concerned: impl Fn(usize) -> bool) -> String {
    let warnings = |number| Vec::from_iter(is_concerned(number).then(|| risk("look")));
    rendered(&Vec::from_iter((0..500).map(warnings)))
}

#[test]
fn warnings_of_the_same_stacks_share_a_heading_and_harm_comes_first() {
    let harm = WarningCode::BackupsDeleted.warning("harm");
    let plans = [
        vec![risk("first"), risk("own"), risk("second")],
        vec![harm.clone(), risk("first"), risk("second")],
        vec![harm],
    ];
    shows(
        &rendered(&plans),
        "Warnings for 2 stacks: 1.toml, 2.toml\n! harm\n\n\
         Warnings for 2 stacks: 0.toml, 1.toml\n! first\n! second\n\n",
    );
}

#[test]
fn warning_is_not_shared_if_one_plan_repeats_it_or_if_the_codes_differ() {
    let plans = [vec![risk("look"), risk("look")], vec![WarningCode::CaExpiring.warning("look")]];
    shows(&rendered(&plans), "");
}

#[test]
fn large_fleet_names_the_concerned_stacks_or_the_others_whichever_are_fewer() {
    shows(&large_fleet(|_| true), "Warnings for all 500 plans\n! look\n\n");
    shows(
        &large_fleet(|number| number != 7 && number != 300),
        "Warnings for all 500 plans except: 7.toml, 300.toml\n! look\n\n",
    );
    let half = large_fleet(|number| number % 2 == 0);
    assert!(half.starts_with("Warnings for 250 stacks: 0.toml, 2.toml,"), "{half}");
    assert_eq!(half.matches(".toml").count(), 250);
    fits(&half, WIDE.width);
}

#[test]
fn plan_keeps_its_own_warnings_and_points_to_the_shared_ones() {
    let mut plan = worlds::restart();
    plan.warnings = vec![risk("common"), risk("own")];
    let plan = finished(&plan);
    let text = render::plan(&plan, View { shared_warnings: &[&plan.warnings[0]], ..usual_view() }, WIDE);
    assert!(
        text.contains("\n\n! own\n! 1 warning shared with other stacks: see below the plans\n\n"),
        "{text}"
    );
    assert!(!text.contains("common"), "{text}");
}
