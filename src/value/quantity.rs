//! Parses, compares and formats Kubernetes quantities.
//!
//! The suffixes, rounding and canonical form match `k8s.io/apimachinery/pkg/api/resource`, so the API server stores
//! exactly what we send. Quantities compare by value: `1000m` equals `1`.

use std::{
    borrow::Borrow,
    cmp::Ordering,
    fmt::{self, Display},
    ops::{Add, Mul, Sub},
    str::FromStr,
};

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use serde_json::Value;
use thiserror::Error;

/// The quantity 1, expressed in billionths.
const ONE: i128 = 1_000_000_000;

/// The largest magnitude that Kubernetes stores. Larger values are clamped.
const MAX: i128 = i64::MAX as i128 * ONE;

/// The maximum number of significant digits in a quantity. [`MAX`] has this many digits.
const MAX_DIGITS: usize = 28;
/// The digit limit for numbers with a binary suffix, which must fit an `i128` after multiplying by 2^60.
const MAX_BINARY_DIGITS: u32 = 20;

const DECIMAL_SUFFIXES: [(&str, i32); 10] =
    [("n", -9), ("u", -6), ("m", -3), ("", 0), ("k", 3), ("M", 6), ("G", 9), ("T", 12), ("P", 15), ("E", 18)];

const BINARY_SUFFIXES: [(&str, u32); 6] = [("Ki", 1), ("Mi", 2), ("Gi", 3), ("Ti", 4), ("Pi", 5), ("Ei", 6)];

/// Formats a number with a singular or plural noun: `1 member`, `3 members`.
pub fn count(number: usize, noun: &str) -> String {
    if number == 1 { format!("1 {noun}") } else { format!("{number} {noun}s") }
}

/// Joins words as in `a, b and c`.
pub(crate) fn join_with_and(words: &[impl Borrow<str>]) -> String {
    join_with_conjunction(words, "and")
}

/// Joins words with commas, and puts `conjunction` before the last word.
pub(crate) fn join_with_conjunction(words: &[impl Borrow<str>], conjunction: &str) -> String {
    match words {
        [rest @ .., last] if !rest.is_empty() => {
            format!("{} {conjunction} {}", rest.join(", "), last.borrow())
        }
        _ => words.concat(),
    }
}

/// A quantity such as `250m`, `8Gi` or `1.5`, exact to a billionth.
#[derive(Clone, Copy, Debug)]
pub struct Quantity {
    billionths: i128,
    /// The notation to print the quantity in. Comparisons ignore it.
    notation: Notation,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Notation {
    Decimal,
    Binary,
    Exponent,
}

/// Why a text is not a quantity.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum QuantityError {
    /// No digits where a number should be.
    #[error("`{0}` does not start with a number")]
    NoNumber(String),
    /// The number is followed by something other than a Kubernetes suffix or an exponent.
    #[error("`{0}` is not a valid suffix")]
    Suffix(String),
    /// More digits than can be held exactly.
    #[error("`{0}` has more digits than a quantity can hold")]
    TooLong(String),
}

impl Quantity {
    /// The quantity 0.
    pub const ZERO: Self = Self { billionths: 0, notation: Notation::Decimal };

    /// Creates a quantity from thousandths: `milli(250)` is `250m`.
    pub const fn milli(thousandths: u32) -> Self {
        Self { billionths: thousandths as i128 * (ONE / 1000), notation: Notation::Decimal }
    }

    /// Creates a quantity from mebibytes: `mebi(512)` is `512Mi`.
    pub const fn mebi(mebibytes: u32) -> Self {
        Self { billionths: ((mebibytes as i128) << 20) * ONE, notation: Notation::Binary }
    }

    /// Rounds up to whole gibibytes.
    pub(crate) fn round_up_to_gib(self) -> Self {
        Self::from_bytes(self.bytes().div_ceil(1 << 30).saturating_mul(1 << 30))
    }

    /// Creates a quantity from bytes. It prints with a binary suffix if it is a multiple of 1024.
    pub const fn from_bytes(bytes: u64) -> Self {
        let billionths = bytes as i128 * ONE;
        Self { billionths: if billionths > MAX { MAX } else { billionths }, notation: Notation::Binary }
    }

    /// Creates a quantity from bytes, rounded up to whole mebibytes.
    pub const fn in_mebibytes(bytes: u64) -> Self {
        const MEBI: u64 = 1 << 20;
        Self::from_bytes(bytes.div_ceil(MEBI).saturating_mul(MEBI))
    }

    /// Like [`in_mebibytes`](Self::in_mebibytes), but rounds down, as free space has to be.
    pub const fn in_whole_mebibytes(bytes: u64) -> Self {
        Self::from_bytes(bytes >> 20 << 20)
    }

    /// Returns the value in bytes, rounded up; 0 if it is negative.
    pub fn bytes(&self) -> u64 {
        u64::try_from(divide_away_from_zero(self.billionths, ONE)).unwrap_or(0)
    }

    /// Returns true if two JSON values are valid, equal quantities, regardless of notation.
    pub fn are_equal(one: &Value, other: &Value) -> bool {
        let read = |value: &Value| match value {
            Value::String(text) => text.parse::<Quantity>().ok(),
            Value::Number(number) => number.to_string().parse().ok(),
            _ => None,
        };
        read(one).is_some_and(|quantity| read(other) == Some(quantity))
    }

    /// Returns true if the quantity is greater than zero.
    pub fn is_positive(&self) -> bool {
        self.billionths > 0
    }
}

impl FromStr for Quantity {
    type Err = QuantityError;

    fn from_str(text: &str) -> Result<Self, QuantityError> {
        let (negative, unsigned) = match text.strip_prefix('-') {
            Some(rest) => (true, rest),
            None => (false, text.strip_prefix('+').unwrap_or(text)),
        };
        let end = unsigned.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(unsigned.len());
        let (number, suffix) = unsigned.split_at(end);
        let (digits, fraction) = parse_mantissa(number, text)?;
        let (scale, notation) = parse_suffix(suffix)?;
        let magnitude = match scale {
            Scale::Ten(exponent) => times_power_of_ten(digits, exponent.saturating_sub(fraction) + 9),
            Scale::Kibi(_) if digits >= 10_i128.pow(MAX_BINARY_DIGITS) => {
                return Err(QuantityError::TooLong(text.to_owned()));
            }
            Scale::Kibi(power) => times_power_of_ten(digits.saturating_mul(1 << (10 * power)), 9 - fraction),
        };
        // Like the Go implementation, switch to decimal notation for values below one byte.
        let notation =
            if magnitude < ONE && notation == Notation::Binary { Notation::Decimal } else { notation };
        Ok(Self { billionths: if negative { -magnitude } else { magnitude }, notation })
    }
}

enum Scale {
    Ten(i32),
    Kibi(u32),
}

fn parse_suffix(suffix: &str) -> Result<(Scale, Notation), QuantityError> {
    if let Some((_, exponent)) = DECIMAL_SUFFIXES.iter().find(|row| row.0 == suffix) {
        return Ok((Scale::Ten(*exponent), Notation::Decimal));
    }
    if let Some((_, power)) = BINARY_SUFFIXES.iter().find(|row| row.0 == suffix) {
        return Ok((Scale::Kibi(*power), Notation::Binary));
    }
    let exponent = suffix.strip_prefix(['e', 'E']).and_then(|digits| digits.parse::<i16>().ok());
    match exponent {
        Some(exponent) => Ok((Scale::Ten(exponent.into()), Notation::Exponent)),
        None => Err(QuantityError::Suffix(suffix.to_owned())),
    }
}

/// Reads `12.50` as (125, 1): all significant digits, and how many of them come
/// after the point.
fn parse_mantissa(number: &str, text: &str) -> Result<(i128, i32), QuantityError> {
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    if whole.is_empty() && fraction.is_empty() || fraction.contains('.') {
        return Err(QuantityError::NoNumber(text.to_owned()));
    }
    let fraction = fraction.trim_end_matches('0');
    let digits = format!("{whole}{fraction}");
    let digits = digits.trim_start_matches('0');
    if digits.len() > MAX_DIGITS || fraction.len() > 1000 {
        return Err(QuantityError::TooLong(text.to_owned()));
    }
    let places = i32::try_from(fraction.len()).unwrap_or(i32::MAX);
    Ok((digits.parse().unwrap_or(0), places))
}

/// Computes `digits * 10^exponent`, rounded up and clamped to [`MAX`].
fn times_power_of_ten(digits: i128, exponent: i32) -> i128 {
    let power = 10_i128.checked_pow(exponent.unsigned_abs());
    let shifted = match (exponent >= 0, power) {
        _ if digits == 0 => 0,
        (true, Some(power)) => digits.saturating_mul(power),
        (true, None) => MAX,
        (false, Some(power)) => divide_away_from_zero(digits, power),
        (false, None) => 1,
    };
    shifted.min(MAX)
}

fn divide_away_from_zero(value: i128, by: i128) -> i128 {
    value / by + value.signum() * i128::from(value % by != 0)
}

/// Prints the canonical form, which uses the largest suffix that gives a whole number.
impl Display for Quantity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let whole_bytes = self.billionths % ONE == 0;
        let binary = self.notation == Notation::Binary && whole_bytes && self.billionths.abs() >= 1024 * ONE;
        let text =
            if binary { format_with_binary_suffix(self.billionths / ONE) } else { self.format_as_decimal() };
        f.pad(&text)
    }
}

fn format_with_binary_suffix(mut bytes: i128) -> String {
    let mut suffix = "";
    for (name, _) in BINARY_SUFFIXES {
        if bytes % 1024 != 0 {
            break;
        }
        bytes /= 1024;
        suffix = name;
    }
    format!("{bytes}{suffix}")
}

impl Quantity {
    fn format_as_decimal(&self) -> String {
        let mut number = self.billionths;
        let mut exponent = if number == 0 { 0 } else { -9 };
        while number != 0 && number % 1000 == 0 {
            number /= 1000;
            exponent += 3;
        }
        if self.notation == Notation::Exponent {
            return if exponent == 0 { number.to_string() } else { format!("{number}e{exponent}") };
        }
        let suffix = DECIMAL_SUFFIXES.iter().find(|row| row.1 == exponent).map_or("", |row| row.0);
        format!("{number}{suffix}")
    }
}

impl Add for Quantity {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        let notation = if self.billionths == 0 { other.notation } else { self.notation };
        Self { billionths: (self.billionths + other.billionths).clamp(-MAX, MAX), notation }
    }
}

impl Sub for Quantity {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        self + Self { billionths: -other.billionths, ..other }
    }
}

impl Mul<usize> for Quantity {
    type Output = Self;

    fn mul(self, times: usize) -> Self {
        let times = i128::try_from(times).unwrap_or(i128::MAX);
        Self { billionths: self.billionths.saturating_mul(times).clamp(-MAX, MAX), ..self }
    }
}

impl PartialEq for Quantity {
    fn eq(&self, other: &Self) -> bool {
        self.billionths == other.billionths
    }
}

impl Eq for Quantity {}

impl Ord for Quantity {
    fn cmp(&self, other: &Self) -> Ordering {
        self.billionths.cmp(&other.billionths)
    }
}

impl PartialOrd for Quantity {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<'de> Deserialize<'de> for Quantity {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
    }
}

impl Serialize for Quantity {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

#[cfg(test)]
mod tests;
