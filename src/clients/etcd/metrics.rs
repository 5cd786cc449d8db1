//! A member's metrics, from its client port: whoever may ask for its status can reach that one.

use super::{Client, Error, http};
use crate::value::vitals::Vitals;

impl Client {
    /// Returns what the member's metrics say about its connections and its log.
    pub async fn vitals(&self) -> Result<Vitals, Error> {
        Ok(Vitals::of_metrics(&self.metrics().await?))
    }

    pub(super) async fn metrics(&self) -> Result<String, Error> {
        let page = http::page(self.route.for_http(), "/metrics").await?;
        Ok(String::from_utf8_lossy(&page).into_owned())
    }
}
