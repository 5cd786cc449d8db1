//! The flags for one-time operations and allowances.

use clap::{
    Args,
    builder::{PossibleValuesParser, TypedValueParser},
};

use crate::{
    backup::restore_arg::RestoreArg,
    plan::{ALL_PVCS, Allowances, Flag, Intent, OPERATIONS, Restore},
    value::{certificate::Side, field::Owned, key::Key, member::Id, object::Named, safeguard::Safeguard},
    world::observed::journal::Ending,
};

const RESTORING_HEADING: &str = "Restoring";
const PLANNING_HEADING: &str = "Planning";

/// Returns the clap IDs of the one-time operations, which conflict with `--destroy`, `--release` and `--drift`.
pub fn operations() -> impl Iterator<Item = &'static str> {
    OPERATIONS.iter().map(|operation| operation.name)
}

/// The one-time operations, which are requested with flags instead of in the stack file.
#[derive(Clone, Debug, Default, Args)]
#[command(next_help_heading = "One-time operations")]
pub struct Intents {
    /// Remove this member, delete its data and let it join again; can be repeated
    #[arg(long, value_name = "NAME")]
    pub replace: Vec<String>,
    /// Restart every member, one by one
    #[arg(long)]
    pub restart: bool,
    /// Replace a certificate authority (CA) without locking out clients or members; can be repeated
    #[arg(long, value_name = "client|peer", value_parser = ca_side_parser())]
    pub rotate_ca: Vec<Side>,
    /// Stop trusting the old client CA, once every client has restarted
    #[arg(long, value_name = "client", value_parser = ["client"])]
    pub retire_ca: Option<String>,
    /// Replace a lost CA with a new one; clients then need new certificates
    #[arg(long, visible_alias = "replace-lost-ca")]
    pub allow_new_certificates: bool,
    /// Remove an unknown member, by the ID that `etcdctl member list` prints; can be repeated
    #[arg(long, value_name = "ID", value_parser = parse_member_id)]
    pub remove: Vec<Id>,
    /// Take ownership of a field from another field manager; can be repeated
    #[arg(long, value_name = "KIND/NAME:FIELD@MANAGER")]
    pub take: Vec<Owned>,
    /// Adopt an object that another tool created; can be repeated
    #[arg(long, value_name = "KIND/NAME")]
    pub adopt: Vec<Named>,
    /// Adopt the stack's objects and PVCs after a backup tool, such as Velero, has restored them
    #[arg(long)]
    pub adopt_restored: bool,
    /// Compact the key history, defragment, and let a full database accept writes again
    #[arg(long)]
    pub maintain: bool,
    /// Restore a snapshot or a point in time; `previous` undoes the last restore
    ///
    /// Takes a file, an s3://, gs://, az:// or pvc:// address, or `latest`. With `backup.continuous`, also takes
    /// @REVISION, @TIME or @end. All members stop, and the old data stays on the volumes. With --prefix, or if
    /// the members have no PVCs, the keys are written to the running cluster instead.
    #[arg(long, help_heading = RESTORING_HEADING, value_name = "SNAPSHOT|@POINT|latest|previous")]
    pub restore: Option<RestoreArg>,
    /// With --restore: accept a database without a checksum, such as a copy of member/snap/db
    #[arg(long, help_heading = RESTORING_HEADING, requires = "restore")]
    pub skip_hash_check: bool,
    /// With --restore: restore only the missing keys with this prefix, without downtime
    #[arg(long, help_heading = RESTORING_HEADING, requires = "restore", value_name = "PREFIX", allow_hyphen_values = true, value_parser = prefix)]
    pub prefix: Option<Key>,
    /// With --prefix: also reset keys that have changed, and delete newer ones
    #[arg(long, help_heading = RESTORING_HEADING, requires = "prefix")]
    pub overwrite: bool,
    /// With --prefix: skip keys that changed after this revision; `plan` prints the value to use
    #[arg(long, help_heading = RESTORING_HEADING, requires = "restore", value_name = "REVISION", value_parser = clap::value_parser!(i64).range(1..i64::MAX))]
    pub planned_at: Option<i64>,
    /// With --restore: show which keys would change; this downloads the snapshot
    #[arg(long, help_heading = RESTORING_HEADING, requires = "restore")]
    pub keys: bool,
    /// Recover a cluster that has lost quorum, using the data left on its members and their volumes
    #[arg(long, help_heading = RESTORING_HEADING, conflicts_with_all = ["restore", "skip_snapshot"])]
    pub recover: bool,
    /// Create the stack with the data of the etcd cluster at ETCDCTL_ENDPOINTS; writes pause during the move
    #[arg(long, conflicts_with_all = ["restore", "recover", "abandon"])]
    pub move_in: bool,
    /// Do not save a snapshot before a restore, or before members or data are deleted
    #[arg(long, help_heading = PLANNING_HEADING)]
    pub skip_snapshot: bool,
    /// In a restore, stop the members before sending the snapshot; use this if there is no room for an extra
    /// pod
    #[arg(long, help_heading = RESTORING_HEADING)]
    pub stop_first: bool,
    /// Do not resume an unfinished run; drop its one-time operations
    #[arg(long, help_heading = PLANNING_HEADING)]
    pub abandon: bool,
    /// Check every object and peer port, even if nothing has changed since the last apply
    #[arg(long, help_heading = PLANNING_HEADING)]
    pub verify: bool,
    #[command(flatten)]
    pub allowed: Allowed,
    /// Whether to destroy or release the stack. Set by those commands, and by the matching flags of `plan`.
    #[arg(skip)]
    pub end: Option<Ending>,
    /// The extra objects that `destroy` should delete, from `--delete`.
    #[arg(skip)]
    pub delete: Vec<Named>,
}

/// The flags that permit risky steps.
#[derive(Clone, Debug, Default, Args)]
#[command(next_help_heading = "Allowances")]
pub struct Allowed {
    #[command(flatten)]
    pub deletion: Deletion,
    /// Allow the cluster to be unavailable while members restart or are stopped
    #[arg(long)]
    pub allow_downtime: bool,
    /// Allow clients to see older data, as after a restore, or an empty cluster in place of a lost one
    #[arg(long)]
    pub allow_rollback: bool,
}

/// The flags that permit deleting data or objects.
#[derive(Clone, Debug, Default, Args)]
#[command(next_help_heading = "Allowances")]
pub struct Deletion {
    /// Allow the data of these PVCs to be deleted or put at risk: the names from the plan, or `all`
    #[arg(long, value_name = "PVC,...|all", value_delimiter = ',')]
    pub allow_data_loss: Vec<String>,
    /// Allow these Kubernetes objects, etcd users or etcd roles to be deleted permanently, the certificates of these clients to be revoked, or these safeguards to be given up
    #[arg(long, value_name = "KIND/NAME,...", value_delimiter = ',')]
    pub allow_delete: Vec<Named>,
}

/// The flags that make `plan` preview `destroy` or `release`.
#[derive(Clone, Debug, Default, Args)]
#[command(next_help_heading = "Deleting or releasing a stack")]
pub struct End {
    /// Show what `destroy` would do
    #[arg(long, conflicts_with = "release", conflicts_with_all = operations())]
    pub destroy: bool,
    /// Show what `release` would do
    #[arg(long, conflicts_with_all = operations(), conflicts_with = "skip_snapshot")]
    pub release: bool,
    /// With --destroy: also delete these PVCs, Secrets or the namespace
    #[arg(long, requires = "destroy", value_name = "KIND/NAME,...", value_delimiter = ',')]
    pub delete: Vec<Named>,
}

impl End {
    /// Returns a copy of `intents` with `--destroy`, `--release` and `--delete` filled in.
    pub fn merged_into(&self, intents: &Intents) -> Intents {
        let end = match (self.destroy, self.release) {
            (true, _) => Some(Ending::Destroy),
            (_, true) => Some(Ending::Release),
            _ => None,
        };
        Intents { end, delete: self.delete.clone(), ..intents.clone() }
    }
}

impl Intents {
    /// Builds the `Intent` without looking up the backup that `--restore` refers to.
    pub fn unresolved_intent(&self) -> Intent {
        self.intent(self.restore.as_ref().map(RestoreArg::placeholder_restore))
    }

    /// Builds the `Intent`. `found` is the backup that `--restore` was resolved to.
    pub fn intent(&self, found: Option<Restore>) -> Intent {
        let restore = if self.recover {
            Some(Restore::Survivors)
        } else if self.move_in {
            Some(Restore::Moved)
        } else {
            found
        };
        Intent {
            replace: self.replace.iter().cloned().collect(),
            restart: self.restart,
            rotate: self.rotate_ca.iter().copied().collect(),
            retire: self.retire_ca.is_some(),
            allow_new_certificates: self.allow_new_certificates,
            remove: self.remove.iter().copied().collect(),
            take: self.take.iter().cloned().collect(),
            adopt: self.adopt.iter().cloned().collect(),
            adopt_restored: self.adopt_restored,
            end: self.end,
            delete: self.delete.iter().chain(self.deletions_that_allowances_request()).cloned().collect(),
            maintain: self.maintain,
            restore,
            copied_from: None,
            prefix: self.prefix.clone(),
            overwrite: self.overwrite,
            planned_at: self.planned_at,
            show_keys: self.keys,
            skip_snapshot: self.skip_snapshot,
            stop_first: self.stop_first,
            abandon: self.abandon,
            verify: self.verify,
            is_from_table: false,
            postpones_rebuild: false,
            scope: None,
        }
    }

    /// Returns the values of `--allow-delete` that both request and allow a deletion: etcd users and roles, and the
    /// backups that a hold keeps.
    fn deletions_that_allowances_request(&self) -> impl Iterator<Item = &Named> {
        let ends_holds = |named: &Named| self.end.is_none() && *named == Safeguard::BackupHistory.allowance();
        self.allowed.deletion.allow_delete.iter().filter(move |named| named.is_of_etcd() || ends_holds(named))
    }

    /// The allowances that were given.
    pub fn allowances(&self) -> Allowances {
        let Allowed { deletion, allow_downtime, allow_rollback } = &self.allowed;
        let Deletion { allow_data_loss: pvcs, allow_delete } = deletion;
        let pvcs = pvcs.iter().cloned().map(Flag::DataLoss);
        pvcs.chain(allow_delete.iter().cloned().map(Flag::Delete))
            .chain(allow_downtime.then_some(Flag::Downtime))
            .chain(allow_rollback.then_some(Flag::Rollback))
            .collect()
    }

    /// The first flag that only makes sense for a single stack.
    pub fn single_stack_flag(&self) -> Option<String> {
        let Deletion { allow_data_loss: pvcs, allow_delete } = &self.allowed.deletion;
        let table = [
            ("--allow-data-loss PVC", pvcs.iter().any(|pvc| pvc != ALL_PVCS)),
            ("--allow-delete", allow_delete.iter().any(|named| Safeguard::named(named).is_none())),
            ("--destroy", self.end == Some(Ending::Destroy)),
            ("--release", self.end == Some(Ending::Release)),
        ];
        let intent = self.unresolved_intent();
        let operation = OPERATIONS
            .iter()
            .find(|operation| operation.is_for_one_stack && operation.is_requested_by(&intent));
        let other = || table.iter().find(|(_, given)| *given).map(|(flag, _)| (*flag).to_owned());
        operation.map(|operation| operation.flag()).or_else(other)
    }

    /// Formats the requested operations as flags for a suggested command. Leaves out allowances, because the plan
    /// determines which ones are needed.
    pub fn flags(&self) -> Vec<String> {
        self.unresolved_intent().flags()
    }
}

/// Parses `--prefix`. Rejects an empty value, so that an unset shell variable cannot select all keys.
pub fn prefix(typed: &str) -> Result<Key, String> {
    if typed.is_empty() {
        Err("the prefix is empty; to select all keys, leave out --prefix".to_owned())
    } else {
        typed.parse()
    }
}

fn ca_side_parser() -> impl TypedValueParser<Value = Side> {
    let typed = PossibleValuesParser::new(["client", "peer"]);
    typed.map(|side| if side == "peer" { Side::Peer } else { Side::Client })
}

fn parse_member_id(text: &str) -> Result<Id, String> {
    let digits = text.strip_prefix("0x").unwrap_or(text);
    digits
        .parse()
        .map_err(|_| "not a member ID: use the hexadecimal ID that `etcdctl member list` prints".to_owned())
}

#[cfg(test)]
mod tests {
    use clap::{CommandFactory, Parser};

    use super::*;
    use crate::cli::arguments::Arguments;

    #[test]
    fn member_id_must_be_hexadecimal() {
        assert_eq!([parse_member_id("b31c"), parse_member_id("0xb31c")], [Ok(Id(0xb31c)), Ok(Id(0xb31c))]);
        // etcdctl's JSON output prints IDs in decimal, which must be rejected.
        for other in ["10501334649042878790", "orders-1", ""] {
            assert!(parse_member_id(other).unwrap_err().contains("hexadecimal"), "{other}");
        }
    }

    #[test]
    fn drift_flag_conflicts_with_operation_and_allow_flags() {
        let command = Arguments::command();
        let plan = command.find_subcommand("plan").expect("it is there");
        let asked = plan
            .get_arguments()
            .filter(|flag| flag.get_help_heading().is_some_and(|heading| heading != "Global options"));
        let mut flags = 0;
        for flag in asked.filter_map(|flag| Some((flag.get_long()?, flag.get_action().takes_values()))) {
            let value = match flag.0 {
                "remove" => "b31c",
                "rotate-ca" | "retire-ca" => "client",
                "restore" => "previous",
                "planned-at" => "7",
                "take" => "Service/orders:spec.type@kubectl",
                _ => "Service/orders",
            };
            let typed = ["etcdctl-stack", "plan", "orders.toml", "--drift", &format!("--{}", flag.0)];
            let typed = typed.into_iter().chain(flag.1.then_some(value)).map(str::to_owned);
            let error = Arguments::try_parse_from(typed).expect_err(flag.0);
            assert_eq!(error.kind(), clap::error::ErrorKind::ArgumentConflict, "{}", flag.0);
            flags += 1;
        }
        assert!(flags >= 13, "{flags}");
    }

    #[test]
    fn only_named_pvcs_limit_allow_data_loss_to_one_stack() {
        let typed = |pvcs: &[&str]| {
            let allow_data_loss = pvcs.iter().map(|pvc| (*pvc).to_owned()).collect();
            let deletion = Deletion { allow_data_loss, ..Deletion::default() };
            let allowed = Allowed { deletion, ..Allowed::default() };
            let intents = Intents { allowed, ..Intents::default() };
            intents.single_stack_flag().is_some()
        };
        assert_eq!([typed(&["data-a", "all"]), typed(&["all"]), typed(&[])], [true, false, false]);
    }

    #[test]
    fn safeguard_can_be_allowed_for_several_stacks() {
        let is_for_one_stack = |typed: &str| {
            let deletion = Deletion { allow_delete: vec![typed.parse().unwrap()], ..Deletion::default() };
            let allowed = Allowed { deletion, ..Allowed::default() };
            Intents { allowed, ..Intents::default() }.single_stack_flag().is_some()
        };
        assert_eq!(["Safeguard/backup-history", "Secret/a"].map(is_for_one_stack), [false, true]);
    }

    #[test]
    fn requested_operations_are_printed_as_flags_to_copy() {
        let intents = Intents {
            replace: vec!["orders-1".into()],
            rotate_ca: vec![Side::Peer],
            retire_ca: Some("client".into()),
            remove: vec![Id(0xb31c)],
            take: vec!["StatefulSet/orders:spec.replicas@my tool".parse().unwrap()],
            adopt: vec!["service/etcd-orders/orders".parse().unwrap()],
            skip_snapshot: true,
            ..Intents::default()
        };
        let flags = [
            "--replace orders-1",
            "--rotate-ca peer",
            "--retire-ca client",
            "--remove b31c",
            "--take 'StatefulSet/orders:spec.replicas@my tool'",
            "--adopt Service/orders",
            "--skip-snapshot",
        ];
        assert_eq!(intents.flags(), flags);
    }
}
