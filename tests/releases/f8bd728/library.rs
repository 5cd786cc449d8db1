// Written by tests/releases/library. See tests/releases/library.rs for how to read it.

async fn backup() {
implements!(lib::backup::bucket::Described: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::backup::bucket::Error::Key { 0: it, .. } = any::<lib::backup::bucket::Error>() { let _: String = it; }
if let lib::backup::bucket::Error::Unusable { 0: it, .. } = any::<lib::backup::bucket::Error>() { let _: lib::stack::Address = it; }
if let lib::backup::bucket::Error::Unusable { 1: it, .. } = any::<lib::backup::bucket::Error>() { let _: String = it; }
let _: bool = any::<lib::backup::snapshot::Kept>().proves_log;
}

async fn clients() {
let _: Result<lib::value::vitals::Vitals, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::vitals(any::<&lib::clients::etcd::Client>()).await;
let _: lib::value::key::Key = any::<lib::clients::etcd::KeyWrite>().key;
let _: Option<_> = any::<lib::clients::etcd::KeyWrite>().value;
let _: i64 = any::<lib::clients::etcd::KeyWrite>().seen;
implements!(lib::clients::etcd::KeyWrite: Clone, Debug, Eq, PartialEq);
}

async fn desired() {
let _: Option<lib::value::object::Object> = any::<lib::desired::Desired>().streamer;
let _: BTreeSet<String> = any::<lib::desired::Names>().trusted_finalizers;
let _: lib::desired::NewDefault = lib::desired::NewDefault::NodeDisk;
let _: lib::desired::NewDefault = lib::desired::NewDefault::LogSize;
let _: lib::desired::NewDefault = lib::desired::NewDefault::TinyValues;
let _: lib::desired::NewDefault = lib::desired::NewDefault::PeerNames;
}

async fn engine() {
{ async fn check<T: lib::engine::execute::World>() { let _: lib::world::observed::Evidence = T::evidence(any::<&T>(), any::<usize>(), any::<Option<lib::value::member::Id>>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: lib::world::observed::Lookup<lib::world::observed::SecretFacts> = T::secret(any::<&T>(), any::<&lib::value::object::ObjectKey>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: lib::world::observed::Proposal = T::successor(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::patch_metadata(any::<&T>(), any::<&lib::value::object::ObjectKey>(), any::<&str>(), any::<&Value>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<lib::value::vitals::Vitals, lib::engine::execute::Failure> = T::vitals(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: BTreeMap<lib::value::member::Id, String> = T::unreached(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<Vec<lib::clients::etcd::KeyWrite>, lib::engine::execute::Failure> = T::keys_to_write(any::<&T>(), any::<usize>(), any::<&lib::value::put_back::PutBack>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<BTreeSet<lib::value::key::Key>, lib::engine::execute::Failure> = T::changed_keys(any::<&T>(), any::<usize>(), any::<&lib::value::put_back::PutBack>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<Vec<bool>, lib::engine::execute::Failure> = T::write_keys(any::<&T>(), any::<usize>(), any::<&[lib::clients::etcd::KeyWrite]>()).await; } }
}

async fn plan() {
if let lib::plan::Action::LabelClaim { key: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::ObjectKey = it; }
if let lib::plan::Action::LabelClaim { uid: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::LabelClaim { patch: it, .. } = any::<lib::plan::Action>() { let _: Value = it; }
let _: lib::plan::Action = lib::plan::Action::ForgetCluster;
if let lib::plan::Action::PutKeysBack { keys: it, .. } = any::<lib::plan::Action>() { let _: lib::value::put_back::PutBack = it; }
if let lib::plan::Action::PutKeysBack { max_request: it, .. } = any::<lib::plan::Action>() { let _: u64 = it; }
let _: Vec<String> = any::<lib::plan::Consent>().at_risk;
if let lib::plan::Cost::EmptiedNode { claim: it, .. } = any::<lib::plan::Cost>() { let _: String = it; }
if let lib::plan::Cost::EmptiedNode { in_bucket: it, .. } = any::<lib::plan::Cost>() { let _: bool = it; }
let _: bool = any::<lib::plan::Intent>().adopt_restored;
let _: Option<lib::value::key::Key> = any::<lib::plan::Intent>().prefix;
let _: bool = any::<lib::plan::Intent>().overwrite;
let _: Option<i64> = any::<lib::plan::Intent>().planned_at;
let _: bool = any::<lib::plan::Intent>().show_keys;
let _: BTreeSet<String> = any::<lib::plan::Needs>().at_risk;
let _: Option<lib::value::put_back::KeyChanges> = any::<lib::plan::Plan>().keys;
let _: lib::plan::Precondition = lib::plan::Precondition::NoQuorum;
if let lib::plan::Remedy::Save { member: it, .. } = any::<lib::plan::Remedy>() { let _: String = it; }
if let lib::plan::Remedy::Save { purpose: it, .. } = any::<lib::plan::Remedy>() { let _: String = it; }
if let lib::plan::Restore::Revision { 0: it, .. } = any::<lib::plan::Restore>() { let _: i64 = it; }
let _: Option<(lib::value::put_back::PutBack, bool)> = lib::plan::to_compare(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Observed>(), any::<&lib::plan::Intent>());
}

async fn report() {
let _: lib::report::WayBack = lib::report::WayBack::Revert;
let _: Option<usize> = any::<lib::report::status::ClusterStatus>().can_lose;
let _: Option<bool> = any::<lib::report::status::ClusterStatus>().continuous_backup;
let _: Option<Vec<lib::value::repair::Repair>> = any::<lib::report::status::ClusterStatus>().guard_repairs;
let _: Option<String> = any::<lib::report::status::MemberStatus>().cause;
let _: Vec<lib::world::observed::Clue> = any::<lib::report::status::MemberStatus>().evidence;
let _: Option<lib::value::vitals::Performance> = any::<lib::report::status::MemberStatus>().performance;
}

async fn stack() {
let _: Vec<String> = any::<lib::stack::Backup>().encrypt_to;
let _: bool = any::<lib::stack::Etcd>().has_default_snapshot_count;
let _: Option<u64> = any::<lib::stack::Etcd>().log_files;
let _: bool = any::<lib::stack::Existing>().names_with_domain;
let _: BTreeSet<String> = any::<lib::stack::Ownership>().finalizers;
let _: Option<lib::value::quantity::Quantity> = any::<lib::stack::Resources>().disk_for_data;
let _: Option<u64> = any::<lib::stack::ScheduledBackup>().continuous;
let _: lib::value::claim_metadata::ClaimMetadata = any::<lib::stack::Storage>().metadata;
}

async fn value() {
{ use lib::value::claim_metadata; }
let _: BTreeMap<String, String> = any::<lib::value::claim_metadata::ClaimMetadata>().labels;
let _: BTreeMap<String, String> = any::<lib::value::claim_metadata::ClaimMetadata>().annotations;
let _: bool = <lib::value::claim_metadata::ClaimMetadata>::is_empty(any::<&lib::value::claim_metadata::ClaimMetadata>());
implements!(lib::value::claim_metadata::ClaimMetadata: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::value::key; }
let _: Vec<u8> = any::<lib::value::key::Key>().0;
implements!(lib::value::key::Key: Clone, Debug, Default, DeserializeOwned, Display, Eq, FromStr, Ord, PartialEq, Serialize);
let _: &lib::value::limit::Limit = &lib::value::limit::ETCD_HISTORY;
let _: &lib::value::limit::Limit = &lib::value::limit::ETCD_KEYS;
let _: &lib::value::limit::Limit = &lib::value::limit::OLD_KEYS;
let _: &lib::value::limit::Limit = &lib::value::limit::SEGMENT;
let _: &lib::value::limit::Limit = &lib::value::limit::SEGMENT_RECORD;
{ use lib::value::member_log; }
let _: Timestamp = any::<lib::value::member_log::Line>().at;
let _: String = any::<lib::value::member_log::Line>().text;
implements!(lib::value::member_log::Line: Clone, Debug, Display, Eq, PartialEq);
let _: Vec<lib::value::member_log::Line> = lib::value::member_log::lines(any::<&str>(), any::<fn(&str) -> String>());
let _: Vec<lib::value::member_log::Line> = lib::value::member_log::telling(any::<&[lib::value::member_log::Line]>());
{ use lib::value::put_back; }
let _: lib::value::put_back::Fate = lib::value::put_back::Fate::Create;
let _: lib::value::put_back::Fate = lib::value::put_back::Fate::Reset;
let _: lib::value::put_back::Fate = lib::value::put_back::Fate::Delete;
let _: lib::value::put_back::Fate = lib::value::put_back::Fate::Stays;
let _: lib::value::put_back::Fate = lib::value::put_back::Fate::Leased;
implements!(lib::value::put_back::Fate: Clone, Copy, Debug, Eq, Ord, PartialEq);
let _: lib::value::key::Key = any::<lib::value::put_back::KeyChanges>().prefix;
let _: String = any::<lib::value::put_back::KeyChanges>().source;
let _: i64 = any::<lib::value::put_back::KeyChanges>().compared_with;
let _: usize = any::<lib::value::put_back::KeyChanges>().create;
let _: usize = any::<lib::value::put_back::KeyChanges>().reset;
let _: usize = any::<lib::value::put_back::KeyChanges>().delete;
let _: usize = any::<lib::value::put_back::KeyChanges>().stay;
let _: usize = any::<lib::value::put_back::KeyChanges>().leased;
let _: u64 = any::<lib::value::put_back::KeyChanges>().bytes;
let _: u64 = any::<lib::value::put_back::KeyChanges>().old_bytes;
let _: Vec<(lib::value::put_back::Fate, lib::value::key::Key, u64)> = any::<lib::value::put_back::KeyChanges>().listed;
let _: () = <lib::value::put_back::KeyChanges>::add(any::<&mut lib::value::put_back::KeyChanges>(), any::<lib::value::put_back::Fate>(), any::<lib::value::key::Key>(), any::<u64>());
let _: usize = <lib::value::put_back::KeyChanges>::writes(any::<&lib::value::put_back::KeyChanges>());
implements!(lib::value::put_back::KeyChanges: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::value::put_back::NotCompared = lib::value::put_back::NotCompared::PlannedAtInFuture;
let _: lib::value::put_back::NotCompared = lib::value::put_back::NotCompared::PlannedAtCompacted;
if let lib::value::put_back::NotCompared::Compacted { oldest: it, .. } = any::<lib::value::put_back::NotCompared>() { let _: i64 = it; }
if let lib::value::put_back::NotCompared::Compacted { log: it, .. } = any::<lib::value::put_back::NotCompared>() { let _: Option<String> = it; }
if let lib::value::put_back::NotCompared::Failed { 0: it, .. } = any::<lib::value::put_back::NotCompared>() { let _: String = it; }
if let lib::value::put_back::NotCompared::Failed { 1: it, .. } = any::<lib::value::put_back::NotCompared>() { let _: Option<String> = it; }
if let lib::value::put_back::NotCompared::NoAnswer { 0: it, .. } = any::<lib::value::put_back::NotCompared>() { let _: String = it; }
implements!(lib::value::put_back::NotCompared: Clone, Debug, Eq, PartialEq);
if let lib::value::put_back::Origin::Revision { 0: it, .. } = any::<lib::value::put_back::Origin>() { let _: i64 = it; }
if let lib::value::put_back::Origin::Snapshot { sha256: it, .. } = any::<lib::value::put_back::Origin>() { let _: String = it; }
if let lib::value::put_back::Origin::Snapshot { path: it, .. } = any::<lib::value::put_back::Origin>() { let _: String = it; }
implements!(lib::value::put_back::Origin: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::value::key::Key = any::<lib::value::put_back::PutBack>().prefix;
let _: bool = any::<lib::value::put_back::PutBack>().overwrite;
let _: lib::value::put_back::Origin = any::<lib::value::put_back::PutBack>().origin;
let _: i64 = any::<lib::value::put_back::PutBack>().planned_at;
let _: Option<lib::value::member::Id> = any::<lib::value::put_back::PutBack>().cluster_id;
implements!(lib::value::put_back::PutBack: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: &u8 = &lib::value::transfer::DAMAGED;
{ use lib::value::vitals; }
let _: u64 = any::<lib::value::vitals::Latency>().samples;
let _: u64 = any::<lib::value::vitals::Latency>().p99_above_microseconds;
let _: Option<u64> = any::<lib::value::vitals::Latency>().p99_at_most_microseconds;
implements!(lib::value::vitals::Latency: Clone, Copy, Debug, Eq, PartialEq, Serialize);
let _: Option<lib::value::vitals::Latency> = any::<lib::value::vitals::Performance>().wal_fsync;
let _: Option<lib::value::vitals::Latency> = any::<lib::value::vitals::Performance>().backend_commit;
let _: BTreeMap<lib::value::member::Id, lib::value::vitals::Latency> = any::<lib::value::vitals::Performance>().round_trip;
let _: u64 = any::<lib::value::vitals::Performance>().leader_changes;
let _: u64 = any::<lib::value::vitals::Performance>().memory_bytes;
let _: Option<lib::value::vitals::Recent> = any::<lib::value::vitals::Performance>().recent;
implements!(lib::value::vitals::Performance: Clone, Debug, Default, Eq, PartialEq, Serialize);
let _: u64 = any::<lib::value::vitals::Recent>().elections;
let _: u64 = any::<lib::value::vitals::Recent>().stalled_writes;
implements!(lib::value::vitals::Recent: Clone, Copy, Debug, Default, Eq, PartialEq, Serialize);
let _: Option<BTreeSet<lib::value::member::Id>> = any::<lib::value::vitals::Vitals>().connected;
let _: BTreeMap<lib::value::member::Id, String> = any::<lib::value::vitals::Vitals>().unreached;
let _: u64 = any::<lib::value::vitals::Vitals>().log_bytes;
let _: lib::value::vitals::Performance = any::<lib::value::vitals::Vitals>().performance;
let _: lib::value::vitals::Vitals = <lib::value::vitals::Vitals>::of_metrics(any::<&str>());
implements!(lib::value::vitals::Vitals: Clone, Debug, Default, Eq, PartialEq);
}

async fn world() {
let _: Vec<String> = any::<lib::world::observed::Claim>().finalizers;
let _: lib::value::claim_metadata::ClaimMetadata = any::<lib::world::observed::Claim>().metadata;
let _: Option<String> = any::<lib::world::observed::Claim>().volume;
let _: String = any::<lib::world::observed::Clue>().source;
let _: String = any::<lib::world::observed::Clue>().text;
implements!(lib::world::observed::Clue: Clone, Debug, Eq, PartialEq, Serialize);
let _: BTreeMap<String, Result<lib::value::vitals::Vitals, String>> = any::<lib::world::observed::EtcdReading>().vitals;
let _: Timestamp = any::<lib::world::observed::Eviction>().at;
let _: String = any::<lib::world::observed::Eviction>().message;
implements!(lib::world::observed::Eviction: Clone, Debug, Eq, PartialEq);
let _: Vec<lib::world::observed::Event> = any::<lib::world::observed::Evidence>().events;
let _: Vec<String> = any::<lib::world::observed::Evidence>().pod;
let _: Option<Vec<lib::value::member_log::Line>> = any::<lib::world::observed::Evidence>().log;
let _: Vec<(String, lib::value::member_log::Line)> = any::<lib::world::observed::Evidence>().reports;
let _: Vec<String> = any::<lib::world::observed::Evidence>().unread;
implements!(lib::world::observed::Evidence: Clone, Debug, Default, Eq, PartialEq);
let _: Option<lib::value::put_back::PutBack> = any::<lib::world::observed::Intended>().put_back;
let _: bool = any::<lib::world::observed::Intended>().keys_are_back;
let _: Option<Result<lib::value::put_back::KeyChanges, lib::value::put_back::NotCompared>> = any::<lib::world::observed::Live>().keys;
let _: BTreeMap<String, lib::world::observed::Evidence> = any::<lib::world::observed::Live>().evidence;
let _: lib::world::observed::guard::ClusterView = any::<lib::world::observed::Live>().guard_view;
let _: BTreeSet<String> = any::<lib::world::observed::PartOfRelease>().hooks;
let _: BTreeSet<String> = any::<lib::world::observed::PartOfRelease>().other_hooks;
let _: Option<Timestamp> = any::<lib::world::observed::Pod>().unready_since;
let _: Option<lib::world::observed::Eviction> = any::<lib::world::observed::Pod>().evicted;
let _: BTreeMap<String, lib::value::quantity::Quantity> = any::<lib::world::observed::Pod>().counted;
let _: Vec<String> = any::<lib::world::observed::Pod>().finalizers;
let _: lib::world::observed::guard::ClusterView = lib::world::observed::guard::ClusterView::NotAsked;
let _: lib::world::observed::guard::ClusterView = lib::world::observed::guard::ClusterView::Granted;
if let lib::world::observed::guard::ClusterView::Lacks { 0: it, .. } = any::<lib::world::observed::guard::ClusterView>() { let _: Vec<String> = it; }
if let lib::world::observed::guard::ClusterView::Unknown { 0: it, .. } = any::<lib::world::observed::guard::ClusterView>() { let _: String = it; }
implements!(lib::world::observed::guard::ClusterView: Clone, Debug, Default, Eq, PartialEq);
let _: Option<&str> = any::<lib::world::roster::Known>().refusal;
{ use lib::world::rules::restorer::DAMAGED; }
}
