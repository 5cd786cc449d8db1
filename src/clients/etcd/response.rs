//! Converts etcd's responses to the types in `value::member`.

use super::{Entry, Error, proto};
use crate::value::{
    member::{Alarm, Id, Member, Membership, Role, Status},
    url::without_login,
};

pub(super) fn parse_status(response: proto::StatusResponse) -> Result<Status, Error> {
    let header = require_header(response.header)?;
    Ok(Status {
        cluster_id: Id(header.cluster_id),
        member_id: Id(header.member_id),
        leader: Id(response.leader),
        role: role(response.is_learner),
        version: response.version,
        storage_version: response.storage_version,
        downgrade: response.downgrade_info.filter(|info| info.enabled).map(|info| info.target_version),
        db_size: response.db_size,
        db_size_in_use: response.db_size_in_use,
        db_size_quota: response.db_size_quota,
        raft_index: response.raft_index,
        // Members older than 3.4 do not report the applied index.
        raft_applied_index: if response.raft_applied_index == 0 {
            response.raft_index
        } else {
            response.raft_applied_index
        },
        raft_term: response.raft_term,
        revision: header.revision,
        errors: response.errors,
    })
}

pub(super) fn parse_membership(response: proto::MemberListResponse) -> Result<Membership, Error> {
    let mut members: Vec<Member> = response.members.into_iter().map(parse_member).collect();
    members.sort_by(|a, b| a.peer_urls.cmp(&b.peer_urls));
    Ok(Membership { cluster_id: Id(require_header(response.header)?.cluster_id), members })
}

fn parse_member(member: proto::Member) -> Member {
    let proto::Member { id, name, mut peer_urls, mut client_urls, is_learner } = member;
    peer_urls.iter_mut().chain(&mut client_urls).for_each(|url| *url = without_login(url));
    peer_urls.sort();
    client_urls.sort();
    Member { id: Id(id), name, peer_urls, client_urls, role: role(is_learner) }
}

pub(super) fn parse_alarms(response: proto::AlarmResponse) -> Vec<Alarm> {
    let mut alarms: Vec<Alarm> = response.alarms.into_iter().map(parse_alarm).collect();
    alarms.sort();
    alarms
}

/// Decodes an alarm record from etcd's database file.
pub(crate) fn decode_stored_alarm(bytes: &[u8]) -> Option<Alarm> {
    <proto::AlarmMember as prost::Message>::decode(bytes).ok().map(parse_alarm)
}

fn parse_alarm(alarm: proto::AlarmMember) -> Alarm {
    let proto::AlarmMember { member_id, alarm } = alarm;
    let name = match proto::AlarmType::try_from(alarm) {
        Ok(known) => known.as_str_name().to_owned(),
        Err(_) => alarm.to_string(),
    };
    Alarm { member_id: Id(member_id), name }
}

/// Converts an alarm name produced by [`parse_alarms`] back to its protobuf value.
pub(super) fn alarm_number(name: &str) -> Result<i32, Error> {
    let known = proto::AlarmType::from_str_name(name).map(i32::from);
    let unknown = || Error::Refused(format!("etcd has no alarm `{name}`"));
    known.or_else(|| name.parse().ok()).ok_or_else(unknown)
}

pub(super) fn added_member_id(response: proto::MemberAddResponse) -> Result<Id, Error> {
    response
        .member
        .map(|member| Id(member.id))
        .ok_or_else(|| Error::Ambiguous("etcd's response does not include the added member".to_owned()))
}

pub(super) fn first_entry(response: proto::RangeResponse) -> Option<Entry> {
    let proto::KeyValue { mod_revision, value, .. } = response.kvs.into_iter().next()?;
    Some(Entry { value, mod_revision })
}

pub(super) fn require_header(header: Option<proto::ResponseHeader>) -> Result<proto::ResponseHeader, Error> {
    header.ok_or_else(|| Error::Ambiguous("the answer has no header".to_owned()))
}

fn role(is_learner: bool) -> Role {
    if is_learner { Role::Learner } else { Role::Voter }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn members_are_sorted_by_peer_url() {
        let member = |id, url: &str, role| proto::Member {
            id,
            peer_urls: vec![url.to_owned()],
            is_learner: role == Role::Learner,
            ..Default::default()
        };
        let header = proto::ResponseHeader { cluster_id: 7, ..Default::default() };
        let members =
            vec![member(1, "https://b:2380", Role::Learner), member(2, "https://a:2380", Role::Voter)];
        let got = parse_membership(proto::MemberListResponse { header: Some(header), members }).unwrap();
        let wanted = |id, url: &str, role| Member {
            id: Id(id),
            name: String::new(),
            peer_urls: vec![url.to_owned()],
            client_urls: vec![],
            role,
        };
        let members =
            vec![wanted(2, "https://a:2380", Role::Voter), wanted(1, "https://b:2380", Role::Learner)];
        assert_eq!(got, Membership { cluster_id: Id(7), members });
    }

    #[test]
    fn an_unknown_alarm_keeps_its_number() {
        let raised = |alarm| proto::AlarmMember { member_id: 5, alarm };
        let response = proto::AlarmResponse { header: None, alarms: vec![raised(9), raised(2), raised(1)] };
        let names: Vec<String> = parse_alarms(response).into_iter().map(|alarm| alarm.name).collect();
        assert_eq!(names, ["9", "CORRUPT", "NOSPACE"]);
        let numbers: Vec<i32> = names.iter().map(|name| alarm_number(name).unwrap()).collect();
        assert_eq!(numbers, [9, 2, 1]);
        assert!(alarm_number("SMOKE").is_err());
    }
}
