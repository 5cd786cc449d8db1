//! Tests that a recovery brings back the CAs, the revocations and the accounts together with the data.
//!
//! The applications `api` and `web` run outside the namespaces that are lost, and keep the credentials that they loaded
//! at their start. `api` is removed after the last snapshot.

use std::{
    fs,
    process::Command,
    sync::atomic::{AtomicBool, Ordering::SeqCst},
    thread,
};

use serde_json::{Value, json};

use super::{
    continuous::{Streamed, private_key},
    stores::{begin, create_pvc},
};
use crate::harness::{
    changing::members,
    cleaning::Finally,
    identities::Identity,
    kubernetes::{Place, kubectl, run, skip_unless_may_break, try_fault, wait_until},
    s3::IMAGE,
    snapshots::saved,
};

const BOTH: &[&str] = &["api", "web"];
const REMOVE_API: [&str; 3] = ["--allow-delete", "Secret/orders-user-api,Secret/api", "--allow-downtime"];

/// The namespace with the applications' Secrets, and a pod with a copy of each Secret.
struct Applications {
    shop: Place,
    outside: Place,
}

impl Applications {
    fn new() -> Self {
        Applications {
            shop: Place::with_namespace("shop", ""),
            outside: Place::with_namespace("outside", ""),
        }
    }

    /// Returns the part of a stack file that gives these applications a certificate, a user and a role.
    fn access(&self, names: &[&str]) -> String {
        let namespace = &self.shop.namespace;
        let entries = names.iter().map(|name| {
            format!(
                "[[tls.users]]\nname = '{name}'\nnamespace = '{namespace}'\nsecret = '{name}'\n\
                 [[auth.users]]\nname = '{name}'\nroles = ['{name}']\n\
                 [[auth.roles]]\nname = '{name}'\npermissions = [{{ access = 'readwrite', prefix = '{name}/' }}]\n"
            )
        });
        format!("[auth]\nenabled = true\n{}", String::from_iter(entries))
    }

    fn start(&self) {
        let mut data = json!({});
        for name in BOTH {
            let mut secret = self.shop.get("secret", name);
            data["ca.crt"] = secret["data"]["ca.crt"].take();
            data[format!("{name}.crt")] = secret["data"]["tls.crt"].take();
            data[format!("{name}.key")] = secret["data"]["tls.key"].take();
        }
        let secret =
            json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "loaded" }, "data": data });
        self.outside.kubectl_with(&secret, &["create"]);
        self.outside.start_client_with("loaded");
    }

    /// Runs etcdctl as an application, and returns its output if it succeeds.
    fn etcdctl(&self, name: &str, host: &str, arguments: &[&str]) -> Option<String> {
        let connection = [
            &format!("--endpoints=https://{host}:2379"),
            "--cacert=/tls/ca.crt",
            &format!("--cert=/tls/{name}.crt"),
            &format!("--key=/tls/{name}.key"),
        ];
        let ended = self.outside.client(&[&connection, arguments].concat());
        (ended.code == 0).then_some(ended.stdout)
    }

    fn writes(&self, name: &str, place: &Place, value: &str) {
        let put = ["put", &format!("{name}/key"), value];
        wait_until(&format!("{name} writes"), 90, || self.etcdctl(name, &service(place), &put).is_some());
    }

    /// Runs `recover` while both applications keep reading from the first member, which they can reach before the client
    /// Service exists. Checks that only `web` gets in, and returns what it reads afterwards.
    fn only_web_returns(&self, place: &Place, recover: impl FnOnce()) -> String {
        let member = format!("orders-0.orders-peer.{}.svc", place.namespace);
        let read = |name: &str, host: &str| {
            self.etcdctl(name, host, &["get", &format!("{name}/key"), "--print-value-only"])
        };
        let is_over = AtomicBool::new(false);
        thread::scope(|scope| {
            scope.spawn(|| {
                while !is_over.load(SeqCst) {
                    assert_eq!(read("api", &member), None, "the removed application reads again");
                }
            });
            let _stop = Finally(|| is_over.store(true, SeqCst));
            recover();
            wait_until("web reaches the member", 90, || read("web", &member).is_some());
        });
        // Unlike a read, this needs no user, so only the revocation list can refuse it.
        let connects = |name: &str| self.etcdctl(name, &member, &["endpoint", "health"]).is_some();
        assert_eq!((connects("web"), connects("api")), (true, false));
        let users = place.tool("connect", &["--", "etcdctl", "user", "list"]).expect(0).stdout;
        assert_eq!(Vec::from_iter(users.lines()), ["root", "web"]);
        place.is_settled(1);
        read("web", &service(place)).expect("web reads through the Service").trim().to_owned()
    }

    fn lose_their_namespace(&self) {
        kubectl(&["delete", "namespace", &self.shop.namespace]).expect(0);
        self.shop.create_namespace();
    }
}

fn service(place: &Place) -> String {
    format!("orders.{}.svc", place.namespace)
}

/// Returns a stack with `include_cas`, from which `api` was removed after the last snapshot. `web/key` is `early` in that
/// snapshot, and `late` in the change log.
fn production(applications: &Applications) -> Streamed {
    let streamed = Streamed::new("orders", 1, &applications.access(BOTH));
    let place = &streamed.place;
    streamed.edit("keep = 1\n", "keep = 1\ninclude_cas = true\n");
    place.apply(&[]);
    applications.start();
    BOTH.iter().for_each(|name| applications.writes(name, place, "early"));
    saved(place);
    streamed.edit(&applications.access(BOTH), &applications.access(&["web"]));
    place.apply(&REMOVE_API);
    applications.writes("web", place, "late");
    streamed.is_up_to_date();
    streamed
}

/// Deletes every namespace, and restores on a machine that has nothing but the stack file and a kubeconfig.
fn recover(streamed: &Streamed, applications: &Applications, flags: &[&str]) -> String {
    let place = &streamed.place;
    streamed.loses_its_namespace();
    applications.lose_their_namespace();
    streamed.namespace_with_keys();
    let home = tempfile::tempdir().expect("a directory");
    applications.only_web_returns(place, || {
        let mut command = place.command("apply", &[&["--auto-approve"], flags].concat());
        command.env_remove("ESTACK_AGE_KEY").env("HOME", home.path()).env("XDG_STATE_HOME", home.path());
        let recovered = run(&mut command).expect(0);
        println!("{}{}", recovered.stdout, recovered.stderr);
    })
}

/// Returns a line from the middle of each CA's private key, as it is in the PEM text and in the Secret's base64.
fn pieces_of_ca_keys(place: &Place) -> Vec<String> {
    let pieces = ["orders-client-ca", "orders-peer-ca"].map(|secret| {
        let get = |template: &str| place.kubectl(&["get", "secret", secret, "-o", template]).expect(0).stdout;
        let text = get(r#"go-template={{index .data "tls.key" | base64decode}}"#);
        let encoded = get(r#"go-template={{index .data "tls.key"}}"#);
        [text.lines().nth(2).expect("a key").to_owned(), encoded[120..180].to_owned()]
    });
    pieces.concat()
}

fn assert_no_ca_key_has_leaked(streamed: &Streamed) {
    let place = &streamed.place;
    let plan = place.file.with_file_name("plan.json");
    let recording = place.file.with_file_name("recording.json");
    let files = [&plan, &recording].map(|file| file.to_string_lossy());
    let restore = ["--restore", "latest", "--allow-downtime", "--allow-rollback", "--out", &files[0]];
    place.tool("plan", &restore).expect(0);
    place.tool("record", &["--out", &files[1]]).expect(0);
    for piece in pieces_of_ca_keys(place) {
        let places = [streamed.server.dir.path(), &plan, &recording];
        run(Command::new("grep").args(["-rlF", "-e", &piece]).args(places)).expect(1);
    }
    let workloads = place.kubectl(&["get", "cronjobs,deployments", "-o", "json"]).expect(0).json();
    let mut mounted = Vec::new();
    collect_ca_volumes(&workloads, &mut mounted);
    assert!(!mounted.is_empty());
    for source in mounted {
        assert_eq!(source["items"], json!([{ "key": "clients.json", "path": "clients.json" }]));
    }
}

/// Collects every part of a manifest that names a CA's Secret.
fn collect_ca_volumes<'a>(value: &'a Value, found: &mut Vec<&'a Value>) {
    if [&value["name"], &value["secretName"]]
        .iter()
        .any(|name| name.as_str().is_some_and(|name| name.ends_with("-ca")))
    {
        found.push(value);
    }
    let fields = value.as_object().into_iter().flat_map(|fields| fields.values());
    fields.chain(value.as_array().into_iter().flatten()).for_each(|inner| collect_ca_volumes(inner, found));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_bucket_alone_brings_back_the_remaining_application_but_not_the_removed_one() {
    let applications = Applications::new();
    let streamed = production(&applications);
    let place = &streamed.place;
    assert_no_ca_key_has_leaked(&streamed);
    let removal = place.tool("history", &["--json"]).expect(0).json()["runs"][0].take();
    assert_eq!(removal["access_ended"]["names"], json!(["client api", "user api"]));
    assert!(removal["allowances"].to_string().contains("Secret/orders-user-api"), "{removal}");

    assert_eq!(recover(&streamed, &applications, &["--restore", "@end"]), "late");
    let runs = place.tool("history", &["--json"]).expect(0).json()["runs"].take();
    assert_eq!((runs.as_array().map(Vec::len), &runs[0]["ended"]), (Some(1), &json!("finished")), "{runs}");

    // The recovered stack can revoke the certificate that `web` has had since before the loss.
    streamed.edit(&applications.access(&["web"]), &applications.access(&[]));
    let plan = place.tool("plan", &[]).expect(3);
    assert!(plan.stdout.contains("revoke 2 certificates of `web`"), "{}", plan.stdout);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_snapshot_from_before_a_removal_does_not_bring_the_application_back() {
    let applications = Applications::new();
    let streamed = production(&applications);
    assert_eq!(recover(&streamed, &applications, &["--restore", "latest", "--allow-rollback"]), "early");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_rehearsal_and_restored_copy_only_read_the_bucket() {
    let applications = Applications::new();
    let mut streamed = production(&applications);
    streamed.server.restart_read_only();
    let earlier_requests = streamed.server.requests().len();
    let place = &streamed.place;
    let text = fs::read_to_string(&place.file).expect("a stack file");
    let of_copy = |line: &&str| {
        !["schedule", "keep", "continuous", "include_cas"].iter().any(|key| line.starts_with(key))
    };
    let backup =
        Vec::from_iter(text.lines().skip_while(|line| *line != "[backup]").filter(of_copy)).join("\n");
    let mut copy = Place::with_namespace("copy", &format!("{}[auth]\nenabled = true\n{backup}", members(1)));
    copy.variables.clone_from(&place.variables);
    let secret = place.get("secret", "bucket")["data"].take();
    copy.kubectl_with(
        &json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "bucket" }, "data": secret }),
        &["create"],
    );

    let rehearsed = place.tool("drill", &["@end", "--in", &copy.namespace]).expect(0);
    println!("{}{}", rehearsed.stdout, rehearsed.stderr);
    let drilled = place.tool("drill", &["@end", "--in", &copy.namespace, "--json"]).expect(0).json();
    assert_eq!((&drilled["keys"], &drilled["record"]["revoked_certificates"]), (&json!(2), &json!(1)));
    assert_eq!(drilled["record"]["cas"].as_array().map(Vec::len), Some(2));

    let snapshot = place.tool("backups", &["--json"]).expect(0).json()[0]["path"].take();
    copy.apply(&["--restore", &format!("{}@end", snapshot.as_str().expect("a path"))]);
    copy.tool("status", &["--detailed-exitcode"]).expect(0);
    copy.tool("destroy", &["--auto-approve"]).expect(0);
    // Production's streamer keeps trying to write its change log.
    let is_write = |request: &&String| ["Put", "Delete", "Upload"].iter().any(|verb| request.contains(verb));
    let requests = streamed.server.requests().split_off(earlier_requests);
    assert!(requests.iter().any(|request| request.contains("GetObject")), "{requests:?}");
    let writes = requests.iter().filter(is_write).filter(|request| !request.contains("_orders.changes/"));
    assert_eq!(Vec::from_iter(writes), [""; 0]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_planner_plans_a_recovery_with_only_the_credentials_of_the_bucket() {
    let mut streamed = Streamed::new("orders", 1, "");
    streamed.edit("keep = 1\n", "keep = 1\ninclude_cas = true\n");
    streamed.place.apply(&[]);
    streamed.loses_its_namespace();
    streamed.namespace_with_keys();
    streamed.place.variables.retain(|(name, _)| *name != "ESTACK_AGE_KEY");
    let place = &streamed.place;
    let planner =
        Identity::beside(place, "planner", &["plan-only.yaml", "plan-only-members.yaml", "streamer.yaml"]);
    planner.tool("backups", &[]).expect(0);
    let plan = planner.tool("plan", &["--restore", "@end"]).expect(0);
    assert!(plan.stdout.contains("restore 2 CAs from the backups"), "{}", plan.stdout);
}

/// Creates a stack, exports its CAs before it has any client, and removes `api` after a snapshot. Returns the export and
/// the snapshot.
fn export_on_the_first_day(place: &Place, settings: &str, applications: &Applications) -> (String, String) {
    place.write(&format!("{settings}{}", applications.access(&[])));
    place.apply(&[]);
    let export =
        place.kubectl(&["get", "secret", "orders-client-ca", "orders-peer-ca", "-o", "yaml"]).expect(0);
    place.write(&format!("{settings}{}", applications.access(BOTH)));
    place.apply(&[]);
    applications.start();
    BOTH.iter().for_each(|name| applications.writes(name, place, "early"));
    let snapshot = saved(place);
    place.write(&format!("{settings}{}", applications.access(&["web"])));
    place.apply(&REMOVE_API);
    (export.stdout, snapshot)
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn local_snapshot_and_an_old_export_of_the_cas_keep_a_removed_application_out() {
    let applications = Applications::new();
    let place = Place::new("orders", "");
    let (export, snapshot) = export_on_the_first_day(&place, &members(1), &applications);
    kubectl(&["delete", "namespace", &place.namespace]).expect(0);
    applications.lose_their_namespace();
    place.create_namespace();
    place.gets(&export);
    assert_eq!(
        applications.only_web_returns(&place, || drop(place.apply(&["--restore", &snapshot]))),
        "early"
    );
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_backup_pvc_and_an_old_export_of_the_cas_keep_a_removed_application_out() {
    skip_unless_may_break!("copies of volumes");
    let applications = Applications::new();
    let place = Place::new("orders", "");
    let (private, public) = private_key();
    begin(&place, &private);
    create_pvc(&place);
    let settings = format!(
        "{}[backup]\nclaim = 'backups'\nimage = '{IMAGE}'\nsecret = 'keys'\nencrypt_to = ['{public}']\n",
        members(1)
    );
    let (export, _) = export_on_the_first_day(&place, &settings, &applications);

    // This cluster wipes a released volume, so the files are carried over to a new one.
    let kept = place.file.with_file_name("volume");
    let volume = || try_fault(&["volume", &place.namespace, "backups"]).expect(0).stdout.trim().to_owned();
    run(Command::new("cp").arg("-aT").arg(volume()).arg(&kept)).expect(0);
    begin(&place, &private);
    applications.lose_their_namespace();
    create_pvc(&place);
    place.tool("backups", &[]).expect(0);
    run(Command::new("cp").arg("-aT").arg(&kept).arg(volume())).expect(0);
    place.gets(&export);
    assert_eq!(
        applications.only_web_returns(&place, || drop(place.apply(&["--restore", "latest"]))),
        "early"
    );
}
