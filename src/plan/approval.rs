//! What an approval is bound to, and how an interrupted run is recognized.

pub mod approved;
pub mod basis;
pub mod digest;
pub mod resolve;
pub mod same_action;
