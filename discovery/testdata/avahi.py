"""Browse with Avahi, for interoperability tests.

Usage: avahi.py INTERFACE TYPE

Prints the known services as a JSON line on every change, until stdin is closed.
Each service has Avahi's preferred address and the protocols it was seen on.

Run it under "ip netns exec", whose private mount namespace contains its mounts.
"""

import ctypes
import json
import os
import re
import select
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

BUS = """<!DOCTYPE busconfig PUBLIC "-//freedesktop//DTD D-Bus Bus Configuration 1.0//EN"
 "http://www.freedesktop.org/standards/dbus/1.0/busconfig.dtd">
<busconfig>
  <listen>unix:path={folder}/bus</listen>
  <auth>EXTERNAL</auth>
  <policy context="default">
    <allow send_destination="*" eavesdrop="true"/>
    <allow receive_type="method_call"/>
    <allow receive_type="method_return"/>
    <allow receive_type="error"/>
    <allow receive_type="signal"/>
    <allow own="*"/>
    <allow user="*"/>
  </policy>
</busconfig>
"""

DAEMON = """[server]
host-name=avahi-peer
use-ipv4=yes
use-ipv6=yes
allow-interfaces={interface}
[wide-area]
enable-wide-area=no
[publish]
disable-publishing=yes
[rlimits]
"""


def unescape(text: str) -> str:
    """Decode Avahi's escapes: a backslash before three digits or one character."""
    raw = re.sub(
        rb"\\(\d{3}|.)",
        lambda m: bytes([int(m[1])]) if len(m[1]) == 3 else m[1],
        text.encode(),
    )
    return raw.decode()


def browse(typ: str) -> list[dict[str, Any]] | None:
    known = {}
    try:
        out = subprocess.run(
            ["avahi-browse", "--parsable", "--resolve", "--no-db-lookup", "--terminate", typ],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, timeout=6,
        ).stdout
    except subprocess.TimeoutExpired:  # avahi-browse hangs if a service disappears during resolution
        return None
    for line in out.splitlines():
        fields = line.split(";", 9)
        if fields[0] != "=" or len(fields) < 10:
            continue
        over, name, host = fields[2], unescape(fields[3]), fields[6] + "."
        address, port, txt = fields[7], int(fields[8]), fields[9]
        pairs = dict(p.split("=", 1) for p in re.findall(r'"((?:[^"\\]|\\.)*)"', txt) if "=" in p)
        service = known.setdefault(
            (name, host, port),
            {
                "instance": name,
                "host": host,
                "port": port,
                "addresses": [],
                "txt": {key: unescape(value) for key, value in pairs.items()},
                "over": [],
            },
        )
        service["addresses"] = sorted({*service["addresses"], address})
        service["over"] = sorted({*service["over"], over})
    return [known[key] for key in sorted(known)]


def wait_ready(name: str, process: subprocess.Popen[bytes], condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 30
    while not condition():
        if process.poll() is not None or time.monotonic() > deadline:
            sys.exit(f"{name} did not start: {process.poll()}")
        time.sleep(0.02)


def die_with_parent() -> None:
    """Have the kernel kill the calling process when its parent exits."""
    pr_set_pdeathsig = 1
    ctypes.CDLL(None).prctl(pr_set_pdeathsig, signal.SIGKILL)


def listens(path: str) -> bool:
    """Report whether the socket accepts connections. Its file appears before it does."""
    with socket.socket(socket.AF_UNIX) as s:
        return s.connect_ex(path) == 0


def add_account(folder: str) -> None:
    """Show the daemon the user and group that its package would create."""
    for name, line in (("passwd", "avahi:x:0:0::/run:/bin/false"), ("group", "avahi:x:0:")):
        with open(f"/etc/{name}") as original, open(f"{folder}/{name}", "w") as copy:
            print(original.read().rstrip(), line, sep="\n", file=copy)
        subprocess.run(["mount", "--bind", f"{folder}/{name}", f"/etc/{name}"], check=True)


def main() -> None:
    interface, typ = sys.argv[1:]
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run"], check=True)
    os.mkdir("/run/avahi-daemon")
    with tempfile.TemporaryDirectory() as folder:
        add_account(folder)
        for name, text in (("bus.conf", BUS), ("avahi.conf", DAEMON)):
            with open(os.path.join(folder, name), "w") as f:
                f.write(text.format(folder=folder, interface=interface))
        os.environ["DBUS_SYSTEM_BUS_ADDRESS"] = f"unix:path={folder}/bus"
        bus = subprocess.Popen(["dbus-daemon", f"--config-file={folder}/bus.conf", "--nofork", "--nopidfile"], stderr=subprocess.DEVNULL, preexec_fn=die_with_parent)
        try:
            wait_ready("the bus", bus, lambda: listens(f"{folder}/bus"))
            daemon = subprocess.Popen(
                ["avahi-daemon", "-f", f"{folder}/avahi.conf", "--no-drop-root", "--no-chroot", "--no-rlimits", "--no-proc-title"],
                preexec_fn=die_with_parent,
            )
            try:
                wait_ready("avahi", daemon, lambda: subprocess.run(["avahi-browse", "--all", "--terminate"], capture_output=True).returncode == 0)
                last = None
                while not select.select([sys.stdin], [], [], 0.2)[0]:
                    known = browse(typ)
                    if known is not None and known != last:
                        print(json.dumps(known), flush=True)
                        last = known
            finally:
                daemon.terminate()
                daemon.wait()
        finally:
            bus.terminate()
            bus.wait()


main()
