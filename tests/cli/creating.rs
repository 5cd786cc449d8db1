//! Tests the stack files that `init` creates, and its errors for unusable input.

use std::fs;

use crate::{dir_with_stack_files, err, one_line, out, run};

#[test]
fn init_creates_a_valid_stack_file_and_never_overwrites_one() {
    let dir = dir_with_stack_files();
    let written = run(dir.path(), &["init", "db.toml", "--namespace", "data"]);
    assert_eq!(written.status.code(), Some(0), "{}", err(&written));
    let text = fs::read_to_string(dir.path().join("db.toml")).expect("written");
    assert!(text.contains("name = \"db\"\nnamespace = \"data\"\n"), "{text}");
    let checked = run(dir.path(), &["check", "db.toml"]);
    assert_eq!((checked.status.code(), out(&checked)), (Some(0), "db.toml: ok\n".to_owned()));

    let again = run(dir.path(), &["init", "db.toml", "--name", "other"]);
    assert_eq!(again.status.code(), Some(1));
    assert!(err(&again).contains("already exists"), "{}", err(&again));
    assert_eq!(fs::read_to_string(dir.path().join("db.toml")).expect("there"), text);

    let printed = run(dir.path(), &["init", "--name", "orders", "-"]);
    assert!(out(&printed).contains("namespace = \"etcd-orders\""), "{}", out(&printed));
    let refused = run(dir.path(), &["init", "--name", "No Name", "-"]);
    assert_eq!((refused.status.code(), out(&refused)), (Some(1), String::new()));
    let refused = run(dir.path(), &["init", "--name", "Bad_Name", "-"]);
    let why = "cannot create a stack file: \"Bad_Name\" is not a valid stack name: `B` is not allowed; use a-z, 0-9 and `-`\n";
    assert!(one_line(&err(&refused)).starts_with(&format!("error: {}", one_line(why))), "{}", err(&refused));
}

#[test]
fn init_validates_names_as_they_were_typed_and_reports_each_once() {
    let dir = dir_with_stack_files();
    let rows = [
        ("--name", "a\"b", "is not a valid stack name"),
        ("--name", r"a\u0062", "is not a valid stack name"),
        ("--name", "a\u{1b}", "a control character (U+001B) is not allowed"),
        ("--namespace", "a\u{1b}", "is not a valid namespace name"),
    ];
    for (flag, value, says) in rows {
        let refused = run(dir.path(), &["init", "-", flag, value]);
        let said = one_line(&err(&refused));
        assert_eq!((refused.status.code(), said.matches(says).count()), (Some(1), 1), "{said}");
    }
}

#[test]
fn init_suggests_a_plan_for_the_context_that_was_given() {
    let dir = dir_with_stack_files();
    fs::write(dir.path().join("values.yaml"), "replicas: 3\n").expect("written");
    let from_values = ["--from", "values.yaml", "--chart", "incubator/etcd"];
    for (file, more) in [("new.toml", &[][..]), ("imported.toml", &from_values[..])] {
        let said = out(&run(dir.path(), &[&["init", file, "--context", "prod"], more].concat()));
        assert!(said.contains(&format!("plan {file}")) && said.contains(" --context prod"), "{said}");
    }
}

#[test]
fn init_creates_a_stack_file_from_the_values_of_a_chart() {
    let dir = dir_with_stack_files();
    fs::write(dir.path().join("values.yaml"), "replicas: '5'\ncomponent: db\n").expect("written");
    let from = ["--from", "values.yaml", "--chart", "incubator/etcd"];
    let written = run(dir.path(), &[&["init", "db.toml"], &from[..]].concat());
    let says = "Created `db.toml`. Review it, including the settings that could not be imported, then run: etcdctl-stack plan db.toml\n";
    assert_eq!((out(&written).as_str(), err(&written).as_str()), (says, ""));
    let text = fs::read_to_string(dir.path().join("db.toml")).expect("written");
    for line in
        ["name = \"db\"", "members = 5 ", "# replicas\n", "#   component: the chart also ignores this value"]
    {
        assert!(text.contains(line), "{line}:\n{text}");
    }
    let named = [&["init", "-", "--name", "orders", "--namespace", "shop"], &from[..]].concat();
    assert!(out(&run(dir.path(), &named)).contains("namespace = \"shop\""));
}

#[test]
fn init_explains_invalid_from_and_chart_arguments() {
    let dir = dir_with_stack_files();
    let files = [
        ("list.yaml", "- hunter2\n"),
        ("broken.yaml", "a: 'hunter2\nb: c: d\n"),
        ("name.yaml", "fullnameOverride: My_Name\n"),
    ];
    for (name, text) in files {
        fs::write(dir.path().join(name), text).expect("written");
    }
    let rows = [
        (
            &["--from", "list.yaml", "--chart", "incubator/etcd"][..],
            "cannot use `list.yaml`: it is a list, not a table of values help: pass a values file",
        ),
        (&["--from", "broken.yaml", "--chart", "incubator/etcd"], "cannot use `broken.yaml`: "),
        (
            &["--from", "name.yaml", "--chart", "incubator/etcd"],
            "fullnameOverride: `stack.name` is not a valid stack name",
        ),
        (
            &["--from", "none.yaml", "--chart", "incubator/etcd"],
            "cannot read `none.yaml`: it does not exist help: write the values to a file",
        ),
        (&["--from", "list.yaml", "--chart", "stable/etcd"], "[possible values: incubator/etcd, "),
        (
            &["--chart", "incubator/etcd"],
            "--chart requires a Helm values file help: add `--from values.yaml`",
        ),
        (&["--from", "charts/values.yaml"], "add --chart with one of: incubator/etcd, "),
        (&["--from", "shop/a", "--from", "shop/b"], "supported only for Helm values files"),
        (&["--from", "-", "--from", "-", "--chart", "bitnami/etcd"], "standard input can only be read once"),
        (&["--from", "shop/etcd", "--values-path", "etcd"], "--chart <CHART>"),
        (&["--from", "etcd"], "`etcd` is not the NAMESPACE/NAME of a StatefulSet"),
        (&["--from", "shop/etcd", "--name", "a"], "cannot change the name or namespace"),
    ];
    for (arguments, says) in rows {
        let output = run(dir.path(), &[&["init", "-"], arguments].concat());
        let said = one_line(&err(&output));
        assert_eq!((output.status.code(), out(&output).as_str()), (Some(1), ""), "{arguments:?}");
        assert!(said.contains(says) && !said.contains("hunter2"), "{arguments:?}: {said}");
    }
}

#[test]
fn init_merges_several_values_files_and_reports_where_it_found_etcd() {
    let dir = dir_with_stack_files();
    let files = [
        ("base.yaml", "replicaCount: 2\netcd: { replicaCount: 3, persistence: { size: 30Gi } }\n"),
        ("prod.yaml", "etcd: { replicaCount: 5 }\n"),
        ("off.yaml", "etcd: { enabled: false }\n"),
    ];
    for (name, text) in files {
        fs::write(dir.path().join(name), text).expect("written");
    }
    let init = |more: &[&str]| {
        run(dir.path(), &[&["init", "-", "--chart", "bitnami/etcd", "--from", "base.yaml"], more].concat())
    };
    let printed = init(&["--from", "prod.yaml"]);
    let place = "The values were found under `etcd` in `base.yaml` and `prod.yaml`.\n";
    assert!(err(&printed).starts_with(place), "{}", err(&printed));
    for line in [place, "members = 5", "size = \"30Gi\""] {
        assert!(out(&printed).contains(line), "{line}:\n{}", out(&printed));
    }

    let refused = init(&["--from", "off.yaml"]);
    let says = "error: cannot use `base.yaml`, `off.yaml`: etcd is switched off: `etcd.enabled` is false help: use \
                the values of the release that runs etcd, or add `--values-path etcd` to read these anyway";
    assert_eq!((refused.status.code(), one_line(&err(&refused))), (Some(1), one_line(says)));
    assert!(out(&init(&["--from", "off.yaml", "--values-path", "etcd"])).contains("members = 3"));
}

#[test]
fn init_from_a_compose_file_points_to_the_migration_guide() {
    let dir = dir_with_stack_files();
    fs::create_dir(dir.path().join("db")).expect("created");
    for file in ["compose.yaml", "db/compose"] {
        fs::write(dir.path().join(file), "services:\n  etcd:\n    image: etcd:v3.5.21\n").expect("written");
        let refused = run(dir.path(), &["init", "-", "--from", file]);
        let said = one_line(&err(&refused));
        assert_eq!(refused.status.code(), Some(1));
        assert!(
            said.contains("a Compose file") && said.contains("moving.md") && !said.contains("--chart"),
            "{said}"
        );
    }
}
