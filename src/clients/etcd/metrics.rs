//! A member's metrics, from its client port: whoever may ask for its status can reach that one.

use super::{Client, Error, READ_DEADLINE, http};
use crate::{
    clients::input,
    value::{limit, vitals::Vitals},
};

impl Client {
    /// Returns what the member's metrics say about its connections and its log.
    pub async fn vitals(&self) -> Result<Vitals, Error> {
        let page = async {
            let answer = http::ask(self.route.for_http().await, http::get("localhost", "/metrics")).await?;
            if !answer.status().is_success() {
                return Err(Error::Unusable(format!("`/metrics` answered {}", answer.status())));
            }
            let page = input::body(answer.into_body(), limit::ETCD_REPLY).await;
            page.map_err(|_| Error::Ambiguous("its metrics were cut off".to_owned()))
        };
        let page = http::in_time(READ_DEADLINE, page).await?;
        Ok(Vitals::of_metrics(&String::from_utf8_lossy(&page)))
    }
}
