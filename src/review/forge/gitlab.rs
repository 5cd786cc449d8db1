//! The GitLab client, which handles a merge request's notes (comments), approvals and diff versions.
//!
//! GitLab does not tie an approval to a commit. It only reports when each approval was given and when each
//! version was pushed, so we attribute an approval to the version that was newest at the time.

use http::{HeaderMap, HeaderValue};
use jiff::Timestamp;
use serde::Deserialize;
use serde_json::json;

use super::{
    Error, RetryBudget, Sent, Token,
    http::{Http, Purpose, Response, Retry, encode_path_segment},
};
use crate::review::comment::{Marker, Note, Request, Review, Verdict};

/// The access level of Developer, the lowest role that can push. <https://docs.gitlab.com/api/members/#roles>
const DEVELOPER: u64 = 30;

const SCOPE: &str = "scope `api` and the role Reporter (CI_JOB_TOKEN cannot write comments)";
const READ_COMMENTS: Purpose =
    Purpose { what: "read the comments of the merge request", right: SCOPE, retry: Retry::Safe };
const READ_MERGE_REQUEST: Purpose =
    Purpose { what: "read the merge request", right: SCOPE, retry: Retry::Safe };
const CREATE: Purpose = Purpose { what: "comment on the merge request", right: SCOPE, retry: Retry::Unsafe };
const UPDATE: Purpose = Purpose { what: "edit the comment", right: SCOPE, retry: Retry::Safe };

/// The text that replaces a duplicate comment.
const OUTDATED: &str = "*Outdated: another comment on this merge request has the plan.*";

/// A client for one GitLab merge request.
#[derive(Debug)]
pub struct GitLab {
    http: Http,
    api: String,
    /// The URL of the project in the API.
    project: String,
    pub(super) number: u64,
}

#[derive(Deserialize)]
struct User {
    id: u64,
    username: String,
}

/// A note as returned by the REST API. `system` marks notes that GitLab generates for events such as approvals.
#[derive(Deserialize)]
struct NoteOf {
    id: u64,
    body: String,
    author: User,
    created_at: Timestamp,
    updated_at: Timestamp,
    #[serde(default)]
    system: bool,
}

#[derive(Deserialize)]
struct MergeRequest {
    iid: u64,
    sha: Option<String>,
    state: String,
    author: User,
    source_project_id: Option<u64>,
    target_project_id: u64,
    #[serde(default)]
    web_url: String,
}

#[derive(Deserialize)]
struct Approvals {
    approved_by: Vec<Approver>,
}

#[derive(Deserialize)]
struct Approver {
    user: User,
    approved_at: Option<Timestamp>,
}

#[derive(Deserialize)]
struct Version {
    head_commit_sha: String,
    created_at: Timestamp,
}

#[derive(Deserialize)]
struct Member {
    access_level: u64,
}

/// The details of a user that approvals leave out.
#[derive(Deserialize)]
struct Profile {
    bot: bool,
}

impl GitLab {
    /// Creates a client for merge request `number`. `project` is the project's ID or path.
    ///
    /// # Errors
    ///
    /// Fails if `api` is not a valid URL, or if the HTTP client cannot be created.
    pub fn new(
        api: &str,
        (project, number): (&str, u64),
        token: Option<&Token>,
        retry_budget: RetryBudget,
    ) -> Result<Self, Error> {
        let headers: Vec<(&'static str, HeaderValue)> =
            token.map(|token| ("private-token", token.header_value())).into_iter().collect();
        let http = Http::new(api, &headers, is_last_page, retry_budget)?;
        let api = api.trim_end_matches('/').to_owned();
        Ok(GitLab { http, project: format!("{api}/projects/{}", encode_path_segment(project)), api, number })
    }

    /// <https://docs.gitlab.com/api/users/#retrieve-the-current-user>
    pub(super) async fn fetch_token_user(&self) -> Result<String, Error> {
        let purpose = Purpose { what: "look up the user of the token", ..READ_MERGE_REQUEST };
        Ok(self.http.get_json::<User>(format!("{}/user", self.api), purpose).await?.username)
    }

    /// <https://docs.gitlab.com/api/notes/#list-all-merge-request-notes>
    pub(super) async fn fetch_own_comments(&self, me: &str) -> Result<Vec<Note>, Error> {
        let all: Vec<NoteOf> = self.http.read_all_pages(&self.sorted_notes_url(), READ_COMMENTS).await?;
        let is_ours =
            |note: &NoteOf| !note.system && note.author.username == me && Marker::read(&note.body).is_some();
        Ok(all.into_iter().filter(is_ours).map(|note| self.convert_note(note)).collect())
    }

    fn convert_note(&self, note: NoteOf) -> Note {
        Note {
            id: note.id,
            node: None,
            author: note.author.username,
            // Owners and maintainers can edit other users' notes, but the REST API does not report the editor.
            is_edited_by_another: false,
            body: note.body,
            created_at: note.created_at,
            updated_at: note.updated_at,
            is_hidden: false,
            url: None,
        }
    }

    fn merge_request_url(&self) -> String {
        format!("{}/merge_requests/{}", self.project, self.number)
    }

    fn notes_url(&self) -> String {
        format!("{}/notes", self.merge_request_url())
    }

    /// Returns the URL that lists notes oldest first, so that a new note does not shift others to another page.
    fn sorted_notes_url(&self) -> String {
        format!("{}?sort=asc&order_by=created_at&", self.notes_url())
    }

    /// <https://docs.gitlab.com/api/notes/#create-new-merge-request-note>
    pub(super) fn new_comment_request(&self, body: &str) -> Sent {
        Sent { method: "POST", url: self.notes_url(), body: Some(json!({ "body": body })) }
    }

    pub(super) async fn create(&self, body: &str) -> Result<Note, Error> {
        let response = self.http.send(&self.new_comment_request(body), CREATE).await?;
        self.parse_note_with_url(response).await
    }

    /// <https://docs.gitlab.com/api/notes/#modify-existing-merge-request-note>
    pub(super) async fn update(&self, id: u64, body: &str) -> Result<Note, Error> {
        self.parse_note_with_url(self.put_note_body(id, body).await?).await
    }

    async fn put_note_body(&self, id: u64, body: &str) -> Result<Response, Error> {
        let url = format!("{}/{id}", self.notes_url());
        self.http.send(&Sent { method: "PUT", url, body: Some(json!({ "body": body })) }, UPDATE).await
    }

    /// Parses a created or updated note and adds a link to it. The link needs the merge request's web URL,
    /// and is omitted if that cannot be fetched.
    async fn parse_note_with_url(&self, response: Response) -> Result<Note, Error> {
        let mut note = self.convert_note(self.http.parse_body(response.body)?);
        let request = self.http.get_json::<MergeRequest>(self.merge_request_url(), READ_MERGE_REQUEST).await;
        let page = request.ok().map(|request| request.web_url).filter(|page| !page.is_empty());
        note.url = page.map(|page| format!("{page}#note_{}", note.id));
        Ok(note)
    }

    /// GitLab cannot hide a note, so this replaces its text with one line. That line has no marker, so later
    /// runs ignore the note.
    pub(super) async fn hide(&self, note: &Note) -> Result<(), Error> {
        self.put_note_body(note.id, OUTDATED).await.map(drop)
    }

    /// <https://docs.gitlab.com/api/merge_requests/#retrieve-a-merge-request>
    pub(super) async fn fetch_merge_request(&self) -> Result<Request, Error> {
        let request: MergeRequest = self.http.get_json(self.merge_request_url(), READ_MERGE_REQUEST).await?;
        Ok(Request {
            number: request.iid,
            author: request.author.username,
            is_fork: request.source_project_id != Some(request.target_project_id),
            // A merge request without commits has no SHA.
            head: request.sha.unwrap_or_default(),
            is_rejected: request.state == "closed",
        })
    }

    /// Returns the current approvals by users with push access. If an approver later requested changes, the result
    /// lists that request after the approval.
    ///
    /// Only newer GitLab versions report `approved_at`. On older ones, we use the time of the approval's
    /// system note.
    /// <https://docs.gitlab.com/api/merge_request_approvals/#retrieve-approval-state-for-a-merge-request>
    /// <https://docs.gitlab.com/api/merge_requests/#list-merge-request-diff-versions>
    pub(super) async fn reviews(&self) -> Result<Vec<Review>, Error> {
        let url = format!("{}/approvals", self.merge_request_url());
        let approvals: Approvals = self.http.get_json(url, READ_MERGE_REQUEST).await?;
        let versions_url = format!("{}/versions?", self.merge_request_url());
        let versions: Vec<Version> = self.http.read_all_pages(&versions_url, READ_MERGE_REQUEST).await?;
        let notes: Vec<NoteOf> = self.http.read_all_pages(&self.sorted_notes_url(), READ_COMMENTS).await?;
        let notes: Vec<NoteOf> = notes.into_iter().filter(|note| note.system).collect();
        let mut reviews = Vec::new();
        for Approver { user, approved_at } in approvals.approved_by {
            if !self.has_push_access(user.id).await? {
                continue;
            }
            let at = approved_at.or_else(|| latest_note_time(&notes, &user, "approved this merge request"));
            let of = at.and_then(|at| head_commit_at(&versions, at));
            let by = user.username.clone();
            let is_bot = self.is_bot(user.id).await?;
            reviews.push(Review { by: by.clone(), is_bot, verdict: Verdict::Approved, of, at });
            let changes_requested_at = latest_note_time(&notes, &user, "requested changes");
            if changes_requested_at > at {
                reviews.push(Review {
                    by,
                    is_bot,
                    verdict: Verdict::ChangesRequested,
                    of: None,
                    at: changes_requested_at,
                });
            }
        }
        Ok(reviews)
    }

    /// <https://docs.gitlab.com/api/members/#retrieve-a-member-including-inherited-and-invited-members>
    async fn has_push_access(&self, user: u64) -> Result<bool, Error> {
        let url = format!("{}/members/all/{user}", self.project);
        let purpose = Purpose { what: "read the permissions of an approver", ..READ_MERGE_REQUEST };
        match self.http.get_json::<Member>(url, purpose).await {
            Err(Error::NotFound { .. }) => Ok(false),
            member => Ok(member?.access_level >= DEVELOPER),
        }
    }

    /// <https://docs.gitlab.com/api/users/>
    async fn is_bot(&self, user: u64) -> Result<bool, Error> {
        let purpose = Purpose { what: "look up an approver", ..READ_MERGE_REQUEST };
        Ok(self.http.get_json::<Profile>(format!("{}/users/{user}", self.api), purpose).await?.bot)
    }

    /// <https://docs.gitlab.com/api/commits/#list-merge-requests-associated-with-a-commit>
    pub(super) async fn find_merge_request_of_commit(&self, commit: &str) -> Result<Option<u64>, Error> {
        let url =
            format!("{}/repository/commits/{}/merge_requests", self.project, encode_path_segment(commit));
        let all: Vec<MergeRequest> = self.http.get_json(url, READ_MERGE_REQUEST).await?;
        let merged: Vec<_> = all.iter().filter(|request| request.state == "merged").collect();
        Ok(if let [only] = merged[..] { Some(only.iid) } else { None })
    }
}

fn is_last_page(headers: &HeaderMap) -> bool {
    let next = headers.get("x-next-page").and_then(|next| next.to_str().ok());
    next.is_none_or(str::is_empty)
}

/// Returns the time of the latest note by `user` with the text `what`, ignoring case.
fn latest_note_time(notes: &[NoteOf], user: &User, what: &str) -> Option<Timestamp> {
    let is_match = |note: &&NoteOf| note.author.id == user.id && note.body.eq_ignore_ascii_case(what);
    notes.iter().filter(is_match).map(|note| note.created_at).max()
}

/// Returns the commit that was the merge request's head just before `at`.
fn head_commit_at(versions: &[Version], at: Timestamp) -> Option<String> {
    let before = versions.iter().filter(|version| version.created_at < at);
    before.max_by_key(|version| version.created_at).map(|version| version.head_commit_sha.clone())
}
