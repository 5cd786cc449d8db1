//! Renders the progress of a data transfer.

use super::style::bytes;
use crate::value::transfer::Transfer;

/// Returns a line such as `sending the snapshot: 412 MiB of 969 MiB (42%), 35 MiB/s, 16 s left`.
pub fn transfer(transfer: &Transfer) -> String {
    let Transfer { what, bytes: moved, total, bytes_per_second } = transfer;
    let rate = format!("{}/s", bytes(*bytes_per_second));
    if transfer.is_done() {
        return format!("{what}: {} (100%), {rate}", bytes(*moved));
    }
    let pace = match transfer.seconds_left() {
        None => "stalled".to_owned(),
        Some(seconds @ ..100) => format!("{rate}, {seconds} s left"),
        Some(seconds @ ..6000) => format!("{rate}, {} min left", seconds.div_ceil(60)),
        Some(seconds) => format!("{rate}, {} h {} min left", seconds / 3600, seconds % 3600 / 60),
    };
    format!("{what}: {} of {} ({}%), {pace}", bytes(*moved), bytes(*total), transfer.percent())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_line_shows_bytes_percent_rate_and_time_left() {
        let line = |bytes: u64, bytes_per_second: u64| {
            transfer(&Transfer {
                what: "sending".to_owned(),
                bytes: bytes << 20,
                total: 969 << 20,
                bytes_per_second,
            })
        };
        assert_eq!(line(412, 35 << 20), "sending: 412 MiB of 969 MiB (42%), 35 MiB/s, 16 s left");
        assert_eq!(line(412, 500 << 10), "sending: 412 MiB of 969 MiB (42%), 500 KiB/s, 20 min left");
        assert_eq!(line(412, 50 << 10), "sending: 412 MiB of 969 MiB (42%), 50 KiB/s, 3 h 10 min left");
        assert_eq!(line(412, 0), "sending: 412 MiB of 969 MiB (42%), stalled");
        assert_eq!(line(969, 35 << 20), "sending: 969 MiB (100%), 35 MiB/s");
    }
}
