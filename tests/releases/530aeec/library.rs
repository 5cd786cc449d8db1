// Written by tests/releases/library. See tests/releases/library.rs for how to read it.

async fn backup() {
}

async fn cli() {
}

async fn clients() {
}

async fn cluster() {
}

async fn desired() {
}

async fn dial() {
}

async fn engine() {
}

async fn last_words() {
}

async fn output() {
}

async fn plan() {
let _: lib::plan::Remedy = any::<lib::plan::LastResort>().try_first;
let _: String = any::<lib::plan::LastResort>().condition;
let _: lib::plan::Remedy = any::<lib::plan::LastResort>().step;
implements!(lib::plan::LastResort: Clone, Debug, Eq, PartialEq, Serialize);
}

async fn report() {
let _: Option<lib::plan::LastResort> = any::<lib::report::status::ClusterStatus>().last_resort;
}

async fn review() {
}

async fn saved() {
}

async fn stack() {
let _: bool = any::<lib::stack::Backup>().compress;
let _: bool = any::<lib::stack::Pod>().is_user_explicit;
let _: Option<u32> = any::<lib::stack::ScheduledBackup>().keep_daily;
}

async fn value() {
let _: Option<i64> = any::<lib::value::options::Started>().user;
let _: Option<u64> = any::<lib::value::vitals::Performance>().watchers;
let _: BTreeMap<(String, String), u64> = any::<lib::value::vitals::Vitals>().refused;
}

async fn world() {
let _: Option<Timestamp> = any::<lib::world::observed::Event>().at;
let _: Option<bool> = any::<lib::world::observed::Evidence>().has_leader;
let _: Option<String> = any::<lib::world::observed::ForeignPod>().peer_urls;
implements!(lib::world::observed::ForeignPod: Clone, Debug, Default, Eq, PartialEq);
let _: BTreeSet<String> = any::<lib::world::observed::Former>().charts;
let _: Option<BTreeSet<String>> = any::<lib::world::observed::Former>().policies;
let _: BTreeSet<String> = any::<lib::world::observed::Former>().pvcs_without_fs_group;
let _: lib::world::observed::Lookup<Vec<Value>> = any::<lib::world::observed::Live>().limit_ranges;
let _: BTreeSet<String> = any::<lib::world::observed::Neighbours>().adopted;
let _: Option<lib::world::observed::ForeignPod> = any::<lib::world::observed::Pod>().foreign;
let _: Option<Timestamp> = any::<lib::world::observed::Pod>().exited_at;
let _: &str = any::<lib::world::observed::Prometheus>().kind;
}
