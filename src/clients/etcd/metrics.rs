//! Fetches a member's metrics. We use the client port, so this needs no more access than a status request.

use super::{Client, Error, http};
use crate::value::metrics::MemberMetrics;

impl Client {
    /// Fetches and parses the member's Prometheus metrics.
    pub async fn metrics(&self) -> Result<MemberMetrics, Error> {
        Ok(MemberMetrics::of_metrics(&self.fetch_metrics_text().await?))
    }

    pub(super) async fn fetch_metrics_text(&self) -> Result<String, Error> {
        let page = http::fetch_body(self.route.open_http_stream(), "/metrics").await?;
        Ok(String::from_utf8_lossy(&page).into_owned())
    }
}
