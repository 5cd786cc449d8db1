//! Turns the errors of `object_store` into messages that are safe to print.
//!
//! The library quotes the settings that it rejects, and a credential in the wrong variable is such a setting. We
//! therefore pass on what a server or the network reported. For a setting, we name the variable and the form that it
//! needs.

use std::{borrow::Cow, error::Error, iter};

use object_store::client::HttpError;
use quick_xml::{Reader, escape::unescape, events::Event};

use crate::value::{object::NOT_SHOWN, url::without_logins};

/// How the library begins an error that consists of a server's response.
const RESPONSES: [&str; 2] = ["Server returned ", "Received redirect "];

/// The stores that have no credentials: the relay, whose pod has already made its errors safe, and a PVC.
const STORES_WITHOUT_SETTINGS: [&str; 2] = ["pod", "LocalFileSystem"];

/// How the library begins an error about a token file, and the variable that names the file. These files are only read
/// for a request.
const TOKEN_FILES: [(&str, &str); 3] = [
    ("Failed to read token file", "AWS_WEB_IDENTITY_TOKEN_FILE"),
    ("Failed to read EKS token file", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"),
    ("Error reading federated token file", "AZURE_FEDERATED_TOKEN_FILE"),
];

/// The library's errors about a combination of settings. They quote no value.
const INCOMPLETE_SETTINGS: [&str; 4] = [
    "Missing AccessKeyId",
    "Missing SecretAccessKey",
    "Account must be specified",
    "One of service account path or service account key may be provided.",
];

/// Says which form the value of an environment variable must have.
pub fn describe_required_form(variable: &str) -> String {
    let form = match variable {
        "GOOGLE_SERVICE_ACCOUNT_KEY" => {
            "the JSON text of a service account key, which starts with `{` and has no quotes around it"
        }
        "GOOGLE_APPLICATION_CREDENTIALS" | "GOOGLE_SERVICE_ACCOUNT" | "GOOGLE_SERVICE_ACCOUNT_PATH" => {
            "the path of a readable JSON file with Google credentials"
        }
        "AWS_CA_BUNDLE" => "the path of a readable file with CA certificates in PEM format",
        "AZURE_STORAGE_ACCOUNT" | "AZURE_STORAGE_ACCOUNT_NAME" => "the name of a storage account",
        "AZURE_STORAGE_KEY" | "AZURE_STORAGE_ACCOUNT_KEY" => "the account key alone, in base64",
        _ if variable.ends_with("_TOKEN_FILE") => "the path of a readable file that contains the token",
        _ if variable.contains("_SAS_") => "the query string of a shared access signature",
        _ if variable.contains("_ENDPOINT") || variable.ends_with("_URL") => "a URL",
        _ if is_sent_as_header(variable) => "a single line, without a line break at its end",
        _ => "a value that the `object_store` library accepts for this option",
    };
    format!("{variable} must be {form}")
}

/// Whether the library puts the variable's value into an HTTP header.
pub fn is_sent_as_header(variable: &str) -> bool {
    [
        "AWS_ACCESS_KEY_ID",
        "AWS_DEFAULT_REGION",
        "AWS_REGION",
        "AWS_SESSION_TOKEN",
        "AWS_TOKEN",
        "GOOGLE_BEARER_TOKEN",
        "AZURE_STORAGE_TOKEN",
    ]
    .contains(&variable)
}

/// Returns the library's message if it says that settings are missing or contradict each other.
pub fn describe_incomplete_settings(error: &object_store::Error) -> Option<&'static str> {
    let text = error.to_string();
    INCOMPLETE_SETTINGS.into_iter().find(|message| text.ends_with(message))
}

/// Explains why a request has failed.
pub fn describe_failed_request(error: &object_store::Error) -> String {
    let causes = || iter::successors(Some(error as &(dyn Error + 'static)), |&cause| cause.source());
    let innermost = causes().last().unwrap_or(error).to_string();
    if let Some((_, variable)) = TOKEN_FILES.iter().find(|(start, _)| innermost.starts_with(start)) {
        return describe_required_form(variable);
    }
    let is_from_outside = RESPONSES.iter().any(|start| innermost.starts_with(start))
        || causes().any(|cause| cause.is::<HttpError>())
        || matches!(error, object_store::Error::Generic { store, .. } if STORES_WITHOUT_SETTINGS.contains(store));
    let message = if is_from_outside { server_message(&innermost) } else { without_quoted_text(&innermost) };
    without_logins(&message)
}

/// Extracts the server's error code and message. The rest of the response may contain the string that was signed.
fn server_message(response: &str) -> String {
    match (element_text(response, "Code"), element_text(response, "Message")) {
        (Some(code), Some(message)) => format!("{code}: {}", first_line(&message)),
        (Some(code), None) => code,
        _ => first_line(response).to_owned(),
    }
}

/// Returns the text of the first XML element with this name. Other text may come before the XML.
fn element_text(response: &str, name: &str) -> Option<String> {
    let mut reader = Reader::from_str(response);
    reader.config_mut().allow_dangling_amp = true;
    loop {
        match reader.read_event().ok()? {
            Event::Start(tag) if tag.name().as_ref() == name => {
                let escaped = reader.read_text(tag.name()).ok()?;
                return Some(unescape(&escaped).map_or_else(|_| escaped.to_string(), Cow::into_owned));
            }
            Event::Eof => return None,
            _ => {}
        }
    }
}

/// Cuts one of the library's own messages off at its first quote, where a value may begin.
fn without_quoted_text(message: &str) -> String {
    let message = first_line(message);
    match message.split_once(['"', '\'']) {
        Some((before, _)) => format!("{before}{NOT_SHOWN}"),
        None => message.to_owned(),
    }
}

fn first_line(text: &str) -> &str {
    text.lines().next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn describe(message: &str) -> String {
        describe_failed_request(&object_store::Error::Generic { store: "S3", source: message.into() })
    }

    #[test]
    fn server_message_is_shown_without_xml_escapes() {
        let reply = "<Code>Malformed</Code><Message>expecting &#34;us-east-1&#34;, not &amp;lt;</Message>";
        assert_eq!(
            describe(&format!("Server returned error response: {reply}")),
            "Malformed: expecting \"us-east-1\", not &lt;"
        );
    }

    #[test]
    fn unknown_error_of_the_library_is_shown_without_the_value_that_it_quotes() {
        assert_eq!(describe("cannot parse \"hunter2\" as a key"), "cannot parse (not shown)");
    }

    #[test]
    fn nested_error_is_shown_without_the_rest_of_the_response() {
        let reply = "<?xml version=\"1.0\"?><ErrorResponse><Error><Code>Denied</Code>\
            <Message>caf&#xE9;&#xA;more</Message><StringToSign>hunter2</StringToSign></Error></ErrorResponse>";
        assert_eq!(describe(&format!("Server returned 403 for ?a=1&b=2: {reply}")), "Denied: café");
    }
}
