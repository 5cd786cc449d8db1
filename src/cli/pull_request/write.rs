//! Makes the comments on a pull request what they should be.
//!
//! After creating one, they are listed again: another run may have created one at
//! the same moment. Then both runs see both, and decide alike.

use crate::{
    cli::terminal::output::Output,
    output::render::Limit,
    review::{
        comment::{Decision, Marker, Missing, Note, What, decide},
        forge::{Error, Forge},
    },
};

/// A comment as it should be.
pub struct Wanted {
    /// Its first line.
    pub marker: Marker,
    /// All of it.
    pub text: String,
    /// Whether to create it if there is none.
    pub missing: Missing,
}

/// The maximum length of a comment.
pub fn limit(forge: &Forge) -> Limit {
    match forge {
        Forge::GitHub(_) => Limit::GITHUB,
        Forge::GitLab(_) => Limit::GITLAB,
    }
}

/// Writes them; returns the page of the comment where it is one.
pub async fn write(
    forge: &Forge,
    me: &str,
    all: &[Wanted],
    output: &Output,
) -> Result<Option<String>, Error> {
    let (mut notes, mut pages, mut made) = (forge.notes(me).await?, Vec::new(), Vec::new());
    for wanted in all {
        let decision = decide(&notes, me, &wanted.marker, &wanted.text, wanted.missing);
        if decision.what == What::Create {
            let note = forge.create(me, &wanted.text).await?;
            pages.push(note.url);
            made.push(wanted);
        } else {
            pages.push(carry_out(forge, &notes, wanted, decision, output).await?);
        }
    }
    if !made.is_empty() {
        notes = forge.notes(me).await?;
    }
    for wanted in made {
        // It was created; if the list does not have it yet, do not create another.
        let decision = decide(&notes, me, &wanted.marker, &wanted.text, Missing::Leave);
        let page = carry_out(forge, &notes, wanted, decision, output).await?;
        if let ([only], Some(page)) = (pages.as_mut_slice(), page) {
            *only = Some(page);
        }
    }
    Ok(if pages.len() == 1 { pages.remove(0) } else { None })
}

/// Does what was decided; returns the page of the comment that is kept.
async fn carry_out(
    forge: &Forge,
    notes: &[Note],
    wanted: &Wanted,
    Decision { what, hide }: Decision,
    output: &Output,
) -> Result<Option<String>, Error> {
    let url = |id: u64| notes.iter().find(|note| note.id == id).and_then(|note| note.url.clone());
    let page = match what {
        What::Update(id) => forge.update(id, &wanted.text).await?.url,
        What::Nothing(id) => url(id),
        What::Leave(id) => {
            let name = &wanted.marker.name;
            output.say(&format!("{name}: the comment was left alone, because a newer run wrote it"));
            url(id)
        }
        What::Create | What::None => None,
    };
    for note in notes.iter().filter(|note| hide.contains(&note.id)) {
        // The comment that counts is right; this one is only a duplicate.
        if let Err(error) = forge.hide(note).await {
            output.say(&format!("cannot hide a duplicate comment: {error}"));
        }
    }
    Ok(page)
}
