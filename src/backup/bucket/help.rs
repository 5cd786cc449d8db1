//! Advice for bucket errors.

use super::{Error, has_credentials};
use crate::{stack::Cloud, value::recipient::VARIABLE};

impl Error {
    /// Returns advice for the user, or `None` if the cause is not recognised.
    pub(crate) fn help(&self, cloud: Cloud) -> Option<String> {
        match self {
            Error::Settings(_) => Some(credentials_help(cloud)),
            Error::Refused { reason, .. } => help_for_failed_request(reason, cloud, has_credentials(cloud)),
            Error::Key(_) => Some(format!(
                "set {VARIABLE} to the private key for `backup.encrypt_to`, and to any earlier ones"
            )),
            _ => None,
        }
    }
}

fn help_for_failed_request(reason: &str, cloud: Cloud, has_credentials: bool) -> Option<String> {
    let mentions_any = |words: &[&str]| words.iter().any(|word| reason.contains(word));
    let help = if mentions_any(&[
        "NoSuchBucket",
        "InvalidBucketName",
        "ContainerNotFound",
        "InvalidResourceName",
    ]) {
        "create the bucket, or correct its name in `backup.bucket`"
    } else if mentions_any(&["PermanentRedirect", "AuthorizationHeaderMalformed", "configured region"]) {
        "set `backup.region` to the region of the bucket"
    } else if mentions_any(&["AccessDenied", "AuthorizationPermissionMismatch"]) {
        "give these credentials the permissions that docs/buckets.md lists, or use others"
    } else if mentions_any(&["certificate"]) {
        "trust the server's CA, as docs/buckets.md describes"
    } else if mentions_any(&["NoSuchKey", "BlobNotFound"]) {
        "`etcdctl-stack backups FILE` lists what the bucket has"
    } else if !has_credentials
        || mentions_any(&["AccessKey", "Signature", "Token", "Authentication", "Authorization"])
    {
        // Without credentials in the environment, a connection error may come from the cloud's metadata service.
        return Some(credentials_help(cloud));
    } else if mentions_any(&["onnection", "timed out", "lookup address", "unreachable", "No route"]) {
        "this machine has to reach the bucket's server: check the network, and `backup.endpoint`. With `backup.image`, a pod does that instead"
    } else {
        return None;
    };
    Some(help.to_owned())
}

fn credentials_help(cloud: Cloud) -> String {
    let (usual, others) = match cloud {
        Cloud::S3 => ("AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", "AWS"),
        Cloud::Claim => {
            return "check `backup.image`, and that the PVC exists in the stack's namespace, contains the file, and is accessible to the user that the members run as".to_owned();
        }
        Cloud::Google => ("GOOGLE_APPLICATION_CREDENTIALS", "GOOGLE"),
        Cloud::Azure => ("`backup.account` and AZURE_STORAGE_ACCOUNT_KEY", "AZURE"),
    };
    format!("set {usual}, or the other {others} variables for credentials")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn advice_matches_the_cause_of_the_error() {
        for (reason, help) in [
            ("InvalidBucketName: The specified bucket is not valid.", "`backup.bucket`"),
            ("connection closed before message completed", "has to reach"),
            ("AuthorizationHeaderMalformed: the region is wrong", "`backup.region`"),
            ("ExpiredToken: The provided token has expired.", "AWS_ACCESS_KEY_ID"),
            ("SignatureDoesNotMatch", "AWS_ACCESS_KEY_ID"),
        ] {
            assert!(help_for_failed_request(reason, Cloud::S3, true).unwrap().contains(help), "{reason}");
        }
        assert_eq!(help_for_failed_request("SlowDown", Cloud::S3, true), None);
    }
}
