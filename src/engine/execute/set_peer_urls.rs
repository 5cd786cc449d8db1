//! Sets the URLs at which members reach each other.

use super::{Halt, Run, World, until::SECOND};
use crate::{
    clients::etcd::Change,
    value::{certificate::Side, member::Id},
};

impl<W: World> Run<'_, W> {
    /// Sets the peer URLs of one member, unless etcd already lists exactly these.
    pub(super) async fn set_peer_urls(&mut self, name: &str, peer_urls: &[String]) -> Result<(), Halt> {
        // The journal is written before etcd is changed, because no later run would notice that this write is
        // missing. That is safe, since etcd already lists this URL among the member's.
        if let ([only], Some(recorded)) = (peer_urls, self.journal.members.get_mut(name)) {
            recorded.peer_url.clone_from(only);
            self.write_journal().await?;
        }
        self.repeated(SECOND, async |run| {
            let membership = run.list().await?;
            let at_url = peer_urls.first().and_then(|url| membership.at(url)).map(|member| member.id);
            let id = if at_url.is_some() { at_url } else { run.member_id_in_pod(name).await };
            let Some(member) = membership.members.iter().find(|member| Some(member.id) == id) else {
                return Err(Halt::because(format!("etcd no longer lists {name}")));
            };
            if member.peer_urls == peer_urls {
                return Ok(Ok(()));
            }
            let change = Change::SetPeerUrls(member.id, peer_urls.to_vec());
            let via = run.via().await?;
            Ok(run.world.change(via, &change).await)
        })
        .await
    }

    /// The ID of the member that answers in the pod with this name. Before an adoption, another tool may have
    /// listed the member at any address, so its peer URL does not identify it. `None` once a cluster is recorded,
    /// or if the member does not answer.
    async fn member_id_in_pod(&self, name: &str) -> Option<Id> {
        if self.journal.cluster_id.is_some() {
            return None;
        }
        Some(self.world.status(self.names.ordinal_named(name)?).await.ok()?.member_id)
    }

    /// Fails unless the pod of every listed member was started with TLS between members (`tls` is `true`), or every
    /// such pod without. A member without a pod passes.
    pub(super) async fn peers_speak(&mut self, tls: bool) -> Result<(), Halt> {
        for member in self.list().await?.members {
            let Some(ordinal) = self.names.ordinal(&member) else { continue };
            let pod = self.pod(ordinal).await?;
            if pod.is_some_and(|pod| pod.plain.contains(&Side::Peer) == tls) {
                let how = if tls { "with" } else { "without" };
                let name = self.names.member(ordinal);
                return Err(Halt::because(format!(
                    "{name} has not restarted {how} peer TLS yet: plan again"
                )));
            }
        }
        Ok(())
    }
}
