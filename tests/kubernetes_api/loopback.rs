//! A mock API server on the loopback interface. It expires credentials, throttles and stalls on demand,
//! which a real server does not.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
};

use bytes::Bytes;
use etcdctl_stack::clients::kubernetes::{Cluster, Connect};
use http::{Method, Response, header};
use http_body_util::{BodyExt as _, Full};
use serde_json::{Value, json};

use crate::{ca::TestCa, space::Space};

/// A request as it came.
#[derive(Clone, Debug)]
pub struct ReceivedRequest {
    pub method: Method,
    pub path: String,
    pub query: BTreeMap<String, String>,
    /// The header `Authorization`, or else the name in the client's certificate.
    pub who: String,
    pub body: Bytes,
}

pub struct Loopback {
    pub space: Space,
    pub ca: TestCa,
    pub url: String,
    requests: Arc<Mutex<Vec<ReceivedRequest>>>,
}

impl Loopback {
    pub async fn start<F: Future<Output = Response<Full<Bytes>>> + Send + 'static>(
        respond: impl Fn(ReceivedRequest) -> F + Send + Sync + 'static,
    ) -> Self {
        let (ca, respond) = (TestCa::new(), Arc::new(respond));
        let requests = Arc::new(Mutex::new(Vec::new()));
        let log = requests.clone();
        let serving = ca.serve(move |request, name| {
            let (respond, log) = (respond.clone(), log.clone());
            async move {
                let (head, body) = request.into_parts();
                let token = head.headers.get(header::AUTHORIZATION).and_then(|value| value.to_str().ok());
                let request = ReceivedRequest {
                    who: token.map(str::to_owned).or(name).unwrap_or_default(),
                    path: head.uri.path().to_owned(),
                    query: form(head.uri.query().unwrap_or_default().as_bytes()),
                    method: head.method,
                    body: body.collect().await.expect("a body").to_bytes(),
                };
                log.lock().expect("no panic while held").push(request.clone());
                respond(request).await
            }
        });
        let url = serving.await;
        Loopback { space: Space::without_cluster("loopback"), ca, url, requests }
    }

    /// Every request so far.
    pub fn requests(&self) -> Vec<ReceivedRequest> {
        self.requests.lock().expect("no panic while held").clone()
    }

    /// Writes a kubeconfig with this user.
    pub fn kubeconfig(&self, user: &Value) -> Connect {
        let ca_file = self.space.file("ca.crt", &self.ca.pem());
        let text = format!(
            "# Edited by hand.\ncurrent-context: a\ncontexts: [{{ name: a, context: {{ cluster: a, user: a }} }}]\n\
             clusters: [{{ name: a, cluster: {} }}]\nusers: [{{ name: a, user: {user} }}]\n",
            json!({ "server": self.url, "certificate-authority": ca_file }),
        );
        Connect { kubeconfig: Some(self.space.file("kubeconfig", &text)), ..Connect::default() }
    }

    pub async fn connect(&self, user: &Value) -> Cluster {
        Cluster::connect(&self.kubeconfig(user)).await.expect("a good kubeconfig")
    }
}

/// The fields of a query or a form.
pub fn form(text: &[u8]) -> BTreeMap<String, String> {
    form_urlencoded::parse(text).into_owned().collect()
}
