#!/usr/bin/env python3
"""Publish JSON lines from standard input as events.

    sensors | publish.py http://127.0.0.1:2451 kitchen

Each line is an event: an object with a "type". Each event gets an id and is
retried with that id until the relay responds. The relay ignores duplicate ids,
so every event is stored once and in order, even across outages.

Under another account than the relay's, set HEARTH_KEY to an access key.
"""

import http.client
import json
import os
import re
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
import uuid

MAX_BACKOFF = 5.0  # seconds between attempts


def request_headers(url: str) -> dict[str, str]:
    """Return the headers for the relay at url, with the key in HEARTH_KEY, if any."""
    headers = {"Content-Type": "application/json"}
    key = os.environ.get("HEARTH_KEY", "").strip()
    if not key:
        return headers
    if not re.fullmatch(r"efema_[0-9a-f]{64}", key):
        sys.exit('HEARTH_KEY is not an access key: create one with "hearth keys add"')
    relay = urllib.parse.urlsplit(url)
    local = relay.hostname in ("127.0.0.1", "::1", "localhost")
    if relay.scheme != "https" and not local:
        sys.exit("an access key needs https://, except on this computer")
    return headers | {"Authorization": f"Bearer {key}"}


def publish(url: str, event: dict, event_id: str) -> dict:
    """Publish one event, with retries, and return the result."""
    body = json.dumps({"id": event_id, "event": event}).encode()
    request = urllib.request.Request(url, body, request_headers(url))
    pause = 0.1
    while True:
        try:
            with urllib.request.urlopen(request, timeout=30) as response:
                return json.load(response)[0]
        except urllib.error.HTTPError as refused:
            # Only 429 and 5xx are temporary.
            if refused.code != 429 and refused.code < 500:
                sys.exit(f"refused: {refused.read().decode()}")
        except (OSError, json.JSONDecodeError, http.client.HTTPException):
            pass  # unreachable, or the response was cut off
        time.sleep(pause)
        pause = min(2 * pause, MAX_BACKOFF)


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(f"usage: {sys.argv[0]} RELAY STREAM < EVENTS")
    url = f"{sys.argv[1]}/reflex/v1/streams/{sys.argv[2]}/events"
    for line in sys.stdin:
        published = publish(url, json.loads(line), str(uuid.uuid4()))
        print(published["seq"], flush=True)


if __name__ == "__main__":
    main()
