//! Tests adopting an etcd cluster that is a subchart of a larger Helm release.

use std::fs;

use super::printed::{ALONE, Adoption, place, plain, serves};
use crate::harness::kubernetes::{Place, says, wait_until};

const PASSWORD: &str = "valueFrom: { secretKeyRef: { name: kv-root, key: password } }";

/// A program that logs in to etcd with the subchart's password. An etcd of its own keeps its pod running.
const WEB: &str = "
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, annotations: { color: '{{ .Values.color }}' } }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: web
          image: registry.k8s.io/etcd:v3.6.18
          command: [etcd, --data-dir=/tmp/idle]
          env:
            - { name: ETCDCTL_ENDPOINTS, value: 'http://kv:2379' }
            - { name: ETCDCTL_USER, value: root }
            - { name: ETCDCTL_PASSWORD, PASSWORD_FROM }
";

/// A hook that needs no pod: Helm deletes whatever has its name, creates it, and deletes it again.
fn hook(secret: &str) -> String {
    format!(
        "apiVersion: v1\nkind: Secret\nmetadata:\n  name: {secret}\n  annotations:\n    \
         helm.sh/hook: pre-rollback,pre-delete\n    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded\n"
    )
}

/// Writes the chart `shop`, which has etcd under the alias `store`. Gives its folder.
pub fn parent(place: &Place, etcd: &[(&str, &str)]) -> String {
    let chart = place.file.with_file_name("shop");
    let with_password = format!("          env:\n            - {{ name: ETCD_ROOT_PASSWORD, {PASSWORD} }}\n");
    // The load logs in often, and at the usual cost that takes all of a processor.
    let with_password = format!("{with_password}            - {{ name: ETCD_BCRYPT_COST, value: '4' }}\n");
    let dependency = "dependencies: [{ name: etcd, version: 1.0.0, alias: store, condition: store.enabled }]";
    for (file, text) in [
        ("Chart.yaml", format!("apiVersion: v2\nname: shop\nversion: 1.0.0\n{dependency}\n")),
        ("values.yaml", "color: red\nstore: { enabled: true }\n".to_owned()),
        ("templates/web.yaml", WEB.replace("PASSWORD_FROM", PASSWORD)),
        ("charts/etcd/Chart.yaml", "apiVersion: v2\nname: etcd\nversion: 1.0.0\n".to_owned()),
        ("charts/etcd/templates/etcd.yaml", plain(&[etcd, &[("          env:\n", &with_password)]].concat())),
        (
            "charts/etcd/templates/secret.yaml",
            "apiVersion: v1\nkind: Secret\nmetadata: { name: kv-root }\nstringData: { password: open-sesame }\n".to_owned(),
        ),
    ] {
        fs::create_dir_all(chart.join(file).with_file_name("")).expect("a writable folder");
        fs::write(chart.join(file), text).expect("a writable folder");
    }
    chart.to_string_lossy().into_owned()
}

/// A new pod of the parent's program writes a key.
#[track_caller]
pub fn the_parent_reaches_etcd(place: &Place) {
    place.kubectl(&["delete", "pod", "-l", "app=web"]).expect(0);
    let put = ["exec", "deployment/web", "--", "etcdctl", "put", "order", "new"];
    wait_until("the parent writes", 60, || place.kubectl(&put).code == 0);
}

pub fn enable_auth(place: &Place) {
    for command in [
        &["user", "add", "root:open-sesame"][..],
        &["user", "grant-role", "root", "root"],
        &["auth", "enable"],
    ] {
        place.etcdctl(command).expect(0);
    }
}

fn adopted_out_of_a_parent(driver: &str) {
    let place = place();
    let chart = parent(&place, &ALONE);
    for (dir, secret) in [("charts/etcd/templates", "kv-root"), ("templates", "scratch")] {
        fs::write(format!("{chart}/{dir}/hook.yaml"), hook(secret)).expect("a writable folder");
    }
    let helm = |rest: &str| {
        place.types(&format!("HELM_DRIVER={driver} helm --namespace {} {rest}", place.namespace))
    };
    helm(&format!("install shop {chart}")).expect(0);
    helm(&format!("upgrade shop {chart} --set color=green")).expect(0);
    serves(&place, 1);
    enable_auth(&place);

    let adoption = Adoption::begin(&place);
    let plan = adoption.apply();
    assert!(!plan.stdout.contains("open-sesame"));
    says(&plan, &["Secret/kv-root", "Secret/scratch"]);
    let etcd_pods = || place.pods().into_iter().filter(|pod| pod.0.starts_with("kv-")).collect::<Vec<_>>();
    let pods = etcd_pods();
    adoption.load.lap("etcd is adopted out of its parent");

    says(&helm(&format!("upgrade shop {chart} --reuse-values")).expect(1), &["cannot be imported"]);
    helm(&format!("upgrade shop {chart} --reuse-values --set store.enabled=false")).expect(0);
    the_parent_reaches_etcd(&place);
    helm("rollback shop 1").expect(0);
    assert_eq!(place.get("deployment", "web")["metadata"]["annotations"]["color"], "red");
    the_parent_reaches_etcd(&place);
    helm("uninstall shop").expect(0);
    place.kubectl(&["get", "deployment", "web"]).expect(1);
    place.kubectl(&["get", "secret/kv-root", "serviceaccount/kv"]).expect(0);
    assert_eq!(etcd_pods(), pods);
    adoption.end("the parent is upgraded, rolled back and uninstalled");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_adopted_subchart_survives_when_its_parent_is_upgraded_or_rolled_back_or_uninstalled() {
    adopted_out_of_a_parent("secret");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_subchart_is_adopted_from_a_helm_release_stored_in_config_maps() {
    adopted_out_of_a_parent("configmap");
}
