//! The `image` command, which packages this program as a container image.

use std::{env, fs, io::IsTerminal as _, path::Path};

use crate::{
    backup::image::{Built, architecture, build_image_archive, libraries},
    cli::{arguments::Image, exit::Exit, terminal::output::Output},
    output::render::size,
    value::message::message,
};

const NEEDS_LINUX_HELP: &str = "use a released image, or build dist/image.tar from a clone of the \
                                repository, for the architecture of your nodes: docker run --rm \
                                --platform linux/amd64 -v \"$PWD:/src\" -w /src rust:1.100 make image";
const STATIC_BINARY_HELP: &str = "use a statically linked Linux binary, either from a release or built \
                                  with: cargo rustc --release --bin etcdctl-stack -- -C \
                                  target-feature=+crt-static";

/// Writes the image archive to a file, or to stdout for `-`.
pub fn image(arguments: &Image, output: &Output) -> Result<Exit, Exit> {
    let to_terminal = arguments.file == Path::new("-") && std::io::stdout().is_terminal();
    if to_terminal {
        return Err(output.error("refusing to write an image to the terminal", Some(message!("name a file"))));
    }
    if !cfg!(target_os = "linux") {
        return Err(output.error(
            "building an image requires the Linux binary of etcdctl-stack",
            Some(NEEDS_LINUX_HELP.into()),
        ));
    }
    let name = concat!("etcdctl-stack:", env!("CARGO_PKG_VERSION"));
    let Built { archive, unique_name } = build_archive(name, output)?;
    let destination = if arguments.file == Path::new("-") {
        output.write(&archive)?;
        "standard output".to_owned()
    } else {
        let file = arguments.file.display();
        fs::write(&arguments.file, &archive)
            .map_err(|error| output.error(format!("cannot write `{file}`: {error}"), None))?;
        file.to_string()
    };
    output.say(message!(
        "Wrote {name} for linux/{architecture} to {destination} ({size})\n\
         Push it as {unique_name}, because nodes keep an image whose tag they already have.",
        name,
        architecture = architecture(),
        destination,
        size = size(archive.len() as u64),
        unique_name
    ));
    Ok(Exit::Success)
}

/// Builds an image archive from the running executable and its shared libraries.
fn build_archive(name: &str, output: &Output) -> Result<Built, Exit> {
    let unreadable = |error| output.error(format!("cannot read this program: {error}"), None);
    let path = env::current_exe().map_err(unreadable)?;
    // If we were started as `ld.so PROGRAM`, `current_exe` returns the dynamic loader.
    if path.file_name().is_some_and(|file| file.as_encoded_bytes().starts_with(b"ld-")) {
        let help = message!("run it directly, without the loader");
        return Err(output.error(
            "cannot locate the etcdctl-stack binary, because it was started through the dynamic loader \
             (ld.so)",
            Some(help),
        ));
    }
    let program = fs::read(&path).map_err(unreadable)?;
    let needed = libraries::files_needed_by(&path, &program).map_err(|error| {
        output.error(
            format!("cannot read the shared libraries that etcdctl-stack links to: {error}"),
            Some(STATIC_BINARY_HELP.into()),
        )
    })?;
    build_image_archive(&program, &needed, name)
        .map_err(|error| output.error(format!("cannot make the image: {error}"), None))
}
