//! Plans a stack file against a recording, and renders the plan and the status as the command line does.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

use etcdctl_stack::{
    engine::{observe::Planned, stack_file::StackFile},
    output::{
        plan_file::{Content, PlanFile, StoredPlan},
        render::{self, About, Detail, Hint, Limit, Links, PlanWithStatus, Style, View},
    },
    plan::{
        Against, Caller, Intent, Plan,
        commands::{Commands, Found},
    },
    report::{
        self,
        path::Verdict,
        status::{self, ClusterStatus},
    },
    value::{command::Target, message::Message},
    world::{observed::Observed, recording::Recording},
};
use jiff::Timestamp;
use serde_json::Value;

use crate::{leaks::Leaks, plant::FLAG};

/// When the recordings' certificates were valid.
pub const NOW: &str = "2027-01-04T00:00:00Z";

/// The name of every scene's stack file.
pub const FILE: &str = "a.toml";

/// A stack file with its recording.
pub struct Scene {
    pub file: StackFile,
    pub recording: Value,
    intent: Intent,
}

impl Scene {
    /// Loads the scene in this directory of the repository.
    pub fn load(dir: impl AsRef<Path>) -> Self {
        let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join(dir);
        let read = |name: &str| fs::read_to_string(dir.join(name)).expect("a fixture");
        let file = StackFile::of(FILE, &read("stack.toml")).expect("a valid stack file");
        let recording: Value = serde_json::from_str(&read("recording.json")).expect("JSON");
        let end = recording["journal"]["unfinished"]["intended"]["end"].clone();
        let mut intent = Intent { end: serde_json::from_value(end).expect("an ending"), ..Intent::default() };
        if recording["former"].is_object() {
            let set = file.names().stateful_set().name;
            intent.adopt.insert(format!("StatefulSet/{set}").parse().expect("an object"));
        }
        Scene { file, recording, intent }
    }

    /// Checks the plan and the status of `observed` in every format.
    pub fn check(&self, observed: Observed, place: &str, leaks: &mut Leaks) {
        let now: Timestamp = NOW.parse().expect("a time");
        let target = Target::file(FILE);
        let against = Against { file: "a.json".to_owned(), applied_at: None };
        let commands = Commands { target: target.clone(), values_hash: None };
        let caller = Caller { commands: Some(commands.clone()), ..Caller::default() };
        let Planned { plan, desired, observed } =
            self.file.plan_offline(observed, &self.intent, caller, now, against);
        let mut status = status::of(&plan, &desired, &observed, now);
        commands.complete_in_status(&mut status, Found { desired: &desired, observed: &observed, now });
        if !format!("{plan:?} {status:?}").contains(FLAG) {
            return;
        }
        for message in plan_messages(&plan).into_iter().chain(status_messages(&status)) {
            leaks.check_message(&message.with_target(&target), place);
        }

        let unfinished = report::unfinished(&plan, &observed.live, now);
        let about = About { file: FILE, permissions: &Default::default(), unfinished: unfinished.as_ref() };
        leaks.check_plan_json(&render::json(&plan, about), place);

        let style = Style { color: false, width: 10_000 };
        let hint = Some(Hint::File { whole_digest: true, target: &target, flags: &[] });
        let view = View { about, detail: Detail::Whole, made_namespace: false, hint, shared_warnings: &[] };
        leaks.check_document(&render::plan(&plan, view, style), place);
        leaks.check_document(&render::status(&status, &target, render::Metrics::Hidden, style), place);
        leaks.check_document(&render::clusters_html(&[(FILE, Ok(&status), None, target)], now), place);

        let stored = StoredPlan {
            stack: String::new(),
            intent: self.intent.clone(),
            plan,
            unfinished,
            last_run: None,
        };
        let content = Content::Plan(Box::new(stored));
        let saved = PlanFile { tool_version: "0.1.0".into(), made_at: now, file: FILE.into(), content };
        let plan_with_status = PlanWithStatus { saved: &saved, news: None };
        leaks.check_document(
            &render::markdown(&[plan_with_status], &Links::default(), Limit::GITHUB).text,
            place,
        );
        leaks.check_document(&render::plans_html(&[saved], now), place);
    }
}

/// Reads a recording as `--against` does. Returns `None` if the recording is rejected.
pub fn observed(recording: &Value) -> Option<Observed> {
    Some(Recording::read(&recording.to_string()).ok()?.observed())
}

fn plan_messages(plan: &Plan) -> Vec<Message> {
    let mut messages = Vec::from_iter(plan.warnings.iter().map(|warning| warning.message.clone()));
    messages.extend(plan.checks.iter().map(|check| check.detail.clone()));
    for blocked in &plan.blocked {
        messages.extend([blocked.reason.clone(), blocked.help_message()]);
        messages.extend(blocked.facts.iter().map(|fact| fact.text.clone()));
    }
    messages
}

/// Returns the status's messages. Its JSON has the text of each.
fn status_messages(status: &ClusterStatus) -> Vec<Message> {
    let mut messages = [&status.problems[..], &status.notes, &status.attention].concat();
    let clues = status.members.iter().flat_map(|member| &member.evidence);
    messages.extend(clues.map(|clue| clue.text.clone()));
    for stage in &status.path {
        if let Verdict::NotChecked { reason } = &stage.verdict {
            messages.push(reason.clone());
        }
        let seen = stage.failures().iter().flat_map(|failure| &failure.seen);
        messages.extend(seen.map(|seen| seen.text.clone()));
    }
    let mut remedies = Vec::from_iter(status.remedy.clone());
    if let Some(last_resort) = status.last_resort.clone() {
        messages.push(last_resort.condition);
        remedies.extend([last_resort.try_first, last_resort.step]);
    }
    for mut remedy in remedies {
        messages.extend(remedy.command().map(Message::from));
        messages.extend(remedy.messages_mut().map(|message| message.clone()));
    }
    messages
}

/// Returns the directories at or below `dir` that have a recording.
pub fn dirs_with_recordings(dir: impl AsRef<Path>) -> BTreeSet<PathBuf> {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join(dir);
    if dir.join("recording.json").exists() {
        return [dir].into();
    }
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    entries.flat_map(|entry| dirs_with_recordings(entry.path())).collect()
}
