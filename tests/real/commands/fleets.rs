//! Tests directories of stacks that share settings: multiple Kubernetes clusters, rollout waves and pull
//! request approvals.

use std::{
    fs,
    process::{Command, Stdio},
};

use serde_json::{Value, json};

use crate::{
    github::{GitHub, HEAD, Review},
    harness::{
        kubernetes::{Ended, Place, kubeconfig, kubectl, run, says, wait_until},
        second::Second,
    },
    server::Server,
};

mod changed;
mod stopping;

/// Stacks of one member in `stacks/`, in one namespace.
struct Fleet {
    place: Place,
    env: Vec<(&'static str, String)>,
}

impl Fleet {
    fn new(name: &str) -> Self {
        let fleet = Fleet { place: Place::new(name, ""), env: Vec::new() };
        fs::remove_file(&fleet.place.file).expect("it is there");
        fleet.share("");
        fleet
    }

    fn write(&self, file: &str, text: &str) {
        let file = self.place.file.with_file_name("stacks").join(file);
        fs::create_dir_all(file.parent().expect("a folder"))
            .and_then(|()| fs::write(file, text))
            .expect("written");
    }

    fn share(&self, rest: &str) {
        self.write(
            "_all.toml",
            &format!("[stack]\nnamespace = \"{}\"\n[cluster]\nmembers = 1\n{rest}", self.place.namespace),
        );
    }

    fn stack(&self, dir: &str, name: &str, rest: &str) {
        let text = format!("extends = [\"../_all.toml\"]\n[stack]\nname = \"{name}\"\n{rest}");
        self.write(&format!("{dir}/{name}.toml"), &text);
    }

    fn command(&self, line: &str) -> Command {
        let mut tool = Command::new(&self.place.program);
        tool.args(line.split(' '))
            .current_dir(self.place.file.parent().expect("a folder"))
            .stdin(Stdio::null());
        tool.env("NO_COLOR", "1").envs(self.env.iter().cloned());
        tool
    }

    fn tool(&self, line: &str) -> Ended {
        run(&mut self.command(line))
    }

    /// What any write to these stacks would change.
    fn versions(&self, stacks: &str) -> String {
        let (of, versions) =
            (format!("etcdctl-stack/stack in ({stacks})"), "jsonpath={.items[*].metadata.resourceVersion}");
        let found = self
            .place
            .kubectl(&["get", "configmap,secret,service,lease", "-l", &of, "-o", versions])
            .expect(0)
            .stdout;
        assert!(!found.is_empty());
        found
            + &self
                .place
                .kubectl(&["get", "statefulset", "-l", &of, "-o", "jsonpath={.items[*].spec}"])
                .expect(0)
                .stdout
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_stacks_with_the_same_name_in_two_clusters_apply_and_fail_independently() {
    if crate::harness::own_cluster::own("CLUSTER_SECOND", "a second API server").is_none() {
        return;
    }
    let (mut fleet, second) = (Fleet::new("contexts"), Second::start());
    let theirs = second.kubectl(&["config", "view", "--raw", "--flatten"]).expect(0).stdout;
    fleet.write("second.yaml", &theirs);
    fleet
        .env
        .push(("KUBECONFIG", format!("{}:stacks/second.yaml", std::env::var("KUBECONFIG").expect("set"))));
    // It has a node and a class on paper, but no pod ever starts there.
    let mut node = kubectl(&["get", "node", "node-1", "-o", "json"]).expect(0).json();
    node["metadata"] = json!({ "name": "paper", "labels": node["metadata"]["labels"] });
    node["spec"] = json!({});
    let default = json!({ "storageclass.kubernetes.io/is-default-class": "true" });
    let class = json!({
        "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "provisioner": "example.com/paper",
        "metadata": { "name": "paper", "annotations": default },
    });
    fleet.write("node.json", &format!("{node}\n{class}"));
    second
        .kubectl(&["create", "-f", &fleet.place.file.with_file_name("stacks/node.json").to_string_lossy()])
        .expect(0);
    fleet.stack("here", "orders", "context = \"etcdctl-stack-test\"\n");
    fleet.stack("there", "orders", "context = \"second\"\n");

    fleet.tool("plan stacks -R --out plans").expect(0);
    let cluster = |dir: &str| {
        fleet.tool(&format!("show plans/{dir}/orders.json --json")).expect(0).json()["target"].clone()
    };
    assert_ne!(cluster("here")["cluster_uid"], cluster("there")["cluster_uid"]);
    fleet.tool("apply stacks/here --auto-approve").expect(0);
    fleet.stack("here", "orders", "context = \"etcdctl-stack-test\"\nlabels = { round = \"1\" }\n");
    fleet.tool("apply stacks -R --auto-approve --step-timeout 15s --record state").expect(5);
    assert!(fleet.place.file.with_file_name("state/here/orders.json").is_file());
    let there = second
        .kubectl(&["-n", &fleet.place.namespace, "get", "statefulset", "orders", "-o", "json"])
        .expect(0)
        .json();
    let round = |set: &Value| set["metadata"]["labels"]["round"].clone();
    assert_eq!((round(&fleet.place.get("statefulset", "orders")), round(&there)), (json!("1"), Value::Null));

    drop(second);
    fleet.stack("there", "search", "context = \"second\"\n");
    fleet.stack("here", "orders", "context = \"etcdctl-stack-test\"\nlabels = { round = \"2\" }\n");
    let applied = fleet.tool("apply stacks -R --auto-approve").expect(1);
    says(&applied, &["`second`"]);
    for once in ["error: ", "stack::single_member"] {
        assert_eq!(applied.stderr.matches(once).count(), 1, "{}", applied.stderr);
    }
    assert_eq!(round(&fleet.place.get("statefulset", "orders")), "2");
    fleet.tool("plan stacks -R --context etcdctl-stack-test --detailed-exitcode").expect(0);
    fleet.tool("plan stacks/here --drift").expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn duplicate_stack_through_two_contexts_of_one_cluster_is_rejected() {
    let mut fleet = Fleet::new("aliases");
    let config = kubeconfig(&fleet.place, |config| {
        let current = config["contexts"].as_array().into_iter().flatten();
        let mut current = current.filter(|one| one["name"] == config["current-context"]);
        let context = current.next().expect("a current context")["context"].clone();
        config["contexts"] =
            json!([{ "name": "eu", "context": context }, { "name": "us", "context": context }]);
    });
    fleet.env.push(("KUBECONFIG", config));
    for context in ["eu", "us"] {
        fleet.stack(context, "orders", &format!("context = \"{context}\"\n"));
    }
    for line in ["plan stacks -R", "apply stacks -R --auto-approve"] {
        says(&fleet.tool(line).expect(1), &["`eu` and `us`"]);
    }
    kubectl(&["get", "namespace", &fleet.place.namespace]).expect(1);
    let metrics = fleet.tool("status stacks -R --format prometheus").expect(0);
    says(&metrics, &[r#"stack="orders",context="eu"} 0"#, r#"file="stacks/us/orders.toml",context="us"} 1"#]);
    says(&metrics, &["etcdctl_stack_exists{", "etcdctl_stack_has_quorum{"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_failed_canary_holds_back_later_waves_on_every_run() {
    let fleet = Fleet::new("waves");
    fleet.stack("eu", "canary", "wave = 1\n[cluster]\nmembers = 3\n");
    fleet.stack("eu", "orders", "wave = 2\n");
    fleet.stack("us", "search", "");
    fleet.tool("apply stacks -R --auto-approve --soak 1s").expect(0);
    let before = fleet.versions("orders,search");

    fleet.share("[image]\nrepository = \"localhost/missing\"\npull_policy = \"Never\"\n");
    // The second run finds the canary short of a member, or tries that member again.
    for codes in [&[5][..], &[3, 5]] {
        let failed = fleet.tool("apply stacks -R --auto-approve --allow-downtime --step-timeout 10s --json");
        assert!(codes.contains(&failed.code), "{failed:?}");
        says(&failed, &["`eu/canary`", "eu/orders"]);

        assert_eq!(failed.stdout.matches("apply::held_back").count(), 2, "{}", failed.stdout);
        assert_eq!(fleet.versions("orders,search"), before);
    }

    // A canary without changes must be healthy too, and stay so.
    wait_until("the canary is back, unless the change was not rolled back", 120, || {
        let is_broken =
            fleet.place.get("statefulset", "canary")["spec"].to_string().contains("localhost/missing");
        is_broken || (0..3).all(|ordinal| fleet.place.is_ready(&format!("canary-{ordinal}")))
    });
    fleet.share("");
    fleet.tool("apply stacks -R --auto-approve --allow-downtime").expect(0);
    assert_eq!(fleet.versions("orders,search"), before);
    fleet.stack("us", "search", "labels = { round = \"1\" }\n");
    let reads = || {
        let log =
            fs::read_to_string(std::env::var("CLUSTER_AUDIT_LOG").expect("an audit log")).expect("readable");
        log.matches(&format!("{}/configmaps/canary-journal\"", fleet.place.namespace)).count()
    };
    let read = reads();
    std::thread::scope(|scope| {
        let soaking = scope.spawn(|| fleet.tool("apply stacks -R --auto-approve --soak 2m"));
        wait_until("the canary was planned, and then looked at", 60, || reads() > read + 1);
        fleet.place.kubectl(&["delete", "service", "canary"]).expect(0);
        says(&soaking.join().expect("it ends").expect(3), &["`eu/canary`"]);
    });
    assert_eq!(fleet.versions("orders,search"), before);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn combined_plan_comment_stays_unchanged_until_all_approved_stacks_are_applied() {
    let (mut fleet, server) = (Fleet::new("reviewed"), Server::start(GitHub::default()));
    fleet.place.create_namespace();
    wait_until("the service account", 60, || {
        fleet.place.kubectl(&["get", "serviceaccount", "default"]).code == 0
    });
    fleet.env = vec![("GITHUB_API_URL", server.url.clone()), ("GITHUB_TOKEN", "writer".into())];
    fleet.stack("eu", "canary", "wave = 1\n");
    fleet.stack("us", "orders", "");
    let request = "--on github --repository acme/etcd --number 7";
    fleet.tool("plan stacks -R --out plans").expect(0);
    fleet.tool(&format!("comment plans -R --combine --head {HEAD} {request}")).expect(0);
    let comment = || server.board().rules.comments[0].body.clone();
    let planned = comment();
    assert!(planned.contains("**2 stacks**: `canary`, `orders`"), "{planned}");

    let apply = |dir: &str| fleet.tool(&format!("apply {dir} -R --approved {request}"));
    apply("stacks").expect(3);
    let review =
        Review { login: "bob", state: "APPROVED", commit: HEAD, at: 1_795_000_000, association: "MEMBER" };
    server.board().rules.reviews.push(review);
    fleet.stack("us", "orders", "labels = { added = \"later\" }\n");
    apply("stacks").expect(4);
    assert_eq!(
        fleet.place.kubectl(&["get", "statefulset", "-o", "name"]).stdout.trim(),
        "statefulset.apps/canary"
    );
    assert_eq!(comment(), planned);

    fleet.stack("us", "orders", "");
    apply("stacks").expect(0);
    assert!(comment().contains("applied, "), "{}", comment());
    fleet.tool("plan stacks -R --detailed-exitcode").expect(0);
    // Without changes, nobody is asked.
    fleet.tool("apply stacks -R --approved").expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_of_the_oldest_and_newest_etcd_join_without_a_container_restart() {
    for version in ["3.5.37", "3.7.5"] {
        let place = Place::applied("joins", &format!("[cluster]\nmembers = 3\nversion = \"{version}\"\n"));
        assert_eq!(place.pods().iter().map(|pod| pod.2).collect::<Vec<_>>(), [0, 0, 0], "{version}");
    }
}
