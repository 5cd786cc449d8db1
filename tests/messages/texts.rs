//! Renders lists of messages for comparison with strings. Each suite that needs this includes it with `#[path]`.

use etcdctl_stack::value::message::Message;

pub trait Texts {
    /// Returns the text of each message, in order.
    fn texts(&self) -> Vec<String>;
}

impl Texts for [Message] {
    fn texts(&self) -> Vec<String> {
        self.iter().map(Message::text).collect()
    }
}
