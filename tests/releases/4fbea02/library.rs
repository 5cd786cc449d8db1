// Written by tests/releases/library. See tests/releases/library.rs for how to read it.

async fn canonical() {
{ use lib::canonical; }
let _: Value = lib::canonical::canonical(any::<&Value>());
let _: Option<u32> = lib::canonical::minor(any::<&str>());
let _: String = lib::canonical::readable(any::<&Value>());
let _: String = lib::canonical::sha256(any::<&Value>());
let _: String = lib::canonical::sha256_of_text(any::<&str>());
}

async fn certificate() {
{ use lib::certificate; }
let _: String = any::<lib::certificate::Facts>().subject;
let _: String = any::<lib::certificate::Facts>().issuer;
let _: lib::certificate::Usage = any::<lib::certificate::Facts>().usage;
let _: BTreeSet<String> = any::<lib::certificate::Facts>().dns_names;
let _: BTreeSet<_> = any::<lib::certificate::Facts>().ip_addresses;
let _: Timestamp = any::<lib::certificate::Facts>().not_before;
let _: Timestamp = any::<lib::certificate::Facts>().not_after;
let _: String = any::<lib::certificate::Facts>().sha256;
let _: bool = any::<lib::certificate::Facts>().key_matches;
// BROKEN (a field cannot have an alias; see `signed_by`): let _: bool = any::<lib::certificate::Facts>().signed_by_authority;
implements!(lib::certificate::Facts: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::certificate::Request>().subject;
let _: lib::certificate::Usage = any::<lib::certificate::Request>().usage;
let _: BTreeSet<String> = any::<lib::certificate::Request>().dns_names;
let _: BTreeSet<_> = any::<lib::certificate::Request>().ip_addresses;
let _: u32 = any::<lib::certificate::Request>().days;
implements!(lib::certificate::Request: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::certificate::Usage = lib::certificate::Usage::Authority;
let _: lib::certificate::Usage = lib::certificate::Usage::ServerAndClient;
let _: lib::certificate::Usage = lib::certificate::Usage::Client;
implements!(lib::certificate::Usage: Clone, Copy, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
}

async fn cli() {
{ use lib::cli; }
let _: _ = lib::cli::main();
}

async fn cluster() {
{ use lib::cluster; }
let _: bool = any::<lib::cluster::Claimed>().holds_a_certificate;
implements!(lib::cluster::Claimed: Clone, Debug, Eq, PartialEq);
let _: Result<lib::cluster::Cluster, lib::cluster::Error> = <lib::cluster::Cluster>::connect(any::<&lib::cluster::Connect>()).await;
let _: &str = <lib::cluster::Cluster>::context(any::<&lib::cluster::Cluster>());
let _: lib::cluster::Reader = <lib::cluster::Cluster>::reader(any::<&lib::cluster::Cluster>());
let _: lib::cluster::Writer = <lib::cluster::Cluster>::writer(any::<&lib::cluster::Cluster>());
implements!(lib::cluster::Cluster: Clone);
let _: Option<String> = any::<lib::cluster::Connect>().context;
let _: Option<PathBuf> = any::<lib::cluster::Connect>().kubeconfig;
implements!(lib::cluster::Connect: Clone, Debug, Default);
let _: String = any::<lib::cluster::Credentials>().ca_pem;
let _: String = any::<lib::cluster::Credentials>().certificate_pem;
let _: String = any::<lib::cluster::Credentials>().key_pem;
implements!(lib::cluster::Credentials: Clone, Debug);
if let lib::cluster::Error::Kubeconfig { 0: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Plugin { 0: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Unreachable { server: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Unreachable { reason: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Timeout { seconds: it, .. } = any::<lib::cluster::Error>() { let _: u64 = it; }
let _: lib::cluster::Error = lib::cluster::Error::Unauthorized;
if let lib::cluster::Error::Forbidden { 0: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::NamespaceTerminating { 0: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::NotFound { 0: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Conflict { 0: it, .. } = any::<lib::cluster::Error>() { let _: Vec<lib::observed::Conflict> = it; }
if let lib::cluster::Error::Stale { 0: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::AlreadyExists { 0: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Invalid { message: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Invalid { fields: it, .. } = any::<lib::cluster::Error>() { let _: Vec<String> = it; }
if let lib::cluster::Error::Webhook { 0: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Server { 0: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Locked { holder: it, .. } = any::<lib::cluster::Error>() { let _: String = it; }
if let lib::cluster::Error::Locked { until: it, .. } = any::<lib::cluster::Error>() { let _: Timestamp = it; }
let _: bool = <lib::cluster::Error>::is_stale(any::<&lib::cluster::Error>());
let _: bool = <lib::cluster::Error>::is_ambiguous(any::<&lib::cluster::Error>());
let _: bool = <lib::cluster::Error>::is_fatal(any::<&lib::cluster::Error>());
let _: Option<&str> = <lib::cluster::Error>::help(any::<&lib::cluster::Error>());
implements!(lib::cluster::Error: Clone, Debug, Display, Error, PartialEq);
let _: lib::cluster::Expect = lib::cluster::Expect::Absent;
if let lib::cluster::Expect::Present { uid: it, .. } = any::<lib::cluster::Expect>() { let _: String = it; }
if let lib::cluster::Expect::Present { resource_version: it, .. } = any::<lib::cluster::Expect>() { let _: Option<String> = it; }
implements!(lib::cluster::Expect: Clone, Debug, Eq, PartialEq);
let _: String = any::<lib::cluster::Held>().identity;
let _: Option<Timestamp> = any::<lib::cluster::Held>().since;
let _: Timestamp = any::<lib::cluster::Held>().until;
implements!(lib::cluster::Held: Clone, Debug, Eq, PartialEq);
implements!(lib::cluster::Lock: Clone, Debug);
let _: BTreeMap<lib::object::ObjectKey, lib::observed::Proposal> = <lib::cluster::Reader>::ask_adopting(any::<&lib::cluster::Reader>(), any::<&[lib::object::Object]>()).await;
// BROKEN (its signature changed): let _: BTreeMap<lib::object::ObjectKey, lib::observed::Proposal> = <lib::cluster::Reader>::ask(any::<&lib::cluster::Reader>(), any::<&[lib::observed::Question]>()).await;
let _: Result<lib::observed::Lookup<(lib::observed::Journal, lib::cluster::Version)>, lib::cluster::Error> = <lib::cluster::Reader>::journal(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
let _: lib::observed::Lookup<lib::cluster::Credentials> = <lib::cluster::Reader>::credentials(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
// BROKEN (its signature changed): let _: lib::observed::Lookup<lib::cluster::Credentials> = <lib::cluster::Reader>::credentials_in(any::<&lib::cluster::Reader>(), any::<&lib::object::ObjectKey>()).await;
let _: Result<Option<lib::cluster::Held>, lib::cluster::Error> = <lib::cluster::Reader>::held(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
let _: lib::observed::Lookup<lib::observed::LeaseHolder> = <lib::cluster::Reader>::lease(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
let _: Result<lib::observed::Neighbours, lib::cluster::Error> = <lib::cluster::Reader>::neighbours(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<&[lib::object::ObjectKey]>()).await;
let _: _ = <lib::cluster::Reader>::forward(any::<&lib::cluster::Reader>(), any::<&lib::object::ObjectKey>(), any::<u16>()).await;
let _: Result<lib::observed::Target, lib::cluster::Error> = <lib::cluster::Reader>::target(any::<&lib::cluster::Reader>()).await;
let _: Result<lib::observed::Lookup<Vec<lib::observed::Pod>>, lib::cluster::Error> = <lib::cluster::Reader>::pods(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>()).await;
let _: Result<lib::observed::Live, lib::cluster::Error> = <lib::cluster::Reader>::live(any::<&lib::cluster::Reader>(), any::<&lib::desired::Desired>(), any::<lib::observed::Target>(), any::<Ready<Result<lib::observed::Lookup<Vec<lib::observed::Pod>>, lib::cluster::Error>>>()).await;
let _: lib::observed::Lookup<lib::object::Object> = <lib::cluster::Reader>::object(any::<&lib::cluster::Reader>(), any::<&lib::object::ObjectKey>()).await;
let _: lib::observed::Lookup<lib::observed::Pod> = <lib::cluster::Reader>::pod(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<usize>()).await;
let _: lib::observed::Lookup<lib::observed::Claim> = <lib::cluster::Reader>::claim(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<usize>()).await;
let _: lib::observed::Lookup<lib::observed::Node> = <lib::cluster::Reader>::node(any::<&lib::cluster::Reader>(), any::<&str>()).await;
// BROKEN (its signature changed): let _: Vec<String> = <lib::cluster::Reader>::events(any::<&lib::cluster::Reader>(), any::<&lib::object::ObjectKey>(), any::<&str>()).await;
let _: Result<Vec<lib::observed::Right>, lib::cluster::Error> = <lib::cluster::Reader>::rights_to_delete(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<&BTreeSet<lib::object::Kind>>()).await;
implements!(lib::cluster::Reader: Clone);
implements!(lib::cluster::Version: Clone, Debug, Eq, PartialEq);
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::adopt(any::<&lib::cluster::Writer>(), any::<&lib::object::Object>(), any::<&str>(), any::<Option<&str>>()).await;
let _: Result<lib::cluster::Version, lib::cluster::Error> = <lib::cluster::Writer>::write_journal(any::<&lib::cluster::Writer>(), any::<&lib::desired::Names>(), any::<&lib::observed::Journal>(), any::<Option<&lib::cluster::Version>>()).await;
let _: Result<lib::cluster::Lock, lib::cluster::Error> = <lib::cluster::Writer>::lock(any::<&lib::cluster::Writer>(), any::<&lib::desired::Names>(), any::<&str>(), any::<Timestamp>(), any::<u32>(), any::<fn(&str) -> bool>()).await;
let _: Result<lib::cluster::Lock, lib::cluster::Error> = <lib::cluster::Writer>::break_lock(any::<&lib::cluster::Writer>(), any::<&lib::desired::Names>(), any::<&lib::cluster::Held>(), any::<&str>(), any::<Timestamp>(), any::<u32>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::renew(any::<&lib::cluster::Writer>(), any::<&mut lib::cluster::Lock>(), any::<Timestamp>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::unlock(any::<&lib::cluster::Writer>(), any::<lib::cluster::Lock>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::release(any::<&lib::cluster::Writer>(), any::<&lib::object::Object>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::remove_at(any::<&lib::cluster::Writer>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<&str>()).await;
let _: Result<lib::object::Object, lib::cluster::Error> = <lib::cluster::Writer>::create(any::<&lib::cluster::Writer>(), any::<&lib::object::Object>()).await;
let _: Result<lib::object::Object, lib::cluster::Error> = <lib::cluster::Writer>::apply(any::<&lib::cluster::Writer>(), any::<&lib::object::Object>(), any::<&lib::cluster::Expect>()).await;
let _: Result<lib::object::Object, lib::cluster::Error> = <lib::cluster::Writer>::apply_taking(any::<&lib::cluster::Writer>(), any::<&lib::object::Object>(), any::<&lib::cluster::Expect>(), any::<&[lib::observed::Conflict]>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::delete(any::<&lib::cluster::Writer>(), any::<&lib::object::ObjectKey>(), any::<&str>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::delete_as_read(any::<&lib::cluster::Writer>(), any::<&lib::object::Object>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::orphan(any::<&lib::cluster::Writer>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>()).await;
let _: Result<(), lib::cluster::Error> = <lib::cluster::Writer>::grow(any::<&lib::cluster::Writer>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<lib::quantity::Quantity>()).await;
let _: Result<lib::cluster::Claimed, lib::cluster::Error> = <lib::cluster::Writer>::claim_secret(any::<&lib::cluster::Writer>(), any::<&lib::object::Object>(), any::<Option<&str>>()).await;
// BROKEN (its signature changed): let _: Result<lib::object::Object, lib::cluster::Error> = <lib::cluster::Writer>::put_secret(any::<&lib::cluster::Writer>(), any::<&lib::object::Object>(), any::<BTreeMap<String, Vec<u8>>>(), any::<&lib::cluster::Claimed>()).await;
// BROKEN (its signature changed): let _: lib::observed::Lookup<(String, String)> = <lib::cluster::Writer>::pair(any::<&lib::cluster::Writer>(), any::<&lib::object::ObjectKey>()).await;
implements!(lib::cluster::Writer: Clone);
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
let _: &lib::saved::Saved = any::<lib::comment::Part>().saved;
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

async fn desired() {
{ use lib::desired; }
let _: &&str = &lib::desired::CLUSTER_ID;
let _: lib::stack::Stack = any::<lib::desired::Desired>().stack;
let _: lib::desired::Names = any::<lib::desired::Desired>().names;
let _: lib::object::Object = any::<lib::desired::Desired>().namespace;
let _: Vec<lib::desired::SecretRequest> = any::<lib::desired::Desired>().secrets;
let _: lib::object::Object = any::<lib::desired::Desired>().peer_service;
let _: lib::object::Object = any::<lib::desired::Desired>().client_service;
let _: Option<lib::object::Object> = any::<lib::desired::Desired>().budget;
let _: lib::object::Object = any::<lib::desired::Desired>().bootstrap;
let _: lib::object::Object = any::<lib::desired::Desired>().stateful_set;
let _: lib::object::Object = any::<lib::desired::Desired>().pod;
// BROKEN (its type changed): let _: lib::object::Object = any::<lib::desired::Desired>().claim;
let _: bool = <lib::desired::Desired>::needs_a_node_each(any::<&lib::desired::Desired>());
let _: lib::object::Object = <lib::desired::Desired>::pod_of(any::<&lib::desired::Desired>(), any::<usize>());
// BROKEN (its signature changed): let _: lib::object::Object = <lib::desired::Desired>::claim_of(any::<&lib::desired::Desired>(), any::<usize>());
let _: bool = <lib::desired::Desired>::deletes_claims(any::<&lib::desired::Desired>());
let _: bool = <lib::desired::Desired>::destroys_claims(any::<&lib::desired::Desired>());
let _: Vec<&lib::object::Object> = <lib::desired::Desired>::objects(any::<&lib::desired::Desired>());
let _: bool = <lib::desired::Desired>::has(any::<&lib::desired::Desired>(), any::<&lib::object::ObjectKey>());
let _: Vec<&mut lib::object::Object> = <lib::desired::Desired>::objects_mut(any::<&mut lib::desired::Desired>());
implements!(lib::desired::Desired: Clone, Debug, PartialEq);
let _: &&str = &lib::desired::FIELD_MANAGER;
let _: &&str = &lib::desired::MANAGED_BY;
let _: String = any::<lib::desired::Names>().stack;
let _: String = any::<lib::desired::Names>().namespace;
let _: String = any::<lib::desired::Names>().domain;
let _: lib::stack::Ports = any::<lib::desired::Names>().ports;
let _: lib::desired::Names = <lib::desired::Names>::of(any::<&lib::stack::Stack>());
let _: lib::object::ObjectKey = <lib::desired::Names>::namespace_key(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::stateful_set(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::client_service(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::peer_service(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::budget(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::bootstrap(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::client_authority(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::peer_authority(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::server_secret(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::peer_secret(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::operator_secret(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::journal(any::<&lib::desired::Names>());
let _: lib::object::ObjectKey = <lib::desired::Names>::lease(any::<&lib::desired::Names>());
let _: bool = <lib::desired::Names>::may_make(any::<&lib::desired::Names>(), any::<&lib::object::ObjectKey>());
let _: String = <lib::desired::Names>::member(any::<&lib::desired::Names>(), any::<usize>());
let _: lib::object::ObjectKey = <lib::desired::Names>::pod(any::<&lib::desired::Names>(), any::<usize>());
let _: lib::object::ObjectKey = <lib::desired::Names>::claim(any::<&lib::desired::Names>(), any::<usize>());
let _: String = <lib::desired::Names>::host(any::<&lib::desired::Names>(), any::<usize>());
let _: String = <lib::desired::Names>::peer_url(any::<&lib::desired::Names>(), any::<usize>());
let _: Option<usize> = <lib::desired::Names>::ordinal_of(any::<&lib::desired::Names>(), any::<&str>());
let _: Option<usize> = <lib::desired::Names>::ordinal_named(any::<&lib::desired::Names>(), any::<&str>());
implements!(lib::desired::Names: Clone, Debug, Eq, PartialEq);
let _: &usize = &lib::desired::ORDINALS;
let _: &&str = &lib::desired::STACK_LABEL;
let _: lib::object::Object = any::<lib::desired::SecretRequest>().object;
let _: lib::certificate::Request = any::<lib::desired::SecretRequest>().request;
let _: Option<lib::object::ObjectKey> = any::<lib::desired::SecretRequest>().authority;
implements!(lib::desired::SecretRequest: Clone, Debug, PartialEq);
let _: lib::desired::Window = lib::desired::Window::Sealed;
let _: lib::desired::Window = lib::desired::Window::Founding;
if let lib::desired::Window::Joining { ordinal: it, .. } = any::<lib::desired::Window>() { let _: usize = it; }
if let lib::desired::Window::Joining { members: it, .. } = any::<lib::desired::Window>() { let _: Vec<usize> = it; }
let _: Option<lib::desired::Window> = <lib::desired::Window>::read(any::<&lib::desired::Names>(), any::<&lib::object::Object>());
implements!(lib::desired::Window: Clone, Debug, Eq, PartialEq);
let _: lib::desired::Desired = lib::desired::desired(any::<&lib::stack::Stack>());
let _: &[&str] = lib::desired::keys(any::<lib::object::Kind>(), any::<&str>());
let _: lib::object::Object = lib::desired::window(any::<&lib::stack::Stack>(), any::<&lib::desired::Names>(), any::<&lib::desired::Window>());
let _: lib::object::Object = lib::desired::with_replicas(any::<&lib::object::Object>(), any::<usize>());
}

async fn dial() {
{ use lib::dial; }
// BROKEN (its signature changed): let _: Result<lib::etcd::Client, lib::etcd::Error> = lib::dial::client(any::<&lib::cluster::Reader>(), any::<&lib::desired::Names>(), any::<usize>(), any::<u16>(), any::<&lib::cluster::Credentials>());
let _: lib::etcd::Dial = lib::dial::dial(any::<&lib::cluster::Reader>(), any::<lib::object::ObjectKey>(), any::<u16>());
}

async fn etcd() {
{ use lib::etcd; }
let _: &Duration = &lib::etcd::CHANGE_DEADLINE;
let _: &Duration = &lib::etcd::CONNECT_TIMEOUT;
let _: Result<lib::etcd::Client, lib::etcd::Error> = <lib::etcd::Client>::new(any::<&str>(), any::<lib::etcd::Dial>(), any::<&lib::etcd::Credentials>());
let _: Result<lib::etcd::Client, lib::etcd::Error> = <lib::etcd::Client>::without_certificate(any::<&str>(), any::<lib::etcd::Dial>(), any::<&str>());
// BROKEN (its signature changed): let _: Result<lib::etcd::Client, lib::etcd::Error> = <lib::etcd::Client>::plain(any::<&str>(), any::<lib::etcd::Dial>());
let _: Result<lib::member::Status, lib::etcd::Error> = <lib::etcd::Client>::status(any::<&lib::etcd::Client>()).await;
let _: Result<lib::member::Membership, lib::etcd::Error> = <lib::etcd::Client>::members(any::<&lib::etcd::Client>(), any::<bool>()).await;
let _: Result<Vec<lib::member::Alarm>, lib::etcd::Error> = <lib::etcd::Client>::alarms(any::<&lib::etcd::Client>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::disarm(any::<&lib::etcd::Client>(), any::<&lib::member::Alarm>()).await;
let _: Result<lib::member::Id, lib::etcd::Error> = <lib::etcd::Client>::add_learner(any::<&lib::etcd::Client>(), any::<&str>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::promote(any::<&lib::etcd::Client>(), any::<lib::member::Id>()).await;
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::remove(any::<&lib::etcd::Client>(), any::<lib::member::Id>()).await;
let _: lib::etcd::Snapshot = <lib::etcd::Client>::snapshot(any::<&lib::etcd::Client>());
let _: Result<(), lib::etcd::Error> = <lib::etcd::Client>::move_leader(any::<&lib::etcd::Client>(), any::<lib::member::Id>()).await;
let _: Result<i64, lib::etcd::Error> = <lib::etcd::Client>::grant_lease(any::<&lib::etcd::Client>(), any::<i64>()).await;
let _: Result<i64, lib::etcd::Error> = <lib::etcd::Client>::put(any::<&lib::etcd::Client>(), any::<Vec<u8>>(), any::<Vec<u8>>()).await;
let _: Result<Option<lib::etcd::Entry>, lib::etcd::Error> = <lib::etcd::Client>::get(any::<&lib::etcd::Client>(), any::<Vec<u8>>(), any::<bool>()).await;
implements!(lib::etcd::Client: Clone, Debug);
let _: String = any::<lib::etcd::Credentials>().ca_pem;
let _: String = any::<lib::etcd::Credentials>().certificate_pem;
let _: String = any::<lib::etcd::Credentials>().key_pem;
implements!(lib::etcd::Credentials: Clone, Debug);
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
let _: &Duration = &lib::etcd::READ_DEADLINE;
let _: &Duration = &lib::etcd::SILENCE;
let _: &Duration = &lib::etcd::STATUS_DEADLINE;
{ use lib::etcd::Snapshot; }
{ use lib::etcd::Stream; }
let _: &u64 = &lib::etcd::TRAILER;
}

async fn execute() {
{ use lib::execute; }
if let lib::execute::Failure::Refused { 0: it, .. } = any::<lib::execute::Failure>() { let _: String = it; }
if let lib::execute::Failure::NotNow { 0: it, .. } = any::<lib::execute::Failure>() { let _: String = it; }
if let lib::execute::Failure::Unknown { 0: it, .. } = any::<lib::execute::Failure>() { let _: String = it; }
if let lib::execute::Failure::Stale { 0: it, .. } = any::<lib::execute::Failure>() { let _: String = it; }
if let lib::execute::Failure::LockLost { 0: it, .. } = any::<lib::execute::Failure>() { let _: String = it; }
implements!(lib::execute::Failure: Clone, Debug, Display, Eq, Error, PartialEq);
let _: Result<lib::execute::LiveWorld, lib::cluster::Error> = <lib::execute::LiveWorld>::locked(any::<lib::cluster::Reader>(), any::<lib::cluster::Writer>(), any::<lib::desired::Names>(), any::<&str>(), any::<_>(), any::<fn(&str) -> bool>(), any::<Option<PathBuf>>()).await;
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
// BROKEN (its signature changed): { async fn check<T: lib::execute::World>() { let _: Vec<String> = T::events(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::create(any::<&T>(), any::<&lib::object::Object>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::apply(any::<&T>(), any::<&lib::object::Object>(), any::<Option<&str>>(), any::<Option<&str>>(), any::<&[lib::observed::Conflict]>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::adopt(any::<&T>(), any::<&lib::object::Object>(), any::<&str>(), any::<Option<&str>>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::remove_at(any::<&T>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::delete(any::<&T>(), any::<&lib::object::ObjectKey>(), any::<&str>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::delete_as_read(any::<&T>(), any::<&lib::object::Object>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::release(any::<&T>(), any::<&lib::object::Object>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: lib::observed::Lookup<lib::observed::Neighbours> = T::neighbours(any::<&T>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::orphan(any::<&T>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::grow(any::<&T>(), any::<&lib::object::ObjectKey>(), any::<&str>(), any::<&str>(), any::<lib::quantity::Quantity>()).await; } }
// BROKEN (its signature changed): { async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::issue(any::<&T>(), any::<&lib::object::Object>(), any::<&lib::certificate::Request>(), any::<Option<&lib::object::ObjectKey>>(), any::<Option<&str>>(), any::<bool>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<lib::member::Status, lib::execute::Failure> = T::status(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<lib::member::Membership, lib::execute::Failure> = T::members(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<lib::member::Membership, lib::execute::Failure> = T::members_applied(any::<&T>(), any::<usize>()).await; } }
{ async fn check<T: lib::execute::World>() { let _: Result<Vec<lib::member::Alarm>, lib::execute::Failure> = T::alarms(any::<&T>(), any::<usize>()).await; } }
// BROKEN (runs call `World::change` now, and would ignore an implementation of this): { async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::disarm(any::<&T>(), any::<usize>(), any::<&lib::member::Alarm>()).await; } }
// BROKEN (runs call `World::change` now, and would ignore an implementation of this): { async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::add_learner(any::<&T>(), any::<usize>(), any::<&str>()).await; } }
// BROKEN (runs call `World::change` now, and would ignore an implementation of this): { async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::move_leader(any::<&T>(), any::<usize>(), any::<lib::member::Id>()).await; } }
// BROKEN (runs call `World::change` now, and would ignore an implementation of this): { async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::remove(any::<&T>(), any::<usize>(), any::<lib::member::Id>()).await; } }
// BROKEN (its signature changed): { async fn check<T: lib::execute::World>() { let _: Result<lib::observed::journal::Snapshot, lib::execute::Failure> = T::snapshot(any::<&T>(), any::<usize>()).await; } }
// BROKEN (runs call `World::change` now, and would ignore an implementation of this): { async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::promote(any::<&T>(), any::<usize>(), any::<lib::member::Id>()).await; } }
// BROKEN (runs call `World::change` now, and would ignore an implementation of this): { async fn check<T: lib::execute::World>() { let _: Result<(), lib::execute::Failure> = T::write_entry(any::<&T>(), any::<usize>()).await; } }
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

async fn last_words() {
{ use lib::last_words; }
let _: lib::last_words::Loss = lib::last_words::Loss::VolumeEmpty;
let _: lib::last_words::Loss = lib::last_words::Loss::VolumeBehind;
let _: lib::last_words::Loss = lib::last_words::Loss::DatabaseGone;
let _: lib::last_words::Loss = lib::last_words::Loss::Damaged;
let _: lib::last_words::Loss = lib::last_words::Loss::RemovedFromCluster;
implements!(lib::last_words::Loss: Clone, Copy, Debug, Eq, PartialEq);
let _: Option<lib::last_words::Loss> = lib::last_words::loss(any::<&str>());
let _: Option<&str> = lib::last_words::meaning(any::<&str>());
let _: String = lib::last_words::said(any::<&str>());
}

async fn member() {
{ use lib::member; }
let _: lib::member::Id = any::<lib::member::Alarm>().member_id;
let _: String = any::<lib::member::Alarm>().name;
let _: bool = <lib::member::Alarm>::is_of_space(any::<&lib::member::Alarm>());
let _: bool = <lib::member::Alarm>::is_of_corruption(any::<&lib::member::Alarm>());
implements!(lib::member::Alarm: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: u64 = any::<lib::member::Id>().0;
implements!(lib::member::Id: Clone, Copy, Debug, DeserializeOwned, Display, Eq, FromStr, Hash, Ord, PartialEq, Serialize);
let _: lib::member::Id = any::<lib::member::Member>().id;
let _: String = any::<lib::member::Member>().name;
let _: Vec<String> = any::<lib::member::Member>().peer_urls;
let _: Vec<String> = any::<lib::member::Member>().client_urls;
let _: lib::member::Role = any::<lib::member::Member>().role;
implements!(lib::member::Member: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::member::Id = any::<lib::member::Membership>().cluster_id;
let _: Vec<lib::member::Member> = any::<lib::member::Membership>().members;
let _: Option<&lib::member::Member> = <lib::member::Membership>::at(any::<&lib::member::Membership>(), any::<&str>());
let _: Option<(lib::member::Id, usize)> = <lib::member::Membership>::most_named(any::<&lib::member::Membership>(), any::<Empty<&lib::member::Status>>());
let _: usize = <lib::member::Membership>::voters(any::<&lib::member::Membership>());
implements!(lib::member::Membership: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::member::Role = lib::member::Role::Voter;
let _: lib::member::Role = lib::member::Role::Learner;
implements!(lib::member::Role: Clone, Copy, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::member::Id = any::<lib::member::Status>().cluster_id;
let _: lib::member::Id = any::<lib::member::Status>().member_id;
let _: lib::member::Id = any::<lib::member::Status>().leader;
let _: lib::member::Role = any::<lib::member::Status>().role;
let _: String = any::<lib::member::Status>().version;
let _: i64 = any::<lib::member::Status>().db_size;
let _: i64 = any::<lib::member::Status>().db_size_in_use;
let _: i64 = any::<lib::member::Status>().db_size_quota;
let _: u64 = any::<lib::member::Status>().raft_index;
let _: u64 = any::<lib::member::Status>().raft_applied_index;
let _: u64 = any::<lib::member::Status>().raft_term;
let _: i64 = any::<lib::member::Status>().revision;
let _: Vec<String> = any::<lib::member::Status>().errors;
implements!(lib::member::Status: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: usize = lib::member::can_lose(any::<usize>());
// BROKEN (its signature changed): let _: Option<String> = lib::member::complaint(any::<&lib::member::Status>(), any::<&lib::member::Membership>(), any::<lib::member::Id>(), any::<lib::member::Id>());
let _: usize = lib::member::quorum(any::<usize>());
let _: Result<(), usize> = lib::member::removal_needs(any::<usize>(), any::<usize>(), any::<bool>());
let _: lib::member::Status = lib::member::without_alarms(any::<lib::member::Status>());
}

async fn object() {
{ use lib::object; }
let _: &&str = &lib::object::CONTAINER;
let _: lib::object::Kind = lib::object::Kind::Namespace;
let _: lib::object::Kind = lib::object::Kind::Secret;
let _: lib::object::Kind = lib::object::Kind::ConfigMap;
let _: lib::object::Kind = lib::object::Kind::Service;
let _: lib::object::Kind = lib::object::Kind::PodDisruptionBudget;
let _: lib::object::Kind = lib::object::Kind::StatefulSet;
let _: lib::object::Kind = lib::object::Kind::PersistentVolumeClaim;
let _: lib::object::Kind = lib::object::Kind::Pod;
let _: lib::object::Kind = lib::object::Kind::Node;
let _: lib::object::Kind = lib::object::Kind::StorageClass;
let _: lib::object::Kind = lib::object::Kind::Lease;
let _: (&str, &str) = <lib::object::Kind>::group_version(any::<lib::object::Kind>());
let _: String = <lib::object::Kind>::api_version(any::<lib::object::Kind>());
let _: &str = <lib::object::Kind>::plural(any::<lib::object::Kind>());
let _: bool = <lib::object::Kind>::namespaced(any::<lib::object::Kind>());
implements!(lib::object::Kind: Clone, Copy, Debug, DeserializeOwned, Display, Eq, FromStr, Hash, Ord, PartialEq, Serialize);
let _: &&str = &lib::object::NOT_SHOWN;
let _: lib::object::Kind = any::<lib::object::Named>().kind;
let _: String = any::<lib::object::Named>().name;
let _: bool = <lib::object::Named>::is(any::<&lib::object::Named>(), any::<&lib::object::ObjectKey>());
implements!(lib::object::Named: Clone, Debug, DeserializeOwned, Display, Eq, FromStr, Ord, PartialEq, Serialize);
let _: lib::object::ObjectKey = any::<lib::object::Object>().key;
let _: Value = any::<lib::object::Object>().body;
let _: Option<&str> = <lib::object::Object>::uid(any::<&lib::object::Object>());
let _: Option<&str> = <lib::object::Object>::resource_version(any::<&lib::object::Object>());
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
let _: Option<&Value> = lib::object::etcd_container(any::<&Value>(), any::<&str>());
}

async fn observe() {
{ use lib::observe; }
let _: lib::plan::Plan = any::<lib::observe::Planned>().plan;
let _: lib::desired::Desired = any::<lib::observe::Planned>().desired;
let _: lib::observed::Observed = any::<lib::observe::Planned>().observed;
let _: lib::observe::Planned = lib::observe::from_recording(any::<&lib::stack::Stack>(), any::<lib::observed::Observed>(), any::<&lib::plan::Intent>(), any::<Timestamp>(), any::<lib::plan::Against>());
// BROKEN (its signature changed): let _: Result<(lib::observed::Live, lib::observed::Members), lib::cluster::Error> = lib::observe::look(any::<&lib::cluster::Reader>(), any::<&lib::stack::Stack>()).await;
// BROKEN (its signature changed): let _: Result<lib::observe::Planned, lib::cluster::Error> = lib::observe::observe(any::<&lib::cluster::Reader>(), any::<&lib::stack::Stack>(), any::<&lib::plan::Intent>(), any::<Timestamp>()).await;
}

async fn observed() {
{ use lib::observed; }
let _: String = any::<lib::observed::Claim>().name;
let _: String = any::<lib::observed::Claim>().uid;
let _: String = any::<lib::observed::Claim>().version;
let _: String = any::<lib::observed::Claim>().phase;
let _: Option<lib::member::Id> = any::<lib::observed::Claim>().cluster_id;
let _: bool = any::<lib::observed::Claim>().terminating;
let _: Vec<String> = any::<lib::observed::Claim>().owners;
let _: Option<String> = any::<lib::observed::Claim>().class;
let _: Option<lib::quantity::Quantity> = any::<lib::observed::Claim>().requested;
let _: Option<lib::quantity::Quantity> = any::<lib::observed::Claim>().capacity;
let _: Option<String> = any::<lib::observed::Claim>().growing;
implements!(lib::observed::Claim: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Conflict>().field;
let _: String = any::<lib::observed::Conflict>().manager;
implements!(lib::observed::Conflict: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::member::Membership = any::<lib::observed::EtcdReading>().membership;
let _: bool = any::<lib::observed::EtcdReading>().linearizable;
let _: BTreeMap<String, Result<lib::member::Status, String>> = any::<lib::observed::EtcdReading>().statuses;
let _: Vec<lib::member::Alarm> = any::<lib::observed::EtcdReading>().alarms;
let _: Option<lib::member::Id> = <lib::observed::EtcdReading>::leader(any::<&lib::observed::EtcdReading>());
implements!(lib::observed::EtcdReading: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeMap<String, lib::observed::journal::Replaced> = any::<lib::observed::Intended>().replace;
let _: BTreeMap<String, String> = any::<lib::observed::Intended>().restart;
let _: BTreeSet<lib::member::Id> = any::<lib::observed::Intended>().remove;
let _: BTreeSet<lib::field::Owned> = any::<lib::observed::Intended>().take;
let _: BTreeSet<lib::observed::journal::Adopted> = any::<lib::observed::Intended>().adopt;
let _: Option<lib::plan::Ending> = any::<lib::observed::Intended>().end;
let _: lib::observed::Inventory = any::<lib::observed::Intended>().delete;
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
let _: BTreeMap<String, lib::observed::journal::RecordedMember> = any::<lib::observed::Journal>().members;
let _: lib::observed::Inventory = any::<lib::observed::Journal>().inventory;
let _: Option<&lib::observed::journal::Run> = <lib::observed::Journal>::unfinished(any::<&lib::observed::Journal>());
implements!(lib::observed::Journal: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::LeaseHolder>().identity;
let _: Timestamp = any::<lib::observed::LeaseHolder>().until;
implements!(lib::observed::LeaseHolder: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::observed::Target = any::<lib::observed::Live>().target;
let _: Option<String> = any::<lib::observed::Live>().kubernetes;
let _: BTreeMap<lib::object::ObjectKey, lib::observed::Lookup<lib::object::Object>> = any::<lib::observed::Live>().objects;
let _: BTreeMap<lib::object::ObjectKey, lib::observed::SecretFacts> = any::<lib::observed::Live>().secrets;
let _: lib::observed::Lookup<Vec<lib::observed::Pod>> = any::<lib::observed::Live>().pods;
let _: lib::observed::Lookup<Vec<lib::observed::Revision>> = any::<lib::observed::Live>().revisions;
let _: lib::observed::Lookup<Vec<lib::observed::Claim>> = any::<lib::observed::Live>().claims;
let _: lib::observed::Lookup<Vec<lib::observed::StorageClass>> = any::<lib::observed::Live>().storage_classes;
let _: lib::observed::Lookup<Vec<lib::observed::Node>> = any::<lib::observed::Live>().nodes;
let _: lib::observed::Lookup<Vec<lib::observed::Quota>> = any::<lib::observed::Live>().quotas;
let _: Vec<lib::observed::Right> = any::<lib::observed::Live>().rights;
let _: lib::observed::Lookup<lib::observed::Journal> = any::<lib::observed::Live>().journal;
let _: lib::observed::Lookup<lib::observed::LeaseHolder> = any::<lib::observed::Live>().lease;
let _: lib::observed::Neighbours = any::<lib::observed::Live>().neighbours;
let _: Option<&lib::observed::Pod> = <lib::observed::Live>::pod(any::<&lib::observed::Live>(), any::<&str>());
let _: Option<&lib::observed::Claim> = <lib::observed::Live>::claim(any::<&lib::observed::Live>(), any::<&str>());
implements!(lib::observed::Live: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
if let lib::observed::Lookup::Found { 0: it, .. } = any::<lib::observed::Lookup<String>>() { let _: String = it; }
let _: lib::observed::Lookup<String> = lib::observed::Lookup::Absent;
if let lib::observed::Lookup::Failed { 0: it, .. } = any::<lib::observed::Lookup<String>>() { let _: String = it; }
let _: Option<&String> = <lib::observed::Lookup<String>>::found(any::<&lib::observed::Lookup<String>>());
let _: bool = <lib::observed::Lookup<String>>::is_absent(any::<&lib::observed::Lookup<String>>());
implements!(lib::observed::Lookup<String>: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::observed::Members = lib::observed::Members::NotRunning;
if let lib::observed::Members::Read { 0: it, .. } = any::<lib::observed::Members>() { let _: lib::observed::EtcdReading = it; }
if let lib::observed::Members::Failed { 0: it, .. } = any::<lib::observed::Members>() { let _: String = it; }
implements!(lib::observed::Members: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeMap<String, BTreeSet<String>> = any::<lib::observed::Neighbours>().objects;
let _: BTreeSet<String> = any::<lib::observed::Neighbours>().unread;
let _: Option<String> = <lib::observed::Neighbours>::in_words(any::<&lib::observed::Neighbours>());
let _: Option<String> = <lib::observed::Neighbours>::unread_in_words(any::<&lib::observed::Neighbours>());
implements!(lib::observed::Neighbours: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Node>().name;
let _: Option<String> = any::<lib::observed::Node>().zone;
let _: bool = any::<lib::observed::Node>().ready;
let _: bool = any::<lib::observed::Node>().schedulable;
implements!(lib::observed::Node: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::observed::Live = any::<lib::observed::Observed>().live;
let _: BTreeMap<lib::object::ObjectKey, lib::observed::Proposal> = any::<lib::observed::Observed>().proposals;
let _: lib::observed::Members = any::<lib::observed::Observed>().members;
implements!(lib::observed::Observed: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: String = any::<lib::observed::Pod>().name;
let _: String = any::<lib::observed::Pod>().uid;
let _: Option<String> = any::<lib::observed::Pod>().node;
let _: String = any::<lib::observed::Pod>().phase;
let _: bool = any::<lib::observed::Pod>().ready;
let _: bool = any::<lib::observed::Pod>().terminating;
let _: Option<String> = any::<lib::observed::Pod>().image;
let _: Option<u16> = any::<lib::observed::Pod>().client_port;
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
// BROKEN (only `Reader::ask` and `questions` used it, and they take and return objects now): let _: lib::object::Object = any::<lib::observed::Question>().object;
// BROKEN (only `Reader::ask` and `questions` used it, and they take and return objects now): implements!(lib::observed::Question: Clone, Debug, PartialEq);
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
// BROKEN (a field cannot have an alias; see `trusts`): let _: Option<String> = any::<lib::observed::SecretFacts>().authority_sha256;
implements!(lib::observed::SecretFacts: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::StorageClass>().name;
let _: bool = any::<lib::observed::StorageClass>().is_default;
let _: bool = any::<lib::observed::StorageClass>().expandable;
let _: String = any::<lib::observed::StorageClass>().binding_mode;
implements!(lib::observed::StorageClass: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::Target>().context;
let _: lib::observed::Lookup<String> = any::<lib::observed::Target>().cluster_uid;
implements!(lib::observed::Target: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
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
{ use lib::observed::journal; }
let _: lib::object::ObjectKey = any::<lib::observed::journal::Adopted>().object;
let _: String = any::<lib::observed::journal::Adopted>().uid;
implements!(lib::observed::journal::Adopted: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
{ use lib::observed::journal::Ending; }
let _: Timestamp = any::<lib::observed::journal::Founding>().started_at;
let _: Option<String> = any::<lib::observed::journal::Founding>().claim_uid;
implements!(lib::observed::journal::Founding: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
{ use lib::observed::journal::Intended; }
{ use lib::observed::journal::Journal; }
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
let _: String = any::<lib::observed::journal::Run>().digest;
let _: Vec<String> = any::<lib::observed::journal::Run>().actions;
let _: BTreeSet<lib::member::Id> = any::<lib::observed::journal::Run>().removed;
let _: BTreeSet<String> = any::<lib::observed::journal::Run>().not_ours;
let _: String = any::<lib::observed::journal::Run>().who;
let _: String = any::<lib::observed::journal::Run>().tool_version;
let _: Timestamp = any::<lib::observed::journal::Run>().started_at;
let _: Option<Timestamp> = any::<lib::observed::journal::Run>().finished_at;
let _: lib::observed::Intended = any::<lib::observed::journal::Run>().intended;
let _: String = any::<lib::observed::journal::Run>().summary;
let _: lib::observed::journal::StepCount = any::<lib::observed::journal::Run>().steps;
let _: Option<lib::observed::journal::Snapshot> = any::<lib::observed::journal::Run>().snapshot;
let _: String = any::<lib::observed::journal::Run>().stack;
implements!(lib::observed::journal::Run: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::observed::journal::Snapshot>().path;
let _: i64 = any::<lib::observed::journal::Snapshot>().revision;
let _: Timestamp = any::<lib::observed::journal::Snapshot>().saved_at;
implements!(lib::observed::journal::Snapshot: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: usize = any::<lib::observed::journal::StepCount>().all;
let _: usize = any::<lib::observed::journal::StepCount>().done;
implements!(lib::observed::journal::StepCount: Clone, Copy, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
}

async fn pki() {
{ use lib::pki; }
let _: lib::pki::Error = lib::pki::Error::NoCertificate;
let _: lib::pki::Error = lib::pki::Error::NoKey;
let _: lib::pki::Error = lib::pki::Error::EncryptedKey;
if let lib::pki::Error::NotCertificate { 0: it, .. } = any::<lib::pki::Error>() { let _: String = it; }
if let lib::pki::Error::NotKey { 0: it, .. } = any::<lib::pki::Error>() { let _: String = it; }
let _: lib::pki::Error = lib::pki::Error::ServesOnly;
let _: lib::pki::Error = lib::pki::Error::NoUsage;
let _: lib::pki::Error = lib::pki::Error::NotAuthority;
let _: lib::pki::Error = lib::pki::Error::KeyMismatch;
if let lib::pki::Error::AuthorityEnded { 0: it, .. } = any::<lib::pki::Error>() { let _: Timestamp = it; }
if let lib::pki::Error::WrongUsage { 0: it, .. } = any::<lib::pki::Error>() { let _: lib::certificate::Usage = it; }
if let lib::pki::Error::TooLong { 0: it, .. } = any::<lib::pki::Error>() { let _: u32 = it; }
if let lib::pki::Error::Issue { 0: it, .. } = any::<lib::pki::Error>() { let _: String = it; }
implements!(lib::pki::Error: Clone, Debug, Display, Eq, Error, PartialEq);
let _: String = any::<lib::pki::Pair>().certificate_pem;
let _: String = any::<lib::pki::Pair>().key_pem;
implements!(lib::pki::Pair: Clone, Debug, Eq, PartialEq);
let _: Result<lib::pki::Pair, lib::pki::Error> = lib::pki::authority(any::<&lib::certificate::Request>(), any::<Timestamp>());
let _: Result<lib::certificate::Facts, lib::pki::Error> = lib::pki::facts(any::<&[u8]>(), any::<Option<&[u8]>>(), any::<Option<&[u8]>>());
let _: Result<lib::pki::Pair, lib::pki::Error> = lib::pki::leaf(any::<&lib::certificate::Request>(), any::<&lib::pki::Pair>(), any::<Timestamp>());
}

async fn plan() {
{ use lib::plan; }
if let lib::plan::Action::CreateNamespace { object: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::Issue { object: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
if let lib::plan::Action::Issue { request: it, .. } = any::<lib::plan::Action>() { let _: lib::certificate::Request = it; }
if let lib::plan::Action::Issue { authority: it, .. } = any::<lib::plan::Action>() { let _: Option<lib::object::ObjectKey> = it; }
if let lib::plan::Action::Issue { reason: it, .. } = any::<lib::plan::Action>() { let _: lib::plan::IssueReason = it; }
if let lib::plan::Action::Issue { expects: it, .. } = any::<lib::plan::Action>() { let _: lib::plan::Expects = it; }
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
let _: lib::plan::Action = lib::plan::Action::BeginFounding;
let _: lib::plan::Action = lib::plan::Action::RecordCluster;
if let lib::plan::Action::AddLearner { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::AddLearner { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::AddLearner { peer_url: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Promote { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::Promote { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::Promote { peer_url: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
let _: lib::plan::Action = lib::plan::Action::Snapshot;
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
if let lib::plan::Action::EndPods { ordinals: it, .. } = any::<lib::plan::Action>() { let _: Vec<usize> = it; }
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
if let lib::plan::Action::StartAgain { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::StartAgain { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::StartAgain { peer_url: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::RecordMember { ordinal: it, .. } = any::<lib::plan::Action>() { let _: usize = it; }
if let lib::plan::Action::RecordMember { name: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
if let lib::plan::Action::RecordMember { peer_url: it, .. } = any::<lib::plan::Action>() { let _: String = it; }
// BROKEN (its type changed: a member without a volume has no claim): if let lib::plan::Action::RecordMember { claim: it, .. } = any::<lib::plan::Action>() { let _: lib::object::Object = it; }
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
if let lib::plan::Cost::DataLoss { claim: it, .. } = any::<lib::plan::Cost>() { let _: String = it; }
if let lib::plan::Cost::Deletion { object: it, .. } = any::<lib::plan::Cost>() { let _: lib::object::Named = it; }
implements!(lib::plan::Cost: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: String = any::<lib::plan::Digest>().0;
let _: lib::plan::Digest = <lib::plan::Digest>::of(any::<&lib::plan::Basis>());
let _: String = <lib::plan::Digest>::short(any::<&lib::plan::Digest>());
let _: Vec<lib::plan::Part> = <lib::plan::Digest>::differs(any::<&lib::plan::Digest>(), any::<&str>());
implements!(lib::plan::Digest: Clone, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: Vec<lib::plan::Drifted> = any::<lib::plan::Drift>().fields;
let _: Vec<lib::object::ObjectKey> = any::<lib::plan::Drift>().gone;
let _: Vec<lib::member::Member> = any::<lib::plan::Drift>().added;
let _: Vec<String> = any::<lib::plan::Drift>().removed;
let _: Vec<String> = any::<lib::plan::Drift>().unread;
let _: usize = <lib::plan::Drift>::by_others(any::<&lib::plan::Drift>());
let _: bool = <lib::plan::Drift>::is_none(any::<&lib::plan::Drift>());
implements!(lib::plan::Drift: Clone, Debug, Default, PartialEq);
let _: lib::object::ObjectKey = any::<lib::plan::Drifted>().object;
let _: String = any::<lib::plan::Drifted>().path;
let _: Option<Value> = any::<lib::plan::Drifted>().applied;
let _: Option<Value> = any::<lib::plan::Drifted>().now;
let _: Option<lib::plan::SetBy> = any::<lib::plan::Drifted>().by;
implements!(lib::plan::Drifted: Clone, Debug, PartialEq);
let _: lib::plan::Ending = lib::plan::Ending::Destroy;
let _: lib::plan::Ending = lib::plan::Ending::Forget;
implements!(lib::plan::Ending: Clone, Copy, Debug, DeserializeOwned, Eq, Ord, PartialEq, Serialize);
let _: lib::member::Id = any::<lib::plan::Etcd>().cluster_id;
let _: Vec<lib::member::Member> = any::<lib::plan::Etcd>().members;
let _: Vec<String> = any::<lib::plan::Etcd>().healthy;
let _: Option<String> = any::<lib::plan::Etcd>().leader;
let _: Vec<lib::member::Alarm> = any::<lib::plan::Etcd>().alarms;
let _: i64 = any::<lib::plan::Etcd>().db_size;
let _: u64 = any::<lib::plan::Etcd>().quota;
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
if let lib::plan::Guard::NotListed { peer_url: it, .. } = any::<lib::plan::Guard>() { let _: String = it; }
if let lib::plan::Guard::ClaimIsNot { ordinal: it, .. } = any::<lib::plan::Guard>() { let _: usize = it; }
if let lib::plan::Guard::ClaimIsNot { uid: it, .. } = any::<lib::plan::Guard>() { let _: String = it; }
if let lib::plan::Guard::Removable { peer_url: it, .. } = any::<lib::plan::Guard>() { let _: String = it; }
if let lib::plan::Guard::MayRestart { ordinal: it, .. } = any::<lib::plan::Guard>() { let _: usize = it; }
if let lib::plan::Guard::RecordedClaims { ordinals: it, .. } = any::<lib::plan::Guard>() { let _: Vec<usize> = it; }
if let lib::plan::Guard::ClaimsStay { ordinals: it, .. } = any::<lib::plan::Guard>() { let _: Vec<usize> = it; }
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
let _: BTreeSet<lib::member::Id> = any::<lib::plan::Intent>().remove;
let _: BTreeSet<lib::field::Owned> = any::<lib::plan::Intent>().take;
let _: BTreeSet<lib::object::Named> = any::<lib::plan::Intent>().adopt;
let _: Option<lib::plan::Ending> = any::<lib::plan::Intent>().end;
let _: BTreeSet<lib::object::Named> = any::<lib::plan::Intent>().delete;
let _: bool = any::<lib::plan::Intent>().skip_snapshot;
let _: bool = any::<lib::plan::Intent>().abandon;
let _: Option<&lib::observed::journal::Run> = <lib::plan::Intent>::goes_on_with(any::<&lib::plan::Intent>(), any::<&lib::observed::Live>());
implements!(lib::plan::Intent: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::plan::IssueReason = lib::plan::IssueReason::Missing;
if let lib::plan::IssueReason::Expiring { 0: it, .. } = any::<lib::plan::IssueReason>() { let _: i64 = it; }
if let lib::plan::IssueReason::Names { 0: it, .. } = any::<lib::plan::IssueReason>() { let _: String = it; }
if let lib::plan::IssueReason::Broken { 0: it, .. } = any::<lib::plan::IssueReason>() { let _: String = it; }
implements!(lib::plan::IssueReason: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeSet<String> = any::<lib::plan::Needs>().data_loss;
let _: BTreeSet<lib::object::Named> = any::<lib::plan::Needs>().delete;
let _: BTreeSet<String> = any::<lib::plan::Needs>().downtime;
implements!(lib::plan::Needs: Clone, Debug, Default, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::plan::Outcome = lib::plan::Outcome::Pass;
let _: lib::plan::Outcome = lib::plan::Outcome::Fail;
let _: lib::plan::Outcome = lib::plan::Outcome::Unchecked;
implements!(lib::plan::Outcome: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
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
let _: Vec<lib::plan::Step> = any::<lib::plan::Plan>().steps;
let _: Vec<lib::plan::Blocked> = any::<lib::plan::Plan>().blocked;
let _: Vec<String> = any::<lib::plan::Plan>().warnings;
let _: Vec<lib::plan::Check> = any::<lib::plan::Plan>().checks;
let _: Option<lib::plan::Etcd> = any::<lib::plan::Plan>().etcd;
let _: Option<lib::member::Id> = any::<lib::plan::Plan>().recorded;
let _: String = any::<lib::plan::Plan>().version;
let _: lib::observed::Intended = any::<lib::plan::Plan>().intended;
let _: lib::observed::Inventory = any::<lib::plan::Plan>().inventory;
let _: bool = any::<lib::plan::Plan>().complete;
let _: lib::plan::BeforeAfter = any::<lib::plan::Plan>().voters;
let _: usize = any::<lib::plan::Plan>().can_lose;
// BROKEN (its type changed): let _: Vec<String> = any::<lib::plan::Plan>().unread;
let _: bool = <lib::plan::Plan>::is_empty(any::<&lib::plan::Plan>());
let _: usize = <lib::plan::Plan>::with(any::<&lib::plan::Plan>(), any::<lib::plan::Verb>());
let _: lib::plan::Needs = <lib::plan::Plan>::needs(any::<&lib::plan::Plan>());
let _: Vec<&str> = <lib::plan::Plan>::restarts(any::<&lib::plan::Plan>());
let _: Option<(usize, lib::plan::Tally)> = <lib::plan::Plan>::lowest(any::<&lib::plan::Plan>());
let _: bool = <lib::plan::Plan>::is_applicable(any::<&lib::plan::Plan>());
let _: bool = <lib::plan::Plan>::has_its_digest(any::<&lib::plan::Plan>());
implements!(lib::plan::Plan: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: lib::plan::RestartReason = lib::plan::RestartReason::Outdated;
let _: lib::plan::RestartReason = lib::plan::RestartReason::Asked;
let _: lib::plan::RestartReason = lib::plan::RestartReason::Volume;
implements!(lib::plan::RestartReason: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: String = any::<lib::plan::SetBy>().manager;
let _: Option<String> = any::<lib::plan::SetBy>().subresource;
let _: Option<String> = any::<lib::plan::SetBy>().time;
implements!(lib::plan::SetBy: Clone, Debug, Eq, PartialEq, Serialize);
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
implements!(lib::plan::Step: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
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
if let lib::plan::Wait::Back { ordinals: it, .. } = any::<lib::plan::Wait>() { let _: Vec<usize> = it; }
implements!(lib::plan::Wait: Clone, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: Vec<String> = lib::plan::action_hashes(any::<&[lib::plan::Step]>());
let _: Vec<lib::object::Object> = lib::plan::adoptions(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>(), any::<&lib::plan::Intent>());
let _: Option<String> = lib::plan::broken_at(any::<&Value>(), any::<&Value>());
let _: i64 = lib::plan::days_left(any::<&lib::certificate::Facts>(), any::<Timestamp>());
let _: BTreeSet<lib::object::Kind> = lib::plan::deletes(any::<&lib::plan::Plan>());
let _: Vec<_> = lib::plan::differences(any::<&Value>(), any::<&Value>());
let _: lib::plan::Drift = lib::plan::drift(any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>(), any::<Timestamp>());
let _: BTreeSet<lib::observed::Conflict> = lib::plan::forces(any::<&lib::plan::Plan>(), any::<&lib::object::ObjectKey>());
let _: bool = lib::plan::goes_on(any::<&[String]>(), any::<&[String]>());
// BROKEN (its signature changed): let _: bool = lib::plan::is_left_of(any::<&lib::observed::journal::Run>(), any::<&lib::plan::Plan>());
let _: Option<Vec<Value>> = lib::plan::keys(any::<&Value>(), any::<&str>());
let _: String = lib::plan::makers(any::<&[lib::field::takeover::Predecessor]>());
let _: bool = lib::plan::never_changes(any::<lib::object::Kind>(), any::<&str>());
let _: BTreeMap<String, String> = lib::plan::not_ours(any::<&lib::plan::Plan>());
let _: lib::plan::Plan = lib::plan::offline(any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>(), any::<&lib::plan::Intent>(), any::<Timestamp>(), any::<lib::plan::Against>());
let _: bool = lib::plan::owes_snapshot(any::<&lib::observed::journal::Run>());
let _: lib::plan::Plan = lib::plan::plan(any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>(), any::<&lib::plan::Intent>(), any::<Timestamp>());
let _: BTreeMap<lib::object::ObjectKey, lib::observed::Proposal> = lib::plan::predict(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>(), any::<&lib::plan::Intent>());
// BROKEN (its signature changed): let _: Vec<lib::observed::Question> = lib::plan::questions(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>());
let _: _ = lib::plan::removed(any::<&[lib::plan::Step]>());
let _: Vec<String> = lib::plan::set_by_others(any::<&lib::object::Object>());
let _: lib::desired::Desired = lib::plan::settle(any::<&lib::desired::Desired>(), any::<&lib::observed::Live>());
let _: Value = lib::plan::stable(any::<&Value>());
let _: Option<String> = lib::plan::stays_because(any::<&lib::object::Object>(), any::<&str>());
let _: bool = lib::plan::takes_claims_along(any::<&lib::object::Object>());
let _: Value = lib::plan::unknown(any::<&lib::plan::Plan>(), any::<&lib::object::ObjectKey>());
}

async fn quantity() {
{ use lib::quantity; }
let _: &lib::quantity::Quantity = &<lib::quantity::Quantity>::ZERO;
let _: lib::quantity::Quantity = <lib::quantity::Quantity>::milli(any::<u32>());
let _: lib::quantity::Quantity = <lib::quantity::Quantity>::mebi(any::<u32>());
let _: lib::quantity::Quantity = <lib::quantity::Quantity>::from_bytes(any::<u64>());
let _: u64 = <lib::quantity::Quantity>::bytes(any::<&lib::quantity::Quantity>());
let _: bool = <lib::quantity::Quantity>::are_equal(any::<&Value>(), any::<&Value>());
let _: bool = <lib::quantity::Quantity>::is_positive(any::<&lib::quantity::Quantity>());
implements!(lib::quantity::Quantity: Clone, Copy, Debug, DeserializeOwned, Display, Eq, FromStr, Ord, PartialEq, Serialize);
if let lib::quantity::QuantityError::NoNumber { 0: it, .. } = any::<lib::quantity::QuantityError>() { let _: String = it; }
if let lib::quantity::QuantityError::Suffix { 0: it, .. } = any::<lib::quantity::QuantityError>() { let _: String = it; }
if let lib::quantity::QuantityError::TooLong { 0: it, .. } = any::<lib::quantity::QuantityError>() { let _: String = it; }
implements!(lib::quantity::QuantityError: Clone, Debug, Display, Eq, Error, PartialEq);
}

async fn recording() {
{ use lib::recording; }
let _: &&str = &lib::recording::FORMAT_VERSION;
let _: String = any::<lib::recording::Recording>().stack;
let _: String = any::<lib::recording::Recording>().namespace;
let _: Option<String> = any::<lib::recording::Recording>().cluster_uid;
// BROKEN (its signature changed): let _: Result<lib::recording::Recording, Vec<String>> = <lib::recording::Recording>::of(any::<&str>(), any::<&str>(), any::<&lib::observed::Live>(), any::<&lib::observed::Members>());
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
let _: &lib::saved::Saved = any::<lib::render::Told>().saved;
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
let _: String = lib::render::count(any::<usize>(), any::<&str>());
let _: String = lib::render::drift(any::<&str>(), any::<&lib::report::LastApply>(), any::<&lib::plan::Drift>(), any::<lib::render::Style>());
let _: Value = lib::render::drift_json(any::<&str>(), any::<&str>(), any::<&lib::report::LastApply>(), any::<&lib::plan::Drift>());
let _: Option<String> = lib::render::event(any::<&lib::report::Event>(), any::<lib::render::Style>());
let _: Value = lib::render::event_json(any::<&lib::report::Event>(), any::<Duration>(), any::<Timestamp>());
let _: Value = lib::render::events_schema();
let _: String = lib::render::history(any::<&lib::report::History>(), any::<lib::render::Style>());
let _: Value = lib::render::json(any::<&lib::plan::Plan>(), any::<lib::render::About>());
let _: Value = lib::render::json_without_drift(any::<&str>(), any::<&[Value]>());
let _: Value = lib::render::json_without_plan(any::<&str>(), any::<&[Value]>());
let _: Value = lib::render::lock_json(any::<lib::render::Lock>(), any::<&str>(), any::<Timestamp>());
let _: lib::render::Markdown = lib::render::markdown(any::<&[lib::render::Told]>(), any::<&lib::render::Links>(), any::<lib::render::Limit>());
let _: String = lib::render::mismatch(any::<lib::report::Approved>(), any::<&lib::plan::Plan>(), any::<lib::render::Style>());
let _: String = lib::render::plain(any::<&str>());
let _: String = lib::render::plan(any::<&lib::plan::Plan>(), any::<lib::render::View>(), any::<lib::render::Style>());
let _: Vec<Value> = lib::render::planned_json(any::<&lib::plan::Plan>(), any::<lib::render::About>(), any::<Timestamp>());
let _: String = lib::render::quoted(any::<&str>());
let _: Vec<String> = lib::render::reasons(any::<&lib::plan::Plan>());
let _: String = lib::render::report(any::<&lib::report::Report>(), any::<Option<lib::plan::Ending>>(), any::<&str>(), any::<lib::render::Style>());
let _: Vec<Value> = lib::render::report_json(any::<&lib::report::Report>(), any::<&lib::plan::Plan>(), any::<Timestamp>());
let _: Value = lib::render::schema();
let _: String = lib::render::status(any::<&lib::report::status::ClusterStatus>(), any::<&str>(), any::<lib::render::Style>());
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
let _: Vec<String> = any::<lib::report::Consent>().data_loss;
let _: Vec<lib::object::Named> = any::<lib::report::Consent>().delete;
let _: Vec<String> = any::<lib::report::Consent>().downtime;
let _: bool = <lib::report::Consent>::is_empty(any::<&lib::report::Consent>());
let _: Vec<String> = <lib::report::Consent>::flags(any::<&lib::report::Consent>());
implements!(lib::report::Consent: Clone, Debug, Default, Eq, PartialEq);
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
let _: lib::report::Consent = <lib::report::Permissions>::missing(any::<&lib::report::Permissions>(), any::<&lib::plan::Plan>());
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
// BROKEN (its signature changed): let _: Vec<String> = lib::report::grouped(any::<&[String]>());
let _: lib::report::History = lib::report::history(any::<&str>(), any::<&str>(), any::<&lib::observed::Journal>(), any::<Option<&lib::observed::LeaseHolder>>());
let _: String = lib::report::in_numbers(any::<&lib::plan::Plan>());
let _: String = lib::report::in_words(any::<&lib::plan::Action>());
let _: Result<lib::report::LastApply, (String, &str)> = lib::report::last_apply(any::<&lib::observed::Lookup<(lib::observed::Journal, String)>>());
let _: lib::report::Consent = lib::report::needed(any::<&lib::plan::Plan>());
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
let _: Vec<lib::report::status::MemberStatus> = any::<lib::report::status::ClusterStatus>().members;
let _: Vec<String> = any::<lib::report::status::ClusterStatus>().problems;
let _: Vec<String> = any::<lib::report::status::ClusterStatus>().notes;
let _: Vec<lib::member::Alarm> = any::<lib::report::status::ClusterStatus>().alarms;
let _: Vec<lib::report::status::CertificateStatus> = any::<lib::report::status::ClusterStatus>().certificates;
let _: lib::report::status::Pending = any::<lib::report::status::ClusterStatus>().pending;
let _: Option<usize> = any::<lib::report::status::ClusterStatus>().changed_by_others;
let _: Vec<String> = any::<lib::report::status::ClusterStatus>().unread;
let _: Option<lib::report::status::Next> = any::<lib::report::status::ClusterStatus>().next;
let _: Option<lib::plan::Against> = any::<lib::report::status::ClusterStatus>().against;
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
let _: lib::report::status::State = lib::report::status::State::Absent;
let _: lib::report::status::State = lib::report::status::State::Healthy;
let _: lib::report::status::State = lib::report::status::State::Unhealthy;
let _: lib::report::status::State = lib::report::status::State::Unknown;
implements!(lib::report::status::State: Clone, Copy, Debug, Eq, PartialEq, Serialize);
let _: lib::report::status::ClusterStatus = lib::report::status::of(any::<&lib::plan::Plan>(), any::<&lib::desired::Desired>(), any::<&lib::observed::Observed>(), any::<Timestamp>());
let _: Option<lib::report::Unfinished> = lib::report::unfinished(any::<&lib::plan::Plan>(), any::<&lib::observed::Live>(), any::<Timestamp>());
}

async fn saved() {
{ use lib::saved; }
if let lib::saved::Content::Plan { 0: it, .. } = any::<lib::saved::Content>() { let _: Box<lib::saved::Made> = it; }
if let lib::saved::Content::NoPlan { 0: it, .. } = any::<lib::saved::Content>() { let _: Vec<Value> = it; }
implements!(lib::saved::Content: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: &&str = &lib::saved::FORMAT_VERSION;
let _: String = any::<lib::saved::Made>().stack;
let _: lib::plan::Intent = any::<lib::saved::Made>().intent;
let _: lib::plan::Plan = any::<lib::saved::Made>().plan;
let _: Option<lib::report::Unfinished> = any::<lib::saved::Made>().unfinished;
let _: Option<Timestamp> = any::<lib::saved::Made>().last_run;
let _: Option<(&str, Timestamp)> = <lib::saved::Made>::used(any::<&lib::saved::Made>(), any::<&lib::observed::Journal>());
implements!(lib::saved::Made: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
let _: String = any::<lib::saved::Saved>().tool_version;
let _: Timestamp = any::<lib::saved::Saved>().made_at;
let _: String = any::<lib::saved::Saved>().file;
let _: lib::saved::Content = any::<lib::saved::Saved>().content;
let _: String = <lib::saved::Saved>::text(any::<&lib::saved::Saved>());
let _: Result<lib::saved::Saved, lib::saved::Unreadable> = <lib::saved::Saved>::read(any::<&str>());
let _: bool = <lib::saved::Saved>::looks_like_one(any::<&str>());
let _: Option<&lib::saved::Made> = <lib::saved::Saved>::made(any::<&lib::saved::Saved>());
implements!(lib::saved::Saved: Clone, Debug, DeserializeOwned, PartialEq, Serialize);
if let lib::saved::Unreadable::NotAPlan { 0: it, .. } = any::<lib::saved::Unreadable>() { let _: String = it; }
if let lib::saved::Unreadable::Newer { 0: it, .. } = any::<lib::saved::Unreadable>() { let _: String = it; }
if let lib::saved::Unreadable::Damaged { 0: it, .. } = any::<lib::saved::Unreadable>() { let _: String = it; }
let _: &str = <lib::saved::Unreadable>::help(any::<&lib::saved::Unreadable>());
implements!(lib::saved::Unreadable: Clone, Debug, Display, Eq, Error, PartialEq);
}

async fn snapshot() {
{ use lib::snapshot; }
if let lib::snapshot::Error::Member { 0: it, .. } = any::<lib::snapshot::Error>() { let _: lib::etcd::Error = it; }
if let lib::snapshot::Error::NoTrailer { bytes: it, .. } = any::<lib::snapshot::Error>() { let _: u64 = it; }
if let lib::snapshot::Error::Damaged { got: it, .. } = any::<lib::snapshot::Error>() { let _: String = it; }
if let lib::snapshot::Error::Damaged { wanted: it, .. } = any::<lib::snapshot::Error>() { let _: String = it; }
if let lib::snapshot::Error::Exists { 0: it, .. } = any::<lib::snapshot::Error>() { let _: PathBuf = it; }
if let lib::snapshot::Error::Folder { folder: it, .. } = any::<lib::snapshot::Error>() { let _: PathBuf = it; }
if let lib::snapshot::Error::Folder { reason: it, .. } = any::<lib::snapshot::Error>() { let _: _ = it; }
let _: &str = <lib::snapshot::Error>::help(any::<&lib::snapshot::Error>());
implements!(lib::snapshot::Error: Debug, Display, Error);
let _: &Path = any::<lib::snapshot::Place>().folder;
let _: &str = any::<lib::snapshot::Place>().namespace;
let _: &str = any::<lib::snapshot::Place>().stack;
implements!(lib::snapshot::Place: Clone, Copy, Debug);
let _: PathBuf = any::<lib::snapshot::Saved>().path;
let _: u64 = any::<lib::snapshot::Saved>().bytes;
let _: String = any::<lib::snapshot::Saved>().sha256;
let _: i64 = any::<lib::snapshot::Saved>().revision;
implements!(lib::snapshot::Saved: Clone, Debug, Eq, PartialEq);
// BROKEN (its signature changed): let _: Result<lib::snapshot::Saved, lib::snapshot::Error> = lib::snapshot::save(any::<&lib::etcd::Client>(), any::<lib::snapshot::Place>(), any::<Timestamp>()).await;
}

async fn stack() {
{ use lib::stack; }
let _: lib::stack::Budget = lib::stack::Budget::Quorum;
let _: lib::stack::Budget = lib::stack::Budget::Off;
implements!(lib::stack::Budget: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: lib::stack::Stack = any::<lib::stack::Checked>().stack;
let _: Vec<lib::stack::Finding> = any::<lib::stack::Checked>().warnings;
let _: lib::stack::Places = any::<lib::stack::Checked>().places;
implements!(lib::stack::Checked: Clone, Debug);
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
let _: lib::stack::OnScaleDown = lib::stack::OnScaleDown::Retain;
let _: lib::stack::OnScaleDown = lib::stack::OnScaleDown::Delete;
implements!(lib::stack::OnScaleDown: Clone, Copy, Debug, DeserializeOwned, Eq, PartialEq, Serialize);
let _: BTreeSet<lib::field::Owned> = any::<lib::stack::Ownership>().take;
let _: BTreeSet<lib::field::Owned> = any::<lib::stack::Ownership>().tolerate;
implements!(lib::stack::Ownership: Clone, Debug, Default, Eq, PartialEq, Serialize);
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
let _: BTreeMap<String, lib::quantity::Quantity> = any::<lib::stack::Resources>().requests;
let _: BTreeMap<String, lib::quantity::Quantity> = any::<lib::stack::Resources>().limits;
implements!(lib::stack::Resources: Clone, Debug, Eq, PartialEq, Serialize);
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
let _: lib::stack::Placement = any::<lib::stack::Stack>().placement;
let _: lib::stack::Pod = any::<lib::stack::Stack>().pod;
let _: lib::stack::Probes = any::<lib::stack::Stack>().probes;
let _: lib::stack::Etcd = any::<lib::stack::Stack>().etcd;
let _: lib::stack::Budget = any::<lib::stack::Stack>().budget;
let _: lib::stack::Ownership = any::<lib::stack::Stack>().ownership;
implements!(lib::stack::Stack: Clone, Debug, PartialEq, Serialize);
let _: lib::quantity::Quantity = any::<lib::stack::Storage>().size;
let _: Option<String> = any::<lib::stack::Storage>().class;
let _: String = any::<lib::stack::Storage>().access_mode;
let _: lib::stack::OnScaleDown = any::<lib::stack::Storage>().on_scale_down;
let _: lib::stack::OnScaleDown = any::<lib::stack::Storage>().on_destroy;
implements!(lib::stack::Storage: Clone, Debug, Eq, PartialEq, Serialize);
let _: lib::stack::ExtraNames = any::<lib::stack::Tls>().server;
let _: lib::stack::ExtraNames = any::<lib::stack::Tls>().peer;
let _: lib::stack::ExtraNames = any::<lib::stack::Tls>().client;
let _: u32 = any::<lib::stack::Tls>().ca_days;
let _: u32 = any::<lib::stack::Tls>().leaf_days;
let _: u32 = any::<lib::stack::Tls>().renew_before_days;
let _: Vec<lib::stack::User> = any::<lib::stack::Tls>().users;
implements!(lib::stack::Tls: Clone, Debug, Eq, PartialEq, Serialize);
let _: String = any::<lib::stack::User>().name;
let _: String = any::<lib::stack::User>().secret;
implements!(lib::stack::User: Clone, Debug, Eq, PartialEq, Serialize);
let _: Result<lib::stack::Checked, lib::stack::Findings> = lib::stack::parse_and_check(any::<&str>(), any::<&str>());
let _: Value = lib::stack::schema();
let _: String = lib::stack::starter(any::<&str>());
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
let _: lib::version::Version = <lib::version::Version>::new(any::<u16>(), any::<u16>(), any::<u16>());
let _: bool = <lib::version::Version>::supported(any::<lib::version::Version>());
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
}
