//! Warns when a plan turns backup encryption on or off, or changes the encryption keys.

use crate::{
    desired::parse_applied_stack,
    plan::model::given::Given,
    plan::{Warning, WarningCode},
    value::recipient::VARIABLE,
};

/// Warns if `backup.encrypt_to` has changed since the last run, because a backup cannot be restored without its
/// private key. Returns `None` if there is no `[backup]`, or if the last run's stack file is unknown.
pub fn warning(Given { desired, observed, .. }: Given<'_>) -> Option<Warning> {
    let wanted = &desired.stack.backup.as_ref()?.encrypt_to;
    let before = match observed.live.journal.found().and_then(|journal| journal.run.as_ref()) {
        // When planning against a recording, the last run's stack file is not available.
        Some(run) => {
            parse_applied_stack(&run.stack)?.backup.map(|backup| backup.encrypt_to).unwrap_or_default()
        }
        None => Vec::new(),
    };
    let older = "Older backups are not changed, so keep the private keys that decrypt them";
    (before != *wanted).then(|| match (before.is_empty(), wanted.is_empty()) {
        (true, _) => WarningCode::BackupEncryptionEnabled.warning(format!(
            "backups will be encrypted, and cannot be restored without the private key in {VARIABLE}. \
             Keep a copy of that key outside this Kubernetes cluster"
        )),
        (_, true) => WarningCode::BackupEncryptionDisabled
            .warning(format!("new backups will NOT be encrypted. {older}")),
        _ => WarningCode::BackupKeysChanged.warning(format!(
            "the encryption keys for backups will change. Before you apply, add the new private key to \
             {VARIABLE}, and keep a copy of it outside this Kubernetes cluster. {older}"
        )),
    })
}
