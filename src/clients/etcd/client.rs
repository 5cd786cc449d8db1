//! The `Client` type and its basic gRPC requests.

use std::time::Duration;

use futures::TryFutureExt as _;
use tonic::{Request, Response, transport::Channel};

use super::{
    CHANGE_DEADLINE, CONNECT_TIMEOUT, Dial, Entry, Error, Hello, READ_DEADLINE, STATUS_DEADLINE,
    channel::Route,
    deadlines::{HASH_DEADLINE, LONG_DEADLINE},
    http::with_timeout,
    login::Login,
    proto::{
        self, cluster_client::ClusterClient, downgrade_request::DowngradeAction, kv_client::KvClient,
        lease_client::LeaseClient, maintenance_client::MaintenanceClient,
    },
    response,
    tls::Tls,
};
use crate::value::{
    certificate::Credentials,
    member::{Alarm, DataHash, Id, Membership, Status},
    version::Version,
};

/// A client for one member. It connects on the first request, and reconnects if the connection is lost. A request
/// is only retried if etcd rejects its auth token. Clones share the connection.
///
/// Deadlines start once the connection is established; see
/// [`CONNECT_TIMEOUT`].
#[derive(Clone, Debug)]
pub struct Client {
    channel: Channel,
    pub(super) route: Route,
    login: Option<Login>,
}

impl Client {
    /// Creates a TLS client, which presents its certificate if the member asks for one. The member's certificate
    /// must be valid for `server_name`, the DNS name of its pod, regardless of where `dial` connects.
    ///
    /// Call this within a tokio runtime, like [`plain`](Client::plain).
    pub fn new(server_name: &str, dial: Dial, credentials: &Credentials) -> Result<Client, Error> {
        let tls = Tls::new(server_name, credentials)?;
        Ok(Client::from_route(Route::new(server_name, dial, Some(tls))?, None))
    }

    /// Creates a client for a member without TLS. If auth is enabled, pass the password of `root`.
    pub fn plain(server_name: &str, dial: Dial, password: Option<String>) -> Result<Client, Error> {
        Ok(Client::from_route(Route::new(server_name, dial, None)?, password.map(Login::new)))
    }

    pub(super) fn from_route(route: Route, login: Option<Login>) -> Client {
        Client { channel: route.channel(), route, login }
    }

    /// Sets the other members, by server name. If this member is a learner, the client logs in through one of them.
    /// Has no effect on a client without a password.
    pub fn among(mut self, others: impl IntoIterator<Item = (String, Dial)>) -> Result<Client, Error> {
        if let Some(login) = &mut self.login {
            let channels =
                others.into_iter().map(|(name, dial)| Ok(Route::new(&name, dial, None)?.channel()));
            login.others = channels.collect::<Result<_, Error>>()?;
        }
        Ok(self)
    }

    /// Returns the certificate and CA names that the member sent in the last TLS handshake.
    pub fn hello(&self) -> Hello {
        self.route.tls.as_ref().map_or_default(Tls::last_hello)
    }

    /// Returns the member's status. Works on learners too.
    pub async fn status(&self) -> Result<Status, Error> {
        let call = async |channel, request| MaintenanceClient::new(channel).status(request).await;
        response::parse_status(self.send_unary(STATUS_DEADLINE, proto::StatusRequest {}, call).await?)
    }

    /// Lists the members. A linearizable request only succeeds if there is a quorum. Otherwise the member returns
    /// its local list, which may be stale.
    pub async fn members(&self, linearizable: bool) -> Result<Membership, Error> {
        if linearizable {
            self.status_and_members().await.1
        } else {
            self.list_members(proto::MemberListRequest { linearizable: false }).await
        }
    }

    /// Fetches the status and a linearizable member list concurrently.
    ///
    /// Before 3.5, etcd returns the list even without a quorum. If such a member reports no leader, the list is
    /// replaced with [`Error::NoLeader`].
    pub async fn status_and_members(&self) -> (Result<Status, Error>, Result<Membership, Error>) {
        match tokio::join!(self.status(), self.list_members(proto::MemberListRequest { linearizable: true }))
        {
            (Ok(status), Ok(_)) if is_leaderless_before_3_5(&status) => (Ok(status), Err(Error::NoLeader)),
            both => both,
        }
    }

    async fn list_members(&self, message: proto::MemberListRequest) -> Result<Membership, Error> {
        let call = async |channel, request| ClusterClient::new(channel).member_list(request).await;
        response::parse_membership(self.send_unary(READ_DEADLINE, message, call).await?)
    }

    /// Lists the active alarms of all members. Needs a quorum, because etcd sends even this read through Raft.
    pub async fn alarms(&self) -> Result<Vec<Alarm>, Error> {
        let message = proto::AlarmRequest {
            action: proto::alarm_request::AlarmAction::Get.into(),
            member_id: 0,
            alarm: proto::AlarmType::None.into(),
        };
        let call = async |channel, request| MaintenanceClient::new(channel).alarm(request).await;
        Ok(response::parse_alarms(self.send_unary(READ_DEADLINE, message, call).await?))
    }

    /// Returns the hash of this member's keys up to `revision`. This is slow, as the member reads all its data.
    pub async fn hash(&self, revision: i64) -> Result<DataHash, Error> {
        let message = proto::HashKvRequest { revision };
        let call = async |channel, request| MaintenanceClient::new(channel).hash_kv(request).await;
        let proto::HashKvResponse { hash, compact_revision, .. } =
            self.send_unary(HASH_DEADLINE, message, call).await?;
        Ok(DataHash { hash, compacted: compact_revision })
    }

    /// Returns the hash of all of this member's keys, once it has applied the alarms that are raised.
    pub async fn hash_after_alarms(&self) -> Result<DataHash, Error> {
        self.alarms().await?;
        self.hash(0).await
    }

    /// Disarms an alarm of a member; does nothing if it is not active.
    pub async fn disarm(&self, alarm: &Alarm) -> Result<(), Error> {
        self.change_alarm(proto::alarm_request::AlarmAction::Deactivate, alarm).await
    }

    /// Raises an alarm; does nothing if it is active.
    pub async fn raise_alarm(&self, alarm: &Alarm) -> Result<(), Error> {
        self.change_alarm(proto::alarm_request::AlarmAction::Activate, alarm).await
    }

    async fn change_alarm(
        &self,
        action: proto::alarm_request::AlarmAction,
        alarm: &Alarm,
    ) -> Result<(), Error> {
        let message = proto::AlarmRequest {
            action: action.into(),
            member_id: alarm.member_id.0,
            alarm: response::alarm_number(&alarm.name)?,
        };
        let call = async |channel, request| MaintenanceClient::new(channel).alarm(request).await;
        self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
    }

    /// Adds a learner that will start at this peer URL; returns its ID.
    pub async fn add_learner(&self, peer_url: &str) -> Result<Id, Error> {
        let message = proto::MemberAddRequest { peer_urls: vec![peer_url.to_owned()], is_learner: true };
        let call = async |channel, request| ClusterClient::new(channel).member_add(request).await;
        response::added_member_id(self.send_unary(CHANGE_DEADLINE, message, call).await?)
    }

    /// Promotes a learner to a voter. etcd forwards this to the leader.
    pub async fn promote(&self, id: Id) -> Result<(), Error> {
        let message = proto::MemberPromoteRequest { id: id.0 };
        let call = async |channel, request| ClusterClient::new(channel).member_promote(request).await;
        self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
    }

    /// Removes a member. Its ID is never accepted again, and its data directory
    /// can no longer be used.
    pub async fn remove(&self, id: Id) -> Result<(), Error> {
        let message = proto::MemberRemoveRequest { id: id.0 };
        let call = async |channel, request| ClusterClient::new(channel).member_remove(request).await;
        self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
    }

    /// Sets the peer URLs of member `id`. If one URL fails, the other members try the next URL.
    pub async fn set_peer_urls(&self, id: Id, peer_urls: &[String]) -> Result<(), Error> {
        let message = proto::MemberUpdateRequest { id: id.0, peer_urls: peer_urls.to_vec() };
        let call = async |channel, request| ClusterClient::new(channel).member_update(request).await;
        self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
    }

    /// Transfers leadership to a voter. Must be sent to the leader. If the target is down, the call blocks until
    /// the deadline, and pending Raft proposals are dropped.
    pub async fn move_leader(&self, to: Id) -> Result<(), Error> {
        let message = proto::MoveLeaderRequest { target_id: to.0 };
        let call = async |channel, request| MaintenanceClient::new(channel).move_leader(request).await;
        self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
    }

    /// Compacts the history up to the current revision, and waits until the old values are physically deleted.
    /// Succeeds if that revision is already compacted.
    pub async fn compact(&self) -> Result<(), Error> {
        let revision = self.status().await?.revision;
        let message = proto::CompactionRequest { revision, physical: true };
        let call = async |channel, request| KvClient::new(channel).compact(request).await;
        match self.send_unary(LONG_DEADLINE, message, call).await {
            Err(Error::Other { message, .. }) if message.contains("has been compacted") => Ok(()),
            done => done.map(drop),
        }
    }

    /// Rewrites this member's database to release free space. The member is unavailable until it finishes, which
    /// takes longer the more data there is.
    pub async fn defragment(&self) -> Result<(), Error> {
        let call = async |channel, request| MaintenanceClient::new(channel).defragment(request).await;
        self.send_unary(LONG_DEADLINE, proto::DefragmentRequest {}, call).await.map(drop)
    }

    /// Enables a downgrade to version `to`, or cancels the downgrade if `to` is `None`.
    pub async fn downgrade(&self, to: Option<&str>) -> Result<(), Error> {
        let action = if to.is_some() { DowngradeAction::Enable } else { DowngradeAction::Cancel };
        let version = to.unwrap_or_default().to_owned();
        let message = proto::DowngradeRequest { action: action.into(), version };
        let call = async |channel, request| MaintenanceClient::new(channel).downgrade(request).await;
        self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
    }

    /// Grants a lease and returns its ID.
    ///
    /// This is the cheapest way to append to the Raft log without changing a key. The response does not include the
    /// entry's index. For an upper bound, read `raft_index` from the same member's [`status`] afterwards.
    ///
    /// [`status`]: Client::status
    pub async fn grant_lease(&self, ttl_seconds: i64) -> Result<i64, Error> {
        // ID 0 tells etcd to choose the lease ID.
        let message = proto::LeaseGrantRequest { ttl: ttl_seconds, id: 0 };
        let call = async |channel, request| LeaseClient::new(channel).lease_grant(request).await;
        Ok(self.send_unary(CHANGE_DEADLINE, message, call).await?.id)
    }

    /// Stores a value; returns the revision at which it was written.
    pub async fn put(&self, key: impl Into<Vec<u8>>, value: impl Into<Vec<u8>>) -> Result<i64, Error> {
        let message = proto::PutRequest { key: key.into(), value: value.into(), lease: 0 };
        let call = async |channel, request| KvClient::new(channel).put(request).await;
        let response = self.send_unary(CHANGE_DEADLINE, message, call).await?;
        Ok(response::require_header(response.header)?.revision)
    }

    /// Reads one key. A linearizable read needs a quorum. A serializable read returns the member's local value, and
    /// is the only kind that a learner serves.
    pub async fn get(&self, key: impl Into<Vec<u8>>, linearizable: bool) -> Result<Option<Entry>, Error> {
        let message =
            proto::RangeRequest { key: key.into(), serializable: !linearizable, ..Default::default() };
        let call = async |channel, request| KvClient::new(channel).range(request).await;
        Ok(response::first_entry(self.send_unary(READ_DEADLINE, message, call).await?))
    }

    /// Sends a unary request. If etcd rejects the auth token, logs in again and retries once.
    ///
    /// `deadline` is passed on to etcd, and limits the wait for the start of the response. The whole call,
    /// including connecting, is limited to `CONNECT_TIMEOUT + deadline`.
    pub(super) async fn send_unary<M: Clone, A>(
        &self,
        deadline: Duration,
        message: M,
        call: impl AsyncFnOnce(Channel, Request<M>) -> Result<Response<A>, tonic::Status> + Clone,
    ) -> Result<A, Error> {
        let retry = self.login.is_some().then(|| (message.clone(), call.clone()));
        match (self.send_unary_once(deadline, message, call).await, retry) {
            // etcd did not execute the request, so even a write is safe to retry.
            (Err(error), Some((message, call))) if error.is_stale_token() => {
                self.forget_token().await;
                Box::pin(self.send_unary_once(deadline, message, call)).await
            }
            (response, _) => response,
        }
    }

    /// Makes the next request log in again.
    pub(super) async fn forget_token(&self) {
        if let Some(login) = &self.login {
            login.forget().await;
        }
    }

    async fn send_unary_once<M, A>(
        &self,
        deadline: Duration,
        message: M,
        call: impl AsyncFnOnce(Channel, Request<M>) -> Result<Response<A>, tonic::Status>,
    ) -> Result<A, Error> {
        let mut request = self.authenticated_request(message).await?;
        request.set_timeout(deadline);
        let response = call(self.channel.clone(), request)
            .map_err(|status| Error::from_request_with_deadline(status, deadline));
        Ok(with_timeout(CONNECT_TIMEOUT + deadline, response).await?.into_inner())
    }

    /// Wraps `message` in a request, and attaches an auth token if one is needed.
    pub(super) async fn authenticated_request<M>(&self, message: M) -> Result<Request<M>, Error> {
        let mut request = Request::new(message);
        if let Some(login) = &self.login
            && let Some(token) = login.token(self.channel.clone()).await?
        {
            request.metadata_mut().insert("token", token);
        }
        Ok(request)
    }
}

/// Returns true if the member has no leader and is older than 3.5. Those versions ignore `linearizable`, and return
/// their local member list.
fn is_leaderless_before_3_5(status: &Status) -> bool {
    status.leader.0 == 0 && status.version.parse().is_ok_and(Version::is_before_3_5)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    #[test]
    fn member_list_counts_as_local_only_from_a_leaderless_member_before_3_5() {
        for (version, leader, expected) in [("3.4.23", 0, true), ("3.4.23", 1, false), ("3.5.0", 0, false)] {
            let header = Some(proto::ResponseHeader::default());
            let response =
                proto::StatusResponse { header, version: version.into(), leader, ..Default::default() };
            assert_eq!(
                is_leaderless_before_3_5(&response::parse_status(response).unwrap()),
                expected,
                "{version} {leader}"
            );
        }
    }

    /// This is a compile-time check. The futures are never polled.
    #[tokio::test]
    async fn client_and_request_futures_are_send() {
        fn assert_send<T: Send>(_: T) {}
        let dial: Dial = Arc::new(|| Box::pin(std::future::pending()));
        let client = Client::plain("orders-0", dial, None).unwrap();
        assert_send(client.clone());
        assert_send(client.status());
        assert_send(client.members(true));
        assert_send(client.alarms());
        assert_send(client.disarm(&Alarm { member_id: Id(1), name: "NOSPACE".to_owned() }));
        assert_send(client.add_learner("http://a:2380"));
        assert_send(client.promote(Id(1)));
        assert_send(client.remove(Id(1)));
        assert_send(client.snapshot());
        assert_send(client.move_leader(Id(1)));
        assert_send(client.grant_lease(5));
        assert_send(client.put("key", "value"));
        assert_send(client.get("key", true));
    }
}
