//! Validates `[image]` and `cluster.version`, which together determine the members' image and etcd version.

use super::{each, optional, text};
use crate::{
    stack::{DEFAULT_REPOSITORY, Image, file::ImageSection, finding::Finder, syntax},
    value::version::Version,
};

/// Determines the image and the etcd version.
///
/// A tag that starts with a version also pins the version, because the flags must match the etcd binary.
pub(super) fn image(version: Option<&str>, section: ImageSection, f: &mut Finder) -> (Version, bool, Image) {
    let ImageSection { repository, tag, digest, pull_policy, pull_secrets } = section;
    let named = version.and_then(|text| named_version(f, text));
    let tagged = tag.as_deref().and_then(Version::of_tag);
    let version = named.or(tagged).unwrap_or(Version::DEFAULT);
    let image = Image {
        repository: repository.unwrap_or_else(|| DEFAULT_REPOSITORY.to_owned()),
        tag: tag.unwrap_or_else(|| format!("v{version}")),
        digest,
        pull_policy: pull_policy.unwrap_or_else(|| "IfNotPresent".to_owned()),
        pull_secrets: pull_secrets.unwrap_or_default(),
    };
    forms(f, &image);
    of_bitnami(f, &image);
    agreement(f, named, tagged, &image);
    (version, named.or(tagged).is_some(), image)
}

fn named_version(f: &mut Finder, text: &str) -> Option<Version> {
    let key = "cluster.version";
    match text.parse::<Version>() {
        Ok(version) => supported(f, key, version).then_some(version),
        Err(reason) => {
            let label = Version::newest(text)
                .map_or(reason.to_string(), |_| "the patch release is missing".to_owned());
            let finding = f
                .error("stack::bad_version", key, format!("`{key}` is not a valid etcd version"))
                .label(label);
            finding.help = Version::newest(text).map(|version| format!("write \"{version}\""));
            None
        }
    }
}

fn supported(f: &mut Finder, key: &str, version: Version) -> bool {
    let is_supported = version.supported() || version.is_on_the_way() && f.given("inherited");
    if !is_supported {
        let known = Version::MINORS.map(|minor| format!("3.{minor}")).join(", ");
        f.error("stack::bad_version", key, format!("etcd {version} is not supported"))
            .label("this release of etcdctl-stack does not know its flags")
            .help(format!("supported minor versions: {known}; the default is {}", Version::DEFAULT));
    }
    if version.lacks_probes() {
        f.unworkable(
            "stack::bad_version",
            key,
            format!("etcd {version} is too old: members would never become ready"),
        )
        .label("it lacks `/livez` and `/readyz`, which the probes need")
        .help(format!(
            "use {}, or any release from {} on; it starts with the data of {version}",
            version.usable(),
            Version::OLDEST
        ));
    }
    is_supported
}

fn forms(f: &mut Finder, image: &Image) {
    text(f, "image.repository", &image.repository, "a valid image name", syntax::image_repository);
    text(f, "image.tag", &image.tag, "a valid image tag", syntax::image_tag);
    optional(f, "image.digest", &image.digest, "a valid digest", syntax::image_digest);
    each(f, "image.pull_secrets", &image.pull_secrets, "a valid Secret name", syntax::dns_subdomain);
}

/// Warns about a Bitnami image. Bitnami's chart also has `image.repository` and `image.tag`, so users may copy
/// their values from there.
fn of_bitnami(f: &mut Finder, image: &Image) {
    let key = match () {
        () if image.repository.split('/').any(|part| part.starts_with("bitnami")) => "image.repository",
        () if image.tag.contains("-debian-") => "image.tag",
        () => return,
    };
    f.warning(
        "stack::bitnami_image",
        key,
        format!("`{key}` looks like that of Bitnami's image, in which members cannot start"),
    )
    .label("members run /usr/local/bin/etcd, as in the official image")
    .help("remove `image.repository` and `image.tag`, and set `cluster.version`");
}

fn agreement(f: &mut Finder, named: Option<Version>, tagged: Option<Version>, image: &Image) {
    let (version_key, tag_key) = ("cluster.version", "image.tag");
    if !f.right(&[version_key, tag_key]) {
        return;
    }
    let tag = &image.tag;
    match (named, tagged) {
        (Some(named), Some(tagged)) if named != tagged => {
            f.contradiction(
                tag_key,
                format!("`{tag_key}` is for etcd {tagged}, but `{version_key}` is {named}"),
            )
            .label(format!("not {named}"))
            .help(format!("remove `{tag_key}`: it follows `{version_key}` by default"));
        }
        (None, Some(tagged)) => {
            supported(f, tag_key, tagged);
        }
        (_, None) if f.given(tag_key) && image.digest.is_none() => {
            f.warning(
                "stack::floating_tag",
                tag_key,
                format!("`{tag_key}` is {tag:?}, which is not a specific release"),
            )
            .label("the image behind it can change")
            .help(format!("use a tag such as \"v{}\", or set `image.digest`", Version::DEFAULT));
        }
        _ => {}
    }
    let told = named.or(tagged).is_some();
    if !told && (f.given("image.digest") || f.given(tag_key)) {
        let key = if f.given("image.digest") { "image.digest" } else { tag_key };
        f.warning("stack::unknown_version", key, format!("`{key}` does not say which etcd version it is"))
            .label(format!("the flags of {} will be used", Version::DEFAULT))
            .help(format!("set `{version_key}`"));
    }
}
