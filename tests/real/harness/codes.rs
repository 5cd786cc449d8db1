//! Checks the diagnostic codes that the tool prints with `--json`. Unlike a message, a code never changes.

use serde_json::{Deserializer, Value};

use crate::harness::kubernetes::{Ended, Place};

impl Ended {
    /// Returns the diagnostic with this code, from a plan or from the events of a run. The command needs `--json`.
    #[track_caller]
    pub fn diagnostic(&self, code: &str) -> Value {
        for document in Deserializer::from_str(&self.stdout).into_iter::<Value>() {
            let document = document.expect("JSON");
            let of_plan = document["diagnostics"].as_array().into_iter().flatten();
            if let Some(found) = of_plan.chain([&document["diagnostic"]]).find(|found| found["code"] == code)
            {
                return found.clone();
            }
        }
        panic!("no diagnostic has the code `{code}`:\n{}{}", self.stdout, self.stderr)
    }
}

impl Place {
    /// Expects `plan` with these flags to be blocked for the reason `code`, and returns that diagnostic.
    #[track_caller]
    pub fn is_blocked_by(&self, code: &str, flags: &[&str]) -> Value {
        self.tool("plan", &[&["--json"], flags].concat()).expect(3).diagnostic(code)
    }
}
