//! Password authentication, used for members without TLS (as `root`) and for the source of a move.

use std::{
    fmt,
    sync::Arc,
    time::{Duration, Instant},
};

use futures::{StreamExt, stream::FuturesUnordered};
use tokio::sync::Mutex;
use tonic::{
    Request,
    metadata::{Ascii, MetadataValue},
    transport::Channel,
};

use super::{
    Error,
    proto::{AuthenticateRequest, auth_client::AuthClient},
};
use crate::value::access::ROOT;

/// How long a token is reused. By default, etcd expires tokens after 5 minutes.
const TOKEN_CACHE_TTL: Duration = Duration::from_secs(60);

type Token = MetadataValue<Ascii>;

/// A user's credentials and cached auth token.
#[derive(Clone)]
pub(super) struct Login {
    user: String,
    password: String,
    /// The other members. A learner accepts a token, but only a voter can issue one.
    pub others: Vec<Channel>,
    token: Arc<Mutex<Option<(Token, Instant)>>>,
}

impl fmt::Debug for Login {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Login")
    }
}

impl Login {
    pub fn new(password: String) -> Login {
        Login::of(ROOT, password)
    }

    pub fn of(user: &str, password: String) -> Login {
        Login { user: user.to_owned(), password, others: Vec::new(), token: Arc::default() }
    }

    /// Returns the cached token, or logs in to get a new one. Returns `None` if auth is disabled.
    pub async fn token(&self, channel: Channel) -> Result<Option<Token>, Error> {
        let mut cached = self.token.lock().await;
        if let Some((token, issued_at)) = cached.as_ref()
            && issued_at.elapsed() < TOKEN_CACHE_TTL
        {
            return Ok(Some(token.clone()));
        }
        let token = match self.authenticate(channel).await {
            Err(Error::RpcNotSupportedForLearner) => self.log_in_at_a_voter().await?,
            response => response?,
        };
        *cached = token.clone().map(|token| (token, Instant::now()));
        Ok(token)
    }

    pub async fn forget(&self) {
        *self.token.lock().await = None;
    }

    /// Tries all other members concurrently. `others` covers every possible ordinal, and most ordinals have no pod.
    /// So errors other than `Refused` are ignored.
    async fn log_in_at_a_voter(&self) -> Result<Option<Token>, Error> {
        let mut responses: FuturesUnordered<_> =
            self.others.iter().map(|other| self.authenticate(other.clone())).collect();
        while let Some(response) = responses.next().await {
            if matches!(response, Ok(_) | Err(Error::Refused(_))) {
                return response;
            }
        }
        Err(Error::unreachable(
            "the member is a learner and cannot verify passwords, and no voting member responded",
        ))
    }

    async fn authenticate(&self, channel: Channel) -> Result<Option<Token>, Error> {
        let message = AuthenticateRequest { name: self.user.clone(), password: self.password.clone() };
        let mut request = Request::new(message);
        request.set_timeout(super::READ_DEADLINE);
        let response = match AuthClient::new(channel).authenticate(request).await {
            Ok(response) => response.into_inner(),
            Err(status) if status.message().ends_with("authentication is not enabled") => return Ok(None),
            Err(status) => return Err(Error::from_request_with_deadline(status, super::READ_DEADLINE)),
        };
        let token = Token::try_from(response.token)
            .map_err(|_| Error::Unusable("the token is not ASCII text".to_owned()))?;
        Ok(Some(token))
    }
}
