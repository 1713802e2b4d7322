"""A small key-value service over HTTP. It knows nothing of Ordeal.

One server, the owner, keeps the data in a log file. The others forward their requests to it.
"""
import argparse
import http.client
import os
import threading
import zlib
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PORT = 8000


class Store:
    """A dictionary whose changes are durable before they are visible."""

    def __init__(self, sync: bool) -> None:
        self.lock = threading.Lock()
        self.sync = sync
        self.values: dict[str, str] = {}
        self.log = os.open("data.log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
        self.recover()

    def recover(self) -> None:
        size = 0
        for line in os.pread(self.log, os.fstat(self.log).st_size, 0).splitlines(keepends=True):
            checksum, _, record = line.partition(b" ")
            if checksum != b"%d" % zlib.crc32(record):
                break  # A power cut has torn the last record.
            key, value = record.decode().split()
            self.values[key] = value
            size += len(line)
        os.ftruncate(self.log, size)
        os.fsync(self.log)
        os.fsync(os.open(".", os.O_RDONLY))

    def handle(self, method: str, key: str, body: str) -> tuple[int, str]:
        with self.lock:
            if method == "GET":
                return (200, self.values[key]) if key in self.values else (404, "")
            record = f"{key} {body}\n".encode()
            line = b"%d %s" % (zlib.crc32(record), record)
            try:
                if os.write(self.log, line) < len(line):
                    raise OSError("short write")
                if self.sync:
                    os.fsync(self.log)
            except OSError as error:
                print("cannot write the log:", error, flush=True)
                os._exit(1)
            self.values[key] = body
            return 200, ""


class Proxy:
    """Forwards requests to the owner."""

    def __init__(self, owner: str, cache: bool) -> None:
        self.owner = owner
        self.cache = cache
        self.seen: dict[str, str] = {}

    def handle(self, method: str, key: str, body: str) -> tuple[int, str]:
        if self.cache and method == "GET" and key in self.seen:
            return 200, self.seen[key]
        connection = http.client.HTTPConnection(self.owner, PORT, timeout=1)
        try:
            connection.request(method, key, body)
            response = connection.getresponse()
            status, text = response.status, response.read().decode()
        except (OSError, http.client.HTTPException) as error:
            return 503, str(error)
        finally:
            connection.close()
        if status == 200:
            self.seen[key] = text or body
        return status, text


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--owner", help="the owner's host name; omit it on the owner")
    parser.add_argument("--no-fsync", action="store_true", help="bug: do not sync the log")
    parser.add_argument("--cache-reads", action="store_true", help="bug: serve stale reads")
    flags = parser.parse_args()
    handle = (Proxy(flags.owner, flags.cache_reads).handle if flags.owner
              else Store(not flags.no_fsync).handle)

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def serve(self) -> None:
            size = int(self.headers.get("Content-Length", 0))
            body = self.rfile.read(size)
            if len(body) < size:
                return
            status, text = handle(self.command, self.path, body.decode())
            self.wfile.write(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s"
                             % (status, len(text), text.encode()))

        do_GET = do_PUT = serve

    server = ThreadingHTTPServer(("", PORT), Handler)
    print("serving as", "a proxy" if flags.owner else "the owner", flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main()
