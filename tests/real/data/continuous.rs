//! Tests continuous backup with a streamer pod, TLS, authentication, encryption and a real S3 server.

use std::{fs, net::SocketAddr, path::PathBuf, process::Command, thread::sleep, time::Duration};

use serde_json::{Value, json};

use crate::{
    data::scheduled::job,
    guard::prometheus::{MONITORING, Prometheus},
    harness::{
        changing::members,
        identities::Identity,
        kubernetes::{Place, fault, kubectl, may_break, run, says, skip_unless_may_break, wait_until},
        link::Link,
        load::Load,
        s3::{IMAGE, KEYS, SECRET, Server, server},
        snapshots::{ALLOWED, has},
    },
    objects::monitoring::kinds,
};

const STREAMER: &str = "--selector=app.kubernetes.io/name=etcdctl-stack-streamer";

/// A stack whose streamer is up to date.
pub struct Streamed {
    pub place: Place,
    /// Between pods and the server.
    link: Link,
    pub server: Server,
}

pub fn private_key() -> (String, String) {
    let made = run(&mut Command::new("age-keygen")).expect(0).stdout;
    let word =
        |start| made.split_whitespace().find(|word| word.starts_with(start)).expect("a key").to_owned();
    (word("AGE-SECRET-KEY-"), word("age1"))
}

impl Streamed {
    pub fn new(name: &str, count: usize, more: &str) -> Self {
        let (server, (private, public)) = (server(), private_key());
        let address: SocketAddr = server.address.parse().expect("an address");
        let link = Link::to(address, address.ip(), 0);
        let file = format!(
            "{}{more}[backup]\nbucket = \"s3://backups\"\nendpoint = \"http://{}\"\n\
             image = \"{IMAGE}\"\nsecret = \"bucket\"\nschedule = \"@yearly\"\nkeep = 1\ncontinuous = \"1h\"\n\
             encrypt_to = [\"{public}\"]\n",
            members(count).replace("[cluster]\n", "[cluster]\nversion = \"3.6.18\"\n"),
            link.address
        );
        let mut place = Place::new(name, &file);
        place.variables.extend(KEYS.map(|(name, value)| (name, value.to_owned())));
        place.variables.push(("ESTACK_AGE_KEY", private));
        let streamed = Streamed { place, link, server };
        streamed.namespace_with_keys();
        streamed.place.apply(&[]);
        streamed.is_up_to_date();
        streamed
    }

    pub fn namespace_with_keys(&self) {
        self.place.create_namespace();
        let keys = self.place.variables.iter().map(|(name, value)| format!("--from-literal={name}={value}"));
        run(Command::new("kubectl")
            .args(["-n", &self.place.namespace, "create", "secret", "generic", "bucket"])
            .args(keys))
        .expect(0);
    }

    pub fn timelines(&self) -> Vec<Value> {
        let listed = self.place.tool("backups", &["--timelines", "--json"]).expect(0).json();
        listed.as_array().cloned().expect("a list")
    }

    /// Waits until the newest timeline has a snapshot, and everything that was written so far, and until
    /// Kubernetes knows that.
    pub fn is_up_to_date(&self) {
        let now =
            self.place.tool("connect", &["--", "etcdctl", "get", "none", "-w", "json"]).expect(0).json();
        wait_until("the log is up to date", 120, || {
            self.timelines().first().is_some_and(|newest| {
                !newest["from"].is_null()
                    && newest["to"]["revision"].as_i64() >= now["header"]["revision"].as_i64()
            })
        });
        self.place.kubectl(&["rollout", "status", &self.deployment(), "--timeout=120s"]).expect(0);
    }

    pub fn edit(&self, from: &str, to: &str) {
        let text = fs::read_to_string(&self.place.file).expect("a stack file");
        assert!(text.contains(from), "{text}");
        fs::write(&self.place.file, text.replace(from, to)).expect("a writable file");
    }

    fn deployment(&self) -> String {
        format!("deployment/{}-streamer", self.place.name)
    }

    fn streamer(&self) -> String {
        self.place.kubectl(&["get", "pods", STREAMER, "-o", "jsonpath={.items[0].metadata.name}"]).stdout
    }

    pub fn loses_its_namespace(&self) {
        let place = &self.place;
        kubectl(&["delete", "namespace", &place.namespace, "--wait=false"]).expect(0);
        place.kubectl(&["delete", "pods", "--all", "--force"]).expect(0);
        wait_until("the namespace is gone", 180, || {
            kubectl(&["get", "namespace", &place.namespace]).code != 0
        });
    }

    /// Freezes every pod, deletes the namespace, and does what the tool then advises.
    fn survives_a_disaster(&self, after: &str, mut load: Load) {
        let place = &self.place;
        wait_until("the load has written", 60, || load.acknowledged() > 50);
        sleep(Duration::from_secs(5));
        fault(&["freeze", &place.namespace]);
        load.stop();
        self.loses_its_namespace();
        let timelines = self.timelines();
        assert_eq!(timelines.len(), 1, "the log has a gap: {timelines:#?}");
        let lost = load.forget_after(timelines[0]["to"]["revision"].as_i64().expect("a revision"));
        println!("after {after}, `@end` lacks {lost:.1?} of acknowledged writes");
        assert!(lost <= Duration::from_secs(5));

        says(&place.tool("status", &[]), &["--restore @end"]);
        self.namespace_with_keys();
        place.follows(&place.tool("plan", &["--restore", "@end"]).expect(0), "Apply it:").expect(0);
        load.restart_clients(place);
        assert_eq!(load.verify(), [""; 0]);
        assert!(load.acknowledged() > 50);
    }

    /// Every object whose name ends like this, in order.
    fn objects(&self, ending: &str) -> Vec<PathBuf> {
        let found = run(Command::new("find")
            .arg(self.server.dir.path().join("backups"))
            .args(["-name", ".sgwtmp", "-prune", "-o", "-type", "f", "-print"]))
        .stdout;
        let mut found: Vec<_> =
            found.lines().filter(|path| path.ends_with(ending)).map(PathBuf::from).collect();
        found.sort();
        found
    }
}

type Disturbance = (&'static str, fn(&Streamed, &Load));

const NOTHING: Disturbance = ("nothing", |_, _| ());
const RESTART: Disturbance = ("a rolling restart", |it, _| drop(it.place.apply(&["--restart"])));
const KILLED: Disturbance = ("a killed streamer", |it, _| {
    fault(&["kill", &it.place.namespace, &it.streamer()]);
    it.is_up_to_date();
});
const TWO: Disturbance = ("two streamers", |it, _| {
    it.place.kubectl(&["scale", &it.deployment(), "--replicas=2"]).expect(0);
    it.is_up_to_date();
});
const UPGRADE: Disturbance = ("an upgrade", |it, _| {
    it.edit("3.6.18", "3.7.5");
    it.place.apply(&[]);
});
const ROTATION: Disturbance = ("new authorities", |it, load| {
    it.place.apply(&["--rotate-ca", "peer", "--rotate-ca", "client"]);
    load.restart_clients(&it.place);
    it.place.apply(&["--retire-ca", "client"]);
});
const NO_BUCKET: Disturbance = ("ten minutes without the bucket", |it, _| {
    it.link.stall(600);
    sleep(Duration::from_secs(60));
    says(&it.place.tool("status", &[]), &["change log"]);
    sleep(Duration::from_secs(540));
    it.is_up_to_date();
});

fn disaster_after((what, disturb): Disturbance) {
    let streamed = Streamed::new("disaster", 3, "[auth]\nenabled = true\n");
    let load = Load::start(&streamed.place);
    load.during(what, || disturb(&streamed, &load));
    streamed.survives_a_disaster(what, load);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_continuous_backup_loses_at_most_five_seconds_after_each_disruption() {
    if may_break("frozen pods") {
        [NOTHING, RESTART, KILLED, TWO, UPGRADE, ROTATION].into_iter().for_each(disaster_after);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_continuous_backup_loses_at_most_five_seconds_after_a_long_bucket_outage() {
    if may_break("frozen pods") {
        disaster_after(NO_BUCKET);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_streamer_picks_up_rotated_credentials_and_an_invalid_bucket_is_reported() {
    skip_unless_may_break!("a streamer");
    let mut streamed = Streamed::new("tested", 1, "");
    rotated_credentials_lose_no_write(&mut streamed);
    invalid_bucket_is_reported(&streamed);
    stored_endpoint_gets_no_session_token_and_no_database(&streamed.place);
}

fn rotated_credentials_lose_no_write(streamed: &mut Streamed) {
    let (place, changed) = (&mut streamed.place, format!("not-{SECRET}"));
    streamed.server.restart_with(&changed);
    place.variables.push((KEYS[1].0, changed.clone()));
    let patch = json!({ "stringData": { KEYS[1].0: changed } }).to_string();
    place.kubectl(&["patch", "secret", "bucket", "-p", &patch]).expect(0);
    let revision = place.put(&["key", "waits on disk"]);
    wait_until("it is stored", 180, || streamed.timelines()[0]["to"]["revision"] == revision);
    assert_eq!(streamed.timelines().len(), 1);
    streamed.is_up_to_date();
}

fn invalid_bucket_is_reported(streamed: &Streamed) {
    let place = &streamed.place;
    streamed.edit("s3://backups", "s3://b/p");
    says(
        &place.tool("apply", &["--auto-approve", "--json"]).expect(5),
        &["apply::backup_test", "InvalidBucketName"],
    );
    says(&place.tool("status", &["--detailed-exitcode"]).expect(2), &["has failed its test"]);
    place.tool("backups", &[]).expect(1);
    streamed.edit("s3://b/p", "s3://backups");
    place.apply(&[]);
    assert!(!place.tool("status", &[]).stdout.contains("has failed its test"));
}

fn stored_endpoint_gets_no_session_token_and_no_database(place: &Place) {
    let by_name = |before: &str, verb: &str| {
        place.types(&format!("{before} etcdctl-stack {verb} -n {}", place.namespace))
    };
    by_name("", "backups").expect(0);
    // The token is not sent, so a pod reads the bucket with the stack's own keys.
    says(&by_name("AWS_SESSION_TOKEN=dummy", "backups").expect(0), &["tested-store-0"]);
    says(&by_name("", "destroy tested --auto-approve").expect(3), &["AWS_ENDPOINT_URL="]);
    let refused = by_name("", "backup --no-drill").expect(1).stderr;
    let variable = refused.split_whitespace().find(|word| word.starts_with("AWS_ENDPOINT_URL="));
    by_name(variable.expect("what to set"), "backup --no-drill").expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn point_in_time_restore_works_and_a_damaged_change_log_is_detected() {
    skip_unless_may_break!("a streamer");
    let streamed = Streamed::new("moments", 1, "");
    let place = &streamed.place;
    let first = place.put(&["/app/key", "a-known-value"]);
    streamed.is_up_to_date();
    let moment = format!("@{}", streamed.timelines()[0]["to"]["time"].as_str().expect("a time"));
    place.put(&["/app/key", "second"]);
    streamed.is_up_to_date();
    let deleted = place.etcdctl(&["del", "/app/key", "-w", "json"]).expect(0).json();
    let last = place.put(&["other", "third"]);
    place.etcdctl(&["compact", &last.to_string()]).expect(0);
    streamed.is_up_to_date();
    assert_eq!(place.status()["continuous_backup"], json!(true), "{:#}", place.status());
    let changes = place.tool("changes", &["--deleted", "--json"]).expect(0).json();
    assert_eq!(changes["revisions"][0]["revision"], deleted["header"]["revision"]);
    assert!(changes["revisions"][0]["time"].is_string(), "{changes}");
    place.tool("drill", &[&moment]).expect(0);

    let plan = |flags: &[&str]| place.tool("plan", flags);
    says(&plan(&["--restore", "@2999-01-01T00:00:00Z"]).expect(1), &[&format!("`@{last}`")]);
    says(&plan(&["--restore", "@2001-01-01T00:00:00Z"]).expect(1), &["nearest point"]);
    let wrong = run(place.command("plan", &["--restore", "@end"]).env("ESTACK_AGE_KEY", private_key().0));
    says(&wrong.expect(1), &["ESTACK_AGE_KEY"]);
    let (pods, end) = (place.pods(), [&["--restore", "@end"], &ALLOWED[..]].concat());
    let has_second = format!("{0:019}-{0:019}-", first + 1);
    let segments = streamed.objects(".gz.age");
    let segment = segments.iter().find(|path| path.to_string_lossy().contains(&has_second)).expect("its own");
    let whole = fs::read(segment).expect("an object");
    fs::write(segment, &whole[..whole.len() - 1]).expect("a writable object");
    says(&place.apply_amid_changes(&end).expect(5), &[&format!("@{first}`")]);
    fs::remove_file(segment).expect("an object");
    says(&plan(&["--restore", "@end", "--abandon"]).expect(1), &[&format!("@{first}`")]);
    fs::write(segment, whole).expect("a writable object");
    assert!(place.pods().contains(&pods[0]) && has(place, "other") == "third");
    place.apply(&["--abandon"]);

    // Of two expired timelines, only the one with this install's mark is deleted.
    let log = segment.ancestors().nth(3).expect("the log");
    for (cluster, install) in [("7f3a", place.uid("configmap", "moments-journal")), ("7f3b", "other".into())]
    {
        let timeline = log.join(format!("{cluster}-{:019}-20200101T000000Z", 1));
        let hour = timeline.join("20200101T00");
        fs::create_dir_all(&hour).expect("a writable bucket");
        fs::write(timeline.join(format!("install.v1.{install}")), "{}").expect("room");
        let name = format!("{0:019}-{0:019}-20200101T000001.000Z.v1.gz", 2);
        fs::write(hour.join(name), "of a timeline without a snapshot").expect("room");
    }
    let (succeeded, logs) = job(place, "proof");
    assert!(succeeded && logs.contains("Deleted 1 segment"), "{logs}");
    fs::remove_dir_all(log.join(format!("7f3b-{:019}-20200101T000000Z", 1))).expect("the other timeline");
    assert_eq!(streamed.timelines()[0]["proven"]["revision"], json!(last), "{logs}");
    assert_eq!(streamed.objects(".db.age").len(), 2, "`keep` must spare the window");

    // etcd has compacted it.
    says(&plan(&["--restore", &moment, "--prefix", "/app/"]).expect(0), &["1 key"]);
    let revision = plan(&["--restore", &format!("@{first}"), "--prefix", "/app/"]).expect(0);
    place.follows(&revision, "Apply it:").expect(0);
    assert_eq!(has(place, "/app/key"), "a-known-value");
    let whole = plan(&["--restore", &format!("@{}", first + 1), "--keys"]).expect(3);
    place.follows(&whole, "Apply it:").expect(0);
    assert_eq!([has(place, "/app/key"), has(place, "other")], ["second", ""]);

    // The restored cluster has a timeline of its own, and a snapshot that was built is as good as any.
    place.put(&["other", "fourth"]);
    streamed.is_up_to_date();
    assert_eq!(streamed.timelines().len(), 2);
    let earlier = plan(&["--restore", &format!("@{first}"), "--prefix", "/app/"]).expect(3);
    says(&earlier, &[&format!(".db.age@{first}`")]);
    place.tool("drill", &["@end"]).expect(0);

    // Only the hash shows this, unless the value is the last one of its segment.
    let tampered = place.put(&["key", "value-1"]);
    place.put(&["other", "fifth"]);
    streamed.is_up_to_date();
    let script = r#"key() { echo "$ESTACK_AGE_KEY"; }; for file in "$@"; do
        age -d -i <(key) "$file" | gunzip | sed s/value-1/value-2/ | gzip | age -e -i <(key) > "$file.new" &&
        mv "$file.new" "$file"; done"#;
    let mut tamper = Command::new("bash");
    tamper.args(["-o", "pipefail", "-c", script, "-"]).args(streamed.objects(".gz.age"));
    run(tamper.envs(place.variables.clone())).expect(0);
    let (succeeded, logs) = job(place, "tampered");
    let logs = logs.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        !succeeded && (logs.contains("cannot be trusted") || logs.contains(&format!("@{}", tampered - 1))),
        "{logs}"
    );
    let reasons = || place.get("job", "tampered")["status"]["conditions"].to_string();
    wait_until("the job fails without a retry", 30, || reasons().contains("PodFailurePolicy"));

    let broken = place.tool("backups", &["--timelines"]).expect(0);
    says(&broken, &["failed verification"]);

    for object in streamed.objects("") {
        let bytes = String::from_utf8_lossy(&fs::read(&object).expect("an object")).into_owned();
        assert!(!bytes.contains("a-known-value") && !bytes.contains("/app/"), "{object:?}");
        assert!(bytes.starts_with("age-encryption.org/v1") || bytes.starts_with('{'), "{object:?}");
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_streamer_is_scraped_and_leaves_no_gap_across_hibernation_and_destroy() {
    skip_unless_may_break!("a streamer");
    kinds(&Place::new("kinds", ""));
    let streamed = Streamed::new("orders", 1, MONITORING);
    let place = &streamed.place;
    let prometheus = Prometheus::scraping(place, &["orders", "orders-streamer"]);
    let count = |query: &str| prometheus.values(query).map(|values| values.len());
    let alert = "ALERTS{alertname=\"EtcdContinuousBackupBehind\"}";
    wait_until("it is scraped", 60, || count("etcdctl_stack_changes_timelines_total == 1") == Some(1));
    wait_until("no alert is pending", 30, || count(alert) == Some(0));

    let deployer = Identity::beside(place, "deployer", &["apply.yaml", "streamer.yaml", "monitoring.yaml"]);
    let apply = || deployer.tool("apply", &["--auto-approve", "--allow-downtime"]).expect(0);
    streamed.edit("[cluster]\n", "[cluster]\nhibernate = true\n");
    apply();
    wait_until("the alert is pending", 60, || count(alert) == Some(1));
    streamed.edit("hibernate = true\n", "");
    apply();
    streamed.is_up_to_date();
    let last = place.put(&["key", "the last"]);
    deployer.tool("destroy", &["--auto-approve", "--skip-snapshot"]).expect(0);
    place.kubectl(&["get", &streamed.deployment()]).expect(1);
    wait_until("the log has the last write", 30, || streamed.timelines()[0]["to"]["revision"] == last);
    assert_eq!(streamed.timelines().len(), 1);
}
