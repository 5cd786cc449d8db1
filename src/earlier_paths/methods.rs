//! Deprecated methods, kept for compatibility with earlier releases.

use std::collections::BTreeSet;

use crate::{
    clients::kubernetes::{Error, Reader},
    desired::Names,
    plan::Intent,
    report::status::ClusterStatus,
    value::{
        field::Owner,
        member::{Alarm, Id},
        object::Kind,
    },
    world::observed::{
        EMPTY_REVISION, Journal, KnownSnapshot, Live, Neighbours, Permission, Snapshots, Tried, Trouble,
        journal::Run,
    },
};

impl Owner {
    /// The old name of [`Self::describe`].
    #[deprecated(note = "use `describe`")]
    pub fn in_words(&self) -> String {
        self.describe()
    }
}

impl Alarm {
    /// The old name of [`Self::describe`].
    #[deprecated(note = "use `describe`")]
    pub fn in_words(&self) -> String {
        self.describe()
    }
}

impl Trouble {
    /// The old name of [`Self::describe`].
    #[deprecated(note = "use `describe`")]
    pub fn in_words(&self) -> String {
        self.describe()
    }
}

impl Tried {
    /// The old name of [`Self::describe`].
    #[deprecated(note = "use `describe`")]
    pub fn in_words(self) -> &'static str {
        self.describe()
    }
}

impl Neighbours {
    /// The old name of [`Self::describe`].
    #[deprecated(note = "use `describe`")]
    pub fn in_words(&self) -> Option<String> {
        self.describe()
    }

    /// The old name of [`Self::describe_unread`].
    #[deprecated(note = "use `describe_unread`")]
    pub fn unread_in_words(&self) -> Option<String> {
        self.describe_unread()
    }
}

impl ClusterStatus {
    /// The old name of [`Self::describe_alarms`].
    #[deprecated(note = "use `describe_alarms`")]
    pub fn alarms_in_words(&self) -> Vec<String> {
        self.describe_alarms()
    }
}

impl Journal {
    /// The old name of [`Self::is_dormant`].
    #[deprecated(note = "use `is_dormant`")]
    pub fn has_set_aside(&self, id: Id) -> bool {
        self.is_dormant(id)
    }
}

impl Intent {
    /// The old name of [`Self::unfinished_run`].
    #[deprecated(note = "use `unfinished_run`")]
    pub fn goes_on_with<'a>(&self, live: &'a Live) -> Option<&'a Run> {
        self.unfinished_run(live)
    }
}

impl Reader {
    /// The old name of [`Self::permissions_to_delete`].
    #[deprecated(note = "use `permissions_to_delete`")]
    pub async fn rights_to_delete(
        &self,
        names: &Names,
        kinds: &BTreeSet<Kind>,
    ) -> Result<Vec<Permission>, Error> {
        self.permissions_to_delete(names, kinds).await
    }

    /// The old name of [`Self::permissions_to_adopt`].
    #[deprecated(note = "use `permissions_to_adopt`")]
    pub async fn rights_to_adopt(&self, names: &Names) -> Result<Vec<Permission>, Error> {
        self.permissions_to_adopt(names).await
    }
}

impl Snapshots {
    /// Returns this cluster's snapshot with the highest revision. Revisions of different clusters are not
    /// comparable.
    #[deprecated(note = "a revision does not identify data; use `plan::remedy`")]
    pub fn newest_of(&self, cluster: Id) -> Option<&KnownSnapshot> {
        let of_cluster = self.found.iter().filter(|snapshot| snapshot.cluster_id == cluster);
        of_cluster.max_by_key(|snapshot| (snapshot.revision, snapshot.saved_at))
    }

    /// Picks the snapshot to restore: the newest snapshot of `cluster`, if that snapshot has data. Otherwise picks the
    /// newest snapshot of the last cluster that had data. The fallback matters when an empty cluster has replaced a
    /// lost cluster.
    #[deprecated(note = "a revision does not identify data; use `plan::remedy`")]
    #[expect(deprecated, reason = "they go together")]
    pub fn to_restore(&self, cluster: Option<Id>) -> Option<&KnownSnapshot> {
        let has_data = |snapshot: &&KnownSnapshot| snapshot.revision > EMPTY_REVISION;
        let latest_with_data = || self.found.iter().filter(has_data).max_by_key(|snapshot| snapshot.saved_at);
        let own = cluster.and_then(|cluster| self.newest_of(cluster));
        own.filter(has_data).or_else(|| self.newest_of(latest_with_data()?.cluster_id)).or(own)
    }
}
