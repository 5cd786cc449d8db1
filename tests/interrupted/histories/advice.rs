//! Checks the output of `status` against the simulator's state, and makes the simulated user follow its
//! advice to the end.

use etcdctl_stack::{
    output::render::{self, Style},
    plan::{Blocked, Intent, Plan, Remedy, Restore},
    report::{
        reasons,
        status::{self, ClusterStatus, State},
    },
    value::command::Target,
    world::observed::journal::Ending,
};

use super::person::{Person, snapshot_at};

/// How many commands the advice may take.
const MOST: usize = 6;

/// Where the advice ends.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum End {
    Serving,
    /// As the stack file says.
    Hibernating,
    /// The move was given up, and its source accepts writes.
    BackAtTheSource,
    /// Only the person can know the answer. This is the question, or the code of the reason that asks.
    Question(String),
    /// See `KNOWN_DEAD_ENDS`.
    KnownFailure,
}

/// Reasons that ask whether data is needed, or where it is.
const QUESTIONS: [&str; 3] = ["plan::claim_exists", "plan::two_clusters", "plan::stateful_set_gone"];

/// Whether the help offers to drop an unfinished run that is in the way of this restore.
fn must_abandon(help: &str, intent: &Intent) -> bool {
    help.contains("`--abandon` to discard the run") && intent.restore.is_some()
}

fn hides_a_rollback(remedy: &Remedy) -> bool {
    match remedy {
        Remedy::Apply { flags, purpose } => {
            flags.iter().any(|flag| flag == "--allow-rollback") && !purpose.text().contains("discards")
        }
        Remedy::Choose { choices, .. } => choices.iter().any(hides_a_rollback),
        _ => false,
    }
}

impl Person {
    /// Runs `status`, and fails if it is wrong about what serves.
    pub fn reads_status(&mut self) -> Result<ClusterStatus, String> {
        let world = &self.world;
        let observed = world.observed(&Intent::default());
        let status = status::of(&world.plan(), &world.desired, &observed, world.read().now);
        let text = render::status(
            &status,
            &Target::file("FILE"),
            render::Metrics::Hidden,
            Style { color: false, width: 10_000 },
        );
        let state = world.read();
        let stack_serves = state.is_reached_by_clients() && state.alarms.is_empty();
        let source_serves = state.source.as_ref().is_some_and(|source| source.takes_writes());
        let has_data = !state.clients.last_served.is_empty() && !state.pvcs.is_empty();
        // A snapshot may be all that is known of a cluster whose creation was killed and whose journal was deleted.
        let may_roll_back = self.has_changed_data || text.contains("--restore /snapshots/");
        let lies = [
            (status.state == State::Absent && has_data, "a stack with data is called absent"),
            (
                status.state == State::Healthy && state.leader.is_none(),
                "it is called healthy without a leader",
            ),
            (
                text.contains("clients cannot write until the move") && (stack_serves || source_serves),
                "writes are not down",
            ),
            (text.contains("no member is running") && state.leader.is_some(), "a member is the leader"),
            (
                status.remedy.as_ref().is_some_and(hides_a_rollback),
                "it does not say which writes its advice discards",
            ),
            (text.contains("--allow-rollback") && !may_roll_back, "there is nothing to roll back"),
        ];
        match lies.into_iter().find(|(is_wrong, _)| *is_wrong) {
            Some((_, why)) => Err(format!("`status` is wrong: {why}\n{text}")),
            None => Ok(status),
        }
    }

    /// One of the commands that the last command or `status` has printed.
    pub fn one_printed_command(&mut self) -> Option<Intent> {
        let mut all = self.commands_in(&self.printed.clone());
        if let Some(remedy) = self.reads_status().ok()?.remedy {
            all.extend(self.commands_of(&remedy));
        }
        let chosen = self.dice.one_of(&all)?;
        self.diary.push(format!("  {}", chosen.flags().join(" ")));
        Some(chosen)
    }

    pub fn follow_advice_to_its_end(&mut self) -> Result<End, String> {
        // No advice gets past a step that always fails, so the person fixes that first.
        self.world.state.borrow_mut().refused.clear();
        for round in 0..=MOST {
            self.waits(45)?;
            if round == 0 {
                self.require_route_back()?;
            }
            let status = self.reads_status()?;
            if let Some(end) = self.has_ended(&status) {
                return Ok(end);
            }
            self.diary.push(format!("Next: {:?} {:?}", status.remedy, status.next));
            let remedy = match status.remedy {
                Some(Remedy::Choose { choices, .. }) => self.dice.one_of(&choices),
                other => other,
            };
            let intent = match &remedy {
                Some(Remedy::Apply { flags, .. }) => self.as_typed(flags)?,
                Some(Remedy::Kubectl { purpose, .. })
                    if purpose.text().starts_with("only if that PVC is empty") =>
                {
                    return Ok(End::Question("is that PVC empty".to_owned()));
                }
                Some(Remedy::NoCopy { .. }) if self.world.read().clients.last_served.is_empty() => {
                    return Ok(End::Question("is there a snapshot elsewhere".to_owned()));
                }
                Some(other) => self.commands_of(other).into_iter().next().unwrap_or_default(),
                None => Intent::default(),
            };
            if let Some(question) = self.insists(intent)? {
                return Ok(End::Question(question));
            }
        }
        Err("the advice does not end".to_owned())
    }

    /// Follows the first command in the help of a blocked plan, and so on. Fails if that leads back to a command
    /// that was already refused. A help may repeat its own command, after something that the person has to do first.
    pub fn require_no_circle(&self, intent: &Intent, plan: &Plan) -> Result<(), String> {
        let mut reader = self.clone();
        let mut refused = vec![intent.clone()];
        let mut blocked = plan.blocked.clone();
        while let Some(help) = blocked.first().and_then(|reason| Some(reason.help.as_ref()?.text())) {
            let last = refused.last().expect("a command");
            let abandoning = must_abandon(&help, last).then(|| Intent { abandon: true, ..last.clone() });
            let Some(next) = abandoning.or_else(|| reader.commands_in(&help).into_iter().next()) else {
                break;
            };
            if *last == (Intent { abandon: last.abandon || next.abandon, ..next.clone() }) {
                break;
            }
            if refused.contains(&next) || refused.len() > MOST {
                return Err(format!("the advice goes in a circle: {help}"));
            }
            blocked = reader.world.plan_with(&next).into_draft().blocked;
            refused.push(next);
        }
        Ok(())
    }

    fn has_ended(&self, status: &ClusterStatus) -> Option<End> {
        let state = self.world.read();
        let is_at_rest = state.journal.as_ref().is_none_or(|journal| journal.unfinished().is_none());
        let source_serves = state.source.as_ref().is_some_and(|source| source.takes_writes());
        match status.state {
            _ if !is_at_rest => None,
            State::Healthy if state.is_reached_by_clients() => Some(End::Serving),
            State::Hibernating => Some(End::Hibernating),
            State::Absent if source_serves => Some(End::BackAtTheSource),
            _ => None,
        }
    }

    /// Types a command, and does what its plan says while that is blocked. Returns the question that ends this.
    pub fn insists(&mut self, mut intent: Intent) -> Result<Option<String>, String> {
        for _ in 0..12 {
            let plan = self.world.plan_with(&intent);
            let warnings = plan.warnings.iter().map(|warning| warning.message.text());
            let mut texts = plan.blocked.iter().map(|reason| reason.help_message().text()).chain(warnings);
            if texts.any(|text| text.contains("to the number of PVCs with data")) {
                return Ok(Some("which PVCs have data".to_owned()));
            }
            if self.types(&intent, None)? {
                return Ok(None);
            }
            let Blocked { code, help, .. } = plan.blocked.first().ok_or("not everything could be read")?;
            let help = help.as_ref().map_or_default(|help| help.text());
            let is_stopped = self.world.read().source.as_ref().map(|source| source.is_stopped);
            let says_to_adopt = help.starts_with("adopt it") || help.contains("adopt its StatefulSet");
            if QUESTIONS.contains(&code.as_str()) {
                return Ok(Some(code.clone()));
            } else if says_to_adopt && intent.adopt.is_empty() {
                intent.adopt = self.released();
            } else if code.starts_with("plan::foreign_") && self.has_released_half_a_stack {
                return Ok(Some(code.clone()));
            } else if help.contains("`--skip-snapshot`") && !intent.skip_snapshot && self.dice.percent(50) {
                intent.skip_snapshot = true;
            } else if help.contains("from the stack file. Then `etcdctl-stack status")
                && self.reverts_the_file()
            {
                return Ok(None);
            } else if must_abandon(&help, &intent) {
                intent.abandon = true;
            } else if help.starts_with("if the PVC is empty, delete it") {
                self.world.by_hand(|state| state.pvcs.retain(|_, pvc| pvc.data.is_some()));
            } else if help.contains("start the source cluster or correct") && is_stopped == Some(true) {
                self.starts_the_source();
            } else if help.starts_with("stop the source") && is_stopped == Some(false) {
                self.world.by_hand(|state| state.source.iter_mut().for_each(|it| it.is_stopped = true));
            } else if let Some(next) = self.commands_in(&help).into_iter().find(|next| *next != intent) {
                intent = next;
            } else if help.contains("continue with `--skip-snapshot`") && !intent.skip_snapshot {
                intent.skip_snapshot = true;
            } else if !self.reverts_the_file() {
                return Err(format!("a dead end: {code}"));
            }
        }
        Err("the blocked plans lead in a circle".to_owned())
    }

    /// The flags of a `Next:` line, which must work as they are.
    fn as_typed(&mut self, flags: &[String]) -> Result<Intent, String> {
        let typed = flags.join(" ");
        let intent = self.parse(&format!("apply FILE {typed}")).ok_or("that cannot be typed")?;
        let plan = self.world.plan_with(&intent);
        if !plan.is_applicable() || plan.grants().flags().iter().any(|flag| !typed.contains(flag)) {
            return Err(format!("`{typed}` does not work when typed: {:?}", reasons(&plan)));
        }
        Ok(intent)
    }

    pub fn commands_of(&mut self, remedy: &Remedy) -> Vec<Intent> {
        match remedy {
            Remedy::Apply { flags, .. } => {
                Vec::from_iter(self.parse(&format!("apply FILE {}", flags.join(" "))))
            }
            Remedy::ByHand { what } => self.commands_in(&what.text()),
            Remedy::Choose { choices, .. } => choices.iter().flat_map(|one| self.commands_of(one)).collect(),
            _ => Vec::new(),
        }
    }

    pub fn commands_in(&mut self, text: &str) -> Vec<Intent> {
        let quoted = text.split('`').skip(1).step_by(2);
        quoted.filter_map(|command| self.parse(command.strip_prefix("etcdctl-stack ")?)).collect()
    }

    /// `None` for a command that changes nothing.
    fn parse(&mut self, command: &str) -> Option<Intent> {
        let mut words = command.split_whitespace().map(|word| word.trim_matches('\''));
        let end = match words.next()? {
            "apply" => None,
            // The adviser shows a blocked repair this way, and the person then tries to unblock it.
            "plan"
                if command.contains("--replace")
                    || command.contains("--recover")
                    || command.contains("--restore /") =>
            {
                None
            }
            "destroy" => Some(Ending::Destroy),
            "release" => Some(Ending::Release),
            _ => return None,
        };
        let mut intent = Intent { end, ..Intent::default() };
        while let Some(flag) = words.next() {
            let mut value = || words.next().expect("a value").to_owned();
            match flag {
                "--restore" => {
                    intent.restore = Some(match value() {
                        path if path == "previous" => Restore::Previous,
                        path if path == "SNAPSHOT" => self.some_snapshot(),
                        path => snapshot_at(path),
                    });
                }
                "--recover" => intent.restore = Some(Restore::Survivors),
                "--move-in" => intent.restore = Some(Restore::Moved),
                "--abandon" => intent.abandon = true,
                "--skip-snapshot" => intent.skip_snapshot = true,
                "--replace" => intent.replace.extend([value()]),
                "--delete" => {
                    intent.delete.extend(value().split(',').map(|one| one.parse().expect("an object")))
                }
                "--allow-data-loss" | "--allow-delete" => drop(value()),
                "FILE" | "--allow-downtime" | "--allow-rollback" => {}
                other => panic!("the person does not know {other}"),
            }
        }
        Some(intent)
    }
}
