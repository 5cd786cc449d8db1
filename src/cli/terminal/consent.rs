//! Checks the `--allow` flags against a plan, and asks the user to confirm the plan.

use std::io;

use super::output::Output;
use crate::{
    cli::exit::Exit,
    clients::input,
    desired::{Names, ORDINALS},
    plan::{Allowances, Grants, Plan},
    report::Unfinished,
    value::{
        limit,
        message::{Message, message},
        object::Named,
    },
    world::observed::journal::Ending,
};

/// Returns an error message and a help text if an `--allow` flag names something that the plan does not delete. Such a
/// flag shows that the user expects a different plan.
///
/// The check is relaxed when resuming, because the interrupted run may already have deleted the PVC or object.
pub fn explain_unneeded_allowance(
    allowances: &Allowances,
    plan: &Plan,
    names: &Names,
    unfinished: Option<&Unfinished>,
) -> Option<(String, String)> {
    if plan.is_empty() || !plan.is_applicable() {
        return None;
    }
    let may_be_deleted_already =
        |pvc: &String| unfinished.is_some() && (0..ORDINALS).any(|ordinal| names.pvc(ordinal).name == *pvc);
    let (pvcs, objects) = allowances.named_but_not_deleted(plan);
    let pvcs: Vec<String> = pvcs.into_iter().filter(|pvc| !may_be_deleted_already(pvc)).collect();
    let objects = if unfinished.is_some() { Vec::new() } else { objects };
    if !pvcs.is_empty() {
        let what = format!("--allow-data-loss names {}, which the plan does not delete", pvcs.join(", "));
        let at_risk = plan.grants().pvcs_at_risk();
        let help = match plan.grants().deleted_pvcs().as_slice() {
            [] if !at_risk.is_empty() => format!("the plan risks the data of {}", at_risk.join(", ")),
            [] => "remove the flag: the plan deletes no data".to_owned(),
            pvcs => format!("the plan deletes the data of {}", pvcs.join(", ")),
        };
        return Some((what, help));
    }
    (!objects.is_empty()).then(|| {
        let what = format!("--allow-delete names {}, which the plan does not delete", join_names(&objects));
        let help = match Vec::from_iter(plan.needs().delete).as_slice() {
            [] => "remove the flag: no step of this plan needs --allow-delete".to_owned(),
            all if !plan.grants().safeguards().is_empty() => {
                format!("the plan needs the flag for {}", join_names(all))
            }
            objects => format!("the plan deletes {}", join_names(objects)),
        };
        (what, help)
    })
}

fn join_names(objects: &[Named]) -> String {
    objects.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

/// Fails if the plan needs an allowance that was not given, and prints the flags to add.
pub fn require_allowances(allowances: &Allowances, plan: &Plan, output: &Output) -> Result<(), Exit> {
    let missing = allowances.missing(plan).flags();
    if missing.is_empty() {
        return Ok(());
    }
    let flags = missing.join(" ");
    let (start, advice) = match plan.lost_cluster_warning() {
        Some(warning) => (
            "Nothing was changed: ",
            message!("{warning}. To start empty anyway, add {flags}", warning = warning.message, flags),
        ),
        None if plan.once.needed.is_some() => (
            "Nothing was changed. ",
            message!("To allow it, use the token above, or apply this stack by itself with {flags}", flags),
        ),
        None => ("Nothing was changed. ", message!("To allow it, add {flags}", flags)),
    };
    output.say_wrapped(&output.progress.bad(start), 2, advice);
    Err(Exit::Blocked)
}

/// Asks the user to confirm the plan, and fails if they decline.
///
/// To destroy or release the stack, the user must type its name instead of `yes`. The name is also required for
/// data loss, a deletion, a safeguard or a rollback, unless a flag already allows it.
pub fn confirm_plan(allowances: &Allowances, plan: &Plan, output: &Output) -> Result<(), Exit> {
    let missing = allowances.missing(plan);
    let pvcs = missing.deleted_pvcs();
    let data = (!pvcs.is_empty()).then(|| format!("the data of {}", pvcs.join(", ")));
    let objects = missing.describe_deleted_objects();
    let objects = (!objects.is_empty()).then(|| objects.join(", "));
    let deletions: Vec<String> = data.into_iter().chain(objects).collect();
    let (question, expected_answer) = if let Some(end) = plan.resolved_intent.end {
        (destroy_or_release_prompt(end, &deletions, &plan.stack), plan.stack.as_str())
    } else if deletions.is_empty() && missing.rolls_back() {
        (rollback_prompt(plan), plan.stack.as_str())
    } else if deletions.is_empty() && missing.has_lasting_effect() {
        (name_prompt(&restart_notice(plan), &plan.stack).trim_start().to_owned(), plan.stack.as_str())
    } else if deletions.is_empty() {
        (format!("Apply this plan?{} Only `yes` will be accepted:", restart_notice(plan)), "yes")
    } else {
        (deletion_prompt(&deletions, plan), plan.stack.as_str())
    };
    let question = message!(
        "{safeguards}{autoscaler}{question}",
        safeguards = safeguard_warnings(plan),
        autoscaler = autoscaler_warning(&missing.pvcs_at_risk()),
        question
    );
    if prompt_for_answer(question, expected_answer, output) {
        return Ok(());
    }
    output.say("Nothing was changed.");
    Err(Exit::Error)
}

/// Returns a warning for each safeguard that the plan gives up. The message is empty if there is none.
fn safeguard_warnings(plan: &Plan) -> Message {
    let warning = |safeguard| {
        message!(
            "In stack `{stack}`, {effect}. ",
            stack = plan.stack,
            effect = plan.explain_safeguard(safeguard)
        )
    };
    Message::join(plan.safeguards_given_up().into_iter().map(warning), "")
}

/// Returns a warning that the autoscaler may delete the data of these PVCs, or an empty string if there are none.
fn autoscaler_warning(pvcs: &[String]) -> String {
    match pvcs {
        [] => String::new(),
        pvcs => {
            format!("The autoscaler may delete the data of {} when it removes empty nodes. ", pvcs.join(", "))
        }
    }
}

/// Builds the prompt for a plan after which clients may see older data.
fn rollback_prompt(plan: &Plan) -> String {
    if plan.replaces_lost_cluster() {
        return name_prompt(
            "Clients get an EMPTY cluster, without the data of any earlier cluster.",
            &plan.stack,
        );
    }
    let what = "Clients may see older data: recent writes may be missing. The members' current data stays on \
                their volumes.";
    name_prompt(&format!("{what}{}", restart_notice(plan)), &plan.stack)
}

/// Builds the prompt for a plan that permanently deletes data or objects.
fn deletion_prompt(deletions: &[String], plan: &Plan) -> String {
    let deletions = deletions.join(", and ");
    let older = if plan.grants().rolls_back() {
        " Clients may see older data: recent writes may be missing."
    } else {
        ""
    };
    name_prompt(&format!("This permanently deletes {deletions}.{older}{}", restart_notice(plan)), &plan.stack)
}

/// Describes the plan's restarts and downtime in a sentence with a leading space. Empty if there are neither.
fn restart_notice(plan: &Plan) -> String {
    let down = match plan.grants().downtime().len() {
        0 => "",
        1 => ", and the cluster is unavailable during the restart",
        _ => ", and the cluster is unavailable while they restart",
    };
    match plan.restarts().as_slice() {
        [] => plan.pause().map_or_default(|when| format!(" The cluster is unavailable {when}.")),
        members => format!(" This plan restarts {}{down}.", members.join(", ")),
    }
}

/// Builds the prompt for applying several plans together.
pub fn prompt_for_several_plans(plans: &[&Plan]) -> Message {
    let all = Grants(plans.iter().flat_map(|plan| plan.grants().0).collect());
    let restarted: Vec<&str> = plans.iter().flat_map(|plan| plan.restarts()).collect();
    let stacks_where = |has_effect: fn(Grants) -> bool| {
        let affected = plans.iter().filter(|plan| has_effect(plan.grants()));
        Vec::from_iter(affected.map(|plan| plan.stack.as_str())).join(", ")
    };
    let costs = [
        ("They permanently delete the data of", all.deleted_pvcs().join(", ")),
        ("They permanently delete", all.describe_deleted_objects().join(", ")),
        ("The autoscaler may delete the data of", all.pvcs_at_risk().join(", ")),
        ("They restart", restarted.join(", ")),
        ("Clients of these stacks may see older data:", stacks_where(|grants| grants.rolls_back())),
        ("These stacks will be unavailable:", stacks_where(|grants| !grants.downtime().is_empty())),
    ];
    let costs = costs.iter().filter(|(_, names)| !names.is_empty());
    let costs: String = costs.map(|(what, names)| format!(" {what} {names}.")).collect();
    let stacks: Vec<&str> = plans.iter().map(|plan| plan.stack.as_str()).collect();
    let safeguards = Message::join(plans.iter().map(|plan| safeguard_warnings(plan)), "");
    message!(
        "{safeguards}Apply the plans of {stacks}?{costs} Only `yes` will be accepted:",
        safeguards,
        stacks = stacks.join(", "),
        costs
    )
}

/// Builds the prompt for a plan that destroys or releases a stack.
fn destroy_or_release_prompt(end: Ending, deletions: &[String], stack: &str) -> String {
    let what = match (end, deletions) {
        (Ending::Destroy, []) => format!("This deletes stack `{stack}`: its cluster becomes unavailable."),
        (Ending::Destroy, deletions) => {
            let deletions = deletions.join(", and ");
            format!(
                "This deletes stack `{stack}`, makes its cluster unavailable, and permanently deletes {deletions}."
            )
        }
        (Ending::Release, _) => {
            format!(
                "This releases stack `{stack}`: nothing restarts and no data is deleted, but etcdctl-stack no longer \
                 manages it."
            )
        }
    };
    name_prompt(&what, stack)
}

/// Builds a prompt that says `what` will happen, and asks the user to type the stack's name.
pub fn name_prompt(what: &str, stack: &str) -> String {
    format!("{what} Type the stack's name, `{stack}`, to confirm:")
}

/// Prints the question, and returns true if the user types the expected answer.
pub fn prompt_for_answer(question: impl Into<Message>, expected_answer: &str, output: &Output) -> bool {
    output.say_rendered(&format!("\n{}", output.progress.wrap("", 0, output.with_target(question))));
    match input::line(io::stdin().lock(), limit::ANSWER) {
        Ok(answer) => answer.is_some_and(|answer| answer.trim() == expected_answer),
        Err(error) => {
            output.error(format!("cannot read the answer: {error}"), None);
            false
        }
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;
    use crate::{
        desired::desired,
        plan::{Cost, Flag, Intent, PlanInputs, Step, WarningCode, plan},
        stack::{Stack, parse_and_check},
        value::safeguard::Safeguard,
        world::{observed::journal::StepCount, recording::Recording},
    };

    fn stack() -> Stack {
        let text = "[stack]\nname = \"orders\"\nnamespace = \"etcd-orders\"\n";
        parse_and_check("orders.toml", text).unwrap().stack
    }

    /// Builds a plan that only deletes the data of one PVC.
    fn plan_deleting_pvc(pvc: &str) -> Plan {
        let observed = Recording::read(include_str!("../../../state/quickstart.json")).unwrap().observed();
        let costs = vec![Cost::DataLoss { pvc: pvc.into() }];
        let step = Step { costs, ..Step::new("delete it", Vec::new()) };
        let made =
            plan(PlanInputs::new(&desired(&stack()), &observed, &Intent::default(), Timestamp::UNIX_EPOCH));
        made.edited(|plan| {
            plan.steps = vec![step];
            plan.blocked.clear();
            plan.failed_reads.clear();
            plan.changes.clear();
        })
    }

    #[test]
    fn prompt_explains_a_safeguard_and_does_not_list_it_as_a_deleted_object() {
        let plan = plan_deleting_pvc("a").edited(|plan| {
            plan.steps[0].costs =
                vec![Cost::Safeguard { safeguard: Safeguard::BackupHistory, needs_consent: true }];
            plan.warnings = vec![WarningCode::BackupsDeleted.warning("backups will be deleted")];
        });
        assert_eq!(
            prompt_for_several_plans(&[&plan]).text(),
            "In stack `orders`, backups will be deleted. Apply the plans of orders? Only `yes` will be accepted:"
        );
    }

    fn allow(pvcs: &[&str]) -> Allowances {
        pvcs.iter().map(|pvc| Flag::DataLoss((*pvc).to_owned())).collect()
    }

    #[test]
    fn allow_data_loss_is_rejected_for_a_pvc_that_the_plan_does_not_delete() {
        let plan = plan_deleting_pvc("data-orders-4");
        let names = Names::of(&stack());
        let wrong = |pvcs: &[&str]| explain_unneeded_allowance(&allow(pvcs), &plan, &names, None);
        assert_eq!(wrong(&["data-orders-4"]), None);
        let (what, help) = wrong(&["data-orders-4", "data-orders-3"]).unwrap();
        assert_eq!(what, "--allow-data-loss names data-orders-3, which the plan does not delete");
        assert_eq!(help, "the plan deletes the data of data-orders-4");
        let nothing = plan.edited(|plan| plan.steps.clear());
        assert_eq!(explain_unneeded_allowance(&allow(&["data-orders-3"]), &nothing, &names, None), None);
    }

    #[test]
    fn resumed_run_accepts_an_allowance_for_an_already_deleted_pvc() {
        let unfinished = Unfinished {
            who: "ann@laptop/1".into(),
            started_at: Timestamp::UNIX_EPOCH,
            digest: String::new(),
            steps: StepCount::default(),
            asked_for: Vec::new(),
            holds_lock: false,
        };
        let plan = plan_deleting_pvc("data-orders-3");
        let names = Names::of(&stack());
        let wrong = |pvcs: &[&str]| {
            explain_unneeded_allowance(&allow(pvcs), &plan, &names, Some(&unfinished)).is_some()
        };
        assert_eq!([wrong(&["data-orders-4", "data-orders-3"]), wrong(&["data-others-4"])], [false, true]);
    }

    #[test]
    fn destroy_and_release_prompts_say_what_is_deleted() {
        let asked = |end, deletions: &[&str]| {
            let deletions: Vec<String> = deletions.iter().map(|deletion| (*deletion).to_owned()).collect();
            destroy_or_release_prompt(end, &deletions, "orders")
        };
        assert_eq!(
            asked(Ending::Destroy, &["the data of data-orders-0", "Secret/orders-peer-ca"]),
            "This deletes stack `orders`, makes its cluster unavailable, and permanently deletes the data of \
             data-orders-0, and Secret/orders-peer-ca. Type the stack's name, `orders`, to confirm:"
        );
        assert_eq!(
            asked(Ending::Destroy, &[]),
            "This deletes stack `orders`: its cluster becomes unavailable. Type the stack's name, `orders`, to confirm:"
        );
        assert!(
            asked(Ending::Release, &[])
                .starts_with("This releases stack `orders`: nothing restarts and no data is deleted")
        );
    }

    #[test]
    fn prompt_lists_restarts_and_deletions() {
        let plan = plan_deleting_pvc("data-orders-4");
        assert_eq!(restart_notice(&plan), "");
        let costs = |costs: Vec<Cost>| plan.edited(|plan| plan.steps[0].costs = costs);
        let member = |ordinal: usize| format!("orders-{ordinal}");
        let restarts = costs(vec![Cost::Restart { member: member(1) }, Cost::Restart { member: member(0) }]);
        assert_eq!(restart_notice(&restarts), " This plan restarts orders-1, orders-0.");
        let down = costs(vec![Cost::Downtime { member: member(0) }]);
        assert_eq!(
            deletion_prompt(&["the data of data-orders-4".to_owned()], &down),
            "This permanently deletes the data of data-orders-4. This plan restarts orders-0, and the cluster is unavailable \
             during the restart. Type the stack's name, `orders`, to confirm:"
        );
    }

    #[test]
    fn prompt_for_several_plans_lists_their_combined_costs() {
        let deletes = plan_deleting_pvc("data-orders-4");
        let down = vec![Cost::Downtime { member: "users-0".into() }];
        let down = deletes.edited(|plan| {
            plan.stack = "users".into();
            plan.steps[0].costs = down;
        });
        assert_eq!(
            prompt_for_several_plans(&[&deletes, &down]).text(),
            "Apply the plans of orders, users? They permanently delete the data of data-orders-4. They restart users-0. \
             These stacks will be unavailable: users. Only `yes` will be accepted:"
        );
    }

    #[test]
    fn prompt_can_grant_everything_except_downtime() {
        let costs = [Cost::Rollback, Cost::Downtime { member: "orders-0".into() }];
        let plan = plan_deleting_pvc("a").edited(|plan| plan.steps[0].costs.extend(costs));
        let prompted = Allowances { is_prompted: true, ..Allowances::default() };
        assert_eq!(prompted.missing(&plan).flags(), ["--allow-downtime"]);
    }
}
