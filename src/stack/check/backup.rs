//! Validates `[backup]`.

use crate::{
    stack::{
        backup::{Address, Backup, BucketPods, Cloud, ScheduledBackup},
        file::BackupSection,
        finding::Finder,
        syntax::{self, require},
    },
    value::{point::WATCHES_FROM, recipient, version::Version},
};

use super::{
    check_item_syntax, check_object_name, check_optional_syntax, check_syntax, parse_bytes, parse_duration,
};

/// The public key from age's documentation, which our manual and examples used to show.
const EXAMPLE_KEY: &str = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

/// Earlier releases can list at most one million objects. A change log of two weeks stays below that limit.
const MAX_CONTINUOUS_HOURS: u64 = 336;

pub(super) fn validate_backup_section(
    f: &mut Finder,
    cluster_token: Option<&str>,
    version: Version,
    section: BackupSection,
) -> Option<Backup> {
    let BackupSection {
        bucket,
        claim,
        region,
        account,
        endpoint,
        schedule,
        image,
        keep,
        keep_daily,
        compress,
        disk,
        continuous,
        encrypt_to,
        include_cas,
        secret,
        service_account,
    } = section;
    let bucket = location_url(f, bucket, claim);
    check_optional_syntax(f, "backup.endpoint", &endpoint, "the URL of a server", require_server_url);
    let cloud = bucket.as_deref().and_then(Cloud::of);
    for (key, is_set, required_cloud) in
        [("region", region.is_some(), Cloud::S3), ("account", account.is_some(), Cloud::Azure)]
    {
        if is_set && cloud.is_some_and(|cloud| cloud != required_cloud) {
            let key = format!("backup.{key}");
            f.report_disallowed_key(&key, format!("`{key}` has no effect on this kind of bucket"))
                .label(format!("only used with `{}`", required_cloud.scheme()))
                .help("remove it");
        }
    }
    check_optional_syntax(
        f,
        "backup.account",
        &account,
        "the name of a storage account",
        require_storage_account_name,
    );
    let only_for_pods = [
        ("secret", secret.is_some() && !f.is_key_set("guard")),
        ("service_account", service_account.is_some()),
    ];
    for (key, _) in
        only_for_pods.iter().filter(|(_, is_set)| *is_set && image.is_none() && schedule.is_none())
    {
        let key = format!("backup.{key}");
        f.report_disallowed_key(&key, format!("`{key}` has no effect without an image"))
            .label("only used by the pods that upload or download snapshots")
            .help("set `backup.image` as well, or remove this");
    }
    let only_scheduled = [("keep", keep.is_some()), ("disk", disk.is_some())];
    let continuous = parse_continuous_backup_seconds(f, continuous.as_deref(), version, schedule.as_deref());
    for (key, _) in only_scheduled.iter().filter(|(_, is_set)| *is_set && schedule.is_none()) {
        let key = format!("backup.{key}");
        f.report_disallowed_key(&key, format!("`{key}` has no effect without a schedule"))
            .label("only used by scheduled backups")
            .help("set `backup.schedule` as well, or remove this");
    }
    if keep_daily.is_some() && !f.is_key_set("backup.keep") {
        f.report_disallowed_key(
            "backup.keep_daily",
            "`backup.keep_daily` has no effect without `backup.keep`",
        )
        .label("all snapshots are kept")
        .help("set `backup.keep` as well, or remove this");
    }
    if keep.is_some() && cluster_token.is_some() {
        f.report_disallowed_key("backup.keep", "`backup.keep` cannot be combined with `cluster.token`")
            .label("would delete snapshots of an earlier cluster")
            .help(
                "use a lifecycle rule on the bucket to delete old snapshots instead. Clusters created with \
                 the same token get the same cluster ID, so an image of an earlier release cannot tell \
                 which cluster a snapshot belongs to",
            );
    }
    check_object_name(f, "backup.secret", &secret, "a valid object name");
    check_object_name(f, "backup.service_account", &service_account, "a valid object name");
    if let Some(Err(reason)) = image.as_deref().map(syntax::validate_image_reference) {
        f.error_unless_stored("stack::bad_text", "backup.image", "`backup.image` is not a valid image name")
            .label(reason);
    }
    let disk = parse_bytes(f, "backup.disk", disk.as_deref());
    let unscheduled = if schedule.is_none() {
        image.clone().map(|image| BucketPods {
            image,
            secret: secret.clone(),
            service_account: service_account.clone(),
        })
    } else {
        None
    };
    let schedule =
        schedule.map(|at| {
            let key = "backup.schedule";
            super::check_schedule(f, key, &at);
            if image.is_none() {
                f.report_conflicting_value(key, format!("`{key}` needs `backup.image`"))
                .label("the CronJob runs etcdctl-stack")
                .help("build an image with `etcdctl-stack image image.tar`, push it to your registry and set \
                     `backup.image` to its name");
            }
            let image = image.unwrap_or_default();
            ScheduledBackup { at, image, keep, keep_daily, secret, service_account, disk, continuous }
        });
    let encrypt_to = encrypt_to.map_or_default(|keys| check_public_keys(f, keys));
    let include_cas = include_cas.unwrap_or(false);
    if include_cas && !f.is_key_set("backup.encrypt_to") {
        f.report_conflicting_value("backup.include_cas", "`backup.include_cas` needs `backup.encrypt_to`")
            .label("the CAs' private keys are only stored encrypted")
            .help("run `age-keygen -o backup.key`, and put the public key that it prints in `backup.encrypt_to`");
    }
    let what = "an address such as `s3://BUCKET/PREFIX`";
    Some(Backup {
        bucket: check_syntax(f, "backup.bucket", &bucket?, what, str::parse::<Address>)?,
        region,
        account,
        endpoint,
        schedule,
        unscheduled,
        encrypt_to,
        include_cas,
        compress: compress.unwrap_or(false),
        is_stored: false,
    })
}

/// Returns the URL of the backup location: `backup.bucket`, or `backup.claim` as `pvc://NAME`.
fn location_url(f: &mut Finder, bucket: Option<String>, pvc: Option<String>) -> Option<String> {
    let Some(pvc) = pvc else {
        let is_given =
            |name: &str| f.is_key_set(&format!("backup.{name}")) || f.is_key_misspelt("backup", name);
        if !is_given("bucket") && !is_given("claim") {
            f.error(
                "stack::missing_key",
                "backup",
                "`backup.bucket` or `backup.claim` is required".to_owned(),
            )
            .label("no location for snapshots")
            .help("add `bucket = \"s3://backups/etcd\"`, or name a PVC in `backup.claim`");
        } else if bucket.as_deref().and_then(Cloud::of) == Some(Cloud::Pvc) {
            f.report_disallowed_key("backup.bucket", "`backup.bucket` cannot name a PVC")
                .label("not a bucket")
                .help("use `backup.claim`");
        }
        return bucket;
    };
    check_syntax(f, "backup.claim", &pvc, "a valid object name", syntax::validate_dns_subdomain);
    for key in ["backup.bucket", "backup.endpoint", "backup.continuous"] {
        if f.is_key_set(key) {
            f.report_conflicting_value(key, format!("`{key}` cannot be combined with `backup.claim`"))
                .label("only for a bucket")
                .help("remove one of the two");
        }
    }
    if !f.is_key_set("backup.image") && !f.is_key_set("backup.schedule") {
        f.report_conflicting_value("backup.claim", "`backup.claim` needs `backup.image`")
            .label("the PVC is accessed through a pod that runs etcdctl-stack")
            .help(
                "build an image with `etcdctl-stack image image.tar`, push it to your registry and set \
                 `backup.image` to its name",
            );
    }
    syntax::validate_dns_subdomain(&pvc).ok().map(|()| format!("{}{pvc}", Cloud::Pvc.scheme()))
}

/// Validates `backup.continuous` and returns it in seconds.
fn parse_continuous_backup_seconds(
    f: &mut Finder,
    text: Option<&str>,
    version: Version,
    schedule: Option<&str>,
) -> Option<u64> {
    let key = "backup.continuous";
    let seconds = parse_duration(f, key, text)? / 1000;
    if !(60..=MAX_CONTINUOUS_HOURS * 3600).contains(&seconds) {
        f.error("stack::out_of_range", key, format!("`{key}` must be from 1m to {MAX_CONTINUOUS_HOURS}h"))
            .label("out of range")
            .help("to restore older data, keep more snapshots with `backup.keep`");
    }
    if schedule.is_none() {
        f.report_disallowed_key(key, format!("`{key}` needs `backup.schedule`"))
            .label("the scheduled job verifies the change log and deletes old entries")
            .help("set `backup.schedule` as well, such as \"0 3 * * *\"");
    }
    if version < WATCHES_FROM {
        f.report_disallowed_key(key, format!("`{key}` needs etcd {WATCHES_FROM} or newer, not {version}"))
            .label("older versions can omit delete events from a watch")
            .help("first upgrade with `cluster.version`");
    }
    Some(seconds)
}

fn check_public_keys(f: &mut Finder, keys: Vec<String>) -> Vec<String> {
    let key = "backup.encrypt_to";
    if keys.is_empty() {
        f.error("stack::bad_text", key, format!("`{key}` is empty"))
            .label("nothing would be encrypted")
            .help("add a public key, or remove the line");
    }
    check_item_syntax(f, key, &keys, "an age public key", |public_key| {
        recipient::parse(public_key).map(drop)
    });
    if keys.iter().any(|public_key| public_key == EXAMPLE_KEY) {
        f.error_unless_stored("stack::bad_text", key, format!("`{key}` has an example key"))
            .label("you do not have its private key, so you could not restore the backups")
            .help("run `age-keygen -o backup.key`, and use the public key that it prints");
    }
    if keys
        .windows(2)
        .any(|pair| recipient::is_post_quantum(&pair[0]) != recipient::is_post_quantum(&pair[1]))
    {
        f.report_conflicting_value(key, format!("`{key}` mixes post-quantum keys with others"))
            .label("age cannot encrypt a file for a mix of post-quantum and classic keys")
            .help("either remove the post-quantum keys (starting with `age1pq`), or remove all other keys");
    }
    keys
}

/// Validates the name of an Azure storage account, which becomes part of a host name.
fn require_storage_account_name(name: &str) -> Result<(), String> {
    let is_plain = name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit());
    require(is_plain && (3..=24).contains(&name.len()), "must be 3 to 24 lower-case letters and digits")
}

fn require_server_url(text: &str) -> Result<(), String> {
    let host = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
    let host = host.ok_or("must start with `https://` or `http://`")?;
    require(!host.is_empty() && !host.contains(char::is_whitespace), "names no server")?;
    require(!host.contains('@'), "must not contain a user name or password")
}
