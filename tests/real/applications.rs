//! Tests applications that read all their connection settings from one Secret, set up as in the manual.

mod cert_manager;
mod patroni;
mod production;
mod recipes;
mod secret;

use std::{env, fs};

use serde_json::{Value, json};

use crate::harness::kubernetes::Place;

/// The first block of this language below a heading of the manual's page.
fn recipe(heading: &str, language: &str) -> &'static str {
    block(include_str!("../../docs/applications.md"), heading, language)
}

fn block<'a>(page: &'a str, heading: &str, language: &str) -> &'a str {
    let below = page.split_once(&format!("# {heading}\n")).expect(heading).1;
    below
        .split_once(&format!("```{language}\n"))
        .and_then(|(_, rest)| rest.split("```").next())
        .expect(language)
}

/// The namespace of an application.
pub fn shop() -> Place {
    Place::with_namespace("app", "")
}

/// A program of tests/cluster/build.
fn installed(name: &str) -> String {
    format!("{}/applications/bin/{name}", env::var("CLUSTER_CACHE").expect("tests/cluster/enter sets it"))
}

impl Place {
    pub fn gets(&self, manifests: &str) {
        let file = self.write_file("manifests.yaml", manifests);
        self.kubectl(&["apply", "-f", &file.to_string_lossy()]).expect(0);
    }

    /// Starts a new pod with the Secret `etcd`. There are no images of applications here, so it also gets this
    /// machine's programs, read-only.
    pub fn runs(&self, name: &str, mut container: Value) {
        let (mut volumes, mut mounts) = (
            vec![
                json!({ "name": "etcd", "secret": { "secretName": "etcd" } }),
                json!({ "name": "tmp", "emptyDir": {} }),
            ],
            Vec::new(),
        );
        mounts.extend(["etcd", "tmp"].map(|name| json!({ "name": name, "mountPath": format!("/{name}") })));
        let cache = env::var("CLUSTER_CACHE").expect("tests/cluster/enter sets it");
        let paths = ["/usr", "/bin", "/lib", "/lib64", "/etc/passwd", &cache];
        for (number, path) in paths.into_iter().filter(|path| fs::exists(path).is_ok_and(|is| is)).enumerate()
        {
            volumes.push(json!({ "name": format!("host-{number}"), "hostPath": { "path": path } }));
            mounts.push(json!({ "name": format!("host-{number}"), "mountPath": path, "readOnly": true }));
        }
        (container["name"], container["image"], container["volumeMounts"]) =
            (json!(name), json!("localhost/pause:1"), json!(mounts));
        let spec = json!({
            "containers": [container], "volumes": volumes, "restartPolicy": "Never",
            "terminationGracePeriodSeconds": 0, "securityContext": { "runAsUser": 65534 },
        });
        self.kubectl(&["delete", "pod", name, "--ignore-not-found"]).expect(0);
        self.gets(
            &json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": name }, "spec": spec })
                .to_string(),
        );
        self.kubectl(&["wait", "pod", name, "--for=jsonpath={.status.podIP}", "--timeout=90s"]).expect(0);
    }

    fn ip_of(&self, pod: &str) -> String {
        self.get("pod", pod)["status"]["podIP"].as_str().expect("an address").to_owned()
    }

    /// Waits for something about an application, and shows its log if that is in vain.
    #[track_caller]
    fn works(&self, pod: &str, mut holds: impl FnMut() -> bool) {
        let began = std::time::Instant::now();
        while !holds() {
            assert!(
                began.elapsed().as_secs() < 120,
                "{pod}: {}",
                self.kubectl(&["logs", pod, "--tail=30"]).stdout
            );
            std::thread::sleep(std::time::Duration::from_secs(1));
        }
    }
}
