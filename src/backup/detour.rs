//! Tracks the attempts to upload a local snapshot that the plan expects to be in the bucket.

use crate::{
    stack::Stack,
    value::{
        message::{Message, message},
        route::Fallback,
    },
};

/// What uploads a local snapshot to the bucket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Carrier {
    /// A pod with the stack's credentials, which receives the snapshot through the API server.
    Pod,
    /// This machine, with its own credentials.
    Machine,
}

/// The upload state for a run's local snapshots. A carrier that has failed is not tried again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Detour {
    /// The remaining carriers, in the order in which they are tried.
    carriers: Vec<Carrier>,
    fallback: Fallback,
    /// Why each attempt has failed.
    reasons: Vec<Message>,
    /// The quoted paths of the snapshots that could not be uploaded.
    local_only: Vec<String>,
}

impl Detour {
    /// Starts with every possible carrier. A pod needs `backup.image`, and only a pod can write to a PVC. With
    /// `Fallback::Upload`, no pod is a carrier, because it would not upload the snapshot's proof.
    pub fn new(stack: &Stack, fallback: Fallback) -> Self {
        let pod = stack.bucket_for_pods().filter(|_| fallback != Fallback::Upload).map(|_| Carrier::Pod);
        let machine = stack.backup_pvc_name().is_none().then_some(Carrier::Machine);
        let carriers = pod.into_iter().chain(machine).collect();
        Detour { carriers, fallback, reasons: Vec::new(), local_only: Vec::new() }
    }

    /// Records that a pod could not get the snapshot from a member. An upload pod could fail too, and only after a long
    /// wait. `first`, the carrier to try first, should therefore be this machine if it has credentials.
    pub fn record_download_failure(&mut self, why: &str, first: Carrier) {
        self.reasons.push(format!("a pod could not download the snapshot from a member: {why}").into());
        if first == Carrier::Machine {
            self.carriers.reverse();
        }
    }

    /// Whether a run saves the snapshot, as opposed to `backup`.
    pub fn is_for_run(&self) -> bool {
        self.fallback != Fallback::Upload
    }

    /// Whether every carrier has failed, and a local snapshot is not enough.
    pub fn is_dead_end(&self) -> bool {
        self.carriers.is_empty() && self.fallback != Fallback::KeepLocal
    }

    /// The carrier to try.
    pub fn next_carrier(&self) -> Option<Carrier> {
        self.carriers.first().copied()
    }

    pub fn record_failure(&mut self, carrier: Carrier, why: impl Into<Message>) {
        let why = why.into();
        self.carriers.retain(|remaining| *remaining != carrier);
        self.reasons.push(match carrier {
            Carrier::Pod => message!("no pod can store it: {why}", why),
            Carrier::Machine => message!("this machine cannot store it: {why}", why),
        });
    }

    /// Rules out the remaining carriers without trying them.
    pub fn give_up(&mut self, why: Message) {
        if self.carriers.drain(..).count() > 0 {
            self.reasons.push(why);
        }
    }

    /// Returns the error that stops the run, if every carrier has failed and a local snapshot is not enough.
    pub fn fatal_error(&self) -> Option<Message> {
        let caveat = match self.fallback {
            _ if !self.is_dead_end() => return None,
            Fallback::KeepLocal | Fallback::Upload | Fallback::Stop => "",
            Fallback::StopAsFolderVanishes => ". Choose a folder that outlasts this run",
            Fallback::StopAtRisk => {
                ". Saving locally also needs `--allow-data-loss`, because an autoscaler may remove the \
                 nodes that hold the members' data"
            }
        };
        Some(message!(
            "the snapshot cannot be uploaded to the bucket: {failures}. Fix one of these problems, or save \
             the snapshot on this machine with `--snapshot-dir`{caveat}",
            failures = self.describe_failures(),
            caveat
        ))
    }

    pub fn record_local_only(&mut self, path: &str) {
        self.local_only.push(format!("`{path}`"));
    }

    /// Returns a warning for the run's result if any snapshot could not be uploaded.
    pub fn warning(&self) -> Option<Message> {
        (!self.local_only.is_empty()).then(|| {
            message!(
                "the snapshot is stored only on this machine, in {paths}, because the upload to the bucket \
                 failed: {failures}. Copy the snapshot elsewhere if this machine is temporary",
                paths = self.local_only.join(" and "),
                failures = self.describe_failures()
            )
        })
    }

    /// Lists the failures so far. Empty if the detour was planned and nothing has failed.
    pub fn describe_failures(&self) -> Message {
        Message::join(self.reasons.iter().cloned().map(Message::without_final_period), "; ")
    }
}

#[cfg(test)]
mod tests {
    use super::{Carrier::*, *};

    fn detour(place: &str, fallback: Fallback) -> Detour {
        let text = format!("[stack]\nname = 'a'\nnamespace = 'b'\n[backup]\n{place}\nimage = 'tool:1'");
        Detour::new(&crate::stack::parse_and_check("a.toml", &text).unwrap().stack, fallback)
    }

    impl Detour {
        fn after_download_failure(mut self, why: &str, first: Carrier) -> Self {
            self.record_download_failure(why, first);
            self
        }
    }

    fn to_bucket(fallback: Fallback) -> Detour {
        detour("bucket = 's3://backups'\nsecret = 'keys'", fallback)
    }

    #[test]
    fn local_upload_is_tried_first_only_if_preferred_after_a_pod_download_failure() {
        assert_eq!(to_bucket(Fallback::KeepLocal).carriers, [Pod, Machine]);
        assert_eq!(
            to_bucket(Fallback::KeepLocal).after_download_failure("refused", Carrier::Pod).carriers,
            [Pod, Machine]
        );
        assert_eq!(
            to_bucket(Fallback::KeepLocal).after_download_failure("refused", Carrier::Machine).carriers,
            [Machine, Pod]
        );
        assert_eq!(
            detour("claim = 'backups'", Fallback::KeepLocal)
                .after_download_failure("refused", Carrier::Machine)
                .carriers,
            [Pod]
        );
    }

    #[test]
    fn without_an_image_only_this_machine_uploads_and_its_failure_stops_a_run_on_a_ci_runner() {
        let text = "[stack]\nname = 'a'\nnamespace = 'b'\n[backup]\nbucket = 's3://backups'";
        let stack = crate::stack::parse_and_check("a.toml", text).unwrap().stack;
        for (fallback, stops) in [(Fallback::KeepLocal, false), (Fallback::StopAsFolderVanishes, true)] {
            let mut detour = Detour::new(&stack, fallback);
            assert_eq!(detour.carriers, [Machine]);
            detour.record_failure(Machine, "denied");
            assert_eq!(detour.fatal_error().is_some(), stops);
        }
    }

    #[test]
    fn strict_run_stops_with_all_reasons_once_both_pod_and_local_uploads_fail() {
        let [mut lenient, mut strict] = [Fallback::KeepLocal, Fallback::Stop]
            .map(|fallback| to_bucket(fallback).after_download_failure("refused", Carrier::Pod));
        for carrier in [Pod, Machine] {
            assert_eq!(strict.fatal_error(), None);
            [&mut lenient, &mut strict]
                .into_iter()
                .for_each(|detour| detour.record_failure(carrier, "denied."));
        }
        let reasons = "a pod could not download the snapshot from a member: refused; no pod can store it: denied; \
             this machine cannot store it: denied. ";
        assert!(strict.fatal_error().unwrap().text().contains(reasons));
        assert_eq!((lenient.fatal_error(), lenient.warning()), (None, None));
        lenient.record_local_only("/a.db");
        let warning =
            format!("only on this machine, in `/a.db`, because the upload to the bucket failed: {reasons}");
        assert!(lenient.warning().unwrap().text().contains(&warning));
    }
}
