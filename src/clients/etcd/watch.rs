//! Watches key changes on one member.
//!
//! We never enable watch fragmentation, because it makes a member take 300 times as long to report a large delete.
//! As a result, a revision is never split across messages.

use std::time::Duration;

use bytes::Bytes;
use futures::stream;
use prost::Message as _;
use tokio::{
    sync::mpsc,
    time::{Instant, timeout},
};
use tonic::{Code, Streaming};

use super::{
    CONNECT_TIMEOUT, Client, Error, READ_DEADLINE, SILENCE,
    http::with_timeout,
    keys::{Record, max_message_bytes},
    proto::{self, watch_client::WatchClient},
};
use crate::value::{
    key::Key,
    limit::{self, Exceeded, Limit},
};

/// How often to send a progress request on an idle watch. etcd ignores these while the watch is catching up.
const PROGRESS_REQUEST_INTERVAL: Duration = Duration::from_millis(100);

/// A put or a delete.
#[derive(Clone, Debug, PartialEq)]
pub struct Written {
    pub is_delete: bool,
    pub record: Record,
    /// The original protobuf encoding of `record`, exactly as etcd produced it.
    pub encoded: Bytes,
}

impl Written {
    /// Returns `None` if `encoded` is not a valid `KeyValue`.
    pub fn decode(is_delete: bool, encoded: Bytes) -> Option<Self> {
        Some(Written { is_delete, record: Record::decode(encoded.clone()).ok()?, encoded })
    }

    /// Returns the record as etcd stores it in its database, where a tombstone contains only the key.
    pub fn stored(&self) -> Bytes {
        if self.is_delete {
            Record { key: self.record.key.clone(), ..Record::default() }.encode_to_vec().into()
        } else {
            self.encoded.clone()
        }
    }
}

/// A notification from a watch.
#[derive(Debug)]
pub enum Watched {
    /// All changes of one or more revisions, in order.
    Changes(Vec<Written>),
    /// Every change up to this revision has been delivered.
    Reached(i64),
}

/// Why a watch has ended.
#[derive(Debug, thiserror::Error)]
pub enum Ended {
    #[error("etcd has compacted its history up to revision {0}")]
    Compacted(i64),
    #[error("cannot read the changes: {}", Exceeded(*.0))]
    TooLarge(Limit),
    #[error("{0}")]
    Failed(#[from] Error),
}

/// An open watch, with a dedicated connection.
pub struct Watch {
    requests: mpsc::Sender<proto::WatchRequest>,
    responses: Streaming<proto::WatchResponse>,
    limit: Limit,
}

impl Client {
    /// Watches a prefix from `start_revision`, inclusive. A future revision is not an error: the watch waits.
    pub(crate) async fn watch(
        &self,
        prefix: &Key,
        start_revision: i64,
        limit: Limit,
    ) -> Result<Watch, Error> {
        let (requests, mut queue) = mpsc::channel(2);
        let (key, range_end) = prefix.prefix_range();
        let create_request = Some(proto::WatchCreateRequest { key, range_end, start_revision });
        drop(requests.try_send(proto::WatchRequest { create_request, progress_request: None }));
        let request =
            self.authenticated_request(stream::poll_fn(move |context| queue.poll_recv(context))).await?;
        let mut client =
            WatchClient::new(self.route.bulk_channel()).max_decoding_message_size(max_message_bytes(limit));
        let opened = async { client.watch(request).await.map_err(Error::from) };
        Ok(Watch {
            requests,
            responses: with_timeout(CONNECT_TIMEOUT + READ_DEADLINE, opened).await?.into_inner(),
            limit,
        })
    }

    /// Calls `each` for every change under `prefix` in the revisions `from..=to`. The member must already have
    /// reached revision `to`.
    pub(crate) async fn for_each_change(
        &self,
        prefix: &Key,
        (from, to): (i64, i64),
        mut each: impl FnMut(Written),
    ) -> Result<(), Ended> {
        if from > to {
            return Ok(());
        }
        let mut watch = self.watch(prefix, from, limit::ETCD_HISTORY).await?;
        loop {
            let reached = match watch.next_or_progress().await? {
                Watched::Reached(revision) => revision,
                Watched::Changes(changes) => {
                    let last = changes.last().map_or(0, |change| change.record.revision);
                    changes.into_iter().filter(|change| change.record.revision <= to).for_each(&mut each);
                    last
                }
            };
            if reached >= to {
                return Ok(());
            }
        }
    }
}

impl Watch {
    /// Waits for the next notification. This method is cancel-safe.
    pub async fn next(&mut self) -> Result<Watched, Ended> {
        let ended = |why: String| Ended::Failed(Error::unreachable(why));
        loop {
            let response = self.responses.message().await.map_err(|status| match status.code() {
                Code::OutOfRange if status.message().contains("too large") => Ended::TooLarge(self.limit),
                _ => Ended::Failed(status.into()),
            })?;
            let proto::WatchResponse { header, created, canceled, compact_revision, cancel_reason, events } =
                response.ok_or_else(|| ended("it has closed the watch".to_owned()))?;
            if compact_revision > 0 {
                return Err(Ended::Compacted(compact_revision));
            }
            if canceled {
                return Err(Error::Refused(cancel_reason).into());
            }
            if created {
                continue;
            }
            if events.is_empty() {
                return Ok(Watched::Reached(header.map_or(0, |header| header.revision)));
            }
            let changes = events.into_iter().map(|event| Written::decode(event.is_delete, event.kv.into()));
            let changes = changes.collect::<Option<_>>().map(Watched::Changes);
            return changes.ok_or_else(|| ended("etcd sent an event that cannot be decoded".to_owned()));
        }
    }

    /// Like `next`, but sends progress requests, so that a watch that has caught up returns `Reached`. Fails if
    /// nothing arrives within `SILENCE`.
    pub async fn next_or_progress(&mut self) -> Result<Watched, Ended> {
        let began = Instant::now();
        while began.elapsed() < SILENCE {
            if let Ok(next) = timeout(PROGRESS_REQUEST_INTERVAL, self.next()).await {
                return next;
            }
            let progress_request = Some(proto::WatchProgressRequest {});
            drop(self.requests.try_send(proto::WatchRequest { create_request: None, progress_request }));
        }
        Err(Error::unreachable(format!("the watch received no response for {} s", SILENCE.as_secs())).into())
    }
}
