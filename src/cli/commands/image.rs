//! `image`: this program as a container image.

use std::{env, fs, io::IsTerminal as _, path::Path};

use crate::{
    backup::image::archive,
    cli::{arguments::Image, exit::Exit, terminal::output::Output},
    clients::input,
    output::render::size,
    value::limit,
};

const RELEASED: &str = "use the Linux binary of a release, or build one: cargo rustc --release --bin etcdctl-stack -- \
                        -C target-feature=+crt-static";

/// Writes the image.
pub fn image(arguments: &Image, output: &Output) -> Result<Exit, Exit> {
    let to_terminal = arguments.file == Path::new("-") && std::io::stdout().is_terminal();
    if to_terminal {
        return Err(output.error("refusing to write an image to the terminal", Some("name a file")));
    }
    // An image has nothing but the program.
    let loaded = input::text("/proc/self/maps", limit::SYSTEM_FILE).map(|maps| maps.contains(".so"));
    let needs = match loaded {
        Ok(false) => None,
        Ok(true) => Some("this binary is dynamically linked, but the image contains no libraries"),
        Err(_) => Some("an image needs a binary for Linux"),
    };
    if let Some(what) = needs {
        return Err(output.error(what, Some(RELEASED)));
    }
    let name = concat!("etcdctl-stack:", env!("CARGO_PKG_VERSION"));
    let program = env::current_exe().and_then(fs::read);
    let made = program.and_then(|program| archive(&program, name));
    let made = made.map_err(|error| output.error(&format!("cannot read this program: {error}"), None))?;
    if arguments.file == Path::new("-") {
        return output.write(&made).map(|()| Exit::Success);
    }
    let file = arguments.file.display();
    fs::write(&arguments.file, &made)
        .map_err(|error| output.error(&format!("cannot write `{file}`: {error}"), None))?;
    output.say(&format!("Wrote {name} to {file} ({})", size(made.len() as u64)));
    Ok(Exit::Success)
}
