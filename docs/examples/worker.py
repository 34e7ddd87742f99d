#!/usr/bin/env python3
"""Process the runs of rules whose action is "worker".

    worker.py http://127.0.0.1:2451 kitchen

The worker claims a run, sends heartbeats while it works, and reports the result.
If it dies, another worker resumes from the last checkpoint. Start any number of
workers: only one holds a run at a time.

Under another account than the relay's, set HEARTH_KEY to an access key.
"""

import http.client
import json
import os
import re
import sys
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable

LEASE = 30.0  # seconds until the relay abandons a silent worker
MAX_BACKOFF = 5.0  # seconds between attempts to reach the relay


def process(work: dict, save: Callable[[str, object], None]) -> dict:
    """Process a run and return its output. Put your own work here.

    This example notes each matched event and saves a checkpoint. A step repeats
    if the worker dies before the checkpoint; pass work["idempotency_key"] to
    other services so that they can detect that.
    """
    notes = work["checkpoint"] or []
    for event in work["events"][len(notes) :]:
        notes.append(f"{event['event']['type']} at {event['ts']}")
        save(f"noted {event['id']}", notes)
    return {"notes": notes}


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


class Refused(Exception):
    """A permanent refusal, usually because the lease was lost."""


class Relay:
    def __init__(self, url: str, stream: str) -> None:
        self.stream = f"{url}/reflex/v1/streams/{stream}"
        self.headers = request_headers(url)

    def post(self, path: str, **body: object) -> dict | None:
        """Send a request, with retries, and return the response."""
        request = urllib.request.Request(
            f"{self.stream}/{path}",
            json.dumps(body).encode(),
            self.headers,
        )
        pause = 0.1
        while True:
            try:
                with urllib.request.urlopen(request, timeout=90) as response:
                    return json.load(response) if response.status == 200 else None
            except urllib.error.HTTPError as refused:
                # Only 429 and 5xx are temporary.
                if refused.code != 429 and refused.code < 500:
                    raise Refused(refused.read().decode()) from None
            except (OSError, ValueError, http.client.HTTPException):
                pass  # unreachable, or the response was cut off
            time.sleep(pause)
            pause = min(2 * pause, MAX_BACKOFF)


def serve(relay: Relay, work: dict) -> None:
    """Process a run and report its progress and result."""
    run, epoch = f"runs/{work['run']['id']}", work["epoch"]
    done = threading.Event()

    def beat() -> None:
        while not done.wait(LEASE / 3):
            try:
                relay.post(f"{run}/heartbeat", epoch=epoch)
            except Refused:
                return  # the next checkpoint fails too

    def save(step: str, state: object) -> None:
        relay.post(f"{run}/checkpoint", epoch=epoch, step=step, state=state)

    threading.Thread(target=beat, daemon=True).start()
    try:
        try:
            output = process(work, save)
        except Refused:
            raise
        except Exception as error:  # the rule's retry policy applies
            relay.post(f"{run}/fail", epoch=epoch, error=f"{error!r:.1000}")
        else:
            relay.post(f"{run}/complete", epoch=epoch, output=output)
        print(run, flush=True)
    except Refused as error:
        print(f"{run} abandoned: {error}", file=sys.stderr)
    finally:
        done.set()


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(f"usage: {sys.argv[0]} RELAY STREAM")
    relay = Relay(*sys.argv[1:])
    while True:
        try:
            work = relay.post("claims", worker="worker.py", wait=50, lease=LEASE)
        except Refused as error:
            sys.exit(f"refused: {error}")
        if work:
            serve(relay, work)


if __name__ == "__main__":
    main()
