//! The `history` command, which lists past runs from the journal.

use std::io::{self, IsTerminal as _};

use serde_json::json;

use crate::{
    cli::{
        arguments::{Global, History as Arguments},
        exit::Exit,
        files::applied,
        terminal::output::Output,
    },
    clients::kubernetes,
    output::render,
    report,
    value::shell::plain,
    world::observed::{Journal, Lookup},
};

/// Prints a stack's runs or, with `--print-file`, the stack file that the last run recorded.
pub async fn history(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = applied::load(&arguments.file, global, output).await?;
    let failed = |error: kubernetes::Error| output.report_cluster_error(&error);
    let reader = global.cluster_for(&loaded).await.map_err(failed)?.reader();
    let names = loaded.names();
    let (journal, lease) = futures::join!(reader.journal(&names), reader.lease(&names));
    let journal = match journal.map_err(failed)? {
        Lookup::Found((journal, _)) => journal,
        Lookup::Absent => Journal::default(),
        Lookup::Failed(reason) => return Err(output.error(reason, None)),
    };
    if arguments.print_file {
        let text = journal
            .run
            .map(|run| crate::stack::helm::Release::without_header(run.stack))
            .filter(|text| !text.is_empty());
        let text = text.ok_or_else(|| output.error("the journal contains no stack file", None))?;
        // A file or a pipe gets the exact bytes, so that the result can be applied.
        let text = if io::stdout().is_terminal() { escape_for_terminal(&text) } else { text };
        return Ok(output.print_result(&text));
    }
    // Treat an expired or unreadable lock as free.
    let holder = lease.found().filter(|holder| holder.holds_lock_at(output.now()));
    let history = report::history(&names.stack, &names.namespace, &journal, holder);
    let text = match arguments.json {
        true => format!("{:#}\n", json!(history)),
        false => render::history(&history, output.stdout_style),
    };
    Ok(output.print_result(&text))
}

/// Escapes control and invisible characters, except for tabs and line breaks. A carriage return is only kept as part
/// of CRLF, because on its own it would let a line overwrite itself.
fn escape_for_terminal(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for piece in text.split_inclusive(['\n', '\t']) {
        let content = piece.strip_suffix("\r\n").or(piece.strip_suffix(['\n', '\t'])).unwrap_or(piece);
        shown.push_str(&plain(content));
        shown.push_str(&piece[content.len()..]);
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terminal_gets_no_control_characters_but_tabs_and_line_breaks() {
        let ordinary = "[stack]\r\n\tname = \"ä\\n\" # `kubectl get pods`\n\n";
        assert_eq!(escape_for_terminal(ordinary), ordinary);
        assert_eq!(
            escape_for_terminal("# \u{1b}[2J\ra\u{202e}\n\u{9b}"),
            "# \\u{1b}[2J\\ra\\u{202e}\n\\u{9b}"
        );
    }
}
