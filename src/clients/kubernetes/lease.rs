//! The lock: a Lease that its holder renews, and that any other run can take once
//! it has expired. <https://kubernetes.io/docs/concepts/architecture/leases/>
//!
//! The Lease's timestamps come from the holder's clock, and either that clock or ours may be wrong by years. We
//! therefore take a held lock only if its holder is known to be dead, or if we have watched it for its full
//! duration without seeing a renewal. The timestamps only determine which error we report while waiting.
//!
//! ```text
//! renewed 10 s ago                    another run holds the lock
//! renewed an hour ago, or in 2036     watch it for 30 s
//! ```
//!
//! We never modify a Lease that lacks the stack's label. It belongs to other software: for example, an application
//! with the same name might use it for leader election.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
    time::{Duration, Instant},
};

use http::Method;
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use super::{Error, Reader, Writer, content::Content, path};
use crate::{
    desired::{Names, STACK_LABEL, protected},
    value::object::{Kind, ObjectKey},
    world::observed::{LeaseHolder, Lookup, journal::earlier::FAILED_TEST_ANNOTATION},
};

/// A lock that this run holds.
#[derive(Clone, Debug)]
pub struct Lock {
    key: ObjectKey,
    body: Value,
    seconds: u32,
}

/// The lock's holder, as shown to the user before the lock is broken.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Held {
    /// The identity of the run that holds the lock.
    pub identity: String,
    /// When the lock was acquired.
    pub since: Option<Timestamp>,
    /// When the lock expires unless it is renewed.
    pub until: Timestamp,
    /// The Lease's UID and `acquireTime`, used to detect that another run has since taken the lock.
    taken: [Value; 2],
}

/// Tracks the renewals of another run's lock across attempts to take it.
#[derive(Clone, Default)]
pub struct Watch(Arc<Mutex<Option<SeenVersion>>>);

/// How a Lease's resource version has changed while we watched it.
#[derive(Clone)]
struct SeenVersion {
    version: Value,
    since: Instant,
    /// Whether we have seen the version change, which suggests that the holder is alive.
    renewed: bool,
}

impl Watch {
    /// Notes the Lease's resource version, and returns what has been seen of its changes.
    fn observe(&self, version: &Value) -> SeenVersion {
        let mut seen = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let renewed = seen.take_if(|seen| seen.version != *version).is_some();
        seen.get_or_insert_with(|| SeenVersion { version: version.clone(), since: Instant::now(), renewed })
            .clone()
    }
}

impl Reader {
    /// Returns who holds the lock and since when, or `None` if the lock is free.
    ///
    /// # Errors
    ///
    /// [`Error::AlreadyExists`] if the Lease does not belong to this stack.
    pub async fn held(&self, names: &Names) -> Result<Option<Held>, Error> {
        let Some(body) = self.get(&names.lease()).await? else { return Ok(None) };
        require_stack_label(names, &body)?;
        Ok(parse_held_lock(&body))
    }

    /// Reads the lock's holder, without checking that the Lease belongs to the stack.
    pub async fn lease(&self, names: &Names) -> Lookup<LeaseHolder> {
        holder_from_response(&self.get(&names.lease()).await)
    }
}

/// Extracts the lock's holder from the result of reading the Lease.
pub(super) fn holder_from_response(response: &Result<Option<Value>, Error>) -> Lookup<LeaseHolder> {
    match response {
        Ok(lease) => lease.as_ref().and_then(parse_holder).map_or(Lookup::Absent, Lookup::Found),
        Err(error) => Lookup::Failed(error.to_string()),
    }
}

impl Lock {
    /// Drops the record that earlier journal formats kept on the Lease. The Lease's next update stores that change.
    pub(crate) fn drop_migrated_record(&mut self) {
        if let Some(annotations) = self.body["metadata"]["annotations"].as_object_mut() {
            annotations.remove(FAILED_TEST_ANNOTATION);
        }
    }
}

impl Writer {
    /// Takes the lock for `seconds`. If `is_dead` returns true for the holder, takes the lock without waiting for
    /// expiry.
    ///
    /// # Errors
    ///
    /// [`Error::Locked`] while another run holds the lock, or [`Error::Unrenewed`] if that run seems to have died.
    /// Repeated calls succeed once the lock has gone unrenewed for its full duration. [`Error::NewerJournal`] is
    /// returned before anything is written.
    pub async fn lock(
        &self,
        names: &Names,
        identity: &str,
        now: Timestamp,
        seconds: u32,
        is_dead: impl Fn(&str) -> bool,
    ) -> Result<Lock, Error> {
        match self.try_take_lock(names, identity, now, seconds, &is_dead).await {
            // Another run won the race. Try again, so that the error names that run.
            Err(error) if error.is_stale() => {
                self.try_take_lock(names, identity, now, seconds, &is_dead).await
            }
            taken => taken,
        }
    }

    async fn try_take_lock(
        &self,
        names: &Names,
        identity: &str,
        now: Timestamp,
        seconds: u32,
        is_dead: &impl Fn(&str) -> bool,
    ) -> Result<Lock, Error> {
        let key = names.lease();
        let (method, path, mut body) = match self.http.get(&path::object(&key)).await {
            Ok(body) => {
                require_stack_label(names, &body)?;
                if let Some(held) = parse_holder(&body).filter(|held| !is_dead(&held.identity)) {
                    self.require_expired(&body, held, now, seconds)?;
                }
                (Method::PUT, path::object(&key), body)
            }
            Err(Error::NotFound(_)) => {
                (Method::POST, path::collection(Kind::Lease, key.namespace.as_deref()), new_lease(names))
            }
            Err(error) => return Err(error),
        };
        // Check the journal format after reading the Lease. To write the journal after this check, another run must
        // first take the lock. Our write to the Lease would then fail as stale.
        self.require_known_journal_format(names).await?;
        set_holder(&mut body, identity, now, seconds);
        let response = self.http.send(method, &path, Content::Json(&body)).await?;
        Ok(Lock { key, body: response.body, seconds })
    }

    /// Fails unless we have watched the lock go unrenewed for its full duration.
    fn require_expired(
        &self,
        body: &Value,
        held: LeaseHolder,
        now: Timestamp,
        seconds: u32,
    ) -> Result<(), Error> {
        let LeaseHolder { identity: holder, until } = held;
        let SeenVersion { since, renewed, .. } = self.watch.observe(&body["metadata"]["resourceVersion"]);
        let lease_seconds = body["spec"]["leaseDurationSeconds"].as_u64().unwrap_or_default();
        let seconds = u32::try_from(lease_seconds).unwrap_or_default().max(seconds);
        let duration = Duration::from_secs(u64::from(seconds));
        let Some(remaining) = duration.checked_sub(since.elapsed()).filter(|remaining| !remaining.is_zero())
        else {
            return Ok(());
        };
        // Allow for some clock skew when deciding whether the expiry time is plausible.
        let latest_plausible_expiry = now.saturating_add(2 * duration).unwrap_or(Timestamp::MAX);
        if now < until && until <= latest_plausible_expiry {
            Err(Error::Locked { holder, until })
        } else if renewed {
            Err(Error::Locked { holder, until: now.saturating_add(remaining).unwrap_or(Timestamp::MAX) })
        } else {
            Err(Error::Unrenewed { holder, seconds })
        }
    }

    /// Takes the lock from the holder in `seen`, for `seconds`. If that run is still alive, it notices at its next
    /// renewal and stops. Until then, no other run can take the lock.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if the lock has since been released or taken by another run. [`Error::NewerJournal`] is
    /// returned before anything is written.
    pub async fn break_lock(
        &self,
        names: &Names,
        seen: &Held,
        identity: &str,
        now: Timestamp,
        seconds: u32,
    ) -> Result<Lock, Error> {
        let key = names.lease();
        let mut attempt = 0;
        loop {
            let mut body = self.get_existing(&key).await?;
            require_stack_label(names, &body)?;
            if !parse_held_lock(&body)
                .is_some_and(|held| held.identity == seen.identity && held.taken == seen.taken)
            {
                return Err(Error::Stale(format!("`{key}` was released or taken by another run")));
            }
            self.require_known_journal_format(names).await?;
            set_holder(&mut body, identity, now, seconds);
            match self.replace(&key, &body).await {
                Ok(body) => return Ok(Lock { key, body, seconds }),
                // The holder renewed the Lease between our read and our write.
                Err(error) if error.is_stale() && attempt < 5 => attempt += 1,
                Err(error) => return Err(error),
            }
        }
    }

    /// Renews the lock for its full duration.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if another run has taken it.
    pub async fn renew(&self, lock: &mut Lock, now: Timestamp) -> Result<(), Error> {
        let seconds = lock.seconds;
        lock.body = self.update_lease(lock, |body| set_renewal(body, now, seconds)).await?;
        Ok(())
    }

    /// Updates the Lease, retrying conflicts as long as we still hold the lock. The resource version can differ
    /// from ours if the response to the last renewal was lost, or if someone has paused the guard.
    async fn update_lease(&self, lock: &Lock, change: impl Fn(&mut Value)) -> Result<Value, Error> {
        let mut body = lock.body.clone();
        let mut attempt = 0;
        loop {
            change(&mut body);
            let error = match self.replace(&lock.key, &body).await {
                Err(error) if error.is_stale() && attempt < 3 => error,
                response => return response,
            };
            body = self.get_existing(&lock.key).await?;
            let is_unchanged = |field: &str| body.pointer(field) == lock.body.pointer(field);
            if !["/metadata/uid", "/spec/holderIdentity", "/spec/acquireTime"].into_iter().all(is_unchanged) {
                return Err(error);
            }
            attempt += 1;
        }
    }

    /// Releases the lock.
    ///
    /// # Errors
    ///
    /// The same as for [`Writer::renew`]. A lock that could not be released expires by itself.
    pub async fn unlock(&self, lock: Lock) -> Result<(), Error> {
        let clear_holder = |body: &mut Value| {
            if let Some(spec) = body["spec"].as_object_mut() {
                spec.remove("holderIdentity");
            }
        };
        self.update_lease(&lock, clear_holder).await.map(drop)
    }

    pub(super) async fn replace(&self, key: &ObjectKey, body: &Value) -> Result<Value, Error> {
        let response = self.http.send(Method::PUT, &path::object(key), Content::Json(body)).await;
        Ok(response.map_err(Error::stale_if_not_found)?.body)
    }
}

/// Fails if the Lease lacks the stack's label. Such a Lease must never be modified.
pub(super) fn require_stack_label(names: &Names, body: &Value) -> Result<(), Error> {
    if body["metadata"]["labels"][STACK_LABEL] == names.stack {
        return Ok(());
    }
    Err(Error::AlreadyExists(format!(
        "`{}` exists but is not the lock of this stack: its label `{STACK_LABEL}` is missing or different. \
         Delete it if nothing uses it, or choose another stack name",
        names.lease()
    )))
}

fn new_lease(names: &Names) -> Value {
    let key = names.lease();
    json!({
        "apiVersion": "coordination.k8s.io/v1",
        "kind": "Lease",
        "metadata": { "name": key.name, "namespace": key.namespace, "labels": { STACK_LABEL: names.stack },
            "annotations": protected(BTreeMap::new()) },
        "spec": {},
    })
}

fn set_holder(body: &mut Value, identity: &str, now: Timestamp, seconds: u32) {
    body["spec"]["holderIdentity"] = json!(identity);
    body["spec"]["acquireTime"] = json!(format_micro_time(now));
    set_renewal(body, now, seconds);
}

fn set_renewal(body: &mut Value, now: Timestamp, seconds: u32) {
    body["spec"]["renewTime"] = json!(format_micro_time(now));
    body["spec"]["leaseDurationSeconds"] = json!(seconds);
}

/// Formats a Kubernetes `MicroTime`, which always has six fractional digits.
fn format_micro_time(time: Timestamp) -> String {
    format!("{time:.6}")
}

/// Parses the Lease's holder. An empty identity means that the lock is free, since that is how client-go releases a
/// Lease.
fn parse_holder(body: &Value) -> Option<LeaseHolder> {
    let spec = body.get("spec")?;
    let identity = spec.get("holderIdentity")?.as_str().filter(|identity| !identity.is_empty())?;
    let renewed: Timestamp = spec.get("renewTime")?.as_str()?.parse().ok()?;
    let seconds = spec.get("leaseDurationSeconds")?.as_i64()?;
    let until = renewed.checked_add(SignedDuration::from_secs(seconds)).ok()?;
    Some(LeaseHolder { identity: identity.to_owned(), until })
}

fn parse_held_lock(body: &Value) -> Option<Held> {
    let LeaseHolder { identity, until } = parse_holder(body)?;
    let since = body.pointer("/spec/acquireTime").and_then(Value::as_str).and_then(|time| time.parse().ok());
    let taken = ["/metadata/uid", "/spec/acquireTime"];
    let taken = taken.map(|field| body.pointer(field).cloned().unwrap_or_default());
    Some(Held { identity, since, until, taken })
}

#[cfg(test)]
mod tests {

    use std::assert_matches;

    use http::{Request, Response};
    use http_body_util::{BodyExt, Full};
    use kube::client::Body;

    use super::*;
    use crate::clients::kubernetes::request::Http;

    const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);

    /// A fake API server that stores one Lease and rejects stale updates.
    #[derive(Clone, Default)]
    struct Store(Arc<Mutex<Option<Value>>>);

    impl Store {
        fn respond(&self, method: &Method, sent: &Value) -> (u16, Value) {
            let mut stored = self.0.lock().unwrap();
            let version = stored.as_ref().map(|lease| lease["metadata"]["resourceVersion"].clone());
            match (method, &version) {
                (&Method::GET, Some(_)) => return (200, stored.clone().unwrap()),
                (&Method::GET, None) => return (404, json!({ "message": "not found" })),
                (&Method::PUT, Some(version)) if *version != sent["metadata"]["resourceVersion"] => {
                    return (409, json!({ "message": "the object has been modified" }));
                }
                _ => {}
            }
            let next =
                version.and_then(|version| version.as_str()?.parse::<u32>().ok()).unwrap_or_default() + 1;
            let mut lease = sent.clone();
            lease["metadata"]["resourceVersion"] = json!(next.to_string());
            *stored = Some(lease.clone());
            (201, lease)
        }

        fn writer(&self) -> Writer {
            let store = self.clone();
            let service = tower::service_fn(move |request: Request<Body>| {
                let store = store.clone();
                async move {
                    let (parts, body) = request.into_parts();
                    let sent = body.collect().await.unwrap().to_bytes();
                    let (code, body) =
                        store.respond(&parts.method, &serde_json::from_slice(&sent).unwrap_or_default());
                    let response = Response::builder().status(code).body(Full::from(body.to_string()));
                    Ok::<_, !>(response.unwrap())
                }
            });
            let client = kube::Client::new(service, "default");
            Writer { http: Http::for_test(client), watch: Watch::default() }
        }
    }

    fn hours(count: i64) -> Timestamp {
        NOW + SignedDuration::from_hours(count)
    }

    async fn lock(writer: &Writer, who: &str, now: Timestamp) -> Result<Lock, Error> {
        writer.lock(&Names::for_tests(), who, now, 1, |_| false).await
    }

    #[tokio::test]
    async fn unrenewed_lock_expires_despite_clock_skew() {
        for clock in [hours(-1), hours(24 * 365 * 9)] {
            let store = Store::default();
            lock(&store.writer(), "dead", clock).await.unwrap();
            let mine = store.writer();
            let seems_dead = Error::Unrenewed { holder: "dead".to_owned(), seconds: 1 };
            assert_eq!(lock(&mine, "me", NOW).await.unwrap_err(), seems_dead);
            while let Err(error) = lock(&mine, "me", NOW).await {
                assert_eq!(error, seems_dead);
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
            // A run that arrives later finds the lock taken.
            assert_matches!(lock(&store.writer(), "late", NOW).await, Err(Error::Locked { .. }));
        }
    }

    #[tokio::test]
    async fn renewed_lock_stays_held_despite_clock_skew() {
        for clock in [hours(-1), hours(24 * 365 * 9)] {
            let store = Store::default();
            let theirs = store.writer();
            let mine = store.writer();
            let mut held = lock(&theirs, "alive", clock).await.unwrap();
            assert_matches!(lock(&mine, "me", NOW).await, Err(Error::Unrenewed { .. }));
            for seconds in 1..8 {
                theirs.renew(&mut held, clock + SignedDuration::from_secs(seconds)).await.unwrap();
                let refused = lock(&mine, "me", NOW).await.unwrap_err();
                assert_matches!(&refused, Error::Locked { holder, .. } if holder == "alive", "{refused}");
            }
        }
    }
}
