//! Adds tips to clap's "unexpected argument" errors, for flags and commands that users know from other tools.

use std::ffi::OsString;

use clap::{
    Command, Error,
    builder::StyledStr,
    error::{ContextKind, ContextValue, ErrorKind},
};

use crate::plan::OPERATIONS;

/// Adds our tip, if we have one, to an error about an unknown flag or command. The tip replaces clap's spelling
/// suggestions.
pub fn add_usage_tip(error: &mut Error, mut command: Command) {
    command.build();
    // Find the subcommand, so that we can print its normal usage line. The usage line in clap's error makes the typed
    // and suggested flags look required.
    let usage = error.get(ContextKind::Usage).map_or_default(ToString::to_string);
    for word in usage.split_whitespace().skip(2) {
        command = command.find_subcommand(word).cloned().unwrap_or(command);
    }
    // Only unknown flags and commands get a tip.
    let unknown = match error.kind() {
        ErrorKind::UnknownArgument => ContextKind::InvalidArg,
        ErrorKind::InvalidSubcommand => ContextKind::InvalidSubcommand,
        _ => return,
    };
    error.insert(ContextKind::Usage, ContextValue::StyledStr(command.render_usage()));
    let typed = error.get(unknown).map_or_default(ToString::to_string);
    let typed = typed.split([' ', '=']).next().unwrap_or_default();
    let advice = tip_for_command(command.get_name(), typed);
    for kind in [ContextKind::SuggestedArg, ContextKind::SuggestedSubcommand] {
        let mut suggestions = match error.remove(kind) {
            Some(ContextValue::String(name)) => vec![name],
            Some(ContextValue::Strings(all)) => all,
            _ => continue,
        };
        suggestions.retain(|known| advice.is_none() && is_misspelt(typed, known));
        if !suggestions.is_empty() {
            error.insert(kind, ContextValue::Strings(suggestions));
        }
    }
    if let Some(text) = advice {
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![StyledStr::from(text)]));
    }
}

/// Returns true if `typed` is a plausible typo of `known`. clap is too generous: it suggests `history` for `list`.
fn is_misspelt(typed: &str, known: &str) -> bool {
    let [typed, known] = [typed, known].map(|word| word.trim_start_matches('-'));
    known.contains(typed)
        || typed.starts_with(known)
        || strsim::damerau_levenshtein(typed, known) <= 1 + typed.len() / 8
}

/// Terraform's flags, which begin with a single dash. clap would misread `-out=plan` as `-o` with the value `ut=plan`.
const TERRAFORM_FLAGS: [&str; 27] = [
    "auto-approve",
    "backup",
    "backend-config",
    "chdir",
    "compact-warnings",
    "destroy",
    "detailed-exitcode",
    "exclude",
    "force",
    "generate-config-out",
    "help",
    "input",
    "json",
    "lock",
    "lock-timeout",
    "no-color",
    "out",
    "parallelism",
    "refresh",
    "refresh-only",
    "replace",
    "show-sensitive",
    "state",
    "state-out",
    "target",
    "var",
    "var-file",
];

/// Returns an error for the first Terraform-style flag with a single dash, such as `-auto-approve`.
pub fn single_dash_flag_error(typed: impl Iterator<Item = OsString>, command: &Command) -> Option<Error> {
    let typed: Vec<OsString> = typed.skip(1).take_while(|argument| argument != "--").collect();
    let subcommand = typed.iter().find_map(|argument| command.find_subcommand(argument));
    let (argument, name) = typed.into_iter().find_map(|argument| {
        let argument = argument.into_string().ok()?;
        let name = argument.strip_prefix('-')?.split('=').next()?.to_owned();
        TERRAFORM_FLAGS.contains(&name.as_str()).then_some((argument, name))
    })?;
    let mut error = Error::new(ErrorKind::UnknownArgument).with_cmd(command);
    error.insert(ContextKind::InvalidArg, ContextValue::String(argument));
    let text = match tip_for_command(subcommand.map_or("", Command::get_name), &format!("--{name}")) {
        Some(text) if !accepts_flag(command, &name) => text.to_owned(),
        _ => format!("flags start with two dashes: `--{name}`"),
    };
    error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![StyledStr::from(text)]));
    Some(error)
}

/// Returns true if `command` or any of its subcommands accepts `--NAME`.
fn accepts_flag(command: &Command, name: &str) -> bool {
    let own = || {
        command.get_arguments().any(|argument| {
            argument.get_long() == Some(name)
                || argument.get_all_aliases().is_some_and(|aliases| aliases.contains(&name))
        })
    };
    name == "help" || own() || command.get_subcommands().any(|subcommand| accepts_flag(subcommand, name))
}

/// Returns the tip for an unknown argument of `command`. Command-specific tips override the general ones.
fn tip_for_command(command: &str, typed: &str) -> Option<&'static str> {
    match (command, typed) {
        ("plan" | "apply", _) => general_tip(typed),
        ("connect", word) if !word.starts_with('-') => {
            Some("put `--` before the command: `etcdctl-stack connect orders.toml -- etcdctl get a`")
        }
        ("guard", word) if !word.starts_with('-') => {
            Some("use `guard pause` or `guard resume`; `etcdctl-stack status FILE` shows the guard's state")
        }
        ("unlock", "--force" | "--yes" | "-y") => {
            Some("`--force-unlock-of HOLDER` skips the confirmation prompt")
        }
        ("destroy" | "release", "--force" | "--yes" | "-y") => {
            Some("`--auto-approve` skips the confirmation prompt")
        }
        ("destroy", "--dry-run") => Some("`etcdctl-stack plan FILE --destroy` shows what it would do"),
        ("release", "--dry-run") => Some("`etcdctl-stack plan FILE --release` shows what it would do"),
        ("backup", "--out" | "--output" | "-o") => Some("`--snapshot-dir` says where the snapshot is saved"),
        ("status" | "history" | "backups" | "check" | "show", "--output" | "-o") => general_tip("--output"),
        ("init", "--values" | "-f") => {
            Some("`etcdctl-stack init FILE --from VALUES --chart CHART` reads the values of a chart")
        }
        (
            _,
            "--output" | "--out" | "-o" | "--force" | "--yes" | "-y" | "--dry-run" | "--check" | "--prune",
        ) => None,
        _ => general_tip(typed),
    }
}

const NO_STATE_FILE_TIP: &str =
    "there is no state file: every plan reads the cluster; to plan without a cluster, see `record --help`";

fn general_tip(typed: &str) -> Option<&'static str> {
    Some(match typed {
        "--out" | "-o" => {
            "`etcdctl-stack plan FILE --out PLAN` saves a plan, and `apply PLAN` carries it out"
        }
        "--yes" | "-y" => "`etcdctl-stack apply FILE --auto-approve` skips the confirmation prompt",
        "-f" | "--file" | "--filename" => "name the file without a flag: `etcdctl-stack plan orders.toml`",
        "--force" | "--force-conflicts" | "--take-ownership" => {
            "conflicts cannot be forced all at once. The plan lists each conflicting field and its owner. \
             Take ownership of a field with `--take`, or copy its value into the stack file"
        }
        "--server-side" => "every apply is server-side, with field manager `etcdctl-stack`",
        "--dry-run" | "--check" => "use `plan`: it makes a server-side dry run and changes nothing",
        "--no-dry-run" | "--offline" => {
            "`etcdctl-stack plan FILE --against state/` plans from a recording, without a cluster"
        }
        "--against" => "only `plan` and `status` accept it: apply always plans from the live cluster",
        "--refresh-only" | "--drift" => {
            "`etcdctl-stack plan FILE --drift` shows what others changed since the last apply"
        }
        "--target" | "--only" | "--exclude" | "--resource" => {
            "a plan always covers the whole stack, because members and objects depend on each other"
        }
        flag if ["--allow-downtime", "--allow-rollback"].contains(&flag)
            || OPERATIONS.iter().any(|operation| operation.flag() == flag) =>
        {
            "only `plan` and `apply` accept it"
        }
        "--skip-snapshot" | "--allow-data-loss" | "--allow-delete" => {
            "only `plan`, `apply` and `destroy` accept it"
        }
        "--abandon" => "only `plan`, `apply`, `destroy` and `release` accept it",
        "--all-namespaces" | "-A" => "only `status` accepts it",
        "--lock-timeout" | "--lock" => {
            "only `apply`, `destroy` and `release` wait for the lock: `etcdctl-stack apply FILE --lock-timeout 5m`"
        }
        "--auto-approve" => "only `apply`, `destroy`, `release` and `backups --delete` ask for approval",
        "--detailed-exitcode" => {
            "only `plan` and `status` accept it; `apply` exits with 0 only if everything was applied"
        }
        "--parallelism" | "--concurrency" | "-p" => {
            "only `plan` and `apply` can work on several stacks in parallel"
        }
        "--compact-warnings" => "warnings are already one line each",
        "--var" | "--var-file" | "--set" | "--values" | "--env" => {
            "there are no variables: write a stack file for each cluster"
        }
        "--input" | "--non-interactive" | "--no-input" => {
            "prompts are disabled automatically when there is no terminal, or when CI or \
             ESTACK_IN_AUTOMATION is set"
        }
        "--state" | "--state-out" | "--backup" | "--backend-config" | "--refresh" => NO_STATE_FILE_TIP,
        "--chdir" => "pass the path to the stack file: `etcdctl-stack plan stacks/orders.toml`",
        "--generate-config-out" => "`etcdctl-stack init orders.toml` creates a file to start from",
        "--show-sensitive" => "a plan holds no secret values, so none can be shown",
        "--output" => "use `--json` for output that programs can read",
        "exec" => "`etcdctl-stack connect FILE -- etcdctl get KEY` runs a command against the members",
        "import" | "adopt" => {
            "`etcdctl-stack init FILE --from NAMESPACE/NAME` generates a stack file from a running \
             cluster, and `etcdctl-stack apply FILE --adopt KIND/NAME` adopts an object that another tool \
             created"
        }
        "taint" => {
            "`etcdctl-stack apply FILE --replace NAME` removes a member, deletes its data and lets it join again"
        }
        "refresh" | "drift" => {
            "`etcdctl-stack plan FILE --drift` shows what others changed since the last apply"
        }
        "output" | "describe" => {
            "use `etcdctl-stack status FILE`, or `etcdctl-stack status FILE --json` for programs"
        }
        "state" | "workspace" => NO_STATE_FILE_TIP,
        "--wait" | "--timeout" => "apply always waits; `--step-timeout 10m` limits each wait",
        "resume" | "unpause" | "wake" => {
            "`etcdctl-stack guard resume FILE` resumes a paused guard. `etcdctl-stack apply FILE` resumes \
             an interrupted run. To wake a hibernated cluster, remove `hibernate` from the stack file and \
             apply"
        }
        "--resume" | "--continue" | "continue" => {
            "apply resumes by itself: `etcdctl-stack apply orders.toml`"
        }
        "--no-snapshot" | "--skip-backup" | "--no-backup" => "use `--skip-snapshot`",
        "--abort" | "--cancel" | "abort" | "cancel" => {
            "`etcdctl-stack apply FILE --abandon` abandons an unfinished run and cancels its one-time \
             operations, such as a member replacement"
        }
        "--prune" => {
            "apply already deletes objects that the stack file no longer defines; deleting a Secret also \
             needs `--allow-delete`"
        }
        "delete" | "down" | "uninstall" | "teardown" => "use `etcdctl-stack destroy FILE`",
        "forget" | "orphan" | "disown" | "unmanage" => "use `etcdctl-stack release FILE`",
        "--destroy" | "--release" => {
            "only `plan` accepts this flag; to apply that plan, use `etcdctl-stack destroy FILE` or \
             `etcdctl-stack release FILE`"
        }
        "--delete" => {
            "`etcdctl-stack destroy FILE --delete KIND/NAME` also deletes an object that is kept by default"
        }
        "scale" | "add" | "grow" | "shrink" => "change `members` in the stack file, then `plan` and `apply`",
        "restart" | "rollout" => {
            "`etcdctl-stack apply orders.toml --restart` restarts all members, one by one"
        }
        "replace" | "repair" | "heal" => {
            "`etcdctl-stack apply orders.toml --replace NAME` removes a member, deletes its data and lets it join again"
        }
        "remove" | "rm" => {
            "lower `members` in the stack file; `etcdctl-stack apply FILE --remove ID` removes an unknown member"
        }
        "compact" | "defrag" | "defragment" | "maintain" => {
            "`etcdctl-stack apply FILE --maintain` compacts and defragments the databases"
        }
        "du" | "df" | "size" => "`etcdctl-stack usage FILE` shows what fills the database",
        "pause" | "suspend" => {
            "`etcdctl-stack guard pause FILE` pauses the guard's repairs. To stop etcd itself and keep its data, set \
             `hibernate = true` under `[cluster]`, then `apply`"
        }
        "stop" | "hibernate" => {
            "to stop etcd and keep its data, set `hibernate = true` under `[cluster]`, then `apply`"
        }
        "recover" | "--force-new-cluster" => {
            "`etcdctl-stack apply FILE --recover` brings back a cluster that has lost most of its members"
        }
        "restore" => {
            "`etcdctl-stack plan FILE --restore SNAPSHOT --prefix PREFIX` plans a restore of some keys, \
             with no downtime. Without `--prefix`, the cluster is stopped and all its data is restored \
             from the snapshot"
        }
        "rollback" | "undo" | "revert" | "--rollback" | "--undo" | "--revert" => {
            "`etcdctl-stack changes FILE` shows which keys were written or deleted, and how to restore them. To undo \
             an apply, revert the stack file and apply again; to undo a restore, use `--restore previous`"
        }
        "list" | "ls" | "stacks" => {
            "`etcdctl-stack status -A` lists the stacks, `etcdctl-stack status FILE` lists a stack's members, and \
             `etcdctl-stack backups FILE` lists its snapshots"
        }
        "snapshot" | "save" => {
            "`etcdctl-stack backup FILE` saves a snapshot, and `etcdctl-stack backups FILE` lists them"
        }
        "version" => {
            "`etcdctl-stack --version` prints this tool's version, and `etcdctl-stack status FILE` shows etcd's version"
        }
        "create" | "new" => "`etcdctl-stack init orders.toml` creates a file to start from",
        "logs" => {
            "`etcdctl-stack status FILE` shows log excerpts for members that are down; use `kubectl logs` \
             for the full logs"
        }
        "log" | "audit" | "runs" => "use `etcdctl-stack history FILE`",
        "upgrade" => "set `cluster.version` in the stack file, then use `etcdctl-stack apply FILE`",
        "up" | "deploy" | "install" => "use `etcdctl-stack apply FILE`",
        "preview" => "use `etcdctl-stack plan FILE`, or `etcdctl-stack plan FILE --json` for programs",
        "validate" | "lint" => "use `etcdctl-stack check FILE`",
        "force-unlock" => "use `etcdctl-stack unlock FILE`",
        "get" | "put" | "del" | "member" | "endpoint" => {
            "run etcdctl itself: `etcdctl-stack connect orders.toml -- etcdctl ...`"
        }
        _ => return None,
    })
}
