//! Arguments of `guard`.

use std::{path::PathBuf, time::Duration};

use clap::Subcommand;

use super::applying::parse_nonzero_duration;

/// Pauses are limited, so that a forgotten pause cannot disable repairs forever.
const LONGEST_PAUSE: Duration = Duration::from_secs(7 * 24 * 3600);

#[derive(Debug, Subcommand)]
pub enum Guard {
    /// Pause the guard's repairs for a limited time
    ///
    /// A repair that is under way stops after its current step. The guard still reports problems.
    Pause {
        /// The stack file
        #[arg(default_value = super::DEFAULT_STACK_FILE, value_name = "FILE")]
        file: PathBuf,
        /// How long to pause, such as 30m or 2h; at most 168h
        #[arg(long = "for", default_value = "1h", value_name = "TIME", value_parser = parse_pause_duration)]
        time: Duration,
    },
    /// End a pause, and re-enable any repairs that the circuit breaker has disabled
    Resume {
        /// The stack file
        #[arg(default_value = super::DEFAULT_STACK_FILE, value_name = "FILE")]
        file: PathBuf,
    },
    /// Guard a stack; this is what the guard's pod runs
    ///
    /// It connects to the members' pods directly, so it only works inside Kubernetes.
    Run {
        /// The stack's namespace
        #[arg(long, value_name = "NAME")]
        namespace: String,
        /// The stack's name
        #[arg(long, value_name = "NAME")]
        stack: String,
    },
}

fn parse_pause_duration(text: &str) -> Result<Duration, String> {
    match parse_nonzero_duration(text)? {
        time if time <= LONGEST_PAUSE => Ok(time),
        _ => Err("a pause lasts at most 168h; to disable repairs for longer, set `mode = \"report\"` under \
                 `[guard]`"
            .to_owned()),
    }
}
