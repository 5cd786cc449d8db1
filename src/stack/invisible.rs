//! Detects the leftovers of copying from a web page, chat or word processor: invisible characters, lookalike
//! characters and Markdown code fences. A parser's error makes no sense to a user who cannot see its cause.

use std::{fmt, ops::Range};

use crate::value::shell;

/// A character that is invisible or easily mistaken for an ASCII character.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct OddCharacter {
    /// The character's byte offset in the text.
    pub at: usize,
    pub character: char,
    name: &'static str,
    /// The ASCII character that this one resembles, or `None` if it is invisible.
    plain: Option<char>,
}

impl OddCharacter {
    /// Classifies an item of `char_indices`. Returns `None` for an ordinary character.
    pub fn of((at, character): (usize, char)) -> Option<Self> {
        let (name, plain) = match character {
            '\u{a0}' | '\u{2007}' | '\u{202f}' => ("a no-break space", Some(' ')),
            '\u{2000}'..='\u{200a}' | '\u{205f}' | '\u{3000}' => ("a typographic space", Some(' ')),
            '\u{200b}' => ("a zero-width space", None),
            '\u{200c}' | '\u{200d}' | '\u{2060}' => ("a zero-width character", None),
            '\u{feff}' => ("a byte order mark", None),
            '\u{ad}' => ("a soft hyphen", None),
            '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => {
                ("an invisible text direction mark", None)
            }
            '\u{85}' | '\u{2028}' | '\u{2029}' => ("a Unicode line separator", None),
            '\u{201c}'..='\u{201f}' | '«' | '»' => ("a typographic quote", Some('"')),
            '\u{2018}'..='\u{201b}' => ("a typographic quote", Some('\'')),
            '\u{2010}'..='\u{2015}' | '\u{2212}' => ("a typographic dash", Some('-')),
            '\u{ff01}'..='\u{ff5e}' => {
                ("a full-width character", char::from_u32(u32::from(character) - 0xfee0))
            }
            '\t' | '\n' | '\r' => return None,
            other if other.is_control() => ("a control character", None),
            _ => return None,
        };
        Some(OddCharacter { at, character, name, plain })
    }

    /// Returns the character's byte range, shifted forward by the given number of bytes.
    pub fn span(self, offset: usize) -> Range<usize> {
        offset + self.at..offset + self.at + self.character.len_utf8()
    }

    /// Returns true if the character is invisible or looks like a space.
    pub fn is_blank(self) -> bool {
        matches!(self.plain, None | Some(' '))
    }

    /// Tells the user how to remove or replace the character.
    pub fn help(self) -> String {
        match self.plain {
            // UTF-16 without a byte order mark is read as UTF-8, with this character after each letter.
            None if self.character == '\0' => {
                "delete it, or save the file as UTF-8 if it has many of these".to_owned()
            }
            None => "delete it, or type the line again".to_owned(),
            Some(' ') => "replace it with a plain space, or delete it".to_owned(),
            Some(plain) => format!("replace it with a plain `{plain}`"),
        }
    }
}

/// Displays the name and code point, such as `a no-break space (U+00A0)`.
impl fmt::Display for OddCharacter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (U+{:04X})", self.name, u32::from(self.character))
    }
}

/// Returns all invisible and lookalike characters in the text.
pub(super) fn find_odd_characters(text: &str) -> impl Iterator<Item = OddCharacter> {
    text.char_indices().filter_map(OddCharacter::of)
}

/// Finds an invisible or lookalike character that breaks the syntax of a TOML or YAML line.
///
/// Such characters are harmless in comments and strings, with two exceptions: ASCII control characters, and a
/// typographic quote that was meant to close the string.
pub(super) fn find_syntax_breaking_character(line: &str) -> Option<OddCharacter> {
    let mut quote = None;
    let mut is_escaped = false;
    let mut closing = None;
    for (at, character) in line.char_indices() {
        let odd = OddCharacter::of((at, character));
        match (quote, character) {
            (None, '#') => break,
            (None, '"' | '\'') => {
                quote = Some(character);
                closing = None;
            }
            (None, _) if odd.is_some() => return odd,
            (Some(open), _) if open == character && !is_escaped => {
                quote = None;
                closing = None;
            }
            (Some(_), _) => closing = odd.filter(|odd| matches!(odd.plain, Some('"' | '\''))).or(closing),
            (None, _) => {}
        }
        is_escaped = quote == Some('"') && character == '\\' && !is_escaped;
    }
    closing.or_else(|| find_odd_characters(line).find(|odd| odd.character.is_ascii_control()))
}

/// Replaces lookalike characters with their ASCII equivalents, and removes invisible characters.
pub(super) fn normalize_odd_characters(text: &str) -> String {
    text.char_indices()
        .filter_map(|(at, character)| {
            OddCharacter::of((at, character)).map_or(Some(character), |odd| odd.plain)
        })
        .collect()
}

/// Returns true if the line opens or closes a Markdown code block.
pub(super) fn is_code_fence(line: &str) -> bool {
    ["```", "~~~"].iter().any(|fence| line.trim_start_matches([' ', '\t']).starts_with(fence))
}

/// Returns the byte offset of each carriage return that is not followed by a line feed.
pub(super) fn lone_carriage_returns(text: &str) -> impl Iterator<Item = usize> {
    text.match_indices('\r').map(|(at, _)| at).filter(|at| !text[at + 1..].starts_with('\n'))
}

/// Returns how a diagnostic shows a control, bidirectional or invisible character. Returns `None` for any other
/// character.
pub fn escaped(c: char) -> Option<String> {
    if c.is_ascii() && !c.is_ascii_control() {
        return None;
    }
    let written = c.to_string();
    Some(shell::plain(&written)).filter(|shown| *shown != written)
}
