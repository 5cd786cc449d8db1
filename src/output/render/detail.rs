//! Verbosity levels for plans.

/// How much of a plan is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Detail {
    /// The default: minor items, such as unchanged objects, are only counted.
    Counted,
    /// With `-v`: minor items are listed too.
    Listed,
    /// With `-vv`: objects are also shown in full, as they are sent to the API server.
    Whole,
}

impl Detail {
    /// Returns the level for a command line on which `-v` occurs `times` times.
    pub fn from_verbosity(times: u8) -> Self {
        match times {
            0 => Detail::Counted,
            1 => Detail::Listed,
            2.. => Detail::Whole,
        }
    }
}
