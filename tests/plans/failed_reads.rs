//! A read that fails never makes it easier to delete data or to stop every member.
//!
//! Each read fails in turn, for each such plan. The plan must then be refused, or need at least the allowances that it
//! needed before.

use etcdctl_stack::{
    plan::{Ending, Intent, Needs, Plan, PlanInputs, Restore, Step, plan},
    world::observed::{DryRun, Fetched, Live, Lookup, Members, Observed},
};

use crate::{
    data::ending::{DELETES_DATA, begun, destroyed, stop},
    harness::{
        faults::losing,
        records::{saved, snapshot},
        worlds::{NOW, World},
    },
    members::maintaining::emptied_nodes::on_volumes,
};

const AUTOSCALER: &str = "[placement]\nautoscaler = true\n";
const HIBERNATE: &str = "[cluster]\nhibernate = true\n";
const HOST: &str = "kubernetes.io/hostname";

/// Makes one read fail.
type Fail = fn(&mut Observed);

fn failed<T>() -> Lookup<T> {
    Lookup::Failed("the server is busy".to_owned())
}

/// Returns the observation once for each read, with that read failed.
fn with_each_read_failed(observed: &Observed) -> Vec<(String, Observed)> {
    let Observed { live: Live { objects, passwords, .. }, dry_runs, .. } = observed;
    let lists: [(&str, Fail); 19] = [
        ("cluster UID", |to| to.live.target.cluster_uid = failed()),
        ("version", |to| to.live.kubernetes = None),
        ("pods", |to| to.live.pods = failed()),
        ("revisions", |to| to.live.revisions = failed().into()),
        ("PVCs", |to| to.live.pvcs = failed()),
        ("StorageClasses", |to| to.live.storage_classes = failed().into()),
        ("nodes", |to| to.live.nodes = failed().into()),
        ("volumes", |to| to.live.volumes = failed().into()),
        ("quotas", |to| to.live.quotas = failed().into()),
        ("permissions", |to| to.live.rights.clear()),
        ("journal", |to| to.live.journal = failed()),
        ("saved snapshot", |to| to.live.has_snapshot = false),
        ("snapshots", |to| to.live.snapshots.unread = Some("the bucket does not answer".into())),
        ("lock", |to| to.live.lease = failed()),
        ("LimitRanges", |to| to.live.limit_ranges = failed().into()),
        ("NetworkPolicies", |to| to.live.network.policies = failed().into()),
        ("former owner", |to| to.live.previous_owner = failed()),
        ("members", |to| to.members = Members::Failed("no port-forward".to_owned())),
        ("handshakes", |to| to.handshakes.clear()),
    ];
    let mut all = Vec::new();
    let mut add = |read: String, fail: &dyn Fn(&mut Observed)| {
        let mut changed = observed.clone();
        fail(&mut changed);
        all.push((read, changed));
    };
    for (read, fail) in lists {
        add(read.to_owned(), &fail);
    }
    for key in objects.keys() {
        add(key.to_string(), &|to| {
            to.live.objects.insert(key.clone(), failed());
            to.live.secrets.remove(key);
        });
    }
    for name in passwords.keys() {
        add(format!("password {name}"), &|to| drop(to.live.passwords.insert(name.clone(), failed())));
    }
    for key in dry_runs.keys() {
        let timeout = DryRun::Failed("timed out".to_owned());
        add(format!("dry run of {key}"), &|to| drop(to.dry_runs.insert(key.clone(), timeout.clone())));
    }
    all
}

/// Returns the plans that delete data or stop every member, for a stack file with these further lines.
fn dangerous_plans(more: &str) -> Vec<(&'static str, World)> {
    let world = |file: &str| on_volumes(&format!("{file}{more}"), HOST);
    let asking = |intent: Intent| World { intent, ..world("") };
    let mut recovering = asking(Intent { restore: Some(Restore::Survivors), ..Intent::default() });
    losing(&mut recovering, &[1, 2]);
    let mut second_destroy = destroyed(world(DELETES_DATA), &[]);
    let mut first_run =
        begun(Ending::Destroy, &planned(&second_destroy, &second_destroy.observed()), saved());
    first_run.finished_at = Some(NOW);
    second_destroy.journal().run = Some(first_run);
    second_destroy.live.has_snapshot = true;
    stop(&mut second_destroy);
    let mut shrinking = World::of(5, &format!("[storage]\non_scale_down = 'delete'\n{more}"));
    shrinking.live.volumes = world("").live.volumes;
    vec![
        ("hibernate", world(HIBERNATE)),
        ("restore", asking(Intent { restore: snapshot(), ..Intent::default() })),
        ("recover", recovering),
        ("replace", asking(Intent { replace: ["orders-1".to_owned()].into(), ..Intent::default() })),
        ("shrink", shrinking),
        ("destroy", destroyed(world(""), &[])),
        ("destroy with data", destroyed(world(DELETES_DATA), &[])),
        ("second destroy", second_destroy),
    ]
}

fn planned(world: &World, observed: &Observed) -> Plan {
    plan(PlanInputs::new(&world.desired, observed, &world.intent, NOW))
}

fn includes(needs: &Needs, earlier: &Needs) -> bool {
    let Needs { data_loss, delete, downtime, rollback, at_risk } = earlier;
    (data_loss | at_risk).is_subset(&(&needs.data_loss | &needs.at_risk))
        && delete.is_subset(&needs.delete)
        && downtime.is_subset(&needs.downtime)
        && (needs.rollback || !rollback)
}

fn install_karpenter(world: &mut World) {
    world.live.karpenter_api = Fetched::Found(());
    for traits in world.nodes().iter_mut().flat_map(|node| &mut node.traits) {
        traits.labels.insert("karpenter.sh/nodepool".into(), "etcd".into());
    }
}

#[test]
fn failed_read_blocks_the_plan_or_keeps_its_allowances() {
    let mut weakened = Vec::new();
    for autoscaler in ["", AUTOSCALER] {
        for (name, mut world) in dangerous_plans(autoscaler) {
            install_karpenter(&mut world);
            let observed = world.observed();
            let before = planned(&world, &observed);
            assert!(
                before.is_applicable() && before.needs() != Needs::default(),
                "{name}: {:?}",
                before.blocked
            );
            let saves_snapshot = |plan: &Plan| plan.steps.iter().any(Step::saves_snapshot);
            for (read, observed) in with_each_read_failed(&observed) {
                let after = planned(&world, &observed);
                let skips_snapshot =
                    saves_snapshot(&before) && !saves_snapshot(&after) && !after.needs().data_loss.is_empty();
                if after.is_applicable() && (!includes(&after.needs(), &before.needs()) || skips_snapshot) {
                    weakened.push(format!("{name} {autoscaler:?} without {read}: {:?}", after.needs()));
                }
            }
        }
    }
    assert_eq!(weakened, [""; 0]);
}
