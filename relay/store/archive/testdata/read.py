"""Verify archives against docs/protocol/archive.md, independently of the Go code.

Prints one JSON line per file: its intact streams and those that lost a pack, or the reason it is invalid.
"""

import hashlib
import io
import json
import re
import struct
import sys
from collections.abc import Iterator
from compression import zstd
from pathlib import Path
from typing import Any

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305


class FormatError(Exception):
    pass


def require(condition: object, reason: str) -> None:
    if not condition:
        raise FormatError(reason)


class Reader:
    """A cursor over a byte string."""

    def __init__(self, data: bytes) -> None:
        self.data, self.at = data, 0

    def take(self, n: int) -> bytes:
        require(self.at + n <= len(self.data), "unexpected end of data")
        self.at += n
        return self.data[self.at - n:self.at]

    def left(self) -> int:
        return len(self.data) - self.at

    def number(self, n: int) -> int:
        return int.from_bytes(self.take(n), "big")

    def head(self, major: int) -> int:
        """Read a shortest-form CBOR head and return its argument."""
        first = self.number(1)
        require(first >> 5 == major, "wrong CBOR type")
        info = first & 31
        if info < 24:
            return info
        require(info <= 27, "invalid head length")
        size = 1 << (info - 24)
        n = self.number(size)
        require(n >= (24 if size == 1 else 1 << (4 * size)), "non-canonical head")
        return n


def entry(b: Reader) -> tuple[int, int, bytes, bytes, bool]:
    keys = b.head(5)
    require(keys in (4, 5), "expected an entry")
    require(b.take(1) == b"\0", "missing position")
    seq = b.head(0)
    require(b.take(1) == b"\1", "missing epoch")
    epoch = b.head(0)
    require(epoch < 1 << 32, "epoch out of range")
    require(b.take(1) == b"\2", "missing link")
    link = b.take(b.head(2))
    require(b.take(1) == b"\3", "missing data")
    data = b.take(b.head(2))
    require(keys == 4 or b.take(2) == b"\4\xf5", "invalid ends_batch")
    return seq, epoch, link, data, keys == 5


def pairs(members: list[tuple[str, Any]]) -> dict[str, Any]:
    names = [name for name, _ in members]
    require(len(set(names)) == len(names), "duplicate key")
    return dict(members)


MEMBERS = ["seq", "id", "ts", "stream_id", "actor", "causation", "correlation_id", "event"]


def envelope(data: bytes) -> dict[str, Any]:
    """Parse an event envelope and check that it is canonical."""
    text = data.decode()
    e = json.loads(text, object_pairs_hook=pairs)
    require(type(e) is dict and list(e) == MEMBERS, "wrong envelope members")
    outside = re.sub(r'"(?:[^"\\]|\\.)*"', "", text)
    require(not re.search(r"\s", outside), "whitespace in envelope")
    require(re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{6})?Z", e["ts"]) and not e["ts"].endswith(".000000Z"), "invalid time")
    for key in ("id", "correlation_id"):
        require(type(e[key]) is str and 1 <= len(e[key].encode()) <= 256 and "\0" not in e[key], "invalid id")
    require(type(e["actor"]) is dict and (e["causation"] is None or type(e["causation"]) is dict), "invalid origin")
    require(type(e["event"]) is dict and list(e["event"])[:1] == ["type"] and type(e["event"]["type"]) is str, "invalid event")
    return e


MAX_COPY = 16 << 20


class Pack:
    def __init__(self, record: bytes) -> None:
        b = Reader(record)
        self.end: tuple[int, int, bytes, int] = struct.unpack(">QI32sQ", b.take(52))
        self.size = b.number(4)
        self.key = b.take(32)
        self.ids = [b.take(32).hex(), b.take(32).hex()]
        self.rest = b.take(b.left())
        require(self.size == MAX_COPY or self.size < MAX_COPY and not self.rest, "invalid pack size")

    def content(self, folder: Path) -> bytes | None:
        """Decrypt the first intact copy in a stream's folder. Return None if both are lost."""
        for number, copy_id in enumerate(self.ids):
            try:
                copy = (folder / copy_id[:2] / copy_id).read_bytes()
            except OSError:
                continue
            if hashlib.sha256(copy).hexdigest() == copy_id:
                require(len(copy) == self.size, "wrong size of a copy")
                return ChaCha20Poly1305(self.key).decrypt(number.to_bytes(12), copy, None) + self.rest
        return None


class Stream:
    def __init__(self, record: bytes) -> None:
        self.record = json.loads(record)
        identity = bytes.fromhex(self.record["identity"])
        require(len(identity) == 16, "invalid identity")
        self.link = hashlib.sha256(b"efema/chain/v1/genesis" + identity).digest()
        self.seq = self.epoch = self.bytes = 0
        self.time = ""
        self.batch_ended = True
        self.last_blob = b""
        self.packed = 0  # the last position in a pack
        self.lost = False

    def unpack(self, packs: list[Pack], beside: Path) -> None:
        name = "{space}/{name}/{identity}".format_map(self.record)
        folder = beside / "backup-blobs" / hashlib.sha256(name.encode()).hexdigest()[:32]
        for pack in packs:
            content = pack.content(folder)
            if content is None:
                self.lost = True
                return
            block = expand(content)
            while block.left():
                kind, body = record(block)
                require(kind == "L", "misplaced record in a pack")
                self.segment(body, bare=True)
            require((self.seq, self.epoch, self.link, self.bytes) == pack.end, "entries do not match the pack record")
            self.packed = self.seq

    def blob(self, record: bytes) -> None:
        b = Reader(record)
        blob_id = b.take(32)
        size, stored, embedded = struct.unpack(">QQB", b.take(17))
        content = b.take(b.left())
        require(self.record.get("blobs") and self.record["kind"] == "entries" and (self.lost or self.seq == self.packed), "misplaced blob")
        require(blob_id > self.last_blob and size <= 16 << 20 and stored < 253402300800000, "invalid blob header")
        if embedded == 1:
            require(len(content) == size and hashlib.sha256(content).digest() == blob_id, "wrong blob content")
        elif embedded == 2:
            require(32 < len(content) <= 32 + (16 << 20) and hashlib.sha256(content[32:]).digest() == content[:32], "wrong damaged content")
        else:
            require(embedded == 0 and not content, "unexpected blob content")
        self.last_blob = blob_id

    def segment(self, record: bytes, bare: bool) -> None:
        if self.lost:
            return
        b = Reader(record)
        first, count, size, written = struct.unpack(">QQQQ", b.take(32))
        require(first == self.seq + 1 and count > 0 and written < 253402300800000, "invalid segment header")
        b.take(b.number(1)).decode()
        before = self.bytes
        while b.left():
            seq, epoch, link, data, ends = entry(b)
            require(seq == self.seq + 1, "wrong position")
            require(epoch == self.epoch or epoch > self.epoch and self.batch_ended, "wrong epoch")
            head = struct.pack(">QIQ", seq, epoch, len(data))
            computed = hashlib.sha256(self.link + head + data).digest()
            require(link == (bytes(32) if bare else computed), "wrong link")
            self.seq, self.epoch, self.link, self.batch_ended = seq, epoch, computed, ends
            if self.record["kind"] == "events":
                self.event(envelope(data))
            self.bytes += len(data)
        require(self.seq == first + count - 1 and self.bytes == before + size, "wrong segment counts")

    def event(self, e: dict[str, Any]) -> None:
        time = e["ts"].replace("Z", "" if "." in e["ts"] else ".000000")
        require(e["seq"] == self.seq and self.epoch == 0, "wrong event position or epoch")
        require(e["stream_id"] == self.record["name"], "wrong stream_id")
        require(time >= self.time, "decreasing timestamp")
        self.time = time

    def end(self) -> None:
        if self.lost:
            return
        got = {"head": self.seq, "epoch": self.epoch, "link": self.link.hex(), "bytes": self.bytes}
        require(self.batch_ended and self.seq > 0 and all(self.record[k] == v for k, v in got.items()), "entries do not match the stream record")


PER_SPACE = {"rule", "schedule"}
AUTOMATION = PER_SPACE | {"evaluated", "progress", "state", "run", "letter"}


MAX_BODY = 16842752


def record(b: Reader) -> tuple[str, bytes]:
    kind, size = b.take(1).decode(), b.number(4)
    require(size <= MAX_BODY, "record too large")
    return kind, b.take(size)


def expand(block: bytes) -> Reader:
    size = Reader(block).number(4)
    require(0 < size <= min(5 + MAX_BODY, 100 * len(block)), "block expands too much")
    frames = zstd.ZstdFile(io.BytesIO(block[4:]))
    content = frames.read(size + 1)
    require(len(content) == size, "wrong block size")
    return Reader(content)


def records(b: Reader, version: int) -> Iterator[tuple[str, bytes]]:
    """Yield the records of a file, and those of a block in its place."""
    while True:
        kind, body = record(b)
        if kind != "Z" or version < 4:
            yield kind, body
            continue
        block = expand(body)
        while block.left():
            kind, body = record(block)
            require(kind not in "MZE", "misplaced record")
            yield kind, body


def read(path: Path) -> dict[str, Any]:
    data = path.read_bytes()
    b = Reader(data)
    require(re.fullmatch(b"HEARTH-ARCHIVE[\1-\5]\n", b.take(16)), "invalid archive")
    version = data[14]
    known = {1: "MFSR", 2: "MFTCSRA", 3: "MFTCSBRA", 4: "MFTCSBRLA", 5: "MFTCPSBRLA"}[version]
    streams: list[Stream] = []
    packs: list[Pack] = []
    types: set[tuple[str, str]] = set()
    kinds, spaces = "", False
    for kind, body in records(b, version):
        require(not packs or kind in "PS", "packs without a stream")
        if kind == "E":
            break
        require((kind == "M") == (kinds == "") and kind in known and (kind not in "FTC" or not streams), "misplaced record")
        kinds += kind
        if kind == "M":
            manifest = json.loads(body)
            needed = 5 if manifest.get("packed") else 4 if manifest.get("compressed") else 3 if manifest.get("blobs") else 2
            require(max(version, 2) == needed, "the version does not match the manifest")
            require(version < 5 or manifest.get("compressed"), "packs without compression")
        elif kind == "P":
            packs.append(Pack(body))
        elif kind == "B":
            require(streams and manifest.get("blobs"), "misplaced blob")
            streams[-1].blob(body)
        elif kind == "F":
            require(len(body) > body[0], "truncated file name")
        elif kind == "T":
            t = json.loads(body)
            require(1 <= len(t["name"].encode()) <= 128 and len(t["schema"].encode()) <= 65536, "invalid type size")
            json.loads(t["schema"])
            require((t["space"], t["name"]) not in types, "duplicate type")
            types.add((t["space"], t["name"]))
        elif kind == "C":
            require(24 < len(body) <= 24 + 8192 and list(json.loads(body[24:])) in (["outcome"], ["rejection"]), "invalid command")
        elif kind == "A":
            require(kinds[-2:-1] == "A" or not streams or streams[-1].end() is None, "entries do not match the stream record")
            part = json.loads(body)
            require(type(part) is dict and len(part) == 1 and set(part) <= AUTOMATION, "invalid automation record")
            spaces = spaces or part.keys() <= PER_SPACE
            require(spaces == (part.keys() <= PER_SPACE) and (spaces or streams), "misplaced automation record")
        elif kind == "S":
            require(not spaces, "stream after rules or schedules")
            if streams:
                streams[-1].end()
            streams.append(Stream(body))
            streams[-1].unpack(packs, path.parent)
            packs = []
        else:
            require(streams and kinds[-2:-1] != "A", "misplaced segment")
            streams[-1].segment(body, kind == "L")
    if streams:
        streams[-1].end()
    require(len(body) == 40 and Reader(body).number(8) == len(kinds), "records are missing")
    require(hashlib.sha256(data[:b.at - 32]).digest() == body[8:] and not b.left(), "checksum mismatch or trailing data")
    names = [(s.record["space"], s.record["name"]) for s in streams]
    require(len(set(names)) == len(names), "duplicate stream")
    return {
        "streams": [[s.record["name"], s.seq, s.link.hex()] for s in streams if not s.lost],
        "lost": [s.record["name"] for s in streams if s.lost],
    }


for path in sys.argv[1:]:
    try:
        print(json.dumps(read(Path(path))))
    except (FormatError, ValueError, KeyError, IndexError, EOFError, zstd.ZstdError, InvalidTag) as reason:
        print(json.dumps({"bad": repr(reason)}))
