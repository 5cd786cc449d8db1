//! Merges a stack file with the shared files that it `extends`, and validates the result.
//!
//! Each file is first checked against the schema separately, so that errors point to its own lines. The remaining
//! rules run on the merged tree, and each of their findings is attributed to the file that set the key.

use serde_json::{Value, json};

use super::{
    Checked, Finding, Findings, Places, check, finding::Finder, merged, places::path_contains, validate_tree,
    walk,
};

/// The keys that a shared file cannot set, each with the help text for its error.
const UNSHAREABLE_KEYS: [(&str, &str); 4] = [
    ("extends", "list all shared files in `extends` of the stack file"),
    ("stack.name", "set it in each stack file"),
    ("inherited", "set it in the stack file of the adopted cluster"),
    ("once", "set it in the stack file that it is meant for"),
];

/// A file of shared defaults that a stack file lists in `extends`.
#[derive(Clone, Debug)]
pub struct Shared {
    /// The file name to show in diagnostics.
    pub name: String,
    /// The contents of the file.
    pub text: String,
}

impl Shared {
    /// Returns true if the file sets no keys. An empty `[stack]` table does not count as a key. Returns false if the
    /// file has errors that could hide a key.
    pub(crate) fn is_empty(&self) -> bool {
        let (_, finder) = walk::parse_against_schema(&self.name, &self.text);
        finder.places.keys.keys().all(|key| key == "stack") && finder.found().iter().all(is_missing_key)
    }
}

/// Why a shared file cannot be read.
#[derive(Clone, Debug)]
pub struct Unusable {
    /// The reason, as a clause: `it does not exist`.
    pub why: String,
    /// A suggested fix.
    pub help: &'static str,
}

impl Unusable {
    pub(crate) fn new(why: &str, help: &'static str) -> Self {
        Unusable { why: why.to_owned(), help }
    }
}

/// A stack file without errors, together with its shared files.
#[derive(Clone, Debug)]
pub struct Extended {
    /// The merged, self-contained stack file. This is the original text if the file has no `extends`.
    pub text: String,
    /// The validated stack, with its warnings and key locations.
    pub checked: Checked,
    tree: Value,
}

impl Extended {
    /// Renders the merged file for display, with the origin of each key and with secrets masked.
    pub fn annotated(&self) -> String {
        merged::render_with_origins(&self.tree, &self.checked.places)
    }
}

/// Returns true if a file holds shared defaults: it is named `_*.toml` and does not set `stack.name`.
pub fn is_shared(file_name: &str, text: impl FnOnce() -> Option<String>) -> bool {
    let has_name = |text: String| walk::parse_against_schema(file_name, &text).1.is_key_set("stack.name");
    is_shared_file_name(file_name) && !text().is_some_and(has_name)
}

/// Guesses whether an invalid stack file was meant to set `stack.wave`, directly or through a shared file. Returns
/// true if in doubt.
pub fn may_have_wave(text: &str, read: impl Fn(&str) -> Result<Shared, Unusable>) -> bool {
    let mentions_wave = |text: &str| {
        let (_, finder) = walk::parse_against_schema("", text);
        let mut keys = finder.places.keys.keys().filter_map(|key| key.strip_prefix("stack."));
        // Search the raw lines too, because a syntax error can hide keys from the parser.
        let is_key = |line: &str| ["wave", "stack.wave"].iter().any(|key| line.trim_start().starts_with(key));
        keys.any(|key| walk::most_similar_name(key, &["wave"]).is_some()) || text.lines().any(is_key)
    };
    let (tree, finder) = walk::parse_against_schema("", text);
    let mut paths = tree["extends"].as_array().into_iter().flatten().filter_map(Value::as_str);
    let may_set_wave = |path: &str| {
        require_shared_file_path(path)
            .and_then(|()| read(path))
            .map_or(true, |shared| mentions_wave(&shared.text))
    };
    // If no key could be parsed at all, we cannot rule out a wave.
    finder.places.keys.is_empty()
        || mentions_wave(text)
        || finder.is_key_set("extends") && !tree["extends"].is_array()
        || paths.any(may_set_wave)
}

fn is_shared_file_name(file_name: &str) -> bool {
    file_name.starts_with('_') && file_name.ends_with(".toml")
}

/// The keys of one file that passed the schema check, and the findings for that file.
type Layer = (Value, Finder);

/// Like [`parse_and_check`](super::parse_and_check), but supports `extends`. Calls `read` to load each shared file.
pub fn parse_extended(
    name: &str,
    text: &str,
    read: impl Fn(&str) -> Result<Shared, Unusable>,
) -> Result<Extended, Findings> {
    require_fits_in_journal(name, text)?;
    let (tree, mut finder) = walk::parse_against_schema(name, text);
    if !finder.is_key_set("extends") {
        let checked = validate_tree(tree.clone(), finder, text)?;
        return Ok(Extended { text: text.to_owned(), checked, tree });
    }
    let paths = tree["extends"].as_array().into_iter().flatten().filter_map(Value::as_str);
    let mut layers: Vec<Layer> = Vec::new();
    for (index, path) in paths.enumerate() {
        let is_new = |shared: &Shared| layers.iter().all(|(_, known)| known.places.file != shared.name);
        match require_shared_file_path(path).and_then(|()| read(path)) {
            Ok(shared) if is_new(&shared) => layers.push(parse_shared_file(&shared)),
            Ok(_) => report_unusable_file(
                &mut finder,
                index,
                path,
                Unusable::new("it is listed twice", "list it once"),
            ),
            Err(why) => report_unusable_file(&mut finder, index, path, why),
        }
    }
    let has_read_all_files = finder.has_no_errors_at(&["extends"]);
    layers.push((tree, finder));
    // Skip the checks for missing and conflicting keys if any file is unreadable or has syntax errors. The broken file
    // might set or override those keys.
    if !has_read_all_files
        || layers.iter().any(|(_, finder)| finder.found().iter().any(|finding| finding.key.is_empty()))
    {
        layers.iter_mut().for_each(|(_, finder)| finder.retain(|finding| !is_missing_key(finding)));
        return Err(Findings { all: collect_findings(layers) });
    }
    let extended = merge_and_validate_layers(name, layers)?;
    require_fits_in_journal(name, &extended.text).map(|()| extended)
}

fn require_fits_in_journal(name: &str, text: &str) -> Result<(), Findings> {
    walk::file_too_large_error(name, text).map_or(Ok(()), |finding| Err(Findings { all: vec![finding] }))
}

/// Requires a relative path to a file named `_*.toml`. If any name were allowed, `extends` could make an error
/// message quote a file that holds credentials.
fn require_shared_file_path(path: &str) -> Result<(), Unusable> {
    if path.starts_with('/') || path.contains('\\') {
        let help = "write the path relative to this file, such as \"../_company.toml\"";
        return Err(Unusable::new("the path must be relative and use forward slashes", help));
    }
    if !path.rsplit('/').next().is_some_and(is_shared_file_name) {
        let help = "move the shared keys into a file such as `_defaults.toml`";
        return Err(Unusable::new("the name of a shared file must start with `_` and end in `.toml`", help));
    }
    Ok(())
}

fn report_unusable_file(finder: &mut Finder, index: usize, path: &str, Unusable { why, help }: Unusable) {
    let message = format!("cannot extend `{path}`");
    finder.error("stack::extends", &format!("extends[{index}]"), message).label(why).help(help);
}

fn parse_shared_file(Shared { name, text }: &Shared) -> Layer {
    let (mut tree, mut finder) = walk::parse_against_schema(name, text);
    for (key, help) in UNSHAREABLE_KEYS {
        if finder.is_key_set(key) {
            finder.retain(|finding| !path_contains(key, &finding.key));
            let message = format!("a shared file cannot set `{key}`");
            finder
                .key_error("stack::not_shared", key, message)
                .label("only allowed in a stack file")
                .help(help);
        }
    }
    // `[inherited]` was already rejected above. Drop the table, because its keys would cause different follow-up errors
    // in each stack that extends this file.
    if let Some(tables) = tree.as_object_mut() {
        tables.shift_remove("inherited");
    }
    (tree, finder)
}

fn is_missing_key(finding: &Finding) -> bool {
    finding.code == "stack::missing_key"
}

/// Merges the files in order and validates the result. The last layer is the stack file itself.
fn merge_and_validate_layers(name: &str, mut layers: Vec<Layer>) -> Result<Extended, Findings> {
    let mut tree = json!({});
    let mut places = Places { file: name.to_owned(), ..Places::default() };
    for (part, finder) in &mut layers {
        merged::merge_into(&mut tree, part.take());
        places.override_with(&finder.places);
    }
    if let Some(tables) = tree.as_object_mut() {
        tables.shift_remove("extends");
    }
    let file_of = |key: &str| places.file_of(places.nearest_key(key).unwrap_or(key));
    for (_, finder) in &mut layers {
        let own_file = finder.places.file.clone();
        // A key is only missing if no file sets it. Report it once, in the last file that has the key's table.
        finder.retain(|finding| {
            !is_missing_key(finding)
                || !places.keys.contains_key(&finding.key) && file_of(&finding.key) == own_file
        });
    }
    let known: Vec<Finding> = layers.iter().flat_map(|(_, finder)| finder.found().to_vec()).collect();
    let (_, last) = layers.last().expect("the stack file is a layer");
    let count = known.len();
    let mut merged_finder = Finder::merged(places.clone(), last, known);
    let (stack, once) = check::check(walk::to_stack_file(tree.clone()), &mut merged_finder);
    for finding in &merged_finder.found()[count..] {
        let source_layer = layers.iter_mut().rfind(|(_, finder)| finder.places.file == file_of(&finding.key));
        source_layer.expect("each key is from a layer").1.add_from_merged(finding.clone());
    }
    let checked = Checked::from_findings(stack, once, collect_findings(layers), places)?;
    Ok(Extended { text: merged::render_stack_file(&tree), checked, tree })
}

fn collect_findings(layers: Vec<Layer>) -> Vec<Finding> {
    layers.into_iter().flat_map(|(_, finder)| finder.finish().0).collect()
}
