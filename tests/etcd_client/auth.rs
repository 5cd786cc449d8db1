//! Tests authentication and the management of users and roles against a real etcd.

use std::{assert_matches, collections::BTreeMap, path::Path, process::Command};

use etcdctl_stack::{
    clients::{
        etcd::{Client, Error},
        pki,
    },
    value::{
        access::{Access, Auth, Change, Keys, ROOT, User},
        certificate::{Credentials, Usage},
        member::Role,
    },
};

use super::{Etcd, SERVER_NAME, Tls, World, eventually, now, request};

fn grant(role: &str, keys: Keys, access: Access) -> Change {
    Change::Grant { role: role.to_owned(), keys, access }
}

fn add_user(user: &str, password_secret: Option<&str>) -> Change {
    Change::AddUser { user: user.to_owned(), password_secret: password_secret.map(str::to_owned) }
}

fn give(user: &str, role: &str) -> Change {
    Change::GiveRole { user: user.to_owned(), role: role.to_owned() }
}

/// Makes each change twice, as after an answer that was lost.
async fn change(client: &Client, password: Option<&str>, changes: &[Change]) {
    for change in changes {
        for time in ["first", "second"] {
            let made = eventually_not(async || client.change_auth(change, password).await).await;
            assert_eq!(made, Ok(()), "{change}, the {time} time");
        }
    }
}

/// Asks again while the member has no leader.
async fn eventually_not(mut ask: impl AsyncFnMut() -> Result<(), Error>) -> Result<(), Error> {
    loop {
        match ask().await {
            Err(error) if error.is_transient() => {
                tokio::time::sleep(std::time::Duration::from_millis(100)).await
            }
            response => return response,
        }
    }
}

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn user_and_role_changes_are_idempotent_and_can_be_read_back() {
    let world = World::new();
    let etcd = world.bootstrap();
    let client = world.client(&etcd);
    assert_eq!(eventually(async || client.auth().await).await, Auth::default());
    assert_eq!(client.auth_before_3_5().await, Ok(Auth::default()));

    let (orders, one) = (Keys::prefix("orders/"), Keys::one("orders/"));
    let reads = || Change::AddRole { role: "reads".to_owned() };
    change(
        &client,
        Some("secret"),
        &[
            reads(),
            Change::AddRole { role: "idle".to_owned() },
            grant("reads", orders.clone(), Access::Read),
            grant("reads", one.clone(), Access::Write),
            grant("reads", Keys::prefix(""), Access::Read),
            add_user("app", None),
            add_user("legacy", Some("legacy-password")),
            give("app", "reads"),
            give("legacy", "reads"),
            give("legacy", "idle"),
        ],
    )
    .await;
    let user = |roles: &[&str]| User {
        roles: roles.iter().map(|&role| role.to_owned()).collect(),
        password_secret: None,
    };
    let allows = [(orders.clone(), Access::Read), (one, Access::Write), (Keys::prefix(""), Access::Read)];
    let mut wanted = Auth {
        enabled: false,
        roles: [("reads".to_owned(), allows.into()), ("idle".to_owned(), BTreeMap::new())].into(),
        users: [("app".to_owned(), user(&["reads"])), ("legacy".to_owned(), user(&["reads", "idle"]))].into(),
    };
    assert_eq!(client.auth().await.as_ref(), Ok(&wanted));

    // Another range starts at the same key: etcd would only add to what is there.
    for access in [Access::Write, Access::Readwrite, Access::Read] {
        change(&client, None, &[grant("reads", orders.clone(), access)]).await;
        assert_eq!(client.auth().await.unwrap().roles["reads"][&orders], access);
    }

    let take = Change::TakeRole { user: "legacy".to_owned(), role: "idle".to_owned() };
    let revoke = Change::Revoke { role: "reads".to_owned(), keys: orders.clone() };
    let delete_user = Change::DeleteUser { user: "app".to_owned() };
    change(&client, None, &[take, revoke, delete_user]).await;
    wanted.roles.get_mut("reads").unwrap().remove(&orders);
    wanted.users = [("legacy".to_owned(), user(&["reads"]))].into();
    assert_eq!(client.auth().await.as_ref(), Ok(&wanted));

    change(&client, None, &[Change::DeleteRole { role: "reads".to_owned() }]).await;
    wanted.roles.remove("reads");
    wanted.users = [("legacy".to_owned(), user(&[]))].into();
    assert_eq!(client.auth().await.as_ref(), Ok(&wanted));

    // These words mean that something is missing.
    for change in [give("legacy", "reads"), give("nobody", "idle"), grant("reads", orders, Access::Read)] {
        let refused = client.change_auth(&change, None).await;
        assert_matches!(refused, Err(Error::Other { .. }), "{change}: {refused:?}");
    }
}

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn etcd_identifies_a_client_by_its_common_name_once_auth_is_enabled() {
    let world = World::new();
    let etcd = world.bootstrap();
    let operator = world.client(&etcd);
    let [app, stranger] = ["app", "stranger"].map(|name| named(&world, &etcd, name));
    eventually(async || stranger.put("payments/1", "paid").await).await;
    assert_matches!(operator.change_auth(&Change::Enable, None).await, Err(Error::Other { .. }));

    let secret = Some("legacy-password");
    change(
        &operator,
        Some("first"),
        &[
            Change::AddRole { role: "orders".to_owned() },
            grant("orders", Keys::prefix("orders/"), Access::Readwrite),
            add_user("app", None),
            give("app", "orders"),
            add_user("legacy", secret),
            give("legacy", "orders"),
            Change::AddRole { role: ROOT.to_owned() },
            add_user(ROOT, None),
            give(ROOT, ROOT),
            Change::Enable,
        ],
    )
    .await;
    let there = operator.auth().await.expect("the common name of the certificate is root");
    assert!(there.enabled && there.roles[ROOT].is_empty(), "{there:?}");
    assert_eq!(operator.auth_before_3_5().await.as_ref(), Ok(&there));
    assert_eq!(operator.members(true).await.unwrap().voters(), 1);
    operator.put("payments/1", "refunded").await.expect("root may do everything");

    app.put("orders/1", "new").await.expect("its role allows it");
    for refused in [app.put("payments/1", "").await, stranger.put("orders/1", "").await] {
        let refused = refused.expect_err("it has no such role");
        assert!(!refused.is_ambiguous() && !refused.is_transient(), "{refused:?}");
    }
    assert!(app.auth().await.is_err());

    let get = |password: &str| etcdctl(&world, &etcd, &format!("legacy:{password}"), &["get", "orders/1"]);
    assert_eq!(get("first"), Ok("orders/1\nnew\n".to_owned()));
    let renewed =
        Change::ChangePassword { user: "legacy".to_owned(), password_secret: "legacy-password".to_owned() };
    change(&operator, Some("second"), &[renewed]).await;
    assert_eq!(get("second"), Ok("orders/1\nnew\n".to_owned()));
    let refused = get("first").expect_err("the old password");
    assert!(refused.contains("authentication failed"), "{refused}");

    let last = Change::DeleteUser { user: ROOT.to_owned() };
    assert!(operator.change_auth(&last, None).await.is_err(), "etcd keeps root while auth is enabled");
    change(&operator, None, &[Change::Disable]).await;
    stranger.put("orders/1", "anything").await.expect("everyone may do everything again");
}

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn etcd_client_authenticates_with_the_root_password_without_tls() {
    let world = World::new();
    let etcd = Etcd { tls: Tls::Off, ..world.first_member() }.start();
    let client = |password: Option<&str>| {
        Client::plain(SERVER_NAME, etcd.dial(etcd.client_port), password.map(str::to_owned))
            .expect("a client")
    };
    let changes = [add_user(ROOT, Some("root-password")), give(ROOT, ROOT)];
    eventually(async || client(None).status().await).await;
    change(&client(None), Some("sesame"), &changes).await;
    // A password that is not needed yet does no harm.
    let root = client(Some("sesame"));
    assert!(!root.auth().await.expect("auth is disabled").enabled);
    change(&root, None, &[Change::Enable]).await;
    assert!(root.auth().await.expect("root may ask").enabled);
    root.put("a", "b").await.expect("root may do everything");
    for stranger in [client(None), client(Some("open"))] {
        let refused = stranger.put("a", "c").await.expect_err("it is not root");
        assert!(!refused.is_ambiguous(), "{refused:?}");
    }

    // A learner checks no passwords.
    let joiner = Etcd { tls: Tls::Off, ..world.joiner(&etcd) };
    eventually(async || root.add_learner(&joiner.peer_url()).await).await;
    let joiner = joiner.start();
    let with = |password: &str| {
        let others = [1, etcd.client_port].map(|port| (SERVER_NAME.to_owned(), etcd.dial(port)));
        let client = Client::plain(SERVER_NAME, joiner.dial(joiner.client_port), Some(password.to_owned()));
        client.and_then(|client| client.among(others)).expect("a client")
    };
    let learner = with("sesame");
    assert_eq!(eventually(async || learner.status().await).await.role, Role::Learner);
    assert!(eventually(async || learner.get("a", false).await).await.is_some());
    assert_matches!(with("open").status().await, Err(Error::Refused(_)));
}

/// A client whose certificate has this common name.
fn named(world: &World, etcd: &Etcd, name: &str) -> Client {
    let leaf = pki::leaf(&request(name, Usage::Client), &world.ca, now()).expect("a leaf");
    let credentials =
        Credentials { certificate_pem: leaf.certificate_pem, key_pem: leaf.key_pem, ..world.credentials() };
    Client::new(SERVER_NAME, etcd.dial(etcd.client_port), &credentials).expect("a client")
}

/// Runs `etcdctl` from the server's directory; returns its output, or its errors.
fn etcdctl(world: &World, etcd: &Etcd, user: &str, arguments: &[&str]) -> Result<String, String> {
    let leaf = pki::leaf(&request("legacy", Usage::Client), &world.ca, now()).expect("a leaf");
    world.write("client.crt", &leaf.certificate_pem);
    world.write("client.key", &leaf.key_pem);
    let server = std::env::var_os("ETCD_BIN").expect("ETCD_BIN, which started the server");
    let ran = Command::new(Path::new(&server).with_file_name("etcdctl"))
        .current_dir(world.directory.path())
        .args(["--cacert=ca.crt", "--cert=client.crt", "--key=client.key", "--user", user])
        // By default a login has 2 s, in which a busy machine does not hash a password.
        .args(["--dial-timeout=30s", "--command-timeout=30s", "--endpoints", &etcd.client_url()])
        .args(arguments)
        .output()
        .expect("it starts");
    let text = |bytes| String::from_utf8(bytes).expect("text");
    if ran.status.success() { Ok(text(ran.stdout)) } else { Err(text(ran.stderr)) }
}
