"""A GitHub API with one approved pull request, for timing `comment` and `approved`."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qs, urlsplit

HEAD = "1" * 40
BOT = {"login": "bot"}
COMMENTED_AT = "2026-01-01T00:00:00Z"
REVIEW = {"user": {"login": "reviewer"}, "state": "APPROVED", "commit_id": HEAD, "submitted_at": "2026-01-02T00:00:00Z"}
BRANCH = {"sha": HEAD, "repo": {"id": 1}}
PULL_REQUEST = {"number": 1, "state": "open", "user": {"login": "author"}, "head": BRANCH, "base": BRANCH}
PAGE = 100

comments: list[dict[str, Any]] = []


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        url = urlsplit(self.path)
        if url.path.endswith("/comments"):
            end = PAGE * int(parse_qs(url.query)["page"][0])
            self.reply(comments[end - PAGE : end], has_next_page=end < len(comments))
        elif url.path.endswith("/reviews"):
            self.reply([REVIEW])
        elif url.path.endswith("/permission"):
            self.reply({"permission": "write"})
        else:
            self.reply(PULL_REQUEST)

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["content-length"])))
        if self.path == "/graphql":
            nodes = [{"id": node, "isMinimized": False, "author": BOT} for node in request["variables"].get("ids", [])]
            self.reply({"data": {"viewer": BOT, "nodes": nodes}})
            return
        number = len(comments) + 1
        times = {"created_at": COMMENTED_AT, "updated_at": COMMENTED_AT}
        comments.append({"id": number, "node_id": str(number), "user": BOT, "html_url": "", **times, **request})
        self.reply(comments[-1])

    def reply(self, body: object, has_next_page: bool = False) -> None:
        self.send_response(200)
        if has_next_page:
            self.send_header("link", '<>; rel="next"')
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, format: str, *arguments: object) -> None:
        pass


def start() -> dict[str, str]:
    """Starts the server, and returns the environment variables that point the tool at it."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{server.server_port}"
    return {"GITHUB_API_URL": url, "GITHUB_GRAPHQL_URL": f"{url}/graphql", "GITHUB_TOKEN": "bench"}
