//! The scenarios of the golden files. Each row is a test, and its name is also the name of its files.

use etcdctl_stack::{
    plan::{Ending, Intent, Restore},
    value::{
        certificate::Side,
        member::{Alarm, Id, Role},
    },
    world::observed::{Lookup, Members, ResolvedIntent, journal::RunRecord},
};
use serde_json::json;

use super::Scenario::{Live, Offline, Repair};
use crate::{
    data::{ending, keys, moving, remains, restoring, staging},
    guard,
    harness::{
        edits::{adds_env, sets},
        faults::{dies, losing},
        records::{run, snapshot},
        worlds::{NOW, World, empty, stack, stack_file},
    },
    members::{in_pods, restarting, scheduling, upgrading},
    objects::{earlier_defaults, gone, meshes, pruned, quotas, remade},
    ownership::{
        adopting_clusters::{INHERITED, previous_owners, theirs},
        owned, tolerated,
    },
    trust::{access, certificates, modes},
};

/// Defines a module with one test for each row, which passes the row to `$compare`.
macro_rules! table {
    ($module:ident, $compare:ident, $($name:ident: $scenario:expr,)*) => {
        mod $module {
            use super::*;
            $(#[test]
            fn $name() {
                crate::golden::$compare(stringify!($name), $scenario);
            })*
        }
    };
}

const ONE: &str = "[cluster]\nmembers = 1\n";
const FIVE: &str = "[cluster]\nmembers = 5\n";
const LARGER: &str = "[storage]\nsize = '16Gi'\n";
const LOG_LEVEL: &str = "[etcd]\nlog_level = 'warn'\n";
const NO_DATA: &str = "couldn't find local name";
const BACKUP: &str = "[backup]\nbucket = 's3://backups'\nschedule = '0 3 * * *'\nimage = 'tool:1'\n";
const RISKY: &str = "[cluster]\nmembers = 1\nversion = '3.6.15'\ntoken = 'late'\n\
                     [etcd.extra_args]\nenable-grpc-gateway = 'false'\n";

table! { plans, compare_plan,
    unchanged: Live(World::bootstrapped()),
    create: Live(new_stack("")),
    create_with_warnings: Live(new_stack(&format!("{FIVE}{BACKUP}[guard]\nimage = 'tool:1'\n"))),
    grow: Live(edited(FIVE)),
    shrink: Live(World::of(5, "[storage]\non_scale_down = 'delete'\n")),
    hibernate: Live(edited("[cluster]\nhibernate = true\n")),
    grow_volumes: Live(remade::expandable(LARGER)),
    edit_with_rollback: Live(edited(LOG_LEVEL)),
    upgrade_with_rollback: Live(edited("[cluster]\nversion = '3.7.3'\n")),
    edit_with_warnings: Live(edited(RISKY)),
    upgrade_two_minors: Live(upgrading::world("3.5.37", "3.7.3")),
    downgrade: Live(upgrading::world("3.7.3", "3.6.18")),
    upgrade_adopted: Live(upgrading::adopted("3.5.37", "3.6.18")),
    restart: Live(asking(World::bootstrapped(), |intent| intent.restart = true)),
    replace: Live(asking(World::bootstrapped(), replacement("orders-1"))),
    maintain: Live(asking(out_of_space(), |intent| intent.maintain = true)),
    rotate_ca: Live(asking(World::bootstrapped(), |intent| intent.rotate = [Side::Peer].into())),
    renew_certificates: Live(expiring()),
    disable_peer_tls: Live(modes::changed("", "[tls.peer]\nmode = 'off'\n")),
    disable_client_certificates: Live(modes::changed("", "[tls.client]\nmode = 'server'\n")),
    enable_auth: Live(access::before(access::ORDERS)),
    disable_auth: Live(access::after("")),
    prune: Live(pruned::with_former_user().0),
    earlier_defaults: Live(earlier_defaults::unprotected()),
    foreign_field: Live(with(edited(LOG_LEVEL), |world| adds_env(world, "TZ", "UTC"))),
    promote_learner: Live(with(World::bootstrapped(), |world| world.listed()[2].role = Role::Learner)),
    recreate_stateful_set: Live(gone::destroyed()),
    adopt_cluster: Live(theirs()),
    adopt_subchart: Live(previous_owners::owned_by(None, None, Some(previous_owners::parent(true)))),
    move_in: Live(moving::moving("")),

    restore_snapshot: Live(asking(World::bootstrapped(), |intent| intent.restore = snapshot())),
    restore_without_quorum: Live(asking(without_quorum(), |intent| intent.restore = snapshot())),
    restore_previous: Live(asking(restoring::restored(), |intent| intent.restore = Some(Restore::Previous))),
    restore_keys: Live(keys::asking("")),
    recover: Live(asking(without_quorum(), recovery)),
    recover_from_volumes: Live(asking(remains::after_a_power_cut(), recovery)),
    destroy: Live(ending::destroyed(World::bootstrapped(), &[])),
    destroy_data: Live(asking(destroying_data(), |intent| intent.skip_snapshot = true)),
    destroy_unreachable: Live(ending::all_members_unresponsive("", &[])),
    destroy_namespace: Live(ending::with_namespace(Default::default())),
    release: Live(asking(restoring::restored(), |intent| intent.end = Some(Ending::Release))),

    blocked_storage: Live(edited("[storage]\nclass = 'fast'\nsize = '4Gi'\n")),
    blocked_growth: Live(edited(&format!("{LARGER}[ports]\npeer = 12380\n"))),
    blocked_quotas: Live(quotas::with(lower_quota(), &[("limits.cpu", "2", "0")])),
    blocked_namespace: Live(new_stack("create_namespace = false\n")),
    blocked_sidecar: Live(meshes::injected(meshes::CHECKS, "containers", "istio-proxy")),
    blocked_alarm: Live(corrupt()),
    blocked_no_quorum: Live(without_quorum()),
    blocked_member_lost: Live(member_lost()),
    blocked_pvc_lost: Live(with(World::bootstrapped(), |world| world.pvcs()[1].terminating = true)),
    blocked_two_clusters: Live(with(World::bootstrapped(), |world| world.journal().cluster_id = Some(Id(0xd2)))),
    blocked_foreign_cluster: Live(asking(theirs(), |intent| intent.adopt.clear())),
    blocked_ca_lost: Live(with(expiring(), |world| world.delete(&world.desired.names.peer_ca()))),
    blocked_destroy: Live(ending::destroyed(World::bootstrapped(), &["Secret/orders-peer-ca", "Secret/other"])),
    blocked_restore: Live(asking(World::bootstrapped(), |intent| intent.restore = Some(Restore::Previous))),
    blocked_restore_in_memory: Live(asking(in_pods::bootstrapped(), |intent| intent.restore = snapshot())),
    blocked_requests: Live(asking(World::bootstrapped(), ask_for_the_impossible)),
    blocked_upgrade: Live(adopting_as("3.6.18")),
    blocked_gap: Live(with(edited(LARGER), |world| drop(world.listed().remove(1)))),
    blocked_other_cluster: Live(with(edited(""), |world| world.etcd_state().membership.cluster_id = Id(0xd2))),
    blocked_version_skew: Live(with(World::of(5, ""), |world| upgrading::run(world, "orders-1", "3.7.3"))),
    blocked_unhealthy: Live(with(edited(FIVE), |world| dies(world, 1, "out of memory"))),
    blocked_not_running: Live(not_running()),
    blocked_by_others: Live(meddled_with()),
    blocked_no_node: Live(scheduling::with_foreign_selector()),
    blocked_tolerated_field: Live(tolerated::updated(LARGER)),
    blocked_stateful_set_gone: Live(with(gone::forgotten(), |world| world.pvcs()[1].cluster_id = None)),
    blocked_only_member: Live(asking(World::of(1, ONE), replacement("orders-0"))),
    blocked_no_room: Live(staging::restoring(World::bootstrapped(), 9 << 30)),
    blocked_no_snapshot: Live(ending::destroyed(without_quorum(), &[])),
    blocked_move: Live(asking(World::bootstrapped(), |intent| intent.restore = Some(Restore::Moved))),
    unread: Live(with(World::bootstrapped(), |world| world.live.pvcs = Lookup::Failed("forbidden".into()))),

    guard_lost_volume: Repair(guard::members::on_another_pvc()),
    guard_recreates_pod: Repair(guard::wiped(guard::LOST_VOLUME)),
    guard_out_of_space: Repair(guard::cluster::full(900 << 20)),

    offline_first_release: Offline("4fbea02/healthy"),
    offline_streamed: Offline("6f1fffc/streamed"),
    offline_resumed_adoption: Offline("6f1fffc/unfinished/adopt"),
    offline_resumed_change: Offline("6f1fffc/unfinished/change"),
    offline_resumed_move: Offline("6f1fffc/unfinished/move-stopped"),
    offline_resumed_rotation: Offline("6f1fffc/unfinished/rotate"),
    offline_blocked_by_destroy: Offline("6f1fffc/unfinished/destroy"),
    offline_blocked_by_release: Offline("6f1fffc/unfinished/release"),
}

table! { statuses, compare_status,
    healthy: Live(World::bootstrapped()),
    not_created: Live(new_stack("")),
    pending_edit: Live(edited(RISKY)),
    expiring_certificates: Live(expiring()),
    no_space: Live(out_of_space()),
    lost_member: Live(member_lost()),
    no_quorum: Live(without_quorum()),
    power_cut: Live(remains::after_a_power_cut()),
    no_pods: Live(not_running()),
    offline_unfinished_growth: Offline("6f1fffc/unfinished/grow"),
}

fn with(mut world: World, change: impl FnOnce(&mut World)) -> World {
    change(&mut world);
    world
}

fn asking(world: World, request: impl FnOnce(&mut Intent)) -> World {
    with(world, |world| request(&mut world.intent))
}

/// A stack with these lines, whose namespace does not exist yet.
fn new_stack(lines: &str) -> World {
    let desired = stack(lines);
    World { live: empty(&desired).live, desired, ..World::with_namespace() }
}

/// A stack file that has gained these lines. The previous file and template are known, so a rollback is possible.
fn edited(lines: &str) -> World {
    let previous =
        RunRecord { finished_at: Some(NOW), stack: stack_file(""), ..run(ResolvedIntent::default(), None) };
    with(World::wanting(lines), |world| {
        world.journal().run = Some(previous);
        world.takes_template_up("orders-before");
    })
}

fn out_of_space() -> World {
    restarting::full(restarting::grown(World::bootstrapped()))
}

fn lower_quota() -> World {
    restarting::grown(edited("[etcd]\nquota = '32Mi'\n[resources]\nlimits = { cpu = '1' }\n"))
}

fn expiring() -> World {
    with(World::bootstrapped(), |world| {
        certificates::ending(world, 5);
        world.certificate(&world.desired.names.peer_secret()).not_after = NOW;
    })
}

fn corrupt() -> World {
    let alarm = Alarm { member_id: Id(0xa1), name: "CORRUPT".into() };
    with(edited(FIVE), |world| world.etcd_state().alarms.push(alarm))
}

fn not_running() -> World {
    with(World::bootstrapped(), |world| world.members = Members::NotRunning)
}

/// Another manager has edited fields of the StatefulSet, and a finalizer holds a PVC that the plan deletes.
fn meddled_with() -> World {
    with(World::bootstrapped(), |world| {
        owned::edited(world);
        let key = world.desired.names.stateful_set();
        world.body(&key)["spec"]["ordinals"] = json!({ "start": 1 });
        sets(world, &key, "kubectl-patch", json!({ "f:spec": { "f:ordinals": { ".": {}, "f:start": {} } } }));
        world.pvcs()[1].finalizers = vec!["example.com/hold".into()];
        world.intent.replace.insert("orders-1".into());
    })
}

fn member_lost() -> World {
    with(World::bootstrapped(), |world| dies(world, 1, NO_DATA))
}

fn without_quorum() -> World {
    with(World::bootstrapped(), |world| losing(world, &[1, 2]))
}

fn destroying_data() -> World {
    ending::destroyed(World::wanting(ending::DELETES_DATA), &[])
}

fn adopting_as(version: &str) -> World {
    with(theirs(), |world| world.desired = stack(&INHERITED.replace("3.5.37", version)))
}

fn replacement(member: &str) -> impl FnOnce(&mut Intent) {
    move |intent| intent.replace = [member.to_owned()].into()
}

fn recovery(intent: &mut Intent) {
    intent.restore = Some(Restore::Survivors);
}

fn ask_for_the_impossible(intent: &mut Intent) {
    intent.replace.insert("orders-3".into());
    intent.adopt.insert("Service/other".parse().expect("an object"));
    intent.retire = true;
}
