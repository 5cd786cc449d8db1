//! A test fixture that runs real etcd members, streamers and an S3 server on loopback.

use std::{
    env,
    fs::{self, File},
    io::Write as _,
    path::{Path, PathBuf},
    process::{Child, Command, Output, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};

use etcdctl_stack::{backup::Recipe, stack::Address};
use serde_json::Value;

use crate::{SECRET, Server, free_port, process::Process, server, with};

pub fn signal(child: &Child, which: &str) {
    succeeds(Command::new("kill").args([which, &child.id().to_string()]));
}

#[track_caller]
pub fn succeeds(command: &mut Command) -> String {
    let output = command.output().expect("it starts");
    assert!(output.status.success(), "{command:?}: {}", text(&output));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// All that a program has printed, in one line.
pub fn text(output: &Output) -> String {
    let all = [&output.stdout[..], &output.stderr[..]].concat();
    String::from_utf8_lossy(&all).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
pub fn eventually(what: impl Fn() -> String, mut holds: impl FnMut() -> bool) {
    let began = Instant::now();
    while !holds() {
        assert!(began.elapsed() < Duration::from_secs(90), "{}", what());
        sleep(Duration::from_millis(200));
    }
}

/// The folders with `server`, `etcdctl` and `etcdutl`.
pub fn versions() -> Vec<PathBuf> {
    env::split_paths(&env::var_os("ETCD_FOLDERS").expect("ETCD_FOLDERS must be set")).collect()
}

/// A member, which has the same IDs at every start.
pub struct Member {
    programs: PathBuf,
    pub url: String,
    pub data: PathBuf,
    arguments: Vec<String>,
    process: Option<Process>,
}

impl Member {
    /// Members that form a cluster once they are started.
    fn cluster(programs: &Path, dir: &Path, count: usize) -> Vec<Member> {
        let url = || format!("http://127.0.0.1:{}", free_port());
        let peers: Vec<String> = (0..count).map(|_| url()).collect();
        let all: Vec<String> =
            peers.iter().enumerate().map(|(name, peer)| format!("{name}={peer}")).collect();
        let member = |(name, peer): (usize, &String)| {
            let (url, all) = (url(), all.join(","));
            let arguments = format!(
                "--name={name} --initial-cluster={all} --initial-advertise-peer-urls={peer} \
                 --listen-peer-urls={peer} --listen-client-urls={url} --advertise-client-urls={url}"
            );
            let (arguments, data) =
                (arguments.split(' ').map(str::to_owned).collect(), dir.join(name.to_string()));
            Member { programs: programs.to_owned(), url, data, arguments, process: None }
        };
        peers.iter().enumerate().map(member).collect()
    }

    pub fn start(&mut self) {
        let mut etcd = Command::new(self.programs.join("server"));
        etcd.args(&self.arguments).arg("--unsafe-no-fsync").arg("--data-dir").arg(&self.data);
        self.process = Some(Process(etcd.stderr(Stdio::null()).spawn().expect("etcd starts")));
    }

    pub fn stop(&mut self) {
        self.process = None;
    }

    pub fn signal(&self, which: &str) {
        signal(&self.process.as_ref().expect("it runs").0, which);
    }

    pub fn serves(&self) {
        let asked = || self.etcdctl().args(["get", "none"]).output().expect("it starts");
        eventually(|| text(&asked()), || asked().status.success());
    }

    fn etcdctl(&self) -> Command {
        let mut etcdctl = Command::new(self.programs.join("etcdctl"));
        etcdctl.args(["--endpoints", &self.url, "--command-timeout=30s", "-w", "json"]);
        etcdctl
    }

    #[track_caller]
    pub fn ask(&self, arguments: &[&str]) -> Value {
        serde_json::from_str(&succeeds(self.etcdctl().args(arguments))).unwrap_or_default()
    }

    /// Returns the revision after it.
    #[track_caller]
    pub fn write(&self, arguments: &[&str]) -> i64 {
        self.ask(arguments)["header"]["revision"].as_i64().expect("a revision")
    }

    pub fn transact(&self, lines: &str) {
        let mut etcdctl = self.etcdctl();
        let mut child =
            etcdctl.arg("txn").stdin(Stdio::piped()).stdout(Stdio::null()).spawn().expect("it starts");
        write!(child.stdin.take().expect("piped"), "\n{lines}\n\n\n").expect("it reads");
        assert!(child.wait().expect("it ran").success(), "{lines}");
    }

    /// Compacts up to a revision, and returns its hash and its keys.
    pub fn compact(&mut self, revision: i64) -> (Value, Value) {
        self.ask(&["compact", "--physical", &revision.to_string()]);
        // Until it restarts, it answers with the hash from before the compaction.
        self.stop();
        self.start();
        self.serves();
        self.state(revision)
    }

    pub fn state(&self, revision: i64) -> (Value, Value) {
        let revision = format!("--rev={revision}");
        let hash = self.ask(&["endpoint", "hashkv", &revision])[0]["HashKV"]["hash"].clone();
        assert!(hash.is_number());
        (hash, self.ask(&["get", "", "--prefix", &revision])["kvs"].clone())
    }
}

/// A cluster, a bucket, and a stack file that names the bucket.
pub struct Rig {
    pub members: Vec<Member>,
    pub server: Server,
    /// The private and the public key, or nothing.
    pub keys: Option<(String, String)>,
    /// Whether streamers compress their snapshots.
    pub compresses: bool,
}

impl Rig {
    pub async fn new(programs: &Path, count: usize) -> Rig {
        let server = server().await;
        let mut members = Member::cluster(programs, server.dir.path(), count);
        members.iter_mut().for_each(Member::start);
        members.iter().for_each(Member::serves);
        let rig = Rig { members, server, keys: None, compresses: false };
        let stack = fs::read_to_string("stacks/quickstart.toml").expect("a stack file");
        let backup = format!("[backup]\nbucket = \"s3://backups\"\nendpoint = \"{}\"\n", rig.server.url());
        fs::write(rig.path("stack.toml"), stack + &backup).expect("room for it");
        rig
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.server.dir.path().join(name)
    }

    pub fn tool(&self) -> Command {
        let mut tool = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
        tool.envs([("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", SECRET), ("NO_COLOR", "1")]);
        tool.env("AWS_ENDPOINT_URL", self.server.url()).env("XDG_STATE_HOME", self.path("state"));
        tool.envs(self.keys.iter().map(|(private, _)| ("ESTACK_AGE_KEY", private)));
        tool
    }

    /// Starts a streamer. One with the same name finds its segments again.
    pub fn streamer(&self, name: &str) -> Process {
        self.streamer_of(name, &self.members, &self.server.url())
    }

    /// The same for other members, or through a proxy.
    pub fn streamer_of(&self, name: &str, members: &[Member], server: &str) -> Process {
        let mut tool = self.tool();
        tool.env("AWS_ENDPOINT_URL", server);
        tool.args(["scheduled", "stream", "--namespace=etcd-quickstart", "--stack=quickstart"]);
        tool.args(["--bucket=s3://backups", "--port=0", "--folder"]).arg(self.path(name));
        tool.args(members.iter().map(|member| format!("--endpoint={}", member.url)));
        tool.args(self.keys.iter().map(|(_, public)| format!("--encrypt-to={public}")));
        tool.args(self.compresses.then_some("--compress"));
        let log = File::options().create(true).append(true).open(self.path("log")).expect("room for it");
        Process(tool.stdout(log.try_clone().expect("a file")).stderr(log).spawn().expect("it starts"))
    }

    /// What the streamers have said.
    pub fn log(&self) -> String {
        fs::read_to_string(self.path("log")).unwrap_or_default()
    }

    pub fn backups(&self, flags: &[&str]) -> Vec<Value> {
        let listed =
            succeeds(self.tool().args(["backups", "--json"]).args(flags).arg(self.path("stack.toml")));
        serde_json::from_str(&listed).expect("a list")
    }

    /// Waits until there are this many timelines, and the newest one can restore a revision.
    #[track_caller]
    pub fn has_stored(&self, timelines: usize, revision: i64) {
        let all = || self.backups(&["--timelines"]);
        eventually(
            || format!("{:#?}\n{}", all(), self.log()),
            || {
                let all = all();
                all.len() == timelines
                    && !all[0]["from"].is_null()
                    && all[0]["to"]["revision"].as_i64() >= Some(revision)
            },
        );
    }

    /// Plans a restore. Returns the plan's output and its snapshot directory.
    fn plan(&self, restore: &str) -> (Output, PathBuf) {
        let dir = tempfile::tempdir_in(self.path("")).expect("a folder").keep();
        let mut plan = self.tool();
        plan.arg("plan").arg(self.path("stack.toml")).args(["--against", "state/quickstart.json"]);
        let ended =
            plan.args(["--restore", restore]).env("ESTACK_SNAPSHOT_DIR", &dir).output().expect("it starts");
        (ended, dir)
    }

    /// The snapshot that a plan fetches or builds for `--restore`, or what it says instead.
    pub fn planned(&self, restore: &str) -> Result<PathBuf, String> {
        let (ended, dir) = self.plan(restore);
        let files = fs::read_dir(dir).expect("a folder").flatten().map(|entry| entry.path());
        let longest = files
            .filter(|file| file.extension().is_some_and(|it| it == "db"))
            .max_by_key(|file| file.as_os_str().len());
        longest.filter(|_| ended.status.code() != Some(1)).ok_or_else(|| text(&ended))
    }

    /// A member that `etcdutl` has restored from a file.
    pub fn restored(&self, file: &Path) -> Member {
        let dir = tempfile::tempdir_in(self.path("")).expect("a folder").keep();
        let mut member = Member::cluster(&self.members[0].programs, &dir, 1).remove(0);
        let mut etcdutl = Command::new(member.programs.join("etcdutl"));
        succeeds(
            etcdutl
                .args(["snapshot", "restore"])
                .arg(file)
                .args(&member.arguments[..3])
                .arg("--data-dir")
                .arg(&member.data),
        );
        member.start();
        member.serves();
        member
    }

    /// A member on a copy of the first one's disk, as a backup tool restores it.
    pub fn copy(&self) -> Member {
        let dir = tempfile::tempdir_in(self.path("")).expect("a folder").keep();
        let mut copy = Member::cluster(&self.members[0].programs, &dir, 1).remove(0);
        succeeds(Command::new("cp").arg("-a").arg(&self.members[0].data).arg(&copy.data));
        copy.start();
        copy.serves();
        copy
    }

    /// Both of these.
    #[track_caller]
    pub fn restore(&self, restore: &str) -> Member {
        self.restored(&self.planned(restore).unwrap_or_else(|why| panic!("{why}")))
    }

    /// Returns a member with the data at the end of an encrypted change log, which must end at `revision`. The plan
    /// must leave no decrypted file behind, so this builds the planned snapshot again.
    pub async fn restore_encrypted_log(&self, revision: i64) -> Member {
        let base: Address =
            self.backups(&[])[0]["path"].as_str().expect("a path").parse().expect("an address");
        let (ended, dir) = self.plan("@end");
        let printed = text(&ended);
        assert!(printed.contains(&format!("restore {}@{revision} into", base.name())), "{printed}");
        assert_eq!(fs::read_dir(&dir).expect("a folder").count(), 0);

        let (private_key, _) = self.keys.as_ref().expect("a key");
        let url = self.server.url();
        let variables = [
            ("AWS_ENDPOINT_URL", url.as_str()),
            ("AWS_ACCESS_KEY_ID", "test"),
            ("AWS_SECRET_ACCESS_KEY", SECRET),
            ("ESTACK_AGE_KEY", private_key),
        ];
        let bucket = with(&base, &variables);
        let snapshot = bucket.fetch(&base, &dir).await.expect("the snapshot is decrypted");
        let recipe = Recipe::of(&bucket, &base, revision).await.expect("the log reaches the revision");
        let built = recipe.file_in(&dir);
        recipe.build(&bucket, &snapshot, &built).await.expect("the log is replayed");
        self.restored(&built)
    }
}
