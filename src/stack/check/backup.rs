//! `[backup]`.

use crate::stack::{
    backup::{Backup, ScheduledBackup},
    file::BackupSection,
    finding::Finder,
    syntax,
};

use super::{cron_job_name, text};

pub(super) fn backup(f: &mut Finder, stack: &str, has_token: bool, section: BackupSection) -> Option<Backup> {
    let BackupSection { bucket, region, endpoint, schedule, image, keep, secret, service_account } = section;
    if let Some(endpoint) = &endpoint {
        text(f, "backup.endpoint", endpoint, "the URL of a server", url);
    }
    let only_scheduled = [
        ("image", image.is_some()),
        ("keep", keep.is_some()),
        ("secret", secret.is_some()),
        ("service_account", service_account.is_some()),
    ];
    for (key, _) in only_scheduled.iter().filter(|(_, is_set)| *is_set && schedule.is_none()) {
        let key = format!("backup.{key}");
        f.key_error("stack::contradiction", &key, format!("`{key}` has no effect without a schedule"))
            .label("only used by scheduled backups")
            .help("set `backup.schedule` as well, or remove this");
    }
    if keep.is_some() && has_token {
        f.key_error(
            "stack::contradiction",
            "backup.keep",
            "`backup.keep` cannot be combined with `cluster.token`",
        )
        .label("would delete snapshots of an earlier cluster")
        .help(
            "a new cluster with the same token has the same ID, so its snapshots cannot be \
                   told apart from the old ones; use a lifecycle rule on the bucket to delete old snapshots",
        );
    }
    let names = [("backup.secret", &secret), ("backup.service_account", &service_account)];
    for (key, name) in names.into_iter().filter_map(|(key, name)| Some((key, name.as_ref()?))) {
        text(f, key, name, "a valid object name", syntax::dns_subdomain);
    }
    if let Some(Err(reason)) = image.as_deref().map(syntax::image) {
        f.unworkable("stack::bad_text", "backup.image", "`backup.image` is not a valid image name")
            .label(reason);
    }
    let schedule = schedule.map(|at| {
        let key = "backup.schedule";
        super::schedule(f, key, &at);
        let help = "remove it, and run `etcdctl-stack backup FILE` from cron";
        cron_job_name(f, key, stack, "-backup", help);
        if image.is_none() {
            f.error("stack::contradiction", key, format!("`{key}` needs `backup.image`"))
                .label("the CronJob runs etcdctl-stack")
                .help("write an image with `etcdctl-stack image FILE`, push it to your registry and name it here");
        }
        ScheduledBackup { at, image: image.unwrap_or_default(), keep, secret, service_account }
    });
    let bucket = bucket?;
    text(f, "backup.bucket", &bucket, "an address such as `s3://BUCKET/PREFIX`", |it| {
        it.parse().map(|_: crate::stack::Address| ())
    });
    Some(Backup { bucket: bucket.parse().ok()?, region, endpoint, schedule })
}

fn url(text: &str) -> Result<(), String> {
    let host = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
    match host {
        None => Err("must start with `https://` or `http://`".to_owned()),
        Some(host) if host.is_empty() || host.contains(char::is_whitespace) => {
            Err("names no server".to_owned())
        }
        Some(host) if host.contains('@') => Err("must not contain a user name or password".to_owned()),
        Some(_) => Ok(()),
    }
}
