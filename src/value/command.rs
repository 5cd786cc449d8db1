//! The commands that messages suggest. Users paste them into a shell, so every word is quoted here.

use std::fmt::Display;

use super::{intent::Intent, shell::quoted};

pub(crate) const PROGRAM: &str = "etcdctl-stack";

/// Stands for the stack in a command that has no [`Target`].
pub(crate) const FILE: &str = "FILE";

/// Returns true if the text starts like one of the commands that this tool suggests.
pub(crate) fn starts_with_program(text: &str) -> bool {
    let first_word = text.trim_start().split_once(' ').map(|(word, _)| word);
    first_word.is_some_and(|word| [PROGRAM, "kubectl", "etcdctl", "helm"].contains(&word))
}

/// A command line for the user to run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Command {
    program: Program,
    /// The words after the program and its target, as a shell reads them.
    arguments: Vec<String>,
    target: Option<Target>,
    /// Whether `target` stays, whoever the reader is.
    is_target_final: bool,
    /// The operations of a `plan`, `apply`, `destroy` or `release`.
    intent: Option<Intent>,
    /// The `--allow` flags, which come last.
    allowances: Vec<String>,
    /// What the allowances give up, in words that follow "which".
    consequence: Option<String>,
    /// Whether the command stands on a line of its own, without backquotes.
    is_bare: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Program {
    /// One of our own commands, which takes the stack as its first argument.
    Tool { verb: &'static str },
    /// kubectl, which has to reach the stack's cluster.
    Kubectl,
    /// Helm, which has to reach the stack's cluster.
    Helm,
    /// A command that is the same for every reader.
    Fixed(&'static str),
}

/// How a reader's commands select the stack and its cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Target {
    /// The arguments that select the stack: a file, or `-n`, a namespace and a name.
    pub stack: Vec<String>,
    /// The `--context` and `--kubeconfig` flags that the user gave, with their values.
    pub connection: Vec<String>,
    /// The connection flags for kubectl and Helm, as kubectl spells them. These fall back to the context in the stack
    /// file.
    pub kubectl_connection: Vec<String>,
    /// The arguments of the `connect` in which our own commands have to run. Empty if they need none.
    pub connect: Vec<String>,
}

impl Target {
    /// Selects a stack by its file, in the current context.
    pub fn file(path: &str) -> Self {
        let looks_like_flag = path.starts_with('-') && path != "-";
        let path = if looks_like_flag { format!("./{path}") } else { path.to_owned() };
        Target { stack: vec![path], ..Target::default() }
    }

    /// Selects a stack by its name, in the current context.
    pub fn named(namespace: &str, name: &str) -> Self {
        Target { stack: ["-n", namespace, name].map(str::to_owned).into(), ..Target::default() }
    }

    /// Returns [`kubectl_connection`](Self::kubectl_connection) as Helm spells it.
    fn helm_connection(&self) -> Vec<String> {
        let mut words = self.kubectl_connection.clone();
        for flag in words.iter_mut().step_by(2).filter(|flag| *flag == "--context") {
            "--kube-context".clone_into(flag);
        }
        words
    }
}

impl Command {
    /// Returns one of our own commands for the reader's stack, such as `status` or `guard pause`.
    pub fn tool(verb: &'static str) -> Self {
        Command::of(Program::Tool { verb })
    }

    /// Returns a kubectl command for the stack's cluster.
    pub fn kubectl(words: impl IntoIterator<Item: Display>) -> Self {
        Command::of(Program::Kubectl).args(words)
    }

    /// Returns a Helm command for the stack's cluster.
    pub fn helm(words: impl IntoIterator<Item: Display>) -> Self {
        Command::of(Program::Helm).args(words)
    }

    /// Returns a command that takes neither the reader's stack nor their context, such as `etcdctl member list`.
    /// `start` is not quoted, so it can have several words.
    pub fn fixed(start: &'static str) -> Self {
        Command::of(Program::Fixed(start))
    }

    fn of(program: Program) -> Self {
        Command {
            program,
            arguments: Vec::new(),
            target: None,
            is_target_final: false,
            intent: None,
            allowances: Vec::new(),
            consequence: None,
            is_bare: false,
        }
    }

    /// Appends one word.
    #[must_use]
    pub fn arg(self, word: impl Display) -> Self {
        self.args([word])
    }

    /// Appends words.
    #[must_use]
    pub fn args(self, words: impl IntoIterator<Item: Display>) -> Self {
        self.quoted_args(words.into_iter().map(|word| quoted(&word.to_string())))
    }

    /// Appends shell syntax, such as `> stack.toml`, or several words that need no quotes.
    #[must_use]
    pub fn syntax(self, text: &'static str) -> Self {
        self.quoted_args([text.to_owned()])
    }

    /// Appends flags whose values have already been through [`quoted`].
    #[must_use]
    pub(crate) fn quoted_args(mut self, flags: impl IntoIterator<Item = String>) -> Self {
        self.arguments.extend(flags);
        self
    }

    /// Records the operations that the command's flags ask for.
    #[must_use]
    pub(crate) fn with_intent(self, intent: Intent) -> Self {
        Command { intent: Some(intent), ..self }
    }

    /// Sets the `--allow` flags, and describes what they give up in words that follow "which".
    #[must_use]
    pub(crate) fn with_allowances(self, allowances: Vec<String>, consequence: Option<String>) -> Self {
        Command { allowances, consequence, ..self }
    }

    /// Leaves out the backquotes, for a command that stands on a line of its own.
    #[must_use]
    pub fn bare(self) -> Self {
        Command { is_bare: true, ..self }
    }

    /// Points the command at the reader's stack and cluster.
    pub fn set_target(&mut self, target: &Target) {
        if !self.is_target_final {
            self.target = Some(target.clone());
        }
    }

    /// Like [`set_target`](Self::set_target), but keeps a target that the command already has.
    pub(crate) fn set_default_target(&mut self, target: &Target) {
        self.target.get_or_insert_with(|| target.clone());
    }

    /// Points the command at `target` for good, because it would do harm with the reader's usual stack.
    pub(crate) fn set_final_target(&mut self, target: &Target) {
        self.set_target(target);
        self.is_target_final = true;
    }

    /// Like [`set_target`](Self::set_target), but returns the command.
    #[must_use]
    pub fn with_target(mut self, target: &Target) -> Self {
        self.set_target(target);
        self
    }

    /// Returns the operations of a `plan`, `apply`, `destroy` or `release`, or `None` for any other command.
    pub fn intent(&self) -> Option<&Intent> {
        self.intent.as_ref()
    }

    /// Returns true for `plan`, which needs no allowances.
    pub(crate) fn only_plans(&self) -> bool {
        self.program == Program::Tool { verb: "plan" }
    }

    pub(crate) fn is_helm(&self) -> bool {
        self.program == Program::Helm
    }

    pub(super) fn consequence(&self) -> Option<&str> {
        self.consequence.as_deref()
    }

    pub(crate) fn is_bare(&self) -> bool {
        self.is_bare
    }

    /// Returns the line to type.
    pub fn line(&self) -> String {
        let quote = |words: &[String]| Vec::from_iter(words.iter().map(|word| quoted(word)));
        let start = match (self.program, &self.target) {
            (Program::Tool { verb }, Some(Target { stack, connection, connect, .. })) => {
                let wrapper = (!connect.is_empty())
                    .then(|| format!("{PROGRAM} connect {} --", quote(connect).join(" ")));
                [Vec::from_iter(wrapper), vec![format!("{PROGRAM} {verb}")], quote(stack), quote(connection)]
                    .concat()
            }
            (Program::Tool { verb }, None) => vec![format!("{PROGRAM} {verb} {FILE}")],
            (Program::Kubectl, Some(target)) => {
                [vec!["kubectl".to_owned()], quote(&target.kubectl_connection)].concat()
            }
            (Program::Kubectl, None) => vec!["kubectl".to_owned()],
            (Program::Helm, Some(target)) => {
                [vec!["helm".to_owned()], quote(&target.helm_connection())].concat()
            }
            (Program::Helm, None) => vec!["helm".to_owned()],
            (Program::Fixed(start), _) => vec![start.to_owned()],
        };
        [start, self.arguments.clone(), self.allowances.clone()].concat().join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_our_own_commands_are_wrapped_in_connect() {
        let target = Target { connect: vec!["old one.toml".to_owned()], ..Target::file("new.toml") };
        assert_eq!(
            Command::tool("apply").arg("--move-in").with_target(&target).line(),
            "etcdctl-stack connect 'old one.toml' -- etcdctl-stack apply new.toml --move-in"
        );
        assert_eq!(Command::kubectl(["version"]).with_target(&target).line(), "kubectl version");
    }

    #[test]
    fn each_program_gets_its_own_part_of_the_target() {
        let words = |words: &[&str]| words.iter().map(ToString::to_string).collect();
        let target = Target {
            connection: words(&["--kubeconfig", "a b"]),
            kubectl_connection: words(&["--context", "eu"]),
            ..Target::file("it's.toml")
        };
        let line = |command: Command| command.with_target(&target).line();
        assert_eq!(
            line(Command::tool("guard pause").args(["--for", "1h"])),
            r"etcdctl-stack guard pause 'it'\''s.toml' --kubeconfig 'a b' --for 1h"
        );
        assert_eq!(
            line(Command::kubectl(["delete", "node", "a; b"])),
            "kubectl --context eu delete node 'a; b'"
        );
        assert_eq!(line(Command::fixed("etcdctl get").arg("$x").syntax("> a")), "etcdctl get '$x' > a");
    }

    #[test]
    fn helm_gets_the_context_and_kubeconfig_under_its_own_flags() {
        let rollback = Command::helm(["rollback", "shop"]);
        assert_eq!(rollback.line(), "helm rollback shop");
        let kubectl_connection = ["--context", "--context", "--kubeconfig", "a b"].map(str::to_owned).into();
        assert_eq!(
            rollback.with_target(&Target { kubectl_connection, ..Target::default() }).line(),
            "helm --kube-context --context --kubeconfig 'a b' rollback shop"
        );
    }

    #[test]
    fn file_name_that_starts_with_a_dash_does_not_become_a_flag() {
        let line = |path: &str| Command::tool("plan").with_target(&Target::file(path)).line();
        assert_eq!(line("-d.toml"), "etcdctl-stack plan ./-d.toml");
        assert_eq!(line("-"), "etcdctl-stack plan -");
    }

    #[test]
    fn default_target_does_not_replace_a_target() {
        let line = |mut command: Command| {
            command.set_default_target(&Target::file("default.toml"));
            command.line()
        };
        let plan = Command::tool("plan");
        assert_eq!(line(plan.clone()), "etcdctl-stack plan default.toml");
        assert_eq!(line(plan.with_target(&Target::file("a.toml"))), "etcdctl-stack plan a.toml");
    }
}
