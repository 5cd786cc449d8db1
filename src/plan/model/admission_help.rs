//! Suggests a fix when admission control rejects a pod or a PVC, based on the error message.

use crate::{
    plan::{Blocked, Code},
    value::object::{Kind, ObjectKey},
};

/// Blocks a plan because the API server rejected a pod or a PVC.
pub fn blocked_by_rejection(key: &ObjectKey, message: &str) -> Blocked {
    let reason = format!("the API server would reject `{key}`: {message}");
    let code = if key.kind == Kind::Pod { Code::PodRefused } else { Code::PvcRefused };
    blocked_with_help(code, reason, message)
}

/// Blocks a plan because the API server rejected the pod `key`, which stands in for all members' pods. The reason does
/// not name that pod, because it has the next free ordinal, and the plan may never create it.
pub fn blocked_by_template_rejection(key: &ObjectKey, message: &str) -> Blocked {
    let without_name =
        |verdict: &str| Some(message.split_once(&format!("\"{}\" is {verdict}: ", key.name))?.1);
    let cause = without_name("forbidden").or_else(|| without_name("invalid")).unwrap_or(message);
    let reason = format!("the API server would reject the members' new pods: {cause}");
    blocked_with_help(Code::PodRefused, reason, message)
}

fn blocked_with_help(code: Code, reason: String, message: &str) -> Blocked {
    blocked_by_platform(code, &reason, message)
        .unwrap_or_else(|| Blocked::because(code, reason, help_for_rejection(message)))
}

/// Blocks a plan with specific advice if `message` is a known rejection by OpenShift or GKE Autopilot. Such
/// platforms may also reject the StatefulSet itself.
pub fn blocked_by_platform(code: Code, reason: &str, message: &str) -> Option<Blocked> {
    let mentions = |text: &str| message.contains(text);
    let (key, help) = if mentions("security context constraint")
        && (mentions("runAsUser: Invalid") || mentions("fsGroup: Invalid"))
    {
        (
            "pod",
            "OpenShift assigns user and group IDs itself: set `platform_ids = true` under `[pod]`, and \
             remove `run_as_user` and `fs_group`",
        )
    } else if mentions("Autopilot minimum") && mentions("cpu requests") {
        (
            "resources.requests",
            "GKE Autopilot needs more CPU for pods with anti-affinity: set `requests.cpu = \"500m\"` under \
             `[resources]`, or more if the error names a higher minimum",
        )
    } else {
        return None;
    };
    Some(Blocked::because(code, reason.to_owned(), help).with_stack_key(key))
}

/// Returns true if the error message reports an exceeded ResourceQuota.
pub fn is_quota_exceeded(message: &str) -> bool {
    message.contains("exceeded quota: ")
}

/// Returns true if the error message reports an exceeded ResourceQuota or a violated LimitRange.
pub fn is_resource_limit_error(message: &str) -> bool {
    is_quota_exceeded(message)
        || violates_pod_limit_range(message)
        || message.contains("per PersistentVolumeClaim")
}

fn violates_pod_limit_range(message: &str) -> bool {
    let mentions = |text: &str| message.contains(text);
    // A valid stack file never requests more than its own limits, so this limit must be a LimitRange default.
    mentions("must be less than or equal to") && mentions(" limit of ")
        || mentions("usage per Container")
        || mentions("usage per Pod")
        || mentions("limit to request ratio")
}

/// Returns true if the error message mentions a ServiceAccount. We then assume that the ServiceAccount is missing.
pub fn is_missing_service_account(message: &str) -> bool {
    message.contains("serviceaccount") || message.contains("service account")
}

fn help_for_rejection(message: &str) -> &'static str {
    let mentions = |text: &str| message.contains(text);
    if mentions("violates PodSecurity") && mentions("runAsUser=0") {
        return "the namespace's Pod Security standard (`pod-security.kubernetes.io/enforce`) forbids \
            running as root. Ask an administrator for the `baseline` standard, or remove \
            `pod.run_as_user` and make the volumes writable by user 65532";
    }
    if mentions("violates PodSecurity") {
        return "the namespace enforces a Pod Security standard (`pod-security.kubernetes.io/enforce`): \
            under `[pod]`, change the fields that the error names, or ask an administrator for a less \
            strict standard";
    }
    if is_quota_exceeded(message) {
        return "ask for a larger quota, or lower `[resources]`, `storage.size` or `members`";
    }
    if mentions("failed quota: ") && mentions("must specify") {
        return "a ResourceQuota in the namespace requires every pod to specify the resources that the \
            error names: set them under `[resources]`";
    }
    if mentions("per PersistentVolumeClaim") {
        return "a LimitRange in the namespace limits the size of PVCs: set `storage.size` within its \
                limits";
    }
    if violates_pod_limit_range(message) {
        return "a LimitRange in the namespace limits the resources of pods: set `[resources]` within its \
                limits";
    }
    "change the stack file, or ask for a change to the cluster's policy"
}
