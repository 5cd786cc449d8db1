// Written by tests/releases/library. See tests/releases/library.rs for how to read it.

async fn backup() {
let _: lib::backup::snapshot::Saved = any::<lib::backup::Backup>().saved;
let _: Option<lib::value::member::DataHash> = any::<lib::backup::Backup>().hash;
let _: lib::value::member::DataHash = any::<lib::backup::Copy>().hash;
if let lib::backup::Error::Snapshot { 0: it, .. } = any::<lib::backup::Error>() { let _: lib::backup::snapshot::Error = it; }
if let lib::backup::Error::Killed { 0: it, .. } = any::<lib::backup::Error>() { let _: String = it; }
if let lib::backup::Error::Cluster { 0: it, .. } = any::<lib::backup::Error>() { let _: lib::cluster::Error = it; }
if let lib::backup::Error::Deleted { 0: it, .. } = any::<lib::backup::Error>() { let _: lib::value::object::ObjectKey = it; }
if let lib::backup::Error::Evicted { 0: it, .. } = any::<lib::backup::Error>() { let _: lib::value::object::ObjectKey = it; }
if let lib::backup::Error::Evicted { 1: it, .. } = any::<lib::backup::Error>() { let _: String = it; }
if let lib::backup::Error::NotSent { 0: it, .. } = any::<lib::backup::Error>() { let _: String = it; }
if let lib::backup::Error::NeedsHelp { 0: it, .. } = any::<lib::backup::Error>() { let _: String = it; }
if let lib::backup::Error::NotStored { 0: it, .. } = any::<lib::backup::Error>() { let _: String = it; }
if let lib::backup::Error::TooOld { 0: it, .. } = any::<lib::backup::Error>() { let _: lib::value::version::Version = it; }
let _: Option<&lib::cluster::Credentials> = any::<lib::backup::Members>().credentials;
let _: Result<lib::backup::Backup, lib::backup::Error> = <lib::backup::Members>::save(any::<&lib::backup::Members>(), any::<lib::backup::snapshot::Place>(), any::<Timestamp>()).await;
let _: Result<lib::backup::Copy, lib::clients::etcd::Error> = <lib::backup::Members>::copy(any::<&lib::backup::Members>(), any::<i64>()).await;
let _: lib::cluster::Reader = any::<lib::backup::Source>().reader;
let _: lib::cluster::Writer = any::<lib::backup::Source>().writer;
let _: Result<lib::backup::Copy, lib::backup::Error> = <lib::backup::Source>::drill(any::<&lib::backup::Source>(), any::<lib::backup::Drill>(), any::<&lib::value::object::Object>(), any::<&mut fn(&str) -> ()>()).await;
let _: () = <lib::backup::Source>::end(any::<&lib::backup::Source>(), any::<&lib::value::object::ObjectKey>()).await;
let _: Result<lib::backup::Backup, lib::backup::Error> = <lib::backup::Source>::save(any::<&lib::backup::Source>(), any::<&lib::world::observed::Observed>(), any::<&Path>(), any::<Timestamp>()).await;
{ use lib::backup::bucket; }
let _: Result<_, lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::get(any::<&lib::backup::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
let _: Result<lib::backup::bucket::Described, lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::describe(any::<&lib::backup::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
let _: Result<lib::stack::Address, lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::store(any::<&lib::backup::bucket::Bucket>(), any::<&Path>(), any::<&lib::stack::Address>()).await;
let _: Result<(), lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::store_proof(any::<&lib::backup::bucket::Bucket>(), any::<&lib::stack::Address>(), any::<&Path>()).await;
let _: Result<Vec<lib::backup::snapshot::Kept>, lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::kept(any::<&lib::backup::bucket::Bucket>(), any::<&lib::stack::Address>(), any::<&str>(), any::<&str>()).await;
let _: Result<(), lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::delete_snapshot(any::<&lib::backup::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
let _: Result<PathBuf, lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::fetch(any::<&lib::backup::bucket::Bucket>(), any::<&lib::stack::Address>(), any::<&Path>()).await;
let _: Result<(), lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::put(any::<&lib::backup::bucket::Bucket>(), any::<&Path>(), any::<&lib::stack::Address>()).await;
let _: Result<lib::backup::bucket::Bucket, lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::open(any::<&lib::stack::Address>(), any::<Option<&lib::stack::Backup>>(), any::<Option<&Path>>());
let _: Result<lib::backup::bucket::Bucket, lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::with(any::<&lib::stack::Address>(), any::<Empty<(String, String)>>(), any::<Option<&Path>>());
let _: Result<Option<Vec<u8>>, lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::read(any::<&lib::backup::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
let _: Result<Vec<u8>, lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::tail(any::<&lib::backup::bucket::Bucket>(), any::<&lib::stack::Address>(), any::<usize>()).await;
let _: Result<Option<u64>, lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::size(any::<&lib::backup::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
let _: Result<(), lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::delete(any::<&lib::backup::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
let _: Result<Vec<(lib::stack::Address, u64)>, lib::backup::bucket::Error> = <lib::backup::bucket::Bucket>::list(any::<&lib::backup::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
let _: String = any::<lib::backup::bucket::Described>().sha256;
let _: u64 = any::<lib::backup::bucket::Described>().bytes;
let _: lib::value::member::Contents = any::<lib::backup::bucket::Described>().contents;
implements!(lib::backup::bucket::Described: Clone, Debug, Eq, PartialEq);
if let lib::backup::bucket::Error::Settings { 0: it, .. } = any::<lib::backup::bucket::Error>() { let _: String = it; }
if let lib::backup::bucket::Error::Refused { what: it, .. } = any::<lib::backup::bucket::Error>() { let _: String = it; }
if let lib::backup::bucket::Error::Refused { reason: it, .. } = any::<lib::backup::bucket::Error>() { let _: String = it; }
if let lib::backup::bucket::Error::Snapshot { 0: it, .. } = any::<lib::backup::bucket::Error>() { let _: lib::backup::snapshot::Error = it; }
if let lib::backup::bucket::Error::File { path: it, .. } = any::<lib::backup::bucket::Error>() { let _: PathBuf = it; }
if let lib::backup::bucket::Error::File { reason: it, .. } = any::<lib::backup::bucket::Error>() { let _: _ = it; }
implements!(lib::backup::bucket::Error: Debug, Display, Error);
{ use lib::backup::image; }
let _: _ = lib::backup::image::archive(any::<&[u8]>(), any::<&str>());
{ use lib::backup::snapshot; }
let _: lib::backup::snapshot::Confirmed = lib::backup::snapshot::Confirmed::ByQuorum;
let _: lib::backup::snapshot::Confirmed = lib::backup::snapshot::Confirmed::No;
implements!(lib::backup::snapshot::Confirmed: Clone, Copy, Debug, Eq, PartialEq);
if let lib::backup::snapshot::Error::Member { 0: it, .. } = any::<lib::backup::snapshot::Error>() { let _: lib::clients::etcd::Error = it; }
if let lib::backup::snapshot::Error::NotSent { 0: it, .. } = any::<lib::backup::snapshot::Error>() { let _: String = it; }
if let lib::backup::snapshot::Error::NoTrailer { bytes: it, .. } = any::<lib::backup::snapshot::Error>() { let _: u64 = it; }
if let lib::backup::snapshot::Error::Damaged { got: it, .. } = any::<lib::backup::snapshot::Error>() { let _: String = it; }
if let lib::backup::snapshot::Error::Damaged { wanted: it, .. } = any::<lib::backup::snapshot::Error>() { let _: String = it; }
let _: lib::backup::snapshot::Error = lib::backup::snapshot::Error::Unreadable;
if let lib::backup::snapshot::Error::Exists { 0: it, .. } = any::<lib::backup::snapshot::Error>() { let _: PathBuf = it; }
if let lib::backup::snapshot::Error::Folder { folder: it, .. } = any::<lib::backup::snapshot::Error>() { let _: PathBuf = it; }
if let lib::backup::snapshot::Error::Folder { reason: it, .. } = any::<lib::backup::snapshot::Error>() { let _: _ = it; }
if let lib::backup::snapshot::Error::File { path: it, .. } = any::<lib::backup::snapshot::Error>() { let _: PathBuf = it; }
if let lib::backup::snapshot::Error::File { reason: it, .. } = any::<lib::backup::snapshot::Error>() { let _: _ = it; }
if let lib::backup::snapshot::Error::Another { 0: it, .. } = any::<lib::backup::snapshot::Error>() { let _: PathBuf = it; }
let _: bool = <lib::backup::snapshot::Error>::is_damage(any::<&lib::backup::snapshot::Error>());
let _: &str = <lib::backup::snapshot::Error>::help(any::<&lib::backup::snapshot::Error>());
implements!(lib::backup::snapshot::Error: Debug, Display, Error);
let _: PathBuf = any::<lib::backup::snapshot::Kept>().path;
let _: Timestamp = any::<lib::backup::snapshot::Kept>().saved_at;
let _: i64 = any::<lib::backup::snapshot::Kept>().revision;
let _: String = any::<lib::backup::snapshot::Kept>().cluster_id;
let _: u64 = any::<lib::backup::snapshot::Kept>().bytes;
let _: Option<Timestamp> = any::<lib::backup::snapshot::Kept>().proven_at;
let _: Option<String> = any::<lib::backup::snapshot::Kept>().unreadable;
implements!(lib::backup::snapshot::Kept: Clone, Debug, Eq, PartialEq, Serialize);
let _: &Path = any::<lib::backup::snapshot::Place>().folder;
let _: &str = any::<lib::backup::snapshot::Place>().namespace;
let _: &str = any::<lib::backup::snapshot::Place>().stack;
implements!(lib::backup::snapshot::Place: Clone, Copy, Debug);
let _: PathBuf = any::<lib::backup::snapshot::Saved>().path;
let _: u64 = any::<lib::backup::snapshot::Saved>().bytes;
let _: String = any::<lib::backup::snapshot::Saved>().sha256;
let _: i64 = any::<lib::backup::snapshot::Saved>().revision;
implements!(lib::backup::snapshot::Saved: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: &usize = &lib::backup::snapshot::TRAILER;
let _: lib::value::member::Contents = lib::backup::snapshot::contents(any::<&Path>());
let _: bool = lib::backup::snapshot::is_there(any::<&Path>(), any::<&str>());
let _: _ = lib::backup::snapshot::kept(any::<lib::backup::snapshot::Place>());
let _: Result<Vec<lib::value::member::Id>, lib::backup::snapshot::Error> = lib::backup::snapshot::marked_removed(any::<&lib::clients::etcd::Client>(), any::<&Path>(), any::<&[lib::value::member::Id]>()).await;
let _: Option<lib::backup::snapshot::Kept> = lib::backup::snapshot::named(any::<&str>(), any::<&str>(), any::<&str>());
let _: Vec<&lib::backup::snapshot::Kept> = lib::backup::snapshot::outdated(any::<&[lib::backup::snapshot::Kept]>(), any::<&str>(), any::<usize>());
let _: PathBuf = lib::backup::snapshot::proof_of(any::<&Path>());
let _: Option<Timestamp> = lib::backup::snapshot::proven_at(any::<&[u8]>(), any::<&[u8]>());
let _: Result<(), lib::backup::snapshot::Error> = lib::backup::snapshot::receive(any::<&Path>(), any::<futures::stream::Empty<Result<_, String>>>()).await;
let _: _ = lib::backup::snapshot::record_proof(any::<&Path>(), any::<&str>(), any::<Timestamp>());
let _: Result<lib::backup::snapshot::Saved, lib::backup::snapshot::Error> = lib::backup::snapshot::save(any::<&lib::clients::etcd::Client>(), any::<lib::backup::snapshot::Confirmed>(), any::<lib::backup::snapshot::Place>(), any::<Timestamp>()).await;
let _: Result<(), lib::backup::snapshot::Error> = lib::backup::snapshot::send(any::<&lib::clients::etcd::Dial>(), any::<&Path>(), any::<Option<&str>>()).await;
let _: Result<String, lib::backup::snapshot::Error> = lib::backup::snapshot::sha256(any::<&Path>());
let _: _ = lib::backup::snapshot::tail(any::<&Path>());
}

async fn clients() {
{ use lib::clients; }
{ use lib::clients::etcd; }
let _: &Duration = &lib::clients::etcd::CHANGE_DEADLINE;
let _: &Duration = &lib::clients::etcd::CONNECT_TIMEOUT;
if let lib::clients::etcd::Change::AddLearner { 0: it, .. } = any::<lib::clients::etcd::Change>() { let _: String = it; }
if let lib::clients::etcd::Change::Promote { 0: it, .. } = any::<lib::clients::etcd::Change>() { let _: lib::value::member::Id = it; }
if let lib::clients::etcd::Change::Remove { 0: it, .. } = any::<lib::clients::etcd::Change>() { let _: lib::value::member::Id = it; }
if let lib::clients::etcd::Change::SetPeerUrls { 0: it, .. } = any::<lib::clients::etcd::Change>() { let _: lib::value::member::Id = it; }
if let lib::clients::etcd::Change::SetPeerUrls { 1: it, .. } = any::<lib::clients::etcd::Change>() { let _: Vec<String> = it; }
if let lib::clients::etcd::Change::MoveLeader { 0: it, .. } = any::<lib::clients::etcd::Change>() { let _: lib::value::member::Id = it; }
if let lib::clients::etcd::Change::Disarm { 0: it, .. } = any::<lib::clients::etcd::Change>() { let _: lib::value::member::Alarm = it; }
let _: lib::clients::etcd::Change = lib::clients::etcd::Change::Compact;
let _: lib::clients::etcd::Change = lib::clients::etcd::Change::Defragment;
if let lib::clients::etcd::Change::Downgrade { 0: it, .. } = any::<lib::clients::etcd::Change>() { let _: Option<String> = it; }
let _: lib::clients::etcd::Change = lib::clients::etcd::Change::WriteEntry;
implements!(lib::clients::etcd::Change: Clone, Debug, Eq, PartialEq);
let _: Result<lib::value::access::Auth, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::auth(any::<&lib::clients::etcd::Client>()).await;
let _: Result<lib::value::access::Auth, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::auth_before_3_5(any::<&lib::clients::etcd::Client>()).await;
let _: Result<(), lib::clients::etcd::Error> = <lib::clients::etcd::Client>::change_auth(any::<&lib::clients::etcd::Client>(), any::<&lib::value::access::Change>(), any::<Option<&str>>()).await;
let _: Result<(), lib::clients::etcd::Error> = <lib::clients::etcd::Client>::change(any::<&lib::clients::etcd::Client>(), any::<&lib::clients::etcd::Change>()).await;
let _: Result<lib::clients::etcd::Client, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::new(any::<&str>(), any::<lib::clients::etcd::Dial>(), any::<&lib::cluster::Credentials>());
let _: Result<lib::clients::etcd::Client, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::without_certificate(any::<&str>(), any::<lib::clients::etcd::Dial>(), any::<&str>());
let _: Result<lib::clients::etcd::Client, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::plain(any::<&str>(), any::<lib::clients::etcd::Dial>(), any::<Option<String>>());
let _: Result<lib::clients::etcd::Client, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::among(any::<lib::clients::etcd::Client>(), any::<Empty<(String, lib::clients::etcd::Dial)>>());
let _: lib::clients::etcd::Hello = <lib::clients::etcd::Client>::hello(any::<&lib::clients::etcd::Client>());
let _: Result<lib::value::member::Status, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::status(any::<&lib::clients::etcd::Client>()).await;
let _: Result<lib::value::member::Membership, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::members(any::<&lib::clients::etcd::Client>(), any::<bool>()).await;
let _: (Result<lib::value::member::Status, lib::clients::etcd::Error>, Result<lib::value::member::Membership, lib::clients::etcd::Error>) = <lib::clients::etcd::Client>::status_and_members(any::<&lib::clients::etcd::Client>()).await;
let _: Result<Vec<lib::value::member::Alarm>, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::alarms(any::<&lib::clients::etcd::Client>()).await;
let _: Result<lib::value::member::DataHash, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::hash(any::<&lib::clients::etcd::Client>(), any::<i64>()).await;
let _: Result<(), lib::clients::etcd::Error> = <lib::clients::etcd::Client>::disarm(any::<&lib::clients::etcd::Client>(), any::<&lib::value::member::Alarm>()).await;
let _: Result<lib::value::member::Id, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::add_learner(any::<&lib::clients::etcd::Client>(), any::<&str>()).await;
let _: Result<(), lib::clients::etcd::Error> = <lib::clients::etcd::Client>::promote(any::<&lib::clients::etcd::Client>(), any::<lib::value::member::Id>()).await;
let _: Result<(), lib::clients::etcd::Error> = <lib::clients::etcd::Client>::remove(any::<&lib::clients::etcd::Client>(), any::<lib::value::member::Id>()).await;
let _: Result<(), lib::clients::etcd::Error> = <lib::clients::etcd::Client>::set_peer_urls(any::<&lib::clients::etcd::Client>(), any::<lib::value::member::Id>(), any::<&[String]>()).await;
let _: Result<(), lib::clients::etcd::Error> = <lib::clients::etcd::Client>::move_leader(any::<&lib::clients::etcd::Client>(), any::<lib::value::member::Id>()).await;
let _: Result<(), lib::clients::etcd::Error> = <lib::clients::etcd::Client>::compact(any::<&lib::clients::etcd::Client>()).await;
let _: Result<(), lib::clients::etcd::Error> = <lib::clients::etcd::Client>::defragment(any::<&lib::clients::etcd::Client>()).await;
let _: Result<(), lib::clients::etcd::Error> = <lib::clients::etcd::Client>::downgrade(any::<&lib::clients::etcd::Client>(), any::<Option<&str>>()).await;
let _: Result<i64, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::grant_lease(any::<&lib::clients::etcd::Client>(), any::<i64>()).await;
let _: Result<i64, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::put(any::<&lib::clients::etcd::Client>(), any::<Vec<u8>>(), any::<Vec<u8>>()).await;
let _: Result<Option<lib::clients::etcd::Entry>, lib::clients::etcd::Error> = <lib::clients::etcd::Client>::get(any::<&lib::clients::etcd::Client>(), any::<Vec<u8>>(), any::<bool>()).await;
let _: lib::clients::etcd::Snapshot = <lib::clients::etcd::Client>::snapshot(any::<&lib::clients::etcd::Client>());
implements!(lib::clients::etcd::Client: Clone, Debug);
{ use lib::clients::etcd::Credentials; }
{ use lib::clients::etcd::Dial; }
let _: Vec<u8> = any::<lib::clients::etcd::Entry>().value;
let _: i64 = any::<lib::clients::etcd::Entry>().mod_revision;
implements!(lib::clients::etcd::Entry: Clone, Debug, Eq, PartialEq);
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::UnhealthyCluster;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::NotEnoughStarted;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::PeerUrlExists;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::MemberExists;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::TooManyLearners;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::NotLearner;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::NotInSync;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::MemberNotFound;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::NotLeader;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::BadTransferee;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::RpcNotSupportedForLearner;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::NoLeader;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::TooManyRequests;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::NoSpace;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::Corrupt;
let _: lib::clients::etcd::Error = lib::clients::etcd::Error::ClusterIdMismatch;
if let lib::clients::etcd::Error::Ambiguous { 0: it, .. } = any::<lib::clients::etcd::Error>() { let _: String = it; }
if let lib::clients::etcd::Error::BrokenOff { received: it, .. } = any::<lib::clients::etcd::Error>() { let _: u64 = it; }
if let lib::clients::etcd::Error::BrokenOff { reason: it, .. } = any::<lib::clients::etcd::Error>() { let _: String = it; }
if let lib::clients::etcd::Error::Unreachable { 0: it, .. } = any::<lib::clients::etcd::Error>() { let _: String = it; }
if let lib::clients::etcd::Error::Refused { 0: it, .. } = any::<lib::clients::etcd::Error>() { let _: String = it; }
if let lib::clients::etcd::Error::Unusable { 0: it, .. } = any::<lib::clients::etcd::Error>() { let _: String = it; }
if let lib::clients::etcd::Error::Other { code: it, .. } = any::<lib::clients::etcd::Error>() { let _: i32 = it; }
if let lib::clients::etcd::Error::Other { message: it, .. } = any::<lib::clients::etcd::Error>() { let _: String = it; }
let _: bool = <lib::clients::etcd::Error>::is_ambiguous(any::<&lib::clients::etcd::Error>());
let _: bool = <lib::clients::etcd::Error>::is_transient(any::<&lib::clients::etcd::Error>());
implements!(lib::clients::etcd::Error: Clone, Debug, Display, Eq, Error, PartialEq);
let _: Option<Vec<u8>> = any::<lib::clients::etcd::Hello>().presents;
let _: Option<Vec<Vec<u8>>> = any::<lib::clients::etcd::Hello>().accepts;
let _: Option<lib::value::certificate::Refused> = any::<lib::clients::etcd::Hello>().refused;
implements!(lib::clients::etcd::Hello: Clone, Debug, Default, Eq, PartialEq);
let _: &&str = &lib::clients::etcd::NO_USER;
let _: &Duration = &lib::clients::etcd::READ_DEADLINE;
let _: &Duration = &lib::clients::etcd::SILENCE;
let _: &Duration = &lib::clients::etcd::STATUS_DEADLINE;
{ use lib::clients::etcd::Snapshot; }
{ use lib::clients::etcd::Stream; }
let _: &u64 = &lib::clients::etcd::TRAILER;
let _: Result<lib::clients::etcd::Hello, lib::clients::etcd::Error> = lib::clients::etcd::hello(any::<&lib::clients::etcd::Dial>(), any::<Option<&lib::cluster::Credentials>>()).await;
let _: Result<(), lib::clients::etcd::Error> = lib::clients::etcd::send_mark(any::<&lib::clients::etcd::Dial>(), any::<lib::value::transfer::Mark>()).await;
let _: Result<(), lib::clients::etcd::Error> = lib::clients::etcd::send_snapshot(any::<&lib::clients::etcd::Dial>(), any::<tokio::io::Empty>(), any::<u64>()).await;
{ use lib::clients::input; }
if let lib::clients::input::Cut::Exceeded { 0: it, .. } = any::<lib::clients::input::Cut<String>>() { let _: lib::value::limit::Exceeded = it; }
if let lib::clients::input::Cut::Broken { 0: it, .. } = any::<lib::clients::input::Cut<String>>() { let _: String = it; }
implements!(lib::clients::input::Cut<String>: Debug, Eq, PartialEq);
let _: _ = lib::clients::input::all(any::<std::io::Empty>(), any::<lib::value::limit::Limit>());
let _: Result<Vec<u8>, lib::clients::input::Cut<_>> = lib::clients::input::body(any::<String>(), any::<lib::value::limit::Limit>()).await;
let _: _ = lib::clients::input::decode(any::<Vec<u8>>());
let _: _ = lib::clients::input::file(any::<String>(), any::<lib::value::limit::Limit>());
let _: _ = lib::clients::input::line(any::<std::io::Empty>(), any::<lib::value::limit::Limit>());
let _: _ = lib::clients::input::lines(any::<std::io::Empty>(), any::<lib::value::limit::Limit>());
let _: _ = lib::clients::input::output(any::<tokio::io::Empty>(), any::<lib::value::limit::Limit>()).await;
let _: Option<String> = lib::clients::input::peek(any::<String>(), any::<lib::value::limit::Limit>());
let _: _ = lib::clients::input::screen(any::<String>(), any::<lib::value::limit::Limit>());
let _: _ = lib::clients::input::text(any::<String>(), any::<lib::value::limit::Limit>());
let _: _ = lib::clients::input::text_by_start(any::<&Path>(), any::<fn(&[u8]) -> lib::value::limit::Limit>());
{ use lib::clients::kubernetes; }
{ use lib::clients::kubernetes::Answers; }
{ use lib::clients::kubernetes::Claimed; }
{ use lib::clients::kubernetes::Clock; }
{ use lib::clients::kubernetes::Cluster; }
{ use lib::clients::kubernetes::Connect; }
{ use lib::clients::kubernetes::Error; }
{ use lib::clients::kubernetes::Expect; }
{ use lib::clients::kubernetes::Heard; }
{ use lib::clients::kubernetes::Held; }
{ use lib::clients::kubernetes::Lock; }
{ use lib::clients::kubernetes::Reader; }
{ use lib::clients::kubernetes::TheirCluster; }
{ use lib::clients::kubernetes::Version; }
{ use lib::clients::kubernetes::Writer; }
{ use lib::clients::pki; }
let _: lib::clients::pki::Error = lib::clients::pki::Error::NoCertificate;
let _: lib::clients::pki::Error = lib::clients::pki::Error::NoKey;
let _: lib::clients::pki::Error = lib::clients::pki::Error::EncryptedKey;
if let lib::clients::pki::Error::NotCertificate { 0: it, .. } = any::<lib::clients::pki::Error>() { let _: String = it; }
if let lib::clients::pki::Error::NotKey { 0: it, .. } = any::<lib::clients::pki::Error>() { let _: String = it; }
let _: lib::clients::pki::Error = lib::clients::pki::Error::ServesOnly;
let _: lib::clients::pki::Error = lib::clients::pki::Error::NoUsage;
let _: lib::clients::pki::Error = lib::clients::pki::Error::NotAuthority;
let _: lib::clients::pki::Error = lib::clients::pki::Error::KeyMismatch;
let _: lib::clients::pki::Error = lib::clients::pki::Error::OfAnother;
if let lib::clients::pki::Error::AuthorityEnded { 0: it, .. } = any::<lib::clients::pki::Error>() { let _: Timestamp = it; }
if let lib::clients::pki::Error::WrongUsage { 0: it, .. } = any::<lib::clients::pki::Error>() { let _: lib::value::certificate::Usage = it; }
if let lib::clients::pki::Error::TooLong { 0: it, .. } = any::<lib::clients::pki::Error>() { let _: u32 = it; }
if let lib::clients::pki::Error::Issue { 0: it, .. } = any::<lib::clients::pki::Error>() { let _: String = it; }
implements!(lib::clients::pki::Error: Clone, Debug, Display, Eq, Error, PartialEq);
let _: String = any::<lib::clients::pki::Pair>().certificate_pem;
let _: String = any::<lib::clients::pki::Pair>().key_pem;
implements!(lib::clients::pki::Pair: Clone, Debug, Eq, PartialEq);
if let lib::clients::pki::Signer::Itself { 0: it, .. } = any::<lib::clients::pki::Signer>() { let _: Option<lib::cluster::Credentials> = it; }
if let lib::clients::pki::Signer::Again { 0: it, .. } = any::<lib::clients::pki::Signer>() { let _: lib::cluster::Credentials = it; }
if let lib::clients::pki::Signer::Again { 1: it, .. } = any::<lib::clients::pki::Signer>() { let _: Option<lib::cluster::Credentials> = it; }
if let lib::clients::pki::Signer::Next { 0: it, .. } = any::<lib::clients::pki::Signer>() { let _: lib::cluster::Credentials = it; }
if let lib::clients::pki::Signer::Next { 1: it, .. } = any::<lib::clients::pki::Signer>() { let _: Option<lib::cluster::Credentials> = it; }
if let lib::clients::pki::Signer::TakesOver { 0: it, .. } = any::<lib::clients::pki::Signer>() { let _: lib::cluster::Credentials = it; }
if let lib::clients::pki::Signer::Authority { 0: it, .. } = any::<lib::clients::pki::Signer>() { let _: lib::cluster::Credentials = it; }
if let lib::clients::pki::Signer::ByNext { 0: it, .. } = any::<lib::clients::pki::Signer>() { let _: lib::cluster::Credentials = it; }
implements!(lib::clients::pki::Signer: Debug);
let _: Vec<lib::value::certificate::Authority> = lib::clients::pki::authorities(any::<&[u8]>());
let _: Result<lib::clients::pki::Pair, lib::clients::pki::Error> = lib::clients::pki::authority(any::<&lib::value::certificate::Request>(), any::<Timestamp>());
let _: Result<Option<lib::cluster::Credentials>, lib::clients::pki::Error> = lib::clients::pki::certify(any::<&lib::value::certificate::Request>(), any::<lib::clients::pki::Signer>(), any::<Timestamp>());
let _: Result<lib::value::certificate::Facts, lib::clients::pki::Error> = lib::clients::pki::facts(any::<&[u8]>(), any::<Option<&[u8]>>(), any::<Option<&[u8]>>());
let _: lib::value::certificate::Handshake = lib::clients::pki::handshake(any::<Option<&[u8]>>(), any::<Option<&[Vec<u8>]>>(), any::<Option<lib::value::certificate::Refused>>());
let _: Result<lib::clients::pki::Pair, lib::clients::pki::Error> = lib::clients::pki::leaf(any::<&lib::value::certificate::Request>(), any::<&lib::clients::pki::Pair>(), any::<Timestamp>());
let _: Result<lib::clients::pki::Pair, lib::clients::pki::Error> = lib::clients::pki::renew(any::<&lib::clients::pki::Pair>(), any::<&lib::value::certificate::Request>(), any::<Timestamp>());
{ use lib::clients::progress; }
let _: _ = <lib::clients::progress::Meter>::begin(any::<String>(), any::<u64>());
let _: () = <lib::clients::progress::Meter>::add(any::<&lib::clients::progress::Meter>(), any::<usize>());
let _: u64 = <lib::clients::progress::Meter>::bytes(any::<&lib::clients::progress::Meter>());
let _: () = <lib::clients::progress::Meter>::expect(any::<&lib::clients::progress::Meter>(), any::<u64>());
let _: () = <lib::clients::progress::Meter>::finish(any::<&lib::clients::progress::Meter>());
let _: () = <lib::clients::progress::Meter>::silence(any::<&lib::clients::progress::Meter>(), any::<Duration>()).await;
implements!(lib::clients::progress::Meter: Debug);
let _: () = lib::clients::progress::report(any::<lib::value::transfer::Update>());
let _: String = lib::clients::progress::watched(any::<Ready<String>>(), any::<fn(lib::value::transfer::Update) -> ()>()).await;
{ use lib::clients::tunnel; }
{ use lib::clients::tunnel::Operator; }
{ use lib::clients::tunnel::client; }
{ use lib::clients::tunnel::client_port; }
{ use lib::clients::tunnel::dial; }
{ use lib::clients::tunnel::heard; }
{ use lib::clients::tunnel::said; }
{ use lib::clients::tunnel::said_to_peers; }
}

async fn cluster() {
implements!(lib::cluster::Answers: Clone, Default);
let _: lib::cluster::Clock = <lib::cluster::Clock>::new(any::<_>());
let _: Timestamp = <lib::cluster::Clock>::now(any::<&lib::cluster::Clock>());
let _: Option<String> = <lib::cluster::Clock>::is_wrong(any::<&lib::cluster::Clock>());
implements!(lib::cluster::Clock: Clone, Debug);
let _: Option<lib::cluster::Heard> = any::<lib::cluster::Connect>().heard;
let _: Option<lib::clients::pki::Pair> = any::<lib::cluster::Credentials>().next;
if let lib::cluster::Error::Context { 0: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Conflict { 0: it, .. } = any::<lib::cluster::Error>() { let _: Vec<lib::world::observed::Conflict> = it; }
if let lib::cluster::Error::Unrenewed { holder: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Unrenewed { seconds: it, .. } = any::<lib::cluster::Error>() { let _: u32 = it; }
if let lib::cluster::Error::NewerJournal { journal: it, .. } = any::<lib::cluster::Error>() { let _: lib::value::object::ObjectKey = it; }
if let lib::cluster::Error::NewerJournal { format: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
{ use lib::cluster::Heard; }
let _: BTreeMap<lib::value::object::ObjectKey, lib::world::observed::Proposal> = <lib::cluster::Reader>::ask_adopting(any::<&lib::cluster::Reader>(), any::<&[lib::value::object::Object]>()).await;
let _: BTreeMap<lib::value::object::ObjectKey, lib::world::observed::Proposal> = <lib::cluster::Reader>::ask(any::<&lib::cluster::Reader>(), any::<&[lib::value::object::Object]>()).await;
let _: lib::world::observed::Lookup<lib::world::observed::Former> = <lib::cluster::Reader>::former(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<&lib::value::object::Object>()).await;
let _: Result<lib::world::observed::Lookup<(lib::world::observed::Journal, lib::cluster::Version)>, lib::cluster::Error> = <lib::cluster::Reader>::journal(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
let _: lib::world::observed::Lookup<lib::cluster::Credentials> = <lib::cluster::Reader>::credentials(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
let _: Result<Option<String>, String> = <lib::cluster::Reader>::root_password(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
let _: lib::world::observed::Lookup<lib::cluster::Credentials> = <lib::cluster::Reader>::credentials_in(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<&lib::value::object::ObjectKey>()).await;
let _: lib::world::observed::Lookup<lib::world::observed::LeaseHolder> = <lib::cluster::Reader>::lease(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
let _: Result<lib::world::observed::Neighbours, lib::cluster::Error> = <lib::cluster::Reader>::neighbours(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<&[lib::value::object::ObjectKey]>()).await;
let _: Result<Vec<lib::world::observed::Permission>, lib::cluster::Error> = <lib::cluster::Reader>::permissions_to_delete(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<&BTreeSet<lib::value::object::Kind>>()).await;
let _: Result<Vec<lib::world::observed::Permission>, lib::cluster::Error> = <lib::cluster::Reader>::permissions_to_adopt(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
let _: _ = <lib::cluster::Reader>::forward(any::<&lib::cluster::Reader>(), any::<&lib::value::object::ObjectKey>(), any::<u16>()).await;
let _: Result<lib::world::observed::Target, lib::cluster::Error> = <lib::cluster::Reader>::target(any::<&lib::cluster::Reader>()).await;
let _: Result<lib::world::observed::Lookup<Vec<lib::world::observed::Pod>>, lib::cluster::Error> = <lib::cluster::Reader>::pods(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
let _: Result<lib::world::observed::Live, lib::cluster::Error> = <lib::cluster::Reader>::live(any::<&lib::cluster::Reader>(), any::<&lib::desired::Desired>(), any::<lib::world::observed::Target>(), any::<Ready<Result<lib::world::observed::Lookup<Vec<lib::world::observed::Pod>>, lib::cluster::Error>>>()).await;
let _: Result<BTreeSet<lib::value::object::Kind>, lib::cluster::Error> = <lib::cluster::Reader>::unknown_kinds(any::<&lib::cluster::Reader>(), any::<&lib::desired::Desired>()).await;
let _: Result<BTreeMap<String, lib::world::observed::Lookup<lib::world::observed::Password>>, lib::cluster::Error> = <lib::cluster::Reader>::passwords(any::<&lib::cluster::Reader>(), any::<&str>(), any::<&lib::value::access::Auth>()).await;
let _: lib::world::observed::Lookup<(lib::world::observed::Password, Option<String>)> = <lib::cluster::Reader>::password(any::<&lib::cluster::Reader>(), any::<&lib::value::object::ObjectKey>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Reader>::surroundings(any::<&lib::cluster::Reader>(), any::<&lib::desired::Desired>(), any::<&mut lib::world::observed::Live>()).await;
let _: Result<lib::world::observed::Lookup<Vec<lib::world::observed::Node>>, lib::cluster::Error> = <lib::cluster::Reader>::nodes(any::<&lib::cluster::Reader>()).await;
let _: lib::world::observed::Lookup<lib::value::object::Object> = <lib::cluster::Reader>::object(any::<&lib::cluster::Reader>(), any::<&lib::value::object::ObjectKey>()).await;
let _: lib::world::observed::Lookup<lib::world::observed::Pod> = <lib::cluster::Reader>::pod(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<usize>()).await;
let _: lib::world::observed::Lookup<lib::world::observed::Claim> = <lib::cluster::Reader>::claim(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<usize>()).await;
let _: lib::world::observed::Lookup<lib::world::observed::Node> = <lib::cluster::Reader>::node(any::<&lib::cluster::Reader>(), any::<&str>()).await;
let _: Vec<lib::world::observed::Event> = <lib::cluster::Reader>::events(any::<&lib::cluster::Reader>(), any::<&lib::value::object::ObjectKey>(), any::<&str>()).await;
let _: bool = <lib::cluster::Reader>::nodes_count_disk(any::<&lib::cluster::Reader>()).await;
let _: Result<Option<lib::cluster::TheirCluster>, lib::cluster::Error> = <lib::cluster::Reader>::their_cluster(any::<&lib::cluster::Reader>(), any::<&lib::value::object::ObjectKey>()).await;
let _: Result<lib::value::options::Starts, lib::cluster::Error> = <lib::cluster::Reader>::their_options(any::<&lib::cluster::Reader>(), any::<&lib::value::object::Object>()).await;
let _: Result<lib::world::observed::Lookup<Vec<lib::world::observed::Volume>>, lib::cluster::Error> = <lib::cluster::Reader>::volumes(any::<&lib::cluster::Reader>(), any::<&lib::desired::Desired>()).await;
let _: Result<Vec<lib::world::observed::Permission>, lib::cluster::Error> = <lib::cluster::Reader>::rights_to_delete(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<&BTreeSet<lib::value::object::Kind>>()).await;
let _: Result<Vec<lib::world::observed::Permission>, lib::cluster::Error> = <lib::cluster::Reader>::rights_to_adopt(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
let _: lib::value::object::Object = any::<lib::cluster::TheirCluster>().stateful_set;
let _: Vec<lib::value::object::Object> = any::<lib::cluster::TheirCluster>().services;
let _: Vec<lib::world::observed::Pod> = any::<lib::cluster::TheirCluster>().pods;
let _: Vec<lib::world::observed::Claim> = any::<lib::cluster::TheirCluster>().claims;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::adopt(any::<&lib::cluster::Writer>(), any::<&lib::value::object::Object>(), any::<&str>(), any::<Option<&str>>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::run_in(any::<&lib::cluster::Writer>(), any::<&lib::value::object::ObjectKey>(), any::<&str>(), any::<&str>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::set_aside(any::<&lib::cluster::Writer>(), any::<&str>(), any::<&str>()).await;
let _: Result<lib::cluster::Version, lib::cluster::Error> = <lib::cluster::Writer>::write_journal(any::<&lib::cluster::Writer>(), any::<&lib::desired::Names>(), any::<&lib::world::observed::Journal>(), any::<Option<&lib::cluster::Version>>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::release(any::<&lib::cluster::Writer>(), any::<&lib::value::object::Object>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::remove_at(any::<&lib::cluster::Writer>(), any::<&lib::value::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<&str>()).await;
let _: Result<lib::value::object::Object, lib::cluster::Error> = <lib::cluster::Writer>::create(any::<&lib::cluster::Writer>(), any::<&lib::value::object::Object>()).await;
let _: Result<lib::value::object::Object, lib::cluster::Error> = <lib::cluster::Writer>::apply(any::<&lib::cluster::Writer>(), any::<&lib::value::object::Object>(), any::<&lib::cluster::Expect>()).await;
let _: Result<lib::value::object::Object, lib::cluster::Error> = <lib::cluster::Writer>::apply_taking(any::<&lib::cluster::Writer>(), any::<&lib::value::object::Object>(), any::<&lib::cluster::Expect>(), any::<&[lib::world::observed::Conflict]>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::delete(any::<&lib::cluster::Writer>(), any::<&lib::value::object::ObjectKey>(), any::<&str>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::delete_as_read(any::<&lib::cluster::Writer>(), any::<&lib::value::object::Object>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::orphan(any::<&lib::cluster::Writer>(), any::<&lib::value::object::ObjectKey>(), any::<&str>(), any::<&str>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::grow(any::<&lib::cluster::Writer>(), any::<&lib::value::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<lib::value::quantity::Quantity>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::annotate(any::<&lib::cluster::Writer>(), any::<&lib::value::object::ObjectKey>(), any::<&str>(), any::<&BTreeMap<String, String>>()).await;
let _: Result<lib::cluster::Claimed, lib::cluster::Error> = <lib::cluster::Writer>::claim_secret(any::<&lib::cluster::Writer>(), any::<&lib::value::object::Object>(), any::<Option<&str>>()).await;
let _: Result<lib::value::object::Object, lib::cluster::Error> = <lib::cluster::Writer>::put_secret(any::<&lib::cluster::Writer>(), any::<&lib::value::object::Object>(), any::<BTreeMap<String, Vec<u8>>>(), any::<&lib::cluster::Claimed>(), any::<&[lib::world::observed::Conflict]>()).await;
let _: lib::world::observed::Lookup<lib::cluster::Credentials> = <lib::cluster::Writer>::pair(any::<&lib::cluster::Writer>(), any::<&lib::value::object::ObjectKey>()).await;
}

async fn desired() {
let _: lib::value::object::Object = any::<lib::desired::Desired>().namespace;
let _: lib::value::object::Object = any::<lib::desired::Desired>().peer_service;
let _: lib::value::object::Object = any::<lib::desired::Desired>().client_service;
let _: Option<lib::value::object::Object> = any::<lib::desired::Desired>().budget;
let _: Option<lib::value::object::Object> = any::<lib::desired::Desired>().network_policy;
let _: Vec<lib::value::object::Object> = any::<lib::desired::Desired>().schedules;
let _: Vec<lib::value::object::Object> = any::<lib::desired::Desired>().monitoring;
let _: Vec<lib::value::object::Object> = any::<lib::desired::Desired>().guard;
let _: lib::value::object::Object = any::<lib::desired::Desired>().bootstrap;
let _: lib::value::object::Object = any::<lib::desired::Desired>().stateful_set;
let _: lib::value::object::Object = any::<lib::desired::Desired>().pod;
let _: Option<lib::value::object::Object> = any::<lib::desired::Desired>().claim;
let _: Vec<lib::desired::NewDefault> = any::<lib::desired::Desired>().waiting;
let _: lib::value::object::Object = <lib::desired::Desired>::pod_of(any::<&lib::desired::Desired>(), any::<usize>());
let _: Option<lib::value::object::Object> = <lib::desired::Desired>::claim_of(any::<&lib::desired::Desired>(), any::<usize>());
let _: Vec<&lib::value::object::Object> = <lib::desired::Desired>::objects(any::<&lib::desired::Desired>());
let _: bool = <lib::desired::Desired>::has(any::<&lib::desired::Desired>(), any::<&lib::value::object::ObjectKey>());
let _: Vec<&mut lib::value::object::Object> = <lib::desired::Desired>::objects_mut(any::<&mut lib::desired::Desired>());
let _: &&str = &lib::desired::EDITION_ANNOTATION;
let _: &(&str, &str) = &lib::desired::KEPT_FROM_HELM;
let _: lib::value::object::ObjectKey = <lib::desired::Names>::namespace_key(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::stateful_set(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::client_service(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::peer_service(any::<&lib::desired::Names>());
let _: lib::value::member::DataPlace = <lib::desired::Names>::data_place(any::<&lib::desired::Names>());
let _: Option<(lib::value::object::ObjectKey, &str)> = <lib::desired::Names>::root_password(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::network_policy(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::defragment(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::backup(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::monitoring(any::<&lib::desired::Names>(), any::<lib::value::object::Kind>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::guard(any::<&lib::desired::Names>(), any::<lib::value::object::Kind>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::budget(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::bootstrap(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::authority(any::<&lib::desired::Names>(), any::<lib::value::certificate::Side>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::mounted(any::<&lib::desired::Names>(), any::<lib::value::certificate::Side>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::presented(any::<&lib::desired::Names>(), any::<lib::value::certificate::Side>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::client_authority(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::peer_authority(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::server_secret(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::peer_secret(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::operator_secret(any::<&lib::desired::Names>());
let _: Option<lib::value::object::ObjectKey> = <lib::desired::Names>::imported(any::<&lib::desired::Names>());
let _: BTreeMap<lib::value::object::ObjectKey, &lib::stack::Provided> = <lib::desired::Names>::provided(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::user_secret(any::<&lib::desired::Names>(), any::<&lib::stack::User>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::journal(any::<&lib::desired::Names>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::lease(any::<&lib::desired::Names>());
let _: bool = <lib::desired::Names>::may_make(any::<&lib::desired::Names>(), any::<&lib::value::object::ObjectKey>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::pod(any::<&lib::desired::Names>(), any::<usize>());
let _: lib::value::object::ObjectKey = <lib::desired::Names>::claim(any::<&lib::desired::Names>(), any::<usize>());
let _: Option<usize> = <lib::desired::Names>::ordinal(any::<&lib::desired::Names>(), any::<&lib::value::member::Member>());
let _: lib::desired::NewDefault = lib::desired::NewDefault::Memory;
let _: lib::desired::NewDefault = lib::desired::NewDefault::Protection;
let _: lib::desired::NewDefault = lib::desired::NewDefault::StartupProbe;
let _: lib::desired::NewDefault = lib::desired::NewDefault::DataFolder;
let _: lib::desired::NewDefault = lib::desired::NewDefault::PeerAddresses;
let _: &str = <lib::desired::NewDefault>::subject(any::<lib::desired::NewDefault>());
implements!(lib::desired::NewDefault: Clone, Copy, Debug, Eq, Ord, PartialEq);
let _: &[(&str, &str); _] = &lib::desired::PROTECTION;
let _: lib::value::object::Object = any::<lib::desired::SecretRequest>().object;
let _: lib::value::certificate::Request = any::<lib::desired::SecretRequest>().request;
let _: Option<lib::value::object::ObjectKey> = any::<lib::desired::SecretRequest>().authority;
let _: Option<lib::value::object::ObjectKey> = any::<lib::desired::SecretRequest>().copy_of;
let _: Option<lib::desired::Window> = <lib::desired::Window>::read(any::<&lib::desired::Names>(), any::<&lib::value::object::Object>());
let _: Option<BTreeSet<lib::desired::Shows>> = lib::desired::accepted_clients(any::<&lib::value::object::Object>());
let _: Option<&str> = lib::desired::data_folder(any::<&lib::value::object::Object>());
let _: lib::value::object::Object = lib::desired::drill_pod(any::<&lib::stack::Stack>(), any::<&lib::desired::Names>(), any::<&str>());
let _: lib::value::object::Object = lib::desired::for_snapshot(any::<lib::value::object::Object>(), any::<&str>());
{ use lib::desired::guard; }
let _: Result<lib::stack::Stack, String> = lib::desired::guard::approved(any::<&str>(), any::<&lib::value::object::Object>());
let _: lib::value::object::ObjectKey = lib::desired::holder(any::<&lib::desired::Names>());
let _: bool = lib::desired::is_protection(any::<&str>(), any::<Option<&Value>>());
let _: bool = lib::desired::is_without_clients(any::<&lib::value::object::Object>());
let _: &[&str] = lib::desired::keys(any::<lib::value::object::Kind>(), any::<&str>());
let _: BTreeMap<String, String> = lib::desired::missing_protection(any::<&Value>());
let _: usize = lib::desired::must_stay_up(any::<&lib::desired::Names>(), any::<usize>());
let _: BTreeMap<String, String> = lib::desired::protected(any::<BTreeMap<String, String>>());
let _: lib::value::object::Object = lib::desired::restore_pod(any::<&lib::stack::Stack>(), any::<&lib::desired::Names>(), any::<usize>());
let _: lib::value::object::ObjectKey = lib::desired::restorer(any::<&lib::desired::Names>());
let _: () = lib::desired::stay_kept_from_helm(any::<&mut lib::value::object::Object>(), any::<&lib::value::object::Object>());
let _: Option<&str> = lib::desired::token(any::<&lib::value::object::Object>());
let _: lib::value::object::Object = lib::desired::window(any::<&lib::stack::Stack>(), any::<&lib::desired::Names>(), any::<&lib::desired::Window>());
let _: lib::value::object::Object = lib::desired::with_disk(any::<lib::value::object::Object>(), any::<u64>());
let _: lib::value::object::Object = lib::desired::with_replicas(any::<&lib::value::object::Object>(), any::<usize>());
let _: Option<lib::value::object::Object> = lib::desired::without_clients(any::<&lib::value::object::Object>());
}

async fn dial() {
let _: Option<lib::cluster::Credentials> = any::<lib::dial::Operator>().credentials;
let _: Option<String> = any::<lib::dial::Operator>().password;
implements!(lib::dial::Operator: Clone, Debug, Default);
let _: Result<lib::clients::etcd::Client, lib::clients::etcd::Error> = lib::dial::client(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<usize>(), any::<&lib::world::observed::Pod>(), any::<&lib::dial::Operator>());
let _: u16 = lib::dial::client_port(any::<&lib::desired::Names>(), any::<&lib::world::observed::Pod>());
let _: lib::clients::etcd::Dial = lib::dial::dial(any::<&lib::cluster::Reader>(), any::<lib::value::object::ObjectKey>(), any::<u16>());
let _: lib::value::certificate::Handshake = lib::dial::heard(any::<&lib::clients::etcd::Client>());
let _: Option<lib::value::certificate::Handshake> = lib::dial::said(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<&lib::world::observed::Pod>(), any::<lib::value::certificate::Side>(), any::<Option<&lib::cluster::Credentials>>()).await;
let _: Option<lib::value::certificate::Handshake> = lib::dial::said_to_peers(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<&lib::world::observed::Pod>(), any::<Option<&lib::cluster::Credentials>>()).await;
}

async fn engine() {
{ use lib::engine; }
{ use lib::engine::apply; }
let _: usize = <lib::engine::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::engine::observe::Planned, lib::cluster::Error>>>>::steps_before(any::<&lib::engine::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::engine::observe::Planned, lib::cluster::Error>>>>());
let _: Result<lib::report::Report, lib::engine::apply::Refused> = <lib::engine::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::engine::observe::Planned, lib::cluster::Error>>>>::run(any::<&lib::engine::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::engine::observe::Planned, lib::cluster::Error>>>>(), any::<&lib::engine::observe::Planned>(), any::<&lib::engine::execute::Stop>(), any::<&mut _>()).await;
let _: () = <lib::engine::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::engine::observe::Planned, lib::cluster::Error>>>>::unlock(any::<lib::engine::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::engine::observe::Planned, lib::cluster::Error>>>>()).await;
if let lib::engine::apply::Refused::Cluster { 0: it, .. } = any::<lib::engine::apply::Refused>() { let _: lib::cluster::Error = it; }
if let lib::engine::apply::Refused::Blocked { 0: it, .. } = any::<lib::engine::apply::Refused>() { let _: Box<lib::engine::observe::Planned> = it; }
let _: lib::engine::apply::Refused = lib::engine::apply::Refused::Changed;
if let lib::engine::apply::Refused::Prediction { 0: it, .. } = any::<lib::engine::apply::Refused>() { let _: String = it; }
if let lib::engine::apply::Refused::NotAllowed { 0: it, .. } = any::<lib::engine::apply::Refused>() { let _: Box<lib::engine::observe::Planned> = it; }
let _: &lib::cluster::Cluster = any::<lib::engine::apply::Runner<String>>().cluster;
let _: String = any::<lib::engine::apply::Runner<String>>().plan;
let _: lib::plan::Intent = any::<lib::engine::apply::Runner<String>>().intent;
let _: &lib::report::Allowances = any::<lib::engine::apply::Runner<String>>().permissions;
let _: lib::engine::execute::Options = any::<lib::engine::apply::Runner<String>>().options;
let _: Duration = any::<lib::engine::apply::Runner<String>>().lock_timeout;
let _: Option<PathBuf> = any::<lib::engine::apply::Runner<String>>().snapshots;
let _: _ = any::<lib::engine::apply::Runner<String>>().clock;
let _: _ = any::<lib::engine::apply::Runner<String>>().is_dead;
let _: Result<lib::engine::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::engine::observe::Planned, lib::cluster::Error>>>, lib::cluster::Error> = <lib::engine::apply::Runner<fn(&lib::plan::Intent) -> Ready<Result<lib::engine::observe::Planned, lib::cluster::Error>>>>::begin(any::<lib::engine::apply::Runner<fn(&lib::plan::Intent) -> Ready<Result<lib::engine::observe::Planned, lib::cluster::Error>>>>(), any::<&lib::engine::observe::Planned>(), any::<fn(&lib::cluster::Error) -> ()>()).await;
{ use lib::engine::execute; }
if let lib::engine::execute::Failure::Refused { 0: it, .. } = any::<lib::engine::execute::Failure>() { let _: String = it; }
if let lib::engine::execute::Failure::NotNow { 0: it, .. } = any::<lib::engine::execute::Failure>() { let _: String = it; }
if let lib::engine::execute::Failure::Unknown { 0: it, .. } = any::<lib::engine::execute::Failure>() { let _: String = it; }
if let lib::engine::execute::Failure::Stale { 0: it, .. } = any::<lib::engine::execute::Failure>() { let _: String = it; }
if let lib::engine::execute::Failure::LockLost { 0: it, .. } = any::<lib::engine::execute::Failure>() { let _: String = it; }
implements!(lib::engine::execute::Failure: Clone, Debug, Display, Eq, Error, PartialEq);
let _: &u32 = &lib::engine::execute::LOCK_SECONDS;
let _: lib::engine::execute::LiveWorld = <lib::engine::execute::LiveWorld>::with_stack(any::<lib::engine::execute::LiveWorld>(), any::<&lib::desired::Desired>(), any::<Duration>());
let _: Result<lib::engine::execute::LiveWorld, lib::cluster::Error> = <lib::engine::execute::LiveWorld>::locked(any::<lib::cluster::Reader>(), any::<lib::cluster::Writer>(), any::<lib::desired::Names>(), any::<&str>(), any::<_>(), any::<fn(&str) -> bool>(), any::<Option<PathBuf>>()).await;
let _: () = <lib::engine::execute::LiveWorld>::unlock(any::<lib::engine::execute::LiveWorld>()).await;
if let lib::engine::execute::OnVolume::Nothing { 0: it, .. } = any::<lib::engine::execute::OnVolume>() { let _: String = it; }
if let lib::engine::execute::OnVolume::Older { 0: it, .. } = any::<lib::engine::execute::OnVolume>() { let _: i64 = it; }
if let lib::engine::execute::OnVolume::Saved { 0: it, .. } = any::<lib::engine::execute::OnVolume>() { let _: lib::world::observed::journal::Snapshot = it; }
implements!(lib::engine::execute::OnVolume: Clone, Debug, Eq, PartialEq);
let _: String = any::<lib::engine::execute::Options>().approved;
let _: usize = any::<lib::engine::execute::Options>().steps_before;
let _: String = any::<lib::engine::execute::Options>().who;
let _: String = any::<lib::engine::execute::Options>().tool_version;
let _: String = any::<lib::engine::execute::Options>().stack;
let _: Duration = any::<lib::engine::execute::Options>().step_timeout;
implements!(lib::engine::execute::Options: Clone, Debug);
let _: u8 = <lib::engine::execute::Stop>::ask(any::<&lib::engine::execute::Stop>());
implements!(lib::engine::execute::Stop: Debug, Default);
let _: &u32 = &lib::engine::execute::UNRENEWED_SECONDS;
{ async fn check<T: lib::engine::execute::World>() { let _: Timestamp = T::now(any::<&T>()); } }
{ async fn check<T: lib::engine::execute::World>() { let _: () = T::sleep(any::<&T>(), any::<Duration>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: String = T::token(any::<&T>()); } }
{ async fn check<T: lib::engine::execute::World>() { let _: lib::world::observed::Lookup<lib::value::object::Object> = T::object(any::<&T>(), any::<&lib::value::object::ObjectKey>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: lib::world::observed::Lookup<lib::world::observed::Pod> = T::pod(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: lib::world::observed::Lookup<lib::world::observed::Claim> = T::claim(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: lib::world::observed::Lookup<lib::world::observed::Node> = T::node(any::<&T>(), any::<&str>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Vec<lib::world::observed::Event> = T::events(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::create(any::<&T>(), any::<&lib::value::object::Object>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::apply(any::<&T>(), any::<&lib::value::object::Object>(), any::<Option<&str>>(), any::<Option<&str>>(), any::<&[lib::world::observed::Conflict]>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::adopt(any::<&T>(), any::<&lib::value::object::Object>(), any::<&str>(), any::<Option<&str>>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::remove_at(any::<&T>(), any::<&lib::value::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::delete(any::<&T>(), any::<&lib::value::object::ObjectKey>(), any::<&str>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::hurry_members(any::<&T>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::set_aside(any::<&T>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::take_out(any::<&T>(), any::<&str>(), any::<&str>(), any::<&BTreeSet<String>>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::run_in(any::<&T>(), any::<usize>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::delete_as_read(any::<&T>(), any::<&lib::value::object::Object>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::release(any::<&T>(), any::<&lib::value::object::Object>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: lib::world::observed::Lookup<lib::world::observed::Neighbours> = T::neighbours(any::<&T>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::orphan(any::<&T>(), any::<&lib::value::object::ObjectKey>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::grow(any::<&T>(), any::<&lib::value::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<lib::value::quantity::Quantity>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::annotate(any::<&T>(), any::<&lib::value::object::ObjectKey>(), any::<&str>(), any::<&BTreeMap<String, String>>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::issue(any::<&T>(), any::<&lib::value::object::Object>(), any::<&lib::value::certificate::Request>(), any::<Option<&lib::value::object::ObjectKey>>(), any::<Option<&str>>(), any::<lib::value::certificate::Writes>(), any::<&[lib::world::observed::Conflict]>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Option<lib::value::certificate::Handshake> = T::handshake(any::<&T>(), any::<usize>(), any::<lib::value::certificate::Side>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<lib::value::member::Status, lib::engine::execute::Failure> = T::status(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<lib::value::member::Membership, lib::engine::execute::Failure> = T::members(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<lib::value::member::Membership, lib::engine::execute::Failure> = T::members_applied(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<Vec<lib::value::member::Alarm>, lib::engine::execute::Failure> = T::alarms(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<lib::value::member::DataHash, lib::engine::execute::Failure> = T::hash(any::<&T>(), any::<usize>(), any::<i64>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::change(any::<&T>(), any::<usize>(), any::<&lib::clients::etcd::Change>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::change_auth(any::<&T>(), any::<usize>(), any::<&lib::value::access::Change>(), any::<Option<&lib::value::access::SecretVersion>>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::send_snapshot(any::<&T>(), any::<&lib::value::object::ObjectKey>(), any::<&lib::plan::SnapshotFile>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::mark_stopped(any::<&T>(), any::<&lib::value::object::ObjectKey>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: lib::value::object::Object = T::with_room(any::<&T>(), any::<lib::value::object::Object>(), any::<&lib::plan::SnapshotFile>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Option<lib::value::object::Object> = T::fetching(any::<&T>(), any::<&lib::value::object::Object>(), any::<&lib::plan::SnapshotFile>()); } }
{ async fn check<T: lib::engine::execute::World>() { let _: Option<lib::value::transfer::Transfer> = T::transfer_in(any::<&T>(), any::<&lib::value::object::ObjectKey>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<lib::world::observed::journal::Snapshot, lib::engine::execute::Failure> = T::snapshot(any::<&T>(), any::<usize>(), any::<lib::backup::snapshot::Confirmed>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<lib::engine::execute::OnVolume, lib::engine::execute::Failure> = T::read_volume(any::<&T>(), any::<&lib::value::object::Object>(), any::<lib::value::member::Id>(), any::<i64>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<Vec<lib::value::member::Id>, lib::engine::execute::Failure> = T::marked_removed(any::<&T>(), any::<usize>(), any::<&[lib::value::member::Id]>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<lib::world::observed::Journal, lib::engine::execute::Failure> = T::journal(any::<&T>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::write_journal(any::<&T>(), any::<&lib::world::observed::Journal>()).await; } }
{ async fn check<T: lib::engine::execute::World>() { let _: Result<(), lib::engine::execute::Failure> = T::hold_lock(any::<&T>()).await; } }
let _: lib::report::Report = lib::engine::execute::execute(any::<&lib::plan::Plan>(), any::<&lib::desired::Names>(), any::<&lib::engine::execute::LiveWorld>(), any::<&lib::engine::execute::Options>(), any::<&lib::engine::execute::Stop>(), any::<&mut _>()).await;
let _: Result<(), lib::engine::execute::Failure> = lib::engine::execute::finished(any::<&lib::engine::execute::LiveWorld>()).await;
{ use lib::engine::guard; }
let _: lib::engine::guard::Ended = lib::engine::guard::Ended::Completed;
let _: lib::engine::guard::Ended = lib::engine::guard::Ended::Yielded;
if let lib::engine::guard::Ended::Disturbed { 0: it, .. } = any::<lib::engine::guard::Ended>() { let _: String = it; }
if let lib::engine::guard::Ended::Failed { 0: it, .. } = any::<lib::engine::guard::Ended>() { let _: String = it; }
let _: &str = <lib::engine::guard::Ended>::label(any::<&lib::engine::guard::Ended>());
implements!(lib::engine::guard::Ended: Clone, Debug, Eq, PartialEq);
let _: lib::engine::guard::Ended = lib::engine::guard::carry_out(any::<&lib::plan::guard::Task>(), any::<&lib::desired::Names>(), any::<&lib::engine::execute::LiveWorld>(), any::<&str>(), any::<&lib::engine::execute::Stop>(), any::<&mut _>()).await;
{ use lib::engine::handle; }
let _: Result<lib::world::observed::guard::Pause, lib::cluster::Error> = <lib::engine::handle::Handle>::pause_guard(any::<&lib::engine::handle::Handle>(), any::<&lib::desired::Names>(), any::<_>()).await;
let _: Result<(Vec<lib::value::repair::Repair>, Option<lib::world::observed::guard::Pause>), lib::cluster::Error> = <lib::engine::handle::Handle>::resume_guard(any::<&lib::engine::handle::Handle>(), any::<&lib::desired::Names>()).await;
let _: Result<lib::engine::handle::Handle, lib::cluster::Error> = <lib::engine::handle::Handle>::connect(any::<&lib::cluster::Connect>(), any::<lib::cluster::Clock>()).await;
let _: lib::engine::handle::Handle = <lib::engine::handle::Handle>::with_snapshots_in(any::<lib::engine::handle::Handle>(), any::<Option<PathBuf>>());
let _: lib::engine::handle::Handle = <lib::engine::handle::Handle>::sharing(any::<lib::engine::handle::Handle>(), any::<&lib::cluster::Answers>());
let _: Timestamp = <lib::engine::handle::Handle>::now(any::<&lib::engine::handle::Handle>());
let _: &str = <lib::engine::handle::Handle>::who(any::<&lib::engine::handle::Handle>());
let _: lib::cluster::Reader = <lib::engine::handle::Handle>::reader(any::<&lib::engine::handle::Handle>());
let _: lib::cluster::Writer = <lib::engine::handle::Handle>::writer(any::<&lib::engine::handle::Handle>());
let _: Result<lib::engine::observe::Planned, lib::cluster::Error> = <lib::engine::handle::Handle>::plan(any::<&lib::engine::handle::Handle>(), any::<&lib::engine::stack_file::StackFile>(), any::<&lib::plan::Intent>()).await;
let _: Result<lib::engine::handle::Proposal, lib::engine::handle::NotReady> = <lib::engine::handle::Handle>::propose(any::<&lib::engine::handle::Handle>(), any::<&lib::engine::stack_file::StackFile>(), any::<lib::plan::Intent>(), any::<Option<&lib::plan::Approval>>()).await;
let _: Result<lib::report::Report, lib::engine::apply::Refused> = <lib::engine::handle::Handle>::apply(any::<&lib::engine::handle::Handle>(), any::<&lib::engine::handle::Ready>(), any::<&lib::engine::handle::Settings>(), any::<&lib::engine::execute::Stop>(), any::<&mut _>()).await;
implements!(lib::engine::handle::Handle: Clone);
if let lib::engine::handle::NotReady::Cluster { 0: it, .. } = any::<lib::engine::handle::NotReady>() { let _: lib::cluster::Error = it; }
if let lib::engine::handle::NotReady::Clock { 0: it, .. } = any::<lib::engine::handle::NotReady>() { let _: String = it; }
let _: lib::engine::handle::NotReady = lib::engine::handle::NotReady::Unread;
if let lib::engine::handle::NotReady::NotApproved { 0: it, .. } = any::<lib::engine::handle::NotReady>() { let _: lib::plan::NotApproved = it; }
let _: lib::engine::handle::NotReady = lib::engine::handle::NotReady::Blocked;
if let lib::engine::handle::NotReady::NoSnapshot { 0: it, .. } = any::<lib::engine::handle::NotReady>() { let _: String = it; }
implements!(lib::engine::handle::NotReady: Debug, Display, Error);
let _: lib::engine::observe::Planned = any::<lib::engine::handle::Proposal>().planned;
let _: Result<Option<lib::engine::handle::Ready>, lib::engine::handle::NotReady> = <lib::engine::handle::Proposal>::ready(any::<lib::engine::handle::Proposal>());
let _: &lib::engine::observe::Planned = <lib::engine::handle::Ready>::planned(any::<&lib::engine::handle::Ready>());
let _: lib::report::Allowances = any::<lib::engine::handle::Settings>().allowances;
let _: Duration = any::<lib::engine::handle::Settings>().step_timeout;
let _: Duration = any::<lib::engine::handle::Settings>().lock_timeout;
let _: Option<PathBuf> = any::<lib::engine::handle::Settings>().snapshots;
implements!(lib::engine::handle::Settings: Clone, Debug);
{ use lib::engine::observe; }
let _: lib::plan::Plan = any::<lib::engine::observe::Planned>().plan;
let _: lib::desired::Desired = any::<lib::engine::observe::Planned>().desired;
let _: lib::world::observed::Observed = any::<lib::engine::observe::Planned>().observed;
let _: Option<lib::plan::Remedy> = <lib::engine::observe::Planned>::remedy(any::<&lib::engine::observe::Planned>(), any::<&lib::plan::Intent>(), any::<Timestamp>());
let _: Result<(), lib::cluster::Error> = lib::engine::observe::for_status(any::<&lib::cluster::Reader>(), any::<&mut lib::engine::observe::Planned>()).await;
let _: lib::engine::observe::Planned = lib::engine::observe::from_recording(any::<&lib::stack::Stack>(), any::<lib::world::observed::Observed>(), any::<&lib::plan::Intent>(), any::<Timestamp>(), any::<lib::plan::Against>());
let _: Result<lib::world::observed::Observed, lib::cluster::Error> = lib::engine::observe::glance(any::<&lib::cluster::Reader>(), any::<&lib::desired::Desired>()).await;
let _: Result<lib::world::observed::Observed, lib::cluster::Error> = lib::engine::observe::look(any::<&lib::cluster::Reader>(), any::<&lib::stack::Stack>()).await;
let _: Result<lib::engine::observe::Planned, lib::cluster::Error> = lib::engine::observe::observe(any::<&lib::cluster::Reader>(), any::<&lib::stack::Stack>(), any::<&lib::plan::Intent>(), any::<_>()).await;
let _: Result<String, String> = lib::engine::observe::stack_file_of(any::<&lib::cluster::Reader>(), any::<lib::cluster::TheirCluster>()).await;
let _: Result<lib::engine::observe::Planned, lib::cluster::Error> = lib::engine::observe::with_kept_defaults(any::<&lib::cluster::Reader>(), any::<&lib::stack::Stack>(), any::<&lib::plan::Intent>(), any::<_>()).await;
{ use lib::engine::stack_file; }
let _: String = any::<lib::engine::stack_file::StackFile>().file;
let _: String = any::<lib::engine::stack_file::StackFile>().text;
let _: lib::stack::Checked = any::<lib::engine::stack_file::StackFile>().checked;
let _: Result<lib::engine::stack_file::StackFile, lib::stack::Findings> = <lib::engine::stack_file::StackFile>::of(any::<&str>(), any::<&str>());
let _: lib::desired::Names = <lib::engine::stack_file::StackFile>::names(any::<&lib::engine::stack_file::StackFile>());
let _: lib::engine::observe::Planned = <lib::engine::stack_file::StackFile>::plan_offline(any::<&lib::engine::stack_file::StackFile>(), any::<lib::world::observed::Observed>(), any::<&lib::plan::Intent>(), any::<Timestamp>(), any::<lib::plan::Against>());
implements!(lib::engine::stack_file::StackFile: Clone, Debug);
}

async fn output() {
{ use lib::output; }
{ use lib::output::plan_file; }
{ use lib::output::plan_file::Content; }
{ use lib::output::plan_file::FORMAT_VERSION; }
{ use lib::output::plan_file::Made; }
{ use lib::output::plan_file::Saved; }
{ use lib::output::plan_file::Unreadable; }
{ use lib::output::render; }
let _: &str = any::<lib::output::render::About>().file;
let _: &lib::report::Allowances = any::<lib::output::render::About>().permissions;
let _: Option<&lib::report::Unfinished> = any::<lib::output::render::About>().unfinished;
implements!(lib::output::render::About: Clone, Copy, Debug, Eq, PartialEq);
let _: lib::output::render::Detail = lib::output::render::Detail::Counted;
let _: lib::output::render::Detail = lib::output::render::Detail::Listed;
let _: lib::output::render::Detail = lib::output::render::Detail::Whole;
let _: lib::output::render::Detail = <lib::output::render::Detail>::asked(any::<u8>());
implements!(lib::output::render::Detail: Clone, Copy, Debug, Eq, Ord, PartialEq);
if let lib::output::render::Hint::File { whole_digest: it, .. } = any::<lib::output::render::Hint>() { let _: bool = it; }
if let lib::output::render::Hint::File { target: it, .. } = any::<lib::output::render::Hint>() { let _: &str = it; }
if let lib::output::render::Hint::File { asked: it, .. } = any::<lib::output::render::Hint>() { let _: &[String] = it; }
if let lib::output::render::Hint::Saved { target: it, .. } = any::<lib::output::render::Hint>() { let _: &str = it; }
implements!(lib::output::render::Hint: Clone, Copy, Debug, Eq, PartialEq);
let _: usize = any::<lib::output::render::Limit>().most;
let _: lib::output::render::Unit = any::<lib::output::render::Limit>().unit;
let _: &lib::output::render::Limit = &<lib::output::render::Limit>::GITHUB;
let _: &lib::output::render::Limit = &<lib::output::render::Limit>::GITLAB;
let _: &lib::output::render::Limit = &<lib::output::render::Limit>::STEP_SUMMARY;
let _: &lib::output::render::Limit = &<lib::output::render::Limit>::NONE;
let _: usize = <lib::output::render::Limit>::length(any::<lib::output::render::Limit>(), any::<&str>());
let _: bool = <lib::output::render::Limit>::holds(any::<lib::output::render::Limit>(), any::<&str>());
let _: lib::output::render::Limit = <lib::output::render::Limit>::after(any::<lib::output::render::Limit>(), any::<&str>());
implements!(lib::output::render::Limit: Clone, Copy, Debug, Eq, PartialEq);
let _: Option<&str> = any::<lib::output::render::Links>().head;
let _: Option<&str> = any::<lib::output::render::Links>().base;
let _: Option<&str> = any::<lib::output::render::Links>().run;
let _: Option<&str> = any::<lib::output::render::Links>().plans;
implements!(lib::output::render::Links: Clone, Copy, Debug, Default, Eq, PartialEq);
let _: lib::output::render::Lock = lib::output::render::Lock::Waiting;
let _: lib::output::render::Lock = lib::output::render::Lock::Held;
let _: lib::output::render::Lock = lib::output::render::Lock::Lost;
implements!(lib::output::render::Lock: Clone, Copy, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::output::render::Markdown>().text;
let _: bool = any::<lib::output::render::Markdown>().truncated;
implements!(lib::output::render::Markdown: Clone, Debug, Eq, PartialEq);
let _: &str = any::<lib::output::render::News>().symbol;
let _: String = any::<lib::output::render::News>().words;
let _: Option<String> = any::<lib::output::render::News>().detail;
let _: Vec<String> = any::<lib::output::render::News>().lines;
let _: bool = any::<lib::output::render::News>().stopped;
let _: bool = any::<lib::output::render::News>().holds;
implements!(lib::output::render::News: Clone, Debug, Eq, PartialEq);
let _: bool = any::<lib::output::render::Style>().color;
let _: usize = any::<lib::output::render::Style>().width;
let _: String = <lib::output::render::Style>::good(any::<&lib::output::render::Style>(), any::<&str>());
let _: String = <lib::output::render::Style>::mind(any::<&lib::output::render::Style>(), any::<&str>());
let _: String = <lib::output::render::Style>::bad(any::<&lib::output::render::Style>(), any::<&str>());
let _: String = <lib::output::render::Style>::bold(any::<&lib::output::render::Style>(), any::<&str>());
let _: String = <lib::output::render::Style>::dim(any::<&lib::output::render::Style>(), any::<&str>());
let _: String = <lib::output::render::Style>::wrap(any::<&lib::output::render::Style>(), any::<&str>(), any::<usize>(), any::<&str>());
let _: String = <lib::output::render::Style>::join(any::<&lib::output::render::Style>(), any::<usize>(), any::<&[String]>());
implements!(lib::output::render::Style: Clone, Copy, Debug, Eq, PartialEq);
let _: &lib::saved::Saved = any::<lib::output::render::Told>().saved;
let _: Option<lib::output::render::News> = any::<lib::output::render::Told>().news;
implements!(lib::output::render::Told: Clone, Debug);
let _: lib::output::render::Unit = lib::output::render::Unit::Characters;
let _: lib::output::render::Unit = lib::output::render::Unit::Bytes;
implements!(lib::output::render::Unit: Clone, Copy, Debug, Eq, PartialEq);
let _: lib::output::render::About = any::<lib::output::render::View>().about;
let _: lib::output::render::Detail = any::<lib::output::render::View>().detail;
let _: bool = any::<lib::output::render::View>().made_namespace;
let _: Option<lib::output::render::Hint> = any::<lib::output::render::View>().hint;
implements!(lib::output::render::View: Clone, Copy, Debug, Eq, PartialEq);
let _: Vec<String> = lib::output::render::asked(any::<&lib::plan::Intent>());
let _: Vec<lib::output::render::Told> = lib::output::render::by_danger(any::<&[lib::output::render::Told]>());
let _: String = lib::output::render::cluster_down(any::<Option<lib::report::WayBack>>(), any::<&str>(), any::<lib::output::render::Style>());
let _: String = lib::output::render::clusters_html(any::<&[(&str, Result<&lib::report::status::ClusterStatus, String>)]>(), any::<Timestamp>());
let _: String = lib::output::render::count(any::<usize>(), any::<&str>());
let _: String = lib::output::render::drift(any::<&str>(), any::<&lib::report::LastApply>(), any::<&lib::plan::Drift>(), any::<lib::output::render::Style>());
let _: Value = lib::output::render::drift_json(any::<&str>(), any::<&str>(), any::<&lib::report::LastApply>(), any::<&lib::plan::Drift>());
let _: Option<String> = lib::output::render::event(any::<&lib::report::Event>(), any::<lib::output::render::Style>());
let _: Value = lib::output::render::event_json(any::<&lib::report::Event>(), any::<Duration>(), any::<Timestamp>());
let _: Value = lib::output::render::events_schema();
let _: String = lib::output::render::history(any::<&lib::report::History>(), any::<lib::output::render::Style>());
let _: Value = lib::output::render::json(any::<&lib::plan::Plan>(), any::<lib::output::render::About>());
let _: Value = lib::output::render::json_without_drift(any::<&str>(), any::<&[Value]>());
let _: Value = lib::output::render::json_without_plan(any::<&str>(), any::<&[Value]>());
{ use lib::output::render::live; }
let _: String = lib::output::render::live::members(any::<&[lib::report::status::MemberStatus]>(), any::<Duration>(), any::<lib::output::render::Style>());
let _: String = lib::output::render::live::redraw(any::<&str>(), any::<usize>(), any::<usize>());
let _: String = lib::output::render::live::step(any::<&str>(), any::<Option<&str>>(), any::<Duration>(), any::<lib::output::render::Style>());
let _: String = lib::output::render::live::transfer(any::<&lib::value::transfer::Transfer>(), any::<lib::output::render::Style>());
let _: Value = lib::output::render::lock_json(any::<lib::output::render::Lock>(), any::<&str>(), any::<Timestamp>());
let _: lib::output::render::Markdown = lib::output::render::markdown(any::<&[lib::output::render::Told]>(), any::<&lib::output::render::Links>(), any::<lib::output::render::Limit>());
let _: String = lib::output::render::mismatch(any::<lib::report::Approved>(), any::<&lib::plan::Plan>(), any::<lib::output::render::Style>());
let _: String = lib::output::render::padded(any::<&str>(), any::<usize>());
let _: String = lib::output::render::plain(any::<&str>());
let _: String = lib::output::render::plan(any::<&lib::plan::Plan>(), any::<lib::output::render::View>(), any::<lib::output::render::Style>());
let _: Vec<Value> = lib::output::render::planned_json(any::<&lib::plan::Plan>(), any::<lib::output::render::About>(), any::<Timestamp>());
let _: String = lib::output::render::plans_html(any::<&[lib::saved::Saved]>(), any::<Timestamp>());
let _: String = lib::output::render::prometheus(any::<&[lib::report::metrics::Sample]>());
let _: String = lib::output::render::quoted(any::<&str>());
{ use lib::output::render::reasons; }
let _: String = lib::output::render::remedy(any::<&lib::plan::Remedy>(), any::<&str>(), any::<lib::output::render::Style>());
let _: String = lib::output::render::report(any::<&lib::report::Report>(), any::<Option<lib::plan::Ending>>(), any::<&str>(), any::<lib::output::render::Style>());
let _: Vec<Value> = lib::output::render::report_json(any::<&lib::report::Report>(), any::<&lib::plan::Plan>(), any::<Timestamp>());
let _: Value = lib::output::render::schema();
let _: String = lib::output::render::size(any::<u64>());
let _: String = lib::output::render::status(any::<&lib::report::status::ClusterStatus>(), any::<&str>(), any::<lib::output::render::Style>());
let _: String = lib::output::render::statuses(any::<&[(&str, Result<&lib::report::status::ClusterStatus, String>)]>(), any::<lib::output::render::Style>());
let _: Value = lib::output::render::stopped_json(any::<&str>(), any::<&str>(), any::<Option<&str>>(), any::<Timestamp>());
let _: String = lib::output::render::summary(any::<&[(&str, Result<&lib::plan::Plan, String>)]>(), any::<&lib::report::Allowances>(), any::<lib::output::render::Style>());
let _: String = lib::output::render::target(any::<&str>(), any::<Option<&str>>(), any::<Option<&Path>>());
let _: String = lib::output::render::transfer(any::<&lib::value::transfer::Transfer>());
let _: Value = lib::output::render::version_json(any::<Timestamp>());
let _: String = lib::output::render::when(any::<Timestamp>());
}

async fn plan() {
if let lib::plan::Action::CreateNamespace { object: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::Issue { object: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::Issue { request: it, .. } = any::<lib::plan::Action>() { let _: lib::value::certificate::Request = it; }
if let lib::plan::Action::Issue { authority: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::value::object::ObjectKey> = it; }
if let lib::plan::Action::Issue { writes: it, .. } = any::<lib::plan::Action>() { let _: lib::value::certificate::Writes = it; }
if let lib::plan::Action::Issue { take: it, .. } = any::<lib::plan::Action>() { let _: Vec<lib::world::observed::Conflict> = it; }
if let lib::plan::Action::Apply { object: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::Apply { take: it, .. } = any::<lib::plan::Action>() { let _: Vec<lib::world::observed::Conflict> = it; }
if let lib::plan::Action::Adopt { object: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::Adopt { from: it, .. } = any::<lib::plan::Action>() { let _: Vec<lib::value::field::takeover::Predecessor> = it; }
if let lib::plan::Action::RemoveField { key: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::ObjectKey = it; }
if let lib::plan::Action::AdoptCluster { cluster_id: it, .. } = any::<lib::plan::Action>() { let _: lib::value::member::Id = it; }
if let lib::plan::Action::TakeOutOfRelease { namespace: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::TakeOutOfRelease { release: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::TakeOutOfRelease { objects: it, .. } = any::<lib::plan::Action>() { let _: BTreeSet<String> = it; }
if let lib::plan::Action::ReadVolumes { pods: it, .. } = any::<lib::plan::Action>() { let _: BTreeMap<String, lib::value::object::Object> = it; }
if let lib::plan::Action::ReadVolumes { after_survivors: it, .. } = any::<lib::plan::Action>() { let _: bool = it; }
if let lib::plan::Action::ReadVolumes { newest: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::plan::NewestSnapshot> = it; }
if let lib::plan::Action::RemoveMember { id: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::value::member::Id> = it; }
if let lib::plan::Action::Delete { key: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::ObjectKey = it; }
if let lib::plan::Action::StopMembers { object: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::StopMembers { take: it, .. } = any::<lib::plan::Action>() { let _: Vec<lib::world::observed::Conflict> = it; }
if let lib::plan::Action::StageSnapshot { snapshot: it, .. } = any::<lib::plan::Action>() { let _: lib::plan::SnapshotFile = it; }
if let lib::plan::Action::StageSnapshot { pod: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::Restore { claim: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::Restore { pod: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::Release { key: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::ObjectKey = it; }
if let lib::plan::Action::DeleteNamespace { key: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::ObjectKey = it; }
if let lib::plan::Action::Orphan { key: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::ObjectKey = it; }
if let lib::plan::Action::Grow { size: it, .. } = any::<lib::plan::Action>() { let _: lib::value::quantity::Quantity = it; }
if let lib::plan::Action::ProtectClaim { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::ProtectClaim { claim: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::CreatePod { claim: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::CreatePod { pod: it, .. } = any::<lib::plan::Action>() { let _: lib::value::object::Object = it; }
if let lib::plan::Action::ChangeAuth { change: it, .. } = any::<lib::plan::Action>() { let _: lib::value::access::Change = it; }
if let lib::plan::Action::ChangeAuth { password: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::value::access::SecretVersion> = it; }
if let lib::plan::Action::RecordMember { claim: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::value::object::Object> = it; }
let _: String = any::<lib::plan::Approval>().digest;
let _: Option<lib::plan::SavedApproval> = any::<lib::plan::Approval>().saved;
implements!(lib::plan::Approval: Clone, Debug);
let _: BTreeMap<lib::value::object::ObjectKey, String> = any::<lib::plan::Basis>().objects;
let _: BTreeMap<lib::value::object::ObjectKey, String> = any::<lib::plan::Basis>().foreign;
let _: lib::value::object::ObjectKey = any::<lib::plan::Change>().key;
let _: Vec<lib::value::field::takeover::Predecessor> = any::<lib::plan::Change>().adopting;
let _: Vec<lib::value::object::Named> = any::<lib::plan::Consent>().delete;
let _: lib::value::object::ObjectKey = any::<lib::plan::Contested>().object;
if let lib::plan::Cost::Deletion { object: it, .. } = any::<lib::plan::Cost>() { let _: lib::value::object::Named = it; }
let _: Vec<lib::value::object::ObjectKey> = any::<lib::plan::Drift>().gone;
let _: Vec<lib::value::member::Member> = any::<lib::plan::Drift>().added;
let _: lib::value::object::ObjectKey = any::<lib::plan::Drifted>().object;
let _: &lib::plan::Ending = &<lib::plan::Ending>::Forget;
let _: lib::value::member::Id = any::<lib::plan::Etcd>().cluster_id;
let _: Vec<lib::value::member::Member> = any::<lib::plan::Etcd>().members;
let _: Vec<lib::value::member::Alarm> = any::<lib::plan::Etcd>().alarms;
let _: &&str = &<lib::plan::Fact>::COMMAND;
let _: lib::value::object::ObjectKey = any::<lib::plan::Foreign>().key;
let _: lib::value::field::Owned = <lib::plan::Foreign>::owned(any::<&lib::plan::Foreign>());
{ use lib::plan::Guard; }
let _: BTreeSet<lib::value::certificate::Side> = any::<lib::plan::Intent>().rotate;
let _: bool = any::<lib::plan::Intent>().allow_new_certificates;
let _: BTreeSet<lib::value::member::Id> = any::<lib::plan::Intent>().remove;
let _: BTreeSet<lib::value::field::Owned> = any::<lib::plan::Intent>().take;
let _: BTreeSet<lib::value::object::Named> = any::<lib::plan::Intent>().adopt;
let _: BTreeSet<lib::value::object::Named> = any::<lib::plan::Intent>().delete;
let _: bool = any::<lib::plan::Intent>().stop_first;
let _: Option<lib::plan::Scope> = any::<lib::plan::Intent>().scope;
let _: Option<&lib::world::observed::journal::Run> = <lib::plan::Intent>::unfinished_run(any::<&lib::plan::Intent>(), any::<&lib::world::observed::Live>());
let _: bool = <lib::plan::Intent>::repeats(any::<&lib::plan::Intent>(), any::<&lib::world::observed::Intended>());
let _: Option<&lib::world::observed::journal::Run> = <lib::plan::Intent>::goes_on_with(any::<&lib::plan::Intent>(), any::<&lib::world::observed::Live>());
let _: BTreeSet<lib::value::object::Named> = any::<lib::plan::Needs>().delete;
let _: String = any::<lib::plan::NewestSnapshot>().path;
let _: i64 = any::<lib::plan::NewestSnapshot>().revision;
implements!(lib::plan::NewestSnapshot: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::plan::NotApproved::OtherCluster { approved: it, .. } = any::<lib::plan::NotApproved>() { let _: String = it; }
if let lib::plan::NotApproved::OtherCluster { found: it, .. } = any::<lib::plan::NotApproved>() { let _: String = it; }
if let lib::plan::NotApproved::CarriedOut { who: it, .. } = any::<lib::plan::NotApproved>() { let _: String = it; }
if let lib::plan::NotApproved::CarriedOut { at: it, .. } = any::<lib::plan::NotApproved>() { let _: Timestamp = it; }
let _: lib::plan::NotApproved = lib::plan::NotApproved::Changed;
if let lib::plan::NotApproved::Added { 0: it, .. } = any::<lib::plan::NotApproved>() { let _: Vec<String> = it; }
implements!(lib::plan::NotApproved: Clone, Debug, Eq, PartialEq);
let _: lib::world::observed::Target = any::<lib::plan::Plan>().target;
let _: Vec<lib::value::object::ObjectKey> = any::<lib::plan::Plan>().unchanged;
let _: Option<lib::value::member::Id> = any::<lib::plan::Plan>().recorded;
let _: lib::world::observed::Intended = any::<lib::plan::Plan>().intended;
let _: Option<lib::world::observed::journal::Snapshot> = any::<lib::plan::Plan>().saved;
let _: lib::world::observed::Inventory = any::<lib::plan::Plan>().inventory;
let _: lib::world::observed::guard::GuardRecord = any::<lib::plan::Plan>().guard;
let _: Vec<lib::world::observed::Unread> = any::<lib::plan::Plan>().unread;
let _: lib::plan::Precondition = lib::plan::Precondition::NeverFounded;
if let lib::plan::Precondition::Replicas { one_of: it, .. } = any::<lib::plan::Precondition>() { let _: Vec<usize> = it; }
if let lib::plan::Precondition::Listed { peer_url: it, .. } = any::<lib::plan::Precondition>() { let _: String = it; }
if let lib::plan::Precondition::ClaimAbsent { ordinal: it, .. } = any::<lib::plan::Precondition>() { let _: usize = it; }
let _: lib::plan::Precondition = lib::plan::Precondition::SameFoundingClaim;
let _: lib::plan::Precondition = lib::plan::Precondition::VotersHealthy;
if let lib::plan::Precondition::PeersSpeak { tls: it, .. } = any::<lib::plan::Precondition>() { let _: bool = it; }
if let lib::plan::Precondition::Accepts { side: it, .. } = any::<lib::plan::Precondition>() { let _: lib::value::certificate::Side = it; }
if let lib::plan::Precondition::Accepts { authority: it, .. } = any::<lib::plan::Precondition>() { let _: String = it; }
if let lib::plan::Precondition::NotListed { peer_url: it, .. } = any::<lib::plan::Precondition>() { let _: String = it; }
if let lib::plan::Precondition::ClaimIsNot { ordinal: it, .. } = any::<lib::plan::Precondition>() { let _: usize = it; }
if let lib::plan::Precondition::ClaimIsNot { uid: it, .. } = any::<lib::plan::Precondition>() { let _: String = it; }
if let lib::plan::Precondition::Removable { peer_url: it, .. } = any::<lib::plan::Precondition>() { let _: String = it; }
if let lib::plan::Precondition::StillDown { ordinal: it, .. } = any::<lib::plan::Precondition>() { let _: usize = it; }
if let lib::plan::Precondition::MayRestart { ordinal: it, .. } = any::<lib::plan::Precondition>() { let _: usize = it; }
if let lib::plan::Precondition::MayRestart { full: it, .. } = any::<lib::plan::Precondition>() { let _: bool = it; }
if let lib::plan::Precondition::MayRestart { unreachable: it, .. } = any::<lib::plan::Precondition>() { let _: bool = it; }
if let lib::plan::Precondition::MayPause { ordinal: it, .. } = any::<lib::plan::Precondition>() { let _: usize = it; }
if let lib::plan::Precondition::RecordedClaims { ordinals: it, .. } = any::<lib::plan::Precondition>() { let _: Vec<usize> = it; }
if let lib::plan::Precondition::ClaimsStay { ordinals: it, .. } = any::<lib::plan::Precondition>() { let _: Vec<usize> = it; }
let _: lib::plan::Precondition = lib::plan::Precondition::SameData;
if let lib::plan::Precondition::SnapshotStaged { pod: it, .. } = any::<lib::plan::Precondition>() { let _: lib::value::object::ObjectKey = it; }
let _: lib::plan::Precondition = lib::plan::Precondition::NobodyMarkedRemoved;
let _: lib::plan::Precondition = lib::plan::Precondition::NothingOfOthers;
if let lib::plan::Precondition::SetByNobodyElse { key: it, .. } = any::<lib::plan::Precondition>() { let _: lib::value::object::ObjectKey = it; }
if let lib::plan::Precondition::SetByThese { key: it, .. } = any::<lib::plan::Precondition>() { let _: lib::value::object::ObjectKey = it; }
if let lib::plan::Precondition::SetByThese { these: it, .. } = any::<lib::plan::Precondition>() { let _: Vec<lib::value::field::takeover::Predecessor> = it; }
let _: lib::plan::Precondition = lib::plan::Precondition::Sealed;
if let lib::plan::Precondition::FirstListed { members: it, .. } = any::<lib::plan::Precondition>() { let _: usize = it; }
if let lib::plan::Precondition::NoOtherLearner { peer_url: it, .. } = any::<lib::plan::Precondition>() { let _: String = it; }
implements!(lib::plan::Precondition: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::plan::Remedy::Apply { flags: it, .. } = any::<lib::plan::Remedy>() { let _: Vec<String> = it; }
if let lib::plan::Remedy::Apply { purpose: it, .. } = any::<lib::plan::Remedy>() { let _: String = it; }
if let lib::plan::Remedy::Kubectl { arguments: it, .. } = any::<lib::plan::Remedy>() { let _: Vec<String> = it; }
if let lib::plan::Remedy::Kubectl { purpose: it, .. } = any::<lib::plan::Remedy>() { let _: String = it; }
if let lib::plan::Remedy::Edit { set: it, .. } = any::<lib::plan::Remedy>() { let _: BTreeMap<String, String> = it; }
if let lib::plan::Remedy::Edit { purpose: it, .. } = any::<lib::plan::Remedy>() { let _: String = it; }
if let lib::plan::Remedy::ByHand { what: it, .. } = any::<lib::plan::Remedy>() { let _: String = it; }
if let lib::plan::Remedy::NoCopy { what: it, .. } = any::<lib::plan::Remedy>() { let _: String = it; }
implements!(lib::plan::Remedy: Clone, Debug, Eq, PartialEq, Serialize);
if let lib::plan::Restore::Snapshot { contents: it, .. } = any::<lib::plan::Restore>() { let _: lib::value::member::Contents = it; }
let _: bool = <lib::plan::Restore>::is(any::<&lib::plan::Restore>(), any::<&lib::world::observed::journal::Source>());
let _: lib::world::observed::Target = any::<lib::plan::SavedApproval>().target;
let _: Option<Timestamp> = any::<lib::plan::SavedApproval>().last_run;
implements!(lib::plan::SavedApproval: Clone, Debug);
let _: lib::world::observed::guard::Proofs = any::<lib::plan::Scope>().repairs;
let _: Option<usize> = any::<lib::plan::Scope>().recreate;
implements!(lib::plan::Scope: Clone, Debug, Default, Eq, PartialEq);
let _: Vec<lib::plan::Precondition> = any::<lib::plan::Step>().before;
if let lib::plan::Wait::Grown { size: it, .. } = any::<lib::plan::Wait>() { let _: lib::value::quantity::Quantity = it; }
if let lib::plan::Wait::Presents { side: it, .. } = any::<lib::plan::Wait>() { let _: lib::value::certificate::Side = it; }
let _: Vec<lib::value::object::Object> = lib::plan::adoptions(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Live>(), any::<&lib::plan::Intent>());
let _: Option<BTreeMap<lib::value::object::ObjectKey, lib::world::observed::Proposal>> = lib::plan::as_applied(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Live>());
let _: i64 = lib::plan::days_left(any::<&lib::value::certificate::Facts>(), any::<Timestamp>());
let _: BTreeSet<lib::value::object::Kind> = lib::plan::deletes(any::<&lib::plan::Plan>());
let _: lib::plan::Drift = lib::plan::drift(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Observed>(), any::<Timestamp>());
let _: BTreeSet<lib::world::observed::Conflict> = lib::plan::forces(any::<&lib::plan::Plan>(), any::<&lib::value::object::ObjectKey>());
{ use lib::plan::guard; }
let _: Option<lib::plan::guard::Task> = any::<lib::plan::guard::Decision>().task;
let _: Option<lib::plan::guard::Inactive> = any::<lib::plan::guard::Decision>().inactive;
let _: BTreeSet<lib::value::repair::Repair> = any::<lib::plan::guard::Decision>().needed;
let _: BTreeSet<lib::plan::guard::Notice> = any::<lib::plan::guard::Decision>().notices;
let _: Option<Timestamp> = any::<lib::plan::guard::Decision>().again_at;
let _: bool = any::<lib::plan::guard::Decision>().is_calm;
implements!(lib::plan::guard::Decision: Clone, Debug, Default);
let _: lib::plan::guard::Inactive = lib::plan::guard::Inactive::Unreadable;
let _: lib::plan::guard::Inactive = lib::plan::guard::Inactive::Mandate;
let _: lib::plan::guard::Inactive = lib::plan::guard::Inactive::Forbidden;
let _: lib::plan::guard::Inactive = lib::plan::guard::Inactive::Unreachable;
let _: lib::plan::guard::Inactive = lib::plan::guard::Inactive::Paused;
let _: lib::plan::guard::Inactive = lib::plan::guard::Inactive::RunInProgress;
let _: lib::plan::guard::Inactive = lib::plan::guard::Inactive::RunUnfinished;
let _: lib::plan::guard::Inactive = lib::plan::guard::Inactive::NoCluster;
let _: &str = <lib::plan::guard::Inactive>::label(any::<lib::plan::guard::Inactive>());
implements!(lib::plan::guard::Inactive: Clone, Copy, Debug, Eq, PartialEq);
let _: lib::plan::guard::Reason = any::<lib::plan::guard::Notice>().reason;
let _: Option<lib::value::repair::Repair> = any::<lib::plan::guard::Notice>().repair;
let _: String = any::<lib::plan::guard::Notice>().message;
let _: lib::plan::guard::Notice = <lib::plan::guard::Notice>::about(any::<lib::plan::guard::Reason>(), any::<lib::value::repair::Repair>(), any::<&str>());
let _: lib::plan::guard::Notice = <lib::plan::guard::Notice>::stood_down(any::<String>());
let _: bool = <lib::plan::guard::Notice>::is_good_news(any::<&lib::plan::guard::Notice>());
implements!(lib::plan::guard::Notice: Clone, Debug, Eq, Ord, PartialEq);
let _: lib::plan::guard::Reason = lib::plan::guard::Reason::RepairNeeded;
let _: lib::plan::guard::Reason = lib::plan::guard::Reason::ScaleRefused;
let _: lib::plan::guard::Reason = lib::plan::guard::Reason::RepairStarted;
let _: lib::plan::guard::Reason = lib::plan::guard::Reason::RepairCompleted;
let _: lib::plan::guard::Reason = lib::plan::guard::Reason::RepairFailed;
let _: lib::plan::guard::Reason = lib::plan::guard::Reason::RepairBlocked;
let _: lib::plan::guard::Reason = lib::plan::guard::Reason::BreakerOpened;
let _: lib::plan::guard::Reason = lib::plan::guard::Reason::GuardStoodDown;
implements!(lib::plan::guard::Reason: Clone, Copy, Debug, Display, Eq, Ord, PartialEq);
if let lib::plan::guard::Task::Repair { 0: it, .. } = any::<lib::plan::guard::Task>() { let _: lib::world::observed::guard::Proofs = it; }
if let lib::plan::guard::Task::Repair { 1: it, .. } = any::<lib::plan::guard::Task>() { let _: Box<lib::plan::Plan> = it; }
if let lib::plan::guard::Task::OpenBreaker { 0: it, .. } = any::<lib::plan::guard::Task>() { let _: lib::value::repair::Repair = it; }
if let lib::plan::guard::Task::OpenBreaker { 1: it, .. } = any::<lib::plan::guard::Task>() { let _: String = it; }
implements!(lib::plan::guard::Task: Clone, Debug);
implements!(lib::plan::guard::Waits: Clone, Debug, Default, Eq, PartialEq);
let _: lib::plan::guard::Decision = lib::plan::guard::decide(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Observed>(), any::<&mut lib::plan::guard::Waits>(), any::<Timestamp>());
let _: bool = lib::plan::is_left_of(any::<&lib::world::observed::journal::Run>(), any::<&lib::plan::Plan>(), any::<bool>());
let _: String = lib::plan::makers(any::<&[lib::value::field::takeover::Predecessor]>());
let _: bool = lib::plan::never_changes(any::<lib::value::object::Kind>(), any::<&str>());
{ use lib::plan::new_defaults; }
let _: bool = lib::plan::new_defaults::choose(any::<&mut lib::plan::Plan>(), any::<&lib::plan::Plan>());
let _: Option<lib::plan::Blocked> = lib::plan::new_defaults::needed_for_restore(any::<&lib::desired::Desired>());
let _: Option<lib::desired::Desired> = lib::plan::new_defaults::renewed(any::<&lib::desired::Desired>(), any::<&lib::desired::Desired>(), any::<&lib::plan::Plan>(), any::<&lib::world::observed::Live>(), any::<&lib::plan::Intent>());
let _: Option<String> = lib::plan::new_defaults::waiting(any::<&lib::desired::Desired>());
let _: lib::plan::Plan = lib::plan::offline(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Observed>(), any::<&lib::plan::Intent>(), any::<Timestamp>(), any::<lib::plan::Against>());
let _: lib::plan::Outlived = lib::plan::outlived(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Observed>(), any::<&BTreeMap<lib::value::certificate::Side, String>>(), any::<Timestamp>());
let _: bool = lib::plan::owes_snapshot(any::<&lib::world::observed::journal::Run>());
let _: bool = lib::plan::peers_are_as_mounted(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Live>());
let _: lib::plan::Plan = lib::plan::plan(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Observed>(), any::<&lib::plan::Intent>(), any::<Timestamp>());
let _: BTreeMap<lib::value::object::ObjectKey, lib::world::observed::Proposal> = lib::plan::predict(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Live>(), any::<&lib::plan::Intent>());
let _: Vec<lib::value::object::Object> = lib::plan::questions(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Live>());
let _: Option<lib::plan::Remedy> = lib::plan::remedy(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Observed>(), any::<&lib::plan::Plan>(), any::<Timestamp>());
let _: Option<String> = lib::plan::renamed(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Live>(), any::<fn(&str) -> bool>());
let _: Option<lib::value::object::Object> = lib::plan::restoring_pod(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Live>(), any::<&lib::plan::Intent>());
let _: bool = lib::plan::resumes(any::<&[String]>(), any::<&[String]>());
let _: Vec<String> = lib::plan::set_by_others(any::<&lib::value::object::Object>());
let _: lib::desired::Desired = lib::plan::settle(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Live>());
let _: Option<String> = lib::plan::stays_because(any::<&lib::value::object::Object>(), any::<&str>());
let _: bool = lib::plan::takes_claims_along(any::<&lib::value::object::Object>());
let _: Value = lib::plan::unknown(any::<&lib::plan::Plan>(), any::<&lib::value::object::ObjectKey>());
}

async fn report() {
let _: lib::report::Which<String> = any::<lib::report::Allowances>().data_loss;
let _: lib::report::Which<lib::value::object::Named> = any::<lib::report::Allowances>().delete;
let _: bool = any::<lib::report::Allowances>().downtime;
let _: bool = any::<lib::report::Allowances>().rollback;
let _: lib::plan::Consent = <lib::report::Allowances>::missing(any::<&lib::report::Allowances>(), any::<&lib::plan::Plan>());
let _: (Vec<String>, Vec<lib::value::object::Named>) = <lib::report::Allowances>::beside_the_plan(any::<&lib::report::Allowances>(), any::<&lib::plan::Plan>());
implements!(lib::report::Allowances: Clone, Debug, Default, Eq, PartialEq);
let _: lib::world::observed::journal::StepCount = any::<lib::report::Entry>().steps;
let _: Option<lib::world::observed::journal::Snapshot> = any::<lib::report::Entry>().snapshot;
let _: lib::world::observed::guard::Proofs = any::<lib::report::Entry>().repairs;
if let lib::report::Event::StepTransfer { number: it, .. } = any::<lib::report::Event>() { let _: usize = it; }
if let lib::report::Event::StepTransfer { transfer: it, .. } = any::<lib::report::Event>() { let _: lib::value::transfer::Transfer = it; }
if let lib::report::Event::StepNote { number: it, .. } = any::<lib::report::Event>() { let _: usize = it; }
if let lib::report::Event::StepNote { text: it, .. } = any::<lib::report::Event>() { let _: String = it; }
if let lib::report::Event::ClusterDown { way_back: it, .. } = any::<lib::report::Event>() { let _: Option<lib::report::WayBack> = it; }
{ use lib::report::Permissions; }
let _: lib::world::observed::journal::StepCount = any::<lib::report::Unfinished>().steps;
let _: lib::report::WayBack = lib::report::WayBack::Abandon;
let _: lib::report::WayBack = lib::report::WayBack::Previous;
implements!(lib::report::WayBack: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = lib::report::describe(any::<&lib::plan::Action>());
{ use lib::report::guard; }
let _: String = any::<lib::report::guard::GuardStatus>().namespace;
let _: String = any::<lib::report::guard::GuardStatus>().stack;
let _: lib::report::guard::GuardStatus = <lib::report::guard::GuardStatus>::new(any::<&str>(), any::<&str>());
let _: () = <lib::report::guard::GuardStatus>::observe(any::<&mut lib::report::guard::GuardStatus>(), any::<lib::desired::Desired>(), any::<lib::world::observed::Observed>(), any::<&lib::plan::guard::Decision>(), any::<Timestamp>());
let _: () = <lib::report::guard::GuardStatus>::stand_down(any::<&mut lib::report::guard::GuardStatus>(), any::<lib::plan::guard::Inactive>());
let _: () = <lib::report::guard::GuardStatus>::count(any::<&mut lib::report::guard::GuardStatus>(), any::<Empty<lib::value::repair::Repair>>(), any::<&str>());
let _: bool = <lib::report::guard::GuardStatus>::is_ready(any::<&lib::report::guard::GuardStatus>());
let _: Vec<lib::report::metrics::Sample> = <lib::report::guard::GuardStatus>::samples(any::<&lib::report::guard::GuardStatus>(), any::<Timestamp>());
implements!(lib::report::guard::GuardStatus: Clone, Debug);
let _: lib::report::History = lib::report::history(any::<&str>(), any::<&str>(), any::<&lib::world::observed::Journal>(), any::<Option<&lib::world::observed::LeaseHolder>>());
let _: Result<lib::report::LastApply, (String, &str)> = lib::report::last_apply(any::<&lib::world::observed::Lookup<(lib::world::observed::Journal, String)>>());
{ use lib::report::metrics; }
let _: &str = any::<lib::report::metrics::Metric>().name;
let _: &str = any::<lib::report::metrics::Metric>().help;
let _: &&[lib::report::metrics::Metric] = &<lib::report::metrics::Metric>::ALL;
implements!(lib::report::metrics::Metric: Clone, Copy, Debug, Eq, Ord, PartialEq);
let _: lib::report::metrics::Metric = any::<lib::report::metrics::Sample>().metric;
let _: Vec<(&str, String)> = any::<lib::report::metrics::Sample>().labels;
let _: f64 = any::<lib::report::metrics::Sample>().value;
implements!(lib::report::metrics::Sample: Clone, Debug, PartialEq);
let _: Vec<lib::report::metrics::Sample> = lib::report::metrics::of_stack(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Observed>());
let _: String = lib::report::run_summary(any::<&lib::plan::Plan>(), any::<bool>(), any::<Option<&str>>());
let _: Option<lib::value::member::Id> = any::<lib::report::status::ClusterStatus>().cluster_id;
let _: Vec<lib::value::member::Alarm> = any::<lib::report::status::ClusterStatus>().alarms;
let _: Option<lib::plan::Remedy> = any::<lib::report::status::ClusterStatus>().remedy;
let _: Option<lib::world::observed::KnownSnapshot> = any::<lib::report::status::ClusterStatus>().snapshot;
let _: Vec<String> = <lib::report::status::ClusterStatus>::describe_alarms(any::<&lib::report::status::ClusterStatus>());
let _: Option<lib::value::member::Id> = any::<lib::report::status::MemberStatus>().id;
let _: Option<lib::value::member::Role> = any::<lib::report::status::MemberStatus>().role;
let _: Option<Timestamp> = any::<lib::report::status::MemberStatus>().killed_for_memory;
let _: BTreeMap<lib::value::certificate::Side, lib::value::certificate::Handshake> = any::<lib::report::status::MemberStatus>().tls;
let _: Vec<lib::report::status::MemberStatus> = lib::report::status::members(any::<&lib::desired::Desired>(), any::<&lib::world::observed::Observed>());
let _: lib::report::status::ClusterStatus = lib::report::status::of(any::<&lib::plan::Plan>(), any::<&lib::desired::Desired>(), any::<&lib::world::observed::Observed>(), any::<Timestamp>());
let _: Option<lib::report::Unfinished> = lib::report::unfinished(any::<&lib::plan::Plan>(), any::<&lib::world::observed::Live>(), any::<Timestamp>());
{ use lib::report::waves; }
let _: Option<String> = lib::report::waves::objection(any::<&lib::report::status::ClusterStatus>(), any::<Option<&lib::report::status::ClusterStatus>>());
}

async fn review() {
{ use lib::review; }
{ use lib::review::comment; }
let _: String = any::<lib::review::comment::Approval>().digest;
let _: String = any::<lib::review::comment::Approval>().by;
implements!(lib::review::comment::Approval: Clone, Debug, Eq, PartialEq);
let _: String = any::<lib::review::comment::Body>().text;
let _: bool = any::<lib::review::comment::Body>().truncated;
implements!(lib::review::comment::Body: Clone, Debug, Eq, PartialEq);
let _: lib::review::comment::What = any::<lib::review::comment::Decision>().what;
let _: Vec<u64> = any::<lib::review::comment::Decision>().hide;
implements!(lib::review::comment::Decision: Clone, Debug, Eq, PartialEq);
let _: bool = <lib::review::comment::Followed>::line(any::<&mut lib::review::comment::Followed>(), any::<&str>());
let _: &lib::review::comment::State = <lib::review::comment::Followed>::state(any::<&lib::review::comment::Followed>());
let _: lib::review::comment::State = <lib::review::comment::Followed>::end(any::<lib::review::comment::Followed>());
implements!(lib::review::comment::Followed: Clone, Debug, Default);
let _: String = any::<lib::review::comment::Marker>().name;
let _: Vec<lib::review::comment::Mentioned> = any::<lib::review::comment::Marker>().stacks;
let _: Option<String> = any::<lib::review::comment::Marker>().head;
let _: Option<String> = any::<lib::review::comment::Marker>().base;
let _: Timestamp = any::<lib::review::comment::Marker>().run;
let _: u32 = any::<lib::review::comment::Marker>().attempt;
let _: bool = any::<lib::review::comment::Marker>().truncated;
let _: String = <lib::review::comment::Marker>::line(any::<&lib::review::comment::Marker>());
let _: Option<lib::review::comment::Marker> = <lib::review::comment::Marker>::read(any::<&str>());
let _: bool = <lib::review::comment::Marker>::is_newer_than(any::<&lib::review::comment::Marker>(), any::<&lib::review::comment::Marker>());
implements!(lib::review::comment::Marker: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::review::comment::Mentioned>().file;
let _: Option<String> = any::<lib::review::comment::Mentioned>().stack;
let _: Option<String> = any::<lib::review::comment::Mentioned>().target;
let _: Option<String> = any::<lib::review::comment::Mentioned>().plan;
implements!(lib::review::comment::Mentioned: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::review::comment::Missing = lib::review::comment::Missing::Create;
let _: lib::review::comment::Missing = lib::review::comment::Missing::Leave;
implements!(lib::review::comment::Missing: Clone, Copy, Debug, Eq, PartialEq);
let _: u64 = any::<lib::review::comment::Note>().id;
let _: Option<String> = any::<lib::review::comment::Note>().node;
let _: String = any::<lib::review::comment::Note>().author;
let _: bool = any::<lib::review::comment::Note>().is_edited_by_another;
let _: String = any::<lib::review::comment::Note>().body;
let _: Timestamp = any::<lib::review::comment::Note>().created_at;
let _: Timestamp = any::<lib::review::comment::Note>().updated_at;
let _: bool = any::<lib::review::comment::Note>().is_hidden;
let _: Option<String> = any::<lib::review::comment::Note>().url;
implements!(lib::review::comment::Note: Clone, Debug, Eq, PartialEq);
let _: &lib::saved::Saved = any::<lib::review::comment::Part>().saved;
let _: &lib::review::comment::State = any::<lib::review::comment::Part>().state;
implements!(lib::review::comment::Part: Clone, Copy, Debug);
let _: u64 = any::<lib::review::comment::Request>().number;
let _: String = any::<lib::review::comment::Request>().author;
let _: String = any::<lib::review::comment::Request>().head;
let _: bool = any::<lib::review::comment::Request>().is_fork;
let _: bool = any::<lib::review::comment::Request>().is_rejected;
implements!(lib::review::comment::Request: Clone, Debug, Eq, PartialEq);
let _: String = any::<lib::review::comment::Review>().by;
let _: lib::review::comment::Verdict = any::<lib::review::comment::Review>().verdict;
let _: Option<String> = any::<lib::review::comment::Review>().of;
let _: Option<Timestamp> = any::<lib::review::comment::Review>().at;
implements!(lib::review::comment::Review: Clone, Debug, Eq, PartialEq);
let _: Option<String> = any::<lib::review::comment::Run>().head;
let _: Option<String> = any::<lib::review::comment::Run>().base;
let _: Option<String> = any::<lib::review::comment::Run>().url;
let _: Option<String> = any::<lib::review::comment::Run>().artifact;
let _: Timestamp = any::<lib::review::comment::Run>().started_at;
let _: u32 = any::<lib::review::comment::Run>().attempt;
implements!(lib::review::comment::Run: Clone, Debug, Eq, PartialEq);
let _: lib::review::comment::State = lib::review::comment::State::Planned;
if let lib::review::comment::State::Applying { step: it, .. } = any::<lib::review::comment::State>() { let _: usize = it; }
if let lib::review::comment::State::Applying { of: it, .. } = any::<lib::review::comment::State>() { let _: usize = it; }
if let lib::review::comment::State::Applying { title: it, .. } = any::<lib::review::comment::State>() { let _: String = it; }
if let lib::review::comment::State::Applied { steps: it, .. } = any::<lib::review::comment::State>() { let _: usize = it; }
if let lib::review::comment::State::Failed { step: it, .. } = any::<lib::review::comment::State>() { let _: Option<usize> = it; }
if let lib::review::comment::State::Failed { lines: it, .. } = any::<lib::review::comment::State>() { let _: Vec<String> = it; }
if let lib::review::comment::State::Outdated { 0: it, .. } = any::<lib::review::comment::State>() { let _: String = it; }
implements!(lib::review::comment::State: Clone, Debug, Default, Eq, PartialEq);
let _: String = any::<lib::review::comment::Unapproved>().reason;
let _: &str = any::<lib::review::comment::Unapproved>().help;
implements!(lib::review::comment::Unapproved: Clone, Debug, Eq, PartialEq);
let _: lib::review::comment::Verdict = lib::review::comment::Verdict::Approved;
let _: lib::review::comment::Verdict = lib::review::comment::Verdict::ChangesRequested;
let _: lib::review::comment::Verdict = lib::review::comment::Verdict::Withdrawn;
implements!(lib::review::comment::Verdict: Clone, Copy, Debug, Eq, PartialEq);
let _: lib::review::comment::What = lib::review::comment::What::Create;
if let lib::review::comment::What::Update { 0: it, .. } = any::<lib::review::comment::What>() { let _: u64 = it; }
if let lib::review::comment::What::Nothing { 0: it, .. } = any::<lib::review::comment::What>() { let _: u64 = it; }
if let lib::review::comment::What::Leave { 0: it, .. } = any::<lib::review::comment::What>() { let _: u64 = it; }
let _: lib::review::comment::What = lib::review::comment::What::None;
implements!(lib::review::comment::What: Clone, Debug, Eq, PartialEq);
let _: Result<lib::review::comment::Approval, lib::review::comment::Unapproved> = lib::review::comment::approved(any::<&str>(), any::<&lib::review::comment::Request>(), any::<&[lib::review::comment::Note]>(), any::<&str>(), any::<&[lib::review::comment::Review]>());
let _: lib::review::comment::Body = lib::review::comment::body(any::<&[lib::review::comment::Part]>(), any::<&lib::review::comment::Run>(), any::<&str>(), any::<lib::output::render::Limit>());
let _: lib::review::comment::Decision = lib::review::comment::decide(any::<&[lib::review::comment::Note]>(), any::<&str>(), any::<&lib::review::comment::Marker>(), any::<&str>(), any::<lib::review::comment::Missing>());
let _: bool = lib::review::comment::same(any::<&str>(), any::<&str>());
{ use lib::review::forge; }
if let lib::review::forge::Error::Unreachable { server: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Unreachable { reason: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Lost { server: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Lost { reason: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Unauthorized { server: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Unauthorized { message: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Forbidden { what: it, .. } = any::<lib::review::forge::Error>() { let _: &str = it; }
if let lib::review::forge::Error::Forbidden { message: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Forbidden { right: it, .. } = any::<lib::review::forge::Error>() { let _: &str = it; }
if let lib::review::forge::Error::NotFound { what: it, .. } = any::<lib::review::forge::Error>() { let _: &str = it; }
if let lib::review::forge::Error::NotFound { url: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::TooLong { 0: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Limited { server: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Limited { seconds: it, .. } = any::<lib::review::forge::Error>() { let _: u64 = it; }
if let lib::review::forge::Error::Limited { left: it, .. } = any::<lib::review::forge::Error>() { let _: u64 = it; }
if let lib::review::forge::Error::Server { server: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Server { message: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Refused { what: it, .. } = any::<lib::review::forge::Error>() { let _: &str = it; }
if let lib::review::forge::Error::Refused { message: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Unexpected { server: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
if let lib::review::forge::Error::Unexpected { reason: it, .. } = any::<lib::review::forge::Error>() { let _: String = it; }
let _: bool = <lib::review::forge::Error>::is_lost(any::<&lib::review::forge::Error>());
let _: Option<String> = <lib::review::forge::Error>::help(any::<&lib::review::forge::Error>());
implements!(lib::review::forge::Error: Clone, Debug, Display, Eq, Error, PartialEq);
if let lib::review::forge::Forge::GitHub { 0: it, .. } = any::<lib::review::forge::Forge>() { let _: lib::review::forge::GitHub = it; }
if let lib::review::forge::Forge::GitLab { 0: it, .. } = any::<lib::review::forge::Forge>() { let _: lib::review::forge::GitLab = it; }
let _: Result<String, lib::review::forge::Error> = <lib::review::forge::Forge>::me(any::<&lib::review::forge::Forge>()).await;
let _: Result<Vec<lib::review::comment::Note>, lib::review::forge::Error> = <lib::review::forge::Forge>::notes(any::<&lib::review::forge::Forge>(), any::<&str>()).await;
let _: Result<lib::review::comment::Note, lib::review::forge::Error> = <lib::review::forge::Forge>::create(any::<&lib::review::forge::Forge>(), any::<&str>(), any::<&str>()).await;
let _: Result<lib::review::comment::Note, lib::review::forge::Error> = <lib::review::forge::Forge>::update(any::<&lib::review::forge::Forge>(), any::<u64>(), any::<&str>()).await;
let _: Result<(), lib::review::forge::Error> = <lib::review::forge::Forge>::hide(any::<&lib::review::forge::Forge>(), any::<&lib::review::comment::Note>()).await;
let _: Result<lib::review::comment::Request, lib::review::forge::Error> = <lib::review::forge::Forge>::request(any::<&lib::review::forge::Forge>()).await;
let _: Result<Vec<lib::review::comment::Review>, lib::review::forge::Error> = <lib::review::forge::Forge>::reviews(any::<&lib::review::forge::Forge>()).await;
let _: Result<Option<u64>, lib::review::forge::Error> = <lib::review::forge::Forge>::merged(any::<&lib::review::forge::Forge>(), any::<&str>()).await;
let _: () = <lib::review::forge::Forge>::at(any::<&mut lib::review::forge::Forge>(), any::<u64>());
let _: lib::review::forge::Sent = <lib::review::forge::Forge>::would_create(any::<&lib::review::forge::Forge>(), any::<&str>());
implements!(lib::review::forge::Forge: Debug);
let _: Result<lib::review::forge::GitHub, lib::review::forge::Error> = <lib::review::forge::GitHub>::new(any::<(&str, &str)>(), any::<(&str, u64)>(), any::<Option<&lib::review::forge::Token>>(), any::<lib::review::forge::Patience>());
implements!(lib::review::forge::GitHub: Debug);
let _: Result<lib::review::forge::GitLab, lib::review::forge::Error> = <lib::review::forge::GitLab>::new(any::<&str>(), any::<(&str, u64)>(), any::<Option<&lib::review::forge::Token>>(), any::<lib::review::forge::Patience>());
implements!(lib::review::forge::GitLab: Debug);
let _: lib::review::forge::Patience = <lib::review::forge::Patience>::new(any::<Duration>(), any::<_>());
implements!(lib::review::forge::Patience: Clone, Debug);
let _: &str = any::<lib::review::forge::Sent>().method;
let _: String = any::<lib::review::forge::Sent>().url;
let _: Option<Value> = any::<lib::review::forge::Sent>().body;
implements!(lib::review::forge::Sent: Clone, Debug, Eq, PartialEq);
let _: Result<lib::review::forge::Token, String> = <lib::review::forge::Token>::new(any::<&str>());
implements!(lib::review::forge::Token: Clone, Debug);
}

async fn saved() {
let _: Option<(&str, Timestamp)> = <lib::saved::Made>::used(any::<&lib::saved::Made>(), any::<&lib::world::observed::Journal>());
let _: &str = <lib::saved::Saved>::name(any::<&lib::saved::Saved>());
}

async fn stack() {
let _: lib::stack::Cloud = any::<lib::stack::Address>().cloud;
let _: bool = <lib::stack::Address>::shares_bucket(any::<&lib::stack::Address>(), any::<&lib::stack::Address>());
let _: String = any::<lib::stack::Advertised>().host;
let _: u16 = any::<lib::stack::Advertised>().port;
let _: Option<_> = <lib::stack::Advertised>::ip_address(any::<&lib::stack::Advertised>());
implements!(lib::stack::Advertised: Clone, Debug, Display, Eq, PartialEq, Serialize);
let _: Option<String> = any::<lib::stack::Backup>().account;
let _: Option<lib::stack::BucketPods> = any::<lib::stack::Backup>().unscheduled;
let _: bool = <lib::stack::Backup>::is_same_place(any::<&lib::stack::Backup>(), any::<&lib::stack::Backup>());
let _: Option<lib::stack::BucketPods> = <lib::stack::Backup>::pods(any::<&lib::stack::Backup>());
let _: String = any::<lib::stack::BucketPods>().image;
let _: Option<String> = any::<lib::stack::BucketPods>().secret;
let _: Option<String> = any::<lib::stack::BucketPods>().service_account;
implements!(lib::stack::BucketPods: Clone, Debug, Eq, PartialEq, Serialize);
let _: &str = <lib::stack::Chart>::defaults(any::<&lib::stack::Chart>());
let _: lib::stack::Cloud = lib::stack::Cloud::S3;
let _: lib::stack::Cloud = lib::stack::Cloud::Google;
let _: lib::stack::Cloud = lib::stack::Cloud::Azure;
let _: &str = <lib::stack::Cloud>::scheme(any::<lib::stack::Cloud>());
let _: Option<lib::stack::Cloud> = <lib::stack::Cloud>::of(any::<&str>());
implements!(lib::stack::Cloud: Clone, Copy, Debug, Eq, PartialEq);
let _: String = any::<lib::stack::Extended>().text;
let _: lib::stack::Checked = any::<lib::stack::Extended>().checked;
let _: String = <lib::stack::Extended>::annotated(any::<&lib::stack::Extended>());
implements!(lib::stack::Extended: Clone, Debug);
let _: &str = <lib::stack::Finding>::file(any::<&lib::stack::Finding>());
let _: String = any::<lib::stack::FromValues>().text;
let _: Vec<String> = any::<lib::stack::FromValues>().notes;
implements!(lib::stack::FromValues: Clone, Debug);
let _: String = any::<lib::stack::Guard>().image;
let _: lib::stack::GuardMode = any::<lib::stack::Guard>().mode;
let _: BTreeSet<lib::value::repair::Repair> = any::<lib::stack::Guard>().repairs;
let _: BTreeSet<u8> = any::<lib::stack::Guard>().sizes;
let _: u32 = any::<lib::stack::Guard>().max_replacements;
let _: u32 = any::<lib::stack::Guard>().wait;
let _: bool = any::<lib::stack::Guard>().skip_snapshot;
let _: Option<String> = any::<lib::stack::Guard>().bucket_secret;
let _: String = any::<lib::stack::Guard>().stack_sha256;
let _: bool = <lib::stack::Guard>::may(any::<&lib::stack::Guard>(), any::<lib::value::repair::Repair>());
let _: _ = <lib::stack::Guard>::allowed(any::<&lib::stack::Guard>());
let _: &str = <lib::stack::Guard>::mode_name(any::<&lib::stack::Guard>());
implements!(lib::stack::Guard: Clone, Debug, Eq, PartialEq, Serialize);
let _: lib::stack::GuardMode = lib::stack::GuardMode::Repair;
let _: lib::stack::GuardMode = lib::stack::GuardMode::Report;
implements!(lib::stack::GuardMode: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<String> = any::<lib::stack::Inherited>().wal_dir;
let _: lib::stack::Login = lib::stack::Login::Certificate;
let _: lib::stack::Login = lib::stack::Login::Password;
implements!(lib::stack::Login: Clone, Copy, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeSet<lib::value::field::Owned> = any::<lib::stack::Ownership>().take;
let _: BTreeSet<lib::value::field::Owned> = any::<lib::stack::Ownership>().tolerate;
let _: bool = any::<lib::stack::Placement>().autoscaler;
let _: BTreeMap<String, String> = any::<lib::stack::Places>().shared;
let _: &str = <lib::stack::Places>::file_of(any::<&lib::stack::Places>(), any::<&str>());
let _: bool = any::<lib::stack::Pod>().sidecars_in_jobs;
let _: bool = any::<lib::stack::Pod>().platform_ids;
let _: bool = any::<lib::stack::Probes>().has_default_startup;
let _: Option<lib::value::object::Named> = any::<lib::stack::Provided>().trust;
let _: BTreeMap<String, lib::value::quantity::Quantity> = any::<lib::stack::Resources>().requests;
let _: BTreeMap<String, lib::value::quantity::Quantity> = any::<lib::stack::Resources>().limits;
let _: Option<lib::value::quantity::Quantity> = any::<lib::stack::Resources>().former_memory_limit;
let _: Option<lib::value::quantity::Quantity> = any::<lib::stack::ScheduledBackup>().disk;
let _: Option<String> = any::<lib::stack::Service>().ip_family_policy;
let _: Option<lib::stack::Advertised> = any::<lib::stack::Service>().advertised;
let _: String = any::<lib::stack::Shared>().name;
let _: String = any::<lib::stack::Shared>().text;
implements!(lib::stack::Shared: Clone, Debug);
let _: Option<u16> = any::<lib::stack::Stack>().wave;
let _: lib::value::version::Version = any::<lib::stack::Stack>().version;
let _: Option<lib::value::access::Auth> = any::<lib::stack::Stack>().auth;
let _: Option<lib::stack::Guard> = any::<lib::stack::Stack>().guard;
let _: Option<&lib::stack::Address> = <lib::stack::Stack>::bucket_for_pods(any::<&lib::stack::Stack>());
let _: bool = <lib::stack::Stack>::can_fetch(any::<&lib::stack::Stack>(), any::<&lib::stack::Address>());
let _: Option<&BTreeSet<u8>> = <lib::stack::Stack>::sizes(any::<&lib::stack::Stack>());
let _: Option<u64> = <lib::stack::Stack>::heap_limit(any::<&lib::stack::Stack>());
let _: lib::value::quantity::Quantity = any::<lib::stack::Storage>().size;
let _: lib::value::object::Object = any::<lib::stack::Theirs>().stateful_set;
let _: Option<lib::value::object::Object> = any::<lib::stack::Theirs>().peer_service;
let _: Option<lib::value::object::Object> = any::<lib::stack::Theirs>().client_service;
let _: BTreeSet<String> = any::<lib::stack::Theirs>().services;
let _: Option<lib::value::quantity::Quantity> = any::<lib::stack::Theirs>().volumes;
let _: lib::value::version::Version = any::<lib::stack::Theirs>().version;
let _: Option<bool> = any::<lib::stack::Tls>().check_peer_addresses;
let _: String = any::<lib::stack::Unusable>().why;
let _: String = any::<lib::stack::Unusable>().help;
implements!(lib::stack::Unusable: Clone, Debug);
let _: Option<String> = any::<lib::stack::UnusableValues>().file;
let _: String = any::<lib::stack::UnusableValues>().reason;
let _: _ = any::<lib::stack::UnusableValues>().help;
implements!(lib::stack::UnusableValues: Clone, Debug, Eq, PartialEq);
let _: lib::stack::Login = any::<lib::stack::User>().login;
let _: Option<&str> = <lib::stack::User>::common_name(any::<&lib::stack::User>());
let _: Option<String> = any::<lib::stack::ValuesChoice>().resource;
let _: Option<String> = any::<lib::stack::ValuesChoice>().path;
implements!(lib::stack::ValuesChoice: Clone, Debug, Default);
let _: String = any::<lib::stack::ValuesFile>().name;
let _: String = any::<lib::stack::ValuesFile>().text;
implements!(lib::stack::ValuesFile: Clone, Debug);
let _: Result<lib::stack::FromValues, lib::stack::UnusableValues> = lib::stack::from_values_files(any::<&lib::stack::Chart>(), any::<&[lib::stack::ValuesFile]>(), any::<&lib::stack::ValuesChoice>(), any::<lib::stack::StackNames>());
let _: bool = lib::stack::is_shared(any::<&str>(), any::<fn() -> Option<String>>());
let _: bool = lib::stack::may_have_wave(any::<&str>(), any::<fn(&str) -> Result<lib::stack::Shared, lib::stack::Unusable>>());
let _: Result<lib::stack::Extended, lib::stack::Findings> = lib::stack::parse_extended(any::<&str>(), any::<&str>(), any::<fn(&str) -> Result<lib::stack::Shared, lib::stack::Unusable>>());
let _: Result<lib::stack::Checked, lib::stack::Findings> = lib::stack::parse_stored(any::<&str>(), any::<&str>());
let _: BTreeMap<String, String> = lib::stack::selector(any::<&lib::value::object::Object>(), any::<Option<&lib::value::object::Object>>());
}

async fn value() {
{ use lib::value; }
{ use lib::value::access; }
let _: lib::value::access::Access = lib::value::access::Access::Read;
let _: lib::value::access::Access = lib::value::access::Access::Write;
let _: lib::value::access::Access = lib::value::access::Access::Readwrite;
let _: lib::value::access::Access = <lib::value::access::Access>::with(any::<lib::value::access::Access>(), any::<lib::value::access::Access>());
implements!(lib::value::access::Access: Clone, Copy, Debug, DeserializeOwned, Display, Eq, PartialEq, Serialize);
let _: bool = any::<lib::value::access::Auth>().enabled;
let _: BTreeMap<String, BTreeMap<lib::value::access::Keys, lib::value::access::Access>> = any::<lib::value::access::Auth>().roles;
let _: BTreeMap<String, lib::value::access::User> = any::<lib::value::access::Auth>().users;
implements!(lib::value::access::Auth: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::value::access::Change::AddRole { role: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
if let lib::value::access::Change::Grant { role: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
if let lib::value::access::Change::Grant { keys: it, .. } = any::<lib::value::access::Change>() { let _: lib::value::access::Keys = it; }
if let lib::value::access::Change::Grant { access: it, .. } = any::<lib::value::access::Change>() { let _: lib::value::access::Access = it; }
if let lib::value::access::Change::Revoke { role: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
if let lib::value::access::Change::Revoke { keys: it, .. } = any::<lib::value::access::Change>() { let _: lib::value::access::Keys = it; }
if let lib::value::access::Change::DeleteRole { role: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
if let lib::value::access::Change::AddUser { user: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
if let lib::value::access::Change::AddUser { password_secret: it, .. } = any::<lib::value::access::Change>() { let _: Option<String> = it; }
if let lib::value::access::Change::GiveRole { user: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
if let lib::value::access::Change::GiveRole { role: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
if let lib::value::access::Change::TakeRole { user: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
if let lib::value::access::Change::TakeRole { role: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
if let lib::value::access::Change::ChangePassword { user: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
if let lib::value::access::Change::ChangePassword { password_secret: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
if let lib::value::access::Change::DeleteUser { user: it, .. } = any::<lib::value::access::Change>() { let _: String = it; }
let _: lib::value::access::Change = lib::value::access::Change::Enable;
let _: lib::value::access::Change = lib::value::access::Change::Disable;
let _: Option<&str> = <lib::value::access::Change>::password_secret(any::<&lib::value::access::Change>());
implements!(lib::value::access::Change: Clone, Debug, DeserializeOwned, Display, Eq, PartialEq, Serialize);
let _: Vec<u8> = any::<lib::value::access::Keys>().start;
let _: Vec<u8> = any::<lib::value::access::Keys>().end;
let _: lib::value::access::Keys = <lib::value::access::Keys>::one(any::<&str>());
let _: lib::value::access::Keys = <lib::value::access::Keys>::prefix(any::<&str>());
let _: lib::value::access::Keys = <lib::value::access::Keys>::between(any::<&str>(), any::<&str>());
implements!(lib::value::access::Keys: Clone, Debug, DeserializeOwned, Display, Eq, FromStr, Ord, PartialEq, Serialize);
let _: &&str = &lib::value::access::ROOT;
let _: String = any::<lib::value::access::SecretVersion>().uid;
let _: String = any::<lib::value::access::SecretVersion>().version;
let _: &lib::value::access::SecretVersion = &<lib::value::access::SecretVersion>::UNKNOWN;
implements!(lib::value::access::SecretVersion: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeSet<String> = any::<lib::value::access::User>().roles;
let _: Option<String> = any::<lib::value::access::User>().password_secret;
implements!(lib::value::access::User: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::value::canonical; }
let _: Value = lib::value::canonical::canonical(any::<&Value>());
let _: Value = lib::value::canonical::head_first(any::<Value>());
let _: String = lib::value::canonical::hex(any::<&[u8]>());
let _: Option<u32> = lib::value::canonical::minor(any::<&str>());
let _: String = lib::value::canonical::readable(any::<&Value>());
let _: String = lib::value::canonical::sha256(any::<&Value>());
let _: String = lib::value::canonical::sha256_of_text(any::<&str>());
{ use lib::value::certificate; }
let _: String = any::<lib::value::certificate::Authority>().name;
let _: String = any::<lib::value::certificate::Authority>().sha256;
let _: String = any::<lib::value::certificate::Authority>().key_sha256;
let _: Timestamp = any::<lib::value::certificate::Authority>().not_before;
let _: Timestamp = any::<lib::value::certificate::Authority>().not_after;
let _: bool = <lib::value::certificate::Authority>::is_valid(any::<&lib::value::certificate::Authority>(), any::<Timestamp>());
implements!(lib::value::certificate::Authority: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: &_ = &lib::value::certificate::BACKDATED;
{ use lib::value::certificate::Credentials; }
let _: String = any::<lib::value::certificate::Facts>().subject;
let _: String = any::<lib::value::certificate::Facts>().issuer;
let _: lib::value::certificate::Usage = any::<lib::value::certificate::Facts>().usage;
let _: BTreeSet<String> = any::<lib::value::certificate::Facts>().dns_names;
let _: BTreeSet<_> = any::<lib::value::certificate::Facts>().ip_addresses;
let _: Timestamp = any::<lib::value::certificate::Facts>().not_before;
let _: Timestamp = any::<lib::value::certificate::Facts>().not_after;
let _: String = any::<lib::value::certificate::Facts>().sha256;
let _: String = any::<lib::value::certificate::Facts>().key_sha256;
let _: bool = any::<lib::value::certificate::Facts>().key_matches;
let _: Option<String> = any::<lib::value::certificate::Facts>().signed_by;
implements!(lib::value::certificate::Facts: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<String> = any::<lib::value::certificate::Handshake>().issuer;
let _: Option<Vec<String>> = any::<lib::value::certificate::Handshake>().accepts;
let _: Option<lib::value::certificate::Refused> = any::<lib::value::certificate::Handshake>().refused;
implements!(lib::value::certificate::Handshake: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::value::certificate::Pair; }
let _: lib::value::certificate::Refused = lib::value::certificate::Refused::Authority;
let _: lib::value::certificate::Refused = lib::value::certificate::Refused::Expired;
let _: lib::value::certificate::Refused = lib::value::certificate::Refused::Other;
implements!(lib::value::certificate::Refused: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::value::certificate::Request>().subject;
let _: lib::value::certificate::Usage = any::<lib::value::certificate::Request>().usage;
let _: BTreeSet<String> = any::<lib::value::certificate::Request>().dns_names;
let _: BTreeSet<_> = any::<lib::value::certificate::Request>().ip_addresses;
let _: u32 = any::<lib::value::certificate::Request>().days;
implements!(lib::value::certificate::Request: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::value::certificate::Side = lib::value::certificate::Side::Client;
let _: lib::value::certificate::Side = lib::value::certificate::Side::Peer;
let _: &[lib::value::certificate::Side; _] = &<lib::value::certificate::Side>::BOTH;
implements!(lib::value::certificate::Side: Clone, Copy, Debug, DeserializeOwned, Display, Eq, Ord, PartialEq, Serialize);
let _: lib::value::certificate::Usage = lib::value::certificate::Usage::Authority;
let _: lib::value::certificate::Usage = lib::value::certificate::Usage::ServerAndClient;
let _: lib::value::certificate::Usage = lib::value::certificate::Usage::Client;
let _: lib::value::certificate::Usage = lib::value::certificate::Usage::Server;
implements!(lib::value::certificate::Usage: Clone, Copy, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::value::certificate::Writes = lib::value::certificate::Writes::First;
let _: lib::value::certificate::Writes = lib::value::certificate::Writes::Another;
let _: lib::value::certificate::Writes = lib::value::certificate::Writes::Next;
let _: lib::value::certificate::Writes = lib::value::certificate::Writes::ByNext;
let _: lib::value::certificate::Writes = lib::value::certificate::Writes::TakesOver;
implements!(lib::value::certificate::Writes: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::value::crash_log; }
{ use lib::value::crash_log::Loss; }
{ use lib::value::crash_log::loss; }
{ use lib::value::crash_log::meaning; }
{ use lib::value::crash_log::said; }
{ use lib::value::field; }
let _: &&str = &lib::value::field::OURS;
let _: lib::value::object::Kind = any::<lib::value::field::Owned>().kind;
let _: String = any::<lib::value::field::Owned>().name;
let _: String = any::<lib::value::field::Owned>().field;
let _: String = any::<lib::value::field::Owned>().manager;
let _: Result<lib::value::field::Owned, String> = <lib::value::field::Owned>::of(any::<&str>(), any::<&str>(), any::<&str>());
let _: Option<&str> = <lib::value::field::Owned>::needed(any::<&lib::value::field::Owned>());
let _: bool = <lib::value::field::Owned>::is_of(any::<&lib::value::field::Owned>(), any::<&lib::value::object::ObjectKey>());
implements!(lib::value::field::Owned: Clone, Debug, DeserializeOwned, Display, Eq, FromStr, Ord, PartialEq, Serialize);
let _: String = any::<lib::value::field::Owner>().manager;
let _: String = any::<lib::value::field::Owner>().operation;
let _: Option<String> = any::<lib::value::field::Owner>().subresource;
let _: Option<String> = any::<lib::value::field::Owner>().time;
let _: Vec<lib::value::field::Path> = any::<lib::value::field::Owner>().fields;
let _: String = <lib::value::field::Owner>::describe(any::<&lib::value::field::Owner>());
let _: bool = <lib::value::field::Owner>::is_us(any::<&lib::value::field::Owner>());
let _: _ = <lib::value::field::Owner>::leaves(any::<&lib::value::field::Owner>());
let _: String = <lib::value::field::Owner>::in_words(any::<&lib::value::field::Owner>());
implements!(lib::value::field::Owner: Clone, Debug, Eq, PartialEq);
let _: lib::value::field::Path = <lib::value::field::Path>::of(any::<&[&str]>());
let _: bool = <lib::value::field::Path>::is_within(any::<&lib::value::field::Path>(), any::<&lib::value::field::Path>());
let _: bool = <lib::value::field::Path>::is_shown_as(any::<&lib::value::field::Path>(), any::<&str>());
let _: _ = <lib::value::field::Path>::prefixes(any::<&lib::value::field::Path>());
let _: Vec<String> = <lib::value::field::Path>::words(any::<&lib::value::field::Path>());
let _: Option<String> = <lib::value::field::Path>::last_word(any::<&lib::value::field::Path>());
let _: Vec<Value> = <lib::value::field::Path>::keys(any::<&lib::value::field::Path>());
let _: Option<&Value> = <lib::value::field::Path>::get(any::<&lib::value::field::Path>(), any::<&Value>());
let _: Option<String> = <lib::value::field::Path>::pointer(any::<&lib::value::field::Path>(), any::<&Value>());
let _: () = <lib::value::field::Path>::remove(any::<&lib::value::field::Path>(), any::<&mut Value>());
implements!(lib::value::field::Path: Clone, Debug, Default, Display, Eq, Ord, PartialEq);
let _: bool = lib::value::field::is_in(any::<&str>(), any::<&str>());
let _: Vec<lib::value::field::Owner> = lib::value::field::owners(any::<&Value>());
{ use lib::value::field::takeover; }
let _: &&str = &lib::value::field::takeover::NOBODY;
let _: String = any::<lib::value::field::takeover::Predecessor>().manager;
let _: String = any::<lib::value::field::takeover::Predecessor>().operation;
let _: Vec<String> = any::<lib::value::field::takeover::Predecessor>().fields;
let _: bool = <lib::value::field::takeover::Predecessor>::covers(any::<&lib::value::field::takeover::Predecessor>(), any::<&lib::value::field::takeover::Predecessor>());
let _: bool = <lib::value::field::takeover::Predecessor>::sets(any::<&lib::value::field::takeover::Predecessor>(), any::<&str>(), any::<&str>());
implements!(lib::value::field::takeover::Predecessor: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Value = lib::value::field::takeover::handed_over(any::<&Value>(), any::<&[lib::value::field::takeover::Predecessor]>());
let _: Vec<lib::value::field::takeover::Predecessor> = lib::value::field::takeover::others(any::<&Value>());
let _: Vec<lib::value::field::takeover::Predecessor> = lib::value::field::takeover::predecessors(any::<&Value>(), any::<&Value>());
let _: Vec<String> = lib::value::field::takeover::release_annotations(any::<&Value>());
let _: Value = lib::value::field::takeover::succeeded(any::<&Value>(), any::<&[lib::value::field::takeover::Predecessor]>());
let _: String = lib::value::field::token(any::<&str>());
let _: String = lib::value::field::who(any::<&str>(), any::<Option<&str>>(), any::<Option<&str>>());
{ use lib::value::limit; }
let _: &&[lib::value::limit::Limit] = &lib::value::limit::ALL;
let _: &lib::value::limit::Limit = &lib::value::limit::ANSWER;
let _: &lib::value::limit::Limit = &lib::value::limit::BUCKET_LIST;
let _: &lib::value::limit::Limit = &lib::value::limit::BUCKET_REPLY;
let _: &lib::value::limit::Limit = &lib::value::limit::CI_EVENT;
let _: &lib::value::limit::Limit = &lib::value::limit::COMMAND_OUTPUT;
let _: &lib::value::limit::Limit = &lib::value::limit::CREDENTIAL;
let _: &lib::value::limit::Limit = &lib::value::limit::ETCD_REPLY;
let _: &lib::value::limit::Limit = &lib::value::limit::EVENTS;
let _: lib::value::limit::Limit = any::<lib::value::limit::Exceeded>().0;
implements!(lib::value::limit::Exceeded: Clone, Copy, Debug, Display, Eq, Error, PartialEq);
let _: &lib::value::limit::Limit = &lib::value::limit::FORGE_LIST;
let _: &lib::value::limit::Limit = &lib::value::limit::FORGE_REPLY;
let _: &lib::value::limit::Limit = &lib::value::limit::GIT_OUTPUT;
let _: &lib::value::limit::Limit = &lib::value::limit::HELM_RELEASE;
let _: &lib::value::limit::Limit = &lib::value::limit::KUBECONFIG;
let _: &lib::value::limit::Limit = &lib::value::limit::KUBERNETES_LIST;
let _: &lib::value::limit::Limit = &lib::value::limit::KUBERNETES_REPLY;
let _: &str = any::<lib::value::limit::Limit>().what;
let _: u64 = any::<lib::value::limit::Limit>().most;
let _: Option<&str> = any::<lib::value::limit::Limit>().unit;
let _: Result<(), lib::value::limit::Exceeded> = <lib::value::limit::Limit>::admit(any::<lib::value::limit::Limit>(), any::<u64>());
implements!(lib::value::limit::Limit: Clone, Copy, Debug, Display, Eq, PartialEq);
let _: &lib::value::limit::Limit = &lib::value::limit::OIDC_REPLY;
let _: &lib::value::limit::Limit = &lib::value::limit::PLUGIN_OUTPUT;
let _: &lib::value::limit::Limit = &lib::value::limit::PROOF;
let _: &lib::value::limit::Limit = &lib::value::limit::RECORDING;
let _: &lib::value::limit::Limit = &lib::value::limit::SAVED_PLAN;
let _: &lib::value::limit::Limit = &lib::value::limit::STACK_FILE;
let _: &lib::value::limit::Limit = &lib::value::limit::SYSTEM_FILE;
let _: &lib::value::limit::Limit = &lib::value::limit::VALUES;
{ use lib::value::member; }
let _: lib::value::member::Id = any::<lib::value::member::Alarm>().member_id;
let _: String = any::<lib::value::member::Alarm>().name;
let _: bool = <lib::value::member::Alarm>::is_of_space(any::<&lib::value::member::Alarm>());
let _: String = <lib::value::member::Alarm>::describe(any::<&lib::value::member::Alarm>());
let _: String = <lib::value::member::Alarm>::on(any::<&lib::value::member::Alarm>(), any::<&str>());
let _: bool = <lib::value::member::Alarm>::is_of_corruption(any::<&lib::value::member::Alarm>());
let _: String = <lib::value::member::Alarm>::in_words(any::<&lib::value::member::Alarm>());
implements!(lib::value::member::Alarm: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: Option<u16> = any::<lib::value::member::Contents>().format;
let _: Option<u16> = any::<lib::value::member::Contents>().downgrade;
let _: bool = any::<lib::value::member::Contents>().has_auth;
implements!(lib::value::member::Contents: Clone, Copy, Debug, Default, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: u32 = any::<lib::value::member::DataHash>().hash;
let _: i64 = any::<lib::value::member::DataHash>().compacted;
implements!(lib::value::member::DataHash: Clone, Copy, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<String> = any::<lib::value::member::DataPlace>().claim;
let _: String = any::<lib::value::member::DataPlace>().folder;
let _: Option<String> = any::<lib::value::member::DataPlace>().log;
implements!(lib::value::member::DataPlace: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: u64 = any::<lib::value::member::Id>().0;
implements!(lib::value::member::Id: Clone, Copy, Debug, DeserializeOwned, Display, Eq, FromStr, Hash, Ord, PartialEq, Serialize);
let _: &Duration = &lib::value::member::KEEPS_UP;
let _: lib::value::member::Id = any::<lib::value::member::Member>().id;
let _: String = any::<lib::value::member::Member>().name;
let _: Vec<String> = any::<lib::value::member::Member>().peer_urls;
let _: Vec<String> = any::<lib::value::member::Member>().client_urls;
let _: lib::value::member::Role = any::<lib::value::member::Member>().role;
let _: bool = <lib::value::member::Member>::is_at(any::<&lib::value::member::Member>(), any::<&str>());
implements!(lib::value::member::Member: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::value::member::Id = any::<lib::value::member::Membership>().cluster_id;
let _: Vec<lib::value::member::Member> = any::<lib::value::member::Membership>().members;
let _: Option<&lib::value::member::Member> = <lib::value::member::Membership>::at(any::<&lib::value::member::Membership>(), any::<&str>());
let _: Option<(lib::value::member::Id, usize)> = <lib::value::member::Membership>::most_named(any::<&lib::value::member::Membership>(), any::<Empty<&lib::value::member::Status>>());
let _: usize = <lib::value::member::Membership>::voters(any::<&lib::value::member::Membership>());
let _: bool = <lib::value::member::Membership>::lags(any::<&lib::value::member::Membership>(), any::<&lib::value::member::Status>(), any::<u64>());
implements!(lib::value::member::Membership: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::value::member::Role = lib::value::member::Role::Voter;
let _: lib::value::member::Role = lib::value::member::Role::Learner;
implements!(lib::value::member::Role: Clone, Copy, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::value::member::Id = any::<lib::value::member::Status>().cluster_id;
let _: lib::value::member::Id = any::<lib::value::member::Status>().member_id;
let _: lib::value::member::Id = any::<lib::value::member::Status>().leader;
let _: lib::value::member::Role = any::<lib::value::member::Status>().role;
let _: String = any::<lib::value::member::Status>().version;
let _: String = any::<lib::value::member::Status>().storage_version;
let _: Option<String> = any::<lib::value::member::Status>().downgrade;
let _: i64 = any::<lib::value::member::Status>().db_size;
let _: i64 = any::<lib::value::member::Status>().db_size_in_use;
let _: i64 = any::<lib::value::member::Status>().db_size_quota;
let _: u64 = any::<lib::value::member::Status>().raft_index;
let _: u64 = any::<lib::value::member::Status>().raft_applied_index;
let _: u64 = any::<lib::value::member::Status>().raft_term;
let _: i64 = any::<lib::value::member::Status>().revision;
let _: Vec<String> = any::<lib::value::member::Status>().errors;
let _: bool = <lib::value::member::Status>::repeats_alarms(any::<&lib::value::member::Status>());
let _: () = <lib::value::member::Status>::forget_alarms_of_space(any::<&mut lib::value::member::Status>());
implements!(lib::value::member::Status: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: usize = lib::value::member::can_lose(any::<usize>());
let _: u64 = lib::value::member::committed(any::<Empty<&lib::value::member::Status>>());
let _: Option<String> = lib::value::member::complaint(any::<&lib::value::member::Status>(), any::<&lib::value::member::Membership>(), any::<lib::value::member::Id>(), any::<lib::value::member::Id>(), any::<u64>());
let _: usize = lib::value::member::quorum(any::<usize>());
let _: Result<(), usize> = lib::value::member::removal_needs(any::<usize>(), any::<usize>(), any::<bool>());
let _: bool = lib::value::member::same_address(any::<&str>(), any::<&str>());
let _: lib::value::member::Status = lib::value::member::without_alarms(any::<lib::value::member::Status>());
{ use lib::value::object; }
let _: &&str = &lib::value::object::CONTAINER;
let _: &&str = &lib::value::object::DATA_MOUNT;
let _: &&str = &lib::value::object::ENDPOINT_VARIABLE;
let _: &[&str; _] = &lib::value::object::ENDPOINT_VARIABLES;
let _: lib::value::object::Kind = lib::value::object::Kind::Namespace;
let _: lib::value::object::Kind = lib::value::object::Kind::Secret;
let _: lib::value::object::Kind = lib::value::object::Kind::ConfigMap;
let _: lib::value::object::Kind = lib::value::object::Kind::Service;
let _: lib::value::object::Kind = lib::value::object::Kind::PodDisruptionBudget;
let _: lib::value::object::Kind = lib::value::object::Kind::NetworkPolicy;
let _: lib::value::object::Kind = lib::value::object::Kind::PodMonitor;
let _: lib::value::object::Kind = lib::value::object::Kind::PrometheusRule;
let _: lib::value::object::Kind = lib::value::object::Kind::StatefulSet;
let _: lib::value::object::Kind = lib::value::object::Kind::CronJob;
let _: lib::value::object::Kind = lib::value::object::Kind::PersistentVolumeClaim;
let _: lib::value::object::Kind = lib::value::object::Kind::Pod;
let _: lib::value::object::Kind = lib::value::object::Kind::Node;
let _: lib::value::object::Kind = lib::value::object::Kind::StorageClass;
let _: lib::value::object::Kind = lib::value::object::Kind::Lease;
let _: lib::value::object::Kind = lib::value::object::Kind::Deployment;
let _: lib::value::object::Kind = lib::value::object::Kind::ServiceAccount;
let _: lib::value::object::Kind = lib::value::object::Kind::RbacRole;
let _: lib::value::object::Kind = lib::value::object::Kind::RoleBinding;
let _: lib::value::object::Kind = lib::value::object::Kind::User;
let _: lib::value::object::Kind = lib::value::object::Kind::Role;
let _: (&str, &str) = <lib::value::object::Kind>::group_version(any::<lib::value::object::Kind>());
let _: &str = <lib::value::object::Kind>::plural(any::<lib::value::object::Kind>());
let _: String = <lib::value::object::Kind>::api_version(any::<lib::value::object::Kind>());
let _: String = <lib::value::object::Kind>::api_kind(any::<lib::value::object::Kind>());
let _: bool = <lib::value::object::Kind>::namespaced(any::<lib::value::object::Kind>());
implements!(lib::value::object::Kind: Clone, Copy, Debug, DeserializeOwned, Display, Eq, FromStr, Hash, Ord, PartialEq, Serialize);
{ use lib::value::object::MANAGED_BY; }
let _: &&str = &lib::value::object::NOT_SHOWN;
let _: lib::value::object::Kind = any::<lib::value::object::Named>().kind;
let _: String = any::<lib::value::object::Named>().name;
let _: bool = <lib::value::object::Named>::is_of_etcd(any::<&lib::value::object::Named>());
let _: bool = <lib::value::object::Named>::is(any::<&lib::value::object::Named>(), any::<&lib::value::object::ObjectKey>());
implements!(lib::value::object::Named: Clone, Debug, DeserializeOwned, Display, Eq, FromStr, Ord, PartialEq, Serialize);
let _: lib::value::object::ObjectKey = any::<lib::value::object::Object>().key;
let _: Value = any::<lib::value::object::Object>().body;
let _: Option<&str> = <lib::value::object::Object>::uid(any::<&lib::value::object::Object>());
let _: Option<&str> = <lib::value::object::Object>::resource_version(any::<&lib::value::object::Object>());
let _: Option<&str> = <lib::value::object::Object>::claim_template(any::<&lib::value::object::Object>());
let _: Option<&Value> = <lib::value::object::Object>::etcd(any::<&lib::value::object::Object>());
let _: Option<usize> = <lib::value::object::Object>::replicas(any::<&lib::value::object::Object>());
let _: Option<&str> = <lib::value::object::Object>::annotation(any::<&lib::value::object::Object>(), any::<&str>());
let _: Option<&str> = <lib::value::object::Object>::label(any::<&lib::value::object::Object>(), any::<&str>());
implements!(lib::value::object::Object: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: lib::value::object::Kind = any::<lib::value::object::ObjectKey>().kind;
let _: Option<String> = any::<lib::value::object::ObjectKey>().namespace;
let _: String = any::<lib::value::object::ObjectKey>().name;
let _: lib::value::object::ObjectKey = <lib::value::object::ObjectKey>::new(any::<lib::value::object::Kind>(), any::<&str>(), any::<&str>());
let _: lib::value::object::ObjectKey = <lib::value::object::ObjectKey>::cluster_wide(any::<lib::value::object::Kind>(), any::<&str>());
implements!(lib::value::object::ObjectKey: Clone, Debug, DeserializeOwned, Display, Eq, Hash, Ord, PartialEq, Serialize);
{ use lib::value::object::STACK_LABEL; }
let _: &&str = &lib::value::object::ZONE;
let _: Option<&Value> = lib::value::object::etcd_container(any::<&Value>(), any::<&str>());
let _: _ = lib::value::object::items(any::<&Value>());
let _: _ = lib::value::object::other_containers(any::<&Value>());
let _: bool = lib::value::object::selects(any::<&Value>(), any::<&BTreeMap<String, String>>());
let _: String = lib::value::object::words(any::<&Value>());
{ use lib::value::options; }
let _: &[&str; _] = &lib::value::options::LIMITS_ON_ACCESS;
let _: &[&str; _] = &lib::value::options::NEVER_SECRET;
let _: &[&str; _] = &lib::value::options::OF_GO;
let _: &[&str; _] = &lib::value::options::OF_STOP_HOOKS;
let _: String = any::<lib::value::options::Refusal>().why;
let _: String = any::<lib::value::options::Refusal>().help;
implements!(lib::value::options::Refusal: Clone, Debug, Eq, PartialEq);
let _: BTreeMap<String, String> = any::<lib::value::options::Started>().options;
let _: BTreeMap<String, String> = any::<lib::value::options::Started>().variables;
let _: Value = <lib::value::options::Started>::container(any::<&lib::value::options::Started>(), any::<&Value>());
let _: Value = <lib::value::options::Started>::pod(any::<&lib::value::options::Started>(), any::<&Value>());
let _: lib::value::object::Object = <lib::value::options::Started>::stateful_set(any::<&lib::value::options::Started>(), any::<&lib::value::object::Object>());
let _: lib::value::options::Started = <lib::value::options::Started>::for_plans(any::<lib::value::options::Started>());
implements!(lib::value::options::Started: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::value::options::Starts; }
let _: lib::value::options::Unseen = lib::value::options::Unseen::NotRunning;
if let lib::value::options::Unseen::Unasked { container: it, .. } = any::<lib::value::options::Unseen>() { let _: String = it; }
if let lib::value::options::Unseen::Unasked { source: it, .. } = any::<lib::value::options::Unseen>() { let _: String = it; }
if let lib::value::options::Unseen::Unasked { reason: it, .. } = any::<lib::value::options::Unseen>() { let _: String = it; }
if let lib::value::options::Unseen::Changed { object: it, .. } = any::<lib::value::options::Unseen>() { let _: String = it; }
implements!(lib::value::options::Unseen: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeMap<String, String> = lib::value::options::all_options(any::<&Value>());
let _: _ = lib::value::options::command_line(any::<&Value>());
let _: Option<String> = lib::value::options::data_folder(any::<&Value>(), any::<&str>());
let _: Option<String> = lib::value::options::data_outside(any::<&Value>(), any::<&str>());
let _: Option<String> = lib::value::options::data_path(any::<&Value>());
let _: bool = lib::value::options::has_self_signed_peers(any::<&Value>());
let _: bool = lib::value::options::may_set_an_option(any::<&Value>(), any::<&Value>());
let _: Option<String> = lib::value::options::option(any::<&Value>(), any::<&str>());
let _: Option<String> = lib::value::options::option_of_variable(any::<&str>());
let _: Option<u16> = lib::value::options::port_of(any::<&str>());
let _: BTreeSet<String> = lib::value::options::read_by_plans(any::<&Value>());
let _: bool = lib::value::options::runs_etcd_directly(any::<&Value>());
let _: Option<String> = lib::value::options::separate_log(any::<&Value>());
let _: Vec<&str> = lib::value::options::sources_elsewhere(any::<&Value>());
let _: Vec<lib::value::options::Refusal> = lib::value::options::unseen(any::<&str>(), any::<&lib::value::options::Starts>());
let _: Option<&str> = lib::value::options::variable(any::<&Value>(), any::<&str>());
{ use lib::value::quantity; }
let _: &lib::value::quantity::Quantity = &<lib::value::quantity::Quantity>::ZERO;
let _: lib::value::quantity::Quantity = <lib::value::quantity::Quantity>::milli(any::<u32>());
let _: lib::value::quantity::Quantity = <lib::value::quantity::Quantity>::mebi(any::<u32>());
let _: lib::value::quantity::Quantity = <lib::value::quantity::Quantity>::from_bytes(any::<u64>());
let _: lib::value::quantity::Quantity = <lib::value::quantity::Quantity>::in_mebibytes(any::<u64>());
let _: u64 = <lib::value::quantity::Quantity>::bytes(any::<&lib::value::quantity::Quantity>());
let _: bool = <lib::value::quantity::Quantity>::are_equal(any::<&Value>(), any::<&Value>());
let _: bool = <lib::value::quantity::Quantity>::is_positive(any::<&lib::value::quantity::Quantity>());
implements!(lib::value::quantity::Quantity: Clone, Copy, Debug, DeserializeOwned, Display, Eq, FromStr, Ord, PartialEq, Serialize);
if let lib::value::quantity::QuantityError::NoNumber { 0: it, .. } = any::<lib::value::quantity::QuantityError>() { let _: String = it; }
if let lib::value::quantity::QuantityError::Suffix { 0: it, .. } = any::<lib::value::quantity::QuantityError>() { let _: String = it; }
if let lib::value::quantity::QuantityError::TooLong { 0: it, .. } = any::<lib::value::quantity::QuantityError>() { let _: String = it; }
implements!(lib::value::quantity::QuantityError: Clone, Debug, Display, Eq, Error, PartialEq);
{ use lib::value::quantity::count; }
{ use lib::value::repair; }
let _: lib::value::repair::Repair = lib::value::repair::Repair::LostPod;
let _: lib::value::repair::Repair = lib::value::repair::Repair::LostVolume;
let _: lib::value::repair::Repair = lib::value::repair::Repair::LostNode;
let _: lib::value::repair::Repair = lib::value::repair::Repair::Certificates;
let _: lib::value::repair::Repair = lib::value::repair::Repair::Space;
let _: lib::value::repair::Repair = lib::value::repair::Repair::History;
let _: lib::value::repair::Repair = lib::value::repair::Repair::Replicas;
let _: lib::value::repair::Repair = lib::value::repair::Repair::Sizes;
let _: &&[lib::value::repair::Repair] = &<lib::value::repair::Repair>::ALL;
let _: bool = <lib::value::repair::Repair>::replaces(any::<lib::value::repair::Repair>());
let _: bool = <lib::value::repair::Repair>::defragments(any::<lib::value::repair::Repair>());
let _: bool = <lib::value::repair::Repair>::scales(any::<lib::value::repair::Repair>());
let _: bool = <lib::value::repair::Repair>::deletes_claims(any::<lib::value::repair::Repair>(), any::<bool>());
let _: bool = <lib::value::repair::Repair>::needs_snapshot(any::<lib::value::repair::Repair>(), any::<bool>());
let _: bool = <lib::value::repair::Repair>::has_breaker(any::<lib::value::repair::Repair>());
implements!(lib::value::repair::Repair: Clone, Copy, Debug, DeserializeOwned, Display, Eq, Ord, PartialEq, Serialize);
{ use lib::value::shell; }
{ use lib::value::shell::plain; }
{ use lib::value::shell::quoted; }
{ use lib::value::transfer; }
let _: lib::value::transfer::Mark = lib::value::transfer::Mark::Arrived;
let _: lib::value::transfer::Mark = lib::value::transfer::Mark::Stopped;
let _: u64 = <lib::value::transfer::Mark>::index(any::<lib::value::transfer::Mark>());
implements!(lib::value::transfer::Mark: Clone, Copy, Debug, Eq, PartialEq);
{ use lib::value::transfer::SILENCE; }
let _: &u64 = &lib::value::transfer::SNAPSHOT_INDEX;
let _: String = any::<lib::value::transfer::Transfer>().what;
let _: u64 = any::<lib::value::transfer::Transfer>().bytes;
let _: u64 = any::<lib::value::transfer::Transfer>().total;
let _: u64 = any::<lib::value::transfer::Transfer>().bytes_per_second;
let _: bool = <lib::value::transfer::Transfer>::is_done(any::<&lib::value::transfer::Transfer>());
let _: u64 = <lib::value::transfer::Transfer>::percent(any::<&lib::value::transfer::Transfer>());
let _: Option<u64> = <lib::value::transfer::Transfer>::seconds_left(any::<&lib::value::transfer::Transfer>());
implements!(lib::value::transfer::Transfer: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::value::transfer::Update::Moved { 0: it, .. } = any::<lib::value::transfer::Update>() { let _: lib::value::transfer::Transfer = it; }
if let lib::value::transfer::Update::Waits { 0: it, .. } = any::<lib::value::transfer::Update>() { let _: String = it; }
if let lib::value::transfer::Update::Note { 0: it, .. } = any::<lib::value::transfer::Update>() { let _: String = it; }
implements!(lib::value::transfer::Update: Clone, Debug, Eq, PartialEq);
{ use lib::value::version; }
let _: lib::value::version::Feature = lib::value::version::Feature::CompactHashCheck;
let _: lib::value::version::Feature = lib::value::version::Feature::InitialCorruptCheck;
let _: &[lib::value::version::Feature; _] = &<lib::value::version::Feature>::ALL;
let _: &str = <lib::value::version::Feature>::gate(any::<lib::value::version::Feature>());
implements!(lib::value::version::Feature: Clone, Copy, Debug, Eq, Ord, PartialEq);
let _: lib::value::version::Known = lib::value::version::Known::Yes;
if let lib::value::version::Known::Renamed { 0: it, .. } = any::<lib::value::version::Known>() { let _: String = it; }
if let lib::value::version::Known::Gate { 0: it, .. } = any::<lib::value::version::Known>() { let _: &str = it; }
if let lib::value::version::Known::OnlyIn { 0: it, .. } = any::<lib::value::version::Known>() { let _: Vec<u16> = it; }
let _: lib::value::version::Known = lib::value::version::Known::No;
implements!(lib::value::version::Known: Clone, Debug, Eq, PartialEq);
let _: u16 = any::<lib::value::version::Version>().major;
let _: u16 = any::<lib::value::version::Version>().minor;
let _: u16 = any::<lib::value::version::Version>().patch;
let _: &lib::value::version::Version = &<lib::value::version::Version>::DEFAULT;
let _: &[u16; _] = &<lib::value::version::Version>::MINORS;
let _: &lib::value::version::Version = &<lib::value::version::Version>::OLDEST;
let _: &[lib::value::version::Version; _] = &<lib::value::version::Version>::ON_THE_WAY;
let _: lib::value::version::Version = <lib::value::version::Version>::new(any::<u16>(), any::<u16>(), any::<u16>());
let _: Option<lib::value::version::Version> = <lib::value::version::Version>::of_tag(any::<&str>());
let _: Option<lib::value::version::Version> = <lib::value::version::Version>::of_image(any::<&str>());
let _: Option<lib::value::version::Version> = <lib::value::version::Version>::newest(any::<&str>());
let _: bool = <lib::value::version::Version>::supported(any::<lib::value::version::Version>());
let _: bool = <lib::value::version::Version>::lacks_probes(any::<lib::value::version::Version>());
let _: lib::value::version::Version = <lib::value::version::Version>::usable(any::<lib::value::version::Version>());
let _: bool = <lib::value::version::Version>::is_on_the_way(any::<lib::value::version::Version>());
let _: bool = <lib::value::version::Version>::is_before_3_5(any::<lib::value::version::Version>());
implements!(lib::value::version::Version: Clone, Copy, Debug, Display, Eq, FromStr, Ord, PartialEq, Serialize);
if let lib::value::version::VersionError::LeadingV { 0: it, .. } = any::<lib::value::version::VersionError>() { let _: String = it; }
if let lib::value::version::VersionError::NotThreeNumbers { 0: it, .. } = any::<lib::value::version::VersionError>() { let _: String = it; }
implements!(lib::value::version::VersionError: Clone, Debug, Display, Eq, Error, PartialEq);
let _: Vec<String> = lib::value::version::features(any::<lib::value::version::Version>(), any::<&BTreeSet<lib::value::version::Feature>>(), any::<Option<&str>>());
let _: lib::value::version::Known = lib::value::version::flag_known(any::<lib::value::version::Version>(), any::<&str>());
let _: Option<String> = lib::value::version::flag_of_variable(any::<&str>());
let _: Vec<&str> = lib::value::version::flags(any::<lib::value::version::Version>());
let _: Option<&str> = lib::value::version::gate_of_flag(any::<&str>());
let _: Vec<&str> = lib::value::version::gates(any::<lib::value::version::Version>());
let _: &str = lib::value::version::minor_of(any::<&str>());
}

async fn world() {
{ use lib::world; }
{ use lib::world::observed; }
let _: String = any::<lib::world::observed::Claim>().name;
let _: String = any::<lib::world::observed::Claim>().uid;
let _: String = any::<lib::world::observed::Claim>().version;
let _: String = any::<lib::world::observed::Claim>().phase;
let _: Option<lib::value::member::Id> = any::<lib::world::observed::Claim>().cluster_id;
let _: Option<String> = any::<lib::world::observed::Claim>().folder;
let _: bool = any::<lib::world::observed::Claim>().terminating;
let _: Vec<String> = any::<lib::world::observed::Claim>().owners;
let _: Option<String> = any::<lib::world::observed::Claim>().class;
let _: Option<lib::value::quantity::Quantity> = any::<lib::world::observed::Claim>().requested;
let _: Option<lib::value::quantity::Quantity> = any::<lib::world::observed::Claim>().capacity;
let _: Option<String> = any::<lib::world::observed::Claim>().growing;
let _: bool = any::<lib::world::observed::Claim>().prunable;
let _: bool = any::<lib::world::observed::Claim>().is_exclusive;
let _: lib::world::observed::Claim = <lib::world::observed::Claim>::of_pod(any::<&lib::world::observed::Pod>());
let _: bool = <lib::world::observed::Claim>::waits_for_restart(any::<&lib::world::observed::Claim>());
implements!(lib::world::observed::Claim: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::Conflict>().field;
let _: String = any::<lib::world::observed::Conflict>().manager;
implements!(lib::world::observed::Conflict: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: bool = any::<lib::world::observed::DormantCluster>().is_new;
let _: Option<lib::world::observed::journal::BootstrapRecord> = any::<lib::world::observed::DormantCluster>().founding;
let _: Option<lib::value::member::Id> = any::<lib::world::observed::DormantCluster>().cluster_id;
let _: BTreeMap<String, lib::world::observed::journal::RecordedMember> = any::<lib::world::observed::DormantCluster>().members;
let _: BTreeSet<String> = any::<lib::world::observed::DormantCluster>().left;
let _: Option<String> = any::<lib::world::observed::DormantCluster>().version;
let _: lib::world::observed::journal::Made = any::<lib::world::observed::DormantCluster>().auth;
implements!(lib::world::observed::DormantCluster: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: &i64 = &lib::world::observed::EMPTY_REVISION;
let _: lib::value::member::Membership = any::<lib::world::observed::EtcdReading>().membership;
let _: bool = any::<lib::world::observed::EtcdReading>().linearizable;
let _: BTreeMap<String, Result<lib::value::member::Status, String>> = any::<lib::world::observed::EtcdReading>().statuses;
let _: Vec<lib::value::member::Alarm> = any::<lib::world::observed::EtcdReading>().alarms;
let _: u64 = any::<lib::world::observed::EtcdReading>().due;
let _: lib::world::observed::Lookup<lib::value::access::Auth> = any::<lib::world::observed::EtcdReading>().auth;
let _: bool = <lib::world::observed::EtcdReading>::is_anybody_silent(any::<&lib::world::observed::EtcdReading>());
let _: BTreeSet<lib::value::version::Version> = <lib::world::observed::EtcdReading>::versions(any::<&lib::world::observed::EtcdReading>());
let _: Option<lib::value::member::Id> = <lib::world::observed::EtcdReading>::leader(any::<&lib::world::observed::EtcdReading>());
let _: bool = <lib::world::observed::EtcdReading>::is_corrupt(any::<&lib::world::observed::EtcdReading>(), any::<lib::value::member::Id>());
implements!(lib::world::observed::EtcdReading: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<String> = any::<lib::world::observed::Event>().claim;
let _: String = any::<lib::world::observed::Event>().reason;
let _: String = any::<lib::world::observed::Event>().message;
implements!(lib::world::observed::Event: Clone, Debug, Display, Eq, PartialEq);
let _: Option<lib::world::observed::HelmRelease> = any::<lib::world::observed::Former>().release;
let _: BTreeSet<String> = any::<lib::world::observed::Former>().budgets;
let _: lib::value::options::Starts = any::<lib::world::observed::Former>().starts;
let _: Option<lib::world::observed::GitOps> = any::<lib::world::observed::Former>().git_ops;
let _: BTreeMap<String, String> = any::<lib::world::observed::Former>().listed_elsewhere;
implements!(lib::world::observed::Former: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::world::observed::GitOps::Applies { 0: it, .. } = any::<lib::world::observed::GitOps>() { let _: String = it; }
let _: lib::world::observed::GitOps = lib::world::observed::GitOps::HasLetGo;
if let lib::world::observed::GitOps::Unknown { 0: it, .. } = any::<lib::world::observed::GitOps>() { let _: String = it; }
implements!(lib::world::observed::GitOps: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::world::observed::Handshakes; }
let _: String = any::<lib::world::observed::HelmRelease>().name;
let _: String = any::<lib::world::observed::HelmRelease>().namespace;
let _: BTreeSet<String> = any::<lib::world::observed::HelmRelease>().runs;
let _: Option<lib::world::observed::PartOfRelease> = any::<lib::world::observed::HelmRelease>().part;
implements!(lib::world::observed::HelmRelease: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeMap<String, lib::world::observed::journal::Replaced> = any::<lib::world::observed::Intended>().replace;
let _: BTreeMap<String, String> = any::<lib::world::observed::Intended>().restart;
let _: BTreeMap<lib::value::certificate::Side, String> = any::<lib::world::observed::Intended>().rotate;
let _: Option<String> = any::<lib::world::observed::Intended>().retire;
let _: BTreeSet<lib::value::member::Id> = any::<lib::world::observed::Intended>().remove;
let _: BTreeSet<lib::value::field::Owned> = any::<lib::world::observed::Intended>().take;
let _: BTreeSet<lib::world::observed::journal::Adopted> = any::<lib::world::observed::Intended>().adopt;
let _: Option<lib::plan::Ending> = any::<lib::world::observed::Intended>().end;
let _: lib::world::observed::Inventory = any::<lib::world::observed::Intended>().delete;
let _: bool = any::<lib::world::observed::Intended>().maintain;
let _: Option<BTreeSet<String>> = any::<lib::world::observed::Intended>().maintained;
let _: Option<lib::world::observed::journal::Restored> = any::<lib::world::observed::Intended>().restore;
let _: BTreeMap<String, Option<i64>> = any::<lib::world::observed::Intended>().read;
let _: BTreeSet<lib::value::certificate::Side> = any::<lib::world::observed::Intended>().reissue;
let _: lib::world::observed::guard::Proofs = any::<lib::world::observed::Intended>().repairs;
let _: bool = <lib::world::observed::Intended>::is_same(any::<&lib::world::observed::Intended>(), any::<&lib::world::observed::Intended>());
implements!(lib::world::observed::Intended: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: () = <lib::world::observed::Inventory>::announce(any::<&mut lib::world::observed::Inventory>(), any::<&lib::value::object::ObjectKey>());
let _: bool = <lib::world::observed::Inventory>::record(any::<&mut lib::world::observed::Inventory>(), any::<&lib::value::object::ObjectKey>(), any::<&str>());
let _: () = <lib::world::observed::Inventory>::forget(any::<&mut lib::world::observed::Inventory>(), any::<&lib::value::object::ObjectKey>());
let _: bool = <lib::world::observed::Inventory>::has(any::<&lib::world::observed::Inventory>(), any::<&lib::value::object::ObjectKey>());
let _: Option<&str> = <lib::world::observed::Inventory>::uid(any::<&lib::world::observed::Inventory>(), any::<&lib::value::object::ObjectKey>());
let _: _ = <lib::world::observed::Inventory>::keys(any::<&lib::world::observed::Inventory>());
implements!(lib::world::observed::Inventory: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<lib::world::observed::journal::Run> = any::<lib::world::observed::Journal>().run;
let _: Vec<lib::world::observed::journal::PastRun> = any::<lib::world::observed::Journal>().history;
let _: Option<lib::world::observed::journal::BootstrapRecord> = any::<lib::world::observed::Journal>().founding;
let _: Option<lib::value::member::Id> = any::<lib::world::observed::Journal>().cluster_id;
let _: Option<String> = any::<lib::world::observed::Journal>().version;
let _: Option<String> = any::<lib::world::observed::Journal>().from_version;
let _: Option<lib::value::member::DataPlace> = any::<lib::world::observed::Journal>().place;
let _: BTreeMap<String, lib::world::observed::journal::RecordedMember> = any::<lib::world::observed::Journal>().members;
let _: lib::world::observed::Inventory = any::<lib::world::observed::Journal>().inventory;
let _: lib::world::observed::journal::Made = any::<lib::world::observed::Journal>().auth;
let _: Option<String> = any::<lib::world::observed::Journal>().folder;
let _: Option<String> = any::<lib::world::observed::Journal>().before;
let _: BTreeSet<String> = any::<lib::world::observed::Journal>().left;
let _: BTreeMap<String, lib::world::observed::DormantCluster> = any::<lib::world::observed::Journal>().set_aside;
let _: lib::world::observed::guard::GuardRecord = any::<lib::world::observed::Journal>().guard;
let _: () = <lib::world::observed::Journal>::use_folder(any::<&mut lib::world::observed::Journal>(), any::<&str>());
let _: Option<&str> = <lib::world::observed::Journal>::version_being_replaced(any::<&lib::world::observed::Journal>(), any::<&str>());
let _: usize = <lib::world::observed::Journal>::clusters(any::<&lib::world::observed::Journal>());
let _: bool = <lib::world::observed::Journal>::is_restored(any::<&lib::world::observed::Journal>());
let _: Option<(&str, &lib::world::observed::DormantCluster)> = <lib::world::observed::Journal>::previous(any::<&lib::world::observed::Journal>());
let _: bool = <lib::world::observed::Journal>::is_dormant(any::<&lib::world::observed::Journal>(), any::<lib::value::member::Id>());
let _: &str = <lib::world::observed::Journal>::format(any::<&lib::world::observed::Journal>());
let _: Option<&lib::world::observed::journal::PastRun> = <lib::world::observed::Journal>::before_repairs(any::<&lib::world::observed::Journal>());
let _: Option<&lib::world::observed::journal::Run> = <lib::world::observed::Journal>::unfinished(any::<&lib::world::observed::Journal>());
let _: bool = <lib::world::observed::Journal>::has_set_aside(any::<&lib::world::observed::Journal>(), any::<lib::value::member::Id>());
implements!(lib::world::observed::Journal: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::KnownSnapshot>().path;
let _: lib::value::member::Id = any::<lib::world::observed::KnownSnapshot>().cluster_id;
let _: i64 = any::<lib::world::observed::KnownSnapshot>().revision;
let _: Timestamp = any::<lib::world::observed::KnownSnapshot>().saved_at;
let _: u64 = any::<lib::world::observed::KnownSnapshot>().bytes;
implements!(lib::world::observed::KnownSnapshot: Clone, Debug, DeserializeOwned, Display, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::LeaseHolder>().identity;
let _: Timestamp = any::<lib::world::observed::LeaseHolder>().until;
implements!(lib::world::observed::LeaseHolder: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::world::observed::Target = any::<lib::world::observed::Live>().target;
let _: Option<String> = any::<lib::world::observed::Live>().kubernetes;
let _: BTreeMap<lib::value::object::ObjectKey, lib::world::observed::Lookup<lib::value::object::Object>> = any::<lib::world::observed::Live>().objects;
let _: BTreeMap<lib::value::object::ObjectKey, lib::world::observed::SecretFacts> = any::<lib::world::observed::Live>().secrets;
let _: BTreeMap<String, lib::world::observed::Lookup<lib::world::observed::Password>> = any::<lib::world::observed::Live>().passwords;
let _: lib::world::observed::Lookup<Vec<lib::world::observed::Pod>> = any::<lib::world::observed::Live>().pods;
let _: lib::world::observed::Lookup<Vec<lib::world::observed::Revision>> = any::<lib::world::observed::Live>().revisions;
let _: lib::world::observed::Lookup<Vec<lib::world::observed::Claim>> = any::<lib::world::observed::Live>().claims;
let _: lib::world::observed::Lookup<Vec<lib::world::observed::StorageClass>> = any::<lib::world::observed::Live>().storage_classes;
let _: lib::world::observed::Lookup<Vec<lib::world::observed::Node>> = any::<lib::world::observed::Live>().nodes;
let _: lib::world::observed::Lookup<Vec<lib::world::observed::Volume>> = any::<lib::world::observed::Live>().volumes;
let _: lib::world::observed::Lookup<Vec<lib::world::observed::Quota>> = any::<lib::world::observed::Live>().quotas;
let _: Vec<lib::world::observed::Permission> = any::<lib::world::observed::Live>().rights;
let _: lib::world::observed::Lookup<lib::world::observed::Journal> = any::<lib::world::observed::Live>().journal;
let _: bool = any::<lib::world::observed::Live>().has_snapshot;
let _: lib::world::observed::Snapshots = any::<lib::world::observed::Live>().snapshots;
let _: lib::world::observed::Lookup<lib::world::observed::LeaseHolder> = any::<lib::world::observed::Live>().lease;
let _: Option<lib::world::observed::guard::Pause> = any::<lib::world::observed::Live>().pause;
let _: lib::world::observed::Lookup<lib::world::observed::Former> = any::<lib::world::observed::Live>().former;
let _: BTreeSet<lib::value::object::Kind> = any::<lib::world::observed::Live>().unknown_kinds;
let _: lib::world::observed::Neighbours = any::<lib::world::observed::Live>().neighbours;
let _: Vec<(&str, lib::value::object::Object)> = <lib::world::observed::Live>::as_each_started(any::<&lib::world::observed::Live>(), any::<&lib::value::object::Object>());
let _: _ = <lib::world::observed::Live>::as_started(any::<&lib::world::observed::Live>(), any::<&lib::value::object::Object>());
let _: bool = <lib::world::observed::Live>::is_restored(any::<&lib::world::observed::Live>());
let _: Option<lib::value::version::Version> = <lib::world::observed::Live>::version_before(any::<&lib::world::observed::Live>());
let _: Option<&lib::world::observed::guard::Pause> = <lib::world::observed::Live>::paused(any::<&lib::world::observed::Live>(), any::<Timestamp>());
let _: Option<&lib::value::object::Object> = <lib::world::observed::Live>::object(any::<&lib::world::observed::Live>(), any::<&lib::value::object::ObjectKey>());
let _: Option<&lib::world::observed::Pod> = <lib::world::observed::Live>::pod(any::<&lib::world::observed::Live>(), any::<&str>());
let _: Option<&lib::world::observed::Claim> = <lib::world::observed::Live>::claim(any::<&lib::world::observed::Live>(), any::<&str>());
implements!(lib::world::observed::Live: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
if let lib::world::observed::Lookup::Found { 0: it, .. } = any::<lib::world::observed::Lookup<String>>() { let _: String = it; }
let _: lib::world::observed::Lookup<String> = lib::world::observed::Lookup::Absent;
if let lib::world::observed::Lookup::Failed { 0: it, .. } = any::<lib::world::observed::Lookup<String>>() { let _: String = it; }
let _: Option<&String> = <lib::world::observed::Lookup<String>>::found(any::<&lib::world::observed::Lookup<String>>());
let _: bool = <lib::world::observed::Lookup<String>>::is_absent(any::<&lib::world::observed::Lookup<String>>());
let _: lib::world::observed::Lookup<String> = <lib::world::observed::Lookup<String>>::map(any::<lib::world::observed::Lookup<String>>(), any::<fn(String) -> String>());
implements!(lib::world::observed::Lookup<String>: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::world::observed::Members = lib::world::observed::Members::NotRunning;
if let lib::world::observed::Members::Read { 0: it, .. } = any::<lib::world::observed::Members>() { let _: lib::world::observed::EtcdReading = it; }
if let lib::world::observed::Members::Failed { 0: it, .. } = any::<lib::world::observed::Members>() { let _: String = it; }
implements!(lib::world::observed::Members: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::world::observed::Needs = lib::world::observed::Needs::Etcdctl;
let _: lib::world::observed::Needs = lib::world::observed::Needs::MemberId;
let _: &str = <lib::world::observed::Needs>::taken_away(any::<lib::world::observed::Needs>());
implements!(lib::world::observed::Needs: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeMap<String, BTreeSet<String>> = any::<lib::world::observed::Neighbours>().objects;
let _: BTreeSet<String> = any::<lib::world::observed::Neighbours>().owned;
let _: BTreeSet<String> = any::<lib::world::observed::Neighbours>().unread;
let _: BTreeMap<String, usize> = any::<lib::world::observed::Neighbours>().stacks;
let _: Option<String> = <lib::world::observed::Neighbours>::describe(any::<&lib::world::observed::Neighbours>());
let _: Option<String> = <lib::world::observed::Neighbours>::describe_unread(any::<&lib::world::observed::Neighbours>());
let _: Option<String> = <lib::world::observed::Neighbours>::in_words(any::<&lib::world::observed::Neighbours>());
let _: Option<String> = <lib::world::observed::Neighbours>::unread_in_words(any::<&lib::world::observed::Neighbours>());
implements!(lib::world::observed::Neighbours: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::Node>().name;
let _: Option<String> = any::<lib::world::observed::Node>().zone;
let _: bool = any::<lib::world::observed::Node>().ready;
let _: bool = any::<lib::world::observed::Node>().schedulable;
let _: Option<lib::world::observed::Traits> = any::<lib::world::observed::Node>().traits;
implements!(lib::world::observed::Node: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::world::observed::Live = any::<lib::world::observed::Observed>().live;
let _: BTreeMap<lib::value::object::ObjectKey, lib::world::observed::Proposal> = any::<lib::world::observed::Observed>().proposals;
let _: lib::world::observed::Members = any::<lib::world::observed::Observed>().members;
let _: lib::world::observed::Handshakes = any::<lib::world::observed::Observed>().handshakes;
let _: Option<&[String]> = <lib::world::observed::Observed>::client_authorities(any::<&lib::world::observed::Observed>());
implements!(lib::world::observed::Observed: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: BTreeSet<String> = any::<lib::world::observed::PartOfRelease>().objects;
let _: BTreeSet<String> = any::<lib::world::observed::PartOfRelease>().shared;
let _: bool = any::<lib::world::observed::PartOfRelease>().is_current;
let _: Option<String> = any::<lib::world::observed::PartOfRelease>().switch;
implements!(lib::world::observed::PartOfRelease: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::value::access::SecretVersion = any::<lib::world::observed::Password>().secret;
let _: bool = any::<lib::world::observed::Password>().is_set;
let _: bool = any::<lib::world::observed::Password>().is_too_long;
let _: &usize = &<lib::world::observed::Password>::LONGEST;
implements!(lib::world::observed::Password: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::Permission>().verb;
let _: String = any::<lib::world::observed::Permission>().group;
let _: String = any::<lib::world::observed::Permission>().resource;
let _: Option<String> = any::<lib::world::observed::Permission>().namespace;
let _: bool = any::<lib::world::observed::Permission>().allowed;
implements!(lib::world::observed::Permission: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: String = any::<lib::world::observed::Pod>().name;
let _: String = any::<lib::world::observed::Pod>().uid;
let _: Option<Timestamp> = any::<lib::world::observed::Pod>().created;
let _: Option<_> = any::<lib::world::observed::Pod>().ip;
let _: Option<String> = any::<lib::world::observed::Pod>().node;
let _: String = any::<lib::world::observed::Pod>().phase;
let _: bool = any::<lib::world::observed::Pod>().ready;
let _: bool = any::<lib::world::observed::Pod>().terminating;
let _: Option<String> = any::<lib::world::observed::Pod>().image;
let _: Option<u16> = any::<lib::world::observed::Pod>().client_port;
let _: BTreeSet<lib::value::certificate::Side> = any::<lib::world::observed::Pod>().plain;
let _: Option<lib::world::observed::StopHook> = any::<lib::world::observed::Pod>().stop_hook;
let _: bool = any::<lib::world::observed::Pod>().mounts_no_claim;
let _: i32 = any::<lib::world::observed::Pod>().restarts;
let _: Option<Timestamp> = any::<lib::world::observed::Pod>().killed_for_memory;
let _: Option<String> = any::<lib::world::observed::Pod>().revision;
let _: Option<String> = any::<lib::world::observed::Pod>().owner;
let _: Option<lib::world::observed::Trouble> = any::<lib::world::observed::Pod>().trouble;
implements!(lib::world::observed::Pod: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::world::observed::Proposal::Accepted { object: it, .. } = any::<lib::world::observed::Proposal>() { let _: lib::value::object::Object = it; }
if let lib::world::observed::Proposal::Accepted { warnings: it, .. } = any::<lib::world::observed::Proposal>() { let _: Vec<String> = it; }
if let lib::world::observed::Proposal::Conflict { conflicts: it, .. } = any::<lib::world::observed::Proposal>() { let _: Vec<lib::world::observed::Conflict> = it; }
if let lib::world::observed::Proposal::Conflict { forced: it, .. } = any::<lib::world::observed::Proposal>() { let _: Box<lib::world::observed::Proposal> = it; }
let _: lib::world::observed::Proposal = lib::world::observed::Proposal::Exists;
if let lib::world::observed::Proposal::Rejected { message: it, .. } = any::<lib::world::observed::Proposal>() { let _: String = it; }
if let lib::world::observed::Proposal::Rejected { fields: it, .. } = any::<lib::world::observed::Proposal>() { let _: Vec<String> = it; }
let _: lib::world::observed::Proposal = lib::world::observed::Proposal::NamespaceMissing;
if let lib::world::observed::Proposal::Failed { 0: it, .. } = any::<lib::world::observed::Proposal>() { let _: String = it; }
let _: Option<&lib::value::object::Object> = <lib::world::observed::Proposal>::stored(any::<&lib::world::observed::Proposal>());
implements!(lib::world::observed::Proposal: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: String = any::<lib::world::observed::Quota>().name;
let _: BTreeMap<String, lib::value::quantity::Quantity> = any::<lib::world::observed::Quota>().hard;
let _: BTreeMap<String, lib::value::quantity::Quantity> = any::<lib::world::observed::Quota>().used;
let _: Vec<lib::world::observed::Scope> = any::<lib::world::observed::Quota>().scopes;
implements!(lib::world::observed::Quota: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::Revision>().name;
let _: i64 = any::<lib::world::observed::Revision>().number;
let _: Option<String> = any::<lib::world::observed::Revision>().owner;
let _: Value = any::<lib::world::observed::Revision>().template;
implements!(lib::world::observed::Revision: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::world::observed::Right; }
let _: String = any::<lib::world::observed::Scope>().name;
let _: String = any::<lib::world::observed::Scope>().operator;
let _: Vec<String> = any::<lib::world::observed::Scope>().values;
implements!(lib::world::observed::Scope: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeSet<String> = any::<lib::world::observed::SecretFacts>().keys;
let _: Option<Result<lib::value::certificate::Facts, String>> = any::<lib::world::observed::SecretFacts>().certificate;
let _: Vec<lib::value::certificate::Authority> = any::<lib::world::observed::SecretFacts>().trusts;
let _: Option<lib::value::certificate::Authority> = any::<lib::world::observed::SecretFacts>().next;
implements!(lib::world::observed::SecretFacts: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::world::observed::SetAside; }
let _: Vec<lib::world::observed::KnownSnapshot> = any::<lib::world::observed::Snapshots>().found;
let _: Vec<String> = any::<lib::world::observed::Snapshots>().places;
let _: Option<String> = any::<lib::world::observed::Snapshots>().unread;
let _: Option<&lib::world::observed::KnownSnapshot> = <lib::world::observed::Snapshots>::newest_of(any::<&lib::world::observed::Snapshots>(), any::<lib::value::member::Id>());
let _: Option<&lib::world::observed::KnownSnapshot> = <lib::world::observed::Snapshots>::to_restore(any::<&lib::world::observed::Snapshots>(), any::<Option<lib::value::member::Id>>());
let _: String = <lib::world::observed::Snapshots>::describe_none(any::<&lib::world::observed::Snapshots>());
implements!(lib::world::observed::Snapshots: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::StopHook>().container;
let _: String = any::<lib::world::observed::StopHook>().command;
let _: Option<lib::world::observed::Needs> = any::<lib::world::observed::StopHook>().needs;
implements!(lib::world::observed::StopHook: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::StorageClass>().name;
let _: bool = any::<lib::world::observed::StorageClass>().is_default;
let _: bool = any::<lib::world::observed::StorageClass>().expandable;
let _: String = any::<lib::world::observed::StorageClass>().binding_mode;
implements!(lib::world::observed::StorageClass: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::Target>().context;
let _: lib::world::observed::Lookup<String> = any::<lib::world::observed::Target>().cluster_uid;
implements!(lib::world::observed::Target: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeMap<String, String> = any::<lib::world::observed::Traits>().labels;
let _: Vec<Value> = any::<lib::world::observed::Traits>().taints;
implements!(lib::world::observed::Traits: Clone, Debug, Default, Eq, PartialEq);
let _: lib::world::observed::Tried = lib::world::observed::Tried::Read;
let _: lib::world::observed::Tried = lib::world::observed::Tried::Check;
let _: lib::world::observed::Tried = lib::world::observed::Tried::Ask;
let _: lib::world::observed::Tried = lib::world::observed::Tried::Unknown;
let _: &str = <lib::world::observed::Tried>::describe(any::<lib::world::observed::Tried>());
let _: &str = <lib::world::observed::Tried>::in_words(any::<lib::world::observed::Tried>());
implements!(lib::world::observed::Tried: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::Trouble>().reason;
let _: String = any::<lib::world::observed::Trouble>().message;
let _: Option<String> = any::<lib::world::observed::Trouble>().last_words;
let _: Option<i64> = any::<lib::world::observed::Trouble>().exit_code;
let _: bool = <lib::world::observed::Trouble>::is_of_image(any::<&lib::world::observed::Trouble>());
let _: Option<&str> = <lib::world::observed::Trouble>::meaning(any::<&lib::world::observed::Trouble>());
let _: Option<String> = <lib::world::observed::Trouble>::said(any::<&lib::world::observed::Trouble>());
let _: String = <lib::world::observed::Trouble>::describe(any::<&lib::world::observed::Trouble>());
let _: &str = <lib::world::observed::Trouble>::essence(any::<&lib::world::observed::Trouble>());
let _: String = <lib::world::observed::Trouble>::in_words(any::<&lib::world::observed::Trouble>());
implements!(lib::world::observed::Trouble: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::Unread>().what;
let _: lib::world::observed::Tried = any::<lib::world::observed::Unread>().tried;
let _: String = any::<lib::world::observed::Unread>().reason;
let _: lib::world::observed::Unread = <lib::world::observed::Unread>::read(any::<String>(), any::<&str>());
let _: Option<lib::world::observed::Unread> = <lib::world::observed::Unread>::of(any::<String>(), any::<&lib::world::observed::Lookup<String>>());
let _: lib::world::observed::Unread = <lib::world::observed::Unread>::check(any::<String>(), any::<&str>());
let _: lib::world::observed::Unread = <lib::world::observed::Unread>::members(any::<&str>());
let _: bool = <lib::world::observed::Unread>::is_forbidden(any::<&lib::world::observed::Unread>());
implements!(lib::world::observed::Unread: Clone, Debug, DeserializeOwned, Display, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::Volume>().name;
let _: Option<String> = any::<lib::world::observed::Volume>().claim;
let _: bool = any::<lib::world::observed::Volume>().released;
let _: bool = any::<lib::world::observed::Volume>().free;
let _: bool = any::<lib::world::observed::Volume>().on_demand;
let _: bool = any::<lib::world::observed::Volume>().emptied;
let _: Option<lib::value::quantity::Quantity> = any::<lib::world::observed::Volume>().capacity;
let _: Vec<String> = any::<lib::world::observed::Volume>().access_modes;
let _: String = any::<lib::world::observed::Volume>().mode;
let _: Value = any::<lib::world::observed::Volume>().nodes;
implements!(lib::world::observed::Volume: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = lib::world::observed::each_once(any::<Vec<(String, String)>>());
{ use lib::world::observed::guard; }
let _: Timestamp = any::<lib::world::observed::guard::Breaker>().at;
let _: String = any::<lib::world::observed::guard::Breaker>().reason;
implements!(lib::world::observed::guard::Breaker: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::value::repair::Repair = any::<lib::world::observed::guard::Counted>().repair;
let _: Timestamp = any::<lib::world::observed::guard::Counted>().at;
let _: String = any::<lib::world::observed::guard::Counted>().subject;
let _: String = any::<lib::world::observed::guard::Counted>().identity;
implements!(lib::world::observed::guard::Counted: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: u32 = any::<lib::world::observed::guard::Failures>().count;
let _: Timestamp = any::<lib::world::observed::guard::Failures>().at;
implements!(lib::world::observed::guard::Failures: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<u8> = any::<lib::world::observed::guard::GuardRecord>().size;
let _: Vec<lib::world::observed::guard::Counted> = any::<lib::world::observed::guard::GuardRecord>().counted;
let _: BTreeMap<lib::value::repair::Repair, lib::world::observed::guard::Failures> = any::<lib::world::observed::guard::GuardRecord>().failures;
let _: BTreeMap<lib::value::repair::Repair, lib::world::observed::guard::Breaker> = any::<lib::world::observed::guard::GuardRecord>().breakers;
let _: bool = <lib::world::observed::guard::GuardRecord>::is_empty(any::<&lib::world::observed::guard::GuardRecord>());
let _: Vec<lib::value::repair::Repair> = <lib::world::observed::guard::GuardRecord>::close_breakers(any::<&mut lib::world::observed::guard::GuardRecord>());
implements!(lib::world::observed::guard::GuardRecord: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Timestamp = any::<lib::world::observed::guard::Pause>().until;
let _: String = any::<lib::world::observed::guard::Pause>().by;
implements!(lib::world::observed::guard::Pause: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::world::observed::guard::Proofs; }
let _: bool = lib::world::observed::guard::is_guard(any::<&str>());
{ use lib::world::observed::journal; }
let _: lib::value::object::ObjectKey = any::<lib::world::observed::journal::Adopted>().object;
let _: String = any::<lib::world::observed::journal::Adopted>().uid;
implements!(lib::world::observed::journal::Adopted: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: Timestamp = any::<lib::world::observed::journal::BootstrapRecord>().started_at;
let _: Option<String> = any::<lib::world::observed::journal::BootstrapRecord>().claim_uid;
let _: Option<String> = any::<lib::world::observed::journal::BootstrapRecord>().snapshot;
implements!(lib::world::observed::journal::BootstrapRecord: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::world::observed::journal::DormantCluster; }
{ use lib::world::observed::journal::Ending; }
let _: &&str = &lib::world::observed::journal::FIRST_FORMAT;
let _: &&str = &lib::world::observed::journal::FORMAT_VERSION;
{ use lib::world::observed::journal::Founding; }
{ use lib::world::observed::journal::Intended; }
{ use lib::world::observed::journal::Journal; }
let _: bool = any::<lib::world::observed::journal::Made>().enabled;
let _: BTreeSet<String> = any::<lib::world::observed::journal::Made>().roles;
let _: BTreeMap<String, Option<lib::value::access::SecretVersion>> = any::<lib::world::observed::journal::Made>().users;
let _: BTreeSet<String> = any::<lib::world::observed::journal::Made>().had_password;
let _: bool = <lib::world::observed::journal::Made>::is_empty(any::<&lib::world::observed::journal::Made>());
let _: bool = <lib::world::observed::journal::Made>::is_nothing(any::<&lib::world::observed::journal::Made>());
implements!(lib::world::observed::journal::Made: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::journal::PastRun>().digest;
let _: String = any::<lib::world::observed::journal::PastRun>().who;
let _: String = any::<lib::world::observed::journal::PastRun>().tool_version;
let _: Timestamp = any::<lib::world::observed::journal::PastRun>().started_at;
let _: Option<Timestamp> = any::<lib::world::observed::journal::PastRun>().finished_at;
let _: String = any::<lib::world::observed::journal::PastRun>().summary;
let _: lib::world::observed::journal::StepCount = any::<lib::world::observed::journal::PastRun>().steps;
let _: Option<lib::world::observed::journal::Snapshot> = any::<lib::world::observed::journal::PastRun>().snapshot;
let _: lib::world::observed::guard::Proofs = any::<lib::world::observed::journal::PastRun>().repairs;
implements!(lib::world::observed::journal::PastRun: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::journal::RecordedMember>().peer_url;
let _: lib::value::member::Id = any::<lib::world::observed::journal::RecordedMember>().id;
let _: String = any::<lib::world::observed::journal::RecordedMember>().claim_uid;
implements!(lib::world::observed::journal::RecordedMember: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<lib::value::member::Id> = any::<lib::world::observed::journal::Replaced>().id;
let _: bool = any::<lib::world::observed::journal::Replaced>().started;
let _: Option<String> = any::<lib::world::observed::journal::Replaced>().claim_uid;
let _: bool = <lib::world::observed::journal::Replaced>::is_still(any::<&lib::world::observed::journal::Replaced>(), any::<lib::value::member::Id>(), any::<bool>());
implements!(lib::world::observed::journal::Replaced: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::world::observed::journal::Source = any::<lib::world::observed::journal::Restored>().source;
let _: Option<String> = any::<lib::world::observed::journal::Restored>().instead_of;
let _: Option<String> = any::<lib::world::observed::journal::Restored>().old_version;
let _: bool = <lib::world::observed::journal::Restored>::is_recovery(any::<&lib::world::observed::journal::Restored>());
implements!(lib::world::observed::journal::Restored: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::world::observed::journal::Run>().digest;
let _: Vec<String> = any::<lib::world::observed::journal::Run>().actions;
let _: BTreeSet<lib::value::member::Id> = any::<lib::world::observed::journal::Run>().removed;
let _: BTreeSet<String> = any::<lib::world::observed::journal::Run>().not_ours;
let _: String = any::<lib::world::observed::journal::Run>().who;
let _: String = any::<lib::world::observed::journal::Run>().tool_version;
let _: Timestamp = any::<lib::world::observed::journal::Run>().started_at;
let _: Option<Timestamp> = any::<lib::world::observed::journal::Run>().finished_at;
let _: Option<Timestamp> = any::<lib::world::observed::journal::Run>().earliest_start;
let _: lib::world::observed::Intended = any::<lib::world::observed::journal::Run>().intended;
let _: String = any::<lib::world::observed::journal::Run>().summary;
let _: lib::world::observed::journal::StepCount = any::<lib::world::observed::journal::Run>().steps;
let _: Option<lib::world::observed::journal::Snapshot> = any::<lib::world::observed::journal::Run>().snapshot;
let _: String = any::<lib::world::observed::journal::Run>().stack;
let _: bool = <lib::world::observed::journal::Run>::is_repair(any::<&lib::world::observed::journal::Run>());
let _: Timestamp = <lib::world::observed::journal::Run>::changing_since(any::<&lib::world::observed::journal::Run>());
implements!(lib::world::observed::journal::Run: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: &&str = &lib::world::observed::journal::SECOND_FORMAT;
{ use lib::world::observed::journal::SetAside; }
let _: String = any::<lib::world::observed::journal::Snapshot>().path;
let _: i64 = any::<lib::world::observed::journal::Snapshot>().revision;
let _: String = any::<lib::world::observed::journal::Snapshot>().sha256;
let _: Timestamp = any::<lib::world::observed::journal::Snapshot>().saved_at;
implements!(lib::world::observed::journal::Snapshot: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::world::observed::journal::Source::Snapshot { sha256: it, .. } = any::<lib::world::observed::journal::Source>() { let _: String = it; }
if let lib::world::observed::journal::Source::Snapshot { path: it, .. } = any::<lib::world::observed::journal::Source>() { let _: String = it; }
if let lib::world::observed::journal::Source::Snapshot { contents: it, .. } = any::<lib::world::observed::journal::Source>() { let _: lib::value::member::Contents = it; }
if let lib::world::observed::journal::Source::Folder { 0: it, .. } = any::<lib::world::observed::journal::Source>() { let _: String = it; }
let _: lib::world::observed::journal::Source = lib::world::observed::journal::Source::Survivors;
implements!(lib::world::observed::journal::Source: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: usize = any::<lib::world::observed::journal::StepCount>().all;
let _: usize = any::<lib::world::observed::journal::StepCount>().done;
implements!(lib::world::observed::journal::StepCount: Clone, Copy, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: &&str = &lib::world::observed::journal::THIRD_FORMAT;
let _: String = lib::world::observed::without_names(any::<&str>());
{ use lib::world::recording; }
let _: &&str = &lib::world::recording::FORMAT_VERSION;
let _: String = any::<lib::world::recording::Recording>().stack;
let _: String = any::<lib::world::recording::Recording>().namespace;
let _: Option<String> = any::<lib::world::recording::Recording>().cluster_uid;
let _: Result<lib::world::recording::Recording, Vec<String>> = <lib::world::recording::Recording>::of(any::<&str>(), any::<&str>(), any::<&lib::world::observed::Observed>());
let _: String = <lib::world::recording::Recording>::text(any::<&lib::world::recording::Recording>());
let _: Result<lib::world::recording::Recording, lib::world::recording::Unreadable> = <lib::world::recording::Recording>::read(any::<&str>());
let _: Option<Timestamp> = <lib::world::recording::Recording>::applied_at(any::<&lib::world::recording::Recording>());
let _: lib::world::observed::Observed = <lib::world::recording::Recording>::observed(any::<&lib::world::recording::Recording>());
implements!(lib::world::recording::Recording: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
if let lib::world::recording::Unreadable::NotARecording { 0: it, .. } = any::<lib::world::recording::Unreadable>() { let _: String = it; }
if let lib::world::recording::Unreadable::Newer { 0: it, .. } = any::<lib::world::recording::Unreadable>() { let _: String = it; }
if let lib::world::recording::Unreadable::Damaged { 0: it, .. } = any::<lib::world::recording::Unreadable>() { let _: String = it; }
let _: &str = <lib::world::recording::Unreadable>::help(any::<&lib::world::recording::Unreadable>());
implements!(lib::world::recording::Unreadable: Clone, Debug, Display, Eq, Error, PartialEq);
{ use lib::world::roster; }
let _: usize = any::<lib::world::roster::Known>().ordinal;
let _: String = any::<lib::world::roster::Known>().name;
let _: Option<&lib::value::member::Member> = any::<lib::world::roster::Known>().listed;
let _: Option<&Result<lib::value::member::Status, String>> = any::<lib::world::roster::Known>().status;
let _: Option<&lib::world::observed::Pod> = any::<lib::world::roster::Known>().pod;
let _: Option<&lib::world::observed::Node> = any::<lib::world::roster::Known>().node;
let _: Option<&lib::world::observed::Claim> = any::<lib::world::roster::Known>().claim;
let _: Option<&lib::world::observed::journal::RecordedMember> = any::<lib::world::roster::Known>().record;
let _: lib::world::roster::Known = <lib::world::roster::Known>::named(any::<&str>());
let _: Option<lib::value::member::Id> = <lib::world::roster::Known>::id(any::<&lib::world::roster::Known>());
let _: Option<&str> = <lib::world::roster::Known>::silent_node(any::<&lib::world::roster::Known>());
let _: Option<&lib::value::member::Status> = <lib::world::roster::Known>::answer(any::<&lib::world::roster::Known>());
implements!(lib::world::roster::Known: Debug);
let _: Option<&lib::world::observed::EtcdReading> = any::<lib::world::roster::Roster>().reading;
let _: lib::world::roster::Roster = <lib::world::roster::Roster>::of(any::<&lib::desired::Names>(), any::<&lib::world::observed::Observed>());
let _: _ = <lib::world::roster::Roster>::members(any::<&lib::world::roster::Roster>());
let _: Option<&lib::world::roster::Known> = <lib::world::roster::Roster>::at(any::<&lib::world::roster::Roster>(), any::<usize>());
let _: Option<&lib::world::roster::Known> = <lib::world::roster::Roster>::with_id(any::<&lib::world::roster::Roster>(), any::<lib::value::member::Id>());
let _: _ = <lib::world::roster::Roster>::unknown(any::<&lib::world::roster::Roster>());
let _: usize = <lib::world::roster::Roster>::voters(any::<&lib::world::roster::Roster>());
let _: bool = <lib::world::roster::Roster>::has_quorum(any::<&lib::world::roster::Roster>());
let _: bool = <lib::world::roster::Roster>::has_answers(any::<&lib::world::roster::Roster>());
let _: bool = <lib::world::roster::Roster>::serves_unseen(any::<&lib::world::roster::Roster>());
let _: Option<&lib::world::roster::Known> = <lib::world::roster::Roster>::leader(any::<&lib::world::roster::Roster>());
let _: Option<String> = <lib::world::roster::Roster>::complaint(any::<&lib::world::roster::Roster>(), any::<&lib::world::roster::Known>());
implements!(lib::world::roster::Roster: Debug);
{ use lib::world::rules; }
{ use lib::world::rules::claims; }
let _: lib::world::rules::claims::Doubt = lib::world::rules::claims::Doubt::Absent;
let _: lib::world::rules::claims::Doubt = lib::world::rules::claims::Doubt::Terminating;
let _: lib::world::rules::claims::Doubt = lib::world::rules::claims::Doubt::Recreated;
let _: lib::world::rules::claims::Doubt = lib::world::rules::claims::Doubt::Another;
let _: lib::world::rules::claims::Doubt = lib::world::rules::claims::Doubt::Unrecorded;
implements!(lib::world::rules::claims::Doubt: Clone, Copy, Debug, Display, Eq, Error, PartialEq);
let _: Option<lib::world::rules::claims::Doubt> = lib::world::rules::claims::doubt(any::<Option<&lib::world::observed::Claim>>(), any::<Option<&lib::world::observed::journal::RecordedMember>>(), any::<Option<lib::value::member::Id>>());
{ use lib::world::rules::health; }
let _: &&str = &lib::world::rules::health::CORRUPT;
let _: Vec<lib::world::rules::health::Voter> = any::<lib::world::rules::health::Health>().voters;
let _: Vec<lib::value::member::Alarm> = any::<lib::world::rules::health::Health>().alarms;
let _: usize = <lib::world::rules::health::Health>::healthy(any::<&lib::world::rules::health::Health>());
let _: Vec<String> = <lib::world::rules::health::Health>::complaints(any::<&lib::world::rules::health::Health>());
let _: Option<lib::world::rules::health::TooFew> = <lib::world::rules::health::Health>::too_few(any::<&lib::world::rules::health::Health>(), any::<&lib::plan::Precondition>());
let _: Vec<&lib::value::member::Alarm> = <lib::world::rules::health::Health>::forbidding(any::<&lib::world::rules::health::Health>(), any::<&lib::plan::Precondition>());
let _: Option<&lib::world::rules::health::Voter> = <lib::world::rules::health::Health>::target(any::<&lib::world::rules::health::Health>(), any::<&lib::plan::Precondition>());
implements!(lib::world::rules::health::Health: Clone, Debug, Default, Eq, PartialEq);
let _: usize = any::<lib::world::rules::health::TooFew>().healthy;
let _: usize = any::<lib::world::rules::health::TooFew>().voters;
let _: String = any::<lib::world::rules::health::TooFew>().change;
let _: usize = any::<lib::world::rules::health::TooFew>().needs;
implements!(lib::world::rules::health::TooFew: Clone, Debug, Display, Eq, PartialEq);
let _: String = any::<lib::world::rules::health::Voter>().name;
let _: lib::value::member::Id = any::<lib::world::rules::health::Voter>().id;
let _: Option<usize> = any::<lib::world::rules::health::Voter>().ordinal;
let _: String = any::<lib::world::rules::health::Voter>().peer_url;
let _: Option<String> = any::<lib::world::rules::health::Voter>().complaint;
let _: bool = any::<lib::world::rules::health::Voter>().is_done_without;
let _: Option<String> = <lib::world::rules::health::Voter>::complains(any::<&lib::world::rules::health::Voter>());
implements!(lib::world::rules::health::Voter: Clone, Debug, Eq, PartialEq);
let _: Option<String> = lib::world::rules::health::complaint(any::<&lib::world::observed::EtcdReading>(), any::<&lib::value::member::Member>(), any::<&str>());
{ use lib::world::rules::memory; }
let _: &&str = &lib::world::rules::memory::RAISE;
let _: &Duration = &lib::world::rules::memory::REPORTED_WITHIN;
let _: Option<String> = lib::world::rules::memory::killed_since(any::<&lib::world::observed::Pod>(), any::<Timestamp>());
{ use lib::world::rules::restorer; }
let _: &u8 = &lib::world::rules::restorer::DAMAGED;
if let lib::world::rules::restorer::Progress::Waits { 0: it, .. } = any::<lib::world::rules::restorer::Progress>() { let _: String = it; }
let _: lib::world::rules::restorer::Progress = lib::world::rules::restorer::Progress::Receives;
let _: lib::world::rules::restorer::Progress = lib::world::rules::restorer::Progress::Moves;
if let lib::world::rules::restorer::Progress::NeedsHelp { 0: it, .. } = any::<lib::world::rules::restorer::Progress>() { let _: String = it; }
let _: lib::world::rules::restorer::Progress = lib::world::rules::restorer::Progress::Holds;
let _: lib::world::rules::restorer::Progress = lib::world::rules::restorer::Progress::Restores;
let _: lib::world::rules::restorer::Progress = lib::world::rules::restorer::Progress::Done;
if let lib::world::rules::restorer::Progress::Failed { 0: it, .. } = any::<lib::world::rules::restorer::Progress>() { let _: String = it; }
if let lib::world::rules::restorer::Progress::Evicted { 0: it, .. } = any::<lib::world::rules::restorer::Progress>() { let _: String = it; }
implements!(lib::world::rules::restorer::Progress: Clone, Debug, Eq, PartialEq);
let _: _ = lib::world::rules::restorer::finished_transfers(any::<&lib::value::object::Object>());
let _: bool = lib::world::rules::restorer::is_of_use(any::<&lib::value::object::Object>(), any::<&lib::value::object::Object>(), any::<&str>());
let _: lib::world::rules::restorer::Progress = lib::world::rules::restorer::progress(any::<&lib::value::object::Object>());
let _: Option<&str> = lib::world::rules::restorer::result(any::<&lib::value::object::Object>());
{ use lib::world::step; }
{ use lib::world::step::Action; }
{ use lib::world::step::Cost; }
{ use lib::world::step::Expects; }
{ use lib::world::step::Fill; }
{ use lib::world::step::Guard; }
{ use lib::world::step::IssueReason; }
{ use lib::world::step::NewestSnapshot; }
{ use lib::world::step::Precondition; }
{ use lib::world::step::RestartReason; }
{ use lib::world::step::SnapshotFile; }
{ use lib::world::step::Step; }
{ use lib::world::step::Tally; }
{ use lib::world::step::Wait; }
}
