//! Sentences for the user, in which someone else's text stays text.
//!
//! Annotations, logs, file names and server errors all end up in messages, and users paste the commands that those
//! messages suggest. A [`Message`] therefore remembers where each of its parts came from:
//!
//! | Part | Comes from | When it is rendered |
//! |---|---|---|
//! | our own text | the template of `message!` | it is unchanged |
//! | foreign text | any other string or value | it is escaped |
//! | a command | a [`Command`] | it names the reader's stack and cluster |
//!
//! `Message` and `Command` do not implement `Display`, so `format!` cannot turn a command into foreign text by accident.

use std::{
    cell::RefCell,
    fmt::{self, Display},
    hash::{Hash, Hasher},
};

use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{
    command::{Command, Target, starts_with_program},
    shell::plain,
};

/// Builds a [`Message`] like `format!`, except that every placeholder needs a named argument.
///
/// ```text
/// message!("{pod} is stuck: {error}. Run {restart}", pod, error, restart = Command::restart())
/// ```
macro_rules! message {
    (@argument $name:ident) => { $name };
    (@argument $name:ident $value:expr) => { $value };
    ($template:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        #[allow(unused_imports, reason = "a template may have no arguments")]
        use $crate::value::message::Argument as _;
        let builder = $crate::value::message::Builder::default();
        // `concat!` stops the template from capturing variables, which would then count as our own text.
        builder.write(format_args!(
            concat!($template)
            $(, $name = builder.slot($crate::value::message::message!(@argument $name $($value)?).to_message()))*
        ));
        builder.finish()
    }};
}
pub(crate) use message;

/// A text for the user. Two messages are equal if they are rendered the same.
#[derive(Clone, Default)]
pub struct Message(Vec<Part>);

#[derive(Clone)]
enum Part {
    Own(String),
    Foreign(String),
    Command(Box<Command>),
}

impl Message {
    /// Renders the message. The only control characters in the result are the line breaks of our own text.
    pub fn text(&self) -> String {
        let mut text = String::new();
        for part in &self.0 {
            match part {
                Part::Own(own) => text.push_str(own),
                Part::Foreign(foreign) => text.push_str(&escape(foreign, text.ends_with('`'))),
                Part::Command(command) => text.push_str(&render_command(command)),
            }
        }
        text
    }

    /// Reads back a message that [`text`](Self::text) rendered into a saved plan or an event. Its commands still look
    /// like commands, but they are not completed again.
    pub fn from_rendered(text: &str) -> Self {
        Message(vec![Part::Own(Vec::from_iter(text.split('\n').map(plain)).join("\n"))])
    }

    /// Joins the items, with our own text between them.
    pub fn join(items: impl IntoIterator<Item: Into<Message>>, separator: &'static str) -> Self {
        let mut joined = Message::default();
        for (index, item) in items.into_iter().enumerate() {
            if index > 0 {
                joined.0.push(Part::Own(separator.to_owned()));
            }
            joined.push(item);
        }
        joined
    }

    /// Appends a message, a command or foreign text.
    pub fn push(&mut self, more: impl Into<Message>) {
        for part in more.into().0 {
            match (self.0.last_mut(), part) {
                // Two foreign texts are escaped together, so that they cannot each supply half of a command.
                (Some(Part::Foreign(last)), Part::Foreign(next)) => last.push_str(&next),
                (_, part) => self.0.push(part),
            }
        }
    }

    /// Removes any periods at the end, so that the sentence can go on.
    #[must_use]
    pub fn without_final_period(mut self) -> Self {
        if let Some(Part::Own(text) | Part::Foreign(text)) = self.0.last_mut() {
            text.truncate(text.trim_end_matches('.').len());
        }
        self
    }

    /// Returns true if the message has no text.
    pub fn is_empty(&self) -> bool {
        self.0.iter().all(|part| matches!(part, Part::Own(text) | Part::Foreign(text) if text.is_empty()))
    }

    /// Returns the commands that the message suggests.
    pub fn commands(&self) -> impl Iterator<Item = &Command> {
        self.0.iter().filter_map(|part| match part {
            Part::Command(command) => Some(&**command),
            Part::Own(_) | Part::Foreign(_) => None,
        })
    }

    /// Like [`commands`](Self::commands), for changing them.
    pub fn commands_mut(&mut self) -> impl Iterator<Item = &mut Command> {
        self.0.iter_mut().filter_map(|part| match part {
            Part::Command(command) => Some(&mut **command),
            Part::Own(_) | Part::Foreign(_) => None,
        })
    }

    /// Points every command at the reader's stack and cluster.
    pub fn set_target(&mut self, target: &Target) {
        self.commands_mut().for_each(|command| command.set_target(target));
    }

    /// Like [`set_target`](Self::set_target), but returns the message.
    #[must_use]
    pub fn with_target(mut self, target: &Target) -> Self {
        self.set_target(target);
        self
    }
}

/// Escapes foreign text that is shown outside a [`Message`], such as a name in a heading or in a table.
pub fn escaped(foreign: impl Display) -> String {
    escape(&foreign.to_string(), false)
}

fn render_command(command: &Command) -> String {
    let line = command.line();
    if command.is_bare() {
        return line;
    }
    match command.consequence() {
        None => format!("`{line}`"),
        Some(consequence) => format!("`{line}` (which {})", escape(consequence, false)),
    }
}

/// Escapes control characters, and keeps the text from looking like a command that we suggest.
fn escape(foreign: &str, follows_backquote: bool) -> String {
    let shown = plain(foreign);
    let mut spans = shown.split('`');
    let mut escaped = spans.next().unwrap_or_default().to_owned();
    if follows_backquote {
        escaped = unlike_a_command(&escaped);
    }
    let mut follows_lookalike = false;
    for span in spans {
        let is_lookalike = starts_with_program(span);
        escaped.push(if is_lookalike || follows_lookalike { '\'' } else { '`' });
        escaped.push_str(span);
        follows_lookalike = is_lookalike;
    }
    escaped
}

/// Prepares a name or a value for being shown as code, by putting it in double quotes if it starts like a command.
pub(crate) fn unlike_a_command(foreign: &str) -> String {
    if starts_with_program(foreign) { format!("\"{foreign}\"") } else { foreign.to_owned() }
}

impl From<String> for Message {
    fn from(foreign: String) -> Self {
        Message(vec![Part::Foreign(foreign)])
    }
}

impl From<&String> for Message {
    fn from(foreign: &String) -> Self {
        foreign.clone().into()
    }
}

impl From<&str> for Message {
    fn from(foreign: &str) -> Self {
        foreign.to_owned().into()
    }
}

impl From<&Message> for Message {
    fn from(message: &Message) -> Self {
        message.clone()
    }
}

impl From<Command> for Message {
    fn from(command: Command) -> Self {
        Message(vec![Part::Command(Box::new(command))])
    }
}

impl PartialEq for Message {
    fn eq(&self, other: &Self) -> bool {
        self.text() == other.text()
    }
}

impl Eq for Message {}

impl Hash for Message {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.text().hash(state);
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.text(), formatter)
    }
}

impl Serialize for Message {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.text())
    }
}

/// Reads a message as [`Message::from_rendered`] does. What is stored in the cluster must be a `String` instead,
/// because other people can write there.
impl<'de> Deserialize<'de> for Message {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer).map(|text| Message::from_rendered(&text))
    }
}

impl JsonSchema for Message {
    fn inline_schema() -> bool {
        String::inline_schema()
    }

    fn schema_name() -> std::borrow::Cow<'static, str> {
        String::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        String::json_schema(generator)
    }
}

/// What can fill a placeholder of [`message!`]. Whatever has a `Display` is foreign text.
pub(crate) trait Argument {
    fn to_message(&self) -> Message;
}

impl<T: Display + ?Sized> Argument for T {
    fn to_message(&self) -> Message {
        self.to_string().into()
    }
}

impl Argument for Message {
    fn to_message(&self) -> Message {
        self.clone()
    }
}

impl Argument for Command {
    fn to_message(&self) -> Message {
        self.clone().into()
    }
}

/// Collects the parts for [`message!`]. The formatter writes only the template's text, because each argument adds
/// itself through its [`slot`](Self::slot).
#[derive(Default)]
pub(crate) struct Builder(RefCell<Message>);

impl Builder {
    pub(crate) fn slot(&self, argument: Message) -> impl Display {
        fmt::from_fn(move |_| {
            self.0.borrow_mut().push(&argument);
            Ok(())
        })
    }

    pub(crate) fn write(mut self: &Self, template: fmt::Arguments<'_>) {
        fmt::write(&mut self, template).expect("neither the builder nor a slot can fail");
    }

    pub(crate) fn finish(self) -> Message {
        self.0.into_inner()
    }
}

impl fmt::Write for &Builder {
    fn write_str(&mut self, own: &str) -> fmt::Result {
        self.0.borrow_mut().0.push(Part::Own(own.to_owned()));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_characters_are_escaped_only_in_foreign_text() {
        let name = "a\u{1b}[2J\n::error::\u{202e}";
        assert_eq!(message!("`{name}`:\n{{ok}}", name).text(), "`a\\u{1b}[2J\\n::error::\\u{202e}`:\n{ok}");
    }

    #[test]
    fn only_commands_get_the_target() {
        let error = "run `etcdctl-stack destroy FILE` for `x`";
        let advice = message!("see {status}", status = Command::tool("status"));
        let text =
            message!("{error}; {advice}", error, advice).with_target(&Target::file("my stack.toml")).text();
        assert_eq!(
            text,
            "run 'etcdctl-stack destroy FILE' for `x`; see `etcdctl-stack status 'my stack.toml'`"
        );
    }

    #[test]
    fn foreign_text_does_not_look_like_a_command_between_our_backquotes() {
        assert_eq!(message!("`{name}`", name = "kubectl delete ns a").text(), "`\"kubectl delete ns a\"`");
        assert_eq!(message!("{a}{b}", a = "`kube", b = "ctl delete ns a`").text(), "'kubectl delete ns a'");
    }

    #[test]
    fn saved_message_is_shown_as_it_was_but_has_no_commands() {
        let message = message!("{error}:\nrun {status}", error = "a\nb", status = Command::tool("status"));
        let saved: Message = serde_json::from_value(serde_json::to_value(&message).unwrap()).unwrap();
        assert_eq!(saved, message);
        assert_eq!(saved.commands().count(), 0);
    }

    #[test]
    fn text_outside_a_message_is_escaped_like_text_inside() {
        let foreign = "a\n`kubectl delete ns a`";
        assert_eq!(escaped(foreign), "a\\n'kubectl delete ns a'");
        assert_eq!(escaped(foreign), Message::from(foreign).text());
    }
}
