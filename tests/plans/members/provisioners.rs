//! Warnings about provisioners that often fail a first `apply`.

use etcdctl_stack::world::observed::Fetched;

use crate::harness::{
    warnings::WarningTexts,
    worlds::{World, node},
};

fn warnings(mut world: World, provisioner: &str) -> String {
    world.classes()[0].provisioner = Some(provisioner.to_owned());
    let plan = world.plan();
    assert!(plan.is_applicable());
    plan.warning_texts().concat()
}

#[test]
fn minikube_provisioner_gets_a_warning_only_with_several_nodes() {
    let warns = |world| warnings(world, "k8s.io/minikube-hostpath").contains("storage-provisioner-rancher");
    assert!(warns(World::with_namespace()));
    let mut alone = World::with_namespace();
    alone.live.nodes = Fetched::Found(vec![node(1)]);
    assert!(!warns(alone));
}

#[test]
fn built_in_ebs_provisioner_gets_a_warning_until_it_has_provided_a_volume() {
    let warns = |world| warnings(world, "kubernetes.io/aws-ebs").contains("EBS CSI driver");
    assert!(warns(World::with_namespace()));
    assert!(!warns(World::wanting("[cluster]\nmembers = 5\n")));
}
