// Written by tests/releases/library. See tests/releases/library.rs for how to read it.

async fn access() {
{ use lib::access; }
let _: lib::access::Access = lib::access::Access::Read;
let _: lib::access::Access = lib::access::Access::Write;
let _: lib::access::Access = lib::access::Access::Readwrite;
let _: lib::access::Access = <lib::access::Access>::with(any::<lib::access::Access>(), any::<lib::access::Access>());
implements!(lib::access::Access: Clone, Copy, Debug, DeserializeOwned, Display, Eq, PartialEq, Serialize);
let _: bool = any::<lib::access::Auth>().enabled;
let _: BTreeMap<String, BTreeMap<lib::access::Keys, lib::access::Access>> = any::<lib::access::Auth>().roles;
let _: BTreeMap<String, lib::access::User> = any::<lib::access::Auth>().users;
implements!(lib::access::Auth: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::access::Change::AddRole { role: it, .. } = any::<lib::access::Change>() { let _: String = it; }
if let lib::access::Change::Grant { role: it, .. } = any::<lib::access::Change>() { let _: String = it; }
if let lib::access::Change::Grant { keys: it, .. } = any::<lib::access::Change>() { let _: lib::access::Keys = it; }
if let lib::access::Change::Grant { access: it, .. } = any::<lib::access::Change>() { let _: lib::access::Access = it; }
if let lib::access::Change::Revoke { role: it, .. } = any::<lib::access::Change>() { let _: String = it; }
if let lib::access::Change::Revoke { keys: it, .. } = any::<lib::access::Change>() { let _: lib::access::Keys = it; }
if let lib::access::Change::DeleteRole { role: it, .. } = any::<lib::access::Change>() { let _: String = it; }
if let lib::access::Change::AddUser { user: it, .. } = any::<lib::access::Change>() { let _: String = it; }
if let lib::access::Change::AddUser { password_secret: it, .. } = any::<lib::access::Change>() { let _: Option<String> = it; }
if let lib::access::Change::GiveRole { user: it, .. } = any::<lib::access::Change>() { let _: String = it; }
if let lib::access::Change::GiveRole { role: it, .. } = any::<lib::access::Change>() { let _: String = it; }
if let lib::access::Change::TakeRole { user: it, .. } = any::<lib::access::Change>() { let _: String = it; }
if let lib::access::Change::TakeRole { role: it, .. } = any::<lib::access::Change>() { let _: String = it; }
if let lib::access::Change::ChangePassword { user: it, .. } = any::<lib::access::Change>() { let _: String = it; }
if let lib::access::Change::ChangePassword { password_secret: it, .. } = any::<lib::access::Change>() { let _: String = it; }
if let lib::access::Change::DeleteUser { user: it, .. } = any::<lib::access::Change>() { let _: String = it; }
let _: lib::access::Change = lib::access::Change::Enable;
let _: lib::access::Change = lib::access::Change::Disable;
let _: Option<&str> = <lib::access::Change>::password_secret(any::<&lib::access::Change>());
implements!(lib::access::Change: Clone, Debug, DeserializeOwned, Display, Eq, PartialEq, Serialize);
let _: Vec<u8> = any::<lib::access::Keys>().start;
let _: Vec<u8> = any::<lib::access::Keys>().end;
let _: lib::access::Keys = <lib::access::Keys>::one(any::<&str>());
let _: lib::access::Keys = <lib::access::Keys>::prefix(any::<&str>());
let _: lib::access::Keys = <lib::access::Keys>::between(any::<&str>(), any::<&str>());
implements!(lib::access::Keys: Clone, Debug, DeserializeOwned, Display, Eq, FromStr, Ord, PartialEq, Serialize);
let _: &&str = &lib::access::ROOT;
let _: String = any::<lib::access::SecretVersion>().uid;
let _: String = any::<lib::access::SecretVersion>().version;
let _: &lib::access::SecretVersion = &<lib::access::SecretVersion>::UNKNOWN;
implements!(lib::access::SecretVersion: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeSet<String> = any::<lib::access::User>().roles;
let _: Option<String> = any::<lib::access::User>().password_secret;
implements!(lib::access::User: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
}

async fn apply() {
{ use lib::apply; }
let _: usize = <lib::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::observe::Planned, lib::kubernetes::Error>>>>::steps_before(any::<&lib::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::observe::Planned, lib::kubernetes::Error>>>>());
let _: Result<lib::report::Report, lib::apply::Refused> = <lib::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::observe::Planned, lib::kubernetes::Error>>>>::run(any::<&lib::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::observe::Planned, lib::kubernetes::Error>>>>(), any::<&lib::observe::Planned>(), any::<&lib::execute::Stop>(), any::<&mut _>()).await;
let _: () = <lib::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::observe::Planned, lib::kubernetes::Error>>>>::unlock(any::<lib::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::observe::Planned, lib::kubernetes::Error>>>>()).await;
if let lib::apply::Refused::Cluster { 0: it, .. } = any::<lib::apply::Refused>() { let _: lib::kubernetes::Error = it; }
if let lib::apply::Refused::Blocked { 0: it, .. } = any::<lib::apply::Refused>() { let _: Box<lib::observe::Planned> = it; }
let _: lib::apply::Refused = lib::apply::Refused::Changed;
if let lib::apply::Refused::Prediction { 0: it, .. } = any::<lib::apply::Refused>() { let _: String = it; }
if let lib::apply::Refused::NotAllowed { 0: it, .. } = any::<lib::apply::Refused>() { let _: Box<lib::observe::Planned> = it; }
let _: &lib::kubernetes::Cluster = any::<lib::apply::Runner<String>>().cluster;
let _: String = any::<lib::apply::Runner<String>>().plan;
let _: lib::plan::Intent = any::<lib::apply::Runner<String>>().intent;
let _: &lib::report::Permissions = any::<lib::apply::Runner<String>>().permissions;
let _: lib::execute::Options = any::<lib::apply::Runner<String>>().options;
let _: Duration = any::<lib::apply::Runner<String>>().lock_timeout;
let _: Option<PathBuf> = any::<lib::apply::Runner<String>>().snapshots;
let _: _ = any::<lib::apply::Runner<String>>().clock;
let _: _ = any::<lib::apply::Runner<String>>().is_dead;
let _: Result<lib::apply::Locked<fn(&lib::plan::Intent) -> Ready<Result<lib::observe::Planned, lib::kubernetes::Error>>>, lib::kubernetes::Error> = <lib::apply::Runner<fn(&lib::plan::Intent) -> Ready<Result<lib::observe::Planned, lib::kubernetes::Error>>>>::begin(any::<lib::apply::Runner<fn(&lib::plan::Intent) -> Ready<Result<lib::observe::Planned, lib::kubernetes::Error>>>>(), any::<&lib::observe::Planned>(), any::<fn(&lib::kubernetes::Error) -> ()>()).await;
}

async fn backup() {
{ use lib::backup; }
let _: lib::snapshot::Saved = any::<lib::backup::Backup>().saved;
let _: String = any::<lib::backup::Backup>().member;
let _: Option<lib::member::DataHash> = any::<lib::backup::Backup>().hash;
let _: Option<String> = <lib::backup::Backup>::differs_from(any::<&lib::backup::Backup>(), any::<&lib::backup::Copy>());
implements!(lib::backup::Backup: Debug, DeserializeOwned, Serialize);
let _: i64 = any::<lib::backup::Copy>().revision;
let _: lib::member::DataHash = any::<lib::backup::Copy>().hash;
implements!(lib::backup::Copy: Clone, Copy, Debug, Eq, PartialEq);
let _: &Path = any::<lib::backup::Drill>().path;
let _: Option<i64> = any::<lib::backup::Drill>().revision;
let _: Duration = any::<lib::backup::Drill>().time;
implements!(lib::backup::Drill: Clone, Copy, Debug);
if let lib::backup::Error::Nobody { 0: it, .. } = any::<lib::backup::Error>() { let _: String = it; }
if let lib::backup::Error::Snapshot { 0: it, .. } = any::<lib::backup::Error>() { let _: lib::snapshot::Error = it; }
if let lib::backup::Error::Cluster { 0: it, .. } = any::<lib::backup::Error>() { let _: lib::kubernetes::Error = it; }
if let lib::backup::Error::Bad { 0: it, .. } = any::<lib::backup::Error>() { let _: String = it; }
if let lib::backup::Error::Deleted { 0: it, .. } = any::<lib::backup::Error>() { let _: lib::object::ObjectKey = it; }
if let lib::backup::Error::NoSecret { 0: it, .. } = any::<lib::backup::Error>() { let _: String = it; }
if let lib::backup::Error::TooOld { 0: it, .. } = any::<lib::backup::Error>() { let _: lib::version::Version = it; }
if let lib::backup::Error::Late { time: it, .. } = any::<lib::backup::Error>() { let _: Duration = it; }
if let lib::backup::Error::Late { last: it, .. } = any::<lib::backup::Error>() { let _: String = it; }
implements!(lib::backup::Error: Debug, Display, Error);
let _: &[_] = any::<lib::backup::Members>().urls;
let _: Option<&lib::certificate::Credentials> = any::<lib::backup::Members>().credentials;
let _: Result<lib::backup::Backup, lib::backup::Error> = <lib::backup::Members>::save(any::<&lib::backup::Members>(), any::<lib::snapshot::Place>(), any::<Timestamp>()).await;
let _: Result<lib::backup::Copy, lib::etcd::Error> = <lib::backup::Members>::copy(any::<&lib::backup::Members>(), any::<i64>()).await;
implements!(lib::backup::Members: Debug);
let _: lib::kubernetes::Reader = any::<lib::backup::Source>().reader;
let _: lib::kubernetes::Writer = any::<lib::backup::Source>().writer;
let _: &lib::desired::Desired = any::<lib::backup::Source>().desired;
let _: Result<lib::backup::Backup, lib::backup::Error> = <lib::backup::Source>::save(any::<&lib::backup::Source>(), any::<&lib::observed::Observed>(), any::<&Path>(), any::<Timestamp>()).await;
let _: Result<lib::backup::Copy, lib::backup::Error> = <lib::backup::Source>::drill(any::<&lib::backup::Source>(), any::<lib::backup::Drill>(), any::<&lib::object::Object>(), any::<&mut fn(&str) -> ()>()).await;
let _: () = <lib::backup::Source>::end(any::<&lib::backup::Source>(), any::<&lib::object::ObjectKey>()).await;
}

async fn bucket() {
{ use lib::bucket; }
let _: Result<lib::stack::Address, lib::bucket::Error> = <lib::bucket::Bucket>::store(any::<&lib::bucket::Bucket>(), any::<&Path>(), any::<&lib::stack::Address>()).await;
let _: Result<(), lib::bucket::Error> = <lib::bucket::Bucket>::store_proof(any::<&lib::bucket::Bucket>(), any::<&lib::stack::Address>(), any::<&Path>()).await;
let _: Result<Vec<lib::snapshot::Kept>, lib::bucket::Error> = <lib::bucket::Bucket>::kept(any::<&lib::bucket::Bucket>(), any::<&lib::stack::Address>(), any::<&str>(), any::<&str>()).await;
let _: Result<(), lib::bucket::Error> = <lib::bucket::Bucket>::delete_snapshot(any::<&lib::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
let _: Result<PathBuf, lib::bucket::Error> = <lib::bucket::Bucket>::fetch(any::<&lib::bucket::Bucket>(), any::<&lib::stack::Address>(), any::<&Path>()).await;
let _: Result<lib::bucket::Bucket, lib::bucket::Error> = <lib::bucket::Bucket>::open(any::<&lib::stack::Address>(), any::<Option<&lib::stack::Backup>>(), any::<Option<&Path>>());
let _: Result<lib::bucket::Bucket, lib::bucket::Error> = <lib::bucket::Bucket>::with(any::<&lib::stack::Address>(), any::<Empty<(String, String)>>(), any::<Option<&Path>>());
let _: Result<(), lib::bucket::Error> = <lib::bucket::Bucket>::put(any::<&lib::bucket::Bucket>(), any::<&Path>(), any::<&lib::stack::Address>()).await;
let _: Result<Option<Vec<u8>>, lib::bucket::Error> = <lib::bucket::Bucket>::read(any::<&lib::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
let _: Result<Vec<u8>, lib::bucket::Error> = <lib::bucket::Bucket>::tail(any::<&lib::bucket::Bucket>(), any::<&lib::stack::Address>(), any::<usize>()).await;
let _: Result<_, lib::bucket::Error> = <lib::bucket::Bucket>::get(any::<&lib::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
let _: Result<(), lib::bucket::Error> = <lib::bucket::Bucket>::delete(any::<&lib::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
let _: Result<Vec<(lib::stack::Address, u64)>, lib::bucket::Error> = <lib::bucket::Bucket>::list(any::<&lib::bucket::Bucket>(), any::<&lib::stack::Address>()).await;
if let lib::bucket::Error::Settings { 0: it, .. } = any::<lib::bucket::Error>() { let _: String = it; }
if let lib::bucket::Error::Refused { what: it, .. } = any::<lib::bucket::Error>() { let _: String = it; }
if let lib::bucket::Error::Refused { reason: it, .. } = any::<lib::bucket::Error>() { let _: String = it; }
if let lib::bucket::Error::Snapshot { 0: it, .. } = any::<lib::bucket::Error>() { let _: lib::snapshot::Error = it; }
if let lib::bucket::Error::File { path: it, .. } = any::<lib::bucket::Error>() { let _: PathBuf = it; }
if let lib::bucket::Error::File { reason: it, .. } = any::<lib::bucket::Error>() { let _: _ = it; }
implements!(lib::bucket::Error: Debug, Display, Error);
}

async fn canonical() {
let _: Value = lib::canonical::head_first(any::<Value>());
let _: String = lib::canonical::hex(any::<&[u8]>());
}

async fn certificate() {
let _: String = any::<lib::certificate::Authority>().name;
let _: String = any::<lib::certificate::Authority>().sha256;
let _: String = any::<lib::certificate::Authority>().key_sha256;
let _: Timestamp = any::<lib::certificate::Authority>().not_before;
let _: Timestamp = any::<lib::certificate::Authority>().not_after;
let _: bool = <lib::certificate::Authority>::is_valid(any::<&lib::certificate::Authority>(), any::<Timestamp>());
implements!(lib::certificate::Authority: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: &_ = &lib::certificate::BACKDATED;
let _: String = any::<lib::certificate::Credentials>().ca_pem;
let _: String = any::<lib::certificate::Credentials>().certificate_pem;
let _: String = any::<lib::certificate::Credentials>().key_pem;
let _: Option<lib::certificate::Pair> = any::<lib::certificate::Credentials>().next;
implements!(lib::certificate::Credentials: Clone, Debug);
let _: String = any::<lib::certificate::Facts>().key_sha256;
let _: Option<String> = any::<lib::certificate::Facts>().signed_by;
let _: Option<String> = any::<lib::certificate::Handshake>().issuer;
let _: Option<Vec<String>> = any::<lib::certificate::Handshake>().accepts;
let _: Option<lib::certificate::Refused> = any::<lib::certificate::Handshake>().refused;
implements!(lib::certificate::Handshake: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::certificate::Pair>().certificate_pem;
let _: String = any::<lib::certificate::Pair>().key_pem;
implements!(lib::certificate::Pair: Clone, Debug, Eq, PartialEq);
let _: lib::certificate::Refused = lib::certificate::Refused::Authority;
let _: lib::certificate::Refused = lib::certificate::Refused::Expired;
let _: lib::certificate::Refused = lib::certificate::Refused::Other;
implements!(lib::certificate::Refused: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::certificate::Side = lib::certificate::Side::Client;
let _: lib::certificate::Side = lib::certificate::Side::Peer;
let _: &[lib::certificate::Side; _] = &<lib::certificate::Side>::BOTH;
implements!(lib::certificate::Side: Clone, Copy, Debug, DeserializeOwned, Display, Eq, Ord, PartialEq, Serialize);
let _: lib::certificate::Usage = lib::certificate::Usage::Server;
let _: lib::certificate::Writes = lib::certificate::Writes::First;
let _: lib::certificate::Writes = lib::certificate::Writes::Another;
let _: lib::certificate::Writes = lib::certificate::Writes::Next;
let _: lib::certificate::Writes = lib::certificate::Writes::ByNext;
let _: lib::certificate::Writes = lib::certificate::Writes::TakesOver;
implements!(lib::certificate::Writes: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
}

async fn comment() {
let _: &lib::plan_file::Saved = any::<lib::comment::Part>().saved;
}

async fn crash_log() {
{ use lib::crash_log; }
let _: lib::crash_log::Loss = lib::crash_log::Loss::VolumeEmpty;
let _: lib::crash_log::Loss = lib::crash_log::Loss::VolumeBehind;
let _: lib::crash_log::Loss = lib::crash_log::Loss::DatabaseGone;
let _: lib::crash_log::Loss = lib::crash_log::Loss::Damaged;
let _: lib::crash_log::Loss = lib::crash_log::Loss::RemovedFromCluster;
implements!(lib::crash_log::Loss: Clone, Copy, Debug, Eq, PartialEq);
let _: Option<lib::crash_log::Loss> = lib::crash_log::loss(any::<&str>());
let _: Option<&str> = lib::crash_log::meaning(any::<&str>());
let _: String = lib::crash_log::said(any::<&str>());
}

async fn desired() {
let _: &&str = &lib::desired::BUCKET_SECRET;
let _: &[&str; _] = &lib::desired::CERTIFICATE_KEYS;
let _: &u16 = &lib::desired::COPY_PORT;
let _: Option<lib::object::Object> = any::<lib::desired::Desired>().network_policy;
let _: Vec<lib::object::Object> = any::<lib::desired::Desired>().schedules;
let _: Vec<lib::object::Object> = any::<lib::desired::Desired>().monitoring;
let _: Option<lib::object::Object> = any::<lib::desired::Desired>().claim;
let _: Option<lib::object::Object> = <lib::desired::Desired>::claim_of(any::<&lib::desired::Desired>(), any::<usize>());
let _: bool = <lib::desired::Desired>::uses_tls(any::<&lib::desired::Desired>());
let _: bool = <lib::desired::Desired>::checks_certificates(any::<&lib::desired::Desired>());
let _: &&str = &lib::desired::FOLDER;
let _: bool = any::<lib::desired::Names>().peer_tls;
let _: Option<String> = any::<lib::desired::Names>().authority;
let _: lib::stack::Existing = any::<lib::desired::Names>().existing;
let _: lib::stack::Inherited = any::<lib::desired::Names>().inherited;
let _: bool = any::<lib::desired::Names>().data_in_pods;
let _: &str = <lib::desired::Names>::data_folder(any::<&lib::desired::Names>());
let _: lib::member::DataPlace = <lib::desired::Names>::data_place(any::<&lib::desired::Names>());
let _: Option<(lib::object::ObjectKey, &str)> = <lib::desired::Names>::root_password(any::<&lib::desired::Names>());
let _: BTreeMap<String, String> = <lib::desired::Names>::selector(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::network_policy(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::defragment(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::backup(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::monitoring(any::<&lib::desired::Names>(), any::<lib::object::Kind>());
let _: lib::object::ObjectKey = <lib::desired::Names>::authority(any::<&lib::desired::Names>(), any::<lib::certificate::Side>());
let _: lib::object::ObjectKey = <lib::desired::Names>::mounted(any::<&lib::desired::Names>(), any::<lib::certificate::Side>());
let _: lib::object::ObjectKey = <lib::desired::Names>::presented(any::<&lib::desired::Names>(), any::<lib::certificate::Side>());
let _: Option<lib::object::ObjectKey> = <lib::desired::Names>::imported(any::<&lib::desired::Names>());
let _: BTreeMap<lib::object::ObjectKey, &lib::stack::Provided> = <lib::desired::Names>::provided(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::user_secret(any::<&lib::desired::Names>(), any::<&lib::stack::User>());
let _: String = <lib::desired::Names>::holder(any::<&lib::desired::Names>(), any::<usize>());
let _: [String; _] = <lib::desired::Names>::both_peer_urls(any::<&lib::desired::Names>(), any::<usize>());
let _: Option<usize> = <lib::desired::Names>::ordinal(any::<&lib::desired::Names>(), any::<&lib::member::Member>());
let _: &&str = &lib::desired::PROGRAM;
let _: &u16 = &lib::desired::RECEIVER;
let _: &&str = &lib::desired::SCHEDULED;
let _: &&str = &lib::desired::SHARED;
let _: &&str = &lib::desired::SNAPSHOT;
let _: &&str = &lib::desired::SNAPSHOT_LABEL;
let _: Option<lib::object::ObjectKey> = any::<lib::desired::SecretRequest>().copy_of;
let _: lib::desired::Shows = lib::desired::Shows::Plain;
let _: lib::desired::Shows = lib::desired::Shows::Tls;
let _: lib::desired::Shows = lib::desired::Shows::Certificate;
implements!(lib::desired::Shows: Clone, Copy, Debug, Display, Eq, Ord, PartialEq);
let _: Option<BTreeSet<lib::desired::Shows>> = lib::desired::accepted_clients(any::<&lib::object::Object>());
let _: Option<&str> = lib::desired::data_folder(any::<&lib::object::Object>());
let _: lib::object::Object = lib::desired::drill_pod(any::<&lib::stack::Stack>(), any::<&lib::desired::Names>(), any::<&str>());
let _: bool = lib::desired::enables_auth(any::<&str>());
let _: lib::object::Object = lib::desired::for_snapshot(any::<lib::object::Object>(), any::<&str>());
let _: bool = lib::desired::is_without_clients(any::<&lib::object::Object>());
let _: lib::object::Object = lib::desired::restore_pod(any::<&lib::stack::Stack>(), any::<&lib::desired::Names>(), any::<usize>());
let _: String = lib::desired::restored_folder(any::<&str>());
let _: lib::object::ObjectKey = lib::desired::restorer(any::<&lib::desired::Names>());
let _: Option<&str> = lib::desired::token(any::<&lib::object::Object>());
let _: Option<lib::object::Object> = lib::desired::without_clients(any::<&lib::object::Object>());
}

async fn etcd() {
if let lib::etcd::Change::AddLearner { 0: it, .. } = any::<lib::etcd::Change>() { let _: String = it; }
if let lib::etcd::Change::Promote { 0: it, .. } = any::<lib::etcd::Change>() { let _: lib::member::Id = it; }
if let lib::etcd::Change::Remove { 0: it, .. } = any::<lib::etcd::Change>() { let _: lib::member::Id = it; }
if let lib::etcd::Change::SetPeerUrls { 0: it, .. } = any::<lib::etcd::Change>() { let _: lib::member::Id = it; }
if let lib::etcd::Change::SetPeerUrls { 1: it, .. } = any::<lib::etcd::Change>() { let _: Vec<String> = it; }
if let lib::etcd::Change::MoveLeader { 0: it, .. } = any::<lib::etcd::Change>() { let _: lib::member::Id = it; }
if let lib::etcd::Change::Disarm { 0: it, .. } = any::<lib::etcd::Change>() { let _: lib::member::Alarm = it; }
let _: lib::etcd::Change = lib::etcd::Change::Compact;
let _: lib::etcd::Change = lib::etcd::Change::Defragment;
if let lib::etcd::Change::Downgrade { 0: it, .. } = any::<lib::etcd::Change>() { let _: Option<String> = it; }
let _: lib::etcd::Change = lib::etcd::Change::WriteEntry;
implements!(lib::etcd::Change: Clone, Debug, Eq, PartialEq);
let _: Result<lib::access::Auth, lib::etcd::Error> = <lib::etcd::Client>::auth(any::<&lib::etcd::Client>()).await;
let _: Result<lib::access::Auth, lib::etcd::Error> = <lib::etcd::Client>::auth_before_3_5(any::<&lib::etcd::Client>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::change_auth(any::<&lib::etcd::Client>(), any::<&lib::access::Change>(), any::<Option<&str>>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::change(any::<&lib::etcd::Client>(), any::<&lib::etcd::Change>()).await;
let _: Result<lib::etcd::Client, lib::etcd::Error> = <lib::etcd::Client>::new(any::<&str>(), any::<lib::etcd::Dial>(), any::<&lib::certificate::Credentials>());
let _: Result<lib::etcd::Client, lib::etcd::Error> = <lib::etcd::Client>::plain(any::<&str>(), any::<lib::etcd::Dial>(), any::<Option<String>>());
let _: Result<lib::etcd::Client, lib::etcd::Error> = <lib::etcd::Client>::among(any::<lib::etcd::Client>(), any::<Empty<(String, lib::etcd::Dial)>>());
let _: lib::etcd::Hello = <lib::etcd::Client>::hello(any::<&lib::etcd::Client>());
let _: (Result<lib::member::Status, lib::etcd::Error>, Result<lib::member::Membership, lib::etcd::Error>) = <lib::etcd::Client>::status_and_members(any::<&lib::etcd::Client>()).await;
let _: Result<lib::member::DataHash, lib::etcd::Error> = <lib::etcd::Client>::hash(any::<&lib::etcd::Client>(), any::<i64>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::set_peer_urls(any::<&lib::etcd::Client>(), any::<lib::member::Id>(), any::<&[String]>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::compact(any::<&lib::etcd::Client>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::defragment(any::<&lib::etcd::Client>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::downgrade(any::<&lib::etcd::Client>(), any::<Option<&str>>()).await;
let _: Option<Vec<u8>> = any::<lib::etcd::Hello>().presents;
let _: Option<Vec<Vec<u8>>> = any::<lib::etcd::Hello>().accepts;
let _: Option<lib::certificate::Refused> = any::<lib::etcd::Hello>().refused;
implements!(lib::etcd::Hello: Clone, Debug, Default, Eq, PartialEq);
let _: &&str = &lib::etcd::NO_USER;
let _: Result<lib::etcd::Hello, lib::etcd::Error> = lib::etcd::hello(any::<&lib::etcd::Dial>(), any::<Option<&lib::certificate::Credentials>>()).await;
let _: Result<(), lib::etcd::Error> = lib::etcd::send_snapshot(any::<&lib::etcd::Dial>(), any::<tokio::io::Empty>(), any::<u64>()).await;
}

async fn execute() {
let _: &u32 = &lib::execute::LOCK_SECONDS;
let _: Result<lib::execute::LiveWorld, lib::kubernetes::Error> = <lib::execute::LiveWorld>::locked(any::<lib::kubernetes::Reader>(), any::<lib::kubernetes::Writer>(), any::<lib::desired::Names>(), any::<&str>(), any::<_>(), any::<fn(&str) -> bool>(), any::<Option<PathBuf>>()).await;
{ async fn check<T: lib::execute::World>() { let _: Vec<lib::observed::Event> = T::events(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::set_aside(any::<&T>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::run_in(any::<&T>(), any::<usize>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::issue(any::<&T>(), any::<&lib::object::Object>(), any::<&lib::certificate::Request>(), any::<Option<&lib::object::ObjectKey>>(), any::<Option<&str>>(), any::<lib::certificate::Writes>(), any::<&[lib::observed::Conflict]>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Option<lib::certificate::Handshake> = T::handshake(any::<&T>(), any::<usize>(), any::<lib::certificate::Side>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<lib::member::DataHash, lib::execute::Failure> = T::hash(any::<&T>(), any::<usize>(), any::<i64>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::change(any::<&T>(), any::<usize>(), any::<&lib::etcd::Change>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::change_auth(any::<&T>(), any::<usize>(), any::<&lib::access::Change>(), any::<Option<&lib::access::SecretVersion>>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::send_snapshot(any::<&T>(), any::<&lib::object::ObjectKey>(), any::<&lib::plan::SnapshotFile>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<lib::observed::journal::Snapshot, lib::execute::Failure> = T::snapshot(any::<&T>(), any::<usize>(), any::<lib::snapshot::Confirmed>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<Vec<lib::member::Id>, lib::execute::Failure> = T::marked_removed(any::<&T>(), any::<usize>(), any::<&[lib::member::Id]>()).await; } }
}

async fn field() {
let _: bool = lib::field::is_in(any::<&str>(), any::<&str>());
let _: String = lib::field::token(any::<&str>());
}

async fn image() {
{ use lib::image; }
let _: _ = lib::image::archive(any::<&[u8]>(), any::<&str>());
}

async fn kubernetes() {
{ use lib::kubernetes; }
let _: bool = any::<lib::kubernetes::Claimed>().holds_a_certificate;
implements!(lib::kubernetes::Claimed: Clone, Debug, Eq, PartialEq);
let _: Result<lib::kubernetes::Cluster, lib::kubernetes::Error> = <lib::kubernetes::Cluster>::connect(any::<&lib::kubernetes::Connect>()).await;
let _: &str = <lib::kubernetes::Cluster>::context(any::<&lib::kubernetes::Cluster>());
let _: lib::kubernetes::Reader = <lib::kubernetes::Cluster>::reader(any::<&lib::kubernetes::Cluster>());
let _: lib::kubernetes::Writer = <lib::kubernetes::Cluster>::writer(any::<&lib::kubernetes::Cluster>());
implements!(lib::kubernetes::Cluster: Clone);
let _: Option<String> = any::<lib::kubernetes::Connect>().context;
let _: Option<PathBuf> = any::<lib::kubernetes::Connect>().kubeconfig;
let _: Option<lib::kubernetes::Heard> = any::<lib::kubernetes::Connect>().heard;
implements!(lib::kubernetes::Connect: Clone, Debug, Default);
if let lib::kubernetes::Error::Kubeconfig { 0: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Context { 0: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Plugin { 0: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Unreachable { server: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Unreachable { reason: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Timeout { seconds: it, .. } = any::<lib::kubernetes::Error>() { let _: u64 = it; }
let _: lib::kubernetes::Error = lib::kubernetes::Error::Unauthorized;
if let lib::kubernetes::Error::Forbidden { 0: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::NamespaceTerminating { 0: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::NotFound { 0: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Conflict { 0: it, .. } = any::<lib::kubernetes::Error>() { let _: Vec<lib::observed::Conflict> = it; }
if let lib::kubernetes::Error::Stale { 0: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::AlreadyExists { 0: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Invalid { message: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Invalid { fields: it, .. } = any::<lib::kubernetes::Error>() { let _: Vec<String> = it; }
if let lib::kubernetes::Error::Webhook { 0: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Server { 0: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Locked { holder: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Locked { until: it, .. } = any::<lib::kubernetes::Error>() { let _: Timestamp = it; }
if let lib::kubernetes::Error::Unrenewed { holder: it, .. } = any::<lib::kubernetes::Error>() { let _: String = it; }
if let lib::kubernetes::Error::Unrenewed { seconds: it, .. } = any::<lib::kubernetes::Error>() { let _: u32 = it; }
let _: bool = <lib::kubernetes::Error>::is_stale(any::<&lib::kubernetes::Error>());
let _: bool = <lib::kubernetes::Error>::is_ambiguous(any::<&lib::kubernetes::Error>());
let _: bool = <lib::kubernetes::Error>::is_fatal(any::<&lib::kubernetes::Error>());
let _: Option<&str> = <lib::kubernetes::Error>::help(any::<&lib::kubernetes::Error>());
implements!(lib::kubernetes::Error: Clone, Debug, Display, Error, PartialEq);
let _: lib::kubernetes::Expect = lib::kubernetes::Expect::Absent;
if let lib::kubernetes::Expect::Present { uid: it, .. } = any::<lib::kubernetes::Expect>() { let _: String = it; }
if let lib::kubernetes::Expect::Present { resource_version: it, .. } = any::<lib::kubernetes::Expect>() { let _: Option<String> = it; }
implements!(lib::kubernetes::Expect: Clone, Debug, Eq, PartialEq);
{ use lib::kubernetes::Heard; }
let _: String = any::<lib::kubernetes::Held>().identity;
let _: Option<Timestamp> = any::<lib::kubernetes::Held>().since;
let _: Timestamp = any::<lib::kubernetes::Held>().until;
implements!(lib::kubernetes::Held: Clone, Debug, Eq, PartialEq);
implements!(lib::kubernetes::Lock: Clone, Debug);
let _: BTreeMap<lib::object::ObjectKey, lib::observed::Proposal> = <lib::kubernetes::Reader>::ask_adopting(any::<&lib::kubernetes::Reader>(), any::<&[lib::object::Object]>()).await;
let _: BTreeMap<lib::object::ObjectKey, lib::observed::Proposal> = <lib::kubernetes::Reader>::ask(any::<&lib::kubernetes::Reader>(), any::<&[lib::object::Object]>()).await;
let _: lib::observed::Lookup<lib::observed::Former> = <lib::kubernetes::Reader>::former(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>(), any::<&lib::object::Object>()).await;
let _: Result<lib::observed::Lookup<(lib::observed::Journal, lib::kubernetes::Version)>, lib::kubernetes::Error> = <lib::kubernetes::Reader>::journal(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>()).await;
let _: lib::observed::Lookup<lib::certificate::Credentials> = <lib::kubernetes::Reader>::credentials(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>()).await;
let _: Result<Option<String>, String> = <lib::kubernetes::Reader>::root_password(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>()).await;
let _: lib::observed::Lookup<lib::certificate::Credentials> = <lib::kubernetes::Reader>::credentials_in(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>(), any::<&lib::object::ObjectKey>()).await;
let _: Result<Option<lib::kubernetes::Held>, lib::kubernetes::Error> = <lib::kubernetes::Reader>::held(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>()).await;
let _: lib::observed::Lookup<lib::observed::LeaseHolder> = <lib::kubernetes::Reader>::lease(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>()).await;
let _: Result<lib::observed::Neighbours, lib::kubernetes::Error> = <lib::kubernetes::Reader>::neighbours(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>(), any::<&[lib::object::ObjectKey]>()).await;
let _: _ = <lib::kubernetes::Reader>::forward(any::<&lib::kubernetes::Reader>(), any::<&lib::object::ObjectKey>(), any::<u16>()).await;
let _: Result<lib::observed::Target, lib::kubernetes::Error> = <lib::kubernetes::Reader>::target(any::<&lib::kubernetes::Reader>()).await;
let _: Result<lib::observed::Lookup<Vec<lib::observed::Pod>>, lib::kubernetes::Error> = <lib::kubernetes::Reader>::pods(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>()).await;
let _: Result<lib::observed::Live, lib::kubernetes::Error> = <lib::kubernetes::Reader>::live(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Desired>(), any::<lib::observed::Target>(), any::<Ready<Result<lib::observed::Lookup<Vec<lib::observed::Pod>>, lib::kubernetes::Error>>>()).await;
let _: Result<BTreeSet<lib::object::Kind>, lib::kubernetes::Error> = <lib::kubernetes::Reader>::unknown_kinds(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Desired>()).await;
let _: Result<BTreeMap<String, lib::observed::Lookup<lib::observed::Password>>, lib::kubernetes::Error> = <lib::kubernetes::Reader>::passwords(any::<&lib::kubernetes::Reader>(), any::<&str>(), any::<&lib::access::Auth>()).await;
let _: lib::observed::Lookup<(lib::observed::Password, Option<String>)> = <lib::kubernetes::Reader>::password(any::<&lib::kubernetes::Reader>(), any::<&lib::object::ObjectKey>()).await;
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Reader>::surroundings(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Desired>(), any::<&mut lib::observed::Live>()).await;
let _: Result<lib::observed::Lookup<Vec<lib::observed::Node>>, lib::kubernetes::Error> = <lib::kubernetes::Reader>::nodes(any::<&lib::kubernetes::Reader>()).await;
let _: lib::observed::Lookup<lib::object::Object> = <lib::kubernetes::Reader>::object(any::<&lib::kubernetes::Reader>(), any::<&lib::object::ObjectKey>()).await;
let _: lib::observed::Lookup<lib::observed::Pod> = <lib::kubernetes::Reader>::pod(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>(), any::<usize>()).await;
let _: lib::observed::Lookup<lib::observed::Claim> = <lib::kubernetes::Reader>::claim(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>(), any::<usize>()).await;
let _: lib::observed::Lookup<lib::observed::Node> = <lib::kubernetes::Reader>::node(any::<&lib::kubernetes::Reader>(), any::<&str>()).await;
let _: Vec<lib::observed::Event> = <lib::kubernetes::Reader>::events(any::<&lib::kubernetes::Reader>(), any::<&lib::object::ObjectKey>(), any::<&str>()).await;
let _: Result<Vec<lib::observed::Right>, lib::kubernetes::Error> = <lib::kubernetes::Reader>::rights_to_delete(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>(), any::<&BTreeSet<lib::object::Kind>>()).await;
let _: Result<Vec<lib::observed::Right>, lib::kubernetes::Error> = <lib::kubernetes::Reader>::rights_to_adopt(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>()).await;
let _: Result<Option<lib::kubernetes::TheirCluster>, lib::kubernetes::Error> = <lib::kubernetes::Reader>::their_cluster(any::<&lib::kubernetes::Reader>(), any::<&lib::object::ObjectKey>()).await;
let _: Result<lib::observed::Lookup<Vec<lib::observed::Volume>>, lib::kubernetes::Error> = <lib::kubernetes::Reader>::volumes(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Desired>()).await;
implements!(lib::kubernetes::Reader: Clone);
let _: lib::object::Object = any::<lib::kubernetes::TheirCluster>().stateful_set;
let _: Vec<lib::object::Object> = any::<lib::kubernetes::TheirCluster>().services;
let _: Vec<lib::observed::Pod> = any::<lib::kubernetes::TheirCluster>().pods;
let _: Vec<lib::observed::Claim> = any::<lib::kubernetes::TheirCluster>().claims;
implements!(lib::kubernetes::Version: Clone, Debug, Eq, PartialEq);
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Writer>::adopt(any::<&lib::kubernetes::Writer>(), any::<&lib::object::Object>(), any::<&str>(), any::<Option<&str>>()).await;
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Writer>::run_in(any::<&lib::kubernetes::Writer>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>()).await;
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Writer>::set_aside(any::<&lib::kubernetes::Writer>(), any::<&str>(), any::<&str>()).await;
let _: Result<lib::kubernetes::Version, lib::kubernetes::Error> = <lib::kubernetes::Writer>::write_journal(any::<&lib::kubernetes::Writer>(), any::<&lib::desired::Names>(), any::<&lib::observed::Journal>(), any::<Option<&lib::kubernetes::Version>>()).await;
let _: Result<lib::kubernetes::Lock, lib::kubernetes::Error> = <lib::kubernetes::Writer>::lock(any::<&lib::kubernetes::Writer>(), any::<&lib::desired::Names>(), any::<&str>(), any::<Timestamp>(), any::<u32>(), any::<fn(&str) -> bool>()).await;
let _: Result<lib::kubernetes::Lock, lib::kubernetes::Error> = <lib::kubernetes::Writer>::break_lock(any::<&lib::kubernetes::Writer>(), any::<&lib::desired::Names>(), any::<&lib::kubernetes::Held>(), any::<&str>(), any::<Timestamp>(), any::<u32>()).await;
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Writer>::renew(any::<&lib::kubernetes::Writer>(), any::<&mut lib::kubernetes::Lock>(), any::<Timestamp>()).await;
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Writer>::unlock(any::<&lib::kubernetes::Writer>(), any::<lib::kubernetes::Lock>()).await;
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Writer>::release(any::<&lib::kubernetes::Writer>(), any::<&lib::object::Object>()).await;
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Writer>::remove_at(any::<&lib::kubernetes::Writer>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<&str>()).await;
let _: Result<lib::object::Object, lib::kubernetes::Error> = <lib::kubernetes::Writer>::create(any::<&lib::kubernetes::Writer>(), any::<&lib::object::Object>()).await;
let _: Result<lib::object::Object, lib::kubernetes::Error> = <lib::kubernetes::Writer>::apply(any::<&lib::kubernetes::Writer>(), any::<&lib::object::Object>(), any::<&lib::kubernetes::Expect>()).await;
let _: Result<lib::object::Object, lib::kubernetes::Error> = <lib::kubernetes::Writer>::apply_taking(any::<&lib::kubernetes::Writer>(), any::<&lib::object::Object>(), any::<&lib::kubernetes::Expect>(), any::<&[lib::observed::Conflict]>()).await;
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Writer>::delete(any::<&lib::kubernetes::Writer>(), any::<&lib::object::ObjectKey>(), any::<&str>()).await;
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Writer>::delete_as_read(any::<&lib::kubernetes::Writer>(), any::<&lib::object::Object>()).await;
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Writer>::orphan(any::<&lib::kubernetes::Writer>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>()).await;
let _: Result<(), lib::kubernetes::Error> = <lib::kubernetes::Writer>::grow(any::<&lib::kubernetes::Writer>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<lib::quantity::Quantity>()).await;
let _: Result<lib::kubernetes::Claimed, lib::kubernetes::Error> = <lib::kubernetes::Writer>::claim_secret(any::<&lib::kubernetes::Writer>(), any::<&lib::object::Object>(), any::<Option<&str>>()).await;
let _: Result<lib::object::Object, lib::kubernetes::Error> = <lib::kubernetes::Writer>::put_secret(any::<&lib::kubernetes::Writer>(), any::<&lib::object::Object>(), any::<BTreeMap<String, Vec<u8>>>(), any::<&lib::kubernetes::Claimed>(), any::<&[lib::observed::Conflict]>()).await;
let _: lib::observed::Lookup<lib::certificate::Credentials> = <lib::kubernetes::Writer>::pair(any::<&lib::kubernetes::Writer>(), any::<&lib::object::ObjectKey>()).await;
implements!(lib::kubernetes::Writer: Clone);
}

async fn member() {
let _: String = <lib::member::Alarm>::in_words(any::<&lib::member::Alarm>());
let _: String = <lib::member::Alarm>::on(any::<&lib::member::Alarm>(), any::<&str>());
let _: Option<u16> = any::<lib::member::Contents>().format;
let _: Option<u16> = any::<lib::member::Contents>().downgrade;
let _: bool = any::<lib::member::Contents>().has_auth;
implements!(lib::member::Contents: Clone, Copy, Debug, Default, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: u32 = any::<lib::member::DataHash>().hash;
let _: i64 = any::<lib::member::DataHash>().compacted;
implements!(lib::member::DataHash: Clone, Copy, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<String> = any::<lib::member::DataPlace>().claim;
let _: String = any::<lib::member::DataPlace>().folder;
implements!(lib::member::DataPlace: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: &Duration = &lib::member::KEEPS_UP;
let _: bool = <lib::member::Member>::is_at(any::<&lib::member::Member>(), any::<&str>());
let _: bool = <lib::member::Membership>::lags(any::<&lib::member::Membership>(), any::<&lib::member::Status>(), any::<u64>());
let _: String = any::<lib::member::Status>().storage_version;
let _: Option<String> = any::<lib::member::Status>().downgrade;
let _: bool = <lib::member::Status>::repeats_alarms(any::<&lib::member::Status>());
let _: () = <lib::member::Status>::forget_alarms_of_space(any::<&mut lib::member::Status>());
let _: u64 = lib::member::committed(any::<Empty<&lib::member::Status>>());
let _: Option<String> = lib::member::complaint(any::<&lib::member::Status>(), any::<&lib::member::Membership>(), any::<lib::member::Id>(), any::<lib::member::Id>(), any::<u64>());
let _: bool = lib::member::same_address(any::<&str>(), any::<&str>());
}

async fn object() {
let _: &&str = &lib::object::DATA_MOUNT;
let _: &&str = &lib::object::ENDPOINT_VARIABLE;
let _: lib::object::Kind = lib::object::Kind::NetworkPolicy;
let _: lib::object::Kind = lib::object::Kind::PodMonitor;
let _: lib::object::Kind = lib::object::Kind::PrometheusRule;
let _: lib::object::Kind = lib::object::Kind::CronJob;
let _: lib::object::Kind = lib::object::Kind::User;
let _: lib::object::Kind = lib::object::Kind::Role;
{ use lib::object::MANAGED_BY; }
let _: bool = <lib::object::Named>::is_of_etcd(any::<&lib::object::Named>());
let _: Option<&str> = <lib::object::Object>::claim_template(any::<&lib::object::Object>());
let _: Option<&Value> = <lib::object::Object>::etcd(any::<&lib::object::Object>());
{ use lib::object::STACK_LABEL; }
let _: &&str = &lib::object::ZONE;
let _: _ = lib::object::items(any::<&Value>());
let _: _ = lib::object::other_containers(any::<&Value>());
let _: bool = lib::object::selects(any::<&Value>(), any::<&BTreeMap<String, String>>());
let _: String = lib::object::words(any::<&Value>());
}

async fn observe() {
let _: Result<(), lib::kubernetes::Error> = lib::observe::for_status(any::<&lib::kubernetes::Reader>(), any::<&mut lib::observe::Planned>()).await;
let _: Result<lib::observed::Observed, lib::kubernetes::Error> = lib::observe::glance(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Desired>()).await;
let _: Result<lib::observed::Observed, lib::kubernetes::Error> = lib::observe::look(any::<&lib::kubernetes::Reader>(), any::<&lib::stack::Stack>()).await;
let _: Result<lib::observe::Planned, lib::kubernetes::Error> = lib::observe::observe(any::<&lib::kubernetes::Reader>(), any::<&lib::stack::Stack>(), any::<&lib::plan::Intent>(), any::<_>()).await;
let _: Result<String, String> = lib::observe::stack_file_of(any::<&lib::kubernetes::Reader>(), any::<lib::kubernetes::TheirCluster>()).await;
}

async fn observed() {
let _: Option<String> = any::<lib::observed::Claim>().folder;
let _: lib::observed::Claim = <lib::observed::Claim>::of_pod(any::<&lib::observed::Pod>());
let _: bool = <lib::observed::Claim>::waits_for_restart(any::<&lib::observed::Claim>());
let _: u64 = any::<lib::observed::EtcdReading>().due;
let _: lib::observed::Lookup<lib::access::Auth> = any::<lib::observed::EtcdReading>().auth;
let _: bool = <lib::observed::EtcdReading>::is_anybody_silent(any::<&lib::observed::EtcdReading>());
let _: BTreeSet<lib::version::Version> = <lib::observed::EtcdReading>::versions(any::<&lib::observed::EtcdReading>());
let _: bool = <lib::observed::EtcdReading>::is_corrupt(any::<&lib::observed::EtcdReading>(), any::<lib::member::Id>());
let _: Option<String> = any::<lib::observed::Event>().claim;
let _: String = any::<lib::observed::Event>().reason;
let _: String = any::<lib::observed::Event>().message;
implements!(lib::observed::Event: Clone, Debug, Display, Eq, PartialEq);
let _: Option<lib::observed::HelmRelease> = any::<lib::observed::Former>().release;
let _: BTreeSet<String> = any::<lib::observed::Former>().budgets;
implements!(lib::observed::Former: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::observed::Handshakes; }
let _: String = any::<lib::observed::HelmRelease>().name;
let _: String = any::<lib::observed::HelmRelease>().namespace;
let _: BTreeSet<String> = any::<lib::observed::HelmRelease>().runs;
implements!(lib::observed::HelmRelease: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeMap<lib::certificate::Side, String> = any::<lib::observed::Intended>().rotate;
let _: Option<String> = any::<lib::observed::Intended>().retire;
let _: bool = any::<lib::observed::Intended>().maintain;
let _: Option<BTreeSet<String>> = any::<lib::observed::Intended>().maintained;
let _: Option<lib::observed::journal::Restored> = any::<lib::observed::Intended>().restore;
let _: bool = <lib::observed::Intended>::is_same(any::<&lib::observed::Intended>(), any::<&lib::observed::Intended>());
let _: Option<String> = any::<lib::observed::Journal>().from_version;
let _: Option<lib::member::DataPlace> = any::<lib::observed::Journal>().place;
let _: lib::observed::journal::Made = any::<lib::observed::Journal>().auth;
let _: Option<String> = any::<lib::observed::Journal>().folder;
let _: Option<String> = any::<lib::observed::Journal>().before;
let _: BTreeSet<String> = any::<lib::observed::Journal>().left;
let _: BTreeMap<String, lib::observed::SetAside> = any::<lib::observed::Journal>().set_aside;
let _: () = <lib::observed::Journal>::use_folder(any::<&mut lib::observed::Journal>(), any::<&str>());
let _: Option<&str> = <lib::observed::Journal>::version_being_replaced(any::<&lib::observed::Journal>(), any::<&str>());
let _: usize = <lib::observed::Journal>::clusters(any::<&lib::observed::Journal>());
let _: bool = <lib::observed::Journal>::is_restored(any::<&lib::observed::Journal>());
let _: Option<(&str, &lib::observed::SetAside)> = <lib::observed::Journal>::previous(any::<&lib::observed::Journal>());
let _: bool = <lib::observed::Journal>::has_set_aside(any::<&lib::observed::Journal>(), any::<lib::member::Id>());
let _: BTreeMap<String, lib::observed::Lookup<lib::observed::Password>> = any::<lib::observed::Live>().passwords;
let _: lib::observed::Lookup<Vec<lib::observed::Volume>> = any::<lib::observed::Live>().volumes;
let _: bool = any::<lib::observed::Live>().has_snapshot;
let _: lib::observed::Lookup<lib::observed::Former> = any::<lib::observed::Live>().former;
let _: BTreeSet<lib::object::Kind> = any::<lib::observed::Live>().unknown_kinds;
let _: bool = <lib::observed::Live>::is_restored(any::<&lib::observed::Live>());
let _: Option<lib::version::Version> = <lib::observed::Live>::version_before(any::<&lib::observed::Live>());
let _: Option<&lib::object::Object> = <lib::observed::Live>::object(any::<&lib::observed::Live>(), any::<&lib::object::ObjectKey>());
let _: lib::observed::Lookup<String> = <lib::observed::Lookup<String>>::map(any::<lib::observed::Lookup<String>>(), any::<fn(String) -> String>());
let _: lib::observed::Needs = lib::observed::Needs::Etcdctl;
let _: lib::observed::Needs = lib::observed::Needs::MemberId;
let _: &str = <lib::observed::Needs>::taken_away(any::<lib::observed::Needs>());
implements!(lib::observed::Needs: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeSet<String> = any::<lib::observed::Neighbours>().owned;
let _: BTreeMap<String, usize> = any::<lib::observed::Neighbours>().stacks;
let _: Option<lib::observed::Traits> = any::<lib::observed::Node>().traits;
implements!(lib::observed::Node: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::observed::Handshakes = any::<lib::observed::Observed>().handshakes;
let _: Option<&[String]> = <lib::observed::Observed>::client_authorities(any::<&lib::observed::Observed>());
let _: lib::access::SecretVersion = any::<lib::observed::Password>().secret;
let _: bool = any::<lib::observed::Password>().is_set;
let _: bool = any::<lib::observed::Password>().is_too_long;
let _: &usize = &<lib::observed::Password>::LONGEST;
implements!(lib::observed::Password: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<Timestamp> = any::<lib::observed::Pod>().created;
let _: BTreeSet<lib::certificate::Side> = any::<lib::observed::Pod>().plain;
let _: Option<lib::observed::StopHook> = any::<lib::observed::Pod>().stop_hook;
let _: bool = any::<lib::observed::Pod>().mounts_no_claim;
let _: Vec<lib::certificate::Authority> = any::<lib::observed::SecretFacts>().trusts;
let _: Option<lib::certificate::Authority> = any::<lib::observed::SecretFacts>().next;
let _: bool = any::<lib::observed::SetAside>().is_new;
let _: Option<lib::observed::journal::Founding> = any::<lib::observed::SetAside>().founding;
let _: Option<lib::member::Id> = any::<lib::observed::SetAside>().cluster_id;
let _: BTreeMap<String, lib::observed::journal::RecordedMember> = any::<lib::observed::SetAside>().members;
let _: BTreeSet<String> = any::<lib::observed::SetAside>().left;
let _: Option<String> = any::<lib::observed::SetAside>().version;
let _: lib::observed::journal::Made = any::<lib::observed::SetAside>().auth;
implements!(lib::observed::SetAside: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::StopHook>().container;
let _: String = any::<lib::observed::StopHook>().command;
let _: Option<lib::observed::Needs> = any::<lib::observed::StopHook>().needs;
implements!(lib::observed::StopHook: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeMap<String, String> = any::<lib::observed::Traits>().labels;
let _: Vec<Value> = any::<lib::observed::Traits>().taints;
implements!(lib::observed::Traits: Clone, Debug, Default, Eq, PartialEq);
let _: lib::observed::Tried = lib::observed::Tried::Read;
let _: lib::observed::Tried = lib::observed::Tried::Check;
let _: lib::observed::Tried = lib::observed::Tried::Ask;
let _: lib::observed::Tried = lib::observed::Tried::Unknown;
let _: &str = <lib::observed::Tried>::in_words(any::<lib::observed::Tried>());
implements!(lib::observed::Tried: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Unread>().what;
let _: lib::observed::Tried = any::<lib::observed::Unread>().tried;
let _: String = any::<lib::observed::Unread>().reason;
let _: lib::observed::Unread = <lib::observed::Unread>::read(any::<String>(), any::<&str>());
let _: Option<lib::observed::Unread> = <lib::observed::Unread>::of(any::<String>(), any::<&lib::observed::Lookup<String>>());
let _: lib::observed::Unread = <lib::observed::Unread>::check(any::<String>(), any::<&str>());
let _: lib::observed::Unread = <lib::observed::Unread>::members(any::<&str>());
let _: bool = <lib::observed::Unread>::is_forbidden(any::<&lib::observed::Unread>());
implements!(lib::observed::Unread: Clone, Debug, DeserializeOwned, Display, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Volume>().name;
let _: Option<String> = any::<lib::observed::Volume>().claim;
let _: bool = any::<lib::observed::Volume>().free;
let _: bool = any::<lib::observed::Volume>().on_demand;
let _: bool = any::<lib::observed::Volume>().emptied;
let _: Option<lib::quantity::Quantity> = any::<lib::observed::Volume>().capacity;
let _: Vec<String> = any::<lib::observed::Volume>().access_modes;
let _: String = any::<lib::observed::Volume>().mode;
let _: Value = any::<lib::observed::Volume>().nodes;
implements!(lib::observed::Volume: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = lib::observed::each_once(any::<Vec<(String, String)>>());
let _: Option<String> = any::<lib::observed::journal::Founding>().snapshot;
let _: bool = any::<lib::observed::journal::Made>().enabled;
let _: BTreeSet<String> = any::<lib::observed::journal::Made>().roles;
let _: BTreeMap<String, Option<lib::access::SecretVersion>> = any::<lib::observed::journal::Made>().users;
let _: BTreeSet<String> = any::<lib::observed::journal::Made>().had_password;
let _: bool = <lib::observed::journal::Made>::is_empty(any::<&lib::observed::journal::Made>());
let _: bool = <lib::observed::journal::Made>::is_nothing(any::<&lib::observed::journal::Made>());
implements!(lib::observed::journal::Made: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::observed::journal::Source = any::<lib::observed::journal::Restored>().source;
let _: Option<String> = any::<lib::observed::journal::Restored>().instead_of;
let _: Option<String> = any::<lib::observed::journal::Restored>().old_version;
let _: bool = <lib::observed::journal::Restored>::is_recovery(any::<&lib::observed::journal::Restored>());
implements!(lib::observed::journal::Restored: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<Timestamp> = any::<lib::observed::journal::Run>().earliest_start;
let _: Timestamp = <lib::observed::journal::Run>::changing_since(any::<&lib::observed::journal::Run>());
let _: String = any::<lib::observed::journal::Snapshot>().sha256;
if let lib::observed::journal::Source::Snapshot { sha256: it, .. } = any::<lib::observed::journal::Source>() { let _: String = it; }
if let lib::observed::journal::Source::Snapshot { path: it, .. } = any::<lib::observed::journal::Source>() { let _: String = it; }
if let lib::observed::journal::Source::Snapshot { contents: it, .. } = any::<lib::observed::journal::Source>() { let _: lib::member::Contents = it; }
if let lib::observed::journal::Source::Folder { 0: it, .. } = any::<lib::observed::journal::Source>() { let _: String = it; }
let _: lib::observed::journal::Source = lib::observed::journal::Source::Survivors;
implements!(lib::observed::journal::Source: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: String = lib::observed::without_names(any::<&str>());
}

async fn options() {
{ use lib::options; }
let _: &[&str; _] = &lib::options::LIMITS_ON_ACCESS;
let _: BTreeMap<String, String> = lib::options::all_options(any::<&Value>());
let _: Option<String> = lib::options::data_folder(any::<&Value>(), any::<&str>());
let _: Option<String> = lib::options::data_outside(any::<&Value>(), any::<&str>());
let _: Option<String> = lib::options::data_path(any::<&Value>());
let _: bool = lib::options::has_self_signed_peers(any::<&Value>());
let _: Option<String> = lib::options::option(any::<&Value>(), any::<&str>());
let _: Option<u16> = lib::options::port_of(any::<&str>());
let _: BTreeSet<String> = lib::options::read_by_plans(any::<&Value>());
let _: Option<&str> = lib::options::variable(any::<&Value>(), any::<&str>());
}

async fn pki() {
let _: lib::pki::Error = lib::pki::Error::OfAnother;
if let lib::pki::Signer::Itself { 0: it, .. } = any::<lib::pki::Signer>() { let _: Option<lib::certificate::Credentials> = it; }
if let lib::pki::Signer::Again { 0: it, .. } = any::<lib::pki::Signer>() { let _: lib::certificate::Credentials = it; }
if let lib::pki::Signer::Again { 1: it, .. } = any::<lib::pki::Signer>() { let _: Option<lib::certificate::Credentials> = it; }
if let lib::pki::Signer::Next { 0: it, .. } = any::<lib::pki::Signer>() { let _: lib::certificate::Credentials = it; }
if let lib::pki::Signer::Next { 1: it, .. } = any::<lib::pki::Signer>() { let _: Option<lib::certificate::Credentials> = it; }
if let lib::pki::Signer::TakesOver { 0: it, .. } = any::<lib::pki::Signer>() { let _: lib::certificate::Credentials = it; }
if let lib::pki::Signer::Authority { 0: it, .. } = any::<lib::pki::Signer>() { let _: lib::certificate::Credentials = it; }
if let lib::pki::Signer::ByNext { 0: it, .. } = any::<lib::pki::Signer>() { let _: lib::certificate::Credentials = it; }
implements!(lib::pki::Signer: Debug);
let _: Vec<lib::certificate::Authority> = lib::pki::authorities(any::<&[u8]>());
let _: Result<lib::certificate::Pair, lib::pki::Error> = lib::pki::authority(any::<&lib::certificate::Request>(), any::<Timestamp>());
let _: Result<Option<lib::certificate::Credentials>, lib::pki::Error> = lib::pki::certify(any::<&lib::certificate::Request>(), any::<lib::pki::Signer>(), any::<Timestamp>());
let _: lib::certificate::Handshake = lib::pki::handshake(any::<Option<&[u8]>>(), any::<Option<&[Vec<u8>]>>(), any::<Option<lib::certificate::Refused>>());
let _: Result<lib::certificate::Pair, lib::pki::Error> = lib::pki::leaf(any::<&lib::certificate::Request>(), any::<&lib::certificate::Pair>(), any::<Timestamp>());
let _: Result<lib::certificate::Pair, lib::pki::Error> = lib::pki::renew(any::<&lib::certificate::Pair>(), any::<&lib::certificate::Request>(), any::<Timestamp>());
}

async fn plan() {
let _: lib::plan::Subject = any::<lib::plan::AccessChange>().of;
let _: Option<lib::plan::Verb> = any::<lib::plan::AccessChange>().verb;
let _: Vec<String> = any::<lib::plan::AccessChange>().detail;
implements!(lib::plan::AccessChange: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::plan::Action::Issue { writes: it, .. } = any::<lib::plan::Action>() { let _: lib::certificate::Writes = it; }
if let lib::plan::Action::Issue { take: it, .. } = any::<lib::plan::Action>() { let _: Vec<lib::observed::Conflict> = it; }
if let lib::plan::Action::AdoptCluster { cluster_id: it, .. } = any::<lib::plan::Action>() { let _: lib::member::Id = it; }
if let lib::plan::Action::SetAside { namespace: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::SetAside { release: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::DisarmStopHook { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::DisarmStopHook { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::SaveSurvivors { ordinals: it, .. } = any::<lib::plan::Action>() { let _: Vec<usize> = it; }
if let lib::plan::Action::StopMembers { object: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::StopMembers { expects: it, .. } = any::<lib::plan::Action>() { let _: lib::plan::Expects = it; }
if let lib::plan::Action::StopMembers { take: it, .. } = any::<lib::plan::Action>() { let _: Vec<lib::observed::Conflict> = it; }
if let lib::plan::Action::Restore { snapshot: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::plan::SnapshotFile> = it; }
if let lib::plan::Action::Restore { claim: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::Restore { pod: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::RestartTogether { ordinals: it, .. } = any::<lib::plan::Action>() { let _: Vec<usize> = it; }
if let lib::plan::Action::CreatePod { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::CreatePod { claim: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::CreatePod { pod: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::SetPeerUrls { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::SetPeerUrls { peer_urls: it, .. } = any::<lib::plan::Action>() { let _: Vec<String> = it; }
if let lib::plan::Action::ChangeAuth { change: it, .. } = any::<lib::plan::Action>() { let _: lib::access::Change = it; }
if let lib::plan::Action::ChangeAuth { password: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::access::SecretVersion> = it; }
if let lib::plan::Action::Downgrade { to: it, .. } = any::<lib::plan::Action>() { let _: Option<String> = it; }
let _: lib::plan::Action = lib::plan::Action::FlushLogs;
let _: lib::plan::Action = lib::plan::Action::Compact;
if let lib::plan::Action::Defragment { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::Defragment { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Defragment { hand_over: it, .. } = any::<lib::plan::Action>() { let _: Vec<usize> = it; }
let _: lib::plan::Action = lib::plan::Action::Disarm;
if let lib::plan::Action::RecordMember { claim: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::object::Object> = it; }
let _: Vec<String> = any::<lib::plan::Consent>().data_loss;
let _: Vec<lib::object::Named> = any::<lib::plan::Consent>().delete;
let _: Vec<String> = any::<lib::plan::Consent>().downtime;
let _: bool = any::<lib::plan::Consent>().rollback;
let _: bool = <lib::plan::Consent>::is_empty(any::<&lib::plan::Consent>());
let _: Vec<String> = <lib::plan::Consent>::flags(any::<&lib::plan::Consent>());
implements!(lib::plan::Consent: Clone, Debug, Default, Eq, PartialEq);
let _: lib::plan::Cost = lib::plan::Cost::Rollback;
let _: usize = any::<lib::plan::Counts>().create;
let _: usize = any::<lib::plan::Counts>().change;
let _: usize = any::<lib::plan::Counts>().recreate;
let _: usize = any::<lib::plan::Counts>().release;
let _: usize = any::<lib::plan::Counts>().delete;
implements!(lib::plan::Counts: Clone, Copy, Debug, Default, Eq, PartialEq);
let _: &&str = &lib::plan::DATA_GONE;
let _: Vec<lib::plan::AccessChange> = any::<lib::plan::Drift>().access;
let _: usize = <lib::plan::Drift>::count(any::<&lib::plan::Drift>());
let _: lib::plan::Ending = lib::plan::Ending::Release;
let _: bool = any::<lib::plan::Etcd>().has_quorum;
let _: Option<u64> = any::<lib::plan::Etcd>().running_quota;
let _: Option<String> = any::<lib::plan::Etcd>().oldest_version;
let _: lib::plan::Fill = lib::plan::Fill::DataFolder;
if let lib::plan::Guard::PeersSpeak { tls: it, .. } = any::<lib::plan::Guard>() { let _: bool = it; }
if let lib::plan::Guard::Accepts { side: it, .. } = any::<lib::plan::Guard>() { let _: lib::certificate::Side = it; }
if let lib::plan::Guard::Accepts { authority: it, .. } = any::<lib::plan::Guard>() { let _: String = it; }
if let lib::plan::Guard::MayRestart { full: it, .. } = any::<lib::plan::Guard>() { let _: bool = it; }
if let lib::plan::Guard::MayRestart { unreachable: it, .. } = any::<lib::plan::Guard>() { let _: bool = it; }
if let lib::plan::Guard::MayPause { ordinal: it, .. } = any::<lib::plan::Guard>() { let _: usize = it; }
let _: lib::plan::Guard = lib::plan::Guard::SameData;
let _: lib::plan::Guard = lib::plan::Guard::NobodyMarkedRemoved;
let _: BTreeSet<lib::certificate::Side> = any::<lib::plan::Intent>().rotate;
let _: bool = any::<lib::plan::Intent>().retire;
let _: bool = any::<lib::plan::Intent>().maintain;
let _: Option<lib::plan::Restore> = any::<lib::plan::Intent>().restore;
let _: bool = any::<lib::plan::Intent>().verify;
let _: bool = <lib::plan::Intent>::repeats(any::<&lib::plan::Intent>(), any::<&lib::observed::Intended>());
if let lib::plan::IssueReason::NotYet { 0: it, .. } = any::<lib::plan::IssueReason>() { let _: Timestamp = it; }
let _: lib::plan::IssueReason = lib::plan::IssueReason::Authority;
if let lib::plan::IssueReason::Rotation { 0: it, .. } = any::<lib::plan::IssueReason>() { let _: String = it; }
let _: &&str = &lib::plan::MISSING_RIGHTS;
let _: &&str = &lib::plan::NO_QUORUM;
let _: bool = any::<lib::plan::Needs>().rollback;
let _: BTreeSet<usize> = any::<lib::plan::Outlived>().refusing;
let _: BTreeSet<usize> = any::<lib::plan::Outlived>().soon;
implements!(lib::plan::Outlived: Debug, Default, Eq, PartialEq);
let _: Vec<lib::plan::AccessChange> = any::<lib::plan::Plan>().access;
let _: Option<lib::observed::journal::Snapshot> = any::<lib::plan::Plan>().saved;
let _: Vec<lib::observed::Unread> = any::<lib::plan::Plan>().unread;
let _: lib::plan::Counts = <lib::plan::Plan>::counts(any::<&lib::plan::Plan>());
let _: bool = <lib::plan::Plan>::is_quiet(any::<&lib::plan::Plan>());
let _: usize = <lib::plan::Plan>::access_changes(any::<&lib::plan::Plan>());
let _: bool = <lib::plan::Plan>::shuts_down(any::<&lib::plan::Plan>());
let _: Option<&str> = <lib::plan::Plan>::pause(any::<&lib::plan::Plan>());
let _: bool = <lib::plan::Plan>::binds_volumes(any::<&lib::plan::Plan>());
let _: lib::plan::RestartReason = lib::plan::RestartReason::Authority;
let _: lib::plan::RestartReason = lib::plan::RestartReason::NoVolume;
let _: lib::plan::RestartReason = lib::plan::RestartReason::Refusing;
let _: lib::plan::RestartReason = lib::plan::RestartReason::Unreachable;
let _: lib::plan::Restore = lib::plan::Restore::Previous;
let _: lib::plan::Restore = lib::plan::Restore::Survivors;
if let lib::plan::Restore::Snapshot { path: it, .. } = any::<lib::plan::Restore>() { let _: String = it; }
if let lib::plan::Restore::Snapshot { sha256: it, .. } = any::<lib::plan::Restore>() { let _: String = it; }
if let lib::plan::Restore::Snapshot { bytes: it, .. } = any::<lib::plan::Restore>() { let _: u64 = it; }
if let lib::plan::Restore::Snapshot { contents: it, .. } = any::<lib::plan::Restore>() { let _: lib::member::Contents = it; }
implements!(lib::plan::Restore: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::plan::SnapshotFile>().sha256;
let _: String = any::<lib::plan::SnapshotFile>().path;
implements!(lib::plan::SnapshotFile: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::plan::Step = <lib::plan::Step>::new(any::<String>(), any::<Vec<lib::plan::Action>>());
let _: lib::plan::Step = <lib::plan::Step>::snapshot();
let _: bool = <lib::plan::Step>::saves_snapshot(any::<&lib::plan::Step>());
let _: lib::plan::Subject = lib::plan::Subject::Auth;
if let lib::plan::Subject::Role { 0: it, .. } = any::<lib::plan::Subject>() { let _: String = it; }
if let lib::plan::Subject::User { 0: it, .. } = any::<lib::plan::Subject>() { let _: String = it; }
implements!(lib::plan::Subject: Clone, Debug, DeserializeOwned, Display, Eq, Ord, PartialEq, Serialize);
if let lib::plan::Wait::Presents { side: it, .. } = any::<lib::plan::Wait>() { let _: lib::certificate::Side = it; }
if let lib::plan::Wait::Presents { authority: it, .. } = any::<lib::plan::Wait>() { let _: String = it; }
if let lib::plan::Wait::DataOf { minor: it, .. } = any::<lib::plan::Wait>() { let _: String = it; }
if let lib::plan::Wait::DataOf { settled: it, .. } = any::<lib::plan::Wait>() { let _: bool = it; }
let _: Option<BTreeMap<lib::object::ObjectKey, lib::observed::Proposal>> = lib::plan::as_applied(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>());
let _: bool = lib::plan::gives_root(any::<&str>());
let _: bool = lib::plan::is_left_of(any::<&lib::observed::journal::Run>(), any::<&lib::plan::Plan>(), any::<bool>());
let _: lib::plan::Consent = lib::plan::needed(any::<&lib::plan::Plan>());
let _: lib::plan::Outlived = lib::plan::outlived(any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>(), any::<&BTreeMap<lib::certificate::Side, String>>(), any::<Timestamp>());
let _: bool = lib::plan::peers_are_as_mounted(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>());
let _: Vec<lib::object::Object> = lib::plan::questions(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>());
let _: Option<String> = lib::plan::renamed(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>(), any::<fn(&str) -> bool>());
let _: Option<lib::object::Object> = lib::plan::restoring_pod(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>(), any::<&lib::plan::Intent>());
}

async fn plan_file() {
{ use lib::plan_file; }
if let lib::plan_file::Content::Plan { 0: it, .. } = any::<lib::plan_file::Content>() { let _: Box<lib::plan_file::Made> = it; }
if let lib::plan_file::Content::NoPlan { 0: it, .. } = any::<lib::plan_file::Content>() { let _: Vec<Value> = it; }
implements!(lib::plan_file::Content: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: &&str = &lib::plan_file::FORMAT_VERSION;
let _: String = any::<lib::plan_file::Made>().stack;
let _: lib::plan::Intent = any::<lib::plan_file::Made>().intent;
let _: lib::plan::Plan = any::<lib::plan_file::Made>().plan;
let _: Option<lib::report::Unfinished> = any::<lib::plan_file::Made>().unfinished;
let _: Option<Timestamp> = any::<lib::plan_file::Made>().last_run;
let _: Option<(&str, Timestamp)> = <lib::plan_file::Made>::used(any::<&lib::plan_file::Made>(), any::<&lib::observed::Journal>());
implements!(lib::plan_file::Made: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: String = any::<lib::plan_file::Saved>().tool_version;
let _: Timestamp = any::<lib::plan_file::Saved>().made_at;
let _: String = any::<lib::plan_file::Saved>().file;
let _: lib::plan_file::Content = any::<lib::plan_file::Saved>().content;
let _: &str = <lib::plan_file::Saved>::name(any::<&lib::plan_file::Saved>());
let _: String = <lib::plan_file::Saved>::text(any::<&lib::plan_file::Saved>());
let _: Result<lib::plan_file::Saved, lib::plan_file::Unreadable> = <lib::plan_file::Saved>::read(any::<&str>());
let _: bool = <lib::plan_file::Saved>::looks_like_one(any::<&str>());
let _: Option<&lib::plan_file::Made> = <lib::plan_file::Saved>::made(any::<&lib::plan_file::Saved>());
implements!(lib::plan_file::Saved: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
if let lib::plan_file::Unreadable::NotAPlan { 0: it, .. } = any::<lib::plan_file::Unreadable>() { let _: String = it; }
if let lib::plan_file::Unreadable::Newer { 0: it, .. } = any::<lib::plan_file::Unreadable>() { let _: String = it; }
if let lib::plan_file::Unreadable::Damaged { 0: it, .. } = any::<lib::plan_file::Unreadable>() { let _: String = it; }
let _: &str = <lib::plan_file::Unreadable>::help(any::<&lib::plan_file::Unreadable>());
implements!(lib::plan_file::Unreadable: Clone, Debug, Display, Eq, Error, PartialEq);
}

async fn quantity() {
let _: lib::quantity::Quantity = <lib::quantity::Quantity>::in_mebibytes(any::<u64>());
let _: String = lib::quantity::count(any::<usize>(), any::<&str>());
}

async fn recording() {
let _: Result<lib::recording::Recording, Vec<String>> = <lib::recording::Recording>::of(any::<&str>(), any::<&str>(), any::<&lib::observed::Observed>());
}

async fn render() {
let _: &lib::plan_file::Saved = any::<lib::render::Told>().saved;
let _: String = lib::render::clusters_html(any::<&[(&str, Result<&lib::report::status::ClusterStatus, String>)]>(), any::<Timestamp>());
{ use lib::render::count; }
{ use lib::render::live; }
let _: String = lib::render::live::members(any::<&[lib::report::status::MemberStatus]>(), any::<Duration>(), any::<lib::render::Style>());
let _: String = lib::render::live::redraw(any::<&str>(), any::<usize>(), any::<usize>());
let _: String = lib::render::live::step(any::<&str>(), any::<Option<&str>>(), any::<Duration>(), any::<lib::render::Style>());
let _: String = lib::render::padded(any::<&str>(), any::<usize>());
let _: String = lib::render::plans_html(any::<&[lib::plan_file::Saved]>(), any::<Timestamp>());
let _: String = lib::render::size(any::<u64>());
let _: String = lib::render::statuses(any::<&[(&str, Result<&lib::report::status::ClusterStatus, String>)]>(), any::<lib::render::Style>());
}

async fn report() {
{ use lib::report::Consent; }
let _: bool = any::<lib::report::Permissions>().rollback;
let _: lib::plan::Consent = <lib::report::Permissions>::missing(any::<&lib::report::Permissions>(), any::<&lib::plan::Plan>());
{ use lib::report::needed; }
let _: String = lib::report::of_a_run(any::<&lib::plan::Plan>(), any::<bool>(), any::<Option<&str>>());
let _: Vec<String> = lib::report::reasons(any::<&lib::plan::Plan>());
let _: String = lib::report::requested(any::<&[String]>());
let _: Option<bool> = any::<lib::report::status::ClusterStatus>().has_quorum;
let _: Option<Timestamp> = any::<lib::report::status::ClusterStatus>().last_backup;
let _: Option<bool> = any::<lib::report::status::ClusterStatus>().auth;
let _: Vec<String> = any::<lib::report::status::ClusterStatus>().attention;
let _: Vec<String> = <lib::report::status::ClusterStatus>::alarms_in_words(any::<&lib::report::status::ClusterStatus>());
let _: bool = <lib::report::status::ClusterStatus>::needs_attention(any::<&lib::report::status::ClusterStatus>());
let _: BTreeMap<lib::certificate::Side, lib::certificate::Handshake> = any::<lib::report::status::MemberStatus>().tls;
let _: &i64 = &lib::report::status::SOON;
let _: lib::report::status::State = lib::report::status::State::Hibernating;
let _: Vec<lib::report::status::MemberStatus> = lib::report::status::members(any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>());
let _: Vec<String> = lib::report::unread(any::<&lib::plan::Plan>());
}

async fn roster() {
{ use lib::roster; }
let _: usize = any::<lib::roster::Known>().ordinal;
let _: String = any::<lib::roster::Known>().name;
let _: Option<&lib::member::Member> = any::<lib::roster::Known>().listed;
let _: Option<&Result<lib::member::Status, String>> = any::<lib::roster::Known>().status;
let _: Option<&lib::observed::Pod> = any::<lib::roster::Known>().pod;
let _: Option<&lib::observed::Node> = any::<lib::roster::Known>().node;
let _: Option<&lib::observed::Claim> = any::<lib::roster::Known>().claim;
let _: Option<&lib::observed::journal::RecordedMember> = any::<lib::roster::Known>().record;
let _: lib::roster::Known = <lib::roster::Known>::named(any::<&str>());
let _: Option<lib::member::Id> = <lib::roster::Known>::id(any::<&lib::roster::Known>());
let _: Option<&str> = <lib::roster::Known>::silent_node(any::<&lib::roster::Known>());
let _: Option<&lib::member::Status> = <lib::roster::Known>::answer(any::<&lib::roster::Known>());
implements!(lib::roster::Known: Debug);
let _: Option<&lib::observed::EtcdReading> = any::<lib::roster::Roster>().reading;
let _: lib::roster::Roster = <lib::roster::Roster>::of(any::<&lib::desired::Names>(), any::<&lib::observed::Observed>());
let _: _ = <lib::roster::Roster>::members(any::<&lib::roster::Roster>());
let _: Option<&lib::roster::Known> = <lib::roster::Roster>::at(any::<&lib::roster::Roster>(), any::<usize>());
let _: Option<&lib::roster::Known> = <lib::roster::Roster>::with_id(any::<&lib::roster::Roster>(), any::<lib::member::Id>());
let _: _ = <lib::roster::Roster>::unknown(any::<&lib::roster::Roster>());
let _: usize = <lib::roster::Roster>::voters(any::<&lib::roster::Roster>());
let _: bool = <lib::roster::Roster>::has_quorum(any::<&lib::roster::Roster>());
let _: bool = <lib::roster::Roster>::has_answers(any::<&lib::roster::Roster>());
let _: bool = <lib::roster::Roster>::serves_unseen(any::<&lib::roster::Roster>());
let _: Option<&lib::roster::Known> = <lib::roster::Roster>::leader(any::<&lib::roster::Roster>());
let _: Option<String> = <lib::roster::Roster>::complaint(any::<&lib::roster::Roster>(), any::<&lib::roster::Known>());
implements!(lib::roster::Roster: Debug);
}

async fn rules() {
{ use lib::rules; }
{ use lib::rules::claims; }
let _: lib::rules::claims::Doubt = lib::rules::claims::Doubt::Absent;
let _: lib::rules::claims::Doubt = lib::rules::claims::Doubt::Terminating;
let _: lib::rules::claims::Doubt = lib::rules::claims::Doubt::Recreated;
let _: lib::rules::claims::Doubt = lib::rules::claims::Doubt::Another;
let _: lib::rules::claims::Doubt = lib::rules::claims::Doubt::Unrecorded;
implements!(lib::rules::claims::Doubt: Clone, Copy, Debug, Display, Eq, Error, PartialEq);
let _: Option<lib::rules::claims::Doubt> = lib::rules::claims::doubt(any::<Option<&lib::observed::Claim>>(), any::<Option<&lib::observed::journal::RecordedMember>>(), any::<Option<lib::member::Id>>());
{ use lib::rules::health; }
let _: &&str = &lib::rules::health::CORRUPT;
let _: Vec<lib::rules::health::Voter> = any::<lib::rules::health::Health>().voters;
let _: Vec<lib::member::Alarm> = any::<lib::rules::health::Health>().alarms;
let _: usize = <lib::rules::health::Health>::healthy(any::<&lib::rules::health::Health>());
let _: Vec<String> = <lib::rules::health::Health>::complaints(any::<&lib::rules::health::Health>());
let _: Option<lib::rules::health::TooFew> = <lib::rules::health::Health>::too_few(any::<&lib::rules::health::Health>(), any::<&lib::plan::Guard>());
let _: Vec<&lib::member::Alarm> = <lib::rules::health::Health>::forbidding(any::<&lib::rules::health::Health>(), any::<&lib::plan::Guard>());
let _: Option<&lib::rules::health::Voter> = <lib::rules::health::Health>::target(any::<&lib::rules::health::Health>(), any::<&lib::plan::Guard>());
implements!(lib::rules::health::Health: Clone, Debug, Default, Eq, PartialEq);
let _: usize = any::<lib::rules::health::TooFew>().healthy;
let _: usize = any::<lib::rules::health::TooFew>().voters;
let _: String = any::<lib::rules::health::TooFew>().change;
let _: usize = any::<lib::rules::health::TooFew>().needs;
implements!(lib::rules::health::TooFew: Clone, Debug, Display, Eq, PartialEq);
let _: String = any::<lib::rules::health::Voter>().name;
let _: lib::member::Id = any::<lib::rules::health::Voter>().id;
let _: Option<usize> = any::<lib::rules::health::Voter>().ordinal;
let _: String = any::<lib::rules::health::Voter>().peer_url;
let _: Option<String> = any::<lib::rules::health::Voter>().complaint;
let _: bool = any::<lib::rules::health::Voter>().is_done_without;
let _: Option<String> = <lib::rules::health::Voter>::complains(any::<&lib::rules::health::Voter>());
implements!(lib::rules::health::Voter: Clone, Debug, Eq, PartialEq);
let _: Option<String> = lib::rules::health::complaint(any::<&lib::observed::EtcdReading>(), any::<&lib::member::Member>(), any::<&str>());
{ use lib::rules::restorer; }
if let lib::rules::restorer::Progress::Waits { 0: it, .. } = any::<lib::rules::restorer::Progress>() { let _: String = it; }
let _: lib::rules::restorer::Progress = lib::rules::restorer::Progress::Receives;
let _: lib::rules::restorer::Progress = lib::rules::restorer::Progress::Restores;
let _: lib::rules::restorer::Progress = lib::rules::restorer::Progress::Done;
if let lib::rules::restorer::Progress::Failed { 0: it, .. } = any::<lib::rules::restorer::Progress>() { let _: String = it; }
implements!(lib::rules::restorer::Progress: Clone, Debug, Eq, PartialEq);
let _: lib::rules::restorer::Progress = lib::rules::restorer::progress(any::<&lib::object::Object>());
}

async fn snapshot() {
let _: lib::snapshot::Confirmed = lib::snapshot::Confirmed::ByQuorum;
let _: lib::snapshot::Confirmed = lib::snapshot::Confirmed::No;
implements!(lib::snapshot::Confirmed: Clone, Copy, Debug, Eq, PartialEq);
if let lib::snapshot::Error::NotSent { 0: it, .. } = any::<lib::snapshot::Error>() { let _: String = it; }
let _: lib::snapshot::Error = lib::snapshot::Error::Unreadable;
if let lib::snapshot::Error::File { path: it, .. } = any::<lib::snapshot::Error>() { let _: PathBuf = it; }
if let lib::snapshot::Error::File { reason: it, .. } = any::<lib::snapshot::Error>() { let _: _ = it; }
if let lib::snapshot::Error::Another { 0: it, .. } = any::<lib::snapshot::Error>() { let _: PathBuf = it; }
let _: PathBuf = any::<lib::snapshot::Kept>().path;
let _: Timestamp = any::<lib::snapshot::Kept>().saved_at;
let _: i64 = any::<lib::snapshot::Kept>().revision;
let _: String = any::<lib::snapshot::Kept>().cluster_id;
let _: u64 = any::<lib::snapshot::Kept>().bytes;
let _: Option<Timestamp> = any::<lib::snapshot::Kept>().proven_at;
let _: Option<String> = any::<lib::snapshot::Kept>().unreadable;
implements!(lib::snapshot::Kept: Clone, Debug, Eq, PartialEq, Serialize);
implements!(lib::snapshot::Saved: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: &usize = &lib::snapshot::TRAILER;
let _: lib::member::Contents = lib::snapshot::contents(any::<&Path>());
let _: bool = lib::snapshot::is_there(any::<&Path>(), any::<&str>());
let _: _ = lib::snapshot::kept(any::<lib::snapshot::Place>());
let _: Result<Vec<lib::member::Id>, lib::snapshot::Error> = lib::snapshot::marked_removed(any::<&lib::etcd::Client>(), any::<&Path>(), any::<&[lib::member::Id]>()).await;
let _: Option<lib::snapshot::Kept> = lib::snapshot::named(any::<&str>(), any::<&str>(), any::<&str>());
let _: Vec<&lib::snapshot::Kept> = lib::snapshot::outdated(any::<&[lib::snapshot::Kept]>(), any::<&str>(), any::<usize>());
let _: PathBuf = lib::snapshot::proof_of(any::<&Path>());
let _: Option<Timestamp> = lib::snapshot::proven_at(any::<&[u8]>(), any::<&[u8]>());
let _: Result<(), lib::snapshot::Error> = lib::snapshot::receive(any::<&Path>(), any::<futures::stream::Empty<Result<_, String>>>()).await;
let _: _ = lib::snapshot::record_proof(any::<&Path>(), any::<&str>(), any::<Timestamp>());
let _: Result<lib::snapshot::Saved, lib::snapshot::Error> = lib::snapshot::save(any::<&lib::etcd::Client>(), any::<lib::snapshot::Confirmed>(), any::<lib::snapshot::Place>(), any::<Timestamp>()).await;
let _: Result<(), lib::snapshot::Error> = lib::snapshot::send(any::<&lib::etcd::Dial>(), any::<&Path>(), any::<Option<&str>>()).await;
let _: Result<String, lib::snapshot::Error> = lib::snapshot::sha256(any::<&Path>());
let _: _ = lib::snapshot::tail(any::<&Path>());
}

async fn stack() {
let _: String = any::<lib::stack::Address>().bucket;
let _: String = any::<lib::stack::Address>().path;
let _: lib::stack::Address = <lib::stack::Address>::below(any::<&lib::stack::Address>(), any::<&str>());
let _: &str = <lib::stack::Address>::name(any::<&lib::stack::Address>());
implements!(lib::stack::Address: Clone, Debug, Display, Eq, FromStr, PartialEq, Serialize);
let _: lib::stack::Address = any::<lib::stack::Backup>().bucket;
let _: Option<String> = any::<lib::stack::Backup>().region;
let _: Option<String> = any::<lib::stack::Backup>().endpoint;
let _: Option<lib::stack::ScheduledBackup> = any::<lib::stack::Backup>().schedule;
let _: _ = <lib::stack::Backup>::variables(any::<&lib::stack::Backup>());
implements!(lib::stack::Backup: Clone, Debug, Eq, PartialEq, Serialize);
let _: &[&lib::stack::Chart; _] = &lib::stack::CHARTS;
let _: &str = any::<lib::stack::Chart>().name;
let _: lib::stack::ClientTls = lib::stack::ClientTls::Mutual;
let _: lib::stack::ClientTls = lib::stack::ClientTls::Server;
let _: lib::stack::ClientTls = lib::stack::ClientTls::Off;
implements!(lib::stack::ClientTls: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<lib::stack::Provided> = any::<lib::stack::Existing>().client;
let _: Option<lib::stack::Provided> = any::<lib::stack::Existing>().peer;
let _: Option<lib::stack::Provided> = any::<lib::stack::Existing>().operator;
implements!(lib::stack::Existing: Clone, Debug, Default, Eq, PartialEq, Serialize);
let _: Option<String> = any::<lib::stack::Inherited>().peer_service;
let _: Option<String> = any::<lib::stack::Inherited>().client_service;
let _: String = any::<lib::stack::Inherited>().claim;
let _: Option<String> = any::<lib::stack::Inherited>().data_dir;
let _: BTreeMap<String, String> = any::<lib::stack::Inherited>().labels;
let _: Option<String> = any::<lib::stack::Inherited>().root_password;
let _: bool = <lib::stack::Inherited>::is_nothing(any::<&lib::stack::Inherited>());
implements!(lib::stack::Inherited: Clone, Debug, Default, Eq, PartialEq, Serialize);
let _: String = any::<lib::stack::Maintenance>().defragment;
let _: u32 = any::<lib::stack::Maintenance>().timeout;
implements!(lib::stack::Maintenance: Clone, Debug, Eq, PartialEq, Serialize);
let _: bool = any::<lib::stack::Monitoring>().pod_monitor;
let _: bool = any::<lib::stack::Monitoring>().rules;
let _: BTreeMap<String, String> = any::<lib::stack::Monitoring>().labels;
let _: bool = <lib::stack::Monitoring>::is_nothing(any::<&lib::stack::Monitoring>());
implements!(lib::stack::Monitoring: Clone, Debug, Default, Eq, PartialEq, Serialize);
let _: Option<Vec<Value>> = any::<lib::stack::Network>().clients;
let _: Option<Vec<Value>> = any::<lib::stack::Network>().metrics;
implements!(lib::stack::Network: Clone, Debug, Eq, PartialEq, Serialize);
let _: lib::stack::PeerTls = lib::stack::PeerTls::Mutual;
let _: lib::stack::PeerTls = lib::stack::PeerTls::Off;
implements!(lib::stack::PeerTls: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::stack::Provided>().secret;
let _: [String; _] = any::<lib::stack::Provided>().keys;
let _: Option<lib::object::Named> = any::<lib::stack::Provided>().trust;
implements!(lib::stack::Provided: Clone, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::stack::ScheduledBackup>().at;
let _: String = any::<lib::stack::ScheduledBackup>().image;
let _: Option<u32> = any::<lib::stack::ScheduledBackup>().keep;
let _: Option<String> = any::<lib::stack::ScheduledBackup>().secret;
let _: Option<String> = any::<lib::stack::ScheduledBackup>().service_account;
implements!(lib::stack::ScheduledBackup: Clone, Debug, Eq, PartialEq, Serialize);
let _: bool = any::<lib::stack::Stack>().hibernate;
let _: Option<lib::access::Auth> = any::<lib::stack::Stack>().auth;
let _: Option<lib::stack::Network> = any::<lib::stack::Stack>().network;
let _: Option<lib::stack::Maintenance> = any::<lib::stack::Stack>().maintenance;
let _: Option<lib::stack::Backup> = any::<lib::stack::Stack>().backup;
let _: lib::stack::Monitoring = any::<lib::stack::Stack>().monitoring;
let _: lib::stack::Inherited = any::<lib::stack::Stack>().inherited;
let _: Option<String> = any::<lib::stack::StackNames>().name;
let _: Option<String> = any::<lib::stack::StackNames>().namespace;
let _: String = any::<lib::stack::StackNames>().default_name;
implements!(lib::stack::StackNames: Clone, Debug);
let _: lib::stack::StorageKind = any::<lib::stack::Storage>().kind;
let _: lib::stack::StorageKind = lib::stack::StorageKind::Volume;
let _: lib::stack::StorageKind = lib::stack::StorageKind::Memory;
let _: lib::stack::StorageKind = lib::stack::StorageKind::Node;
implements!(lib::stack::StorageKind: Clone, Copy, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::object::Object = any::<lib::stack::Theirs>().stateful_set;
let _: Option<lib::object::Object> = any::<lib::stack::Theirs>().peer_service;
let _: Option<lib::object::Object> = any::<lib::stack::Theirs>().client_service;
let _: BTreeMap<String, String> = any::<lib::stack::Theirs>().selector;
let _: Option<lib::quantity::Quantity> = any::<lib::stack::Theirs>().volumes;
let _: bool = any::<lib::stack::Theirs>().share_a_node;
let _: lib::version::Version = any::<lib::stack::Theirs>().version;
let _: bool = any::<lib::stack::Theirs>().asks_for_certificates;
implements!(lib::stack::Theirs: Clone, Debug);
let _: lib::stack::ClientTls = any::<lib::stack::Tls>().clients;
let _: bool = any::<lib::stack::Tls>().accept_plain;
let _: lib::stack::PeerTls = any::<lib::stack::Tls>().peers;
let _: Option<String> = any::<lib::stack::Tls>().authority;
let _: lib::stack::Existing = any::<lib::stack::Tls>().existing;
let _: Result<String, String> = lib::stack::from_cluster(any::<&lib::stack::Theirs>());
let _: Result<String, (String, &str)> = lib::stack::from_values(any::<&lib::stack::Chart>(), any::<&str>(), any::<lib::stack::StackNames>());
let _: BTreeMap<String, String> = lib::stack::selector(any::<&lib::object::Object>(), any::<Option<&lib::object::Object>>());
}

async fn step() {
{ use lib::step; }
{ use lib::step::Action; }
{ use lib::step::Cost; }
{ use lib::step::Expects; }
{ use lib::step::Fill; }
{ use lib::step::Guard; }
{ use lib::step::IssueReason; }
{ use lib::step::RestartReason; }
{ use lib::step::SnapshotFile; }
{ use lib::step::Step; }
{ use lib::step::Tally; }
{ use lib::step::Wait; }
}

async fn tunnel() {
{ use lib::tunnel; }
let _: Option<lib::certificate::Credentials> = any::<lib::tunnel::Operator>().credentials;
let _: Option<String> = any::<lib::tunnel::Operator>().password;
implements!(lib::tunnel::Operator: Clone, Debug, Default);
let _: Result<lib::etcd::Client, lib::etcd::Error> = lib::tunnel::client(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>(), any::<usize>(), any::<&lib::observed::Pod>(), any::<&lib::tunnel::Operator>());
let _: u16 = lib::tunnel::client_port(any::<&lib::desired::Names>(), any::<&lib::observed::Pod>());
let _: lib::etcd::Dial = lib::tunnel::dial(any::<&lib::kubernetes::Reader>(), any::<lib::object::ObjectKey>(), any::<u16>());
let _: lib::certificate::Handshake = lib::tunnel::heard(any::<&lib::etcd::Client>());
let _: Option<lib::certificate::Handshake> = lib::tunnel::said(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>(), any::<&lib::observed::Pod>(), any::<lib::certificate::Side>(), any::<Option<&lib::certificate::Credentials>>()).await;
let _: Option<lib::certificate::Handshake> = lib::tunnel::said_to_peers(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Names>(), any::<&lib::observed::Pod>(), any::<Option<&lib::certificate::Credentials>>()).await;
}

async fn version() {
let _: &[lib::version::Version; _] = &<lib::version::Version>::ON_THE_WAY;
let _: Option<lib::version::Version> = <lib::version::Version>::of_tag(any::<&str>());
let _: Option<lib::version::Version> = <lib::version::Version>::of_image(any::<&str>());
let _: Option<lib::version::Version> = <lib::version::Version>::newest(any::<&str>());
let _: bool = <lib::version::Version>::is_on_the_way(any::<lib::version::Version>());
let _: bool = <lib::version::Version>::is_before_3_5(any::<lib::version::Version>());
let _: &str = lib::version::minor_of(any::<&str>());
}
