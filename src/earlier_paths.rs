//! Aliases for names from earlier releases, so that programs written against them still compile.
//!
//! Nothing in this crate uses the aliases. If a renamed item's module still exists, its alias has to be declared
//! in that module instead. `tests/releases/` checks every alias.

mod methods;

use crate::plan::Ending;
#[doc(hidden)]
pub use crate::{
    backup::{bucket, image, snapshot},
    clients::{etcd, input, kubernetes, pki, tunnel},
    engine::{apply, execute, observe},
    output::{plan_file, render},
    review::{comment, forge},
    value::{
        access, canonical, certificate, crash_log, field, limit, member, object, options, quantity, version,
    },
    world::{observed, recording, roster, rules, step},
};

/// The old name of [`kubernetes`].
#[deprecated(note = "use `kubernetes`")]
pub mod cluster {
    pub use crate::{clients::kubernetes::*, value::certificate::Credentials};
}

/// The old name of [`tunnel`].
#[deprecated(note = "use `tunnel`")]
pub mod dial {
    pub use crate::clients::tunnel::*;
}

/// The old name of [`crash_log`].
#[deprecated(note = "use `crash_log`")]
pub mod last_words {
    pub use crate::value::crash_log::*;
}

/// The old name of [`plan_file`].
#[deprecated(note = "use `plan_file`")]
pub mod saved {
    pub use crate::output::plan_file::*;
}

impl Ending {
    /// The old name of [`Ending::Release`].
    #[deprecated(note = "use `Ending::Release`")]
    #[expect(non_upper_case_globals, reason = "it was a variant")]
    pub const Forget: Ending = Ending::Release;
}
