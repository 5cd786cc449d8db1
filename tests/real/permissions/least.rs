//! Checks that the roles in `deploy/` grant no unnecessary permission. The tests remove each permission in
//! turn and expect a command to fail or to report less.

use serde_json::json;

use crate::harness::{
    identities::{Identity, Permission, Role},
    kubernetes::{Ended, Place, wait_until},
    policies::{ClusterWide, here, rules},
};

/// Has an object of every kind.
const LEAST: &str =
    "[cluster]\nmembers = 1\n[network]\npolicy = true\n[maintenance]\ndefragment = \"@yearly\"\n";

/// A stack that runs, one that is still to be created, one whose PVC nobody binds,
/// one to restore, and an identity.
struct Trial<'a> {
    place: &'a Place,
    other: Place,
    unbound: Place,
    restored: Place,
    who: Identity<'a>,
    roles: Vec<Role>,
}

impl<'a> Trial<'a> {
    fn new(place: &'a Place, account: &str, files: &[&str]) -> Self {
        let who = Identity::new(place, account, files);
        place.tool("apply", &["--auto-approve"]).expect(0);
        let other = place.beside("another", "[cluster]\nmembers = 1\n");
        let unbound = place.beside("unbound", "[cluster]\nmembers = 1\n[storage]\nclass = \"\"\n");
        let restored = place.beside("restored", "[cluster]\nmembers = 1\n");
        let roles = files.iter().flat_map(|file| Role::of(place, file)).collect();
        Trial { place, other, unbound, restored, who, roles }
    }

    /// Leaves out one of these permissions after the other.
    fn each(&self, of: impl Fn(&Permission) -> bool, lost: impl Fn(&Permission) -> bool) {
        let mut tried = 0;
        for role in &self.roles {
            for permission in role.permissions.iter().filter(|one| of(one)) {
                role.put(self.place, Some(permission));
                self.wait(permission, false);
                assert!(lost(permission), "nothing is lost without {permission:?}");
                role.put(self.place, None);
                self.wait(permission, true);
                tried += 1;
            }
        }
        assert!(tried > 0, "no such permission");
    }

    /// Waits until the API server knows.
    fn wait(&self, permission: &Permission, granted: bool) {
        let Permission { verb, group, resource } = permission;
        let (resource, sub) = resource.split_once('/').unwrap_or((resource, ""));
        let (what, sub) = (format!("{resource}.{group}"), format!("--subresource={sub}"));
        let asked = ["auth", "can-i", verb, what.trim_end_matches('.'), &sub, "--as", &self.who.user];
        wait_until("rights are known", 30, || (self.place.kubectl(&asked).code == 0) == granted);
    }

    /// Whether a run says that it lacks this permission, or what it cannot say
    /// without.
    fn lost(&self, permission: &Permission) -> bool {
        let words = permission.describe();
        match words.as_str() {
            "list resourcequotas" => self.new_says("not allowed to list quotas"),
            "list limitranges" => self.cannot_fit_a_cron_job(),
            "list nodes" => self.new_says("not allowed to list nodes"),
            "list persistentvolumes" => self.new_says("not allowed to list volumes"),
            "list storageclasses.storage.k8s.io" => self.new_says("not allowed to list StorageClasses"),
            "list endpointslices.discovery.k8s.io" => self.status_says("not allowed to list EndpointSlices"),
            "list networkpolicies.networking.k8s.io" => self.cannot_check_policies_for_an_application(),
            "list poddisruptionbudgets.policy" => {
                self.status_says("not allowed to list PodDisruptionBudgets")
            }
            "watch pods" => self.cannot_finish_an_undo(),
            "list events" => !self.fails_with_an_event(),
            "list controllerrevisions.apps" => says(&self.takes_back(), "RESTART of 1 member"),
            _ if permission.verb == "delete"
                && !["pods", "persistentvolumeclaims"].contains(&&*permission.resource) =>
            {
                self.names(&self.destroys(), &words)
            }
            _ => self.names(&self.who.tool("plan", &[]), &words),
        }
    }

    /// A run that cannot be applied, for want of these rights.
    fn names(&self, ended: &Ended, words: &str) -> bool {
        let here = format!("{words} in {}", self.place.namespace);
        let place = if words.ends_with("namespaces") { words } else { &here };
        [1, 3].contains(&ended.code) && says(ended, place)
    }

    /// Whether the plan for a new stack warns that its defragmentation stays below a LimitRange's minimum.
    fn cannot_fit_a_cron_job(&self) -> bool {
        self.place.gets(
            "apiVersion: v1\nkind: LimitRange\nmetadata: { name: floor }\n\
             spec: { limits: [{ type: Container, min: { cpu: 20m } }] }",
        );
        self.other.write(LEAST);
        let warns = self.new_says("not allowed to list LimitRanges");
        self.other.write("[cluster]\nmembers = 1\n");
        self.place.kubectl(&["delete", "limitrange", "floor"]).expect(0);
        warns
    }

    /// `status` only checks NetworkPolicies if the stack file names an application's namespace.
    fn cannot_check_policies_for_an_application(&self) -> bool {
        let namespace = &self.place.namespace;
        self.place.write(&format!(
            "{LEAST}[[tls.users]]\nname = \"app\"\nnamespace = \"{namespace}\"\nsecret = \"etcd\"\n"
        ));
        let is_unchecked = self.status_says("not allowed to list NetworkPolicies");
        self.place.write(LEAST);
        is_unchecked
    }

    /// Whether the second phase of `--restore previous` stops before it stops a member.
    fn cannot_finish_an_undo(&self) -> bool {
        let restored = &self.restored;
        restored.apply(&[]);
        restored.tool("backup", &[]).expect(0);
        restored.apply(&["--restore", "latest", "--allow-downtime", "--allow-rollback"]);
        let undo = ["--restore", "previous", "--allow-downtime", "--allow-rollback", "--auto-approve"];
        says(&self.who.tool_on(restored, "apply", &undo).expect(5), "`watch` permission")
    }

    fn status_says(&self, words: &str) -> bool {
        says(&self.who.tool("status", &[]), words)
    }

    fn new_says(&self, words: &str) -> bool {
        says(&self.who.tool_on(&self.other, "plan", &[]), words)
    }

    /// The plan to take back an edit of somebody else's: no restart, for the
    /// member runs with what was there before.
    fn takes_back(&self) -> Ended {
        let take = "StatefulSet/least:spec.template.spec.terminationGracePeriodSeconds@kubectl-edit";
        self.who.tool("plan", &["--take", take, "--allow-downtime"])
    }

    fn destroys(&self) -> Ended {
        let delete = "PersistentVolumeClaim/data-least-0,Secret/least-client-ca,Secret/least-peer-ca";
        let allow = "Secret/least-client-ca,Secret/least-peer-ca";
        self.who.tool(
            "plan",
            &["--destroy", "--delete", delete, "--allow-data-loss", "all", "--allow-delete", allow],
        )
    }

    /// Whether a member that does not start is told with what only an event
    /// says: nobody makes a volume for its PVC.
    fn fails_with_an_event(&self) -> bool {
        let flags = ["--auto-approve", "--step-timeout", "8s"];
        says(&self.who.tool_on(&self.unbound, "apply", &flags).expect(5), "no persistent volumes available")
    }

    fn edit(&self) {
        let patch = r#"{"spec":{"template":{"spec":{"terminationGracePeriodSeconds":77}}}}"#;
        let edit = ["patch", "statefulset", "least", "--field-manager=kubectl-edit", "-p", patch];
        self.place.kubectl(&edit).expect(0);
    }

    /// Webhooks of both kinds that do not answer in this namespace.
    fn webhooks(&self) -> ClusterWide {
        let name = format!("{}.example.test", self.place.namespace);
        let configuration = |kind: &str, resource: &str| {
            let name = format!("{}.{name}", kind.to_lowercase());
            json!({
                "apiVersion": "admissionregistration.k8s.io/v1", "kind": kind, "metadata": { "name": name },
                "webhooks": [{
                    "name": name, "admissionReviewVersions": ["v1"], "sideEffects": "None", "failurePolicy": "Fail",
                    "timeoutSeconds": 2, "namespaceSelector": here(self.place), "rules": rules("", resource),
                    "clientConfig": { "url": "https://127.0.0.1:1/nobody" },
                }],
            })
        };
        let both = [
            configuration("ValidatingWebhookConfiguration", "services"),
            configuration("MutatingWebhookConfiguration", "configmaps"),
        ];
        let list = json!({ "apiVersion": "v1", "kind": "List", "items": both });
        ClusterWide::new(self.place, "webhooks.json", &list)
    }
}

fn says(ended: &Ended, words: &str) -> bool {
    // Long lines are broken, between any two words.
    let text = format!("{}{}", ended.stdout, ended.stderr);
    text.split_whitespace().collect::<Vec<_>>().join(" ").contains(words)
}

fn is_of_webhooks(permission: &Permission) -> bool {
    permission.group == "admissionregistration.k8s.io"
}

fn is_of_logs(permission: &Permission) -> bool {
    permission.resource == "pods/log"
}

/// Logs only matter while two members are cut off from each other, so the test of a cut calls this. Without logs, the
/// plan must still be made, and only shows the cut once the metrics do.
pub fn only_logs_give_the_cause(place: &Place, flags: &[&str], cut: &str) {
    let who = Identity::beside(place, "deployer", &["apply.yaml"]);
    let has_cause = || says(&who.tool("plan", flags), &format!("{cut} (dial tcp"));
    wait_until("the cause is named", 60, has_cause);
    for role in Role::of(place, "apply.yaml") {
        role.put(place, role.permissions.iter().find(|one| is_of_logs(one)));
    }
    wait_until("the plan is made without the cause", 60, || {
        let plan = who.tool("plan", flags);
        [0, 3].contains(&plan.code) && !says(&plan, "dial tcp")
    });
}

/// Webhooks last: nothing can be planned beside them.
fn nothing_too_many(trial: &Trial<'_>) {
    trial.who.tool("plan", &["--detailed-exitcode"]).expect(0);
    assert!(!says(&trial.who.tool_on(&trial.other, "plan", &[]).expect(0), "Not checked"));
    trial.destroys().expect(0);
    trial.edit();
    assert!(says(&trial.takes_back().expect(0), "No restart."));
    trial.each(|one| !is_of_webhooks(one) && !is_of_logs(one), |permission| trial.lost(permission));

    let _webhooks = trial.webhooks();
    let is_reported = |kind: &str| {
        let plan = trial.who.tool_on(&trial.other, "plan", &["--json"]).expect(1).json();
        plan["diagnostics"].to_string().contains(&format!("of `{kind}/"))
    };
    let kinds = ["ValidatingWebhookConfiguration", "MutatingWebhookConfiguration"];
    wait_until("a webhook is asked", 60, || trial.who.tool_on(&trial.other, "plan", &[]).code == 1);
    wait_until("the webhooks are named", 60, || kinds.iter().all(|kind| is_reported(kind)));
    trial.each(is_of_webhooks, |permission| {
        let kind = kinds.iter().find(|kind| format!("{}s", kind.to_lowercase()) == permission.resource);
        !is_reported(kind.expect("a known kind"))
    });
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_plan_only_role_has_no_unnecessary_permission() {
    let place = Place::new("least", LEAST);
    nothing_too_many(&Trial::new(&place, "planner", &["plan-only.yaml", "plan-only-members.yaml"]));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_apply_role_has_no_unnecessary_permission() {
    let place = Place::new("least", LEAST);
    let trial = Trial::new(&place, "deployer", &["apply.yaml"]);
    assert!(trial.fails_with_an_event());
    nothing_too_many(&trial);
}
