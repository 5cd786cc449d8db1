// Written by tests/releases/library. See tests/releases/library.rs for how to read it.

async fn backup() {
if let lib::backup::bucket::Error::Unconfirmed { what: it, .. } = any::<lib::backup::bucket::Error>() { let _: &str = it; }
if let lib::backup::bucket::Error::Unconfirmed { variable: it, .. } = any::<lib::backup::bucket::Error>() { let _: &str = it; }
if let lib::backup::bucket::Error::Unconfirmed { value: it, .. } = any::<lib::backup::bucket::Error>() { let _: String = it; }
}

async fn desired() {
let _: Vec<lib::value::version::Version> = any::<lib::desired::Desired>().onward;
let _: Option<String> = any::<lib::desired::Names>().own_folder;
}

async fn engine() {
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::bind(any::<&T>(), any::<&lib::value::binding::Binding>(), any::<lib::value::binding::Binds>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<u64, lib::engine::execute::Failure> = T::free_bytes(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<lib::value::source::SourceReading, lib::engine::execute::Failure> = T::read_source(any::<&T>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<lib::value::source::Position, lib::engine::execute::Failure> = T::source_position(any::<&T>(), any::<lib::value::member::Id>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<Vec<String>, lib::engine::execute::Failure> = T::source_running(any::<&T>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<lib::value::object::Object, lib::engine::execute::Failure> = T::try_source(any::<&T>(), any::<lib::value::member::Id>(), any::<&lib::value::object::Object>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(lib::plan::SnapshotFile, lib::value::member::DataHash), lib::engine::execute::Failure> = T::save_source(any::<&T>(), any::<lib::value::member::Id>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::fence_source(any::<&T>(), any::<lib::value::source::Fence>(), any::<bool>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<Vec<lib::value::source::Position>, lib::engine::execute::Failure> = T::ask_person(any::<&T>(), any::<lib::value::source::Question>(), any::<lib::value::source::Fence>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::read_back(any::<&T>(), any::<&lib::plan::SnapshotFile>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::record_choice(any::<&T>(), any::<usize>(), any::<Option<String>>()).await; } }
}

async fn plan() {
if let lib::plan::Action::MoveIn { part: it, .. } = any::<lib::plan::Action>() { let _: lib::plan::MovePart = it; }
if let lib::plan::Action::MoveIn { source: it, .. } = any::<lib::plan::Action>() { let _: lib::value::member::Id = it; }
if let lib::plan::Action::MoveIn { claim: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::MoveIn { pod: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::RecordVersion { version: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
let _: lib::plan::Action = lib::plan::Action::GiveSourceBack;
if let lib::plan::Action::Bind { binding: it, .. } = any::<lib::plan::Action>() { let _: lib::value::binding::Binding = it; }
if let lib::plan::Action::Bind { binds: it, .. } = any::<lib::plan::Action>() { let _: lib::value::binding::Binds = it; }
let _: lib::plan::Fill = lib::plan::Fill::Expiry;
let _: lib::plan::MovePart = lib::plan::MovePart::Prepare;
let _: lib::plan::MovePart = lib::plan::MovePart::Fence;
let _: lib::plan::MovePart = lib::plan::MovePart::Copy;
let _: lib::plan::MovePart = lib::plan::MovePart::Stop;
implements!(lib::plan::MovePart: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::plan::Precondition = lib::plan::Precondition::SnapshotReadable;
let _: lib::plan::Precondition = lib::plan::Precondition::StreamerStarted;
if let lib::plan::Remedy::Choose { what: it, .. } = any::<lib::plan::Remedy>() { let _: String = it; }
if let lib::plan::Remedy::Choose { choices: it, .. } = any::<lib::plan::Remedy>() { let _: Vec<lib::plan::Remedy> = it; }
let _: lib::plan::RestartReason = lib::plan::RestartReason::NextVersion;
let _: lib::plan::Restore = lib::plan::Restore::Moved;
}

async fn report() {
if let lib::report::Event::Warning { code: it, .. } = any::<lib::report::Event>() { let _: String = it; }
if let lib::report::Event::Warning { text: it, .. } = any::<lib::report::Event>() { let _: String = it; }
let _: Option<String> = any::<lib::report::status::ClusterStatus>().address;
let _: BTreeMap<lib::value::object::ObjectKey, &str> = any::<lib::report::status::ClusterStatus>().application_secrets;
}

async fn stack() {
let _: bool = any::<lib::stack::Backup>().is_stored;
let _: lib::stack::Cloud = lib::stack::Cloud::Claim;
let _: BTreeMap<String, String> = any::<lib::stack::Monitoring>().alert_labels;
let _: Option<String> = any::<lib::stack::Monitoring>().runbook_url;
let _: Option<String> = any::<lib::stack::Storage>().folder;
let _: Option<lib::value::object::ObjectKey> = any::<lib::stack::User>().mounted;
let _: Option<String> = any::<lib::stack::User>().generated;
let _: BTreeMap<String, String> = any::<lib::stack::User>().labels;
let _: BTreeMap<String, String> = any::<lib::stack::User>().annotations;
}

async fn value() {
{ use lib::value::binding; }
let _: lib::value::object::Object = any::<lib::value::binding::Binding>().object;
let _: lib::value::object::ObjectKey = any::<lib::value::binding::Binding>().original;
let _: Option<lib::value::object::ObjectKey> = any::<lib::value::binding::Binding>().password;
let _: BTreeMap<String, String> = any::<lib::value::binding::Binding>().values;
implements!(lib::value::binding::Binding: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: lib::value::binding::Binds = lib::value::binding::Binds::Password;
let _: lib::value::binding::Binds = lib::value::binding::Binds::Values;
let _: lib::value::binding::Binds = lib::value::binding::Binds::Renewal;
let _: lib::value::binding::Binds = lib::value::binding::Binds::Nothing;
implements!(lib::value::binding::Binds: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: bool = any::<lib::value::binding::Bound>().exists;
let _: bool = any::<lib::value::binding::Bound>().is_ours;
let _: bool = any::<lib::value::binding::Bound>().is_taken;
let _: bool = any::<lib::value::binding::Bound>().is_current;
let _: bool = any::<lib::value::binding::Bound>().has_password;
let _: Option<String> = any::<lib::value::binding::Bound>().signed_by;
let _: Option<String> = any::<lib::value::binding::Bound>().refusal;
implements!(lib::value::binding::Bound: Clone, Debug, Default, Eq, PartialEq);
let _: &lib::value::limit::Limit = &lib::value::limit::UNPACKED;
{ use lib::value::source; }
let _: lib::value::source::Position = any::<lib::value::source::Copied>().position;
let _: String = any::<lib::value::source::Copied>().sha256;
let _: lib::value::member::DataHash = any::<lib::value::source::Copied>().hash;
implements!(lib::value::source::Copied: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::value::member::Id = any::<lib::value::source::Fence>().cluster_id;
let _: lib::value::member::Id = any::<lib::value::source::Fence>().member_id;
let _: lib::value::member::Alarm = <lib::value::source::Fence>::alarm(any::<lib::value::source::Fence>());
implements!(lib::value::source::Fence: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::value::source::Fence = any::<lib::value::source::Moving>().fence;
let _: lib::value::source::Phase = any::<lib::value::source::Moving>().phase;
let _: Option<lib::value::source::Copied> = any::<lib::value::source::Moving>().copied;
implements!(lib::value::source::Moving: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::value::source::Phase = lib::value::source::Phase::Open;
let _: lib::value::source::Phase = lib::value::source::Phase::Fenced;
let _: lib::value::source::Phase = lib::value::source::Phase::Stopping;
let _: lib::value::source::Phase = lib::value::source::Phase::Stopped;
implements!(lib::value::source::Phase: Clone, Copy, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: i64 = any::<lib::value::source::Position>().revision;
let _: String = any::<lib::value::source::Position>().auth;
let _: bool = any::<lib::value::source::Position>().is_fenced;
implements!(lib::value::source::Position: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::value::source::Question = lib::value::source::Question::MayFence;
let _: lib::value::source::Question = lib::value::source::Question::StopSource;
implements!(lib::value::source::Question: Clone, Copy, Debug, Eq, PartialEq);
let _: Vec<(String, Result<lib::value::member::Status, String>)> = any::<lib::value::source::SourceReading>().endpoints;
let _: Vec<(lib::value::member::Id, String)> = any::<lib::value::source::SourceReading>().members;
let _: Vec<lib::value::member::Alarm> = any::<lib::value::source::SourceReading>().alarms;
let _: bool = any::<lib::value::source::SourceReading>().has_auth;
let _: bool = any::<lib::value::source::SourceReading>().stores_kubernetes;
implements!(lib::value::source::SourceReading: Clone, Debug, Default, Eq, PartialEq);
let _: bool = any::<lib::value::vitals::Recent>().is_partial;
let _: BTreeSet<lib::value::member::Id> = any::<lib::value::vitals::Vitals>().heard;
let _: bool = any::<lib::value::vitals::Vitals>().dials_nobody;
let _: u64 = any::<lib::value::vitals::Vitals>().snapshots;
let _: u64 = any::<lib::value::vitals::Vitals>().open_files;
}

async fn world() {
implements!(lib::world::observed::Ancestry: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<String> = any::<lib::world::observed::Claim>().own_folder;
let _: Option<Timestamp> = any::<lib::world::observed::Evidence>().log_ends;
let _: bool = any::<lib::world::observed::Evidence>().is_unpublished;
let _: Option<(u64, u64)> = any::<lib::world::observed::Evidence>().database_behind;
let _: Timestamp = any::<lib::world::observed::FailedTest>().at;
let _: String = any::<lib::world::observed::FailedTest>().why;
implements!(lib::world::observed::FailedTest: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<lib::value::source::Moving> = any::<lib::world::observed::Journal>().moving;
let _: BTreeMap<String, lib::world::observed::Mixup> = any::<lib::world::observed::Live>().mixups;
let _: Option<Result<lib::value::source::SourceReading, String>> = any::<lib::world::observed::Live>().source;
let _: bool = any::<lib::world::observed::Live>().lacks_backup_claim;
let _: BTreeMap<lib::value::object::ObjectKey, Result<lib::value::binding::Bound, String>> = any::<lib::world::observed::Live>().bound;
let _: Option<lib::world::observed::FailedTest> = any::<lib::world::observed::Live>().failed_backup_test;
if let lib::world::observed::Mixup::Foreign { 0: it, .. } = any::<lib::world::observed::Mixup>() { let _: lib::value::member::Id = it; }
if let lib::world::observed::Mixup::Sibling { 0: it, .. } = any::<lib::world::observed::Mixup>() { let _: String = it; }
let _: lib::world::observed::Mixup = lib::world::observed::Mixup::Unseen;
implements!(lib::world::observed::Mixup: Clone, Debug, Display, Eq, PartialEq);
let _: lib::world::observed::Ancestry = any::<lib::world::observed::Snapshots>().ancestry;
if let lib::world::observed::journal::Source::Cluster { 0: it, .. } = any::<lib::world::observed::journal::Source>() { let _: lib::value::member::Id = it; }
{ use lib::world::step::MovePart; }
}
