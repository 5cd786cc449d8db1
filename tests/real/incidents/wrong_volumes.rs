//! Tests members whose volumes hold the data of another member or another cluster.

use std::{fs, path::PathBuf, process::Command};

use super::{damage::files, on_call::OnCall};
use crate::harness::{
    changing::{bootstrapped, steady},
    kubernetes::{Place, fault, run, says, skip_unless_may_break},
    snapshots::has,
    typing::quoted,
};

/// Changes the files of these members between two of their processes.
fn meanwhile(place: &Place, members: &[&str], change: impl FnOnce()) {
    members.iter().for_each(|member| fault(&["kill", &place.namespace, member, "STOP"]));
    change();
    members.iter().for_each(|member| fault(&["kill", &place.namespace, member]));
}

/// The root of a member's volume.
fn volume(place: &Place, member: &str) -> PathBuf {
    files(place, member).ancestors().nth(2).expect("a volume").to_owned()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_reports_swapped_volumes_and_guides_swapping_them_back() {
    skip_unless_may_break!("swapped volumes");
    let place = Place::new("swap", &steady(3));
    let mut person = OnCall::of(&place);
    let swap = || {
        let (one, other) = (files(&place, "swap-1"), files(&place, "swap-2"));
        let aside = one.with_extension("aside");
        for (from, to) in [(&one, &aside), (&other, &one), (&aside, &other)] {
            fs::rename(from, to).expect("the tests run as root");
        }
    };
    meanwhile(&place, &["swap-1", "swap-2"], swap);
    let status = person
        .sees(&["swap-1 runs on the data of swap-2 on PVC data-swap-1", "swap-2 runs on the data of swap-1"]);
    assert!(!status.stdout.contains("reach each other"));
    person.follows(&["set image pod swap-1"]);
    person.follows(&["set image pod swap-2"]);
    let status = person.sees(&["each its own volume back"]);
    place
        .kubectl(&[
            "wait",
            "pod/swap-1",
            "pod/swap-2",
            "--for=jsonpath={.status.containerStatuses[0].started}=false",
            "--timeout=90s",
        ])
        .expect(0);
    swap();
    person.types(&quoted(&status.stdout, "kubectl -n")[0]);
    place.wait_until_healthy();
    assert_eq!(person.ends("swapped volumes", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_with_unique_data_directories_do_not_start_on_the_wrong_volume() {
    skip_unless_may_break!("swapped and foreign volumes");
    let (place, other) = (Place::new("own", "[cluster]\ndata_folder = 'ours'\n"), bootstrapped("other", 1));
    place.apply(&[]);
    place.put(&["key", "ours"]);
    let (one, two) = (volume(&place, "own-1"), volume(&place, "own-2"));
    let swap = || {
        fs::rename(one.join("ours"), two.join("aside")).expect("the tests run as root");
        fs::rename(two.join("ours"), one.join("ours")).expect("the tests run as root");
        fs::rename(two.join("aside"), two.join("ours")).expect("the tests run as root");
    };
    meanwhile(&place, &["own-1", "own-2"], swap);
    let status =
        place.sees(&["own-1 finds none of its own data", "own-2 finds none", "each its own volume back"]);
    swap();
    place.types(&quoted(&status.stdout, "kubectl -n")[0]).expect(0);
    place.wait_until_healthy();

    meanwhile(&place, &["own-1", "own-2"], || {
        for own in [&one, &two] {
            fs::rename(own.join("ours"), own.join("gone")).expect("the tests run as root");
            run(Command::new("cp")
                .arg("-a")
                .arg(volume(&other, "other-0").join(other.data_directory()))
                .arg(own))
            .expect(0);
        }
    });
    let status = place.sees(&["own-1 finds none of its own data", "own-2 finds none", "--recover"]);
    place.types(&quoted(&status.stdout, "etcdctl-stack apply")[0]).expect(0);
    place.is_settled(3);
    assert_eq!(has(&place, "key"), "ours");
    assert!(one.join(other.data_directory()).join("member/snap/db").exists());
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_with_the_volume_or_the_data_of_another_cluster_are_replaced() {
    skip_unless_may_break!("foreign volumes");
    let place = bootstrapped("orders", 3);
    place.put(&["key", "ours"]);
    member_of_a_default_stack_does_not_start_on_the_volume_of_another_stack(&place);
    member_with_data_of_another_cluster_is_stopped_before_it_is_replaced(&place);
}

fn member_of_a_default_stack_does_not_start_on_the_volume_of_another_stack(place: &Place) {
    let other = bootstrapped("orders", 1);
    other.put(&["key", "theirs"]);
    let (own, theirs) = (volume(place, "orders-1"), volume(&other, "orders-0"));
    meanwhile(place, &["orders-1"], || {
        fault(&["wipe", &place.namespace, "data-orders-1"]);
        run(Command::new("cp").arg("-aT").arg(&theirs).arg(&own)).expect(0);
    });
    let foreign = own.join(other.data_directory()).join("member/snap/db");
    let before = fs::read(&foreign).expect("their database");
    place.stays_out("orders-1");
    let status = place.sees(&["orders-1 finds none of its own data", "its own volume back"]);
    println!("{}", status.stdout);
    assert!(!place.is_ready("orders-1"));
    assert!(fs::read(&foreign).expect("their database") == before, "their data was changed");
    place.types(&quoted(&status.stdout, "etcdctl-stack apply")[0]).expect(0);
    place.is_settled(3);
    assert_eq!(has(place, "key"), "ours");
}

/// A member has the data of another stack, whose revision is higher, in its own directory. That happens if both stacks
/// use the shared directory, or have the same namespace and name.
fn member_with_data_of_another_cluster_is_stopped_before_it_is_replaced(place: &Place) {
    let other = bootstrapped("other", 1);
    for _ in 0..3 {
        other.put(&["key", "theirs"]);
    }
    meanwhile(place, &["orders-0"], || {
        let own = files(place, "orders-0");
        fs::remove_dir_all(&own).expect("the tests run as root");
        run(Command::new("cp").arg("-a").arg(files(&other, "other-0")).arg(own)).expect(0);
    });
    let status =
        place.sees(&["quorum 2", "orders-0 lets clients read and write the data of another cluster"]);
    place.is_blocked_by("plan::other_cluster", &["--restart"]);
    place.follows(&status, "Next:").expect(0);
    place.kubectl(&["wait", "pod/orders-0", "--for=condition=Ready=false", "--timeout=60s"]).expect(0);
    let status = place.sees(&["orders-0 was stopped"]);
    place.types(&quoted(&status.stdout, "kubectl patch")[0]).expect(0);
    says(
        &place.types(&quoted(&status.stdout, "etcdctl-stack apply")[0]).expect(0),
        &["without saving a snapshot of its data"],
    );
    place.is_settled(3);
    assert_eq!(has(place, "key"), "ours");
}
