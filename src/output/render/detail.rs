//! How much of a plan is shown.

/// How much of a plan is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Detail {
    /// What matters; the rest is counted.
    Counted,
    /// What is otherwise only counted is listed.
    Listed,
    /// Objects are also shown in full, as they are sent.
    Whole,
}

impl Detail {
    /// The detail for this many `-v`.
    pub fn asked(times: u8) -> Self {
        match times {
            0 => Detail::Counted,
            1 => Detail::Listed,
            2.. => Detail::Whole,
        }
    }
}
