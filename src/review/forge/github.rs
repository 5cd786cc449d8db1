//! The GitHub client. It uses REST for comments, pull requests and reviews. It uses GraphQL to identify the
//! token's user, to hide comments, and to see whether a comment is hidden and who edited it.
//!
//! `GET /user` rejects workflow and app tokens, whereas GraphQL's `viewer` accepts every kind. `viewer` also
//! reports an app as `name[bot]`, which matches the comment authors returned by REST.
//! <https://docs.github.com/en/graphql/reference/queries#viewer>

use std::collections::BTreeMap;

use http::{HeaderMap, HeaderValue};
use jiff::Timestamp;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{
    Error, RetryBudget, Sent, Token,
    http::{Http, PAGE, Purpose, Retry, encode_path_segment},
};
use crate::review::comment::{Marker, Note, Request, Review, Verdict};

const READ_COMMENTS: Purpose = Purpose {
    what: "read the comments of the pull request",
    right: "`pull-requests: read`",
    retry: Retry::Safe,
};
const READ_PULL: Purpose =
    Purpose { what: "read the pull request", right: "`pull-requests: read`", retry: Retry::Safe };
const CREATE: Purpose = Purpose {
    what: "comment on the pull request",
    right: "`pull-requests: write` (under `permissions` of the job)",
    retry: Retry::Unsafe,
};
const UPDATE: Purpose = Purpose { what: "edit the comment", retry: Retry::Safe, ..CREATE };
const HIDE: Purpose = Purpose { what: "hide the comment", retry: Retry::Safe, ..CREATE };
const READ_PERMISSION: Purpose =
    Purpose { what: "read the permissions of a reviewer", right: "`metadata: read`", retry: Retry::Safe };
const READ_COMMIT_PULLS: Purpose = Purpose {
    what: "read the pull requests of the commit",
    right: "`pull-requests: read` and `contents: read`",
    retry: Retry::Safe,
};

/// A client for one GitHub pull request.
#[derive(Debug)]
pub struct GitHub {
    http: Http,
    graphql: String,
    /// The URL of the repository in the REST API.
    repository: String,
    pub(super) number: u64,
}

#[derive(Deserialize)]
struct User {
    login: String,
}

#[derive(Deserialize)]
struct Comment {
    id: u64,
    node_id: String,
    user: Option<User>,
    body: Option<String>,
    created_at: Timestamp,
    updated_at: Timestamp,
    html_url: String,
}

/// The properties of a comment that are only available through GraphQL.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Beyond {
    id: String,
    is_minimized: bool,
    author: Option<User>,
    editor: Option<User>,
}

/// The head or base of a pull request.
#[derive(Deserialize)]
struct Side {
    sha: String,
    #[serde(rename = "ref")]
    branch: Option<String>,
    repo: Option<Repository>,
}

#[derive(Deserialize)]
struct Repository {
    id: u64,
}

#[derive(Deserialize)]
struct Pull {
    number: u64,
    state: String,
    user: Option<User>,
    head: Side,
    base: Side,
    merged_at: Option<Timestamp>,
    merge_commit_sha: Option<String>,
}

/// A review as returned by the REST API.
#[derive(Deserialize)]
struct ReviewOf {
    user: Option<User>,
    state: String,
    commit_id: Option<String>,
    submitted_at: Option<Timestamp>,
}

/// A file changed by a pull request.
#[derive(Deserialize)]
struct Changed {
    filename: String,
}

/// A user's permission level in the repository.
#[derive(Deserialize)]
struct Level {
    permission: String,
}

impl GitHub {
    /// Creates a client for pull request `number`. `repository` has the form `owner/name`.
    ///
    /// # Errors
    ///
    /// Fails if `api` is not a valid URL, or if the HTTP client cannot be created.
    pub fn new(
        (api, graphql): (&str, &str),
        (repository, number): (&str, u64),
        token: Option<&Token>,
        retry_budget: RetryBudget,
    ) -> Result<Self, Error> {
        let mut headers = vec![
            ("accept", HeaderValue::from_static("application/vnd.github+json")),
            ("x-github-api-version", HeaderValue::from_static("2022-11-28")),
        ];
        headers.extend(token.map(|token| ("authorization", token.bearer_header_value())));
        let http = Http::new(api, &headers, is_last_page, retry_budget)?;
        let repository = format!("{}/repos/{repository}", api.trim_end_matches('/'));
        Ok(GitHub { http, graphql: graphql.trim_end_matches('/').to_owned(), repository, number })
    }

    /// <https://docs.github.com/en/graphql/reference/objects#user>
    pub(super) async fn fetch_token_user(&self) -> Result<String, Error> {
        let purpose = Purpose { what: "look up the user of the token", ..READ_COMMENTS };
        let data = self.send_graphql_query("query { viewer { login } }", json!({}), purpose).await?;
        let user: User = self.http.parse_body(data["viewer"].clone())?;
        Ok(user.login)
    }

    /// Returns the comments by `me` that begin with a marker. Only those are looked up in GraphQL.
    /// <https://docs.github.com/en/rest/issues/comments#list-issue-comments>
    pub(super) async fn fetch_own_comments(&self, me: &str) -> Result<Vec<Note>, Error> {
        let all: Vec<Comment> =
            self.http.read_all_pages(&format!("{}?", self.comments_url()), READ_COMMENTS).await?;
        let is_mine = |comment: &Comment| comment.user.as_ref().is_some_and(|user| user.login == me);
        let is_marked = |comment: &Comment| comment.body.as_deref().and_then(Marker::read).is_some();
        let mut notes: Vec<Note> = all
            .into_iter()
            .filter(|comment| is_mine(comment) && is_marked(comment))
            .map(comment_to_note)
            .collect();
        for batch in notes.chunks_mut(PAGE) {
            self.fetch_hidden_and_edited_flags(batch).await?;
        }
        Ok(notes)
    }

    /// Fills in `is_hidden` and `is_edited_by_another`. Anyone with write access can edit any comment.
    ///
    /// We compare the editor with GraphQL's `author` rather than REST's, because GraphQL omits an app's
    /// `[bot]` suffix here.
    /// <https://docs.github.com/en/graphql/reference/objects#issuecomment>
    async fn fetch_hidden_and_edited_flags(&self, notes: &mut [Note]) -> Result<(), Error> {
        let ids: Vec<&str> = notes.iter().filter_map(|note| note.node.as_deref()).collect();
        let query = "query($ids: [ID!]!) { nodes(ids: $ids) { ... on IssueComment \
                     { id isMinimized author { login } editor { login } } } }";
        let data = self.send_graphql_query(query, json!({ "ids": ids }), READ_COMMENTS).await?;
        let found: Vec<Option<Beyond>> = self.http.parse_body(data["nodes"].clone())?;
        let found: Vec<Beyond> = found.into_iter().flatten().collect();
        for note in notes {
            let node = found.iter().find(|node| Some(&node.id) == note.node.as_ref());
            let node = node.ok_or_else(|| {
                self.http.unexpected_response_error("a comment is missing from the GraphQL result")
            })?;
            note.is_hidden = node.is_minimized;
            let author = node.author.as_ref().map(|author| &author.login);
            note.is_edited_by_another =
                node.editor.as_ref().is_some_and(|editor| Some(&editor.login) != author);
        }
        Ok(())
    }

    fn comments_url(&self) -> String {
        format!("{}/issues/{}/comments", self.repository, self.number)
    }

    /// <https://docs.github.com/en/rest/issues/comments#create-an-issue-comment>
    pub(super) fn new_comment_request(&self, body: &str) -> Sent {
        Sent { method: "POST", url: self.comments_url(), body: Some(json!({ "body": body })) }
    }

    pub(super) async fn create(&self, body: &str) -> Result<Note, Error> {
        let response = self.http.send(&self.new_comment_request(body), CREATE).await?;
        self.http.parse_body(response.body).map(comment_to_note)
    }

    /// <https://docs.github.com/en/rest/issues/comments#update-an-issue-comment>
    pub(super) async fn update(&self, id: u64, body: &str) -> Result<Note, Error> {
        let url = format!("{}/issues/comments/{id}", self.repository);
        let sent = Sent { method: "PATCH", url, body: Some(json!({ "body": body })) };
        self.http.parse_body(self.http.send(&sent, UPDATE).await?.body).map(comment_to_note)
    }

    /// <https://docs.github.com/en/graphql/reference/mutations#minimizecomment>
    pub(super) async fn hide(&self, note: &Note) -> Result<(), Error> {
        let query = "mutation($id: ID!) { minimizeComment(input: { subjectId: $id, classifier: OUTDATED }) \
                     { minimizedComment { isMinimized } } }";
        self.send_graphql_query(query, json!({ "id": note.node }), HIDE).await.map(|_| ())
    }

    /// <https://docs.github.com/en/rest/pulls/pulls#get-a-pull-request>
    pub(super) async fn fetch_pull_request(&self) -> Result<Request, Error> {
        let url = format!("{}/pulls/{}", self.repository, self.number);
        let pull: Pull = self.http.get_json(url, READ_PULL).await?;
        let id = |side: &Side| side.repo.as_ref().map(|repository| repository.id);
        Ok(Request {
            number: pull.number,
            author: login_or_ghost(pull.user),
            // The head repository is null if the fork was deleted.
            is_fork: id(&pull.head) != id(&pull.base),
            head: pull.head.sha,
            is_rejected: pull.state == "closed" && pull.merged_at.is_none(),
        })
    }

    /// Returns the reviews by users with write access. Read access is enough to submit a review, so we look up each
    /// reviewer's permission. We cannot use `author_association`, because it shows a user with a private organization
    /// membership as an outsider.
    /// <https://docs.github.com/en/rest/pulls/reviews#list-reviews-for-a-pull-request>
    pub(super) async fn reviews(&self) -> Result<Vec<Review>, Error> {
        let url = format!("{}/pulls/{}/reviews", self.repository, self.number);
        let all: Vec<ReviewOf> = self.http.read_all_pages(&format!("{url}?"), READ_PULL).await?;
        let mut reviews = Vec::new();
        let mut write_access = BTreeMap::new();
        for review in all {
            let verdict = match review.state.as_str() {
                "APPROVED" => Verdict::Approved,
                "CHANGES_REQUESTED" => Verdict::ChangesRequested,
                "DISMISSED" => Verdict::Withdrawn,
                _ => continue,
            };
            let by = login_or_ghost(review.user);
            let can_write = match write_access.get(&by) {
                Some(can_write) => *can_write,
                None => self.has_write_access(&by).await?,
            };
            write_access.insert(by.clone(), can_write);
            if can_write {
                let is_bot = by.ends_with("[bot]");
                reviews.push(Review { by, is_bot, verdict, of: review.commit_id, at: review.submitted_at });
            }
        }
        Ok(reviews)
    }

    /// <https://docs.github.com/en/rest/collaborators/collaborators#get-repository-permissions-for-a-user>
    async fn has_write_access(&self, user: &str) -> Result<bool, Error> {
        let url = format!("{}/collaborators/{}/permission", self.repository, encode_path_segment(user));
        match self.http.get_json::<Level>(url, READ_PERMISSION).await {
            Err(Error::NotFound { .. }) => Ok(false),
            level => Ok(matches!(level?.permission.as_str(), "admin" | "write")),
        }
    }

    /// Returns the pull request whose merge commit is `commit`, if there is exactly one. `into` restricts the
    /// search to one base branch.
    /// <https://docs.github.com/en/rest/commits/commits#list-pull-requests-associated-with-a-commit>
    pub(super) async fn find_merged_pull_request(
        &self,
        commit: &str,
        into: Option<&str>,
    ) -> Result<Option<u64>, Error> {
        let url = format!("{}/commits/{}/pulls", self.repository, encode_path_segment(commit));
        let all: Vec<Pull> = self.http.read_all_pages(&format!("{url}?"), READ_COMMIT_PULLS).await?;
        let merged = all
            .iter()
            .filter(|pull| pull.merged_at.is_some() && pull.merge_commit_sha.as_deref() == Some(commit))
            .filter(|pull| into.is_none() || pull.base.branch.as_deref() == into);
        let [only] = merged.collect::<Vec<_>>()[..] else { return Ok(None) };
        Ok(Some(only.number))
    }

    /// <https://docs.github.com/en/rest/pulls/pulls#list-pull-requests-files>
    pub(super) async fn fetch_changed_files(&self, number: u64) -> Result<Vec<String>, Error> {
        let url = format!("{}/pulls/{number}/files?", self.repository);
        let all: Vec<Changed> = self.http.read_all_pages(&url, READ_PULL).await?;
        Ok(all.into_iter().map(|file| file.filename).collect())
    }

    /// Sends a GraphQL query and returns its `data`. GraphQL reports failures as HTTP 200 with an `errors` field.
    async fn send_graphql_query(
        &self,
        query: &str,
        variables: Value,
        purpose: Purpose,
    ) -> Result<Value, Error> {
        let body = Some(json!({ "query": query, "variables": variables }));
        let sent = Sent { method: "POST", url: self.graphql.clone(), body };
        let mut response = self.http.send(&sent, purpose).await?.body;
        let Some(error) = response["errors"].get(0) else { return Ok(response["data"].take()) };
        let Purpose { what, right, .. } = purpose;
        let message = error["message"].as_str().unwrap_or("no reason given").to_owned();
        Err(match error["type"].as_str() {
            Some("FORBIDDEN") => Error::Forbidden { what, message, right },
            Some("NOT_FOUND") => Error::NotFound { what, url: message },
            _ => Error::Refused { what, message },
        })
    }
}

fn comment_to_note(comment: Comment) -> Note {
    Note {
        id: comment.id,
        node: Some(comment.node_id),
        author: login_or_ghost(comment.user),
        is_edited_by_another: false,
        body: comment.body.unwrap_or_default(),
        created_at: comment.created_at,
        updated_at: comment.updated_at,
        is_hidden: false,
        url: Some(comment.html_url),
    }
}

/// Returns the user's login. The API returns null for a deleted user, whom GitHub displays as `ghost`.
fn login_or_ghost(user: Option<User>) -> String {
    user.map_or_else(|| "ghost".to_owned(), |user| user.login)
}

fn is_last_page(headers: &HeaderMap) -> bool {
    let links = headers.get("link").and_then(|value| value.to_str().ok()).unwrap_or_default();
    !links.split(',').any(|link| link.contains("rel=\"next\""))
}
