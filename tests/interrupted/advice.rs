//! Tests that following the tool's advice resolves any incident, or pair of incidents.
//!
//! A simulated on-call user must reach a healthy cluster within three commands, or be told that no copy of
//! the data is left. The advice must not repeat itself, or lose a write that a volume or snapshot still
//! holds. Running `status` or `plan` and editing the stack file do not count as commands.
//!
//! Terminating PVCs can require manual work (see [`End`]). One extra command is allowed if:
//!
//! - a single-member cluster has lost its node;
//! - a member serves another cluster's data;
//! - a node is lost while a deleted Secret keeps a majority of members from starting.
//!
//! The user always runs the `Next:` line as printed, but only takes a last resort if its stated condition
//! holds. `Next:` must therefore never delete a PVC or node with kubectl, destroy the last copy of a write,
//! or start a recovery when waiting or recreating pods would be enough.
//!
//! Nor may it delete the last sound copy if a member has wrong values. A replacement that a blocked plan or a failed run
//! suggests must not be blocked either.
//!
//! By default a sample of the scenarios runs. Environment variables change the selection:
//!
//! - `WORLDS=n` runs about n scenarios, and `WORLDS=all` runs all of them.
//! - `SEEDS=n` picks a different sample.
//! - `ONLY=text` keeps the scenarios whose description contains the text.

use std::collections::BTreeMap;

use etcdctl_stack::{
    output::render::{self, Style},
    plan::{Intent, LastResort, Remedy, Restore},
    report::{
        Outcome, Report, reasons,
        status::{self, State},
    },
    value::command::Target,
};

use crate::{
    drive::{Goal, bootstrapped, nothing_wrong, stack, stride, titles},
    incidents::{self, Incident, Part},
    problems::Damage,
    simulator::{Ended, Simulator},
};

/// How many commands [`End::SavedByHand`] may take.
const BY_HAND: usize = 5;

/// How it ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum End {
    /// After this many commands.
    Healthy(usize),
    NoCopy,
    /// Healthy. Every PVC was being deleted under members that could not be replaced, so it took a
    /// backup, deleting the pods, and a restore.
    SavedByHand,
    /// Some PVCs are being deleted, and no member answers. Only their own pods can read those PVCs. The
    /// runbook says how, but is not followed here.
    CopyByHand,
    /// The members' data differs, and no majority agrees. The user has to choose a backup.
    ChooseBackup,
}

/// Someone on call, who knows nothing but what the tool prints.
struct OnCall {
    world: Simulator,
    /// What they have added to the stack file, by key.
    edits: BTreeMap<String, String>,
    /// What they were told, each with the plan at that time.
    advice_given: Vec<(String, Vec<String>)>,
    commands: usize,
    /// How many there may be.
    most: usize,
    /// The world before the latest advice was followed, unless that advice was a last resort.
    before_next: Option<Simulator>,
}

impl OnCall {
    /// The `Next:` line of `status`, its last resort if that is due, or the command that the plan prints.
    fn ask(&mut self) -> Result<Option<(String, Vec<String>)>, String> {
        let world = &self.world;
        let (observed, plan) = (world.observed(&Intent::default()), world.plan());
        let status = status::of(&plan, &world.desired, &observed, world.read().now);
        let text = render::status(
            &status,
            &Target::file("orders.toml"),
            render::Metrics::Hidden,
            Style { color: false, width: 10_000 },
        );
        let last = text.lines().find(|line| line.starts_with("Next: ") || line.starts_with("No copy"));
        if status.state == State::Unhealthy && last.is_none_or(|line| line.ends_with("to see what is wrong"))
        {
            return Err(format!("no next step in\n{text}"));
        }
        self.require_harmless(last.unwrap_or_default())?;
        let restart = world.plan_with(&Intent { restart: true, ..Intent::default() });
        for blocked in plan.blocked.iter().chain(&restart.blocked) {
            require_replacements_work(world, &blocked.help_message().text())?;
        }
        self.before_next = Some(world.clone());
        let advice = match last {
            _ if let Some(resort) = &status.last_resort
                && self.is_true(resort, last.unwrap_or_default())? =>
            {
                self.before_next = None;
                let step = render::remedy(
                    &resort.step,
                    &Target::file("orders.toml"),
                    Style { color: false, width: 10_000 },
                );
                if step.contains("--maintain") != step.contains("the old values of keys") {
                    return Err("it is wrong about what the command deletes".to_owned());
                }
                step.lines().next().unwrap_or_default().to_owned()
            }
            Some(line) if status.remedy.is_some() && !line.contains("but read its plan first") => {
                line.to_owned()
            }
            // Without an object or a snapshot, the tool takes it for a new stack.
            _ if status.state == State::Absent => "No copy: nothing tells that it ever existed".to_owned(),
            _ if !plan.is_applicable() => {
                return Err(format!("no way out of {:?}", reasons(&plan)));
            }
            _ if plan.is_empty() && status.state == State::Healthy => return Ok(None),
            _ if plan.is_empty() => return Err(format!("no advice for\n{text}")),
            _ => format!("Next: etcdctl-stack apply orders.toml {}", plan.grants().flags().join(" ")),
        };
        Ok(Some((advice, titles(&plan).into_iter().map(str::to_owned).collect())))
    }

    fn require_harmless(&self, next: &str) -> Result<(), String> {
        let is_conditional = [
            "only if",
            "delete pvc",
            "delete node",
            "data up",
            "discard that data",
            "discard the member's data",
        ]
        .iter()
        .any(|words| next.to_lowercase().contains(words));
        if is_conditional || next.contains("--recover") && heals_with_new_pods(self.world.clone()) {
            return Err(format!("this is not harmless: {next}"));
        }
        Ok(())
    }

    /// Fails if an acknowledged write was on a volume before `Next:` was typed, and is now neither on a volume nor in
    /// a snapshot.
    fn require_writes_survived(&self) -> Result<(), String> {
        let Some(before) = &self.before_next else { return Ok(()) };
        let [mut lost, kept] = [before, &self.world].map(|world| {
            let state = world.read();
            Vec::from_iter(
                (0..state.urls.len()).filter_map(|ordinal| state.on_volume(ordinal)).flatten().copied(),
            )
        });
        if has_sound_volume(before) && !has_sound_volume(&self.world) {
            return Err("`Next:` deleted the last sound copy".to_owned());
        }
        let is_saved = |key: &u64| self.world.read().snapshots.values().any(|keys| keys.contains(key));
        lost.retain(|key| !kept.contains(key) && !is_saved(key) && before.read().acknowledged.contains(key));
        if lost.is_empty() { Ok(()) } else { Err(format!("`Next:` deleted the last copy of {lost:?}")) }
    }

    /// Whether the condition of a last resort holds in the world. `next` is the step printed before it.
    fn is_true(&self, LastResort { condition, step, .. }: &LastResort, next: &str) -> Result<bool, String> {
        let state = self.world.read();
        let says = |words: &str| condition.text().contains(words);
        let mut named = match step {
            Remedy::Kubectl { arguments, .. } => arguments.as_slice(),
            _ => &[],
        }
        .iter()
        .filter(|word| word.ends_with(char::is_numeric))
        .map(|name| ordinal(name));
        Ok(match step {
            _ if says("never come back") || says("switched off") => {
                named.all(|node| !state.problems.without_kubelet.contains(&node))
            }
            _ if says("no node will ever") || says("gone for good") => {
                state.problems.repelled.iter().all(|ordinal| state.is_stranded(*ordinal))
            }
            _ if says("PVC is empty") => named.all(|pvc| state.pvcs[&pvc].data.is_none()),
            // The user first repairs a cut that `status` points out. Any other cut only counts if it causes the outage.
            _ if says("cannot be fixed") => {
                let reconnected = self.world.clone();
                reconnected.by_hand(|state| state.obstacles.severed.clear());
                let repairs_connection = advises_network_repair(next) && !state.obstacles.severed.is_empty();
                !repairs_connection && !heals_with_new_pods(reconnected)
            }
            _ if says("no cause outside its volume") => {
                !state.problems.hung.is_empty() || !state.problems.damaged.is_empty()
            }
            _ if says("backup has succeeded") => self.most == BY_HAND,
            _ if says("cannot be copied") => false,
            // The simulated database has no old revisions.
            _ if says("values that you need fill the database") => true,
            _ if says("no other cluster") => state.source.is_none(),
            // Where another fault blocks the way without the volume, they get the volume back.
            Remedy::ByHand { what } if says("right volume") => {
                ["` rebuilds", "` recovers", "delete pvc/"].iter().any(|phrase| what.text().contains(phrase))
            }
            _ => return Err(format!("an unknown condition: {condition:?}")),
        })
    }

    fn follow(&mut self) -> Result<End, String> {
        loop {
            // Long enough for a member to have tried again.
            self.world.let_time_pass(45);
            self.world.by_hand(crate::simulator::State::check_hashes);
            self.require_writes_survived()?;
            // The clients stay stopped after a last backup.
            if !self.advice_given.last().is_some_and(|(line, _)| line.contains("Stop the clients, and run")) {
                self.world.write_a_key();
            }
            let Some(advice) = self.ask()? else { return Ok(End::Healthy(self.commands)) };
            // Waiting is no command.
            if advice.0.contains("`status` offers a recovery") && !advice.0.contains("reconnect") {
                continue;
            }
            let (line, is_repeated) = (advice.0.clone(), self.advice_given.contains(&advice));
            self.advice_given.push(advice);
            if is_repeated {
                return Err("the same advice again".to_owned());
            }
            match line.split_whitespace().collect::<Vec<_>>().as_slice() {
                ["No", "copy" | "copy:", ..] => return Ok(End::NoCopy),
                _ if line.contains("Copying a member's database") => return Ok(End::CopyByHand),
                ["Next:", "restore", "a", "backup", ..] => return Ok(End::ChooseBackup),
                ["Next:", "in", "orders.toml,", "set", ..] => {
                    self.edit(&line);
                    continue;
                }
                // Nor is mending the network.
                _ if advises_network_repair(&line) => {
                    self.world.by_hand(|state| state.obstacles.severed.clear());
                    continue;
                }
                ["Next:", "kubectl", "delete", "node", nodes @ ..]
                    if nodes.iter().any(|node| self.world.read().is_ready(ordinal(node))) =>
                {
                    return Err("the member on that node still votes".to_owned());
                }
                // Nor is moving other pods away.
                ["Next:", "get", "the", "pod", ..] => {
                    self.world.by_hand(|state| state.problems.repelled.clear());
                    continue;
                }
                // Nor is stopping the process that kills members. They then wait out their back-off, and must stay up
                // for a while.
                ["Next:", "find", "out", "what", "stops", ..] => {
                    self.world.by_hand(|state| state.problems.killed.clear());
                    self.world.let_time_pass(480);
                    continue;
                }
                _ if self.restart_kubelets(&line) => continue,
                _ if self.commands >= self.most => return Err("too many commands".to_owned()),
                ["Next:", "etcdctl-stack", "apply", "orders.toml", flags @ ..] => self.apply(flags)?,
                ["Next:", "kubectl", "delete", "node", nodes @ ..] => {
                    nodes.iter().for_each(|node| self.delete_node(node))
                }
                ["Next:", "kubectl", "-n", "ns", "set", "image", "pod", pods @ .., image] => {
                    self.world.by_hand(|state| {
                        for pod in pods {
                            state
                                .problems
                                .images
                                .insert(state.pods[&ordinal(pod)].uid.clone(), image.replace("etcd=", ""));
                        }
                    })
                }
                ["Next:", "kubectl", "-n", "ns", "delete", "pod", pods @ ..] => {
                    pods.iter().for_each(|pod| self.world.delete_pod(ordinal(pod)));
                }
                ["Next:", "kubectl", "-n", "ns", "delete", "pvc", pvcs @ ..] => {
                    pvcs.iter().for_each(|pvc| self.world.lose_pvc(ordinal(pvc)));
                }
                _ if line
                    .contains("Stop the clients, and run `etcdctl-stack backup orders.toml --no-drill`") =>
                {
                    self.world.by_hand(|state| {
                        let data = state
                            .data(state.leader.as_ref().expect("a quorum").ordinal)
                            .cloned()
                            .expect("data");
                        state.save(data.cluster, data.log.keys.clone());
                    });
                    self.most = BY_HAND;
                }
                _ if line.contains("says what to do") => return Err("it leads in a circle".to_owned()),
                _ if let Some((_, pvc)) = line.split_once("delete pvc/") => {
                    self.world.lose_pvc(ordinal(pvc.split(' ').next().unwrap_or_default()))
                }
                ["Next:", "give", ..] => self.give_volumes_back(&line),
                // The command line adds the allowances to a command in a sentence.
                _ if let Some((_, flags)) = line.split_once("`etcdctl-stack apply orders.toml ")
                    && (line.contains("` rebuilds") || line.contains("` recovers")) =>
                {
                    let flags: Vec<&str> = flags.split('`').next().unwrap_or_default().split(' ').collect();
                    let allowances = self.world.plan_with(&intent(&flags)?).grants().flags().join(" ");
                    self.apply(&flags.into_iter().chain(allowances.split_whitespace()).collect::<Vec<_>>())?;
                }
                _ if line.contains("`etcdctl-stack connect orders.toml -- etcdctl alarm disarm`") => {
                    self.world.by_hand(|state| state.alarms.clear());
                }
                _ if line.contains("new pods and the same data") => self.delete_pods(&line),
                _ => return Err("that cannot be typed".to_owned()),
            }
            self.commands += 1;
        }
    }

    fn edit(&mut self, line: &str) {
        let (keys, values) = (line.split('`').skip(1).step_by(2), line.split('"').skip(1).step_by(2));
        self.edits.extend(keys.zip(values).map(|(key, value)| (key.to_owned(), value.to_owned())));
        let section = |(key, value): (&String, &String)| {
            let (table, key) = key.rsplit_once('.').expect("a key in a table");
            format!("[{table}]\n{key} = \"{value}\"\n")
        };
        let members = self.world.desired.stack.members.into();
        self.world.desired = stack(members, &self.edits.iter().map(section).collect::<String>());
    }

    /// Whoever is sent to a node sees whether its machine still runs. `false` if none of them does.
    fn restart_kubelets(&self, line: &str) -> bool {
        let mut named = self.world.read().problems.without_kubelet.clone();
        named.retain(|one| line.contains(&format!("node-{one}")));
        let problems = &mut self.world.state.borrow_mut().problems;
        problems.on_not_ready_nodes.retain(|one| !named.contains(one));
        problems.without_kubelet.retain(|one| !named.contains(one));
        !named.is_empty()
    }

    fn give_volumes_back(&self, line: &str) {
        self.world.by_hand(|state| {
            for id in std::mem::take(&mut state.problems.foreign) {
                state.problems.hung.remove(&id);
            }
        });
        self.delete_pods(line);
    }

    fn delete_pods(&self, line: &str) {
        let pods = line.split("delete pod ").nth(1).and_then(|rest| rest.split('`').next());
        pods.expect("pods").split(' ').for_each(|pod| self.world.delete_pod(ordinal(pod)));
    }

    fn delete_node(&self, node: &str) {
        self.world.by_hand(|state| {
            state.problems.on_not_ready_nodes.remove(&ordinal(node));
            state.pods.remove(&ordinal(node));
            state.problems.stranded.extend(state.pvcs.get(&ordinal(node)).map(|pvc| pvc.uid.clone()));
        });
    }

    fn apply(&self, flags: &[&str]) -> Result<(), String> {
        let plan = self.world.plan_with(&intent(flags)?);
        let lacks = |flag: &&String| !flags.join(" ").contains(flag.as_str());
        if !plan.is_applicable() || plan.grants().flags().iter().any(|flag| lacks(&flag)) {
            return Err(format!("it does not work when typed: {:?}", reasons(&plan)));
        }
        {
            let mut state = self.world.state.borrow_mut();
            state.rules.restores = plan.resolved_intent.restore.is_some();
            state.rules.downtime = flags.contains(&"--allow-downtime") || state.rules.restores;
        }
        if let Ended::Report(Report { outcome: Outcome::Stopped { title, reason, .. }, .. }) =
            self.world.run(&plan)
        {
            self.world.state.borrow_mut().log.push(format!("stopped at `{title}`: {}", reason.text()));
        }
        Ok(())
    }
}

/// Whether some volume has data without wrong values. Always `true` if no member has ever had any.
fn has_sound_volume(world: &Simulator) -> bool {
    let state = world.read();
    let is_sound = |ordinal| state.on_volume(ordinal).is_some() && state.hash_of(ordinal).hash == 0;
    state.problems.wrong_values.is_empty() || (0..state.urls.len()).any(is_sound)
}

/// Fails if the text suggests a `--replace` whose plan is blocked.
fn require_replacements_work(world: &Simulator, text: &str) -> Result<(), String> {
    let commands = text.split('`').filter_map(|quoted| quoted.strip_prefix("etcdctl-stack apply FILE "));
    for flags in commands.filter(|flags| flags.starts_with("--replace")) {
        let plan = world.plan_with(&intent(&Vec::from_iter(flags.split(' ')))?);
        if !plan.is_applicable() {
            return Err(format!("`{flags}` is blocked by {:?}, but is suggested in: {text}", reasons(&plan)));
        }
    }
    Ok(())
}

/// Runs a restart that was planned before the faults, and checks what the run suggests if it fails.
fn check_failed_run(before: &Simulator, after: &Simulator) -> Result<(), String> {
    let world = after.clone();
    let plan = before.plan_with(&Intent { restart: true, ..Intent::default() });
    let Ended::Report(Report { outcome: Outcome::Stopped { reason, details, .. }, .. }) = world.run(&plan)
    else {
        return Ok(());
    };
    details.iter().chain([&reason]).try_for_each(|text| require_replacements_work(&world, &text.text()))
}

/// Whether the world has a leader after its unready pods were deleted, and some minutes have passed.
fn heals_with_new_pods(world: Simulator) -> bool {
    let mut unready: Vec<usize> = world.read().pods.keys().copied().collect();
    unready.retain(|ordinal| !world.read().is_ready(*ordinal));
    unready.into_iter().for_each(|ordinal| world.delete_pod(ordinal));
    world.let_time_pass(180);
    world.read().leader.is_some()
}

fn advises_network_repair(line: &str) -> bool {
    line.starts_with("Next: reconnect") || line.contains("first fix the network")
}

fn intent(flags: &[&str]) -> Result<Intent, String> {
    let (mut intent, mut words) = (Intent::default(), flags.iter().map(|word| word.trim_matches('\'')));
    while let Some(flag) = words.next() {
        let mut value = || words.next().expect("a value").to_owned();
        match flag {
            "--replace" => intent.replace.extend([value()]),
            "--take" => intent.take.extend([value().parse().expect("a field")]),
            "--restore" => {
                let (sha256, contents) = ("5a".to_owned(), Default::default());
                intent.restore = Some(Restore::Snapshot { path: value(), sha256, bytes: 9, contents });
            }
            "--recover" => intent.restore = Some(Restore::Survivors),
            "--maintain" => intent.maintain = true,
            "--abandon" => intent.abandon = true,
            "--allow-new-certificates" => intent.allow_new_certificates = true,
            "--allow-data-loss" => drop(value()),
            "--allow-downtime" | "--allow-rollback" => {}
            other => return Err(format!("unknown flag {other}")),
        }
    }
    Ok(intent)
}

fn ordinal(name: &str) -> usize {
    name.rsplit('-').next().and_then(|last| last.parse().ok()).expect("a name with an ordinal")
}

/// A cluster with keys, of which a snapshot may have the first few.
fn in_use(members: usize, has_snapshot: bool) -> Simulator {
    let world = bootstrapped(members);
    (0..3).for_each(|_| world.write_a_key());
    if has_snapshot {
        world.by_hand(|state| {
            state.save(state.data(0).expect("a member").cluster, state.acknowledged.clone())
        });
    }
    world.let_time_pass(10);
    world
}

/// What happens to someone who is paged after these faults.
fn paged(healthy: &Simulator, faults: &[Incident]) -> Result<End, String> {
    let world = healthy.clone();
    world.state.borrow_mut().rules.downtime = true;
    for fault in faults {
        // The last write has only reached a quorum.
        (0..2).for_each(|_| world.write_a_key());
        fault.befalls(&world);
        world.let_time_pass(15);
    }
    check_failed_run(healthy, &world).map_err(|why| format!("{faults:?}: {why}"))?;
    let left = {
        let mut state = world.state.borrow_mut();
        state.rules.lost_before = state.lost_keys().len();
        state.log.clear();
        let on_volumes = (0..state.urls.len()).filter_map(|ordinal| state.on_volume(ordinal));
        on_volumes.chain(state.snapshots.values()).max_by_key(|keys| keys.len()).cloned().unwrap_or_default()
    };
    // Deleting its node, deleting its PVC and the restore leave no command for a second fault.
    let is_only_node = world.desired.stack.members == 1 && faults.contains(&Incident::NodeLost(0));
    // Stopping a member with foreign data is a command of its own.
    let has_foreign = faults.iter().any(|fault| matches!(fault, Incident::Foreign(_)));
    // The node, its PVC, the Secret and the replacement each take a command.
    let lacks_node_and_secret = faults.contains(&Incident::Unmounted)
        && faults.iter().any(|fault| matches!(fault, Incident::NodeLost(_)));
    let most = 3 + usize::from(is_only_node || lacks_node_and_secret) + usize::from(has_foreign);
    let had_sound_volume = has_sound_volume(&world);
    let mut person = OnCall {
        world,
        edits: BTreeMap::new(),
        advice_given: Vec::new(),
        commands: 0,
        most,
        before_next: None,
    };
    let end = person.follow().and_then(|end| {
        let has = person.world.read().furthest().unwrap_or_default();
        let missing = left.iter().filter(|key| !has.keys.contains(key)).count();
        match end {
            End::Healthy(_) if missing > 0 => Err(format!("{missing} keys were lost")),
            End::Healthy(_) if had_sound_volume && !has_sound_volume(&person.world) => {
                Err("every member has the wrong value".to_owned())
            }
            End::ChooseBackup
                if !faults
                    .iter()
                    .any(|fault| matches!(fault, Incident::WrongValue(_) | Incident::Corrupt(_))) =>
            {
                Err("no data is corrupt".to_owned())
            }
            End::Healthy(_) => {
                let members = person.world.desired.stack.members.into();
                Goal { members, ..Goal::default() }.is_sound(&person.world)?;
                Ok(if person.most == BY_HAND { End::SavedByHand } else { end })
            }
            End::NoCopy if !left.is_empty() => Err("there is a copy".to_owned()),
            End::CopyByHand if !person.world.read().pvcs.values().any(|pvc| pvc.terminating) => {
                Err("no claim is being deleted".to_owned())
            }
            End::NoCopy | End::CopyByHand | End::SavedByHand | End::ChooseBackup => Ok(end),
        }
    });
    let advice: Vec<String> = person
        .advice_given
        .iter()
        .map(|(line, _)| line.replace("Next: ", "").replace("etcdctl-stack ", ""))
        .collect();
    let runs: Vec<String> =
        person.world.history().into_iter().filter(|call| call.starts_with("stopped")).collect();
    end.map_err(|why| format!("{faults:?}: {why}; told: {advice:?}; stopped: {runs:?}"))
}

#[test]
fn following_status_advice_resolves_one_or_two_incidents() {
    let mut worlds: Vec<(usize, Vec<Incident>)> = Vec::new();
    let clusters = [(3, true), (3, false), (1, true), (5, true)];
    for (index, (members, _)) in clusters.into_iter().enumerate() {
        let all = incidents::all(members);
        let pairs =
            all.iter().flat_map(|first| all.iter().map(move |second| vec![first.clone(), second.clone()]));
        let pairs = pairs.filter(|pair| pair[0] != pair[1]);
        let subsets = incidents::deletions().filter(|_| index == 0);
        let singles = all.iter().cloned().chain(subsets).map(|one| vec![one]);
        worlds.extend(singles.chain(pairs).map(|faults| (index, faults)));
    }
    let only = std::env::var("ONLY").unwrap_or_default();
    worlds.retain(|(index, faults)| format!("{:?}, {faults:?}", clusters[*index]).contains(&only));
    let wanted = if std::env::var("WORLDS").is_ok_and(|all| all == "all") {
        worlds.len()
    } else {
        stride("WORLDS", 150)
    };
    // A stride without a common factor with the number of faults meets every one of them.
    let step = if wanted >= worlds.len() { 1 } else { (worlds.len() / wanted) | 1 };
    let sample = worlds.iter().skip(stride("SEEDS", 0) % step).step_by(step);
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let share = |thread: usize| -> Vec<Result<End, String>> {
        let starts = clusters.map(|(members, has_snapshot)| in_use(members, has_snapshot));
        let own = sample.clone().skip(thread).step_by(threads);
        own.map(|(index, faults)| {
            let end =
                std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| paged(&starts[*index], faults)));
            end.unwrap_or_else(|_| Err(format!("{faults:?}: a panic")))
                .map_err(|why| format!("{:?}, {why}", clusters[*index]))
        })
        .collect()
    };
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
    println!("{} of {} worlds: {ends:?}", ends.values().sum::<usize>() + wrong.len(), worlds.len());
    wrong.iter().for_each(|why| println!("{why}"));
    nothing_wrong(&wrong);
}

#[test]
fn common_incidents_are_resolved_in_the_expected_number_of_commands() {
    let pruned = incidents::all(3).into_iter().find(
        |one| matches!(one, Incident::Deleted(parts) if parts.len() > 9 && parts.contains(&Part::Pvcs)),
    );
    let world = in_use(3, true);
    for (faults, commands) in [
        (vec![Incident::PowerCut], 1),
        (vec![Incident::Wiped(1), Incident::Full], 1),
        (vec![Incident::Wiped(1), Incident::Bloated], 1),
        (vec![Incident::AllOutOfMemory], 1),
        (vec![Incident::AllOutOfMemory, Incident::Orphaned], 2),
        (vec![Incident::Corrupt(0), Incident::Wiped(2)], 1),
        (vec![Incident::WrongValue(0)], 1),
        (vec![Incident::WrongValue(1)], 1),
        (vec![Incident::WrongValue(2)], 1),
        (vec![Incident::Damaged(1, Damage::Database)], 1),
        (vec![Incident::NamespaceDeleted], 1),
        (pruned.into_iter().collect(), 1),
        (vec![Incident::Deleted(vec![Part::Ca(etcdctl_stack::value::certificate::Side::Client)])], 1),
        (vec![Incident::Scaled(1), Incident::Deleted(vec![Part::Pvcs])], 3),
        (vec![Incident::Repelled(2)], 0),
        (vec![Incident::Unmounted], 1),
        (vec![Incident::AllHung], 1),
        (vec![Incident::AllHung, Incident::Cut(0)], 2),
        (vec![Incident::Hung(0), Incident::Hung(1)], 1),
        (vec![Incident::Hung(1)], 2),
        (vec![Incident::OutOfMemory(1), Incident::Hung(1)], 2),
        (vec![Incident::Bloated, Incident::Hung(0)], 2),
        (vec![Incident::Cut(0), Incident::Cut(1), Incident::Cut(2)], 0),
        (vec![Incident::NodeLost(1)], 2),
        (vec![Incident::NodeLost(0), Incident::NodeLost(1)], 3),
    ] {
        assert_eq!(paged(&world, &faults), Ok(End::Healthy(commands)), "{faults:?}");
    }
    let removed_and_hung = [Incident::Removed(0), Incident::Hung(1)];
    assert_eq!(paged(&in_use(5, true), &removed_and_hung), Ok(End::Healthy(1)));
    assert_eq!(paged(&world, &[Incident::AllHung, Incident::PvcDeleted(0)]), Ok(End::CopyByHand));
    assert_eq!(paged(&world, &[Incident::WrongValue(0), Incident::Wiped(2)]), Ok(End::ChooseBackup));
    let every_database = [0, 1, 2].map(|ordinal| Incident::Damaged(ordinal, Damage::Database));
    assert_eq!(paged(&world, &every_database), Ok(End::Healthy(2)));
    assert_eq!(paged(&in_use(3, false), &every_database), Ok(End::NoCopy));
}

#[test]
fn advice_ends_periodic_kills_in_whichever_phase_it_is_followed() {
    let world = in_use(3, true);
    world.state.borrow_mut().rules.downtime = true;
    Incident::BrokenProbe.befalls(&world);
    for phase in 0..16 {
        assert_eq!(paged(&world, &[]), Ok(End::Healthy(1)), "phase {phase}");
        world.let_time_pass(8);
    }
}

#[test]
fn advice_resolves_incidents_where_pod_or_node_readiness_is_misleading() {
    use Incident::{Foreign, KubeletDead, NodeLost, OnlyReady, Wiped};
    for (members, faults, commands) in [
        (3, vec![Foreign(0)], 2),
        (3, vec![Foreign(1), Foreign(2)], 2),
        (3, vec![Foreign(0), Wiped(1)], 2),
        (3, vec![Foreign(0), Incident::PowerCut], 2),
        (3, vec![Incident::Bloated, Foreign(0)], 2),
        (3, vec![Incident::Removed(2), Foreign(2)], 3),
        (5, vec![Foreign(3), Wiped(1)], 2),
        (1, vec![Foreign(0)], 2),
        (3, vec![KubeletDead(0), KubeletDead(1)], 0),
        (3, vec![KubeletDead(1), NodeLost(2)], 2),
        (1, vec![OnlyReady(0)], 1),
        (3, vec![OnlyReady(1)], 2),
        (3, vec![OnlyReady(0), OnlyReady(1), OnlyReady(2)], 1),
    ] {
        assert_eq!(paged(&in_use(members, true), &faults), Ok(End::Healthy(commands)), "{faults:?}");
    }
}
