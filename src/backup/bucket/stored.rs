//! Avoids sending data or tokens to a server whose address comes only from a stack file stored in the cluster. These
//! files are untrusted: anyone who can apply a stack in any namespace can write one, and `status -A` reads them all.

use super::{Error, connect::environment};
use crate::stack::{Backup, Cloud};

/// Checks that it is safe to send snapshots to the server. The server must be the cloud's default, or named by the
/// user.
pub fn require_safe_for_snapshots(backup: &Backup) -> Result<(), Error> {
    require_confirmed_server("the database", backup, &environment())
}

/// Checks that it is safe to send this machine's credentials to the server. Any server is safe if requests are only
/// signed with a static key, because a signature does not reveal the key.
pub fn require_safe_for_credentials(backup: &Backup, env_vars: &[(String, String)]) -> Result<(), Error> {
    let has = |names: &[&str]| {
        env_vars.iter().any(|(name, value)| names.contains(&&*name.to_ascii_uppercase()) && !value.is_empty())
    };
    let only_signs = match backup.bucket.cloud {
        Cloud::S3 => {
            env_vars.iter().any(|(name, _)| name == "AWS_ACCESS_KEY_ID")
                && !has(&["AWS_SESSION_TOKEN", "AWS_TOKEN", "AWS_SSE_CUSTOMER_KEY_BASE64"])
        }
        Cloud::Google | Cloud::Pvc => false,
        Cloud::Azure => {
            env_vars
                .iter()
                .any(|(name, _)| name == "AZURE_STORAGE_ACCOUNT_KEY" || name == "AZURE_STORAGE_KEY")
                && !has(&[
                    "AZURE_STORAGE_TOKEN",
                    "AZURE_FABRIC_SESSION_TOKEN",
                    "AZURE_CREDENTIAL_TYPE",
                    "AZURE_STORAGE_ENCRYPTION_KEY",
                ])
        }
    };
    if only_signs { Ok(()) } else { require_confirmed_server("this machine's token", backup, env_vars) }
}

fn require_confirmed_server(
    what: &'static str,
    backup: &Backup,
    env_vars: &[(String, String)],
) -> Result<(), Error> {
    // The region becomes part of a host name, so a region with special characters could redirect requests.
    let is_word = |value: &str| value.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
    let is_named = |value: &str| {
        let is_same_setting = |name: &str| backup.variables().any(|pair| pair == (name, value));
        env_vars.iter().any(|(name, own)| {
            is_same_setting(name) && own.trim_end_matches('/') == value.trim_end_matches('/')
        })
    };
    let mut servers = backup.variables().filter(|(_, value)| !is_word(value));
    match servers.find(|(_, value)| backup.is_stored && !is_named(value)) {
        Some((variable, value)) => Err(Error::Unconfirmed { what, variable, value: value.to_owned() }),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_backup_settings_send_tokens_only_to_an_endpoint_set_in_the_environment() {
        let key = "AWS_ACCESS_KEY_ID=a";
        let server = "endpoint = 'http://a.invalid'";
        let token = "AWS_ACCESS_KEY_ID=a AWS_SESSION_TOKEN=t";
        for (bucket, setting, variables, refusal) in [
            ("s3", server, key, None),
            ("s3", server, token, Some("AWS_ENDPOINT_URL")),
            ("s3", server, "", Some("AWS_ENDPOINT_URL")),
            ("s3", server, "AWS_ENDPOINT_URL=http://b.invalid", Some("AWS_ENDPOINT_URL")),
            ("s3", server, "AWS_ENDPOINT_URL=http://a.invalid/", None),
            ("s3", server, "AWS_ENDPOINT_URL_S3=http://a.invalid", None),
            ("s3", "region = 'eu-west-1'", token, None),
            ("s3", "region = 'a.invalid/'", token, Some("AWS_REGION")),
            ("gs", "", "", None),
            ("gs", server, "AWS_ENDPOINT_URL=http://a.invalid", Some("GOOGLE_BASE_URL")),
            ("az", server, "AZURE_STORAGE_KEY=k", None),
            ("az", server, "AZURE_STORAGE_KEY=k AZURE_STORAGE_TOKEN=t", Some("AZURE_STORAGE_ENDPOINT")),
            ("az", server, "AZURE_STORAGE_SAS_TOKEN=t", Some("AZURE_STORAGE_ENDPOINT")),
        ] {
            let text =
                format!("[stack]\nname = 'a'\nnamespace = 'b'\n[backup]\nbucket = '{bucket}://c'\n{setting}");
            let own = crate::stack::parse_and_check("a.toml", &text).unwrap().stack.backup.unwrap();
            let env_vars = variables.split(' ').filter_map(|pair| pair.split_once('='));
            let env_vars: Vec<_> =
                env_vars.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
            assert!(require_safe_for_credentials(&own, &env_vars).is_ok());
            let needs = match require_safe_for_credentials(&Backup { is_stored: true, ..own }, &env_vars) {
                Err(Error::Unconfirmed { variable, .. }) => Some(variable),
                _ => None,
            };
            assert_eq!(needs, refusal, "{bucket} {setting} {variables}");
        }
    }
}
