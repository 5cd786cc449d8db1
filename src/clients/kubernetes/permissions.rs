//! Checks Kubernetes permissions with access reviews, which are sent in parallel.

use std::collections::BTreeSet;

use futures::{FutureExt as _, future::join_all};
use http::Method;
use serde_json::{Value, json};

use super::{Error, Reader, content::Content, path, request::Http};
use crate::{
    desired::{
        Desired, Names,
        guard::{Rule, VIEW, repairs_needing_cluster_view},
    },
    value::object::Kind,
    world::observed::{Permission, guard::ClusterView},
};

/// Builds a permission that has not been checked yet.
fn permission(verb: &str, group: &str, resource: &str, namespace: Option<&str>) -> Permission {
    Permission {
        verb: verb.to_owned(),
        group: group.to_owned(),
        resource: resource.to_owned(),
        namespace: namespace.map(str::to_owned),
        allowed: false,
    }
}

/// Lists the permissions that planning and applying the stack require.
fn required_permissions(desired: &Desired) -> Vec<Permission> {
    let namespace = Some(desired.names.namespace.as_str());
    let mut all = Vec::new();
    let mut need = |kind: Kind, verbs: &[&str], namespace: Option<&str>| {
        let (group, _) = kind.group_version();
        all.extend(verbs.iter().map(|verb| permission(verb, group, kind.plural(), namespace)));
    };
    let always = [Kind::Secret, Kind::ConfigMap, Kind::Service, Kind::StatefulSet];
    for kind in always {
        need(kind, &["get", "create", "patch"], namespace);
    }
    need(Kind::ConfigMap, &["update"], namespace);
    let kinds = desired.objects().into_iter().map(|object| object.key.kind);
    for kind in kinds.filter(|kind| *kind != Kind::Namespace && !always.contains(kind)) {
        need(kind, &["get", "create", "patch"], namespace);
    }
    need(Kind::PersistentVolumeClaim, &["get", "list", "create", "patch", "delete"], namespace);
    need(Kind::Pod, &["get", "list", "create", "delete"], namespace);
    need(Kind::Lease, &["get", "create", "update"], namespace);
    // RBAC treats reading a Namespace as a request inside that namespace, so a Role is enough.
    need(Kind::Namespace, &["get"], namespace);
    if desired.stack.create_namespace {
        need(Kind::Namespace, &["create"], None);
    }
    all.extend(["get", "create"].map(|verb| permission(verb, "", "pods/portforward", namespace)));
    all
}

impl Reader {
    /// Whether we are allowed to delete objects of these kinds in a stack's
    /// namespace, and the namespace itself.
    ///
    /// # Errors
    ///
    /// If an access review fails.
    pub async fn permissions_to_delete(
        &self,
        names: &Names,
        kinds: &BTreeSet<Kind>,
    ) -> Result<Vec<Permission>, Error> {
        let delete = |kind: &Kind| {
            let namespace = kind.namespaced().then_some(names.namespace.as_str());
            permission("delete", kind.group_version().0, kind.plural(), namespace)
        };
        join_all(kinds.iter().map(|kind| review_own_access(&self.http, delete(kind))))
            .await
            .into_iter()
            .collect()
    }

    /// Returns the permissions in `rules` that we lack. If a rule names several objects, only the first is checked.
    pub(crate) async fn missing_permissions(
        &self,
        names: &Names,
        rules: &[Rule],
    ) -> Result<Vec<Permission>, Error> {
        let requested = rules.iter().flat_map(|rule| {
            let wanted = |verb: &&str| permission(verb, rule.group, rule.resource, Some(&names.namespace));
            rule.verbs
                .iter()
                .map(move |verb| review_own_access_to(&self.http, wanted(verb), rule.names.first()))
        });
        let reviews: Vec<Permission> = join_all(requested).await.into_iter().collect::<Result<_, _>>()?;
        Ok(reviews.into_iter().filter(|permission| !permission.allowed).collect())
    }

    /// Checks the extra permissions that an adoption needs: running commands in the cluster's pods, and finding its
    /// Helm release and PodDisruptionBudgets. Reading logs is optional, so it is not checked.
    ///
    /// # Errors
    ///
    /// If an access review fails.
    pub async fn permissions_to_adopt(&self, names: &Names) -> Result<Vec<Permission>, Error> {
        let needed = [
            // Exec needs `get` too, because a WebSocket connection starts with a GET request.
            ("get", "", "pods/exec"),
            ("create", "", "pods/exec"),
            ("list", "", "secrets"),
            ("list", "policy", "poddisruptionbudgets"),
        ]
        .map(|(verb, group, resource)| permission(verb, group, resource, Some(&names.namespace)));
        join_all(needed.map(|requested| review_own_access(&self.http, requested))).await.into_iter().collect()
    }

    /// Checks whether the guard has permission to list nodes, unless none of its repairs needs the node list. The
    /// other cluster-wide permissions are not checked, to save requests during planning.
    pub(crate) async fn guard_node_access(&self, desired: &Desired) -> ClusterView {
        check_cluster_list_permissions(desired, &VIEW[..1], |requested| {
            review_guard_access(&self.http, &desired.names, requested)
        })
        .await
    }

    /// Checks whether the guard has permission to list nodes, volumes and storage classes.
    pub(crate) async fn guard_cluster_access(&self, desired: &Desired) -> ClusterView {
        check_cluster_list_permissions(desired, &VIEW, |requested| {
            review_guard_access(&self.http, &desired.names, requested)
        })
        .await
    }

    /// Like [`Reader::guard_cluster_access`], but checks our own permissions. The guard itself calls this.
    pub(crate) async fn own_cluster_access(&self, desired: &Desired) -> ClusterView {
        check_cluster_list_permissions(desired, &VIEW, |requested| review_own_access(&self.http, requested))
            .await
    }
}

async fn check_cluster_list_permissions<Review: Future<Output = Result<Permission, Error>>>(
    desired: &Desired,
    listed: &[(&str, &str)],
    check_access: impl Fn(Permission) -> Review,
) -> ClusterView {
    if repairs_needing_cluster_view(&desired.stack).next().is_none() {
        return ClusterView::NotAsked;
    }
    let reviews =
        listed.iter().map(|(group, resource)| check_access(permission("list", group, resource, None)));
    match join_all(reviews).await.into_iter().collect::<Result<Vec<_>, _>>() {
        Ok(all) if all.iter().all(|review| review.allowed) => ClusterView::Granted,
        Ok(all) => ClusterView::Lacks(
            all.into_iter().filter(|review| !review.allowed).map(|review| review.resource).collect(),
        ),
        Err(Error::Forbidden(_)) => ClusterView::Unknown("not allowed to create access reviews".to_owned()),
        Err(error) => ClusterView::Unknown(error.to_string()),
    }
}

/// Checks a permission of the guard's ServiceAccount, which need not exist yet.
///
/// A namespace administrator cannot create a SubjectAccessReview, so this falls back to a local review. A local
/// review can give a false positive: it counts RoleBindings, although a RoleBinding cannot grant access to nodes.
async fn review_guard_access(http: &Http, names: &Names, requested: Permission) -> Result<Permission, Error> {
    let namespace = &names.namespace;
    let account = names.guard(Kind::ServiceAccount).name;
    let review = async |kind: &str, path: String, within: Option<&String>| {
        let review = json!({
            "apiVersion": "authorization.k8s.io/v1",
            "kind": kind,
            "spec": {
                "user": format!("system:serviceaccount:{namespace}:{account}"),
                "groups": ["system:authenticated", "system:serviceaccounts", format!("system:serviceaccounts:{namespace}")],
                "resourceAttributes":
                    { "verb": requested.verb, "group": requested.group, "resource": requested.resource, "namespace": within },
            },
        });
        is_allowed(http, &path, &review).await
    };
    let allowed = match review("SubjectAccessReview", "subjectaccessreviews".to_owned(), None).await {
        Err(Error::Forbidden(_)) => {
            let path = format!("namespaces/{}/localsubjectaccessreviews", path::name(namespace));
            review("LocalSubjectAccessReview", path, Some(namespace)).await
        }
        response => response,
    }?;
    Ok(Permission { allowed, ..requested })
}

/// Checks every permission in parallel. If the user has wildcard access to the namespace, the checks for its
/// individual resources are skipped. An administrator then needs five requests instead of thirty.
pub async fn check(http: &Http, desired: &Desired) -> Result<Vec<Permission>, Error> {
    let everything = permission("*", "*", "*", Some(&desired.names.namespace));
    let everything = review_own_access(http, everything).shared();
    let reviews = required_permissions(desired).into_iter().map(|requested| async {
        // `*` does not include subresources, so their checks need not wait for it.
        let may_be_covered = requested.namespace.is_some() && !requested.resource.contains('/');
        if may_be_covered && everything.clone().await?.allowed {
            return Ok(Permission { allowed: true, ..requested });
        }
        review_own_access(http, requested).await
    });
    join_all(reviews).await.into_iter().collect()
}

/// Checks one of our own permissions. `*` matches every verb, group or resource.
/// <https://kubernetes.io/docs/reference/kubernetes-api/authorization-resources/subject-access-review-v1/>
/// <https://kubernetes.io/docs/reference/access-authn-authz/authorization/#checking-api-access>
async fn review_own_access(http: &Http, requested: Permission) -> Result<Permission, Error> {
    review_own_access_to(http, requested, None).await
}

/// Checks whether an optional request would be allowed. Just sending it could leave a denial in the audit log.
pub(super) async fn has_permission(
    http: &Http,
    verb: &str,
    resource: &str,
    namespace: Option<&str>,
    name: &str,
) -> bool {
    review_own_access_to(http, permission(verb, "", resource, namespace), Some(&name.to_owned()))
        .await
        .is_ok_and(|review| review.allowed)
}

/// Checks one of our own permissions, for a single object if `name` is given.
async fn review_own_access_to(
    http: &Http,
    requested: Permission,
    name: Option<&String>,
) -> Result<Permission, Error> {
    let (resource, subresource) = requested.resource.split_once('/').unwrap_or((&requested.resource, ""));
    let review = json!({
        "apiVersion": "authorization.k8s.io/v1",
        "kind": "SelfSubjectAccessReview",
        "spec": { "resourceAttributes": {
            "verb": requested.verb,
            "group": requested.group,
            "resource": resource,
            "subresource": subresource,
            "namespace": requested.namespace,
            "name": name,
        } },
    });
    let allowed = http
        .cached_or_fetch(review.to_string(), is_allowed(http, "selfsubjectaccessreviews", &review))
        .await?;
    Ok(Permission { allowed, ..requested })
}

async fn is_allowed(http: &Http, path: &str, review: &Value) -> Result<bool, Error> {
    let path = format!("/apis/authorization.k8s.io/v1/{path}");
    Ok(http.ask(Method::POST, &path, Content::Json(review)).await?.body["status"]["allowed"] == true)
}
