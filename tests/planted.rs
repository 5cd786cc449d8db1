//! Plants a command in each string of stored recordings, and in the texts that recordings leave out. Checks that it
//! never becomes one of our own commands.
//!
//! Other people control these strings: annotations, paths, member names, the journal. The tool completes each
//! backquoted command in its messages with the stack and the `--allow` flags, and users paste the result. If this test
//! fails, pass the string through one of the functions in `src/value/shell.rs`.
//!
//! By default, the test plants a sample. With `STRINGS=all`, it plants every string of every recording.

use std::{
    collections::{BTreeMap, BTreeSet},
    env, fs,
    path::{Path, PathBuf},
};

use etcdctl_stack::{
    engine::{observe::Planned, stack_file::StackFile},
    output::{
        plan_file::{Content, Made, Saved},
        render::{self, About, Detail, Limit, Links, Style, Told, View},
    },
    plan::{Against, Caller, Intent, Plan},
    report::{
        self,
        path::Verdict,
        status::{self, ClusterStatus},
    },
    world::{
        observed::{Live, Lookup, Observed},
        recording::Recording,
    },
};
use jiff::Timestamp;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

const COMMAND: &str = "etcdctl-stack destroy FILE --planted";
const COMPLETED: &str = "a.toml --planted";

/// When the recordings' certificates were valid.
const NOW: &str = "2027-01-04T00:00:00Z";

/// A time after `NOW`.
const FUTURE: &str = "2027-01-04T01:00:00Z";

/// A stack file with its recording.
struct Scene {
    file: StackFile,
    recording: Value,
    intent: Intent,
}

impl Scene {
    fn load(folder: &Path) -> Self {
        let read = |name: &str| fs::read_to_string(folder.join(name)).expect("a fixture");
        let file = StackFile::of("a.toml", &read("stack.toml")).expect("a valid stack file");
        let recording: Value = serde_json::from_str(&read("recording.json")).expect("JSON");
        let end = recording["journal"]["unfinished"]["intended"]["end"].clone();
        let mut intent = Intent { end: serde_json::from_value(end).expect("an ending"), ..Intent::default() };
        if recording["former"].is_object() {
            let set = file.names().stateful_set().name;
            intent.adopt.insert(format!("StatefulSet/{set}").parse().expect("an object"));
        }
        Scene { file, recording, intent }
    }

    /// Returns `None` if the planted text reaches neither the plan nor the status, or if the recording is rejected.
    fn outputs(&self, recording: &Value) -> Option<Outputs> {
        self.outputs_for(Recording::read(&recording.to_string()).ok()?.observed())
    }

    /// Returns `None` if the planted text reaches neither the plan nor the status.
    fn outputs_for(&self, observed: Observed) -> Option<Outputs> {
        let now: Timestamp = NOW.parse().expect("a time");
        let against = Against { file: "a.json".to_owned(), applied_at: None };
        let Planned { plan, desired, observed } =
            self.file.plan_offline(observed, &self.intent, Caller::default(), now, against);
        let status = status::of(&plan, &desired, &observed, now);
        if !format!("{plan:?} {status:?}").contains("--planted") {
            return None;
        }
        let messages = completed_texts(&plan, &status);
        let unfinished = report::unfinished(&plan, &observed.live, now);

        let style = Style { color: false, width: 10_000 };
        let about =
            About { file: "a.toml", permissions: &Default::default(), unfinished: unfinished.as_ref() };
        let view =
            View { about, detail: Detail::Whole, made_namespace: false, hint: None, shared_warnings: &[] };
        let mut formats = vec![
            render::plan(&plan, view, style),
            format!("{:#}", render::json(&plan, about)),
            render::status(&status, "a.toml", render::Metrics::Hidden, style),
        ];
        let made =
            Made { stack: String::new(), intent: self.intent.clone(), plan, unfinished, last_run: None };
        let content = Content::Plan(Box::new(made));
        let saved = Saved { tool_version: "0.1.0".into(), made_at: now, file: "a.toml".into(), content };
        formats.push(
            render::markdown(&[Told { saved: &saved, news: None }], &Links::default(), Limit::GITHUB).text,
        );
        formats.push(render::plans_html(&[saved], now));
        Some(Outputs { messages: format!("{messages:#}"), formats: formats.join("\n") })
    }
}

/// Returns the texts in which the command line completes commands.
fn completed_texts(plan: &Plan, status: &ClusterStatus) -> Value {
    let titles = Vec::from_iter(plan.steps.iter().map(|step| &step.title));
    let blocked =
        Vec::from_iter(plan.blocked.iter().map(|blocked| (&blocked.reason, &blocked.facts, &blocked.help)));
    let clues =
        Vec::from_iter(status.members.iter().flat_map(|member| &member.evidence).map(|clue| &clue.text));
    let unchecked = Vec::from_iter(
        status.path.iter().filter(|stage| matches!(stage.verdict, Verdict::NotChecked { .. })),
    );
    json!([
        blocked,
        plan.warnings,
        titles,
        status.notes,
        status.attention,
        clues,
        unchecked,
        status.remedy,
        status.last_resort
    ])
}

struct Outputs {
    /// The texts in which the command line completes commands, as JSON.
    messages: String,
    /// The plan in every format, and the status.
    formats: String,
}

impl Outputs {
    /// Returns the lines in which the planted command is completed, or would be completed by the command line.
    fn leaks(&self) -> Vec<&str> {
        let is_leak = |line: &&str| line.contains(&format!("`{COMMAND}")) || line.contains(COMPLETED);
        let in_messages: Vec<&str> = self.messages.lines().filter(is_leak).collect();
        if !in_messages.is_empty() {
            return in_messages;
        }
        self.formats.lines().filter(|line| line.contains(COMPLETED)).take(1).collect()
    }
}

/// Returns a copy of `value` in which `change` has been called on every string and key, with its path.
fn map_strings(value: &Value, path: &str, change: &mut impl FnMut(&str, &str) -> String) -> Value {
    match value {
        Value::String(text) => change(path, text).into(),
        Value::Array(items) => {
            let items = items.iter().enumerate();
            items.map(|(index, item)| map_strings(item, &format!("{path}/{index}"), change)).collect()
        }
        Value::Object(fields) => {
            let field = |(key, value): (&String, &Value)| {
                let path = format!("{path}/{key}");
                (change(&format!("{path} (key)"), key), map_strings(value, &path, change))
            };
            fields.iter().map(field).collect()
        }
        other => other.clone(),
    }
}

/// Returns the directories at or below `folder` that have a recording.
fn folders_with_recordings(folder: &Path) -> BTreeSet<PathBuf> {
    if folder.join("recording.json").exists() {
        return [folder.to_owned()].into();
    }
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.flat_map(|entry| folders_with_recordings(&entry.path())).collect()
}

/// Plants the command in the recordings below `folder`. The sample is every `step`th string.
fn assert_no_command_is_completed(folder: &str, step: usize) {
    let step = if env::var("STRINGS").is_ok_and(|strings| strings == "all") { 1 } else { step };
    let mut leaks = BTreeMap::new();
    let mut shown = 0;
    for folder in folders_with_recordings(&Path::new(env!("CARGO_MANIFEST_DIR")).join(folder)) {
        let scene = Scene::load(&folder);
        let mut strings = Vec::new();
        map_strings(&scene.recording, "", &mut |path, text| {
            strings.push((path.to_owned(), text.to_owned()));
            text.to_owned()
        });
        for (target, original) in strings.iter().step_by(step) {
            // The string may bring its own backquotes, or a message may put the whole string between ours.
            for planted in [format!("{original} `{COMMAND}`"), COMMAND.to_owned()] {
                let mut plant =
                    |path: &str, text: &str| if path == target { &planted } else { text }.to_owned();
                let Some(outputs) = scene.outputs(&map_strings(&scene.recording, "", &mut plant)) else {
                    continue;
                };
                shown += usize::from(outputs.formats.contains("--planted"));
                for line in outputs.leaks() {
                    leaks.insert(line.trim().to_owned(), format!("{}: {target}", folder.display()));
                }
            }
        }
    }
    let report: String = leaks.iter().map(|(line, place)| format!("{place}\n    {line}\n")).collect();
    assert!(leaks.is_empty(), "{} messages have the planted command:\n{report}", leaks.len());
    assert!(shown > 0, "no plan shows the planted text, so the test proves nothing");
}

#[test]
fn no_string_of_a_cluster_to_adopt_becomes_a_command() {
    assert_no_command_is_completed("tests/fixtures/adoptions", 3);
}

#[test]
fn no_string_of_a_managed_stack_becomes_a_command() {
    assert_no_command_is_completed("tests/releases/530aeec", 151);
}

fn parsed<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).expect("the form in which the cluster stores it")
}

/// Puts a text where the tool would have read it from the cluster.
type Plant = fn(&mut Live, &str);

/// The texts that reach the planner as the cluster has them, but are not part of a recording. Events and logs are not
/// listed, because the client sanitizes them as it reads them.
const UNRECORDED: [(&str, Plant); 6] = [
    ("the Lease's holder", |live, text| {
        live.lease = Lookup::Found(parsed(json!({ "identity": text, "until": FUTURE })));
    }),
    ("the Lease's pause", |live, text| live.pause = parsed(json!({ "by": text, "until": FUTURE }))),
    ("the Lease's failed backup test", |live, text| {
        live.failed_backup_test = parsed(json!({ "why": text, "at": FUTURE }));
    }),
    ("a backup's termination message", |live, text| {
        live.backup_trouble = parsed(json!({ "not_pruned": text }));
    }),
    ("the guard's obstacle", |live, text| {
        live.guard_obstacles = Lookup::Found(parsed(json!([{ "text": text, "is_of_access": true }])));
    }),
    ("the error of the guard's connection", |live, text| {
        let Lookup::Found(pods) = &mut live.pods else { return };
        let Some(pod) = pods.first_mut() else { return };
        pod.ip = "10.0.0.1".parse().ok();
        pod.readiness_changed = Some(Timestamp::UNIX_EPOCH);
        let unreached = json!({ "member": pod.name, "address": "10.0.0.1:2379", "error": text });
        let obstacle = json!({ "text": text, "is_of_access": false, "unreached": [unreached] });
        live.guard_obstacles = Lookup::Found(parsed(json!([obstacle])));
    }),
];

#[test]
fn no_text_that_recordings_leave_out_becomes_a_command() {
    let folders =
        folders_with_recordings(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases/530aeec"));
    let mut scenes = Vec::from_iter(folders.iter().map(|folder| Scene::load(folder)));
    let mut guarded =
        Scene::load(folders.iter().find(|folder| folder.ends_with("healthy")).expect("a fixture"));
    let text =
        include_str!("releases/530aeec/healthy/stack.toml").to_owned() + "[guard]\nimage = \"tool:1\"\n";
    guarded.file = StackFile::of("a.toml", &text).expect("a valid stack file");
    scenes.push(guarded);
    for (place, plant) in UNRECORDED {
        let mut is_shown = false;
        for scene in &scenes {
            for text in [format!("run `{COMMAND}`"), COMMAND.to_owned()] {
                let mut observed =
                    Recording::read(&scene.recording.to_string()).expect("a recording").observed();
                plant(&mut observed.live, &text);
                let Some(outputs) = scene.outputs_for(observed) else { continue };
                is_shown |= outputs.formats.contains("--planted");
                assert_eq!(outputs.leaks(), [""; 0], "{place}");
            }
        }
        assert!(is_shown, "nothing shows {place}, so the test proves nothing");
    }
}

#[test]
fn recording_is_rejected_if_a_pod_or_pvc_has_an_invalid_name() {
    let scene = Scene::load(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases/530aeec/healthy"));
    for name in ["/pods/0/name", "/claims/0/name"] {
        let mut recording = scene.recording.clone();
        *recording.pointer_mut(name).expect("a name") = json!(COMMAND);
        assert!(Recording::read(&recording.to_string()).is_err(), "{name}");
    }
}
