//! Asks the running members which authorities they have loaded, and which authority signed the certificates that
//! they present. A rotation needs both answers before it continues, and a TLS handshake gives them.

use std::time::Duration;

use super::{Halt, Run, World, awaited::Missing};
use crate::value::{
    certificate::{Handshake, Side},
    shell::backquoted,
};

/// The pause between two rounds of handshakes. It is long because a member logs each handshake as a rejected
/// connection.
const SELDOM: Duration = Duration::from_secs(5);

impl<W: World> Run<'_, W> {
    /// Fails unless every member has loaded this authority: a member that has not would reject the certificates
    /// that the authority signs. A member that asks for no client certificate passes.
    pub(super) async fn accepts(&mut self, side: Side, authority: &str) -> Result<(), Halt> {
        let has_loaded = |handshake: &Handshake| {
            handshake.accepts.as_ref().is_none_or(|names| names.iter().any(|name| name == authority))
        };
        match self.first_that_lacks(side, has_loaded).await? {
            Some(ordinal) => {
                let name = self.names.member(ordinal);
                Err(Halt::because(format!("{name} has not loaded the CA {}", backquoted(authority))))
            }
            None => Ok(()),
        }
    }

    /// The first member that does not answer, or presents a certificate that another authority signed. `None` if
    /// there is no such member.
    pub(super) async fn not_presented(&mut self, side: Side, authority: &str) -> Result<Missing, Halt> {
        let presents =
            |handshake: &Handshake| handshake.issuer.as_deref().is_none_or(|issuer| issuer == authority);
        let Some(ordinal) = self.first_that_lacks(side, presents).await? else { return Ok(None) };
        self.pause(SELDOM).await?;
        let name = self.names.member(ordinal);
        Ok(Some((ordinal, format!("{name} to present a certificate that {} signed", backquoted(authority)))))
    }

    /// The ordinal of the first listed member that does not answer, or whose handshake does not satisfy `holds`.
    /// Members without TLS on this side are left out. `None` if all other members pass.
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
