//! For which members is a new pod worth trying, once their fault is fixed?

use crate::{plan::model::given::Given, world::roster::Known};

/// A sentence that offers to delete the pods of members that do not answer; empty if there is none whose data a new
/// pod would keep. A fix does not reach a pod that hangs or has no node, and reaches a crashing pod only minutes
/// later.
pub fn new_pods_offer(Given { desired, roster, .. }: Given<'_>) -> String {
    let is_silent = |known: &&Known<'_>| {
        let is_there =
            known.pod.is_some_and(|pod| !pod.ready && !pod.terminating) && known.unseen_on().is_none();
        is_there && known.answer().is_none() && known.claim.is_some() && !known.claim_is_terminating()
    };
    let pods: Vec<&str> = roster.members().filter(is_silent).map(|known| known.name.as_str()).collect();
    if pods.is_empty() || desired.names.data_in_pods {
        return String::new();
    }
    format!(
        ". To try again with new pods and the same data: `kubectl -n {} delete pod {}`",
        desired.names.namespace,
        pods.join(" ")
    )
}
