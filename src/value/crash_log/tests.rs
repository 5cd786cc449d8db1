//! The last 2048 bytes logged by real members of etcd 3.5.35, 3.6.16 and 3.7.3,
//! as Kubernetes keeps them.

use super::*;

macro_rules! fixture {
    ($name:literal) => {
        include_str!(concat!("fixtures/", $name, ".txt"))
    };
}

const FULL: &str = "write /var/lib/etcd/data/member/snap/db: no space left on device";
const CRC: &str = "walpb: crc mismatch: expected: bb2c81ff computed: 9f534d31: in file '0000000000000000-0000000000000000.wal' at position: 552";

#[test]
fn the_cause_of_a_crash_is_extracted_from_real_logs() {
    let table = [
        (
            fixture!("sealed-3.6.16"),
            r#"discovery failed: couldn't find local name "orders-3" in the initial cluster configuration"#,
        ),
        (
            fixture!("bootstrapped-3.5.35"),
            "discovery failed: member 3e47c1f3cc51029 has already been bootstrapped",
        ),
        (
            fixture!("rolled-back-3.5.35"),
            "tocommit(43) is out of range [lastIndex(11)]. Was the raft log corrupted, truncated, or lost?",
        ),
        (fixture!("damaged-database-3.6.16"), "failed to open database: invalid database"),
        (fixture!("damaged-log-3.7.3"), &format!("discovery failed: {CRC}")),
        (fixture!("disk-full-3.6.16"), &format!("failed to commit tx: {FULL}")),
        (fixture!("disk-full-at-start-3.6.16"), "failed to create WAL"),
        (fixture!("removed-3.6.16"), "listener failed: server is stopping"),
        (
            fixture!("denied-3.6.16"),
            "failed to list data directory: open /var/lib/etcd/data: permission denied",
        ),
        (fixture!("bad-value-3.6.16"), r#"invalid value "many" for flag -max-txn-ops: parse error"#),
        (fixture!("bad-choice-3.6.16"), r#"failed to verify flags: unknown auto-compaction-mode "never""#),
        (fixture!("no-database-3.7.3"), "recover v3 backend from snapshot"),
    ];
    for (log, wanted) in table {
        assert_eq!(said(log), wanted);
    }
}

#[test]
fn a_panic_is_reported_with_its_reason_and_not_its_trace() {
    let trace = "goroutine 87 [running]:\n\
        go.uber.org/zap.(*Logger).Panic(0x7ffd?, {0x118?, 0x1bc?})\n\
        \tgo.uber.org/zap@v1.27.1/logger.go:285 +0x4b\n\
        go.etcd.io/etcd/server/v3/etcdserver.(*EtcdServer).apply(0xc000316000, {0x1, 0x2})\n\
        \tgo.etcd.io/etcd/server/v3@v3.6.16/etcdserver/server.go:1187 +0x21\n\
        created by go.etcd.io/etcd/server/v3/etcdserver.(*EtcdServer).start in goroutine 1\n\
        \tgo.etcd.io/etcd/server/v3@v3.6.16/etcdserver/server.go:620 +0x5a\n\n\
        goroutine 1 [select]:\nmain.main()\n\tgo.etcd.io/etcd/server/v3@v3.6.16/main.go:31 +0x28\n";
    let signal = "[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x6f2b61]";
    let info = r#"{"level":"info","msg":"serving client traffic securely"}"#;
    let cut = "panic in go.etcd.io/etcd/server/v3/etcdserver.(*EtcdServer).apply";
    for (head, reason) in [
        (format!("{info}\npanic: runtime error: nil pointer\n{signal}\n\n"), "runtime error: nil pointer"),
        ("panic: first line\nsecond line\n\n".to_owned(), "first line"),
        ("panic: broken [recovered]\n\tpanic: broken\n\n".to_owned(), "broken"),
        ("fatal error: concurrent map writes\n\n".to_owned(), "concurrent map writes"),
        (format!("{signal}\n\n"), cut),
        (String::new(), cut),
        ("\t/etcdserver/raft.go:12 +0x1\n\n".to_owned(), cut),
    ] {
        assert_eq!(said(&format!("{head}{trace}")), reason, "{head}");
    }
}

#[test]
fn kind_of_data_loss_is_identified_from_the_tail_of_real_logs() {
    for (log, wanted) in [
        (fixture!("sealed-3.6.16"), Some(Loss::VolumeEmpty)),
        (fixture!("bootstrapped-3.5.35"), Some(Loss::VolumeEmpty)),
        (fixture!("rolled-back-3.5.35"), Some(Loss::VolumeBehind)),
        (fixture!("no-database-3.5.35"), Some(Loss::DatabaseGone)),
        (fixture!("no-database-3.7.3"), Some(Loss::DatabaseGone)),
        (fixture!("damaged-database-3.6.16"), Some(Loss::Damaged)),
        (fixture!("damaged-log-3.7.3"), Some(Loss::Damaged)),
        (fixture!("removed-3.6.16"), None),
        (fixture!("disk-full-3.6.16"), None),
        (fixture!("disk-full-at-start-3.6.16"), None),
        (fixture!("unequal-lists-3.6.16"), None),
        (fixture!("nobody-answers-3.7.3"), None),
        (fixture!("denied-3.6.16"), None),
        (fixture!("port-taken-3.6.16"), None),
        (fixture!("v2-data-3.6.16"), None),
    ] {
        assert_eq!(loss(log), wanted, "{}", said(log));
        assert!(meaning(log).is_some(), "{}", said(log));
    }
}

#[test]
fn a_fatal_error_takes_precedence_over_warnings() {
    let warning = r#"{"level":"warn","msg":"request cluster ID mismatch"}"#;
    let fatal =
        r#"{"level":"fatal","msg":"failed to commit tx","error":"write db: no space left on device"}"#;
    assert_eq!(meaning(&format!("{warning}\n{fatal}\n{warning}")), Some("the disk is full"));
}

#[test]
fn data_from_3_7_is_too_new_for_3_6() {
    let fatal = r#"{"level":"fatal","msg":"discovery failed","error":"version \"3.7.0\" is not supported"}"#;
    assert_eq!(meaning(fatal), Some(TOO_NEW));
}

#[test]
fn a_common_warning_does_not_explain_an_unknown_fatal_error() {
    let warning = r#"{"level":"warn","msg":"rejected connection","error":"does not match any of DNSNames"}"#;
    let fatal = r#"{"level":"fatal","msg":"discovery failed","error":"auth: invalid auth options"}"#;
    assert_eq!(meaning(warning), Some("a peer's certificate does not match its address"));
    assert_eq!(meaning(&format!("{warning}\n{fatal}")), None);
}

#[test]
fn error_text_in_an_info_line_is_not_data_loss() {
    let started = r#"{"level":"info","msg":"Running: ","args":["etcd","--name","crc mismatch"]}"#;
    let slow = r#"{"level":"warn","msg":"apply request took too long"}"#;
    assert_eq!(loss(&format!("{started}\n{slow}")), None);
}

#[test]
fn a_stack_trace_alone_identifies_a_missing_database() {
    let (_, stack) = fixture!("no-database-3.7.3").split_once("goroutine 1").expect("a stack");
    assert_eq!(loss(stack), Some(Loss::DatabaseGone));
}

#[test]
fn the_error_survives_in_long_and_truncated_lines() {
    let log = fixture!("unequal-lists-3.6.16");
    assert!(said(log).starts_with("discovery failed: error validating peerURLs {ClusterID:"));
    assert!(said(log).ends_with("RemovedMemberIDs:[]}: member count is unequal") && said(log).len() < 240);
    let (_, cut) = log.rsplit_once("IsLearner").expect("a list");
    assert!(said(cut).ends_with("RemovedMemberIDs:[]}: member count is unequal"), "{}", said(cut));
    assert_eq!(meaning(cut), meaning(log));
}

#[test]
fn unknown_lines_are_shown_as_they_are() {
    assert_eq!((loss("so long"), meaning("so long")), (None, None));
    assert_eq!(said("first\nso long\n\n"), "so long");
    assert_eq!(said(""), "");
}

#[test]
fn a_log_with_an_os_error_never_proves_data_loss() {
    let fatal =
        |message: &str, error: &str| format!(r#"{{"level":"fatal","msg":"{message}","error":"{error}"}}"#);
    for (refusal, os_error) in os_error::OS_ERROR_MESSAGES {
        for (message, ..) in CRASH_PATTERNS.iter().filter(|row| row.2.is_some()) {
            let earlier = format!(r#"{{"level":"warn","msg":"failed to repair","error":"{refusal}"}}"#);
            for log in [fatal(message, refusal), format!("{earlier}\n{}", fatal(message, "unexpected EOF"))] {
                assert_eq!((loss(&log), meaning(&log)), (None, Some(os_error.explanation_text())), "{log}");
            }
        }
    }
}

#[test]
fn an_etcd_auth_error_does_not_hide_data_loss() {
    let refused = r#"{"level":"warn","msg":"failed to apply request","error":"auth: permission denied"}"#;
    assert_eq!(loss(&format!("{refused}\npanic: tocommit(9) is out of range")), Some(Loss::VolumeBehind));
}

#[test]
fn etcdutl_lines_are_not_mistaken_for_truncated_json() {
    let warning = "2027-01-01T07:20:28Z\twarn\twal/wal.go:147\tfailed to preallocate\t{\"path\": \"/a\"}";
    assert_eq!(said(&format!("{warning}\nError: no space left on device")), "Error: no space left on device");
    assert!(!said(warning).contains('\t'));
}
