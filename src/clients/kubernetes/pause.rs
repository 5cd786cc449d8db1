//! Reads and writes the guard's pause. It is stored in two annotations on the stack's Lease, which every run has
//! permission to update.

use serde_json::{Value, json};

use super::{Error, Reader, Writer, lease::require_stack_label, path};
use crate::{desired::Names, world::observed::guard::Pause};

const PAUSED_UNTIL: &str = "etcdctl-stack/guard-paused-until";
const PAUSED_BY: &str = "etcdctl-stack/guard-paused-by";

pub(super) fn parse_pause(lease: &Value) -> Option<Pause> {
    let text = |name: &str| lease["metadata"]["annotations"][name].as_str();
    Some(Pause {
        until: text(PAUSED_UNTIL)?.parse().ok()?,
        by: text(PAUSED_BY).unwrap_or("somebody").to_owned(),
    })
}

impl Reader {
    /// Reads the guard's last pause. Returns `None` if there is none, or if the Lease cannot be read.
    pub(crate) async fn read_pause(&self, names: &Names) -> Option<Pause> {
        parse_pause(&self.get(&names.lease()).await.ok()??)
    }
}

impl Writer {
    /// Updates the pause by applying `change` to it, regardless of who holds the lock. Returns the previous pause.
    ///
    /// # Errors
    ///
    /// [`Error::NotFound`] if the stack has no lock, because it was never applied.
    pub(crate) async fn change_pause(
        &self,
        names: &Names,
        change: impl Fn(Option<Pause>) -> Option<Pause>,
    ) -> Result<Option<Pause>, Error> {
        let key = names.lease();
        let mut attempt = 0;
        loop {
            let mut body = self.http.get(&path::object(&key)).await?;
            require_stack_label(names, &body)?;
            let before = parse_pause(&body);
            let after = change(parse_pause(&body));
            let annotations = &mut body["metadata"]["annotations"];
            match (after, annotations.as_object_mut()) {
                (after, _) if after == before => return Ok(before),
                (Some(Pause { until, by }), _) => {
                    annotations[PAUSED_UNTIL] = json!(until);
                    annotations[PAUSED_BY] = json!(by);
                }
                (None, Some(existing)) => {
                    existing.retain(|name, _| name != PAUSED_UNTIL && name != PAUSED_BY)
                }
                (None, None) => {}
            }
            match self.replace(&key, &body).await {
                Err(error) if error.is_stale() && attempt < 5 => attempt += 1,
                response => return response.map(|_| before),
            }
        }
    }
}
