//! etcd keys and key prefixes. They can contain arbitrary bytes, so their text form uses escapes.

use std::{borrow::Cow, fmt, str::FromStr};

use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Serialize};

/// An etcd key or key prefix. In the text form, `\xNN` stands for a byte and `\\` for a backslash.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Key(pub Vec<u8>);

impl Key {
    /// Returns the `key` and `range_end` of an etcd request for all keys with this prefix.
    pub(crate) fn prefix_range(&self) -> (Vec<u8>, Vec<u8>) {
        let end = match self.0.iter().rposition(|byte| *byte < u8::MAX) {
            Some(last) => [&self.0[..last], &[self.0[last] + 1]].concat(),
            None => vec![0],
        };
        let start = if self.0.is_empty() { vec![0] } else { self.0.clone() };
        (start, end)
    }

    /// Returns " under `PREFIX`", to follow the word "keys" in a message. Returns an empty string for an empty prefix.
    pub(crate) fn under_prefix_phrase(&self) -> String {
        if self.0.is_empty() { String::new() } else { format!(" under `{self}`") }
    }
}

/// Escapes everything except letters, digits and ASCII punctuation. Spaces are escaped because line wrapping could drop
/// them, and backquotes because they would end a quoted span.
impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let escaped = |f: &mut fmt::Formatter<'_>, bytes: &[u8]| {
            bytes.iter().try_for_each(|byte| write!(f, "\\x{byte:02x}"))
        };
        for chunk in self.0.utf8_chunks() {
            for c in chunk.valid().chars() {
                match c {
                    '\\' => f.write_str("\\\\")?,
                    _ if c.is_alphanumeric() || c.is_ascii_punctuation() && c != '`' => write!(f, "{c}")?,
                    _ => escaped(f, c.encode_utf8(&mut [0; 4]).as_bytes())?,
                }
            }
            escaped(f, chunk.invalid())?;
        }
        Ok(())
    }
}

impl FromStr for Key {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let digit = |byte: &u8| u8::try_from(char::from(*byte).to_digit(16)?).ok();
        let mut key = Vec::new();
        let mut rest = text.as_bytes();
        loop {
            let (byte, length) = match rest {
                [] => return Ok(Key(key)),
                [b'\\', b'\\', ..] => (b'\\', 2),
                [b'\\', b'x', high, low, ..] if let Some((high, low)) = digit(high).zip(digit(low)) => {
                    (high << 4 | low, 4)
                }
                [b'\\', ..] => return Err(r"write `\\` for a backslash, and `\xNN` for any byte".to_owned()),
                [byte, ..] => (*byte, 1),
            };
            key.push(byte);
            rest = &rest[length..];
        }
    }
}

impl From<Key> for String {
    fn from(key: Key) -> Self {
        key.to_string()
    }
}

impl TryFrom<String> for Key {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl JsonSchema for Key {
    fn schema_name() -> Cow<'static, str> {
        "Key".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        String::json_schema(generator)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_key_round_trips_through_its_text_form() {
        let key = Key([b"/a b\\`\x1b\xff", "é\u{202e}".as_bytes()].concat());
        assert_eq!(key.to_string(), r"/a\x20b\\\x60\x1b\xffé\xe2\x80\xae");
        for key in (0..=u8::MAX).map(|byte| Key(vec![b'\\', byte, b'x', b'4', b'1'])).chain([key]) {
            assert_eq!(key.to_string().parse(), Ok(key));
        }
        assert!([r"\", r"\x4", r"\xg0", r"\n"].iter().all(|text| text.parse::<Key>().is_err()));
    }

    #[test]
    fn a_range_ends_after_the_last_key_with_the_prefix() {
        let range = |prefix: &[u8]| Key(prefix.to_vec()).prefix_range();
        assert_eq!(range(b"/a/"), (b"/a/".to_vec(), b"/a0".to_vec()));
        assert_eq!(range(b"a\xff").1, b"b");
        assert_eq!([range(b"\xff"), range(b"")], [(vec![0xff], vec![0]), (vec![0], vec![0])]);
    }
}
