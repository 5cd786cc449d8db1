//! Refreshes the ID token of `auth-provider: oidc` as kubectl does.
//!
//! Many providers accept a refresh token only once. kube's own refresh does not save the new refresh token, which
//! would log the user out of kubectl.
//! <https://openid.net/specs/openid-connect-core-1_0.html#RefreshTokens>

mod kubeconfig_tokens;
mod provider;

use std::{
    collections::{BTreeSet, HashMap},
    path::PathBuf,
    sync::{Mutex, PoisonError},
    time::Duration,
};

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use jiff::Timestamp;
use kube::config::Kubeconfig;
use serde_json::Value;

use super::{Error, PLUGIN_DEADLINE};
use crate::clients::kubernetes::session::now;
use kubeconfig_tokens::LockedKubeconfig;

/// A token that expires within this time is refreshed before use.
const EXPIRY_MARGIN: Duration = Duration::from_secs(10);

/// The `auth-provider.config` map of a kubeconfig user.
type Settings = HashMap<String, String>;

const ID_TOKEN: &str = "id-token";
const REFRESH_TOKEN: &str = "refresh-token";

/// The users whose kubeconfig still has a refresh token that the provider has replaced.
static USERS_WITH_UNSAVED_TOKENS: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());

/// Returns the users whose new refresh token could not be saved, across all connections.
pub fn users_with_unsaved_tokens() -> BTreeSet<String> {
    USERS_WITH_UNSAVED_TOKENS.lock().unwrap_or_else(PoisonError::into_inner).clone()
}

/// One user's tokens during a run.
#[derive(Default)]
pub struct Oidc {
    user: String,
    /// The files of the kubeconfig.
    files: Vec<PathBuf>,
    /// The ID token that we last returned. A caller only asks again when it needs a different token.
    last_id_token: Option<String>,
    last_refresh: Option<Refresh>,
}

/// The outcome of a token refresh. The two fields differ if the kubeconfig could not be written.
struct Refresh {
    /// The settings in the kubeconfig file after the refresh.
    on_disk: Settings,
    /// The settings with the newest tokens.
    newest: Settings,
}

impl Oidc {
    /// Creates the token state for the user of `context`.
    pub fn of(kubeconfig: &Kubeconfig, context: &str, files: &[PathBuf]) -> Self {
        let context = kubeconfig.contexts.iter().find(|entry| entry.name == context);
        let user = context.and_then(|entry| entry.context.as_ref()?.user.clone()).unwrap_or_default();
        Oidc { user, files: files.to_vec(), ..Oidc::default() }
    }

    /// Returns an ID token, refreshing it if needed. Also returns its expiry time if there is a refresh token.
    pub async fn id_token(&mut self, settings: Settings) -> Result<(String, Option<Timestamp>), Error> {
        let settings = if self.needs_refresh(&settings) {
            tokio::time::timeout(PLUGIN_DEADLINE, self.refresh(settings))
                .await
                .unwrap_or_else(|_| Err(format!("no answer within {} s", PLUGIN_DEADLINE.as_secs())))
                .map_err(|reason| self.refresh_error(&reason))?
        } else {
            settings
        };
        let missing_token =
            || self.refresh_error(&format!("there is neither `{ID_TOKEN}` nor `{REFRESH_TOKEN}`"));
        let token = setting(&settings, ID_TOKEN).ok_or_else(missing_token)?.to_owned();
        self.last_id_token = Some(token.clone());
        let expiry = if setting(&settings, REFRESH_TOKEN).is_some() { expiry(&token) } else { None };
        Ok((token, expiry))
    }

    fn needs_refresh(&self, settings: &Settings) -> bool {
        let is_stale = self
            .last_refresh
            .as_ref()
            .is_some_and(|last| last.on_disk == *settings && last.on_disk != last.newest);
        let is_usable = |token: &str| {
            self.last_id_token.as_deref() != Some(token)
                && expiry(token).is_none_or(|end| now() + EXPIRY_MARGIN < end)
        };
        setting(settings, REFRESH_TOKEN).is_some()
            && (is_stale || !setting(settings, ID_TOKEN).is_some_and(is_usable))
    }

    async fn refresh(&mut self, settings: Settings) -> Result<Settings, String> {
        let kubeconfig = LockedKubeconfig::lock(&self.files, &self.user).await;
        // Another run may have refreshed the token while we waited for the lock.
        let stored = kubeconfig.as_ref().and_then(LockedKubeconfig::settings).unwrap_or(settings);
        if !self.needs_refresh(&stored) {
            return Ok(stored);
        }
        let mut newest = match &self.last_refresh {
            Some(last) if last.on_disk == stored => last.newest.clone(),
            _ => stored.clone(),
        };
        let tokens = provider::refresh(&newest).await?;
        newest.extend(tokens.refresh_token.map(|token| (REFRESH_TOKEN.to_owned(), token)));
        newest.extend(tokens.id_token.clone().map(|token| (ID_TOKEN.to_owned(), token)));
        let on_disk = match &kubeconfig {
            Some(kubeconfig) => kubeconfig.replace_tokens(&stored, &newest).await.unwrap_or(stored),
            None => stored,
        };
        let mut unsaved = USERS_WITH_UNSAVED_TOKENS.lock().unwrap_or_else(PoisonError::into_inner);
        if setting(&on_disk, REFRESH_TOKEN) == setting(&newest, REFRESH_TOKEN) {
            unsaved.remove(&self.user);
        } else {
            unsaved.insert(self.user.clone());
        }
        self.last_refresh = Some(Refresh { on_disk, newest: newest.clone() });
        tokens.id_token.map(|_| newest).ok_or_else(|| "the provider returned no `id_token`".to_owned())
    }

    /// Builds the error for a failed refresh.
    pub fn refresh_error(&self, reason: &str) -> Error {
        Error::TokenNotRefreshed { user: self.user.clone(), reason: reason.to_owned() }
    }
}

fn setting<'a>(settings: &'a Settings, key: &str) -> Option<&'a str> {
    settings.get(key).map(String::as_str).filter(|value| !value.is_empty())
}

/// Reads the `exp` claim of a JWT. Verifying the signature is the API server's job.
fn expiry(token: &str) -> Option<Timestamp> {
    let claims = URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?;
    let claims: Value = serde_json::from_slice(&claims).ok()?;
    Timestamp::from_second(claims["exp"].as_f64()? as i64).ok()
}
