//! Queries the members for their status, member list, alarms, users and TLS handshake details.

use std::{collections::BTreeMap, time::Duration};

use futures::{FutureExt as _, future::join_all};

use crate::{
    clients::{
        etcd,
        kubernetes::{self, Reader},
        tunnel::{self, Operator},
    },
    desired::{Desired, Names},
    stack::{ClientTls, Stack},
    value::{
        access::Auth,
        certificate::{Handshake, Side},
        member::{Alarm, Id, KEEPS_UP, Membership, Role, Status, committed, quorum},
        version::Version,
    },
    world::{
        observed::{
            Damage, EtcdState, Fetched, Handshakes, IdentityMismatch, Journal, Lookup, Members, Observed,
            Pod, each_once,
        },
        rules::damage::{self, Responder},
    },
};

/// The etcd clients, keyed by member name.
pub type Clients = BTreeMap<String, etcd::Client>;

/// Returns the client of a voter, preferring a follower to the leader. Returns `None` without a quorum.
pub fn preferred_voter_client<'a>(observed: &Observed, clients: &'a Clients) -> Option<&'a etcd::Client> {
    let Members::Read(etcd_state) = &observed.members else { return None };
    let responses = etcd_state
        .statuses
        .iter()
        .filter_map(|(name, status)| Some((clients.get(name)?, status.as_ref().ok()?)));
    let voters = responses
        .filter(|(_, status)| etcd_state.linearizable && status.role == Role::Voter && status.leader.0 != 0);
    Some(voters.min_by_key(|(_, status)| status.leader == status.member_id)?.0)
}

/// Reads etcd's users and roles from a voter. Skips the read if auth is irrelevant to this stack, or if there is no
/// quorum.
pub async fn auth(
    Observed { members, live, .. }: &Observed,
    clients: &Clients,
    stack: &Stack,
) -> Fetched<Auth> {
    let Members::Read(etcd_state) = members else { return Fetched::NotRead };
    let manages_auth = live.journal.found().is_some_and(|journal| journal.manages_auth());
    // The auth setting determines whether a cluster can be adopted, and adoption preserves that setting.
    let is_adopted = !live.previous_owner.is_absent() || !stack.inherited.is_nothing();
    // The auth setting also determines whether members may stop verifying client certificates.
    let lacks_mutual_tls = stack.tls.clients != ClientTls::Mutual;
    // Someone might have enabled auth by hand, or restored data that has auth enabled. etcd could then reject the
    // certificates in `tls.users`.
    let has_users = stack.auth.is_some() || !stack.tls.users.is_empty();
    if !etcd_state.linearizable || !(has_users || manages_auth || is_adopted || lacks_mutual_tls) {
        return Fetched::NotRead;
    }
    let is_voter = |name: &&String| {
        let status = etcd_state.statuses.get(*name).and_then(|status| status.as_ref().ok());
        status.is_some_and(|status| status.role == Role::Voter)
    };
    let is_old = has_member_before_3_5(etcd_state, !stack.inherited.is_nothing());
    let mut reason = "no voter could be asked".to_owned();
    for client in clients.keys().filter(is_voter).filter_map(|name| clients.get(name)) {
        match if is_old { client.auth_before_3_5().await } else { client.auth().await } {
            Ok(auth) => return Fetched::Found(auth),
            Err(error) => reason = error.to_string(),
        }
    }
    Fetched::Failed(reason)
}

/// Returns true if any member might run etcd 3.4 or older. In an adopted cluster, we assume that an unresponsive
/// member might. A newer image in its pod proves nothing, because the image can still be rolled back.
fn has_member_before_3_5(etcd_state: &EtcdState, is_adopted: bool) -> bool {
    let reported = etcd_state.versions();
    // etcd 3.4 cannot be in the same cluster as 3.6 or later.
    if reported.iter().any(|version| version.minor > 5) {
        return false;
    }
    (is_adopted && etcd_state.has_unresponsive_member()) || reported.into_iter().any(Version::is_before_3_5)
}

/// TLS handshake results, each with the member's name and the side (client or peer) that was probed.
pub type HandshakeResults = Vec<(String, Side, Handshake)>;

pub fn add_handshakes(handshakes: &mut Handshakes, said: HandshakeResults) {
    for (name, side, said) in said {
        handshakes.entry(name).or_default().insert(side, said);
    }
}

/// Probes every pod's peer port concurrently to find out which CAs it has loaded.
pub async fn probe_peer_ports(reader: &Reader, names: &Names, pods: &Lookup<Vec<Pod>>) -> HandshakeResults {
    let Some(pods) = pods.found().filter(|pods| !pods.is_empty()) else { return HandshakeResults::new() };
    let credentials = reader.credentials_in(names, &names.peer_secret()).await;
    let asked = pods.iter().map(async |pod| {
        let said = tunnel::said_to_peers(reader, names, pod, credentials.found()).await?;
        Some((pod.name.clone(), Side::Peer, said))
    });
    join_all(asked).await.into_iter().flatten().collect()
}

/// The results of querying every pod's client port.
pub struct ClientResponses {
    pub members: Members,
    pub said: HandshakeResults,
    /// Clients that later requests can reuse.
    pub clients: Clients,
    pub identity_mismatches: BTreeMap<String, IdentityMismatch>,
}

/// Queries every pod's client port concurrently for its status, member list and loaded CAs.
pub async fn query_client_ports(
    reader: &Reader,
    desired: &Desired,
    pods: impl Future<Output = Result<Lookup<Vec<Pod>>, kubernetes::Error>>,
    journal: impl Future<Output = Option<Journal>>,
) -> ClientResponses {
    let running = if desired.stack.hibernate { 0 } else { desired.stack.members.into() };
    let early =
        Vec::from_iter((0..running).map(|ordinal| tunnel::dial_early(reader, &desired.names, ordinal)));
    let pods = pods.shared();
    let found = pods.clone().map(|pods| pods.ok().and_then(|pods| pods.found().cloned()).unwrap_or_default());
    let operator = read_operator_login(reader, &desired.names, found).await;
    let without_responses = |members: Members| ClientResponses {
        members,
        said: Vec::new(),
        clients: Clients::new(),
        identity_mismatches: BTreeMap::new(),
    };
    let pods = match pods.await {
        Ok(Lookup::Found(pods)) if pods.is_empty() => return without_responses(Members::NotRunning),
        Ok(Lookup::Found(pods)) => pods,
        Ok(Lookup::Absent) => return without_responses(Members::NotRunning),
        Ok(Lookup::Failed(reason)) => return without_responses(Members::Failed(reason)),
        Err(error) => return without_responses(Members::Failed(error.to_string())),
    };
    let operator = match operator {
        Ok(operator) => operator,
        Err(reason) => return without_responses(Members::Failed(reason)),
    };
    let known = pods.iter().filter_map(|pod| Some((desired.names.ordinal_named(&pod.name)?, pod)));
    let known: Vec<(usize, &Pod)> = known.collect();
    let client = |(ordinal, pod): &(usize, &Pod)| {
        let early = early.get(*ordinal).cloned().flatten();
        (*ordinal, tunnel::client_with_early_dial(reader, &desired.names, *ordinal, pod, &operator, early))
    };
    let clients: Vec<_> = known.iter().map(client).collect();
    let ask_all = || join_all(clients.iter().map(|(ordinal, client)| query_member(*ordinal, client)));
    let began = tokio::time::Instant::now();
    let (mut responses, journal) = tokio::join!(ask_all(), journal);
    let mut identity_mismatches = reject_mismatched_members(&mut responses, &desired.names, journal.as_ref());
    while began.elapsed() < ELECTION_TIMEOUT && is_electing(&responses) {
        tokio::time::sleep(Duration::from_millis(250)).await;
        responses = ask_all().await;
        identity_mismatches = reject_mismatched_members(&mut responses, &desired.names, journal.as_ref());
    }
    let alarms = read_alarms(&clients, &responses).await;
    let said =
        clients.iter().zip(&responses).zip(&known).map(async |(((ordinal, client), response), (_, pod))| {
            let said = match (client, &response.status) {
                (Ok(client), Ok(_)) => tunnel::heard(client),
                // The member may have rejected our certificate, so probe the handshake separately.
                _ => {
                    let credentials = operator.credentials.as_ref();
                    tunnel::said(reader, &desired.names, pod, Side::Client, credentials).await?
                }
            };
            Some((desired.names.member(*ordinal), Side::Client, said))
        });
    let said = join_all(said).await.into_iter().flatten().collect();
    let mut members = combine_responses(desired, responses, alarms);
    let named = |(ordinal, client): (usize, Result<etcd::Client, etcd::Error>)| {
        Some((desired.names.member(ordinal), client.ok()?))
    };
    let clients = clients.into_iter().filter_map(named).collect();
    if let Members::Read(etcd_state) = &mut members {
        wait_for_lagging_voters(etcd_state, &clients).await;
        etcd_state.damage = find_damage(etcd_state, &clients).await;
    }
    ClientResponses { members, said, clients, identity_mismatches }
}

/// Creates a client for each pod, without connecting yet.
pub async fn connect(reader: &Reader, names: &Names, pods: &[Pod]) -> Result<Clients, String> {
    let operator = read_operator_login(reader, names, async { pods.to_vec() }).await?;
    let client = |pod: &Pod| {
        let client = tunnel::client(reader, names, names.ordinal_named(&pod.name)?, pod, &operator);
        Some((pod.name.clone(), client.ok()?))
    };
    Ok(pods.iter().filter_map(client).collect())
}

/// Reads the credentials for logging in to the pods. The Secrets are fetched concurrently with `pods`.
async fn read_operator_login(
    reader: &Reader,
    names: &Names,
    pods: impl Future<Output = Vec<Pod>>,
) -> Result<Operator, String> {
    let (pods, credentials, password) =
        tokio::join!(pods, reader.credentials(names), reader.root_password(names));
    let is_plain = |pod: &Pod| pod.plain.contains(&Side::Client);
    let credentials = match credentials {
        Lookup::Found(credentials) => Some(credentials),
        Lookup::Absent if pods.iter().all(is_plain) => None,
        Lookup::Absent => return Err(format!("`{}` does not exist", names.operator_secret())),
        Lookup::Failed(reason) => return Err(reason),
    };
    match password {
        Err(reason) if pods.iter().any(is_plain) => Err(reason),
        password => Ok(Operator { credentials, password: password.unwrap_or_default() }),
    }
}

/// Polls lagging voters until they have applied the committed entries or time out. On a cluster without
/// writes, this makes no requests.
async fn wait_for_lagging_voters(etcd_state: &mut EtcdState, clients: &Clients) {
    let EtcdState { membership, statuses, due, .. } = etcd_state;
    let membership = &*membership;
    let due = *due;
    let again = statuses.iter_mut().map(|(name, status)| {
        let client = clients.get(name);
        let catch_up = async move {
            let mut ticks = tokio::time::interval(Duration::from_millis(100));
            while let Some(client) = client
                && status.as_ref().is_ok_and(|status| membership.lags(status, due))
            {
                // The first tick is immediate.
                ticks.tick().await;
                *status = client.status().await.map_err(|error| error.to_string());
            }
        };
        tokio::time::timeout(KEEPS_UP, catch_up)
    });
    join_all(again).await;
}

struct MemberResponse {
    ordinal: usize,
    status: Result<Status, String>,
    list: Result<MemberList, String>,
}

#[derive(Clone)]
struct MemberList {
    membership: Membership,
    /// Whether a quorum confirmed the list. Otherwise it may be stale.
    linearizable: bool,
}

/// Finds the pods that report a different identity than the journal records, and replaces their responses with
/// errors. Returns the mismatches by member name.
fn reject_mismatched_members(
    responses: &mut [MemberResponse],
    names: &Names,
    journal: Option<&Journal>,
) -> BTreeMap<String, IdentityMismatch> {
    // If an entirely different cluster has replaced the recorded one, the fault could lie with the journal rather
    // than the pods. Keep the responses, and let the plan report the conflict.
    let is_successor = |response: &MemberResponse| {
        let (Ok(status), Ok(MemberList { membership, .. })) = (&response.status, &response.list) else {
            return true;
        };
        journal.is_some_and(|journal| journal.cluster_id != Some(status.cluster_id))
            && membership
                .at(&names.peer_url(response.ordinal))
                .is_some_and(|listed| listed.id == status.member_id)
    };
    let has_majority =
        2 * responses.iter().filter(|response| response.status.is_ok()).count() > responses.len();
    let journal = if has_majority && responses.iter().all(is_successor) { None } else { journal };
    let identified = responses.iter_mut().filter_map(|response| {
        let name = names.member(response.ordinal);
        let mismatch = IdentityMismatch::detect(&name, response.status.as_ref().ok()?, journal?)?;
        let why = format!("its pod runs on {mismatch}");
        response.status = Err(why.clone());
        response.list = Err(why);
        Some((name, mismatch))
    });
    identified.collect()
}

/// How long to wait for the members to agree on a leader before accepting their responses as they are.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(3);

/// Returns true if an election may be in progress: a quorum of voters responded, but they do not agree on a
/// leader or none returned a linearizable member list.
fn is_electing(responses: &[MemberResponse]) -> bool {
    let statuses = responses.iter().flat_map(|response| &response.status);
    let leaders: Vec<Id> =
        statuses.filter(|status| status.role == Role::Voter).map(|status| status.leader).collect();
    let lists = || responses.iter().flat_map(|response| &response.list);
    let agree = leaders.iter().all(|leader| leader.0 != 0 && *leader == leaders[0]);
    lists().any(|list| leaders.len() >= quorum(list.membership.voters()))
        && !(agree && lists().any(|list| list.linearizable))
}

async fn query_member(ordinal: usize, client: &Result<etcd::Client, etcd::Error>) -> MemberResponse {
    let client = match client {
        Ok(client) => client,
        Err(error) => {
            return MemberResponse { ordinal, status: Err(error.to_string()), list: Err(error.to_string()) };
        }
    };
    let (status, list) = client.status_and_members().await;
    let list = match (&status, list) {
        (_, Ok(membership)) => Ok(MemberList { membership, linearizable: true }),
        // Both requests failed, so there is no point in trying a non-linearizable read.
        (Err(_), Err(error)) => Err(error),
        (Ok(_), Err(_)) => {
            client.members(false).await.map(|membership| MemberList { membership, linearizable: false })
        }
    };
    let describe = |error: etcd::Error| error.to_string();
    MemberResponse { ordinal, status: status.map_err(describe), list: list.map_err(describe) }
}

/// Returns the active alarms. Listing alarms writes an entry to the Raft log, so we only do it if a member's
/// status mentions an alarm.
async fn read_alarms(
    clients: &[(usize, Result<etcd::Client, etcd::Error>)],
    responses: &[MemberResponse],
) -> Result<Vec<Alarm>, String> {
    let mut statuses = responses.iter().filter_map(|response| response.status.as_ref().ok());
    if !statuses.any(Status::repeats_alarms) {
        return Ok(Vec::new());
    }
    let ours = clients.iter().zip(responses).filter(|(_, response)| response.status.is_ok());
    let asked = ours.filter_map(|((_, client), _)| client.as_ref().ok()).map(etcd::Client::alarms);
    let mut results = join_all(asked).await.into_iter();
    results.find_map(Result::ok).ok_or_else(|| "alarms cannot be read".to_owned())
}

/// Compares the voters' data, if an alarm calls for that.
async fn find_damage(etcd_state: &EtcdState, clients: &Clients) -> Damage {
    if !damage::is_suspected(&etcd_state.alarms, |id| etcd_state.membership.contains(id)) {
        return Damage::NotCompared;
    }
    let responders = etcd_state.statuses.iter().map(async |(name, status)| {
        let voter = status.as_ref().ok().filter(|status| status.role == Role::Voter)?;
        let hash = clients.get(name)?.hash_after_alarms().await.ok();
        Some(Responder { id: voter.member_id, leader: voter.leader, hash })
    });
    let responders = Vec::from_iter(join_all(responders).await.into_iter().flatten());
    damage::compare(&responders, etcd_state.membership.voters())
}

/// Combines the members' responses, preferring a linearizable member list.
fn combine_responses(
    desired: &Desired,
    responses: Vec<MemberResponse>,
    alarms: Result<Vec<Alarm>, String>,
) -> Members {
    let confirmed =
        responses.iter().find_map(|response| response.list.as_ref().ok().filter(|list| list.linearizable));
    let any = confirmed.or_else(|| responses.iter().find_map(|response| response.list.as_ref().ok()));
    let Some(MemberList { membership, linearizable }) = any.cloned() else {
        let reason =
            |response: MemberResponse| Some((desired.names.member(response.ordinal), response.list.err()?));
        return Members::Failed(each_once(responses.into_iter().filter_map(reason).collect()));
    };
    // Listing alarms needs a quorum, so a failure is expected if the member list was not linearizable.
    let alarms = match (alarms, linearizable) {
        (Ok(alarms), _) => alarms,
        (Err(_), false) => Vec::new(),
        (Err(reason), true) => return Members::Failed(reason),
    };
    let statuses: BTreeMap<String, Result<Status, String>> = responses
        .into_iter()
        .map(|response| (desired.names.member(response.ordinal), response.status))
        .collect();
    let due = committed(statuses.values().flatten());
    let auth = Fetched::NotRead;
    let metrics = BTreeMap::new();
    Members::Read(EtcdState {
        membership,
        linearizable,
        statuses,
        alarms,
        damage: Damage::NotCompared,
        due,
        auth,
        metrics,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    use ListRead::{Confirmed, Local};

    #[derive(Clone, Copy, PartialEq, Eq)]
    enum ListRead {
        Confirmed,
        Local,
    }

    /// Builds the response of a voter in a three-member cluster.
    fn voter_response(leader: u64, read: ListRead) -> MemberResponse {
        let status = Status { cluster_id: Id(9), member_id: Id(1), leader: Id(leader), ..Status::default() };
        let voter = |id| json!({ "id": Id(id), "name": "a", "peer_urls": [], "client_urls": [], "role": Role::Voter });
        let list = json!({ "cluster_id": Id(9), "members": [voter(1), voter(2), voter(3)] });
        let membership = serde_json::from_value(list).unwrap();
        let list = Ok(MemberList { membership, linearizable: read == Confirmed });
        MemberResponse { ordinal: 0, status: Ok(status), list }
    }

    #[test]
    fn unresponsive_member_of_adopted_cluster_may_be_older_than_the_others() {
        struct Cluster {
            is_adopted: bool,
        }
        let may_be_old = |versions: [Option<&str>; 3], Cluster { is_adopted }| {
            let MemberResponse { status, list, .. } = voter_response(1, Confirmed);
            let status = |(version, id): (Option<&str>, u64)| {
                let version = version.ok_or_else(String::new)?.to_owned();
                Ok(Status { version, member_id: Id(id), ..status.clone()? })
            };
            let statuses = versions.into_iter().zip(1..).map(status);
            let etcd_state = EtcdState {
                membership: list.unwrap().membership,
                linearizable: true,
                statuses: ["a", "b", "c"].map(str::to_owned).into_iter().zip(statuses).collect(),
                alarms: Vec::new(),
                damage: Damage::NotCompared,
                due: Default::default(),
                auth: Fetched::NotRead,
                metrics: BTreeMap::new(),
            };
            has_member_before_3_5(&etcd_state, is_adopted)
        };
        let [old, middle, new] = ["3.4.35", "3.5.35", "3.6.16"].map(Some);
        assert!(may_be_old([middle, middle, old], Cluster { is_adopted: false }));
        assert!(may_be_old([middle, middle, None], Cluster { is_adopted: true }));
        assert!(!may_be_old([middle, middle, None], Cluster { is_adopted: false }));
        assert!(!may_be_old([middle, middle, middle], Cluster { is_adopted: true }));
        assert!(!may_be_old([new, middle, None], Cluster { is_adopted: true }));
    }

    #[test]
    fn member_list_is_ignored_if_its_cluster_id_differs_from_the_journal() {
        let stack =
            crate::stack::parse_and_check("s.toml", "[stack]\nname = 's'\nnamespace = 'n'").unwrap().stack;
        let desired = crate::desired::desired(&stack);
        let mut responses =
            vec![voter_response(1, Confirmed), MemberResponse { ordinal: 1, ..voter_response(0, Local) }];
        responses[0].status.as_mut().unwrap().cluster_id = Id(7);
        let journal = Journal { cluster_id: Some(Id(9)), ..Journal::default() };
        let identity_mismatches = reject_mismatched_members(&mut responses, &desired.names, Some(&journal));
        assert_eq!(identity_mismatches, [("s-0".to_owned(), IdentityMismatch::Foreign(Id(7)))].into());
        let Members::Read(read) = combine_responses(&desired, responses, Ok(Vec::new())) else {
            panic!("s-1 answers")
        };
        assert!(!read.linearizable && read.statuses["s-0"].is_err());
    }

    #[test]
    fn an_election_is_waited_for_but_a_lost_quorum_is_not() {
        assert!(!is_electing(&[voter_response(1, Confirmed), voter_response(1, Confirmed)]));
        assert!(is_electing(&[voter_response(1, Confirmed), voter_response(2, Confirmed)]));
        assert!(is_electing(&[voter_response(0, Confirmed), voter_response(0, Confirmed)]));
        assert!(is_electing(&[voter_response(1, Local), voter_response(1, Local)]));
        assert!(!is_electing(&[voter_response(0, Local)]) && !is_electing(&[]));
    }
}
