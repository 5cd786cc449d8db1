//! Tests oversized and badly encoded input. A file or response that exceeds its size limit must be
//! rejected with an error that states the limit.

use std::{
    fs,
    io::{Read as _, Write},
    net::{Shutdown, TcpListener, TcpStream},
    path::{Path, PathBuf},
    process::Command,
};

use serde_json::{Value, json};

use crate::{dir_with_stack_files, err, one_line, out};

/// Runs a script in which `tool` is the binary, and returns the exit code and all that it printed.
/// If a limit is missing, the tool fails instead of using up the machine.
pub fn script(dir: &Path, script: &str) -> (Option<i32>, String) {
    let tool = env!("CARGO_BIN_EXE_etcdctl-stack");
    let script = format!("ulimit -d 2000000 -t 60; tool() {{ '{tool}' \"$@\"; }}; {script}");
    let mut bash = Command::new("bash");
    bash.args(["-c", &script]).current_dir(dir).env_clear().env("PATH", "/usr/bin:/bin").env("HOME", dir);
    let output = bash.output().expect("bash starts");
    (output.status.code(), one_line(&(out(&output) + &err(&output))))
}

#[track_caller]
fn refused(dir: &Path, command: &str, limit: &str) {
    let (code, said) = script(dir, command);
    assert!(
        code == Some(1) && said.contains(&format!("exceeds the limit of {limit}")),
        "{command}: {code:?} {said}"
    );
}

pub fn write_kubeconfig(dir: &Path, cluster: &Value, user: &Value) {
    let kubeconfig = json!({
        "current-context": "a",
        "contexts": [{ "name": "a", "context": { "cluster": "a", "user": "a" } }],
        "clusters": [{ "name": "a", "cluster": cluster }],
        "users": [{ "name": "a", "user": user }],
    });
    fs::write(dir.join("kubeconfig"), kubeconfig.to_string()).expect("written");
}

/// Starts a server that answers every request with this function, and returns its URL.
pub fn server(respond: fn(&mut TcpStream, &str) -> std::io::Result<()>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let url = format!("http://{}", listener.local_addr().expect("an address"));
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let mut request = [0; 8192];
            let length = stream.read(&mut request).unwrap_or(0);
            // The tool hangs up when it has read enough.
            let _hung_up = respond(&mut stream, &String::from_utf8_lossy(&request[..length]));
            let _closed = stream.shutdown(Shutdown::Write);
        }
    });
    url
}

fn endless(stream: &mut TcpStream, _: &str) -> std::io::Result<()> {
    stream.write_all(b"HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n")?;
    loop {
        stream.write_all(&[b' '; 1 << 16])?;
    }
}

const SAVED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/saved/1.0.json");

#[test]
fn endless_files_and_pipes_fail_with_an_error_naming_the_size_limit() {
    let dir = dir_with_stack_files();
    let comment = format!("tool comment '{SAVED}' --dry-run --on github --repository a/b --number 1");
    let table = [
        ("tool check /dev/zero", "992 KiB for a stack file"),
        ("tool check <(yes)", "992 KiB for a stack file"),
        ("yes | tool plan /dev/stdin", "992 KiB for a stack file"),
        ("mkfifo pipe; yes > pipe & tool apply pipe --auto-approve", "992 KiB for a stack file"),
        ("tool apply <(yes {) --auto-approve", "256 MiB for a saved plan"),
        ("tool show /dev/zero", "256 MiB for a saved plan"),
        ("tool plan good.toml --against /dev/zero", "256 MiB for a recording"),
        ("tool init a.toml --chart bitnami/etcd --from /dev/zero", "16 MiB for the values of a chart"),
        ("yes | tool init a.toml --chart bitnami/etcd --from -", "16 MiB for the values of a chart"),
        ("tool plan good.toml --kubeconfig /dev/zero", "64 MiB for a kubeconfig"),
        ("truncate -s 1G big; KUBECONFIG=big tool plan good.toml", "64 MiB for a kubeconfig"),
        ("SSL_CERT_FILE=/dev/zero tool plan good.toml", "16 MiB for a certificate"),
        (&format!("{comment} --events /dev/zero"), "64 MiB for the events of an apply"),
        (&format!("GITHUB_EVENT_PATH=/dev/zero {comment}"), "64 MiB for the event of a CI job"),
    ];
    for (command, limit) in table {
        refused(dir.path(), command, limit);
    }
}

#[test]
fn restore_rejects_a_snapshot_that_is_not_a_regular_file() {
    let (code, said) = script(dir_with_stack_files().path(), "tool plan good.toml --restore /dev/zero");
    assert!(code == Some(1) && said.contains("it is not a regular file"), "{code:?} {said}");
}

#[test]
fn a_pipe_within_its_limit_is_read_like_a_file() {
    let dir = dir_with_stack_files();
    write_kubeconfig(dir.path(), &json!({ "server": "http://127.0.0.1:1" }), &json!({}));
    let (_, said) = script(dir.path(), "tool plan <(cat good.toml) --kubeconfig <(cat kubeconfig)");
    assert!(said.contains("cannot reach the API server at http://127.0.0.1:1"), "{said}");
}

#[test]
fn size_limits_apply_to_credentials_that_a_kubeconfig_loads_from_files_or_plugins() {
    let dir = dir_with_stack_files();
    let plugin = |script: &str| {
        let exec = json!({ "interactiveMode": "Never", "command": "sh", "args": ["-c", script] });
        (json!(null), json!({ "exec": exec }), "16 MiB for the output of a credential plugin")
    };
    let file = "16 MiB for a certificate, key or token file";
    let table = [
        (json!("/dev/zero"), json!({}), file),
        (json!(null), json!({ "tokenFile": "/dev/zero" }), file),
        (json!(null), json!({ "client-certificate": "/dev/zero", "client-key": "/dev/null" }), file),
        (json!(null), json!({ "client-certificate": "/dev/null", "client-key": "/dev/zero" }), file),
        plugin("exec yes"),
        plugin("exec yes >&2"),
    ];
    for (ca_file, user, limit) in table {
        let cluster = json!({ "server": "https://127.0.0.1:1", "certificate-authority": ca_file });
        write_kubeconfig(dir.path(), &cluster, &user);
        refused(dir.path(), "tool plan good.toml --kubeconfig kubeconfig", limit);
    }
}

#[test]
fn oversized_kubernetes_response_is_rejected_by_its_content_length() {
    let dir = dir_with_stack_files();
    let url = server(|stream, request| match request.contains("Bearer issued") {
        true => stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 536870913\r\n\r\n"),
        false => stream.write_all(b"HTTP/1.1 401 Unauthorized\r\ncontent-length: 0\r\n\r\n"),
    });
    let exec = json!({ "command": "echo", "args": [r#"{"status":{"token":"issued"}}"#] });
    write_kubeconfig(dir.path(), &json!({ "server": url }), &json!({ "exec": exec }));
    refused(
        dir.path(),
        "tool history good.toml --kubeconfig kubeconfig",
        "512 MiB for a reply from Kubernetes",
    );
}

#[test]
fn endless_response_from_a_bucket_or_gitlab_is_rejected() {
    let (dir, url) = (dir_with_stack_files(), server(endless));
    let backups = format!(
        "printf '[backup]\\nbucket = \"s3://b\"\\nendpoint = \"{url}\"\\n' >> good.toml; \
         AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b tool backups good.toml"
    );
    refused(dir.path(), &backups, "16 MiB for a reply from a bucket");
    let comment = format!(
        "CI_API_V4_URL={url} GITLAB_TOKEN=t tool comment '{SAVED}' --on gitlab --repository a/b --number 1"
    );
    refused(dir.path(), &comment, "128 MiB for a reply from GitHub or GitLab");
}

#[test]
fn empty_continuation_token_ends_a_bucket_listing() {
    let url = server(|stream, _| {
        let body = "<ListBucketResult><NextContinuationToken></NextContinuationToken></ListBucketResult>";
        write!(stream, "HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n{body}")
    });
    let backups = format!(
        "printf '[backup]\\nbucket = \"s3://b\"\\nendpoint = \"{url}\"\\n' >> good.toml; \
         AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b tool backups good.toml"
    );
    let (code, said) = script(dir_with_stack_files().path(), &backups);
    assert!(code == Some(0) && said.contains("0 snapshots"), "{code:?} {said}");
}

#[test]
fn files_with_a_byte_order_mark_give_the_same_result_as_plain_utf_8() {
    let dir = dir_with_stack_files();
    let comment = format!("comment '{SAVED}' --dry-run --on github --repository a/b --number 1 --events");
    let events = r#"{"@level":"info","type":"apply_summary","outcome":"completed","done":9,"left":[]}"#;
    let table = [
        ("check input".to_owned(), fs::read_to_string(dir.path().join("good.toml")).expect("it is there")),
        ("show input".to_owned(), fs::read_to_string(SAVED).expect("it is there")),
        (
            "init - --chart bitnami/etcd --from input".to_owned(),
            "USER-SUPPLIED VALUES:\r\nreplicaCount: 5\r\n".to_owned(),
        ),
        (format!("{comment} input"), format!("{events}\r\n")),
        (format!("{comment} - < input"), format!("{events}\r\n")),
    ];
    for (command, text) in table {
        let result = |bytes: &[u8]| {
            fs::write(dir.path().join("input"), bytes).expect("written");
            script(dir.path(), &format!("tool {command}"))
        };
        let plain = result(text.as_bytes());
        assert_eq!(plain.0, Some(0), "{command}: {}", plain.1);
        let marked = format!("\u{feff}{text}");
        let utf_16: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(result(marked.as_bytes()), plain, "{command}");
        assert_eq!(result(&utf_16), plain, "{command}");
    }
}

#[test]
fn help_for_values_with_invalid_bytes_says_how_to_save_them() {
    let command = r"printf 'a: caf\xe9' | tool init - --chart bitnami/etcd --from -";
    let (code, said) = script(dir_with_stack_files().path(), command);
    let expected = "line 1 is not valid UTF-8 in column 7 help: save the values as UTF-8 text";
    assert!(code == Some(1) && said.contains(expected), "{said}");
}

#[test]
fn init_reports_non_breaking_spaces_and_code_fences_in_chart_values() {
    let dir = dir_with_stack_files();
    let table = [
        ("image:\n\u{a0}\u{a0}tag: 3.5.21\n", "line 2 contains a no-break space (U+00A0) in column 1"),
        ("replicaCount:\u{a0}5\n", "line 1 contains a no-break space (U+00A0) in column 14"),
        ("```yaml\nreplicaCount: 5\n```\n", "line 1 is a Markdown code fence"),
    ];
    for (values, cause) in table {
        fs::write(dir.path().join("values.yaml"), values).expect("written");
        let (code, said) = script(dir.path(), "tool init - --chart bitnami/etcd --from values.yaml");
        assert!(code == Some(1) && said.contains(cause), "{said}");
    }
}

#[test]
fn init_leaves_out_unusable_chart_values_and_lists_them() {
    let dir = dir_with_stack_files();
    let values = "image: { tag: 3.5.9 }\nautoCompactionMode: Revision\nautoCompactionRetention: 1000\n";
    fs::write(dir.path().join("values.yaml"), values).expect("written");
    let (code, file) = script(dir.path(), "tool init - --chart bitnami/etcd --from values.yaml");
    let (kept, left) = file.split_once("Not carried over:").expect("a list");
    assert!(code == Some(0) && kept.contains("version = \"3.5.37\"") && !kept.contains("1000"), "{file}");
    assert!(left.contains("autoCompactionMode") && left.contains("autoCompactionRetention"), "{file}");
}

/// Calls that read without a limit.
const UNLIMITED: [&str; 16] = [
    "fs::read(",
    "fs::read)",
    "read_to_string",
    "read_to_end",
    "read_line",
    "read_until",
    "BufReader",
    "stdin().lines",
    "from_reader",
    "read_from(",
    ".output()",
    "wait_with_output",
    ".to_bytes()",
    ".bytes().await",
    ".text().await",
    ".json().await",
];

/// Where they are safe. `input` itself is the place for them.
const SAFE: [(&str, &str, &str); 10] = [
    ("src/backup/snapshot/encrypted.rs", "BufReader", "a snapshot, which is streamed"),
    ("src/backup/usage/sorter.rs", "BufReader", "its own temporary file, one key at a time"),
    ("src/cli/commands/image.rs", "fs::read(", "the running program"),
    ("src/backup/image/libraries.rs", "fs::read(", "the libraries of the running program"),
    ("src/backup/image/libraries.rs", ".output()", "a line for each of those libraries"),
    (
        "src/cli/commands/apply/several/process.rs",
        "BufReader",
        "the output of this same program, line by line",
    ),
    ("src/clients/kubernetes/connect/kubeconfig.rs", "read_from(", "after `input::screen`"),
    ("src/value/recipient.rs", "read_to_end", "no longer than the encrypted text, which is in memory"),
    ("src/backup/bucket.rs", ".bytes().await", "limited in `bucket::replies`"),
    ("src/backup/bucket/download.rs", ".bytes().await", "after its size was checked"),
];

#[test]
fn unbounded_reads_appear_only_in_the_input_module_or_the_allowlist() {
    let (mut todo, mut wrong) = (vec![PathBuf::from("src")], Vec::new());
    while let Some(path) = todo.pop() {
        let name = path.display().to_string();
        if path.is_dir() && !path.ends_with("tests") {
            todo.extend(fs::read_dir(&path).expect("readable").map(|entry| entry.expect("readable").path()));
        } else if name.ends_with(".rs") && !name.ends_with("tests.rs") && name != "src/clients/input.rs" {
            let text = fs::read_to_string(&path).expect("readable");
            let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
            let code: String = code.split_whitespace().collect();
            let is_safe = |call: &str| SAFE.iter().any(|safe| (safe.0, safe.1) == (&name, call));
            let calls = UNLIMITED.iter().filter(|call| code.contains(**call) && !is_safe(call));
            wrong.extend(calls.map(|call| format!("{name}: `{call}` has no limit; use `input`")));
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}
