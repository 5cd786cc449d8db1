//! Tests how `probe --from` turns etcdctl's output into a diagnosis and advice.

use std::assert_matches;

use super::*;
use crate::{
    desired::probe::pod,
    engine::{observe::Planned, stack_file::StackFile},
    plan::{Against, Caller, Intent, PlanInputs},
    quickstart,
    report::status,
    value::{binding::Bound, member::Alarm, metrics::MemberMetrics},
    world::observed::{Fetched, LastExit, Members, Rejection},
};

const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);

/// Diagnoses a probe from etcdctl's logs. The first log is for the Service, and the rest are for the members. `CLUSTER`
/// and `MEMBER` in a log are replaced with the correct IDs.
fn diagnose_logs(logs: &[&str]) -> Probed {
    diagnose_with_policies(&Lookup::Found(Vec::new()), logs)
}

/// Diagnoses a probe from etcdctl's logs, with these NetworkPolicies in the probe's namespace.
fn diagnose_with_policies(policies: &Lookup<Vec<Value>>, logs: &[&str]) -> Probed {
    with_probe_in_shop(&plan_quickstart_with(""), |probing| {
        diagnose_attempts(probing, &attempts_from_logs(probing.observed, logs), policies, NOW)
    })
}

const APP: &str = "[[tls.users]]\nname = \"app\"\nnamespace = \"shop\"\nsecret = \"etcd\"\n";

/// Plans the quickstart stack against its recording, with `more` appended to the stack file.
fn plan_quickstart_with(more: &str) -> Planned {
    let text = quickstart::stack_file(more);
    let against = Against { file: String::new(), applied_at: None };
    StackFile::of("stack.toml", &text).unwrap().plan_offline(
        quickstart::observed(),
        &Intent::default(),
        Caller::default(),
        NOW,
        against,
    )
}

/// Calls `check` for a probe in the namespace `shop`. The probe connects as the stack's first user, if there is one.
fn with_probe_in_shop<T>(
    Planned { plan, desired, observed }: &Planned,
    check: impl FnOnce(Probing<'_>) -> T,
) -> T {
    let sender = &Sender { namespace: "shop", user: desired.stack.tls.users.first(), labels: [].into() };
    let status = &status::of(plan, desired, observed, NOW);
    check(Probing {
        plan,
        desired,
        observed,
        status,
        sender,
        namespace_labels: None,
        node: None,
        refusals: None,
        large_request: None,
    })
}

fn attempts_from_logs(observed: &Observed, logs: &[&str]) -> Vec<Attempt> {
    let journal = observed.live.journal.found().unwrap();
    let attempt = |(log, member): (&&str, Option<&String>)| {
        let id = journal.members[member.map_or("quickstart-0", String::as_str)].id.0.to_string();
        let log = log.replace("CLUSTER", &journal.cluster_id.unwrap().0.to_string()).replace("MEMBER", &id);
        Attempt { member: member.cloned(), log }
    };
    let members = [None].into_iter().chain(journal.members.keys().map(Some));
    logs.iter().zip(members).map(attempt).collect()
}

const RESPONSE: &str = r#"{"header":{"cluster_id":CLUSTER,"member_id":MEMBER,"revision":1}}"#;
const DROPPED: &str = r#"{"level":"warn","error":"rpc error: code = DeadlineExceeded desc = latest balancer error: connection error: desc = \"transport: Error while dialing: dial tcp 10.96.4.7:2379: i/o timeout\""}
Error: context deadline exceeded"#;

fn verdict_symbols(probed: &Probed) -> String {
    let mark = |checked: &Checked| match checked.verdict {
        Verdict::Ok => '+',
        Verdict::Failed { .. } => 'x',
        Verdict::NotChecked { .. } => '?',
    };
    probed.path.iter().map(mark).collect()
}

fn advice(probed: &Probed) -> String {
    let Some(Remedy::ByHand { what }) = &probed.next else { panic!("no advice") };
    what.text()
}

fn all_notes(probed: &Probed) -> String {
    Message::join(&probed.notes, "\n").text()
}

#[test]
fn probe_passes_only_if_the_expected_member_answers_every_request() {
    assert!(diagnose_logs(&[RESPONSE; 4]).has_passed());
    for wrong in ["CLUSTER", "MEMBER"] {
        let other = diagnose_logs(&[RESPONSE, RESPONSE, &RESPONSE.replace(wrong, "7"), RESPONSE]);
        assert_eq!(verdict_symbols(&other), "+++++x");
        assert!(other.path[5].failures()[0].problem.ends_with("quickstart-1"));
    }
}

#[test]
fn probe_reports_the_first_failed_stage_and_bases_its_advice_on_it() {
    let all = diagnose_logs(&[DROPPED; 4]);
    assert_eq!(verdict_symbols(&all), "+x????");
    let seen = Seen::new("etcdctl to the Service", NOW, "dial tcp 10.96.4.7:2379: i/o timeout");
    assert_eq!(all.path[1].failures()[0].seen, [seen]);
    assert!(advice(&all).starts_with("allow traffic on port 2379 from pods in shop"), "{}", advice(&all));
    assert!(advice(&all).ends_with("do not restart or replace them"));
    assert!(advice(&diagnose_logs(&[DROPPED, RESPONSE, RESPONSE, RESPONSE])).starts_with("check kube-proxy"));
}

#[test]
fn unrecognised_etcdctl_output_fails_the_probe_without_blaming_a_stage() {
    for log in ["Error: gremlins", ""] {
        let probed = diagnose_logs(&[log, RESPONSE, RESPONSE, RESPONSE]);
        assert!(probed.has_failed() && !probed.has_passed());
        assert_eq!(verdict_symbols(&probed), "??????");
    }
}

#[test]
fn probe_leaves_network_stages_unknown_if_the_certificate_cannot_be_loaded() {
    assert_eq!(
        verdict_symbols(&diagnose_logs(&["Error: tls: private key does not match public key"; 4])),
        "??x???"
    );
}

#[test]
fn passing_probe_reports_what_it_could_not_check() {
    let passed = diagnose_logs(&[RESPONSE; 4]);
    assert!(advice(&passed).starts_with("if an application still fails") && passed.notes.is_empty());
    let unread = diagnose_with_policies(&Lookup::Failed("not allowed".into()), &[RESPONSE; 4]);
    assert!(unread.has_passed());
    assert!(unread.notes[0].text().ends_with("may not apply to the application: not allowed"));
}

#[test]
fn probe_mounts_a_secret_in_another_namespace_only_if_it_belongs_to_the_stack() {
    let refusal = |bound: Result<Bound, String>| {
        let mut planned = plan_quickstart_with(APP);
        let secret = planned.desired.stack.tls.users[0].mounted.clone().unwrap();
        planned.observed.live.bound.insert(secret, bound);
        with_probe_in_shop(&planned, secret_mount_refusal)
    };
    let edited = Bound { exists: true, is_ours: true, is_current: false, ..Bound::default() };
    assert_eq!(refusal(Ok(edited.clone())), None);
    assert!(
        refusal(Ok(Bound { is_ours: false, ..edited })).unwrap().contains("does not belong to this stack")
    );
    assert!(refusal(Err("forbidden".into())).unwrap().contains("cannot be read (forbidden)"));
}

#[test]
fn probe_pod_mounts_only_the_tls_entries_of_the_secret() {
    let pod = with_probe_in_shop(&plan_quickstart_with(APP), |probing| {
        pod(probing.desired, probing.sender, &[0], "a", &[])
    });
    let items = pod.body["spec"]["volumes"][0]["secret"]["items"].as_array().unwrap();
    let keys: BTreeSet<&str> = items.iter().filter_map(|item| item["key"].as_str()).collect();
    assert_eq!(keys, ["ca.crt", "tls.crt", "tls.key"].into());
}

/// Returns a `[network]` table that admits one namespace. `pods` holds extra fields for the `allow_clients` entry.
fn network_table_admitting(namespace: &str, pods: &str) -> String {
    let selector = format!("namespaceSelector.matchLabels.\"kubernetes.io/metadata.name\" = \"{namespace}\"");
    format!("[network]\npolicy = true\nallow_clients = [{{ {selector}{pods} }}]\n")
}

fn diagnose_for_stack(planned: &Planned, logs: &[&str]) -> Probed {
    with_probe_in_shop(planned, |probing| {
        diagnose_attempts(probing, &attempts_from_logs(probing.observed, logs), &Lookup::Absent, NOW)
    })
}

#[test]
fn probe_reports_that_allow_clients_excludes_its_namespace() {
    let probed = diagnose_for_stack(
        &plan_quickstart_with(&(network_table_admitting("bank", "") + APP)),
        &[DROPPED; 4],
    );
    assert!(advice(&probed).contains("= \"shop\" } to `network.allow_clients`"), "{}", advice(&probed));
    let refusal =
        with_probe_in_shop(&plan_quickstart_with(&network_table_admitting("bank", "")), reason_to_skip_probe);
    assert_eq!(refusal.unwrap().text(), "`network.allow_clients` keeps the namespace `shop` out");
}

#[test]
fn probe_does_not_advise_tls_users_if_another_program_issues_the_certificates() {
    let refusal = |more: &str| {
        Sender::choose_user(&plan_quickstart_with(more).desired, "shop", None).map(drop).unwrap_err()
    };
    assert!(refusal("").contains("`[[tls.users]]`"));
    let with_issuer = refusal("[tls.existing]\nclient_secret = \"theirs\"\n");
    assert!(with_issuer.contains("another program issues"), "{with_issuer}");
    assert!(!with_issuer.contains("tls.users"), "{with_issuer}");
}

/// Checks a suggested command as `probe` does before it starts its pod.
fn assert_probe_accepts(planned: &Planned, command: &str) {
    let words: Vec<&str> = command.split(' ').collect();
    let values_of =
        |flag: &'static str| words.windows(2).filter(move |pair| pair[0] == flag).map(|pair| pair[1]);
    let namespace = values_of("--from").next().unwrap();
    let user = Sender::choose_user(&planned.desired, namespace, values_of("--user").next()).unwrap();
    let labels = values_of("--label").map(|label| label.split_once('=').unwrap());
    let labels = labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
    let sender = &Sender { namespace, user, labels };
    let refusal = with_probe_in_shop(planned, |probing| reason_to_skip_probe(Probing { sender, ..probing }));
    assert_eq!(refusal, None, "{command}");
}

#[test]
fn probe_command_is_suggested_only_if_the_probe_would_accept_it() {
    let advised = |more: String| {
        let planned = plan_quickstart_with(&more);
        probes::command(&planned.desired)
            .map(|command| command.line())
            .inspect(|command| assert_probe_accepts(&planned, command))
    };
    let from_shop = "etcdctl-stack probe FILE --from shop";
    assert_eq!(advised(network_table_admitting("shop", "")), None);
    assert_eq!(advised(network_table_admitting("shop", "") + APP).unwrap(), from_shop);
    assert_eq!(
        advised(network_table_admitting("shop", "") + "[tls.client]\nmode = \"off\"").unwrap(),
        from_shop
    );
    let by_label = network_table_admitting("shop", ", podSelector.matchLabels.app = \"web\"");
    assert_eq!(advised(by_label + APP).unwrap(), format!("{from_shop} --label app=web"));
    let two_users = format!("{APP}{}", APP.replace("app", "other").replace("etcd", "other"));
    assert_eq!(advised(two_users).unwrap(), format!("{from_shop} --user app"));
    // This probe cannot connect, but it shows why the application cannot either.
    assert_eq!(advised(network_table_admitting("bank", "") + APP).unwrap(), from_shop);
}

#[test]
fn probe_reports_only_grpc_error_counters_that_increased() {
    let after = |count: u64| {
        let line = |(code, method, kind, count)| {
            format!(
                "grpc_server_handled_total{{grpc_code=\"{code}\",grpc_method=\"{method}\",grpc_type=\"{kind}\"}} {count}\n"
            )
        };
        let lines = [
            ("NotFound", "Put", "unary", count),
            ("OK", "Put", "unary", count),
            ("Unavailable", "Watch", "bidi_stream", count),
            ("PermissionDenied", "Range", "unary", 4),
        ];
        let metrics = MemberMetrics::of_metrics(&lines.map(line).concat());
        let mut observed = plan_quickstart_with("").observed;
        let Members::Read(etcd_state) = &mut observed.members else { panic!("no members") };
        etcd_state.metrics =
            etcd_state.statuses.keys().map(|name| (name.clone(), Ok(metrics.clone()))).collect();
        observed
    };
    let note_with = |logged| notes::refused_requests_note(&after(2), &after(9), &logged, &[]).unwrap();
    let old_token = note_with(Ok(["auth: revision in header is old".to_owned()].into()));
    assert!(
        old_token.contains("logged \"auth: revision") && old_token.contains("log in again"),
        "{old_token}"
    );
    assert!(note_with(Err("forbidden".into())).ends_with("could not be read: forbidden"));
    let nothing = Ok(BTreeSet::new());
    let note = note_with(Ok(["invalid auth token".to_owned()].into()));
    assert!(note.ends_with(": 21 Put with NotFound (for example, an expired lease)"), "{note}");
    assert_eq!(notes::refused_requests_note(&after(9), &after(2), &nothing, &[]), None);
    assert!(
        notes::refused_requests_note(&plan_quickstart_with("").observed, &after(9), &nothing, &[])
            .unwrap()
            .contains("cannot check")
    );
}

#[test]
fn passing_probe_mentions_rejected_tls_handshakes_from_its_namespace() {
    let rejection = |(last, pod): (u8, &str)| Rejection {
        member: "quickstart-0".into(),
        at: NOW,
        address: [10, 0, 0, last].into(),
        pod: Some(pod.into()),
        server_name: String::new(),
        error: "tls: client offered only unsupported versions".into(),
    };
    let mut planned = plan_quickstart_with("");
    planned.observed.live.network.rejections =
        Fetched::Found([(1, "shopping/app"), (2, "shop/app")].map(rejection).into());
    let probed = diagnose_for_stack(&planned, &[RESPONSE; 4]);
    assert!(probed.has_passed());
    assert_matches!(&probed.notes[..], [note] if note.text().starts_with("TLS with pod shop/app"),
        "{:?}",
        probed.notes);
}

#[test]
fn probe_blames_a_closed_connection_on_a_proxy_instead_of_certificates() {
    for error in ["error reading server preface: EOF", "authentication handshake failed: EOF"] {
        let probed = diagnose_logs(&[json!({ "error": error }).to_string().as_str(); 4]);
        assert_eq!(verdict_symbols(&probed), "+x????");
        assert!(advice(&probed).contains("likely cause is a proxy"), "{}", advice(&probed));
    }
}

#[test]
fn probe_does_not_call_a_recently_restarted_member_healthy() {
    let advice_after = |seconds: i64| {
        let mut planned = plan_quickstart_with("");
        let Lookup::Found(pods) = &mut planned.observed.live.pods else { panic!("no pods") };
        pods[1].exited_at = Some(NOW - jiff::SignedDuration::from_secs(seconds));
        advice(&diagnose_for_stack(&planned, &[DROPPED; 4]))
    };
    let soon = advice_after(20);
    assert!(soon.contains("quickstart-1 restarted") && !soon.contains("healthy"), "{soon}");
    assert!(advice_after(600).contains("The members are healthy"));
}

#[test]
fn probe_advises_reverting_an_edited_listen_address_before_blaming_the_network() {
    let mut planned = plan_quickstart_with("");
    let Planned { plan, desired, observed } = &mut planned;
    let Some(Lookup::Found(set)) = observed.live.objects.get_mut(&desired.names.stateful_set()) else {
        panic!("no StatefulSet")
    };
    let arguments = set.body["spec"]["template"]["spec"]["containers"][0]["args"].as_array_mut().unwrap();
    arguments.push(json!("--listen-client-urls=https://127.0.0.1:2379"));
    let containers = json!({ "f:containers": { r#"k:{"name":"etcd"}"#: { "f:args": {} } } });
    let fields = json!({ "f:spec": { "f:template": { "f:spec": containers } } });
    let edit = json!({ "manager": "kubectl-replace", "operation": "Update", "fieldsV1": fields });
    set.body["metadata"]["managedFields"].as_array_mut().unwrap().push(edit);
    observed.dry_runs = crate::plan::predict(desired, &observed.live, &Intent::default());
    *plan = crate::plan::plan(PlanInputs::new(desired, observed, &Intent::default(), NOW));

    assert_eq!(with_probe_in_shop(&planned, |probing| probing.status.remedy.clone()), None);
    let next = diagnose_for_stack(&planned, &[DROPPED; 4]).next;
    assert_matches!(&next, Some(Remedy::Apply { flags, .. }) if flags[0].ends_with(".args@kubectl-replace'"));
}

#[test]
fn passing_probe_points_to_an_alarm_instead_of_the_application() {
    let mut planned = plan_quickstart_with("");
    let Members::Read(etcd_state) = &mut planned.observed.members else { panic!("no members") };
    etcd_state.alarms.push(Alarm { member_id: etcd_state.membership.members[0].id, name: "NOSPACE".into() });
    let probed = diagnose_for_stack(&planned, &[RESPONSE; 4]);
    assert!(
        probed.has_passed() && probed.notes[0].text().starts_with("NOSPACE alarm on"),
        "{:?}",
        probed.notes
    );
    assert!(advice(&probed).contains("status FILE` for advice on the alarm"));
}

#[test]
fn passing_probe_points_to_repeated_kills_instead_of_the_application() {
    let mut planned = plan_quickstart_with("");
    let Lookup::Found(pods) = &mut planned.observed.live.pods else { panic!("no pods") };
    pods[1].exited_at = Some(NOW);
    pods[1].last_exit = Some(LastExit { count: 3, started_at: Some(NOW), code: 137, ..LastExit::default() });
    let probed = diagnose_for_stack(&planned, &[RESPONSE; 4]);
    assert!(probed.has_passed() && probed.notes[0].text().starts_with("quickstart-1 keeps restarting"));
    assert!(advice(&probed).contains("status FILE` for advice on the restarts"));
}

#[test]
fn probe_says_so_if_only_the_member_on_its_own_node_answers() {
    let advice_from_node_of = |member: &str, logs: [&str; 4]| {
        with_probe_in_shop(&plan_quickstart_with(""), |probing| {
            let node = probing.observed.live.pod(member).unwrap().node.as_deref();
            let attempts = attempts_from_logs(probing.observed, &logs);
            advice(&diagnose_attempts(Probing { node, ..probing }, &attempts, &Lookup::Absent, NOW))
        })
    };
    let only_one = [DROPPED, DROPPED, RESPONSE, DROPPED];
    assert!(advice_from_node_of("quickstart-1", only_one).contains("only quickstart-1, on its own node"));
    assert!(advice_from_node_of("quickstart-0", only_one).starts_with("allow traffic"));
    assert!(
        advice_from_node_of("quickstart-1", [RESPONSE, RESPONSE, RESPONSE, DROPPED])
            .starts_with("allow traffic")
    );
}

#[test]
fn slow_or_repeated_lookup_is_a_note_on_a_probe_that_passes() {
    for (timing, note) in [
        (r#""lookups":1,"seconds":2"#, None),
        (r#""lookups":1,"seconds":7"#, Some("looking up quickstart-0 and reading from it took 7 s.")),
        (r#""lookups":2,"seconds":1"#, Some("took 1 s and 2 attempts")),
    ] {
        let timed = RESPONSE.replacen('{', &format!("{{{timing},"), 1);
        let probed = diagnose_logs(&[RESPONSE, &timed, RESPONSE, RESPONSE]);
        assert!(probed.has_passed() && advice(&probed).contains("one moment only"));
        assert!(advice(&probed).contains("etcdctl endpoint hashkv --rev"));
        assert_eq!(probed.notes.len(), usize::from(note.is_some()));
        assert!(all_notes(&probed).contains(note.unwrap_or_default()), "{:?}", probed.notes);
    }
}

#[test]
fn large_request_fails_the_connection_only_if_it_alone_times_out() {
    let diagnose = |small: &str, large: &str| {
        with_probe_in_shop(&plan_quickstart_with(""), |probing| {
            let large = attempts_from_logs(probing.observed, &[large]);
            let attempts = attempts_from_logs(probing.observed, &[small; 4]);
            diagnose_attempts(
                Probing { large_request: large.first(), ..probing },
                &attempts,
                &Lookup::Absent,
                NOW,
            )
        })
    };
    let unanswered = r#"{"error":"rpc error: code = DeadlineExceeded desc = context deadline exceeded"}"#;
    let dropped = diagnose(RESPONSE, unanswered);
    assert_eq!(verdict_symbols(&dropped), "+x++++");
    assert!(advice(&dropped).starts_with("check the MTU"));
    assert_eq!(verdict_symbols(&diagnose(unanswered, unanswered)), "+++x??");
    assert!(diagnose(RESPONSE, RESPONSE).has_passed());
    let unconnected = diagnose(RESPONSE, DROPPED);
    assert!(unconnected.has_passed() && all_notes(&unconnected).contains("may come and go"));
}
