//! A move: a new stack continues with the data of an etcd that runs elsewhere.
//!
//! ```text
//! trial · fence the source · restore with its revisions · a person stops the source · found from there
//! ```
//!
//! A client cannot silence etcd, so no member starts before that stop is confirmed. Until then the fence can be lifted.

use super::restore::{in_use, over_quota, unusable};
use crate::{
    desired::{Desired, moving_pod},
    plan::{Action, Blocked, Code, Command, Cost, Intent, MovePart, Restore, Step, model::given::Given},
    value::{
        member::Contents,
        quantity::{Quantity, count},
        source::{Moving, Phase, SourceReading, UNNAMED},
        version::Version,
    },
    world::{
        observed::{Intended, Journal, Live},
        rules::source::unfit,
    },
};

const BY_HAND: &str = "`etcdctl alarm disarm` at the source lifts the fence";

fn moving(live: &Live) -> Option<&Moving> {
    live.journal.found()?.moving.as_ref()
}

fn phase(live: &Live) -> Phase {
    moving(live).map_or(Phase::Open, |moving| moving.phase)
}

fn is_begun(live: &Live) -> bool {
    live.journal.found().and_then(Journal::unfinished).is_some_and(|run| run.intended.moves_in().is_some())
}

fn is_wanted(live: &Live, intent: &Intent) -> bool {
    intent.restore.as_ref().map_or(is_begun(live) && !intent.abandon, |asked| *asked == Restore::Moved)
}

/// Whether a plan has to ask the source.
pub fn is_about_source(live: &Live, intent: &Intent) -> bool {
    let is_over =
        phase(live) == Phase::Stopped || live.journal.found().is_some_and(|it| it.cluster_id.is_some());
    !is_over && intent.end.is_none() && (is_wanted(live, intent) || phase(live) > Phase::Open)
}

fn cannot(reason: impl Into<String>, help: impl Into<String>) -> Blocked {
    Blocked::because(Code::CannotMove, reason, help)
}

fn source(live: &Live) -> Result<&SourceReading, Blocked> {
    let help = "start it, and name it as for etcdctl, as a user with the role root: ETCDCTL_ENDPOINTS with every member, \
                ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY and ETCDCTL_USER. ESTACK_SOURCE_NAME is the name in its \
                certificates, if that is not the host";
    let read =
        live.source.as_ref().ok_or_else(|| cannot("the source was not asked", "plan against the cluster"))?;
    let otherwise = ". If it is gone for good, `--restore` the newest file of `moved/` in your snapshot folder into \
                     a stack with another name; that lacks any later change";
    let help = [help, if phase(live) > Phase::Open { otherwise } else { "" }].concat();
    read.as_ref().map_err(|why| cannot(format!("the source cannot be read: {why}"), help))
}

fn finish() -> Command {
    Command::apply(Intent { restore: Some(Restore::Moved), ..Intent::default() })
}

/// What takes the place of the usual plan: why there is no move, or the step that gives the source back.
pub fn instead(desired: &Desired, live: &Live, intent: &Intent) -> Option<Result<Step, Blocked>> {
    let has_data = in_use(desired, live).is_some();
    match phase(live) {
        Phase::Open if has_data && (is_begun(live) || !is_wanted(live, intent)) => None,
        Phase::Stopping if is_wanted(live, intent) && live.source == Some(Err(UNNAMED.to_owned())) => {
            Some(Err(cannot(
                format!("whether the source still runs is unknown: {UNNAMED}"),
                "set the ETCDCTL_ variables as when the move began, even if the source has stopped",
            )))
        }
        Phase::Stopping | Phase::Stopped if is_wanted(live, intent) => None,
        _ if is_wanted(live, intent) => check(desired, live, has_data).err().map(Err),
        Phase::Open if !is_begun(live) || intent.restore.is_some() => None,
        Phase::Stopped => Some(Err(cannot(
            "the move can no longer be given up: the source has stopped, and a member may have started here",
            format!("finish it with {}. Or destroy this stack first; then {BY_HAND}", finish()),
        ))),
        _ if intent.restore.is_some() || intent.scope.is_some() => {
            Some(Err(cannot("a move is unfinished", way_on(live).unwrap_or_default())))
        }
        Phase::Open => {
            Some(Ok(Step::new("give up the move; the source was not fenced", vec![Action::GiveSourceBack])))
        }
        Phase::Fenced | Phase::Stopping => Some(source(live).map(|_| {
            let title =
                "lift the fence: the source accepts writes again. This stack's objects and its PVC stay";
            Step::new(title, vec![Action::GiveSourceBack])
        })),
    }
}

fn check(desired: &Desired, live: &Live, has_data: bool) -> Result<(), Blocked> {
    if has_data || moving(live).is_none() && live.claims.found().is_some_and(|all| !all.is_empty()) {
        let reason = format!("stack `{}` already has a cluster or PVCs", desired.stack.name);
        return Err(cannot(reason, "move into a stack with another name, or leave out `--move-in`"));
    }
    if desired.names.data_in_pods {
        return Err(cannot("members without volumes cannot keep revisions", "remove `storage.kind`")
            .about("storage.kind"));
    }
    let (source, begun) = (source(live)?, moving(live).filter(|it| it.phase > Phase::Open || is_begun(live)));
    let format =
        source.statuses().find_map(|status| Some(status.storage_version.parse::<Version>().ok()?.minor));
    let why = unfit(source, begun.map(|it| it.fence)).map(|(reason, help)| cannot(reason, help));
    why.or_else(|| unusable(desired, Contents { format, downgrade: None, has_auth: source.has_auth }))
        .or_else(|| over_quota(desired, source.bytes()))
        .map_or(Ok(()), Err)
}

/// What is left to do before a member may start.
pub fn parts(Given { observed, intended, .. }: Given<'_>) -> Vec<MovePart> {
    match intended.moves_in().map(|_| phase(&observed.live)) {
        Some(Phase::Open) => vec![MovePart::Prepare, MovePart::Fence, MovePart::Copy, MovePart::Stop],
        Some(Phase::Fenced) => vec![MovePart::Fence, MovePart::Copy, MovePart::Stop],
        Some(Phase::Stopping) => vec![MovePart::Stop],
        Some(Phase::Stopped) | None => Vec::new(),
    }
}

pub fn step(desired: &Desired, intended: &Intended, part: MovePart) -> Step {
    let (first, pod) = (desired.names.member(0), moving_pod(&desired.stack, &desired.names));
    let title = match part {
        MovePart::Prepare => format!("restore the source once as a trial, and prepare the volume of {first}"),
        MovePart::Fence => "fence the source: its writes fail from now on".to_owned(),
        MovePart::Copy => format!("restore its snapshot with its revisions on the volume of {first}"),
        MovePart::Stop => {
            "wait until you have stopped the source: from then on, there is no way back".to_owned()
        }
    };
    let action = intended.moves_in().zip(desired.claim_of(0));
    Step::new(
        title,
        Vec::from_iter(action.map(|(source, claim)| Action::MoveIn { part, source, claim, pod })),
    )
    .costing((part == MovePart::Fence).then(|| Cost::Downtime { member: "the source".to_owned() }))
}

/// Which source it is, and what its clients need.
pub fn warnings(Given { desired, observed, intended, .. }: Given<'_>) -> Vec<String> {
    if let (Phase::Stopping, Some(Err(why))) = (phase(&observed.live), &observed.live.source) {
        return vec![format!(
            "the source cannot be compared with its copy: {why}. If anyone has disarmed its alarm, start it \
             before you go on, or the writes since then are lost"
        )];
    }
    let Some((id, source)) = intended.moves_in().zip(source(&observed.live).ok()) else { return Vec::new() };
    let version = source.statuses().next().map(|status| status.version.as_str()).unwrap_or_default();
    let (members, size) = (count(source.members.len(), "member"), Quantity::in_mebibytes(source.bytes()));
    let all = [
        format!(
            "the source is cluster {id}: etcd {version}, {members}, {size}. The trial says how long writes will pause"
        ),
        format!(
            "its clients must find {} at their old address, and trust it. Suspend any job that disarms the source's alarms",
            desired.address()
        ),
        "`apply` asks you at the terminal to stop the source, or runs `--stop-source COMMAND`".to_owned(),
    ];
    let tokens = "afterwards, restart every client that logs in with a password: it hangs on its old token";
    let needs_tls = desired.uses_tls() && !desired.stack.tls.accept_plain;
    let is_plain = source.endpoints.iter().any(|(url, _)| url.starts_with("http://"));
    let plain = "the source accepts clients without TLS, but this stack will not: give them certificates, or change `tls.client.mode`";
    let more = [source.has_auth.then_some(tokens), (is_plain && needs_tls).then_some(plain)];
    all.into_iter().chain(more.into_iter().flatten().map(str::to_owned)).collect()
}

/// Says that clients have nowhere to write.
pub fn outage(journal: &Journal) -> Option<String> {
    let id = journal.moving.as_ref().filter(|it| it.phase > Phase::Open)?.fence.cluster_id;
    Some(format!(
        "a move has fenced its source, cluster {id}: writes stay down until the move is finished or abandoned"
    ))
}

/// How to end that.
pub fn way_on(live: &Live) -> Option<String> {
    match phase(live) {
        Phase::Open => None,
        Phase::Stopped => Some(format!("finish the move with {}", finish())),
        Phase::Fenced | Phase::Stopping => Some(format!(
            "set the source's ETCDCTL_ variables. Then finish the move with {} and the flags that began it, \
             or give the source back with {}",
            finish(),
            Command::abandon()
        )),
    }
}

/// For a plan that deletes the journal.
pub fn left_fenced(live: &Live) -> Option<String> {
    (phase(live) > Phase::Open).then(|| format!("the source of an unfinished move stays fenced: {BY_HAND}"))
}
