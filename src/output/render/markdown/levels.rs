//! How much of a plan is shown if not all of it fits: the values of the longest
//! object are dropped first, then those of the next, until only what matters most
//! is left.

/// How much of the changes of one object is shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// All of it.
    #[default]
    Whole,
    /// What the stack changes, a line each, cut where it is long.
    Lines,
    /// The paths alone.
    Paths,
    /// How many there are.
    Counted,
}

/// How much of the rest is shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rest {
    /// All of it.
    #[default]
    Whole,
    /// All but foreign fields and checks.
    Counted,
    /// The first steps.
    FewSteps,
    /// No steps and no changes.
    NoSteps,
    /// The first rows and the first reasons.
    FewRows,
    /// The headline, what to watch out for, and the footer.
    Bare,
    /// The headline.
    Least,
}

/// How much of everything is shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Levels {
    /// Of each object that changes.
    pub changes: Vec<Level>,
    /// Of the rest.
    pub rest: Rest,
}

/// How much text the changes of an object are, level by level.
pub type Sizes = [usize; 4];

impl Levels {
    /// Whether all is shown.
    pub fn are_whole(&self) -> bool {
        self.rest == Rest::Whole && self.changes.iter().all(|level| *level == Level::Whole)
    }

    /// Drops about as much as is needed, and at least one thing; false if nothing is
    /// left to drop.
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

    /// Of the objects that are shown in most detail the widest, and the next
    /// level of it.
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

/// At most this many, in their order. Where there is no room for all, the important ones stay.
pub fn keeping<T>(all: &[T], most: usize, is_important: impl Fn(&T) -> bool) -> Vec<&T> {
    let mut shown: Vec<(usize, &T)> = all.iter().enumerate().collect();
    shown.sort_by_key(|(_, one)| !is_important(one));
    shown.truncate(most);
    shown.sort_by_key(|(index, _)| *index);
    shown.into_iter().map(|(_, one)| one).collect()
}
