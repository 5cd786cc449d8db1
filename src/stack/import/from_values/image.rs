//! Chooses the image and etcd version for the new cluster.

use super::transfer::Transfer;
use crate::{stack::DEFAULT_REPOSITORY, value::version::Version};

/// Registries that get no new images:
/// <https://kubernetes.io/blog/2023/03/10/image-registry-redirect/>.
const FROZEN_REGISTRIES: [&str; 2] = ["k8s.gcr.io/", "gcr.io/google_containers/"];

/// Sets the image and etcd version. `from` says which Helm values the repository and the tag came from.
///
/// A custom repository might have no other tags, so its tag is kept if members can run that version. Otherwise the
/// cluster gets the newest patch release of the tag's minor version. An unknown minor version falls back to the default
/// version.
pub fn choose(values: &mut Transfer, repository: &str, tag: &str, from: [&str; 2]) {
    let (tag, digest) = tag.split_once('@').unwrap_or((tag, ""));
    if !digest.is_empty() {
        values.report_not_carried_over(from[1], "only its tag is carried over, not its digest");
    }
    let is_frozen = FROZEN_REGISTRIES.iter().any(|registry| repository.starts_with(registry));
    let is_custom = !is_frozen && ![DEFAULT_REPOSITORY, ""].contains(&repository);
    let tag_version = Version::of_tag(tag).filter(|version| version.supported());
    if let Some(version) = tag_version.filter(|version| is_custom && !version.lacks_probes()) {
        values.version = version;
        values.set("image.repository", repository, from[0], "");
        return values.set("image.tag", tag, from[1], "");
    }
    // The tag may have no patch number, as in `3.5`.
    let minor = Vec::from_iter(tag.trim_start_matches('v').split(['.', '-', '_']).take(2)).join(".");
    values.version = Version::newest(&minor).unwrap_or(Version::DEFAULT);
    let version = values.version.to_string();
    if is_frozen {
        values.set("image.repository", DEFAULT_REPOSITORY, from[0], "the old registry is no longer updated");
    } else if is_custom {
        values.set("image.repository", repository, from[0], &format!("it needs the tag v{version}"));
    }
    if !tag.is_empty() {
        let note = if tag.contains(&version) {
            String::new()
        } else if values.is_defaulted(from[1]) {
            format!("that default is {tag}")
        } else {
            format!("it was {tag}")
        };
        values.set("cluster.version", version, from[1], &note);
    }
}

/// Splits `registry/name:tag`. A digest stays with the tag.
pub fn split_repository_and_tag(image: &str) -> (&str, &str) {
    let name = image.split('@').next().unwrap_or(image);
    match name.rsplit_once(':') {
        Some((repository, tag)) if !tag.contains('/') => (repository, &image[repository.len() + 1..]),
        _ => (name, &image[name.len()..]),
    }
}
