//! Measures how long a schedule can take for a number of runs.
//!
//! For example, `0 3 * * 1-5` runs on weekdays. Three further runs take 3 days from a Monday, but 5 days from a Friday.

use jiff::civil::{Date, date};

use super::{Fields, Schedule, parse};

/// Dates fall on the same days of the week every 28 years. We measure over one such cycle.
const CYCLE_START: Date = date(2001, 1, 1);
const DAYS_IN_CYCLE: u64 = 28 * 365 + 7;
const SECONDS_PER_DAY: u64 = 86_400;

/// Returns the longest time from one run until `runs` further runs have happened, in seconds. Returns `None` if the
/// schedule is invalid.
pub fn longest_span(schedule: &str, runs: u32) -> Option<u64> {
    match parse(schedule).ok()? {
        Schedule::Every(seconds) => Some(seconds.saturating_mul(runs.into())),
        Schedule::At(fields) => longest_span_of_fields(&fields, runs.into()),
    }
}

fn longest_span_of_fields(fields: &Fields, runs: u64) -> Option<u64> {
    let days = days_with_runs(fields);
    let minutes_of = |hour: u64| fields.minutes.values.iter().map(move |minute| hour * 3600 + minute * 60);
    let times: Vec<u64> = fields.hours.values.iter().copied().flat_map(minutes_of).collect();
    let per_day = times.len() as u64;
    // From each time of day, the last run is either `runs / per_day` days with runs later, or one more.
    let whole_days = runs / per_day;
    let most_days = [most_days_between(&days, whole_days)?, most_days_between(&days, whole_days + 1)?];
    let from_each_time = (0..).zip(&times).map(|(index, start)| {
        let last = index + runs % per_day;
        most_days[(last / per_day) as usize] * SECONDS_PER_DAY + times[(last % per_day) as usize] - start
    });
    from_each_time.max()
}

/// Returns the days on which the schedule runs, counted from the start of the cycle.
fn days_with_runs(fields: &Fields) -> Vec<u64> {
    let runs_on = |date: &Date| {
        let [month, day, weekday] = [date.month(), date.day(), date.weekday().to_sunday_zero_offset()]
            .map(|number| u64::from(number.unsigned_abs()));
        fields.months.values.contains(&month)
            && fields.runs_if(fields.days.values.contains(&day), fields.weekdays.values.contains(&weekday))
    };
    let dates = std::iter::successors(Some(CYCLE_START), |date| date.tomorrow().ok());
    (0..DAYS_IN_CYCLE).zip(dates).filter(|(_, date)| runs_on(date)).map(|(number, _)| number).collect()
}

/// Returns the most calendar days between an entry of `days` and the entry that comes `later` places after it,
/// continuing into the following cycles. Returns `None` if `days` is empty.
fn most_days_between(days: &[u64], later: u64) -> Option<u64> {
    let count = days.len() as u64;
    let day_at = |index: u64| index / count * DAYS_IN_CYCLE + days[(index % count) as usize];
    (0..count).map(|index| day_at(index + later) - day_at(index)).max()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn span_is_the_longest_time_that_the_runs_can_take() {
        for (schedule, runs, minutes) in [
            ("* * * * *", 3, 3),
            ("@hourly", 50, 50 * 60),
            ("@every 1.5h", 2, 180),
            ("0 3 * * 1-5", 3, 5 * 1440),
            ("0 0,23 * * *", 1, 23 * 60),
            ("0 0,23 * * *", 2, 1440),
            ("@weekly", 2000, 2000 * 7 * 1440),
            ("0 0 29 2 *", 1, 1461 * 1440),
        ] {
            assert_eq!(longest_span(schedule, runs), Some(minutes * 60), "{schedule}");
        }
        assert_eq!(longest_span("0 0 30 2 *", 1), None);
    }
}
