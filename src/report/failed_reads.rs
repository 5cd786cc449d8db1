//! Groups failed reads so that each cause is reported once, however many objects it affects.

use crate::{
    value::quantity::join_with_and,
    world::observed::{FailedRead, Tried, without_names},
};

/// What the reads of one group have in common.
#[derive(PartialEq)]
enum Cause {
    /// `user` lacks a permission in a namespace or at cluster scope.
    Forbidden { user: String, place: String },
    /// Any other error: the attempted operation, and the error message with object names removed.
    Other(Tried, String),
}

/// Returns one message per cause, merging failures that differ only in the object.
///
/// ```text
/// `Service/a/b` cannot be read: services "b" is forbidden: User "x" cannot get ...
/// pods cannot be read: pods is forbidden: User "x" cannot list ...
/// -> 2 reads are forbidden: user "x" is not allowed to get services, list pods in namespace "a"
/// ```
pub fn grouped<'a>(failed_reads: impl IntoIterator<Item = &'a FailedRead>) -> Vec<String> {
    let mut groups: Vec<(Cause, Vec<&FailedRead>)> = Vec::new();
    for failure in failed_reads {
        let cause = match parse_forbidden_error(failure) {
            Some((cause, _)) => cause,
            None => Cause::Other(failure.tried, without_names(&failure.reason)),
        };
        match groups.iter_mut().find(|(known, _)| *known == cause) {
            Some((_, failures)) => failures.push(failure),
            None => groups.push((cause, vec![failure])),
        }
    }
    groups.iter().map(|(cause, failures)| describe_failure_group(cause, failures)).collect()
}

/// Describes a group of failed reads. For forbidden reads, lists the missing permissions. Otherwise, uses the first
/// read's error.
fn describe_failure_group(cause: &Cause, failures: &[&FailedRead]) -> String {
    let (Cause::Forbidden { user, place }, reads @ 2..) = (cause, failures.len()) else {
        let subjects: Vec<String> = failures.iter().map(|failure| failure.what.clone()).collect();
        return FailedRead { what: format_subject_list(&subjects), ..failures[0].clone() }.to_string();
    };
    let mut permissions = Vec::new();
    for (_, permission) in failures.iter().copied().filter_map(parse_forbidden_error) {
        if !permissions.contains(&permission) {
            permissions.push(permission);
        }
    }
    format!("{reads} reads are forbidden: user {user} is not allowed to {}{place}", permissions.join(", "))
}

/// Lists up to three subjects. Longer lists become `a, b and N more`.
fn format_subject_list(subjects: &[String]) -> String {
    match subjects {
        [first, second, rest @ ..] if rest.len() > 1 => format!("{first}, {second} and {} more", rest.len()),
        few => join_with_and(few),
    }
}

/// Extracts the cause and the missing permission from an API server authorization error, which has the form
/// `x is forbidden: User "u" cannot VERB resource "r" in API group "g" PLACE`.
fn parse_forbidden_error(failed_read: &FailedRead) -> Option<(Cause, String)> {
    let (_, rest) = failed_read.reason.split_once("forbidden: User ")?;
    let (user, rest) = rest.split_once(" cannot ")?;
    let (verb, rest) = rest.split_once(" resource \"")?;
    let (resource, rest) = rest.split_once("\" in API group \"")?;
    let (group, rest) = rest.split_once('"')?;
    let dot = if group.is_empty() { "" } else { "." };
    let place = rest.replace("in the namespace", "in namespace");
    Some((Cause::Forbidden { user: user.to_owned(), place }, format!("{verb} {resource}{dot}{group}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    const FORBIDDEN: &str = r#"secrets "b" is forbidden: User "x" cannot get resource "secrets" in API group "" in the namespace "a""#;

    #[test]
    fn forbidden_reads_are_merged_into_one_message() {
        let sets = r#"statefulsets.apps "b" is forbidden: User "x" cannot get resource "statefulsets" in API group "apps" in the namespace "a""#;
        let messages = grouped(&[
            FailedRead::read("`Secret/a/b`", FORBIDDEN),
            FailedRead::read("`Secret/a/c`", FORBIDDEN),
            FailedRead::read("`StatefulSet/a/b`", sets),
            FailedRead::read("the journal", "the API server returned an error: 500: no reason given"),
        ]);
        assert_eq!(
            messages,
            [
                r#"3 reads are forbidden: user "x" is not allowed to get secrets, get statefulsets.apps in namespace "a""#,
                "the journal cannot be read: the API server returned an error: 500: no reason given",
            ]
        );
    }

    #[test]
    fn single_forbidden_read_keeps_the_server_error() {
        let failure = FailedRead::read("`Secret/a/b`", FORBIDDEN);
        assert_eq!(grouped([&failure]), [failure.to_string()]);
    }

    #[test]
    fn the_same_reason_for_many_objects_appears_once() {
        let failure = |name: &str| {
            FailedRead::read(format!("`Secret/n/{name}`"), "the API server returned an error: 503: busy")
        };
        let many = ["a", "b", "c", "d"].map(failure);
        let failed = "cannot be read: the API server returned an error: 503: busy";
        assert_eq!(grouped(&many[..3]), [format!("`Secret/n/a`, `Secret/n/b` and `Secret/n/c` {failed}")]);
        assert_eq!(grouped(&many), [format!("`Secret/n/a`, `Secret/n/b` and 2 more {failed}")]);
    }
}
