//! Chooses the route of a stack's new snapshots.

use super::Stack;
use crate::value::route::{Fallback, Route, Saver, SnapshotDirOrigin};

impl Stack {
    /// Returns how a snapshot that `saver` takes gets to its destination.
    pub fn snapshot_route(&self, saver: Saver) -> Route {
        use SnapshotDirOrigin::{Argument, Variable};
        let has_pods = self.bucket_for_pods().is_some();
        match saver {
            Saver::Guard => Route::Uploaded,
            // `ESTACK_SNAPSHOT_DIR` overrides the bucket for a run, but not for `backup`.
            Saver::Backup(Argument) | Saver::Run(Argument | Variable, _) => Route::Local,
            Saver::Backup(_) if has_pods => Route::ByPod(Fallback::Upload),
            Saver::Backup(_) if self.backup.is_some() => Route::Uploaded,
            Saver::Run(_, fallback) if has_pods => Route::ByPod(fallback),
            Saver::Run(_, fallback) if self.backup.is_some() => Route::ThroughHere(fallback),
            Saver::Backup(_) | Saver::Run(..) => Route::Local,
        }
    }

    /// Returns true if a snapshot with this route may stay on this machine unencrypted. With `backup.encrypt_to`, the
    /// user has to ask for that by naming a directory.
    pub(crate) fn may_keep_plain_snapshot(&self, route: Route) -> bool {
        route == Route::Local || !self.encrypts_backups()
    }
}

#[cfg(test)]
mod tests {
    use super::{
        Route::{ByPod, Local, ThroughHere, Uploaded},
        SnapshotDirOrigin::{Argument, Default, Variable},
        *,
    };

    #[test]
    fn snapshot_route_depends_on_the_caller_and_the_backup_settings() {
        let bucket = "[backup]\nbucket = \"s3://backups\"\n";
        let stacks = ["", bucket, &format!("{bucket}image = \"tool:1\"\nsecret = \"keys\"")].map(|rest| {
            let text = format!("[stack]\nname = \"a\"\nnamespace = \"b\"\n{rest}");
            crate::stack::parse_and_check("a.toml", &text).unwrap().stack
        });
        // The three routes are for a stack with no bucket, with a bucket, and with both a bucket and a pod image.
        for (saver, routes) in [
            (Saver::Backup(Argument), [Local; 3]),
            (Saver::Backup(Variable), [Local, Uploaded, ByPod(Fallback::Upload)]),
            (Saver::Run(Variable, Fallback::KeepLocal), [Local; 3]),
            (
                Saver::Run(Default, Fallback::KeepLocal),
                [Local, ThroughHere(Fallback::KeepLocal), ByPod(Fallback::KeepLocal)],
            ),
            (
                Saver::Run(Default, Fallback::Stop),
                [Local, ThroughHere(Fallback::Stop), ByPod(Fallback::Stop)],
            ),
            (Saver::Run(Argument, Fallback::StopAtRisk), [Local; 3]),
            (Saver::Guard, [Uploaded; 3]),
        ] {
            assert_eq!(stacks.each_ref().map(|stack| stack.snapshot_route(saver)), routes, "{saver:?}");
        }
        let cut_off = [ByPod(Fallback::Stop), Uploaded].map(Route::by_port_forward);
        assert_eq!(cut_off, [ThroughHere(Fallback::Stop), Uploaded]);
    }
}
