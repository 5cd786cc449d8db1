//! Everything that talks to the outside: Kubernetes, etcd members, files and pipes.
//! Private keys are made and read here.

pub(crate) mod disk;
pub mod etcd;
pub mod input;
pub mod kubernetes;
pub(crate) mod new_pod;
pub mod pki;
pub mod progress;
pub mod tunnel;
