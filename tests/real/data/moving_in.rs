//! Tests `--move-in` while clients write, hold a lease and watch through a single address.
//!
//! A move fences its source: it raises a CORRUPT alarm there to block writes.

use std::{
    env, fs, io,
    net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream},
    path::PathBuf,
    process::{Command, Stdio},
    sync::atomic::{AtomicBool, Ordering},
    thread,
    time::Duration,
};

use super::{
    continuous::private_key,
    encrypted::{find, plain_files},
};
use crate::{
    harness::{
        cleaning::Finally,
        kubernetes::{Ended, Place, kubectl, run, says, wait_until},
        s3::{KEYS, server},
        second::Second,
    },
    port,
    process::Process,
};

mod interrupted;
mod reaching;
mod surprises;

const TRUSTED: &str = "[tls.ca]\nsecret = 'company'\n";
const MOVE: [&str; 4] = ["--move-in", "--allow-downtime", "--auto-approve", "--stop-source"];

fn start(command: &mut Command) -> Process {
    Process(command.stderr(Stdio::null()).spawn().expect("it starts"))
}

/// Runs a move that stops the source with this command.
fn moves(place: &Place, stop: &str) -> Ended {
    shown(run(place.command("apply", &MOVE).arg(stop)))
}

fn address_of(named: &str) -> Option<SocketAddr> {
    let Some((namespace, pod)) = named.split_once('/') else { return named.parse().ok() };
    kubectl(&["-n", namespace, "get", "pod", pod, "-o", "jsonpath={.status.podIP}:2379"]).stdout.parse().ok()
}

/// A CA, a certificate of `root` for clients and servers, and the address that clients keep.
struct Company {
    dir: PathBuf,
    address: String,
}

impl Company {
    /// Each connection goes to where the file `route` says: an address, or NAMESPACE/POD. No route leads to a Service.
    fn beside(place: &Place) -> Self {
        let dir = place.file.with_file_name("");
        let script = "new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 4000'
            $new -subj /CN=company -keyout ca.key -out ca.crt -addext keyUsage=keyCertSign &&
            $new -subj /CN=root -keyout tls.key -out tls.crt -CA ca.crt -CAkey ca.key \
              -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1";
        run(Command::new("sh").args(["-c", script]).current_dir(&dir)).expect(0);
        let (listener, route) = (TcpListener::bind("127.0.0.1:0").expect("a port"), dir.join("route"));
        let address = format!("https://{}", listener.local_addr().expect("an address"));
        thread::spawn(move || {
            let mut known = (String::new(), None::<SocketAddr>);
            for client in listener.incoming().flatten() {
                let named = fs::read_to_string(&route).unwrap_or_default();
                if known.0 != named || known.1.is_none() {
                    known = (named.clone(), address_of(&named));
                }
                let to = known.1;
                let Some(Ok(server)) = to.map(|to| TcpStream::connect_timeout(&to, Duration::from_secs(1)))
                else {
                    continue;
                };
                for pair in [[&client, &server], [&server, &client]] {
                    let [mut from, mut to] = pair.map(|one| one.try_clone().expect("a socket"));
                    drop(to.set_nodelay(true));
                    thread::spawn(move || (io::copy(&mut from, &mut to), to.shutdown(Shutdown::Both)));
                }
            }
        });
        Company { dir, address }
    }

    fn file(&self, name: &str) -> String {
        self.dir.join(name).display().to_string()
    }

    fn signs_for(&self, place: &Place) {
        place.create_namespace();
        place
            .kubectl(&[
                "create",
                "secret",
                "tls",
                "company",
                "--cert",
                &self.file("ca.crt"),
                "--key",
                &self.file("ca.key"),
            ])
            .expect(0);
    }

    fn variables(&self, endpoints: &str) -> Vec<(&'static str, String)> {
        let files = [("ETCDCTL_CACERT", "ca.crt"), ("ETCDCTL_CERT", "tls.crt"), ("ETCDCTL_KEY", "tls.key")];
        files
            .into_iter()
            .map(|(name, file)| (name, self.file(file)))
            .chain([("ETCDCTL_ENDPOINTS", endpoints.to_owned())])
            .collect()
    }

    fn command(&self, words: &str) -> Command {
        let mut command = Command::new("etcdctl");
        command.args(words.split(' ')).envs(self.variables(&self.address));
        command
    }

    fn etcdctl(&self, words: &str) -> Ended {
        run(&mut self.command(words))
    }

    /// The command that points the clients at a stack.
    fn switch_to(&self, place: &Place) -> String {
        format!("printf {}/{}-0 > {}", place.namespace, place.name, self.file("route"))
    }

    /// One process of etcd 3.5 with these further flags, once it listens, and its address without a scheme.
    fn runs_one(&self, scheme: &str, flags: &str) -> (Process, String) {
        let [client, peer] = [(); 2].map(|()| port::reserved(Ipv4Addr::LOCALHOST));
        let process = self.starts_member(
            format!(
                "--data-dir={} --listen-peer-urls=http://{peer} --listen-client-urls={scheme}://{client} \
                 --advertise-client-urls={scheme}://{client} --unsafe-no-fsync {flags}",
                client.port()
            )
            .trim(),
        );
        wait_until("the source listens", 60, || TcpStream::connect(client).is_ok());
        (process, client.to_string())
    }

    /// Processes of etcd 3.5 with TLS and auth, and their endpoints.
    fn runs_etcd(&self, members: usize) -> (Vec<Process>, Vec<String>) {
        let ports = || Vec::from_iter((0..members).map(|_| port::reserved(Ipv4Addr::LOCALHOST).to_string()));
        let (clients, peers) = (ports(), ports());
        let list = Vec::from_iter(peers.iter().enumerate().map(|(n, peer)| format!("old{n}=http://{peer}")))
            .join(",");
        let member = |n: usize| {
            format!(
                "--name=old{n} --initial-cluster={list} --listen-peer-urls=http://{0} --initial-advertise-peer-urls=http://{0} \
                 --listen-client-urls=https://{1} --advertise-client-urls=https://{1} --unsafe-no-fsync \
                 --cert-file=tls.crt --key-file=tls.key --trusted-ca-file=ca.crt --client-cert-auth",
                peers[n], clients[n]
            )
        };
        let flags = Vec::from_iter((0..members).map(member));
        fs::write(self.file("members"), flags.join("\n")).expect("a writable folder");
        let all = flags.iter().map(|flags| self.starts_member(flags)).collect();
        fs::write(self.file("route"), &clients[0]).expect("a writable folder");
        wait_until("the source serves", 60, || self.etcdctl("put first 1").code == 0);
        for words in [
            "user add root:its-password",
            "user add app --no-password",
            "role add reader",
            "user grant-role app reader",
            "auth enable",
        ] {
            self.etcdctl(words).expect(0);
        }
        (all, clients.iter().map(|one| format!("https://{one}")).collect())
    }

    fn starts_member(&self, flags: &str) -> Process {
        let program = env::var("CLUSTER_OLD_ETCD").expect("tests/cluster/enter sets it");
        start(Command::new(program).args(flags.split(' ')).current_dir(&self.dir))
    }

    fn clients_miss_nothing(&self, moves: impl FnOnce()) {
        wait_until("the source serves", 60, || self.etcdctl("get first").code == 0);
        let lease =
            self.etcdctl("lease grant 600").expect(0).stdout.split(' ').nth(1).expect("an ID").to_owned();
        self.etcdctl(&format!("put leader me --lease {lease}")).expect(0);
        let leader = || self.etcdctl("get leader -w json").expect(0).json()["kvs"].take();
        let (before, events) = (leader(), self.file("events"));
        let watch_from = |revision: i64| {
            let file = || fs::File::options().create(true).append(true).open(&events).expect("a file");
            let mut command = self.command(&format!("watch --prefix /w/ -w fields --rev {revision}"));
            Process(command.stdout(file()).stderr(file()).spawn().expect("it starts"))
        };
        let mut watch = watch_from(before[0]["mod_revision"].as_i64().expect("a revision"));
        let mut holder = start(self.command(&format!("lease keep-alive {lease}")).stdout(Stdio::null()));
        let is_over = AtomicBool::new(false);
        let written: Vec<String> = thread::scope(|scope| {
            let writer = scope.spawn(|| {
                let keys =
                    (0..).take_while(|_| !is_over.load(Ordering::Relaxed)).map(|n| format!("/w/{n:06}"));
                let keys = keys.inspect(|_| thread::sleep(Duration::from_millis(100)));
                keys.filter(|key| self.etcdctl(&format!("put {key} v")).code == 0).collect()
            });
            let end = Finally(|| is_over.store(true, Ordering::Relaxed));
            moves();
            drop(end);
            writer.join().expect("no panic")
        });
        wait_until("the stack takes writes", 60, || self.etcdctl("put /w/last v").code == 0);
        // etcd ends a watch that requires a leader when the source loses its quorum. Its client then resumes it.
        let _again = watch.0.try_wait().expect("our child").map(|_| {
            let seen = fs::read_to_string(&events).expect("a file");
            assert!(seen.contains("no leader"), "{:?}", Vec::from_iter(seen.lines().rev().take(20)));
            let last = seen
                .lines()
                .rev()
                .find_map(|line| line.strip_prefix("\"ModRevision\" : ")?.parse::<i64>().ok());
            println!("the watch goes on after revision {last:?}");
            watch_from(last.expect("an event") + 1)
        });
        let keys = |text: String| {
            Vec::from_iter(text.split(['"', '\n']).filter(|word| word.starts_with("/w/")).map(str::to_owned))
        };
        let watched = || keys(fs::read_to_string(&events).expect("a file"));
        wait_until("the watch has caught up", 120, || watched().last().is_some_and(|key| key == "/w/last"));
        let stored = keys(self.etcdctl("get --prefix /w/").expect(0).stdout);
        assert!(
            written.len() > 5 && written.iter().all(|key| stored.contains(key)),
            "{written:?} {stored:?}"
        );
        assert_eq!((watched(), leader(), holder.0.try_wait().expect("our child")), (stored, before, None));
        says(&self.etcdctl(&format!("lease timetolive {lease} --keys")), &["[leader]"]);
        println!("{} acknowledged writes, none missing, and each watched once", written.len());
    }
}

fn kill(members: &[Process]) -> String {
    members.iter().fold("kill -9".to_owned(), |all, one| format!("{all} {}", one.0.id()))
}

fn shown(ended: Ended) -> Ended {
    println!("{}{}", ended.stdout, ended.stderr);
    assert!(!ended.stdout.contains("its-password") && !ended.stderr.contains("its-password"));
    ended
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn move_in_killed_after_blocking_writes_can_be_abandoned_or_resumed() {
    let mut place = Place::new("moved", &format!("[cluster]\nmembers = 1\n{TRUSTED}"));
    let company = Company::beside(&place);
    company.signs_for(&place);
    let (source, endpoints) = company.runs_etcd(1);
    place.is_blocked_by("plan::cannot_move", &["--move-in"]);
    place.variables = company.variables(&endpoints[0]);
    place.variables.push(("ETCDCTL_USER", "root:its-password".to_owned()));
    says(&place.tool("apply", &MOVE[..3]).expect(1), &["stopping the source"]);
    let killed = || {
        let ended = place.command("apply", &MOVE).arg("kill -9 $PPID").output().expect("the tool starts");
        assert_eq!(ended.status.code(), None, "{ended:?}");
        says(&company.etcdctl("put fenced 1").expect(1), &["corrupt"]);
    };
    company.clients_miss_nothing(|| {
        killed();
        says(&shown(place.tool("status", &[])), &["cannot write"]);
        let journal = place.get("configmap", "moved-journal").to_string();
        assert!(
            journal.contains("stopping") && !journal.contains("its-password") && !journal.contains("PPID")
        );
        let unnamed = run(place.command("plan", &[]).env_remove("ETCDCTL_ENDPOINTS"));
        says(&unnamed.expect(3), &["cannot check"]);
        shown(place.apply(&["--abandon"]));
        company.etcdctl("put back 1").expect(0);
        killed();
        // No alarm keeps users from changing, so the copy has to be made again.
        company.etcdctl("user add late --no-password").expect(0);
        shown(
            place.apply(&["--stop-source", &format!("{} && {}", kill(&source), company.switch_to(&place))]),
        );
    });
    says(&company.etcdctl("user list"), &["app", "late"]);
    says(&place.tool("plan", &["--move-in"]).expect(3), &["already has a cluster"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_move_in_migrates_the_three_member_etcd_of_a_running_api_server() {
    let mut place = Place::new("plane", TRUSTED);
    let company = Company::beside(&place);
    company.signs_for(&place);
    let (mut source, endpoints) = company.runs_etcd(3);
    let server = Second::with_store(company.variables(&company.address));
    server.kubectl(&["create", "namespace", "before"]).expect(0);
    place.variables = company.variables(&endpoints[..2].join(","));
    says(&place.tool("plan", &["--move-in"]).expect(3), &["old2", &endpoints[2]]);
    place.variables = company.variables(&endpoints.join(","));
    says(
        &place.tool("plan", &["--move-in", "--kubeconfig", &server.kubeconfig]).expect(3),
        &["freeze Kubernetes"],
    );
    company.clients_miss_nothing(|| {
        // A change that a failing command has hidden is not forgotten.
        let once = company.file("once");
        let change = format!("mkdir {once} && etcdctl alarm disarm && etcdctl put late v && sleep 5; false");
        says(&shown(run(place.command("apply", &MOVE).arg(change))), &["copied again"]);
        // A member without a quorum still serves old data, so nothing may start here.
        let half =
            shown(run(place.command("apply", &MOVE).args([&kill(&source[1..]), "--step-timeout=60s"])));
        says(&half, &["the source to stop"]);
        place.kubectl(&["get", "statefulset", "plane"]).expect(1);
        source.clear();
        shown(place.apply(&["--stop-source", &company.switch_to(&place)]));
    });
    says(&company.etcdctl("get late"), &["late"]);
    says(&company.etcdctl("user get app"), &["reader"]);
    wait_until("the API server writes", 180, || server.kubectl(&["create", "namespace", "after"]).code == 0);
    says(&server.kubectl(&["get", "namespaces"]), &["before", "after"]);
    place.is_settled(3);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_move_in_migrates_one_stack_into_another_under_load() {
    let old = Place::new("old", TRUSTED);
    let new = Place::new("new", &format!("[cluster]\nmembers = 1\n{TRUSTED}"));
    let company = Company::beside(&new);
    [&old, &new].into_iter().for_each(|place| company.signs_for(place));
    old.apply(&[]);
    old.types(&company.switch_to(&old)).expect(0);
    // Fenced pods become unready, and stay in a Service that is told to keep them.
    old.kubectl(&["patch", "service", "old", "-p", r#"{"spec":{"publishNotReadyAddresses":true}}"#])
        .expect(0);
    let stop = format!(
        "k='kubectl -n {}'; $k wait pod old-0 --for=condition=Ready=false --timeout=90s && sleep 2 && \
         test \"$($k get endpointslices -l kubernetes.io/service-name=old -o jsonpath='{{..conditions.ready}}')\" = 'true true true' && \
         $k delete statefulset old --cascade=foreground && {}",
        old.namespace,
        company.switch_to(&new)
    );
    company.clients_miss_nothing(|| {
        let mut connect = old.command("connect", &["--"]);
        shown(run(connect.arg(&new.program).arg("apply").arg(&new.file).args(MOVE).arg(&stop))).expect(0);
    });
    new.is_settled(1);
    // Otherwise `status` advises undoing this edit first, once the pods have been unready for 30 s.
    old.kubectl(&["patch", "service", "old", "-p", r#"{"spec":{"publishNotReadyAddresses":null}}"#])
        .expect(0);
    // Its members run, but never become Ready.
    old.tool("apply", &["--auto-approve", "--step-timeout=25s"]).expect(5);
    old.sees(&["destroy this old cluster, and do not disarm"]);
    shown(old.tool("destroy", &["--auto-approve", "--abandon", "--skip-snapshot"])).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_move_into_a_stack_with_encrypted_backups_keeps_only_an_encrypted_snapshot() {
    let server = server();
    let backup = format!(
        "[backup]\nbucket = 's3://backups'\nendpoint = 'http://{}'\nencrypt_to = ['{}']\n",
        server.address,
        private_key().1
    );
    let mut place = Place::new("sealed", &format!("[cluster]\nmembers = 1\n{TRUSTED}\n{backup}"));
    let company = Company::beside(&place);
    company.signs_for(&place);
    let (source, endpoints) = company.runs_etcd(1);
    place.variables = company.variables(&endpoints[0]);
    place.variables.push(("ETCDCTL_USER", "root:its-password".to_owned()));
    place.variables.extend(KEYS.map(|(name, value)| (name, value.to_owned())));
    moves(&place, &kill(&source)).expect(0);
    assert_eq!((plain_files(&place), find(&place, "*.db.age").len()), (Vec::new(), 1));
}
