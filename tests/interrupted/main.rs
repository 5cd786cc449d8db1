//! Runs the real planner and executor against a simulation of Kubernetes and etcd, to test that interrupted
//! runs are safe and can be resumed.
//!
//! In this suite, a *call* is a request by the executor that changes something. A *fault* drops the
//! request, drops the response, or kills the run just before or after the call. Most tests repeat an
//! operation with a fault injected at each call, then plan and apply until nothing is left to do. By
//! default they run a sample of these combinations, and `FAULTS=1` runs all of them.
//!
//! The simulator and test driver:
//!
//! ```text
//! simulator          the simulated state, fault types and clock
//! store              the API server's object store
//! physics            the StatefulSet controller, the kubelet and etcd startup
//! etcd               Raft logs, elections and membership changes
//! users              etcd's users, roles and permission checks
//! versions           data compatibility between etcd versions
//! data_dirs          data directories and the restore pod
//! source             the external cluster that a move copies
//! world              the executor's interface, with fault injection
//! view               the observed state for the planner and for assertions
//! manual_edits       changes made by users, nodes and disks
//! problems           damaged files, memory shortages, full databases and lost nodes
//! obstacles          network partitions, webhooks, finalizers and idle clusters
//! resizer            storage drivers that expand volumes
//! api_server         outages of the API server, and the lock
//! incidents          persistent failures that tests can combine
//! rules              safety invariants within one cluster
//! clients            safety invariants across restores and moves
//! drive              the plan and apply loop
//! ```
//!
//! The tests:
//!
//! ```text
//! access             changes to etcd's users and roles
//! adopting           adoption of individual objects
//! adopting_clusters  adoption of running clusters
//! advice             following the tool's advice after an incident
//! bootstrapping      the bootstrap of a new cluster
//! chance             random disruptions and stack files
//! combined           interactions between operations
//! earlier            stacks created by earlier releases
//! ending             destroy and release
//! forgotten          applying after the journal was deleted
//! growing            volumes whose driver cannot simply grow them
//! guard              the guard's repairs and limits
//! histories          command sequences that leave runs unfinished
//! in_pods            in-memory stacks
//! inventory          recording and pruning objects
//! keys               restoring keys into a running cluster
//! locking            runs that cannot renew their lock
//! meanwhile          member failures during a run
//! moving             moving an external cluster into a stack
//! operations         resizing, restarting, replacing and reverting manual changes
//! peers              disabling and enabling peer TLS
//! refusals           the simulator's own behaviour
//! remade             recreating objects and expanding volumes
//! restoring          restores, recoveries and hibernation
//! reverting          edits of the storage that get stuck
//! rolling_back       edits with which a member cannot start
//! rotation           CA rotation
//! stopping           safety checks before a member is stopped
//! trusting           CA expiry
//! upgrading          etcd upgrades and downgrades
//! writes             writes that only a few plans make
//! ```

#![expect(clippy::print_stdout, reason = "the number of interleavings is for whoever reads the log")]

mod access;
mod adopting;
mod adopting_clusters;
mod advice;
mod api_server;
mod bootstrapping;
mod chance;
mod clients;
mod combined;
mod correcting;
mod data_dirs;
mod drive;
mod earlier;
mod ending;
mod etcd;
mod forgotten;
mod growing;
mod guard;
mod histories;
mod in_pods;
mod incidents;
mod inventory;
mod keys;
mod kills;
mod locking;
mod manual_edits;
mod meanwhile;
mod moving;
mod obstacles;
mod once;
mod operations;
mod peers;
mod physics;
mod platform;
mod problems;
mod rebuilding;
mod recovering;
mod refusals;
mod remade;
mod resizer;
mod restoring;
mod reverting;
mod revoking;
mod rolling_back;
mod rotation;
mod rules;
mod simulator;
mod source;
mod stopping;
mod store;
#[path = "../messages/texts.rs"]
mod texts;
mod trusting;
mod upgrading;
mod users;
mod versions;
mod view;
mod world;
mod writes;

#[path = "../drafts/file.rs"]
mod drafts;
