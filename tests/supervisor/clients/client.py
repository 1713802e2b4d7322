"""A client program for store.c. Its argument selects a misbehaviour."""
import json
import socket
import sys
import time
from typing import Any


def exchange(request: str) -> tuple[int, str]:
    """Sends one HTTP request to this node, and returns the status and the stored value."""
    with socket.create_connection(("localhost", 8080)) as server:
        server.sendall(request.encode())
        server.shutdown(socket.SHUT_WR)
        response = server.makefile(newline="").read().split("HTTP/1.1 ")[-1]
    body = response.replace("\r\n", "").partition("alue=")[2]
    return int(response[:3]), body.partition(" version")[0]


def encode(value: Any) -> str:
    return "" if value is None else json.dumps(value, separators=(",", ":"))


def execute(request: dict[str, Any]) -> dict[str, Any]:
    path = f"/kv/{request['key']}"
    if request["type"] == "read":
        status, value = exchange(f"GET {path} HTTP/1.1\r\n\r\n")
    else:
        if request["type"] == "cas":
            path += "?expected=" + encode(request["from"])
        value = encode(request.get("to", request.get("value")))
        status, value = exchange(f"PUT {path} HTTP/1.1\r\n\r\n{value}")
    if status != 200:
        return {"type": "error", "code": {404: 20, 412: 22, 307: 11}.get(status, 13)}
    return {"value": json.loads(value or "null")}


def main(mode: str) -> None:
    for line in sys.stdin:
        request = json.loads(line)
        response = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
        if request["type"] != "init":
            response.update(execute(request))
        if mode == "chatty":
            print("connected!")
        if mode == "exits" and request["msg_id"] == 20:
            sys.exit(1)
        if mode == "hangs" and request["msg_id"] >= 20 and request["type"] == "read":
            time.sleep(3600)
        if mode == "reals":
            response = json.loads(json.dumps(response), parse_int=float)
        print(json.dumps(response), flush=True)


main(sys.argv[-1])
