// Written by tests/releases/library. See tests/releases/library.rs for how to read it.

async fn engine() {
{ async fn check<T: lib::engine::execute::World>() { let _: Result<((lib::plan::SnapshotFile, lib::value::member::DataHash), bool), lib::engine::execute::Failure> = T::save_and_send_source(any::<&T>(), any::<lib::value::member::Id>(), any::<&lib::value::object::ObjectKey>()).await; } }
}

async fn output() {
let _: bool = any::<lib::output::render::News>().counts_steps;
}

async fn plan() {
let _: lib::world::observed::Live = lib::plan::in_its_folder(any::<&lib::desired::Desired>(), any::<lib::world::observed::Live>());
}

async fn report() {
{ use lib::report::path; }
let _: Option<Timestamp> = any::<lib::report::path::Changed>().at;
let _: String = any::<lib::report::path::Changed>().text;
implements!(lib::report::path::Changed: Clone, Debug, Eq, PartialEq, Serialize);
let _: lib::value::certificate::Side = any::<lib::report::path::Checked>().side;
let _: lib::value::link::Link = any::<lib::report::path::Checked>().link;
let _: lib::report::path::Verdict = any::<lib::report::path::Checked>().verdict;
let _: &[lib::report::path::Failure] = <lib::report::path::Checked>::failures(any::<&lib::report::path::Checked>());
implements!(lib::report::path::Checked: Clone, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::report::path::Failure>().problem;
let _: Vec<lib::report::path::Seen> = any::<lib::report::path::Failure>().seen;
let _: Option<lib::report::path::Likely> = any::<lib::report::path::Failure>().likely;
implements!(lib::report::path::Failure: Clone, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::report::path::Likely>().0;
implements!(lib::report::path::Likely: Clone, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::report::path::Seen>().source;
let _: Timestamp = any::<lib::report::path::Seen>().at;
let _: String = any::<lib::report::path::Seen>().text;
implements!(lib::report::path::Seen: Clone, Debug, Eq, PartialEq, Serialize);
let _: lib::report::path::Verdict = lib::report::path::Verdict::Ok;
if let lib::report::path::Verdict::Failed { failures: it, .. } = any::<lib::report::path::Verdict>() { let _: Vec<lib::report::path::Failure> = it; }
if let lib::report::path::Verdict::NotChecked { reason: it, .. } = any::<lib::report::path::Verdict>() { let _: String = it; }
implements!(lib::report::path::Verdict: Clone, Debug, Eq, PartialEq, Serialize);
let _: Vec<lib::report::path::Checked> = any::<lib::report::status::ClusterStatus>().path;
let _: Vec<lib::report::path::Changed> = any::<lib::report::status::ClusterStatus>().changed;
let _: Option<lib::report::path::Likely> = any::<lib::report::status::MemberStatus>().likely;
}

async fn stack() {
let _: BTreeMap<String, String> = any::<lib::stack::Guard>().service_account_annotations;
let _: bool = any::<lib::stack::Monitoring>().separate_job_labels;
}

async fn value() {
{ use lib::value::certificate::Shows; }
{ use lib::value::link; }
let _: lib::value::link::Link = lib::value::link::Link::Name;
let _: lib::value::link::Link = lib::value::link::Link::Service;
let _: lib::value::link::Link = lib::value::link::Link::Endpoints;
let _: lib::value::link::Link = lib::value::link::Link::Connection;
let _: lib::value::link::Link = lib::value::link::Link::Tls;
let _: lib::value::link::Link = lib::value::link::Link::Login;
let _: lib::value::link::Link = lib::value::link::Link::Member;
let _: lib::value::link::Link = lib::value::link::Link::Quorum;
implements!(lib::value::link::Link: Clone, Copy, Debug, Display, Eq, Ord, PartialEq, Serialize);
let _: lib::value::member::Ailment = lib::value::member::Ailment::Unknown;
let _: lib::value::member::Ailment = lib::value::member::Ailment::NeverStarted;
let _: lib::value::member::Ailment = lib::value::member::Ailment::NoPod;
if let lib::value::member::Ailment::Silent { 0: it, .. } = any::<lib::value::member::Ailment>() { let _: String = it; }
if let lib::value::member::Ailment::Errors { 0: it, .. } = any::<lib::value::member::Ailment>() { let _: Vec<String> = it; }
if let lib::value::member::Ailment::OtherCluster { 0: it, .. } = any::<lib::value::member::Ailment>() { let _: lib::value::member::Id = it; }
if let lib::value::member::Ailment::OtherMember { reported: it, .. } = any::<lib::value::member::Ailment>() { let _: lib::value::member::Id = it; }
if let lib::value::member::Ailment::OtherMember { listed: it, .. } = any::<lib::value::member::Ailment>() { let _: lib::value::member::Id = it; }
let _: lib::value::member::Ailment = lib::value::member::Ailment::NoLeader;
let _: lib::value::member::Ailment = lib::value::member::Ailment::UnconfirmedLeader;
let _: lib::value::member::Ailment = lib::value::member::Ailment::OtherLeader;
if let lib::value::member::Ailment::Behind { 0: it, .. } = any::<lib::value::member::Ailment>() { let _: u64 = it; }
if let lib::value::member::Ailment::Mixup { 0: it, .. } = any::<lib::value::member::Ailment>() { let _: String = it; }
let _: lib::value::member::Ailment = lib::value::member::Ailment::Corrupt;
implements!(lib::value::member::Ailment: Clone, Debug, Display, Eq, PartialEq);
let _: Option<Vec<Value>> = any::<lib::value::options::Started>().data_mounts;
let _: lib::desired::Shows = any::<lib::value::source::Habits>().shows;
let _: BTreeSet<String> = any::<lib::value::source::Habits>().authorities;
let _: Option<bool> = any::<lib::value::source::Habits>().takes_larger_requests;
let _: Option<bool> = any::<lib::value::source::Habits>().takes_more_operations;
let _: Option<u64> = any::<lib::value::source::Habits>().quota;
let _: Option<bool> = any::<lib::value::source::Habits>().has_v2_keys;
implements!(lib::value::source::Habits: Clone, Debug, Eq, PartialEq);
let _: BTreeSet<lib::value::member::Id> = any::<lib::value::source::SourceReading>().learners;
let _: BTreeMap<lib::value::member::Id, String> = any::<lib::value::source::SourceReading>().client_urls;
let _: BTreeSet<String> = any::<lib::value::source::SourceReading>().split;
let _: lib::value::access::Auth = any::<lib::value::source::SourceReading>().auth;
let _: bool = any::<lib::value::source::SourceReading>().is_unverified;
let _: Option<lib::value::source::Habits> = any::<lib::value::source::SourceReading>().habits;
}

async fn world() {
let _: Option<String> = any::<lib::world::observed::Claim>().record;
let _: Option<Timestamp> = any::<lib::world::observed::Evidence>().read_at;
let _: Option<lib::value::access::Auth> = any::<lib::world::observed::Live>().snapshot_auth;
let _: BTreeMap<String, Result<u64, String>> = any::<lib::world::observed::Live>().free_bytes;
let _: lib::world::observed::Lookup<Vec<lib::world::observed::guard::Obstacle>> = any::<lib::world::observed::Live>().guard_obstacles;
let _: lib::world::observed::Network = any::<lib::world::observed::Live>().network;
let _: lib::world::observed::Lookup<Vec<lib::world::observed::Prometheus>> = any::<lib::world::observed::Live>().prometheuses;
let _: lib::world::observed::Lookup<Vec<Value>> = any::<lib::world::observed::Network>().slices;
let _: lib::world::observed::Lookup<Vec<Value>> = any::<lib::world::observed::Network>().policies;
let _: BTreeMap<String, Value> = any::<lib::world::observed::Network>().namespaces;
let _: lib::world::observed::Lookup<Vec<lib::world::observed::Rejection>> = any::<lib::world::observed::Network>().rejections;
implements!(lib::world::observed::Network: Clone, Debug, Default, PartialEq);
let _: Option<Timestamp> = any::<lib::world::observed::Pod>().readiness_changed;
let _: Vec<String> = any::<lib::world::observed::Pod>().missing_labels;
let _: String = any::<lib::world::observed::Prometheus>().namespace;
let _: String = any::<lib::world::observed::Prometheus>().name;
let _: lib::world::observed::Selection = any::<lib::world::observed::Prometheus>().rules;
let _: lib::world::observed::Selection = any::<lib::world::observed::Prometheus>().monitors;
implements!(lib::world::observed::Prometheus: Clone, Debug, Eq, PartialEq);
let _: String = any::<lib::world::observed::Rejection>().member;
let _: Timestamp = any::<lib::world::observed::Rejection>().at;
let _: _ = any::<lib::world::observed::Rejection>().address;
let _: Option<String> = any::<lib::world::observed::Rejection>().pod;
let _: String = any::<lib::world::observed::Rejection>().server_name;
let _: String = any::<lib::world::observed::Rejection>().error;
let _: Vec<lib::world::observed::Rejection> = <lib::world::observed::Rejection>::in_log(any::<&str>(), any::<&str>(), any::<fn(&str) -> String>());
implements!(lib::world::observed::Rejection: Clone, Debug, Eq, PartialEq);
let _: Value = any::<lib::world::observed::Selection>().objects;
let _: Value = any::<lib::world::observed::Selection>().namespaces;
implements!(lib::world::observed::Selection: Clone, Debug, Eq, PartialEq);
let _: String = any::<lib::world::observed::guard::Obstacle>().text;
let _: bool = any::<lib::world::observed::guard::Obstacle>().is_of_access;
let _: Vec<lib::world::observed::guard::Unreached> = any::<lib::world::observed::guard::Obstacle>().unreached;
implements!(lib::world::observed::guard::Obstacle: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: String = any::<lib::world::observed::guard::Unreached>().member;
let _: _ = any::<lib::world::observed::guard::Unreached>().address;
let _: String = any::<lib::world::observed::guard::Unreached>().error;
implements!(lib::world::observed::guard::Unreached: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: Option<lib::value::member::Ailment> = any::<lib::world::rules::health::Voter>().ailment;
}
