//! The source of a move, as etcdctl's variables name it. Nothing of them is stored or shown but the endpoints.

use std::{env, io, sync::Arc};

use futures::{FutureExt as _, future::join_all};
use http::Uri;
use tokio::net::TcpStream;

use super::{
    CHANGE_DEADLINE, Client, Credentials, Dial, Error, READ_DEADLINE, Stream,
    channel::Route,
    login::Login,
    proto::{self, auth_client::AuthClient, maintenance_client::MaintenanceClient},
    tls::Tls,
};
use crate::{
    clients::input,
    value::{
        canonical::sha256,
        limit,
        member::{DataHash, Id},
        object::ObjectKey,
        source::{Fence, Position, SourceReading, UNNAMED},
        version::Version,
    },
};

/// Its endpoints, each with a client.
pub struct Source(Vec<(String, Client)>);

/// Connects to `HOST:PORT`.
pub fn dial_tcp(address: String) -> Dial {
    Arc::new(move || {
        let address = address.clone();
        async move {
            let stream = TcpStream::connect(address).await?;
            stream.set_nodelay(true)?;
            Ok::<Box<dyn Stream>, io::Error>(Box::new(stream))
        }
        .boxed()
    })
}

fn variable(name: &str) -> Option<String> {
    env::var(name).ok().filter(|value| !value.is_empty())
}

fn file(name: &str) -> Result<Option<String>, String> {
    let read = variable(name).map(|path| input::text(path, limit::CREDENTIAL)).transpose();
    read.map_err(|error| format!("the file in {name} cannot be read: {error}"))
}

fn login() -> Result<Option<Login>, String> {
    let Some(user) = variable("ETCDCTL_USER") else { return Ok(None) };
    let password = variable("ETCDCTL_PASSWORD");
    let both = password.as_deref().map(|password| (user.as_str(), password)).or(user.split_once(':'));
    let (user, password) = both.ok_or("ETCDCTL_USER has no password, and ETCDCTL_PASSWORD is not set")?;
    Ok(Some(Login::of(user, password.to_owned())))
}

fn client(endpoint: &str) -> Result<Client, String> {
    let url = endpoint.parse::<Uri>().ok().filter(|url| url.host().is_some() && !endpoint.contains('@'));
    let url = url.ok_or("ETCDCTL_ENDPOINTS has something else than https://HOST:PORT or http://HOST:PORT")?;
    let (host, authority) = (url.host().unwrap_or_default(), file("ETCDCTL_CACERT")?);
    let name = variable("ESTACK_SOURCE_NAME").unwrap_or_else(|| host.trim_matches(['[', ']']).to_owned());
    let has_tls = url.scheme_str().map_or(authority.is_some(), |scheme| scheme != "http");
    let tls = match (authority, file("ETCDCTL_CERT")?, file("ETCDCTL_KEY")?) {
        _ if !has_tls => None,
        (None, ..) => return Err("ETCDCTL_CACERT is not set".to_owned()),
        (Some(ca_pem), None, None) => Some(Tls::with(&name, Some(&ca_pem), None)),
        (Some(ca_pem), Some(certificate_pem), Some(key_pem)) => {
            Some(Tls::new(&name, &Credentials { ca_pem, certificate_pem, key_pem, next: None }))
        }
        _ => return Err("only one of ETCDCTL_CERT and ETCDCTL_KEY is set".to_owned()),
    };
    let dial = dial_tcp(format!("{host}:{}", url.port_u16().unwrap_or(2379)));
    let route = tls.transpose().and_then(|tls| Route::new(host, dial, tls));
    Ok(Client::over(route.map_err(|error| error.to_string())?, login()?))
}

impl Source {
    /// Without ETCDCTL_ENDPOINTS it has none: etcdctl's default could be any etcd on this machine.
    pub fn from_environment() -> Result<Self, String> {
        let all = variable("ETCDCTL_ENDPOINTS").unwrap_or_default();
        let all = all.split(',').map(str::trim).filter(|endpoint| !endpoint.is_empty());
        all.map(|endpoint| Ok((endpoint.to_owned(), client(endpoint)?))).collect::<Result<_, _>>().map(Source)
    }

    /// All that a plan needs. `journal` and `uid` are what the stack's own Kubernetes would have stored.
    pub async fn read(&self, journal: &ObjectKey, uid: Option<&String>) -> Result<SourceReading, String> {
        let ask = async |index: usize| {
            let (endpoint, client) = &self.0[index];
            (endpoint.clone(), client.status().await.map_err(|error| error.to_string()))
        };
        let endpoints = join_all((0..self.0.len()).map(ask)).await;
        let Some(first) = endpoints.iter().position(|(_, status)| status.is_ok()) else {
            let why =
                endpoints.into_iter().find_map(|(url, status)| Some(format!("{url}: {}", status.err()?)));
            return Err(why.unwrap_or_else(|| UNNAMED.to_owned()));
        };
        let (url, client) = &self.0[first];
        let key = format!(
            "/registry/configmaps/{}/{}",
            journal.namespace.as_deref().unwrap_or_default(),
            journal.name
        );
        let (list, alarms, auth, journal, system) = tokio::try_join!(
            client.members(true),
            client.alarms(),
            client.auth_before_3_5(),
            client.get(key, true),
            client.get("/registry/namespaces/kube-system", true)
        )
        .map_err(|error| format!("{url}: {error}"))?;
        let is_ours = system.zip(uid).map(|(found, uid)| String::from_utf8_lossy(&found.value).contains(uid));
        Ok(SourceReading {
            endpoints,
            members: list.members.into_iter().map(|member| (member.id, member.name)).collect(),
            alarms,
            has_auth: auth.enabled,
            stores_kubernetes: journal.is_some() || is_ours == Some(true),
        })
    }

    /// A member of this cluster that has caught up with a quorum, and the revision.
    pub async fn member(&self, cluster_id: Id) -> Result<(&Client, i64), Error> {
        let mut why = Error::Unusable(UNNAMED.to_owned());
        for (_, client) in &self.0 {
            match client.revision().await {
                Ok((id, revision)) if id == cluster_id => return Ok((client, revision)),
                other => why = other.err().unwrap_or(Error::ClusterIdMismatch),
            }
        }
        Err(why)
    }

    /// The endpoints at which a member still runs. Nobody logs in, because that needs a quorum.
    pub async fn running(&self) -> Vec<String> {
        let ask = async |(endpoint, client): &(String, Client)| {
            let status = Client::over(client.route.clone(), None).status().await;
            (!matches!(status, Err(Error::Unreachable(_) | Error::Ambiguous(_)))).then(|| endpoint.clone())
        };
        join_all(self.0.iter().map(ask)).await.into_iter().flatten().collect()
    }

    /// Raises the fence, or lifts it.
    pub async fn fence(&self, fence: Fence, is_raised: bool) -> Result<(), Error> {
        let (client, _) = self.member(fence.cluster_id).await?;
        // etcd ignores an alarm that it lists already, even if that has lost its effect.
        if !is_raised || !refuses_writes(client).await? {
            client.disarm(&fence.alarm()).await?;
        }
        let message = proto::AlarmRequest {
            action: proto::alarm_request::AlarmAction::Activate.into(),
            member_id: fence.member_id.0,
            alarm: proto::AlarmType::Corrupt.into(),
        };
        let call = async |channel, request| MaintenanceClient::new(channel).alarm(request).await;
        if is_raised { client.ask(CHANGE_DEADLINE, message, call).await.map(drop) } else { Ok(()) }
    }

    /// The fence is tried first, so that the revision is the last one if it holds.
    pub async fn position(&self, cluster_id: Id) -> Result<Position, Error> {
        let (client, _) = self.member(cluster_id).await?;
        let is_fenced = refuses_writes(client).await?;
        // A member before 3.5 crashes on the request for the auth revision. All have the same minor version.
        let auth = if client.status().await?.version.parse().is_ok_and(|it: Version| !it.is_before_3_5()) {
            let call = async |channel, request| AuthClient::new(channel).auth_status(request).await;
            let status = client.ask(READ_DEADLINE, proto::AuthStatusRequest {}, call).await?;
            format!("{} {}", status.enabled, status.auth_revision)
        } else {
            sha256(&format!("{:?}", client.auth_before_3_5().await?).into())
        };
        Ok(Position { revision: client.revision().await?.1, auth, is_fenced })
    }

    /// The hash of all data, from each member once it has caught up.
    pub async fn hashes(&self) -> Result<Vec<DataHash>, Error> {
        let ask = async |(_, client): &(String, Client)| {
            client.revision().await?;
            client.hash(0).await
        };
        join_all(self.0.iter().map(ask)).await.into_iter().collect()
    }
}

/// The list of alarms does not say: before 3.6, `NOSPACE` lifts `CORRUPT`, and leaves it listed.
async fn refuses_writes(client: &Client) -> Result<bool, Error> {
    match client.grant_lease(5).await {
        Err(Error::Corrupt) => Ok(true),
        Ok(_) | Err(Error::NoSpace) => Ok(false),
        Err(error) => Err(error),
    }
}
