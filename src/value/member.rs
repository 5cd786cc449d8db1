//! etcd members, their statuses and alarms, and quorum arithmetic.

use std::{borrow::Cow, fmt, time::Duration};

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

mod problem;

pub use problem::MemberProblem;

/// An ID that etcd assigned to a member or cluster, printed as by `etcdctl`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(test, derive(Default))]
pub struct Id(pub u64);

/// At most 16 hexadecimal digits without padding, as in `etcdctl member list`.
impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:x}", self.0)
    }
}

impl std::str::FromStr for Id {
    type Err = std::num::ParseIntError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        u64::from_str_radix(text, 16).map(Id)
    }
}

impl Serialize for Id {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Id {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = Cow::<'de, str>::deserialize(deserializer)?;
        text.parse().map_err(serde::de::Error::custom)
    }
}

impl JsonSchema for Id {
    fn schema_name() -> Cow<'static, str> {
        "Id".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "description": "An ID that etcd assigned to a member or cluster, as printed by `etcdctl member list`.",
            "type": "string",
            "pattern": "^[0-9a-f]{1,16}$",
        })
    }
}

/// Whether a member votes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[cfg_attr(test, derive(Default))]
pub enum Role {
    /// Votes and counts for quorum.
    #[cfg_attr(test, default)]
    Voter,
    /// Receives the log, but does not vote.
    Learner,
}

/// A member as etcd lists it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Member {
    /// The ID in the member list. It changes if the member is removed and added
    /// again.
    pub id: Id,
    /// Empty until the member has started and published its name.
    pub name: String,
    /// The member's peer URLs, which the tool uses to identify it.
    pub peer_urls: Vec<String>,
    /// The member's client URLs. Empty until the member has started.
    pub client_urls: Vec<String>,
    /// Voter or learner.
    pub role: Role,
}

/// The members of one cluster, as returned by one read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Membership {
    /// The cluster ID.
    pub cluster_id: Id,
    /// Every member, sorted by peer URL.
    pub members: Vec<Member>,
}

/// Returns true if two peer URLs have the same host and port, and so identify the same member.
///
/// The scheme is ignored, because it changes when TLS is switched on or off. Short DNS names match their longer forms:
/// `orders-0.orders-peer` matches `orders-0.orders-peer.etcd.svc`.
pub fn same_address(one: &str, other: &str) -> bool {
    let parts = |url: &'_ str| {
        let address = url.split_once("://").map_or(url, |(_, address)| address);
        let (host, port) = address.rsplit_once(':').unwrap_or((address, ""));
        (host.to_owned(), port.to_owned())
    };
    let (host, port) = parts(one);
    let (other_host, other_port) = parts(other);
    let is_short = |short: &str, long: &str| {
        short.contains('.') && long.strip_prefix(short).is_some_and(|rest| rest.starts_with('.'))
    };
    port == other_port && (host == other_host || is_short(&host, &other_host) || is_short(&other_host, &host))
}

impl Member {
    /// Returns true if one of the member's peer URLs has the same host and port as `peer_url`.
    pub fn is_at(&self, peer_url: &str) -> bool {
        self.peer_urls.iter().any(|url| same_address(url, peer_url))
    }
}

impl Membership {
    /// Finds the member with the same host and port as `peer_url`.
    pub fn at(&self, peer_url: &str) -> Option<&Member> {
        self.members.iter().find(|member| member.is_at(peer_url))
    }

    /// Returns the leader reported by the most voters in `statuses`, and the number of voters that report it.
    pub fn most_named<'a>(&self, statuses: impl Iterator<Item = &'a Status> + Clone) -> Option<(Id, usize)> {
        let votes = |id: Id| {
            let voters = statuses.clone().filter(|status| status.role == Role::Voter);
            voters.filter(|status| status.leader == id).count()
        };
        let voters = self.members.iter().filter(|member| member.role == Role::Voter);
        let named = voters.map(|member| (member.id, votes(member.id))).filter(|(_, votes)| *votes > 0);
        named.max_by_key(|(_, votes)| *votes)
    }

    /// Whether a member has this ID.
    pub fn contains(&self, id: Id) -> bool {
        self.members.iter().any(|member| member.id == id)
    }

    /// Returns the number of voting members.
    pub fn voters(&self) -> usize {
        self.members.iter().filter(|member| member.role == Role::Voter).count()
    }

    /// Returns true if `status` is from a voter that has not yet applied Raft index `due`. Callers pass the index that
    /// was committed [`KEEPS_UP`] earlier. Learners never count as lagging, because no write waits for them.
    pub fn lags(&self, status: &Status, due: u64) -> bool {
        let votes = |member: &Member| member.id == status.member_id && member.role == Role::Voter;
        status.raft_applied_index < due && self.members.iter().any(votes)
    }
}

/// How long a voter may take to apply a committed entry before it counts as lagging.
///
/// If the quorum needs a lagging voter, every write waits for that voter to catch up. The limit is a duration, because
/// an entry count says little about the delay. 100 small entries arrive at once, but 100 large entries can take minutes
/// over a slow connection.
pub const KEEPS_UP: Duration = Duration::from_secs(2);

/// Returns the highest commit index in `statuses`, or 0 if there are none.
pub fn committed<'a>(statuses: impl IntoIterator<Item = &'a Status>) -> u64 {
    statuses.into_iter().map(|status| status.raft_index).max().unwrap_or(0)
}

/// A member's own status (`Maintenance.Status`).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(Default))]
pub struct Status {
    /// The ID of the member's cluster.
    pub cluster_id: Id,
    /// The member's ID.
    pub member_id: Id,
    /// The leader's ID according to this member, or zero if it has no leader.
    pub leader: Id,
    /// Whether the member is a voter or a learner.
    pub role: Role,
    /// The version of the etcd binary, such as `3.6.16`.
    pub version: String,
    /// The version of the storage format, such as `3.6.0`. Empty before etcd 3.6.
    pub storage_version: String,
    /// The version that the cluster is being downgraded to.
    pub downgrade: Option<String>,
    /// Size of the database file in bytes.
    pub db_size: i64,
    /// The number of bytes in use in the database file.
    pub db_size_in_use: i64,
    /// Quota in bytes as the member reports it; zero before etcd 3.6.
    pub db_size_quota: i64,
    /// The member's Raft commit index.
    pub raft_index: u64,
    /// The index of the last Raft entry that the member has applied.
    pub raft_applied_index: u64,
    /// The election term.
    pub raft_term: u64,
    /// The latest revision of the member's key-value store.
    pub revision: i64,
    /// The errors that the member reports, such as `etcdserver: no leader`.
    pub errors: Vec<String>,
}

impl Status {
    /// Returns true if the status lists an active alarm. Every member lists the alarms of the whole cluster.
    pub fn repeats_alarms(&self) -> bool {
        self.errors.iter().any(|error| is_alarm(error))
    }

    /// Removes NOSPACE alarms from `errors`.
    pub fn forget_alarms_of_space(&mut self) {
        self.errors.retain(|error| !error.contains("alarm:NOSPACE"));
    }
}

fn is_alarm(error: &str) -> bool {
    error.contains("alarm:")
}

/// The hash of a member's data up to a revision.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DataHash {
    /// The hash, which is the same on members that have the same data.
    pub hash: u32,
    /// The compaction revision. Two hashes are only comparable if their compaction revisions match.
    pub compacted: i64,
}

/// An active alarm.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Alarm {
    /// The member that raised the alarm.
    pub member_id: Id,
    /// `NOSPACE`, `CORRUPT`, or the number of an alarm that the tool does not
    /// know.
    pub name: String,
}

impl Alarm {
    /// Returns true for a NOSPACE alarm, which means that a database has reached its quota.
    pub fn is_of_space(&self) -> bool {
        self.name == "NOSPACE"
    }

    /// Describes the alarm for the user, identifying the member by its ID.
    pub fn describe(&self) -> String {
        self.on(&format!("member {}", self.member_id))
    }

    /// Describes the alarm for the user. `members` names the members that raised it.
    pub fn on(&self, members: &str) -> String {
        let means =
            if self.is_of_space() { ": etcd refuses every write until the alarm is cleared" } else { "" };
        format!("{} alarm on {members}{means}", self.name)
    }

    /// Returns true for a CORRUPT alarm, which etcd raises when a member's data differs from its peers'.
    pub fn is_of_corruption(&self) -> bool {
        self.name == "CORRUPT"
    }
}

/// Returns the quorum size: more than half of the voters.
pub fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

/// Returns how many voters can fail without the cluster losing quorum.
pub fn can_lose(voters: usize) -> usize {
    voters.saturating_sub(quorum(voters))
}

/// Checks whether it is safe to remove a voter. If not, the error is the number of healthy voters required.
///
/// Removing a healthy voter requires all voters to be healthy. Removing an unhealthy voter requires a quorum of healthy
/// voters, and those voters are still a quorum after the removal. The last voter can never be removed.
pub fn removal_needs(voters: usize, healthy: usize, target_is_healthy: bool) -> Result<(), usize> {
    let needs = match voters {
        0 | 1 => 2,
        _ if target_is_healthy => voters,
        _ => quorum(voters),
    };
    if healthy >= needs { Ok(()) } else { Err(needs) }
}

impl DataHash {
    /// Returns true if two hashes taken at the same revision prove that the data differs. Hashes with different
    /// compaction revisions prove nothing.
    pub(crate) fn contradicts(self, other: DataHash) -> bool {
        self.compacted == other.compacted && self.hash != other.hash
    }
}

/// The cluster settings that a snapshot records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Contents {
    /// The minor version of the storage format. `None` for etcd 3.5, which does not record it.
    pub format: Option<u16>,
    /// The minor version that the cluster was being downgraded to.
    pub downgrade: Option<u16>,
    /// Whether auth is enabled.
    pub has_auth: bool,
}

/// Where members keep their data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DataPlace {
    /// The name of the PVC template, or `None` if the members have no PVCs.
    #[serde(rename = "claim")]
    pub pvc_template: Option<String>,
    /// The original data directory on each volume, before any restore.
    #[serde(rename = "folder")]
    pub data_dir: String,
    /// The WAL directory that belongs to `data_dir`, or `None` if the WAL is in its default location.
    #[serde(rename = "log", default, skip_serializing_if = "Option::is_none")]
    pub wal_dir: Option<String>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quorum_is_a_majority_and_fault_tolerance_is_the_remainder() {
        let table: Vec<(usize, usize)> = (1..=7).map(|n| (quorum(n), can_lose(n))).collect();
        assert_eq!(table, [(1, 0), (2, 0), (2, 1), (3, 1), (3, 2), (4, 2), (4, 3)]);
    }

    #[test]
    fn an_unhealthy_voter_can_be_removed_while_the_healthy_ones_are_a_quorum() {
        let may = |voters: usize, dead: usize| removal_needs(voters, voters - dead, false).is_ok();
        let table: Vec<(usize, usize)> = (1..=7)
            .flat_map(|voters| (1..=voters).map(move |dead| (voters, dead)))
            .filter(|(voters, dead)| may(*voters, *dead))
            .collect();
        let expected = [(3, 1), (4, 1), (5, 1), (5, 2), (6, 1), (6, 2), (7, 1), (7, 2), (7, 3)];
        assert_eq!(table, expected);
        assert!(table.iter().all(|(voters, dead)| voters - dead >= quorum(voters - 1)));
    }

    #[test]
    fn healthy_voter_can_be_removed_only_if_all_are_healthy_and_it_is_not_the_last() {
        for voters in 2..=7 {
            assert_eq!(removal_needs(voters, voters, true), Ok(()));
            assert_eq!(removal_needs(voters, voters - 1, true), Err(voters));
        }
        assert_eq!(removal_needs(1, 1, true), Err(2));
        assert_eq!(removal_needs(1, 0, false), Err(2));
    }

    #[test]
    fn peer_urls_match_across_schemes_and_short_host_names() {
        let url = "https://orders-0.orders-peer.etcd.svc:2380";
        let same =
            ["http://orders-0.orders-peer:2380", "http://orders-0.orders-peer.etcd.svc.cluster.local:2380"];
        assert!(same.iter().all(|other| same_address(url, other) && same_address(other, url)));
        let others = [
            "https://orders-0.orders-peer.etcd.svc:2381",
            "https://orders-0.orders-peer.other.svc:2380",
            "https://orders-0.orders:2380",
            "https://orders-0:2380",
        ];
        assert!(!others.iter().any(|other| same_address(url, other) || same_address(other, url)));
    }

    #[test]
    fn an_id_can_be_parsed_from_its_printed_form() {
        let id = Id(0x00ab_cdef_0123_4567);
        assert_eq!(id.to_string(), "abcdef01234567");
        assert_eq!("abcdef01234567".parse(), Ok(id));
    }
}
