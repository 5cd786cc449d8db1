//! Lets tests compare a message with a literal inside a tuple or an `Option`, where a `String` does not equal a `&str`.

use etcdctl_stack::value::message::Message;

pub trait LeakedText {
    /// Renders the message, and keeps the text until the process exits.
    fn leaked_text(&self) -> &'static str;
}

impl LeakedText for Message {
    fn leaked_text(&self) -> &'static str {
        self.text().leak()
    }
}
