//! Describes what a run is waiting for when a request to a member has failed.
//!
//! The member is not always to blame. A Job's pod may connect to the API server before a NetworkPolicy applies to it.
//! That connection stays open, but every port-forward needs a new connection, which the policy can block.

use super::Failure;
use crate::{
    clients::kubernetes::runs_in_pod,
    value::{policy_delay::may_be_filtered, unreached::Unreached},
};

/// Returns the words that follow "waiting for".
pub(super) fn describe_wait_for_response(member: &str, failure: &Failure) -> String {
    describe_wait(member, failure, if runs_in_pod() { Place::Pod } else { Place::Elsewhere })
}

/// Where this tool runs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    Pod,
    Elsewhere,
}

fn describe_wait(member: &str, failure: &Failure, place: Place) -> String {
    let hint = "if this tool is running in a pod, a NetworkPolicy may be the cause";
    match failure {
        Failure::Unreachable(Unreached::ApiServer { cause, .. }) if may_be_filtered(cause) => {
            format!("the API server to accept a new connection ({cause}; {hint}), in order to reach {member}")
        }
        // A timeout does not show where the packets were dropped. A starting member causes timeouts too, because it
        // listens before it serves clients.
        Failure::Unreachable(Unreached::Timeout(_)) => {
            let policy =
                if place == Place::Pod { ", or a NetworkPolicy may block this tool's pod" } else { "" };
            format!("{member} to answer (new connections time out: etcd may still be starting{policy})")
        }
        _ => format!("{member} to answer"),
    }
}

#[cfg(test)]
mod tests {
    use std::io;

    use super::*;
    use crate::{
        clients::etcd,
        value::object::{Kind, ObjectKey},
    };

    #[test]
    fn a_refusal_by_the_api_server_is_not_blamed_on_the_member() {
        let line = |why: Unreached| describe_wait("a-0", &etcd::Error::Unreachable(why).into(), Place::Pod);
        let dialled = io::Error::other(Unreached::ApiServer {
            pod: ObjectKey::new(Kind::Pod, "b", "a-0"),
            cause: "Connection refused (os error 111)".to_owned(),
        });
        let refused = line(Unreached::from(&dialled));
        assert!(refused.starts_with("the API server to accept") && refused.contains("NetworkPolicy"));
        assert!(line(Unreached::Timeout(etcd::CONNECT_TIMEOUT)).contains("NetworkPolicy"));
        let closed = "nothing is listening on port 2379 of `Pod/b/a-0`: connection refused";
        assert_eq!(line(Unreached::Other(closed.to_owned())), "a-0 to answer");
    }

    #[test]
    fn timeout_is_not_blamed_on_a_policy_outside_a_pod() {
        let timeout = etcd::Error::Unreachable(Unreached::Timeout(etcd::CONNECT_TIMEOUT)).into();
        assert_eq!(
            describe_wait("a-0", &timeout, Place::Elsewhere),
            "a-0 to answer (new connections time out: etcd may still be starting)"
        );
    }
}
