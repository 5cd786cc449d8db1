//! Finds the intermediate etcd releases for an upgrade that cannot go directly to the target version.

use crate::{
    desired::{Desired, STACK_LABEL},
    plan::model::facts::running_version,
    value::version::{FlagSupport, Version, flag_support},
    world::observed::Live,
};

/// The oldest patch releases from which etcd can be upgraded to the next minor version.
pub const FROM: [Version; 2] = [Version::new(3, 5, 32), Version::new(3, 6, 11)];

/// Returns the next intermediate release, or `None` if the cluster can upgrade directly to `wanted`.
fn next_intermediate_version(running: Version, wanted: Version) -> Option<Version> {
    let is_too_old = FROM.iter().any(|floor| floor.minor == running.minor && running < *floor);
    let minor = running.minor + u16::from(!is_too_old);
    let newest = Version::newest_of_minor(minor)?;
    if minor < wanted.minor { Some(newest) } else { None }
}

/// Returns the intermediate versions to run before the target version. A version that is already being rolled out comes
/// first.
///
/// Returns `None` if no intermediate version is needed, or if we cannot roll the versions out. The cluster must be
/// running and able to upgrade by restarts alone, the image tags must follow from the versions, and every version must
/// support the flags in `extra_args`.
pub fn between(desired: &Desired, live: &Live) -> Option<Vec<Version>> {
    let stack = &desired.stack;
    let pods = live.pods.found()?;
    let has_standard_tag = stack.image.digest.is_none() && stack.image.tag == format!("v{}", stack.version);
    let can_restart = !desired.names.data_in_pods && !stack.hibernate && pods.iter().any(|pod| pod.ready);
    let is_ours = live.object(&desired.names.stateful_set())?.label(STACK_LABEL).is_some();
    if !is_ours || !has_standard_tag || !can_restart {
        return None;
    }
    let pod_versions = pods.iter().filter_map(|pod| Version::of_image(pod.image.as_deref()?));
    let oldest = pod_versions.chain(live.version_before()).min().filter(|oldest| oldest.supported())?;
    next_intermediate_version(oldest, stack.version)?;
    let template = running_version(desired, live)
        .filter(|version| oldest <= *version && version.minor < stack.version.minor)?;
    let all =
        std::iter::successors(Some(template), |running| next_intermediate_version(*running, stack.version));
    let all: Vec<Version> = all.filter(|version| *version > oldest).collect();
    let knows_flags = |version: &Version| {
        stack
            .etcd
            .extra_args
            .keys()
            .all(|flag| flag != "feature-gates" && flag_support(*version, flag) == FlagSupport::Yes)
    };
    all.iter().all(knows_flags).then_some(all)
}
