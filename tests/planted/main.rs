//! Plants a command and control characters in text that other people write, and checks that the output shows them as
//! text.
//!
//! Other people control annotations, paths, member names, logs and the journal, and they propose stack files. Users
//! paste the commands that we suggest, and terminals and CI systems interpret what we print. If a test fails, some code
//! prints a string without making it a `Message`, or takes a string for our own text. See `src/value/message.rs`.
//!
//! By default, the tests plant a sample. With `STRINGS=all`, they plant every string.

mod leaks;
mod plant;
mod recordings;
mod scene;
mod stack_files;
mod unrecorded;
