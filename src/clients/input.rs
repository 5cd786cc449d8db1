//! Reads files, pipes and HTTP responses into memory, up to a [`Limit`].
//!
//! Other modules must use these functions, which `tests/cli/limits.rs` enforces. Oversized input is an error
//! and is never truncated. The corresponding [`io::Error`] has the kind `FileTooLarge`.
//!
//! Text is UTF-8, or UTF-16 if it starts with a byte order mark. `encoding_rs` is used only here. It also removes the
//! mark, so no parser needs to expect one.

use std::{
    collections::VecDeque,
    fs::{self, File},
    io::{self, BufRead, BufReader, Read},
    iter, mem,
    path::Path,
    pin::pin,
};

use bytes::Bytes;
use encoding_rs::{DecoderResult, Encoding, UTF_8};
use http_body_util::BodyExt as _;
use hyper::body::Body;
use tokio::io::{AsyncRead, AsyncReadExt as _};

use crate::value::limit::{Exceeded, Limit};

/// Reads an environment variable, treating an empty value as unset.
pub(crate) fn non_empty_env(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// Reads a file, a pipe or a device.
///
/// # Errors
///
/// Fails if the input is unreadable or exceeds `limit`.
pub fn file(path: impl AsRef<Path>, limit: Limit) -> io::Result<Vec<u8>> {
    all(File::open(path)?, limit)
}

/// Reads a file, a pipe or a device as text.
///
/// # Errors
///
/// Fails if the input is unreadable, exceeds `limit` or is not valid text.
pub fn text(path: impl AsRef<Path>, limit: Limit) -> io::Result<String> {
    decode(&file(path, limit)?)
}

/// Reads a text file, choosing the limit from its first characters.
///
/// # Errors
///
/// As for [`text`].
pub fn text_by_start(path: &Path, limit: impl FnOnce(&str) -> Limit) -> io::Result<String> {
    let mut file = BufReader::new(File::open(path)?);
    let start = decode_pieces(file.fill_buf()?).next().transpose()?;
    let limit = limit(&start.unwrap_or_default().text);
    decode(&all(file, limit)?)
}

/// Reads a regular file as text. Returns `None` on any error, or for other file types.
///
/// Pipes are skipped because opening one can block forever, and reading it would consume the real reader's
/// input.
pub fn peek(path: impl AsRef<Path>, limit: Limit) -> Option<String> {
    if path.as_ref().is_file() { text(path, limit).ok() } else { None }
}

/// Checks the size of a file that a library will read without a limit.
///
/// A pipe or a device has no size, so its content is read and returned, and the caller must use that content
/// instead of the path. For a regular file, returns `None`. A missing file is left for the library to report.
///
/// # Errors
///
/// Fails if the input exceeds `limit`, or if a pipe or device is unreadable.
pub fn screen(path: impl AsRef<Path>, limit: Limit) -> io::Result<Option<Vec<u8>>> {
    match fs::metadata(&path) {
        Ok(found) if found.is_file() => Ok(limit.admit(found.len()).map(|()| None)?),
        Ok(found) if !found.is_dir() => file(path, limit).map(Some),
        _ => Ok(None),
    }
}

/// Reads `from` to the end.
///
/// # Errors
///
/// Fails if the input is unreadable or exceeds `limit`.
pub fn all(from: impl Read, limit: Limit) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    from.take(limit.most + 1).read_to_end(&mut bytes)?;
    limit.admit(bytes.len() as u64)?;
    Ok(bytes)
}

/// Reads an async stream, such as a process's output, to the end.
///
/// # Errors
///
/// Fails if the input is unreadable or exceeds `limit`.
pub async fn output(from: impl AsyncRead + Unpin, limit: Limit) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    from.take(limit.most + 1).read_to_end(&mut bytes).await?;
    limit.admit(bytes.len() as u64)?;
    Ok(bytes)
}

/// Reads one line and strips its `\n`. Returns `None` at the end of the input.
///
/// # Errors
///
/// Fails if the line is unreadable, exceeds `limit` or is not valid text.
pub fn line(from: impl BufRead, limit: Limit) -> io::Result<Option<String>> {
    let mut bytes = Vec::new();
    from.take(limit.most + 1).read_until(b'\n', &mut bytes)?;
    limit.admit(bytes.len() as u64)?;
    if bytes.is_empty() {
        return Ok(None);
    }
    decode(bytes.strip_suffix(b"\n").unwrap_or(&bytes)).map(Some)
}

/// Reads lines as they arrive. `limit` applies to their total size. Callers must stop at the first error.
///
/// Invalid bytes become U+FFFD. They may be in another program's log output, and an error would close the pipe.
pub fn lines(from: impl Read, limit: Limit) -> impl Iterator<Item = io::Result<String>> {
    let mut pieces = decode_pieces(BufReader::new(from));
    let mut bytes_read = 0;
    let mut unfinished = String::new();
    let mut finished = VecDeque::new();
    let mut next_line = move || -> io::Result<Option<String>> {
        while finished.is_empty() {
            let Some(piece) = pieces.next().transpose()? else {
                return Ok(Some(mem::take(&mut unfinished)).filter(|last| !last.is_empty()));
            };
            bytes_read += piece.bytes_read as u64;
            limit.admit(bytes_read)?;
            for (index, part) in piece.text.split('\n').enumerate() {
                if index > 0 {
                    finished.push_back(mem::take(&mut unfinished));
                }
                unfinished.push_str(part);
            }
            if piece.invalid_in.is_some() {
                unfinished.push(char::REPLACEMENT_CHARACTER);
            }
        }
        Ok(finished.pop_front())
    };
    iter::from_fn(move || next_line().transpose())
}

/// Why a response body could not be read completely.
#[derive(Debug, PartialEq, Eq)]
pub enum Cut<E> {
    /// The body exceeds the limit.
    Exceeded(Exceeded),
    /// The connection failed.
    Broken(E),
}

/// Reads an HTTP response body. If its declared length exceeds `limit`, nothing is read.
///
/// # Errors
///
/// Fails if the connection breaks or the body exceeds `limit`.
pub async fn body<B: Body<Data = Bytes>>(body: B, limit: Limit) -> Result<Vec<u8>, Cut<B::Error>> {
    limit.admit(body.size_hint().lower()).map_err(Cut::Exceeded)?;
    let mut body = pin!(body);
    let mut bytes = Vec::new();
    while let Some(frame) = body.frame().await {
        let Ok(chunk) = frame.map_err(Cut::Broken)?.into_data() else { continue };
        limit.admit((bytes.len() + chunk.len()) as u64).map_err(Cut::Exceeded)?;
        bytes.extend_from_slice(&chunk);
    }
    Ok(bytes)
}

/// Turns bytes into text.
///
/// # Errors
///
/// Returns `InvalidData`, with the line and column, if any bytes are invalid.
pub fn decode(bytes: &[u8]) -> io::Result<String> {
    let mut text = String::with_capacity(bytes.len());
    for piece in decode_pieces(bytes) {
        let piece = piece?;
        text.push_str(&piece.text);
        if let Some(encoding) = piece.invalid_in {
            let line = text.matches('\n').count() + 1;
            let column = text.chars().rev().take_while(|character| *character != '\n').count() + 1;
            let why = format!("line {line} is not valid {} in column {column}", encoding.name());
            return Err(io::Error::new(io::ErrorKind::InvalidData, why));
        }
    }
    Ok(text)
}

/// A part of the decoded input.
#[derive(Default)]
struct Piece {
    text: String,
    /// How many bytes of the input were consumed for this piece.
    bytes_read: usize,
    /// The input's encoding, if `text` is followed by bytes that are invalid in that encoding.
    invalid_in: Option<&'static Encoding>,
}

/// Decodes the input as it arrives, so that a pipe can be followed.
fn decode_pieces(mut from: impl BufRead) -> impl Iterator<Item = io::Result<Piece>> {
    const PIECE_BYTES: usize = 8192;
    let mut decoder = UTF_8.new_decoder();
    let mut is_finished = false;
    iter::from_fn(move || {
        if is_finished {
            return None;
        }
        let bytes = match from.fill_buf() {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => return Some(Ok(Piece::default())),
            Err(error) => return Some(Err(error)),
        };
        let is_last = bytes.is_empty();
        let mut text = String::with_capacity(PIECE_BYTES);
        let (result, bytes_read) = decoder.decode_to_string_without_replacement(bytes, &mut text, is_last);
        from.consume(bytes_read);
        is_finished = is_last && result == DecoderResult::InputEmpty;
        let invalid_in = matches!(result, DecoderResult::Malformed(..)).then_some(decoder.encoding());
        Some(Ok(Piece { text, bytes_read, invalid_in }))
    })
}

/// Returns true if the path exists, or looks like an ordinary path. A setting that should name a file of credentials
/// sometimes holds the credentials themselves, as YAML, PEM or base64, and must then not be printed.
pub(crate) fn is_plausible_path(path: &Path) -> bool {
    let text = path.to_string_lossy();
    // A relative path with an `@` could be the end of a URL with a login.
    let punctuation = if path.is_absolute() && !text.starts_with("//") { " ._-~$@+" } else { " ._-~$" };
    let is_file_name = |name: &str| {
        let has_plain_characters = name.chars().all(|c| c.is_alphanumeric() || punctuation.contains(c));
        has_plain_characters && name.len() <= 64 && name.trim() == name
    };
    path.exists() || text.len() <= 255 && text.split('/').all(is_file_name)
}

#[cfg(test)]
mod tests {

    use futures::stream;
    use http_body_util::{Full, StreamBody};
    use hyper::body::Frame;

    use super::*;

    const FOUR_BYTES: Limit = Limit { what: "a test", most: 4, unit: None };
    const LIMIT_ERROR: &str = "it exceeds the limit of 4 bytes for a test";

    #[tokio::test]
    async fn input_at_the_size_limit_is_accepted_and_endless_input_is_rejected() {
        assert_eq!(all(&b"abcd"[..], FOUR_BYTES).unwrap(), b"abcd");
        assert_eq!(all(io::repeat(0), FOUR_BYTES).unwrap_err().to_string(), LIMIT_ERROR);
        assert_eq!(output(&b"abcd"[..], FOUR_BYTES).await.unwrap(), b"abcd");
        assert_eq!(output(tokio::io::repeat(0), FOUR_BYTES).await.unwrap_err().to_string(), LIMIT_ERROR);
        assert_eq!(body(Full::from("abcd"), FOUR_BYTES).await.unwrap(), b"abcd");
        let endless = stream::repeat_with(|| Ok::<_, !>(Frame::data(Bytes::from("a"))));
        assert_eq!(
            body(StreamBody::new(endless), FOUR_BYTES).await,
            Err(Cut::Exceeded(Exceeded(FOUR_BYTES)))
        );
    }

    #[test]
    fn size_limit_applies_to_the_total_of_all_lines() {
        let read = |text: &str| lines(text.as_bytes(), FOUR_BYTES).collect::<io::Result<Vec<_>>>();
        assert_eq!(read("a\n\nb").unwrap(), ["a", "", "b"]);
        assert_eq!(read("a\nb\nc").unwrap_err().to_string(), LIMIT_ERROR);
    }

    #[test]
    fn size_check_reads_devices_but_not_regular_files() {
        let file = tempfile::NamedTempFile::new().unwrap();
        fs::write(&file, "abcd").unwrap();
        assert_eq!(screen(&file, FOUR_BYTES).unwrap(), None);
        assert_eq!(screen("/dev/null", FOUR_BYTES).unwrap(), Some(Vec::new()));
        fs::write(&file, "abcde").unwrap();
        for path in [file.path(), Path::new("/dev/zero")] {
            assert_eq!(screen(path, FOUR_BYTES).unwrap_err().to_string(), LIMIT_ERROR);
        }
    }

    const ROOMY: Limit = Limit { what: "a test", most: 1 << 20, unit: None };

    /// Returns `text` in UTF-8, and in each encoding that has a byte order mark.
    fn encodings(text: &str) -> [Vec<u8>; 4] {
        let marked = format!("\u{feff}{text}");
        [
            text.as_bytes().to_vec(),
            marked.as_bytes().to_vec(),
            marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        ]
    }

    #[test]
    fn text_and_lines_are_the_same_in_every_encoding() {
        // In UTF-16, one byte of `上` equals a line feed. The text is longer than any buffer.
        let text = "café 上 🦀 \u{fffd}\n".repeat(3000) + "last";
        for bytes in encodings(&text) {
            assert_eq!(decode(&bytes).unwrap(), text);
            let read = lines(&bytes[..], ROOMY).collect::<io::Result<Vec<_>>>().unwrap();
            assert_eq!(read, text.lines().collect::<Vec<_>>());
        }
    }

    #[test]
    fn invalid_bytes_in_a_text_are_reported_with_their_position() {
        let error = |bytes: &[u8]| decode(bytes).unwrap_err().to_string();
        assert_eq!(error(b"\xef\xbf\xbd\n\xc3\xa9 caf\xe9\n"), "line 2 is not valid UTF-8 in column 6");
        assert_eq!(error(b"a\xc3"), "line 1 is not valid UTF-8 in column 2");
        assert_eq!(error(b"\xff\xfea\0\n\0\0\xd8b\0"), "line 2 is not valid UTF-16LE in column 1");
    }

    #[test]
    fn invalid_bytes_in_one_line_do_not_hide_the_next_line() {
        let read = lines(&b"caf\xe9\nnext\n\xc3"[..], ROOMY).collect::<io::Result<Vec<_>>>().unwrap();
        assert_eq!(read, ["caf\u{fffd}", "next", "\u{fffd}"]);
    }

    #[test]
    fn short_line_is_returned_before_any_more_input_is_read() {
        struct Broken;
        impl Read for Broken {
            fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
                Err(io::ErrorKind::BrokenPipe.into())
            }
        }
        assert_eq!(lines(Read::chain(&b"2\n"[..], Broken), ROOMY).next().unwrap().unwrap(), "2");
    }
}
