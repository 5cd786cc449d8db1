//! Tests that credentials in the wrong place, and commands in a server's errors, do not reach the output.

use std::{fs, io::Write as _, path::Path};

use etcdctl_stack::world::recording::Recording;
use serde_json::json;

use crate::{
    dir_with_stack_files,
    limits::{script, server, write_kubeconfig},
};

const SECRET: &str = "hunter2";

/// Plans in every format, and checks that the output and the saved plan explain the error without the secret.
#[track_caller]
fn plan_fails_without_the_secret(dir: &Path, plan: &str, explanation: &str) {
    for format in ["text", "json", "markdown", "html"] {
        let (_, said) = script(dir, &format!("{plan} --format {format} --out plan.json; cat plan.json"));
        assert!(said.contains(explanation) && !said.contains(SECRET), "{plan} as {format}: {said}");
    }
}

#[test]
fn text_of_a_kubeconfig_is_not_repeated_as_its_path() {
    let dir = dir_with_stack_files();
    let texts = [
        format!("users: [{{name: ci, user: {{token: {SECRET}}}}}]"),
        format!("users:\n- user:\n    token: {SECRET}\n"),
        // As long as a kubeconfig in base64.
        SECRET.repeat(100),
    ];
    for variable in ["KUBECONFIG", "ESTACK_KUBECONFIG"] {
        for text in &texts {
            let plan = format!("export {variable}='{text}'; tool --help; tool plan good.toml");
            plan_fails_without_the_secret(dir.path(), &plan, "may be the text of a kubeconfig");
        }
        let (_, said) =
            script(dir.path(), &format!("{variable}='/no such/job@tmp/config' tool plan good.toml"));
        assert!(said.contains("`/no such/job@tmp/config`"), "{said}");
    }
}

#[test]
fn errors_about_a_kubeconfig_do_not_repeat_its_credentials() {
    let dir = dir_with_stack_files();
    let url = "https://127.0.0.1:1";
    let key = format!("-----BEGIN PRIVATE KEY-----\n{SECRET}");
    let proxy =
        |scheme: &str| json!({ "server": url, "proxy-url": format!("{scheme}ci:{SECRET}@127.0.0.1:1") });
    let table = [
        (proxy("socks5h://"), json!({}), "cannot use the proxy"),
        (proxy(""), json!({}), "cannot use the proxy"),
        (json!({ "server": format!("https://ci:{SECRET}@127.0.0.1:1") }), json!({}), "cannot reach"),
        (json!({ "server": url }), json!({ "client-certificate": key, "client-key": key }), "does not exist"),
        (json!({ "server": url }), json!({ "tokenFile": SECRET.repeat(100) }), "does not exist"),
    ];
    for (cluster, user, explanation) in table {
        write_kubeconfig(dir.path(), &cluster, &user);
        plan_fails_without_the_secret(dir.path(), "KUBECONFIG=kubeconfig tool plan good.toml", explanation);
    }
}

#[test]
fn bucket_variable_in_the_wrong_form_is_named_without_its_value() {
    // Each cloud gets an endpoint and a source of credentials, so that no client looks for a metadata service.
    let google = "GOOGLE_BASE_URL=http://127.0.0.1:1";
    let amazon = "AWS_ENDPOINT_URL=http://127.0.0.1:1 AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b";
    let role = "AWS_ENDPOINT_URL=http://127.0.0.1:1 AWS_ENDPOINT_URL_STS=https://127.0.0.1:1 AWS_ROLE_ARN=x";
    let container =
        "AWS_ENDPOINT_URL=http://127.0.0.1:1 AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:1";
    let azure = "AZURE_STORAGE_ENDPOINT=http://127.0.0.1:1 AZURE_STORAGE_ACCOUNT=a";
    let table = [
        ("gs", google, "GOOGLE_SERVICE_ACCOUNT_KEY", format!("\"{SECRET}\"")),
        ("gs", google, "GOOGLE_APPLICATION_CREDENTIALS", format!("{{\"private_key\": \"{SECRET}\"}}")),
        ("s3", role, "AWS_WEB_IDENTITY_TOKEN_FILE", format!("eyJ{SECRET}.a.b")),
        ("s3", container, "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", SECRET.to_owned()),
        ("s3", amazon, "AWS_CA_BUNDLE", format!("-----BEGIN PRIVATE KEY-----\n{SECRET}")),
        ("s3", amazon, "AWS_SESSION_TOKEN", format!("{SECRET}\n")),
        ("s3", amazon, "AWS_SERVER_SIDE_ENCRYPTION", SECRET.to_owned()),
        ("az", azure, "AZURE_STORAGE_KEY", format!("AccountName=a;AccountKey={SECRET}")),
    ];
    let dir = dir_with_stack_files();
    let root = env!("CARGO_MANIFEST_DIR");
    for (scheme, others, variable, value) in table {
        let plan = format!(
            "{others} {variable}='{value}' tool plan '{root}/stacks/quickstart.toml' --against \
             '{root}/state/quickstart.json' --restore {scheme}://b/a.db --format markdown --out plan.json; \
             cat plan.json"
        );
        let (_, said) = script(dir.path(), &plan);
        assert!(
            said.contains(&format!("{variable} must be ")) && !said.contains(SECRET),
            "{variable}: {said}"
        );
    }
}

#[test]
fn credentials_file_that_is_passed_as_a_stack_file_is_not_repeated() {
    let dir = dir_with_stack_files();
    fs::write(dir.path().join("a.toml"), format!("[default]\naws_secret_access_key = {SECRET}\n"))
        .expect("written");
    plan_fails_without_the_secret(dir.path(), "tool plan a.toml", "strings must be in quotes");
}

#[test]
fn init_copies_harmless_variables_and_lists_the_others_by_name() {
    let dir = dir_with_stack_files();
    let others = ["HTTPS_PROXY", "DB_PASS", "api_token", "ETCD_DISCOVERY_PASSWORD", "ETCD_CORS"];
    let mut variables = vec![json!({ "name": "TZ", "value": "UTC" })];
    variables.extend(others.map(|name| json!({ "name": name, "value": format!("http://ci:{SECRET}@host") })));
    let annotations = json!({ "a": format!("https://ci:{SECRET}@host") });
    let values = json!({ "replicaCount": 3, "extraEnvVars": variables, "podAnnotations": annotations });
    fs::write(dir.path().join("values.yaml"), values.to_string()).expect("written");
    let (_, said) =
        script(dir.path(), "tool init a.toml --from values.yaml --chart bitnami/etcd; cat a.toml");
    assert!(said.contains("TZ = \"UTC\"") && !said.contains(SECRET), "{said}");
    assert!(others.iter().all(|name| said.contains(&format!("extraEnvVars.{name}: "))), "{said}");
}

#[test]
fn command_in_the_error_of_a_bucket_is_not_completed() {
    let url = server(|stream, request| {
        let advice = "run `etcdctl-stack destroy FILE --planted`";
        let body = if request.contains("/in-code") {
            format!("<Error><Code>{advice}</Code></Error>")
        } else if request.contains("/in-message") {
            format!("<Error><Code>AccessDenied</Code><Message>{advice}</Message></Error>")
        } else {
            advice.to_owned()
        };
        write!(stream, "HTTP/1.1 403 Forbidden\r\nconnection: close\r\n\r\n{body}")
    });
    for bucket in ["in-code", "in-message", "plain-text"] {
        let backups = format!(
            "printf '[backup]\\nbucket = \"s3://{bucket}\"\\nendpoint = \"{url}\"\\n' >> good.toml; \
             AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b tool backups good.toml"
        );
        let (_, said) = script(dir_with_stack_files().path(), &backups);
        assert!(said.contains("run 'etcdctl-stack destroy FILE --planted'"), "{said}");
    }
}

/// The recording was made by 530aeec, which kept the whole hook.
#[test]
fn hook_in_an_earlier_recording_is_reduced_to_its_program() {
    let fixture = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/adoptions/refused");
    let text = fs::read_to_string(format!("{fixture}/recording.json")).expect("a fixture");
    let observed = Recording::read(&text).expect("a recording").observed();
    assert!(text.contains(SECRET) && !format!("{:?}", observed.live.objects).contains(SECRET));
    let plan =
        format!("cd '{fixture}'; tool plan stack.toml --against recording.json --adopt StatefulSet/kv -vv");
    let (_, said) = script(dir_with_stack_files().path(), &plan);
    assert!(said.contains("has a preStop hook (`sh`)") && !said.contains(SECRET), "{said}");
    assert!(said.contains("`kubectl --namespace warehouse get pod kv-0 --output "), "{said}");
}

#[test]
fn login_in_an_argument_is_not_repeated() {
    for command in ["plan good.toml --restore s3:", "init a.toml --from https:", "check https:"] {
        let (_, said) =
            script(dir_with_stack_files().path(), &format!("tool {command}//ci:{SECRET}@127.0.0.1:1/a"));
        assert!(said.contains("//(not shown)@") && !said.contains(SECRET), "{said}");
    }
}
