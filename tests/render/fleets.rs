//! Pull request comments that cover hundreds of stacks. Equivalent plans are grouped and shown
//! once.

use etcdctl_stack::{
    output::{plan_file::PlanFile, render::Limit},
    plan::{Draft, WarningCode},
    review::comment::{Marker, State},
};

use crate::{
    markdowns::{body, conflict, is_as_kept, saved},
    worlds,
};

/// The plan of `orders`, for another stack.
fn of(number: usize, plan: &Draft) -> (PlanFile, State) {
    let name = format!("{}-{number:03}", ["billing", "search", "sessions", "users"][number % 4]);
    let context = ["prod-eu", "prod-us"][number % 2];
    let text =
        serde_json::to_string(plan).expect("JSON").replace("orders", &name).replace("prod-eu", context);
    let plan = serde_json::from_str(&text).expect("a plan");
    (saved(&format!("stacks/{context}/{name}.toml"), plan), State::Planned)
}

/// A restart in which another member leads, and so goes last.
fn with_other_leader() -> Draft {
    let text = serde_json::to_string(&worlds::restart()).expect("JSON");
    let text =
        text.replace("orders-0", "orders-x").replace("orders-2", "orders-0").replace("orders-x", "orders-2");
    serde_json::from_str(&text).expect("a plan")
}

fn rows(plans: &[Draft]) -> Vec<String> {
    let plans: Vec<_> = plans.iter().enumerate().map(|(number, plan)| of(number, plan)).collect();
    let text = body(&plans, Limit::GITHUB).text;
    let rows = text.lines().skip_while(|line| !line.starts_with("|---")).skip(1);
    rows.take_while(|line| !line.is_empty()).map(str::to_owned).collect()
}

#[test]
fn comment_groups_identical_plans_of_two_hundred_stacks_and_keeps_every_digest() {
    let plan = |number: usize| match number {
        17 => conflict(),
        40 => worlds::shrink(),
        41..=46 => worlds::restart_alone(),
        190.. => worlds::unchanged(),
        _ if number.is_multiple_of(3) => with_other_leader(),
        _ => worlds::restart(),
    };
    let body = body(&(0..200).map(|number| of(number, &plan(number))).collect::<Vec<_>>(), Limit::GITHUB);
    assert!(!body.truncated);
    assert_eq!(Marker::read(&body.text).expect("a marker").stacks.len(), 200);
    is_as_kept("two-hundred", body.text.split_once('\n').expect("a marker").1);
}

#[test]
fn comment_does_not_group_plans_with_reviewable_differences() {
    assert_eq!(rows(&[worlds::restart(), with_other_leader()]).len(), 1);
    let edits: [fn(&mut Draft); 5] = [
        |plan| plan.changes[0].fields[0].after = Some("elsewhere/etcd:v3.6.18".into()),
        |plan| plan.changes[0].fields[0].before = Some("registry.k8s.io/etcd:v3.6.14".into()),
        |plan| plan.warnings.push(WarningCode::Saved.warning("look")),
        |plan| drop(plan.steps.pop()),
        |plan| plan.complete = false,
    ];
    for (number, edit) in edits.into_iter().enumerate() {
        let mut other = worlds::restart();
        edit(&mut other);
        assert_eq!(rows(&[worlds::restart(), other]).len(), 2, "edit {number}");
    }
}

#[test]
fn comment_does_not_group_plans_whose_hidden_values_differ() {
    let with = |value: &str| {
        let mut plan = worlds::restart();
        plan.changes[0].fields =
            vec![worlds::field("spec.template.spec.containers[etcd].env[GOGC]", None, Some(value.into()))];
        plan
    };
    assert_eq!(rows(&[with("50"), with("900"), with("50")]).len(), 2);
}

#[test]
fn comment_says_how_many_plans_cannot_be_approved_when_their_digests_do_not_fit() {
    let fleet = |size: usize| {
        body(&(0..size).map(|number| of(number, &worlds::restart())).collect::<Vec<_>>(), Limit::GITHUB)
    };
    assert!(!fleet(280).truncated);
    let body = fleet(500);
    let left = 500 - Marker::read(&body.text).expect("a marker").stacks.len();
    assert!(
        Limit::GITHUB.holds(&body.text)
            && body.text.contains(&format!("{left} plans cannot be approved here"))
    );
}

fn warning_about(message: &str, plan: Draft) -> Draft {
    Draft { warnings: vec![WarningCode::Saved.warning(message)], ..plan }
}

#[test]
fn comment_shows_a_warning_of_different_plans_once_with_their_stacks() {
    let mut plans = vec![
        of(0, &warning_about("take care", worlds::restart())),
        of(1, &warning_about("take care", worlds::shrink())),
    ];
    let text = body(&plans, Limit::GITHUB).text;
    assert_eq!(text.matches("take care").count(), 1, "{text}");
    assert!(text.contains("> Warnings for all 2 stacks:\n>\n> - take care\n"), "{text}");
    assert_eq!(text.matches("1 warning shared with other stacks").count(), 2, "{text}");
    plans.push(of(2, &worlds::restart_alone()));
    let text = body(&plans, Limit::GITHUB).text;
    let stacks = "The 2 stacks with these warnings</summary>\n\n\
                  - in `prod-eu`: `billing-000`\n- in `prod-us`: `search-001`\n\n";
    assert!(text.matches("take care").count() == 1 && text.contains(stacks), "{text}");
}

#[test]
fn comment_keeps_a_warning_in_a_section_where_it_stands_for_other_stacks() {
    let restart = warning_about("look at orders", worlds::restart());
    let plans =
        [of(0, &restart), of(1, &restart), of(2, &warning_about("look at billing-000", worlds::shrink()))];
    let text = body(&plans, Limit::GITHUB).text;
    assert!(text.matches("look at ").count() == 2 && !text.contains("Warnings for"), "{text}");
}

#[test]
fn comment_leaves_shared_warnings_in_the_sections_if_they_would_crowd_out_the_plans() {
    let long = |number| WarningCode::Saved.warning(format!("{number}: {}", "take care ".repeat(40)));
    let with_warnings = |plan| Draft { warnings: (0..45).map(long).collect(), ..plan };
    let plans = [of(0, &with_warnings(worlds::restart())), of(1, &with_warnings(worlds::shrink()))];
    let text = body(&plans, Limit::GITHUB).text;
    assert!(Limit::GITHUB.holds(&text) && !text.contains("shared with other stacks"), "{text}");
}
