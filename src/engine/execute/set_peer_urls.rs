//! Sets the URLs at which members reach each other.

use super::{Halt, Run, World, until::SECOND};
use crate::{
    clients::etcd::Change,
    value::{certificate::Side, member::Id},
};

impl<W: World> Run<'_, W> {
    /// Sets the peer URLs of one member, unless etcd already lists exactly these.
    pub(super) async fn set_peer_urls(&mut self, name: &str, peer_urls: &[String]) -> Result<(), Halt> {
        // Write the journal before changing etcd, because a later run would not notice a missed journal update. This
        // order is safe, since the URL is already one of the member's peer URLs.
        if let ([only], Some(recorded)) = (peer_urls, self.journal.members.get_mut(name)) {
            recorded.peer_url.clone_from(only);
            self.write_journal().await?;
        }
        self.retry_transient_failures(SECOND, async |run| {
            let membership = run.wait_for_member_list().await?;
            let at_url = peer_urls.first().and_then(|url| membership.at(url)).map(|member| member.id);
            let id = if at_url.is_some() { at_url } else { run.member_id_in_pod(name).await };
            let Some(member) = membership.members.iter().find(|member| Some(member.id) == id) else {
                return Err(Halt::because(format!("etcd no longer lists {name}")));
            };
            if member.peer_urls == peer_urls {
                return Ok(Ok(()));
            }
            let change = Change::SetPeerUrls(member.id, peer_urls.to_vec());
            let via = run.find_responsive_voter().await?;
            Ok(run.world.change(via, &change).await)
        })
        .await
    }

    /// Asks the member in the pod `name` for its ID. Before an adoption, the peer URL cannot identify a member,
    /// because another tool may have registered it at any address.
    ///
    /// Returns `None` if the journal already has a cluster ID, or if the member does not respond.
    async fn member_id_in_pod(&self, name: &str) -> Option<Id> {
        if self.journal.cluster_id.is_some() {
            return None;
        }
        Some(self.world.status(self.names.ordinal_named(name)?).await.ok()?.member_id)
    }

    /// Fails unless every member's pod was started with peer TLS on or off, as `tls` specifies. Members without a pod
    /// are ignored.
    pub(super) async fn require_peer_tls_setting(&mut self, tls: bool) -> Result<(), Halt> {
        for member in self.wait_for_member_list().await?.members {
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
