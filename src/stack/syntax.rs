//! Syntax of single values: names, labels, addresses, durations.
//!
//! Each function fails with the reason if the value is invalid.

use std::net::IpAddr;

use super::invisible::OddCharacter;

/// A syntax check that takes the value as its only argument.
pub(super) type Rule = fn(&str) -> Result<(), String>;

/// Validates an RFC 1123 DNS label, such as the name of a namespace.
pub(super) fn validate_dns_label(text: &str, longest: usize) -> Result<(), String> {
    require_length(text, longest)?;
    let allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    require_characters(text, "a-z, 0-9 and `-`", allowed)?;
    let edge = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    require_first_and_last_characters(text, edge, "a lower-case letter or a digit")
}

/// Validates a dot-separated list of DNS labels, such as the name of a Secret.
pub(super) fn validate_dns_subdomain(text: &str) -> Result<(), String> {
    require_length(text, 253)?;
    text.split('.').try_for_each(|label| match label {
        "" => Err("must not have two dots in a row, or a dot at either end".to_owned()),
        label => validate_dns_label(label, 63),
    })
}

/// Validates a DNS name for a certificate. The first label may be `*`.
pub(super) fn validate_certificate_dns_name(text: &str) -> Result<(), String> {
    require(text.parse::<IpAddr>().is_err(), "this is an IP address, which belongs in `extra_ip_addresses`")?;
    validate_dns_subdomain(text.strip_prefix("*.").unwrap_or(text))
}

/// Validates the name of an etcd user or role. A user name must also work as a certificate's common name.
pub(super) fn validate_user_name(text: &str) -> Result<(), String> {
    let is_valid = (1..=64).contains(&text.len()) && !text.contains(char::is_control) && text.trim() == text;
    require(is_valid, "must be 1 to 64 bytes, without leading or trailing spaces")
}

/// Validates the key of a label or annotation: `[prefix/]name`.
pub(super) fn validate_label_key(text: &str) -> Result<(), String> {
    let Some((prefix, name)) = text.split_once('/') else { return validate_label_segment(text) };
    validate_dns_subdomain(prefix).map_err(|reason| format!("in the part before `/`: {reason}"))?;
    require(!name.contains('/'), "only one `/` is allowed")?;
    validate_label_segment(name)
}

/// Validates a label value, which may be empty.
pub(super) fn validate_label_value(text: &str) -> Result<(), String> {
    if text.is_empty() { Ok(()) } else { validate_label_segment(text) }
}

fn validate_label_segment(text: &str) -> Result<(), String> {
    validate_identifier(text, 63)?;
    require_first_and_last_characters(text, |c| c.is_ascii_alphanumeric(), "a letter or a digit")
}

/// Validates an image name that must not have a tag or digest.
pub(super) fn validate_image_repository(text: &str) -> Result<(), String> {
    require_length(text, 255)?;
    require(!text.contains("://"), "must not start with a scheme such as `https://`")?;
    require(!text.contains('@'), "put the digest in `image.digest`")?;
    let path = text.split_once('/').map_or(text, |(_, path)| path);
    require(!path.contains(':'), "put the tag in `image.tag`")?;
    require_characters(text, "a-z, 0-9, `-`, `_`, `.` and `/`", |c| {
        c.is_ascii_lowercase() || c.is_ascii_digit() || "-_./:".contains(c)
    })?;
    let has_empty_segment = text.split('/').any(str::is_empty);
    require(!has_empty_segment, "must not have two slashes in a row, or a slash at either end")
}

/// Validates a full image reference, which may include a tag or digest.
pub(super) fn validate_image_reference(text: &str) -> Result<(), String> {
    require(!text.contains("://"), "must not start with a scheme such as `https://`")?;
    require_length(text, 512)?;
    require_characters(text, "a name such as `registry.example/etcdctl-stack:1`", |c| {
        c.is_ascii_alphanumeric() || "-_./:@+[]".contains(c)
    })
}

pub(super) fn validate_image_tag(text: &str) -> Result<(), String> {
    validate_identifier(text, 128)?;
    require(!text.starts_with(['-', '.']), "must not start with `-` or `.`")
}

/// Validates an image digest: `sha256:` followed by 64 hex digits.
pub(super) fn validate_image_digest(text: &str) -> Result<(), String> {
    let digits = text.strip_prefix("sha256:").ok_or("must start with `sha256:`")?;
    require_characters(digits, "0-9 and a-f", |c| c.is_ascii_digit() || ('a'..='f').contains(&c))?;
    require(digits.len() == 64, &format!("has {} digits after `sha256:`, not 64", digits.len()))
}

/// Validates the name of an environment variable.
pub(super) fn validate_variable_name(text: &str) -> Result<(), String> {
    validate_identifier(text, 255)?;
    require(!text.starts_with(|c: char| c.is_ascii_digit()), "must not start with a digit")
}

/// Validates a CIDR block, such as `10.0.0.0/8`.
pub(super) fn validate_cidr(text: &str) -> Result<(), String> {
    let (address, bits) = text.split_once('/').ok_or("the prefix length is missing, such as `/8`")?;
    let longest = match address.parse::<IpAddr>() {
        Ok(IpAddr::V4(_)) => 32,
        Ok(IpAddr::V6(_)) => 128,
        Err(_) => return Err(format!("`{address}` is not an IP address")),
    };
    match bits.parse::<u8>() {
        Ok(bits) if bits <= longest => Ok(()),
        _ => Err(format!("the prefix length must be from 0 to {longest}, not `{bits}`")),
    }
}

/// Requires an absolute, normalized path. Paths are compared as text, so `/a/./b` would not match `/a/b`.
pub(super) fn validate_absolute_path(text: &str) -> Result<(), String> {
    let has_part = |name: &str| text.split('/').any(|part| part == name);
    require(text.starts_with('/'), "must start with `/`")?;
    require(!text.contains("//") && !has_part("."), "must not contain `//` or `/./`")?;
    require(!text.contains(':') && !has_part(".."), "must not contain `:` or `..`")
}

/// Parses a duration such as `100ms`, `60s` or `1h30m` into milliseconds.
pub(super) fn parse_duration_millis(text: &str) -> Result<u64, String> {
    let invalid = || "write a number and a unit: ms, s, m or h".to_owned();
    let mut rest = text;
    let mut sum = 0_u64;
    while !rest.is_empty() {
        let digits = rest.find(|c: char| !c.is_ascii_digit()).ok_or_else(invalid)?;
        let number: u64 = rest[..digits].parse().map_err(|_| invalid())?;
        rest = &rest[digits..];
        let (unit, factor) = [("ms", 1), ("s", 1000), ("m", 60_000), ("h", 3_600_000)]
            .into_iter()
            .find(|(unit, _)| {
                rest.strip_prefix(unit).is_some_and(|next| !next.starts_with(char::is_alphabetic))
            })
            .ok_or_else(invalid)?;
        rest = &rest[unit.len()..];
        sum = number.checked_mul(factor).and_then(|part| sum.checked_add(part)).ok_or_else(invalid)?;
    }
    if text.is_empty() { Err(invalid()) } else { Ok(sum) }
}

fn validate_identifier(text: &str, longest: usize) -> Result<(), String> {
    require_length(text, longest)?;
    require_characters(text, "letters, digits, `-`, `_` and `.`", |c| {
        c.is_ascii_alphanumeric() || "-_.".contains(c)
    })
}

fn require_length(text: &str, longest: usize) -> Result<(), String> {
    match text.chars().count() {
        0 => Err("must not be empty".to_owned()),
        length if length > longest => Err(format!("has {length} characters; the maximum is {longest}")),
        _ => Ok(()),
    }
}

fn require_characters(text: &str, what: &str, allowed: impl Fn(char) -> bool) -> Result<(), String> {
    match text.chars().find(|c| !allowed(*c)) {
        Some(c) => Err(format!("{}; use {what}", describe_forbidden_character(c))),
        None => Ok(()),
    }
}

/// Returns the error message for a forbidden character. The message names any character that is hard to recognize.
pub(super) fn describe_forbidden_character(c: char) -> String {
    match OddCharacter::of((0, c)) {
        _ if c == ' ' => "spaces are not allowed".to_owned(),
        Some(odd) => format!("{odd} is not allowed"),
        None => format!("`{}` is not allowed", c.escape_debug()),
    }
}

fn require_first_and_last_characters(
    text: &str,
    allowed: impl Fn(char) -> bool,
    what: &str,
) -> Result<(), String> {
    let fits = text.starts_with(&allowed) && text.ends_with(&allowed);
    require(fits, &format!("must start and end with {what}"))
}

/// Fails with the given reason unless the condition is true.
pub(super) fn require(condition: bool, reason: &str) -> Result<(), String> {
    if condition { Ok(()) } else { Err(reason.to_owned()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the texts that a rule refuses.
    fn rejected_by<'t>(rule: impl Fn(&str) -> Result<(), String>, texts: &[&'t str]) -> Vec<&'t str> {
        texts.iter().copied().filter(|text| rule(text).is_err()).collect()
    }

    #[test]
    fn labels_follow_the_rules_of_kubernetes() {
        let long = "a".repeat(64);
        let texts = ["a", "A.b_c-1", "", "-a", "a-", "a b", "a/b", long.as_str()];
        assert_eq!(rejected_by(validate_label_value, &texts), ["-a", "a-", "a b", "a/b", long.as_str()]);
        let texts = ["a", "example.com/a", "/a", "example.com/", "Example.com/a", "a/b/c"];
        assert_eq!(rejected_by(validate_label_key, &texts), ["/a", "example.com/", "Example.com/a", "a/b/c"]);
        assert_eq!(validate_label_key("a/b/c"), Err("only one `/` is allowed".to_owned()));
    }

    #[test]
    fn names_are_dns_labels() {
        let texts = ["a", "a-b", "1a", "a.b", "A", "-a", "a-", "", "ä"];
        assert_eq!(
            rejected_by(|text| validate_dns_label(text, 63), &texts),
            ["a.b", "A", "-a", "a-", "", "ä"]
        );
        let texts = ["a.b", "*.a.b", "*", "a.*.b", "a..b", "10.0.0.1", "::1"];
        assert_eq!(
            rejected_by(validate_certificate_dns_name, &texts),
            ["*", "a.*.b", "a..b", "10.0.0.1", "::1"]
        );
    }

    #[test]
    fn image_repository_rejects_tags_and_digests() {
        let texts =
            ["etcd", "localhost:5000/etcd", "a.b/c/d", "a/b:tag", "a@sha256:0", "https://a/b", "a//b", "A/b"];
        assert_eq!(
            rejected_by(validate_image_repository, &texts),
            ["a/b:tag", "a@sha256:0", "https://a/b", "a//b", "A/b"]
        );
    }

    #[test]
    fn a_cidr_block_has_a_valid_prefix_length() {
        let texts =
            ["10.0.0.0/8", "::/0", "fd00::/128", "10.0.0.0", "10.0.0.0/33", "10.0.0/8", "::/129", "a/8"];
        assert_eq!(
            rejected_by(validate_cidr, &texts),
            ["10.0.0.0", "10.0.0.0/33", "10.0.0/8", "::/129", "a/8"]
        );
    }

    #[test]
    fn durations_require_whole_numbers_with_units() {
        let read =
            ["0s", "100ms", "60s", "1m", "1h30m", "1h1ms"].map(|text| parse_duration_millis(text).ok());
        assert_eq!(read, [0, 100, 60_000, 60_000, 5_400_000, 3_600_001].map(Some));
        let texts =
            ["", "1", "s", "1 s", "1.5s", "-1s", "1d", "1mss", "99999999999999999999h", "9999999999999999h"];
        assert_eq!(rejected_by(|text| parse_duration_millis(text).map(|_| ()), &texts), texts);
    }
}
