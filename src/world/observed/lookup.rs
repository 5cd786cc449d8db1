//! The results of reads. They keep a read that has failed, or was skipped, apart from a value that does not exist.

use serde::{Deserialize, Serialize};

const NOT_READ: &str = "they were not read";

/// The result of reading something that may not exist.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Lookup<T> {
    /// The value was read.
    Found(T),
    /// The server reported that the value does not exist.
    Absent,
    /// The read failed, so the value may or may not exist. Holds the error message for the user.
    Failed(String),
}

/// Stands in for a read that every command makes, until its result arrives.
impl<T> Default for Lookup<T> {
    fn default() -> Self {
        Lookup::Failed(NOT_READ.to_owned())
    }
}

impl<T> Lookup<T> {
    /// The value, if it was found.
    pub fn found(&self) -> Option<&T> {
        match self {
            Lookup::Found(value) => Some(value),
            Lookup::Absent | Lookup::Failed(_) => None,
        }
    }

    /// Whether the value is known not to exist. False if the read failed.
    pub fn is_absent(&self) -> bool {
        matches!(self, Lookup::Absent)
    }

    /// Transforms a found value, leaving `Absent` and `Failed` unchanged.
    pub fn map<U>(self, transform: impl FnOnce(T) -> U) -> Lookup<U> {
        match self {
            Lookup::Found(value) => Lookup::Found(transform(value)),
            Lookup::Absent => Lookup::Absent,
            Lookup::Failed(reason) => Lookup::Failed(reason),
        }
    }
}

/// The result of a read that is only made if a command needs it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Fetched<T> {
    /// The read was skipped, so the value may or may not exist.
    #[default]
    NotRead,
    /// The value was read.
    Found(T),
    /// The server reported that the value does not exist.
    Absent,
    /// The read failed, so the value may or may not exist. Holds the error message for the user.
    Failed(String),
}

impl<T> Fetched<T> {
    /// The value, if it was found.
    pub fn found(&self) -> Option<&T> {
        self.known().ok().flatten()
    }

    /// The value, or `None` if it is known not to exist.
    ///
    /// # Errors
    ///
    /// Says why the value is unknown, if the read has failed or was skipped.
    pub fn known(&self) -> Result<Option<&T>, &str> {
        match self {
            Fetched::NotRead => Err(NOT_READ),
            Fetched::Found(value) => Ok(Some(value)),
            Fetched::Absent => Ok(None),
            Fetched::Failed(reason) => Err(reason),
        }
    }

    /// The error message, if the read was made and has failed.
    pub fn failure(&self) -> Option<&str> {
        if let Fetched::Failed(reason) = self { Some(reason) } else { None }
    }
}

impl<T> From<Lookup<T>> for Fetched<T> {
    fn from(lookup: Lookup<T>) -> Self {
        match lookup {
            Lookup::Found(value) => Fetched::Found(value),
            Lookup::Absent => Fetched::Absent,
            Lookup::Failed(reason) => Fetched::Failed(reason),
        }
    }
}
