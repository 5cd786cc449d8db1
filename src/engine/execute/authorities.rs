//! Which authorities members have loaded, and who signed the certificates that they present.

use std::time::Duration;

use super::{Halt, Run, World, awaited::Missing};
use crate::value::certificate::{Handshake, Side};

/// How often members are asked: each logs each question as a rejected connection.
const SELDOM: Duration = Duration::from_secs(5);

impl<W: World> Run<'_, W> {
    /// Fails unless every member has loaded this authority.
    pub(super) async fn accepts(&mut self, side: Side, authority: &str) -> Result<(), Halt> {
        let has_loaded = |handshake: &Handshake| {
            handshake.accepts.as_ref().is_none_or(|names| names.iter().any(|name| name == authority))
        };
        match self.first_that_lacks(side, has_loaded).await? {
            Some(ordinal) => {
                let name = self.names.member(ordinal);
                Err(Halt::because(format!("{name} has not loaded the CA `{authority}`")))
            }
            None => Ok(()),
        }
    }

    /// The first member that does not present a certificate that this authority signed.
    pub(super) async fn not_presented(&mut self, side: Side, authority: &str) -> Result<Missing, Halt> {
        let presents = |handshake: &Handshake| handshake.issuer.as_deref().is_none_or(|issuer| issuer == authority);
        let Some(ordinal) = self.first_that_lacks(side, presents).await? else { return Ok(None) };
        self.pause(SELDOM).await?;
        let name = self.names.member(ordinal);
        Ok(Some((ordinal, format!("{name} to present a certificate that `{authority}` signed"))))
    }

    /// The first member for which this does not hold, or that does not answer. Members
    /// without TLS are left out.
    async fn first_that_lacks(
        &mut self,
        side: Side,
        holds: impl Fn(&Handshake) -> bool,
    ) -> Result<Option<usize>, Halt> {
        for member in self.list().await?.members {
            let Some(ordinal) = self.names.ordinal(&member) else { continue };
            if self.pod(ordinal).await?.is_some_and(|pod| pod.plain.contains(&side)) {
                continue;
            }
            if !self.world.handshake(ordinal, side).await.is_some_and(|handshake| holds(&handshake)) {
                return Ok(Some(ordinal));
            }
        }
        Ok(None)
    }
}
