//! Runs a kubeconfig's credential plugin. kube can do that too, but reads its output without a
//! limit.
//!
//! The plugin's standard output and environment may contain a token, so only its standard error is shown.
//! <https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins>

use std::{
    io::{self, IsTerminal as _},
    process::Stdio,
    time::Duration,
};

use jiff::Timestamp;
use kube::{
    client::AuthError,
    config::{AuthInfo, ExecConfig, ExecInteractiveMode},
};
use serde::Deserialize;
use serde_json::json;
use tokio::{io::AsyncRead, process::Command};

use super::Error;
use crate::{clients::input, value::limit};

/// The credential plugin of a kubeconfig's user.
pub struct Plugin(ExecConfig);

/// The document that a plugin prints to standard output.
#[derive(Deserialize)]
struct ExecCredential {
    status: Option<Issued>,
}

/// The credentials that a plugin returns.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Issued {
    /// A bearer token.
    pub token: Option<String>,
    /// When the credentials expire.
    pub expiration_timestamp: Option<Timestamp>,
    client_certificate_data: Option<String>,
    client_key_data: Option<String>,
}

impl Issued {
    /// The client certificate and its key, in PEM.
    pub fn certificate(&self) -> Option<(&str, &str)> {
        self.client_certificate_data.as_deref().zip(self.client_key_data.as_deref())
    }
}

impl Plugin {
    /// Removes the plugin from a kubeconfig user, so that kube does not run it. Returns `None` if there is no
    /// plugin, or if the user has other credentials, which take precedence.
    pub fn take_from(user: &mut AuthInfo) -> Option<Self> {
        let has_password = user.username.is_some() && user.password.is_some();
        let has_token = user.token.is_some() || user.token_file.is_some() || user.auth_provider.is_some();
        let has_certificate = (user.client_certificate.is_some() || user.client_certificate_data.is_some())
            && (user.client_key.is_some() || user.client_key_data.is_some());
        let exec = user.exec.take()?;
        if has_password || has_token || has_certificate { None } else { Some(Plugin(exec)) }
    }

    /// Runs the plugin. Dropping the future kills the process.
    pub async fn run(&self) -> Result<Issued, Error> {
        let run_error = |error: io::Error| self.failure_error(&format!("cannot be run: {error}"));
        let has_terminal = io::stdin().is_terminal();
        let mut child = self.command(has_terminal).spawn().map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => self.not_installed_error(),
            _ => run_error(error),
        })?;
        drop(child.stdin.take());
        let (printed, stderr) =
            tokio::try_join!(read_pipe(child.stdout.take()), read_pipe(child.stderr.take()))
                .map_err(|error| self.failure_error(&format!("produced unreadable output: {error}")))?;
        let status = child.wait().await.map_err(run_error)?;
        if !status.success() {
            let stderr = String::from_utf8_lossy(&stderr);
            let stderr = match (stderr.trim(), &self.0.interactive_mode) {
                ("", Some(ExecInteractiveMode::Never)) => "it printed no error",
                ("", Some(ExecInteractiveMode::Always)) if !has_terminal => {
                    "its `interactiveMode` is `Always`, but standard input is not a terminal"
                }
                ("", _) => "see the plugin's output above, if any",
                (stderr, _) => stderr,
            };
            return Err(self.failure_error(&format!("failed with {status}: {stderr}")));
        }
        // kubectl accepts YAML too. Discard the parser's error, because it would quote the output.
        let printed: ExecCredential = serde_saphyr::from_slice(&printed)
            .map_err(|_| self.failure_error("did not print a valid ExecCredential"))?;
        printed.status.ok_or_else(|| self.failure_error("returned no credentials"))
    }

    /// Builds the error for a missing plugin, with the kubeconfig's `installHint` if it has one.
    fn not_installed_error(&self) -> Error {
        let words = Vec::from_iter(self.0.install_hint.iter().flat_map(|hint| hint.split_whitespace()));
        let mut text = format!("{} is not installed", describe_plugin(Some(self.name())));
        if !words.is_empty() {
            text = format!("{text}. The kubeconfig says: {}", words.join(" "));
        }
        Error::PluginNotInstalled(text)
    }

    fn command(&self, has_terminal: bool) -> Command {
        let Plugin(exec) = self;
        // Even without a terminal, the plugin may print a login URL. The user must see that before the plugin
        // exits, so standard error is inherited.
        let may_prompt = exec.interactive_mode != Some(ExecInteractiveMode::Never);
        let is_interactive = may_prompt && has_terminal;
        let mut spec = json!({ "interactive": is_interactive });
        if exec.provide_cluster_info {
            spec["cluster"] = json!(exec.cluster);
        }
        let info = json!({ "kind": "ExecCredential", "apiVersion": exec.api_version, "spec": spec });
        let variables =
            exec.env.iter().flatten().filter_map(|variable| variable.get("name").zip(variable.get("value")));
        let stdio = |is_shared: bool| if is_shared { Stdio::inherit() } else { Stdio::piped() };
        let mut command = Command::new(self.name());
        command.args(exec.args.iter().flatten()).envs(variables);
        command.env("KUBERNETES_EXEC_INFO", info.to_string());
        for name in exec.drop_env.iter().flatten() {
            command.env_remove(name);
        }
        command
            .stdin(stdio(is_interactive))
            .stderr(stdio(may_prompt))
            .stdout(Stdio::piped())
            .kill_on_drop(true);
        command
    }

    /// Returns the plugin's command.
    pub fn name(&self) -> &str {
        self.0.command.as_deref().unwrap_or_default()
    }

    /// Builds an error from the plugin's name and a phrase such as "returned no credentials".
    pub fn failure_error(&self, how: &str) -> Error {
        Error::Plugin(format!("{} {how}", describe_plugin(Some(self.name()))))
    }
}

async fn read_pipe(pipe: Option<impl AsyncRead + Unpin>) -> io::Result<Vec<u8>> {
    match pipe {
        Some(pipe) => input::output(pipe, limit::PLUGIN_OUTPUT).await,
        None => Ok(Vec::new()),
    }
}

/// Converts kube's error from reading a token file or running an `auth-provider`.
pub fn convert_auth_error(plugin: Option<&str>, error: &AuthError) -> Error {
    let name = describe_plugin(plugin);
    Error::Plugin(match error {
        AuthError::AuthExecRun { cmd: _, out } => {
            format!("{name} failed with {}: {}", out.status, String::from_utf8_lossy(&out.stderr).trim())
        }
        // These errors quote the plugin's output, which may contain a token.
        AuthError::MalformedTokenExpirationDate(_) | AuthError::ParseTokenKey(_) => {
            format!("{name} printed credentials that cannot be read")
        }
        other => format!("{name} returned no credentials: {other}"),
    })
}

/// Builds the error for a plugin that timed out.
pub fn timeout_error(plugin: Option<&str>, waited: Duration) -> Error {
    Error::Plugin(format!(
        "{} returned no credentials within {} s",
        describe_plugin(plugin),
        waited.as_secs()
    ))
}

fn describe_plugin(plugin: Option<&str>) -> String {
    plugin.map_or_else(|| "the kubeconfig".to_owned(), |name| format!("the credential plugin `{name}`"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn script(script: &str) -> Plugin {
        let exec = json!({
            "apiVersion": "client.authentication.k8s.io/v1", "interactiveMode": "Never",
            "command": "sh", "args": ["-c", script], "env": [{ "name": "WHO", "value": "me" }],
        });
        Plugin(serde_json::from_value(exec).unwrap())
    }

    #[tokio::test]
    async fn a_plugin_gets_its_variables_and_may_print_yaml() {
        let plugin = script(
            r#"echo "$KUBERNETES_EXEC_INFO" | grep -q '"interactive":false' && echo "status: {token: $WHO}""#,
        );
        assert_eq!(plugin.run().await.unwrap().token.as_deref(), Some("me"));
    }

    #[tokio::test]
    async fn missing_plugin_is_reported_with_its_install_hint() {
        let command = Some("no-such-auth-plugin".to_owned());
        let install_hint = Some("Run example-installer\n  first\n".to_owned());
        let error = Plugin(ExecConfig { command, install_hint, ..script("").0 }).run().await.err().unwrap();
        assert_eq!(
            error.to_string(),
            "the credential plugin `no-such-auth-plugin` is not installed. The kubeconfig says: Run \
             example-installer first"
        );
        assert_eq!(error.help().unwrap().text(), "install the plugin, or add its directory to PATH");
    }

    #[test]
    fn plugin_is_interactive_only_with_a_terminal() {
        let asks = |mode: ExecInteractiveMode, has_terminal: bool| {
            let plugin = Plugin(ExecConfig { interactive_mode: Some(mode), ..script("").0 });
            let command = plugin.command(has_terminal);
            let mut values = command.as_std().get_envs().filter_map(|(_, value)| value?.to_str());
            values.any(|value| value.contains(r#""interactive":true"#))
        };
        use ExecInteractiveMode::{Always, IfAvailable, Never};
        let table = [(IfAvailable, true), (IfAvailable, false), (Always, false), (Never, true)];
        assert_eq!(table.map(|(mode, has_terminal)| asks(mode, has_terminal)), [true, false, false, false]);
    }

    #[test]
    fn client_certificate_with_key_overrides_the_plugin() {
        let runs = |key: Option<&str>| {
            let client_certificate = Some("me.crt".to_owned());
            let client_key = key.map(str::to_owned);
            let mut user =
                AuthInfo { client_certificate, client_key, exec: Some(script("").0), ..AuthInfo::default() };
            (Plugin::take_from(&mut user).is_some(), user.exec.is_some())
        };
        assert_eq!([runs(Some("me.key")), runs(None)], [(false, false), (true, false)]);
    }

    #[tokio::test]
    async fn plugin_errors_omit_standard_output() {
        let table = [
            ("echo TOPSECRET; echo log in >&2; exit 7", "failed with exit status: 7: log in"),
            ("echo 'status: {expirationTimestamp: TOPSECRET}'", "did not print a valid ExecCredential"),
            ("echo '{}'", "returned no credentials"),
        ];
        for (text, how) in table {
            let expected = Error::Plugin(format!("the credential plugin `sh` {how}"));
            assert_eq!(script(text).run().await.err(), Some(expected));
        }
    }

    #[test]
    fn parse_errors_do_not_reveal_the_output_of_a_credential_plugin() {
        let token: Result<String, _> = serde_json::from_str("{\"TOPSECRET\": 1}");
        let date: Result<k8s_openapi::jiff::Timestamp, _> = "TOPSECRET".parse();
        let errors = [
            AuthError::ParseTokenKey(token.unwrap_err()),
            AuthError::MalformedTokenExpirationDate(date.unwrap_err()),
        ];
        let expected =
            Error::Plugin("the credential plugin `login` printed credentials that cannot be read".to_owned());
        assert_eq!(
            errors.map(|error| convert_auth_error(Some("login"), &error)),
            [expected.clone(), expected]
        );
    }
}
