//! Validates `[stack]` and `[cluster]`.

use super::{Origin, Texts, check_annotations, check_labels, check_optional_syntax, check_syntax};
use crate::{
    stack::{
        file::{ClusterSection, StackSection},
        finding::Finder,
        syntax,
    },
    value::quantity::count,
};

/// The suffixes that this tool appends to a stack's name to form object names. If a stack's name ended in such a
/// suffix, its objects could collide with another stack's objects.
const RESERVED_SUFFIXES: [&str; 11] = [
    "-peer",
    "-bootstrap",
    "-client-ca",
    "-peer-ca",
    "-server",
    "-peer-tls",
    "-operator",
    "-journal",
    "-defragment",
    "-backup",
    "-lock",
];

pub(super) fn check_stack_section(section: &StackSection, origin: Origin, f: &mut Finder) {
    let StackSection { name, namespace, context, .. } = section;
    if let Some(name) = name {
        check_stack_name(f, name, if origin == Origin::Adopted { 52 } else { 40 });
    }
    check_optional_syntax(f, "stack.namespace", namespace, "a valid namespace name", |name| {
        syntax::validate_dns_label(name, 63)
    });
    if context.as_deref().is_some_and(str::is_empty) {
        f.error("stack::bad_text", "stack.context", "`stack.context` is empty")
            .label("must not be empty")
            .help("remove it to use the current context");
    }
    let empty = Texts::new();
    check_labels(f, "stack.labels", section.labels.as_ref().unwrap_or(&empty), syntax::validate_label_value);
    check_annotations(f, "stack.annotations", section.annotations.as_ref().unwrap_or(&empty));
}

fn check_stack_name(f: &mut Finder, name: &str, max_length: usize) {
    let key = "stack.name";
    check_syntax(f, key, name, "a valid stack name", |name| syntax::validate_dns_label(name, max_length));
    if !f.has_no_errors_at(&[key]) {
        return;
    }
    if !name.starts_with(|c: char| c.is_ascii_lowercase()) {
        f.error("stack::bad_text", key, format!("`{key}` is not a valid stack name"))
            .label("must start with a letter, like every Service name");
    }
    if let Some(suffix) = RESERVED_SUFFIXES.iter().find(|suffix| name.ends_with(*suffix)) {
        f.error("stack::reserved", key, format!("`{key}` must not end in `{suffix}`"))
            .label(format!(
                "would clash with the objects of a stack named `{}`",
                name.trim_end_matches(suffix)
            ))
            .help("choose another name");
    }
}

/// `members` is `cluster.members`, or its default.
pub(super) fn check_cluster_section(section: &ClusterSection, members: u8, f: &mut Finder) {
    let ClusterSection { domain, token, .. } = section;
    warn_about_fault_tolerance(f, members);
    check_optional_syntax(f, "cluster.domain", domain, "a valid DNS domain", syntax::validate_dns_subdomain);
    check_optional_syntax(f, "cluster.token", token, "a valid cluster token", require_valid_cluster_token);
}

/// Warns about a single member or an even number of members. Both are allowed, but rarely intended.
fn warn_about_fault_tolerance(f: &mut Finder, members: u8) {
    let key = "cluster.members";
    match members {
        1 => f
            .warning("stack::single_member", key, format!("`{key}` is 1, which tolerates no failures"))
            .label("every restart means downtime")
            .help("use 3 to tolerate 1 failure, or 5 to tolerate 2"),
        2 => f
            .warning("stack::even_members", key, format!("`{key}` is 2, which tolerates no failures"))
            .label("if either member fails, the cluster is unavailable")
            .help("use 3 to tolerate 1 failure"),
        even if even % 2 == 0 => {
            let failures = count(usize::from(even - 1) / 2, "failure");
            let message = format!("`{key}` is {even}, which tolerates only {failures}");
            f.warning("stack::even_members", key, message)
                .label(format!("{even} members tolerate no more failures than {}", even - 1))
                .help(format!("use {} or {}", even - 1, even + 1))
        }
        _ => return,
    };
}

fn require_valid_cluster_token(text: &str) -> Result<(), String> {
    match text.chars().find(|c| !c.is_ascii_graphic()) {
        Some(c) => Err(syntax::describe_forbidden_character(c)),
        None if text.is_empty() || text.len() > 128 => {
            Err(format!("has {} characters; 1 to 128 are allowed", text.len()))
        }
        None => Ok(()),
    }
}
