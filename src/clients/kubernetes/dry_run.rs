//! Server-side dry runs, which show what the API server would store without writing anything.
//! <https://kubernetes.io/docs/reference/using-api/api-concepts/#dry-run>

use std::collections::BTreeMap;

use futures::future::join_all;
use http::Method;
use serde_json::{Value, json};

use super::{Error, Reader, content::Content, path, request::ApiResponse, secret};
use crate::{
    value::object::{Kind, Object, ObjectKey},
    world::observed::DryRun,
};

impl Reader {
    /// Dry-runs the creation or apply of each object concurrently.
    pub async fn ask(&self, objects: &[Object]) -> BTreeMap<ObjectKey, DryRun> {
        let results =
            objects.iter().map(async |object| (object.key.clone(), self.dry_run_object(object).await));
        let mut results = join_all(results).await.into_iter().collect();
        self.explain_webhook_failures(&mut results).await;
        results
    }

    async fn dry_run_object(&self, object: &Object) -> DryRun {
        let key = &object.key;
        let response = match key.kind {
            // Controllers create pods and PVCs instead of applying them, so dry-run a creation.
            Kind::Pod | Kind::PersistentVolumeClaim => {
                let mut response = self.dry_run_create(object).await;
                if let Err(refusal) = &response
                    && let Some(body) = self.http.fit_rejected_pod_to_limit_ranges(object, refusal).await
                {
                    response = self.dry_run_create(&Object { key: key.clone(), body }).await;
                }
                // The server checks quotas before name conflicts, so an existing object would count twice against
                // the quota.
                let is_over_quota =
                    response.as_ref().is_err_and(|error| error.to_string().contains("exceeded quota: "));
                if is_over_quota && self.get(key).await.is_ok_and(|found| found.is_some()) {
                    return DryRun::Exists;
                }
                response
            }
            _ => match self.dry_run_apply(object, "").await {
                Err(Error::Conflict(conflicts)) => {
                    let forced = to_dry_run(object, self.dry_run_apply(object, "&force=true").await);
                    return DryRun::Conflict { conflicts, forced: Box::new(forced) };
                }
                // Only an administrator can bind a Role that does not exist yet, even in a dry-run.
                Err(Error::NotFound(_)) if key.kind == Kind::RoleBinding => {
                    return DryRun::NamespaceMissing;
                }
                response => response,
            },
        };
        to_dry_run(object, response)
    }

    /// Dry-runs the creation of an object.
    ///
    /// A policy may admit a pod from an administrator but reject it from the StatefulSet controller, as on
    /// OpenShift. For a member's pod we therefore impersonate the controller, if the user has permission.
    pub(super) async fn dry_run_create(&self, Object { key, body }: &Object) -> Result<ApiResponse, Error> {
        const ACCOUNT: &str = "statefulset-controller";
        let path = format!("{}?dryRun=All", path::collection(key.kind, key.namespace.as_deref()));
        let is_member = key.kind == Kind::Pod && body["spec"]["restartPolicy"] != "Never";
        if is_member
            && super::permissions::has_permission(
                &self.http,
                "impersonate",
                "serviceaccounts",
                Some("kube-system"),
                ACCOUNT,
            )
            .await
        {
            let user = format!("system:serviceaccount:kube-system:{ACCOUNT}");
            // Fall back to our own identity if a proxy forbids impersonation or the controller uses another
            // account.
            let is_impersonation_error =
                |message: String| message.contains("mpersonat") || message.contains("cannot create resource");
            match self.http.ask(Method::POST, &path, Content::JsonAs(body, &user)).await {
                Err(error) if is_impersonation_error(error.to_string()) => {}
                response => return response,
            }
        }
        self.http.ask(Method::POST, &path, Content::Json(body)).await
    }

    /// Dry-runs an apply. For a Secret, the request includes the live values, so we retry if the Secret changed
    /// after we read them.
    async fn dry_run_apply(&self, object: &Object, extra_query: &str) -> Result<ApiResponse, Error> {
        let path = format!("{}{extra_query}", path::dry_run(&object.key));
        let is_secret = object.key.kind == Kind::Secret;
        let mut live = if is_secret { self.get(&object.key).await? } else { None };
        let mut attempt = 0;
        loop {
            let body = body_with_secret_values(object, live.as_ref());
            match self.http.ask(Method::PATCH, &path, Content::Apply(&body)).await {
                Err(error) if error.is_stale() && attempt < 5 => attempt += 1,
                response => return response,
            }
            if is_secret {
                // The reader's cache would return the outdated Secret again.
                live = self.http.get_if_exists(&path::object(&object.key)).await?;
            }
        }
    }
}

/// Returns the body to apply. A Secret gets the values and resource version of `live`, or placeholders if it does not
/// exist.
fn body_with_secret_values(object: &Object, live: Option<&Value>) -> Value {
    if let Some(live) = live {
        return secret::apply_body(object, live);
    }
    let mut body = object.body.clone();
    if object.key.kind == Kind::Secret {
        body["data"] = json!({ "tls.crt": "", "tls.key": "", "ca.crt": "" });
    }
    body
}

/// Converts the response to a dry run of `wanted` into a [`DryRun`].
pub(super) fn to_dry_run(wanted: &Object, response: Result<ApiResponse, Error>) -> DryRun {
    match response {
        Ok(ApiResponse { body, warnings, code: _ }) => {
            DryRun::Accepted { object: secret::object(&wanted.key, body, &wanted.body), warnings }
        }
        Err(error) => dry_run_from_error(error),
    }
}

pub(super) fn dry_run_from_error(error: Error) -> DryRun {
    let text = error.to_string();
    match error {
        Error::Invalid { message, fields } => DryRun::Rejected { message, fields },
        Error::NamespaceTerminating(_) => DryRun::Rejected { message: text, fields: Vec::new() },
        Error::NotFound(message) if message.starts_with("namespaces \"") => DryRun::NamespaceMissing,
        Error::AlreadyExists(_) => DryRun::Exists,
        _ => DryRun::Failed(text),
    }
}
