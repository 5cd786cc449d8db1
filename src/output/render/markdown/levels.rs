//! Decides what to leave out when a plan exceeds the length limit.
//!
//! The object diffs are shortened first, starting with the longest. After that, whole sections are dropped.

/// The level of detail for one object's diff.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// The full diff.
    Whole,
    /// One truncated line per field, without fields set by server defaults or admission control.
    Lines,
    /// Field paths without values.
    Paths,
    /// Only the number of changed fields.
    Counted,
}

/// Which sections of the plan are shown. Each variant also omits everything that the previous one omits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Sections {
    /// Shows every section.
    Whole,
    /// Omits foreign fields and checks.
    NoChecks,
    /// Shows only the first steps.
    FewSteps,
    /// Omits the steps and the diffs.
    NoSteps,
    /// Shows only the first table rows, errors and warnings.
    FewRows,
    /// Omits all table rows, but keeps the alerts.
    NoRows,
    /// Omits the alerts too, leaving little more than the headline and the footer.
    Minimal,
}

/// The level of detail for each part of a plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Levels {
    /// One level for each entry in `Plan::changes`.
    pub changes: Vec<Level>,
    /// Which sections are shown.
    pub sections: Sections,
}

/// The size of an object's diff in bytes, indexed by `Level`.
pub type DiffSizes = [usize; 4];

impl Levels {
    /// Returns true if nothing has been shortened.
    pub fn is_full_detail(&self) -> bool {
        self.sections == Sections::Whole && self.changes.iter().all(|level| *level == Level::Whole)
    }

    /// Shortens the diffs to save `excess` bytes. If no diff can be shortened, moves to the next `Sections` level
    /// instead. Returns false if there is nothing left to drop.
    pub fn shrink(&mut self, sizes: &[DiffSizes], excess: usize) -> bool {
        let mut saved = 0;
        while saved < excess {
            match self.next_diff_to_shorten(sizes) {
                Some((object, shorter)) => {
                    let before = sizes[object][self.changes[object] as usize];
                    self.changes[object] = shorter;
                    saved += before.saturating_sub(sizes[object][shorter as usize]);
                }
                None if saved > 0 => return true,
                None => return self.shrink_sections(),
            }
        }
        true
    }

    /// Finds the diffs that have the most detailed level, and picks the longest. Returns that diff's index and the
    /// level to shorten it to.
    fn next_diff_to_shorten(&self, sizes: &[DiffSizes]) -> Option<(usize, Level)> {
        let most_detailed = *self.changes.iter().min()?;
        let shorter = match most_detailed {
            Level::Whole => Level::Lines,
            Level::Lines => Level::Paths,
            Level::Paths => Level::Counted,
            Level::Counted => return None,
        };
        let candidates = self.changes.iter().enumerate().filter(|(_, level)| **level == most_detailed);
        let longest = candidates
            .max_by_key(|(object, _)| (sizes[*object][most_detailed as usize], usize::MAX - object));
        longest.map(|(object, _)| (object, shorter))
    }

    fn shrink_sections(&mut self) -> bool {
        self.sections = match self.sections {
            Sections::Whole => Sections::NoChecks,
            Sections::NoChecks => Sections::FewSteps,
            Sections::FewSteps => Sections::NoSteps,
            Sections::NoSteps => Sections::FewRows,
            Sections::FewRows => Sections::NoRows,
            Sections::NoRows => Sections::Minimal,
            Sections::Minimal => return false,
        };
        true
    }
}

/// Selects up to the given number of items, preferring the important ones. The items keep their original order.
pub fn select_by_priority<T>(items: &[T], max_items: usize, is_important: impl Fn(&T) -> bool) -> Vec<&T> {
    let mut shown: Vec<(usize, &T)> = items.iter().enumerate().collect();
    shown.sort_by_key(|(_, item)| !is_important(item));
    shown.truncate(max_items);
    shown.sort_by_key(|(index, _)| *index);
    shown.into_iter().map(|(_, item)| item).collect()
}
