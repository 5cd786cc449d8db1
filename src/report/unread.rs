//! What could not be read, grouped: a cause is mentioned once, however many
//! objects it affects.

use crate::world::observed::{Tried, Unread, without_names};

/// One cause, and what it affects.
enum Group {
    /// Missing permissions: whose, where, and which.
    Forbidden { user: String, place: String, rights: Vec<String>, reads: usize, first: String },
    /// Anything else: what is affected, and the reason given for the first of them.
    Other { subjects: Vec<String>, tried: Tried, reason: String, alike: String },
}

/// The same reasons, with those that differ only in the object merged.
///
/// ```text
/// `Service/a/b` cannot be read: services "b" is forbidden: User "x" cannot get ...
/// pods cannot be read: pods is forbidden: User "x" cannot list ...
/// -> 2 reads are forbidden: user "x" is not allowed to get services, list pods in namespace "a"
/// ```
pub fn grouped<'a>(unread: impl IntoIterator<Item = &'a Unread>) -> Vec<String> {
    let mut groups: Vec<Group> = Vec::new();
    for reason in unread {
        let one = Group::of(reason);
        if !groups.iter_mut().any(|group| group.takes(&one)) {
            groups.push(one);
        }
    }
    groups.into_iter().map(Group::message).collect()
}

impl Group {
    fn of(unread: &Unread) -> Group {
        forbidden(unread).unwrap_or_else(|| Group::Other {
            subjects: vec![unread.what.clone()],
            tried: unread.tried,
            alike: without_names(&unread.reason),
            reason: unread.reason.clone(),
        })
    }

    /// Merges the other into this one if it has the same cause, and returns whether
    /// it did.
    fn takes(&mut self, other: &Group) -> bool {
        match (self, other) {
            (
                Group::Forbidden { user, place, rights, reads, .. },
                Group::Forbidden { user: who, place: at, rights: more, .. },
            ) if user == who && place == at => {
                rights
                    .extend(more.iter().filter(|right| !rights.contains(right)).cloned().collect::<Vec<_>>());
                *reads += 1;
                true
            }
            (
                Group::Other { subjects, tried, alike, .. },
                Group::Other { subjects: more, tried: how, alike: like, .. },
            ) if tried == how && alike == like => {
                subjects.extend(more.iter().cloned());
                true
            }
            _ => false,
        }
    }

    fn message(self) -> String {
        match self {
            Group::Forbidden { reads: 1, first, .. } => first,
            Group::Forbidden { user, place, rights, reads, .. } => {
                format!(
                    "{reads} reads are forbidden: user {user} is not allowed to {}{place}",
                    rights.join(", ")
                )
            }
            Group::Other { subjects, tried, reason, .. } => {
                format!("{}{}{reason}", named(&subjects), tried.describe())
            }
        }
    }
}

/// All subjects if there are up to three, otherwise two and a number.
fn named(subjects: &[String]) -> String {
    match subjects {
        [one] => one.clone(),
        [rest @ .., last] if rest.len() < 3 => format!("{} and {last}", rest.join(", ")),
        [first, second, rest @ ..] => format!("{first}, {second} and {} more", rest.len()),
        [] => String::new(),
    }
}

/// `x is forbidden: User "u" cannot VERB resource "r" in API group "g" PLACE`,
/// the words of the API server's authorizer.
fn forbidden(unread: &Unread) -> Option<Group> {
    let (_, rest) = unread.reason.split_once("forbidden: User ")?;
    let (user, rest) = rest.split_once(" cannot ")?;
    let (verb, rest) = rest.split_once(" resource \"")?;
    let (resource, rest) = rest.split_once("\" in API group \"")?;
    let (group, rest) = rest.split_once('"')?;
    let dot = if group.is_empty() { "" } else { "." };
    Some(Group::Forbidden {
        user: user.to_owned(),
        place: rest.replace("in the namespace", "in namespace"),
        rights: vec![format!("{verb} {resource}{dot}{group}")],
        reads: 1,
        first: unread.to_string(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const FORBIDDEN: &str = r#"secrets "b" is forbidden: User "x" cannot get resource "secrets" in API group "" in the namespace "a""#;

    #[test]
    fn missing_permissions_are_one_reason() {
        let sets = r#"statefulsets.apps "b" is forbidden: User "x" cannot get resource "statefulsets" in API group "apps" in the namespace "a""#;
        let told = grouped(&[
            Unread::read("`Secret/a/b`", FORBIDDEN),
            Unread::read("`Secret/a/c`", FORBIDDEN),
            Unread::read("`StatefulSet/a/b`", sets),
            Unread::read("the journal", "the API server returned an error: 500: no reason given"),
        ]);
        assert_eq!(
            told,
            [
                r#"3 reads are forbidden: user "x" is not allowed to get secrets, get statefulsets.apps in namespace "a""#,
                "the journal cannot be read: the API server returned an error: 500: no reason given",
            ]
        );
    }

    #[test]
    fn one_missing_permission_keeps_the_words_of_the_server() {
        let one = Unread::read("`Secret/a/b`", FORBIDDEN);
        assert_eq!(grouped([&one]), [one.to_string()]);
    }

    #[test]
    fn the_same_reason_for_many_objects_appears_once() {
        let one = |name: &str| {
            Unread::read(format!("`Secret/n/{name}`"), "the API server returned an error: 503: busy")
        };
        let many = ["a", "b", "c", "d"].map(one);
        let failed = "cannot be read: the API server returned an error: 503: busy";
        assert_eq!(grouped(&many[..3]), [format!("`Secret/n/a`, `Secret/n/b` and `Secret/n/c` {failed}")]);
        assert_eq!(grouped(&many), [format!("`Secret/n/a`, `Secret/n/b` and 2 more {failed}")]);
    }
}
