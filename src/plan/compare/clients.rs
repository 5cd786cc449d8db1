//! Detects changes that would lock out clients. The table shows the old `[tls.client]` mode, the new mode, and
//! the result:
//!
//! ```text
//! off                         mutual                       blocked: it cuts off every client
//! off                         mutual, with accept_plain    nobody notices
//! mutual, with accept_plain   mutual                       a warning: clients without TLS are refused
//! mutual                      server                       a warning: anyone can connect
//! ```

use std::collections::BTreeSet;

use super::Comparison;
use crate::{
    desired::accepted_clients,
    plan::{
        Blocked, Code, WarningCode,
        model::{
            context::PlanContext,
            facts::{can_log_in, live_port},
        },
    },
    value::{
        certificate::{Shows, Side},
        object::Object,
    },
    world::observed::Observed,
};

impl Comparison {
    pub(super) fn check_client_access(&mut self, context: PlanContext<'_>) {
        let wanted = &context.desired.stateful_set;
        let running =
            context.observed.live.object(&wanted.key).map(|set| context.observed.live.as_started(set));
        let mut before = running.as_deref().and_then(accepted_clients).unwrap_or_default();
        let after = accepted_clients(wanted).unwrap_or_default();
        // During an adoption, the TLS options may not be visible in the pod template, so rely on the members'
        // handshakes.
        let theirs = context.stateful_set_to_adopt();
        if let Some(loaded) = theirs.and(context.observed.client_cas()) {
            before.remove(&Shows::Tls);
            before.insert(Shows::Certificate);
            self.blocked.extend(dropped_ca_reason(context, loaded));
        }
        self.blocked.extend(tool_lockout_reason(context));
        if before == BTreeSet::from([Shows::Certificate]) && after.len() > 1 {
            self.warnings.push(WarningCode::ClientCertificatesOptional.warning(
                "client certificates will no longer be required: anyone who can reach the members can \
                 connect",
            ));
        }
        if let Some(port) = live_port(context.desired, &context.observed.live, "client")
            .filter(|port| *port != u64::from(context.desired.stack.ports.client))
        {
            self.warnings.push(
                WarningCode::ClientPortChanged
                    .warning(format!("clients that still use port {port} will be cut off")),
            );
        }
        let refused: BTreeSet<&Shows> = before.difference(&after).collect();
        if refused.is_empty() {
            return;
        }
        if before.is_disjoint(&after) {
            // etcd 3.4 and older cannot reliably serve TLS and plaintext on one port.
            let upgrade = if context.desired.stack.version.is_intermediate() {
                "upgrade to etcd 3.5. Then "
            } else {
                ""
            };
            return self.blocked.push(
                Blocked::because(
                    Code::ClientsCutOff,
                    "`[tls.client]` would cut off every client: no client configuration works with both \
                     the old and the new setting",
                    format!(
                        "first {upgrade}apply a TLS mode with `accept_plain = true`, so that members \
                         accept both TLS and plaintext. Next, reconfigure the clients. Finally, apply the \
                         mode that you want"
                    ),
                )
                .with_stack_key("tls.client"),
            );
        }
        let how: Vec<String> = refused.into_iter().map(ToString::to_string).collect();
        self.warnings.push(WarningCode::ClientTlsModeRefused.warning(format!(
            "members will refuse clients that connect {}: check that no client still connects that way",
            how.join(" or ")
        )));
    }

    /// Warns that a new or changed NetworkPolicy blocks clients that are missing from `network.allow_clients`.
    pub(super) fn warn_of_unlisted_clients(&mut self, context: PlanContext<'_>) {
        let PlanContext { desired, observed: Observed { live, .. }, .. } = context;
        let network = desired.stack.network.as_ref().and_then(|network| network.clients.as_ref());
        let (Some(policy), Some(_)) = (&desired.network_policy, network) else { return };
        let serves = live.object(&desired.names.client_service()).is_some();
        let is_same = |found: &Object| found.body["spec"]["ingress"] == policy.body["spec"]["ingress"];
        if serves && !live.object(&policy.key).is_some_and(is_same) {
            self.warnings.push(WarningCode::UnlistedClientsBlocked.warning(
                "only clients in `network.allow_clients` will be able to connect: check that all of your \
                 clients are listed",
            ));
        }
    }
}

/// Blocks an adoption if the members would stop trusting a client CA after restarting with our pod template.
fn dropped_ca_reason(
    PlanContext { desired, observed, .. }: PlanContext<'_>,
    loaded: &[String],
) -> Option<Blocked> {
    let trusts = &observed.live.secrets.get(&desired.names.mounted(Side::Client))?.trusts;
    let lost = loaded.iter().find(|name| trusts.iter().all(|ca| ca.name != **name))?;
    desired.checks_certificates().then(|| {
        Blocked::because(
            Code::ClientsCutOff,
            format!(
                "the members accept client certificates from `{lost}`, but would reject them after the \
                 adoption"
            ),
            "set `tls.existing.client_trust` to a ConfigMap or Secret whose `ca.crt` contains both that \
             CA and the CA that signed the members' certificate",
        )
        .with_stack_key("tls.existing")
    })
}

/// Blocks the plan if auth stays enabled but the new TLS mode would prevent this tool from logging in.
fn tool_lockout_reason(context: PlanContext<'_>) -> Option<Blocked> {
    let is_ours = context.observed.live.journal.found().is_some_and(|journal| journal.auth.enabled);
    let (stays_on, help) = match context.roster.etcd_state.and_then(|etcd_state| etcd_state.auth.found()) {
        Some(auth) => (auth.enabled && !is_ours, "and give clients certificates with `[[tls.users]]`"),
        // Auth cannot be disabled while the members are down.
        None => (is_ours, "at least until the members are running and auth can be disabled"),
    };
    (stays_on && !can_log_in(context.desired)).then(|| {
        Blocked::because(
            Code::ClientsCutOff,
            "this tool would be locked out: members would not check client certificates, and the tool \
             needs its certificate to log in while auth is enabled",
            format!("keep `tls.client.mode = \"mutual\"`, {help}"),
        )
        .with_stack_key("tls.client")
    })
}
