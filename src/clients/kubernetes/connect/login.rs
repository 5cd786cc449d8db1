//! Gets and renews credentials from the kubeconfig, its credential plugin or its OIDC provider.

use std::{path::PathBuf, time::Duration};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use http::HeaderValue;
use jiff::Timestamp;
use kube::{
    Config,
    config::{AuthInfo, KubeConfigOptions, Kubeconfig},
};

use super::{Connect, Error, PLUGIN_DEADLINE, files, kubeconfig, oidc::Oidc, proxy};
use crate::clients::kubernetes::{
    plugin::{self, Issued, Plugin},
    session::{Need, now},
};

/// The longest we wait for rejected credentials to expire from a plugin's cache.
const MAX_CLOCK_SKEW: Duration = Duration::from_secs(10);

/// Where the credentials of a context come from.
pub struct Login {
    /// The context's name; `in-cluster` for a service account.
    pub context: String,
    /// The kubeconfig's settings, without any credentials issued by a plugin or provider.
    pub config: Config,
    /// The kubeconfig files to reload. Empty if reloading is impossible, as with a pipe.
    files: Vec<PathBuf>,
    oidc: Oidc,
}

impl Login {
    /// Reads the kubeconfig.
    pub async fn find(options: &Connect) -> Result<Self, Error> {
        let Some(kubeconfig) = kubeconfig::read(options)? else {
            let config = Config::incluster().map_err(|_| kubeconfig::missing_kubeconfig_error())?;
            let context = "in-cluster".to_owned();
            return Ok(Login { context, config, files: Vec::new(), oidc: Oidc::default() });
        };
        Login::from_kubeconfig(kubeconfig, options.context.as_deref(), kubeconfig::reloadable_files(options))
            .await
    }

    async fn from_kubeconfig(
        mut kubeconfig: Kubeconfig,
        wanted: Option<&str>,
        files: Vec<PathBuf>,
    ) -> Result<Self, Error> {
        let context = kubeconfig::choose(&kubeconfig, wanted)?;
        let uses_pipe = files::screen(&mut kubeconfig, &context)?;
        let files = if uses_pipe { Vec::new() } else { files };
        let oidc = Oidc::of(&kubeconfig, &context, &files);
        let choice = KubeConfigOptions { context: Some(context.clone()), ..KubeConfigOptions::default() };
        let configured = proxy::proxy_from_kubeconfig(&kubeconfig, &context);
        let config = Config::from_custom_kubeconfig(kubeconfig, &choice).await;
        let mut config = config.map_err(|error| {
            Error::Context(format!(
                "context `{context}` cannot be used: {}",
                kubeconfig::describe_error(&error)
            ))
        })?;
        config.proxy_url = configured.or_else(|| proxy::proxy_from_environment(&config.cluster_url));
        Ok(Login { context, config, files, oidc })
    }

    /// Reloads the credentials from the kubeconfig, because `oc login` and `tsh login` write new credentials there.
    /// Keeps the old credentials if the file is invalid or the context now points to another server.
    pub async fn reload_credentials(&mut self) {
        let Some(kubeconfig) = kubeconfig::read_again(&self.files) else { return };
        let Ok(now) = Login::from_kubeconfig(kubeconfig, Some(&self.context), Vec::new()).await else {
            return;
        };
        if now.config.cluster_url == self.config.cluster_url {
            self.config.auth_info = now.config.auth_info;
        }
    }

    /// Returns the configuration with credentials filled in, and their expiry time.
    pub async fn credentials(&mut self, need: Need) -> Result<(Config, Option<Timestamp>), Error> {
        let mut config = self.config.clone();
        let user = &mut config.auth_info;
        if let Some(provider) = user.auth_provider.take_if(|provider| provider.name == "oidc") {
            let (token, expiry) = self.oidc.id_token(provider.config).await?;
            user.username = None;
            user.exec = None;
            set_token(user, token)
                .ok_or_else(|| self.oidc.refresh_error("the token is not a valid HTTP header value"))?;
            return Ok((config, expiry));
        }
        let Some(plugin) = Plugin::take_from(user) else { return Ok((config, None)) };
        let issued = run_plugin(&plugin, need).await?;
        if let Some((certificate, key)) = issued.certificate() {
            user.client_certificate_data = Some(STANDARD.encode(certificate));
            user.client_key_data = Some(STANDARD.encode(key).into());
        } else if let Some(token) = issued.token {
            let invalid_token =
                || plugin.failure_error("printed a token that is not a valid HTTP header value");
            set_token(user, token).ok_or_else(invalid_token)?;
        }
        Ok((config, issued.expiration_timestamp))
    }
}

/// Returns `None` if the token is not a valid header value, because kube would panic on it.
fn set_token(user: &mut AuthInfo, token: String) -> Option<()> {
    HeaderValue::try_from(token.as_str()).ok()?;
    user.token = Some(token.into());
    Some(())
}

/// Gets credentials from a plugin.
///
/// Plugins cache credentials until they expire by the local clock, but a server whose clock is ahead rejects them
/// earlier. If the rejected credentials are about to expire locally, we wait until they do and run the plugin
/// again.
async fn run_plugin(plugin: &Plugin, need: Need) -> Result<Issued, Error> {
    let run = async || {
        let issued = tokio::time::timeout(PLUGIN_DEADLINE, plugin.run()).await;
        issued.map_err(|_| plugin::timeout_error(Some(plugin.name()), PLUGIN_DEADLINE))?
    };
    let issued = run().await?;
    let remaining =
        issued.expiration_timestamp.and_then(|end| Duration::try_from(end.duration_since(now())).ok());
    match remaining.filter(|remaining| need == Need::Rejected && *remaining <= MAX_CLOCK_SKEW) {
        Some(remaining) => tokio::time::sleep(remaining).await,
        None => return Ok(issued),
    }
    run().await
}
