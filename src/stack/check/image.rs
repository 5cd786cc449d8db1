//! Validates `[image]` and `cluster.version`, which together determine the members' image and etcd version.

use super::{check_item_syntax, check_optional_syntax, check_syntax};
use crate::{
    stack::{DEFAULT_REPOSITORY, Image, file::ImageSection, finding::Finder, syntax},
    value::version::Version,
};

pub(super) struct ResolvedImage {
    pub version: Version,
    /// Whether the file sets the version, in `cluster.version` or in the tag.
    pub version_pinned: bool,
    pub image: Image,
}

/// Determines the image and the etcd version.
///
/// A tag that starts with a version also pins the version, because the flags must match the etcd binary.
pub(super) fn resolve_image(version: Option<&str>, section: ImageSection, f: &mut Finder) -> ResolvedImage {
    let ImageSection { repository, tag, digest, pull_policy, pull_secrets } = section;
    let declared = version.and_then(|text| parse_version(f, text));
    let tagged = tag.as_deref().and_then(Version::of_tag);
    let version = declared.or(tagged).unwrap_or(Version::DEFAULT);
    let image = Image {
        repository: repository.unwrap_or_else(|| DEFAULT_REPOSITORY.to_owned()),
        has_own_tag: tag.is_some(),
        tag: tag.unwrap_or_else(|| format!("v{version}")),
        digest,
        pull_policy: pull_policy.unwrap_or_else(|| "IfNotPresent".to_owned()),
        pull_secrets: pull_secrets.unwrap_or_default(),
    };
    check_image_syntax(f, &image);
    warn_about_bitnami_image(f, &image);
    check_tag_matches_version(f, declared, tagged, &image);
    ResolvedImage { version, version_pinned: declared.or(tagged).is_some(), image }
}

fn parse_version(f: &mut Finder, text: &str) -> Option<Version> {
    let key = "cluster.version";
    match text.parse::<Version>() {
        Ok(version) => check_version_supported(f, key, version).then_some(version),
        Err(reason) => {
            let label = Version::newest(text)
                .map_or(reason.to_string(), |_| "the patch release is missing".to_owned());
            let finding = f
                .error("stack::bad_version", key, format!("`{key}` is not a valid etcd version"))
                .label(label);
            finding.optional_help(Version::newest(text).map(|version| format!("write \"{version}\"")));
            None
        }
    }
}

fn check_version_supported(f: &mut Finder, key: &str, version: Version) -> bool {
    let is_supported = version.supported() || version.is_intermediate() && f.is_key_set("inherited");
    if !is_supported {
        let known = Version::MINORS.map(|minor| format!("3.{minor}")).join(", ");
        f.error("stack::bad_version", key, format!("etcd {version} is not supported"))
            .label("this release of etcdctl-stack does not know the flags of that etcd version")
            .help(format!("supported minor versions: {known}; the default is {}", Version::DEFAULT));
    }
    if version.lacks_probes() {
        f.error_unless_stored(
            "stack::bad_version",
            key,
            format!("etcd {version} is too old: members would never become ready"),
        )
        .label("it lacks `/livez` and `/readyz`, which the probes need")
        .help(format!(
            "use {}, or any release from {} on. These releases can read the existing data of {version}",
            version.usable(),
            Version::OLDEST
        ));
    }
    is_supported
}

fn check_image_syntax(f: &mut Finder, image: &Image) {
    check_syntax(
        f,
        "image.repository",
        &image.repository,
        "a valid image name",
        syntax::validate_image_repository,
    );
    check_syntax(f, "image.tag", &image.tag, "a valid image tag", syntax::validate_image_tag);
    check_optional_syntax(f, "image.digest", &image.digest, "a valid digest", syntax::validate_image_digest);
    check_item_syntax(
        f,
        "image.pull_secrets",
        &image.pull_secrets,
        "a valid Secret name",
        syntax::validate_dns_subdomain,
    );
}

/// Warns about a Bitnami image. Bitnami's chart also has `image.repository` and `image.tag`, so users may copy
/// their values from there.
fn warn_about_bitnami_image(f: &mut Finder, image: &Image) {
    let key = if image.repository.split('/').any(|part| part.starts_with("bitnami")) {
        "image.repository"
    } else if image.tag.contains("-debian-") {
        "image.tag"
    } else {
        return;
    };
    f.warning(
        "stack::bitnami_image",
        key,
        format!("`{key}` seems to refer to Bitnami's image, and members cannot start with that image"),
    )
    .label("the image must provide /usr/local/bin/etcd, like the official image")
    .help("remove `image.repository` and `image.tag`, and set `cluster.version`");
}

fn check_tag_matches_version(
    f: &mut Finder,
    declared: Option<Version>,
    tagged: Option<Version>,
    image: &Image,
) {
    let version_key = "cluster.version";
    let tag_key = "image.tag";
    if !f.has_no_errors_at(&[version_key, tag_key]) {
        return;
    }
    let tag = &image.tag;
    match (declared, tagged) {
        (Some(declared), Some(tagged)) if declared != tagged => {
            f.report_conflicting_value(
                tag_key,
                format!("`{tag_key}` is for etcd {tagged}, but `{version_key}` is {declared}"),
            )
            .label(format!("not {declared}"))
            .help(format!("remove `{tag_key}`: it follows `{version_key}` by default"));
        }
        (None, Some(tagged)) => {
            check_version_supported(f, tag_key, tagged);
        }
        (_, None) if f.is_key_set(tag_key) && image.digest.is_none() => {
            f.warning(
                "stack::floating_tag",
                tag_key,
                format!("`{tag_key}` is {tag:?}, which is not a specific release"),
            )
            .label("this tag may later point to a different image")
            .help(format!("use a tag such as \"v{}\", or set `image.digest`", Version::DEFAULT));
        }
        _ => {}
    }
    let is_version_known = declared.or(tagged).is_some();
    if !is_version_known && (f.is_key_set("image.digest") || f.is_key_set(tag_key)) {
        let key = if f.is_key_set("image.digest") { "image.digest" } else { tag_key };
        f.warning("stack::unknown_version", key, format!("`{key}` does not identify the etcd version"))
            .label(format!("members will be configured for etcd {}", Version::DEFAULT))
            .help(format!("set `{version_key}`"));
    }
}
