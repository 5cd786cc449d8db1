//! Uses TLS handshakes to find out which CAs the running members trust, and which CA signed their certificates. A CA
//! rotation checks both before it moves on.

use std::time::Duration;

use super::{Halt, Run, World, awaited::Missing};
use crate::value::certificate::{Handshake, Side};

/// The pause between two rounds of handshakes. It is long because a member logs each handshake as a rejected
/// connection.
const HANDSHAKE_INTERVAL: Duration = Duration::from_secs(5);

impl<W: World> Run<'_, W> {
    /// Fails unless every member has loaded this CA. A member that has not would reject certificates signed by the CA.
    /// Members that do not ask for a client certificate pass the check.
    pub(super) async fn require_ca_loaded(&mut self, side: Side, ca: &str) -> Result<(), Halt> {
        let has_loaded = |handshake: &Handshake| {
            handshake.accepts.as_ref().is_none_or(|names| names.iter().any(|name| name == ca))
        };
        match self.first_failing_handshake(side, has_loaded).await? {
            Some(ordinal) => {
                let name = self.names.member(ordinal);
                Err(Halt::because(format!("{name} has not loaded the CA `{ca}`")))
            }
            None => Ok(()),
        }
    }

    /// Returns the first member that is unresponsive or presents a certificate signed by a CA other than `ca`.
    pub(super) async fn first_member_with_other_issuer(
        &mut self,
        side: Side,
        ca: &str,
    ) -> Result<Missing, Halt> {
        let has_expected_issuer =
            |handshake: &Handshake| handshake.issuer.as_deref().is_none_or(|issuer| issuer == ca);
        let Some(ordinal) = self.first_failing_handshake(side, has_expected_issuer).await? else {
            return Ok(None);
        };
        self.pause(HANDSHAKE_INTERVAL).await?;
        let name = self.names.member(ordinal);
        Ok(Some((ordinal, format!("{name} to present a certificate that `{ca}` signed"))))
    }

    /// Returns the ordinal of the first member that is unresponsive, or whose handshake does not satisfy the
    /// predicate. Skips members that do not use TLS on this `side` (client or peer).
    async fn first_failing_handshake(
        &mut self,
        side: Side,
        is_acceptable: impl Fn(&Handshake) -> bool,
    ) -> Result<Option<usize>, Halt> {
        for member in self.wait_for_member_list().await?.members {
            let Some(ordinal) = self.names.ordinal(&member) else { continue };
            if self.pod(ordinal).await?.is_some_and(|pod| pod.plain.contains(&side)) {
                continue;
            }
            if !self.world.handshake(ordinal, side).await.is_some_and(|handshake| is_acceptable(&handshake)) {
                return Ok(Some(ordinal));
            }
        }
        Ok(None)
    }
}
