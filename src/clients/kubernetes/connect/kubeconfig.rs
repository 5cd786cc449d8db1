//! Finds kubeconfigs as kubectl does, reads them, and chooses a context.
//!
//! A kubeconfig contains tokens and keys, so errors give the path, position and reason but never quote the file.

use std::{
    collections::BTreeMap,
    ffi::{OsStr, OsString},
    io::ErrorKind,
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
};

use kube::config::{Context, Kubeconfig, KubeconfigError};

use super::{Connect, Error};
use crate::{clients::input, value::limit};

/// Where a kubeconfig is.
enum Origin {
    File(PathBuf),
    /// The value of KUBECONFIG.
    List(OsString),
}

fn locate_kubeconfig(options: &Connect) -> Option<Origin> {
    let list = || std::env::var_os("KUBECONFIG").filter(|value| !value.is_empty()).map(Origin::List);
    let home = || Some(std::env::home_dir()?.join(".kube/config")).filter(|path| path.exists());
    options.kubeconfig.clone().map(Origin::File).or_else(list).or_else(|| home().map(Origin::File))
}

/// Reads the kubeconfig. Returns `None` in a pod that has no kubeconfig.
pub fn read(options: &Connect) -> Result<Option<Kubeconfig>, Error> {
    match locate_kubeconfig(options) {
        Some(Origin::File(path)) => read_file(&path).map(Some).map_err(|error| {
            if input::is_plausible_path(&path) {
                read_error(&path, &error)
            } else {
                not_a_path_error("--kubeconfig or ESTACK_KUBECONFIG")
            }
        }),
        Some(Origin::List(list)) => merge_files(&list).map(Some),
        None if is_in_cluster(options) => Ok(None),
        None => Err(missing_kubeconfig_error()),
    }
}

fn not_a_path_error(setting: &str) -> Error {
    Error::Kubeconfig(format!(
        "{setting} does not name an existing file. Its value is not shown, because it may be the text of a \
         kubeconfig. If it is, write the text to a file and use that file's path"
    ))
}

/// Whether we run in a pod without a kubeconfig.
pub fn is_in_cluster(options: &Connect) -> bool {
    locate_kubeconfig(options).is_none() && runs_in_pod()
}

/// Whether we run in a pod.
pub(crate) fn runs_in_pod() -> bool {
    std::env::var_os("KUBERNETES_SERVICE_HOST").is_some()
}

/// Returns the kubeconfig files to reload later. Empty if any of them is a pipe, which can be read only once.
pub fn reloadable_files(options: &Connect) -> Vec<PathBuf> {
    let all: Vec<PathBuf> = match locate_kubeconfig(options) {
        Some(Origin::File(path)) => vec![path],
        Some(Origin::List(list)) => std::env::split_paths(&list).filter(|path| path.exists()).collect(),
        None => Vec::new(),
    };
    if all.iter().all(|path| path.is_file()) { all } else { Vec::new() }
}

/// Reloads and merges `files`. Returns `None` if the list is empty or a file cannot be loaded.
pub fn read_again(files: &[PathBuf]) -> Option<Kubeconfig> {
    let (first, rest) = files.split_first()?;
    rest.iter().try_fold(read_file(first).ok()?, |merged, path| merged.merge(read_file(path).ok()?).ok())
}

/// Caches kubeconfigs read from pipes. Each context loads the kubeconfig, but a pipe can be read only once.
static PIPE_CACHE: Mutex<BTreeMap<PathBuf, Vec<u8>>> = Mutex::new(BTreeMap::new());

/// Reads one file, or a pipe.
fn read_file(path: &Path) -> Result<Kubeconfig, KubeconfigError> {
    let unreadable = |error| KubeconfigError::ReadConfig(error, path.to_owned());
    let mut piped = PIPE_CACHE.lock().unwrap_or_else(PoisonError::into_inner);
    if !piped.contains_key(path) {
        let bytes = input::screen(path, limit::KUBECONFIG).map_err(unreadable)?;
        piped.extend(bytes.map(|bytes| (path.to_owned(), bytes)));
    }
    match piped.get(path) {
        Some(bytes) => Kubeconfig::from_yaml(&input::decode(bytes).map_err(unreadable)?),
        None => Kubeconfig::read_from(path),
    }
}

/// The error for a missing kubeconfig.
pub fn missing_kubeconfig_error() -> Error {
    Error::Kubeconfig(
        "no kubeconfig found: KUBECONFIG is not set, ~/.kube/config does not exist, and this is not a pod"
            .to_owned(),
    )
}

/// Merges the files listed in KUBECONFIG, skipping missing ones. The first file to set a value wins.
/// <https://kubernetes.io/docs/concepts/configuration/organize-cluster-access-kubeconfig/>
fn merge_files(list: &OsStr) -> Result<Kubeconfig, Error> {
    let mut merged = Kubeconfig::default();
    let mut found = false;
    for path in std::env::split_paths(list).filter(|path| !path.as_os_str().is_empty()) {
        let next = match read_file(&path) {
            Err(KubeconfigError::ReadConfig(error, _)) if error.kind() == ErrorKind::NotFound => continue,
            Err(_) if !input::is_plausible_path(&path) => return Err(not_a_path_error("KUBECONFIG")),
            read => read.map_err(|error| read_error(&path, &error))?,
        };
        merged = merged.merge(next).map_err(|error| read_error(&path, &error))?;
        found = true;
    }
    if found {
        return Ok(merged);
    }
    if !std::env::split_paths(list).all(|path| input::is_plausible_path(&path)) {
        return Err(not_a_path_error("KUBECONFIG"));
    }
    let list = list.to_string_lossy();
    Err(Error::Kubeconfig(format!("none of the files in KUBECONFIG exists: `{list}`")))
}

/// Returns the requested context, or else the current one. Fails if the context refers to an unknown cluster or
/// user. An unknown user would make every request anonymous.
pub fn choose(kubeconfig: &Kubeconfig, wanted: Option<&str>) -> Result<String, Error> {
    let failed = |what: String| Err(Error::Context(what));
    let names = kubeconfig.contexts.iter().map(|context| &context.name);
    let chosen = wanted.or(kubeconfig.current_context.as_deref()).filter(|name| !name.is_empty());
    let Some(name) = chosen else {
        if kubeconfig.contexts.is_empty() {
            return failed("the kubeconfig has no contexts".to_owned());
        }
        return failed(format!("the kubeconfig has no current context; it has {}", format_names(names)));
    };
    let Some(context) = kubeconfig.contexts.iter().find(|context| context.name == name) else {
        return failed(format!("the kubeconfig has no context `{name}`; it has {}", format_names(names)));
    };
    let (cluster, user) = match &context.context {
        Some(Context { cluster, user, .. }) => (cluster.as_str(), user.as_deref().unwrap_or_default()),
        None => ("", ""),
    };
    if cluster.is_empty() {
        return failed(format!("context `{name}` does not name a cluster"));
    }
    let clusters = kubeconfig.clusters.iter().map(|cluster| &cluster.name);
    if clusters.clone().all(|known| known != cluster) {
        let known = format_names(clusters);
        return failed(format!(
            "context `{name}` uses cluster `{cluster}`, but the kubeconfig only has {known}"
        ));
    }
    let users = kubeconfig.auth_infos.iter().map(|user| &user.name);
    if !user.is_empty() && users.clone().all(|known| known != user) {
        let known = format_names(users);
        return failed(format!("context `{name}` uses user `{user}`, but the kubeconfig only has {known}"));
    }
    Ok(name.to_owned())
}

fn format_names<'n>(names: impl Iterator<Item = &'n String>) -> String {
    let names: Vec<String> = names.map(|name| format!("`{name}`")).collect();
    if names.is_empty() { "none".to_owned() } else { names.join(", ") }
}

fn read_error(path: &Path, error: &KubeconfigError) -> Error {
    Error::Kubeconfig(format!(
        "the kubeconfig `{}` cannot be read: {}",
        path.display(),
        describe_error(error)
    ))
}

/// Describes the error without quoting the file.
pub fn describe_error(error: &KubeconfigError) -> String {
    match error {
        KubeconfigError::ReadConfig(error, _) => error.to_string(),
        KubeconfigError::Parse(error) => {
            let message = truncate_before_quote(&error.without_snippet().to_string()).to_owned();
            match error.location() {
                Some(location) => {
                    format!("line {}, column {}: {message}", location.line(), location.column())
                }
                None => message,
            }
        }
        other => other.to_string(),
    }
}

/// Truncates a parser error at the first point where it could start quoting the file.
fn truncate_before_quote(message: &str) -> &str {
    let end = message.find([':', '"', '\'', '`', '[']).or_else(|| message.find(" at line "));
    message[..end.unwrap_or(message.len())].trim()
}

#[cfg(test)]
mod tests {
    use super::*;

    const CONFIG: &str = "
contexts:
- {name: good, context: {cluster: here, user: me}}
- {name: certificate, context: {cluster: here}}
- {name: stranger, context: {cluster: here, user: you}}
- {name: nowhere, context: {cluster: there, user: me}}
- {name: empty}
clusters: [{name: here, cluster: {server: 'https://here.invalid'}}]
users: [{name: me, user: {}}]
";

    #[test]
    fn the_cluster_and_user_of_a_context_must_exist() {
        let kubeconfig = Kubeconfig::from_yaml(CONFIG).unwrap();
        let chosen = |name| choose(&kubeconfig, name).map_err(|error| error.to_string());
        let refused = |text: &str| Err(text.to_owned());
        let known = "`good`, `certificate`, `stranger`, `nowhere`, `empty`";
        let table = [
            (Some("good"), Ok("good".to_owned())),
            (Some("certificate"), Ok("certificate".to_owned())),
            (
                Some("stranger"),
                refused("context `stranger` uses user `you`, but the kubeconfig only has `me`"),
            ),
            (
                Some("nowhere"),
                refused("context `nowhere` uses cluster `there`, but the kubeconfig only has `here`"),
            ),
            (Some("empty"), refused("context `empty` does not name a cluster")),
            (Some("other"), refused(&format!("the kubeconfig has no context `other`; it has {known}"))),
            (None, refused(&format!("the kubeconfig has no current context; it has {known}"))),
        ];
        for (name, expected) in table {
            assert_eq!(chosen(name), expected);
        }
    }

    #[test]
    fn missing_files_in_the_kubeconfig_variable_are_skipped() {
        let dir = tempfile::tempdir().unwrap();
        let existing = dir.path().join("config");
        std::fs::write(&existing, CONFIG).unwrap();
        let missing = dir.path().join("missing");
        let list = |paths: &[&Path]| merge_files(&std::env::join_paths(paths).unwrap());
        assert_eq!(list(&[&missing, &existing]).unwrap().contexts.len(), 5);
        let error = list(&[&missing]).unwrap_err();
        assert_eq!(
            error.to_string(),
            format!("none of the files in KUBECONFIG exists: `{}`", missing.display())
        );
        let error = list(&[&existing, dir.path()]).unwrap_err().to_string();
        assert!(error.contains("directory"), "{error}");
    }

    #[test]
    fn parse_errors_never_quote_the_file() {
        let files = [
            ("users: TOPSECRET\n", "line 1, column 8: expected sequence start"),
            ("users:\n- name: me\n  user: {token: TOPSECRET", "line 3, column 9: unclosed bracket"),
            ("users:\n- user: {token: [TOPSECRET]}\n", "line 2, column 17: expected string scalar"),
            ("users:\n- user: {TOPSECRET: 1, TOPSECRET: 2}\n", "line 2, column 24: duplicate mapping key"),
            ("users:\n- user: {token: *TOPSECRET}\n", "line 2, column 17: alias references unknown anchor"),
            (
                "users:\n- user: {token: \"TOP\\qSECRET\"}\n",
                "line 2, column 17: while parsing a quoted scalar, found unknown escape character",
            ),
            ("users:\n- user: {token: @TOPSECRET}\n", "line 2, column 17: unexpected character"),
            (
                "users:\n- user: {exec: {interactiveMode: \"TOP\\\"SECRET\"}}\n",
                "line 2, column 34: unknown variant",
            ),
        ];
        for (text, expected) in files {
            assert_eq!(describe_error(&Kubeconfig::from_yaml(text).unwrap_err()), expected, "{text}");
        }
    }
}
