//! Fetches a member's metrics. We use the client port, so this needs no more access than a status request.

use super::{Client, Error, http};
use crate::value::vitals::Vitals;

impl Client {
    /// Fetches and parses the member's Prometheus metrics.
    pub async fn vitals(&self) -> Result<Vitals, Error> {
        Ok(Vitals::of_metrics(&self.metrics().await?))
    }

    pub(super) async fn metrics(&self) -> Result<String, Error> {
        let page = http::page(self.route.for_http(), "/metrics").await?;
        Ok(String::from_utf8_lossy(&page).into_owned())
    }
}
