//! Ends the processes that tests start, even if a test fails.

use std::process::Child;

/// A process that is killed and reaped when it is dropped.
pub struct Process(pub Child);

impl Drop for Process {
    fn drop(&mut self) {
        let _gone = self.0.kill().and_then(|()| self.0.wait());
    }
}
