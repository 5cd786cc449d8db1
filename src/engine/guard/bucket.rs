//! Tests that the guard can store a snapshot, long before a repair needs to. The test runs concurrently with
//! the guard's rounds and never delays them.

use std::{future::pending, path::Path, time::Duration};

use tokio::{
    sync::watch,
    time::{sleep, timeout},
};

use crate::{
    backup::store::open_bucket_directly,
    desired::guard::SNAPSHOTS,
    engine::handle::Handle,
    stack::{Backup, Stack},
};

/// The delay before a failed test is repeated. Also used as the timeout for the test write.
const RETRY_INTERVAL: Duration = Duration::from_secs(120);

/// The background test of the bucket, and its latest result.
#[derive(Default)]
pub struct BucketTest {
    /// The stack whose bucket is tested, or `None` if its guard saves no snapshots.
    stack: watch::Sender<Option<Stack>>,
    /// The error from the latest test, if it failed.
    failure: watch::Sender<Option<String>>,
}

impl BucketTest {
    /// Sets the stack to test. A new test only starts if the stack has changed.
    pub fn set_stack(&self, stack: &Stack) {
        let wanted = Some(stack).filter(|stack| stack.guard_saves_snapshots());
        self.stack.send_if_modified(|known| std::mem::replace(known, wanted.cloned()).as_ref() != wanted);
    }

    pub fn last_failure(&self) -> Option<String> {
        self.failure.borrow().clone()
    }

    /// Subscribes to changes of the test result.
    pub fn subscribe_to_results(&self) -> watch::Receiver<Option<String>> {
        self.failure.subscribe()
    }

    pub async fn run(&self, handle: &Handle, log: &dyn Fn(&str)) -> ! {
        let mut stacks = self.stack.subscribe();
        loop {
            let stack = stacks.borrow_and_update().clone();
            let failure = match stack.as_ref().and_then(|stack| Some((stack, stack.backup.as_ref()?))) {
                Some((Stack { namespace, name, .. }, backup)) => {
                    let name = format!("{namespace}_{name}.test-{}", handle.now().as_millisecond());
                    let tested = write_test_object(backup, &name, log).await;
                    // Strip the timestamped name from the error. Otherwise every retry would produce a new
                    // Event.
                    tested
                        .inspect(|()| log("the bucket accepts snapshots"))
                        .err()
                        .map(|why| why.replace(&name, ""))
                }
                None => None,
            };
            self.failure.send_if_modified(|known| std::mem::replace(known, failure.clone()) != failure);
            let retry =
                async { if failure.is_some() { sleep(RETRY_INTERVAL).await } else { pending().await } };
            tokio::select! {
                () = retry => {}
                _ = stacks.changed() => {}
            }
        }
    }
}

/// Writes a sample object the way a repair writes a snapshot. The write needs no read or list permission.
async fn write_test_object(backup: &Backup, name: &str, log: &dyn Fn(&str)) -> Result<(), String> {
    let bucket = open_bucket_directly(backup).map_err(|error| error.to_string())?;
    let address = backup.bucket.below(name);
    bucket.wait_until_reachable(&backup.bucket, log).await;
    let written = timeout(RETRY_INTERVAL, bucket.upload_test_object(Path::new(SNAPSHOTS), &address)).await;
    written.map_err(|_| format!("{} does not answer", backup.bucket))?.map_err(|error| error.to_string())?;
    // Ignore errors, because a locked bucket refuses the deletion.
    drop(bucket.delete(&address).await);
    Ok(())
}
