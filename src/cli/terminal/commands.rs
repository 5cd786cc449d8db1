//! Makes the commands in a text work when they are typed.
//!
//! Whoever writes advice names only the operation, in backquotes. Here it gets the program, the stack as it was
//! named, and the allowances that the plan for exactly that command needs:
//!
//! ```text
//! `apply FILE --recover`   `etcdctl-stack apply orders.toml --context eu --recover --allow-rollback`
//! `--replace orders-1`     `etcdctl-stack apply orders.toml --context eu --replace orders-1 --allow-data-loss …`
//! `kubectl delete node a`  `kubectl --context eu delete node a`
//! ```

use std::mem::take;

use clap::Parser as _;
use jiff::Timestamp;

use crate::{
    cli::arguments::{Apply, Arguments, Command, Global},
    engine::{observe::Planned, stack_file::StackFile},
    plan::{self, Fact, Intent, Remedy, Restore},
    report::status::ClusterStatus,
    value::shell::quoted,
};

const PROGRAM: &str = "etcdctl-stack";

/// The commands whose first argument is a stack file.
const OF_A_STACK: &[&str] = &[
    "apply",
    "backup",
    "backups",
    "changes",
    "connect",
    "destroy",
    "drill",
    "guard pause",
    "guard resume",
    "history",
    "plan",
    "probe",
    "record",
    "release",
    "status",
    "unlock",
];

/// The flags of `apply` that advice names by themselves, and that need no other.
const OPERATIONS: [&str; 4] = ["--replace ", "--remove ", "--restore ", "--recover"];

/// How one stack is named in commands.
#[derive(Clone, Debug)]
pub struct Commands {
    /// As it is typed: a file, or a namespace and a name.
    stack: String,
    /// As plans call its file.
    file: String,
    /// The flags that choose the cluster, for this tool and for kubectl. Only kubectl needs the file's context.
    connection: [String; 2],
}

/// What a stack was found to be, from which any command can be planned.
#[derive(Clone, Copy)]
pub struct Found<'a>(pub &'a Planned, pub Timestamp);

impl Commands {
    pub fn of(loaded: &StackFile, global: &Global) -> Self {
        let flags = |context: Option<&str>| {
            let kubeconfig = global.kubeconfig.as_ref().map(|path| path.display().to_string());
            let all = [("context", context), ("kubeconfig", kubeconfig.as_deref())].into_iter();
            all.filter_map(|(name, value)| Some(format!(" --{name} {}", quoted(value?)))).collect()
        };
        let typed = global.context.as_deref();
        let connection = [flags(typed), flags(typed.or(loaded.checked.stack.context.as_deref()))];
        Commands { stack: typed_stack(loaded, global), file: quoted(&loaded.file), connection }
    }

    /// The text with whole commands. Without a stack that was `found`, only those that name a file are completed.
    pub fn in_text(&self, text: &str, found: Option<Found<'_>>) -> String {
        let part = |(index, part): (usize, &str)| {
            let whole = if index % 2 == 1 { self.whole(part, found) } else { None };
            whole.unwrap_or_else(|| part.to_owned())
        };
        text.split('`').enumerate().map(part).collect::<Vec<_>>().join("`")
    }

    /// Completes what a plan advises.
    pub fn in_planned(&self, planned: &mut Planned, now: Timestamp) {
        let (mut blocked, mut warnings) = (take(&mut planned.plan.blocked), take(&mut planned.plan.warnings));
        let found = Some(Found(planned, now));
        let helps = blocked.iter_mut().filter_map(|blocked| blocked.help.as_mut());
        helps.chain(&mut warnings).for_each(|text| *text = self.in_text(text, found));
        for fact in
            blocked.iter_mut().flat_map(|one| &mut one.facts).filter(|fact| fact.label == Fact::COMMAND)
        {
            fact.text = self.whole(&fact.text, found).unwrap_or_else(|| take(&mut fact.text));
        }
        (planned.plan.blocked, planned.plan.warnings) = (blocked, warnings);
    }

    /// Completes what a status advises.
    pub fn in_status(&self, status: &mut ClusterStatus, found: Found<'_>) {
        let clues =
            status.members.iter_mut().flat_map(|member| &mut member.evidence).map(|clue| &mut clue.text);
        let texts = status.notes.iter_mut().chain(&mut status.attention).chain(clues);
        texts.for_each(|text| *text = self.in_text(text, Some(found)));
        status.remedy = status.remedy.take().map(|remedy| self.in_remedy(remedy, found));
    }

    /// The remedy with whole commands in its words.
    pub fn in_remedy(&self, mut remedy: Remedy, found: Found<'_>) -> Remedy {
        let [typed, of_kubectl] = &self.connection;
        if let (Remedy::Kubectl { arguments, .. }, true) = (&mut remedy, typed != of_kubectl) {
            arguments.splice(..0, shlex::split(of_kubectl).unwrap_or_default().into_iter().take(2));
        }
        match &mut remedy {
            Remedy::ByHand { what } | Remedy::NoCopy { what } => *what = self.in_text(what, Some(found)),
            Remedy::Apply { purpose, .. }
            | Remedy::Kubectl { purpose, .. }
            | Remedy::Save { purpose, .. } => *purpose = self.in_text(purpose, Some(found)),
            Remedy::Edit { .. } => {}
        }
        remedy
    }

    /// `None` if these words are not a command, or are whole already.
    fn whole(&self, words: &str, found: Option<Found<'_>>) -> Option<String> {
        let [connection, of_kubectl] = &self.connection;
        if let Some(rest) = words.strip_prefix("kubectl ") {
            // Without an object, it only names a command.
            let is_command =
                rest.contains(' ') && !rest.starts_with("--context") && !rest.starts_with("--kubeconfig");
            return is_command.then(|| format!("kubectl{of_kubectl} {rest}"));
        }
        let words = words.strip_prefix(PROGRAM).map_or(words, str::trim_start);
        // There, `--restore` stands for one flag of the typed command. Without `--prefix`, all keys would go back.
        let is_about_keys = found.is_some_and(|Found(planned, _)| planned.observed.live.keys.is_some());
        let is_operation = OPERATIONS.iter().any(|flag| words.starts_with(flag))
            && !words.ends_with(" previous")
            && !is_about_keys;
        let named = OF_A_STACK
            .iter()
            .find_map(|command| Some((*command, words.strip_prefix(command)?.strip_prefix(' ')?)));
        let (command, rest) = named.or(is_operation.then_some(("apply", words)))?;
        let after_file =
            ["FILE", &self.stack, &self.file].into_iter().find_map(|file| rest.strip_prefix(file));
        let flags = match after_file.filter(|flags| flags.is_empty() || flags.starts_with(' ')) {
            Some(flags) => flags.strip_prefix(connection.as_str()).unwrap_or(flags).to_owned(),
            None if rest.starts_with("--") && found.is_some() => format!(" {rest}"),
            None => return None,
        };
        let allowances = found.and_then(|found| allowances(command, &flags, found));
        if named.is_none() && allowances.is_none() {
            return None;
        }
        Some(format!(
            "{PROGRAM} {command} {}{connection}{flags}{}",
            self.stack,
            allowances.unwrap_or_default()
        ))
    }
}

/// The stack as it was named: by its file, or by its namespace and its name.
pub fn typed_stack(loaded: &StackFile, global: &Global) -> String {
    match global.namespace {
        Some(_) => loaded.names().in_commands(" FILE").trim_start().to_owned(),
        None => quoted(&loaded.file),
    }
}

/// The allowances that a command lacks, each after a space; `None` unless it applies a plan that is not blocked.
fn allowances(command: &str, flags: &str, Found(planned, now): Found<'_>) -> Option<String> {
    let mut words = shlex::split(flags).filter(|_| ["apply", "destroy"].contains(&command))?;
    // The parser would read the whole snapshot, which has no bearing on the allowances.
    let at = words.windows(2).position(|pair| pair[0] == "--restore" && pair[1] != "previous");
    let snapshot = at.and_then(|at| words.drain(at..at + 2).next_back());
    let line = [PROGRAM, command, "FILE"].map(str::to_owned).into_iter().chain(words);
    let Apply { intents, .. } = match Arguments::try_parse_from(line).ok()?.command {
        Command::Apply(arguments) => arguments.of("FILE".into()),
        Command::Destroy(arguments) => arguments.into(),
        _ => return None,
    };
    let restore = snapshot.map(Restore::unread).or(intents.assumed().restore);
    let plan = plan::plan(&planned.desired, &planned.observed, &Intent { restore, ..intents.assumed() }, now);
    let missing = intents.allowances().missing(&plan).flags();
    plan.is_applicable().then(|| missing.iter().map(|flag| format!(" {flag}")).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{plan::Against, world::recording::Recording};

    #[test]
    fn a_command_gets_the_stack_the_connection_and_its_allowances() {
        let loaded = StackFile::of("my stack.toml", include_str!("../../../stacks/quickstart.toml")).unwrap();
        let global = Arguments::parse_from([PROGRAM, "status", "--context", "eu"]).global;
        let recording = Recording::read(include_str!("../../../state/quickstart.json")).unwrap();
        let (applied_at, file) = (recording.applied_at(), String::new());
        let (now, against) = (applied_at.unwrap(), Against { file, applied_at });
        let planned = loaded.plan_offline(recording.observed(), &Intent::default(), now, against);
        let commands = Commands::of(&loaded, &global);
        let whole = |text: &str| commands.in_text(text, Some(Found(&planned, now)));
        let apply = "etcdctl-stack apply 'my stack.toml' --context eu";
        let replace =
            format!("`{apply} --replace quickstart-1 --allow-data-loss data-quickstart-1` rebuilds it");
        for advice in
            ["--replace quickstart-1", "apply FILE --replace quickstart-1", "apply --replace quickstart-1"]
        {
            assert_eq!(whole(&format!("`{advice}` rebuilds it")), replace);
        }
        assert_eq!(whole(&replace), replace);
        assert_eq!(
            whole("`--restore a.db`"),
            format!("`{apply} --restore a.db --allow-downtime --allow-rollback`")
        );
        assert_eq!(whole("`kubectl delete node a`"), "`kubectl --context eu delete node a`");
        assert_eq!(whole("`backups FILE`"), "`etcdctl-stack backups 'my stack.toml' --context eu`");
        let mentions =
            "`apply`, `--replace`, `--replace NAME`, `--restore previous`, `kubectl uncordon`, `plan FILES`";
        assert_eq!(whole(mentions), mentions);
    }
}
