//! Bulk key operations: reading a prefix at a given revision, and compare-and-swap writes.

use bytes::Bytes;

use super::{
    CHANGE_DEADLINE, Client, Error, READ_DEADLINE,
    deadlines::PAGE_DEADLINE,
    pages::Pages,
    proto::{self, kv_client::KvClient, lease_client::LeaseClient, request_op::Request},
    response,
};
use crate::value::{
    key::Key,
    limit::{self, Limit},
    member::Id,
};

/// The value of `Compare.target` that compares a key's `mod_revision`.
const MOD_REVISION: i32 = 2;

/// A key and its value, in the `KeyValue` format of etcd's API and database file. Decoding is zero-copy.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Record {
    #[prost(bytes = "bytes", tag = "1")]
    pub key: Bytes,
    /// The revision at which the key was last modified.
    #[prost(int64, tag = "3")]
    pub revision: i64,
    #[prost(bytes = "bytes", tag = "5")]
    pub value: Bytes,
    /// The ID of the key's lease, or 0 if the key has no lease.
    #[prost(int64, tag = "6")]
    pub lease: i64,
}

/// A write that only takes effect if the key has not changed since it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyWrite {
    /// The key.
    pub key: Key,
    /// The new value, or `None` to delete the key.
    pub value: Option<Bytes>,
    /// The key's expected `mod_revision`, or 0 if the key must not exist.
    pub seen: i64,
}

/// Whether a revision can be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    Readable,
    Compacted,
    Future,
}

impl Client {
    /// Returns the cluster ID and the current revision, using a linearizable read.
    pub(crate) async fn cluster_id_and_revision(&self) -> Result<(Id, i64), Error> {
        let header = response::require_header(self.minimal_read(0).await?.header)?;
        Ok((Id(header.cluster_id), header.revision))
    }

    /// Checks whether `revision` is readable, has been compacted, or is in the future.
    pub(crate) async fn check_revision(&self, revision: i64) -> Result<Reach, Error> {
        match self.minimal_read(revision).await {
            Err(Error::Other { message, .. }) if message.contains("has been compacted") => {
                Ok(Reach::Compacted)
            }
            Err(Error::Other { message, .. }) if message.contains("future revision") => Ok(Reach::Future),
            other => other.map(|_| Reach::Readable),
        }
    }

    /// Whether any key has this prefix.
    pub(crate) async fn has_keys(&self, prefix: &Key) -> Result<bool, Error> {
        Ok(self.count_keys(prefix).await? > 0)
    }

    /// Counts the keys with this prefix.
    pub(crate) async fn count_keys(&self, prefix: &Key) -> Result<i64, Error> {
        let (key, range_end) = prefix.prefix_range();
        let message = proto::RangeRequest { key, range_end, limit: 1, ..Default::default() };
        let call = async |channel, request| {
            KvClient::new(channel)
                .max_decoding_message_size(max_message_bytes(limit::ETCD_KEYS))
                .range(request)
                .await
        };
        Ok(self.send_unary(READ_DEADLINE, message, call).await?.count)
    }

    /// Sends the cheapest possible linearizable read. Revision 0 means the current revision.
    async fn minimal_read(&self, revision: i64) -> Result<proto::RangeResponse, Error> {
        let message = proto::RangeRequest { key: vec![0], revision, ..Default::default() };
        let call = async |channel, request| KvClient::new(channel).range(request).await;
        self.send_unary(READ_DEADLINE, message, call).await
    }

    /// Reads the keys under `prefix` at `revision`, and passes them to `each` in key order.
    pub(crate) async fn for_each_key<E: From<Error>>(
        &self,
        prefix: &Key,
        revision: i64,
        mut each: impl FnMut(Record) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut pages = Pages::of(prefix, revision);
        while let Some(message) = pages.request() {
            let call = async |channel, request| {
                KvClient::new(channel)
                    .max_decoding_message_size(max_message_bytes(limit::ETCD_KEYS))
                    .range(request)
                    .await
            };
            let page = self.send_unary(PAGE_DEADLINE, message, call).await?;
            pages.advance(&page);
            for proto::KeyValue { key, mod_revision, value, lease } in page.kvs {
                each(Record { key: key.into(), revision: mod_revision, value: value.into(), lease })?;
            }
        }
        Ok(())
    }

    /// Sends the writes in one request, and returns whether each took effect. Each write is a separate nested
    /// transaction, so a conflict on one key does not block the other writes.
    pub(crate) async fn write_keys(&self, writes: &[KeyWrite]) -> Result<Vec<bool>, Error> {
        let message = proto::TxnRequest {
            compare: Vec::new(),
            success: writes.iter().map(conditional_write).collect(),
        };
        let call = async |channel, request| KvClient::new(channel).txn(request).await;
        let responses = self.send_unary(CHANGE_DEADLINE, message, call).await?.responses;
        if responses.len() != writes.len() {
            return Err(Error::Ambiguous("the response does not match the request".to_owned()));
        }
        Ok(responses.into_iter().map(|response| response.txn.is_some_and(|txn| txn.succeeded)).collect())
    }

    /// Returns a lease's original TTL in seconds, or `None` if the lease no longer exists.
    pub(crate) async fn granted_lease_ttl(&self, lease: i64) -> Result<Option<i64>, Error> {
        let call = async |channel, request| LeaseClient::new(channel).lease_time_to_live(request).await;
        let response =
            self.send_unary(READ_DEADLINE, proto::LeaseTimeToLiveRequest { id: lease }, call).await?;
        Ok((response.granted_ttl > 0).then_some(response.granted_ttl))
    }
}

/// Converts `limit` to a maximum gRPC message size in bytes.
pub(super) fn max_message_bytes(limit: Limit) -> usize {
    usize::try_from(limit.most).unwrap_or(usize::MAX)
}

fn conditional_write(KeyWrite { key: Key(key), value, seen }: &KeyWrite) -> proto::RequestOp {
    let write = match value {
        Some(value) => Request::Put(proto::PutRequest { key: key.clone(), value: value.to_vec(), lease: 0 }),
        None => Request::DeleteRange(proto::DeleteRangeRequest { key: key.clone() }),
    };
    let is_equal =
        proto::Compare { result: 0, target: MOD_REVISION, key: key.clone(), mod_revision: Some(*seen) };
    let success = vec![proto::RequestOp { request: Some(write) }];
    proto::RequestOp { request: Some(Request::Txn(proto::TxnRequest { compare: vec![is_equal], success })) }
}
