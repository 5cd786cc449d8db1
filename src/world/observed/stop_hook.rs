//! What a pod of another tool runs before it stops.
//!
//! Older charts take the member out of the cluster then, and some empty its volume. The
//! kubelet runs the hook of the pod as it was created, whoever deletes it and however. But
//! if the hook fails, it only notes that and stops the pod.
//! <https://kubernetes.io/docs/concepts/containers/container-lifecycle-hooks/>

use serde::{Deserialize, Serialize};

/// A `preStop` hook that does more than wait.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StopHook {
    /// The container that it runs in.
    pub container: String,
    /// What it runs, without passwords.
    pub command: String,
    /// How it can be made to fail, if that is known.
    pub needs: Option<Needs>,
}

/// What a hook cannot work without.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Needs {
    /// The program `etcdctl`.
    Etcdctl,
    /// The file in `ETCD_DATA_DIR` in which the member's ID is kept.
    MemberId,
}

impl Needs {
    /// Returns the shell script that re-arms the hook of the member with this ID.
    pub(crate) fn rearm_script(self, id: crate::value::member::Id) -> String {
        match self {
            Needs::Etcdctl => {
                r#"at=$(command -v etcdctl); [ ! -e "$at.real" ] || mv "$at.real" "$at""#.to_owned()
            }
            Needs::MemberId => format!(r#"echo {id} > "$ETCD_DATA_DIR/member_id""#),
        }
    }

    /// The script that takes it away, and fails unless it is gone. Probes may use `etcdctl` as
    /// well, so that only refuses to change or list members.
    pub fn taken_away(self) -> &'static str {
        match self {
            Needs::Etcdctl => {
                r#"at=$(command -v etcdctl) || exit 0
[ -e "$at.real" ] || mv "$at" "$at.real" || exit 1
printf '%s\n' '#!/bin/sh' 'case " $* " in *" member "*) exit 1;; esac' 'exec "$0.real" "$@"' > "$at"
chmod 755 "$at" && ! etcdctl member list > /dev/null 2>&1"#
            }
            // The plan does not see variables that come from a Secret.
            Needs::MemberId => {
                r#"on() { case "$1" in [Yy]*|[Tt]*|1) ;; *) false;; esac; }
if on "$ETCD_DISABLE_STORE_MEMBER_ID" && ! on "$ETCD_DISABLE_PRESTOP"; then
  echo 'the stop hook cannot be disarmed while ETCD_DISABLE_STORE_MEMBER_ID is set' >&2; exit 1
fi
set -u; rm -f "$ETCD_DATA_DIR/member_id""#
            }
        }
    }
}
