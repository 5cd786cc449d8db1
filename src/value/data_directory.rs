//! The names of the data directory that a cluster is bootstrapped in.
//!
//! Earlier releases bootstrapped every cluster in the *shared* directory `data`, so a member that got another stack's
//! volume served that stack's data. A new cluster gets a *named* directory, such as `data.shop.orders`.
//!
//! A stack that looks new may still get a volume with its own data in `data`, such as a retained PersistentVolume that
//! is bound again. Kubernetes keeps no record of that, and the etcd image has no shell to look with. So a member that
//! may start without data gets a *checked path*, which leads to the named directory through the place of the shared
//! database:
//!
//! ```text
//! data/member/snap/db/../../../../data.shop.orders
//! ```
//!
//! If `db` is a file, the path does not resolve, and etcd exits before it writes anything. Otherwise etcd creates `db`
//! as an empty directory, and starts in the named directory.

/// The data directory of stacks that earlier releases created.
pub const SHARED: &str = "data";

/// The start of a checked path. It leads back to the root of the volume.
const CHECK: &str = "data/member/snap/db/../../../../";

/// Returns the named directory of a stack. Neither name can contain a dot, so different stacks get different names.
pub fn named(namespace: &str, stack: &str) -> String {
    format!("{SHARED}.{namespace}.{stack}")
}

/// Whether `data_dir` is the named directory of any stack. A backup tool may have restored it into another namespace.
pub fn is_named(data_dir: &str) -> bool {
    matches!(data_dir.split('.').collect::<Vec<_>>()[..], [SHARED, _, _])
}

/// Returns the checked path of a named directory.
pub fn checked_path(data_dir: &str) -> String {
    format!("{CHECK}{data_dir}")
}

/// Splits a checked path into the volume's mount point and the named directory. The mount point is empty if the path is
/// relative. Returns `None` for any other path.
pub fn split_checked_path(path: &str) -> Option<(&str, &str)> {
    path.split_once(CHECK)
}

/// Whether the log of an etcd that has exited shows that a checked path has met a database in the shared directory.
pub fn has_met_shared_data(log: &str) -> bool {
    log.lines().any(|line| line.contains(CHECK) && line.contains("not a directory"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stacks_get_different_directories_even_if_their_names_join_alike() {
        assert_ne!(named("a-b", "c"), named("a", "b-c"));
        assert!(is_named(&named("a-b", "c")));
        assert_eq!([SHARED, "data-7", "data.etcd", "."].map(is_named), [false; 4]);
    }

    #[test]
    fn other_errors_about_a_checked_path_are_no_evidence_of_shared_data() {
        let log = |error: &str| format!("open /var/lib/etcd/{}: {error}", checked_path("data.shop.orders"));
        assert!(has_met_shared_data(&log("not a directory")));
        assert!(!has_met_shared_data(&log("permission denied")));
        assert!(!has_met_shared_data("open /etc/etcd/tls/server/tls.crt: not a directory"));
    }
}
