//! The public keys that backups are encrypted to. <https://age-encryption.org/v1>

use std::io::{Read as _, Write as _};

use age::{
    DecryptError, Decryptor, Encryptor, Identity, IdentityFile, Recipient,
    armor::{ArmoredReader, ArmoredWriter, Format},
    pq, x25519,
};

/// The prefix of every age private key.
pub const PRIVATE: &str = "AGE-SECRET-KEY-";

/// The environment variable that holds the private keys.
pub const VARIABLE: &str = "ESTACK_AGE_KEY";

/// The file name suffix of encrypted backups.
pub const ENCRYPTED: &str = ".age";

/// The two ways in which [`VARIABLE`] can lack a private key.
pub const NOT_SET: &str = "is not set";
/// See [`NOT_SET`].
pub const NO_PRIVATE_KEY: &str = "has no private key: set the variable to the key itself, not to a file name";

/// Returns true for a post-quantum public key. age cannot mix post-quantum and classic recipients in one file.
pub fn is_post_quantum(key: &str) -> bool {
    key.starts_with("age1pq1")
}

/// Parses a public key. The error never includes the input, because it may be a private key.
#[expect(deprecated, reason = "`age-keygen` makes classic keys by default")]
pub fn parse(key: &str) -> Result<Box<dyn Recipient + Send>, String> {
    let parsed: Option<Box<dyn Recipient + Send>> = match is_post_quantum(key) {
        true => key.parse::<pq::Recipient>().ok().map(|key| Box::new(key) as _),
        false => key.parse::<x25519::Recipient>().ok().map(|key| Box::new(key) as _),
    };
    let why = match key {
        _ if key.contains(PRIVATE) => "this is a private key; `age-keygen -y` prints its public key",
        _ if key.starts_with("age1") => "the key is mistyped, is truncated, or needs an age plugin",
        _ => "must start with `age1`",
    };
    parsed.ok_or_else(|| why.to_owned())
}

/// Returns an encryptor for a new file, which each of these public keys' private keys can decrypt.
pub fn encryptor(public_keys: &[String]) -> Result<Encryptor, String> {
    let keys = public_keys.iter().map(|key| parse(key)).collect::<Result<Vec<_>, _>>()?;
    Encryptor::with_recipients(keys.iter().map(|key| key.as_ref() as &dyn Recipient))
        .map_err(|error| error.to_string())
}

/// Encrypts a short text, in age's text format.
pub fn encrypt_text(text: &str, public_keys: &[String]) -> Result<String, String> {
    let encryptor = encryptor(public_keys)?;
    let encrypt = || {
        let mut writer =
            encryptor.wrap_output(ArmoredWriter::wrap_output(Vec::new(), Format::AsciiArmor)?)?;
        writer.write_all(text.as_bytes())?;
        writer.finish()?.finish()
    };
    Ok(String::from_utf8_lossy(&encrypt().map_err(|error| error.to_string())?).into_owned())
}

/// Undoes [`encrypt_text`]. The error completes a sentence that starts with the file's name.
pub fn decrypt_text(encrypted: &[u8], private_keys: &str) -> Result<Vec<u8>, String> {
    let keys = identities(private_keys).map_err(|why| format!("is encrypted, but {VARIABLE} {why}"))?;
    let decrypt = || {
        let decryptor = Decryptor::new_buffered(ArmoredReader::new(encrypted))?;
        let mut plain = Vec::new();
        decryptor.decrypt(keys.iter().map(|key| key.as_ref() as &dyn Identity))?.read_to_end(&mut plain)?;
        Ok(plain)
    };
    decrypt().map_err(|error| match error {
        DecryptError::NoMatchingKeys => format!("was not encrypted to any of the keys in {VARIABLE}"),
        _ => "is damaged or truncated, and cannot be decrypted".to_owned(),
    })
}

/// Parses the private keys in a value of [`VARIABLE`]. The error completes a sentence that starts with the variable.
pub fn identities(text: &str) -> Result<Vec<Box<dyn Identity + Send + Sync>>, &'static str> {
    let file = IdentityFile::from_buffer(private_keys_in(text).join("\n").as_bytes());
    match file.ok().and_then(|file| file.into_identities().ok()) {
        Some(all) if !all.is_empty() => Ok(all),
        _ if text.trim().is_empty() => Err(NOT_SET),
        Some(_) => Err(NO_PRIVATE_KEY),
        None => Err("has a key that is mistyped or truncated"),
    }
}

/// Finds the private keys, even mistyped ones, in the output of `age-keygen` or in a list that is separated by
/// whitespace or commas.
pub fn private_keys_in(text: &str) -> Vec<&str> {
    let words = text.split(|c: char| c.is_whitespace() || c == ',');
    words.filter(|word| word.starts_with(PRIVATE)).collect()
}

/// What is public about the private keys in a value of [`VARIABLE`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PrivateKeyFacts {
    /// The number of private keys, including those that are mistyped or truncated.
    pub count: usize,
    /// The public key of each valid private key.
    pub public: Vec<String>,
}

impl PrivateKeyFacts {
    /// Describes the output of `age-keygen`, or keys that are separated by whitespace or commas.
    pub fn of(text: &str) -> Self {
        let private = private_keys_in(text);
        PrivateKeyFacts {
            count: private.len(),
            public: private.into_iter().filter_map(public_key_of).collect(),
        }
    }

    /// Returns true if there are private keys, but none can decrypt what is encrypted to `recipients`.
    pub fn contradicts(&self, recipients: &[String]) -> bool {
        let is_recipient =
            |key: &String| recipients.iter().any(|recipient| recipient.eq_ignore_ascii_case(key));
        self.count > 0 && !self.public.iter().any(is_recipient)
    }
}

fn public_key_of(private: &str) -> Option<String> {
    match private.parse::<pq::Identity>() {
        Ok(key) => Some(key.to_public().to_string()),
        Err(_) => Some(private.parse::<x25519::Identity>().ok()?.to_public().to_string()),
    }
}

/// Masks private keys with asterisks, preserving byte offsets. It is easy to paste a private key into a stack file
/// instead of the public key.
pub fn without_private_keys(mut text: String) -> String {
    let starts: Vec<usize> = text.match_indices(PRIVATE).map(|(start, _)| start + PRIVATE.len()).collect();
    for start in starts {
        let length = text[start..].bytes().take_while(|c| c.is_ascii_alphanumeric() || *c == b'-').count();
        text.replace_range(start..start + length, &"*".repeat(length));
    }
    text
}
