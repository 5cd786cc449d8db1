//! The one-time operations of a plan, as the flags that request them again.

use super::style::quoted;
use crate::plan::{Intent, Restore};

/// The flags, ready to copy. Destroying and releasing the stack are not among
/// them: each is a command of its own.
pub fn asked(intent: &Intent) -> Vec<String> {
    let Intent {
        replace,
        restart,
        rotate,
        retire,
        remove,
        take,
        adopt,
        end: _,
        delete,
        maintain,
        restore,
        skip_snapshot,
        abandon,
        verify,
    } = intent;
    let flag = |name: &str, given: bool| given.then(|| name.to_owned());
    let mut flags: Vec<String> = replace.iter().map(|name| format!("--replace {}", quoted(name))).collect();
    flags.extend(flag("--restart", *restart));
    flags.extend(rotate.iter().map(|side| format!("--rotate-ca {side}")));
    flags.extend(flag("--retire-ca client", *retire));
    flags.extend(remove.iter().map(|id| format!("--remove {id}")));
    flags.extend(take.iter().map(|taken| format!("--take {}", quoted(&taken.to_string()))));
    flags.extend(adopt.iter().map(|named| format!("--adopt {}", quoted(&named.to_string()))));
    // The plan says that it needs `--allow-delete` for users and roles of etcd.
    let delete: Vec<String> =
        delete.iter().filter(|named| !named.is_of_etcd()).map(ToString::to_string).collect();
    flags.extend((!delete.is_empty()).then(|| format!("--delete {}", quoted(&delete.join(",")))));
    flags.extend(flag("--maintain", *maintain));
    flags.extend(restore.as_ref().map(|from| match from {
        Restore::Previous => "--restore previous".to_owned(),
        Restore::Survivors => "--recover".to_owned(),
        Restore::Snapshot { path, .. } => format!("--restore {}", quoted(path)),
    }));
    flags.extend(flag("--skip-snapshot", *skip_snapshot));
    flags.extend(flag("--abandon", *abandon));
    flags.extend(flag("--verify", *verify));
    flags
}
