//! Enables and disables auth.

use super::{AccessChange, Changes, Subject, compare::auth_action};
use crate::{
    desired::{Desired, enables_auth},
    plan::{Step, Verb, Warning, WarningCode},
    value::{
        access::{Auth, Change},
        certificate::Side,
    },
    world::observed::{Journal, Observed, Pod, journal::AuthRecord},
};

impl Changes {
    fn show_auth_change(&mut self, verb: Option<Verb>, detail: &str) {
        self.shown.push(AccessChange { of: Subject::Auth, verb, detail: vec![detail.to_owned()] });
    }

    /// Adds the step that disables auth, or returns the step that enables it. Never disables auth that someone
    /// else enabled. `is_serving` is true if clients may have open watches.
    pub(super) fn toggle_auth(
        &mut self,
        wanted: &Auth,
        current: &Auth,
        recorded: &AuthRecord,
        journal: Option<&Journal>,
        is_serving: bool,
    ) -> Option<Step> {
        match (current.enabled, wanted.enabled) {
            (false, true) => {
                let finished = journal.filter(|journal| journal.unfinished().is_none());
                if finished.is_some_and(had_auth) {
                    self.warn_that_auth_was_disabled();
                }
                return Some(self.plan_enabling_auth(is_serving));
            }
            (true, false) if recorded.enabled => self.plan_disabling_auth(),
            (true, false) => self.show_auth_change(None, "enabled by others: it stays enabled"),
            (true, true) | (false, false) => {}
        }
        None
    }

    fn warn_that_auth_was_disabled(&mut self) {
        let warning = "auth was disabled since the last apply: until it is enabled again, every client with a \
                       certificate can read and write everything";
        self.warnings.push(WarningCode::AuthFoundDisabled.warning(warning));
    }

    fn plan_enabling_auth(&mut self, is_serving: bool) -> Step {
        self.restarts = is_serving;
        let restarts =
            "; all members restart, because etcd does not enforce auth on watches that are already open";
        self.show_auth_change(
            Some(Verb::Update),
            &format!("off -> on{}", if is_serving { restarts } else { "" }),
        );
        let title = "enable auth: clients without a user are refused from now on";
        Step::new(title, vec![auth_action(Change::Enable)])
    }

    fn plan_disabling_auth(&mut self) {
        self.show_auth_change(Some(Verb::Update), "on -> off");
        let title = "disable auth: every client with a certificate can do everything from now on";
        self.gives.push(Step::new(title, vec![auth_action(Change::Disable)]));
    }
}

/// Returns true if auth was enabled when the last run finished, even if it was enabled before the adoption.
pub fn had_auth(journal: &Journal) -> bool {
    let finished = journal.run.as_ref().filter(|run| run.finished_at.is_some());
    journal.auth.enabled || finished.is_some_and(|run| enables_auth(&run.stack))
}

/// Returns true if every member requests a client certificate. Once auth is enabled, a member that still runs
/// with older TLS settings would reject all clients, including this tool.
pub(super) fn all_members_request_certificates(observed: &Observed) -> bool {
    let asks = |pod: &Pod| {
        let handshake = observed.handshakes.get(&pod.name).and_then(|handshake| handshake.get(&Side::Client));
        !pod.plain.contains(&Side::Client) && handshake.is_none_or(|handshake| handshake.accepts.is_some())
    };
    observed.live.pods.found().into_iter().flatten().all(asks)
}

/// Warns that enabling auth locks out HTTP API clients whose certificates have a common name. We cannot tell
/// which API a client uses, so the warning lists every such user.
pub(super) fn http_warning(desired: &Desired) -> Option<Warning> {
    let tls = &desired.stack.tls;
    let named = tls.users.iter().filter_map(|user| user.common_name()).map(|name| format!("`{name}`"));
    let named = named
        .reduce(|list, name| format!("{list}, {name}"))
        .or_else(|| tls.existing.client.as_ref().map(|_| "any client".to_owned()))?;
    Some(WarningCode::HttpClientsLockedOut.warning(format!(
        "with auth enabled, etcd's HTTP API refuses every certificate that has a common name. If {named} \
         uses that API, as Patroni and APISIX do, it will be locked out. First give that client a \
         password, and set `login = \"password\"` so that its certificate has no common name"
    )))
}
