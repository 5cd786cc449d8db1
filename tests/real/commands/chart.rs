//! Tests the chart with real Helm, and commands that select a stack by name instead of by stack file.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use serde_json::{Value, json};

use crate::harness::{
    kubernetes::{Ended, Place, run, says, skip_unless_may_break, wait_until},
    load::Load,
    s3::{SECRET, server, store_keys},
    typing::{after, quoted},
};

mod auth;
mod expect;
mod git_ops;
mod required;
mod retention;
mod rolling_back;
mod safety;
mod snapshots;
mod vanished;

const CHART: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/deploy/chart");
const IMAGE: &str = concat!("etcdctl-stack:", env!("CARGO_PKG_VERSION"));

/// The values of a single member that may restart.
const ONE_MEMBER: &str = "cluster.members=1,storage.size=1Gi,tool.allow.downtime=true";

/// A pod that is only Ready once it reads from etcd with a password. An etcd of its own keeps it running.
const WEB: &str = "
apiVersion: v1
kind: Secret
metadata: { name: web }
stringData: { password: open-sesame }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: web
          image: registry.k8s.io/etcd:v3.6.18
          command: [etcd, --data-dir=/tmp/idle]
          readinessProbe: { exec: { command: [etcdctl, get, /web/a] }, timeoutSeconds: 5 }
          env:
            - { name: ETCDCTL_ENDPOINTS, value: 'https://shop-etcd:2379' }
            - { name: ETCDCTL_CACERT, value: /tls/ca.crt }
            - { name: ETCDCTL_CERT, value: /tls/tls.crt }
            - { name: ETCDCTL_KEY, value: /tls/tls.key }
            - { name: ETCDCTL_USER, value: web }
            - { name: ETCDCTL_PASSWORD, valueFrom: { secretKeyRef: { name: web, key: password } } }
          volumeMounts: [{ name: tls, mountPath: /tls }]
      volumes: [{ name: tls, secret: { secretName: shop-etcd-user-login } }]
";

/// The namespace of a release whose stack is `RELEASE-etcd`.
fn place(release: &str) -> Place {
    Place::with_namespace(&format!("{release}-etcd"), "")
}

impl Place {
    fn helm(&self, rest: &str) -> Ended {
        let program =
            self.variables.iter().find(|(name, _)| *name == "HELM").map_or("helm", |(_, path)| path);
        self.types(&format!("{program} --namespace {} {rest}", self.namespace))
    }

    /// The value with which `status` says to allow the change that was refused, as `KEY=WORD`.
    fn asks_for(&self) -> Option<String> {
        let said = self.by_name("status", "").stderr;
        said.split([' ', '\n', '\'', '`']).find(|word| word.contains("tool.allow.once=")).map(str::to_owned)
    }

    fn is_stopped(&self) -> bool {
        self.uid("statefulset", &self.name).is_empty()
    }

    /// The tool, with the stack's name in the place of its file.
    fn by_name(&self, command: &str, rest: &str) -> Ended {
        self.types(&format!("etcdctl-stack {command} -n {} {} {rest}", self.namespace, self.name))
    }

    /// Writes a parent chart with these templates and values for etcd, and ours as its dependency.
    fn parent(&self, templates: &str, mut values: Value) -> String {
        let dir = self.file.with_file_name("parent");
        values["tool"]["image"] = json!(IMAGE);
        let chart =
            "apiVersion: v2\nname: parent\nversion: 1.0.0\ndependencies: [{ name: etcd, version: '*' }]\n";
        let _none_yet = fs::remove_dir_all(dir.join("charts"));
        write(&dir, &[("Chart.yaml", chart), ("templates/all.yaml", templates), ("charts/.keep", "")]);
        write(&dir, &[("values.yaml", &json!({ "etcd": values }).to_string())]);
        run(Command::new("cp").args(["-r", CHART]).arg(dir.join("charts/etcd"))).expect(0);
        dir.display().to_string()
    }

    /// The harness reads the stack file.
    fn gets_the_applied_file(&self) {
        fs::write(&self.file, self.by_name("history", "--print-file").expect(0).stdout)
            .expect("a writable file");
    }

    fn names_of(&self, kinds: &str) -> Vec<String> {
        self.kubectl(&["get", kinds, "-o", "name"]).expect(0).stdout.lines().map(str::to_owned).collect()
    }
}

fn write(dir: &Path, files: &[(&str, &str)]) {
    for (name, text) in files {
        fs::create_dir_all(dir.join(name).with_file_name("")).expect("a writable folder");
        fs::write(dir.join(name), text).expect("a writable folder");
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn helm_release_is_managed_by_name_and_keeps_its_data_after_uninstall() {
    let place = place("one");
    let install = format!("install one {CHART} --set tool.image={IMAGE},cluster.members=1,storage.size=1Gi");
    let notes = place.helm(&install).expect(0).stdout;
    for line in after(&notes, "  etcdctl-stack ") {
        place.types(&format!("etcdctl-stack {line}")).expect(0);
    }
    says(&place.helm("test one --logs").expect(0), &["POD LOGS: one-etcd-test"]);
    says(&place.types("etcdctl-stack status -A"), &[&format!("{}/one-etcd", place.namespace)]);
    let unnamed = place.types(&format!("etcdctl-stack plan -n {} --restart", place.namespace)).expect(3);
    says(&unnamed, &[&format!("apply -n {} one-etcd --restart", place.namespace)]);
    place.types(&format!("etcdctl-stack status -n {} two", place.namespace)).expect(1);
    let no_snapshot_dir =
        place.by_name("destroy", "--auto-approve --snapshot-dir /dev/null/snapshots").expect(3);
    says(&no_snapshot_dir, &["the snapshot cannot be saved"]);
    place.by_name("probe", "").expect(0);

    place.helm("uninstall one").expect(0);
    assert_eq!(place.names_of("statefulset,service,role"), [""; 0]);
    place.helm(&install).expect(0);
    says(&place.by_name("connect", "-- etcdctl get greeting").expect(0), &["hello"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_parent_chart_loses_no_writes_throughout_the_lifecycle_of_its_release() {
    let place = place("shop");
    let values = json!({
        "cluster": { "members": 1, "version": "3.6.18" },
        "storage": { "size": "1Gi", "on_scale_down": "delete" },
        "placement": { "nodes": "off" },
        "tls": { "users": [{ "name": "login", "login": "password" }] },
        "auth": {
            "enabled": true,
            "roles": [{ "name": "web", "permissions": [{ "prefix": "/web/", "access": "read" }] }],
            "users": [{ "name": "web", "roles": ["web"], "password_secret": "web" }],
        },
    });
    let chart = place.parent(WEB, values);
    let upgrade = |set: &str| place.helm(&format!("upgrade shop {chart} --wait --timeout 10m --set {set}"));
    place.helm(&format!("install shop {chart} --wait")).expect(0);
    place.gets_the_applied_file();
    place.is_settled(1);
    let mut load = Load::start(&place);
    let three = "etcd.cluster.members=3";
    load.during("scaling to three", || upgrade(three).expect(0));

    let (pods, journal) = (place.uid("pod", "shop-etcd-2"), place.get("configmap", "shop-etcd-journal"));
    upgrade("etcd.cluster.members=1").expect(1);
    says(&place.by_name("status", ""), &["data-shop-etcd-2", "data-shop-etcd-1"]);
    assert_eq!(
        (pods, journal),
        (place.uid("pod", "shop-etcd-2"), place.get("configmap", "shop-etcd-journal"))
    );

    let versions = || {
        let status = place.by_name("status", "--json").expect(0).json();
        Vec::from_iter(status["members"].as_array().into_iter().flatten().map(|it| it["version"].clone()))
    };
    let next = format!("{three},etcd.cluster.version=3.7.5,etcd.guard.repairs={{certificates}}");
    load.during("upgrading etcd", || upgrade(&format!("'{next}'")).expect(0));
    assert_eq!(versions(), ["3.7.5"; 3]);
    place.kubectl(&["rollout", "status", "deployment/shop-etcd-guard", "--timeout=120s"]).expect(0);
    let volume = crate::harness::kubernetes::try_fault(&["volume", &place.namespace, "shop-etcd-snapshots"]);
    let found = run(Command::new("find")
        .arg(volume.expect(0).stdout.trim())
        .args(["-name", "*.db", "-printf", "%f"]));
    place.by_name("drill", &format!("pvc://shop-etcd-snapshots/{}", found.stdout)).expect(0);
    load.during("rolling back", || place.helm("rollback shop 2 --wait --timeout 10m").expect(0));
    assert_eq!(versions(), ["3.6.18"; 3]);
    place.helm("test shop").expect(0);

    let allowed = "'etcd.tool.allow.data_loss={data-shop-etcd-2,data-shop-etcd-1}'";
    // Without `--wait`, both Jobs start at once.
    load.during("scaling to one", || place.helm(&format!("upgrade shop {chart} --set {allowed}")).expect(0));
    assert_eq!(versions().len(), 1);

    load.stop();
    place.helm("uninstall shop --wait").expect(0);
    assert_eq!(place.names_of("statefulset,deployment,service"), [""; 0]);
    // Helm recreates the Secret `web`, which counts as a new password. The only member must restart to end the watches
    // that were opened with the old one.
    place.helm(&format!("install shop {chart} --wait --set etcd.tool.allow.downtime=true")).expect(0);
    assert_eq!(load.verify(), [""; 0]);
    println!("chart: none of {} acknowledged writes is missing", load.acknowledged());
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_parent_chart_migrates_from_the_bitnami_subchart_under_load() {
    let place = place("cache");
    let own = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: settings }\n";
    let chart = place.parent(own, json!({}));
    let theirs = PathBuf::from(format!("{chart}/charts/etcd"));
    fs::remove_dir_all(&theirs).expect("a folder of this test");
    let objects = include_str!("../ownership/old_clusters/bitnami.yaml");
    write(
        &theirs,
        &[("Chart.yaml", "apiVersion: v2\nname: etcd\nversion: 10.7.0\n"), ("templates/all.yaml", objects)],
    );
    place.helm(&format!("install cache {chart} --wait")).expect(0);
    let enable =
        "etcdctl user add root:$ETCD_ROOT_PASSWORD; etcdctl user grant-role root root && etcdctl auth enable";
    wait_until("auth is enabled", 60, || {
        place.kubectl(&["exec", "cache-etcd-0", "--", "sh", "-c", enable]).code == 0
    });

    fs::remove_file(&place.file).expect("a file of this test");
    let init = format!("etcdctl-stack init {} --from {}/cache-etcd", place.file.display(), place.namespace);
    let init = place.types(&init).expect(0);
    let load = Load::without_tls(&place);
    let plan = place.types(after(&init.stdout, "then run: ")[0]);
    place.types(after(&plan.stdout, "Apply it:")[0]).expect(0);
    load.lap("adopting");

    let pods = || [0, 1, 2].map(|ordinal| place.uid("pod", &place.member(ordinal)));
    let (before, file) = (pods(), fs::read_to_string(&place.file).expect("a stack file"));
    place.parent(own, toml::from_str(&file).expect("TOML"));
    place.helm(&format!("upgrade cache {chart} --wait")).expect(0);
    assert_eq!(pods(), before);
    says(&place.by_name("history", "--print-file"), &["create_namespace = false"]);
    place.helm("test cache").expect(0);
    load.finish("moving to our chart");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_wiped_member_is_replaced_by_the_command_that_a_guard_event_suggests() {
    let place = place("paged").in_shared_directory();
    place
        .helm(&format!("install paged {CHART} --set tool.image={IMAGE},storage.size=1Gi,guard.mode=report"))
        .expect(0);
    place.by_name("connect", "-- etcdctl put kept value").expect(0);
    place.gets_the_applied_file();
    place.wipe("paged-etcd-1");
    let mut commands = Vec::new();
    wait_until("the guard says what to type", 180, || {
        let events = place.kubectl(&["events", "--for", "statefulset/paged-etcd"]).stdout;
        commands = quoted(&events, "etcdctl-stack apply");
        !commands.is_empty()
    });
    place.types(&commands[0]).expect(0);
    place.is_settled(3);
    says(&place.etcdctl_in(1, &["get", "kept", "--consistency=s"]), &["value"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_uninstall_stops_only_the_stack_of_its_own_release() {
    let place = place("mine");
    place.write("[cluster]\nmembers = 1\n[storage]\nsize = \"1Gi\"\non_destroy = \"delete\"\n");
    place.apply(&[]);
    let in_memory = format!("{CHART} --set tool.image={IMAGE},storage.kind=memory,storage.size=256Mi");
    place.helm(&format!("install mine {in_memory} --atomic")).expect(1);
    place.helm(&format!("install other {in_memory}")).expect(0);
    let hook =
        format!("etcdctl-stack destroy -n {} other-etcd --of-release other --auto-approve", place.namespace);
    place.types(&hook).expect(0);
    place.kubectl(&["get", "statefulset", "other-etcd"]).expect(0);
    place.helm(&format!("upgrade other {in_memory},tool.uninstall_deletes_data=true")).expect(0);
    place.helm("uninstall other").expect(0);
    assert_eq!(place.names_of("statefulset"), ["statefulset.apps/mine-etcd"]);
    place.by_name("probe", "").expect(0);
    place.tool("destroy", &["-n", &place.namespace, "--auto-approve"]).expect(1);
    assert!(!place.is_stopped());
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_chart_job_uploads_the_snapshot_when_the_backup_image_is_missing() {
    skip_unless_may_break!("a bucket");
    let (server, place) = (server(), place("round"));
    store_keys(&place, SECRET);
    let backup = format!(
        "backup.bucket=s3://backups,backup.endpoint=http://{},backup.secret=bucket,backup.image=localhost/no-such-tool:1",
        server.address
    );
    place
        .helm(&format!(
            "install round {CHART} --set tool.image={IMAGE},cluster.members=2,storage.size=1Gi,{backup}"
        ))
        .expect(0);
    let shrink = "--reuse-values --set cluster.members=1,tool.allow.downtime=true";
    place.helm(&format!("upgrade round {CHART} {shrink}")).expect(0);
    says(&place.by_name("history", "").expect(0), &["s3://backups/"]);
    let files = fs::read_dir(server.dir.path().join("backups")).expect("a bucket").flatten();
    assert_eq!(files.filter(|file| file.path().extension().is_some_and(|end| end == "db")).count(), 1);
}
