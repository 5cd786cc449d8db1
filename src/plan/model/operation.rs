//! A table of the one-time operations, which defines how each is requested, recorded and described.

use std::collections::BTreeSet;

use super::intent::{Intent, Restore};
use crate::{
    value::{
        object::{Kind, Named},
        put_back::PutBack,
        shell::{inert, quoted},
    },
    world::observed::{Intended, journal::Source},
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
    /// Returns the occurrences that a run has recorded, in the format of [`Typed::identity`].
    recorded: fn(&Intended) -> Vec<String>,
    /// Describes the operation for the user, if the run has recorded it.
    pub describe: fn(&Intended) -> Vec<String>,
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
        typed: |intent| values(&intent.replace),
        recorded: |run| texts(run.replace.keys()),
        describe: |run| listed("replace", texts(run.replace.keys())),
    },
    Operation {
        name: "restart",
        is_for_one_stack: false,
        waits_for_restore: false,
        typed: |intent| switch(intent.restart),
        recorded: |run| when(!run.restart.is_empty(), ""),
        describe: |run| listed("restart", texts(run.restart.keys())),
    },
    Operation {
        name: "rotate_ca",
        is_for_one_stack: false,
        waits_for_restore: false,
        typed: |intent| values(&intent.rotate),
        recorded: |run| texts(run.rotate.keys()),
        describe: |run| run.rotate.keys().map(|side| format!("replace the {side} CA")).collect(),
    },
    Operation {
        name: "retire_ca",
        is_for_one_stack: false,
        waits_for_restore: true,
        typed: |intent| values(when(intent.retire, "client")),
        recorded: |run| when(run.retire.is_some(), "client"),
        describe: |run| when(run.retire.is_some(), "retire the old client CA"),
    },
    Operation {
        name: "allow_new_certificates",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| switch(intent.allow_new_certificates),
        recorded: |run| when(!run.reissue.is_empty(), ""),
        describe: |run| run.reissue.iter().map(|side| format!("give up the lost {side} CA")).collect(),
    },
    Operation {
        name: "remove",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| values(&intent.remove),
        recorded: |run| texts(&run.remove),
        describe: |run| run.remove.iter().map(|id| format!("remove member {id}")).collect(),
    },
    Operation {
        name: "take",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| values(&intent.take),
        recorded: |run| texts(&run.take),
        describe: |run| {
            run.take
                .iter()
                .map(|one| format!("take {} from {}", inert(&one.field), inert(&one.manager)))
                .collect()
        },
    },
    Operation {
        name: "adopt",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| values(&intent.adopt),
        recorded: |run| texts(run.adopt.iter().map(|one| Named::from(&one.object))),
        describe: |run| run.adopt.iter().map(|one| format!("adopt {}", one.object)).collect(),
    },
    Operation {
        name: "adopt_restored",
        is_for_one_stack: false,
        waits_for_restore: false,
        typed: |intent| switch(intent.adopt_restored),
        recorded: |run| when(run.adopt.iter().any(|one| one.object.kind == Kind::PersistentVolumeClaim), ""),
        describe: |_| Vec::new(),
    },
    Operation {
        name: "maintain",
        is_for_one_stack: false,
        waits_for_restore: true,
        typed: |intent| switch(intent.maintain),
        recorded: |run| when(run.maintain, ""),
        describe: |run| when(run.maintain, "compact and defragment the databases"),
    },
    Operation {
        name: "restore",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| match intent.restore.as_ref().and_then(Restore::origin).map(|one| one.typed()) {
            Some((value, identity)) => vec![Typed { value: Some(value), identity }],
            None => values(when(intent.restore == Some(Restore::Previous), "previous")),
        },
        recorded: |run| match source(run) {
            Some(Source::Snapshot { sha256, .. }) => vec![sha256.clone()],
            None => texts(run.put_back.iter().map(|keys| keys.origin.typed().1)),
            other => when(matches!(other, Some(Source::Folder(_))), "previous"),
        },
        describe: |run| match source(run) {
            Some(Source::Snapshot { path, .. }) => vec![format!("restore {path}")],
            Some(Source::Folder(folder)) => vec![format!("use the data in folder {folder} again")],
            Some(Source::Survivors | Source::Cluster(_)) | None => Vec::new(),
        },
    },
    Operation {
        name: "prefix",
        is_for_one_stack: true,
        waits_for_restore: true,
        typed: |intent| values(&intent.prefix),
        recorded: |run| {
            texts(run.put_back.iter().map(|keys| &keys.prefix).filter(|prefix| !prefix.0.is_empty()))
        },
        describe: |run| {
            let words = |keys: &PutBack| {
                format!("put back the keys{} from {}", keys.prefix.under(), keys.origin.typed().0)
            };
            run.put_back.iter().map(words).collect()
        },
    },
    Operation {
        name: "overwrite",
        is_for_one_stack: true,
        waits_for_restore: true,
        typed: |intent| switch(intent.overwrite),
        recorded: |run| when(overwrites(run), ""),
        describe: |run| when(overwrites(run), "overwrite newer keys"),
    },
    Operation {
        name: "planned_at",
        is_for_one_stack: true,
        waits_for_restore: true,
        typed: |intent| values(intent.planned_at),
        recorded: |run| texts(run.put_back.iter().map(|keys| keys.planned_at)),
        describe: |_| Vec::new(),
    },
    Operation {
        name: "recover",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| switch(intent.restore == Some(Restore::Survivors)),
        recorded: |run| when(source(run) == Some(&Source::Survivors), ""),
        describe: |run| {
            when(source(run) == Some(&Source::Survivors), "recover from the members that are left")
        },
    },
    Operation {
        name: "move_in",
        is_for_one_stack: true,
        waits_for_restore: false,
        typed: |intent| switch(intent.restore == Some(Restore::Moved)),
        recorded: |run| when(run.moves_in().is_some(), ""),
        describe: |run| texts(run.moves_in().map(|id| format!("move cluster {id} in"))),
    },
];

impl Operation {
    /// Returns the command line flag, such as `--rotate-ca`.
    pub fn flag(&self) -> String {
        format!("--{}", self.name.replace('_', "-"))
    }

    /// Returns true if `intent` requests this operation.
    pub fn is_in(&self, intent: &Intent) -> bool {
        !(self.typed)(intent).is_empty()
    }
}

impl Intent {
    /// Returns the shell-quoted flags that reproduce this intent. `end` is left out, because `destroy` and
    /// `release` are subcommands.
    pub(crate) fn flags(&self) -> Vec<String> {
        let Intent { delete, skip_snapshot, stop_first, abandon, verify, .. } = self;
        let mut flags = self.operation_flags();
        // etcd users and roles need no `--delete`. The plan asks for `--allow-delete` instead.
        let delete: Vec<String> =
            delete.iter().filter(|named| !named.is_of_etcd()).map(ToString::to_string).collect();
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
    /// match exactly, because any that are not repeated would be dropped.
    pub fn repeats(&self, run: &Intended) -> bool {
        let deletes_all = run.delete.keys().all(|key| self.delete.contains(&key.into()));
        let ends_alike = !self.abandon || (self.end == run.end && deletes_all);
        ends_alike
            && OPERATIONS.iter().all(|one| {
                let typed: BTreeSet<String> = (one.typed)(self).into_iter().map(|one| one.identity).collect();
                let recorded: BTreeSet<String> = (one.recorded)(run).into_iter().collect();
                if self.abandon { typed == recorded } else { typed.is_subset(&recorded) }
            })
    }
}

fn source(run: &Intended) -> Option<&Source> {
    run.restore.as_ref().map(|restored| &restored.source)
}

fn overwrites(run: &Intended) -> bool {
    run.put_back.as_ref().is_some_and(|keys| keys.overwrite)
}

fn texts(all: impl IntoIterator<Item: ToString>) -> Vec<String> {
    all.into_iter().map(|one| one.to_string()).collect()
}

fn values(all: impl IntoIterator<Item: ToString>) -> Vec<Typed> {
    texts(all).into_iter().map(|text| Typed { value: Some(text.clone()), identity: text }).collect()
}

fn switch(is_set: bool) -> Vec<Typed> {
    when(is_set, "").into_iter().map(|identity| Typed { value: None, identity }).collect()
}

fn when(holds: bool, text: &str) -> Vec<String> {
    texts(holds.then_some(text))
}

fn listed(verb: &str, names: Vec<String>) -> Vec<String> {
    when(!names.is_empty(), &format!("{verb} {}", names.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_field_of_an_intent_is_an_operation_or_known_not_to_be_one() {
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
            show_keys, end, delete, skip_snapshot, stop_first, abandon, verify, scope
        );
        // `--recover` and `--move-in` are values of `restore`.
        let rows = OPERATIONS
            .iter()
            .map(|one| one.name.trim_end_matches("_ca"))
            .filter(|name| !["recover", "move_in"].contains(name));
        assert_eq!(fields, rows.collect());
    }
}
