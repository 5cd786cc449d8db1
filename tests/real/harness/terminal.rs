//! Checks the tool's terminal output in tmux. `commands::looking` runs these checks on its stack.

use std::process::Command;

use crate::harness::kubernetes::{Place, run, wait_until};

/// A window with a tmux server of its own.
struct Terminal(tempfile::TempDir);

impl Terminal {
    /// Runs a shell command, in which `$TOOL` is the tool and `$FILE` the stack file.
    fn running(place: &Place, command: &str) -> Terminal {
        let terminal = Terminal(tempfile::tempdir().expect("a temporary folder"));
        let script = format!("trap : INT; {command}; echo \"exit $?\"; sleep 300");
        let mut tmux = terminal.tmux(&["new-session", "-d", "-x", "120", "-y", "40", "sh", "-c", &script]);
        tmux.env("TOOL", env!("CARGO_BIN_EXE_etcdctl-stack")).env("FILE", &place.file).env_remove("CI");
        run(&mut tmux).expect(0);
        terminal
    }

    fn tmux(&self, arguments: &[&str]) -> Command {
        let mut tmux = Command::new("tmux");
        tmux.args(["-u", "-f", "/dev/null", "-S"]).arg(self.0.path().join("socket")).args(arguments);
        tmux.env("LC_ALL", "C.UTF-8");
        tmux
    }

    fn resize(&self, columns: &str) {
        run(&mut self.tmux(&["resize-window", "-x", columns, "-y", "40"])).expect(0);
    }

    /// Waits for these words, and returns everything that a person could scroll back to.
    #[track_caller]
    fn shows(&self, words: &str) -> String {
        let mut text = String::new();
        wait_until(&format!("the terminal shows `{words}`"), 180, || {
            text = run(&mut self.tmux(&["capture-pane", "-p", "-J", "-S", "-"])).expect(0).stdout;
            assert!(text.contains(words) || !text.contains("\nexit "), "it ended without `{words}`:\n{text}");
            text.contains(words)
        });
        text
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        run(&mut self.tmux(&["kill-server"]));
    }
}

/// Creates the stack. The members are shown meanwhile, and only the steps remain.
pub fn apply_shows_members_and_leaves_a_clean_transcript(place: &Place) {
    let terminal = Terminal::running(place, "\"$TOOL\" apply \"$FILE\" --auto-approve");
    terminal.shows(&format!("● {}  leader", place.member(0)));
    terminal.resize("44");
    let transcript = terminal.shows("exit 0");
    let steps = transcript.matches('✓').count();
    assert!(transcript.contains(&format!("Applied: {steps} steps")), "{transcript}");
    assert!(!transcript.contains(['●', '○']) && !transcript.contains(", waiting for"), "{transcript}");
}

/// The table becomes a list when the window gets narrow, and the last picture remains.
pub fn status_follows_the_size_of_the_window(place: &Place) {
    let terminal = Terminal::running(place, "seq 50; \"$TOOL\" status \"$FILE\" --watch");
    terminal.shows("DATABASE");
    terminal.resize("50");
    terminal.shows("leader, ok");
    run(&mut terminal.tmux(&["send-keys", "C-c"])).expect(0);
    let transcript = terminal.shows("exit 130");
    assert!(transcript.contains("\n50\n") && !transcript.contains("DATABASE"), "{transcript}");
    assert_eq!(transcript.matches("leader, ok").count(), 1, "{transcript}");

    Terminal::running(place, "\"$TOOL\" status \"$FILE\" --watch | head -1").shows("exit 0");
    let dumb = Terminal::running(place, "TERM=dumb \"$TOOL\" status \"$FILE\" --watch");
    wait_until("one picture follows another", 60, || dumb.shows("DATABASE").matches("DATABASE").count() > 1);
}
