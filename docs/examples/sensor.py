"""Publish one event from MicroPython, over HTTPS with the relay's CA and an access key."""

import json
import socket
import ssl

HOST = "hearth-0c52b959.local"  # the name in the relay's certificate
ADDRESS = HOST  # or the relay's IP address, if the board cannot resolve .local names
PORT = 2451
KEY = "efema_..."
STREAM = "greenhouse"
CA_FILE = "hearth-ca.der"
TIMEOUT = 30  # seconds; a handshake is slow on a small board


def tls_context() -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.verify_mode = ssl.CERT_REQUIRED
    with open(CA_FILE, "rb") as file:
        context.load_verify_locations(cadata=file.read())
    return context


def post(path: str, body: bytes) -> bytes:
    """Send JSON to the relay, and return the whole HTTP response."""
    # With HTTP/1.0, the response has no chunks and ends with the connection.
    head = (
        f"POST {path} HTTP/1.0\r\n"
        f"Host: {HOST}:{PORT}\r\n"
        f"Authorization: Bearer {KEY}\r\n"
        "Content-Type: application/json\r\n"
        f"Content-Length: {len(body)}\r\n\r\n"
    )
    context = tls_context()
    address = socket.getaddrinfo(ADDRESS, PORT, socket.AF_INET)[0][-1]

    connection = socket.socket()
    try:
        connection.settimeout(TIMEOUT)
        connection.connect(address)
        connection = context.wrap_socket(connection, server_hostname=HOST)
        connection.write(head.encode() + body)
        return connection.read()
    finally:
        connection.close()


def publish(event: dict[str, object]) -> int:
    """Publish an event and return its position. Raise an exception unless the relay confirms it."""
    request = json.dumps({"event": event}).encode()
    response = post(f"/reflex/v1/streams/{STREAM}/events", request).decode()

    head, _, body = response.partition("\r\n\r\n")
    status = head[9:12]  # as in "HTTP/1.0 200 OK"
    if status != "200":
        raise OSError(f"the relay did not confirm the event: HTTP {status} {body}")
    return json.loads(body)[0]["seq"]


if __name__ == "__main__":
    position = publish({"type": "temperature", "celsius": 21.5})
    print("published event", position)
