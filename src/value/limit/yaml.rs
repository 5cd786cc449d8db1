//! Configures the YAML parser with our limits, and recognizes the errors that they cause.
//!
//! The parser has many more limits, and some of their defaults reject ordinary files. Those limits are turned off, or
//! set so that one of ours is reached first. It also rejects numbers that are out of range, which is why text passes
//! through [`prepare`] first.

use std::collections::HashMap;

use serde_saphyr::{
    Error, Options,
    budget::BudgetBreach,
    granit_parser::{self, Event, Parser, ScalarStyle},
};

use super::{Exceeded, YAML_DEPTH, YAML_DOCUMENTS, YAML_NODES, YAML_TEXT};

/// Returns the parser's default options, with our limits.
pub fn options() -> Options {
    let nodes = YAML_NODES.most as usize;
    let text_bytes = YAML_TEXT.most as usize;
    // A list or a mapping is one node, but two events.
    let events = 2 * nodes;
    serde_saphyr::options! {
        // If the parser emits comments, it rejects a list item that follows more than 32 lines of them.
        emit_comments: false,
        alias_limits: serde_saphyr::alias_limits! { max_total_replayed_events: events },
        budget: serde_saphyr::budget! {
            max_documents: YAML_DOCUMENTS.most as usize,
            max_depth: YAML_DEPTH.most as usize,
            max_nodes: nodes,
            max_recorded_anchor_events: events,
            max_total_scalar_bytes: text_bytes,
            max_recorded_anchor_bytes: text_bytes,
            flow_nesting_limit: usize::MAX,
            max_events: usize::MAX,
            max_aliases: usize::MAX,
            max_anchors: usize::MAX,
            max_merge_keys: usize::MAX,
            enforce_alias_anchor_ratio: false,
        },
    }
}

/// Puts quotes around each scalar that the parser would reject as an infinite number, as NaN, or as an integer
/// of more than 64 bits. Fails if the text has too many nodes once its aliases are expanded, which the parser would only
/// notice after filling a gigabyte.
///
/// Helm and etcd read an unquoted commit hash such as `12e3456` as a string, because it overflows a float. The parser's
/// `NonFiniteFloatPolicy::AsString` is no substitute, because it replaces the hash with `.inf`.
pub fn prepare(text: &str) -> Result<String, Exceeded> {
    let mut options = granit_parser::Options::default();
    options.set_emit_comments(false);
    let mut quoted = String::with_capacity(text.len());
    let mut copied = 0;
    let mut nodes = NodeCount::default();
    // A syntax error ends the search. The caller finds the same error when it parses the result.
    for (event, span) in Parser::new_from_str_with_options(text, options).map_while(Result::ok) {
        nodes.add(&event);
        if nodes.total > YAML_NODES.most {
            return Err(Exceeded(YAML_NODES));
        }
        if let Event::Scalar { value: scalar, style: ScalarStyle::Plain { .. }, tag: None, .. } = event
            && (is_non_finite_number(&scalar) || is_integer_out_of_range(&scalar))
            && let Some(start) = span.start.byte_offset()
        {
            quoted.extend([&text[copied..start], "'", &*scalar, "'"]);
            copied = start + scalar.len();
        }
    }
    Ok(quoted + &text[copied..])
}

/// Counts nodes as if aliases were expanded.
#[derive(Default)]
struct NodeCount {
    total: u64,
    /// The size of each anchored list or mapping, by the ID of its anchor.
    sizes: HashMap<usize, u64>,
    /// The anchor of each open list or mapping, and the total before it.
    open: Vec<(usize, u64)>,
}

impl NodeCount {
    fn add(&mut self, event: &Event<'_>) {
        match event {
            Event::Scalar { .. } => self.total += 1,
            Event::Alias { anchor_id, .. } => self.total += self.sizes.get(anchor_id).unwrap_or(&1),
            Event::SequenceStart { anchor_id, .. } | Event::MappingStart { anchor_id, .. } => {
                self.open.push((*anchor_id, self.total));
                self.total += 1;
            }
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => {
                self.sizes.extend(self.open.pop().map(|(anchor, before)| (anchor, self.total - before)));
            }
            _ => {}
        }
    }
}

fn is_non_finite_number(scalar: &str) -> bool {
    let unsigned = scalar.strip_prefix(['+', '-']).unwrap_or(scalar);
    [".inf", ".nan"].iter().any(|name| unsigned.eq_ignore_ascii_case(name))
        || (unsigned.starts_with(|c: char| c.is_ascii_digit())
            && unsigned.parse::<f64>().is_ok_and(f64::is_infinite))
}

/// Returns true for an integer that fits neither a `u64` nor an `i64`, such as a long ID without quotes.
fn is_integer_out_of_range(scalar: &str) -> bool {
    let unsigned = scalar.strip_prefix(['+', '-']).unwrap_or(scalar);
    if !unsigned.starts_with(|c: char| c.is_ascii_digit()) {
        return false;
    }
    let unsigned = unsigned.replace('_', "");
    let (radix, digits) = match unsigned.split_at_checked(2) {
        Some(("0x" | "0X", digits)) => (16, digits),
        Some(("0o" | "0O", digits)) => (8, digits),
        Some(("0b" | "0B", digits)) => (2, digits),
        _ => (10, unsigned.as_str()),
    };
    let is_integer = !digits.is_empty() && digits.chars().all(|c| c.is_digit(radix));
    let largest = if scalar.starts_with('-') { i64::MIN.unsigned_abs() } else { u64::MAX };
    is_integer && !u64::from_str_radix(digits, radix).is_ok_and(|magnitude| magnitude <= largest)
}

/// Returns the limit that caused `error`, or `None` if the error has another cause.
pub fn exceeded_limit(error: &Error) -> Option<Exceeded> {
    let limit = match error.without_snippet() {
        Error::AliasError { error, .. } => return exceeded_limit(error),
        Error::AliasReplayLimitExceeded { .. } => YAML_NODES,
        Error::AliasReplayStackDepthExceeded { .. } => YAML_DEPTH,
        Error::Budget { breach, .. } => match breach {
            BudgetBreach::Documents { .. } => YAML_DOCUMENTS,
            BudgetBreach::Depth { .. } => YAML_DEPTH,
            BudgetBreach::Nodes { .. } | BudgetBreach::RecordedAnchorEvents { .. } => YAML_NODES,
            BudgetBreach::ScalarBytes { .. } | BudgetBreach::RecordedAnchorBytes { .. } => YAML_TEXT,
            _ => return None,
        },
        _ => return None,
    };
    Some(Exceeded(limit))
}
