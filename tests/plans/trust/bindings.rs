//! Plans for the connection Secret that is copied into an application's namespace.

use etcdctl_stack::{
    plan::Action,
    value::{
        access::Auth,
        binding::Bound,
        object::{Kind, ObjectKey},
    },
    world::observed::Fetched,
};

use crate::harness::{warnings::WarningTexts, worlds::World};

const COPIED: &str = "[[tls.users]]\nname = 'app'\nlogin = 'password'\nnamespace = 'shop'\nsecret = 'etcd'\n\
                      [auth]\nenabled = true\nusers = [{ name = 'app', roles = [], password_secret = 'gone' }]\n";

#[test]
fn outdated_app_secret_is_not_updated_if_no_password_is_available_for_it() {
    for has_password in [true, false] {
        let mut world = World::applied(COPIED);
        world.etcd_state().auth = Fetched::Found(Auth::default());
        let bound = Bound { exists: true, is_ours: true, has_password, ..Bound::default() };
        world.live.bound.insert(ObjectKey::new(Kind::Secret, "shop", "etcd"), Ok(bound));
        // A recording does not say what is in a copy.
        let plan = world.unchecked_plan();
        let mut actions = plan.steps.iter().flat_map(|step| &step.actions);
        assert_eq!(actions.any(|one| matches!(one, Action::Bind { .. })), has_password);
    }
}

#[test]
fn secret_of_another_stack_blocks_the_plan_and_names_that_stack() {
    let mut world = World::wanting("[[tls.users]]\nname = 'app'\nnamespace = 'shop'\nsecret = 'etcd'\n");
    let bound =
        Bound { exists: true, is_taken: true, other_stack: Some("prod/sales".into()), ..Bound::default() };
    world.live.bound.insert(ObjectKey::new(Kind::Secret, "shop", "etcd"), Ok(bound));
    let blocked = format!("{:?}", world.unchecked_plan().blocked);
    assert!(blocked.contains("was written by the stack `prod/sales`"), "{blocked}");
    assert!(blocked.contains("remove this entry from `[[tls.users]]`"), "{blocked}");
}

#[test]
fn role_binding_for_the_guard_is_suggested_only_when_the_app_secret_is_new() {
    let file = format!("{COPIED}[guard]\nimage = 'tool:1'\nrepairs = ['certificates']")
        .replace(", password_secret = 'gone'", "");
    let says = |mut world: World| {
        world.etcd_state().auth = Fetched::Found(Auth::default());
        world.plan().warning_texts().iter().any(|one| {
            one.contains("kubectl -n shop create rolebinding etcdctl-stack:etcd-orders:orders:etcd ")
        })
    };
    assert!(says(World::wanting(&file)) && !says(World::applied(&file)));
}

#[test]
fn role_is_suggested_only_if_a_permission_is_missing() {
    let suggests_role = |refusal: &str| {
        let mut world = World::wanting("[[tls.users]]\nname = 'app'\nnamespace = 'shop'\nsecret = 'etcd'\n");
        let bound = Bound { refusal: Some(refusal.to_owned()), ..Bound::default() };
        world.live.bound.insert(ObjectKey::new(Kind::Secret, "shop", "etcd"), Ok(bound));
        world.unchecked_plan().blocked[0].help.as_ref().unwrap().message().text().contains("create role")
    };
    assert!(suggests_role("secrets \"etcd\" is forbidden: User \"ann\" cannot patch resource \"secrets\""));
    assert!(!suggests_role(
        "secrets \"etcd\" is forbidden: ValidatingAdmissionPolicy 'frozen' denied request"
    ));
}
