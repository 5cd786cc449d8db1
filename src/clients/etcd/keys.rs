//! Many keys at once: reading a prefix as it was at a revision, and writing keys that nobody has changed.

use bytes::Bytes;

use super::{
    CHANGE_DEADLINE, Client, Error, READ_DEADLINE, answer,
    deadlines::PAGE_DEADLINE,
    pages::Pages,
    proto::{self, kv_client::KvClient, lease_client::LeaseClient, request_op::Request},
};
use crate::value::{
    key::Key,
    limit::{self, Limit},
    member::Id,
};

/// The target of a comparison that is a key's last revision.
const MOD_REVISION: i32 = 2;

/// A key with its value: etcd's `KeyValue`, which it also keeps in its database. Decoding one copies nothing.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Record {
    #[prost(bytes = "bytes", tag = "1")]
    pub key: Bytes,
    /// When it was last written.
    #[prost(int64, tag = "3")]
    pub revision: i64,
    #[prost(bytes = "bytes", tag = "5")]
    pub value: Bytes,
    /// 0 for none.
    #[prost(int64, tag = "6")]
    pub lease: i64,
}

/// A write that only happens if its key is still as it was seen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyWrite {
    /// The key.
    pub key: Key,
    /// Its new value; `None` deletes it.
    pub value: Option<Bytes>,
    /// The revision at which it was last written; 0 if it does not exist.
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
    /// The cluster's ID, and its revision as a quorum confirms it.
    pub(crate) async fn revision(&self) -> Result<(Id, i64), Error> {
        let header = answer::header(self.touch(0).await?.header)?;
        Ok((Id(header.cluster_id), header.revision))
    }

    /// Whether etcd has the keys as they were at this revision.
    pub(crate) async fn reach(&self, revision: i64) -> Result<Reach, Error> {
        match self.touch(revision).await {
            Err(Error::Other { message, .. }) if message.contains("has been compacted") => {
                Ok(Reach::Compacted)
            }
            Err(Error::Other { message, .. }) if message.contains("future revision") => Ok(Reach::Future),
            other => other.map(|_| Reach::Readable),
        }
    }

    /// Whether any key has this prefix.
    pub(crate) async fn has_keys(&self, prefix: &Key) -> Result<bool, Error> {
        let (key, range_end) = prefix.range();
        let message = proto::RangeRequest { key, range_end, limit: 1, ..Default::default() };
        let call = async |channel, request| {
            KvClient::new(channel).max_decoding_message_size(most(limit::ETCD_KEYS)).range(request).await
        };
        Ok(self.ask(READ_DEADLINE, message, call).await?.count > 0)
    }

    /// The cheapest linearizable read.
    async fn touch(&self, revision: i64) -> Result<proto::RangeResponse, Error> {
        let message = proto::RangeRequest { key: vec![0], revision, ..Default::default() };
        let call = async |channel, request| KvClient::new(channel).range(request).await;
        self.ask(READ_DEADLINE, message, call).await
    }

    /// Shows each key with a prefix as it was at a revision, in order.
    pub(crate) async fn scan<E: From<Error>>(
        &self,
        prefix: &Key,
        revision: i64,
        mut each: impl FnMut(Record) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut pages = Pages::of(prefix, revision);
        while let Some(message) = pages.request() {
            let call = async |channel, request| {
                KvClient::new(channel).max_decoding_message_size(most(limit::ETCD_KEYS)).range(request).await
            };
            let page = self.ask(PAGE_DEADLINE, message, call).await?;
            pages.advance(&page);
            for proto::KeyValue { key, mod_revision, value, lease } in page.kvs {
                each(Record { key: key.into(), revision: mod_revision, value: value.into(), lease })?;
            }
        }
        Ok(())
    }

    /// Sends these writes in one request, and says of each whether it happened. Each is a transaction of
    /// its own within that request, so that one which is refused does not stop the others.
    pub(crate) async fn write_keys(&self, writes: &[KeyWrite]) -> Result<Vec<bool>, Error> {
        let message =
            proto::TxnRequest { compare: Vec::new(), success: writes.iter().map(if_unchanged).collect() };
        let call = async |channel, request| KvClient::new(channel).txn(request).await;
        let answers = self.ask(CHANGE_DEADLINE, message, call).await?.responses;
        if answers.len() != writes.len() {
            return Err(Error::Ambiguous("the response does not match the request".to_owned()));
        }
        Ok(answers.into_iter().map(|one| one.txn.is_some_and(|txn| txn.succeeded)).collect())
    }

    /// For how many seconds a lease was granted; `None` if it has ended.
    pub(crate) async fn granted(&self, lease: i64) -> Result<Option<i64>, Error> {
        let call = async |channel, request| LeaseClient::new(channel).lease_time_to_live(request).await;
        let answer = self.ask(READ_DEADLINE, proto::LeaseTimeToLiveRequest { id: lease }, call).await?;
        Ok((answer.granted_ttl > 0).then_some(answer.granted_ttl))
    }
}

/// The size of the largest message with keys.
pub(super) fn most(limit: Limit) -> usize {
    usize::try_from(limit.most).unwrap_or(usize::MAX)
}

fn if_unchanged(KeyWrite { key: Key(key), value, seen }: &KeyWrite) -> proto::RequestOp {
    let write = match value {
        Some(value) => Request::Put(proto::PutRequest { key: key.clone(), value: value.to_vec(), lease: 0 }),
        None => Request::DeleteRange(proto::DeleteRangeRequest { key: key.clone() }),
    };
    let is_equal =
        proto::Compare { result: 0, target: MOD_REVISION, key: key.clone(), mod_revision: Some(*seen) };
    let success = vec![proto::RequestOp { request: Some(write) }];
    proto::RequestOp { request: Some(Request::Txn(proto::TxnRequest { compare: vec![is_equal], success })) }
}
