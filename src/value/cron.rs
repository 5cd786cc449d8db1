//! Parses and validates CronJob schedules.
//!
//! We follow `ParseStandard` in <https://github.com/robfig/cron>, which Kubernetes uses. Other cron parsers differ
//! in details, such as accepting 7 for Sunday. See
//! <https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/#schedule-syntax>.

use std::collections::BTreeSet;

mod span;

pub use span::longest_span;

/// The name and the five fields of each predefined schedule.
const PREDEFINED_SCHEDULES: [(&str, &str); 7] = [
    ("@yearly", "0 0 1 1 *"),
    ("@annually", "0 0 1 1 *"),
    ("@monthly", "0 0 1 * *"),
    ("@weekly", "0 0 * * 0"),
    ("@daily", "0 0 * * *"),
    ("@midnight", "0 0 * * *"),
    ("@hourly", "0 * * * *"),
];

/// The number of days in each month of a leap year.
const DAYS_IN_MONTH: [u64; 12] = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/// The name and valid range of one of the five cron fields.
struct Field {
    what: &'static str,
    first: u64,
    last: u64,
    /// Aliases for the values, such as `jan`, in ascending order starting at `first`.
    names: &'static [&'static str],
}

const MINUTE: Field = Field { what: "minute", first: 0, last: 59, names: &[] };
const HOUR: Field = Field { what: "hour", first: 0, last: 23, names: &[] };
const DAY: Field = Field { what: "day of the month", first: 1, last: 31, names: &[] };
const MONTH: Field = Field {
    what: "month",
    first: 1,
    last: 12,
    names: &["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"],
};
const WEEKDAY: Field = Field {
    what: "day of the week",
    first: 0,
    last: 6,
    names: &["sun", "mon", "tue", "wed", "thu", "fri", "sat"],
};

/// The values that a field selects.
#[derive(Default)]
struct FieldValues {
    values: BTreeSet<u64>,
    /// Whether the field contains `*` or `?` with no step, or with a step of 1.
    is_wildcard: bool,
}

/// A schedule that runs at least once.
enum Schedule {
    /// `@every`, with its interval in seconds.
    Every(u64),
    At(Fields),
}

/// The five fields of a cron expression.
struct Fields {
    minutes: FieldValues,
    hours: FieldValues,
    days: FieldValues,
    months: FieldValues,
    weekdays: FieldValues,
}

impl Fields {
    /// Whether the schedule runs on a date that matches its day of the month, its day of the week, or both. If both
    /// fields are restricted, cron runs when either matches.
    fn runs_if(&self, matches_day: bool, matches_weekday: bool) -> bool {
        if self.days.is_wildcard || self.weekdays.is_wildcard {
            matches_day && matches_weekday
        } else {
            matches_day || matches_weekday
        }
    }

    /// Returns the reason if no time matches the fields. `text` is the schedule that they were parsed from.
    fn describe_why_never_due(&self, text: &str) -> Option<String> {
        let Fields { minutes, hours, days, months, weekdays } = self;
        let mut lengths = (1..).zip(DAYS_IN_MONTH).filter(|(month, _)| months.values.contains(month));
        let has_day = lengths.any(|(_, length)| days.values.first().is_some_and(|first| *first <= length));
        let has_weekday = !weekdays.values.is_empty();
        let has_date = self.runs_if(has_day, has_weekday);
        if [minutes, hours, months].iter().any(|field| field.values.is_empty()) || !has_date && !has_weekday {
            return Some("a field has nothing but commas".to_owned());
        }
        let [_, _, day, month, _] = Vec::from_iter(text.split_whitespace())[..] else { return None };
        (!has_date).then(|| format!("there is no day `{day}` in month `{month}`"))
    }
}

/// Why a schedule starts no Job.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum ScheduleError {
    /// Kubernetes would reject the schedule.
    #[error("{0}")]
    Invalid(String),
    /// Kubernetes accepts the schedule, but no time matches it.
    #[error("it never runs: {0}")]
    NeverRuns(String),
}

/// Fails with the reason if Kubernetes would reject the schedule, or would never start a Job for it.
pub fn validate_schedule(text: &str) -> Result<(), ScheduleError> {
    parse(text).map(drop)
}

fn parse(text: &str) -> Result<Schedule, ScheduleError> {
    let schedule = parse_syntax(text).map_err(ScheduleError::Invalid)?;
    if let Schedule::At(fields) = &schedule
        && let Some(reason) = fields.describe_why_never_due(text)
    {
        return Err(ScheduleError::NeverRuns(reason));
    }
    Ok(schedule)
}

fn parse_syntax(text: &str) -> Result<Schedule, String> {
    if text.contains("TZ=") {
        return Err("it cannot have a time zone; write the time in UTC".to_owned());
    }
    if let Some(interval) = text.strip_prefix("@every ") {
        let invalid = || "`@every` needs a duration, such as `12h` or `1h30m`".to_owned();
        return interval_seconds(interval).map(Schedule::Every).ok_or_else(invalid);
    }
    if text.starts_with('@') {
        let Some((_, fields)) = PREDEFINED_SCHEDULES.iter().find(|(name, _)| *name == text) else {
            let names = PREDEFINED_SCHEDULES.map(|(name, _)| name).join(", ");
            return Err(format!("choose one of {names}, or @every with a duration"));
        };
        return parse_syntax(fields);
    }
    let fields: Vec<&str> = text.split_whitespace().collect();
    let [minute, hour, day, month, weekday] = fields[..] else {
        return Err(format!("it needs 5 fields, such as `0 4 * * 0`, not {}", fields.len()));
    };
    Ok(Schedule::At(Fields {
        minutes: MINUTE.parse_list(minute)?,
        hours: HOUR.parse_list(hour)?,
        days: DAY.parse_list(day)?,
        months: MONTH.parse_list(month)?,
        weekdays: WEEKDAY.parse_list(weekday)?,
    }))
}

impl Field {
    /// Parses a list such as `1,10-20/5,*/15`.
    fn parse_list(&self, list: &str) -> Result<FieldValues, String> {
        let mut selected = FieldValues::default();
        for item in list.split(',').filter(|item| !item.is_empty()) {
            let (range, step) = match item.split_once('/') {
                Some((range, step)) => (range, Some(parse_step(step)?)),
                None => (item, None),
            };
            let (from, to) = range.split_once('-').map_or((range, None), |(from, to)| (from, Some(to)));
            let is_wildcard = ["*", "?"].contains(&from);
            let (from, to) = match to {
                _ if is_wildcard => (self.first, self.last),
                Some(to) => (self.parse_value(from)?, self.parse_value(to)?),
                None if step.is_some() => (self.parse_value(from)?, self.last),
                None => (self.parse_value(from)?, self.parse_value(from)?),
            };
            if from > to {
                return Err(format!("the range `{range}` ends before it begins"));
            }
            let step = step.unwrap_or(1);
            selected.values.extend((from..=to).step_by(step));
            selected.is_wildcard |= is_wildcard && step == 1;
        }
        Ok(selected)
    }

    fn parse_value(&self, text: &str) -> Result<u64, String> {
        let Field { what, first, last, names } = self;
        let named = (*first..).zip(*names).find(|(_, name)| text.eq_ignore_ascii_case(name));
        let value = named.map(|(value, _)| value).or_else(|| text.parse().ok());
        value.filter(|value| (first..=last).contains(&value)).ok_or_else(|| {
            let words = match names {
                [from, .., to] => format!(" or from {from} to {to}"),
                _ => String::new(),
            };
            format!("the {what} must be from {first} to {last}{words}, not `{text}`")
        })
    }
}

fn parse_step(text: &str) -> Result<usize, String> {
    let step = text.parse::<i64>().ok().and_then(|step| usize::try_from(step).ok()).filter(|step| *step > 0);
    step.ok_or_else(|| format!("the step after `/` must be 1 or more, not `{text}`"))
}

/// Parses the interval after `@every`. Returns `None` unless Go's `time.ParseDuration` accepts the text. Cron drops
/// fractions of a second, and rounds short and negative intervals up to one second.
fn interval_seconds(text: &str) -> Option<u64> {
    const SECONDS_PER_UNIT: [(&str, f64); 8] = [
        ("ns", 1e-9),
        ("us", 1e-6),
        ("µs", 1e-6),
        ("μs", 1e-6),
        ("ms", 1e-3),
        ("s", 1.0),
        ("m", 60.0),
        ("h", 3600.0),
    ];
    let is_negative = text.starts_with('-');
    let text = text.strip_prefix(['+', '-']).unwrap_or(text);
    let in_number = |c: char| c.is_ascii_digit() || c == '.';
    let numbers = text.split(|c| !in_number(c)).filter(|number| !number.is_empty());
    let units = text.split(in_number).filter(|unit| !unit.is_empty());
    let seconds = numbers.zip(units).map(|(number, unit)| {
        Some(number.parse::<f64>().ok()? * SECONDS_PER_UNIT.iter().find(|(name, _)| *name == unit)?.1)
    });
    let seconds = seconds.sum::<Option<f64>>().filter(|seconds| seconds * 1e9 < i64::MAX as f64)?;
    let is_valid = text == "0" || text.starts_with(in_number) && !text.ends_with(in_number);
    is_valid.then_some(if is_negative { 1 } else { (seconds as u64).max(1) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid_cronjob_schedules_are_accepted() {
        let texts = [
            "0 4 * * 0",
            " 0\t4  * * * ",
            "*/15 0-23/2 ? * MON-fri",
            "5/10 04 1,15, Jan,jul *",
            "*/90 +4 * * *",
            "0 0 29 2 *",
            "0 0 31 2-3 *",
            "0 0 30 2 mon",
            "0 0 30 2 */2",
            "@midnight",
            "@every 1h30m",
            "@every 1.5h",
        ];
        assert_eq!(texts.map(validate_schedule), texts.map(|_| Ok(())));
    }

    #[test]
    fn invalid_or_impossible_schedules_fail_with_a_reason() {
        let table = [
            ("99 99 * * *", "the minute must be from 0 to 59, not `99`"),
            ("0 24 * * *", "the hour must be from 0 to 23, not `24`"),
            ("0 0 0 * *", "the day of the month must be from 1 to 31, not `0`"),
            ("0 0 L * *", "the day of the month must be from 1 to 31, not `L`"),
            ("0 0 1 june *", "the month must be from 1 to 12 or from jan to dec, not `june`"),
            ("0 0 * * 7", "the day of the week must be from 0 to 6 or from sun to sat, not `7`"),
            ("0 0 * * fri-sun", "the range `fri-sun` ends before it begins"),
            ("0 1-2-3 * * *", "the hour must be from 0 to 23, not `2-3`"),
            ("*/0 * * * *", "the step after `/` must be 1 or more, not `0`"),
            ("0 0 4 * * *", "it needs 5 fields, such as `0 4 * * 0`, not 6"),
            ("CRON_TZ=UTC 0 4 * * *", "it cannot have a time zone; write the time in UTC"),
            ("0 0 30 2 *", "it never runs: there is no day `30` in month `2`"),
            ("0 0 31 apr,6 ?", "it never runs: there is no day `31` in month `apr,6`"),
            (", 0 * * *", "it never runs: a field has nothing but commas"),
        ];
        for (text, reason) in table {
            assert_eq!(validate_schedule(text).unwrap_err().to_string(), reason, "{text}");
        }
        for text in
            ["@reboot", "@every", "@every 1d", "@every 90", "@every 1h30", "@every h", "@every 9999999h"]
        {
            assert!(validate_schedule(text).is_err(), "{text}");
        }
    }
}
