//! Builds the range requests that read a prefix page by page.
//!
//! etcd counts every key in the requested range, however few it returns. Requesting the rest of the prefix each
//! time would therefore take quadratic time. Instead, each request covers a window: the keys that have the same
//! leading bits as its start key. The window narrows where keys are dense, and widens where they are sparse.

use super::proto::{RangeRequest, RangeResponse};
use crate::value::key::Key;

/// Pages start small, because a member holds a whole page in memory and we do not know the size of the values
/// in advance.
const MIN_KEYS_PER_PAGE: i64 = 8;
const MAX_KEYS_PER_PAGE: i64 = 2048;
/// If a page's values exceed this size, the next request asks for half as many keys.
const LARGE_PAGE_BYTES: usize = 2 << 20;
/// A window is narrowed if it holds more than this many pages.
const MAX_PAGES_PER_WINDOW: i64 = 8;
/// With at most this many keys left, we stop using windows. Counting the keys is cheaper than making requests for
/// empty windows.
const MAX_KEYS_WITHOUT_WINDOW: i64 = 10_000;

pub struct Pages<'a> {
    prefix: &'a Key,
    revision: i64,
    /// The start key of the next page, or `None` after the last page.
    next: Option<Vec<u8>>,
    limit: i64,
    /// The number of leading bits that all keys in the window share.
    window_bits: usize,
    /// How many windows in a row have fitted into one page.
    sparse_windows: usize,
    /// The number of keys left to read, or `None` before the first response.
    remaining_keys: Option<i64>,
}

impl<'a> Pages<'a> {
    pub fn of(prefix: &'a Key, revision: i64) -> Self {
        Pages {
            prefix,
            revision,
            next: Some(prefix.prefix_range().0),
            limit: MIN_KEYS_PER_PAGE,
            window_bits: 0,
            sparse_windows: 0,
            remaining_keys: None,
        }
    }

    pub fn request(&self) -> Option<RangeRequest> {
        let Pages { limit, revision, .. } = *self;
        let key = self.next.clone()?;
        Some(RangeRequest { range_end: self.window_end(&key), key, limit, revision, serializable: false })
    }

    /// Moves to the next page, and adjusts the page size and the window based on the last response.
    pub fn advance(&mut self, RangeResponse { kvs, more, count, .. }: &RangeResponse) {
        if let Some(first) = kvs.first()
            && let Some(last) = kvs.last()
            && *more
        {
            self.next = Some([&last.key[..], &[0]].concat());
            self.sparse_windows = 0;
            if *count > MAX_PAGES_PER_WINDOW * self.limit {
                self.window_bits =
                    self.window_bits.max(common_prefix_bits(&first.key, &last.key).saturating_sub(1));
            }
            let bytes: usize = kvs.iter().map(|kv| kv.value.len()).sum();
            let limit = if bytes > LARGE_PAGE_BYTES { self.limit / 2 } else { self.limit * 2 };
            self.limit = limit.clamp(MIN_KEYS_PER_PAGE, MAX_KEYS_PER_PAGE);
        } else {
            self.next = self
                .next
                .as_ref()
                .map(|key| self.window_end(key))
                .filter(|end| *end != self.prefix.prefix_range().1);
            self.sparse_windows += 1;
            self.window_bits = self.window_bits.saturating_sub(1 << (self.sparse_windows / 2));
        }
        self.remaining_keys =
            Some(self.remaining_keys.unwrap_or(*count) - i64::try_from(kvs.len()).unwrap_or_default());
    }

    /// Returns the exclusive end of the window that contains `key`.
    fn window_end(&self, key: &[u8]) -> Vec<u8> {
        if self.remaining_keys <= Some(MAX_KEYS_WITHOUT_WINDOW) || self.window_bits <= 8 * self.prefix.0.len()
        {
            return self.prefix.prefix_range().1;
        }
        let mut last = key.to_vec();
        let length = self.window_bits.div_ceil(8);
        last.resize(length, 0);
        last[length - 1] |= (1 << (8 * length - self.window_bits)) - 1;
        Key(last).prefix_range().1
    }
}

fn common_prefix_bits(one: &[u8], other: &[u8]) -> usize {
    let bytes = one.iter().zip(other).take_while(|(a, b)| a == b).count();
    8 * bytes + one.get(bytes).zip(other.get(bytes)).map_or(0, |(a, b)| (a ^ b).leading_zeros() as usize)
}

#[cfg(test)]
mod tests {
    use super::{super::proto::KeyValue, *};

    #[test]
    fn pagination_reads_each_key_once_without_making_etcd_count_it_many_times() {
        let scattered = |number: u32| number.wrapping_mul(2_654_435_761).to_be_bytes().to_vec();
        type Shape<'a> = &'a dyn Fn(u32) -> Vec<u8>;
        let shapes: [(&[u8], Shape<'_>); 4] = [
            (b"/p/", &|number| number.to_string().into()),
            (b"/p/", &|number| format!("{}/{}/{number}", number % 7, "x".repeat(100)).into()),
            (b"a\xff", &scattered),
            (b"", &scattered),
        ];
        for (prefix, shape) in shapes {
            let mut keys: Vec<_> = (0..100_000).map(|number| [prefix, &shape(number)].concat()).collect();
            keys.extend([b"/".to_vec(), b"/p0".to_vec(), b"b".to_vec()]);
            keys.sort();
            let prefix = Key(prefix.to_vec());
            let mut pages = Pages::of(&prefix, 1);
            let mut read = vec![];
            let mut counted: usize = 0;
            let mut requests = 0;
            while let Some(RangeRequest { key, range_end, limit, .. }) = pages.request() {
                let end = keys.partition_point(|stored| range_end == [0] || *stored < range_end);
                let window = &keys[keys.partition_point(|stored| *stored < key)..end];
                let sent = &window[..window.len().min(usize::try_from(limit).unwrap())];
                let kvs =
                    sent.iter().map(|key| KeyValue { key: key.clone(), ..Default::default() }).collect();
                let count = i64::try_from(window.len()).unwrap();
                pages.advance(&RangeResponse { header: None, kvs, more: count > limit, count });
                read.extend(sent);
                counted += window.len();
                requests += 1;
            }
            assert!(keys.iter().filter(|key| key.starts_with(&prefix.0)).eq(read), "{prefix}");
            assert!(counted < 8 * keys.len() && requests < 250, "{prefix}: {counted}, {requests}");
        }
    }
}
