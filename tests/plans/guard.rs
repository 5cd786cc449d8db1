//! What a guard decides.
