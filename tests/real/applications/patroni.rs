//! Runs Patroni and PostgreSQL while etcd is restarted, scaled, upgraded and given new certificates.

use std::{
    process::Command,
    sync::atomic::{AtomicBool, Ordering},
    thread,
    time::Duration,
};

use serde_json::{Value, json};

use super::{installed, recipe, shop};
use crate::harness::{
    cleaning::Finally,
    kubernetes::{Place, run},
};

/// Patroni with its default timings.
fn node(name: &str) -> Value {
    let settings = json!({
        "scope": "demo", "name": name,
        "restapi": { "listen": "0.0.0.0:8008", "connect_address": "$(IP):8008" },
        "bootstrap": { "dcs": { "postgresql": { "parameters": { "shared_buffers": "16MB" } } }, "initdb": ["no-sync"] },
        "postgresql": {
            "listen": "0.0.0.0:5432", "connect_address": "$(IP):5432", "bin_dir": installed(""),
            "data_dir": "/tmp/data", "pgpass": "/tmp/pgpass",
            "pg_hba": ["local all all trust", "host all all all trust", "host replication all all trust"],
            "authentication": { "superuser": { "username": "postgres" }, "replication": { "username": "copy", "password": "unused" } },
        },
    });
    let mut container: Value = serde_saphyr::from_str(recipe("Patroni", "yaml")).expect("YAML");
    container["env"]
        .as_array_mut()
        .expect("a list")
        .push(json!({ "name": "IP", "valueFrom": { "fieldRef": { "fieldPath": "status.podIP" } } }));
    container["command"] = json!([
        "sh",
        "-c",
        format!("echo '{settings}' > /tmp/p.yml && exec {} /tmp/p.yml", installed("patroni"))
    ]);
    container
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_patroni_accepts_inserts_without_failover_during_etcd_maintenance() {
    let shop = shop();
    let file = |members: u8, version: &str, rest: &str| {
        let user = recipe("Patroni", "toml").replace("shop", &shop.namespace);
        format!(
            "[cluster]\nmembers = {members}\nversion = '{version}'\n[placement]\nnodes = 'preferred'\n{user}{rest}"
        )
    };
    let place = Place::applied("pg", &file(3, "3.6.18", ""));
    shop.runs("one", node("one"));
    let primary = shop.ip_of("one");
    let sql = |text: &str| {
        run(Command::new(installed("psql")).args(["-h", &primary, "-U", "postgres", "-Atc", text]))
    };
    shop.works("one", || sql("create table beat (n serial)").code == 0);
    shop.runs("two", node("two"));
    shop.works("two", || {
        sql("select count(*) from pg_stat_replication where state = 'streaming'").stdout == "1\n"
    });

    let is_over = AtomicBool::new(false);
    let inserts = thread::scope(|scope| {
        let inserting = scope.spawn(|| {
            let ticks = std::iter::repeat_with(|| thread::sleep(Duration::from_millis(500)));
            ticks
                .take_while(|()| !is_over.load(Ordering::Relaxed))
                .map(|()| sql("insert into beat default values").code)
                .collect::<Vec<_>>()
        });
        let end = Finally(|| is_over.store(true, Ordering::Relaxed));
        // The upgrade and each stage of the CA rotation are rolling restarts.
        let renewing = "[tls.validity]\nleaf_days = 400\nrenew_before_days = 380\n";
        for (members, version, rest) in
            [(4, "3.6.18", ""), (3, "3.6.18", ""), (3, "3.7.5", ""), (3, "3.7.5", renewing)]
        {
            place.write(&file(members, version, rest));
            place.apply(&[]);
        }
        place.apply(&["--rotate-ca", "client"]);
        let issued = shop.get("secret", "etcd")["data"]["tls.crt"].take();
        for pod in ["one", "two"] {
            shop.works(pod, || {
                issued == shop.kubectl(&["exec", pod, "--", "base64", "-w0", "/etcd/tls.crt"]).stdout
            });
        }
        place.apply(&["--retire-ca", "client"]);
        // A leader that cannot reach etcd steps down within its lease of 30 s.
        thread::sleep(Duration::from_secs(35));
        drop(end);
        inserting.join().expect("no panic")
    });
    let log = shop.kubectl(&["logs", "one"]).stdout;
    assert!(inserts.iter().all(|code| *code == 0) && !log.contains("demot"), "{log}");
    assert_eq!(
        sql("select count(*), (pg_control_checkpoint()).timeline_id from beat").stdout,
        format!("{}|1\n", inserts.len())
    );
    println!("Patroni: {} inserts, none failed, no failover", inserts.len());
}
