//! Ring 1: every call of a run loses its effect or its answer, or is the last one that
//! the run makes. Then the next run resumes.
//!
//! ```text
//! simulator    the parts of the world, and its clock
//! store        the API server: objects as opaque values
//! physics      the StatefulSet controller, the kubelet, how etcd starts
//! etcd         logs, elections, refusals
//! users        its users and roles, and whom it refuses
//! folders      what volumes hold besides, and restored snapshots
//! world        all of it as execute sees it, with faults
//! view         all of it as plan sees it
//! hands        what people, nodes and disks do meanwhile
//! ailments     damaged files, too little memory, full databases, lost nodes
//! obstacles    cut networks, webhooks, finalizers, and a cluster without writes
//! incidents    those and others, as faults that can be combined
//! rules        what no run may ever do
//! clients      what they were last served, and whether anyone has allowed them to lose it
//! drive        plan and apply until nothing is left
//! ```
//!
//! The rest are tests: of destroying and releasing a stack (`ending`), of the simulator
//! itself (`refusals`), of the bootstrap, of a journal that is gone (`forgotten`), of
//! what is recorded, of every operation with every fault, including recreating objects
//! (`remade`), of authorities that expire (`trusting`), of etcd's own users and roles
//! (`access`), of stacks from earlier releases, of clusters that are adopted, of operations that meet (`combined`), of random worlds,
//! of what the tool advises after an incident (`advice`), of what a guard does about one (`guard`), of all that
//! a person may do instead of resuming (`histories`), and of the writes that few plans make (`writes`).

#![expect(clippy::print_stdout, reason = "the number of interleavings is for whoever reads the log")]

mod access;
mod adopting;
mod adopting_clusters;
mod advice;
mod ailments;
mod chance;
mod clients;
mod combined;
mod drive;
mod earlier;
mod ending;
mod etcd;
mod folders;
mod forgotten;
mod founding;
mod guard;
mod histories;
mod in_pods;
mod incidents;
mod inventory;
mod keys;
mod manual_edits;
mod meanwhile;
mod moving;
mod obstacles;
mod operations;
mod peers;
mod physics;
mod refusals;
mod remade;
mod restoring;
mod rotation;
mod rules;
mod simulator;
mod source;
mod stopping;
mod store;
mod trusting;
mod upgrading;
mod users;
mod versions;
mod view;
mod world;
mod writes;
