//! Chooses the image for adopted members. A private registry is kept, because it might be the only registry that the
//! nodes can reach.

use serde_json::Value;

use crate::{
    stack::draft::{Row, quoted, row, to_inline_toml},
    value::{object::items, version::Version},
};

const PUBLIC_REGISTRIES: [&str; 14] = [
    "cgr.dev/",
    "docker.io/",
    "gcr.io/etcd-development/",
    "gcr.io/google-containers/",
    "gcr.io/google_containers/",
    "ghcr.io/",
    "index.docker.io/",
    "k8s.gcr.io/",
    "mcr.microsoft.com/",
    "public.ecr.aws/",
    "quay.io/",
    "registry-1.docker.io/",
    "registry.bitnami.com/",
    "registry.k8s.io/",
];

/// Path components that indicate a third-party image. Such images keep the etcd binary at a different path than the
/// official image does.
const THIRD_PARTY_BUILDS: [&str; 4] = ["bitnami", "milvusdb", "openebs", "rancher"];

/// Builds the `[image]` table.
pub fn image_rows(etcd: &Value, pod: &Value, version: Version) -> Vec<Row> {
    let official =
        if version.is_intermediate() { "gcr.io/etcd-development/etcd" } else { "registry.k8s.io/etcd" };
    let repository = match guess_mirrored_etcd_repository(etcd["image"].as_str().unwrap_or_default()) {
        Some(mirror) => {
            let note = format!(
                "your registry; first copy {official}:v{version} to this repository, keeping the tag"
            );
            Some(row("repository", quoted(&mirror), note))
        }
        None => version.is_intermediate().then(|| {
            row(
                "repository",
                quoted(official),
                "etcd's own registry; remove this line when you upgrade to 3.5",
            )
        }),
    };
    let names: Vec<Value> =
        items(&pod["spec"]["imagePullSecrets"]).map(|secret| secret["name"].clone()).collect();
    let secrets = (!names.is_empty()).then(|| row("pull_secrets", to_inline_toml(&Value::from(names)), ""));
    repository.into_iter().chain(secrets).collect()
}

/// Guesses where the official etcd image is mirrored in the registry of `image`. Returns `None` for a public registry.
fn guess_mirrored_etcd_repository(image: &str) -> Option<String> {
    let (host, rest) = image.split_once('/').filter(|(host, _)| host.contains(['.', ':']))?;
    let path = rest.split([':', '@']).next()?;
    let prefix: Vec<&str> = path
        .split('/')
        .take_while(|part| !THIRD_PARTY_BUILDS.iter().any(|build| part.starts_with(build)))
        .collect();
    let path =
        if prefix.join("/") == path { path.to_owned() } else { [&prefix[..], &["etcd"]].concat().join("/") };
    (!PUBLIC_REGISTRIES.iter().any(|public| image.starts_with(public))).then(|| format!("{host}/{path}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn private_registry_is_kept_and_third_party_path_is_replaced() {
        for (image, repository) in [
            ("mirror.example:5000/k8s/etcd:3.5.15-0", Some("mirror.example:5000/k8s/etcd")),
            ("mirror.example/coreos/etcd@sha256:00", Some("mirror.example/coreos/etcd")),
            ("mirror.example/hub/bitnamilegacy/etcd:3.5.21-debian-12-r5", Some("mirror.example/hub/etcd")),
            ("gcr.io/shop/etcd:v3.5.9", Some("gcr.io/shop/etcd")),
            ("quay.io/coreos/etcd:v3.5.9", None),
            ("bitnami/etcd:3.5", None),
            ("etcd", None),
        ] {
            assert_eq!(guess_mirrored_etcd_repository(image).as_deref(), repository, "{image}");
        }
    }
}
