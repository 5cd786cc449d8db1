//! Configures the YAML parser with our limits, and recognizes the errors that they cause.
//!
//! The parser has many more limits, and some of their defaults reject ordinary files. Those limits are turned off, or
//! set so that one of ours is reached first.

use serde_saphyr::{Error, Options, budget::BudgetBreach};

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
