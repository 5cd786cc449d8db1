//! Stack files on disk.

use std::{
    collections::BTreeSet,
    fs,
    io::{self, ErrorKind},
    path::{Path, PathBuf},
};

use miette::{GraphicalReportHandler, GraphicalTheme, Report};
use serde_json::{Value, json};
use tokio::sync::OnceCell;

use super::{arguments::Global, clock, exit::Exit, output::Output};
use crate::{
    clients::{
        input,
        kubernetes::{self, Cluster, Connect},
    },
    desired::Names,
    engine::observe::{Planned, from_recording, observe},
    output::{
        plan_file::Saved,
        render::{self, Style},
    },
    plan::{Against, Fact, Intent, Plan, renamed},
    stack::{Checked, Finding, parse_and_check},
    value::limit,
    world::observed::Observed,
};

/// A stack file that was read and found good.
pub struct Loaded {
    /// As it was named on the command line.
    pub file: String,
    /// Its text.
    pub text: String,
    /// What it says.
    pub checked: Checked,
}

/// The files that were named, or else the stack file or folder with the default
/// name.
pub fn named(named: Vec<PathBuf>, output: &Output) -> Result<Vec<PathBuf>, Exit> {
    if !named.is_empty() {
        return Ok(named);
    }
    let here: Vec<&str> =
        ["stack.toml", "stacks"].into_iter().filter(|name| Path::new(name).exists()).collect();
    match here.as_slice() {
        [name] => {
            output.say(&format!("Using {name}."));
            Ok(vec![PathBuf::from(name)])
        }
        [] => {
            let help = "name a stack file, or create stack.toml with `etcdctl-stack init`";
            Err(output
                .error("no stack file was named, and this folder has no stack.toml or stacks/", Some(help)))
        }
        _ => Err(output.error("this folder has both `stack.toml` and `stacks/`", Some("name one of them"))),
    }
}

/// Whether a folder holds stack files.
pub fn has_stacks(folder: &Path) -> bool {
    let files = fs::read_dir(folder).into_iter().flatten().flatten();
    files.into_iter().any(|file| is_stack_file(&file.path()))
}

/// The files that were named, and those in the folders that were named, each
/// once.
pub fn files(named: &[PathBuf], output: &Output) -> Result<Vec<PathBuf>, Exit> {
    let mut all = Vec::new();
    for path in named {
        if !path.is_dir() {
            all.push(path.clone());
            continue;
        }
        let unreadable = |error: std::io::Error| {
            output.error(&format!("cannot read folder `{}`: {error}", path.display()), None)
        };
        let mut found = Vec::new();
        for entry in fs::read_dir(path).map_err(unreadable)? {
            let file = entry.map_err(unreadable)?.path();
            if is_stack_file(&file) {
                found.push(file);
            }
        }
        if found.is_empty() {
            let help = "the name of a stack file ends in `.toml`";
            return Err(
                output.error(&format!("folder `{}` contains no stack files", path.display()), Some(help))
            );
        }
        found.sort();
        all.extend(found);
    }
    let mut seen = BTreeSet::new();
    // `one.toml` and `./one.toml` are one file. One that does not exist has only
    // its name.
    all.retain(|file| seen.insert(fs::canonicalize(file).unwrap_or_else(|_| file.clone())));
    Ok(all)
}

fn is_stack_file(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "toml")
}

/// What a file is read for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wanted {
    /// A stack file.
    Stack,
    /// A saved plan.
    Plan,
}

/// Reads the text of a file. If it cannot, prints why, and returns that in the
/// shape of a finding.
pub fn read(path: &Path, wanted: Wanted, output: &Output) -> Result<String, Value> {
    // `apply` takes a saved plan in the place of a stack file.
    let limit = |start: &[u8]| {
        let start = String::from_utf8_lossy(start);
        let is_plan = wanted == Wanted::Plan || Saved::looks_like_one(start.trim_start_matches('\u{feff}'));
        if is_plan { limit::SAVED_PLAN } else { limit::STACK_FILE }
    };
    let (what, help) = match input::text_by_start(path, limit) {
        Ok(text) => return Ok(text),
        Err(error) => unreadable(&error, wanted),
    };
    let what = format!("cannot read `{}`: {what}", path.display());
    output.error(&what, help);
    Err(unusable(&path.display().to_string(), what, help.unwrap_or_default()))
}

/// A finding about a file that has no text to point at.
fn unusable(file: &str, what: String, help: &str) -> Value {
    json!({
        "code": "stack::unreadable",
        "severity": "error",
        "summary": what,
        "detail": help,
        "file": file,
        "range": null,
        "snippet": null,
    })
}

/// Why a file has no text, and what to do.
fn unreadable(error: &io::Error, wanted: Wanted) -> (String, Option<&'static str>) {
    let help = |stack: &'static str, plan: &'static str| match wanted {
        Wanted::Stack => Some(stack),
        Wanted::Plan => Some(plan),
    };
    let create = "create one with `etcdctl-stack plan FILE --out PLAN`";
    match error.kind() {
        ErrorKind::InvalidData => (error.to_string(), help("save the stack file as UTF-8 text", create)),
        ErrorKind::FileTooLarge => {
            let shorten =
                "check that this is the right file; the journal in the cluster cannot hold a longer one";
            (error.to_string(), help(shorten, "check that this is the right file"))
        }
        ErrorKind::NotFound => {
            ("it does not exist".to_owned(), help("create one with `etcdctl-stack init FILE`", create))
        }
        ErrorKind::IsADirectory => {
            let many = "name one stack file; only `plan`, `apply`, `status` and `check` accept folders";
            (
                "it is a folder".to_owned(),
                help(many, "name one saved plan; only `apply` and `comment` accept folders"),
            )
        }
        _ => (error.to_string(), None),
    }
}

/// Reads and checks a file; prints its findings.
pub fn load(path: &Path, output: &Output) -> Result<Loaded, Exit> {
    open(path, output).map_err(|_| Exit::Error)
}

/// The same. Returns the findings of a file that cannot be used, for programs.
pub fn open(path: &Path, output: &Output) -> Result<Loaded, Vec<Value>> {
    let text = read(path, Wanted::Stack, output).map_err(|finding| vec![finding])?;
    checked(path.display().to_string(), text, output)
}

/// Checks the text of a stack file.
pub fn checked(file: String, text: String, output: &Output) -> Result<Loaded, Vec<Value>> {
    if Saved::looks_like_one(&text) {
        let what = format!("`{file}` is not a stack file: it is JSON");
        let help = "if it is a saved plan, use `etcdctl-stack show` or `etcdctl-stack apply`";
        output.error(&what, Some(help));
        return Err(vec![unusable(&file, what, help)]);
    }
    match parse_and_check(&file, &text) {
        Ok(checked) => {
            if !checked.warnings.is_empty() {
                output.say(&diagnostics(&checked.warnings, output.progress));
            }
            Ok(Loaded { file, text, checked })
        }
        Err(findings) => {
            let shown = diagnostics(&findings.all, output.progress);
            output.say(&format!("{shown}{file}: {findings}. Nothing was changed."));
            Err(findings.all.iter().map(|finding| json!(finding)).collect())
        }
    }
}

/// Findings with the lines that they are about. In one piece, so that findings in
/// files that are read in parallel do not mix.
pub fn diagnostics(findings: &[Finding], style: Style) -> String {
    findings.iter().map(|finding| diagnostic(finding, style)).collect()
}

fn diagnostic(finding: &Finding, style: Style) -> String {
    let theme = if style.color { GraphicalTheme::unicode() } else { GraphicalTheme::unicode_nocolor() };
    let handler = GraphicalReportHandler::new_themed(theme).with_width(style.width).with_links(false);
    let report = Report::new(finding.clone());
    let mut text = String::new();
    match handler.render_report(&mut text, report.as_ref()) {
        Ok(()) => text,
        Err(_) => format!("{finding}\n"),
    }
}

/// The cluster that the flags name. All stacks of a command share the connection, or the failure:
/// a credential plugin takes about a second, and may ask a person to log in.
pub async fn cluster(global: &Global) -> Result<Cluster, kubernetes::Error> {
    static CONNECTED: OnceCell<Result<Cluster, kubernetes::Error>> = OnceCell::const_new();
    let (context, kubeconfig) = (global.context.clone(), global.kubeconfig.clone());
    let options = Connect { context, kubeconfig, heard: Some(clock::follow) };
    CONNECTED.get_or_init(|| Cluster::connect(&options)).await.clone()
}

impl Loaded {
    /// The stack as it was named, for a command to copy.
    pub fn target(&self, global: &Global) -> String {
        render::target(&self.file, global.context.as_deref(), global.kubeconfig.as_deref())
    }

    /// Connects to the cluster that the flags name, unless the stack is for another.
    pub async fn connect(&self, global: &Global) -> Result<Cluster, kubernetes::Error> {
        let cluster = cluster(global).await?;
        match &self.checked.stack.context {
            Some(wanted) if wanted != cluster.context() && cluster.context() != "in-cluster" => {
                Err(kubernetes::Error::Context(format!(
                    "the stack file is for context `{wanted}`, but you are using `{}`",
                    cluster.context()
                )))
            }
            _ => Ok(cluster),
        }
    }

    /// What the stack's objects are called.
    pub fn names(&self) -> Names {
        Names::of(&self.checked.stack)
    }

    /// Reads everything and makes the plan.
    pub async fn plan(&self, cluster: &Cluster, intent: &Intent) -> Result<Planned, kubernetes::Error> {
        let mut planned = observe(&cluster.reader(), &self.checked.stack, intent, clock::now).await?;
        self.place(&mut planned.plan);
        let Planned { plan, desired, observed } = &mut planned;
        if plan.is_applicable() && intent.end.is_none() {
            plan.warnings.extend(renamed(desired, &observed.live, |stack| self.has_beside(stack)));
        }
        planned.plan.warnings.extend(clock::is_wrong());
        Ok(planned)
    }

    /// Whether another file in this folder describes this stack, in the same namespace.
    fn has_beside(&self, stack: &str) -> bool {
        let folder = Path::new(&self.file).parent().filter(|folder| *folder != Path::new(""));
        let files = fs::read_dir(folder.unwrap_or(Path::new("."))).into_iter().flatten().flatten();
        let stacks = files.map(|file| file.path()).filter(|path| is_stack_file(path));
        let checked =
            stacks.filter_map(|path| parse_and_check("", &input::peek(path, limit::STACK_FILE)?).ok());
        let namespace = &self.checked.stack.namespace;
        checked.map(|checked| checked.stack).any(|one| one.name == stack && one.namespace == *namespace)
    }

    /// Makes the plan from what was recorded, without a cluster.
    pub fn plan_offline(&self, recorded: Observed, intent: &Intent, against: Against) -> Planned {
        let mut planned = from_recording(&self.checked.stack, recorded, intent, clock::now(), against);
        self.place(&mut planned.plan);
        planned
    }

    /// Adds where the stack file sets the key that blocks the plan, and its name to commands.
    fn place(&self, plan: &mut Plan) {
        let file = format!(" {}", render::quoted(&self.file));
        plan.warnings.iter_mut().for_each(|warning| *warning = warning.replace(" FILE", &file));
        for blocked in &mut plan.blocked {
            blocked.help = blocked.help.as_ref().map(|help| help.replace(" FILE", &file));
            let place = blocked.key.as_ref().and_then(|key| self.checked.places.of(key));
            blocked.facts.extend(place.map(|text| Fact { label: "set at".to_owned(), text }));
        }
    }
}
