//! Corrects peer URLs that do not use the pod's DNS name, such as `localhost`, a pod IP or a per-member
//! Service.
//!
//! A member with such a URL is matched to the pod that reports its member ID. The plan updates the peer URLs first, and
//! its remaining steps assume the corrected URLs.

use std::borrow::Cow;

use serde_json::{Value, json};

use super::is_adoption_unstarted;
use crate::{
    desired::Desired,
    plan::{Action, Step},
    value::{
        command::Command,
        member::Member,
        message::{Message, message},
        object::selects,
        options::{Refusal, port_of},
    },
    world::{
        observed::{Live, Lookup, Members, Observed},
        roster::{MemberFacts, Roster},
    },
};

/// Returns the members whose peer URL needs correcting, each paired with the roster entry of its pod.
fn misaddressed_members<'a>(
    desired: &Desired,
    roster: &'a Roster<'a>,
) -> Vec<(&'a MemberFacts<'a>, &'a Member)> {
    let cluster = roster.etcd_state.map(|etcd_state| etcd_state.membership.cluster_id);
    let in_pod = |member: &'a Member| {
        let reports_member_id = |facts: &&MemberFacts<'_>| {
            facts
                .response()
                .is_some_and(|status| status.member_id == member.id && Some(status.cluster_id) == cluster)
        };
        let facts = roster.members().filter(|facts| facts.listed.is_none()).find(reports_member_id)?;
        (port_of(member.peer_urls.first()?)? == desired.names.ports.peer).then_some((facts, member))
    };
    roster.unknown().filter_map(in_pod).collect()
}

fn has_tls(member: &Member) -> bool {
    member.peer_urls.iter().any(|url| url.starts_with("https:"))
}

/// Returns the peer URL with the pod's DNS name and the member's current scheme.
fn pod_peer_url(desired: &Desired, ordinal: usize, member: &Member) -> String {
    let [plain, tls] = desired.names.both_peer_urls(ordinal);
    if has_tls(member) { tls } else { plain }
}

/// Refuses to correct the peer URLs if the other members might not be able to connect to the new ones.
pub fn refusal(desired: &Desired, observed: &Observed, roster: &Roster<'_>) -> Option<Refusal> {
    if roster.voters() < 2 {
        return None;
    }
    let misaddressed = misaddressed_members(desired, roster);
    let (facts, member) = misaddressed.first()?;
    let names = &desired.names;
    let why = format!(
        "etcd lists {} at {}, which is not its pod's DNS name",
        facts.name,
        member.peer_urls.join(", ")
    );
    let service = names.peer_service();
    let namespace = &names.namespace;
    let spec = observed.live.object(&service).map(|found| &found.body["spec"]);
    // Without a quorum, the pods might not be Ready. The members must still be able to resolve each other's names.
    let resolves = |spec: &&Value| {
        spec["publishNotReadyAddresses"] == true && selects(&spec["selector"], &names.selector())
    };
    if spec.filter(resolves).is_none() {
        let name = &service.name;
        let port = names.ports.peer;
        let kubectl = Command::kubectl(["--namespace", namespace]);
        let create = kubectl.clone().args(["create", "service", "clusterip", name, "--clusterip=None"]);
        let create = spec.is_none().then(|| create.arg(format!("--tcp={port}")));
        let add = |field: &str, value: Value| json!({ "op": "add", "path": format!("/spec/{field}"), "value": value });
        let patch =
            json!([add("selector", json!(names.selector())), add("publishNotReadyAddresses", json!(true))]);
        let patch = kubectl.args(["patch", "service", name, "--type=json", "--patch"]).arg(patch);
        let commands = Message::join(create.into_iter().chain([patch]), ", then ");
        return Some(Refusal {
            why: format!(
                "{why}. For that DNS name to resolve, Service `{name}` must select all of the pods and \
                 set `publishNotReadyAddresses`"
            ),
            help: message!("run {commands}. That restarts nothing", commands),
        });
    }
    let update = |(facts, member): &(&MemberFacts<'_>, &Member)| {
        let url = pod_peer_url(desired, facts.ordinal, member);
        Command::fixed("etcdctl member update").arg(member.id).args(["--peer-urls", &url])
    };
    misaddressed.iter().any(|(_, member)| has_tls(member)).then(|| Refusal {
        why: format!("{why}, and its certificate may not be valid for that name"),
        help: message!(
            "give the members certificates that are valid for their pods' DNS names, then run these \
             commands one at a time: {commands}",
            commands = Message::join(misaddressed.iter().map(update), ", ")
        ),
    })
}

/// Returns `observed` with the peer URLs corrected, or unchanged if correcting them is unnecessary or unsafe.
pub fn with_corrected_peer_urls<'a>(desired: &Desired, observed: Cow<'a, Observed>) -> Cow<'a, Observed> {
    if observed.live.previous_owner.found().is_none() || !is_adoption_unstarted(desired, &observed.live) {
        return observed;
    }
    let roster = Roster::of(&desired.names, &observed);
    let misaddressed = misaddressed_members(desired, &roster);
    if misaddressed.is_empty() || refusal(desired, &observed, &roster).is_some() {
        return observed;
    }
    let mut changed = Observed::clone(&observed);
    if let (Members::Read(etcd_state), Lookup::Found(owner)) =
        (&mut changed.members, &mut changed.live.previous_owner)
    {
        for (facts, member) in misaddressed {
            owner.listed_elsewhere.insert(facts.name.clone(), member.peer_urls.join(", "));
            for listed in etcd_state.membership.members.iter_mut().filter(|listed| listed.id == member.id) {
                listed.peer_urls = vec![pod_peer_url(desired, facts.ordinal, member)];
            }
        }
    }
    Cow::Owned(changed)
}

/// Returns the steps that give etcd the peer URLs chosen by `with_corrected_peer_urls`.
pub fn update_peer_url_steps(live: &Live, roster: &Roster<'_>) -> Vec<Step> {
    let step = |facts: &MemberFacts<'_>| {
        let before = live.previous_owner.found()?.listed_elsewhere.get(&facts.name)?;
        let name = facts.name.clone();
        let peer_urls = facts.listed?.peer_urls.clone();
        let title = format!("change the peer URL of {name} from {before} to its pod's DNS name");
        Some(Step::new(title, vec![Action::SetPeerUrls { name, peer_urls }]))
    };
    roster.members().filter_map(step).collect()
}
