//! Advice for bucket errors.

use std::sync::atomic::{AtomicBool, Ordering};

use super::{Error, has_credentials};
use crate::{
    stack::Cloud,
    value::{
        backup_problem::explain_certificate_error,
        command::Command,
        message::{Message, message},
        recipient::VARIABLE,
    },
};

/// The error codes for a bucket that does not exist. Google's XML API uses the same code as S3.
const MISSING_BUCKET: [&str; 2] = ["NoSuchBucket", "ContainerNotFound"];

static IS_IN_POD: AtomicBool = AtomicBool::new(false);

/// Makes all advice from now on suit a pod, whose network and credentials are not those of the user's machine.
pub(crate) fn advise_for_pod() {
    IS_IN_POD.store(true, Ordering::SeqCst);
}

impl Error {
    /// Whether the server said that the bucket does not exist.
    pub(crate) fn is_missing_bucket(&self) -> bool {
        matches!(self, Error::Refused { reason, .. } if MISSING_BUCKET.iter().any(|code| reason.contains(code)))
    }

    /// Returns advice for the user, or `None` if the cause is not recognised.
    pub(crate) fn help(&self, cloud: Cloud) -> Option<Message> {
        match self {
            Error::Settings(_) => Some(credentials_help(cloud).into()),
            Error::Refused { what, reason }
                if what.starts_with("deleting") && reason.contains("AccessDenied") && cloud == Cloud::S3 =>
            {
                Some("grant the permission `s3:DeleteObject`".into())
            }
            Error::Refused { reason, .. } => {
                let sender = if IS_IN_POD.load(Ordering::SeqCst) {
                    Sender::Pod
                } else if has_credentials(cloud) {
                    Sender::MachineWithLogin
                } else {
                    Sender::MachineWithoutLogin
                };
                help_for_failed_request(reason, cloud, sender)
            }
            Error::Key(_) => Some(message!(
                "set {VARIABLE} to the private key for `backup.encrypt_to`. If the key was rotated, \
                 include the earlier private keys too",
                VARIABLE
            )),
            _ => None,
        }
    }
}

/// Who has sent a request.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sender {
    Pod,
    MachineWithLogin,
    MachineWithoutLogin,
}

/// Returns advice if the server's error shows that the bucket's name or region is wrong. That advice applies whether
/// this machine or a pod has sent the request.
pub(crate) fn help_for_wrong_setting(reason: &str) -> Option<&'static str> {
    let mentions_any = |words: &[&str]| words.iter().any(|word| reason.contains(word));
    if mentions_any(&MISSING_BUCKET) || mentions_any(&["InvalidBucketName", "InvalidResourceName"]) {
        Some("create the bucket, or correct its name in `backup.bucket`")
    } else if mentions_any(&["PermanentRedirect", "AuthorizationHeaderMalformed", "configured region"]) {
        Some("set `backup.region` to the region of the bucket")
    } else {
        None
    }
}

fn help_for_failed_request(reason: &str, cloud: Cloud, sender: Sender) -> Option<Message> {
    let mentions_any = |words: &[&str]| words.iter().any(|word| reason.contains(word));
    let is_login_refused =
        mentions_any(&["AccessKey", "Signature", "Token", "Authentication", "Authorization"]);
    let is_unreachable =
        mentions_any(&["onnection", "timed out", "lookup address", "unreachable", "No route"]);
    let help = if let Some(help) = help_for_wrong_setting(reason) {
        help
    } else if mentions_any(&["ProvisioningFailed", "ExternalProvisioning", "FailedBinding"]) {
        "the backup PVC has no volume: check its size and its StorageClass"
    } else if mentions_any(&["FailedAttachVolume", "ReadWriteOncePod"]) {
        "if another pod is using the backup PVC, try again once that pod has finished. Otherwise, check the storage driver"
    } else if mentions_any(&["AccessDenied", "AuthorizationPermissionMismatch"]) {
        "grant the permissions listed in docs/buckets.md, or use different credentials"
    } else if let Some(help) =
        explain_certificate_error(reason, "trust the server's CA, as docs/buckets.md describes")
    {
        return Some(help.into());
    } else if mentions_any(&["NoSuchKey", "BlobNotFound"]) {
        return Some(message!(
            "{backups} lists the backups in the bucket",
            backups = Command::tool("backups")
        ));
    } else if sender == Sender::Pod && is_login_refused {
        "check the credentials in `backup.secret`, or those of `backup.service_account`"
    } else if sender == Sender::Pod && is_unreachable {
        "check `backup.endpoint`, and that no NetworkPolicy keeps the stack's pods from reaching the bucket"
    } else if sender == Sender::MachineWithoutLogin || is_login_refused {
        // Without credentials in the environment, a connection error may come from the cloud's metadata service.
        return Some(credentials_help(cloud).into());
    } else if is_unreachable {
        "check `backup.endpoint` and this machine's network connection to the bucket. To access the bucket \
         from a pod instead, set `backup.image`"
    } else {
        return None;
    };
    Some(help.into())
}

fn credentials_help(cloud: Cloud) -> String {
    let (usual, others) = match cloud {
        Cloud::S3 => ("AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", "AWS"),
        Cloud::Pvc => {
            return "check `backup.image` and the backup PVC. The PVC must exist in the stack's namespace, \
                 contain the file, and be accessible to the user that etcd runs as"
                .to_owned();
        }
        Cloud::Google => ("GOOGLE_APPLICATION_CREDENTIALS", "GOOGLE"),
        Cloud::Azure => ("`backup.account` and AZURE_STORAGE_ACCOUNT_KEY", "AZURE"),
    };
    format!("set {usual}, or provide credentials through other {others} environment variables")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn advice_in_a_pod_is_not_about_the_users_machine() {
        for (reason, key) in
            [("Connection reset by peer", "`backup.endpoint`"), ("ExpiredToken", "`backup.secret`")]
        {
            let help = help_for_failed_request(reason, Cloud::S3, Sender::Pod).unwrap().text();
            assert!(
                help.contains(key) && !help.contains("machine") && !help.contains("backup.image"),
                "{help}"
            );
        }
    }

    #[test]
    fn advice_matches_the_cause_of_the_error() {
        for (reason, help) in [
            ("InvalidBucketName: The specified bucket is not valid.", "`backup.bucket`"),
            ("connection closed before message completed", "network connection"),
            ("AuthorizationHeaderMalformed: the region is wrong", "`backup.region`"),
            ("ExpiredToken: The provided token has expired.", "AWS_ACCESS_KEY_ID"),
            ("SignatureDoesNotMatch", "AWS_ACCESS_KEY_ID"),
        ] {
            assert!(
                help_for_failed_request(reason, Cloud::S3, Sender::MachineWithLogin)
                    .unwrap()
                    .text()
                    .contains(help),
                "{reason}"
            );
        }
        assert_eq!(help_for_failed_request("SlowDown", Cloud::S3, Sender::MachineWithLogin), None);
    }
}
