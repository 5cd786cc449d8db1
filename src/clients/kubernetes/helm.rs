//! Finds the Helm release that contains a cluster, and stops Helm from managing that cluster.
//!
//! A release contains its values and every Secret that it rendered, so this module only returns names.

use std::collections::BTreeSet;

use http::Method;
use serde_json::json;

use super::{Error, Reader, Writer, content::Content, path};
use crate::{
    desired::Names,
    value::object::{Object, is_name},
    world::observed::{HelmRelease, Live, PartOfRelease},
};

mod hooks;
mod manifest;
mod stored;

use hooks::Hooks;
use manifest::Manifest;
use stored::{OWNER, list_revisions, list_revisions_even_if_hidden};

impl Reader {
    /// Returns the release named in the StatefulSet's annotations, and its chart, such as `apisix-2.14.0`. Searches
    /// the release's namespace first, and then Flux's `storage_namespace`.
    pub(super) async fn helm_release(
        &self,
        names: &Names,
        set: &Object,
        storage_namespace: Option<String>,
    ) -> Result<Option<(HelmRelease, String)>, Error> {
        let Some(name) = set.annotation("meta.helm.sh/release-name") else { return Ok(None) };
        let mut namespace = set.annotation("meta.helm.sh/release-namespace").unwrap_or(&names.namespace);
        // Helm did not write such annotations. The plan warns that the release was not found.
        if !is_name(name) || !is_name(namespace) {
            return Ok(None);
        }
        let mut history = list_revisions(&self.http, namespace, name, Content::None).await?;
        if let Some(other) = storage_namespace.as_deref()
            && history.is_empty()
        {
            history = match list_revisions(&self.http, other, name, Content::None).await {
                Err(Error::Forbidden(_)) => return Ok(None),
                listed => listed?,
            };
            namespace = other;
        }
        describe_release(names, namespace, name, &history)
    }

    /// Finds the release that installed a cluster whose adoption is unfinished, and its chart. Returns `None` if no
    /// such release can be read in the stack's namespace.
    ///
    /// The adoption removes Helm's annotations from the objects that it applies. The release's name is then taken from
    /// the labels that charts give their pods. Other tools set those labels too, so the release only counts if one of
    /// its revisions has contained the StatefulSet.
    pub(crate) async fn release_before_adoption(
        &self,
        names: &Names,
        live: &Live,
    ) -> Option<(HelmRelease, String)> {
        let labels = ["app.kubernetes.io/instance", "release"].map(|label| names.inherited.labels.get(label));
        let name = live
            .annotated_helm_release([names.stateful_set(), names.client_service(), names.peer_service()])
            .or(labels.into_iter().flatten().next().map(String::as_str));
        let name = name.filter(|name| is_name(name))?;
        let history = list_revisions_even_if_hidden(&self.http, &names.namespace, name).await.ok()?;
        let had_etcd = |revision: &stored::Revision| {
            revision.release().is_ok_and(|release| Manifest::of(&release, names).has_ever_contained_etcd())
        };
        if !history.iter().any(had_etcd) {
            return None;
        }
        describe_release(names, &names.namespace, name, &history).ok()?
    }
}

/// Describes a release and names its chart. Returns `None` if `history` is empty.
fn describe_release(
    names: &Names,
    namespace: &str,
    name: &str,
    history: &[stored::Revision],
) -> Result<Option<(HelmRelease, String)>, Error> {
    let releases = history.iter().map(stored::Revision::release).collect::<Result<Vec<_>, _>>()?;
    let manifests: Vec<Manifest<'_>> = releases.iter().map(|release| Manifest::of(release, names)).collect();
    let Some(last) = manifests.last() else { return Ok(None) };
    let mut part = PartOfRelease { is_current: last.contains_etcd(), ..PartOfRelease::default() };
    for manifest in manifests.iter().filter(|manifest| manifest.contains_etcd()) {
        part.objects.extend(manifest.etcd_objects());
        part.shared = manifest.shared_objects();
        part.switch = manifest.subchart_condition();
    }
    for (release, manifest) in releases.iter().zip(&manifests) {
        let Hooks { of_etcd, others } = Hooks::of(release, manifest.dedicated_chart());
        part.hooks.extend(of_etcd);
        part.other_hooks.extend(others);
    }
    let runs = last.other_workloads();
    let is_more_than_etcd = !runs.is_empty() || !part.is_current || last.subchart().is_some();
    let part = (is_more_than_etcd && !last.may_hide_etcd()).then_some(part);
    let release = HelmRelease { name: name.to_owned(), namespace: namespace.to_owned(), runs, part };
    Ok(Some((release, last.chart_and_version())))
}

impl Writer {
    /// Hides a release from Helm by removing its `owner` label, so that Helm cannot delete its objects. The
    /// revisions are kept, and restoring the label undoes this.
    pub async fn hide_helm_release(&self, namespace: &str, release: &str) -> Result<(), Error> {
        for revision in list_revisions(&self.http, namespace, release, Content::Metadata).await? {
            let without = json!({ "metadata": { "labels": { OWNER: null } } });
            self.http.send(Method::PATCH, &path::patch(&revision.key), Content::Merge(&without)).await?;
        }
        Ok(())
    }

    /// Removes `objects` and the hooks of etcd's chart from every revision that contains etcd.
    pub(crate) async fn remove_from_release(
        &self,
        names: &Names,
        namespace: &str,
        release: &str,
        objects: &BTreeSet<String>,
    ) -> Result<(), Error> {
        let history = list_revisions(&self.http, namespace, release, Content::None).await?;
        // Helm would overwrite our edit of a pending revision with the version that it has in memory.
        if history.last().is_some_and(stored::Revision::is_pending) {
            return Err(Error::PendingRelease {
                namespace: namespace.to_owned(),
                release: release.to_owned(),
            });
        }
        for revision in history {
            let mut stored = revision.release()?;
            let manifest = Manifest::of(&stored, names);
            let Some(rest) = manifest.text_without_objects(objects) else { continue };
            if let Some(chart) = manifest.dedicated_chart().map(str::to_owned) {
                hooks::remove(&mut stored, &chart);
            }
            stored["manifest"] = rest.into();
            let patch = revision.build_patch(&stored)?;
            self.http.send(Method::PATCH, &path::patch(&revision.key), Content::Merge(&patch)).await?;
        }
        Ok(())
    }
}
