//! Checks whether a revision number of the running cluster also refers to different data in the change log.
//!
//! An empty replacement cluster, a rolled-back volume and a drill all reuse the revision numbers of the previous
//! cluster. etcd only knows its own history, so it cannot detect the ambiguity.

use super::{Error, catalog::Catalog, timeline::Timeline};
use crate::{
    value::{member::Id, point::Point},
    world::rules::backup_choice::BackupAssessment,
};

impl Catalog {
    /// Checks that no cluster other than `cluster` has used the number `revision`. The error lists the alternatives. If
    /// the user has abandoned the other cluster, returns a remark instead of failing.
    pub fn require_unambiguous_revision(&self, cluster: Id, revision: i64) -> Result<Option<String>, Error> {
        let point = Point::Revision(revision);
        let assessment = BackupAssessment::with_journal_facts(&self.known, Some(cluster), None);
        let all = self.distinct_timelines_covering(&Vec::from_iter(&self.timelines), point);
        let is_given_up = |timeline: &&Timeline| {
            assessment
                .lineage
                .named(&timeline.name.to_string())
                .is_some_and(|index| assessment.abandoned[index])
        };
        let (given_up, mut open): (Vec<&Timeline>, Vec<&Timeline>) =
            all.iter().copied().partition(is_given_up);
        let own = open
            .iter()
            .position(|timeline| timeline.name.cluster_id == cluster)
            .map(|index| open.remove(index));
        if open.is_empty() {
            let is_other = |timeline: &&Timeline| own.is_some() || timeline.name.cluster_id != cluster;
            let other = given_up
                .into_iter()
                .find(is_other)
                .map(|timeline| self.describe_restore_option(timeline, point));
            return Ok(other.map(|(typed, what)| {
                format!("this revision also exists in an abandoned history: use `{typed}` for {what}")
            }));
        }
        let mut choices: Vec<_> =
            all.iter().map(|timeline| self.describe_restore_option(timeline, point)).collect();
        if all.iter().all(|timeline| timeline.name.cluster_id != cluster) {
            let what = format!(
                "the running cluster {cluster} (take a new backup, then replace SNAPSHOT with the \
                 backup's path)"
            );
            choices.push((format!("SNAPSHOT@{revision}"), what));
        }
        Err(Error::Undecided {
            what: format!("several clusters have `@{point}`, and their data may differ"),
            choices,
        })
    }
}
