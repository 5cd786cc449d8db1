//! Creates and updates our comments on a pull request.
//!
//! Two runs may create the same comment at once, so we list the comments again after creating a comment. Both runs
//! then see the duplicate, and agree on which comment to keep.

use crate::{
    cli::terminal::output::Output,
    output::render::Limit,
    review::{
        comment::{Decision, Marker, Missing, Note, What, decide},
        forge::{Error, Forge},
    },
};

/// The desired state of a comment.
pub struct Wanted {
    /// The metadata in the comment's first line, which identifies the comment.
    pub marker: Marker,
    /// The comment's full text, including the marker.
    pub text: String,
    /// Whether to create the comment if it does not exist.
    pub missing: Missing,
}

/// The maximum length of a comment.
pub fn comment_limit(forge: &Forge) -> Limit {
    match forge {
        Forge::GitHub(_) => Limit::GITHUB,
        Forge::GitLab(_) => Limit::GITLAB,
    }
}

/// Creates or updates the comments. If there is exactly one, returns its URL.
pub async fn write_comments(
    forge: &Forge,
    me: &str,
    comments: &[Wanted],
    output: &Output,
) -> Result<Option<String>, Error> {
    let mut notes = forge.notes(me).await?;
    let mut urls = Vec::new();
    let mut created = Vec::new();
    for wanted in comments {
        let decision = decide(&notes, me, &wanted.marker, &wanted.text, wanted.missing);
        if decision.what == What::Create {
            let note = forge.create(me, &wanted.text).await?;
            urls.push(note.url);
            created.push(wanted);
        } else {
            urls.push(apply_decision(forge, &notes, wanted, decision, output).await?);
        }
    }
    if !created.is_empty() {
        notes = forge.notes(me).await?;
    }
    for wanted in created {
        // The listing may not include our new comment yet. Do not create it a second time.
        let decision = decide(&notes, me, &wanted.marker, &wanted.text, Missing::Leave);
        let kept_url = apply_decision(forge, &notes, wanted, decision, output).await?;
        if let ([only], Some(kept_url)) = (urls.as_mut_slice(), kept_url) {
            *only = Some(kept_url);
        }
    }
    Ok(if urls.len() == 1 { urls.remove(0) } else { None })
}

/// Updates a comment and hides its duplicates, as decided. Returns the URL of the comment that is kept.
async fn apply_decision(
    forge: &Forge,
    notes: &[Note],
    wanted: &Wanted,
    Decision { what, hide }: Decision,
    output: &Output,
) -> Result<Option<String>, Error> {
    let url = |id: u64| notes.iter().find(|note| note.id == id).and_then(|note| note.url.clone());
    let kept_url = match what {
        What::Update(id) => forge.update(id, &wanted.text).await?.url,
        What::Nothing(id) => url(id),
        What::Leave(id) => {
            let name = &wanted.marker.name;
            output.say(format!("{name}: the comment was not updated, because a newer run wrote it"));
            url(id)
        }
        What::Create | What::None => None,
    };
    for note in notes.iter().filter(|note| hide.contains(&note.id)) {
        // Failing to hide a duplicate is not fatal, because the comment that we keep is correct.
        if let Err(error) = forge.hide(note).await {
            output.say(format!("cannot hide a duplicate comment: {error}"));
        }
    }
    Ok(kept_url)
}
