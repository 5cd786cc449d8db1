//! The `approved` command, which prints the plan digests that were approved in a pull request.

use std::path::Path;

use crate::cli::{
    arguments::Approved as Arguments, exit::Exit, files::plan_file, reviews::Reviews,
    terminal::output::Output,
};

/// Prints a digest for each file.
pub async fn approved(arguments: &Arguments, output: &Output) -> Result<Exit, Exit> {
    let files = arguments.files.iter().map(|path| planned_stack_file_name(path, output));
    let files: Vec<String> = files.collect::<Result<_, _>>()?;
    let mut reviews = Reviews::connect(&arguments.place, output).await?;
    let mut digests = Vec::new();
    for file in &files {
        digests.push(
            reviews
                .find_approval(std::slice::from_ref(file), output)
                .await?
                .map(|approval| format!("{}\n", approval.digest)),
        );
    }
    // Print no digest unless every file is approved, so that the caller applies all of the files or none.
    let all: Option<String> = digests.into_iter().collect();
    Ok(all.map_or(Exit::Blocked, |digests| output.print_result(&digests)))
}

/// Returns the name under which the stack file was planned. The file may no longer exist at this commit.
fn planned_stack_file_name(path: &Path, output: &Output) -> Result<String, Exit> {
    match plan_file::peek(path) {
        Some(_) => Ok(plan_file::read(path, output)?.file),
        None => Ok(path.display().to_string()),
    }
}
