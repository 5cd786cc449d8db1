//! Runs a command in a container, through the API server and the kubelet.

use futures::FutureExt;
use k8s_openapi::api::core::v1::Pod;
use kube::{Api, api::AttachParams};

use super::{Error, Writer, error::innermost, request::DEADLINE};
use crate::{input, limit, object::ObjectKey};

impl Writer {
    /// Runs a shell script in a container of a pod.
    ///
    /// # Errors
    ///
    /// If it cannot be started, or fails: with what it printed.
    pub async fn run_in(&self, pod: &ObjectKey, container: &str, script: &str) -> Result<(), Error> {
        let namespace = pod.namespace.as_deref().unwrap_or_default();
        let pods: Api<Pod> = Api::namespaced(self.http.upgrades.clone(), namespace);
        let how = AttachParams::default().container(container).stdout(false).stderr(true);
        let run = async {
            let failed =
                |reason: String| Error::Server(format!("no command can be run in `{pod}`: {reason}"));
            let started = pods.exec(&pod.name, ["/bin/sh", "-c", script], &how).await;
            let mut process = started.map_err(|error| failed(innermost(&error)))?;
            let status = process.take_status().map(FutureExt::boxed);
            let printed = match process.stderr() {
                Some(errors) => input::output(errors, limit::COMMAND_OUTPUT).await,
                None => Ok(Vec::new()),
            };
            let printed = printed.map_err(|error| failed(format!("cannot read its output: {error}")))?;
            let printed = String::from_utf8_lossy(&printed);
            let status = match status {
                Some(status) => status.await,
                None => None,
            };
            match status {
                Some(status) if status.status.as_deref() == Some("Success") => Ok(()),
                Some(status) => {
                    let reason = status.message.unwrap_or_default();
                    Err(failed(format!("{reason} {}", printed.trim()).trim().to_owned()))
                }
                None => Err(failed("the connection was closed".to_owned())),
            }
        };
        tokio::time::timeout(DEADLINE, run)
            .await
            .unwrap_or(Err(Error::Timeout { seconds: DEADLINE.as_secs() }))
    }
}
