//! Short descriptions of the individual actions in a step.

use crate::{plan::Action, value::quantity::count};

/// Describes an action in the imperative, for example `restart orders-0`.
pub fn describe(action: &Action) -> String {
    match action {
        Action::CreateNamespace { object } => format!("create {}", object.key),
        Action::Issue { object, .. } => format!("issue the certificate in {}", object.key),
        Action::Apply { object, .. } => format!("apply {}", object.key),
        Action::Adopt { object, .. } => format!("adopt {}", object.key),
        Action::RemoveField { key, field, .. } => format!("remove {field} from {key}"),
        Action::AdoptCluster { cluster_id } => format!("record cluster {cluster_id}"),
        Action::HideHelmRelease { release, .. } => format!("hide release {release} from Helm"),
        Action::TakeOutOfRelease { release, .. } => format!("take etcd out of Helm release {release}"),
        Action::DisarmStopHook { name, .. } => format!("disable the preStop hook of {name}"),
        Action::BeginBootstrap => "record the start of the bootstrap".to_owned(),
        Action::RecordCluster => "record the cluster ID".to_owned(),
        Action::AddLearner { name, .. } => format!("add {name} as a learner"),
        Action::Promote { name, .. } => format!("promote {name}"),
        Action::Snapshot => "save a snapshot".to_owned(),
        Action::SaveSurvivors { .. } => "save a snapshot of each reachable voter".to_owned(),
        Action::ReadVolumes { pods, .. } => format!("look for a database on {}", count(pods.len(), "volume")),
        Action::RemoveMember { name, .. } => format!("remove {name} from etcd's member list"),
        Action::ForgetCluster => "remove the cluster from the journal".to_owned(),
        Action::ForgetMember { name } => format!("remove {name} from the journal"),
        Action::DeletePvc { pvc, .. } | Action::DiscardBootstrapPvc { pvc, .. } => {
            format!("delete PVC {pvc}")
        }
        Action::Delete { key, .. } => format!("delete {key}"),
        Action::DeleteNamespace { key, .. } => format!("delete {key} and everything in it"),
        Action::StopMembers { .. } => "stop all members".to_owned(),
        Action::MoveIn { part, .. } => format!("{part:?} the source").to_lowercase(),
        Action::RecordVersion { version } => format!("record the upgrade to {version}"),
        Action::GiveSourceBack => "lift the fence".to_owned(),
        Action::RecordCertificates { certificates } => {
            format!("record {}", count(certificates.len(), "certificate"))
        }
        Action::RevokeCertificates { certificates } => {
            format!("revoke {}", count(certificates.len(), "certificate"))
        }
        Action::RequireExpect => "turn tool.require_expect on".to_owned(),
        Action::StopRequiringExpect { .. } => "turn tool.require_expect off".to_owned(),
        Action::StageSnapshot { .. } => "copy the snapshot into the cluster".to_owned(),
        Action::Restore { .. } => "restore the snapshot".to_owned(),
        Action::EndPods { ordinals } => format!("delete {}", count(ordinals.len(), "pod")),
        Action::RestartTogether { ordinals } => {
            format!("restart {} together", count(ordinals.len(), "member"))
        }
        Action::Release { key, .. } => format!("release {key}"),
        Action::DeleteRecords => "delete the journal and the lock".to_owned(),
        Action::Empty { name, .. } => format!("delete the PVC and the pod of {name}"),
        Action::RecreateUnboundPvc { pvc, .. } => format!("delete PVC {pvc} and its pod"),
        Action::Restart { name, .. } => format!("restart {name}"),
        Action::Orphan { key, .. } => format!("delete {key}, but keep its pods"),
        Action::Grow { pvc, size, .. } => format!("grow PVC {pvc} to {size}"),
        Action::LabelPvc { key, .. } => format!("set the labels and annotations of PVC {}", key.name),
        Action::ProtectPvc { pvc, .. } => format!("protect PVC {pvc} from Argo CD"),
        Action::CreatePod { pod, .. } => format!("create {}", pod.key),
        Action::StartAgain { name, .. } => format!("restart the pod of {name} if it is in back-off"),
        Action::Downgrade { to: Some(to) } => format!("let the cluster be downgraded to {to}"),
        Action::Downgrade { to: None } => "cancel any unfinished downgrade".to_owned(),
        Action::FlushLogs => "flush the members' write-ahead logs".to_owned(),
        Action::SetPeerUrls { name, peer_urls } => {
            format!("set the peer URLs of {name} to {}", peer_urls.join(" and "))
        }
        Action::ChangeAuth { change, .. } => change.to_string(),
        Action::RestoreKeys { keys, .. } => format!("put back the keys{}", keys.prefix.under_prefix_phrase()),
        Action::Bind { binding, binds } => binding.describe(*binds),
        Action::Compact => "delete the old values of all keys".to_owned(),
        Action::Defragment { name, .. } => format!("defragment {name}"),
        Action::Disarm => "clear the NOSPACE alarm".to_owned(),
        Action::RecordMember { name, .. } => format!("record {name} in the journal"),
    }
}
