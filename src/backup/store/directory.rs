//! Builds the catalog of a directory on this machine, which may be a copy of a bucket's prefix.

use std::{io, path::PathBuf};

use crate::{
    backup::{
        log::{self, catalog::Catalog, names::TimelineName},
        snapshot::{Place, directory},
    },
    clients::input,
    value::limit,
    world::observed::ancestry::Choice,
};

/// Lists the directory's snapshots, and reads which data the user last chose to continue with.
pub fn catalog(place: Place<'_>) -> io::Result<Catalog> {
    let mut listing = directory::list(place)?;
    // Only a copy of a bucket or a PVC has this folder.
    let log_dir = place.dir.join(log::dir_name(place.namespace, place.stack));
    let log_files = directory::files_in(&log_dir)?;
    let timelines = log_files.keys().filter_map(|name| TimelineName::parse(name));
    let clusters_with_unread_log = Vec::from_iter(timelines.map(|timeline| timeline.cluster_id));
    if !clusters_with_unread_log.is_empty() {
        listing.skipped.push(format!(
            "the change log in `{}` may have newer writes, but it can only be read from a bucket",
            log_dir.display()
        ));
    }
    let copied_choice = log::newest_choice(log_files.into_keys()).map(|name| log_dir.join(name));
    let choices = [choice_path(place)].into_iter().chain(copied_choice).filter_map(read_choice);
    Ok(Catalog {
        clusters_with_unread_log,
        ..Catalog::from_listing(listing, Vec::new(), choices.max_by_key(|choice| choice.at))
    })
}

/// Returns the file in which a stack without a bucket records the user's choice.
pub fn choice_path(Place { dir, namespace, stack }: Place<'_>) -> PathBuf {
    dir.join(format!("{namespace}_{stack}.choice.v1.json"))
}

fn read_choice(path: PathBuf) -> Option<Choice> {
    serde_json::from_slice(&input::file(path, limit::BUCKET_REPLY).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::value::kubernetes_cluster::KubernetesCluster;

    #[test]
    fn kubernetes_mark_in_format_2_names_the_cluster_and_its_context() {
        let dir = Path::new("tests/fixtures/marks/kubernetes-2");
        let listing = directory::list(Place { dir, namespace: "shop", stack: "orders" }).unwrap();
        let production = KubernetesCluster::new("0b0e2d6c-58a4-4c0e-9f0a-6f3c1d2e4a01", "production");
        assert_eq!(listing.snapshots[0].kubernetes_cluster, Some(production));
    }

    #[test]
    fn destroy_mark_in_format_1_spares_later_snapshots_and_those_of_another_running_stack() {
        let dir = Path::new("tests/fixtures/marks/destroyed-1");
        let catalog = catalog(Place { dir, namespace: "shop", stack: "orders" }).unwrap();
        assert_eq!(
            Vec::from_iter(&catalog.known.ancestry.destroyed),
            ["shop_orders-9f1e-5-20270101T030000Z", "shop_orders-9f1e-6-20270102T030000Z"]
        );
        assert_eq!((catalog.known.ancestry.kubernetes_clusters.len(), catalog.skipped.len()), (3, 0));

        let listing = directory::list(Place { dir, namespace: "shop", stack: "orders" }).unwrap();
        let mark = &listing.destroy_marks[0];
        assert!(dir.join(mark.file_name("shop", "orders")).exists());
    }
}
