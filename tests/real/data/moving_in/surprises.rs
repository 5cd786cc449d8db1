//! Tests `--move-in` from sources with unusual members, settings or users. The plan must report such
//! problems while the source still serves clients.

use std::{fs, net::Ipv4Addr, process::Command};

use super::{Company, MOVE, Process, kill, moves, shown};
use crate::{
    harness::{
        kubernetes::{Place, run, says, wait_until},
        typing::quoted,
    },
    port,
};

const ALONE: &str = "[cluster]\nmembers = 1\n";

/// An empty stack with one member and these lines, and a plain source that the variables name.
fn before(name: &str, file: &str, flags: &str) -> (Place, Company, [Process; 1]) {
    let mut place = Place::new(name, &format!("{ALONE}{file}"));
    let company = Company::beside(&place);
    let (source, address) = company.runs_one("http", flags);
    place.variables = vec![("ETCDCTL_ENDPOINTS", address)];
    wait_until("the source serves", 60, || place.types("etcdctl put first 1").code == 0);
    (place, company, [source])
}

fn is_not_fenced(place: &Place) {
    place.types("etcdctl put still 1").expect(0);
}

/// Auth with the user `app`, who has the role `w`.
fn enable_auth(place: &mut Place) {
    let script = "etcdctl user add root:its-password && etcdctl user add app:old && etcdctl role add w && \
                  etcdctl role grant-permission w --prefix readwrite / && etcdctl user grant-role app w && \
                  etcdctl auth enable";
    run(Command::new("sh").args(["-c", script]).envs(place.variables.clone())).expect(0);
    place.variables.push(("ETCDCTL_USER", "root:its-password".to_owned()));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_move_in_prints_working_fixes_for_a_learner_and_missing_endpoints() {
    let [peer, other] = [(); 2].map(|()| format!("http://{}", port::reserved(Ipv4Addr::LOCALHOST)));
    let named = |name: &str, url: &str| {
        format!("--name={name} --listen-peer-urls={url} --initial-advertise-peer-urls={url}")
    };
    let (mut place, company, _voter) =
        before("learner", "", &format!("{} --initial-cluster=v={peer}", named("v", &peer)));
    place.types(&format!("etcdctl member add l --learner --peer-urls={other}")).expect(0);
    let joins = format!(
        "{} --initial-cluster=v={peer},l={other} --initial-cluster-state=existing",
        named("l", &other)
    );
    let (_learner, address) = company.runs_one("http", &joins);
    wait_until("the learner has started", 60, || {
        place.types("etcdctl member list").stdout.contains(&address)
    });
    let voter = place.variables[0].1.clone();
    place.variables[0].1 = format!("{address},{voter}");
    let blocked = moves(&place, "false").expect(3);
    says(&blocked, &["`l` is a learner"]);
    place.variables[0].1 = voter;
    is_not_fenced(&place);

    let promote = quoted(&blocked.stdout, "etcdctl member promote").remove(0);
    wait_until("it is promoted", 60, || place.types(&promote).code == 0);
    let export = quoted(&moves(&place, "false").expect(3).stdout, "export").remove(0);
    let plan = format!("{export}; etcdctl-stack plan {} --move-in --allow-downtime", place.file.display());
    says(&place.types(&plan).expect(0), &["2 members"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_move_in_rejects_sources_with_the_same_id_but_different_data() {
    let (mut place, company, _first) = before("split", "", "");
    let (first, (_second, second)) = (place.variables[0].1.clone(), company.runs_one("http", ""));
    // The same revision, so only their hashes differ.
    place.variables[0].1 = second.clone();
    wait_until("the other serves", 60, || place.types("etcdctl put other 2").code == 0);
    place.variables[0].1 = format!("{first},{second}");
    says(&moves(&place, "false").expect(3), &["snapshot save"]);
    place.variables[0].1 = format!("{first},http://{first}");
    says(&moves(&place, "false").expect(3), &["more endpoints"]);
    is_not_fenced(&place);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_move_in_warns_about_source_settings_missing_from_the_stack_file() {
    let flags = "--enable-v2 --max-txn-ops=1024 --max-request-bytes=4194304 --quota-backend-bytes=4294967296";
    let (place, _company, _source) = before("behind", "[service]\ntype = 'NodePort'\n", flags);
    let plan = || shown(place.tool("plan", &MOVE[..2])).expect(0);
    assert!(!plan().stdout.contains("v2 API"));
    place.types("curl -fsS -XPUT $ETCDCTL_ENDPOINTS/v2/keys/service/leader -d value=pg0").expect(0);
    let keys = [
        "`etcd.max_request`",
        "`etcd.extra_args.max-txn-ops`",
        "`etcd.quota`",
        "`service.advertised_address`",
    ];
    says(
        &plan(),
        &[&keys[..], &["has keys in the v2 API", "`etcd.auto_compaction`", "clients without TLS"]].concat(),
    );

    let mended = "[tls.client]\nmode = 'off'\n[storage]\nsize = '10Gi'\n[etcd]\nmax_request = '4Mi'\nquota = '4Gi'\n\
                  extra_args = { max-txn-ops = '1024' }\n";
    place.write(&format!("{ALONE}{mended}"));
    let said = plan().stdout;
    assert!(
        !keys.iter().chain(&["without TLS", "new certificates"]).any(|words| said.contains(words)),
        "{said}"
    );
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_move_in_checks_etcd_users_before_blocking_writes_to_the_source() {
    let (mut place, _company, source) = before("users", "", "--auth-token-ttl=1 --max-request-bytes=4194304");
    place.types("head -c 1800000 /dev/zero | etcdctl put /large").expect(0);
    enable_auth(&mut place);
    let users = format!(
        "[[tls.users]]\nname = 'app'\nlogin = 'password'\nnamespace = '{}'\nsecret = 'etcd'\n[[tls.users]]\nname = 'new'\n\
         [auth]\nenabled = true\nroles = [{{ name = 'r' }}]\nusers = [{{ name = 'app', roles = ['r'] }}]\n",
        place.namespace
    );
    place.write(&format!("{ALONE}{users}"));
    let blocked = moves(&place, "false").expect(3);
    place.is_blocked_by("plan::no_password", &MOVE[..2]);
    is_not_fenced(&place);

    place.create_namespace();
    let secret = quoted(&blocked.stdout, "Secret/users-user-").remove(0).replace("Secret/", "");
    place.kubectl(&["create", "secret", "generic", &secret, "--from-literal=password=old"]).expect(0);
    let said = ["role `w`", "user `new`", "with a password must meet", "1800006 bytes"];
    says(&moves(&place, &kill(&source)).expect(0), &said);
    place.variables.clear();
    says(&place.tool("connect", &["--", "etcdctl", "user", "get", "app"]), &["Roles: r"]);
    says(&shown(place.tool("status", &[])), &["etcd has no user `new`"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_restore_reports_users_missing_from_the_snapshot() {
    let users = "[[tls.users]]\nname = 'app'\n[[tls.users]]\nname = 'new'\n";
    let (mut place, company, _source) = before("arrives", users, "");
    enable_auth(&mut place);
    let snapshot = company.file("old.db");
    place.types(&format!("etcdctl snapshot save {snapshot}")).expect(0);
    let (restored, status) =
        (shown(place.apply(&["--restore", &snapshot])), shown(place.tool("status", &[])));
    for ended in [restored, status] {
        says(&ended, &["no user `new`"]);
        assert!(!ended.stdout.contains("no user `app`"));
    }
    place.write(&format!("{ALONE}[auth]\nenabled = true\nroles = [{{ name = 'w' }}]\nusers = [{{ name = 'app', roles = [] }}]\n"));
    let plan = shown(place.tool("plan", &["--restore", &snapshot]));
    says(&plan, &["`app` loses its role `w`", "`w` loses its permission `readwrite prefix /`"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_move_updates_the_app_secret_only_after_the_source_has_stopped() {
    let shop = Place::new("shop", "");
    let user = format!("[[tls.users]]\nname = 'app'\nnamespace = '{}'\nsecret = 'etcd'\n", shop.namespace);
    let (place, company, source) = before("back", &user, "");
    shop.create_namespace();
    shop.kubectl(&["create", "secret", "generic", "etcd", "--from-literal=uri=http://old:2379"]).expect(0);
    let data = || shop.get("secret", "etcd")["data"].take();
    let found = data();
    let blocked = moves(&place, "false").expect(3);
    place.types(&quoted(&blocked.stdout, "kubectl").remove(0)).expect(0);
    moves(&place, "false").expect(5);
    place.apply(&["--abandon"]);
    is_not_fenced(&place);
    assert_eq!(data(), found);

    // A supervisor, which restarts the source a few seconds after its end.
    let command = fs::read_to_string(format!("/proc/{}/cmdline", source[0].0.id())).expect("our child");
    let flags = Vec::from_iter(command.split_terminator('\0').skip(1)).join(" ");
    let address = &place.variables[0].1;
    let (ended, _again) = std::thread::scope(|scope| {
        let supervisor = scope.spawn(|| {
            wait_until("the source has ended", 180, || std::net::TcpStream::connect(address).is_err());
            std::thread::sleep(std::time::Duration::from_secs(8));
            company.starts_member(&flags)
        });
        (moves(&place, &kill(&source)), supervisor.join().expect("no panic"))
    });
    says(&ended.expect(5), &["8e9e05c52164694d"]);
    assert_ne!(data()["uri"], found["uri"]);
    place.is_settled(1);
}
