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
{ use lib::canonical; }
let _: Value = lib::canonical::canonical(any::<&Value>());
let _: Value = lib::canonical::head_first(any::<Value>());
let _: String = lib::canonical::hex(any::<&[u8]>());
let _: Option<u32> = lib::canonical::minor(any::<&str>());
let _: String = lib::canonical::readable(any::<&Value>());
let _: String = lib::canonical::sha256(any::<&Value>());
let _: String = lib::canonical::sha256_of_text(any::<&str>());
}

async fn certificate() {
{ use lib::certificate; }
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
let _: String = any::<lib::certificate::Facts>().subject;
let _: String = any::<lib::certificate::Facts>().issuer;
let _: lib::certificate::Usage = any::<lib::certificate::Facts>().usage;
let _: BTreeSet<String> = any::<lib::certificate::Facts>().dns_names;
let _: BTreeSet<_> = any::<lib::certificate::Facts>().ip_addresses;
let _: Timestamp = any::<lib::certificate::Facts>().not_before;
let _: Timestamp = any::<lib::certificate::Facts>().not_after;
let _: String = any::<lib::certificate::Facts>().sha256;
let _: String = any::<lib::certificate::Facts>().key_sha256;
let _: bool = any::<lib::certificate::Facts>().key_matches;
let _: Option<String> = any::<lib::certificate::Facts>().signed_by;
implements!(lib::certificate::Facts: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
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
let _: String = any::<lib::certificate::Request>().subject;
let _: lib::certificate::Usage = any::<lib::certificate::Request>().usage;
let _: BTreeSet<String> = any::<lib::certificate::Request>().dns_names;
let _: BTreeSet<_> = any::<lib::certificate::Request>().ip_addresses;
let _: u32 = any::<lib::certificate::Request>().days;
implements!(lib::certificate::Request: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::certificate::Side = lib::certificate::Side::Client;
let _: lib::certificate::Side = lib::certificate::Side::Peer;
let _: &[lib::certificate::Side; _] = &<lib::certificate::Side>::BOTH;
implements!(lib::certificate::Side: Clone, Copy, Debug, DeserializeOwned, Display, Eq, Ord, PartialEq, Serialize);
let _: lib::certificate::Usage = lib::certificate::Usage::Authority;
let _: lib::certificate::Usage = lib::certificate::Usage::ServerAndClient;
let _: lib::certificate::Usage = lib::certificate::Usage::Client;
let _: lib::certificate::Usage = lib::certificate::Usage::Server;
implements!(lib::certificate::Usage: Clone, Copy, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::certificate::Writes = lib::certificate::Writes::First;
let _: lib::certificate::Writes = lib::certificate::Writes::Another;
let _: lib::certificate::Writes = lib::certificate::Writes::Next;
let _: lib::certificate::Writes = lib::certificate::Writes::ByNext;
let _: lib::certificate::Writes = lib::certificate::Writes::TakesOver;
implements!(lib::certificate::Writes: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
}

async fn cli() {
{ use lib::cli; }
let _: _ = lib::cli::main();
}

async fn comment() {
{ use lib::comment; }
let _: String = any::<lib::comment::Approval>().digest;
let _: String = any::<lib::comment::Approval>().by;
implements!(lib::comment::Approval: Clone, Debug, Eq, PartialEq);
let _: String = any::<lib::comment::Body>().text;
let _: bool = any::<lib::comment::Body>().truncated;
implements!(lib::comment::Body: Clone, Debug, Eq, PartialEq);
let _: lib::comment::What = any::<lib::comment::Decision>().what;
let _: Vec<u64> = any::<lib::comment::Decision>().hide;
implements!(lib::comment::Decision: Clone, Debug, Eq, PartialEq);
let _: bool = <lib::comment::Followed>::line(any::<&mut lib::comment::Followed>(), any::<&str>());
let _: &lib::comment::State = <lib::comment::Followed>::state(any::<&lib::comment::Followed>());
let _: lib::comment::State = <lib::comment::Followed>::end(any::<lib::comment::Followed>());
implements!(lib::comment::Followed: Clone, Debug, Default);
let _: String = any::<lib::comment::Marker>().name;
let _: Vec<lib::comment::Mentioned> = any::<lib::comment::Marker>().stacks;
let _: Option<String> = any::<lib::comment::Marker>().head;
let _: Option<String> = any::<lib::comment::Marker>().base;
let _: Timestamp = any::<lib::comment::Marker>().run;
let _: u32 = any::<lib::comment::Marker>().attempt;
let _: bool = any::<lib::comment::Marker>().truncated;
let _: String = <lib::comment::Marker>::line(any::<&lib::comment::Marker>());
let _: Option<lib::comment::Marker> = <lib::comment::Marker>::read(any::<&str>());
let _: bool = <lib::comment::Marker>::is_newer_than(any::<&lib::comment::Marker>(), any::<&lib::comment::Marker>());
implements!(lib::comment::Marker: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::comment::Mentioned>().file;
let _: Option<String> = any::<lib::comment::Mentioned>().stack;
let _: Option<String> = any::<lib::comment::Mentioned>().target;
let _: Option<String> = any::<lib::comment::Mentioned>().plan;
implements!(lib::comment::Mentioned: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::comment::Missing = lib::comment::Missing::Create;
let _: lib::comment::Missing = lib::comment::Missing::Leave;
implements!(lib::comment::Missing: Clone, Copy, Debug, Eq, PartialEq);
let _: u64 = any::<lib::comment::Note>().id;
let _: Option<String> = any::<lib::comment::Note>().node;
let _: String = any::<lib::comment::Note>().author;
let _: bool = any::<lib::comment::Note>().is_edited_by_another;
let _: String = any::<lib::comment::Note>().body;
let _: Timestamp = any::<lib::comment::Note>().created_at;
let _: Timestamp = any::<lib::comment::Note>().updated_at;
let _: bool = any::<lib::comment::Note>().is_hidden;
let _: Option<String> = any::<lib::comment::Note>().url;
implements!(lib::comment::Note: Clone, Debug, Eq, PartialEq);
let _: &lib::plan_file::Saved = any::<lib::comment::Part>().saved;
let _: &lib::comment::State = any::<lib::comment::Part>().state;
implements!(lib::comment::Part: Clone, Copy, Debug);
let _: u64 = any::<lib::comment::Request>().number;
let _: String = any::<lib::comment::Request>().author;
let _: String = any::<lib::comment::Request>().head;
let _: bool = any::<lib::comment::Request>().is_fork;
let _: bool = any::<lib::comment::Request>().is_rejected;
implements!(lib::comment::Request: Clone, Debug, Eq, PartialEq);
let _: String = any::<lib::comment::Review>().by;
let _: lib::comment::Verdict = any::<lib::comment::Review>().verdict;
let _: Option<String> = any::<lib::comment::Review>().of;
let _: Option<Timestamp> = any::<lib::comment::Review>().at;
implements!(lib::comment::Review: Clone, Debug, Eq, PartialEq);
let _: Option<String> = any::<lib::comment::Run>().head;
let _: Option<String> = any::<lib::comment::Run>().base;
let _: Option<String> = any::<lib::comment::Run>().url;
let _: Option<String> = any::<lib::comment::Run>().artifact;
let _: Timestamp = any::<lib::comment::Run>().started_at;
let _: u32 = any::<lib::comment::Run>().attempt;
implements!(lib::comment::Run: Clone, Debug, Eq, PartialEq);
let _: lib::comment::State = lib::comment::State::Planned;
if let lib::comment::State::Applying { step: it, .. } = any::<lib::comment::State>() { let _: usize = it; }
if let lib::comment::State::Applying { of: it, .. } = any::<lib::comment::State>() { let _: usize = it; }
if let lib::comment::State::Applying { title: it, .. } = any::<lib::comment::State>() { let _: String = it; }
if let lib::comment::State::Applied { steps: it, .. } = any::<lib::comment::State>() { let _: usize = it; }
if let lib::comment::State::Failed { step: it, .. } = any::<lib::comment::State>() { let _: Option<usize> = it; }
if let lib::comment::State::Failed { lines: it, .. } = any::<lib::comment::State>() { let _: Vec<String> = it; }
if let lib::comment::State::Outdated { 0: it, .. } = any::<lib::comment::State>() { let _: String = it; }
implements!(lib::comment::State: Clone, Debug, Default, Eq, PartialEq);
let _: String = any::<lib::comment::Unapproved>().reason;
let _: &str = any::<lib::comment::Unapproved>().help;
implements!(lib::comment::Unapproved: Clone, Debug, Eq, PartialEq);
let _: lib::comment::Verdict = lib::comment::Verdict::Approved;
let _: lib::comment::Verdict = lib::comment::Verdict::ChangesRequested;
let _: lib::comment::Verdict = lib::comment::Verdict::Withdrawn;
implements!(lib::comment::Verdict: Clone, Copy, Debug, Eq, PartialEq);
let _: lib::comment::What = lib::comment::What::Create;
if let lib::comment::What::Update { 0: it, .. } = any::<lib::comment::What>() { let _: u64 = it; }
if let lib::comment::What::Nothing { 0: it, .. } = any::<lib::comment::What>() { let _: u64 = it; }
if let lib::comment::What::Leave { 0: it, .. } = any::<lib::comment::What>() { let _: u64 = it; }
let _: lib::comment::What = lib::comment::What::None;
implements!(lib::comment::What: Clone, Debug, Eq, PartialEq);
let _: Result<lib::comment::Approval, lib::comment::Unapproved> = lib::comment::approved(any::<&str>(), any::<&lib::comment::Request>(), any::<&[lib::comment::Note]>(), any::<&str>(), any::<&[lib::comment::Review]>());
let _: lib::comment::Body = lib::comment::body(any::<&[lib::comment::Part]>(), any::<&lib::comment::Run>(), any::<&str>(), any::<lib::render::Limit>());
let _: lib::comment::Decision = lib::comment::decide(any::<&[lib::comment::Note]>(), any::<&str>(), any::<&lib::comment::Marker>(), any::<&str>(), any::<lib::comment::Missing>());
let _: bool = lib::comment::same(any::<&str>(), any::<&str>());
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
{ use lib::desired; }
let _: &&str = &lib::desired::BUCKET_SECRET;
let _: &[&str; _] = &lib::desired::CERTIFICATE_KEYS;
let _: &&str = &lib::desired::CLUSTER_ID;
let _: &u16 = &lib::desired::COPY_PORT;
let _: lib::stack::Stack = any::<lib::desired::Desired>().stack;
let _: lib::desired::Names = any::<lib::desired::Desired>().names;
let _: lib::object::Object = any::<lib::desired::Desired>().namespace;
let _: Vec<lib::desired::SecretRequest> = any::<lib::desired::Desired>().secrets;
let _: lib::object::Object = any::<lib::desired::Desired>().peer_service;
let _: lib::object::Object = any::<lib::desired::Desired>().client_service;
let _: Option<lib::object::Object> = any::<lib::desired::Desired>().budget;
let _: Option<lib::object::Object> = any::<lib::desired::Desired>().network_policy;
let _: Vec<lib::object::Object> = any::<lib::desired::Desired>().schedules;
let _: Vec<lib::object::Object> = any::<lib::desired::Desired>().monitoring;
let _: lib::object::Object = any::<lib::desired::Desired>().bootstrap;
let _: lib::object::Object = any::<lib::desired::Desired>().stateful_set;
let _: lib::object::Object = any::<lib::desired::Desired>().pod;
let _: Option<lib::object::Object> = any::<lib::desired::Desired>().claim;
let _: bool = <lib::desired::Desired>::needs_a_node_each(any::<&lib::desired::Desired>());
let _: lib::object::Object = <lib::desired::Desired>::pod_of(any::<&lib::desired::Desired>(), any::<usize>());
let _: Option<lib::object::Object> = <lib::desired::Desired>::claim_of(any::<&lib::desired::Desired>(), any::<usize>());
let _: bool = <lib::desired::Desired>::uses_tls(any::<&lib::desired::Desired>());
let _: bool = <lib::desired::Desired>::checks_certificates(any::<&lib::desired::Desired>());
let _: bool = <lib::desired::Desired>::deletes_claims(any::<&lib::desired::Desired>());
let _: bool = <lib::desired::Desired>::destroys_claims(any::<&lib::desired::Desired>());
let _: Vec<&lib::object::Object> = <lib::desired::Desired>::objects(any::<&lib::desired::Desired>());
let _: bool = <lib::desired::Desired>::has(any::<&lib::desired::Desired>(), any::<&lib::object::ObjectKey>());
let _: Vec<&mut lib::object::Object> = <lib::desired::Desired>::objects_mut(any::<&mut lib::desired::Desired>());
implements!(lib::desired::Desired: Clone, Debug, PartialEq);
let _: &&str = &lib::desired::FIELD_MANAGER;
let _: &&str = &lib::desired::FOLDER;
let _: &&str = &lib::desired::MANAGED_BY;
let _: String = any::<lib::desired::Names>().stack;
let _: String = any::<lib::desired::Names>().namespace;
let _: String = any::<lib::desired::Names>().domain;
let _: lib::stack::Ports = any::<lib::desired::Names>().ports;
let _: bool = any::<lib::desired::Names>().peer_tls;
let _: Option<String> = any::<lib::desired::Names>().authority;
let _: lib::stack::Existing = any::<lib::desired::Names>().existing;
let _: lib::stack::Inherited = any::<lib::desired::Names>().inherited;
let _: bool = any::<lib::desired::Names>().data_in_pods;
let _: lib::desired::Names = <lib::desired::Names>::of(any::<&lib::stack::Stack>());
let _: lib::object::ObjectKey = <lib::desired::Names>::namespace_key(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::stateful_set(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::client_service(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::peer_service(any::<&lib::desired::Names>());
let _: &str = <lib::desired::Names>::data_folder(any::<&lib::desired::Names>());
let _: lib::member::DataPlace = <lib::desired::Names>::data_place(any::<&lib::desired::Names>());
let _: Option<(lib::object::ObjectKey, &str)> = <lib::desired::Names>::root_password(any::<&lib::desired::Names>());
let _: BTreeMap<String, String> = <lib::desired::Names>::selector(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::network_policy(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::defragment(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::backup(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::monitoring(any::<&lib::desired::Names>(), any::<lib::object::Kind>());
let _: lib::object::ObjectKey = <lib::desired::Names>::budget(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::bootstrap(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::authority(any::<&lib::desired::Names>(), any::<lib::certificate::Side>());
let _: lib::object::ObjectKey = <lib::desired::Names>::mounted(any::<&lib::desired::Names>(), any::<lib::certificate::Side>());
let _: lib::object::ObjectKey = <lib::desired::Names>::presented(any::<&lib::desired::Names>(), any::<lib::certificate::Side>());
let _: lib::object::ObjectKey = <lib::desired::Names>::client_authority(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::peer_authority(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::server_secret(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::peer_secret(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::operator_secret(any::<&lib::desired::Names>());
let _: Option<lib::object::ObjectKey> = <lib::desired::Names>::imported(any::<&lib::desired::Names>());
let _: BTreeMap<lib::object::ObjectKey, &lib::stack::Provided> = <lib::desired::Names>::provided(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::user_secret(any::<&lib::desired::Names>(), any::<&lib::stack::User>());
let _: lib::object::ObjectKey = <lib::desired::Names>::journal(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::lease(any::<&lib::desired::Names>());
let _: bool = <lib::desired::Names>::may_make(any::<&lib::desired::Names>(), any::<&lib::object::ObjectKey>());
let _: String = <lib::desired::Names>::member(any::<&lib::desired::Names>(), any::<usize>());
let _: lib::object::ObjectKey = <lib::desired::Names>::pod(any::<&lib::desired::Names>(), any::<usize>());
let _: lib::object::ObjectKey = <lib::desired::Names>::claim(any::<&lib::desired::Names>(), any::<usize>());
let _: String = <lib::desired::Names>::holder(any::<&lib::desired::Names>(), any::<usize>());
let _: String = <lib::desired::Names>::host(any::<&lib::desired::Names>(), any::<usize>());
let _: String = <lib::desired::Names>::peer_url(any::<&lib::desired::Names>(), any::<usize>());
let _: [String; _] = <lib::desired::Names>::both_peer_urls(any::<&lib::desired::Names>(), any::<usize>());
let _: Option<usize> = <lib::desired::Names>::ordinal_of(any::<&lib::desired::Names>(), any::<&str>());
let _: Option<usize> = <lib::desired::Names>::ordinal(any::<&lib::desired::Names>(), any::<&lib::member::Member>());
let _: Option<usize> = <lib::desired::Names>::ordinal_named(any::<&lib::desired::Names>(), any::<&str>());
implements!(lib::desired::Names: Clone, Debug, Eq, PartialEq);
let _: &usize = &lib::desired::ORDINALS;
let _: &&str = &lib::desired::PROGRAM;
let _: &u16 = &lib::desired::RECEIVER;
let _: &&str = &lib::desired::SCHEDULED;
let _: &&str = &lib::desired::SHARED;
let _: &&str = &lib::desired::SNAPSHOT;
let _: &&str = &lib::desired::SNAPSHOT_LABEL;
let _: &&str = &lib::desired::STACK_LABEL;
let _: lib::object::Object = any::<lib::desired::SecretRequest>().object;
let _: lib::certificate::Request = any::<lib::desired::SecretRequest>().request;
let _: Option<lib::object::ObjectKey> = any::<lib::desired::SecretRequest>().authority;
let _: Option<lib::object::ObjectKey> = any::<lib::desired::SecretRequest>().copy_of;
implements!(lib::desired::SecretRequest: Clone, Debug, PartialEq);
let _: lib::desired::Shows = lib::desired::Shows::Plain;
let _: lib::desired::Shows = lib::desired::Shows::Tls;
let _: lib::desired::Shows = lib::desired::Shows::Certificate;
implements!(lib::desired::Shows: Clone, Copy, Debug, Display, Eq, Ord, PartialEq);
let _: lib::desired::Window = lib::desired::Window::Sealed;
let _: lib::desired::Window = lib::desired::Window::Founding;
if let lib::desired::Window::Joining { ordinal: it, .. } = any::<lib::desired::Window>() { let _: usize = it; }
if let lib::desired::Window::Joining { members: it, .. } = any::<lib::desired::Window>() { let _: Vec<usize> = it; }
let _: Option<lib::desired::Window> = <lib::desired::Window>::read(any::<&lib::desired::Names>(), any::<&lib::object::Object>());
implements!(lib::desired::Window: Clone, Debug, Eq, PartialEq);
let _: Option<BTreeSet<lib::desired::Shows>> = lib::desired::accepted_clients(any::<&lib::object::Object>());
let _: Option<&str> = lib::desired::data_folder(any::<&lib::object::Object>());
let _: lib::desired::Desired = lib::desired::desired(any::<&lib::stack::Stack>());
let _: lib::object::Object = lib::desired::drill_pod(any::<&lib::stack::Stack>(), any::<&lib::desired::Names>(), any::<&str>());
let _: bool = lib::desired::enables_auth(any::<&str>());
let _: lib::object::Object = lib::desired::for_snapshot(any::<lib::object::Object>(), any::<&str>());
let _: bool = lib::desired::is_without_clients(any::<&lib::object::Object>());
let _: &[&str] = lib::desired::keys(any::<lib::object::Kind>(), any::<&str>());
let _: lib::object::Object = lib::desired::restore_pod(any::<&lib::stack::Stack>(), any::<&lib::desired::Names>(), any::<usize>());
let _: String = lib::desired::restored_folder(any::<&str>());
let _: lib::object::ObjectKey = lib::desired::restorer(any::<&lib::desired::Names>());
let _: Option<&str> = lib::desired::token(any::<&lib::object::Object>());
let _: lib::object::Object = lib::desired::window(any::<&lib::stack::Stack>(), any::<&lib::desired::Names>(), any::<&lib::desired::Window>());
let _: lib::object::Object = lib::desired::with_replicas(any::<&lib::object::Object>(), any::<usize>());
let _: Option<lib::object::Object> = lib::desired::without_clients(any::<&lib::object::Object>());
}

async fn etcd() {
{ use lib::etcd; }
let _: &Duration = &lib::etcd::CONNECT_TIMEOUT;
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
let _: Result<lib::member::Status, lib::etcd::Error> = <lib::etcd::Client>::status(any::<&lib::etcd::Client>()).await;
let _: Result<lib::member::Membership, lib::etcd::Error> = <lib::etcd::Client>::members(any::<&lib::etcd::Client>(), any::<bool>()).await;
let _: (Result<lib::member::Status, lib::etcd::Error>, Result<lib::member::Membership, lib::etcd::Error>) = <lib::etcd::Client>::status_and_members(any::<&lib::etcd::Client>()).await;
let _: Result<Vec<lib::member::Alarm>, lib::etcd::Error> = <lib::etcd::Client>::alarms(any::<&lib::etcd::Client>()).await;
let _: Result<lib::member::DataHash, lib::etcd::Error> = <lib::etcd::Client>::hash(any::<&lib::etcd::Client>(), any::<i64>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::disarm(any::<&lib::etcd::Client>(), any::<&lib::member::Alarm>()).await;
let _: Result<lib::member::Id, lib::etcd::Error> = <lib::etcd::Client>::add_learner(any::<&lib::etcd::Client>(), any::<&str>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::promote(any::<&lib::etcd::Client>(), any::<lib::member::Id>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::remove(any::<&lib::etcd::Client>(), any::<lib::member::Id>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::set_peer_urls(any::<&lib::etcd::Client>(), any::<lib::member::Id>(), any::<&[String]>()).await;
let _: lib::etcd::Snapshot = <lib::etcd::Client>::snapshot(any::<&lib::etcd::Client>());
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::move_leader(any::<&lib::etcd::Client>(), any::<lib::member::Id>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::compact(any::<&lib::etcd::Client>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::defragment(any::<&lib::etcd::Client>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::downgrade(any::<&lib::etcd::Client>(), any::<Option<&str>>()).await;
let _: Result<i64, lib::etcd::Error> = <lib::etcd::Client>::grant_lease(any::<&lib::etcd::Client>(), any::<i64>()).await;
let _: Result<i64, lib::etcd::Error> = <lib::etcd::Client>::put(any::<&lib::etcd::Client>(), any::<Vec<u8>>(), any::<Vec<u8>>()).await;
let _: Result<Option<lib::etcd::Entry>, lib::etcd::Error> = <lib::etcd::Client>::get(any::<&lib::etcd::Client>(), any::<Vec<u8>>(), any::<bool>()).await;
implements!(lib::etcd::Client: Clone, Debug);
{ use lib::etcd::Dial; }
let _: Vec<u8> = any::<lib::etcd::Entry>().value;
let _: i64 = any::<lib::etcd::Entry>().mod_revision;
implements!(lib::etcd::Entry: Clone, Debug, Eq, PartialEq);
let _: lib::etcd::Error = lib::etcd::Error::UnhealthyCluster;
let _: lib::etcd::Error = lib::etcd::Error::NotEnoughStarted;
let _: lib::etcd::Error = lib::etcd::Error::PeerUrlExists;
let _: lib::etcd::Error = lib::etcd::Error::MemberExists;
let _: lib::etcd::Error = lib::etcd::Error::TooManyLearners;
let _: lib::etcd::Error = lib::etcd::Error::NotLearner;
let _: lib::etcd::Error = lib::etcd::Error::NotInSync;
let _: lib::etcd::Error = lib::etcd::Error::MemberNotFound;
let _: lib::etcd::Error = lib::etcd::Error::NotLeader;
let _: lib::etcd::Error = lib::etcd::Error::BadTransferee;
let _: lib::etcd::Error = lib::etcd::Error::RpcNotSupportedForLearner;
let _: lib::etcd::Error = lib::etcd::Error::NoLeader;
let _: lib::etcd::Error = lib::etcd::Error::TooManyRequests;
let _: lib::etcd::Error = lib::etcd::Error::NoSpace;
let _: lib::etcd::Error = lib::etcd::Error::Corrupt;
let _: lib::etcd::Error = lib::etcd::Error::ClusterIdMismatch;
if let lib::etcd::Error::Ambiguous { 0: it, .. } = any::<lib::etcd::Error>() { let _: String = it; }
if let lib::etcd::Error::BrokenOff { received: it, .. } = any::<lib::etcd::Error>() { let _: u64 = it; }
if let lib::etcd::Error::BrokenOff { reason: it, .. } = any::<lib::etcd::Error>() { let _: String = it; }
if let lib::etcd::Error::Unreachable { 0: it, .. } = any::<lib::etcd::Error>() { let _: String = it; }
if let lib::etcd::Error::Refused { 0: it, .. } = any::<lib::etcd::Error>() { let _: String = it; }
if let lib::etcd::Error::Unusable { 0: it, .. } = any::<lib::etcd::Error>() { let _: String = it; }
if let lib::etcd::Error::Other { code: it, .. } = any::<lib::etcd::Error>() { let _: i32 = it; }
if let lib::etcd::Error::Other { message: it, .. } = any::<lib::etcd::Error>() { let _: String = it; }
let _: bool = <lib::etcd::Error>::is_ambiguous(any::<&lib::etcd::Error>());
let _: bool = <lib::etcd::Error>::is_transient(any::<&lib::etcd::Error>());
implements!(lib::etcd::Error: Clone, Debug, Display, Eq, Error, PartialEq);
let _: Option<Vec<u8>> = any::<lib::etcd::Hello>().presents;
let _: Option<Vec<Vec<u8>>> = any::<lib::etcd::Hello>().accepts;
let _: Option<lib::certificate::Refused> = any::<lib::etcd::Hello>().refused;
implements!(lib::etcd::Hello: Clone, Debug, Default, Eq, PartialEq);
let _: &&str = &lib::etcd::NO_USER;
let _: &Duration = &lib::etcd::SILENCE;
{ use lib::etcd::Snapshot; }
{ use lib::etcd::Stream; }
let _: &u64 = &lib::etcd::TRAILER;
let _: Result<lib::etcd::Hello, lib::etcd::Error> = lib::etcd::hello(any::<&lib::etcd::Dial>(), any::<Option<&lib::certificate::Credentials>>()).await;
let _: Result<(), lib::etcd::Error> = lib::etcd::send_snapshot(any::<&lib::etcd::Dial>(), any::<tokio::io::Empty>(), any::<u64>()).await;
}

async fn execute() {
{ use lib::execute; }
if let lib::execute::Failure::Refused { 0: it, .. } = any::<lib::execute::Failure>() { let _: String = it; }
if let lib::execute::Failure::NotNow { 0: it, .. } = any::<lib::execute::Failure>() { let _: String = it; }
if let lib::execute::Failure::Unknown { 0: it, .. } = any::<lib::execute::Failure>() { let _: String = it; }
if let lib::execute::Failure::Stale { 0: it, .. } = any::<lib::execute::Failure>() { let _: String = it; }
if let lib::execute::Failure::LockLost { 0: it, .. } = any::<lib::execute::Failure>() { let _: String = it; }
implements!(lib::execute::Failure: Clone, Debug, Display, Eq, Error, PartialEq);
let _: &u32 = &lib::execute::LOCK_SECONDS;
let _: Result<lib::execute::LiveWorld, lib::kubernetes::Error> = <lib::execute::LiveWorld>::locked(any::<lib::kubernetes::Reader>(), any::<lib::kubernetes::Writer>(), any::<lib::desired::Names>(), any::<&str>(), any::<_>(), any::<fn(&str) -> bool>(), any::<Option<PathBuf>>()).await;
let _: () = <lib::execute::LiveWorld>::unlock(any::<lib::execute::LiveWorld>()).await;
let _: String = any::<lib::execute::Options>().approved;
let _: usize = any::<lib::execute::Options>().steps_before;
let _: String = any::<lib::execute::Options>().who;
let _: String = any::<lib::execute::Options>().tool_version;
let _: String = any::<lib::execute::Options>().stack;
let _: Duration = any::<lib::execute::Options>().step_timeout;
implements!(lib::execute::Options: Clone, Debug);
let _: u8 = <lib::execute::Stop>::ask(any::<&lib::execute::Stop>());
implements!(lib::execute::Stop: Debug, Default);
let _: &u32 = &lib::execute::UNRENEWED_SECONDS;
{ async fn check<T: lib::execute::World>() { let _: Timestamp = T::now(any::<&T>()); } }
{ async fn check<T: lib::execute::World>() { let _: () = T::sleep(any::<&T>(), any::<Duration>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: String = T::token(any::<&T>()); } }
{ async fn check<T: lib::execute::World>() { let _: lib::observed::Lookup<lib::object::Object> = T::object(any::<&T>(), any::<&lib::object::ObjectKey>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: lib::observed::Lookup<lib::observed::Pod> = T::pod(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: lib::observed::Lookup<lib::observed::Claim> = T::claim(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: lib::observed::Lookup<lib::observed::Node> = T::node(any::<&T>(), any::<&str>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Vec<lib::observed::Event> = T::events(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::create(any::<&T>(), any::<&lib::object::Object>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::apply(any::<&T>(), any::<&lib::object::Object>(), any::<Option<&str>>(), any::<Option<&str>>(), any::<&[lib::observed::Conflict]>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::adopt(any::<&T>(), any::<&lib::object::Object>(), any::<&str>(), any::<Option<&str>>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::remove_at(any::<&T>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::delete(any::<&T>(), any::<&lib::object::ObjectKey>(), any::<&str>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::set_aside(any::<&T>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::run_in(any::<&T>(), any::<usize>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::delete_as_read(any::<&T>(), any::<&lib::object::Object>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::release(any::<&T>(), any::<&lib::object::Object>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: lib::observed::Lookup<lib::observed::Neighbours> = T::neighbours(any::<&T>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::orphan(any::<&T>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::grow(any::<&T>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<lib::quantity::Quantity>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::issue(any::<&T>(), any::<&lib::object::Object>(), any::<&lib::certificate::Request>(), any::<Option<&lib::object::ObjectKey>>(), any::<Option<&str>>(), any::<lib::certificate::Writes>(), any::<&[lib::observed::Conflict]>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Option<lib::certificate::Handshake> = T::handshake(any::<&T>(), any::<usize>(), any::<lib::certificate::Side>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<lib::member::Status, lib::execute::Failure> = T::status(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<lib::member::Membership, lib::execute::Failure> = T::members(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<lib::member::Membership, lib::execute::Failure> = T::members_applied(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<Vec<lib::member::Alarm>, lib::execute::Failure> = T::alarms(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<lib::member::DataHash, lib::execute::Failure> = T::hash(any::<&T>(), any::<usize>(), any::<i64>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::change(any::<&T>(), any::<usize>(), any::<&lib::etcd::Change>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::change_auth(any::<&T>(), any::<usize>(), any::<&lib::access::Change>(), any::<Option<&lib::access::SecretVersion>>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::send_snapshot(any::<&T>(), any::<&lib::object::ObjectKey>(), any::<&lib::plan::SnapshotFile>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<lib::observed::journal::Snapshot, lib::execute::Failure> = T::snapshot(any::<&T>(), any::<usize>(), any::<lib::snapshot::Confirmed>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<Vec<lib::member::Id>, lib::execute::Failure> = T::marked_removed(any::<&T>(), any::<usize>(), any::<&[lib::member::Id]>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<lib::observed::Journal, lib::execute::Failure> = T::journal(any::<&T>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::write_journal(any::<&T>(), any::<&lib::observed::Journal>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::hold_lock(any::<&T>()).await; } }
let _: lib::report::Report = lib::execute::execute(any::<&lib::plan::Plan>(), any::<&lib::desired::Names>(), any::<&lib::execute::LiveWorld>(), any::<&lib::execute::Options>(), any::<&lib::execute::Stop>(), any::<&mut _>()).await;
let _: Result<(), lib::execute::Failure> = lib::execute::finished(any::<&lib::execute::LiveWorld>()).await;
}

async fn field() {
{ use lib::field; }
let _: &&str = &lib::field::OURS;
let _: lib::object::Kind = any::<lib::field::Owned>().kind;
let _: String = any::<lib::field::Owned>().name;
let _: String = any::<lib::field::Owned>().field;
let _: String = any::<lib::field::Owned>().manager;
let _: Result<lib::field::Owned, String> = <lib::field::Owned>::of(any::<&str>(), any::<&str>(), any::<&str>());
let _: Option<&str> = <lib::field::Owned>::needed(any::<&lib::field::Owned>());
let _: bool = <lib::field::Owned>::is_of(any::<&lib::field::Owned>(), any::<&lib::object::ObjectKey>());
implements!(lib::field::Owned: Clone, Debug, DeserializeOwned, Display, Eq, FromStr, Ord, PartialEq, Serialize);
let _: String = any::<lib::field::Owner>().manager;
let _: String = any::<lib::field::Owner>().operation;
let _: Option<String> = any::<lib::field::Owner>().subresource;
let _: Option<String> = any::<lib::field::Owner>().time;
let _: Vec<lib::field::Path> = any::<lib::field::Owner>().fields;
let _: String = <lib::field::Owner>::in_words(any::<&lib::field::Owner>());
let _: bool = <lib::field::Owner>::is_us(any::<&lib::field::Owner>());
let _: _ = <lib::field::Owner>::leaves(any::<&lib::field::Owner>());
implements!(lib::field::Owner: Clone, Debug, Eq, PartialEq);
let _: lib::field::Path = <lib::field::Path>::of(any::<&[&str]>());
let _: bool = <lib::field::Path>::is_within(any::<&lib::field::Path>(), any::<&lib::field::Path>());
let _: bool = <lib::field::Path>::is_shown_as(any::<&lib::field::Path>(), any::<&str>());
let _: _ = <lib::field::Path>::prefixes(any::<&lib::field::Path>());
let _: Vec<String> = <lib::field::Path>::words(any::<&lib::field::Path>());
let _: Vec<Value> = <lib::field::Path>::keys(any::<&lib::field::Path>());
let _: Option<&Value> = <lib::field::Path>::get(any::<&lib::field::Path>(), any::<&Value>());
let _: Option<String> = <lib::field::Path>::pointer(any::<&lib::field::Path>(), any::<&Value>());
let _: () = <lib::field::Path>::remove(any::<&lib::field::Path>(), any::<&mut Value>());
implements!(lib::field::Path: Clone, Debug, Default, Display, Eq, Ord, PartialEq);
let _: bool = lib::field::is_in(any::<&str>(), any::<&str>());
let _: Vec<lib::field::Owner> = lib::field::owners(any::<&Value>());
{ use lib::field::takeover; }
let _: &&str = &lib::field::takeover::NOBODY;
let _: String = any::<lib::field::takeover::Predecessor>().manager;
let _: String = any::<lib::field::takeover::Predecessor>().operation;
let _: Vec<String> = any::<lib::field::takeover::Predecessor>().fields;
let _: bool = <lib::field::takeover::Predecessor>::covers(any::<&lib::field::takeover::Predecessor>(), any::<&lib::field::takeover::Predecessor>());
let _: bool = <lib::field::takeover::Predecessor>::sets(any::<&lib::field::takeover::Predecessor>(), any::<&str>(), any::<&str>());
implements!(lib::field::takeover::Predecessor: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Value = lib::field::takeover::handed_over(any::<&Value>(), any::<&[lib::field::takeover::Predecessor]>());
let _: Vec<lib::field::takeover::Predecessor> = lib::field::takeover::others(any::<&Value>());
let _: Vec<lib::field::takeover::Predecessor> = lib::field::takeover::predecessors(any::<&Value>(), any::<&Value>());
let _: Vec<String> = lib::field::takeover::release_annotations(any::<&Value>());
let _: Value = lib::field::takeover::succeeded(any::<&Value>(), any::<&[lib::field::takeover::Predecessor]>());
let _: String = lib::field::token(any::<&str>());
let _: String = lib::field::who(any::<&str>(), any::<Option<&str>>(), any::<Option<&str>>());
}

async fn forge() {
{ use lib::forge; }
if let lib::forge::Error::Unreachable { server: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Unreachable { reason: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Lost { server: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Lost { reason: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Unauthorized { server: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Unauthorized { message: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Forbidden { what: it, .. } = any::<lib::forge::Error>() { let _: &str = it; }
if let lib::forge::Error::Forbidden { message: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Forbidden { right: it, .. } = any::<lib::forge::Error>() { let _: &str = it; }
if let lib::forge::Error::NotFound { what: it, .. } = any::<lib::forge::Error>() { let _: &str = it; }
if let lib::forge::Error::NotFound { url: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::TooLong { 0: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Limited { server: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Limited { seconds: it, .. } = any::<lib::forge::Error>() { let _: u64 = it; }
if let lib::forge::Error::Limited { left: it, .. } = any::<lib::forge::Error>() { let _: u64 = it; }
if let lib::forge::Error::Server { server: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Server { message: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Refused { what: it, .. } = any::<lib::forge::Error>() { let _: &str = it; }
if let lib::forge::Error::Refused { message: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Unexpected { server: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
if let lib::forge::Error::Unexpected { reason: it, .. } = any::<lib::forge::Error>() { let _: String = it; }
let _: bool = <lib::forge::Error>::is_lost(any::<&lib::forge::Error>());
let _: Option<String> = <lib::forge::Error>::help(any::<&lib::forge::Error>());
implements!(lib::forge::Error: Clone, Debug, Display, Eq, Error, PartialEq);
if let lib::forge::Forge::GitHub { 0: it, .. } = any::<lib::forge::Forge>() { let _: lib::forge::GitHub = it; }
if let lib::forge::Forge::GitLab { 0: it, .. } = any::<lib::forge::Forge>() { let _: lib::forge::GitLab = it; }
let _: Result<String, lib::forge::Error> = <lib::forge::Forge>::me(any::<&lib::forge::Forge>()).await;
let _: Result<Vec<lib::comment::Note>, lib::forge::Error> = <lib::forge::Forge>::notes(any::<&lib::forge::Forge>(), any::<&str>()).await;
let _: Result<lib::comment::Note, lib::forge::Error> = <lib::forge::Forge>::create(any::<&lib::forge::Forge>(), any::<&str>(), any::<&str>()).await;
let _: Result<lib::comment::Note, lib::forge::Error> = <lib::forge::Forge>::update(any::<&lib::forge::Forge>(), any::<u64>(), any::<&str>()).await;
let _: Result<(), lib::forge::Error> = <lib::forge::Forge>::hide(any::<&lib::forge::Forge>(), any::<&lib::comment::Note>()).await;
let _: Result<lib::comment::Request, lib::forge::Error> = <lib::forge::Forge>::request(any::<&lib::forge::Forge>()).await;
let _: Result<Vec<lib::comment::Review>, lib::forge::Error> = <lib::forge::Forge>::reviews(any::<&lib::forge::Forge>()).await;
let _: Result<Option<u64>, lib::forge::Error> = <lib::forge::Forge>::merged(any::<&lib::forge::Forge>(), any::<&str>()).await;
let _: () = <lib::forge::Forge>::at(any::<&mut lib::forge::Forge>(), any::<u64>());
let _: lib::forge::Sent = <lib::forge::Forge>::would_create(any::<&lib::forge::Forge>(), any::<&str>());
implements!(lib::forge::Forge: Debug);
let _: Result<lib::forge::GitHub, lib::forge::Error> = <lib::forge::GitHub>::new(any::<(&str, &str)>(), any::<(&str, u64)>(), any::<Option<&lib::forge::Token>>(), any::<lib::forge::Patience>());
implements!(lib::forge::GitHub: Debug);
let _: Result<lib::forge::GitLab, lib::forge::Error> = <lib::forge::GitLab>::new(any::<&str>(), any::<(&str, u64)>(), any::<Option<&lib::forge::Token>>(), any::<lib::forge::Patience>());
implements!(lib::forge::GitLab: Debug);
let _: lib::forge::Patience = <lib::forge::Patience>::new(any::<Duration>(), any::<_>());
implements!(lib::forge::Patience: Clone, Debug);
let _: &str = any::<lib::forge::Sent>().method;
let _: String = any::<lib::forge::Sent>().url;
let _: Option<Value> = any::<lib::forge::Sent>().body;
implements!(lib::forge::Sent: Clone, Debug, Eq, PartialEq);
let _: Result<lib::forge::Token, String> = <lib::forge::Token>::new(any::<&str>());
implements!(lib::forge::Token: Clone, Debug);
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
{ use lib::member; }
let _: lib::member::Id = any::<lib::member::Alarm>().member_id;
let _: String = any::<lib::member::Alarm>().name;
let _: bool = <lib::member::Alarm>::is_of_space(any::<&lib::member::Alarm>());
let _: String = <lib::member::Alarm>::in_words(any::<&lib::member::Alarm>());
let _: String = <lib::member::Alarm>::on(any::<&lib::member::Alarm>(), any::<&str>());
let _: bool = <lib::member::Alarm>::is_of_corruption(any::<&lib::member::Alarm>());
implements!(lib::member::Alarm: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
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
let _: u64 = any::<lib::member::Id>().0;
implements!(lib::member::Id: Clone, Copy, Debug, DeserializeOwned, Display, Eq, FromStr, Hash, Ord, PartialEq, Serialize);
let _: &Duration = &lib::member::KEEPS_UP;
let _: lib::member::Id = any::<lib::member::Member>().id;
let _: String = any::<lib::member::Member>().name;
let _: Vec<String> = any::<lib::member::Member>().peer_urls;
let _: Vec<String> = any::<lib::member::Member>().client_urls;
let _: lib::member::Role = any::<lib::member::Member>().role;
let _: bool = <lib::member::Member>::is_at(any::<&lib::member::Member>(), any::<&str>());
implements!(lib::member::Member: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::member::Id = any::<lib::member::Membership>().cluster_id;
let _: Vec<lib::member::Member> = any::<lib::member::Membership>().members;
let _: Option<&lib::member::Member> = <lib::member::Membership>::at(any::<&lib::member::Membership>(), any::<&str>());
let _: Option<(lib::member::Id, usize)> = <lib::member::Membership>::most_named(any::<&lib::member::Membership>(), any::<Empty<&lib::member::Status>>());
let _: usize = <lib::member::Membership>::voters(any::<&lib::member::Membership>());
let _: bool = <lib::member::Membership>::lags(any::<&lib::member::Membership>(), any::<&lib::member::Status>(), any::<u64>());
implements!(lib::member::Membership: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::member::Role = lib::member::Role::Voter;
let _: lib::member::Role = lib::member::Role::Learner;
implements!(lib::member::Role: Clone, Copy, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::member::Id = any::<lib::member::Status>().cluster_id;
let _: lib::member::Id = any::<lib::member::Status>().member_id;
let _: lib::member::Id = any::<lib::member::Status>().leader;
let _: lib::member::Role = any::<lib::member::Status>().role;
let _: String = any::<lib::member::Status>().version;
let _: String = any::<lib::member::Status>().storage_version;
let _: Option<String> = any::<lib::member::Status>().downgrade;
let _: i64 = any::<lib::member::Status>().db_size;
let _: i64 = any::<lib::member::Status>().db_size_in_use;
let _: i64 = any::<lib::member::Status>().db_size_quota;
let _: u64 = any::<lib::member::Status>().raft_index;
let _: u64 = any::<lib::member::Status>().raft_applied_index;
let _: u64 = any::<lib::member::Status>().raft_term;
let _: i64 = any::<lib::member::Status>().revision;
let _: Vec<String> = any::<lib::member::Status>().errors;
let _: bool = <lib::member::Status>::repeats_alarms(any::<&lib::member::Status>());
let _: () = <lib::member::Status>::forget_alarms_of_space(any::<&mut lib::member::Status>());
implements!(lib::member::Status: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: usize = lib::member::can_lose(any::<usize>());
let _: u64 = lib::member::committed(any::<Empty<&lib::member::Status>>());
let _: Option<String> = lib::member::complaint(any::<&lib::member::Status>(), any::<&lib::member::Membership>(), any::<lib::member::Id>(), any::<lib::member::Id>(), any::<u64>());
let _: usize = lib::member::quorum(any::<usize>());
let _: Result<(), usize> = lib::member::removal_needs(any::<usize>(), any::<usize>(), any::<bool>());
let _: bool = lib::member::same_address(any::<&str>(), any::<&str>());
}

async fn object() {
{ use lib::object; }
let _: &&str = &lib::object::CONTAINER;
let _: &&str = &lib::object::DATA_MOUNT;
let _: &&str = &lib::object::ENDPOINT_VARIABLE;
let _: lib::object::Kind = lib::object::Kind::Namespace;
let _: lib::object::Kind = lib::object::Kind::Secret;
let _: lib::object::Kind = lib::object::Kind::ConfigMap;
let _: lib::object::Kind = lib::object::Kind::Service;
let _: lib::object::Kind = lib::object::Kind::PodDisruptionBudget;
let _: lib::object::Kind = lib::object::Kind::NetworkPolicy;
let _: lib::object::Kind = lib::object::Kind::PodMonitor;
let _: lib::object::Kind = lib::object::Kind::PrometheusRule;
let _: lib::object::Kind = lib::object::Kind::StatefulSet;
let _: lib::object::Kind = lib::object::Kind::CronJob;
let _: lib::object::Kind = lib::object::Kind::PersistentVolumeClaim;
let _: lib::object::Kind = lib::object::Kind::Pod;
let _: lib::object::Kind = lib::object::Kind::Node;
let _: lib::object::Kind = lib::object::Kind::StorageClass;
let _: lib::object::Kind = lib::object::Kind::Lease;
let _: lib::object::Kind = lib::object::Kind::User;
let _: lib::object::Kind = lib::object::Kind::Role;
let _: (&str, &str) = <lib::object::Kind>::group_version(any::<lib::object::Kind>());
let _: String = <lib::object::Kind>::api_version(any::<lib::object::Kind>());
let _: &str = <lib::object::Kind>::plural(any::<lib::object::Kind>());
let _: bool = <lib::object::Kind>::namespaced(any::<lib::object::Kind>());
implements!(lib::object::Kind: Clone, Copy, Debug, DeserializeOwned, Display, Eq, FromStr, Hash, Ord, PartialEq, Serialize);
{ use lib::object::MANAGED_BY; }
let _: &&str = &lib::object::NOT_SHOWN;
let _: lib::object::Kind = any::<lib::object::Named>().kind;
let _: String = any::<lib::object::Named>().name;
let _: bool = <lib::object::Named>::is_of_etcd(any::<&lib::object::Named>());
let _: bool = <lib::object::Named>::is(any::<&lib::object::Named>(), any::<&lib::object::ObjectKey>());
implements!(lib::object::Named: Clone, Debug, DeserializeOwned, Display, Eq, FromStr, Ord, PartialEq, Serialize);
let _: lib::object::ObjectKey = any::<lib::object::Object>().key;
let _: Value = any::<lib::object::Object>().body;
let _: Option<&str> = <lib::object::Object>::uid(any::<&lib::object::Object>());
let _: Option<&str> = <lib::object::Object>::resource_version(any::<&lib::object::Object>());
let _: Option<&str> = <lib::object::Object>::claim_template(any::<&lib::object::Object>());
let _: Option<&Value> = <lib::object::Object>::etcd(any::<&lib::object::Object>());
let _: Option<usize> = <lib::object::Object>::replicas(any::<&lib::object::Object>());
let _: Option<&str> = <lib::object::Object>::annotation(any::<&lib::object::Object>(), any::<&str>());
let _: Option<&str> = <lib::object::Object>::label(any::<&lib::object::Object>(), any::<&str>());
implements!(lib::object::Object: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: lib::object::Kind = any::<lib::object::ObjectKey>().kind;
let _: Option<String> = any::<lib::object::ObjectKey>().namespace;
let _: String = any::<lib::object::ObjectKey>().name;
let _: lib::object::ObjectKey = <lib::object::ObjectKey>::new(any::<lib::object::Kind>(), any::<&str>(), any::<&str>());
let _: lib::object::ObjectKey = <lib::object::ObjectKey>::cluster_wide(any::<lib::object::Kind>(), any::<&str>());
implements!(lib::object::ObjectKey: Clone, Debug, DeserializeOwned, Display, Eq, Hash, Ord, PartialEq, Serialize);
{ use lib::object::STACK_LABEL; }
let _: &&str = &lib::object::ZONE;
let _: Option<&Value> = lib::object::etcd_container(any::<&Value>(), any::<&str>());
let _: _ = lib::object::items(any::<&Value>());
let _: _ = lib::object::other_containers(any::<&Value>());
let _: bool = lib::object::selects(any::<&Value>(), any::<&BTreeMap<String, String>>());
let _: String = lib::object::words(any::<&Value>());
}

async fn observe() {
{ use lib::observe; }
let _: lib::plan::Plan = any::<lib::observe::Planned>().plan;
let _: lib::desired::Desired = any::<lib::observe::Planned>().desired;
let _: lib::observed::Observed = any::<lib::observe::Planned>().observed;
let _: Result<(), lib::kubernetes::Error> = lib::observe::for_status(any::<&lib::kubernetes::Reader>(), any::<&mut lib::observe::Planned>()).await;
let _: lib::observe::Planned = lib::observe::from_recording(any::<&lib::stack::Stack>(), any::<lib::observed::Observed>(), any::<&lib::plan::Intent>(), any::<Timestamp>(), any::<lib::plan::Against>());
let _: Result<lib::observed::Observed, lib::kubernetes::Error> = lib::observe::glance(any::<&lib::kubernetes::Reader>(), any::<&lib::desired::Desired>()).await;
let _: Result<lib::observed::Observed, lib::kubernetes::Error> = lib::observe::look(any::<&lib::kubernetes::Reader>(), any::<&lib::stack::Stack>()).await;
let _: Result<lib::observe::Planned, lib::kubernetes::Error> = lib::observe::observe(any::<&lib::kubernetes::Reader>(), any::<&lib::stack::Stack>(), any::<&lib::plan::Intent>(), any::<_>()).await;
let _: Result<String, String> = lib::observe::stack_file_of(any::<&lib::kubernetes::Reader>(), any::<lib::kubernetes::TheirCluster>()).await;
}

async fn observed() {
{ use lib::observed; }
let _: String = any::<lib::observed::Claim>().name;
let _: String = any::<lib::observed::Claim>().uid;
let _: String = any::<lib::observed::Claim>().version;
let _: String = any::<lib::observed::Claim>().phase;
let _: Option<lib::member::Id> = any::<lib::observed::Claim>().cluster_id;
let _: Option<String> = any::<lib::observed::Claim>().folder;
let _: bool = any::<lib::observed::Claim>().terminating;
let _: Vec<String> = any::<lib::observed::Claim>().owners;
let _: Option<String> = any::<lib::observed::Claim>().class;
let _: Option<lib::quantity::Quantity> = any::<lib::observed::Claim>().requested;
let _: Option<lib::quantity::Quantity> = any::<lib::observed::Claim>().capacity;
let _: Option<String> = any::<lib::observed::Claim>().growing;
let _: lib::observed::Claim = <lib::observed::Claim>::of_pod(any::<&lib::observed::Pod>());
let _: bool = <lib::observed::Claim>::waits_for_restart(any::<&lib::observed::Claim>());
implements!(lib::observed::Claim: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Conflict>().field;
let _: String = any::<lib::observed::Conflict>().manager;
implements!(lib::observed::Conflict: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::member::Membership = any::<lib::observed::EtcdReading>().membership;
let _: bool = any::<lib::observed::EtcdReading>().linearizable;
let _: BTreeMap<String, Result<lib::member::Status, String>> = any::<lib::observed::EtcdReading>().statuses;
let _: Vec<lib::member::Alarm> = any::<lib::observed::EtcdReading>().alarms;
let _: u64 = any::<lib::observed::EtcdReading>().due;
let _: lib::observed::Lookup<lib::access::Auth> = any::<lib::observed::EtcdReading>().auth;
let _: bool = <lib::observed::EtcdReading>::is_anybody_silent(any::<&lib::observed::EtcdReading>());
let _: BTreeSet<lib::version::Version> = <lib::observed::EtcdReading>::versions(any::<&lib::observed::EtcdReading>());
let _: Option<lib::member::Id> = <lib::observed::EtcdReading>::leader(any::<&lib::observed::EtcdReading>());
let _: bool = <lib::observed::EtcdReading>::is_corrupt(any::<&lib::observed::EtcdReading>(), any::<lib::member::Id>());
implements!(lib::observed::EtcdReading: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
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
let _: BTreeMap<String, lib::observed::journal::Replaced> = any::<lib::observed::Intended>().replace;
let _: BTreeMap<String, String> = any::<lib::observed::Intended>().restart;
let _: BTreeMap<lib::certificate::Side, String> = any::<lib::observed::Intended>().rotate;
let _: Option<String> = any::<lib::observed::Intended>().retire;
let _: BTreeSet<lib::member::Id> = any::<lib::observed::Intended>().remove;
let _: BTreeSet<lib::field::Owned> = any::<lib::observed::Intended>().take;
let _: BTreeSet<lib::observed::journal::Adopted> = any::<lib::observed::Intended>().adopt;
let _: Option<lib::plan::Ending> = any::<lib::observed::Intended>().end;
let _: lib::observed::Inventory = any::<lib::observed::Intended>().delete;
let _: bool = any::<lib::observed::Intended>().maintain;
let _: Option<BTreeSet<String>> = any::<lib::observed::Intended>().maintained;
let _: Option<lib::observed::journal::Restored> = any::<lib::observed::Intended>().restore;
let _: bool = <lib::observed::Intended>::is_same(any::<&lib::observed::Intended>(), any::<&lib::observed::Intended>());
implements!(lib::observed::Intended: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: () = <lib::observed::Inventory>::announce(any::<&mut lib::observed::Inventory>(), any::<&lib::object::ObjectKey>());
let _: bool = <lib::observed::Inventory>::record(any::<&mut lib::observed::Inventory>(), any::<&lib::object::ObjectKey>(), any::<&str>());
let _: () = <lib::observed::Inventory>::forget(any::<&mut lib::observed::Inventory>(), any::<&lib::object::ObjectKey>());
let _: bool = <lib::observed::Inventory>::has(any::<&lib::observed::Inventory>(), any::<&lib::object::ObjectKey>());
let _: Option<&str> = <lib::observed::Inventory>::uid(any::<&lib::observed::Inventory>(), any::<&lib::object::ObjectKey>());
let _: _ = <lib::observed::Inventory>::keys(any::<&lib::observed::Inventory>());
implements!(lib::observed::Inventory: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<lib::observed::journal::Run> = any::<lib::observed::Journal>().run;
let _: Vec<lib::observed::journal::PastRun> = any::<lib::observed::Journal>().history;
let _: Option<lib::observed::journal::Founding> = any::<lib::observed::Journal>().founding;
let _: Option<lib::member::Id> = any::<lib::observed::Journal>().cluster_id;
let _: Option<String> = any::<lib::observed::Journal>().version;
let _: Option<String> = any::<lib::observed::Journal>().from_version;
let _: Option<lib::member::DataPlace> = any::<lib::observed::Journal>().place;
let _: BTreeMap<String, lib::observed::journal::RecordedMember> = any::<lib::observed::Journal>().members;
let _: lib::observed::Inventory = any::<lib::observed::Journal>().inventory;
let _: lib::observed::journal::Made = any::<lib::observed::Journal>().auth;
let _: Option<String> = any::<lib::observed::Journal>().folder;
let _: Option<String> = any::<lib::observed::Journal>().before;
let _: BTreeSet<String> = any::<lib::observed::Journal>().left;
let _: BTreeMap<String, lib::observed::SetAside> = any::<lib::observed::Journal>().set_aside;
let _: Option<&lib::observed::journal::Run> = <lib::observed::Journal>::unfinished(any::<&lib::observed::Journal>());
let _: () = <lib::observed::Journal>::use_folder(any::<&mut lib::observed::Journal>(), any::<&str>());
let _: Option<&str> = <lib::observed::Journal>::version_being_replaced(any::<&lib::observed::Journal>(), any::<&str>());
let _: usize = <lib::observed::Journal>::clusters(any::<&lib::observed::Journal>());
let _: bool = <lib::observed::Journal>::is_restored(any::<&lib::observed::Journal>());
let _: Option<(&str, &lib::observed::SetAside)> = <lib::observed::Journal>::previous(any::<&lib::observed::Journal>());
let _: bool = <lib::observed::Journal>::has_set_aside(any::<&lib::observed::Journal>(), any::<lib::member::Id>());
implements!(lib::observed::Journal: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::LeaseHolder>().identity;
let _: Timestamp = any::<lib::observed::LeaseHolder>().until;
implements!(lib::observed::LeaseHolder: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::observed::Target = any::<lib::observed::Live>().target;
let _: Option<String> = any::<lib::observed::Live>().kubernetes;
let _: BTreeMap<lib::object::ObjectKey, lib::observed::Lookup<lib::object::Object>> = any::<lib::observed::Live>().objects;
let _: BTreeMap<lib::object::ObjectKey, lib::observed::SecretFacts> = any::<lib::observed::Live>().secrets;
let _: BTreeMap<String, lib::observed::Lookup<lib::observed::Password>> = any::<lib::observed::Live>().passwords;
let _: lib::observed::Lookup<Vec<lib::observed::Pod>> = any::<lib::observed::Live>().pods;
let _: lib::observed::Lookup<Vec<lib::observed::Revision>> = any::<lib::observed::Live>().revisions;
let _: lib::observed::Lookup<Vec<lib::observed::Claim>> = any::<lib::observed::Live>().claims;
let _: lib::observed::Lookup<Vec<lib::observed::StorageClass>> = any::<lib::observed::Live>().storage_classes;
let _: lib::observed::Lookup<Vec<lib::observed::Node>> = any::<lib::observed::Live>().nodes;
let _: lib::observed::Lookup<Vec<lib::observed::Volume>> = any::<lib::observed::Live>().volumes;
let _: lib::observed::Lookup<Vec<lib::observed::Quota>> = any::<lib::observed::Live>().quotas;
let _: Vec<lib::observed::Right> = any::<lib::observed::Live>().rights;
let _: lib::observed::Lookup<lib::observed::Journal> = any::<lib::observed::Live>().journal;
let _: bool = any::<lib::observed::Live>().has_snapshot;
let _: lib::observed::Lookup<lib::observed::LeaseHolder> = any::<lib::observed::Live>().lease;
let _: lib::observed::Lookup<lib::observed::Former> = any::<lib::observed::Live>().former;
let _: BTreeSet<lib::object::Kind> = any::<lib::observed::Live>().unknown_kinds;
let _: lib::observed::Neighbours = any::<lib::observed::Live>().neighbours;
let _: bool = <lib::observed::Live>::is_restored(any::<&lib::observed::Live>());
let _: Option<lib::version::Version> = <lib::observed::Live>::version_before(any::<&lib::observed::Live>());
let _: Option<&lib::object::Object> = <lib::observed::Live>::object(any::<&lib::observed::Live>(), any::<&lib::object::ObjectKey>());
let _: Option<&lib::observed::Pod> = <lib::observed::Live>::pod(any::<&lib::observed::Live>(), any::<&str>());
let _: Option<&lib::observed::Claim> = <lib::observed::Live>::claim(any::<&lib::observed::Live>(), any::<&str>());
implements!(lib::observed::Live: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
if let lib::observed::Lookup::Found { 0: it, .. } = any::<lib::observed::Lookup<String>>() { let _: String = it; }
let _: lib::observed::Lookup<String> = lib::observed::Lookup::Absent;
if let lib::observed::Lookup::Failed { 0: it, .. } = any::<lib::observed::Lookup<String>>() { let _: String = it; }
let _: Option<&String> = <lib::observed::Lookup<String>>::found(any::<&lib::observed::Lookup<String>>());
let _: bool = <lib::observed::Lookup<String>>::is_absent(any::<&lib::observed::Lookup<String>>());
let _: lib::observed::Lookup<String> = <lib::observed::Lookup<String>>::map(any::<lib::observed::Lookup<String>>(), any::<fn(String) -> String>());
implements!(lib::observed::Lookup<String>: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::observed::Members = lib::observed::Members::NotRunning;
if let lib::observed::Members::Read { 0: it, .. } = any::<lib::observed::Members>() { let _: lib::observed::EtcdReading = it; }
if let lib::observed::Members::Failed { 0: it, .. } = any::<lib::observed::Members>() { let _: String = it; }
implements!(lib::observed::Members: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::observed::Needs = lib::observed::Needs::Etcdctl;
let _: lib::observed::Needs = lib::observed::Needs::MemberId;
let _: &str = <lib::observed::Needs>::taken_away(any::<lib::observed::Needs>());
implements!(lib::observed::Needs: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeMap<String, BTreeSet<String>> = any::<lib::observed::Neighbours>().objects;
let _: BTreeSet<String> = any::<lib::observed::Neighbours>().owned;
let _: BTreeSet<String> = any::<lib::observed::Neighbours>().unread;
let _: BTreeMap<String, usize> = any::<lib::observed::Neighbours>().stacks;
let _: Option<String> = <lib::observed::Neighbours>::in_words(any::<&lib::observed::Neighbours>());
let _: Option<String> = <lib::observed::Neighbours>::unread_in_words(any::<&lib::observed::Neighbours>());
implements!(lib::observed::Neighbours: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Node>().name;
let _: Option<String> = any::<lib::observed::Node>().zone;
let _: bool = any::<lib::observed::Node>().ready;
let _: bool = any::<lib::observed::Node>().schedulable;
let _: Option<lib::observed::Traits> = any::<lib::observed::Node>().traits;
implements!(lib::observed::Node: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::observed::Live = any::<lib::observed::Observed>().live;
let _: BTreeMap<lib::object::ObjectKey, lib::observed::Proposal> = any::<lib::observed::Observed>().proposals;
let _: lib::observed::Members = any::<lib::observed::Observed>().members;
let _: lib::observed::Handshakes = any::<lib::observed::Observed>().handshakes;
let _: Option<&[String]> = <lib::observed::Observed>::client_authorities(any::<&lib::observed::Observed>());
implements!(lib::observed::Observed: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: lib::access::SecretVersion = any::<lib::observed::Password>().secret;
let _: bool = any::<lib::observed::Password>().is_set;
let _: bool = any::<lib::observed::Password>().is_too_long;
let _: &usize = &<lib::observed::Password>::LONGEST;
implements!(lib::observed::Password: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Pod>().name;
let _: String = any::<lib::observed::Pod>().uid;
let _: Option<Timestamp> = any::<lib::observed::Pod>().created;
let _: Option<String> = any::<lib::observed::Pod>().node;
let _: String = any::<lib::observed::Pod>().phase;
let _: bool = any::<lib::observed::Pod>().ready;
let _: bool = any::<lib::observed::Pod>().terminating;
let _: Option<String> = any::<lib::observed::Pod>().image;
let _: Option<u16> = any::<lib::observed::Pod>().client_port;
let _: BTreeSet<lib::certificate::Side> = any::<lib::observed::Pod>().plain;
let _: Option<lib::observed::StopHook> = any::<lib::observed::Pod>().stop_hook;
let _: bool = any::<lib::observed::Pod>().mounts_no_claim;
let _: i32 = any::<lib::observed::Pod>().restarts;
let _: Option<String> = any::<lib::observed::Pod>().revision;
let _: Option<String> = any::<lib::observed::Pod>().owner;
let _: Option<lib::observed::Trouble> = any::<lib::observed::Pod>().trouble;
implements!(lib::observed::Pod: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::observed::Proposal::Accepted { object: it, .. } = any::<lib::observed::Proposal>() { let _: lib::object::Object = it; }
if let lib::observed::Proposal::Accepted { warnings: it, .. } = any::<lib::observed::Proposal>() { let _: Vec<String> = it; }
if let lib::observed::Proposal::Conflict { conflicts: it, .. } = any::<lib::observed::Proposal>() { let _: Vec<lib::observed::Conflict> = it; }
if let lib::observed::Proposal::Conflict { forced: it, .. } = any::<lib::observed::Proposal>() { let _: Box<lib::observed::Proposal> = it; }
let _: lib::observed::Proposal = lib::observed::Proposal::Exists;
if let lib::observed::Proposal::Rejected { message: it, .. } = any::<lib::observed::Proposal>() { let _: String = it; }
if let lib::observed::Proposal::Rejected { fields: it, .. } = any::<lib::observed::Proposal>() { let _: Vec<String> = it; }
let _: lib::observed::Proposal = lib::observed::Proposal::NamespaceMissing;
if let lib::observed::Proposal::Failed { 0: it, .. } = any::<lib::observed::Proposal>() { let _: String = it; }
let _: Option<&lib::object::Object> = <lib::observed::Proposal>::stored(any::<&lib::observed::Proposal>());
implements!(lib::observed::Proposal: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: String = any::<lib::observed::Quota>().name;
let _: BTreeMap<String, lib::quantity::Quantity> = any::<lib::observed::Quota>().hard;
let _: BTreeMap<String, lib::quantity::Quantity> = any::<lib::observed::Quota>().used;
let _: Vec<lib::observed::Scope> = any::<lib::observed::Quota>().scopes;
implements!(lib::observed::Quota: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Revision>().name;
let _: i64 = any::<lib::observed::Revision>().number;
let _: Option<String> = any::<lib::observed::Revision>().owner;
let _: Value = any::<lib::observed::Revision>().template;
implements!(lib::observed::Revision: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Right>().verb;
let _: String = any::<lib::observed::Right>().group;
let _: String = any::<lib::observed::Right>().resource;
let _: Option<String> = any::<lib::observed::Right>().namespace;
let _: bool = any::<lib::observed::Right>().allowed;
implements!(lib::observed::Right: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: String = any::<lib::observed::Scope>().name;
let _: String = any::<lib::observed::Scope>().operator;
let _: Vec<String> = any::<lib::observed::Scope>().values;
implements!(lib::observed::Scope: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeSet<String> = any::<lib::observed::SecretFacts>().keys;
let _: Option<Result<lib::certificate::Facts, String>> = any::<lib::observed::SecretFacts>().certificate;
let _: Vec<lib::certificate::Authority> = any::<lib::observed::SecretFacts>().trusts;
let _: Option<lib::certificate::Authority> = any::<lib::observed::SecretFacts>().next;
implements!(lib::observed::SecretFacts: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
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
let _: String = any::<lib::observed::StorageClass>().name;
let _: bool = any::<lib::observed::StorageClass>().is_default;
let _: bool = any::<lib::observed::StorageClass>().expandable;
let _: String = any::<lib::observed::StorageClass>().binding_mode;
implements!(lib::observed::StorageClass: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Target>().context;
let _: lib::observed::Lookup<String> = any::<lib::observed::Target>().cluster_uid;
implements!(lib::observed::Target: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeMap<String, String> = any::<lib::observed::Traits>().labels;
let _: Vec<Value> = any::<lib::observed::Traits>().taints;
implements!(lib::observed::Traits: Clone, Debug, Default, Eq, PartialEq);
let _: lib::observed::Tried = lib::observed::Tried::Read;
let _: lib::observed::Tried = lib::observed::Tried::Check;
let _: lib::observed::Tried = lib::observed::Tried::Ask;
let _: lib::observed::Tried = lib::observed::Tried::Unknown;
let _: &str = <lib::observed::Tried>::in_words(any::<lib::observed::Tried>());
implements!(lib::observed::Tried: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Trouble>().reason;
let _: String = any::<lib::observed::Trouble>().message;
let _: Option<String> = any::<lib::observed::Trouble>().last_words;
let _: Option<i64> = any::<lib::observed::Trouble>().exit_code;
let _: bool = <lib::observed::Trouble>::is_of_image(any::<&lib::observed::Trouble>());
let _: Option<&str> = <lib::observed::Trouble>::meaning(any::<&lib::observed::Trouble>());
let _: Option<String> = <lib::observed::Trouble>::said(any::<&lib::observed::Trouble>());
let _: String = <lib::observed::Trouble>::in_words(any::<&lib::observed::Trouble>());
let _: &str = <lib::observed::Trouble>::essence(any::<&lib::observed::Trouble>());
implements!(lib::observed::Trouble: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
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
{ use lib::observed::journal; }
let _: lib::object::ObjectKey = any::<lib::observed::journal::Adopted>().object;
let _: String = any::<lib::observed::journal::Adopted>().uid;
implements!(lib::observed::journal::Adopted: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
{ use lib::observed::journal::Ending; }
let _: Timestamp = any::<lib::observed::journal::Founding>().started_at;
let _: Option<String> = any::<lib::observed::journal::Founding>().claim_uid;
let _: Option<String> = any::<lib::observed::journal::Founding>().snapshot;
implements!(lib::observed::journal::Founding: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::observed::journal::Intended; }
{ use lib::observed::journal::Journal; }
let _: bool = any::<lib::observed::journal::Made>().enabled;
let _: BTreeSet<String> = any::<lib::observed::journal::Made>().roles;
let _: BTreeMap<String, Option<lib::access::SecretVersion>> = any::<lib::observed::journal::Made>().users;
let _: BTreeSet<String> = any::<lib::observed::journal::Made>().had_password;
let _: bool = <lib::observed::journal::Made>::is_empty(any::<&lib::observed::journal::Made>());
let _: bool = <lib::observed::journal::Made>::is_nothing(any::<&lib::observed::journal::Made>());
implements!(lib::observed::journal::Made: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::journal::PastRun>().digest;
let _: String = any::<lib::observed::journal::PastRun>().who;
let _: String = any::<lib::observed::journal::PastRun>().tool_version;
let _: Timestamp = any::<lib::observed::journal::PastRun>().started_at;
let _: Option<Timestamp> = any::<lib::observed::journal::PastRun>().finished_at;
let _: String = any::<lib::observed::journal::PastRun>().summary;
let _: lib::observed::journal::StepCount = any::<lib::observed::journal::PastRun>().steps;
let _: Option<lib::observed::journal::Snapshot> = any::<lib::observed::journal::PastRun>().snapshot;
implements!(lib::observed::journal::PastRun: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::journal::RecordedMember>().peer_url;
let _: lib::member::Id = any::<lib::observed::journal::RecordedMember>().id;
let _: String = any::<lib::observed::journal::RecordedMember>().claim_uid;
implements!(lib::observed::journal::RecordedMember: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Option<lib::member::Id> = any::<lib::observed::journal::Replaced>().id;
let _: bool = any::<lib::observed::journal::Replaced>().started;
let _: Option<String> = any::<lib::observed::journal::Replaced>().claim_uid;
let _: bool = <lib::observed::journal::Replaced>::is_still(any::<&lib::observed::journal::Replaced>(), any::<lib::member::Id>(), any::<bool>());
implements!(lib::observed::journal::Replaced: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::observed::journal::Source = any::<lib::observed::journal::Restored>().source;
let _: Option<String> = any::<lib::observed::journal::Restored>().instead_of;
let _: Option<String> = any::<lib::observed::journal::Restored>().old_version;
let _: bool = <lib::observed::journal::Restored>::is_recovery(any::<&lib::observed::journal::Restored>());
implements!(lib::observed::journal::Restored: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::journal::Run>().digest;
let _: Vec<String> = any::<lib::observed::journal::Run>().actions;
let _: BTreeSet<lib::member::Id> = any::<lib::observed::journal::Run>().removed;
let _: BTreeSet<String> = any::<lib::observed::journal::Run>().not_ours;
let _: String = any::<lib::observed::journal::Run>().who;
let _: String = any::<lib::observed::journal::Run>().tool_version;
let _: Timestamp = any::<lib::observed::journal::Run>().started_at;
let _: Option<Timestamp> = any::<lib::observed::journal::Run>().finished_at;
let _: Option<Timestamp> = any::<lib::observed::journal::Run>().earliest_start;
let _: lib::observed::Intended = any::<lib::observed::journal::Run>().intended;
let _: String = any::<lib::observed::journal::Run>().summary;
let _: lib::observed::journal::StepCount = any::<lib::observed::journal::Run>().steps;
let _: Option<lib::observed::journal::Snapshot> = any::<lib::observed::journal::Run>().snapshot;
let _: String = any::<lib::observed::journal::Run>().stack;
let _: Timestamp = <lib::observed::journal::Run>::changing_since(any::<&lib::observed::journal::Run>());
implements!(lib::observed::journal::Run: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::journal::Snapshot>().path;
let _: i64 = any::<lib::observed::journal::Snapshot>().revision;
let _: String = any::<lib::observed::journal::Snapshot>().sha256;
let _: Timestamp = any::<lib::observed::journal::Snapshot>().saved_at;
implements!(lib::observed::journal::Snapshot: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::observed::journal::Source::Snapshot { sha256: it, .. } = any::<lib::observed::journal::Source>() { let _: String = it; }
if let lib::observed::journal::Source::Snapshot { path: it, .. } = any::<lib::observed::journal::Source>() { let _: String = it; }
if let lib::observed::journal::Source::Snapshot { contents: it, .. } = any::<lib::observed::journal::Source>() { let _: lib::member::Contents = it; }
if let lib::observed::journal::Source::Folder { 0: it, .. } = any::<lib::observed::journal::Source>() { let _: String = it; }
let _: lib::observed::journal::Source = lib::observed::journal::Source::Survivors;
implements!(lib::observed::journal::Source: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: usize = any::<lib::observed::journal::StepCount>().all;
let _: usize = any::<lib::observed::journal::StepCount>().done;
implements!(lib::observed::journal::StepCount: Clone, Copy, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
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
{ use lib::pki; }
let _: lib::pki::Error = lib::pki::Error::NoCertificate;
let _: lib::pki::Error = lib::pki::Error::NoKey;
let _: lib::pki::Error = lib::pki::Error::EncryptedKey;
if let lib::pki::Error::NotCertificate { 0: it, .. } = any::<lib::pki::Error>() { let _: String = it; }
if let lib::pki::Error::NotKey { 0: it, .. } = any::<lib::pki::Error>() { let _: String = it; }
let _: lib::pki::Error = lib::pki::Error::NoUsage;
let _: lib::pki::Error = lib::pki::Error::NotAuthority;
let _: lib::pki::Error = lib::pki::Error::KeyMismatch;
let _: lib::pki::Error = lib::pki::Error::OfAnother;
if let lib::pki::Error::AuthorityEnded { 0: it, .. } = any::<lib::pki::Error>() { let _: Timestamp = it; }
if let lib::pki::Error::WrongUsage { 0: it, .. } = any::<lib::pki::Error>() { let _: lib::certificate::Usage = it; }
if let lib::pki::Error::TooLong { 0: it, .. } = any::<lib::pki::Error>() { let _: u32 = it; }
if let lib::pki::Error::Issue { 0: it, .. } = any::<lib::pki::Error>() { let _: String = it; }
implements!(lib::pki::Error: Clone, Debug, Display, Eq, Error, PartialEq);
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
let _: Result<lib::certificate::Facts, lib::pki::Error> = lib::pki::facts(any::<&[u8]>(), any::<Option<&[u8]>>(), any::<Option<&[u8]>>());
let _: lib::certificate::Handshake = lib::pki::handshake(any::<Option<&[u8]>>(), any::<Option<&[Vec<u8>]>>(), any::<Option<lib::certificate::Refused>>());
let _: Result<lib::certificate::Pair, lib::pki::Error> = lib::pki::leaf(any::<&lib::certificate::Request>(), any::<&lib::certificate::Pair>(), any::<Timestamp>());
let _: Result<lib::certificate::Pair, lib::pki::Error> = lib::pki::renew(any::<&lib::certificate::Pair>(), any::<&lib::certificate::Request>(), any::<Timestamp>());
}

async fn plan() {
{ use lib::plan; }
let _: lib::plan::Subject = any::<lib::plan::AccessChange>().of;
let _: Option<lib::plan::Verb> = any::<lib::plan::AccessChange>().verb;
let _: Vec<String> = any::<lib::plan::AccessChange>().detail;
implements!(lib::plan::AccessChange: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::plan::Action::CreateNamespace { object: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::Issue { object: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::Issue { request: it, .. } = any::<lib::plan::Action>() { let _: lib::certificate::Request = it; }
if let lib::plan::Action::Issue { authority: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::object::ObjectKey> = it; }
if let lib::plan::Action::Issue { writes: it, .. } = any::<lib::plan::Action>() { let _: lib::certificate::Writes = it; }
if let lib::plan::Action::Issue { reason: it, .. } = any::<lib::plan::Action>() { let _: lib::plan::IssueReason = it; }
if let lib::plan::Action::Issue { expects: it, .. } = any::<lib::plan::Action>() { let _: lib::plan::Expects = it; }
if let lib::plan::Action::Issue { take: it, .. } = any::<lib::plan::Action>() { let _: Vec<lib::observed::Conflict> = it; }
if let lib::plan::Action::Apply { object: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::Apply { expects: it, .. } = any::<lib::plan::Action>() { let _: lib::plan::Expects = it; }
if let lib::plan::Action::Apply { fill: it, .. } = any::<lib::plan::Action>() { let _: Vec<lib::plan::Fill> = it; }
if let lib::plan::Action::Apply { take: it, .. } = any::<lib::plan::Action>() { let _: Vec<lib::observed::Conflict> = it; }
if let lib::plan::Action::Adopt { object: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::Adopt { uid: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Adopt { from: it, .. } = any::<lib::plan::Action>() { let _: Vec<lib::field::takeover::Predecessor> = it; }
if let lib::plan::Action::RemoveField { key: it, .. } = any::<lib::plan::Action>() { let _: lib::object::ObjectKey = it; }
if let lib::plan::Action::RemoveField { uid: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::RemoveField { field: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::RemoveField { managers: it, .. } = any::<lib::plan::Action>() { let _: BTreeSet<String> = it; }
if let lib::plan::Action::AdoptCluster { cluster_id: it, .. } = any::<lib::plan::Action>() { let _: lib::member::Id = it; }
if let lib::plan::Action::SetAside { namespace: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::SetAside { release: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::DisarmStopHook { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::DisarmStopHook { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
let _: lib::plan::Action = lib::plan::Action::BeginFounding;
let _: lib::plan::Action = lib::plan::Action::RecordCluster;
if let lib::plan::Action::AddLearner { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::AddLearner { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::AddLearner { peer_url: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Promote { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::Promote { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Promote { peer_url: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
let _: lib::plan::Action = lib::plan::Action::Snapshot;
if let lib::plan::Action::SaveSurvivors { ordinals: it, .. } = any::<lib::plan::Action>() { let _: Vec<usize> = it; }
if let lib::plan::Action::RemoveMember { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::RemoveMember { peer_url: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::RemoveMember { id: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::member::Id> = it; }
if let lib::plan::Action::RemoveMember { hand_over: it, .. } = any::<lib::plan::Action>() { let _: Vec<usize> = it; }
if let lib::plan::Action::ForgetMember { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::DeleteClaim { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::DeleteClaim { claim: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::DeleteClaim { uid: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Delete { key: it, .. } = any::<lib::plan::Action>() { let _: lib::object::ObjectKey = it; }
if let lib::plan::Action::Delete { uid: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::StopMembers { object: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::StopMembers { expects: it, .. } = any::<lib::plan::Action>() { let _: lib::plan::Expects = it; }
if let lib::plan::Action::StopMembers { take: it, .. } = any::<lib::plan::Action>() { let _: Vec<lib::observed::Conflict> = it; }
if let lib::plan::Action::Restore { snapshot: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::plan::SnapshotFile> = it; }
if let lib::plan::Action::Restore { claim: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::Restore { pod: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::EndPods { ordinals: it, .. } = any::<lib::plan::Action>() { let _: Vec<usize> = it; }
if let lib::plan::Action::RestartTogether { ordinals: it, .. } = any::<lib::plan::Action>() { let _: Vec<usize> = it; }
if let lib::plan::Action::Release { key: it, .. } = any::<lib::plan::Action>() { let _: lib::object::ObjectKey = it; }
if let lib::plan::Action::Release { uid: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
let _: lib::plan::Action = lib::plan::Action::DeleteRecords;
if let lib::plan::Action::DeleteNamespace { key: it, .. } = any::<lib::plan::Action>() { let _: lib::object::ObjectKey = it; }
if let lib::plan::Action::DeleteNamespace { uid: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Empty { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::Empty { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Empty { claim_uid: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Restart { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::Restart { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Restart { pod_uid: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Restart { why: it, .. } = any::<lib::plan::Action>() { let _: lib::plan::RestartReason = it; }
if let lib::plan::Action::Restart { hand_over: it, .. } = any::<lib::plan::Action>() { let _: Vec<usize> = it; }
if let lib::plan::Action::Orphan { key: it, .. } = any::<lib::plan::Action>() { let _: lib::object::ObjectKey = it; }
if let lib::plan::Action::Orphan { uid: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Orphan { replicas: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::Grow { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::Grow { claim: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Grow { uid: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Grow { size: it, .. } = any::<lib::plan::Action>() { let _: lib::quantity::Quantity = it; }
if let lib::plan::Action::CreatePod { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::CreatePod { claim: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::CreatePod { pod: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::StartAgain { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::StartAgain { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::StartAgain { peer_url: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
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
if let lib::plan::Action::RecordMember { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::RecordMember { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::RecordMember { peer_url: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::RecordMember { claim: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::object::Object> = it; }
implements!(lib::plan::Action: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: String = any::<lib::plan::Against>().file;
let _: Option<Timestamp> = any::<lib::plan::Against>().applied_at;
implements!(lib::plan::Against: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: u32 = any::<lib::plan::Basis>().semantics;
let _: String = any::<lib::plan::Basis>().stack;
let _: String = any::<lib::plan::Basis>().asked_for;
let _: String = any::<lib::plan::Basis>().cluster;
let _: BTreeMap<lib::object::ObjectKey, String> = any::<lib::plan::Basis>().objects;
let _: BTreeMap<String, String> = any::<lib::plan::Basis>().claims;
let _: BTreeMap<lib::object::ObjectKey, String> = any::<lib::plan::Basis>().foreign;
let _: String = any::<lib::plan::Basis>().members;
let _: String = any::<lib::plan::Basis>().steps;
implements!(lib::plan::Basis: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: usize = any::<lib::plan::BeforeAfter>().before;
let _: usize = any::<lib::plan::BeforeAfter>().after;
implements!(lib::plan::BeforeAfter: Clone, Copy, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::plan::Blocked>().code;
let _: String = any::<lib::plan::Blocked>().reason;
let _: Vec<lib::plan::Fact> = any::<lib::plan::Blocked>().facts;
let _: Option<String> = any::<lib::plan::Blocked>().help;
let _: Option<Box<str>> = any::<lib::plan::Blocked>().key;
let _: Option<Box<lib::plan::Contested>> = any::<lib::plan::Blocked>().contested;
let _: lib::plan::Blocked = <lib::plan::Blocked>::new(any::<&str>(), any::<String>(), any::<String>());
implements!(lib::plan::Blocked: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::object::ObjectKey = any::<lib::plan::Change>().key;
let _: lib::plan::Verb = any::<lib::plan::Change>().verb;
let _: lib::plan::Confidence = any::<lib::plan::Change>().confidence;
let _: Option<Value> = any::<lib::plan::Change>().before;
let _: Value = any::<lib::plan::Change>().after;
let _: Value = any::<lib::plan::Change>().wanted;
let _: Vec<lib::plan::FieldChange> = any::<lib::plan::Change>().fields;
let _: Vec<String> = any::<lib::plan::Change>().notes;
let _: Vec<lib::field::takeover::Predecessor> = any::<lib::plan::Change>().adopting;
implements!(lib::plan::Change: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: String = any::<lib::plan::Check>().name;
let _: lib::plan::Outcome = any::<lib::plan::Check>().outcome;
let _: String = any::<lib::plan::Check>().detail;
implements!(lib::plan::Check: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::plan::Confidence = lib::plan::Confidence::Verified;
let _: lib::plan::Confidence = lib::plan::Confidence::Predicted;
implements!(lib::plan::Confidence: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Vec<String> = any::<lib::plan::Consent>().data_loss;
let _: Vec<lib::object::Named> = any::<lib::plan::Consent>().delete;
let _: Vec<String> = any::<lib::plan::Consent>().downtime;
let _: bool = any::<lib::plan::Consent>().rollback;
let _: bool = <lib::plan::Consent>::is_empty(any::<&lib::plan::Consent>());
let _: Vec<String> = <lib::plan::Consent>::flags(any::<&lib::plan::Consent>());
implements!(lib::plan::Consent: Clone, Debug, Default, Eq, PartialEq);
let _: lib::object::ObjectKey = any::<lib::plan::Contested>().object;
let _: String = any::<lib::plan::Contested>().field;
let _: Vec<Value> = any::<lib::plan::Contested>().path;
let _: Option<Value> = any::<lib::plan::Contested>().yours;
let _: Option<Value> = any::<lib::plan::Contested>().theirs;
let _: String = any::<lib::plan::Contested>().manager;
let _: Option<String> = any::<lib::plan::Contested>().subresource;
let _: Option<String> = any::<lib::plan::Contested>().time;
let _: Option<String> = any::<lib::plan::Contested>().meaning;
implements!(lib::plan::Contested: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::plan::Cost::Restart { member: it, .. } = any::<lib::plan::Cost>() { let _: String = it; }
if let lib::plan::Cost::Downtime { member: it, .. } = any::<lib::plan::Cost>() { let _: String = it; }
let _: lib::plan::Cost = lib::plan::Cost::Rollback;
if let lib::plan::Cost::DataLoss { claim: it, .. } = any::<lib::plan::Cost>() { let _: String = it; }
if let lib::plan::Cost::Deletion { object: it, .. } = any::<lib::plan::Cost>() { let _: lib::object::Named = it; }
implements!(lib::plan::Cost: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: usize = any::<lib::plan::Counts>().create;
let _: usize = any::<lib::plan::Counts>().change;
let _: usize = any::<lib::plan::Counts>().recreate;
let _: usize = any::<lib::plan::Counts>().release;
let _: usize = any::<lib::plan::Counts>().delete;
implements!(lib::plan::Counts: Clone, Copy, Debug, Default, Eq, PartialEq);
let _: &&str = &lib::plan::DATA_GONE;
let _: String = any::<lib::plan::Digest>().0;
let _: lib::plan::Digest = <lib::plan::Digest>::of(any::<&lib::plan::Basis>());
let _: String = <lib::plan::Digest>::short(any::<&lib::plan::Digest>());
let _: Vec<lib::plan::Part> = <lib::plan::Digest>::differs(any::<&lib::plan::Digest>(), any::<&str>());
implements!(lib::plan::Digest: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: Vec<lib::plan::Drifted> = any::<lib::plan::Drift>().fields;
let _: Vec<lib::object::ObjectKey> = any::<lib::plan::Drift>().gone;
let _: Vec<lib::member::Member> = any::<lib::plan::Drift>().added;
let _: Vec<String> = any::<lib::plan::Drift>().removed;
let _: Vec<lib::plan::AccessChange> = any::<lib::plan::Drift>().access;
let _: Vec<String> = any::<lib::plan::Drift>().unread;
let _: usize = <lib::plan::Drift>::by_others(any::<&lib::plan::Drift>());
let _: usize = <lib::plan::Drift>::count(any::<&lib::plan::Drift>());
let _: bool = <lib::plan::Drift>::is_none(any::<&lib::plan::Drift>());
implements!(lib::plan::Drift: Clone, Debug, Default, PartialEq);
let _: lib::object::ObjectKey = any::<lib::plan::Drifted>().object;
let _: String = any::<lib::plan::Drifted>().path;
let _: Option<Value> = any::<lib::plan::Drifted>().applied;
let _: Option<Value> = any::<lib::plan::Drifted>().now;
let _: Option<lib::plan::SetBy> = any::<lib::plan::Drifted>().by;
implements!(lib::plan::Drifted: Clone, Debug, PartialEq);
let _: lib::plan::Ending = lib::plan::Ending::Destroy;
let _: lib::plan::Ending = lib::plan::Ending::Release;
implements!(lib::plan::Ending: Clone, Copy, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::member::Id = any::<lib::plan::Etcd>().cluster_id;
let _: Vec<lib::member::Member> = any::<lib::plan::Etcd>().members;
let _: Vec<String> = any::<lib::plan::Etcd>().healthy;
let _: bool = any::<lib::plan::Etcd>().has_quorum;
let _: Option<String> = any::<lib::plan::Etcd>().leader;
let _: Vec<lib::member::Alarm> = any::<lib::plan::Etcd>().alarms;
let _: i64 = any::<lib::plan::Etcd>().db_size;
let _: u64 = any::<lib::plan::Etcd>().quota;
let _: Option<u64> = any::<lib::plan::Etcd>().running_quota;
let _: Option<String> = any::<lib::plan::Etcd>().oldest_version;
implements!(lib::plan::Etcd: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::plan::Expects = lib::plan::Expects::Absent;
if let lib::plan::Expects::Uid { 0: it, .. } = any::<lib::plan::Expects>() { let _: String = it; }
let _: lib::plan::Expects = lib::plan::Expects::MadeBefore;
implements!(lib::plan::Expects: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::plan::Fact>().label;
let _: String = any::<lib::plan::Fact>().text;
implements!(lib::plan::Fact: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::plan::FieldChange>().path;
let _: Option<Value> = any::<lib::plan::FieldChange>().before;
let _: Option<Value> = any::<lib::plan::FieldChange>().after;
let _: lib::plan::Source = any::<lib::plan::FieldChange>().source;
implements!(lib::plan::FieldChange: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: lib::plan::Fill = lib::plan::Fill::NewToken;
let _: lib::plan::Fill = lib::plan::Fill::LiveToken;
let _: lib::plan::Fill = lib::plan::Fill::ClusterId;
let _: lib::plan::Fill = lib::plan::Fill::DataFolder;
implements!(lib::plan::Fill: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::object::ObjectKey = any::<lib::plan::Foreign>().key;
let _: String = any::<lib::plan::Foreign>().uid;
let _: String = any::<lib::plan::Foreign>().field;
let _: Vec<Value> = any::<lib::plan::Foreign>().path;
let _: String = any::<lib::plan::Foreign>().manager;
let _: String = any::<lib::plan::Foreign>().operation;
let _: Option<String> = any::<lib::plan::Foreign>().time;
let _: Option<Value> = any::<lib::plan::Foreign>().value;
let _: String = any::<lib::plan::Foreign>().fingerprint;
let _: bool = any::<lib::plan::Foreign>().removable;
let _: bool = any::<lib::plan::Foreign>().tolerated;
let _: bool = any::<lib::plan::Foreign>().lost;
let _: Option<String> = any::<lib::plan::Foreign>().danger;
let _: lib::field::Owned = <lib::plan::Foreign>::owned(any::<&lib::plan::Foreign>());
let _: bool = <lib::plan::Foreign>::blocks(any::<&lib::plan::Foreign>());
implements!(lib::plan::Foreign: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: lib::plan::Guard = lib::plan::Guard::NeverFounded;
if let lib::plan::Guard::Replicas { one_of: it, .. } = any::<lib::plan::Guard>() { let _: Vec<usize> = it; }
if let lib::plan::Guard::Listed { peer_url: it, .. } = any::<lib::plan::Guard>() { let _: String = it; }
if let lib::plan::Guard::ClaimAbsent { ordinal: it, .. } = any::<lib::plan::Guard>() { let _: usize = it; }
let _: lib::plan::Guard = lib::plan::Guard::SameFoundingClaim;
let _: lib::plan::Guard = lib::plan::Guard::VotersHealthy;
if let lib::plan::Guard::PeersSpeak { tls: it, .. } = any::<lib::plan::Guard>() { let _: bool = it; }
if let lib::plan::Guard::Accepts { side: it, .. } = any::<lib::plan::Guard>() { let _: lib::certificate::Side = it; }
if let lib::plan::Guard::Accepts { authority: it, .. } = any::<lib::plan::Guard>() { let _: String = it; }
if let lib::plan::Guard::NotListed { peer_url: it, .. } = any::<lib::plan::Guard>() { let _: String = it; }
if let lib::plan::Guard::ClaimIsNot { ordinal: it, .. } = any::<lib::plan::Guard>() { let _: usize = it; }
if let lib::plan::Guard::ClaimIsNot { uid: it, .. } = any::<lib::plan::Guard>() { let _: String = it; }
if let lib::plan::Guard::Removable { peer_url: it, .. } = any::<lib::plan::Guard>() { let _: String = it; }
if let lib::plan::Guard::MayRestart { ordinal: it, .. } = any::<lib::plan::Guard>() { let _: usize = it; }
if let lib::plan::Guard::MayRestart { full: it, .. } = any::<lib::plan::Guard>() { let _: bool = it; }
if let lib::plan::Guard::MayRestart { unreachable: it, .. } = any::<lib::plan::Guard>() { let _: bool = it; }
if let lib::plan::Guard::MayPause { ordinal: it, .. } = any::<lib::plan::Guard>() { let _: usize = it; }
if let lib::plan::Guard::RecordedClaims { ordinals: it, .. } = any::<lib::plan::Guard>() { let _: Vec<usize> = it; }
if let lib::plan::Guard::ClaimsStay { ordinals: it, .. } = any::<lib::plan::Guard>() { let _: Vec<usize> = it; }
let _: lib::plan::Guard = lib::plan::Guard::SameData;
let _: lib::plan::Guard = lib::plan::Guard::NobodyMarkedRemoved;
let _: lib::plan::Guard = lib::plan::Guard::NothingOfOthers;
if let lib::plan::Guard::SetByNobodyElse { key: it, .. } = any::<lib::plan::Guard>() { let _: lib::object::ObjectKey = it; }
if let lib::plan::Guard::SetByThese { key: it, .. } = any::<lib::plan::Guard>() { let _: lib::object::ObjectKey = it; }
if let lib::plan::Guard::SetByThese { these: it, .. } = any::<lib::plan::Guard>() { let _: Vec<lib::field::takeover::Predecessor> = it; }
let _: lib::plan::Guard = lib::plan::Guard::Sealed;
if let lib::plan::Guard::FirstListed { members: it, .. } = any::<lib::plan::Guard>() { let _: usize = it; }
if let lib::plan::Guard::NoOtherLearner { peer_url: it, .. } = any::<lib::plan::Guard>() { let _: String = it; }
implements!(lib::plan::Guard: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeSet<String> = any::<lib::plan::Intent>().replace;
let _: bool = any::<lib::plan::Intent>().restart;
let _: BTreeSet<lib::certificate::Side> = any::<lib::plan::Intent>().rotate;
let _: bool = any::<lib::plan::Intent>().retire;
let _: BTreeSet<lib::member::Id> = any::<lib::plan::Intent>().remove;
let _: BTreeSet<lib::field::Owned> = any::<lib::plan::Intent>().take;
let _: BTreeSet<lib::object::Named> = any::<lib::plan::Intent>().adopt;
let _: Option<lib::plan::Ending> = any::<lib::plan::Intent>().end;
let _: BTreeSet<lib::object::Named> = any::<lib::plan::Intent>().delete;
let _: bool = any::<lib::plan::Intent>().maintain;
let _: Option<lib::plan::Restore> = any::<lib::plan::Intent>().restore;
let _: bool = any::<lib::plan::Intent>().skip_snapshot;
let _: bool = any::<lib::plan::Intent>().abandon;
let _: bool = any::<lib::plan::Intent>().verify;
let _: Option<&lib::observed::journal::Run> = <lib::plan::Intent>::goes_on_with(any::<&lib::plan::Intent>(), any::<&lib::observed::Live>());
let _: bool = <lib::plan::Intent>::repeats(any::<&lib::plan::Intent>(), any::<&lib::observed::Intended>());
implements!(lib::plan::Intent: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::plan::IssueReason = lib::plan::IssueReason::Missing;
if let lib::plan::IssueReason::Expiring { 0: it, .. } = any::<lib::plan::IssueReason>() { let _: i64 = it; }
if let lib::plan::IssueReason::NotYet { 0: it, .. } = any::<lib::plan::IssueReason>() { let _: Timestamp = it; }
let _: lib::plan::IssueReason = lib::plan::IssueReason::Authority;
if let lib::plan::IssueReason::Rotation { 0: it, .. } = any::<lib::plan::IssueReason>() { let _: String = it; }
if let lib::plan::IssueReason::Names { 0: it, .. } = any::<lib::plan::IssueReason>() { let _: String = it; }
if let lib::plan::IssueReason::Broken { 0: it, .. } = any::<lib::plan::IssueReason>() { let _: String = it; }
implements!(lib::plan::IssueReason: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: &&str = &lib::plan::MISSING_RIGHTS;
let _: &&str = &lib::plan::NO_QUORUM;
let _: BTreeSet<String> = any::<lib::plan::Needs>().data_loss;
let _: BTreeSet<lib::object::Named> = any::<lib::plan::Needs>().delete;
let _: BTreeSet<String> = any::<lib::plan::Needs>().downtime;
let _: bool = any::<lib::plan::Needs>().rollback;
implements!(lib::plan::Needs: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::plan::Outcome = lib::plan::Outcome::Pass;
let _: lib::plan::Outcome = lib::plan::Outcome::Fail;
let _: lib::plan::Outcome = lib::plan::Outcome::Unchecked;
implements!(lib::plan::Outcome: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeSet<usize> = any::<lib::plan::Outlived>().refusing;
let _: BTreeSet<usize> = any::<lib::plan::Outlived>().soon;
implements!(lib::plan::Outlived: Debug, Default, Eq, PartialEq);
let _: lib::plan::Part = lib::plan::Part::Semantics;
let _: lib::plan::Part = lib::plan::Part::Stack;
let _: lib::plan::Part = lib::plan::Part::AskedFor;
let _: lib::plan::Part = lib::plan::Part::Cluster;
let _: lib::plan::Part = lib::plan::Part::Objects;
let _: lib::plan::Part = lib::plan::Part::Foreign;
let _: lib::plan::Part = lib::plan::Part::Members;
let _: lib::plan::Part = lib::plan::Part::Steps;
let _: &[lib::plan::Part; _] = &<lib::plan::Part>::ALL;
implements!(lib::plan::Part: Clone, Copy, Debug, DeserializeOwned, Display, Eq, Ord, PartialEq, Serialize);
let _: String = any::<lib::plan::Plan>().stack;
let _: String = any::<lib::plan::Plan>().namespace;
let _: bool = any::<lib::plan::Plan>().namespace_exists;
let _: lib::observed::Target = any::<lib::plan::Plan>().target;
let _: Option<lib::plan::Against> = any::<lib::plan::Plan>().against;
let _: Option<lib::plan::Digest> = any::<lib::plan::Plan>().digest;
let _: lib::plan::Basis = any::<lib::plan::Plan>().basis;
let _: Vec<lib::plan::Change> = any::<lib::plan::Plan>().changes;
let _: Vec<lib::object::ObjectKey> = any::<lib::plan::Plan>().unchanged;
let _: Vec<lib::plan::Foreign> = any::<lib::plan::Plan>().foreign;
let _: Vec<lib::plan::AccessChange> = any::<lib::plan::Plan>().access;
let _: Vec<lib::plan::Step> = any::<lib::plan::Plan>().steps;
let _: Vec<lib::plan::Blocked> = any::<lib::plan::Plan>().blocked;
let _: Vec<String> = any::<lib::plan::Plan>().warnings;
let _: Vec<lib::plan::Check> = any::<lib::plan::Plan>().checks;
let _: Option<lib::plan::Etcd> = any::<lib::plan::Plan>().etcd;
let _: Option<lib::member::Id> = any::<lib::plan::Plan>().recorded;
let _: String = any::<lib::plan::Plan>().version;
let _: lib::observed::Intended = any::<lib::plan::Plan>().intended;
let _: Option<lib::observed::journal::Snapshot> = any::<lib::plan::Plan>().saved;
let _: lib::observed::Inventory = any::<lib::plan::Plan>().inventory;
let _: bool = any::<lib::plan::Plan>().complete;
let _: lib::plan::BeforeAfter = any::<lib::plan::Plan>().voters;
let _: usize = any::<lib::plan::Plan>().can_lose;
let _: Vec<lib::observed::Unread> = any::<lib::plan::Plan>().unread;
let _: lib::plan::Counts = <lib::plan::Plan>::counts(any::<&lib::plan::Plan>());
let _: bool = <lib::plan::Plan>::is_empty(any::<&lib::plan::Plan>());
let _: bool = <lib::plan::Plan>::is_quiet(any::<&lib::plan::Plan>());
let _: usize = <lib::plan::Plan>::with(any::<&lib::plan::Plan>(), any::<lib::plan::Verb>());
let _: usize = <lib::plan::Plan>::access_changes(any::<&lib::plan::Plan>());
let _: lib::plan::Needs = <lib::plan::Plan>::needs(any::<&lib::plan::Plan>());
let _: Vec<&str> = <lib::plan::Plan>::restarts(any::<&lib::plan::Plan>());
let _: bool = <lib::plan::Plan>::shuts_down(any::<&lib::plan::Plan>());
let _: Option<&str> = <lib::plan::Plan>::pause(any::<&lib::plan::Plan>());
let _: Option<(usize, lib::plan::Tally)> = <lib::plan::Plan>::lowest(any::<&lib::plan::Plan>());
let _: bool = <lib::plan::Plan>::is_applicable(any::<&lib::plan::Plan>());
let _: bool = <lib::plan::Plan>::binds_volumes(any::<&lib::plan::Plan>());
let _: bool = <lib::plan::Plan>::has_its_digest(any::<&lib::plan::Plan>());
implements!(lib::plan::Plan: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: lib::plan::RestartReason = lib::plan::RestartReason::Outdated;
let _: lib::plan::RestartReason = lib::plan::RestartReason::Asked;
let _: lib::plan::RestartReason = lib::plan::RestartReason::Volume;
let _: lib::plan::RestartReason = lib::plan::RestartReason::Authority;
let _: lib::plan::RestartReason = lib::plan::RestartReason::NoVolume;
let _: lib::plan::RestartReason = lib::plan::RestartReason::Refusing;
let _: lib::plan::RestartReason = lib::plan::RestartReason::Unreachable;
implements!(lib::plan::RestartReason: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::plan::Restore = lib::plan::Restore::Previous;
let _: lib::plan::Restore = lib::plan::Restore::Survivors;
if let lib::plan::Restore::Snapshot { path: it, .. } = any::<lib::plan::Restore>() { let _: String = it; }
if let lib::plan::Restore::Snapshot { sha256: it, .. } = any::<lib::plan::Restore>() { let _: String = it; }
if let lib::plan::Restore::Snapshot { bytes: it, .. } = any::<lib::plan::Restore>() { let _: u64 = it; }
if let lib::plan::Restore::Snapshot { contents: it, .. } = any::<lib::plan::Restore>() { let _: lib::member::Contents = it; }
implements!(lib::plan::Restore: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::plan::SetBy>().manager;
let _: Option<String> = any::<lib::plan::SetBy>().subresource;
let _: Option<String> = any::<lib::plan::SetBy>().time;
implements!(lib::plan::SetBy: Clone, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::plan::SnapshotFile>().sha256;
let _: String = any::<lib::plan::SnapshotFile>().path;
implements!(lib::plan::SnapshotFile: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::plan::Source = lib::plan::Source::Stack;
let _: lib::plan::Source = lib::plan::Source::Default;
let _: lib::plan::Source = lib::plan::Source::Admission;
let _: lib::plan::Source = lib::plan::Source::Other;
implements!(lib::plan::Source: Clone, Copy, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: String = any::<lib::plan::Step>().title;
let _: Vec<lib::plan::Action> = any::<lib::plan::Step>().actions;
let _: Vec<lib::plan::Guard> = any::<lib::plan::Step>().before;
let _: Vec<lib::plan::Wait> = any::<lib::plan::Step>().after;
let _: Option<lib::plan::Tally> = any::<lib::plan::Step>().tally;
let _: Vec<lib::plan::Cost> = any::<lib::plan::Step>().costs;
let _: lib::plan::Step = <lib::plan::Step>::new(any::<String>(), any::<Vec<lib::plan::Action>>());
let _: lib::plan::Step = <lib::plan::Step>::snapshot();
let _: bool = <lib::plan::Step>::saves_snapshot(any::<&lib::plan::Step>());
implements!(lib::plan::Step: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: lib::plan::Subject = lib::plan::Subject::Auth;
if let lib::plan::Subject::Role { 0: it, .. } = any::<lib::plan::Subject>() { let _: String = it; }
if let lib::plan::Subject::User { 0: it, .. } = any::<lib::plan::Subject>() { let _: String = it; }
implements!(lib::plan::Subject: Clone, Debug, DeserializeOwned, Display, Eq, Ord, PartialEq, Serialize);
let _: usize = any::<lib::plan::Tally>().voters;
let _: usize = any::<lib::plan::Tally>().quorum;
let _: usize = any::<lib::plan::Tally>().can_lose;
implements!(lib::plan::Tally: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::plan::Verb = lib::plan::Verb::Create;
let _: lib::plan::Verb = lib::plan::Verb::Update;
let _: lib::plan::Verb = lib::plan::Verb::Adopt;
let _: lib::plan::Verb = lib::plan::Verb::Delete;
let _: lib::plan::Verb = lib::plan::Verb::Recreate;
let _: lib::plan::Verb = lib::plan::Verb::Release;
implements!(lib::plan::Verb: Clone, Copy, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
if let lib::plan::Wait::Founded { ordinal: it, .. } = any::<lib::plan::Wait>() { let _: usize = it; }
if let lib::plan::Wait::Joined { ordinal: it, .. } = any::<lib::plan::Wait>() { let _: usize = it; }
if let lib::plan::Wait::Joined { peer_url: it, .. } = any::<lib::plan::Wait>() { let _: String = it; }
if let lib::plan::Wait::Voting { ordinal: it, .. } = any::<lib::plan::Wait>() { let _: usize = it; }
if let lib::plan::Wait::Voting { peer_url: it, .. } = any::<lib::plan::Wait>() { let _: String = it; }
if let lib::plan::Wait::Gone { ordinal: it, .. } = any::<lib::plan::Wait>() { let _: usize = it; }
if let lib::plan::Wait::ClaimGone { ordinal: it, .. } = any::<lib::plan::Wait>() { let _: usize = it; }
if let lib::plan::Wait::ClaimGone { uid: it, .. } = any::<lib::plan::Wait>() { let _: String = it; }
if let lib::plan::Wait::Emptied { ordinal: it, .. } = any::<lib::plan::Wait>() { let _: usize = it; }
if let lib::plan::Wait::Emptied { claim_uid: it, .. } = any::<lib::plan::Wait>() { let _: String = it; }
if let lib::plan::Wait::Restarted { ordinal: it, .. } = any::<lib::plan::Wait>() { let _: usize = it; }
if let lib::plan::Wait::Restarted { peer_url: it, .. } = any::<lib::plan::Wait>() { let _: String = it; }
if let lib::plan::Wait::Restarted { pod_uid: it, .. } = any::<lib::plan::Wait>() { let _: String = it; }
if let lib::plan::Wait::Adopted { replicas: it, .. } = any::<lib::plan::Wait>() { let _: usize = it; }
if let lib::plan::Wait::Grown { ordinal: it, .. } = any::<lib::plan::Wait>() { let _: usize = it; }
if let lib::plan::Wait::Grown { size: it, .. } = any::<lib::plan::Wait>() { let _: lib::quantity::Quantity = it; }
if let lib::plan::Wait::Presents { side: it, .. } = any::<lib::plan::Wait>() { let _: lib::certificate::Side = it; }
if let lib::plan::Wait::Presents { authority: it, .. } = any::<lib::plan::Wait>() { let _: String = it; }
if let lib::plan::Wait::DataOf { minor: it, .. } = any::<lib::plan::Wait>() { let _: String = it; }
if let lib::plan::Wait::DataOf { settled: it, .. } = any::<lib::plan::Wait>() { let _: bool = it; }
if let lib::plan::Wait::Back { ordinals: it, .. } = any::<lib::plan::Wait>() { let _: Vec<usize> = it; }
implements!(lib::plan::Wait: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Vec<String> = lib::plan::action_hashes(any::<&[lib::plan::Step]>());
let _: Vec<lib::object::Object> = lib::plan::adoptions(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>(), any::<&lib::plan::Intent>());
let _: Option<BTreeMap<lib::object::ObjectKey, lib::observed::Proposal>> = lib::plan::as_applied(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>());
let _: Option<String> = lib::plan::broken_at(any::<&Value>(), any::<&Value>());
let _: i64 = lib::plan::days_left(any::<&lib::certificate::Facts>(), any::<Timestamp>());
let _: BTreeSet<lib::object::Kind> = lib::plan::deletes(any::<&lib::plan::Plan>());
let _: Vec<_> = lib::plan::differences(any::<&Value>(), any::<&Value>());
let _: lib::plan::Drift = lib::plan::drift(any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>(), any::<Timestamp>());
let _: BTreeSet<lib::observed::Conflict> = lib::plan::forces(any::<&lib::plan::Plan>(), any::<&lib::object::ObjectKey>());
let _: bool = lib::plan::gives_root(any::<&str>());
let _: bool = lib::plan::goes_on(any::<&[String]>(), any::<&[String]>());
let _: bool = lib::plan::is_left_of(any::<&lib::observed::journal::Run>(), any::<&lib::plan::Plan>(), any::<bool>());
let _: Option<Vec<Value>> = lib::plan::keys(any::<&Value>(), any::<&str>());
let _: String = lib::plan::makers(any::<&[lib::field::takeover::Predecessor]>());
let _: lib::plan::Consent = lib::plan::needed(any::<&lib::plan::Plan>());
let _: bool = lib::plan::never_changes(any::<lib::object::Kind>(), any::<&str>());
let _: BTreeMap<String, String> = lib::plan::not_ours(any::<&lib::plan::Plan>());
let _: lib::plan::Plan = lib::plan::offline(any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>(), any::<&lib::plan::Intent>(), any::<Timestamp>(), any::<lib::plan::Against>());
let _: lib::plan::Outlived = lib::plan::outlived(any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>(), any::<&BTreeMap<lib::certificate::Side, String>>(), any::<Timestamp>());
let _: bool = lib::plan::peers_are_as_mounted(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>());
let _: lib::plan::Plan = lib::plan::plan(any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>(), any::<&lib::plan::Intent>(), any::<Timestamp>());
let _: BTreeMap<lib::object::ObjectKey, lib::observed::Proposal> = lib::plan::predict(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>(), any::<&lib::plan::Intent>());
let _: Vec<lib::object::Object> = lib::plan::questions(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>());
let _: _ = lib::plan::removed(any::<&[lib::plan::Step]>());
let _: Option<String> = lib::plan::renamed(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>(), any::<fn(&str) -> bool>());
let _: Option<lib::object::Object> = lib::plan::restoring_pod(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>(), any::<&lib::plan::Intent>());
let _: Vec<String> = lib::plan::set_by_others(any::<&lib::object::Object>());
let _: lib::desired::Desired = lib::plan::settle(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>());
let _: Value = lib::plan::stable(any::<&Value>());
let _: Option<String> = lib::plan::stays_because(any::<&lib::object::Object>(), any::<&str>());
let _: bool = lib::plan::takes_claims_along(any::<&lib::object::Object>());
let _: Value = lib::plan::unknown(any::<&lib::plan::Plan>(), any::<&lib::object::ObjectKey>());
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
{ use lib::quantity; }
let _: &lib::quantity::Quantity = &<lib::quantity::Quantity>::ZERO;
let _: lib::quantity::Quantity = <lib::quantity::Quantity>::milli(any::<u32>());
let _: lib::quantity::Quantity = <lib::quantity::Quantity>::mebi(any::<u32>());
let _: lib::quantity::Quantity = <lib::quantity::Quantity>::from_bytes(any::<u64>());
let _: lib::quantity::Quantity = <lib::quantity::Quantity>::in_mebibytes(any::<u64>());
let _: u64 = <lib::quantity::Quantity>::bytes(any::<&lib::quantity::Quantity>());
let _: bool = <lib::quantity::Quantity>::are_equal(any::<&Value>(), any::<&Value>());
let _: bool = <lib::quantity::Quantity>::is_positive(any::<&lib::quantity::Quantity>());
implements!(lib::quantity::Quantity: Clone, Copy, Debug, DeserializeOwned, Display, Eq, FromStr, Ord, PartialEq, Serialize);
if let lib::quantity::QuantityError::NoNumber { 0: it, .. } = any::<lib::quantity::QuantityError>() { let _: String = it; }
if let lib::quantity::QuantityError::Suffix { 0: it, .. } = any::<lib::quantity::QuantityError>() { let _: String = it; }
if let lib::quantity::QuantityError::TooLong { 0: it, .. } = any::<lib::quantity::QuantityError>() { let _: String = it; }
implements!(lib::quantity::QuantityError: Clone, Debug, Display, Eq, Error, PartialEq);
let _: String = lib::quantity::count(any::<usize>(), any::<&str>());
}

async fn recording() {
{ use lib::recording; }
let _: &&str = &lib::recording::FORMAT_VERSION;
let _: String = any::<lib::recording::Recording>().stack;
let _: String = any::<lib::recording::Recording>().namespace;
let _: Option<String> = any::<lib::recording::Recording>().cluster_uid;
let _: Result<lib::recording::Recording, Vec<String>> = <lib::recording::Recording>::of(any::<&str>(), any::<&str>(), any::<&lib::observed::Observed>());
let _: String = <lib::recording::Recording>::text(any::<&lib::recording::Recording>());
let _: Result<lib::recording::Recording, lib::recording::Unreadable> = <lib::recording::Recording>::read(any::<&str>());
let _: Option<Timestamp> = <lib::recording::Recording>::applied_at(any::<&lib::recording::Recording>());
let _: lib::observed::Observed = <lib::recording::Recording>::observed(any::<&lib::recording::Recording>());
implements!(lib::recording::Recording: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
if let lib::recording::Unreadable::NotARecording { 0: it, .. } = any::<lib::recording::Unreadable>() { let _: String = it; }
if let lib::recording::Unreadable::Newer { 0: it, .. } = any::<lib::recording::Unreadable>() { let _: String = it; }
if let lib::recording::Unreadable::Damaged { 0: it, .. } = any::<lib::recording::Unreadable>() { let _: String = it; }
let _: &str = <lib::recording::Unreadable>::help(any::<&lib::recording::Unreadable>());
implements!(lib::recording::Unreadable: Clone, Debug, Display, Eq, Error, PartialEq);
}

async fn render() {
{ use lib::render; }
let _: &str = any::<lib::render::About>().file;
let _: &lib::report::Permissions = any::<lib::render::About>().permissions;
let _: Option<&lib::report::Unfinished> = any::<lib::render::About>().unfinished;
implements!(lib::render::About: Clone, Copy, Debug, Eq, PartialEq);
let _: lib::render::Detail = lib::render::Detail::Counted;
let _: lib::render::Detail = lib::render::Detail::Listed;
let _: lib::render::Detail = lib::render::Detail::Whole;
let _: lib::render::Detail = <lib::render::Detail>::asked(any::<u8>());
implements!(lib::render::Detail: Clone, Copy, Debug, Eq, Ord, PartialEq);
if let lib::render::Hint::File { whole_digest: it, .. } = any::<lib::render::Hint>() { let _: bool = it; }
if let lib::render::Hint::File { target: it, .. } = any::<lib::render::Hint>() { let _: &str = it; }
if let lib::render::Hint::File { asked: it, .. } = any::<lib::render::Hint>() { let _: &[String] = it; }
if let lib::render::Hint::Saved { target: it, .. } = any::<lib::render::Hint>() { let _: &str = it; }
implements!(lib::render::Hint: Clone, Copy, Debug, Eq, PartialEq);
let _: usize = any::<lib::render::Limit>().most;
let _: lib::render::Unit = any::<lib::render::Limit>().unit;
let _: &lib::render::Limit = &<lib::render::Limit>::GITHUB;
let _: &lib::render::Limit = &<lib::render::Limit>::GITLAB;
let _: &lib::render::Limit = &<lib::render::Limit>::STEP_SUMMARY;
let _: &lib::render::Limit = &<lib::render::Limit>::NONE;
let _: usize = <lib::render::Limit>::length(any::<lib::render::Limit>(), any::<&str>());
let _: bool = <lib::render::Limit>::holds(any::<lib::render::Limit>(), any::<&str>());
let _: lib::render::Limit = <lib::render::Limit>::after(any::<lib::render::Limit>(), any::<&str>());
implements!(lib::render::Limit: Clone, Copy, Debug, Eq, PartialEq);
let _: Option<&str> = any::<lib::render::Links>().head;
let _: Option<&str> = any::<lib::render::Links>().base;
let _: Option<&str> = any::<lib::render::Links>().run;
let _: Option<&str> = any::<lib::render::Links>().plans;
implements!(lib::render::Links: Clone, Copy, Debug, Default, Eq, PartialEq);
let _: lib::render::Lock = lib::render::Lock::Waiting;
let _: lib::render::Lock = lib::render::Lock::Held;
let _: lib::render::Lock = lib::render::Lock::Lost;
implements!(lib::render::Lock: Clone, Copy, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::render::Markdown>().text;
let _: bool = any::<lib::render::Markdown>().truncated;
implements!(lib::render::Markdown: Clone, Debug, Eq, PartialEq);
let _: &str = any::<lib::render::News>().symbol;
let _: String = any::<lib::render::News>().words;
let _: Option<String> = any::<lib::render::News>().detail;
let _: Vec<String> = any::<lib::render::News>().lines;
let _: bool = any::<lib::render::News>().stopped;
let _: bool = any::<lib::render::News>().holds;
implements!(lib::render::News: Clone, Debug, Eq, PartialEq);
let _: bool = any::<lib::render::Style>().color;
let _: usize = any::<lib::render::Style>().width;
let _: String = <lib::render::Style>::good(any::<&lib::render::Style>(), any::<&str>());
let _: String = <lib::render::Style>::mind(any::<&lib::render::Style>(), any::<&str>());
let _: String = <lib::render::Style>::bad(any::<&lib::render::Style>(), any::<&str>());
let _: String = <lib::render::Style>::bold(any::<&lib::render::Style>(), any::<&str>());
let _: String = <lib::render::Style>::dim(any::<&lib::render::Style>(), any::<&str>());
let _: String = <lib::render::Style>::wrap(any::<&lib::render::Style>(), any::<&str>(), any::<usize>(), any::<&str>());
let _: String = <lib::render::Style>::join(any::<&lib::render::Style>(), any::<usize>(), any::<&[String]>());
implements!(lib::render::Style: Clone, Copy, Debug, Eq, PartialEq);
let _: &lib::plan_file::Saved = any::<lib::render::Told>().saved;
let _: Option<lib::render::News> = any::<lib::render::Told>().news;
implements!(lib::render::Told: Clone, Debug);
let _: lib::render::Unit = lib::render::Unit::Characters;
let _: lib::render::Unit = lib::render::Unit::Bytes;
implements!(lib::render::Unit: Clone, Copy, Debug, Eq, PartialEq);
let _: lib::render::About = any::<lib::render::View>().about;
let _: lib::render::Detail = any::<lib::render::View>().detail;
let _: bool = any::<lib::render::View>().made_namespace;
let _: Option<lib::render::Hint> = any::<lib::render::View>().hint;
implements!(lib::render::View: Clone, Copy, Debug, Eq, PartialEq);
let _: Vec<String> = lib::render::asked(any::<&lib::plan::Intent>());
let _: Vec<lib::render::Told> = lib::render::by_danger(any::<&[lib::render::Told]>());
let _: String = lib::render::clusters_html(any::<&[(&str, Result<&lib::report::status::ClusterStatus, String>)]>(), any::<Timestamp>());
{ use lib::render::count; }
let _: String = lib::render::drift(any::<&str>(), any::<&lib::report::LastApply>(), any::<&lib::plan::Drift>(), any::<lib::render::Style>());
let _: Value = lib::render::drift_json(any::<&str>(), any::<&str>(), any::<&lib::report::LastApply>(), any::<&lib::plan::Drift>());
let _: Option<String> = lib::render::event(any::<&lib::report::Event>(), any::<lib::render::Style>());
let _: Value = lib::render::event_json(any::<&lib::report::Event>(), any::<Duration>(), any::<Timestamp>());
let _: Value = lib::render::events_schema();
let _: String = lib::render::history(any::<&lib::report::History>(), any::<lib::render::Style>());
let _: Value = lib::render::json(any::<&lib::plan::Plan>(), any::<lib::render::About>());
let _: Value = lib::render::json_without_drift(any::<&str>(), any::<&[Value]>());
let _: Value = lib::render::json_without_plan(any::<&str>(), any::<&[Value]>());
{ use lib::render::live; }
let _: String = lib::render::live::members(any::<&[lib::report::status::MemberStatus]>(), any::<Duration>(), any::<lib::render::Style>());
let _: String = lib::render::live::redraw(any::<&str>(), any::<usize>(), any::<usize>());
let _: String = lib::render::live::step(any::<&str>(), any::<Option<&str>>(), any::<Duration>(), any::<lib::render::Style>());
let _: Value = lib::render::lock_json(any::<lib::render::Lock>(), any::<&str>(), any::<Timestamp>());
let _: lib::render::Markdown = lib::render::markdown(any::<&[lib::render::Told]>(), any::<&lib::render::Links>(), any::<lib::render::Limit>());
let _: String = lib::render::mismatch(any::<lib::report::Approved>(), any::<&lib::plan::Plan>(), any::<lib::render::Style>());
let _: String = lib::render::padded(any::<&str>(), any::<usize>());
let _: String = lib::render::plain(any::<&str>());
let _: String = lib::render::plan(any::<&lib::plan::Plan>(), any::<lib::render::View>(), any::<lib::render::Style>());
let _: Vec<Value> = lib::render::planned_json(any::<&lib::plan::Plan>(), any::<lib::render::About>(), any::<Timestamp>());
let _: String = lib::render::plans_html(any::<&[lib::plan_file::Saved]>(), any::<Timestamp>());
let _: String = lib::render::quoted(any::<&str>());
let _: String = lib::render::report(any::<&lib::report::Report>(), any::<Option<lib::plan::Ending>>(), any::<&str>(), any::<lib::render::Style>());
let _: Vec<Value> = lib::render::report_json(any::<&lib::report::Report>(), any::<&lib::plan::Plan>(), any::<Timestamp>());
let _: Value = lib::render::schema();
let _: String = lib::render::size(any::<u64>());
let _: String = lib::render::status(any::<&lib::report::status::ClusterStatus>(), any::<&str>(), any::<lib::render::Style>());
let _: String = lib::render::statuses(any::<&[(&str, Result<&lib::report::status::ClusterStatus, String>)]>(), any::<lib::render::Style>());
let _: Value = lib::render::stopped_json(any::<&str>(), any::<&str>(), any::<Option<&str>>(), any::<Timestamp>());
let _: String = lib::render::summary(any::<&[(&str, Result<&lib::plan::Plan, String>)]>(), any::<&lib::report::Permissions>(), any::<lib::render::Style>());
let _: String = lib::render::target(any::<&str>(), any::<Option<&str>>(), any::<Option<&Path>>());
let _: Value = lib::render::version_json(any::<Timestamp>());
let _: String = lib::render::when(any::<Timestamp>());
}

async fn report() {
{ use lib::report; }
if let lib::report::Approved::Digest { 0: it, .. } = any::<lib::report::Approved>() { let _: &str = it; }
if let lib::report::Approved::Plan { 0: it, .. } = any::<lib::report::Approved>() { let _: &lib::plan::Plan = it; }
let _: Vec<lib::plan::Part> = <lib::report::Approved>::parts(any::<&lib::report::Approved>(), any::<&lib::plan::Plan>());
let _: Vec<lib::report::Differing> = <lib::report::Approved>::differing(any::<&lib::report::Approved>(), any::<&lib::plan::Plan>());
implements!(lib::report::Approved: Clone, Copy, Debug);
{ use lib::report::Consent; }
let _: String = any::<lib::report::Differing>().about;
let _: String = any::<lib::report::Differing>().approved;
let _: String = any::<lib::report::Differing>().now;
implements!(lib::report::Differing: Clone, Debug, Eq, PartialEq);
let _: lib::report::Ended = lib::report::Ended::Finished;
let _: lib::report::Ended = lib::report::Ended::Stopped;
let _: lib::report::Ended = lib::report::Ended::GoesOn;
implements!(lib::report::Ended: Clone, Copy, Debug, Eq, PartialEq, Serialize);
let _: Timestamp = any::<lib::report::Entry>().started_at;
let _: Option<Timestamp> = any::<lib::report::Entry>().finished_at;
let _: String = any::<lib::report::Entry>().who;
let _: String = any::<lib::report::Entry>().digest;
let _: String = any::<lib::report::Entry>().tool_version;
let _: lib::observed::journal::StepCount = any::<lib::report::Entry>().steps;
let _: lib::report::Ended = any::<lib::report::Entry>().ended;
let _: String = any::<lib::report::Entry>().summary;
let _: Option<lib::observed::journal::Snapshot> = any::<lib::report::Entry>().snapshot;
implements!(lib::report::Entry: Clone, Debug, Eq, PartialEq, Serialize);
if let lib::report::Event::StepStart { number: it, .. } = any::<lib::report::Event>() { let _: usize = it; }
if let lib::report::Event::StepStart { of: it, .. } = any::<lib::report::Event>() { let _: usize = it; }
if let lib::report::Event::StepStart { title: it, .. } = any::<lib::report::Event>() { let _: String = it; }
if let lib::report::Event::StepProgress { number: it, .. } = any::<lib::report::Event>() { let _: usize = it; }
if let lib::report::Event::StepProgress { waiting_for: it, .. } = any::<lib::report::Event>() { let _: String = it; }
if let lib::report::Event::StepSaved { number: it, .. } = any::<lib::report::Event>() { let _: usize = it; }
if let lib::report::Event::StepSaved { path: it, .. } = any::<lib::report::Event>() { let _: String = it; }
if let lib::report::Event::StepComplete { number: it, .. } = any::<lib::report::Event>() { let _: usize = it; }
if let lib::report::Event::StepComplete { title: it, .. } = any::<lib::report::Event>() { let _: String = it; }
if let lib::report::Event::StepComplete { milliseconds: it, .. } = any::<lib::report::Event>() { let _: u64 = it; }
implements!(lib::report::Event: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::report::History>().stack;
let _: String = any::<lib::report::History>().namespace;
let _: Vec<lib::report::Entry> = any::<lib::report::History>().runs;
implements!(lib::report::History: Clone, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::report::LastApply>().digest;
let _: String = any::<lib::report::LastApply>().who;
let _: Timestamp = any::<lib::report::LastApply>().finished_at;
let _: bool = any::<lib::report::LastApply>().destroyed;
let _: String = any::<lib::report::LastApply>().stack;
implements!(lib::report::LastApply: Clone, Debug, Eq, PartialEq, Serialize);
let _: lib::report::Outcome = lib::report::Outcome::Completed;
let _: lib::report::Outcome = lib::report::Outcome::Interrupted;
if let lib::report::Outcome::BrokenOff { number: it, .. } = any::<lib::report::Outcome>() { let _: usize = it; }
if let lib::report::Outcome::BrokenOff { title: it, .. } = any::<lib::report::Outcome>() { let _: String = it; }
if let lib::report::Outcome::BrokenOff { acted: it, .. } = any::<lib::report::Outcome>() { let _: Vec<String> = it; }
if let lib::report::Outcome::BrokenOff { not_acted: it, .. } = any::<lib::report::Outcome>() { let _: Vec<String> = it; }
if let lib::report::Outcome::BrokenOff { waiting_for: it, .. } = any::<lib::report::Outcome>() { let _: Option<String> = it; }
if let lib::report::Outcome::Stopped { number: it, .. } = any::<lib::report::Outcome>() { let _: usize = it; }
if let lib::report::Outcome::Stopped { title: it, .. } = any::<lib::report::Outcome>() { let _: String = it; }
if let lib::report::Outcome::Stopped { reason: it, .. } = any::<lib::report::Outcome>() { let _: String = it; }
if let lib::report::Outcome::Stopped { details: it, .. } = any::<lib::report::Outcome>() { let _: Vec<String> = it; }
if let lib::report::Outcome::LockLost { 0: it, .. } = any::<lib::report::Outcome>() { let _: String = it; }
implements!(lib::report::Outcome: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::report::Which<String> = any::<lib::report::Permissions>().data_loss;
let _: lib::report::Which<lib::object::Named> = any::<lib::report::Permissions>().delete;
let _: bool = any::<lib::report::Permissions>().downtime;
let _: bool = any::<lib::report::Permissions>().rollback;
let _: lib::plan::Consent = <lib::report::Permissions>::missing(any::<&lib::report::Permissions>(), any::<&lib::plan::Plan>());
let _: (Vec<String>, Vec<lib::object::Named>) = <lib::report::Permissions>::beside_the_plan(any::<&lib::report::Permissions>(), any::<&lib::plan::Plan>());
implements!(lib::report::Permissions: Clone, Debug, Default, Eq, PartialEq);
let _: lib::report::Outcome = any::<lib::report::Report>().outcome;
let _: usize = any::<lib::report::Report>().done;
let _: Vec<String> = any::<lib::report::Report>().left;
implements!(lib::report::Report: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::report::Unfinished>().who;
let _: Timestamp = any::<lib::report::Unfinished>().started_at;
let _: String = any::<lib::report::Unfinished>().digest;
let _: lib::observed::journal::StepCount = any::<lib::report::Unfinished>().steps;
let _: Vec<String> = any::<lib::report::Unfinished>().asked_for;
let _: bool = any::<lib::report::Unfinished>().holds_lock;
implements!(lib::report::Unfinished: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::report::Which::These { 0: it, .. } = any::<lib::report::Which<String>>() { let _: BTreeSet<String> = it; }
let _: lib::report::Which<String> = lib::report::Which::All;
implements!(lib::report::Which<String>: Clone, Debug, Default, Eq, PartialEq);
let _: &str = lib::report::command(any::<Option<lib::plan::Ending>>());
let _: lib::report::History = lib::report::history(any::<&str>(), any::<&str>(), any::<&lib::observed::Journal>(), any::<Option<&lib::observed::LeaseHolder>>());
let _: String = lib::report::in_numbers(any::<&lib::plan::Plan>());
let _: String = lib::report::in_words(any::<&lib::plan::Action>());
let _: Result<lib::report::LastApply, (String, &str)> = lib::report::last_apply(any::<&lib::observed::Lookup<(lib::observed::Journal, String)>>());
{ use lib::report::needed; }
let _: String = lib::report::of_a_run(any::<&lib::plan::Plan>(), any::<bool>(), any::<Option<&str>>());
let _: Vec<String> = lib::report::reasons(any::<&lib::plan::Plan>());
let _: String = lib::report::requested(any::<&[String]>());
let _: &str = lib::report::short_name(any::<&str>());
{ use lib::report::status; }
let _: String = any::<lib::report::status::CertificateStatus>().secret;
let _: String = any::<lib::report::status::CertificateStatus>().subject;
let _: Timestamp = any::<lib::report::status::CertificateStatus>().not_after;
let _: i64 = any::<lib::report::status::CertificateStatus>().days_left;
implements!(lib::report::status::CertificateStatus: Clone, Debug, PartialEq, Serialize);
let _: String = any::<lib::report::status::ClusterStatus>().stack;
let _: String = any::<lib::report::status::ClusterStatus>().namespace;
let _: Option<lib::member::Id> = any::<lib::report::status::ClusterStatus>().cluster_id;
let _: lib::report::status::State = any::<lib::report::status::ClusterStatus>().state;
let _: Option<bool> = any::<lib::report::status::ClusterStatus>().healthy;
let _: Option<usize> = any::<lib::report::status::ClusterStatus>().quorum;
let _: Option<usize> = any::<lib::report::status::ClusterStatus>().voters_up;
let _: Option<bool> = any::<lib::report::status::ClusterStatus>().has_quorum;
let _: Vec<lib::report::status::MemberStatus> = any::<lib::report::status::ClusterStatus>().members;
let _: Vec<String> = any::<lib::report::status::ClusterStatus>().problems;
let _: Vec<String> = any::<lib::report::status::ClusterStatus>().notes;
let _: Vec<lib::member::Alarm> = any::<lib::report::status::ClusterStatus>().alarms;
let _: Vec<lib::report::status::CertificateStatus> = any::<lib::report::status::ClusterStatus>().certificates;
let _: Option<Timestamp> = any::<lib::report::status::ClusterStatus>().last_backup;
let _: Option<bool> = any::<lib::report::status::ClusterStatus>().auth;
let _: lib::report::status::Pending = any::<lib::report::status::ClusterStatus>().pending;
let _: Option<usize> = any::<lib::report::status::ClusterStatus>().changed_by_others;
let _: Vec<String> = any::<lib::report::status::ClusterStatus>().attention;
let _: Vec<String> = any::<lib::report::status::ClusterStatus>().unread;
let _: Option<lib::report::status::Next> = any::<lib::report::status::ClusterStatus>().next;
let _: Option<lib::plan::Against> = any::<lib::report::status::ClusterStatus>().against;
let _: Vec<String> = <lib::report::status::ClusterStatus>::alarms_in_words(any::<&lib::report::status::ClusterStatus>());
let _: bool = <lib::report::status::ClusterStatus>::needs_attention(any::<&lib::report::status::ClusterStatus>());
implements!(lib::report::status::ClusterStatus: Clone, Debug, PartialEq, Serialize);
let _: String = any::<lib::report::status::MemberStatus>().name;
let _: Option<lib::member::Id> = any::<lib::report::status::MemberStatus>().id;
let _: Option<bool> = any::<lib::report::status::MemberStatus>().listed;
let _: Option<lib::member::Role> = any::<lib::report::status::MemberStatus>().role;
let _: Option<bool> = any::<lib::report::status::MemberStatus>().leader;
let _: Option<bool> = any::<lib::report::status::MemberStatus>().healthy;
let _: Option<String> = any::<lib::report::status::MemberStatus>().problem;
let _: Option<String> = any::<lib::report::status::MemberStatus>().version;
let _: Option<String> = any::<lib::report::status::MemberStatus>().node;
let _: Option<String> = any::<lib::report::status::MemberStatus>().zone;
let _: Option<i64> = any::<lib::report::status::MemberStatus>().db_size;
let _: Option<i64> = any::<lib::report::status::MemberStatus>().db_size_in_use;
let _: Option<u64> = any::<lib::report::status::MemberStatus>().quota;
let _: Option<i32> = any::<lib::report::status::MemberStatus>().restarts;
let _: BTreeMap<lib::certificate::Side, lib::certificate::Handshake> = any::<lib::report::status::MemberStatus>().tls;
implements!(lib::report::status::MemberStatus: Clone, Debug, PartialEq, Serialize);
let _: lib::report::status::Next = lib::report::status::Next::Apply;
let _: lib::report::status::Next = lib::report::status::Next::ApplyAgain;
let _: lib::report::status::Next = lib::report::status::Next::Plan;
let _: lib::report::status::Next = lib::report::status::Next::Rights;
implements!(lib::report::status::Next: Clone, Copy, Debug, Eq, PartialEq, Serialize);
let _: lib::report::status::PendingState = any::<lib::report::status::Pending>().state;
let _: String = any::<lib::report::status::Pending>().summary;
implements!(lib::report::status::Pending: Clone, Debug, Eq, PartialEq, Serialize);
let _: lib::report::status::PendingState = lib::report::status::PendingState::None;
let _: lib::report::status::PendingState = lib::report::status::PendingState::Changes;
let _: lib::report::status::PendingState = lib::report::status::PendingState::Blocked;
let _: lib::report::status::PendingState = lib::report::status::PendingState::Unknown;
implements!(lib::report::status::PendingState: Clone, Copy, Debug, Eq, PartialEq, Serialize);
let _: &i64 = &lib::report::status::SOON;
let _: lib::report::status::State = lib::report::status::State::Absent;
let _: lib::report::status::State = lib::report::status::State::Healthy;
let _: lib::report::status::State = lib::report::status::State::Hibernating;
let _: lib::report::status::State = lib::report::status::State::Unhealthy;
let _: lib::report::status::State = lib::report::status::State::Unknown;
implements!(lib::report::status::State: Clone, Copy, Debug, Eq, PartialEq, Serialize);
let _: Vec<lib::report::status::MemberStatus> = lib::report::status::members(any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>());
let _: lib::report::status::ClusterStatus = lib::report::status::of(any::<&lib::plan::Plan>(), any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>(), any::<Timestamp>());
let _: Option<lib::report::Unfinished> = lib::report::unfinished(any::<&lib::plan::Plan>(), any::<&lib::observed::Live>(), any::<Timestamp>());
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
{ use lib::snapshot; }
let _: lib::snapshot::Confirmed = lib::snapshot::Confirmed::ByQuorum;
let _: lib::snapshot::Confirmed = lib::snapshot::Confirmed::No;
implements!(lib::snapshot::Confirmed: Clone, Copy, Debug, Eq, PartialEq);
if let lib::snapshot::Error::Member { 0: it, .. } = any::<lib::snapshot::Error>() { let _: lib::etcd::Error = it; }
if let lib::snapshot::Error::NotSent { 0: it, .. } = any::<lib::snapshot::Error>() { let _: String = it; }
if let lib::snapshot::Error::NoTrailer { bytes: it, .. } = any::<lib::snapshot::Error>() { let _: u64 = it; }
if let lib::snapshot::Error::Damaged { got: it, .. } = any::<lib::snapshot::Error>() { let _: String = it; }
if let lib::snapshot::Error::Damaged { wanted: it, .. } = any::<lib::snapshot::Error>() { let _: String = it; }
let _: lib::snapshot::Error = lib::snapshot::Error::Unreadable;
if let lib::snapshot::Error::Exists { 0: it, .. } = any::<lib::snapshot::Error>() { let _: PathBuf = it; }
if let lib::snapshot::Error::Folder { folder: it, .. } = any::<lib::snapshot::Error>() { let _: PathBuf = it; }
if let lib::snapshot::Error::Folder { reason: it, .. } = any::<lib::snapshot::Error>() { let _: _ = it; }
if let lib::snapshot::Error::File { path: it, .. } = any::<lib::snapshot::Error>() { let _: PathBuf = it; }
if let lib::snapshot::Error::File { reason: it, .. } = any::<lib::snapshot::Error>() { let _: _ = it; }
if let lib::snapshot::Error::Another { 0: it, .. } = any::<lib::snapshot::Error>() { let _: PathBuf = it; }
let _: &str = <lib::snapshot::Error>::help(any::<&lib::snapshot::Error>());
implements!(lib::snapshot::Error: Debug, Display, Error);
let _: PathBuf = any::<lib::snapshot::Kept>().path;
let _: Timestamp = any::<lib::snapshot::Kept>().saved_at;
let _: i64 = any::<lib::snapshot::Kept>().revision;
let _: String = any::<lib::snapshot::Kept>().cluster_id;
let _: u64 = any::<lib::snapshot::Kept>().bytes;
let _: Option<Timestamp> = any::<lib::snapshot::Kept>().proven_at;
let _: Option<String> = any::<lib::snapshot::Kept>().unreadable;
implements!(lib::snapshot::Kept: Clone, Debug, Eq, PartialEq, Serialize);
let _: &Path = any::<lib::snapshot::Place>().folder;
let _: &str = any::<lib::snapshot::Place>().namespace;
let _: &str = any::<lib::snapshot::Place>().stack;
implements!(lib::snapshot::Place: Clone, Copy, Debug);
let _: PathBuf = any::<lib::snapshot::Saved>().path;
let _: u64 = any::<lib::snapshot::Saved>().bytes;
let _: String = any::<lib::snapshot::Saved>().sha256;
let _: i64 = any::<lib::snapshot::Saved>().revision;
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
{ use lib::stack; }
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
let _: lib::stack::Budget = lib::stack::Budget::Quorum;
let _: lib::stack::Budget = lib::stack::Budget::Off;
implements!(lib::stack::Budget: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: &[&lib::stack::Chart; _] = &lib::stack::CHARTS;
let _: &str = any::<lib::stack::Chart>().name;
let _: lib::stack::Stack = any::<lib::stack::Checked>().stack;
let _: Vec<lib::stack::Finding> = any::<lib::stack::Checked>().warnings;
let _: lib::stack::Places = any::<lib::stack::Checked>().places;
implements!(lib::stack::Checked: Clone, Debug);
let _: lib::stack::ClientTls = lib::stack::ClientTls::Mutual;
let _: lib::stack::ClientTls = lib::stack::ClientTls::Server;
let _: lib::stack::ClientTls = lib::stack::ClientTls::Off;
implements!(lib::stack::ClientTls: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
if let lib::stack::Compaction::Periodic { 0: it, .. } = any::<lib::stack::Compaction>() { let _: u32 = it; }
if let lib::stack::Compaction::Revisions { 0: it, .. } = any::<lib::stack::Compaction>() { let _: u32 = it; }
let _: lib::stack::Compaction = lib::stack::Compaction::Off;
implements!(lib::stack::Compaction: Clone, Copy, Debug, Eq, PartialEq, Serialize);
let _: u64 = any::<lib::stack::Etcd>().quota;
let _: lib::stack::Compaction = any::<lib::stack::Etcd>().auto_compaction;
let _: u32 = any::<lib::stack::Etcd>().heartbeat;
let _: u32 = any::<lib::stack::Etcd>().election_timeout;
let _: u64 = any::<lib::stack::Etcd>().snapshot_count;
let _: u64 = any::<lib::stack::Etcd>().max_request;
let _: String = any::<lib::stack::Etcd>().log_level;
let _: bool = any::<lib::stack::Etcd>().initial_corrupt_check;
let _: BTreeMap<String, String> = any::<lib::stack::Etcd>().extra_args;
let _: BTreeMap<String, String> = any::<lib::stack::Etcd>().extra_env;
implements!(lib::stack::Etcd: Clone, Debug, Eq, PartialEq, Serialize);
let _: Option<lib::stack::Provided> = any::<lib::stack::Existing>().client;
let _: Option<lib::stack::Provided> = any::<lib::stack::Existing>().peer;
let _: Option<lib::stack::Provided> = any::<lib::stack::Existing>().operator;
implements!(lib::stack::Existing: Clone, Debug, Default, Eq, PartialEq, Serialize);
let _: BTreeSet<String> = any::<lib::stack::ExtraNames>().dns_names;
let _: BTreeSet<_> = any::<lib::stack::ExtraNames>().ip_addresses;
implements!(lib::stack::ExtraNames: Clone, Debug, Default, Eq, PartialEq, Serialize);
let _: &str = any::<lib::stack::Finding>().code;
let _: lib::stack::Severity = any::<lib::stack::Finding>().severity;
let _: String = any::<lib::stack::Finding>().message;
let _: Option<String> = any::<lib::stack::Finding>().help;
let _: String = any::<lib::stack::Finding>().label;
let _: String = any::<lib::stack::Finding>().key;
let _: _ = any::<lib::stack::Finding>().span;
implements!(lib::stack::Finding: Clone, Debug, Display, Error, Serialize);
let _: Vec<lib::stack::Finding> = any::<lib::stack::Findings>().all;
let _: String = <lib::stack::Findings>::count(any::<&lib::stack::Findings>());
implements!(lib::stack::Findings: Clone, Debug, Display, Error, Serialize);
let _: String = any::<lib::stack::Image>().repository;
let _: String = any::<lib::stack::Image>().tag;
let _: Option<String> = any::<lib::stack::Image>().digest;
let _: String = any::<lib::stack::Image>().pull_policy;
let _: Vec<String> = any::<lib::stack::Image>().pull_secrets;
implements!(lib::stack::Image: Clone, Debug, Eq, PartialEq, Serialize);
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
let _: lib::stack::OnScaleDown = lib::stack::OnScaleDown::Retain;
let _: lib::stack::OnScaleDown = lib::stack::OnScaleDown::Delete;
implements!(lib::stack::OnScaleDown: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeSet<lib::field::Owned> = any::<lib::stack::Ownership>().take;
let _: BTreeSet<lib::field::Owned> = any::<lib::stack::Ownership>().tolerate;
implements!(lib::stack::Ownership: Clone, Debug, Default, Eq, PartialEq, Serialize);
let _: lib::stack::PeerTls = lib::stack::PeerTls::Mutual;
let _: lib::stack::PeerTls = lib::stack::PeerTls::Off;
implements!(lib::stack::PeerTls: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: _ = any::<lib::stack::Place>().key;
let _: _ = any::<lib::stack::Place>().value;
let _: lib::stack::Position = any::<lib::stack::Place>().position;
implements!(lib::stack::Place: Clone, Debug, Eq, PartialEq, Serialize);
let _: lib::stack::Spread = any::<lib::stack::Placement>().nodes;
let _: lib::stack::Spread = any::<lib::stack::Placement>().zones;
let _: BTreeMap<String, String> = any::<lib::stack::Placement>().node_selector;
let _: Vec<Value> = any::<lib::stack::Placement>().tolerations;
let _: Option<Value> = any::<lib::stack::Placement>().affinity;
let _: Option<String> = any::<lib::stack::Placement>().priority_class;
let _: Vec<Value> = any::<lib::stack::Placement>().topology_spread;
implements!(lib::stack::Placement: Clone, Debug, PartialEq, Serialize);
let _: String = any::<lib::stack::Places>().file;
let _: BTreeMap<String, lib::stack::Place> = any::<lib::stack::Places>().keys;
let _: Option<String> = <lib::stack::Places>::of(any::<&lib::stack::Places>(), any::<&str>());
implements!(lib::stack::Places: Clone, Debug, Default, Eq, PartialEq, Serialize);
let _: BTreeMap<String, String> = any::<lib::stack::Pod>().labels;
let _: BTreeMap<String, String> = any::<lib::stack::Pod>().annotations;
let _: Option<String> = any::<lib::stack::Pod>().service_account;
let _: i64 = any::<lib::stack::Pod>().run_as_user;
let _: i64 = any::<lib::stack::Pod>().fs_group;
let _: u32 = any::<lib::stack::Pod>().termination_grace;
let _: Vec<Value> = any::<lib::stack::Pod>().extra_volumes;
let _: Vec<Value> = any::<lib::stack::Pod>().extra_volume_mounts;
implements!(lib::stack::Pod: Clone, Debug, PartialEq, Serialize);
let _: u16 = any::<lib::stack::Ports>().client;
let _: u16 = any::<lib::stack::Ports>().peer;
let _: u16 = any::<lib::stack::Ports>().metrics;
implements!(lib::stack::Ports: Clone, Copy, Debug, Eq, PartialEq, Serialize);
let _: usize = any::<lib::stack::Position>().line;
let _: usize = any::<lib::stack::Position>().column;
let _: usize = any::<lib::stack::Position>().byte;
implements!(lib::stack::Position: Clone, Copy, Debug, Eq, PartialEq, Serialize);
let _: bool = any::<lib::stack::Probes>().liveness;
let _: u32 = any::<lib::stack::Probes>().liveness_threshold;
let _: u32 = any::<lib::stack::Probes>().readiness_threshold;
let _: u32 = any::<lib::stack::Probes>().startup_threshold;
implements!(lib::stack::Probes: Clone, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::stack::Provided>().secret;
let _: [String; _] = any::<lib::stack::Provided>().keys;
let _: Option<lib::object::Named> = any::<lib::stack::Provided>().trust;
implements!(lib::stack::Provided: Clone, Debug, Eq, PartialEq, Serialize);
let _: BTreeMap<String, lib::quantity::Quantity> = any::<lib::stack::Resources>().requests;
let _: BTreeMap<String, lib::quantity::Quantity> = any::<lib::stack::Resources>().limits;
implements!(lib::stack::Resources: Clone, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::stack::ScheduledBackup>().at;
let _: String = any::<lib::stack::ScheduledBackup>().image;
let _: Option<u32> = any::<lib::stack::ScheduledBackup>().keep;
let _: Option<String> = any::<lib::stack::ScheduledBackup>().secret;
let _: Option<String> = any::<lib::stack::ScheduledBackup>().service_account;
implements!(lib::stack::ScheduledBackup: Clone, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::stack::Service>().kind;
let _: Option<u16> = any::<lib::stack::Service>().node_port;
let _: BTreeMap<String, String> = any::<lib::stack::Service>().annotations;
let _: Option<String> = any::<lib::stack::Service>().load_balancer_class;
let _: Vec<String> = any::<lib::stack::Service>().source_ranges;
implements!(lib::stack::Service: Clone, Debug, Eq, PartialEq, Serialize);
let _: lib::stack::Severity = lib::stack::Severity::Error;
let _: lib::stack::Severity = lib::stack::Severity::Warning;
implements!(lib::stack::Severity: Clone, Copy, Debug, Eq, Ord, PartialEq, Serialize);
let _: lib::stack::Spread = lib::stack::Spread::Required;
let _: lib::stack::Spread = lib::stack::Spread::Preferred;
let _: lib::stack::Spread = lib::stack::Spread::Off;
implements!(lib::stack::Spread: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::stack::Stack>().name;
let _: String = any::<lib::stack::Stack>().namespace;
let _: bool = any::<lib::stack::Stack>().create_namespace;
let _: Option<String> = any::<lib::stack::Stack>().context;
let _: BTreeMap<String, String> = any::<lib::stack::Stack>().labels;
let _: BTreeMap<String, String> = any::<lib::stack::Stack>().annotations;
let _: u8 = any::<lib::stack::Stack>().members;
let _: bool = any::<lib::stack::Stack>().hibernate;
let _: lib::version::Version = any::<lib::stack::Stack>().version;
let _: bool = any::<lib::stack::Stack>().version_pinned;
let _: String = any::<lib::stack::Stack>().domain;
let _: Option<String> = any::<lib::stack::Stack>().token;
let _: lib::stack::Image = any::<lib::stack::Stack>().image;
let _: lib::stack::Storage = any::<lib::stack::Stack>().storage;
let _: lib::stack::Resources = any::<lib::stack::Stack>().resources;
let _: lib::stack::Ports = any::<lib::stack::Stack>().ports;
let _: lib::stack::Service = any::<lib::stack::Stack>().service;
let _: lib::stack::Tls = any::<lib::stack::Stack>().tls;
let _: Option<lib::access::Auth> = any::<lib::stack::Stack>().auth;
let _: lib::stack::Placement = any::<lib::stack::Stack>().placement;
let _: lib::stack::Pod = any::<lib::stack::Stack>().pod;
let _: lib::stack::Probes = any::<lib::stack::Stack>().probes;
let _: lib::stack::Etcd = any::<lib::stack::Stack>().etcd;
let _: lib::stack::Budget = any::<lib::stack::Stack>().budget;
let _: Option<lib::stack::Network> = any::<lib::stack::Stack>().network;
let _: Option<lib::stack::Maintenance> = any::<lib::stack::Stack>().maintenance;
let _: Option<lib::stack::Backup> = any::<lib::stack::Stack>().backup;
let _: lib::stack::Monitoring = any::<lib::stack::Stack>().monitoring;
let _: lib::stack::Ownership = any::<lib::stack::Stack>().ownership;
let _: lib::stack::Inherited = any::<lib::stack::Stack>().inherited;
implements!(lib::stack::Stack: Clone, Debug, PartialEq, Serialize);
let _: Option<String> = any::<lib::stack::StackNames>().name;
let _: Option<String> = any::<lib::stack::StackNames>().namespace;
let _: String = any::<lib::stack::StackNames>().default_name;
implements!(lib::stack::StackNames: Clone, Debug);
let _: lib::stack::StorageKind = any::<lib::stack::Storage>().kind;
let _: lib::quantity::Quantity = any::<lib::stack::Storage>().size;
let _: Option<String> = any::<lib::stack::Storage>().class;
let _: String = any::<lib::stack::Storage>().access_mode;
let _: lib::stack::OnScaleDown = any::<lib::stack::Storage>().on_scale_down;
let _: lib::stack::OnScaleDown = any::<lib::stack::Storage>().on_destroy;
implements!(lib::stack::Storage: Clone, Debug, Eq, PartialEq, Serialize);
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
let _: lib::stack::ExtraNames = any::<lib::stack::Tls>().server;
let _: lib::stack::ExtraNames = any::<lib::stack::Tls>().peer;
let _: lib::stack::ExtraNames = any::<lib::stack::Tls>().client;
let _: u32 = any::<lib::stack::Tls>().ca_days;
let _: u32 = any::<lib::stack::Tls>().leaf_days;
let _: u32 = any::<lib::stack::Tls>().renew_before_days;
let _: Vec<lib::stack::User> = any::<lib::stack::Tls>().users;
let _: Option<String> = any::<lib::stack::Tls>().authority;
let _: lib::stack::Existing = any::<lib::stack::Tls>().existing;
implements!(lib::stack::Tls: Clone, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::stack::User>().name;
let _: String = any::<lib::stack::User>().secret;
implements!(lib::stack::User: Clone, Debug, Eq, PartialEq, Serialize);
let _: Result<String, String> = lib::stack::from_cluster(any::<&lib::stack::Theirs>());
let _: Result<String, (String, &str)> = lib::stack::from_values(any::<&lib::stack::Chart>(), any::<&str>(), any::<lib::stack::StackNames>());
let _: Result<lib::stack::Checked, lib::stack::Findings> = lib::stack::parse_and_check(any::<&str>(), any::<&str>());
let _: Value = lib::stack::schema();
let _: BTreeMap<String, String> = lib::stack::selector(any::<&lib::object::Object>(), any::<Option<&lib::object::Object>>());
let _: String = lib::stack::starter(any::<&str>());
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
{ use lib::version; }
let _: lib::version::Feature = lib::version::Feature::CompactHashCheck;
let _: lib::version::Feature = lib::version::Feature::InitialCorruptCheck;
let _: &[lib::version::Feature; _] = &<lib::version::Feature>::ALL;
let _: &str = <lib::version::Feature>::gate(any::<lib::version::Feature>());
implements!(lib::version::Feature: Clone, Copy, Debug, Eq, Ord, PartialEq);
let _: lib::version::Known = lib::version::Known::Yes;
if let lib::version::Known::Renamed { 0: it, .. } = any::<lib::version::Known>() { let _: String = it; }
if let lib::version::Known::Gate { 0: it, .. } = any::<lib::version::Known>() { let _: &str = it; }
if let lib::version::Known::OnlyIn { 0: it, .. } = any::<lib::version::Known>() { let _: Vec<u16> = it; }
let _: lib::version::Known = lib::version::Known::No;
implements!(lib::version::Known: Clone, Debug, Eq, PartialEq);
let _: u16 = any::<lib::version::Version>().major;
let _: u16 = any::<lib::version::Version>().minor;
let _: u16 = any::<lib::version::Version>().patch;
let _: &lib::version::Version = &<lib::version::Version>::DEFAULT;
let _: &[u16; _] = &<lib::version::Version>::MINORS;
let _: &[lib::version::Version; _] = &<lib::version::Version>::ON_THE_WAY;
let _: lib::version::Version = <lib::version::Version>::new(any::<u16>(), any::<u16>(), any::<u16>());
let _: Option<lib::version::Version> = <lib::version::Version>::of_tag(any::<&str>());
let _: Option<lib::version::Version> = <lib::version::Version>::of_image(any::<&str>());
let _: Option<lib::version::Version> = <lib::version::Version>::newest(any::<&str>());
let _: bool = <lib::version::Version>::supported(any::<lib::version::Version>());
let _: bool = <lib::version::Version>::is_on_the_way(any::<lib::version::Version>());
let _: bool = <lib::version::Version>::is_before_3_5(any::<lib::version::Version>());
implements!(lib::version::Version: Clone, Copy, Debug, Display, Eq, FromStr, Ord, PartialEq, Serialize);
if let lib::version::VersionError::LeadingV { 0: it, .. } = any::<lib::version::VersionError>() { let _: String = it; }
if let lib::version::VersionError::NotThreeNumbers { 0: it, .. } = any::<lib::version::VersionError>() { let _: String = it; }
implements!(lib::version::VersionError: Clone, Debug, Display, Eq, Error, PartialEq);
let _: Vec<String> = lib::version::features(any::<lib::version::Version>(), any::<&BTreeSet<lib::version::Feature>>(), any::<Option<&str>>());
let _: lib::version::Known = lib::version::flag_known(any::<lib::version::Version>(), any::<&str>());
let _: Option<String> = lib::version::flag_of_variable(any::<&str>());
let _: Vec<&str> = lib::version::flags(any::<lib::version::Version>());
let _: Option<&str> = lib::version::gate_of_flag(any::<&str>());
let _: Vec<&str> = lib::version::gates(any::<lib::version::Version>());
let _: &str = lib::version::minor_of(any::<&str>());
}
