//! The arguments and variables of a running etcd, and the options that they set.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::value::{object::items, options::option_of_variable};

/// Prints four sections for each process that may be etcd, each after a [`SEPARATOR`]: its `/proc` directory, its
/// arguments, its environment, and its links, mounts and status.
///
/// The argument `own` skips other containers' processes, which are visible if the pod shares its PID namespace. The
/// script changes nothing and only requires `cat`. If `ls` is missing, the links are omitted.
pub const SCRIPT: &str = r#"for process in /proc/[0-9]*; do
  { read -r name < "$process/comm"; } 2> /dev/null || continue
  case $name in etcd | etcd[-_.]*) ;; *) continue ;; esac
  [ "$1" != own ] || [ "$process/root" -ef / ] || continue
  printf '\n-- etcdctl-stack --\n%s' "$process"
  for file in cmdline environ; do
    printf '\n-- etcdctl-stack --\n'
    cat "$process/$file" || exit
  done
  printf '\n-- etcdctl-stack --\n'
  QUOTING_STYLE=literal ls -l "$process/cwd" "$process/fd" 2> /dev/null || :
  cat "$process/mounts" "$process/status" 2> /dev/null || :
done"#;

const SEPARATOR: &str = "\n-- etcdctl-stack --\n";

/// The arguments and environment of an etcd process. Does not implement `Debug`, because it may hold passwords.
#[derive(Default)]
pub struct Process {
    /// The arguments, without the program name.
    pub arguments: Vec<String>,
    pub variables: BTreeMap<String, String>,
    /// The `ls -l` output for the working directory and open files, followed by the `mounts` and `status` files
    /// from `/proc`. Empty if no shell was available.
    pub links: String,
}

impl Process {
    /// Parses the output of [`SCRIPT`] into the etcd process and its `/proc` directory. Fails unless there is
    /// exactly one etcd process.
    pub fn from_script_output(text: &str) -> Result<(Process, String), String> {
        let parts: Vec<&str> = text.split(SEPARATOR).skip(1).collect();
        // A start script's process name may also begin with `etcd`, but its `argv[0]` is the shell.
        let is_etcd = |[_, arguments, ..]: &&[&str; 4]| {
            let program = arguments.split('\0').next().and_then(|path| path.rsplit('/').next());
            program.is_some_and(|name| name.starts_with("etcd"))
        };
        let found: Vec<&[&str; 4]> = parts.as_chunks().0.iter().filter(is_etcd).collect();
        let [[proc_dir, arguments, variables, links]] = found.as_slice() else {
            return Err(format!("expected one etcd process in its pod, but found {}", found.len()));
        };
        let arguments = arguments.split_terminator('\0').skip(1).map(str::to_owned).collect();
        let variables = variables.split('\0').filter_map(|entry| entry.split_once('='));
        let variables = variables.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        Ok((Process { arguments, variables, links: (*links).to_owned() }, (*proc_dir).to_owned()))
    }

    /// Parses the last startup in a log. etcd first logs the variables or configuration file that it uses, and then
    /// its arguments.
    /// <https://github.com/etcd-io/etcd/blob/release-3.5/server/etcdmain/etcd.go>
    pub fn from_log(log: &str) -> Option<Process> {
        let mut variables = BTreeMap::new();
        let mut last = None;
        for line in log.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok()) {
            let text = |field: &str| line[field].as_str().unwrap_or_default().to_owned();
            match text("msg").as_str() {
                "recognized and used environment variable" => {
                    variables.insert(text("variable-name"), text("variable-value"));
                }
                message if message.starts_with("loaded server configuration") => {
                    variables.insert("ETCD_CONFIG_FILE".to_owned(), text("path"));
                }
                "Running: " => {
                    let arguments = items(&line["args"]).skip(1).filter_map(Value::as_str).map(str::to_owned);
                    last = Some(Process {
                        arguments: arguments.collect(),
                        variables: std::mem::take(&mut variables),
                        links: String::new(),
                    });
                }
                _ => {}
            }
        }
        last
    }

    /// Returns the effective user ID, if a shell could read the process's status.
    pub fn effective_user_id(&self) -> Option<i64> {
        let ids = self.links.lines().find_map(|line| line.strip_prefix("Uid:"))?;
        ids.split_whitespace().nth(1)?.parse().ok()
    }

    /// Returns the options that are set. Arguments override variables, and the last of a repeated flag wins.
    pub fn options(&self) -> BTreeMap<String, String> {
        let variables = self.variables.iter();
        let mut options: BTreeMap<String, String> =
            variables.filter_map(|(name, value)| Some((option_of_variable(name)?, value.clone()))).collect();
        let mut arguments = self.arguments.iter().peekable();
        while let Some(argument) = arguments.next() {
            // Go flags start with one or two dashes. etcd has no positional arguments, so any other word is a
            // flag's value.
            let flag = argument.trim_start_matches('-');
            let is_value = |next: &&String| !next.starts_with('-') || next.parse::<i64>().is_ok();
            let (name, value) = flag
                .split_once('=')
                .unwrap_or_else(|| (flag, arguments.next_if(is_value).map_or("true", String::as_str)));
            options.insert(name.to_owned(), value.to_owned());
        }
        options.retain(|name, value| !name.is_empty() && !value.is_empty());
        options
    }
}
