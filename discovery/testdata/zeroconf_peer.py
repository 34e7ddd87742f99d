"""An mDNS peer based on python-zeroconf, for interoperability tests.

watch ADDRESSES TYPE              print the known services as a JSON line on every change
announce ADDRESSES TYPE NAME TTL  announce a service until stdin is closed, then send a goodbye
resolve ADDRESSES HOST            print the addresses of a host

ADDRESSES is a comma-separated list of local addresses. TTL is in seconds.
"""

import json
import socket
import sys
import threading

from zeroconf import AddressResolver, IPVersion, ServiceBrowser, ServiceInfo, Zeroconf


def watch(zc: Zeroconf, typ: str) -> None:
    known = {}  # by full name; None until resolved
    changed = set()
    condition = threading.Condition()

    def report() -> None:
        resolved = [s for s in known.values() if s]
        print(json.dumps(sorted(resolved, key=lambda s: s["instance"])), flush=True)

    class Listener:
        """Only records changes, because resolving a removed service blocks for seconds."""

        def add_service(self, zc: Zeroconf, typ: str, name: str) -> None:
            with condition:
                known.setdefault(name)
                changed.add(name)
                condition.notify()

        update_service = add_service

        def remove_service(self, zc: Zeroconf, typ: str, name: str) -> None:
            with condition:
                known.pop(name, None)
                report()

    def resolve_changed() -> None:
        while True:
            with condition:
                # ServiceBrowser does not report when one of two cached records expires, so poll every second.
                if not condition.wait_for(lambda: changed, timeout=1):
                    changed.update(known)
                    continue
                name = changed.pop()
                if name not in known:
                    continue
            info = zc.get_service_info(typ, name, timeout=1000)
            with condition:
                if name not in known:
                    continue
                if info is None:
                    changed.add(name)
                    continue
                now = {
                    "instance": name.removesuffix("." + typ),
                    "host": info.server,
                    "port": info.port,
                    "addresses": sorted(info.parsed_addresses()),
                    "txt": {k.decode(): (v or b"").decode() for k, v in info.properties.items()},
                }
                if known[name] != now:
                    known[name] = now
                    report()

    report()
    threading.Thread(target=resolve_changed, daemon=True).start()
    ServiceBrowser(zc, typ, Listener())
    sys.stdin.read()


def announce(zc: Zeroconf, typ: str, addresses: list[str], name: str, ttl: int) -> None:
    info = ServiceInfo(
        typ,
        f"{name}.{typ}",
        port=2451,
        addresses=[socket.inet_pton(socket.AF_INET6 if ":" in a else socket.AF_INET, a) for a in addresses],
        properties={"v": "1", "name": name},
        server="peer.local.",
        host_ttl=ttl,
    )
    zc.register_service(info)
    print("[]", flush=True)
    sys.stdin.read()


def resolve(zc: Zeroconf, host: str) -> None:
    resolver = AddressResolver(host)
    resolver.request(zc, 5000)
    print(json.dumps([{"host": host, "addresses": sorted(resolver.parsed_addresses())}]), flush=True)


def main() -> None:
    command, addresses, *rest = sys.argv[1:]
    addresses = addresses.split(",")
    families = {":" in a for a in addresses}
    version = IPVersion.All if len(families) > 1 else IPVersion.V6Only if True in families else IPVersion.V4Only
    zc = Zeroconf(interfaces=addresses, ip_version=version)
    try:
        if command == "watch":
            watch(zc, rest[0])
        elif command == "announce":
            announce(zc, rest[0], addresses, rest[1], int(rest[2]))
        else:
            resolve(zc, rest[0])
    finally:
        zc.close()


main()
