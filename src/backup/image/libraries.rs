//! Collects the files that a dynamically linked program needs in an otherwise empty image.
//!
//! The program's ELF header names its dynamic loader. Like `ldd`, we ask that loader for the list of libraries. All
//! libraries go into the C library's directory, which the loader searches even without a cache.

use std::{
    collections::BTreeMap,
    fs, io,
    path::{Path, PathBuf},
    process::Command,
};

/// File contents by absolute path.
pub type Files = BTreeMap<PathBuf, Vec<u8>>;

const GLIBC: &str = "libc.so.6";

/// Before 2.34, glibc loads these libraries during the first host lookup, so the loader does not list them.
const RESOLVERS: [&str; 3] = ["libnss_dns.so.2", "libnss_files.so.2", "libresolv.so.2"];

/// Without this file, glibc asks DNS before it reads `/etc/hosts`.
const NAME_SERVICES: (&str, &str) = ("/etc/nsswitch.conf", "hosts: files dns\n");

/// Returns the files that a program needs in order to run. `program` is the content of the file at `path`. A statically
/// linked program needs no files.
///
/// # Errors
///
/// Fails if the loader cannot list the libraries, or a library cannot be read.
pub fn files_needed_by(path: &Path, program: &[u8]) -> io::Result<Files> {
    let Some(loader) = loader_path(program) else { return Ok(Files::new()) };
    let listed = list_libraries(loader, path)?;
    let mut files = Files::new();
    for (in_image, local_path) in image_layout(loader, &listed) {
        files.insert(in_image, fs::read(&local_path).map_err(|error| error_with_path(&local_path, &error))?);
    }
    files.insert(NAME_SERVICES.0.into(), NAME_SERVICES.1.into());
    Ok(files)
}

/// The path in the `PT_INTERP` header of a 64-bit, little-endian ELF file; see `man 5 elf`.
fn loader_path(program: &[u8]) -> Option<&Path> {
    const PT_INTERP: usize = 3;
    let number = |at: usize, size: usize| {
        let bytes = program.get(at..)?.get(..size)?;
        Some(bytes.iter().rfold(0, |number, byte| (number << 8) | usize::from(*byte)))
    };
    let first = number(32, 8)?;
    let size = number(54, 2)?;
    let count = number(56, 2)?;
    let mut headers = (0..count).map(|index| first.saturating_add(index * size));
    let header = headers.find(|header| number(*header, 4) == Some(PT_INTERP))?;
    let text = program.get(number(header + 8, 8)?..)?.split(|byte| *byte == 0).next()?;
    str::from_utf8(text).ok().map(Path::new)
}

/// Runs the loader with `--list` and returns its output.
fn list_libraries(loader: &Path, program: &Path) -> io::Result<String> {
    let output = Command::new(loader).arg("--list").arg(program).env_remove("LD_PRELOAD").output();
    let output = output.map_err(|error| error_with_path(loader, &error))?;
    if !output.status.success() {
        let stderr = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(format!("`{} --list` failed: {}", loader.display(), stderr.trim())));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Maps each path in the image to the local file to put there. `listed` has lines such as
/// `libm.so.6 => /lib64/libm.so.6 (0x7f6849df0000)`.
fn image_layout(loader: &Path, listed: &str) -> BTreeMap<PathBuf, PathBuf> {
    let mut libraries: BTreeMap<&str, PathBuf> = listed
        .lines()
        .filter_map(|line| line.trim().rsplit_once(" (")?.0.split_once(" => "))
        .map(|(name, file)| (name, baseline_library_path(Path::new(file))))
        // Some loaders list themselves.
        .filter(|(name, file)| !name.contains('/') && file != loader)
        .collect();
    // With musl, the loader is also the C library, and it searches `/lib`.
    let dir = libraries.get(GLIBC).and_then(|file| file.parent()).map(Path::to_owned);
    if let Some(dir) = &dir {
        let resolvers = RESOLVERS.map(|name| (name, dir.join(name)));
        libraries.extend(resolvers.into_iter().filter(|(_, file)| file.exists()));
    }
    let dir = dir.unwrap_or_else(|| "/lib".into());
    let libraries = libraries.into_iter().map(|(name, file)| (dir.join(name), file));
    libraries.chain([(loader.to_owned(), loader.to_owned())]).collect()
}

/// Returns the baseline build of a library. A build in `glibc-hwcaps/LEVEL/` needs CPU features that a node may
/// lack, and the baseline build is two directories up.
fn baseline_library_path(library: &Path) -> PathBuf {
    let levels = library.ancestors().nth(2).filter(|dir| dir.ends_with("glibc-hwcaps"));
    match (levels, library.file_name()) {
        (Some(levels), Some(name)) => levels.with_file_name(name),
        _ => library.to_owned(),
    }
}

fn error_with_path(file: &Path, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("`{}`: {error}", file.display()))
}

#[cfg(target_os = "linux")]
#[cfg(test)]
mod tests {
    use super::*;

    /// Compiles a C program with these flags, and returns the files that it needs.
    fn files_needed_by_c_program(source: &str, flags: &[&str]) -> Files {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("a.c"), source).unwrap();
        assert!(Command::new("cc").arg("a.c").args(flags).current_dir(&dir).status().unwrap().success());
        let program = dir.path().join("a.out");
        files_needed_by(&program, &fs::read(&program).unwrap()).unwrap()
    }

    #[test]
    fn static_binary_needs_no_loader_or_libraries() {
        for kind in ["-static", "-static-pie"] {
            assert_eq!(files_needed_by_c_program("void _start(void) {}", &["-nostdlib", kind]), Files::new());
        }
    }

    #[test]
    #[cfg(target_env = "gnu")]
    fn a_dynamic_program_needs_its_loader_and_its_libraries() {
        let files = files_needed_by_c_program("int main(void) {}", &[]);
        let names: Vec<&str> = files.keys().map(|path| path.file_name().unwrap().to_str().unwrap()).collect();
        assert!(names.iter().any(|name| name.starts_with("ld-linux")), "{names:?}");
        assert!(names.contains(&GLIBC) && names.contains(&"nsswitch.conf"), "{names:?}");
    }

    #[test]
    fn libraries_and_existing_resolvers_go_into_the_glibc_directory() {
        let dir = tempfile::tempdir().unwrap();
        let beside = |name: &str| dir.path().join(name);
        fs::write(beside("libnss_dns.so.2"), "").unwrap();
        let listed = format!(
            "\tlinux-vdso.so.1 (0x1)\n\tlibgcc_s.so.1 => /opt/gcc (new)/libgcc_s.so.1 (0x2)\n\
             \tlibc.so.6 => {} (0x3)\n\t/lib64/ld.so => /usr/lib64/ld.so (0x4)\n",
            beside("glibc-hwcaps/x86-64-v3/libc.so.6").display()
        );
        let expected = [
            ("/lib64/ld.so".into(), "/lib64/ld.so".into()),
            (beside("libc.so.6"), beside("libc.so.6")),
            (beside("libgcc_s.so.1"), "/opt/gcc (new)/libgcc_s.so.1".into()),
            (beside("libnss_dns.so.2"), beside("libnss_dns.so.2")),
        ];
        assert_eq!(image_layout(Path::new("/lib64/ld.so"), &listed), expected.into());
    }

    #[test]
    fn libraries_of_a_musl_binary_go_into_the_lib_directory() {
        let loader = "/lib/ld-musl-x86_64.so.1";
        let listed = format!(
            "\t{loader} (0x1)\n\tlibgcc_s.so.1 => /usr/lib/libgcc_s.so.1 (0x2)\n\
             \tlibc.musl-x86_64.so.1 => {loader} (0x1)\n"
        );
        let expected =
            [(loader.into(), loader.into()), ("/lib/libgcc_s.so.1".into(), "/usr/lib/libgcc_s.so.1".into())];
        assert_eq!(image_layout(Path::new(loader), &listed), expected.into());
    }
}
