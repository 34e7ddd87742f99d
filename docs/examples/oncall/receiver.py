#!/usr/bin/env python3
"""Receive on-call pages and print them.

    receiver.py [PORT [FAILURES]]

The first FAILURES requests (default 2) get a 503, to demonstrate retries. The
relay also retries when a response is lost, so the receiver deduplicates pages
by their Idempotency-Key.
"""

import json
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Receiver(BaseHTTPRequestHandler):
    failures = 2
    seen: set[str] = set()

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        key = self.headers["Idempotency-Key"]
        if Receiver.failures > 0:
            Receiver.failures -= 1
            print("refused", key, flush=True)
            return self.respond(503, "restarting")
        if key not in Receiver.seen:
            Receiver.seen.add(key)
            print("page", key, json.loads(body)["text"], flush=True)
        self.respond(200, "paged")

    def respond(self, status: int, text: str) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_: object) -> None:
        pass  # do_POST prints its own log


def main() -> None:
    port = int(sys.argv[1]) if len(sys.argv) > 1 else 18099
    if len(sys.argv) > 2:
        Receiver.failures = int(sys.argv[2])
    server = ThreadingHTTPServer(("127.0.0.1", port), Receiver)
    print("listening on port", server.server_port, flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main()
