//! A table of the one-time operations, which defines how each is requested, recorded and described.

use std::collections::BTreeSet;

use super::intent::{Intent, Restore};
use crate::{
    value::{
        key_restore::KeyRestore,
        object::{Kind, Named},
        safeguard::Safeguard,
        shell::quoted,
    },
    world::observed::{ResolvedIntent, journal::RestoreSource},
};

/// A one-time operation that is requested with a flag, such as `--restart`.
pub struct Operation {
    /// The flag's name in snake case, such as `rotate_ca`.
    pub name: &'static str,
    /// Whether the flag is rejected when a command targets several stacks.
    pub is_for_one_stack: bool,
    /// Whether the operation has to wait until a restore has finished.
    pub waits_for_restore: bool,
    /// Returns each occurrence of the flag in an intent.
    pub typed: fn(&Intent) -> Vec<Typed>,
    /// Returns each occurrence of the flag that a run has recorded, in the format of [`Typed::identity`].
    recorded: fn(&ResolvedIntent) -> Vec<String>,
    /// Describes the operation for the user, if the run has recorded it.
    pub describe: fn(&ResolvedIntent) -> Vec<String>,
}

/// One flag as it was typed.
pub struct Typed {
    /// The flag's value, if it takes one.
    pub value: Option<String>,
    /// The string used to compare requests, such as a member's name or a snapshot's hash.
    identity: String,
}

/// All one-time operations, in the order that `--help` lists them.
pub const OPERATIONS: &[Operation] = &[
    Operation {
        name: "replace",
        is_for_one_stack: true,
        waits_for_restore: true,
        typed: |intent| flags_with_values(&intent.replace),
        recorded: |run| to_strings(run.replace.keys()),
        describe: |run| describe_with_names("replace", to_strings(run.replace.keys())),
    },
    Operation {
        name: "restart",
        is_for_one_stack: false,
        waits_for_restore: false,
        typed: |intent| boolean_flag(intent.restart),
        recorded: |run| description_if(!run.restart.is_empty(), ""),
        describe: |run| describe_with_names("restart", to_strings(run.restart.keys())),
    },
    Operation {
        name: "rotate_ca",
        is_for_one_stack: false,
        waits_for_restore: false,
        typed: |intent| flags_with_values(&intent.rotate),
        recorded: |run| to_strings(run.rotate.keys()),
        describe: |run| run.rotate.keys().map(|side| format!("replace the {side} CA")).collect(),
    },
    Operation {
        name: "retire_ca",
        is_for_one_stack: false,
        waits_for_restore: true,
        typed: |intent| flags_with_values(description_if(intent.retire, "client")),
        recorded: |run| description_if(run.retire.is_some(), "client"),
        describe: |run| description_if(run.retire.is_some(), "retire the old client CA"),
    },
    Operation {
        name: "allow_new_certificates",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| boolean_flag(intent.allow_new_certificates),
        recorded: |run| description_if(!run.reissue.is_empty(), ""),
        describe: |run| {
            run.reissue.iter().map(|side| format!("replace the lost {side} CA with a new CA")).collect()
        },
    },
    Operation {
        name: "remove",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| flags_with_values(&intent.remove),
        recorded: |run| to_strings(&run.remove),
        describe: |run| run.remove.iter().map(|id| format!("remove member {id}")).collect(),
    },
    Operation {
        name: "take",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| flags_with_values(&intent.take),
        recorded: |run| to_strings(&run.take),
        describe: |run| {
            run.take.iter().map(|owned| format!("take {} from {}", owned.field, owned.manager)).collect()
        },
    },
    Operation {
        name: "adopt",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| flags_with_values(&intent.adopt),
        recorded: |run| to_strings(run.adopt.iter().map(|adopted| Named::from(&adopted.object))),
        describe: |run| run.adopt.iter().map(|adopted| format!("adopt {}", adopted.object)).collect(),
    },
    Operation {
        name: "adopt_restored",
        is_for_one_stack: false,
        waits_for_restore: false,
        typed: |intent| boolean_flag(intent.adopt_restored),
        recorded: |run| {
            description_if(
                run.adopt.iter().any(|adopted| adopted.object.kind == Kind::PersistentVolumeClaim),
                "",
            )
        },
        describe: |_| Vec::new(),
    },
    Operation {
        name: "maintain",
        is_for_one_stack: false,
        waits_for_restore: true,
        typed: |intent| boolean_flag(intent.maintain),
        recorded: |run| description_if(run.maintain, ""),
        describe: |run| description_if(run.maintain, "compact and defragment the databases"),
    },
    Operation {
        name: "restore",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| match intent
            .restore
            .as_ref()
            .and_then(Restore::key_restore_origin)
            .map(|origin| origin.argument_and_identity())
        {
            Some((value, identity)) => vec![Typed { value: Some(value), identity }],
            None => flags_with_values(description_if(intent.restore == Some(Restore::Previous), "previous")),
        },
        recorded: |run| match restore_source(run) {
            Some(RestoreSource::Snapshot { sha256, .. }) => vec![sha256.clone()],
            None => to_strings(run.key_restore.iter().map(|keys| keys.origin.argument_and_identity().1)),
            other => description_if(
                matches!(other, Some(RestoreSource::DataDir(_) | RestoreSource::Rebuild)),
                "previous",
            ),
        },
        describe: |run| match restore_source(run) {
            Some(RestoreSource::Snapshot { path, .. }) => vec![format!("restore {path}")],
            Some(RestoreSource::DataDir(data_dir)) => {
                vec![format!("switch back to data directory {data_dir}")]
            }
            Some(RestoreSource::Rebuild) => vec!["raise the revision after `--restore previous`".to_owned()],
            Some(RestoreSource::Survivors | RestoreSource::Cluster(_)) | None => Vec::new(),
        },
    },
    Operation {
        name: "prefix",
        is_for_one_stack: true,
        waits_for_restore: true,
        typed: |intent| flags_with_values(&intent.prefix),
        recorded: |run| {
            to_strings(run.key_restore.iter().map(|keys| &keys.prefix).filter(|prefix| !prefix.0.is_empty()))
        },
        describe: |run| {
            let words = |keys: &KeyRestore| {
                format!(
                    "put back the keys{} from {}",
                    keys.prefix.under_prefix_phrase(),
                    keys.origin.argument_and_identity().0
                )
            };
            run.key_restore.iter().map(words).collect()
        },
    },
    Operation {
        name: "overwrite",
        is_for_one_stack: true,
        waits_for_restore: true,
        typed: |intent| boolean_flag(intent.overwrite),
        recorded: |run| description_if(overwrites_keys(run), ""),
        describe: |run| description_if(overwrites_keys(run), "overwrite newer keys"),
    },
    Operation {
        name: "planned_at",
        is_for_one_stack: true,
        waits_for_restore: true,
        typed: |intent| flags_with_values(intent.planned_at),
        recorded: |run| to_strings(run.key_restore.iter().map(|keys| keys.planned_at)),
        describe: |_| Vec::new(),
    },
    Operation {
        name: "recover",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| boolean_flag(intent.restore == Some(Restore::Survivors)),
        recorded: |run| description_if(restore_source(run) == Some(&RestoreSource::Survivors), ""),
        describe: |run| {
            description_if(
                restore_source(run) == Some(&RestoreSource::Survivors),
                "recover from the members that are left",
            )
        },
    },
    Operation {
        name: "move_in",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| boolean_flag(intent.restore == Some(Restore::Moved)),
        recorded: |run| description_if(run.move_source_id().is_some(), ""),
        describe: |run| to_strings(run.move_source_id().map(|id| format!("move cluster {id} in"))),
    },
];

impl Operation {
    /// Returns the command line flag, such as `--rotate-ca`.
    pub fn flag(&self) -> String {
        format!("--{}", self.name.replace('_', "-"))
    }

    /// Returns true if `intent` requests this operation.
    pub fn is_requested_by(&self, intent: &Intent) -> bool {
        !(self.typed)(intent).is_empty()
    }
}

impl Intent {
    /// Returns the shell-quoted flags that reproduce this intent. `end` is left out, because `destroy` and
    /// `release` are subcommands. So are the operations that the stack file requests itself.
    pub fn flags(&self) -> Vec<String> {
        if self.is_from_table {
            return self.with_operations(Intent::default()).flags();
        }
        let Intent { delete, skip_snapshot, stop_first, abandon, verify, .. } = self;
        let mut flags = self.operation_flags();
        // etcd users and roles, and held backups, need no `--delete`. The plan asks for `--allow-delete` instead.
        let objects = delete.iter().filter(|named| !named.is_of_etcd() && Safeguard::named(named).is_none());
        let delete: Vec<String> = objects.map(ToString::to_string).collect();
        flags.extend((!delete.is_empty()).then(|| format!("--delete {}", quoted(&delete.join(",")))));
        let flag = |name: &str, given: bool| given.then(|| name.to_owned());
        flags.extend(flag("--skip-snapshot", *skip_snapshot));
        flags.extend(flag("--stop-first", *stop_first));
        flags.extend(flag("--abandon", *abandon));
        flags.extend(flag("--verify", *verify));
        flags
    }

    fn operation_flags(&self) -> Vec<String> {
        let flags = |operation: &Operation| {
            let flag = |typed: Typed| match typed.value {
                Some(value) => format!("{} {}", operation.flag(), quoted(&value)),
                None => operation.flag(),
            };
            (operation.typed)(self).into_iter().map(flag).collect::<Vec<_>>()
        };
        OPERATIONS.iter().flat_map(flags).collect()
    }

    /// Returns true if `run` already includes every operation in this intent. With `--abandon`, the operations must
    /// match exactly, because the plan drops every operation that the intent does not repeat.
    pub fn repeats(&self, run: &ResolvedIntent) -> bool {
        let deletes_all = run.delete.keys().all(|key| self.delete.contains(&key.into()));
        let has_same_ending = !self.abandon || (self.end == run.end && deletes_all);
        has_same_ending
            && OPERATIONS.iter().all(|operation| {
                let typed: BTreeSet<String> =
                    (operation.typed)(self).into_iter().map(|flag| flag.identity).collect();
                let recorded: BTreeSet<String> = (operation.recorded)(run).into_iter().collect();
                if self.abandon { typed == recorded } else { typed.is_subset(&recorded) }
            })
    }
}

fn restore_source(run: &ResolvedIntent) -> Option<&RestoreSource> {
    run.restore.as_ref().map(|restored| &restored.source)
}

fn overwrites_keys(run: &ResolvedIntent) -> bool {
    run.key_restore.as_ref().is_some_and(|keys| keys.overwrite)
}

fn to_strings(all: impl IntoIterator<Item: ToString>) -> Vec<String> {
    all.into_iter().map(|item| item.to_string()).collect()
}

fn flags_with_values(all: impl IntoIterator<Item: ToString>) -> Vec<Typed> {
    to_strings(all).into_iter().map(|text| Typed { value: Some(text.clone()), identity: text }).collect()
}

fn boolean_flag(is_set: bool) -> Vec<Typed> {
    description_if(is_set, "").into_iter().map(|identity| Typed { value: None, identity }).collect()
}

fn description_if(condition: bool, text: &str) -> Vec<String> {
    to_strings(condition.then_some(text))
}

fn describe_with_names(verb: &str, names: Vec<String>) -> Vec<String> {
    description_if(!names.is_empty(), &format!("{verb} {}", names.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_table_matches_the_fields_of_intent() {
        // Adding a field to `Intent` breaks this test until it is listed below. Operations go before the `;`.
        macro_rules! names {
            ($($operation:ident),*; $($other:ident),*) => {{
                let Intent { $($operation: _,)* $($other: _),* } = Intent::default();
                BTreeSet::from([$(stringify!($operation)),*])
            }};
        }
        let fields = names!(
            replace, restart, rotate, retire, allow_new_certificates, remove, take, adopt, maintain, restore,
            prefix, overwrite, planned_at, adopt_restored;
            copied_from, show_keys, end, delete, skip_snapshot, stop_first, abandon, verify, is_from_table, postpones_rebuild, scope
        );
        // `--recover` and `--move-in` are values of `restore`.
        let rows = OPERATIONS
            .iter()
            .map(|operation| operation.name.trim_end_matches("_ca"))
            .filter(|name| !["recover", "move_in"].contains(name));
        assert_eq!(fields, rows.collect());
    }

    #[test]
    fn each_key_of_the_once_table_requests_the_flag_with_its_name() {
        let values = [
            ("replace", "['a-1']", "--replace a-1"),
            ("restart", "true", "--restart"),
            ("rotate_ca", "['peer']", "--rotate-ca peer"),
            ("retire_ca", "'client'", "--retire-ca client"),
            ("remove", "['b31c']", "--remove b31c"),
            ("take", "['Service/a:spec.type@helm']", "--take Service/a:spec.type@helm"),
            ("maintain", "true", "--maintain"),
            ("restore", "'s3://b/a.db@7'", "--restore s3://b/a.db@7"),
            ("recover", "true", "--recover"),
            ("abandon", "true", "--abandon"),
        ];
        for (key, value, flag) in values {
            let text = format!(
                "[stack]\nname = 'a'\nnamespace = 'b'\n[backup]\nbucket = 's3://b'\n[once]\n{key} = {value}"
            );
            let once = crate::stack::parse_and_check("a.toml", &text).unwrap().once;
            assert_eq!(Vec::from_iter(once.operations.keys()), [key]);
            assert_eq!(Intent { is_from_table: false, ..once.intent }.flags(), [flag]);
        }
    }
}
