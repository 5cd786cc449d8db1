//! HTML output of plans and cluster status.

use etcdctl_stack::{
    output::{plan_file::PlanFile, render},
    report::status::{ClusterStatus, State},
    value::{command::Target, message::Message},
};
use jiff::Timestamp;

use crate::{
    clusters::{healthy, ill},
    hostile::BAD,
    markdowns::saved,
    worlds,
};

const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);

/// Everything that a page consists of. None of it can run or load anything.
const TAGS: &[&str] = &[
    "!DOCTYPE", "a", "body", "circle", "code", "dd", "details", "div", "dl", "dt", "footer", "h1", "h2",
    "h3", "head", "html", "li", "main", "meta", "ol", "p", "path", "pre", "rect", "section", "small", "span",
    "strong", "style", "summary", "svg", "table", "tbody", "td", "th", "thead", "title", "tr", "ul",
];

/// Whether only these tags are in it, and each that is opened is closed.
pub fn is_whole(page: &str) -> Result<(), String> {
    let mut open = Vec::new();
    for part in page.split('<').skip(1) {
        let (tag, _) = part.split_once('>').ok_or_else(|| format!("<{part}"))?;
        let name = tag.split_whitespace().next().unwrap_or_default();
        let (closes, name) = name.strip_prefix('/').map_or((false, name), |name| (true, name));
        if !TAGS.contains(&name) {
            return Err(format!("<{tag}>"));
        }
        if tag.split('"').step_by(2).any(|between| between.contains(" on")) {
            return Err(format!("an event in <{tag}>"));
        }
        match closes {
            true if open.pop() != Some(name) => return Err(format!("</{name}> closes nothing")),
            false if !["!DOCTYPE", "meta"].contains(&name) => open.push(name),
            _ => {}
        }
    }
    if open.is_empty() { Ok(()) } else { Err(format!("not closed: {open:?}")) }
}

/// Twenty clusters, of which one is ill and one sleeps.
fn fleet() -> Vec<ClusterStatus> {
    let names = [
        "accounts",
        "audit",
        "basket",
        "billing",
        "catalog",
        "coupons",
        "delivery",
        "discovery",
        "fraud",
        "invoices",
        "locks",
        "orders",
        "payments",
        "pricing",
        "returns",
        "search",
        "sessions",
        "stock",
        "tickets",
        "users",
    ];
    let one = |(index, name): (usize, &&str)| {
        let mut status = match *name {
            "orders" => ill(),
            "tickets" => ClusterStatus { state: State::Hibernating, members: Vec::new(), ..healthy() },
            _ => healthy(),
        };
        (status.stack, status.namespace) = ((*name).to_owned(), format!("etcd-{name}"));
        status.last_backup = Some(NOW);
        for (ordinal, member) in status.members.iter_mut().enumerate() {
            member.name = format!("{name}-{ordinal}");
            member.leader = Some(ordinal == index % 3 && member.healthy == Some(true));
            member.db_size =
                member.db_size.map(|size| size / 3 * (1 + i64::try_from(index % 5).unwrap_or(0)));
        }
        status
    };
    names.iter().enumerate().map(one).collect()
}

fn clusters(all: &[ClusterStatus]) -> String {
    let files: Vec<String> = all.iter().map(|one| format!("stacks/{}.toml", one.stack)).collect();
    let rows: Vec<_> =
        files.iter().zip(all).map(|(file, one)| (file.as_str(), Ok(one), None, Target::file(file))).collect();
    render::clusters_html(&rows, NOW)
}

fn check(name: &str, page: &str) {
    is_whole(page).unwrap_or_else(|what| panic!("{name}: {what}"));
}

#[test]
fn html_fleet_status_lists_unhealthy_clusters_first() {
    let page = clusters(&fleet());
    check("fleet", &page);
    let at = |text: &str| page.find(text).unwrap_or_else(|| panic!("no {text}"));
    assert!(at(">orders<") < at(">tickets<") && at(">tickets<") < at(">accounts<"));
    assert!(
        page.contains("is not running: CrashLoopBackOff") && page.contains("1 needs attention"),
        "{page}"
    );
    assert!(clusters(&fleet()[..1]).contains("<h1>accounts"));
}

#[test]
fn html_plan_shows_the_steps_with_their_fault_tolerance_and_any_data_loss() {
    let shrink = saved("orders.toml", worlds::shrink());
    let page = render::plans_html(std::slice::from_ref(&shrink), NOW);
    check("timeline", &page);
    for text in ["deletes data", "can lose 1", "DELETES DATA", "<h2>Steps</h2>"] {
        assert!(page.contains(text), "no {text} in {page}");
    }
    let all: Vec<PlanFile> = [worlds::create(), worlds::unchanged(), worlds::blocked(), worlds::restart()]
        .map(|plan| saved("a.toml", plan))
        .into();
    check("plans", &render::plans_html(&all, NOW));
}

#[test]
fn hostile_text_cannot_inject_markup_into_html_status() {
    for bad in BAD {
        let bad = format!("{bad}\" onload=\"x");
        let mut status = ill();
        status.members.iter_mut().for_each(|member| {
            (member.name, member.node, member.zone) = (bad.clone(), Some(bad.clone()), Some(bad.clone()));
            (member.version, member.problem) = (Some(bad.clone()), Some(bad.clone()));
        });
        (status.stack, status.namespace) = (bad.clone(), bad.clone());
        (status.problems, status.notes, status.failed_reads) =
            (vec![Message::from(&bad)], vec![Message::from(&bad)], vec![bad.clone()]);
        status.pending.summary = Message::from(&bad);
        let rows = [
            (bad.as_str(), Ok(&status), None, Target::file(&bad)),
            (bad.as_str(), Err(Message::from(&bad)), None, Target::file(&bad)),
        ];
        is_whole(&render::clusters_html(&rows, NOW)).unwrap_or_else(|what| panic!("{bad}: {what}"));
    }
}

#[test]
fn html_plan_shows_etcd_role_permissions() {
    let page = render::plans_html(&[saved("orders.toml", crate::access::access())], NOW);
    assert!(page.contains("readwrite prefix orders/"));
}
