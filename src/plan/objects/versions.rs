//! Finds the intermediate etcd releases for an upgrade that cannot go directly to the target version.

use crate::{
    desired::{Desired, STACK_LABEL},
    plan::model::facts::running_version,
    value::version::{Known, Version, flag_known},
    world::observed::Live,
};

/// The oldest patch releases from which etcd can be upgraded to the next minor version.
pub const FROM: [Version; 2] = [Version::new(3, 5, 32), Version::new(3, 6, 11)];

/// Returns the release to upgrade to next, or `None` if that would already be in the target's minor version.
fn next(runs: Version, wanted: Version) -> Option<Version> {
    let is_too_old = FROM.iter().any(|floor| floor.minor == runs.minor && runs < *floor);
    let minor = runs.minor + u16::from(!is_too_old);
    Version::newest(&format!("3.{minor}")).filter(|_| minor < wanted.minor)
}

/// Returns the versions to run before the target version, starting with any that is already being rolled out.
///
/// Returns `None` if no intermediate version is needed, or if we cannot roll them out. The cluster must be
/// running and able to upgrade by restarts alone, the image tags must follow from the versions, and every
/// version must support the flags in `extra_args`.
pub fn between(desired: &Desired, live: &Live) -> Option<Vec<Version>> {
    let (stack, pods) = (&desired.stack, live.pods.found()?);
    let is_plain = stack.image.digest.is_none() && stack.image.tag == format!("v{}", stack.version);
    let restarts = !desired.names.data_in_pods && !stack.hibernate && pods.iter().any(|pod| pod.ready);
    live.object(&desired.names.stateful_set())?.label(STACK_LABEL).filter(|_| is_plain && restarts)?;
    let of_pods = pods.iter().filter_map(|pod| Version::of_image(pod.image.as_deref()?));
    let oldest = of_pods.chain(live.version_before()).min().filter(|oldest| oldest.supported())?;
    next(oldest, stack.version)?;
    let template =
        running_version(desired, live).filter(|one| oldest <= *one && one.minor < stack.version.minor)?;
    let all = std::iter::successors(Some(template), |runs| next(*runs, stack.version));
    let all: Vec<Version> = all.filter(|one| *one > oldest).collect();
    let knows_flags = |one: &Version| {
        stack
            .etcd
            .extra_args
            .keys()
            .all(|flag| flag != "feature-gates" && flag_known(*one, flag) == Known::Yes)
    };
    all.iter().all(knows_flags).then_some(all)
}
