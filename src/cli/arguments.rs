//! The commands and flags. Doc comments on the clap types become the `--help` text.

use std::path::PathBuf;

use clap::{ArgAction, Args, Parser, Subcommand, ValueEnum};

use super::connection::Connection;
use crate::{
    clients::kubernetes,
    engine::{handle::Handle, stack_file::StackFile},
};

pub mod advice;
mod applying;
mod backing_up;
mod commenting;
mod connecting;
mod creating;
pub mod echo;
mod examples;
mod groups;
mod guarding;
mod inspecting;
mod intents;
mod planning;
mod probing;
mod recording;
pub mod snapshot_dir;
#[cfg(test)]
mod tests;

pub use applying::{Applies, Apply, Destroy, Release, Unlock};
pub use backing_up::{
    Backup, Backups, Changes, Drill, Image, MemberOptions, Scheduled, SnapshotDirOption, Stream,
};
pub use commenting::{Approved, Comment, On, PullRequest, When};
pub use connecting::{Attached, Connect};
pub use creating::Init;
pub use groups::command_with_grouped_help;
pub use guarding::Guard;
pub use inspecting::{Check, Document, History, Schema, Status, StatusFormat, Usage};
pub use intents::{End, Intents};
pub use planning::{Format, Plan, Show};
pub use probing::Probe;
pub use recording::{Against, Record};

/// The stack file that commands use if none is named.
pub(crate) const DEFAULT_STACK_FILE: &str = "stack.toml";

const EXIT_CODES: &str = "\
Exit codes:
  0    success, even if a plan has changes
  1    wrong usage, an invalid stack file, no connection; or you answered no
  2    a check found something: plan or status --detailed-exitcode, plan --drift,
       check --production, backups --max-age, or probe --from
  3    the plan is blocked, or lacks an allowance or an approval; or an unhealthy
       stack has stopped a rollout to several stacks
  4    the plan has changed since it was approved
  5    apply stopped part way; the next apply resumes
  6    another run holds the lock
  130  interrupted by Ctrl-C (143: by SIGTERM), after the current step

Start with:
  etcdctl-stack init orders.toml
  etcdctl-stack plan orders.toml
  etcdctl-stack apply orders.toml

To restore a snapshot:
  etcdctl-stack apply orders.toml --restore latest";

/// Provision etcd clusters on Kubernetes from a TOML stack file
///
/// `plan` compares the stack file with the live Kubernetes objects and etcd members.
/// It shows what would change, in what order, and how many members the cluster can
/// lose at every step. `apply` does exactly that, or stops and tells you why.
///
/// A stack is one etcd cluster with its Kubernetes objects, and a stack file describes it. An
/// allowance is an --allow flag: your consent to a step that deletes data or causes downtime.
///
/// Some flags can also be set in the environment: ESTACK_CONTEXT, ESTACK_KUBECONFIG,
/// ESTACK_PARALLELISM, ESTACK_STEP_TIMEOUT, ESTACK_LOCK_TIMEOUT and ESTACK_SNAPSHOT_DIR.
/// The flag takes precedence. If CI or ESTACK_IN_AUTOMATION is set, the tool asks no
/// questions and does not suggest the next command.
#[derive(Debug, Parser)]
#[command(name = "etcdctl-stack", version, after_help = EXIT_CODES, max_term_width = 100)]
pub struct Arguments {
    #[command(flatten)]
    pub global: Global,
    #[command(subcommand)]
    pub command: Command,
}

/// The options that every command accepts.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Global options")]
pub struct Global {
    /// The kubeconfig context; defaults to `stack.context`, then to the current one
    ///
    /// For a folder or several files, stacks with another `stack.context` are skipped.
    #[arg(long, global = true, env = "ESTACK_CONTEXT", value_name = "NAME")]
    pub context: Option<String>,
    /// The kubeconfig file; defaults to KUBECONFIG, then ~/.kube/config
    #[arg(long, global = true, env = "ESTACK_KUBECONFIG", hide_env_values = true, value_name = "FILE")]
    pub kubeconfig: Option<PathBuf>,
    /// Work on a running stack in this namespace, without a local stack file
    ///
    /// Pass the stack's name in place of FILE. If FILE is optional and the namespace has only one stack, you
    /// can leave the name out. The command uses the stack file that was last applied.
    #[arg(long, short, global = true, value_name = "NAMESPACE")]
    pub namespace: Option<String>,
    /// When to use colour; NO_COLOR and CLICOLOR_FORCE are honoured
    #[arg(long, global = true, value_enum, default_value_t = Color::Auto, value_name = "WHEN")]
    pub color: Color,
    /// The same as --color never
    #[arg(long, global = true, hide = true)]
    pub no_color: bool,
    /// List items that are otherwise only counted; -vv also shows objects in full
    #[arg(short, long, global = true, action = ArgAction::Count)]
    pub verbose: u8,
    /// The cached Kubernetes connections.
    #[arg(skip)]
    pub connection: Connection,
}

impl Global {
    /// Connects to the Kubernetes cluster selected by `--context` and `--kubeconfig`.
    pub async fn cluster(&self) -> Result<Handle, kubernetes::Error> {
        self.connect(None).await
    }

    /// Connects to a stack's Kubernetes cluster. Fails if the context in use conflicts with `stack.context`.
    pub async fn cluster_for(&self, file: &StackFile) -> Result<Handle, kubernetes::Error> {
        let named = file.checked.stack.context.as_deref();
        let cluster = self.connect(self.connection.context_unless_pinned(named)).await?;
        match cluster.require_matching_context(&file.checked.stack) {
            Err(kubernetes::Error::Context(what))
                if self.connection.context_unless_pinned(named).is_none() =>
            {
                Err(kubernetes::Error::Context(format!(
                    "{what}. The context is not switched automatically unless every selected stack file \
                     sets `stack.context`"
                )))
            }
            checked => checked.map(|()| cluster),
        }
    }

    /// Returns the connection options. `--context` takes precedence over the `context` argument.
    pub fn connect_options(&self, context: Option<&str>) -> kubernetes::Connect {
        let context = self.context.as_deref().or(context).map(str::to_owned);
        kubernetes::Connect { context, kubeconfig: self.kubeconfig.clone() }
    }

    async fn connect(&self, context: Option<&str>) -> Result<Handle, kubernetes::Error> {
        let handle = self.connection.handle(&self.connect_options(context)).await?;
        Ok(handle.with_snapshots_in(snapshot_dir::choose_snapshot_dir(None)))
    }
}

impl Command {
    /// Returns true if the command accepts `--namespace`.
    pub fn takes_namespace(&self) -> bool {
        use Command::{Approved, Check, Comment, Completions, Image, Man, Schema, Show};
        !matches!(
            self,
            Approved(_)
                | Check(_)
                | Comment(_)
                | Completions { .. }
                | Image(_)
                | Man { .. }
                | Schema(_)
                | Show(_)
        )
    }
}

/// Whether folders are searched recursively.
#[derive(Clone, Copy, Debug, Args)]
pub struct Depth {
    /// Also search subfolders, except hidden ones and symlinks
    #[arg(long, short = 'R')]
    pub recursive: bool,
}

/// When to use colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Color {
    /// On a terminal.
    Auto,
    /// Even if the output is redirected.
    Always,
    /// Not even on a terminal.
    Never,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Show what would change, and in what order
    ///
    /// Compares the stack file with the live objects and members, and checks the changes with a server-side dry
    /// run. Changes nothing. For several files or a folder, it makes one plan per stack and adds a summary.
    #[command(
        visible_alias = "diff",
        after_help = examples::PLAN
    )]
    Plan(Plan),
    /// Make the cluster match its stack file, or carry out a saved plan
    ///
    /// Shows the plan and asks for your approval. Then it takes the lock, plans again, and
    /// carries out the steps one by one, but only if the plan is still the one you approved.
    ///
    /// If apply is interrupted, run it again to resume. Repeat any --allow flags, --skip-snapshot,
    /// --strict-snapshot, --stop-first and --stop-source. Other one-time operations, such as --replace, are
    /// remembered.
    ///
    /// A saved plan is carried out without asking, and only once. If the plan has changed
    /// since it was saved, apply changes nothing and shows the differences.
    #[command(after_help = examples::APPLY)]
    Apply(Applies),
    /// Show a saved plan
    ///
    /// Shows the plan as it was when `plan --out` saved it. Does not check whether it is still
    /// up to date; `apply` does that.
    #[command(after_help = examples::SHOW)]
    Show(Show),
    /// Delete a stack
    ///
    /// Disconnects clients, saves a snapshot, and deletes the members and everything else that `apply` can
    /// create again. The cluster becomes unavailable. You confirm by typing the stack's name; `plan --destroy`
    /// shows the plan without deleting anything.
    ///
    /// Clients that use a port-forward or a sidecar in a member's pod can keep writing. If the members have no
    /// PVCs, no clients are disconnected at all. Stop such clients first, or the snapshot may miss their last
    /// writes.
    ///
    /// The PVCs with the data are kept, and so are the Secrets of the CAs: `apply` with the same
    /// file brings the cluster back with its data. PVCs are deleted only if you name them with
    /// --delete, or if the stack file has `on_destroy = "delete"`. With `storage.kind` "memory" or
    /// "node" there are no PVCs: the data is deleted with the pods, which needs --allow-data-loss.
    ///
    /// Anything in the namespace that does not belong to the stack is left alone. If destroy
    /// is interrupted, the next one resumes.
    #[command(after_help = examples::DESTROY)]
    Destroy(Destroy),
    /// Stop managing a stack, and leave its members running
    ///
    /// Removes this tool's two labels and its field ownership from every object, and deletes the stack's guard,
    /// journal and lock. If an adoption is unfinished, it restores the members' original peer URLs if that is
    /// safe. Otherwise, the plan says why the URLs stay as they are. No member restarts.
    ///
    /// Afterwards the objects no longer belong to the stack, so `plan` and `apply` refuse to change them unless
    /// you adopt them again.
    #[command(after_help = examples::RELEASE)]
    Release(Release),
    /// Post plans as comments on a pull request
    ///
    /// Keeps one comment per stack up to date, or a single one for all stacks with --combine.
    /// It only ever edits comments that it wrote itself, and a plan never overwrites one
    /// that was made later.
    ///
    /// In GitHub Actions and GitLab CI, the pull request is detected automatically. The token is read from
    /// GITHUB_TOKEN or GITLAB_TOKEN. On a pull request from a fork, where the token is read-only, the text goes
    /// to the job summary instead.
    #[command(after_help = examples::COMMENT)]
    Comment(Comment),
    /// Print the digest of the plan that was approved on a pull request
    ///
    /// Pass it to `apply --expect` to apply exactly the plan that was reviewed.
    ///
    /// The plan must be in this tool's own comment, for the latest commit. Someone with write
    /// access who did not open the pull request and is not a bot must have approved that commit
    /// after the comment last changed. A new commit or an edit of the comment revokes the approval.
    ///
    /// Anyone who can run a workflow with the same token can write comments in this tool's
    /// name: see docs/pull-requests.md.
    #[command(after_help = examples::APPROVED)]
    Approved(Approved),
    /// Show the health of a cluster and its members
    ///
    /// Shows each member's role, version, database size and node, and which one is the leader.
    /// Also shows alarms, when certificates expire, whether the cluster matches the stack file, and
    /// what needs attention: a database that is near its quota or mostly free space, two
    /// members on a node that the quorum depends on, a slow disk, an old version. Changes nothing.
    ///
    /// For a member that is unavailable, it shows the Events and log lines that explain why, and suggests the
    /// command to run next.
    ///
    /// For several files or a folder, it shows a line for each cluster.
    #[command(after_help = examples::STATUS)]
    Status(Status),
    /// Show which prefixes and keys fill the database
    ///
    /// Like `du`, lists the prefixes of one level, largest first, and then the largest keys. A prefix ends at a
    /// slash. LIVE is the size of the current keys and values. OLD is the size of the overwritten and deleted
    /// revisions that etcd keeps until a compaction. Values are never shown, and nothing is changed.
    ///
    /// Reads a snapshot from a healthy follower, even if the database is full. This machine needs free disk
    /// space for the snapshot, but no copy is left behind.
    ///
    /// Lists up to 20 prefixes and 10 keys, or 1,000 of each with --verbose or --json.
    #[command(after_help = examples::USAGE)]
    Usage(Usage),
    /// Write a key and read it back, or test an application's connection to etcd
    ///
    /// Checks that the cluster accepts writes, which `status` does not test. The key is written under
    /// /etcdctl-stack/probe/ through a port-forward, and is then deleted.
    ///
    /// With --from, a pod reads a key instead. It connects through DNS, the Service and the pod network, as an
    /// application does.
    #[command(after_help = examples::PROBE)]
    Probe(Probe),
    /// Save a snapshot, and prove that it can be restored
    ///
    /// Takes the snapshot from a healthy follower. Then a separate pod starts etcd from a copy, reads
    /// all the data, and compares it with the member's. A snapshot that passes this trial restore,
    /// or drill, is called proven. The cluster and its clients are not affected.
    ///
    /// If the stack file names a bucket, the snapshot is kept there.
    ///
    /// To restore a snapshot, use `apply --restore`.
    #[command(after_help = examples::BACKUP)]
    Backup(Backup),
    /// Prove that an older snapshot can be restored
    ///
    /// Restores a copy in a separate pod, as `backup` does, and reads all of it. The cluster is
    /// not changed.
    #[command(after_help = examples::DRILL)]
    Drill(Drill),
    /// List the snapshots of a stack
    ///
    /// Shows when each snapshot was saved, its revision and size, and when it last passed a trial restore. With
    /// a continuous backup, also shows which times can be restored. Works even if etcd is down.
    #[command(
        visible_alias = "snapshots",
        after_help = examples::BACKUPS
    )]
    Backups(Backups),
    /// Show which keys were written or deleted, and how to restore them
    ///
    /// Reads the last 50,000 revisions from etcd, or as many as etcd has not yet compacted. With
    /// `backup.continuous`, it reads the last hour of that backup instead, and also shows times.
    /// Values are never shown, and etcd does not record who made a change.
    #[command(after_help = examples::CHANGES)]
    Changes(Changes),
    /// Write a container image with this program, for backups and the guard
    ///
    /// Scheduled backups and the guard run this image. Push it to your registry with the tag that this
    /// command prints, and name it in `backup.image` or `guard.image`. It holds this program, its libraries
    /// if it is dynamically linked, and the CAs that this machine trusts. Needs Linux, and the nodes
    /// need the same architecture as this machine.
    #[command(after_help = examples::IMAGE)]
    Image(Image),
    /// Record the live state, so that you can plan without the cluster
    ///
    /// The recording holds everything that a plan depends on: the objects and who set their fields, members,
    /// pods, PVCs, nodes, and details of certificates. It holds no values from Secrets. The arguments of hooks and
    /// the values of environment variables set by other tools are left out, except for a few etcd options such as
    /// ETCD_DATA_DIR. Container arguments are included, so review the file before you publish it. Changes nothing
    /// in the cluster.
    ///
    /// Commit the recording next to the stack file, so that forks and tests can plan without access to the
    /// cluster. As long as nothing changes in the cluster, recordings are byte-for-byte identical, so their
    /// diff shows what changed.
    ///
    /// Once `state/NAME.json` exists, apply, destroy and release update it when they finish.
    #[command(after_help = examples::RECORD)]
    Record(Record),
    /// Show past applies and repairs
    ///
    /// Lists the runs in the stack's journal, newest first: when, by which Kubernetes user, the
    /// Git commit if it is known, the names of what changed, and how the run ended. Changes nothing.
    #[command(after_help = examples::HISTORY)]
    History(History),
    /// Free the lock of a run that is stuck
    ///
    /// Shows who holds the lock, since when, and whether that run is known to have ended. Then
    /// it asks before it takes the lock away. If the run is still active, it stops once it
    /// notices, possibly in the middle of a step; the next `apply` resumes.
    ///
    /// If the run has died, you do not need this command: the next `apply` takes over a lock
    /// that has not been renewed for half a minute. If another run takes the lock while you
    /// decide, that lock is left alone.
    #[command(after_help = examples::UNLOCK)]
    Unlock(Unlock),
    /// Pause or resume a stack's guard
    ///
    /// With `[guard]` in the stack file, `apply` starts a pod that repairs members automatically. The guard
    /// only makes the repairs that the file enables, and only once it has proof of the fault. `history` lists
    /// the repairs, and `kubectl describe statefulset` shows the guard's Events.
    #[command(
        subcommand,
        after_help = examples::GUARD
    )]
    Guard(Guard),
    /// Run etcdctl, or any other command, with endpoints and credentials set
    ///
    /// Forwards a local port to each member and sets ETCDCTL_ENDPOINTS, ETCDCTL_CACERT,
    /// ETCDCTL_CERT and ETCDCTL_KEY. Unless you choose a --user, the command connects with the
    /// admin certificate, which has full access to the data. If the members check passwords instead
    /// of certificates, give etcdctl its own `--user root`, after the `--`.
    ///
    /// Pods may restart while the command runs: each connection gets a new port-forward. Signals are passed on
    /// to the command, and the credentials are removed when it exits. On Linux, if etcdctl-stack is killed, the
    /// credentials are still removed and the command receives SIGHUP.
    ///
    /// Exits with the command's exit code, or with 127 if there is no such command.
    #[command(after_help = examples::CONNECT)]
    Connect(Connect),
    /// Check stack files and report every mistake
    ///
    /// Needs no cluster. Accepts several files and folders. In a folder, it checks the `*.toml` files; add
    /// --recursive to include subfolders. Exits with 1 if any file has an error; warnings do not count.
    #[command(after_help = examples::CHECK)]
    Check(Check),
    /// Create a commented stack file to start from
    ///
    /// The file works as it is: three members, one per node, with mutual TLS. The most common
    /// settings are included as comments. An existing file is never overwritten.
    ///
    /// With --from, the file describes a running cluster that another tool created, so that you can adopt it.
    /// With --from and --chart, it translates a Helm chart's values, so that you can create a new cluster with
    /// the same options. A comment on each value says where it comes from, and the end of the file lists what
    /// could not be carried over, and why.
    #[command(after_help = examples::INIT)]
    Init(Init),
    /// Print the JSON Schema of stack files, plans or events
    ///
    /// Editors that support Taplo or Tombi complete and check a stack file if its first line
    /// is `#:schema ./stack.schema.json`. The other two schemas describe what `plan --json`
    /// prints, and each line that `apply --json` prints.
    #[command(after_help = examples::SCHEMA)]
    Schema(Schema),
    /// Write a man page for each command
    #[command(after_help = examples::MAN)]
    Man {
        /// The folder; created if it does not exist
        #[arg(value_name = "DIR")]
        folder: PathBuf,
    },
    /// Print shell completions
    #[command(after_help = examples::COMPLETIONS)]
    Completions {
        /// The shell
        shell: clap_complete::Shell,
    },
}
