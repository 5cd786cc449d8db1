//! Decides what to leave out when a plan exceeds the length limit.
//!
//! The object diffs are shortened first, starting with the longest. After that, whole sections are dropped.

/// The level of detail for one object's diff.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// The full diff.
    #[default]
    Whole,
    /// One truncated line per field, without fields set by server defaults or admission control.
    Lines,
    /// Field paths without values.
    Paths,
    /// Only the number of changed fields.
    Counted,
}

/// Which sections of the plan are shown. Each variant also omits everything that the previous one omits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rest {
    /// Shows every section.
    #[default]
    Whole,
    /// Omits foreign fields and checks.
    Counted,
    /// Shows only the first steps.
    FewSteps,
    /// Omits the steps and the diffs.
    NoSteps,
    /// Shows only the first table rows, errors and warnings.
    FewRows,
    /// Omits all table rows, but keeps the alerts.
    Bare,
    /// Omits the alerts too, leaving little more than the headline and the footer.
    Least,
}

/// The level of detail for each part of a plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Levels {
    /// One level for each entry in `Plan::changes`.
    pub changes: Vec<Level>,
    /// Which sections are shown.
    pub rest: Rest,
}

/// The size of an object's diff in bytes, indexed by `Level`.
pub type Sizes = [usize; 4];

impl Levels {
    /// Returns true if nothing has been shortened.
    pub fn are_whole(&self) -> bool {
        self.rest == Rest::Whole && self.changes.iter().all(|level| *level == Level::Whole)
    }

    /// Shortens the diffs until they have shrunk by the given amount. If they cannot shrink at all, reduces the
    /// sections by one level instead. Returns false if there is nothing left to drop.
    pub fn shrink(&mut self, sizes: &[Sizes], over: usize) -> bool {
        let mut saved = 0;
        while saved < over {
            match self.widest(sizes) {
                Some((object, less)) => {
                    let before = sizes[object][self.changes[object] as usize];
                    self.changes[object] = less;
                    saved += before.saturating_sub(sizes[object][less as usize]);
                }
                None if saved > 0 => return true,
                None => return self.shrink_rest(),
            }
        }
        true
    }

    /// Picks the longest diff among those shown in the most detail. Returns its index and its next shorter level.
    fn widest(&self, sizes: &[Sizes]) -> Option<(usize, Level)> {
        let most = *self.changes.iter().min()?;
        let less = match most {
            Level::Whole => Level::Lines,
            Level::Lines => Level::Paths,
            Level::Paths => Level::Counted,
            Level::Counted => return None,
        };
        let all = self.changes.iter().enumerate().filter(|(_, level)| **level == most);
        let widest = all.max_by_key(|(object, _)| (sizes[*object][most as usize], usize::MAX - object));
        widest.map(|(object, _)| (object, less))
    }

    fn shrink_rest(&mut self) -> bool {
        self.rest = match self.rest {
            Rest::Whole => Rest::Counted,
            Rest::Counted => Rest::FewSteps,
            Rest::FewSteps => Rest::NoSteps,
            Rest::NoSteps => Rest::FewRows,
            Rest::FewRows => Rest::Bare,
            Rest::Bare => Rest::Least,
            Rest::Least => return false,
        };
        true
    }
}

/// Selects up to the given number of items, preferring the important ones. The items keep their original order.
pub fn keeping<T>(all: &[T], most: usize, is_important: impl Fn(&T) -> bool) -> Vec<&T> {
    let mut shown: Vec<(usize, &T)> = all.iter().enumerate().collect();
    shown.sort_by_key(|(_, one)| !is_important(one));
    shown.truncate(most);
    shown.sort_by_key(|(index, _)| *index);
    shown.into_iter().map(|(_, one)| one).collect()
}
