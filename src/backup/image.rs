//! Packs this program into a container image, as a Docker archive with one layer. The same program, libraries and
//! CAs always give the same bytes. Only this module uses `tar` and `rustls_native_certs`.

pub(crate) mod libraries;

use std::{env::consts::ARCH, io, path::Path};

use pem::Pem;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use tar::{Builder, Header};

use self::libraries::Files;
use crate::{desired::PROGRAM, value::canonical::hex};

const CA_BUNDLE_PATH: &str = "etc/ssl/certs/ca-certificates.crt";

/// The user and group that members run as by default.
const USER: &str = "65532:65532";

/// An image archive, and a name that no other build has.
pub(crate) struct Built {
    pub archive: Vec<u8>,
    /// The requested name, followed by a hash of the image's files. Nodes keep an image whose tag they already have,
    /// so only a new tag makes them pull a new build of the same version.
    pub unique_name: String,
}

/// Builds the image archive for a program and the files that it needs. The image gets `name`, which must end in a tag,
/// and also a unique name.
pub(crate) fn build_image_archive(program: &[u8], needed: &Files, name: &str) -> io::Result<Built> {
    let layer = build_layer(program, needed)?;
    let unique_name = format!("{name}-{}", hex(&Sha256::digest(&layer)[..4]));
    Ok(Built { archive: pack_layer(&layer, &[name, &unique_name])?, unique_name })
}

/// The processor architecture of this program, by the name that images and nodes use.
pub(crate) fn architecture() -> &'static str {
    if ARCH == "aarch64" { "arm64" } else { "amd64" }
}

fn build_layer(program: &[u8], needed: &Files) -> io::Result<Vec<u8>> {
    let ca_bundle = system_ca_bundle();
    let mut files = vec![(Path::new(CA_BUNDLE_PATH), ca_bundle.as_bytes(), 0o644)];
    // The kernel only starts a loader that is executable.
    files.extend(needed.iter().map(|(path, content)| (path.as_path(), content.as_slice(), 0o755)));
    files.push((Path::new(PROGRAM), program, 0o755));
    build_tar(&files)
}

fn pack_layer(layer: &[u8], names: &[&str]) -> io::Result<Vec<u8>> {
    let hash = hex(&Sha256::digest(layer));
    let config = json!({
        "architecture": architecture(),
        "os": "linux",
        "created": "1970-01-01T00:00:00Z",
        "config": { "User": USER, "Entrypoint": [PROGRAM], "WorkingDir": "/" },
        "rootfs": { "type": "layers", "diff_ids": [format!("sha256:{hash}")] },
        "history": [{ "created": "1970-01-01T00:00:00Z" }],
    });
    let manifest = json!([{ "Config": "config.json", "RepoTags": names, "Layers": ["layer.tar"] }]);
    let text = |value: &Value| value.to_string().into_bytes();
    build_tar(&[
        ("config.json", &text(&config), 0o644),
        ("layer.tar", layer, 0o644),
        ("manifest.json", &text(&manifest), 0o644),
    ])
}

fn build_tar(files: &[(impl AsRef<Path>, &[u8], u32)]) -> io::Result<Vec<u8>> {
    let mut archive = Builder::new(Vec::new());
    for (path, content, mode) in files {
        let mut header = Header::new_ustar();
        header.set_size(content.len() as u64);
        header.set_mode(*mode);
        let path = path.as_ref();
        archive.append_data(&mut header, path.strip_prefix("/").unwrap_or(path), *content)?;
    }
    archive.into_inner()
}

/// Returns the CAs that this machine trusts, as PEM. One of them may have signed the bucket server's certificate.
fn system_ca_bundle() -> String {
    let found = rustls_native_certs::load_native_certs().certs;
    let mut all: Vec<String> =
        found.iter().map(|certificate| pem::encode(&Pem::new("CERTIFICATE", certificate.as_ref()))).collect();
    all.sort_unstable();
    all.concat()
}

#[cfg(test)]
mod tests {
    use std::io::Read as _;

    use tar::Archive;

    use super::*;

    #[test]
    fn each_build_gets_a_name_of_its_own_besides_the_version() {
        let build = |program: &[u8]| build_image_archive(program, &Files::new(), "tool:1").unwrap();
        let Built { archive, unique_name } = build(b"old");
        assert_eq!(unique_name, build(b"old").unique_name);
        assert_ne!(unique_name, build(b"new").unique_name);
        let tags = format!(r#""RepoTags":["tool:1","{unique_name}"]"#);
        assert!(String::from_utf8_lossy(&archive).contains(&tags));
    }

    #[test]
    fn container_image_archive_contains_the_binary_and_is_reproducible() {
        let build = || build_image_archive(b"a program", &Files::new(), "etcdctl-stack:1").unwrap().archive;
        let image = build();
        assert!(image == build());
        let mut names = Vec::new();
        for file in Archive::new(&*image).entries().unwrap() {
            let mut file = file.unwrap();
            names.push(file.path().unwrap().display().to_string());
            if names.last().unwrap() == "layer.tar" {
                let mut layer = Vec::new();
                file.read_to_end(&mut layer).unwrap();
                let mut layer = Archive::new(&*layer);
                let program = layer.entries().unwrap().last().unwrap().unwrap();
                assert_eq!((program.size(), program.header().mode().unwrap()), (9, 0o755));
            }
        }
        assert_eq!(names, ["config.json", "layer.tar", "manifest.json"]);
    }
}
