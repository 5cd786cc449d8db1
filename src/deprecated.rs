//! Names that earlier releases had, so that programs written against them still compile.
//!
//! Nothing in this crate uses them. An old name inside a module that still exists has to be
//! declared there. `tests/releases/` checks every one.

use crate::plan::Ending;

/// The old name of [`kubernetes`](crate::kubernetes).
#[deprecated(note = "use `kubernetes`")]
pub mod cluster {
    pub use crate::{certificate::Credentials, kubernetes::*};
}

/// The old name of [`tunnel`](crate::tunnel).
#[deprecated(note = "use `tunnel`")]
pub mod dial {
    pub use crate::tunnel::*;
}

/// The old name of [`crash_log`](crate::crash_log).
#[deprecated(note = "use `crash_log`")]
pub mod last_words {
    pub use crate::crash_log::*;
}

/// The old name of [`plan_file`](crate::plan_file).
#[deprecated(note = "use `plan_file`")]
pub mod saved {
    pub use crate::plan_file::*;
}

impl Ending {
    /// The old name of [`Ending::Release`].
    #[deprecated(note = "use `Ending::Release`")]
    #[expect(non_upper_case_globals, reason = "it was a variant")]
    pub const Forget: Ending = Ending::Release;
}
